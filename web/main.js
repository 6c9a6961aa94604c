// The entry point of the web UI. It builds the top bar, shows the view that the URL names, handles
// the keyboard shortcuts and applies live updates.
import {Refusal, canWrite, identify, isPast, onTokenWanted, onUndone, permissionIn, read, readAt,
  requests, screenOf, setToken, token, watch} from './api.js';
import {copy, fill, icon, linked, localTime, make, say} from './elements.js';
import {NetworkPane, isParent} from './network.js';
import {go, isNetworkView, linkTo, place} from './place.js';
import {followUrl} from './table.js';
import {NetworkTable} from './tree.js';

const requestsPerSecond = 4; // for what others do
const retryMs = 3000;
const observationsMs = 30_000; // between checks for new observations
const servicesMs = 30_000; // between checks of the services
const lettersName = 'ipam-letters'; // "off": single letters do nothing
const schemeName = 'ipam-scheme'; // "light" or "dark"; none: as the system has it

const element = (/** @type {string} */ id) =>
  /** @type {HTMLElement} */ (document.getElementById(id));

/** @typedef {import('./place.js').Place} Place */

const choose = (/** @type {string} */ cidr, vrf = place().vrf) => go({vrf, view: 'net', cidr});

/** Shows an address in the most specific network that contains it. */
async function openAddress(/** @type {string} */ ip, vrf = place().vrf) {
  const {data: {network, ip: sel}} = await read(`addresses/${ip}`, {vrf});
  const now = place();
  const isHere = isNetworkView(now.view) && now.vrf === vrf && now.cidr === network?.cidr;
  const isListed = (network && isParent(network)) || (isHere && now.view === 'addresses');
  go({vrf, view: isListed ? 'addresses' : 'net', cidr: network?.cidr ?? '', sel,
    zoom: isHere ? now.zoom : ''});
}

/** `#/find/alloc-7`: what texts name, wherever it is now. What is gone has left its activity. */
async function followLink(/** @type {string} */ name) {
  const vrf = shown.vrf || 'default';
  if (sheet) sheet.isEdited = false;
  if (name.startsWith('vlan-')) return location.replace(linkTo({vrf, view: 'vlans', cidr: name}));
  try {
    if (name.startsWith('alloc-')) {
      const {data} = await read(`allocations/${name}`);
      const {data: network} = await read(`networks/${data.network_id}`);
      return location.replace(linkTo({vrf: network.vrf, cidr: network.cidr, sel: data.ip,
        view: isParent(network) ? 'addresses' : 'net'}));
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
  const made = await (await screenOf('network-forms')).makeNetwork(place().vrf, cidr);
  if (!made) return;
  choose(made.cidr, made.vrf);
  await changed();
}

const actions = {choose, openAddress, makeNetwork, changed, vrf: () => place().vrf};
const tree = new NetworkTable(true, actions);
tree.table.tools.append(make('button', {class: 'plain', 'data-writes': 'editor',
  onclick: () => makeNetwork('')}, 'New network'));
fill(element('plan'), tree.table.element);
const pane = new NetworkPane(element('network'), actions);
/** @type {import('./sheet.js').Sheet | null} */
let sheet = null;

// ---- what is shown ----
/** @type {Place} */
let shown = {vrf: '', view: '', cidr: '', sel: '', at: '', by: '', draft: '', zoom: '', q: ''};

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
    ['view', 'cidr', 'by', 'draft', 'zoom', 'q'].some((part) => wanted[part] !== shown[part]);
  shown = wanted;
  readAt(at);
  showTime(at);
  if (vrf !== vrfs.value || changes === 'all') void readVrfs();
  const reading = isOther || changes === 'all' ? tree.show(vrf, null) : planned;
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
  const ip = isNetworkView(view) ? sel : '';
  await Promise.all([isMoved && showView(wanted, changes), showSheet(wanted, ip)]);
  if (shown === wanted) await followUrl();
  return shown === wanted ? pane.choose(ip) : undefined;
}

/**
 * @param {Place} wanted
 * @param {Changes | null} changes
 */
async function showView(wanted, changes) {
  const {view, vrf, at, cidr, q} = wanted;
  if (isNetworkView(view) && cidr) return showNetwork(wanted, changes);
  document.title = 'ipam';
  void tree.reveal([]);
  if (changes instanceof Set) await tree.touch(changes);
  const whole = element('network');
  const name = isNetworkView(view) ? 'overview' : view;
  /** @type {any} */
  const screen = await screenOf(/** @type {'overview'} */ (name));
  if (shown !== wanted) return undefined;
  if (name === 'overview')
    return screen.showOverview(whole, {vrf, at, linkTo, makeNetwork, changed, go});
  if (name === 'activity') return screen.showActivity(whole, wanted, go);
  // A search can take many requests, so it is not repeated for every allocation elsewhere.
  if (changes instanceof Set) return undefined;
  if (name === 'search') return screen.showResults(whole, q, actions);
  if (name === 'vlans') return screen.showVlans(whole, {place: wanted, linkTo, go, changed});
  if (name === 'tokens') return screen.showTokens(whole);
  return screen.showSystem(whole, readServices);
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
  document.title = `${cidr} · ipam`;
  const {data} = await read('networks', {vrf, contains: cidr, stats: 'true'});
  if (shown !== wanted) return undefined;
  const length = (/** @type {any} */ network) => Number(network.cidr.split('/')[1]);
  data.sort((/** @type {any} */ a, /** @type {any} */ b) => length(a) - length(b));
  const network = data.at(-1);
  if (network?.cidr !== cidr)
    return fill(element('network'), make('div', {class: 'welcome'},
        make('h1', {}, `Network ${cidr} does not exist`),
        network && make('p', {}, 'Its addresses are part of ',
            make('a', {href: linkTo({cidr: network.cidr})}, network.cidr), '.'),
        make('button', {class: 'do first', 'data-writes': 'editor',
          onclick: () => makeNetwork(cidr)}, 'Create network')));
  const permission = await permissionIn(network);
  if (shown !== wanted) return undefined;
  const part = ['net', 'addresses'].includes(view) ? null :
    async (/** @type {Element} */ inside) => {
    // What somebody types stays, whatever others do.
    const isTyping = inside.contains(document.activeElement) &&
      document.activeElement?.matches('input[type=text], input:not([type])');
    if (changes === null || !isTyping) await showPart(inside, network, view, data.at(-2)?.cidr);
  };
  return Promise.all([changes instanceof Set && tree.touch(changes, data), tree.reveal(data),
    pane.show(network, permission, view, part)]);
}

/**
 * @param {Element} part
 * @param {any} network
 * @param {string} view
 * @param {string} [parent] the CIDR of the parent network
 */
async function showPart(part, network, view, parent) {
  if (view === 'plan')
    return (await screenOf('planner')).showPlanner(part, network, {
      parent,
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
const newVrf = '/new'; // No VRF has a slash in its name.
const vrfs = make('select', {'aria-label': 'VRF', onchange: async () => {
  if (vrfs.value !== newVrf) return choose('', vrfs.value);
  vrfs.value = place().vrf;
  const made = await (await screenOf('network-forms')).makeVrf();
  return made && choose('', made.name);
}});

/** @type {import('./search.js').Search | undefined} */
let search;
/** The code of the search is loaded when the box is first used. */
async function searching() {
  const {Search} = await screenOf('search');
  return (search ??= new Search(searchBox, suggestions, actions));
}
const suggestions = make('div', {id: 'found', class: 'found', role: 'listbox', hidden: true,
  'aria-label': 'Suggestions'});
const searchBox = make('input', {type: 'search', role: 'combobox', 'aria-expanded': 'false',
  'aria-controls': 'found', 'aria-label': 'Search', autocomplete: 'off', spellcheck: 'false',
  placeholder: 'Address, CIDR, name, MAC or tag', onfocus: searching,
  oninput: async () => (await searching()).wait(),
  onkeydown: async (/** @type {KeyboardEvent} */ event) => {
    if (!['ArrowDown', 'ArrowUp', 'Enter', 'Escape'].includes(event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    await (await searching()).onKey(event.key);
  }});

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
  const {ask} = await screenOf('dialogs');
  const time = await ask('View an earlier point in time', 'View', [{name: 'at', label: 'As of',
    type: 'datetime-local', value: place().at && localTime(place().at).slice(0, 16)}],
  async ({at}) => at,
    {text: 'Enter a time in your time zone, or leave it empty for current data.'});
  if (time !== null) go({at: time && new Date(time).toISOString().replace('.000', '')});
}});
const past = make('p', {class: 'past-note', role: 'status'});

/** @param {string} at */
function showTime(at) {
  document.body.classList.toggle('past', at !== '');
  const local = at && localTime(at).replace(/:00$/, '');
  const utc = at.replace('T', ' ').replace(/(:00)?Z$/, '');
  fill(when, `as of ${local || 'now'}`, make('span', {'aria-hidden': 'true'}, ' ▾'));
  fill(past, at && `You are viewing read-only data from ${local} ` +
      (local === utc ? 'UTC. ' : `in your time zone (${utc} UTC). `),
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
  void follow({networks: [], more: true, grants: true});
};

const who = make('span', {class: 'quiet who'});
const tokensLink = Object.assign(link('My tokens', 'tokens'), {hidden: true});
let hasSession = false;
const signOut = make('button', {class: 'plain', hidden: !token(), onclick: async () => {
  if (hasSession) await (await screenOf('sign-in')).endSession();
  setToken('', false);
  location.reload();
}}, 'Sign out');

const serviceMark = make('span', {class: 'problem', role: 'img', hidden: true,
  'aria-label': 'A service is failing or silent'}, ' ●');
const systemLink = link('System', 'system');
systemLink.append(serviceMark);

/** Returns the services, and marks the System button if one of them does not work. */
async function readServices() {
  const {data} = await read('services');
  serviceMark.hidden = data.every((/** @type {any} */ {state}) => /^(ok|pending)$/.test(state));
  return data;
}

/** The change stream does not report services, so a visible page polls for them. */
async function pollServices() {
  try {
    if (document.visibilityState === 'visible' && !signingIn) await readServices();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    if (error.status === 401) return; // The user has declined to sign in.
  }
  setTimeout(pollServices, servicesMs);
}

function showBar() {
  fill(element('bar'), make('a', {class: 'home', href: '#/'}, 'ipam'), vrfs,
      make('div', {class: 'search'}, icon('search'), searchBox, make('kbd', {}, '/'), suggestions),
      when, link('Overview', 'net'), link('VLANs', 'vlans'), link('Activity', 'activity'),
      make('button', {class: 'plain', 'data-writes': 'allocator', onclick: async () =>
        (await screenOf('import')).importText(place().vrf, changed)}, 'Import'),
      systemLink, dot, who, tokensLink, signOut,
      make('button', {class: 'plain', 'aria-label': 'Keyboard shortcuts',
        title: 'Keyboard shortcuts (press ?)', onclick: showKeys}, '?'),
      make('button', {class: 'plain', 'aria-label': 'Switch color theme', onclick: changeScheme},
          icon('contrast')));
  element('bar').after(past);
}

/** Who I am here, where the server wants to know it. */
async function readWho() {
  const {user, role, grants, credential} = await identify();
  hasSession = credential === 'session';
  tokensLink.hidden = !credential;
  signOut.hidden = !hasSession && !token();
  fill(who, user !== 'system' && user);
  who.title = grants?.length > 0 ? 'The System screen lists your grants' : `Your role is ${role}`;
}

async function readVrfs() {
  const {data} = await read('vrfs');
  fill(vrfs, ...data.map((/** @type {any} */ vrf) =>
    make('option', {value: vrf.name, selected: vrf.name === place().vrf}, vrf.name)),
  canWrite('catalog') && make('option', {value: newVrf}, 'New VRF …'));
}

// ---- the keyboard ----
const isSheetOpen = () => sheet !== null && !sheet.element.hidden;
const canAllocate = () => canWrite('allocator', pane.header);
const canManage = () => canWrite('editor', pane.header);
const canChangeShown = () => (isSheetOpen() ? canWrite('allocator', sheet?.element) : canManage());
/**
 * Each shortcut has a description, an action and, if it writes, a check of the user's role.
 * @type {Record<string, [string, () => unknown, (() => boolean)?]>}
 */
const letters = {
  '/': ['Search (also Ctrl+K)', () => searchBox.focus()],
  a: ['Allocate the next free address', () => pane.allocate(''), canAllocate],
  c: ['Add subnets to this network', () => pane.carve(), canManage],
  r: ['Reserve addresses', () => pane.reserve(place().sel), canManage],
  e: ['Edit the address or network that is shown',
    () => (isSheetOpen() ? sheet?.edit() : pane.edit()), canChangeShown],
  Delete: ['Release the address or delete the network that is shown',
    () => (isSheetOpen() ? sheet?.release() : pane.remove()), canChangeShown],
  y: ['Copy the address or CIDR', () => copy(place().sel || place().cidr)],
  n: ['Create a network', () => makeNetwork(''), () => canWrite('editor')],
  '?': ['Show keyboard shortcuts', () => showKeys()],
};

async function showKeys() {
  const others = [
    ['Arrow keys', 'Move through a table or the map (also Home, End, PageUp, PageDown)'],
    ['→', 'Expand a network'], ['←', 'Collapse a network, or go to its parent'],
    ['Space', 'Select a row. Hold Shift to select a range of rows'],
    ['Ctrl+A', 'Select all rows'], ['Enter', 'Open the row'], ['Esc', 'Close or go back']];
  const lines = [...Object.entries(letters).map(([key, [text]]) => [key, text]), ...others];
  const isOff = localStorage.getItem(lettersName) === 'off';
  await (await screenOf('dialogs')).ask('Keyboard shortcuts', 'Done',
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
  const {view, cidr} = place();
  const isForNetwork = !isSearch && !'/n?'.includes(event.key);
  if (!act || (isForNetwork && (!isNetworkView(view) || !cidr)) || act[2]?.() === false)
    return undefined;
  event.preventDefault();
  return void act[1]();
});

document.addEventListener('dragover', (event) => event.preventDefault());
document.addEventListener('drop', async (event) => {
  event.preventDefault();
  const file = event.dataTransfer?.files[0];
  if (file && canWrite('allocator'))
    await (await screenOf('import')).importFile(file, place().vrf, changed);
});

// ---- what others do ----
/** @type {Changes} */
let unread = new Set();
let isReading = false;
let haveGrantsChanged = false;
/** Reads again what is shown, so often that it is no burden; what comes meanwhile is once more. */
async function follow(/** @type {import('./api.js').Touched} */ {networks, plan, more, grants}) {
  if (grants) haveGrantsChanged = true;
  if (plan || more || grants) unread = 'all';
  else if (unread !== 'all') for (const id of networks) unread.add(id);
  if (isReading) return;
  isReading = true;
  try {
    while (unread === 'all' || unread.size > 0) {
      const changes = unread;
      const before = requests;
      const begin = Date.now();
      unread = new Set();
      const isWhoStale = haveGrantsChanged;
      haveGrantsChanged = false;
      let pauseMs = 0;
      try {
        if (isWhoStale) await readWho();
        if (changes === 'all' || isConcerned(changes)) await show(changes);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        unread = 'all'; // nobody will tell it again
        haveGrantsChanged ||= isWhoStale;
        pauseMs = retryMs;
      }
      pauseMs = Math.max(pauseMs, Math.min(2500, ((requests - before) * 1000) / requestsPerSecond));
      // A view that is slow to read, such as a large sorted table, leaves the server a pause.
      pauseMs = Math.max(pauseMs, Math.min(retryMs, Date.now() - begin));
      await new Promise((done) => setTimeout(done, pauseMs));
    }
  } finally {
    isReading = false;
  }
}

/** Whether any of it is on the screen. @param {Set<string>} changes */
const isConcerned = (changes) => shown.view === 'activity' ||
  (shown.view === 'net' && !shown.cidr) ||
  pane.shows(changes) || tree.shows(changes);

/** The change stream does not report observations, so a visible page polls for them. */
async function pollObservations() {
  if (document.visibilityState !== 'visible' || isPast() || signingIn) return;
  try {
    const attention = document.querySelector('.overview .attention');
    if (attention) await (await screenOf('overview')).showAttention(attention, shown.vrf);
    else if (await pane.hasNewObservations()) await follow({networks: [pane.network.id]});
  } catch (error) {
    if (!(error instanceof Refusal)) throw error; // The next poll tries again.
  }
}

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
onTokenWanted(async (hasProvider) => {
  signingIn ??= screenOf(hasProvider ? 'sign-in' : 'dialogs').then(async ({signIn}) => {
    const isSignedIn = await signIn();
    if (isSignedIn) signOut.hidden = false;
    if (isSignedIn && who.title) void readWho(); // It may be another user than before.
    return isSignedIn;
  }).finally(() => (signingIn = null));
  if (!(await signingIn))
    throw new Refusal(401, '', 'You are not signed in. Try again or reload the page to sign in.');
});
// An OpenID provider returns its code in the query, which must not stay in the browser's history.
const query = new URLSearchParams(location.search);
if (['code', 'state', 'error'].some((name) => query.has(name))) {
  history.replaceState(null, '', location.pathname + location.hash);
  await screenOf('sign-in').then(({finishSignIn}) => finishSignIn(query),
      () => say('The sign-in could not be completed. Sign in again.'));
}
onUndone(changed);
window.addEventListener('hashchange', () => void show(null));
document.addEventListener('visibilitychange', watchWhileVisible);
document.addEventListener('visibilitychange', pollObservations);
setInterval(pollObservations, observationsMs);
showScheme();
showBar();
void readWho().then(pollServices);
void show(null).finally(() => {
  watchWhileVisible();
  // An address is what people open next. Safari has no such callback.
  (window.requestIdleCallback ?? setTimeout)(() => openSheet().catch(() => {}));
});
