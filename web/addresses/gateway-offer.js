// The notice that a host is about to get the first address of a subnet without a gateway, which
// often belongs to the router.
import {formatAddress, parsePrefix, sizeOf} from '../core/addresses.js';
import {Refusal, newKey, permissionIn, read, reload, screenOf, write} from '../core/api.js';
import {fill, make} from '../core/elements.js';

const {announce} = await screenOf('forms/dialogs');

const linkSizeMax = 4n; // Both ends of a point-to-point link are routers.

/**
 * Records the gateway, unless somebody has recorded one since the dialog was opened.
 * @param {string} id of the network
 * @param {string} gateway
 * @returns {Promise<Api.Network>}
 */
async function recordGateway(id, gateway) {
  const path = `networks/${id}`;
  const {data, etag} = await read(path);
  if (!data.gateway) {
    const {revision, warnings} = await write('PATCH', path, {gateway}, {key: newKey(), etag});
    announce([`Recorded ${gateway} as the gateway.`, ...warnings].join(' '), revision);
  }
  void reload();
  return {...data, gateway: data.gateway || gateway, stats: (await read(`${path}/stats`)).data};
}

/**
 * Returns the notice, or null if none is needed. Its button records the gateway, calls `recorded`
 * and updates the surrounding form.
 * @param {Api.Network} network
 * @param {(string | null | undefined)[]} chosen the addresses that the hosts would get
 * @param {(network: Api.Network) => void} [recorded]
 */
export async function gatewayOffer(network, chosen, recorded) {
  const prefix = parsePrefix(network.cidr);
  if (!prefix || network.gateway || network.pool || sizeOf(prefix) <= linkSizeMax) return null;
  const first = formatAddress({...prefix, value: prefix.value + 1n});
  if (!chosen.includes(first)) return null;
  const text = make('p', {class: 'warn', 'aria-live': 'polite'},
      'This subnet has no gateway, and its first address often belongs to the router.');
  let isBusy = false;
  const onclick = async () => {
    if (isBusy) return;
    isBusy = true;
    const form = text.closest('form');
    try {
      const changed = await recordGateway(network.id, first);
      recorded?.(changed);
      form?.dispatchEvent(new window.Event('input'));
      form?.querySelector('input')?.focus();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      fill(text, `Recording the gateway failed: ${error.message}`);
    } finally {
      isBusy = false;
    }
  };
  return make('div', {class: 'gateway-offer', 'data-permission': await permissionIn(network)}, text,
      make('p', {}, make('button', {type: 'button', class: 'do', 'data-writes': 'editor', onclick},
          `Record ${first} as the gateway`)));
}
