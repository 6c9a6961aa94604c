// Handles pointer and keyboard input on a map. This module is loaded when the browser is idle.
import {formatAddress, formatPrefix, prefixOf} from '../core/addresses.js';
import {read} from '../core/api.js';
import {fill, hostName} from '../core/elements.js';
import {beginNavigation} from '../core/place.js';
import {zoomOf} from './map.js';

const zoomedMin = 256n; // A click on a cell zooms to at least this many addresses.
const namesAtOnce = 200;

/** @typedef {import('./map.js').AddressMap} AddressMap */

/**
 * Describes the cell under the pointer, and reads host names that the table has not loaded.
 * @param {AddressMap} map
 * @param {number} cell -1 for none
 */
export async function point(map, cell) {
  map.canvas.title = cell < 0 ? '' : map.describe(cell);
  if (map.shown?.data.states?.[cell] !== 'a') return;
  const from = formatAddress(map.rangeOf(cell).first);
  if (map.names.has(from)) return;
  map.names.set(from, '');
  /** @type {{data: Api.Allocation[]}} */
  const {data} = await read('allocations', {network_id: map.network?.id, from, limit: namesAtOnce});
  for (const one of data) map.names.set(one.ip, hostName(one) || one.description);
}

/**
 * Opens the subnet or the address of a cell, or zooms in.
 * @param {AddressMap} map
 * @param {number} cell -1 for none
 */
export async function open(map, cell) {
  const {actions, network, shown} = map;
  if (cell < 0 || !network || !shown) return undefined;
  map.active = cell;
  map.draw();
  const {first, last} = map.rangeOf(cell);
  const subnet = map.subnetAt(cell);
  if (subnet) return actions.openNetwork(subnet.cidr);
  if (shown.data.states) return actions.openAddress(formatAddress(first));
  const block = prefixOf(first, last);
  // Look up the subnet on the server, because the map has loaded only the network's first subnets.
  if (block && shown.data.delegated?.[cell]) {
    const isWanted = beginNavigation();
    /** @type {{data: Api.Network[]}} */
    const {data} = await read('networks', {vrf: network.vrf, contains: formatPrefix(block)});
    if (!isWanted()) return undefined;
    const inner = data.find(({parent_id: parent}) => parent === network.id);
    if (inner) return actions.openNetwork(inner.cidr);
  }
  const isSmall = block && last - first.value < zoomedMin;
  const start = isSmall ? first.value - (first.value % zoomedMin) : first.value;
  const range = [start, isSmall ? start + zoomedMin - 1n : last];
  return actions.zoom(
      zoomOf([...map.path, range.map((value) => formatAddress({...first, value}))]));
}

/** @param {AddressMap} map @param {string} key */
export function press(map, key) {
  if (key === 'Enter') return void open(map, map.active);
  if (key === 'Escape') return map.leave(map.path.length - 1);
  const columns = map.grid?.columns ?? 1;
  const step = {ArrowRight: 1, ArrowLeft: -1, ArrowDown: columns, ArrowUp: -columns,
    PageDown: 8 * columns, PageUp: -8 * columns, Home: -Infinity, End: Infinity}[key] ?? 0;
  map.active = Math.max(0, Math.min(map.active + step, (map.shown?.count ?? 1) - 1));
  map.draw();
  map.reveal(map.active);
  return fill(map.said, map.describe(map.active));
}
