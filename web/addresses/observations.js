// Displays the hosts that scans and imported tables have observed. It provides marks on the map,
// columns and rows in the address table, and a section of the address panel. It also lets the user
// adopt observed hosts, which means allocating their addresses.
import {orderOf} from './address-list.js';
import {parseAddress} from '../core/addresses.js';
import {Refusal, Unconfirmed, canWrite, newKey, read, screenOf, write} from '../core/api.js';
import {counted, fill, hostName, icon, make, say, sentence} from '../core/elements.js';
import {labelOf} from '../core/custom-fields.js';
import {vrfsOf} from '../core/place.js';
import {actionButton, addressLink, pairs, stateBadge} from '../core/widgets.js';

const poolTag = 'dhcp';
const numberWidthMin = 28; // the minimum cell width in pixels for a symbol and a number

/**
 * The statuses that need attention, the most urgent first. Each has its own symbol, so they can be
 * told apart without color.
 */
const findings = new Map(/** @type {const} */ ([
  ['conflict', {symbol: '!', tone: 'bad', icon: 'alert', title: 'Two devices use this address',
    text: 'Two MAC addresses used it on the same day.'}],
  ['unknown', {symbol: '?', tone: 'warn', icon: 'warn', title: 'An unknown host uses this address',
    text: 'The address is not allocated.'}],
  ['mismatch', {symbol: '≠', tone: 'odd', icon: 'differs',
    title: 'Another device uses this address',
    text: 'The observed MAC address differs from the allocated one.'}],
  ['stale', {symbol: '~', tone: 'quiet', icon: 'clock', title: 'This address no longer answers',
    text: 'It was last seen more than 30 days before the last complete scan of its network.'}]]));
/** @type {string[]} */
export const findingNames = [...findings.keys()];

const findingOf = (/** @type {string} */ status) =>
  findings.get(/** @type {'conflict'} */ (status));
/** Whether a host is still seen although its allocation has ended or its DHCP pool has shrunk. */
const isFormerHolder = (/** @type {Api.Observation | null | undefined} */ one) =>
  one?.status === 'reserved' && Boolean(one.released_on);

/** A former holder is adopted only if its DHCP pool has shrunk. @param {Api.AddressInfo} data */
const isAdoptable = ({observation, vacated}) =>
  !isFormerHolder(observation) || vacated?.cause === 'pool';
const valueOf = (/** @type {string} */ ip) => parseAddress(ip)?.value ?? 0n;
const dayOf = (/** @type {string | null | undefined} */ time) => time?.slice(0, 10);

/**
 * Returns the age of an observation in days. Observations are dated by the UTC day.
 * @param {string} time
 */
const daysSince = (time) => Math.floor((Date.now() - Date.parse(time.slice(0, 10))) / 86_400_000);

/** @param {string | null} [time] */
function daysAgo(time) {
  if (!time) return '';
  const days = daysSince(time);
  return days < 1 ? 'today' : days < 2 ? 'yesterday' : `${days} days ago`;
}

/** A node without lists of vendors omits `vendor`. @param {Api.Observation | null} [one] */
const vendorOf = (one) =>
  (one?.vendor === null && one.mac_is_local ? 'private (random or virtual)' : one?.vendor);

const rankOf = (/** @type {{status: string}} */ {status}) =>
  (findingOf(status) ? findingNames.indexOf(status) : findings.size);
/** @type {(known: Api.Observation | undefined, other: Api.Observation) => Api.Observation} */
const moreUrgent = (known, other) =>
  (known && rankOf(known) <= rankOf(other) ? known : other);
/** A block is stale only if all of its observed addresses are. @type {typeof moreUrgent} */
const ofBlock = (known, other) => (known && other.status === 'stale' ? known :
  known?.status === 'stale' ? other : moreUrgent(known, other));

/**
 * Returns the symbol of a status. Screen readers ignore it unless `isNamed` is set.
 * @param {string} status
 */
export const markOf = (status, isNamed = false) => make('span', {class: `mark ${status}`,
  'data-symbol': findingOf(status)?.symbol,
  ...(isNamed ? {role: 'img', 'aria-label': status, title: status} : {'aria-hidden': 'true'})});

/**
 * Returns the URL parts that list a network's addresses with this status.
 * @param {string} status
 */
export const listOf = (status) => ({view: 'addresses', 'addresses.filter': `discovery=${status}`});

/**
 * @typedef {import('../table/table.js').Column} Column
 * @typedef {Partial<import('./address-list.js').Listed>} Host an allocation or an observed host
 */

/**
 * Reads the observations for a list of addresses. If they all fit on the first page, it sends no
 * further requests.
 */
export class Observations {
  /**
   * @param {string} path
   * @param {import('../core/api.js').Query} query that lists all observations
   * @param {import('../core/api.js').Answer} page the first page of that list
   */
  constructor(path, query, page) {
    this.path = path;
    this.query = query;
    this.page = page;
  }

  /**
   * Returns one page for the table. `rest` is the address at which the next page starts, or empty.
   * @param {string} from
   * @param {string} [to] the last address that the table has loaded, if there are more
   */
  async pageFrom(from, to) {
    const {data, next} =
      this.page.next ? await read(this.path, {...this.query, from, to}) : this.page;
    return next ? {data: data.slice(0, -1), rest: data.at(-1).ip} : {data, rest: ''};
  }

  /** A string that changes with what scans have found, if that fits on the first page. */
  get version() {
    return this.page.next ? '' : this.page.data.map((/** @type {Api.Observation} */ one) =>
      [one.ip, one.mac, one.other_mac, one.hostname, one.last_seen]).join();
  }

  /**
   * Adds to each allocation its most urgent observation, and adds an object without an `id` for
   * each unallocated host. The result is in address order.
   * @param {import('./address-list.js').Listed[]} allocations
   * @param {(Api.Observation & {network?: string, vrf?: string})[]} observations
   * @param {(ip: string) => string} describe says why an address is reserved
   */
  join(allocations, observations, describe) {
    const byAllocation = new Map();
    const allocated = new Set(allocations.map(({ip, vrf}) => `${ip} ${vrf}`));
    const hosts = [];
    for (const observation of observations) {
      const {ip, allocation_id: id, network, vrf} = observation;
      if (id) byAllocation.set(id, ofBlock(byAllocation.get(id), observation));
      else if (!allocated.has(`${ip} ${vrf}`))
        hosts.push({ip, observation, network, vrf, tags: [], description: describe(ip)});
    }
    return [...allocations.map((one) =>
      ({...one, observation: byAllocation.get(one.id) ?? one.observation})), ...hosts]
        .map((object) => ({object, value: orderOf(object.ip)}))
        .sort((a, b) => Number(a.value - b.value)).map(({object}) => object);
  }

  /**
   * Says why a list of silent hosts lacks some that did not respond.
   * @param {import('../core/api.js').Query} query
   * @param {string} filter
   * @param {number} count of the hosts that match it
   */
  async explainSilent(query, filter, count) {
    const wider = filter.replace(/\bdiscovery=silent\b/i, 'discovery=unseen discovery=stale');
    if (wider === filter) return [];
    const {total} = await read('addresses', {...query, filter: wider, count: 'true', limit: 1});
    const missing = Number(total) - count;
    return missing <= 0 ? [] : [`This list lacks ${counted(missing, 'host')} that did not ` +
      'respond, but may be newer than the last scan. A host counts as silent only after a ' +
      'complete scan on a later UTC day than its last change, and than the last enlargement of ' +
      'its network.'];
  }

  /** Adds the columns about observations to those of allocations. @param {Column[]} columns */
  columnsWith([address, name, mac, description, ...others]) {
    // In a list of several networks, `observation` is null if the address's network is never
    // scanned.
    const statusOf = (/** @type {Host} */ {observation}) =>
      (observation === null ? '' : observation?.status ?? 'unseen');
    const nameOf = (/** @type {Host} */ one) =>
      (one.id ? hostName(one) : one.observation?.hostname);
    const statusCell = (/** @type {Host} */ one) => {
      const [status, finding] = [statusOf(one), findingOf(statusOf(one))];
      const seen = one.observation?.last_seen;
      const text = status === 'stale' ? `Stale, ${daysSince(seen ?? '')} d` : labelOf(status);
      if (finding) return stateBadge(finding.tone, text, finding.icon);
      return make('span', {class: 'quiet', title: `discovery=${status}`},
          isFormerHolder(one.observation) ? 'Former holder' :
          status === 'unseen' ? 'Never seen' : daysAgo(seen).replace(/^(?=[a-z])/, 'Seen '));
    };
    /** @type {Column[]} */
    const columns = [
      // On a phone, show the status symbol beside the address, because there is no room for the
      // Discovery column.
      {...address, cell: (one) => make('span', {}, address.value(one), findingOf(statusOf(one)) &&
        make('span', {class: 'phone'}, markOf(statusOf(one), true)))},
      {...name, value: nameOf,
        cell: (one) => (one.id ? name.cell?.(one) : make('i', {}, nameOf(one)))},
      {key: 'discovery', label: 'Discovery', value: statusOf, width: 100, isKept: true,
        order: (one) => `${rankOf({status: statusOf(one)})} ${statusOf(one)}`, cell: statusCell},
      {...mac, isFilled: true, // Observed hosts fill it, but are not in the sample.
        cell: (one) => (one.id ? mac.cell?.(one) :
          make('i', {class: 'quiet'}, one.observation.mac))},
      description, ...others,
      {key: 'last_seen', label: 'Last seen', width: 80, isOptional: true,
        value: (one) => dayOf(one.observation?.last_seen)},
      {key: 'observed_mac', label: 'Observed MAC', isMono: true, width: mac.width, isOptional: true,
        value: (one) => one.observation?.mac},
      {key: 'observed_hostname', label: 'Observed hostname', width: 160, isOptional: true,
        value: (one) => one.observation?.hostname},
      {key: 'vendor', label: 'Vendor', width: 160, isOptional: true,
        value: (one) => vendorOf(one.observation)},
      {key: 'same_mac', label: 'Same MAC as', width: 160, isOptional: true,
        value: (/** @type {Host} */ one) =>
          one.observation?.same_mac?.map(({ip}) => ip).join(', ')}];
    return columns.filter(({key}) => key !== 'vendor' || 'vendor' in (this.page.data[0] ?? {}));
  }

  /**
   * Returns the marks for the range that a map shows.
   * @param {import('../map/map.js').Shown} shown
   */
  async marksOf(shown) {
    const {data, next} = !this.page.next ? this.page : await read(this.path,
        {...this.query, status: findingNames.join(), from: shown.data.first, to: shown.data.last});
    return new Marks(shown, data, Boolean(next));
  }
}

/**
 * The cells of a map that need attention. A cell with several addresses shows their most urgent
 * status.
 */
export class Marks {
  /**
   * @param {import('../map/map.js').Shown} shown
   * @param {Api.Observation[]} observations
   * @param {boolean} isPartial whether the range has further findings
   */
  constructor({first, size, data}, observations, isPartial) {
    /** @type {Map<number, Api.Observation[]>} */
    this.cells = new Map();
    this.isPartial = isPartial;
    this.isSingle = size === 1n;
    const last = valueOf(data.last);
    for (const one of observations) {
      const value = valueOf(one.ip);
      if (!findingOf(one.status) || value < first.value || value > last) continue;
      const cell = Number((value - first.value) / size);
      if (!this.cells.get(cell)?.push(one)) this.cells.set(cell, [one]);
    }
  }

  /** @param {Api.Observation[]} observations */
  static count = (observations) => findingNames.map((status) =>
    ({status, count: observations.filter((one) => one.status === status).length}))
      .filter(({count}) => count > 0);

  /** Returns the end of a cell's description, such as ", 2 unknown". @param {number} cell */
  describe(cell) {
    const found = this.cells.get(cell);
    if (!found) return '';
    if (!this.isSingle)
      return Marks.count(found).map(({status, count}) => `, ${count} ${status}`).join('');
    const [{status, hostname, mac, last_seen: seen}] = found;
    return ['', status, hostname, mac, `last seen ${dayOf(seen)}`]
        .filter((part, i) => part || i === 0).join(', ');
  }

  /**
   * Covers a cell with its mark, if it has one.
   * @param {import('../map/map-drawing.js').Paint} paint
   * @param {number} cell
   * @param {string} number the last number of the cell's address
   * @param {[number, number, number, number]} box
   */
  draw(paint, cell, number, box) {
    const status = this.cells.get(cell)?.reduce((a, b) => moreUrgent(a, b)).status;
    if (!status) return;
    paint.mark(status, findingOf(status)?.symbol + (box[2] >= numberWidthMin ? number : ''), box);
  }

  /**
   * Shows a button with the count of each status. The buttons serve as the legend and as filters.
   * @param {Element} element
   * @param {(place: Record<string, string>) => void} go
   */
  showLegend(element, go) {
    const buttons = Marks.count([...this.cells.values()].flat()).map(({status, count}) =>
      make('button', {class: 'plain', title: 'List these addresses',
        onclick: () => go(listOf(status))}, markOf(status),
      `${count.toLocaleString('en')}${this.isPartial ? '+' : ''} ${status}`));
    const note = this.isPartial ? 'Zoom in to see the remaining marks.' : '';
    // Unchanged buttons stay in place, so that they keep the focus.
    if (element.textContent !== buttons.map((one) => one.textContent).join('') + note)
      fill(element, ...buttons, note || null);
  }
}

let isAdopting = false; // true during an adoption, so that a double click does not start two

/**
 * Returns the operations that allocate the observed hosts. A reserved address in a DHCP pool is
 * allocated with `force`. Other reserved addresses are skipped.
 * @param {Api.Network} network
 * @param {Api.Observation[]} observations
 */
async function operationsFor(network, observations) {
  // Read the reservations if necessary, because the status `conflict` does not show whether an
  // address is reserved.
  /** @type {Api.Reservation[]} */
  const reservations = observations.every((one) => one.status === 'unknown') ? [] :
    (await read(`networks/${network.id}/reservations`)).data;
  const pools = reservations.filter(({tags}) => tags.includes(poolTag));
  const isIn = (/** @type {Api.Reservation[]} */ ranges, /** @type {string} */ ip) => {
    const value = valueOf(ip);
    return ranges.some(({start, end}) => value >= valueOf(start) && value <= valueOf(end));
  };
  const isReserved = (/** @type {Api.Observation} */ one) => isIn(reservations, one.ip);
  return observations
      .filter((one) => one.ip !== network.gateway && (!isReserved(one) || isIn(pools, one.ip)))
      .map((one) => ({op: 'allocation.create', network_id: network.id, ip: one.ip, adopt: true,
        ...(one.mac && {mac: one.mac}), ...(one.duid && {metadata: {duid: one.duid}}),
        ...(one.hostname && {hostname: one.hostname, unique_hostname: true}),
        ...(isReserved(one) && {force: true})}));
}

/**
 * Like `operationsFor()`, but the observations may belong to several networks. Each of them then
 * has a `network_id`.
 * @param {Api.Network | null} network
 * @param {(Api.Observation & {network_id?: string})[]} observations
 */
async function operationsForAll(network, observations) {
  const operations = [];
  const idOf = (/** @type {{network_id?: string}} */ one) => one.network_id ?? network?.id;
  for (const id of new Set(observations.map(idOf))) {
    const own = network && id === network.id ? network : (await read(`networks/${id}`)).data;
    operations.push(...await operationsFor(own, observations.filter((one) => idOf(one) === id)));
  }
  return operations;
}

/**
 * Returns the warnings of an adoption's dry run, and one for each hostname that its network already
 * has. It removes `unique_hostname` from the operations with these hostnames. If others remain, it
 * also removes an operation that would need an override, with a warning.
 * @param {{network_id: string, hostname?: string, unique_hostname?: boolean}[]} operations
 */
async function adoptionWarnings(operations) {
  const {errorText} = await screenOf('forms/error-text');
  const notes = [];
  for (;;) {
    try {
      const trial = await write('POST', 'transactions', {operations, dry_run: true}, {key: ''});
      return [...notes, ...trial.warnings];
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (error.isOutage) return notes; // The write can retry.
      const refused = operations[error.problem.operation];
      const text = sentence(errorText(error, []));
      if (refused && error.problem.can_force && operations.length > 1) {
        operations.splice(error.problem.operation, 1);
        notes.push(`${text} That host is left out.`);
        continue;
      }
      if (error.reason !== 'HOSTNAME_IN_USE' || !refused?.unique_hostname) throw error;
      notes.push(text);
      for (const one of operations)
        if (one.hostname === refused.hostname && one.network_id === refused.network_id)
          delete one.unique_hostname;
    }
  }
}

const clientsText = (/** @type {number} */ count) =>
  `${count === 1 ? 'One host is a DHCP client' : `${count} hosts are DHCP clients`} in a pool. ` +
  'Adopting a client gives it that address permanently.';

/**
 * Asks whether the DHCP clients among several hosts are adopted too. Returns the operations that
 * remain, or null if the user cancels.
 * @template {{force?: boolean}} Operation
 * @param {Operation[]} operations @param {string} vrf
 */
async function withChosenClients(operations, vrf) {
  const others = operations.filter(({force}) => !force);
  const count = operations.length - others.length;
  return (await screenOf('forms/dialogs')).ask(`Adopt ${counted(others.length, 'host')}`, 'Adopt',
      [{name: 'all', type: 'checkbox', label: `Also adopt the ${counted(count, 'DHCP client')}`}],
      async ({all}) => (all ? operations : others), {vrf, text: clientsText(count)});
}

/**
 * Allocates observed addresses with their MAC addresses and hostnames in one write, and offers
 * Undo. Returns whether anything was allocated.
 * @param {Api.Network | null} network
 * @param {Api.Observation[]} observations
 */
export async function adopt(network, observations) {
  if (isAdopting) return false;
  isAdopting = true;
  try {
    const present = [];
    for (const one of observations)
      if (!isFormerHolder(one) || isAdoptable(
          (await read(`addresses/${one.ip}`, {vrf: vrfsOf([one], network?.vrf)})).data))
        present.push(one);
    const [{announce, ask, warningLines}, candidates] =
      await Promise.all([screenOf('forms/dialogs'), operationsForAll(network, present)]);
    const former = observations.length - present.length;
    const reserved = present.length - candidates.length;
    const note = (former === 0 ? '' : ` Skipped ${counted(former, 'former holder')}.`) +
      (reserved === 0 ? '' :
        ` Skipped ${counted(reserved, 'host')} with a reserved address outside a DHCP pool.`);
    if (candidates.length === 0) {
      say(`Nothing was adopted.${note}`);
      return false;
    }
    const vrf = vrfsOf(present);
    const areAllClients = candidates.every(({force}) => force);
    const operations = areAllClients || !candidates.some(({force}) => force) ? candidates :
      await withChosenClients(candidates, vrf);
    if (!operations) return false;
    const known = [...(areAllClients ? [clientsText(operations.length)] : []),
      ...await adoptionWarnings(operations)];
    const what = operations.length === 1 ? operations[0].ip : counted(operations.length, 'host');
    if (known.length > 0 && !await ask(`Adopt ${what}`, 'Adopt anyway', [],
        async () => true, {vrf, text: make('div', {}, ...warningLines(known))}))
      return false;
    const {revision, warnings} = await write('POST', 'transactions', {operations}, {key: newKey(),
      again: () => say('No response yet. Retrying; the change will not be applied twice.')});
    announce([`Adopted ${what}.${note}`,
      ...warnings.filter((one) => !known.includes(one))].join(' '), revision, vrf);
    return true;
  } catch (error) {
    if (error instanceof Refusal && !(error instanceof Unconfirmed))
      error.message = `Nothing was adopted: ${error.message}` +
        (error.problem.can_force ? '. Open the address to allocate it anyway.' : '');
    throw error;
  } finally {
    isAdopting = false;
  }
}

/**
 * Deletes the observation of an address.
 * @param {string} ip @param {string} vrf @param {boolean} isFree
 */
const dismiss = async (ip, vrf, isFree) => (await screenOf('forms/dialogs')).ask(
    `Dismiss the finding for ${ip}`, 'Dismiss', [], (_, once) =>
      write('DELETE', `observations?${new URLSearchParams({within: ip, vrf})}`, undefined, once),
    {said: () => `Dismissed the finding for ${ip}.`,
      text: 'This forgets which devices were seen at this address, and cannot be undone. If the ' +
        `cause remains, the next scan reports it again.${isFree ?
          ' Until then, automatic allocation can give this address to another host.' : ''}`});

/**
 * Opens the dialog that gives an allocation the observed MAC address, for a replaced device.
 * @param {Api.Allocation} allocation
 */
async function acceptMac(allocation, /** @type {string} */ mac) {
  const {id, ip, mac: old} = allocation;
  const [{ask, reviewedWrite}, {ifUnchanged}] =
    await Promise.all([screenOf('forms/dialogs'), screenOf('forms/changed')]);
  const path = `allocations/${id}`;
  const guarded = ifUnchanged(path, allocation);
  return ask(`Change the MAC address of ${ip}`, 'Save', [],
      (_, once) => guarded(once, (options) => reviewedWrite('PATCH', path, {mac}, options)),
      {text: `The observed MAC address ${mac} will replace ${old}.`, said: () => `Saved ${ip}.`});
}

/**
 * The warning at the top of the address panel, with the actions that resolve it.
 * @param {Api.AddressInfo} data
 * @param {import('../core/api.js').Need} needs the role that may edit the allocation
 * @param {() => Promise<void>} changed
 */
export function noteOf({ip, network, observation, allocation, status: use}, needs, changed) {
  const finding = observation && findingOf(observation.status);
  if (!finding) return null;
  const others = observation.status === 'stale' || !allocation ? [] :
    [observation.mac, observation.other_mac].filter((mac) => mac && mac !== allocation.mac);
  const {status, mac} = observation;
  const buttons = [allocation && mac && status === 'mismatch' &&
    actionButton({text: 'Use this MAC', needs,
      act: async () => await acceptMac(allocation, mac) && changed()}),
  network && status !== 'stale' && actionButton({text: 'Dismiss', needs: 'editor',
    act: async () => await dismiss(ip, network.vrf, use === 'free') && changed()})];
  return make('div', {class: `finding ${status}`}, icon(finding.icon, finding.tone),
      make('div', {}, make('b', {class: finding.tone}, finding.title),
          make('p', {class: 'small'}, ...(others.length !== 1 ? [finding.text] :
            [make('span', {class: 'mono'}, others[0]),
              status === 'conflict' ? ' was also seen.' : ' was seen instead.'])),
          buttons.some(Boolean) && make('div', {class: 'line'}, ...buttons)));
}

/**
 * Returns the address panel's section about the observation. It omits values that are the same in
 * the allocation.
 * @param {Api.AddressInfo} data
 * @param {() => Promise<void>} adopted
 */
export function sectionOf(data, adopted) {
  const {ip, observation, allocation, network, reservation, status, vacated} = data;
  if (!observation) return null;
  const isInPool = reservation?.tags.includes(poolTag) && ip !== network?.gateway;
  const canAdopt = canWrite('allocator') && !allocation && isAdoptable(data) &&
    (status === 'free' || status === 'vacated' || isInPool);
  const mac = (/** @type {string | null | undefined} */ text) =>
    text && !allocation && make('span', {class: 'mono'}, text);
  const both = allocation && observation.other_mac &&
    ![observation.mac, observation.other_mac].includes(allocation.mac ?? '');
  // The other addresses of an allocated host have their own section.
  const sameMac = allocation?.mac === observation.mac ? [] : observation.same_mac ?? [];
  return make('section', {class: 'observed', 'aria-label': 'Discovery'},
      pairs([['Last seen', `${dayOf(observation.last_seen)} (${daysAgo(observation.last_seen)})`],
        ['First seen', dayOf(observation.first_seen)],
        ['Seen with', both ? make('span', {class: 'mono'},
            `${observation.mac} ${observation.other_mac}`) : mac(observation.mac)],
        ['Also with', mac(observation.other_mac)], ['Vendor', vendorOf(observation)],
        ['Same MAC as', sameMac.length > 0 && make('div', {}, ...sameMac.map((one) => make('p', {},
            addressLink(one.ip, network?.vrf), one.hostname && ` (${one.hostname})`)))],
        ['Seen as', observation.hostname !== allocation?.hostname && observation.hostname]]),
      isFormerHolder(observation) && !vacated && make('p', {class: 'small quiet'},
          `This host has not held the address since ${observation.released_on}. Automatic ` +
          'allocation skips the address while the host may still use it.'),
      observation.status === 'unseen' &&
        make('p', {class: 'small quiet'}, 'Only the former holder of this address was seen.'),
      canAdopt && make('button', {class: 'do first adopt',
        'data-writes': isInPool ? 'editor' : 'allocator',
        title: 'Allocate this address with the observed MAC address and hostname',
        onclick: async () => await adopt(network, [observation]) && adopted()}, 'Adopt this host'));
}
