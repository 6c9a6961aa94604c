// The address panel, which shows the holder of an address, its observations and the available
// actions.
import {isPast, missingRole, permissionIn, read, screenOf} from '../core/api.js';
import {customField, customFields, fieldEntries, fieldLabel, inheritedFields, isInvalid, labelOf,
  metadataValue, valueText} from '../core/custom-fields.js';
import {copy, endAction, fill, hostName, localTime, make, reservationName, tagList, vacatedCause}
  from '../core/elements.js';
import {go, place} from '../core/place.js';
import {actionButton, addressLink, iconButton, leaseLeft, menuButton, networkLink, pairs, siteLink,
  tenantLink, vrfTag, withLinks} from '../core/widgets.js';

// All forms are loaded now, in parallel, so that they open even while the server is unavailable.
const [{Panel}, forms, {Related, holderName}, {unlessKept}, {followHost}] = await Promise.all([
  screenOf('core/panel'), screenOf('addresses/address-forms'), screenOf('addresses/sheet-related'),
  screenOf('forms/unsaved'), screenOf('core/names'), screenOf('networks/network-forms'),
  screenOf('networks/resize'), screenOf('forms/dialogs'), screenOf('forms/fields'),
  screenOf('map/map-input')]);

const {clearTwinsOf} = await screenOf('addresses/twins');

const day = (/** @type {string | null | undefined} */ time) =>
  (time ? localTime(time).slice(0, 16) : '');
const mono = (/** @type {string | null | undefined} */ text) =>
  text && make('span', {class: 'mono'}, text);

/**
 * Returns the status that an address had in NetBox (`status`) or phpIPAM (`tag`), with its field.
 * @param {Api.Allocation | null} allocation
 */
function importedStatus(allocation) {
  for (const key of ['status', 'tag']) {
    const [field, value] = [customField('allocation', key), metadataValue(allocation ?? {}, key)];
    if (field?.type === 'choice' && value && !isInvalid(field, value)) return {field, value};
  }
  return null;
}

/**
 * Returns the entries that say who has the network of an address.
 * @param {Api.Network | null} network
 * @returns {[string, import('../core/elements.js').Child][]}
 */
const networkEntries = (network) => [
  ['Network', network && network.cidr !== place().cidr && networkLink(network)],
  ['Network tenant', tenantLink(network?.metadata?.tenant)],
  ['Network description',
    network?.description && network.cidr !== place().cidr && withLinks(network.description)]];

/** An address on which a host was seen is not called free. @param {Api.AddressInfo} data */
const statusText = ({status, observation}) =>
  (status === 'free' && observation && !['unseen', 'stale'].includes(observation.status) ?
    'not allocated' : status);

/**
 * Returns the section about the vacated state, which can also lie under another status.
 * @param {string} vrf @param {Api.AddressInfo} data @param {() => Promise<void>} changed
 */
const vacatedSection = (vrf, {ip, status, network, vacated}, changed) => vacated &&
  make('section', {class: 'parts', 'aria-label': 'Vacated'},
      pairs([['Vacated', `through ${vacated.last_day}`], ['Cause', vacatedCause(vacated)]]),
      make('p', {class: 'small quiet'}, status === 'vacated' ?
      `A ${vacated.cause === 'nat' ? 'firewall rule' : 'device'} may still use this address, so ` +
      'automatic allocation skips it.' :
        'Until then, automatic allocation skips this address even if nothing else protects it.'),
      actionButton({text: 'End now', needs: 'editor',
        act: async () => await forms.endVacated(network ?? {vrf}, ip) && changed()}));

/** @param {string} ip @param {string} vrf @param {string | null} port */
const natEnd = (ip, vrf, port) =>
  make('span', {class: 'mono'}, addressLink(ip, vrf), port && ` port ${port}`);

const natFaults = {unallocated: 'The outside address is not allocated.',
  shared: 'Another host has the same outside address.', conflict: 'Another entry has this port.',
  invalid: 'This value is not valid, so it protects nothing.',
  unchecked: 'You cannot read the VRF of the outside address.'};

/** Returns the section with the NAT entries that have an end here. @param {Api.AddressInfo} data */
const natSection = ({nat, allocation}) => nat && make('section', {'aria-label': 'NAT'},
  make('h3', {}, 'NAT'), ...nat.map((one) => {
    const isInside = one.allocation_id === allocation?.id;
    const {outside_ip: outside, outside_port: port, inside_port: own, protocol, status} = one;
    const here = isInside ? own : port;
    return make('div', {}, !outside ? mono(one.entry) : make('p', {},
      protocol ? `${protocol.toUpperCase().replace('+', ' and ')} port ${here} ` : 'All ports ',
      isInside ? 'from ' : 'to ', isInside ? natEnd(outside, one.outside_vrf, port) :
        natEnd(one.inside_ip, one.vrf, own), !isInside && one.hostname && ` (${one.hostname})`),
    status !== 'ok' && make('p', {class: `small ${status.startsWith('un') ? 'quiet' : 'warn'}`},
      natFaults[status]));
  }));

/** Returns the section with the present and former DHCP clients. @param {Api.AddressInfo} data */
const clientSection = ({clients = [], clients_note: note, more_clients: hasMore}) => note &&
  make('section', {'aria-label': 'DHCP clients'}, make('h3', {}, 'DHCP clients'),
      ...clients.map(({hostname, mac, duid, from, until}) => make('div', {},
          hostname && make('p', {}, make('b', {}, hostname)),
          ...[mac, duid].map((text) => text && make('p', {class: 'small'}, mono(text))),
          make('p', {class: 'quiet small'},
              `From ${day(from)}, ${until ? `left by ${day(until)}` : 'seen today'}`))),
      make('p', {class: 'quiet small'}, hasMore && 'There are earlier clients. ', note));

export class Sheet extends Panel {
  /**
   * @param {{close: () => void, changed: () => Promise<void>}} actions
   */
  constructor(actions) {
    super('Address', actions.close);
    this.actions = actions;
    /** @type {Api.Allocation | null} */
    this.allocation = null;
    /** @type {Api.Network | null} */
    this.network = null;
    /** @type {Api.Allocation[]} */
    this.twins = [];
    this.ip = '';
    this.isEdited = false;
    /** The role that can change the allocation. @type {import('../core/api.js').Need} */
    this.needs = 'allocator';
    this.vrf = '';
    this.at = '';
    this.related = new Related();
    /** The section that the form replaces while the address is edited. */
    this.body = make('section');
    /** The allocation to which that form belongs. */
    this.editedId = '';
    this.element.addEventListener('keydown', (event) => {
      if (event.key !== 'Escape' || !this.isEdited) return;
      event.stopPropagation();
      event.preventDefault(); // The same Escape must not close the question.
      void unlessKept(this.element, () => this.stopEditing());
    });
  }

  /**
   * @param {string} vrf
   * @param {string} ip the address to show, or an empty string to close the panel
   */
  async show(vrf, ip) {
    const {at} = place();
    const isOtherScope = vrf !== this.vrf || at !== this.at;
    const isNew = ip !== this.ip || isOtherScope;
    // The host of another VRF or time must not pass for this one's while that is being read.
    if (!ip || isOtherScope) this.setOpen(false);
    Object.assign(this, {vrf, ip, at});
    const isLeft = () => this.ip !== ip || this.vrf !== vrf || this.at !== at;
    if (isNew) {
      this.isEdited = false;
      this.closeMenu();
    }
    if (!ip) return;
    /** @type {{data: Api.AddressInfo}} */
    const {data} = await read(`addresses/${ip}`, {vrf});
    const discovery =
      data.observation && !isPast() ? await screenOf('addresses/observations') : null;
    const permission = await permissionIn(data.network);
    if (isLeft()) return;
    this.element.dataset.permission = permission;
    const isProtected =
      data.allocation && await forms.findProtected([data.allocation], this.element);
    if (isLeft()) return;
    this.needs = isProtected ? 'editor' : 'allocator';
    const changed = async () => {
      await unlessKept(this.element, () => (this.isEdited = false));
      await this.actions.changed();
      this.element.focus();
    };
    [this.allocation, this.network] = [data.allocation, data.network];
    this.twins = clearTwinsOf(data);
    void this.related.show(vrf, data);
    if (this.isEdited) return this.updateHead(data, discovery?.noteOf(data, this.needs, changed));
    const observed = discovery?.sectionOf(data, changed);
    const vacated = vacatedSection(vrf, data, changed);
    this.body = data.allocation ? this.holder(data.allocation, data) : this.nobody(data);
    if (observed?.querySelector('.first'))
      this.body.querySelector('.first')?.classList.remove('first'); // Adopting is the main action.
    this.draw(isNew, this.head(data, discovery?.noteOf(data, this.needs, changed)),
        ...(data.allocation ? [this.body, vacated, observed] : [vacated, observed, this.body]),
      natSection(data), clientSection(data), this.related.element);
  }

  /**
   * Updates the panel above an open form, whose entries a live update must not replace.
   * @param {Api.AddressInfo} data @param {import('../core/elements.js').Child} note
   */
  async updateHead(data, note) {
    if (data.allocation?.id !== this.editedId) {
      const host = (await followHost(this.editedId))?.data;
      if (!this.isEdited || this.ip !== data.ip) return;
      if (!host || host.id !== data.allocation?.id)
        note = make('p', {class: 'warn', role: 'status'}, host ?
          `The host in the form below has moved to ${host.ip}, and will be saved there.` :
          'The allocation in the form below has ended, so it can no longer be saved.');
    }
    const head = this.head(data, note);
    const shown = this.element.querySelector('.sheet-head');
    if (shown?.textContent === head.textContent) return;
    const hadFocus = shown?.contains(document.activeElement);
    shown?.replaceWith(head);
    if (hadFocus) this.element.focus();
  }

  /** @param {Api.AddressInfo} data @param {import('../core/elements.js').Child} note */
  head(data, note) {
    const {ip, allocation, network} = data;
    const hasActions = allocation && !isPast() && !missingRole('allocator');
    const copyButton = iconButton('copy', 'Copy', () => copy(ip), hasActions ? 'do' : 'plain');
    Object.assign(copyButton, {title: 'Copy the address (shortcut: y)', ariaKeyShortcuts: 'y'});
    const {needs} = this;
    const imported = importedStatus(allocation)?.value;
    // The tags wrap before the address does, which then breaks only after a colon.
    const title = make('div', {class: 'title'},
        make('h2', {class: 'mono'}, ...ip.split(/(?<=:)/).flatMap((part) => [part, make('wbr')])),
        imported ? make('span', {class: 'tag cut', title: `Allocated: ${imported}`}, imported) :
          make('span', {class: 'tag status'}, statusText(data)), vrfTag(this.vrf));
    return make('div', {class: 'sheet-head'},
        this.titleLine(title, !hasActions && copyButton),
        allocation && hostName(allocation) !== '' && make('p', {}, hostName(allocation)),
        hasActions && make('div', {class: 'line sheet-actions'},
            actionButton({text: 'Edit', needs, key: 'e', act: () => this.edit()}),
            !allocation.end_ip && network &&
              actionButton({text: 'Move', needs, act: () => this.move(allocation, network)}),
            copyButton, menuButton([allocation.expires_at ?
              {text: 'Renew', needs, act: () => this.after(forms.renew(allocation))} : null,
            {text: 'Release', needs, key: 'Delete', isDanger: true, act: this.release}])),
        needs === 'editor' && make('p', {class: 'quiet small'},
            'Only an editor can change an allocation on a reserved or unusable address.'),
        note);
  }

  /** @param {Api.Allocation} allocation @param {Api.AddressInfo} data */
  holder(allocation, {network, reservation, nat}) {
    const {mac, duid, site, tenant, ...metadata} = allocation.metadata ?? {};
    const text = (/** @type {unknown} */ value) => (value ? withLinks(String(value)) : '');
    /** @type {Record<string, unknown>} */
    const fields = {...allocation};
    /** @type {(label: string, value: unknown) => [string, import('../core/elements.js').Child]} */
    const entry = (label, value) => [label, text(value)];
    const inHead = importedStatus(allocation)?.field;
    return make('section', {}, pairs([
      entry('Display name', allocation.hostname && allocation.name),
      ['MAC address', mono(mac)], ['DUID', !customField('allocation', 'duid') && mono(duid)],
      entry('Description', allocation.description),
      ...forms.attributes.map(({name, label}) => entry(label, fields[name])),
      ['Block', mono(allocation.end_ip && `${allocation.ip} – ${allocation.end_ip}`)],
      entry('Reservation', reservation && [reservationName(reservation),
        `${reservation.start} – ${reservation.end}`].filter(Boolean).join(', ')),
      ['Lease', allocation.expires_at &&
        make('span', {}, leaseLeft(allocation.expires_at),
            ', until ', make('span', {class: 'word'}, day(allocation.expires_at)))],
      ['Tags', allocation.tags.length > 0 && tagList(allocation.tags)],
      ['Site', siteLink(site)], ['Tenant', tenantLink(tenant)],
      ...fieldEntries(customFields('allocation').filter((one) => one !== inHead), allocation),
      ...inheritedFields().filter(({key}) => !metadataValue(allocation, key)).map((field) => {
        const value = valueText(field, metadataValue(network ?? {}, field.key));
        return entry(fieldLabel(field), value && `${value} (inherited)`);
      }),
      ...Object.entries(metadata).filter(([name]) => !customField('allocation', name) &&
        !(nat && ['nat', 'nat.netbox'].includes(name)))
          .map(([name, value]) => entry(labelOf(name), value)),
      ...networkEntries(network),
      ['Allocated on', day(allocation.first_allocated_at ?? allocation.allocated_at)]]));
  }

  /** @param {Api.AddressInfo} data */
  nobody(data) {
    const {network, reservation} = data;
    const why = data.status === 'quarantined' ?
      `The quarantine ends ${day(data.quarantine_ends_at)}.` :
      reservation ? `Reserved: ${reservationName(reservation) || 'no reason is given'}` :
      data.status === 'reserved' ? 'This is the gateway.' :
      data.status === 'unmanaged' ? 'No network in this VRF contains this address.' :
      data.status === 'unusable' ?
        'Network and broadcast addresses are not allocated automatically.' : '';
    const canHave = ['free', 'vacated', 'reserved', 'quarantined'].includes(data.status) &&
      !isPast();
    const needsOverride = data.status === 'vacated' ? data.vacated?.cause === 'pool' :
      data.status !== 'free';
    const [last] = data.history;
    const entries = networkEntries(network);
    if (last)
      entries.push(['Last holder', holderName(last)], ['Released on', day(last.released_at)]);
    return make('section', {class: 'parts'},
        entries.some(([, value]) => value) && pairs(entries),
        why && make('p', {class: 'quiet'}, why),
        isPast() && reservation?.tags.includes('dhcp') && !data.clients?.length &&
          make('p', {class: 'quiet'},
              'No imported lease covers that time, so check the log of the DHCP server.'),
        canHave && network && actionButton({text: 'Allocate this address', key: 'a',
          needs: needsOverride ? 'editor' : 'allocator',
          act: () => this.allocate(network, data)}, 'do first'));
  }

  /** @param {Api.Network} network @param {Api.AddressInfo} data */
  async allocate(network, {ip, observation, history: [last]}) {
    // A different device that was seen at the address takes precedence over the last holder.
    const isOther = observation?.last_seen && !observation.released_on &&
      !(last?.mac && last.mac === observation.mac);
    const made = await (isOther ? forms.allocate(network, ip, observation) :
      forms.allocate(network, ip, null, last));
    if (!made) return;
    this.element.focus();
    if (made.ip !== ip) go({sel: made.ip});
    await this.actions.changed();
  }

  /** @param {Promise<unknown>} done */
  async after(done) {
    if (await done) await this.actions.changed();
  }

  /** @param {Api.Allocation} allocation @param {Api.Network} network */
  async move(allocation, network) {
    const moved = await forms.move(allocation, network, this.twins);
    if (!moved) return;
    go({view: 'net', cidr: moved.cidr, sel: moved.ip});
    await this.actions.changed();
  }

  /** Replaces the values with a form. */
  async edit() {
    if (!this.allocation || this.isEdited) return;
    const version = await read(`allocations/${this.allocation.id}`);
    if (!endAction()) return;
    this.isEdited = true;
    this.editedId = version.data.id;
    const form = forms.allocationForm(version, async (result) => {
      await this.stopEditing();
      if (result && result.ip !== this.ip) location.hash = `#/find/${result.id}`;
      else if (result) await this.actions.changed();
    }, this.twins);
    fill(this.body, form);
    const [hostname, name] = form.querySelectorAll('input');
    const first = name.value && !hostname.value ? name : hostname;
    first.focus();
    first.select();
  }

  async stopEditing() {
    this.isEdited = false;
    await this.show(this.vrf, this.ip);
    this.element.focus();
  }

  release = async () => {
    if (!this.allocation || !await forms.release(this.allocation, this.network, this.twins)) return;
    this.isEdited = false;
    await this.actions.changed();
  };
}
