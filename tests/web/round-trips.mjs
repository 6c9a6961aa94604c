// Exports every table, edits the file and imports it again.
import {readFileSync, readdirSync} from 'node:fs';
import {api, check, flow, servers, way} from './browser.mjs';
import {checkEqual, exported} from './steps.mjs';

const vrf = 'trips';
// These keys are also the names of columns.
const metadata = {kind: 'a', slug: 'b', vlans: 'c', networks: 'd', Type: 'e'};
const made = async (list, body) => `${list}/${(await api(list,
    {description: 'trip-old', metadata, ...body})).id}`;
await api('vrfs', {name: vrf});
await api('networks', {vrf, cidr: '10.76.0.0/16', tags: ['trip-implicit'],
  metadata: {site: 'trip-implicit', tenant: 'trip-implicit', vlan: '76'}});
const network = await made('networks', {vrf, cidr: '10.76.1.0/24'});
const host = await made('allocations', {vrf, cidr: '10.76.1.0/24', hostname: 'trip-host'});

// Each table has its module, its name, its screen, and the object whose row is edited.
const tables = [
  ['networks/tree.js', 'networks', 'networks', network],
  ['networks/tree.js', 'subnets', 'subnets/10.76.0.0/16', network],
  ['addresses/address-list.js', 'addresses', 'net/10.76.1.0/24', host],
  ['addresses/address-list.js', 'addresses', 'addresses', host],
  ['shell/search.js', 'results', 'search', host],
  ['vlans/vlans.js', 'vlans', 'vlans', await made('vlans', {vid: 77, group: 'trip-group'})]];
for (const kind of ['site', 'tenant', 'role', 'vlan_group', 'tag'])
  tables.push(['labels/sites.js', `${kind}s`, `labels/${kind}`,
    await made('labels', {kind, name: 'trip'})]);

/** Opens a table with the rows that contain `word`, and returns it. */
async function open(page, name, screen, word) {
  const query = screen === 'search' ? `q=${word}` : `${name}.filter=${word}`;
  await page.goto('about:blank');
  await page.goto(`${way.url}/#/vrf/${vrf}/${screen}?${query}`);
  const table = page.locator(`[data-table=${name}]`);
  await table.getByRole('row').filter({hasText: 'trip-'}).first().waitFor();
  return table;
}

/** Imports a file, and returns the numbers of created and updated objects. */
async function send(body) {
  const response = await fetch(`${way.api}/api/v1/import?format=auto&on_conflict=update`,
      {method: 'POST', body, headers: {'Content-Type': 'application/octet-stream',
        'Authorization': `Bearer ${way.token}`}});
  const report = await response.json();
  check(response.ok && report.refused.length === 0, JSON.stringify(report));
  return [report.created, report.updated];
}

await flow('every table can be exported, edited and imported again', async (page) => {
  const modules = readdirSync(servers.sources, {recursive: true})
      .filter((name) => name.endsWith('.js'));
  checkEqual([...new Set(tables.map(([module]) => module))].sort(), modules
      .filter((name) => readFileSync(`${servers.sources}/${name}`).includes('new Table(')).sort());
  // An allocation has no updated_at before its first edit, and the order of the keys must agree.
  const stored = async (path) =>
    Object.assign({updated_at: 0}, await api(path), {revision: 0, updated_at: 0});
  for (const [, name, screen, path] of tables) {
    const before = await stored(path);
    const table = await open(page, name, screen, 'trip');
    // network-pages.mjs tests the workbooks of networks and addresses.
    if (['results', 'vlans', 'sites'].includes(name))
      checkEqual([screen, await send(await exported(table, 'Excel workbook'))], [screen, [0, 0]]);
    await send(String(await exported(table, 'CSV file')).replaceAll('trip-old', 'trip-old2'));
    checkEqual(await stored(path), {...before, description: before.description.replace('old', 'old2')});
  }
});

await flow('an edit to the row of an implicit site or VLAN is imported', async (page) => {
  const csv = async (name) => String(await exported(await open(page, name, name, 'trip'), 'CSV file'));
  checkEqual(await send((await csv('sites')).replace(/^trip-implicit,/m, '$&Depot')), [1, 0]);
  const [site] = await api('labels?kind=site&name=trip-implicit');
  checkEqual([site.description, site.metadata ?? {}], ['Depot', {}]);
  checkEqual(await send((await csv('vlans')).replace(/^76,/m, '$&Voice')), [1, 0]);
  checkEqual((await api('vlans?group=trip-implicit')).map(({name}) => name), ['Voice']);
});
