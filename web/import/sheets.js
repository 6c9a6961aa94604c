// The tabs of an import's preview. Each shows one table of the file, with a menu for every column
// and a checkbox for every row. Only one page of rows is drawn, however long the table is.
import {screenOf} from '../core/api.js';
import {counted, fill, icon, make} from '../core/elements.js';

const [{keepingFocus}, {listOf}, {rowsOf}, {keyOf, matches}] = await Promise.all([
  screenOf('import/controls'), screenOf('import/records'), screenOf('import/sheet-grid'),
  screenOf('import/sheet-rows')]);

/**
 * @typedef {import('./sheet-rows.js').Sheet} Sheet
 * @typedef {import('./sheet-rows.js').SheetRow} SheetRow
 * @typedef {import('./records.js').Row} Row
 */

const rowsPerPage = 100;
/** @type {Record<string, number>} */
const rowSteps = {ArrowUp: -1, ArrowDown: 1, PageUp: -rowsPerPage, PageDown: rowsPerPage,
  Home: -Infinity, End: Infinity};
/** @type {Record<string, number>} */
const tabSteps = {ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity};

const clamped = (/** @type {number} */ index, /** @type {number} */ count) =>
  Math.max(0, Math.min(index, count - 1));

export class Sheets {
  /** @type {Sheet[]} */
  sheets = [];
  /** The records without a visible row, which get the last tab. @type {Row[]} */
  others = [];
  filter = '';
  /** @type {HTMLElement | null} */
  list = null;
  tab = 0;
  /** The rows of the tab that pass the filter. @type {SheetRow[]} */
  listed = [];
  /** The index in `listed` of the row that the Tab key reaches. Its page is shown. */
  cursor = 0;
  /** The position of the row at which a click with Shift begins. */
  anchor = 0;
  /** The keys of rows that stay listed although a click has changed their result. */
  kept = new Set();
  /** The checkboxes of the page. @type {HTMLInputElement[]} */
  boxes = [];

  /** @param {import('./preview.js').Preview} preview */
  constructor(preview) {
    this.preview = preview;
    this.allBox = make('input', {type: 'checkbox', 'data-focus': 'all',
      'aria-label': 'Include all listed rows', title: 'Include all listed rows', onclick: () => {
        if (!this.filter) this.omitTable(this.sheets[this.tab], !this.allBox.checked);
        this.omitRows(this.listed, !this.allBox.checked);
      }});
    this.tabs = make('div', {class: 'tabs', role: 'tablist', 'aria-label': 'Tables',
      onkeydown: (/** @type {KeyboardEvent} */ event) => this.moveTab(event)});
    this.panel = make('div', {class: 'sheet-panel', role: 'tabpanel', tabindex: 0});
    this.foot = make('div', {class: 'sheet-foot small'});
    this.notes = make('div', {class: 'sheet-notes'});
    this.element = make('div', {class: 'sheets'}, this.tabs, this.notes, this.panel, this.foot);
  }

  /**
   * Shows a new dry run at the same place. A new filter opens a tab that has matching rows.
   * @param {Sheet[]} sheets
   * @param {Row[]} others
   * @param {string} filter
   * @param {HTMLElement | null} [list] replaces the tabs and their rows
   */
  show(sheets, others, filter, list = null) {
    const [isFirst, isSameFilter] = [this.sheets.length === 0, filter === this.filter];
    Object.assign(this, {sheets, others, filter, list});
    this.tab = clamped(this.tab, this.tabCount());
    if (!isFirst && isSameFilter) return this.draw();
    this.kept.clear();
    const tabWith = (/** @type {string} */ name) =>
      [this.tab, ...sheets.keys()].find((at) => sheets[at]?.rows.some((row) => matches(row, name)));
    if (isFirst) return this.open(tabWith('error') ?? tabWith('waiting') ?? tabWith('used') ?? 0);
    const isInOthers = others.some(({outcome}) => outcome === filter);
    return this.open(tabWith(filter) ?? (isInOthers ? sheets.length : this.tab));
  }

  /** Shows a row among its neighbors. @param {{source?: string, position: number}} wanted */
  reveal(wanted) {
    const isWanted = (/** @type {SheetRow} */ row) =>
      row.state === 'unused' && keyOf(row) === keyOf(wanted);
    const tab = this.sheets.findIndex(({rows}) => rows.some(isWanted));
    if (tab < 0) return;
    this.preview.setFilter('');
    this.open(tab);
    this.focusRow(this.listed.findIndex(isWanted), 'center');
  }

  /** @param {number} index in `listed` @param {ScrollLogicalPosition} block */
  focusRow(index, block) {
    this.moveCursor(index);
    const box = this.boxes[this.cursor - this.pageStart()];
    box.focus({preventScroll: true});
    box.scrollIntoView({block});
  }

  tabCount = () => this.sheets.length + Math.sign(this.others.length);

  pageStart = () => this.cursor - this.cursor % rowsPerPage;

  /** @param {number} tab */
  open(tab) {
    Object.assign(this, {tab: clamped(tab, this.tabCount()), cursor: 0, anchor: 0});
    this.draw();
    this.panel.scrollTo(0, 0);
    const button = /** @type {HTMLElement} */ (this.tabs.children[this.tab]);
    this.tabs.scrollLeft = button.offsetLeft - (this.tabs.clientWidth - button.offsetWidth) / 2;
  }

  /** @param {KeyboardEvent} event */
  moveTab(event) {
    if (!tabSteps[event.key]) return;
    event.preventDefault();
    this.open(this.tab + tabSteps[event.key]);
  }

  /** @param {number} index in `listed` */
  moveCursor(index) {
    const before = this.pageStart();
    this.cursor = clamped(index, this.listed.length);
    if (this.pageStart() === before) return this.updateBoxes();
    this.panel.scrollTop = 0;
    return this.draw();
  }

  /** @param {Sheet} sheet @param {boolean} isOmitted */
  omitTable({table: {source, rows}, isAlone}, isOmitted) {
    this.preview.omissions.set(rows.map(({position}) => ({source, position})), isOmitted);
    if (isAlone) this.preview.omissions.setRest(source, isOmitted);
  }

  /** @param {SheetRow[]} rows @param {boolean} isOmitted */
  omitRows(rows, isOmitted) {
    this.preview.omissions.set(rows, isOmitted);
    for (const row of rows) this.kept.add(keyOf(row));
    this.updateBoxes();
    this.preview.edited();
  }

  updateBoxes() {
    const {has} = this.preview.omissions;
    this.boxes.forEach((box, at) => {
      const index = this.pageStart() + at;
      box.checked = !has(this.listed[index]);
      box.tabIndex = index === this.cursor ? 0 : -1;
    });
    this.allBox.checked = !this.listed.some(has);
    this.allBox.indeterminate = !this.allBox.checked && !this.listed.every(has);
  }

  draw() {
    const {filter, others, list} = this;
    const sheet = list ? undefined : this.sheets.at(this.tab);
    this.listed = sheet?.rows.filter((row) => matches(row, filter) || this.kept.has(keyOf(row))) ??
      [];
    this.cursor = clamped(this.cursor, this.listed.length);
    keepingFocus(this.element, this.panel, () => {
      const {scrollLeft, scrollTop} = this.panel;
      fill(this.tabs, ...this.sheets.map((one, at) => this.tabOf(at, one.name, this.tagsOf(one))),
          others.length > 0 && this.tabOf(this.sheets.length, 'Other records', []));
      this.tabs.hidden = list !== null || (this.tabCount() === 1 && !sheet?.table.source);
      this.panel.setAttribute('aria-label', list ? 'Skipped rows' : sheet?.name ?? 'Other records');
      fill(this.notes, sheet && this.preview.columns.guessNotice(sheet.table));
      fill(this.panel, sheet ? this.gridOf(sheet) : list ??
        listOf(others.filter(({outcome}) => !filter || outcome === filter), []));
      fill(this.foot, ...(sheet ? this.footOf(sheet) : []));
      this.panel.scrollTo(scrollLeft, scrollTop);
    });
  }

  /** @param {number} at @param {string} name @param {HTMLElement[]} tags */
  tabOf = (at, name, tags) => make('button', {role: 'tab', 'data-focus': 'tab',
    'aria-selected': String(at === this.tab), tabindex: at === this.tab ? 0 : -1,
    onclick: () => this.open(at)}, name, ...tags);

  /** @param {Sheet} sheet */
  tagsOf({rows, table}) {
    const count = (/** @type {string} */ name) => rows.filter((row) => matches(row, name)).length;
    const tag = (/** @type {string} */ text, tone = '') =>
      make('span', {class: `tag ${tone}`}, text);
    if (this.filter) return [tag(count(this.filter).toLocaleString('en'))];
    if (rows.length > 0 && count('omitted') === rows.length) return [tag('left out')];
    if (!table.recognized) return [tag('not recognized', 'warn')];
    const warningCount = rows.reduce((sum, {warnings}) => sum + warnings.length, 0);
    const isUsual = rows.every(({state, isAlike}) => state !== 'unused' || isAlike);
    return [...(count('error') > 0 ? [tag(counted(count('error'), 'error'), 'bad')] : []),
      ...(warningCount > 0 ? [tag(counted(warningCount, 'warning'), 'warn')] : []),
      ...(count('unused') > 0 ? [tag(`${count('unused')} skipped`, isUsual ? '' : 'warn')] : [])];
  }

  /** @param {Sheet} sheet */
  gridOf({table}) {
    const {columns} = table;
    const start = this.pageStart();
    const rows = this.listed.slice(start, start + rowsPerPage);
    const length = Math.max(columns.length, ...rows.map(({cells}) => cells.length));
    const isRead = Array.from({length}, (_, at) =>
      columns.length === 0 || !['', 'ignore'].includes(columns[at]?.field ?? ''));
    this.boxes = rows.map((row, at) => this.boxOf(row, start + at));
    this.updateBoxes();
    const headings = [make('label', {}, this.allBox, 'Row'), 'Result', ...isRead.map((_, at) =>
      (columns[at]?.header ? this.preview.columns.menuOf(table, at) : `column ${at + 1}`)),
    'Details'];
    return make('table', {class: 'sheet-grid'}, make('thead', {},
        make('tr', {}, ...headings.map((one) => make('th', {scope: 'col'}, one)))),
    make('tbody', {}, ...rowsOf(this.preview, rows, this.boxes, isRead)));
  }

  /** @param {SheetRow} row @param {number} index in `listed` */
  boxOf = (row, index) => make('input', {type: 'checkbox', 'data-focus': 'row',
    'aria-label': `Include row ${row.position}`,
    onfocus: () => this.moveCursor(index),
    onclick: (/** @type {MouseEvent} */ {shiftKey}) => {
      const ends = [(shiftKey && this.anchor) || row.position, row.position];
      this.anchor = row.position;
      this.omitRows(this.listed.filter(({position}) => position >= Math.min(...ends) &&
        position <= Math.max(...ends)), !this.preview.omissions.has(row));
    },
    onkeydown: (/** @type {KeyboardEvent} */ event) => {
      if (!rowSteps[event.key]) return;
      event.preventDefault();
      this.focusRow(index + rowSteps[event.key], 'nearest');
    }});

  /** @param {Sheet} sheet */
  footOf(sheet) {
    const {rows, table, sharesRows} = sheet;
    const keepOnly = () => {
      const chosen = rows.filter((row) => !this.preview.omissions.has(row));
      for (const other of this.sheets) if (other !== sheet) this.omitTable(other, true);
      if (chosen.length === 0) this.omitTable(sheet, false);
      this.omitRows(chosen, false);
    };
    return [make('span', {class: 'quiet'},
        this.filter && `${this.listed.length.toLocaleString('en')} of `,
        `${counted(rows.length, 'row')}. `,
        !table.recognized && table.columns.length > 0 && make('span', {class: 'warn'},
            'This table was not recognized. Choose ip or cidr above its addresses. '),
        sharesRows && 'Results and checkboxes also apply to the table beside this one.'),
    this.sheets.length > 1 && make('button', {class: 'link', 'data-focus': 'only',
      onclick: keepOnly}, 'Leave out the other tables'),
    this.listed.length > rowsPerPage && this.pager()];
  }

  pager() {
    const {listed} = this;
    const starts = [...listed.keys()].filter((at) => at % rowsPerPage === 0);
    const select = make('select', {'aria-label': 'Page', 'data-focus': 'page',
      onchange: (/** @type {Event} */ event) => {
        event.stopPropagation(); // Turning a page is not an unsaved change.
        this.moveCursor(Number(select.value));
      }}, ...starts.map((at) => make('option', {value: at, selected: at === this.pageStart()},
        `Rows ${listed[at].position}–` +
        `${listed[clamped(at + rowsPerPage - 1, listed.length)].position}`)));
    const step = (/** @type {string} */ label, /** @type {number} */ by) => make('button',
        {class: 'plain icon', 'aria-label': label, 'data-focus': label,
          disabled: !listed[this.pageStart() + by],
          onclick: () => this.moveCursor(this.pageStart() + by)}, icon(by < 0 ? 'left' : 'right'));
    return make('div', {class: 'line'}, step('Previous page', -rowsPerPage), select,
        step('Next page', rowsPerPage));
  }
}
