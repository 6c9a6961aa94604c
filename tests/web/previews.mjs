// Moves, bulk changes and imports show what they will do before they do it.
import {api, check, flow, heading} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, pane, pick, press, submit,
  untilEqual} from './steps.mjs';

const vrf = 'previews';
const at = (cidr, more = '') => ({hash: `#/vrf/${vrf}/net/${cidr}${more}`});
const holder = async (ip) => (await api(`addresses/${ip}?vrf=${vrf}`)).allocation;
const shown = (page, name) => dialog(page).getByRole('row', {name}).waitFor();
const markup = '<img src=x onerror=document.title="evil">';

async function select(page, action, ...ips) {
  for (const ip of ips) await page.getByLabel(`Select ${ip}`, {exact: true}).click();
  await page.getByRole('button', {name: action}).click();
}

await api('vrfs', {name: vrf});
const [from, to, third] = await api('transactions', {operations: [1, 2, 3].map(
    (i) => ({op: 'network.create', vrf, cidr: `10.61.${i}.0/24`}))});
const hosts = await api('transactions', {operations: [70, 71, 72, 73, 74, 75].map((last) =>
  ({op: 'allocation.create', network_id: from.id, ip: `10.61.1.${last}`, hostname: `pc-${last}`,
    tags: [last === 74 ? 'old' : 'lab'], metadata: {rack: String(last), desk: 'a'}}))});

await flow('a move to a CIDR takes its next free address and the newest details', async (page) => {
  await press(page.getByRole('complementary'), 'Move');
  await enter(dialog(page), {'New address': to.cidr});
  await shown(page, 'pc-70 10.61.1.70 → 10.61.2.1');
  await api(`allocations/${hosts[0].id}`, {metadata: {ticket: 'B2'}}, 'PATCH');
  await press(dialog(page), 'Move');
  await dialog(page).getByRole('alert').getByText('ticket (empty) → B2').waitFor();
  await submit(page, 'Move');
  await heading(page, '10.61.2.1');
  checkEqual((await holder('10.61.2.1')).metadata, {desk: 'a', rack: '70', ticket: 'B2'});
  checkEqual([await holder('10.61.2.0'), await holder('10.61.1.70')], [null, null]);
}, at(from.cidr, '?sel=10.61.1.70'));

await flow('task: move many hosts to another subnet in one write', async (page) => {
  await api('allocations', {network_id: to.id, ip: '10.61.2.72', hostname: 'in-the-way'});
  await select(page, 'Move selected', '10.61.1.71', '10.61.1.72', '10.61.1.73');
  await enter(dialog(page), {'Destination network': to.cidr});
  await shown(page, 'pc-73 10.61.1.73 → 10.61.2.4');
  await checkAccessible(page, 'dialog');
  await dialog(page).getByLabel('Keep the host part').check();
  await press(dialog(page), 'Move');
  await page.getByRole('alert').getByText('in-the-way').waitFor();
  checkEqual((await holder('10.61.1.71')).id, hosts[1].id);
  await enter(dialog(page), {'Destination network': third.cidr});
  await shown(page, 'pc-72 10.61.1.72 → 10.61.3.72');
  await submit(page, 'Move');
  const moved = async () => (await api(`allocations?network_id=${third.id}`)).map(
      ({ip, hostname}) => `${ip} ${hostname}`);
  checkEqual(await moved(), [71, 72, 73].map((last) => `10.61.3.${last} pc-${last}`));
  await press(page.locator('.toast'), 'Undo');
  await page.getByText('The change was undone.').waitFor();
  checkEqual([await moved(), (await holder('10.61.1.73')).hostname], [[], 'pc-73']);
}, at(from.cidr));

await flow('a move or release warns that a DHCP server may declare the host', async (page) => {
  const warning = (ip) => `The DHCP server's own file may still declare ${ip} (dhcp.sync=off).`;
  const metadata = {'dhcp.sync': 'off'};
  const network = await api('networks', {vrf, cidr: '10.61.9.0/24', metadata});
  for (const last of [1, 2])
    await api('allocations', {network_id: network.id, mac: `02:00:00:61:09:0${last}`});
  await page.goto(new URL(at(network.cidr, '?sel=10.61.9.1').hash, page.url()).href);
  await press(page.getByRole('complementary'), 'Move');
  await enter(dialog(page), {'New address': '10.61.9.9'});
  await dialog(page).getByText(warning('10.61.9.1')).waitFor();
  await submit(page, 'Move');
  await heading(page, '10.61.9.9');
  await pick(page.getByRole('complementary'), 'Release');
  await dialog(page).getByText(warning('10.61.9.9')).waitFor();
  await submit(page, 'Release');
  await select(page, 'Release selected', '10.61.9.2');
  await dialog(page).getByText(warning('10.61.9.2')).waitFor();
  await submit(page, 'Release');
}, at(from.cidr));

await flow('a move stops if its preview is out of date', async (page) => {
  await press(page.getByRole('complementary'), 'Move');
  await enter(dialog(page), {'New address': third.cidr});
  await shown(page, 'pc-70 10.61.2.1 → 10.61.3.1');
  await api('allocations', {network_id: third.id});
  await press(dialog(page), 'Move');
  await page.getByRole('alert').getByText('out of date').waitFor();
  await shown(page, 'pc-70 10.61.2.1 → 10.61.3.2');
  await submit(page, 'Move');
  checkEqual((await holder('10.61.3.2')).hostname, 'pc-70');
}, at(to.cidr, '?sel=10.61.2.1'));

await flow('a pasted CIDR means the next free address in it', async (page) => {
  await pick(page.locator('#network'), 'Paste hosts');
  await enter(dialog(page),
      {Hosts: '10.61.4.64/28, first\n10.61.4.64/28, second\n' +
        '10.61.4.64, fixed\n10.61.4.9/24, router'});
  await press(dialog(page), 'Preview');
  const expected = {fixed: 64, first: 65, second: 66, router: 9};
  for (const [name, last] of Object.entries(expected)) await shown(page, `10.61.4.${last} ${name}`);
  await submit(page, 'Allocate');
  for (const [name, last] of Object.entries(expected))
    checkEqual((await holder(`10.61.4.${last}`)).hostname, name);
}, at((await api('networks', {vrf, cidr: '10.61.4.0/24'})).cidr));

await flow('a pasted host continues after the previous line', async (page) => {
  const [{id}] = await api(`networks?vrf=${vrf}&cidr=10.61.5.0/24`);
  await api('allocations', {network_id: id, ip: '10.61.5.52'});
  await pick(pane(page), 'Paste hosts');
  await enter(dialog(page), {Hosts: 'top\n.50 db-1\ndb-2\ndb-3\n.53 fixed\n.253 x\ny\nz'});
  await press(dialog(page), 'Preview');
  // Nothing is free after y, so z gets the lowest free address.
  const expected = {top: 2, 'db-1': 50, 'db-2': 51, 'db-3': 54, fixed: 53, x: 253, y: 254, z: 3};
  await untilEqual(() => dialog(page).locator('td:first-child').allTextContents(),
      Object.values(expected).map((last) => `10.61.5.${last}`));
  await submit(page, 'Allocate');
  for (const [name, last] of Object.entries(expected))
    checkEqual((await holder(`10.61.5.${last}`)).hostname, name);
}, at((await api('networks', {vrf, cidr: '10.61.5.0/24', gateway: '10.61.5.1'})).cidr));

await flow('a bulk edit shows each change, and leaves other tags and keys alone', async (page) => {
  await select(page, 'Edit selected', '10.61.1.74', '10.61.1.75');
  await enter(dialog(page), {'Remove tags': 'old'});
  await dialog(page).getByText('1 of 2 addresses will change.').waitFor();
  await shown(page, '10.61.1.75 pc-75 No change');
  await enter(dialog(page), {'Metadata key 1': 'rack', 'Metadata value 1': markup,
    'Remove metadata keys': 'desk'});
  await shown(page,
      `10.61.1.74 pc-74 rack: 74 → ${markup}; desk: a → (removed); remove tag old`);
  await checkAccessible(page, 'dialog');
  await api(`allocations/${hosts[4].id}`, {tags: ['old', 'new'], metadata: {port: '1'}}, 'PATCH');
  await press(dialog(page), 'Save');
  await dialog(page).getByRole('alert').getByText('tags old → old, new').waitFor();
  await submit(page, 'Save');
  const {tags, metadata} = await holder('10.61.1.74');
  checkEqual([tags, metadata], [['new'], {port: '1', rack: markup}]);
}, at(from.cidr));

await flow('the import preview shows new values and complete menus', async (page) => {
  await heading(page, from.cidr);
  await page.evaluate(() => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(['IP,Hostname,MAC,Customer reference number\n' +
      '10.61.1.9,till,0200.0000.6109,C-17\n'], 'hosts.csv'));
    document.body.dispatchEvent(new window.DragEvent('drop', {dataTransfer, bubbles: true}));
  });
  for (const text of ['hostname: till', 'MAC address: 02:00:00:00:61:09', 'number: C-17'])
    await dialog(page).getByText(text).waitFor();
  const isCut = await dialog(page).getByLabel('Customer reference number').evaluate((menu) => {
    const context = document.createElement('canvas').getContext('2d');
    context.font = getComputedStyle(menu).font;
    return context.measureText(menu.selectedOptions[0].text).width > menu.clientWidth;
  });
  check(!isCut, 'the name of the field is cut');
  await submit(page, 'Cancel');
}, at(from.cidr));

const [single, pasted, moved, raced, ...exempt] = await api('transactions', {operations: [
  ...['10.62.1.0/24', '2001:db8:62::/64', '10.62.3.0/24', '10.62.4.0/24', '10.62.5.0/30'].map(
      (cidr) => ({cidr})), {cidr: '10.62.6.0/24', pool: true},
].map((one) => ({op: 'network.create', vrf, ...one}))});
const record = (page, ip) => press(dialog(page), `Record ${ip} as the gateway`);
const gatewayOf = async ({id}) => (await api(`networks/${id}`)).gateway;

await flow('an allocation and a move offer to record the gateway first', async (page) => {
  await press(pane(page), 'Allocate 10.62.1.1');
  await enter(dialog(page), {Hostname: 'first'});
  await press(dialog(page), 'Allocate');
  await dialog(page).getByText('This subnet has no gateway').waitFor();
  await checkAccessible(page, 'dialog');
  await record(page, '10.62.1.1');
  await submit(page, 'Allocate 10.62.1.2');
  await press(page.getByRole('complementary'), 'Move');
  await enter(dialog(page), {'New address': moved.cidr});
  await record(page, '10.62.3.1');
  await shown(page, 'first 10.62.1.2 → 10.62.3.2');
  await submit(page, 'Move');
  checkEqual([await gatewayOf(single), await gatewayOf(moved)], ['10.62.1.1', '10.62.3.1']);
}, at(single.cidr));

await flow('pasted hosts get a new preview after the gateway is recorded', async (page) => {
  await pick(pane(page), 'Paste hosts');
  await enter(dialog(page), {Hosts: 'one'});
  await press(dialog(page), 'Preview');
  await record(page, '2001:db8:62::1');
  await press(dialog(page), 'Preview');
  await submit(page, 'Allocate');
  checkEqual((await holder('2001:db8:62::2')).hostname, 'one');
}, at(pasted.cidr));

await flow('the offer replaces no gateway, and spares links and pools', async (page) => {
  await press(pane(page), 'Allocate 10.62.4.1');
  await press(dialog(page), 'Allocate');
  const notice = dialog(page).getByText('This subnet has no gateway');
  await notice.waitFor();
  await api(`networks/${raced.id}`, {gateway: '10.62.4.254'}, 'PATCH');
  await record(page, '10.62.4.1');
  await notice.waitFor({state: 'detached'});
  checkEqual(await gatewayOf(raced), '10.62.4.254');
  checkEqual(await page.evaluate(async (networks) => {
    const main = document.querySelector('script[type=module]').src;
    const {gatewayOffer} = await import(new URL('addresses/gateway-offer.js', main));
    return Promise.all(networks.map(async (one) =>
      Boolean(await gatewayOffer(one, [one.cidr.replace(/0\/\d+/, '1')]))));
  }, [raced, ...exempt]), [true, false, false]);
  await submit(page, 'Cancel');
  await page.keyboard.press('n');
  await dialog(page).getByLabel('Gateway').waitFor();
}, at(raced.cidr));
