// The "Capacity" card of the overview, which lists networks in the server's order of urgency.
import {screenOf} from '../core/api.js';
import {counted, make, makeSvg, networkName} from '../core/elements.js';
import {linkTo, listedVrf} from '../core/place.js';
import {card, networkLink} from '../core/widgets.js';
import {forecastOf, hasChart, mainSupply, readFullest, supplyBar} from '../networks/capacity.js';

const {cardLink, quiet, table} = await screenOf('core/cards');

const rowsMax = 7;
const yearWeeks = 53;

/**
 * The counts include the networks that are not listed.
 * @typedef {{rows: {network: Api.FullNetwork, supply: Api.Supply}[], runningOut: number,
 *   unknown: number}} Ranking
 */

/** The link target for all networks in a state. @param {'low' | 'unknown'} state */
export const networksWithCapacity = (state) =>
  ({view: 'networks', cidr: '', 'networks.filter': `capacity=${state}`});

/** @param {string} vrf empty for all VRFs @returns {Promise<Ranking>} */
export async function readRanking(vrf) {
  const {data, header} = await readFullest({vrf, limit: rowsMax});
  const rows = data.flatMap((network) => {
    const supply = mainSupply(network.capacity);
    return supply ? [{network, supply}] : [];
  });
  return {rows, runningOut: Number(header('X-Ipam-Running-Out')),
    unknown: Number(header('X-Ipam-Unknown-Capacity'))};
}

/**
 * Draws a year from zero to the supply's size.
 * @param {Api.FullNetwork} network
 * @param {Api.Supply} shown
 */
function sparkline({weeks = [], capacity}, shown) {
  // The weeks lack vacated addresses and the hosts of named ranges, and can belong to another
  // supply.
  const supply = capacity?.supplies.find(({kind}) => kind === shown.kind);
  const lasting = BigInt(supply?.used ?? 0) - BigInt(supply?.vacated ?? 0);
  if (!supply || !lasting || !hasChart(supply, weeks) || BigInt(weeks.at(-1) ?? 0) !== lasting)
    return null;
  const left = yearWeeks - weeks.length;
  const line = weeks.map((used, i) =>
    `${i ? 'L' : 'M'}${left + i} ${1 - Number(used) / Number(supply.size)}`).join('');
  return makeSvg('svg', {class: 'sparkline', viewBox: `0 0 ${yearWeeks - 1} 1`,
    preserveAspectRatio: 'none', 'aria-hidden': 'true'},
  makeSvg('path', {class: 'area', d: `${line}V1H${left}Z`}),
  makeSvg('path', {class: 'steps', d: line}));
}

/** @param {Ranking['rows'][number]} row */
function cellsOf({network, supply}) {
  const {cidr, vrf, metadata: {site}} = network;
  const description = networkName(network);
  const year = sparkline(network, supply);
  return [networkLink(network),
    make('span', {}, !listedVrf() && quiet(`${vrf} · `), description,
        site && quiet(description && ' · ', site)),
    supplyBar(network, supply),
    year && make('a', {href: linkTo({vrf, view: 'details', cidr}), title: 'Show the chart'}, year),
    forecastOf(supply)];
}

/** @param {Ranking} ranking */
export const capacityCard = ({rows, unknown}) => card('Capacity',
    [cardLink('All networks', {view: 'networks'})],
    rows.length === 0 ? make('p', {class: 'quiet'}, 'No subnet that can run out is in use.') :
      table('Capacity', [['Network', 'key'], ['Name', 'desktop fill'],
        ['Usage', 'bar'], ['Year', 'desktop key'], ['Full in', 'key']], rows.map(cellsOf)),
    unknown > 0 && make('p', {class: 'card-foot quiet'}, 'The DHCP pools of ',
        make('a', {href: linkTo(networksWithCapacity('unknown'))}, counted(unknown, 'network')),
        ' have no recent data. Import their leases with ',
        make('code', {}, 'ipam observation import'), '.'));
