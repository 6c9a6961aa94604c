// Reads and sorts the objects of a table. The filter is sent to the server as it was typed.
import {parseAddress, parsePrefix} from '../core/addresses.js';
import {Refusal, read, readNext} from '../core/api.js';
import {metadataColumn} from './table-layout.js';

// The maximum number of objects that the browser reads. POST /bulk has the same limit.
export const objectsMax = 10_000;
const pageSize = 2500; // Each page is small enough to be parsed without a noticeable pause.

/**
 * @typedef {import('./table.js').Column} Column
 * @typedef {import('./table.js').Stored} Item
 * @typedef {{filter: string, objects: any[], all?: any[], total?: number, warning: string,
 *   refusal?: string, hints?: string[]}} Found
 *   `all` is the list without the filter. `warning` says why the result is incomplete, and
 *   `refusal` says why the server has not accepted the filter. `hints` are its warnings about it.
 */

/**
 * Returns the sort key of an address or a CIDR, or null for any other text.
 * @param {string} text
 * @returns {bigint | null}
 */
function addressOrder(text) {
  const one = parsePrefix(text) ?? parseAddress(text);
  return one &&
    ((BigInt(one.family) << 128n) + one.value) * 256n + BigInt(text.split('/')[1] ?? 255);
}

/**
 * Returns the objects sorted by a column. Numbers within strings are compared by their value, and
 * empty values come last.
 * @param {Item[]} objects
 * @param {Column} column
 * @param {number} direction 1 or -1
 */
function sorted(objects, column, direction) {
  const {compare} = new Intl.Collator('en', {numeric: true});
  const keyOf = (/** @type {Item} */ object) => {
    const value = (column.order ?? column.value)(object) ?? '';
    return (column.isMono && typeof value === 'string' && addressOrder(value)) || value;
  };
  return objects.map((object) => ({object, key: keyOf(object)})).sort(({key: a}, {key: b}) => {
    if (a === '' || b === '') return Number(a === '') - Number(b === '');
    if (typeof a === 'string' || typeof b === 'string')
      return direction * compare(String(a), String(b));
    return direction * (a < b ? -1 : Number(a > b));
  }).map(({object}) => object);
}

/**
 * @param {import('./table.js').List} list
 * @param {string} filter
 * @param {number} max
 * @param {() => boolean} isObsolete
 * @returns {Promise<{objects: any[], warning: string, hints: string[]}>}
 */
async function readList({path, query, keep = () => true, fullest}, filter, max, isObsolete) {
  const parameters = {...query, filter, limit: pageSize};
  let {data: objects, next, warnings: hints} = await read(path, parameters);
  while (next && objects.length < max && !isObsolete()) {
    const answer = await readNext(next);
    [objects, next] = [objects.concat(answer.data), answer.next];
  }
  if (!next || isObsolete()) return {objects: objects.filter(keep), warning: '', hints};
  const cidr = await fullest?.() ?? [];
  const warning = `Only the first ${objects.length.toLocaleString('en')} ` +
    `${cidr.length > 0 ? `and the ${cidr.length} fullest ` : ''}are included. Narrow the filter.`;
  if (cidr.length > 0) {
    const all = [...objects, ...(await read(path, {...parameters, cidr})).data];
    objects = [...new Map(all.map((one) => [one.id, one])).values()];
  }
  return {objects: objects.filter(keep), warning, hints};
}

/**
 * @param {import('./table.js').Options} options
 * @param {string} filter
 * @param {number} max
 * @param {() => boolean} isObsolete
 * @returns {Promise<Found>}
 */
async function readMatches({list, objects: given, columns}, filter, max, isObsolete) {
  if (!list) {
    /** @type {string[]} */
    const hints = [];
    const [all = [], matches] =
      await Promise.all([given?.('', filter ? [] : hints), filter && given?.(filter, hints)]);
    return {filter, objects: matches || all, all, total: all.length, warning: '', hints};
  }
  const source = list();
  const [own, others] = await Promise.all([readList(source, filter, max, isObsolete),
    source.others && readList(source.others, filter, max, isObsolete)]);
  const objects = await source.join?.(own.objects, others?.objects ?? []) ?? own.objects;
  return {filter, objects: sorted(objects, columns[0], 1), hints: filter ? own.hints : [],
    total: filter || own.warning ? undefined : own.objects.length,
    warning: own.warning || others?.warning || ''};
}

/**
 * Returns the objects that match the filter of the table, in its sort order.
 * @param {import('./table.js').Table} table
 * @param {() => boolean} isObsolete whether the result is no longer needed
 * @returns {Promise<Found>}
 */
export async function find({options, layout, state: {filter, sort}}, isObsolete, max = objectsMax) {
  try {
    const found = await readMatches(options, filter, max, isObsolete);
    if (!sort) return found;
    const sortKey = sort.replace(/^-/, '');
    const column = layout.columnsWith([]).find(({key}) => key === sortKey) ??
      metadataColumn(sortKey.replace(/^metadata\./, ''));
    return {...found, objects: sorted(found.objects, column, sort === sortKey ? 1 : -1)};
  } catch (error) {
    if (!filter || !(error instanceof Refusal) || error.status !== 400) throw error;
    return {filter, objects: [], warning: '', refusal: error.message};
  }
}
