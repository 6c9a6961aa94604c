// The first network of an empty server, and the ways to allocate and reserve its addresses.
import {api, check, flow, heading} from './browser.mjs';
import {at, holder, markup, sheet, users} from './paris-plan.mjs';
import {checkAccessible, checkEqual, dialog, enter, pane, pick, press, submit} from './steps.mjs';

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

const allocate = (page) => pane(page).getByRole('button', {name: /^Allocate/}).click();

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
    (i % 2 ? `10.100.20.${30 + i}\tsw-${i}` : `sw-${i}\t10.100.20.${30 + i}`));
  await pick(pane(page), 'Paste hosts');
  await enter(dialog(page), {Hosts: 'x 10.100.20.300'});
  await press(page, 'Preview');
  await page.getByRole('alert').getByText('Line 1').waitFor();
  await enter(dialog(page), {Hosts: [...lines,
    '10.100.20.48\tswx\t02:00:00:00:bb:10', `10.100.20.49\tswy\t${markup}`].join('\n')});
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
