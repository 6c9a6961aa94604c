// Functions that apply the planner's draft to a network. They compute the resulting rows, the
// blocks that can be merged, the free space, and the API operations for the draft. This code does
// no I/O.
import {blocksOf, contains, formatPrefix, isBlock, lastOf, parsePrefix, sizeOf, subnetUnitOf}
  from '../core/addresses.js';
import {networkName} from '../core/elements.js';

const partsMax = 64; // A network is split into at most this many parts.
const linkHostsMax = 2; // A link between two routers has no gateway.
// A count, if there is one, and then a prefix length or a number of hosts.
const neededSize =
  /(?:\b(\d+)\s*[x×*]\s*|^\s*(\d+)\s*(?=\/))?(?:\/(\d+)|(\d+)\s*(?:hosts?|addresses|ips?)\b)/i;
// The most subnets that one request can add, because more rows would not be readable.
const neededMax = 256;
const nibble = 4; // IPv6 plans use prefix lengths that end at a hexadecimal digit.

/**
 * @typedef {import('../core/addresses.js').Prefix} Prefix
 * @typedef {'free' | 'new' | 'split' | 'merged'} Kind `free` is free space, `new` is a
 *   network to be created, and `split` is a network to be divided into parts of `length`.
 * @typedef {{kind: Kind, prefix: Prefix, note: string, length: number}} Draft
 * @typedef {{kind: Kind | 'there', prefix: Prefix, note: string, network?: Api.Network,
 *   count?: number}} Row `network` is the existing network of the row. A free row stands
 *   for `count` adjacent blocks, of which `prefix` is the first.
 * @typedef {{prefix: Prefix, first: number, last: number, column: number}} Bar a merge of rows
 */

/**
 * Parses drafts from the string that `textOf` writes.
 * @param {string} text
 * @returns {Draft[]}
 */
export function draftsOf(text) {
  return text.split(';').filter(Boolean).flatMap((part) => {
    const [, kind, cidr, length, note] = /^([a-z]+)~([^~]+)~(\d*)~(.*)$/.exec(part) ?? [];
    const prefix = cidr && parsePrefix(cidr);
    return prefix ? [{kind: /** @type {Kind} */ (kind), prefix, length: Number(length),
      note: decodeURIComponent(note)}] : [];
  });
}

/** @param {Draft[]} drafts */
export const textOf = (drafts) => drafts.map(({kind, prefix, length, note}) =>
  `${kind}~${formatPrefix(prefix)}~${length || ''}~${encodeURIComponent(note)}`).join(';');

/** Returns whether a network is planned in /64s instead of addresses. @param {Prefix} whole */
export const isPlannedIn64s = (whole) => subnetUnitOf(whole) > 1n;

/**
 * Returns the prefix length of the parts that result from splitting a block.
 * @param {Prefix} prefix
 */
export const partLengthOf = (prefix) => (isPlannedIn64s(prefix) ?
  (Math.floor(prefix.length / nibble) + 1) * nibble : prefix.length + 1);

/** @param {Prefix} prefix */
export const halves = (prefix) => [0n, 1n].map((half) => {
  const one = {...prefix, length: prefix.length + 1};
  return {...one, value: one.value + half * sizeOf(one)};
});

/**
 * Returns the rows of a free range. An IPv6 plan shows "12 × /64" instead of a /62 and a /61.
 * @param {Prefix} whole
 * @param {Prefix[]} blocks that make up the range
 */
function freeRows(whole, blocks) {
  /** @type {Row[]} */
  const rows = [];
  for (const block of blocks) {
    const isKept = !isPlannedIn64s(whole) || block.length === whole.length;
    const length = isKept ? block.length : Math.ceil(block.length / nibble) * nibble;
    const prefix = {...block, length};
    const count = 2 ** (length - block.length);
    const last = rows.at(-1);
    const startsGroup = block.value % (sizeOf(prefix) << BigInt(nibble)) === 0n;
    if (!isKept && last?.count && last.prefix.length === length && !startsGroup)
      last.count += count;
    else rows.push({kind: 'free', prefix, note: '', count});
  }
  return rows;
}

/** @param {{cidr: string}} network @returns {Prefix} */
export const prefixOf = (network) => /** @type {Prefix} */ (parsePrefix(network.cidr));

/**
 * Returns the drafts that can still be applied. Other users may have changed the network since the
 * drafts were made.
 * @param {Draft[]} drafts
 * @param {Api.Network[]} networks
 */
export const possible = (drafts, networks) => drafts.filter(({kind, prefix}) => {
  const inside = networks.map(prefixOf).filter((one) => contains(prefix, one) ||
      contains(one, prefix));
  if (kind === 'split') return inside.length === 1 && inside[0].length === prefix.length;
  return kind === 'merged' ? inside.length > 1 : inside.length === 0;
});

/**
 * Returns the parts of the network after these drafts, in address order and without gaps.
 * @param {Prefix} whole
 * @param {Api.Network[]} networks the subnets of `whole`
 * @param {Draft[]} drafts
 */
export function rowsOf(whole, networks, drafts) {
  /** @type {Row[]} */
  const taken = [];
  for (const {kind, prefix, note, length} of drafts) {
    if (kind !== 'split') {
      taken.push({kind, prefix, note});
      continue;
    }
    const network = networks.find((one) => one.cidr === formatPrefix(prefix));
    for (let value = prefix.value; value <= lastOf(prefix).value;) {
      const part = {...prefix, value, length};
      taken.push({kind, prefix: part, note: networkName(network), network});
      value += sizeOf(part);
    }
  }
  for (const network of networks)
    if (!drafts.some((draft) => contains(draft.prefix, prefixOf(network))))
      taken.push({kind: 'there', prefix: prefixOf(network), note: networkName(network), network});
  taken.sort((a, b) => (a.prefix.value < b.prefix.value ? -1 : 1));
  /** @type {Row[]} */
  const rows = [];
  let {value} = whole;
  const addFree = (/** @type {bigint} */ end) =>
    rows.push(...freeRows(whole, blocksOf({...whole, value}, end)));
  for (const row of taken) {
    if (row.prefix.value > value) addFree(row.prefix.value - 1n);
    rows.push(row);
    value = lastOf(row.prefix).value + 1n;
  }
  addFree(lastOf(whole).value);
  return rows;
}

/**
 * Returns the larger blocks that adjacent rows can be merged into. Such a block consists only of
 * free space, only of the parts of one split network, or only of existing networks.
 * @param {Prefix} whole
 * @param {Row[]} rows
 */
export function barsOf(whole, rows) {
  /** @type {Map<string, Bar>} */
  const bars = new Map();
  for (const {prefix: {length: longest, ...start}} of rows)
    for (let length = longest - 1; length >= whole.length; --length) {
      const prefix = {...start, length};
      if (start.value % sizeOf(prefix) !== 0n) break;
      const first = rows.findIndex((row) => row.prefix.value === start.value);
      const last = rows.findLastIndex((row) => contains(prefix, row.prefix));
      const inside = rows.slice(first, last + 1);
      const isStep = !isPlannedIn64s(whole) || length % nibble === 0 || length === whole.length;
      const isSpace = isStep && inside.every(({kind}) => kind === 'free' || kind === 'new');
      const isOne = inside.every((row) => row.kind === 'split' &&
          row.network === inside[0].network) &&
        inside[0].network?.cidr === formatPrefix(prefix);
      const isFilled = length > whole.length && inside.every(({kind}) => kind === 'there');
      if (!isSpace && !isOne && !isFilled) continue;
      bars.set(formatPrefix(prefix), {prefix, first, last, column: 0});
    }
  const list = [...bars.values()].sort((a, b) => b.prefix.length - a.prefix.length);
  for (const [i, bar] of list.entries())
    bar.column = Math.max(-1, ...list.slice(0, i).filter((one) => contains(bar.prefix, one.prefix))
        .map((one) => one.column)) + 1;
  return list;
}

/**
 * Parses a request such as "3 x /26 printers, 2 × /24, 50 hosts". The result has the largest
 * subnets first.
 * @param {string} text
 * @param {Prefix} whole
 */
export function needsOf(text, whole) {
  const bits = whole.family === 4 ? 32 : 128;
  const parts = text.replace(/(?<=\b\d{1,3}),(?=\d{3}\s*(hosts?|addresses|ips?)\b)/gi, '')
      .split(/[,;\n]/).filter((part) => part.trim());
  const needs = parts.map((part) => {
    const size = neededSize.exec(part);
    if (!size)
      throw new Error(`Cannot read "${part.trim()}". Use a form such as "3 x /26" or "50 hosts".`);
    const [found, times, bareTimes, length, hosts] = size;
    // The network address, the broadcast address of IPv4 and a gateway need room too.
    const others = (whole.family === 4 ? 2 : 1) + Number(Number(hosts) > linkHostsMax);
    return {count: Number(times ?? bareTimes ?? 1),
      length: length ? Number(length) : isPlannedIn64s(whole) ? 64 :
        bits - Math.ceil(Math.log2(Number(hosts) + others)),
      note: part.replace(found, ' ').replace(/\s+/g, ' ').replace(/^[ :]+|[ :]+$/g, '')};
  });
  if (needs.reduce((sum, {count}) => sum + count, 0) > neededMax)
    throw new Error(`The planner adds at most ${neededMax} subnets at once. ` +
      'Use "Add subnet" for more.');
  const tiny = needs.find(({length}) => length > bits);
  if (tiny) throw new Error(`/${tiny.length} is not a prefix length. The longest is /${bits}.`);
  return needs.sort((a, b) => a.length - b.length);
}

/**
 * Returns the free remainder of a block.
 * @param {Prefix} block
 * @param {Prefix[]} taken
 * @returns {Prefix[]}
 */
function without(block, taken) {
  const inside = taken.filter((one) => contains(block, one) || contains(one, block));
  if (inside.length === 0) return [block];
  if (inside.some((one) => contains(one, block))) return [];
  return halves(block).flatMap((half) => without(half, inside));
}

/**
 * Puts each subnet into the smallest free block that has room.
 * @param {{count: number, length: number, note: string}[]} needs
 * @param {Prefix[]} free
 * @param {Draft[]} drafts
 */
export function place(needs, free, drafts) {
  let placed = drafts;
  for (const {count, length, note} of needs)
    for (let i = 0; i < count; ++i) {
      const taken = placed.filter(({kind}) => kind !== 'free').map(({prefix}) => prefix);
      const room = free.flatMap((block) => without(block, taken)).sort((a, b) =>
          b.length - a.length ||
        (a.value < b.value ? -1 : 1));
      const block = room.find((one) => one.length <= length);
      if (!block) {
        const beside = taken.length > i ? ' beside the other subnets of the draft' : '';
        throw new Error(`There is no room for ${count > 1 ? `${count} × ` : ''}/${length}. ` +
          (i > 0 ? `Only ${i} of them ${i > 1 ? 'fit' : 'fits'}${beside}.` :
          room.length > 0 ? `The largest free block${beside} is a /${room.at(-1)?.length}.` :
          `This network has no free space${beside}.`));
      }
      const prefix = {...block, length};
      placed = [...placed.filter((one) => !contains(one.prefix, prefix)),
        {kind: 'new', prefix, note, length: 0}];
    }
  return placed;
}

/**
 * Returns the transaction operations that carry out the drafts.
 * @param {Api.Network} network
 * @param {Api.Network[]} networks
 * @param {Draft[]} drafts
 * @param {object} shared the request fields that all new subnets get
 */
export function operationsOf(network, networks, drafts, shared = {}) {
  const byAddress = [...drafts].sort((a, b) => (a.prefix.value < b.prefix.value ? -1 : 1));
  return byAddress.flatMap(({kind, prefix, length, note}) => {
    const cidr = formatPrefix(prefix);
    const inside = networks.filter((one) => contains(prefix, prefixOf(one)));
    if (kind === 'split')
      return {text: `Split ${cidr} into ${2 ** (length - prefix.length)} × /${length}`,
        operation: {op: 'network.split', id: inside[0].id, prefix_length: length}};
    if (kind === 'merged')
      return {text: `Merge ${inside.map((one) => one.cidr).join(', ')} into ${cidr}`,
        operation: {op: 'network.merge', ids: inside.map((one) => one.id)}};
    if (kind === 'free') return [];
    return {text: `Create ${isBlock(prefix) ? 'the container ' : ''}${cidr}${note && `: ${note}`}`,
      operation: {op: 'network.create', vrf: network.vrf, cidr, ...shared,
        ...(isBlock(prefix) && {status: 'container'}),
        ...(note && {description: note})}};
  });
}

/**
 * Returns whether the row can be split again without exceeding `partsMax` parts.
 * @param {Row} row
 */
export function canDivide({prefix, network}) {
  const parts = network ? 2 ** (partLengthOf(prefix) - prefixOf(network).length) : 2;
  return prefix.length < (prefix.family === 4 ? 32 : 128) && parts <= partsMax;
}
