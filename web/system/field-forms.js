// The forms that create, edit and delete the definition of a custom field.
import {read, screenOf, write} from '../core/api.js';
import {builtInKeys, definitions, fieldLabel} from '../core/custom-fields.js';
import {make} from '../core/elements.js';

const [{ask, reviewedWrite, warningLines}, {halves, invalid, more, readOptional, textField},
  {confirmChange}] = await Promise.all(
      [screenOf('forms/dialogs'), screenOf('forms/fields'), screenOf('forms/changed')]);

/**
 * @typedef {import('../forms/dialogs.js').Field} Field
 * @typedef {import('../forms/dialogs.js').Values} Values
 */

/** @type {Record<string, string>} */
export const kindNames =
  {network: 'Networks', allocation: 'Allocations', reservation: 'Reservations', vlan: 'VLANs'};
/** @type {Record<string, string>} */
export const typeNames =
  {text: 'Text', choice: 'Choice', integer: 'Integer', boolean: 'Yes or no', date: 'Date'};

const linesOf = (/** @type {string} */ text) =>
  text.split('\n').map((line) => line.trim()).filter(Boolean);

/** @param {string} name @param {string} label @returns {Field} */
const checkbox = (name, label) =>
  ({name, label, type: 'checkbox', of: (field) => (field[name] ? 'on' : '')});

// The server refuses a field for a key that ipam maintains.
const maintainedKeys = ['vlan', 'vlan_group', 'vlan_name', 'prefix_length', 'dns_name_final_dot',
  'more_macs', 'pod', 'namespace', 'labels', 'added_at'];

/** @typedef {Map<string, {kinds: string[], values: string[]}>} KeysInUse */

/** Reads the metadata keys that have no field yet. @returns {Promise<KeysInUse>} */
async function readKeysInUse() {
  const types = Object.keys(kindNames);
  /** @type {Partial<Api.FieldsInUse>[]} */
  const lists = await Promise.all(types.map((type) => readOptional('fields', {type})));
  const taken = [...builtInKeys, ...maintainedKeys, ...definitions.map(({key}) => key)];
  /** @type {KeysInUse} */
  const keys = new Map();
  for (const [i, {metadata = []}] of lists.entries())
    for (const {key = '', values} of metadata) {
      if (taken.includes(key) || /^(dhcp|dns)\./.test(key)) continue;
      const use = keys.get(key) ?? {kinds: [], values: []};
      keys.set(key, use);
      use.kinds.push(types[i]);
      // Choices must differ in more than case. The most common spelling comes first.
      for (const text of values.flatMap(({value}) => linesOf(value)))
        if (!use.values.some((one) => one.toLowerCase() === text.toLowerCase()))
          use.values.push(text);
    }
  return keys;
}

/**
 * @param {{storedKey?: string, inUse?: Promise<KeysInUse>}} options `storedKey` is the key of the
 *   field that is being edited.
 * @returns {Field[]}
 */
function inputsOf({storedKey, inUse}) {
  const isShown = (/** @type {Values} */ {key}) => !builtInKeys.includes(storedKey ?? key);
  const key = textField('key', 'Key', {required: true, isMono: true,
    suggest: async () => {
      const used = await inUse;
      return [...used?.keys() ?? [], ...builtInKeys].map((one) =>
        [one, used?.get(one)?.kinds.map((kind) => kindNames[kind]).join(', ') ?? 'Built-in']);
    },
    hint: (values) => (isShown(values) ? 'Example: cost_center' :
      'A built-in field can only be made required.')});
  const label = textField('label', 'Label', {isShown, hint: 'By default, it follows the key.'});
  return [...(storedKey ? [label] : halves(key, label)),
    {name: 'kinds', label: 'Applies to', type: 'checks', options: Object.keys(kindNames),
      optionName: (kind) => kindNames[kind], value: 'allocation',
      of: ({kinds}) => kinds.join(', ')},
    ...halves(textField('type', 'Type', {isShown, required: true, options: Object.keys(typeNames),
      optionName: (type) => typeNames[type]}),
    textField('default', 'Default', {isShown,
      hint: ({type}) => (type === 'date' ? 'Example: 2027-03-31' : 'New objects start with it.'),
      suggest: async ({type, choices}) => (type === 'boolean' ? ['yes', 'no'] :
        type === 'choice' ? linesOf(choices) : []).map((one) => [one])})),
    {name: 'choices', label: 'Choices', type: 'lines', rows: 3, hint: 'Enter one on each line.',
      of: ({choices}) => choices.join('\n'),
      isShown: (values) => isShown(values) && values.type === 'choice'},
    ...halves(
        {...checkbox('required', 'Required for new objects'),
          isShown: storedKey ? undefined : isShown},
        {...checkbox('column', 'Show as a column in tables'), isShown, checked: true}),
    {...checkbox('inherited', 'Inherited by hosts and new subnets'), isShown: (values) =>
      isShown(values) && (values.kinds.includes('network') || Boolean(values.inherited))},
    ...more([textField('description', 'Description',
        {isShown, hint: 'Forms show it below the input.'})])];
}

/**
 * Converts the values of a form to a request body, without those of hidden inputs.
 * @param {Values} values all values of a new field, or the changed values of a stored one
 * @param {Api.CustomField} [stored]
 */
function bodyOf(values, stored) {
  if (values.kinds === '') throw invalid('Choose at least one kind of object.');
  /** @type {Record<string, (text: string) => unknown>} */
  const conversions = {kinds: (text) => text.split(', '), required: Boolean, column: Boolean,
    inherited: Boolean,
    choices: (text) => ((values.type ?? stored?.type) === 'choice' ? linesOf(text) : undefined)};
  const body = Object.fromEntries(Object.entries(values).map(
      ([name, text]) => [name, (conversions[name] ?? String)(text)]));
  const {key, kinds} = body;
  return builtInKeys.includes(values.key) ? {key, kinds, required: true} : body;
}

/**
 * Returns a preview that shows the warnings of a dry run. The server examines every object for it,
 * so it is repeated only after an edit that can change the result.
 * @param {string} method
 * @param {string} path
 * @param {Api.CustomField} [stored]
 */
function previewOf(method, path, stored) {
  let last = {text: '{}', warnings: /** @type {string[]} */ ([])};
  return async (/** @type {Values} */ values) => {
    if (values.key === '' || (values.type === 'choice' && !values.choices)) return null;
    const body =
      {...bodyOf(values, stored), label: undefined, description: undefined, column: undefined};
    const text = JSON.stringify(body);
    if (text === '{}') return null;
    const {warnings} =
      text === last.text ? last : await write(method, path, {...body, dry_run: true}, {key: ''});
    last = {text, warnings};
    return warnings.length > 0 ? make('div', {class: 'pinned'}, ...warningLines(warnings)) : null;
  };
}

export function createField() {
  const inUse = readKeysInUse();
  return ask('New field', 'Create', inputsOf({inUse}),
      async (values, once) =>
        (await reviewedWrite('POST', 'custom-fields', bodyOf(values), once)).data,
      {said: ({key}) => `Created the field ${key}.`, preview: previewOf('POST', 'custom-fields'),
        derive: async ({key}) => ({choices: (await inUse).get(key)?.values.join('\n') ?? ''}),
        subtitle: 'Existing objects keep their values.'});
}

/** @param {Api.CustomField} field */
export async function editField({id, key}) {
  const path = `custom-fields/${id}`;
  const version = await read(path);
  return ask(`Edit field ${key}`, 'Save', inputsOf({storedKey: key}),
      (values, once) => reviewedWrite('PATCH', path, bodyOf(values, version.data), once),
      {version, current: () => read(path), said: () => `Saved the field ${key}.`,
        preview: previewOf('PATCH', path, version.data),
        subtitle: 'Existing objects keep their values.'});
}

/** @param {Api.CustomField} field */
export const deleteField = (field) => confirmChange(`Delete field ${field.key}`, 'Delete',
    `custom-fields/${field.id}`, field,
    {said: () => `Deleted the field ${field.key}.`,
      text: builtInKeys.includes(field.key) ? `${fieldLabel(field)} will be optional again.` :
        'Objects keep their values as metadata, but new values will no longer be checked.'});
