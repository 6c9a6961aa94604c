// The part of an import's preview that says what the result will lack, and offers the remedy.
import {counted, make} from '../core/elements.js';
import {addressLink} from '../core/widgets.js';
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
const remedy = (preview, text, act, look = 'do') => make('button', {class: look, onclick: () => {
  act();
  preview.edited();
}}, text);

/** Splits a value of the parameter `column` into its heading and its field. */
function mappingOf(/** @type {string} */ value) {
  const header = value.slice(0, value.lastIndexOf('='));
  return [header, value.slice(header.length + 1)];
}

/** @param {Preview} preview @param {Advice} advice */
function nameOffer(preview, {count, value, example}) {
  const [header, field] = mappingOf(value);
  const noun = field === 'name' ? 'host' : field === 'reason' ? 'range' : 'network';
  return make('p', {class: 'line'}, `No column gives a name to ${counted(count, noun)}.`,
      remedy(preview, `Use "${header}" as the name`, () => preview.columns.choose(header, field),
          'link'), example && make('span', {class: 'quiet'}, `Example: ${example}`));
}

/** Offers to store a column Location without making sites. @param {Preview} preview */
export function siteRemedy(preview, mapping = '') {
  const [header, field] = mappingOf(mapping);
  return mapping !== '' && remedy(preview, `Store "${header}" without making sites`,
      () => preview.columns.choose(header, field), 'link');
}

/** @param {{ip: string, vrf: string}} host */
export const earlierHostLink = ({ip, vrf}) =>
  Object.assign(addressLink(ip, vrf), {className: '', textContent: `Open ${ip}`});

/**
 * Asks what the free addresses in a column are.
 * @param {Preview} preview
 * @param {import('./sheet-rows.js').Warning} error
 */
export function columnQuestion(preview, {column = '', remedy: proposed}) {
  const hasHosts = preview.known.columns?.some(({field}) => field === 'ip');
  const answers = Object.entries({...(hasHosts && {ip: 'Allocate to the hosts'}),
    reserve: 'Reserve for other devices', gateway: 'Treat as gateways',
    metadata: 'Store as text', ignore: 'Ignore'});
  return make('div', {class: 'notice toolbar next-step', role: 'group',
    'aria-label': `Addresses in ${column}`},
  make('p', {role: 'alert'}, make('b', {}, `The column "${column}" has free addresses.`),
      ' If you store them as text or ignore them, other hosts can get them.'),
  ...answers.map(([field, text]) => remedy(preview, text, () => preview.columns.add(column, field),
      field === 'reserve' && proposed?.values.at(-1)?.endsWith('=reserve') ? 'do first' : 'do')));
}

/**
 * Returns the control that applies what the server proposes for a warning.
 * @param {Preview} preview
 * @param {import('./sheet-rows.js').Warning} warning
 */
export function warningRemedy(preview, {column, remedy: proposed, earlier_host: host}) {
  // A new tab leaves the preview open.
  const link = host && Object.assign(earlierHostLink(host), {target: '_blank'});
  if (host?.can_move)
    return make('span', {}, link, ' ',
      remedy(preview, 'Move these hosts', () => (preview.options.moves = true)));
  if (link) return link;
  if (proposed?.parameter === 'create_subnets')
    return remedy(preview, `Put them into /${proposed.values[0].replace(',', ' and /')} subnets`,
        () => (preview.options.subnets = proposed.values[0]), 'link');
  const [header, field] = proposed?.values.map(mappingOf).find(([one]) => one === column) ?? [];
  // The mappings for a guess only repeat it.
  const isNew = !preview.known.columns?.some((one) => one.header === header && one.field === field);
  return header !== undefined && isNew && remedy(preview, `Map "${header}" to ${field}`,
      () => preview.columns.choose(header, field), 'link');
}

/**
 * Returns for each host in the file's tables whether its row gives the size of its subnet.
 * @param {Preview} preview
 */
const ownLengthsOf = ({known: {tables = []}}) => tables.flatMap(({columns, rows}) => {
  const cellsOf = (/** @type {string[]} */ cells, /** @type {string[]} */ ...fields) =>
    cells.filter((cell, at) => cell && fields.includes(columns[at]?.field));
  return rows.filter(({state, cells}) => state !== 'heading' && cellsOf(cells, 'ip').length > 0)
      .map(({cells}) => cellsOf(cells, 'ip').every((ip, at) => ip.includes('/') ||
        (at === 0 && cellsOf(cells, 'mask', 'cidr').length > 0)));
});

/** @param {Preview} preview */
function hasOnlyOwnLengths(preview) {
  const own = ownLengthsOf(preview);
  return own.length > 0 && own.every(Boolean);
}

/** @param {Preview} preview @param {Advice} advice */
function subnetOffer(preview, {count, value}) {
  const isDecided = hasOnlyOwnLengths(preview);
  const readyCount = preview.report.rows?.filter(
      ({outcome}) => ['create', 'update'].includes(outcome)).length ?? 0;
  const menus = value.split(',').map(Number).map((proposed) => {
    const isIpv4 = proposed <= ipv4Bits;
    return make('select', {'aria-label': `Length of the IPv${isIpv4 ? 4 : 6} subnets`},
        ...(isIpv4 ? lengths(8, ipv4Bits) : lengths(48, 128)).map((length) =>
          make('option', {value: length, selected: length === proposed}, `/${length}`)));
  });
  return make('div', {class: 'notice toolbar next-step'},
      make('p', {}, make('b', {}, `No subnet exists yet for ${counted(count, 'row')}.`),
          isDecided ? ' The import can add the subnets that the rows name.' :
          ' The import can add the subnets with this prefix length:'),
      ...(isDecided ? [] : menus), remedy(preview, 'Add the missing subnets',
          () => (preview.options.subnets = menus.map((menu) => menu.value).join()),
          preview.isReady && readyCount >= count ? 'do' : 'do first'));
}

/**
 * Gives the outcome "waiting" to the rows that only lack the subnets that the import can add.
 * @param {import('./preview.js').Report} report
 */
export function markWaitingRows({rows = [], advice = []}) {
  const count = advice.find(({parameter}) => parameter === 'create_subnets')?.count ?? 0;
  const lacking = rows.filter(({reason}) => reason === 'NETWORK_NOT_FOUND');
  if (lacking.length <= count)
    for (const row of lacking) Object.assign(row, {outcome: 'waiting', detail: ''});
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
    return make('span', {}, remedy(preview, 'Leave out the rows with errors',
        () => omissions.set(rows.filter(({position}) => position), true)),
    ' Their addresses then stay free.');
  return omissions.values().length > 0 && remedy(preview, 'Include all rows', omissions.clear);
}

/** Offers to apply the rows that are skipped because they differ. @param {Preview} preview */
function updateOffer(preview) {
  const count = preview.report.rows?.filter(({outcome}) => outcome === 'conflict').length ?? 0;
  return count > 0 && offer(`The file has other values for ${counted(count, 'existing record')}.`,
      remedy(preview, 'Update the existing records', () => preview.chooseUpdate(),
          preview.isReady ? 'do' : 'do first'));
}

/** @param {Preview} preview */
function subnetsText(preview) {
  if (hasOnlyOwnLengths(preview)) return 'Missing subnets are added as their rows name them.';
  const exception = ownLengthsOf(preview).some(Boolean) ? ', unless their rows have a mask' : '';
  const sizes = preview.options.subnets.replace(',', ' and /');
  return `Missing subnets are added as /${sizes}${exception}.`;
}

/** @param {Preview} preview @param {Advice[]} advice */
export function offersOf(preview, advice) {
  // The offers of names wait until the subnets are settled.
  const lacksSubnets = advice.some(({parameter}) => parameter === 'create_subnets');
  const offers = {clear_empty: clearingOffer, create_subnets: subnetOffer,
    ...(!lacksSubnets && {column: nameOffer})};
  return [...advice.map((one) =>
    offers[/** @type {keyof typeof offers} */ (one.parameter)]?.(preview, one)),
  updateOffer(preview),
  preview.options.subnets && make('p', {class: 'line'}, subnetsText(preview),
      remedy(preview, 'Change', () => (preview.options.subnets = ''), 'link'))];
}
