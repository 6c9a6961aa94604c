// The side panel, which shows one address or one VLAN. On a phone, it covers the page.
import {fill, make} from './elements.js';
import {iconButton} from './widgets.js';

/** @typedef {import('./elements.js').Child} Child */

export class Panel {
  /** @param {string} label @param {() => void} close */
  constructor(label, close) {
    this.close = close;
    this.element = make('aside', {class: 'sheet', 'aria-label': label, hidden: true, tabindex: -1});
    document.body.append(this.element);
  }

  /** Returns the first line, with the buttons that close the panel. @param {Child[]} parts */
  titleLine(...parts) {
    return make('div', {class: 'line'}, iconButton('left', 'Back', this.close, 'plain phone'),
        ...parts, iconButton('close', 'Close', this.close, 'plain desktop'));
  }

  /**
   * Fills and opens the panel. A new object takes the focus, and an update keeps it where it is.
   * @param {boolean} isNew
   * @param {Child[]} parts
   */
  draw(isNew, ...parts) {
    fill(this.element, ...parts);
    // Open the panel only after it is filled, so that the page is not laid out twice.
    this.setOpen(true);
    if (isNew) this.element.focus();
  }

  /** Closes an open menu, whose actions belong to the previous object. */
  closeMenu() {
    this.element.querySelector('[role=menu]')?.remove();
  }

  /** @param {boolean} isOpen */
  setOpen(isOpen) {
    this.element.hidden = !isOpen;
    document.body.classList.toggle('aside', !!document.querySelector('.sheet:not([hidden])'));
  }
}
