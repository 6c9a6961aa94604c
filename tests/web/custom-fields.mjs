// Custom fields in forms, tables, the address panel and the System screen. The values come from the
// table that the tests of the API and the CLI also use.
import {readFileSync} from 'node:fs';
import {api, check, flow, heading, live, sampleOf, servers, until} from './browser.mjs';
import {checkAccessible, checkEqual, checkFitsPhone, dialog, enter, exported, listedIn, pane, pick,
  press, submit, untilEqual} from './steps.mjs';

const table = JSON.parse(readFileSync(servers.fieldValues, 'utf8'));
const kinds = ['network', 'allocation', 'reservation', 'vlan'];
const markup = '<img src=x onerror=console.log(1)>';
const labels = {note: 'Note', rack_unit: 'Rack unit', monitored: 'Monitored', warranty: 'Warranty',
  environment: 'Environment'};

const at = (path) => ({hash: `#/vrf/default/${path}`});
const goTo = (page, path) => page.evaluate(({hash}) => (location.hash = hash), at(path));
const panel = (page) => page.getByRole('complementary');
const input = (scope, label) => scope.getByLabel(label, {exact: true});
const choose = (page, label, option) => input(dialog(page), label).selectOption({label: option});
const holder = async (ip) => (await api(`addresses/${ip}`)).allocation;
const networkOf = async (cidr) => (await api(`networks?cidr=${cidr}`))[0];
const define = (body) => api('custom-fields', {kinds, ...body});
const titles = (page) => pane(page).locator('.names button').allTextContents();
const missing = (scope) => scope.locator(':is(input, select):invalid').evaluateAll(
    (inputs) => inputs.map((one) => one.labels[0].textContent));

async function deleteFields() {
  for (const {id} of await api('custom-fields')) await api(`custom-fields/${id}`, null, 'DELETE');
}

/** Opens a dialog of a network with its keyboard shortcut. */
async function open(page, cidr, key) {
  await heading(page, cidr);
  await page.keyboard.press(key);
  await dialog(page).waitFor();
}

await flow('sample data is offered only without fields', async (page) => {
  const button = page.getByRole('button', {name: 'Load sample data'});
  await button.waitFor();
  await define({key: 'environment', required: true});
  await button.waitFor({state: 'detached'});
});
await deleteFields();

// These objects are older than all fields.
const old = await api('networks', {cidr: '10.1.0.0/24'});
const office = await api('networks',
    {cidr: '10.2.0.0/24', gateway: '10.2.0.254', metadata: {site: 'Leeds'}});
await api('networks', {cidr: '10.3.0.0/16', metadata: {site: 'Leeds'}});
await api(`networks/${old.id}/reservations`, {start: '10.1.0.200', end: '10.1.0.209'});
await api('vlans', {vid: 7});
const rows = [];
for (const row of table.values) {
  const {ip} = await api('allocations', {network_id: old.id, metadata: {[row.key]: row.given}});
  rows.push({...row, ip});
}
const messy = {environment: ' prod', monitored: 'maybe', note: 'two\nlines', rack_unit: 'top',
  warranty: '31.03.2027'};
await api('allocations', {network_id: office.id, metadata: messy});
for (const field of table.fields) await define({...field, column: true});

await flow('a table marks the values that the server finds invalid, and sorts by type',
    async (page) => {
  const invalid = [];
  for (const {key} of table.fields)
    invalid.push(...await api(`allocations?network_id=${old.id}&filter=invalid%3D${key}`));
  const ips = (list) => list.map(({ip}) => ip);
  checkEqual(ips(invalid), ips(rows.filter(({given, stored}) => given !== stored)));
  await untilEqual(() => pane(page).locator('.object:has(.misfit) .first').allTextContents(),
      ips(invalid));
  checkEqual((await titles(page)).slice(-5), Object.values(labels));
  for (const [key, order] of [['environment', ['prod']],
    ['rack_unit', ['9223372036854775807', '42', '0', '-7', '-9223372036854775808']]]) {
    await press(pane(page), labels[key]);
    await untilEqual(async () =>
      (await pane(page).locator('.object .first').allTextContents()).slice(0, order.length),
    order.map((given) => rows.find((row) => row.key === key && row.given === given).ip));
  }
}, {...at(`addresses/${old.cidr}`), viewport: {width: 2000, height: 2000}});

await flow('a form stores or refuses each value of the table', async (page, noise) => {
  const {id} = await api('vlans', {vid: 8});
  await goTo(page, `vlans/${id}`);
  for (const {key, given, stored} of sampleOf(table.values)) {
    if (await dialog(page).count() === 0) {
      await api(`vlans/${id}`, {metadata: {[key]: null}}, 'PATCH');
      await press(page.getByRole('complementary'), 'Edit');
    }
    // A menu or a date input cannot hold every text, so the others go into a metadata row.
    const isHeld = await dialog(page).locator('form').evaluate((form, [name, text]) => {
      for (const one of form.querySelectorAll('[name^="metadata."], .pair-rows input'))
        if (one.dataset.entered) one.value = '';
      const put = (one, value) => (one.dataset.entered = one.value = value) === one.value;
      if (put(form.elements[`metadata.${name}`], text)) return true;
      const [keyInput, valueInput] = form.querySelectorAll('.pair-rows input');
      put(keyInput, name);
      put(valueInput, text);
      return false;
    }, [key, given]);
    check(isHeld || given !== stored, `the input cannot hold ${given}`);
    await press(dialog(page), 'Save');
    if (stored === null) await dialog(page).getByRole('alert').getByText(`"${given}"`).waitFor();
    else await dialog(page).waitFor({state: 'detached'});
    checkEqual([given, (await api(`vlans/${id}`)).metadata?.[key] ?? null], [given, stored]);
  }
  await api(`vlans/${id}`, null, 'DELETE');
  // Chromium logs each text that a date input rejects.
  checkEqual(noise.splice(0).filter((line) => !line.includes('"yyyy-MM-dd"')), []);
}, {isAlone: true});

const stage = await define({key: 'stage', label: 'Life cycle', choices: ['plan', 'live', markup],
  required: true, column: true});
await define({key: 'constructor', label: markup, description: markup, default: 'ACME'});

await flow('invalid and missing old values are marked, and survive saving', async (page) => {
  await untilEqual(() => panel(page).locator('.misfit').count(), 4);
  await press(panel(page), 'Edit');
  await panel(page).getByText('Required for new objects.').waitFor();
  checkEqual(await panel(page).getByText('This value is invalid.').count(), 4);
  for (const [key, value] of Object.entries(messy))
    checkEqual(await input(panel(page), labels[key]).inputValue(), value);
  await checkAccessible(page, 'aside');
  await enter(panel(page), {Hostname: 'old-1'});
  await press(panel(page), 'Save');
  await page.getByText('Saved 10.2.0.1.').waitFor();
  checkEqual((await holder('10.2.0.1')).metadata, messy);

  await panel(page).getByText('old-1', {exact: true}).waitFor();
  await press(panel(page), 'Edit');
  await input(panel(page), 'Environment').selectOption({index: 1});
  await input(panel(page), 'Monitored').selectOption({label: 'Not set'});
  await enter(panel(page), {Warranty: '2027-03-31', 'Rack unit': 'bottom'});
  await press(panel(page), 'Save');
  await input(panel(page), 'Rack unit').and(page.locator(':focus')).fill('4');
  await press(panel(page), 'Save');
  await untilEqual(async () => (await holder('10.2.0.1')).metadata,
      {environment: 'prod', note: messy.note, rack_unit: '4', warranty: '2027-03-31'});
}, at(`net/${office.cidr}?sel=10.2.0.1`));

await flow('an allocation needs required values, and can decline a default', async (page) => {
  await open(page, office.cidr, 'a');
  checkEqual(await missing(dialog(page)), ['Life cycle']);
  checkEqual(await input(dialog(page), markup).inputValue(), 'ACME');
  await choose(page, 'Life cycle', markup);
  await choose(page, 'Monitored', 'No');
  await submit(page, 'Allocate', {[markup]: ''});
  checkEqual((await holder('10.2.0.2')).metadata, {monitored: 'false', stage: markup});
  await panel(page).getByText(markup).waitFor();
  checkEqual(await page.locator('img').count(), 0);
  await goTo(page, `net/${office.cidr}?sel=10.2.0.99`);
  await press(panel(page), 'Allocate this address');
  checkEqual(await input(dialog(page), markup).inputValue(), 'ACME');
}, at(`net/${office.cidr}`));

const planned = {constructor: 'ACME', stage: 'plan'};

await flow('pasted hosts, reservations and VLANs get the values', async (page) => {
  await heading(page, office.cidr);
  await pick(pane(page), 'Paste hosts');
  await enter(dialog(page), {Hosts: '10.2.0.11 a\n10.2.0.12 b'});
  await choose(page, 'Life cycle', 'plan');
  for (const button of ['Preview', 'Back', 'Preview']) await press(dialog(page), button);
  await submit(page, 'Allocate');
  checkEqual((await holder('10.2.0.12')).metadata, planned);

  await open(page, office.cidr, 'r');
  await choose(page, 'Life cycle', 'plan');
  await submit(page, 'Reserve', {'First address': '.200'});
  await pane(page).getByRole('cell', {name: 'plan', exact: true}).waitFor();

  await goTo(page, 'vlans');
  await press(page, 'Add a VLAN');
  await choose(page, 'Life cycle', 'plan');
  await submit(page, 'Create', {VID: '20-21'});
  checkEqual((await api('vlans?vid=21'))[0].metadata, planned);
}, at(`reservations/${office.cidr}`));

await flow('new networks, subnets and planned subnets get the values', async (page) => {
  await enter(pane(page), {'Subnets needed': '1 x /24'});
  await press(page, 'Add to draft');
  await press(page, 'Apply …');
  await choose(page, 'Life cycle', 'plan');
  await submit(page, 'Apply');
  await pane(page).locator('.object').waitFor();

  await open(page, '10.3.0.0/16', 'c');
  await page.getByText('Fill in "Life cycle" to see a preview.').waitFor();
  await choose(page, 'Life cycle', 'plan');
  await page.getByText('This creates 1 subnet').waitFor();
  await submit(page, 'Create');

  await open(page, '10.3.1.0/24', 'n');
  await choose(page, 'Life cycle', 'plan');
  await submit(page, 'Create', {'CIDR or size': '10.3.2.0/24'});
  for (const cidr of ['10.3.0.0/24', '10.3.1.0/24', '10.3.2.0/24'])
    checkEqual((await networkOf(cidr)).metadata,
        {constructor: 'ACME', site: 'Leeds', stage: 'plan'});
}, at('plan/10.3.0.0/16'));

await flow('a field with values gets a column first, and an empty one last', async (page) => {
  const names = async () => (await titles(page)).filter((one) => /^(Life|Warranty|<img)/.test(one));
  await untilEqual(names, ['Warranty', 'Life cycle', markup]);
  await page.setViewportSize({width: 1080, height: 900});
  await untilEqual(names, ['Life cycle']);
}, {...at('networks'), viewport: {width: 2000, height: 900}});

await api('observations', {hosts: [{ip: '10.2.0.50', mac: '00:00:5e:00:53:01'}]});
await flow('adopting and moving a host need no required value', async (page) => {
  await press(panel(page), 'Adopt this host');
  await press(panel(page), 'Move');
  await submit(page, 'Move', {'New address': '10.2.0.51'});
  checkEqual((await holder('10.2.0.51')).mac, '00:00:5e:00:53:01');
}, at(`net/${office.cidr}?sel=10.2.0.50`));

await flow('System links to the invalid objects, and one bulk edit repairs them', async (page) => {
  const row = page.getByRole('row', {name: 'Life cycle'});
  // The count follows another person's repair.
  await row.getByRole('link', {name: '3 networks'}).waitFor();
  await api(`networks/${old.id}`, {metadata: {stage: 'live'}}, 'PATCH');
  await until('the networks are counted again', async () => {
    await page.evaluate(() => document.dispatchEvent(new window.Event('visibilitychange')));
    return row.getByRole('link', {name: '2 networks'}).waitFor({timeout: 500})
        .then(() => true, () => false);
  });
  for (const name of ['2 networks', `${rows.length + 2} allocations`, '1 reservation', '1 VLAN']) {
    await row.getByRole('link', {name}).click();
    await pane(page).locator('.object').first().waitFor();
    await page.getByLabel('Select all').click();
    await press(page, 'Edit selected');
    await choose(page, 'Life cycle', 'live');
    await dialog(page).getByText(`${parseInt(name)} of ${parseInt(name)} `).waitFor();
    await submit(page, 'Save');
    await goTo(page, 'system/fields');
  }
  await row.getByText('None').waitFor();
  checkEqual((await networkOf(old.cidr)).metadata, {stage: 'live'});
  await checkAccessible(page, 'main');
  await checkFitsPhone(page);
}, at('system/fields'));

await flow('an import shows labels and warns about invalid values', async (page) => {
  await press(pane(page), 'Import');
  await enter(dialog(page), {Rows: 'ip,stage\n10.2.0.60,retired'});
  await press(dialog(page), 'Preview');
  await press(dialog(page), '1 warning');
  await dialog(page).getByRole('row').getByText('"retired"').waitFor();
  await dialog(page).getByText('Life cycle: retired').waitFor();
  await submit(page, 'Import');
}, at('networks'));

await flow('a changed definition reaches an open table', async (page) => {
  await live(page);
  await api(`custom-fields/${stage.id}`, {label: 'Phase'}, 'PATCH');
  await untilEqual(() => titles(page), ['Address', 'Discovery', 'Phase']);
  await listedIn(pane(page),
      [11, 12, 1, 51, 2, 50, 60].map((last) => `10.2.0.${last}`));
}, at(`addresses/${office.cidr}?addresses.columns=stage&addresses.sort=stage`));

await deleteFields();

await flow('System creates, edits and deletes a field, and Activity restores it', async (page) => {
  await press(page, 'Add a field');
  await choose(page, 'Type', 'Choice');
  await input(dialog(page), 'VLANs').check();
  await enter(dialog(page), {Key: 'stage', Choices: `live\n\n ${markup} \nplan, later`});
  await dialog(page).getByText('3 allocations and 2 VLANs').waitFor();
  await checkAccessible(page, 'dialog');
  await submit(page, 'Create');
  const [made] = await api('custom-fields');
  checkEqual([made.kinds, made.choices, made.column],
      [['allocation', 'vlan'], ['live', markup, 'plan, later'], true]);
  const row = page.getByRole('row', {name: 'Stage'});
  await row.getByRole('link', {name: '2 VLANs'}).waitFor();
  await pick(row, 'Edit');
  await choose(page, 'Type', 'Text');
  await submit(page, 'Save');
  await row.getByText('None').waitFor();
  await pick(row, 'Delete');
  await submit(page, 'Delete');
  await goTo(page, `activity/${made.id}`);
  await page.getByText('type: choice → text').waitFor();
  await press(pane(page), 'Restore');
  await submit(page, 'Restore');
  checkEqual((await api('custom-fields')).map(({key}) => key), ['stage']);
}, at('system/fields'));

for (const key of ['hostname', 'mac', 'site'])
  await define({key, kinds: ['allocation'], required: true});
await define({key: 'description', kinds: ['reservation'], required: true});

await flow('built-in fields become required, and an inherited site counts', async (page) => {
  await press(page, 'Add a field');
  await enter(dialog(page), {Key: 'owner'});
  await input(dialog(page), 'Type').waitFor({state: 'hidden'});
  await dialog(page).locator('.outlook .warn').first().waitFor();
  await submit(page, 'Create');
  await page.getByRole('row', {name: 'Owner required'}).waitFor();
  await goTo(page, `net/${office.cidr}`);
  await open(page, office.cidr, 'r');
  checkEqual(await missing(dialog(page)), ['First address', 'Reason']);
  await submit(page, 'Cancel');
  await open(page, office.cidr, 'a');
  checkEqual(await missing(dialog(page)), ['Hostname', 'MAC address', 'Owner']);
  await input(dialog(page), 'Site').waitFor();
  await submit(page, 'Allocate', {Hostname: 'c', 'MAC address': '00:00:5e:00:53:02', Owner: 'ops'});
  await heading(page, '10.2.0.3');
  await press(pane(page), 'Allocate 10.2.0.4');
  await submit(page, 'Allocate', {Hostname: 'block', Owner: 'ops', 'Block size': '2'});
}, at('system/fields'));

await deleteFields();
await define({key: 'tag', choices: ['Used', 'Offline']});
await define({key: 'cost centre', choices: ['North', 'South East']});
await define({key: 'monitored', type: 'boolean'});
await api('allocations', {network_id: office.id, ip: '10.2.0.70', metadata: {tag: 'Offline'}});

await flow('the panel shows an imported status, and the filter suggests choices', async (page) => {
  await untilEqual(() => panel(page).locator('.sheet-head .tag').textContent(), 'Offline');
  const box = page.getByLabel('Filter addresses');
  for (const [typed, ...offered] of [['tag=u', 'metadata.tag=Used'], ['moni', 'monitored='],
    ['monitored=', 'monitored=true', 'monitored=false'], ['cost', '"cost centre"='],
    ['"cost centre"=s', '"cost centre"="South East"']]) {
    await box.fill(typed);
    await untilEqual(() => box.evaluate(({list}) => [...list.options].map(({value}) => value)),
        offered);
  }
}, at(`addresses/${office.cidr}?sel=10.2.0.70`));

await deleteFields();
for (const [i, zone] of ['dmz', 'dmz', 'DMZ', 'inside'].entries())
  await api('networks', {cidr: `10.20.${i}.0/24`, metadata: {fw_zone: zone}});

await flow('a key in use becomes an inherited field', async (page) => {
  await press(page, 'Add a field');
  const key = input(dialog(page), 'Key');
  await key.fill('fw_zone');
  await untilEqual(() => key.evaluate(({list}) =>
    [...list.options].find(({value}) => value === 'fw_zone')?.textContent), 'Networks');
  await choose(page, 'Type', 'Choice');
  await untilEqual(() => input(dialog(page), 'Choices').inputValue(), 'dmz\ninside');
  for (const label of ['Networks', 'Inherited by hosts and new subnets'])
    await input(dialog(page), label).check();
  await enter(dialog(page), {Label: 'Firewall zone', Default: 'inside'});
  await dialog(page).locator('.outlook .warn').first().waitFor();
  await submit(page, 'Create');
  await page.getByText('inherited', {exact: true}).waitFor();
  await goTo(page, 'addresses/10.20.0.0/24');
  await open(page, '10.20.0.0/24', 'a');
  await submit(page, 'Allocate', {Hostname: 'proxy', Address: '.2'});
  await panel(page).getByText('dmz (inherited)').waitFor();
  await page.locator('.search input').fill('inside');
  await page.getByRole('option', {name: 'Firewall zone: inside'}).waitFor();
}, at('system/fields'));

await api('networks', {cidr: '10.20.0.0/16'});
await api('allocations', {cidr: '10.20.3.0/24', hostname: 'heir'});
await api('allocations', {cidr: '10.20.3.0/24', hostname: 'own', metadata: {fw_zone: 'dmz'}});

await flow('tables show inherited values and sort by them, but do not export them', async (page) => {
  const table = page.locator('[data-table=addresses]');
  const inherited = () => table.getByTitle('Inherited from the network').allTextContents();
  await untilEqual(inherited, ['inside']);
  await goTo(page, 'addresses/10.20.0.0/16');
  await untilEqual(inherited, ['dmz', 'inside']);
  await press(table, 'Firewall zone');
  await listedIn(table, ['10.20.0.2', '10.20.3.2', '10.20.3.1']);
  const file = String(await exported(table, 'CSV file'));
  checkEqual(file.match(/dmz|inside/g), ['dmz']);
}, at('addresses/10.20.3.0/24'));
