// The dialog for pasting a list of hosts into one network. A host without an address gets the next
// free one after the previous line's.
import {Refusal, screenOf, write} from '../core/api.js';
import {counted, hostName, make, sentence} from '../core/elements.js';

const {Objection, ask, reviewedWrite, warningLines} = await screenOf('forms/dialogs');
const [{bodyOf, halves, invalid, tagsField, withCustomFields},
  {explain, hostOf, networkLine, offerToEndVacated, overridesOf, proposedRange}, {previewTable},
  {gatewayOffer}, {readLines}, {errorText}] =
  await Promise.all([screenOf('forms/fields'), screenOf('addresses/address-forms'),
    screenOf('table/bulk'), screenOf('addresses/gateway-offer'), screenOf('addresses/paste-lines'),
    screenOf('forms/error-text')]);

const refusedLinesMax = 50; // Each one takes a request.

/**
 * @typedef {import('./paste-lines.js').Problem} Problem
 * @typedef {{line: number, values: Record<string, string>, after?: string,
 *   overrides: Set<string>}} Host `after` is the address at which the search for a free one starts.
 */

/** @param {import('./paste-lines.js').Line[]} lines @returns {Host[]} */
function hostsOf(lines) {
  // The hosts below an address take the lowest free ones after it, so each follows the previous.
  let after = '';
  return lines.map(({line, choice, mac = '', name, description}) => {
    const start = choice.ip ?? choice.range_start;
    after = start ?? after;
    return {line, values: {mac, ...choice, ...hostOf(name), description}, overrides: new Set(),
      after: start ? '' : after};
  });
}

/** @param {Problem[]} problems */
const listOf = (problems) => problems.toSorted((a, b) => a.line - b.line)
    .map(({line, text}) => `Line ${line}: ${text}`).join('\n');

/** @param {Api.Allocation[]} allocations */
const tableOf = (allocations) =>
  previewTable('Hosts', ['Address', 'Name', 'MAC address', 'Description'], allocations.map((one) =>
    [make('span', {class: 'mono'}, one.ip), make('span', {}, hostName(one),
        one.name && make('span', {class: 'quiet'}, ' (display name, no DNS record)')),
    make('span', {class: 'mono'}, one.mac), one.description]));

/**
 * Performs a dry run. Returns the resulting allocations, and the operations that create exactly
 * these allocations. `listed` has the allocations in the order of their lines.
 * @param {string} id of the network
 * @param {Host[]} hosts in the order of their operations
 * @param {Record<string, string>} shared the values that all hosts get
 */
async function dryRun(id, hosts, shared) {
  const operations = hosts.map(({values, after, overrides}) => {
    const body = bodyOf({...values, ...shared, network_id: id}, 'allocation');
    return {op: 'allocation.create', ...body, ...overridesOf(body, overrides),
      ...(after && {range_start: after, strategy: 'first'})};
  });
  /** @type {{data: Api.Allocation[], warnings: string[]}} */
  const {data: made, warnings} =
    await write('POST', 'transactions', {operations, dry_run: true}, {key: ''});
  return {made, warnings,
    listed: hosts.toSorted((a, b) => a.line - b.line).map((one) => made[hosts.indexOf(one)]),
    operations: operations.map((one, i) =>
      ('ip' in one ? one : {...one, ...proposedRange(made[i].ip)}))};
}

/**
 * Returns the dry run of a list, or throws all of its errors or else all of its objections. The
 * server reports one at a time, so the dry run is repeated without that line or with its override.
 * @param {Api.Network} network
 * @param {Record<string, string>} values of the form
 * @param {import('../forms/dialogs.js').Once} once
 */
async function preview(network, {rows, ...shared}, once) {
  const {id, cidr} = network;
  const {lines, problems, skipped} = await readLines(rows, cidr);
  // Hosts with an address come first, so that no other host is given one of their addresses.
  const hosts = hostsOf(lines).sort((a, b) => Number(!a.values.ip) - Number(!b.values.ip));
  /** @type {Problem[]} */
  const objections = [];
  /** @type {Node | undefined} */
  let remedy;
  const note = async (/** @type {unknown} */ error) => {
    const host = error instanceof Refusal && hosts[error.problem.operation];
    if (!host || error.problem.field in shared) throw error;
    const {line, after, overrides} = host;
    if (after && error.reason === 'NETWORK_FULL') {
      // Nothing is free after that address, so the rest of its followers get any free one.
      for (const one of hosts) if (one.after === after && one.line >= line) one.after = '';
      return;
    }
    const refusal = await explain(error, 'ip' in host.values).catch((explained) => explained);
    remedy ??= await offerToEndVacated(refusal, network).catch((offered) => offered.remedy);
    const isObjection = refusal instanceof Objection && !overrides.has(refusal.reason);
    (isObjection ? objections : problems).push({line, text: sentence(errorText(refusal, []))});
    if (isObjection) overrides.add(refusal.reason);
    else hosts.splice(hosts.indexOf(host), 1);
  };
  let plan;
  while (!plan && hosts.length > 0 && lines.length - hosts.length < refusedLinesMax)
    plan = await dryRun(id, hosts, shared).catch(note);
  if (problems.length > 0)
    throw Object.assign(invalid(listOf([...problems, ...objections]) +
      (!plan && hosts.length > 0 ? '\nThe other lines are checked once these are fixed.' : '')),
    {remedy});
  if (!plan) throw invalid('The list contains no hosts.');
  if (objections.length > 0)
    once.object(new Objection('lines', listOf(objections), 'Continue anyway'));
  return {...plan, skipped};
}

/** @param {Api.Network} network */
export async function pasteHosts(network) {
  /** @type {Record<string, string>} */
  let typed = {};
  for (;;) {
    const plan = await ask('Paste hosts', 'Preview', withCustomFields([
      {name: 'rows', label: 'Hosts', type: 'lines', rows: 9, required: true, isMono: true,
        hint: 'Example: 10.0.0.13, web-03, 00:00:5e:00:53:01, Shop'},
      ...halves(tagsField(), {name: 'owner', label: 'Owner'}),
    ], 'allocation', {supplied: ['hostname', 'mac', 'description']})
        .map((field) => ({...field, value: typed[field.name] ?? field.value})),
    (values, once) => preview(network, (typed = values), once),
    {isWide: true, writes: true, subtitle: networkLine(network), holdsInput: () => 'rows' in typed,
      text: 'Enter one host per line. A line can have a name, an address, a MAC address and a ' +
        'description. A host without an address gets the next free one after the host above.'});
    if (!plan) return null;
    let isBack = false;
    const hosts = counted(plan.made.length, 'host');
    const chosen = plan.made.filter((_, i) => !('ip' in plan.operations[i])).map(({ip}) => ip);
    const offer = await gatewayOffer(network, chosen, (changed) => {
      [network, isBack] = [changed, true]; // The hosts need a new preview.
      text.closest('dialog')?.close();
    });
    const text = make('div', {}, offer, ...warningLines(plan.warnings), tableOf(plan.listed),
        plan.skipped.length > 0 && make('p', {class: 'quiet'}, plan.skipped.join(' ')));
    const done = await ask(`Add ${hosts} to ${network.cidr}`, 'Allocate', [], (_, once) =>
      reviewedWrite('POST', 'transactions', {operations: plan.operations}, once).catch((error) => {
        if (error instanceof Refusal && error.reason === 'NETWORK_FULL')
          error.message = `${plan.made[error.problem.operation].ip} is no longer free, so ` +
            'nothing was allocated. Go back for a new preview.';
        throw error;
      }),
    {isWide: true, text, back: () => (isBack = true), holdsInput: () => true,
      said: () => `Added ${hosts} to ${network.cidr}.`});
    if (!isBack) return done;
  }
}
