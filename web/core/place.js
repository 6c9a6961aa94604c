// Parses and builds the URL of the current view, which this code calls a "place". The URL fragment
// holds everything that a link must reproduce, for example
// `#/vrf/default/net/10.0.0.0/16?sel=10.0.0.7&networks.filter=site%3DLondon`.
import {formatAddress, formatPrefix, parseAddress, parsePrefix} from './addresses.js';

/**
 * @typedef {{vrf: string, view: string, cidr: string, sel: string, at: string, by: string,
 *   draft: string, zoom: string, q: string} & Record<string, string>} Place
 *   `view` names a screen (see screens.js) or a tab of the network `cidr`. On other screens, `cidr`
 *   names their object, such as a site. `sel` is the open address, `at` is a time in UTC, `by` is a
 *   user, `draft` belongs to the planner, `zoom` to the map, and `q` to the search. `from` and `to`
 *   are days of the activity. `vrfs` is `all` if the user has chosen "All VRFs". The other names,
 *   such as `addresses.sort`, hold the state of tables.
 */

const viewParts = {sel: '', by: '', draft: '', zoom: '', q: '', from: '', to: ''};

export const isNetworkView = (/** @type {string} */ view) =>
  ['net', 'subnets', 'addresses', 'reservations', 'plan', 'history', 'details'].includes(view);

/**
 * Returns the VRF that lists are limited to, or an empty string for all VRFs. A network and an
 * earlier time are always shown in one VRF.
 */
export const listedVrf = ({vrf, vrfs, view, cidr, at} = place()) =>
  (vrfs !== 'all' || at || (cidr && isNetworkView(view)) ? vrf : '');

/** Returns the VRF of the networks and addresses in view, or an empty string if there is none. */
export function vrfInView() {
  const {vrf, view, cidr, sel} = place();
  if (sel || (cidr && isNetworkView(view))) return vrf;
  return view === 'networks' || view === 'addresses' ? listedVrf() : '';
}

/** Names the VRFs of these objects. One without a `vrf` is in the VRF in view. */
export const vrfsOf = (/** @type {any[]} */ objects, otherwise = vrfInView()) =>
  [...new Set(objects.map((one) => one?.vrf ?? otherwise))].filter(Boolean).join(', ');

let vrfCount = 0;
export const setVrfCount = (/** @type {number} */ count) => void (vrfCount = count);
export const hasSeveralVrfs = () => vrfCount > 1;

/** Like listedVrf(), for data that also has parts without a VRF. The only VRF is no limit. */
export const limitingVrf = () => (hasSeveralVrfs() ? listedVrf() : '');

/** @param {string} text */
function decoded(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // Keep the undecodable text, so that a truncated link still opens.
  }
}

/**
 * Converts a time to UTC, or returns an empty string if it is invalid. A time without a zone is
 * read as UTC, so that a link means the same to every user.
 */
function utcOf(/** @type {string} */ text) {
  const time = new Date(/T[\d:.]+$/.test(text) ? `${text}Z` : text);
  return Number.isNaN(time.getTime()) ? '' : time.toISOString().replace('.000', '');
}

/** @returns {Place} */
export function place() {
  const [, path, query] = /^([^?]*)\??(.*)$/.exec(location.hash) ?? [];
  const [, vrf = 'default', view = 'net', name = ''] =
    /^#\/vrf\/([^/]+)(?:\/([a-z]+)?(?:\/(.+))?)?$/.exec(path) ?? [];
  const more = Object.fromEntries(new URLSearchParams(query));
  const prefix = !['sites', 'tenants'].includes(view) && parsePrefix(decoded(name));
  const address = parseAddress(more.sel ?? '');
  return {...viewParts, vrfs: '', ...more, vrf: decoded(vrf), view,
    at: utcOf(more.at ?? ''), cidr: prefix ? formatPrefix(prefix) : decoded(name),
    sel: address ? formatAddress(address) : ''};
}

/**
 * Returns a link to the current place with some parts changed. If the view or the network changes,
 * the URL parts that belong to the old one are dropped. Column choices for one network's tables
 * apply only to that network. The filter of the network list is kept, except on the overview.
 * @param {Partial<Place>} change
 */
export function linkTo(change) {
  const now = place();
  const isLeaving = [listedVrf(now) && 'vrf', 'vrfs', 'view', 'cidr'].some((part) =>
    part in change && change[part] !== now[part] && (part !== 'cidr' || isNetworkView(now.view)));
  if ('view' in change) Object.assign(now, {sel: '', by: '', draft: ''});
  if (isLeaving && !(now.view === 'vlans' && change.view === 'vlans')) {
    Object.assign(now, viewParts);
    for (const name of Object.keys(now))
      if (name.endsWith('.filter') && name !== 'networks.filter') delete now[name];
  }
  if ('cidr' in change && change.cidr !== now.cidr)
    for (const name of ['addresses.columns', 'subnets.columns']) delete now[name];
  const {vrf, view, cidr, ...rest} = /** @type {Place} */ ({...now, ...change});
  const isOverview = view === 'net' && !cidr;
  if (isOverview) for (const part of ['filter', 'sort']) rest[`networks.${part}`] = '';
  if (listedVrf({...rest, vrf, view, cidr}))
    for (const name of ['networks.sort', 'addresses.sort'])
      if (/^-?vrf$/.test(rest[name])) rest[name] = ''; // One VRF has no such column.
  const more = new URLSearchParams(Object.entries(rest).filter(([, value]) => value)).toString()
      .replace(/%3A|%2C/g, decodeURIComponent);
  const name = encodeURIComponent(cidr).replace(/%3A|%2F/g, decodeURIComponent);
  const path = isOverview ? '' : `/${view}${name && `/${name}`}`;
  return `#/vrf/${encodeURIComponent(vrf)}${path}${more && `?${more}`}`;
}

export const go = (/** @type {Partial<Place>} */ change) => void (location.hash = linkTo(change));

/** Identifies what is in view, apart from the state of its tables. */
export const viewKey = ({sel, at} = place()) => `${location.hash.split('?')[0]} ${sel} ${at}`;

let navigations = 0;

/**
 * Begins a navigation that must first wait for a response. The returned function checks that the
 * user has not gone elsewhere since.
 */
export function beginNavigation() {
  ++navigations;
  const state = () => `${navigations} ${viewKey()}`;
  const before = state();
  return () => state() === before;
}
