// The web UI on a phone, on a small laptop, in dark mode and on paper.
import {api, check, flow, heading, until} from './browser.mjs';
import {boxOf, checkNotTruncated, pick} from './steps.mjs';
import {address, addresses, listed, search, tree, users, usersId, vrf} from './three-sites.mjs';

const laptop = {width: 1366, height: 657};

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
  await checkNotTruncated(host.getByText(allocation.description));
  await checkNotTruncated(tree(page).getByText('Leeds supernet'));
  await (await search(page, 'desk-00')).first().waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('listbox').waitFor({state: 'hidden'});
  check(page.url().includes('sel=10.10.20.5'), 'Escape has closed the address panel too');
  await pick(page, 'Hide map');
  await page.locator('canvas').waitFor({state: 'hidden'});
}, {hash: users, viewport: laptop});

await flow('task: print a subnet', async (page) => {
  await address(page, '10.10.20.2').waitFor();
  await page.emulateMedia({media: 'print'});
  await listed(addresses(page), (await api(`allocations?network_id=${usersId}`)).map(({ip}) => ip));
  await address(page, '10.10.20.41').getByText('lon-sw1').waitFor();
  await page.getByRole('row', {name: '10.10.20.100–200 Reserved: DHCP pool'}).waitFor();
  check(!await tree(page).isVisible(), 'the tree is printed');
}, {hash: users, isAlone: true});
