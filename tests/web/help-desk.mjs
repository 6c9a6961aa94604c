// What the search, the address panel and the errors of forms say about a host or a DHCP pool.
import {api, check, flow, heading} from './browser.mjs';
import {checkEqual, dialog, discard, enter, pane, pick, press, submit} from './steps.mjs';

const vrf = 'help-desk';
const cidr = '10.79.0.0/24';
const at = (query = '') => ({hash: `#/vrf/${vrf}/net/${cidr}${query}`});
const panel = (page) => page.getByRole('complementary');

await api('vrfs', {name: vrf});
const {id} = await api('networks', {vrf, cidr, quarantine_seconds: 3600});
const [camera, , former] = await api('transactions', {operations: ['cam-79', 'res-7', 'old'].map(
    (hostname) => ({op: 'allocation.create', network_id: id, hostname}))});
await api('allocations', {network_id: id, ip: '10.79.0.9', hostname: 'mail.oslo.example.com'});
await api(`allocations/${former.id}/release`, undefined, 'POST');
await api(`networks/${id}/reservations`, {start: '10.79.0.50', end: '10.79.0.99', tags: ['dhcp']});
for (let i = 0; i < 5; ++i) await api(`networks/${id}`, {description: `Floor ${i}`}, 'PATCH');

await flow('a qualified name finds a host, whose panel shows its own history', async (page) => {
  await heading(page, cidr);
  await page.keyboard.press('/');
  await page.keyboard.type('mail.bergen.example.com');
  await page.getByText('No results').waitFor();
  await page.keyboard.press('Control+a');
  await page.keyboard.type('cam-79.example.com');
  await page.getByRole('option', {name: camera.ip}).click();
  await panel(page).getByText('allocated it').waitFor();
  checkEqual(await panel(page).getByText('Floor').count(), 0);
}, at());

await flow('a pool without a reason is named, also at an earlier time', async (page) => {
  await page.getByRole('row', {name: 'Reserved: DHCP pool'}).first().waitFor();
  await page.goto(`${page.url()}?sel=10.79.0.60&at=${new Date().toISOString()}`);
  await panel(page).getByText('Reserved: DHCP pool').waitFor();
  await panel(page).getByText('No imported lease covers that time').waitFor();
}, at());

await flow('the errors of forms have no IDs and no names of JSON fields', async (page) => {
  await heading(page, cidr);
  for (const [key, values, expected] of [
    ['a', {Address: '.1'}, 'is in use (cam-79)'],
    ['a', {Hostname: 'res-7'}, `The hostname res-7 is in use in ${cidr} at 10.79.0.2`],
    ['a', {Address: '.3'}, 'is in quarantine'],
    ['a', {Address: '.60'}, 'is reserved'],
    ['a', {Address: 'nonsense'}, '"Address" must'],
    ['a', {'Lease duration': '0'}, '"Lease duration" must'],
    ['r', {'First address': '.60'}, 'the reservation 10.79.0.50'],
    ['n', {'CIDR or size': cidr}, 'already exists'],
    ['c', {'CIDR or size': '/200'}, 'Prefix length must'],
    ['e', {'Warning threshold (%)': '200'}, '"Warning threshold (%)" must']]) {
    await page.keyboard.press(key);
    await enter(dialog(page), values);
    await page.keyboard.press('Enter');
    const text = await dialog(page).getByRole('alert').filter({hasText: /./}).textContent();
    check(text.includes(expected) && !/(alloc|res|net)-\d|_/.test(text.replace(expected, '')),
        text);
    await discard(page);
  }
}, at());

await flow('a host that was renamed behind the dialog is not released', async (page) => {
  await pick(panel(page), 'Release');
  await dialog(page).getByText('cam-79').waitFor();
  await api(`allocations/${camera.id}`, {hostname: 'door-79'}, 'PATCH');
  await press(dialog(page), 'Release');
  await dialog(page).getByText('hostname cam-79 → door-79').waitFor();
  await submit(page, 'Cancel');
  await panel(page).getByText('door-79').waitFor();
  await pick(panel(page), 'Release');
  await submit(page, 'Release');
  checkEqual((await api(`allocations/${camera.id}`)).status, 'released');
}, at(`?sel=${camera.ip}`));

const details = {hostname: 'db-79', owner: 'dba', tags: ['prod'], mac: '02:00:00:00:79:20'};
const released = await api('transactions', {operations: [
  {op: 'allocation.create', network_id: id, ip: '10.79.0.20', metadata: {rack: '7'}, ...details},
  {op: 'allocation.create', network_id: id, ip: '10.79.0.21'}]});
await api('bulk', {op: 'allocation.release', ids: released.map((one) => one.id)});
await flow('one host of a bulk release is allocated again with its details', async (page) => {
  await page.getByRole('link', {name: 'Show all changes'}).click();
  await page.getByRole('button', {name: 'Restore 2'}).waitFor();
  await page.goBack();
  await press(panel(page), 'Allocate this address');
  await press(dialog(page), 'Use the values of db-79');
  await press(dialog(page), 'Allocate');
  await page.getByRole('alert').getByText(/quarantine until [\d-]+ [\d:]+/).waitFor();
  await submit(page, 'Allocate anyway');
  const {hostname, owner, tags, mac, metadata} =
    (await api(`addresses/10.79.0.20?vrf=${vrf}`)).allocation;
  checkEqual([{hostname, owner, tags, mac}, metadata.rack], [details, '7']);
}, at('?sel=10.79.0.20'));

const small = await api('networks', {vrf, cidr: '10.79.1.0/24'});
await api('allocations', {network_id: small.id});
await flow('a deletion asks again for a host that its dialog has not counted', async (page) => {
  await pick(pane(page), 'Delete');
  await dialog(page).getByText('It has 1 allocated address.').waitFor();
  await api('allocations', {network_id: small.id});
  await press(dialog(page), 'Delete and release its addresses');
  await dialog(page).getByText('It has 2 allocated addresses.').waitFor();
  await submit(page, 'Delete and release its addresses');
  checkEqual(await api(`networks?cidr=${small.cidr}`), []);
}, {hash: `#/vrf/${vrf}/net/${small.cidr}`});
