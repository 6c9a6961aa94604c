// The checkboxes with which the forms treat both addresses of a dual-stack host as one.
import {Refusal, read, screenOf} from '../core/api.js';

const {changeNotice, editText} = await screenOf('forms/changed');
const {ask, reviewedWrite, triedPreview} = await screenOf('forms/dialogs');
const {readOptional} = await screenOf('forms/fields');

const candidatesMax = 100;
// These metadata keys describe one address. src/ipam/rules/addresses/twins.cpp has the same list.
const keysOfAddress = ['prefix_length', 'nat', 'nat.netbox', 'nat.vrf'];

/** @typedef {import('../forms/dialogs.js').Field} Field */

/**
 * Returns the host's other addresses, unless it is unclear which belong to it.
 * @param {Api.AddressInfo} data
 */
export function clearTwinsOf({allocation, twins = []}) {
  const all = allocation ? [allocation, ...twins] : [];
  const isClear = new Set(all.map((one) => one.network_id)).size === all.length &&
    all.filter(({ip}) => !ip.includes(':')).length === 1;
  return isClear ? twins : [];
}

/**
 * Returns a checked box that names the twins, or no field if there are none.
 * @param {string} verb
 * @param {Api.Allocation[]} twins
 * @returns {Field[]}
 */
export const wholeHostFields = (verb, twins) => (twins.length === 0 ? [] :
  [{name: 'whole', type: 'checkbox', checked: true, of: () => 'on',
    label: `Also ${verb} ${twins.map(({ip}) => ip).join(' and ')}`}]);

/**
 * Returns the box for a second address, which appears once the VLAN is known to have a network for
 * it.
 * @param {Api.Network} network
 * @returns {Field[]}
 */
export function dualStackFields({vrf, cidr, metadata = {}}) {
  if (!metadata.vlan) return [];
  const family = cidr.includes(':') ? 4 : 6;
  const groupOf = (/** @type {Record<string, string>} */ own) => own.vlan_group ?? own.site ?? '';
  let isPossible = false;
  const query = {vrf, family, status: 'active', vlan: metadata.vlan, limit: candidatesMax,
    ...(metadata.vlan_group ? {vlan_group: metadata.vlan_group} : {site: metadata.site})};
  void readOptional('networks', query).then((/** @type {Api.Network[]} */ found) => {
    isPossible = Array.isArray(found) &&
      found.some((one) => groupOf(one.metadata ?? {}) === groupOf(metadata));
    if (isPossible)
      document.querySelector('input[name="dual_stack"]')?.dispatchEvent(
        new window.Event('input', {bubbles: true}));
  }, () => {});
  return [{name: 'dual_stack', type: 'checkbox', isShown: () => isPossible,
    label: `Also allocate an IPv${family} address`}];
}

/**
 * Applies one edit to a host and its twins, and returns the host.
 * @param {Api.Allocation} host
 * @param {Api.Allocation[]} twins
 * @param {Record<string, any>} patch
 * @param {import('../forms/dialogs.js').Once} once
 */
export async function editWholeHost({id, revision}, twins, patch, once) {
  const op = 'allocation.update';
  const metadata = Object.entries(patch.metadata ?? {})
    .filter(([key]) => !keysOfAddress.includes(key));
  const operations = [{op, id, if_revision: revision, ...patch},
    ...twins.map((twin) => ({op, id: twin.id, ...patch, metadata: Object.fromEntries(metadata)}))];
  return (await reviewedWrite('POST', 'transactions', {operations}, {...once, etag: null})).data[0];
}

/**
 * Asks whether to release an address, and offers to release its twins too.
 * @param {Api.Allocation} host
 * @param {Api.Allocation[]} twins
 * @param {string} text
 */
export async function releaseWholeHost(host, twins, text) {
  let halves = [host, ...twins];
  const chosen = (/** @type {Record<string, string>} */ {whole = 'on'}) =>
    (whole ? halves : halves.slice(0, 1));
  /** @type {(values: Record<string, string>) => ['POST', string, object]} */
  const requestOf = (values) => ['POST', 'transactions', {operations: chosen(values).map(
    ({id, revision}) => ({op: 'allocation.release', id, if_revision: revision}))}];
  return ask(`Release ${host.ip}`, 'Release', wholeHostFields('release', twins),
    async (values, once) => {
      try {
        await reviewedWrite(...requestOf(values), once);
      } catch (error) {
        if (!(error instanceof Refusal) || error.status !== 412) throw error;
        const shown = halves;
        halves = await Promise.all(
          shown.map(async ({id}) => (await read(`allocations/${id}`)).data));
        once.redraw();
        throw changeNotice(shown.flatMap(
          (one, i) => (one.revision === halves[i].revision ? [] : editText(one, halves[i]))));
      }
      return {ips: chosen(values).map(({ip}) => ip)};
    }, {text, preview: await triedPreview(requestOf), isDanger: true,
      said: ({ips}) => `Released ${ips.join(' and ')}.`});
}
