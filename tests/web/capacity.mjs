// What runs out and when: the overview, a network's header, its chart and the map of a parent.
import {api, check, flow, heading, live, row} from './browser.mjs';
import {boxOf, checkAccessible, checkEqual, dialog, enter, exported, listedIn, pane, press,
  untilEqual} from './steps.mjs';

const growing = '10.1.0.0/24'; // check.py has allocated 17 addresses every 30 days.
const [busy, unseen] = ['10.7.0.0/24', '10.8.0.0/24'];
const at = (path) => ({hash: `#/vrf/default/${path}`});
const goTo = (page, path) => page.evaluate((hash) => (location.hash = hash), at(path).hash);
const region = (page, name) => page.getByRole('region', {name});
const problems = (page) => region(page, 'Needs attention').getByRole('listitem');
const factsAre = (page, expected) =>
  untilEqual(async () => (await page.locator('.top .facts :is(dt, dd)').allTextContents())
      .slice(0, expected.length), expected);

async function addPool(cidr, description, first, last) {
  const {id} = await api('networks', {cidr, description});
  await api(`networks/${id}/reservations`,
      {start: cidr.replace('0/24', first), end: cidr.replace('0/24', last), tags: ['dhcp']});
  return id;
}

async function addServers(cidr) {
  const {id} = await api('networks', {cidr});
  await api('allocations', {network_id: id, count: 240});
  return id;
}

for (const cidr of ['10.0.0.0/8', '10.0.0.0/10', '10.16.0.0/16']) await api('networks', {cidr});
const busyId = await addPool(busy, '<b>Wi-Fi', 100, 199);
const unseenId = await addPool(unseen, 'Guests', 10, 254);

await flow('an unobserved pool is no alarm, and is called unknown', async (page) => {
  await region(page, 'Capacity').getByRole('row', {name: unseen}).waitFor();
  await region(page, 'Needs attention').waitFor();
  checkEqual(await problems(page).filter({hasText: '/24'}).count(), 0);
  await region(page, 'Capacity').getByRole('link', {name: '2 networks'}).click();
  await listedIn(pane(page), [busyId, unseenId]);
  await goTo(page, `details/${unseen}`);
  await factsAre(page, ['Static', '0 of 9 addresses', 'DHCP', 'No recent data']);
  checkEqual(await page.locator('.top .facts').getByText('Forecast').count(), 0);
  await region(page, 'Addresses').getByText('ipam observation import').waitFor();
}, at(''));

await flow('the overview learns of an exhausted pool, and lists it first', async (page) => {
  const rows = region(page, 'Capacity').locator('tbody tr');
  await rows.first().waitFor();
  await live(page);
  await api('observations', {trust: true,
    hosts: Array.from({length: 100}, (_, i) => ({ip: `10.7.0.${100 + i}`, evidence: 'lease'}))});
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
  await problems(page).getByText(`The DHCP pool of ${busy} is full.`).waitFor();
  await untilEqual(() => rows.locator('td').allTextContents(), [
    busy, '<b>Wi-Fi', '100 of 100 DHCP addresses', '', 'Full',
    growing, '', '221 of 254 addresses', '', '2 months',
    unseen, 'Guests', 'No DHCP data', '', '–']);
  await checkAccessible(page, '#network');
  await rows.nth(1).getByRole('link', {name: 'Show the chart'}).click();
  await factsAre(page, ['Static', '221 of 254 addresses', 'Forecast', 'Full in 2 months']);
  await row(page, busy).getByTitle('Running out: DHCP, 100 of 100').click();
  await factsAre(page, ['Static', '0 of 154 addresses', 'DHCP', '100 of 100 addresses',
    'DHCP forecast', 'Full']);
}, at(''));

await flow('a list shows the capacity, and sorts by usage and by the time left', async (page) => {
  const [{id}] = await api(`networks?cidr=${growing}`);
  for (const text of [`${busy} <b>Wi-Fi 100 of 100 DHCP addresses Full`,
    `${growing} 221 of 254 addresses 2 months`,
    `${unseen} Guests No DHCP data –`]) await row(page, text).waitFor();
  checkEqual(await page.getByRole('columnheader').allTextContents(),
      ['Selection', 'Network', 'Description', 'Usage', 'Full in']);
  for (const [column, ids] of [['Full in', [busyId, id]], ['Full in', [id, busyId]],
    ['Usage', [busyId, id]]]) {
    await press(page, column);
    await listedIn(pane(page), [...ids, unseenId]);
  }
  const [names, first] = String(await exported(pane(page), 'CSV file')).trim().split('\r\n');
  check(names.startsWith('cidr,description,site,vlan,tenant,used,free,') && names.endsWith(
      ',capacity_state,capacity_supply,capacity_used,capacity_size,full_in,capacity_unit'), names);
  check(/,100 of 100 DHCP addresses,0,.*,full,dhcp,100,100,[\d-]{10},addresses$/.test(first), first);
}, at('networks?networks.filter=/24'));

await flow('the preview of leases names the command that measures a pool', async (page) => {
  await press(page, 'Import');
  await enter(dialog(page),
      {Rows: `${Math.floor(Date.now() / 1000) + 3600} 02:00:00:00:00:01 10.8.0.20 phone *`});
  await press(dialog(page), 'Preview');
  await dialog(page).getByText('ipam observation import LEASE-FILE --server').waitFor();
}, {...at(''), isAlone: true});

await flow('the chart shows each week, exports them, and follows changes', async (page) => {
  const [{id}] = await api(`networks?cidr=${growing}`);
  const {weeks, exhaustion_date: date} = await api(`networks/${id}/usage`);
  const month =
    new Date(date).toLocaleDateString('en', {month: 'long', year: 'numeric', timeZone: 'UTC'});
  const name = `17 more addresses each month. Full around ${month}.`;
  const chart = page.getByRole('img', {name});
  const shows = (text) => page.locator('.growth').getByRole('status').getByText(text).waitFor();
  const showsWeek = (week) => shows(`${week.date}: ${week.used} of 254`);
  await shows('today: 221 of 254');
  await untilEqual(() => chart.evaluate((one) => one.clientHeight), 180);
  await chart.locator('.forecast').waitFor();
  await chart.hover({position: {x: 1, y: 90}});
  await showsWeek(weeks[0]);
  await chart.press('ArrowRight');
  await showsWeek(weeks[1]);
  await checkAccessible(page, 'main');
  checkEqual(String(await exported(region(page, name), 'CSV file')).trim().split('\r\n').slice(1),
      weeks.map((week) => `${growing},static,${week.date},${week.used},254,addresses`));
  await chart.focus();
  await live(page);
  await api('allocations', {network_id: id});
  await shows('today: 222 of 254');
  await page.locator('.chart:focus').waitFor();
  // A single week is no curve.
  await page.route('**/usage*', (route) =>
    route.fulfill({json: {supply: 'static', size: 254, weeks: weeks.slice(-1)}}));
  await api('allocations', {network_id: id});
  await page.locator('.chart').waitFor({state: 'detached'});
  await page.unroute('**/usage*');
}, at(`details/${growing}`));

/** Returns the RGBA colors in the middle of cells in the first row of a map. */
const colorsOf = (page, cells, y = 14) => page.locator('canvas').evaluate((canvas, at) => {
  const [columns, top] = at;
  const {data} = canvas.getContext('2d').getImageData(0, top, canvas.width, 1);
  return columns.map((column) => Math.floor(2 + ((canvas.width - 3) * (column + 0.5)) / 64))
      .map((x) => [...data.subarray(4 * x, 4 * x + 4)]);
}, [cells, y]);

await flow('the map of a /8 shades and marks what is inside its subnets', async (page) => {
  await page.locator('.legend').getByText('Running out').waitFor();
  const [empty, sparse, covered, low] = await colorsOf(page, [2, 1, 16, 7]);
  check(empty[3] < sparse[3] && covered[0] < sparse[0], `shades: ${empty}; ${sparse}; ${covered}`);
  check(low[0] > low[2] && sparse[0] < sparse[2], `only ${low} should be amber, not ${sparse}`);
  for (let cell = 0; cell < 7; ++cell) await page.locator('canvas').press('ArrowRight');
  await page.getByRole('status').getByText('of 10.7.0.0/16 in subnets, 1 subnet running out')
      .waitFor();
  await page.getByRole('row', {name: '10.64.0.0 – 10.255.255.255 Free, largest block 10.128.0.0/9'})
      .waitFor();
  await checkAccessible(page, '#network');
}, at('net/10.0.0.0/8'));

await flow('the map tells a DHCP pool from other reservations', async (page) => {
  const {id} = await api('networks', {cidr: '10.9.0.0/24'});
  for (const [first, tags] of [[10, ['dhcp']], [20, []]])
    await api(`networks/${id}/reservations`,
        {start: `10.9.0.${first}`, end: `10.9.0.${first + 5}`, tags});
  await page.evaluate(() => localStorage.setItem('ipam-map-style', 'compact'));
  await goTo(page, 'net/10.9.0.0/24');
  await page.locator('.legend').getByText('DHCP pool').waitFor();
  const [pool, other, free] = (await colorsOf(page, [12, 22, 40], 8)).map(String);
  checkEqual(new Set([pool, other, free]).size, 3);
  for (const text of ['10.9.0.10: reserved, DHCP pool', '10.9.0.20: reserved']) {
    for (let i = 0; i < 10; ++i) await page.locator('canvas').press('ArrowRight');
    await page.getByRole('status').getByText(text, {exact: true}).waitFor();
  }
}, at(''));

await flow('a phone shows the supplies, the forecast and the chart completely', async (page) => {
  for (const [path, last] of [['', 'td:has-text("2 months")'], [`details/${growing}`, '.chart'],
    [`net/${busy}`, '.facts dd:has-text("Full")']]) {
    await goTo(page, path);
    const {x, width} = await boxOf(page.locator(last));
    check(x + width <= 360, `${last} ends at ${x + width}`);
    await untilEqual(() => page.locator('html, .card, .part, .facts').evaluateAll((all) =>
      all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.className)), []);
    await checkAccessible(page, '#network');
  }
}, {viewport: {width: 360, height: 740}, isMobile: true});

await flow('three networks are named, and more share a row that leads to all', async (page) => {
  const ids = [busyId];
  const addUpTo = async (count) => {
    while (ids.length < count) ids.push(await addServers(`10.9.${ids.length}.0/24`));
  };
  await live(page);
  await addUpTo(3);
  await untilEqual(() => problems(page).filter({hasText: '/24'}).count(), 3);
  await addUpTo(9);
  await problems(page).filter({hasText: '9 subnets are running out.'}).getByRole('link').click();
  await heading(page, 'Networks');
  await listedIn(pane(page), ids);
}, at(''));

await flow('the search does not call an observed address free', async (page) => {
  await api('observations', {trust: true, hosts: [{ip: '10.8.0.5', hostname: 'camera'}]});
  for (const [ip, text] of [['10.8.0.5', 'camera · seen by discovery · unknown'],
    ['10.7.0.150', 'seen by discovery']]) {
    await page.getByRole('combobox', {name: 'Search'}).fill(ip);
    const options = page.locator('#found').getByRole('option');
    await options.first().filter({hasText: ip}).getByText(text).waitFor();
    checkEqual(await options.filter({hasText: ip}).count(), 1);
  }
}, at(''));

await flow('vacant reserved addresses are named beside the figure', async (page) => {
  const ids = [];
  for (const [i, [count, first]] of [[50, 55], [40, 55], [20, 2], [0, 2]].entries()) {
    const base = `10.12.${i}`;
    const {id} = await api('networks', {cidr: `${base}.0/24`, gateway: `${base}.1`});
    if (count) await api('allocations', {network_id: id, count});
    await api(`networks/${id}/reservations`, {start: `${base}.${first}`, end: `${base}.254`});
    ids.push(id);
  }
  await goTo(page, 'networks?networks.filter=10.12.0.0/22');
  await press(page, 'Usage');
  await listedIn(pane(page), ids);
  await untilEqual(() => pane(page).locator('.object .usage').allTextContents(),
      ['50 of 53, 200 reserved', '40 of 53, 200 reserved', '20 of 20, 233 reserved',
        'all 253 reserved']);
  await goTo(page, 'net/10.12.1.0/24');
  await factsAre(page, ['Static', '40 of 53, 200 reserved']);
  const mark = page.getByRole('img', {name: 'Running out: Static, 50 of 53, 200 reserved'});
  await mark.locator('svg').waitFor();
  checkEqual(await mark.textContent(), '');
}, at(''));

await flow('a phone names the reserved addresses if no others are left', async (page) => {
  const [{id}] = await api('networks?cidr=10.12.0.0/24');
  await api('allocations', {network_id: id, count: 3});
  await goTo(page, 'networks?networks.filter=10.12.0.0/22');
  await untilEqual(() => pane(page).locator('.object .usage').allTextContents(),
      ['Full, 200 reserved', '75%', '100%, 233 reserved', 'all 253 reserved']);
}, {viewport: {width: 360, height: 740}, isMobile: true});
