// The forms that create one VLAN or a range of VLANs, and that edit or delete a VLAN.
import {read, screenOf} from '../core/api.js';
import {counted, make} from '../core/elements.js';

const [{ask, reviewedWrite},
  {bodyOf, halves, invalid, labelField, more, patchOf, readOptional, tagsField,
  textField, withMetadata}, {placementOf, vlanTitle}, {confirmChange}] = await Promise.all(
    [screenOf('forms/dialogs'), screenOf('forms/fields'), screenOf('forms/vlan-field'),
      screenOf('forms/changed')]);

export const vidMax = 4094;
const rangesMax = 6; // the maximum number of VID ranges that a message lists
const namedMax = 2; // the number of other VLANs with the same VID that the form names

/** @typedef {import('../forms/dialogs.js').Values} Values */

export const titleOf = (/** @type {Api.Vlan} */ {vid, group}) =>
  `VLAN ${vid}${group && ` in ${group}`}`;

/** @param {Api.VidRange[]} ranges */
export const rangesText = (ranges) => ranges.slice(0, rangesMax).map(({first, last}) =>
  (first === last ? first : `${first}–${last}`)).join(', ') +
  (ranges.length > rangesMax ? ', …' : '');

/**
 * Returns the ranges without VID 1. It is never proposed, because it is the default VLAN of most
 * switches.
 * @param {Api.VidRange[]} ranges
 */
export const proposable = (ranges) => ranges.filter(({last}) => last > 1).map(
    ({first, last}) => ({first: Math.max(first, 2), last}));

/** Parses "120", "3100-3110" or "10, 20-22" into sorted VIDs. @param {string} text */
function vidsOf(text) {
  const vids = text.split(',').flatMap((part) => {
    const [, first, last = first] = /^\s*(\d+)\s*(?:(?:-|–|to)\s*(\d+)\s*)?$/.exec(part) ?? [];
    const [from, to] = [Number(first), Number(last)];
    if (!(from >= 1 && from <= to && to <= vidMax))
      throw invalid(`"${part.trim()}" is not a VID or a range of VIDs. Enter a number from 1 to ` +
        `${vidMax}, or a range such as 3100-3110.`);
    return Array.from({length: to - from + 1}, (_, i) => from + i);
  });
  return [...new Set(vids)].sort((a, b) => a - b);
}

/** @param {Values} values @returns {Promise<Api.VlanGroup>} */
async function readGroup(values) {
  const group = values.group || values['metadata.site'];
  /** @type {Api.VlanGroup[]} */
  const groups = await readOptional('vlan-groups', {group});
  const all = [{first: 1, last: vidMax}];
  return groups.find((one) => one.group === group) ??
    {group, vlan_count: 0, free_count: vidMax, ranges: all, used: [], free: all};
}

/** Names the VLANs of other groups that have the VID of a new VLAN. @param {Values} values */
async function sameVidOf({vid, group, 'metadata.site': site}) {
  const found =
    /^\d+$/.test(vid) ? await placementOf({vlan: vid, metadata: {site, vlan_group: group}}) : null;
  const others = found?.vlan?.elsewhere.map(vlanTitle) ?? [];
  return [others.length > 0 && make('p', {}, `Also used by ${new Intl.ListFormat('en-GB').format(
      others.length > namedMax ? [...others.slice(0, namedMax), 'others'] : others)}.`)];
}

/** @param {Api.Vlan} [stored] the VLAN that is being edited */
const fieldsOf = (stored, isNew = !stored) => withMetadata([
  ...halves(textField('name', 'Name',
      {hint: isNew ? 'In a range, {vid} stands for each VID.' : ''}),
  textField('vid', 'VID', {required: !isNew,
    outcome: isNew ? {inputs: ['vid', 'group', 'metadata.site'], describe: sameVidOf} : undefined,
    hint: isNew ? 'Example: 120, or 3100-3110' : ''})),
  labelField('site'), textField('description', 'Description'),
  ...more([...halves(textField('group', 'VLAN group', {suggest: labelField('vlan_group').suggest,
    hint: isNew ? 'By default, it is the site.' : ''}),
  textField('status', 'Status', {options: ['active', 'reserved', 'deprecated']}),
  labelField('tenant'), labelField('role')), tagsField()])], 'vlan', stored);

const nameFor = (/** @type {Values} */ {name}, /** @type {number} */ vid) =>
  name.replaceAll('{vid}', String(vid));

/** Says which VLANs a form would create. @param {Values} values */
async function previewOf(values) {
  const {group, used, free} = await readGroup(values);
  const next = proposable(free)[0]?.first;
  const vids = values.vid ? vidsOf(values.vid) : next ? [next] : [];
  const where = group ? `in ${group}` : 'without a group';
  if (vids.length === 0) return make('p', {class: 'warn'}, `No VID is free ${where}.`);
  const taken = vids.filter((vid) => used.some(({first, last}) => first <= vid && vid <= last));
  if (taken.length > 0)
    return make('p', {class: 'warn'}, `Already in use ${where}: VID ` +
      `${rangesText(taken.map((vid) => ({first: vid, last: vid})))}.`);
  const one = (/** @type {number} */ vid) => `${vid}${values.name && ` (${nameFor(values, vid)})`}`;
  return make('p', {}, vids.length > 1 ? `${counted(vids.length, 'VLAN')} will be created ` +
    `${where}, from ${one(vids[0])} to ${one(vids[vids.length - 1])}.` :
    `VLAN ${one(vids[0])} will be created ${where}.` +
      (values.vid ? '' : ' It is the next free VID.'));
}

/**
 * @param {Values} values
 * @param {import('../forms/dialogs.js').Once} once
 * @returns {Promise<{count: number, group: string, vlan?: Api.Vlan}>}
 */
async function create(values, once) {
  const body = bodyOf({...values, vid: ''}, 'vlan');
  const vids = values.vid ? vidsOf(values.vid) : [];
  const withVid = (/** @type {number} */ vid) => ({...body, vid, name: nameFor(values, vid)});
  const {group, ranges, free} = await readGroup(values);
  if (vids.length > 1) {
    await reviewedWrite('POST', 'transactions',
        {operations: vids.map((vid) => ({op: 'vlan.create', ...withVid(vid)}))}, once);
    return {count: vids.length, group};
  }
  const next = proposable(free)[0]?.first;
  if (!values.vid && !next && !once.isRepeat) throw invalid('This group has no free VID.');
  if (!values.vid && values.name.includes('{vid}'))
    throw invalid(`Enter the VID, such as ${next}, to use {vid} in the name.`);
  // The server chooses the next VID, so two users who save at the same time get different ones.
  const allowed = proposable(ranges).map(({first, last}) => `${first}-${last}`).join(',');
  const {data: vlan} = await reviewedWrite('POST', 'vlans',
      values.vid ? withVid(vids[0]) : {...body, vid_ranges: allowed}, once);
  return {count: 1, group, vlan};
}

/** Creates one VLAN, or a range of VLANs in one write. @param {string} group may be empty */
export async function makeVlans(group) {
  const isSite = group && (await readOptional('labels', {kind: 'site', name: group})).length > 0;
  const fields = fieldsOf().map((field) =>
    (field.name === (isSite ? 'metadata.site' : 'group') ? {...field, value: group} : field));
  return ask('New VLAN', 'Create', fields, create, {preview: previewOf,
    said: ({count, vlan}) => `Created ${vlan ? titleOf(vlan) : counted(count, 'VLAN')}.`});
}

/** @param {string} id */
export async function editVlan(id) {
  const version = await read(`vlans/${id}`);
  const fields = fieldsOf(version.data);
  return ask(`Edit ${titleOf(version.data)}`, 'Save', fields, async (values, once) =>
    (await reviewedWrite('PATCH', `vlans/${id}`, patchOf(values, version.data, fields), once)).data,
  {version, current: () => read(`vlans/${id}`), said: (vlan) => `Saved ${titleOf(vlan)}.`,
    subtitle: 'If you change the VID or the group, the networks of this VLAN are updated too.'});
}

/** @param {Api.Vlan} vlan */
export const deleteVlan = (vlan) => confirmChange(`Delete ${titleOf(vlan)}`, 'Delete',
    `vlans/${vlan.id}`, vlan,
    {said: () => `Deleted ${titleOf(vlan)}.`, isReady: () => !vlan.network_count,
      text: vlan.network_count ? `This VLAN has ${counted(vlan.network_count, 'network')}. ` +
        'Remove the VLAN from its networks first.' : 'Its VID will become free.'});
