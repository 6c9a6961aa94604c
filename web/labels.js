// The list of sites, tenants, roles, VLAN groups and tags, with the forms that edit them.
import {read, readNext, screenOf, write} from './api.js';
import {fill, make} from './elements.js';

const {ask} = await screenOf('dialogs');
const {bodyOf, labelKinds, patchOf, textField, withMetadata} = await screenOf('fields');

const pageSize = 500;
/** @type {Record<string, string>} */
const kinds = {...labelKinds, tag: 'Tag'};
const nounOf = (/** @type {string} */ kind) => (kind === 'vlan_group' ? kinds[kind] : kind);
let chosen = 'site';

/** @param {string} kind */
const fieldsOf = (kind) => withMetadata([textField('name', 'Name', {required: true}),
  textField('slug', 'Slug', {hint: 'Derived from the name'}),
  textField('description', 'Description'),
  ...(['site', 'vlan_group'].includes(kind) ? [{name: 'metadata.vid_ranges', label: 'VID ranges',
    hint: 'All, or 100-199,300-399', of: (/** @type {any} */ label) =>
      label.metadata?.vid_ranges ?? ''}] : [])]);

const create = (/** @type {string} */ kind) =>
  ask(`New ${nounOf(kind)}`, 'Create', fieldsOf(kind), async (values, once) =>
    (await write('POST', 'labels', bodyOf({...values, kind}), once)).data,
  {said: ({name}) => `Created ${nounOf(kind)} ${name}.`});

/** @param {any} label */
async function edit({id, kind, name}) {
  const version = await read(`labels/${id}`);
  const fields = fieldsOf(kind);
  return ask(`Edit ${nounOf(kind)} ${name}`, 'Save', fields, async (values, once) =>
    (await write('PATCH', `labels/${id}`, patchOf(values, version.data, fields), once)).data,
  {version, current: () => read(`labels/${id}`), said: (label) => `Saved ${label.name}.`,
    text: `A new name is applied to every object that uses this ${nounOf(kind)}.`});
}

const remove = (/** @type {any} */ {id, kind, name}) =>
  ask(`Delete ${nounOf(kind)} ${name}`, 'Delete', [],
      (_, once) => write('DELETE', `labels/${id}`, undefined, once),
      {text: `No object uses this ${nounOf(kind)}.`, said: () => `Deleted ${name}.`});

/**
 * @param {Element} element
 * @param {() => Promise<void>} changed
 */
export async function showLabels(element, changed) {
  const kind = chosen;
  const button = (/** @type {string} */ text, /** @type {() => Promise<any>} */ act,
      name = 'plain') =>
    make('button', {class: name, 'data-writes': 'catalog',
      onclick: async () => await act() && changed()}, text);
  const row = (/** @type {any} */ label) => make('tr', {}, make('td', {}, label.name),
      make('td', {}, label.description),
      make('td', {class: 'mono figure'}, label.use_count?.toLocaleString('en')),
      make('td', {class: 'figure'}, !label.use_count && button('Delete', () => remove(label)),
          button('Edit', () => edit(label))));
  /** @type {any[]} */
  const labels = [];
  const body = make('tbody');
  const more = make('div');
  const add = (/** @type {import('./api.js').Answer} */ {data, next}) => {
    labels.push(...data);
    fill(body, ...labels.sort((a, b) => a.name.localeCompare(b.name)).map(row));
    fill(more, next && make('button', {class: 'do',
      onclick: async () => add(await readNext(next))}, 'More'));
  };
  add(await read('labels', {kind, limit: pageSize}));
  if (kind !== chosen) return;
  const hadFocus = element.querySelector('select:focus');
  const menu = make('select', {onchange: () => {
    chosen = menu.value;
    void showLabels(element, changed);
  }}, ...Object.entries(kinds).map(([value, text]) =>
    make('option', {value, selected: value === kind}, `${text}s`)));
  fill(element, make('div', {class: 'toolbar'}, make('label', {}, make('span', {}, 'Show'), menu),
      button(`New ${nounOf(kind)}`, () => create(kind), 'do')),
  labels.length === 0 ? make('p', {class: 'quiet'}, `There are no ${nounOf(kind)}s yet.`) :
    make('table', {'aria-label': `${kinds[kind]}s`}, make('thead', {}, make('tr', {},
        make('th', {scope: 'col'}, 'name'), make('th', {scope: 'col'}, 'description'),
        make('th', {scope: 'col', class: 'figure'}, 'objects'), make('td'))), body), more);
  if (hadFocus) menu.focus();
}
