// The Cluster screen: how many nodes can fail, a card for each node, the recent elections and
// changes of members, and the last backup. health.js polls for the view that it displays.
import {Refusal, commandLine, readOnce, screenOf, withQuery} from '../core/api.js';
import {counted, fill, icon, make} from '../core/elements.js';
import {linkTo} from '../core/place.js';
import {card, pageHeader} from '../core/widgets.js';
import {checkHealth, lastHealth, nodeCount, nodeStates, toneOf, votersOf} from '../shell/health.js';

const [{ago, cardLink, redraw}, {NodeCard, prose}, {serverCard}] = await Promise.all(
    [screenOf('core/cards'), screenOf('system/node-card'), screenOf('system/services')]);

const eventsMax = 8;
/** @type {Record<string, [string, import('../core/elements.js').Icon]>} */
const eventKinds = {leader_elected: ['was elected leader', 'crown'],
  node_added: ['was added', 'plus'], node_promoted: ['became a voter', 'tick'],
  node_demoted: ['lost its vote', 'warn'], node_moved: ['changed its address', 'sync'],
  node_removed: ['was removed', 'close']};

const majorityOf = (/** @type {Api.ClusterView} */ view) =>
  Math.floor(votersOf(view).length / 2) + 1;

/** Draws one block for each voter, with a bracket under as many as changes need. */
function quorumMeter(/** @type {Api.ClusterView} */ view, /** @type {boolean} */ isOld) {
  const voters = votersOf(view).toSorted((a, b) =>
    Number(b.state === 'up') - Number(a.state === 'up'));
  return voters.length > 1 && make('div', {class: 'quorum desktop', 'aria-hidden': 'true'},
      ...voters.map(({id, state}) =>
        make('b', {'data-tone': isOld ? 'quiet' : nodeStates[state][0]}, String(id))),
      make('span', {style: {'grid-column': `1 / span ${majorityOf(view)}`}}, 'Majority'));
}

/** @param {Api.ClusterStatus} cluster @param {Api.ClusterView} view */
function explanation({node_id: own}, view) {
  const voters = votersOf(view).length;
  const need = voters > 0 ? `Changes need ${majorityOf(view)} of ${counted(voters, 'voter')}.` : '';
  if (!view.from_leader)
    return `${need} Node ${own} has no fresh view from a leader, so it shows what it sees ` +
      'itself. If only this node is cut off, open another one.';
  if (voters < 3) return `${need} A cluster needs three to survive a failure.`;
  if (!view.accepts_changes) return `${need} You can still read the data.`;
  return view.failures_tolerated ? `${need} If the leader fails, the others elect a new one.` :
    `${need} The cluster still works, but do not stop another node now.`;
}

/** @param {Api.ClusterStatus} cluster @param {Api.ClusterView} view @param {string} oldSince */
function verdict(cluster, view, oldSince) {
  const tone = oldSince ? 'bad' : toneOf(view);
  const symbols = /** @type {const} */ ({good: 'shield', warn: 'warn', bad: 'pause'});
  return make('div', {class: 'card verdict', 'data-tone': tone},
      make('span', {class: 'badge'}, icon(oldSince ? 'alert' : symbols[tone])),
      make('div', {},
          make('h2', {}, oldSince ? `Node ${cluster.node_id} is not responding` : view.summary),
          make('p', {}, oldSince ? `This is an old view from ${oldSince}. The other nodes may ` +
            'still work, so open the web UI of another node. Use its HTTP port instead of the ' +
            'Raft port below.' : explanation(cluster, view))),
      quorumMeter(view, oldSince !== ''));
}

/** @param {Api.AuditEntry[] | null} events */
const eventsCard = (events) => card('Elections and members', [],
    !events?.length && make('p', {class: 'quiet'},
        events ? 'The audit log has no such events.' : 'The events have not been loaded yet.'),
    ...(events ?? []).map(({action, resource, details, timestamp}) =>
      make('div', {class: 'item'},
          make('span', {class: 'badge quiet'}, icon(eventKinds[action][1])),
          make('div', {},
              make('p', {class: 'event-title'}, make('span', {},
                  make('b', {}, resource.replace('node-', 'Node ')), ` ${eventKinds[action][0]}`),
              make('span', {class: 'quiet small'}, ago(timestamp))),
              make('p', {class: 'quiet small text'}, ...prose(details))))));

/** @param {Api.ClusterView} view */
const backupCard = ({last_backup_at: time}) => card('Last backup',
    [cardLink('Backups', {view: 'system', cidr: 'backups'})],
    make('div', {class: 'last-backup'}, make('b', {}, time ? ago(time) : 'None reported'),
        make('p', {class: 'quiet'}, 'A backup protects against the loss of all nodes.'),
        make('code', {}, commandLine('backup ipam-backup.db'))));

class ClusterScreen {
  /** @param {HTMLElement} element */
  constructor(element) {
    this.element = element;
    this.head = make('div');
    this.verdict = make('div', {role: 'status'});
    this.nodes = make('div', {class: 'nodes'});
    this.reason = make('div', {class: 'cards'});
    this.history = make('div');
    this.backup = make('div');
    /** @type {Map<number, InstanceType<typeof NodeCard>>} */
    this.cards = new Map();
    /** @type {Api.AuditEntry[] | null} */
    this.events = null;
    this.eventsIndex = -1; // the applied index at which the events were read
    this.isReading = false;
    fill(element, this.head, make('div', {class: 'stack cluster'}, this.verdict, this.nodes,
        this.reason, make('div', {class: 'page-columns'}, this.history, this.backup)));
  }

  /** Uses a stale read, because the events matter most when there is no leader. */
  async readEvents(/** @type {number} */ index) {
    if (this.isReading || index === this.eventsIndex) return;
    this.isReading = true;
    try {
      this.events = (await readOnce(withQuery('audit',
          {action: Object.keys(eventKinds), limit: eventsMax, consistency: 'stale'}))).data;
      this.eventsIndex = index;
      redraw(this.history, eventsCard(this.events));
    } catch (error) {
      if (!(error instanceof Refusal)) throw error; // The next poll tries again.
    } finally {
      this.isReading = false;
    }
  }

  /** @param {Api.ClusterView} view @param {number} own @param {boolean} isOld */
  drawNodes({nodes, log_index: last}, own, isOld) {
    if (nodes.map(({id}) => id).join() !== [...this.cards.keys()].join()) {
      this.cards = new Map(nodes.map(({id}) => [id, new NodeCard(id)]));
      fill(this.nodes, ...[...this.cards.values()].map((one) => one.element));
    }
    for (const node of nodes)
      this.cards.get(node.id)?.draw(node, {last, isOwn: node.id === own, isOld});
  }

  draw() {
    const state = lastHealth();
    const {health, cluster, readAt} = state;
    const view = cluster?.view;
    redraw(this.head, pageHeader({title: 'Cluster',
      note: view && (health ? `${nodeCount(view)} up` : 'Old view'),
      parent: {text: 'System', href: linkTo({view: 'system', cidr: ''})}}));
    for (const part of [this.nodes, this.reason, this.history, this.backup]) part.hidden = !view;
    if (!view) return redraw(this.verdict, serverCard(state));
    redraw(this.verdict,
        verdict(cluster, view, health ? '' : new Date(readAt).toTimeString().slice(0, 8)));
    this.drawNodes(view, cluster.node_id, !health);
    const reason = health && !view.accepts_changes && cluster.not_ready_reason;
    redraw(this.reason, reason && card(`Why node ${cluster.node_id} is not ready`, [],
        make('p', {class: 'text'}, ...prose(reason))));
    redraw(this.history, eventsCard(this.events));
    redraw(this.backup, backupCard(view));
    return health && this.readEvents(cluster.applied_index);
  }
}

/** @type {ClusterScreen | undefined} */
let screen;
window.addEventListener('ipam-status', () => screen?.element.isConnected && screen.draw());

/** @param {HTMLElement} element */
export async function show(element) {
  if (screen?.element !== element) screen = new ClusterScreen(element);
  await checkHealth(false);
}
