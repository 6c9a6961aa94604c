// The VLAN screen: the groups on the left, and a table of VLANs on the right. Choosing a group
// filters the table and shows its used and free VIDs. A VLAN opens in the side panel.
import {isLimited, isPast, permissionIn, rankOf, read, screenOf} from '../core/api.js';
import {customFields, fieldEntries} from '../core/custom-fields.js';
import {fill, icon, make, tagList} from '../core/elements.js';
import {go, linkTo, listedVrf, place} from '../core/place.js';
import {Table, metadataColumn, tagsColumn} from '../table/table.js';
import {actionButton, facts, menuButton, networkLink, pageHeader, pairs, siteLink, tenantLink,
  withLinks} from '../core/widgets.js';

const [{filterTerm, numberText, quiet, readAll, redraw, unlessRefused}, {Panel},
  {deleteVlan, editVlan, makeVlans, proposable, rangesText, titleOf, vidMax}] = await Promise.all(
    [screenOf('core/cards'), screenOf('core/panel'), screenOf('vlans/vlan-forms')]);

const unfilteredMax = 12; // With more groups than this, a filter box appears above the list.
const examinedMax = 8; // The user's role is read for this many networks of a VLAN.

/** Draws the used VIDs of a group on a scale from 1 to 4094. @param {Api.VlanGroup} group */
const strip = ({used, free}) => make('span', {class: 'vids', 'aria-hidden': 'true'},
    ...[free, used].flatMap((ranges) => ranges.map(({first, last}) =>
      make('i', {class: ranges === used && 'used', style: {left: `${(100 * (first - 1)) / vidMax}%`,
        width: `${(100 * (last - first + 1)) / vidMax}%`}}))));

/** Returns the VLAN's networks, IPv4 first. @param {Api.Vlan} vlan */
const networksOf = ({networks = []}) =>
  networks.toSorted((a, b) => Number(a.cidr.includes(':')) - Number(b.cidr.includes(':')));

/** @param {Api.Vlan} vlan */
const networkLinks = (vlan) => make('span', {class: 'links'}, ...networksOf(vlan).map((one) =>
  make('span', {}, networkLink(one), one.vrf !== place().vrf && quiet(` ${one.vrf}`), ' ')));

/** @type {import('../table/table.js').Column[]} */
const columns = [
  {key: 'vid', label: 'VID', value: (vlan) => vlan.vid, isMono: true, width: 60},
  {key: 'name', label: 'Name', value: (vlan) => vlan.name, isStandard: true, widthMin: 120,
    phone: 'below'},
  {key: 'group', label: 'Group', value: (vlan) => vlan.group, isStandard: true, widthMin: 90,
    phone: 'end',
    cell: ({group, metadata}) => (group === metadata?.site ? siteLink(group) : group)},
  {key: 'networks', label: 'Networks', grows: true, isStandard: true, isMono: true,
    value: (vlan) => networksOf(vlan).map(({cidr}) => cidr).join(' '), cell: networkLinks},
  {key: 'description', label: 'Description', value: (vlan) => vlan.description, grows: true,
    isStandard: true},
  // The Site column is optional, because the group is usually the same as the site.
  {...metadataColumn('site'), isOptional: true},
  {key: 'status', label: 'Status', value: (vlan) => vlan.status, isOptional: true}, tagsColumn];

const readVlans = async (/** @type {string} */ filter, /** @type {string[]} */ hints = []) =>
  /** @type {Api.Vlan[]} */ (await readAll('vlans', {filter}, hints))
      .sort((a, b) => a.group.localeCompare(b.group) || a.vid - b.vid);

/** Returns the ID of the VLAN that the URL opens, or an empty string. */
function chosenId() {
  const {view, cidr, sel, at} = place();
  return view === 'vlans' && !sel && !at && /^vlan-\d+$/.test(cidr) ? cidr : '';
}

class VlanScreen {
  /** @param {() => Promise<void>} changed */
  constructor(changed) {
    this.changed = changed;
    /** @type {Api.VlanGroup[]} */
    this.groups = [];
    this.head = make('div');
    this.menu = make('div');
    this.ranges = make('div');
    /** The ID of the VLAN in the panel. */
    this.id = '';
    this.panel = new Panel('VLAN', () => go({cidr: ''}));
    this.list = make('div', {class: 'group-list'});
    this.search = make('input', {type: 'search', 'aria-label': 'Filter groups',
      placeholder: 'Filter groups', oninput: () => this.drawGroups()});
    this.searchBox = make('label', {class: 'box', hidden: true}, icon('filter'), this.search);
    this.table = new Table({name: 'vlans', label: 'VLANs', noun: 'VLAN', type: 'vlan', changed,
      columns, example: 'vid>100', objects: readVlans,
      open: (/** @type {Api.Vlan} */ vlan) => go({cidr: vlan.id})});
    this.element = make('div', {class: 'split vlans'},
        make('nav', {class: 'sections desktop', 'aria-label': 'VLAN groups'}, this.searchBox,
            this.list),
        make('div', {class: 'vlan-parts'}, this.menu,
            make('div', {class: 'card holder'}, this.ranges, this.table.element)));
    window.addEventListener('hashchange', () => {
      if (!chosenId()) void this.showChosen();
      if (this.element.isConnected) this.drawGroups();
    });
    document.addEventListener('keydown', ({key}) => {
      if (key === 'Escape' && this.id && !document.querySelector('dialog')) this.panel.close();
    });
  }

  /** @param {string} group */
  async create(group) {
    const made = await makeVlans(group);
    if (!made) return;
    go({cidr: made.vlan?.id ?? '', 'vlans.filter': filterTerm('group', made.group)});
    await this.changed();
  }

  /**
   * Draws the list of groups. The selected group is derived from the table's filter, so it is
   * stored in the URL.
   */
  drawGroups() {
    const filter = ` ${place()['vlans.filter'] ?? ''} `;
    const termOf = (/** @type {Api.VlanGroup} */ {group}) => filterTerm('group', group);
    const chosen = this.groups.find((one) => filter.includes(` ${termOf(one)} `));
    const next = chosen && proposable(chosen.free)[0]?.first;
    const header = pageHeader({title: 'VLANs', primary: {needs: 'vlan',
      text: next ? `Add VLAN ${next}` : 'Add a VLAN', act: () =>
        this.create(chosen?.group ?? '')}});
    header.dataset.group = chosen?.group;
    redraw(this.head, header);
    const entries = [{name: 'All VLANs', term: '', isChosen: !chosen,
      count: this.groups.reduce((sum, one) => sum + one.vlan_count, 0)},
    ...this.groups.map((one) => ({name: one.group || 'No group', term: termOf(one),
      isChosen: one === chosen, count: one.vlan_count}))];
    const wanted = this.search.value.trim().toLowerCase();
    this.searchBox.hidden = this.groups.length <= unfilteredMax && !wanted;
    redraw(this.list, ...entries.filter(({name, term}) => !term ||
      name.toLowerCase().includes(wanted))
        .map(({name, term, isChosen, count}) => make('a', {'aria-current': isChosen && 'true',
          href: linkTo({cidr: '', 'vlans.filter': term})}, make('span', {class: 'cut'}, name), ' ',
        this.groups.length > 0 && make('span', {class: 'push quiet small'}, numberText(count)))));
    const select = make('select', {class: 'phone group-menu', 'aria-label': 'Group',
      onchange: () => go({cidr: '', 'vlans.filter': select.value})}, ...entries.map(
        ({name, term, isChosen}) => make('option', {value: term, selected: isChosen}, name)));
    redraw(this.menu, select);
    redraw(this.ranges, chosen && make('div', {class: 'ranges'}, facts([
      ['Used VIDs', rangesText(chosen.used) || 'None'],
      [`${numberText(chosen.free_count)} free VIDs`, rangesText(chosen.free) || 'None']]),
        strip(chosen)));
  }

  async showGroups() {
    this.groups = await isLimited() ? [] : (await read('vlan-groups')).data;
    this.drawGroups();
  }

  /** @param {Api.Vlan} vlan @param {boolean} isShared whether the user edits a network of it */
  detailsOf(vlan, isShared) {
    const {site = '', tenant = '', role = ''} = vlan.metadata ?? {};
    const after = (/** @type {() => Promise<unknown>} */ act) =>
      async () => await act() && this.changed();
    const addNetwork = async () => (await screenOf('networks/network-forms')).makeNetwork(
        place().vrf, '', {vlan: String(vlan.vid),
          'metadata.site': vlan.group ? site : '', 'metadata.tenant': tenant,
          'metadata.vlan_group': vlan.group === site ? '' : vlan.group});
    const count = vlan.network_count ?? 0;
    const others = count - (vlan.networks?.length ?? 0);
    return [make('div', {class: 'sheet-head'},
        this.panel.titleLine(make('h2', {}, titleOf(vlan)),
            make('span', {class: 'tag status'}, vlan.status), make('span', {class: 'push'})),
        vlan.name && make('p', {}, vlan.name),
        make('div', {class: 'line sheet-actions'},
            actionButton({text: 'Edit', needs: 'catalog', key: 'e',
              act: after(() => editVlan(vlan.id))}),
            actionButton({text: 'Add network', needs: 'editor', act: after(addNetwork),
              position: {vrf: listedVrf(),
                ...(!isShared && {site: site || undefined, tenant: tenant || undefined})}}),
            menuButton([{text: 'Show changes', act: () => go({view: 'activity', cidr: vlan.id})},
              {text: 'Delete', needs: 'catalog', key: 'Delete', isDanger: true,
                act: after(() => deleteVlan(vlan))}]))),
    make('section', {}, pairs([
      ['Networks', count === 0 ? quiet('None') :
        make('span', {}, networkLinks(vlan), others > 0 && `and ${others} more`)],
      ['Description', vlan.description && withLinks(vlan.description)],
      ['Site', siteLink(site)], ['Tenant', tenantLink(tenant)], ['Role', role],
      ['Tags', vlan.tags.length > 0 && tagList(vlan.tags)],
      ...fieldEntries(customFields('vlan'), vlan)]))];
  }

  /** Opens, updates or closes the panel, as the URL requires. */
  async showChosen() {
    const {panel} = this;
    const id = chosenId();
    const answer = id ? await unlessRefused(read(`vlans/${id}`)) : null;
    const roles = await Promise.all(
        networksOf(answer?.data ?? {}).slice(0, examinedMax).map(permissionIn));
    if (id !== chosenId()) return;
    const isNew = id !== this.id;
    this.id = answer ? id : '';
    if (isNew) panel.closeMenu();
    const isShared = roles.some((role) => rankOf(role) >= rankOf('editor'));
    if (answer) return panel.draw(isNew, ...this.detailsOf(answer.data, isShared));
    const hadFocus = panel.element.contains(document.activeElement);
    panel.setOpen(false);
    if (hadFocus) this.table.grid.focus({preventScroll: true});
  }
}

/** @type {VlanScreen | undefined} */
let screen;

/** @param {HTMLElement} element @param {import('../shell/screens.js').Context} context */
export async function show(element, {place: {cidr: id}, actions, isCurrent}) {
  if (isPast())
    return void fill(element, pageHeader({title: 'VLANs'}),
        make('p', {class: 'quiet'}, 'VLANs cannot be listed for an earlier time.'));
  screen ??= new VlanScreen(actions.changed);
  if (!element.contains(screen.element)) fill(element, screen.head, screen.element);
  screen.drawGroups();
  await Promise.all([screen.showGroups(), screen.table.refresh(), screen.showChosen()]);
  if (isCurrent()) screen.table.choose(id);
}
