// The forms that resize and split a network. Each shows the result of a dry run before it writes.
import {formatAddress, formatPrefix, lastOf, maskOf, parsePrefix,
  subnetUnitOf} from '../core/addresses.js';
import {screenOf, write} from '../core/api.js';
import {counted, make, networkName} from '../core/elements.js';
import {prefixOfNetwork} from './network-columns.js';

const [{ask, isContradiction, nestingWrite, reviewedWrite, warningLines}, {invalid},
  {ifUnchanged}] = await Promise.all(
    [screenOf('forms/dialogs'), screenOf('forms/fields'), screenOf('forms/changed')]);

const listedMax = 6;

const mono = (/** @type {string} */ text) => make('span', {class: 'mono'}, text);

/**
 * Lists the CIDRs of networks. A long list shows only the first few and the last one.
 * @param {Api.Network[]} networks
 */
export function cidrList(networks) {
  const cidrs = networks.map(({cidr}) => cidr);
  if (cidrs.length > listedMax) cidrs.splice(listedMax - 2, cidrs.length - listedMax + 1, '…');
  return mono(cidrs.join(', '));
}

/**
 * Returns a preview of the network after its CIDR changes to `cidr`.
 * @param {Api.Network} network
 * @param {string} cidr
 */
export async function resizePreview(network, cidr) {
  const after = parsePrefix(cidr);
  if (!after || cidr === network.cidr) return null;
  const {warnings} =
    await write('PATCH', `networks/${network.id}`, {cidr, dry_run: true}, {key: ''})
        .catch((error) => {
          if (!isContradiction(error)) throw error;
          return {warnings: [error.problem.summary.replace(/^.*? because (.*)/, '$1.')]};
        });
  return make('div', {},
      make('p', {}, 'The network becomes ', mono(formatPrefix(after)), ', from ',
          mono(formatAddress(after)), ' to ', mono(formatAddress(lastOf(after))), '.',
          after.family === 4 && ` Its hosts need the netmask ${maskOf(after)}.`),
      ...warningLines(warnings));
}

/**
 * Returns the options of a form whose only field is a prefix length. The proposed length is
 * selected, so that typing replaces it.
 * @param {Api.Network} network
 * @param {number} direction is -1 for the next larger size and 1 for the next smaller one
 */
function proposing(network, direction) {
  const prefix = prefixOfNetwork(network);
  const step = subnetUnitOf({...prefix, length: prefix.length + Math.min(direction, 0)}) > 1n ?
    4 : 1; // IPv6 plans use multiples of four bits down to /64.
  const length = (Math[direction < 0 ? 'ceil' : 'floor'](prefix.length / step) + direction) * step;
  return {subtitle: networkName(network), derive: async () => ({length: String(length)})};
}

const lengthField = (/** @type {string} */ hint) =>
  ({name: 'length', member: 'prefix_length', label: 'New prefix length', type: 'number',
    required: true, hint});

/** @param {Api.Network} network @returns {Promise<Api.Network | null>} */
export function resize(network) {
  const cidrOf = (/** @type {string} */ length) => {
    const prefix = parsePrefix(network.cidr.replace(/\d+$/, length));
    if (!prefix) throw invalid(`${length} is not a prefix length of this address family.`);
    return formatPrefix(prefix);
  };
  const path = `networks/${network.id}`;
  const guarded = ifUnchanged(path, network);
  return ask(`Resize ${network.cidr}`, 'Resize',
      [lengthField('A smaller number enlarges the network. Its hosts keep their addresses.')],
      async ({length}, once) => (await guarded(once,
          (options) => nestingWrite('PATCH', path, {cidr: cidrOf(length)}, options))).data,
      {...proposing(network, -1), said: ({cidr}) => `Resized ${network.cidr} to ${cidr}.`,
        preview: ({length}) => (length ? resizePreview(network, cidrOf(length)) : null)});
}

/** Warns that all other parts of a split have no gateway. @param {Api.Network[]} parts */
export function gatewayWarning(parts) {
  const routed = parts.find(({gateway}) => gateway);
  return routed && make('p', {class: 'warn'}, 'Only ', mono(routed.cidr), ' will have a gateway.');
}

/** @param {Api.Network} network @returns {Promise<Api.Network[] | null>} */
export function split(network) {
  const guarded = ifUnchanged(`networks/${network.id}`, network);
  const path = `networks/${network.id}/split`;
  const preview = async (/** @type {import('../forms/dialogs.js').Values} */ {length}) => {
    if (!length) return null;
    /** @type {{data: Api.Network[], warnings: string[]}} */
    const {data: parts, warnings} =
      await write('POST', path, {prefix_length: Number(length), dry_run: true}, {key: ''});
    return make('div', {},
        make('p', {}, `${counted(parts.length, 'network')} will replace it: `, cidrList(parts)),
        gatewayWarning(parts), ...warningLines(warnings));
  };
  return ask(`Split ${network.cidr}`, 'Split',
      [lengthField('Each host and reservation passes to the new network that contains it.')],
      async ({length}, once) => (await guarded(once, (options) =>
        reviewedWrite('POST', path, {prefix_length: Number(length)}, options))).data,
      {...proposing(network, 1), preview,
        said: (parts) => `Split ${network.cidr} into ${counted(parts.length, 'network')}.`});
}
