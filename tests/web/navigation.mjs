// The bar, the menus, the layout of pages, links to objects, and the search box.
import {api, check, flow, heading, live, row, url} from './browser.mjs';
import {boxOf, checkAccessible, checkEqual, pick, press, untilEqual, visit} from './steps.mjs';

const vrf = 'navigation';
const home = `#/vrf/${vrf}`;
const site = 'Bergen / Øst? 100%';
const phones = '10.71.12.0/24';
const pages = ['Overview', 'Networks', 'Sites', 'VLANs', 'Activity', 'System'];

await api('vrfs', {name: vrf});
await api('networks', {vrf, cidr: '10.71.0.0/16', metadata: {site}});
const network = await api('networks', {vrf, cidr: phones, description: 'Phones',
  metadata: {site, vlan: '3971', vlan_name: 'VOICE'}});
const allocate = (ip, more) => api('allocations', {network_id: network.id, ip, ...more});
const inside = await allocate('10.71.12.5', {hostname: 'inside', metadata: {nat: '10.71.12.90'}});
await allocate('10.71.12.6', {hostname: 'similar', description: 'Replaces 10.71.12.9'});
await allocate('10.71.12.7', {hostname: 'client', description: 'Backs up to 10.71.12.5'});

const open = (page, hash) => page.goto(`${url}/${hash}`);
const currentPage = (page, name) =>
  page.locator('#bar [aria-current=page]', {hasText: name}).waitFor();
const searchBox = (page) => page.getByRole('combobox', {name: 'Search'});
const options = (page) => page.getByRole('listbox').getByRole('option');

await flow('the bar leads to six pages, and only a network has the tree', async (page) => {
  checkEqual((await boxOf(page.locator('#bar'))).height, 44);
  await row(page, phones).waitFor();
  checkEqual((await boxOf(page.locator('#plan'))).width, 272);
  await currentPage(page, 'Networks');
  for (const name of pages) {
    await visit(page, name);
    await currentPage(page, name);
    await page.getByRole('heading', {level: 1, name}).waitFor();
    checkEqual([await page.title(), await page.locator('#plan').isVisible()],
        [`${name} · ipam`, false]);
    check(await page.locator('.page-head .do.first').count() <= 1, `${name} has two main buttons`);
  }
}, {hash: `${home}/net/${phones}`});

await flow('another VRF opens on the same page', async (page) => {
  await row(page, '10.71.0.0/16').waitFor();
  await page.getByRole('combobox', {name: 'VRF'}).selectOption('default');
  await page.waitForURL('**/#/vrf/default/networks');
  await row(page, '10.71.0.0/16').waitFor({state: 'detached'});
}, {hash: `${home}/networks`, notLimited: 'It needs two VRFs.'});

await flow('a link opens its object', async (page) => {
  await heading(page, 'Overview');
  for (const [hash, title] of [[`#/find/${inside.id}`, '10.71.12.5'], [`${home}/system`, 'System'],
    [`#/find/${network.id}`, phones], [`${home}?sel=192.0.2.1`, '192.0.2.1'],
    [`${home}/find/10.71.12.7`, '10.71.12.7'], [`${home}/unknown`, 'Overview']]) {
    await open(page, hash);
    await heading(page, title);
  }
});

await flow('a menu works with the keyboard, and stays open during a live update', async (page) => {
  await live(page);
  const more = page.getByRole('button', {name: 'More actions'}).first();
  await more.press('Enter');
  const items = page.getByRole('menuitem');
  await page.keyboard.press('ArrowUp');
  await items.last().and(page.locator(':focus')).waitFor();
  await allocate('10.71.12.8', {hostname: 'meanwhile'});
  await page.getByRole('row', {name: 'meanwhile'}).waitFor();
  await items.last().and(page.locator(':focus')).waitFor();
  await checkAccessible(page, '.popup');
  await page.keyboard.press('Escape');
  await page.getByRole('menu').waitFor({state: 'detached'});
  await more.and(page.locator(':focus')).waitFor();

  await page.getByLabel('Account').click();
  await page.getByRole('menu').waitFor();
  await page.locator('.account[aria-expanded=true]').click(); // A second click closes the menu.
  await page.getByRole('menu').waitFor({state: 'detached'});
  await pick(page, 'Keyboard shortcuts', 'Account');
  await page.getByRole('dialog', {name: 'Keyboard shortcuts'}).waitFor();
}, {hash: `${home}/net/${phones}`});

await flow('a menu has the focus before the next key can arrive', async (page) => {
  await heading(page, phones);
  const button = '.page-head [aria-haspopup]';
  await page.locator(button).waitFor();
  checkEqual(await page.evaluate((selector) => {
    document.querySelector(selector).click();
    return document.activeElement.role;
  }, button), 'menuitem');
}, {hash: `${home}/net/${phones}`});

await flow('the menu of the address panel stays open until the address changes', async (page) => {
  const {id} = await allocate('10.71.12.9', {hostname: 'before'});
  await live(page);
  const show = (ip) => page.evaluate((hash) => (location.hash = hash),
      `${home}/net/${phones}?sel=${ip}`);
  await show('10.71.12.9');
  const panel = page.getByRole('complementary');
  await panel.getByRole('button', {name: 'More actions'}).press('Enter');
  const focused = page.getByRole('menuitem', {name: 'Release'}).and(page.locator(':focus'));
  await focused.waitFor();
  await api(`allocations/${id}`, {hostname: 'after'}, 'PATCH');
  await panel.getByText('after', {exact: true}).waitFor();
  await focused.waitFor();
  await show('10.71.12.10');
  await page.getByRole('menu').waitFor({state: 'detached'});
}, {hash: `${home}/net/${phones}`});

await flow('only HTTP URLs and mail addresses in a text become links', async (page) => {
  await heading(page, 'Overview');
  checkEqual(await page.evaluate(async (text) => {
    const {withLinks} = await import(new URL('core/widgets.js', document.scripts[0].src));
    const element = withLinks(text);
    return [element.textContent === text, ...[...element.children].map((one) => one.href)];
  }, 'See (https://example.com/a?b=c). javascript:alert(1) <b>noc@example.com</b>'),
  [true, 'https://example.com/a?b=c', 'mailto:noc@example.com']);
}, {hash: home});

await flow('the search box finds "VLAN 3971", which only a network names', async (page) => {
  await searchBox(page).fill('VLAN 3971');
  await options(page).filter({hasText: phones}).click();
  await heading(page, phones);
}, {hash: home});

await flow('the search box finds a VLAN by the name that a network gave it', async (page) => {
  await searchBox(page).fill('voice');
  await options(page).filter({hasText: 'VLAN 3971'}).click();
  await currentPage(page, 'VLANs');
}, {hash: home, notLimited: 'The name of an implicit VLAN may come from another VRF.'});

await flow('the search box leads to the page of a site, whatever its name', async (page) => {
  await searchBox(page).fill(site.replace('Bergen', 'bergen'));
  await options(page).first().getByText(site, {exact: true}).click();
  await heading(page, site);
  await page.reload();
  await heading(page, site);
}, {hash: home});

await flow('a search for an address lists the objects that mention it last',
    async (page) => {
  const found = async (text, last) => {
    await searchBox(page).fill(text);
    await options(page).filter({hasText: last}).waitFor();
    return (await options(page).locator('.mono').allTextContents());
  };
  const held = await found('10.71.12.5', 'Backs up to');
  checkEqual([held[0], held.includes(phones), held.at(-1)], ['10.71.12.5', true, '10.71.12.7']);
  // The address itself is free, although an allocation mentions it.
  const free = await found('10.71.12.90', 'nat: 10.71.12.90');
  checkEqual([free[0], free.at(-1)], ['10.71.12.90', '10.71.12.5']);
  await options(page).first().getByText('Allocate this free address').waitFor();
  // 10.71.12.90 is no mention of 10.71.12.9.
  checkEqual((await found('10.71.12.9', 'Replaces')).includes('10.71.12.5'), false);
}, {hash: home});

await flow('the search box lists the addresses that begin with the text first', async (page) => {
  const middle = await api('networks', {vrf, cidr: '10.172.29.0/24'});
  await api('allocations', {network_id: middle.id, count: 15, contiguous: false});
  const start = await api('networks', {vrf, cidr: '172.29.8.0/24'});
  await api('allocations', {network_id: start.id});
  const found = async (text, count) => {
    await searchBox(page).fill(text);
    await untilEqual(async () => (await options(page).locator('.mono').allTextContents())
        .slice(0, 3), ['172.29.8.0/24', '172.29.8.1', '10.172.29.0/24'].slice(0, count));
  };
  await found('172.29', 3);
  await found('172.29.', 2);
}, {hash: home});

await flow('a phone shows one pane, with the pages at the bottom', async (page) => {
  const checkFits = (name) => untilEqual(async () => [name, await page.evaluate(() =>
    [...document.querySelectorAll('html, #bar, main, .page, aside')].filter((one) =>
      one.scrollWidth > 360).map((one) => one.id || one.className))], [name, []]);
  await heading(page, phones);
  check(!await page.locator('#plan').isVisible(), 'the tree is beside the network');
  await checkFits(phones);
  const {y, height} = await boxOf(page.getByRole('navigation', {name: 'Pages'}));
  checkEqual(y + height, 740);
  for (const name of pages) {
    await visit(page, name);
    await page.getByRole('heading', {level: 1, name}).waitFor();
    await checkFits(name);
  }
  await press(page, 'Open the search');
  await page.keyboard.type('inside');
  await options(page).filter({hasText: '10.71.12.5'}).tap();
  await heading(page, '10.71.12.5');
  check(!await page.locator('main').isVisible(), 'the network is visible beside the address');
  await checkFits('the address');
  await checkAccessible(page, 'header');
}, {hash: `${home}/net/${phones}`, viewport: {width: 360, height: 740}, hasTouch: true});
