// The dialogs that edit, release or delete the selected rows of a table in one write.
import {screenOf, write} from './api.js';
import {counted, hostName, make} from './elements.js';

const {ask} = await screenOf('dialogs');
const {bodyOf, invalid, labelField, tagsField, textField, vlanField} = await screenOf('fields');

const namedMax = 8;
const listedMax = 500;
const unchanged = 'Unchanged';

/** @typedef {'network' | 'allocation' | 'reservation' | 'vlan'} Type */

/** @param {Type} type @param {any[]} objects */
const countOf = (type, {length}) => (type === 'allocation' ?
  `${length.toLocaleString('en')} ${length === 1 ? 'address' : 'addresses'}` :
  counted(length, type === 'vlan' ? 'VLAN' : type));

const keyOf = (/** @type {any} */ one) => one.cidr ?? one.ip ?? one.start ?? `VLAN ${one.vid}`;

/** @param {any[]} objects */
const namesOf = (objects) => objects.slice(0, namedMax).map(keyOf).join(', ') +
  (objects.length > namedMax ? ` and ${objects.length - namedMax} more` : '');

/** Lists the objects with their names, so that a wrong selection is noticed. */
const listOf = (/** @type {any[]} */ objects) => make('ul', {class: 'affected', tabindex: 0},
    ...objects.slice(0, listedMax).map((one) => make('li', {},
        make('span', {class: 'mono'}, keyOf(one), one.end_ip && ` – ${one.end_ip}`), ' ',
        hostName(one) || one.description || one.reason || one.owner)),
    objects.length > listedMax && make('li', {}, `and ${objects.length - listedMax} more`));

/** @param {Type} type */
function fieldsOf(type) {
  const description = textField('description', 'Description');
  const labels = [labelField('site'), labelField('tenant'), labelField('role')];
  const status = (/** @type {string[]} */ ...more) =>
    textField('status', 'Status',
        {options: [unchanged, 'active', ...more, 'reserved', 'deprecated']});
  return {
    network: [description, ...labels, vlanField(), status('container'),
      textField('threshold_percent', 'Warn at utilization (%)', {type: 'number'})],
    allocation: [description, textField('owner', 'Owner'), ...labels.slice(1)],
    reservation: [textField('reason', 'Reason')],
    vlan: [description, ...labels.slice(1), status()],
  }[type].map((field) => ({...field, hint: unchanged}));
}

/**
 * @param {Type} type
 * @param {any[]} objects
 */
export const bulkEdit = (type, objects) =>
  ask(`Edit ${countOf(type, objects)}`, 'Save', [
    tagsField('add_tags', 'Add tags'), tagsField('remove_tags', 'Remove tags'), ...fieldsOf(type),
    {name: 'metadata', label: 'Metadata', type: 'lines', hint: 'key=value sets\nkey= removes'},
  ], async ({status, ...values}, once) => {
    const {add_tags, remove_tags, ...set} =
      bodyOf({...values, status: status === unchanged ? '' : status});
    for (const key of Object.keys(set.metadata ?? {})) set.metadata[key] ||= null;
    const isSet = Object.keys(set).length > 0;
    if (!isSet && !add_tags && !remove_tags) throw invalid('Fill in at least one field.');
    return (await write('POST', 'bulk', {op: `${type}.update`, ids: objects.map(({id}) => id),
      add_tags, remove_tags, ...(isSet && {set})}, once)).data;
  }, {text: `The change applies to ${namesOf(objects)}. Empty fields stay unchanged.`,
    said: () => `Saved ${countOf(type, objects)}.`});

/**
 * @param {Type} type
 * @param {any[]} objects
 */
export function bulkRemove(type, objects) {
  const verb = type === 'allocation' ? 'Release' : 'Delete';
  return ask(`${verb} ${countOf(type, objects)}`, verb, [], async (_, once) =>
    (await write('POST', 'bulk', {op: `${type}.${verb.toLowerCase()}`,
      ids: objects.map(({id}) => id)}, once)).data,
  {text: make('div', {}, listOf(objects),
      type === 'network' && 'Their reservations will be deleted too.'),
  said: () => `${verb}d ${countOf(type, objects)}.`});
}
