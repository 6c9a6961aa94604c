// The cards of the System screen that show the state of the services and of the cluster.
import {commandLine, missingRole, screenOf, write} from '../core/api.js';
import {make} from '../core/elements.js';
import {card, menuButton, pairs, stateBadge} from '../core/widgets.js';
import {nodeCount, toneOf} from '../shell/health.js';

const [{ask}, {ago, cardLink, numberText, quiet, table}] =
  await Promise.all([screenOf('forms/dialogs'), screenOf('core/cards')]);

const kindNames = new Map([['dns', 'DNS'], ['dhcp', 'DHCP'], ['scan', 'Scanner'],
  ['notify', 'Notifications']]);
const stateOrder = ['failing', 'silent', 'pending', 'ok'];

/** @param {Api.Service} service */
export const isBroken = ({state}) => state === 'failing' || state === 'silent';

/** @param {Api.Service} service */
const stateOf = ({state, kind}) => (state === 'failing' ? stateBadge('bad', 'Failing') :
  state === 'silent' ? stateBadge('warn', 'Silent') :
  state === 'pending' ? stateBadge('quiet', 'Pending') :
  stateBadge('good', kind === 'scan' ? 'On schedule' : 'Up to date'));

const lastSuccess = (/** @type {Api.Service} */ {last_success_at: time}) =>
  (time ? ago(time) : 'Never');

/** @param {Api.Service} service */
const showDetails = (service) => ask(service.name, 'Done', [], async () => null, {hasCancel: false,
  text: make('div', {class: 'service-details'}, pairs([['State', stateOf(service)],
    ['Kind', kindNames.get(service.kind) ?? service.kind], ['Target', service.target],
    ['VRF', service.vrf ?? service.vrf_id], ['Token', service.token],
    ['Last success', lastSuccess(service)], ['Last report', ago(service.reported_at)],
    ...Object.entries(service.counts).map(([name, count]) => /** @type {[string, string]} */ (
      [name.replaceAll('_', ' ').replace(/^./, (letter) => letter.toUpperCase()),
        numberText(count)]))]),
  ...service.messages.map((text) => make('p', {class: 'notice'}, text)))});

/** @param {Api.Service} service */
const forget = ({id, name}) => ask(`Forget ${name}`, 'Forget', [],
    () => write('DELETE', `services/${id}`, undefined, {key: ''}), {isDanger: true,
      text: 'The service is removed from this list. It appears again if it sends another report.'});

/**
 * Returns the table rows for one service. Its messages are never turned into links, because any
 * viewer can send a status report.
 * @param {Api.Service} service
 * @param {() => Promise<void>} again
 */
function rowsOf(service, again) {
  const {id, name, kind, target, state, messages, vrf} = service;
  const hasNote = state === 'silent' || messages.length > 0;
  const cell = (/** @type {string} */ className,
      /** @type {import('../core/elements.js').Child[]} */ ...children) =>
    make('td', {class: className}, ...children);
  // `data-version` changes with each report. That forces the row to be replaced, so that its menu
  // shows the new report.
  const row = make('tr', {class: hasNote && 'noted',
    'data-version': `${id} ${service.reported_at}`},
      cell('', make(isBroken(service) ? 'b' : 'span', {}, name)),
      cell('desktop key', kindNames.get(kind) ?? kind),
      cell('desktop fill', make('span', {class: 'mono', title: target},
          kind === 'dns' ? target?.replace(/,? +/g, ', ') : target),
          vrf !== 'default' && quiet(` · VRF ${vrf ?? service.vrf_id}`)),
      cell('key', lastSuccess(service)), cell('key', stateOf(service)),
      cell('last', menuButton([
        {text: 'Show details', opens: 'dialog', act: () => showDetails(service)},
        !missingRole('admin') && {text: 'Forget', opens: 'dialog', isDanger: true,
          act: async () => await forget(service) && again()}], `Actions for ${name}`, 'plain')));
  const tone = state === 'failing' ? 'bad' : state === 'silent' ? 'warn' : '';
  return [row, ...(hasNote ? [make('tr', {}, make('td', {colspan: 6, class: 'service-note'},
      make('div', {class: `notice line ${tone}`}, make('p', {}, ...(state === 'silent' ?
        ['The last report arrived ', ago(service.reported_at), '. The process has stopped, ' +
          'cannot reach ipam, or has lost its token.'] : [messages[0]])),
      messages.length > (state === 'silent' ? 0 : 1) && make('button',
          {class: 'link push', onclick: () => showDetails(service)}, 'Show all messages'))))] :
            [])];
}

/** @param {Api.Service[]} services @param {() => Promise<void>} again reads them again */
export const servicesCard = (services, again) => card('Services',
    [make('span', {class: 'quiet small desktop'}, 'Synchronizers, scanners and notifications')],
    services.length === 0 ? make('p', {class: 'quiet'},
        'No service has reported yet. The commands ',
        ...['dns sync', 'dhcp sync', 'scan', 'notify'].flatMap((command, i) =>
          [['', ', ', ', ', ' and '][i], make('code', {}, command)]),
        ' report their state here if you run them as ', make('code', {}, commandLine('…')), '.') :
      table('Services', ['Name', ['Kind', 'desktop'], ['Target', 'desktop'], ['Last success',
        'key'],
        'State', ''], services.toSorted((a, b) =>
        stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state) || a.name.localeCompare(b.name))
          .flatMap((service) => rowsOf(service, again))));

/** @param {import('../shell/health.js').State} state */
export function serverCard({health, cluster}) {
  const view = cluster?.view;
  const warning = health ? health.warning : 'The server is not responding.';
  const isUp = health && health.status !== 'unhealthy';
  const version = health?.version && `ipam ${health.version}, up for ${health.uptime}`;
  return card(cluster || health?.cluster_mode ? 'Cluster' : 'Server',
      [make('span', {class: 'quiet small cut'}, version),
        view && cardLink('Show the nodes', {view: 'cluster'})],
      health && (view ?
        make('p', {}, stateBadge(toneOf(view), view.summary), quiet(` · ${nodeCount(view)} up`)) :
        make('p', {class: 'quiet'}, health.cluster_mode ?
          'To see the nodes, you need access to all VRFs.' :
          'This is a standalone server, so it has no other nodes.')),
      warning && make('div', {class: `notice ${isUp ? 'warn' : 'bad'}`}, warning));
}
