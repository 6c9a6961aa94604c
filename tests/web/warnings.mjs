// Forms and actions ask once about the warnings of their dry run.
import {api, check, flow} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, discard, enter, pane, pick, press,
  submit} from './steps.mjs';

const [vrf, cidr, mac] = ['warnings', '10.61.0.0/24', '02:00:00:00:61:01'];
const at = (host) => ({hash: `#/vrf/${vrf}/net/${cidr}?sel=10.61.0.${host}`});
const holder = async (host) => (await api(`addresses/10.61.0.${host}?vrf=${vrf}`)).allocation;
const toast = (page, text) => page.locator('.toast p > span', {hasText: text}).textContent();

await api('vrfs', {name: vrf});
const {id} = await api('networks', {vrf, cidr, gateway: '10.61.0.1', tags: ['dhcp']});
await api('allocations', {network_id: id, ip: '10.61.0.10', mac: '02:00:00:00:61:10'});
await api(`networks/${id}/reservations`,
    {start: '10.61.0.100', end: '10.61.0.199', tags: ['dhcp']});
await api('observations',
    {vrf, trust: true, hosts: [20, 150].map((host) => ({ip: `10.61.0.${host}`, mac}))});

await flow('a form asks once about all warnings, and does not repeat them', async (page) => {
  await pane(page).locator('.page-head .first').click();
  await enter(dialog(page), {Address: '10.61.0.1', 'MAC address': '02:00:00:00:61:10'});
  await press(dialog(page), 'Allocate');
  await dialog(page).getByRole('alert')
      .getByText(/is already used by 10\.61\.0\.10.*10\.61\.0\.1 is the gateway/).waitFor();
  checkEqual(await holder(1), null);
  await submit(page, 'Allocate anyway');
  checkEqual(await toast(page, 'Allocated'), 'Allocated 10.61.0.1.');
}, {hash: `#/vrf/${vrf}/net/${cidr}`});

await flow('the adoption of a floating address asks first, and can be canceled', async (page) => {
  await press(page, 'Adopt this host');
  await dialog(page).getByText('also has 10.61.0.150 in a DHCP pool').waitFor();
  await checkAccessible(page, 'dialog');
  await submit(page, 'Cancel');
  checkEqual(await holder(20), null);
  await press(page, 'Adopt this host');
  await submit(page, 'Adopt anyway');
  checkEqual(await toast(page, 'Adopted'), 'Adopted 10.61.0.20.');
  check((await holder(20)).mac === mac, 'the host was not adopted');
}, at(20));

await flow('the question about a reserved address includes the warnings', async (page) => {
  await pane(page).locator('.page-head .first').click();
  await enter(dialog(page), {Address: '10.61.0.120'});
  await press(dialog(page), 'Allocate');
  await dialog(page).getByRole('alert').getByText(/is reserved.*without a MAC address/).waitFor();
  await submit(page, 'Allocate anyway');
  checkEqual(await toast(page, 'Allocated'), 'Allocated 10.61.0.120.');
}, {hash: `#/vrf/${vrf}/net/${cidr}`});

const neighbor =
  await api('networks', {vrf, cidr: '10.61.1.0/24', vlan: 1961, metadata: {site: 'Selby'}});

await flow('a form does not repeat its hint that the network leaves its VLAN', async (page) => {
  await press(pane(page), 'Edit');
  await enter(dialog(page), {Site: 'Whitby'});
  await dialog(page).getByText(/^Leaves .*1961/).waitFor();
  await submit(page, 'Save');
  checkEqual(await toast(page, 'Saved'), 'Saved 10.61.1.0/24.');
}, {hash: `#/vrf/${vrf}/net/10.61.1.0/24`});

await api(`networks/${neighbor.id}`, {vlan: null}, 'PATCH'); // A VLAN would contradict the LAN.
await flow('a toast does not repeat the warning of a preview', async (page) => {
  await pick(pane(page), 'Resize');
  await dialog(page).getByText('makes 10.61.1.0/24 its subnet').waitFor();
  await submit(page, 'Resize');
  checkEqual(await toast(page, 'Resized'), `Resized ${cidr} to 10.61.0.0/23.`);
}, {hash: `#/vrf/${vrf}/net/${cidr}`});

const tried = {hash: '#/vrf/tried/net/10.62.1.0/24'};
await api('vrfs', {name: 'tried'});
await api('networks', {vrf: 'tried', cidr: '10.62.0.0/16', status: 'container'});
const lan = await api('networks', {vrf: 'tried', cidr: '10.62.1.0/24', gateway: '10.62.1.1',
  quarantine_seconds: 3600});
await api(`networks/${lan.id}/reservations`,
    {start: '10.62.1.100', end: '10.62.1.199', tags: ['dhcp']});
await api('allocations', {network_id: lan.id, ip: '10.62.1.5', hostname: 'db-1', tags: ['keep']});
await api('allocations', {network_id: lan.id, ip: '10.62.1.6', hostname: 'db-2'});
const gone = await api('allocations', {network_id: lan.id, ip: '10.62.1.22'});
await api(`allocations/${gone.id}/release`, {});
await api('observations', {vrf: 'tried', trust: true, hosts: [20, 21, 22, 150, 151].map(
    (host) => ({ip: `10.62.1.${host}`,
      mac: `02:00:00:00:0${Math.floor(host / 100)}:${host % 100}`}))});
const hostsOfLan = async () => (await api(`allocations?network_id=${lan.id}`)).map(({ip}) => ip);
const filtered = (filter) =>
  ({hash: `${tried.hash}?addresses.filter=${encodeURIComponent(filter)}`});
const select = async (page, ...names) => {
  for (const name of names)
    await pane(page).getByRole('checkbox', {name: `Select ${name}`}).check();
};

await flow('a bulk release ends with the refusal of its filter', async (page) => {
  await select(page, '10.62.1.5', '10.62.1.6');
  await press(page, 'Release selected');
  await page.locator('.toast').getByText(/Nothing was changed.*tag!=keep/i).waitFor();
  checkEqual([await dialog(page).count(), await hostsOfLan()], [0, ['10.62.1.5', '10.62.1.6']]);
}, filtered('hostname~db-* tag!=kepe'));

await flow('a bulk change accepts a term without a value', async (page) => {
  await select(page, '10.62.1.6');
  await press(page, 'Edit selected');
  await submit(page, 'Save', {Description: 'Found'});
}, filtered('owner= tag='));

await flow('a deletion shows its warnings before its button is used', async (page) => {
  await pick(pane(page), 'Delete');
  await dialog(page).getByText('2 clients were recently seen').waitFor();
  await dialog(page).getByLabel('Move its addresses to the parent network').check();
  await dialog(page).getByText('2 clients were recently seen').waitFor({state: 'detached'});
}, tried);

await flow('a refused deletion says what to do, and cannot be sent', async (page) => {
  await select(page, '10.62.1.0/24');
  await press(page, 'Delete selected');
  await dialog(page).getByText(/active allocations.*on its own page/).waitFor();
  await dialog(page).getByRole('button', {name: 'Delete', disabled: true}).waitFor();
  await checkAccessible(page, 'dialog');
}, {hash: '#/vrf/tried/net/10.62.0.0/16'});

await flow('an adoption leaves out DHCP clients and a quarantined address', async (page) => {
  await select(page, ...[20, 21, 22, 150, 151].map((host) => `10.62.1.${host}`));
  await press(page, /^Adopt/);
  await dialog(page).getByLabel('Also adopt the 2 DHCP clients').waitFor();
  await press(dialog(page), 'Adopt');
  await dialog(page).getByText(/10\.62\.1\.22.*That host is left out/).waitFor();
  await submit(page, 'Adopt anyway');
  await toast(page, 'Adopted 2 hosts');
  checkEqual(await hostsOfLan(), [5, 6, 20, 21].map((host) => `10.62.1.${host}`));
}, tried);

await flow('an address as a name and a message without a change get an answer', async (page) => {
  await press(pane(page), 'Edit');
  await enter(dialog(page), {Message: 'Ticket 7'});
  await press(dialog(page), 'Save');
  await dialog(page).getByRole('alert').getByText('no value has changed').waitFor();
  await discard(page);
  await pane(page).locator('.page-head .first').click();
  await enter(dialog(page), {Hostname: '10.62.1.77'});
  await press(dialog(page), 'Allocate');
  await dialog(page).getByRole('alert').getByText('10.62.1.77 is an address').waitFor();
}, tried);

await api('networks', {vrf, cidr: '10.62.0.0/24', vlan: 962});
await flow('a split asks before its parts share a VLAN', async (page) => {
  await pick(pane(page), 'Split');
  await dialog(page).getByText('10.62.0.0/25 and 10.62.0.128/25 share VLAN 962').waitFor();
  await submit(page, 'Cancel');
}, {hash: `#/vrf/${vrf}/net/10.62.0.0/24`});

await flow('a later block becomes a container, whose gaps stay free beside a reservation',
    async (page) => {
  await press(page, 'Add a network');
  await enter(dialog(page), {'CIDR or size': '10.63.0.0/16'});
  await dialog(page).getByText('Its status will be container.').waitFor();
  await submit(page, 'Create');
  const [block] = await api(`networks?vrf=${vrf}&cidr=10.63.0.0/16`);
  checkEqual(block.status, 'container');
  await api(`networks/${block.id}/reservations`, {start: '10.63.0.9'});
  await api('networks', {vrf, cidr: '10.63.2.0/24'});
  await page.reload();
  await pane(page).getByText('Free, largest block 10.63.128.0/17').waitFor();
  await pane(page).getByText('No subnet, largest free block 10.63.1.0/24').waitFor();
}, {hash: `#/vrf/${vrf}`});

const keyed = await api('networks', {vrf, cidr: '10.64.0.0/24'});
await flow("e opens a row's own form, and a renewal offers no Undo", async (page) => {
  const host = await api('allocations', {network_id: keyed.id, hostname: 'old', ttl: 600});
  await pane(page).getByRole('checkbox', {name: `Select ${host.ip}`}).waitFor();
  await pane(page).getByRole('grid').focus();
  await page.keyboard.press('Home');
  await page.keyboard.press('e');
  await page.getByRole('dialog', {name: `Edit ${host.ip}`}).waitFor();
  await submit(page, 'Save', {Hostname: 'new'});
  checkEqual((await api(`allocations/${host.id}`)).hostname, 'new');
  await page.evaluate((ip) => (location.hash += `?sel=${ip}`), host.ip);
  await pick(page.getByRole('complementary'), 'Renew');
  await submit(page, 'Renew');
  await toast(page, 'Renewed');
  checkEqual(await page.locator('.toast .undo').count(), 0);
}, {hash: `#/vrf/${vrf}/net/${keyed.cidr}`, notLimited: 'It allocates the first address.'});
