// The forms that allocate, edit, move, renew and release addresses, and the forms for reservations
// and vacated addresses.
import {formatAddress, lastOf, parseAddress, parsePrefix, usableRange} from '../core/addresses.js';
import {Refusal, Unconfirmed, isPast, missingRole, permissionIn, read, reload, screenOf, withQuery,
  write} from '../core/api.js';
import {customField, requiredBuiltIns} from '../core/custom-fields.js';
import {duration, fill, hostName, localTime, make, networkName, vacatedCause}
  from '../core/elements.js';
import {unitOf} from '../networks/capacity.js';
import {nextAddressOf} from '../networks/network-columns.js';

const [{Objection, ask, dryRunWarnings, form, reviewedWrite, withoutWarnings}, {checkGateway},
  {confirmChange, ifUnchanged}, {followHost}] = await Promise.all([screenOf('forms/dialogs'),
  screenOf('addresses/gateway-offer'), screenOf('forms/changed'), screenOf('core/names')]);
const {addressChoice, bodyOf, fullAddress, halves, invalid, labelField, more, patchOf, readOptional,
  tagsField, textField, withMetadata} = await screenOf('forms/fields');
const {silently} = await screenOf('forms/placement');
const {dualStackFields, editWholeHost, releaseWholeHost, wholeHostFields} =
  await screenOf('addresses/twins');

/**
 * @typedef {import('../forms/dialogs.js').Field} Field
 * @typedef {import('../forms/dialogs.js').Once} Once
 * @typedef {import('../forms/dialogs.js').Values} Values
 */

// The maximum number of networks that findProtected() checks. The server checks the other networks
// when the user saves.
const examinedMax = 10;
const networksPerRead = 32; // A filter can have at most this many terms.
const poolTag = 'dhcp';

const valueOf = (/** @type {string} */ ip) => parseAddress(ip)?.value ?? 0n;
const rangeText = (/** @type {string} */ first, /** @type {string | null} */ last) =>
  (last && last !== first ? `${first} – ${last}` : first);

/**
 * Returns the line that names a network below a dialog's title.
 * @param {{cidr: string, description?: string}} one
 */
export const networkLine = (one) => make('span', {}, make('span', {class: 'mono'}, one.cidr),
    networkName(one) && ` · ${networkName(one)}`);

/**
 * Returns `{hostname: text}` if the text has only characters that are valid in DNS. Otherwise
 * returns `{name: text}`, which sets the display name, unless a hostname is required.
 * @param {string} text
 * @returns {Values}
 */
export const hostOf = (text) => (/^[A-Za-z0-9._-]*$/.test(text) ||
  requiredBuiltIns('allocation').includes('hostname') ? {hostname: text} : {name: text});

/**
 * Returns the request fields `adopt`, `force` and `unique_hostname`. The last two depend on which
 * warnings the user has chosen to override (`accepted`).
 */
export const overridesOf = (/** @type {Values} */ body, /** @type {Set<string>} */ accepted) => ({
  ...(body.ip && {adopt: false}),
  ...(accepted.has('force') && body.ip && {force: true}),
  ...(body.hostname && !accepted.has('hostname') && {unique_hostname: true})});

/**
 * Rethrows an error, as an Objection if the user can override it. If an address is in use, the
 * message names its holder.
 * @param {unknown} error
 * @param {boolean} hasAddress whether the request asked for a specific address
 * @param {string} place a prefix for the message
 * @param {{path: string, body: object}} [request] whose warnings join the question about `force`
 * @returns {Promise<never>}
 */
export async function explain(error, hasAddress, place = '', request) {
  if (!(error instanceof Refusal) || error instanceof Unconfirmed) throw error;
  const message = `${place}${error.message}`;
  const {can_force: canForce, holder: id} = error.problem;
  if (canForce && hasAddress) {
    const trial = request &&
      await dryRunWarnings(['POST', request.path, {...request.body, force: true}]).catch(silently);
    throw new Objection('force', [`${message}.`, ...trial?.warnings ?? []].join(' '));
  }
  if (error.reason === 'HOSTNAME_IN_USE') throw new Objection('hostname', `${message}.`);
  const holder = id?.startsWith('alloc-') ? await readOptional(`allocations/${id}`) : {};
  const names = [hostName(holder), holder.description, holder.owner].filter(Boolean).join(', ');
  error.message = `${message}${names && ` (${names})`}`;
  throw error;
}

/**
 * Returns the first allocation that only an editor may change, because it is on the gateway, in a
 * reservation or outside the usable range. Returns null unless the user's role at `element` is
 * allocator.
 * @param {Api.Allocation[]} allocations
 * @param {Element} element
 */
export async function findProtected(allocations, element) {
  if (isPast() || missingRole('allocator', element) || !missingRole('editor', element)) return null;
  for (const id of [...new Set(allocations.map((one) => one.network_id))].slice(0, examinedMax)) {
    /** @type {[Partial<Api.Network>, Api.Reservation[]]} */
    const [{cidr = '', gateway, pool}, reservations] = await Promise.all(
        [readOptional(`networks/${id}`), readOptional(`networks/${id}/reservations`)]);
    const whole = parsePrefix(cidr);
    if (!whole) continue; // The network was just deleted.
    const {start, end} = usableRange(whole, pool);
    const ranges = [...reservations, ...(gateway ? [{start: gateway, end: gateway}] : [])].map(
        (range) => [valueOf(range.start), valueOf(range.end)]);
    const found = allocations.find((one) => {
      const [first, last] = [valueOf(one.ip), valueOf(one.end_ip ?? one.ip)];
      return one.network_id === id &&
        (first < start || last > end || ranges.some(([from, to]) => from <= last && first <= to));
    });
    if (found) return found;
  }
  return null;
}

/** The attributes of an allocation that the forms and the address panel show as plain text. */
export const attributes = [textField('owner', 'Owner'),
  textField('comments', 'Comments', {type: 'lines'})];

const nameField = textField('name', 'Display name');
const macField = {name: 'mac', label: 'MAC address', isMono: true,
  hint: 'Example: 00:00:5e:00:53:01',
  isExempt: (/** @type {Values} */ {count}) => Number(count) > 1, // A block cannot have one.
  of: (/** @type {Api.Allocation} */ one) => one.metadata?.mac ?? ''};
const duidField = {name: 'metadata.duid', label: 'DUID', isMono: true,
  hint: 'It identifies a DHCPv6 client. Example: 00:03:00:01:00:00:5e:00:53:01',
  of: (/** @type {Api.Allocation} */ one) => one.metadata?.duid ?? ''};
const natField = {name: 'metadata.nat', label: 'NAT', isMono: true,
  hint: 'The outside address. Example: 203.0.113.10 or tcp/203.0.113.11:443:8443',
  of: (/** @type {Api.Allocation} */ one) => one.metadata?.nat ?? ''};

/**
 * Returns the fields under "More options". Short attributes come before long ones.
 * @param {string} place the address or the CIDR of the host, which decides its family
 * @param {Field[]} own the fields that only one form has
 */
const furtherFields = (place, ...own) => more([
  ...(place.includes(':') && !customField('allocation', 'duid') ? [duidField] : []),
  ...halves(...attributes.filter(({type}) => type !== 'lines'), tagsField(), ...own,
      labelField('role'), {...labelField('tenant'), hint: 'The default is that of the network.'}),
  ...(customField('allocation', 'nat') ? [] : [natField]),
  ...attributes.filter(({type}) => type === 'lines')]);

/** @param {Api.Network} network @param {Field[]} address @param {Field[]} own */
const newFields = ({cidr}, address, ...own) => withMetadata([
  textField('hostname', 'Hostname', {hint: ({hostname}) => ('hostname' in hostOf(hostname) ?
    'Example: web-01.example.com' :
    'This is not a valid hostname. It will be saved as the display name, without a DNS record.')}),
  ...(address.length > 0 ? halves(...address, macField) : [macField]),
  textField('description', 'Description'),
  ...furtherFields(cidr, {name: 'ttl', label: 'Lease duration',
    hint: 'Example: 8 h or 7 d'}, ...own, nameField)], 'allocation');

/**
 * @param {Api.Network} network
 * @param {Values} values
 * @param {Once} once
 * @param {import('./gateway-offer.js').Recorded} recorded
 * @returns {Promise<Api.Allocation>}
 */
async function makeAllocation(network, {hostname, ...values}, once, recorded) {
  if (parseAddress(hostname ?? '') && !once.accepted.has('name'))
    throw new Objection('name', `${hostname} is an address, but it would become the host's name.`);
  // If the user entered a display name, send the hostname unchanged, so that the server rejects an
  // invalid one. Otherwise, hostOf() stores an invalid hostname as the display name.
  const body = bodyOf({...values, ...(values.name ? {hostname} : hostOf(hostname)),
    network_id: network.id}, 'allocation');
  Object.assign(body, overridesOf(body, once.accepted), body.dual_stack && {dual_stack: true});
  try {
    await checkGateway(network, body, once, recorded);
    return (await reviewedWrite('POST', 'allocations', body, once)).data;
  } catch (error) {
    // The server names only the first obstacle, but `force` overrides those of all addresses.
    if (error instanceof Refusal && error.problem.can_force && body.ip && body.count > 1)
      error.message += `. An override applies to all of ${
        rangeText(body.ip, proposedRange(body.ip, body.count).range_end)}`;
    return explain(error, 'ip' in body, '', {path: 'allocations', body});
  }
}

const allocated = (/** @type {Api.Allocation} */ one) =>
  `Allocated ${rangeText(one.ip, one.end_ip)}${one.twin ? ` and ${one.twin.ip}` : ''}` +
  `${hostName(one) && ` to ${hostName(one)}`}.`;

/**
 * Returns the request fields that allocate exactly the addresses that the web UI has proposed.
 * Unlike `ip`, they fail with NETWORK_FULL if a gateway or a host has appeared there since.
 * @param {string} ip
 */
export function proposedRange(ip, count = 1) {
  const first = parseAddress(ip);
  return {range_start: ip, range_end: first && Number.isInteger(count) && count > 1 ?
    formatAddress({...first, value: first.value + BigInt(count - 1)}) : ip};
}

/**
 * Opens the dialog that allocates an address.
 * @param {Api.Network} network
 * @param {string} ip empty for the next free address
 * @param {Api.Observation | null} [seen] at `ip`, which supplies the MAC address and hostname
 * @param {Api.Allocation} [last] the last holder of `ip`, whose values a button offers
 */
export function allocate(network, ip, seen, last) {
  let proposed = ip ? '' : nextAddressOf(network);
  const recorded = (/** @type {Api.Network} */ changed) => {
    [network, ip, proposed] = [changed, '', nextAddressOf(changed)];
  };
  const act = async (/** @type {Values} */ {ip: typed, ...values}, /** @type {Once} */ once) => {
    const allocateAt = (/** @type {Values} */ choice) =>
      makeAllocation(network, {...values, ...choice}, once, recorded);
    if (!typed || typed !== proposed)
      return allocateAt(addressChoice(typed, network.cidr))
          .catch((error) => offerToEndVacated(error, network));
    const count = Number(values.count || 1);
    try {
      return await allocateAt(proposedRange(typed, count));
    } catch (error) {
      if (!(error instanceof Refusal) || error.reason !== 'NETWORK_FULL') throw error;
      if (count > 1) {
        error.message = `A block of ${count} addresses does not fit at ${typed}, so nothing was ` +
          'allocated. Clear the address to get the next free block.';
        throw error;
      }
      proposed = nextAddressOf({stats: await readOptional(`networks/${network.id}/stats`)});
      error.message = `${typed} is no longer free, so nothing was allocated.` +
        (proposed && ` The next free address is ${proposed}.`);
      throw error;
    }
  };
  const derive = async () => ({ip: ip || proposed,
    ...(seen && {mac: (ip && seen.mac) ?? '', hostname: (ip && seen.hostname) ?? ''}),
    ...(seen?.duid && {[duidField.name]: ip && seen.duid})});
  const fields = newFields(network, [{name: 'ip', label: 'Address',
    isMono: true, value: ip || proposed, hint: (values) => (proposed && values.ip === proposed ?
      'This is the next free address.' : 'Leave empty for the next free address.')}],
  {name: 'count', label: 'Block size', type: 'number', hint: 'The number of adjacent addresses.'});
  fields.splice(fields.findIndex(({isMore}) => isMore), 0, ...dualStackFields(network));
  const offer = last && {label: `Use the values of ${hostName(last) || 'the last holder'}`,
    values: Object.fromEntries(fields.map(({name, of}) => [name, of?.(last) ?? '']))};
  return ask('Allocate an address', 'Allocate', fields, act, {said: allocated, derive,
    subtitle: networkLine(network),
    offer: offer && Object.values(offer.values).some(Boolean) ? offer : undefined,
    object: (values) => (!values.count && parseAddress(values.ip) ? values.ip : '')});
}

/**
 * Opens the dialog that allocates the next free address of a reservation.
 * @param {Api.Network} network
 * @param {Api.Reservation} reservation
 */
export const allocateFrom = (network, {id, start, end, reason, tags}) =>
  ask('Allocate a reserved address', 'Allocate', newFields(network, []),
      (values, once) => makeAllocation(network, {...values, reservation_id: id}, once,
          (changed) => (network = changed))
          .catch((error) => offerToEndVacated(error, network, rangeText(start, end))),
      {said: allocated, subtitle: networkLine({cidr: rangeText(start, end), description: reason}),
        text: `The host gets the next free address of this reservation.${tags.includes(poolTag) ?
          ' It is a DHCP pool, so check that the DHCP server has not leased that address.' : ''}`});

/**
 * Returns whether a lease was shortened. An undo does not take back an extension.
 * @param {Api.Allocation} after @param {Api.Allocation} before
 */
const endsEarlier = ({expires_at: after}, {expires_at: before}) =>
  Boolean(after) && (!before || Date.parse(after ?? '') < Date.parse(before));

/**
 * Returns the form that edits an allocation in the panel.
 * @param {import('../forms/dialogs.js').Version} version
 * @param {(result: Api.Allocation | null) => void} done
 * @param {Api.Allocation[]} [twins]
 */
export const allocationForm = (version, done, twins = []) =>
  form({button: 'Save', done, ...allocationEdit(version, twins)});

/** Opens the same form as a dialog. @param {import('../forms/dialogs.js').Version} version */
export function editAllocation(version) {
  const {fields, act, ...options} = allocationEdit(version);
  return ask(`Edit ${version.data.ip}`, 'Save', fields, act, options);
}

/**
 * @param {import('../forms/dialogs.js').Version} version the allocation that is being edited
 * @param {Api.Allocation[]} [twins]
 * @returns {import('../forms/dialogs.js').Options<Api.Allocation> &
 *   {fields: import('../forms/dialogs.js').Field[],
 *   act: (values: Record<string, string>, once: Once) => Promise<Api.Allocation>}}
 */
function allocationEdit(version, twins = []) {
  // After a conflict, `version` can be that of the host's new allocation.
  const path = () => `allocations/${version.data.id}`;
  const current = async () => await followHost(version.data.id) ?? read(path());
  /** @param {unknown} error */
  const failed = async (error) => {
    if (error instanceof Refusal && error.reason === 'ALREADY_RELEASED' &&
        await followHost(version.data.id))
      throw new Refusal(412, 'PRECONDITION_FAILED', error.message);
    return explain(error, false);
  };
  const fields = withMetadata([textField('hostname', 'Hostname'), nameField, macField,
    textField('description', 'Description'), ...wholeHostFields('change', twins),
    ...furtherFields(version.data.ip, {name: 'expires_at', label: 'Lease ends',
      type: 'datetime-local',
      of: (one) => (one.expires_at ? localTime(one.expires_at).slice(0, 16) : '')}),
  ], 'allocation', version.data);
  let isOnlyLease = false;
  return {fields, version, current,
    isFinal: (one) => isOnlyLease && !endsEarlier(one, version.data),
    said: (one) => `Saved ${one.ip}.`, act: async ({whole = 'on', ...values}, once) => {
      const body = patchOf(values, version.data, fields);
      isOnlyLease = Object.keys(body).join() === 'expires_at';
      Object.assign(body, overridesOf(body, once.accepted));
      if (whole && twins.length > 0)
        return editWholeHost(version.data, twins, body, once).catch(failed);
      return (await reviewedWrite('PATCH', path(), body, once).catch(failed)).data;
    }};
}

/**
 * Returns the quarantine period of each allocation's network, by the ID of those that have one.
 * @param {{network_id?: string}[]} allocations
 */
export async function quarantinesOf(allocations) {
  const ids = [...new Set(allocations.map((one) => one.network_id))];
  /** @type {Map<string | undefined, string>} */
  const periods = new Map();
  while (ids.length > 0) {
    const filter = ids.splice(0, networksPerRead).map((id) => `id=${id}`).join(' ');
    for (const {id, quarantine_seconds: seconds} of (await read('networks', {filter})).data)
      if (seconds) periods.set(id, duration(seconds));
  }
  return periods;
}

/**
 * @param {Api.Allocation} allocation
 * @param {Api.Network | null} network
 * @param {Api.Allocation[]} [twins]
 */
export function release(allocation, network, twins = []) {
  const seconds = network?.quarantine_seconds;
  const {id, ip, end_ip: end, description, owner} = allocation;
  const holder = hostName(allocation) || description || owner;
  const text = `Release ${end ? rangeText(ip, end) : 'this address'}` +
    `${holder ? ` from ${holder}` : ''}? ${seconds ?
      `A quarantine of ${duration(seconds)} follows.` : 'No quarantine follows.'}`;
  if (twins.length > 0) return releaseWholeHost(allocation, twins, text);
  return confirmChange(`Release ${ip}`, 'Release', `allocations/${id}`, allocation,
    {text, requestOf: () => ['POST', `allocations/${id}/release`],
      said: () => `Released ${rangeText(ip, end)}.`});
}

/**
 * @param {Api.Allocation} allocation
 * @param {{cidr: string, vrf: string}} network
 * @param {Api.Allocation[]} [twins]
 */
export const move = async (allocation, network, twins = []) =>
  (await screenOf('addresses/move')).moveHosts([allocation], network, undefined, twins);

/**
 * Returns the duration to suggest for renewing a lease that ends at `end`. It is a round number of
 * days that extends the lease.
 * @param {string} end
 */
function longerLease(end) {
  const daysLeft = (Date.parse(end) - Date.now()) / 86_400_000;
  const days = [1, 7, 14, 30, 90, 180, 365].find((one) => one > daysLeft * 1.1);
  return `${days ?? Math.max(365, Math.ceil(daysLeft))} d`;
}

/** @param {Api.Allocation} allocation */
export function renew(allocation) {
  const {id, ip, expires_at: end} = allocation;
  const guarded = ifUnchanged(`allocations/${id}`, allocation);
  return ask(`Renew ${ip}`, 'Renew', [
    {name: 'ttl', label: 'New lease duration', required: true, value: end ? longerLease(end) : '',
      hint: 'Example: 8 h or 7 d'},
  ], async (values, once) => {
    const body = bodyOf(values);
    if (Date.now() + body.ttl * 1000 < Date.parse(end ?? '') && !once.accepted.has('shorter'))
      throw new Objection('shorter', `A duration of ${values.ttl} would end the lease earlier.`,
          'Shorten the lease');
    return (await guarded(once,
        (options) => reviewedWrite('POST', `allocations/${id}/renew`, body, options))).data;
  }, {text: `${end ? `The lease ends on ${localTime(end).slice(0, 16)}. ` : ''}` +
    'The new duration counts from now.',
    said: () => `Renewed ${ip}.`, isFinal: (renewed) => !endsEarlier(renewed, allocation)});
}

/**
 * Parses the user's input into the start and end of a range. The input can be two addresses, a
 * range such as `10.0.0.100-200`, or a CIDR.
 * @param {string} first
 * @param {string} last
 * @param {string} cidr of the network
 */
function rangeOf(first, last, cidr) {
  const prefix = !last && parsePrefix(first);
  if (prefix && parseAddress(first.split('/')[0])?.value === prefix.value)
    return {start: formatAddress(prefix), end: formatAddress(lastOf(prefix))};
  const parts = [...first.split(/\s*[-–]\s*/), ...(last ? [last] : [])];
  const [start, short = start] = parts.map((part) => fullAddress(part, cidr));
  const end = parseAddress(short) ? short :
    start.replace(/[^.:]*$/, () => short.replace(/^[.:]/, ''));
  if (parts.length > 2 || parts.some((part) => part.includes('/')) ||
      !parseAddress(start) || !parseAddress(end))
    throw invalid(`"${parts.join('-')}" is not an address or a range. ` +
      'Use a form such as 10.0.0.100 or 10.0.0.100-200.');
  return {start, end};
}

/** Returns a reservation without the tag that the checkbox "DHCP pool" stands for. */
const withoutPoolTag = (/** @type {{tags: string[]}} */ reservation) =>
  ({...reservation, tags: reservation.tags.filter((tag) => tag !== poolTag)});

/** @param {string} start @param {Api.Reservation} [stored] */
const reservationFields = (start, stored) => withMetadata([
  ...halves(textField('start', 'First address', {value: start, required: true, isMono: true,
    hint: 'Or a range such as 10.0.0.100-200.'}),
  textField('end', 'Last address', {isMono: true, hint: 'Leave empty for one address.'})),
  textField('reason', 'Reason', {hint: 'Example: Switches'}),
  {name: 'dhcp', label: 'DHCP pool: a DHCP server leases these addresses', type: 'checkbox',
    of: ({tags}) => (tags.includes(poolTag) ? 'on' : '')},
  {...tagsField(), of: (one) => tagsField().of?.(withoutPoolTag(one)) ?? ''},
], 'reservation', stored);

/** @param {string[] | null | undefined} tags @param {unknown} isPool */
const reservationTags = (tags, isPool) =>
  [...new Set([...tags ?? [], ...(isPool ? [poolTag] : [])])];

/**
 * @param {{id: string, cidr: string}} network
 * @param {string} first
 */
export const reserve = (network, first) =>
  ask('Reserve addresses', 'Reserve', reservationFields(first), async ({dhcp, ...values}, once) => {
    const body =
      bodyOf({...values, ...rangeOf(values.start, values.end, network.cidr)}, 'reservation');
    return (await reviewedWrite('POST', `networks/${network.id}/reservations`,
        {...body, tags: reservationTags(body.tags, dhcp)}, once)).data;
  }, {said: ({start, end}) => `Reserved ${rangeText(start, end)}.`,
    subtitle: networkLine(network)});

/**
 * Saves a reservation. Addresses that leave a DHCP pool are vacated, so the question also offers to
 * free them without waiting for their leases.
 * @param {string} path @param {object} body @param {Once} once
 */
function saveReservation(path, body, once) {
  const reason = 'POOL_QUARANTINE';
  // The network's quarantine period still applies, which is no reason for a second question.
  if (once.accepted.has('force'))
    return reviewedWrite('PATCH', path, {...body, force: true},
        {...once, review: (trial) => once.review(withoutWarnings(trial, reason))});
  return reviewedWrite('PATCH', path, body, {...once, review: (trial) => {
    try {
      once.review(trial);
    } catch (error) {
      if (!Object.values(trial.warningReasons).includes(reason)) throw error;
      throw Object.assign(/** @type {Error} */ (error), {button: 'Save and wait',
        alternative: {button: 'Save without waiting', reason: 'force'}});
    }
  }});
}

/**
 * @param {{id: string, cidr: string}} network
 * @param {{id: string}} reservation
 */
export async function editReservation(network, {id}) {
  const path = `networks/${network.id}/reservations/${id}`;
  const version = await read(path);
  const fields = reservationFields('', version.data);
  return ask(`Edit the reservation of ${version.data.start}`, 'Save', fields,
      async ({start, end, dhcp, ...values}, once) => {
        const old = version.data;
        const shown = withoutPoolTag(old);
        const patch = patchOf(values, shown, fields);
        if (dhcp !== undefined || 'tags' in patch)
          patch.tags = reservationTags('tags' in patch ? patch.tags : shown.tags,
              dhcp ?? old.tags.includes(poolTag));
        if (start === undefined && end === undefined) return saveReservation(path, patch, once);
        const range = rangeOf(start ?? old.start, end ?? (/[-–/]/.test(start) ? '' : old.end),
            network.cidr);
        return saveReservation(path, {...patch, ...range}, once);
      }, {version, current: () => read(path), said: () => 'Saved the reservation.'});
}

/**
 * @param {Api.Network} network
 * @param {Api.Reservation} reservation
 */
export function deleteReservation(network, reservation) {
  const {id, start, end, reason, tags} = reservation;
  const path = `networks/${network.id}/reservations/${id}`;
  const isPool = tags.includes(poolTag);
  return confirmChange(`Delete the reservation of ${start}`, 'Delete', path, reservation, {
    fields: isPool ?
      [{name: 'force', label: 'No client has a lease, so do not wait', type: 'checkbox'}] : [],
    requestOf: ({force}) => ['DELETE', `${path}${force ? '?force=true' : ''}`],
    text: `${rangeText(start, end)}${reason && ` (${reason})`} will ${isPool ?
      'stop being a DHCP pool' : 'become available for automatic allocation'}.`,
    said: () => `Deleted the reservation of ${rangeText(start, end)}.`});
}

/**
 * Returns the parts of the ranges that lie within the bounds.
 * @param {Api.VacatedRange[]} ranges @param {{start: string, end: string}} bounds
 */
const partsWithin = (ranges, {start, end}) => ranges.map((one) => ({...one,
  start: valueOf(one.start) < valueOf(start) ? start : one.start,
  end: valueOf(one.end) > valueOf(end) ? end : one.end}))
    .filter((one) => valueOf(one.start) <= valueOf(one.end));

/**
 * Opens the dialog that ends the vacated state of an address, a range or a network.
 * @param {{vrf: string, id?: string, cidr?: string}} scope a network, or the VRF of an address that
 *   lies in none
 * @param {string} within the addresses that the form starts with
 */
export async function endVacated({vrf, id, cidr = ''}, within = cidr) {
  const {previewTable} = await screenOf('table/bulk');
  const {amount} = unitOf(cidr, null);
  const boundsOf = (/** @type {Values} */ values) => rangeOf(values.within ?? within, '', cidr);
  const preview = async (/** @type {Values} */ values) => {
    const [bounds, whole] = [boundsOf(values), rangeOf(cidr || within, '', cidr)];
    const text = rangeText(bounds.start, bounds.end);
    if (valueOf(bounds.start) < valueOf(whole.start) || valueOf(bounds.end) > valueOf(whole.end))
      throw invalid(`${text} is not inside ${cidr}. Enter a part of that network.`);
    const parts = partsWithin(id ? (await read(`networks/${id}/vacated`)).data :
      [(await read(`addresses/${within}`, {vrf})).data.vacated].filter(Boolean), bounds);
    if (parts.length === 0) throw invalid(`Nothing is vacated at ${text}.`);
    const count = parts.reduce((sum, one) => sum + valueOf(one.end) - valueOf(one.start) + 1n, 0n);
    return make('div', {}, make('p', {}, `${amount(count)} will no longer be vacated.`),
        previewTable('Vacated addresses', ['Addresses', 'Cause', 'Last day'], parts.map((one) =>
          [make('span', {class: 'mono'}, rangeText(one.start, one.end)), vacatedCause(one),
            one.last_day])));
  };
  return ask('End the vacated state', 'End now', !id ? [] : [{name: 'within', label: 'Addresses',
    value: within, required: true, isMono: true, hint: 'An address, a range or a CIDR.'}],
  async (values, once) => {
    if (!once.isRepeat) await preview(values);
    const {start, end} = boundsOf(values);
    const path = withQuery('observations', {within: `${start}-${end}`, vacated: 'true', vrf});
    return (await write('DELETE', path, undefined, once)).data;
  }, {vrf, preview, isPreviewBinding: true, isDanger: true,
    said: ({forgotten}) => `Ended the vacated state of ${amount(forgotten)}.`,
    text: 'Continue only if no device uses these addresses any more, because this cannot be ' +
      'undone. Automatic allocation still skips an address at which a host was observed.'});
}

/**
 * Rethrows an error. If a full network has vacated addresses, its button ends that state.
 * @param {unknown} error
 * @param {Api.Network | undefined} network that had no room
 * @param {string} [within] the part of it that the request was limited to
 * @returns {Promise<never>}
 */
export async function offerToEndVacated(error, network, within) {
  if (!network || !(error instanceof Refusal) || error.reason !== 'NETWORK_FULL') throw error;
  /** @type {Partial<NonNullable<Api.Network['stats']>>} */
  const stats = await readOptional(`networks/${network.id}/stats`);
  if (!stats.vacated_ips && !stats.capacity?.shown?.some(({vacated}) => vacated)) throw error;
  const onclick = async () => {
    const {form} = button;
    const problem = button.closest('.problem');
    if (!await endVacated(network, within) || !problem) return;
    fill(problem);
    form?.dispatchEvent(new window.Event('input'));
    /** @type {HTMLElement | null | undefined} */ (form?.querySelector('.first'))?.focus();
    await reload();
  };
  /** @type {HTMLButtonElement} */
  const button = make('button', {type: 'button', class: 'do', 'data-writes': 'editor', onclick,
    'data-permission': await permissionIn(network)}, 'End the vacated state');
  error.remedy = button;
  throw error;
}
