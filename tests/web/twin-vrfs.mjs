// Two VRFs with the same addresses and hostnames: the search, the panel, the dialogs and the
// messages never mistake one for the other.
import {api, flow, heading, url} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, pane, pick, press, submit, untilEqual}
  from './steps.mjs';

const cidr = '10.84.0.0/24';
const mac = '02:00:00:84:00:01';
const at = (place) => ({hash: `#/vrf/globex/${place}`});
const networks = {};

for (const vrf of ['acme', 'globex']) {
  await api('vrfs', {name: vrf});
  const {id} = networks[vrf] = await api('networks', {vrf, cidr, gateway: '10.84.0.254'});
  await api('allocations', {network_id: id, ip: '10.84.0.2', hostname: 'twin', owner: vrf});
  const gone = await api('allocations', {network_id: id, ip: '10.84.0.9', hostname: 'gone-twin'});
  if (vrf === 'globex') await api(`allocations/${gone.id}/release`, {});
}
const allocate = (vrf, ip, more) => api('allocations', {network_id: networks[vrf].id, ip, ...more});
await api(`allocations/${(await api('addresses/10.84.0.9?vrf=acme')).allocation.id}/release`, {});
for (let i = 20; i < 40; ++i) await allocate('acme', `10.84.0.${i}`, {hostname: `crowd-${i}`});
await allocate('globex', '10.84.0.50', {hostname: 'crowd-50', mac});
await allocate('acme', '10.84.0.51', {hostname: 'same-card', mac});
await allocate('globex', '10.84.0.3', {hostname: 'twin'});
await allocate('acme', '10.84.0.60', {hostname: 'crowd'});

const panel = (page) => page.getByRole('complementary');
const options = (page) => page.getByRole('listbox').getByRole('option');
const named = (scope, vrf = 'globex') => scope.getByText(`VRF ${vrf}`, {exact: true}).waitFor();
const search = (page, text) => page.getByRole('combobox', {name: 'Search'}).fill(text);

await flow("the search lists the current VRF's matches first", async (page) => {
  await heading(page, cidr);
  // The other VRF has more matches of "crowd" than the suggestions can hold.
  for (const [text, first] of [['crowd', '10.84.0.50'], ['10.84.0.20', 'Allocate this free'],
    ['gone-twin', '10.84.0.9'], [cidr, cidr], ['10.84.0.2', 'twin']]) {
    await search(page, text);
    await named(options(page).first().filter({hasText: first}));
  }
  await page.keyboard.press('Enter');
  await panel(page).getByRole('definition').getByText('globex').waitFor();
  await page.goto(`${url}/#/vrf/globex/search?q=crowd`);
  await pane(page).locator('.object').first().getByText('crowd-50', {exact: true}).waitFor();

  // The exact hostname is the newest of its matches.
  await page.goto(`${url}/#/vrf/acme/networks`);
  await search(page, 'crowd');
  await page.keyboard.press('Enter');
  await heading(page, '10.84.0.60');
  // Enter must not open the result of the same text in the previous VRF.
  await page.goto(`${url}/#/vrf/globex/networks`);
  await search(page, 'crowd');
  await page.keyboard.press('Enter');
  await heading(page, '10.84.0.50');
}, {...at(`net/${cidr}`), notLimited: 'It needs two VRFs.'});

await flow('the panel, its dialogs and their messages name the VRF', async (page) => {
  await named(panel(page));
  await checkAccessible(page, 'aside');
  await press(panel(page), 'Allocate this address');
  await named(dialog(page));
  await submit(page, 'Allocate');
  await named(page.locator('.toast').filter({hasText: 'Allocated 10.84.0.7'}));
  await pick(panel(page), 'Release');
  await named(dialog(page));
  await submit(page, 'Release');
  await named(page.locator('.toast').filter({hasText: 'Released 10.84.0.7'}));
  await checkAccessible(page, '.toast');
  await page.getByRole('combobox', {name: 'VRF'}).selectOption('acme');
  await press(page.locator('.toast'), 'Undo');
  await named(page.locator('.toast').filter({hasText: 'The change was undone'}));
}, at(`net/${cidr}?sel=10.84.0.7`));

await flow("a dialog names its object's VRF where several VRFs are listed", async (page) => {
  await page.locator('[data-key="10.84.0.2 acme"]').getByRole('checkbox').click();
  await press(page, 'Edit selected');
  await named(dialog(page).locator('.dialog-head'), 'acme');
  await submit(page, 'Save', {Description: 'Seen'});
  await named(page.locator('.toast'), 'acme');
  await page.goto(`${url}/#/vrf/globex/activity?vrfs=all`);
  await pane(page).getByRole('button', {name: 'Undo'}).first().click();
  await named(dialog(page), 'acme');
}, at('addresses?vrfs=all&addresses.filter=10.84.0.2'));

await flow('a name joins hosts only inside a VRF, and a MAC address across VRFs', async (page) => {
  const others = panel(page).getByRole('region', {name: 'Other addresses of this host'});
  await untilEqual(() => others.getByRole('link').allTextContents(), ['10.84.0.3']);
  await page.goto(`${url}/#/vrf/globex/net/${cidr}?sel=10.84.0.50`);
  await others.getByText('Same MAC address, VRF acme').waitFor();
  await page.goto(`${url}/#/vrf/acme/activity/twin`);
  await pane(page).getByRole('link', {name: '10.84.0.2'}).first().waitFor();
  checkEqual(await pane(page).getByText(/10\.84\.0\.3|Other addresses/).count(), 0);
}, {...at(`net/${cidr}?sel=10.84.0.2`), notLimited: 'It needs two VRFs.'});

await flow("a late response does not show another VRF's host in the panel", async (page) => {
  await heading(page, cidr);
  let release;
  const released = new Promise((done) => (release = done));
  const path = /addresses\/10\.84\.0\.2\?vrf=globex/;
  await page.route(path, (route) => released.then(() => route.continue()));
  const sent = page.waitForRequest(path);
  await page.locator('[data-key="10.84.0.2"]').click();
  await sent;
  await page.goto(`${url}/#/vrf/acme/net/${cidr}?sel=10.84.0.2`);
  await named(panel(page), 'acme');
  release();
  await (await (await sent).response()).finished();
  await page.evaluate(() => new Promise((done) => setTimeout(done)));
  checkEqual(await panel(page).getByText('globex').count(), 0);
}, {...at(`net/${cidr}`), isAlone: true, notLimited: 'It needs two VRFs.'});
