// The selected rows of a table.

/** @typedef {import('./table.js').Row} Row */

/**
 * The selected objects by row key. It can hold objects whose rows are not loaded.
 * @extends {Map<string, any>}
 */
export class Selection extends Map {
  /** The key of the row at which a selection with Shift starts. */
  anchor = '';

  clear() {
    super.clear();
    this.anchor = '';
  }

  /**
   * @param {Row[]} rows
   * @param {number} at
   * @param {boolean} isRange whether to select all rows from the anchor on
   */
  toggle(rows, at, isRange) {
    const isOn = isRange || !this.has(rows[at].key);
    const found = isRange ? rows.findIndex(({key}) => key === this.anchor) : -1;
    const start = found < 0 ? at : found;
    this.anchor = rows[start].key;
    const [first, last] = [Math.min(at, start), Math.max(at, start)];
    for (const {key, object} of rows.slice(first, last + 1)) {
      if (object && isOn) this.set(key, object);
      else this.delete(key);
    }
  }

  /**
   * Gives the objects their new values. A key such as an address can pass to another object, which
   * the user has not selected.
   * @param {Row[]} rows
   */
  follow(rows) {
    for (const {key, object} of this.size > 0 ? rows : []) {
      if (object && this.has(key) && this.get(key).id === object.id) this.set(key, object);
      else this.delete(key);
    }
  }

  /**
   * Removes the objects that have disappeared.
   * @param {Row[]} before
   * @param {Row[]} after
   */
  update(before, after) {
    const now = new Set(after.map(({key}) => key));
    for (const {key} of before) if (!now.has(key)) this.delete(key);
  }
}
