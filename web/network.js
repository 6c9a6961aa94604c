// The network pane: a network's attributes and actions, its map, and its subnets or addresses.
import {AddressList} from './address-list.js';
import {formatRange, lastOf, maskOf, parsePrefix, shortNumber,
  subnetUnitOf} from './addresses.js';
import {Refusal, isPast, read, screenOf} from './api.js';
import {duration, fill, make, tagList} from './elements.js';
import {AddressMap} from './map.js';
import {go, linkTo, place} from './place.js';
import {NetworkTable, usedText} from './tree.js';

const mapName = 'ipam-map'; // "off" if the map is collapsed
// Every status except `unseen`, which the table derives from the absence of an observation.
const observedQuery = {status: 'conflict,unknown,mismatch,stale,reserved,ok', limit: 2500};

/** @typedef {import('./addresses.js').Prefix} Prefix */

const prefixOf = (/** @type {any} */ network) => /** @type {Prefix} */ (parsePrefix(network.cidr));

/** Whether the network is meant to hold subnets rather than hosts. @param {any} network */
export const isParent = (network) => network.children_count > 0 || network.status === 'container' ||
  subnetUnitOf(prefixOf(network)) > 1n;

/** Returns null if the network was deleted, or if an older node lacks the route. */
const readObservations = (/** @type {any} */ {id}) =>
  read(`networks/${id}/observations`, observedQuery).catch((error) => {
    if (error instanceof Refusal && error.status === 404) return null;
    throw error;
  });

export class NetworkPane {
  /**
   * @param {Element} element
   * @param {{choose: (cidr: string, vrf?: string) => void, openAddress: (ip: string) => void,
   *   makeNetwork: (cidr: string) => void, changed: () => Promise<void>}} actions
   */
  constructor(element, actions) {
    this.element = element;
    this.actions = actions;
    /** @type {any} */
    this.network = null;
    this.zoom = '';
    /** The title, the buttons and the tabs. */
    this.header = make('div');
    /** The first page of the network's observations. @type {import('./api.js').Answer | null} */
    this.observed = null;
    this.map = new AddressMap({openAddress: actions.openAddress,
      openCell: (cidr) => this.openCell(cidr), zoom: (zoom) => go({zoom})});
    this.map.element.classList.toggle('collapsed', localStorage.getItem(mapName) === 'off');
    this.addresses = new AddressList(this.map, actions);
    this.subnets = new NetworkTable(false, actions);
  }

  /**
   * @param {any} network with its statistics, unless it comes from a point-in-time read
   * @param {string} permission the user's role in the network
   * @param {string} view
   * @param {((element: Element) => Promise<void>) | null} part fills a tab that has no table
   */
  async show(network, permission, view, part) {
    const isOther = this.network?.id !== network.id;
    const {zoom} = place();
    const hasSubnets = view === 'net' && isParent(network);
    const {element: table} = hasSubnets ? this.subnets.table : this.addresses.table;
    const isMoved = isOther || zoom !== this.zoom || !table.isConnected;
    [this.network, this.zoom] = [network, zoom];
    const top = (this.header = this.top(network, view));
    const [before, below] = this.element.children;
    const isSame = before?.className === 'top' &&
      (part ? !isOther && below?.className === `part ${view}` : table.isConnected);
    if (isSame) {
      // The control that has the focus keeps it.
      const controls = (/** @type {Element} */ element) =>
        /** @type {HTMLElement[]} */ ([...element.querySelectorAll('a, button')]);
      const focused = controls(before).findIndex((one) => one === document.activeElement);
      before.replaceWith(top);
      controls(top)[focused]?.focus();
    } else {
      fill(this.element, top,
          ...(part ? [make('div', {class: `part ${view}`})] : [this.map.element, table]));
    }
    // The list of subnets is left out, because each subnet can have a permission of its own.
    for (const one of [top, part ? this.element.children[1] : this.addresses.table.element])
      one.setAttribute('data-permission', permission);
    if (part) return part(this.element.children[1]);
    // The map and the table are drawn in separate tasks, so that neither delays input for long.
    const mapped = this.map.show(network, zoom).then(() => new Promise((done) => setTimeout(done)));
    if (isMoved) this.observed = null;
    const observed = this.observe(network);
    const marked = Promise.all([observed, mapped]).then(([found]) => this.map.mark(network, found));
    const from = isMoved ? this.map.path.at(-1)?.[0] ?? '' : undefined;
    await Promise.all([marked, hasSubnets ? this.subnets.show(network.vrf, network, from) :
      this.addresses.show(network, from, mapped, observed)]);
    return undefined;
  }

  /**
   * Reads the observations, whose statuses depend on the allocations. A network without any is not
   * read again until `hasNewObservations()` finds some, and it loads no further code.
   * @param {any} network
   */
  async observe(network) {
    if (isPast() || this.observed?.data.length === 0) return null;
    const page = await readObservations(network);
    if (network === this.network) this.observed = page;
    if (!page?.data.length) return null;
    return new (await screenOf('observations')).Observations(network, observedQuery, page);
  }

  /** Whether the observations may differ from those on the screen. */
  async hasNewObservations() {
    if (!this.map.element.isConnected) return false;
    const page = await readObservations(this.network);
    if (!page?.next && JSON.stringify(page?.data) === JSON.stringify(this.observed?.data))
      return false;
    this.observed = null;
    return true;
  }

  /** Whether changes to the addresses of these networks affect the pane. */
  shows(/** @type {Set<string>} */ ids) {
    return ids.has(this.network?.id) ||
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
   * @param {any} network
   * @param {string} view
   */
  top(network, view) {
    const next = network.stats?.first_available;
    const hasSubnets = isParent(network);
    const buttonFor = (/** @type {import('./api.js').Need} */ need) =>
      (/** @type {string} */ text, /** @type {() => unknown} */ onclick, key = '',
          isFirst = false) => make('button', {class: isFirst ? 'do first' : 'do', onclick,
        'data-writes': need, title: key && `Shortcut: ${key}`}, text);
    const [hostButton, button] = [buttonFor('allocator'), buttonFor('editor')];
    const allocate = hostButton(next && !hasSubnets ? `Allocate ${next}` : 'Allocate address',
        () => this.allocate(''), 'a', !hasSubnets && Boolean(next));
    const carve = button('Add subnet', () => this.carve(), 'c', hasSubnets);
    const current = view === 'addresses' && !hasSubnets ? 'net' : view;
    const tab = (/** @type {string} */ name, /** @type {string} */ text) =>
      make('a', {href: linkTo({view: name}), 'aria-current': name === current && 'page'}, text);
    const mapText = () => (this.map.element.matches('.collapsed') ? 'Show map' : 'Hide map');
    const toggle = make('button', {class: 'plain', onclick: () => {
      localStorage.setItem(mapName, this.map.element.classList.toggle('collapsed') ? 'off' : 'on');
      fill(toggle, mapText());
    }}, mapText());
    return make('div', {class: 'top'},
        make('div', {class: 'title'}, make('h1', {}, network.cidr),
            make('span', {class: 'name'}, network.description), tagList(network.tags)),
        make('div', {class: 'actions'}, ...(hasSubnets ? [carve, allocate] :
          [allocate, hostButton('Paste hosts', () => this.paste()), carve]),
        button('Reserve', () => this.reserve(''), 'r'), button('Edit', () => this.edit(), 'e'),
        button('Delete', () => this.remove(), 'Delete')),
        make('div', {class: 'facts'}, ...facts(network)),
        make('nav', {class: 'tabs', 'aria-label': 'Network views'},
            hasSubnets && tab('net', 'Subnets'), tab(hasSubnets ? 'addresses' : 'net', 'Addresses'),
            network.stats && tab('reservations', 'Reservations'),
            network.stats && tab('plan', 'Planner'), tab('history', 'History'),
            ['net', 'addresses'].includes(view) && toggle));
  }

  /** Opens the subnet that contains a cell of the map. Returns false if there is none. */
  async openCell(/** @type {string} */ cidr) {
    const {data} = await read('networks', {vrf: this.network.vrf, contains: cidr});
    const [inner] = data.sort((/** @type {any} */ a, /** @type {any} */ b) =>
      prefixOf(b).length - prefixOf(a).length);
    if (!inner || inner.id === this.network.id) return false;
    this.actions.choose(inner.cidr);
    return true;
  }

  // ---- actions ----
  /** @param {Promise<any>} done */
  async after(done) {
    const result = await done;
    if (result) await this.actions.changed();
    return result;
  }
  async allocate(/** @type {string} */ ip) {
    const {allocate} = await screenOf('address-forms');
    const made = await this.after(allocate(this.network, ip, this.network.stats.first_available));
    if (made) this.actions.openAddress(made.ip);
  }
  paste = async () => this.after((await screenOf('paste')).pasteHosts(this.network));
  /** One new subnet is opened. Several are shown in the list of their parent. */
  async carve() {
    const made = await this.after((await screenOf('network-forms')).carve(this.network));
    if (made) this.actions.choose(made.length === 1 ? made[0].cidr : this.network.cidr);
  }
  reserve = async (/** @type {string} */ start) =>
    this.after((await screenOf('address-forms')).reserve(this.network, start));
  async edit() {
    const {cidr, vrf, id} = this.network;
    const [forms, version] = await Promise.all([screenOf('network-forms'), read(`networks/${id}`)]);
    const edited = await forms.editNetwork(version);
    if (!edited) return;
    if (edited.cidr !== cidr || edited.vrf !== vrf)
      location.replace(linkTo({cidr: edited.cidr, vrf: edited.vrf}));
    await this.actions.changed();
  }
  async remove() {
    if (!await (await screenOf('network-forms')).deleteNetwork(this.network)) return;
    this.actions.choose('');
    await this.actions.changed();
  }
}

/** @param {any} network @returns {string} */
function usage(network) {
  const {stats} = network;
  const unit = subnetUnitOf(prefixOf(network));
  const number = (/** @type {bigint} */ value) =>
    (value < 10n ** 8n ? value.toLocaleString('en') : shortNumber(value));
  const total = BigInt(stats.total_ips);
  const used = total - BigInt(stats.available_ips);
  if (unit > 1n)
    return `${number((used + unit - 1n) / unit)} of ${number((total + 1n) / unit)} /64s used`;
  return `${number(used)} of ${number(total)} used (${usedText(stats)}), ` +
    `${number(total - used)} free`;
}

/** @param {any} network */
function facts(network) {
  const prefix = prefixOf(network);
  const {stats} = network;
  const fact = (/** @type {string} */ name, /** @type {any} */ value) =>
    value && make('span', {}, make('span', {class: 'quiet'}, `${name} `), String(value));
  const hosts = prefix.family === 4 && prefix.length < 31 && !network.pool && !isParent(network) &&
    formatRange({...prefix, value: prefix.value + 1n}, lastOf(prefix).value - 1n);
  const seconds = network.quarantine_seconds;
  return [stats && make('span', {class: stats.threshold_reached && 'problem'}, usage(network)),
    fact('warning threshold', network.threshold_percent &&
      `${network.threshold_percent}%${stats?.threshold_reached ? ', reached' : ''}`),
    prefix.family === 4 && fact('mask', maskOf(prefix)), fact('hosts', hosts),
    fact('gateway', network.gateway),
    fact('status', network.status === 'active' ? '' : network.status),
    fact('allocation order', network.strategy),
    fact('pool', network.pool && 'every address is usable'),
    fact('quarantine', seconds && duration(seconds)),
    ...Object.entries(network.metadata ?? {}).map(([name, value]) =>
      fact(name.replaceAll('_', ' '), value)),
    fact('comments', network.comments)];
}
