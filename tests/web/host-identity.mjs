// A host is one thing through moves, in both families, and at both ends of a NAT entry.
import {api, check, flow, heading, live, signInBy, until} from './browser.mjs';
import {checkAccessible, checkEqual, checkFitsPhone, dialog, enter, pane, pick, press, submit,
  upload} from './steps.mjs';

await signInBy('token');
const vrf = 'identity';
const at = (cidr, ip) => ({hash: `#/vrf/${vrf}/net/${cidr}${ip ? `?sel=${ip}` : ''}`});
const sheet = (page) => page.getByRole('complementary');
const create = (cidr, metadata) => api('networks', {vrf, cidr, metadata});
const allocate = ({id}, ip, hostname, more) =>
  api('allocations', {network_id: id, ip, hostname, ...more});
const addressesOf = async (hostname) =>
  (await api(`allocations?vrf=${vrf}&hostname=${hostname}`)).map(({ip}) => ip).sort();

await api('vrfs', {name: vrf});
const lan = await create('10.71.0.0/24');
const former = await allocate(lan, '10.71.0.9', 'embosser');
await api(`allocations/${former.id}`, {description: 'Hall'}, 'PATCH');
await api(`allocations/${former.id}/release`, {});
const web = await allocate(lan, '10.71.0.5', 'web');
await api(`allocations/${web.id}`, {owner: 'ann'}, 'PATCH');

await flow('a host moves onto the former address of another host', async (page) => {
  await press(sheet(page), 'Move');
  await submit(page, 'Move', {'New address': '.9'});
  await heading(page, '10.71.0.9');
  for (const text of ['moved it from 10.71.0.5 to 10.71.0.9', 'released embosser',
    /changed the description of embosser/i, /changed the owner(?! of)/i])
    await sheet(page).getByText(text).waitFor();
  const main = page.getByRole('main');
  const entry = (name) => main.getByRole('row', {name});
  await sheet(page).getByRole('link', {name: 'Show the changes of web'}).click();
  await entry(/Moved web/).waitFor();
  await entry(/owner/i).first().waitFor();
  checkEqual(await entry(/embosser|Hall/).count(), 0);
  await page.goBack();
  await sheet(page).getByRole('link', {name: 'Show all changes'}).click();
  await entry(/Hall/).first().waitFor();
  await entry(/Released .*10\.71\.0\.9/).waitFor();
  await press(entry(/Moved web/), 'Undo');
  await submit(page, 'Undo');
  await entry(/Moved web back|Released .*10\.71\.0\.9.*web/).waitFor();
  await page.evaluate((hash) => (location.hash = hash), `#/vrf/${vrf}/activity`);
  await entry('Moved web back from 10.71.0.9 to 10.71.0.5').waitFor();
  await page.getByRole('combobox', {name: 'Search'}).fill('emboss');
  await page.getByRole('option', {name: /10\.71\.0\.9/}).waitFor();
}, at(lan.cidr, web.ip));

await flow('the preview of an import moves a host to its corrected address', async (page) => {
  await upload(page, 'hosts.csv', 'IP,Hostname\n10.71.0.50,web\n');
  await dialog(page).getByText('Move these hosts').click();
  await dialog(page).getByText('Move these hosts').waitFor({state: 'detached'});
  await dialog(page).getByRole('button', {name: /^Import/}).click();
  await page.locator('.toast p', {hasText: 'Import complete'}).waitFor();
  checkEqual(await addressesOf('web'), ['10.71.0.50']);
}, {hash: `#/vrf/${vrf}/networks`});

for (const vlan of ['20', '30'])
  for (const cidr of [`10.71.${vlan}.0/24`, `2001:db8:71:${vlan}::/64`]) await create(cidr, {vlan});

async function handleWholeHost(page, host) {
  const both = (vlan) => [`10.71.${vlan}.${host}`, `2001:db8:71:${vlan}::${host}`];
  const offered = async (scope, name) => {
    check(await scope.getByRole('checkbox', {name}).isChecked(), `"${name}" is not checked`);
    await checkAccessible(page, 'dialog, aside');
    await checkFitsPhone(page);
  };
  await pane(page).locator('.page-head .first').click();
  await enter(dialog(page), {Address: both(20)[0], Hostname: 'dual'});
  await dialog(page).getByLabel('Also allocate an IPv6 address').check();
  await submit(page, 'Allocate');
  checkEqual(await addressesOf('dual'), both(20));
  await press(sheet(page), 'Edit');
  await enter(sheet(page), {Hostname: 'shop'});
  await offered(sheet(page), `Also change ${both(20)[1]}`);
  await press(sheet(page), 'Save');
  await until('both are renamed', async () => (await addressesOf('shop')).length === 2);
  await press(sheet(page), 'Move');
  await enter(dialog(page), {'New address': both(30)[0]});
  await dialog(page).getByText(`→ ${both(30)[1]}`).waitFor();
  await offered(dialog(page), `Also move ${both(20)[1]}`);
  await submit(page, 'Move');
  await heading(page, both(30)[0]);
  checkEqual(await addressesOf('shop'), both(30));
  await pick(sheet(page), 'Release');
  await offered(dialog(page), `Also release ${both(30)[1]}`);
  await submit(page, 'Release');
  checkEqual(await addressesOf('shop'), []);
}

await flow('a dual-stack host is allocated, renamed, moved and released',
  (page) => handleWholeHost(page, 77), at('10.71.20.0/24'));

await flow('a limited token handles a dual-stack host too', async (page) => {
  const {secret} = await api('tokens', {name: 'identity', role: 'allocator', vrfs: [vrf]});
  await submit(page, 'Sign in', {Token: secret});
  await live(page);
  await handleWholeHost(page, 78);
}, {...at('10.71.20.0/24'), storageState: {cookies: [], origins: []}});

await allocate(await create('203.0.113.0/28'), '203.0.113.1', 'firewall');
await allocate(lan, '10.71.0.20', 'mail', {metadata: {nat: 'tcp/203.0.113.1:25'}});
await flow('a NAT entry appears at both ends, and a taken port is refused', async (page) => {
  const section = sheet(page).getByRole('region', {name: 'NAT'});
  await press(sheet(page), 'Edit');
  await enter(sheet(page), {NAT: '203.0.113.1:25'});
  await press(sheet(page), 'Save');
  await sheet(page).getByRole('alert').getByText('10.71.0.20 (mail)').waitFor();
  await enter(sheet(page), {NAT: 'tcp/203.0.113.1:443:8443'});
  await press(sheet(page), 'Save');
  await section.getByText('TCP port 8443 from').getByRole('link').click();
  await heading(page, '203.0.113.1');
  for (const text of [/TCP port 25 to 10\.71\.0\.20.*\(mail\)/, /TCP port 443 to .*8443 \(web\)/])
    await section.getByText(text).waitFor();
  await checkAccessible(page, 'aside');
  await checkFitsPhone(page);
}, at(lan.cidr, '10.71.0.50'));
