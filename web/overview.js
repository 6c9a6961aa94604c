// The overview, which is shown while no network is selected: totals, what discovery has found, the
// fullest networks, recent changes, and the health of the server if there is a problem.
import {shortNumber} from './addresses.js';
import {Refusal, isPast, read, screenOf} from './api.js';
import {counted, fill, make} from './elements.js';
import {go, linkTo} from './place.js';

const fullestMax = 6;
const changesMax = 6;
const attentionRowsMax = 6;
const attentionMs = 10_000; // The summary examines every observation, so live updates reuse it.
const nearlyFullPercent = 90;
// Counting examines every allocation, so a server that has issued more IDs shows no such total.
const countedMax = 500_000;

/**
 * @typedef {{vrf: string, at: string, makeNetwork: (cidr: string) => void,
 *   changed: () => Promise<void>}} Options
 */

/**
 * @type {(need: import('./api.js').Need, text: string, onclick: () => unknown, name?: string) =>
 *   HTMLElement}
 */
const button = (need, text, onclick, name = 'do') =>
  make('button', {class: name, 'data-writes': need, onclick}, text);

/** @param {Options} options @param {any} stored the VRF */
function actionsOf({vrf, makeNetwork, changed}, stored) {
  const onVrf = async (/** @type {'makeVrf' | 'editVrf' | 'deleteVrf'} */ name) => {
    const result = await (await screenOf('network-forms'))[name](vrf);
    if (!result) return;
    go({vrf: result.name ?? 'default', view: 'net', cidr: ''});
    await changed();
  };
  return [button('editor', 'New network', () => makeNetwork(''), 'do first'),
    button('allocator', 'Paste a list',
        async () => (await screenOf('import')).importText(vrf, changed)),
    button('allocator', 'Import a file',
        async () => (await screenOf('import')).chooseFile(vrf, changed)),
    button('catalog', 'New VRF', () => onVrf('makeVrf')),
    button('catalog', 'Edit VRF', () => onVrf('editVrf')),
    stored.network_count === 0 && vrf !== 'default' &&
      button('catalog', 'Delete VRF', () => onVrf('deleteVrf'))];
}

/** @param {Element} element */
async function showHealth(element) {
  const problem = await read('health').then(({data}) => data.warning, (error) => {
    if (!(error instanceof Refusal)) throw error;
    return error.status === 503 && error.message;
  });
  fill(element, problem && make('p', {class: 'notice bad', role: 'status'},
      `The server needs attention: ${problem} `,
      make('a', {href: linkTo({view: 'system', cidr: ''})}, 'Open System')));
}

/**
 * @param {Element} element
 * @param {Options} options
 * @param {any[]} vrfs
 */
async function showTotals(element, {vrf}, vrfs) {
  // A token that is limited to VRFs cannot count everything.
  const count = (/** @type {string} */ path, /** @type {Record<string, string>} */ query = {}) =>
    read(path, {...query, count: 'true', limit: 1}).then(({total}) => total, (error) => {
      if (!(error instanceof Refusal) || error.status === 0) throw error;
      return null;
    });
  const countAllocations = async () => {
    const {data: [newest]} = await read('allocations', {sort: '-id', limit: 1});
    return Number(newest?.id.split('-')[1]) > countedMax ? null :
      count('allocations', {vrf: vrfs.length > 1 ? vrf : ''});
  };
  const [networks, allocations, vlans, sites] = await Promise.all([
    isPast() ? count('networks', {vrf}) : vrfs.find(({name}) => name === vrf)?.network_count,
    countAllocations(),
    ...(isPast() ? [] : [count('vlans'), count('labels', {kind: 'site'})])]);
  const total = (/** @type {string} */ name, /** @type {any} */ number, /** @type {any} */ to) =>
    typeof number === 'number' && make(to ? 'a' : 'div', {href: to && linkTo(to)},
        make('b', {}, number.toLocaleString('en')), make('span', {class: 'quiet'}, name));
  const scope = vrfs.length > 1 ? ' in all VRFs' : '';
  fill(element, total('Networks', networks, null), total('Allocations', allocations, null),
      total(`VLANs${scope}`, vlans, {view: 'vlans', cidr: ''}),
      total(`Sites${scope}`, sites, {view: 'vlans', cidr: 'labels'}));
}

let attentionReadAt = 0;

/**
 * Counts the addresses that differ from the address plan. Without observations, it shows nothing.
 * @param {Element} element
 * @param {string} vrf
 */
export async function showAttention(element, vrf) {
  attentionReadAt = Date.now();
  const summary = await read('observations/summary', {vrf}).then(({data}) => data, (error) => {
    if (error instanceof Refusal && error.status === 404) return null; // An older node responded.
    attentionReadAt = 0;
    throw error;
  });
  const text = JSON.stringify(summary);
  if (element.getAttribute('data-summary') === text) return;
  const discovery = summary?.total > 0 && await screenOf('observations');
  element.setAttribute('data-summary', text);
  if (!discovery) return void fill(element);
  const {findingNames, listOf, markOf} = discovery;
  const number = (/** @type {number} */ count) => count.toLocaleString('en');
  const row = (/** @type {any} */ {cidr, ...counts}) => make('tr', {},
      make('td', {}, make('a', {class: 'mono', href: linkTo({view: 'net', cidr})}, cidr)),
      ...findingNames.map((status) => make('td', {class: 'mono figure'}, counts[status] > 0 &&
        make('a', {href: linkTo({...listOf(status), cidr}),
          'aria-label': `${number(counts[status])} ${status} in ${cidr}`},
        number(counts[status])))));
  /** @type {any[]} */
  const networks = summary.networks;
  const rows = make('tbody', {}, ...networks.slice(0, attentionRowsMax).map(row));
  const more = make('button', {class: 'link', onclick: () => {
    rows.append(...networks.slice(attentionRowsMax).map(row));
    more.remove();
    rows.children[attentionRowsMax].querySelector('a')?.focus();
  }}, `Show ${counted(networks.length - attentionRowsMax, 'more network')}`);
  fill(element, make('h2', {}, 'Needs attention'), networks.length === 0 ?
    make('p', {class: 'quiet'}, 'All observed hosts agree with the address plan.') :
    make('table', {'aria-label': 'Needs attention'}, make('thead', {}, make('tr', {},
        make('th', {scope: 'col'}, 'network'), ...findingNames.map((status) =>
          make('th', {scope: 'col', class: 'figure'}, markOf(status),
              make('b', {}, number(summary[status])), ` ${status}`)))), rows),
  networks.length > attentionRowsMax && more);
}

/** @param {any} network */
function forecastOf({available_ips: free, exhaustion_date: date, growth_per_day: growth}) {
  if (Number(free) === 0) return 'Full';
  if (!date) return make('span', {class: 'quiet'}, 'No steady growth');
  return make('span', {}, `Full around ${date} `,
      make('span', {class: 'growth'}, `+${Number(growth.toPrecision(2))}/day`));
}

/** @param {Element} element @param {Options} options */
async function showFullest(element, {vrf}) {
  const {data} = await read('stats/fullest', {vrf, limit: fullestMax});
  const row = (/** @type {any} */ network) => {
    const {cidr, description, metadata, used_percent: used} = network;
    const isFull = network.threshold_reached || used >= nearlyFullPercent;
    return make('tr', {class: isFull && 'nearly-full'},
        make('td', {}, make('a', {class: 'mono', href: linkTo({view: 'net', cidr})}, cidr), ' ',
            [description, metadata?.site].filter(Boolean).join(', ')),
        make('td', {class: 'mono figure'},
            make('span', {class: 'gauge'}, make('i', {style: {width: `${used}%`}})),
            used < 1 ? '<1%' : `${Math.floor(used)}%`),
        make('td', {class: 'mono figure'}, shortNumber(network.available_ips)),
        make('td', {}, forecastOf(network)));
  };
  fill(element, make('h2', {}, 'Fullest networks'), data.length === 0 ?
    make('p', {class: 'quiet'}, 'No addresses are in use yet.') :
    make('table', {'aria-label': 'Fullest networks'}, make('thead', {}, make('tr', {},
        ...['network', 'used', 'free', 'forecast'].map((name, i) =>
          make('th', {scope: 'col', class: (i === 1 || i === 2) && 'figure'}, name)))),
    make('tbody', {}, ...data.map(row))));
}

/**
 * @param {HTMLElement} element
 * @param {import('./screens.js').Context} context
 */
export async function show(element, context) {
  const {vrf, at} = context.place;
  const options = {...context.actions, vrf, at};
  const [{data: vrfs}, {showChanges}] = await Promise.all([read('vrfs'), screenOf('activity')]);
  const stored = vrfs.find((/** @type {any} */ one) => one.name === vrf) ?? {};
  const isEmpty = stored.network_count === 0 && !at;
  if (!context.isCurrent()) return;
  if (isEmpty) return void await (await screenOf('first-run')).show(element, context);
  const layout = JSON.stringify([vrf, at, isEmpty, stored.description, vrfs.length]);
  let page = element.firstElementChild;
  if (!page || page.getAttribute('data-layout') !== layout) {
    page = make('div', {class: 'screen overview', 'data-layout': layout});
    fill(element, page);
    attentionReadAt = 0;
    const actions = at ? [] : actionsOf(options, stored);
    fill(page, make('div', {class: 'health'}), ...(isEmpty ? [
      make('div', {class: 'welcome'}, make('h1', {}, 'No networks yet'),
          make('p', {}, 'Create a network, paste a list of networks, or drop a file here. ' +
            'You can import spreadsheets, CSV, JSON, and exports from tools such as NetBox or ' +
            'phpIPAM. You will see a preview before anything is imported.'),
          make('div', {class: 'buttons'}, ...actions))] : [
      make('div', {class: 'title'}, make('h1', {}, 'Overview'),
          make('span', {class: 'quiet'}, [vrfs.length > 1 && `VRF ${vrf}`, stored.description]
              .filter(Boolean).join(': ')), make('span', {class: 'actions'}, ...actions)),
      make('div', {class: 'totals'}), make('section', {class: 'attention'}),
      make('section', {class: 'fullest'}),
      make('section', {class: 'recent'}, make('h2', {},
          at && vrfs.length > 1 ? 'Recent changes in all VRFs ' : 'Recent changes ',
          make('a', {href: linkTo({view: 'activity', cidr: ''})}, 'Show all')))]));
  }
  const [health, , totals, attention, fullest, recent] = page.children;
  await Promise.all([showHealth(health), ...(isEmpty ? [] : [
    showTotals(totals, options, vrfs), !at && showFullest(fullest, options),
    !at && Date.now() - attentionReadAt > attentionMs && showAttention(attention, vrf),
    // Changes of VLANs and labels belong to no VRF.
    showChanges(recent, vrfs.length > 1 ? {vrf} : {}, {at, limit: changesMax})])]);
}

/** @param {HTMLElement} element @param {import('./screens.js').Context} context */
export async function poll(element, {place}) {
  const attention = element.querySelector('.attention');
  if (attention) await showAttention(attention, place.vrf);
}
