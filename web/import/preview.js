// The preview of an import: its options, its dry run and the summary of the result. Each change of
// an option, a column or the selected rows repeats the dry run.
import {Refusal, screenOf, withQuery, write} from '../core/api.js';
import {counted, fill, icon, make, sentence} from '../core/elements.js';

const [{leaseNotice, offersOf, selectionRemedy}, {fieldsFor, keepingFocus, menu}, {Omissions},
  {kindsOf, listOf, outcomes, placeOf}, {joinRows}, {Sheets}] = await Promise.all([
  screenOf('import/advice'), screenOf('import/controls'), screenOf('import/omissions'),
  screenOf('import/records'), screenOf('import/sheet-rows'), screenOf('import/sheets')]);

const formats = ['auto', 'csv', 'xlsx', 'ods', 'json', 'prefixes', 'markdown', 'netbox', 'phpipam',
  'hosts', 'zone', 'dnsmasq', 'dhcpd', 'kea', 'windows-dhcp', 'aws', 'azure', 'gcp', 'pfsense',
  'mikrotik', 'openwrt', 'neighbors', 'nmap'];
// The formats in which a row's `position` is a line number.
const lineFormats = ['csv', 'prefixes', 'markdown', 'phpipam', 'hosts', 'zone', 'dnsmasq', 'dhcpd'];
const encodings = ['auto', 'windows-1250', 'windows-1251', 'windows-1252', 'ibm850', 'macintosh',
  'shift_jis', 'gb18030', 'big5', 'euc-kr'];
const macInLine = /^[^#\n]*\s(([0-9a-f]{2}[:-]){5}[0-9a-f]{2}|([0-9a-f]{4}\.){2}[0-9a-f]{4})\s/im;
const editDelayMs = 150; // Edits in quick succession share one dry run.

/**
 * @typedef {import('./records.js').Row} Row
 * @typedef {Partial<Omit<Api.ImportReport, 'rows'>> & {rows?: Row[], failure?: string}} Report
 */

/**
 * Returns the lines of a UTF-8 file, or an empty array for any other file.
 * @param {Blob} file
 */
async function linesOf(file) {
  const text = await file.text();
  return /[\ufffd\0]/.test(text) ? [] : text.split(/\r\n|\r|\n/);
}

/**
 * Returns the sentence of each filter that has rows, by the filter's name.
 * @param {Report} report
 * @param {number} warningCount the number of warnings that are shown at their rows
 */
function summaryOf({rows = [], row_counts: counts}, warningCount) {
  const sentences = new Map();
  for (const [outcome, [, text]] of Object.entries(outcomes)) {
    const some = rows.filter((row) => row.outcome === outcome && (row.position || row.object));
    if (some.length > 0) sentences.set(outcome, `${kindsOf(some)} ${text}`);
  }
  if (counts?.unused) sentences.set('unused', `${counted(counts.unused, 'row')} not used`);
  if (counts?.omitted) sentences.set('omitted', `${counted(counts.omitted, 'row')} left out`);
  if (warningCount > 0) sentences.set('warning', counted(warningCount, 'warning'));
  return sentences;
}

export class Preview {
  /** The server's limit on the size of a request body. */
  static bytesMax = 8 * 2 ** 20;

  /**
   * @param {Blob} file
   * @param {string} vrf the VRF for rows that do not specify one
   * @param {() => void} changed is called when `isReady` changes
   */
  constructor(file, vrf, changed) {
    this.changed = changed;
    /** Whether the last dry run has found something to import. */
    this.isReady = false;
    this.file = file;
    this.vrf = vrf;
    this.options = {format: 'auto', encoding: 'auto', conflict: 'skip', clears: false, subnets: ''};
    /** The user's corrections, by column heading. @type {Map<string, string>} */
    this.corrections = new Map();
    this.omissions = new Omissions();
    /** The last report that described the file. @type {Report} */
    this.known = {};
    /** The name of the pressed filter, or an empty string. */
    this.filter = '';
    this.runs = 0;
    /** The dry run in flight, which the next one waits for. @type {Promise<unknown>} */
    this.running = Promise.resolve();
    const option = (/** @type {string} */ label, /** @type {string[]} */ values,
        /** @type {'format' | 'encoding' | 'conflict'} */ name) =>
      menu(label, values, this.options[name], (value) => {
        this.options[name] = value;
        if (name !== 'conflict') this.corrections.clear();
        if (name === 'format') this.omissions.clear();
        this.clearsLabel.hidden = this.options.conflict !== 'update';
        void this.update();
      });
    this.clearsBox = make('input', {type: 'checkbox', onchange: () => {
      this.options.clears = !this.options.clears;
      void this.update();
    }});
    this.conflictMenu = option('If a record exists', ['stop', 'skip', 'update'], 'conflict');
    this.clearsLabel = make('label', {hidden: true}, this.clearsBox,
        make('span', {}, 'Blank cells clear existing values'));
    const format = option('Format', formats, 'format');
    this.formatMenu = /** @type {HTMLSelectElement} */ (format.lastChild);
    this.status = make('p', {class: 'quiet push', role: 'status'});
    this.result = make('div', {class: 'result', tabindex: -1});
    this.sheets = new Sheets(this);
    this.element = make('div', {class: 'import'}, make('div', {class: 'toolbar'},
        this.conflictMenu, this.clearsLabel,
        format, option('Encoding', encodings, 'encoding'), this.status), this.result);
  }

  /** Only an update can clear values, so this selects that mode too. */
  clearEmptiedCells() {
    const select = /** @type {HTMLSelectElement} */ (this.conflictMenu.querySelector('select'));
    this.options.conflict = select.value = 'update';
    this.options.clears = this.clearsBox.checked = true;
    this.clearsLabel.hidden = false;
  }

  /** @param {import('../core/api.js').Query} more */
  path(more = {}) {
    const {format, encoding, conflict, clears, subnets} = this.options;
    return withQuery('import', {format, vrf: this.vrf, create_subnets: subnets,
      encoding: encoding === 'auto' ? '' : encoding,
      on_conflict: conflict === 'stop' ? 'fail' : conflict,
      clear_empty: clears && conflict === 'update' ? 'true' : '',
      omit: this.omissions.values(),
      column: [...this.corrections].map(([header, field]) => `${header}=${field}`), ...more});
  }

  /**
   * Sends the file. A node of 1.6.0 knows neither `tables` nor `omit`. The request is repeated
   * without the first, but never without the second, which would import every row.
   * @param {Parameters<typeof write>[3]} once
   * @param {import('../core/api.js').Query} more
   * @returns {ReturnType<typeof write>}
   */
  async send(once, more = {}) {
    const hasOmissions = this.omissions.values().length > 0;
    try {
      return await write('POST', this.path(more), this.file, once);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const isOlder = error.reason === 'UNKNOWN_PARAMETER';
      if (hasOmissions && (isOlder || [414, 431].includes(error.status)))
        throw new Refusal(error.status, error.reason, isOlder ?
          'A node runs an older version, which cannot leave out rows. Finish the upgrade, or ' +
          'include all rows.' :
          'Too many separate rows are left out. Include them again, or delete them from the file.');
      if (isOlder && more.tables) return this.send(once, {...more, tables: ''});
      throw error;
    }
  }

  /** Returns the report of a dry run. If the import would fail, the report has a `failure`. */
  async dryRun(more = {}) {
    if (this.file.size > Preview.bytesMax)
      return {failure: 'The file is larger than 8 MiB. Split it, or use "ipam import", which ' +
        'accepts files of any size.'};
    try {
      const {data, warnings} =
        await this.send({key: ''}, {dry_run: 'true', tables: 'true', ...more});
      return {...data, warnings: [...warnings.map((detail) => ({detail})), ...data.warnings ?? []]};
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const {errors} = error.problem;
      return {...error.problem, failure: !errors ? error.message :
        `The file has ${counted(errors.length, 'error')}. Nothing can be imported.`,
      rows: errors?.map((/** @type {Row} */ one) => ({...one, outcome: 'error'}))};
    }
  }

  /**
   * Returns the report of a dry run. If a list with MAC addresses is detected as a hosts file, it
   * is tried again as CSV, because a hosts file would store the MAC addresses as aliases.
   */
  async read() {
    const report = await this.dryRun();
    if (this.options.format !== 'auto' || report.format !== 'hosts' ||
        !macInLine.test(await this.file.text()))
      return report;
    const table = await this.dryRun({format: 'csv'});
    if (table.failure || this.options.format !== 'auto') return report;
    this.options.format = this.formatMenu.value = 'csv';
    return table;
  }

  /**
   * Finds out how each skipped row differs from the existing record. This takes a second dry run
   * with on_conflict=update, because the first one does not report differences.
   */
  async compareSkipped(/** @type {Row[]} */ rows) {
    const skipped = rows.filter(({outcome}) => outcome === 'skip');
    if (skipped.length === 0) return;
    const keyOf = (/** @type {Row} */ row) => `${placeOf(row)} ${row.object}`;
    const {rows: updates = []} = await this.dryRun({on_conflict: 'update', tables: ''});
    const byKey = new Map(updates.map((/** @type {Row} */ row) => [keyOf(row), row]));
    for (const row of skipped) {
      const {outcome, fields, detail} = byKey.get(keyOf(row)) ?? {};
      Object.assign(row, {fields, detail, outcome: outcome === 'unchanged' ? outcome : 'conflict'});
    }
  }

  /** Repeats the dry run after an edit, which the dialog then guards as an unsaved change. */
  edited() {
    this.element.dispatchEvent(new Event('change'));
    void this.update();
  }

  /** The previous result stays visible meanwhile, so that the user can continue to edit. */
  async update() {
    const run = ++this.runs;
    this.isReady = false;
    this.changed();
    this.result.setAttribute('aria-busy', 'true');
    fill(this.status, 'Reading the file …');
    await Promise.allSettled(
        [this.running, run > 1 && new Promise((done) => setTimeout(done, editDelayMs))]);
    if (run !== this.runs) return;
    const report = await (this.running = this.read());
    if (run === this.runs) await (this.running = this.compareSkipped(report.rows ?? []));
    const lines =
      !report.tables && lineFormats.includes(report.format) ? await linesOf(this.file) : [];
    if (run !== this.runs) return;
    // If an edit has made the file unreadable, keep the controls with which it can be reverted.
    const isEdited = this.corrections.size > 0 || this.omissions.values().length > 0;
    if (!report.failure || !isEdited || report.tables?.length || report.columns?.length)
      this.known = report;
    this.omissions.addRows(report.tables ?? []);
    fill(this.status, report.format && `Read as ${report.format}. `,
        'Rows that name no VRF go to ', make('b', {}, `VRF ${this.vrf}`), '.');
    this.showReport(report, lines);
    this.result.removeAttribute('aria-busy');
    this.isReady = report.created + report.updated > 0;
    this.changed();
  }

  /** @param {{header?: string, field?: string}} column @param {number} index */
  columnMenu({header = '', field = ''}, index) {
    const correction = this.corrections.get(header);
    return menu(header, [...(correction ? ['auto'] : []), ...fieldsFor(header)],
        correction ?? field, (value) => {
          if (['auto', ''].includes(value)) this.corrections.delete(header);
          else this.corrections.set(header, value);
          void this.update();
        }, `column ${index}`);
  }

  /** @param {Report} report @param {string[]} lines */
  showReport(report, lines) {
    const {rows = [], failure, format, warnings = [], ignored = [], advice = []} = report;
    const {sheets, otherRecords, otherWarnings} = joinRows(this.known.tables ?? [], rows, warnings);
    const hasSheets = sheets.length > 0;
    const summary = summaryOf(report, warnings.length - otherWarnings.length);
    if (!summary.has(this.filter)) this.filter = '';
    const filters = [...summary].map(([name, text]) => make('button', {class: `do ${name}`,
      'aria-pressed': String(name === this.filter), 'data-focus': name,
      title: 'Show only these rows', onclick: () => {
        this.filter = name === this.filter ? '' : name;
        this.showReport(report, lines);
      }}, icon('filter'), text));
    const fileErrors = hasSheets && failure ? otherRecords.filter(({position}) => !position) : [];
    const kinds = ignored.filter(({kind}) => kind !== 'omitted row')
        .map(({kind, count}) => `${kind} (${count})`);
    const notes = [report.row_counts?.complete === false &&
      'Reading stopped early. Later rows appear when the errors are fixed or left out.',
    report.tables_truncated &&
      'The file is too large to show completely. Its later rows are imported too.',
    ...otherWarnings.map(({detail = '', ...one}) =>
      (one.position ? `Row ${placeOf(one)}: ${detail}` : sentence(detail))),
    kinds.length > 0 && `Not imported: ${kinds.join(', ')}`].filter(Boolean);
    keepingFocus(this.result, this.result, () => fill(this.result,
        failure && make('div', {class: 'notice bad toolbar'}, make('span', {role: 'alert'},
            fileErrors.map(({source, detail = ''}) =>
              sentence(source ? `Sheet ${source}: ${detail}` : detail)).join(' ') || failure),
        selectionRemedy(this, report)),
        !failure && rows.length === 0 && make('p', {}, 'The file contains no records.'),
        ...offersOf(this, advice), leaseNotice(this.vrf, rows, format),
        notes.length > 0 && make('ul', {class: 'notice', tabindex: 0, 'aria-label': 'Warnings'},
            ...notes.map((text) => make('li', {}, text))),
        filters.length > 0 && make('div', {class: 'toolbar'}, ...filters),
        ...(hasSheets ? [] : this.plainList(rows, lines))));
    if (!hasSheets) return this.sheets.element.remove();
    if (!this.sheets.element.parentNode) this.element.append(this.sheets.element);
    return this.sheets.show(sheets, otherRecords.filter((one) => !fileErrors.includes(one)),
        this.filter);
  }

  /**
   * Shows a file without its cells. A node of 1.6.0 reports only the columns of a table.
   * @param {Row[]} rows
   * @param {string[]} lines
   */
  plainList(rows, lines) {
    const columns = this.known.columns?.filter(({header}) => header) ?? [];
    const listed = rows.filter(({outcome}) => !this.filter || outcome === this.filter);
    return [columns.length > 0 && make('div', {class: 'toolbar', role: 'group',
      'aria-label': 'Columns'}, ...columns.map((one, at) => this.columnMenu(one, at))),
    listed.length > 0 && listOf(listed, lines)];
  }
}
