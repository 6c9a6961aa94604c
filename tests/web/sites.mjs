// The page of a site, totals, merging labels, ranges of VLANs, and access to one subnet.
import {api, check, flow, heading, until} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, exported, pane, pick, press, submit, untilEqual,
  visit} from './steps.mjs';

const vrf = 'sites';
const at = (path) => ({hash: `#/vrf/${vrf}/${path}`});
const markup = '<img src=x>';
const region = (page, name) => page.getByRole('region', {name, exact: true});
const link = (scope, name) => scope.getByRole('link', {name, exact: true});
const network = (cidr, metadata, more) => api('networks', {vrf, cidr, metadata, ...more});
const vidsIn = async (group) => (await api(`vlans?group=${group}`)).map(({vid}) => vid);

async function checkPhone(page) {
  await page.setViewportSize({width: 360, height: 740});
  await until('nothing scrolls sideways',
      () => page.locator('.page').evaluate((one) => one.scrollWidth <= one.clientWidth));
  await page.setViewportSize({width: 1440, height: 900});
}

await api('vrfs', {name: vrf});
await api('labels', {kind: 'site', name: 'York', description: markup, metadata: {
  contact: 'noc@example.com', runbook: 'https://wiki.example.com/york', x: 'javascript:alert(1)'}});
await network('10.20.0.0/16', {site: 'York'}, {status: 'container'});
const phones = await network('10.20.12.0/24', {site: 'York', tenant: 'Umbrella'},
    {vlan: 120, description: 'Phones'});
await network('10.21.0.0/24', {site: 'Hull', tenant: 'Umbrella'});
await api('allocations', {network_id: phones.id, count: 127, contiguous: false});
await api('vlans', {vid: 130, name: 'spare', metadata: {site: 'York'}});
await api('grants', {group: 'york-it', role: 'editor', site: 'York', vrfs: [vrf]});
await api('grants', {group: 'hull-it', role: 'editor', site: 'Hull', vrfs: [vrf]});

await flow('a site has a page with its map, networks, details, grants and changes', async (page) =>
  {
  await link(pane(page).locator('.facts'), 'York').click();
  await heading(page, 'York');
  await region(page, 'Address space').locator('canvas').waitFor();
  const rows = page.getByRole('table', {name: 'Networks and VLANs'});
  await rows.getByRole('row', {name: '10.20.12.0/24 Phones 120 Umbrella 127 of 254'}).waitFor();
  await link(rows, '130 · spare').waitFor();
  await page.locator('.totals').getByText(/^65\D.* Unassigned IPv4 addresses$/).waitFor();
  checkEqual(await rows.getByText('10.21.0.0/24').count(), 0);
  await region(page, 'Details').getByText(markup).waitFor();
  checkEqual(await region(page, 'Details').getByRole('link').evaluateAll((all) =>
    all.map(({href}) => href)), ['mailto:noc@example.com', 'https://wiki.example.com/york']);
  await region(page, 'Who can make changes').getByText('york-it').waitFor();
  checkEqual(await page.getByText('hull-it').count(), 0);
  await region(page, 'Recent changes').getByText('Allocated 127 addresses').waitFor();
  await api('allocations', {network_id: phones.id, hostname: 'latest'});
  await region(page, 'Recent changes').getByText('latest').waitFor();
  await checkAccessible(page, '#network');
  await checkPhone(page);
  await link(rows, 'Umbrella').click();
  await heading(page, 'Umbrella');
  await link(rows, 'Hull').waitFor();
}, at('net/10.20.12.0/24'));

await flow('a site lists exactly the grants that reach its networks', async (page) => {
  await network('10.24.0.0/15', {tenant: 'Outer'});
  for (const cidr of ['10.24.0.0/16', '10.25.0.0/24']) await network(cidr, {site: 'Bath'});
  await network('10.24.1.0/24', {tenant: 'Inner'});
  await network('10.24.2.0/24', {site: 'Wells', tenant: 'Guest'});
  const listed = {'outer-tenant': {tenant: 'Outer'}, 'inner-tenant': {tenant: 'Inner'},
    'subnet': {within: '10.24.1.0/24'}, 'free-block': {within: '10.24.9.0/24', role: 'editor'},
    'both': {site: 'Bath', tenant: 'Inner'}, 'whole-vrf': {}};
  const others = {'other-site': {within: '10.24.2.0/24', role: 'editor'}, 'guest': {tenant: 'Guest'},
    'no-network': {within: '10.24.9.0/24'}, 'neither': {site: 'Bath', tenant: 'Guest'},
    'other-vrf': {within: '10.24.0.0/16', vrfs: ['default']}, 'reader': {role: 'viewer'}};
  for (const [group, scope] of Object.entries({...others, ...listed}))
    await api('grants', {group, role: 'allocator', vrfs: [vrf], ...scope});
  const card = region(page, 'Who can make changes');
  await card.getByText('whole-vrf').waitFor();
  await untilEqual(async () => (await card.getByRole('listitem').allTextContents())
      .map((text) => text.split(' ')[0]), Object.keys(listed));
  for (const {id, group} of await api('grants'))
    if (group in listed || group in others) await api(`grants/${id}`, undefined, 'DELETE');
}, at('sites/Bath'));

await flow('the lists of sites and tenants have totals that can be exported', async (page) => {
  await page.getByRole('grid', {name: 'Sites'}).getByRole('row', {name: 'York'})
      .getByRole('gridcell', {name: '128', exact: true}).waitFor();
  await checkAccessible(page, '#network');
  await checkPhone(page);
  await link(pane(page), 'Tenants').click();
  await page.getByLabel('Filter tenants').fill('umbrella');
  await page.getByText(/^1 of \d+ tenants?$/).waitFor();
  const [names, values] = String(await exported(pane(page), 'CSV file')).trim().split('\r\n').map(
      (line) => line.split(','));
  checkEqual(['name', 'networks', 'ipv4_allocated', 'ipv4_available', 'ipv4_unassigned'].map(
      (name) => values[names.indexOf(name)]), ['Umbrella', '2', '128', '380', '0']);
}, at('sites'));

await flow('a filter that is typed while its table loads is kept', async (page) => {
  await link(pane(page), 'York').waitFor();
  let release;
  const released = new Promise((done) => (release = done));
  await page.route('**/stats/totals*', (route) => released.then(() => route.continue()));
  await link(pane(page), 'Tenants').click();
  const filter = page.getByLabel('Filter tenants');
  // Without an input event, the text stays unapplied, as it does between two keystrokes.
  await filter.evaluate((input) => (input.value = 'umb'));
  release();
  await page.getByRole('row', {name: 'Umbrella'}).waitFor();
  checkEqual(await filter.inputValue(), 'umb');
}, {...at('sites'), isAlone: true});

await flow('a sheet of sites is imported with its addresses and contacts', async (page) => {
  await press(pane(page), 'Import');
  await enter(dialog(page), {Rows: 'Site,Address,Contact\nRipon,1 Example Street,Reception'});
  await press(page, 'Preview');
  await dialog(page).getByText('1 Example Street').first().waitFor();
  await submit(page, 'Import');
  await link(pane(page), 'Ripon').click();
  await region(page, 'Details').getByText('1 Example Street').waitFor();
}, at('sites'));

await network('10.22.0.0/24', {site: 'york'}, {vlan: 140});
await flow('VLAN groups that differ in case are separate, as in the API', async (page) => {
  for (const [group, vids] of [['york', [140]], ['York', [120, 130]]]) {
    await page.getByRole('navigation', {name: 'VLAN groups'})
        .getByRole('link', {name: new RegExp(`^${group} `)}).click();
    await page.getByText(new RegExp(`^${vids.length} of \\d+ VLANs$`)).waitFor();
    await untilEqual(() => page.locator('.row.object .first').allTextContents(), vids.map(String));
    checkEqual(await vidsIn(group), vids);
  }
}, {...at('vlans'), notLimited: 'A limited user cannot read VLAN groups.'});

await flow('sites that differ in case are pointed out, and merged in one write', async (page) => {
  await press(page.locator('.alike', {hasText: 'York and york differ only in case'}), 'Merge');
  await dialog(page).getByText('1 network and 1 VLAN will move from york to York').waitFor();
  await checkAccessible(page, 'dialog');
  await submit(page, 'Merge');
  await link(page.getByRole('table', {name: 'Networks and VLANs'}), '10.22.0.0/24').waitFor();
  checkEqual([await vidsIn('York'), await api('labels?name=york')], [[120, 130, 140], []]);
  await press(page.locator('.toast'), 'Undo');
  await page.getByText('differ only in case').waitFor();
  checkEqual(await vidsIn('york'), [140]);
}, at('sites'));

await flow('renaming a site to the name of another offers the merge', async (page) => {
  await press(pane(page), 'Edit');
  await enter(dialog(page), {Name: 'York'});
  await press(dialog(page), 'Save');
  await page.getByRole('alert').getByText('1 network and 1 VLAN will move').waitFor();
  await submit(page, 'Merge into York');
  await heading(page, 'York');
  checkEqual((await api(`networks?vrf=${vrf}&cidr=10.22.0.0/24`))[0].metadata.site, 'York');

  await visit(page, 'Sites');
  await press(page, 'Add a site');
  await enter(dialog(page), {Name: 'YORK'});
  await press(dialog(page), 'Create');
  await page.getByRole('alert').getByText('differs only in case').waitFor();
  checkEqual(await api('labels?name=YORK'), []);
}, at('sites/york'));

await flow('VLAN 1 is not proposed, in an existing group or in a new one', async (page) => {
  await page.getByRole('navigation', {name: 'VLAN groups'}).getByRole('link',
    {name: 'York'}).click();
  await press(page, 'Add VLAN 2');
  await submit(page, 'Create');
  await heading(page, 'VLAN 2 in York');
  await checkPhone(page);
  await press(page, 'Add VLAN 3');
  await enter(dialog(page), {Site: 'Selby'});
  await dialog(page).getByText('VLAN 2 will be created in Selby').waitFor();
  await submit(page, 'Create');
  checkEqual(await vidsIn('Selby'), [2]);
}, at('vlans'));

await flow('a range of VLANs is created in one write', async (page) => {
  await press(page, 'Add a VLAN');
  await enter(dialog(page), {Site: 'York', Name: 'cust-{vid}', VID: '125-135'});
  await dialog(page).getByText('Already in use in York: VID 130.').waitFor();
  await enter(dialog(page), {VID: '3110-3100'});
  await press(dialog(page), 'Create');
  await page.getByRole('alert').getByText('is not a VID or a range').waitFor();
  await enter(dialog(page), {VID: '3100-3110'});
  await dialog(page).getByText('11 VLANs will be created in York, from 3100 (cust-3100)').waitFor();
  await checkAccessible(page, 'dialog');
  await submit(page, 'Create');
  await page.getByRole('gridcell', {name: 'cust-3110'}).waitFor();
  const made = (await api('vlans?group=York')).filter(({vid}) => vid >= 3100);
  check(made.length === 11 && made.every(({vid, name, revision}) =>
    name === `cust-${vid}` && revision === made[0].revision), JSON.stringify(made));
}, at('vlans'));

await flow('an admin gives a group one subnet from the page of that subnet', async (page) => {
  await pick(pane(page), 'Give a group access');
  await enter(dialog(page), {Group: 'helpdesk'});
  await dialog(page).getByText('allocator in the networks within 10.20.12.0/24').waitFor();
  await submit(page, 'Create');
  checkEqual((await api(`grants?network=${phones.id}`)).filter(({within}) => within).map(
      ({group, role, within}) => [group, role, within]), [['helpdesk', 'allocator', phones.cidr]]);
}, at('net/10.20.12.0/24'));

for (const {id} of await api('grants')) await api(`grants/${id}`, undefined, 'DELETE');
