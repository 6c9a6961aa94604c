// The geometry of a map's cells and blocks, and their colors and patterns on the canvas.
import {blocksOf, lastOf, parsePrefix, sizeOf} from '../core/addresses.js';
import {networkName} from '../core/elements.js';

// A wider gap follows each group of this many cells, which makes cells easier to count.
const groupCells = 16;
const margin = 2; // pixels around the cells, for the outline of the selected cell
const freeCellsMin = 8; // A free block with this many cells is drawn as one labeled piece.
const numberWidthMin = 17;
// The opacities of a parent's empty space, and of the darkest shade that keeps labels readable.
const parentOpacity = 0.45;
const coveredOpacityMax = 0.4;

/**
 * @typedef {import('./map.js').Shown} Shown
 * @typedef {[x: number, y: number, width: number, height: number]} Box
 * @typedef {{from: number, to: number, cidr: string, length: number, description?: string,
 *   isLeaf?: boolean}} Block The cells of a subnet, or of free space if `cidr` is empty.
 * @typedef {{from: number, to: number, block: Block, box: Box}} Piece a block's part in one row
 */

/**
 * Returns the subnets that fill at least one cell, and the large free blocks between them.
 * @param {Shown} shown
 * @param {Api.Network[]} subnets
 * @returns {Block[]}
 */
export function blocksIn({first, size, count, data}, subnets) {
  const cellOf = (/** @type {bigint} */ value) => Number((value - first.value) / size);
  const end = first.value + BigInt(count) * size;
  /** @type {Block[]} */
  const blocks = [];
  for (const subnet of subnets) {
    const {cidr, children_count: children} = subnet;
    const prefix = parsePrefix(cidr);
    if (!prefix || sizeOf(prefix) < size || prefix.value < first.value || prefix.value >= end)
      continue;
    blocks.push({cidr, description: networkName(subnet), length: prefix.length, isLeaf: !children,
      from: cellOf(prefix.value), to: Math.min(cellOf(lastOf(prefix).value), count - 1)});
  }
  if (data.states) return blocks;
  const isFree = (/** @type {number} */ cell) => cell < count &&
    !data.allocated?.[cell] && !data.delegated?.[cell] && !data.reserved?.[cell] &&
    !data.observed?.[cell];
  for (let from = 0, to = 0; from < count; from = ++to) {
    while (isFree(to)) ++to;
    const run = blocksOf({...first, value: first.value + BigInt(from) * size},
        first.value + BigInt(to) * size - 1n);
    for (const free of run.filter((one) => sizeOf(one) / size >= freeCellsMin)) {
      blocks.push({cidr: '', length: free.length, from: cellOf(free.value),
        to: cellOf(lastOf(free).value)});
    }
  }
  return blocks;
}

/**
 * Returns the cells that have unallocated addresses of a kind of range, each with such a range.
 * @param {Shown} shown
 * @param {import('./map.js').Reserved[]} reserved
 * @param {'pool' | 'vacated'} kind
 */
export function cellsOfKind({first, size, count, data}, reserved, kind) {
  /** @type {Map<number, import('./map.js').Reserved>} */
  const cells = new Map();
  const letter = kind === 'pool' ? 'r' : 'v';
  for (const one of reserved.filter((range) => range.kind === kind && range.last >= first.value)) {
    const [from, to] = [one.first, one.last].map((value) => Number((value - first.value) / size));
    for (let cell = Math.max(from, 0); cell <= Math.min(to, count - 1); ++cell)
      if (data.states ? data.states[cell] === letter : data.reserved?.[cell]) cells.set(cell, one);
  }
  return cells;
}

/**
 * Computes the positions of the cells. If the address panel takes up space, the cells get narrower
 * and the number of rows stays the same.
 */
export class Grid {
  /** @param {Shown} shown @param {{isNarrow: boolean, isNumbered: boolean}} style */
  constructor({data, count}, {isNarrow, isNumbered}) {
    this.count = count;
    this.isSingle = Boolean(data.states);
    // The cells of a small network are always numbered, because the numbers fit in any window.
    this.wantsNumbers = this.isSingle && (isNumbered || count <= 64);
    this.columns = (this.wantsNumbers ? 32 : 64) / (isNarrow ? 2 : 1);
    const rows = Math.ceil(count / this.columns);
    this.height = this.wantsNumbers ? 20 : !this.isSingle ? (isNarrow ? 14 : 22) :
      rows > 8 ? 6 : 13;
    this.step = this.height + (this.height > 6 ? 2 : 1);
    this.totalHeight = rows * this.step + margin;
    this.gap = isNarrow || !this.isSingle ? 1 : 1.5;
    this.groupGap = this.isSingle ? 3 : 0;
    this.room = this.width = 0;
  }

  /** @param {number} room the width of the canvas */
  fit(room) {
    const gaps = (this.columns - 1) * this.gap + (this.columns / groupCells - 1) * this.groupGap;
    this.room = room;
    this.width = (room - 2 * margin - gaps) / this.columns;
  }

  get hasNumbers() {
    return this.wantsNumbers && this.width >= numberWidthMin;
  }

  /** @param {number} cell @returns {Box} */
  boxOf(cell) {
    const column = cell % this.columns;
    const x = column * (this.width + this.gap) + Math.floor(column / groupCells) * this.groupGap;
    return [margin + x, margin + Math.floor(cell / this.columns) * this.step, this.width,
      this.height];
  }

  /**
   * Returns the index of the cell at a point, or -1 if there is none.
   * @param {number} x
   * @param {number} y
   */
  cellAt(x, y) {
    let column = 0;
    while (column < this.columns - 1 && this.boxOf(column + 1)[0] <= x) ++column;
    const cell = Math.floor(Math.max(0, y - margin) / this.step) * this.columns + column;
    return cell < this.count ? cell : -1;
  }

  /** @param {Block} block @returns {Piece[]} */
  piecesOf(block) {
    /** @type {Piece[]} */
    const pieces = [];
    for (let from = block.from; from <= block.to;) {
      const to = Math.min(block.to, from - (from % this.columns) + this.columns - 1);
      const [x, y] = this.boxOf(from);
      pieces.push({from, to, block, box: [x, y, this.boxOf(to)[0] + this.width - x, this.height]});
      from = to + 1;
    }
    return pieces;
  }
}

/** Draws cells in the theme's colors. Each state also has its own pattern. */
export class Paint {
  /**
   * @param {CanvasRenderingContext2D} context
   * @param {CSSStyleDeclaration} style
   */
  constructor(context, style) {
    this.context = context;
    this.style = style;
    const colour = (/** @type {string} */ name) => style.getPropertyValue(`--${name}`).trim();
    this.colours = {free: colour('free'), taken: colour('taken'), child: colour('child'),
      kept: colour('kept'), keptGround: colour('kept-ground'), rest: colour('rest'),
      pool: colour('pool'), poolGround: colour('pool-ground'),
      text: colour('text'), quiet: colour('quiet'), onTaken: colour('on-taken'),
      sheet: colour('sheet'), warning: colour('warn-fill')};
    Object.assign(context,
        {font: `10px ${style.fontFamily}`, textAlign: 'center', textBaseline: 'middle'});
  }

  /** @param {string} colour @param {Box} box */
  box(colour, box) {
    this.context.fillStyle = colour;
    this.context.beginPath();
    this.context.roundRect(...box, box[3] > 13 ? 3 : 2);
    this.context.fill();
  }

  /**
   * Draws space that belongs to subnets. The more of it that networks without children cover, the
   * darker it is.
   * @param {number | undefined} covered in thousandths; unknown for an earlier time
   * @param {Box} box
   */
  subnets(covered, box) {
    const {colours, context} = this;
    context.globalAlpha = covered === 0 ? parentOpacity : 1;
    this.box(colours.child, box);
    context.globalAlpha = (coveredOpacityMax * (covered ?? 0)) / 1000;
    this.box(colours.taken, box);
    context.globalAlpha = 1;
  }

  /**
   * Draws the triangle of a network that is running out.
   * @param {Box} box
   * @param {boolean} isMarked whether a discovery mark needs the middle of the cell
   */
  warning([x, y, width, height], isMarked) {
    const {colours, context} = this;
    const side = Math.min(isMarked ? 8 : 11, width - 1, height);
    const [left, bottom] = isMarked ? [x + width - side, y + side - 2] :
      [x + (width - side) / 2, y + (height + side) / 2 - 1];
    context.beginPath();
    context.moveTo(left, bottom);
    context.lineTo(left + side, bottom);
    context.lineTo(left + side / 2, bottom - side + 1);
    context.closePath();
    context.lineJoin = 'round';
    Object.assign(context, {strokeStyle: colours.sheet, lineWidth: 2.5}).stroke();
    Object.assign(context, {fillStyle: colours.warning}).fill();
  }

  /**
   * @param {string} state a letter of the API's map, or `p` for a DHCP pool
   * @param {string} text
   * @param {Box} box
   */
  address(state, text, box) {
    const {colours, context} = this;
    const [x, y, width, height] = box;
    const isKept = 'rg-'.includes(state);
    const bar = height > 6 ? 3 : 2;
    this.box(isKept ? colours.keptGround :
      {a: colours.taken, d: colours.child, p: colours.poolGround}[state] ?? colours.free, box);
    if (isKept) this.box(colours.kept, [x, y + height - bar, width, bar]);
    if (state === 'p') this.box(colours.pool, [x, y, width, bar]);
    if (state === 'q') {
      context.fillStyle = colours.rest;
      for (let at = x + 1; at < x + width - 2; at += 4)
        context.fillRect(at, y + height - bar - 1, 2, bar);
    }
    if (state === 'v') {
      context.beginPath();
      context.roundRect(x + 0.75, y + 0.75, width - 1.5, height - 1.5, 2);
      Object.assign(context, {strokeStyle: colours.rest, lineWidth: 1.5}).stroke();
    }
    if (!text) return;
    context.fillStyle = {'a': colours.onTaken, '.': colours.quiet}[state] ?? colours.text;
    context.fillText(text, x + width / 2, y + height / 2 + (isKept ? -0.5 : 0.5), width - 2);
  }

  /**
   * Shades a cell by the fraction of its addresses that are in use. Even a small fraction is
   * visible.
   * @param {Api.NetworkMap} data
   * @param {number} cell
   * @param {Box} box
   * @param {'kept' | 'pool' | 'rest'} reserved the color of its reserved addresses
   */
  share(data, cell, box, reserved) {
    const {colours, context} = this;
    this.box(colours.free, box);
    if (data.delegated?.[cell]) this.subnets(data.covered?.[cell], box);
    for (const [parts, colour] of /** @type {const} */ ([
      [data.reserved, colours[reserved]], [data.allocated, colours.taken]])) {
      if (!parts?.[cell]) continue;
      const least = 0.35;
      context.globalAlpha = least + ((1 - least) * parts[cell]) / 1000;
      this.box(colour, box);
    }
    context.globalAlpha = 1;
  }

  /**
   * Covers a cell with the mark of a discovery status.
   * @param {string} status
   * @param {string} text
   * @param {Box} box
   */
  mark(status, text, [x, y, width, height]) {
    const {context, style} = this;
    context.save();
    this.box(style.getPropertyValue(`--${status}`), [x, y, width, height]);
    context.fillStyle = this.colours.sheet;
    context.font = `bold ${text.length > 1 ? 10 : Math.min(11, height + 1)}px ${style.fontFamily}`;
    context.fillText(text, x + width / 2, y + height / 2 + 0.5, width - 2);
    context.restore();
  }

  /** @param {Box} box */
  outline([x, y, width, height], colour = this.colours.text) {
    const {context} = this;
    context.beginPath();
    context.roundRect(x - 1, y - 1, width + 2, height + 2, 3);
    Object.assign(context, {strokeStyle: this.colours.sheet, lineWidth: 3}).stroke();
    Object.assign(context, {strokeStyle: colour, lineWidth: 1.5}).stroke();
  }
}
