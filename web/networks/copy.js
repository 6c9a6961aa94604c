// What the form for a new network needs to copy an existing one, which is called the model.
import {screenOf} from '../core/api.js';
import {customFields, inherits} from '../core/custom-fields.js';
import {counted, make, networkName} from '../core/elements.js';

const {warningLines} = await screenOf('forms/dialogs');

/**
 * @typedef {import('../forms/dialogs.js').Field} Field
 * @typedef {import('../forms/dialogs.js').Values} Values
 */

/**
 * Returns the values of the model that the form starts with. A field that the copy can inherit
 * stays empty, because the value of its parent comes first.
 * @param {Api.Network} model
 * @param {Field[]} fields
 * @returns {Values}
 */
export function modelValues(model, fields) {
  const keys = customFields('network').filter((field) => !inherits(field, 'network'))
      .map(({key}) => key);
  const names = ['tags', ...['role', ...keys].map((key) => `metadata.${key}`)];
  return {status: model.status === 'container' ? 'container' : 'active', ...Object.fromEntries(
      fields.filter(({name}) => names.includes(name))
          .map(({name, of}) => [name, of?.(model)]).filter(([, text]) => text))};
}

/**
 * Returns the request for a copy. Every member of its body overrides the model, so the body has
 * only those values of the model that the user has changed or cleared.
 * @template {{body: Record<string, any>}} Request
 * @param {Api.Network} model
 * @param {Values} initial from `modelValues()`
 * @param {Values} values
 * @param {(values: Values) => Request} requestOf returns the request for a network without a model
 */
export function copyRequest(model, initial, values, requestOf) {
  const changed = Object.entries(values).filter(([name, text]) => text !== initial[name]);
  const request = requestOf(Object.fromEntries(changed));
  const {body} = request;
  for (const [name] of changed.filter(([one, text]) => initial[one] && !text)) {
    if (name === 'tags') body.tags = [];
    else body.metadata = {...body.metadata, [name.slice('metadata.'.length)]: ''};
  }
  body.like = model.id;
  return request;
}

const mono = (/** @type {string} */ text) => make('span', {class: 'mono'}, text);

// The form or another line of the preview shows these metadata keys.
const shownKeys = ['site', 'tenant', 'vlan', 'vlan_name'];

/** @param {string[]} tags @param {Record<string, string>} metadata */
function valuesLine(tags, metadata = {}) {
  const text = [['tags', tags.join(', ')], ...Object.entries(metadata)]
      .filter(([key, value]) => value && !shownKeys.includes(key))
      .map(([key, value]) => `${key}: ${value}`).join('; ');
  return text && make('div', {class: 'quiet values'}, text);
}

/** @param {Api.Reservation} reservation */
function reservationLine({start, end, reason, tags, metadata}) {
  const kind = tags.includes('dhcp') ? 'DHCP pool' : 'Reserved';
  return make('div', {}, `${kind} `, mono(start), ...(start === end ? [] : [' – ', mono(end)]),
      reason && reason.toLowerCase() !== kind.toLowerCase() && ` (${reason})`,
      valuesLine(tags.filter((tag) => tag !== 'dhcp'), metadata));
}

/** Returns a row for each network of a copy. @param {Api.Network} copy */
function rowsOf(copy) {
  const {networks = [], reservations = []} = copy.contents ?? {};
  /** @type {Map<string | null | undefined, number>} */
  const depths = new Map();
  return [copy, ...networks].map((network) => {
    const {id, cidr, gateway, metadata: {vlan, vlan_name: name} = {}} = network;
    const depth = (depths.get(network.parent_id) ?? -1) + 1;
    depths.set(id, depth);
    return make('tr', {style: {'--depth': String(depth)}},
        make('td', {}, mono(cidr), make('div', {class: 'quiet'}, networkName(network))),
        make('td', {}, vlan && make('div', {}, `VLAN ${vlan}`, name && ` (${name})`),
            valuesLine(network.tags, network.metadata),
            gateway && make('div', {}, 'Gateway ', mono(gateway)),
            ...reservations.filter((one) => one.network_id === id).map(reservationLine)));
  });
}

/**
 * Returns the preview that lists everything that a dry run has created.
 * @param {{data: Api.Network | Api.Network[], warnings: string[]}} response
 */
export function copyPreview({data, warnings}) {
  const copies = [data].flat();
  const rows = copies.flatMap(rowsOf);
  const reservations = copies.flatMap(({contents}) => contents?.reservations ?? []).length;
  return make('div', {},
      make('p', {}, `This creates ${counted(rows.length, 'network')}`,
          reservations > 0 && ` and ${counted(reservations, 'reservation')}`, '.'),
      ...warningLines(warnings),
      make('div', {class: 'preview-rows copies'},
          make('table', {'aria-label': 'New networks'}, make('tbody', {}, ...rows))));
}
