// Live updates. The change stream names the networks that changed, and the visible screen is read
// again, at a limited rate.
import {Refusal, confirmPerson, hasSeveralRoles, isPast, readOnlyReason, traffic, watch}
  from '../core/api.js';
import {showStream} from './health.js';

// The page may send four requests per second. Reloads get three, because health checks come on top,
// and because a reload sends its requests before the pause that makes up for them.
const requestsPerSecond = 3;
// The page may read 100 kB per second, including its polls, and may lag by 30 seconds for that.
const bytesPerSecond = 60_000;
const pauseMsMax = 25_000;
const retryMs = 3000;
const pollMs = 30_000; // the interval between checks for changes that the stream does not report

/**
 * @typedef {import('./screens.js').Changes} Changes
 * @typedef {object} Page
 * @property {(changes: Changes) => Promise<void>} show
 * @property {(ids: Set<string>) => boolean} shows
 * @property {() => Promise<void>} readWho
 * @property {(refusal: Refusal) => void} deny replaces the screen, which the user may not read
 * @property {() => Promise<string[] | void>} poll
 */

/** @type {Page} */
let page;
/** @type {Changes} */
let unread = new Set();
let isReading = false;
let haveGrantsChanged = false;
let hasMissedRead = false;
let isReported = false; // whether the stream, and not only a poll, has found the unread changes

/** Records that a read has failed, so that everything is reloaded when the stream reconnects. */
export function noteMissedRead() {
  hasMissedRead = true;
}

/**
 * Handles a change event by reloading the affected data. Events that arrive during a reload or a
 * pause are combined into one further reload.
 */
async function follow(
    /** @type {import('../core/api.js').Touched} */ {networks, plan, more, grants}) {
  if (grants) haveGrantsChanged = true;
  if (plan || more || grants) unread = 'all';
  else if (unread !== 'all') for (const id of networks) unread.add(id);
  if (isReading) return;
  isReading = true;
  try {
    while (unread === 'all' || unread.size > 0) {
      const pauseMs = await readChanges();
      if (pauseMs > 0) await new Promise((done) => setTimeout(done, pauseMs));
    }
  } finally {
    isReading = false;
  }
}

/**
 * Reloads the data for the pending changes. Returns how many milliseconds to wait before the next
 * reload.
 */
async function readChanges() {
  const [changes, isWhoStale, isPaced] = [unread, haveGrantsChanged, isReported];
  const [before, begin] = [{...traffic}, Date.now()];
  [unread, haveGrantsChanged, isReported] = [new Set(), false, false];
  try {
    // A team's grants name sites, tenants and VRFs, which may have been renamed.
    if (isWhoStale || (changes === 'all' && await hasSeveralRoles())) await page.readWho();
    if (changes === 'all' || page.shows(changes)) await page.show(changes);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    if (error.reason === 'FORBIDDEN') {
      // The stream reports a new grant, or opens again because of it.
      hasMissedRead = true;
      page.deny(error);
      return 0;
    }
    // Reload everything next time, because the stream will not repeat these changes.
    unread = 'all';
    haveGrantsChanged ||= isWhoStale;
    return retryMs;
  }
  // Polls have their own interval, and must not delay the first change after a quiet time.
  if (!isPaced) return 0;
  // The pause grows with the requests, the bytes and the duration of the reload.
  return Math.max(Math.min(2500, ((traffic.requests - before.requests) * 1000) / requestsPerSecond),
      Math.min(pauseMsMax, ((traffic.bytes - before.bytes) * 1000) / bytesPerSecond),
      Math.min(retryMs, Date.now() - begin));
}

/** @param {import('../core/api.js').Touched} event */
function onEvent(event) {
  isReported = true;
  void follow(event);
}

/** Reloads the screen and the user's roles. */
export const followAll = () => void follow({networks: [], more: true, grants: true});

/** @param {string} problem is empty while the stream is open */
function onStream(problem) {
  showStream(problem);
  if (problem || !hasMissedRead) return;
  hasMissedRead = false;
  followAll();
}

async function poll() {
  if (document.visibilityState !== 'visible') return;
  try {
    await confirmPerson();
    if (!isPast()) await follow({networks: await page.poll() ?? []});
  } catch (error) {
    if (!(error instanceof Refusal)) throw error; // The next poll tries again.
  }
}

/** @type {AbortController | null} */
let watching = null;
/**
 * Opens the change stream while the tab is visible, and closes it otherwise. A browser allows only
 * six connections to the server for all tabs together.
 */
function watchWhileVisible() {
  const isVisible = document.visibilityState === 'visible';
  if (isVisible === (watching !== null)) return;
  watching?.abort();
  watching = isVisible ? new AbortController() : null;
  if (watching) void watch({changed: onEvent, live: onStream}, watching.signal);
}

/** Starts the live updates. @param {Page} given */
export function followChanges(given) {
  page = given;
  let wasReadOnly = readOnlyReason() !== '';
  window.addEventListener('ipam-health', () => {
    const isReadOnly = readOnlyReason() !== '';
    // Reload when the quorum returns, because the screen shows the results of stale reads.
    if (wasReadOnly && !isReadOnly) followAll();
    wasReadOnly = isReadOnly;
  });
  window.addEventListener('ipam-groups', followAll);
  document.addEventListener('visibilitychange', watchWhileVisible);
  document.addEventListener('visibilitychange', poll);
  setInterval(poll, pollMs);
  watchWhileVisible();
}
