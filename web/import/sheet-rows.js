// Joins the rows of a file's tables with the records and the warnings that a dry run reports.

/**
 * @typedef {import('./records.js').Row} Row
 * @typedef {import('./unused-groups.js').Group} Group
 * @typedef {NonNullable<Api.ImportReport['tables']>[number]} Table
 * @typedef {Partial<NonNullable<Api.ImportReport['warnings']>[number]>} Warning
 */

/**
 * @typedef {object} SheetRow
 * @property {string} [source]
 * @property {number} position
 * @property {Table['rows'][number]['state'] | 'waiting'} state
 * @property {string[]} cells
 * @property {boolean} isAlike whether the row is one of many similar unused rows
 * @property {Row[]} records
 * @property {Warning[]} warnings
 */

/**
 * @typedef {object} Sheet a table as its tab shows it
 * @property {string} name
 * @property {Table} table
 * @property {SheetRow[]} rows lacks a row that only repeats the names of the columns
 * @property {boolean} isAlone whether the sheet or file has no other table
 * @property {boolean} sharesRows whether another table is beside this one
 */

export const keyOf = (/** @type {{source?: string, position?: number}} */
  {source = '', position}) => `${source}:${position}`;

/** @param {Table} table @param {SheetRow} row */
const repeatsColumns = (table, {position, state, cells}) => position === table.position &&
  (state === 'heading' || (state === 'omitted' && table.recognized)) &&
  cells.every((text, at) => !text || text.trim() === table.columns[at]?.header);

/** Returns the keys of the rows that share a group. @param {Group[]} groups */
function keysOfAlike(groups) {
  const keys = new Set();
  for (const {source, ranges} of groups.filter(({count}) => count > 1))
    for (const [first, last] of ranges)
      for (let position = first; position <= last; ++position) keys.add(keyOf({source, position}));
  return keys;
}

/**
 * Returns the sheets, and the records and warnings that belong to none of their rows.
 * @param {Table[]} tables
 * @param {import('./preview.js').Report} report
 */
export function joinRows(tables, {rows: records = [], warnings = [], unused_groups: groups = []}) {
  const [recordsAt, warningsAt] = [Map.groupBy(records, keyOf), Map.groupBy(warnings, keyOf)];
  const bySource = Map.groupBy(tables, ({source = ''}) => source);
  const alike = keysOfAlike(groups);
  /** @type {SheetRow[][]} */
  const rowsByTable = tables.map((table) => table.rows.map(({position, state, cells}) => {
    const {source} = table;
    const key = keyOf({source, position});
    const own = recordsAt.get(key) ?? [];
    const has = (/** @type {string} */ name) => own.some(({outcome}) => outcome === name);
    return {source, position, cells, warnings: warningsAt.get(key) ?? [], records: own,
      state: state === 'refused' && has('waiting') && !has('error') ?
        /** @type {const} */ ('waiting') : state,
      isAlike: state === 'unused' && alike.has(key)};
  }).filter((row) => row.records.length > 0 || !repeatsColumns(table, row)));
  const rowsAt = Map.groupBy(rowsByTable.flat(), keyOf);
  // Tables side by side share positions. An unused row must not show the result of its neighbor.
  for (const rows of rowsAt.values()) {
    const unused = rows.filter(({state}) => state === 'unused');
    if (unused.length < rows.length) for (const row of unused) row.records = [];
  }
  const sheets = tables.map((table, at) => {
    const siblings = bySource.get(table.source ?? '') ?? [];
    const [number, isAlone] = [siblings.indexOf(table) + 1, siblings.length === 1];
    const rows = rowsByTable[at];
    return {table, rows, isAlone,
      name: !table.source ? `Table ${number}` : `${table.source}${isAlone ? '' : ` (${number})`}`,
      sharesRows: !isAlone && rows.some((row) => rowsAt.get(keyOf(row))?.length !== 1)};
  });
  return {sheets, otherRecords: records.filter((one) => !rowsAt.has(keyOf(one))),
    otherWarnings: warnings.filter((one) => !rowsAt.has(keyOf(one)))};
}

/**
 * @param {SheetRow} row
 * @param {string} filter an outcome, a state, "warning", or an empty string for all rows
 */
export const matches = ({state, records, warnings}, filter) => !filter ||
  (state === 'refused' ? 'error' : state) === filter ||
  (filter === 'warning' ? warnings.length > 0 : records.some(({outcome}) => outcome === filter));
