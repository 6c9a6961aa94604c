// Handles the keyboard shortcuts that work on every screen, and files that are dropped on the
// window.
import {canWrite, screenOf} from '../core/api.js';
import {copy, make} from '../core/elements.js';
import {actions} from './navigation.js';
import {pane} from '../networks/network-page.js';
import {go, isNetworkView, place} from '../core/place.js';

// The storage key of the setting for single-key shortcuts. The value "off" disables them.
const lettersName = 'ipam-letters';

/**
 * `sheet` returns the address panel if it is open.
 * @type {{focusSearch: () => void, sheet: () => import('../addresses/sheet.js').Sheet | null}}
 */
let page;

function isOnNetwork() {
  const {view, cidr} = place();
  return isNetworkView(view) && cidr !== '' && pane.header.isConnected;
}
const canAllocate = () => isOnNetwork() && canWrite('allocator', pane.header);
const canManage = () => isOnNetwork() && canWrite('editor', pane.header);
function canChangeShown() {
  const sheet = page.sheet();
  return sheet ? canWrite(sheet.needs, sheet.element) : canManage();
}

/**
 * Each shortcut has a description, an action and, optionally, a check of whether it applies.
 * @type {Record<string, [string, () => unknown, (() => boolean)?]>}
 */
const letters = {
  '/': ['Search (also Ctrl+K)', () => page.focusSearch()],
  a: ['Allocate the next free address', () => pane.allocate(''), canAllocate],
  c: ['Add subnets to this network', () => pane.carve(), canManage],
  r: ['Reserve addresses', () => pane.reserve(place().sel), canManage],
  e: ['Edit the address or network that is shown', () => (page.sheet() ?? pane).edit(),
    canChangeShown],
  Delete: ['Release the address or delete the network that is shown',
    () => (page.sheet() ? page.sheet()?.release() : pane.remove()), canChangeShown],
  y: ['Copy the address or CIDR', () => copy(place().sel || place().cidr),
    () => place().sel !== '' || isOnNetwork()],
  n: ['Create a network', () => actions.makeNetwork(''), () => canWrite('editor')],
  '?': ['Show keyboard shortcuts', () => showKeys()],
};

export async function showKeys() {
  const others = [
    ['Arrow keys', 'Move through a table or the map (also Home, End, PageUp, PageDown)'],
    ['→', 'Expand a network'], ['←', 'Collapse a network, or go to its parent'],
    ['Space', 'Select a row. Hold Shift to select a range of rows'],
    ['Ctrl+A', 'Select all rows'], ['Ctrl+C', 'Copy the selected rows'],
    ['Enter', 'Open the row'], ['Esc', 'Close or go back']];
  const lines = [...Object.entries(letters).map(([key, [text]]) => [key, text]), ...others];
  const isOff = localStorage.getItem(lettersName) === 'off';
  await (await screenOf('forms/dialogs')).ask('Keyboard shortcuts', 'Done',
      [{name: 'on', label: 'Enable single-key shortcuts', type: 'checkbox', checked: !isOff}],
      async ({on}) => localStorage.setItem(lettersName, on ? 'on' : 'off'),
      {text: make('dl', {class: 'pairs'},
          ...lines.flatMap(([key, text]) => [make('dt', {}, make('kbd', {}, key)),
            make('dd', {}, text)]))});
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  const target = /** @type {Element} */ (event.target);
  if (event.key === 'Escape' && page.sheet() && !document.querySelector('dialog'))
    return go({sel: ''});
  const isSearch = event.key === 'k' && (event.ctrlKey || event.metaKey);
  // Ignore a closed dialog, because it keeps the focus until the browser draws the next frame.
  const isTyping = !target.closest('dialog:not([open])') &&
    target.closest('input, select, textarea, dialog, [role=menu]');
  if (!isSearch && (isTyping || event.ctrlKey || event.metaKey || event.altKey)) return undefined;
  if (!isSearch && event.key !== 'Delete' && localStorage.getItem(lettersName) === 'off')
    return undefined;
  const shortcut = letters[isSearch ? '/' : event.key];
  if (!shortcut || shortcut[2]?.() === false) return undefined;
  event.preventDefault();
  return void shortcut[1]();
}

/** @param {typeof page} given */
export function listenToKeys(given) {
  page = given;
  document.addEventListener('keydown', onKey);
  document.addEventListener('dragover', (event) => event.preventDefault());
  document.addEventListener('drop', async (event) => {
    event.preventDefault();
    const file = event.dataTransfer?.files[0];
    if (file && canWrite('allocator'))
      await (await screenOf('import/import')).importFile(file, place().vrf, actions.changed);
  });
}
