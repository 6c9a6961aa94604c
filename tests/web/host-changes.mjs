// Moves, renewals and releases of existing hosts, and the pages of their networks.
import {api, check, flow, heading} from './browser.mjs';
import {boxOf, checkNotTruncated, dialog, enter, pick, press, untilEqual} from './steps.mjs';
import {address, addresses} from './three-sites.mjs';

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

await flow('a host keeps its history and its open form through a move and an undo', async (page) => {
  const panel = page.getByRole('complementary');
  const printer = await holderOf('10.40.1.6');
  const lastRevision = async () => (await api('history?limit=1'))[0].revision;
  const showsHistory = (...lines) => untilEqual(async () => (await panel.getByRole('region',
      {name: 'History'}).locator('.cut').allTextContents()).map((one) => one.replace(/^\S+ /, '')),
  lines);
  await press(panel, 'Edit');
  await enter(panel, {Description: 'mine'});
  await api(`allocations/${printer.id}`, {owner: 'bob'}, 'PATCH');
  await api('bulk', {op: 'allocation.move', ids: [printer.id], network_id: office.id,
    ip: '10.40.1.66'});
  await panel.getByText('has moved to 10.40.1.66').waitFor();
  await press(panel, 'Save');
  await panel.getByRole('alert').getByText('bob').waitFor();
  await press(panel, 'Save');
  await heading(page, '10.40.1.66');
  const moved = await holderOf('10.40.1.66');
  check(moved.description === 'mine' && moved.owner === 'bob', 'an edit was lost');
  await api(`allocations/${moved.id}/release`, {});
  await api(`revisions/${await lastRevision()}/undo`, {});
  await showsHistory('restored it', 'released it', 'changed the description',
      'moved it from 10.40.1.6 to 10.40.1.66', 'changed the owner');
  check(await panel.getByRole('region', {name: 'Previous holders'}).count() === 0,
      'the host is its own previous holder');
  await panel.getByRole('link', {name: 'Show the changes of printer'}).click();
  const rows = page.getByRole('table', {name: 'Changes'}).getByRole('row');
  await rows.filter({hasText: 'Allocated 10.40.1.6 in'}).waitFor();
  const move = rows.filter({hasText: 'Moved printer from 10.40.1.6 to 10.40.1.66'});
  await move.getByRole('button', {name: 'Undo', exact: true}).waitFor();
  check(!(await move.textContent()).includes('bob'), 'the move shows an earlier edit');
  await api('bulk', {op: 'allocation.move', ids: [(await holderOf('10.40.1.66')).id],
    network_id: office.id, ip: '10.40.1.6'});
}, {hash: `${moves}/net/10.40.1.0/24?sel=10.40.1.6`});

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
  await checkNotTruncated(page.getByRole('gridcell', {name: 'WMWMW'}).last());
}, {hash: `${moves}/vlans`, notLimited: 'No network uses these VLANs.'});
