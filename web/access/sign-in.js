// Signs the user in with a token, with a directory password or at an OpenID provider. While the
// user is at the provider, sessionStorage keeps the OAuth state, the PKCE verifier and the current
// link. The session is a cookie that scripts cannot read.
import {Refusal, admit, postOnce, readUser, setToken, shownPerson} from '../core/api.js';
import {fill, logo, make, say, sentence} from '../core/elements.js';

/**
 * @typedef {{state: string, verifier: string, link: string, formOwner?: string}} Attempt
 *   `formOwner` is the user of another tab that opened this one in order to keep its form open.
 */

const attemptName = 'ipam-sign-in';

/** The reason why the last attempt failed, which the sign-in page shows. */
let failure = '';

/**
 * Sends a tab to the provider.
 * @param {Window} tab this tab, or a blank one that it has opened
 * @param {boolean} asksForAccount whether the provider must show its form even if it knows the user
 */
async function start(tab, asksForAccount = false) {
  // Remove any pasted token, because the server would use it instead of the session.
  setToken('', false);
  const {data: {state, verifier, url}} = await postOnce('sign-in/start');
  if (tab.closed) return;
  /** @type {Attempt} */
  const attempt = {state, verifier, link: location.hash,
    ...(tab !== window && {formOwner: shownPerson()})};
  tab.sessionStorage.setItem(attemptName, JSON.stringify(attempt));
  tab.location.assign(asksForAccount ? `${url}&prompt=login` : url);
}

/**
 * Starts the sign-in in a new tab. The tab is opened before the provider's URL is known, because a
 * browser allows new tabs only during a click.
 */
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
 * first request opens the sign-in page, which shows the reason.
 * @param {URLSearchParams} query the provider's response
 */
export async function finishSignIn(query) {
  /** @type {Attempt | null} */
  const attempt = JSON.parse(sessionStorage.getItem(attemptName) ?? 'null');
  if (attempt) history.replaceState(null, '', location.pathname + attempt.link);
  // Ignore a response whose `state` does not match this tab's attempt. Anybody can craft such a
  // link, so its code and its error text cannot be trusted.
  if (!attempt || attempt.state !== query.get('state')) {
    failure = 'The response of the identity provider does not belong to a sign-in that was ' +
      'started in this tab, so it was ignored.';
    return;
  }
  sessionStorage.removeItem(attemptName);
  const code = query.get('code');
  if (!code) {
    const reason = [query.get('error'), query.get('error_description')].filter(Boolean).join(': ');
    failure = `The identity provider did not sign you in (${reason || 'it gave no reason'}).`;
    if (query.get('error') === 'invalid_scope') failure += ' An admin must check --oidc-scopes.';
    return;
  }
  const waiting = make('p', {class: 'welcome', role: 'status'}, 'Signing in …');
  document.getElementById('network')?.append(waiting);
  try {
    setToken('', false);
    // Never retry this request, because an authorization code works only once.
    const {warnings} = await postOnce('sign-in', {code, verifier: attempt.verifier});
    const kept = !attempt.formOwner ? '' : await readUser() === attempt.formOwner ?
      ' Your form is still open in the other tab.' :
      ' The form in the other tab was closed, because another person had opened it.';
    if (warnings.length > 0)
      say(make('span', {}, `You are signed in.${kept} ${warnings.join(' ')}`),
          make('button', {class: 'undo', onclick: () =>
            start(window, true).catch((error) => say(error.message))}, 'Use another account'));
    else if (kept) say(`You are signed in.${kept}`);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    failure = error.message;
  } finally {
    waiting.remove();
  }
}

/** @param {string} secret @param {boolean} isKept whether to keep it after the tab closes */
async function tryToken(secret, isKept) {
  const invalid = new Refusal(401, '', 'This token is not valid. Check that you copied all of it.');
  if (!/^[!-~]+$/.test(secret)) throw invalid; // A header cannot contain other characters.
  try {
    const user = await readUser(secret);
    setToken(secret, isKept);
    await admit(user, true);
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 401) throw error;
    throw hasExpired(error) ?
      new Refusal(401, '', 'This token has expired. Ask an administrator for a new one.') : invalid;
  }
}

const hasExpired = (/** @type {Refusal} */ {problem}) => problem.cause === 'TOKEN_EXPIRED';

/**
 * Returns a form that calls `act` when it is submitted, and displays any error.
 * @param {HTMLButtonElement} submit
 * @param {() => Promise<void>} act
 * @param {string} text the error of an earlier attempt
 * @param {HTMLElement[]} fields
 */
function formFor(submit, act, text, ...fields) {
  const problem = make('div', {class: 'problem', role: 'alert'}, text || null);
  return make('form', {onsubmit: async (/** @type {Event} */ event) => {
    event.preventDefault();
    submit.disabled = true;
    fill(problem);
    try {
      await act();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      fill(problem, sentence(error.message));
    } finally {
      submit.disabled = false;
    }
  }}, ...fields, problem, submit);
}

/** @param {boolean} isFirst whether it is the only way to sign in @param {() => void} done */
function tokenForm(isFirst, done) {
  const secret = make('input', {type: 'password', required: true, autofocus: isFirst,
    autocomplete: 'off', 'aria-describedby': 'token-help'});
  const keep = make('input', {type: 'checkbox'});
  return formFor(make('button', {class: isFirst ? 'do first' : 'do'},
      isFirst ? 'Sign in' : 'Sign in with a token'),
  () => tryToken(secret.value.trim(), keep.checked).then(done), '',
  make('label', {class: 'secret'}, make('b', {}, 'Token'), secret),
  make('p', {id: 'token-help', class: 'quiet small'},
      'Ask an administrator for one. To create the first token, run this on the server, where ',
      'DIR is its data directory: ',
      make('code', {}, 'ipam token create NAME --role admin --db DIR')),
  make('label', {class: 'line'}, keep, 'Stay signed in on this browser'));
}

/**
 * Returns a link to the public URL, or null if this page is there. People can sign in only at that
 * URL, which the server requires to have HTTPS or a loopback address.
 * @param {string | undefined} publicUrl @param {string} credential
 */
const linkElsewhere = (publicUrl, credential) =>
  (!publicUrl || new URL(publicUrl).origin === location.origin ? null :
    make('p', {}, `To sign in with your ${credential}, open `,
        make('a', {href: publicUrl + location.hash}, publicUrl), '.'));

/** Returns the form for a directory password. @param {() => void} done */
function passwordForm(done) {
  const user = make('input', {name: 'user', required: true, autofocus: true,
    autocomplete: 'username', autocapitalize: 'none'});
  user.spellcheck = false;
  const password = make('input', {name: 'password', type: 'password', required: true,
    autocomplete: 'current-password'});
  const send = async () => {
    const body = {user: user.value, password: password.value};
    // Each wrong password counts toward a lockout, so neither a retry nor a key may repeat it.
    password.value = '';
    password.focus();
    const {warnings} = await postOnce('sign-in/password', body);
    setToken('', false);
    await admit(await readUser(), true);
    done();
    if (warnings.length > 0) say(`You are signed in. ${warnings.join(' ')}`);
  };
  return formFor(make('button', {class: 'do first'}, 'Sign in'), send, '',
      make('label', {class: 'secret'}, make('b', {}, 'User name'), user),
      make('label', {class: 'secret'}, make('b', {}, 'Password'), password));
}

/**
 * Shows the sign-in page until the same user has signed in again, here or in another tab. The page
 * is a dialog that hides the rest, so an open form below it keeps its contents.
 * @param {Refusal} refusal the response that requires the sign-in
 * @param {boolean} hadToken
 */
export async function signIn(refusal, hadToken) {
  // Only a 401 response names the ways to sign in.
  if (refusal.status !== 401) refusal = await readUser().then(() => refusal, (error) => error);
  let done = () => {};
  const signedIn = new Promise((resolve) => (done = () => resolve(undefined)));
  const {password_sign_in_url: passwordUrl, sign_in_url: providerUrl} = refusal.problem;
  const link =
    linkElsewhere(passwordUrl, 'password') ?? linkElsewhere(providerUrl, 'company account');
  const hasProvider = refusal.problem.sign_in === true && !link;
  const hasForm = document.querySelector('dialog[open], form.edit') !== null;
  const hasContent = document.querySelector('.page:not(:empty)') !== null;
  const cause = hasExpired(refusal) ? 'Your token has expired.' :
    hadToken ? 'Your token is no longer valid.' : hasContent && 'You are signed out.';
  const kept = hasForm &&
    `${hasProvider ? 'Sign-in opens in a new tab, so your' : 'Your'} form keeps its contents.`;
  const company = hasProvider && formFor(
      make('button', {class: 'do first', autofocus: true}, 'Sign in with your company account'),
      () => (hasForm ? startInNewTab() : start(window)), failure);
  // The provider keeps its own session, and would sign the same account in again.
  const another = company && !hasForm && formFor(
      make('button', {class: 'do'}, 'Use another account'), () => start(window, true), '');
  const account = link ?? (passwordUrl ? passwordForm(done) : company);
  failure = '';
  const dialog = make('dialog', {class: 'sign-in', 'aria-label': 'Sign in', closedby: 'none',
    oncancel: (/** @type {Event} */ event) => event.preventDefault(),
    // Some browsers close a dialog at the second Escape, whatever it wants.
    onclose: () => dialog.isConnected && dialog.showModal()},
      make('div', {class: 'card'}, logo(), make('h1', {}, 'Sign in to ipam'),
          cause && make('p', {class: 'notice warn'}, [cause, kept].filter(Boolean).join(' ')),
          account, another,
          account && make('p', {class: 'or quiet small'}, 'or use an access token'),
          tokenForm(!account, done)));
  const follow = () => readUser().then(admit).then(done, () => {});
  window.addEventListener('ipam-signed-in', follow);
  document.body.classList.add('signed-out');
  document.body.append(dialog);
  dialog.showModal();
  await signedIn;
  window.removeEventListener('ipam-signed-in', follow);
  document.body.classList.remove('signed-out');
  dialog.close();
  dialog.remove();
}

/** Revokes the session. It is not an error if the session has already ended. */
export async function endSession() {
  try {
    await postOnce('sign-out');
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 401) throw error;
  }
}
