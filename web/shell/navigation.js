// The actions that lead from any screen to a network or an address.
import {Refusal, read, reload, screenOf} from '../core/api.js';
import {perform} from '../core/elements.js';
import {isParent} from '../networks/network.js';
import {beginNavigation, go, isNetworkView, linkTo, place} from '../core/place.js';

/** Opens a network, or the overview of the VRF if `cidr` is empty. */
const choose = (/** @type {string} */ cidr, vrf = place().vrf) =>
  go({vrf, view: 'net', cidr, ...(!cidr && {vrfs: ''})});

/** Shows an address in the most specific network that contains it. */
async function openAddress(/** @type {string} */ ip, vrf = place().vrf) {
  const isWanted = beginNavigation();
  const {data: {network, ip: sel}} = await read(`addresses/${ip}`, {vrf});
  if (!isWanted()) return;
  const now = place();
  const isHere = isNetworkView(now.view) && now.vrf === vrf && now.cidr === network?.cidr;
  const isListed = (network && isParent(network)) || (isHere && now.view === 'addresses');
  go({vrf, view: isListed ? 'addresses' : 'net', cidr: network?.cidr ?? '', sel,
    zoom: isHere ? now.zoom : ''});
}

/** Rows and suggestions start this action too. */
const makeNetwork = (/** @type {string} */ cidr, vrf = place().vrf) =>
  perform(document.querySelector('button:focus'), () => createNetwork(cidr, vrf));

async function createNetwork(/** @type {string} */ cidr, /** @type {string} */ vrf) {
  const made = await (await screenOf('networks/network-forms')).makeNetwork(vrf, cidr);
  if (!made) return;
  choose(made[0].cidr, made[0].vrf);
  await reload();
}

/** @type {import('./screens.js').Actions} */
export const actions = {choose, openAddress, makeNetwork, changed: reload, vrf: () => place().vrf};

/**
 * Opens the object of a link such as `#/find/alloc-7`. For a deleted object, it opens the object's
 * history.
 * @param {string} name an ID, a CIDR or an address
 * @param {string} vrf
 */
export async function followLink(name, vrf) {
  const isWanted = beginNavigation();
  const target = await placeOfLink(name, vrf);
  if (isWanted()) location.replace(linkTo(target));
}

async function placeOfLink(/** @type {string} */ name, /** @type {string} */ vrf) {
  if (name.startsWith('vlan-')) return {vrf, view: 'vlans', cidr: name};
  try {
    if (name.startsWith('alloc-')) {
      const {data} = await read(`allocations/${name}`);
      const {data: network} = await read(`networks/${data.network_id}`);
      return {vrf: network.vrf, cidr: network.cidr, sel: data.ip,
        view: isParent(network) ? 'addresses' : 'net'};
    }
    if (name.startsWith('net-')) {
      const {data} = await read(`networks/${name}`);
      return {vrf: data.vrf, view: 'net', cidr: data.cidr};
    }
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 404) throw error;
    return {vrf, view: 'activity', cidr: name};
  }
  if (name.includes('/')) return {vrf, view: 'net', cidr: name};
  const {data: {network}} = await read(`addresses/${name}`, {vrf});
  return {vrf, cidr: network?.cidr ?? '', sel: name,
    view: network && isParent(network) ? 'addresses' : 'net'};
}
