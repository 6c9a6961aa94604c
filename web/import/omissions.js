// The rows and sheets that the user has left out of an import, and their form in a request.

/**
 * @typedef {object} Choices the choices in one sheet
 * @property {Map<number, boolean>} rows whether each nonempty row is left out, by position
 * @property {boolean} omitsRest whether the rows after those of the preview are left out
 */

/** Returns a text such as "3,7-9,20-". Ranges span empty rows. @param {Choices} choices */
function rangesOf({rows, omitsRest}) {
  const sorted = [...rows].sort(([a], [b]) => a - b);
  sorted.push([(sorted.at(-1)?.[0] ?? 0) + 1, omitsRest]);
  return sorted.map(([position, isOmitted], at) => {
    if (!isOmitted) return '';
    const start = sorted[at - 1]?.[1] ? '' : `,${position}`;
    if (at === sorted.length - 1) return `${start}-`;
    return start || (sorted[at + 1][1] ? '' : `-${position}`);
  }).join('').slice(1);
}

export class Omissions {
  /** A file without sheets uses the empty name. @type {Map<string, Choices>} */
  #sheets = new Map();

  #sheet(source = '') {
    const sheet = this.#sheets.get(source) ?? {rows: new Map(), omitsRest: false};
    this.#sheets.set(source, sheet);
    return sheet;
  }

  /**
   * Adds the rows that no earlier preview had.
   * @param {import('./sheet-rows.js').Table[]} tables
   */
  addRows(tables) {
    for (const {source, rows} of tables) {
      const known = this.#sheet(source).rows;
      for (const {position, state} of rows)
        if (!known.has(position)) known.set(position, state === 'omitted');
    }
  }

  /** @param {{source?: string, position: number}} row */
  has = ({source, position}) => this.#sheet(source).rows.get(position) === true;

  /** @param {{source?: string, position: number}[]} rows @param {boolean} isOmitted */
  set(rows, isOmitted) {
    for (const {source, position} of rows) this.#sheet(source).rows.set(position, isOmitted);
  }

  /** @param {string | undefined} source @param {boolean} isOmitted */
  setRest(source, isOmitted) {
    this.#sheet(source).omitsRest = isOmitted;
  }

  clear = () => this.#sheets.clear();

  /** Returns the values of the parameter `omit`. */
  values = () => [...this.#sheets].flatMap(([source, sheet]) => {
    const ranges = rangesOf(sheet);
    return ranges ? [source ? `${source}:${ranges}` : ranges] : [];
  });
}
