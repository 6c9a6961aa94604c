// The map of a network, drawn as equal cells on one canvas. A cell that covers several addresses
// shows its utilization or its subnet, and zooms in when clicked. A cell that covers one address
// opens that address. The labels of rows and subnets are text above the canvas.
import {formatAddress, formatPrefix, lastOf, parseAddress, parsePrefix, prefixOf, shortNumber,
  sizeOf} from '../core/addresses.js';
import {isPast, read, screenOf} from '../core/api.js';
import {counted, fill, make, networkName} from '../core/elements.js';
import {Grid, Paint, blocksIn, cellsOfKind} from './map-drawing.js';
import {go} from '../core/place.js';

const singleMax = 1024; // A range of up to this many addresses gets one cell for each address.
const rangeCells = 256; // A larger range gets this many cells, so that each cell of a /16 is a /24.
// The maximum number of subnets that are drawn as blocks. Further subnets only shade their cells.
const subnetsMax = 256;
const lowWindow = matchMedia('(max-height: 800px), (max-width: 800px)');
const flashMs = 700;
// The storage key of the map style, which is "numbered" or "compact". If it is not set, the
// window's size decides.
const styleName = 'ipam-map-style';

/** The meaning of each letter in the `states` string of the API's map response. */
const states = {'.': 'free', a: 'allocated', d: 'in a subnet', g: 'gateway',
  r: 'reserved', q: 'in quarantine', v: 'vacated', '-': 'network or broadcast address'};
/** @type {Record<string, string>} */
const plurals = {[states.d]: 'in subnets', [states['-']]: 'network and broadcast addresses'};

/** @param {string} letter */
export const nameOfState = (letter) => (letter === '.' && isPast() ? 'not allocated' :
  states[/** @type {keyof typeof states} */ (letter)] ?? '');

/** Counts the addresses in each state, such as "12 free, 1 gateway". @param {string} letters */
export function countStates(letters) {
  const counts = Object.entries(states).map(([letter, name]) =>
      ({name, count: letters.split(letter).length - 1}));
  return counts.filter(({count}) => count > 0).map(({name, count}) =>
      `${count} ${(count > 1 && plurals[name]) || name}`).join(', ');
}

/**
 * @typedef {{first: import('../core/addresses.js').Address, size: bigint, count: number,
 *   data: Api.NetworkMap}} Shown
 * @typedef {import('../addresses/address-list.js').Reserved} Reserved
 */

/**
 * The AddressMap that belongs to each map element.
 * @type {WeakMap<Element, AddressMap>}
 */
const maps = new WeakMap();

/** Draws the visible maps again, because a canvas does not follow a change of the theme. */
function redrawMaps() {
  for (const element of document.querySelectorAll('.map')) maps.get(element)?.draw();
}
for (const query of [lowWindow, matchMedia('(prefers-color-scheme: dark)'), matchMedia('print')])
  query.addEventListener('change', redrawMaps);
new MutationObserver(redrawMaps).observe(document.documentElement, {attributeFilter: ['style']});

export class AddressMap {
  /**
   * @param {{openAddress: (ip: string) => void, openNetwork: (cidr: string) => void,
   *   zoom: (zoom: string) => void}} actions
   */
  constructor(actions) {
    this.actions = actions;
    /** @type {Api.Network | null} */
    this.network = null;
    /** @type {Shown | null} */
    this.shown = null;
    this.active = 0;
    /** @type {[string, string][]} the ranges that the user zoomed into, outermost first */
    this.path = [];
    /** @type {Map<string, string>} the host names that the table has loaded, by address */
    this.names = new Map();
    /** The address that is open in the address panel. */
    this.chosen = '';
    /** Cells that have just changed. @type {Set<number>} */
    this.changed = new Set();
    /** @type {import('../addresses/observations.js').Marks | null} */
    this.marks = null;
    /** The cells that have reserved addresses of a DHCP pool. @type {Map<number, Reserved>} */
    this.poolCells = new Map();
    /** @type {Map<number, Reserved>} */
    this.vacatedCells = new Map();
    this.findings = make('div', {class: 'findings', hidden: true});
    /** The map's legend. The network page places it beside the table's filter. */
    this.legend = make('div', {class: 'legend'}, make('div', {class: 'keys'}), this.findings);
    /** @type {Api.Network[]} */
    this.subnets = [];
    /** Identifies the network and range for which `subnets` was read. */
    this.subnetsKey = '';
    /** @type {import('./map-drawing.js').Block[]} */
    this.blocks = [];
    /** @type {Grid | null} */
    this.grid = null;
    /** Identifies the data from which the labels were drawn. */
    this.labelsKey = '';
    this.rowLabels = make('div', {class: 'row-labels', 'aria-hidden': 'true'});
    this.blockLabels = make('div', {class: 'block-labels', 'aria-hidden': 'true'});
    this.isCalm = matchMedia('(prefers-reduced-motion: reduce)');
    const input = () => screenOf('map/map-input');
    this.canvas = make('canvas', {tabindex: 0, role: 'img', 'aria-roledescription': 'map',
      'aria-label': 'Loading',
      onclick: async (/** @type {MouseEvent} */ {offsetX, offsetY}) =>
        (await input()).open(this, this.grid?.cellAt(offsetX, offsetY) ?? -1),
      onmousemove: async (/** @type {MouseEvent} */ {offsetX, offsetY}) =>
        (await input()).point(this, this.grid?.cellAt(offsetX, offsetY) ?? -1),
      onkeydown: async (/** @type {KeyboardEvent} */ event) => {
        const {key} = event;
        if (!/^(Arrow|Page|Home|End|Enter)/.test(key) && (key !== 'Escape' || !this.path[0]))
          return;
        event.preventDefault();
        event.stopPropagation();
        (await input()).press(this, key);
      },
      onfocus: () => this.draw(), onblur: () => this.draw()});
    this.crumbs = make('nav', {class: 'crumbs', 'aria-label': 'Map zoom level'});
    this.said = make('p', {class: 'said', role: 'status'});
    this.frame = make('div', {class: 'cells'}, this.rowLabels,
        make('div', {class: 'drawing'}, this.canvas, this.blockLabels));
    this.element = make('div', {class: 'map'}, this.crumbs, this.frame, this.said);
    maps.set(this.element, this);
    // Redraw in the next frame, because drawing changes the height and a ResizeObserver callback
    // must not do that.
    new ResizeObserver(() => window.requestAnimationFrame(() =>
      this.canvas.clientWidth === this.grid?.room || this.draw())).observe(this.element);
  }

  get isNumbered() {
    const style = localStorage.getItem(styleName);
    return style ? style === 'numbered' : !lowWindow.matches;
  }

  toggleNumbers() {
    localStorage.setItem(styleName, this.isNumbered ? 'compact' : 'numbered');
    this.draw();
  }

  /**
   * @param {Api.Network} network
   * @param {string} zoom the opened ranges, as `FIRST-LAST,FIRST-LAST`
   * @param {Promise<Reserved[]>} reserved the network's reservations
   */
  async show(network, zoom, reserved) {
    if (this.network?.id !== network.id || zoom !== zoomOf(this.path)) {
      this.active = 0;
      if (this.marks) this.setMarks(null);
    }
    const whole = /** @type {import('../core/addresses.js').Prefix} */ (parsePrefix(network.cidr));
    const isInside = (/** @type {string} */ ip) =>
      valueOf(ip) >= whole.value && valueOf(ip) <= lastOf(whole).value;
    this.path = /** @type {[string, string][]} */ (zoom.split(',').map((one) => one.split('-'))
        .filter((range) => range.length === 2 && range.every(isInside)));
    this.network = network;
    await this.load(reserved);
  }

  /**
   * Marks the cells that need attention.
   * @param {Api.Network} network
   * @param {import('../addresses/observations.js').Observations | null} observations
   */
  async mark(network, observations) {
    const {shown} = this;
    const marks = shown && observations && await observations.marksOf(shown);
    if (network === this.network && shown === this.shown && (marks || this.marks))
      this.setMarks(marks);
  }

  /** @param {import('../addresses/observations.js').Marks | null} marks */
  setMarks(marks) {
    this.marks = marks;
    this.findings.hidden = !marks?.cells.size;
    marks?.showLegend(this.findings, go);
    this.draw();
  }

  /** @param {string} ip the address to highlight, or an empty string for none */
  choose(ip) {
    if (ip === this.chosen) return;
    this.chosen = ip;
    this.draw();
    const value = parseAddress(ip)?.value;
    if (value !== undefined && this.shown && this.statesOf(value, value))
      this.reveal(Number(value - this.shown.first.value));
  }

  /**
   * Scrolls a cell into view if the map is taller than its frame.
   * @param {number} cell
   */
  reveal(cell) {
    if (!this.grid) return;
    const {frame} = this;
    const [, top, , height] = this.grid.boxOf(cell);
    frame.scrollTop =
      Math.min(top, Math.max(frame.scrollTop, top + height + 6 - frame.clientHeight));
  }

  /**
   * Returns one letter for the state of each address, or an empty string if the map does not show
   * these addresses individually.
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

  /**
   * Returns the subnets that start at or after the address `from`, with their cache key.
   * @param {Api.Network} network
   * @param {string} [from]
   */
  async readSubnets({id, children_count: count}, from) {
    const key = `${id} ${from} ${count}`;
    if (key === this.subnetsKey) return {key, subnets: this.subnets};
    return {key, subnets: !count ? [] :
      (await read(`networks/${id}/children`, {limit: subnetsMax, from})).data};
  }

  /** @param {Promise<Reserved[]>} reserved */
  async load(reserved) {
    const [first, last] = this.path.at(-1) ?? [];
    const network = /** @type {Api.Network} */ (this.network);
    const size = first && last ? valueOf(last) - valueOf(first) + 1n :
      sizeOf(/** @type {import('../core/addresses.js').Prefix} */ (parsePrefix(network.cidr)));
    const cells = size <= singleMax ? singleMax : rangeCells;
    const [data, {key, subnets}, ranges] = await Promise.all([isPast() ?
      screenOf('map/past').then(({mapOf}) => mapOf(network, first, last, cells)) :
      read(`networks/${network.id}/map`, {first, last, cells}).then((answer) => answer.data),
    this.readSubnets(network, isPast() ? undefined : first), reserved]);
    if (network !== this.network) return;
    [this.subnetsKey, this.subnets] = [key, subnets];
    this.element.hidden = this.legend.hidden = !data;
    if (!data) return;
    const lowest = parseAddress(data.first);
    if (!lowest) return;
    const before = this.shown;
    this.shown = {first: lowest, size: BigInt(data.addresses_per_cell), data,
      count: (data.states ?? data.allocated).length};
    if (before && before.data.first === data.first && before.data.last === data.last)
      this.flash(before.data);
    this.active = Math.min(this.active, this.shown.count - 1);
    this.blocks = blocksIn(this.shown, subnets);
    this.poolCells = cellsOfKind(this.shown, ranges, 'pool');
    this.vacatedCells = cellsOfKind(this.shown, ranges, 'vacated');
    this.drawCrumbs();
    this.drawLegend(data);
    this.draw();
  }

  /**
   * Briefly highlights the cells that have changed.
   * @param {Api.NetworkMap} before the data that was shown
   */
  flash(before) {
    if (this.isCalm.matches) return;
    const now = this.shown?.data;
    const parts = /** @type {const} */ (['states', 'allocated', 'delegated', 'reserved']);
    for (let cell = 0; cell < (this.shown?.count ?? 0); ++cell)
      if (parts.some((part) => before[part]?.[cell] !== now?.[part]?.[cell]))
        this.changed.add(cell);
    if (this.changed.size === 0) return;
    setTimeout(() => {
      this.changed.clear();
      this.draw();
    }, flashMs);
  }

  /**
   * Draws the legend, which lists only the states that can be seen on the map.
   * @param {Api.NetworkMap} data
   */
  drawLegend({states: letters, delegated, running_out: runningOut}) {
    const keys = [['taken', 'Allocated', true],
      ['child', 'In subnets', letters?.includes('d') ?? delegated?.some(Boolean)],
      ['low', 'Running out', runningOut?.some(Boolean)],
      // A point-in-time view says "Not allocated" instead of "Free", because reservations have no
      // history.
      ['kept', 'Reserved', !isPast()], ['pool', 'DHCP pool', this.poolCells.size > 0],
      [letters ? 'vacated' : 'vacated shaded', 'Vacated',
        letters?.includes('v') ?? this.vacatedCells.size > 0],
      ['free', isPast() ? 'Not allocated' : 'Free', true],
      ['rest', 'In quarantine', letters?.includes('q')]].filter(([, , isShown]) => isShown);
    const [holder] = this.legend.children;
    if (holder.getAttribute('data-keys') === String(keys)) return;
    holder.setAttribute('data-keys', String(keys));
    fill(holder, ...keys.map(([name, text]) =>
      make('span', {class: 'key'}, make('i', {class: name}), String(text))));
  }

  drawCrumbs() {
    const part = (/** @type {string} */ text, /** @type {number} */ depth) =>
      make('button', {class: 'plain mono', onclick: () => this.leave(depth)}, text);
    fill(this.crumbs, ...(this.path.length === 0 ? [] : [part(this.network?.cidr ?? '', 0),
      ...this.path.map(([first, last], i) => part(nameOf(first, last), i + 1))]));
  }

  /** @param {number} depth how many zoom levels remain after zooming out */
  leave(depth) {
    this.actions.zoom(zoomOf(this.path.slice(0, depth)));
  }

  /** The first and the last address of a cell. */
  rangeOf(/** @type {number} */ cell) {
    const {first, size} = /** @type {Shown} */ (this.shown);
    const value = first.value + BigInt(cell) * size;
    const last = parseAddress(this.shown?.data.last ?? '')?.value ?? value;
    const end = value + size - 1n;
    return {first: {family: first.family, value}, last: end < last ? end : last};
  }

  draw() {
    const {shown, canvas} = this;
    if (!shown || this.element.clientWidth === 0) return;
    const {data, count} = shown;
    const grid = new Grid(shown,
        {isNarrow: this.element.clientWidth < 480, isNumbered: this.isNumbered});
    this.grid = grid;
    const key = JSON.stringify([data.first, data.last, grid.columns, grid.height]);
    if (this.rowLabels.dataset.shown !== key) this.drawRowLabels(grid);
    this.rowLabels.dataset.shown = key;
    canvas.style.setProperty('height', `${grid.totalHeight}px`);
    grid.fit(canvas.clientWidth);
    const scale = devicePixelRatio;
    canvas.width = Math.round(grid.room * scale);
    canvas.height = Math.round(grid.totalHeight * scale);
    const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
    context.scale(scale, scale);
    const paint = new Paint(context, getComputedStyle(canvas));
    const pieces = this.blocks.flatMap((block) => grid.piecesOf(block));
    /** @type {(import('./map-drawing.js').Block | undefined)[]} */
    const blockOfCell = Array(count);
    for (const {from, to, block, box} of pieces) {
      blockOfCell.fill(block, from, to + 1);
      if (block.cidr) paint.subnets(data.covered && (block.isLeaf ? data.covered[from] : 0), box);
      else paint.box(paint.colours.free, box);
    }
    const chosen = data.states ? Number(valueOf(this.chosen) - shown.first.value) : -1;
    for (let cell = 0; cell < count; ++cell) {
      const box = grid.boxOf(cell);
      const number = grid.hasNumbers ? this.lastNumber(cell) : '';
      const block = blockOfCell[cell];
      const isPool = this.poolCells.has(cell);
      const reserved = isPool ? 'pool' : this.vacatedCells.has(cell) ? 'rest' : 'kept';
      if (!block && data.states) paint.address(isPool ? 'p' : data.states[cell], number, box);
      else if (!block) paint.share(data, cell, box, reserved);
      else if (!block.isLeaf && data.covered?.[cell]) paint.subnets(data.covered[cell], box);
      if (data.observed?.[cell]) paint.mark('unknown', '?', box);
      this.marks?.draw(paint, cell, number, box);
      if (data.running_out?.[cell] && (!block?.isLeaf || cell === block.from))
        paint.warning(box, Boolean(data.observed?.[cell] || this.marks?.cells.has(cell)));
      if (this.changed.has(cell)) paint.outline(box, paint.colours.kept);
    }
    if (chosen >= 0 && chosen < count) paint.outline(grid.boxOf(chosen));
    if (document.activeElement === canvas) paint.outline(grid.boxOf(this.active));
    this.drawBlockLabels(pieces);
    canvas.setAttribute('aria-label', this.describe(this.active));
  }

  /**
   * Labels each row with its first address. If the rows are low, only every second row gets a
   * label.
   * @param {Grid} grid
   */
  drawRowLabels(grid) {
    const {data, count} = /** @type {Shown} */ (this.shown);
    const every = grid.step < 12 ? 2 : 1;
    const labels = [];
    for (let cell = 0; cell < count; cell += grid.columns * every) {
      const {first} = this.rangeOf(cell);
      const ip = formatAddress(first);
      const text = !data.states ? ip : first.family === 6 ? ip.slice(ip.lastIndexOf(':')) :
        `.${ip.split('.').slice(count > 256 ? 2 : 3).join('.')}`;
      labels.push(make('span', {style: {height: `${grid.step * every}px`,
        'line-height': `${grid.height}px`}}, text));
    }
    fill(this.rowLabels, ...labels);
  }

  /** @param {import('./map-drawing.js').Piece[]} pieces */
  drawBlockLabels(pieces) {
    const labels = pieces.flatMap(({block, box, from, to}) => {
      // If a free block spans several rows, label each row with the prefix length of that row's
      // part.
      const length = block.length + Math.log2((block.to - block.from + 1) / (to - from + 1));
      const names = block.cidr ? [block.description, block.cidr, `/${block.length}`] :
        [`${isPast() ? 'Unallocated' : 'Free'} /${length}`];
      const text = names.find((name) => name && name.length * 6.2 + 4 <= box[2]);
      return text && box[3] >= 12 ? [{text, box, isFree: !block.cidr}] : [];
    });
    const key = JSON.stringify(labels);
    if (key === this.labelsKey) return;
    this.labelsKey = key;
    fill(this.blockLabels, ...labels.map(({text, box: [x, y, width, height], isFree}) =>
      make('span', {class: isFree && 'quiet', style: {left: `${x}px`, top: `${y}px`,
        width: `${width}px`, 'line-height': `${height}px`}}, text)));
  }

  /** The subnet that covers a cell completely, if it is drawn as a block. @param {number} cell */
  subnetAt = (cell) => this.blocks.find(({cidr, from, to}) => cidr && from <= cell && cell <= to);

  /** The last octet or group of a cell's address. @param {number} cell */
  lastNumber(cell) {
    const {family, value} = /** @type {Shown} */ (this.shown).first;
    const last = Number((value + BigInt(cell)) & 0xffffn);
    return family === 4 ? String(last & 255) : last.toString(16);
  }

  /** @param {number} cell */
  describe(cell) {
    if (!this.shown) return '';
    const {data, size} = this.shown;
    const {first, last} = this.rangeOf(cell);
    const ip = formatAddress(first);
    const low = data.running_out?.[cell];
    const marked = (this.poolCells.has(cell) ? ', DHCP pool' : '') +
      (low ? `, ${counted(low, 'subnet')} running out` : '') +
      (this.marks?.describe(cell) || (data.observed?.[cell] ? ', observed host' : ''));
    const subnet = this.subnetAt(cell);
    const title = subnet && [subnet.cidr, networkName(subnet)].filter(Boolean).join(', ');
    if (data.states) {
      const name = this.names.get(ip);
      const isUsed = data.states[cell] === '.' &&
        (data.observed?.[cell] || this.marks?.cells.has(cell));
      const state = isUsed ? 'not allocated' :
        this.vacatedCells.get(cell)?.text ?? nameOfState(data.states[cell]);
      return `${ip}: ${name ? `${name}, ` : ''}${state}${title ? ` (${title})` : ''}${marked}`;
    }
    const part = (/** @type {number[]} */ of = []) =>
      `${(of[cell] / 10).toFixed(of[cell] % 10 ? 1 : 0)} %`;
    const name = nameOf(ip, formatAddress({...first, value: last}));
    const inside = data.covered && !subnet?.isLeaf ?
      `: ${part(data.covered)} of ${name} in subnets` : '';
    if (title) return `Subnet ${title}${inside}${marked}`;
    return `${name}, ${shortNumber(size)} addresses: ${part(data.allocated)} allocated, ` +
      `${part(data.delegated)} in subnets` +
      (isPast() ? '' : `, ${part(data.reserved)} reserved` +
        `${this.vacatedCells.has(cell) ? ' or vacated' : ''}${marked}`);
  }
}

const valueOf = (/** @type {string} */ ip) => parseAddress(ip)?.value ?? -1n;
export const zoomOf = (/** @type {string[][]} */ path) =>
  path.map((range) => range.join('-')).join(',');

/**
 * @param {string} first
 * @param {string} last
 */
function nameOf(first, last) {
  const [a, b] = [parseAddress(first), parseAddress(last)];
  const block = a && b && prefixOf(a, b.value);
  return block ? formatPrefix(block) : `${first} – ${last}`;
}

/**
 * Returns a map element for use outside the network page. The map loads its own data, and a click
 * on it opens a network's page.
 * @param {Api.Network} network
 * @param {Promise<Reserved[]>} reserved
 */
export function mapOfNetwork(network, reserved) {
  const {cidr, vrf} = network;
  const map = new AddressMap({openAddress: (sel) => go({vrf, view: 'addresses', cidr, sel}),
    openNetwork: (inner) => go({vrf, view: 'net', cidr: inner}),
    zoom: (zoom) => go({vrf, view: 'net', cidr, zoom})});
  void map.show(network, '', reserved);
  return map.element;
}
