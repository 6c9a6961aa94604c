// The shared code of all dialogs and forms. Each form performs one API write exactly once, even
// after a double click or a lost response. It shows errors inside the form, and offers Undo after a
// success.
import {Refusal, Unconfirmed, newKey, readOnlyReason, reload, screenOf, write} from
  '../core/api.js';
import {endAction, fill, icon, linked, make, say, sentence, unbroken} from '../core/elements.js';
import {linkTo, place, vrfInView, vrfsOf} from '../core/place.js';
import {vrfTag} from '../core/widgets.js';

const [{controlOf, lockControls, readable, typingPauseMs}, {errorText}, {awaitReading},
  {guards, unlessKept}] = await Promise.all([screenOf('forms/controls'),
  screenOf('forms/error-text'), screenOf('forms/reading'), screenOf('forms/unsaved')]);

const retryPreviewMs = 3000;
const namedMax = 4; // "More options" names at most this many fields.

/**
 * @typedef {import('./controls.js').Values} Values
 * @typedef {import('./controls.js').Field} Field
 * @typedef {import('./controls.js').Control} Control
 *
 * @typedef {object} Once the options for `write`
 * @property {string} key
 * @property {string | null} [etag]
 * @property {string} [message]
 * @property {() => void} again
 * @property {(repeat: Repeat) => void} sending
 * @property {(answer: import('../core/api.js').Answer) => void} applied
 * @property {Set<string>} accepted the reasons of the objections that `act` has just thrown again,
 *   and that the user had overridden
 * @property {(objection: Objection) => void} object throws it, unless the user has overridden it
 * @property {boolean} isRepeat whether an earlier attempt with this key may have been applied
 * @property {() => void} redraw updates the preview
 * @property {(trial: Warnings) => void} review throws an Objection for warnings that are news
 *
 * @typedef {Pick<import('../core/api.js').Answer, 'warnings' | 'warningReasons'> &
 *   {data?: unknown}} Warnings
 * @typedef {() => Promise<import('../core/api.js').Answer>} Repeat sends a request again
 * @typedef {{data: any, etag: string | null}} Version
 */

/**
 * @template Result
 * @typedef {object} Options
 * @property {Version} [version] the edited object; `act` then gets only the changed values
 * @property {() => Promise<Version>} [current] reads that object again
 * @property {(result: Result) => string} [said] returns the confirmation, which offers Undo
 * @property {(result: Result) => boolean} [isFinal] whether an undo would change nothing
 * @property {(result: Result) => HTMLElement[]} [links] returns links that end the confirmation
 * @property {string} [vrf] the VRF that the dialog and its confirmation name. The default is the
 *   VRF in view.
 * @property {() => void} [back] adds a Back button
 * @property {() => boolean} [isBackLossy] whether going back discards entries
 * @property {{label: string, values: Values}} [offer] a button that fills in these values
 * @property {boolean} [writes] whether the form needs a quorum. The default is true with `said`.
 * @property {boolean} [hasMessage] whether it asks for a message. The default is true with `said`.
 * @property {boolean} [hasCancel]
 * @property {() => boolean} [holdsInput] whether closing the form loses entries that were not typed
 *   into it, such as those of an earlier step
 * @property {(values: Values) => string} [object] returns the words that follow the button's verb
 * @property {() => void} [refreshed] is called after each input and each attempt
 * @property {boolean} [isDanger]
 * @property {() => boolean} [isReady] enables the button; call `refreshForms` when it changes
 * @property {(values: Values) => Promise<Values>} [derive] returns values for fields that the user
 *   has not edited
 * @property {(values: Values) => Promise<Node | null> | Node | null} [preview] shows what the form
 *   would do with these values
 * @property {boolean} [isPreviewBinding] whether the form stops if its preview has become outdated
 * @property {boolean} [isPreviewBrief] puts the preview beside the buttons, where it stays in view
 */

/** An error that the user can override with a button, such as "Allocate anyway". */
export class Objection extends Refusal {
  /**
   * @param {string} reason
   * @param {string} detail
   * @param {string} [button]
   * @param {Node} [remedy] a button that removes the cause
   */
  constructor(reason, detail, button, remedy) {
    super(409, reason, detail);
    this.button = button;
    this.remedy = remedy;
    /** What an override accepts. An objection with another subject is a new question. */
    this.subject = detail;
    /**
     * A second way to continue, with the reason that it puts into `accepted`.
     * @type {{button: string, reason: string} | undefined}
     */
    this.alternative = undefined;
  }
}

/** Returns the warnings in the headers and the body of an undo's response. */
export const undoWarnings = (/** @type {import('../core/api.js').Answer} */ {warnings, data}) =>
  [...warnings, ...(data.warnings ?? []).map((/** @type {string} */ text) => `${text}.`)];

// This warning only reports a usual effect of its write, and is no reason to ask.
const noticeReason = 'VACATES_ADDRESS';

/**
 * Returns the paragraphs that show the warnings of a dry run.
 * @param {string[]} warnings @param {Warnings['warningReasons']} reasons
 */
export const warningLines = (warnings, reasons = {}) => [...new Set(warnings)].map((text) =>
  make('p', {class: reasons[warnings.indexOf(text)] === noticeReason ? 'quiet' : 'warn'}, text));

/** @param {Warnings} trial @param {string} reason or its beginning @returns {Warnings} */
export function withoutWarnings({warnings, warningReasons: reasons, data}, reason) {
  const kept = [...warnings.keys()].filter((i) => !reasons[i]?.startsWith(reason));
  return {data, warnings: kept.map((i) => warnings[i]),
    warningReasons: kept.map((i) => reasons[i])};
}

/** @typedef {[method: string, path: string, body?: object]} Request */

/**
 * Sends the dry run of a request. An outage is left to the write, which can retry.
 * @param {Request} request @param {string | null} [etag]
 * @returns {Promise<Warnings>}
 */
function dryRun([method, path, body], etag) {
  const trial = method === 'DELETE' ?
    write(method, `${path}${path.includes('?') ? '&' : '?'}dry_run=true`, body, {key: '', etag}) :
    write(method, path, {...body, dry_run: true}, {key: '', etag});
  return trial.catch((error) => {
    if (!(error instanceof Refusal) || !error.isOutage) throw error;
    return {warnings: [], warningReasons: {}};
  });
}

/** Returns the warnings of a dry run that need a question. @type {typeof dryRun} */
export const dryRunWarnings = async (request, etag) =>
  withoutWarnings(await dryRun(request, etag), noticeReason);

/**
 * Returns the preview of a confirmation, which shows the warnings or the refusal of its request. A
 * refusal disables the button. The first dry run ends before the dialog opens.
 * @param {(values: Values) => Request} requestOf
 * @param {(error: Refusal) => string | false} [adviceFor]
 */
export async function triedPreview(requestOf, adviceFor) {
  const draw = async (/** @type {Values} */ values) => {
    try {
      const {warnings, warningReasons} = await dryRun(requestOf(values));
      return make('div', {}, ...warningLines(warnings, warningReasons));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (error.status === 412) return null; // The button describes the other person's change.
      return make('p', {class: 'bad refusal'}, sentence(errorText(error, [])), ' ',
          adviceFor?.(error));
    }
  };
  const drawn = [await draw({})];
  return (/** @type {Values} */ values) => drawn.pop() ?? draw(values);
}

/**
 * Performs the write of a form, unless its dry run is refused or has warnings that the user has not
 * seen.
 * @param {string} method @param {string} path @param {object | undefined} body @param {Once} once
 */
export async function reviewedWrite(method, path, body, once) {
  if (!once.isRepeat) once.review(await dryRunWarnings([method, path, body], once.etag));
  return write(method, path, body, once);
}

/** Returns whether the server has refused a nesting that `force` allows. @param {unknown} error */
export const isContradiction = (error) => error instanceof Refusal &&
  error.reason === 'NETWORK_IN_THE_WAY' && Boolean(error.problem.can_force);

/**
 * Performs a write that adds or resizes networks. A contradiction with another network is a
 * question, and only its confirmation adds `force`.
 * @param {string} method @param {string} path @param {Record<string, any>} body @param {Once} once
 */
export async function nestingWrite(method, path, body, once) {
  const isForced = once.accepted.has('nesting');
  const sent = !isForced ? body : !body.operations ? {...body, force: true} :
    {operations: body.operations.map((/** @type {{op: string}} */ one) =>
      (one.op === 'network.create' ? {...one, force: true} : one))};
  // The question about the contradiction has said what the warnings about nesting say.
  /** @type {Once['review']} */
  const review = (trial) => once.review(isForced ? withoutWarnings(trial, 'NESTED_') : trial);
  return reviewedWrite(method, path, sent, {...once, review}).catch((error) => {
    throw isContradiction(error) ? new Objection('nesting', `${error.problem.summary}.`) : error;
  });
}

/**
 * Returns the dry run of an undo, and the body that its confirmed request needs.
 * @param {string} path
 */
export async function previewUndo(path) {
  const preview = async (/** @type {{force?: boolean}} */ body) =>
    ({body, trial: await write('POST', path, {...body, dry_run: true}, {key: ''})});
  return preview({}).catch((error) => {
    if (!needsForce(error)) throw error;
    return preview({force: true});
  });
}

const needsForce = (/** @type {unknown} */ error) =>
  error instanceof Refusal && error.reason === 'UNDO_NEEDS_FORCE';

/** Shows why an undo needs a confirmation, and performs it if the user agrees. */
async function confirmUndo(/** @type {string} */ path, /** @type {string} */ vrf) {
  const {trial, body} = await previewUndo(path);
  return ask('Undo this change', 'Undo', [], (_, once) => write('POST', path, body, once),
      {vrf, isDanger: true, writes: true,
        text: make('div', {}, ...warningLines(undoWarnings(trial)))});
}

/**
 * Shows a message that a write has succeeded. If `revision` is set, the message has an Undo button.
 * @param {string} text
 * @param {string | null} revision
 * @param {string} vrf
 * @param {string} button
 */
export function announce(text, revision, vrf = vrfInView(), button = 'Undo',
    /** @type {HTMLElement[]} */ links = []) {
  endAction(); // Its request has ended, so the reload that follows must not block the next one.
  const key = newKey();
  const undo = async () => {
    const path = `revisions/${revision}/undo`;
    const answer = await write('POST', path, undefined, {key}).catch(async (error) => {
      if (needsForce(error)) return confirmUndo(path, vrf);
      const conflicts = error.problem?.conflict_details;
      if (!conflicts) throw error;
      const text = await (await screenOf('activity/changes')).conflictText(conflicts);
      return say(make('span', {}, `The ${button.toLowerCase()} changed nothing. ${text}`),
          vrfTag(vrf));
    });
    if (!answer) return;
    const [result, next] = button === 'Undo' ? ['undone', 'Redo'] : ['applied again', 'Undo'];
    announce([`The change was ${result}.`, ...undoWarnings(answer)].join(' '), answer.revision,
        vrf, next);
    await reload();
  };
  const message = make('span', {}, ...unbroken(text), ...links.flatMap((link) => [' ', link]));
  say(message, vrfTag(vrf), revision && make('button', {class: 'undo',
    onclick: undo, 'data-writes': 'allocator',
    ...(button === 'Undo' && {title: 'Shortcut: Ctrl+Z', 'aria-keyshortcuts': 'Control+Z'})},
  button));
}

/** @type {WeakMap<Element, () => void>} */
const refreshers = new WeakMap();

/** Enables or disables the button of each open form. */
export function refreshForms() {
  for (const element of document.forms) refreshers.get(element)?.();
}
window.addEventListener('ipam-health', refreshForms);

/** @type {Field} */
const messageField = {name: 'message', label: 'Message',
  hint: 'A ticket number or a reason, kept in the history.'};

const plain = (/** @type {string} */ text, /** @type {() => unknown} */ onclick, name = 'do') =>
  make('button', {type: 'button', class: name, onclick}, text);

/** Capitalizes an API message, unless it begins with an ID or an address. */
const capitalized = (/** @type {string} */ text) =>
  text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());

/** The inputs of a form, and the values that they had in the stored object. */
class Inputs {
  /** @param {Field[]} fields @param {Version} [version] @param {Control} [message] */
  constructor(fields, version, message) {
    this.version = version;
    this.controls = fields.map((field) => controlOf(field, this.initial(field), this.values));
    this.stored = this.values();
    /** The controls that the user has edited. @type {Set<Control>} */
    this.edited = new Set();
    for (const one of this.controls)
      one.element.addEventListener('input', () => this.edited.add(one));
    this.folded = this.controls.filter(({field}) => field.isMore && !field.required);
    this.summary = make('span', {class: 'quiet small cut'});
    const details = this.folded.length > 0 ? make('details', {}, make('summary', {},
        icon('right'), make('span', {}, 'More options'), this.summary),
    make('div', {class: 'fields'}, ...this.folded.map((one) => one.element))) : null;
    // Open "More options" if one of its values is invalid, because the browser can report an
    // invalid value only in a visible input.
    details?.addEventListener('invalid', () => (details.open = true), true);
    this.element = make('div', {class: 'fields'}, ...this.controls.filter(
        (one) => !this.folded.includes(one)).map((one) => one.element), message?.element, details);
    message?.update({});
    this.showHints();
  }

  /** @param {Field} field */
  initial({of, value, checked}) {
    return this.version && of ? of(this.version.data) : checked ? 'on' : value ?? '';
  }

  /** @type {() => Values} */
  values = () => Object.fromEntries(this.controls.map((one) => [one.field.name, one.get()]));

  /** Returns all values of a new object, and the changed values of an edited one. */
  changes() {
    return Object.fromEntries(Object.entries(this.values()).filter(
        ([name, text]) => !this.version || text !== this.stored[name]));
  }

  /** Returns whether the user has changed a value. Proposed values do not count. */
  isChanged = () => [...this.edited].some(({field, get}) => get() !== this.stored[field.name]);

  /**
   * Updates the hints below the inputs. For a new object, it also lists the values that are hidden
   * under "More options".
   */
  showHints() {
    const [values, changes] = [this.values(), this.changes()];
    for (const one of this.controls) one.update(values, changes);
    const filled = this.version ? [] : this.folded.filter(
        (one) => one.get() && one.get() !== one.field.options?.[0]);
    const names = this.folded.map(({field: {label}}, i) =>
      (i > 0 ? label.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase()) : label));
    fill(this.summary, filled.map(({field, get}) =>
      `${field.label}: ${readable(field, get())}`).join(' · ') || (names.length > namedMax ?
      `${names.slice(0, namedMax - 2).join(', ')}, ${names.at(-1)} and more` : names.join(', ')));
  }

  /** Returns the control of the custom field that an error is about. @param {Refusal} error */
  refusedBy = ({problem}) =>
    this.controls.find(({field}) => field.isDefined && field.name === problem.field);

  /** Returns an error with links into the form's VRF. @param {Refusal} error */
  describe = (error) => linked(capitalized(errorText(error, this.controls)),
      (cidr) => linkTo({vrf: this.values().vrf || place().vrf, view: 'find', cidr}));

  /** Fills in the fields that the user has not edited. @param {Values} values */
  propose(values) {
    for (const one of this.controls) {
      const text = values[one.field.name];
      if (text === undefined || text === one.get() || this.edited.has(one)) continue;
      one.set(text);
      /** @type {HTMLInputElement | null} */ (one.element.querySelector('input:focus'))?.select();
    }
    this.showHints();
  }

  /**
   * Returns a button that enters values as if the user had typed them, and shows them all.
   * @param {{label: string, values: Values}} offer
   */
  offerButton({label, values}) {
    const button = plain(label, () => {
      for (const {field, set, element} of this.controls) {
        if (!values[field.name]) continue;
        set(values[field.name]);
        element.closest('details')?.setAttribute('open', '');
        element.dispatchEvent(new Event('input', {bubbles: true}));
      }
      this.element.querySelector('input')?.focus();
      line.remove();
    });
    const line = make('p', {}, button);
    return line;
  }

  /**
   * Applies the user's edits to a newer version of the object, which another user has saved.
   * Returns an element that lists the other user's changes.
   * @param {Version} newer
   */
  rebase(newer) {
    Object.assign(/** @type {Version} */ (this.version), newer);
    const list = make('dl', {class: 'theirs'});
    for (const {field, get, set} of this.controls) {
      const [before, mine] = [this.stored[field.name], get()];
      const theirs = this.stored[field.name] = controlOf(field, this.initial(field)).get();
      if (theirs === before) continue;
      set(mine === before ? theirs : field.merge?.(before, mine, theirs) ?? mine);
      // Compute the value for "Use their value". Swapping the arguments of merge() makes the other
      // user's version win for items that both users have changed.
      const yielded = field.merge?.(before, theirs, mine) ?? theirs;
      const isContested = mine !== before && yielded !== get();
      const take = plain('Use their value', () => {
        set(yielded);
        take.remove();
        this.showHints();
      }, 'link');
      list.append(make('dt', {}, field.label),
          make('dd', {}, readable(field, theirs) || '(empty)', ' ', isContested && take));
    }
    this.showHints();
    return list;
  }
}

/**
 * Returns a preview element and a function that redraws it. If redraws overlap, only the newest
 * result is shown. `confirm` throws if the preview of the current values has become outdated.
 * @param {() => Promise<Node | null> | Node | null} draw
 * @param {Inputs} inputs
 * @param {() => void} drawn
 */
function livePreview(draw, inputs, drawn) {
  const element = make('div', {class: 'outlook'});
  let runs = 0;
  let shownRun = 0;
  const update = async () => {
    const run = ++runs;
    element.ariaBusy = 'true';
    await new Promise((done) => setTimeout(done, run > 1 ? typingPauseMs : 0));
    if (run !== runs || !element.isConnected) return;
    let node;
    try {
      node = await draw();
      if (run === runs) shownRun = run;
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (error.isOutage) setTimeout(() => run === runs && void update(), retryPreviewMs);
      const refused = inputs.refusedBy(error);
      node = make('p', {class: 'quiet'}, refused?.get() === '' ?
        `Fill in "${refused.field.label}" to see a preview.` :
        `No preview: ${errorText(error, inputs.controls)}`);
    }
    if (run !== runs) return;
    fill(element, node);
    element.ariaBusy = null;
    drawn();
  };
  const confirm = async () => {
    if (shownRun !== runs) return;
    const before = element.textContent;
    fill(element, await draw());
    if (element.textContent !== before)
      throw new Refusal(409, '', 'Nothing was changed, because the preview was out of date. ' +
        'Check the new preview and try again.');
  };
  void update();
  return {element, update, confirm};
}

/**
 * Removes from a warning what differs in each dry run: times, which can count from now, and the
 * addresses that it has allocated, which can be random.
 * @param {string} warning
 * @param {string} result of the dry run, as JSON
 */
const lastingPartOf = (warning, result) => warning.replace(/\d{4}-\d\d-\d\d [\d:]{8}/g, '')
    .replace(/[\da-f.:]*[\da-f]/g,
        (word) => (/[.:]/.test(word) && result.includes(`ip":"${word}"`) ? '' : word));

/** The outcome of a write that was not sent, because the user had canceled its form. */
const canceled = new Refusal(400, 'CANCELED', 'The form was canceled.');

const isKeyReused = (/** @type {Refusal} */ {reason}) => reason === 'IDEMPOTENCY_KEY_REUSED';

/**
 * Returns the response to the one request that the server knows under a key, or null if it was
 * refused. The key is taken, so repeating the requests applies nothing.
 * @param {Iterable<Repeat>} requests
 */
async function storedAnswer(requests) {
  for (const repeat of requests) {
    const answer = await repeat().catch((error) => {
      if (!(error instanceof Refusal) || error.isOutage) throw error;
      return null;
    });
    if (answer) return answer;
  }
  return null;
}

/** For each form, the function that stops its write. @type {WeakMap<Element, () => void>} */
const stoppers = new WeakMap();

/**
 * @template Result
 * @param {Options<Result> & {button: string, fields: Field[],
 *   act: (values: Values, once: Once) => Promise<Result>, done: (result: Result | null) => void}}
 *   options `done` gets null if the form was canceled or nothing was changed
 */
export function form({button, fields, version, current, said, links, back, act, done, derive,
  preview, writes = Boolean(said), hasMessage = Boolean(said), hasCancel = true, isDanger,
  isReady, object, isPreviewBinding, isPreviewBrief, holdsInput, isBackLossy, offer, refreshed,
  isFinal, vrf = vrfInView()}) {
  let key = newKey();
  /** The requests that were sent, each with its key. @type {Map<Repeat, string>} */
  const sent = new Map();
  let isRepeat = false;
  let isBusy = false;
  let isSent = false; // whether the current attempt has sent its write
  let isOver = false;
  /** @type {Set<string>} */
  const accepted = new Set();
  const message = hasMessage ? controlOf(messageField, '') : undefined;
  const inputs = new Inputs(fields, version, message);
  let derived = Promise.resolve();
  const outlook = preview &&
    livePreview(() => derived.then(() => preview(inputs.changes())), inputs, () => refresh());
  const problem = make('div', {class: 'problem', role: 'alert'});
  const paused = make('p', {class: 'paused small', role: 'status'});
  const submit = make('button', {class: `do first${isDanger ? ' danger' : ''}`});

  const refresh = () => {
    const reason = writes ? readOnlyReason() : '';
    const isRefused = !isRepeat && Boolean(outlook?.element.querySelector('.refusal'));
    Object.assign(submit, {disabled: isBusy || reason !== '' || isRefused || isReady?.() === false,
      title: reason});
    fill(submit, reason ? icon('lock') : null,
        `${button} ${object?.(inputs.values()) ?? ''}`.trim());
    fill(paused, ...(reason ?
      [make('b', {class: 'warn'}, reason), ' Your entries are kept while you wait.'] : []));
    refreshed?.();
  };

  const deriveValues = () => (derived = derived.then(
      async () => derive && inputs.propose(await derive(inputs.values()))));

  /**
   * The objections that the user has overridden. `answer` is the reason that was chosen.
   * @type {{reason: string, subject: string, answer: string}[]}
   */
  let overridden = [];
  const answerTo = (/** @type {unknown} */ error) => (error instanceof Objection ?
    overridden.findLast(({reason, subject}) => reason === error.reason && subject === error.subject)
        ?.answer : undefined);

  /** @param {Objection} objection @param {string} text @param {string} answer */
  const overrideButton = ({reason, subject}, text, answer = reason) => plain(text, () => {
    overridden.push({reason, subject, answer});
    submit.focus();
    element.requestSubmit();
  });
  /** Begins with the doubt about an unconfirmed attempt, if there is one. */
  const explanationOf = (/** @type {Refusal} */ error) => {
    if (!isRepeat) return [inputs.describe(error)];
    const retry = ` Click ${button} to retry safely.`;
    if (error instanceof Unconfirmed) return [error.summary, retry];
    return ['The earlier attempt may or may not have been applied. This attempt failed',
      ...(error.isOutage ? ['.'] : [': ', inputs.describe(error)]), retry];
  };
  const showError = (/** @type {Refusal} */ error) => fill(problem, ...explanationOf(error),
      error instanceof Objection ? make('div', {class: 'anyway'}, error.remedy,
          error.alternative &&
            overrideButton(error, error.alternative.button, error.alternative.reason),
          overrideButton(error, error.button ?? `${button} anyway`)) :
        error.remedy && make('div', {class: 'anyway'}, error.remedy));

  /** Prevents further attempts. A request that is in flight cannot be called back. */
  const stop = () => {
    if (!isOver && ((isBusy && isSent) || isRepeat))
      say('Canceled, but the change may have been made already. Check before you repeat it.');
    isOver = true;
  };
  const finish = (/** @type {Result | null} */ result) => {
    isOver = true;
    guards.delete(element);
    done(result);
  };
  const cancel = () => void unlessKept(element.parentNode, () => {
    stop();
    finish(null);
  });
  const goBack = () => void unlessKept(isBackLossy?.() ? element.parentNode : null, () => back?.());

  /** The reasons, or else the texts, of the warnings of the last dry run. @type {string[]} */
  let reviewed = [];
  const previewText = () => [outlook?.element.textContent,
    element.closest('dialog')?.querySelector('.text')?.textContent].join(' ');
  /** @type {Once['review']} */
  const review = ({warnings, warningReasons: reasons, data}) => {
    reviewed = warnings.map((text, i) => reasons[i] ?? text);
    // An alternative takes effect only if its question comes up again.
    const settled =
      overridden.filter(({reason, answer}) => reason === answer || accepted.has(answer));
    const shown = [...settled.map(({subject}) => subject), previewText()].join(' ');
    const subjectOf = (/** @type {string} */ text) =>
      lastingPartOf(text, JSON.stringify(data ?? ''));
    const news = warnings.filter((text, i) =>
      !shown.includes(text) && !shown.includes(subjectOf(text)) &&
      !(reasons[i] && element.querySelector(`[data-warning="${reasons[i]}"]`)));
    if (news.length > 0)
      throw Object.assign(new Objection('warnings', news.join(' ')),
          {subject: news.map(subjectOf).join(' ')});
  };

  /**
   * Runs `act`, at first without overrides. An override applies only if its objection comes up
   * again unchanged, so it never covers something that the question did not name.
   * @param {Values} values
   * @param {Pick<Once, 'again' | 'sending' | 'applied' | 'redraw'>} listeners
   */
  const attempt = async (values, listeners) => {
    if (!isRepeat) accepted.clear(); // A repeated request must stay the same.
    if (isPreviewBinding && !isRepeat) await outlook?.confirm().catch((error) => {
      if (!answerTo(error)) throw error;
    });
    for (;;) {
      try {
        return await act(values, {key, etag: version?.etag, message: message?.get(), accepted,
          isRepeat, review, ...listeners, object: (objection) => {
            if (!answerTo(objection)) throw objection;
          }});
      } catch (error) {
        const answer = answerTo(error);
        if (!answer || accepted.has(answer)) throw error;
        accepted.add(answer);
        [key, isSent] = [newKey(), false];
      }
    }
  };

  /**
   * Handles values that were edited after an unconfirmed attempt, which did reach the server.
   * Returns the error that says what became of that attempt.
   */
  const earlierOutcome = async () => {
    const answer = await storedAnswer([...sent.keys()].filter((one) => sent.get(one) === key));
    if (!answer)
      return new Refusal(409, '', `Nothing has been saved yet. Click ${button} again.`);
    if (current) inputs.rebase(await current());
    void reload();
    return new Refusal(409, '', 'The first attempt was saved, without your later edits. ' +
      (current ? `Click ${button} to save those too.` :
        `Clicking ${button} again would make a second change.`));
  };

  /** Submits the values. Resolves with the control that an error is about, if there is one. */
  const send = async () => {
    await derived;
    const values = inputs.changes();
    if (version && Object.keys(values).length === 0)
      return message?.get() ? void fill(problem, 'Nothing was saved, because no value has ' +
        'changed. The history keeps a message only with a change.') : finish(null);
    let times = 1;
    /** @type {import('../core/api.js').Answer | undefined} */
    let answer;
    const again = () => {
      ++times;
      fill(problem, 'No response yet. Retrying; the change will not be applied twice.');
    };
    const sending = (/** @type {Repeat} */ repeat) => {
      if (times > 1 && !element.isConnected) stop();
      if (isOver) throw canceled;
      isSent = true;
      sent.set(repeat, key);
    };
    try {
      const result = await attempt(values, {again, sending, applied: (given) => (answer = given),
        redraw: () => void outlook?.update()}).catch(async (error) => {
        throw isKeyReused(error) ? await earlierOutcome() : error;
      });
      // Omit a warning that the user has already seen.
      const known = [...accepted, ...reviewed];
      const warnings = (answer?.warnings ?? []).filter((one, index) =>
        !known.includes(answer?.warningReasons[index] ?? one) && !previewText().includes(one));
      const text = [said?.(result), ...warnings, !element.isConnected ?
        'The change was applied because it was sent before you canceled.' :
        times > 1 && 'The request succeeded after a retry. It was applied only once.',
      ].filter(Boolean).join(' ');
      if (text && answer)
        announce(text, said && !isFinal?.(result) ? answer.revision : null,
            vrfsOf([result].flat(), vrf), 'Undo', links?.(result));
      return finish(result);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (isOver) return undefined;
      // Invalid values say nothing about an earlier attempt that was not confirmed.
      const isKnown = error.status >= (isRepeat ? 401 : 400) && error.status < 500;
      // The server has refused the request, so the next attempt needs a new idempotency key.
      if (isKnown) key = newKey();
      if (isKnown) await deriveValues();
      if (error.reason === 'PRECONDITION_FAILED') await outlook?.update();
      isRepeat = !isKnown && (isRepeat || (error instanceof Unconfirmed && error.hasKey));
      if (error.status !== 412 || !current) showError(error);
      else
        fill(problem, 'Someone else changed this record while you were editing it. ',
            `Click ${button} again to apply your changes to their version.`,
            inputs.rebase(await current()));
      return inputs.refusedBy(error);
    }
  };

  const onsubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (submit.disabled) return;
    [isBusy, isSent, isOver] = [true, false, false];
    const unlock = lockControls(element.closest('dialog') ?? element);
    refresh();
    fill(problem);
    const refused = await send().finally(() => {
      isBusy = false;
      unlock();
      refresh();
    });
    if (isOver) return;
    refused?.element.querySelector('label')?.control?.focus();
    awaitReading(submit, ...problem.querySelectorAll('.anyway button'));
  };
  const oninput = (/** @type {Event} */ {target}) => {
    if (message?.element.contains(/** @type {Node} */ (target))) return;
    accepted.clear(); // An override applies only to the values that caused the objection.
    overridden = [];
    problem.querySelector('.anyway')?.remove();
    inputs.showHints();
    refresh();
    void deriveValues().then(refresh);
    void outlook?.update();
  };
  const element = make('form', {class: 'edit', onsubmit, oninput},
      offer && inputs.offerButton(offer), inputs.element,
      !isPreviewBrief && outlook?.element,
      make('div', {class: 'form-foot'}, problem, paused, isPreviewBrief && outlook?.element,
          make('div', {class: 'buttons'}, back && plain('Back', goBack, 'do back'),
              hasCancel && plain('Cancel', cancel, 'do cancel'), submit)));
  refreshers.set(element, refresh);
  stoppers.set(element, stop);
  // A request that is in flight can no longer be discarded.
  guards.set(element,
      () => !isBusy && Boolean(inputs.isChanged() || message?.get() || holdsInput?.()));
  refresh();
  void deriveValues();
  return element;
}

/**
 * Opens a dialog with a form. Resolves with the result of `act`, or with null if the user closes
 * the dialog.
 * @template Result
 * @param {string | (() => string)} title a function if a refusal can change it
 * @param {string} button
 * @param {Field[]} fields
 * @param {(values: Values, once: Once) => Promise<Result>} act
 * @param {Options<Result> & {text?: Node | string, subtitle?: Node | string, isWide?: boolean,
 *   isPreviewBeside?: boolean}} [options] `text` is shown above the fields. `isPreviewBeside` puts
 *   the preview next to the fields if the window is wide enough.
 * @returns {Promise<Result | null>}
 */
export function ask(title, button, fields, act,
    {text, subtitle, isWide, isPreviewBeside, back, vrf = vrfInView(), ...options} = {}) {
  if (!endAction()) return Promise.resolve(null);
  /** @type {Result | null} */
  let result = null;
  const close = () => dialog.close();
  const cancel = (/** @type {Event} */ event) => {
    event.preventDefault();
    void unlessKept(dialog, close);
  };
  const heading = make('h2');
  const refreshed = () => {
    heading.textContent = typeof title === 'string' ? title : title();
    heading.closest('dialog')?.setAttribute('aria-label', heading.textContent);
  };
  const element = form({button, fields, act, ...options, vrf, refreshed, back: back && (() => {
    back();
    close();
  }), done: (given) => {
    result = given;
    close();
  }});
  const layout = isWide ? ' wide' : isPreviewBeside ? ' beside' : '';
  const dialog = make('dialog', {'aria-label': heading.textContent, class: `ask${layout}`},
      make('div', {class: 'dialog-head'},
          make('div', {}, heading, subtitle && make('p', {class: 'quiet'}, subtitle)),
          vrfTag(vrf),
          make('button', {class: 'plain icon', 'aria-label': 'Close', onclick: cancel},
              icon('close'))),
      text && make('div', {class: 'text'}, ...(typeof text === 'string' ? unbroken(text) : [text])),
      element);
  // Focus the first input. A dialog without inputs focuses Cancel, so that an accidental Enter
  // changes nothing.
  const inputs = '.field:not([hidden]) :is(input, select, textarea)';
  (element.querySelector(fields.length > 0 ? inputs : '.cancel') ??
    element.querySelector('.first'))?.setAttribute('autofocus', '');
  dialog.addEventListener('cancel', cancel);
  const url = location.href;
  const closeIfLeft = () => location.href === url || close();
  window.addEventListener('hashchange', closeIfLeft);
  document.body.append(dialog);
  dialog.showModal();
  awaitReading();
  return new Promise((done) => {
    dialog.addEventListener('close', () => {
      window.removeEventListener('hashchange', closeIfLeft);
      stoppers.get(element)?.();
      dialog.remove();
      done(result);
    });
  });
}
