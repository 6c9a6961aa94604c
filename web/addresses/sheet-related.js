// The lower part of the address panel. It shows the host's network settings and other addresses,
// the state of the DNS and DHCP synchronizers, and the history. This data is read after the panel
// has opened, so it does not delay the panel.
import {maskOf} from '../core/addresses.js';
import {Refusal, isPast, read, screenOf} from '../core/api.js';
import {attributeName} from '../core/custom-fields.js';
import {copy, fill, hostName, localTime, make} from '../core/elements.js';
import {lastHealth} from '../shell/health.js';
import {prefixOfNetwork} from '../networks/network-columns.js';
import {linkTo} from '../core/place.js';
import {addressLink, iconButton, pairs, stateBadge, timeAgo} from '../core/widgets.js';

const {allocationsOfHost} = await screenOf('core/names');

const othersMax = 10;
const changesMax = 5;
const entriesPerChangeMax = 3; // The undo of a move has the most.
const holdersMax = 10;
const keptMs = 10_000; // Live updates reuse the data of an unchanged address for this long.

/** @typedef {Api.Allocation & {network?: string, vrf: string}} Other */

/** @param {Api.Allocation} one */
export const holderName = (one) => hostName(one) || one.description || one.owner || 'Unnamed host';

/**
 * Returns the list from a read, or an empty list if the read is refused.
 * @template Item
 * @param {Promise<{data: Item[]}>} reading
 */
const listOf = (reading) => reading.then(({data}) => data, (error) => {
  if (error instanceof Refusal) return [];
  throw error;
});

/**
 * Returns the allocations that have the same hostname in this VRF, or the same MAC address in any.
 * @param {string} vrf
 * @param {Api.Allocation | undefined} allocation
 * @returns {Promise<Other[]>}
 */
async function readOthers(vrf, allocation) {
  if (!allocation || isPast()) return [];
  const {id, hostname, mac} = allocation;
  /** @type {Other[][]} */
  const lists = await Promise.all([hostname && {hostname, vrf}, mac && {mac}].map((query) =>
    (query ? listOf(read('addresses', {...query, limit: othersMax + 1})) : [])));
  return [...new Map(lists.flat().map((one) => [one.id, one])).values()]
      .filter((one) => one.id !== id).slice(0, othersMax);
}

/** @typedef {Api.HistoryItem & {isElsewhere?: boolean, formerAddress?: string,
 *   otherHost?: string}} Change */

/**
 * Leaves one entry of a move or an undo, which is the one that creates the host's new allocation.
 * @param {Change[]} changes
 * @param {Change[]} own those that are about the host
 * @returns {Change[]}
 */
function withOneLineEach(changes, own) {
  const isOwn = (/** @type {Change} */ one) => own.some(({event_id: id}) => id === one.event_id);
  const ownOf = (/** @type {Change} */ {revision}, /** @type {string} */ action) =>
    own.find((one) => one.revision === revision && one.action === action);
  return changes.filter((one) => one.action !== 'restored' &&
      !(one.action === 'ip_released' && isOwn(one) && ownOf(one, 'ip_allocated')))
      .map((one) => (one.predecessor && isOwn(one) ?
        {...one, formerAddress: ownOf(one, 'ip_released')?.name} : one));
}

/**
 * Reads the changes of an address. Those of its host count too if they were made at another address
 * or in another VRF.
 * @param {string} vrf
 * @param {Api.AddressInfo} data
 * @returns {Promise<Change[]>}
 */
async function readChanges(vrf, {ip, allocation, history}) {
  const host = allocation ?? history[0];
  const query = {objects: 'true', limit: entriesPerChangeMax * changesMax};
  // The changes of enclosing networks would displace those of a host.
  /** @type {Change[]} */
  const here = await listOf(
      read('history', {ip, vrf, enclosing: allocation ? undefined : 'true', ...query}));
  const isAllHere = !host || here.some((one) =>
    one.resource === host.id && one.action === 'ip_allocated' && !(allocation && one.predecessor));
  /** @type {Change[]} */
  const own = isAllHere ? [] :
    await listOf(read('history', {resource: host.id, host: allocation ? 'true' : '', ...query}))
      .then((list) => list.filter(({name = ip}) => name.includes(':') === ip.includes(':')));
  // Hosts that moved before they had a host_id are connected only by their history.
  const isOfOtherHost = (/** @type {Change} */ one) => host && one.kind === 'allocation' &&
    (one.host_id ?? one.resource) !== (host.host_id ?? host.id) &&
    !own.some(({resource}) => resource === one.resource);
  const all = [...here, ...own.filter(({event_id: id}) => !here.some((one) => one.event_id === id))
      .map((one) => ({...one, isElsewhere: true}))];
  return withOneLineEach(all, own).sort((a, b) => Number(b.revision) - Number(a.revision))
      .slice(0, changesMax)
    .map((one) => (isOfOtherHost(one) ? {...one, otherHost: one.hostname ?? 'another host'} : one));
}

/** Returns the earlier allocations of the address that belong to other hosts. */
async function readHolders(/** @type {Api.AddressInfo} */ {allocation, history}) {
  const earlier = history.filter(({id}) => id !== allocation?.id);
  const own = allocation && earlier.length > 0 ? (await allocationsOfHost(allocation.id)).all : [];
  return earlier.filter(({id}) => !own.includes(id)).slice(0, holdersMax);
}

/** Returns the `dhcp.dns` that a network has or inherits. @param {Api.Network} network */
async function readNameServers(network) {
  const {vrf, cidr, parent_id: parent} = network;
  const serversOf = (/** @type {Api.Network} */ one) => one.metadata?.['dhcp.dns'] ?? '';
  /** @type {Api.Network[]} */
  const around = serversOf(network) || !parent ? [network] :
    await listOf(read('networks', {vrf, contains: cidr}));
  const text = around.sort((a, b) => prefixOfNetwork(b).length - prefixOfNetwork(a).length)
      .map(serversOf).find(Boolean) ?? '';
  return text === 'none' ? '' : text.split(/[\s,]+/).filter(Boolean).join(', ');
}

/**
 * Returns a section with the values that configure a host.
 * @param {string} ip
 * @param {Api.Network} network
 * @param {string} nameServers
 */
function settings(ip, network, nameServers) {
  const prefix = prefixOfNetwork(network);
  const entries = Object.entries({
    ...(prefix.family === 4 ? {Netmask: maskOf(prefix)} : {'Prefix length': `${prefix.length}`}),
    Gateway: network.gateway, VLAN: network.metadata?.vlan, 'Name servers': nameServers})
      .filter(([, value]) => value);
  const text = [['Address', ip], ...entries].map((entry) => entry.join(': ')).join('\n');
  return make('section', {'aria-label': 'Network settings'},
      make('div', {class: 'line'}, make('h3', {}, 'Network settings'), iconButton('copy',
          'Copy the settings', () => copy(text, `the settings of ${ip}`), 'plain push')),
      pairs(entries.map(([label, value]) => [label, value, 'mono'])));
}

/** @param {Api.Service} service */
function serviceState({name, state}) {
  const [tone, text] = /** @type {const} */ ({ok: ['good', 'is up to date'],
    pending: ['quiet', 'has changes waiting'], failing: ['bad', 'is failing'],
    silent: ['warn', 'is silent']})[state];
  const badge = stateBadge(tone, `${name} ${text}`);
  return make('div', {}, tone === 'good' ? badge :
    make('a', {href: linkTo({view: 'system', cidr: ''})}, badge));
}

/**
 * Returns a section with the state of the VRF's DNS and DHCP synchronizers. If they skip this
 * allocation, the section gives the reason instead.
 * @param {string} vrf
 * @param {Api.Allocation} allocation
 */
function synchronizers(vrf, {ip, hostname, mac, metadata}) {
  const services = isPast() ? [] : lastHealth().services.filter((one) => one.vrf === vrf);
  const [dns, dhcp] = ['dns', 'dhcp'].map((kind) => services.filter((one) => one.kind === kind));
  if (dns.length + dhcp.length === 0) return null;
  // Prefer the DNS synchronizers that manage the host's zone. `target` lists a synchronizer's
  // zones.
  const inZone = dns.filter(({target}) => target?.split(' ').some((zone) =>
    `.${hostname}.`.toLowerCase().endsWith(`.${zone.toLowerCase().replace(/\.?$/, '.')}`)));
  const states = (/** @type {Api.Service[]} */ list, /** @type {string | false} */ reason) =>
    list.length > 0 && (reason ? make('span', {class: 'quiet'}, reason) :
      make('div', {}, ...list.map(serviceState)));
  return make('section', {class: 'services', 'aria-label': 'Synchronizers'}, pairs([
    ['DNS', states(inZone.length > 0 ? inZone : dns, !hostname && 'No record without a hostname')],
    ['DHCP', states(dhcp, !mac && (ip.includes(':') ?
      !metadata?.duid && 'No host entry without a DUID or a MAC address' :
      'No host entry without a MAC address'))]]));
}

/**
 * Describes a change in a short phrase. It omits the address, because the panel already shows it.
 * @param {Change} item
 */
function phraseOf({action, kind, name, changes, predecessor, successor, formerAddress, otherHost}) {
  const it = otherHost ?? 'it';
  const isMove = predecessor?.cause === 'move';
  const from = isMove ? predecessor.name : formerAddress;
  if (from) return `moved ${it} ${isMove ? '' : 'back '}from ${from} to ${name}`;
  if (predecessor) return isMove ? `moved ${it} to ${name}` : `restored ${it}`;
  if (successor) return `moved ${it} from ${name} to ${successor.name ?? 'another address'}`;
  const verb = action.replace(/^[a-z]+_/, '').replaceAll('_', ' ');
  if (kind === 'reservation') return `${verb} a reservation`;
  const fields = (changes ?? []).map(({field}) =>
    (field === 'expires_at' ? 'lease' : attributeName(kind, field)));
  const owner = kind === 'network' ? name : otherHost;
  if (verb === 'updated' && fields.length > 0)
    return `changed the ${fields.join(', ')}${owner ? ` of ${owner}` : ''}`;
  if (verb === 'expired') return `ended the lease${owner ? ` of ${owner}` : ''}`;
  return `${verb} ${owner ?? 'it'}`;
}

/**
 * Returns the lines below a change: who had a changed network, and the write's message.
 * @param {Api.HistoryItem} item
 */
function notesOf({kind, network, message}) {
  const holder = kind === 'network' ? [network?.metadata?.tenant, network?.description] : [];
  return [holder.filter(Boolean).join(' · '), message].filter(Boolean)
      .map((text) => make('p', {class: 'quiet small'}, text));
}

export class Related {
  constructor() {
    this.element = make('div', {class: 'related'});
    this.key = '';
    this.readAt = 0;
    /** @type {Promise<[Other[], Change[], string, Api.Allocation[]]>} */
    this.reading = Promise.resolve([[], [], '', []]);
    /** @type {(() => Promise<void>) | null} */
    this.redraw = null;
    // The health check reads the states of the synchronizers.
    window.addEventListener('ipam-status', () => void this.redraw?.());
  }

  /** @param {string} vrf @param {Api.AddressInfo} data */
  async show(vrf, data) {
    const {ip, allocation, history, network} = data;
    const host = allocation ?? history[0];
    const key = JSON.stringify([vrf, ip, isPast(), allocation?.revision, history[0]?.id,
      network?.id, network?.updated_at]);
    if (!this.key.startsWith(JSON.stringify([vrf, ip]).slice(0, -1))) fill(this.element);
    if (key !== this.key || Date.now() > this.readAt + keptMs) {
      [this.key, this.readAt] = [key, Date.now()];
      this.reading = Promise.all([readOthers(vrf, host), isPast() ? [] : readChanges(vrf, data),
        network ? readNameServers(network) : '', readHolders(data)]);
    }
    this.redraw = () => this.draw(vrf, data, host);
    await this.redraw();
  }

  /** @param {string} vrf @param {Api.AddressInfo} data @param {Api.Allocation} host */
  async draw(vrf, {ip, allocation, history, network}, host) {
    const {key} = this;
    const [others, changes, nameServers, holders] = await this.reading;
    if (key !== this.key) return;
    const section = (/** @type {string} */ title, /** @type {Node[]} */ lines) =>
      lines.length > 0 && make('section', {'aria-label': title}, make('h3', {}, title), ...lines);
    const line = (/** @type {Node | string} */ what, /** @type {string} */ note, title = '') =>
      make('div', {class: 'line'}, make('span', {class: 'cut', title: title || null}, what),
          make('span', {class: 'push quiet small state'}, note));
    const day = (/** @type {string | null} */ time) => (time ? localTime(time).slice(0, 10) : '');
    const hasMoved = host?.host_id ||
      changes.some((one) => one.isElsewhere || (allocation && one.predecessor && !one.otherHost));
    const historyLink = (/** @type {string} */ about, /** @type {string} */ text) =>
      make('a', {class: 'all', href: linkTo({vrf, view: 'activity', cidr: about})}, text);
    const fresh = make('div', {}, network && settings(ip, network, nameServers),
        section(allocation ? 'Other addresses of this host' : 'The last holder now has',
            others.map((one) => line(addressLink(one.ip, one.vrf), one.vrf !== vrf ?
              `Same MAC address, VRF ${one.vrf}` :
              one.hostname === host.hostname ? '' : 'Same MAC address'))),
        allocation && synchronizers(vrf, allocation),
        section('History', changes.map((one) => make('div', {},
            line(make('span', {}, make('b', {}, one.user), ` ${phraseOf(one)}`),
                timeAgo(one.timestamp), one.details),
            ...notesOf(one)))),
        section('Previous holders', holders.map((one) =>
          line(holderName(one),
              `${day(one.allocated_at)} – ${day(one.released_at)}`))),
        (allocation || history.length > 0 || changes.length > 0 || isPast()) &&
        historyLink(ip, 'Show all changes'),
      hasMoved && historyLink(host.id, `Show the changes of ${hostName(host) || 'this host'}`));
    // Unchanged links stay in place, so that they keep the focus.
    if (fresh.textContent !== this.element.textContent) fill(this.element, ...fresh.children);
  }
}
