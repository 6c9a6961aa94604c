// The tables of networks: the expandable tree of one or all VRFs, and the subnets of one network.
import {blocksOf, formatPrefix, formatRange, subnetUnitOf} from '../core/addresses.js';
import {canWrite, isPast, missingRole, positionOf, read} from '../core/api.js';
import {say} from '../core/elements.js';
import {readFullest} from './capacity.js';
import {Level, VrfLevel, hasUsedAddresses, largestOf, openedMax, pageSize, readSmall, smallMax}
  from './levels.js';
import {capacityExport, networkColumns, readVlans} from './network-columns.js';
import {withVrf} from '../table/table-layout.js';
import {Table} from '../table/table.js';

const touchedMax = 50; // the maximum number of networks whose capacity is read in one request
const expandedMax = 50; // A VRF with up to this many networks starts with all levels expanded.
const treeInset = 62; // pixels for the arrow and for three levels of indentation

/**
 * @typedef {import('../core/addresses.js').Prefix} Prefix
 * @typedef {import('../table/table.js').Row} Row
 */

export class NetworkTable {
  /**
   * @param {boolean} isTree whether it shows a VRF rather than the subnets of one network
   * @param {{choose: (cidr: string, vrf: string) => void,
   *   makeNetwork: (cidr: string, vrf: string) => unknown, changed: () => Promise<void>}} actions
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
      browse: {load: () => this.load(), rows: () =>
        (this.root instanceof VrfLevel ? this.vrfRows(this.root) : this.rows(this.root, 0))}});
  }

  /** Reads the sample of networks that determines the columns, and reads the names of the VLANs. */
  async readSample() {
    const {vrf, network, networks, from, tops} = this.root;
    try {
      /** @type {Api.Network[]} */
      const sample = network && !from && networks.length > 0 ? networks.slice(0, pageSize) :
        (await (network ? read(`networks/${network.id}/children`, {limit: pageSize}) :
          read('networks', {vrf, limit: smallMax}))).data;
      if (sample.some(({metadata}) => metadata?.vlan)) this.vlans = await readVlans();
      // Add the last top-level network, which is IPv6 if there is any. IPv6 CIDRs need a wider
      // column, and the sample of the oldest networks may have none.
      return network ? sample : [...sample, ...tops.flatMap((top) => top.networks.slice(-1))];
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
    // Only the list of one level says what is free between its networks.
    const {showsFree} = this.table;
    const children = isSmall && (opens || (!showsFree && (root.open.size > 1 || !root.vrf))) ?
      await readSmall(root.vrf) : null;
    if (children) root.take(children);
    else await root.refresh();
    if (opens && root === this.root) await this.openFirstLevel(children);
    if (children && showsFree) await root.refresh();
    if (this.table.found) await this.expand(); // A filter was just removed.
  }

  /**
   * Expands the top-level networks. A network with more than one page of subnets stays collapsed,
   * because its subnets would push the other networks out of view.
   * @param {Map<string, Api.Network[]> | null} children all networks, if they have been read
   */
  async openFirstLevel(children) {
    const {tops} = this.root;
    this.opensFirstLevel = false;
    if (children && (this.total ?? Infinity) <= expandedMax)
      for (const top of tops) top.openAll(children);
    const parents = tops.flatMap((top) => top.networks.filter(({id, children_count: count}) =>
      count && count <= pageSize && !top.open.has(id)).map((parent) => ({top, parent})));
    await Promise.all(parents.slice(0, children ? Infinity : openedMax).map(async (one) => {
      const level = new Level(one.top.vrf, one.parent);
      if (children) level.take(children);
      else await level.load();
      one.top.open.set(level.key, level);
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
    const ranking = {vrf, limit: touchedMax, order: isByUtilization ? 'used' : 'shown',
      host_networks: /\bholds=hosts\b/i.test(filter) ? 'true' : ''};
    return {path: 'networks', query: {vrf, within: network?.cidr, stats: 'true'},
      keep: (/** @type {Api.Network} */ one) => !network || one.parent_id === network.id,
      fullest: this.dependsOnUsage && !isPast() ? async () =>
        (await readFullest(ranking)).data.map(({cidr}) => cidr) : undefined};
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
      this.root = vrf ? new Level(vrf, parent) : new VrfLevel();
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
    const hasGaps = this.table.showsFree && touched.some((one) => one.children_count);
    if (cidr.length > touchedMax || this.dependsOnUsage || hasGaps) return this.table.refresh();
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

  /** @param {Level} level @param {string} key in `level.open` @param {Level} below */
  async fold(level, key, below) {
    if (!level.open.delete(key)) {
      await below.load();
      level.open.set(key, below);
    }
    this.table.update();
  }

  /** Returns a row for each VRF, followed by its tree. @param {VrfLevel} root @returns {Row[]} */
  vrfRows(root) {
    return root.names.flatMap((name) => {
      const below = root.open.get(name);
      const fold = () => this.fold(root, name, new Level(name, null));
      return [{key: `VRF ${name}`, kind: 'group', text: `VRF ${name}`, isOpen: Boolean(below), fold,
        open: fold}, ...(below ? this.rows(below, 1) : [])];
    });
  }

  /** @param {Level} level @param {number} depth @returns {Row[]} */
  rows(level, depth) {
    const update = () => this.table.update();
    const gaps = (/** @type {number} */ at) => (this.table.showsFree ?
      level.gapsBefore(at).map((gap) => this.gapRow(gap, level, depth)) : []);
    /** @type {Row[]} */
    const rows = !level.from ? [] : [{key: `earlier ${level.key}`, kind: 'link', depth,
      text: 'Show the networks above', open: () => level.load('').then(update)}];
    for (const [at, object] of level.networks.entries()) {
      const below = level.open.get(object.id);
      rows.push(...gaps(at), {key: object.id, object, depth, isOpen: Boolean(below),
        fold: this.isTree && object.children_count ?
        () => this.fold(level, object.id, new Level(level.vrf, object)) : undefined});
      if (below) for (const row of this.rows(below, depth + 1)) rows.push(row);
    }
    rows.push(...gaps(level.networks.length));
    if (level.next)
      rows.push({key: `more ${level.next}`, depth, text: 'Loading more networks …',
        load: () => level.isReading || level.more().then(update)});
    return rows;
  }

  /**
   * Returns the row of a range without networks. A click proposes its largest free block.
   * @param {{whole: Prefix, first: bigint, last: bigint, free?: Prefix | null,
   *   isAllFree?: boolean}} gap
   * @param {Level} level
   * @param {number} depth
   * @returns {Row}
   */
  gapRow({whole, first, last, free, isAllFree}, {vrf, network: parent}, depth) {
    const blocks = blocksOf({family: whole.family, value: first}, last);
    const only = blocks.length === 1 && formatPrefix(blocks[0]);
    const isFree = !parent || !hasUsedAddresses(parent) || isAllFree;
    const block = isFree ? largestOf(blocks) : free;
    const open = async () => {
      if (!block || !canWrite('editor')) return;
      const cidr = formatPrefix({...block, length: Math.max(block.length, whole.length + 1)});
      const reason = missingRole('editor', await positionOf(vrf, cidr));
      if (reason) say(reason);
      else await this.actions.makeNetwork(cidr, vrf);
    };
    return {key: `gap ${vrf} ${depth} ${first}`, kind: 'gap', depth, open,
      head: only || rangeText(whole, first, last),
      text: !block ? 'No subnet, and no free block' :
        !isFree ? `No subnet, largest free block ${formatPrefix(block)}` :
        only ? 'Free' : `Free, largest block ${formatPrefix(block)}`};
  }
}

/**
 * Formats a range of a network. A range of /64s is named by its first and its last /64, because its
 * last address is too long to read.
 * @param {Prefix} whole
 * @param {bigint} first
 * @param {bigint} last
 */
function rangeText(whole, first, last) {
  const [unit, {family}] = [subnetUnitOf(whole), whole];
  if (unit === 1n || first % unit !== 0n || (last + 1n) % unit !== 0n)
    return formatRange({family, value: first}, last);
  return [first, last + 1n - unit].map((value) => formatPrefix({family, value, length: 64}))
      .join(' – ');
}

/** @param {string} vrf @returns {Promise<number>} */
async function countNetworks(vrf) {
  if (isPast() || !vrf)
    return Number((await read('networks', {vrf, count: 'true', limit: 1})).total);
  return (await read(`vrfs/${encodeURIComponent(vrf)}`)).data.network_count;
}
