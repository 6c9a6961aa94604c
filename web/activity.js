// The Activity screen, which filters the list of changes, and the History tab of a network.
import {formatPrefix, parseAddress, parsePrefix} from './addresses.js';
import {read, screenOf} from './api.js';
import {fill, icon, make} from './elements.js';
import {go, place} from './place.js';
import {earlierTimeAction, pageHeader} from './widgets.js';

const {showChanges} = await screenOf('changes');

/**
 * Returns the history filter for an ID, an address, a CIDR, a term such as `site=Leeds`, or a
 * hostname. The result is null if no allocation ever had that hostname.
 * @param {string} text
 * @param {string} vrf
 */
async function filterFor(text, vrf) {
  if (!text || /^(net|alloc|res|vrf|vlan|label|token|node)-\d+$/.test(text))
    return {resource: text};
  if (parseAddress(text)) return {ip: text, vrf};
  const prefix = parsePrefix(text);
  if (prefix) return {within: formatPrefix(prefix), vrf};
  const [, kind, name] = /^(site|tenant)[= ](.+)$/i.exec(text) ?? [];
  if (kind) return {[kind.toLowerCase()]: name.replace(/^"(.*)"$/, '$1')};
  const {data} = await read('allocations', {hostname: text, all: 'true', sort: '-id', limit: 1});
  return data[0] ? {resource: data[0].id} : null;
}

/** Each input has the name of the part of the URL that it sets. */
function filterForm() {
  /** @type {(label: string, name: string, placeholder: string) => HTMLElement} */
  const field = (label, name, placeholder) => make('label', {class: 'box'}, label,
      make('input', {name, placeholder, autocomplete: 'off', spellcheck: 'false'}));
  const form = make('form', {class: 'activity-filter', onsubmit: (/** @type {Event} */ event) => {
    event.preventDefault();
    go(Object.fromEntries([...new FormData(form)].map(([name, text]) =>
      [name, String(text).trim()])));
  }}, field('About', 'cidr', 'Address, CIDR, hostname or site=NAME'), field('User', 'by', ''),
  field('Message', 'q', ''), make('button', {class: 'do'}, icon('filter'), 'Show'));
  return form;
}

/** @param {HTMLElement} element @param {import('./screens.js').Context} context */
export async function show(element, {place, isCurrent}) {
  const {vrf, cidr: about, by, q, at} = place;
  if (!element.firstChild)
    fill(element, pageHeader({title: 'Activity', others: [earlierTimeAction]}), filterForm(),
        make('div', {class: 'card activity'}));
  if (!element.querySelector('form:focus-within'))
    for (const input of element.querySelectorAll('input')) input.value = place[input.name];
  const rows = element.children[2];
  const filter = await filterFor(about, vrf);
  if (!isCurrent()) return;
  if (filter) await showChanges(rows, {...filter, actor: by, q}, {at});
  else fill(rows, make('p', {class: 'changes quiet'}, `No host is named ${about}.`));
}

/**
 * @param {Element} element
 * @param {string} resource the ID of a network, whose addresses and reservations are included
 */
export const showHistory = (element, resource) =>
  showChanges(element, {resource}, {at: place().at});
