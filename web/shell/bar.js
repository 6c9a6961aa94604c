// The top bar, with the VRF menu, the page links, the search box, the health badge and the account
// menu.
import {canWrite, forgetPerson, identify, read, screenOf, token} from '../core/api.js';
import {fill, icon, localTime, logo, make, perform} from '../core/elements.js';
import {healthBadge, outageBanner} from './health.js';
import {showKeys} from './keyboard.js';
import {actions} from './navigation.js';
import {pane} from '../networks/network-page.js';
import {go, linkTo, listedVrf, place, setVrfCount} from '../core/place.js';
import {screenAt, showsPresent} from './screens.js';
import {phone} from '../table/table.js';
import {actionButton, earlierTimeAction, iconButton, menuButton} from '../core/widgets.js';

// The storage key of the theme, which is "light" or "dark". If it is not set, the system's theme
// applies.
const schemeName = 'ipam-scheme';
// The value of the menu item that creates a VRF. It cannot be a VRF's name, because it has a slash.
const newVrf = '/new';

const bar = /** @type {HTMLElement} */ (document.getElementById('bar'));

/** @type {[string, string, import('../core/elements.js').Icon][]} */
const pages = [['net', 'Overview', 'grid'], ['networks', 'Networks', 'tree'],
  ['sites', 'Sites', 'site'], ['vlans', 'VLANs', 'vlan'], ['activity', 'Activity', 'pulse'],
  ['system', 'System', 'nodes']];
const links = pages.map(([, text, name]) => make('a', {}, icon(name), text));
const home = make('a', {class: 'brand', 'aria-label': 'ipam'}, logo(),
    make('span', {class: 'desktop'}, 'ipam'));

/** Switches to another VRF, or to all if `vrf` is empty. It stays on the same page, but closes the
 * open object, which belongs to the previous VRF. */
function openVrf(/** @type {string} */ vrf) {
  const now = place();
  go({vrf: vrf || now.vrf, vrfs: vrf ? '' : 'all', cidr: '',
    view: now.view === 'addresses' ? now.view : screenAt(now).page ?? 'net'});
}

const allVrfs = make('option', {value: ''}, 'All VRFs');
// The keys of a closed menu change its value at once. That value waits for Enter or Tab.
let isKeyDown = false;
/** @type {string | null} */
let browsed = null;
const showVrf = () => (vrfs.value = browsed ?? listedVrf());

function stopBrowsing() {
  browsed = null;
  showVrf();
}

function chooseVrf() {
  const {value} = vrfs;
  browsed = null;
  if (value !== newVrf) return openVrf(value);
  showVrf();
  return perform(vrfs, async () => {
    const made = await (await screenOf('networks/network-forms')).makeVrf();
    return made && actions.choose('', made.name);
  });
}

function onMenuKey(/** @type {KeyboardEvent} */ event) {
  const {key} = event;
  isKeyDown = key !== 'Enter';
  setTimeout(() => (isKeyDown = false));
  if (browsed === null) return;
  if (key === 'Enter') event.preventDefault();
  if (key === 'Escape' || (['Enter', 'Tab'].includes(key) && browsed === listedVrf()))
    stopBrowsing();
  else if (key === 'Enter' || key === 'Tab') void chooseVrf();
}

/** @type {HTMLSelectElement} */
const vrfs = make('select', {'aria-label': 'VRF', onkeydown: onMenuKey, onkeypress: onMenuKey,
  onblur: () => browsed === null || stopBrowsing(),
  onchange: () => (isKeyDown ? (browsed = vrfs.value) : chooseVrf())});

/** Fills the VRF menu, and returns the VRFs. */
export async function readVrfs() {
  /** @type {{data: Api.Vrf[]}} */
  const {data} = await read('vrfs');
  const names = data.map(({name}) => name);
  setVrfCount(names.length);
  fill(vrfs, allVrfs, ...[...new Set([...names, place().vrf])].map((name) =>
    make('option', {value: name}, name)),
  canWrite('catalog') && make('option', {value: newVrf}, 'New VRF …'));
  showVrf();
  return data;
}

/** @type {import('./search.js').Search | undefined} */
let search;
/** Returns the search module, which is loaded when the search box is first used. */
async function searching() {
  const {Search} = await screenOf('shell/search');
  return (search ??= new Search(searchBox, suggestions, actions));
}
const suggestions = make('div', {id: 'found', class: 'found', role: 'listbox', hidden: true,
  'aria-label': 'Suggestions'});
const searchBox = make('input', {type: 'search', role: 'combobox', 'aria-expanded': 'false',
  'aria-controls': 'found', 'aria-label': 'Search', autocomplete: 'off', spellcheck: 'false',
  placeholder: 'Address, name, MAC or VLAN', onfocus: searching,
  onblur: () => bar.classList.remove('searching'),
  oninput: async () => (await searching()).wait(),
  onkeydown: async (/** @type {KeyboardEvent} */ event) => {
    if (!['ArrowDown', 'ArrowUp', 'Enter', 'Escape'].includes(event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    await (await searching()).onKey(event.key);
  }});

/** Focuses the search box. On a phone, the box covers the bar while it has the focus. */
export function focusSearch() {
  bar.classList.add('searching');
  searchBox.focus();
}

const isDark = () => (localStorage.getItem(schemeName) ??
  (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : '')) === 'dark';

function showScheme() {
  document.documentElement.style.colorScheme = localStorage.getItem(schemeName) ?? '';
  pane.map.draw();
}

/** @type {Api.Caller | null} */
let caller = null;

async function signOut() {
  if (caller?.credential === 'session') await (await screenOf('access/sign-in')).endSession();
  await forgetPerson();
}

/** Returns one line for each grant that lets the user make changes in a limited scope. */
const scopeLines = () => (caller?.grants ?? []).flatMap(({role, site, tenant, within}) => {
  const scope = [site, tenant, within].filter(Boolean).join(', ');
  return scope && role !== 'viewer' ? [`Role ${role} in ${scope}`] : [];
});

const who = make('span', {class: 'who cut desktop'});
const account = menuButton(() => [
  caller && caller.user !== 'system' && `Signed in as ${caller.user}`, ...scopeLines(),
  caller?.credential && {text: 'My tokens', icon: 'key', act: () => go({view: 'tokens', cidr: ''})},
  earlierTimeAction,
  {text: isDark() ? 'Use the light theme' : 'Use the dark theme', icon: 'contrast', act: () => {
    localStorage.setItem(schemeName, isDark() ? 'light' : 'dark');
    showScheme();
  }},
  !phone.matches &&
    {text: 'Keyboard shortcuts', icon: 'keyboard', key: '?', opens: 'dialog', act: showKeys},
  (caller?.credential === 'session' || token() !== '') &&
    {text: 'Sign out', icon: 'leave', act: signOut}], 'Account');

const openBadge = make('span', {class: 'open-server'});

/** Reads the user's name and roles, which change with a new token or a new grant. */
export async function readWho() {
  caller = await identify();
  const name = caller.user === 'system' ? '' : caller.user;
  fill(who, name || null);
  fill(openBadge, !name && 'No sign-in');
  openBadge.title = caller.role === 'admin' ?
    'Authentication is off, so you have full access to the data and the cluster' :
    'Authentication is off, so you can edit. Only its own machine can administer this server';
  account.ariaLabel = `Account ${name}`.trim();
  who.title = caller.grants?.length > 0 ? 'The System screen lists your grants' :
    `Your role is ${caller.role}`;
}

const past = make('div', {class: 'banner past-note', role: 'status'});

/**
 * Updates the top bar for the current URL. The page links keep the VRF and the point in time. A
 * banner is shown if the user is viewing an earlier time.
 */
export function showPlace(/** @type {import('../core/place.js').Place} */ now) {
  const {page} = screenAt(now);
  for (const [i, [view]] of pages.entries()) {
    links[i].href = linkTo({view, cidr: ''});
    links[i].ariaCurrent = view === page ? 'page' : null;
  }
  home.href = links[0].href;
  const {at} = now;
  showVrf();
  allVrfs.disabled = at !== '';
  document.body.classList.toggle('past', at !== '');
  if (!at) return fill(past);
  const local = localTime(at).replace(/:00$/, '');
  const utc = at.replace('T', ' ').replace(/(:00)?Z$/, '');
  return fill(past, icon('clock'),
      make('p', {}, make('b', {}, `You are viewing read-only data from ${local} `),
          local === utc ? 'UTC.' : `in your time zone (${utc} UTC).`,
          showsPresent(now) && make('b', {}, ' This page shows current data.')),
      actionButton({...earlierTimeAction, text: 'Change the time', icon: undefined}, 'link push'),
      make('a', {href: linkTo({at: ''})}, 'Return to current data'));
}

export function showBar() {
  showScheme();
  account.className = 'plain account';
  fill(account, icon('user'), who);
  const opener = iconButton('search', 'Open the search', focusSearch, 'plain phone');
  fill(bar, home,
      make('label', {class: 'vrf'}, make('span', {class: 'quiet'}, 'VRF'), vrfs, icon('down')),
      make('nav', {class: 'pages', 'aria-label': 'Pages'}, ...links),
      make('div', {class: 'box search'}, icon('search'), searchBox, make('kbd', {}, '/'),
          suggestions), openBadge, healthBadge, opener, account);
  const top = /** @type {HTMLElement} */ (bar.parentElement);
  top.append(outageBanner, past);
  new ResizeObserver(() =>
    document.documentElement.style.setProperty('--top', `${top.offsetHeight}px`)).observe(top);
}
