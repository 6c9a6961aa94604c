// Sign-in at an OpenID provider. The tab keeps the state, the verifier and the current link while
// the user is at the provider. The session is a cookie that scripts cannot read.
import {Refusal, postOnce, screenOf, setToken} from './api.js';
import {fill, make, say} from './elements.js';

/**
 * @typedef {{state: string, verifier: string, link: string, isExtraTab: boolean}} Attempt
 *   `isExtraTab` is true if another tab has opened this one to keep its form.
 */

const attemptName = 'ipam-sign-in';
/** Tells the other tabs that the browser has a session now. */
const otherTabs = new BroadcastChannel(attemptName);

/** The reason why the last attempt failed, which the next dialog shows. */
let failure = '';

/** Sends a tab to the provider. @param {Window} tab this tab, or a blank one that it has opened */
async function start(tab) {
  setToken('', false); // The server would prefer a pasted token to the session.
  const {data: {state, verifier, url}} = await postOnce('sign-in/start');
  if (tab.closed) return;
  /** @type {Attempt} */
  const attempt = {state, verifier, link: location.hash, isExtraTab: tab !== window};
  tab.sessionStorage.setItem(attemptName, JSON.stringify(attempt));
  tab.location.assign(url);
}

/** A browser allows a new tab only during a click, so it is opened before the URL is known. */
async function startInNewTab() {
  const tab = window.open();
  if (!tab)
    throw new Refusal(0, '', 'The browser blocked the new tab. Allow pop-ups for this site.');
  tab.opener = null; // The provider's pages must not be able to navigate this tab.
  try {
    await start(tab);
  } catch (error) {
    tab.close();
    throw error;
  }
}

/**
 * Exchanges the provider's response for a session, and restores the link. After a failure, the
 * first request opens the dialog, which shows the reason.
 * @param {URLSearchParams} query the provider's response
 */
export async function finishSignIn(query) {
  /** @type {Attempt | null} */
  const attempt = JSON.parse(sessionStorage.getItem(attemptName) ?? 'null');
  sessionStorage.removeItem(attemptName);
  if (attempt) history.replaceState(null, '', location.pathname + attempt.link);
  // Anybody can write such a link, so neither its code nor its error text is trusted.
  if (!attempt || attempt.state !== query.get('state')) {
    failure = 'The response of the identity provider does not belong to a sign-in that was ' +
      'started in this tab, so it was ignored.';
    return;
  }
  const code = query.get('code');
  if (!code) {
    const reason = [query.get('error'), query.get('error_description')].filter(Boolean).join(': ');
    failure = `The identity provider did not sign you in (${reason || 'it gave no reason'}).`;
    return;
  }
  const waiting = make('p', {class: 'welcome', role: 'status'}, 'Signing in …');
  document.getElementById('network')?.append(waiting);
  try {
    setToken('', false);
    await postOnce('sign-in', {code, verifier: attempt.verifier}); // A code works only once.
    otherTabs.postMessage('signed in');
    if (attempt.isExtraTab) say('You are signed in. Your form is still open in the other tab.');
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    failure = error.message;
  } finally {
    waiting.remove();
  }
}

/**
 * Shows the Sign in button. Resolves with true after a sign-in in another tab or with a pasted
 * token, and with false if the user has closed the dialog.
 * @returns {Promise<boolean>}
 */
export function signIn() {
  const hasForm = document.querySelector('dialog[open], form.edit') !== null;
  const problem = make('div', {class: 'problem', role: 'alert'}, failure);
  const submit = make('button', {class: 'do first', autofocus: true},
      failure ? 'Sign in again' : 'Sign in');
  failure = '';
  const onsubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    submit.disabled = true;
    fill(problem);
    try {
      await (hasForm ? startInNewTab() : start(window));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      fill(problem, error.message);
    } finally {
      submit.disabled = false;
    }
  };
  const button = (/** @type {string} */ text, /** @type {string} */ choice, name = 'do') =>
    make('button', {type: 'button', class: name, onclick: () => dialog.close(choice)}, text);
  const dialog = make('dialog', {'aria-label': 'Sign in'}, make('h2', {}, 'Sign in'),
      make('div', {class: 'text'}, hasForm ?
        'You are signed out. Sign-in opens in a new tab, so your form keeps its contents.' :
        'Sign in with your company account.'),
      make('form', {onsubmit}, problem, make('div', {class: 'buttons'},
          button('Use a token', 'token', 'do back'), button('Cancel', ''), submit)));
  otherTabs.onmessage = () => dialog.close('session');
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((done) => {
    dialog.addEventListener('close', () => {
      otherTabs.onmessage = null;
      dialog.remove();
      const choice = dialog.returnValue;
      if (choice === 'session') setToken('', false);
      done(choice === 'token' ? screenOf('dialogs').then((code) => code.signIn()).then(Boolean) :
        choice === 'session');
    });
  });
}

/** Revokes the session. A session that has already ended is no error. */
export async function endSession() {
  try {
    await postOnce('sign-out');
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 401) throw error;
  }
}
