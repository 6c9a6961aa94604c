// The table of networks, addresses, VLANs and search results. It has a filter, a column menu,
// sorting, multiple selection and export, and it keeps its state in the URL. Only the visible rows
// are DOM elements, so rendering time does not depend on the number of rows.
import {screenOf} from './api.js';
import {counted, fill, make, tagList} from './elements.js';
import {go, linkTo, place} from './place.js';

const pauseMs = 200; // from the last key until the filter is applied
const indent = 14; // pixels for each level of a tree
const foldWidth = 18;
const checkWidth = 28;
const cellPadding = 12;
const automaticKeysMax = 30; // metadata keys that are considered for the default columns
const samplesMax = 20; // distinct values that are measured for the width of a column
const phone = matchMedia('screen and (max-width: 600px)');
const paper = matchMedia('print');

/**
 * @typedef {{key: string, label: string, value: (object: any) => any,
 *   cell?: (object: any) => import('./elements.js').Child, order?: (object: any) => any,
 *   width?: number, grows?: boolean, isMono?: boolean, isNumber?: boolean, isOptional?: boolean,
 *   metadata?: string, phone?: 'below' | 'end', extraWidth?: number}} Column
 *   `value` is filtered and exported. `cell` and `order` replace it for display and for sorting.
 *   An optional column appears only if it is chosen. `phone` keeps a column on narrow screens.
 * @typedef {{key: string, object?: any, depth?: number, isOpen?: boolean, fold?: () => unknown,
 *   kind?: string, head?: string, text?: string, open?: () => unknown, load?: () => unknown}} Row
 *   A row without an object shows `head` and `text`. `load` is called when the row is visible.
 *   Rows of the kind `gap` are free space, which the user can hide.
 * @typedef {{filter: string, sort: string, columns: string, free: string}} State
 * @typedef {{path: string, query: Record<string, any>, keep?: (object: any) => boolean,
 *   fullest?: () => Promise<string[]>, skipsSearch?: boolean,
 *   join?: (objects: any[], limits: {within?: string, max: number}) =>
 *     Promise<{objects: any[], warning: string}>}} List
 *   `join` adds data from another source before the filter is applied.
 * @typedef {{name: string, label: string, noun: string, type?: string, columns: Column[],
 *   open: (object: any) => unknown, changed: () => Promise<void>, keyOf?: (object: any) => string,
 *   list?: () => List, otherNoun?: string, adopt?: (objects: any[]) => Promise<boolean>,
 *   objects?: () => Promise<any[]>, total?: () => number | undefined,
 *   browse?: {load: () => Promise<unknown>, rows: () => Row[]}, isTree?: boolean,
 *   place?: () => {vrf: string, cidr: string},
 *   showsFree?: boolean, example?: string, presets?: Record<string, Partial<State>>}} Options
 *   `list` or `objects` supplies the objects to filter, sort and export. `browse` supplies the rows
 *   page by page while there is no filter and no sort order. Objects without an `id` are counted
 *   separately as `otherNoun`, and their only action is `adopt`. `place` is the rows' network.
 */

/** @type {Column} */
export const tagsColumn = {key: 'tags', label: 'Tags', value: (one) => one.tags?.join(', '),
  extraWidth: 16, cell: (one) => tagList(one.tags ?? [])};

/**
 * @param {string} name a metadata key
 * @returns {Column}
 */
export const metadataColumn = (name, key = name) => ({key, metadata: name,
  label: name.replaceAll('_', ' ').replace(/^(vlan|mac|rir)\b|^./, (text) => text.toUpperCase()),
  value: ({metadata}) => (metadata && Object.hasOwn(metadata, name) ? metadata[name] : '')});

export const textOf = (/** @type {Column} */ column, /** @type {any} */ object) =>
  String(column.value(object) ?? '');

const ruler = /** @type {CanvasRenderingContext2D} */ (make('canvas').getContext('2d'));
const style = getComputedStyle(document.body);
const fonts = {text: `13px ${style.fontFamily}`,
  mono: `12.5px ${style.getPropertyValue('--mono')}`};

/** The width of a string in pixels, with some room for strings that have wider letters. */
function widthOf(/** @type {string} */ text, isMono = false) {
  ruler.font = isMono ? fonts.mono : fonts.text;
  return ruler.measureText(text).width + (isMono ? 1 : 6);
}

/** @type {Map<string, Table>} */
const tables = new Map();

/** Updates the visible tables whose state in the URL has changed. */
export const followUrl = () => Promise.all([...tables.values()].map((table) =>
  table.element.isConnected && table.follow()));

export class Table {
  /** @param {Options} options */
  constructor(options) {
    this.options = options;
    tables.set(options.name, this);
    this.state = this.readState();
    /** @type {Row[]} */
    this.rows = [];
    /** The result of the filter, or null while browsing. @type {import('./filter.js').Found?} */
    this.found = null;
    /** The selected objects by row key. @type {Map<string, any>} */
    this.selected = new Map();
    /** @type {{column: Column, width: number, isEmpty: boolean}[]} */
    this.measured = [];
    /** The columns that are shown. @type {Column[]} */
    this.columns = [];
    /** @type {Record<string, number>} */
    this.widths = JSON.parse(localStorage.getItem(`ipam-widths-${options.name}`) ?? '{}');
    this.chosen = '';
    this.active = 0;
    this.anchor = 0; // where a selection with Shift starts
    this.ticket = 0;
    this.top = this.width = 0;
    this.isPrinting = false;

    const tools = () => screenOf('table-tools');
    const button = (/** @type {string} */ text, /** @type {() => unknown} */ onclick) =>
      make('button', {class: 'plain', onclick}, text);
    this.count = make('span', {class: 'count', role: 'status'});
    this.filter = make('input', {type: 'search', autocomplete: 'off', spellcheck: 'false',
      placeholder: options.example ? `Filter: ${options.example}` : 'Filter',
      'aria-label': `Filter ${options.noun}s`,
      title: 'Enter words, key=value or comparisons such as used>80',
      oninput: () => this.onInput(), onkeydown: (/** @type {KeyboardEvent} */ event) => {
        if (event.key === 'Escape') event.stopPropagation();
        if (event.key === 'Enter' || event.key === 'ArrowDown') this.grid.focus();
      }});
    const menu = make('div', {class: 'menu'});
    const details = make('details', {ontoggle: async () =>
      details.open && (await tools()).showMenu(this, details, menu)},
    make('summary', {class: 'plain'}, 'Columns'), menu);
    this.tools = make('div', {class: 'tools'}, this.filter, details,
        button('Export', async () => (await tools()).exportCsv(this)));
    this.bulk = make('div', {class: 'tools bulk', hidden: true});
    this.presets = make('span', {}, ...Object.entries(options.presets ?? {}).map(([text, state]) =>
      button(text, () => this.setState(state))));
    this.all = make('input', {type: 'checkbox', 'aria-label': 'Select all', onclick: async () =>
      (this.selected.size > 0 ? this.select([]) : (await tools()).selectAll(this))});
    this.names = make('div', {class: 'row names', role: 'row'});
    this.body = make('div', {class: 'body', role: 'rowgroup'});
    this.grid = make('div', {class: 'grid', role: options.isTree ? 'treegrid' : 'grid', tabindex: 0,
      'aria-label': options.label, 'aria-multiselectable': 'true', onscroll: () => this.draw(),
      onkeydown: (/** @type {KeyboardEvent} */ event) => this.onKey(event)}, this.names, this.body);
    this.element = make('div', {class: 'table', 'data-table': options.name}, this.tools, this.grid,
        make('div', {class: 'foot'}, this.count, this.presets, this.bulk));
    // The tree has height to spare, and the other tables have width.
    if (!options.isTree) details.before(this.count);
    new ResizeObserver(() => this.onResize()).observe(this.grid);
    const print = (/** @type {boolean} */ isOn) => {
      this.isPrinting = isOn;
      this.arrange();
    };
    window.addEventListener('beforeprint', () => print(true));
    window.addEventListener('afterprint', () => print(false));
    paper.addEventListener('change', () => print(paper.matches));
  }

  // ---- state ----
  /** Columns that the URL does not name are those that were last chosen in this browser. */
  readState() {
    const {name} = this.options;
    const now = place();
    const part = (/** @type {string} */ key) => now[`${name}.${key}`] ?? '';
    return {filter: part('filter'), sort: part('sort'), free: part('free'),
      columns: part('columns') || (localStorage.getItem(`ipam-columns-${name}`) ?? '')};
  }

  /** @param {Partial<State>} change @param {boolean} isReplaced whether Back skips this step */
  setState(change, isReplaced = false) {
    const {name} = this.options;
    if (change.columns !== undefined) localStorage.setItem(`ipam-columns-${name}`, change.columns);
    const parts = Object.fromEntries(Object.entries({...this.readState(), ...change}).map(
        ([key, value]) => [`${name}.${key}`, value]));
    if (isReplaced) location.replace(linkTo(parts));
    else go(parts);
    void this.follow();
  }

  setFilter = (/** @type {string} */ filter) => this.setState({filter});

  onInput() {
    const filter = this.filter.value.trim();
    setTimeout(() => {
      if (filter === this.filter.value.trim() && this.element.isConnected)
        this.setState({filter}, filter !== '' && this.state.filter !== '');
    }, pauseMs);
  }

  async follow() {
    const [before, now] = [this.state, this.readState()];
    if (now.filter !== before.filter || now.sort !== before.sort) return this.refresh();
    this.state = now;
    return JSON.stringify(now) === JSON.stringify(before) ? undefined : this.update();
  }

  get showsFree() {
    return this.state.free ? this.state.free === 'on' : this.options.showsFree ?? false;
  }

  /** Forgets the rows, before the table shows another set of objects. */
  clear() {
    ++this.ticket;
    this.selected.clear();
    this.rows = [];
    this.filter.value = this.readState().filter;
    this.chosen = '';
    this.active = this.grid.scrollTop = 0;
    this.draw();
  }

  /** Reads the rows again. */
  async refresh() {
    const ticket = ++this.ticket;
    const before = this.state;
    const {filter, sort} = (this.state = this.readState());
    const isOther = filter !== before.filter || sort !== before.sort;
    if (filter !== before.filter) this.selected.clear();
    if (filter !== this.filter.value.trim() && (isOther || ticket === 1))
      this.filter.value = filter;
    const {browse} = this.options;
    this.grid.setAttribute('aria-busy', 'true');
    let found = null;
    try {
      if (browse && !filter && !sort) await browse.load();
      else found = await (await screenOf('filter')).find(this, () => ticket !== this.ticket);
    } finally {
      if (ticket === this.ticket) this.grid.removeAttribute('aria-busy');
    }
    if (ticket !== this.ticket) return;
    this.found = found;
    const shown = this.rows;
    if (isOther) {
      this.rows = [];
      this.active = this.grid.scrollTop = 0;
    }
    this.update();
    if (this.selected.size === 0) return;
    // Objects that have disappeared leave the selection, and the others get their new values.
    const now = new Map(this.rows.map((row) => [row.key, row.object]));
    for (const {key} of shown) {
      if (!now.get(key)) this.selected.delete(key);
      else if (this.selected.has(key)) this.selected.set(key, now.get(key));
    }
    this.mark();
  }

  keyOf = (/** @type {any} */ object) => this.options.keyOf?.(object) ?? object.id;

  /** Builds the rows from the data that was read. The visible rows stay where they are. */
  update() {
    const {browse, noun, otherNoun, total} = this.options;
    const first = Math.floor(this.grid.scrollTop / this.rowHeight);
    const [activeKey, firstKey] = [this.active, first].map((at) => this.rows[at]?.key);
    /** @type {Row[]} */
    const rows = this.found?.objects.map((object) => ({key: this.keyOf(object), object})) ??
      browse?.rows().filter((row) => this.showsFree || row.kind !== 'gap') ?? [];
    const plural = `${noun}s`;
    if (this.found?.warning)
      rows.unshift({key: 'warning', kind: 'warning', text: this.found.warning});
    if (rows.length === 0)
      rows.push({key: 'none', text: `No ${plural}${this.state.filter && ' match the filter'}.`});
    this.rows = rows;
    const all = total?.() ?? this.found?.total;
    const others = otherNoun ? rows.filter(({object}) => object && !object.id).length : 0;
    const matches = this.state.filter || all === undefined ?
      rows.filter((row) => row.object).length - others : all;
    const numbers = this.state.filter && all !== undefined ? [matches, all] : [matches];
    fill(this.count, `${numbers.map((one) => one.toLocaleString('en')).join(' of ')} ` +
      (numbers.at(-1) === 1 ? noun : plural),
    otherNoun && others > 0 ? `, ${counted(others, otherNoun)}` : null,
    this.found?.meaning && ` with ${this.found.meaning}`);
    this.grid.setAttribute('aria-rowcount', String(rows.length + 1));
    this.body.style.setProperty('--rows', String(rows.length));
    const at = rows.findIndex((row) => row.key === activeKey);
    this.active = Math.min(at < 0 ? this.active : at, rows.length - 1);
    const now = first > 0 ? rows.findIndex((row) => row.key === firstKey) : -1;
    if (now >= 0 && now !== first) this.grid.scrollTop += (now - first) * this.rowHeight;
    this.measure();
    this.arrange();
  }

  // ---- columns ----
  /** The columns of the options, and one for each metadata key. @param {Iterable<string>} keys */
  columnsWith(keys) {
    const {columns} = this.options;
    const more = [...new Set(keys)].filter((name) => !columns.some((one) => one.metadata === name));
    return [...columns, ...more.sort().map((name) => metadataColumn(name,
        columns.some((one) => one.key === name) ? `metadata.${name}` : name))];
  }

  /** The keys of the chosen columns, or null if the table chooses them. */
  get chosenColumns() {
    return this.state.columns ?
      this.state.columns.split(',').map((key) => key.replaceAll('%2C', ',')) : null;
  }

  measure() {
    const rows = this.rows.filter((row) => row.object);
    const keys = new Set(rows.flatMap((row) => Object.keys(row.object.metadata ?? {})));
    const named = [...this.chosenColumns ?? [], this.state.sort.replace(/^-/, '')].filter((key) =>
      key && !this.options.columns.some((one) => one.key === key));
    const columns = this.columnsWith([...[...keys].slice(0, automaticKeysMax),
      ...named.map((key) => key.replace(/^metadata\./, ''))]);
    this.measured = columns.map((column, i) => {
      let [longest, inset] = ['', 0];
      const samples = new Set(); // Strings of the same length can differ in width.
      for (const {object, depth = 0} of rows) {
        const text = textOf(column, object);
        if (samples.size < samplesMax) samples.add(text);
        const own = i === 0 ? depth * indent : 0;
        if (text.length + own / 7.5 > longest.length + inset / 7.5) [longest, inset] = [text, own];
      }
      const isEmpty = longest === '';
      let width = Math.max(widthOf(longest, column.isMono) + inset,
          ...[...samples].map((text) => widthOf(text, column.isMono)));
      if (i === 0 && this.options.isTree) width += foldWidth;
      width += column.extraWidth ?? 0;
      width = column.width ?? Math.min(width, i === 0 ? 420 : column.grows ? 400 : 200);
      return {column, isEmpty,
        width: Math.ceil(Math.max(width, widthOf(column.label) + 8) + cellPadding)};
    });
  }

  /** Chooses the columns. By default, they are the ones that have values and that fit. */
  arrange() {
    if (this.measured.length === 0) return;
    const chosen = this.chosenColumns;
    const sorted = this.state.sort.replace(/^-/, '');
    const leastOf = (/** @type {typeof this.measured[0]} */ {column, width}) =>
      this.widths[column.key] ?? (column.grows ? Math.min(width, 150) : width);
    const isPhone = phone.matches && !this.isPrinting;
    const shown = new Set(this.measured.filter(({column, isEmpty}, i) => i === 0 || (isPhone ?
      column.phone : chosen?.includes(column.key) ??
        (column.key === sorted || (!isEmpty && (column.grows || column.phone))))));
    let needed = [...shown].reduce((sum, one) => sum + leastOf(one), checkWidth);
    const room = this.isPrinting ? Infinity : this.grid.clientWidth;
    for (const one of chosen || isPhone ? [] : this.measured) {
      if (shown.has(one) || one.isEmpty || one.column.isOptional || needed + leastOf(one) > room)
        continue;
      shown.add(one);
      needed += leastOf(one);
    }
    const ordered = this.measured.filter((one) => shown.has(one));
    this.columns = ordered.map(({column}) => column);
    const hasGrowing = ordered.some(({column}) => column.grows);
    const tracks = ordered.map((one, i) => (this.isPrinting ?
      `minmax(${one.column.isMono ? one.width * 0.8 : 0}px, ${one.width}fr)` :
      (hasGrowing ? one.column.grows : i === 0) && !this.widths[one.column.key] ?
        `minmax(${leastOf(one)}px, ${one.width}fr)` : `${leastOf(one)}px`));
    this.grid.style.setProperty('--columns', tracks.join(' '));
    this.grid.style.setProperty('--needed', `${needed}px`);
    if (this.options.isTree)
      document.documentElement.style.setProperty('--tree', `${chosen ? needed + 18 : 0}px`);
    this.drawNames();
    this.draw();
  }

  drawNames() {
    const {sort} = this.state;
    const text = JSON.stringify([sort, this.columns.map(({key}) => key)]);
    if (this.names.dataset.shown === text) return;
    this.names.dataset.shown = text;
    const buttons = () => [...this.names.querySelectorAll('button')];
    const focused = buttons().findIndex((one) => one === document.activeElement);
    fill(this.names, make('span', {class: 'check', role: 'columnheader'}, this.all,
        make('span', {class: 'hidden'}, 'Selection')),
    ...this.columns.map(({key, label, isNumber, phone: where}) => {
      const order = {[key]: 'ascending', [`-${key}`]: 'descending'};
      const [first, second] = isNumber ? [`-${key}`, key] : [key, `-${key}`];
      const next = sort === first ? second : sort === second ? '' : first;
      return make('span', {role: 'columnheader',
        class: `${where ?? ''} ${isNumber ? 'number' : ''}`,
        'aria-sort': Object.hasOwn(order, sort) && order[sort]},
      make('button', {title: `Sort by ${label}`,
        onclick: () => this.setState({sort: next})}, label),
      make('i', {class: 'resize', onpointerdown: async (/** @type {PointerEvent} */ event) => {
        event.preventDefault();
        (await screenOf('table-tools')).resize(this, key, event);
      }}));
    }));
    buttons()[focused]?.focus();
  }

  /** If the content above the table wraps differently, the chosen row stays where it was. */
  onResize() {
    const {top, width} = this.grid.getBoundingClientRect();
    const isChosen = this.rows[this.active]?.key === this.chosen;
    if (this.active > 0 && width !== this.width && this.top) this.grid.scrollTop += top - this.top;
    [this.top, this.width] = [top, width];
    this.arrange();
    if (isChosen) this.activate(this.active);
  }

  // ---- rows ----
  get rowHeight() {
    return phone.matches ? 44 : 28;
  }

  /** The rows that are elements: those on the screen, and one more on each side. */
  range() {
    if (this.isPrinting) return [0, this.rows.length];
    const first = Math.max(0, Math.floor(this.grid.scrollTop / this.rowHeight) - 1);
    return [first, Math.min(this.rows.length,
        first + Math.ceil(this.grid.clientHeight / this.rowHeight) + 2)];
  }

  draw() {
    const [first, last] = this.range();
    const shown = this.rows.slice(first, last);
    fill(this.body, ...shown.map((row, i) => this.drawRow(row, first + i)));
    this.mark();
    for (const row of shown) void row.load?.();
  }

  /** @param {Row} row @param {number} at */
  drawRow(row, at) {
    const {isTree, name} = this.options;
    const {object, depth = 0} = row;
    const cell = (/** @type {string} */ kind,
      /** @type {import('./elements.js').Child[]} */ ...parts) =>
      make('span', {class: kind, role: 'gridcell'}, ...parts);
    const fold = isTree && make('span', {class: 'fold', 'aria-hidden': 'true'},
        row.fold && (row.isOpen ? '▾' : '▸'));
    const cells = !object ? [cell('note first', fold,
        row.head && make('span', {class: 'mono'}, `${row.head} `),
        make('span', {title: row.kind === 'warning' && row.text}, row.text))] :
      [cell('check', make('input', {type: 'checkbox', tabindex: -1,
        'aria-label': `Select ${textOf(this.columns[0], object)}`})),
      ...this.columns.map((column, i) => {
        const text = textOf(column, object);
        const one = cell([i === 0 && 'first', column.isMono && 'mono', column.isNumber && 'number',
          column.phone].filter(Boolean).join(' '), i === 0 && fold, column.cell?.(object) ?? text);
        if (text.length > 12) one.title = text;
        return one;
      })];
    return make('div', {id: `${name}-${at}`, class: `row ${object ? 'object' : row.kind ?? ''}`,
      role: 'row', 'data-key': row.key, 'aria-rowindex': at + 2, 'aria-level': isTree && depth + 1,
      'aria-expanded': row.fold && String(row.isOpen),
      style: {'--at': String(at), '--depth': String(depth)},
      onclick: (/** @type {MouseEvent} */ event) => this.onClick(event, at)}, ...cells);
  }

  /** Shows which rows are chosen, active and selected, without replacing their elements. */
  mark() {
    this.grid.removeAttribute('aria-activedescendant');
    for (const element of this.body.children) {
      const at = Number(element.getAttribute('aria-rowindex')) - 2;
      const {key, object} = this.rows[at];
      const isSelected = Boolean(object) && this.selected.has(key);
      element.classList.toggle('chosen', key === this.chosen);
      element.classList.toggle('active', at === this.active);
      element.setAttribute('aria-selected', String(isSelected));
      const box = element.querySelector('input');
      if (box) box.checked = isSelected;
      if (at === this.active) this.grid.setAttribute('aria-activedescendant', element.id);
    }
    const {size} = this.selected;
    this.all.checked = size > 0 &&
      this.rows.every((row) => !row.object || this.selected.has(row.key));
    this.all.indeterminate = size > 0 && !this.all.checked;
    this.bulk.hidden = size === 0;
    this.presets.hidden = size > 0;
    if (size > 0) void screenOf('table-tools').then((tools) => tools.showBulk(this));
  }

  /** Highlights a row, and scrolls to it unless it was highlighted before. @param {string} key */
  choose(key) {
    const at = key === this.chosen ? -1 : this.rows.findIndex((row) => row.key === key);
    this.chosen = key;
    if (at >= 0) this.activate(at);
    else this.mark();
  }

  /** @param {number} at */
  activate(at) {
    const {grid, rowHeight} = this;
    this.active = Math.max(0, Math.min(at, this.rows.length - 1));
    const top = this.active * rowHeight;
    const before = grid.scrollTop;
    grid.scrollTop = Math.min(top,
        Math.max(before, top + rowHeight + this.names.offsetHeight - grid.clientHeight));
    if (grid.scrollTop === before) this.mark();
    else this.draw();
  }

  // ---- selection and input ----
  /** @param {any[]} objects the complete new selection */
  select(objects) {
    this.selected = new Map(objects.map((object) => [this.keyOf(object), object]));
    this.mark();
  }

  /** @param {number} at @param {boolean} isRange whether to select all rows from the anchor on */
  toggle(at, isRange) {
    const isOn = isRange || !this.selected.has(this.rows[at].key);
    if (!isRange) this.anchor = at;
    for (const {key, object} of
      this.rows.slice(Math.min(at, this.anchor), Math.max(at, this.anchor) + 1)) {
      if (object && isOn) this.selected.set(key, object);
      else this.selected.delete(key);
    }
    this.mark();
  }

  /** @param {number} at */
  open(at) {
    const {object, open} = this.rows[at];
    this.anchor = at;
    void (object ? this.options.open(object) : open?.());
  }

  /** @param {MouseEvent} event @param {number} at */
  onClick(event, at) {
    const target = /** @type {Element} */ (event.target);
    if (target.closest('a, button')) return;
    const {fold} = this.rows[at];
    this.active = at;
    this.grid.focus({preventScroll: true});
    if (target.closest('.check') || event.shiftKey || event.ctrlKey || event.metaKey)
      this.toggle(at, event.shiftKey);
    else if (fold && target.closest('.fold')) void fold();
    else this.open(at);
    this.mark();
  }

  /** @param {KeyboardEvent} event */
  onKey(event) {
    const {key, shiftKey} = event;
    const {active, rows} = this;
    const row = rows[active];
    const page = Math.floor(this.grid.clientHeight / this.rowHeight) - 1;
    const step = {ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -rows.length,
      End: rows.length}[key];
    const isControl = event.ctrlKey || event.metaKey;
    if (!row || event.target !== this.grid || event.altKey || (isControl && key !== 'a')) return;
    if (isControl) void screenOf('table-tools').then((tools) => tools.selectAll(this));
    else if (step) {
      if (shiftKey && this.selected.size === 0) this.anchor = active;
      this.activate(active + step);
      if (shiftKey) this.toggle(this.active, true);
    } else if (key === 'Enter') this.open(active);
    else if (key === ' ') this.toggle(active, shiftKey);
    else if (key === 'Escape' && this.selected.size > 0) this.select([]);
    else if ((key === 'Delete' || key === 'e') && this.selected.size > 0)
      void screenOf('table-tools').then((tools) => tools.changeSelected(this, key === 'Delete'));
    else if (key === 'ArrowRight' && row.isOpen) this.activate(active + 1);
    else if (row.fold && key === (row.isOpen ? 'ArrowLeft' : 'ArrowRight')) void row.fold();
    else if (key === 'ArrowLeft' && row.depth)
      this.activate(rows.findLastIndex((one, at) =>
        at < active && one.depth === Number(row.depth) - 1));
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
}
