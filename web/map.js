// The map of a network, drawn as equal cells on one canvas. A cell that covers several addresses
// shows its utilization and zooms in when clicked. A cell that covers one address shows the last
// number of that address and opens it when clicked.
import {formatAddress, formatPrefix, lastOf, parseAddress, parsePrefix,
  prefixOf} from './addresses.js';
import {isPast, read, screenOf} from './api.js';
import {fill, hostName, make} from './elements.js';
import {go} from './place.js';

const cellsWanted = 1024;
const shortScreen = matchMedia('(max-height: 800px) and (min-width: 901px)');
const flashMs = 700;
const namesAtOnce = 200;

/** What a letter of `states` means. */
const states = {'.': 'free', a: 'allocated', d: 'in a subnet', g: 'gateway',
  r: 'reserved', q: 'in quarantine', '-': 'network or broadcast address'};
/** @type {Record<string, string>} */
const plurals = {[states.d]: 'in subnets', [states['-']]: 'network and broadcast addresses'};

/** @param {string} letter */
export const nameOfState = (letter) => states[/** @type {keyof typeof states} */ (letter)] ?? '';

/** "12 free, 1 gateway". @param {string} letters */
export function countStates(letters) {
  const counts = Object.entries(states).map(([letter, name]) =>
      ({name, count: letters.split(letter).length - 1}));
  return counts.filter(({count}) => count > 0).map(({name, count}) =>
      `${count} ${(count > 1 && plurals[name]) || name}`).join(', ');
}

/**
 * @typedef {{first: import('./addresses.js').Address, size: bigint, count: number,
 *   data: any}} Shown
 */

export class AddressMap {
  /**
   * @param {{openAddress: (ip: string) => void, openCell: (cidr: string) => Promise<boolean>,
   *   zoom: (zoom: string) => void}} actions `openCell` returns true if it opened a subnet
   */
  constructor(actions) {
    this.actions = actions;
    /** @type {Shown | null} */
    this.shown = null;
    this.active = 0;
    /** @type {[string, string][]} the ranges that were opened, the outermost first */
    this.path = [];
    /** @type {Map<string, string>} names of addresses, as far as the table has them */
    this.names = new Map();
    /** The address that the sheet shows. */
    this.chosen = '';
    /** Cells that have just changed. @type {Set<number>} */
    this.changed = new Set();
    /** @type {import('./observations.js').Marks | null} */
    this.marks = null;
    this.findings = make('div', {class: 'legend findings', hidden: true});
    this.isCalm = matchMedia('(prefers-reduced-motion: reduce)');
    this.canvas = make('canvas', {tabindex: 0, role: 'img', 'aria-roledescription': 'map',
      onclick: (/** @type {MouseEvent} */ event) => this.onClick(event),
      onmousemove: (/** @type {MouseEvent} */ event) => this.onMove(event),
      onkeydown: (/** @type {KeyboardEvent} */ event) => this.onKey(event),
      onfocus: () => this.draw(), onblur: () => this.draw()});
    this.crumbs = make('nav', {class: 'crumbs', 'aria-label': 'Map zoom level'});
    this.said = make('p', {class: 'said', role: 'status'});
    this.element = make('div', {class: 'map'}, make('div', {class: 'cells'}, this.canvas),
        make('div', {class: 'below'}, this.crumbs, legend(), this.findings, this.said));
    new ResizeObserver(() => this.draw()).observe(this.element);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.draw());
  }

  /**
   * @param {any} network
   * @param {string} zoom the opened ranges, as `FIRST-LAST,FIRST-LAST`
   */
  async show(network, zoom) {
    if (this.network?.id !== network.id || zoom !== zoomOf(this.path)) {
      this.active = 0;
      if (this.marks) this.setMarks(null);
    }
    const whole = /** @type {import('./addresses.js').Prefix} */ (parsePrefix(network.cidr));
    const isInside = (/** @type {string} */ ip) => {
      const value = parseAddress(ip)?.value ?? -1n;
      return value >= whole.value && value <= lastOf(whole).value;
    };
    this.path = /** @type {[string, string][]} */ (zoom.split(',').map((one) => one.split('-'))
        .filter((range) => range.length === 2 && range.every(isInside)));
    this.network = network;
    await this.load();
  }

  /**
   * Marks the cells that need attention.
   * @param {any} network
   * @param {import('./observations.js').Observations | null} observations
   */
  async mark(network, observations) {
    const {shown} = this;
    const marks = shown && observations && await observations.marksOf(shown);
    if (network === this.network && shown === this.shown && (marks || this.marks))
      this.setMarks(marks);
  }

  /** @param {import('./observations.js').Marks | null} marks */
  setMarks(marks) {
    this.marks = marks;
    this.findings.hidden = !marks?.cells.size;
    marks?.showLegend(this.findings, go);
    this.draw();
  }

  /** @param {string} ip empty: none */
  choose(ip) {
    if (ip === this.chosen) return;
    this.chosen = ip;
    this.draw();
    const value = parseAddress(ip)?.value;
    if (value !== undefined && this.shown && this.statesOf(value, value))
      this.reveal(Number(value - this.shown.first.value));
  }

  /** Scrolls a map that is taller than its frame to a cell. @param {number} cell */
  reveal(cell) {
    const frame = /** @type {Element} */ (this.canvas.parentElement);
    const step = this.cellHeight() + (this.shown?.data.states ? 2 : 1);
    const top = Math.floor(cell / this.columns()) * step;
    frame.scrollTop = Math.min(top, Math.max(frame.scrollTop, top + step + 2 - frame.clientHeight));
  }

  /**
   * The states of addresses, a letter each; empty where the map does not show each of them.
   * @param {bigint} first
   * @param {bigint} last
   */
  statesOf(first, last) {
    if (!this.shown?.data.states || this.element.hidden) return '';
    const at = first - this.shown.first.value;
    const end = last - this.shown.first.value;
    return at >= 0n && end < BigInt(this.shown.count) ?
      this.shown.data.states.slice(Number(at), Number(end) + 1) : '';
  }

  async load() {
    const [first, last] = this.path.at(-1) ?? [];
    const network = this.network;
    const data = isPast() ?
      await (await screenOf('past')).mapOf(network, first, last, cellsWanted) :
      (await read(`networks/${network.id}/map`, {first, last, cells: cellsWanted})).data;
    if (network !== this.network) return;
    this.element.hidden = !data;
    if (!data) return;
    this.element.classList.toggle('heat', !data.states);
    const lowest = parseAddress(data.first);
    if (!lowest) return;
    const before = this.shown;
    this.shown = {first: lowest, size: BigInt(data.addresses_per_cell), data,
      count: (data.states ?? data.allocated).length};
    if (before && before.data.first === data.first && before.data.last === data.last)
      this.flash(before.data);
    this.active = Math.min(this.active, this.shown.count - 1);
    this.drawCrumbs();
    this.draw();
  }

  /** Shows for a moment what has changed. @param {any} before the data that was shown */
  flash(before) {
    if (this.isCalm.matches) return;
    const now = this.shown?.data;
    const parts = now.states ? ['states'] : ['allocated', 'delegated', 'reserved'];
    for (let cell = 0; cell < (this.shown?.count ?? 0); ++cell)
      if (parts.some((part) => before[part]?.[cell] !== now[part][cell])) this.changed.add(cell);
    if (this.changed.size === 0) return;
    setTimeout(() => {
      this.changed.clear();
      this.draw();
    }, flashMs);
  }

  drawCrumbs() {
    const part = (/** @type {string} */ text, /** @type {number} */ depth) =>
      make('button', {class: 'plain mono', onclick: () => this.leave(depth)}, text);
    fill(this.crumbs, ...(this.path.length === 0 ? [] : [part(this.network.cidr, 0),
      ...this.path.map(([first, last], i) => part(nameOf(first, last), i + 1))]));
  }

  /** @param {number} depth how many of the opened ranges stay */
  leave(depth) {
    this.actions.zoom(zoomOf(this.path.slice(0, depth)));
  }

  /** The address panel does not change the number of columns, and so the height stays the same. */
  columns() {
    const isNarrow = this.element.clientWidth < 440;
    return (this.shown?.data.states ? 32 : 64) / (isNarrow ? 2 : 1);
  }

  cellHeight() {
    if (!this.shown?.data.states) return shortScreen.matches || this.columns() < 64 ? 8 : 12;
    return shortScreen.matches || this.shown.count > 256 ? 17 : 24;
  }

  /** The first and the last address of a cell. */
  rangeOf(/** @type {number} */ cell) {
    const {first, size} = /** @type {Shown} */ (this.shown);
    const value = first.value + BigInt(cell) * size;
    const last = parseAddress(this.shown?.data.last)?.value ?? value;
    const end = value + size - 1n;
    return {first: {family: first.family, value}, last: end < last ? end : last};
  }

  draw() {
    const room = this.canvas.clientWidth;
    if (!this.shown || room === 0) return;
    const {data, count} = this.shown;
    const columns = this.columns();
    const gap = data.states ? 2 : 1;
    const width = (room - gap * (columns - 1)) / columns;
    const height = this.cellHeight();
    const rows = Math.ceil(count / columns);
    const scale = devicePixelRatio;
    this.canvas.width = Math.round(room * scale);
    this.canvas.height = Math.round((rows * (height + gap) + 2) * scale);
    this.canvas.style.setProperty('height', `${rows * (height + gap) + 2}px`);
    const context = /** @type {CanvasRenderingContext2D} */ (this.canvas.getContext('2d'));
    context.scale(scale, scale);
    context.textAlign = 'center';
    context.textBaseline = 'middle';
    const paint = new Paint(context, getComputedStyle(this.canvas));
    const chosen = data.states ? parseAddress(this.chosen)?.value ?? -1n : -1n;
    for (let cell = 0; cell < count; ++cell) {
      const x = (cell % columns) * (width + gap);
      const y = Math.floor(cell / columns) * (height + gap) + 1;
      const number = data.states ? this.lastNumber(cell) : '';
      if (data.states) paint.address(data.states[cell], number, x, y, width, height);
      else paint.share(data, cell, x, y, width, height);
      this.marks?.draw(paint, cell, number, [x, y, width, height]);
      const isActive = cell === this.active && document.activeElement === this.canvas;
      if (isActive || this.shown.first.value + BigInt(cell) === chosen)
        paint.outline(x, y, width, height);
      else if (this.changed.has(cell)) paint.outline(x, y, width, height, paint.colours.kept);
    }
    this.canvas.setAttribute('aria-label', this.describe(this.active));
  }

  /** The last octet, or the last group; where a /24 of several begins, the octet before, too. */
  lastNumber(/** @type {number} */ cell) {
    const {family, value} = this.rangeOf(cell).first;
    if (family === 4 && (this.shown?.count ?? 0) > 256 && (value & 255n) === 0n)
      return `${(value >> 8n) & 255n}.0`;
    return family === 4 ? String(value & 255n) : (value & 0xffffn).toString(16);
  }

  /** @param {number} cell */
  describe(cell) {
    if (!this.shown) return '';
    const {data, size} = this.shown;
    const {first, last} = this.rangeOf(cell);
    const ip = formatAddress(first);
    const marked = this.marks?.describe(cell) ?? '';
    if (data.states) {
      const name = this.names.get(ip);
      return `${ip}: ${name ? `${name}, ` : ''}${nameOfState(data.states[cell])}${marked}`;
    }
    const part = (/** @type {number[]} */ of) =>
      `${(of[cell] / 10).toFixed(of[cell] % 10 ? 1 : 0)} %`;
    const name = nameOf(ip, formatAddress({...first, value: last}));
    return `${name}, ${size.toLocaleString('en')} addresses: ${part(data.allocated)} allocated, ` +
      `${part(data.delegated)} in subnets, ${part(data.reserved)} reserved${marked}`;
  }

  /** @param {MouseEvent} event */
  cellAt(event) {
    if (!this.shown) return -1;
    const columns = this.columns();
    const height = this.cellHeight() + (this.shown.data.states ? 2 : 1);
    const column = Math.floor((event.offsetX / this.canvas.clientWidth) * columns);
    const cell = Math.floor(event.offsetY / height) * columns + Math.min(column, columns - 1);
    return cell >= 0 && cell < this.shown.count ? cell : -1;
  }

  /** @param {MouseEvent} event */
  onMove(event) {
    const cell = this.cellAt(event);
    this.canvas.title = cell < 0 ? '' : this.describe(cell);
    if (this.shown?.data.states?.[cell] === 'a')
      void this.readNames(formatAddress(this.rangeOf(cell).first));
  }

  /** Names that the table has not shown: from this address on. @param {string} from */
  async readNames(from) {
    if (this.names.has(from)) return;
    this.names.set(from, '');
    const {data} = await read('allocations',
        {network_id: this.network.id, from, limit: namesAtOnce});
    for (const one of data) this.names.set(one.ip, hostName(one) || one.description);
  }

  /** @param {MouseEvent} event */
  onClick(event) {
    const cell = this.cellAt(event);
    if (cell >= 0) void this.open(cell);
  }

  /** @param {number} cell */
  async open(cell) {
    this.active = cell;
    this.draw();
    const {first, last} = this.rangeOf(cell);
    const ip = formatAddress(first);
    if (this.shown?.data.states) return this.actions.openAddress(ip);
    const block = prefixOf(first, last);
    if (block && await this.actions.openCell(formatPrefix(block))) return undefined;
    return this.actions.zoom(zoomOf([...this.path, [ip, formatAddress({...first, value: last})]]));
  }

  /** @param {KeyboardEvent} event */
  onKey(event) {
    const columns = this.columns();
    const steps = {ArrowRight: 1, ArrowLeft: -1, ArrowDown: columns, ArrowUp: -columns,
      PageDown: 8 * columns, PageUp: -8 * columns, Home: -1e9, End: 1e9};
    if (event.key in steps) {
      const next = this.active + steps[/** @type {keyof typeof steps} */ (event.key)];
      this.active = Math.max(0, Math.min(next, (this.shown?.count ?? 1) - 1));
      this.draw();
      this.reveal(this.active);
      fill(this.said, this.describe(this.active));
    } else if (event.key === 'Enter') void this.open(this.active);
    else if (event.key === 'Escape' && this.path.length > 0) this.leave(this.path.length - 1);
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
}

const zoomOf = (/** @type {string[][]} */ path) => path.map((range) => range.join('-')).join(',');

/**
 * @param {string} first
 * @param {string} last
 */
function nameOf(first, last) {
  const [a, b] = [parseAddress(first), parseAddress(last)];
  const block = a && b && prefixOf(a, b.value);
  return block ? formatPrefix(block) : `${first} – ${last}`;
}

const legend = () => make('div', {class: 'legend'},
    ...Object.entries({taken: 'allocated', child: 'in subnets',
  kept: 'reserved', rest: 'in quarantine', free: 'free'}).map(([name, text]) =>
  make('span', {}, make('i', {class: name}), text)));

/** Draws cells in the colours of the page; states differ in their pattern, too. */
export class Paint {
  /**
   * @param {CanvasRenderingContext2D} context
   * @param {CSSStyleDeclaration} style
   */
  constructor(context, style) {
    this.context = context;
    this.style = style;
    const colour = (/** @type {string} */ name) => style.getPropertyValue(name).trim();
    this.colours = {free: colour('--free'), taken: colour('--taken'), child: colour('--child'),
      kept: colour('--kept'), rest: colour('--rest'), text: colour('--text'),
      quiet: colour('--quiet'), onTaken: colour('--on-taken')};
    context.font = `10px ${style.fontFamily}`;
  }

  /** @param {string} colour */
  box(colour, /** @type {number} */ x, /** @type {number} */ y, /** @type {number} */ width,
      /** @type {number} */ height) {
    this.context.fillStyle = colour;
    this.context.beginPath();
    this.context.roundRect(x, y, width, height, height > 12 ? 3 : 2);
    this.context.fill();
  }

  address(/** @type {string} */ state, /** @type {string} */ text, /** @type {number} */ x,
      /** @type {number} */ y, /** @type {number} */ width, /** @type {number} */ height) {
    const {colours, context} = this;
    this.box({a: colours.taken, d: colours.child}[state] ?? colours.free, x, y, width, height);
    if ('rg-'.includes(state)) this.stripes(x, y + height - 5, width);
    if (state === 'q') this.dots(x, y + height - 4, width);
    context.fillStyle = state === 'a' || state === 'd' ? colours.onTaken :
      state === '.' ? colours.quiet : colours.text;
    context.fillText(text, x + width / 2, y + height / 2 - (state === '.' || state === 'a' ? 0 : 1),
        width - 2);
  }

  /** How much of a cell is taken: a little is visible, too. */
  share(/** @type {any} */ data, /** @type {number} */ cell, /** @type {number} */ x,
      /** @type {number} */ y, /** @type {number} */ width, /** @type {number} */ height) {
    this.box(this.colours.free, x, y, width, height);
    const layers = /** @type {[number[], string][]} */ ([[data.reserved, this.colours.kept],
      [data.delegated, this.colours.child], [data.allocated, this.colours.taken]]);
    for (const [parts, colour] of layers) {
      if (parts[cell] === 0) continue;
      this.context.globalAlpha = 0.2 + (0.8 * parts[cell]) / 1000;
      this.box(colour, x, y, width, height);
    }
    this.context.globalAlpha = 1;
  }

  stripes(/** @type {number} */ x, /** @type {number} */ y, /** @type {number} */ width) {
    const {context} = this;
    context.save();
    context.beginPath();
    context.rect(x, y, width, 5);
    context.clip();
    context.beginPath();
    for (let at = x - 5; at < x + width; at += 4)
      context.moveTo(at, y + 5), context.lineTo(at + 5, y);
    context.strokeStyle = this.colours.kept;
    context.lineWidth = 1.5;
    context.stroke();
    context.restore();
  }

  dots(/** @type {number} */ x, /** @type {number} */ y, /** @type {number} */ width) {
    this.context.fillStyle = this.colours.rest;
    for (let at = x + 2; at < x + width - 1; at += 4) this.context.fillRect(at, y, 2, 2);
  }

  outline(/** @type {number} */ x, /** @type {number} */ y, /** @type {number} */ width,
      /** @type {number} */ height, colour = this.colours.text) {
    this.context.strokeStyle = colour;
    this.context.lineWidth = 2;
    this.context.strokeRect(x + 1, y + 1, width - 2, height - 2);
  }
}
