// The Networks page, including its Addresses tab. This module also shows the page of a single
// network with the network tree beside it.
import {isPast, permissionIn, positionOf, read, screenOf} from '../core/api.js';
import {fill, make} from '../core/elements.js';
import {actions} from '../shell/navigation.js';
import {NetworkPane} from './network.js';
import {go, linkTo, listedVrf, place} from '../core/place.js';
import {NetworkTable} from './tree.js';
import {actionButton, earlierTimeAction, iconButton, importAction, pageHeader}
  from '../core/widgets.js';

/** @typedef {import('../shell/screens.js').Context} Context */

export const tree = new NetworkTable(true, actions);
export const pane = new NetworkPane(make('div', {class: 'network'}), actions);

const addButton = iconButton('plus', 'Add a network', () => actions.makeNetwork(''));
addButton.classList.add('add');
addButton.dataset.writes = 'editor';
addButton.ariaKeyShortcuts = 'n';
tree.table.tools.append(addButton);

/** The VRF and the time that the tree shows. It is empty if the tree must be read again. */
let treeKey = '';
/** Settles when the tree has been read. @type {Promise<unknown>} */
let treeRead = Promise.resolve();

/** @param {Context} context @param {Element} holder */
function readTree({place: now, changes}, holder) {
  const vrf = listedVrf(now);
  const key = `${vrf} ${now.at}`;
  addButton.dataset.position = JSON.stringify({vrf});
  const isMoved = tree.table.element.parentElement !== holder;
  if (isMoved) holder.append(tree.table.element);
  tree.table.setCompact(holder.id === 'plan');
  if (key === treeKey && changes !== 'all' && !isMoved) return treeRead;
  treeKey = key;
  if (isMoved) tree.table.chosen = ''; // The chosen network must be scrolled into view again.
  const reading = tree.show(vrf, null);
  treeRead = reading.catch(() => (treeKey = ''));
  return reading;
}

/** @param {HTMLElement} element @param {Context} context */
export async function show(element, context) {
  // Reload the tree when this screen opens, because it was not updated on other screens.
  if (!element.firstChild) treeKey = '';
  if (context.place.cidr) return showNetwork(element, context);
  const {view} = context.place;
  if (!element.firstChild) {
    const tab = (/** @type {string} */ name, /** @type {string} */ text) =>
      make('a', {href: linkTo({view: name}), 'aria-current': name === view && 'page'}, text);
    const header = pageHeader({title: view === 'networks' ? 'Networks' : 'Addresses',
      primary: {text: 'Add a network', needs: 'editor', key: 'n', position: {vrf: listedVrf()},
        act: () => actions.makeNetwork('')},
      others: [importAction(actions)], menu: [earlierTimeAction]});
    fill(element, header, make('nav', {class: 'tabs', 'aria-label': 'Lists'},
        tab('networks', 'All networks'), tab('addresses', 'All addresses')));
  }
  if (view === 'addresses') {
    tree.table.element.remove();
    return pane.showAll(element, listedVrf(context.place), context.changes instanceof Set);
  }
  await readTree(context, element);
  void tree.reveal([]);
  return context.changes instanceof Set ? tree.touch(context.changes) : undefined;
}

export const shows = (/** @type {Set<string>} */ ids) =>
  pane.shows(ids) || (tree.table.element.isConnected && tree.shows(ids));

// The map of a parent is polled too, because it marks networks at any depth.
export const poll = async () => (await pane.hasNewObservations() ||
  (pane.map.element.isConnected && pane.scope.network?.children_count) ?
  [pane.scope.network?.id ?? 'all addresses'] : []);

const isInPane = (/** @type {string} */ vrf, /** @type {string} */ cidr) =>
  pane.scope.vrf === vrf && pane.scope.network?.cidr === cidr;

/**
 * Returns the network that has replaced one that was resized, moved, merged or split.
 * @param {Api.Network} gone
 * @param {Api.Network} [outer] the network that contains its range now
 * @returns {Promise<Api.Network | undefined>}
 */
async function successorOf({id, vrf, cidr, parent_id: parent, children_count: subnets}, outer) {
  const [same] = (await read('networks', {filter: `id=${id}`})).data;
  if (same || (outer && outer.id !== parent)) return same ?? outer;
  return subnets ? undefined : (await read('networks', {vrf, within: cidr, limit: 1})).data[0];
}

/** @param {HTMLElement} element @param {Context} context */
async function showNetwork(element, context) {
  const {place: {vrf, cidr, view}, changes, isCurrent} = context;
  /** @type {[{data: Api.Network[]}, unknown]} */
  const [{data}] = await Promise.all([read('networks', {vrf, contains: cidr, stats: 'true'}),
    readTree(context, /** @type {Element} */ (document.getElementById('plan')))]).catch((error) => {
    // The previous network must not pass for this one.
    if (isCurrent() && !isInPane(vrf, cidr)) fill(element);
    throw error;
  });
  if (!isCurrent()) return undefined;
  const length = (/** @type {Api.Network} */ network) => Number(network.cidr.split('/')[1]);
  data.sort((a, b) => length(a) - length(b));
  const network = data.at(-1);
  // A dialog that has changed the network opens the result itself.
  const successor = network?.cidr !== cidr && changes && isInPane(vrf, cidr) && !isPast() &&
    !document.querySelector('dialog[open]') && await successorOf(pane.network, network);
  const position = network?.cidr === cidr ? {} : await positionOf(vrf, cidr);
  if (!isCurrent()) return undefined;
  if (successor) return location.replace(linkTo({vrf: successor.vrf, cidr: successor.cidr}));
  if (network?.cidr !== cidr)
    return fill(element, make('div', {class: 'welcome'},
        make('h1', {}, `Network ${cidr} does not exist`),
        network && make('p', {}, 'Its addresses are part of ',
            make('a', {href: linkTo({cidr: network.cidr})}, network.cidr), '.'),
        actionButton({text: 'Create network', needs: 'editor', position,
          act: () => actions.makeNetwork(cidr)}, 'do first')));
  const permission = await permissionIn(network);
  if (!isCurrent()) return undefined;
  if (pane.element.parentElement !== element) {
    fill(pane.element);
    fill(element, pane.element);
  }
  const part = ['net', 'subnets', 'addresses'].includes(view) ? null :
    async (/** @type {Element} */ inside) => {
      // A live update must not replace what the user is typing.
      const isTyping = inside.contains(document.activeElement) &&
        document.activeElement?.matches('input[type=text], input:not([type])');
      if (changes === null || !isTyping) await showPart(inside, network, view, data.slice(0, -1));
    };
  return Promise.all([changes instanceof Set && tree.touch(changes, data), tree.reveal(data),
    pane.show(network, {around: data.slice(0, -1), permission, view, part,
      isPlanSame: changes instanceof Set})]);
}

/**
 * @param {Element} part
 * @param {Api.Network} network
 * @param {string} view
 * @param {Api.Network[]} ancestors the enclosing networks, the largest first
 */
async function showPart(part, network, view, ancestors) {
  const parent = ancestors.at(-1)?.cidr;
  const {changed, choose} = actions;
  if (view === 'plan')
    return (await screenOf('networks/planner')).showPlanner(part, network, {
      parent,
      draft: () => place().draft,
      change: (draft) => go({draft}),
      applied: async () => {
        choose(network.cidr);
        await changed();
      }});
  if (view === 'details')
    return (await screenOf('networks/network-details'))
        .showDetails(part, network, ancestors, await pane.vlan);
  if (view === 'history') return (await screenOf('activity/activity')).showHistory(part, network);
  return (await screenOf('networks/reservations')).showReservations(part, network, {changed,
    reserve: () => pane.reserve('')});
}
