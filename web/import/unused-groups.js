// Lists the unused rows of all sheets in the server's groups. The smallest come first, so a host
// stands out among hundreds of free addresses.
import {screenOf} from '../core/api.js';
import {counted, make} from '../core/elements.js';

const {placeOf} = await screenOf('import/records');

/** @typedef {NonNullable<Api.ImportReport['unused_groups']>[number]} Group */

/**
 * @param {Group[]} groups
 * @param {number} rowCount the number of unused rows, which the groups may not all cover
 * @param {(row: {source?: string, position: number}) => void} open shows a row in its sheet
 */
export function groupList(groups, rowCount, open) {
  const restCount = groups.reduce((rest, {count}) => rest - count, rowCount);
  const rows = groups.map(({source, count, text, last_text: lastText, ranges}) => {
    const first = {source, position: ranges[0][0]};
    return make('tr', {'data-state': count === 1 ? 'unused' : 'alike'},
        make('td', {}, make('button', {class: 'link', onclick: () => open(first)}, placeOf(first))),
        make('td', {}, count === 1 ? '1 row' : counted(count, 'similar row')),
        make('td', {}, text, lastText && make('span', {class: 'quiet'}, ' … '), lastText));
  });
  return make('table', {class: 'sheet-grid unused-groups'},
      make('thead', {}, make('tr', {}, ...['First row', 'Skipped', 'Cells'].map(
          (name) => make('th', {scope: 'col'}, name)))),
      make('tbody', {}, ...rows, restCount > 0 &&
        make('tr', {}, make('td'), make('td', {colspan: 2}, counted(restCount, 'more row')))));
}
