// The "Needs attention" card of the overview. It lists problems with the cluster, services,
// observed addresses and networks that run out. Each problem has one row with one action.
import {read, screenOf} from '../core/api.js';
import {counted, icon, make, networkName, sentence, unbroken} from '../core/elements.js';
import {checkHealth, lastHealth, nodeStates, troubledNodes} from '../shell/health.js';
import {beginNavigation, go, linkTo, listedVrf} from '../core/place.js';
import {card, networkLink, stateBadge, timeAgo} from '../core/widgets.js';
import {isRunningOut, reservedText, supplyText, timeUntil, vacatedNote}
  from '../networks/capacity.js';

const [{countTag, numberText, redraw, repeatWhileShown, unlessRefused}, {networksWithCapacity}] =
  await Promise.all([screenOf('core/cards'), screenOf('overview/running-out')]);

const rowsMax = 4; // the number of rows that are shown until the user asks for all
// The maximum number of addresses that are listed for each status. One more row shows the total.
const addressesMax = 10;
// How long live updates reuse the summary of observations, which is expensive to compute.
const findingsMs = 10_000;
const healthMs = 2000; // the interval at which this card is redrawn with the latest health state
const namedMax = 3; // If more networks are running out, they share one row.

/**
 * @typedef {import('./running-out.js').Ranking} Ranking
 * @typedef {object} Problem
 * @property {'bad' | 'warn' | 'odd' | 'quiet'} tone
 * @property {import('../core/elements.js').Icon} icon
 * @property {import('../core/elements.js').Child[]} what
 * @property {string} why
 * @property {string} action
 * @property {Record<string, string> | (() => unknown)} to the link target, or a click handler
 */

/** Names the VRF of an object if the card covers all VRFs. @param {string} vrf */
const inVrf = (vrf) => !listedVrf() && ` in VRF ${vrf}`;

/** @returns {Problem[]} */
function clusterProblems() {
  const {health, cluster} = lastHealth();
  if (!health) return [];
  const common = /** @type {const} */ ({icon: 'nodes',
    to: {view: cluster ? 'cluster' : 'system', cidr: ''},
    action: health.cluster_mode ? 'Show cluster' : 'Show server'});
  /** @type {Problem[]} */
  const problems = troubledNodes(cluster).map(({id, state, problems: [{cause}]}) => {
    const [tone, name] = nodeStates[state];
    return {...common, tone: tone === 'good' ? 'warn' : tone, why: sentence(cause),
      what: [make('b', {}, `Node ${id}`),
        state === 'up' ? ' has a warning.' : ` is ${name.toLowerCase()}.`]};
  });
  const isUnhealthy = health.status === 'unhealthy';
  if (health.warning && (isUnhealthy || problems.length === 0))
    problems.push({...common, tone: isUnhealthy ? 'bad' : 'warn', why: health.warning,
      what: [`The ${health.cluster_mode ? 'cluster' : 'server'} needs attention.`]});
  return problems;
}

/**
 * Returns the problems of services. Any viewer can send a status report, so its text is never
 * turned into links.
 * @returns {Problem[]}
 */
const serviceProblems = () => lastHealth().services.flatMap((service) => {
  const {name, state, messages, last_success_at: success} = service;
  if (state !== 'failing' && state !== 'silent') return [];
  const common = /** @type {const} */ ({icon: 'sync', to: {view: 'system', cidr: 'services'}});
  const isLong = success && Date.now() - Date.parse(success) >= 60_000;
  return state === 'failing' ? {...common, tone: 'bad', action: 'Show error', why: messages[0],
    what: [make('b', {}, name),
      ` is failing.${isLong ? ` It last succeeded ${timeAgo(success)}.` : ''}`]} :
    {...common, tone: 'warn', action: 'Show service', what: [make('b', {}, name), ' is silent.'],
      why: `It last reported ${timeAgo(service.reported_at)}. Check that it is still running.`};
});

/** Opens the parent of a network, which shows the free blocks around it. */
async function findSpace(/** @type {Api.FullNetwork} */ {network_id: id, cidr, vrf}) {
  const isWanted = beginNavigation();
  const {data: {parent_id: parent}} = await read(`networks/${id}`);
  const outer = parent ? (await read(`networks/${parent}`)).data.cidr : cidr;
  if (isWanted()) go({vrf, view: 'net', cidr: outer});
}

/** @param {Ranking['rows'][number]} row @returns {Problem} */
function supplyProblem({network, supply}) {
  const {cidr, vrf, metadata: {site}} = network;
  const {kind, state, exhaustion_date: date} = supply;
  const outlook = state === 'full' ? ' is full.' :
    date ? ` will be full in about ${timeUntil(date)}.` : ' is running out.';
  const figure = supplyText(cidr, supply, kind === 'static' ? kind : '');
  const reserved = supply.reserved ? `, ${reservedText(cidr, supply)}` : '';
  const name = [networkName(network), site].filter(Boolean).join(' in ');
  return {tone: state === 'full' ? 'bad' : 'warn', icon: 'rise',
    ...(kind === 'dhcp' ? {action: 'Show pool', to: {vrf, view: 'reservations', cidr}} :
      {action: 'Find space', to: () => findSpace(network)}),
    what: [kind === 'dhcp' && 'The DHCP pool of ', networkLink(network), inVrf(vrf), outlook],
    why: `${name && `${name}: `}${figure} in ${kind === 'subnets' ? kind : 'use'}` +
      `${vacatedNote(cidr, supply)}${reserved}.`};
}

/** @param {Ranking} ranking @returns {Problem[]} */
function capacityProblems({rows, runningOut}) {
  const named = rows.filter(({supply}) => isRunningOut(supply)).map(supplyProblem);
  return runningOut <= namedMax ? named : [{tone: named[0].tone, icon: 'rise', why: '',
    what: [`${counted(runningOut, 'subnet')} are running out.`], action: 'Show subnets',
    to: networksWithCapacity('low')}];
}

/** @param {Api.ObservedAddress} observation @returns {Problem} */
function addressProblem({ip, vrf, status, network, planned_hostname: name, ...seen}) {
  const to = {vrf, view: 'net', cidr: network, sel: ip};
  const link = make('a', {class: 'mono', href: linkTo(to)}, ip);
  const owner = name ? `It belongs to ${name}. ` : '';
  return status === 'conflict' ? {tone: 'bad', icon: 'alert', action: 'Show address', to,
    what: ['Two devices use ', link, inVrf(vrf), '.'],
    why: `${owner}${seen.mac} and ${seen.other_mac} were seen on the same day.`} :
    {tone: 'odd', icon: 'differs', action: 'Show address', to,
      what: [link, inVrf(vrf), ' responds with another MAC address.'],
      why: `${owner}${seen.mac} was seen instead of ${seen.planned_mac}.`};
}

/**
 * @param {Api.ObservationSummary} summary
 * @param {Api.ObservedAddress[]} addresses the first conflicts and mismatches
 * @returns {Problem[]}
 */
function discoveryProblems(summary, addresses) {
  const listOf = (/** @type {string} */ status, cidr = '') =>
    ({view: 'addresses', cidr, 'addresses.filter': `discovery=${status}`});
  const problems = addresses.map(addressProblem);
  for (const [status, text] of /** @type {const} */ ([['conflict', 'used by two devices'],
    ['mismatch', 'used with another MAC address']]))
    if (summary[status] > addressesMax)
      problems.push({tone: status === 'conflict' ? 'bad' : 'odd', icon: 'alert', why: '',
        what: [`In total, ${numberText(summary[status])} addresses are ${text}.`],
        action: 'Show all', to: listOf(status)});
  for (const {cidr, vrf, unknown} of summary.networks.filter((one) => one.unknown > 0))
    problems.push({tone: 'quiet', icon: 'search', action: 'Review',
      to: {vrf, ...listOf('unknown', cidr)},
      what: [networkLink({cidr, vrf}), inVrf(vrf), ` has ${counted(unknown, 'unknown host')}.`],
      why: 'An unknown host uses an address that is not allocated.'});
  if (summary.stale > 0)
    problems.push({tone: 'quiet', icon: 'clock', action: 'Review', to: listOf('stale'),
      what: [`${counted(summary.stale, 'host')} ${summary.stale > 1 ? 'have' : 'has'} not been ` +
        'seen for a long time.'], why: 'Release the addresses that are no longer in use.'});
  return problems;
}

/** @param {Problem} problem */
function row({tone, icon: name, what, why, action, to}) {
  const content = [make('span', {class: 'desktop'}, action), icon('right', 'phone')];
  const common = {class: 'do', 'aria-label': action};
  return make('div', {class: 'item', role: 'listitem'},
      make('span', {class: `badge ${tone}`}, icon(name)),
      make('div', {}, make('p', {}, ...what),
          why && make('p', {class: 'quiet small why'}, ...unbroken(why))),
      typeof to === 'function' ? make('button', {...common, onclick: to}, ...content) :
        make('a', {...common, href: linkTo(to)}, ...content));
}

export class Attention {
  /** @param {string} vrf empty for all VRFs */
  constructor(vrf) {
    this.vrf = vrf;
    this.element = make('div', {class: 'attention'});
    /** @type {Ranking | null} */
    this.ranking = null;
    /** @type {{summary: Api.ObservationSummary | null, addresses: Api.ObservedAddress[]} | null} */
    this.findings = null;
    this.readAt = 0;
    this.showsAll = false;
    repeatWhileShown(this.element, healthMs, () => this.draw());
  }

  async readFindings() {
    const {vrf} = this;
    /** @type {Api.ObservationSummary | null} */
    const summary = (await unlessRefused(read('observations/summary', {vrf})))?.data ?? null;
    const lists = await Promise.all(/** @type {const} */ (['conflict', 'mismatch'])
        .filter((status) => summary?.[status])
        .map((status) => unlessRefused(read('observations', {vrf, status, limit: addressesMax}))));
    this.findings = {summary, addresses: lists.flatMap((list) => list?.data ?? [])};
  }

  /** @param {Promise<Ranking>} reading @param {boolean} isPoll */
  async refresh(reading, isPoll) {
    const isDue = isPoll || !this.findings || Date.now() - this.readAt > findingsMs;
    const [ranking] = await Promise.all([reading, isDue && this.readFindings(),
      isDue && checkHealth()]);
    if (isDue) this.readAt = Date.now();
    this.ranking = ranking;
    this.draw();
  }

  draw() {
    if (!this.findings || !this.ranking) return;
    const {summary, addresses} = this.findings;
    const tones = ['bad', 'warn', 'odd', 'quiet'];
    const problems = [...clusterProblems(), ...serviceProblems(),
      ...capacityProblems(this.ranking),
      ...(summary ? discoveryProblems(summary, addresses) : [])]
        .sort((a, b) => tones.indexOf(a.tone) - tones.indexOf(b.tone));
    // Never hide just one row, because the button that reveals it would take the same space.
    const isCut = !this.showsAll && problems.length > rowsMax + 1;
    const showAll = () => {
      this.showsAll = true;
      this.draw();
    };
    redraw(this.element, card('Needs attention', [problems.length > 0 && countTag(problems.length)],
        problems.length === 0 ? make('p', {}, stateBadge('good', 'Nothing needs attention.')) :
          make('div', {role: 'list'}, ...problems.slice(0, isCut ? rowsMax : undefined).map(row)),
        isCut && make('div', {class: 'card-foot'}, make('button', {class: 'link', onclick: showAll},
            `Show ${numberText(problems.length - rowsMax)} more`))));
  }
}
