// The health badge in the top bar, and the banner that appears if the cluster has no quorum. A
// visible page polls for the state of the cluster and of the services, because the change stream
// reports neither.
import {Refusal, isLimited, onReadTimeout, readOnce, setReadOnly} from '../core/api.js';
import {counted, fill, icon, make} from '../core/elements.js';
import {linkTo, place} from '../core/place.js';

const healthMs = 5000;
const outageMs = 2000; // the interval between health checks while the cluster accepts no changes
const liveMs = 1000; // the interval on the Cluster screen
const patienceMs = 3000; // A server counts as offline while a check takes longer than this.
const servicesMs = 30_000;

/**
 * @typedef {{health: Api.Health | null, cluster: Api.ClusterStatus | null,
 *   services: Api.Service[], readAt: number}} State `health` is null if the server does not
 *   respond. `cluster` then keeps the status from the time `readAt`.
 */

export const healthBadge = make('a', {class: 'health', hidden: true});
export const outageBanner = make('div', {class: 'banner outage', role: 'status'});

/** @type {State} */
let state = {health: null, cluster: null, services: [], readAt: 0};
let startedChecks = 0;
let shownCheck = 0;
let isSignedOut = false; // true if the session at an authenticating proxy has ended
let streamProblem = '';
let servicesReadAt = 0;

export const lastHealth = () => state;

/**
 * The tone and the name of each state that the server gives a node.
 * @type {Record<Api.NodeView['state'], ['good' | 'warn' | 'bad' | 'quiet', string]>}
 */
export const nodeStates = {up: ['good', 'Up'], catching_up: ['warn', 'Catching up'],
  not_ready: ['bad', 'Not ready'], silent: ['bad', 'Silent'], down: ['bad', 'Down'],
  unknown: ['quiet', 'Unknown']};

export const nodeCount = (/** @type {Api.ClusterView} */ {nodes}) =>
  `${nodes.filter((node) => node.state === 'up').length} of ${counted(nodes.length, 'node')}`;
export const toneOf = (/** @type {Api.ClusterView} */ view) =>
  (!view.accepts_changes ? 'bad' : view.failures_tolerated ? 'good' : 'warn');
export const votersOf = (/** @type {Api.ClusterView | undefined} */ view) =>
  view?.nodes.filter((node) => node.role !== 'learner') ?? [];
export const troubledNodes = (/** @type {Api.ClusterStatus | null} */ cluster) =>
  cluster?.view?.nodes.filter((node) => node.problems.length > 0) ?? [];

const words = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven'];
const inWords = (/** @type {number} */ count) => words[count] ?? String(count);

/**
 * Returns null if the server refuses the request, for example because the user may not read the
 * path. Returns undefined if the server fails or does not respond.
 */
async function readIfPossible(/** @type {string} */ path) {
  try {
    return (await readOnce(path)).data;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return error.status >= 400 && error.status < 500 ? null : undefined;
  }
}

/** @returns {Promise<Api.Health | null>} */
async function readHealth() {
  try {
    return (await readOnce('health')).data;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    isSignedOut = error.reason === 'SIGNED_OUT';
    // A node that cannot serve requests responds with status 503 and the usual fields.
    const health = /** @type {Api.Health} */ (error.problem);
    return health.status === 'unhealthy' ? {...health, warning: error.message} : null;
  }
}

/** Shows the result of a check, unless a later check has overtaken it. */
function showCheck(/** @type {number} */ check, /** @type {Partial<State>} */ result) {
  if (check < shownCheck) return;
  shownCheck = check;
  state = {...state, ...result};
  if (state.health) showOutage();
  showBadge();
  window.dispatchEvent(new Event('ipam-status'));
}

/** Reads the health now, and updates the bar. */
export async function checkHealth(withServices = true) {
  const check = ++startedChecks;
  // A frozen node accepts the request but never responds.
  const overdue = setTimeout(() => showCheck(check, {health: null}), patienceMs);
  const [health, services] =
    await Promise.all([readHealth(), withServices ? readIfPossible('services') : null]);
  if (services) [state.services, servicesReadAt] = [services, Date.now()];
  const cluster = health?.cluster_mode && !await isLimited().catch(() => false) ?
    await readIfPossible('cluster/status') : null;
  clearTimeout(overdue);
  showCheck(check,
      health && cluster !== undefined ? {health, cluster, readAt: Date.now()} : {health: null});
  return state;
}

const isOutage = () => state.health?.status === 'unhealthy';

/** @param {number | null | undefined} seconds */
function ageText(seconds) {
  if (typeof seconds !== 'number') return 'This data may be outdated.';
  const [size, unit] = seconds >= 172_800 ? [86_400, 'day'] : seconds >= 7200 ? [3600, 'hour'] :
    [60, 'minute'];
  return `This data is ${seconds < 60 ? 'less than a minute' :
    counted(Math.floor(seconds / size), unit)} old.`;
}

function showOutage() {
  if (!isOutage()) {
    setReadOnly('');
    return fill(outageBanner);
  }
  const states = votersOf(state.cluster?.view).map((node) => node.state);
  const missing = states.filter((one) => one === 'down' || one === 'silent').length;
  const [voters, quorum] = [states.length, Math.floor(states.length / 2) + 1];
  const isQuorumLost = voters - missing < quorum && voters > 1;
  const cause = isQuorumLost ?
    `${inWords(missing)} of ${inWords(voters)} nodes ${missing > 1 ? 'do' : 'does'} not respond` :
    state.cluster?.has_leader === false ? 'the cluster has no leader' : 'this node is not ready';
  setReadOnly(isQuorumLost ? `Changes need ${inWords(quorum)} of the ${inWords(voters)} nodes.` :
    `Changes are paused because ${cause}.`);
  const text = [`Changes are paused: ${cause}. `, ageText(state.cluster?.data_age_seconds)];
  // Update the banner only if its text differs, because a screen reader announces every change.
  if (outageBanner.querySelector('p')?.textContent === text.join('')) return undefined;
  return fill(outageBanner, icon('warn', 'warn'), make('p', {}, make('b', {}, text[0]), text[1]),
      make('a', {class: 'push desktop', href: linkTo({view: 'cluster', cidr: ''})},
          'Show the cluster'));
}

/**
 * Returns the tone, the icon, the name and the explanation of the most serious problem, and the
 * screen that shows it if that is not the usual one.
 * @returns {[string, import('../core/elements.js').Icon, string, string, string?]}
 */
function summary() {
  const {health, cluster, services} = state;
  const view = cluster?.view;
  if (!health && isSignedOut) return ['warn', 'user', 'Signed out', 'Reload the page to sign in.'];
  if (!health)
    return ['bad', 'alert', 'Offline',
      `The server is not responding.${cluster ? ' Open another node.' : ''}`];
  if (isOutage()) return ['warn', 'lock', 'Read-only', health.warning ?? ''];
  if (view?.nodes.some((node) => node.state !== 'up'))
    return ['warn', 'warn', nodeCount(view), `${view.summary}.`];
  const broken = services.find((one) => one.state === 'failing') ??
    services.find((one) => one.state === 'silent');
  if (broken)
    return ['warn', 'warn', `${/dns|dhcp/.test(broken.kind) ? 'Sync' : 'Service'} ${broken.state}`,
      `${broken.name} is ${broken.state}.`, 'system'];
  const warning = health.warning ?? troubledNodes(cluster)[0]?.problems[0].cause;
  if (warning) return ['warn', 'warn', view ? nodeCount(view) : 'Server warning', warning];
  if (streamProblem) return ['warn', 'sync', 'Not live', streamProblem];
  if (view) return ['good', 'ok', nodeCount(view), `${view.summary}.`];
  return ['good', 'ok', 'Healthy', 'Changes by other users appear automatically.'];
}

function showBadge() {
  if (shownCheck === 0) return;
  const [tone, name, text, title, view = state.cluster ? 'cluster' : 'system'] = summary();
  if (healthBadge.textContent !== text || !healthBadge.classList.contains(tone))
    fill(healthBadge, icon(name), text);
  Object.assign(healthBadge, {className: `health state ${tone}`, title, hidden: false,
    href: linkTo({view, cidr: ''})});
}

/**
 * Updates the health badge with the state of the change stream.
 * @param {string} problem is empty while the change stream is open
 */
export function showStream(problem) {
  const isChanged = problem !== streamProblem;
  streamProblem = problem;
  healthBadge.toggleAttribute('data-live', !problem);
  if (isChanged) void checkHealth(false);
}

/** Starts polling. */
export function watchHealth() {
  const check = async () => document.visibilityState === 'visible' &&
    checkHealth(Date.now() - servicesReadAt >= servicesMs);
  const intervalMs = () =>
    (place().view === 'cluster' ? liveMs : isOutage() ? outageMs : healthMs);
  // The wait has short steps, because the interval changes when the Cluster screen opens.
  /** @type {(waitedMs: number) => unknown} */
  const wait = (waitedMs) =>
    (waitedMs >= intervalMs() ? poll() : setTimeout(wait, liveMs, waitedMs + liveMs));
  const poll = () => check().finally(() => void wait(0));
  onReadTimeout(check);
  document.addEventListener('visibilitychange', check);
  window.addEventListener('hashchange', showBadge);
  void poll();
}
