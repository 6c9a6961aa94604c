// Reads and sorts the objects of a table. The filter is sent to the server as it was typed.
import {parseAddress, parsePrefix} from '../core/addresses.js';
import {Refusal, read, readNext} from '../core/api.js';
import {metadataColumn} from './table-layout.js';

// The maximum number of objects that the browser reads. POST /bulk has the same limit.
export const objectsMax = 10_000;
const pageSize = 2500; // Each page is small enough to be parsed without a noticeable pause.
// A longer list of allocations is kept, and a reload reads only those that have changed.
const keptRowsMin = 500;
const keptMs = 300_000; // The list is then read again, because observations have no history.
const changesMax = 100;
const idsPerRead = 16; // A filter can have 32 terms, and the user's filter needs some.
/** The server's name for the order of each column. @type {Record<string, string>} */
const serverOrders = {name: 'host', owner: 'owner', description: 'description',
  allocated_at: 'allocated_at', lease: 'expires_at'};

/**
 * @typedef {import('./table.js').Column} Column
 * @typedef {import('./table.js').Stored} Item
 * @typedef {{filter: string, objects: any[], all?: any[], total?: number, warning: string,
 *   refusal?: string, hints?: string[], edge?: Item}} Found
 *   `all` is the list without the filter. `warning` says why the result is incomplete, and
 *   `refusal` says why the server has not accepted the filter. `hints` are its warnings about it.
 * @typedef {{objects: any[], warning: string, hints: string[], revision: number,
 *   last?: Api.Allocation & {vrf?: string}, edge?: Item, sort?: string}} Read
 *   An incomplete list depends on its `sort`. It ends at `last` if it is in the order of addresses,
 *   and at `edge` if the server has sorted it.
 */

/** @type {{key: string, expiry: number, list: Read} | null} */
let kept = null;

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
 * @returns {Promise<Read>}
 */
async function readList({path, query, keep = () => true, fullest}, filter, max, isObsolete) {
  const parameters = {...query, filter, limit: pageSize};
  const first = await read(path, parameters);
  const known = {hints: first.warnings, revision: Number(first.header('X-Ipam-Revision'))};
  let {data: objects, next} = first;
  while (next && objects.length < max && !isObsolete()) {
    const answer = await readNext(next);
    [objects, next] = [objects.concat(answer.data), answer.next];
  }
  if (!next || isObsolete()) return {...known, objects: objects.filter(keep), warning: ''};
  const cidr = await fullest?.() ?? [];
  const warning = `Only the first ${objects.length.toLocaleString('en')} ` +
    `${cidr.length > 0 ? `and the ${cidr.length} fullest ` : ''}are included. Narrow the filter.`;
  if (cidr.length > 0) {
    const all = [...objects, ...(await read(path, {...parameters, cidr})).data];
    objects = [...new Map(all.map((one) => [one.id, one])).values()];
  }
  return {...known, objects: objects.filter(keep), warning, last: objects.at(-1)};
}

/**
 * Returns a list of allocations with the changes since its revision, or null if there are too many.
 * @param {Read} list
 * @param {import('./table.js').List} source
 * @param {string} filter
 * @returns {Promise<Read | null>}
 */
async function updated(list, {path, query}, filter) {
  /** @type {{data: {revision: number, kind: string, resource: string}[]}} */
  const {data: history} = await read('history', {limit: changesMax});
  const changes = history.filter(({revision}) => revision > list.revision);
  if (changes.length === history.length) return null;
  const ids = new Set(changes.filter(({kind}) => kind === 'allocation').map((one) => one.resource));
  const {last} = list;
  const vrfs = new Set(list.objects.map(({vrf}) => vrf));
  const isIncluded = (/** @type {{ip: string, vrf?: string}} */ {ip, vrf}) => !last ||
    (vrf === last.vrf ? (addressOrder(ip) ?? 0n) <= (addressOrder(last.ip) ?? 0n) : vrfs.has(vrf));
  const objects = list.objects.filter(({id}) => !ids.has(id));
  for (const terms = [...ids].map((id) => `id=${id}`); terms.length > 0;) {
    const both = [filter, terms.splice(0, idsPerRead).join(' ')].filter(Boolean);
    objects.push(...(await read(path, {...query, filter: both})).data.filter(isIncluded));
  }
  return {...list, objects, revision: changes[0]?.revision ?? list.revision};
}

/**
 * Lets the server choose the first hosts of a list that is too long for the browser. Returns null
 * if the server does not sort by this column.
 * @param {import('./table.js').List} list @param {string} filter @param {string} sort
 */
async function readFirst({path, query, keep = () => true}, filter, sort) {
  const key = sort.replace(/^-/, '');
  if (!/^(allocations|addresses)$/.test(path) || !Object.hasOwn(serverOrders, key)) return null;
  try {
    const {data} = await read(path,
        {...query, filter, sort: sort.replace(key, serverOrders[key]), limit: pageSize});
    return {objects: data.filter(keep), last: undefined, edge: data.at(-1),
      warning: `Only the first ${pageSize.toLocaleString('en')} in this order are included. ` +
        'Narrow the filter.'};
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 400) throw error;
    return null;
  }
}

/**
 * Like readList(), but updates the kept list if it can.
 * @param {import('./table.js').List} source
 * @param {{filter: string, sort: string}} state
 * @param {number} max
 * @param {() => boolean} isObsolete
 * @returns {Promise<Read>}
 */
async function readOrUpdate(source, {filter, sort}, max, isObsolete) {
  const key = JSON.stringify([source.path, source.query, source.version, filter, max]);
  const before = kept;
  if (before?.key === key && Date.now() < before.expiry && (before.list.sort ?? sort) === sort) {
    const list = await updated(before.list, source, filter).catch((error) => {
      if (!(error instanceof Refusal)) throw error; // Otherwise, the complete list is read.
    });
    if (list) return Object.assign(before, {list}).list;
  }
  const list = await readList(source, filter, max, isObsolete);
  if (list.last && max === objectsMax)
    Object.assign(list, {sort}, await readFirst(source, filter, sort));
  // Further IDs would widen a filter that has one.
  const isKept = source.version && list.objects.length > keptRowsMin && !/\bid\b/i.test(filter);
  if (!isObsolete() && max === objectsMax)
    kept = isKept ? {key, expiry: Date.now() + keptMs, list} : null;
  return list;
}

/**
 * @param {import('./table.js').Options} options
 * @param {{filter: string, sort: string}} state
 * @param {number} max
 * @param {() => boolean} isObsolete
 * @returns {Promise<Found>}
 */
async function readMatches({list, objects: given, columns}, {filter, sort}, max, isObsolete) {
  if (!list) {
    /** @type {string[]} */
    const hints = [];
    const [all = [], matches] =
      await Promise.all([given?.('', filter ? [] : hints), filter && given?.(filter, hints)]);
    return {filter, objects: matches || all, all, total: all.length, warning: '', hints};
  }
  const source = list();
  const [own, others] = await Promise.all([readOrUpdate(source, {filter, sort}, max, isObsolete),
    source.others && readList(source.others, filter, max, isObsolete)]);
  const objects = await source.join?.(own.objects, others?.objects ?? []) ?? own.objects;
  const notes = filter && !own.warning && await source.explain?.(filter, own.objects.length) || [];
  return {filter, objects: sorted(objects, columns[0], 1), edge: own.edge,
    hints: filter ? [...own.hints, ...notes] : [],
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
    const found = await readMatches(options, {filter, sort}, max, isObsolete);
    if (!sort) return found;
    const sortKey = sort.replace(/^-/, '');
    const column = layout.columnsWith([]).find(({key}) => key === sortKey) ??
      metadataColumn(sortKey.replace(/^metadata\./, ''));
    // Rows that belong after the server's last one would hide a gap.
    const end = found.edge && {...found.edge};
    const all = sorted([...found.objects, ...end ? [end] : []], column, sort === sortKey ? 1 : -1);
    return {...found, objects: end ? all.slice(0, all.indexOf(end)) : all};
  } catch (error) {
    if (!filter || !(error instanceof Refusal) || error.status !== 400) throw error;
    return {filter, objects: [], warning: '', refusal: error.message};
  }
}
