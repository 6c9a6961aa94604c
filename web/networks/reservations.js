// The Reservations tab, which lists the ranges that are excluded from automatic allocation.
import {read, screenOf} from '../core/api.js';
import {fieldLabel, listedFields, shownValue} from '../core/custom-fields.js';
import {fill, make, tagList} from '../core/elements.js';
import {withLinks} from '../core/widgets.js';

/**
 * @param {Element} element
 * @param {Api.Network} network
 * @param {{changed: () => Promise<void>, reserve: () => void}} actions
 */
export async function showReservations(element, network, {changed, reserve}) {
  const [{data}, forms] =
    await Promise.all([read(`networks/${network.id}/reservations`),
      screenOf('addresses/address-forms')]);
  const button = (/** @type {string} */ text, /** @type {() => Promise<unknown>} */ act) =>
    make('button', {class: 'plain', 'data-writes': 'editor',
      onclick: async () => await act() && changed()}, text);
  const fields = listedFields('reservation').filter(({column}) => column);
  const line = (/** @type {Api.Reservation} */ one) => make('tr', {},
      make('td', {class: 'mono'}, one.start, one.start !== one.end && ` – ${one.end}`),
      make('td', {}, withLinks(one.reason)), make('td', {}, tagList(one.tags)),
      ...fields.map((field) => make('td', {}, shownValue(field, {...one, outer: network}))),
      make('td', {class: 'number'}, button('Allocate', () => forms.allocateFrom(network, one)),
          button('Edit', () => forms.editReservation(network, one)),
          button('Delete', () => forms.deleteReservation(network, one))));
  if (data.length === 0)
    return fill(element, make('div', {class: 'welcome'},
        make('p', {class: 'quiet'}, 'This network has no reservations. A reservation excludes ' +
          'addresses, such as a DHCP pool, from automatic allocation.'),
        make('button', {class: 'do', 'data-writes': 'editor', onclick: reserve},
            'Reserve addresses')));
  const names = ['Addresses', 'Reason', 'Tags', ...fields.map(fieldLabel)]
      .map((name) => make('th', {scope: 'col'}, name));
  return fill(element, make('div', {class: 'scroll'}, make('table', {},
      make('thead', {}, make('tr', {}, ...names, make('th', {scope: 'col'},
          make('span', {class: 'hidden'}, 'Actions')))),
        make('tbody', {}, ...data.map(line)))));
}
