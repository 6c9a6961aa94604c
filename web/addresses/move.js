// The dialog that moves one or many hosts to other addresses in one write.
import {formatPrefix, parseAddress} from '../core/addresses.js';
import {read, screenOf, write} from '../core/api.js';
import {counted, hostName, make, networkName} from '../core/elements.js';

const [{ask, reviewedWrite, warningLines}, {blockOf, fullAddress, invalid, readOptional},
  {explain, offerToEndVacated}, {previewTable}, {gatewayOffer}, {Previewed}] = await Promise.all([
  screenOf('forms/dialogs'), screenOf('forms/fields'),
  screenOf('addresses/address-forms'), screenOf('table/bulk'),
  screenOf('addresses/gateway-offer'), screenOf('table/previewed')]);

const {wholeHostFields} = await screenOf('addresses/twins');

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
async function destinationOf({to, keep, whole}, {cidr, vrf}, count) {
  const scope = whole ? {whole_host: true} : {};
  const block = blockOf(to);
  if (block) {
    const target = formatPrefix(block);
    const [network] = (await read('networks', {vrf, cidr: target})).data;
    if (!network) throw invalid(`There is no network ${target} in VRF ${vrf}.`);
    return {cidr: target, network, isRandom: !keep && network.strategy === 'random',
      fields: {network_id: network.id, ...scope, ...(keep && {keep_offset: true})}};
  }
  if (count > 1) throw invalid(`"${to}" is not a network. Enter a CIDR such as ${cidr}.`);
  const typed = fullAddress(to, cidr);
  if (!parseAddress(typed)) throw invalid(`"${typed}" is not a complete IP address or a CIDR.`);
  /** @type {Api.AddressInfo} */
  const {ip, network} = (await read(`addresses/${typed}`, {vrf})).data;
  if (!network) throw invalid(`No network in VRF ${vrf} contains ${ip}.`);
  return {cidr: network.cidr, fields: {network_id: network.id, ip, ...scope}};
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
 * @param {Api.Allocation[]} selected
 * @param {Source} [given] the network that supplies the VRF and completes short addresses. The
 *   default, also for a list of all addresses, is the network of the first host.
 * @param {string} [filter] of the hosts' table
 * @param {Api.Allocation[]} [twins] the other addresses of a single host
 * @returns {Promise<{ip: string, cidr: string} | null>} the first host's new address and network.
 *   `ip` is empty if the response was lost.
 */
export async function moveHosts(selected, given, filter, twins = []) {
  const previewed = await Previewed.of('allocation', selected, filter);
  if (!previewed) return null;
  const hosts = /** @type {Api.Allocation[]} */ (previewed.objects);
  /** @type {Source} */
  const source = given?.cidr ? given : (await read(`networks/${hosts[0].network_id}`)).data;
  const isOne = hosts.length === 1;
  const what = () => (isOne ? hostName(previewed.objects[0] ?? hosts[0]) || hosts[0].ip :
    counted(previewed.objects.length, 'host'));
  const op = 'allocation.move';
  const requestOf = (/** @type {object} */ fields) =>
    ({op, ids: previewed.objects.map(({id}) => id), ...fields});

  const refused = (/** @type {unknown} */ error, /** @type {object} */ fields) =>
    explain(error, 'ip' in fields || 'keep_offset' in fields, '',
        {path: 'bulk', body: requestOf(fields)});

  /**
   * Returns the errors that `force` would override for these hosts. The server names only one.
   * @param {unknown[]} ids
   * @param {object} fields
   * @returns {Promise<string[]>}
   */
  const obstaclesOf = (ids, fields) =>
    write('POST', 'bulk', {op, ids, ...fields, dry_run: true}, {key: ''}).then(() => [],
        async (error) => {
          if (!error.problem?.can_force) throw error;
          if (ids.length === 1) return [error.message];
          const half = Math.ceil(ids.length / 2);
          return [...await obstaclesOf(ids.slice(0, half), fields),
            ...await obstaclesOf(ids.slice(half), fields)];
        });

  /** Returns the dry run of the hosts that are still allocated. */
  const dryRun = (/** @type {object} */ fields) => {
    const send = () => write('POST', 'bulk', {...requestOf(fields), dry_run: true}, {key: ''});
    return send().catch(async (error) => {
      if (error.reason !== 'ALLOCATION_NOT_FOUND') throw error;
      await previewed.refresh();
      if (previewed.objects.length === 0) throw invalid(previewed.note()?.textContent ?? '');
      return send();
    }).catch((error) => refused(error, fields));
  };

  let shown = {values: '', ips: ''};
  // The write must list the twins that the preview has shown, like the selected hosts.
  let timesOfTwins = {};
  const ipsOf = (/** @type {{new_ip?: string}[]} */ rows) => rows.map((one) => one.new_ip).join();

  const preview = async (/** @type {Values} */ values) => {
    /** @type {{id?: string, title?: string, new_ip?: string}[]} */
    let rows = previewed.objects.map(({id, ip}) => ({id, title: ip}));
    /** @type {Node[]} */
    let warnings = [];
    let offer = null;
    if (values.to && rows.length > 0) {
      const {fields, network, isRandom} = await destinationOf(values, source, hosts.length);
      const trial = await dryRun(fields);
      [rows, warnings] = [trial.data.objects, warningLines(trial.warnings, trial.warningReasons)];
      timesOfTwins = Object.fromEntries(trial.data.objects
        .filter((/** @type {{id: string}} */ {id}) => twins.some((twin) => twin.id === id))
        .map((/** @type {{id: string, updated_at: string}} */ one) => [one.id, one.updated_at]));
      if (isRandom) rows = rows.map((one) => ({...one, new_ip: 'random'}));
      else shown = {values: JSON.stringify(values), ips: ipsOf(rows)};
      if (network && !values.keep)
        offer = await gatewayOffer(network, rows.map((one) => one.new_ip));
    }
    const names =
      new Map([...previewed.objects, ...twins].map((one) =>
        [one.id, hostName(one) || one.description]));
    const table = previewTable('Hosts that will move', ['Host', 'Address', 'New address'],
        rows.map(({id, title, new_ip: ip}) => [names.get(id), make('span', {class: 'mono'}, title),
          ip && make('b', {class: 'mono'}, `→ ${ip}`)]));
    return make('div', {}, previewed.note(), offer, table, ...warnings);
  };

  return ask(() => `Move ${what()}`, 'Move', [
    {name: 'to', label: isOne ? 'New address' : 'Destination network', required: true, isMono: true,
      suggest: networksNear(source), hint: isOne ?
        'Enter an address, or the CIDR of a network for its next free address.' :
        'Enter a CIDR. The hosts get its next free addresses.'},
    ...(isOne ? [] : [{name: 'keep', type: 'checkbox',
      label: 'Keep the host part of each address, so that .77 stays .77'}]),
    ...wholeHostFields('move', twins),
  ], (values, once) => previewed.confirm(once, async (objects) => {
    const {cidr, fields, network} = await destinationOf(values, source, hosts.length);
    if ('ip' in fields && fields.ip === hosts[0].ip)
      throw invalid(`${fields.ip} is the current address. Enter another one.`);
    const listed = values.whole && {previewed: {...previewed.times, ...timesOfTwins}};
    const {data} = await reviewedWrite('POST', 'bulk',
      {op, ...objects, ...listed, ...fields, ...(once.accepted.has('force') && {force: true})}, once)
        .catch(async (error) => {
          if (error.problem?.can_force && 'keep_offset' in fields)
            error.message = (await obstaclesOf(Object.keys(previewed.times), fields))
                .join('.\n') || error.message;
          return refused(error, fields);
        }).catch((error) => offerToEndVacated(error, network));
    // Another write can still come between the last check of the preview and the move.
    const differs = data.objects && shown.values === JSON.stringify(values) &&
      shown.ips !== ipsOf(data.objects);
    return {ip: data.objects?.[0].new_ip ?? ('ip' in fields ? fields.ip : ''), cidr, differs};
  }), {vrf: source.vrf, preview, isPreviewBinding: true,
    isReady: () => previewed.objects.length > 0,
    subtitle: `All details move too. The old ${isOne ? 'address is' : 'addresses are'} vacated.`,
    said: ({ip, cidr, differs}) => `Moved ${what()} ${isOne ? `from ${hosts[0].ip} ` : ''}` +
      `to ${(isOne && ip) || cidr}.` +
      (differs ? ' The result differs from the preview, so check the new addresses.' : '')});
}
