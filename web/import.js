// The import dialogs for pasted lists and files, and the start screen.
import {write} from './api.js';
import {ask} from './dialogs.js';
import {counted, fill, make, say} from './elements.js';

const formats = ['auto', 'prefixes', 'csv', 'json', 'netbox', 'phpipam', 'hosts', 'dnsmasq', 'dhcpd',
  'kea'];
const shownMax = 20;

/**
 * @param {Element} element
 * @param {{isEmpty: boolean, makeNetwork: () => void, changed: () => Promise<void>}} options
 */
export function showStart(element, {isEmpty, makeNetwork, changed}) {
  const buttons = make('div', {class: 'buttons'},
      make('button', {class: 'do first', onclick: makeNetwork}, 'New network'),
      make('button', {class: 'do', onclick: () => importText('', changed)},
          'Paste a list'),
      fileButton(changed));
  fill(element, isEmpty ?
    make('div', {class: 'welcome'}, make('h1', {}, 'No networks yet'),
        make('p', {}, 'Create a network, paste a list of networks, or drop a file here. ' +
          'You can import CSV, JSON, prefix lists, and exports from NetBox or phpIPAM. ' +
          'You will see a preview before anything is imported.'),
          buttons) :
    make('div', {class: 'welcome hint'}, make('h1', {class: 'hint'},
        'Choose a network, or press / to search.'), buttons));
}

/** @param {() => Promise<void>} changed */
function fileButton(changed) {
  const input = make('input', {type: 'file', hidden: true, 'aria-label': 'File',
    onchange: () => input.files?.[0] && importFile(input.files[0], changed)});
  return make('span', {}, input, make('button', {class: 'do', onclick: () => input.click()},
      'Choose a file'));
}

/**
 * @param {File} file
 * @param {() => Promise<void>} changed
 */
export async function importFile(file, changed) {
  const text = await textOf(file);
  if (text === null)
    say(`${file.name} is not a UTF-8 text file. Save it as UTF-8 (use CSV for a spreadsheet), ` +
      'or import it with "ipam import --encoding".');
  else
    await importText(text, changed);
}

/** Null where it is neither UTF-8 nor UTF-16. @param {File} file */
async function textOf(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const mark = bytes[0] << 8 | bytes[1];
  const encoding = mark === 0xfffe ? 'utf-16le' : mark === 0xfeff ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, {fatal: true}).decode(bytes);
  } catch {
    return null;
  }
}

/**
 * First says what it would do, then does it.
 * @param {string} text
 * @param {() => Promise<void>} changed
 */
async function importText(text, changed) {
  const send = async (/** @type {any} */ {rows, format, on_conflict, clears},
      /** @type {boolean} */ isDry, /** @type {any} */ once) =>
    (await write('POST', `import?format=${format}` +
        `&on_conflict=${on_conflict === 'stop' ? 'fail' : on_conflict}` +
        `${clears ? '&clear_empty=true' : ''}${isDry ? '&dry_run=true' : ''}`,
    `${rows}\n`, {...once, type: 'text/plain'})).data;
  const checked = await ask('Import', 'Preview', [
    {name: 'rows', label: 'Rows', type: 'lines', required: true, value: text,
      hint: '10.0.0.0/8\n10.1.0.0/16'},
    {name: 'format', label: 'Format', options: formats, value: 'auto'},
    {name: 'on_conflict', label: 'If an imported record already exists',
      options: ['stop', 'skip', 'update'], value: 'skip'},
    {name: 'clears', label: 'When updating, blank cells clear existing values', type: 'checkbox'},
  ], async (values) => ({values, report: await send(values, true, {key: ''})}));
  if (!checked) return;
  const done = await ask('Import', 'Import', [], (_, once) => send(checked.values, false, once),
      {text: summary(checked.report)});
  if (!done) return;
  say(`Import complete: ${counted(done.created, 'record')} created, ${done.updated} updated.`);
  await changed();
}

/** @param {any} report */
function summary({created, updated, unchanged, skipped, refused, ignored, changes}) {
  const counts = /** @type {[number, string][]} */ ([[created, 'will be created'],
    [updated, 'will be updated'],
    [unchanged + skipped, `already ${unchanged + skipped === 1 ? 'exists' : 'exist'} and will ` +
      'not be changed'], [refused.length, 'cannot be imported']]);
  const texts = (/** @type {string[]} */ list) =>
    list.slice(0, shownMax).map((one) => make('li', {class: 'quiet'}, one));
  const updates = changes.filter((/** @type {any} */ change) => change.action === 'update').map(
      (/** @type {any} */ {object, fields}) => `${object}: ` + Object.entries(fields).map(
          ([name, [before, after]]) => `${name}: ${before} → ${after}`).join(', '));
  return make('ul', {}, ...counts.filter(([count]) => count > 0).map(([count, text]) =>
    make('li', {}, make('b', {}, counted(count, 'record')), ` ${text}`)), ...texts(updates),
  ...texts(refused.map((/** @type {any} */ one) => `Row ${one.position}: ${one.detail}`)),
  ...texts(ignored.map((/** @type {any} */ one) => `Ignored: ${one.kind} (${one.count})`)));
}
