// Filters, columns, sorting, selections, links and live updates of tables, compared with the API.
import {api, check, flow, heading, live, newPage, row, until} from './browser.mjs';
import {boxOf, pick, press, untilEqual} from './steps.mjs';
import {address, addresses, cidrsOf, home, idOf, listed, tableOf, tree, users, usersId,
  vrf} from './three-sites.mjs';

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
  await addresses(page).locator('.object input').first().click();
  await page.getByLabel('Filter addresses').fill('tag=old');
  await page.getByText('3 of 4 allocations').waitFor();
  // The row that was clicked under the previous filter starts no range.
  await addresses(page).locator('.object').last().click({modifiers: ['Shift']});
  await page.getByText('1 selected').waitFor();
  await page.getByLabel('Filter addresses').press('Enter');
  await page.keyboard.press('Control+a');
  await page.getByText('3 selected').waitFor();
  await api(`networks/${network}`, {quarantine_seconds: 60}, 'PATCH');
  await page.keyboard.press('Delete');
  await page.getByRole('dialog').getByRole('cell', {name: '1 min'}).nth(2).waitFor();
  await api(`networks/${network}`, {quarantine_seconds: null}, 'PATCH');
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
