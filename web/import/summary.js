// The summary of an import: the counts that filter its preview, the new sites, tenants and VLANs,
// and the warnings that belong to no row.
import {screenOf} from '../core/api.js';
import {counted, icon, make, sentence} from '../core/elements.js';

const [{siteRemedy, warningRemedy}, {kindsOf, outcomes, placeOf}] =
  await Promise.all([screenOf('import/advice'), screenOf('import/records')]);

/**
 * @typedef {import('./preview.js').Preview} Preview
 * @typedef {import('./preview.js').Report} Report
 */

const listedWarningsMax = 2; // The filter for warnings lists the others.
// These kinds in `ignored` are parts of imported rows, so the unused rows do not show them.
const partOfRow = / beyond |^value /;

/** @param {Report} report */
function unusedText({row_counts: counts, unused_groups: groups = []}) {
  const singleCount = groups.filter(({count}) => count === 1).length;
  const standsOut = singleCount > 0 && singleCount < groups.length;
  return `${counted(counts?.unused ?? 0, 'row')} will be skipped` +
    `${standsOut ? `, ${singleCount.toLocaleString('en')} of them unlike the rest` : ''}`;
}

/** Returns the sentence of each filter, by the filter's name. @param {Report} report */
export function filtersOf(report) {
  const {rows = [], row_counts: counts, warnings = []} = report;
  const sentences = new Map();
  for (const [outcome, [, text]] of Object.entries(outcomes)) {
    const some = rows.filter((row) => row.outcome === outcome && (row.position || row.object));
    if (some.length > 0) sentences.set(outcome, `${kindsOf(some)} ${text}`);
  }
  if (warnings.length > 0) sentences.set('warning', counted(warnings.length, 'warning'));
  if (counts?.unused) sentences.set('unused', unusedText(report));
  if (counts?.omitted) sentences.set('omitted', `${counted(counts.omitted, 'row')} left out`);
  return sentences;
}

/**
 * Returns a pair such as "12 new sites:" and "Leeds, York and 10 more." for each kind.
 * @param {Pick<Report, 'new'>} report
 */
export const newRecordsOf = ({new: added}) =>
  Object.entries({site: added?.sites, tenant: added?.tenants, VLAN: added?.vlans}).flatMap(
      ([noun, {count, names} = {count: 0, names: []}]) => {
        const more = count - names.length;
        return count === 0 ? [] : [[`${counted(count, `new ${noun}`)}:`,
          `${names.join(', ')}${more > 0 ? ` and ${more.toLocaleString('en')} more` : ''}.`]];
      });

/** @param {Preview} preview @param {Report} report */
export function newRecordsLine(preview, report) {
  const kinds = newRecordsOf(report);
  return kinds.length > 0 && make('p', {class: 'new-records'},
      ...kinds.map(([count, names]) => make('span', {}, make('b', {}, count), ` ${names} `)),
      siteRemedy(preview, report.new?.sites.prevented_by));
}

/** Returns the notes on what the preview or the import lacks. @param {Report} report */
export function limitsLine({row_counts: counts, tables, tables_truncated: isCut, ignored = []}) {
  const kinds = ignored.filter(({kind = ''}) => !tables?.length || partOfRow.test(kind))
      .map(({kind, count}) => `${kind} (${count})`);
  const text = [counts?.complete === false &&
    'Reading stopped early. Later rows appear when the errors are fixed or left out.',
  isCut && 'The file is too large to show completely. Its later rows are imported too.',
  kinds.length > 0 && `Not imported: ${kinds.join(', ')}.`].filter(Boolean).join(' ');
  return text !== '' && make('p', {class: 'notice'}, text);
}

const needsPlace = (/** @type {import('./sheet-rows.js').Warning} */ {source, position, detail}) =>
  position || (source && !detail?.includes(`"${source}"`));

/**
 * Lists the warnings that are not shown at a row. A guess is marked at its column instead.
 * @param {Preview} preview
 * @param {import('./sheet-rows.js').Warning[]} warnings
 */
export function warningList(preview, warnings) {
  const isOpen = preview.filter === 'warning';
  const wanted = [...warnings.filter(({remedy}) => remedy),
    ...warnings.filter(({remedy, column}) => !remedy && (isOpen || !column))];
  const listed = isOpen ? wanted : wanted.slice(0, listedWarningsMax);
  const moreCount = wanted.length - listed.length;
  return listed.length > 0 &&
    make('ul', {class: 'notice warn', tabindex: 0, 'aria-label': 'Warnings'},
        ...listed.map((one) => make('li', {}, icon('warn', 'warn'), make('span', {},
            needsPlace(one) ? make('b', {}, `${placeOf(one)}: `) : null,
            sentence(one.detail ?? ''), ' ', warningRemedy(preview, one), ' ',
            moreCount > 0 && one === listed.at(-1) && make('button', {class: 'link',
              'data-focus': 'warning', onclick: () => preview.setFilter('warning')},
            `Show ${moreCount.toLocaleString('en')} more`)))));
}
