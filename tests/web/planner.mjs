// The planner: nothing is changed until all of it is applied at once.
import {api, check, flow, heading} from './browser.mjs';
import {checkEqual, dialog, pane, press, submit, visit} from './steps.mjs';

const {id} = await api('networks', {cidr: '10.4.0.0/22', description: 'Campus'});
await api('networks', {cidr: '10.4.0.0/25', description: 'Hall'});
await api('networks', {cidr: '10.4.0.128/25', description: 'Lab'});
const cidrs = async () => (await api(`networks/${id}/children`)).map(({cidr}) => cidr).join(' ');
const checkNetworks = async (wanted) =>
  check(await cidrs() === wanted.replace(/(^| )/g, '$110.4.'), `there is ${await cidrs()}`);
const hash = '#/vrf/default/plan/10.4.0.0/22';
const button = (page, name) => page.getByRole('button', {name, exact: true});
const line = (page, cidr) => page.getByRole('rowheader', {name: cidr, exact: true});

await flow('what is needed is placed, undone by the back button, and applied', async (page) => {
  await page.getByLabel('Subnets needed').fill('3 x /26 printers, 1 x /24');
  await page.keyboard.press('Enter');
  await line(page, '10.4.2.128/26').waitFor();
  check(await page.getByLabel('Description of 10.4.2.128/26').inputValue() === 'printers',
      'the note is not there');
  await page.goBack();
  await line(page, '10.4.2.128/26').waitFor({state: 'detached'});
  await page.goForward();
  await line(page, '10.4.2.128/26').waitFor();
  check(await cidrs() === '10.4.0.0/25 10.4.0.128/25', 'it was applied before it was asked for');
  await button(page, 'Apply …').click();
  await page.getByRole('dialog').getByText('Create 10.4.2.0/26: printers').waitFor();
  await button(page, 'Apply').click();
  await heading(page, '10.4.0.0/22');
  await page.getByRole('dialog').waitFor({state: 'detached'});
  await checkNetworks('0.0/25 0.128/25 1.0/24 2.0/26 2.64/26 2.128/26');
}, {hash});

await flow('there is no room for more than there is', async (page) => {
  await page.getByLabel('Subnets needed').fill('2 x /24');
  await page.keyboard.press('Enter');
  await page.getByText('There is no room for 2 × /24').waitFor();
}, {hash});

await flow('a part of the planner that did not come is asked for again', async (page) => {
  await page.route('**/draft.js', (route) => route.abort());
  const lost = page.waitForEvent('requestfailed', (request) => request.url().endsWith('draft.js'));
  await page.evaluate((next) => { location.hash = next; }, hash);
  await lost;
  await page.goBack();
  await heading(page, '10.4.0.0/22');
  await page.goForward();
  await button(page, 'Split 10.4.3.0/24').waitFor();
}, {hash: '#/vrf/default/net/10.4.0.0/22', isAlone: true});

await flow('a note stays that is typed before the last step was read', async (page) => {
  await button(page, 'Split 10.4.3.0/24').waitFor();
  let goOn;
  const typed = new Promise((done) => (goOn = done));
  await page.route('**/children*', (route) => typed.then(() => route.continue()));
  await button(page, 'Split 10.4.3.0/24').click();
  const note = page.getByLabel('Description of 10.4.3.128/25');
  await note.fill('Garden');
  const read = page.waitForResponse(/\/children/);
  goOn();
  await (await read).finished();
  await page.evaluate(() => new Promise((done) => setTimeout(done)));
  check(await note.inputValue() === 'Garden', 'it is gone');
}, {hash, isAlone: true});

await flow('networks are joined and divided', async (page) => {
  await button(page, 'Merge into 10.4.0.0/24').click();
  await button(page, 'Split 10.4.1.0/24').click();
  await line(page, '10.4.1.128/25').waitFor();
  // One step finds and measures the rows, because the planner may redraw them between two.
  checkEqual(await page.evaluate(() => [...new Set([...document.querySelectorAll('.planner tr')]
      .map((one) => getComputedStyle(one).display))]), ['table-row']);
  await button(page, 'Split 10.4.3.0/24').click();
  await page.getByLabel('Description of 10.4.3.128/25').fill('Garden');
  await page.keyboard.press('Enter');
  await button(page, 'Apply …').click();
  await page.getByRole('dialog').getByText('Split 10.4.1.0/24 into 2 × /25').waitFor();
  await button(page, 'Apply').click();
  await page.getByRole('dialog').waitFor({state: 'detached'});
  await checkNetworks('0.0/24 1.0/25 1.128/25 2.0/26 2.64/26 2.128/26 3.128/25');
}, {hash});

await flow('what stands in the way is named, and nothing is changed', async (page) => {
  await api('allocations', {cidr: '10.4.1.0/25', ip: '10.4.1.63'}); // the edge of a /26
  await api('allocations', {cidr: '10.4.1.0/25', ip: '10.4.1.64', hostname: 'db'});
  const before = await cidrs();
  await button(page, 'Split 10.4.1.0/25').click();
  await button(page, 'Apply …').click();
  await page.getByText(/without a name holds 10.4.1.63, .* the host db at 10.4.1.64/).waitFor();
  check(await cidrs() === before, 'something was changed');
}, {hash});

const lan = await api('networks', {cidr: '10.4.8.0/24', gateway: '10.4.8.1'});
await api('allocations', {network_id: lan.id, ip: '10.4.8.130'});
await flow('Apply names the hosts and the subnets that a new one would take', async (page) => {
  const alert = dialog(page).getByRole('alert');
  await button(page, 'Split 10.4.8.0/24').click();
  await page.getByLabel('Create 10.4.8.128/25').check();
  await button(page, 'Apply …').click();
  await dialog(page).getByText('10.4.8.128/25 lies inside the LAN 10.4.8.0/24, and takes over ' +
    '1 host from it. It has no gateway.').waitFor();
  await api('networks', {cidr: '10.4.8.192/26', description: 'Theirs'});
  await api('allocations', {network_id: lan.id, ip: '10.4.8.131'});
  await press(dialog(page), 'Apply');
  await alert.getByText('(Theirs) now overlaps the new').waitFor();
  await press(dialog(page), 'Apply');
  await alert.getByText('takes over 2 hosts').waitFor();
  await submit(page, 'Apply anyway');

  await api(`networks/${lan.id}/reservations`, {start: '10.4.8.2', end: '10.4.8.100'});
  const gap = 'No subnet, largest free block 10.4.8.112/28';
  await pane(page).getByText(gap).waitFor();
  await visit(page, 'Networks');
  await page.getByLabel('Filter networks').waitFor();
  await press(page, 'Columns');
  await page.getByLabel('Show free space').check();
  await page.keyboard.press('Escape');
  await pane(page).getByText(gap).click();
  checkEqual(await dialog(page).getByLabel('CIDR or size').inputValue(), '10.4.8.112/28');
}, {hash: '#/vrf/default/plan/10.4.8.0/24'});
