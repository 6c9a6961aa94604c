// Observations in the map, the table, the address panel and the overview, and their adoption.
import {api, check, flow, heading, until, way} from './browser.mjs';
import {checkAccessible, checkEqual, checkFitsPhone, dialog, openMore, pane, press, submit, visit}
  from './steps.mjs';

const vrf = 'discovery';
const [office, quiet, large] = ['10.77.0.0/24', '10.78.0.0/24', '10.80.0.0/19'];
const at = (cidr, more = '') => ({hash: `#/vrf/${vrf}/net/${cidr}${more}`});
const ip = (host) => `10.77.0.${host}`;
const mac = (host) => `02:00:00:00:00:${String(host).padStart(2, '0')}`;
const holder = async (host) => (await api(`addresses/${ip(host)}?vrf=${vrf}`)).allocation;
const observe = (...hosts) => api('observations', {vrf, trust: true, hosts});
const line = (page, address) => page.locator(`.object[data-key="${address}"]`);
const marked = (page, address, name) =>
  line(page, address).locator('.state').getByText(new RegExp(`^${name}`, 'i')).waitFor();
const sheet = (page) => page.getByRole('complementary');
const attention = (page) => page.getByRole('region', {name: 'Needs attention'});
const listed = (page, ...hosts) => until(`the table lists ${hosts}`, async () =>
  String(await pane(page).locator('.object').evaluateAll((rows) =>
    rows.map((row) => row.dataset.key))) === String(hosts.map(ip)));

async function select(page, ...hosts) {
  for (const host of hosts) await page.getByLabel(`Select ${ip(host)}`, {exact: true}).click();
}

await api('vrfs', {name: vrf});
const {id} = await api('networks', {vrf, cidr: office, gateway: ip(1)});
const {id: quietId} = await api('networks', {vrf, cidr: quiet});
await api('allocations', {network_id: quietId, hostname: 'planned'});

await flow('without observations, nothing about discovery is shown or loaded', async (page) => {
  await line(page, '10.78.0.1').waitFor();
  checkEqual(await page.locator('.mark, .findings:visible').count(), 0);
  checkEqual(await page.getByRole('columnheader', {name: 'Discovery'}).count(), 0);
  const summary = page.waitForResponse(/observations\/summary/);
  await visit(page, 'Overview');
  await summary;
  await attention(page).waitFor();
  checkEqual(await attention(page).getByText(/host|device/).count(), 0);
  const files = await page.evaluate(() => performance.getEntriesByType('resource').map(
      ({name}) => name));
  check(!files.some((name) => name.endsWith('observations.js')), 'observations.js was loaded');
}, at(quiet));

await api(`networks/${id}/reservations`, {start: ip(50), end: ip(59), tags: ['dhcp']});
await api(`networks/${id}/reservations`, {start: ip(60), end: ip(69), reason: 'Routers'});
for (const host of [10, 11, 12, 13])
  await api('allocations', {network_id: id, ip: ip(host), mac: mac(host), hostname: `pc-${host}`});
const longAgo = new Date(Date.now() - 60 * 86_400_000).toISOString();
await observe({ip: ip(13), mac: mac(13), seen_at: longAgo});
const now = new Date().toISOString();
await observe(...[[1, 1], [2, 2, 'printer'], [3, 3], [4, 4, 'camera'], [10, 10], [11, 99], [20, 21],
  [20, 22], [50, 50, 'laptop'], [60, 60]].map(([host, number, hostname]) =>
  ({ip: ip(host), mac: mac(number), hostname, seen_at: now})));

await flow('the map, the table and the panel mark what differs from the plan',
    async (page) => {
  for (const [host, status] of [[2, 'unknown'], [11, 'mismatch'], [13, 'stale'], [20, 'conflict']])
    await marked(page, ip(host), status);
  for (const [host, text] of [[2, 'printer'], [2, now.slice(0, 10)], [11, mac(99)],
    [10, 'Seen today'], [12, 'Never seen'], [13, longAgo.slice(0, 10)], [1, 'Gateway']])
    await line(page, ip(host)).getByText(text, {exact: true}).first().waitFor();
  await page.getByText('4 allocations, 3 unknown hosts, 1 conflict').waitFor();
  await page.getByRole('button', {name: '3 unknown'}).waitFor();
  for (const key of ['ArrowRight', 'ArrowRight']) await page.locator('canvas').press(key);
  await page.getByText(`${ip(2)}: not allocated, unknown, printer, ${mac(2)}, last seen`)
      .waitFor();
  await line(page, ip(2)).click();
  await sheet(page).locator('.status', {hasText: 'not allocated'}).waitFor();
  await line(page, ip(20)).click();
  for (const number of [21, 22]) await sheet(page).getByText(mac(number)).waitFor();
  await select(page, 2);
  await page.getByRole('button', {name: 'Adopt selected'}).waitFor();
  await checkAccessible(page, '#network, aside');
}, at(office, '?addresses.columns=name,description,last_seen,observed_mac'));

await flow('the filter covers observations', async (page) => {
  await press(page, '3 unknown');
  await listed(page, 2, 3, 4);
  for (const [filter, ...hosts] of [['discovery=mismatch', 11], ['camera', 4],
    ['0200.0000.0099', 11], [`last_seen<${now.slice(0, 10)}`, 13],
    ['10.77.0.0/30', 1, 2, 3]]) {
    await page.getByLabel('Filter addresses').fill(filter);
    await listed(page, ...hosts);
  }
}, at(office));

await flow('the overview counts what needs attention and links to it', async (page) => {
  for (const text of [`Two devices use ${ip(20)}`, `${office} has 3 unknown hosts`,
    `${ip(11)} responds with another MAC address`, 'It belongs to pc-11'])
    await attention(page).getByText(text).waitFor();
  await checkAccessible(page, '#network');
  await checkFitsPhone(page);
  await attention(page).getByRole('listitem').filter({hasText: '1 host has not been seen'})
      .getByRole('link', {name: 'Review'}).click();
  await listed(page, 13);
}, {hash: `#/vrf/${vrf}`});

if (way.viewer)
  await flow('a viewer sees the marks and cannot adopt', async (page) => {
    await submit(page, 'Sign in', {Token: way.viewer});
    await page.getByRole('banner').getByText('viewer', {exact: true}).waitFor();
    await sheet(page).getByText(mac(2)).waitFor();
    await select(page, 2);
    await page.getByText('1 selected').waitFor();
    checkEqual(await page.getByRole('button', {name: /^Adopt/}).count(), 0);
  }, {...at(office, `?sel=${ip(2)}`), storageState: {cookies: [], origins: []}});

await flow('an earlier time shows no observations', async (page) => {
  await sheet(page).getByText(mac(2)).waitFor();
  await page.getByRole('button', {name: '3 unknown'}).waitFor();
  await page.evaluate(() => (location.hash += '&at=2999-01-01T00:00'));
  await listed(page, 10, 11, 12, 13);
  await until('the marks are gone', async () =>
    await page.locator('.mark:visible, .observed, .adopt').count() === 0);
}, at(office, `?sel=${ip(2)}`));

await flow('one click adopts a host, and Undo reverses it', async (page) => {
  await page.getByRole('button', {name: 'Adopt this host'}).dblclick();
  await line(page, ip(2)).getByText('Seen today').waitFor();
  const {hostname, mac: adopted} = await holder(2);
  checkEqual([hostname, adopted], ['printer', mac(2)]);
  await press(page, 'Undo');
  await until('the address is free', async () => await holder(2) === null);
}, at(office, `?sel=${ip(2)}`));

await flow('a selection is adopted in one write, forced only in a DHCP pool', async (page) => {
  await select(page, 1, 3, 10, 50, 60);
  const sent = page.waitForRequest(/transactions/);
  await press(page, 'Adopt selected');
  await dialog(page).getByLabel('Also adopt the 1 DHCP client').check();
  await press(dialog(page), 'Adopt');
  checkEqual((await sent).postDataJSON().operations.map((one) => [one.ip, one.force ?? false]),
      [[ip(3), false], [ip(50), true]]);
  await page.getByText('Adopted 2 hosts. Skipped 2 hosts').waitFor();
  checkEqual([(await holder(3)).mac, (await holder(50)).hostname], [mac(3), 'laptop']);
  checkEqual([await holder(1), await holder(60)], [null, null]);
  await line(page, ip(60)).click();
  await sheet(page).getByText(mac(60)).waitFor();
  checkEqual(await page.getByRole('button', {name: /^Adopt/}).count(), 0);
}, at(office));

await flow('a conflict is forced only in a DHCP pool, and never on the gateway', async (page) => {
  await observe(...[1, 51, 61].flatMap((host) => [70, 71].map((number) =>
    ({ip: ip(host), mac: mac(number), seen_at: now}))));
  await page.reload();
  for (const host of [1, 20, 51, 61]) await marked(page, ip(host), 'conflict');
  await select(page, 1, 20, 51, 61);
  const sent = page.waitForRequest(/transactions/);
  await press(page, 'Adopt selected');
  await dialog(page).getByLabel('Also adopt the 1 DHCP client').check();
  await press(dialog(page), 'Adopt');
  checkEqual((await sent).postDataJSON().operations.map((one) => [one.ip, one.force ?? false]),
      [[ip(20), false], [ip(51), true]]);
  await submit(page, 'Adopt anyway'); // Another device was seen at these addresses.
  await page.getByText('Adopted 2 hosts. Skipped 2 hosts').waitFor();
  checkEqual([await holder(1), await holder(61)], [null, null]);
}, at(office));

await flow('an address in quarantine is not forced, and nothing is adopted', async (page) => {
  await api(`networks/${id}`, {quarantine_seconds: 3600}, 'PATCH');
  const released = await api('allocations', {network_id: id, ip: ip(5)});
  await api(`allocations/${released.id}/release`, {});
  await observe({ip: ip(5), mac: mac(5)});
  await page.reload();
  await select(page, 5);
  await press(page, 'Adopt selected');
  await page.getByText(/^Nothing was adopted: .*10\.77\.0\.5.*Open the address/).waitFor();
  checkEqual(await holder(5), null);
}, at(office));

await flow('the search lists observed hosts, and released ones are not adopted', async (page) => {
  await api(`networks/${id}`, {quarantine_seconds: null}, 'PATCH');
  for (const host of [30, 32]) {
    const held =
      await api('allocations', {network_id: id, ip: ip(host), mac: mac(host), force: true});
    await api(`allocations/${held.id}/release`, {});
  }
  await observe(...[30, 31, 32].map((host) =>
    ({ip: ip(host), mac: mac(host), hostname: `cached-${host}`, evidence: 'cache'})));
  await page.reload();
  await line(page, ip(30)).getByText('Former holder').click();
  await sheet(page).getByText('This host has not held the address since').waitFor();
  checkEqual(await page.getByRole('button', {name: /^Adopt/}).count(), 0);
  await page.getByRole('combobox', {name: 'Search'}).fill('cached-');
  await page.getByRole('option', {name: 'cached-30 · seen by discovery · former holder'})
      .waitFor();
  await page.getByRole('option', {name: 'Show all results'}).click();
  await page.getByText('The search covers all VRFs').waitFor();
  await select(page, 30, 31, 32);
  await press(page, 'Adopt selected');
  await page.getByText(`Adopted ${ip(31)}. Skipped 2 former holders.`).waitFor();
  checkEqual([await holder(30), await holder(32)], [null, null]);
}, at(office));

await flow('new observations appear without a reload', async (page) => {
  await page.clock.install();
  await page.reload();
  await line(page, '10.78.0.1').waitFor();
  const poll = (text, locator) => until(text, async () => {
    await page.clock.fastForward(30_000);
    return locator.isVisible();
  });
  await observe({ip: '10.78.0.7', mac: mac(7)});
  await poll('the host is listed', line(page, '10.78.0.7'));
  await visit(page, 'Overview');
  await attention(page).getByRole('listitem').first().waitFor();
  const more = attention(page).getByRole('button', {name: /^Show \d+ more/});
  if (await more.isVisible()) await more.click();
  await page.getByText(`${quiet} has 1 unknown host`).waitFor();
  await observe({ip: '10.78.0.8', mac: mac(8)});
  await poll('the host is counted', page.getByText(`${quiet} has 2 unknown hosts`));
}, {...at(quiet), isAlone: true});

await api('networks', {vrf, cidr: large});
await observe(...Array.from({length: 3000}, (_, i) =>
  ({ip: `10.80.${(i + 1) >> 8}.${(i + 1) & 255}`})));

await flow('a network with many observations is shown in pages', async (page) => {
  await heading(page, large);
  await page.getByRole('button', {name: '2,500+ unknown'}).waitFor();
  const table = page.getByRole('grid', {name: 'Addresses'});
  await marked(page, '10.80.0.1', 'unknown');
  await table.press('End');
  await marked(page, '10.80.9.195', 'unknown');
  await table.getByText('Show next addresses').click();
  await page.getByText('501 unknown hosts').waitFor();
  await page.getByLabel('Filter addresses').fill('discovery=unknown');
  await page.getByText('3,000 unknown hosts').waitFor();
}, at(large));

await api('networks', {vrf, cidr: '10.90.0.0/16',
  metadata: {'site': 'Seen', 'dhcp.dns': '10.0.0.53', 'dhcp.lease': '600'}});
await api('networks', {vrf, cidr: '10.90.9.0/24', metadata: {'site': 'Seen', 'dhcp.lease': '900'}});
await observe({ip: '10.90.0.1'});

await flow('a subnet shows what it inherits, and its site shows an observed host', async (page) => {
  await pane(page).getByText('10.0.0.53 (from 10.90.0.0/16)').waitFor();
  checkEqual(await pane(page).getByText('600 (from').count(), 0);
  await pane(page).getByRole('link', {name: 'Seen', exact: true}).last().click();
  await page.locator('.site-map canvas[aria-label$="observed host"]').waitFor();
}, {hash: `#/vrf/${vrf}/details/10.90.9.0/24`});

await api('networks', {vrf, cidr: '10.91.0.0/16',
  metadata: {'dhcp.option.150': '10.0.0.5', 'dhcp.option.121': '0.0.0.0/0 gateway'}});
await api('networks', {vrf, cidr: '10.91.1.0/24', metadata: {'dhcp.option.66': '<b>tftp'}});

await flow('a subnet shows its DHCP options with their names and sources', async (page) => {
  const card = page.getByRole('region', {name: 'DHCP options'});
  for (const text of ['10.0.0.5 (from 10.91.0.0/16)', 'tftp-server-address', '<b>tftp',
    'tftp-server-name', 'This key is ignored: a route names the gateway'])
    await card.getByText(text).waitFor();
  checkEqual(await page.getByRole('region', {name: 'Metadata'}).count(), 0);
  await checkAccessible(page, '#network');
}, {hash: `#/vrf/${vrf}/details/10.91.1.0/24`});

const lan6 = await api('networks', {vrf, cidr: '2001:db8:91::/64'});
const duid = (host) => `00:03:00:01:02:00:00:00:91:0${host}`;
const lease = (host, more) => observe({ip: '2001:db8:91::5', duid: duid(host),
  hostname: `visitor-${host}`, evidence: 'lease', ...more});
await api('allocations', {network_id: lan6.id, ip: '2001:db8:91::9', hostname: 'sensor',
  mac: 'b8:27:eb:00:91:02'});
await lease(1);
await lease(2, {mac: 'b8:27:eb:00:91:02'});

await flow('a former DHCP client is found, and its successor is adopted', async (page) => {
  await page.getByRole('combobox', {name: 'Search'}).fill('visitor-1');
  await page.getByText('Press Enter to search former DHCP clients').waitFor();
  await page.keyboard.press('Enter');
  await page.getByText('The times are those of the lease imports').waitFor();
  await page.getByRole('row', {name: /visitor-1.*left by/}).getByText('2001:db8:91::5').click();
  const clients = sheet(page).getByRole('region', {name: 'DHCP clients'});
  await clients.getByText(duid(1)).waitFor();
  checkEqual(await clients.locator('b').allInnerTexts(), ['visitor-2', 'visitor-1']);
  await sheet(page).getByText('Raspberry Pi Foundation').waitFor();
  await sheet(page).getByRole('link', {name: '2001:db8:91::9'}).waitFor();
  await checkAccessible(page, 'aside');
  await api(`allocations/${(await api(`addresses/2001:db8:91::9?vrf=${vrf}`)).allocation.id}` +
    '/release', {});
  await press(sheet(page), 'Adopt this host');
  await press(sheet(page), 'Edit');
  await openMore(sheet(page));
  checkEqual(await sheet(page).getByLabel('DUID').inputValue(), duid(2));
  await sheet(page).getByLabel('DUID').fill(duid(3));
  await press(sheet(page), 'Save');
  await sheet(page).getByText(duid(3)).waitFor();
}, at(lan6.cidr));
