// The dialogs that import pasted lists and files. The server parses the data. Before anything is
// imported, the user sees the result of a dry run and can correct it.
import {screenOf} from '../core/api.js';
import {counted, make, sentence} from '../core/elements.js';
import {hasSeveralVrfs} from '../core/place.js';

const {ask, refreshForms} = await screenOf('forms/dialogs');
const {unlessKept} = await screenOf('forms/unsaved');
const {earlierHostLink} = await screenOf('import/advice');
const {Preview} = await screenOf('import/preview');
const {placeOf} = await screenOf('import/records');
const {maskSecrets} = await screenOf('import/secrets');
const {newRecordsOf} = await screenOf('import/summary');

/** @typedef {() => Promise<void>} Changed */

const namedWarningsMax = 3; // This limits only those that the preview has shown.

/**
 * Returns the warnings of an import. Doubled hosts come first, and then what the preview lacked.
 * @param {Api.ImportReport} report
 * @param {InstanceType<typeof Preview>} preview
 */
function warningsOf({warnings = []}, {report: shown, columns}) {
  maskSecrets({tables: shown.tables, columns: shown.columns, warnings}, columns.chosenField);
  const known = new Set(shown.warnings?.map(({detail}) => detail));
  // The preview has settled the warnings about columns.
  const old = warnings.filter(({detail, column}) => known.has(detail) && !column);
  const restCount = old.length - namedWarningsMax;
  const named = [...warnings.filter(({detail}) => !known.has(detail)),
    ...old.slice(0, namedWarningsMax)];
  return [...named.filter((one) => one.earlier_host), ...named.filter((one) => !one.earlier_host)]
      .map((one) => [placeOf(one), sentence(one.detail ?? '')].filter(Boolean).join(': '))
      .concat(restCount > 0 ? [`The preview listed ${counted(restCount, 'more warning')}.`] : []);
}

/** Links to the first hosts that the import has doubled. @param {Api.ImportReport} report */
const linksOf = ({warnings = []}) => warnings.slice(0, namedWarningsMax).flatMap(
    ({earlier_host: host}) => (host ? [earlierHostLink(host)] : []));

/**
 * Returns the message that follows an import.
 * @param {Api.ImportReport} report
 * @param {InstanceType<typeof Preview>} preview
 */
function resultOf(report, preview) {
  const {created, updated, skipped, refused} = report;
  const totals = `Import complete: ${counted(created, 'record')} created, ` +
    `${updated.toLocaleString('en')} updated` +
    `${skipped > 0 ? `, ${skipped.toLocaleString('en')} skipped` : ''}` +
    `${refused.length > 0 ? `, ${counted(refused.length, 'row')} not imported` : ''}.`;
  const secrets = (report.columns ?? []).filter(({secret, field}) => secret && field === 'ignore')
      .map(({header}) => `The secret column "${header}" was left out.`);
  // Another write can still come between the last dry run and the import.
  const differs = created !== preview.report.created || updated !== preview.report.updated;
  return [totals, ...(differs ? ['The result differs from the preview, so check it.'] : []),
    ...newRecordsOf(report).flat(), ...secrets, ...warningsOf(report, preview),
    ...(hasSeveralVrfs() ? [`Rows that name no VRF went to VRF ${preview.vrf}.`] : [])].join(' ');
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
  let hasChoices = false;
  preview.element.addEventListener('change', () => (hasChoices = true));
  let isBack = false;
  const asked = ask(title, 'Import', [], async (_, once) => {
    if (!once.isRepeat) await preview.confirm();
    return (await preview.send(once)).data;
  }, {vrf: '', isWide: true, text: preview.element, back: () => (isBack = true),
    isBackLossy: () => hasChoices, isReady: () => preview.isReady,
    holdsInput: () => hasInput || hasChoices, said: (report) => resultOf(report, preview),
    links: linksOf});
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
  async () => rows.value, {vrf, isWide: true, writes: true, text: make('p', {class: 'toolbar'},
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
