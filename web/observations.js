// What scans and imported tables have found on the network: the marks on the map, the columns and
// rows of the address table, the section of the address panel, and the adoption of hosts.
import {contains, parseAddress, parsePrefix} from './addresses.js';
import {Refusal, canWrite, newKey, read, readNext, screenOf, write} from './api.js';
import {counted, fill, hostName, make, say} from './elements.js';

const poolTag = 'dhcp';
const numberWidthMin = 34; // pixels of a map cell that has room for a symbol and a number

/** The statuses that need attention, the most urgent first. The symbols differ without color. */
const findings = new Map([
  ['conflict', {symbol: '!', text: 'Two MAC addresses used this address on the same day.'}],
  ['unknown', {symbol: '?', text: 'A host uses this address, but the address is not allocated.'}],
  ['mismatch', {symbol: '≠', text: 'The observed MAC address differs from the allocated one.'}],
  ['stale', {symbol: '~', text: 'This host was last seen more than 30 days before the newest ' +
    'observation in its network.'}]]);
export const findingNames = [...findings.keys()];

const valueOf = (/** @type {string} */ ip) => parseAddress(ip)?.value ?? 0n;
const dayOf = (/** @type {string | undefined} */ time) => time?.slice(0, 10);
const rankOf = (/** @type {any} */ {status}) =>
  (findings.has(status) ? findingNames.indexOf(status) : findings.size);
const moreUrgent = (/** @type {any} */ known, /** @type {any} */ other) =>
  (known && rankOf(known) <= rankOf(other) ? known : other);

/** The symbol of a status. It is decorative unless `isNamed` is set. @param {string} status */
export const markOf = (status, isNamed = false) => make('span', {class: `mark ${status}`,
  'data-symbol': findings.get(status)?.symbol,
  ...(isNamed ? {role: 'img', 'aria-label': status, title: status} : {'aria-hidden': 'true'})});

/** The place that lists the addresses of a network with a status. @param {string} status */
export const listOf = (status) => ({view: 'addresses', 'addresses.filter': `discovery=${status}`});

/** @typedef {import('./table.js').Column} Column */

/** The observations of one network. A small network needs no request beyond the first page. */
export class Observations {
  /**
   * @param {any} network
   * @param {import('./api.js').Query} query that lists all observations
   * @param {import('./api.js').Answer} page the response to that query
   */
  constructor(network, query, page) {
    this.path = `networks/${network.id}/observations`;
    this.query = query;
    this.page = page;
  }

  /**
   * Returns one page for the table. `rest` is the address at which the next page starts, or empty.
   * @param {string} from
   */
  async pageFrom(from) {
    const {data, next} = this.page.next && from ?
      await read(this.path, {...this.query, from}) : this.page;
    return next ? {data: data.slice(0, -1), rest: data.at(-1).ip} : {data, rest: ''};
  }

  /**
   * Adds to each allocation its most urgent observation, and adds an object without an `id` for
   * each unallocated host. The result is in address order.
   * @param {any[]} allocations
   * @param {any[]} observations
   * @param {(ip: string) => string} describe says why an address is reserved
   */
  join(allocations, observations, describe) {
    const byAllocation = new Map();
    const allocated = new Set(allocations.map(({ip}) => ip));
    const hosts = [];
    for (const observation of observations) {
      const {ip, allocation_id: id} = observation;
      if (id) byAllocation.set(id, moreUrgent(byAllocation.get(id), observation));
      else if (!allocated.has(ip))
        hosts.push({ip, observation, tags: [], description: describe(ip)});
    }
    return [...allocations.map((one) => ({...one, observation: byAllocation.get(one.id)})),
      ...hosts].map((object) => ({object, value: valueOf(object.ip)}))
        .sort((a, b) => Number(a.value - b.value)).map(({object}) => object);
  }

  /**
   * Joins the allocations that a filter has read with the observations of the entire network.
   * @param {any[]} allocations
   * @param {{within?: string, max: number}} limits
   * @param {(ip: string) => string} describe
   */
  async joinAll(allocations, {within, max}, describe) {
    let {data, next} = this.page;
    while (next && data.length < max) {
      const page = await readNext(next);
      [data, next] = [data.concat(page.data), page.next];
    }
    const warning = next ?
      `Only the first ${counted(data.length, 'observation')} are included.` : '';
    const outer = within && parsePrefix(within);
    if (outer)
      data = data.filter((/** @type {any} */ {ip}) => contains(outer,
          /** @type {any} */ (parsePrefix(`${ip}/${ip.includes(':') ? 128 : 32}`))));
    return {objects: this.join(allocations, data, describe), warning};
  }

  /** Adds the columns about observations to those of allocations. @param {Column[]} columns */
  columnsWith([address, name, description, mac, ...others]) {
    const statusOf = (/** @type {any} */ one) => one.observation?.status ?? 'unseen';
    const nameOf = (/** @type {any} */ one) => (one.id ? hostName(one) : one.observation.hostname);
    /** @type {Column[]} */
    const columns = [
      {...address, extraWidth: 22, cell: (one) => make('span', {},
          markOf(statusOf(one), findings.has(statusOf(one))), address.value(one))},
      {key: 'discovery', label: 'Discovery', value: statusOf,
        order: (one) => `${rankOf({status: statusOf(one)})} ${statusOf(one)}`,
        cell: (one) => make('span', {class: findings.has(statusOf(one)) ? 'finding' : 'quiet'},
            statusOf(one))},
      {...name, value: nameOf, cell: (one) => make(one.id ? 'span' : 'i', {}, nameOf(one))},
      description,
      {key: 'last_seen', label: 'Last seen', value: (one) => dayOf(one.observation?.last_seen)},
      {key: 'observed_mac', label: 'Observed MAC', isMono: true,
        value: (one) => one.observation?.mac},
      mac,
      {key: 'observed_hostname', label: 'Observed hostname',
        value: (one) => one.observation?.hostname},
      ...others];
    return columns;
  }

  /**
   * Returns the marks for the range that a map shows.
   * @param {import('./map.js').Shown} shown
   */
  async marksOf(shown) {
    const {data, next} = !this.page.next ? this.page : await read(this.path,
        {...this.query, status: findingNames.join(), from: shown.data.first, to: shown.data.last});
    return new Marks(shown, data, Boolean(next));
  }
}

/** The cells of a map that need attention. A cell of several addresses shows the most urgent. */
export class Marks {
  /**
   * @param {import('./map.js').Shown} shown
   * @param {any[]} observations
   * @param {boolean} isPartial whether the range has further findings
   */
  constructor({first, size, data}, observations, isPartial) {
    /** @type {Map<number, any[]>} */
    this.cells = new Map();
    this.isPartial = isPartial;
    this.isSingle = size === 1n;
    const last = valueOf(data.last);
    for (const one of observations) {
      const value = valueOf(one.ip);
      if (!findings.has(one.status) || value < first.value || value > last) continue;
      const cell = Number((value - first.value) / size);
      if (!this.cells.get(cell)?.push(one)) this.cells.set(cell, [one]);
    }
  }

  /** @param {any[]} observations */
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
   * @param {import('./map.js').Paint} paint
   * @param {number} cell
   * @param {string} number the last number of the cell's address
   * @param {[number, number, number, number]} box
   */
  draw(paint, cell, number, [x, y, width, height]) {
    const status = this.cells.get(cell)?.reduce(moreUrgent).status;
    if (!status) return;
    const {context, style} = paint;
    context.save();
    paint.box(style.getPropertyValue(`--${status}`), x, y, width, height);
    context.fillStyle = paint.colours.onTaken;
    const hasNumber = this.isSingle && width >= numberWidthMin;
    context.font = `bold ${hasNumber ? 10 : Math.min(13, height)}px ${style.fontFamily}`;
    context.fillText(`${findings.get(status)?.symbol}${hasNumber ? number : ''}`, x + width / 2,
        y + height / 2 + 0.5, width - 2);
    context.restore();
  }

  /**
   * Shows the counts, which also serve as the legend and as filters.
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

let isAdopting = false; // The second click of a double click is ignored.

/**
 * Returns the operations that allocate the hosts. A reserved address is forced if it is in a DHCP
 * pool, and is left out otherwise.
 * @param {any} network
 * @param {any[]} observations
 */
async function operationsFor(network, observations) {
  // The status of a conflict does not show whether its address is reserved.
  /** @type {any[]} */
  const reservations = observations.every((one) => one.status === 'unknown') ? [] :
    (await read(`networks/${network.id}/reservations`)).data;
  const pools = reservations.filter(({tags}) => tags.includes(poolTag));
  const isIn = (/** @type {any[]} */ ranges, /** @type {string} */ ip) => {
    const value = valueOf(ip);
    return ranges.some(({start, end}) => value >= valueOf(start) && value <= valueOf(end));
  };
  const isReserved = (/** @type {any} */ one) => one.status === 'reserved' ||
    (one.status === 'conflict' && (one.ip === network.gateway || isIn(reservations, one.ip)));
  return observations.filter((one) =>
    !isReserved(one) || (one.ip !== network.gateway && isIn(pools, one.ip)))
      .map((one) => ({op: 'allocation.create', network_id: network.id, ip: one.ip,
        ...(one.mac && {mac: one.mac}), ...(one.hostname && {hostname: one.hostname}),
        ...(isReserved(one) && {force: true})}));
}

/**
 * Allocates observed addresses with their MAC addresses and hostnames in one write, and offers
 * Undo. Returns whether anything was allocated.
 * @param {any} network
 * @param {any[]} observations
 */
export async function adopt(network, observations) {
  if (isAdopting) return false;
  isAdopting = true;
  let isRetried = false;
  try {
    const [{announce}, operations] =
      await Promise.all([screenOf('dialogs'), operationsFor(network, observations)]);
    const skipped = observations.length - operations.length;
    const note = skipped === 0 ? '' : ` Skipped ${counted(skipped, 'host')} with a reserved ` +
      'address outside a DHCP pool.';
    if (operations.length === 0) {
      say(`Nothing was adopted.${note}`);
      return false;
    }
    const {revision} = await write('POST', 'transactions', {operations}, {key: newKey(),
      again: () => {
        isRetried = true;
        say('No response yet. Retrying; the change will not be applied twice.');
      }});
    const what = operations.length === 1 ? operations[0].ip : counted(operations.length, 'host');
    announce(`Adopted ${what}.${note}`, revision);
    return true;
  } catch (error) {
    const isUnknown = error instanceof Refusal && (error.status < 400 || error.status >= 500);
    if (isUnknown && isRetried) error.message += ' The hosts may or may not have been adopted.';
    else if (error instanceof Refusal)
      error.message = `Nothing was adopted: ${error.message.replace(/^operations\[\d+\]: /, '')
          .replace(/; [^;]*set force: true$/, '. Open the address to allocate it anyway.')}`;
    throw error;
  } finally {
    isAdopting = false;
  }
}

/**
 * The section of the address panel.
 * @param {any} data the response of `GET /addresses/{ip}`, with an observation
 * @param {() => Promise<void>} adopted
 */
export function sectionOf({ip, observation, allocation, network, reservation, status}, adopted) {
  const fact = (/** @type {string} */ name, /** @type {any} */ value) =>
    (value ? [make('dt', {}, name), make('dd', {}, value)] : []);
  const finding = findings.get(observation.status);
  const isInPool = reservation?.tags.includes(poolTag) && ip !== network.gateway;
  const canAdopt = canWrite('allocator') && !allocation && (status === 'free' || isInPool);
  return make('section', {class: 'observed', 'aria-label': 'Discovery'},
      make('h3', {}, 'Discovery'),
      finding && make('p', {}, markOf(observation.status),
          make('b', {}, `${observation.status}: `), finding.text),
      make('dl', {}, ...fact('last seen', dayOf(observation.last_seen)),
          ...fact('first seen', dayOf(observation.first_seen)),
          ...fact('MAC', observation.mac), ...fact('other MAC', observation.other_mac),
          ...fact('hostname', observation.hostname)),
      canAdopt && make('button', {class: 'do first adopt',
        'data-writes': status === 'free' ? 'allocator' : 'editor',
        title: 'Allocate this address with the observed MAC address and hostname',
        onclick: async () => await adopt(network, [observation]) && adopted()}, 'Adopt this host'));
}
