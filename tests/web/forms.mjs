// The forms: their layout, metadata rows, messages, edit conflicts, and the ways to add a subnet.
import {api, check, flow, heading, until, url, way} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, openMore, pane, press, submit}
  from './steps.mjs';

const vrf = 'forms';
const at = (cidr, more = '', view = 'net') => ({hash: `#/vrf/${vrf}/${view}/${cidr}${more}`});
const create = (cidr, more = {}) => api('networks', {vrf, cidr, ...more});
const networkOf = async (cidr) => (await api(`networks?vrf=${vrf}&cidr=${cidr}`))[0];
const holder = async (ip) => (await api(`addresses/${ip}?vrf=${vrf}`)).allocation;
const field = (scope, label) => scope.getByLabel(label, {exact: true});
const sorted = (object) => Object.entries(object).sort();
const markup = '<img src=x onerror=document.title="evil">';

/** Opens a dialog of a network with its keyboard shortcut. */
async function open(page, cidr, key) {
  await heading(page, cidr);
  await page.keyboard.press(key);
  await dialog(page).waitFor();
}

const suggested = (input) => input.evaluate((one) => [...one.list.options].map(({value}) => value));

await api('vrfs', {name: vrf});
const labels = {site: 'Forms Leeds', tenant: 'Forms Ltd'};
await create('10.60.0.0/16', {metadata: {...labels, role: 'campus'}});
const office = await create('10.60.1.0/24', {description: markup,
  metadata: {provider: 'Colt', [markup]: markup}});

await flow('a form starts with five inputs, and its examples are below them', async (page) => {
  for (const key of ['a', 'e', 'c', 'r']) {
    await open(page, office.cidr, key);
    const inputs = dialog(page).locator(':is(input, select, textarea):not([required]):visible');
    check(await inputs.count() <= 5, `the form of "${key}" has ${await inputs.count()} inputs`);
    await field(dialog(page), 'Message').waitFor();
    await openMore(dialog(page));
    checkEqual(await dialog(page).locator('[placeholder], img').count(), 0);
    if (key === 'e') await checkAccessible(page, 'dialog');
    await submit(page, 'Cancel');
  }
}, at(office.cidr));

await flow('task: attach a ticket number to a change', async (page) => {
  await open(page, office.cidr, 'a');
  checkEqual(await field(dialog(page), 'Address').inputValue(), '10.60.1.1');
  await dialog(page).getByText('This is the next free address.').waitFor();
  await api('allocations', {network_id: office.id, hostname: 'quicker'});
  await press(dialog(page), 'Allocate 10.60.1.1');
  await page.getByRole('alert').getByText('10.60.1.1 is no longer free').waitFor();
  checkEqual(await holder('10.60.1.2'), null);
  await submit(page, 'Allocate 10.60.1.2', {Hostname: 'ap-1', Message: 'CHG-2107 für Küche'});
  const {id, hostname} = await holder('10.60.1.2');
  checkEqual(hostname, 'ap-1');
  await press(page.getByRole('complementary'), 'Edit');
  await enter(page.getByRole('complementary'), {Description: 'Kitchen', Message: 'CHG-2108'});
  await press(page.getByRole('complementary'), 'Save');
  await page.getByText('Saved 10.60.1.2.').waitFor();
  checkEqual((await api(`history?resource=${id}`)).map(({message}) => message).sort(),
      ['CHG-2107 für Küche', 'CHG-2108']);
}, at(office.cidr));

await flow('a proposed address is not taken from a host that was seen since', async (page) => {
  await open(page, '10.160.1.0/24', 'a');
  await api('observations', {vrf, hosts: [{ip: '10.160.1.1'}]});
  await press(dialog(page), 'Allocate 10.160.1.1');
  await submit(page, 'Allocate 10.160.1.2');
  checkEqual(await holder('10.160.1.1'), null);
}, at((await create('10.160.1.0/24')).cidr));

await flow('another allocation order proposes no address', async (page) => {
  await press(pane(page), 'Allocate address');
  checkEqual(await field(dialog(page), 'Address').inputValue(), '');
  await submit(page, 'Allocate');
  check(await holder('10.160.2.254'), 'the last address was not allocated');
}, at((await create('10.160.2.0/24', {strategy: 'last'})).cidr));

await flow('the checkbox of a DHCP pool and the other tags are independent', async (page) => {
  const {id} = await networkOf('10.160.2.0/24');
  const tags = async () => (await api(`networks/${id}/reservations`))[0].tags.sort();
  await open(page, '10.160.2.0/24', 'r');
  await dialog(page).getByLabel('DHCP pool').check();
  await submit(page, 'Reserve', {'First address': '10.160.2.10-20', Reason: 'Guests'});
  checkEqual(await tags(), ['dhcp']);
  await press(page.getByRole('row', {name: 'Guests'}), 'Edit');
  await submit(page, 'Save', {Tags: 'wifi'});
  checkEqual(await tags(), ['dhcp', 'wifi']);
  await press(page.getByRole('row', {name: 'Guests'}), 'Edit');
  await dialog(page).getByLabel('DHCP pool').uncheck();
  await press(dialog(page), 'Save');
  await submit(page, 'Save and wait');
  checkEqual(await tags(), ['wifi']);
}, at('10.160.2.0/24', '', 'reservations'));

await flow('addresses that leave a DHCP pool are vacated, or free at once', async (page) => {
  const status = async (host) => (await api(`addresses/10.160.2.${host}?vrf=${vrf}`)).status;
  const {id} = await networkOf('10.160.2.0/24');
  for (const [start, end, reason] of [[100, 119, 'Laptops'], [200, 209, 'Phones']]) {
    await api(`networks/${id}/reservations`,
        {start: `10.160.2.${start}`, end: `10.160.2.${end}`, reason, tags: ['dhcp']});
  }
  for (const [start, answer] of [[105, 'and wait'], [110, 'without waiting']]) {
    await press(page.getByRole('row', {name: 'Laptops'}), 'Edit');
    await enter(dialog(page), {'First address': `10.160.2.${start}`});
    await press(dialog(page), 'Save');
    await submit(page, `Save ${answer}`);
  }
  await press(page.getByRole('row', {name: 'Laptops'}), 'Delete');
  await submit(page, 'Delete');
  await press(page.getByRole('row', {name: 'Phones'}), 'Delete');
  await dialog(page).getByLabel('No client has a lease').check();
  await submit(page, 'Delete');
  checkEqual(await Promise.all([100, 105, 110, 200].map(status)),
      ['vacated', 'free', 'vacated', 'free']);
}, at('10.160.2.0/24', '', 'reservations'));

await flow('the form says that an invalid hostname becomes a display name', async (page) => {
  await open(page, office.cidr, 'a');
  await enter(dialog(page), {Hostname: 'reception phone', Address: '10.60.1.64/26'});
  await dialog(page).getByText('without a DNS record').waitFor();
  await submit(page, 'Allocate');
  const {name, hostname} = await holder('10.60.1.64');
  checkEqual([name, hostname], ['reception phone', '']);
}, at(office.cidr));

await flow('the forms have a field for each attribute that the server knows', async (page) => {
  const {paths} = await api('openapi.json');
  const enterAttributes = async (operation) => {
    const {properties} = operation.requestBody.content['application/json'].schema;
    const names = Object.keys(properties).filter((name) => properties[name].title);
    check(names.length > 0, 'the OpenAPI document has no attributes');
    await openMore(dialog(page));
    for (const name of names) await dialog(page).locator(`[name="${name}"]`).fill(`my ${name}`);
    return (object) =>
      checkEqual(names.map((name) => object[name]), names.map((name) => `my ${name}`));
  };
  await open(page, office.cidr, 'e');
  const checkNetwork = await enterAttributes(paths['/networks/{id}'].patch);
  await submit(page, 'Save');
  checkNetwork(await networkOf(office.cidr));
  await open(page, office.cidr, 'a');
  const checkHost = await enterAttributes(paths['/allocations'].post);
  await submit(page, 'Allocate', {Address: '.9'});
  checkHost(await holder('10.60.1.9'));
}, at(office.cidr));

const awkward = {'a=b': ' padded ', note: 'two\nlines', constructor: ''};
const rows = await create('10.60.2.0/24', {metadata: {...awkward, old: 'x'}});
await flow('metadata is edited in rows that suggest what is in use', async (page) => {
  await open(page, rows.cidr, 'e');
  await openMore(dialog(page));
  const key = field(dialog(page), 'Metadata key 5');
  await key.focus();
  await until('keys are suggested', async () => (await suggested(key)).includes('provider'));
  check((await suggested(key)).includes('capacity.warn'), 'an unused setting is not suggested');
  check(!(await suggested(key)).includes('site'), 'a key with its own field is suggested');
  await key.fill('provider');
  const value = field(dialog(page), 'Metadata value 5');
  await value.focus();
  await until('values are suggested', async () => (await suggested(value)).includes('Colt'));
  await enter(dialog(page), {'Metadata value 5': 'Colt', 'Metadata key 6': 'old'});
  await press(dialog(page), 'Save');
  await page.getByRole('alert').getByText('"old" is in two rows').waitFor();
  await press(dialog(page), 'Remove row 6');
  await press(dialog(page), 'Remove row 4');
  await submit(page, 'Save');
  checkEqual(sorted((await networkOf(rows.cidr)).metadata), sorted({...awkward, provider: 'Colt'}));
}, at(rows.cidr));

const shared = await create('10.60.3.0/24',
    {tags: ['mine-gone', 'theirs-gone'], metadata: {rack: '1', stale: 'x'}});
await flow("a save after a conflict keeps the colleague's tags and metadata", async (page) => {
  await open(page, shared.cidr, 'e');
  await enter(dialog(page), {Tags: 'theirs-gone, mine', 'Metadata value 1': '2',
    'Metadata key 3': 'circuit', 'Metadata value 3': 'A1'});
  await api(`networks/${shared.id}`, {tags: ['mine-gone', 'theirs'], description: 'Theirs',
    metadata: {ticket: 'B2', rack: '3', stale: null}}, 'PATCH');
  await press(dialog(page), 'Save');
  await page.getByRole('alert').getByText('ticket: B2').waitFor();
  await checkAccessible(page, 'dialog');
  // Only the key that both have changed is contested, and yielding it keeps the other changes.
  await press(page.getByRole('alert'), 'Use their value');
  await submit(page, 'Save');
  const {tags, metadata, description} = await networkOf(shared.cidr);
  checkEqual([tags.sort(), sorted(metadata), description],
      [['mine', 'theirs'], sorted({circuit: 'A1', rack: '3', ticket: 'B2'}), 'Theirs']);
}, at(shared.cidr));

await flow('every way of adding a subnet copies the site and the tenant', async (page) => {
  await page.getByLabel('Subnets needed').fill('1 x /24 planned');
  await page.keyboard.press('Enter');
  await press(page, 'Apply …');
  await dialog(page).getByText('the site Forms Leeds and the tenant Forms Ltd').waitFor();
  await submit(page, 'Apply');

  await page.evaluate((hash) => (location.hash = hash), at('10.60.0.0/16').hash);
  await open(page, '10.60.0.0/16', 'c');
  await enter(dialog(page), {'CIDR or size': '/24', Description: 'carved'});
  await dialog(page).getByText('This creates 1 subnet: 10.60.4.0/24').waitFor();
  await submit(page, 'Create');

  await open(page, '10.60.4.0/24', 'n');
  await submit(page, 'Create', {Description: 'typed', 'CIDR or size': '10.60.5.0/24'});
  for (const [cidr, description] of
    [['10.60.0.0/24', 'planned'], ['10.60.4.0/24', 'carved'], ['10.60.5.0/24', 'typed']]) {
    const made = await networkOf(cidr);
    checkEqual([made.description, sorted(made.metadata)], [description, sorted(labels)]);
  }

  await open(page, '10.60.5.0/24', 'n');
  await submit(page, 'Create', {Site: 'Forms York', 'CIDR or size': '10.60.6.0/24'});
  checkEqual((await networkOf('10.60.6.0/24')).metadata, {...labels, site: 'Forms York'});
}, at('10.60.0.0/16', '', 'plan'));

await flow("a network that is added to a VLAN gets the VLAN's tenant, or else its parent's",
    async (page) => {
  for (const [vid, own] of [[61, {tenant: 'Forms Guests'}], [62, {}]]) {
    const {id} = await api('vlans', {vid, metadata: {site: labels.site, ...own}});
    await page.evaluate((hash) => (location.hash = hash), at(id, '', 'vlans').hash);
    await heading(page, `VLAN ${vid} in ${labels.site}`);
    await press(page, 'Add network');
    await enter(dialog(page), {'CIDR or size': `10.60.${vid}.0/24`});
    if (own.tenant) {
      await press(dialog(page), 'Create');
      await dialog(page).getByRole('alert').getByText(/tenant/).waitFor();
    }
    await submit(page, own.tenant ? 'Create anyway' : 'Create');
    checkEqual(sorted((await networkOf(`10.60.${vid}.0/24`)).metadata),
        sorted({...labels, ...own, vlan: String(vid)}));
  }
}, at('', '', 'vlans'));

const ipv6 = await create('2001:db8:60::/48');
await flow('task: plan /56s and /64s in a /48', async (page) => {
  await page.getByLabel('Subnets needed').fill('1 x /56, 3 x /64, 50 hosts');
  await page.keyboard.press('Enter');
  const line = (name) => pane(page).getByRole('row').filter(
      {has: page.getByRole('rowheader', {name, exact: true})});
  await line('2001:db8:60:104::/64 and 11 more').getByRole('cell', {name: '12', exact: true})
      .waitFor();
  await line('2001:db8:60:1000::/52 and 14 more').getByRole('cell', {name: '61,440'}).waitFor();
  const lengths = (await pane(page).getByRole('rowheader').allTextContents()).map(
      (text) => /\/(\d+)/.exec(text)[1]);
  checkEqual([...new Set(lengths)].sort(), ['52', '56', '60', '64']);
  await checkAccessible(page, '.planner');
  await press(page, 'Split 2001:db8:60:1000::/52');
  await page.getByLabel('Create 2001:db8:60:1000::/56').click();
  await press(page, 'Apply …');
  await submit(page, 'Apply');
  checkEqual((await api(`networks/${ipv6.id}/children`)).map(({cidr}) => cidr.slice(11)),
      ['::/56', ':100::/64', ':101::/64', ':102::/64', ':103::/64', ':1000::/56']);
}, at(ipv6.cidr, '', 'plan'));

await flow('without a quorum, a form keeps its entries and says why it waits', async (page) => {
  await open(page, office.cidr, 'a');
  await enter(dialog(page), {Hostname: 'patient', Address: '.30'});
  const others = Object.values(way.nodes).filter((node) => node.url !== url);
  try {
    for (const {pid} of others) process.kill(pid, 'SIGSTOP');
    await dialog(page).getByText('Your entries are kept while you wait.').waitFor();
    const button = dialog(page).getByRole('button', {name: 'Allocate', exact: true});
    check(await button.isDisabled() && await button.getAttribute('title'), 'it does not say why');
    await checkAccessible(page, 'dialog');
  } finally {
    for (const {pid} of others) process.kill(pid, 'SIGCONT');
  }
  await submit(page, 'Allocate');
  checkEqual((await holder('10.60.1.30')).hostname, 'patient');
}, at(office.cidr));

const floor = await create('10.75.0.0/24');
await api(`networks/${floor.id}/reservations`, {start: '10.75.0.50', end: '10.75.0.59'});

await flow('a host gets the next free address of a reservation', async (page) => {
  await press(page.getByRole('row', {name: '10.75.0.50'}), 'Allocate');
  await submit(page, 'Allocate', {Hostname: 'laser'});
  checkEqual((await api(`addresses/10.75.0.50?vrf=${vrf}`)).allocation.hostname, 'laser');
}, at(floor.cidr, '', 'reservations'));
