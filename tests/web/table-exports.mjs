// A table is exported as it is shown, and its file can be imported again.
import {api, check, flow, way} from './browser.mjs';
import {exported} from './steps.mjs';
import {address, cidrsOf, home, listed, tableOf, tree, users, usersId} from './three-sites.mjs';

await flow('task: export the current view', async (page) => {
  const linesOf = async (name) =>
    (await exported(tableOf(page, name), 'CSV file')).toString().trim().split('\r\n');
  await listed(tree(page), (await cidrsOf('metadata.customer=Globex')).reverse());
  const [names, ...lines] = await linesOf('networks');
  check(names.startsWith('cidr,description,') && names.split(',').includes('customer'), names);
  check(lines.length === 2 && lines[1].startsWith('10.10.200.0/27,"\'=DMZ, ""outer""",'), lines);
  await page.evaluate((hash) => (location.hash = hash), users);
  await address(page, '10.10.20.2').waitFor();
  const hosts = await linesOf('addresses');
  const all = await api(`allocations?network_id=${usersId}`);
  check(hosts.length === all.length + 1, `the file has ${hosts.length} lines`);
  const port = hosts[0].split(',').indexOf('port');
  check(port > 0 && hosts.at(-1).includes(all.at(-1).metadata.port), hosts[0]);
}, {hash: `${home}/networks?networks.filter=customer%3DGlobex&networks.sort=-cidr`});

await api('vrfs', {name: 't-export'});
const texts = ['-5', "'=x", ' a ', 'none', 'db'];
const exportedNetwork = await api('networks', {vrf: 't-export', cidr: '10.77.0.0/24', pool: true,
  threshold_percent: 70, tags: ['a,b'], metadata: {Location: 'Oslo', used: 'yes', note: ''}});
for (const text of texts) {
  await api('allocations', {network_id: exportedNetwork.id, name: text, description: text,
    comments: `${text}\nmore`, metadata: {type: text, Rack: text}});
}
await api('allocations', {network_id: exportedNetwork.id, hostname: 'web', name: 'Shop', count: 4,
  contiguous: true, ttl_hours: 24});

await flow('task: import an exported table again', async (page) => {
  const url = (path) => `${way.api}/api/v1/${path}`;
  const headers = way.token ? {Authorization: `Bearer ${way.token}`} : {};
  const plan = async () => (await (await fetch(url('export?vrf=t-export'), {headers})).text())
      .replace(/,"revision":"[^"]+"/g, '');
  const before = await plan();
  await tableOf(page, 'addresses').getByText('10.77.0.5').waitFor();
  const files = [await exported(tableOf(page, 'addresses'), 'CSV file')];
  await page.evaluate(() => (location.hash = '#/vrf/t-export/networks'));
  await tree(page).getByRole('link', {name: '10.77.0.0/24'}).waitFor();
  files.unshift(await exported(tableOf(page, 'networks'), 'CSV file'));
  for (const {id} of await api(`allocations?network_id=${exportedNetwork.id}`))
    await api(`allocations/${id}/release`, {});
  await api(`networks/${exportedNetwork.id}`, undefined, 'DELETE');
  for (const body of files) {
    const report = await (await fetch(url('import?format=auto'),
        {method: 'POST', body, headers: {...headers, 'Content-Type': 'text/csv'}})).json();
    check(report.created > 0 && report.warnings.length === report.created &&
      report.warnings.every(({detail}) => detail.endsWith('creates it again')), JSON.stringify(report));
  }
  const after = await plan();
  check(after === before, `${before} became ${after}`);
}, {hash: '#/vrf/t-export/net/10.77.0.0/24'});
