// The part of an import's preview that says what the result will lack, and offers the remedy.
import {counted, make} from '../core/elements.js';
import {leaseImportCommand} from '../networks/capacity.js';

/**
 * @typedef {import('./preview.js').Preview} Preview
 * @typedef {NonNullable<Api.ImportReport['advice']>[number]} Advice
 */

const ipv4Bits = 32;
const lengths = (/** @type {number} */ first, /** @type {number} */ last) =>
  Array.from({length: last - first + 1}, (_, i) => first + i);

/** @param {string} text @param {HTMLElement[]} controls */
const offer = (text, ...controls) =>
  make('div', {class: 'notice toolbar'}, make('span', {}, text), ...controls);

/** @param {Preview} preview @param {string} text @param {() => unknown} act */
const remedy = (preview, text, act) => make('button', {class: 'do', onclick: () => {
  act();
  preview.edited();
}}, text);

/** @param {Preview} preview @param {Advice} advice */
function nameOffer(preview, {count, value}) {
  const header = value.slice(0, value.lastIndexOf('='));
  const field = value.slice(header.length + 1);
  const noun = field === 'name' ? 'host' : 'network';
  return offer(`No column gives a name to ${counted(count, noun)}.`,
      remedy(preview, `Use "${header}" as the name`,
          () => preview.corrections.set(header, field)));
}

/** @param {Preview} preview @param {Advice} advice */
function subnetOffer(preview, {count, value}) {
  const menus = value.split(',').map(Number).map((proposed) => {
    const isIpv4 = proposed <= ipv4Bits;
    return make('select', {'aria-label': `Length of the IPv${isIpv4 ? 4 : 6} subnets`},
        ...(isIpv4 ? lengths(8, ipv4Bits) : lengths(48, 128)).map((length) =>
          make('option', {value: length, selected: length === proposed}, `/${length}`)));
  });
  return offer(`No subnet exists yet for ${counted(count, 'row')}. Check the prefix length:`,
      ...menus, remedy(preview, 'Add the missing subnets',
          () => (preview.options.subnets = menus.map((menu) => menu.value).join())));
}

/** @param {Preview} preview @param {Advice} advice */
const clearingOffer = (preview, {count}) =>
  offer(`The import ignores ${counted(count, 'emptied cell')}.`,
      remedy(preview, 'Clear those values', () => preview.clearEmptiedCells()));

/**
 * Returns a notice if the file has DHCP leases, which are usually meant to measure a pool.
 * @param {string} vrf
 * @param {import('./records.js').Row[]} rows
 */
export function leaseNotice(vrf, rows, format = '') {
  const isDhcp = ['dnsmasq', 'dhcpd', 'kea', 'windows-dhcp'].includes(format);
  const hasLeases = rows.some(({values, fields}) => (values ?? fields)?.expires_at &&
    (isDhcp || (format === 'csv' && values?.['metadata.mac'])));
  return hasLeases && offer('Leases become allocations. To measure a DHCP pool instead, run:',
      make('code', {}, leaseImportCommand(vrf)));
}

/**
 * Returns the button that changes the selected rows so that a failed dry run can succeed.
 * @param {Preview} preview
 * @param {import('./preview.js').Report} report
 */
export function selectionRemedy(preview, {rows = [], tables, advice = []}) {
  const {omissions} = preview;
  if (tables && advice.some(({parameter}) => parameter === 'omit'))
    return remedy(preview, 'Leave out the rows with errors',
        () => omissions.set(rows.filter(({position}) => position), true));
  return omissions.values().length > 0 && remedy(preview, 'Include all rows', omissions.clear);
}

/** @param {Preview} preview @param {Advice[]} advice */
export function offersOf(preview, advice) {
  const {subnets} = preview.options;
  return [...advice.map((one) => (one.parameter === 'column' ? nameOffer(preview, one) :
    one.parameter === 'clear_empty' ? clearingOffer(preview, one) :
    one.parameter === 'create_subnets' && subnetOffer(preview, one))),
  subnets && offer(`Missing subnets are added as /${subnets.replace(',', ' and /')}.`,
      remedy(preview, 'Change', () => (preview.options.subnets = '')))];
}
