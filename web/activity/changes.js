// A list of changes, newest first. Each write is one row with its user, its message and a button
// that undoes it. A write that changed several objects can be expanded.
import {Refusal, hasSeveralRoles, isPast, read, readNext, reload, screenOf, write}
  from '../core/api.js';
import {attributeName, labelOf} from '../core/custom-fields.js';
import {counted, duration, fill, icon, localTime, make, unbroken, withLocalTimes}
  from '../core/elements.js';
import {hasSeveralVrfs, limitingVrf, linkTo, listedVrf, place} from '../core/place.js';
import {timeAgo, vrfTag, withLinks} from '../core/widgets.js';

const [{ask, previewUndo, undoWarnings, warningLines}, {ago, numberText, quiet, setPermission},
  {briefAllocation, movedHolder, withoutFields, withoutNewId, withoutSuccessor},
  {nameOfId, nounOfId}] = await Promise.all([screenOf('forms/dialogs'), screenOf('core/cards'),
  screenOf('activity/released-text'), screenOf('core/names')]);

const pageSize = 50;
const entriesPageSize = 100; // entries on one page of an expanded write
const objectsMax = 10; // The undo dialog lists this many objects, and only counts the rest.
const phrasesMax = 3; // The summary of a write names this many actions, and only counts the rest.
// The fields that are not listed for a new object. They are internal, or the sentence that
// describes the change already includes them.
const obvious = ['cidr', 'ip', 'end_ip', 'start', 'end', 'reason', 'hostname', 'network_id',
  'vrf_id', 'status', 'strategy', 'vid', 'group', 'kind', 'slug', 'key'];
/**
 * The filter that hides lease renewals, which would bury all other changes. The API cannot exclude
 * an action, so this names all others. A test compares them with those of the server.
 */
export const withoutRenewals = {action: ['allocation_updated', 'allocations_moved', 'audit_cut',
  'clock_advanced', 'clock_set_back', 'conflict_found', 'custom_field_created',
  'custom_field_deleted', 'custom_field_updated', 'gap_begin', 'gap_end', 'grace_period',
  'grant_created', 'grant_deleted', 'grant_updated', 'ip_allocated', 'ip_expired', 'ip_released',
  'label_created', 'label_deleted', 'label_updated', 'leader_elected', 'network_created',
  'network_deleted', 'network_merged', 'network_moved', 'network_resized', 'network_split',
  'network_updated', 'node_added', 'node_change_requested', 'node_demoted', 'node_moved',
  'node_promoted', 'node_removed', 'observations_forgotten', 'person_resumed', 'person_suspended',
  'person_updated', 'pool_low', 'reservation_created', 'reservation_deleted', 'reservation_updated',
  'restored', 'signed_in', 'signed_out', 'threshold_cleared', 'threshold_reached', 'token_created',
  'token_revoked', 'token_updated', 'unknown_hosts_found', 'vacated_forgotten', 'vlan_created',
  'vlan_deleted', 'vlan_updated', 'vrf_created', 'vrf_deleted', 'vrf_updated',
  'write_undone'].join()};
/** The filters that can hide some of a write's history entries. */
const partialFilters = ['resource', 'ip', 'within', 'vrf', 'site', 'tenant'];
/**
 * Maps the prefix of an action's name to the noun for its object. A summary names the objects in
 * this order.
 */
const nouns = new Map([['vrf', 'VRF'], ['network', 'network'], ['ip', 'address'],
  ['allocation', 'address'], ['reservation', 'reservation'], ['vlan', 'VLAN'], ['label', 'label'],
  ['custom_field', 'field']]);

/**
 * Returns whether the action is a split, a merge or the edit of a label. Such an action is the main
 * change of its write, although the write also changes networks.
 */
const isMain = (/** @type {{name: string}} */ {name}) =>
  /^(network_split|network_merged|label_updated)$/.test(name);

/** @typedef {Api.HistoryItem & {isRename?: boolean, movedBack?: Api.HistoryItem[]}} Item */

/**
 * Limits a query to the VRF and the time in view. One object has its complete history in any VRF.
 * @param {import('../core/api.js').Query} query
 * @returns {import('../core/api.js').Query}
 */
export function inScope(query) {
  const vrf = query.resource ? '' : limitingVrf();
  // `until` is exclusive, and the time in view is included.
  const end = Math.min(Date.parse(String(query.until)) || Infinity,
      Date.parse(place().at) + 1 || Infinity);
  return {...query, vrf, shared: vrf && 'true',
    until: Number.isFinite(end) ? new Date(end).toISOString() : ''};
}

/** Returns an element that shows the name of an object as soon as it is known. */
function nameLater(/** @type {string} */ id) {
  const element = make('span', {}, '…');
  void nameOfId(id).then((name) => fill(element, name.replace(/^VRF /, '') || nounOfId(id)));
  return element;
}

/** @param {string} field @param {unknown} value */
function textOf(field, value) {
  if (field === 'vrf_id' || field === 'network_id') return nameLater(String(value));
  if (field === 'expires_at') return localTime(String(value)).slice(0, 16);
  if (field === 'quarantine_seconds') return duration(Number(value));
  return Array.isArray(value) ? value.join(', ') : String(value);
}

/**
 * Shows the old and new values of an entry. A move or an undo has only copied those of a host.
 * @param {Pick<Item, 'action' | 'changes' | 'predecessor' | 'successor'> &
 *   {details?: string, kind?: string}} entry
 */
function differences({action, changes, details, kind, predecessor, successor}) {
  if (predecessor || successor) return [];
  const isWhole = /_(created|allocated|deleted|released|expired)$/.test(action);
  // The flag `implicit` only says that nobody had edited the record before.
  const shown = (changes ?? []).filter((one) => one.field !== 'implicit');
  return shown.filter((one) => !isWhole || !(obvious.includes(one.field) ||
    (one.field === 'name' && details?.includes(String(one.new ?? one.old))))).map((change) => {
    const [had, has] = [change.old, change.new].map((value) => value !== null && value !== '');
    return make('span', {class: 'difference'},
        quiet(`${attributeName(kind, change.field)}: `),
        had && make('del', {}, textOf(change.field, change.old)), had && ' → ',
        has ? make('ins', {}, textOf(change.field, change.new)) : '(empty)');
  });
}

const objectLink = (/** @type {{resource: string, name?: string}} */ {resource, name}) =>
  make('a', {class: !resource.startsWith('vlan') && 'mono', href: `#/find/${resource}`}, name);

/** Describes an entry that has no `details`. @param {Item} entry */
function plainSentence({action, name, changes}) {
  const [, noun, verb] = /^(.+)_(.+)$/.exec(action) ?? ['', '', action];
  const host = action === 'ip_allocated' && ['hostname', 'name'].map(
      (field) => changes?.find((one) => one.field === field)?.new).find(Boolean);
  const isNamed = ['ip', 'allocation', 'vlan', 'vrf', 'label'].includes(noun);
  return [labelOf(verb), !(isNamed && name) && noun.replaceAll('_', ' '), name,
    host && `for ${host}`].filter(Boolean).join(' ');
}

/**
 * Describes one entry in a sentence that links to its object.
 * @param {Item} entry
 * @param {boolean} isBrief leaves out the network of an address and the domain of its hostname
 */
function sentence(entry, isBrief = false) {
  const {action, name, resource, details, changes} = entry;
  let text = details ? withLocalTimes(details) : plainSentence(entry);
  if (entry.successor) text = withoutSuccessor(text);
  if (entry.predecessor?.cause === 'undo') text = text.replace(/^Allocated/, 'Restored');
  if (isBrief && resource.startsWith('alloc-')) text = briefAllocation(text);
  if (details && action.endsWith('_updated') && changes?.length) text = withoutFields(text);
  if (name && action === 'restored') text = withoutNewId(text);
  const at = name && /^(net|alloc|vlan)-/.test(resource) ? text.indexOf(name) : -1;
  if (at < 0 || !name) return unbroken(text);
  return [text.slice(0, at), objectLink({resource, name}),
    ...unbroken(text.slice(at + name.length))];
}

/** Returns the actions of a write that changed objects, with their counts. @param {Item} item */
function objectActions({action, actions = {[action]: 1}}) {
  return [...nouns].flatMap(([prefix, noun]) => Object.entries(actions)
      .filter(([name]) => name.startsWith(`${prefix}_`))
      .map(([name, count]) => ({name, noun, verb: name.slice(prefix.length + 1),
        count: Number(count)}))).sort((a, b) => Number(isMain(b)) - Number(isMain(a)));
}

const sumOf = (/** @type {{count: number}[]} */ actions) =>
  actions.reduce((sum, {count}) => sum + count, 0);

/** Counts the changes of a write. The two entries of a move are one. @param {Item} item */
const changesIn = (item) => sumOf(objectActions(item)) -
  Math.min(Number(item.moves ?? 0), Number(item.actions?.ip_allocated ?? 0));

/**
 * Returns the release and the allocation of a host that an undo has moved back, if there is one.
 * @param {Item['revision']} revision
 */
async function readMoveBack(revision) {
  /** @type {Api.HistoryItem[][]} */
  const [ended, made] = await Promise.all(['ip_released', 'ip_allocated'].map(
    async (action) => (await read('history', {revision, action, limit: 100})).data));
  for (const reached of made) {
    const left = ended.find((one) => (one.host_id ?? one.resource) === reached.host_id);
    if (left) return [left, reached];
  }
  return undefined;
}

/** Describes a move, or returns null. A filter may have left only one of its two entries. */
function moveSummary(/** @type {Item} */ item) {
  if (item.movedBack) {
    const [left, reached] = item.movedBack;
    const count = Number(item.actions?.ip_allocated);
    const holder = reached.hostname ?? (count > 1 ? 'one' : 'a host');
    return [`Moved ${count > 1 ? `${counted(count, 'host')} back, including ${holder}` :
      `${holder} back`} from `, make('span', {class: 'mono'}, left.name), ' to ',
    objectLink(reached)];
  }
  const {predecessor: from = item, successor: to = item, changes, details = ''} = item;
  if ((item.predecessor ?? item.successor)?.cause !== 'move') return null;
  const holder = item.successor ? movedHolder(details) : ['hostname', 'name'].map(
      (field) => changes?.find((one) => one.field === field)?.new).find(Boolean);
  const count = changesIn(item);
  const what = count > 1 ? `${counted(count, 'host')}, including ${holder || 'one'}` :
    holder || 'a host';
  return [`Moved ${what} from `, from.name ? make('span', {class: 'mono'}, from.name) :
    'another address', ' to ', to.name ? objectLink(to) : 'another address'];
}

/** Describes a write, such as "Created 2 networks and allocated 1,000 addresses". */
function summary(/** @type {Item} */ item, isBrief = false) {
  const actions = objectActions(item);
  const isUndo = Boolean(item.actions?.write_undone);
  const move = moveSummary(item);
  if (move) return move;
  if (Number(item.count ?? 1) === 1 || actions.length === 0 || item.isRename)
    return sentence(item, isBrief);
  if (isUndo && sumOf(actions) === 1 && actions[0].name === item.action)
    return ['Undid a change: ', ...sentence(item, isBrief)];
  // The item is one of the write's history entries. If that entry is the main change, the summary
  // uses the entry's own sentence.
  const isNamed = !isUndo && actions[0].name === item.action && actions[0].count === 1;
  const phrases = actions.slice(isNamed ? 1 : 0, phrasesMax).map(({verb, noun, count}, i, all) =>
    (verb === all[i - 1]?.verb ? '' : `${verb} `) + counted(count, noun).replace(/sss$/, 'sses'));
  if (actions.length > phrasesMax)
    phrases.push(`made ${counted(sumOf(actions.slice(phrasesMax)), 'other change')}`);
  const text = [...(isNamed ? [''] : []), ...phrases].join(', ').replace(/, (?!.*, )/, ' and ');
  if (isNamed) return [...sentence(item, isBrief), text];
  const hasExample = !isBrief && actions.length === 1 && actions[0].name === item.action &&
    item.name && /^(net|alloc)-/.test(item.resource);
  return [isUndo ? `Undid a change, which ${text}` : text[0].toUpperCase() + text.slice(1),
    ...(hasExample ? [', including ', objectLink(item)] : [])];
}

/**
 * Returns the item with the history entry of the write's main object, so that the summary can name
 * that object. The API represents a write by its first entry, which is not always the main one. For
 * example, the deletion of a network begins with entries for its hosts.
 * @param {Item} item
 * @param {import('../core/api.js').Query} query
 * @returns {Promise<Item>}
 */
async function withMainEntry(item, query) {
  const {actions, revision, changes} = item;
  if (actions?.write_undone && actions.ip_allocated && actions.ip_allocated === actions.ip_released)
    return {...item, movedBack: await readMoveBack(revision)};
  if (actions?.write_undone || item.moves) return item;
  // A filter can hide the entry of a renamed label, and leave those of the objects that use it.
  if (objectActions(item).every(({verb}) => verb === 'updated') && (actions?.label_updated ||
      changes?.some(({field}) => /^(tags|metadata\.(site|tenant|role|vlan_group))$/.test(field)))) {
    /** @type {Item[]} */
    const labels = (await read('history', {revision, action: 'label_updated', limit: 2})).data;
    if (labels.length === 1 && labels[0].changes?.some(({field}) => field === 'name'))
      return {...item, ...labels[0], undoable: item.undoable, isRename: true};
  }
  const [main] = objectActions(item);
  if (main?.count !== 1 || main.name === item.action) return item;
  const {data: [entry]} =
    await read('history', {...query, revision, action: main.name, limit: 1});
  return {...item, ...entry, undoable: item.undoable};
}

/** @param {Item} item @returns {import('../core/api.js').Need} */
function needToUndo(item) {
  // Creating a network implicitly creates its labels and its VLAN, so an editor of the network may
  // undo their creation too.
  const changed = objectActions(item).map(({noun}) => noun);
  if (changed.includes('network') || changed.includes('reservation')) return 'editor';
  return changed.includes('address') ? 'allocator' : 'catalog';
}

/**
 * Reads the complete write that an item belongs to. A filtered list may show only a part of it.
 * @param {Item} item
 */
async function wholeOf(item) {
  const {data} = await read('history', {revision: item.revision, group: 'write'});
  return /** @type {Item} */ (data[0] ?? item);
}

const originOf = (/** @type {Item} */ {user, timestamp, message}) =>
  [user, localTime(timestamp), message].filter(Boolean).join(' · ');

/**
 * Describes the conflicts that prevent an undo. Objects that were changed by the same later write
 * share one line, which describes that write.
 * @param {{summary: string, name?: string, revision?: number, fields: string[]}[]} conflicts
 */
async function explainConflicts(conflicts) {
  const groups = Map.groupBy(conflicts, ({revision, fields}) => `${revision} ${fields}`);
  return Promise.all([...groups.values()].map(async (group) => {
    const [{revision, fields}] = group;
    const [later] = revision ? (await read('history', {revision, limit: 1})).data : [];
    if (!later) return group.map((one) => [withLocalTimes(one.summary)]);
    const labels = fields.map((field) => attributeName(undefined, field));
    const names = group.map(({name}) => name).join(', ');
    return [[`${names} ${group.length > 1 ? 'were' : 'was'} changed again` +
      (fields.length > 0 ? ` (${labels.join(', ')}).` : '.'),
    quiet(`Last change: ${originOf(later)}`)]];
  })).then((lines) => lines.flat());
}

/** Describes those conflicts in one line. @param {Parameters<typeof explainConflicts>[0]} all */
export async function conflictText(all) {
  const {summaryOf} = await screenOf('forms/changed');
  const lines = await explainConflicts(all);
  return summaryOf(lines.map(([text]) => String(text).replace(/\.?$/, '.')));
}

/** Says what an undo does to each object, with the values that it restores. */
async function explainUndo(/** @type {Api.UndoReport} */ {objects, undone_revision: revision}) {
  /** @type {Item[]} */
  const entries = objects.slice(0, objectsMax).some(({action}) => action === 'reverted') ?
    (await read('history', {revision, limit: entriesPageSize})).data : [];
  const entryOf = (/** @type {string} */ id) => entries.find(({resource}) => resource === id);
  // Put the objects whose old values are known first, because only the first lines are shown.
  return objects.toSorted((a, b) => Number(!entryOf(a.id)) - Number(!entryOf(b.id))).map(
      ({action, kind, name, id}) => {
    const changes = action === 'reverted' ? entryOf(id)?.changes ?? [] : [];
    return [changes.length > 0 ? name :
      `${kind === 'vlan' ? '' : `The ${kind.replace('_', ' ')} `}${name} will be ${action}.`,
      ...differences({action, kind,
        changes: changes.map((one) => ({...one, old: one.new, new: one.old}))})];
  });
}

/** @param {Api.Count} revision @returns {Promise<Api.HistoryItem[]>} */
const entriesOf = async (revision) =>
  (await read('history', {revision, objects: 'true', limit: entriesPageSize})).data;

/** Names the VRFs in which a write has changed something. @param {Api.Count} revision */
async function vrfsOfWrite(revision, query = {}) {
  if (!hasSeveralVrfs()) return '';
  /** @type {Item[]} */
  const entries = (await read('history', {...query, revision, limit: entriesPageSize})).data;
  return [...new Set(entries.flatMap(({vrf}) => vrf ?? []))].sort().join(', ');
}

/** Names the VRF of an entry, unless it is the one in view. @param {Item} entry */
function vrfOfEntry({kind, vrf}, /** @type {import('../core/api.js').Query} */ query) {
  if (vrf) return vrf !== listedVrf() && vrfTag(vrf);
  return !query.resource && ['network', 'allocation', 'reservation'].includes(kind ?? '') &&
    vrfTag('unknown');
}

const undoneMark = () => make('span', {class: 'quiet small', 'data-undone': true}, 'Undone');

/**
 * Lists everything that the undo of a write would change, and asks for confirmation.
 * @param {Item} shown the row, which may be only a part of the write
 * @param {string} verb
 */
async function undo(shown, verb) {
  const path = `revisions/${shown.revision}/undo`;
  const item = await withMainEntry(await wholeOf(shown), {});
  const [subtitle, vrf] = [originOf(item), await vrfsOfWrite(shown.revision)];
  /** @type {(title: string, lines: import('../core/elements.js').Child[][]) => Node} */
  const text = (title, lines) =>
    make('div', {class: 'undone'}, make('p', {}, make('b', {}, ...summary(item))),
        title && make('p', {}, title),
        make('ul', {}, ...lines.slice(0, objectsMax).map(([first, ...details]) => make('li', {},
            make('div', {class: 'what'}, make('span', {}, first), ...details))),
        lines.length > objectsMax &&
          make('li', {}, `and ${numberText(lines.length - objectsMax)} more`)));
  let preview;
  try {
    preview = await previewUndo(path);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const conflicts = error.problem.conflict_details;
    await ask('This change cannot be undone', 'OK', [], async () => null, {subtitle, vrf,
      hasCancel: false, text: !conflicts ? text('', [[error.message]]) :
        text('These conflicts prevent it:', await explainConflicts(conflicts))});
    return;
  }
  const {trial, body} = preview;
  /** @type {Api.UndoReport} */
  const report = trial.data;
  const outlook = text('', await explainUndo(report));
  for (const line of warningLines(undoWarnings(trial))) outlook.appendChild(line);
  const count = report.objects.length - Number(item.moves ?? 0);
  const title = count > 1 ? `Undo ${counted(count, 'change')}` : 'Undo this change';
  const done = await ask(title, count > 1 ? title : verb, [],
      (_, once) => write('POST', path, body, once), {subtitle, vrf, isDanger: body.force,
        said: () => (count > 1 ? `${counted(count, 'change')} were undone.` :
          'The change was undone.'), text: outlook});
  if (!done) return;
  document.querySelector(`[data-revision="${shown.revision}"] .revert`)?.replaceWith(undoneMark());
  await reload();
}

/**
 * Gives a button the user's role for an undo. Only a dry run knows that in a deleted network.
 * @param {Element} button @param {Item} item
 */
async function setUndoPermission(button, {revision}) {
  const entries = await entriesOf(revision);
  await setPermission(button, entries.map((one) => one.network?.id));
  if (!entries.some(({action}) => action === 'network_deleted')) return;
  await previewUndo(`revisions/${revision}/undo`).catch((error) => {
    if (!(error instanceof Refusal)) throw error;
    if (error.status === 403) button.setAttribute('data-permission', 'viewer');
  });
}

/** @param {Item} item @param {boolean} isWhole whether the item covers the complete write */
function undoButton(item, isWhole) {
  const actions = objectActions(item);
  const isRemoval = actions.length > 0 && !item.moves &&
    actions.every(({verb}) => ['released', 'deleted'].includes(verb));
  const [verb, count] = [isRemoval ? 'Restore' : 'Undo', changesIn(item)];
  const button = make('button', {class: 'plain revert', 'data-writes': needToUndo(item),
    onclick: () => undo(item, verb)}, icon('undo'),
  count > 1 && isWhole ? `${verb} ${numberText(count)}` : verb);
  // Each row can need requests, so only the rows that come into view send them.
  const observer = new IntersectionObserver(async (entries) => {
    if (!entries.some(({isIntersecting}) => isIntersecting)) return;
    observer.disconnect();
    const whole = isWhole ? null : await wholeOf(item);
    if (whole && sumOf(objectActions(whole)) > 1) button.replaceWith(undoButton(whole, true));
    else if (await hasSeveralRoles()) await setUndoPermission(button, item);
  });
  observer.observe(button);
  return button;
}

/**
 * Appends the items of a response, and a button that reads the next page. The last page ends with
 * its warnings, which say that older changes have expired.
 * @param {Element} list
 * @param {import('../core/api.js').Answer<Item[]>} answer
 * @param {(item: Item) => Element} draw
 * @param {(button: Element) => Element} wrap makes the button a valid child of the list
 */
function appendPage(list, {data, next, warnings}, draw, wrap) {
  list.append(...data.map(draw));
  if (!next) return void list.append(...warnings.map((text) => wrap(make('span', {}, text))));
  const more = list.appendChild(wrap(make('button', {class: 'link', onclick: async () => {
    const page = await readNext(next);
    if (!more.isConnected) return;
    more.remove();
    appendPage(list, page, draw, wrap);
  }}, 'Show more')));
}

/**
 * Returns the button that expands a write, and the list of its entries.
 * @param {Item} item
 * @param {import('../core/api.js').Query} query
 */
function expander({revision, count = 1}, query) {
  const list = make('ul', {class: 'entries', hidden: true});
  const toggle = async () => {
    list.hidden = !list.hidden;
    button.ariaExpanded = String(!list.hidden);
    if (list.hidden || list.firstChild) return;
    const answer = await read('history', {...query, revision, limit: entriesPageSize});
    fill(list);
    appendPage(list, answer, (entry) => make('li', {class: 'what'},
        make('span', {}, ...sentence(entry), vrfOfEntry(entry, query)), ...differences(entry)),
    (more) => make('li', {}, more));
  };
  const button = make('button', {class: 'plain expand', 'aria-expanded': 'false', onclick: toggle},
      icon('right'), `${numberText(count)} entries`);
  return [button, list];
}

/** @param {Item} item @param {import('../core/api.js').Query} query */
function undoOffer(item, query) {
  if (item.undone) return undoneMark();
  // Few writes span VRFs, so that filter is not worth a request for each single change.
  const isWhole =
    !partialFilters.some((name) => query[name] && (Number(item.count) > 1 || name !== 'vrf'));
  return item.undoable && undoButton(item, isWhole);
}

/** @param {Item} item @param {import('../core/api.js').Query} query @param {boolean} isBrief */
function row(item, query, isBrief) {
  const {user, timestamp, message} = item;
  const cell = (/** @type {string} */ name,
      /** @type {import('../core/elements.js').Child[]} */ ...children) =>
    make('div', {class: name, role: 'cell'}, ...children);
  const isGroup = Number(item.count ?? 1) > 1;
  const text = make('span', {}, ...summary(item, isBrief));
  const vrfs = make('span', {}, vrfOfEntry(item, query));
  if (isGroup)
    void withMainEntry(item, query).then((named) =>
      named !== item && fill(text, ...summary((item = named), isBrief)));
  if (isGroup && !query.vrf && !query.resource)
    void vrfsOfWrite(item.revision, query).then((names) => names && fill(vrfs, vrfTag(names)));
  const [button, entries] = isGroup && !isBrief ? expander(item, query) : [];
  const isUpdate = item.action.endsWith('_updated');
  return make('div', {class: 'entry', role: 'row', 'data-revision': item.revision},
      cell('when quiet', isBrief ? ago(timestamp) : localTime(timestamp)),
      cell('by', make('a', {class: 'quiet', title: `Show the changes by ${user}`,
        href: linkTo({view: 'activity', cidr: '', by: user})}, user)),
      cell('what', make('span', {}, text, vrfs),
          ...(isGroup || (isBrief && !isUpdate) ? [] : differences(item)), button, entries),
      cell('why', message && withLinks(message)),
      cell('end', !isBrief && !isPast() && undoOffer(item, query)));
}

/** Replaces the list of changes with a message. @param {Element} element @param {string} text */
export function showInstead(element, text) {
  element.removeAttribute('data-wanted');
  element.querySelector('.changes')?.remove();
  element.append(make('p', {class: 'changes quiet', role: 'status'}, text));
}

/** Shows why the list could not be read, and throws that error. @returns {never} */
export function showFailure(/** @type {Element} */ element, /** @type {unknown} */ error) {
  if (error instanceof Refusal)
    showInstead(element, `This list could not be loaded: ${error.message}`);
  throw error;
}

/**
 * Shows the changes that match a query. New ones are added at the top, and the rows that are
 * already shown stay in place, so an expanded write stays open.
 * @param {Element} element
 * @param {import('../core/api.js').Query} query
 * @param {{limit?: number}} options `limit` selects the short form of the list that cards use,
 *   which has no renewals and no Undo.
 */
export async function showChanges(element, query, {limit} = {}) {
  query = inScope(limit ? {...query, ...withoutRenewals} : query);
  const key = JSON.stringify(query);
  element.setAttribute('data-wanted', key);
  /** @type {import('../core/api.js').Answer<Item[]>} */
  const answer = await read('history', {...query, limit: limit ?? pageSize, group: 'write'})
      .catch((error) => {
        if (element.getAttribute('data-wanted') !== key) throw error;
        return showFailure(element, error);
      });
  if (element.getAttribute('data-wanted') !== key) return;
  const draw = (/** @type {Item} */ item) => row(item, query, Boolean(limit));
  const old = element.querySelector('.changes');
  const newest = old?.querySelector('[data-revision]')?.getAttribute('data-revision');
  const known = answer.data.findIndex(({revision}) => String(revision) === newest);
  if (old?.getAttribute('data-query') === key && known >= 0) {
    for (const item of limit || isPast() ? [] : answer.data.slice(known)) {
      const end = old.querySelector(`[data-revision="${item.revision}"] .end`);
      if (end && Boolean(item.undone) !== Boolean(end.querySelector('[data-undone]')))
        fill(end, undoOffer(item, query));
    }
    old.prepend(...answer.data.slice(0, known).map(draw));
    while (limit && old.children.length > limit) old.lastChild?.remove();
    return;
  }
  const list = make('div', {class: limit ? 'changes brief' : 'changes', role: 'table',
    'aria-label': 'Changes', 'data-query': key});
  const note = (/** @type {Node | string} */ content) =>
    make('div', {class: 'last quiet', role: 'row'}, make('span', {role: 'cell'}, content));
  if (answer.data.length === 0) list.append(note('No changes were found.'));
  appendPage(list, limit ? {...answer, next: null, warnings: []} : answer, draw, note);
  if (old) old.replaceWith(list);
  else element.append(list);
}

/** Updates texts such as "5 minutes ago". @param {Element} element */
export function refreshTimes(element) {
  for (const time of element.querySelectorAll('time')) time.textContent = timeAgo(time.dateTime);
}
