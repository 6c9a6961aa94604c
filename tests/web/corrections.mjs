// Tracing and correcting what has happened: former holders, findings, the size of a network, and
// the history for a period.
import {api, check, flow, heading, until} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, exported, pane, pick, press,
  submit} from './steps.mjs';

const vrf = 'corrections';
const office = '10.91.0.0/24';
const at = (path) => ({hash: `#/vrf/${vrf}/${path}`});
const ip = (host) => `10.91.0.${host}`;
const mac = (host) => `02:00:00:91:00:${host}`;
const panelOf = (host) => at(`net/${office}?sel=${ip(host)}`);
const sheet = (page) => page.getByRole('complementary');
const address = (host) => api(`addresses/${ip(host)}?vrf=${vrf}`);
const changes = (page) => page.getByRole('table', {name: 'Changes'});
const network = (cidr, more) => api('networks', {vrf, cidr, ...more});

await api('vrfs', {name: vrf});
const {id} = await network(office, {quarantine_seconds: 86_400});
const earlier = await api('allocations', {network_id: id, ip: ip(11), hostname: 'earlier'});
await api(`allocations/${earlier.id}/release`, {});
const hosts = {};
for (const host of [10, 11, 12, 13, 14])
  hosts[host] = await api('allocations',
      {network_id: id, ip: ip(host), mac: mac(host), hostname: `desk-${host}.example.org`,
        force: true});
await api(`allocations/${hosts[10].id}/release`, {});
await api('bulk', {op: 'allocation.move', ids: [hosts[11].id], network_id: id, ip: ip(111)});
await api('observations', {vrf, trust: true, hosts: [{ip: ip(12), mac: mac(72)},
  {ip: ip(13), mac: mac(13)}, {ip: ip(13), mac: mac(73)}]});

await flow('the search reads pasted text, and finds former and observed hosts',
    async (page) => {
  const box = page.getByRole('combobox', {name: 'Search'});
  for (const [text, ...expected] of [
    [`${ip(14)}:443`, `${ip(14)}desk-14`],
    ['desk-10.example.org', `${ip(10)}desk-10.example.org · released`],
    ['https://admin@desk-14.example.org:8443/status', `${ip(14)}desk-14`],
    ['0200.0091.0073', `${ip(13)}seen by discovery · conflict`],
    [`08:15:02 Deny tcp inside:${ip(12)}/4431 from ${mac(14)}.`, `${ip(12)}desk-12`, ip(14)]]) {
    await box.fill(text);
    await until(`${text} suggests ${expected}`, async () => {
      const found = await page.locator('#found [role=option]').allTextContents();
      return expected.every((start, i) => found[i]?.startsWith(start));
    });
  }
}, at('networks'));

await flow('a moved host is named at its old address and in the activity', async (page) => {
  await sheet(page).locator('dt:text-is("Last holder") + dd').getByText('desk-11').waitFor();
  await sheet(page).getByRole('region', {name: 'The last holder now has'})
      .getByRole('link', {name: ip(111)}).waitFor();
  await pane(page).getByRole('link', {name: 'History'}).click();
  await changes(page).getByText(`Moved desk-11.example.org from ${ip(11)} to ${ip(111)}`).waitFor();
  await changes(page).getByText('quarantine: 1 d').waitFor();
  await page.getByRole('link', {name: 'Filter and export'}).click();
  await until('the filter has the CIDR', async () =>
    await page.getByLabel('About').inputValue() === office);
  await page.getByLabel('About').fill('desk-11.example.org');
  await press(page, 'Show');
  await changes(page).getByText('quarantine: 1 d').waitFor({state: 'detached'});
  await changes(page).getByText(`Allocated ${ip(11)} in`).waitFor();
  checkEqual(await page.locator('.activity-note').textContent(), '');
}, panelOf(11));

await flow('the observed MAC address resolves a mismatch', async (page) => {
  await sheet(page).getByText(`${mac(72)} was seen instead.`).waitFor();
  await checkAccessible(page, 'aside');
  await press(sheet(page), 'Use this MAC');
  await submit(page, 'Save');
  await sheet(page).locator('.finding').waitFor({state: 'detached'});
  checkEqual((await address(12)).allocation.mac, mac(72));
}, panelOf(12));

await flow('a conflict is dismissed, and other observations stay', async (page) => {
  await press(sheet(page), 'Dismiss');
  await submit(page, 'Dismiss');
  await sheet(page).locator('.finding').waitFor({state: 'detached'});
  await pane(page).getByRole('button', {name: '1 conflict'}).waitFor({state: 'detached'});
  checkEqual([(await address(13)).observation.mac, (await address(12)).observation.mac],
      [null, mac(72)]);
}, panelOf(13));

await flow('an undo shows the values that it restores, and names its object', async (page) => {
  await api(`allocations/${hosts[14].id}`, {hostname: 'typo'}, 'PATCH');
  await changes(page).getByRole('row', {name: /→ typo/})
      .getByRole('button', {name: 'Undo'}).click();
  await dialog(page).getByText('hostname: typo → desk-14.example.org').waitFor();
  await submit(page, 'Undo');
  await changes(page).getByText(`Undid a change: Reverted ${ip(14)}`).waitFor();
}, at('activity'));

await flow('the activity of a period is listed and exported', async (page) => {
  await api(`allocations/${hosts[14].id}`, {description: '=1+1'}, 'PATCH');
  const times = (await api(`history?vrf=${vrf}&within=${office}`)).map((one) => one.timestamp);
  const dayOf = (time, later = 0) =>
    new Date(Date.parse(time) + later * 86_400_000).toISOString().slice(0, 10);
  const [first, last] = [times.at(-1), times[0]];
  const show = async (from, to) => {
    await page.getByLabel('From', {exact: true}).fill(from);
    await page.getByLabel('To', {exact: true}).fill(to);
    await press(page, 'Show');
  };
  const rowsOf = async () =>
    String(await exported(page.getByRole('main'), 'CSV file')).trim().split('\r\n').slice(1);
  for (const [from, to] of [[dayOf(last, 1), ''], ['', dayOf(first, -1)]]) {
    await show(from, to);
    await changes(page).getByText('No changes were found.').waitFor();
    checkEqual(await rowsOf(), []);
    await show(dayOf(first), dayOf(last));
    await changes(page).getByText('description: =1+1').waitFor();
  }
  const rows = await rowsOf();
  checkEqual(rows.map((row) => row.split(',')[0]), times);
  check(rows[0].includes(`allocation_updated,${ip(14)},`) &&
    rows[0].includes('description: (empty) → =1+1'), rows[0]);
  const workbook = await exported(page.getByRole('main'), 'Excel workbook');
  checkEqual(String(workbook.subarray(0, 2)), 'PK');
  await checkAccessible(page, 'main');
}, {...at(`activity/${office}`), timezoneId: 'UTC'});

await api('allocations',
    {network_id: (await network('10.91.3.0/24', {gateway: '10.91.3.1'})).id});
await flow('a network is enlarged downwards and split after a preview', async (page) => {
  await pick(pane(page), 'Resize');
  await dialog(page).getByText('becomes 10.91.2.0/23, from 10.91.2.0 to 10.91.3.255. ' +
    'Its hosts need the netmask 255.255.254.0.').waitFor();
  await page.keyboard.type('22'); // This replaces the proposal.
  await dialog(page).getByText(`10.91.0.0/22 makes ${office}`).waitFor();
  await checkAccessible(page, 'dialog');
  await enter(dialog(page), {'New prefix length': '33'});
  await dialog(page).getByText('33 is not a prefix length').waitFor();
  await submit(page, 'Resize', {'New prefix length': '23'});
  await heading(page, '10.91.2.0/23');
  await pick(pane(page), 'Split');
  await dialog(page).getByText('2 networks will replace it: 10.91.2.0/24, 10.91.3.0/24').waitFor();
  await dialog(page).getByText('Only 10.91.3.0/24 will have a gateway.').waitFor();
  await submit(page, 'Split');
  await heading(page, '10.91.2.0/24');
  await page.goto(page.url().replace(/#.*/, at('activity').hash));
  await changes(page).getByText(/^Split network 10\.91\.2\.0\/23/).waitFor();
}, at('net/10.91.3.0/24'));

await network('10.92.0.0/22');
await flow('forms propose usable values and leave out needless choices', async (page) => {
  await pick(pane(page), 'Add subnet');
  await dialog(page).getByText('This creates 1 subnet: 10.92.0.0/24').waitFor();
  await submit(page, 'Create');
  await heading(page, '10.92.0.0/24');
  await pick(pane(page), 'Delete');
  await dialog(page).getByText('Delete 10.92.0.0/24?').waitFor();
  checkEqual(await dialog(page).getByRole('checkbox').count(), 0);
  await press(dialog(page), 'Cancel');
  const lease = await api('allocations', {network_id: id, ip: ip(20), ttl: 14 * 86_400});
  await page.goto(page.url().replace(/#.*/, panelOf(20).hash));
  await pick(sheet(page), 'Renew');
  await submit(page, 'Renew');
  check((await address(20)).allocation.expires_at > lease.expires_at, 'the lease was not extended');
}, at('net/10.92.0.0/22'));
