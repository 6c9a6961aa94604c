// Shows the server's judgment of a network's supplies: static addresses, DHCP pools and subnets.
import {parsePrefix, shortNumber, subnetUnitOf} from '../core/addresses.js';
import {commandLine, read, shellWord} from '../core/api.js';
import {counted, icon, make} from '../core/elements.js';
import {phone} from '../table/table.js';
import {stateBadge} from '../core/widgets.js';

export const dayMs = 86_400_000;
export const monthDays = 30.4;

/** The supplies, in the order of a network's header. */
export const supplyNames = {subnets: 'In subnets', static: 'Static', dhcp: 'DHCP'};

export const isRunningOut = (/** @type {{state: string} | null | undefined} */ judged) =>
  judged?.state === 'low' || judged?.state === 'full';

/** This is false for a pool whose leases are unknown. @param {Api.Supply} supply */
export const isMeasured = ({used, state}) => used !== null && state !== 'unknown';

/** @typedef {Api.Capacity | null | undefined} Capacity */

export const shownSupplies = (/** @type {Capacity} */ capacity) => capacity?.shown ?? [];

/** Returns the supply that stands for a network in a list. @param {Capacity} capacity */
export const mainSupply = (capacity) => shownSupplies(capacity).at(0);

/**
 * Reads the networks that run out first, unless the query has an order.
 * @param {import('../core/api.js').Query} query
 * @returns {Promise<import('../core/api.js').Answer<Api.FullNetwork[]>>}
 */
export const readFullest = (query) => read('stats/fullest', query);

/** Returns the time at which a supply will be full, or 0 if it is. @param {Api.Supply} supply */
export const fullAt = ({state, exhaustion_date: date}) =>
  (state === 'full' ? 0 : date ? Date.parse(date) : Infinity);

/** A wholly reserved supply is only as full as its reservations. @param {Api.Supply} supply */
export const percentOf = ({used, size, reserved = 0, wholly_reserved: isWhollyReserved}) =>
  (100 * Number(used)) / (Number(size) + (isWhollyReserved ? Number(reserved) : 0));

/**
 * Whether a chart would show anything. The hosts of a /64 never rise above its axis.
 * @param {{kind: string | null, size: Api.Count}} supply
 * @param {unknown[]} weeks
 */
export const hasChart = ({kind, size}, weeks) =>
  weeks.length > 1 && (kind === 'subnets' || (kind === 'static' && Number(size) < 2 ** 31));

/**
 * Returns how a supply is counted. The subnets of a large IPv6 network are counted in /64s.
 * @param {string} cidr
 * @param {string | null} kind
 */
export function unitOf(cidr, kind) {
  const prefix = parsePrefix(cidr);
  const size = prefix && kind === 'subnets' ? subnetUnitOf(prefix) : 1n;
  const count = (/** @type {Api.Count | bigint} */ addresses) =>
    (BigInt(addresses) + size - 1n) / size;
  const format = (/** @type {Api.Count | bigint} */ addresses) => (count(addresses) < 100_000n ?
    count(addresses).toLocaleString('en') : shortNumber(count(addresses)));
  const [one, name] = size > 1n ? ['/64', '/64s'] : ['address', 'addresses'];
  /** Returns a count with its unit. @param {Api.Count | bigint} addresses */
  const amount = (addresses, adjective = '') => [format(addresses), adjective,
    format(addresses) === '1' ? one : name].filter(Boolean).join(' ');
  return {size: Number(size), name, count, format, amount};
}

/**
 * Returns a text such as "98 of 100 addresses". A pool whose leases are unknown has "30+ of 100".
 * @param {string} cidr
 * @param {{kind: string | null, used: Api.Count | null, size: Api.Count, state?: string}} supply
 * @param {string} adjective precedes the unit
 */
export function supplyText(cidr, {kind, used, size, state}, adjective = '') {
  if (used === null) return 'No recent data';
  const {format, amount} = unitOf(cidr, kind);
  return `${format(used)}${state === 'unknown' ? '+' : ''} of ${amount(size, adjective)}`;
}

/** Returns a text such as "200 reserved". @param {string} cidr @param {Api.Supply} supply */
export const reservedText = (cidr, {kind, reserved = 0}) =>
  `${unitOf(cidr, kind).format(reserved)} reserved`;

/** Names the vacated part of the used addresses. @param {string} cidr @param {Api.Supply} supply */
export const vacatedNote = (cidr, {kind, vacated}) =>
  (vacated ? ` (${unitOf(cidr, kind).format(vacated)} vacated)` : '');

/**
 * Is like supplyText(), but names vacated and vacant reserved addresses, as in
 * "40 of 53 (2 vacated), 200 reserved".
 * @param {string} cidr
 * @param {Api.Supply} supply
 */
export function figureText(cidr, supply) {
  const {kind, used, size, reserved, vacated} = supply;
  if (!reserved && !vacated) return supplyText(cidr, supply);
  if (size === 0) return `all ${reservedText(cidr, supply)}`;
  const {format} = unitOf(cidr, kind);
  return `${format(used ?? 0)} of ${format(size)}${vacatedNote(cidr, supply)}` +
    (reserved ? `, ${reservedText(cidr, supply)}` : '');
}

/** Marks a pool in a list, as in "98 of 100 DHCP addresses". @param {Api.Supply} supply */
export function listedText(/** @type {string} */ cidr, supply) {
  if (supply.used === null) return 'No DHCP data';
  return supply.kind === 'dhcp' ? supplyText(cidr, supply, 'DHCP') :
    figureText(cidr, supply.reserved ? {...supply, vacated: 0} : supply); // Only one count fits.
}

/**
 * A list on a phone has room for only a percentage. That would mislead if all vacant addresses are
 * reserved, so their count is then added in small print.
 * @param {string} cidr
 * @param {Api.Supply} supply
 */
function narrowText(cidr, supply) {
  const {used, size, reserved, state} = supply;
  if (reserved && used === size) {
    const lead = size === 0 ? 'all' : state === 'full' ? 'Full,' : '100%,';
    return make('small', {}, `${lead} ${reservedText(cidr, supply)}`);
  }
  const percent = percentOf(supply);
  const text = percent > 0 && percent < 1 ? '<1%' : `${Math.floor(percent)}%`;
  return isMeasured(supply) ? text : percent < 1 ? '–' : `${text}+`;
}

export const leaseImportCommand = (/** @type {string} */ vrf) => commandLine(
    `observation import LEASE-FILE${vrf === 'default' ? '' : ` --vrf ${shellWord(vrf)}`}`);

/** @param {{cidr: string, vrf: string}} network @param {Api.Supply} supply */
export function supplyBar({cidr, vrf}, supply,
    label = phone.matches ? narrowText(cidr, supply) : listedText(cidr, supply)) {
  const text = make('span', {}, label);
  if (!isMeasured(supply))
    return make('span', {class: 'usage quiet',
      title: `To measure the pool, run this regularly: ${leaseImportCommand(vrf)}`},
    make('span', {class: 'use unmeasured'}), text);
  const warns = isRunningOut(supply);
  const width = `${percentOf(supply)}%`;
  return make('span', {class: warns ? 'usage warn' : 'usage', title: warns && 'Running out'},
      make('span', {class: warns ? 'use full' : 'use'}, make('i', {style: {width}})), text,
      warns && icon('warn'));
}

/** Returns a text such as "6 days" or "2 months". @param {string} date */
export function timeUntil(date) {
  const days = Math.max(1, Math.ceil((Date.parse(date) - Date.now()) / dayMs));
  if (days < 1.5 * monthDays) return counted(days, 'day');
  return days < 730 ? counted(Math.round(days / monthDays), 'month') :
    counted(Math.round(days / 365), 'year');
}

/** @param {Api.Supply | undefined} supply @param {string} lead the words before the time left */
export function forecastOf(supply, lead = '') {
  if (supply?.state === 'full') return stateBadge('bad', 'Full');
  const date = supply?.exhaustion_date;
  if (!date) return make('span', {class: 'quiet', title: 'No estimate'}, '–');
  const text = lead + timeUntil(date);
  return make('span', {title: `${supplyNames[supply.kind]}: full around ${date}`},
      isRunningOut(supply) ? stateBadge('warn', text, 'rise') : text);
}

/**
 * Returns the facts for a network's header: a bar for each supply, and the most urgent forecast.
 * @param {Api.Network} network
 * @param {Api.Supply[]} supplies
 * @returns {import('../core/widgets.js').Entries}
 */
export function capacityFacts(network, supplies) {
  const ending = supplies.filter((one) => fullAt(one) < Infinity)
      .sort((a, b) => fullAt(a) - fullAt(b))[0];
  /** @type {import('../core/widgets.js').Entries} */
  const bars = Object.entries(supplyNames).map(([kind, name]) => {
    const supply = supplies.find((one) => one.kind === kind);
    return supply && [name, supplyBar(network, supply, figureText(network.cidr, supply)), 'used'];
  });
  if (!ending) return bars;
  const name = ending.kind === 'subnets' ? 'Subnet' : supplyNames[ending.kind];
  const label = supplies.length > 1 ? `${name} forecast` : 'Forecast';
  return [...bars, [label, forecastOf(ending, 'Full in ')]];
}
