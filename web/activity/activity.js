// The Activity screen, which filters the list of changes, and the History tab of a network.
import {formatPrefix, parseAddress, parsePrefix} from '../core/addresses.js';
import {read, screenOf} from '../core/api.js';
import {fill, icon, make} from '../core/elements.js';
import {go, linkTo, place} from '../core/place.js';
import {earlierTimeAction, exportButton, pageHeader} from '../core/widgets.js';

const {showChanges, withoutRenewals} = await screenOf('activity/changes');

const namesakesMax = 6; // the maximum number of allocations that are read for one hostname

/**
 * Returns the history filter for an ID, an address, a CIDR, or a term such as `site=Leeds`. Returns
 * null for any other text.
 * @param {string} text
 * @param {string} vrf
 */
function filterFor(text, vrf) {
  if (!text || /^(net|alloc|res|vrf|vlan|label|field|token|node)-\d+$/.test(text))
    return {resource: text};
  if (parseAddress(text)) return {ip: text, vrf, enclosing: 'true'};
  const prefix = parsePrefix(text);
  if (prefix) return {within: formatPrefix(prefix), vrf};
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
 * Returns the history query for the filters in the URL. For a hostname, the query selects the
 * newest allocation with that name, if possible in this VRF, and `earlier` lists this VRF's older
 * ones. The query is null if no allocation ever had the hostname.
 * @param {import('../core/place.js').Place} place
 */
async function queryFor({vrf, cidr: about, by, q, from, to, at}) {
  const filter = filterFor(about, vrf);
  /** @type {(query: import('../core/api.js').Query) => Promise<Api.Allocation[]>} */
  const named = async (query) => (filter ? [] :
    (await read('allocations', {hostname: about, all: 'true', sort: '-id', ...query})).data);
  const here = await named({vrf, limit: namesakesMax});
  const [newest, ...earlier] = here.length > 0 ? here : await named({limit: 1});
  // `until` is exclusive. It is therefore set just after the last day, or just after the time of a
  // point-in-time view.
  const end = Math.min(startOf(to, 1) || Infinity, Date.parse(at) + 1 || Infinity);
  const [since, until] = [startOf(from), end].map((time) =>
    (Number.isFinite(time) ? new Date(time).toISOString() : undefined));
  return {earlier, query: filter || newest ?
    {...filter ?? {resource: newest.id}, actor: by, q, since, until} : null};
}

/** @param {'csv' | 'xlsx'} format */
async function exportShown(format) {
  const [{query}, {exportChanges}] =
    await Promise.all([queryFor(place()), screenOf('activity/activity-export')]);
  if (query) await exportChanges(query, format);
}

/** Builds the filter form. Each input is named after the URL parameter that it sets. */
function filterForm() {
  /** @type {(label: string, name: string, attributes?: object) => HTMLElement} */
  const field = (label, name, attributes) => make('label', {class: 'box'}, label,
      make('input', {name, autocomplete: 'off', spellcheck: 'false', ...attributes}));
  const form = make('form', {class: 'activity-filter', onsubmit: (/** @type {Event} */ event) => {
    event.preventDefault();
    go(Object.fromEntries([...new FormData(form)].map(([name, text]) =>
      [name, String(text).trim()])));
  }}, field('About', 'cidr', {placeholder: 'Address, CIDR, hostname or site=NAME'}),
  field('User', 'by'), field('Message', 'q'), field('From', 'from', {type: 'date'}),
  field('To', 'to', {type: 'date'}), make('button', {class: 'do'}, icon('filter'), 'Show'),
  exportButton(exportShown));
  return form;
}

/** @param {HTMLElement} element @param {import('../shell/screens.js').Context} context */
export async function show(element, {place, isCurrent}) {
  if (!element.firstChild)
    fill(element, pageHeader({title: 'Activity', others: [earlierTimeAction]}), filterForm(),
        make('p', {class: 'activity-note quiet'}), make('div', {class: 'card activity'}));
  if (!element.querySelector('form:focus-within'))
    for (const input of element.querySelectorAll('input')) input.value = place[input.name];
  const [, , note, rows] = element.children;
  const {query, earlier} = await queryFor(place);
  if (!isCurrent()) return;
  fill(note, ...earlier.flatMap(({id, ip}, i) => [i > 0 ? ', ' : 'Other addresses with this name: ',
    make('a', {class: 'mono', href: linkTo({cidr: id})}, ip)]));
  const isFiltered = place.cidr || place.by || place.q;
  if (!isFiltered) fill(note, 'To see lease renewals, filter by address or user.');
  if (query) await showChanges(rows, isFiltered ? query : {...query, ...withoutRenewals});
  else fill(rows, make('p', {class: 'changes quiet'}, `No host is named ${place.cidr}.`));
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
  return showChanges(element, {resource: id}, {at: place().at});
}
