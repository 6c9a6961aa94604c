// The definitions of the custom fields, and how their values are shown. main.js reads the
// definitions before it draws a screen, so all other code can use them without waiting.
import {Refusal, read} from './api.js';
import {icon, make} from './elements.js';
import {withLinks} from './widgets.js';

/**
 * @typedef {{metadata?: Record<string, string>, outer?: Described}} Described
 *   A list sets `outer` to the network of a host, so that it can show the inherited values.
 */

/** A field with one of these keys only makes an existing attribute required. */
export const builtInKeys = ['hostname', 'description', 'owner', 'mac', 'site', 'tenant', 'role'];

/**
 * All fields in the order of creation. The array is replaced only when a field changes.
 * @type {Api.CustomField[]}
 */
export let definitions = [];
let [readsSent, newestRead] = [0, 0];
/** @type {Promise<unknown> | null} */
let firstRead = null;

/** Reads the definitions, and returns whether they have changed. */
export async function readDefinitions() {
  const ticket = ++readsSent;
  const {data} = await read('custom-fields').catch((error) => {
    if (error instanceof Refusal && [403, 404].includes(error.status)) return {data: []};
    throw error;
  });
  if (ticket < newestRead) return false;
  newestRead = ticket;
  if (JSON.stringify(data) === JSON.stringify(definitions)) return false;
  definitions = data;
  return true;
}

/** Resolves when the definitions have been read at least once. */
export const loadDefinitions = () => (firstRead ??= readDefinitions().catch((error) => {
  firstRead = null;
  throw error;
}));

const definitionsFor = (/** @type {string | undefined} */ kind) =>
  definitions.filter(({kinds}) => kinds.some((one) => one === kind));

/** Returns the fields of a kind of object, without the built-in ones. @param {string} [kind] */
export const customFields = (kind) =>
  definitionsFor(kind).filter(({key}) => !builtInKeys.includes(key));

/** @param {string | undefined} kind @param {string} key */
export const customField = (kind, key) => customFields(kind).find((one) => one.key === key);

/** Returns the fields whose values a network passes on to its hosts and its new subnets. */
export const inheritedFields = () => definitions.filter(({inherited}) => inherited);

/** Returns the fields that a list can show, which include the inherited ones. */
export const listedFields = (/** @type {string | undefined} */ kind) => [...new Set([
  ...customFields(kind), ...(kind && ['allocation', 'reservation'].includes(kind) ?
    inheritedFields() : [])])];

/**
 * Returns whether the server fills in an empty value from the object's network or parent.
 * @param {Api.CustomField} field
 * @param {string | undefined} kind
 */
export const inherits = (field, kind, isNew = true) =>
  field.inherited && kind !== 'vlan' && (isNew || kind !== 'network');

/** Returns the built-in keys that a kind of object must have. @param {string} kind */
export const requiredBuiltIns = (kind) => definitionsFor(kind)
    .filter(({key, required}) => required && builtInKeys.includes(key)).map(({key}) => key);

/** Turns a metadata key such as `switch_port` into "Switch port". @param {string} name */
export const labelOf = (name) =>
  name.replaceAll('_', ' ').replace(/^(vlan|mac|rir|dns|nat)\b|^./, (text) => text.toUpperCase());

/** @param {Api.CustomField} field */
export const fieldLabel = ({key, label}) => label || labelOf(key);

/** The labels of the fields whose names in the API are different. */
const attributeLabels = new Map(Object.entries({expires_at: 'lease ends', ttl: 'lease duration',
  quarantine_seconds: 'quarantine', threshold_percent: 'warning threshold (%)', vrf_id: 'VRF',
  network_id: 'network', strategy: 'allocation order', ip: 'address', end_ip: 'last address',
  start: 'first address', end: 'last address', cidr: 'CIDR', vid: 'VID', mac: 'MAC address',
  'metadata.mac': 'MAC address', 'metadata.vlan': 'VLAN', 'metadata.vlan_group': 'VLAN group',
  'metadata.vlan_name': 'VLAN name', vlan: 'VLAN'}));

/**
 * Returns what the web UI calls an attribute such as `owner` or `metadata.warranty`.
 * @param {string | undefined} kind
 * @param {string} name
 */
export const attributeName = (kind, name) =>
  customFields(kind).find(({key}) => name === `metadata.${key}`)?.label ||
  attributeLabels.get(name) || name.replace(/^metadata\./, '').replaceAll('_', ' ');

/** @param {Described} object @param {string} key */
export const metadataValue = ({metadata}, key) =>
  (metadata && Object.hasOwn(metadata, key) ? metadata[key] : '');

/**
 * Returns the key by which a stored value is sorted, or an empty string if the value is unset or
 * invalid. Like is_normal_value() in the server, it accepts only the stored spelling.
 * @param {Api.CustomField} field
 * @param {string} value
 */
export function sortKeyOf({type, choices}, value) {
  switch (type) {
    case 'integer':
      return /^-?\d+$/.test(value) && String(BigInt.asIntN(64, BigInt(value))) === value ?
        BigInt(value) : '';
    case 'boolean': return ['true', 'false'].includes(value) ? value : '';
    case 'date':
      return value > '0001' && new Date(value).toJSON()?.slice(0, 10) === value ? value : '';
    case 'choice': return choices.includes(value) ? choices.indexOf(value) : '';
    default: return value;
  }
}

/** @param {Api.CustomField} field @param {string} value */
export const isInvalid = (field, value) => value !== '' && sortKeyOf(field, value) === '';

/** @param {Api.CustomField} field @param {string} value */
export const valueText = (field, value) =>
  (field.type === 'boolean' && sortKeyOf(field, value) ? (value === 'true' ? 'Yes' : 'No') : value);

/** Returns an object's own value, or else the one that it inherits. */
export const effectiveValue = (/** @type {Api.CustomField} */ {key, inherited},
    /** @type {Described} */ object) =>
  metadataValue(object, key) || (inherited ? metadataValue(object.outer ?? {}, key) : '');

/** Shows an object's value, with a mark if it is inherited or invalid. */
export function shownValue(/** @type {Api.CustomField} */ field, /** @type {Described} */ object) {
  const value = effectiveValue(field, object);
  if (value && !metadataValue(object, field.key))
    return make('i', {class: 'quiet', title: 'Inherited from the network'},
        valueText(field, value));
  if (isInvalid(field, value))
    return make('span', {class: 'misfit warn', title: `${value} is not valid for this field.`},
        make('span', {role: 'img', 'aria-label': 'Invalid:'}, icon('warn')), value);
  return value && (field.type === 'text' ? withLinks(value) : valueText(field, value));
}

/**
 * Returns the labels and values of an object, for `pairs()` or `facts()`.
 * @param {Api.CustomField[]} fields
 * @param {Described} object
 * @returns {import('./widgets.js').Entries}
 */
export const fieldEntries = (fields, object) =>
  fields.map((field) => [fieldLabel(field), shownValue(field, object)]);
