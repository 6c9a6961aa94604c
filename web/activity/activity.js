// The Activity screen, which filters the list of changes, and the History tab of a network.
import {formatPrefix, parseAddress, parsePrefix} from '../core/addresses.js';
import {read, readNext, screenOf} from '../core/api.js';
import {fill, icon, make} from '../core/elements.js';
import {go, limitingVrf, linkTo, place} from '../core/place.js';
import {earlierTimeAction, exportButton, pageHeader} from '../core/widgets.js';

const [{inScope, showChanges, showFailure, showInstead, withoutRenewals},
  {allocationsOfHost, isId, nameOfId, nounOfId}] =
  await Promise.all([screenOf('activity/changes'), screenOf('core/names')]);

const namesakesMax = 6; // the maximum number of allocations that are read for one hostname
const candidatesMax = 1000;
// The history has no index of former names or of the spellings of a user, so its newest entries
// are examined.
const examinedMax = 5000;

/**
 * Returns the history filter for an ID, an address, a CIDR, or a term such as `site=Leeds`. Returns
 * null for any other text.
 * @param {string} text
 */
function filterFor(text) {
  if (/^alloc-\d+$/.test(text)) return {resource: text, host: 'true'};
  if (!text || /^(net|res|vrf|vlan|label|field|token|node)-\d+$/.test(text))
    return {resource: text};
  if (parseAddress(text)) return {ip: text, enclosing: 'true'};
  const prefix = parsePrefix(text);
  if (prefix) return {within: formatPrefix(prefix)};
  const [, kind, name] = /^(site|tenant)[= ](.+)$/i.exec(text) ?? [];
  if (kind) return {[kind.toLowerCase()]: name.replace(/^"(.*)"$/, '$1')};
  return null;
}

/**
 * Returns the time at which a day starts in the browser's time zone. `daysLater` is added to the
 * day first.
 * @param {string} day
 */
function startOf(day, daysLater = 0) {
  const time = new Date(`${day}T00:00`);
  time.setDate(time.getDate() + daysLater);
  return time.getTime();
}

/**
 * The results of findEntry(), which live updates reuse.
 * @type {Map<string, Api.HistoryItem | undefined>}
 */
const searches = new Map();

/**
 * Returns the newest entry of the history that `isWanted` accepts.
 * @param {string} key identifies the search
 * @param {import('../core/api.js').Query} query
 * @param {(entry: Api.HistoryItem) => unknown} isWanted
 */
async function findEntry(key, query, isWanted) {
  if (searches.has(key)) return searches.get(key);
  let page = await read('history', {...query, limit: candidatesMax});
  for (let count = candidatesMax; ; count += candidatesMax) {
    const entry = page.data.find(isWanted);
    if (entry || !page.next || count >= examinedMax) return searches.set(key, entry).get(key);
    page = await readNext(page.next);
  }
}

/** @typedef {{id: string, ip?: string}} Host */

/**
 * Returns the allocations with a hostname, its first label or a display name, in the VRFs in view.
 * Active and newer ones come first. If there are none, it returns the last that had the name.
 * @param {string} text
 * @returns {Promise<Host[]>}
 */
async function hostsNamed(text) {
  const vrf = limitingVrf();
  const wanted = text.toLowerCase().replace(/\.$/, '');
  const isName = (/** @type {unknown} */ name) => typeof name === 'string' &&
    `${name.toLowerCase()}.`.startsWith(`${wanted}.`);
  const word = wanted.replaceAll('"', ' ').trim();
  for (const query of [{hostname: text}, word && {filter: `"${word}"`}]) {
    /** @type {Api.Allocation[]} */
    const found = query ? (await read('allocations',
        {...query, vrf, all: 'true', sort: '-id', limit: candidatesMax})).data : [];
    const hosts = found.filter(({hostname, name}) => isName(hostname) || isName(name));
    hosts.sort((a, b) => Number(b.status === 'allocated') - Number(a.status === 'allocated'));
    if (hosts.length > 0) return hosts.slice(0, namesakesMax);
  }
  const renamed = await findEntry(`host ${text}`, {action: 'allocation_updated', vrf},
      ({changes}) =>
        changes?.some(({field, old}) => ['hostname', 'name'].includes(field) && isName(old)));
  return renamed ? [{id: renamed.resource}] : [];
}

/** Returns the name of a user in the spelling of the history. @param {string} text */
async function userNamed(text) {
  for (const actor of new Set([text, text.toLowerCase()]))
    if (!actor || (await read('history', {actor, limit: 1})).data.length > 0) return actor;
  const entry = await findEntry(`user ${text}`, {group: 'write'}, ({user}) =>
    user.toLowerCase() === text.toLowerCase());
  return entry?.user ?? text;
}

/**
 * Returns the history query for the filters in the URL. For a host's name, the query selects the
 * host of the first of `hostsNamed()`, and `earlier` lists the allocations of other hosts. The
 * query is null if there is none.
 * @param {import('../core/place.js').Place} place
 */
async function queryFor({cidr: about, by, q, from, to}) {
  const filter = filterFor(about);
  const [[newest, ...earlier], actor] =
    await Promise.all([filter ? [] : hostsNamed(about), userNamed(by)]);
  const [since, until] = [startOf(from), startOf(to, 1)].map((time) =>
    (Number.isFinite(time) ? new Date(time).toISOString() : undefined));
  const own = earlier.length > 0 ? (await allocationsOfHost(newest.id)).all : [];
  return {earlier: earlier.filter(({id}) => !own.includes(id)), query: filter || newest ?
    {...filter ?? {resource: newest.id, host: 'true'}, actor, q, since, until} : null};
}

/** @param {'csv' | 'xlsx'} format */
async function exportShown(format) {
  const [{query}, {exportChanges}] =
    await Promise.all([queryFor(place()), screenOf('activity/activity-export')]);
  if (query) await exportChanges(inScope(query), format);
}

/** Builds the filter form. Each input is named after the URL parameter that it sets. */
function filterForm() {
  /** @type {(label: string, name: string, attributes?: object) => HTMLElement} */
  const field = (label, name, attributes) => make('label', {class: 'box'}, label,
      make('input', {name, autocomplete: 'off', spellcheck: 'false', ...attributes}));
  const form = make('form', {class: 'activity-filter', onsubmit: (/** @type {Event} */ event) => {
    event.preventDefault();
    // An unchanged input can show the name of an object whose ID is in the URL.
    const edited = [...form.querySelectorAll('input')].filter(
        ({value, defaultValue}) => value !== defaultValue);
    for (const input of edited) input.value = input.defaultValue = input.value.trim();
    go(Object.fromEntries(edited.map(({name, value}) => [name, value])));
  }}, field('About', 'cidr', {placeholder: 'Address, CIDR, hostname or site=NAME'}),
  field('User', 'by'), field('Message', 'q'), field('From', 'from', {type: 'date'}),
  field('To', 'to', {type: 'date'}), make('button', {class: 'do'}, icon('filter'), 'Show'),
  exportButton(exportShown));
  return form;
}

/** @param {HTMLElement} element @param {import('../shell/screens.js').Context} context */
export async function show(element, {place, changes, isCurrent}) {
  if (!element.firstChild)
    fill(element, pageHeader({title: 'Activity', others: [earlierTimeAction]}), filterForm(),
        make('p', {class: 'activity-note quiet'}), make('div', {class: 'card activity'}));
  const [, form, note, rows] = element.children;
  const about = isId(place.cidr) ? await nameOfId(place.cidr) || nounOfId(place.cidr) : place.cidr;
  if (!isCurrent()) return;
  // A live update keeps what the user has typed.
  for (const input of form.querySelectorAll('input')) {
    const text = input.name === 'cidr' ? about : place[input.name];
    if (text !== input.defaultValue || (!changes && !form.matches(':focus-within')))
      input.value = input.defaultValue = text;
  }
  if (!changes) searches.clear();
  const {query, earlier} = await queryFor(place).catch((error) => {
    if (!isCurrent()) throw error;
    return showFailure(rows, error);
  });
  if (!isCurrent()) return;
  fill(note, ...earlier.flatMap(({id, ip}, i) => [i > 0 ? ', ' : 'Other addresses with this name: ',
    make('a', {class: 'mono', href: linkTo({cidr: id})}, ip)]));
  const isFiltered = place.cidr || place.by || place.q;
  if (!isFiltered) fill(note, 'To see lease renewals, filter by address or user.');
  if (query) await showChanges(rows, isFiltered ? query : {...query, ...withoutRenewals});
  else showInstead(rows, `No host has the name ${place.cidr}, and none had it in recent edits.`);
}

/**
 * Shows the history of a network, including its addresses and reservations.
 * @param {Element} element
 * @param {Api.Network} network whose addresses and reservations are included
 */
export function showHistory(element, {id, cidr}) {
  if (!element.firstChild)
    element.append(make('p', {class: 'history-tools small'}, make('a', {}, 'Filter and export')));
  element.querySelector('a')?.setAttribute('href', linkTo({view: 'activity', cidr}));
  return showChanges(element, {resource: id});
}
