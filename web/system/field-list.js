// The card of the System screen that lists the custom fields and the objects that do not fit them.
import {Refusal, read, reload, screenOf} from '../core/api.js';
import {builtInKeys, definitions, fieldLabel, valueText} from '../core/custom-fields.js';
import {counted, make} from '../core/elements.js';
import {go, linkTo} from '../core/place.js';
import {actionButton, card, menuButton, stateBadge} from '../core/widgets.js';

const [{quiet, redraw, table}, {createField, deleteField, editField, kindNames, typeNames}] =
  await Promise.all([screenOf('core/cards'), screenOf('system/field-forms')]);

// After a count, the next one waits this many times as long as that count took.
const pauseFactor = 20;

/** @typedef {{filter: string, total: number, counts: Record<string, number>}} Misfits */

const versionOf = (/** @type {Api.CustomField} */ {id, revision}) => `${id}@${revision}`;
const acceptsAll = (/** @type {Api.CustomField} */ {type, required}) =>
  type === 'text' && !required;

/** Links to the matching objects of all VRFs. Only the search lists all reservations. */
function listLink(/** @type {string} */ kind, /** @type {string} */ filter) {
  if (kind === 'reservation')
    return linkTo({view: 'search', cidr: '', at: '', q: `type=reservation ${filter}`});
  const view = kind === 'allocation' ? 'addresses' : `${kind}s`;
  return linkTo({view, cidr: '', at: '', [`${view}.filter`]: filter,
    ...(kind !== 'vlan' && {vrfs: 'all'})});
}

/** @param {Api.CustomField} field @param {Misfits | Refusal | null | undefined} misfits */
function misfitsCell(field, misfits) {
  if (acceptsAll(field)) return stateBadge('good', 'None');
  if (!misfits) return quiet('Counting …');
  if (misfits instanceof Refusal)
    return make('span', {class: 'quiet', title: misfits.message}, 'Unknown');
  if (misfits.total === 0) return stateBadge('good', 'None');
  return make('div', {class: 'misfits'}, ...Object.entries(misfits.counts).map(([kind, count]) =>
    count > 0 && make('a', {href: listLink(kind, misfits.filter)},
        stateBadge('warn', counted(count, kind === 'vlan' ? 'VLAN' : kind)))));
}

/** @param {Api.CustomField} field @param {Node} misfits */
function cellsOf(field, misfits) {
  const {id, key, type, choices, kinds, required, description} = field;
  return [
    make('span', {title: description || null}, fieldLabel(field), ' ',
        required && make('span', {class: 'tag'}, 'required'),
        field.inherited && make('span', {class: 'tag'}, 'inherited')),
    make('span', {class: 'mono'}, key),
    make('span', {title: choices.join(', ') || null},
        builtInKeys.includes(key) ? 'Built-in' : typeNames[type], ' ', quiet(choices.join(', '))),
    valueText(field, field.default), kinds.map((kind) => kindNames[kind]).join(', '), misfits,
    menuButton([
      {text: 'Edit', needs: 'catalog', act: async () => await editField(field) && reload()},
      {text: 'Show changes', act: () => go({view: 'activity', cidr: id})},
      {text: 'Delete', needs: 'catalog', isDanger: true,
        act: async () => await deleteField(field) && reload()}], 'More actions', 'plain')];
}

export class FieldList {
  /** @param {Element} element */
  constructor(element) {
    this.element = element;
    /**
     * The result for each version of a field, or null while the server is counting.
     * @type {Map<string, Misfits | Refusal | null>}
     */
    this.misfits = new Map();
    /** The revision of the data that was counted last, and the time of the earliest recount. */
    this.counted = {revision: '', pauseEnd: 0};
  }

  /**
   * A count examines every object, so the fields are counted one at a time, and again only after
   * the data has changed.
   * @param {string} revision of the data
   */
  async show(revision) {
    this.draw();
    const begin = Date.now();
    const isOutdated = revision !== this.counted.revision && begin >= this.counted.pauseEnd;
    if (isOutdated) this.counted = {revision, pauseEnd: Infinity};
    for (const field of definitions) {
      const version = versionOf(field);
      if (!this.element.isConnected) return;
      if (acceptsAll(field) || (this.misfits.has(version) && !isOutdated)) continue;
      if (!this.misfits.has(version)) this.misfits.set(version, null);
      try {
        this.misfits.set(version, (await read(`custom-fields/${field.id}/invalid`)).data);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        this.misfits.set(version, error);
      }
      this.draw();
    }
    if (isOutdated) this.counted.pauseEnd = Date.now() + pauseFactor * (Date.now() - begin);
  }

  draw() {
    const element = card('Custom fields', [
      make('span', {class: 'quiet small cut desktop'}, 'Each describes one metadata key'),
      actionButton({text: 'Add a field', needs: 'catalog',
        act: async () => await createField() && reload()}, 'do push')],
    definitions.length === 0 ? make('p', {class: 'quiet'}, 'There are no custom fields yet. Add ' +
      'one to get an input, a column and a filter for a value such as the environment.') :
      table('Custom fields', ['Field', ['Key', 'desktop name'], ['Type', 'desktop name'],
        ['Default', 'desktop name'], ['Applies to', 'desktop'], ['Invalid objects', 'key'],
        ['', 'last']], definitions.map((field) =>
        cellsOf(field, misfitsCell(field, this.misfits.get(versionOf(field)))))));
    element.dataset.version = definitions.map(versionOf).join();
    redraw(this.element, element);
  }
}
