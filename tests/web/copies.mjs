// "Add one like this" lists what it will create, and sends only what the user has changed.
import {api, check, flow, heading} from './browser.mjs';
import {checkAccessible, checkEqual, checkFitsPhone, dialog, enter, pane, pick, press, submit,
  untilEqual} from './steps.mjs';

const vrf = 'copies';
const at = (cidr) => ({hash: `#/vrf/${vrf}/net/${cidr}`});
const stored = async (cidr) => (await api(`networks?vrf=${vrf}&cidr=${cidr}`))[0];
const open = (page) => pick(pane(page), 'Add one like this');
const valueOf = (page, label) => dialog(page).getByLabel(label, {exact: true}).inputValue();
const lists = (page, ...rows) => untilEqual(async () =>
  (await dialog(page).getByRole('row').allInnerTexts()).map(
      (text) => text.trim().split(/\s*[\t\n]\s*/).join('; ')), rows);

await api('vrfs', {name: vrf});
await api('networks', {vrf, cidr: '10.0.0.0/8', status: 'container'});
await api('networks', {vrf, cidr: '10.0.0.0/16', status: 'container', metadata: {site: 'Bath'}});
await api('vlans', {vid: 20, name: 'office', metadata: {site: 'Bath'}});
const office = await api('networks', {vrf, cidr: '10.0.0.0/24', description: '<b>Office', vlan: 20,
  gateway: 'first', tags: ['dhcp'], metadata: {site: 'Bath', role: 'users', circuit: 'C-17',
    'dhcp.dns': '192.0.2.53'}});
await api(`networks/${office.id}/reservations`,
    {start: '10.0.0.2', end: '10.0.0.3', reason: 'Routers', tags: ['hsrp']});
await api(`networks/${office.id}/reservations`,
    {start: '10.0.0.100', end: '10.0.0.199', tags: ['dhcp']});

const contents = (start) => 'tags: dhcp; dhcp.dns: 192.0.2.53; role: users; ' +
  `Gateway ${start}.1; Reserved ${start}.2 – ${start}.3 (Routers); tags: hsrp; ` +
  `DHCP pool ${start}.100 – ${start}.199`;

await flow('a site is copied to the next free block, or to a typed CIDR', async (page) => {
  await open(page);
  await enter(dialog(page), {Site: 'Wells'});
  const officeIn = (start) => `${start}.0/24; <b>Office; VLAN 20 (office); ${contents(start)}`;
  await lists(page, '10.1.0.0/16', officeIn('10.1.0'));
  await dialog(page).getByText('This creates 2 networks and 2 reservations.').waitFor();
  await dialog(page).locator('.outlook .warn', {hasText: 'circuit'}).waitFor();
  await checkAccessible(page, 'dialog');
  await checkFitsPhone(page);
  await enter(dialog(page), {'CIDR or size': '10.40.0.0/16'});
  await lists(page, '10.40.0.0/16', officeIn('10.40.0'));
  checkEqual(await stored('10.40.0.0/16'), undefined);
  await submit(page, 'Create');
  await heading(page, '10.40.0.0/16');
  checkEqual((await stored('10.40.0.0/16')).status, 'container');
  const {gateway, tags, metadata} = await stored('10.40.0.0/24');
  checkEqual([gateway, tags, metadata.site, metadata.vlan], ['10.40.0.1', ['dhcp'], 'Wells', '20']);
  await press(page, 'Undo');
  await untilEqual(() => stored('10.40.0.0/24'), undefined);
}, at('10.0.0.0/16'));

await flow('a copy of a LAN sends only the values that the user has given', async (page) => {
  await open(page);
  await lists(page, `10.0.1.0/24; ${contents('10.0.1')}`);
  checkEqual([await valueOf(page, 'Tags'), await valueOf(page, 'Role')], ['dhcp', 'users']);
  await enter(dialog(page), {VLAN: '21'});
  await lists(page, `10.0.1.0/24; VLAN 21; ${contents('10.0.1')}`);
  const sent = page.waitForRequest((one) => one.method() === 'POST' && !one.postDataJSON().dry_run);
  await submit(page, 'Create');
  checkEqual(Object.entries((await sent).postDataJSON()).sort(), Object.entries(
      {count: 1, like: office.id, metadata: {site: 'Bath'}, prefix_length: 24, vlan: 21}));
  const {tags, metadata} = await stored('10.0.1.0/24');
  checkEqual([tags, metadata.role], [['dhcp'], 'users']);
}, at('10.0.0.0/24'));

await flow('a copy loses a value that the user clears, and says what does not fit', async (page) => {
  await open(page);
  await enter(dialog(page), {'CIDR or size': '10.0.9.0/26'});
  await dialog(page).getByText(/^No preview: .*fit/).waitFor();
  await submit(page, 'Create', {'CIDR or size': '10.0.9.0/24', Tags: '', Role: '', Gateway: 'last'});
  const {gateway, tags, metadata} = await stored('10.0.9.0/24');
  checkEqual([gateway, tags], ['10.0.9.254', []]);
  check(!metadata.role, `the role is ${metadata.role}`);
}, at('10.0.0.0/24'));

await api('networks', {vrf, cidr: '10.200.0.0/16', metadata: {site: 'Wells'}});
await flow('a network without a parent asks for the CIDR of its copy', async (page) => {
  await open(page);
  checkEqual(await valueOf(page, 'CIDR or size'), '');
  await enter(dialog(page), {'CIDR or size': '11.0.0.0/8'});
  await lists(page, '11.0.0.0/8');
  await dialog(page).getByText(/not copied, because .* of another site/).waitFor();
}, at('10.0.0.0/8'));
