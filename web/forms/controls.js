// The inputs of a form. Each control holds one string, so a form can compare, merge and restore its
// values without knowing how they are edited.
import {Refusal} from '../core/api.js';
import {fill, icon, make} from '../core/elements.js';

export const typingPauseMs = 150; // the pause after which previews and outcomes are updated

let idCount = 0;
const newId = () => `control-${++idCount}`;

/**
 * @typedef {Record<string, string>} Values
 * @typedef {string[][]} Suggestions values, each with an optional note
 * @typedef {(text: string) => void} Choose enters a value as if the user had typed it
 *
 * @typedef {object} Outcome says what saving a field would do, in place of its hint
 * @property {string[]} inputs the names of the fields that it depends on
 * @property {(changes: Values, choose: Choose) => Promise<import('../core/elements.js').Child[]>}
 *   describe gets those values. For an edited object, it gets only the changed ones.
 *
 * @typedef {object} Field
 * @property {string} name
 * @property {string} [member] its name in the request, if that is different
 * @property {string} label
 * @property {string} [value]
 * @property {string | ((values: Values) => string | Node)} [hint] is shown below the input
 * @property {Outcome} [outcome]
 * @property {string} [type] an input type, `lines`, `pairs` for rows of keys and values, or
 *   `checks` for any number of the `options`
 * @property {number} [rows]
 * @property {boolean} [required]
 * @property {(values: Values) => boolean} [isExempt] whether a required field may stay empty
 * @property {boolean} [checked]
 * @property {string[]} [options]
 * @property {(option: string) => string} [optionName]
 * @property {(values: Values) => boolean} [isShown]
 * @property {boolean} [isDefined] whether the server checks the value against a custom field
 * @property {boolean} [isMore] puts the field under "More options"
 * @property {boolean} [isHalf] gives the field half a row
 * @property {boolean} [isMono]
 * @property {(object: any) => string} [of] returns the value for an object that is being edited
 * @property {(values: Values) => Promise<Suggestions>} [suggest]
 * @property {(key?: string) => Promise<Suggestions>} [suggestPair] returns the keys that are in
 *   use, or the values of one key
 * @property {(before: string, mine: string, theirs: string) => string} [merge] applies the user's
 *   changes to someone else's version, for a field that contains several items
 *
 * @typedef {object} Control
 * @property {Field} field
 * @property {HTMLElement} element the input with its label and its hint
 * @property {() => string} get
 * @property {(text: string) => void} set
 * @property {(values: Values, changes?: Values) => void} update adapts the input, its hint and its
 *   outcome to the form's values
 */

/**
 * Parses the value of a `pairs` field into rows of keys and values.
 * @returns {[string, string][]}
 */
export const rowsOf = (/** @type {string} */ text) => (text ? JSON.parse(text) : []);

/**
 * Converts rows of keys and values to the value of a `pairs` field.
 * @param {Iterable<[string, string]>} rows
 */
export const textOfRows = (rows) => JSON.stringify([...rows]).replace(/^\[\]$/, '');

/** Returns a field's value as the user would read it. @param {Field} field @param {string} text */
export const readable = ({type}, text) => (type === 'checkbox' ? (text ? 'yes' : 'no') :
  type === 'pairs' ? rowsOf(text).map(([key, value]) => `${key}: ${value}`).join(', ') : text);

/**
 * Locks all controls in `scope` except those that cancel, and returns the function that unlocks
 * them. A text input becomes read-only, so that it keeps the focus and absorbs further keys.
 * @param {Element} scope
 */
export function lockControls(scope) {
  const focused = /** @type {HTMLElement | null} */ (scope.querySelector(':focus'));
  const locks = [...scope.querySelectorAll(
      ':is(input, textarea, select, button):enabled:not([readonly], .cancel, .dialog-head *)')]
      .map((control) => ({control,
        name: control.matches('textarea, input:not([type=checkbox])') ? 'readonly' : 'disabled'}));
  for (const {control, name} of locks) control.setAttribute(name, '');
  return () => {
    for (const {control, name} of locks) control.removeAttribute(name);
    if (document.activeElement === document.body) focused?.focus();
  };
}

/** Puts line numbers beside a box whose lines do not wrap. @param {HTMLElement} box */
function withLineNumbers(box) {
  const numbers = make('pre', {class: 'quiet mono', 'aria-hidden': 'true'});
  const update = () => {
    const {value, scrollTop} = /** @type {HTMLTextAreaElement} */ (box);
    numbers.textContent = `${value.split('\n').map((_, i) => i + 1).join('\n')}\n\n`;
    numbers.scrollTop = scrollTop;
  };
  for (const name of ['input', 'focus']) box.addEventListener(name, update);
  box.addEventListener('scroll', () => (numbers.scrollTop = box.scrollTop));
  return make('div', {class: 'numbered'}, numbers, box);
}

const plainText = {autocomplete: 'off', spellcheck: 'false'};

/**
 * Returns a datalist of suggestions for the input, which is updated as the user types.
 * @param {HTMLElement} input
 * @param {() => Promise<Suggestions>} suggest
 */
function suggestionsFor(input, suggest) {
  const list = make('datalist', {id: newId()});
  input.setAttribute('list', list.id);
  let runs = 0;
  const update = async () => {
    const run = ++runs;
    const found = await suggest();
    if (run === runs) fill(list, ...found.map(([value, note]) => make('option', {value}, note)));
  };
  input.addEventListener('focus', update);
  input.addEventListener('input', update);
  return list;
}

/** @param {Field} field @param {() => Values} values */
function singleInput({name, label, type, required, options, optionName = String, isMono, suggest,
  rows = 2}, values) {
  const common = {id: newId(), name, required, class: isMono && 'mono'};
  const option = (/** @type {string} */ value) => make('option', {value}, optionName(value));
  const input = options ? make('select', common, ...options.map(option)) :
    type === 'lines' ? make('textarea', {...common, ...plainText, rows}) :
    // Without a maximum, a browser waits for six digits of a year.
    make('input', {...common, ...plainText, type: type ?? 'text',
      max: type === 'date' && '9999-12-31'});
  const box = type === 'checkbox' ? /** @type {HTMLInputElement} */ (input) : null;
  const caption = make('label', {for: input.id}, label);
  // In pasted rows, a leading tab stands for an empty cell.
  const typed = () => (name === 'rows' ? input.value.trimEnd() : input.value.trim());
  return {input, parts: box ? [box, caption] :
    [caption, name === 'rows' ? withLineNumbers(input) : input,
      suggest && suggestionsFor(input, () => suggest(values()))],
  get: () => (box ? (box.checked ? 'on' : '') : options ? input.value : typed()),
  set: (/** @type {string} */ text) => {
    // A stored value need not be among the options.
    if (text && 'options' in input && ![...input.options].some(({value}) => value === text))
      input.append(option(text));
    if (box) box.checked = text === 'on';
    else if (text || !options || options.includes('')) input.value = text;
  }};
}

/** Builds a checkbox for each option. The value lists the checked ones. @param {Field} field */
function checkInputs({label, options = [], optionName = String}) {
  const boxes = options.map((value) => make('input', {type: 'checkbox', value}));
  const input = make('fieldset', {class: 'checks'}, make('legend', {}, label),
      ...boxes.map((box) => make('label', {}, box, optionName(box.value))));
  return {input, parts: [input],
    get: () => boxes.filter(({checked}) => checked).map(({value}) => value).join(', '),
    set: (/** @type {string} */ text) => {
      for (const box of boxes) box.checked = text.split(', ').includes(box.value);
    }};
}

/**
 * Builds the inputs for rows of keys and values. The last row is always empty, so that the user can
 * add a key.
 * @param {Field} field
 */
function pairInputs({label, suggestPair = async () => []}) {
  const list = make('div', {class: 'pair-rows'});
  /** @type {WeakMap<Element, () => [string, string]>} */
  const readers = new WeakMap();
  const pairs = () => [...list.children].flatMap((row) => {
    const pair = readers.get(row)?.();
    return pair?.some(Boolean) ? [pair] : [];
  });
  const number = () => [...list.children].forEach((row, i) => {
    const names = [`${label} key ${i + 1}`, `${label} value ${i + 1}`, `Remove row ${i + 1}`];
    row.querySelectorAll('input, textarea, button').forEach(
        (one, at) => one.setAttribute('aria-label', names[at]));
  });
  const add = (oldKey = '', oldValue = '') => {
    const key = make('input', {...plainText, value: oldKey});
    const value = /[\n\r]/.test(oldValue) ? make('textarea', {...plainText, rows: 2}, oldValue) :
      make('input', {...plainText, value: oldValue});
    const shown = [key.value, value.value];
    const row = make('div', {oninput: () => row.nextSibling || add()},
        key, suggestionsFor(key, async () => (await suggestPair()).filter(
            ([one]) => !pairs().some(([used]) => used === one))),
        value, value.matches('input') && suggestionsFor(value,
            async () => (key.value.trim() ? suggestPair(key.value.trim()) : [])),
        make('button', {type: 'button', class: 'plain icon', onclick: () => {
          row.nextElementSibling?.querySelector('input')?.focus();
          row.remove();
          number();
          list.dispatchEvent(new Event('input', {bubbles: true}));
        }}, icon('close')));
    // An input element normalizes spaces and line breaks, so return the original text if the user
    // did not edit it.
    readers.set(row, () => [key.value === shown[0] ? oldKey : key.value.trim(),
      value.value === shown[1] ? oldValue : value.value.trim()]);
    list.append(row);
    number();
  };
  const input = make('fieldset', {}, make('legend', {}, label),
      make('div', {class: 'pair-names', 'aria-hidden': 'true'},
          make('span', {}, 'Key'), make('span', {}, 'Value')), list);
  return {input, parts: [input], get: () => textOfRows(pairs()),
    set: (/** @type {string} */ text) => {
      fill(list);
      for (const [key, value] of rowsOf(text)) add(key, value);
      add();
    }};
}

/**
 * Returns the live region that shows an outcome, and a function that updates it. The text for
 * earlier values is hidden at once, and only the newest response is shown.
 * @param {Outcome} outcome
 * @param {Choose} choose
 */
function liveOutcome({inputs, describe}, choose) {
  const element = make('div', {class: 'hint lookup', id: newId(), 'aria-live': 'polite'});
  let asked = '{}';
  let runs = 0;
  const update = async (/** @type {Values} */ changes) => {
    const question = JSON.stringify(changes, inputs);
    if (question === asked) return;
    asked = question;
    const run = ++runs;
    element.setAttribute('aria-busy', 'true');
    await new Promise((done) => setTimeout(done, typingPauseMs));
    if (run !== runs) return;
    const parts = await describe(JSON.parse(question), choose).catch((error) => {
      if (!(error instanceof Refusal)) throw error;
      return []; // An invalid value is reported when the user saves.
    });
    if (run !== runs) return;
    element.removeAttribute('aria-busy');
    fill(element, ...parts.filter(Boolean));
  };
  return {element, update};
}

/**
 * @param {Field} field
 * @param {string} text the initial value
 * @param {() => Values} values returns the values of the complete form
 * @returns {Control}
 */
export function controlOf(field, text, values = () => ({})) {
  const {type, hint, isHalf, isShown, required, isExempt} = field;
  const {input, parts, get, set} = type === 'pairs' ? pairInputs(field) :
    type === 'checks' ? checkInputs(field) : singleInput(field, values);
  const note = make('p', {class: 'hint', id: newId()});
  const outcome = field.outcome && liveOutcome(field.outcome, (chosen) => {
    set(chosen);
    input.focus();
    input.dispatchEvent(new Event('input', {bubbles: true}));
  });
  const described = [hint && note.id, outcome?.element.id].filter(Boolean).join(' ');
  if (described) input.setAttribute('aria-describedby', described);
  set(text);
  const element = make('div',
      {class: `field${type === 'checkbox' ? ' check' : ''}${isHalf ? ' half' : ''}`},
      ...parts, hint && note, outcome?.element);
  return {field, get, set, element, update: (now, changes = now) => {
    element.hidden = isShown?.(now) === false;
    if (required) input.toggleAttribute('required', !isExempt?.(now));
    fill(note, typeof hint === 'function' ? hint(now) : hint);
    void outcome?.update(changes);
  }};
}
