// Creates the networks and hosts of three sites when a part first imports it, and has the locators
// of their tables.
import {api, check, until} from './browser.mjs';

export const vrf = 't-main';
export const home = `#/vrf/${vrf}`;
export const users = `${home}/net/10.10.20.0/24`;

for (const name of [vrf, 't-other']) await api('vrfs', {name});
const networks = await api('transactions', {operations: [
  ['London', '', '10.10.0.0/16', '', 'London supernet'],
  ['London', '10', '10.10.10.0/24', 'Internal', 'Management'],
  ['London', '20', '10.10.20.0/24', 'Internal', 'Users'],
  ['London', '120', '10.10.12.0/24', 'Acme', 'Phones'],
  ['London', '1200', '10.10.200.0/27', 'Globex', '=DMZ, "outer"'],
  ['Leeds', '', '10.20.0.0/16', '', 'Leeds supernet'],
  ['Leeds', '120', '10.20.12.0/24', 'Acme', 'Phones'],
  ['Leeds', '30', '10.20.120.0/26', 'Acme', 'Servers (DR for London)'],
  ['Londonderry', '', '10.30.0.0/16', '', 'Derry supernet'],
  ['Londonderry', '120', '10.30.12.0/24', 'Globex', 'Phones'],
  ['', '', '2001:db8:10::/48', '', 'IPv6'],
].map(([site, vlan, cidr, customer, description]) => ({op: 'network.create', vrf, cidr, description,
  metadata: Object.fromEntries(Object.entries({site, vlan, customer}).filter(([, one]) =>
    one))}))});
export const idOf = (cidr) => networks.find((one) => one.cidr === cidr).id;
export const usersId = idOf('10.10.20.0/24');
await api(`networks/${usersId}`, {gateway: '10.10.20.1'}, 'PATCH');
await api(`networks/${usersId}/reservations`,
    {start: '10.10.20.100', end: '10.10.20.200', reason: 'DHCP pool'});
await api('transactions', {operations: Array.from({length: 40}, (_, i) => ({op: 'allocation.create',
  network_id: usersId, ip: `10.10.20.${i + 2}`, hostname: `desk-${String(i + 2).padStart(3, '0')}`,
  description: `Second floor, desk ${i + 2}`, tags: ['office'], metadata: {switch: 'lon-sw1',
    port: `Gi1/0/${42 - i}`, mac: `02:7a:2b:3c:4d:${(i + 2).toString(16).padStart(2, '0')}`}}))});
await api('allocations', {network_id: idOf('10.20.120.0/26'), count: 60, contiguous: false});
const other = await api('networks', {vrf: 't-other', cidr: '10.10.10.0/24'});
await api('allocations', {network_id: other.id, ip: '10.10.10.5', hostname: 'elsewhere'});

export const tree = (page) => page.getByRole('treegrid');
export const addresses = (page) => page.getByRole('grid', {name: 'Addresses'});
export const tableOf = (page, name) => page.locator(`[data-table=${name}]`);
export const address = (page, ip) => page.locator(`[data-key="${ip}"]`);
export const cidrsOf = async (query) =>
  (await api(`networks?vrf=${vrf}&${query}`)).map(({cidr}) => cidr);

/** Waits until the table starts with these rows, or has exactly these rows. */
export async function listed(grid, expected, isComplete = true) {
  let found = [];
  await until('the rows are listed', async () => {
    found = await grid.locator('.object .first').allTextContents();
    return String(isComplete ? found : found.slice(0, expected.length)) === String(expected);
  }).catch(() => check(false, `the table has ${found} instead of ${expected}`));
}

export async function search(page, text) {
  await page.getByRole('combobox', {name: 'Search'}).fill(text);
  return page.getByRole('listbox').getByRole('option');
}
