// Chooses the columns of a table and their widths. The choice depends only on the window and on a
// fixed sample of the data. Filtering, scrolling or expanding a branch therefore does not change
// the columns.
import {definitions, effectiveValue, fieldLabel, labelOf, listedFields, metadataValue, shownValue,
  sortKeyOf} from '../core/custom-fields.js';
import {make, tagList} from '../core/elements.js';
import {siteLink, tenantLink, withLinks} from '../core/widgets.js';

const checkWidth = 40;
const cellPadding = 16;
const markWidth = 14; // the room for the mark of an invalid value
const growingWidthMin = 110;
// The width that a column with `grows` must get before further columns are added.
const growingWidthWanted = 240;
const automaticKeysMax = 30; // metadata keys that are considered for the default columns
const measuredMax = 20; // distinct values that are measured for the width of a column

/**
 * @typedef {{key: string, label: string, value: (object: any) => any,
 *   cell?: (object: any) => import('../core/elements.js').Child, order?: (object: any) => any,
 *   width?: number, widthMin?: number, widthMax?: number, extraWidth?: number, grows?: boolean,
 *   isMono?: boolean, isNumber?: boolean, isBar?: boolean, isStandard?: boolean,
 *   isOptional?: boolean, isKept?: boolean, isDerived?: boolean, metadata?: string,
 *   isFilled?: boolean,
 *   phone?: 'below' | 'end', phoneWidth?: number, isRequested?: boolean,
 *   measured?: (object: any) => string, copied?: (object: any) => string | undefined}} Column
 *   `value` is exported. `cell`, `order`, `measured` and `copied` replace it for display, sorting,
 *   layout and the clipboard.
 *   `isStandard`: the column appears if it fits, unless it is metadata that the sample lacks. It
 *   keeps its place in an export even if it does not appear.
 *   `isOptional`: the column appears only if the user chooses it.
 *   A column with neither flag appears if it fits and has a value in the sample.
 *   `isRequested`: the column counts as standard if it has a value in the sample. Otherwise, it
 *   appears only if room is left.
 *   `isKept`: the column is added to the user's choice, unless that choice contains `-KEY`.
 *   `isDerived`: the column is not exported.
 *   `isFilled`: the column has values even if the sample has none.
 *   `phone`: the column also appears on narrow screens.
 * @typedef {{column: Column, width: number, isEmpty: boolean}} Measured
 * @typedef {import('./table.js').State} State
 */

/** @type {Column} */
export const tagsColumn = {key: 'tags', label: 'Tags', value: (one) => one.tags?.join(', '),
  extraWidth: 20, cell: (one) => tagList(one.tags ?? [])};

/**
 * Adds the VRF column, for a list of all VRFs. On a phone, it replaces the description.
 * @param {Column[]} columns
 */
export const withVrf = ([first, ...others]) => /** @type {Column[]} */ ([first,
  {key: 'vrf', label: 'VRF', value: (one) => one.vrf, isKept: true, phone: 'end'},
  ...others.map((one) => (one.key === 'description' ? {...one, phone: undefined} : one))]);

/**
 * @param {string} name a metadata key
 * @returns {Column}
 */
export function metadataColumn(name, key = name) {
  const value = (/** @type {object} */ one) => metadataValue(one, name);
  const link = name === 'site' ? siteLink : name === 'tenant' ? tenantLink : withLinks;
  return {key, metadata: name, label: labelOf(name), value,
    cell: (one) => value(one) && link(value(one))};
}

/** @param {Api.CustomField} field @param {string} key @returns {Column} */
const fieldColumn = (field, key) => ({...metadataColumn(field.key, key), label: fieldLabel(field),
  cell: (one) => shownValue(field, one), isRequested: field.column,
  order: (one) => sortKeyOf(field, effectiveValue(field, one)),
  measured: (one) => effectiveValue(field, one),
  isNumber: field.type === 'integer', extraWidth: field.type === 'text' ? 0 : markWidth});

/** @param {Column} column @param {unknown} object */
export const textOf = (column, object) => String(column.value(object) ?? '');

const ruler = /** @type {CanvasRenderingContext2D} */ (make('canvas').getContext('2d'));
const style = getComputedStyle(document.body);
const fonts = {text: `13px ${style.fontFamily}`, mono: `12px ${style.getPropertyValue('--mono')}`};

/** The width of a string in pixels, with some room for strings that have wider letters. */
export function widthOf(/** @type {string} */ text, isMono = false) {
  ruler.font = isMono ? fonts.mono : fonts.text;
  return ruler.measureText(text).width + (isMono ? 1 : 6);
}

/**
 * Returns the keys of the columns that the user has chosen, or null if the table chooses them
 * automatically.
 * @param {State} state
 */
export const chosenKeys = ({columns}) =>
  (columns ? columns.split(',').map((key) => key.replaceAll('%2C', ',')) : null);

export class Layout {
  /** @param {import('./table.js').Options} options */
  constructor(options) {
    this.options = options;
    /** @type {{metadata?: Record<string, string>}[] | null} */
    this.sample = null;
    /** @type {Measured[]} */
    this.measured = [];
    /**
     * The inputs from which `measured` was computed.
     * @type {unknown[]}
     */
    this.inputs = [];
    /** @type {Column[]} */
    this.shown = [];
    /** The widths that the user has dragged. @type {Map<string, number>} */
    this.widths = new Map(
        Object.entries(JSON.parse(localStorage.getItem(`ipam-widths-${options.name}`) ?? '{}')));
  }

  /**
   * Returns the table's configured columns, then the custom fields that ask for a column, and then
   * the other fields and metadata keys in alphabetical order.
   * @param {Iterable<string>} keys
   */
  columnsWith(keys) {
    const {columns, type} = this.options;
    const fields = listedFields(type);
    const names = new Set([...fields.filter(({column}) => column).map(({key}) => key),
      ...[...keys, ...fields.map(({key}) => key)].sort()]);
    const more = [...names].filter((name) => !columns.some((one) => one.metadata === name));
    return [...columns, ...more.map((name) => {
      const key = columns.some((one) => one.key === name) ? `metadata.${name}` : name;
      const field = fields.find((one) => one.key === name);
      return field ? fieldColumn(field, key) : metadataColumn(name, key);
    })];
  }

  /** @param {State} state */
  measure(state) {
    const inputs = [this.sample, this.options.columns, state.columns, state.sort, definitions];
    if (inputs.every((one, i) => one === this.inputs[i])) return;
    this.inputs = inputs;
    /** @type {Partial<Api.Network>[]} */
    const sample = this.sample ?? [];
    const keys = new Set(sample.flatMap((object) => Object.keys(object.metadata ?? {})));
    const named = [...chosenKeys(state) ?? [], state.sort].map((key) => key.replace(/^-/, ''))
        .filter((key) => key && !this.options.columns.some((one) => one.key === key));
    // Hide the VLAN name that an import has copied into the metadata. The copy can be out of date,
    // and the VLAN column shows the current name.
    keys.delete('vlan_name');
    keys.delete('vlan name');
    // A network's name already replaces its missing description.
    if (sample.every((one) => !one.metadata?.name || (one.cidr && !one.description)))
      keys.delete('name');
    const columns = this.columnsWith([...[...keys].slice(0, automaticKeysMax),
      ...named.map((key) => key.replace(/^metadata\./, ''))]);
    this.measured = columns.map((column, i) => {
      let longest = '';
      const texts = new Set(); // Strings of the same length can differ in width.
      for (const object of sample) {
        const text = column.measured?.(object) ?? textOf(column, object);
        if (texts.size < measuredMax) texts.add(text);
        if (text.length > longest.length) longest = text;
      }
      const widest = column.width ?? (column.extraWidth ?? 0) + Math.max(column.widthMin ?? 0,
          ...[longest, ...texts].map((text) => widthOf(text, column.isMono)));
      const most = column.width ?? column.widthMax ?? (i === 0 || column.grows ? 420 : 200);
      return {column, isEmpty: longest === '' && !column.isFilled, width:
        Math.ceil(Math.max(Math.min(widest, most), widthOf(column.label) + 8) + cellPadding)};
    });
  }

  /**
   * Returns the minimum width of a column, which applies if the window is too narrow.
   * @param {Measured} one
   */
  leastOf = ({column, width}) => this.widths.get(column.key) ??
    (column.grows ? Math.min(width, growingWidthMin) : width);

  /**
   * Returns the default columns that fit into `room`. A column with `grows` may shrink to its
   * minimum to make room for standard columns, but not for other columns.
   * @param {string} sorted the key of the sort column
   * @param {number} room
   */
  fitting(sorted, room) {
    const shown = new Set(this.measured.filter(({column, isEmpty}, i) => i === 0 ||
      column.key === sorted || column.isKept ||
      ((column.isStandard || !isEmpty) && (column.grows || column.phone))));
    const wantedOf = (/** @type {Measured} */ one) =>
      Math.max(this.leastOf(one), one.column.grows ? Math.min(one.width, growingWidthWanted) : 0);
    /** @type {((one: Measured) => unknown)[]} */
    const priorities = [
      ({column, isEmpty}) => (column.isStandard || column.isRequested) && !column.isOptional &&
        !(isEmpty && column.metadata),
      ({column, isEmpty}) => !isEmpty && !column.isOptional,
      ({column}) => column.isRequested];
    for (const isWanted of priorities) {
      const widthFor = isWanted === priorities[0] ? this.leastOf : wantedOf;
      let needed = [...shown].reduce((sum, one) => sum + widthFor(one), checkWidth);
      for (const one of this.measured) {
        if (!isWanted(one) || shown.has(one) || needed + widthFor(one) > room) continue;
        shown.add(one);
        needed += widthFor(one);
      }
    }
    return this.measured.filter((one) => shown.has(one));
  }

  /**
   * Chooses the columns. Returns their CSS grid tracks, their total width, and the width of the
   * first column.
   * @param {State} state
   * @param {'desktop' | 'phone' | 'side' | 'paper'} medium
   * @param {number} room
   */
  arrange(state, medium, room) {
    const chosen = chosenKeys(state);
    const isNarrow = medium === 'phone' || medium === 'side';
    const isChosen = (/** @type {Column} */ {key, isKept}) =>
      chosen?.includes(key) || (isKept && !chosen?.includes(`-${key}`));
    const shown = !isNarrow && !chosen ?
      this.fitting(state.sort.replace(/^-/, ''), medium === 'paper' ? Infinity : room) :
      this.measured.filter(({column}, i) =>
        i === 0 || (isNarrow ? column.phone : isChosen(column)));
    this.shown = shown.map(({column}) => column);
    const hasGrowing = shown.some(({column}) => column.grows);
    const tracks = shown.map((one, i) => {
      const {column, width} = one;
      if (medium === 'paper') return `minmax(${column.isMono ? width * 0.8 : 0}px, ${width}fr)`;
      if (isNarrow && i > 0) return column.isBar ? 'max-content' : '1fr';
      if (isNarrow) return medium === 'side' ? 'minmax(0, max-content)' :
        `min(${column.phoneWidth ?? width}px, 50%)`;
      const grows = (hasGrowing ? column.grows : i === shown.length - 1) &&
        !this.widths.has(column.key);
      return grows ? `minmax(${this.leastOf(one)}px, ${width}fr)` : `${this.leastOf(one)}px`;
    });
    return {tracks: tracks.join(' '), first: this.leastOf(shown[0]),
      needed: isNarrow ? 0 : shown.reduce((sum, one) => sum + this.leastOf(one), checkWidth)};
  }
}
