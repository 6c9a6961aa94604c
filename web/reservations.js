// The Reservations tab, which lists the ranges that are excluded from automatic allocation.
import {read, write} from './api.js';
import {ask, patchOf} from './dialogs.js';
import {fill, make, tagList} from './elements.js';

/**
 * @param {Element} element
 * @param {any} network
 * @param {{changed: () => Promise<void>, reserve: () => void}} actions
 */
export async function showReservations(element, network, {changed, reserve}) {
  const path = `networks/${network.id}/reservations`;
  const {data} = await read(path);
  const remove = async (/** @type {any} */ {id, start, end, reason}) => {
    const done = await ask(`Delete the reservation of ${start}`, 'Delete', [], async (_, once) => {
      await write('DELETE', `${path}/${id}`, undefined, once);
      return true;
    }, {text: `${start === end ? start : `${start} – ${end}`}${reason && ` (${reason})`} will ` +
      'become available for automatic allocation.'});
    if (done) await changed();
  };
  const edit = async (/** @type {any} */ {id}) => {
    const version = await read(`${path}/${id}`);
    const done = await ask(`Edit the reservation of ${version.data.start}`, 'Save', [
      {name: 'reason', label: 'Reason', of: (one) => one.reason},
      {name: 'tags', label: 'Tags', of: (one) => one.tags.join(' ')}],
      async (values, once) =>
      (await write('PATCH', `${path}/${id}`, patchOf(values, version.data), once)).data,
    {version, current: () => read(`${path}/${id}`)});
    if (done) await changed();
  };
  const line = (/** @type {any} */ one) => make('tr', {},
      make('td', {class: 'mono'}, one.start === one.end ? one.start : `${one.start} – ${one.end}`),
      make('td', {}, one.reason), make('td', {}, tagList(one.tags)),
      make('td', {class: 'number'}, make('button', {class: 'plain', onclick: () => edit(one)},
          'Edit'),
          make('button', {class: 'plain', onclick: () => remove(one)}, 'Delete')));
  if (data.length === 0)
    return fill(element, make('p', {class: 'quiet'}, 'This network has no reservations. '),
        make('button', {class: 'do', onclick: reserve}, 'Reserve addresses'));
  return fill(element, make('div', {class: 'scroll'}, make('table', {}, make('thead', {}, make('tr', {},
      ...['addresses', 'reason', 'tags'].map((name) => make('th', {scope: 'col'}, name)),
      make('td'))),
  make('tbody', {}, ...data.map(line)))));
}
