// The menus of an import's preview, and the focus of its controls while they are redrawn.
import {builtInKeys, definitions} from '../core/custom-fields.js';
import {make} from '../core/elements.js';

const namedKeys = ['site', 'tenant', 'role', 'vlan_name', 'vlan_group'].map(
    (key) => `metadata.${key}`);
const columnFields = ['cidr', 'mask', 'gateway', 'ip', 'end_ip', 'range', 'start', 'end',
  'dhcp_range', 'dhcp_start', 'dhcp_end', 'hostname', 'name', 'mac', 'description', 'comments',
  'owner', 'reason', 'tags', 'status', 'expires_at', 'vrf', 'vlan', ...namedKeys, 'ignore'];

/** Returns the fields to which a column can be mapped. @param {string} header */
export const fieldsFor = (header) => [...columnFields,
  ...definitions.filter(({key}) => !builtInKeys.includes(key)).map(({key}) => `metadata.${key}`),
  `metadata.${header.toLowerCase().replace(/\s+/g, ' ')}`];

/**
 * @param {string} label
 * @param {string[]} options
 * @param {string} chosen
 * @param {(value: string) => void} act
 * @param {string} [name] identifies the menu for `keepingFocus()`
 */
export function menu(label, options, chosen, act, name) {
  const select = make('select',
      {'aria-label': label, 'data-focus': name, onchange: () => act(select.value)},
      ...[...new Set([...options, chosen])].map((value) => make('option',
          {value, selected: value === chosen}, value.replace(/^metadata\./,
              namedKeys.includes(value) ? '' : 'metadata: ') || '(not read)')));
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
