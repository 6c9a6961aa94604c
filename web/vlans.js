// The VLAN screen: the used and free VIDs of each group, a table of all VLANs, and the networks of
// the selected VLAN. Its second tab lists sites and other labels.
import {Refusal, isPast, read, readNext, screenOf, write} from './api.js';
import {counted, fill, make} from './elements.js';
import {go, linkTo, place} from './place.js';
import {Table, tagsColumn} from './table.js';

const [{ask}, {bodyOf, labelField, patchOf, readOptional, tagsField, textField, withMetadata}] =
  await Promise.all([screenOf('dialogs'), screenOf('fields')]);

const pageSize = 1000;
const vidMax = 4094;
const rangesMax = 6; // More ranges are cut off in the list of groups.

/**
 * @typedef {{first: number, last: number}} Range
 * @typedef {{changed: () => Promise<void>}} Options
 */

const titleOf = (/** @type {any} */ {vid, group}) => `VLAN ${vid}${group && ` in ${group}`}`;

/** @type {(text: string, onclick: () => unknown, name?: string) => HTMLElement} */
const button = (text, onclick, name = 'do') =>
  make('button', {class: name, 'data-writes': 'catalog', onclick}, text);

/** @param {boolean} isNew */
const fieldsOf = (isNew) => withMetadata([textField('name', 'Name'),
  textField('vid', 'VID', {hint: isNew ? 'Next free VID in the group' : '', required: !isNew}),
  labelField('site'),
  textField('group', 'VLAN group', {suggest: labelField('vlan_group').suggest,
    hint: isNew ? 'Same as the site' : ''}),
  textField('description', 'Description'), labelField('tenant'), labelField('role'), tagsField(),
  textField('status', 'Status', {options: ['active', 'reserved', 'deprecated']})]);

/** @param {string} group */
async function makeVlan(group) {
  const isSite = group && (await readOptional('labels', {kind: 'site', name: group})).length > 0;
  const fields = fieldsOf(true).map((field) =>
    (field.name === (isSite ? 'metadata.site' : 'group') ? {...field, value: group} : field));
  return ask('New VLAN', 'Create', fields,
      async (values, once) => (await write('POST', 'vlans', bodyOf(values), once)).data,
      {said: (vlan) => `Created ${titleOf(vlan)}.`});
}

/** @param {string} id */
async function editVlan(id) {
  const version = await read(`vlans/${id}`);
  const fields = fieldsOf(false);
  return ask(`Edit ${titleOf(version.data)}`, 'Save', fields, async (values, once) =>
    (await write('PATCH', `vlans/${id}`, patchOf(values, version.data, fields), once)).data,
  {version, current: () => read(`vlans/${id}`), said: (vlan) => `Saved ${titleOf(vlan)}.`,
    text: 'If you change the VID or the group, the networks of this VLAN are updated too.'});
}

const deleteVlan = (/** @type {any} */ vlan) =>
  ask(`Delete ${titleOf(vlan)}`, 'Delete', [],
      (_, once) => write('DELETE', `vlans/${vlan.id}`, undefined, once),
      {text: 'Its VID will become free.', said: () => `Deleted ${titleOf(vlan)}.`});

/** @param {Range[]} ranges */
const rangesText = (ranges) => ranges.slice(0, rangesMax).map(({first, last}) =>
  (first === last ? first : `${first}–${last}`)).join(', ') +
  (ranges.length > rangesMax ? ', …' : '');

/** Draws the used VIDs of a group on a scale from 1 to 4094. @param {any} group */
const strip = ({used, free}) => make('span', {class: 'vids', 'aria-hidden': 'true'},
    ...[free, used].flatMap((ranges) => ranges.map((/** @type {Range} */ {first, last}) =>
      make('i', {class: ranges === used && 'used', style: {left: `${(100 * (first - 1)) / vidMax}%`,
        width: `${(100 * (last - first + 1)) / vidMax}%`}}))));

const networkLink = (/** @type {any} */ {cidr, vrf}) =>
  make('a', {class: 'mono', href: `#/vrf/${encodeURIComponent(vrf)}/net/${cidr}`,
    onclick: (/** @type {Event} */ event) => event.stopPropagation()},
  cidr, vrf !== 'default' && ` (${vrf})`);

/** Returns all VLANs, sorted by group and VID. */
async function readVlans() {
  let answer = await read('vlans', {limit: pageSize});
  /** @type {any[]} */
  const vlans = answer.data;
  while (answer.next) {
    answer = await readNext(answer.next);
    vlans.push(...answer.data);
  }
  return vlans.sort((a, b) => a.group.localeCompare(b.group) || a.vid - b.vid);
}

class VlanScreen {
  /** @param {Options} options */
  constructor(options) {
    this.options = options;
    this.groups = make('div', {class: 'groups', role: 'region', 'aria-label': 'VLAN groups',
      tabindex: 0});
    this.chosen = make('section', {class: 'chosen-vlan', 'aria-label': 'Selected VLAN'});
    const column = (/** @type {string} */ key, /** @type {string} */ label, more = {}) =>
      ({key, label, value: (/** @type {any} */ vlan) => vlan[key], ...more});
    this.table = new Table({name: 'vlans', label: 'VLANs', noun: 'VLAN', type: 'vlan',
      changed: options.changed, objects: readVlans,
      open: (/** @type {any} */ vlan) => go({cidr: vlan.id}),
      columns: [column('vid', 'VID', {isMono: true}), column('name', 'Name', {phone: 'below'}),
        column('group', 'Group', {phone: 'end'}),
        {key: 'networks', label: 'Networks', grows: true,
          value: (/** @type {any} */ vlan) =>
            vlan.networks.map((/** @type {any} */ one) => one.cidr).join(' '),
          isMono: true},
        column('description', 'Description', {grows: true}),
        column('status', 'Status', {isOptional: true}), tagsColumn]});
    this.element = make('div', {class: 'vlan-parts'}, this.groups, this.table.element, this.chosen);
  }

  /** @param {string} group */
  async create(group) {
    const vlan = await makeVlan(group);
    if (!vlan) return;
    go({cidr: vlan.id});
    await this.options.changed();
  }

  async showGroups() {
    const groups = await readOptional('vlan-groups');
    const row = (/** @type {any} */ one) => make('tr', {},
        make('td', {}, make('button', {class: 'link', title: 'Show only the VLANs of this group',
          onclick: () => this.table.setFilter(
              /\s/.test(one.group) ? `group="${one.group}"` : `group=${one.group}`)},
        one.group || 'No group')),
        make('td', {}, strip(one)), make('td', {class: 'mono'}, rangesText(one.used)),
        make('td', {class: 'mono figure', title: rangesText(one.free)},
            one.free_count.toLocaleString('en')),
        make('td', {class: 'figure'}, one.free.length > 0 &&
          button(`Add VLAN ${one.free[0].first}`, () => this.create(one.group), 'plain')));
    this.groups.hidden = groups.length === 0;
    fill(this.groups, make('table', {}, make('thead', {}, make('tr', {},
        ...['group', `VIDs 1 to ${vidMax}`, 'used', 'free', 'next free'].map((name, i) =>
          make('th', {scope: 'col', class: i > 2 && 'figure'}, name)))),
    make('tbody', {}, ...groups.map(row))));
  }

  /** @param {string} id empty if no VLAN is selected */
  async showChosen(id) {
    this.id = id;
    const vlan = id && await read(`vlans/${id}`).then(({data}) => data, (error) => {
      if (!(error instanceof Refusal) || error.status !== 404) throw error;
    });
    if (this.id !== id) return;
    this.table.choose(id);
    this.chosen.hidden = !vlan;
    if (!vlan) return;
    const {changed} = this.options;
    const {site = '', tenant = ''} = vlan.metadata ?? {};
    const after = (/** @type {() => Promise<any>} */ act) => async () => await act() && changed();
    const addNetwork = async () => (await screenOf('network-forms')).makeNetwork(
        place().vrf, '', {vlan: String(vlan.vid),
          'metadata.site': vlan.group ? site : '', 'metadata.tenant': tenant,
          'metadata.vlan_group': vlan.group === site ? '' : vlan.group});
    const others = vlan.network_count - vlan.networks.length;
    fill(this.chosen, make('div', {class: 'title'}, make('h2', {}, titleOf(vlan)),
        make('span', {}, [vlan.name, vlan.description].filter(Boolean).join(': ')),
        make('span', {class: 'actions'},
            make('button', {class: 'do', 'data-writes': 'editor', onclick: after(addNetwork)},
                'Add network'),
            button('Edit', after(() => editVlan(id))),
            vlan.network_count === 0 && button('Delete', after(() => deleteVlan(vlan))))),
    make('p', {class: 'links'},
        make('span', {class: 'quiet'}, counted(vlan.network_count, 'network')),
        ...vlan.networks.map(networkLink), others > 0 && `and ${others} more`));
  }
}

/** @type {VlanScreen | undefined} */
let screen;

/**
 * @param {HTMLElement} element
 * @param {import('./screens.js').Context} context
 */
export async function show(element, {actions: options}) {
  const {changed} = options;
  const {cidr: id} = place();
  const view = id === 'labels' ? 'labels' : 'vlans';
  const vlans = (screen ??= new VlanScreen(options));
  const key = `${view} ${isPast()}`;
  if (element.firstElementChild?.getAttribute('data-view') !== key) {
    const tab = (/** @type {string} */ cidr, /** @type {string} */ text) =>
      make('a', {href: linkTo({view: 'vlans', cidr}),
        'aria-current': (cidr || 'vlans') === view && 'page'}, text);
    fill(element, make('div', {class: 'screen fills', 'data-view': key},
        make('div', {class: 'title'}, make('h1', {}, 'VLANs and labels'),
            view === 'vlans' && make('span', {class: 'actions'},
                button('New VLAN', () => vlans.create(''), 'do first'))),
        make('nav', {class: 'tabs', 'aria-label': 'VLAN views'}, tab('', 'VLANs'),
            tab('labels', 'Sites and labels')),
        isPast() ? make('p', {class: 'quiet'},
            'VLANs and labels cannot be listed for an earlier time.') :
          view === 'vlans' ? vlans.element : make('div', {class: 'part'})));
  }
  if (isPast()) return;
  if (view === 'vlans')
    await Promise.all([vlans.showGroups(), vlans.table.refresh(), vlans.showChosen(id)]);
  else
    await (await screenOf('labels')).showLabels(
        /** @type {Element} */ (element.querySelector('.part')), changed);
}
