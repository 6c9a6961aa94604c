// Draws the rows of a table in an import's preview, each with its result and its cells.
import {screenOf} from '../core/api.js';
import {icon, make, sentence} from '../core/elements.js';

const [{warningRemedy}, {detailsOf, errorKindOf, outcomes}] =
  await Promise.all([screenOf('import/advice'), screenOf('import/records')]);

/**
 * @typedef {import('./sheet-rows.js').SheetRow} SheetRow
 * @typedef {import('./records.js').Row} Row
 */

const stateNames = {heading: 'Heading', used: 'Read', unused: 'Skip', refused: 'Error',
  omitted: 'Left out', waiting: 'Needs subnet'};
const recordsMax = 6; // One row can create many subnets.

/** @param {SheetRow} row */
function resultOf({state, records, isAlike}) {
  if (records.length === 0 || state === 'waiting') return [make('div', {class: !isAlike && state},
      make('span', {class: 'outcome'}, stateNames[state]))];
  return [...records.slice(0, recordsMax).map(({outcome, object = '', detail}) =>
    make('div', {class: `${outcome} cut`, title: detail || object},
        make('span', {class: 'outcome'}, outcomes[outcome][0]), ' ',
        make('span', {class: 'quiet desktop'}, object))),
  records.length > recordsMax &&
    make('div', {class: 'quiet'}, `and ${records.length - recordsMax} more`)];
}

/**
 * Returns whether the details of a record deserve a line below its row. New values and repeated
 * errors are in the last column instead.
 * @param {Row} record
 * @param {SheetRow} [above]
 */
const needsNote = (record, above) => (record.outcome === 'error' ?
  !above?.records.some((one) => errorKindOf(one) === errorKindOf(record)) :
  ['update', 'conflict'].includes(record.outcome));

/**
 * @param {import('./preview.js').Preview} preview
 * @param {SheetRow[]} rows
 * @param {HTMLElement[]} boxes the checkbox of each row
 * @param {boolean[]} isRead whether each column is imported
 */
export const rowsOf = (preview, rows, boxes, isRead) => rows.flatMap((row, at) => {
  const state = row.isAlike ? 'alike' : row.state;
  const noted = row.records.filter((record) => needsNote(record, rows[at - 1]));
  // A warning that repeats the one above is only a symbol, unless warnings are the filter.
  const echoes = row.warnings.filter((one) => preview.filter !== 'warning' &&
    rows[at - 1]?.warnings.some((above) => errorKindOf(above) === errorKindOf(one)));
  const warningOf = (/** @type {import('./sheet-rows.js').Warning} */ one) =>
    make('div', {class: 'warn line'}, icon('warn'),
        make('span', {}, sentence(one.detail ?? ''), ' ', warningRemedy(preview, one)));
  const notes = [...noted.map((record) => make('div',
      {class: record.outcome === 'error' ? 'values bad' : 'values'}, ...detailsOf(record))),
  ...row.warnings.filter((one) => !echoes.includes(one)).map(warningOf)];
  const others = row.records.slice(0, recordsMax).filter(
      (record) => !noted.includes(record) && record.outcome !== 'repeated');
  return [make('tr', {'data-state': state},
      make('th', {scope: 'row'}, make('label', {}, boxes[at], String(row.position))),
      make('td', {class: 'row-result'}, echoes.length > 0 && make('span', {class: 'warn echo',
        role: 'img', title: echoes.map(({detail = ''}) => sentence(detail)).join('\n')},
      icon('warn')), ...resultOf(row)),
      ...cellsOf(row, isRead),
      make('td', {class: 'stored'},
          ...others.map((record) => make('div', {class: 'values'}, ...detailsOf(record))))),
  notes.length > 0 && make('tr', {class: 'row-notes', 'data-state': state}, make('td'),
      make('td', {colspan: isRead.length + 2}, ...notes))];
});

/** A title spans the empty cells after it. @param {SheetRow} row @param {boolean[]} isRead */
function cellsOf({cells}, isRead) {
  const textOf = (text = '') => make('div', {class: 'cut', title: text}, text);
  if (isRead.length > 1 && !cells.slice(1).some(Boolean))
    return [make('td', {colspan: isRead.length}, textOf(cells[0]))];
  return isRead.map((is, at) => make('td', {class: !is && 'unread'}, textOf(cells[at])));
}
