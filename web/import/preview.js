// The preview of an import: its options, its dry run and the summary of the result. Each change of
// an option, a column or the selected rows repeats the dry run.
import {Refusal, screenOf, withQuery, write} from '../core/api.js';
import {counted, fill, icon, make, sentence} from '../core/elements.js';

const [{columnQuestion, leaseNotice, markWaitingRows, offersOf, selectionRemedy},
  {Columns}, {keepingFocus, menu}, {Omissions}, {listOf, placeOf},
  {maskSecrets}, {joinRows}, {Sheets},
  {filtersOf, limitsLine, newRecordsLine, warningList}, {groupList}] =
  await Promise.all([screenOf('import/advice'), screenOf('import/columns'),
    screenOf('import/controls'), screenOf('import/omissions'), screenOf('import/records'),
    screenOf('import/secrets'), screenOf('import/sheet-rows'), screenOf('import/sheets'),
    screenOf('import/summary'), screenOf('import/unused-groups')]);

const formats = ['auto', 'csv', 'xlsx', 'ods', 'json', 'prefixes', 'markdown', 'netbox', 'phpipam',
  'hosts', 'zone', 'dnsmasq', 'dhcpd', 'kea', 'windows-dhcp', 'aws', 'azure', 'gcp', 'pfsense',
  'mikrotik', 'openwrt', 'neighbors', 'nmap'];
// The formats in which a row's `position` is a line number.
const lineFormats = ['csv', 'prefixes', 'markdown', 'phpipam', 'hosts', 'zone', 'dnsmasq', 'dhcpd'];
const encodings = ['UTF-8', 'windows-1250', 'windows-1251', 'windows-1252', 'ibm850', 'macintosh',
  'shift_jis', 'gb18030', 'big5', 'euc-kr', 'utf-16le', 'utf-16be'];
const macInLine = /^[^#\n]*\s(([0-9a-f]{2}[:-]){5}[0-9a-f]{2}|([0-9a-f]{4}\.){2}[0-9a-f]{4})\s/im;
const retryMs = 3000;
const editDelayMs = 150; // Edits in quick succession share one dry run.

/**
 * @typedef {import('./records.js').Row} Row
 * @typedef {Partial<Omit<Api.ImportReport, 'rows'>> & {rows?: Row[], failure?: string,
 *   isOutage?: boolean, questions?: import('./sheet-rows.js').Warning[]}} Report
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
 * Returns the tables of a report. A file that is not a table has at most columns.
 * @param {Report} report
 * @returns {import('./sheet-rows.js').Table[]}
 */
const tablesOf = ({tables, columns = []}) =>
  tables?.length ? tables : [{position: 0, recognized: true, columns, rows: []}];

/** Gives the outcome "repeated" to each skipped row whose record an earlier row has. */
function markRepeatedRows(/** @type {Row[]} */ rows) {
  for (const row of rows.filter(({outcome, repeated}) => outcome === 'skip' && repeated))
    Object.assign(row, {outcome: 'repeated', fields: {}});
}

/** Returns a report for comparison. Times are omitted, because a lease can count from now. */
const effectOf = (/** @type {Report} */ report) =>
  JSON.stringify(report).replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, '');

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
    this.options =
      {format: 'auto', encoding: 'UTF-8', conflict: 'skip', clears: false, subnets: '',
        moves: false};
    this.columns = new Columns(() => void this.update());
    this.omissions = new Omissions();
    /** The last report that described the file. @type {Report} */
    this.known = {};
    /** The format that the server has detected. @type {string | undefined} */
    this.detected = undefined;
    /** What the last dry run would do. */
    this.effect = '';
    /** The last report. @type {Report} */
    this.report = {};
    /** The lines of the file, if the report lacks its cells. @type {string[]} */
    this.lines = [];
    /** The name of the pressed filter, or an empty string. */
    this.filter = '';
    this.runs = 0;
    /** The dry run in flight, which the next one waits for. @type {Promise<unknown>} */
    this.running = Promise.resolve();
    const option = (/** @type {string} */ label, /** @type {string[]} */ values,
        /** @type {'format' | 'encoding' | 'conflict'} */ name) =>
      menu(label, values, this.options[name], (value) => {
        this.options[name] = value;
        if (name !== 'conflict') this.columns = this.columns.reread();
        // The positions of rows differ between formats.
        if (name === 'format' && (value === 'auto' ? this.detected : value) !== this.known.format)
          this.omissions.clear();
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
    const encoding = option('Encoding', encodings, 'encoding');
    this.encodingMenu = /** @type {HTMLSelectElement} */ (encoding.lastChild);
    this.status = make('p', {class: 'quiet push', role: 'status'});
    this.result = make('div', {class: 'result', tabindex: -1});
    this.sheets = new Sheets(this);
    this.element = make('div', {class: 'import'}, make('div', {class: 'toolbar'},
        this.conflictMenu, this.clearsLabel, format, encoding, this.status), this.result);
  }

  chooseUpdate() {
    const select = /** @type {HTMLSelectElement} */ (this.conflictMenu.querySelector('select'));
    this.options.conflict = select.value = 'update';
    this.clearsLabel.hidden = false;
  }

  /** Only an update can clear values, so this selects that mode too. */
  clearEmptiedCells() {
    this.chooseUpdate();
    this.options.clears = this.clearsBox.checked = true;
  }

  /** @param {import('../core/api.js').Query} more */
  path(more = {}) {
    const {format, encoding, conflict, clears, subnets, moves} = this.options;
    return withQuery('import', {format, vrf: this.vrf, create_subnets: subnets,
      encoding: encoding === 'UTF-8' ? '' : encoding,
      on_conflict: conflict === 'stop' ? 'fail' : conflict,
      clear_empty: clears && conflict === 'update' ? 'true' : '',
      move_hosts: moves ? 'true' : '', omit: this.omissions.values(),
      column: this.columns.values(), ...more});
  }

  /**
   * Sends the file.
   * @param {Parameters<typeof write>[3]} once
   * @param {import('../core/api.js').Query} more
   */
  async send(once, more = {}) {
    const hasOmissions = this.omissions.values().length > 0;
    try {
      return await write('POST', this.path(more), this.file, once);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (hasOmissions && [414, 431].includes(error.status))
        throw new Refusal(error.status, error.reason,
            'Too many separate rows are left out. Include them again, or delete them from the ' +
            'file.');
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
      const {isOutage, problem: {errors}} = error;
      if (errors?.[0].reason === 'COLUMN_UNMAPPED')
        return {...error.problem, failure: error.message, questions: errors};
      return {...error.problem, isOutage, failure: !errors ? error.message :
        `The file has ${counted(errors.length, 'error')}. Nothing can be imported.`,
      rows: errors?.map((/** @type {Row} */ one) =>
        ({reason: error.reason, ...one, outcome: 'error'}))};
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
      const {outcome, fields, detail, masked_detail: masked} = byKey.get(keyOf(row)) ?? {};
      Object.assign(row, {fields, detail: masked ?? detail,
        outcome: outcome === 'unchanged' ? outcome : 'conflict'});
    }
  }

  /**
   * Returns the report as it is shown. The dry run is repeated while its columns need mappings,
   * which ends because each round maps at least one more heading.
   * @param {() => boolean} isCurrent returns false when a later edit has replaced this run
   */
  async describe(isCurrent) {
    let report;
    do {
      report = await this.read();
      if (!isCurrent()) return report;
    } while (this.columns.adjust(tablesOf(report)));
    markRepeatedRows(report.rows ?? []);
    markWaitingRows(report);
    await this.compareSkipped(report.rows ?? []);
    maskSecrets(report, this.columns.chosenField);
    return report;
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
    const report = await (this.running = this.describe(() => run === this.runs));
    const lines =
      !report.tables && lineFormats.includes(report.format) ? await linesOf(this.file) : [];
    if (run !== this.runs) return;
    this.show(report, lines);
    if (report.isOutage)
      setTimeout(() => run === this.runs && this.element.isConnected && this.update(), retryMs);
  }

  /** Repeats the dry run before the import. If the result differs, it is shown and this throws. */
  async confirm() {
    const report = await this.describe(() => true);
    if (report.isOutage) throw new Refusal(0, '', `Nothing was imported. ${report.failure}`);
    if (effectOf(report) === this.effect) return;
    this.show(report, this.lines);
    throw new Refusal(409, '', 'Nothing was imported, because the address plan has changed since ' +
      'the preview. Check the new preview and try again.');
  }

  /** @param {Report} report @param {string[]} lines */
  show(report, lines) {
    this.effect = effectOf(report);
    if (this.options.format === 'auto') this.detected = report.format;
    // If an edit has made the file unreadable, keep the controls with which it can be reverted.
    const isEdited = this.columns.hasChoices() || this.omissions.values().length > 0;
    if (!report.failure || !isEdited || report.tables?.length || report.columns?.length)
      this.known = report;
    this.columns.settle(tablesOf(this.known));
    this.omissions.addRows(report.tables ?? []);
    fill(this.status, report.format && `Read as ${report.format}. `,
        'Rows that name no VRF go to ', make('b', {}, `VRF ${this.vrf}`), '.');
    Object.assign(this, {report, lines, isReady: Boolean(report.created || report.updated)});
    this.showReport();
    this.result.removeAttribute('aria-busy');
    this.changed();
  }

  /** @param {string} name */
  setFilter(name) {
    this.filter = name;
    this.showReport();
  }

  /** Asks for the encoding in place of the server's advice. @param {Row} error */
  encodingNotice({position}) {
    const {encoding} = this.options;
    return make('div', {class: 'notice bad toolbar'},
        make('span', {role: 'alert'}, `Line ${position} is not ${encoding} text. ` +
          (encoding === 'UTF-8' ?
            'Save the file as UTF-8 (in Excel: CSV UTF-8), or choose its encoding.' :
            'Choose UTF-8 or another encoding.')),
        menu('Read as', encodings, encoding, (value) => {
          this.encodingMenu.value = value;
          this.encodingMenu.dispatchEvent(new Event('change', {bubbles: true}));
        }, 'encoding'));
  }

  showReport() {
    const {report} = this;
    const undecoded = report.rows?.find(({reason}) => reason === 'WRONG_ENCODING');
    if (undecoded) {
      this.sheets.element.remove();
      return keepingFocus(this.result, this.result,
          () => fill(this.result, this.encodingNotice(undecoded)));
    }
    const {rows = [], failure, format, advice = [], unused_groups: groups, questions} = report;
    const {sheets, otherRecords, otherWarnings} = joinRows(this.known.tables ?? [], report);
    const hasSheets = sheets.length > 0;
    const sentences = filtersOf(report);
    if (!sentences.has(this.filter)) this.filter = '';
    const filters = [...sentences].map(([name, text]) => make('button', {class: `do ${name}`,
      'aria-pressed': String(name === this.filter), 'data-focus': name,
      title: 'Show only these rows',
      onclick: () => this.setFilter(name === this.filter ? '' : name)}, icon('filter'), text));
    const fileErrors = hasSheets && failure ? otherRecords.filter(({position}) => !position) : [];
    const isOnlyWaiting = sentences.has('waiting') && !rows.some((row) => row.outcome === 'error');
    keepingFocus(this.result, this.result, () => fill(this.result,
        ...(questions ?? []).map((one) => columnQuestion(this, one)),
        failure && !isOnlyWaiting && !questions && make('div', {class: 'notice bad toolbar'},
            make('span', {role: 'alert'}, fileErrors.map(({source, detail = ''}) =>
              sentence(source ? `Sheet ${source}: ${detail}` : detail)).join(' ') || failure),
            selectionRemedy(this, report)),
        !failure && rows.length === 0 && make('p', {}, 'The file contains no records.'),
        ...offersOf(this, advice), leaseNotice(this.vrf, rows, format),
        filters.length > Number(isOnlyWaiting) && make('div', {class: 'toolbar'}, ...filters),
        newRecordsLine(this, report), warningList(this, otherWarnings), limitsLine(report),
        ...(hasSheets ? [] : this.plainList(rows))));
    for (const later of [...this.result.querySelectorAll('.do.first')].slice(1))
      later.classList.remove('first');
    if (!hasSheets) return this.sheets.element.remove();
    if (!this.sheets.element.parentNode) this.element.append(this.sheets.element);
    const list = this.filter === 'unused' && groups?.length ?
      groupList(groups, report.row_counts?.unused ?? 0, (row) => this.sheets.reveal(row)) : null;
    return this.sheets.show(sheets, otherRecords.filter((one) => !fileErrors.includes(one)),
        this.filter, list);
  }

  /** Shows a file without its cells. @param {Row[]} rows */
  plainList(rows) {
    const [table] = tablesOf({columns: this.known.columns});
    const menus =
      table.columns.flatMap(({header}, at) => (header ? [this.columns.menuOf(table, at)] : []));
    const listed = rows.filter(({outcome}) => !this.filter || outcome === this.filter);
    return [this.columns.guessNotice(table), menus.length > 0 &&
      make('div', {class: 'toolbar', role: 'group', 'aria-label': 'Columns'}, ...menus),
    listed.length > 0 && listOf(listed, this.lines)];
  }
}
