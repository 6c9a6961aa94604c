// The overview of one or all VRFs: what needs attention, what runs out, totals and recent changes.
import {isPast, read, screenOf} from '../core/api.js';
import {fill, make, networkName} from '../core/elements.js';
import {listedVrf} from '../core/place.js';
import {card, earlierTimeAction, importAction, pageHeader} from '../core/widgets.js';

const [{Attention}, {readRanking, capacityCard}, {refreshTimes, showChanges},
  {cardLink, figures, redraw}] =
  await Promise.all([screenOf('overview/attention'), screenOf('overview/running-out'),
    screenOf('activity/changes'), screenOf('core/cards')]);

const changesMax = 7;

/** @param {import('../shell/screens.js').Context} context @param {string} note */
function headerOf({place: {vrf}, actions}, note) {
  const onVrf = (/** @type {'makeVrf' | 'editVrf'} */ name) => async () => {
    const result = await (await screenOf('networks/network-forms'))[name](vrf);
    if (!result) return;
    actions.choose('', result.name);
    await actions.changed();
  };
  return pageHeader({title: 'Overview', note, others: [importAction(actions)],
    primary: {text: 'Add a network', needs: 'editor', key: 'n', position: {vrf: listedVrf()},
      act: () => actions.makeNetwork('')},
    menu: [earlierTimeAction, {text: 'New VRF', needs: 'catalog', act: onVrf('makeVrf')},
      listedVrf() !== '' && {text: 'Edit VRF', needs: 'catalog', act: onVrf('editVrf')}]});
}

/** @param {Element} element @param {string} vrf @param {Api.Vrf[]} vrfs */
async function showTotals(element, vrf, vrfs) {
  const count = async (/** @type {string} */ path, query = {}) =>
    (await read(path, {...query, count: 'true', limit: 1})).total;
  const [networks, addresses, sites, vlans] = await Promise.all([
    isPast() ? count('networks', {vrf}) :
      vrfs.filter(({name}) => !vrf || name === vrf)
          .reduce((sum, one) => sum + Number(one.network_count), 0),
    count('allocations', {vrf: vrfs.length > 1 ? vrf : ''}),
    ...(isPast() ? [] : [count('labels', {kind: 'site'}), count('vlans')])]);
  redraw(element, figures([['Networks', networks, {view: 'networks'}],
    ['Allocations', addresses, {view: 'addresses'}], ['Sites', sites, {view: 'sites'}],
    ['VLANs', vlans, {view: 'vlans'}]]));
}

/**
 * The parts of the visible overview. They are created again if `layout` changes.
 * @type {{layout: string, attention: InstanceType<typeof Attention>, ranked: Element,
 *   totals: Element, recent: Element} | undefined}
 */
let parts;

/** @param {NonNullable<typeof parts>} shown @param {boolean} isPoll */
function showProblems({attention, ranked}, isPoll) {
  const ranking = readRanking(attention.vrf);
  return Promise.all([attention.refresh(ranking, isPoll),
    ranking.then((found) => redraw(ranked, capacityCard(found)))]);
}

/** @param {HTMLElement} element @param {import('../shell/screens.js').Context} context */
export async function show(element, context) {
  const [vrf, {at}] = [listedVrf(context.place), context.place];
  /** @type {Api.Vrf[]} */
  const vrfs = (await read('vrfs')).data;
  const stored = vrfs.find(({name}) => name === vrf);
  if (!context.isCurrent()) return;
  const isEmpty = vrfs.every((one) => one.network_count === 0);
  if ((vrf ? stored?.network_count === 0 : isEmpty) && !at)
    return void await (await screenOf('overview/first-run')).show(element, context, isEmpty);
  const hasVrfs = vrfs.length > 1;
  const layout = !vrf ? 'All VRFs' :
    [hasVrfs && `VRF ${vrf}`, networkName(stored)].filter(Boolean).join(': ');
  if (parts?.layout !== layout || !element.contains(parts.recent)) {
    parts = {layout, attention: new Attention(vrf), ranked: make('div'), totals: make('div'),
      recent: card('Recent changes', [cardLink('All activity', {view: 'activity'})])};
    fill(element, headerOf(context, layout), make('div', {class: at ? 'overview' :
      'overview page-columns'},
    !at && make('div', {class: 'stack'}, parts.attention.element, parts.ranked),
    make('div', {class: 'stack'}, parts.totals, parts.recent)));
  }
  const {totals, recent} = parts;
  await Promise.all([showTotals(totals, vrf, vrfs), !at && showProblems(parts, false),
    showChanges(recent, {}, {limit: changesMax})]);
}

/** @param {HTMLElement} element */
export async function poll(element) {
  if (!parts || !element.contains(parts.recent)) return;
  refreshTimes(parts.recent);
  await showProblems(parts, true);
}
