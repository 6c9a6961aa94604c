// The history, newest change first, with old and new values and a button that undoes each write.
import {formatPrefix, parseAddress, parsePrefix} from './addresses.js';
import {Refusal, isPast, read, readNext, screenOf, reload, write} from './api.js';
import {fill, localTime, make} from './elements.js';
import {go} from './place.js';

const {ask} = await screenOf('dialogs');

const pageSize = 100;
const objectsMax = 12; // The undo dialog counts the rest.
// The sentence about a new object already gives these fields, or they are internal.
const obvious = ['cidr', 'ip', 'end_ip', 'start', 'end', 'reason', 'hostname', 'network_id',
  'vrf_id', 'status', 'strategy', 'vid', 'group', 'kind', 'slug'];

/** @param {any} value */
const textOf = (value) => (Array.isArray(value) ? value.join(', ') : String(value));

/**
 * Shows how one field changes. An empty value is null or an empty string.
 * @param {string} field
 * @param {any} before
 * @param {any} after
 */
export function difference(field, before, after) {
  const [had, has] = [before, after].map((value) => value !== null && value !== '');
  return make('span', {class: 'difference'},
      make('span', {class: 'quiet'}, `${field.replace(/^metadata\./, '').replaceAll('_', ' ')}: `),
      had && make('del', {}, textOf(before)), had && ' → ',
      has ? make('ins', {}, textOf(after)) : '(empty)');
}

/** @param {any} entry */
function differences({action, changes}) {
  const isWhole = /_(created|allocated|deleted|released|expired)$/.test(action);
  return (changes ?? []).filter((/** @type {any} */ {field}) =>
    !isWhole || !obvious.includes(field)).map(
      (/** @type {any} */ one) => difference(one.field, one.old, one.new));
}

/** @param {any} entry @returns {import('./api.js').Need} */
const needToUndo = ({resource}) => (/^alloc-/.test(resource) ? 'allocator' :
  /^(vrf|vlan|label)-/.test(resource) ? 'catalog' : 'editor');

/** Describes the change in a sentence that links to the object. @param {any} entry */
function sentence({action, name, resource, details, changes}) {
  let text = details || `${action.replaceAll('_', ' ')}: ${name || resource}`;
  if (details && action.endsWith('_updated') && changes?.length > 0)
    text = text.replace(/: [a-z_, ]+$/, '');
  const at = name && /^(net|alloc|vlan)-/.test(resource) ? text.indexOf(name) : -1;
  if (at < 0) return [text];
  return [text.slice(0, at), make('a', {href: `#/find/${resource}`}, name),
    text.slice(at + name.length)];
}

/**
 * Lists everything that the undo of a write would change, and asks for confirmation.
 * @param {any} entry
 * @param {string} verb
 */
async function undo({revision, details, timestamp, user}, verb) {
  const path = `revisions/${revision}/undo`;
  const about = make('p', {}, details,
      make('span', {class: 'quiet'}, ` (${user}, ${localTime(timestamp)})`));
  const text = (/** @type {string} */ title, /** @type {string[]} */ lines) =>
    make('div', {class: 'parts'}, about, make('div', {}, title,
        make('ul', {}, ...lines.slice(0, objectsMax).map((line) => make('li', {}, line)),
            lines.length > objectsMax &&
              make('li', {}, `and ${(lines.length - objectsMax).toLocaleString('en')} more`))));
  let objects;
  try {
    ({objects} = (await write('POST', path, {dry_run: true}, {key: ''})).data);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const {conflicts} = error.problem;
    await ask('This change cannot be undone', 'OK', [], async () => null, {text: conflicts ?
      text('Undo these later changes first, or make the change manually:', conflicts) :
      text('', [error.message])});
    return;
  }
  const done = await ask('Undo this change', verb, [],
      (_, once) => write('POST', path, undefined, once),
      {said: () => 'The change was undone.', text: text('', objects.map(
          (/** @type {any} */ {action, kind, name}) =>
            `${kind === 'vlan' ? '' : `The ${kind} `}${name} will be ${action}.`))});
  if (done) await reload();
}

/**
 * A write can have many entries. Only the first one gets a button, which undoes all of them.
 * @param {any} entry
 * @param {number} at
 * @param {any[]} entries
 */
function row(entry, at, entries) {
  const cell = (/** @type {string} */ name, /** @type {any[]} */ ...children) =>
    make('span', {class: name, role: 'cell'}, ...children);
  const verb = /_(released|deleted)$/.test(entry.action) ? 'Restore' : 'Undo';
  const isSameWrite = (/** @type {any} */ other) =>
    other?.revision === entry.revision && other.undoable;
  const canUndo = entry.undoable && !isPast() && !isSameWrite(entries[at - 1]);
  return make('div', {class: 'entry', role: 'row', 'data-revision': entry.revision},
      cell('mono quiet', localTime(entry.timestamp)), cell('quiet', entry.user),
      cell('what', make('span', {}, ...sentence(entry)), ...differences(entry)),
      cell('', canUndo && make('button', {class: 'plain',
        'data-writes': needToUndo(entry),
        onclick: () => undo(entry, verb)}, verb, isSameWrite(entries[at + 1]) && ' all')));
}

/**
 * Adds new changes at the top, and leaves the rows that are already shown in place.
 * @param {Element} element
 * @param {Record<string, string | undefined>} query
 * @param {{at?: string, limit?: number}} options `at` hides later changes, and `limit` hides More
 */
export async function showChanges(element, query, {at = '', limit = pageSize} = {}) {
  const key = JSON.stringify([query, at]);
  element.setAttribute('data-wanted', key);
  const until = at && new Date(at).toISOString();
  // Only the audit log can start at a given time, but it cannot filter by address.
  const answer = await (until && !query.ip && !query.within ?
    read('audit', {limit, resource: query.resource, actor: query.actor, until}) :
    read('history', {limit, ...query}));
  if (element.getAttribute('data-wanted') !== key) return undefined;
  const old = element.querySelector('.changes');
  const newest = Number(old?.querySelector('[data-revision]')?.getAttribute('data-revision'));
  const known = answer.data.findIndex((/** @type {any} */ entry) => entry.revision === newest);
  if (old?.getAttribute('data-query') === key && (known === 0 || (known > 0 && limit === pageSize)))
    return old.prepend(...answer.data.slice(0, known).map(row));
  const list = make('div', {class: 'changes', role: 'table', 'aria-label': 'Changes',
    'data-query': key});
  const note = (/** @type {Node | string} */ content) => list.appendChild(
      make('div', {class: 'note quiet', role: 'row'}, make('span', {role: 'cell'}, content)));
  const add = (/** @type {import('./api.js').Answer} */ {data, next}) => {
    list.append(...data.filter((/** @type {any} */ entry) =>
      !until || Date.parse(entry.timestamp) <= Date.parse(until)).map(row));
    if (!next || limit !== pageSize) return;
    const more = note(make('button', {class: 'plain', onclick: async () => {
      const page = await readNext(next);
      if (!more.isConnected) return;
      more.remove();
      add(page);
    }}, 'More'));
  };
  add(answer);
  if (!list.firstChild) note('No changes found.');
  if (old) old.replaceWith(list);
  else element.append(list);
  return undefined;
}

/**
 * Returns the history filter for an ID, an address, a CIDR or a hostname. The result is null if no
 * allocation ever had that hostname.
 * @param {string} text
 * @param {string} vrf
 */
async function filterFor(text, vrf) {
  if (!text || /^(net|alloc|res|vrf|vlan|label|token|node)-\d+$/.test(text))
    return {resource: text};
  if (parseAddress(text)) return {ip: text, vrf};
  const prefix = parsePrefix(text);
  if (prefix) return {within: formatPrefix(prefix), vrf};
  const {data} = await read('allocations', {hostname: text, all: 'true', sort: '-id', limit: 1});
  return data[0] ? {resource: data[0].id} : null;
}

/**
 * @param {HTMLElement} element
 * @param {import('./screens.js').Context} context
 */
export async function show(element, {place: {vrf, cidr: about, by, at}}) {
  if (!element.querySelector('.activity')) {
    const field = (/** @type {string} */ label, /** @type {string} */ name,
        /** @type {string} */ placeholder) => make('label', {}, make('span', {}, label),
        make('input', {name, placeholder, autocomplete: 'off', spellcheck: 'false'}));
    const form = make('form', {class: 'toolbar', onsubmit: (/** @type {Event} */ event) => {
      event.preventDefault();
      const values = new FormData(form);
      const text = (/** @type {string} */ name) => String(values.get(name)).trim();
      go({cidr: text('about'), by: text('actor')});
    }}, field('About', 'about', 'Address, CIDR, hostname or ID'),
    field('User', 'actor', 'Any user'),
    make('button', {class: 'do'}, 'Show'));
    fill(element, make('div', {class: 'screen activity'},
        make('div', {class: 'title'}, make('h1', {}, 'Activity')), form, make('div')));
  }
  const fields = element.querySelectorAll('input');
  if (!element.querySelector('form:focus-within')) [fields[0].value, fields[1].value] = [about, by];
  const rows = /** @type {Element} */ (element.querySelector('.activity > :last-child'));
  const filter = await filterFor(about, vrf);
  if (filter) await showChanges(rows, {...filter, actor: by}, {at});
  else fill(rows, make('p', {class: 'changes note quiet'}, `No host is named ${about}.`));
}

/**
 * @param {Element} element
 * @param {string} resource the ID of a network, whose addresses and reservations are included
 */
export const showHistory = (element, resource) => showChanges(element, {resource});
