// The dialog for pasting a list of hosts into one network. Each value is recognized by its form, so
// the columns can be in any order. A host without an address gets the next free one after the
// previous line's.
import {parseAddress} from '../core/addresses.js';
import {Refusal, screenOf, write} from '../core/api.js';
import {counted, hostName, make} from '../core/elements.js';

const {Objection, ask, warningLines} = await screenOf('forms/dialogs');
const [{addressChoice, bodyOf, fullAddress, halves, invalid, tagsField, withCustomFields},
  {explain, hostOf, networkLine, overridesOf, proposedRange}, {previewTable}, {gatewayOffer}] =
  await Promise.all([screenOf('forms/fields'), screenOf('addresses/address-forms'),
    screenOf('table/bulk'), screenOf('addresses/gateway-offer')]);

const macForm = /^(([0-9a-f]{2}[:-]){5}[0-9a-f]{2}|([0-9a-f]{4}[.-]){2}[0-9a-f]{4}|[0-9a-f]{12})$/i;
const addressForm = /^(\d+(\.\d+){2,}|(\.\d+)+|[0-9a-f.]*(:[0-9a-f.]*){2,})$/i;
const heading = /^(ip|(ip|mac)?[ _]?address|host[ _]?name|host|name|mac|description|comments?)$/i;

/**
 * @typedef {{line: number, values: Record<string, string>, after?: string}} Host
 *   `after` is the address at which the search for a free one starts.
 */

/**
 * Converts the cells of one line to a host. The first value that is neither an IP address nor a MAC
 * address becomes the name. Any further values become the description.
 * @param {string[]} cells
 * @param {number} line
 * @param {string} cidr of the network
 * @returns {Host}
 */
function hostIn(cells, line, cidr) {
  /** @type {Record<string, string>} */
  const values = {};
  const texts = [];
  for (const cell of cells) {
    const address = fullAddress(cell, cidr);
    const key = macForm.test(cell) ? 'mac' : parseAddress(address) ? 'ip' : '';
    if (!key && addressForm.test(address))
      throw invalid(`Line ${line}: "${cell}" is not a valid IP address or MAC address.`);
    if (key in values)
      throw invalid(`Line ${line} has two ${key.toUpperCase()} addresses. Use one line for each.`);
    if (key) values[key] = cell;
    else texts.push(cell);
  }
  const {ip = '', ...rest} = values;
  return {line, values: {...rest, ...(ip && addressChoice(ip, cidr)), ...hostOf(texts[0] ?? ''),
    description: texts.slice(1).join(' ')}};
}

/** @param {string} text @param {string} cidr */
function hostsIn(text, cidr) {
  const lines = text.split('\n').map((line, i) => {
    const separator = ['\t', ';', ','].find((one) => line.includes(one)) ?? /\s+/;
    return {line: i + 1, cells: line.split(separator).map(
        (cell) => cell.trim().replace(/^"(.*)"$/, '$1')).filter(Boolean)};
  }).filter(({cells}) => cells.length > 0 && !cells[0].startsWith('#'));
  if (lines[0]?.cells.every((cell) => heading.test(cell))) lines.shift();
  if (lines.length === 0) throw invalid('The list contains no hosts.');
  const hosts = lines.map(({cells, line}) => hostIn(cells, line, cidr));
  // The hosts below an address take the lowest free ones after it, so each follows the previous.
  let after = '';
  for (const host of hosts) {
    const own = host.values.ip ?? host.values.range_start;
    if (own) after = own;
    else host.after = after;
  }
  return hosts;
}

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
 * @param {Host[]} lines
 * @param {Record<string, string>} shared the values that all hosts get
 * @param {Set<string>} accepted
 * @returns {Promise<{made: Api.Allocation[], warnings: string[], listed: Api.Allocation[],
 *   operations: object[]}>}
 */
async function preview(id, lines, shared, accepted) {
  // Hosts with an address come first, so that no other host is given one of their addresses.
  const hosts = lines.toSorted((a, b) => Number(!a.values.ip) - Number(!b.values.ip));
  const operations = hosts.map(({values, after}) => {
    const body = bodyOf({...values, ...shared, network_id: id}, 'allocation');
    return {op: 'allocation.create', ...body, ...overridesOf(body, accepted),
      ...(after && {range_start: after, strategy: 'first'})};
  });
  try {
    /** @type {{data: Api.Allocation[], warnings: string[]}} */
    const {data: made, warnings} =
      await write('POST', 'transactions', {operations, dry_run: true}, {key: ''});
    return {made, warnings, listed: lines.map((one) => made[hosts.indexOf(one)]),
      operations: operations.map((one, i) =>
        ('ip' in one ? one : {...one, ...proposedRange(made[i].ip)}))};
  } catch (error) {
    const host = error instanceof Refusal && hosts[error.problem.operation];
    if (host && host.after && error.reason === 'NETWORK_FULL') {
      // Nothing is free after that address, so the rest of its followers get any free one.
      return preview(id, lines.map((one) => (one.after === host.after && one.line >= host.line ?
        {...one, after: ''} : one)), shared, accepted);
    }
    if (!host || error.problem.field in shared) throw error;
    return explain(error, 'ip' in host.values, `Line ${host.line}: `).catch((explained) => {
      if (explained instanceof Objection) explained.button = 'Continue anyway';
      throw explained;
    });
  }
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
    async (values, once) => {
      const {rows, ...shared} = (typed = values);
      return preview(network.id, hostsIn(rows, network.cidr), shared, once.accepted);
    },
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
    const text = make('div', {}, offer, ...warningLines(plan.warnings), tableOf(plan.listed));
    const done = await ask(`Add ${hosts} to ${network.cidr}`, 'Allocate', [], (_, once) =>
      write('POST', 'transactions', {operations: plan.operations}, once).catch((error) => {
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
