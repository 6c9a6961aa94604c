// The parts of a table that are loaded on first use: the column menu, column resizing, the actions
// for a selection, and the export.
import {canWrite, download, read, saveFile, screenOf, whyDisabled, withQuery} from '../core/api.js';
import {copy, counted, fill, make, say} from '../core/elements.js';
import {find, objectsMax} from './filter.js';
import {chosenKeys, metadataColumn, textOf} from './table-layout.js';

// The maximum number of rows in an export. It is limited because the export is built in the
// browser's memory.
export const exportedMax = 100_000;
const workbookBytesMax = 8 << 20; // the maximum size of the CSV text for POST /export/xlsx
const columnWidthMin = 40;

/**
 * @typedef {import('./table.js').Table} Table
 * @typedef {import('./table.js').Column} Column
 * @typedef {import('./table.js').Stored & {network?: string, kind?: string, slug?: string}} Stored
 */

const keysOf = (/** @type {Stored[]} */ objects) =>
  objects.flatMap((object) => Object.keys(object?.metadata ?? {}));

/**
 * Opens or closes the list of all columns, including the metadata keys of objects that are not in
 * the table yet.
 * @param {Table} table
 * @param {HTMLElement} button
 * @param {HTMLElement} menu
 */
export async function toggleMenu(table, button, menu) {
  if (!menu.hidden) return void menu.dispatchEvent(new Event('close'));
  const {layout, options} = table;
  /** @type {Api.FieldValues[]} */
  const fields =
    options.type ? (await read('fields', {type: options.type, limit: 1})).data.metadata : [];
  const columns = layout.columnsWith([...fields.map(({key = ''}) => key),
    ...keysOf(table.rows.map((row) => row.object)),
    ...table.columns.flatMap((column) => column.metadata ?? [])]);
  const closing = new AbortController();
  const close = () => {
    closing.abort();
    if (menu.contains(document.activeElement)) button.focus();
    menu.hidden = true;
    button.setAttribute('aria-expanded', 'false');
  };
  const check = (/** @type {string} */ label, /** @type {boolean} */ checked,
      /** @type {(isOn: boolean) => void} */ change) => {
    const box = make('input', {type: 'checkbox', checked});
    box.addEventListener('change', () => change(box.checked));
    return make('label', {}, box, label);
  };
  // A kept column is not named, because a list without it would take it for a metadata key.
  const shownKeys = () => chosenKeys(table.readState()) ??
    table.columns.filter(({isKept}) => !isKept).map(({key}) => key);
  const textOfKeys = (/** @type {string[]} */ keys) =>
    keys.map((one) => one.replaceAll(',', '%2C')).join(',');
  const setShown = (/** @type {Column} */ {key, isKept}, /** @type {boolean} */ isOn) =>
    table.setState({columns: textOfKeys([...shownKeys().filter((one) =>
      one !== key && one !== `-${key}`),
    ...(isOn === Boolean(isKept) ? [] : [isOn ? key : `-${key}`])])}, true);
  const useEverywhere = () => {
    forgetColumns(options.name);
    localStorage.setItem(`ipam-columns-${options.name}`, textOfKeys(shownKeys()));
    say('All networks now show these columns in this browser.');
    close();
  };
  const reset = () => {
    layout.widths.clear();
    localStorage.removeItem(`ipam-widths-${options.name}`);
    localStorage.removeItem(`ipam-columns-${options.name}`);
    table.setState({columns: ''}, true);
    table.arrange();
    close();
  };
  fill(menu, options.showsFree !== undefined && make('div', {class: 'switch'},
      check('Show free space', table.showsFree,
          (isOn) => table.setState({free: isOn ? 'on' : 'off'}, true))),
  make('div', {class: 'choices'}, ...columns.slice(1).map((column) => check(column.label,
      table.columns.some(({key}) => key === column.key), (isOn) => setShown(column, isOn)))),
  options.place?.().cidr &&
    make('button', {class: 'plain', onclick: useEverywhere}, 'Use in all networks'),
  make('button', {class: 'plain', onclick: reset}, 'Reset columns'));
  menu.hidden = false;
  button.setAttribute('aria-expanded', 'true');
  menu.style.setProperty('max-height',
      `${window.innerHeight - button.getBoundingClientRect().bottom - 12}px`);

  const {signal} = closing;
  const isInside = (/** @type {Event} */ {target}) =>
    target instanceof Node && (menu.contains(target) || button.contains(target));
  menu.addEventListener('close', close, {signal});
  document.addEventListener('pointerdown', (event) => isInside(event) || close(), {signal});
  button.parentElement?.addEventListener('keydown', (event) => {
    if (event.key !== 'Escape') return;
    event.stopPropagation();
    close();
  }, {signal});
  return undefined;
}

/**
 * Deletes the column choices that were saved for individual networks.
 * @param {string} name of the table
 */
function forgetColumns(name) {
  for (const key of Object.keys(localStorage))
    if (key.startsWith(`ipam-columns-${name} `)) localStorage.removeItem(key);
}

/**
 * Resizes a column while the user drags its edge.
 * @param {Table} table
 * @param {string} key
 * @param {PointerEvent} start
 */
export function resize(table, key, start) {
  const width = /** @type {Element} */ (start.target).parentElement?.offsetWidth ?? 0;
  const dragging = new AbortController();
  document.addEventListener('pointermove', ({clientX, buttons}) => {
    if (buttons === 0) return dragging.abort();
    const {widths} = table.layout;
    widths.set(key, Math.max(columnWidthMin, Math.round(width + clientX - start.clientX)));
    localStorage.setItem(`ipam-widths-${table.options.name}`,
        JSON.stringify(Object.fromEntries(widths)));
    return table.arrange();
  }, {signal: dragging.signal});
}

/** Returns the table's result, unless its rows still belong to the previous filter. */
const currentResult = (/** @type {Table} */ {found, state}) =>
  (found?.filter === state.filter ? found : null);

/** Selects all objects that match the table's filter, even if their rows are not loaded. */
export async function selectAll(/** @type {Table} */ table) {
  const {filter, objects, warning} = currentResult(table) ?? await find(table, () => false);
  table.select(filter === table.state.filter ? objects : []);
  if (warning) say(`Only the first ${counted(objects.length, 'row')} were selected.`);
}

const types =
  /** @type {const} */ ({net: 'network', alloc: 'allocation', res: 'reservation', vlan: 'vlan'});

/** The selected objects that are stored, as opposed to hosts that were only observed. */
const selectedRecords = (/** @type {Table} */ table) =>
  [...table.selected.values()].filter(({id}) => id);

/** The type of the selected objects, or null if they have different types. */
function selectedType(/** @type {Table} */ table) {
  const prefixes = new Set(selectedRecords(table).map(({id}) => id.split('-')[0]));
  return prefixes.size === 1 ? types[/** @type {keyof typeof types} */ ([...prefixes][0])] : null;
}

/** @param {string | null} type @returns {import('../core/api.js').Need} */
const needToChange = (type) =>
  (type === 'vlan' ? 'catalog' : type === 'allocation' || !type ? 'allocator' : 'editor');

/** Returns a selected allocation that the user could change only as an editor. */
const findProtected = async (/** @type {Table} */ table) => selectedType(table) === 'allocation' &&
  (await screenOf('addresses/address-forms')).findProtected(selectedRecords(table), table.bulk);

/** Gives the selection's buttons the user's role in its networks. @param {Table} table */
async function readPermission({bulk, element, selected}) {
  const idsOf = () => [...selected.values()].map(({id, network_id: network, observation}) =>
    (id?.startsWith('net-') ? id : network ?? observation?.network_id));
  const ids = element.hasAttribute('data-permission') ? [] : idsOf();
  await (await screenOf('core/cards')).setPermission(bulk, ids,
      () => ids.length === 0 || String(ids) === String(idsOf()));
}

/**
 * @param {Table} table @param {boolean} isRemoval
 * @param {boolean} isRow whether the selection only stands for the row under the cursor
 */
export async function changeSelected(table, isRemoval, isRow = false) {
  const type = selectedType(table);
  const records = selectedRecords(table);
  if (!canWrite(needToChange(type), table.element)) return;
  await readPermission(table);
  const reason = whyDisabled(needToChange(type), table.bulk);
  if (reason) return void say(reason);
  if (records.length === 0) return void say('The selected hosts are not allocated.');
  if (!type) return void say('Select objects of one type to change them together.');
  const [bulk, held] = await Promise.all([screenOf('table/bulk'), findProtected(table)]);
  if (held) return void say(`Only an editor can change ${held.ip}, which is reserved or unusable.`);
  const editOne = isRow && !isRemoval && ownForms[type];
  if (await (editOne ? editOne(records[0]) :
    (isRemoval ? bulk.bulkRemove : bulk.bulkEdit)(type, records, table.state.filter)))
    await finish(table);
}

/**
 * Opens the form of one object, which has all of its fields.
 * @type {Record<string, (object: any) => Promise<unknown>>}
 */
const ownForms = {
  network: async ({id}) =>
    (await screenOf('networks/network-forms')).editNetwork(await read(`networks/${id}`)),
  vlan: async ({id}) => (await screenOf('vlans/vlan-forms')).editVlan(id),
  reservation: async (one) => (await screenOf('addresses/address-forms'))
      .editReservation((await read(`networks/${one.network_id}`)).data, one),
  allocation: async ({id}) =>
    (await screenOf('addresses/address-forms')).editAllocation(await read(`allocations/${id}`)),
};

/** @param {Table} table */
async function moveSelected(table) {
  const place = table.options.place?.();
  const hosts = selectedRecords(table);
  const [vrf, other] = new Set(hosts.map((one) => one.vrf ?? place?.vrf));
  if (other) say('Select addresses of one VRF to move them together.');
  else if (await (await screenOf('table/bulk')).bulkMove(hosts, {vrf, cidr: place?.cidr ?? ''},
      table.state.filter))
    await finish(table);
}

/** @param {Table} table */
async function adoptSelected(table) {
  if (await table.options.adopt?.([...table.selected.values()].filter(({id}) => !id)))
    await finish(table);
}

/** Clears the selection after a change. @param {Table} table */
async function finish(table) {
  table.select([]);
  table.grid.focus();
  await table.options.changed();
}

/** @param {Table} table */
export async function showBulk(table) {
  const type = selectedType(table);
  const text = `${table.selected.size.toLocaleString('en')} selected`;
  const records = selectedRecords(table).length;
  const keys = [...table.selected.keys()];
  const shown = [text, type, records, keys[0], keys.at(-1)].join();
  if (table.bulk.dataset.shown === shown) return;
  table.bulk.dataset.shown = shown;
  drawBulk(table, text, needToChange(type));
  await readPermission(table);
  const held = await findProtected(table);
  if (held && table.bulk.dataset.shown === shown) drawBulk(table, text, 'editor');
}

/** @param {Table} table @param {string} text @param {import('../core/api.js').Need} need */
function drawBulk(table, text, need) {
  const [type, records] = [selectedType(table), selectedRecords(table).length];
  const textFor = (/** @type {string} */ verb) =>
    make('span', {}, verb, make('span', {class: 'more-words'}, ' selected'));
  const button = (/** @type {string} */ verb, /** @type {boolean} */ isRemoval) =>
    make('button', {class: 'do', 'data-writes': need,
      onclick: () => changeSelected(table, isRemoval)}, textFor(verb));
  fill(table.bulk, make('b', {role: 'status'}, text),
      records < table.selected.size && make('button', {class: 'do adopt',
        'data-writes': 'allocator', onclick: () => adoptSelected(table)}, textFor('Adopt')),
      records > 0 && button('Edit', false),
      type === 'allocation' && table.options.place && make('button', {class: 'do',
        'data-writes': need, onclick: () => moveSelected(table)}, textFor('Move')),
      records > 0 && button(type === 'allocation' ? 'Release' : 'Delete', true),
      make('button', {class: 'plain', onclick: () => table.select([])}, 'Clear'));
}

/**
 * Escapes a value for CSV. A value that looks like a formula gets a leading apostrophe, so that a
 * spreadsheet does not run it. An import removes the apostrophe.
 */
function csvField(/** @type {string} */ value) {
  const text = /^'*[=+\-@\t\r]/.test(value) ? `'${value}` : value;
  return /[",;\t\r\n]|^ | $/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Copies the visible cells of the selected rows for a spreadsheet. @param {Table} table */
export function copySelected({rows, columns, selected}) {
  const keys = new Set([...rows.map(({key}) => key), ...selected.keys()]);
  const lines = [...keys].filter((key) => selected.has(key)).map((key) =>
    columns.map((column) => csvField(
        column.copied?.(selected.get(key)) ?? textOf(column, selected.get(key)))).join('\t'));
  copy(lines.join('\n'), counted(lines.length, 'row'));
}

// The column names that an import reads as fields or ignores. An import reads any other column as a
// metadata key. src/transfer/tables/table_dialects.cpp has the same names.
const plainFields = ['hostname', 'name', 'start', 'end', 'vid', 'group', 'description', 'reason',
  'owner', 'status', 'gateway', 'strategy', 'pool', 'quarantine_seconds', 'threshold_percent',
  'comments'];
const knownNames = new Set([...plainFields, 'ipam_type', 'vrf', 'cidr', 'ip', 'tags', 'expires_at',
  'lease', 'implied', 'metadata', 'used', 'free', 'allocated_at', 'networks', 'network', 'object',
  'match', 'type', 'discovery', 'last_seen', 'observed_mac', 'observed_hostname', 'ipam_kind',
  'capacity_state', 'capacity_supply', 'capacity_used', 'capacity_size', 'full_in',
  'capacity_shown', 'capacity_unit']);
// The further names that are known in a file with labels.
const labelNames = new Set(['slug', 'use_count', 'vlans', 'ipv4_allocated', 'ipv4_available',
  'ipv4_total', 'ipv4_unassigned', 'ipv4_used_percent', 'ipv6_allocated', 'ipv6_networks',
  'running_out']);

/** Tags that contain a separator are written as a JSON array. @param {string[]} tags */
const tagsText = (tags = []) =>
  (tags.some((tag) => /[,;]|^[[\s]|\s$/.test(tag)) ? JSON.stringify(tags) : tags.join(', '));

/**
 * Returns the metadata keys that have empty values, as JSON. They cannot use normal columns,
 * because an empty cell means that the key is missing.
 */
function emptyMetadata(/** @type {Stored} */ {metadata = {}}) {
  const entries = Object.entries(metadata).filter(([, value]) => value === '');
  return entries.length > 0 ? JSON.stringify(Object.fromEntries(entries)) : '';
}

/** @param {Stored} object */
function typeOf({id, implicit, kind}) {
  if (!id) return 'observation';
  const type = kind ? 'label' : types[/** @type {keyof typeof types} */ (id.split('-')[0])];
  return implicit ? `implicit ${type}` : type;
}

/**
 * Returns the text by which an import recognizes an outdated row (export_stamp.hpp), or the
 * edited name of an implicit object.
 * @param {Stored} object
 */
function stampOf({id, vid, kind, name, implicit, revision, created_at: created,
  allocated_at: allocated, updated_at: updated}) {
  if (implicit) return `name:${name}`;
  const start = Date.parse(allocated ?? created ?? '');
  const age = Date.parse(updated ?? '') - start;
  return id && !vid && !kind ? `${id}@${revision}/${start}${age > 0 ? `+${age}` : ''}` : '';
}

/**
 * Returns a getter for each stored field that an import needs, by column name.
 * @param {Table} table
 * @returns {Record<string, (object: Stored) => unknown>}
 */
function storedFields(table) {
  const place = table.options.place?.();
  const hasLease = table.options.columns.some(({key}) => key === 'lease');
  return {
    ...Object.fromEntries(plainFields.map((key) => [key, (/** @type {Stored} */ one) =>
      (key === 'status' && one.status === 'allocated' ? '' :
        one[/** @type {keyof Stored} */ (key)] || '')])),
    ip: ({ip, end_ip: end}) => (end ? `${ip} – ${end}` : ip),
    cidr: (one) => one.cidr ?? one.network ?? place?.cidr,
    vrf: (one) => one.vrf ?? place?.vrf,
    tags: (one) => tagsText(one.tags),
    [hasLease ? 'lease' : 'expires_at']: (one) => one.expires_at,
    // Mark the VLAN as implied, so that an import does not report a conflict if the VLAN's networks
    // have already created it.
    implied: (one) => (one.vid ? 'true' : ''),
    metadata: emptyMetadata,
    slug: (one) => (one.implicit ? '' : one.slug),
    ipam_type: typeOf,
    ipam_kind: (one) => one.kind,
    object: stampOf,
  };
}

/**
 * Returns the chosen or default columns, the other fields that have a value, the metadata, and the
 * table's appended columns.
 * @param {Table} table
 * @param {Stored[]} objects
 */
function exportedColumns(table, objects) {
  const fields = storedFields(table);
  const leading = table.layout.measured.map(({column}) => column).filter((column) =>
    table.columns.some(({key}) => key === column.key) ||
      (column.isStandard && !table.state.columns));
  const visible = leading.flatMap((column) =>
    (column.key === 'name' ? [{key: 'hostname', label: '', value: () => ''}, column] : [column]));
  const all = [...visible, ...table.options.columns,
    ...Object.keys(fields).map((key) => ({key, label: '', value: () => ''})),
    ...[...new Set(keysOf(objects))].sort().map((name) => metadataColumn(name))];
  /** @type {Map<string, Column>} */
  const columns = new Map();
  const hasLabels = objects.some(({kind}) => kind);
  for (const column of /** @type {Column[]} */ (all)) {
    // The search's column `object` only repeats the address.
    if (column.isDerived || (column.key === 'object' && column.label)) continue;
    const name = column.metadata;
    const isTaken = name !== undefined &&
      (knownNames.has(name) || (hasLabels && labelNames.has(name)) || /^metadata\.|^\W/.test(name));
    const key = isTaken ? `metadata.${name}` : name ?? column.key;
    const stored = name === undefined ? fields[key] : undefined;
    // For a host that was only observed, export the displayed name, because it has no stored name.
    const value = (/** @type {Stored} */ one) =>
      (stored && (one.id || key !== 'name') ? stored(one) : column.value(one));
    const exported = {key, label: '', value, isNumber: column.isNumber};
    const isWanted = (visible.includes(column) && key !== 'hostname') ||
      objects.some((object) => textOf(exported, object));
    if (isWanted && !columns.has(key)) columns.set(key, exported);
  }
  return [...columns.values(),
    ...Object.entries(table.options.appended ?? {})
        .map(([key, value]) => ({key, label: '', value, isNumber: true}))];
}

/**
 * Downloads the rows that match the filter, in their order, as a file that can be imported again.
 * @param {Table} table
 * @param {'csv' | 'xlsx'} format
 */
export async function exportRows(table, format) {
  const found = currentResult(table);
  const isComplete = found && !found.warning;
  if (!isComplete && (table.options.total?.() ?? 0) > objectsMax) say('Preparing the export …');
  const {objects, warning, refusal} =
    isComplete ? found : await find(table, () => false, exportedMax);
  if (refusal) return void say('Nothing was exported. Correct the filter first.');
  const columns = exportedColumns(table, objects);
  await saveRows(`${table.options.name}.${format}`, columns.map(({key}) => key),
      objects.map((object) => columns.map((column) => textOf(column, object))),
      warning && 'The file is incomplete. Narrow the filter, or export everything under System.',
      columns.filter(({isNumber}) => isNumber).map(({key}) => key));
}

/**
 * Downloads rows as a CSV file or as a workbook, depending on the file's extension.
 * @param {string} name
 * @param {string[]} header
 * @param {string[][]} rows
 * @param {string} [warning]
 * @param {string[]} [numbers] the headings of the columns whose figures a workbook can sum
 */
export async function saveRows(name, header, rows, warning, numbers) {
  const isCsv = name.endsWith('.csv');
  const csv = [header, ...rows].map((line) => `${line.map(csvField).join(',')}\r\n`);
  // Excel needs the byte order mark to recognize UTF-8 in a CSV file.
  const file = new Blob(isCsv ? ['\ufeff', ...csv] : csv, {type: 'text/csv'});
  if (isCsv) saveFile(file, name);
  else if (file.size <= workbookBytesMax)
    await download('POST', withQuery('export/xlsx', {numbers}), name, file);
  else {
    say('These rows are too large for a workbook. Narrow the filter, or export a CSV file.');
    return;
  }
  say(`Exported ${counted(rows.length, 'row')}.`, warning && ` ${warning}`);
}
