// Keeps the keyboard focus when a redraw moves or replaces the focused element. This applies to
// the whole page, so code that draws needs no rule of its own.

/**
 * @typedef {{element: HTMLElement, path: HTMLElement[], isArriving: boolean}} Focus `path` has the
 *   element and its ancestors. `isArriving` is true until the element has received the focus.
 */

const focusable = 'a, button, input, select, textarea, summary, h1, [tabindex]';

/** The last focus in each dialog, and in the body for the page. @type {WeakMap<Element, Focus>} */
const lastFocus = new WeakMap();

const layerOf = (/** @type {Element} */ element) => element.closest('dialog') ?? document.body;
const topLayer = () => [...document.querySelectorAll('dialog[open]')].at(-1) ?? document.body;

/** @param {EventTarget | null} target */
function remember(target, isArriving = false) {
  if (!(target instanceof Element)) return;
  const element = /** @type {HTMLElement} */ (target);
  const path = [element];
  for (let one = element.parentElement; one; one = one.parentElement) path.push(one);
  lastFocus.set(layerOf(element), {element, path, isArriving});
}

export const isVisible = (/** @type {Element} */ element) =>
  element.getClientRects().length > 0 && getComputedStyle(element).visibility === 'visible';

/** Focuses an element that is no control, such as a heading. Returns whether it succeeded. */
function park(/** @type {HTMLElement} */ element) {
  if (!isVisible(element)) return false;
  if (!element.matches('a, button, [tabindex]')) {
    element.tabIndex = -1;
    element.toggleAttribute('data-parked', true);
  }
  element.focus({preventScroll: true});
  return document.activeElement === element;
}

/** Moves the focus to the open panel, or else to the title of the page. */
export function focusPage() {
  ['.sheet:not([hidden])', '#network h1', '#network'].some((selector) => {
    const element = document.querySelector(selector);
    return element instanceof HTMLElement && park(element);
  });
}

/** Whether no visible control has the focus. */
export function isFocusLost() {
  const element = document.activeElement ?? document.body;
  return element.matches('body, [data-parked]') || !isVisible(element);
}

/** Names a control and its row, so that the focus never passes to the button of another object. */
function nameOf(/** @type {Element} */ element) {
  const row = element.closest('tr, [role=row]');
  return [element.tagName,
    element.id || element.getAttribute('aria-label') || element.textContent,
    row?.getAttribute('data-key') ?? row?.getAttribute('data-revision') ??
      row?.firstElementChild?.textContent];
}

/**
 * Returns the element that has replaced `old`. Numbers in its text may have changed.
 * @param {HTMLElement} old
 * @param {Element} scope
 */
function successorOf(old, scope) {
  const [tag, text, row] = nameOf(old);
  const words = (/** @type {string | null | undefined} */ name) => name?.replace(/[\d.,]+/g, '');
  const alike = /** @type {HTMLElement[]} */ ([...scope.querySelectorAll(focusable)])
      .filter((one) => one.tagName === tag && nameOf(one)[2] === row &&
        words(nameOf(one)[1]) === words(text) && isVisible(one));
  const same = alike.filter((one) => nameOf(one)[1] === text);
  return [same, old.id ? [] : alike].find(({length}) => length === 1)?.[0];
}

/** @param {Focus} focus */
function restore({element, path, isArriving}) {
  const around = path.filter((one) => one.isConnected && !one.matches('body, html'));
  const next = element.isConnected ? element : around[0] && successorOf(element, around[0]);
  if (next?.matches('h1')) park(next);
  else next?.focus({preventScroll: true});
  if (!next || next !== document.activeElement) {
    if (!around.some(park) && topLayer() === document.body) focusPage();
  } else if (next !== element && next instanceof HTMLInputElement && next.type === 'text') {
    const {selectionStart, selectionEnd} = /** @type {HTMLInputElement} */ (element);
    const end = next.value.length;
    next.setSelectionRange(isArriving ? end : selectionStart, isArriving ? end : selectionEnd);
  }
}

/** @param {MutationRecord[]} records */
function onMutation(records) {
  if (document.activeElement !== document.body) return;
  const focus = lastFocus.get(topLayer());
  const removed = records.flatMap(({removedNodes}) => [...removedNodes]);
  // A closed dialog cannot return the focus to a button that was replaced while it was open.
  if (focus && removed.some((node) => node.nodeName === 'DIALOG' ||
      focus.path.includes(/** @type {HTMLElement} */ (node))))
    restore(focus);
}

/** @param {FocusEvent} event */
function onBlur({target, relatedTarget}) {
  if (!(target instanceof Element)) return;
  // A handler of this event may redraw the element to which the focus is moving.
  remember(relatedTarget, true);
  const layer = layerOf(target);
  const focus = lastFocus.get(layer);
  // A removal also causes this event, so wait until onMutation() has seen it.
  setTimeout(() => {
    if (document.activeElement === target) return;
    if (target.hasAttribute('data-parked'))
      for (const name of ['data-parked', 'tabindex']) target.removeAttribute(name);
    // The user has clicked on the background.
    if (lastFocus.get(layer) === focus && focus?.element === target && layer === topLayer() &&
        target.isConnected)
      lastFocus.delete(layer);
  });
}

export function keepFocus() {
  document.addEventListener('focus', ({target}) => remember(target), true);
  document.addEventListener('blur', onBlur, true);
  new MutationObserver(onMutation).observe(document.body, {childList: true, subtree: true});
}
