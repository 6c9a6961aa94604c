// The fields of a table's columns, and the menus that change them. The server decides all columns
// together, so one mapping can change its decision about the others. This module then repeats their
// former fields in the request.
import {parseAddress} from '../core/addresses.js';
import {screenOf} from '../core/api.js';
import {builtInKeys, definitions} from '../core/custom-fields.js';
import {icon, make} from '../core/elements.js';

const {menu} = await screenOf('import/controls');

/**
 * @typedef {import('./sheet-rows.js').Table} Table
 * @typedef {Table['columns'][number] & {place: string, heading: string, isIpv6: boolean,
 *   position: string, table: Table}} Column `place` identifies a column across dry runs, and
 *   `position` across encodings
 * @typedef {{header: string, field: string, cause: 'choice' | 'repeat' | 'secret'}} Mapping
 */

const namedKeys = ['site', 'tenant', 'role', 'vlan_name', 'vlan_group'].map(
    (key) => `metadata.${key}`);
const builtInFields = ['cidr', 'mask', 'gateway', 'ip', 'end_ip', 'range', 'start', 'end',
  'dhcp_range', 'dhcp_start', 'dhcp_end', 'hostname', 'name', 'mac', 'description', 'comments',
  'owner', 'reason', 'tags', 'status', 'expires_at', 'vrf', 'vlan', ...namedKeys, 'reserve',
  'ignore'];
const sampledRowsMax = 200;
const fieldsWithManyColumns = ['ip', 'dhcp_range', 'reserve', 'ignore'];
const fieldsPerFamily = ['cidr', 'mask', 'gateway', 'range', 'start'];

const isIpv6Cell = (text = '') => /^\/?(48|56|64)$/.test(text) ||
  (text.includes(':') && Boolean(parseAddress(text.split(/[\s/-]/)[0])));

/** Returns the built-in and the custom fields. */
const definedFields = () => [...builtInFields,
  ...definitions.filter(({key}) => !builtInKeys.includes(key)).map(({key}) => `metadata.${key}`)];

/** A mapping applies to a heading regardless of its case and its line breaks. */
const headingOf = (header = '') => header.toLowerCase().replace(/\s+/g, ' ');

const isAscii = (/** @type {string} */ text) => /^[\s -~]*$/.test(text);

const ownKeyOf = (header = '') => `metadata.${headingOf(header).replace(/^metadata\./, '')}`;

const nameOf = (/** @type {string} */ field) =>
  field.replace(/^metadata\./, namedKeys.includes(field) ? '' : 'metadata: ') || '(not read)';

/** @param {Table} table @param {number} at @returns {Column} */
const columnAt = (table, at) => ({...table.columns[at], table,
  place: JSON.stringify([table.source, table.position, at, table.columns[at].header]),
  position: JSON.stringify([table.source, table.position, at]),
  heading: headingOf(table.columns[at].header),
  isIpv6: table.rows.slice(0, sampledRowsMax).some(({cells}) => isIpv6Cell(cells[at]))});

/** Returns whether `column` must give up `field` if `other` gets it. */
const competes = (/** @type {Column} */ column, /** @type {Column} */ other, field = '') =>
  column.table === other.table && column.heading !== other.heading &&
  !fieldsWithManyColumns.includes(field) &&
  (column.isIpv6 === other.isIpv6 || !fieldsPerFamily.includes(field));

export class Columns {
  /** By heading. @type {Map<string, Mapping>} */
  #mappings = new Map();
  /** The columns as the user last saw them. @type {Column[]} */
  #shown = [];
  /** The last field that each place has shown. @type {Map<string, string>} */
  #fields = new Map();
  /** The places whose fields are guesses, also if the request repeats them. */
  #guesses = new Set();
  /** The places that a choice has changed, with their former fields. @type {Map<string, string>} */
  #former = new Map();
  /** The headings that the user has changed since the last preview was shown. */
  #edited = new Set();
  /** The places whose fields those choices take, with these fields. @type {Map<string, string>} */
  #leaving = new Map();
  /**
   * The mappings from another encoding or format, until their columns appear again.
   * @type {(Mapping & {positions: string[]})[]}
   */
  #carried = [];

  /** @param {() => void} changed is called when the user has used a menu */
  constructor(changed) {
    this.changed = changed;
  }

  /** Returns the columns for another encoding or format, whose headings are not known yet. */
  reread() {
    const next = new Columns(this.changed);
    const positionsOf = (/** @type {string} */ heading) =>
      this.#shown.filter((one) => one.heading === heading).map(({position}) => position);
    next.#carried = this.#carried.concat([...this.#mappings].map(
        ([heading, mapping]) => ({...mapping, positions: positionsOf(heading)})));
    return next;
  }

  hasChoices = () => [...this.#mappings.values()].some(({cause}) => cause === 'choice');

  chosenField = (/** @type {string} */ header) => this.#mappings.get(headingOf(header))?.field;

  /** Returns the values of the parameter `column`. The server splits each at its last "=". */
  values = () => [...this.#mappings.values()].map(
      ({header, field}) => `${header}=${field.includes('=') ? 'metadata' : field}`);

  /** @param {string} header @param {string} field or "auto", which lets the server decide */
  choose(header, field) {
    const heading = headingOf(header);
    this.#edited.add(heading);
    if (['auto', ''].includes(field)) {
      // A repeated address column would keep the server from guessing this one again.
      for (const [key, {cause}] of this.#mappings)
        if (key === heading || cause === 'repeat') this.#mappings.delete(key);
      return;
    }
    for (const chosen of this.#shown.filter((one) => one.heading === heading))
      for (const other of this.#shown) {
        if (this.#fieldOf(other) !== field || !competes(other, chosen, field)) continue;
        this.#leaving.set(other.place, field);
        this.#mappings.delete(other.heading);
      }
    this.#mappings.set(heading, {header, field, cause: 'choice'});
  }

  /** Like `choose`, but other columns keep the field. The field "metadata" uses the heading. */
  add(/** @type {string} */ header, /** @type {string} */ field) {
    this.#edited.add(headingOf(header));
    this.#mappings.set(headingOf(header),
        {header, field: field === 'metadata' ? ownKeyOf(header) : field, cause: 'choice'});
  }

  /**
   * Adds the mappings that a dry run shows to be necessary, and returns whether there were any.
   * @param {Table[]} tables
   */
  adjust(tables) {
    const count = this.#mappings.size;
    this.#restore(Columns.#of(tables));
    for (const column of Columns.#of(tables)) {
      const {header, heading, field, place} = column;
      if (!field || this.#mappings.has(heading)) continue;
      const wanted = this.#wantedField(column);
      // A mapping applies to every table, so it must suit all columns with this heading.
      const suitsAll = () => this.#shown.every((other) => other.heading !== heading ||
        other.place === place || !other.field || this.#wantedField(other) === wanted);
      if (wanted && wanted !== field && suitsAll())
        this.#mappings.set(heading, {header, field: wanted, cause: 'repeat'});
      else if (column.suggest_ignore)
        this.#mappings.set(heading, {header, field: 'ignore', cause: 'secret'});
    }
    return this.#mappings.size > count;
  }

  /** Remembers the columns that the user is about to see. @param {Table[]} tables */
  settle(tables) {
    this.#shown = Columns.#of(tables);
    if (this.#edited.size > 0) this.#former.clear();
    for (const column of this.#shown.filter((one) => one.field)) {
      const {place, heading, guessed} = column;
      const [before, field] = [this.#fields.get(place), this.#fieldOf(column)];
      if (before && before !== field && this.#edited.size > 0 && !this.#edited.has(heading))
        this.#former.set(place, before);
      if (guessed) this.#guesses.add(place);
      else if (before !== field || this.#mappings.get(heading)?.cause !== 'repeat')
        this.#guesses.delete(place);
      this.#fields.set(place, field);
    }
    this.#edited.clear();
    this.#leaving.clear();
  }

  /** Returns a column's menu with the notes about its field. @param {Table} table */
  menuOf(table, at = 0) {
    const column = columnAt(table, at);
    const {header, heading} = column;
    const isChosen = this.#mappings.get(heading)?.cause === 'choice';
    const element = menu(header,
        [...(isChosen ? ['auto'] : []), ...definedFields(), ownKeyOf(header)],
        this.#fieldOf(column), (value) => {
          this.choose(header, value);
          this.changed();
        }, `column ${at}`, (field) =>
          (column.sets_gateway && field === column.field ? 'gateway, if missing' : nameOf(field)));
    const notes = this.#notesOf(column);
    if (notes.length > 0)
      element.lastElementChild?.setAttribute('aria-describedby', `column-notes-${at}`);
    return make('div', {class: 'column'}, element,
        make('div', {class: 'column-notes', id: `column-notes-${at}`}, ...notes));
  }

  /** Returns a line that names a table's guesses, because their menus may be out of view. */
  guessNotice(/** @type {Table} */ table) {
    const guesses = Columns.#of([table]).filter(({place}) => this.#guesses.has(place))
        .map((column) => `"${column.header}" as ${nameOf(this.#fieldOf(column))}`);
    return guesses.length > 0 && make('p', {class: 'line warn'}, icon('warn'),
        `Check what was guessed from the values: ${guesses.join(', ')}.`);
  }

  /**
   * Applies the carried mappings. An encoding can change a heading that is not ASCII, so such a
   * column is found by its position.
   * @param {Column[]} columns
   */
  #restore(columns) {
    this.#carried = this.#carried.filter(({header, field, cause, positions}) => {
      const same = columns.filter(({heading}) => heading === headingOf(header));
      const found = same.length > 0 || isAscii(header) ? same :
        columns.filter((one) => !isAscii(one.heading) && positions.includes(one.position));
      for (const one of found.filter(({heading}) => !this.#mappings.has(heading)))
        this.#mappings.set(one.heading, {header: one.header, cause,
          field: field === ownKeyOf(header) ? ownKeyOf(one.header) : field});
      return found.length === 0;
    });
  }

  /** @param {Table[]} tables */
  static #of = (tables) =>
    tables.flatMap((table) => table.columns.map((_, at) => columnAt(table, at)));

  /** @param {Column} column */
  #fieldOf = ({heading, field}) => this.#mappings.get(heading)?.field ?? field;

  /** Returns the field that a column must have after a choice, or "" if any will do. */
  #wantedField(/** @type {Column} */ {place, header, heading, field, guessed}) {
    if (this.#edited.size === 0 || this.#edited.has(heading)) return '';
    if (!this.#leaving.has(place)) return this.#fields.get(place) ?? '';
    if (guessed) return ownKeyOf(header);
    // The server takes a built-in field from its former column, but not a metadata key.
    if (field !== this.#leaving.get(place) || !field.startsWith('metadata.')) return '';
    return field === ownKeyOf(header) ? 'ignore' : ownKeyOf(header);
  }

  /** @param {Column} column */
  #notesOf(column) {
    const {place, heading, field, secret} = column;
    const mapping = this.#mappings.get(heading);
    const twinCount = this.#shown.filter((one) => one.heading === heading).length;
    const former = this.#former.get(place);
    const warning = (/** @type {string} */ text) =>
      make('div', {class: 'warn'}, icon('warn'), text);
    const remark = (/** @type {string} */ text) => make('div', {class: 'quiet'}, text);
    return [this.#guesses.has(place) && warning('Guessed'),
      secret && field && (field === 'ignore' ? remark('Secret, not stored') :
        warning('Stored, and visible to all readers')),
      former && warning(`Was ${nameOf(former)}`),
      field && field !== this.#fieldOf(column) && remark(`Stored as ${nameOf(field)}`),
      mapping?.cause === 'choice' && twinCount > 1 &&
        remark(`Applies to ${twinCount} columns with this heading`)].filter(Boolean);
  }
}
