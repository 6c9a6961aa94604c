// The objects that the dialog of a bulk change or a move shows. The write lists them with the times
// of their last edits, so the server refuses it if one of them has changed since.
import {Refusal, read, screenOf, write} from '../core/api.js';
import {make, say} from '../core/elements.js';

const {changeNotice, editText, summaryOf, titleOf} = await screenOf('forms/changed');

/** The number of rows that a dialog lists. */
export const listedMax = 500;

/**
 * @typedef {import('./table.js').Stored} Item
 * @typedef {import('../forms/fields.js').Type} Type
 */

/** @param {Type} type @param {Item} one */
const pathOf = (type, {id, network_id: network}) =>
  (type === 'reservation' ? `networks/${network}/reservations/${id}` : `${type}s/${id}`);

/** Writes `KEY=` as `KEY=""`, because a bulk change refuses a term without a value. */
const withEmptyValues = (/** @type {string} */ filter) =>
  filter.replace(/(?:[^\s"]|"[^"]*")+/g, (term) => (/^[^=~]+=$/.test(term) ? `${term}""` : term));

export class Previewed {
  /** @param {Type} type @param {Item[]} rows @param {string} filter that the rows have matched */
  constructor(type, rows, filter) {
    this.type = type;
    this.rows = this.objects = rows;
    this.where = filter && type !== 'vlan' ? {filter: withEmptyValues(filter)} : undefined;
    /** The `updated_at` of each object by its ID. @type {Record<string, string>} */
    this.times = {};
  }

  /**
   * Reads the current state of the rows. If none is left, it says so and returns null.
   * @param {Type} type @param {Item[]} rows
   */
  static async of(type, rows, filter = '') {
    const previewed = new Previewed(type, rows, filter);
    await previewed.refresh().catch((error) => {
      if (error instanceof Refusal && error.status === 400 && !/^nothing/.test(error.message))
        error.message = `Nothing was changed: ${error.message}`;
      throw error;
    });
    if (previewed.objects.length > 0) return previewed;
    say(previewed.note()?.textContent);
    return null;
  }

  async refresh() {
    const {type, where, objects: before} = this;
    /** @type {{data: {objects: {id: string, revision: number, updated_at: string}[]}}} */
    const {data} = await write('POST', 'bulk',
        {op: `${type}.update`, ids: before.map(({id}) => id), where, dry_run: true}, {key: ''});
    const listed = new Map(data.objects.map((one) => [one.id, one]));
    // An object that changes again meanwhile keeps the older time, so the write is refused.
    this.objects = await Promise.all(before.filter(({id = ''}) => listed.has(id)).map(
        async (one, at) => (at >= listedMax || listed.get(one.id ?? '')?.revision === one.revision ?
          one : {vrf: one.vrf, ...(await read(pathOf(type, one))).data})));
    this.times = Object.fromEntries(data.objects.map((one) => [one.id, one.updated_at]));
  }

  /**
   * Describes the objects that have gone, and those that `isEdited` selects.
   * @param {Item[]} before
   * @param {(before: Item, after: Item) => boolean} isEdited
   */
  changesSince(before, isEdited) {
    const now = new Map(this.objects.map((one) => [one.id, one]));
    const gone = this.type === 'allocation' ? 'is no longer allocated' : 'was deleted';
    return before.flatMap((one) => {
      const after = now.get(one.id);
      if (after) return isEdited(one, after) ? editText(one, after) : [];
      return `${titleOf(one)} is left out, because it ${gone}` +
        `${this.where ? ' or no longer matches the filter' : ''}.`;
    });
  }

  /** Returns a paragraph about what differs from the rows that the user has selected. */
  note() {
    const changes = this.changesSince(this.rows, (before, after) => before !== after);
    return changes.length > 0 ? make('p', {class: 'warn'}, summaryOf(changes)) : null;
  }

  /** The fields of a request that select the objects. */
  get selection() {
    return {where: this.where, previewed: this.times};
  }

  /**
   * Performs the write. If it is refused as outdated, the dialog shows the current state.
   * @template Result
   * @param {import('../forms/dialogs.js').Once} once
   * @param {(fields: object) => Promise<Result>} send gets the fields that select the objects
   */
  async confirm(once, send) {
    const {objects, times} = this;
    try {
      return await send(this.selection);
    } catch (error) {
      if (!(error instanceof Refusal) || error.status !== 412) throw error;
      await this.refresh();
      once.redraw();
      const changes = this.changesSince(objects, ({id = ''}) => times[id] !== this.times[id]);
      if (changes.length === 0) throw error;
      throw this.objects.length > 0 ? changeNotice(changes) :
        new Refusal(409, error.reason, `Nothing was changed. ${summaryOf(changes)}`);
    }
  }
}
