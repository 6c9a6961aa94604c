// Describes the records that an import would create, change or refuse, and lists them for a file
// that is not a table.
import {parseAddress} from '../core/addresses.js';
import {attributeName} from '../core/custom-fields.js';
import {counted, make, withLocalTimes} from '../core/elements.js';

const rowsPerStep = 200; // the number of rows that are added each time the user scrolls to the end
const lineLengthMax = 200;
const separateErrorsMax = 3; // More errors of one kind share a row.

/**
 * @typedef {object} Row the outcome of one row of the file
 * @property {string} outcome
 * @property {number} position
 * @property {string} [source]
 * @property {string} [object]
 * @property {string} [noun] the kind of the object, such as "VLAN group"
 * @property {string} [detail]
 * @property {string} [masked_detail] the detail without the secrets that it quotes
 * @property {string} [reason]
 * @property {boolean} [repeated] whether an earlier row creates the same record
 * @property {Record<string, unknown[]>} [fields] the old and the new values of an existing record
 * @property {Record<string, unknown>} [values] the values of a new record
 * @property {Row[]} [others] the later rows with the same error
 */

/**
 * The outcomes of a row, each with its name in the table and its sentence in the summary.
 * @type {Record<string, string[]>}
 */
export const outcomes = {error: ['Error', 'cannot be imported'],
  waiting: ['Needs subnet', 'without a subnet'],
  conflict: ['Skip', 'will be skipped because the existing values differ'],
  create: ['Create', 'will be created'], update: ['Update', 'will be updated'],
  unchanged: ['No change', 'will stay unchanged'],
  repeated: ['Skip', 'will be skipped as repeated in the file']};

/** Returns a text such as "Hosts, row 7". @param {{source?: string, position?: number}} row */
export const placeOf = ({source, position}) =>
  [source, position && `${source ? 'row' : 'Row'} ${position}`].filter(Boolean).join(', ');

/** Returns a text such as "11 networks and 5 VLANs". @param {Row[]} rows */
export function kindsOf(rows) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const {noun = 'row', outcome} of rows) {
    const kind = ['error', 'waiting', 'repeated'].includes(outcome) ? 'row' : noun;
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  return [...counts].map(([kind, count]) => counted(count, kind)).join(', ')
      .replace(/, (?!.*, )/, ' and ');
}

const textOf = (/** @type {unknown} */ value) =>
  (Array.isArray(value) ? value.join(', ') : String(value ?? ''));

/** Shows the value of a field, after its old value if it has one. */
const difference = (/** @type {string} */ label, /** @type {unknown} */ before,
    /** @type {unknown} */ after) => make('span', {},
    make('span', {class: 'quiet'}, `${label}: `),
    ...(textOf(before) ? [make('del', {}, textOf(before)), ' → '] : []),
    textOf(after) || '(empty)');

/** Returns the sheet and the text of an error, without its addresses. @param {Partial<Row>} row */
export const errorKindOf = ({source, detail}) =>
  `${source} ${detail?.replace(/([\da-f.:]*[\da-f:])(\/\d+)?/g,
      (word, address) => (parseAddress(address) ? '' : word))}`;

/** Combines the errors of a sheet that differ only in their addresses. @param {Row[]} rows */
function withErrorsGrouped(rows) {
  /** @type {Map<string, Row[]>} */
  const groups = new Map();
  return rows.map((row) => {
    if (row.outcome !== 'error' || !row.position) return [row];
    const key = errorKindOf(row);
    const group = groups.get(key) ?? [];
    group.push(row);
    groups.set(key, group);
    return group;
  }).flatMap((group, at) => {
    if (group.length <= separateErrorsMax) return [rows[at]];
    return group[0] === rows[at] ? [{...rows[at], others: group.slice(1)}] : [];
  });
}

/** Returns a text such as "3–7, 9". @param {Row[]} rows */
function rangesOf(rows) {
  const all = new Set(rows.map(({position}) => position));
  return [...all].map((at) => (!all.has(at - 1) ? `, ${at}` : all.has(at + 1) ? '' : `–${at}`))
      .join('').slice(2);
}

/** @param {Row} row */
export function detailsOf({outcome, noun = '', fields = {}, values = {}, detail, others}) {
  if (others)
    return [detail, make('b', {},
        `and ${counted(others.length, 'more such error')}, in rows ${rangesOf(others)}`)];
  if (detail) return [withLocalTimes(detail)];
  const holder = textOf((fields.hostname ?? fields.name)?.[0]);
  const isTaken = outcome === 'conflict' && holder && noun === 'allocation';
  const kind = noun.toLowerCase();
  return [isTaken && `This address belongs to another host, ${holder}. `,
    outcome === 'conflict' && make('span', {class: 'quiet'}, 'Not applied: '),
    ...Object.entries(values).map(([name, value]) =>
      difference(attributeName(kind, name), null, value)),
    ...Object.entries(fields).map(([name, [before, after]]) =>
      difference(attributeName(kind, name), before, after))];
}

/** @param {Row[]} records @param {string[]} lines of the file, if they are known */
export function listOf(records, lines) {
  const rows = withErrorsGrouped(records);
  const body = make('tbody');
  const lineOf = (/** @type {Row} */ {position}) =>
    lines[position - 1]?.slice(0, lineLengthMax).replaceAll('\t', '  ');
  const add = () => body.append(...rows.slice(body.children.length,
      body.children.length + rowsPerStep).map((row) => make('tr', {class: row.outcome},
      make('td', {class: 'quiet figure'}, row.source ? placeOf(row) : String(row.position || '')),
      make('td', {class: 'outcome'}, outcomes[row.outcome][0]),
      make('td', {class: 'record'}, row.object),
      make('td', {}, make('div', {class: 'values'}, ...detailsOf(row)),
          make('div', {class: 'mono quiet'}, lineOf(row))))));
  add();
  const region = make('div', {class: 'preview-rows', tabindex: 0, role: 'region',
    'aria-label': 'Rows of the file', onscroll: () =>
      region.scrollTop + 3 * region.clientHeight > region.scrollHeight && add()},
  make('table', {}, make('thead', {}, make('tr', {}, ...['Row', 'Result', 'Record', 'Details'].map(
      (name) => make('th', {scope: 'col'}, name)))), body));
  return region;
}
