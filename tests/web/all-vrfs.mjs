// "All VRFs" in the VRF menu, with two VRFs that use the same addresses.
import {api, flow, heading, live} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, exported, listedIn, pane, press, submit,
  untilEqual} from './steps.mjs';

const vrfs = ['east', 'west'];
const cidr = '10.66.0.0/29';
const menu = (page) => page.locator('#bar').getByRole('combobox', {name: 'VRF'});
const networkIds = [];

for (const vrf of vrfs) {
  await api('vrfs', {name: vrf});
  const {id} = await api('networks', {vrf, cidr, metadata: {tenant: 'Twins'},
    threshold_percent: 10});
  networkIds.push(id);
  await api('allocations', {network_id: id, hostname: `gate-${vrf}`});
}
await api('allocations', {network_id: networkIds[0], ip: '10.66.0.2'});
await api('observations', {vrf: 'west', trust: true, hosts: [{ip: '10.66.0.2'}]});

await flow('"Needs attention" covers all VRFs, and its links open the right one', async (page) => {
  await menu(page).selectOption('All VRFs');
  const card = page.getByRole('region', {name: 'Needs attention'});
  await card.getByText(`${cidr} in VRF east is`).waitFor();
  await card.getByText(`${cidr} in VRF west is`).getByRole('link').click();
  await pane(page).getByText('gate-west').waitFor();
  await untilEqual(() => menu(page).inputValue(), 'west');
}, {hash: '#/vrf/default', notLimited: 'It needs two VRFs.'});

await flow('each VRF has its tree, which folds and follows changes', async (page) => {
  const rows = pane(page).getByRole('treegrid').getByRole('row');
  const heads = ['east', 'west'].map((vrf) => rows.filter({hasText: `VRF ${vrf}`}));
  const isShown = async (id) => await rows.and(page.locator(`[data-key=${id}]`)).count() === 1;
  await heads[1].waitFor();
  await live(page);
  const parent = await api('networks', {vrf: 'west', cidr: '10.66.0.0/16'});
  await page.locator(`[data-key=${parent.id}][aria-level="2"] .fold`).click();
  await page.locator(`[data-key=${networkIds[1]}][aria-level="3"]`).waitFor();
  await heads[0].click();
  await untilEqual(() => Promise.all(networkIds.map(isShown)), [false, true]);
  await checkAccessible(page, 'main');
  // A large address plan is read level by level.
  await api('transactions', {operations: Array.from({length: 1000}, (_, i) =>
    ({op: 'network.create', vrf: 'west', cidr: `fd66:${i}::/64`}))});
  await page.reload();
  await untilEqual(() => Promise.all(networkIds.map(isShown)), [true, true]);
  const added = await api('networks?vrf=west&within=fd66::/16');
  await api('bulk', {op: 'network.delete', ids: [...added, parent].map(({id}) => id)});
}, {hash: '#/vrf/default/networks?vrfs=all'});

await flow("a tenant's list covers its VRFs, and a new network asks for one", async (page) => {
  await page.getByRole('link', {name: 'Filter and export'}).click();
  await listedIn(pane(page), networkIds);
  await press(pane(page), 'Add a network');
  await dialog(page).getByLabel('VRF').selectOption('west');
  await submit(page, 'Create', {'CIDR or size': '10.67.0.0/24'});
  await heading(page, '10.67.0.0/24');
  checkEqual((await api('networks?cidr=10.67.0.0/24')).map(({vrf}) => vrf), ['west']);
}, {hash: '#/vrf/east/tenants/Twins'});

await flow('equal addresses of two VRFs are opened, exported and released apart', async (page) => {
  const keys = ['10.66.0.1 east', '10.66.0.1 west', '10.66.0.2 east', '10.66.0.2 west'];
  const west = page.locator(`[data-key="${keys[1]}"]`);
  await listedIn(pane(page), keys);
  await checkAccessible(page, 'main');
  const [names, ...rows] = String(await exported(pane(page), 'CSV file')).trim().split('\r\n')
      .map((line) => line.split(','));
  checkEqual(rows.map((row) => `${row[0]} ${row[names.indexOf('vrf')]}`), keys);
  await west.getByText('gate-west').click();
  await page.getByRole('complementary').getByText('gate-west').first().waitFor();
  await page.keyboard.press('Escape');
  await page.getByLabel('Select all').click();
  await press(page, 'Move selected');
  await page.getByText('Select addresses of one VRF').waitFor();
  await press(page, 'Clear');
  await west.getByRole('checkbox').click();
  await press(page, 'Release selected');
  await dialog(page).getByText('10.66.0.1 in VRF west').waitFor();
  await submit(page, 'Release');
  await listedIn(pane(page), keys.filter((key) => key !== keys[1]));
  await menu(page).selectOption('east');
  await listedIn(pane(page), ['10.66.0.1', '10.66.0.2']);
}, {hash: `#/vrf/default/addresses?vrfs=all&addresses.filter=${cidr}`});
