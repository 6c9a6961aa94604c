// The fields that several forms share, their suggestions, and the conversion of form values to the
// body of an API request.
import {formatAddress, parseAddress, parsePrefix} from './addresses.js';
import {Refusal, read} from './api.js';

const suggestionsMax = 500;

/**
 * @typedef {import('./dialogs.js').Field} Field
 * @typedef {import('./dialogs.js').Values} Values
 */

/** An error in the user's input, found before any request is sent. @param {string} text */
export const invalid = (text) => new Refusal(0, '', text);

/**
 * Reads a list that a form can do without. The result is empty if the request is refused.
 * @param {string} path
 * @param {import('./api.js').Query} [query]
 * @returns {Promise<any>}
 */
export const readOptional = (path, query) => read(path, query).then(({data}) => data, (error) => {
  if (!(error instanceof Refusal)) throw error;
  return [];
});

/** @param {string} kind of label @returns {() => Promise<string[]>} */
function namesOf(kind) {
  const load = async () => {
    const labels = await readOptional('labels', {kind, limit: suggestionsMax});
    if (labels.length > 0) return labels.map((/** @type {any} */ label) => label.name).sort();
    // A token that is limited to VRFs may see only the values that are used in those VRFs.
    const {tags, metadata} = await readOptional('fields', {type: 'network', key: kind});
    return ((kind === 'tag' ? tags : metadata?.[0])?.values ?? []).map(
        (/** @type {any} */ {value}) => value);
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

export const labelKinds = {site: 'Site', tenant: 'Tenant', role: 'Role', vlan_group: 'VLAN group'};

/** @param {keyof typeof labelKinds} key @returns {Field} */
export function labelField(key) {
  const names = namesOf(key);
  return {name: `metadata.${key}`, label: labelKinds[key],
    of: (object) => object.metadata?.[key] ?? '',
    suggest: async () => (await names()).map((name) => [name])};
}

/** Splits at commas only. A tag that contains a comma is written in double quotes. */
export const tagsOf = (/** @type {string} */ text) => [...new Set(
    [...text.matchAll(/\s*"([^"]*,[^"]*)"\s*(?=,|$)|[^,]+/g)].map(
        ([plain, quoted]) => quoted ?? plain.trim()).filter(Boolean))];

const joinTags = (/** @type {string[]} */ tags) =>
  tags.map((tag) => (tag.includes(',') ? `"${tag}"` : tag)).join(', ');

/** @returns {Field} */
export function tagsField(name = 'tags', label = 'Tags') {
  const names = namesOf('tag');
  return {name, label, hint: 'Comma-separated', of: (object) => joinTags(object.tags),
    suggest: async (values) => {
      const typed = tagsOf(values[name].replace(/[^,]*$/, ''));
      return (await names()).filter((tag) => !typed.includes(tag)).map(
          (tag) => [joinTags([...typed, tag])]);
    }};
}

/** Returns the group in which a network's VID is unique. @param {any} metadata */
export const groupOf = (metadata) => metadata?.vlan_group || metadata?.site || '';

/** Suggests the VLANs of the chosen site or group, and its next free VID. @returns {Field} */
export function vlanField() {
  /** @type {Map<string, Promise<string[][]>>} */
  const known = new Map();
  const load = async (/** @type {string} */ group) => {
    const [vlans, groups] = await Promise.all([
      readOptional('vlans', {group, limit: suggestionsMax}),
      group ? readOptional('vlan-groups', {group}) : []]);
    const free = groups[0]?.free[0]?.first;
    return [...vlans.filter((/** @type {any} */ vlan) => vlan.group === group).map(
        (/** @type {any} */ vlan) => [String(vlan.vid), vlan.name]),
    ...(free ? [[String(free), 'Next free VID']] : [])];
  };
  return {name: 'vlan', label: 'VLAN', hint: '1 to 4094',
    of: (network) => network.metadata?.vlan ?? '',
    suggest: (values) => {
      const group = values['metadata.vlan_group'] || values['metadata.site'] || '';
      const found = known.get(group) ?? load(group);
      known.set(group, found);
      return found;
    }};
}

/** Parses one key=value pair per line. @param {string} text @returns {Values} */
export const pairsOf = (text) =>
  Object.fromEntries(text.split('\n').filter((line) => line.trim()).map((line) => {
    const [, key, value] = /^\s*([^=]+?)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (!key) throw invalid(`The metadata line "${line}" is not valid. Write it as key=value.`);
    return [key, value];
  }));

/**
 * Adds a field for the metadata keys that have no field of their own. An entry that does not fit
 * on one key=value line is not shown and stays unchanged.
 * @param {Field[]} fields
 * @returns {Field[]}
 */
export function withMetadata(fields) {
  const isShown = (/** @type {[string, any]} */ [key, value]) => !/[=\n\r]/.test(key) &&
    !/[\n\r]/.test(value) && !fields.some(({name}) => name === `metadata.${key}` ||
      (name === key && ['vlan', 'mac'].includes(key)));
  return [...fields, {name: 'metadata', label: 'Metadata', type: 'lines',
    hint: 'key=value, one per line', of: (object) => Object.entries(object.metadata ?? {})
        .filter(isShown).map(([key, value]) => `${key}=${value}`).join('\n')}];
}

/**
 * Completes a short address, such as ".254" or "::11", with the prefix of a network, and removes a
 * prefix length as routers show it. Other text, including an ambiguous short address, is unchanged.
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

/** Parses "90 min", "8 h", "2 weeks" or a number of seconds. @param {string} text */
function secondsOf(text) {
  const match = /^(\d+)\s*([smhdw]|(?:sec|second|min|minute|hr|hour|day|week)s?)?$/i.exec(text);
  if (!match) throw invalid(`"${text}" is not a duration. Use a form such as 90 min, 8 h or 7 d.`);
  const units = {s: 1, m: 60, h: 3600, d: 86400, w: 604800};
  return Number(match[1]) * units[/** @type {keyof units} */ ((match[2] ?? 's')[0].toLowerCase())];
}

/** @param {string} text */
function vidOf(text) {
  if (!/^\d+$/.test(text) || Number(text) < 1 || Number(text) > 4094)
    throw invalid(`"${text}" is not a VLAN ID. Enter a number from 1 to 4094.`);
  return Number(text);
}

/**
 * The conversions of values that are not plain strings. For these fields, empty means null.
 * @type {Record<string, (text: string) => any>}
 */
const conversions = {
  tags: tagsOf, add_tags: tagsOf, remove_tags: tagsOf, gateway: String, mac: String,
  vlan: vidOf, vid: vidOf, ttl: secondsOf, quarantine_seconds: (text) => secondsOf(text) || null,
  threshold_percent: Number, prefix_length: Number, count: Number, pool: Boolean,
  expires_at: (text) => new Date(text).toISOString(),
};

/**
 * Converts the changed values of a form to the body of a PATCH request.
 * @param {Values} values
 * @param {any} object the object that is being edited
 * @param {Field[]} fields
 * @returns {Record<string, any>}
 */
export function patchOf(values, object = {}, fields = []) {
  /** @type {Record<string, any>} */
  const body = {};
  for (const [name, text] of Object.entries(values)) {
    if (name === 'metadata') {
      const before = pairsOf(fields.find((field) => field.name === name)?.of?.(object) ?? '');
      const after = pairsOf(text);
      const changed =
        Object.keys({...before, ...after}).filter((key) => before[key] !== after[key]);
      body.metadata = {...Object.fromEntries(changed.map((key) => [key, after[key] ?? null])),
        ...body.metadata};
    } else if (name.startsWith('metadata.')) {
      body.metadata = {...body.metadata, [name.slice('metadata.'.length)]: text || null};
    } else {
      body[name] = !conversions[name] ? text : text ? conversions[name](text) : null;
    }
  }
  return body;
}

/** Converts the values of a form to a request body without the empty ones. */
export const bodyOf = (/** @type {Values} */ values) =>
  patchOf(Object.fromEntries(Object.entries(values).filter(([, text]) => text)));
