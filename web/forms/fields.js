// The fields that several forms share, their suggestions, and the conversion of form values to the
// body of an API request.
import {contains, formatAddress, lastOf, parseAddress, parsePrefix} from '../core/addresses.js';
import {Refusal, read, screenOf} from '../core/api.js';
import {customFields, inherits, labelOf, requiredBuiltIns} from '../core/custom-fields.js';

const [{rowsOf, textOfRows}, {customInputs, inRows, requiredInput}, {labelOutcome}] =
  await Promise.all(
      [screenOf('forms/controls'), screenOf('forms/custom-inputs'), screenOf('forms/placement')]);

export const suggestionsMax = 500;
// These metadata keys are edited in fields of their own, or are maintained by the server.
const managedKeys = ['mac', 'vlan', 'vlan_name', 'vlan_group', 'vid_ranges'];
/**
 * The keys that change what ipam does, each with a note. They are suggested before their first use.
 * @type {Partial<Record<Type, [string, string][]>>}
 */
const settingKeys = {
  network: [['capacity.warn', '"no" if the network is meant to be full'],
    ['dhcp.dns', 'Name servers, separated by commas'],
    ['dhcp.option.150', 'TFTP servers. Any other option takes its own code']],
  allocation: [['dns.aliases', 'Further DNS names, separated by commas']]};

/**
 * @typedef {import('./dialogs.js').Field} Field
 * @typedef {import('./dialogs.js').Values} Values
 * @typedef {'network' | 'allocation' | 'reservation' | 'vlan'} Type
 */

/** An error in the user's input, found before any request is sent. @param {string} text */
export const invalid = (text) => new Refusal(0, '', text);

/**
 * Reads a list that is optional for a form. The result is empty if the request is refused.
 * @param {string} path
 * @param {import('../core/api.js').Query} [query]
 * @returns {Promise<any>}
 */
export const readOptional = (path, query) => read(path, query).then(({data}) => data, (error) => {
  if (!(error instanceof Refusal)) throw error;
  return [];
});

/**
 * Returns a function that lists the names of the labels of one kind.
 * @param {string} kind of label
 * @returns {() => Promise<string[]>}
 */
function namesOf(kind) {
  const load = async () => {
    const labels = await readOptional('labels', {kind, limit: suggestionsMax});
    if (labels.length > 0) return labels.map((/** @type {Api.Label} */ {name}) => name).sort();
    // Fall back to the values that are in use. A token that is limited to certain VRFs may see only
    // those.
    const {tags, metadata} = await readOptional('fields', {type: 'network', key: kind});
    return ((kind === 'tag' ? tags : metadata?.[0])?.values ?? []).map(
        (/** @type {{value: string}} */ {value}) => value);
  };
  /** @type {Promise<string[]> | undefined} */
  let names;
  return () => (names ??= load());
}

/**
 * @param {string} name of a field that contains a string or a number
 * @param {string} label
 * @param {Partial<Field>} more
 * @returns {Field}
 */
export const textField = (name, label, more = {}) =>
  ({name, label, of: (object) => String(object[name] ?? ''), ...more});

/** Puts fields under "More options". @param {Field[]} fields @returns {Field[]} */
export const more = (fields) => fields.map((field) => ({...field, isMore: true}));

/** Puts fields side by side. @param {Field[]} fields @returns {Field[]} */
export const halves = (...fields) => fields.map((field) => ({...field, isHalf: true}));

export const labelKinds = {site: 'Site', tenant: 'Tenant', role: 'Role', vlan_group: 'VLAN group'};

/** @param {keyof typeof labelKinds} key @returns {Field} */
export function labelField(key) {
  const names = namesOf(key);
  const name = `metadata.${key}`;
  return {name, label: labelKinds[key], of: (object) => object.metadata?.[key] ?? '',
    outcome: key === 'site' || key === 'tenant' ? {inputs: [name],
      describe: (changes, choose) => labelOutcome({[key]: changes[name]}, choose)} : undefined,
    suggest: async () => (await names()).map((one) => [one])};
}

/** Splits a string of tags at commas. A tag that contains a comma is written in double quotes. */
export const tagsOf = (/** @type {string} */ text) => [...new Set(
    [...text.matchAll(/\s*"([^"]*,[^"]*)"\s*(?=,|$)|[^,]+/g)].map(
        ([plain, quoted]) => quoted ?? plain.trim()).filter(Boolean))];

const joinTags = (/** @type {string[]} */ tags) =>
  tags.map((tag) => (tag.includes(',') ? `"${tag}"` : tag)).join(', ');

/**
 * Returns `tags` with the same additions and removals that turn `before` into `after`.
 * @param {string} before
 * @param {string} after
 * @param {string[]} tags
 */
function changeTags(before, after, tags) {
  const [had, has] = [before, after].map(tagsOf);
  return [...new Set([...tags.filter((tag) => has.includes(tag) || !had.includes(tag)),
    ...has.filter((tag) => !had.includes(tag))])];
}

/** @returns {Field} */
export function tagsField(name = 'tags', label = 'Tags') {
  const names = namesOf('tag');
  return {name, label, hint: 'Separate tags with commas.', of: (object) => joinTags(object.tags),
    merge: (before, mine, theirs) => joinTags(changeTags(before, mine, tagsOf(theirs)).sort()),
    suggest: async (values) => {
      const typed = tagsOf(values[name].replace(/[^,]*$/, ''));
      return (await names()).filter((tag) => !typed.includes(tag)).map(
          (tag) => [joinTags([...typed, tag])]);
    }};
}

/**
 * Parses the rows of a metadata field into a Map. Throws if a key is missing or repeated.
 * @param {string} text
 */
function metadataOf(text) {
  /** @type {Map<string, string>} */
  const pairs = new Map();
  for (const [key, value] of rowsOf(text)) {
    if (!key) throw invalid(`The metadata value "${value}" has no key. Enter a key or remove it.`);
    if (pairs.has(key)) throw invalid(`The metadata key "${key}" is in two rows. Remove one.`);
    pairs.set(key, value);
  }
  return pairs;
}

/**
 * Returns the keys that differ, each with its new value, or with null if it was removed.
 * @param {Map<string, string>} before
 * @param {Map<string, string>} after
 * @returns {[string, string | null][]}
 */
const changedPairs = (before, after) => [...new Set([...before.keys(), ...after.keys()])]
    .filter((key) => before.get(key) !== after.get(key))
    .map((key) => [key, after.get(key) ?? null]);

/** @type {NonNullable<Field['merge']>} */
function mergeMetadata(before, mine, theirs) {
  const merged = new Map(rowsOf(theirs));
  for (const [key, value] of changedPairs(new Map(rowsOf(before)), new Map(rowsOf(mine))))
    if (value === null) merged.delete(key);
    else merged.set(key, value);
  return textOfRows([...merged].sort(([a], [b]) => a.localeCompare(b)));
}

/**
 * Returns the field that edits the metadata keys without a field of their own. It suggests the keys
 * and values that other objects of the same type use.
 * @param {Field[]} fields
 * @param {Type} [type]
 * @returns {Field}
 */
export function metadataField(fields, type) {
  const hasField = (/** @type {string} */ key) => fields.some(({name}) =>
    name === `metadata.${key}` || (name === key && managedKeys.includes(key)));
  /** @type {Promise<unknown> | undefined} */
  let inUse;
  return {name: 'metadata', label: 'Metadata', type: 'pairs', merge: mergeMetadata,
    of: (object) =>
      textOfRows(Object.entries(object.metadata ?? {}).filter(([key]) => !hasField(key))),
    outcome: type && {inputs: ['metadata'],
      describe: ({metadata}) => labelOutcome(Object.fromEntries(rowsOf(metadata)))},
    suggestPair: type && (async (key) => {
      inUse ??= readOptional('fields', {type});
      const {metadata = []} = /** @type {Partial<Api.FieldsInUse>} */ (await inUse);
      if (key)
        return metadata.find((one) => one.key === key)?.values.map(({value}) => [value]) ?? [];
      const notes = new Map(settingKeys[type]);
      return [...new Set([...metadata.map((one) => one.key ?? ''), ...notes.keys()])]
          .filter((one) => !hasField(one) && !managedKeys.includes(one))
          .map((one) => [one, notes.get(one) ?? '']);
    })};
}

/**
 * Returns the form's field for a built-in key, or a new one, and makes it required.
 * @param {string} key
 * @param {Field[]} fields
 * @param {Type} type
 * @param {object} [stored]
 * @returns {Field}
 */
function requiredBuiltIn(key, fields, type, stored) {
  const isLabel = key === 'site' || key === 'tenant' || key === 'role';
  const plain = isLabel ? labelField(key) :
    textField(key === 'description' && type === 'reservation' ? 'reason' : key, labelOf(key));
  const field = fields.find(({name}) => name === plain.name) ?? plain;
  return isLabel && (type === 'allocation' || type === 'reservation') ?
    {...field, isMore: false, isDefined: true, hint: 'Required unless the network has one.'} :
    requiredInput(field, stored);
}

/**
 * Adds the custom fields and the required built-in fields above "More options".
 * @param {Field[]} fields
 * @param {Type} type
 * @param {{stored?: object, supplied?: string[]}} options `stored` is the object that is being
 *   edited. `supplied` lists the built-in keys whose values do not come from an input.
 */
export function withCustomFields(fields, type, {stored, supplied = []} = {}) {
  const required = requiredBuiltIns(type).filter((key) => !supplied.includes(key))
      .map((key) => requiredBuiltIn(key, fields, type, stored));
  const requiredAs = (/** @type {Field} */ {name}) => required.find((one) => one.name === name);
  const visible = fields.filter(({isMore}) => !isMore).map((one) => requiredAs(one) ?? one);
  return [...visible,
    ...inRows([...required.filter((one) => !visible.includes(one)), ...customInputs(type, stored)]),
    ...fields.filter((one) => one.isMore && !requiredAs(one))];
}

/**
 * Adds the custom fields, and rows for the other metadata under "More options".
 * @param {Field[]} own
 * @param {Type} type
 * @param {object} [stored] the object that is being edited
 */
export function withMetadata(own, type, stored) {
  const fields = withCustomFields(own, type, {stored});
  return [...fields, ...more([metadataField(fields, type)])];
}

/**
 * Returns the block that a CIDR names, or null if the text means a single address. "10.0.0.5/24" is
 * an address in router notation. "10.0.0.0/31" is also an address, because a point-to-point link
 * has no network address.
 * @param {string} text
 */
export function blockOf(text) {
  const prefix = parsePrefix(text);
  return prefix && parseAddress(text.split('/')[0])?.value === prefix.value &&
    lastOf(prefix).value - prefix.value > 1n ? prefix : null;
}

/**
 * Returns the request fields that choose an address. A CIDR selects the next free address in that
 * block, and is refused outside the network.
 * @param {string} typed
 * @param {string} cidr of the network
 * @returns {Values}
 */
export function addressChoice(typed, cidr) {
  const [block, whole] = [blockOf(typed), parsePrefix(cidr)];
  if (block && whole && !contains(whole, block) && !contains(block, whole))
    throw invalid(`${typed} is not inside ${cidr}. Enter a part of that network.`);
  return block ? {range_start: formatAddress(block), range_end: formatAddress(lastOf(block))} :
    {ip: fullAddress(typed, cidr)};
}

/**
 * Expands a short address, such as ".254" or "::11", with the network's prefix. It also removes a
 * trailing prefix length, as in "10.0.0.5/24". Any other text, including an ambiguous short
 * address, is returned unchanged.
 * @param {string} typed
 * @param {string} cidr
 */
export function fullAddress(typed, cidr) {
  const text = typed.replace(/\/\d+$/, '');
  const network = parsePrefix(cidr);
  if (network?.family === 4 && /^(\.\d+){1,3}$/.test(text)) {
    const kept = 5 - text.split('.').length;
    if (kept * 8 <= network.length) return cidr.split('.').slice(0, kept).join('.') + text;
  }
  const host = network?.family === 6 && text.startsWith('::') && parseAddress(text);
  if (!host || host.value >> BigInt(128 - network.length) !== 0n) return text;
  return formatAddress({...host, value: network.value | host.value});
}

/** Parses "90 min", "8 h" or "2 weeks". Only 0 needs no unit. @param {string} text */
function secondsOf(text) {
  const match = /^(\d+)\s*([smhdw]|(?:sec|second|min|minute|hr|hour|day|week)s?)?$/i.exec(text);
  // A capital M often means months.
  if (!match || match[2] === 'M')
    throw invalid(`"${text}" is not a duration. Use a form such as 90 min, 8 h or 7 d.`);
  if (!match[2] && Number(text) > 0)
    throw invalid(`"${text}" needs a unit, as in ${text} min, ${text} h or ${text} d.`);
  const units = {s: 1, m: 60, h: 3600, d: 86400, w: 604800};
  const unit = /** @type {keyof typeof units} */ ((match[2] ?? 's')[0].toLowerCase());
  return Number(match[1]) * units[unit];
}

/** Converts a local time. The server would release the host at once for one in the past. */
function leaseEndOf(/** @type {string} */ text) {
  const end = new Date(text);
  if (end.getTime() <= Date.now())
    throw invalid(`${text.replace('T', ' ')} is in the past, so nothing was saved. Enter a later ` +
      'time, or release the address to end its lease now.');
  return end.toISOString();
}

/** @param {string} text */
export function vidOf(text) {
  if (!/^\d+$/.test(text) || Number(text) < 1 || Number(text) > 4094)
    throw invalid(`"${text}" is not a VLAN ID. Enter a number from 1 to 4094.`);
  return Number(text);
}

/**
 * The functions that convert a field's text to its JSON value. For these fields, an empty text
 * becomes null. The text of the VLAN field is converted later, by `withVlan()`.
 * @type {Record<string, (text: string) => unknown>}
 */
const conversions = {
  tags: tagsOf, add_tags: tagsOf, remove_tags: tagsOf, gateway: String, mac: String,
  vlan: String, vid: vidOf, ttl: secondsOf, quarantine_seconds: secondsOf,
  threshold_percent: Number, prefix_length: Number, count: Number, pool: Boolean,
  expires_at: leaseEndOf,
};

/**
 * Converts the changed values of a form to the body of a PATCH request.
 * @param {Values} values
 * @param {{tags?: string[]}} object the object that is being edited
 * @param {Field[]} fields
 * @returns {Record<string, any>}
 */
export function patchOf(values, object = {}, fields = []) {
  /** @type {Record<string, any>} */
  const body = {};
  for (const [name, text] of Object.entries(values)) {
    const before = fields.find((field) => field.name === name)?.of?.(object) ?? '';
    if (name === 'metadata') {
      body.metadata = {...Object.fromEntries(changedPairs(metadataOf(before), metadataOf(text))),
        ...body.metadata};
    } else if (name === 'tags' && before) {
      body.tags = changeTags(before, text, object.tags ?? []);
    } else if (name.startsWith('metadata.')) {
      body.metadata = {...body.metadata, [name.slice('metadata.'.length)]: text || null};
    } else {
      body[name] = !conversions[name] ? text : text ? conversions[name](text) : null;
    }
  }
  return body;
}

/**
 * Returns the site and the tenant that a new subnet copies from its parent, as `ipam network carve`
 * does.
 * @param {{metadata?: Values} | undefined} parent
 * @returns {Values}
 */
export const inheritedFrom = (parent) => Object.fromEntries(
    Object.entries(parent?.metadata ?? {}).filter(([key]) => ['site', 'tenant'].includes(key)));

/**
 * Converts the values of a form to a request body. Empty values are omitted, unless the user has
 * cleared the default of a custom field, which the server would then add again.
 * @param {Values} values
 * @param {Type} [type] of the new object
 */
export function bodyOf(values, type) {
  const body = patchOf(Object.fromEntries(Object.entries(values).filter(([, text]) => text)));
  for (const field of customFields(type))
    if (field.default && !inherits(field, type) && values[`metadata.${field.key}`] === '')
      body.metadata = {[field.key]: '', ...body.metadata};
  return body;
}
