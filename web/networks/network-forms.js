// The forms that create and edit networks and VRFs, and delete VRFs.
import {formatAddress, formatPrefix, isBlock, parsePrefix, usableRange} from '../core/addresses.js';
import {Refusal, read, screenOf, write} from '../core/api.js';
import {inheritedFields, loadDefinitions} from '../core/custom-fields.js';
import {counted, duration, make, networkName} from '../core/elements.js';
import {listedVrf} from '../core/place.js';

const [{ask, isContradiction, nestingWrite, reviewedWrite}, {cidrList, resizePreview},
  {vlanField, withVlan}, {copyPreview, copyRequest, modelValues}] = await Promise.all(
    [screenOf('forms/dialogs'), screenOf('networks/resize'), screenOf('forms/vlan-field'),
      screenOf('networks/copy')]);
const {bodyOf, fullAddress, halves, inheritedFrom, invalid, labelField, more, patchOf,
  readOptional, tagsField, textField, withMetadata} = await screenOf('forms/fields');

/** @typedef {import('../forms/dialogs.js').Values} Values */

const parentsMax = 200; // the number of suggested parent networks

/** The attributes of a network that the forms show as plain text. */
const attributes = [textField('comments', 'Comments', {type: 'lines'})];

const groupField = () => ({...labelField('vlan_group'), hint: 'The default is the site.'});

/**
 * Returns the prefix length if the form has a size such as "/24" in place of a CIDR. If the form
 * must ask for a parent, a bare number is more likely the start of a CIDR.
 * @param {Values} values
 */
const sizeIn = (values) => ('parent' in values ? /^\/(\d+)$/ : /^\/?(\d+)$/).exec(values.cidr)?.[1];
const hasCidr = (/** @type {Values} */ values) => !sizeIn(values);

const gatewayField = textField('gateway', 'Gateway', {isMono: true,
  suggest: async () => [['first'], ['last']], hint: (values) =>
    (hasCidr(values) ? 'Example: .1, first or last' : 'Enter first or last, or leave empty.')});

/** @param {string} hint says what an empty value means */
const quarantineField = (hint) => ({name: 'quarantine_seconds', label: 'Quarantine after release',
  hint: `Example: 1 h or 7 d. ${hint}`,
  of: (/** @type {Api.Network} */ {quarantine_seconds: seconds}) =>
    (seconds ? duration(seconds) : '')});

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

/** Returns the choices of a VRF field. @param {string} current */
const vrfNames = async (current) => [...new Set(
    [...(await readOptional('vrfs')).map((/** @type {Api.Vrf} */ {name}) => name), current])];

/** Suggests the usual size of a subnet of this network. @param {string} cidr */
function usualLength(cidr) {
  const length = Number(cidr.split('/')[1]);
  if (cidr.includes(':')) return length < 64 ? 64 : Math.min(length + 4, 128);
  return length < 24 ? 24 : Math.min(length + 2, 32);
}

/**
 * Proposes a gateway for a subnet that has the size of a LAN. Blocks and links get none, and
 * neither does one that has subnets or whose first address a host may use.
 * @param {Values} values
 * @param {Api.Network} [parent]
 */
async function usualGateway(values, parent) {
  if (!parent || values.status === 'container') return '';
  const prefix = parsePrefix(values.cidr);
  const length = Number(sizeIn(values) ?? prefix?.length);
  if (!(parent.cidr.includes(':') ? length === 64 : length >= 23 && length <= 29)) return '';
  if (!prefix) return 'first';
  const [{cidr}, {vrf}] = [values, parent];
  const ip = formatAddress({...prefix, value: usableRange(prefix).start});
  const [first, subnets] = await Promise.all([
    readOptional(`addresses/${ip}`, {vrf}),
    readOptional('networks', {vrf, within: cidr, limit: 1})]);
  const hasHost = first.status === 'allocated' || ['move', 'pool'].includes(first.vacated?.cause);
  return hasHost || subnets.length > 0 ? '' : 'first';
}

/**
 * Returns a function that finds the parent of the form's network, and remembers the last result.
 * @param {string} usualVrf
 * @param {Api.Network} [within]
 * @returns {(values: Values) => Promise<Api.Network | undefined>}
 */
function parentFinder(usualVrf, within) {
  /** @type {{key?: string, parent?: Promise<Api.Network | undefined>}} */
  let known = {};
  const find = async (/** @type {Values} */ values) => {
    const {vrf = usualVrf, cidr, parent = ''} = values;
    if (hasCidr(values)) return await parentOf(vrf, cidr) ?? within;
    return parsePrefix(parent) ? (await readOptional('networks', {vrf, cidr: parent}))[0] : within;
  };
  return async (values) => {
    const key = JSON.stringify([values.vrf, values.cidr, values.parent]);
    if (key !== known.key) known = {key, parent: find(values)};
    return known.parent;
  };
}

/**
 * Returns the fields of a new network. Some apply only to a size, and others only to a CIDR.
 * @param {string} vrf
 * @param {Api.Network} [within]
 * @param {Api.Network} [model]
 */
async function newFields(vrf, within, model) {
  const forSize = {required: true, isExempt: hasCidr,
    isShown: (/** @type {Values} */ values) => !hasCidr(values)};
  const count = textField('count', 'Number of subnets', {...forSize, type: 'number', value: '1'});
  const parent = textField('parent', 'Parent network', {...forSize, isMono: true,
    suggest: async (values) =>
      (await readOptional('networks', {vrf: values.vrf ?? vrf, limit: parentsMax})).map(
          (/** @type {Api.Network} */ one) => [one.cidr, networkName(one)])});
  const vrfField = within || listedVrf() ? [] :
    [textField('vrf', 'VRF', {options: await vrfNames(vrf), value: vrf, required: true})];
  const size = within && `/${usualLength(within.cidr)}`;
  const hint = size ? `Example: ${size} or ${within.cidr.split('/')[0]}${size}` :
    'Example: 10.0.0.0/16 or /24';
  const quarantine = quarantineField(
      `Leave empty for the period of the ${model ? 'model' : 'parent'}, or enter 0 for none.`);
  return withMetadata([
    ...halves(textField('cidr', 'CIDR or size', {required: true, isMono: true, hint}),
        model?.gateway ? {...gatewayField, hint: 'By default, it is placed as in the model.'} :
        gatewayField),
    ...vrfField, ...(within ? [count] : halves(parent, count)),
    textField('description', 'Description'), ...halves(labelField('site'), vlanField()),
    ...more([...halves(labelField('tenant'), labelField('role'), groupField(), tagsField()),
      ...[...halves(statusField(), quarantine), ...attributes]
          .map((field) => ({...field, isShown: hasCidr}))]),
  ], 'network');
}

/**
 * Marks the values that the user has emptied, so that the subnets do not copy their parent's.
 * @param {import('../forms/vlan-field.js').Body} body
 * @param {Values} values
 * @param {Api.Network} [parent]
 */
function withoutInheritance(body, values, parent) {
  for (const key of Object.keys(inheritedFrom(parent)))
    if (values[`metadata.${key}`] === '') body.metadata = {[key]: '', ...body.metadata};
  return body;
}

/**
 * Returns the request that creates the network with the form's CIDR.
 * @param {Values} values
 * @param {Api.Network} [parent]
 * @param {Api.Network} [within]
 */
function cidrRequest(values, parent, within) {
  const {cidr, gateway} = values;
  const [prefix, outer] = [parsePrefix(cidr), within && parsePrefix(within.cidr)];
  if (/^\d+$/.test(cidr)) throw invalid(`A size begins with a slash. Enter /${cidr} or a CIDR.`);
  const around = prefix && outer && prefix.length >= outer.length &&
    parsePrefix(`${formatAddress(prefix)}/${outer.length}`);
  if (prefix && within && (!around || formatPrefix(around) !== within.cidr))
    throw invalid(`${cidr} is not inside ${within.cidr}. Enter a part of it, or a size.`);
  const body = bodyOf(
      {...values, parent: '', count: '', gateway: fullAddress(gateway.toLowerCase(), cidr)},
      'network');
  return {path: 'networks', body: withoutInheritance(body, values, parent)};
}

/**
 * Returns the request that creates subnets of the form's size in the parent's free space.
 * @param {Values} values
 * @param {Api.Network} [parent]
 */
function sizeRequest(values, parent) {
  if (!parent)
    throw invalid(`There is no network ${values.parent} in this VRF. Choose another parent.`);
  const body = bodyOf({...values, prefix_length: sizeIn(values) ?? '', quarantine_seconds: '',
    gateway: values.gateway?.toLowerCase() ?? ''}, 'network');
  for (const name of ['cidr', 'vrf', 'parent', 'status', ...attributes.map((one) => one.name)])
    delete body[name];
  return {path: `networks/${parent.id}/subnets`, body: withoutInheritance(body, values, parent)};
}

/**
 * Names the parent's gateway if there is no room, because that network may look empty. It also
 * offers to end the state of vacated addresses.
 * @param {unknown} error
 * @param {Api.Network} [parent]
 * @returns {Promise<never>}
 */
async function explainLackOfRoom(error, parent) {
  if (error instanceof Refusal && error.reason === 'NETWORK_FULL' && parent?.gateway)
    error.message += `. The subnets leave out the gateway ${parent.gateway}. To divide all of ` +
      `${parent.cidr}, first clear its gateway and end the vacated state of that address.`;
  return (await screenOf('addresses/address-forms')).offerToEndVacated(error, parent);
}

/**
 * Returns the dry run of new networks. A contradiction does not stop it, because the form's button
 * asks about that.
 * @param {string} path @param {object} body
 */
const trialOf = (path, body) =>
  write('POST', path, {...body, dry_run: true}, {key: ''}).catch((error) => {
    if (!isContradiction(error)) throw error;
    return write('POST', path, {...body, dry_run: true, force: true}, {key: ''});
  });

/** @param {Api.Network[]} made */
const createdText = (made) => (made.length === 1 ? `Created ${made[0].cidr}.` :
  `Created ${made.length} subnets, from ${made[0].cidr} to ${made.at(-1)?.cidr}.`);

/** A gateway or a VLAN shows that even a large network is a LAN. @param {Values} values */
const usualStatus = ({cidr, gateway, vlan}) =>
  (isBlock(parsePrefix(cidr)) && !gateway && !vlan ? 'container' : 'active');

const containerText = 'A container is divided into subnets, which hold the hosts.';

const firstStatusField = {isMore: false,
  isShown: (/** @type {Values} */ {cidr}) => Boolean(parsePrefix(cidr)),
  hint: (/** @type {Values} */ {status}) =>
    (status === 'container' ? containerText : '')};

/** @param {string} vrf one that has no networks */
export const makeFirstNetwork = (vrf) => makeNetwork(vrf, '', {}, undefined, true);

/**
 * Opens the dialog that creates a network from a CIDR, or subnets from a size.
 * @param {string} vrf
 * @param {string} cidr
 * @param {Record<string, string>} preset initial values by field name
 * @param {Api.Network} [within] the network that must contain the new ones
 * @param {boolean} isFirst whether to show the status without "More options"
 * @returns {Promise<Api.Network[] | null>}
 */
export async function makeNetwork(vrf, cidr, preset = {}, within, isFirst = false) {
  await loadDefinitions(); // The search can open this form before a screen is drawn.
  const fields = (await newFields(vrf, within)).map(
      (field) => ({value: field.name === 'cidr' ? cidr : preset[field.name], ...field,
        ...(isFirst && field.name === 'status' && firstStatusField)}));
  const findParent = parentFinder(vrf, within);
  // If the preset VLAN has no group, the site must stay empty, because with a site the VID would
  // refer to a different VLAN.
  const fixed = Object.entries(preset).filter(([name, text]) => text ||
    (name === 'metadata.site' && preset.vlan && !preset['metadata.vlan_group']));
  const derive = async (/** @type {Values} */ values) => {
    if (within) values.cidr ||= `/${usualLength(within.cidr)}`;
    const parent = await findParent(values);
    // `first` may be the proposal for a CIDR that the user has since changed.
    const status = usualStatus({...values, gateway: parent ? values.gateway.replace(/^first$/, '') :
      values.gateway});
    return {cidr: values.cidr, gateway: await usualGateway(values, parent), ...subnetValues(parent),
      status, ...Object.fromEntries(fixed)};
  };
  const preview = async (/** @type {Values} */ values) => {
    const parent = await findParent(values);
    if (hasCidr(values)) {
      const period = !values.quarantine_seconds && parent?.quarantine_seconds;
      const text = [parent && (parent !== within || period) && `It will be a subnet of ${
        parent.cidr}${period ? `, and take its quarantine period of ${duration(period)}` : ''}.`,
      !isFirst && values.status === 'container' && `Its status will be container. ${containerText}`,
      ].filter(Boolean).join(' ');
      return text ? make('p', {}, text) : null;
    }
    if (!parent) return null;
    const needed = fields.filter(({name, required}) =>
      required || inheritedFields().some(({key}) => name === `metadata.${key}`));
    const {path, body} =
      sizeRequest(Object.fromEntries(needed.map(({name}) => [name, values[name]])), parent);
    const {data: made} =
      await trialOf(path, body).catch((error) => explainLackOfRoom(error, parent));
    return make('p', {}, `This creates ${counted(made.length, 'subnet')}: `, cidrList(made));
  };
  const title = within ? `Add subnets to ${within.cidr}` : 'New network';
  return ask(title, 'Create', fields, async (values, once) => {
    const parent = await findParent(values);
    const request =
      hasCidr(values) ? cidrRequest({vrf, ...values}, parent, within) : sizeRequest(values, parent);
    const body = await withVlan(request.body);
    const {data} = await nestingWrite('POST', request.path, body, once)
        .catch((error) => explainLackOfRoom(error, parent));
    return [data].flat();
  }, {subtitle: within && networkName(within), derive, preview, isPreviewBinding: true,
    isPreviewBrief: true, said: createdText,
    vrf: fields.some(({name}) => name === 'vrf') ? '' : vrf});
}

/**
 * Opens the same dialog for networks that start like an existing one. It proposes the next free
 * block beside the model.
 * @param {Api.Network} model
 * @returns {Promise<Api.Network[] | null>}
 */
export async function copyNetwork(model) {
  const {vrf} = model;
  const [usualParent, blank] =
    await Promise.all([parentOf(vrf, model.cidr), newFields(vrf, undefined, model)]);
  const initial = modelValues(model, blank);
  /** @type {Values} */
  const preset = {...initial, parent: usualParent?.cidr ?? ''};
  const fields = blank.map((field) => ({...field, value: preset[field.name] ?? field.value}));
  const findParent = parentFinder(vrf);
  const derive = async (/** @type {Values} */ values) => {
    if (usualParent) values.cidr ||= `/${model.cidr.split('/')[1]}`;
    return {cidr: values.cidr, ...subnetValues(await findParent(values))};
  };
  /**
   * @param {Values} values
   * @param {import('../forms/dialogs.js').Once} [once] is missing in a dry run
   */
  const send = async (values, once) => {
    const parent = await findParent(values);
    const request = copyRequest(model, initial, values,
        (own) => (hasCidr(own) ? cidrRequest({vrf, ...own}, parent) : sizeRequest(own, parent)));
    const body = await withVlan(request.body);
    return (once ? nestingWrite('POST', request.path, body, once) :
      trialOf(request.path, body))
        .catch((error) => explainLackOfRoom(error, parent));
  };
  return ask(`New network like ${model.cidr}`, 'Create', fields,
      async (values, once) => [(await send(values, once)).data].flat(),
      {subtitle: networkName(model), derive, isPreviewBinding: true, isPreviewBeside: true,
        said: createdText,
        preview: async (values) => (values.cidr ? copyPreview(await send(values)) : null)});
}

/** @param {import('../forms/dialogs.js').Version} version the network that is being edited */
export async function editNetwork(version) {
  const path = `networks/${version.data.id}`;
  const vrfs = await vrfNames(version.data.vrf);
  const fields = withMetadata([
    textField('description', 'Description'),
    ...halves(textField('cidr', 'CIDR', {required: true, isMono: true}), gatewayField,
        labelField('site'), vlanField(version.data)),
    ...more([...halves(labelField('tenant'), labelField('role'), tagsField(), groupField(),
        statusField(),
        textField('vrf', 'VRF', {options: vrfs}),
        quarantineField('Leave empty for none.'),
        textField('threshold_percent', 'Warning threshold (%)', {type: 'number'}),
        {name: 'strategy', label: 'Allocation order', of: (network) => network.strategy ?? 'first',
          options: [...new Set(['first', 'last', 'random', 'sparse', 'sticky',
            version.data.strategy ?? 'first'])]}),
    {name: 'pool', label: 'Allow the first and last addresses to be allocated', type: 'checkbox',
      of: (network) => (network.pool ? 'on' : '')}, ...attributes]),
  ], 'network', version.data);
  return ask(`Edit ${version.data.cidr}`, 'Save', fields, async (values, once) => {
    const body = await withVlan(patchOf(values, version.data, fields), version.data);
    body.gateway &&= fullAddress(body.gateway.toLowerCase(), body.cidr ?? version.data.cidr);
    return (await nestingWrite('PATCH', path, body, once)).data;
  }, {version, current: () => read(path), said: (network) => `Saved ${network.cidr}.`,
    preview: ({cidr, gateway, vrf}) =>
      (cidr && gateway === undefined && !vrf ? resizePreview(version.data, cidr) : null)});
}

const vrfFields = [textField('name', 'Name', {required: true}),
  textField('description', 'Description')];

export const makeVrf = () =>
  ask('New VRF', 'Create', vrfFields,
      async (values, once) => (await reviewedWrite('POST', 'vrfs', bodyOf(values), once)).data,
      {vrf: '',
        text: 'A VRF is a separate address space. The same CIDR can exist in several VRFs.',
        said: (vrf) => `Created VRF ${vrf.name}.`});

/** @param {string} name */
export async function editVrf(name) {
  const version = await read(`vrfs/${encodeURIComponent(name)}`);
  const path = `vrfs/${version.data.id}`;
  return ask(`Edit VRF ${name}`, 'Save', vrfFields.slice(name === 'default' ? 1 : 0),
      async (values, once) => (await reviewedWrite('PATCH', path, values, once)).data,
      {version, current: () => read(path), said: (vrf) => `Saved VRF ${vrf.name}.`});
}

/** @param {string} name */
export async function deleteVrf(name) {
  const [{data: vrf}, {confirmChange}] =
    await Promise.all([read(`vrfs/${encodeURIComponent(name)}`), screenOf('forms/changed')]);
  return confirmChange(`Delete VRF ${name}`, 'Delete', `vrfs/${vrf.id}`, vrf,
      {text: 'Delete this empty VRF?', said: () => `Deleted VRF ${name}.`});
}
