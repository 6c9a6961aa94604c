// The forms that create, edit and delete networks and VRFs.
import {Refusal, read, screenOf, write} from './api.js';
import {counted, duration} from './elements.js';

const {Objection, ask} = await screenOf('dialogs');
const {bodyOf, fullAddress, groupOf, labelField, patchOf, readOptional, tagsField, textField,
  vlanField, withMetadata} = await screenOf('fields');

const labelFields = () => [labelField('site'), labelField('tenant'), labelField('role'),
  vlanField(), {...labelField('vlan_group'), hint: 'Same as the site'}];

const statusField = () =>
  textField('status', 'Status', {options: ['active', 'container', 'reserved', 'deprecated']});

/**
 * Objects if the VLAN already has a network of the same address family. That is allowed, but it is
 * usually a typing error.
 * @param {string} cidr
 * @param {any} body of the request
 * @param {import('./dialogs.js').Once} once
 * @param {any} network the network before the change
 */
async function checkVlan(cidr, body, once, network = {}) {
  const metadata = {...network.metadata, ...body.metadata};
  const vid = 'vlan' in body ? body.vlan : metadata.vlan;
  const group = groupOf(metadata);
  const isSame = String(vid) === network.metadata?.vlan && group === groupOf(network.metadata);
  if (!vid || isSame || once.isRepeat || once.accepted.has('vlan')) return;
  const vlans = await readOptional('vlans', {group, vid});
  const other = vlans.find((/** @type {any} */ vlan) => vlan.group === group)?.networks.find(
      (/** @type {any} */ one) => one.cidr.includes(':') === cidr.includes(':'));
  if (other)
    throw new Objection('vlan',
        `VLAN ${vid}${group && ` in ${group}`} already has the network ${other.cidr}.`);
}

/**
 * @param {string} vrf
 * @param {string} cidr
 * @param {Record<string, string>} preset initial values by field name
 */
export const makeNetwork = (vrf, cidr, preset = {}) =>
  ask(vrf === 'default' ? 'New network' : `New network in VRF ${vrf}`, 'Create', withMetadata([
    {name: 'cidr', label: 'CIDR', value: cidr, required: true, hint: '10.0.0.0/16'},
    textField('description', 'Description'), ...labelFields(), textField('gateway', 'Gateway'),
    tagsField(), statusField(),
  ]).map((field) => ({value: preset[field.name], ...field})), async (values, once) => {
    const body = bodyOf({...values, vrf, gateway: fullAddress(values.gateway, values.cidr)});
    await checkVlan(values.cidr, body, once);
    return (await write('POST', 'networks', body, once)).data;
  }, {said: (network) => `Created ${network.cidr}.`});

/** Suggests the usual size of a subnet of this network. @param {string} cidr */
function lengthHint(cidr) {
  const length = Number(cidr.split('/')[1]);
  if (cidr.includes(':')) return length < 64 ? 64 : Math.min(length + 4, 128);
  return length < 24 ? 24 : Math.min(length + 2, 32);
}

/** @param {any} network @returns {Promise<any[] | null>} */
export function carve(network) {
  const inherited = ['metadata.site', 'metadata.tenant'];
  return ask(`Add subnets to ${network.cidr}`, 'Create', withMetadata([
    {name: 'prefix_length', label: 'Prefix length', required: true, type: 'number',
      hint: String(lengthHint(network.cidr))},
    {name: 'count', label: 'Number of subnets', type: 'number', value: '1'},
    textField('description', 'Description'),
    {name: 'gateway', label: 'Gateway', options: ['none', 'first address', 'last address']},
    ...labelFields().map((field) =>
      (inherited.includes(field.name) ? {...field, value: field.of?.(network)} : field)),
    tagsField(),
  ]), async ({gateway, ...values}, once) => {
    const body = bodyOf({...values, gateway: gateway === 'none' ? '' : gateway.split(' ')[0]});
    // An empty string prevents the subnets from copying the value of their parent.
    for (const key of ['site', 'tenant'])
      if (network.metadata?.[key]) body.metadata = {[key]: '', ...body.metadata};
    await checkVlan(network.cidr, body, once);
    return (await write('POST', `networks/${network.id}/subnets`, body, once)).data;
  }, {said: (made) => (made.length === 1 ? `Created ${made[0].cidr}.` :
    `Created ${made.length} subnets, from ${made[0].cidr} to ${made.at(-1).cidr}.`)});
}

/** @param {import('./dialogs.js').Version} version of a network */
export async function editNetwork(version) {
  const path = `networks/${version.data.id}`;
  const vrfs = (await readOptional('vrfs')).map((/** @type {any} */ vrf) => vrf.name);
  const fields = withMetadata([
    textField('description', 'Description'), tagsField(), ...labelFields(),
    textField('gateway', 'Gateway'), textField('cidr', 'CIDR', {required: true}),
    textField('vrf', 'VRF', {options: [...new Set([...vrfs, version.data.vrf])]}), statusField(),
    {name: 'strategy', label: 'Allocation order', of: (network) => network.strategy ?? 'first',
      options: [...new Set(['first', 'last', 'random', 'sparse', 'sticky',
        version.data.strategy ?? 'first'])]},
    {name: 'quarantine_seconds', label: 'Quarantine after release', hint: 'None, or 1 h, 7 d',
      of: (network) => (network.quarantine_seconds ? duration(network.quarantine_seconds) : '')},
    textField('threshold_percent', 'Warn at utilization (%)', {type: 'number'}),
    textField('comments', 'Comments', {type: 'lines'}),
  ]);
  fields.push({name: 'pool', label: 'Allow the first and last addresses to be allocated',
    type: 'checkbox', of: (network) => (network.pool ? 'on' : '')});
  return ask(`Edit ${version.data.cidr}`, 'Save', fields, async (values, once) => {
    const body = patchOf(values, version.data, fields);
    body.gateway &&= fullAddress(body.gateway, body.cidr ?? version.data.cidr);
    await checkVlan(version.data.cidr, body, once, version.data);
    return (await write('PATCH', path, body, once)).data;
  }, {version, current: () => read(path), said: (network) => `Saved ${network.cidr}.`});
}

/** @param {any} network */
export const deleteNetwork = ({id, cidr, description, parent_id: parent, children_count: count}) =>
  ask(`Delete ${cidr}`, 'Delete',
      parent ? [{name: 'keep', label: 'Move its addresses to the parent network',
        type: 'checkbox'}] : [], async ({keep}, once) => {
        try {
          if (once.accepted.has('NETWORK_HAS_ALLOCATIONS'))
            await write('POST', 'transactions',
                {operations: [{op: 'network.release', id}, {op: 'network.delete', id}]}, once);
          else
            await write('DELETE', `networks/${id}${keep ? '?allocations=to_parent' : ''}`,
                undefined, once);
        } catch (error) {
          if (!(error instanceof Refusal) || error.reason !== 'NETWORK_HAS_ALLOCATIONS' ||
              once.accepted.size > 0)
            throw error;
          throw new Objection(error.reason, error.message, 'Release its addresses and delete it');
        }
        return true;
      }, {said: () => `Deleted ${cidr}.`,
        text: `Delete ${description || cidr} and its reservations? ` +
          (count > 0 ? `Its ${counted(count, 'subnet')} will be kept.` : '')});

const vrfFields = [textField('name', 'Name', {required: true}),
  textField('description', 'Description')];

export const makeVrf = () =>
  ask('New VRF', 'Create', vrfFields,
      async (values, once) => (await write('POST', 'vrfs', bodyOf(values), once)).data,
      {text: 'A VRF is a separate address space. The same CIDR can exist in several VRFs.',
        said: (vrf) => `Created VRF ${vrf.name}.`});

/** @param {string} name */
export async function editVrf(name) {
  const version = await read(`vrfs/${encodeURIComponent(name)}`);
  const path = `vrfs/${version.data.id}`;
  return ask(`Edit VRF ${name}`, 'Save', vrfFields.slice(name === 'default' ? 1 : 0),
      async (values, once) => (await write('PATCH', path, values, once)).data,
      {version, current: () => read(path), said: (vrf) => `Saved VRF ${vrf.name}.`});
}

/** @param {string} name */
export const deleteVrf = (name) =>
  ask(`Delete VRF ${name}`, 'Delete', [], async (_, once) =>
    write('DELETE', `vrfs/${encodeURIComponent(name)}`, undefined, once),
  {text: 'Delete this empty VRF?', said: () => `Deleted VRF ${name}.`});
