// The address panel: the current holder of an address, its previous holders, and its actions.
import {isPast, missingRole, permissionIn, read, screenOf} from './api.js';
import {copy, fill, hostName, icon, localTime, make, tagList, timeLeft} from './elements.js';
import {go} from './place.js';

// All forms are loaded now, in parallel, so that they open even while the server is unavailable.
const [forms] = await Promise.all([screenOf('address-forms'), screenOf('network-forms'),
  screenOf('dialogs'), screenOf('fields')]);

const day = (/** @type {string | null} */ time) => (time ? localTime(time).slice(0, 16) : '');

export class Sheet {
  /**
   * @param {{close: () => void, changed: () => Promise<void>}} actions
   */
  constructor(actions) {
    this.actions = actions;
    /** @type {any} */
    this.allocation = null;
    this.ip = '';
    this.isEdited = false;
    this.body = make('div', {class: 'parts'});
    this.element = make('aside', {class: 'sheet', 'aria-label': 'Address', hidden: true,
      tabindex: -1,
      onkeydown: (/** @type {KeyboardEvent} */ event) => {
        if (event.key !== 'Escape' || !this.isEdited) return;
        event.stopPropagation();
        void this.stopEditing();
      }});
    document.body.append(this.element);
  }

  /**
   * @param {string} vrf
   * @param {string} ip empty: none
   */
  async show(vrf, ip) {
    const isNew = ip !== this.ip || vrf !== this.vrf;
    this.vrf = vrf;
    this.ip = ip;
    if (!ip) this.setOpen(false);
    if (isNew) this.isEdited = false;
    if (!ip || this.isEdited) return; // what somebody types stays
    const {data} = await read(`addresses/${ip}`, {vrf});
    const discovery = data.observation && !isPast() ? await screenOf('observations') : null;
    const permission = await permissionIn(data.network);
    if (this.ip !== ip || this.isEdited) return;
    this.element.dataset.permission = permission;
    const observed = discovery?.sectionOf(data, async () => {
      this.isEdited = false;
      await this.actions.changed();
      this.element.focus();
    });
    this.allocation = data.allocation;
    fill(this.element, make('div', {class: 'title'}, make('h2', {class: 'mono'}, data.ip),
        make('span', {class: `state ${data.status}`}, data.status),
        make('button', {class: 'plain', title: 'Shortcut: y', onclick: () => copy(data.ip)},
            'Copy'),
        make('button', {class: 'plain', 'aria-label': 'Close', onclick: this.actions.close},
            icon('close'))),
    this.body);
    fill(this.body,
        ...(data.allocation ? [this.holder(data), observed] : [observed, this.nobody(data)]),
        history(data.history.filter((/** @type {any} */ one) => one.id !== data.allocation?.id)),
        (data.allocation || data.history.length > 0) && make('a',
            {href: `#/vrf/${encodeURIComponent(vrf)}/activity/${data.ip}`}, 'Show all changes'));
    this.setOpen(true); // not sooner: all beside it would be laid out for an empty one, too
    if (isNew) this.element.focus();
  }

  /** @param {boolean} isOpen */
  setOpen(isOpen) {
    this.element.hidden = !isOpen;
    document.body.classList.toggle('aside', isOpen);
  }

  /** @param {any} data */
  holder({allocation, network}) {
    const fact = (/** @type {string} */ name, /** @type {any} */ value) =>
      value && [make('dt', {}, name), make('dd', {}, value)];
    const {mac, ...metadata} = allocation.metadata ?? {};
    return make('div', {}, make('dl', {}, ...[
      fact('hostname', allocation.hostname && allocation.name && allocation.hostname),
      fact('name', allocation.name || allocation.hostname),
      fact('MAC', mac),
      fact('description', allocation.description),
      ...forms.attributes.map(({name, label}) => fact(label.toLowerCase(), allocation[name])),
      fact('block', allocation.end_ip && `${allocation.ip} – ${allocation.end_ip}`),
      fact('allocated on', day(allocation.allocated_at)),
      fact('lease', allocation.expires_at &&
        `${timeLeft(allocation.expires_at)}, until ${day(allocation.expires_at)}`),
      fact('tags', allocation.tags.length > 0 && tagList(allocation.tags)),
      ...Object.entries(metadata).map(([name, value]) => fact(name, String(value)))].flat()),
    make('div', {class: 'buttons'},
        make('button', {class: 'do', 'data-writes': 'allocator', onclick: () => this.edit()},
            make('u', {}, 'E'), 'dit'),
        !allocation.end_ip && make('button', {class: 'do', 'data-writes': 'allocator',
          onclick: () => this.move(allocation, network)}, 'Move'),
        allocation.expires_at && make('button', {class: 'do', 'data-writes': 'allocator',
          onclick: () => this.after(forms.renew(allocation))}, 'Renew'),
        make('button', {class: 'do', 'data-writes': 'allocator', onclick: () => this.release()},
            'Release')));
  }

  /** @param {any} data */
  nobody(data) {
    const why = data.status === 'quarantined' ?
      `This address was recently in use. It becomes available ${day(data.quarantine_ends_at)}.` :
      data.reservation ? `Reserved: ${data.reservation.reason || 'no reason is given'}` :
      data.status === 'reserved' ? 'This is the gateway.' :
      data.status === 'unmanaged' ? 'No network in this VRF contains this address.' :
      data.status === 'unusable' ?
        'Network and broadcast addresses are not allocated automatically.' : '';
    const canHave = ['free', 'reserved', 'quarantined'].includes(data.status) && !isPast();
    const missing = missingRole(data.status === 'free' ? 'allocator' : 'editor', this.element);
    return make('div', {class: 'parts'}, why && make('p', {class: 'quiet'}, why),
        canHave && (missing ?
          make('p', {class: 'quiet'}, `You cannot allocate this address. ${missing}`) :
          this.offer(data.network.id, data.ip)));
  }

  /**
   * Who wants the address fills in the form that stands there.
   * @param {string} networkId
   * @param {string} ip
   */
  offer(networkId, ip) {
    const form = forms.newAllocationForm(networkId, ip, async (result) => {
      this.isEdited = false;
      if (result) await this.actions.changed();
      else this.actions.close();
    });
    // What others do meanwhile does not empty it.
    form.addEventListener('focusin', () => (this.isEdited = true));
    return form;
  }

  /** @param {Promise<any>} done */
  async after(done) {
    if (await done) await this.actions.changed();
  }

  /** @param {any} allocation @param {any} network */
  async move(allocation, network) {
    const moved = await forms.move(allocation, network);
    if (!moved) return;
    go({view: 'net', cidr: moved.cidr, sel: moved.ip});
    await this.actions.changed();
  }

  /** In place: each field where its value stood. */
  async edit() {
    if (!this.allocation || this.isEdited) return;
    const version = await read(`allocations/${this.allocation.id}`);
    this.isEdited = true;
    const form = forms.allocationForm(version, async (result) => {
      await this.stopEditing();
      if (result) await this.actions.changed();
    });
    this.body.firstElementChild?.replaceWith(form);
    const [hostname, name] = form.querySelectorAll('input');
    const first = name.value && !hostname.value ? name : hostname;
    first.focus();
    first.select();
  }

  async stopEditing() {
    this.isEdited = false;
    await this.show(this.vrf ?? '', this.ip);
    this.element.focus();
  }

  release = () => this.allocation && this.after(forms.release(this.allocation));
}

/** @param {any[]} before */
const history = (before) => before.length > 0 &&
  make('div', {class: 'history'}, make('h3', {}, 'Previous holders'),
    ...before.map((one) =>
        make('p', {}, make('span', {}, hostName(one) || one.description || one.owner || one.id),
        make('span', {class: 'quiet'}, `${day(one.allocated_at)} – ${day(one.released_at)}`))));
