// The entry point of the web UI. It shows the screen that the URL names.
import {Refusal, onReload, onSignInWanted, readAt, screenOf} from './core/api.js';
import {loadDefinitions, readDefinitions} from './core/custom-fields.js';
import {focusSearch, readVrfs, readWho, showBar, showPlace} from './shell/bar.js';
import {fill, linked, make, say} from './core/elements.js';
import {focusPage, isFocusLost, keepFocus} from './core/focus.js';
import {watchHealth} from './shell/health.js';
import {listenToKeys} from './shell/keyboard.js';
import {followAll, followChanges, noteMissedRead} from './shell/live.js';
import {actions, followLink} from './shell/navigation.js';
import * as networkPage from './networks/network-page.js';
import {go, isNetworkView, linkTo, listedVrf, place} from './core/place.js';
import {screenAt, titleAt} from './shell/screens.js';
import {failOutdated, followUrl} from './table/table.js';

/**
 * @typedef {import('./core/place.js').Place} Place
 * @typedef {import('./shell/screens.js').Changes} Changes
 */

const holder = /** @type {HTMLElement} */ (document.getElementById('network'));
const tree = /** @type {HTMLElement} */ (document.getElementById('plan'));
document.getElementById('not-loaded')?.remove();

/** @type {Place} */
let shown = {vrf: '', view: '', cidr: '', sel: '', at: '', by: '', draft: '', zoom: '', q: ''};
/**
 * The visible screen. Its element is replaced when the screen, the VRF or the time changes.
 * @type {{screen: import('./shell/screens.js').Screen, code: import('./shell/screens.js').Code,
 *   key: string, element: HTMLElement} | null}
 */
let current = null;
/**
 * The last place (the parsed URL) whose screen was drawn completely.
 * @type {Place | null}
 */
let drawn = null;
/** @type {import('./addresses/sheet.js').Sheet | null} */
let sheet = null;
/** The VRFs that the user may read. @type {Api.Vrf[]} */
let vrfs = [];

/**
 * Shows the screen that the URL names.
 * @param {Changes | null} changes is null if only the place has changed
 */
async function show(changes) {
  window.dispatchEvent(new Event('ipam-before-show')); // unsaved.js may restore the previous URL.
  const now = place();
  const name = now.view === 'find' ? now.cidr : /^#\/find\/(.+)$/.exec(location.hash)?.[1];
  if (name && sheet) sheet.isEdited = false;
  if (name) return followLink(name, now.view === 'find' ? now.vrf : shown.vrf || 'default');
  // Keep the same object if the place has not changed. Reads in flight compare this object, and
  // discard their results if it was replaced.
  const wanted = JSON.stringify(now) === JSON.stringify(shown) ? shown : now;
  const isMoved = changes !== null || drawn !== shown ||
    ['vrf', 'vrfs', 'at', 'view', 'cidr', 'by', 'draft', 'zoom', 'q', 'from', 'to'].some(
        (part) => wanted[part] !== shown[part]);
  const known = vrfs.find((one) => one.name === wanted.vrf);
  // A reload that begins during a navigation takes over the drawing, and so must set the focus too.
  const isLeaving = drawn !== null && drawn !== wanted;
  const listing = (wanted.vrf !== shown.vrf || changes === 'all' || !known) &&
    readVrfs().then((list) => (vrfs = list));
  const isJump = isMoved && sheet && wanted.sel && wanted.sel !== shown.sel;
  shown = wanted;
  readAt(wanted.at);
  showPlace(wanted);
  if (listing && !drawn && /^#?\/?$/.test(location.hash)) {
    const home = homeOf(await listing);
    if (shown !== wanted) return undefined;
    if (home) return location.replace(linkTo(home));
  }
  const panel = showSheet(wanted, listing);
  /** @type {() => unknown} */
  const draw = () => isMoved && shown === wanted && showScreen(wanted, changes, listing);
  // After a jump, the user is waiting for the address, so drawing its network must not delay it.
  const showing = Promise.all([isJump ? panel.finally(nextPaint).then(draw, draw) : draw(), panel,
    changes === 'all' && followDefinitions()]);
  const [listed, result] = await Promise.allSettled([listing, showing]);
  if (shown !== wanted) return undefined;
  if (listed.status === 'fulfilled' && !vrfs.some((one) => one.name === wanted.vrf) &&
      (!wanted.at || result.status === 'rejected')) return leaveVrf(wanted, known);
  await Promise.all([showing, listing]);
  const isNavigation = isLeaving || (drawn !== null && drawn !== wanted);
  drawn = wanted;
  await followUrl();
  if (shown === wanted) await networkPage.pane.choose(wanted.sel);
  return isNavigation && shown === wanted && isFocusLost() ? focusPage() : undefined;
}

/**
 * Handles a place whose VRF does not exist for this user.
 * @param {Place} wanted
 * @param {Api.Vrf} [known] the VRF that had this name before
 */
function leaveVrf({vrf, view, cidr, sel}, known) {
  const renamed = vrfs.find(({id}) => id === known?.id);
  if (renamed) return document.querySelector('dialog[open]') ? undefined :
    location.replace(linkTo({...shown, vrf: renamed.name}));
  // A link without a VRF means the default one, which the user may not be allowed to read.
  if (vrf === 'default' && vrfs.length > 0 && !sel && !(cidr && isNetworkView(view)))
    return location.replace(linkTo({...shown, vrf: vrfs[0].name}));
  clearScreen();
  return fill(holder, make('div', {class: 'welcome', role: 'alert'},
      make('h1', {}, `VRF ${vrf} is not available`),
      make('p', {}, 'It does not exist, or you may not read it. Ask an administrator for access.'),
      vrfs.length > 0 && make('a', {class: 'do first',
        href: linkTo({vrf: vrfs[0].name, view: 'net', cidr: ''})}, `Open VRF ${vrfs[0].name}`)));
}

/** Removes the data that the user may no longer read. */
function clearScreen() {
  tree.hidden = true;
  [shown, drawn] = [{...shown}, null]; // The reads in flight must not draw.
  fill(holder);
  void sheet?.show('', '');
}

/**
 * Returns the place that shows all networks, or null if the VRF `default` does.
 * @param {Api.Vrf[]} list
 */
function homeOf(list) {
  const used = list.filter((one) => Number(one.network_count) > 0);
  const shownVrfs = used.length > 0 ? used : list.slice(0, 1);
  return shownVrfs.every(({name}) => name === 'default') ? null :
    {vrf: shownVrfs[0].name, vrfs: used.length > 1 ? 'all' : ''};
}

/**
 * Custom fields rarely change, so a reload does not wait for them, and is repeated if they have.
 * @returns {Promise<void>}
 */
async function followDefinitions() {
  if (await readDefinitions()) await show('all');
}

/** @param {Place} wanted @param {Changes | null} changes */
const contextOf = (wanted, changes) =>
  ({place: wanted, changes, actions, isCurrent: () => shown === wanted});

/** @param {Place} wanted @param {Changes | null} changes @param {unknown} listing of the VRFs */
async function showScreen(wanted, changes, listing) {
  const screen = screenAt(wanted);
  document.title = titleAt(wanted);
  const isNetworks = screen.module === 'networks/network-page';
  // The other screens call limitingVrf(), which depends on the number of VRFs.
  const [code] = /** @type {[import('./shell/screens.js').Code, ...unknown[]]} */ (
    await Promise.all([isNetworks ? networkPage : screenOf(screen.module), loadDefinitions(),
      isNetworks || Promise.allSettled([listing])]));
  if (shown !== wanted) return;
  const key = `${listedVrf(wanted)} ${wanted.at}`;
  if (current?.screen !== screen || current.key !== key || !current.element.isConnected) {
    current = {screen, code, key, element: make('div', {class: `page ${screen.layout}`})};
    tree.hidden = !screen.hasTree;
    fill(holder, current.element);
    if (changes) changes = 'all';
  }
  if (changes instanceof Set && screen.follows === 'plan') return;
  const [{element}, begin] = [current, performance.now()];
  await code.show(element, contextOf(wanted, changes)).catch((error) => {
    if (error instanceof Refusal && shown === wanted) failOutdated(element, error, begin);
    throw error;
  });
}

const nextPaint = () => new Promise((done) => window.requestAnimationFrame(() => setTimeout(done)));

async function loadSheet() {
  const [{Sheet}] = await Promise.all([screenOf('addresses/sheet'), loadDefinitions()]);
  sheet ??= new Sheet({close: () => go({sel: ''}), changed: actions.changed});
}

/** @param {Place} wanted @param {unknown} listing the VRFs decide whether the panel names one */
async function showSheet(wanted, listing) {
  if (wanted.sel && !sheet) await Promise.all([loadSheet(), Promise.allSettled([listing])]);
  if (shown === wanted) await sheet?.show(wanted.vrf, wanted.sel);
}

/**
 * Returns whether the screen shows addresses of any of these networks.
 * @param {Set<string>} ids
 */
const shows = (ids) => shown.sel !== '' && !current?.screen.hasTree ||
  (current?.screen.follows === 'addresses' && (current.code.shows?.(ids) ?? true));

/** Shows an error in a toast, or in place of a screen that has no content. */
function showRefusal(/** @type {Refusal} */ {reason, message}) {
  if (holder.querySelector('.page:not(:empty)')) return say(linked(message));
  const isForbidden = reason === 'FORBIDDEN';
  tree.hidden = true;
  return fill(holder, make('div', {class: 'welcome', role: 'alert'},
      make('h1', {}, isForbidden ? 'Access denied' : 'This page could not be loaded'),
      make('p', {}, linked(message)),
      isForbidden && make('p', {}, 'Ask an administrator for access, then reload the page.'),
      make('button', {class: 'do first', onclick: () => location.reload()}, 'Reload')));
}

window.addEventListener('unhandledrejection', (event) => {
  // Each browser has its own wording for a module that it could not load.
  if (event.reason instanceof TypeError && /\bmodule\b/i.test(event.reason.message)) {
    event.preventDefault();
    showRefusal(new Refusal(0, '', 'This screen could not be loaded. Reload the page.'));
  } else if (event.reason instanceof Refusal) {
    event.preventDefault();
    noteMissedRead();
    showRefusal(event.reason);
  } else {
    say(`The web UI has failed: ${event.reason}`);
  }
});

onSignInWanted(async (refusal, hadToken) => {
  await (await screenOf('access/sign-in')).signIn(refusal, hadToken);
  if (drawn) followAll(); // The new credential may have other permissions.
});

// An OpenID provider returns its code in the query, which must not stay in the browser's history.
const query = new URLSearchParams(location.search);
if (['code', 'state', 'error'].some((name) => query.has(name))) {
  history.replaceState(null, '', location.pathname + location.hash);
  await screenOf('access/sign-in').then(({finishSignIn}) => finishSignIn(query),
      () => say('The sign-in could not be completed. Sign in again.'));
}
onReload(() => show('all'));
window.addEventListener('hashchange', () => void show(null));
showBar();
keepFocus();
listenToKeys(focusSearch);
watchHealth();
void readWho();
void show(null).finally(() => {
  followChanges({show, shows, readWho, deny: (refusal) => {
    clearScreen();
    showRefusal(refusal);
  }, poll: async () =>
    (current?.element.isConnected ? current.code.poll?.(current.element, contextOf(shown, null)) :
      undefined)});
  // Preload the code for the address panel, which users usually open next. Safari has no idle
  // callback.
  (window.requestIdleCallback ?? setTimeout)(() => Promise.allSettled([loadSheet()]));
});
