// Helpers that build DOM elements. Strings always become text nodes, so user input is never parsed
// as markup and does not need escaping.

/** @typedef {Node | string | null | undefined | false} Child */

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, any>} attributes `onclick` and the like are listeners; `style` is an
 *   object of properties; what is null, undefined or false is left out.
 * @param {Child[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) continue;
    if (typeof value === 'function') element.addEventListener(name.slice(2), value);
    else if (name === 'style')
      for (const [property, text] of Object.entries(value))
        element.style.setProperty(property, text);
    else element.setAttribute(name, value === true ? '' : String(value));
  }
  fill(element, ...children);
  return element;
}

/**
 * Puts these in the place of what the element has.
 * @param {Element} element
 * @param {Child[]} children
 */
export function fill(element, ...children) {
  element.replaceChildren(...children.filter((child) => child || child === '').map(
      (child) => /** @type {Node | string} */ (child)));
}

const paths = {
  search: 'M11 7A4 4 0 1 1 3 7a4 4 0 0 1 8 0ZM10 10l4 4',
  close: 'M4 4l8 8M12 4l-8 8',
  plus: 'M8 3v10M3 8h10',
  contrast: 'M8 2.5v11a5.5 5.5 0 0 0 0-11ZM13.5 8a5.5 5.5 0 1 1-11 0 5.5 5.5 0 0 1 11 0Z',
};

/** @param {keyof typeof paths} name */
export function icon(name) {
  const namespace = 'http://www.w3.org/2000/svg';
  const svg = document.createElementNS(namespace, 'svg');
  svg.setAttribute('viewBox', '0 0 16 16');
  svg.setAttribute('aria-hidden', 'true');
  const path = document.createElementNS(namespace, 'path');
  path.setAttribute('d', paths[name]);
  svg.append(path);
  return svg;
}

/**
 * Returns a number with its noun, such as "1 network" or "1,200 networks".
 * @param {number} count
 * @param {string} noun a noun whose plural ends in "s"
 */
export const counted = (count, noun) =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

/** @param {string[]} tags */
export function tagList(tags) {
  return make('span', {class: 'tags'}, ...tags.map((tag) => make('span', {class: 'tag'}, tag)));
}

/**
 * A text of the API, in which ids, addresses and networks lead to what they name.
 * @param {string} text
 */
export function linked(text) {
  const names = /\b(?:(?:net|alloc)-\d+|(?:\d{1,3}\.){3}\d{1,3}(?:\/\d{1,2})?)\b/g;
  const parts = [];
  let at = 0;
  for (const {0: name, index} of text.matchAll(names)) {
    parts.push(text.slice(at, index), make('a', {href: `#/find/${name}`}, name));
    at = index + name.length;
  }
  return make('span', {}, ...parts, text.slice(at));
}

const sayMs = 6000;
const offerMs = 20_000; // for a message with a button
const said = make('div', {class: 'toast', role: 'status', onclick: () => fill(said)});
document.body.append(said);

/** Says what happened, for a while. @param {Child[]} text */
export function say(...text) {
  const line = make('p', {}, ...text);
  fill(said, line);
  setTimeout(() => line.remove(), line.querySelector('button') ? offerMs : sayMs);
}

/** Copies also where the page came over plain HTTP, which has no clipboard of its own. */
export function copy(/** @type {string} */ text) {
  const field = make('textarea', {class: 'hidden'}, text);
  (document.querySelector('dialog') ?? document.body).append(field);
  const before = document.activeElement;
  field.select();
  document.execCommand('copy');
  field.remove();
  if (before instanceof HTMLElement) before.focus();
  say(`Copied ${text}`);
}

/** What a click is for: a button keeps its meaning where only its number is another one. */
const meaningOf = (/** @type {Element} */ element) => element.tagName + element.className +
  (element.closest('button') ? element.textContent?.replace(/[\d.]+/g, '') : element.textContent);

// What others do may draw a thing anew while it is being clicked on; no click is lost by that.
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

/** What DNS calls the host, or else people. @param {any} allocation */
export const hostName = ({hostname, name}) => hostname || name || '';

/**
 * "2024-01-15 10:30:00", where the browser is. Intl is slow with its first date.
 * @param {string} text of RFC 3339
 */
export function localTime(text) {
  const date = new Date(text);
  return new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19)
      .replace('T', ' ');
}

/** The rest of a lease, such as "42 min", "1 h 10 min" or "6 d". */
export function timeLeft(/** @type {string | null} */ end) {
  if (!end) return '';
  const minutes = Math.round((Date.parse(end) - Date.now()) / 60_000);
  if (minutes <= 0) return 'expiring';
  if (minutes < 60) return `${minutes} min`;
  if (minutes < 24 * 60) return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  return `${Math.floor(minutes / 1440)} d`;
}

/** @param {number} seconds */
export function duration(seconds) {
  const units = /** @type {[number, string][]} */ ([[86400, 'd'], [3600, 'h'], [60, 'min']]);
  const [size, name] = units.find(([one]) => seconds % one === 0) ?? [1, 's'];
  return `${seconds / size} ${name}`;
}
