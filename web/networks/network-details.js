// The Details tab of a network, with the attributes that are not in its header, and its growth.
import {formatRange, lastOf, maskOf} from '../core/addresses.js';
import {isPast, read, screenOf} from '../core/api.js';
import {customField, customFields, fieldEntries, labelOf} from '../core/custom-fields.js';
import {duration, fill, localTime, make, tagList} from '../core/elements.js';
import {linkTo} from '../core/place.js';
import {leaseImportCommand, unitOf} from './capacity.js';
import {prefixOfNetwork, vlanOf} from './network-columns.js';
import {isParent} from './network.js';
import {card, pairs, siteLink, tenantLink, withLinks} from '../core/widgets.js';

const {showUsage} = await screenOf('networks/usage-chart');

/**
 * Returns the DNS and DHCP settings that a network takes from its ancestors, with their source.
 * @param {Api.Network} network
 * @param {Api.Network[]} ancestors
 */
function inheritedSettings(network, ancestors) {
  /** @type {Map<string, string>} */
  const settings = new Map();
  for (const {cidr, metadata} of ancestors)
    for (const [key, value] of Object.entries(metadata ?? {}))
      if (value && !network.metadata?.[key] && /^(dhcp\.|dns\.(domain|sync|shared)$)/.test(key))
        settings.set(key, `${value} (from ${cidr})`);
  return [...settings];
}

const isDhcpKey = (/** @type {string} */ key) => key.startsWith('dhcp.');

/**
 * Returns the DHCP keys that apply to a network. The server knows them only for the present.
 * @param {Api.Network[]} networks the network, followed by its ancestors
 * @returns {Promise<Api.DhcpOption[]>}
 */
async function readDhcpOptions(networks) {
  const hasKeys = networks.some(({metadata}) => Object.keys(metadata ?? {}).some(isDhcpKey));
  return hasKeys && !isPast() ? (await read(`networks/${networks[0].id}/dhcp-options`)).data : [];
}

/** @param {Api.Network} network @param {Api.DhcpOption[]} options */
const dhcpCard = ({id}, options) => card('DHCP options', [], pairs(options.map((one) => [one.key,
  make('div', {}, one.network_id === id ? one.value : `${one.value} (from ${one.network})`,
      one.name && make('p', {class: 'quiet small'}, one.name),
      one.problem && make('p', {class: 'warn small'}, `This key is ignored: ${one.problem}.`))])));

/**
 * @param {Element} element
 * @param {Api.Network} network
 * @param {Api.Network[]} ancestors the enclosing networks, the largest first
 * @param {Api.Vlan} [vlan]
 */
export async function showDetails(element, network, ancestors, vlan) {
  const options = await readDhcpOptions([network, ...ancestors]);
  const {stats, threshold_percent: threshold, quarantine_seconds: quarantine} = network;
  const prefix = prefixOfNetwork(network);
  const mono = (/** @type {string | false | null | undefined} */ text) =>
    text && make('span', {class: 'mono'}, text);
  const text = (/** @type {string | null | undefined} */ value) => value && withLinks(value);
  const hosts = prefix.family === 4 && prefix.length < 31 && !network.pool && !isParent(network) &&
    formatRange({...prefix, value: prefix.value + 1n}, lastOf(prefix).value - 1n);
  const {site, tenant, role, ...metadata} = network.metadata ?? {};
  // Hide the VLAN name that an import has copied into the metadata, because the copy can be out of
  // date.
  const isShownElsewhere = (/** @type {string} */ key) => customField('network', key) ||
    key === 'vlan' || (Boolean(vlan?.name) && /^vlan[ _-]?name$/i.test(key));
  const others = Object.entries(metadata).filter(([key]) => !isShownElsewhere(key))
      .concat(inheritedSettings(network, ancestors))
      .filter(([key]) => options.length === 0 || !isDhcpKey(key));
  const hasUnknownPool = stats?.capacity?.supplies.some(({used}) => used === null);
  if (!element.firstChild)
    fill(element, make('div', {class: 'attributes'}), make('div', {class: 'growth'}));
  const [attributes, growth] = element.children;
  fill(attributes,
      card('Addresses', [], pairs([
        ['DHCP usage', hasUnknownPool && make('span', {}, 'To measure it, run this regularly: ',
            make('code', {}, leaseImportCommand(network.vrf)))],
        ['Netmask', mono(prefix.family === 4 && maskOf(prefix))], ['Hosts', mono(hosts)],
        ['Gateway', mono(network.gateway)],
        ['Warning threshold', threshold ? `${threshold}%` : ''],
        ['Allocation order', network.strategy],
        ['Pool', network.pool && 'Every address is usable'],
        ['Quarantine', quarantine ? duration(quarantine) : ''],
        ['Vacated', stats?.vacated_ips ? make('a', {href: linkTo({view: 'reservations'})},
            unitOf(network.cidr, null).amount(stats.vacated_ips)) : '']])),
      card('Network', [], pairs([['Description', text(network.description)],
        ['Status', labelOf(network.status)], ['Site', siteLink(site)],
        ['VLAN', vlanOf(network, vlan)], ['Tenant', tenantLink(tenant)], ['Role', role],
        ...fieldEntries(customFields('network'), network),
        ['Tags', network.tags.length > 0 && tagList(network.tags)],
        ['Comments', text(network.comments)], ['Created', localTime(network.created_at)],
        ['ID', mono(network.id)]])),
      options.length > 0 && dhcpCard(network, options),
      others.length > 0 && card('Metadata', [],
          pairs(others.map(([key, value]) => [labelOf(key), withLinks(value)]))));
  return showUsage(growth, network);
}
