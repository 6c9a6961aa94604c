// The planner, in which users split, merge and annotate the blocks of a network and then apply all
// changes in one transaction. The draft is stored in the URL, so the Back button undoes a step.
import {contains, formatAddress, formatPrefix, shortNumber, sizeOf, subnetUnitOf}
  from '../core/addresses.js';
import {read, screenOf, write} from '../core/api.js';
import {inheritedFields} from '../core/custom-fields.js';
import {counted, fill, make} from '../core/elements.js';
import {linkTo} from '../core/place.js';

const {ask, isContradiction, nestingWrite, warningLines} = await screenOf('forms/dialogs');
const {bodyOf, inheritedFrom, withCustomFields} = await screenOf('forms/fields');
const [{changeNotice, editCheck, titleOf}, {gatewayWarning}] =
  await Promise.all([screenOf('forms/changed'), screenOf('networks/resize')]);
const {barsOf, canDivide, draftsOf, halves, isPlannedIn64s, needsOf, operationsOf, partLengthOf,
  place, possible, prefixOf, rowsOf, textOf} = await screenOf('networks/draft');

const rowsMax = 300;
const blocksMax = 1000;

/**
 * @typedef {import('../core/addresses.js').Prefix} Prefix
 * @typedef {import('./draft.js').Draft} Draft
 * @typedef {import('./draft.js').Kind} Kind
 * @typedef {import('./draft.js').Row} Row
 * @typedef {import('./draft.js').Bar} Bar
 * @typedef {{draft: () => string, change: (draft: string) => void, parent?: string,
 *   applied: () => Promise<void>}} Actions `draft` returns the draft in the current URL.
 */

/**
 * @param {Element} element
 * @param {Api.Network} network
 * @param {Actions} actions
 */
export async function showPlanner(element, network, actions) {
  const [{data: networks, next}, {data: blocks}] = await Promise.all([
    read(`networks/${network.id}/children`, {limit: rowsMax, stats: 'true'}),
    read(`networks/${network.id}/free`, {limit: blocksMax})]);
  // Skip redrawing if this draft is already shown, so that a user who is typing a note is not
  // interrupted.
  const typed = /** @type {HTMLInputElement} */ (document.activeElement);
  if (element.contains(typed) && typed.matches('input') && typed.value !== typed.defaultValue &&
      element.getAttribute('data-draft') === actions.draft())
    return undefined;
  if (next)
    return fill(element, make('p', {class: 'quiet'},
        `${network.cidr} has more than ${rowsMax} subnets. Open one of them to use the planner.`));
  return draw(element, network, networks, blocks, actions);
}

/**
 * @param {Element} element
 * @param {Api.Network} network
 * @param {Api.Network[]} networks the network's subnets
 * @param {Api.FreeBlock[]} blocks that are free
 * @param {Actions} actions
 */
function draw(element, network, networks, blocks, actions) {
  const whole = prefixOf(network);
  const draft = actions.draft();
  element.setAttribute('data-draft', draft);
  const drafts = possible(draftsOf(draft), networks);
  const rows = rowsOf(whole, networks, drafts);
  const change = (/** @type {Draft[]} */ changed) => {
    actions.change(textOf(changed));
    draw(element, network, networks, blocks,
        actions); // Redraw at once, because the next click may be on a resulting row.
  };
  const others = (/** @type {Prefix} */ prefix) =>
    drafts.filter((one) => !contains(prefix, one.prefix));
  const steps = operationsOf(network, networks, drafts);

  const divide = (/** @type {Row} */ row) => {
    const {prefix, kind, note} = row;
    if (kind === 'merged') return change(others(prefix));
    if (row.network) {
      const one = prefixOf(row.network);
      return change([...others(one), {kind: 'split', prefix: one, note: '',
        length: partLengthOf(prefix)}]);
    }
    // For an IPv6 block, draft only the first part. The remaining parts appear as one row of free
    // space.
    if (isPlannedIn64s(prefix))
      return change([...others(prefix), {kind: /** @type {Kind} */ (kind), note, length: 0,
        prefix: {...prefix, length: partLengthOf(prefix)}}]);
    return change([...others(prefix), ...halves(prefix).map((half, i) =>
      ({kind: /** @type {Kind} */ (kind), prefix: half, note: i ? '' : note, length: 0}))]);
  };
  const join = (/** @type {Bar} */ {prefix, first}) => change([...others(prefix), ...(
    rows[first].kind === 'there' ?
      [{kind: /** @type {Kind} */ ('merged'), prefix, note: '', length: 0}] : [])]);
  const mark = (/** @type {Row} */ {prefix}, isMade = true, note = '') => change([...others(prefix),
    {kind: isMade ? 'new' : 'free', prefix, note, length: 0}]);
  // This runs on `blur`, because during `change` it is not yet known where the focus is going.
  const describe = (/** @type {Row} */ row, /** @type {Event} */ event) => {
    const field = /** @type {HTMLInputElement} */ (event.target);
    if (event instanceof KeyboardEvent && (event.key !== 'Enter' || event.isComposing)) return;
    if (field.value !== field.defaultValue && actions.draft() === draft)
      mark(row, true, (field.defaultValue = field.value));
  };

  const problem = make('p', {class: 'problem', role: 'alert'});
  const need = make('form', {class: 'needs', onsubmit: (/** @type {Event} */ event) => {
    event.preventDefault();
    try {
      change(place(needsOf(input.value, whole), blocks.map(prefixOf), drafts));
    } catch (error) {
      fill(problem, /** @type {Error} */ (error).message);
    }
  }});
  const input = make('input', {name: 'need', id: 'need', autocomplete: 'off', required: true,
    'aria-describedby': 'need-hint'});
  fill(need, make('div', {class: 'field'}, make('label', {for: 'need'}, 'Subnets needed'), input,
      make('p', {class: 'hint', id: 'need-hint'}, `Example: ${whole.family === 4 ?
        '3 x /26, 2 x /24, 50 hosts' : '2 x /56 branches, 4 x /64'}`)),
  make('button', {class: 'do'}, 'Add to draft'));

  const apply = async () => {
    if (await confirm(network, networks, drafts)) await actions.applied();
  };
  // A block without a subnet can still contain allocations, reservations or the gateway.
  const free = blocks.map(prefixOf);
  const spaceOf = (/** @type {Prefix} */ prefix) => (free.some((one) => contains(one, prefix)) ?
    'free' : free.length < blocksMax ? 'has used addresses' : 'no subnet');
  const parent = networks.length === 0 && actions.parent && make('p', {class: 'quiet'},
      `This planner creates subnets inside ${network.cidr}. To resize or split the network ` +
      'itself, open More actions. To merge it with a neighbor, use the ',
      make('a', {href: linkTo({cidr: actions.parent})}, `planner of ${actions.parent}`), '.');
  fill(element, need, problem, tableOf(whole, rows, {divide, join, mark, describe, spaceOf}),
      parent,
      make('div', {class: 'buttons'}, make('span', {class: 'quiet'}, steps.length === 0 ?
        'Nothing changes until you click Apply. Use your browser\'s Back button to undo a step.' :
        `${counted(steps.length, 'change')} not yet applied`),
      drafts.length > 0 && make('button', {class: 'do', onclick: () => change([])}, 'Start over'),
      make('button', {class: 'do first', 'data-writes': 'editor', disabled: steps.length === 0,
        onclick: apply}, 'Apply …')));
}

/**
 * Returns a function that throws if somebody has created a network where a draft adds one. The next
 * call accepts that network.
 * @param {Api.Network} parent
 * @param {Api.Network[]} shown its subnets
 * @param {Draft[]} created
 */
function newcomerCheck(parent, shown, created) {
  return async () => {
    const known = new Set(shown.map(({cidr}) => cidr));
    shown = (await read(`networks/${parent.id}/children`, {limit: blocksMax})).data;
    const changes = shown.filter(({cidr}) => !known.has(cidr)).flatMap((one) => {
      const draft = created.find(({prefix}) =>
        contains(prefix, prefixOf(one)) || contains(prefixOf(one), prefix));
      return draft ? `${titleOf(one)} now overlaps the new ${formatPrefix(draft.prefix)}.` : [];
    });
    if (changes.length > 0) throw changeNotice(changes);
  };
}

/**
 * Opens the dialog that applies the drafts. It asks for the custom fields of the new subnets.
 * @param {Api.Network} network
 * @param {Api.Network[]} networks
 * @param {Draft[]} drafts
 */
async function confirm(network, networks, drafts) {
  const inherited = inheritedFrom(network);
  const created = drafts.filter(({kind}) => kind === 'new');
  const fields = created.length === 0 ? [] : withCustomFields([], 'network', {supplied:
    [...Object.keys(inherited), ...(created.every(({note}) => note) ? ['description'] : [])]});
  const requestOf = (/** @type {Record<string, string>} */ values) => {
    const shared = bodyOf(values, 'network');
    shared.metadata = {...inherited, ...shared.metadata};
    return {operations:
      operationsOf(network, networks, drafts, shared).map((step) => step.operation)};
  };
  const warningsOf = async (values = {}) => {
    const {data, warnings, warningReasons} =
      await write('POST', 'transactions', {...requestOf(values), dry_run: true}, {key: ''})
          .catch((error) => {
            if (!isContradiction(error)) throw error;
            return {data: [], warnings: [], warningReasons: {}}; // Apply asks about it.
          });
    // Only the result of a split is a list.
    return [...data.filter(Array.isArray).map(gatewayWarning),
      ...warningLines(warnings, warningReasons)];
  };
  const check = editCheck('networks', networks.filter((one) => drafts.some(({kind, prefix}) =>
    ['split', 'merged'].includes(kind) && contains(prefix, prefixOf(one)))));
  const checkNewcomers = newcomerCheck(network, networks, created);
  /** @type {Parameters<typeof ask>[3]} */
  const apply = async (values, once) => {
    if (created.length > 0 && !once.isRepeat) await checkNewcomers();
    const revisions = new Map((await check(once)).map(({id, revision}) => [id, revision]));
    const operations = requestOf(values).operations.map(
        (one) => ('id' in one ? {...one, if_revision: revisions.get(String(one.id))} : one));
    return (await nestingWrite('POST', 'transactions', {operations}, once)).data;
  };
  // The dry run has to wait for the required values.
  const needsValues = fields.length > 0 &&
    [...fields, ...inheritedFields()].some(({required}) => required);
  const steps = operationsOf(network, networks, drafts);
  const given = [...Object.entries(inherited).map(([key, value]) => `the ${key} ${value}`),
    ...(fields.length > 0 ? ['the values below'] : [])];
  return ask(`Apply changes to ${network.cidr}`, 'Apply', fields, apply,
      {text: make('div', {}, make('ul', {}, ...steps.map((step) => make('li', {}, step.text))),
          ...(needsValues ? [] : await warningsOf())),
      preview: async (values) =>
        (needsValues ? make('div', {}, ...await warningsOf(values)) : null),
      subtitle: created.length > 0 && given.length > 0 ?
        `New subnets get ${new Intl.ListFormat('en-GB').format(given)}.` : '',
      said: () => `Applied ${counted(steps.length, 'change')} to ${network.cidr}.`});
}

/**
 * @param {Prefix} whole
 * @param {Row[]} rows
 * @param {{divide: (row: Row) => void, join: (bar: Bar) => void,
 *   spaceOf: (prefix: Prefix) => string, describe: (row: Row, event: Event) => void,
 *   mark: (row: Row, isMade?: boolean, note?: string) => void}} actions
 */
function tableOf(whole, rows, {divide, join, mark, describe, spaceOf}) {
  const bars = barsOf(whole, rows);
  const columns = Math.max(0, ...bars.map((bar) => bar.column + 1));
  const barCells = (/** @type {number} */ at) => Array.from({length: columns}, (_, column) => {
    const bar = bars.find((one) => one.column === column && one.first <= at && at <= one.last);
    if (!bar) return make('td', {class: 'merge'});
    return bar.first === at && make('td', {class: 'merge', rowspan: bar.last - bar.first + 1},
        make('button', {'aria-label': `Merge into ${formatPrefix(bar.prefix)}`,
          title: `Merge into ${formatPrefix(bar.prefix)}`,
          onclick: () => join(bar)}, `/${bar.prefix.length}`));
  });
  const unit = subnetUnitOf(whole);
  const sizeText = (/** @type {bigint} */ size) => {
    if (size < unit) return '< 1';
    const count = size / unit;
    return unit > 1n && count < 1n << 32n ? count.toLocaleString('en') : shortNumber(count);
  };
  const lastText = (/** @type {Prefix} */ first, /** @type {bigint} */ size) => {
    const end = first.value + size;
    if (unit === 1n || size < unit) return formatAddress({...first, value: end - 1n});
    return size > unit && formatPrefix({...first, value: end - unit, length: 64});
  };
  const heading = (/** @type {string} */ text, name = '') =>
    make('th', {scope: 'col', class: name}, text);
  const line = (/** @type {Row} */ row, /** @type {number} */ at) => {
    const {prefix, kind, note, count = 1} = row;
    const size = sizeOf(prefix) * BigInt(count);
    const cidr = formatPrefix(prefix);
    const isSpace = kind === 'free' || kind === 'new';
    const isWhole = prefix.length === whole.length;
    return make('tr', {'data-kind': kind},
        make('td', {}, isSpace && !isWhole && make('input', {type: 'checkbox', id: `make-${cidr}`,
          'aria-label': `Create ${cidr}`, checked: kind === 'new',
          onchange: () => mark(row, kind === 'free', note)})),
        make('th', {scope: 'row', class: 'mono'}, cidr,
            count > 1 && make('span', {class: 'run'}, ` and ${count - 1} more`)),
        make('td', {class: 'mono quiet last'}, lastText(prefix, size)),
        make('td', {class: 'mono number'}, sizeText(size)),
        make('td', {class: 'note'}, isSpace && !isWhole ?
            make('input', {id: `note-${cidr}`, 'aria-label': `Description of ${cidr}`,
          value: note, placeholder: kind === 'free' && spaceOf(prefix),
          autocomplete: 'off',
          onblur: (/** @type {Event} */ event) => describe(row, event),
          onkeydown: (/** @type {Event} */ event) => describe(row, event)}) :
          kind === 'merged' ? 'merged' : note || (isSpace ? spaceOf(prefix) : '')),
        make('td', {}, canDivide(row) && make('button', {class: 'plain', id: `divide-${cidr}`,
          'aria-label': `${kind === 'merged' ? 'Unmerge' : 'Split'} ${cidr}`,
          onclick: () => divide(row)},
        kind === 'merged' ? 'Unmerge' : 'Split')),
        ...barCells(at));
  };
  return make('div', {class: 'scroll'}, make('table', {class: 'planner'},
      make('thead', {}, make('tr', {}, heading('Create'), heading('Network'),
          heading(unit > 1n ? 'Last /64' : 'Last address', 'last'),
          heading(unit > 1n ? '/64s' : 'Addresses', 'number'), heading('Description'), make('td'),
          columns > 0 && make('th', {scope: 'col', colspan: columns}, 'Merge'))),
      make('tbody', {}, ...rows.map(line))));
}
