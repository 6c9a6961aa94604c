// The rule that protects the user's entries: whatever would discard a changed form asks first.
import {screenOf} from '../core/api.js';
import {make} from '../core/elements.js';
import {place} from '../core/place.js';

const {awaitReading} = await screenOf('forms/reading');

/**
 * For each guarded form, a function that returns whether it has unsaved changes.
 * @type {WeakMap<Element, () => boolean>}
 */
export const guards = new WeakMap();

const usualQuestion = {title: 'Discard your changes?', text: 'What you entered has not been saved.',
  keep: 'Keep editing', discard: 'Discard'};
/**
 * The question of each dialog that would lose something other than entries.
 * @type {WeakMap<Element, typeof usualQuestion>}
 */
export const questions = new WeakMap();

const changedForms = (/** @type {ParentNode} */ scope) =>
  [...scope.querySelectorAll('form')].filter((form) => guards.get(form)?.());

/** Resolves with true if the user agrees to discard the forms. @param {Element[]} forms */
async function confirmDiscard(forms) {
  if (document.querySelector('dialog.discard')) return false;
  const {title, text, keep, discard} =
    questions.get(forms[0].closest('dialog') ?? forms[0]) ?? usualQuestion;
  const dialog = make('dialog', {class: 'ask discard', role: 'alertdialog', 'aria-label': title},
      make('div', {class: 'dialog-head'}, make('h2', {}, title)),
      make('div', {class: 'text'}, text),
      make('form', {class: 'edit', method: 'dialog'}, make('div', {class: 'form-foot'},
          make('div', {class: 'buttons'},
              make('button', {class: 'do', autofocus: true}, keep),
              make('button', {class: 'do first danger', value: 'discard'}, discard)))));
  document.body.append(dialog);
  dialog.showModal();
  awaitReading();
  await new Promise((done) => dialog.addEventListener('close', done));
  dialog.remove();
  if (dialog.returnValue !== 'discard') return false;
  for (const form of forms) guards.delete(form);
  return true;
}

/**
 * Calls `discard`, unless the user wants to keep a changed form in `scope`.
 * @param {ParentNode | null} scope
 * @param {() => unknown} discard
 */
export async function unlessKept(scope, discard) {
  const forms = scope ? changedForms(scope) : [];
  if (forms.length === 0 || await confirmDiscard(forms)) await discard();
}

// A page cannot cancel a change of its URL, so the old URL is restored until the user agrees. Any
// change closes a dialog, but the address panel stays open as long as its address and time do.
/** @type {Record<string, string>} */
let shown = {...place(), url: location.href};
window.addEventListener('ipam-before-show', async () => {
  /** @type {typeof shown} */
  const wanted = {...place(), url: location.href};
  const forms = wanted.url === shown.url ? [] : changedForms(document).filter((form) =>
    form.closest('dialog') || ['sel', 'vrf', 'at'].some((part) => wanted[part] !== shown[part]));
  if (forms.length === 0) {
    shown = wanted;
    return;
  }
  history.replaceState(null, '', shown.url);
  if (await confirmDiscard(forms)) location.replace(wanted.url);
});

window.addEventListener('beforeunload', (event) => {
  if (changedForms(document).length > 0) event.preventDefault();
});

// Browsers do not let a dialog refuse a repeated Escape, and may close two dialogs with one.
document.addEventListener('keydown', (event) => {
  const top = event.key === 'Escape' && [...document.querySelectorAll('dialog')].at(-1);
  if (!top || event.isComposing || changedForms(document).length === 0) return;
  event.preventDefault();
  if (top.dispatchEvent(new Event('cancel', {cancelable: true}))) top.close();
});
