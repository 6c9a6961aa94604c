// Vacated addresses: where they are shown, what the forms ask, and how an editor ends the state.
import {api, check, flow, heading, until} from './browser.mjs';
import {checkAccessible, checkEqual, checkFitsPhone, dialog, enter, pane, pick, press, submit,
  upload, visit} from './steps.mjs';

const vrf = 'vacated';
const at = (cidr, more = '', view = 'net') => ({hash: `#/vrf/${vrf}/${view}/${cidr}${more}`});
const sheet = (page) => page.getByRole('complementary');
const line = (page, ip) => pane(page).locator(`.row[data-key="${ip}"]`);
const toast = (page, text) => page.locator('.toast p > span', {hasText: text}).textContent();
const alert = (page) => dialog(page).getByRole('alert');
const lookUp = (ip) => api(`addresses/${ip}?vrf=${vrf}`);
const statuses = (...ips) => Promise.all(ips.map(async (ip) => (await lookUp(ip)).status));
const create = (cidr, more = {}) => api('networks', {vrf, cidr, ...more});
const addPool = ({id}, start, end) =>
  api(`networks/${id}/reservations`, {start, end, tags: ['dhcp']});
const move = ({id}, network, ip) =>
  api('bulk', {op: 'allocation.move', ids: [id], network_id: network.id, ip});

async function vacatePool(network, start, end) {
  const {id} = await addPool(network, start, end);
  await api(`networks/${network.id}/reservations/${id}`, undefined, 'DELETE');
}

async function checkNoCommand(locator) {
  const text = await locator.textContent();
  check(!/ipam |`/.test(text), `a command is shown: ${text}`);
}

await api('vrfs', {name: vrf});
const ip = (host) => `10.44.0.${host}`;
const lan = await create('10.44.0.0/24', {gateway: ip(1)});
await api('allocations', {network_id: lan.id, ip: ip(5), hostname: 'printer'});
await vacatePool(lan, ip(100), ip(149));
await api(`networks/${lan.id}/reservations`, {start: ip(140), end: ip(159), reason: 'Spare'});
const day = (await lookUp(ip(100))).vacated.last_day;

await flow('a new gateway and a move report what they vacate, and do not ask', async (page) => {
  await press(pane(page), 'Edit');
  await submit(page, 'Save', {Gateway: '.254'});
  checkEqual((await toast(page, 'Saved')).replace(/\d{4}-\d\d-\d\d/, 'DAY'),
      `Saved ${lan.cidr}. ${ip(1)} stops being a gateway, and is vacated through DAY.`);
  await line(page, ip(5)).click();
  await press(sheet(page), 'Move');
  await enter(dialog(page), {'New address': '.6'});
  await dialog(page).getByText(`${ip(5)} belongs to a host that moves`).waitFor();
  await checkNoCommand(dialog(page));
  await submit(page, 'Move');
  checkEqual(await statuses(ip(1), ip(5)), ['vacated', 'vacated']);
}, at(lan.cidr));

await flow('the map, list, panel and search show the cause and the last day', async (page) => {
  const through = 'Vacated through [\\d-]{10}';
  for (const [host, text] of [[1, `${through}: Former gateway`], [2, '3 free'],
    [5, `${through}: Moved host`], [100, `Vacated through ${day}: Former DHCP pool`],
    [140, 'Reserved: Spare']])
    await line(page, ip(host)).getByText(new RegExp(`^${text}$`)).waitFor();
  await pane(page).getByText('53 of 243 (52 vacated), 10 reserved').waitFor();
  await pane(page).getByRole('button', {name: `Allocate ${ip(2)}`}).waitFor();
  await page.locator('.legend').getByText('Vacated').waitFor();
  await page.locator('canvas').press('ArrowRight');
  await page.getByText(new RegExp(`^${ip(1)}: ${through}: Former gateway`)).waitFor();
  await page.getByRole('combobox', {name: 'Search'}).fill(ip(101));
  await page.getByRole('option', {name: `Vacated through ${day}: Former DHCP pool`}).click();
  await sheet(page).locator('.status', {hasText: 'vacated'}).waitFor();
  await sheet(page).getByRole('region', {name: 'Vacated'}).getByText(day).waitFor();
  await checkAccessible(page, '#network, aside');
  await page.evaluate(() => (location.hash = location.hash.replace('.101', '.141')));
  await sheet(page).getByText('Reserved: Spare').waitFor();
  await sheet(page).getByText('Former DHCP pool').waitFor();
}, at(lan.cidr));

await flow('naming a vacated address needs a confirmation', async (page) => {
  for (const [host, text] of [[5, 'a host that has moved'], [100, 'left a DHCP pool']]) {
    await pane(page).locator('.page-head .first').click();
    await enter(dialog(page), {Address: ip(host)});
    await press(dialog(page), 'Allocate');
    await alert(page).getByText(text).waitFor();
    await checkNoCommand(alert(page));
    checkEqual(await statuses(ip(host)), ['vacated']);
    await submit(page, 'Allocate anyway');
    await heading(page, ip(host));
    await sheet(page).getByRole('region', {name: 'Vacated'}).waitFor();
  }
}, at(lan.cidr));

await flow('an editor ends the state of an address, a range and a network', async (page) => {
  await press(sheet(page), 'End now');
  await dialog(page).getByText('1 address will no longer be vacated').waitFor();
  await checkAccessible(page, 'dialog');
  await submit(page, 'End now');
  await sheet(page).locator('.status', {hasText: 'free'}).waitFor();
  checkEqual(await page.getByRole('button', {name: 'Undo'}).count(), 0);

  await press(pane(page), `${ip(102)} – ${ip(139)}: End now`);
  await enter(dialog(page), {Addresses: '10.44.0.0/23'});
  await press(dialog(page), 'End now');
  await alert(page).getByText(`is not inside ${lan.cidr}`).waitFor();
  await submit(page, 'End now', {Addresses: '.102-109'});
  await line(page, ip(101)).getByText('9 free').waitFor();
  checkEqual(await statuses(ip(109), ip(110), ip(1)), ['free', 'vacated', 'vacated']);

  await pane(page).getByRole('link', {name: 'Details'}).click();
  await pane(page).getByRole('link', {name: '31 addresses'}).click();
  await pane(page).getByRole('row', {name: `${ip(110)} – ${ip(149)} Former DHCP pool ${day}`})
      .waitFor();
  await checkAccessible(page, '#network');
  await checkFitsPhone(page);
  await press(pane(page), 'End all');
  await dialog(page).getByText('43 addresses will no longer be vacated').waitFor();
  await move(await api('allocations', {network_id: lan.id, ip: ip(20)}), lan, ip(21));
  await press(dialog(page), 'End now');
  await alert(page).getByText('the preview was out of date').waitFor();
  checkEqual(await statuses(ip(20)), ['vacated']);
  await submit(page, 'End now');
  checkEqual(await toast(page, 'Ended'), 'Ended the vacated state of 44 addresses.');
  checkEqual(await api(`networks/${lan.id}/vacated`), []);

  await visit(page, 'Activity');
  const entry = page.getByRole('row', {name: 'Forgot 44 vacated addresses'});
  await entry.waitFor();
  checkEqual(await entry.getByRole('button').count(), 0);
}, at(lan.cidr, `?sel=${ip(101)}`));

const full = await create('10.44.1.0/29', {gateway: 'first'});
await vacatePool(full, '10.44.1.2', '10.44.1.6');
await flow('the error about a full network ends the state and keeps the form', async (page) => {
  await pane(page).getByText('5 of 5 (5 vacated)').waitFor();
  await press(pane(page), 'Allocate address');
  await enter(dialog(page), {Hostname: 'late'});
  await press(dialog(page), 'Allocate');
  await alert(page).getByText('5 addresses are vacated through').waitFor();
  await checkNoCommand(alert(page));
  await press(alert(page), 'End the vacated state');
  const ending = page.getByRole('dialog', {name: 'End the vacated state'});
  await press(ending, 'End now');
  await ending.waitFor({state: 'detached'});
  await submit(page, 'Allocate');
  checkEqual((await lookUp('10.44.1.2')).allocation.hostname, 'late');
}, at(full.cidr));

const large = await create('10.45.0.0/16', {quarantine_seconds: 3600});
await vacatePool(large, '10.45.0.1', '10.45.3.255');
await create('10.45.128.0/24');
await flow('a large network calls no vacated block free, and proposes no gateway there',
    async (page) => {
  await page.locator('.legend').getByText('Vacated').waitFor();
  await pane(page).locator('.row.gap', {hasText: '10.45.0.0/17'})
      .getByText('No subnet, largest free block 10.45.64.0/18').waitFor();
  await press(pane(page), 'Add subnet');
  await dialog(page).getByText('10.45.4.0/24').waitFor();
  const gateway = dialog(page).getByLabel('Gateway', {exact: true});
  checkEqual(await gateway.inputValue(), 'first');
  await enter(dialog(page), {'CIDR or size': '10.45.1.0/24'});
  await until('no gateway is proposed', async () => await gateway.inputValue() === '');
  await submit(page, 'Create');
  await line(page, '10.45.1.1').getByText('Former DHCP pool').waitFor();
  await pick(pane(page), 'End the vacated state');
  await submit(page, 'End now');
  checkEqual(await statuses('10.45.1.9', '10.45.2.9'), ['free', 'vacated']);
}, at(large.cidr));

for (const [cidr, typed, seconds] of [['10.45.200.0/24', '', 3600], ['10.45.201.0/24', '0', 0]])
  await flow(`a new subnet gets a quarantine of ${seconds} s from "${typed}"`, async (page) => {
    await press(pane(page), 'Add subnet');
    await enter(dialog(page), {'CIDR or size': cidr});
    await dialog(page).getByText('take its quarantine period of 1 h').waitFor();
    await submit(page, 'Create', {'Quarantine after release': typed});
    checkEqual((await api(`networks?vrf=${vrf}&cidr=${cidr}`))[0].quarantine_seconds ?? 0, seconds);
  }, at(large.cidr));

const resting = await create('10.46.3.0/24', {gateway: 'first', quarantine_seconds: 3600});
await addPool(resting, '10.46.3.10', '10.46.3.19');
await flow('a pool shrinks without waiting after one question, despite a period', async (page) => {
  await press(pane(page).getByRole('table'), 'Edit');
  await enter(dialog(page), {'First address': '10.46.3.15'});
  await press(dialog(page), 'Save');
  await alert(page).getByText(/leaves? a DHCP pool/).waitFor();
  await checkNoCommand(alert(page));
  await submit(page, 'Save without waiting');
  const {last_day: last} = (await lookUp('10.46.3.10')).vacated;
  check(last < day && (await toast(page, 'Saved')).includes(last), `the last day is ${last}`);
}, at(resting.cidr, '', 'reservations'));

await flow('an import reports a former gateway without a command', async (page) => {
  await upload(page, 'networks.csv', `CIDR,Gateway\n${resting.cidr},10.46.3.254\n`);
  await dialog(page).getByLabel('If a record exists').selectOption('update');
  await dialog(page).getByText('10.46.3.1 stops being a gateway').waitFor();
  await checkNoCommand(dialog(page));
  await dialog(page).getByRole('button', {name: /^Import/}).click();
  await checkNoCommand(page.locator('.toast p', {hasText: 'Import complete'}));
}, {hash: `#/vrf/${vrf}/networks`});

const gone = await create('10.46.0.0/24');
await addPool(gone, '10.46.0.10', '10.46.0.19');
await api(`networks/${gone.id}`, undefined, 'DELETE');
await flow('the state of an address outside any network can be ended', async (page) => {
  await press(sheet(page), 'End now');
  await submit(page, 'End now');
  await sheet(page).getByRole('region', {name: 'Vacated'}).waitFor({state: 'detached'});
  checkEqual([(await lookUp('10.46.0.10')).vacated, (await lookUp('10.46.0.11')).vacated.cause],
      [null, 'pool']);
}, {hash: `#/vrf/${vrf}/networks?sel=10.46.0.10`});

const watched = await create('10.46.1.0/24');
await vacatePool(watched, '10.46.1.1', '10.46.1.9');
await flow('the page notices that somebody else has ended the state', async (page) => {
  await line(page, '10.46.1.1').getByText('Former DHCP pool').waitFor();
  await api(`observations?within=${watched.cidr}&vacated=true&vrf=${vrf}`, undefined, 'DELETE');
  await line(page, '10.46.1.1').getByText('254 free').waitFor();
}, {...at(watched.cidr), isAlone: true});

const leased = await create('10.46.2.0/24');
const pool = await addPool(leased, '10.46.2.99', '10.46.2.103');
await api('observations', {vrf, trust: true, hosts: [99, 100].map((host) =>
  ({ip: `10.46.2.${host}`, mac: `02:00:00:00:46:${host - 80}`, evidence: 'lease'}))});
await flow('a pool counts the client that it takes back, and later allocations', async (page) => {
  const figure = (used) => pane(page).getByText(`${used} addresses`, {exact: true}).waitFor();
  const path = `networks/${leased.id}/reservations/${pool.id}`;
  await figure('2 of 5');
  await api(path, {start: '10.46.2.100'}, 'PATCH');
  await figure('1 of 4');
  await line(page, '10.46.2.99').getByText('Former holder').waitFor();
  await line(page, '10.46.2.99').getByText('Former DHCP pool').waitFor();
  await api(path, {start: '10.46.2.99'}, 'PATCH');
  await figure('2 of 5');
  await line(page, '10.46.2.99').getByText('Seen today').waitFor();
  for (const used of [3, 4, 5]) {
    await api('allocations', {network_id: leased.id, reservation_id: pool.id});
    await figure(`${used} of 5`);
  }
}, at(leased.cidr));
