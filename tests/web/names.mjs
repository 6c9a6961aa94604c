// The web UI names objects, fields and changes as its users do, and its figures are true.
import {api, check, flow, heading, live, url} from './browser.mjs';
import {checkEqual, dialog, discard, enter, pane, press, submit, untilEqual} from './steps.mjs';

const vrf = 'names';
const at = (path) => ({hash: `#/vrf/${vrf}/${path}`});
await api('vrfs', {name: vrf});
const network = (third, more) => api('networks', {vrf, cidr: `10.89.${third}.0/24`, ...more});
const allocate = ({id}, more) => api('allocations', {network_id: id, ...more});
const changes = (page) => page.getByRole('table', {name: 'Changes'}).getByRole('row');
const sheet = (page) => page.getByRole('complementary');
const mac = (last) => `02:00:00:00:89:${last}`;
const office = await network(1);

async function filter(page, values) {
  await enter(pane(page), values);
  await press(page, 'Show');
}

await flow('Activity finds a host by any of its names, and a user in any case', async (page) => {
  await allocate(office, {hostname: 'srv-89.example.com'});
  await allocate(office, {hostname: 'srv-890'});
  await allocate(office, {name: 'Lobby screen'});
  const {id} = await allocate(office, {hostname: 'former-89'});
  await api(`allocations/${id}`, {hostname: 'later-89'}, 'PATCH');
  for (const [name, last, count] of [['SRV-89', 1, 1], ['lobby screen', 3, 1],
    ['former-89', 4, 2]]) {
    await filter(page, {About: name, User: 'Admin'});
    await untilEqual(() => changes(page).getByRole('link', {name: /^10/}).allTextContents(),
        Array(count).fill(`10.89.1.${last}`));
  }
  await filter(page, {About: 'srv-8'});
  await page.getByText('No host has the name srv-8').waitFor();
}, at('activity'));

await flow("another user's write keeps the text in Activity's filters", async (page) => {
  await live(page);
  await enter(pane(page), {Message: 'CHG-1'});
  await page.getByLabel('Message').blur();
  await allocate(office, {hostname: 'newcomer'});
  await changes(page).getByText('newcomer').waitFor();
  checkEqual(await page.getByLabel('Message').inputValue(), 'CHG-1');
}, at('activity'));

await flow('a move of several hosts and the rename of a site are named as such', async (page) => {
  const [from, to] = [await network(2, {metadata: {site: 'Bath'}}),
    await network(3, {metadata: {site: 'Bath'}})];
  const hosts = [await allocate(from, {hostname: 'm1'}), await allocate(from, {})];
  await api('bulk', {op: 'allocation.move', ids: hosts.map(({id}) => id), network_id: to.id});
  const [site] = await api('labels?kind=site&name=Bath');
  await api(`labels/${site.id}`, {name: 'Aquae'}, 'PATCH');
  for (const about of ['', '10.89.2.0/23']) {
    await page.goto(`${url}/${at(`activity/${about}`).hash.replace(/\/$/, '')}`);
    await page.reload();
    await changes(page).getByText('Moved 2 hosts, including m1 from 10.89.2.1 to 10.89.3.1')
        .waitFor();
    await changes(page).getByText('Renamed site Bath to Aquae').waitFor();
  }
}, at('activity'));

await flow('a host keeps its history in another VRF, and no change shows an ID', async (page) => {
  const moved = await api('networks', {cidr: '10.89.4.0/24'});
  await allocate(moved, {hostname: 'migrant'});
  await api(`networks/${moved.id}`, {vrf}, 'PATCH');
  await page.goto(`${url}/${at(`history/${moved.cidr}?sel=10.89.4.1`).hash}`);
  await changes(page).getByText(`VRF: default → ${vrf}`).waitFor();
  await sheet(page).getByText('allocated it').waitFor();
  await sheet(page).getByRole('link', {name: 'Show the changes of'}).click();
  await heading(page, 'Activity');
  await changes(page).getByText('for migrant').waitFor();
  checkEqual(await page.getByLabel('About').inputValue(), '10.89.4.1');
}, at('networks'));

await flow('a refused undo names the address of an ended allocation', async (page) => {
  const {id, ip} = await allocate(office, {hostname: 'brief'});
  await api(`allocations/${id}/release`, {});
  await press(changes(page).filter({hasText: /Allocated.*brief/}), 'Undo');
  await dialog(page).getByText(`${ip} has since been released`).waitFor();
  await press(dialog(page), 'Close');
  await allocate(office, {ip, hostname: 'successor'});
  await press(changes(page).filter({hasText: /Released.*brief/}), 'Restore');
  await dialog(page).getByText(`${ip} was allocated again to the host successor`).waitFor();
}, at('activity'));

await flow('an error gives the label of its field, and a limit in its unit', async (page) => {
  const refuses = async (button, values, expected) => {
    await enter(dialog(page), values);
    await press(dialog(page), button);
    await untilEqual(() => dialog(page).getByRole('alert').textContent(), expected);
  };
  await press(pane(page), 'Edit');
  await refuses('Save', {'Quarantine after release': '400 d'},
      '"Quarantine after release" must be at most 365 d');
  await refuses('Save', {'Quarantine after release': '3 M'},
      '"3 M" is not a duration. Use a form such as 90 min, 8 h or 7 d.');
  await discard(page);
  await page.goto(`${url}/${at('system').hash}`);
  await press(page, 'New token');
  await enter(dialog(page), {Name: 'long-lived', 'Days until expiry': '99999'});
  await press(dialog(page), 'Create');
  await dialog(page).getByText(/^"Days until expiry" must be at most [\d,]+ days$/).waitFor();
}, at(`net/${office.cidr}`));

await flow('a lease counts down, and an earlier time shows what was left then', async (page) => {
  const {ip} = await allocate(office, {ttl: 7230});
  const days = await allocate(office, {ttl: 2 * 86_400 - 60});
  await page.clock.install();
  await page.goto(`${url}/${at(`net/${office.cidr}`).hash}`);
  await page.reload();
  const lease = (text) => page.locator(`[data-key="${days.ip}"]`).getByText(text, {exact: true});
  await lease('2 d').waitFor();
  await page.route('**/api/v1/**', () => {}); // No reload may draw the row again.
  await page.clock.fastForward(3 * 3_600_000);
  await lease('1 d 21 h').waitFor();
  await page.unrouteAll();
  await page.goto('about:blank');

  const then = new Date().toISOString();
  await page.clock.setFixedTime(Date.now() + 86_400_000);
  await page.goto(`${url}/${at(`net/${office.cidr}?sel=${ip}&at=${then}`).hash}`);
  await sheet(page).getByText(/^2 h \d min, until/).waitFor();
  await page.locator(`[data-key="${ip}"]`).getByText(/^2 h/).waitFor();
}, {...at('networks'), isAlone: true});

const scanned = await network(5);
await api('observations', {vrf, trust: true, hosts: [{ip: '10.89.5.9', mac: mac(99)}]});
await flow('a network without allocations shows the MAC addresses of its hosts', async (page) => {
  await page.locator('[data-key="10.89.5.9"]').getByText(mac(99)).waitFor();
}, at(`net/${scanned.cidr}`));

await allocate(scanned, {hostname: 'quiet'});
await flow('the list of silent hosts says why it lacks a host', async (page) => {
  await page.getByText('This list lacks 1 host that did not respond, but').waitFor();
  await page.getByLabel('Filter addresses').fill('discovery=unseen discovery=stale');
  await page.getByRole('row', {name: 'quiet'}).waitFor();
  checkEqual(await page.locator('.filter-hints', {hasText: /./}).count(), 0);
}, at(`net/${scanned.cidr}?addresses.filter=discovery%3Dsilent`));

await flow('a shrunk pool counts only its clients, and a former one is adopted', async (page) => {
  const {id, cidr} = await network(6);
  const pool = await api(`networks/${id}/reservations`,
      {start: '10.89.6.10', end: '10.89.6.59', tags: ['dhcp']});
  await api('observations', {vrf, trust: true, hosts: Array.from({length: 32}, (_, i) =>
    ({ip: `10.89.6.${28 + i}`, mac: mac(28 + i), evidence: 'lease'}))});
  await api(`networks/${id}/reservations/${pool.id}`, {end: '10.89.6.29'}, 'PATCH');
  await page.goto(`${url}/${at(`net/${cidr}?sel=10.89.6.30`).hash}`);
  await pane(page).getByText('2 of 20 addresses').waitFor();
  await sheet(page).getByText('Former DHCP pool').waitFor();
  check(!/released|has not held/.test(await sheet(page).textContent()), 'it is called released');
  await press(sheet(page), 'Adopt this host');
  await page.getByRole('button', {name: /^(Adopt anyway|Undo)$/}).waitFor();
  if (await dialog(page).isVisible()) await submit(page, 'Adopt anyway');
  await page.getByText('Adopted 10.89.6.30.').waitFor();
}, at('networks'));

await api('networks', {vrf, cidr: '10.89.8.0/22'});
await flow('the planner says how many subnets fit', async (page) => {
  await page.getByLabel('Subnets needed').fill('5 x /24');
  await page.keyboard.press('Enter');
  await page.getByText('There is no room for 5 × /24. Only 4 of them fit.').waitFor();
}, at('plan/10.89.8.0/22'));
