// The dialog that moves one or many hosts to other addresses in one write. The server copies the
// current details of each host, so a move never loses a change that someone else has just made.
import {formatPrefix, parseAddress} from '../core/addresses.js';
import {read, screenOf, write} from '../core/api.js';
import {counted, hostName, make, networkName} from '../core/elements.js';

const [{ask, reviewedWrite, warningLines}, {blockOf, fullAddress, invalid, readOptional}, {explain},
  {previewTable}, {gatewayOffer}] = await Promise.all([
  screenOf('forms/dialogs'), screenOf('forms/fields'),
  screenOf('addresses/address-forms'), screenOf('table/bulk'),
  screenOf('addresses/gateway-offer')]);

const suggestionsMax = 200;

/**
 * @typedef {import('../forms/dialogs.js').Values} Values
 * @typedef {{cidr: string, vrf: string}} Source
 */

/**
 * Returns the request fields for what the user has typed, and the CIDR of the destination.
 * @param {Values} values
 * @param {Source} source
 * @param {number} count of hosts
 */
async function destinationOf({to, keep}, {cidr, vrf}, count) {
  const block = blockOf(to);
  if (block) {
    const target = formatPrefix(block);
    const [network] = (await read('networks', {vrf, cidr: target})).data;
    if (!network) throw invalid(`There is no network ${target} in VRF ${vrf}.`);
    return {cidr: target, network, isRandom: !keep && network.strategy === 'random',
      fields: {network_id: network.id, ...(keep && {keep_offset: true})}};
  }
  if (count > 1) throw invalid(`"${to}" is not a network. Enter a CIDR such as ${cidr}.`);
  const typed = fullAddress(to, cidr);
  if (!parseAddress(typed)) throw invalid(`"${typed}" is not a complete IP address or a CIDR.`);
  /** @type {Api.AddressInfo} */
  const {ip, network} = (await read(`addresses/${typed}`, {vrf})).data;
  if (!network) throw invalid(`No network in VRF ${vrf} contains ${ip}.`);
  return {cidr: network.cidr, fields: {network_id: network.id, ip}};
}

/** Suggests the networks of the same address family that can have hosts. @param {Source} source */
function networksNear({cidr, vrf}) {
  /** @type {Promise<Api.Network[]> | undefined} */
  let networks;
  const query = {vrf, family: cidr.includes(':') ? 6 : 4, status: 'active', limit: suggestionsMax};
  const load = () => /** @type {Promise<Api.Network[]>} */ (readOptional('networks', query));
  return async () => (await (networks ??= load())).filter((one) => one.cidr !== cidr)
      .map((one) => [one.cidr, networkName(one)]);
}

/**
 * @param {Api.Allocation[]} hosts
 * @param {Source} [given] the network that supplies the VRF and completes short addresses
 * @returns {Promise<{ip: string, cidr: string} | null>} the first host's new address and network.
 *   `ip` is empty if the response was lost.
 */
export async function moveHosts(hosts, given) {
  /** @type {Source} */
  const source = given ?? (await read(`networks/${hosts[0].network_id}`)).data;
  const isOne = hosts.length === 1;
  const what = isOne ? hostName(hosts[0]) || hosts[0].ip : counted(hosts.length, 'host');
  const request = {op: 'allocation.move', ids: hosts.map(({id}) => id)};

  const refused = (/** @type {unknown} */ error, /** @type {object} */ fields) =>
    explain(error, 'ip' in fields || 'keep_offset' in fields, '',
        {path: 'bulk', body: {...request, ...fields}});

  let shown = {values: '', ips: ''};
  const ipsOf = (/** @type {{new_ip?: string}[]} */ rows) => rows.map((one) => one.new_ip).join();

  const preview = async (/** @type {Values} */ values) => {
    /** @type {{title: string, name: string, new_ip?: string}[]} */
    let rows = hosts.map((one) => ({title: one.ip, name: hostName(one) || one.description}));
    /** @type {string[]} */
    let warnings = [];
    let offer = null;
    if (values.to) {
      const {fields, network, isRandom} = await destinationOf(values, source, hosts.length);
      const trial = await write('POST', 'bulk', {...request, ...fields, dry_run: true}, {key: ''})
          .catch((error) => refused(error, fields));
      [rows, warnings] = [trial.data.objects, trial.warnings];
      if (isRandom) rows = rows.map((one) => ({...one, new_ip: 'random'}));
      else shown = {values: JSON.stringify(values), ips: ipsOf(rows)};
      if (network && !values.keep)
        offer = await gatewayOffer(network, rows.map((one) => one.new_ip));
    }
    const table = previewTable('Hosts that will move', ['Host', 'Address', 'New address'],
        rows.map(({name, title, new_ip: ip}) =>
          [name, make('span', {class: 'mono'}, title), ip && make('b', {class: 'mono'}, `→ ${ip}`)]));
    return make('div', {}, offer, table, ...warningLines(warnings));
  };

  return ask(`Move ${what}`, 'Move', [
    {name: 'to', label: isOne ? 'New address' : 'Destination network', required: true, isMono: true,
      suggest: networksNear(source), hint: isOne ?
        'Enter an address, or the CIDR of a network for its next free address.' :
        'Enter a CIDR. The hosts get its next free addresses.'},
    ...(isOne ? [] : [{name: 'keep', type: 'checkbox',
      label: 'Keep the host part of each address, so that .77 stays .77'}]),
  ], async (values, once) => {
    const {cidr, fields} = await destinationOf(values, source, hosts.length);
    if ('ip' in fields && fields.ip === hosts[0].ip)
      throw invalid(`${fields.ip} is the current address. Enter another one.`);
    const {data} = await reviewedWrite('POST', 'bulk',
        {...request, ...fields, ...(once.accepted.has('force') && {force: true})}, once)
        .catch((error) => refused(error, fields));
    // Another write can still come between the last check of the preview and the move.
    const differs = data.objects && shown.values === JSON.stringify(values) &&
      shown.ips !== ipsOf(data.objects);
    return {ip: data.objects?.[0].new_ip ?? ('ip' in fields ? fields.ip : ''), cidr, differs};
  }, {preview, isPreviewBinding: true,
    subtitle: `All details move too. The old ${isOne ? 'address is' : 'addresses are'} released.`,
    said: ({ip, cidr, differs}) => `Moved ${what} ${isOne ? `from ${hosts[0].ip} ` : ''}` +
      `to ${(isOne && ip) || cidr}.` +
      (differs ? ' The result differs from the preview, so check the new addresses.' : '')});
}
