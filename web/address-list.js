// The table of a network's addresses. Without a filter, it also shows what lies between the
// allocations: the gateway, reservations and free ranges. Observed hosts without an allocation are
// objects without an `id`.
import {formatAddress, formatRange, lastOf, parseAddress, parsePrefix,
  shortNumber} from './addresses.js';
import {read, readNext, screenOf} from './api.js';
import {hostName, localTime, timeLeft} from './elements.js';
import {countStates, nameOfState} from './map.js';
import {go} from './place.js';
import {Table, metadataColumn, tagsColumn} from './table.js';

const pageSize = 256; // A /24 is loaded completely, so that it can be printed.
const allocationsMax = 2048; // beyond this number, the first ones are forgotten
const countedMax = 10_000; // allocated addresses of a network whose allocations are counted
const unfoldedMax = 64; // addresses of a range that are listed at a time

/** @typedef {import('./table.js').Row} Row */

const valueOf = (/** @type {string} */ ip) => parseAddress(ip)?.value ?? 0n;

/** @type {import('./table.js').Column[]} */
const columns = [
  {key: 'ip', label: 'Address', isMono: true, order: (one) => valueOf(one.ip),
    value: ({ip, end_ip: end}) => (end ? `${ip} – ${end}` : ip)},
  {key: 'name', label: 'Name', value: hostName, grows: true, phone: 'end'},
  {key: 'description', label: 'Description', value: (one) => one.description, grows: true,
    phone: 'below'},
  {...metadataColumn('mac'), isMono: true},
  {key: 'owner', label: 'Owner', value: (one) => one.owner},
  {key: 'lease', label: 'Lease', value: (one) => one.expires_at, width: 84,
    cell: (one) => timeLeft(one.expires_at)},
  tagsColumn,
  {key: 'allocated_at', label: 'Allocated', value: (one) => one.allocated_at, width: 140,
    cell: (one) => localTime(one.allocated_at), isOptional: true},
  {key: 'comments', label: 'Comments', value: (one) => one.comments, isOptional: true},
];

/** @typedef {{first: bigint, last: bigint, text: string}} Reserved */

/** Returns the gateway and the reservations. @param {any} network @returns {Promise<Reserved[]>} */
async function readReserved({id, stats, gateway}) {
  const hasReservations = stats && BigInt(stats.reserved_ips) >
    BigInt(stats.delegated_ips) + BigInt(stats.quarantined_ips);
  return [...(gateway ? [{start: gateway, end: gateway}] : []),
    ...(hasReservations ? (await read(`networks/${id}/reservations`)).data : [])].map((one) => ({
    first: valueOf(one.start), last: valueOf(one.end),
    text: one.id ? `Reserved${one.reason && `: ${one.reason}`}` : 'Gateway'}))
      .sort((a, b) => Number(a.first - b.first));
}

/** @param {Reserved[]} reserved @param {string} ip */
function reasonOf(reserved, ip) {
  const value = valueOf(ip);
  return reserved.find(({first, last}) => value >= first && value <= last)?.text ?? '';
}

export class AddressList {
  /**
   * @param {import('./map.js').AddressMap} map supplies the state of unallocated addresses
   * @param {{openAddress: (ip: string) => void, changed: () => Promise<void>}} actions
   */
  constructor(map, actions) {
    this.map = map;
    this.actions = actions;
    /** @type {any} */
    this.network = null;
    this.from = '';
    /** @type {any[]} */
    this.allocations = [];
    /** @type {string | null} */
    this.next = null;
    /** @type {Reserved[]} */
    this.reserved = [];
    /** The states of unfolded ranges, by their first address. @type {Map<bigint, string>} */
    this.unfolded = new Map();
    /** @type {import('./observations.js').Observations | null} */
    this.observations = null;
    /** The rows' observations, which end before `rest`. @type {{data: any[], rest: string}} */
    this.seen = {data: [], rest: ''};
    this.isReading = false;
    /** @type {number | undefined} */
    this.total = undefined;
    /** @type {Promise<unknown>} */
    this.mapped = Promise.resolve();
    /** @type {Table} */
    this.table = new Table({name: 'addresses', label: 'Addresses', noun: 'allocation', columns,
      type: 'allocation', showsFree: true, example: 'name, MAC or key=value',
      keyOf: (one) => one.ip, open: (one) => go({sel: one.ip}), changed: actions.changed,
      list: () => this.list(), otherNoun: 'unallocated host', place: () => this.network,
      adopt: async (hosts) => (await screenOf('observations')).adopt(this.network,
          hosts.map((one) => one.observation)),
      total: () => this.total, browse: {load: () => this.load(), rows: () => this.rows()}});
  }

  /** @returns {import('./table.js').List} */
  list() {
    const {network, observations} = this;
    const list = {path: 'allocations', query: {network_id: network.id}};
    // The server's text search does not cover observations, so it is used only for a long list.
    return !observations ? list : {...list,
      skipsSearch: Number(network.stats.allocated_ips) <= countedMax,
      join: async (allocations, limits) => {
        const reserved = await readReserved(network);
        return observations.joinAll(allocations, limits, (ip) => reasonOf(reserved, ip));
      }};
  }

  /** A long list is not counted. Its size is estimated as one allocation for each address. */
  async count() {
    const {network} = this;
    const addresses = network.stats && Number(network.stats.allocated_ips);
    if (!this.table.found && !this.from && !this.next) return;
    const total = addresses > countedMax ? addresses :
      (await read('allocations', {network_id: network.id, count: 'true', limit: 1})).total;
    if (network !== this.network || total === this.total) return;
    this.total = total;
    this.table.update();
  }

  /**
   * @param {any} network
   * @param {string | undefined} from the first address; undefined keeps the current position
   * @param {Promise<unknown>} mapped resolves when the map has been read
   * @param {Promise<import('./observations.js').Observations | null>} observed
   */
  async show(network, from, mapped, observed) {
    if (network.id !== this.network?.id || from !== undefined) {
      [this.from, this.allocations] = [from ?? '', []];
      this.total = undefined;
      this.unfolded.clear();
      this.table.clear();
    }
    this.network = network;
    this.mapped = Promise.all([mapped, observed.then((observations) => {
      if (network !== this.network) return;
      this.observations = observations;
      this.table.options.columns = observations?.columnsWith(columns) ?? columns;
    })]);
    const {filter, sort} = this.table.readState();
    if (filter || sort) await this.mapped; // They can name the columns of the observations.
    await this.table.refresh();
    await this.count();
  }

  async load() {
    const {network, from} = this;
    const {id, stats} = network;
    const [{data, next}, reserved] = await Promise.all([
      read('allocations',
        {network_id: id, from, limit: Math.max(pageSize, this.allocations.length)}),
      readReserved(network), this.mapped]);
    const seen = await this.observations?.pageFrom(from) ?? {data: [], rest: ''};
    if (id !== this.network.id || from !== this.from) return;
    // A point-in-time read returns the allocations in the order of their IDs.
    if (!stats)
      data.sort((/** @type {any} */ a, /** @type {any} */ b) =>
        (valueOf(a.ip) < valueOf(b.ip) ? -1 : 1));
    [this.allocations, this.next] = [data, next];
    if (!from && !next) this.total = data.length;
    [this.reserved, this.seen] = [reserved, seen];
    this.map.names = new Map(data.map((/** @type {any} */ one) =>
      [one.ip, hostName(one) || one.description]));
  }

  async more() {
    if (!this.next || this.isReading) return;
    this.isReading = true;
    const {allocations} = this;
    const {data, next} = await readNext(this.next).finally(() => (this.isReading = false));
    if (allocations === this.allocations) {
      [this.allocations, this.next] = [allocations.concat(data), next];
      if (this.allocations.splice(0, this.allocations.length - allocationsMax).length > 0)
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
    const isOutside = ip && ip !== this.table.chosen && !this.table.found && this.network.stats &&
      ((this.next && valueOf(ip) > valueOf(this.allocations.at(-1).ip)) ||
        (this.seen.rest && valueOf(ip) >= valueOf(this.seen.rest)) ||
        (this.from && valueOf(ip) < valueOf(this.from)));
    if (isOutside) await this.moveTo(ip);
    this.table.choose(ip);
  }

  /** @returns {Row[]} */
  rows() {
    const {stats, cidr, pool} = this.network;
    const whole = /** @type {import('./addresses.js').Prefix} */ (parsePrefix(cidr));
    const hasEnds = !pool && lastOf(whole).value - whole.value > 1n;
    const start = whole.value + (hasEnds ? 1n : 0n);
    const end = lastOf(whole).value - (hasEnds && whole.family === 4 ? 1n : 0n);
    let free = this.from && valueOf(this.from) > start ? valueOf(this.from) : start;
    /** @type {Row[]} */
    const rows = free === start ? [] : [{key: 'earlier', kind: 'link',
      text: 'Show previous addresses', open: () => this.moveTo('')}];
    const {data: seen, rest} = this.seen;
    const objects = this.observations?.join(this.allocations, seen,
        (ip) => reasonOf(this.reserved, ip)) ?? this.allocations;
    // The rows end with the page of allocations or with that of observations, whichever ends first.
    const loaded = this.next && this.allocations.length > 0 ?
      valueOf(this.allocations.at(-1).ip) : lastOf(whole).value;
    const isCut = rest !== '' && valueOf(rest) <= loaded;
    const last = isCut ? valueOf(rest) - 1n : loaded;
    for (const object of objects) {
      const first = valueOf(object.ip);
      if (first > last) break;
      if (!object.id && first < free) continue;
      if (stats && first > free) this.addGaps(rows, free, first - 1n);
      rows.push({key: object.ip, object});
      free = (object.end_ip ? valueOf(object.end_ip) : first) + 1n;
    }
    if (isCut) {
      this.addGaps(rows, free, last);
      rows.push({key: 'later', kind: 'link', text: 'Show next addresses',
        open: () => this.moveTo(rest)});
    } else if (this.next)
      rows.push({key: `more ${this.next}`, text: 'Loading more addresses …',
        load: () => this.more()});
    else if (stats) this.addGaps(rows, free, end);
    return rows;
  }

  /**
   * Adds the rows for a range without allocations.
   * @param {Row[]} rows
   * @param {bigint} first
   * @param {bigint} last
   */
  addGaps(rows, first, last) {
    for (const one of this.reserved) {
      if (one.first > last || first > last) break;
      if (one.last < first) continue;
      if (one.first > first) this.addRange(rows, first, one.first - 1n, '');
      const end = one.last < last ? one.last : last;
      this.addRange(rows, one.first > first ? one.first : first, end, one.text);
      first = end + 1n;
    }
    if (first <= last) this.addRange(rows, first, last, '');
  }

  /**
   * A range is one row, which unfolds into its addresses when it is clicked.
   * @param {Row[]} rows
   * @param {bigint} first
   * @param {bigint} last
   * @param {string} reserved why the range is not free, or empty
   */
  addRange(rows, first, last, reserved) {
    const family = this.network.cidr.includes(':') ? 6 : 4;
    const kind = reserved ? 'kept' : 'gap';
    const single = (/** @type {string} */ state) => {
      const ip = formatAddress({family, value: first});
      const name = nameOfState(this.map.statesOf(first, first) || state) || 'not allocated';
      rows.push({key: ip, kind, head: ip, text: reserved || name[0].toUpperCase() + name.slice(1),
        open: () => this.actions.openAddress(ip)});
      ++first;
    };
    for (let states; first <= last && (states = this.unfolded.get(first));)
      for (const state of states) if (first <= last) single(state);
    if (first === last) single('');
    if (first > last) return;
    const known = this.map.statesOf(first, last);
    const {delegated_ips: delegated, quarantined_ips: quarantined} = this.network.stats;
    const isMixed = Number(delegated) + Number(quarantined) > 0;
    const start = first;
    rows.push({key: formatAddress({family, value: first}), kind,
      head: formatRange({family, value: first}, last), open: () => this.unfold(family, start, last),
      text: reserved || (known ? countStates(known) :
        `${shortNumber(last - first + 1n)} ${isMixed ? 'not allocated' : 'free'}`)});
  }

  /** @param {4 | 6} family @param {bigint} first @param {bigint} last */
  async unfold(family, first, last) {
    const end = last - first < unfoldedMax ? last : first + BigInt(unfoldedMax) - 1n;
    const states = this.map.statesOf(first, end) || (await read(`networks/${this.network.id}/map`, {
      first: formatAddress({family, value: first}), last: formatAddress({family, value: end}),
      cells: unfoldedMax})).data.states;
    this.unfolded.set(first, states);
    this.table.update();
  }
}
