// The page of one network: its header and actions, its map, and its subnets or addresses.
import {AddressList, isWide, readReserved} from '../addresses/address-list.js';
import {shortNumber, subnetUnitOf} from '../core/addresses.js';
import {Refusal, isPast, missingRole, positionIn, read, screenOf} from '../core/api.js';
import {copy, fill, icon, make, networkName, tagList} from '../core/elements.js';
import {AddressMap} from '../map/map.js';
import {capacityFacts, shownSupplies} from './capacity.js';
import {nextAddressOf, prefixOfNetwork, readVlans, usageOf, vlanOf} from './network-columns.js';
import {beginNavigation, go, linkTo, place} from '../core/place.js';
import {phone} from '../table/table.js';
import {NetworkTable} from './tree.js';
import {earlierTimeAction, facts, networkLink, pageHeader, siteLink,
  tenantLink} from '../core/widgets.js';

// The query lists every status except `unseen`. The table shows `unseen` for an allocation without
// an observation.
const observedQuery = {status: 'conflict,unknown,mismatch,stale,reserved,ok', limit: 2500};
const firstObservedMax = 256; // Every reload and every poll reads this many. A whole /24 fits.
const blockLengthMax = 20;

/**
 * @typedef {import('../addresses/address-list.js').Scope} Scope
 * @typedef {import('../core/widgets.js').Action} Action
 */

/** Whether a network is too large for a usual LAN, and shows no sign of being one. */
function isEmptyBlock(/** @type {Api.Network} */ network) {
  const {stats, gateway, pool, metadata} = network;
  return prefixOfNetwork(network).length <= blockLengthMax && !gateway && !pool &&
    !metadata?.vlan && Number(stats?.allocated_ips) === 0 && !stats?.observed_ips &&
    !stats?.capacity?.supplies.some(({kind}) => kind === 'dhcp');
}

/** Whether the network is meant to hold subnets rather than hosts. */
export const isParent = (/** @type {Api.Network} */ network) => Boolean(network.children_count) ||
  network.status === 'container' || subnetUnitOf(prefixOfNetwork(network)) > 1n ||
  isEmptyBlock(network);

/**
 * Returns the storage key and the value of the setting that hides the map. A large IPv6 host
 * network, such as a /64, has a separate setting that is off by default, because its map cannot
 * show single hosts.
 */
function mapSetting(/** @type {Api.Network} */ network) {
  const {family, length} = prefixOfNetwork(network);
  const isSparse = family === 6 && length < 112 && !isParent(network) && !place().zoom;
  const name = isSparse ? 'ipam-map-ipv6' : 'ipam-map';
  return {name, isOff: (localStorage.getItem(name) ?? (isSparse ? 'off' : 'on')) === 'off'};
}

/** The request that lists the observations of a scope. @param {Scope} scope */
const observationsOf = (scope) => (isWide(scope) ?
  {path: 'observations', query: {...observedQuery, vrf: scope.vrf, within: scope.network?.cidr}} :
  {path: `networks/${scope.network?.id}/observations`, query: observedQuery});

/** Reads the first page of observations. Returns null if the network was deleted. */
async function readObservations(/** @type {Scope} */ scope) {
  const {path, query} = observationsOf(scope);
  try {
    return await read(path, {...query, limit: firstObservedMax});
  } catch (error) {
    if (error instanceof Refusal && error.status === 404) return null;
    throw error;
  }
}

export class NetworkPane {
  /**
   * @param {Element} element
   * @param {import('../shell/screens.js').Actions} actions
   */
  constructor(element, actions) {
    this.element = element;
    this.actions = actions;
    /** @type {Scope} */
    this.scope = {vrf: '', network: null};
    /** @type {Api.Network | undefined} */
    this.parent = undefined;
    /** The network's position without its own labels. @type {import('../core/api.js').Position} */
    this.outside = {};
    this.zoom = '';
    /** The title, the buttons, the facts and the tabs. */
    this.header = make('div', {class: 'top'});
    /** The first page of the observations. @type {import('../core/api.js').Answer | null} */
    this.observed = null;
    /** @type {Promise<Api.Vlan | undefined>} */
    this.vlan = Promise.resolve(undefined);
    /** The values that the header last showed, which are used until they are read again. */
    this.known = {vlan: /** @type {Api.Vlan | undefined} */ (undefined), reservations: 0};
    this.map = new AddressMap({openAddress: actions.openAddress, openNetwork: actions.choose,
      zoom: (zoom) => go({zoom})});
    this.addresses = new AddressList(this.map, {...actions, allocate: (ip) => this.allocate(ip),
      endVacated: (within) => this.endVacated(within)});
    this.subnets = new NetworkTable(false, actions);
  }

  /**
   * The network that is shown. It is never null for the actions, because they run only on the page
   * of a network.
   */
  get network() {
    return /** @type {Api.Network} */ (this.scope.network);
  }

  /**
   * @param {Api.Network} network with its statistics, unless it comes from a point-in-time read
   * @param {{around: Api.Network[], permission: string, view: string, isPlanSame: boolean,
   *   part: ((element: Element) => Promise<void>) | null}} options `around` has the ancestors,
   *   `permission` is the user's role in the network, and `part` fills a tab that has no table
   */
  async show(network, {around, permission, view, part, isPlanSame}) {
    const parent = around.at(-1);
    this.outside = positionIn(around, network.vrf, network.cidr);
    const isOther = this.scope.network?.id !== network.id;
    const {zoom} = place();
    const hasSubnets = view === 'subnets' || (view === 'net' && isParent(network));
    const {table} = hasSubnets ? this.subnets : this.addresses;
    const isMoved = isOther || zoom !== this.zoom || !table.element.isConnected;
    const scope = (this.scope = {vrf: network.vrf, network, permission});
    [this.parent, this.zoom] = [parent, zoom];
    this.element.classList.toggle('no-map', mapSetting(network).isOff);
    if (isOther) this.known = {vlan: undefined, reservations: 0};
    if (isOther || !isPlanSame) {
      this.vlan = readVlanOf(network);
      this.map.subnetsKey = '';
    }
    const reserved = readReserved(network);
    const drawHeader = (/** @type {boolean} */ canKeep) =>
      this.drawHeader(this.top(network, parent, view), canKeep);
    this.header.dataset.permission = permission;
    const below = this.element.children[1];
    if (!(part ? !isOther && below?.className === `part ${view}` : table.element.isConnected)) {
      fill(this.element, this.header,
          ...(part ? [make('div', {class: `part ${view}`})] : [this.map.element, table.element]));
    }
    drawHeader(isPlanSame && !isOther);
    const completed = Promise.all([this.vlan, reserved]).then(([vlan, ranges]) => {
      const known = {vlan,
        reservations: ranges.filter(({kind}) => kind === 'reservation' || kind === 'pool').length};
      if (scope !== this.scope || JSON.stringify(known) === JSON.stringify(this.known)) return;
      this.known = known;
      drawHeader(true);
    });
    // A list that spans several networks has no single permission, because the user's role can
    // differ between them.
    const holder = part ? this.element.children[1] : this.addresses.table.element;
    if (part || !isWide(scope)) holder.setAttribute('data-permission', permission);
    else holder.removeAttribute('data-permission');
    if (part) return void await Promise.all([part(holder), completed]);
    if (this.map.legend.parentElement !== table.tools) table.presets.after(this.map.legend);
    // The map and the table are drawn in separate tasks, so that neither delays input for long.
    const mapped =
      this.map.show(network, zoom, reserved).then(() => new Promise((done) => setTimeout(done)));
    if (isMoved) this.observed = null;
    const observed = this.observe(scope);
    const marked = Promise.all([observed, mapped]).then(([found]) => this.map.mark(network, found));
    const from = isMoved ? this.map.path.at(-1)?.[0] ?? '' : undefined;
    await Promise.all([marked, completed,
      hasSubnets ? this.subnets.show(network.vrf, network, from, isPlanSame) :
      this.addresses.show(scope, from, {mapped, reserved, observed, isPlanSame})]);
    return undefined;
  }

  /**
   * Shows the addresses of one or all VRFs.
   * @param {Element} holder
   * @param {string} vrf
   * @param {boolean} isPlanSame
   */
  async showAll(holder, vrf, isPlanSame) {
    const {element} = this.addresses.table;
    const isMoved = element.parentElement !== holder;
    const scope = (this.scope = {vrf, network: null});
    if (isMoved) {
      this.observed = null;
      this.map.legend.remove();
      element.removeAttribute('data-permission');
      holder.append(element);
    }
    await this.addresses.show(scope, isMoved ? '' : undefined, {mapped: Promise.resolve(),
      reserved: readReserved(null), observed: this.observe(scope), isPlanSame});
  }

  /**
   * Reads the observations, whose statuses depend on the allocations. Returns null if there are
   * none, without loading observations.js. In that case, it sends no further request until
   * `hasNewObservations()` finds some.
   * @param {Scope} scope
   */
  async observe(scope) {
    if (isPast() || this.observed?.data.length === 0) return null;
    const page = await readObservations(scope);
    if (scope === this.scope) this.observed = page;
    if (!page?.data.length) return null;
    const {path, query} = observationsOf(scope);
    return new (await screenOf('addresses/observations')).Observations(path, query, page);
  }

  /** Whether the observations may differ from those on the screen. */
  async hasNewObservations() {
    if (!this.map.element.isConnected && !this.addresses.table.element.isConnected) return false;
    const page = await readObservations(this.scope);
    if (!page?.next && JSON.stringify(page?.data) === JSON.stringify(this.observed?.data))
      return false;
    this.observed = null;
    return true;
  }

  /** Whether changes to the addresses of these networks affect the pane. */
  shows(/** @type {Set<string>} */ ids) {
    return ids.has(this.scope.network?.id ?? '') ||
      (this.addresses.table.element.isConnected && isWide(this.scope)) ||
      (this.subnets.table.element.isConnected && this.subnets.shows(ids));
  }

  /** @param {string} ip the address that is open in the panel; empty for none */
  async choose(ip) {
    const {table} = this.addresses;
    this.map.choose(ip);
    if (!table.element.isConnected) return;
    const isClosing = !ip && table.chosen;
    await this.addresses.choose(ip);
    if (isClosing && document.activeElement?.matches('body, .sheet, .sheet *'))
      table.grid.focus({preventScroll: true});
  }

  /**
   * Replaces the parts of the header that have changed.
   * @param {Element[]} parts
   * @param {boolean} canKeep is false if the menu's items may have changed. They are not in the
   *   DOM, so they cannot be compared.
   */
  drawHeader(parts, canKeep) {
    const {header} = this;
    if (!canKeep) fill(header, ...parts);
    for (const [i, part] of parts.entries())
      if (!header.children[i].isEqualNode(part)) header.children[i].replaceWith(part);
  }

  /** @param {Api.Network} network @param {Api.Network | undefined} parent @param {string} view */
  top(network, parent, view) {
    const {cidr, status, tags, metadata = {}} = network;
    const header = pageHeader({title: cidr, isMono: true, ...this.actionsFor(network),
      back: linkTo(parent ? {view: 'net', cidr: parent.cidr} : {view: 'networks', cidr: ''}),
      note: make('span', {}, networkName(network), ' ',
          tagList(status === 'active' ? tags : [status, ...tags]))});
    return [header,
      facts([...usageFacts(network),
        ['Gateway', network.gateway && make('span', {class: 'mono'}, network.gateway), 'desktop'],
        ['Site', siteLink(metadata.site)], ['VLAN', vlanOf(network, this.known.vlan)],
        ['Tenant', tenantLink(metadata.tenant), 'desktop'],
        ['Parent', parent && networkLink(parent), 'desktop']]),
      this.tabs(network, view)];
  }

  /**
   * @param {Api.Network} network
   * @returns {{primary: Action, others: Action[], menu: import('../core/widgets.js').Actions}}
   */
  actionsFor(network) {
    const hasSubnets = isParent(network);
    const next = !hasSubnets && nextAddressOf(network);
    /** @type {Record<string, Action>} */
    const {allocate, carve, reserve, edit} = {
      allocate: {needs: 'allocator', key: 'a', act: () => this.allocate(''),
        text: next && phone.matches ? 'Allocate' : `Allocate ${next || 'address'}`},
      carve: {text: 'Add subnet', needs: 'editor', key: 'c', act: () => this.carve()},
      reserve: {text: 'Reserve', needs: 'editor', key: 'r', act: () => this.reserve(place().sel)},
      edit: {text: 'Edit', needs: 'editor', key: 'e', act: () => this.edit()}};
    const {name: setting, isOff: isHidden} = mapSetting(network);
    const whyNot = missingRole('editor', this.outside) && 'Your permission comes from the site ' +
      'or tenant of this network, so only an editor around it can resize, split or delete it.';
    return {primary: hasSubnets ? carve : allocate, others: hasSubnets ? [edit] : [reserve, edit],
      menu: [...(hasSubnets ? [allocate, reserve] : [carve]),
        !hasSubnets && {text: 'Paste hosts', needs: 'allocator', act: () => this.paste()},
        {text: 'Add one like this', needs: 'editor', act: () => this.addCopy()},
        {text: 'Resize', needs: 'editor', whyNot, act: () => this.resize()},
        {text: 'Split', needs: 'editor', whyNot, act: () => this.split()},
        Boolean(network.stats?.vacated_ips) &&
          {text: 'End the vacated state', needs: 'editor', act: () => this.endVacated()},
        {text: 'Copy CIDR', key: 'y', act: () => copy(network.cidr)},
        {text: isHidden ? 'Show map' : 'Hide map', act: () => {
          localStorage.setItem(setting, isHidden ? 'on' : 'off');
          return this.actions.changed();
        }}, {...earlierTimeAction, icon: undefined},
        {text: 'Give a group access', needs: 'admin', act: async () =>
          (await screenOf('access/access')).addGrant({within: network.cidr, vrfs: network.vrf})},
        {text: 'Delete', needs: 'editor', whyNot, key: 'Delete', isDanger: true,
          act: () => this.remove()}]};
  }

  /** @param {Api.Network} network @param {string} view */
  tabs(network, view) {
    const {stats, children_count: subnets = 0} = network;
    const hasSubnets = isParent(network);
    const current = view === (hasSubnets ? 'subnets' : 'addresses') ? 'net' : view;
    const tab = (/** @type {string} */ name, /** @type {string} */ text, count = 0) =>
      make('a', {href: linkTo({view: name}), 'aria-current': name === current && 'page'}, text,
          count > 0 && make('span', {class: 'tag desktop', 'aria-hidden': 'true'},
              shortNumber(count)));
    const styleText = () => (this.map.isNumbered ? 'Compact map' : 'Numbered map');
    const style = make('button', {class: 'plain desktop map-style', onclick: () => {
      this.map.toggleNumbers();
      fill(style, icon('grid'), styleText());
    }}, icon('grid'), styleText());
    const size = Number(stats?.total_ips ?? 0);
    const hasNumbers = ['net', 'addresses'].includes(current) &&
      (this.zoom !== '' || (size > 64 && size <= 1024));
    return make('nav', {class: 'tabs', 'aria-label': 'Network views'},
        hasSubnets && tab('net', 'Subnets', subnets),
        tab(hasSubnets ? 'addresses' : 'net', 'Addresses',
            subnets ? 0 : Number(stats?.allocated_ips ?? 0)),
        stats && tab('reservations', 'Reservations', this.known.reservations),
        stats && tab('plan', 'Planner'), tab('history', 'History'), tab('details', 'Details'),
        hasNumbers && style);
  }

  // ---- actions ----
  /**
   * @template Result
   * @param {Promise<Result>} done
   * @param {(result: NonNullable<Result>) => unknown} [open]
   */
  async after(done, open) {
    const result = await done;
    if (!result) return result;
    const isWanted = beginNavigation();
    await this.actions.changed();
    if (isWanted()) open?.(result);
    return result;
  }
  async allocate(/** @type {string} */ ip) {
    const {allocate} = await screenOf('addresses/address-forms');
    await this.after(allocate(this.network, ip), (made) => this.actions.openAddress(made.ip));
  }
  paste = async () => this.after((await screenOf('addresses/paste')).pasteHosts(this.network));
  /** Creates subnets. A single new subnet is opened, and several are shown in their parent's
   * list. */
  async carve() {
    const {makeNetwork} = await screenOf('networks/network-forms');
    await this.after(makeNetwork(this.network.vrf, '', {}, this.network),
        (made) => this.actions.choose(made.length === 1 ? made[0].cidr : this.network.cidr));
  }
  async addCopy() {
    const {copyNetwork} = await screenOf('networks/network-forms');
    await this.after(copyNetwork(this.network), ([{cidr, vrf}]) => this.actions.choose(cidr, vrf));
  }
  reserve = async (/** @type {string} */ start) =>
    this.after((await screenOf('addresses/address-forms')).reserve(this.network, start));
  /** @param {string} [within] the default is the whole network */
  endVacated = async (within) =>
    this.after((await screenOf('addresses/address-forms')).endVacated(this.network, within));
  async edit() {
    const {id} = this.network;
    const [forms, version] =
      await Promise.all([screenOf('networks/network-forms'), read(`networks/${id}`)]);
    await this.follow(await forms.editNetwork(version));
  }
  resize = async () => this.follow(await (await screenOf('networks/resize')).resize(this.network));
  split = async () =>
    this.follow((await (await screenOf('networks/resize')).split(this.network))?.[0]);
  /**
   * Reloads the page after an edit, and updates the URL if the network's CIDR or VRF has changed.
   * @param {Api.Network | null} [edited]
   */
  async follow(edited) {
    if (!edited) return;
    const {cidr, vrf} = this.network;
    if (edited.cidr !== cidr || edited.vrf !== vrf)
      location.replace(linkTo({cidr: edited.cidr, vrf: edited.vrf}));
    await this.actions.changed();
  }
  async remove() {
    const {network, parent} = this;
    if (!await (await screenOf('networks/deletion')).deleteNetwork(network)) return;
    this.actions.choose(parent?.cidr ?? '');
    await this.actions.changed();
  }
}

/** @param {Api.Network} network */
async function readVlanOf({id, metadata: {vlan: vid} = {}}) {
  return vid ? (await readVlans({vid})).get(id) : undefined;
}

/** @param {Api.Network} network @returns {import('../core/widgets.js').Entries} */
function usageFacts(network) {
  // The unused static addresses of a parent only repeat what its subnets leave free.
  const supplies = shownSupplies(network.stats?.capacity).filter(({kind, used, vacated = 0}) =>
    kind !== 'static' || Number(used) > Number(vacated) || !isParent(network));
  return supplies.length ? capacityFacts(network, supplies) :
    [['Usage', usageOf(network), 'used']];
}
