// The forms that create, edit and delete networks and VRFs.
import {formatPrefix, parsePrefix} from '../core/addresses.js';
import {Refusal, read, screenOf, write} from '../core/api.js';
import {inheritedFields, loadDefinitions} from '../core/custom-fields.js';
import {counted, duration, make, networkName} from '../core/elements.js';
import {listedVrf} from '../core/place.js';

const [{Objection, ask}, {cidrList, resizePreview}] =
  await Promise.all([screenOf('forms/dialogs'), screenOf('networks/resize')]);
const {bodyOf, fullAddress, groupOf, halves, inheritedFrom, labelField, more, patchOf, readOptional,
  tagsField, textField, vlanField, withMetadata} = await screenOf('forms/fields');

/** @typedef {import('../forms/dialogs.js').Values} Values */

/** The attributes of a network that the forms show as plain text. */
const attributes = [textField('comments', 'Comments', {type: 'lines'})];

const groupField = () => ({...labelField('vlan_group'), hint: 'The default is the site.'});
const gatewayField = textField('gateway', 'Gateway', {isMono: true, hint: 'Example: .1'});

/** Returns the form values that a subnet of this network starts with. @param {Api.Network} [one] */
function subnetValues(one) {
  const {site = '', tenant = ''} = inheritedFrom(one);
  return {'metadata.site': site, 'metadata.tenant': tenant};
}

/**
 * Returns the most specific network that contains a CIDR.
 * @param {string} vrf
 * @param {string} text
 */
async function parentOf(vrf, text) {
  const prefix = parsePrefix(text);
  if (!prefix) return undefined;
  const lengthOf = (/** @type {Api.Network} */ {cidr}) => Number(cidr.split('/')[1]);
  /** @type {Api.Network[]} */
  const around = await readOptional('networks', {vrf, contains: formatPrefix(prefix)});
  return around.filter((one) => lengthOf(one) < prefix.length)
      .sort((a, b) => lengthOf(b) - lengthOf(a))[0];
}

const statusField = () =>
  textField('status', 'Status', {options: ['active', 'container', 'reserved', 'deprecated']});

/**
 * Throws an Objection if the VLAN has another network of the same family. That is allowed, but is
 * usually a typing error.
 * @param {string} cidr
 * @param {{vlan?: number | null, metadata?: Values}} body of the request
 * @param {import('../forms/dialogs.js').Once} once
 * @param {Partial<Api.Network>} network the network before the change
 */
async function checkVlan(cidr, body, once, network = {}) {
  const metadata = {...network.metadata, ...body.metadata};
  const vid = 'vlan' in body ? body.vlan : metadata.vlan;
  const group = groupOf(metadata);
  const isSame = String(vid) === network.metadata?.vlan && group === groupOf(network.metadata);
  if (!vid || isSame || once.isRepeat || once.accepted.has('vlan')) return;
  /** @type {Api.Vlan[]} */
  const vlans = await readOptional('vlans', {group, vid});
  const other = vlans.find((vlan) => vlan.group === group)?.networks?.find(
      (one) => one.cidr.includes(':') === cidr.includes(':'));
  if (other)
    throw new Objection('vlan',
        `VLAN ${vid}${group && ` in ${group}`} already has the network ${other.cidr}.`);
}

/** Returns the choices of a VRF field. @param {string} current */
const vrfNames = async (current) => [...new Set(
    [...(await readOptional('vrfs')).map((/** @type {Api.Vrf} */ {name}) => name), current])];

/**
 * Opens the dialog that creates a network. Under "All VRFs", it also asks for the VRF.
 * @param {string} vrf
 * @param {string} cidr
 * @param {Record<string, string>} preset initial values by field name
 */
export async function makeNetwork(vrf, cidr, preset = {}) {
  await loadDefinitions(); // The shortcut works before a screen is drawn.
  const vrfField = listedVrf() ? [] :
    [textField('vrf', 'VRF', {options: await vrfNames(vrf), value: vrf, required: true})];
  /** @type {{cidr: string, vrf?: string, parent?: Api.Network}} */
  let known = {cidr: ''};
  // If the preset VLAN has no group, the site must stay empty, because with a site the VID would
  // refer to a different VLAN.
  const fixed = Object.entries(preset).filter(([name, text]) => text ||
    (name === 'metadata.site' && preset.vlan && !preset['metadata.vlan_group']));
  const fields = withMetadata([
    {name: 'cidr', label: 'CIDR', value: cidr, required: true, isMono: true, hint: (values) =>
      (known.parent && known.cidr === values.cidr ?
        `It will be a subnet of ${known.parent.cidr}.` : 'Example: 10.0.0.0/16')},
    ...vrfField, textField('description', 'Description'),
    ...halves(labelField('site'), vlanField()), gatewayField,
    ...more([...halves(labelField('tenant'), statusField(), labelField('role'), groupField()),
      tagsField(), ...attributes]),
  ], 'network').map((field) => ({value: preset[field.name], ...field}));
  const isNamed = vrf !== 'default' && vrfField.length === 0;
  return ask(isNamed ? `New network in VRF ${vrf}` : 'New network', 'Create', fields,
      async (values, once) => {
        const body =
          bodyOf({vrf, ...values, gateway: fullAddress(values.gateway, values.cidr)}, 'network');
        await checkVlan(values.cidr, body, once);
        return /** @type {Api.Network} */ ((await write('POST', 'networks', body, once)).data);
      }, {said: (network) => `Created ${network.cidr}.`, derive: async (values) => {
        const chosen = values.vrf ?? vrf;
        if (values.cidr !== known.cidr || chosen !== known.vrf)
          known = {cidr: values.cidr, vrf: chosen, parent: await parentOf(chosen, values.cidr)};
        return {...subnetValues(known.parent), ...Object.fromEntries(fixed)};
      }});
}

/** Suggests the usual size of a subnet of this network. @param {string} cidr */
function usualLength(cidr) {
  const length = Number(cidr.split('/')[1]);
  if (cidr.includes(':')) return length < 64 ? 64 : Math.min(length + 4, 128);
  return length < 24 ? 24 : Math.min(length + 2, 32);
}

/** @param {Api.Network[]} made */
const subnetList = (made) =>
  make('p', {}, `This creates ${counted(made.length, 'subnet')}: `, cidrList(made));

/** @param {Api.Network} network @returns {Promise<Api.Network[] | null>} */
export function carve(network) {
  const path = `networks/${network.id}/subnets`;
  /** @type {Values} */
  const inherited = subnetValues(network);
  const fields = withMetadata([
    ...halves({name: 'prefix_length', label: 'Prefix length', required: true, type: 'number'},
    {name: 'count', label: 'Number of subnets', type: 'number', value: '1'}),
    textField('description', 'Description'),
    ...halves(vlanField(),
        {name: 'gateway', label: 'Gateway', options: ['none', 'first address', 'last address']}),
    ...more([...halves(labelField('site'), labelField('tenant'), labelField('role'), groupField()),
      tagsField()]).map((field) => ({...field, value: inherited[field.name]})),
  ], 'network');
  return ask(`Add subnets to ${network.cidr}`, 'Create', fields, async (values, once) => {
    const gateway = values.gateway === 'none' ? '' : values.gateway.split(' ')[0];
    const body = bodyOf({...values, gateway}, 'network');
    // An empty string prevents the subnets from copying the value of their parent.
    for (const key of Object.keys(inheritedFrom(network)))
      body.metadata = {[key]: '', ...body.metadata};
    await checkVlan(network.cidr, body, once);
    return /** @type {Api.Network[]} */ ((await write('POST', path, body, once)).data);
  }, {subtitle: networkName(network), isPreviewBinding: true,
    derive: async () => ({prefix_length: String(usualLength(network.cidr))}),
    preview: async (values) => {
      if (!values.prefix_length) return null;
      const needed = fields.filter(({name, required}) => required || name === 'count' ||
        inheritedFields().some(({key}) => name === `metadata.${key}`));
      const body = bodyOf(Object.fromEntries(needed.map(({name}) => [name, values[name]])));
      return subnetList((await write('POST', path, {...body, dry_run: true}, {key: ''})).data);
    },
    said: (made) => (made.length === 1 ? `Created ${made[0].cidr}.` :
      `Created ${made.length} subnets, from ${made[0].cidr} to ${made.at(-1)?.cidr}.`)});
}

/** @param {import('../forms/dialogs.js').Version} version the network that is being edited */
export async function editNetwork(version) {
  const path = `networks/${version.data.id}`;
  const vrfs = await vrfNames(version.data.vrf);
  const fields = withMetadata([
    textField('description', 'Description'),
    ...halves(textField('cidr', 'CIDR', {required: true, isMono: true}), gatewayField,
        labelField('site'), vlanField()),
    ...more([...halves(labelField('tenant'), labelField('role'), tagsField(), groupField(),
        statusField(),
        textField('vrf', 'VRF', {options: vrfs}),
        {name: 'quarantine_seconds', label: 'Quarantine after release', hint: 'Example: 1 h or 7 d',
          of: ({quarantine_seconds: seconds}) => (seconds ? duration(seconds) : '')},
        textField('threshold_percent', 'Warning threshold (%)', {type: 'number'}),
        {name: 'strategy', label: 'Allocation order', of: (network) => network.strategy ?? 'first',
          options: [...new Set(['first', 'last', 'random', 'sparse', 'sticky',
            version.data.strategy ?? 'first'])]}),
    {name: 'pool', label: 'Allow the first and last addresses to be allocated', type: 'checkbox',
      of: (network) => (network.pool ? 'on' : '')}, ...attributes]),
  ], 'network', version.data);
  return ask(`Edit ${version.data.cidr}`, 'Save', fields, async (values, once) => {
    const body = patchOf(values, version.data, fields);
    body.gateway &&= fullAddress(body.gateway, body.cidr ?? version.data.cidr);
    await checkVlan(version.data.cidr, body, once, version.data);
    return (await write('PATCH', path, body, once)).data;
  }, {version, current: () => read(path), said: (network) => `Saved ${network.cidr}.`,
    preview: ({cidr, gateway, vrf}) =>
      (cidr && gateway === undefined && !vrf ? resizePreview(version.data, cidr) : null)});
}

/** @param {Api.Network} network */
export function deleteNetwork(network) {
  const {id, cidr, parent_id: parent, children_count: count, stats} = network;
  const isEmpty = stats && Number(stats.allocated_ips) + Number(stats.reserved_ips) === 0;
  const hosts = Number(stats?.allocated_ips ?? 0);
  const fate = `It has ${hosts.toLocaleString('en')} allocated address${hosts > 1 ? 'es' : ''}. ` +
    `${parent ? 'Unless you move them to the parent network, you' : 'You'} will be asked to ` +
    'release them. ';
  return ask(`Delete ${cidr}`, 'Delete',
      parent && !isEmpty ? [{name: 'keep', label: 'Move its addresses to the parent network',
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
      }, {said: () => `Deleted ${cidr}.`, isDanger: true,
        text: `Delete ${networkName(network) || cidr}${isEmpty ? '' : ' and its reservations'}? ` +
          (hosts > 0 ? fate : '') +
          (count ? `Its ${counted(count, 'subnet')} will be kept.` : '')});
}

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
  {text: 'Delete this empty VRF?', isDanger: true, said: () => `Deleted VRF ${name}.`});
