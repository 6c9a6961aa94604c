// The rule that a question is answered only after it could be read. The second half of a double
// click and a held or repeated key were meant for what came before, so they press no button.

const readMs = 600;
const answers = '.form-foot button, dialog button[data-writes], .toast .undo';

/** The key that was pressed last, unless the user has done something else since. */
let lastKey = '';
let isKeyRepeated = false;
let isKeyHeld = false;
/**
 * The question that has just appeared, and the element that had the focus then.
 * @type {{buttons: Element[], focus: Element | null, timer: number} | null}
 */
let unread = null;

function markRead() {
  for (const button of unread?.buttons ?? []) button.removeAttribute('aria-disabled');
  clearTimeout(unread?.timer);
  unread = null;
}

/**
 * Call this when a question has appeared and the focus is in its place.
 * @param {Element[]} buttons appear or change their meaning in an open form, so that even a single
 *   click on them may have been meant for something else
 */
export function awaitReading(...buttons) {
  markRead();
  for (const button of buttons) button.setAttribute('aria-disabled', 'true');
  unread = {buttons, focus: document.activeElement, timer: setTimeout(markRead, readMs)};
}

/** @param {Element} button @param {number} clicks is 0 if a key has pressed the button */
function isHasty(button, clicks) {
  if (clicks > 1 || (clicks === 0 && isKeyHeld)) return true;
  if (!unread) return false;
  const isWaiting = unread.buttons.includes(button);
  if (clicks === 1) return isWaiting;
  return document.activeElement === unread.focus && (isWaiting || isKeyRepeated);
}

window.addEventListener('keydown', ({key, repeat}) => {
  [isKeyRepeated, isKeyHeld, lastKey] = [key === lastKey, repeat, key];
}, true);
window.addEventListener('keyup', () => (isKeyHeld = false), true);
window.addEventListener('pointerdown', () => (lastKey = ''), true);
window.addEventListener('input', () => {
  lastKey = '';
  markRead();
}, true);

// Enter in an input also clicks its form's button.
window.addEventListener('click', (event) => {
  const button = /** @type {Element} */ (event.target).closest(answers);
  if (!button || !isHasty(button, event.detail)) return;
  event.preventDefault();
  event.stopPropagation();
  if (unread) awaitReading(...unread.buttons); // Whoever keeps pressing is not reading.
}, true);
