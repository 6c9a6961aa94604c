// The warning that a host is about to get the first address of a subnet without a gateway, which
// often belongs to the router.
import {formatAddress, parseAddress, parsePrefix, sizeOf} from '../core/addresses.js';
import {Refusal, Unconfirmed, newKey, permissionIn, read, reload, screenOf, write} from
  '../core/api.js';
import {fill, make} from '../core/elements.js';

const {Objection, announce} = await screenOf('forms/dialogs');

const linkSizeMax = 4n; // Both ends of a point-to-point link are routers.
const warning = 'This subnet has no gateway, and its first address often belongs to the router.';

/** @typedef {(network: Api.Network) => void} Recorded is called after the gateway is recorded */

/** Returns the first address of a subnet that lacks a gateway. @param {Api.Network} network */
function likelyRouter({cidr, gateway, pool}) {
  const prefix = parsePrefix(cidr);
  if (!prefix || gateway || pool || sizeOf(prefix) <= linkSizeMax) return null;
  return {...prefix, value: prefix.value + 1n};
}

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
 * Returns the button that records the gateway and updates the surrounding form.
 * @param {Api.Network} network
 * @param {string} gateway
 * @param {Recorded} [recorded]
 */
async function recordButton(network, gateway, recorded) {
  let isBusy = false;
  const onclick = async () => {
    const {form} = button;
    const problem = button.closest('dialog')?.querySelector('.problem');
    if (isBusy || !problem) return;
    isBusy = true;
    try {
      const changed = await recordGateway(network.id, gateway);
      fill(problem);
      recorded?.(changed);
      form?.dispatchEvent(new window.Event('input'));
      form?.querySelector('input')?.focus();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      fill(problem, error instanceof Unconfirmed ? error.message :
        `Recording the gateway failed: ${error.message}`);
    } finally {
      isBusy = false;
    }
  };
  /** @type {HTMLButtonElement} */
  const button = make('button', {type: 'button', class: 'do', 'data-writes': 'editor', onclick,
    'data-permission': await permissionIn(network)}, `Record ${gateway} as the gateway`);
  return button;
}

/**
 * Returns the warning for a preview, or null if none is needed.
 * @param {Api.Network} network
 * @param {(string | null | undefined)[]} chosen the addresses that the hosts would get
 * @param {Recorded} [recorded]
 */
export async function gatewayOffer(network, chosen, recorded) {
  const router = likelyRouter(network);
  if (!router || !chosen.includes(formatAddress(router))) return null;
  return make('div', {class: 'gateway-offer'}, make('p', {class: 'warn'}, warning),
      make('p', {}, await recordButton(network, formatAddress(router), recorded)));
}

/**
 * Throws the warning as an Objection. A dry run finds the address, so other errors come first.
 * @param {Api.Network} network
 * @param {Record<string, any>} body of the request that allocates
 * @param {import('../forms/dialogs.js').Once} once
 * @param {Recorded} recorded
 */
export async function checkGateway(network, body, {isRepeat, accepted}, recorded) {
  const router = likelyRouter(network);
  const lowest = parseAddress(body.ip ?? body.range_start ?? '')?.value ?? 0n;
  if (!router || lowest > router.value || isRepeat || accepted.has('gateway')) return;
  const {data: {ip}} = await write('POST', 'allocations', {...body, dry_run: true}, {key: ''});
  if (ip !== formatAddress(router)) return;
  throw new Objection('gateway', warning, undefined, await recordButton(network, ip, recorded));
}
