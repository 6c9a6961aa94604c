// The card of one node on the Cluster screen. It only displays the server's judgment.
import {screenOf} from '../core/api.js';
import {counted, icon, make, sentence} from '../core/elements.js';
import {facts, stateBadge} from '../core/widgets.js';
import {nodeStates} from '../shell/health.js';

const {numberText, redraw} = await screenOf('core/cards');

/** @type {Record<string, string>} */
const roleNames = {leader: 'Leader', follower: 'Follower', learner: 'Learner'};

/** Turns a message of the server into a sentence in which commands appear as code. */
export const prose = (/** @type {string} */ text) => sentence(text).split('`').map(
    (part, i) => (i % 2 === 0 ? part : make('code', {}, part)));

/** @param {number | undefined} ms */
function contactText(ms) {
  if (ms === undefined) return 'None';
  const units = /** @type {[number, string][]} */ (
    [[86_400_000, 'day'], [3_600_000, 'hour'], [60_000, 'minute'], [1000, 'second']]);
  const unit = units.find(([size]) => ms >= size);
  return unit ? `${counted(Math.floor(ms / unit[0]), unit[1])} ago` : 'Just now';
}

/** Shows how much of the leader's log a node has. @param {Api.NodeView} node */
function progress({lag, state}, /** @type {number} */ last) {
  const stored = lag === undefined ? 0 : last - lag;
  const text = lag === undefined ? 'Progress unknown' :
    lag > 0 ? `${numberText(lag)} ${lag === 1 ? 'entry' : 'entries'} behind` :
    state === 'up' ? 'Up to date' : 'No entries missed';
  return make('div', {class: 'node-log'},
      make('div', {class: 'line'}, make('span', {class: lag === undefined && 'quiet'}, text),
          stored > 0 && make('span', {class: 'push quiet small number'},
              `Log entry ${numberText(stored)}`)),
      make('div', {class: 'node-bar'},
          make('i', {style: {width: `${(100 * stored) / Math.max(last, 1)}%`}})));
}

export class NodeCard {
  /** @param {number} id */
  constructor(id) {
    // The parts are redrawn separately, so that changing numbers do not clear selected text.
    this.head = make('div', {class: 'node-head'});
    this.body = make('div', {class: 'node-body'});
    this.problems = make('div', {class: 'node-problems'});
    this.element = make('section', {'aria-label': `Node ${id}`}, this.head, this.body,
        this.problems);
  }

  /** @param {Api.NodeView} node @param {{last: number, isOwn: boolean, isOld: boolean}} options */
  draw(node, {last, isOwn, isOld}) {
    const [tone, name] = nodeStates[node.state];
    const leads = node.role === 'leader';
    this.element.className = leads && !isOld ? 'card node leads' : 'card node';
    this.element.dataset.tone = isOld ? 'quiet' : tone;
    const state = !isOld ? stateBadge(tone, name) : isOwn ? stateBadge('bad', 'No response') :
      stateBadge('quiet', `Was ${name.toLowerCase()}`);
    redraw(this.head, make('span', {class: 'badge'}, icon(leads ? 'crown' : 'nodes')),
        make('div', {},
            make('div', {class: 'line'}, make('h2', {}, `Node ${node.id}`),
                make('span', {class: 'tag'}, roleNames[node.role] ?? node.role),
                make('span', {class: 'push'}, state)),
            make('p', {class: 'quiet small text'}, make('span', {class: 'mono'}, node.addr),
                isOwn && ' · serves this page')));
    redraw(this.body, progress(node, last),
        facts([!isOld && ['Last contact', contactText(node.last_contact_ms)],
          ['Version', node.version ?? 'Unknown']]));
    redraw(this.problems, ...node.problems.map(({cause, advice}) => make('div', {},
        make('p', {}, make(advice ? 'b' : 'span', {}, ...prose(cause))),
        advice && make('p', {}, ...prose(advice)))),
    node.problems.length === 0 && node.state === 'up' && !isOld &&
      make('p', {class: 'quiet desktop'}, leads ?
        'It orders all changes and sends them to the others.' :
        'It keeps a full copy and can become the leader.'));
  }
}
