// After an undo or an outage, the web UI shows something true and offers a way to continue.
import {api, check, flow, heading, url} from './browser.mjs';
import {checkEqual, dialog, enter, openImport, pane, pick, press, submit} from './steps.mjs';

const vrf = 'dead-ends';
const at = (path) => ({hash: `#/vrf/${vrf}/${path}`});
await api('vrfs', {name: vrf});
const network = (cidr, more) => api('networks', {vrf, cidr, ...more});
const office = await network('10.90.0.0/24', {metadata: {site: 'Deal'}});
await api('allocations', {network_id: office.id, hostname: 'till-90'});
const toast = (page) => page.locator('.toast');
const noLeader = (route) => route.fulfill({status: 503, json:
  {reason: 'NO_LEADER', detail: 'no leader: nothing was changed; try again in a moment'}});

await flow('the page follows a resize, a split and a rename that are undone', async (page) => {
  for (const [action, length] of [['Resize', 23], ['Split', 25]]) {
    await pick(pane(page), action);
    await submit(page, action, {'New prefix length': String(length)});
    await heading(page, `10.90.0.0/${length}`);
    await press(toast(page), 'Undo');
    await heading(page, office.cidr);
  }
  await pane(page).getByRole('link', {name: 'Deal'}).click();
  await heading(page, 'Deal');
  await press(pane(page), 'Edit');
  await submit(page, 'Save', {Name: 'Dover'});
  await heading(page, 'Dover');
  await press(toast(page), 'Undo');
  await heading(page, 'Deal');
}, at(`net/${office.cidr}`));

await flow('a list that cannot be loaded shows neither old rows nor a count', async (page) => {
  const failure = pane(page).getByText('This list could not be loaded');
  const refuse = (pattern) => page.route(pattern,
      (route) => route.fulfill({status: 500, json: {detail: 'the disk has failed'}}));
  await page.getByRole('row', {name: 'till-90'}).waitFor();
  await refuse('**/addresses?*');
  await page.getByLabel('Filter addresses').fill('printer');
  await failure.waitFor();
  checkEqual([await pane(page).locator('.object').count(),
    await pane(page).locator('.count').textContent()], [0, 'Not loaded']);
  // Any write reloads the list too, which would remove the button before a click.
  const retry = await pane(page).getByRole('button', {name: 'Try again'}).elementHandle();
  await page.unroute('**/addresses?*');
  await retry.evaluate((button) => button.click());
  await pane(page).getByText('No allocations match the filter.').waitFor();

  await page.goto(`${url}/${at('activity').hash}`);
  for (const about of ['till-90', office.cidr]) {
    await page.locator('.entry').first().waitFor();
    await refuse(/\/(history|allocations)\?/);
    await enter(pane(page), {About: about});
    await press(page, 'Show');
    await failure.waitFor();
    checkEqual(await page.locator('.entry').count(), 0);
    await page.unrouteAll();
    await page.goBack();
  }
}, {...at('addresses'), isAlone: true});

await flow("an import's preview returns after an outage", async (page) => {
  await page.route('**/import?*', noLeader, {times: 1});
  await openImport(page);
  await enter(dialog(page), {Rows: 'cidr\n10.90.9.0/24'});
  await press(dialog(page), 'Preview');
  await dialog(page).getByText('no leader').waitFor();
  await dialog(page).getByRole('button', {name: 'Import', exact: true, disabled: false}).waitFor();
}, {...at('networks'), isAlone: true});

await flow('a write whose outcome is unknown is not called unchanged', async (page) => {
  await press(pane(page), 'Edit');
  await page.route('**/networks/net-*', (route) =>
    (route.request().method() === 'PATCH' ? noLeader(route) : route.continue()));
  await enter(dialog(page), {Description: 'Shop'});
  await press(dialog(page), 'Save');
  await dialog(page).getByText('Retrying').waitFor();
  await page.clock.setFixedTime(Date.now() + 120_000);
  const alert = dialog(page).getByRole('alert').filter({hasText: 'may or may not'});
  check(!(await alert.textContent()).includes('nothing was changed'), 'the form says both');
}, {...at(`net/${office.cidr}`), isAlone: true});

/** Loses the response to the first write of the page, and refuses later ones with this status. */
function loseThenRefuse(page, pattern, status) {
  let count = 0;
  return page.route(pattern, (route) => {
    const request = route.request();
    if (request.method() === 'GET' || request.postData()?.includes('dry_run'))
      return route.continue();
    return count++ === 0 ? route.abort() :
      route.fulfill({status, json: {reason: 'FORBIDDEN', detail: 'Nothing was changed'}});
  });
}

await flow('a refused retry does not hide that the first attempt may count', async (page) => {
  await press(pane(page), 'Edit');
  await loseThenRefuse(page, '**/networks/net-*', 403);
  await enter(dialog(page), {Description: 'Shop'});
  await press(dialog(page), 'Save');
  const text = await dialog(page).getByRole('alert').filter({hasText: '403'}).textContent();
  check(text.startsWith('The change may or may not') && !text.includes('Nothing'), text);
  await page.unrouteAll({behavior: 'wait'});
  await press(dialog(page), 'Save');
  await dialog(page).waitFor({state: 'hidden'});

  await loseThenRefuse(page, '**/undo', 429);
  await press(page, 'Undo');
  await page.getByText(/^The change may or may not .* 429\. Check the current state/).waitFor();
}, {...at(`net/${office.cidr}`), isAlone: true});

const [old, next] = [await network('2001:db8:90:1::/64'), await network('2001:db8:90:2::/64')];
const hosts = await api('allocations', {network_id: old.id, count: 2, contiguous: false});
await flow('IPv6 hosts in the list of all addresses move to IPv6 networks', async (page) => {
  for (const {ip} of hosts) await page.getByLabel(`Select ${ip}`, {exact: true}).click();
  await press(page, 'Move selected');
  await dialog(page).getByLabel('Destination network').focus();
  await page.locator(`option[value="${next.cidr}"]`).waitFor({state: 'attached'});
  await enter(dialog(page), {'Destination network': 'lab'});
  await dialog(page).getByText(`Enter a CIDR such as ${old.cidr}.`).waitFor();
}, at('addresses'));

/** Submits a dialog that shows warnings, and checks that each of them appears only once. */
async function checkWarnsOnce(page, button, confirmation) {
  const lines = dialog(page).locator('p.warn');
  await lines.first().waitFor();
  const [warnings, all] = [await lines.allTextContents(), await dialog(page).textContent()];
  await submit(page, button);
  const said = await toast(page).filter({hasText: confirmation}).textContent();
  checkEqual(warnings.map((one) => `${all} ${said}`.split(one).length - 1), warnings.map(() => 1));
}

await network('10.91.0.0/22');
await network('10.91.0.0/24', {gateway: '10.91.0.1', metadata: {circuit: 'C-1'}});
await network('10.91.1.0/24', {gateway: '10.91.1.1', metadata: {circuit: 'C-2'}});
await flow('the warnings of a copy and of a merge appear once', async (page) => {
  await pick(pane(page), 'Add one like this');
  await checkWarnsOnce(page, 'Create', 'Created');
  await heading(page, '10.91.2.0/24');
  await page.goto(`${url}/${at('plan/10.91.0.0/22').hash}`);
  await press(page, 'Merge into 10.91.0.0/23');
  await press(page, 'Apply …');
  await checkWarnsOnce(page, 'Apply', 'Applied');
}, at('net/10.91.0.0/24'));
