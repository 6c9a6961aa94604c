// The audit log, newest entry first, for all objects or for a single object.
import {read, readNext} from './api.js';
import {fill, linked, localTime, make, moreRow} from './elements.js';

const pageSize = 100;

/** @param {any} entry */
const row = (entry) => make('div', {class: 'entry', role: 'row', id: entry.id},
    ...[[localTime(entry.timestamp), 'mono quiet'], [entry.user, ''],
      [entry.action.replaceAll('_', ' '), ''],
      [linked(entry.resource), 'mono'], [linked(entry.details), 'details']].map(
        ([text, name]) => make('span', {class: name, role: 'cell'}, text)));

/**
 * Those that are new come to the top, the others stay where they are.
 * @param {Element} element
 * @param {Record<string, string>} query
 */
async function showRows(element, query) {
  const text = JSON.stringify(query);
  const answer = await read('audit', {limit: pageSize, ...query});
  let rows = /** @type {HTMLElement | null} */ (element.querySelector('.list'));
  const first = rows?.querySelector('.entry')?.id;
  const known = answer.data.findIndex((/** @type {any} */ entry) => entry.id === first);
  if (rows && rows.dataset.query === text && known >= 0)
    return rows.prepend(...answer.data.slice(0, known).map(row));
  const list = make('div', {class: 'list', role: 'table', 'aria-label': 'Changes',
    'data-query': text});
  const add = (/** @type {import('./api.js').Answer} */ {data, next}) => {
    list.append(...data.map(row));
    if (!next) return;
    list.append(moreRow('More', async () => add(await readNext(next))));
  };
  add(answer);
  if (answer.data.length === 0)
    list.append(make('div', {class: 'entry quiet', role: 'row'},
        make('span', {role: 'cell'}, 'No changes found.')));
  if (rows) rows.replaceWith(list);
  else element.append(list);
  return undefined;
}

/**
 * @param {Element} element
 * @param {{cidr: string, by: string, at: string}} place `cidr`: an object such as net-1; empty: all
 * @param {(change: {cidr: string, by: string}) => void} go
 */
export async function showActivity(element, {cidr: resource, by, at}, go) {
  document.title = 'Activity · ipam';
  if (!element.querySelector('.activity')) {
    const field = (/** @type {string} */ name, /** @type {string} */ label,
        /** @type {string} */ hint) =>
      make('label', {}, make('span', {}, label),
          make('input', {name, placeholder: hint, autocomplete: 'off'}));
    const form = make('form', {class: 'filter activity', onsubmit: (/** @type {Event} */ event) => {
      event.preventDefault();
      const values = new FormData(form);
      const text = (/** @type {string} */ name) => String(values.get(name)).trim();
      go({cidr: text('resource'), by: text('actor')});
    }}, field('actor', 'User', 'any user'), field('resource', 'Object ID', 'net-1, alloc-7'),
    make('button', {class: 'do'}, 'Show'));
    fill(element, make('div', {class: 'title'}, make('h1', {}, 'Activity')), form);
  }
  const fields = element.querySelectorAll('input');
  if (!element.contains(document.activeElement))
    [fields[0].value, fields[1].value] = [by, resource];
  await showRows(element, {resource, actor: by, until: at && new Date(at).toISOString()});
}

/**
 * @param {Element} element
 * @param {string} resource
 */
export const showHistory = (element, resource) => showRows(element, {resource});
