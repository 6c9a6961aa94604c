// Every action that writes: if a second client changes its target between showing and confirming,
// that change survives until the user has seen it. A new action needs a row or an exemption.
// A warning or a refusal of its dry run appears before anything is written.
// Each action is opened by an impatient user, while responses are slow.
import {readFileSync, readdirSync} from 'node:fs';
import {api, check, flow, servers} from './browser.mjs';
import {checkEqual, dialog, enter, pane, pick, press, upload} from './steps.mjs';

const panel = (page) => page.getByRole('complementary');
const form = (page) => page.locator('form.edit');
const cidr = '10.0.1.0/24';
let planCount = 0;

/** Creates the objects for one row, and returns their API paths. */
async function newPlan(hasField) {
  const name = `plan-${++planCount}`;
  const vrf = await api('vrfs', {name});
  const [, network, spare, host, reservation, vlan, site, , emptyVrf, field] =
    await api('transactions', {operations: [
      ...['10.0.0.0/16', cidr, '10.0.0.0/24'].map((one) => ({op: 'network.create', vrf: name,
        cidr: one, ...(one === cidr && {gateway: '10.0.1.1'})})),
      {op: 'allocation.create', network_id: '$1.id', ip: '10.0.1.5', hostname: 'web', ttl: 3600,
        mac: '02:00:00:00:00:05'},
      {op: 'reservation.create', network_id: '$1.id', start: '10.0.1.200'},
      {op: 'vlan.create', vid: planCount + 1, name},
      {op: 'label.create', kind: 'site', name},
      {op: 'label.create', kind: 'site', name: `${name}b`},
      {op: 'vrf.create', name: `${name}-empty`},
      ...(hasField ?
        [{op: 'custom_field.create', key: `f${planCount}`, label: name, kinds: ['vlan']}] : [])]});
  return {name, networkId: network.id, paths: {vrf: `vrfs/${vrf.id}`,
    network: `networks/${network.id}`, spare: `networks/${spare.id}`,
    host: `allocations/${host.id}`, emptyVrf: `vrfs/${emptyVrf.id}`,
    reservation: `networks/${network.id}/reservations/${reservation.id}`, vlan: `vlans/${vlan.id}`,
    site: `labels/${site.id}`, field: `custom-fields/${field?.id}`}};
}

const views = {
  network: ({name}) => `${name}/net/${cidr}`,
  spare: ({name}) => `${name}/net/10.0.0.0/24`,
  host: ({name}) => `${name}/net/${cidr}?sel=10.0.1.5`,
  reservations: ({name}) => `${name}/reservations/${cidr}`,
  parent: ({name}) => `${name}/net/10.0.0.0/16`,
  planner: ({name}) => `${name}/plan/10.0.0.0/16`,
  vlans: ({name}) => `${name}/vlans?vlans.filter=name%3D${name}`,
  site: ({name}) => `${name}/sites/${name}`,
  sites: ({name}) => `${name}/sites`,
  system: ({name}) => `${name}/system`,
  overview: ({name}) => name,
  emptyVrf: ({name}) => `${name}-empty`,
};

const onSelected = (row, verb) => async (page) => {
  await pane(page).getByRole('checkbox', {name: row}).check();
  await press(page, `${verb} selected`);
};
const inMenu = (scope, item) => (page) => pick(scope(page), item);
const button = (scope, name) => (page) => press(scope(page), name);
const inVlanPanel = (act) => async (page, {name}) => {
  await pane(page).getByRole('gridcell', {name, exact: true}).click();
  await act(page);
};
const inFieldRow = (item) => (page, {name}) =>
  pick(page.getByRole('row').filter({has: page.getByText(name, {exact: true})}), item);
const inPlanner = (step) => async (page) => {
  await press(page, step);
  await press(page, 'Apply …');
};
const withTwin = (open) => async (page, {name, networkId}) => {
  const metadata = {vlan: '4000'};
  await api(`networks/${networkId}`, {metadata}, 'PATCH');
  const {id} = await api('networks', {vrf: name, cidr: '2001:db8::/64', metadata});
  await api('allocations', {network_id: id, hostname: 'web', mac: '02:00:00:00:00:05'});
  await page.reload();
  await open(page);
};
const mine = {Description: 'mine'};

/**
 * The actions on existing objects. Each row has the function that writes, the name of the action,
 * its view, its target, the step that opens it, its button and the entries of its form.
 */
const changes = [
  ['table/bulk.js bulkEdit', 'Edit selected', 'network', 'host',
    onSelected('Select 10.0.1.5', 'Edit'), 'Save', mine],
  ['table/bulk.js bulkEdit', 'Edit selected networks', 'parent', 'network',
    onSelected(`Select ${cidr}`, 'Edit'), 'Save', mine],
  ['table/bulk.js bulkRemove', 'Release selected', 'network', 'host',
    onSelected('Select 10.0.1.5', 'Release'), 'Release'],
  ['table/bulk.js bulkRemove', 'Delete selected networks', 'parent', 'spare',
    onSelected('Select 10.0.0.0/24', 'Delete'), 'Delete'],
  ['table/bulk.js bulkRemove', 'Delete selected VLANs', 'vlans', 'vlan',
    onSelected(/^Select \d/, 'Delete'), 'Delete'],
  ['addresses/move.js moveHosts', 'Move selected', 'network', 'host',
    onSelected('Select 10.0.1.5', 'Move'), 'Move', {'New address': '10.0.1.6'}],
  ['addresses/move.js moveHosts', 'Move', 'host', 'host', button(panel, 'Move'), 'Move',
    {'New address': '10.0.1.6'}],
  ['addresses/address-forms.js allocationEdit', 'Edit a host', 'host', 'host',
    button(panel, 'Edit'), 'Save', mine],
  ['addresses/address-forms.js release', 'Release', 'host', 'host', inMenu(panel, 'Release'),
    'Release'],
  ['addresses/twins.js editWholeHost', 'Edit a dual-stack host', 'host', 'host',
    withTwin(button(panel, 'Edit')), 'Save', mine],
  ['addresses/twins.js releaseWholeHost', 'Release a dual-stack host', 'host', 'host',
    withTwin(inMenu(panel, 'Release')), 'Release'],
  ['addresses/address-forms.js renew', 'Renew', 'host', 'host', inMenu(panel, 'Renew'), 'Renew'],
  ['addresses/observations.js acceptMac', 'Use this MAC', 'host', 'host', async (page, {name}) => {
    await api('observations',
        {vrf: name, trust: true, hosts: [{ip: '10.0.1.5', mac: '02:00:00:00:00:06'}]});
    await page.reload();
    await press(panel(page), 'Use this MAC');
  }, 'Save'],
  ['addresses/address-forms.js saveReservation', 'Edit a reservation', 'reservations',
    'reservation', (page) => press(pane(page).getByRole('table'), 'Edit'), 'Save',
    {'Last address': '10.0.1.201', Reason: 'mine'}],
  ['addresses/address-forms.js deleteReservation', 'Delete a reservation', 'reservations',
    'reservation', button(pane, 'Delete'), 'Delete'],
  ['networks/network-forms.js editNetwork', 'Edit a network', 'network', 'network',
    button(pane, 'Edit'), 'Save', mine],
  ['networks/resize.js resize', 'Resize', 'spare', 'spare', inMenu(pane, 'Resize'), 'Resize',
    {'New prefix length': '25'}],
  ['networks/resize.js split', 'Split', 'network', 'network', inMenu(pane, 'Split'), 'Split'],
  ['networks/planner.js confirm', 'Split in the planner', 'planner', 'network',
    inPlanner(`Split ${cidr}`), 'Apply'],
  ['networks/planner.js confirm', 'Merge in the planner', 'planner', 'network',
    inPlanner('Merge into 10.0.0.0/23'), 'Apply'],
  ...['network', 'host', 'reservation'].map((target) => ['networks/deletion.js deleteNetwork',
    `Delete a network, for its ${target}`, 'network', target, inMenu(pane, 'Delete'),
    'Delete and release its addresses']),
  ['networks/network-forms.js editVrf', 'Edit VRF', 'overview', 'vrf', inMenu(pane, 'Edit VRF'),
    'Save', mine],
  ['networks/network-forms.js deleteVrf', 'Delete VRF', 'emptyVrf', 'emptyVrf',
    button(pane, 'Delete VRF'), 'Delete'],
  ['vlans/vlan-forms.js editVlan', 'Edit a VLAN', 'vlans', 'vlan',
    inVlanPanel(button(panel, 'Edit')), 'Save', mine],
  ['vlans/vlan-forms.js deleteVlan', 'Delete a VLAN', 'vlans', 'vlan',
    inVlanPanel(inMenu(panel, 'Delete')), 'Delete'],
  ['labels/labels.js editLabel', 'Edit a site', 'site', 'site', button(pane, 'Edit'), 'Save', mine],
  ['labels/labels.js mergerOf', 'Merge a site', 'site', 'site', async (page, {name}) => {
    await pick(pane(page), 'Merge into another site');
    await enter(dialog(page), {'Merge into': `${name}b`});
  }, 'Merge'],
  ['labels/labels.js deleteLabel', 'Delete a site', 'site', 'site', inMenu(pane, 'Delete'),
    'Delete'],
  ['system/field-forms.js editField', 'Edit a field', 'system', 'field', inFieldRow('Edit'), 'Save',
    mine],
  ['system/field-forms.js deleteField', 'Delete a field', 'system', 'field', inFieldRow('Delete'),
    'Delete'],
];

const takeAddress = ({networkId}) => ['allocations', {network_id: networkId, ip: '10.0.1.9',
  hostname: 'theirs'}];
const takeNetwork = ({name}) =>
  ['networks', {vrf: name, cidr: '10.0.2.0/24', description: 'theirs'}];

/**
 * The actions that create an object. In place of a target, each row has the request with which the
 * second client takes the same place.
 */
const creations = [
  ['addresses/address-forms.js makeAllocation', 'Allocate', 'network', takeAddress,
    button(pane, 'Allocate'), 'Allocate', {Address: '10.0.1.9', Hostname: 'mine'}],
  ['addresses/paste.js pasteHosts', 'Paste hosts', 'network', takeAddress, async (page) => {
    await pick(pane(page), 'Paste hosts');
    await dialog(page).locator('textarea').fill('10.0.1.9 mine');
    await press(dialog(page), 'Preview');
    await dialog(page).getByRole('cell', {name: 'mine'}).waitFor();
  }, 'Allocate'],
  ['import/preview.js Preview', 'Import', 'overview', takeAddress, async (page) => {
    await upload(page, 'hosts.csv', 'IP,Hostname\n10.0.1.9,mine\n');
    await dialog(page).getByRole('button', {name: /^Import/, disabled: false}).waitFor();
  }, /^Import/],
  ['addresses/address-forms.js reserve', 'Reserve', 'network',
    ({networkId}) => [`networks/${networkId}/reservations`, {start: '10.0.1.9', reason: 'theirs'}],
    button(pane, 'Reserve'), 'Reserve', {'First address': '10.0.1.9'}],
  ['networks/network-forms.js makeNetwork', 'Add a network', 'overview', takeNetwork,
    button(pane, 'Add a network'), 'Create', {'CIDR or size': '10.0.2.0/24'}],
  ['networks/network-forms.js copyNetwork', 'Add one like this', 'network', takeNetwork,
    async (page) => {
      await pick(pane(page), 'Add one like this');
      await dialog(page).getByText('10.0.2.0/24').first().waitFor();
    }, 'Create'],
  ['networks/network-forms.js makeVrf', 'New VRF', 'overview',
    () => ['vrfs', {name: 'taken', description: 'theirs'}], inMenu(pane, 'New VRF'), 'Create',
    {Name: 'taken'}],
  ['vlans/vlan-forms.js create', 'New VLAN', 'vlans', () => ['vlans', {vid: 900, name: 'theirs'}],
    button(pane, /^Add (a )?VLAN/), 'Create', {VID: '900', Name: 'mine'}],
  ['labels/labels.js createLabel', 'New site', 'sites',
    () => ['labels', {kind: 'site', name: 'Taken', description: 'theirs'}],
    button(pane, 'Add a site'), 'Create', {Name: 'Taken'}],
  ['system/field-forms.js createField', 'New field', 'system',
    () => ['custom-fields', {key: 'taken', kinds: ['network', 'allocation']}],
    button(pane, 'Add a field'), 'Create', {Key: 'taken'}],
];

const isHelper = 'It writes for its callers, which have their own rows.';
const isUndo = 'The server refuses an undo that conflicts with a later change.';
const isNew = 'It creates an object that replaces no other.';
const isImmutable = 'Its target cannot be edited.';
const exempt = {
  'core/api.js write': isHelper,
  'forms/dialogs.js reviewedWrite': isHelper,
  'forms/dialogs.js nestingWrite': isHelper,
  'forms/changed.js confirmChange': isHelper,
  'forms/dialogs.js dryRun': 'It sends only dry runs.',
  'forms/dialogs.js announce': isUndo,
  'forms/dialogs.js confirmUndo': isUndo,
  'activity/changes.js undo': isUndo,
  'access/access.js addGrant': isNew,
  'access/access.js askForToken': isNew,
  'access/tokens.js askForToken': isNew,
  'access/access.js deleteGrant': isImmutable,
  'access/access.js revokeButton': isImmutable,
  'system/services.js forget': 'The next report of the service restores it.',
  'addresses/observations.js dismiss': 'The next scan restores an observation.',
  'addresses/observations.js adopt': 'It only allocates, which fails if the address is taken.',
  'addresses/address-forms.js endVacated': 'vacated.mjs tests that it ends no unseen range.',
  'overview/first-run.js show': 'The sample data only creates objects, and fails if one exists.',
  'addresses/gateway-offer.js recordGateway': 'previews.mjs tests that it replaces no gateway.',
};

/** Returns the arguments of the call whose opening parenthesis is at `start`. */
function argumentsAt(text, start) {
  let end = start;
  for (let depth = 0; (depth += {'(': 1, ')': -1}[text[end]] ?? 0) > 0;) ++end;
  return text.slice(start, end);
}

/** Lists the top-level declarations of the web UI that send a write other than a dry run. */
function writers() {
  const found = new Set();
  const files = readdirSync(servers.sources, {recursive: true});
  for (const file of files.filter((one) => one.endsWith('.js') && !one.includes('node_modules'))) {
    const text = readFileSync(`${servers.sources}/${file}`, 'utf8');
    for (const {0: call, index} of
      text.matchAll(/\b(write|(?:reviewed|nesting)Write|confirmChange)\(/g)) {
      const given = argumentsAt(text, index + call.length - 1);
      if (given.includes('dry_run: true') && !given.includes('once')) continue;
      const declarations = text.slice(0, index + call.length)
          .matchAll(/^(?:export )?(?:async )?(?:function|const|class) (\w+)/gm);
      found.add(`${file} ${[...declarations].at(-1)[1]}`);
    }
  }
  return [...found];
}

await flow('every action that writes has a row or an exemption', async () => {
  const covered = [...[...changes, ...creations].map(([writer]) => writer), ...Object.keys(exempt)];
  const found = writers();
  checkEqual({uncovered: found.filter((one) => !covered.includes(one)),
    obsolete: covered.filter((one) => !found.includes(one))}, {uncovered: [], obsolete: []});
});

/**
 * Runs in the page. Until a form opens, responses are slow, and the user clicks the action again
 * and types ahead. `window.faults` lists what has gone wrong.
 */
function beImpatient() {
  const send = window.fetch;
  const forms = () => document.querySelectorAll('form.edit').length;
  window.faults = new Set();
  let isSlow = false;
  window.fetch = async (...request) => {
    if (isSlow && forms() === 0) await new Promise((done) => setTimeout(done, 40));
    return send(...request);
  };
  document.addEventListener('click', ({target, isTrusted}) => {
    const button = target.closest('button[data-writes], [role=menuitem]');
    if (!isTrusted || !button || forms() > 0) return;
    isSlow = true;
    setTimeout(() => {
      if (forms() > 0) return;
      if (!document.querySelector('button[aria-busy]')) window.faults.add('nothing looks busy');
      button.click();
      for (const key of ['e', 'r', 'n', 'Delete', '?'])
        document.activeElement.dispatchEvent(
            new window.KeyboardEvent('keydown', {key, bubbles: true}));
    });
  }, true);
  new window.MutationObserver(() => {
    if (forms() > 0) isSlow = false;
    if (forms() > 1) window.faults.add('a second form has opened');
  }).observe(document.body, {childList: true, subtree: true});
}

/** Runs a flow that starts in a new plan, with the action's form filled in. */
async function actionFlow(title, {view, open, values}, act) {
  const plan = await newPlan(view === 'system');
  await flow(title, async (page) => {
    await page.evaluate(beImpatient);
    await open(page, plan);
    await form(page).waitFor();
    await enter(page.locator('dialog, aside').filter({has: form(page)}), values);
    await act(page, plan);
    checkEqual(await page.evaluate(() => [...window.faults ?? []]), []);
  }, {hash: `#/vrf/${views[view](plan)}`});
}

const confirm = (page, name) => (typeof name === 'string' ? press(form(page), name) :
  form(page).getByRole('button', {name}).click());
const problem = (page) => form(page).locator('.problem');

/**
 * Confirms a form while its dry runs are refused, and again while they warn. Returns a function
 * that checks that each later write had been tried.
 */
async function checkDryRuns(page, name) {
  const [tried, written] = [[], []];
  let answer;
  await page.route('**/api/v1/**', (route) => {
    const request = route.request();
    if (request.method() === 'GET') return route.fallback();
    const {dry_run: isDryRun, ...body} =
      /json/.test(request.headers()['content-type'] ?? '') ? request.postDataJSON() : {};
    const url = request.url().replace(/[?&]dry_run=true/, '');
    const isTried = isDryRun || url !== request.url();
    (isTried ? tried : written).push(JSON.stringify([request.method(), url, body]));
    return isTried && answer ? answer(route) : route.fallback();
  });
  answer = (route) => route.fulfill({status: 409,
    json: {reason: 'CONFLICT', detail: 'the dry run has failed'}});
  await confirm(page, name);
  await problem(page).getByText(/he dry run has failed/).waitFor();
  // Each warning is new, so a preview that is still being drawn cannot have shown it.
  answer = async (route) => {
    const warning = `299 - "A dry run has doubt ${tried.length}."`;
    const response = await route.fetch();
    await route.fulfill({response,
      headers: {...response.headers(), warning, 'x-ipam-warning-reason': '0=DOUBT'}});
  };
  await confirm(page, name);
  await form(page).getByText('A dry run has doubt').first().waitFor();
  await problem(page).getByText(/has doubt|preview was out of date/).waitFor();
  checkEqual(written, []);
  answer = undefined;
  // This draws the preview again. That of a custom field keeps its warnings until a value changes.
  await form(page).dispatchEvent('input');
  await form(page).locator('.outlook > :not(.pinned)', {hasText: 'dry run has'})
      .waitFor({state: 'detached'});
  return async () => {
    await page.unroute('**/api/v1/**');
    checkEqual(written.filter((one) => !tried.includes(one)), []);
  };
}

for (const [, action, view, target, open, name, values = {}] of changes)
  await actionFlow(`${action} keeps an unseen edit`, {view, open, values}, async (page, plan) => {
    const checkWrites = await checkDryRuns(page, name);
    const path = plan.paths[target];
    const theirs =
      await api(path, {[target === 'reservation' ? 'reason' : 'description']: 'theirs'}, 'PATCH');
    await confirm(page, name);
    await problem(page).getByText('theirs').waitFor();
    checkEqual((await api(path)).revision, theirs.revision);
    for (const [label, value] of Object.entries(values))
      checkEqual(await form(page).getByLabel(label, {exact: true}).inputValue(), value);
    await confirm(page, name);
    // That merge drops the other person's description, which is a new question.
    if (action === 'Merge in the planner') await confirm(page, 'Apply anyway');
    await form(page).waitFor({state: 'detached'});
    const now = await api(path).catch(() => ({}));
    check(now.revision !== theirs.revision, 'the second confirmation has changed nothing');
    await checkWrites();
  });

for (const [, action, view, take, open, name, values = {}] of creations)
  await actionFlow(`${action} replaces no new object`, {view, open, values}, async (page, plan) => {
    // An import shows its dry run as a whole screen, which import-confirmations.mjs tests.
    const checkWrites = action === 'Import' ? undefined : await checkDryRuns(page, name);
    const [list, body] = take(plan);
    const theirs = await api(list, body);
    await confirm(page, name);
    await problem(page).getByText(/\w/).filter({hasNotText: 'dry run'}).first().waitFor();
    checkEqual((await api(`${list}/${theirs.id}`)).revision, theirs.revision);
    await checkWrites?.();
  });
