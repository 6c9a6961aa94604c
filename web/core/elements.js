// Helpers that build DOM elements. Strings always become text nodes, so user input is never parsed
// as markup and does not need escaping.
import {viewKey} from './place.js';

/** @typedef {Node | string | null | undefined | false} Child */

/**
 * Creates an element with attributes and children.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, any>} attributes `onclick` and the like are listeners; `style` is an
 *   object of CSS properties. Attributes that are null, undefined or false are omitted. The
 *   `onclick` of a button with `data-writes` goes through perform().
 * @param {Child[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) continue;
    if (name === 'onclick' && attributes['data-writes'])
      element.addEventListener('click', () => perform(element, value));
    else if (typeof value === 'function') element.addEventListener(name.slice(2), value);
    else if (name === 'style')
      for (const [property, text] of Object.entries(value))
        element.style.setProperty(property, text);
    else element.setAttribute(name, value === true ? '' : String(value));
  }
  fill(element, ...children);
  return element;
}

/**
 * Replaces the children of the element. An open menu among them stays, so that a live update does
 * not close it.
 * @param {Element} element
 * @param {Child[]} children
 */
export function fill(element, ...children) {
  const wanted = /** @type {(Node | string)[]} */ (children.filter((one) => one || one === ''));
  const menu = element.querySelector(':scope > [role=menu]');
  if (!menu) return element.replaceChildren(...wanted);
  for (const child of [...element.childNodes]) if (child !== menu) child.remove();
  menu.before(...wanted);
}

/**
 * The action whose dialog has not opened yet. `view` is empty if the user has pressed Escape.
 * @type {{control: Element | null, view: string, isStarting: boolean} | null}
 */
let pending = null;

export const isActionPending = () => pending !== null;

/**
 * Runs an action that writes or opens a dialog, unless another one is pending. Its control looks
 * busy until the dialog opens or the action ends.
 * @param {Element | null} control
 * @param {() => unknown} act may call perform() again before it waits for anything
 */
export async function perform(control, act) {
  if (pending) return void (pending.isStarting && await act());
  const own = {control, view: viewKey(), isStarting: true};
  pending = own;
  control?.setAttribute('aria-busy', 'true');
  try {
    const result = act();
    own.isStarting = false;
    await result;
  } finally {
    if (pending === own) endAction();
  }
}

/** Ends the pending action. Returns false if the user has left it, so that no form may open. */
export function endAction() {
  const isWanted = !pending || pending.view === viewKey();
  pending?.control?.removeAttribute('aria-busy');
  pending = null;
  return isWanted;
}

window.addEventListener('keydown', ({key}) => key === 'Escape' && pending && (pending.view = ''),
    true);

/** Runs a download, which locks only its own button. @type {typeof perform} */
async function performDownload(control, act) {
  if (control?.ariaBusy) return;
  control?.setAttribute('aria-busy', 'true');
  try {
    await act();
  } finally {
    control?.removeAttribute('aria-busy');
  }
}

/** @param {Element} control @param {import('./widgets.js').Action} action */
export const runAction = (control, {act, needs, opens = needs && 'dialog'}) =>
  (!opens ? act() : (opens === 'file' ? performDownload : perform)(control, act));

const ring = 'M2 8a6 6 0 1 0 12 0A6 6 0 0 0 2 8';
const paths = {
  alert: `${ring}M8 5v3.5M8 11h.01`,
  clock: `${ring}M8 4.75V8l2.25 1.5`,
  close: 'M4 4l8 8M12 4l-8 8',
  columns: 'M2 3h12v10H2ZM6 3v10M10 3v10',
  contrast: `${ring}M8 2v12M8 5h4.5M8 8h6M8 11h4.5`,
  copy: 'M5.5 5.5h8v8h-8ZM10.5 3v-.5h-8v8H3',
  crown: 'M3.25 10.5 2 4.5l3.5 2.25L8 2.5l2.5 4.25L14 4.5l-1.25 6ZM3.5 13.25h9',
  differs: 'M3 6h10M3 10h10M10.5 3l-5 10',
  down: 'M4 6l4 4 4-4',
  filter: 'M2 4h12M4.5 8h7M7 12h2',
  grid: 'M2.5 2.5h4v4h-4ZM9.5 2.5h4v4h-4ZM2.5 9.5h4v4h-4ZM9.5 9.5h4v4h-4Z',
  key: 'M2 8a2.5 2.5 0 1 0 5 0 2.5 2.5 0 0 0-5 0M7 8h7v3M11 8v2',
  keyboard: 'M1.5 4h13v8h-13ZM5 9.5h6M4.5 6.5h.01M8 6.5h.01M11.5 6.5h.01',
  leave: 'M6.5 2.5H3v11h3.5M6.5 8H14M11 5l3 3-3 3',
  left: 'M10 4 6 8l4 4',
  load: 'M8 11V3M5 6l3-3 3 3M3 14h10',
  lock: 'M3 7h10v7H3ZM5 7V5a3 3 0 0 1 6 0v2',
  more: 'M3 7.6h.8v.8H3ZM7.6 7.6h.8v.8h-.8ZM12.2 7.6h.8v.8h-.8Z',
  nodes: 'M2 2.5h12v4.5H2ZM2 9h12v4.5H2ZM4.5 4.75h.01M4.5 11.25h.01',
  ok: `${ring}M5.5 8l2 2 3-3.75`,
  pause: 'M4 3h2.5v10H4ZM9.5 3H12v10H9.5Z',
  plus: 'M8 3v10M3 8h10',
  pulse: 'M1 8h3.5L6 3l4 10 1.5-5H15',
  right: 'M6 4l4 4-4 4',
  rise: 'M2 12l4-4 3 2 5-6M10 4h4v4',
  save: 'M8 2v8M5 7l3 3 3-3M3 14h10',
  search: 'M11 7A4 4 0 1 1 3 7a4 4 0 0 1 8 0ZM10 10l4 4',
  shield: 'M8 1.75l5.25 2V8c0 3-2.25 5.25-5.25 6.5C5 13.25 2.75 11 2.75 8V3.75Z' +
    'M5.75 8l1.75 1.75 2.75-3.5',
  site: 'M2 14h12M3 14V2h7v12M10 7h3v7M6 5h1M6 8h1M6 11h1',
  sync: 'M2 5h11l-2.5-2.5M14 11H3l2.5 2.5',
  tick: 'M3 8.5 6.5 12 13 4.5',
  tree: 'M2 2h6v3H2ZM9 7h5v2.5H9ZM9 11.5h5V14H9ZM5 5v7.75h4M5 8.25h4',
  undo: 'M6 2.5l-3 3 3 3M3 5.5h6a4 4 0 0 1 0 8H6',
  user: 'M5.5 5a2.5 2.5 0 1 0 5 0 2.5 2.5 0 0 0-5 0M3 14a5 4 0 0 1 10 0',
  vlan: 'M2 2h6l6 6-6 6-6-6ZM5.25 5.25h.01',
  warn: 'M8 2l6.5 11.5h-13ZM8 6.5v3M8 11.5h.01',
};

/** @typedef {keyof typeof paths} Icon */

/**
 * Creates an SVG element. Empty attributes are omitted.
 * @param {string} tag
 * @param {Record<string, string | number>} attributes
 * @param {Child[]} children
 */
export function makeSvg(tag, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes))
    if (value !== '') element.setAttribute(name, String(value));
  fill(element, ...children);
  return element;
}

/**
 * Returns a decorative SVG image of 16 by 16 units.
 * @param {string} name
 * @param {string[]} shapes
 */
const picture = (name, shapes) =>
  makeSvg('svg', {viewBox: '0 0 16 16', 'aria-hidden': 'true', class: name},
      ...shapes.map((shape) => makeSvg('path', {d: shape})));

export const icon = (/** @type {Icon} */ name, className = '') => picture(className, [paths[name]]);

/** Returns the logo, a square that is divided into a half and two quarters. */
export const logo = () => picture('logo', ['M1 1h5v14H1Z', 'M10 1h5v5h-5Z', 'M10 10h5v5h-5Z']);

/**
 * Returns a number with its noun, such as "1 network" or "1,200 networks".
 * @param {number} count
 * @param {string} noun a noun whose plural ends in "s"
 */
export const counted = (count, noun) =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

/** Makes a sentence of a server's message. A leading name, such as state.db, keeps its case. */
export const sentence = (/** @type {string} */ text) => withLocalTimes(text)
    .replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase()).replace(/\.?$/, '.');

/** Keeps names such as web-01.example.com on one line if they fit. @param {string} text */
export const unbroken = (text) => text.split(/(\b\w+-[\w.-]*\w[.,?]?)/).map(
    (part, i) => (i % 2 === 0 ? part : make('span', {class: 'word'}, part)));

/** @param {string[]} tags */
export function tagList(tags) {
  return make('span', {class: 'tags'}, ...tags.map((tag) => make('span', {class: 'tag'}, tag)));
}

/** @param {{reason?: string, tags?: string[]}} reservation */
export const reservationName = ({reason, tags}) =>
  reason || (tags?.includes('dhcp') ? 'DHCP pool' : '');

export const vacatedCause = (/** @type {Api.VacatedRange} */ {cause}) =>
  ({gateway: 'Former gateway', move: 'Moved host', pool: 'Former DHCP pool',
    nat: 'Former NAT mapping'})[cause];

/** @param {Api.VacatedRange} range */
export const vacatedText = (range) => `Vacated through ${range.last_day}: ${vacatedCause(range)}`;

/**
 * Turns the ids, addresses and networks in a text from the API into links.
 * @param {string} text
 */
export function linked(text, linkTo = (/** @type {string} */ name) => `#/find/${name}`) {
  const names = /\b(?:(?:net|alloc)-\d+|(?:\d{1,3}\.){3}\d{1,3}(?:\/\d{1,2})?)\b/g;
  const parts = [];
  let at = 0;
  for (const {0: name, index} of text.matchAll(names)) {
    parts.push(text.slice(at, index), make('a', {href: linkTo(name)}, name));
    at = index + name.length;
  }
  return make('span', {}, ...parts, text.slice(at));
}

const sayMs = 6000;
const offerMs = 20_000; // how long a message with a button stays visible
const said = make('div', {class: 'toast', role: 'status', onclick: () => fill(said)});
document.body.append(said);

/** Shows a message for a limited time. @param {Child[]} text */
export function say(...text) {
  const line = make('p', {}, ...text);
  fill(said, line);
  setTimeout(() => line.remove(), line.querySelector('button') ? offerMs : sayMs);
}

/**
 * Copies text to the clipboard. It also works over plain HTTP, where the Clipboard API is missing.
 */
export function copy(/** @type {string} */ text, title = text) {
  const field = make('textarea', {class: 'hidden'}, text);
  (document.querySelector('dialog') ?? document.body).append(field);
  const before = document.activeElement;
  field.select();
  document.execCommand('copy');
  field.remove();
  if (before instanceof HTMLElement) before.focus();
  say(`Copied ${title}`);
}

/**
 * Returns a string that identifies an element across redraws. Numbers in a button's text are
 * ignored, because a live update can change them.
 */
const meaningOf = (/** @type {Element} */ element) => element.tagName + element.className +
  (element.closest('button') ? element.textContent?.replace(/[\d.]+/g, '') : element.textContent);

// The element on which the pointer was pressed. If a live update replaces that element during the
// click, the listeners below click its replacement.
/** @type {Element | null} */
let pressed = null;
document.addEventListener('pointerdown', ({target}) => (pressed = /** @type {Element} */ (target)),
    true);
document.addEventListener('pointerup', ({clientX, clientY}) => {
  const now = document.elementFromPoint(clientX, clientY);
  if (pressed?.isConnected === false && now instanceof HTMLElement &&
      meaningOf(now) === meaningOf(pressed))
    now.click();
  pressed = null;
}, true);

/** Returns the hostname, or else the display name. */
export const hostName = (/** @type {Partial<Pick<Api.Allocation, 'hostname' | 'name'>>} */
  {hostname, name}) => hostname || name || '';

/** Returns a network's description, or else the name that an import has stored. */
export const networkName = (/** @type {Partial<Pick<Api.Network, 'description' | 'metadata'>>} */
  {description, metadata} = {}) => description || metadata?.name || '';

/**
 * Formats a local time as "2024-01-15 10:30:00". It avoids Intl, whose first call is slow.
 * @param {string} text a time in the format of RFC 3339
 */
export function localTime(text) {
  const date = new Date(text);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19)
      .replace('T', ' ');
}

/** Shows the times in a server's message like all others, except in quotations and examples. */
export const withLocalTimes = (/** @type {string} */ text) => text.replace(
    /"[^"]*"|`[^`]*`|such as \S+|\b(\d{4}-\d\d-\d\dT[\d:.]+Z)/g,
    (all, time) => (Date.parse(time) ? localTime(time) : all));

/** Formats the remaining time of a lease, such as "42 min", "1 h 10 min" or "6 d 3 h". */
export function timeLeft(/** @type {string} */ end, /** @type {number} */ now) {
  const minutes = Math.round((Date.parse(end) - now) / 60_000);
  if (minutes <= 0) return 'expiring';
  if (minutes < 60) return `${minutes} min`;
  if (minutes < 24 * 60) return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  const hours = Math.round(minutes / 60);
  return `${Math.floor(hours / 24)} d${hours % 24 ? ` ${hours % 24} h` : ''}`;
}

/** @param {number} seconds */
export function duration(seconds) {
  const units = /** @type {[number, string][]} */ ([[86400, 'd'], [3600, 'h'], [60, 'min']]);
  const [size, name] = units.find(([one]) => seconds % one === 0) ?? [1, 's'];
  return `${seconds / size} ${name}`;
}
