// Converts IPv4 and IPv6 addresses and CIDR blocks between strings and numbers.

/**
 * @typedef {{family: 4 | 6, value: bigint}} Address
 * @typedef {{family: 4 | 6, value: bigint, length: number}} Prefix
 */

/** @param {4 | 6} family */
const bitsOf = (family) => (family === 4 ? 32 : 128);

/**
 * @param {string} text
 * @returns {bigint | null}
 */
function parseIpv4(text) {
  const parts = text.split('.');
  if (parts.length !== 4 || !parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && +part < 256))
    return null;
  return parts.reduce((value, part) => (value << 8n) | BigInt(part), 0n);
}

/**
 * @param {string} text
 * @returns {bigint | null}
 */
function parseIpv6(text) {
  const tail = /^(.*:)(\d+\.\d+\.\d+\.\d+)$/.exec(text);
  const ipv4 = tail && parseIpv4(tail[2]);
  if (tail && ipv4 === null) return null;
  if (tail && ipv4 !== null)
    text = `${tail[1]}${(ipv4 >> 16n).toString(16)}:${(ipv4 & 0xffffn).toString(16)}`;
  const halves = text.split('::');
  if (halves.length > 2) return null;
  const [head, rest] = halves.map((half) => (half === '' ? [] : half.split(':')));
  const missing = 8 - head.length - (rest?.length ?? 0);
  if (rest ? missing < 1 : missing !== 0) return null;
  const groups = rest ? [...head, ...Array(missing).fill('0'), ...rest] : head;
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return null;
  return groups.reduce((value, group) => (value << 16n) | BigInt(`0x${group}`), 0n);
}

/**
 * @param {string} text
 * @returns {Address | null}
 */
export function parseAddress(text) {
  const family = text.includes(':') ? 6 : 4;
  const value = family === 6 ? parseIpv6(text.trim()) : parseIpv4(text.trim());
  return value === null ? null : {family, value};
}

/**
 * Parses a CIDR such as `10.0.0.0/8`. Host bits are allowed and are cleared.
 * @param {string} text
 * @returns {Prefix | null}
 */
export function parsePrefix(text) {
  const parts = text.trim().split('/');
  const address = parseAddress(parts[0]);
  if (!address || parts.length !== 2 || !/^\d{1,3}$/.test(parts[1])) return null;
  const length = Number(parts[1]);
  const hostBits = BigInt(bitsOf(address.family) - length);
  if (hostBits < 0n) return null;
  return {family: address.family, value: (address.value >> hostBits) << hostBits, length};
}

/**
 * Formats an address as RFC 5952 describes.
 * @param {Address} address
 */
export function formatAddress({family, value}) {
  if (family === 4) return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 255n).join('.');
  const groups = Array.from({length: 8}, (_, i) => (value >> BigInt(112 - 16 * i)) & 0xffffn);
  let best = {at: -1, length: 1};
  for (let at = 0; at < 8; ++at) {
    let length = 0;
    while (at + length < 8 && groups[at + length] === 0n) ++length;
    if (length > best.length) best = {at, length};
  }
  const text = groups.map((group) => group.toString(16));
  if (best.at < 0) return text.join(':');
  return `${text.slice(0, best.at).join(':')}::${text.slice(best.at + best.length).join(':')}`;
}

/** @param {Prefix} prefix */
export const formatPrefix = (prefix) => `${formatAddress(prefix)}/${prefix.length}`;

/**
 * Formats a range, such as "10.0.0.100–200". The end is abbreviated if only its last octet or group
 * differs.
 * @param {Address} first
 * @param {bigint} last
 */
export function formatRange(first, last) {
  const bits = first.family === 4 ? 8n : 16n;
  const end = first.value >> bits !== last >> bits ?
    ` – ${formatAddress({...first, value: last})}` :
    `–${first.family === 4 ? last & 255n : (last & 0xffffn).toString(16)}`;
  return formatAddress(first) + end;
}

/**
 * Returns the unit in which a network's size is counted: a /64 in a larger IPv6 network, and
 * otherwise one address.
 * @param {Prefix} prefix
 */
export const subnetUnitOf = ({family, length}) => (family === 6 && length < 64 ? 1n << 64n : 1n);

/** @param {Prefix} prefix */
export const sizeOf = ({family, length}) => 1n << BigInt(bitsOf(family) - length);

/**
 * @param {Prefix} prefix
 * @returns {Address}
 */
export const lastOf = (prefix) =>
  ({family: prefix.family, value: prefix.value + sizeOf(prefix) - 1n});

/**
 * Returns the range of addresses that hosts can use.
 * @param {Prefix} whole
 * @param {boolean} [isPool]
 */
export function usableRange(whole, isPool) {
  const hasEnds = !isPool && sizeOf(whole) > 2n;
  return {start: whole.value + (hasEnds ? 1n : 0n),
    end: lastOf(whole).value - (hasEnds && whole.family === 4 ? 1n : 0n)};
}

/** @param {Prefix} prefix */
export function maskOf({family, length}) {
  const bits = BigInt(bitsOf(family));
  return formatAddress({family,
    value: ((1n << bits) - 1n) ^ ((1n << (bits - BigInt(length))) - 1n)});
}

/**
 * Returns the block that covers exactly [first, last], or null if there is none.
 * @param {Address} first
 * @param {bigint} last
 * @returns {Prefix | null}
 */
export function prefixOf(first, last) {
  const size = last - first.value + 1n;
  const bits = size.toString(2).length - 1;
  if (size !== 1n << BigInt(bits) || first.value % size !== 0n) return null;
  return {...first, length: bitsOf(first.family) - bits};
}

/**
 * Returns the fewest blocks that cover exactly [first, last].
 * @param {Address} first
 * @param {bigint} last
 * @returns {Prefix[]}
 */
export function blocksOf({family, value}, last) {
  const blocks = [];
  while (value <= last) {
    // A block is limited by the remaining addresses and by the lowest set bit of its start.
    const [rest, alignment] = [last - value + 1n, value & -value];
    const sizeMax = alignment > 0n && alignment < rest ? alignment : rest;
    const length = bitsOf(family) - (sizeMax.toString(2).length - 1);
    blocks.push({family, value, length});
    value += sizeOf(blocks[blocks.length - 1]);
  }
  return blocks;
}

/**
 * Returns whether `outer` contains `inner`.
 * @param {Prefix} outer
 * @param {Prefix} inner
 */
export const contains = (outer, inner) => outer.family === inner.family &&
  outer.length <= inner.length && outer.value <= inner.value && inner.value <= lastOf(outer).value;

/**
 * Formats a count to fit a column, as in 1,331 or 9.1 M or 2⁹⁶.
 * @param {bigint | number | string} number
 */
export function shortNumber(number) {
  const value = BigInt(number);
  if (value < 10_000n) return value.toLocaleString('en');
  if (value >= 1n << 50n) {
    const exponent = (value + (value >> 10n)).toString(2).length - 1;
    return '2' + [...String(exponent)].map((digit) => '⁰¹²³⁴⁵⁶⁷⁸⁹'[+digit]).join('');
  }
  const units = ['', ' k', ' M', ' G', ' T', ' P'];
  let unit = 0;
  let rest = Number(value);
  for (; rest >= 1000; rest /= 1000) ++unit;
  return `${rest < 100 ? rest.toFixed(1) : Math.floor(rest)}${units[unit]}`;
}

/** Whether a network is so large that it probably groups subnets. @param {Prefix?} prefix */
export const isBlock = (prefix) =>
  prefix !== null && prefix.length <= (prefix.family === 6 ? 56 : 16);
