// How a network is shown in a table and in its header: its capacity, its VLAN and its columns.
import {parsePrefix} from '../core/addresses.js';
import {Refusal, read} from '../core/api.js';
import {icon, make, networkName} from '../core/elements.js';
import {linkTo} from '../core/place.js';
import {metadataColumn, tagsColumn} from '../table/table-layout.js';
import {networkLink, vlanLink} from '../core/widgets.js';
import {figureText, forecastOf, fullAt, isMeasured, isRunningOut, listedText, mainSupply, percentOf,
  supplyBar, supplyNames, unitOf} from './capacity.js';

// A network of up to this many addresses is a point-to-point link, as in GET /stats/fullest.
const linkAddressesMax = 4;
const vlansMax = 2000; // the maximum number of VLANs whose names are loaded for a table

/** @typedef {import('../table/table-layout.js').Column} Column */

export const prefixOfNetwork = (/** @type {{cidr: string}} */ {cidr}) =>
  /** @type {import('../core/addresses.js').Prefix} */ (parsePrefix(cidr));

/**
 * Returns whether a network holds subnets, a point-to-point link or hosts.
 * @param {Api.Network} network
 */
function holdsOf({cidr, status, children_count: subnets}) {
  if (subnets || status === 'container') return 'subnets';
  const hostBits = (cidr.includes(':') ? 128 : 32) - Number(cidr.split('/')[1]);
  return 2 ** hostBits <= linkAddressesMax ? 'link' : 'hosts';
}

/**
 * Returns a getter for networks. Its result is undefined if a network has no supply.
 * @template Result
 * @param {(supply: Api.Supply, network: Api.Network) => Result} get
 */
const ofSupply = (get) => (/** @type {Api.Network} */ network) => {
  const supply = mainSupply(network.stats?.capacity);
  return supply && get(supply, network);
};

/** The bar of a network's main supply. */
export const usageOf = ofSupply((supply, network) => supplyBar(network, supply));

const usageText = ofSupply((supply, {cidr}) => listedText(cidr, supply));

/** The narrow tree has room for only an icon or a word. */
const warningMark = ofSupply((supply, {cidr}) => {
  if (!isRunningOut(supply)) return null;
  const title = `Running out: ${supplyNames[supply.kind]}, ${figureText(cidr, supply)}`;
  return make('span', {class: 'usage warn', title, role: 'img', 'aria-label': title},
      supply.state === 'full' ? 'Full' : icon('warn'));
});

const freeText = ofSupply((supply, {cidr}) => {
  const {kind, used, size} = supply;
  return isMeasured(supply) ? unitOf(cidr, kind).amount(BigInt(size) - BigInt(used ?? 0)) : '';
});

/** Is like freeText(), but a spreadsheet can calculate with it. */
const freeCount = ofSupply((supply, {cidr}) => (isMeasured(supply) ?
  unitOf(cidr, supply.kind).count(BigInt(supply.size) - BigInt(supply.used ?? 0)) : ''));

/** A supply that is already full has today's date, so that a spreadsheet can sort the column. */
const fullDate = ofSupply(({state, exhaustion_date: date}) =>
  (state === 'full' ? new Date().toISOString().slice(0, 10) : date));

export const fullInOf = ofSupply((supply) => forecastOf(supply));

/** Sorts by state first, because a pool that is running out has no forecast. */
const fullOrder = ofSupply((supply) => {
  const time = fullAt(supply);
  if (isRunningOut(supply)) return `1 ${Math.min(time, Number.MAX_SAFE_INTEGER)}`;
  return time < Infinity ? `2 ${time}` : null;
});

/** The last columns of an export. */
export const capacityExport = {
  capacity_state: (/** @type {Api.Network} */ one) => one.stats?.capacity?.state,
  capacity_supply: ofSupply(({kind}) => kind),
  capacity_used: ofSupply(({kind, used}, {cidr}) => used === null ? null :
    unitOf(cidr, kind).count(used)),
  capacity_size: ofSupply(({kind, size}, {cidr}) => unitOf(cidr, kind).count(size)),
  full_in: fullDate, capacity_unit: ofSupply(({kind}, {cidr}) => unitOf(cidr, kind).name)};

/**
 * Returns a map from network IDs to their VLANs. It is empty if the user may not list VLANs.
 * @param {import('../core/api.js').Query} query
 * @returns {Promise<Map<string, Api.Vlan>>}
 */
export async function readVlans(query = {}) {
  try {
    /** @type {Api.Vlan[]} */
    const vlans = (await read('vlans', {limit: vlansMax, ...query})).data;
    return new Map(vlans.flatMap((vlan) => (vlan.networks ?? []).map(({id}) => [id, vlan])));
  } catch (error) {
    if (error instanceof Refusal && [400, 403].includes(error.status)) return new Map();
    throw error;
  }
}

/**
 * Returns a link to a network's VLAN. The name is taken from `vlan`, because the copy in the
 * network's metadata can be out of date.
 * @param {Api.Network} network
 * @param {Api.Vlan} [vlan] without it, the link leads to the VLANs with the network's VID
 */
export function vlanOf({metadata: {vlan: vid} = {}}, vlan) {
  if (!vid) return null;
  if (String(vlan?.vid) === vid && vlan)
    return vlanLink(vlan.id, vlan.name ? `${vid} · ${vlan.name}` : vid);
  return make('a', {href: linkTo({view: 'vlans', cidr: '', 'vlans.filter': `vid=${vid}`})}, vid);
}

/**
 * @param {{isCompact: () => boolean, vlanOf: (id: string) => Api.Vlan | undefined}} table
 * @param {number} inset the pixels that the first column needs for indentation
 * @returns {Column[]}
 */
export const networkColumns = (table, inset) => [
  {key: 'cidr', label: 'Network', value: (one) => one.cidr, isMono: true, widthMin: 132,
    extraWidth: inset, cell: (one) => (table.isCompact() ? one.cidr : networkLink(one))},
  {key: 'description', label: 'Description', value: networkName, grows: true,
    isStandard: true, widthMin: 150, phone: 'below', cell: (one) => networkName(one) ||
      (one.metadata?.role && make('span', {class: 'quiet'}, one.metadata.role))},
  {...metadataColumn('site'), isStandard: true, widthMin: 70},
  {...metadataColumn('vlan'), isStandard: true, width: 130,
    cell: (one) => vlanOf(one, table.vlanOf(one.id))},
  {...metadataColumn('tenant'), isStandard: true, widthMin: 70},
  {key: 'used', label: 'Usage', value: usageText, isNumber: true,
    isBar: true, width: 260, isStandard: true, phone: 'end',
    order: ofSupply((supply) => (supply.used === null ? null :
      percentOf(supply) + (isRunningOut(supply) ? 100 : 0))),
    cell: (one) => (table.isCompact() ? warningMark(one) : usageOf(one)) || ''},
  {key: 'free', label: 'Free', value: freeCount, isNumber: true,
    width: 124, isStandard: true, isOptional: true, cell: freeText, copied: freeText,
    order: ofSupply((one) => (isMeasured(one) ? Number(one.size) - Number(one.used) : null))},
  {key: 'full_in', label: 'Full in', value: fullDate, order: fullOrder,
    width: 92, isStandard: true, isDerived: true, cell: fullInOf},
  metadataColumn('role'), tagsColumn,
  {key: 'holds', label: 'Holds', value: holdsOf, isOptional: true, isDerived: true, width: 60},
  ...['Status', 'Gateway', 'Strategy', 'Comments'].map((label) => ({key: label.toLowerCase(), label,
    value: (/** @type {Record<string, unknown>} */ one) => one[label.toLowerCase()],
    isOptional: true, isMono: label === 'Gateway'})),
];

/**
 * Returns the address that automatic allocation would choose. It is empty unless the network
 * allocates its lowest free address.
 * @param {Partial<Api.Network>} network
 */
export const nextAddressOf = ({strategy, stats}) =>
  ((strategy ?? 'first') === 'first' && stats?.first_available) || '';
