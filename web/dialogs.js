// Dialogs and forms in general. Each form performs one API write exactly once, even after a double
// click or a lost response. It shows errors inside the form, and offers Undo after a success.
import {Refusal, newKey, undone, write} from './api.js';
import {fill, linked, make, say} from './elements.js';

const narrowFieldsMax = 8; // A dialog with more fields has two columns.

/**
 * @typedef {Record<string, string>} Values
 * @typedef {object} Field
 * @property {string} name
 * @property {string} label
 * @property {string} [value]
 * @property {string} [hint]
 * @property {string} [type] an input type, or `lines`
 * @property {number} [rows]
 * @property {boolean} [required]
 * @property {boolean} [checked]
 * @property {string[]} [options]
 * @property {(object: any) => string} [of] returns the value for an object that is being edited
 * @property {(values: Values) => Promise<string[][]>} [suggest] returns values, each with a note
 *
 * @typedef {object} Once the options for `write`
 * @property {string} key
 * @property {string | null} [etag]
 * @property {() => void} again
 * @property {(answer: import('./api.js').Answer) => void} applied
 * @property {Set<string>} accepted the reasons of the objections that the user has overridden
 * @property {boolean} isRepeat whether an earlier attempt with this key may have been applied
 *
 * @typedef {{data: any, etag: string | null}} Version
 */

/**
 * @template Result
 * @typedef {object} Options
 * @property {Version} [version] the edited object; `act` then gets only the changed values
 * @property {() => Promise<Version>} [current] reads that object again
 * @property {(result: Result) => string} [said] returns the confirmation, which offers Undo
 * @property {() => void} [back] adds a Back button
 */

/** An error that the user can override with a button, such as "Allocate anyway". */
export class Objection extends Refusal {
  /**
   * @param {string} reason
   * @param {string} detail
   * @param {string} [button]
   */
  constructor(reason, detail, button) {
    super(409, reason, detail);
    this.button = button;
  }
}

/** @param {Field} field */
function control({name, type, value, hint, required, checked, options, rows = 2}) {
  if (options)
    return make('select', {name}, ...options.map(
        (option) => make('option', {value: option, selected: option === value}, option)));
  const common = {name, required, placeholder: hint, autocomplete: 'off', spellcheck: 'false'};
  if (type === 'lines')
    return Object.assign(make('textarea', {...common, rows}), {value: value ?? ''});
  return make('input', {...common, type: type ?? 'text', value,
    checked: checked || value === 'on'});
}

/** @param {any} one a control */
const valueOf = (one) => (one.type === 'checkbox' ? (one.checked ? 'on' : '') : one.value.trim());

/** Connects a list of suggestions to the control of each field that has some. */
const suggestions = (/** @type {Field[]} */ fields, /** @type {HTMLElement[]} */ controls) =>
  fields.map(({suggest}, i) => {
    if (!suggest) return null;
    const list = make('datalist', {id: newKey()});
    controls[i].setAttribute('list', list.id);
    const update = async () => {
      const found = await suggest(Object.fromEntries(controls.map((one, at) =>
        [fields[at].name, valueOf(one)])));
      fill(list, ...found.map(([value, note]) => make('option', {value}, note)));
    };
    controls[i].addEventListener('focus', update);
    controls[i].addEventListener('input', update);
    return list;
  });

/**
 * Confirms a write, and offers to undo it if it has a revision.
 * @param {string} text
 * @param {string | null} revision
 * @param {string} button
 */
export function announce(text, revision, button = 'Undo') {
  const key = newKey();
  const undo = async () => {
    const answer = await write('POST', `revisions/${revision}/undo`, undefined, {key});
    const [result, next] = button === 'Undo' ? ['undone', 'Redo'] : ['applied again', 'Undo'];
    announce(`The change was ${result}. ${answer.warning}`.trim(), answer.revision, next);
    await undone();
  };
  say(text, revision && make('button', {class: 'undo', onclick: undo,
    title: button === 'Undo' && 'Shortcut: Ctrl+Z'}, button));
}

document.addEventListener('keydown', ({key, ctrlKey, metaKey, shiftKey, target}) => {
  const isTyping = /** @type {Element} */ (target).matches('input:not([type=checkbox]), textarea');
  if (key !== 'z' || !(ctrlKey || metaKey) || shiftKey || isTyping) return;
  if (!document.querySelector('dialog'))
    /** @type {HTMLElement | null} */ (document.querySelector('.undo[title]'))?.click();
});

/**
 * @template Result
 * @param {Options<Result> & {button: string, fields: Field[],
 *   act: (values: Values, once: Once) => Promise<Result>, done: (result: Result | null) => void}}
 *   options `done` gets null if the form was canceled or nothing was changed
 */
export function form({button, fields, version, current, said, back, act, done}) {
  let key = newKey();
  let isRepeat = false;
  /** @type {Set<string>} */
  const accepted = new Set();
  const problem = make('div', {class: 'problem', role: 'alert'});
  const submit = make('button', {class: 'do first'}, button);
  const plain = (/** @type {string} */ text, /** @type {() => unknown} */ onclick, name = 'do') =>
    make('button', {type: 'button', class: name, onclick}, text);
  const makeControls = () => fields.map((field) => control(version && field.of ?
    {...field, value: field.of(version.data)} : field));
  const controls = makeControls();
  let stored = makeControls().map(valueOf);

  const showTheirs = async () => {
    const before = stored;
    Object.assign(/** @type {Version} */ (version), await current?.());
    stored = makeControls().map(valueOf);
    const theirs = fields.flatMap((field, i) => {
      const take = () =>
        Object.assign(controls[i], {value: stored[i], checked: stored[i] === 'on'});
      if (valueOf(controls[i]) === before[i]) take(); // The user has not edited this field.
      return stored[i] === valueOf(controls[i]) ? [] : [make('dt', {}, field.label),
        make('dd', {}, stored[i] || '(empty)', plain('Use their value', take, 'plain'))];
    });
    fill(problem, 'Someone else changed this record while you were editing it. ',
        `Click ${button} again to apply your changes to their version.`, make('dl', {}, ...theirs));
  };

  /** @param {Refusal} error */
  const showError = (error) => fill(problem,
      linked(error.message.replace(/^operations\[\d+\]: /, '')),
      isRepeat && ` The change may or may not have been applied. Click ${button} to retry safely.`,
      error instanceof Objection && plain(error.button ?? `${button} anyway`, () => {
        accepted.add(error.reason);
        element.requestSubmit();
      }, 'do anyway'));

  const onsubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    const values = Object.fromEntries(controls.flatMap((one, i) =>
      (version && valueOf(one) === stored[i] ? [] : [[one.name, valueOf(one)]])));
    if (version && Object.keys(values).length === 0) return done(null);
    submit.disabled = true;
    fill(problem);
    let times = 1;
    /** @type {string | null} */
    let revision = null;
    let warning = '';
    let isApplied = false;
    const again = () => {
      ++times;
      fill(problem, 'No response yet. Retrying; the change will not be applied twice.');
    };
    try {
      const result = await act(values, {key, etag: version?.etag, again, accepted, isRepeat,
        applied: (answer) => {
          ({revision, warning} = answer);
          isApplied = true;
        }});
      // The user has already seen the warning if they accepted an objection.
      const text = [said?.(result), accepted.size === 0 && warning, !element.isConnected ?
        'The change was applied because it was sent before you canceled.' :
        times > 1 && 'The request succeeded after a retry. It was applied only once.',
      ].filter(Boolean).join(' ');
      if (text && isApplied) announce(text, said ? revision : null);
      done(result);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const isKnown = error.status >= 400 && error.status < 500;
      if (isKnown) key = newKey(); // The next attempt is a different request.
      isRepeat = !isKnown && (isRepeat || times > 1);
      if (error.status === 412 && current) await showTheirs();
      else showError(error);
    } finally {
      submit.disabled = false;
    }
    return undefined;
  };
  const element = make('form', {class: 'edit', onsubmit, oninput: () => {
    accepted.clear(); // An override applies only to the values that caused the objection.
    problem.querySelector('.anyway')?.remove();
  }}, ...fields.map((field, i) => make('label', {class: field.type === 'checkbox' && 'check'},
      make('span', {}, field.label), controls[i])),
  ...suggestions(fields, controls), problem,
  make('div', {class: 'buttons'}, back && plain('Back', back, 'do back'),
      plain('Cancel', () => done(null)), submit));
  return element;
}

/**
 * Resolves with the result of `act`, or with null if the dialog was closed.
 * @template Result
 * @param {string} title
 * @param {string} button
 * @param {Field[]} fields
 * @param {(values: Values, once: Once) => Promise<Result>} act
 * @param {Options<Result> & {text?: Node | string, isWide?: boolean}} [options] `text` is shown
 *   above the fields
 * @returns {Promise<Result | null>}
 */
export function ask(title, button, fields, act, {text, isWide, back, ...options} = {}) {
  /** @type {Result | null} */
  let result = null;
  const close = () => dialog.close();
  const dialog = make('dialog', {'aria-label': title,
    class: isWide ? 'wide' : fields.length > narrowFieldsMax && 'wide paired'},
  make('h2', {}, title), text && make('div', {class: 'text'}, text),
  form({button, fields, act, ...options, back: back && (() => {
    back();
    close();
  }), done: (given) => {
    result = given;
    close();
  }}));
  window.addEventListener('hashchange', close); // The user has followed a link in the dialog.
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((done) => {
    dialog.addEventListener('close', () => {
      window.removeEventListener('hashchange', close);
      dialog.remove();
      done(result);
    });
  });
}
