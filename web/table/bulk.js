// The dialogs that edit, move, release or delete the selected rows of a table in one write. Each of
// them lists the objects by address and name, so that a wrong selection is noticed.
import {screenOf, write} from '../core/api.js';
import {attributeName, metadataValue} from '../core/custom-fields.js';
import {counted, fill, make} from '../core/elements.js';
import {listedVrf, vrfsOf} from '../core/place.js';

const [{ask, reviewedWrite, triedPreview}, {attributes, quarantinesOf}, {bulkInputs}, {bulkVlans},
  {withVlan}] = await Promise.all([screenOf('forms/dialogs'), screenOf('addresses/address-forms'),
  screenOf('forms/custom-inputs'), screenOf('table/bulk-vlans'), screenOf('forms/vlan-field')]);
const {bodyOf, halves, invalid, labelField, metadataField, more, patchOf, tagsField, tagsOf,
  textField} = await screenOf('forms/fields');
const {Previewed, listedMax} = await screenOf('table/previewed');
const {changeNotice} = await screenOf('forms/changed');

const unchanged = 'Unchanged';
const filterValuesMax = 64; // the API's limit for `where`

/**
 * @typedef {import('../forms/fields.js').Type} Type
 * @typedef {import('../core/elements.js').Child} Child
 * @typedef {import('./table.js').Stored} Item
 * @typedef {{set?: Pick<Item, 'metadata'> & {vlan?: string}, add_tags?: string[],
 *   remove_tags?: string[]}} Change
 */

/** @param {Type} type @param {{length: number}} objects */
const countOf = (type, {length}) => (type === 'allocation' ?
  `${length.toLocaleString('en')} ${length === 1 ? 'address' : 'addresses'}` :
  counted(length, type === 'vlan' ? 'VLAN' : type));

/** A block is one row with several addresses. @param {InstanceType<typeof Previewed>} shown */
const selectionText = ({type, objects}) => (objects.some((one) => one.end_ip) ?
  counted(objects.length, 'allocation') : countOf(type, objects));

/** @param {string} verb @param {InstanceType<typeof Previewed>} shown */
const titleOf = (verb, shown) => () => `${verb} ${selectionText(shown)}`;

/** Returns the address and the name of an object. @param {Item} one */
function cellsOf(one) {
  const last = one.end_ip ?? (one.end !== one.start && one.end);
  return [make('span', {class: 'mono'}, one.cidr ?? one.ip ?? one.start ?? `VLAN ${one.vid}`,
      last && ` – ${last}`, one.group && ` in ${one.group}`,
      one.vrf && one.vrf !== listedVrf() && ` in VRF ${one.vrf}`),
  one.hostname || one.name || one.description || one.reason || one.owner ||
    one.metadata?.name];
}

/**
 * Returns a table that scrolls, for the objects that a write will affect.
 * @param {string} label
 * @param {string[]} headings
 * @param {Child[][]} rows
 */
export const previewTable = (label, headings, rows) =>
  make('div', {class: 'preview-rows', tabindex: 0, role: 'region', 'aria-label': label},
      make('table', {}, make('thead', {}, make('tr', {},
          ...headings.map((name) => make('th', {scope: 'col'}, name)))),
      make('tbody', {}, ...rows.slice(0, listedMax).map(
          (cells) => make('tr', {}, ...cells.map((cell) => make('td', {}, cell)))),
      rows.length > listedMax && make('tr', {}, make('td', {colspan: headings.length},
          `and ${(rows.length - listedMax).toLocaleString('en')} more`)))));

const headingsOf = (/** @type {Type} */ type) => [{network: 'Network', allocation: 'Address',
  reservation: 'Range', vlan: 'VLAN'}[type], 'Name'];

/** @param {Type} type @param {Item[]} objects @param {import('../forms/dialogs.js').Field} vlan */
function fieldsOf(type, objects, vlan) {
  const description = textField('description', 'Description');
  const [site, tenant, role] = [labelField('site'), labelField('tenant'), labelField('role')];
  const status = (/** @type {string[]} */ ...own) => textField('status', 'Status',
      {options: [unchanged, 'active', ...own, 'reserved', 'deprecated']});
  const [first, further] = {
    network: [[site, tenant], [description, role, vlan, status('container'),
      textField('threshold_percent', 'Warning threshold (%)', {type: 'number'})]],
    allocation: [[description, tenant], [role, ...attributes]],
    reservation: [[textField('reason', 'Reason')], []],
    vlan: [[tenant, status()], [description, role]],
  }[type];
  const removed = {...tagsField('remove_tags', 'Remove tags'), hint: undefined};
  const keys = [...new Set(objects.flatMap(({metadata}) => Object.keys(metadata ?? {})))].sort();
  const custom = bulkInputs(type);
  const labels = new Map([...first, ...custom, ...further].filter(({name}) => name !== 'status')
      .map(({name, label}) => [name, label]));
  return [...halves(tagsField('add_tags', 'Add tags'), removed, ...first), ...custom,
    ...more([...further.map((field) => ({...field, isHalf: field.type !== 'lines'})),
      metadataField([...first, ...custom, ...further], type),
      {name: 'remove_keys', label: 'Remove metadata keys',
        hint: 'Separate keys with commas. Example: tenant, rack',
        suggest: async () => keys.map((key) => [key])},
      {name: 'cleared', label: 'Clear fields', type: 'checks', options: [...labels.keys()],
        optionName: (name) => `Clear ${labels.get(name)}`}])];
}

/**
 * Returns the tags of the objects that equal one of these in any letter case, as in a filter.
 * @param {string[]} typed
 * @param {Item[]} objects
 */
function spellingsOf(typed, objects) {
  const wanted = new Set(typed.map((tag) => tag.toLowerCase()));
  return [...new Set([...typed, ...objects.flatMap(
      ({tags = []}) => tags.filter((tag) => wanted.has(tag.toLowerCase())))])];
}

/** @param {import('../forms/dialogs.js').Values} given @param {Item[]} objects @returns {Change} */
function changeOf({status, remove_keys: keys, cleared, ...values}, objects) {
  const {add_tags, remove_tags: typed, ...set} =
    bodyOf({...values, status: status === unchanged ? '' : status});
  const remove_tags = typed && spellingsOf(typed, objects);
  for (const [key, value] of Object.entries(set.metadata ?? {}))
    if (!value) throw invalid(`The metadata key "${key}" has no value. Enter one, or list the ` +
      'key under "Remove metadata keys".');
  for (const key of tagsOf(keys ?? '')) set.metadata = {...set.metadata, [key]: null};
  for (const name of tagsOf(cleared ?? '')) {
    if (values[name]) throw invalid('A field cannot be both filled in and cleared.');
    const {metadata, ...empty} = patchOf({[name]: ''});
    Object.assign(set, empty, metadata && {metadata: {...set.metadata, ...metadata}});
  }
  return {add_tags, remove_tags, set: Object.keys(set).length > 0 ? set : undefined};
}

/**
 * Describes what a change does to one object.
 * @param {Type} type
 * @param {Item} one
 * @param {Change} change
 */
function effectsOn(type, one,
    {set: {metadata = {}, ...set} = {}, add_tags = [], remove_tags = []}) {
  const effect = (/** @type {string} */ name, /** @type {unknown} */ before,
      /** @type {unknown} */ after) => (String(before ?? '') === String(after ?? '') ? [] :
    `${attributeName(type, name)}: ${before ? `${before} → ` : ''}${after || '(removed)'}`);
  return [...Object.entries(set).flatMap(([name, value]) =>
    effect(name, name === 'vlan' ? one.metadata?.vlan : one[/** @type {keyof Item} */ (name)],
        value)),
  ...Object.entries(metadata).flatMap(([key, value]) =>
    effect(`metadata.${key}`, metadataValue(one, key), value)),
  ...add_tags.filter((tag) => !one.tags?.includes(tag)).map((tag) => `add tag ${tag}`),
  ...remove_tags.filter((tag) => one.tags?.includes(tag)).map((tag) => `remove tag ${tag}`)];
}

/** @param {Type} type @param {Item[]} objects @param {Change} change @param {Child} warnings */
function outlookOf(type, objects, change, warnings) {
  const effects = objects.map((one) => effectsOn(type, one, change));
  const count = effects.filter(({length}) => length > 0).length;
  return make('div', {}, make('p', {class: 'small', role: 'status'},
      `${count.toLocaleString('en')} of ${countOf(type, objects)} will change.`), warnings,
  previewTable('Changes', [...headingsOf(type), 'Change'], objects.map((one, i) =>
    [...cellsOf(one), effects[i].join('; ') || make('span', {class: 'quiet'}, 'No change')])));
}

/** @param {Type} type @param {Api.BulkReport} report */
function savedText(type, {count, changed = count}) {
  if (changed === 0) return 'Nothing was changed, because the rows already have these values.';
  return `Saved ${countOf(type, {length: changed})}.` +
    (changed < count ? ` ${countOf(type, {length: count - changed})} needed no change.` : '');
}

/**
 * @param {Type} type
 * @param {Item[]} rows
 * @param {string} filter of their table
 */
export async function bulkEdit(type, rows, filter) {
  const shown = await Previewed.of(type, rows, filter);
  if (!shown) return null;
  const vlans = bulkVlans(shown, (values) => changeOf(values, shown.objects).set);
  const fields = fieldsOf(type, shown.objects, vlans.field);
  return ask(titleOf('Edit', shown), 'Save', fields, async (values, once) => {
    const change = changeOf(values, shown.objects);
    if (!Object.values(change).some(Boolean)) throw invalid('Fill in at least one field.');
    const body = {op: `${type}.update`, ...change, set: change.set && await withVlan(change.set)};
    return (await shown.confirm(once,
        (objects) => reviewedWrite('POST', 'bulk', {...body, ...objects}, once))).data;
  }, {subtitle: 'Empty fields stay unchanged.', isReady: () => shown.objects.length > 0,
    vrf: vrfsOf(rows), said: (report) => savedText(type, report),
    preview: (values) => outlookOf(type, shown.objects, changeOf(values, shown.objects),
        make('div', {}, shown.note(), type === 'network' && vlans.warningsOf(values)))});
}

/**
 * @param {Api.Allocation[]} allocations
 * @param {{cidr: string, vrf: string}} network the network that is shown
 * @param {string} filter of their table
 */
export const bulkMove = async (allocations, network, filter) =>
  (await screenOf('addresses/move')).moveHosts(allocations, network, filter);

/**
 * Lists the reservations that would be deleted with these networks.
 * @param {Item[]} networks
 * @returns {Promise<{id: string, title: string, revision: number}[]>}
 */
async function reservationsIn(networks) {
  const found = [];
  for (let at = 0; at < networks.length; at += filterValuesMax) {
    const where = {network_id: networks.slice(at, at + filterValuesMax).map(({id}) => id)};
    const {data} =
      await write('POST', 'bulk', {op: 'reservation.update', where, dry_run: true}, {key: ''});
    found.push(...data.objects);
  }
  return found;
}

/**
 * @param {Type} type
 * @param {Item[]} rows
 * @param {string} filter of their table
 */
export async function bulkRemove(type, rows, filter) {
  const shown = await Previewed.of(type, rows, filter);
  if (!shown) return null;
  const verb = type === 'allocation' ? 'Release' : 'Delete';
  const readReservations = () => reservationsIn(type === 'network' ? shown.objects : []);
  let reservations = await readReservations();
  const periods = type === 'allocation' ? await quarantinesOf(shown.objects) : null;
  const text = make('div');
  const draw = () => fill(text, shown.note(), reservations.length > 0 &&
    make('p', {}, `${counted(reservations.length, 'reservation')} will be deleted too.`),
  previewTable('Selected rows', [...headingsOf(type), ...(periods ? ['Quarantine'] : [])],
      shown.objects.map((one) =>
        [...cellsOf(one), ...(periods ? [periods.get(one.network_id) ?? 'None'] : [])])));
  draw();
  /** Throws if a reservation is new or was edited, which its network's edit time does not show. */
  const checkReservations = async () => {
    const before = new Map(reservations.map(({id, revision}) => [id, revision]));
    reservations = await readReservations();
    const news = reservations.filter(({id, revision}) => before.get(id) !== revision);
    if (news.length === 0) return;
    draw();
    throw changeNotice(news.map(({id, title}) =>
      `The reservation ${title} was ${before.has(id) ? 'edited' : 'added'}.`));
  };
  const op = `${type}.${verb.toLowerCase()}`;
  const preview = await triedPreview(() => ['POST', 'bulk', {op, ...shown.selection}],
      ({reason}) => reason === 'NETWORK_HAS_ALLOCATIONS' &&
        'Delete that network on its own page, which lists and releases its hosts.');
  return ask(titleOf(verb, shown), verb, [], async (_, once) => {
    if (!once.isRepeat) await checkReservations();
    const redraw = () => [draw(), once.redraw()];
    return (await shown.confirm({...once, redraw},
        (objects) => reviewedWrite('POST', 'bulk', {op, ...objects}, once))).data;
  }, {text, preview, vrf: vrfsOf(rows), isDanger: true, isReady: () => shown.objects.length > 0,
    said: () => `${verb}d ${selectionText(shown)}.`});
}
