// The network pane: a network's attributes, its map, and a table of its allocations and the gaps
// between them.
import {formatAddress, lastOf, maskOf, parseAddress, parsePrefix,
  shortNumber} from './addresses.js';
import {read, readNext} from './api.js';
import * as dialogs from './dialogs.js';
import {characterWidth, fill, hostName, make, moreRow, tagList} from './elements.js';
import {AddressMap, countStates, nameOfState} from './map.js';

const pageSize = 100;
const rowsMax = 250; // beyond them the first ones go
const unfoldedMax = 64; // addresses of a gap at a time

/** "42 min", "1 h 10 min", "6 d": what is left of a lease. */
export function timeLeft(/** @type {string | null} */ end) {
  if (!end) return '';
  const minutes = Math.round((Date.parse(end) - Date.now()) / 60_000);
  if (minutes <= 0) return 'expiring';
  if (minutes < 60) return `${minutes} min`;
  if (minutes < 24 * 60) return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  return `${Math.floor(minutes / 1440)} d`;
}

/** @typedef {import('./addresses.js').Address} Address */

export class NetworkPane {
  /**
   * @param {Element} element
   * @param {{choose: (cidr: string) => void, openAddress: (ip: string) => void,
   *   changed: () => Promise<void>, linkTo: (view: string) => string}} actions
   */
  constructor(element, actions) {
    this.element = element;
    this.actions = actions;
    /** @type {any} */
    this.network = null;
    this.chosen = '';
    /** The first addresses of gaps that were unfolded. @type {Set<string>} */
    this.unfolded = new Set();
    this.map = new AddressMap({openAddress: actions.openAddress,
      openCell: (cidr) => this.openCell(cidr), moved: (first) => void this.list(first)});
    this.table = make('div', {class: 'list', role: 'table', 'aria-label': 'Addresses'});
  }

  /**
   * @param {any} network with its stats, unless it is of the past
   * @param {string} view `net`: its addresses; else what `part` shows
   * @param {((element: Element) => Promise<void>) | null} part
   */
  async show(network, view, part) {
    const isOther = this.network?.id !== network.id;
    this.network = network;
    if (isOther) {
      this.map.path = [];
      this.unfolded.clear();
    }
    const top = this.top(network, view);
    const [before, below] = this.element.children;
    const isSame = before?.className === 'top' &&
      (part ? !isOther && below?.className === `part ${view}` : this.map.element.isConnected);
    if (isSame) {
      // What has the focus keeps it.
      const controls = (/** @type {Element} */ element) =>
        /** @type {HTMLElement[]} */ ([...element.querySelectorAll('a, button')]);
      const focused = controls(before).findIndex((one) => one === document.activeElement);
      before.replaceWith(top);
      controls(top)[focused]?.focus();
    } else {
      fill(this.element, top, ...(part ? [make('div', {class: `part ${view}`})] :
        [this.map.element, this.table]));
    }
    if (part) return part(this.element.children[1]);
    await this.list(this.map.path.at(-1)?.[0] ?? '', this.map.show(network));
    return undefined;
  }

  /** @param {string} ip that is open in the sheet; empty: none */
  choose(ip) {
    this.chosen = ip;
    this.map.choose(ip);
    for (const row of this.table.children) row.classList.toggle('chosen', row.id === `at-${ip}`);
  }

  /**
   * @param {any} network
   * @param {string} view
   */
  top(network, view) {
    const next = network.stats?.first_available; // none of the past
    const button = (/** @type {string} */ text, /** @type {() => void} */ act, isFirst = false) =>
      make('button', {class: isFirst ? 'do first' : 'do', onclick: act}, make('u', {}, text[0]),
          text.slice(1));
    const tab = (/** @type {string} */ name, /** @type {string} */ text) =>
      make('a', {href: this.actions.linkTo(name), 'aria-current': name === view && 'page'}, text);
    return make('div', {class: 'top'},
        make('div', {class: 'title'}, make('h1', {}, network.cidr),
            make('span', {class: 'name'}, network.description), tagList(network.tags),
            make('span', {class: 'actions'},
                next && button(`Allocate ${next}`, () => this.allocate(''), true),
                button('Create subnets', () => this.carve()),
                button('Reserve', () => this.reserve('')),
                button('Edit', () => this.edit()),
                make('button', {class: 'do', onclick: () => this.remove()}, 'Delete'))),
        make('div', {class: 'facts mono'}, ...facts(network)),
        make('nav', {class: 'tabs', 'aria-label': 'Network views'}, tab('net', 'Addresses'),
            tab('reservations', 'Reservations'), tab('plan', 'Planner'),
            tab('history', 'History')));
  }

  /** A cell of the map that a network below has is shown by that one. */
  async openCell(/** @type {string} */ cidr) {
    const {data} = await read('networks', {vrf: this.network.vrf, contains: cidr});
    const length = (/** @type {any} */ network) => Number(network.cidr.split('/')[1]);
    const inner = data.sort((/** @type {any} */ a, /** @type {any} */ b) =>
        length(b) - length(a))[0];
    if (!inner || inner.id === this.network.id) return false;
    this.actions.choose(inner.cidr);
    return true;
  }

  // ---- what can be done ----
  /** @param {Promise<any>} done */
  async after(done) {
    const result = await done;
    if (result) await this.actions.changed();
    return result;
  }
  async allocate(/** @type {string} */ ip) {
    const made = await this.after(dialogs.allocate(this.network, ip,
        this.network.stats.first_available));
    if (made) this.actions.openAddress(made.ip);
  }
  async carve() {
    const made = await this.after(dialogs.carve(this.network));
    if (made) this.actions.choose(made[0].cidr);
  }
  reserve = (/** @type {string} */ start) => this.after(dialogs.reserve(this.network, start));
  async edit() {
    await this.after(dialogs.editNetwork(await read(`networks/${this.network.id}`)));
  }
  async remove() {
    if (!await dialogs.deleteNetwork(this.network)) return;
    this.actions.choose('');
    await this.actions.changed();
  }

  // ---- addresses ----
  /**
   * @param {string} from the first address; empty: of the network
   * @param {Promise<void>} [mapped] when the map knows what is free
   */
  async list(from, mapped) {
    const network = this.network;
    const [{data, next}] = await Promise.all([
      read('allocations', {network_id: network.id, from, limit: pageSize}), mapped]);
    if (network !== this.network) return;
    const focused = this.table.contains(document.activeElement) && document.activeElement?.id;
    this.map.names.clear();
    const start = parseAddress(from || network.cidr.split('/')[0]);
    const columns = ['address', 'name', 'owner', 'lease', 'tags'];
    fill(this.table, make('div', {class: 'ip head', role: 'row'},
        ...columns.map((name) => make('span', {role: 'columnheader'}, name))));
    if (from && start?.value !== parsePrefix(network.cidr)?.value) this.addEarlier();
    const value = (/** @type {any} */ allocation) => parseAddress(allocation.ip)?.value ?? 0n;
    // Those of the past come by id.
    if (!network.stats)
      data.sort((/** @type {any} */ a, /** @type {any} */ b) => (value(a) < value(b) ? -1 : 1));
    this.addRows(data, next, network.stats ? start : null);
    if (focused) document.getElementById(focused)?.focus();
  }

  /** Under the head, where rows before the first one are not there. */
  addEarlier() {
    if (!this.table.querySelector('.earlier'))
      this.table.firstElementChild?.after(moreRow('Earlier', () => this.list('')));
  }

  /**
   * @param {any[]} allocations by address
   * @param {string | null} next
   * @param {Address | null} from null: no gaps are shown
   */
  addRows(allocations, next, from) {
    let free = from;
    const whole = /** @type {import('./addresses.js').Prefix} */ (parsePrefix(this.network.cidr));
    for (const allocation of allocations) {
      const first = /** @type {Address} */ (parseAddress(allocation.ip));
      if (free && first.value > free.value) this.table.append(this.gap(free, first.value - 1n));
      const last = parseAddress(allocation.end_ip ?? allocation.ip) ?? first;
      if (free) free = {...last, value: last.value + 1n};
      this.map.names.set(allocation.ip, hostName(allocation) || allocation.description);
      this.table.append(this.row(allocation));
    }
    const length = Math.max(...[...this.table.children].map((row) =>
        row.firstElementChild?.textContent?.length ?? 0));
    this.table.style.setProperty('--address', `${length * characterWidth}px`);
    if (this.table.children.length > rowsMax) this.addEarlier();
    while (this.table.children.length > rowsMax) this.table.children[2].remove();
    if (next) {
      this.table.append(moreRow('More', async () => {
        const answer = await readNext(next);
        this.addRows(answer.data, answer.next, free);
      }));
    } else if (free && free.value <= lastOf(whole).value) {
      this.table.append(this.gap(free, lastOf(whole).value));
    }
  }

  /**
   * @param {string} ip
   * @param {string} name of a class
   * @param {() => void} open
   * @param {(Node | string)[]} cells
   */
  line(ip, name, open, ...cells) {
    return make('div', {class: `ip ${name}${ip === this.chosen ? ' chosen' : ''}`, id: `at-${ip}`,
    role: 'row',
      tabindex: 0, onclick: open, onkeydown: (/** @type {KeyboardEvent} */ event) => {
        const to = {ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling'}[event.key];
        const row = /** @type {Element} */ (event.currentTarget);
        if (event.key === 'Enter') open();
        else if (to) /** @type {any} */ (row)[to]?.focus();
        else return;
        event.preventDefault();
      }}, ...cells.map((cell, i) => make('span',
      {role: 'cell', class: ['mono', '', 'quiet', 'mono', ''][i]}, cell)));
  }

  /** @param {any} allocation */
  row(allocation) {
    const {ip, end_ip: end, description, owner, expires_at: lease, tags} = allocation;
    const host = hostName(allocation);
    return this.line(ip, '', () => this.actions.openAddress(ip), end ? `${ip} – ${end}` : ip,
        host && description ? make('span', {}, `${host} `,
        make('span', {class: 'quiet'}, description)) :
          host || description, owner ?? '', timeLeft(lease), tagList(tags));
  }

  /**
   * Addresses that nobody has got here. Several are one row, which unfolds.
   * @param {Address} first
   * @param {bigint} last
   * @returns {Node}
   */
  gap(first, last) {
    const ip = formatAddress(first);
    const known = this.map.statesOf(first.value, last);
    if (last === first.value) return this.single(ip, known);
    if (known && this.unfolded.has(ip)) return this.singles(first, known, last);
    const {stats} = this.network;
    const size = last - first.value + 1n;
    const isWhole = stats && size > BigInt(stats.total_ips);
    const below = isWhole && Number(stats.delegated_ips) > 0 &&
      `${shortNumber(stats.delegated_ips)} in subnets`;
    const count = known ? countStates(known) :
      below ? `${shortNumber(stats.available_ips)} free, ${below}` :
        `${shortNumber(size)} not allocated`;
    const row = this.line(ip, 'gap', () => void this.unfold(row, first, last), `${ip} …`,
        `${count}; ends at ${formatAddress({...first, value: last})}`);
    row.title = 'Show the individual addresses';
    return row;
  }

  /**
   * @param {string} ip
   * @param {string} state a letter, or empty
   */
  single = (ip, state) => this.line(ip, 'gap', () => this.actions.openAddress(ip), ip,
      nameOfState(state) || 'not allocated');

  /**
   * A row for each of some addresses, and one for those after them.
   * @param {Address} first
   * @param {string} known their states
   * @param {bigint} last
   */
  singles(first, known, last) {
    const rows = document.createDocumentFragment();
    const address = (/** @type {number} */ i) => ({...first, value: first.value + BigInt(i)});
    const shown = known.slice(0, unfoldedMax);
    rows.append(...[...shown].map((state, i) => this.single(formatAddress(address(i)), state)));
    const rest = address(shown.length);
    if (rest.value <= last) rows.append(this.gap(rest, last));
    return rows;
  }

  /**
   * @param {Element} row
   * @param {Address} first
   * @param {bigint} last
   */
  async unfold(row, first, last) {
    const end = last - first.value < unfoldedMax ? last : first.value + BigInt(unfoldedMax) - 1n;
    const known = this.map.statesOf(first.value, end) ||
      (await read(`networks/${this.network.id}/map`,
        {first: formatAddress(first), last: formatAddress({...first, value: end}),
          cells: unfoldedMax})).data.states;
    this.unfolded.add(formatAddress(first));
    const rows = this.singles(first, known, last);
    const top = rows.firstElementChild;
    row.replaceWith(rows);
    if (top instanceof HTMLElement) top.focus();
  }
}

/** @param {any} network */
function facts(network) {
  const prefix = /** @type {import('./addresses.js').Prefix} */ (parsePrefix(network.cidr));
  const {stats} = network;
  const fact = (/** @type {string} */ name, /** @type {string | number | undefined} */ value) =>
    value && make('span', {}, make('span', {class: 'quiet'}, name), String(value));
  const hosts = prefix.family === 4 && prefix.length < 31 && !network.pool ?
    `${formatAddress({...prefix, value: prefix.value + 1n})} – ` +
    formatAddress({family: 4, value: lastOf(prefix).value - 1n}) : '';
  const seconds = network.quarantine_seconds;
  return [prefix.family === 4 && fact('mask', maskOf(prefix)), fact('hosts', hosts),
    fact('gateway', network.gateway),
    stats && fact('free', `${shortNumber(stats.available_ips)} of ${shortNumber(stats.total_ips)}`),
    fact('status', network.status === 'active' ? '' : network.status),
    fact('allocation order', network.strategy),
    fact('pool', network.pool && 'every address is usable'),
    fact('quarantine', seconds && dialogs.duration(seconds)),
    fact('warning threshold', network.threshold_percent &&
      `${network.threshold_percent}%${stats?.threshold_reached ? ', reached' : ''}`),
    fact('comments', network.comments),
    ...Object.entries(network.metadata ?? {}).map(([name, value]) => fact(name, String(value)))];
}
