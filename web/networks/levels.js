// The data of the network tree. A level holds the children of one network, or the top-level
// networks of a VRF, and is loaded in pages.
import {contains, lastOf, parsePrefix} from '../core/addresses.js';
import {isPast, read, readNext} from '../core/api.js';
import {prefixOfNetwork} from './network-columns.js';

export const pageSize = 200;
// The maximum number of networks of one level in memory. If more are loaded, the first ones are
// dropped.
const networksMax = 2000;
// A VRF with up to this many networks is read in one request instead of level by level.
export const smallMax = 1000;
// The maximum number of top-level networks, or of VRFs, that start expanded in a larger tree.
export const openedMax = 8;
const blocksMax = 1000; // of a network without subnets, whose largest free block is wanted

// Free space between top-level networks is shown only within these ranges.
const privateRanges = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16', 'fd00::/8']
    .map((cidr) => /** @type {Prefix} */ (parsePrefix(cidr)));

/** @typedef {import('../core/addresses.js').Prefix} Prefix */

const topKey = (/** @type {string} */ vrf) => `VRF ${vrf}`;

/**
 * Whether a network has addresses of its own that are not free. Otherwise, all space between its
 * subnets is free.
 * @param {Api.Network} network
 */
export const hasUsedAddresses = ({stats, gateway}) => Boolean(gateway) || !stats ||
  BigInt(stats.allocated_ips) > 0n || Boolean(stats.observed_ips) ||
  BigInt(stats.reserved_ips) > BigInt(stats.delegated_ips ?? 0);

/** @param {Prefix[]} blocks */
export const largestOf = (blocks) => blocks.toSorted((a, b) => a.length - b.length).at(0);

export class Level {
  /**
   * @param {string} vrf
   * @param {Api.Network | null | undefined} network the parent, or null for the top level
   */
  constructor(vrf, network) {
    this.vrf = vrf;
    this.network = network;
    /** @type {Api.Network[]} */
    this.networks = [];
    /** @type {string | null} */
    this.next = null;
    this.from = '';
    /** The expanded levels, by the ID of their network. @type {Map<string, Level>} */
    this.open = new Map();
    this.isReading = false;
    /** The largest free block of a network without subnets. @type {Prefix | undefined} */
    this.freeBlock = undefined;
  }

  get key() {
    return this.network?.id ?? topKey(this.vrf);
  }

  /** The levels that hold top-level networks. @returns {Level[]} */
  get tops() {
    return [this];
  }

  /** @param {string} from an address; the networks before it are left out */
  async load(from = this.from) {
    const {network, vrf} = this;
    const limit = Math.max(pageSize, from === this.from ? this.networks.length : 0);
    const page = {stats: 'true', limit, from};
    const answer = await (network ?
      read(`networks/${network.id}/children`, {...page, free: 'true'}) :
      read('networks', {vrf, parent: 'none', ...page}));
    // Only subnets name the free space around them.
    if (network && answer.data.length === 0 && !isPast() && hasUsedAddresses(network))
      this.freeBlock = largestOf((await read(`networks/${network.id}/free`, {limit: blocksMax}))
          .data.map(prefixOfNetwork));
    [this.from, this.networks, this.next] = [from, answer.data, answer.next];
  }

  async more() {
    if (!this.next) return;
    this.isReading = true;
    const {networks} = this;
    const answer = await readNext(this.next).finally(() => (this.isReading = false));
    if (networks !== this.networks) return; // The level was reloaded in the meantime.
    this.networks = networks.concat(answer.data);
    this.next = answer.next;
    if (this.networks.length <= networksMax) return;
    for (const {id} of this.networks.splice(0, this.networks.length - networksMax))
      this.open.delete(id);
    this.from = this.networks[0].cidr.split('/')[0];
  }

  /** Reads this level and all expanded levels again. */
  async refresh() {
    await this.load();
    for (const [id, level] of this.open) {
      level.network = this.networks.find((network) => network.id === id);
      if (!level.network) this.open.delete(id);
    }
    await Promise.all([...this.open.values()].map((level) => level.refresh()));
  }

  /**
   * Fills this level and all expanded levels from networks that were already read.
   * @param {Map<string, Api.Network[]>} children by the `key` of their level
   */
  take(children) {
    [this.from, this.networks, this.next] = ['', children.get(this.key) ?? [], null];
    for (const [id, level] of this.open) {
      level.network = this.networks.find((network) => network.id === id);
      if (level.network) level.take(children);
      else this.open.delete(id);
    }
  }

  /** Expands all levels below this one. @param {Map<string, Api.Network[]>} children */
  openAll(children) {
    for (const network of this.networks.filter(({id}) => children.has(id))) {
      const level = new Level(this.vrf, network);
      level.take(children);
      level.openAll(children);
      this.open.set(network.id, level);
    }
  }

  /**
   * Returns the ranges between the network at index `at` and the network before it. `free` is the
   * largest free block that the server has named there.
   * @param {number} at the index of the second
   */
  gapsBefore(at) {
    if (isPast() || (at === 0 && this.from) || (at === this.networks.length && this.next))
      return [];
    const [before, after] = [at - 1, at].map((one) => parsePrefix(this.networks[one]?.cidr ?? ''));
    const wholes = this.network ? [/** @type {Prefix} */ (parsePrefix(this.network.cidr))] :
      privateRanges.filter((range) => [before, after].some((one) => one && contains(range, one)));
    const free = this.networks.length === 0 ? this.freeBlock : parsePrefix(
        (after ? this.networks[at].free_before : this.networks[at - 1].free_after) ?? '');
    const isAllFree =
      after ? this.networks[at].all_free_before : this.networks[at - 1]?.all_free_after;
    return wholes.map((whole) => ({whole, free, isAllFree,
      first: before && contains(whole, before) ? lastOf(before).value + 1n : whole.value,
      last: after && contains(whole, after) ? after.value - 1n : lastOf(whole).value}))
        .filter(({first, last}) => first <= last);
  }
}

/** The root of "All VRFs". It holds no networks itself, and `open` has its levels by VRF name. */
export class VrfLevel extends Level {
  constructor() {
    super('', null);
    /** The VRFs that have networks. @type {string[]} */
    this.names = [];
  }

  get tops() {
    return [...this.open.values()];
  }

  /** @param {string[]} names @param {number} max the number of first VRFs that start expanded */
  setNames(names, max) {
    names.sort((a, b) => Number(b === 'default') - Number(a === 'default') || a.localeCompare(b));
    for (const name of names.slice(0, max))
      if (!this.names.includes(name)) this.open.set(name, new Level(name, null));
    for (const name of this.open.keys()) if (!names.includes(name)) this.open.delete(name);
    this.names = names;
  }

  async refresh() {
    /** @type {{data: Api.Vrf[]}} */
    const {data: vrfs} = await read('vrfs');
    this.setNames(vrfs.filter((one) => one.network_count !== 0).map(({name}) => name), openedMax);
    await Promise.all(this.tops.map((level) => level.refresh()));
  }

  /** @param {Map<string, Api.Network[]>} children */
  take(children) {
    this.setNames([...new Set([...children.values()].map(([{vrf}]) => vrf))], Infinity);
    for (const level of this.tops) level.take(children);
  }
}

/** Returns all networks by the key of their level, or null if there are too many. */
export async function readSmall(/** @type {string} */ vrf) {
  /** @type {import('../core/api.js').Answer<Api.Network[]>} */
  const {data, next} = await read('networks', {vrf, stats: 'true', limit: smallMax});
  if (next) return null;
  /** @type {Map<string, Api.Network[]>} */
  const children = new Map();
  const ordered = data.map((network) => ({network, ...prefixOfNetwork(network)}))
      .sort((a, b) => a.family - b.family || Number(a.value - b.value));
  for (const {network} of ordered) {
    const parent = network.parent_id ?? topKey(network.vrf);
    if (!children.get(parent)?.push(network)) children.set(parent, [network]);
  }
  return children;
}
