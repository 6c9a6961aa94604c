// Helpers that the overview, the site page and the System screen share. They build simple tables,
// send reads that may be refused, and redraw elements without losing the focus or the selection.
import {Refusal, hasSeveralRoles, permissionIn, rankOf, read, readNext} from './api.js';
import {fill, localTime, make} from './elements.js';
import {linkTo} from './place.js';
import {timeAgo} from './widgets.js';

/** @typedef {import('./elements.js').Child} Child */

const pageSize = 1000;
const examinedMax = 32; // The server judges the further networks when it gets the write.

export const numberText = (/** @type {number | string} */ count) =>
  Number(count).toLocaleString('en');

export const quiet = (/** @type {Child[]} */ ...text) => make('span', {class: 'quiet'}, ...text);

/** The number beside the title of a card. @param {number} count */
export const countTag = (count) => make('span', {class: 'tag'}, numberText(count));

/** The link in a card's header. @param {string} text @param {Record<string, string>} to */
export const cardLink = (text, to) =>
  make('a', {class: 'push', href: linkTo({cidr: '', ...to})}, text);

/** Shows how long ago something happened, with the exact time as a tooltip. */
export const ago = (/** @type {string} */ time) =>
  make('time', {datetime: time, title: localTime(time)}, timeAgo(time));

/** Returns a term for the filter of a table. @param {string} key @param {string} value */
export const filterTerm = (key, value) =>
  `${key}=${/[\s=!<>~]/.test(value) ? `"${value}"` : value}`;

/**
 * Returns a card with a row of totals in large type. Entries without a number are left out.
 * @param {[string, number | string | null | undefined, Record<string, string>?][]} entries
 */
export const figures = (entries) => make('div', {class: 'card totals'}, ...entries.map(
    ([name, value, to]) => value !== null && value !== undefined &&
      make(to ? 'a' : 'div', {href: to && linkTo({cidr: '', ...to})},
          make('b', {}, typeof value === 'number' ? numberText(value) : value), ' ',
          make('span', {class: 'quiet small'},
              String(value) === '1' ? name.replace(/(?<=ss)es$|s$/, '') : name))));

/**
 * @param {string} name
 * @param {(string | [string, string])[]} columns headings, each with an optional class
 * @param {(Child[] | HTMLElement)[]} rows the cells of each row, or a complete row
 */
export function table(name, columns, rows) {
  const heads = columns.map((column) => [column].flat());
  return make('table', {'aria-label': name},
      make('thead', {}, make('tr', {}, ...heads.map(([text, className]) =>
        make(text ? 'th' : 'td', {scope: text && 'col' || null, class: className}, text)))),
      make('tbody', {}, ...rows.map((cells) => (Array.isArray(cells) ?
        make('tr', {}, ...cells.map((cell, i) => make('td', {class: heads[i][1]}, cell))) :
          cells))));
}

/**
 * Replaces the content of an element only if it differs, so that selected text stays selected.
 * @param {Element} element
 * @param {Child[]} children
 */
export function redraw(element, ...children) {
  const nodes = children.filter((child) => child instanceof Node);
  if (nodes.length === element.childNodes.length &&
      nodes.every((node, i) => node.isEqualNode(element.childNodes[i]))) return;
  fill(element, ...nodes);
}

/**
 * Returns the result of a read, or null if the response is 403 or 404.
 * @template Result
 * @param {Promise<Result>} reading
 */
export const unlessRefused = (reading) => reading.catch((error) => {
  if (error instanceof Refusal && [403, 404].includes(error.status)) return null;
  throw error;
});

/**
 * Reads all pages of a list.
 * @param {string} path
 * @param {import('./api.js').Query} [query]
 * @param {string[]} [warnings] receives the server's warnings
 */
export async function readAll(path, query = {}, warnings = []) {
  let answer = await read(path, {limit: pageSize, ...query});
  warnings.push(...answer.warnings);
  const items = answer.data;
  while (answer.next) {
    answer = await readNext(answer.next);
    items.push(...answer.data);
  }
  return items;
}

/**
 * Gives an element the lowest role that the user has in some networks, which its buttons follow.
 * @param {Element} element
 * @param {(string | undefined)[]} ids of the networks, which may have been deleted
 */
export async function setPermission(element, ids, isCurrent = () => true) {
  const terms = [...new Set(ids)].filter(Boolean).slice(0, examinedMax).map((id) => `id=${id}`);
  /** @type {Api.Network[]} */
  const networks = terms.length > 0 && await hasSeveralRoles() ?
    (await read('networks', {filter: terms.join(' ')})).data : [];
  const [role] = (await Promise.all(networks.map(permissionIn)))
      .sort((a, b) => rankOf(a) - rankOf(b));
  if (!isCurrent()) return;
  if (role) element.setAttribute('data-permission', role);
  else element.removeAttribute('data-permission');
}

/** Calls `act` at an interval while the tab is visible. It stops when `element` is removed. */
export function repeatWhileShown(/** @type {Element} */ element, /** @type {number} */ intervalMs,
    /** @type {() => unknown} */ act) {
  const timer = setInterval(() => {
    if (!element.isConnected) clearInterval(timer);
    else if (document.visibilityState === 'visible') act();
  }, intervalMs);
}
