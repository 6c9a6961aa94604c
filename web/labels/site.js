// The page of a site, with its address space, networks, VLANs, details, grants and recent changes.
// Tenants, roles, VLAN groups and tags use the same page, with only the parts that apply to them.
import {readReserved} from '../addresses/address-list.js';
import {contains, shortNumber} from '../core/addresses.js';
import {isPast, read, screenOf} from '../core/api.js';
import {fill, make, networkName} from '../core/elements.js';
import {mapOfNetwork} from '../map/map.js';
import {supplyText} from '../networks/capacity.js';
import {fullInOf, prefixOfNetwork, readVlans, usageOf,
  vlanOf} from '../networks/network-columns.js';
import {go, linkTo, listedVrf} from '../core/place.js';
import {labelOf} from '../core/custom-fields.js';
import {card, networkLink, pageHeader, pairs, siteLink, tenantLink, vlanLink, withLinks}
  from '../core/widgets.js';

const [{cardLink, countTag, figures, filterTerm, numberText, quiet, readAll, redraw, table,
  unlessRefused}, {showChanges, refreshTimes}, labels] =
  await Promise.all([screenOf('core/cards'), screenOf('activity/changes'),
    screenOf('labels/labels')]);

// The maximum number of networks that this page reads. The Networks page lists all of them.
const networksMax = 500;
const rowsMax = 100;
const changesMax = 5;
const blocksMax = 4; // the maximum number of outermost networks that are offered for the map

/**
 * @typedef {Api.Label['kind']} Kind
 * @typedef {import('../shell/screens.js').Context} Context
 * @typedef {{label?: Api.Label, alike: Api.Label[], networks: Api.Network[], count: number,
 *   vlans: Api.Vlan[], byNetwork: Map<string, Api.Vlan>, totals?: Api.Totals,
 *   runningOut?: number | null}} Data
 */

/** @param {Kind} kind @param {string} name @returns {Promise<Data>} */
async function readData(kind, name) {
  const filter = {[kind === 'vlan_group' ? 'metadata.vlan_group' : kind]: name};
  const [alike, networks, vlans, totals, low] = await Promise.all([
    unlessRefused(labels.readAlike(kind, name)),
    read('networks', {...filter, stats: 'true', count: 'true', limit: networksMax}),
    unlessRefused(read('vlans',
        {...(kind === 'vlan_group' ? {group: name} : filter), limit: networksMax})),
    ['site', 'tenant', 'role'].includes(kind) ?
      unlessRefused(read('stats/totals', {by: kind, ...filter})) : null,
    isPast() ? null :
      read('networks', {...filter, filter: 'capacity=low', count: 'true', limit: 1})]);
  /** @type {Api.Network[]} */
  const list = networks.data;
  const prefixes = new Map(list.map((network) => [network, prefixOfNetwork(network)]));
  const order = (/** @type {Api.Network} */ a, /** @type {Api.Network} */ b) => {
    const [x, y] = [prefixes.get(a), prefixes.get(b)];
    return a.vrf.localeCompare(b.vrf) ||
      (x && y ? x.family - y.family || Number(x.value - y.value) || x.length - y.length : 0);
  };
  list.sort(order);
  // Read the networks' VLANs separately, because such a VLAN need not have this label.
  const vid = [...new Set(list.slice(0, rowsMax).flatMap(({metadata}) => metadata?.vlan ?? []))];
  return {byNetwork: vid.length > 0 ? await readVlans({vid}) : new Map(),
    label: alike?.find((one) => one.name === name), alike: alike ?? [],
    networks: list, count: networks.total ?? list.length, vlans: vlans?.data ?? [],
    totals: totals?.data[0], runningOut: low?.total};
}

/**
 * Returns the networks that are not inside another network of the list.
 * @param {Api.Network[]} networks sorted
 */
function outermost(networks) {
  /** @type {Api.Network[]} */
  const found = [];
  for (const network of networks) {
    const last = found.at(-1);
    if (last?.vrf !== network.vrf || !contains(prefixOfNetwork(last), prefixOfNetwork(network)))
      found.push(network);
  }
  return found;
}

/** @param {Kind} kind @param {string} name @param {Data} data @param {string} vrf */
function networksCard(kind, name, {networks, count, vlans, byNetwork}, vrf) {
  const isTenants = kind === 'site';
  const none = () => quiet('–');
  const row = (/** @type {Api.Network} */ network) => [
    make('span', {}, networkLink(network), network.vrf !== vrf && quiet(` ${network.vrf}`)),
    networkName(network), vlanOf(network, byNetwork.get(network.id)) ?? none(),
    (isTenants ? tenantLink(network.metadata?.tenant) : siteLink(network.metadata?.site)) ?? none(),
    usageOf(network), fullInOf(network)];
  const unused = (/** @type {Api.Vlan} */ {id, vid, name: text, description}) =>
    [quiet('No network'), description, vlanLink(id, text ? `${vid} · ${text}` : String(vid)), '',
      '', ''];
  const rows = [...networks.slice(0, rowsMax).map(row),
    ...vlans.filter((vlan) => vlan.network_count === 0).slice(0, rowsMax).map(unused)];
  const all = {view: 'networks', cidr: '', 'networks.filter': filterTerm(kind, name),
    ...((count > networks.length || networks.some((one) => one.vrf !== vrf)) && {vrfs: 'all'})};
  return card('Networks and VLANs', [countTag(count), cardLink('Filter and export', all)],
      rows.length === 0 ?
        make('p', {class: 'quiet'}, `No network or VLAN has this ${labels.nounOf(kind)} yet.`) :
        table('Networks and VLANs', [['Network', 'key'], ['Description', 'desktop fill'],
          ['VLAN', 'name'], [isTenants ? 'Tenant' : 'Site', 'desktop name'], ['Usage', 'bar'],
          ['Full in', 'desktop key']], rows),
      count > rowsMax && make('div', {class: 'card-foot'},
          make('a', {href: linkTo(all)}, `Show all ${numberText(count)} networks`)));
}

/** @param {Api.Label} label */
const detailsCard = ({description, metadata = {}}) => card('Details', [],
    Object.keys(metadata).length === 0 && !description ?
      make('p', {class: 'quiet'}, 'Click Edit to add details, such as an address or a contact.') :
      pairs([['Description', description && withLinks(description)],
        ...Object.entries(metadata).map(([key, value]) => /** @type {[string, Node]} */ (
          [key === 'vid_ranges' ? 'VID ranges' : labelOf(key), withLinks(value)]))]));

/** @param {Kind} kind @param {string} name @param {Data} data @param {Context} context */
function headerOf(kind, name, {label}, {place: {vrf}, actions: {changed}}) {
  /**
   * Wraps a form action, so that the label's page is opened afterwards. The label may have been
   * renamed.
   */
  const thenOpen = (/** @type {(label: Api.Label) => Promise<Api.Label | null>} */ act) =>
    async () => {
      const result = label && await act(label);
      if (!result) return;
      go(labels.placeOf(kind, result.name));
      await changed();
    };
  const remove = async () => label && await labels.deleteLabel(label) && go(labels.placeOf(kind));
  const addNetwork = async () => await (await screenOf('networks/network-forms')).makeNetwork(
      vrf, '', {[kind === 'tag' ? 'tags' : `metadata.${kind}`]: name}) && changed();
  const addVlan = async () =>
    await (await screenOf('vlans/vlan-forms')).makeVlans(name) && changed();
  const addGrant = async () =>
    await (await screenOf('access/access')).addGrant({[kind]: name, vrfs: vrf}) && changed();
  const header = pageHeader({title: name, note: label?.description,
    parent: {text: `${labels.kinds[kind]}s`, href: linkTo(labels.placeOf(kind))},
    primary: {text: 'Add a network', needs: 'editor', act: addNetwork,
      position: {vrf: listedVrf(), [kind]: name}},
    others: [label && {text: 'Edit', needs: 'catalog', act: thenOpen(labels.editLabel)}],
    menu: label && [
      (kind === 'site' || kind === 'vlan_group') &&
        {text: 'Add a VLAN', needs: 'vlan', act: addVlan},
      (kind === 'site' || kind === 'tenant') &&
        {text: 'Give a group access', needs: 'admin', act: addGrant},
      {text: `Merge into another ${labels.nounOf(kind)}`, needs: 'catalog',
        act: thenOpen(labels.mergeLabel)},
      {text: 'Delete', needs: 'catalog', isDanger: true, act: remove}]});
  // Store the label's data in the header, so that any change to the label replaces the header. Its
  // actions would otherwise use the old data.
  header.dataset.label = JSON.stringify(label);
  return header;
}

class LabelPage {
  /** @param {Kind} kind @param {string} name */
  constructor(kind, name) {
    this.kind = kind;
    this.name = name;
    /** @type {string | undefined} */
    this.id = undefined;
    this.head = make('div', {class: 'cards'});
    this.space = make('div', {class: 'cards'});
    this.networks = make('div', {class: 'cards'});
    this.facts = make('div', {class: 'cards'});
    this.grants = make('div', {class: 'cards'});
    this.recent = make('div', {class: 'cards'});
    this.element = make('div', {class: 'site'}, this.head, make('div', {class: 'page-columns'},
        make('div', {class: 'stack'}, this.space, this.networks),
        make('div', {class: 'stack'}, this.facts, this.grants, this.recent)));
    /** The ID of the network whose map the user has chosen. */
    this.block = '';
  }

  /** Shows the map of one outermost network that has subnets. @param {Api.Network[]} networks */
  showSpace(networks) {
    const blocks = outermost(networks).filter((one) => one.children_count > 0).slice(0, blocksMax);
    const block = blocks.find(({id}) => id === this.block) ?? blocks[0];
    const key = JSON.stringify([block, networks.map(({id, revision}) => id + revision)]);
    if (this.space.dataset.shown === key) return;
    this.space.dataset.shown = key;
    if (!block) return void fill(this.space);
    const menu = make('select', {'aria-label': 'Block', class: 'mono push', onchange: () => {
      this.block = menu.value;
      this.showSpace(networks);
    }}, ...blocks.map(({id, cidr}) => make('option', {value: id, selected: id === block.id},
      cidr)));
    const supply = block.stats?.capacity?.supplies.find(({kind}) => kind === 'subnets');
    fill(this.space, card('Address space', [networkLink(block),
      make('span', {class: `quiet small desktop${blocks.length > 1 ? '' : ' push'}`},
          supply && `${supplyText(block.cidr, supply)} in use`),
      blocks.length > 1 && menu],
    make('div', {class: 'site-map'}, mapOfNetwork(block, readReserved(block)))));
  }

  /** @param {Api.Label | undefined} label */
  async showRecent(label) {
    const {kind, name} = this;
    const hasFilter = kind === 'site' || kind === 'tenant';
    if (!hasFilter && !label) return;
    if (!this.recent.firstChild)
      fill(this.recent, card('Recent changes', [cardLink('All activity',
          {view: 'activity', cidr: hasFilter ? `${kind}=${name}` : label?.id ?? ''})]));
    refreshTimes(this.recent);
    await showChanges(this.recent.children[0], hasFilter ? {[kind]: name} : {resource: label?.id},
        {limit: changesMax});
  }

  /** @param {Data} data @param {Context} context */
  async show(data, context) {
    const {kind, name} = this;
    const {label, alike, networks, totals} = data;
    this.id = label?.id;
    redraw(this.head, headerOf(kind, name, data, context),
        alike.length > 1 && labels.caseNotice(alike, context.actions.changed));
    this.showSpace(networks);
    redraw(this.networks, networksCard(kind, name, data, context.place.vrf));
    redraw(this.facts, totals && figures([['Networks', totals.networks],
      ['Addresses', totals.ipv4_allocated + Number(totals.ipv6_allocated)],
      ['Free IPv4 addresses', shortNumber(totals.ipv4_available)],
      ['Running out', data.runningOut]]),
    totals?.ipv4_unassigned ?
      figures([['Unassigned IPv4 addresses', shortNumber(totals.ipv4_unassigned)]]) : null,
    label && detailsCard(label));
    const showGrants = async () => {
      if ((kind !== 'site' && kind !== 'tenant') || context.changes instanceof Set) return;
      const {grantsCard} = await screenOf('labels/site-grants');
      redraw(this.grants,
          await grantsCard(kind, name, outermost(networks), networks.length === data.count));
    };
    await Promise.all([this.showRecent(label), showGrants()]);
  }
}

/** @type {LabelPage | undefined} */
let page;

/** @param {HTMLElement} element @param {Context} context @param {Kind} kind @param {string} name */
export async function showLabel(element, context, kind, name) {
  const data = await readData(kind, name);
  if (!context.isCurrent()) return;
  element.classList.remove('fills');
  if (!data.label && data.count === 0 && data.vlans.length === 0) {
    // A dialog that has renamed the label opens the result itself.
    const id = context.changes && page?.kind === kind && page.name === name &&
      !document.querySelector('dialog[open]') && page.id;
    const renamed = id && (await readAll('labels', {kind})).find(
        (/** @type {Api.Label} */ one) => one.id === id);
    if (!context.isCurrent()) return;
    if (renamed) return void location.replace(linkTo(labels.placeOf(kind, renamed.name)));
    const noun = labels.nounOf(kind);
    return void fill(element, make('div', {class: 'welcome'},
        make('h1', {}, `There is no ${noun} named ${name}`),
        make('p', {class: 'quiet'}, 'It may have been renamed, merged or deleted.'),
        make('div', {class: 'buttons'}, ...data.alike.map((one) => make('a',
            {class: 'do', href: linkTo(labels.placeOf(kind, one.name))}, `Open ${one.name}`)),
        make('a', {class: 'do', href: linkTo(labels.placeOf(kind))}, `Show all ${noun}s`))));
  }
  if (page?.kind !== kind || page.name !== name || !element.contains(page.element)) {
    page = new LabelPage(kind, name);
    fill(element, page.element);
  }
  await page.show(data, context);
}
