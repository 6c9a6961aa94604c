// Undo, and the history of addresses and subnets. This part needs the data of subnets.mjs.
import {api, flow, heading, until} from './browser.mjs';
import {at, holder, markup, sheet, users} from './paris-plan.mjs';
import {checkAccessible, checkEqual, dialog, enter, pane, pick, press, submit, untilEqual,
  visit} from './steps.mjs';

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
  await heading(page, '10.101.0.0/22');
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
await flow('the history of a free address is shown', async (page) => {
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
