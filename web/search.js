// The search box, which accepts an address, a CIDR, a name, a tag or an ID.
import {formatPrefix, parseAddress, parsePrefix} from './addresses.js';
import {isPast, read} from './api.js';
import {fill, hostName, icon, make} from './elements.js';

const pauseMs = 120; // after a key, before it is asked

/** @typedef {{text: string, more: string, open: () => void}} Found */

export class Search {
  /**
   * @param {{openAddress: (ip: string, vrf?: string) => void, makeNetwork: (cidr: string) => void,
   *   choose: (cidr: string, vrf?: string) => void, vrf: () => string}} actions
   */
  constructor(actions) {
    this.actions = actions;
    /** @type {Found[]} */
    this.found = [];
    this.active = 0;
    this.text = '';
    this.asked = 0;
    this.input = make('input', {type: 'search', role: 'combobox', 'aria-expanded': 'false',
      'aria-controls': 'found', 'aria-label': 'Search', autocomplete: 'off', spellcheck: 'false',
      placeholder: 'Address, CIDR, name or tag', oninput: () => this.wait(),
      onkeydown: (/** @type {KeyboardEvent} */ event) => this.onKey(event),
      onblur: () => setTimeout(() => this.close(), 150)});
    this.list = make('div', {id: 'found', class: 'found', role: 'listbox', hidden: true});
    this.element = make('div', {class: 'search'}, icon('search'), this.input, make('kbd', {}, '/'),
        this.list);
  }

  wait() {
    const asked = ++this.asked;
    setTimeout(() => asked === this.asked && void this.find(asked), pauseMs);
  }

  /** @param {number} asked */
  async find(asked) {
    const text = this.input.value.trim();
    if (!text) return this.close();
    const {data} = await read('search', {q: text, limit: 12});
    if (asked !== this.asked) return undefined;
    const direct = await this.direct(text, data.results);
    if (asked !== this.asked) return undefined;
    this.text = text; // that was found for
    this.found = [...direct, ...data.results.map(
        (/** @type {any} */ result) => this.entry(result))];
    this.active = 0;
    return this.draw();
  }

  /**
   * What the text itself is: what is free can be had.
   * @param {string} text
   * @param {any[]} results
   * @returns {Promise<Found[]>}
   */
  async direct(text, results) {
    if (parseAddress(text)) {
      const {data} = await read(`addresses/${text}`, {vrf: this.actions.vrf()});
      const more = data.status === 'free' && !isPast() ? 'Allocate this free address' :
        `${data.status} address`;
      return [{text, more, open: () => this.actions.openAddress(text)}];
    }
    const prefix = parsePrefix(text);
    const cidr = prefix && formatPrefix(prefix);
    if (!cidr || results.some((result) => result.network?.cidr === cidr)) return [];
    return [{text: cidr, more: 'Create this network', open: () => this.actions.makeNetwork(cidr)}];
  }

  /**
   * @param {any} result
   * @returns {Found}
   */
  entry({type, network, allocation, reservation}) {
    if (type === 'network')
      return {text: network.cidr, more: network.description || 'network',
        open: () => this.actions.choose(network.cidr, network.vrf)};
    const one = allocation ?? reservation;
    const ip = allocation ? allocation.ip : reservation.start;
    return {text: ip, more: hostName(one) || one.reason || one.description || one.owner || type,
      open: async () => {
        const {data} = await read(`networks/${one.network_id}`);
        this.actions.openAddress(ip, data.vrf);
      }};
  }

  draw() {
    fill(this.list, ...this.found.map((one, i) => make('div', {role: 'option', id: `found-${i}`,
      'aria-selected': String(i === this.active), class: i === this.active ? 'active' : '',
      onmousedown: () => this.open(i)},
    make('span', {class: 'mono'}, one.text), make('span', {class: 'quiet'}, one.more))),
    this.found.length === 0 && make('p', {class: 'quiet'}, 'No results'));
    this.list.hidden = false;
    this.input.setAttribute('aria-expanded', 'true');
    this.input.setAttribute('aria-activedescendant', `found-${this.active}`);
  }

  close() {
    this.list.hidden = true;
    this.input.setAttribute('aria-expanded', 'false');
  }

  /** @param {number} at */
  open(at) {
    const one = this.found[at];
    if (!one) return;
    this.close();
    this.input.value = '';
    this.input.blur();
    one.open();
  }

  /** @param {KeyboardEvent} event */
  async onKey(event) {
    const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
    if (step) {
      this.active = Math.max(0, Math.min(this.active + step, this.found.length - 1));
      this.draw();
    } else if (event.key === 'Enter') {
      event.preventDefault();
      const active = this.active;
      if (this.found.length === 0 || this.text !== this.input.value.trim())
        await this.find(++this.asked);
      this.open(active);
    } else if (event.key === 'Escape') {
      this.close();
      this.input.blur();
    } else return;
    event.preventDefault();
  }
}
