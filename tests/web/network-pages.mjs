// The Networks page and the page of one network: their layout, columns, links and maps.
import {api, check, flow, heading, row, until, way} from './browser.mjs';
import {boxOf, checkAccessible, checkEqual, checkNotTruncated, exported, pane, press,
  untilEqual} from './steps.mjs';

const vrf = 'pages';
const home = `#/vrf/${vrf}`;
const office = '10.61.20.0/24';
const laptop = {viewport: {width: 1366, height: 657}};
const at = (cidr, more = '') => ({hash: `${home}/net/${cidr}${more}`});
const goTo = (page, hash) => page.evaluate((wanted) => (location.hash = wanted), hash);
const table = (page, name) => page.locator(`[data-table=${name}]`);
const line = (page, key) => page.locator(`[data-key="${key}"]`);
const cidrs = (page) => table(page, 'networks').locator('.object .first').allTextContents();
const listed = (page, ...expected) => until(`the table lists ${expected}`,
    async () => String(await cidrs(page)) === String(expected));

// These two find and measure their elements in one task, so that no redraw can come in between.
const columnsOf = (page, name) => page.evaluate((wanted) =>
  [...document.querySelectorAll(`[data-table=${wanted}] [role=columnheader]`)].map((one) =>
    `${one.textContent} ${one.offsetLeft} ${one.offsetWidth}`), name);
const completeRows = (page) => page.evaluate(() =>
  [...document.querySelectorAll('.network .body .row')].filter((one) =>
    one.getBoundingClientRect().bottom <=
      Math.min(one.closest('.grid').getBoundingClientRect().bottom, window.innerHeight)).length);

await api('vrfs', {name: vrf});
const site = 'Harrogate';
const vlan = await api('vlans', {vid: 620, name: 'VOICE', metadata: {site}});
const made = await api('transactions', {operations: [
  {cidr: '10.0.0.0/8', description: 'Company'},
  {cidr: '10.61.0.0/16', description: 'Campus', metadata: {site}},
  {cidr: office, description: 'Phones', gateway: '10.61.20.1', metadata: {site, vlan: '620',
    tenant: 'Initech', vlan_name: 'VOICE', 'vlan name': 'VOICE', wiki: 'https://example.com/a'}},
  {cidr: '10.61.64.0/19', description: 'Laboratory', metadata: {rir: 'none'}},
  {cidr: '10.61.30.0/28', description: 'Full'},
  {cidr: '10.61.31.0/30', description: 'Link'},
  {cidr: '10.61.32.0/24', description: 'Divided'},
  {cidr: '10.61.32.0/25'}, {cidr: '10.61.32.128/25'},
  {cidr: '10.64.0.0/12', description: 'Cloud'},
  {cidr: '2001:db8:61::/48'}, {cidr: '2001:db8:61:4000::/51', description: 'Shops'},
].map((one) => ({op: 'network.create', vrf, ...one}))});
const idOf = (cidr) => made.find((one) => one.cidr === cidr).id;
const allocate = (cidr, count) =>
  api('allocations', {network_id: idOf(cidr), count, contiguous: false});
await allocate('10.61.30.0/28', 14);
await allocate('10.61.31.0/30', 2);
const longName = 'a-long-name-of-a-phone.second-floor.example.com';
await api('transactions', {operations: Array.from({length: 60}, (_, i) => ({op: 'allocation.create',
  network_id: idOf(office), hostname: i === 1 ? longName : `phone-${i}.example.com`,
  ...(i === 55 && {owner: 'reception'})}))});
await allocate('10.64.0.0/12', 300);
await api('allocations', {network_id: idOf('10.64.0.0/12'), owner: 'on the second page'});

await flow('a laptop shows the map of a /24 and twelve rows, also with the panel', async (page) => {
  await line(page, '10.61.20.3').waitFor();
  await until('the map is labelled', async () =>
    String(await page.locator('.row-labels span').allTextContents()) === '.0,.64,.128,.192');
  check(await completeRows(page) >= 12, `${await completeRows(page)} rows are complete`);
  checkEqual((await boxOf(page.locator('#plan'))).width, 272);
  await line(page, '10.61.20.3').click();
  await heading(page, '10.61.20.3');
  checkEqual((await boxOf(page.getByRole('complementary'))).width, 320);
  check(await completeRows(page) >= 12, `${await completeRows(page)} rows are beside the panel`);
  await checkNotTruncated(line(page, '10.61.20.3').getByRole('gridcell', {name: longName}));
  await checkAccessible(page, 'main, aside');
  await press(page, 'Numbered map');
  await page.locator('.row-labels').getByText('.224').waitFor();
  await press(page, 'Compact map');
  await page.locator('.row-labels').getByText('.224').waitFor({state: 'detached'});
}, {...at(office), ...laptop});

await flow('a phone shows eight rows of the map and of the list, and leads back', async (page) => {
  await page.locator('.row-labels').getByText('.224').waitFor();
  await line(page, '10.61.20.3').waitFor();
  checkEqual((await boxOf(line(page, '10.61.20.3'))).height, 36);
  check(await completeRows(page) >= 8, `${await completeRows(page)} rows are complete`);
  check(!await page.locator('#plan').isVisible(), 'the tree is shown');
  await line(page, '10.61.20.3').tap();
  await press(page.getByRole('complementary'), 'Back');
  await page.getByRole('link', {name: 'Back'}).tap();
  await heading(page, '10.61.0.0/16');
  checkEqual(await page.evaluate(() => document.documentElement.scrollWidth), 360);
}, {...at(office), viewport: {width: 360, height: 740}, hasTouch: true});

await flow('the Networks page expands a small plan, and its columns stay', async (page) => {
  await row(page, office).waitFor();
  await row(page, '10.61.0.0/16').locator('.fold').click();
  await listed(page, '10.0.0.0/8', '10.61.0.0/16', '10.64.0.0/12', '2001:db8:61::/48',
      '2001:db8:61:4000::/51');
  check(!await page.locator('#plan').isVisible(), 'the narrow tree is shown');
  const before = await columnsOf(page, 'networks');
  check(before.length > 1, 'the table has no columns');
  await row(page, '10.61.0.0/16').locator('.fold').click();
  await row(page, office).getByRole('link', {name: '620 · VOICE'}).waitFor();
  checkEqual(await columnsOf(page, 'networks'), before);
  await checkAccessible(page, 'main');
  await page.getByLabel('Filter networks').fill('Cloud');
  await listed(page, '10.64.0.0/12');
  checkEqual(await columnsOf(page, 'networks'), before);
}, {hash: `${home}/networks`});

await flow('scrolling to another page of addresses changes no column', async (page) => {
  await line(page, '10.64.0.1').waitFor();
  const before = await columnsOf(page, 'addresses');
  check(before.length > 1, 'the table has no columns');
  await until('the last address is shown', async () => {
    await page.getByRole('grid', {name: 'Addresses'}).press('End');
    return line(page, '10.64.1.45').isVisible();
  });
  checkEqual(await columnsOf(page, 'addresses'), before);
}, at('10.64.0.0/12'));

await flow('the site, VLAN, tenant and parent of a network are one click away', async (page) => {
  for (const [name, end] of [[site, `/sites/${site}`], ['620 · VOICE', `/vlans/${vlan.id}`],
    ['Initech', '/tenants/Initech'], ['10.61.0.0/16', '/net/10.61.0.0/16']]) {
    await goTo(page, at(office).hash);
    await page.locator('.top .facts').getByRole('link', {name, exact: true}).click();
    await page.waitForURL(`**${end}`);
    await page.getByRole('heading', {name: office, exact: true}).waitFor({state: 'detached'});
  }
}, at(office));

await flow('a renamed VLAN shows its new name, and no copy of the old one', async (page) => {
  await page.getByRole('link', {name: 'https://example.com/a'}).waitFor();
  await api(`vlans/${vlan.id}`, {name: 'telephony'}, 'PATCH');
  await until('both links have the new name', async () =>
    await page.getByRole('link', {name: '620 · telephony'}).count() === 2);
  check(!(await pane(page).textContent()).includes('VOICE'), 'the old name is shown');
  await page.getByText('255.255.255.0').waitFor();
  await checkAccessible(page, 'main');
}, {hash: `${home}/details/${office}`});

await flow('the maps of a /8, a /16 and a /48 label their rows and subnets', async (page) => {
  for (const [cidr, start, subnet] of [['10.0.0.0/8', '10.192.0.0', 'Cloud'],
    ['2001:db8:61::/48', '2001:db8:61:c000::', 'Shops'],
    ['10.61.0.0/16', '10.61.192.0', 'Laboratory']]) {
    await goTo(page, at(cidr).hash);
    for (const text of [start, subnet])
      await page.locator('.map').getByText(text, {exact: true}).waitFor();
  }
  const {x, y, width, height} = await boxOf(page.locator('.map').getByText('Laboratory'));
  await page.mouse.click(x + width / 2, y + height / 2);
  await heading(page, '10.61.64.0/19');
}, at('10.0.0.0/8'));

await flow('task: see full subnets without links and containers', async (page) => {
  await press(page, 'Running out');
  await listed(page, '10.61.30.0/28');
  await page.getByLabel('Filter networks').fill('used>=80');
  await listed(page, '10.61.30.0/28', '10.61.31.0/30', '10.61.32.0/24');
  checkEqual(await table(page, 'networks').getByTitle('Running out').count(), 1);
}, {hash: `${home}/networks`});

await flow('a free range offers its first address', async (page) => {
  await press(page, '10.61.20.62: Allocate');
  checkEqual(await page.getByRole('dialog').getByLabel('Address', {exact: true}).inputValue(),
      '10.61.20.62');
}, at(office, '?sel=10.61.20.61'));

await flow('the printed legend has its colors', async (page) => {
  await page.locator('.legend').getByText('Allocated').waitFor();
  await page.emulateMedia({media: 'print'});
  const key = page.locator('.legend .taken');
  check(await key.isVisible(), 'the legend is not printed');
  await untilEqual(() => key.evaluate((one) => getComputedStyle(one).printColorAdjust), 'exact');
}, {...at(office), isAlone: true});

await flow('task: export to Excel and import the workbook again', async (page) => {
  const route = `${way.api}/api/v1/import?format=auto&on_conflict=update`;
  const send = async (body, options = '') => (await fetch(
      route + options, {method: 'POST', body, headers:
        {'Content-Type': 'application/octet-stream',
          ...(way.token && {Authorization: `Bearer ${way.token}`})}})).json();
  await row(page, '10.64.0.0/12').waitFor();
  const converting = page.waitForRequest(/export\/xlsx/);
  const networks = await exported(table(page, 'networks'), 'Excel workbook');
  check((await converting).url().includes('numbers=capacity_used'), 'the figures are text');
  await goTo(page, at(office).hash);
  await line(page, '10.61.20.3').waitFor();
  const hosts = await exported(table(page, 'addresses'), 'Excel workbook');
  const {allocation} = await api(`addresses/10.61.20.3?vrf=${vrf}`);
  await api(`allocations/${allocation.id}`, {hostname: 'changed'}, 'PATCH');
  await api(`networks/${idOf('10.64.0.0/12')}`, {description: 'Changed'}, 'PATCH');
  for (const file of [networks, hosts]) {
    checkEqual(file.subarray(0, 2).toString(), 'PK');
    const {created, updated, skipped} = await send(file);
    checkEqual([created, updated, skipped], [0, 0, 0]);
    const report = await send(file, '&column=object%3Dignore');
    check(report.created === 0 && report.updated === 1, JSON.stringify(report));
  }
  const {description, metadata} = await api(`networks/${idOf('10.64.0.0/12')}`);
  checkEqual([description, metadata ?? {}], ['Cloud', {}]);
  checkEqual((await api(`allocations/${allocation.id}`)).hostname, longName);
}, {hash: `${home}/networks`});
