// The entry point of the web UI: the top bar, the network tree, the network pane and the address
// panel. The current view is stored in the URL, so that it can be shared as a link.
import {Refusal, onTokenWanted, read, readAt, requests, screenOf, setToken, token,
  watch} from './api.js';
import * as dialogs from './dialogs.js';
import {copy, fill, icon, linked, make, say} from './elements.js';
import {NetworkPane} from './network.js';
import {Search} from './search.js';
import {Tree} from './tree.js';

const requestsPerSecond = 4; // for what others do
const retryMs = 3000;
const lettersName = 'ipam-letters'; // "off": single letters do nothing
const schemeName = 'ipam-scheme'; // "light" or "dark"; none: as the system has it

const element = (/** @type {string} */ id) =>
  /** @type {HTMLElement} */ (document.getElementById(id));

/**
 * @typedef {{vrf: string, view: string, cidr: string, sel: string, at: string, by: string,
 *   draft: string}} Place
 *   `view`: `net`, `reservations`, `plan` or `history` of the network `cidr`; `activity`, `system`.
 *   `sel`: the address that is open; `at`: a time; `by`: whose activity; `draft`: of the planner
 */

/**
 * `#/vrf/default/net/10.0.0.0/16?sel=10.0.0.7&at=2026-03-01T12:00`, `#/vrf/default/activity`
 * @returns {Place}
 */
function place() {
  const [path, query] = location.hash.split('?');
  const [, vrf, view, cidr] = /^#\/vrf\/([^/]+)(?:\/([a-z]+)(?:\/(.+))?)?$/.exec(path) ?? [];
  const more = new URLSearchParams(query);
  const [sel, at, by, draft] = ['sel', 'at', 'by', 'draft'].map((name) => more.get(name) ?? '');
  return {vrf: vrf ? decodeURIComponent(vrf) : 'default', view: view ?? 'net', cidr: cidr ?? '',
    sel, at: Number.isNaN(Date.parse(at)) ? '' : at, by, draft};
}

/** @param {Partial<Place>} change what is not named stays, but what belongs to another view */
function linkTo(change) {
  const {vrf, view, cidr, ...rest} = {...place(),
    ...('view' in change && {sel: '', by: '', draft: ''}), ...change};
  const more = new URLSearchParams(Object.entries(rest).filter(([, value]) => value)).toString();
  const isHome = view === 'net' && !cidr;
  const path = isHome ? '' : `/${view}${cidr && `/${cidr}`}`;
  return `#/vrf/${encodeURIComponent(vrf)}${path}${more && `?${more}`}`;
}

const go = (/** @type {Partial<Place>} */ change) => void (location.hash = linkTo(change));
const choose = (/** @type {string} */ cidr, vrf = place().vrf) => go({vrf, view: 'net', cidr});

/** An address is shown in the most specific network that has it. */
async function openAddress(/** @type {string} */ ip, vrf = place().vrf) {
  const {data} = await read(`addresses/${ip}`, {vrf});
  go({vrf, view: 'net', cidr: data.network?.cidr ?? place().cidr, sel: data.ip});
}

/** `#/find/alloc-7`: what texts name, wherever it is now. What is gone has left its activity. */
async function followLink(/** @type {string} */ name) {
  const {vrf} = shown;
  if (sheet) sheet.isEdited = false;
  try {
    if (name.startsWith('alloc-')) {
      const {data} = await read(`allocations/${name}`);
      const {data: network} = await read(`networks/${data.network_id}`);
      return location.replace(linkTo({vrf: network.vrf, view: 'net', cidr: network.cidr,
        sel: data.ip}));
    }
    if (name.startsWith('net-')) {
      const {data} = await read(`networks/${name}`);
      return location.replace(linkTo({vrf: data.vrf, view: 'net', cidr: data.cidr}));
    }
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 404) throw error;
    return location.replace(linkTo({vrf, view: 'activity', cidr: name}));
  }
  if (name.includes('/')) return location.replace(linkTo({vrf, view: 'net', cidr: name}));
  const {data} = await read(`addresses/${name}`, {vrf});
  return location.replace(linkTo({vrf, view: 'net', cidr: data.network?.cidr ?? '', sel: name}));
}

async function makeNetwork(/** @type {string} */ cidr) {
  const made = await dialogs.makeNetwork(place().vrf, cidr);
  if (!made) return;
  choose(made.cidr);
  await changed();
}

const tree = new Tree(element('plan'), {choose, makeNetwork});
const pane = new NetworkPane(element('network'),
    {choose, openAddress, changed, linkTo: (view) => linkTo({view})});
const search = new Search({openAddress, makeNetwork, choose, vrf: () => place().vrf});
/** @type {import('./sheet.js').Sheet | null} */
let sheet = null;

// ---- what is shown ----
/** @type {Place} */
let shown = {vrf: '', view: '', cidr: '', sel: '', at: '', by: '', draft: ''};

/** @typedef {Set<string> | 'all'} Changes ids of networks whose addresses changed, or anything */

/** That the plan is there: a network is shown in it. @type {Promise<void>} */
let planned = Promise.resolve();

/** @param {Changes | null} changes to the data; null: only the place is another one */
async function show(changes) {
  const name = /^#\/find\/(.+)$/.exec(location.hash)?.[1];
  if (name) return followLink(name);
  const now = place();
  // What is being shown already goes on: only another place ends it.
  const wanted = JSON.stringify(now) === JSON.stringify(shown) ? shown : now;
  const {vrf, view, at, sel} = wanted;
  const isOther = vrf !== shown.vrf || at !== shown.at;
  const isMoved = isOther || changes !== null ||
    ['view', 'cidr', 'by', 'draft'].some((part) =>
        wanted[/** @type {'by'} */ (part)] !== shown[/** @type {'by'} */ (part)]);
  shown = wanted;
  readAt(at && new Date(at).toISOString());
  showTime(at);
  if (vrf !== vrfs.value) void readVrfs();
  const reading = isOther ? tree.show(vrf) : changes === 'all' ? tree.refresh(null) : planned;
  planned = reading.catch(() => {
    if (isOther) shown = {...shown, vrf: ''}; // it has to be read yet
  });
  try {
    await reading;
  } catch (error) {
    // A token that may not see the default VRF begins in the first one that it may.
    const isHidden = vrf === 'default' && error instanceof Refusal && error.status === 404;
    const [first] = isHidden ? (await read('vrfs')).data : [];
    if (!first) throw error;
    return location.replace(linkTo({vrf: first.name, view: 'net', cidr: ''}));
  }
  if (shown !== wanted) return undefined; // somebody has gone on
  const isNetwork = !['activity', 'system'].includes(view);
  return Promise.all([isMoved && showView(wanted, changes), showSheet(wanted, isNetwork ? sel : '')])
      .then(() => shown === wanted && pane.choose(isNetwork ? sel : ''));
}

/**
 * @param {Place} wanted
 * @param {Changes | null} changes
 */
async function showView(wanted, changes) {
  if (wanted.view === 'activity')
    return (await screenOf('activity')).showActivity(element('network'), wanted,
        (more) => go(more));
  if (wanted.view === 'system')
    return (await screenOf('system')).showSystem(element('network'));
  return showNetwork(wanted, changes);
}

async function openSheet() {
  const {Sheet} = await screenOf('sheet');
  sheet ??= new Sheet({close: () => go({sel: ''}), changed});
}

/** @param {Place} wanted @param {string} ip the address; empty: none */
async function showSheet(wanted, ip) {
  if (ip && !sheet) {
    await openSheet();
    if (shown !== wanted) return undefined;
  }
  return sheet?.show(wanted.vrf, ip);
}

/**
 * @param {Place} wanted
 * @param {Changes | null} changes
 */
async function showNetwork(wanted, changes) {
  const {vrf, cidr, view} = wanted;
  document.title = cidr ? `${cidr} · ipam` : 'ipam';
  if (!cidr) {
    tree.chosen = '';
    if (changes instanceof Set) return tree.refresh(changes);
    tree.draw();
    return (await screenOf('import')).showStart(element('network'),
        {isEmpty: tree.rows.length === 0, makeNetwork: () => makeNetwork(''), changed});
  }
  const {data} = await read('networks', {vrf, contains: cidr, stats: 'true'});
  if (shown !== wanted) return undefined;
  const length = (/** @type {any} */ network) => Number(network.cidr.split('/')[1]);
  data.sort((/** @type {any} */ a, /** @type {any} */ b) => length(a) - length(b));
  const network = data.at(-1);
  if (network?.cidr !== cidr)
    return fill(element('network'), make('div', {class: 'welcome'},
        make('h1', {}, `Network ${cidr} does not exist`),
        make('button', {class: 'do first', onclick: () => makeNetwork(cidr)}, 'Create network')));
  const part = view === 'net' ? null : async (/** @type {Element} */ inside) => {
    // What somebody types stays, whatever others do.
    const isTyping = inside.contains(document.activeElement) &&
      document.activeElement?.matches('input[type=text], input:not([type])');
    if (changes === null || !isTyping) await showPart(inside, network, view);
  };
  return Promise.all([changes instanceof Set && tree.chosen === cidr ? tree.refresh(changes, data) :
    tree.reveal(data), pane.show(network, view, part)]);
}

/**
 * @param {Element} part
 * @param {any} network
 * @param {string} view
 */
async function showPart(part, network, view) {
  if (view === 'plan')
    return (await screenOf('planner')).showPlanner(part, network, {
      draft: () => place().draft,
      change: (draft) => go({draft}),
      applied: async () => {
        choose(network.cidr);
        await changed();
      }});
  if (view === 'history') return (await screenOf('activity')).showHistory(part, network.id);
  return (await screenOf('reservations')).showReservations(part, network, {changed,
    reserve: () => pane.reserve('')});
}

async function changed() {
  await show('all');
}

// ---- the bar ----
const vrfs = make('select', {'aria-label': 'VRF', onchange: () => choose('', vrfs.value)});

function changeScheme() {
  const isDark = getComputedStyle(document.documentElement).colorScheme === 'dark' ||
    (!document.documentElement.style.colorScheme &&
        matchMedia('(prefers-color-scheme: dark)').matches);
  localStorage.setItem(schemeName, isDark ? 'light' : 'dark');
  showScheme();
}

function showScheme() {
  document.documentElement.style.colorScheme = localStorage.getItem(schemeName) ?? '';
  pane.map.draw();
}

const when = make('button', {class: 'plain when', onclick: async () => {
  const time = await dialogs.ask('View an earlier point in time', 'View', [
    {name: 'at', label: 'As of', type: 'datetime-local', value: place().at}], async ({at}) => at,
  {text: 'Leave the time empty to view the current data.'});
  if (time !== null) go({at: time});
}});
const past = make('p', {class: 'past-note', role: 'status'});

/** @param {string} at */
function showTime(at) {
  document.body.classList.toggle('past', at !== '');
  fill(when, at ? `as of ${at.replace('T', ' ')}` : 'as of now',
  make('span', {'aria-hidden': 'true'}, ' ▾'));
  fill(past, at && `You are viewing read-only data from ${at.replace('T', ' at ')}. `,
      at && make('a', {href: linkTo({at: ''})}, 'Return to current data'));
}

const link = (/** @type {string} */ text, /** @type {string} */ view) =>
  make('button', {class: 'plain', onclick: () => go({view, cidr: ''})}, text);

/** Something could not be read: it is, once the server is there again. */
let hasMissed = false;
const dot = make('span', {class: 'live quiet', role: 'status'});
const showLive = (/** @type {string} */ problem) => {
  dot.classList.toggle('on', !problem);
  dot.title = problem || 'Changes by other users appear automatically';
  fill(dot, problem ? 'not live' : 'live');
  if (problem || !hasMissed) return;
  hasMissed = false;
  void follow({networks: [], more: true});
};

const who = make('span', {class: 'quiet who'});
const signOut = make('button', {class: 'plain', hidden: !token(), onclick: () => {
  setToken('', false);
  location.reload();
}}, 'Sign out');

function showBar() {
  fill(element('bar'), make('a', {class: 'home', href: '#/'}, 'ipam'), vrfs, search.element, when,
      link('Activity', 'activity'), link('System', 'system'), dot, who, signOut,
      make('button', {class: 'plain', 'aria-label': 'Keyboard shortcuts',
        title: 'Keyboard shortcuts (press ?)', onclick: showKeys}, '?'),
      make('button', {class: 'plain', 'aria-label': 'Switch color theme', onclick: changeScheme},
          icon('contrast')));
  element('bar').after(past);
}

/** Who I am here, where the server wants to know it. */
async function readWho() {
  const {data: {user, role}} = await read('whoami');
  fill(who, user !== 'system' && user);
  who.title = `Your role is ${role}`;
}

async function readVrfs() {
  const {data} = await read('vrfs');
  fill(vrfs, ...data.map((/** @type {any} */ vrf) =>
    make('option', {value: vrf.name, selected: vrf.name === place().vrf}, vrf.name)));
}

// ---- the keyboard ----
const isSheetOpen = () => sheet !== null && !sheet.element.hidden;
/** @type {Record<string, [string, () => unknown]>} */
const letters = {
  '/': ['Search (also Ctrl+K)', () => search.input.focus()],
  a: ['Allocate the next free address', () => pane.allocate('')],
  c: ['Create subnets in this network', () => pane.carve()],
  r: ['Reserve addresses', () => pane.reserve(place().sel)],
  e: ['Edit the address or network that is shown',
    () => (isSheetOpen() ? sheet?.edit() : pane.edit())],
  Delete: ['Release the address or delete the network that is shown',
    () => (isSheetOpen() ? sheet?.release() : pane.remove())],
  y: ['Copy the address or CIDR', () => copy(place().sel || place().cidr)],
  n: ['Create a network', () => makeNetwork('')],
  '?': ['Show keyboard shortcuts', () => showKeys()],
};

async function showKeys() {
  const others = [
    ['Arrow keys', 'Move through the network tree or the map (also Home, End, PageUp, PageDown)'],
    ['→', 'Expand a network'], ['←', 'Collapse a network, or go to its parent'],
    ['Enter', 'Open the selected item'], ['Esc', 'Close or go back']];
  const lines = [...Object.entries(letters).map(([key, [text]]) => [key, text]), ...others];
  const isOff = localStorage.getItem(lettersName) === 'off';
  await dialogs.ask('Keyboard shortcuts', 'Done',
      [{name: 'on', label: 'Enable single-key shortcuts', type: 'checkbox', checked: !isOff}],
      async ({on}) => localStorage.setItem(lettersName, on ? 'on' : 'off'),
      {text: make('dl', {},
          ...lines.flatMap(([key, text]) => [make('dt', {}, make('kbd', {}, key)),
            make('dd', {}, text)]))});
}

document.addEventListener('keydown', (event) => {
  const target = /** @type {Element} */ (event.target);
  if (event.key === 'Escape' && isSheetOpen() && !document.querySelector('dialog'))
    return go({sel: ''});
  const isSearch = event.key === 'k' && (event.ctrlKey || event.metaKey);
  // A dialog that was just closed has the focus until the browser draws the next frame.
  const isTyping = !target.closest('dialog:not([open])') &&
    target.closest('input, select, textarea, dialog');
  if (!isSearch && (isTyping || event.ctrlKey || event.metaKey || event.altKey)) return undefined;
  if (!isSearch && event.key !== 'Delete' && localStorage.getItem(lettersName) === 'off')
    return undefined;
  const act = isSearch ? letters['/'] : letters[event.key];
  const {view, cidr, at} = place();
  const isForNetwork = !isSearch && !'/n?'.includes(event.key);
  if (!act || (isForNetwork && (['activity', 'system'].includes(view) || !cidr)) ||
      (at && !isSearch && !'/y?'.includes(event.key)))
    return undefined;
  event.preventDefault();
  return void act[1]();
});

document.addEventListener('dragover', (event) => event.preventDefault());
document.addEventListener('drop', async (event) => {
  event.preventDefault();
  const file = event.dataTransfer?.files[0];
  if (file) await (await screenOf('import')).importFile(file, changed);
});

// ---- what others do ----
/** @type {Changes} */
let unread = new Set();
let isReading = false;
/** Reads again what is shown, so often that it is no burden; what comes meanwhile is once more. */
async function follow(/** @type {import('./api.js').Touched} */ {networks, plan, more}) {
  if (plan || more) unread = 'all';
  else if (unread !== 'all') for (const id of networks) unread.add(id);
  if (isReading) return;
  isReading = true;
  try {
    while (unread === 'all' || unread.size > 0) {
      const changes = unread;
      const before = requests;
      unread = new Set();
      let pauseMs = 0;
      try {
        if (changes === 'all' || isConcerned(changes)) await show(changes);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        unread = 'all'; // nobody will tell it again
        pauseMs = retryMs;
      }
      pauseMs = Math.max(pauseMs, Math.min(2000, ((requests - before) * 1000) / requestsPerSecond));
      await new Promise((done) => setTimeout(done, pauseMs));
    }
  } finally {
    isReading = false;
  }
}

/** Whether any of it is on the screen. @param {Set<string>} changes */
const isConcerned = (changes) => shown.view === 'activity' || changes.has(pane.network?.id) ||
  [...changes].some((id) => tree.shows(id));

/** @type {AbortController | null} */
let watching = null;
/** A page that nobody looks at watches nothing: browsers have six connections for all of them. */
function watchWhileVisible() {
  const isVisible = document.visibilityState === 'visible';
  if (isVisible === (watching !== null)) return;
  watching?.abort();
  watching = isVisible ? new AbortController() : null;
  if (watching)
    void watch({changed: (event) => void follow(event), live: showLive}, watching.signal);
}

// ---- the beginning ----
window.addEventListener('unhandledrejection', (event) => {
  // Each browser has words of its own for a screen whose code it did not get.
  if (event.reason instanceof TypeError && /\bmodule\b/i.test(event.reason.message)) {
    event.preventDefault();
    return say('This screen could not be loaded. Reload the page.');
  }
  if (!(event.reason instanceof Refusal)) return;
  event.preventDefault();
  hasMissed = true;
  const {reason, message} = event.reason;
  const whole = element('network');
  if (whole.firstElementChild && !whole.querySelector('.refused')) return say(linked(message));
  const isForbidden = reason === 'FORBIDDEN';
  // There is nothing else to see: it stays.
  return fill(whole, make('div', {class: 'welcome refused', role: 'alert'},
      make('h1', {}, isForbidden ? 'Access denied' : 'The networks could not be loaded'),
      make('p', {}, linked(message)),
      isForbidden && make('p', {}, 'Ask an administrator for access, then reload the page.'),
      make('button', {class: 'do first', onclick: () => location.reload()}, 'Reload')));
});

/** @type {Promise<any> | null} */
let signingIn = null;
onTokenWanted(async () => {
  signingIn ??= dialogs.signIn().finally(() => (signingIn = null));
  if (!(await signingIn))
    throw new Refusal(401, '', 'You are not signed in. Reload the page to sign in.');
  signOut.hidden = false;
});
window.addEventListener('hashchange', () => void show(null));
document.addEventListener('visibilitychange', watchWhileVisible);
showScheme();
showBar();
void readWho();
void show(null).finally(() => {
  watchWhileVisible();
  // An address is what people open next. Safari has no such callback.
  (window.requestIdleCallback ?? setTimeout)(() => openSheet().catch(() => {}));
});
