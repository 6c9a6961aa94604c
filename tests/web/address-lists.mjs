// The addresses of a parent network and of a whole VRF, and what the address panel relates to them.
import {api, check, flow, heading} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, listedIn, press, untilEqual} from './steps.mjs';

const vrf = 'lists';
const home = `#/vrf/${vrf}`;
const [parent, desks, phones, unscanned, ipv6] =
  ['10.62.0.0/16', '10.62.1.0/24', '10.62.2.0/24', '10.63.0.0/24', '2001:db8:62::/64'];
const goTo = (page, hash) => page.evaluate((wanted) => (location.hash = wanted), hash);
const table = (page) => page.locator('[data-table=addresses]');
const sheet = (page) => page.getByRole('complementary');
const column = (page, name) => table(page).getByRole('columnheader', {name, exact: true});
const holder = async (ip) => (await api(`addresses/${ip}?vrf=${vrf}`)).allocation;
const mac = (host) => `02:00:00:62:00:0${host}`;
const listed = (page, ...keys) => listedIn(table(page), keys);

await api('vrfs', {name: vrf});
const networks = await api('transactions', {operations: [[parent], [desks, {site: 'Whitby'}],
  [phones, {site: 'Whitby', vlan: '622'}], [unscanned], [ipv6]].map(([cidr, metadata]) =>
  ({op: 'network.create', vrf, cidr, metadata}))});
await api('transactions', {operations: [[2, '10.62.2.5', 'phone'], [2, '10.62.2.6', 'gone'],
  [1, '10.62.1.5', 'dual.lists.example', {mac: mac(1), tags: ['pinned']}],
  [1, '10.62.1.6', 'never'], [3, '10.63.0.5', 'remote'],
  [4, '2001:db8:62::5', 'dual.lists.example'], [4, '2001:db8:62::6', undefined, {mac: mac(1)}],
].map(([at, ip, hostname, more]) =>
  ({op: 'allocation.create', network_id: networks[at].id, ip, hostname, ...more}))});

await flow('columns that are chosen in one network stay there', async (page) => {
  await press(table(page), 'Columns');
  await table(page).getByLabel('Comments').check();
  await column(page, 'Comments').waitFor();
  await page.getByRole('treegrid').getByRole('row', {name: phones}).click();
  await listed(page, '10.62.2.5', '10.62.2.6');
  await untilEqual(() => column(page, 'Comments').count(), 0);

  // The first scan adds its column to the chosen ones.
  const seen = (days, ...hosts) => api('observations', {vrf, trust: true, hosts: hosts.map((ip) =>
    ({ip, seen_at: new Date(Date.now() - days * 86_400_000).toISOString()}))});
  await seen(60, '10.62.2.6');
  await seen(0, '10.62.1.5', '10.62.1.9', '10.62.2.5', '10.62.2.9');
  await page.getByRole('treegrid').getByRole('row', {name: desks}).click();
  for (const name of ['Comments', 'Discovery']) await column(page, name).waitFor();
  await press(table(page), 'Columns');
  await press(table(page), 'Use in all networks');
  await goTo(page, `${home}/net/${unscanned}`);
  await listed(page, '10.63.0.5');
  await column(page, 'Comments').waitFor();
}, {hash: `${home}/net/${desks}`});

await flow('a parent network lists the addresses and findings of its subnets', async (page) => {
  await listed(page, '10.62.1.5', '10.62.1.6', '10.62.1.9', '10.62.2.5', '10.62.2.6', '10.62.2.9');
  await page.getByText('4 allocations, 2 unknown hosts').waitFor();
  await table(page).getByRole('link', {name: phones}).first().waitFor();
  await checkAccessible(page, 'main');
  await press(page, '2 unknown');
  await listed(page, '10.62.1.9', '10.62.2.9');
  await table(page).getByLabel('Select all').click();
  await press(page, 'Adopt selected');
  await page.getByText('Adopted 2 hosts.').waitFor();
  checkEqual([(await holder('10.62.1.9')).network_id, (await holder('10.62.2.9')).network_id],
      [networks[1].id, networks[2].id]);
}, {hash: `${home}/addresses/${parent}`});

await flow('the filter of addresses finds what the search finds', async (page) => {
  for (const text of ['VLAN 622', 'tag pinned', 'site=whitby', 'discovery=unseen', 'vlan=622']) {
    const {results} = await api(`search?vrf=${vrf}&broad=true&q=${encodeURIComponent(text)}`);
    const found = results.flatMap(({allocation}) => allocation?.ip ?? []).sort();
    check(found.length > 0, `the search finds nothing for ${text}`);
    await page.getByLabel('Filter addresses').fill(text);
    await listed(page, ...found);
  }
}, {hash: `${home}/addresses`});

// The default VRF has three networks with two old hosts each. The third network is never scanned.
await api('observations', {trust: true, hosts: [{ip: '10.64.1.1'}, {ip: '10.64.2.1'},
  {ip: '10.64.2.2', seen_at: new Date(Date.now() - 60 * 86_400_000).toISOString()}]});
await api('allocations', {cidr: '10.64.1.0/24', hostname: 'newer-than-the-scan'});

await flow('a new host is not silent in the table of its network', async (page) => {
  await page.getByLabel('Filter addresses').fill('discovery=silent');
  await listed(page, '10.64.1.2');
  await page.getByLabel('Filter addresses').fill('discovery!=silent');
  await listed(page, '10.64.1.1', '10.64.1.3');
}, {hash: '#/vrf/default/net/10.64.1.0/24'});

await flow('task: find and release silent hosts everywhere', async (page) => {
  await page.getByRole('link', {name: 'All addresses'}).click();
  await table(page).getByText('10.64.3.2').waitFor();
  await checkAccessible(page, 'main');
  await press(page, 'Silent hosts');
  await listed(page, '10.64.1.2', '10.64.2.2');
  await table(page).getByLabel('Select all').click();
  await press(page, 'Release selected');
  await dialog(page).getByRole('button', {name: /^Release/}).click();
  await listed(page);
  checkEqual((await api('addresses?vrf=default')).map(({ip}) => ip),
      ['10.64.1.1', '10.64.1.3', '10.64.2.1', '10.64.3.1', '10.64.3.2']);
}, {hash: '#/vrf/default/networks'});

await flow("task: see a host's other addresses", async (page) => {
  const others = sheet(page).getByRole('region', {name: 'Other addresses of this host'});
  await others.getByText('Same MAC address').waitFor();
  await untilEqual(() => others.getByRole('link').allTextContents(),
      ['2001:db8:62::5', '2001:db8:62::6']);
  await others.getByRole('link').first().click();
  await heading(page, ipv6);
  await others.getByRole('link', {name: '10.62.1.5'}).waitFor();
}, {hash: `${home}/net/${desks}?sel=10.62.1.5`});

await api('services/lists-dns', {kind: 'dns', state: 'ok', vrf, target: 'lists.example'}, 'PUT');
await api('services/lists-dhcp', {kind: 'dhcp', state: 'failing', vrf}, 'PUT');
await api(`allocations/${(await holder('10.62.1.5')).id}`, {owner: 'finance'}, 'PATCH');

await flow('the panel shows the synchronizers and the history of an address', async (page) => {
  for (const text of ['lists-dns is up to date', 'lists-dhcp is failing', 'changed the owner'])
    await sheet(page).getByText(text).waitFor();
  await checkAccessible(page, 'aside');
  await goTo(page, `${home}/net/${desks}?sel=10.62.1.9`);
  await sheet(page).getByText('No record without a hostname').waitFor();
}, {hash: `${home}/net/${desks}?sel=10.62.1.5`});

for (const {id, name} of await api('services'))
  if (name.startsWith('lists-')) await api(`services/${id}`, undefined, 'DELETE');
