// The expandable network tree. Only the visible rows are DOM elements, so rendering time does not
// depend on the number of networks.
import {shortNumber} from './addresses.js';
import {characterWidth, counted, fill, make, tagList} from './elements.js';
import {Level, find, pageSize} from './levels.js';

const rowHeight = 28;
const columnsName = 'ipam-columns';
const columnWidth = 96;
const indent = 16; // a level
const foldWidth = 24; // the mark before a CIDR
const pauseMs = 200; // after a key, before it is filtered

/** @typedef {import('./levels.js').Row} Row */

/** The parts of a network's addresses: allocated, in child networks, kept back. */
function bar(/** @type {any} */ stats) {
  const total = Number(stats.total_ips);
  const delegated = Number(stats.delegated_ips);
  const part = (/** @type {number} */ count) =>
    make('i', {style: {width: `${total ? (100 * count) / total : 0}%`}});
  return make('span', {class: 'use'}, part(Number(stats.allocated_ips)), part(delegated),
      part(Number(stats.reserved_ips) - delegated));
}

const percent = (/** @type {any} */ stats) => {
  const used = 100 * (1 - Number(stats.available_ips) / Number(stats.total_ips || 1));
  return used > 0 && used < 1 ? '<1%' : `${Math.floor(used)}%`;
};

/** What a network has in a column that was added: an attribute, or a key of its metadata. */
const valueOf = (/** @type {any} */ network, /** @type {string} */ column) =>
  String((column.startsWith('metadata.') ? network.metadata?.[column.slice(9)] : network[column]) ??
      '');

/** What a row says that is no network. @param {Row} row */
function textOf(row) {
  if (row.kind !== 'others') return row.kind === 'earlier' ? 'Show previous networks' : 'Loading …';
  const {others} = row.level;
  return others === Infinity ? 'Show all' : `Show ${others?.toLocaleString('en')} more`;
}

export class Tree {
  /**
   * @param {Element} element
   * @param {{choose: (cidr: string) => void, makeNetwork: (cidr: string) => void}} actions
   */
  constructor(element, actions) {
    this.actions = actions;
    /** @type {Row[]} */
    this.rows = [];
    this.chosen = '';
    this.active = 0;
    /** @type {Level} */
    this.whole = new Level('', null);
    /** What a filter has found; null: there is none. @type {Level | null} */
    this.found = null;
    /** @type {string[]} */
    this.columns = JSON.parse(localStorage.getItem(columnsName) ?? '[]');
    this.count = make('span', {role: 'status'});
    this.filter = make('input', {type: 'search', placeholder: 'Filter',
      'aria-label': 'Filter networks',
      autocomplete: 'off', spellcheck: 'false', oninput: () => this.wait(),
      onkeydown: (/** @type {KeyboardEvent} */ event) => event.key === 'Enter' &&
        this.grid.focus()});
    this.names = make('div', {class: 'row names', role: 'row'});
    this.body = make('div', {class: 'body', role: 'rowgroup'});
    this.grid = make('div', {class: 'grid', role: 'treegrid', tabindex: 0, 'aria-label': 'Networks',
      onscroll: () => this.draw(), onkeydown: (/** @type {KeyboardEvent} */ event) =>
        this.onKey(event)},
    this.names, this.body);
    fill(element, make('div', {class: 'head'}, this.count, this.filter, this.chooser(),
        make('button', {class: 'plain', onclick: () => actions.makeNetwork('')}, 'New network')),
        this.grid);
    this.showColumns();
    new ResizeObserver(() => this.draw()).observe(this.grid);
  }

  /** @param {string} vrf */
  async show(vrf) {
    const level = new Level(vrf, null);
    await level.load();
    this.whole = level;
    this.found = null;
    this.filter.value = '';
    this.update();
  }

  /**
   * Reads again what is on the screen.
   * @param {Set<string> | null} touched ids of networks whose addresses changed; null: any of them
   * @param {any[]} known those of them that have been read already
   */
  async refresh(touched, known = []) {
    if (!touched) {
      await this.whole.refresh();
      if (this.found) this.found = await find(this.whole, this.filter.value.trim());
      return this.update();
    }
    const fresh = new Map(known.map((network) => [network.id, network]));
    /** @type {Set<Level>} */
    const levels = new Set();
    const [first, last] = this.range();
    for (const row of this.rows.slice(first, last)) {
      if (row.kind !== 'network' || !touched.has(row.network.id)) continue;
      const one = fresh.get(row.network.id);
      if (one) row.network.stats = one.stats;
      else levels.add(row.level);
    }
    await Promise.all([...levels].filter((level) => level.others === null).map((level) =>
        level.load()));
    return levels.size > 0 ? this.update() : this.draw();
  }

  /** @param {string} id of a network */
  shows(id) {
    const [first, last] = this.range();
    return this.rows.slice(first, last).some((row) => row.kind === 'network' &&
        row.network.id === id);
  }

  // ---- filter and columns ----
  wait() {
    const text = this.filter.value.trim();
    setTimeout(() => text === this.filter.value.trim() && void this.search(text), pauseMs);
  }

  /** @param {string} text */
  async search(text) {
    const found = text ? await find(this.whole, text) : null;
    if (text !== this.filter.value.trim()) return;
    this.found = found;
    this.active = 0;
    this.grid.scrollTop = 0;
    this.update();
  }

  /** Attributes and keys of metadata, of which each may have a column. */
  chooser() {
    const list = make('div', {class: 'menu'});
    const pick = (/** @type {string} */ name) => make('label', {class: 'check'},
        make('span', {}, name.replace('metadata.', '')),
        make('input', {type: 'checkbox', checked: this.columns.includes(name), onchange: () => {
          this.columns = this.columns.includes(name) ? this.columns.filter((one) => one !== name) :
            [...this.columns, name];
          localStorage.setItem(columnsName, JSON.stringify(this.columns));
          this.showColumns();
          this.draw();
        }}));
    const open = () => {
      const keys = this.rows.flatMap((row) =>
        (row.kind === 'network' ? Object.keys(row.network.metadata ?? {}) : []));
      const names = ['status', 'gateway', 'strategy', ...keys.map((key) => `metadata.${key}`),
      ...this.columns];
      fill(list, ...[...new Set(names)].map(pick));
    };
    const details = make('details', {ontoggle: open}, make('summary', {class: 'plain'}, 'Columns'),
        list);
    document.addEventListener('click', ({target}) => {
      if (!details.contains(/** @type {Node} */ (target))) details.open = false;
    });
    return details;
  }

  showColumns() {
    const names = ['network', 'description',
      ...this.columns.map((name) => name.replace('metadata.', '')),
      'used', '', 'free'];
    fill(this.names, ...names.map((name) => make('span', {role: 'columnheader'}, name)));
    this.names.hidden = this.columns.length === 0;
    this.grid.style.setProperty('--more', this.columns.map(() => `${columnWidth}px`).join(' '));
    const page = document.documentElement.style;
    page.setProperty('--many', this.columns.length > 0 ? '1' : '0');
    page.setProperty('--wide', `${this.columns.length * columnWidth}px`);
  }

  // ---- rows ----
  /** Makes the rows anew; what is on the screen stays where it is. */
  update() {
    const keyOf = (/** @type {Row | undefined} */ row) => row && `${row.kind} ${row.cidr}`;
    const [active, first] = [this.active, Math.floor(this.grid.scrollTop / rowHeight)]
        .map((at) => keyOf(this.rows[at]));
    const before = this.rows.findIndex((row) => keyOf(row) === first);
    this.rows = (this.found ?? this.whole).rows();
    const at = this.rows.findIndex((row) => keyOf(row) === active);
    this.active = Math.max(0, Math.min(at < 0 ? this.active : at, this.rows.length - 1));
    const now = this.rows.findIndex((row) => keyOf(row) === first);
    const networks = this.rows.filter((row) => row.kind === 'network').length;
    fill(this.count, counted(networks, 'network'));
    this.grid.setAttribute('aria-rowcount', String(this.rows.length + 1));
    this.body.style.setProperty('height', `${this.rows.length * rowHeight}px`);
    const widest = this.rows.reduce((width, {cidr, depth}) =>
      Math.max(width, cidr.length * characterWidth + depth * indent), 0);
    this.grid.style.setProperty('--cidr', `${widest + foldWidth}px`);
    if (now >= 0 && now !== before) this.grid.scrollTop += (now - before) * rowHeight;
    this.draw();
  }

  /**
   * Unfolds what is around a network and shows its row.
   * @param {any[]} path from the outermost one to it
   */
  async reveal(path) {
    this.chosen = path.at(-1)?.cidr ?? '';
    const isShown = () => this.rows.findIndex((row) => row.cidr === this.chosen &&
        row.kind === 'network');
    if (isShown() < 0) {
      if (this.found) this.filter.value = '';
      this.found = null;
      // All at once: the path says what there is to unfold.
      const reads = [];
      let level = this.whole;
      for (const [depth, network] of path.entries()) {
        const isFar = level.networks.length > 0 || path[depth - 1]?.children_count > pageSize;
        if (!level.networks.some((one) => one.id === network.id))
          reads.push(level.load(isFar ? network.cidr.split('/')[0] : ''));
        if (depth === path.length - 1) break;
        const below = level.open.get(network.id) ?? new Level(level.vrf, network);
        level.open.set(network.id, below);
        level = below;
      }
      await Promise.all(reads);
      this.update();
    }
    const at = isShown();
    if (at >= 0) this.activate(at);
    else this.draw();
  }

  /**
   * @param {Level} level
   * @param {any} network
   */
  async unfold(level, network) {
    const below = new Level(level.vrf, network);
    await below.load();
    level.open.set(network.id, below);
    return below;
  }

  /** @param {number} at */
  activate(at) {
    this.active = Math.max(0, Math.min(at, this.rows.length - 1));
    const top = this.active * rowHeight;
    if (top < this.grid.scrollTop) this.grid.scrollTop = top;
    const bottom = top + rowHeight + this.names.offsetHeight - this.grid.clientHeight;
    if (bottom > this.grid.scrollTop) this.grid.scrollTop = bottom;
    this.draw();
  }

  /** The rows that are elements: those on the screen and some around. */
  range() {
    const first = Math.max(0, Math.floor(this.grid.scrollTop / rowHeight) - 5);
    return [first, Math.min(this.rows.length,
        first + Math.ceil(this.grid.clientHeight / rowHeight) + 10)];
  }

  draw() {
    const [first, last] = this.range();
    const shown = this.rows.slice(first, last);
    fill(this.body, ...shown.map((row, i) => this.drawRow(row, first + i)));
    const hasActive = this.active >= first && this.active < last;
    if (hasActive) this.grid.setAttribute('aria-activedescendant', `row-${this.active}`);
    else this.grid.removeAttribute('aria-activedescendant');
    for (const row of shown)
      if (row.kind === 'more' && !row.level.isReading)
        void row.level.more().then(() => this.update());
  }

  /**
   * @param {Row} row
   * @param {number} at
   */
  drawRow(row, at) {
    const isOpen = row.kind === 'network' && row.level.open.has(row.network.id);
    const hasChildren = row.kind === 'network' && row.network.children_count > 0;
    const isAround = row.kind === 'network' && this.found && !row.network.isFound &&
      row.level.others !== null;
    const classes = ['row', row.kind, row.cidr && row.cidr === this.chosen && 'chosen',
      at === this.active && 'active', isAround && 'around'];
    return make('div', {id: `row-${at}`, class: classes.filter(Boolean).join(' '), role: 'row',
      'aria-level': row.depth + 1, 'aria-rowindex': at + 2,
      'aria-expanded': hasChildren ? String(isOpen) : null,
      'aria-selected': String(row.cidr !== '' && row.cidr === this.chosen),
      style: {top: `${at * rowHeight}px`, '--depth': String(row.depth)},
      onclick: (/** @type {MouseEvent} */ event) => {
        this.active = at;
        const isFold = event.target instanceof Element && event.target.closest('.fold');
        if (isFold) void this.fold(row);
        else this.open(row);
      }},
    make('span', {class: 'cidr', role: 'gridcell'},
        make('span', {class: 'fold', 'aria-hidden': 'true'},
            hasChildren ? (isOpen ? '▾' : '▸') : ''),
        make('span', {class: row.cidr ? 'mono' : 'quiet'}, row.cidr || textOf(row))),
    ...this.cells(row));
  }

  /** @param {Row} row */
  cells(row) {
    const cell = (/** @type {string} */ name, /** @type {any[]} */ ...children) =>
      make('span', {class: name, role: 'gridcell'}, ...children);
    if (row.kind === 'free')
      return [cell('quiet', row.isAll ? 'free' : 'largest free block in this unused range')];
    if (row.kind !== 'network') return [];
    const {network} = row;
    return [cell('name', network.description ||
        make('span', {class: 'quiet'}, Object.values(network.metadata ?? {})
        .join(', ')), network.tags.length > 0 && tagList(network.tags)),
      ...this.columns.map((name) => cell('name quiet', valueOf(network, name))),
      cell('', network.stats && bar(network.stats)),
      cell('mono number', network.stats && percent(network.stats)),
      cell('mono number quiet', network.stats && shortNumber(network.stats.available_ips))];
  }

  /** @param {Row} row */
  open(row) {
    if (row.kind === 'network') this.actions.choose(row.cidr);
    else if (row.kind === 'free') this.actions.makeNetwork(row.cidr);
    else if (row.kind !== 'more') void row.level.load('').then(() => this.update());
    this.draw();
  }

  /** @param {Row} row */
  async fold(row) {
    if (row.kind !== 'network' || row.network.children_count === 0) return;
    if (!row.level.open.delete(row.network.id)) await this.unfold(row.level, row.network);
    this.update();
  }

  /** @param {KeyboardEvent} event */
  onKey(event) {
    const row = this.rows[this.active];
    const page = Math.floor(this.grid.clientHeight / rowHeight) - 1;
    const steps = {ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page,
      Home: -this.rows.length, End: this.rows.length};
    const isOpen = row?.kind === 'network' && row.level.open.has(row.network.id);
    if (event.ctrlKey || event.altKey || event.metaKey) return;
    if (event.key in steps)
      this.activate(this.active + steps[/** @type {keyof typeof steps} */ (event.key)]);
    else if (!row) return;
    else if (event.key === 'Enter' || event.key === ' ') this.open(row);
    else if (event.key === 'ArrowRight' && isOpen) this.activate(this.active + 1);
    else if (event.key === 'ArrowRight') void this.fold(row);
    else if (event.key === 'ArrowLeft' && isOpen) void this.fold(row);
    else if (event.key === 'ArrowLeft' && row.depth > 0)
      this.activate(this.rows.findLastIndex((one, at) => at < this.active &&
          one.depth < row.depth));
    else return;
    event.preventDefault();
  }
}
