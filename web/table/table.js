// The table of networks, addresses, VLANs and search results. It has a filter, a column menu,
// sorting, multiple selection and export, and it keeps its state in the URL. Only the visible rows
// are DOM elements, so rendering time does not depend on the number of rows.
import {Refusal, screenOf} from '../core/api.js';
import {fill, icon, make} from '../core/elements.js';
import {go, linkTo, place} from '../core/place.js';
import {Layout, textOf} from './table-layout.js';
import {Selection} from './table-selection.js';
import {exportButton, iconButton} from '../core/widgets.js';

export {metadataColumn, tagsColumn, textOf} from './table-layout.js';

const pauseMs = 200; // the delay after the last keystroke before the filter is applied
export const phone = matchMedia('screen and (max-width: 800px)');
const paper = matchMedia('print');

/**
 * @typedef {import('./table-layout.js').Column} Column
 * @typedef {import('../core/elements.js').Child} Child
 * @typedef {{key: string, object?: any, depth?: number, isOpen?: boolean, fold?: () => unknown,
 *   kind?: string, head?: string, text?: string, action?: () => Child, open?: () => unknown,
 *   load?: () => unknown}} Row
 *   A row without an object shows `head`, `text` and `action`. `load` is called when the row is
 *   visible. Rows of the kind `gap` are free space, which the user can hide.
 * @typedef {Partial<Omit<Api.Network, 'status'> & Omit<Api.Allocation, 'status'> &
 *   Omit<Api.Reservation, 'status'> & Omit<Api.Vlan, 'status'> & {status: string}>} Stored
 *   a network, an allocation, a reservation or a VLAN
 * @typedef {{filter: string, sort: string, columns: string, free: string}} State
 * @typedef {{path: string, query: import('../core/api.js').Query, keep?: (object: any) => boolean,
 *   fullest?: () => Promise<string[]>, others?: List, version?: string,
 *   explain?: (filter: string, count: number) => Promise<string[]>,
 *   join?: (objects: any[], others: any[]) => Promise<any[]>}} List
 *   `explain` returns hints about a filter's result.
 *   `others` is read with the same filter, and `join` combines the two results. A list of
 *   allocations keeps its `version` while the history names all of its changes.
 * @typedef {{name: string, label: string, noun: string, type?: string, columns: Column[],
 *   open: (object: any) => unknown, changed: () => Promise<void>, keyOf?: (object: any) => string,
 *   list?: () => List, countOthers?: (objects: any[]) => string,
 *   adopt?: (objects: any[]) => Promise<boolean>,
 *   objects?: (filter: string, hints?: string[]) => Promise<any[]>,
 *   total?: () => number | undefined,
 *   browse?: {load: () => Promise<unknown>, rows: () => Row[]}, isTree?: boolean,
 *   place?: () => {vrf: string, cidr: string}, sample?: () => Promise<any[]>,
 *   hasSelection?: boolean, filterFields?: string[],
 *   showsFree?: boolean, example?: string, presets?: Record<string, Partial<State>>,
 *   appended?: Record<string, (object: any) => unknown>}} Options
 *   `appended` has the last columns of an export.
 *   `list` or `objects` supplies the objects to filter, sort and export. `browse` supplies the rows
 *   page by page while there is no filter and no sort order. Objects without an `id` are counted
 *   by `countOthers`, and their only action is `adopt`. `place` is the rows' network.
 *   `sample` supplies the objects that decide the columns if `objects` does not. `objects` adds
 *   the server's warnings to `hints`. `filterFields` replaces the server's suggestions.
 */

/** @type {Map<string, Table>} */
const tables = new Map();

/** Updates the visible tables whose state in the URL has changed. */
export const followUrl = () => Promise.all([...tables.values()].map((table) =>
  table.element.isConnected && table.follow()));

/**
 * Shows an error in the tables inside an element that have not been read since a time.
 * @param {Element} element @param {Refusal} error @param {number} since from `performance.now()`
 */
export function failOutdated(element, error, since) {
  for (const table of tables.values())
    if (element.contains(table.element) && table.readAt < since) table.fail(error);
}

/** Returns the table that contains an element. */
export const tableAround = (/** @type {Element} */ element) =>
  [...tables.values()].find((table) => table.element.contains(element));

export class Table {
  /** @param {Options} options */
  constructor(options) {
    this.options = options;
    tables.set(options.name, this);
    /** @type {State} */
    this.state = {filter: '', sort: '', free: '', columns: ''};
    /** @type {Row[]} */
    this.rows = [];
    /** The result of the filter, or null while browsing. @type {import('./filter.js').Found?} */
    this.found = null;
    this.selected = new Selection();
    this.layout = new Layout(options);
    /** Whether the table is the narrow tree beside a network, without headings and selection. */
    this.isCompact = false;
    this.chosen = '';
    this.active = 0;
    this.ticket = this.readAt = 0;
    /** Why the rows could not be read. */
    this.failure = '';
    this.top = this.width = 0;
    /** The range of rows that currently have DOM elements, and the data from which they were
     * drawn. */
    this.drawn = {first: 0, last: 0, rows: this.rows, columns: ''};
    this.isPrinting = false;

    const tools = () => screenOf('table/table-tools');
    const filterLabel = `Filter ${options.name === 'addresses' ? 'addresses' : `${options.noun}s`}`;
    this.count = make('span', {class: 'count', role: 'status'});
    this.suggestions = make('datalist', {id: `${options.name}-filter-suggestions`});
    const suggest = (/** @type {Event} */ {type}) =>
      screenOf('table/suggestions').then((code) => code.suggest(this, type === 'focus'), () => {});
    this.filter = make('input', {type: 'search', autocomplete: 'off', spellcheck: 'false',
      placeholder: filterLabel, 'aria-label': filterLabel, list: this.suggestions.id,
      title: `Enter words, key=value or comparisons, such as ${options.example ?? 'tag=old'}`,
      oninput: () => this.onInput(), onkeydown: (/** @type {KeyboardEvent} */ event) => {
        if (event.key === 'Escape') event.stopPropagation();
        if (event.key === 'Enter' || event.key === 'ArrowDown') this.grid.focus();
      }});
    for (const name of ['focus', 'input']) this.filter.addEventListener(name, suggest);
    this.hints = make('div', {class: 'filter-hints', 'aria-live': 'polite'});
    const menu = make('div', {class: 'column-menu', role: 'group', 'aria-label': 'Shown columns',
      hidden: true});
    /** @type {HTMLElement} */
    const columns = iconButton('columns', 'Columns', async () =>
      (await tools()).toggleMenu(this, columns, menu));
    columns.setAttribute('aria-expanded', 'false');
    const exporter =
      exportButton(async (format) => (await tools()).exportRows(this, format), 'plain');
    this.presets = make('span', {class: 'presets'});
    this.tools = make('div', {class: 'tools'},
        make('div', {class: 'box'}, icon('filter'), this.filter, this.suggestions),
        this.presets, this.count,
        make('span', {class: 'table-actions'}, columns, menu, exporter));
    this.bulk = make('div', {class: 'bulk', hidden: true});
    this.all = make('input', {type: 'checkbox', 'aria-label': 'Select all', onclick: async () =>
      (this.selected.size > 0 ? this.select([]) : (await tools()).selectAll(this))});
    this.names = make('div', {class: 'row names', role: 'row'});
    this.body = make('div', {class: 'body', role: 'rowgroup'});
    this.grid = make('div', {class: 'grid', role: options.isTree ? 'treegrid' : 'grid', tabindex: 0,
      'aria-label': options.label, 'aria-multiselectable': String(this.hasSelection),
      onscroll: () => this.scroll(),
      onkeydown: (/** @type {KeyboardEvent} */ event) => this.onKey(event)}, this.names, this.body);
    this.element = make('div', {class: 'table', 'data-table': options.name}, this.tools, this.hints,
        this.grid, this.bulk);
    this.element.classList.toggle('unselectable', !this.hasSelection);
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
  /** The localStorage key of the chosen columns. Each network has its own key. */
  get columnsKey() {
    const {vrf, cidr} = this.options.place?.() ?? {};
    return `ipam-columns-${this.options.name}${cidr ? ` ${vrf} ${cidr}` : ''}`;
  }

  /** Reads the table's state from the URL. If the URL names no columns, those last chosen in this
   * browser are used. */
  readState() {
    const {name} = this.options;
    const now = place();
    const part = (/** @type {string} */ key) => now[`${name}.${key}`] ?? '';
    // Ignore the sort order in the narrow tree, because it has no headings with which the user
    // could turn sorting off.
    return {filter: part('filter'), sort: this.isCompact && !part('filter') ? '' : part('sort'),
      free: part('free'), columns: part('columns') || (localStorage.getItem(this.columnsKey) ??
        localStorage.getItem(`ipam-columns-${name}`) ?? '')};
  }

  /**
   * @param {Partial<State>} change
   * @param {boolean} isReplaced whether to replace the current browser history entry
   */
  setState(change, isReplaced = false) {
    const {name} = this.options;
    if (change.columns !== undefined) localStorage.setItem(this.columnsKey, change.columns);
    const parts = Object.fromEntries(Object.entries({...this.readState(), ...change}).map(
        ([key, value]) => [`${name}.${key}`, value]));
    if (isReplaced) location.replace(linkTo(parts));
    else go(parts);
    void this.follow();
  }

  onInput() {
    const filter = this.filter.value.trim();
    setTimeout(() => {
      if (filter === this.filter.value.trim() && this.element.isConnected)
        this.setState({filter}, filter !== '' && this.state.filter !== '');
    }, pauseMs);
  }

  async follow() {
    const [before, now] = [this.state, this.readState()];
    const isFreeShown = now.free === 'on' && before.free !== 'on'; // It may not have been read.
    if (now.filter !== before.filter || now.sort !== before.sort || isFreeShown)
      return this.refresh();
    this.state = now;
    return JSON.stringify(now) === JSON.stringify(before) ? undefined : this.update();
  }

  get showsFree() {
    if (this.isCompact) return false;
    return this.state.free ? this.state.free === 'on' : this.options.showsFree ?? false;
  }

  get hasSelection() {
    return !this.isCompact && this.options.hasSelection !== false;
  }

  /** @param {boolean} isCompact */
  setCompact(isCompact) {
    if (isCompact === this.isCompact) return;
    this.isCompact = isCompact;
    this.element.classList.toggle('compact', isCompact);
    this.grid.setAttribute('aria-multiselectable', String(this.hasSelection));
    this.selected.clear();
    this.drawn.rows = [];
  }

  /** Forgets the rows, before the table shows another set of objects. */
  clear() {
    ++this.ticket;
    this.selected.clear();
    this.rows = [];
    fill(this.count);
    this.layout.sample = null;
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
    // The user may have started typing before the first refresh.
    if (filter !== this.filter.value.trim() && (isOther || (ticket === 1 && filter)))
      this.filter.value = filter;
    const {browse, sample, isTree} = this.options;
    this.grid.setAttribute('aria-busy', 'true');
    let found = null;
    try {
      // Pages start at an address, which is ambiguous in a flat list of all VRFs.
      if (browse && !filter && !sort && (isTree || this.options.place?.().vrf))
        await browse.load();
      else found = await (await screenOf('table/filter')).find(this, () => ticket !== this.ticket);
      const objects = sample ? !this.isCompact && await sample() : found?.all;
      if (objects && ticket === this.ticket) this.layout.sample = objects;
    } catch (error) {
      if (error instanceof Refusal && ticket === this.ticket) this.fail(error);
      throw error;
    } finally {
      if (ticket === this.ticket) this.grid.removeAttribute('aria-busy');
    }
    if (ticket !== this.ticket) return;
    [this.found, this.failure, this.readAt] = [found, '', performance.now()];
    const shown = this.rows;
    if (isOther) {
      this.rows = [];
      this.active = this.grid.scrollTop = 0;
    }
    this.update();
    if (this.selected.size === 0) return;
    this.selected.update(shown, this.rows);
    this.mark();
  }

  /** Replaces the rows and their count with an error. @param {Refusal} error */
  fail({message}) {
    [this.found, this.failure] = [null, message];
    this.selected.clear();
    this.update();
  }

  keyOf = (/** @type {any} */ object) => this.options.keyOf?.(object) ?? object.id;

  /** Rebuilds the rows from the loaded data, and keeps the visible rows at their position. */
  update() {
    const {browse, noun, countOthers, total} = this.options;
    const first = Math.floor(this.grid.scrollTop / this.rowHeight);
    const [activeKey, firstKey] = [this.active, first].map((at) => this.rows[at]?.key);
    /** @type {Row[]} */
    const rows = this.failure ? [{key: 'failure', kind: 'refused',
      text: `This list could not be loaded: ${this.failure}`,
      action: () => make('button', {class: 'link', onclick: this.options.changed}, 'Try again')}] :
      this.found?.objects.map((object) => ({key: this.keyOf(object), object})) ??
      browse?.rows().filter((row) => this.showsFree || row.kind !== 'gap') ?? [];
    const plural = `${noun}s`;
    const refusal = this.found?.refusal;
    this.filter.ariaInvalid = refusal ? 'true' : null;
    const hints = this.found?.hints?.join('\n') ?? '';
    if (hints !== this.hints.textContent) this.hints.textContent = hints;
    if (refusal) rows.push({key: 'refusal', kind: 'refused', text: refusal});
    if (this.found?.warning)
      rows.unshift({key: 'warning', kind: 'warning', text: this.found.warning});
    if (rows.length === 0)
      rows.push({key: 'none', text: `No ${plural}${this.state.filter && ' match the filter'}.`});
    this.rows = rows;
    this.selected.follow(rows);
    const all = total?.() ?? this.found?.total;
    const others = countOthers ? rows.filter(({object}) => object && !object.id) : [];
    const othersText = countOthers?.(others.map(({object}) => object));
    const matches = this.state.filter || all === undefined ?
      rows.filter((row) => row.object).length - others.length : all;
    const numbers = this.state.filter && all !== undefined ? [matches, all] : [matches];
    const hasMore = all === undefined && rows.some(({kind, load}) => load || kind === 'link');
    fill(this.count, this.failure ? 'Not loaded' : refusal ? 'Invalid filter' :
      make('span', {}, numbers.map((one) => one.toLocaleString('en')).join(' of '),
          `${hasMore ? '+' : ''} ${numbers.at(-1) === 1 ? noun : plural}`,
          othersText ? `, ${othersText}` : null));
    this.grid.setAttribute('aria-rowcount', String(rows.length + 1));
    this.body.style.setProperty('--rows', String(rows.length));
    const at = rows.findIndex((row) => row.key === activeKey);
    this.active = Math.min(at < 0 ? this.active : at, rows.length - 1);
    const now = first > 0 ? rows.findIndex((row) => row.key === firstKey) : -1;
    if (now >= 0 && now !== first) this.grid.scrollTop += (now - first) * this.rowHeight;
    this.element.classList.toggle('filtered', this.state.filter !== '');
    this.drawPresets();
    this.layout.measure(this.state);
    this.arrange();
  }

  /** Draws the presets, which are buttons that turn a predefined filter on and off. */
  drawPresets() {
    const presets = Object.entries(this.options.presets ?? {});
    if (presets.length !== this.presets.children.length) {
      fill(this.presets, ...presets.map(([text, state]) => make('button', {class: 'plain',
        onclick: () => this.setState(this.state.filter === state.filter ? {filter: '', sort: ''} :
          state)}, text)));
    }
    presets.forEach(([, {filter}], i) =>
      this.presets.children[i].setAttribute('aria-pressed', String(filter === this.state.filter)));
  }

  // ---- columns ----
  get columns() {
    return this.layout.shown;
  }

  arrange() {
    if (this.rows.length === 0) return;
    const medium = this.isCompact ? 'side' : this.isPrinting ? 'paper' :
      phone.matches ? 'phone' : 'desktop';
    const {tracks, needed, first} = this.layout.arrange(this.state, medium, this.grid.clientWidth);
    this.grid.style.setProperty('--columns', tracks);
    this.grid.style.setProperty('--needed', `${needed}px`);
    this.grid.style.setProperty('--first', `${first}px`);
    this.drawNames();
    this.scroll();
  }

  drawNames() {
    const {sort} = this.state;
    const text =
      JSON.stringify([sort, this.columns.map((one) => [one.key, one.label, one.isNumber])]);
    if (this.names.dataset.shown === text) return;
    this.names.dataset.shown = text;
    fill(this.names, this.options.hasSelection !== false &&
      make('span', {class: 'check', role: 'columnheader'}, this.all,
          make('span', {class: 'hidden'}, 'Selection')),
    ...this.columns.map(({key, label, isNumber, isBar}) => {
      const order = {[key]: 'ascending', [`-${key}`]: 'descending'};
      const [first, second] = isNumber ? [`-${key}`, key] : [key, `-${key}`];
      const next = sort === first ? second : sort === second ? '' : first;
      return make('span', {role: 'columnheader', class: isBar ? 'share' : isNumber && 'number',
        'aria-sort': Object.hasOwn(order, sort) && order[sort]},
      make('button', {title: `Sort by ${label}`,
        onclick: () => this.setState({sort: next})}, label),
      make('i', {class: 'resize', onpointerdown: async (/** @type {PointerEvent} */ event) => {
        event.preventDefault();
        (await screenOf('table/table-tools')).resize(this, key, event);
      }}));
    }));
  }

  /** Handles a resize. If the content above the table changes its height, the selected row keeps
   * its position on the screen. */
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
    return phone.matches ? 36 : 28;
  }

  /** Returns the range of rows that need DOM elements: the visible ones, and one more on each
   * side. */
  range() {
    if (this.isPrinting) return [0, this.rows.length];
    const first = Math.max(0, Math.floor(this.grid.scrollTop / this.rowHeight) - 1);
    return [first, Math.min(this.rows.length,
        first + Math.ceil(this.grid.clientHeight / this.rowHeight) + 2)];
  }

  /** Recreates the elements of all visible rows. Call it after the rows' objects have changed. */
  draw() {
    this.drawn.rows = [];
    this.scroll();
  }

  /** Adds and removes the elements of the rows that have entered or left the screen. */
  scroll() {
    const [first, last] = this.range();
    const {body, drawn, rows} = this;
    const columns = this.columns.map(({key}) => key).join() + this.rowHeight;
    const elementsOf = (/** @type {number} */ from, /** @type {number} */ to) =>
      rows.slice(from, to).map((row, i) => this.drawRow(row, from + i));
    if (drawn.rows !== rows || drawn.columns !== columns || first >= drawn.last ||
        last <= drawn.first) fill(body, ...elementsOf(first, last));
    else {
      for (let at = drawn.first; at < first; ++at) body.firstChild?.remove();
      for (let at = last; at < drawn.last; ++at) body.lastChild?.remove();
      body.prepend(...elementsOf(first, drawn.first));
      body.append(...elementsOf(drawn.last, last));
    }
    this.drawn = {first, last, rows, columns};
    this.mark();
    for (const row of rows.slice(first, last)) void row.load?.();
  }

  /** @param {Row} row @param {number} at */
  drawRow(row, at) {
    const {isTree, name} = this.options;
    const {object, depth = 0} = row;
    const cell = (/** @type {string} */ kind, /** @type {Child[]} */ ...parts) =>
      make('span', {class: kind, role: 'gridcell'}, ...parts);
    const fold = isTree && make('span', {class: 'fold'},
        row.fold && icon(row.isOpen ? 'down' : 'right'));
    // Set `--depth` only on the element that needs it. On the whole row, it would make the browser
    // compute a separate style for each cell.
    const style = depth > 0 && {'--depth': String(depth)};
    const cells = !object ? [cell('note',
        make('span', {class: row.head ? 'first headed' : 'first', style}, fold,
            row.head && make('span', {class: 'mono'}, `${row.head} `)),
        make('span', {class: 'text', title: row.kind === 'warning' && row.text}, row.text),
        row.action?.())] :
      [this.hasSelection && cell('check', make('input', {type: 'checkbox', tabindex: -1,
        'aria-label': `Select ${textOf(this.columns[0], object)}`})),
      ...this.columns.map((column, i) => {
        const text = textOf(column, object);
        const one = cell([i === 0 && 'first', column.isMono && 'mono',
          column.isBar ? 'share' : column.isNumber && 'number'].filter(Boolean).join(' '),
        i === 0 && fold, column.cell?.(object) ?? text);
        if (i === 0 && style) one.style.setProperty('--depth', String(depth));
        if (text.length > 12) one.title = text;
        // Take links out of the tab order, so that the table is a single tab stop. Enter opens the
        // object's page, which has the same links.
        for (const link of one.getElementsByTagName('a')) link.tabIndex = -1;
        return one;
      })];
    return make('div', {id: `${name}-${at}`, class: `row ${object ? 'object' : row.kind ?? ''}`,
      role: 'row', 'data-key': row.key, 'aria-rowindex': at + 2, 'aria-level': isTree && depth + 1,
      'aria-expanded': row.fold && String(row.isOpen),
      style: {top: `${at * this.rowHeight}px`},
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
    if (size > 0) void screenOf('table/table-tools').then((tools) => tools.showBulk(this));
  }

  /**
   * Highlights a row. It also scrolls to the row, unless the row was already highlighted.
   * @param {string} key
   */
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
    else this.scroll();
  }

  // ---- selection and input ----
  /** @param {any[]} objects the complete new selection */
  select(objects) {
    this.selected.clear();
    for (const object of objects) this.selected.set(this.keyOf(object), object);
    this.mark();
  }

  /** @param {number} at @param {boolean} isRange whether to select all rows from the anchor on */
  toggle(at, isRange) {
    if (this.hasSelection) this.selected.toggle(this.rows, at, isRange);
    this.mark();
  }

  /** @param {number} at */
  open(at) {
    const {key, object, open} = this.rows[at];
    this.selected.anchor = key;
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
    if (isControl && key === 'c' && this.selected.size > 0 && !String(document.getSelection()))
      void screenOf('table/table-tools').then((tools) => tools.copySelected(this));
    if (!row || event.target !== this.grid || event.altKey || (isControl && key !== 'a')) return;
    if (isControl && !this.hasSelection) return;
    if (isControl) void screenOf('table/table-tools').then((tools) => tools.selectAll(this));
    else if (step) {
      if (shiftKey && this.selected.size === 0) this.selected.anchor = row.key;
      this.activate(active + step);
      if (shiftKey) this.toggle(this.active, true);
    } else if (key === 'Enter') this.open(active);
    else if (key === ' ') this.toggle(active, shiftKey);
    else if (key === 'Escape' && this.selected.size > 0) this.select([]);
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
