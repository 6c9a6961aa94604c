// Turns the definitions of custom fields into the inputs of a form. Only the server checks what the
// user enters.
import {customFields, fieldLabel, inherits, isInvalid, metadataValue, valueText}
  from '../core/custom-fields.js';
import {icon, make} from '../core/elements.js';

/**
 * @typedef {import('./controls.js').Field} Field
 * @typedef {import('../core/custom-fields.js').Described} Described
 */

const advice = {text: '', integer: 'Enter a whole number.', boolean: 'Choose Yes or No.',
  date: 'Enter a date such as 2027-03-31.', choice: 'Choose another one.'};

const warning = (/** @type {string} */ text) =>
  make('span', {class: 'misfit warn'}, icon('warn'), text);

/**
 * Makes an input required. An object that has no value yet can still be saved without one.
 * @param {Field} field
 * @param {Described} [stored] the object that is being edited
 * @returns {Field}
 */
export function requiredInput(field, stored) {
  const {name, hint} = field;
  const isMissing = stored !== undefined && !field.of?.(stored);
  return {...field, required: !isMissing, isMore: false, isDefined: true, hint: (values) => {
    if (field.isExempt?.(values)) return '';
    if (isMissing && !values[name]) return warning('Required for new objects.');
    const own = (typeof hint === 'function' ? hint(values) : hint) ?? '';
    return typeof own === 'string' ? `Required. ${own}` : own;
  }};
}

/**
 * @param {Api.CustomField} field
 * @param {string} old the stored value, which the input must be able to hold even if it is invalid
 * @param {string} blank the name of the empty choice
 * @returns {Field}
 */
function inputOf(field, old, blank) {
  const {key, type, choices, description} = field;
  const name = `metadata.${key}`;
  const options = type === 'boolean' ? ['', 'true', 'false'] :
    type === 'choice' ? ['', ...choices] : undefined;
  const hint = description || (type === 'integer' ? 'A whole number.' : '');
  const isOldInvalid = isInvalid(field, old);
  return {name, label: fieldLabel(field), options, isDefined: true,
    of: (object) => metadataValue(object, key),
    type: /[\n\r]/.test(old) ? 'lines' : type === 'date' && !isOldInvalid ? 'date' : undefined,
    optionName: (value) =>
      (isInvalid(field, value) ? `${value} (invalid)` : valueText(field, value) || blank),
    hint: !isOldInvalid ? hint : (values) => (values[name] === (options ? old : old.trim()) ?
      warning(`This value is invalid. ${advice[type]}`) : hint)};
}

/** Puts two inputs into each row. One that is left over gets a full row. @param {Field[]} inputs */
export const inRows = (inputs) =>
  inputs.map((one, i) => ({...one, isHalf: i < inputs.length - inputs.length % 2}));

/**
 * Returns an input for each custom field of a new or an edited object.
 * @param {string} kind
 * @param {Described} [stored]
 */
export const customInputs = (kind, stored) => customFields(kind).map((field) => {
  const old = metadataValue(stored ?? {}, field.key);
  if (inherits(field, kind, !stored)) {
    const fallback = field.default && !stored ? `, or else ${valueText(field, field.default)}` : '';
    const description = `${field.description} The default is that of the ${
      kind === 'network' ? 'parent' : 'network'}${fallback}.`.trim();
    return inputOf({...field, description}, old, 'Inherited');
  }
  const input = {...inputOf(field, old, 'Not set'), value: field.default};
  return field.required ? requiredInput(input, stored) : input;
});

/** Returns the inputs for a change of many objects, in which an empty input changes nothing. */
export const bulkInputs = (/** @type {string} */ kind) =>
  inRows(customFields(kind).map((field) => inputOf(field, '', 'Unchanged')));
