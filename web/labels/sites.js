// The lists of sites, tenants, roles, VLAN groups and tags, with the totals of their networks.
// site.js shows the page of one of them.
import {shortNumber} from '../core/addresses.js';
import {isPast, read, screenOf} from '../core/api.js';
import {fill, make} from '../core/elements.js';
import {go, linkTo, place} from '../core/place.js';
import {Table} from '../table/table.js';
import {importAction, pageHeader, stateBadge} from '../core/widgets.js';

const [{numberText, quiet, readAll, redraw, unlessRefused},
  {caseNotice, createLabel, kinds, nounOf, placeOf}] =
  await Promise.all([screenOf('core/cards'), screenOf('labels/labels')]);

// The maximum number of warnings that are shown. Further warnings appear as these are resolved.
const noticesMax = 2;
const totaledKinds = ['site', 'tenant', 'role'];

/**
 * @typedef {Api.Label['kind']} Kind
 * @typedef {Partial<Api.Label & Api.Totals> & {id: string, name: string,
 *   running_out?: number}} Row
 */

/**
 * Returns the kind and the name of the label that a URL refers to. The name is empty if the URL
 * shows a list.
 */
function labelAt(/** @type {import('../core/place.js').Place} */ {view, cidr}) {
  const [, kind = '', name = ''] = view === 'labels' ? /^([^/]*)\/?(.*)$/s.exec(cidr) ?? [] :
    ['', view.slice(0, -1), cidr];
  return {kind: /** @type {Kind} */ (Object.hasOwn(kinds, kind) ? kind : 'site'), name};
}

/** @param {Kind} kind @returns {import('../table/table.js').Column[]} */
function columnsOf(kind) {
  /**
   * @type {(key: keyof Row, label: string, more?: object) => import('../table/table.js').Column}
   */
  const count = (key, label, more) => ({key, label, isNumber: true, isStandard: true, width: 92,
    value: (/** @type {Row} */ row) => row[key] ?? 0,
    cell: (/** @type {Row} */ row) => (Number(row[key]) > 1e9 ? shortNumber(String(row[key])) :
      Number(row[key]) ? numberText(Number(row[key])) : quiet('0')), ...more});
  const link = (/** @type {Row} */ {name}) => (name ?
    make('a', {href: linkTo(placeOf(kind, name))}, name) : quiet(`No ${nounOf(kind)}`));
  return [{key: 'name', label: 'Name', value: (row) => row.name, widthMin: 160, cell: link},
    {key: 'description', label: 'Description', value: (row) => row.description, grows: true,
      isStandard: true, phone: 'below'},
    ...(totaledKinds.includes(kind) ? [count('networks', 'Networks'),
      count('vlans', 'VLANs', {width: 72}), count('ipv4_allocated', 'IPv4 hosts'),
      count('ipv4_available', 'Free IPv4 addresses'),
      count('ipv4_unassigned', 'Unassigned IPv4'),
      count('ipv4_used_percent', 'IPv4 utilization (%)', {isOptional: true}),
      count('ipv6_allocated', 'IPv6 hosts'),
      count('running_out', 'Running out', {phone: 'end',
        value: (/** @type {Row} */ {running_out: low}) => (isPast() ? '' : low ?? 0),
        cell: (/** @type {Row} */ {running_out: low}) =>
          (low ? stateBadge('warn', numberText(low)) : quiet(isPast() ? '–' : '0'))}),
      ...[count('ipv4_total', 'IPv4 total'), count('ipv6_networks', 'IPv6 networks')].map(
          (column) => ({...column, isStandard: false, isOptional: true}))] :
      [count('use_count', 'Objects', {phone: 'end'})])];
}

class LabelList {
  /** @param {Kind} kind @param {() => Promise<void>} changed */
  constructor(kind, changed) {
    this.kind = kind;
    this.changed = changed;
    /** @type {Row[]} */
    this.rows = [];
    this.notices = make('div', {class: 'notices'});
    this.table = new Table({name: `${kind}s`, label: `${kinds[kind]}s`, noun: nounOf(kind), changed,
      hasSelection: false, example: 'networks>10', columns: columnsOf(kind),
      objects: (filter, hints) => this.matching(filter, hints),
      filterFields: ['name', 'description', 'slug', 'networks', 'use_count'],
      total: () => this.rows.filter(({name}) => name).length,
      open: (/** @type {Row} */ {name}) => name && go(placeOf(kind, name))});
  }

  /** @param {string} filter @param {string[]} [hints] */
  async matching(filter, hints) {
    if (!filter) return this.rows;
    /** @type {Api.Label[]} */
    const labels = await readAll('labels', {kind: this.kind, filter}, hints);
    const names = new Set(labels.map(({name}) => name));
    return this.rows.filter(({name}) => names.has(name));
  }

  async refresh() {
    const {kind} = this;
    const hasTotals = totaledKinds.includes(kind);
    /** @type {[Api.Label[] | null, {data: Api.Totals[]} | null, Api.Network[]]} */
    const [labels, totals, low] = await Promise.all([unlessRefused(readAll('labels', {kind})),
      hasTotals ? unlessRefused(read('stats/totals', {by: kind})) : null,
      hasTotals && !isPast() ? readAll('networks', {filter: 'capacity=low'}) : []]);
    /** @type {Map<string, Row>} */
    const rows = new Map();
    const alike = Map.groupBy(labels ?? [], ({name}) => name.toLowerCase());
    for (const label of labels ?? []) rows.set(label.name, label);
    // Add a row for each total that has no label. A user who is limited to certain VRFs may see
    // totals but no labels.
    for (const one of rows.size > 0 || totals?.data[0]?.name ? totals?.data ?? [] : [])
      rows.set(one.name,
          {id: `name ${one.name}`, kind, implicit: true, ...rows.get(one.name), ...one});
    for (const {metadata} of low) {
      const row = rows.get(metadata?.[kind] ?? '');
      if (row) row.running_out = (row.running_out ?? 0) + 1;
    }
    this.rows = [...rows.values()].sort((a, b) =>
      Number(!a.name) - Number(!b.name) || a.name.localeCompare(b.name));
    redraw(this.notices, ...[...alike.values()].filter((group) => group.length > 1)
        .slice(0, noticesMax).map((group) => caseNotice(group, this.changed)));
    await this.table.refresh();
  }
}

/** @type {Map<Kind, LabelList>} */
const lists = new Map();

/** @param {Kind} kind @param {import('../shell/screens.js').Actions} actions */
function headerOf(kind, actions) {
  const create = async () => {
    const label = await createLabel(kind);
    if (label) go(placeOf(kind, label.name));
  };
  return [pageHeader({title: `${kinds[kind]}s`, others: [kind === 'site' && importAction(actions)],
    primary: {text: `Add a ${nounOf(kind)}`, needs: 'catalog', act: create}}),
  make('nav', {class: 'tabs label-kinds', 'aria-label': 'Kinds of labels'},
      ...Object.entries(kinds).map(([one, text]) => make('a',
          {href: linkTo(placeOf(/** @type {Kind} */ (one))), 'aria-current': one === kind &&
            'page'},
          `${text}s`)))];
}

/**
 * Returns whether address changes update this screen. They update the page of one label, but not a
 * list, because computing the list's totals scans all networks.
 */
export const shows = () => labelAt(place()).name !== '';

/** @param {HTMLElement} element @param {import('../shell/screens.js').Context} context */
export async function show(element, context) {
  const {kind, name} = labelAt(context.place);
  if (isPast()) {
    element.classList.remove('fills');
    return fill(element, pageHeader({title: name || `${kinds[kind]}s`}), make('p', {class: 'quiet'},
        'Sites and other labels cannot be shown for an earlier time.'));
  }
  if (name) return (await screenOf('labels/site')).showLabel(element, context, kind, name);
  const list = lists.get(kind) ?? new LabelList(kind, context.actions.changed);
  lists.set(kind, list);
  if (!element.contains(list.notices)) {
    element.classList.add('fills');
    fill(element, ...headerOf(kind, context.actions), list.notices,
        make('div', {class: 'card holder'}, list.table.element));
  }
  return list.refresh();
}

/** @param {HTMLElement} element @param {import('../shell/screens.js').Context} context */
export const poll = (element, context) => show(element, context);
