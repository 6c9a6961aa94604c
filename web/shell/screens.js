// The table of screens. Each screen is a module that exports `show(element, context)`.
import {isNetworkView} from '../core/place.js';

/**
 * @typedef {import('../core/place.js').Place} Place
 * @typedef {Set<string> | 'all'} Changes the IDs of networks whose addresses changed, or everything
 *
 * @typedef {object} Actions
 * @property {() => Promise<void>} changed reloads the screen after a write
 * @property {(cidr: string, vrf?: string) => void} choose opens a network
 * @property {(ip: string, vrf?: string) => Promise<void>} openAddress
 * @property {(cidr: string, vrf?: string) => Promise<void>} makeNetwork
 * @property {() => string} vrf
 *
 * @typedef {object} Context
 * @property {Place} place
 * @property {Changes | null} changes is null if only the place has changed
 * @property {() => boolean} isCurrent returns false after the user has moved on
 * @property {Actions} actions
 *
 * @typedef {object} Code
 * @property {(element: HTMLElement, context: Context) => Promise<unknown>} show
 * @property {(ids: Set<string>) => boolean} [shows] whether changes in these networks are visible
 * @property {(element: HTMLElement, context: Context) => Promise<string[] | void>} [poll] checks
 *   for changes that the stream does not report, and returns the IDs of the affected networks
 *
 * @typedef {object} Screen
 * @property {keyof Modules} module
 * @property {string} title
 * @property {string} [page] the view of the link that the bar highlights
 * @property {'plan' | 'addresses'} follows with `plan`, address changes cause no live update
 * @property {'' | 'fills' | 'bare'} layout `fills` and `bare` have the height of the window
 * @property {boolean} [hasTree]
 */

/** @type {Record<string, Screen>} */
const screens = {
  overview: {module: 'overview/overview', title: 'Overview', page: 'net', follows: 'addresses',
    layout: ''},
  networks: {module: 'networks/network-page', title: 'Networks', page: 'networks',
    follows: 'addresses', layout: 'bare'},
  addresses: {module: 'networks/network-page', title: 'Addresses', page: 'networks',
    follows: 'addresses', layout: 'bare'},
  network: {module: 'networks/network-page', title: 'Network', page: 'networks',
    follows: 'addresses', layout: 'bare', hasTree: true},
  sites: {module: 'labels/sites', title: 'Sites', page: 'sites', follows: 'addresses', layout: ''},
  tenants: {module: 'labels/sites', title: 'Tenants', page: 'sites', follows: 'addresses',
    layout: ''},
  labels: {module: 'labels/sites', title: 'Labels', page: 'sites', follows: 'addresses',
    layout: ''},
  vlans: {module: 'vlans/vlans', title: 'VLANs', page: 'vlans', follows: 'plan', layout: 'fills'},
  activity: {module: 'activity/activity', title: 'Activity', page: 'activity', follows: 'addresses',
    layout: ''},
  system: {module: 'system/system', title: 'System', page: 'system', follows: 'plan', layout: ''},
  cluster: {module: 'system/cluster', title: 'Cluster', page: 'system', follows: 'plan',
    layout: ''},
  search: {module: 'shell/search', title: 'Search', follows: 'addresses', layout: 'fills'},
  tokens: {module: 'access/tokens', title: 'Personal tokens', follows: 'plan', layout: ''},
};

/** Returns the screen that shows a place. An unknown view leads to the overview. */
export function screenAt(/** @type {Place} */ {view, cidr}) {
  if (cidr && isNetworkView(view)) return screens.network;
  return Object.hasOwn(screens, view) && view !== 'network' ? screens[view] : screens.overview;
}

/** Whether a place shows current data even at an earlier time. */
export const showsPresent = (/** @type {Place} */ {view}) =>
  ['system', 'cluster', 'tokens', 'search', 'reservations', 'plan'].includes(view);

/** Returns the title of the browser's tab. */
export function titleAt(/** @type {Place} */ place) {
  const isNamed = isNetworkView(place.view) || ['sites', 'tenants'].includes(place.view);
  return `${(isNamed && place.cidr) || place.q || screenAt(place).title} · ipam`;
}
