// Says which VLANs the networks of a bulk edit would leave, join or create. One dry run of the
// server supplies both the warnings of the preview and the text below the VLAN field.
import {screenOf, write} from '../core/api.js';
import {make} from '../core/elements.js';

const [{warningLines}, {creates, silently},
  {placementOf, vlanChoices, vlanField, vlanInputs, vlanResult, vlanTitle, withVlan}] =
  await Promise.all(
      [screenOf('forms/dialogs'), screenOf('forms/placement'), screenOf('forms/vlan-field')]);

const namedMax = 3; // the number of new VLANs that the field names
const keys = ['site', 'vlan_group', 'vlan'];

/**
 * @typedef {import('../forms/controls.js').Values} Values
 * @typedef {import('../forms/vlan-field.js').Body} Body
 */

/** @param {{vid: number, group: string, result: string}[]} vlans */
function newVlansText(vlans) {
  const rest = vlans.length - namedMax;
  return creates(new Intl.ListFormat('en-GB').format([...vlans.slice(0, namedMax).map(vlanTitle),
    ...(rest > 0 ? [`${rest} more`] : [])]), vlans[0].result);
}

/**
 * Returns the VLAN field of a bulk edit, and a function that draws the warnings of its preview.
 * @param {{objects: import('./table.js').Stored[]}} shown the networks
 * @param {(values: Values) => Body | undefined} setOf returns the fields that the form would set
 */
export function bulkVlans(shown, setOf) {
  /** @type {{key?: string, trial?: Promise<import('../core/api.js').Answer | null>}} */
  let known = {};
  /** Returns the part of the change that concerns VLANs. */
  const bodyOf = async (/** @type {Values} */ values) => {
    const {vlan, metadata = {}} = setOf(values) ?? {};
    const entries = Object.entries(metadata).filter(([key]) => keys.includes(key));
    return withVlan({vlan, metadata: Object.fromEntries(entries)});
  };
  const dryRun = async (/** @type {Required<Pick<Body, 'metadata'>> & Body} */ set) => {
    if (set.vlan === undefined && Object.keys(set.metadata).length === 0) return null;
    const key = JSON.stringify([set, shown.objects.length]);
    if (key !== known.key)
      known = {key, trial: write('POST', 'bulk', {op: 'network.update', set, dry_run: true,
        ids: shown.objects.map(({id}) => id)}, {key: ''}).catch(silently)};
    return known.trial;
  };

  /** @type {import('../forms/controls.js').Outcome['describe']} */
  const describe = async (values, choose) => {
    const set = await bodyOf(values);
    if (!set.vlan && !set.metadata.vlan) return [];
    const networks = shown.objects;
    const [first, trial] = await Promise.all([placementOf(set, networks[0]), dryRun(set)]);
    if (!first?.vlan || !trial) return [];
    const choices = vlanChoices({...first, leaves_vlan: null}, choose);
    const places = new Set(networks.map(({metadata}) =>
      JSON.stringify({...metadata, ...set.metadata}, ['site', 'vlan_group'])));
    if (places.size === 1 || typeof set.vlan === 'string') return [vlanResult(first), ...choices];
    const {new_vlans: made} = trial.data;
    return made ? [make('p', {class: 'creates'}, newVlansText(made)), ...choices] :
      [make('p', {}, `Joins the existing VLAN ${first.vlan.vid} of each site or group.`)];
  };

  // The table does not wait for the dry run. Each preview has its own element, so a late response
  // fills one that is no longer shown.
  const warningsOf = (/** @type {Values} */ values) => {
    const element = make('div', {class: 'leaving', 'aria-live': 'polite'});
    void bodyOf(values).then(dryRun, silently).then((trial) => element.append(...warningLines(
        trial?.warnings.filter((_, i) => trial.warningReasons[i] === 'LEAVES_VLAN') ?? [])));
    return element;
  };
  return {warningsOf, field: {...vlanField(undefined, true),
    outcome: {inputs: [...vlanInputs, 'remove_keys'], describe}}};
}
