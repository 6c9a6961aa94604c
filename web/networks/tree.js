// The tables of networks: the expandable tree of a VRF, and the subnets of one network. A level
// holds the children of one network, or the top-level networks of a VRF, and is loaded in pages.
import {blocksOf, contains, formatPrefix, lastOf, parsePrefix} from '../core/addresses.js';
import {canWrite, isPast, read, readNext} from '../core/api.js';
import {readFullest} from './capacity.js';
import {capacityExport, networkColumns, prefixOfNetwork, readVlans} from './network-columns.js';
import {withVrf} from '../table/table-layout.js';
import {Table, phone} from '../table/table.js';

const pageSize = 200;
// The maximum number of networks of one level in memory. If more are loaded, the first ones are
// dropped.
const networksMax = 2000;
const touchedMax = 50; // the maximum number of networks whose capacity is read in one request
// A VRF with up to this many networks is read in one request instead of level by level.
const smallMax = 1000;
// The maximum number of top-level networks that are expanded automatically in a larger VRF.
const openedMax = 8;
const expandedMax = 50; // A VRF with up to this many networks starts with all levels expanded.
const freeNamesMax = 3; // the number of further blocks that a row of free space names
const treeInset = 62; // pixels for the arrow and for three levels of indentation

// Free space between top-level networks is shown only within these ranges.
const privateRanges = ['10.0.0.0/8', '100.64.0.0/10', '172.16.0.0/12', '192.168.0.0/16', 'fd00::/8']
    .map((cidr) => /** @type {Prefix} */ (parsePrefix(cidr)));

/**
 * @typedef {import('../core/addresses.js').Prefix} Prefix
 * @typedef {import('../table/table.js').Row} Row
 */

class Level {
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
  }

  /** @param {string} from an address; the networks before it are left out */
  async load(from = this.from) {
    const {network, vrf} = this;
    const limit = Math.max(pageSize, from === this.from ? this.networks.length : 0);
    const page = {stats: 'true', limit, from};
    const answer = await (network ? read(`networks/${network.id}/children`, page) :
      read('networks', {vrf, parent: 'none', ...page}));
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
   * @param {Map<string, Api.Network[]>} children by parent ID, with '' for the top level
   */
  take(children) {
    [this.from, this.networks, this.next] = ['', children.get(this.network?.id ?? '') ?? [], null];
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
   * Returns the free ranges between the network at index `at` and the network before it.
   * @param {number} at the index of the second
   */
  gapsBefore(at) {
    if (isPast() || (at === 0 && this.from) || (at === this.networks.length && this.next))
      return [];
    const [before, after] = [at - 1, at].map((one) => parsePrefix(this.networks[one]?.cidr ?? ''));
    const wholes = this.network ? [/** @type {Prefix} */ (parsePrefix(this.network.cidr))] :
      privateRanges.filter((range) => [before, after].some((one) => one && contains(range, one)));
    return wholes.map((whole) => ({whole,
      first: before && contains(whole, before) ? lastOf(before).value + 1n : whole.value,
      last: after && contains(whole, after) ? after.value - 1n : lastOf(whole).value}))
        .filter(({first, last}) => first <= last);
  }
}

export class NetworkTable {
  /**
   * @param {boolean} isTree whether it shows a VRF rather than the subnets of one network
   * @param {{choose: (cidr: string, vrf: string) => void, makeNetwork: (cidr: string) => void,
   *   changed: () => Promise<void>}} actions
   */
  constructor(isTree, actions) {
    this.isTree = isTree;
    this.actions = actions;
    this.root = new Level('default', null);
    /** The chosen network and its ancestors, outermost first. @type {Api.Network[]} */
    this.path = [];
    /** @type {number | undefined} */
    this.total = undefined;
    /** True until the top-level networks have been expanded automatically in the full table. */
    this.opensFirstLevel = isTree;
    /** @type {Promise<Api.Network[]> | null} */
    this.sample = null;
    /** @type {Map<string, Api.Vlan>} */
    this.vlans = new Map();
    this.columns = networkColumns({isCompact: () => this.table.isCompact,
      vlanOf: (id) => this.vlans.get(id)}, isTree ? treeInset : 0);
    /** @type {Table} */
    this.table = new Table({type: 'network', columns: this.columns, isTree, showsFree: !isTree,
      ...(isTree ? {name: 'networks', label: 'Networks', noun: 'network',
        presets: {'Running out': {filter: 'capacity=low', sort: '-used'}}} :
        {name: 'subnets', label: 'Subnets', noun: 'subnet'}),
      appended: capacityExport,
      example: 'site=London vlan=120', open: ({cidr, vrf}) => actions.choose(cidr, vrf),
      changed: actions.changed, total: () => this.total, list: () => this.list(),
      place: () => ({vrf: this.root.vrf, cidr: this.root.network?.cidr ?? ''}),
      sample: () => (this.sample ??= this.readSample()),
      browse: {rows: () => this.rows(this.root, 0), load: () => this.load()}});
  }

  /** Reads the sample of networks that determines the columns, and reads the names of the VLANs. */
  async readSample() {
    const {vrf, network, networks, from} = this.root;
    try {
      /** @type {Api.Network[]} */
      const sample = network && !from && networks.length > 0 ? networks.slice(0, pageSize) :
        (await (network ? read(`networks/${network.id}/children`, {limit: pageSize}) :
          read('networks', {vrf, limit: smallMax}))).data;
      if (sample.some(({metadata}) => metadata?.vlan)) this.vlans = await readVlans();
      // Add the last top-level network, which is IPv6 if there is any. IPv6 CIDRs need a wider
      // column, and the sample of the oldest networks may have none.
      return network ? sample : [...sample, ...networks.slice(-1)];
    } catch (error) {
      this.sample = null;
      throw error;
    }
  }

  async load() {
    const {root} = this;
    const opens = this.opensFirstLevel && !this.table.isCompact;
    if (opens) this.total ??= await countNetworks(root.vrf);
    const isSmall = this.isTree && !isPast() && (this.total ?? Infinity) <= smallMax;
    const children = isSmall && (opens || root.open.size > 1) ? await readSmall(root.vrf) : null;
    if (children) root.take(children);
    else await root.refresh();
    if (opens && root === this.root) await this.openFirstLevel(children);
    if (this.table.found) await this.expand(); // A filter was just removed.
  }

  /**
   * Expands the top-level networks. A network with more than one page of subnets stays collapsed,
   * because its subnets would push the other networks out of view.
   * @param {Map<string, Api.Network[]> | null} children all networks, if they have been read
   */
  async openFirstLevel(children) {
    const {root} = this;
    this.opensFirstLevel = false;
    if (children && (this.total ?? Infinity) <= expandedMax) root.openAll(children);
    const parents = root.networks.filter(({id, children_count: count}) =>
      count && count <= pageSize && !root.open.has(id)).slice(0, children ? Infinity : openedMax);
    await Promise.all(parents.map(async (parent) => {
      const level = new Level(root.vrf, parent);
      if (children) level.take(children);
      else await level.load();
      root.open.set(parent.id, level);
    }));
  }

  /**
   * Returns the request that the table uses for filtering and sorting. If the list is too long to
   * be read completely, the table calls `fullest` to include the fullest networks.
   */
  list() {
    const {vrf, network} = this.root;
    const {filter} = this.table.state;
    // The filters `used` and `free` compare the utilization.
    const isByUtilization = /\b(used|free)\b/i.test(filter);
    const ranking = {vrf, limit: touchedMax,
      host_networks: /\bholds=hosts\b/i.test(filter) ? 'true' : ''};
    return {path: 'networks', query: {vrf, within: network?.cidr, stats: 'true'},
      keep: (/** @type {Api.Network} */ one) => !network || one.parent_id === network.id,
      fullest: this.dependsOnUsage && !isPast() ? async () =>
        (await (isByUtilization ? read('stats/fullest', ranking) : readFullest(ranking))).data.map(
            (/** @type {Api.FullNetwork} */ one) => one.cidr) : undefined};
  }

  /**
   * @param {string} vrf empty for all VRFs
   * @param {Api.Network | null} parent null for the top level
   * @param {string} [from] the address at which the list starts
   * @param {boolean} [isPlanSame] whether only addresses have changed since the last call
   */
  async show(vrf, parent, from, isPlanSame = false) {
    if (!isPlanSame) this.sample = null;
    if (vrf !== this.root.vrf || parent?.id !== this.root.network?.id) {
      this.root = new Level(vrf, parent);
      [this.path, this.total, this.sample] = [[], undefined, null];
      this.opensFirstLevel = this.isTree;
      this.table.options.columns = vrf ? this.columns : withVrf(this.columns);
      this.table.clear();
    }
    this.root.network = parent;
    if (from !== undefined) this.root.from = from;
    if (parent) this.total = parent.children_count;
    const [total] =
      await Promise.all([parent ? this.total : countNetworks(vrf), this.table.refresh()]);
    if (total === this.total) return;
    this.total = total;
    this.table.update();
  }

  /** Whether changes to the addresses of these networks affect the table. */
  shows(/** @type {Set<string>} */ ids) {
    return this.dependsOnUsage || this.table.rows.some((row) => ids.has(row.key));
  }

  get dependsOnUsage() {
    const {filter, sort} = this.table.state;
    return /\b(used|usage|free|capacity|full_in)\b/i.test(`${filter} ${sort}`);
  }

  /**
   * Updates the capacity of networks.
   * @param {Set<string>} ids
   * @param {Api.Network[]} known networks that have just been read
   */
  async touch(ids, known = []) {
    const touched = this.table.rows.filter((row) => ids.has(row.key)).map((row) => row.object);
    const cidr =
      touched.filter(({id}) => !known.some((one) => one.id === id)).map((one) => one.cidr);
    if (cidr.length > touchedMax || this.dependsOnUsage) return this.table.refresh();
    const fresh = cidr.length === 0 ? known :
      [...known, ...(await read('networks', {vrf: this.root.vrf, cidr, stats: 'true'})).data];
    for (const one of touched) one.stats = fresh.find(({id}) => id === one.id)?.stats ?? one.stats;
    return this.table.draw();
  }

  /**
   * Highlights a network and expands its ancestors.
   * @param {Api.Network[]} path from the outermost network to the chosen one; empty for none
   */
  async reveal(path) {
    const id = path.at(-1)?.id ?? '';
    this.path = path;
    if (id && id !== this.table.chosen && !this.table.found &&
        !this.table.rows.some((row) => row.key === id)) {
      await this.expand();
      this.table.update();
    }
    if (this.path === path) this.table.choose(id);
  }

  /** Loads the levels of all networks in `path` in parallel. */
  expand() {
    const reads = [];
    let level = this.root;
    for (const [depth, network] of this.path.entries()) {
      const isFar = level.networks.length > 0 ||
        (this.path[depth - 1]?.children_count ?? 0) > pageSize;
      if (!level.networks.some((one) => one.id === network.id))
        reads.push(level.load(isFar ? network.cidr.split('/')[0] : ''));
      if (depth === this.path.length - 1) break;
      const below = level.open.get(network.id) ?? new Level(level.vrf, network);
      level.open.set(network.id, below);
      level = below;
    }
    return Promise.all(reads);
  }

  /** @param {Level} level @param {Api.Network} network */
  async fold(level, network) {
    if (!level.open.delete(network.id)) {
      const below = new Level(level.vrf, network);
      await below.load();
      level.open.set(network.id, below);
    }
    this.table.update();
  }

  /** @param {Level} level @param {number} depth @returns {Row[]} */
  rows(level, depth) {
    const update = () => this.table.update();
    const gaps = (/** @type {number} */ at) => (this.table.showsFree ?
      level.gapsBefore(at).map((gap) => this.gapRow(gap, level.network, depth)) : []);
    /** @type {Row[]} */
    const rows = !level.from ? [] : [{key: `earlier ${level.network?.id}`, kind: 'link', depth,
      text: 'Show the networks above', open: () => level.load('').then(update)}];
    for (const [at, object] of level.networks.entries()) {
      const below = level.open.get(object.id);
      rows.push(...gaps(at), {key: object.id, object, depth, isOpen: Boolean(below),
        fold: this.isTree && object.children_count ?
        () => this.fold(level, object) : undefined});
      if (below) for (const row of this.rows(below, depth + 1)) rows.push(row);
    }
    rows.push(...gaps(level.networks.length));
    if (level.next)
      rows.push({key: `more ${level.next}`, depth, text: 'Loading more networks …',
        load: () => level.isReading || level.more().then(update)});
    return rows;
  }

  /**
   * Returns a row that is named after the largest free block, which a click proposes as a subnet.
   * @param {{whole: Prefix, first: bigint, last: bigint}} gap
   * @param {Level['network']} parent
   * @param {number} depth
   * @returns {Row}
   */
  gapRow({whole, first, last}, parent, depth) {
    const blocks = blocksOf({family: whole.family, value: first}, last);
    const block = blocks.reduce((largest, one) => (one.length < largest.length ? one : largest));
    const others = blocks.filter((one) => one !== block);
    const names = others.slice(0, phone.matches ? 0 : freeNamesMax).map(formatPrefix);
    const rest = others.length > names.length && `${others.length - names.length} more`;
    const also = [names.join(', '), rest].filter(Boolean).join(' and ');
    const hasHosts = Number(parent?.stats?.allocated_ips ?? 0) > 0;
    const open = () => {
      const length = Math.max(block.length, whole.length + 1);
      if (canWrite('editor')) this.actions.makeNetwork(formatPrefix({...block, length}));
    };
    return {key: `gap ${depth} ${first}`, kind: 'gap', depth, open, head: formatPrefix(block),
      text: `${hasHosts ? 'No subnet' : 'Free'}${also && `, plus ${also}`}`};
  }
}

/** Returns all networks of a VRF by their parent, or null if there are too many. */
async function readSmall(/** @type {string} */ vrf) {
  /** @type {import('../core/api.js').Answer<Api.Network[]>} */
  const {data, next} = await read('networks', {vrf, stats: 'true', limit: smallMax});
  if (next) return null;
  /** @type {Map<string, Api.Network[]>} */
  const children = new Map();
  const ordered = data.map((network) => ({network, ...prefixOfNetwork(network)}))
      .sort((a, b) => a.family - b.family || Number(a.value - b.value));
  for (const {network} of ordered) {
    const parent = network.parent_id ?? '';
    if (!children.get(parent)?.push(network)) children.set(parent, [network]);
  }
  return children;
}

/** @param {string} vrf @returns {Promise<number>} */
async function countNetworks(vrf) {
  if (isPast() || !vrf)
    return Number((await read('networks', {vrf, count: 'true', limit: 1})).total);
  return (await read(`vrfs/${encodeURIComponent(vrf)}`)).data.network_count;
}
