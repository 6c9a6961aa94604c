// The System screen: one scrolling page with a side menu for the health, the services, the grants,
// the tokens, the custom fields and the backups. `#/vrf/V/system/SECTION` scrolls to a section.
import {download, read, readOnlyReason, screenOf, withQuery} from '../core/api.js';
import {fill, icon, make} from '../core/elements.js';
import {checkHealth, troubledNodes} from '../shell/health.js';
import {hasSeveralVrfs, limitingVrf, linkTo, place} from '../core/place.js';
import {actionButton, card, pageHeader} from '../core/widgets.js';

const [access, {redraw, repeatWhileShown, unlessRefused}, {isBroken, serverCard, servicesCard},
  {FieldList}] = await Promise.all([screenOf('access/access'), screenOf('core/cards'),
  screenOf('system/services'), screenOf('system/field-list')]);

const refreshMs = 3000;
/** @type {[string, string, import('../core/elements.js').Icon][]} */
const sections = [['health', 'Health', 'nodes'], ['services', 'Services', 'sync'],
  ['grants', 'Grants', 'user'], ['tokens', 'Tokens', 'key'], ['fields', 'Custom fields', 'columns'],
  ['backups', 'Backups', 'save']];

/** @param {boolean} canBackUp */
function backupsCard(canBackUp) {
  const {vrf, at} = place();
  /** @type {(text: string, format: string, name: string, query?: object) => HTMLElement} */
  const save = (text, format, name, query) => actionButton({text, opens: 'file',
    act: () => download('GET', withQuery('export', {format, vrf, ...query}), name)});
  const plan = {vrf: limitingVrf(), at};
  const ofVrf = hasSeveralVrfs() ? ` of VRF ${vrf}` : '';
  const hostsNote = ofVrf && !plan.vrf ? ` The hosts file covers VRF ${vrf}.` : '';
  const item = (/** @type {string} */ title, /** @type {string} */ text,
      /** @type {Node[]} */ ...buttons) => make('div', {class: 'item files'},
      make('div', {}, make('p', {}, title), make('p', {class: 'quiet small'}, text)),
      make('span', {class: 'buttons'}, ...buttons));
  const outage = readOnlyReason() &&
    'A backup needs a quorum, because this node may lack the latest changes.';
  const backup = actionButton({text: 'Download backup', icon: 'save', opens: 'file',
    act: () => download('POST', 'cluster/backup',
        `ipam-backup-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}Z.db`)});
  backup.disabled = !canBackUp || outage !== '';
  if (!canBackUp) backup.title = 'This requires the role admin.';
  return card('Backups and exports', [],
      item('Backup', outage ||
        'It contains all data, including the history. Restore it with "ipam restore".', backup),
      item('Address plan', 'CSV and JSON files contain the networks, reservations and ' +
        `allocations of ${plan.vrf ? `VRF ${vrf}` : 'all VRFs'}${at && ' at the earlier time'}, ` +
        `and can be imported again.${hostsNote}`,
      save('Export CSV', 'csv', 'ipam.csv', plan), save('Export JSON', 'json', 'ipam.json', plan),
      save('Export hosts file', 'hosts', 'hosts', {at})),
      item('DHCP configuration', `It contains each network${ofVrf} that has the tag "dhcp".`,
          save('Export for Kea', 'kea', 'ipam-kea.json'),
          save('Export for Kea, IPv6', 'kea6', 'ipam-kea6.json'),
          save('Export for dnsmasq', 'dnsmasq', 'dnsmasq.hosts'),
          save('Export for dhcpd', 'dhcpd', 'ipam.conf')));
}

class SystemScreen {
  /** @param {HTMLElement} element */
  constructor(element) {
    this.element = element;
    this.menu = make('nav', {class: 'sections desktop', 'aria-label': 'Sections'});
    this.parts = Object.fromEntries(sections.map(([name]) => [name, make('div',
      {class: 'cards'})]));
    this.fields = new FieldList(this.parts.fields);
    this.current = sections[0][0];
    /** The sections that have a problem. @type {Record<string, boolean>} */
    this.problems = {};
    /**
     * The scroll position after the last jump to a section. It is stored because the page may be
     * too short to scroll that section to the top.
     */
    this.jumpedTo = 0;
    /** It is undefined until the user's role is known. @type {boolean | undefined} */
    this.canBackUp = undefined;
    fill(element, pageHeader({title: 'System'}), make('div', {class: 'split system'}, this.menu,
        make('div', {class: 'stack'}, ...Object.values(this.parts))));
    element.addEventListener('scroll', () => this.onScroll());
    repeatWhileShown(element, refreshMs, () => this.showState());
  }

  onScroll() {
    if (this.element.scrollTop === this.jumpedTo) return;
    this.jumpedTo = -1;
    const {top} = this.element.getBoundingClientRect();
    this.current = sections.find(([name]) => Number(
        this.parts[name].lastElementChild?.getBoundingClientRect().bottom) > top + 60)?.[0] ??
      this.current;
    this.drawMenu();
  }

  /** @param {string} name */
  jumpTo(name) {
    if (!Object.hasOwn(this.parts, name)) return;
    this.current = name;
    if (name === sections[0][0]) this.element.scrollTop = 0;
    else this.parts[name].firstElementChild?.scrollIntoView();
    this.jumpedTo = this.element.scrollTop;
    this.drawMenu();
  }

  drawMenu() {
    redraw(this.menu, ...sections.filter(([name]) => this.parts[name].firstChild).map(
        ([name, text, picture]) => make('a', {href: linkTo({view: 'system', cidr: name}),
          'aria-current': name === this.current && 'true', onclick: () => this.jumpTo(name)},
        icon(picture), text, this.problems[name] &&
          make('span', {class: 'push bad line', role: 'img', 'aria-label': 'has a problem'},
              icon('alert')))));
  }

  /** A running download keeps its button, which is busy. */
  drawBackups() {
    const {backups} = this.parts;
    if (this.canBackUp !== undefined && !backups.querySelector('[aria-busy]'))
      redraw(backups, backupsCard(this.canBackUp));
  }

  showState = async () => {
    const state = await checkHealth();
    const {health, cluster, services} = state;
    redraw(this.parts.services, servicesCard(services, this.showState));
    redraw(this.parts.health, serverCard(state));
    this.drawBackups();
    this.problems = {services: services.some(isBroken),
      health: !health || Boolean(health.warning) || troubledNodes(cluster).length > 0};
    this.drawMenu();
  };

  showAccess = async () => {
    /** @type {[{data: Api.Caller}, import('../core/api.js').Answer<Api.Vrf[]> | null]} */
    const [{data: caller}, vrfs] = await Promise.all([read('whoami'), unlessRefused(read('vrfs'))]);
    const vrfsOf = access.vrfNames(vrfs?.data ?? []);
    const isAdmin = caller.role === 'admin';
    const [grants, tokens] = isAdmin ? await Promise.all([
      unlessRefused(access.grantsCard(vrfsOf, this.showAccess)),
      unlessRefused(access.tokensCard(vrfsOf, this.showAccess, caller.user === 'system'))]) : [];
    redraw(this.parts.grants, grants,
        (!isAdmin || caller.groups.length > 0) && access.ownAccessCard(caller, vrfsOf));
    redraw(this.parts.tokens, tokens);
    void this.fields.show(vrfs?.header('X-Ipam-Revision') ?? '');
    this.canBackUp = isAdmin || caller.role === 'backup';
    this.drawBackups();
    this.drawMenu();
  };
}

/** @type {SystemScreen | undefined} */
let screen;

/** Polls for changes to tokens, which the change stream does not report. */
export const poll = async () => screen?.showAccess();

/** @param {HTMLElement} element @param {import('../shell/screens.js').Context} context */
export async function show(element, {place: {cidr: section}, changes, isCurrent}) {
  const isNew = screen?.element !== element;
  if (!screen || isNew) screen = new SystemScreen(element);
  await Promise.all([screen.showState(), screen.showAccess()]);
  if ((isNew || !changes) && isCurrent()) screen.jumpTo(section);
}
