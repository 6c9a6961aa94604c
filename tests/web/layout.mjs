// The layout of every screen with the sample data, on a small laptop and on a phone.
import {api, check, flow, heading, until, url} from './browser.mjs';
import {boxOf, checkAccessible, checkEqual, dialog, enter, pane, pick, press, submit,
  untilEqual} from './steps.mjs';

const office = '10.10.20.0/24';
const laptop = {viewport: {width: 1366, height: 657}};
const at = (path) => ({hash: `#/vrf/default/${path}`, ...laptop});
const button = (scope, name) => scope.getByRole('button', {name, exact: true});

async function open(page, path, sign) {
  await page.goto(`${url}/${at(path).hash}`);
  await page.locator(sign).first().waitFor();
}

async function checkInWindow(locator) {
  const {y, height} = await boxOf(locator);
  check(y + height <= laptop.viewport.height, `${locator} ends at ${y + height}`);
}

// Each screen has a selector that matches once it is shown.
const screens = {'': '.overview .entry', 'networks': '[data-table=networks] .object',
  'addresses': '[data-table=addresses] .object',
  'net/2001:db8:10::/48': '[data-table=subnets] .gap',
  [`reservations/${office}`]: '.reservations td', 'plan/10.10.0.0/16': '.planner td',
  [`history/${office}`]: '.history .entry', 'details/10.10.0.0/16': '.details .pairs',
  'sites': '[data-table=sites] .object', 'sites/London': '.site .entry',
  'labels/tag': '[data-table=tags] .object', 'vlans': '[data-table=vlans] .object',
  'vlans/vlan-2': 'aside .pairs',
  'activity': '.activity .entry', 'system': '.files',
  'search?q=printer': '[data-table=results] .object', 'tokens': 'h1:text-is("Personal tokens")'};

await flow('at 360 pixels, every screen is one pane without sideways scrolling', async (page) => {
  for (const [path, sign] of Object.entries(screens)) {
    await open(page, path, sign);
    check(!await page.locator('#plan').isVisible(), `${path} has the tree`);
    await until(`"${path}" fits`, () => page.locator('html, #bar, .page, .part, .grid, .tabs')
        .evaluateAll((all) => all.every((one) => one.scrollWidth <= one.clientWidth)));
  }
}, {viewport: {width: 360, height: 740}, isMobile: true});

await flow('the bar has the mark, a labelled VRF menu and no actions as links', async (page) => {
  const bar = page.locator('#bar');
  await bar.locator('.logo').waitFor();
  await bar.locator('label', {hasText: 'VRF'}).getByRole('combobox').waitFor();
  checkEqual((await boxOf(bar)).height, 44);
  checkEqual(await bar.getByText(/Import|as of/).count(), 0);
  check((await page.locator('link[rel=icon]').getAttribute('href')).includes('svg'), 'no favicon');
}, at(''));

await flow('the VLAN screen has its groups to the left of one table', async (page) => {
  await heading(page, 'VLAN 20 in London');
  await page.getByRole('link', {name: office}).first().waitFor();
  const groups = await boxOf(page.getByRole('navigation', {name: 'VLAN groups'}));
  check(groups.x + groups.width <= (await boxOf(page.getByRole('grid'))).x, 'not beside it');
  await checkAccessible(page, '#network');
}, at('vlans/vlan-2'));

await flow('a VLAN opens in the side panel of an address', async (page) => {
  const panel = page.getByRole('complementary');
  await heading(page, '10.10.20.10');
  const box = await boxOf(panel);
  await pane(page).getByRole('link', {name: '20 · office'}).click();
  await heading(page, 'VLAN 20 in London');
  checkEqual(await boxOf(panel), box);
  await page.keyboard.press('Escape');
  await page.locator('body:not(.aside) .grid:focus').waitFor();
  await page.keyboard.press('Enter');
  await panel.getByRole('link', {name: office}).click();
  await heading(page, office);
  checkEqual([await panel.count(), await page.locator('.aside').count()], [0, 0]);
}, {...at(`net/${office}?sel=10.10.20.10`), viewport: {width: 1600, height: 900}});

await flow('a block names its units, and shows each gap as one range', async (page) => {
  for (const [cidr, figure, gap] of [['10.20.0.0/16', '1,152 of 65,536 addresses',
    '10.20.40.128 – 10.20.98.255 Free, largest block 10.20.64.0/19'],
  ['2001:db8:10::/48', '4 of 65,536 /64s',
    '2001:db8:10:11::/64 – 2001:db8:10:1f::/64 Free, largest block 2001:db8:10:18::/61']]) {
    await open(page, `net/${cidr}`, `.facts :text("${figure}")`);
    checkEqual(await page.locator('.facts dt').first().textContent(), 'In subnets');
    await page.getByRole('row', {name: gap, exact: true}).waitFor();
  }
}, at(''));

await flow('all tables have the same headings and rows', async (page) => {
  const styles = new Set();
  for (const [path, head, row] of [['networks', '.names', '.object'],
    ...['', 'sites/London', `reservations/${office}`, 'plan/10.10.0.0/16', 'system'].map(
        (one) => [one, 'thead th', 'tbody tr'])]) {
    await page.goto('about:blank');
    await open(page, path, `#network ${row}`);
    styles.add(await pane(page).evaluate((element, selectors) => {
      const [names, line] = selectors.map((one) => element.querySelector(one));
      const {backgroundColor, color, font, borderBottom} = getComputedStyle(names);
      return [backgroundColor, color, font, borderBottom, names.offsetHeight, line.offsetHeight]
          .join();
    }, [head, row]));
  }
  checkEqual([...styles].slice(1), []);
}, at(''));

await flow('a long user name leaves the VRF readable from 1,024 pixels', async (page) => {
  await page.route('**/whoami', async (route) => route.fulfill({json: {
    ...await (await route.fetch()).json(), user: 'network.operations.team@example.com'}}));
  await page.reload();
  await page.locator('.who', {hasText: 'example.com'}).waitFor();
  await page.locator('#bar option', {hasText: 'lab'}).waitFor({state: 'attached'});
  const [brand, menu] = [page.locator('.brand'), page.locator('#bar select')];
  const boxes = async () => [(await boxOf(brand)).width, (await boxOf(menu)).width];
  const wide = await boxes();
  for (const width of [1024, 1100, 1200]) {
    await page.setViewportSize({width, height: 700});
    await untilEqual(boxes, wide);
    checkEqual(await page.locator('#bar').evaluate((bar) => bar.scrollWidth), width);
  }
}, {...at(''), notLimited: 'It measures the menu of several VRFs.'});

await flow('the buttons of the panel and the planner stay in a low window', async (page) => {
  const panel = page.getByRole('complementary');
  await checkInWindow(button(panel, 'Allocate this address'));
  await untilEqual(() => panel.locator('.first').allTextContents(), ['Adopt this host']);
  await button(panel, 'Allocate this address').click();
  await untilEqual(() => dialog(page).getByLabel('MAC address').inputValue(), 'b8:27:eb:00:00:02');
  await button(dialog(page), 'Cancel').click();
  const long = page.locator('.row.gap', {hasText: '10.10.20.110–149'}).locator('.text');
  const column = page.getByRole('columnheader', {name: 'Hostname'});
  await untilEqual(async () => (await boxOf(long)).x - (await boxOf(column)).x, 0);
  await open(page, 'plan/10.10.0.0/16', '.planner td');
  await checkInWindow(button(page, 'Apply …'));
}, at(`net/${office}?sel=10.10.20.150`));

await flow('the map of a /64 starts hidden, and that of an earlier time calls nothing free',
    async (page) => {
  await page.getByRole('row', {name: 'web-01'}).waitFor();
  check(!await page.locator('canvas').isVisible(), 'the map is shown');
  await pick(pane(page), 'Show map');
  await page.locator('.row-labels').getByText('2001:db8:10:10:4000::').waitFor();
  await open(page, `net/${office}?at=2999-01-01T00:00`, '.legend :text("Not allocated")');
  checkEqual(await page.locator('.legend .key').allTextContents(), ['Allocated', 'Not allocated']);
  checkEqual(await button(page, 'Add a network').count(), 0);
}, at('net/2001:db8:10:10::/64'));

await flow("a new token's secret is shown completely, without a Cancel button", async (page) => {
  await press(page, 'New token');
  await enter(dialog(page), {Name: 'layout'});
  await press(dialog(page), 'Create');
  await heading(page, 'Secret for token layout');
  check(await page.getByRole('textbox', {name: 'Secret'}).evaluate((one) =>
    one.scrollWidth <= one.clientWidth && one.scrollHeight <= one.clientHeight), 'it is cut');
  checkEqual(await button(dialog(page), 'Cancel').count(), 0);
  await page.keyboard.press('Escape');
  await press(page.getByRole('alertdialog', {name: 'Close without copying'}), 'Close anyway');
  await dialog(page).waitFor({state: 'detached'});
}, at('system'));

await flow('an imported VLAN keeps its one name when another network joins it', async (page) => {
  await press(pane(page), 'Import');
  await enter(dialog(page), {Rows: 'Site,VLAN,VLAN Name,Subnet\nLeeds,10,MGMT,10.40.10.0/24\n' +
    'Leeds,120,VOICE,10.40.12.0/24'});
  await press(dialog(page), 'Preview');
  await dialog(page).getByText('2 networks will be created').waitFor();
  await submit(page, 'Import');
  await open(page, 'details/10.40.10.0/24', '.details :text("10 · MGMT")');
  checkEqual(await page.locator('.details').getByText('MGMT').count(), 1);
  await press(pane(page), 'Edit');
  await enter(dialog(page), {VLAN: '120'});
  await press(dialog(page), 'Save');
  await submit(page, 'Save anyway');
  await page.locator('.facts').getByRole('link', {name: '120 · VOICE'}).waitFor();
  checkEqual((await api('vlans?group=Leeds')).map(({vid, name}) => [vid, name]),
      [[10, 'MGMT'], [120, 'VOICE']]);
}, at(''));

await flow('a deletion counts the hosts, and an undo describes its whole write', async (page) => {
  await pick(pane(page), 'Delete');
  await dialog(page).getByText('It has 71 allocated addresses.').waitFor();
  await submit(page, 'Cancel');
  const ids = (await api('networks?site=London')).map(({id}) => id);
  await api('bulk', {op: 'network.update', ids, set: {metadata: {tenant: 'Acme'}}});
  await press(page.getByRole('row', {name: 'tenant: Acme'}), 'Undo 11');
  await heading(page, 'Undo 11 changes');
  await untilEqual(() => dialog(page).getByText('tenant: Acme → (empty)').count(), 10);
  await submit(page, 'Cancel');
  // The row shows one network and its reservation, but the write created all of London.
  await page.getByRole('row', {name: 'Created network'}).getByRole('button', {name: /^Undo \d\d$/})
      .click();
  await dialog(page).getByText(/^10\.10\.0\.0\/16, .* were changed again\.$/).waitFor();
  await dialog(page).getByText(/^Last change: admin · \d{4}-/).waitFor();
  checkEqual(await dialog(page).getByText(/net-\d|revision/).count(), 0);
}, at(`history/${office}`));
