// Everyday tasks with forms, undo, the history and VLANs. Each result is checked through the API.
import {api, check, flow, heading, until} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, openMore, pane, pick, press, submit, untilEqual,
  visit} from './steps.mjs';

const at = (cidr, more = '') => ({hash: `#/vrf/default/net/${cidr}${more}`});
const users = '10.100.20.0/24';
const holder = async (ip) => (await api(`addresses/${ip}`)).allocation;
const sheet = (page) => page.getByRole('complementary');
const allocate = (page) => pane(page).getByRole('button', {name: /^Allocate/}).click();
const markup = '<img src=x onerror=document.title="evil">';

await flow('task: first look at an empty server', async (page) => {
  await heading(page, 'Start your address plan');
  await press(pane(page), 'Add a network');
  await submit(page, 'Create',
      {'CIDR or size': '10.100.0.0/16', Site: 'Paris', Tenant: 'Initech'});
  checkEqual((await api('networks')).map(({cidr, metadata}) => [cidr, metadata]),
      [['10.100.0.0/16', {site: 'Paris', tenant: 'Initech'}]]);
});
await api('networks', {cidr: users, description: 'Users', vlan: 20, metadata: {site: 'Paris'},
  tags: ['PCI scope', 'a,b']});

await flow('task: allocate the next free address', async (page) => {
  await allocate(page);
  await enter(dialog(page), {Hostname: 'pc-1'});
  await press(dialog(page), 'Allocate');
  await submit(page, 'Allocate anyway'); // The subnet has no gateway.
  checkEqual((await holder('10.100.20.1')).hostname, 'pc-1');
}, at(users));

await flow('task: allocate a given address and understand a conflict', async (page) => {
  await allocate(page);
  await enter(dialog(page), {Address: '10.100.20.1', Hostname: 'pc-1'});
  await press(dialog(page), 'Allocate');
  await page.getByRole('alert').getByText(/is in use/).waitFor();
  await enter(dialog(page), {Hostname: 'pc-2'});
  await press(dialog(page), 'Allocate');
  await page.getByRole('alert').getByText('(pc-1)').waitFor();
  await enter(dialog(page), {Address: '10.100.20.5/24', Hostname: 'pc-1'});
  await press(dialog(page), 'Allocate');
  await page.getByRole('alert').getByText('hostname pc-1 is in use').waitFor();
  await submit(page, 'Allocate anyway');
  checkEqual((await holder('10.100.20.5')).hostname, 'pc-1');
}, at(users));

await flow('task: record a MAC', async (page) => {
  await api('allocations', {cidr: users, ip: '10.100.20.6', mac: '02:00:00:00:aa:01'});
  await press(sheet(page), 'Edit');
  for (const [mac, problem] of [['not-a-mac', 'must be a MAC address'],
    ['0200.0000.AA01', 'already used by 10.100.20.6']]) {
    await enter(sheet(page), {'MAC address': mac});
    await press(sheet(page), 'Save');
    await page.getByRole('alert').getByText(problem).waitFor();
  }
  await enter(sheet(page), {'MAC address': '02-00-00-00-AA-02'});
  await press(sheet(page), 'Save');
  await sheet(page).getByText('02:00:00:00:aa:02').waitFor();
  checkEqual((await holder('10.100.20.1')).mac, '02:00:00:00:aa:02');
}, at(users, '?sel=10.100.20.1'));

await flow('task: paste 20 hosts with addresses', async (page) => {
  const lines = Array.from({length: 18}, (_, i) =>
    (i % 2 ? `10.100.20.${30 + i},sw-${i}` : `sw-${i}\t10.100.20.${30 + i}`));
  await pick(pane(page), 'Paste hosts');
  await enter(dialog(page), {Hosts: 'x 10.100.20.300'});
  await press(page, 'Preview');
  await page.getByRole('alert').getByText('Line 1').waitFor();
  await enter(dialog(page), {Hosts: ['Name\tIP address', ...lines,
    '10.100.20.48\tswx\t02:00:00:00:bb:10', `10.100.20.49;swy;${markup}`].join('\n')});
  await press(page, 'Preview');
  await dialog(page).getByRole('cell', {name: markup}).waitFor();
  await checkAccessible(page, 'dialog');
  await press(page, 'Back');
  await press(page, 'Preview');
  await submit(page, 'Allocate');
  const made = await api(`allocations?network_id=${users}&q=sw`);
  checkEqual([made.length, made[0].hostname, made[1].hostname, made[18].mac],
      [20, 'sw-0', 'sw-1', '02:00:00:00:bb:10']);
}, at(users));

await flow('task: give 20 names free addresses', async (page) => {
  await pick(pane(page), 'Paste hosts');
  const names = Array.from({length: 20}, (_, i) => `ap-${i}`);
  await enter(dialog(page), {Hosts: [...names, 'fixed 10.100.20.2'].join('\n')});
  await press(page, 'Preview');
  await submit(page, 'Allocate');
  const made = await api(`allocations?network_id=${users}&q=ap-`);
  checkEqual([made.map(({hostname}) => hostname), made[0].ip], [names, '10.100.20.3']);
}, at(users));

const reservations = async () => (await api(`networks/${users}/reservations`)).map(
    ({start, end, reason}) => `${start} ${end} ${reason}`);

await flow('task: reserve a DHCP range', async (page) => {
  await press(pane(page), 'Reserve');
  await submit(page, 'Reserve', {'First address': '10.100.20.100-200', Reason: 'DHCP pool'});
  checkEqual(await reservations(), ['10.100.20.100 10.100.20.200 DHCP pool']);
  await page.getByRole('link', {name: 'Reservations'}).click();
  await press(page.getByRole('row', {name: 'DHCP pool'}), 'Edit');
  await submit(page, 'Save', {'Last address': '10.100.20.210'});
  checkEqual(await reservations(), ['10.100.20.100 10.100.20.210 DHCP pool']);
}, at(users));

await flow('task: record a host inside a reserved range', async (page) => {
  await press(page, 'Allocate this address');
  await enter(dialog(page), {Hostname: 'printer'});
  await press(dialog(page), 'Allocate');
  const text = await page.getByRole('alert').filter({hasText: 'is reserved'}).textContent();
  check(!text.includes('force'), text);
  await press(page, 'Allocate anyway');
  await sheet(page).getByText('allocated', {exact: true}).waitFor();
  checkEqual((await holder('10.100.20.150')).hostname, 'printer');
}, at(users, '?sel=10.100.20.150'));

await flow('task: carve four /26s', async (page) => {
  await press(pane(page), 'Add subnet');
  await dialog(page).getByLabel('VLAN', {exact: true}).focus();
  await page.locator('datalist option[value="20"]').waitFor({state: 'attached'});
  await submit(page, 'Create', {'CIDR or size': '/26', 'Number of subnets': '4', Role: 'lab'});
  checkEqual((await api('networks?role=lab&site=Paris')).map(({gateway}) => gateway),
      [1, 65, 129, 193].map((last) => `10.100.0.${last}`));
}, at('10.100.0.0/16'));

await api('networks', {cidr: '10.101.0.0/22'});
await flow('task: plan "2 x /24, 50 hosts"', async (page) => {
  await page.getByLabel('Subnets needed').fill('2 x /24, 50 hosts');
  await page.keyboard.press('Enter');
  await press(page, 'Apply …');
  await submit(page, 'Apply');
  checkEqual((await api('networks/10.101.0.0/22/children')).map(({cidr}) => cidr),
      ['10.101.0.0/24', '10.101.1.0/24', '10.101.2.0/26']);
}, {hash: '#/vrf/default/plan/10.101.0.0/22'});

await flow('task: undo a release or deletion', async (page) => {
  await pick(sheet(page), 'Release');
  await submit(page, 'Release');
  checkEqual(await holder('10.100.20.150'), null);
  await press(page.locator('.toast'), 'Undo');
  await sheet(page).getByRole('button', {name: 'Move'}).waitFor();
  checkEqual((await holder('10.100.20.150')).hostname, 'printer');

  await api('allocations', {cidr: '10.101.1.0/24', hostname: 'last-one'});
  await page.evaluate((hash) => (location.hash = hash), at('10.101.1.0/24').hash);
  await heading(page, '10.101.1.0/24');
  await pick(pane(page), 'Delete');
  await submit(page, 'Delete and release its addresses');
  checkEqual(await api('networks?cidr=10.101.1.0/24'), []);
  await heading(page, 'Overview');
  await visit(page, 'Activity');
  await press(pane(page).getByRole('row').filter({hasText: 'Deleted network 10.101.1.0/24'}),
      'Restore 2');
  await dialog(page).getByText('10.101.1.1 will be restored').waitFor();
  await submit(page, 'Undo 2 changes');
  checkEqual((await holder('10.101.1.1')).hostname, 'last-one');
}, at(users, '?sel=10.100.20.150'));

await api(`allocations/${(await holder('10.100.20.2')).id}/release`, {});
await api('allocations', {cidr: users, ip: '10.100.20.2', hostname: 'successor'});
await flow('task: see who had an address earlier', async (page) => {
  const {history} = await api('addresses/10.100.20.2');
  await sheet(page).getByText(history.at(-1).hostname, {exact: true}).waitFor();
  await page.getByRole('link', {name: 'Show all changes'}).click();
  const rows = page.getByRole('table', {name: 'Changes'}).getByRole('row');
  await rows.filter({hasText: /Released.*for fixed/}).waitFor();
  await untilEqual(() => rows.count(),
      (await api('history?ip=10.100.20.2&enclosing=true')).length);
  await press(page, 'Restore');
  await dialog(page).getByText('was allocated again').waitFor();
  await checkAccessible(page, 'dialog');
}, at(users, '?sel=10.100.20.2'));

const assign = (tenant) =>
  api('networks', {cidr: '10.109.0.8/29', description: `${tenant} uplink`, metadata: {tenant}});
await api(`networks/${(await assign('Hooli')).id}`, undefined, 'DELETE');
const reassigned = await assign('Initech');
await flow('task: see who had the prefix of an address', async (page) => {
  await sheet(page).locator('dt:text-is("Network tenant") + dd').getByText('Initech').waitFor();
  await pane(page).locator('.subtitle').getByText('Initech uplink').waitFor();
  await sheet(page).getByText('deleted 10.109.0.8/29').waitFor();
  checkEqual(await sheet(page).getByText('Hooli · Hooli uplink').count(), 2);
  await page.getByRole('link', {name: 'Show all changes'}).click();
  await page.getByRole('row', {name: /Deleted network.*tenant: Hooli/i}).waitFor();
}, at(reassigned.cidr, '?sel=10.109.0.9'));
await api(`networks/${reassigned.id}`, undefined, 'DELETE');

const former = await api('allocations', {cidr: users, ip: '10.100.20.77'});
await api(`allocations/${former.id}/release`, undefined, 'POST');
await flow('the history of a free address is shown by a node of 1.5.0', async (page) => {
  await page.route(/enclosing=/, (route) =>
    route.fulfill({status: 400, json: {reason: 'UNKNOWN_PARAMETER'}}));
  await page.reload();
  await sheet(page).getByText('released it').first().waitFor();
}, at(users, `?sel=${former.ip}`));

await flow('task: see what changed in a subnet', async (page) => {
  await press(pane(page), 'Edit');
  const tags = await dialog(page).getByLabel('Tags').inputValue();
  await submit(page, 'Save', {VLAN: '21', Tags: `${tags}, new one`, Description: markup});
  checkEqual((await api(`networks/${users}`)).tags.sort(), ['PCI scope', 'a,b', 'new one']);
  await page.getByRole('link', {name: 'History'}).click();
  await page.getByRole('row', {name: /Allocated.*successor/}).waitFor();
  const change = page.getByRole('row').filter({hasText: 'vlan: 20 → 21'});
  await change.getByText(markup).waitFor();
  await press(change, 'Undo');
  await submit(page, 'Undo');
  checkEqual((await api(`networks/${users}`)).metadata.vlan, '20');
}, at(users));

await flow('a second network in a VLAN needs confirmation, and Ctrl+Z undoes it', async (page) => {
  await press(pane(page), 'Add a network');
  await enter(dialog(page), {'CIDR or size': '10.100.21.0/24', Site: 'Paris', VLAN: '20'});
  await press(dialog(page), 'Create');
  await page.getByRole('alert').getByText(`already has the network ${users}`).waitFor();
  await submit(page, 'Create anyway');
  const count = async () => (await api('networks?site=Paris&vlan=20')).length;
  checkEqual(await count(), 2);
  await heading(page, '10.100.21.0/24');
  await page.keyboard.press('Control+z');
  await until('the network is gone', async () => await count() === 1);
});

await flow('task: create a VRF, and resize and move a network', async (page) => {
  await pick(pane(page), 'New VRF');
  await submit(page, 'Create', {Name: 's-lab'});
  await heading(page, 'Start your address plan');
  await page.evaluate((hash) => (location.hash = hash), at('10.101.2.0/26').hash);
  await heading(page, '10.101.2.0/26');
  await press(pane(page), 'Edit');
  await submit(page, 'Save', {CIDR: '10.101.2.0/25', Comments: 'Grown'});
  await heading(page, '10.101.2.0/25');
  await press(pane(page), 'Edit');
  await openMore(dialog(page));
  await dialog(page).getByLabel('VRF').selectOption('s-lab');
  await submit(page, 'Save');
  await page.waitForURL(/s-lab\/net\/10\.101\.2\.0\/25/);
  checkEqual((await api('networks?vrf=s-lab')).map(({cidr, comments}) => [cidr, comments]),
      [['10.101.2.0/25', 'Grown']]);
});

await api('labels', {kind: 'site', name: 'Lyon', metadata: {vid_ranges: '100-199'}});
await api('vlans', {vid: 100, name: markup, metadata: {site: 'Lyon'}});
await flow('task: get the next free VLAN ID', async (page) => {
  await visit(page, 'VLANs');
  await page.getByRole('navigation', {name: 'VLAN groups'}).getByRole('link', {name: 'Lyon'}).click();
  await press(page, 'Add VLAN 101');
  await submit(page, 'Create', {Name: 'guests'});
  await heading(page, 'VLAN 101 in Lyon');
  await press(page, 'Add network');
  await submit(page, 'Create', {'CIDR or size': '10.102.0.0/24'});
  await sheet(page).getByText('10.102.0.0/24').waitFor();
  const [{vid, networks}] = await api('vlans?site=Lyon&name=guests');
  checkEqual([vid, networks[0].cidr], [101, '10.102.0.0/24']);
  await page.getByRole('grid', {name: 'VLANs'}).getByText(markup).waitFor();
  await checkAccessible(page, '#network, aside');
});

await flow('renaming a site changes its networks', async (page) => {
  await page.getByRole('link', {name: 'Lyon'}).click();
  await press(pane(page), 'Edit');
  await submit(page, 'Save', {Name: 'Lyon East', Description: markup});
  checkEqual((await api('networks/10.102.0.0/24')).metadata.site, 'Lyon East');
  await heading(page, 'Lyon East');
  await page.getByRole('region', {name: 'Details'}).getByText(markup).waitFor();
  await checkAccessible(page, '#network');
}, {hash: '#/vrf/default/vlans/labels'});

await flow('task: create a token', async (page) => {
  await page.getByText('Authentication is off').waitFor();
  await page.locator('#bar').getByText('Open to everyone').waitFor();
  await press(page, 'New token');
  await enter(dialog(page), {Name: 'monitoring'});
  await press(dialog(page), 'Create');
  await submit(page, 'Done');
  checkEqual((await api('tokens')).map(({name, role}) => [name, role]), [['monitoring', 'viewer']]);
}, {hash: '#/vrf/default/system'});

await flow('the overview reports a health problem', async (page) => {
  await page.route('**/health', (route) => route.fulfill({json: {warning: 'the disk is full'}}));
  await page.reload();
  await page.getByRole('listitem').filter({hasText: 'The server needs attention.'})
      .getByText('the disk is full').waitFor();
}, {isAlone: true});
