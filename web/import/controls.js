// The menus of an import's preview, and the focus of its controls while they are redrawn.
import {make} from '../core/elements.js';

/**
 * @param {string} label
 * @param {string[]} options
 * @param {string} chosen
 * @param {(value: string) => void} act
 * @param {string} [name] identifies the menu for `keepingFocus()`
 * @param {(value: string) => string} textOf
 */
export function menu(label, options, chosen, act, name, textOf = String) {
  const select = make('select',
      {'aria-label': label, 'data-focus': name, onchange: () => act(select.value)},
      ...[...new Set([...options, chosen])].map((value) => make('option',
          {value, selected: value === chosen}, textOf(value))));
  return make('label', {}, make('span', {}, label), select);
}

/**
 * Redraws a part of the preview. If that removes the focused control, the focus moves to the tab
 * stop with the same `data-focus`, or else to `fallback`.
 * @param {HTMLElement} part
 * @param {HTMLElement} fallback
 * @param {() => void} draw
 */
export function keepingFocus(part, fallback, draw) {
  const before = part.contains(document.activeElement) ? document.activeElement : null;
  draw();
  if (!before || before === document.activeElement) return;
  const successor = /** @type {HTMLElement | null} */ (part.querySelector(
      `[data-focus="${before.getAttribute('data-focus')}"]:enabled:not([tabindex="-1"])`));
  (successor ?? fallback).focus({preventScroll: true});
}
