// Shows the server's judgment of a network's supplies: static addresses, DHCP pools and subnets.
import {parsePrefix, shortNumber, subnetUnitOf} from '../core/addresses.js';
import {commandLine} from '../core/api.js';
import {counted, icon, make} from '../core/elements.js';
import {stateBadge} from '../core/widgets.js';

export const dayMs = 86_400_000;
export const monthDays = 30.4;

/** The supplies, in the order of a network's header. */
export const supplyNames = {subnets: 'Subnets', static: 'Static', dhcp: 'DHCP'};

export const isRunningOut = (/** @type {{state: string} | null | undefined} */ judged) =>
  judged?.state === 'low' || judged?.state === 'full';

/**
 * Returns how a supply is counted. The subnets of a large IPv6 network are counted in /64s.
 * @param {string} cidr
 * @param {string | null} kind
 */
export function unitOf(cidr, kind) {
  const prefix = parsePrefix(cidr);
  const size = prefix && kind === 'subnets' ? subnetUnitOf(prefix) : 1n;
  const format = (/** @type {Api.Count | bigint} */ addresses) => {
    const count = (BigInt(addresses) + size - 1n) / size;
    return count < 100_000n ? count.toLocaleString('en') : shortNumber(count);
  };
  const suffix = size > 1n ? ' /64s' : kind === 'subnets' ? ' addresses' : '';
  return {size: Number(size), suffix, format};
}

/**
 * Returns a text such as "98 of 100 seen".
 * @param {string} cidr
 * @param {{kind: string | null, used: Api.Count | null, size: Api.Count}} supply
 */
export function supplyText(cidr, {kind, used, size}) {
  if (used === null) return 'No recent data';
  const {format, suffix} = unitOf(cidr, kind);
  return `${format(used)} of ${format(size)}${kind === 'dhcp' ? ' seen' : suffix}`;
}

export const leaseImportCommand = () => commandLine('observation import LEASE-FILE');

/** @param {string} cidr @param {Api.Supply} supply */
export function supplyBar(cidr, supply) {
  const text = make('span', {}, supplyText(cidr, supply));
  if (supply.used === null)
    return make('span', {class: 'usage quiet',
      title: `To measure the pool, run this regularly: ${leaseImportCommand()}`},
    make('span', {class: 'use unmeasured'}), text);
  const warns = isRunningOut(supply);
  const width = `${(100 * Number(supply.used)) / Number(supply.size)}%`;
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

/** @param {Api.Supply} supply @param {string} lead the words before the remaining time */
export function forecastOf(supply, lead = '') {
  const {state, exhaustion_date: date} = supply;
  if (state === 'full') return stateBadge('bad', 'Full');
  if (!date) return make('span', {class: 'quiet', title: 'No estimate'}, '–');
  const text = lead + timeUntil(date);
  return make('span', {title: `Full around ${date}`},
      isRunningOut(supply) ? stateBadge('warn', text, 'rise') : text);
}

/**
 * Returns the facts for a network's header: a bar for each supply, and the most urgent forecast.
 * @param {string} cidr
 * @param {Api.Supply[]} supplies at least one, the most urgent first
 * @returns {import('../core/widgets.js').Entries}
 */
export function capacityFacts(cidr, supplies) {
  const ending = supplies.find((one) => one.state === 'full' || one.exhaustion_date);
  /** @type {import('../core/widgets.js').Entries} */
  const bars = Object.entries(supplyNames).map(([kind, name]) => {
    const supply = supplies.find((one) => one.kind === kind);
    return supply && [name, supplyBar(cidr, supply), 'used'];
  });
  const label = ending && supplies.length > 1 ? `${supplyNames[ending.kind]} forecast` : 'Forecast';
  return [...bars, [label, forecastOf(ending ?? supplies[0], 'Full in '), ending ? '' : 'desktop']];
}
