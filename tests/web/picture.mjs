// The picture of the page in the README: the networks of a dump of NetBox, or some like those of
// its demo data, and an office network with the addresses that an office has.
import {readFileSync, writeFileSync} from 'node:fs';
import {api, flow, heading, row, servers, url} from './browser.mjs';
import {withPalette} from './png.mjs';

const site = '10.112.128.0/22';
const office = '10.112.129.0/24';
const {dump} = servers;
if (dump) {
  const answer = await fetch(`${url}/api/v1/import?format=netbox&on_conflict=skip`, {method: 'POST',
    headers: {'Content-Type': 'application/json'}, body: readFileSync(dump)});
  if (!answer.ok) throw new Error(await answer.text());
  // A dump without dcim.site has only the numbers of its sites, so they get example names.
  const cities = ['Akron', 'Albany', 'Binghamton', 'Buffalo', 'Camden', 'Nashua', 'Pittsfield',
    'Rochester', 'Scranton', 'Stamford', 'Syracuse', 'Utica', 'Yonkers'];
  for (const {id: label, name} of await api('labels?kind=site')) {
    const number = Number(/^#(\d+)$/.exec(name)?.[1]);
    if (number)
      await api(`labels/${label}`, {name: cities[number - 2] ?? `Site ${number}`}, 'PATCH');
  }
} else {
  for (const [cidr, description] of [['10.0.0.0/8', 'Company'], ['10.112.0.0/15', 'Offices'],
    [site, 'Berlin'],
    [office, 'Data'], ['10.112.130.0/24', 'Voice'], ['10.112.131.0/24', 'Wireless'],
    ['192.168.0.0/16', 'Laboratory']])
    await api('networks', {cidr, description});
}

const [{id}] = await api(`networks?cidr=${office}&vrf=default`);
await api(`networks/${id}`, {description: 'Office, 2nd floor', gateway: '10.112.129.1',
  quarantine_seconds: 86_400}, 'PATCH');
await api(`networks/${id}/reservations`,
{start: '10.112.129.224', end: '10.112.129.247', reason: 'DHCP pool'});
const kinds = [['printer', 'facility', ['access']], ['pc', 'it', []], ['phone', 'it', []],
  ['build', 'ci', ['ci', 'linux']],
  ['camera', 'facility', ['access']], ['dock', 'it', []]];
const places = Array.from({length: 200},
    (_, i) => i + 10).filter((i) => i < 30 || (i * i) % 11 < 4);
const operations = places.map((i) => {
  const [kind, owner, tags] = kinds[(i * 7) % kinds.length];
  return {op: 'allocation.create', network_id: id, ip: `10.112.129.${i}`,
  hostname: `${kind}-${String(i).padStart(3, '0')}`,
    owner, tags, mac: `00:1c:c4:78:ec:${i.toString(16).padStart(2, '0')}`,
    ...(kind === 'build' && {ttl: 1800 + 613 * i})};
});
const made = await api('transactions', {operations});
for (const one of made.filter((_, i) => i % 9 === 8))
  await api(`allocations/${one.id}/release`, {});

await flow('the picture', async (page) => {
  await heading(page, office);
  await row(page, '10.112.130.0/24').waitFor();
  await page.getByText('live', {exact: true}).waitFor();
  writeFileSync(servers.picture, withPalette(await page.screenshot()));
}, {hash: `#/vrf/default/net/${office}`, viewport: {width: 1366, height: 760}});
