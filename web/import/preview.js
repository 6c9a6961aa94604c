// The preview of an import: its options, the recognized columns, and the outcome of every row. Each
// change of an option or a column repeats the dry run.
import {parseAddress} from '../core/addresses.js';
import {Refusal, screenOf, withQuery, write} from '../core/api.js';
import {attributeName, builtInKeys, definitions} from '../core/custom-fields.js';
import {counted, fill, icon, make} from '../core/elements.js';

const {leaseNotice, offersOf} = await screenOf('import/advice');

const formats = ['auto', 'csv', 'xlsx', 'ods', 'json', 'prefixes', 'markdown', 'netbox', 'phpipam',
  'hosts', 'zone', 'dnsmasq', 'dhcpd', 'kea', 'windows-dhcp', 'aws', 'azure', 'gcp', 'pfsense',
  'mikrotik', 'openwrt', 'neighbors', 'nmap'];
// The formats in which a row's `position` is a line number.
const lineFormats = ['csv', 'prefixes', 'markdown', 'phpipam', 'hosts', 'zone', 'dnsmasq', 'dhcpd'];
const encodings = ['auto', 'windows-1250', 'windows-1251', 'windows-1252', 'ibm850', 'macintosh',
  'shift_jis', 'gb18030', 'big5', 'euc-kr'];
const namedKeys = ['site', 'tenant', 'role', 'vlan_name', 'vlan_group'].map(
    (key) => `metadata.${key}`);
const columnFields = ['cidr', 'mask', 'gateway', 'ip', 'end_ip', 'range', 'start', 'end',
  'dhcp_range', 'dhcp_start', 'dhcp_end', 'hostname', 'name', 'mac', 'description', 'comments',
  'owner', 'reason', 'tags', 'status', 'expires_at', 'vrf', 'vlan', ...namedKeys, 'ignore'];
const macInLine = /^[^#\n]*\s(([0-9a-f]{2}[:-]){5}[0-9a-f]{2}|([0-9a-f]{4}\.){2}[0-9a-f]{4})\s/im;
const rowsPerStep = 200; // the number of rows that are added each time the user scrolls to the end
const lineLengthMax = 200;
const separateErrorsMax = 3; // More errors of one kind share a row.

/**
 * @typedef {object} Row the outcome of one row of the file
 * @property {string} outcome
 * @property {number} position
 * @property {string} [source]
 * @property {string} [object]
 * @property {string} [detail]
 * @property {Record<string, unknown[]>} [fields] the old and the new values of an existing record
 * @property {Record<string, unknown>} [values] the values of a new record
 * @property {Row[]} [others] the later rows with the same error
 */

/** The outcomes of a row, each with its name in the table and its sentence in the summary. */
const outcomes = {error: ['Error', 'cannot be imported'],
  conflict: ['Skip', 'will be skipped because the existing values differ'],
  create: ['Create', 'will be created'], update: ['Update', 'will be updated'],
  unchanged: ['No change', 'will stay unchanged']};

/**
 * @param {string} label
 * @param {string[]} options
 * @param {string} chosen
 * @param {(value: string) => void} act
 */
function menu(label, options, chosen, act) {
  const select = make('select', {'aria-label': label, onchange: () => act(select.value)},
      ...[...new Set([...options, chosen])].map((value) => make('option',
          {value, selected: value === chosen}, value.replace(/^metadata\./,
              namedKeys.includes(value) ? '' : 'metadata: '))));
  return make('label', {}, make('span', {}, label), select);
}

const placeOf = (/** @type {Partial<Row>} */ {source, position}) =>
  [source, position].filter(Boolean).join(', ');

/**
 * Returns the lines of a UTF-8 file, or an empty array for any other file.
 * @param {Blob} file
 */
async function linesOf(file) {
  const text = await file.text();
  return /[\ufffd\0]/.test(text) ? [] : text.split(/\r\n|\r|\n/);
}

/** Returns a text such as "11 networks and 5 VLANs". @param {Row[]} rows */
function kindsOf(rows) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const {object = '', outcome} of rows) {
    const word = outcome === 'error' ? 'row' : object.replace(/^(VLAN group|\S+).*/is, '$1');
    const kind = word === 'vrf' ? 'VRF' : word;
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
  }
  return [...counts].map(([kind, count]) => counted(count, kind)).join(', ')
      .replace(/, (?!.*, )/, ' and ');
}

const textOf = (/** @type {unknown} */ value) =>
  (Array.isArray(value) ? value.join(', ') : String(value ?? ''));

/** Shows the value of a field, after its old value if it has one. */
const difference = (/** @type {string} */ label, /** @type {unknown} */ before,
    /** @type {unknown} */ after) => make('span', {},
    make('span', {class: 'quiet'}, `${label}: `),
    ...(textOf(before) ? [make('del', {}, textOf(before)), ' → '] : []),
    textOf(after) || '(empty)');

/** Combines the errors of a sheet that differ only in their addresses. @param {Row[]} rows */
function withErrorsGrouped(rows) {
  /** @type {Map<string, Row[]>} */
  const groups = new Map();
  return rows.map((row) => {
    if (row.outcome !== 'error' || !row.position) return [row];
    const key = `${row.source} ${row.detail?.replace(/([\da-f.:]*[\da-f:])(\/\d+)?/g,
        (word, address) => (parseAddress(address) ? '' : word))}`;
    const group = groups.get(key) ?? [];
    group.push(row);
    groups.set(key, group);
    return group;
  }).flatMap((group, at) => {
    if (group.length <= separateErrorsMax) return [rows[at]];
    return group[0] === rows[at] ? [{...rows[at], others: group.slice(1)}] : [];
  });
}

/** Returns a text such as "3–7, 9". @param {Row[]} rows */
function rangesOf(rows) {
  const all = new Set(rows.map(({position}) => position));
  return [...all].map((at) => (!all.has(at - 1) ? `, ${at}` : all.has(at + 1) ? '' : `–${at}`))
      .join('').slice(2);
}

/** @param {Row} row */
function detailsOf({outcome, object = '', fields = {}, values = {}, detail, others}) {
  if (others)
    return [detail, make('b', {},
        `and ${counted(others.length, 'more such error')}, in rows ${rangesOf(others)}`)];
  if (detail) return [detail];
  const holder = textOf((fields.hostname ?? fields.name)?.[0]);
  const isTaken = outcome === 'conflict' && holder && object.startsWith('allocation');
  const kind = object.split(' ')[0].toLowerCase();
  return [isTaken && `This address belongs to another host, ${holder}. `,
    outcome === 'conflict' && make('span', {class: 'quiet'}, 'Not applied: '),
    ...Object.entries(values).map(([name, value]) =>
      difference(attributeName(kind, name), null, value)),
    ...Object.entries(fields).map(([name, [before, after]]) =>
      difference(attributeName(kind, name), before, after))];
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
    /** @type {{header: string, field: string}[]} */
    this.known = [];
    this.runs = 0;
    const option = (/** @type {string} */ label, /** @type {string[]} */ values,
        /** @type {'format' | 'encoding' | 'conflict'} */ name) =>
      menu(label, values, this.options[name], (value) => {
        this.options[name] = value;
        if (name !== 'conflict') this.corrections.clear();
        clears.hidden = this.options.conflict !== 'update';
        void this.update();
      });
    this.clearsBox = make('input', {type: 'checkbox', onchange: () => {
      this.options.clears = !this.options.clears;
      void this.update();
    }});
    const clears = make('label', {hidden: true}, this.clearsBox,
        make('span', {}, 'Blank cells clear existing values'));
    const format = option('Format', formats, 'format');
    this.formatMenu = /** @type {HTMLSelectElement} */ (format.lastChild);
    this.columns = make('div', {class: 'columns', role: 'group', 'aria-label': 'Columns'});
    this.result = make('div', {class: 'result', tabindex: -1});
    this.element = make('div', {class: 'import'}, make('div', {class: 'toolbar'},
        option('If a record exists', ['stop', 'skip', 'update'], 'conflict'), clears,
        format, option('Encoding', encodings, 'encoding')),
    make('div', {class: 'mapping'}, make('span', {}, 'Read the columns as'), this.columns),
    this.result);
  }

  /** @param {import('../core/api.js').Query} more */
  path(more = {}) {
    const {format, encoding, conflict, clears, subnets} = this.options;
    return withQuery('import', {format, vrf: this.vrf, create_subnets: subnets,
      encoding: encoding === 'auto' ? '' : encoding,
      on_conflict: conflict === 'stop' ? 'fail' : conflict,
      clear_empty: clears && conflict === 'update' ? 'true' : '',
      column: [...this.corrections].map(([header, field]) => `${header}=${field}`), ...more});
  }

  /** Returns the report of a dry run. If the import would fail, the report has a `failure`. */
  async dryRun(more = {}) {
    if (this.file.size > Preview.bytesMax)
      return {failure: 'The file is larger than 8 MiB. Split it, or use "ipam import", which ' +
        'accepts files of any size.'};
    try {
      const path = this.path({dry_run: 'true', ...more});
      const {data, warnings} = await write('POST', path, this.file, {key: ''});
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
    const {rows: updates = []} = await this.dryRun({on_conflict: 'update'});
    const byKey = new Map(updates.map((/** @type {Row} */ row) => [keyOf(row), row]));
    for (const row of skipped) {
      const {outcome, fields, detail} = byKey.get(keyOf(row)) ?? {};
      Object.assign(row, {fields, detail, outcome: outcome === 'unchanged' ? outcome : 'conflict'});
    }
  }

  async update() {
    const run = ++this.runs;
    this.isReady = false;
    this.changed();
    if (this.result.matches(':focus-within')) this.result.focus();
    fill(this.result, make('p', {class: 'quiet', role: 'status'}, 'Reading the file …'));
    const report = await this.read();
    await this.compareSkipped(report.rows ?? []);
    const lines = lineFormats.includes(report.format) ? await linesOf(this.file) : [];
    if (run !== this.runs) return;
    this.showColumns(report.columns ?? []);
    this.showReport(report, lines);
    this.isReady = report.created + report.updated > 0;
    this.changed();
  }

  /** @param {{header: string, field: string}[]} columns */
  showColumns(columns) {
    // Keep the column menus if a correction has made the table unreadable, so that the user can
    // revert that correction.
    if (columns.length > 0 || this.corrections.size === 0) this.known = columns;
    const focused = [...this.columns.children].findIndex((one) => one.matches(':focus-within'));
    const defined = definitions.filter(({key}) => !builtInKeys.includes(key))
        .map(({key}) => `metadata.${key}`);
    fill(this.columns, ...this.known.filter(({header}) => header).map(({header, field}) =>
      menu(header, [...columnFields, ...defined, `metadata.${header.toLowerCase()}`],
          this.corrections.get(header) ?? field, (value) => {
            this.corrections.set(header, value);
            void this.update();
          })));
    this.columns.children[focused]?.querySelector('select')?.focus();
  }

  /**
   * @param {Partial<Omit<Api.ImportReport, 'rows'>> & {rows?: Row[], failure?: string}} report
   * @param {string[]} lines
   */
  showReport({rows = [], failure, format, warnings = [], ignored = [], advice = []}, lines) {
    const table = make('div');
    const show = (/** @type {Row[]} */ some) =>
      fill(table, some.length > 0 && tableOf(withErrorsGrouped(some), lines));
    const counts = failure ? [] : Object.entries(outcomes).map(([outcome, [, text]]) => {
      const some = rows.filter((/** @type {Row} */ row) => row.outcome === outcome);
      const button = make('button', {class: `do ${outcome}`, 'aria-pressed': 'false',
        title: 'Show only these rows', onclick: () => {
          const isOn = button.getAttribute('aria-pressed') === 'false';
          for (const one of counts)
            one?.setAttribute('aria-pressed', String(isOn && one === button));
          show(isOn ? some : rows);
        }}, icon('filter'), `${kindsOf(some)} ${text}`);
      return some.length > 0 ? button : null;
    });
    const notes = [...warnings.map((one) =>
      `${one.position ? `Row ${placeOf(one)}: ` : ''}${one.detail}`),
    ...ignored.map((one) =>
      `Not imported: ${one.kind} (${one.count})`)];
    show(rows);
    fill(this.result, failure ? make('p', {class: 'problem', role: 'alert'}, failure) :
      make('p', {role: 'status'}, rows.length === 0 ? 'The file contains no records. ' : '',
          `${format ? `Read as ${format}. ` : ''}Rows that name no VRF go to `,
          make('b', {}, `VRF ${this.vrf}`), '.'),
    ...offersOf(this, advice), leaseNotice(this.vrf, rows, format),
    !failure && make('div', {class: 'toolbar'}, ...counts),
    notes.length > 0 && make('ul', {class: 'notice', tabindex: 0, 'aria-label': 'Warnings'},
        ...notes.map((text) => make('li', {}, text))), table);
  }
}

/** @param {Row[]} rows @param {string[]} lines of the file, if they are known */
function tableOf(rows, lines) {
  const body = make('tbody');
  const lineOf = (/** @type {Row} */ {position}) =>
    lines[position - 1]?.slice(0, lineLengthMax).replaceAll('\t', '  ');
  const add = () => body.append(...rows.slice(body.children.length,
      body.children.length + rowsPerStep).map((row) => make('tr', {class: row.outcome},
      make('td', {class: 'quiet figure'}, placeOf(row)),
      make('td', {class: 'outcome'}, outcomes[/** @type {'error'} */ (row.outcome)][0]),
      make('td', {class: 'record'}, row.object),
      make('td', {}, make('div', {class: 'values'}, ...detailsOf(row)),
          make('div', {class: 'mono quiet'}, lineOf(row))))));
  add();
  const region = make('div', {class: 'preview-rows', tabindex: 0, role: 'region',
    'aria-label': 'Rows of the file', onscroll: () =>
      region.scrollTop + 3 * region.clientHeight > region.scrollHeight && add()},
  make('table', {}, make('thead', {}, make('tr', {}, ...['Row', 'Result', 'Record', 'Details'].map(
      (name) => make('th', {scope: 'col'}, name)))), body));
  return region;
}
