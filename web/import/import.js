// The dialogs that import pasted lists and files. The server parses the data. Before anything is
// imported, the user sees the result of a dry run and can correct it.
import {screenOf} from '../core/api.js';
import {counted, make} from '../core/elements.js';

const {ask, refreshForms} = await screenOf('forms/dialogs');
const {unlessKept} = await screenOf('forms/unsaved');
const {Preview} = await screenOf('import/preview');
const {newRecordsOf} = await screenOf('import/summary');

/** @typedef {() => Promise<void>} Changed */

/** Returns the message that follows an import. @param {Api.ImportReport} report */
function resultOf(report) {
  const {created, updated, skipped, refused} = report;
  const totals = `Import complete: ${counted(created, 'record')} created, ` +
    `${updated.toLocaleString('en')} updated` +
    `${skipped > 0 ? `, ${skipped.toLocaleString('en')} skipped` : ''}` +
    `${refused.length > 0 ? `, ${counted(refused.length, 'row')} not imported` : ''}.`;
  const secrets = (report.columns ?? []).filter(({secret, field}) => secret && field === 'ignore')
      .map(({header}) => `The secret column "${header}" was left out.`);
  return [totals, ...newRecordsOf(report).flat(), ...secrets].join(' ');
}

/**
 * Shows the preview and imports the file. Returns true if the user wants to go back.
 * @param {string} title
 * @param {Blob} file
 * @param {string} vrf the VRF for rows that do not specify one
 * @param {Changed} changed
 * @param {boolean} hasInput whether the user has entered the rows
 */
async function confirm(title, file, vrf, changed, hasInput = false) {
  const preview = new Preview(file, vrf, refreshForms);
  preview.element.addEventListener('change', () => (hasInput = true));
  let isBack = false;
  const asked = ask(title, 'Import', [], async (_, once) => (await preview.send(once)).data, {
    isWide: true, text: preview.element, back: () => (isBack = true),
    isReady: () => preview.isReady, holdsInput: () => hasInput, said: resultOf});
  void preview.update();
  if (await asked) await changed();
  return isBack;
}

/**
 * @param {string} vrf
 * @param {Changed} changed
 */
export async function importText(vrf, changed, text = '') {
  const choose = make('button', {class: 'do', onclick: () => {
    const dialog = choose.closest('dialog');
    void unlessKept(dialog, () => {
      dialog?.close();
      chooseFile(vrf, changed);
    });
  }}, 'Choose a file');
  const asked = ask('Import', 'Preview', [{name: 'rows', label: 'Rows', type: 'lines', rows: 12,
    required: true, value: text, isMono: true,
    hint: 'Example: the line Subnet,Site,VLAN followed by lines such as 10.1.0.0/24,London,10'}],
  // Use the input's raw value, because leading tabs are empty cells and must not be trimmed.
  async () => rows.value, {isWide: true, writes: true, text: make('p', {class: 'toolbar'},
      make('span', {}, 'Paste networks or hosts from a spreadsheet, a CSV file or a list.'),
      choose), holdsInput: () => text !== ''});
  const rows =
    /** @type {HTMLTextAreaElement} */ (choose.closest('dialog')?.querySelector('textarea'));
  const typed = await asked;
  if (typed && await confirm('Import preview', new Blob([`${typed}\n`]), vrf, changed, true))
    await importText(vrf, changed, typed);
}

/**
 * @param {string} vrf
 * @param {Changed} changed
 */
export function chooseFile(vrf, changed) {
  const input = make('input', {type: 'file',
    onchange: () => input.files?.[0] && importFile(input.files[0], vrf, changed)});
  input.click();
}

/**
 * @param {File} file
 * @param {string} vrf
 * @param {Changed} changed
 */
export async function importFile(file, vrf, changed) {
  // Copy the file's bytes, so that the import matches the preview even if the file changes on disk.
  const bytes = file.size > Preview.bytesMax ? file : new Blob([await file.arrayBuffer()]);
  if (await confirm(`Import preview of ${file.name}`, bytes, vrf, changed))
    await importText(vrf, changed);
}
