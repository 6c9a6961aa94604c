// Sends API requests to the server that served the web UI, and loads screen modules on demand.
import {contains, parsePrefix} from './addresses.js';
import {withLocalTimes} from './elements.js';

/**
 * @template [Data=any]
 * @typedef {{data: Data, etag: string | null, next: string | null, total: number | null,
 *   revision: string | null, warnings: string[], warningReasons: Record<number, string>,
 *   header: (name: string) => string | null}} Answer
 *   `revision` is set only for a write that changed something and can be undone.
 */

/**
 * @typedef {{networks: string[], plan?: boolean, more?: boolean, grants?: boolean}} Touched
 *   a change event, which says what has changed
 */

/** An error response from the API, or a request that got no response. */
export class Refusal extends Error {
  /**
   * @param {number} status the HTTP status, or 0 if there was no response
   * @param {string} reason
   * @param {string} detail
   * @param {Record<string, any>} problem all members of the error response
   */
  constructor(status, reason, detail, problem = {}) {
    super(detail);
    this.problem = problem;
    this.status = status;
    this.reason = reason;
    /** Whether the server or its cluster is unavailable, so that a later request may succeed. */
    this.isOutage = reason === 'NO_ANSWER' || status >= 500;
    /** A button that removes the cause, which a form shows. @type {Node | undefined} */
    this.remedy = undefined;
  }
}

/** The failure of a write that may have been applied. */
export class Unconfirmed extends Refusal {
  /**
   * @param {Refusal} last the failure of the last attempt. Its message is left out, because its
   *   "nothing was changed" need not hold for the earlier attempts.
   * @param {boolean} hasKey whether the write can be repeated safely with its idempotency key
   */
  constructor({status, problem: {title}}, hasKey) {
    const summary = 'The change may or may not have been applied. ' + (status === 0 ?
      'The server is not responding.' :
      `The last attempt ended with HTTP status ${status}${title ? ` (${title})` : ''}.`);
    super(504, 'OUTCOME_UNKNOWN', `${summary} Check the current state before you try again.`);
    this.summary = summary;
    this.hasKey = hasKey;
  }
}

const root = new URL('api/v1/', document.baseURI);
const tokenName = 'ipam-token';
const retrySeconds = 60;
const retryWatchMs = 3000;
const retryRefusedMs = 10_000;
const scopesMax = 5; // in the reason for a disabled action

/** Quotes a word for the shell if that is necessary. */
export const shellWord = (/** @type {string} */ word) =>
  (/^[\w.:/%-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** The URL of this page's server, quoted for the shell. */
export const serverWord = () => shellWord(new URL('../..', root).href.slice(0, -1));

/** Returns a command of the CLI that reaches the server of this page. */
export const commandLine = (/** @type {string} */ command) =>
  `ipam ${command} --server ${serverWord()}`;

/** The time for point-in-time reads. It is empty while the current data is shown. */
let moment = '';
// These paths support point-in-time reads.
const knownAt = /^(networks(\/net-\d+(\/children)?)?|allocations(\/alloc-\d+)?|addresses\/.+)$/;
const unknownThen = {stats: undefined, free: undefined};

/** @param {string} at */
export function readAt(at) {
  moment = at;
}
export const isPast = () => moment !== '';
/** The time of the data on the screen. */
export const shownTime = () => Math.min(Date.parse(moment) || Infinity, Date.now());

/**
 * @typedef {'allocator' | 'editor' | 'catalog' | 'vlan' | 'admin'} Need the role that an action
 *   requires. `catalog` stands for an editor without any limit, who may also change VRFs, VLANs and
 *   labels. `vlan` is the same, for adding a VLAN.
 * @typedef {{vrf?: string, cidr?: string, site?: string, tenant?: string}} Position what is known
 *   about a network that does not exist yet. An empty site or tenant means that it has none.
 * @typedef {Pick<Api.Grant, 'vrfs'> & {role: string} &
 *   Partial<Pick<Api.Grant, 'within' | 'site' | 'tenant'>>} Grant
 */

/** The roles `viewer` and `backup` have the lowest rank. */
export const rankOf = (/** @type {string} */ role) =>
  ['allocator', 'editor', 'admin'].indexOf(role);

/**
 * `role` is the role that the user has in all readable VRFs. `highest` is the highest role that the
 * user has anywhere. `vrfs` is empty if these two are equal.
 * @type {{role: string, highest: string, hasAllVrfs: boolean, grants: Grant[], vrfs: Api.Vrf[],
 *   groups: string}?}
 */
let caller = null;

/** Whether the user's role is higher in some networks than in others. */
export const hasSeveralRoles = async () => {
  if (!caller) await identify();
  return caller?.role !== caller?.highest;
};

/** Whether the user may read only some VRFs. This also works without a quorum. */
export const isLimited = async () => (caller ? !caller.hasAllVrfs :
  (await readOnce(stale('whoami'))).data.vrfs.length > 0);

/** @param {Grant[]} grants @param {string} least */
const highestOf = (grants, least) =>
  grants.reduce((best, {role}) => (rankOf(role) > rankOf(best) ? role : best), least);

/**
 * Whether nothing that is known about a position excludes it from a grant.
 * @param {Grant} grant @param {Position} position
 */
function mayCover({vrfs, within, ...labels}, position) {
  const id = caller?.vrfs.find(({name}) => name === position.vrf)?.id;
  const [block, prefix] = [within, position.cidr].map((text) => parsePrefix(text ?? ''));
  return (!id || vrfs.length === 0 || vrfs.includes(id)) &&
    (!block || !prefix || contains(block, prefix)) && /** @type {const} */ (['site', 'tenant'])
      .every((key) => !labels[key] || (position[key] ?? labels[key]) === labels[key]);
}

/** Returns a sentence about where the user has a role, or an empty string. @param {Need} need */
function scopesWith(need) {
  const {grants = [], vrfs: all = []} = caller ?? {};
  const scopes = [...new Set(grants.filter(({role}) => rankOf(role) >= rankOf(need)).map(
      ({site, tenant, within, vrfs}) => [tenant && `the tenant ${tenant}`,
        site && `the site ${site}`, within, all.length > 1 && vrfs.length > 0 &&
          `VRF ${all.filter(({id}) => vrfs.includes(id)).map(({name}) => name).join(', ')}`,
      ].filter(Boolean).join(' in ')).filter(Boolean))];
  return scopes.length === 0 ? '' : ` You have the required role for ${
    scopes.slice(0, scopesMax).join('; ')}${scopes.length > scopesMax ? ' and more' : ''}.`;
}

/**
 * Returns sentences that name the role which the user lacks and where the user has it, or else an
 * empty string. An element has the role in the nearest `data-permission`, or the position in its
 * own `data-position`. Without either, the user's highest role is used.
 * @param {Need} need
 * @param {Element | Position} [where]
 * @returns {string}
 */
export function missingRole(need, where = {}) {
  if (!caller) return '';
  if (need === 'catalog' || need === 'vlan')
    return caller.hasAllVrfs && rankOf(caller.role) >= rankOf('editor') ? '' :
      `This requires the role editor for all VRFs, without a scope.${
        need === 'vlan' && !missingRole('editor') ?
          " A new VID in a network's form creates a VLAN too." : ''}`;
  const isElement = where instanceof Element;
  const position = isElement ? JSON.parse(where.getAttribute('data-position') ?? '{}') : where;
  const role = (isElement && where.closest('[data-permission]')?.getAttribute('data-permission')) ||
    highestOf(caller.grants.filter((grant) => mayCover(grant, position)), caller.role);
  if (rankOf(role) >= rankOf(need)) return '';
  return `This requires the role ${need}. Your role ${role === caller.highest ? '' : 'here '}is ${
    role}.${scopesWith(need)}`;
}

let readOnly = '';
/** Cancels the reads that are waiting for a leader. */
let consistentReads = new AbortController();

/** Returns why the cluster accepts no changes, or an empty string if it does. */
export const readOnlyReason = () => readOnly;

/** Sets the reason why the cluster accepts no changes. While it is not empty, buttons that write
 * are disabled, and reads use the node's local data. */
export function setReadOnly(/** @type {string} */ reason) {
  if (reason === readOnly) return;
  readOnly = reason;
  if (reason) consistentReads.abort();
  consistentReads = new AbortController();
  watchButtons();
  window.dispatchEvent(new Event('ipam-health'));
}

/** @param {Need} need @param {Element | Position} [where] */
export const whyDisabled = (need, where) => missingRole(need, where) || readOnly;

/** @param {Need} need @param {Element | Position} [where] */
export const canWrite = (need, where) => !isPast() && !whyDisabled(need, where);

/**
 * Returns the position of a new network, which inherits its site and its tenant.
 * @param {string} vrf @param {string} cidr
 * @returns {Promise<Position>}
 */
export async function positionOf(vrf, cidr) {
  if (!await hasSeveralRoles()) return {};
  /** @type {Api.Network[]} */
  const around = (await read('networks', {vrf, contains: cidr})).data;
  return positionIn(around, vrf, cidr);
}

/** @param {Api.Network[]} around @param {string} vrf @param {string} cidr @returns {Position} */
export function positionIn(around, vrf, cidr) {
  around = around.toSorted((a, b) => Number(b.cidr.split('/')[1]) - Number(a.cidr.split('/')[1]));
  const [site, tenant] = ['site', 'tenant'].map(
      (key) => around.map(({metadata}) => metadata?.[key]).find(Boolean) ?? '');
  return {vrf, cidr, site, tenant};
}

/**
 * Returns the user's role in a network. It sends a request only if the user's role differs between
 * networks.
 */
export async function permissionIn(/** @type {{id: string} | null} */ network) {
  if (!caller) await identify();
  const {role, highest} = /** @type {NonNullable<typeof caller>} */ (caller);
  if (role === highest || !network || isPast()) return role;
  try {
    return /** @type {string} */ ((await read('whoami', {network: network.id})).data.permission);
  } catch (error) {
    if (error instanceof Refusal && error.status === 404) return role; // It was just deleted.
    throw error;
  }
}

/** The original titles of the buttons that `updateButtons()` has disabled. */
const lockedTitles = new WeakMap();

function updateButtons() {
  for (const button of document.querySelectorAll('button[data-writes]')) {
    if (!(button instanceof HTMLButtonElement)) continue;
    const isLocked = lockedTitles.has(button);
    const missing = whyDisabled(/** @type {Need} */ (button.dataset.writes), button);
    if (missing && (isLocked || !button.disabled)) {
      if (!isLocked) lockedTitles.set(button, button.title);
      Object.assign(button, {disabled: true, title: missing});
    } else if (isLocked) {
      Object.assign(button, {disabled: false, title: lockedTitles.get(button)});
      lockedTitles.delete(button);
    }
  }
}
const buttonObserver = new MutationObserver(updateButtons);

/**
 * Starts or stops observing the DOM for new buttons. It observes only while some buttons may have
 * to be disabled.
 */
function watchButtons() {
  if (whyDisabled('catalog') || whyDisabled('admin'))
    buttonObserver.observe(document.body,
        {childList: true, subtree: true, attributeFilter: ['data-permission', 'data-position']});
  else buttonObserver.disconnect();
  updateButtons();
}

/**
 * Reads and returns the current user. It also disables each button whose `data-writes` attribute
 * names a role that the user lacks.
 */
export async function identify() {
  const {data} = await read('whoami');
  await admit(data.user);
  const grants = [data.token ?? data, ...data.grants ?? []];
  const highest = highestOf(grants, data.role);
  caller = {role: data.role, highest, hasAllVrfs: data.vrfs.length === 0, grants,
    groups: data.groups.join(), vrfs: highest === data.role ? [] : (await read('vrfs')).data};
  watchButtons();
  document.body.classList.toggle('viewer', missingRole('allocator') !== '');
  return /** @type {Api.Caller} */ (data);
}

/** @type {() => Promise<void>} */
let reloadScreen = async () => {};

export function onReload(/** @type {() => Promise<void>} */ listener) {
  reloadScreen = listener;
}

/** Reloads the data on the screen. */
export const reload = () => reloadScreen();

/** @type {() => Promise<unknown>} */
let checkQuorum = async () => undefined;

/** @param {() => Promise<unknown>} listener is called if a read times out waiting for a leader */
export function onReadTimeout(listener) {
  checkQuorum = listener;
}

/** The totals so far, by which live updates limit their rate. A character counts as a byte. */
export const traffic = {requests: 0, bytes: 0};
// The latest revision whose changes the web UI has seen. The change stream reports later ones.
let revision = '';

// The token of "Stay signed in" is read only once, so another tab cannot change who writes here.
let keptToken = localStorage.getItem(tokenName) ?? '';

export const token = () => sessionStorage.getItem(tokenName) ?? keptToken;

/**
 * @param {string} secret
 * @param {boolean} forLonger whether to keep the token after the tab is closed
 */
export function setToken(secret, forLonger) {
  localStorage.removeItem(tokenName);
  sessionStorage.removeItem(tokenName);
  keptToken = forLonger ? secret : '';
  if (secret) (forLonger ? localStorage : sessionStorage).setItem(tokenName, secret);
}

/** Deletes a refused token, but not one that another tab has stored since. */
function forgetToken(/** @type {string} */ secret) {
  for (const storage of [localStorage, sessionStorage])
    if (storage.getItem(tokenName) === secret) storage.removeItem(tokenName);
  if (keptToken === secret) keptToken = '';
}

/** @type {(refusal: Refusal, hadToken: boolean) => Promise<void>} */
let showSignIn = async () => {};
/** All requests wait for this while nobody is signed in. @type {Promise<void> | null} */
let signingIn = null;
let signIns = 0;

/** @param {typeof showSignIn} show resolves when the user has signed in */
export function onSignInWanted(show) {
  showSignIn = show;
}

/** The user whose data this tab shows. It is empty until that is known, and never changes. */
let person = '';
export const shownPerson = () => person;
/** Each tab announces who has signed in, and an empty `user` for a sign-out. */
const otherTabs = new BroadcastChannel('ipam-person');

/** Empties the tab at once, sends nothing more, and starts again. @returns {Promise<never>} */
function dropData() {
  const never = new Promise(() => {});
  signingIn = never;
  document.body.replaceChildren();
  location.reload();
  return /** @type {Promise<never>} */ (never);
}

/**
 * Continues if this user is the one whose data the tab shows, and otherwise drops that data.
 * @param {string} user
 * @param {boolean} isSignIn whether the user has just signed in
 */
export async function admit(user, isSignIn = false) {
  if (isSignIn || user !== person)
    otherTabs.postMessage({user, isShared: !sessionStorage.getItem(tokenName)});
  if (person && user !== person) await dropData();
  person = user;
}

/** Deletes the token, and makes every tab drop its data. */
export function forgetPerson() {
  setToken('', false);
  otherTabs.postMessage({user: ''});
  return dropData();
}

otherTabs.onmessage = (/** @type {MessageEvent} */ {data: {user, isShared}}) => {
  if (!user || (person && user !== person)) {
    sessionStorage.removeItem(tokenName);
    void dropData();
  } else if (signingIn && isShared) {
    keptToken = localStorage.getItem(tokenName) ?? '';
    window.dispatchEvent(new Event('ipam-signed-in'));
  }
};

/** Checks the person and the groups behind a cookie, which can change without notice. */
export async function confirmPerson() {
  if (!person || person === 'system' || token()) return;
  const {data} = await send('GET', 'whoami', {}, undefined).catch((error) => {
    if (error.reason === 'FORBIDDEN') return dropData();
    throw error;
  });
  await admit(data.user);
  if (caller && caller.groups !== data.groups.join())
    window.dispatchEvent(new Event('ipam-groups'));
}

/**
 * Returns a new random idempotency key, which ensures that a user's action is applied only once.
 */
export function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');
}

/**
 * Sends one HTTP request with the user's token.
 * @param {string} method
 * @param {string} path below /api/v1/
 * @param {Record<string, string>} headers
 * @param {string | Blob} [body]
 * @param {AbortSignal} [signal]
 */
function askOnce(method, path, headers, body, signal) {
  ++traffic.requests;
  const secret = token();
  if (secret) headers = {Authorization: `Bearer ${secret}`, ...headers};
  return fetch(new URL(path, root), {method, headers, body, signal, redirect: 'manual'});
}

/**
 * Like askOnce(). If the server refuses the credential, this forgets it, lets the user sign in and
 * then repeats the request.
 * @type {typeof askOnce}
 */
async function ask(...request) {
  for (;;) {
    while (signingIn) await signingIn;
    const [secret, before] = [token(), signIns];
    const response = await askOnce(...request);
    if (response.status !== 401 && response.status !== 429) return response;
    const refusal = refusalOf(response, await response.clone().text());
    // After too many wrong tokens, the server refuses a wrong one with 429.
    if (refusal.status !== 401 && refusal.reason !== 'TOO_MANY_ATTEMPTS') return response;
    // A slow refusal can arrive after the user has signed in for another request.
    if (signingIn || signIns !== before) continue;
    forgetToken(secret);
    const shown = showSignIn(refusal, secret !== '').finally(() => {
      ++signIns;
      if (signingIn === shown) signingIn = null;
    });
    signingIn = shown;
  }
}

const noAnswer = () =>
  new Refusal(0, 'NO_ANSWER', 'The server is not responding. Check your connection.');

/**
 * Converts an error response to a Refusal. The ipam server always responds with JSON and never
 * redirects, so a redirect must come from an authenticating proxy. The user then has to reload the
 * page to sign in at that proxy.
 * @param {Response} response
 * @param {string} text its body
 */
function refusalOf(response, text) {
  const isOurs = (response.headers.get('Content-Type') ?? '').includes('json');
  if (response.type === 'opaqueredirect' || (response.status === 401 && !isOurs))
    return new Refusal(403, 'SIGNED_OUT', 'You are signed out. Reload the page to sign in.');
  const problem = isOurs ? JSON.parse(text) : {};
  const message = problem.summary || problem.detail || response.statusText ||
    `The request failed with HTTP status ${response.status}.`;
  return new Refusal(response.status, problem.reason ?? '', withLocalTimes(message), problem);
}

/**
 * @param {string} method
 * @param {string} path below /api/v1/
 * @param {Record<string, string>} headers
 * @param {string | Blob | undefined} body
 * @param {AbortSignal} [signal]
 * @returns {Promise<Answer>}
 */
async function send(method, path, headers, body, signal, sender = ask) {
  if (method !== 'GET' && sender === ask) await confirmPerson();
  let response, text;
  try {
    response = await sender(method, path, headers, body, signal);
    text = await response.text();
  } catch {
    throw noAnswer();
  }
  traffic.bytes += text.length;
  if (!response.ok) throw await withNames(refusalOf(response, text), text, path, body);
  const isJson = (response.headers.get('Content-Type') ?? '').includes('json');
  const data = isJson && text ? JSON.parse(text) : text;
  const header = (/** @type {string} */ name) => response.headers.get(name);
  revision ||= header('X-Ipam-Revision') ?? '';
  const link = /<([^>]*)>/.exec(header('Link') ?? '');
  const total = header('X-Total-Count');
  const answer = {data, etag: header('ETag'), next: link && link[1],
    total: total ? Number(total) : null, revision: header('X-Ipam-Undo-Revision'), header,
    warningReasons: Object.fromEntries(
        header('X-Ipam-Warning-Reason')?.split(',').map((one) => one.trim().split('=')) ?? []),
    warnings: [...(header('Warning') ?? '').matchAll(/"((?:\\.|[^"\\])*)"/g)]
        .map(([, one]) => one.replace(/\\(?:u([\da-f]{4})|(.))/g,
            (_, code, plain) => plain ?? String.fromCharCode(parseInt(code, 16))))
        .map(withLocalTimes)};
  if (typeof data?.warnings?.[0] === 'string') data.warnings = data.warnings.map(withLocalTimes);
  return withNames(answer, `${answer.warnings} ${data?.warnings}`, path, body);
}

/**
 * Replaces the IDs in the messages of a response with the addresses or names of their objects, and
 * removes the command that ends a vacated state.
 * @template {Answer | Refusal} Result
 * @param {Result} result
 * @param {string} text contains its messages
 * @param {string} path @param {unknown} body of the request
 */
async function withNames(result, text, path, body) {
  if (/\b(net|alloc|res|vrf|vlan|label)-\d|--vacated/.test(text) &&
      !path.startsWith('history?resource'))
    await screenOf('core/names').then(({nameObjects}) => nameObjects(result, path, body), () => {});
  return result;
}

/** Sends a GET request that does not fall back to a stale read. */
export const readOnce = (/** @type {string} */ path) => send('GET', path, {}, undefined);

/** Returns the current user, or the user of a token. It never opens the sign-in page. */
export const readUser = async (secret = '') => /** @type {string} */ ((await send('GET', 'whoami',
    secret ? {Authorization: `Bearer ${secret}`} : {}, undefined, undefined, askOnce)).data.user);

/** Sends a POST request that is never repeated and never opens the sign-in page. */
export const postOnce = (/** @type {string} */ path, /** @type {unknown} */ body = undefined) =>
  send('POST', path, body ? {'Content-Type': 'application/json'} : {}, JSON.stringify(body),
      undefined, askOnce);

/**
 * Adds `consistency=stale` to a path, so that the node responds from its local data. Routes without
 * that parameter are left unchanged.
 */
const stale = (/** @type {string} */ path) => (/^(health|services|cluster\/status)/.test(path) ?
  path : `${path}${path.includes('?') ? '&' : '?'}consistency=stale`);

/**
 * Sends a GET request. It is a consistent read if the cluster has a quorum, and a stale read
 * otherwise.
 * @param {string} path
 * @param {AbortSignal} [cancel]
 */
async function get(path, cancel) {
  const readStale = () => send('GET', stale(path), {}, undefined, cancel);
  if (readOnly) return readStale();
  const {signal} = consistentReads;
  const either = new AbortController(); // Older browsers lack AbortSignal.any().
  const abort = () => either.abort();
  for (const one of [signal, cancel]) one?.addEventListener('abort', abort);
  if (cancel?.aborted) abort();
  try {
    return await send('GET', path, {}, undefined, either.signal);
  } catch (error) {
    if (error instanceof Refusal && error.status === 503) await checkQuorum();
    if (!readOnly && !signal.aborted) throw error;
    return readStale();
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** @typedef {Record<string, string | number | string[] | undefined>} Query */

/**
 * Returns the path with a query string. Empty values are omitted, and an array becomes a repeated
 * parameter.
 * @param {string} path
 * @param {Query} query
 */
export function withQuery(path, query) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  const text = new URLSearchParams(given.flatMap(([name, value]) =>
    [value].flat().map((one) => [name, String(one)]))).toString();
  return text ? `${path}?${text}` : path;
}

/**
 * @param {string} path
 * @param {Query} [query]
 * @param {AbortSignal} [signal] aborts the request, which then fails
 */
export function read(path, query = {}, signal) {
  if (moment && knownAt.test(path)) query = {...query, at: moment, ...unknownThen};
  return get(withQuery(path, query), signal);
}

/**
 * Reads the next page of a list.
 * @param {string} next the link to the next page, from an earlier response
 */
export const readNext = (next) =>
  get(next.replace(/^.*\/api\/v1\//, '').replace(/&consistency=stale|consistency=stale&/, ''));

/**
 * Downloads a response as a file. A plain link could not send the token. Only a GET request, which
 * is an export, may be a stale read.
 * @param {string} method
 * @param {string} path
 * @param {string} name
 * @param {Blob} [body]
 */
export async function download(method, path, name, body) {
  if (readOnly && method === 'GET') path = stale(path);
  const response = await ask(method, path, {}, body).catch(() => {
    throw noAnswer();
  });
  const file = await response.blob().catch(() => {
    throw new Refusal(0, 'NO_ANSWER', `The download of ${name} was interrupted. Try again.`);
  });
  if (!response.ok) throw refusalOf(response, await file.text());
  saveFile(file, name);
}

/**
 * @param {Blob} blob
 * @param {string} name
 */
export function saveFile(blob, name) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), retryWatchMs);
}

/**
 * Returns whether a write may have been applied although its last attempt has failed.
 * @param {Refusal} error
 * @param {boolean} isRepeat whether there were earlier attempts. A refusal reveals their outcome
 *   only if the server has looked up the idempotency key.
 */
const isInDoubt = ({status, reason}, isRepeat) => [0, 500, 502, 504].includes(status) ||
  (isRepeat && (status > 500 || !reason || [401, 403, 408, 413, 429].includes(status)));

/**
 * Sends a write. If its outcome is unknown, it is retried with the same idempotency key for up to a
 * minute. The write is therefore applied at most once. If no retry reveals the outcome, the error
 * is an Unconfirmed.
 * @param {string} method
 * @param {string} path
 * @param {unknown} body
 * @param {{key: string, etag?: string | null, again?: () => void, message?: string,
 *   sending?: (repeat: () => Promise<Answer>) => void, applied?: (answer: Answer) => void,
 *   isRepeat?: boolean}} options
 *   Without a key, the request is sent once. `again` is called before each retry, and `applied` is
 *   called after success. `sending` is called before each attempt, and throws to prevent it. The
 *   history keeps `message`. `isRepeat` means that an earlier call with this key was unconfirmed.
 */
export async function write(method, path, body,
    {key, etag, again, sending, applied, message, isRepeat = false}) {
  if (moment)
    throw new Refusal(409, '', 'An earlier time is read-only. Return to current data first.');
  /** @type {Record<string, string>} */
  const headers = key ? {'Idempotency-Key': key} : {};
  if (etag) headers['If-Match'] = etag;
  if (message) headers['X-Ipam-Message'] = encodeURIComponent(message);
  const isFile = body instanceof Blob;
  if (body) headers['Content-Type'] = isFile ? 'application/octet-stream' : 'application/json';
  const content = isFile ? body : JSON.stringify(body);
  const attempt = () => send(method, path, headers, content);
  const isDryRun = Object(body).dry_run === true || /[?&]dry_run=true/.test(path);
  const end = Date.now() + retrySeconds * 1000;
  for (let pause = 200; ; pause = Math.min(2 * pause, 3000)) {
    try {
      sending?.(attempt);
      const answer = await attempt();
      applied?.(answer);
      return answer;
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (!key || ![0, 502, 503, 504].includes(error.status) || Date.now() > end)
        throw !isDryRun && isInDoubt(error, isRepeat) ? new Unconfirmed(error, key !== '') : error;
    }
    isRepeat = true;
    again?.();
    await new Promise((done) => setTimeout(done, pause));
  }
}

/**
 * Reads the change stream until the signal is aborted. It reports the networks that changed at most
 * twice a second, and reconnects if the stream breaks or is refused.
 * @param {{changed: (event: Touched) => void, live: (problem: string) => void}} listener
 *   `live` is called with the stream's problem, or with an empty string if there is none
 * @param {AbortSignal} signal
 */
export async function watch({changed, live}, signal) {
  while (!signal.aborted) {
    let pause = retryWatchMs;
    try {
      const path = `watch?view=touched${revision && `&since=${revision}`}`;
      const response = await ask('GET', path, {}, undefined, signal);
      if (response.ok && response.body) {
        live('');
        await readEvents(response.body, changed);
        live('Live updates were interrupted. Reconnecting …');
      } else {
        const {message} = refusalOf(response, await response.text());
        if (response.status === 410) {
          // The server no longer has that revision, so everything is read again before watching
          // resumes.
          revision = '';
          changed({networks: [], more: true, grants: true});
        } else {
          pause = retryRefusedMs;
        }
        live(message);
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof TypeError)) throw error; // A TypeError means a network failure.
      live('The server is not responding. Reconnecting …');
    }
    await new Promise((done) => setTimeout(done, pause));
  }
}

/**
 * Parses a stream of Server-Sent Events. `EventSource` is not used, because it cannot send a token.
 * @param {ReadableStream<Uint8Array<ArrayBuffer>>} body
 * @param {(event: Touched) => void} changed
 */
async function readEvents(body, changed) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const events = (text + piece.value).split('\n\n');
    text = events.pop() ?? '';
    for (const event of events) {
      revision = /^id: (\d+)$/m.exec(event)?.[1] ?? revision;
      const data = /^data: (.*)$/m.exec(event);
      if (data && !event.startsWith('event:')) changed(JSON.parse(data[1]));
    }
  }
}

/** How often each screen's module has failed to load. @type {Map<string, number>} */
const losses = new Map();
/** @type {Map<string, Promise<unknown>>} */
const modules = new Map();
const styleNames = ['screens.css', 'forms.css', 'start.css', 'panel.css', 'cluster.css'];
/** @type {Map<string, Promise<unknown>>} */
const styles = new Map();

/**
 * Loads one of the screens' style sheets. If that fails, it is retried when the next screen opens.
 */
function loadStyle(/** @type {string} */ name) {
  if (!styles.has(name))
    styles.set(name, new Promise((done) => {
      const link = Object.assign(document.createElement('link'), {rel: 'stylesheet',
        href: new URL(`../styles/${name}`, import.meta.url), onload: done, onerror: () => {
          link.remove();
          done(styles.delete(name));
        }});
      document.head.append(link);
    }));
  return styles.get(name);
}

/**
 * Loads the module of a screen or of one of its parts. A browser never repeats a failed request for
 * a module, so each retry uses another URL.
 * @template {keyof Modules} Name
 * @param {Name} name the path below web/, without the extension
 * @returns {Promise<Modules[Name]>}
 */
export async function screenOf(name) {
  const lost = losses.get(name) ?? 0;
  // Callers share one import, so that they continue in order. Separate imports finish in any order.
  if (!modules.has(name))
    modules.set(name, import(`../${name}.js${lost ? `?${lost}` : ''}`).catch((error) => {
      modules.delete(name);
      losses.set(name, lost + 1);
      throw error;
    }));
  const [code] = await Promise.all([modules.get(name), ...styleNames.map(loadStyle)]);
  return /** @type {Modules[Name]} */ (code);
}
