// Handles the keyboard shortcuts, and files that are dropped on the window. A shortcut has no code
// of its own. It runs the visible action of the focused object that names its key.
import {canWrite, isPast, screenOf, whyDisabled} from '../core/api.js';
import {isActionPending, make, perform, runAction, say} from '../core/elements.js';
import {isVisible} from '../core/focus.js';
import {actions} from './navigation.js';
import {pane} from '../networks/network-page.js';
import {go, place} from '../core/place.js';
import {tableAround} from '../table/table.js';
import {menus} from '../core/widgets.js';

// The storage key of the setting for single-key shortcuts. The value "off" disables them.
const lettersName = 'ipam-letters';

/** @type {() => void} */
let focusSearch;

/**
 * Each shortcut has a description, and the element whose buttons and menus can offer its action.
 * @type {Record<string, [string, (focused: Element) => Element | null]>}
 */
const letters = {
  a: ['Allocate the open address, or the next free one', freeAddressOrNetwork],
  c: ['Add subnets to this network', networkAround],
  r: ['Reserve addresses', networkAround],
  e: ['Edit the object that has the focus', objectAt],
  Delete: ['Release or delete the object that has the focus', objectAt],
  y: ['Copy the address or CIDR', objectAt],
  n: ['Create a network', () => document.querySelector('main')],
};

/** Returns the row under a table's cursor, unless the page or the panel shows its object. */
function otherRowAt(/** @type {Element} */ focused) {
  const table = tableAround(focused);
  const row = table?.grid === focused ? table.rows[table.active] : undefined;
  return row?.key === table?.chosen ? undefined : row;
}

/** Returns the header of the network, unless the cursor is on another network. */
function networkAround(/** @type {Element} */ focused) {
  return otherRowAt(focused)?.object?.cidr ? null : pane.header;
}

function freeAddressOrNetwork(/** @type {Element} */ focused) {
  return document.querySelector('.sheet:not([hidden]):has([aria-keyshortcuts=a])') ??
    networkAround(focused);
}

/** Returns the open panel or the network's header, whichever belongs to the focused object. */
function objectAt(/** @type {Element} */ focused) {
  const panel = document.querySelector('.sheet:not([hidden])');
  const table = tableAround(focused);
  if (otherRowAt(focused) || focused.closest('.part, canvas')) return null;
  if (table?.isCompact || (pane.header.contains(focused) && focused.matches('a, button')))
    return pane.header;
  if (table) return table.grid === focused ? panel : null;
  return panel ?? (document.querySelector('.bulk:not([hidden])') ? null : pane.header);
}

/**
 * Returns the action with this key, from a visible button or from the menu of one. A disabled
 * action says why.
 * @param {Element | null} scope
 * @param {string} key
 * @returns {(() => unknown) | undefined}
 */
function actionIn(scope, key) {
  for (const button of [...scope?.querySelectorAll('button') ?? []].filter(isVisible)) {
    if (button.ariaKeyShortcuts === key)
      return () => (button.disabled ? sayWhyDisabled(button) : button.click());
    for (const item of button.disabled ? [] : menus.get(button)?.() ?? []) {
      if (typeof item !== 'object' || item?.key !== key || (item.needs && isPast())) continue;
      const reason = item.needs && (whyDisabled(item.needs, button) || item.whyNot);
      return () => (reason ? say(reason) : runAction(button, item));
    }
  }
  return undefined;
}

/** @param {Element | null | undefined} button */
function sayWhyDisabled(button) {
  const need = /** @type {import('../core/api.js').Need} */ (button?.getAttribute('data-writes'));
  const reason = button && need && whyDisabled(need, button);
  if (reason) say(reason);
}

// A disabled button gets no click, and a phone shows no tooltip.
document.addEventListener('pointerup', ({clientX, clientY}) =>
  sayWhyDisabled(document.elementFromPoint(clientX, clientY)?.closest('button:disabled')), true);

/**
 * Returns the action that edits or removes a table's selection, or else the row under its cursor.
 * @param {Element} focused
 * @param {string} key
 */
function rowActionAt(focused, key) {
  const table = tableAround(focused);
  if (!table?.hasSelection || (key !== 'e' && key !== 'Delete')) return undefined;
  const change = async (isRow = false) =>
    (await screenOf('table/table-tools')).changeSelected(table, key === 'Delete', isRow);
  if (table.selected.size > 0) return () => perform(table.bulk, () => change());
  if (!otherRowAt(focused)?.object) return undefined;
  return () => {
    table.toggle(table.active, false);
    return perform(table.bulk, () => change(true)).finally(() => table.select([]));
  };
}

export async function showKeys() {
  const others = [
    ['Arrow keys', 'Move through a table or the map (also Home, End, PageUp, PageDown)'],
    ['→', 'Expand a network'], ['←', 'Collapse a network, or go to its parent'],
    ['Space', 'Select a row. Hold Shift to select a range of rows'],
    ['Ctrl+A', 'Select all rows'], ['Ctrl+C', 'Copy the selected rows'],
    ['Enter', 'Open the row'], ['Esc', 'Close or go back']];
  const lines = [['/', 'Search (also Ctrl+K)'],
    ...Object.entries(letters).map(([key, [text]]) => [key, text]),
    ['?', 'Show keyboard shortcuts'], ...others];
  const isOff = localStorage.getItem(lettersName) === 'off';
  await (await screenOf('forms/dialogs')).ask('Keyboard shortcuts', 'Done',
      [{name: 'on', label: 'Enable single-key shortcuts', type: 'checkbox', checked: !isOff}],
      async ({on}) => localStorage.setItem(lettersName, on ? 'on' : 'off'),
      {vrf: '', text: make('dl', {class: 'pairs'},
          ...lines.flatMap(([key, text]) => [make('dt', {}, make('kbd', {}, key)),
            make('dd', {}, text)]))});
}

/** @param {KeyboardEvent} event @returns {(() => unknown) | undefined} */
function actionOf({key, ctrlKey, metaKey, altKey, shiftKey, target}) {
  // A closed dialog keeps the focus until the browser draws the next frame.
  const focused = /** @type {Element} */ (target).closest('dialog') ? document.body :
    /** @type {Element} */ (target);
  const isControl = ctrlKey || metaKey;
  if (isControl && key === 'k') return focusSearch;
  if (altKey || focused.closest('input:not([type=checkbox]), textarea, [role=menu]'))
    return undefined;
  if (isControl)
    return key === 'z' && !shiftKey ? actionIn(document.querySelector('.toast'), 'Control+Z') :
      undefined;
  // Keys that are typed ahead are meant for the dialog that is about to open.
  if (focused.closest('form, select') || isActionPending()) return undefined;
  if (key !== 'Delete' && localStorage.getItem(lettersName) === 'off') return undefined;
  if (key === '/') return focusSearch;
  if (key === '?') return () => perform(null, showKeys);
  return rowActionAt(focused, key) ??
    (Object.hasOwn(letters, key) ? actionIn(letters[key][1](focused), key) : undefined);
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  if (event.key === 'Escape' && place().sel && !document.querySelector('dialog')) go({sel: ''});
  const act = document.querySelector('dialog[open]') ? undefined : actionOf(event);
  if (!act) return;
  event.preventDefault();
  if (!event.repeat) void act();
}

/** @param {() => void} search focuses the search box */
export function listenToKeys(search) {
  focusSearch = search;
  document.addEventListener('keydown', onKey);
  document.addEventListener('dragover', (event) => event.preventDefault());
  document.addEventListener('drop', async (event) => {
    event.preventDefault();
    const file = event.dataTransfer?.files[0];
    if (file && canWrite('allocator'))
      await perform(null, async () =>
        (await screenOf('import/import')).importFile(file, place().vrf, actions.changed));
  });
}
