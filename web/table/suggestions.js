// Suggests fields and values for the last term in the filter box of a table.
import {read, screenOf} from '../core/api.js';
import {customField, inheritedFields} from '../core/custom-fields.js';
import {fill, make} from '../core/elements.js';

const {filterTerm} = await screenOf('core/cards');

const shownMax = 50;
// Allocations and reservations inherit these fields, so the values of networks are offered too.
const inherited = ['site', 'tenant', 'role', 'vlan', 'vlan_group'];
// The groups are the earlier terms, and the field, operator and value of the last one.
const lastTerm = /^((?:(?:[^\s"]|"[^"]*")*\s)*)("[^"]*"|[^\s"=!<>~]*)(?:(!?[=~])"?([^"]*))?$/;

/** @typedef {Map<string, string[]>} Vocabulary the values of each field */

/** @type {WeakMap<import('./table.js').Table, Promise<Vocabulary>>} */
const vocabularies = new WeakMap();

/** @param {import('./table.js').Options} options @returns {Promise<Vocabulary>} */
async function readVocabulary({type = 'allocation', filterFields}) {
  if (filterFields) return new Map(filterFields.map((name) => [name, []]));
  const types = ['network', 'vlan'].includes(type) ? [type] : [type, 'network'];
  /** @type {Api.FieldsInUse[]} */
  const [own, outer] = await Promise.all(types.map(async (one) =>
    (await read('fields', {type: one, limit: 1000})).data));
  const fields = new Map(own.filters?.map(({name, values}) => [name, values]));
  if (own.capacity_states && !fields.has('capacity')) fields.set('capacity', own.capacity_states);
  const add = (/** @type {string} */ name, /** @type {Api.FieldValues} */ {values}) =>
    fields.set(name, [...fields.get(name) ?? [], ...values.map(({value}) => value)]);
  add('tag', own.tags);
  for (const one of [...own.metadata, ...outer?.metadata ?? []])
    if (one.key && inherited.includes(one.key)) add(one.key, one);
  for (const one of own.metadata) {
    // A custom field is among the filters. Its values in use could be invalid choices.
    const [name, field] = [`metadata.${one.key}`, customField(type, one.key ?? '')];
    if (!field) add(name, one);
    else if (!['choice', 'boolean'].includes(field.type))
      add(fields.has(name) ? name : field.key, one);
  }
  for (const one of outer?.metadata ?? []) {
    const name = fields.has(`metadata.${one.key}`) ? `metadata.${one.key}` : one.key ?? '';
    const field = inheritedFields().find(({key}) => key === one.key);
    if (field && !['choice', 'boolean'].includes(field.type)) add(name, one);
  }
  return fields;
}

/**
 * Returns complete filters, because the chosen option replaces all text in the box.
 * @param {import('./table.js').Table} table
 * @param {Vocabulary} fields
 */
function completions({filter, rows, layout, options}, fields) {
  const [all, before, typedKey, operator, start] = lastTerm.exec(filter.value) ?? [];
  if (all === undefined) return [];
  const key = typedKey.replaceAll('"', '');
  const begins = (/** @type {string} */ text, /** @type {string} */ typed) =>
    text.toLowerCase().startsWith(typed.toLowerCase());
  if (!operator)
    return [...fields.keys()].filter((name) => begins(name, key) || begins(name, `metadata.${key}`))
        .map((name) => `${before}${name.includes(' ') ? `"${name}"` : name}=`);
  const defined = customField(options.type, key.replace(/^metadata\./, ''))?.key ?? key;
  const name = [key.toLowerCase(), key, defined, `metadata.${key}`].find((one) => fields.has(one));
  if (!name) return [];
  // The server counts no values of fields such as the owner, so the table supplies them.
  const objects = [...layout.sample ?? [], ...rows.map((row) => row.object)];
  const terms = (/** @type {string} */ field, /** @type {string[]} */ values = []) =>
    [...new Set(values)].filter((value) =>
      typeof value === 'string' && value !== '' && !value.includes('"') && begins(value, start))
        .map((value) => `${before}${field}${operator}${filterTerm('', value).slice(1)}`);
  // A custom field such as `status` needs the prefix, because a built-in field has its name.
  const prefixed = `metadata.${name}`;
  return [...terms(typedKey, [...fields.get(name) ?? [], ...objects.map((one) => one?.[name])]),
    ...(customField(options.type, name) ? terms(prefixed, fields.get(prefixed)) : [])];
}

/**
 * @param {import('./table.js').Table} table
 * @param {boolean} isFresh whether to read the fields and values again
 */
export async function suggest(table, isFresh) {
  // The filter works without suggestions, so a failure needs no message.
  const reading = (!isFresh && vocabularies.get(table)) ||
    readVocabulary(table.options).catch(() => new Map());
  vocabularies.set(table, reading);
  fill(table.suggestions, ...completions(table, await reading).slice(0, shownMax).map((value) =>
    make('option', {value})));
}
