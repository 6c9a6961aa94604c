// Forms say whether a site, a tenant or a VLAN will be joined or created.
import {api, check, flow, until, isLimited} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, pane, press, submit, untilEqual}
  from './steps.mjs';

const vrf = 'placement';
const at = (path) => ({hash: `#/vrf/${vrf}/${path}`});
const network = (cidr, site, vlan) => api('networks', {vrf, cidr, metadata: {site}, vlan});
const field = (page, label) => dialog(page).getByLabel(label, {exact: true});
const isLookup = (url) => url.pathname.endsWith('/v1/placement');

/** Returns the visible lines of the live region that describes an input. */
const outcomeOf = (input) => input.evaluate((one) => one.getAttribute('aria-describedby').split(' ')
    .map((id) => document.getElementById(id)).find((note) => note.ariaLive === 'polite')
    .innerText.split('\n').filter(Boolean));
const says = (page, label, ...lines) => untilEqual(() => outcomeOf(field(page, label)), lines);

/** Returns the group and the networks of each VLAN with this VID. */
const vlansWith = async (vid) => (await api(`vlans?vid=${vid}`)).map(
    ({group, networks}) => [group, ...networks.map(({cidr}) => cidr)]);

async function editAll(page, filter) {
  await page.getByLabel('Filter networks').fill(filter);
  await page.getByText(/^2 of \d+ networks/).waitFor();
  await page.getByLabel('Select all').click();
  await press(page, 'Edit selected');
}

await api('vrfs', {name: vrf});
await api('networks', {vrf, cidr: '10.50.0.0/16', status: 'container',
  metadata: {site: 'Otley', tenant: 'Wharfe'}});
await api('vlans', {vid: 1950, name: 'guest'});
await api('vlans', {vid: 1960, name: '<b>voice', metadata: {site: 'Otley'}});
await network('10.51.0.0/24', 'Otley', 1960);
await network('10.52.0.0/24', 'Otley', 1970);
await network('10.52.1.0/24', 'Ripon', 1970);

await flow('a new subnet shows the VLAN that it would double, and can join it', async (page) => {
  await press(pane(page), 'Add subnet');
  await says(page, 'Site', 'Joins the site Otley.');
  await field(page, 'VLAN').focus();
  await page.locator('option[value="1950 without a group"]').waitFor({state: 'attached'});
  await enter(dialog(page), {VLAN: '1960'});
  await says(page, 'VLAN', 'Joins <b>voice (VLAN 1960 in Otley).');
  await enter(dialog(page), {VLAN: '1950'});
  const join = 'Join guest (VLAN 1950 without a group) instead';
  await says(page, 'VLAN', 'Creates VLAN 1950 in Otley.', join);
  await checkAccessible(page, 'dialog');
  await press(dialog(page), join);
  await says(page, 'VLAN', 'Joins guest (VLAN 1950 without a group).');
  await submit(page, 'Create');
  checkEqual(await vlansWith(1950), [['', '10.50.0.0/24']]);
  checkEqual((await api(`networks?vrf=${vrf}&cidr=10.50.0.0/24`))[0].metadata.site, 'Otley');
}, at('net/10.50.0.0/16'));

await flow('a plain VID takes a network back to the VLANs of its site', async (page) => {
  await press(pane(page), 'Edit');
  checkEqual(await field(page, 'VLAN').inputValue(), '1950 without a group');
  await enter(dialog(page), {VLAN: '1951 in Nowhere'});
  await press(dialog(page), 'Save');
  await page.getByRole('alert').getByText('There is no VLAN 1951 in Nowhere.').waitFor();
  await enter(dialog(page), {VLAN: '1951'});
  await says(page, 'VLAN', 'Leaves guest (VLAN 1950 without a group).',
      'Creates VLAN 1951 in Otley.');
  await submit(page, 'Save');
  checkEqual(await vlansWith(1951), [['Otley', '10.50.0.0/24']]);
}, at('net/10.50.0.0/24'));

await flow('another site warns that the network leaves its VLAN, and it can stay', async (page) => {
  await press(pane(page), 'Edit');
  await enter(dialog(page), {Site: 'ripon'});
  await says(page, 'Site', 'Creates the site ripon. Ripon has a similar name.',
      'Join Ripon instead');
  await press(dialog(page), 'Join Ripon instead');
  await says(page, 'Site', 'Joins the site Ripon.');
  const voice = '<b>voice (VLAN 1960 in Otley)';
  await says(page, 'VLAN', `Leaves ${voice}.`, 'Creates VLAN 1960 in Ripon.', `Stay in ${voice}`);
  await checkAccessible(page, 'dialog');
  await press(dialog(page), `Stay in ${voice}`);
  await says(page, 'VLAN', `Stays in ${voice}.`);
  await submit(page, 'Save');
  checkEqual(await vlansWith(1960), [['Otley', '10.51.0.0/24']]);
}, at('net/10.51.0.0/24'));

await flow('hosts, reservations and VLANs name a new site or tenant', async (page) => {
  const close = async () => {
    await press(dialog(page), 'Cancel');
    await press(page.getByRole('alertdialog'), 'Discard');
    await dialog(page).waitFor({state: 'detached'});
  };
  await pane(page).getByRole('button', {name: /^Allocate/}).first().click();
  await enter(dialog(page), {Tenant: 'Wharfe'});
  await says(page, 'Tenant', 'Joins the tenant Wharfe.');
  await enter(dialog(page), {'Metadata key 1': 'site', 'Metadata value 1': 'Room 12'});
  const end = isLimited() ? ', unless it exists outside your VRFs.' : '.';
  await dialog(page).getByText(`Creates the site Room 12${end}`).waitFor();
  await close();
  await press(pane(page), 'Reserve');
  await enter(dialog(page), {'Metadata key 1': 'tenant', 'Metadata value 1': 'Nidd'});
  await dialog(page).getByText(`Creates the tenant Nidd${end}`).waitFor();
  await close();
  if (isLimited()) return; // Only an editor of all VRFs can add a VLAN.
  await page.evaluate((hash) => (location.hash = hash), at('vlans').hash);
  await press(page, 'Add a VLAN');
  await enter(dialog(page), {VID: '1950', Site: 'Ilkley'});
  await says(page, 'Site', 'Creates the site Ilkley.');
  await says(page, 'VID', 'Also used by guest (VLAN 1950 without a group).');
  await close();
}, at('net/10.51.0.0/24'));

await flow('a late lookup does not replace the text for newer input', async (page) => {
  let held;
  await page.route((url) => isLookup(url) && url.searchParams.get('site') === 'Rip',
      (route) => (held = route));
  await press(pane(page), 'Add subnet');
  await says(page, 'Site', 'Joins the site Otley.');
  await enter(dialog(page), {Site: 'Rip'});
  await until('the lookup is held', () => held);
  checkEqual(await outcomeOf(field(page, 'Site')), []);
  await enter(dialog(page), {Site: 'Ripon'});
  await says(page, 'Site', 'Joins the site Ripon.');
  await Promise.all([page.waitForEvent('requestfinished', (one) => one === held.request()),
    held.continue()]);
  // This outcome needs a further request, so the page has handled the late response by then.
  await enter(dialog(page), {VLAN: '1999'});
  await says(page, 'VLAN', 'Creates VLAN 1999 in Ripon.');
  checkEqual(await outcomeOf(field(page, 'Site')), ['Joins the site Ripon.']);
}, {...at('net/10.50.0.0/16'), isAlone: true});

await flow('a bulk preview says which networks leave their VLAN', async (page) => {
  await editAll(page, 'vlan=1970');
  await enter(dialog(page), {Site: 'Ilkley'});
  await says(page, 'Site', 'Creates the site Ilkley.');
  const leaving = dialog(page).locator('.outlook [aria-live]');
  await leaving.getByText(/10\.52\.0\.0\/24 leaves VLAN 1970 in Otley.* Ilkley/).waitFor();
  await leaving.getByText(/10\.52\.1\.0\/24 leaves VLAN 1970 in Ripon.* Ilkley/).waitFor();
  await enter(dialog(page), {Site: '', VLAN: '1970'});
  await says(page, 'VLAN', 'Joins the existing VLAN 1970 of each site or group.');
  checkEqual(await leaving.textContent(), '');
  await enter(dialog(page), {VLAN: '1950'});
  const join = 'Join guest (VLAN 1950 without a group) instead';
  await says(page, 'VLAN', 'Creates VLAN 1950 in Otley and VLAN 1950 in Ripon.', join);
  await press(dialog(page), join);
  await says(page, 'VLAN', 'Joins guest (VLAN 1950 without a group).');
  await press(dialog(page), 'Save');
  await dialog(page).getByRole('alert').getByText('share VLAN 1950').waitFor();
  await submit(page, 'Save anyway');
  checkEqual(await vlansWith(1950), [['', '10.52.0.0/24', '10.52.1.0/24']]);
}, at('networks'));

await flow('a form stays silent and saves if the lookup is refused', async (page) => {
  let refused = 0;
  await page.route(isLookup, (route) => {
    refused += Number(route.request().url().includes('vlan=1980'));
    return route.fulfill({status: 403, json: {reason: 'FORBIDDEN', detail: 'No such right'}});
  });
  await press(pane(page), 'Add subnet');
  await enter(dialog(page), {'CIDR or size': '10.50.80.0/24', VLAN: '1980'});
  await until('the lookup is refused', () => refused > 0);
  await dialog(page).locator('[aria-busy]').first().waitFor({state: 'detached'});
  const text = await dialog(page).innerText();
  check(text.includes('A VID from 1 to 4094.') && !/Joins|Creates|No such/.test(text), text);
  await submit(page, 'Create');
  checkEqual(await vlansWith(1980), [['Otley', '10.50.80.0/24']]);
}, {...at('net/10.50.0.0/16'), isAlone: true});
