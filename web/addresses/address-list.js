// The table that lists the addresses of a network and its subnets, or of a whole VRF. Without a
// filter, it also shows what lies between the allocations: the gateway, reservations, and vacated
// and free ranges. An observed host without an allocation is represented by an object without `id`.
import {formatAddress, formatRange, lastOf, parseAddress, shortNumber, usableRange}
  from '../core/addresses.js';
import {isPast, read, readNext, screenOf} from '../core/api.js';
import {inheritedFields} from '../core/custom-fields.js';
import {counted, hostName, localTime, make, reservationName, vacatedText}
  from '../core/elements.js';
import {countStates, nameOfState} from '../map/map.js';
import {prefixOfNetwork} from '../networks/network-columns.js';
import {go, place} from '../core/place.js';
import {widthOf, withVrf} from '../table/table-layout.js';
import {Table, metadataColumn, phone, tagsColumn} from '../table/table.js';
import {leaseLeft, networkLink} from '../core/widgets.js';

// The number of allocations on one page. A whole /24 fits on one page, so that it can be printed.
const pageSize = 256;
// The maximum number of allocations in memory. If more are loaded, the first ones are dropped.
const allocationsMax = 2048;
// A network's allocations are counted only if it has at most this many allocated addresses.
const countedMax = 10_000;
// A list that spans several networks is counted only if the server has at most this many
// allocations.
const wideCountedMax = 100_000;
const networksPerRead = 32; // A filter can have at most this many terms.
const unfoldedMax = 64; // the maximum number of addresses that an expanded range lists at once
const vacatedMax = 1000; // If a network has more vacated ranges, only the map shows the others.

/**
 * @typedef {import('../table/table.js').Row} Row
 * @typedef {Api.Allocation & {network?: string, vrf?: string,
 *   observation?: Api.Observation | null, outer?: Api.Network}} Listed
 * @typedef {{vrf: string, network: Api.Network | null, permission?: string}} Scope a VRF, or one
 *   of its networks with the user's role there. An empty `vrf` stands for all VRFs.
 */

const valueOf = (/** @type {string} */ ip) => parseAddress(ip)?.value ?? 0n;

/**
 * Returns the sort key of an address. IPv6 addresses sort after IPv4 addresses.
 * @param {string} ip
 */
export const orderOf = (ip) => valueOf(ip) + (ip.includes(':') ? 1n << 128n : 0n);

/**
 * Sorts the result of a point-in-time read by address, because the server returns it in ID order. A
 * list of current data is returned unchanged.
 * @param {Listed[]} list
 */
const inOrder = (list) =>
  (isPast() ? list.sort((a, b) => (orderOf(a.ip) < orderOf(b.ip) ? -1 : 1)) : list);

/** Whether a list covers several networks. @param {Scope} scope */
export const isWide = ({network}) => !network || Boolean(network.children_count);

/**
 * Returns the cell with a host's name. The domain is gray, so that hosts are easy to tell apart.
 * @param {Listed} one
 */
function nameCell({hostname, name, description}) {
  const dot = hostname?.indexOf('.') ?? -1;
  if (!hostname)
    return name || (description && make('span', {class: 'quiet phone'}, description));
  return dot < 0 ? hostname : make('span', {}, hostname.slice(0, dot),
      make('span', {class: 'quiet'}, hostname.slice(dot)));
}

/** @param {Scope} scope @returns {import('../table/table.js').Column[]} */
function columnsOf(scope) {
  const {network} = scope;
  const widest = !network ? '2001:db8:0000:0000::0000' : network.cidr.includes(':') ?
    `${network.cidr.split('/')[0]}00–00${isWide(scope) ? '0000' : ''}` :
    `${formatAddress(lastOf(prefixOfNetwork(network)))}–255`;
  return [
    {key: 'ip', label: 'Address', isMono: true, order: (one) => orderOf(one.ip),
      widthMin: widthOf(widest, true), phoneWidth: network ? undefined : 140,
      value: ({ip, end_ip: end}) => (end ? `${ip} – ${end}` : ip)},
    {key: 'name', label: 'Hostname', value: hostName, cell: nameCell, widthMin: 150, widthMax: 340,
      isStandard: true, phone: 'end'},
    {...metadataColumn('mac'), label: 'MAC address', isMono: true, isStandard: true,
      width: widthOf('00:00:00:00:00:00', true),
      cell: ({metadata}) => metadata?.mac && make('span', {class: 'quiet'}, metadata.mac)},
    {key: 'description', label: 'Description', value: (one) => one.description, grows: true,
      isStandard: true, widthMin: 110},
    ...(isWide(scope) ? [{key: 'network', label: 'Network', isMono: true, isStandard: !isPast(),
      widthMin: 110, value: (/** @type {Listed} */ one) => one.network,
      cell: (/** @type {Listed} */ {network: cidr, vrf}) =>
        cidr && networkLink({cidr, vrf})}] : []),
    {key: 'owner', label: 'Owner', value: (one) => one.owner},
    {key: 'lease', label: 'Lease', value: (one) => one.expires_at, width: 84,
      cell: (one) => one.expires_at && leaseLeft(one.expires_at)},
    tagsColumn,
    {key: 'allocated_at', label: 'Allocated', value: (one) => one.allocated_at, width: 140,
      cell: (one) => one.allocated_at && localTime(one.allocated_at), isOptional: true},
    {key: 'comments', label: 'Comments', value: (one) => one.comments, isOptional: true},
  ];
}

/**
 * @typedef {'gateway' | 'reservation' | 'pool' | 'vacated'} Kind
 * @typedef {{first: bigint, last: bigint, kind: Kind, text: string}} Reserved
 */

/**
 * Returns the gateway and the reservations in address order, and then the vacated ranges, which can
 * lie under them. A list is not read if the network's statistics show that it is not needed.
 * @param {Api.Network | null} network
 * @returns {Promise<Reserved[]>}
 */
export async function readReserved(network) {
  if (!network) return [];
  const {id, stats, gateway} = network;
  const hasReservations = stats && BigInt(stats.reserved_ips) >
    BigInt(stats.delegated_ips ?? 0) + BigInt(stats.quarantined_ips ?? 0) +
    BigInt(stats.vacated_ips ?? 0);
  /** @type {[{data: Api.Reservation[]}, {data: Api.VacatedRange[]}]} */
  const [{data: reservations}, {data: vacated}] = await Promise.all([
    hasReservations ? read(`networks/${id}/reservations`) : {data: []},
    stats?.vacated_ips ? read(`networks/${id}/vacated`, {limit: vacatedMax}) : {data: []}]);
  /** @type {(of: {start: string, end: string}, kind: Kind, text: string) => Reserved} */
  const range = ({start, end}, kind, text) =>
    ({first: valueOf(start), last: valueOf(end), kind, text});
  return [...(gateway ? [range({start: gateway, end: gateway}, 'gateway', 'Gateway')] : []),
    ...reservations.map((one) => range(one, one.tags.includes('dhcp') ? 'pool' : 'reservation',
        ['Reserved', reservationName(one)].filter(Boolean).join(': ')))]
      .sort((a, b) => Number(a.first - b.first))
      .concat(vacated.map((one) => range(one, 'vacated', vacatedText(one))));
}

/** @param {Reserved[]} reserved @param {string} ip */
function reasonOf(reserved, ip) {
  const value = valueOf(ip);
  return reserved.find(({first, last}) => value >= first && value <= last)?.text ?? '';
}

/**
 * Returns whether the server may have more than `wideCountedMax` allocations. The newest allocation
 * ID serves as an upper bound for their number.
 */
async function hasManyAllocations() {
  const {data: [newest]} = await read('allocations', {sort: '-id', limit: 1});
  return Number(newest?.id.split('-')[1]) > wideCountedMax;
}

/**
 * Gives the hosts their networks, if there are fields to inherit from them.
 * @param {Listed[]} hosts
 * @param {Scope} scope
 */
async function addNetworks(hosts, {network}) {
  if (inheritedFields().length === 0) return hosts;
  const known = new Map(network ? [[network.id, network]] : []);
  const ids = [...new Set(hosts.map((one) => one.network_id))].filter((id) => !known.has(id));
  while (ids.length > 0) {
    const filter = ids.splice(0, networksPerRead).map((id) => `id=${id}`).join(' ');
    for (const one of (await read('networks', {filter})).data) known.set(one.id, one);
  }
  for (const one of hosts) one.outer = known.get(one.network_id);
  return hosts;
}

/**
 * Returns the function that draws the button of a row without an allocation.
 * @param {string} target @param {string} text @param {import('../core/api.js').Need} needs
 * @param {(target: string) => unknown} act @param {string} [permission]
 */
const rowAction = (target, text, needs, act, permission) => () => make('button', {class: 'link',
  tabindex: -1, 'data-writes': needs, 'data-permission': permission,
  'aria-label': `${target}: ${text}`, onclick: () => act(target)}, text);

export class AddressList {
  /**
   * @param {import('../map/map.js').AddressMap} map supplies the state of unallocated addresses
   * @param {{openAddress: (ip: string) => void, allocate: (ip: string) => unknown,
   *   endVacated: (within: string) => unknown, changed: () => Promise<void>}} actions
   */
  constructor(map, actions) {
    this.map = map;
    this.actions = actions;
    /** @type {Scope} */
    this.scope = {vrf: '', network: null};
    /**
     * The first page of the list. Its values determine which columns are shown.
     * @type {Listed[] | null}
     */
    this.sample = null;
    /** @type {import('../table/table.js').Column[]} */
    this.columns = [];
    /** @type {Promise<Reserved[]>} */
    this.reserving = Promise.resolve([]);
    this.from = '';
    /** @type {Listed[]} */
    this.allocations = [];
    /** @type {string | null} */
    this.next = null;
    /** @type {Reserved[]} */
    this.reserved = [];
    /**
     * The address states of each range that the user has expanded, by the range's first address.
     * @type {Map<bigint, string>}
     */
    this.unfolded = new Map();
    /** @type {import('./observations.js').Observations | null} */
    this.observations = null;
    /**
     * The observations for the loaded rows. `rest` is the address at which the next page starts.
     */
    /** @type {{data: Api.Observation[], rest: string}} */
    this.seen = {data: [], rest: ''};
    this.isReading = false;
    /** Counts the reloads for which more than allocations may have changed. */
    this.version = 0;
    /** @type {number | undefined} */
    this.total = undefined;
    /** @type {Promise<unknown>} */
    this.mapped = Promise.resolve();
    /** @type {Table} */
    this.table = new Table({name: 'addresses', label: 'Addresses', noun: 'allocation',
      columns: columnsOf(this.scope), type: 'allocation', showsFree: true, example: 'owner=ops',
      keyOf: ({ip, vrf}) => (this.scope.vrf ? ip : `${ip} ${vrf}`),
      open: ({ip, vrf = this.scope.vrf}) => go({vrf, sel: ip}), changed: actions.changed,
      list: () => this.list(),
      countOthers: (hosts) => {
        // DHCP clients and other hosts in reservations need no allocation.
        return Object.entries({unknown: 'unknown host', conflict: 'conflict'}).flatMap(
            ([status, noun]) => {
              const {length} = hosts.filter(({observation}) => observation?.status === status);
              return length > 0 ? counted(length, noun) : [];
            }).join(', ');
      },
      place: () => ({vrf: this.scope.vrf, cidr: this.scope.network?.cidr ?? ''}),
      adopt: async (hosts) => (await screenOf('addresses/observations')).adopt(this.scope.network,
          hosts.map((one) => one.observation)),
      sample: async () => this.sample ?? this.readSample(),
      total: () => this.total, browse: {load: () => this.load(), rows: () => this.rows()}});
  }

  /**
   * The path and query that list the allocations. Point-in-time reads use GET /allocations, because
   * GET /addresses does not support them.
   */
  get source() {
    const {vrf, network} = this.scope;
    if (network && !isWide(this.scope))
      return {path: 'allocations', query: {network_id: network.id}};
    return {path: isPast() ? 'allocations' : 'addresses', query: {vrf, within: network?.cidr}};
  }

  async readSample() {
    const {scope, source: {path, query}} = this;
    /** @type {Listed[]} */
    const sample = await addNetworks((await read(path, {...query, limit: pageSize})).data, scope);
    if (scope === this.scope) this.sample = sample;
    return sample;
  }

  /** @returns {import('../table/table.js').List} */
  list() {
    const {scope: {vrf, network}, observations, source} = this;
    const version = isPast() ? undefined : `${this.version} ${observations?.version}`;
    if (!observations)
      return {...source, version, join: (hosts) => addNetworks(hosts, {vrf, network})};
    // GET /addresses includes the observation of each allocation.
    const query = {vrf, within: network?.cidr};
    return {path: 'addresses', query, version,
      explain: (filter, count) => observations.explainSilent(query, filter, count),
      others: {path: 'observations', query: {...query, status: 'conflict,unknown,reserved'},
        keep: (one) => !one.allocation_id},
      join: async (allocations, hosts) => {
        const reserved = await this.reserving;
        await addNetworks(allocations, {vrf, network});
        return observations.join(allocations, hosts, (ip) => reasonOf(reserved, ip));
      }};
  }

  /**
   * Reads the total number of allocations for the table. A long list is not counted. For a single
   * large network, the number of allocated addresses is used as an estimate.
   */
  async count() {
    const {scope, source: {path, query}} = this;
    if (!this.table.found && !this.from && !this.next) return;
    if (isWide(scope) && await hasManyAllocations()) return;
    const addresses = isWide(scope) ? 0 : Number(scope.network?.stats?.allocated_ips);
    const total = addresses > countedMax ? addresses :
      (await read(path, {...query, count: 'true', limit: 1})).total ?? undefined;
    if (scope !== this.scope || total === this.total) return;
    this.total = total;
    this.table.update();
  }

  /**
   * @param {Scope} scope
   * @param {string | undefined} from the first address; undefined keeps the current position
   * @param {{mapped: Promise<unknown>, reserved: Promise<Reserved[]>, isPlanSame: boolean,
   *   observed: Promise<import('./observations.js').Observations | null>}} reading
   *   `mapped` resolves when the map has been read
   */
  async show(scope, from, {mapped, reserved, observed, isPlanSame}) {
    const before = this.scope;
    const isOther = scope.vrf !== before.vrf || scope.network?.id !== before.network?.id ||
      isWide(scope) !== isWide(before);
    [this.scope, this.reserving] = [scope, reserved];
    if (!isPlanSame) ++this.version;
    if (isOther || from !== undefined) {
      [this.from, this.allocations, this.next] = [from ?? '', [], null];
      [this.total, this.sample, this.columns] = [undefined, null, columnsOf(scope)];
      this.unfolded.clear();
      this.table.clear();
    }
    this.mapped = Promise.all([mapped, observed.then((observations) => {
      if (scope !== this.scope) return;
      this.observations = observations;
      const columns = observations?.columnsWith(this.columns) ?? this.columns;
      this.table.options.columns = scope.vrf ? columns : withVrf(columns);
      this.table.options.presets = observations && isWide(scope) ?
        {'Silent hosts': {filter: 'discovery=silent'},
          'Unknown hosts': {filter: 'discovery=unknown'}} : {};
    })]);
    const {filter, sort} = this.table.readState();
    // Unlike load(), list() does not wait for the observations.
    if (filter || sort || !scope.vrf) await this.mapped;
    await this.table.refresh();
    await this.count();
  }

  async load() {
    const {scope, from, source: {path, query}} = this;
    const limit = Math.max(pageSize, this.allocations.length);
    /** @type {[import('../core/api.js').Answer<Listed[]>, Reserved[], unknown]} */
    const [{data, next}, reserved] = await Promise.all([
      read(path, {...query, from: path === 'addresses' || !isWide(scope) ? from : '', limit}),
      this.reserving, this.mapped]);
    await addNetworks(data, scope);
    const seen = await this.readSeen(from, {data, next});
    if (scope.network?.id !== this.scope.network?.id || scope.vrf !== this.scope.vrf ||
        from !== this.from) return;
    [this.allocations, this.next] = [inOrder(data), next];
    if (!from) this.sample = data.slice(0, pageSize);
    if (!from && !next) this.total = data.length;
    [this.reserved, this.seen] = [reserved, seen];
    this.map.names = new Map(data.map((one) => [one.ip, hostName(one) || one.description]));
  }

  /**
   * Reads the observations from an address to the end of a page of allocations.
   * @param {string} from
   * @param {{data: Listed[], next: string | null}} page
   */
  async readSeen(from, {data, next}) {
    const last = next ? data.at(-1) : undefined;
    return await this.observations?.pageFrom(from, last?.end_ip ?? last?.ip) ??
      {data: [], rest: ''};
  }

  async more() {
    if (!this.next || this.isReading) return;
    this.isReading = true;
    const {allocations} = this;
    const {data, next, seen} = await readNext(this.next)
        .then(async (page) => ({...page, data: await addNetworks(page.data, this.scope),
          seen: await this.readSeen(this.from, page)}))
        .finally(() => (this.isReading = false));
    if (allocations === this.allocations) {
      [this.allocations, this.next, this.seen] = [inOrder(allocations.concat(data)), next, seen];
      if (!isPast() &&
          this.allocations.splice(0, this.allocations.length - allocationsMax).length > 0)
        this.from = this.allocations[0].ip;
    }
    this.table.update();
  }

  /** @param {string} from */
  async moveTo(from) {
    [this.from, this.allocations] = [from, []];
    await this.table.refresh();
  }

  /** Highlights an address, and loads its page if necessary. @param {string} ip empty for none */
  async choose(ip) {
    const [at, last] = [orderOf(ip), this.allocations.at(-1)];
    const isOutside = ip && ip !== this.table.chosen && !this.table.found && !isPast() &&
      ((this.next && last && at > orderOf(last.ip)) ||
        (this.seen.rest && at >= orderOf(this.seen.rest)) ||
        (this.from && at < orderOf(this.from)));
    if (isOutside) await this.moveTo(ip);
    this.table.choose(ip && this.table.keyOf({ip, vrf: place().vrf}));
  }

  /**
   * The address range in which the table also shows rows for unallocated addresses, or null. For
   * one network, this is its usable range. For several networks, it is the range that the map shows
   * with one cell per address.
   */
  get filled() {
    const {network} = this.scope;
    if (!network?.stats) return null;
    const {start, end} = usableRange(prefixOfNetwork(network), network.pool);
    if (!isWide(this.scope)) return {start, end};
    const shown = this.map.shown?.data;
    if (!shown?.states) return null;
    const [first, last] = [valueOf(shown.first), valueOf(shown.last)];
    return {start: first > start ? first : start, end: last < end ? last : end};
  }

  /** @returns {Row[]} */
  rows() {
    const {filled, from, scope: {network}} = this;
    const isFirst = !from || (network && valueOf(from) <= prefixOfNetwork(network).value + 1n);
    /** @type {Row[]} */
    const rows = isFirst ? [] : [{key: 'earlier', kind: 'link', text: 'Show previous addresses',
      open: () => this.moveTo('')}];
    let free = from ? valueOf(from) : 0n;
    const layers = [false, true].map((isVacated) =>
      this.reserved.filter(({kind}) => (kind === 'vacated') === isVacated));
    const addGaps = (/** @type {bigint} */ last) => filled && this.addGaps(rows,
        free > filled.start ? free : filled.start, last < filled.end ? last : filled.end, layers);
    const {data: seen, rest} = this.seen;
    const objects = this.observations?.join(this.allocations, seen,
        (ip) => reasonOf(this.reserved, ip)) ?? this.allocations;
    // The rows end where either the loaded allocations or the loaded observations end, whichever
    // comes first.
    const lastLoaded = this.next ? this.allocations.at(-1)?.ip : '';
    const isCut = rest !== '' && (!lastLoaded || orderOf(rest) <= orderOf(lastLoaded));
    const last = isCut ? orderOf(rest) - 1n : lastLoaded ? orderOf(lastLoaded) : null;
    const first = from ? orderOf(from) : 0n;
    for (const object of objects) {
      const order = orderOf(object.ip);
      if (last !== null && order > last) break;
      if (order < first && !('id' in object)) continue;
      const value = BigInt.asUintN(128, order);
      addGaps(value - 1n);
      rows.push({key: object.ip, object});
      free = ('end_ip' in object && object.end_ip ? valueOf(object.end_ip) : value) + 1n;
    }
    if (isCut) {
      addGaps(valueOf(rest) - 1n);
      rows.push({key: 'later', kind: 'link', text: 'Show next addresses',
        open: () => this.moveTo(rest)});
    } else if (this.next)
      rows.push({key: `more ${this.next}`, text: 'Loading more addresses …',
        load: () => this.more()});
    else if (filled) addGaps(filled.end);
    return rows;
  }

  /**
   * Adds the rows for a range without allocations.
   * @param {Row[]} rows
   * @param {bigint} first
   * @param {bigint} last
   * @param {Reserved[][]} layers of sorted ranges. Each layer hides the later ones.
   */
  addGaps(rows, first, last, [ranges, ...below]) {
    if (first > last) return;
    if (!ranges) return this.addRange(rows, first, last);
    for (const one of ranges) {
      if (one.first > last || first > last) break;
      if (one.last < first) continue;
      this.addGaps(rows, first, one.first - 1n, below);
      const end = one.last < last ? one.last : last;
      this.addRange(rows, one.first > first ? one.first : first, end, one);
      first = end + 1n;
    }
    this.addGaps(rows, first, last, below);
  }

  /**
   * Adds one row for a range of addresses. A click expands the row into single addresses.
   * @param {Row[]} rows
   * @param {bigint} first
   * @param {bigint} last
   * @param {Reserved} [reserved] why the range is not free
   */
  addRange(rows, first, last, reserved) {
    const {cidr = '', stats} = this.scope.network ?? {};
    const family = cidr.includes(':') ? 6 : 4;
    const kind = reserved ? 'kept' : 'gap';
    const offer = (/** @type {string} */ ip) => rowAction(ip, 'Allocate', 'allocator',
        this.actions.allocate, this.scope.permission);
    const canEnd = reserved?.kind === 'vacated' && !phone.matches; // A phone has no room for it.
    const ending = (/** @type {string} */ within) =>
      (canEnd ? rowAction(within, 'End now', 'editor', this.actions.endVacated) : undefined);
    const single = (/** @type {string} */ state) => {
      const ip = formatAddress({family, value: first});
      const name = nameOfState(this.map.statesOf(first, first) || state) || 'not allocated';
      rows.push({key: ip, kind, head: ip,
        text: reserved?.text ?? name[0].toUpperCase() + name.slice(1),
        action: !reserved && name === 'free' ? offer(ip) : ending(ip),
        open: () => this.actions.openAddress(ip)});
      ++first;
    };
    for (let states; first <= last && (states = this.unfolded.get(first));)
      for (const state of states) if (first <= last) single(state);
    if (first === last) single('');
    if (first > last) return;
    const known = this.map.statesOf(first, last);
    const isMixed = Number(stats?.delegated_ips) + Number(stats?.quarantined_ips) > 0 ||
      this.reserved.at(-vacatedMax)?.kind === 'vacated';
    const offset = reserved ? -1 : known ? known.indexOf('.') : isMixed ? -1 : 0;
    const start = first;
    // If the end of the range cannot be abbreviated, it goes into the row's text, because it would
    // not fit into the address column.
    const [head, end] = formatRange({family, value: first}, last).split(' – ');
    rows.push({key: formatAddress({family, value: first}), kind, head,
      open: () => this.unfold(family, start, last),
      action: offset >= 0 ? offer(formatAddress({family, value: first + BigInt(offset)})) :
        ending([first, last].map((value) => formatAddress({family, value})).join(' – ')),
      text: (reserved?.text ?? (known ? countStates(known) :
        `${shortNumber(last - first + 1n)} ${isMixed ? 'not allocated' : 'free'}`)) +
        (end && !phone.matches ? `, up to ${end}` : '')});
  }

  /** @param {4 | 6} family @param {bigint} first @param {bigint} last */
  async unfold(family, first, last) {
    const end = last - first < unfoldedMax ? last : first + BigInt(unfoldedMax) - 1n;
    const path = `networks/${this.scope.network?.id}/map`;
    const states = this.map.statesOf(first, end) || (await read(path, {
      first: formatAddress({family, value: first}), last: formatAddress({family, value: end}),
      cells: unfoldedMax})).data.states;
    this.unfolded.set(first, states);
    this.table.update();
  }
}
