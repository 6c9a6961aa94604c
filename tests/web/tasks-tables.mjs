// Everyday tasks with the tables, the search and the layout. Each result is compared with the API.
import {api, check, flow, heading, live, newPage, row, until, url, way} from './browser.mjs';
import {boxOf, dialog, exported, pick, press, untilEqual} from './steps.mjs';

const vrf = 't-main';
const home = `#/vrf/${vrf}`;
const users = `${home}/net/10.10.20.0/24`;
const laptop = {width: 1366, height: 657};

for (const name of [vrf, 't-other']) await api('vrfs', {name});
const networks = await api('transactions', {operations: [
  ['London', '', '10.10.0.0/16', '', 'London supernet'],
  ['London', '10', '10.10.10.0/24', 'Internal', 'Management'],
  ['London', '20', '10.10.20.0/24', 'Internal', 'Users'],
  ['London', '120', '10.10.12.0/24', 'Acme', 'Phones'],
  ['London', '1200', '10.10.200.0/27', 'Globex', '=DMZ, "outer"'],
  ['Leeds', '', '10.20.0.0/16', '', 'Leeds supernet'],
  ['Leeds', '120', '10.20.12.0/24', 'Acme', 'Phones'],
  ['Leeds', '30', '10.20.120.0/26', 'Acme', 'Servers (DR for London)'],
  ['Londonderry', '', '10.30.0.0/16', '', 'Derry supernet'],
  ['Londonderry', '120', '10.30.12.0/24', 'Globex', 'Phones'],
  ['', '', '2001:db8:10::/48', '', 'IPv6'],
].map(([site, vlan, cidr, customer, description]) => ({op: 'network.create', vrf, cidr, description,
  metadata: Object.fromEntries(Object.entries({site, vlan, customer}).filter(([, one]) =>
    one))}))});
const idOf = (cidr) => networks.find((one) => one.cidr === cidr).id;
const usersId = idOf('10.10.20.0/24');
await api(`networks/${usersId}`, {gateway: '10.10.20.1'}, 'PATCH');
await api(`networks/${usersId}/reservations`,
    {start: '10.10.20.100', end: '10.10.20.200', reason: 'DHCP pool'});
await api('transactions', {operations: Array.from({length: 40}, (_, i) => ({op: 'allocation.create',
  network_id: usersId, ip: `10.10.20.${i + 2}`, hostname: `desk-${String(i + 2).padStart(3, '0')}`,
  description: `Second floor, desk ${i + 2}`, tags: ['office'], metadata: {switch: 'lon-sw1',
    port: `Gi1/0/${42 - i}`, mac: `02:7a:2b:3c:4d:${(i + 2).toString(16).padStart(2, '0')}`}}))});
await api('allocations', {network_id: idOf('10.20.120.0/26'), count: 60, contiguous: false});
const other = await api('networks', {vrf: 't-other', cidr: '10.10.10.0/24'});
await api('allocations', {network_id: other.id, ip: '10.10.10.5', hostname: 'elsewhere'});

const tree = (page) => page.getByRole('treegrid');
const addresses = (page) => page.getByRole('grid', {name: 'Addresses'});
const tableOf = (page, name) => page.locator(`[data-table=${name}]`);
const address = (page, ip) => page.locator(`[data-key="${ip}"]`);
const cidrsOf = async (query) => (await api(`networks?vrf=${vrf}&${query}`)).map(({cidr}) => cidr);

/** Waits until the table starts with these rows, or has exactly these rows. */
async function listed(grid, expected, isComplete = true) {
  let found = [];
  await until('the rows are listed', async () => {
    found = await grid.locator('.object .first').allTextContents();
    return String(isComplete ? found : found.slice(0, expected.length)) === String(expected);
  }).catch(() => check(false, `the table has ${found} instead of ${expected}`));
}

async function search(page, text) {
  await page.getByRole('combobox', {name: 'Search'}).fill(text);
  return page.getByRole('listbox').getByRole('option');
}

await flow('task: find VLAN 120 in London', async (page) => {
  const london = await cidrsOf('site=London&vlan=120');
  const all = (await cidrsOf('vlan=120')).sort();
  check(london.length === 1 && all.length === 3, 'the test data is different');
  await page.getByText('11 networks', {exact: true}).first().waitFor();
  for (const [filter, expected] of [['site=London vlan=120', london], ['VLAN 120', all],
    ['site London 120', london], ['120', all], ['Site=london vlan=120', london]]) {
    await page.getByLabel('Filter networks').fill(filter);
    await listed(tree(page), expected);
  }
  await page.getByText('1 of 11 networks').waitFor();
}, {hash: `${home}/networks`});

await flow("task: list one site's or customer's subnets", async (page) => {
  const filter = page.getByLabel('Filter networks');
  await filter.fill('site=London');
  await listed(tree(page), ['10.10.0.0/16', '10.10.10.0/24', '10.10.12.0/24', '10.10.20.0/24',
    '10.10.200.0/27']);
  await page.getByText(`${(await cidrsOf('site=London')).length} of 11 networks`).waitFor();
  await filter.fill('customer=Acme');
  await listed(tree(page), await cidrsOf('metadata.customer=Acme'));
  await filter.fill('10.20.120.7');
  await listed(tree(page), await cidrsOf('contains=10.20.120.7'));
  await filter.fill('rack=none');
  await row(page, 'No networks match the filter.').waitFor();
}, {hash: `${home}/networks`});

await flow('task: show custom columns', async (page) => {
  await press(tableOf(page, 'networks'), 'Columns');
  await tableOf(page, 'networks').getByLabel('Customer').check();
  await tree(page).getByRole('columnheader', {name: 'Customer'}).waitFor();
  await page.evaluate((hash) => (location.hash = hash), users);
  await address(page, '10.10.20.2').waitFor();
  check(await addresses(page).getByRole('columnheader', {name: 'Lease'}).count() === 0,
      'an empty column is shown');
  await press(tableOf(page, 'addresses'), 'Columns');
  for (const name of ['Description', 'Switch', 'Port'])
    await tableOf(page, 'addresses').getByLabel(name, {exact: true}).setChecked(
        name !== 'Description');
  await page.reload();
  const {allocation} = await api(`addresses/10.10.20.2?vrf=${vrf}`);
  for (const value of Object.values(allocation.metadata))
    await address(page, '10.10.20.2').getByText(value).waitFor();
  check(await addresses(page).getByRole('columnheader', {name: 'Description'}).count() === 0,
      'a hidden column is shown');

  const name = addresses(page).getByRole('columnheader', {name: 'Address', exact: true});
  const before = await boxOf(name);
  await name.locator('.resize').hover();
  await page.mouse.down();
  await page.mouse.move(before.x + before.width + 60, before.y + 10, {steps: 3});
  await page.mouse.up();
  await until('the column is wider', async () => (await boxOf(name)).width > before.width + 50);
  await page.evaluate((hash) => (location.hash = hash), `${home}/networks`);
  await row(page, '10.10.20.0/24').getByText('Internal').waitFor();
}, {hash: `${home}/networks`});

await flow('task: sort by a column', async (page) => {
  const port = (one) => Number(one.metadata.port.split('/').at(-1));
  const byPort = (await api(`allocations?network_id=${usersId}`)).sort((a, b) => port(a) - port(b))
      .map(({ip}) => ip);
  const button = addresses(page).getByRole('button', {name: 'Port'});
  await button.click();
  await listed(addresses(page), byPort.slice(0, 10), false);
  await button.click();
  await listed(addresses(page), byPort.reverse().slice(0, 10), false);
  await button.click();
  await address(page, '10.10.20.1').getByText('Gateway').waitFor();
}, {hash: `${users}?addresses.columns=name,port`});

await flow('task: find a MAC in four notations', async (page) => {
  const [{ip, hostname}] = await api('allocations?mac=027a2b3c4d05');
  for (const text of ['02:7a:2b:3c:4d:05', '02-7A-2B-3C-4D-05', '027a.2b3c.4d05', '027A2B3C4D05',
    '3c4d05', '3C-4D-05', '2b3c.4d05']) {
    const options = await search(page, text);
    await options.getByText(`${hostname} · mac: 02:7a:2b:3c:4d:05`).waitFor();
    await (await search(page, '')).first().waitFor({state: 'hidden'});
  }
  await page.getByLabel('Filter addresses').fill('4d05');
  await listed(addresses(page), [ip]);
}, {hash: users});

await flow('task: tag 30 hosts', async (page) => {
  await page.getByLabel('Select 10.10.20.2', {exact: true}).click();
  await addresses(page).evaluate((grid) => (grid.scrollTop = 26 * 28));
  await address(page, '10.10.20.31').click({modifiers: ['Shift']});
  await page.getByText('30 selected').waitFor();
  await page.getByRole('button', {name: 'Edit selected'}).click();
  await page.getByLabel('Add tags').fill('PCI scope');
  await page.getByRole('button', {name: 'Save'}).click();
  await page.getByText('30 selected').waitFor({state: 'hidden'});
  const tagged = await api(`allocations?network_id=${usersId}&tag=PCI%20scope&tag=office`);
  check(tagged.length === 30 && tagged.at(-1).ip === '10.10.20.31', `${tagged.length} are tagged`);
}, {hash: users});

await flow('the rows that match a filter are selected and released by keyboard', async (page) => {
  const network = idOf('10.10.12.0/24');
  await api('allocations', {network_id: network, count: 3, contiguous: false, tags: ['old']});
  await api('allocations', {network_id: network, hostname: 'stays'});
  await page.getByLabel('Filter addresses').fill('tag=old');
  await page.getByText('3 of 4 allocations').waitFor();
  await page.keyboard.press('Enter');
  await page.keyboard.press('Control+a');
  await page.getByText('3 selected').waitFor();
  await page.keyboard.press('Delete');
  await page.getByRole('dialog').getByRole('button', {name: /^Release/}).click();
  await page.getByText('0 of 1 allocation').waitFor();
  const left = await api(`allocations?network_id=${network}`);
  check(String(left.map(({hostname}) => hostname)) === 'stays', `${left.length} are left`);
}, {hash: `${home}/net/10.10.12.0/24`});

await flow('task: carve /64s from a /48', async (page) => {
  await page.locator('.page-head .first').getByText('Add subnet').click();
  await page.getByLabel('CIDR or size').fill('64');
  await page.getByLabel('Number of subnets').fill('8');
  await page.getByRole('dialog').getByRole('button', {name: 'Create', exact: true}).click();
  await page.locator('.facts').getByText('8 of 65,536 /64s').waitFor();
  const subnets = page.getByRole('grid', {name: 'Subnets'});
  const children = await api(`networks/${idOf('2001:db8:10::/48')}/children`);
  check(children.length === 8, `there are ${children.length} subnets`);
  await listed(subnets, children.map(({cidr}) => cidr));
  await subnets.getByText('2001:db8:10:8000::/49').waitFor();
}, {hash: `${home}/net/2001:DB8:10:0::/48`});

await flow('task: export the current view', async (page) => {
  const linesOf = async (name) =>
    (await exported(tableOf(page, name), 'CSV file')).toString().trim().split('\r\n');
  await listed(tree(page), (await cidrsOf('metadata.customer=Globex')).reverse());
  const [names, ...lines] = await linesOf('networks');
  check(names.startsWith('cidr,description,') && names.split(',').includes('customer'), names);
  check(lines.length === 2 && lines[1].startsWith('10.10.200.0/27,"\'=DMZ, ""outer""",'), lines);
  await page.evaluate((hash) => (location.hash = hash), users);
  await address(page, '10.10.20.2').waitFor();
  const hosts = await linesOf('addresses');
  const all = await api(`allocations?network_id=${usersId}`);
  check(hosts.length === all.length + 1, `the file has ${hosts.length} lines`);
  const port = hosts[0].split(',').indexOf('port');
  check(port > 0 && hosts.at(-1).includes(all.at(-1).metadata.port), hosts[0]);
}, {hash: `${home}/networks?networks.filter=customer%3DGlobex&networks.sort=-cidr`});

await api('vrfs', {name: 't-export'});
const texts = ['-5', "'=x", ' a ', 'none', 'db'];
const exportedNetwork = await api('networks', {vrf: 't-export', cidr: '10.77.0.0/24', pool: true,
  threshold_percent: 70, tags: ['a,b'], metadata: {Location: 'Oslo', used: 'yes', note: ''}});
for (const text of texts) {
  await api('allocations', {network_id: exportedNetwork.id, name: text, description: text,
    comments: `${text}\nmore`, metadata: {type: text, Rack: text}});
}
await api('allocations', {network_id: exportedNetwork.id, hostname: 'web', name: 'Shop', count: 4,
  contiguous: true, ttl_hours: 24});

await flow('task: import an exported table again', async (page) => {
  const url = (path) => `${way.api}/api/v1/${path}`;
  const headers = way.token ? {Authorization: `Bearer ${way.token}`} : {};
  const plan = async () => (await (await fetch(url('export?vrf=t-export'), {headers})).text())
      .replace(/,"revision":"[^"]+"/g, '');
  const before = await plan();
  await tableOf(page, 'addresses').getByText('10.77.0.5').waitFor();
  const files = [await exported(tableOf(page, 'addresses'), 'CSV file')];
  await page.evaluate(() => (location.hash = '#/vrf/t-export/networks'));
  await tree(page).getByRole('link', {name: '10.77.0.0/24'}).waitFor();
  files.unshift(await exported(tableOf(page, 'networks'), 'CSV file'));
  for (const {id} of await api(`allocations?network_id=${exportedNetwork.id}`))
    await api(`allocations/${id}/release`, {});
  await api(`networks/${exportedNetwork.id}`, undefined, 'DELETE');
  for (const body of files) {
    const report = await (await fetch(url('import?format=auto'),
        {method: 'POST', body, headers: {...headers, 'Content-Type': 'text/csv'}})).json();
    check(report.created > 0 && report.warnings.length === report.created &&
      report.warnings.every(({detail}) => detail.endsWith('creates it again')), JSON.stringify(report));
  }
  const after = await plan();
  check(after === before, `${before} became ${after}`);
}, {hash: '#/vrf/t-export/net/10.77.0.0/24'});

await flow('task: share a link', async (page, noise) => {
  await page.getByLabel('Filter networks').fill('vlan=120');
  await page.getByText('3 of 19 networks').waitFor();
  await tree(page).getByRole('button', {name: 'Site'}).click();
  await press(tableOf(page, 'networks'), 'Columns');
  await tableOf(page, 'networks').getByLabel('Customer').check();
  await pick(page, 'View an earlier time', 'Account');
  await page.getByLabel('As of').fill('2999-01-01T09:00');
  await page.getByRole('button', {name: 'View', exact: true}).click();
  await page.getByText('(2999-01-01 00:00 UTC)').waitFor();
  check(page.url().includes('at=2999-01-01T00:00:00Z'), page.url());
  const colleague = await newPage({timezoneId: 'America/New_York'}, noise);
  await colleague.goto(page.url());
  await colleague.getByText('2998-12-31 19:00 in your time zone (2999-01-01 00:00 UTC)').waitFor();
  const bySite = (await api(`networks?vrf=${vrf}&vlan=120&at=2999-01-01T00:00:00Z`))
      .sort((a, b) => a.metadata.site.localeCompare(b.metadata.site));
  await listed(tree(colleague), bySite.map(({cidr}) => cidr));
  await row(colleague, '10.30.12.0/24').getByText('Globex').waitFor();
  await colleague.context().close();
}, {hash: `${home}/networks`, timezoneId: 'Asia/Tokyo'});

await flow('task: list nearly full subnets', async (page) => {
  // Only four addresses are not reserved.
  const {id} = await api('networks', {vrf, cidr: '10.30.50.0/28', threshold_percent: 80});
  await api(`networks/${id}/reservations`, {start: '10.30.50.5', end: '10.30.50.14'});
  await api('allocations', {network_id: id, count: 4, contiguous: false});
  await page.getByRole('button', {name: 'Running out'}).click();
  const full = (await api(`stats/fullest?vrf=${vrf}`)).filter((one) => one.used_percent >= 80);
  check(full.length === 2 && full[0].threshold_reached, JSON.stringify(full));
  await listed(tree(page), full.map(({cidr}) => cidr));
  for (const {cidr, capacity: {supplies: [{used, size}]}} of full)
    await row(page, cidr).getByTitle('Running out').getByText(`${used} of ${size}`).waitFor();
}, {hash: `${home}/networks`});

await flow('task: use a phone', async (page) => {
  await heading(page, '10.10.20.0/24');
  await address(page, '10.10.20.2').getByText('desk-002').waitFor();
  check(await page.evaluate(() => document.documentElement.scrollWidth) <= 360, 'it is too wide');
  await page.getByRole('button', {name: 'Allocate', exact: true}).tap();
  await page.getByRole('dialog').getByRole('button', {name: /^Allocate 10\./}).tap();
  await heading(page, '10.10.20.42');
  check((await api(`addresses/10.10.20.42?vrf=${vrf}`)).allocation, 'it was not allocated');
}, {hash: users, viewport: {width: 360, height: 740}, hasTouch: true});

await flow('task: use dark mode', async (page) => {
  const isDark = () => page.evaluate(() =>
    Number(/\d+/.exec(getComputedStyle(document.body).backgroundColor)[0]) < 64);
  await heading(page, '10.10.20.0/24');
  check(!await isDark(), 'it starts dark');
  await pick(page, 'Use the dark theme', 'Account');
  await page.reload();
  const {allocated_ips: count} = await api(`networks/${usersId}/stats`);
  await page.getByText(`${count} allocations`, {exact: true}).waitFor();
  check(await isDark(), 'the choice was not kept');
}, {hash: users});

await flow('task: use a small laptop', async (page) => {
  const host = address(page, '10.10.20.5');
  await host.waitFor();
  const before = await boxOf(host);
  await host.click();
  await heading(page, '10.10.20.5');
  await until('the row is where it was', async () => (await boxOf(host)).y === before.y);
  check(before.y + before.height < laptop.height, 'the row is below the screen');
  const {allocation} = await api(`addresses/10.10.20.5?vrf=${vrf}`);
  for (const cell of [host.getByText(allocation.description),
    tree(page).getByText('Leeds supernet')])
    check(await cell.evaluate((one) => one.scrollWidth <= one.clientWidth), 'a description is cut');
  await (await search(page, 'desk-00')).first().waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('listbox').waitFor({state: 'hidden'});
  check(page.url().includes('sel=10.10.20.5'), 'Escape has closed the address panel too');
  await pick(page, 'Hide map');
  await page.locator('canvas').waitFor({state: 'hidden'});
}, {hash: users, viewport: laptop});

await flow('task: use Back', async (page) => {
  const acme = await cidrsOf('metadata.customer=Acme');
  await heading(page, '10.30.0.0/16');
  await page.getByLabel('Filter networks').fill('customer=Acme');
  await listed(tree(page), acme);
  await page.getByText('10.30.192.0', {exact: true}).waitFor();
  await page.locator('canvas').press('End');
  await page.keyboard.press('Enter');
  const zoomed = page.getByRole('button', {name: '10.30.255.0/24'});
  await zoomed.waitFor();
  await row(page, acme[0]).click();
  await heading(page, acme[0]);
  await page.goBack();
  await zoomed.waitFor();
  await page.goBack();
  await zoomed.waitFor({state: 'detached'});
  await heading(page, '10.30.0.0/16');
  await listed(tree(page), acme);
  await page.goBack();
  await row(page, '10.30.0.0/16').waitFor();
  await untilEqual(() => page.getByLabel('Filter networks').inputValue(), '');
}, {hash: `${home}/net/10.30.0.0/16`});

await flow("task: see a colleague's change live", async (page) => {
  await live(page);
  await page.getByText('No allocations match the filter.').waitFor();
  const made = await api('allocations',
      {network_id: idOf('10.10.200.0/27'), hostname: 'fw-1', count: 15});
  await address(page, made.ip).getByText('fw-1').waitFor();
  await page.locator('.facts').getByText('15 of 30').waitFor();
  await api('allocations', {network_id: idOf('10.10.200.0/27'), count: 12, contiguous: false});
  await row(page, '10.10.200.0/27').getByTitle('Running out: Static, 27 of 30').waitFor();
}, {hash: `${home}/net/10.10.200.0/27?addresses.filter=fw`});

await flow('task: print a subnet', async (page) => {
  await address(page, '10.10.20.2').waitFor();
  await page.emulateMedia({media: 'print'});
  await listed(addresses(page), (await api(`allocations?network_id=${usersId}`)).map(({ip}) => ip));
  await address(page, '10.10.20.41').getByText('lon-sw1').waitFor();
  await page.getByRole('row', {name: '10.10.20.100–200 Reserved: DHCP pool'}).waitFor();
  check(!await tree(page).isVisible(), 'the tree is printed');
}, {hash: users, isAlone: true});

await flow('task: find an address in another VRF', async (page) => {
  const {allocation} = await api('addresses/10.10.10.5?vrf=t-other');
  const options = await search(page, '10.10.10.5');
  await options.nth(0).filter({hasText: allocation.hostname}).getByText('VRF t-other').waitFor();
  await options.nth(1).filter({hasText: 'Allocate this free'}).getByText(`VRF ${vrf}`).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('complementary').getByText(allocation.hostname).waitFor();
  check(page.url().includes('#/vrf/t-other/net/10.10.10.0/24'), page.url());
}, {hash: `${home}/networks`});

await flow('an address with a prefix length opens the address', async (page) => {
  await search(page, '10.10.20.5/24');
  await page.keyboard.press('Enter');
  await page.getByRole('complementary').getByText('desk-005').waitFor();
}, {hash: `${home}/networks`});

await flow('Enter works while the code of the search is still loading', async (page) => {
  // The browser finishes imports of one module in a random order, so one attempt proves little.
  for (let attempt = 0; attempt < 5; ++attempt) {
    let release;
    const released = new Promise((done) => (release = done));
    await page.route('**/search.js', (route) => released.then(() => route.continue()), {times: 1});
    await page.goto('about:blank');
    await page.goto(`${url}/${home}/networks`);
    await search(page, '10.10.20.5');
    await page.keyboard.press('Enter');
    release();
    await heading(page, '10.10.20.5');
  }
}, {isAlone: true});

await flow('a search shows all its results in a table', async (page) => {
  await (await search(page, 'desk-0')).getByText('Show all results').click();
  await page.getByText('40 results').waitFor();
  await page.getByLabel('Filter results').fill('port=Gi1/0/3');
  await page.getByRole('row', {name: `desk-041 ${vrf} allocation hostname: desk-041`}).click();
  await heading(page, '10.10.20.41');
}, {hash: `${home}/networks`});

// ---- changes to existing hosts and networks ----
await api('vrfs', {name: 't-moves'});
const moves = '#/vrf/t-moves';
const [, office, , ipv6] = await api('transactions', {operations:
  ['10.40.0.0/16', '10.40.1.0/24', '10.40.2.0/24', '2001:db8:40::/64'].map((cidr) =>
    ({op: 'network.create', vrf: 't-moves', cidr}))});
const laptopLease = await api('allocations', {network_id: office.id, ip: '10.40.1.5', ttl: 864_000,
  hostname: 'loaner', owner: 'bob', tags: ['lab'], mac: '02:00:00:00:40:05',
  metadata: {desk: '7'}});
await api('allocations', {network_id: office.id, ip: '10.40.1.6', hostname: 'printer'});
const holderOf = async (ip) => (await api(`addresses/${ip}?vrf=t-moves`)).allocation;
const click = (page, name) => page.getByRole('button', {name, exact: true}).last().click();

await flow('a host moves to another network with its details and its lease', async (page) => {
  await click(page, 'Move');
  await page.getByLabel('New address').fill('.6');
  await click(page, 'Move');
  await page.getByRole('alert').getByText('printer').waitFor();
  check((await holderOf('10.40.1.5')).id === laptopLease.id, 'a refused move released the address');
  await page.getByLabel('New address').fill('10.40.2.9');
  await click(page, 'Move');
  await heading(page, '10.40.2.9');
  const moved = await holderOf('10.40.2.9');
  for (const key of ['hostname', 'owner', 'tags', 'metadata', 'expires_at'])
    check(JSON.stringify(moved[key]) === JSON.stringify(laptopLease[key]), `${key} has changed`);
  check(!await holderOf('10.40.1.5'), 'the old address is still allocated');
}, {hash: `${moves}/net/10.40.1.0/24?sel=10.40.1.5`});

await flow('a renewal warns before it shortens a lease, and accepts weeks', async (page) => {
  await pick(page.getByRole('complementary'), 'Renew');
  await page.getByLabel('New lease duration').fill('1 d');
  await page.getByRole('dialog').getByRole('button', {name: 'Renew'}).click();
  await page.getByRole('button', {name: 'Shorten the lease'}).waitFor();
  await page.getByLabel('New lease duration').fill('2 weeks');
  await click(page, 'Renew');
  await page.getByText('Renewed 10.40.2.9.').waitFor();
  const days = (Date.parse((await holderOf('10.40.2.9')).expires_at) - Date.now()) / 86_400_000;
  check(Math.round(days) === 14, `${days} days are left`);
}, {hash: `${moves}/net/10.40.2.0/24?sel=10.40.2.9`});

await flow('forms complete a short address with the prefix of the network', async (page) => {
  await click(page, 'Edit');
  await page.getByLabel('Gateway').fill('.254');
  await click(page, 'Save');
  await page.getByText('Saved 10.40.1.0/24.').waitFor();
  check((await api(`networks/${office.id}`)).gateway === '10.40.1.254', 'the gateway is wrong');
  await page.goto(page.url().replace(office.cidr, ipv6.cidr));
  await click(page, 'Allocate 2001:db8:40::1');
  await page.getByRole('dialog').getByLabel('Address', {exact: true}).fill('::11');
  await press(dialog(page), 'Allocate');
  await heading(page, '2001:db8:40::11');
}, {hash: `${moves}/net/10.40.1.0/24`});

await flow('a phone shows the bulk actions, and a release names its hosts', async (page) => {
  const all = addresses(page).getByLabel('Select all');
  await address(page, '10.40.1.6').waitFor();
  await all.evaluate((box) => {
    box.scrollIntoView({block: 'center'});
    box.click();
  });
  const {y, height} = await boxOf(page.getByRole('button', {name: 'Release'}));
  check(y + height <= 657, `the bulk actions are below the screen, at ${y}`);
  await click(page, 'Release');
  await page.getByRole('dialog').getByRole('row', {name: '10.40.1.6 printer'}).waitFor();
}, {hash: `${moves}/net/10.40.1.0/24`, viewport: {width: 360, height: 657}});

await flow('the planner marks used space and links to the planner of the parent', async (page) => {
  await page.getByRole('cell', {name: 'has used addresses'}).waitFor();
  await page.getByRole('link', {name: 'planner of 10.40.0.0/16'}).click();
  await page.getByRole('button', {name: 'Split 10.40.1.0/24'}).waitFor();
}, {hash: `${moves}/plan/10.40.1.0/24`});

await flow('a link to a missing network leads to the network that contains it', async (page) => {
  await page.getByText('Its addresses are part of').getByRole('link').click();
  await heading(page, '10.40.1.0/24');
}, {hash: `${moves}/net/10.40.1.0/25`});

for (const site of ['Illii', 'WMWMW']) await api('vlans', {name: 'widths', metadata: {site}});
await flow('a column fits the widest of equally long values', async (page) => {
  await page.getByLabel('Filter VLANs').fill('widths');
  await page.getByText(/^2 of \d+ VLANs/).waitFor();
  const cell = page.getByRole('gridcell', {name: 'WMWMW'}).last();
  check(await cell.evaluate((one) => one.scrollWidth <= one.clientWidth), 'the site is truncated');
}, {hash: `${moves}/vlans`});
