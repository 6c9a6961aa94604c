// The levels of the network tree. A level holds the children of one network, or the top-level
// networks of a VRF. It is loaded in pages, and each network comes with the free space next to it
// (`free_before`, and `free_after` for the last network).
import {blocksOf, contains, formatPrefix, lastOf, parsePrefix} from './addresses.js';
import {isPast, read, readNext} from './api.js';

export const pageSize = 200;
const networksMax = 2000; // of a level; beyond them the first ones are forgotten
const freeShown = 16; // blocks of a level, the largest ones
const foundMax = 100; // networks that a filter shows

// Where networks have no parent, these are whose free space is one's own.
const privateRanges = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16', 'fd00::/8']
    .map((cidr) => /** @type {Prefix} */ (parsePrefix(cidr)));

/**
 * @typedef {import('./addresses.js').Prefix} Prefix
 * @typedef {{kind: 'network', depth: number, cidr: string, network: any, level: Level}} NetworkRow
 * @typedef {{kind: 'free', depth: number, cidr: string, isAll: boolean}} FreeRow
 *   `cidr`: the largest block between two neighbours; `isAll`: there is nothing beside it
 * @typedef {{kind: 'more' | 'earlier' | 'others', depth: number, cidr: string,
 *   level: Level}} OtherRow
 * @typedef {NetworkRow | FreeRow | OtherRow} Row
 */

export class Level {
  /**
   * @param {string} vrf
   * @param {any} network the parent; null: those without one
   */
  constructor(vrf, network) {
    this.vrf = vrf;
    this.network = network;
    /** @type {any[]} */
    this.networks = [];
    /** @type {string | null} */
    this.next = null;
    this.from = '';
    /** @type {Map<string, Level>} those that are unfolded, by the id of their network */
    this.open = new Map();
    this.isReading = false;
    /** So many a filter has left out; null: it is no level of a filter. @type {number | null} */
    this.others = null;
  }

  /** @param {string} from an address: those before it are left out */
  async load(from = this.from) {
    const {network, vrf} = this;
    this.from = from;
    this.others = null;
    const page = {stats: 'true', limit: pageSize, from};
    const answer = await (network ?
      read(`networks/${network.id}/children`, {...page, free: 'true'}) :
      read('networks', {vrf, parent: 'none', ...page}));
    this.networks = answer.data;
    this.next = answer.next;
    if (!network && !isPast()) this.findFree();
  }

  /** The free space among networks without a parent, where it is private. */
  findFree() {
    const taken = this.networks.map((network) =>
      ({network, prefix: /** @type {Prefix} */ (parsePrefix(network.cidr))}));
    for (const range of privateRanges) {
      const inside = taken.filter(({prefix}) => contains(range, prefix));
      const isCut = this.from && inside[0]?.network === this.networks[0];
      let {value} = isCut ? inside[0].prefix : range;
      for (const {network, prefix} of inside) {
        network.free_before = largestOf({...range, value}, prefix.value - 1n);
        value = lastOf(prefix).value + 1n;
      }
      const last = inside.at(-1)?.network;
      if (last && (!this.next || last !== this.networks.at(-1)))
        last.free_after = largestOf({...range, value}, lastOf(range).value);
    }
  }

  async more() {
    if (!this.next || this.isReading) return;
    this.isReading = true;
    const answer = await readNext(this.next).finally(() => (this.isReading = false));
    this.networks = this.networks.concat(answer.data);
    this.next = answer.next;
    if (!this.network && !isPast()) this.findFree();
    if (this.networks.length <= networksMax) return;
    for (const {id} of this.networks.splice(0, this.networks.length - networksMax))
      this.open.delete(id);
    this.from = this.networks[0].cidr.split('/')[0];
  }

  /** Reads all that is unfolded again. */
  async refresh() {
    await this.load();
    const known = new Set(this.networks.map((network) => network.id));
    for (const id of this.open.keys()) if (!known.has(id)) this.open.delete(id);
    await Promise.all([...this.open.values()].map((level) => level.refresh()));
  }

  /**
   * Whether the block is all there is before the network at this place of the level.
   * @param {string} cidr
   * @param {number} at
   */
  isBetween(cidr, at) {
    const block = /** @type {Prefix} */ (parsePrefix(cidr));
    const whole = (this.network ? parsePrefix(this.network.cidr) :
      privateRanges.find((range) => contains(range, block))) ?? block;
    const [before, after] = [at - 1, at].map((one) => parsePrefix(this.networks[one]?.cidr ?? ''));
    const first = before && contains(whole, before) ? lastOf(before).value + 1n : whole.value;
    const last = after && contains(whole, after) ? after.value - 1n : lastOf(whole).value;
    return block.value === first && lastOf(block).value === last;
  }

  /** The rows of this level and of what is unfolded in it. @returns {Row[]} */
  rows(depth = 0) {
    /** @type {Row[]} */
    const rows = [];
    const shown = new Set(this.networks.flatMap((one) => [one.free_before, one.free_after])
        .filter(Boolean).sort((a, b) => lengthOf(a) - lengthOf(b)).slice(0, freeShown));
    const addFree = (/** @type {string | undefined} */ cidr, /** @type {number} */ at) => {
      if (cidr && shown.has(cidr))
        rows.push({kind: 'free', depth, cidr, isAll: this.isBetween(cidr, at)});
    };
    if (this.from) rows.push({kind: 'earlier', depth, cidr: '', level: this});
    for (const [at, network] of this.networks.entries()) {
      addFree(network.free_before, at);
      rows.push({kind: 'network', depth, cidr: network.cidr, network, level: this});
      for (const row of this.open.get(network.id)?.rows(depth + 1) ?? []) rows.push(row);
      addFree(network.free_after, at + 1);
    }
    if (this.next) rows.push({kind: 'more', depth, cidr: '', level: this});
    if (this.others) rows.push({kind: 'others', depth, cidr: '', level: this});
    return rows;
  }
}

const lengthOf = (/** @type {string} */ cidr) => Number(cidr.split('/')[1]);

/**
 * The largest block of [first, last].
 * @param {import('./addresses.js').Address} first
 * @param {bigint} last
 */
function largestOf(first, last) {
  const [block] = blocksOf(first, last).sort((a, b) => a.length - b.length);
  return block && formatPrefix(block);
}

/**
 * The networks that have a text, below all that they lie in; the others are counted.
 * @param {Level} whole the outermost level
 * @param {string} text
 */
export async function find(whole, text) {
  const {data} = await read('networks', {vrf: whole.vrf, q: text, stats: 'true', limit: foundMax});
  const known = new Map(data.map((/** @type {any} */ one) => [one.id, {...one, isFound: true}]));
  // One step outwards at a time, for all of them together.
  for (let inner = data; inner.length > 0;) {
    const parents = new Set(inner.map((/** @type {any} */ one) => one.parent_id));
    const wanted = [...parents].filter((id) => id && !known.has(id));
    const around = await Promise.all(wanted.map((id) => read(`networks/${id}`)));
    inner = around.map((answer) => answer.data);
    for (const one of inner) known.set(one.id, one);
  }
  const top = new Level(whole.vrf, null);
  /** @type {Map<string | null, Level>} */
  const levels = new Map([[null, top]]);
  const levelOf = (/** @type {string | null} */ id) => {
    const level = levels.get(id) ?? new Level(whole.vrf, known.get(id));
    levels.set(id, level);
    return level;
  };
  for (const network of known.values()) levelOf(network.parent_id).networks.push(network);
  for (const [id, level] of levels) {
    level.networks.sort(byAddress);
    // Nobody has counted those without a parent, where not all have been read.
    const all = level.network ? level.network.children_count :
      whole.next || whole.from ? Infinity : whole.networks.length;
    level.others = Math.max(0, all - level.networks.length);
    if (id) levelOf(known.get(id).parent_id).open.set(id, level);
  }
  return top;
}

/** @type {(a: any, b: any) => number} */
const byAddress = (a, b) => {
  const [one, other] = [a, b].map(({cidr}) => /** @type {Prefix} */ (parsePrefix(cidr)));
  return one.family - other.family || (one.value < other.value ? -1 : 1);
};
