// The Reservations tab, which lists the ranges that are excluded from automatic allocation: the
// reservations and the vacated ranges.
import {read, screenOf} from '../core/api.js';
import {fieldLabel, listedFields, shownValue} from '../core/custom-fields.js';
import {fill, make, tagList, vacatedCause} from '../core/elements.js';
import {withLinks} from '../core/widgets.js';

const vacatedMax = 250;

/** @param {{start: string, end: string}} range */
const rangeText = ({start, end}) => (start === end ? start : `${start} – ${end}`);

/** @param {string[]} headings of all columns but that of the actions @param {Node[]} rows */
const tableOf = (headings, rows) => make('div', {class: 'scroll'}, make('table', {},
    make('thead', {}, make('tr', {}, ...headings.map((name) => make('th', {scope: 'col'}, name)),
        make('th', {scope: 'col'}, make('span', {class: 'hidden'}, 'Actions')))),
    make('tbody', {}, ...rows)));

/**
 * @param {Element} element
 * @param {Api.Network} network
 * @param {{changed: () => Promise<void>, reserve: () => void}} actions
 */
export async function showReservations(element, network, {changed, reserve}) {
  const [{data}, vacated, forms] = await Promise.all([read(`networks/${network.id}/reservations`),
    read(`networks/${network.id}/vacated`, {limit: vacatedMax}),
    screenOf('addresses/address-forms')]);
  /** @type {(text: string, act: () => Promise<unknown>, name?: string) => Node} */
  const button = (text, act, name = 'plain') => make('button', {class: name,
    'data-writes': 'editor', onclick: async () => await act() && changed()}, text);
  const fields = listedFields('reservation').filter(({column}) => column);
  const line = (/** @type {Api.Reservation} */ one) => make('tr', {},
      make('td', {class: 'mono'}, rangeText(one)),
      make('td', {}, withLinks(one.reason)), make('td', {}, tagList(one.tags)),
      ...fields.map((field) => make('td', {}, shownValue(field, {...one, outer: network}))),
      make('td', {class: 'number'}, button('Allocate', () => forms.allocateFrom(network, one)),
          button('Edit', () => forms.editReservation(network, one)),
          button('Delete', () => forms.deleteReservation(network, one))));
  const vacatedLine = (/** @type {Api.VacatedRange} */ one) => make('tr', {},
      make('td', {class: 'mono'}, rangeText(one)), make('td', {}, vacatedCause(one)),
      make('td', {}, one.last_day), make('td', {class: 'number'},
          button('End now', () => forms.endVacated(network, rangeText(one)))));
  const reservations = data.length > 0 ?
    tableOf(['Addresses', 'Reason', 'Tags', ...fields.map(fieldLabel)], data.map(line)) :
    make('div', {class: 'welcome'},
        make('p', {class: 'quiet'}, 'This network has no reservations. A reservation excludes ' +
          'addresses, such as a DHCP pool, from automatic allocation.'),
        make('button', {class: 'do', 'data-writes': 'editor', onclick: reserve},
            'Reserve addresses'));
  fill(element, reservations, vacated.data.length > 0 &&
    make('section', {class: 'vacated-ranges', 'aria-label': 'Vacated addresses'},
        make('div', {class: 'line'}, make('h2', {}, 'Vacated addresses'),
            button('End all', () => forms.endVacated(network), 'do push')),
        make('p', {class: 'quiet'}, 'Devices may still use these addresses, so automatic ' +
          'allocation skips them.',
        Boolean(network.children_count) && ' The list includes subnets.',
        vacated.next && ` It shows only the first ${vacatedMax} ranges.`),
        tableOf(['Addresses', 'Cause', 'Last day'], vacated.data.map(vacatedLine))));
}
