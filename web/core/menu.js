// The popup of a menu button.
import {isPast, missingRole, whyDisabled} from './api.js';
import {icon, make, runAction, say} from './elements.js';

/** @typedef {import('./widgets.js').Action} Action */

/**
 * Opens the menu of a button. The menu is not a child of the button, so it stays open when a live
 * update replaces the button.
 * @param {HTMLElement} button
 * @param {import('./widgets.js').Actions} actions
 */
export function openMenu(button, actions) {
  const home = button.closest('dialog, aside, header, main') ?? document.body;
  const namesakes = () =>
    [...home.querySelectorAll('button')].filter((one) => one.ariaLabel === button.ariaLabel);
  const position = namesakes().findIndex((one) => one === button);
  const opener = () => (button.isConnected ? button : namesakes()[position]);
  const close = () => {
    menu.hidePopover();
    opener()?.focus();
  };
  const item = (/** @type {Action} */ action) => {
    const {text, needs, icon: name, key, isDanger} = action;
    const reason = needs && (whyDisabled(needs, button) || action.whyNot);
    return make('button', {type: 'button', role: 'menuitem', class: isDanger && 'bad',
      'aria-disabled': reason ? 'true' : null, title: reason || null, onclick: () => {
        close();
        if (reason) say(reason);
        else runAction(opener() ?? button, action);
      }}, name && icon(name), text,
    key && make('kbd', {class: 'push', 'aria-hidden': 'true'}, key));
  };
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    const items = [...menu.querySelectorAll('button')];
    const at = items.findIndex((one) => one === document.activeElement);
    const next = {ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1}[event.key];
    if (next !== undefined) items.at(next % items.length)?.focus();
    else if (event.key === 'Escape' || event.key === 'Tab') close();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  const onlyReads = isPast() || missingRole('allocator') !== '';
  const {bottom, right, top} = button.getBoundingClientRect();
  const menu = make('div', {class: 'popup', role: 'menu', popover: 'auto', onkeydown,
    'aria-label': button.ariaLabel, ontoggle: () => {
      button.ariaExpanded = String(menu.matches(':popover-open'));
      if (button.ariaExpanded === 'false') menu.remove();
    }}, ...actions.map((one) => one && (typeof one === 'string' ?
    make('p', {class: 'quiet small cut'}, one) : !(one.needs && onlyReads) && item(one))));
  home.append(menu);
  menu.showPopover();
  const fitsBelow = bottom + menu.offsetHeight + 8 < window.innerHeight;
  menu.style.top = `${fitsBelow ? bottom + 4 : Math.max(4, top - menu.offsetHeight - 4)}px`;
  menu.style.left = `${Math.max(4, right - menu.offsetWidth)}px`;
  menu.querySelector('button')?.focus();
}
