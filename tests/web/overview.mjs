// What needs attention on the overview, and the rows of the Activity screen.
import {api, check, flow, heading, until, way} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, pane, press, submit,
  untilEqual} from './steps.mjs';

const vrf = 'overview';
const at = (path = '') => ({hash: `#/vrf/${vrf}${path}`});
const markup = '<img src=x>';
const attention = (page) => page.getByRole('region', {name: 'Needs attention'});
const problem = (page, hasText) => attention(page).getByRole('listitem').filter({hasText});
const changes = (page) => page.getByRole('table', {name: 'Changes'}).getByRole('row');

async function fillNetwork(cidr, count) {
  const {id} = await api('networks', {vrf, cidr});
  await api('allocations', {network_id: id, count});
}

await api('vrfs', {name: vrf});
await api('networks', {vrf, cidr: '10.30.0.0/16'});
await api('networks', {vrf, cidr: '10.30.0.0/29', status: 'container'});
await fillNetwork('10.30.0.0/30', 2);
await fillNetwork('10.30.0.4/30', 2);
await fillNetwork('10.30.1.0/28', 14);
await fillNetwork('10.30.2.0/28', 7);

await flow('a full subnet needs attention, and full links and containers do not', async (page) => {
  const fullest = page.getByRole('table', {name: 'Capacity'}).getByRole('link', {name: '/'});
  await fullest.first().waitFor();
  checkEqual(await fullest.allTextContents(), ['10.30.1.0/28', '10.30.2.0/28']);
  await problem(page, '10.30.1.0/28 is full').waitFor();
  checkEqual(await problem(page, '10.30.').count(), 1);
  await press(attention(page), 'Find space');
  await heading(page, '10.30.0.0/16');
}, at());

const report = (body) => api('services/dhcp-york', {kind: 'dhcp', ...body}, 'PUT');
await report({state: 'failing', messages: [`The reload failed: ${markup}`, 'A second message']});

await flow('a failing synchronizer is on the overview, and leads to its error', async (page) => {
  const failure = problem(page, 'dhcp-york is failing');
  await failure.getByText(markup).waitFor();
  await checkAccessible(page, '#network');
  await failure.getByRole('link', {name: 'Show error'}).click();
  await page.getByRole('table', {name: 'Services'}).getByText(markup).waitFor();
  await press(page, 'Show all messages');
  await dialog(page).getByText('A second message').waitFor();
  await checkAccessible(page, 'dialog');
  await submit(page, 'Done');
  await page.getByRole('navigation', {name: 'Sections'}).getByRole('link',
    {name: 'Backups'}).click();
  await page.locator('.sections [aria-current]', {hasText: 'Backups'}).waitFor();
  await press(page, 'Actions for dhcp-york');
  await page.getByRole('menuitem', {name: 'Forget'}).click();
  await submit(page, 'Forget');
  checkEqual((await api('services')).filter(({name}) => name === 'dhcp-york'), []);
}, at());

const {id: pool} = await api('networks', {vrf, cidr: '10.31.0.0/21'});
const hosts = Array.from({length: 1000}, (_, i) => `10.31.${(i + 1) >> 8}.${(i + 1) & 255},h${i}`);
const imported = await fetch(`${way.api}/api/v1/import?vrf=${vrf}&format=auto`, {method: 'POST',
  body: ['IP address,Hostname', ...hosts].join('\n'),
  headers: {'Content-Type': 'application/octet-stream',
    'X-Ipam-Message': encodeURIComponent(`CHG-2104 ${markup}`),
    ...(way.token && {Authorization: `Bearer ${way.token}`})}});
check(imported.ok, await imported.text());

await flow('an import of 1,000 rows is one row with its message, and can be expanded',
    async (page) => {
  const row = changes(page).filter({hasText: 'Allocated 1,000 addresses, including 10.31.0.1'});
  await row.getByText(`CHG-2104 ${markup}`).waitFor();
  checkEqual(await changes(page).count(), 2); // The other write created the network.
  await press(row, '1,000 entries');
  await row.getByRole('link', {name: '10.31.3.232', exact: true}).waitFor();
  await press(row, 'Show more');
  await until('two pages are shown', async () => await row.getByRole('list').getByRole('link',
    {name: /^10/}).count() === 200);
  // Another user's change leaves the row expanded.
  await api(`networks/${pool}`, {description: 'Pool'}, 'PATCH');
  await changes(page).filter({hasText: 'description: Pool'}).waitFor();
  await press(row.filter({hasText: '10.31.3.232'}), '1,000 entries');
  await checkAccessible(page, '#network');

  await enter(pane(page), {About: '', Message: 'chg-2104'});
  await press(pane(page), 'Show');
  await until('one write matches', async () => await changes(page).count() === 1);
}, at('/activity/10.31.0.0/21'));

const [{timestamp}] = await api('history?q=CHG-2104&limit=1');
await flow('at an earlier time, a write is one row, and later ones are hidden', async (page) => {
  await changes(page).first().getByText('Allocated 1,000 addresses').waitFor();
  await press(changes(page).first(), '1,000 entries');
  await page.getByRole('link', {name: '10.31.3.232', exact: true}).waitFor();
  checkEqual(await page.getByRole('button', {name: /^Undo/}).count(), 0);
  await page.evaluate((hash) => (location.hash = hash),
      at(`/history/10.31.0.0/21?at=${timestamp}`).hash);
  await heading(page, '10.31.0.0/21');
  await changes(page).first().getByText('Allocated 1,000 addresses').waitFor();
  await untilEqual(() => changes(page).count(), 2);
}, at(`/activity?at=${timestamp}`));

await flow('Undo names the number of changes in its button and in its dialog', async (page) => {
  await changes(page).first().waitFor();
  checkEqual(await page.getByRole('button', {name: /^Undo/}).count(), 0);
  await page.getByRole('link', {name: 'All activity'}).click();
  await press(changes(page).filter({hasText: 'CHG-2104'}), 'Undo 1,000');
  await heading(page, 'Undo 1,000 changes');
  await checkAccessible(page, 'dialog');
  await submit(page, 'Undo 1,000 changes');
  checkEqual(await api(`allocations?network_id=${pool}`), []);
}, at());

const lease = await api('allocations', {network_id: pool, hostname: 'leased-pod', ttl: 3600});
await api(`allocations/${lease.id}/renew`, {ttl: 7200});

await flow('renewals, and no other actions, are hidden until Activity is filtered',
    async (page) => {
  await changes(page).first().getByText('Allocated').waitFor();
  const sent = page.waitForRequest(/history\?.*limit=50/);
  await page.evaluate((hash) => (location.hash = hash), at('/activity').hash);
  const actions = new URL((await sent).url()).searchParams.get('action').split(',');
  // The error for an unknown action ends with all known ones.
  const refusal = await fetch(`${way.api}/api/v1/history?action=unknown`,
      {headers: way.token ? {Authorization: `Bearer ${way.token}`} : {}});
  const known = (await refusal.json()).detail.split(': ').at(-1).split(', ');
  checkEqual([...actions, 'ip_renewed'].sort(), known);
  await page.getByText('To see lease renewals').waitFor();
  await changes(page).filter({hasText: 'leased-pod'}).waitFor();
  checkEqual(await changes(page).filter({hasText: 'Renewed'}).count(), 0);
  await enter(pane(page), {About: lease.ip});
  await press(pane(page), 'Show');
  await changes(page).first().getByText('Renewed').waitFor();
}, at());

await flow('the overview reports a health problem', async (page) => {
  await page.route('**/health', (route) => route.fulfill({json: {warning: 'the disk is full'}}));
  await page.reload();
  await page.getByRole('listitem').filter({hasText: 'The server needs attention.'})
      .getByText('the disk is full').waitFor();
}, {...at(), isAlone: true});
