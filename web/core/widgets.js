// The building blocks that screens share: page headers, menus, facts, cards, states and links.
import {screenOf, shownTime} from './api.js';
import {counted, icon, localTime, make, runAction, timeLeft} from './elements.js';
import {openMenu} from './menu.js';
import {go, hasSeveralVrfs, linkTo, place} from './place.js';

/**
 * @typedef {import('./elements.js').Child} Child
 * @typedef {import('./elements.js').Icon} Icon
 * @typedef {object} Action
 * @property {string} text
 * @property {() => unknown} act
 * @property {import('./api.js').Need} [needs] the role that the action requires, if it writes
 * @property {import('./api.js').Position} [position] of the network that a button adds
 * @property {string} [whyNot] disables an item of a menu although the user has the role
 * @property {'dialog' | 'file'} [opens] what the user waits for, if the action does not write
 * @property {Icon} [icon]
 * @property {string} [key] its keyboard shortcut
 * @property {boolean} [isDanger]
 *
 * @typedef {(Action | string | false | null | undefined)[]} Actions A string is a menu's heading.
 */

const leaseTickMs = 10_000;

const isPhone = () => matchMedia('(max-width: 800px)').matches;

/** @param {Action} action */
export function actionButton(action, className = 'do') {
  const {text, needs, position, icon: name, key} = action;
  /** @type {HTMLButtonElement} */
  const button = make('button', {type: 'button', class: className, 'data-writes': needs,
    onclick: () => runAction(button, action), 'aria-keyshortcuts': key,
    'data-position': position && JSON.stringify(position),
    title: key && `Shortcut: ${key}`}, name && icon(name), text);
  return button;
}

/** @param {Icon} name @param {string} label @param {(event: Event) => unknown} onclick */
export const iconButton = (name, label, onclick, className = 'plain') => make('button',
    {type: 'button', class: `${className} icon`, 'aria-label': label, title: label, onclick},
    icon(name));

const onlyWrite = (/** @type {Actions} */ actions) =>
  actions.every((one) => !one || typeof one === 'string' || one.needs);

/** Returns the items of each menu button. @type {WeakMap<Element, () => Actions>} */
export const menus = new WeakMap();

/** @param {Actions | (() => Actions)} actions a list, or a function called on each opening */
export function menuButton(actions, label = 'More actions', className = 'do') {
  // The browser closes an open menu before the click arrives, and that click must not reopen it.
  let wasOpen = false;
  const items = Array.isArray(actions) ? () => actions : actions;
  // The menu opens during the click, so that the next key already goes to it.
  const button = iconButton('more', label, () => {
    if (wasOpen) wasOpen = false;
    else openMenu(button, items());
  }, className);
  menus.set(button, items);
  // A viewer would get an empty menu.
  if (Array.isArray(actions) && onlyWrite(actions)) button.classList.add('only-writes');
  button.addEventListener('pointerdown', () => (wasOpen = button.ariaExpanded === 'true'));
  return Object.assign(button, {ariaHasPopup: 'menu', ariaExpanded: 'false'});
}

/** @param {(format: 'xlsx' | 'csv') => unknown} save */
export function exportButton(save, className = 'do') {
  const button = menuButton([{text: 'Excel workbook', opens: 'file', act: () => save('xlsx')},
    {text: 'CSV file', opens: 'file', act: () => save('csv')}], 'Export', className);
  button.querySelector('svg')?.replaceWith(icon('save'));
  return button;
}

/**
 * Returns a page header with a title, one primary button, at most two other buttons and a menu.
 * @param {{title: string, isMono?: boolean, note?: Child, parent?: {text: string, href: string},
 *   back?: string, primary?: Action | false | null, others?: Actions, menu?: Actions}} options
 *   On a phone, `back` is the target of the back arrow, and `others` move into the menu.
 */
export function pageHeader({title, isMono, note, parent, back = parent?.href, primary, others = [],
  menu = []}) {
  const buttons = others.filter((one) => typeof one === 'object' && one !== null);
  const hasMenu = menu.some(Boolean);
  const menuClass = onlyWrite([...buttons, ...menu]) ? 'do only-writes' : 'do';
  return make('div', {class: 'page-head'},
      back &&
        make('a', {class: 'plain icon phone', href: back, 'aria-label': 'Back'}, icon('left')),
      parent && make('span', {class: 'line quiet desktop'},
          make('a', {class: 'quiet', href: parent.href}, parent.text), icon('right')),
      make('h1', {class: isMono && 'mono'}, title),
      note && make('span', {class: 'subtitle quiet cut desktop'}, note),
      make('div', {class: 'line push'}, ...buttons.map((one) => actionButton(one, 'do desktop')),
          primary && actionButton(primary, 'do first'),
          (hasMenu || buttons.length > 0) &&
            menuButton(() => (isPhone() ? [...buttons, ...menu] : menu), 'More actions',
                hasMenu ? menuClass : `${menuClass} phone`)));
}

/** @param {import('../shell/screens.js').Actions} actions @returns {Action} */
export const importAction = ({vrf, changed}) => ({text: 'Import', icon: 'load', needs: 'allocator',
  act: async () => (await screenOf('import/import')).importText(vrf(), changed)});

/** @type {Action} */
export const earlierTimeAction =
  {text: 'View an earlier time', icon: 'clock', opens: 'dialog', act: askForTime};

async function askForTime() {
  const {ask} = await screenOf('forms/dialogs');
  const time = await ask('View an earlier time', 'View', [{name: 'at', label: 'As of',
    type: 'datetime-local', value: place().at && localTime(place().at).slice(0, 16)}],
  async ({at}) => at,
  {vrf: '', text: 'Enter a time in your time zone, or leave it empty for current data.'});
  if (time !== null) go({at: time && new Date(time).toISOString().replace('.000', '')});
}

/**
 * Each entry has a label, a value and an optional class.
 * @typedef {([string, Child, string?] | false | null | undefined)[]} Entries
 */

const withValues = (/** @type {Entries} */ entries) =>
  entries.flatMap((entry) => (entry && entry[1] ? [entry] : []));

/**
 * Returns one row of labeled values.
 * @param {Entries} entries
 */
export const facts = (entries) => make('dl', {class: 'facts'}, ...withValues(entries).map(
    ([label, value, name]) =>
      make('div', {class: name}, make('dt', {}, label), make('dd', {}, value))));

/**
 * Returns a list with labels and values in two columns.
 * @param {Entries} entries
 */
export const pairs = (entries) => make('dl', {class: 'pairs'}, ...withValues(entries).flatMap(
    ([label, value, name]) => [make('dt', {}, label), make('dd', {class: name}, value)]));

/** @param {string} title @param {Child[]} tail follows the title @param {Child[]} body */
export const card = (title, tail, ...body) => make('section', {class: 'card', 'aria-label': title},
    make('header', {}, make('h2', {}, title), ...tail), ...body);

/** @type {Record<string, Icon>} */
const toneIcons = {good: 'ok', warn: 'warn', bad: 'alert', odd: 'differs', quiet: 'clock'};

/**
 * Returns a badge with a symbol and a word. For a good state, only the symbol is colored, so that
 * problems stand out.
 * @param {'good' | 'warn' | 'bad' | 'odd' | 'quiet'} tone
 * @param {string} text
 */
export const stateBadge = (tone, text, name = toneIcons[tone]) =>
  make('span', {class: tone === 'good' ? 'state' : `state ${tone}`}, icon(name, tone), text);

/** Returns the label that names a VRF, unless the user knows only one. */
export const vrfTag = (/** @type {string} */ vrf) => vrf !== '' && hasSeveralVrfs() &&
  make('span', {class: 'tag vrf-tag', title: `VRF ${vrf}`}, `VRF ${vrf}`);

/** @param {string} view @param {string | null | undefined} name */
const linkInto = (view, name, text = name) =>
  (name ? make('a', {href: linkTo({view, cidr: name})}, text) : null);

export const siteLink = (/** @type {string | null | undefined} */ name) => linkInto('sites', name);
export const tenantLink = (/** @type {string | null | undefined} */ name) =>
  linkInto('tenants', name);
/** @param {string | null | undefined} id @param {string} text */
export const vlanLink = (id, text) => linkInto('vlans', id, text);

/** @param {{cidr: string, vrf?: string}} network */
export const networkLink = ({cidr, vrf = place().vrf}) =>
  make('a', {class: 'mono', href: linkTo({vrf, view: 'net', cidr})}, cidr);

/**
 * Returns a link that opens an address. The address's network is looked up only after the click.
 */
export const addressLink = (/** @type {string} */ ip, vrf = place().vrf) =>
  make('a', {class: 'mono', href: linkTo({vrf, view: 'find', cidr: ip})}, ip);

/** Turns HTTP URLs and mail addresses into links. No other scheme can become a link. */
export function withLinks(/** @type {string} */ text) {
  const parts = text.split(
      /(\bhttps?:\/\/[^\s<>"]*[^\s<>".,;:!?)']|\b[\w.+-]{1,64}@[\w-]+(?:\.[\w-]+)*\.[a-z]{2,}\b)/i);
  return make('span', {}, ...parts.map((part, i) => (i % 2 === 0 ? part :
    /^https?:\/\//i.test(part) ?
      make('a', {href: part, target: '_blank', rel: 'noopener noreferrer'}, part) :
      make('a', {href: `mailto:${part}`}, part))));
}

/** Shows the remaining time of a lease, and keeps it up to date. @param {string} end */
export const leaseLeft = (end) => make('span', {'data-ends': end}, timeLeft(end, shownTime()));

setInterval(() => {
  for (const one of document.querySelectorAll('[data-ends]')) {
    const text = timeLeft(one.getAttribute('data-ends') ?? '', shownTime());
    if (one.textContent !== text) one.textContent = text;
  }
}, leaseTickMs);

/** Returns a text such as "5 minutes ago". @param {string} time in the format of RFC 3339 */
export function timeAgo(time) {
  const seconds = Math.floor((Date.now() - Date.parse(time)) / 1000);
  const units = /** @type {[number, string][]} */ (
    [[86_400, 'day'], [3600, 'hour'], [60, 'minute'], [1, 'second']]);
  const [size, unit] = units.find(([one]) => seconds >= one) ?? [];
  if (!size || !unit || seconds < 5) return 'just now';
  if (seconds >= 60 * 86_400) return localTime(time).slice(0, 10);
  return `${counted(Math.floor(seconds / size), unit)} ago`;
}
