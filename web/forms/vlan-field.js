// The VLAN field of a network. It holds a VID, which the server looks up in the network's group or
// site, or names a VLAN elsewhere, as in "50 in Campus" or "50 without a group".
import {isLimited, read, screenOf} from '../core/api.js';
import {icon, make} from '../core/elements.js';

const [{bodyOf, invalid, patchOf, readOptional, suggestionsMax, vidOf},
  {choiceButton, creates, lookUp}] =
  await Promise.all([screenOf('forms/fields'), screenOf('forms/placement')]);

const offeredMax = 2; // The field's list has the other VLANs with the same VID.
/** The fields that can change the VLAN of a network. */
export const vlanInputs = ['vlan', 'metadata.site', 'metadata.vlan_group', 'metadata'];

/**
 * @typedef {import('./controls.js').Field} Field
 * @typedef {import('./controls.js').Values} Values
 * @typedef {import('./controls.js').Choose} Choose
 * @typedef {{vid: number | string, group: string, name?: string}} Place
 * @typedef {{vlan?: number | string | null, metadata?: Record<string, string | null>}} Body
 */

const textOf = (/** @type {Place} */ {vid, group}) =>
  `${vid} ${group ? `in ${group}` : 'without a group'}`;

export const vlanTitle = (/** @type {Place} */ vlan) =>
  (vlan.name ? `${vlan.name} (VLAN ${textOf(vlan)})` : `VLAN ${textOf(vlan)}`);

/** An empty `vlan_group` keeps a network with a site in a VLAN that has no group. */
const hasEmptyGroup = (/** @type {Api.Network | undefined} */ network) =>
  network?.metadata?.vlan_group === '';

/**
 * Returns a request body in which the text of the VLAN field has become a VID or a VLAN's ID.
 * @template {Body} Given
 * @param {Given} body
 * @param {Api.Network} [stored] the network that is being edited
 * @returns {Promise<Given>}
 */
export async function withVlan(body, stored) {
  if (typeof body.vlan !== 'string') return body;
  const [, number = body.vlan, where, group = ''] =
    /^(\d+) (without a group|in (.+))$/.exec(body.vlan) ?? [];
  const vid = vidOf(number);
  if (!where)
    return {...body, vlan: vid,
      ...(hasEmptyGroup(stored) && {metadata: {vlan_group: null, ...body.metadata}})};
  /** @type {Api.Vlan[]} */
  const vlans = (await read('vlans', {vid, group})).data;
  const vlan = vlans.find((one) => one.group === group);
  if (vlan) return {...body, vlan: vlan.id};
  if (!await isLimited())
    throw invalid(`There is no VLAN ${body.vlan}. To create a VLAN, enter only its VID.`);
  // This user sees only the VLANs that the networks of their VRFs use, so the server must look.
  const {site} = {...stored?.metadata, ...body.metadata};
  const own = group !== (site ?? '') ? {vlan_group: group} : stored && {vlan_group: null};
  return {...body, vlan: vid, metadata: {...body.metadata, ...own}};
}

/**
 * Returns the VLAN that a request would give a network, or null if that is unknown.
 * @param {Body} body from `withVlan()`
 * @param {{id?: string}} [stored] the network that is being edited
 */
export async function placementOf({vlan, metadata = {}}, stored) {
  // The empty site of a new subnet only stops it from copying the site of its parent.
  const sent = (/** @type {string | null | undefined} */ value) =>
    (stored ? value : value || undefined);
  const keys = {vlan: vlan === undefined ? metadata.vlan : vlan, site: sent(metadata.site),
    vlan_group: sent(metadata.vlan_group)};
  const isAffected = stored ? Object.values(keys).some((one) => one !== undefined) : keys.vlan;
  return isAffected ? lookUp({...keys, network_id: stored?.id}) : null;
}

/** @param {Api.Placement} placement @param {Api.Network} [stored] */
export const staysInVlan = ({vlan, leaves_vlan: left}, stored) =>
  String(vlan?.vid) === stored?.metadata?.vlan && !left;

/**
 * Returns the buttons that choose another VLAN with the same VID. Sites often reuse VIDs, so there
 * are none if the network joins a VLAN with a name.
 * @param {Api.Placement} placement
 * @param {Choose} choose
 */
export function vlanChoices({vlan, leaves_vlan: left}, choose) {
  if (!vlan) return [];
  const kept = left?.vid === vlan.vid ? [left] : [];
  const others = vlan.existing?.name ? [] : vlan.elsewhere.filter(({id}) => id !== left?.id);
  const all = [...kept, ...others];
  return [...all.slice(0, offeredMax).map((one) => choiceButton(
      one === left ? `Stay in ${vlanTitle(one)}` : `Join ${vlanTitle(one)} instead`,
      () => choose(textOf(one)))),
  all.length > offeredMax && make('p', {}, `The list has more VLANs with the VID ${vlan.vid}.`)];
}

/** Says whether a network joins or creates its VLAN. @param {Api.Placement} placement */
export const vlanResult = ({vlan}) => vlan && (vlan.existing ?
  make('p', {}, `Joins ${vlanTitle(vlan.existing)}.`) :
  make('p', {class: 'creates'}, creates(vlanTitle(vlan), vlan.result)));

/** @param {Values} changes @param {Choose} choose @param {Api.Network} [stored] */
async function outcomeOf(changes, choose, stored) {
  const body = await withVlan(stored ? patchOf(changes) : bodyOf(changes), stored);
  const found = await placementOf(body, stored);
  if (!found) return [];
  const {vlan, leaves_vlan: left} = found;
  if (vlan && staysInVlan(found, stored))
    return [make('p', {}, `Stays in ${vlanTitle(vlan.existing ?? vlan)}.`)];
  return [left && make('p', {class: 'misfit warn', 'data-warning': 'LEAVES_VLAN'}, icon('warn'),
      `Leaves ${vlanTitle(left)}.`), vlanResult(found), ...vlanChoices(found, choose)];
}

/**
 * Returns the function that suggests the VLANs of the chosen site or group, its next free VID, the
 * VLANs without a group, and all VLANs with the VID that the user has typed.
 * @param {boolean} isBulk whether an empty site stands for the sites of several networks
 * @returns {Field['suggest']}
 */
function suggester(isBulk) {
  /** @type {Map<string, Promise<any[]>>} */
  const known = new Map();
  const list = (/** @type {string} */ path, /** @type {Record<string, any>} */ query) => {
    const key = JSON.stringify([path, query]);
    if (!known.has(key)) known.set(key, readOptional(path, query));
    return known.get(key) ?? [];
  };
  const vlans = (/** @type {object} */ query) => list('vlans', {...query, limit: suggestionsMax});
  return async (values) => {
    const group = values['metadata.vlan_group'] || values['metadata.site'] || '';
    const vid = /^\d{1,4}\b/.exec(values.vlan)?.[0];
    const [groups, own, ...others] = await Promise.all([
      group && !await isLimited() ? list('vlan-groups', {group}) : [],
      group ? vlans({group}) : [], vlans({filter: 'group=""'}), vid ? vlans({vid}) : []]);
    /** @type {Api.VidRange[]} */
    const ranges = groups[0]?.free ?? [];
    // VLAN 1 is the default VLAN of most switches, so it is never proposed.
    const first = ranges.find(({last}) => last > 1)?.first;
    const optionOf = (/** @type {Api.Vlan} */ vlan) => /** @type {[string, string]} */ (
      [vlan.group === group && (group || !isBulk) ? String(vlan.vid) : textOf(vlan), vlan.name]);
    return [...new Map([...own.map(optionOf), ...others.flat().map(optionOf)]),
      ...(first ? [[String(Math.max(first, 2)), 'Next free VID']] : [])];
  };
}

/**
 * @param {Api.Network} [stored] the network that is being edited
 * @returns {Field}
 */
export const vlanField = (stored, isBulk = false) => ({name: 'vlan', label: 'VLAN',
  hint: 'A VID from 1 to 4094.', suggest: suggester(isBulk),
  of: (network) => {
    const vid = network.metadata?.vlan ?? '';
    return vid && hasEmptyGroup(network) ? textOf({vid, group: ''}) : vid;
  },
  outcome: {inputs: vlanInputs,
    describe: (changes, choose) => outcomeOf(changes, choose, stored)}});
