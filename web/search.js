// The search: the suggestions below the search box, and the table of all results. A search covers
// every VRF, so each result names its VRF.
import {formatAddress, formatPrefix, parseAddress, parsePrefix} from './addresses.js';
import {canWrite, isPast, read} from './api.js';
import {fill, hostName, make} from './elements.js';
import {isInMac} from './filter.js';
import {go} from './place.js';
import {Table, tagsColumn} from './table.js';

const pauseMs = 120; // from the last key until the request is sent
const suggestionsMax = 12;
const resultsMax = 1000;
const networksAtOnce = 6; // as many requests as a browser sends to one host

/**
 * @typedef {{openAddress: (ip: string, vrf?: string) => void, makeNetwork: (cidr: string) => void,
 *   choose: (cidr: string, vrf?: string) => void, vrf: () => string,
 *   changed: () => Promise<void>}} Actions
 * @typedef {{text: string, more: string, vrf?: string, open: () => void}} Suggestion
 */

const typeOrder = ['allocation', 'reservation', 'network', 'vlan'];

/** `10.0.0.5/24`, as routers show it, means the address. @param {string} text */
function addressIn(text) {
  const address = parseAddress(text.split('/')[0]);
  const isAddress = !text.includes('/') || (parsePrefix(text) ?? address)?.value !== address?.value;
  return address && isAddress ? formatAddress(address) : '';
}

/** Names the first field that contains the text, such as "mac: 00:1a:2b:3c:4d:05". */
function matchOf(/** @type {any} */ object, /** @type {string} */ text) {
  const words = text.toLowerCase().replaceAll('"', '').split(/\s+/)
      .map((word) => word.replace(/^[^=]+=/, ''));
  const names = ['hostname', 'name', 'description', 'reason', 'owner', 'comments'];
  /** @type {[string, string][]} */
  const fields = [...names.map((name) => [name, object[name] ?? '']),
    ...object.tags.map((/** @type {string} */ tag) => ['tag', tag]),
    ...Object.entries(object.metadata ?? {})];
  return fields.find(([name, value]) => words.some((word) =>
    value.toLowerCase().includes(word) ||
      (name === 'mac' && isInMac(word, value))))?.join(': ') ?? '';
}

/**
 * Returns the objects that the server finds, each with the members that all results have in common.
 * @param {string} text
 * @param {number} max
 * @param {() => boolean} goesOn whether to continue if the server has examined only a part
 */
async function findAll(text, max, goesOn) {
  const address = addressIn(text);
  /** @type {any[]} */
  const results = [];
  let cursor;
  do {
    /** @type {{data: any}} */
    const {data} = await read('search', {q: address || text, limit: max - results.length, cursor});
    results.push(...data.results);
    cursor = data.next_cursor;
  } while (cursor && results.length < max && goesOn());
  const networks =
    new Map(results.flatMap(({network}) => (network ? [[network.id, network]] : [])));
  const missing = [...new Set(results.map((one) => one[one.type].network_id))]
      .filter((id) => id && !networks.has(id));
  while (missing.length > 0) {
    await Promise.all(missing.splice(0, networksAtOnce).map(async (id) =>
      networks.set(id, (await read(`networks/${id}`)).data)));
  }
  const typed = results.map((result) => ({...result[result.type], type: result.type}));
  const objects = typed.map((one) => ({...one,
    vrf: one.vrf ?? networks.get(one.network_id)?.vrf, network: networks.get(one.network_id)?.cidr,
    text: one.cidr ?? one.ip ?? (one.vid ? `VLAN ${one.vid}` : `${one.start} – ${one.end}`),
    title: hostName(one) || one.reason || one.description || '', match: matchOf(one, text)}));
  if (address) objects.sort((a, b) => typeOrder.indexOf(a.type) - typeOrder.indexOf(b.type));
  return {objects, isComplete: !cursor};
}

/** @param {any} one a result @param {Actions} actions */
function open(one, actions) {
  if (one.type === 'vlan') go({view: 'vlans', cidr: one.id});
  else if (one.type === 'network') actions.choose(one.cidr, one.vrf);
  else actions.openAddress(one.ip ?? one.start, one.vrf);
}

export class Search {
  /**
   * @param {HTMLInputElement} input
   * @param {HTMLElement} list
   * @param {Actions} actions
   */
  constructor(input, list, actions) {
    this.input = input;
    this.list = list;
    this.actions = actions;
    /** @type {Suggestion[]} */
    this.found = [];
    this.active = 0;
    this.text = ''; // for which the suggestions were found
    this.asked = 0;
    input.addEventListener('blur', () => this.close());
  }

  wait() {
    const asked = ++this.asked;
    setTimeout(() => asked === this.asked && void this.find(asked), pauseMs);
  }

  /** @param {number} asked */
  async find(asked) {
    const text = this.input.value.trim();
    if (!text) return this.close();
    // For an address, the server goes through the VRFs, and a later one may have the allocation.
    const {objects, isComplete} =
      await findAll(text, addressIn(text) ? resultsMax : suggestionsMax, () => false);
    const direct = await this.direct(text, objects);
    if (asked !== this.asked) return undefined;
    const found = objects.slice(0, suggestionsMax).map((one) => ({text: one.text, vrf: one.vrf,
      open: () => open(one, this.actions),
      more: [one.title || (one.type === 'allocation' ? 'allocated' : one.type),
        one.type === 'vlan' && one.group, !one.match.endsWith(`: ${one.title}`) && one.match]
          .filter(Boolean).join(' · ')}));
    const held = objects.filter(({type}) => type === 'allocation').length;
    found.splice(addressIn(text) ? held : 0, 0, .../** @type {any[]} */ (direct));
    this.text = text;
    this.found = found;
    if (!isComplete || objects.length > 1)
      this.found.push({text: 'Show all results',
        open: () => go({view: 'search', cidr: '', q: text}),
        more: isComplete ? String(objects.length) :
          objects.length < suggestionsMax ? 'continue the search' : `more than ${objects.length}`});
    this.active = 0;
    return this.draw();
  }

  /**
   * Offers the address or the network itself, if the current VRF does not have it.
   * @param {string} text
   * @param {any[]} objects
   * @returns {Promise<Suggestion[]>}
   */
  async direct(text, objects) {
    const vrf = this.actions.vrf();
    const ip = addressIn(text);
    if (ip) {
      if (!isPast() && objects.some((one) => one.type === 'allocation' && one.vrf === vrf))
        return [];
      const {data: {status}} = await read(`addresses/${ip}`, {vrf});
      const more = status === 'free' && canWrite('allocator') ? 'Allocate this free address' :
        status === 'unmanaged' ? 'not in any network' : `${status} address`;
      return [{text: ip, more, vrf, open: () => this.actions.openAddress(ip)}];
    }
    const prefix = parsePrefix(text);
    if (!prefix) return [];
    const cidr = formatPrefix(prefix);
    const {data: [network]} = await read('networks', {vrf, cidr});
    const at = objects.findIndex(({id}) => id === network?.id);
    if (at >= 0) objects.unshift(...objects.splice(at, 1));
    else if (network)
      return [{text: cidr, vrf, more: network.description, open: () => this.actions.choose(cidr)}];
    return network || !canWrite('editor') ? [] :
      [{text: cidr, vrf, more: 'Create this network', open: () => this.actions.makeNetwork(cidr)}];
  }

  draw() {
    if (document.activeElement !== this.input) return;
    const option = (/** @type {Suggestion} */ one, /** @type {number} */ i) => make('div', {
      role: 'option', id: `found-${i}`, 'aria-selected': String(i === this.active),
      onmousedown: () => this.open(i)}, make('span', {class: one.vrf && 'mono'}, one.text),
    make('span', {class: 'quiet'}, one.more),
      one.vrf && make('span', {class: 'tag'}, `VRF ${one.vrf}`));
    fill(this.list, ...this.found.map(option), this.found.length === 0 &&
      make('div', {class: 'quiet', role: 'option', id: 'found-0'}, 'No results'));
    this.list.hidden = false;
    this.input.setAttribute('aria-expanded', 'true');
    this.input.setAttribute('aria-activedescendant', `found-${this.active}`);
  }

  close() {
    this.list.hidden = true;
    this.input.setAttribute('aria-expanded', 'false');
    this.input.removeAttribute('aria-activedescendant');
  }

  /** @param {number} at */
  open(at) {
    const one = this.found[at];
    if (!one) return;
    this.input.value = '';
    this.input.blur();
    one.open();
  }

  /** @param {string} key an arrow, Enter or Escape */
  async onKey(key) {
    if (key === 'Enter') {
      if (this.text !== this.input.value.trim()) await this.find(++this.asked);
      if (this.input.value.trim()) this.open(this.active);
    } else if (key === 'Escape') {
      this.input.blur();
    } else if (this.input.value.trim()) {
      const step = key === 'ArrowDown' ? 1 : -1;
      this.active = Math.max(0, Math.min(this.active + step, this.found.length - 1));
      this.draw();
    }
  }
}

/** @type {Table | undefined} */
let table;
let wanted = '';
/** @type {ReturnType<typeof findAll>} */
let finding;

/**
 * @param {HTMLElement} element
 * @param {import('./screens.js').Context} context
 */
export async function show(element, {place: {q: text}, actions}) {
  const column = (/** @type {string} */ key, /** @type {string} */ label, member = key) =>
    ({key, label, value: (/** @type {any} */ one) => one[member]});
  table ??= new Table({name: 'results', label: 'Search results', noun: 'result',
    columns: [{...column('object', 'Result', 'text'), isMono: true},
      {...column('name', 'Name', 'title'), grows: true, phone: 'below'},
      {...column('vrf', 'VRF'), phone: 'end'}, column('type', 'Type'),
      {...column('match', 'Matching field'), grows: true},
      {...column('network', 'Network'), isMono: true}, column('owner', 'Owner'), tagsColumn,
      {...column('description', 'Description'), isOptional: true}],
    objects: async () => (await finding).objects, open: (one) => open(one, actions),
    changed: actions.changed});
  if (text !== wanted || !table.element.isConnected) {
    table.clear();
    fill(element, make('div', {class: 'title'}, make('h1', {}, `Results for ${text}`),
        make('span', {class: 'quiet searched', role: 'status'}, 'Searching …')), table.element);
  }
  wanted = text;
  const status = /** @type {Element} */ (element.querySelector('.searched'));
  finding = findAll(text, resultsMax, () => status.isConnected);
  const [{isComplete}] = await Promise.all([finding, table.refresh()]);
  fill(status, isComplete ? `in all VRFs${isPast() ? ', in the current data' : ''}` :
    `Only the first ${resultsMax.toLocaleString('en')} are shown. Search for more words.`);
}
