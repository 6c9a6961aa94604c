// Imports of files and pasted rows. Each result is checked through the API.
import {readFileSync} from 'node:fs';
import {api, check, flow, way} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, discard, enter, openImport, pane, press, submit,
  untilEqual, upload, visit} from './steps.mjs';

const holder = async (ip) => (await api(`addresses/${ip}`)).allocation;
const markup = '<img src=x onerror=alert(1)>';

async function paste(page, rows) {
  await openImport(page);
  await enter(dialog(page), {Rows: rows});
  await press(page, 'Preview');
}

await flow('task: import subnets from CSV', async (page) => {
  await upload(page, 'subnets.csv', `Site,VLAN,Subnet,Gateway,Remark 2
London,,10.10.0.0/16,,Supernet\nLondon,10,10.10.10.0/24,10.10.10.1,${markup}\n`);
  await page.getByText(/2 networks.* will be created/).waitFor();
  await dialog(page).getByText(markup).first().waitFor();
  await checkAccessible(page, 'dialog');
  await dialog(page).getByLabel('Remark 2').selectOption('description');
  await submit(page, 'Import');
  checkEqual((await api('networks?site=London')).map(({cidr, description}) => [cidr, description]),
      [['10.10.0.0/16', 'Supernet'], ['10.10.10.0/24', markup]]);
});

const hosts = Array.from({length: 30}, (_, i) => `10.10.10.${10 + i}`);
await flow('task: import hosts from CSV', async (page) => {
  await upload(page, 'hosts.csv', ['IP,Hostname,Tags,Switch',
    ...hosts.map((ip, i) => `${ip},pc-${i},old,sw-1`)].join('\n'));
  await page.getByText('30 allocations will be created').waitFor();
  await submit(page, 'Import');
  checkEqual((await api('allocations?metadata.switch=sw-1')).map(({ip}) => ip), hosts);
});

await flow('the preview names the holder of an address, and lists every update', async (page) => {
  await paste(page, 'ip,hostname\n10.10.10.10,intruder\n10.99.0.1,stray');
  await page.getByText('This address belongs to another host, pc-0').waitFor();
  await page.getByText('1 row without a subnet').waitFor();
  await press(page, 'Back');
  check((await page.getByLabel('Rows', {exact: true}).inputValue()).includes('intruder'),
      'the pasted text is gone');
  await enter(dialog(page), {Rows: ['ip,tags', ...hosts.map((ip) => `${ip},new`)].join('\n')});
  await press(page, 'Preview');
  await page.getByLabel('If a record exists').selectOption('update');
  await page.getByText('30 allocations will be updated').waitFor();
  await untilEqual(() => page.getByRole('row').filter({hasText: 'tags: old → new'}).count(), 30);
  await submit(page, 'Import');
  checkEqual((await holder(hosts.at(-1))).tags, ['new']);
});

await flow('a pasted MAC address is stored as one', async (page) => {
  await paste(page, '10.10.10.100\tswx\t00:11:22:33:44:10');
  await submit(page, 'Import');
  checkEqual((await holder('10.10.10.100')).metadata, {mac: '00:11:22:33:44:10'});
});

await flow('task: import a workbook or a Windows CSV file', async (page) => {
  await upload(page, 'sites.xlsx', readFileSync('sites.xlsx'));
  await submit(page, 'Import');
  await upload(page, 'sites.csv',
      Buffer.from('Subnet;Description\r\n10.12.0.0/24;Zürich\r\n', 'latin1'));
  await page.getByRole('alert').getByText('Line 2 is not UTF-8 text').waitFor();
  await page.getByRole('combobox', {name: 'Read as'}).selectOption('windows-1252');
  await submit(page, 'Import');
  checkEqual((await api('networks?within=10.12.0.0/16')).map(({description}) => description).sort(),
      ['Genève', 'Zürich']);
});

await flow('a code page is refused for a UTF-8 file', async (page) => {
  await upload(page, 'hosts.csv', 'IP,Contraseña\n10.10.10.101,hunter2\n');
  await page.getByRole('combobox', {name: 'Encoding'}).selectOption('windows-1252');
  await page.getByRole('alert').getByText('Choose UTF-8').waitFor();
  await page.getByRole('combobox', {name: 'Read as'}).selectOption('UTF-8');
  await page.getByRole('combobox', {name: 'Contraseña'}).waitFor();
});

await flow('task: import NetBox data', async (page) => {
  const record = (model, pk, fields) => ({model, pk, fields});
  await upload(page, 'no-sites.json',
      JSON.stringify([record('ipam.prefix', 1, {prefix: '10.112.129.0/24', site: 2})]));
  await page.getByText('add dcim.site').waitFor();
  await submit(page, 'Cancel');
  await upload(page, 'netbox.json', JSON.stringify([
    record('dcim.site', 2, {name: 'DM-Akron', slug: 'dm-akron'}),
    record('ipam.vlan', 1, {vid: 100, name: 'Data', site: 2, status: 'active'}),
    record('ipam.vlan', 2, {vid: 200, name: 'Unused', site: 2, status: 'active'}),
    record('ipam.prefix', 1, {prefix: '10.112.129.0/24', site: 2, vlan: 1, status: 'active'})]));
  await page.getByText('Read as netbox').waitFor();
  checkEqual(await page.getByText('add dcim.site').count(), 0);
  await submit(page, 'Import');
  checkEqual((await api('vlans?group=DM-Akron')).map(({vid, network_count: count}) => [vid, count]),
      [[100, 1], [200, 0]]);
});

await api('vrfs', {name: 'Alpha'});
await flow('task: paste into a VRF', async (page) => {
  await paste(page, '10.66.0.0/24 Alpha lab');
  await dialog(page).getByText('VRF Alpha').waitFor();
  const {parameters} = (await api('openapi.json')).paths['/import'].post;
  checkEqual((await page.getByLabel('Format').locator('option').allTextContents()).sort(),
      parameters.find(({name}) => name === 'format').schema.enum.filter((one) => one !== 'xls')
          .sort());
  await submit(page, 'Import');
  checkEqual((await api('networks?cidr=10.66.0.0/24')).map(({vrf}) => vrf), ['Alpha']);
}, {hash: '#/vrf/Alpha'});

const alarms = (page) => dialog(page).locator('[role=alert], [aria-label=Warnings], .row-notes')
    .filter({hasText: /\S/}).allTextContents();

await api('vrfs', {name: 'Named'});
await flow('task: import a sheet of VLANs, names and subnets', async (page) => {
  await upload(page, 'plan.csv',
      'VLAN,Name,Subnet\n10,Warehouse scanners,10.71.0.0/24\n20,Office,10.71.1.0/24\n');
  await page.getByText('2 networks will be created').waitFor();
  checkEqual([await alarms(page), await dialog(page).locator('.notice:visible').count()], [[], 0]);
  await submit(page, 'Import');
  await page.getByRole('link', {name: 'Networks', exact: true}).first().click();
  const row = page.getByRole('row', {name: 'Warehouse scanners'});
  await untilEqual(() => row.getByText('Warehouse scanners').count(), 1);
  await row.getByText('10.71.0.0/24').click();
  await pane(page).locator('.page-head').getByText('Warehouse scanners').waitFor();
}, {hash: '#/vrf/Named'});

await flow('a hosts file has a list, in which equal errors share a row', async (page) => {
  await upload(page, 'hosts', `10.79.0.1 pc\n${'10.79.0.300 typo\n'.repeat(5)}`);
  await page.getByLabel('Format').selectOption('hosts');
  await page.getByText('4 more such errors, in rows 3–6').waitFor();
  checkEqual(await dialog(page).getByRole('checkbox').count(), 0);
  await discard(page);
});

await api('vrfs', {name: 'Devices'});
await flow('task: import a sheet of devices without subnets, and copy its rows', async (page) => {
  await upload(page, 'devices.csv', ['Device,IP',
    ...Array.from({length: 90}, (_, i) => `Camera ${i},10.72.${i % 3}.${10 + i}`)].join('\n'));
  await page.getByText('No subnet exists yet for 90 rows.').waitFor();
  checkEqual([await alarms(page), await page.getByText('as the name').count()], [[], 0]);
  await checkAccessible(page, 'dialog');
  await press(page, 'Add the missing subnets');
  await page.getByText('3 networks and 90 allocations will be created').waitFor();
  await press(page, 'Change');
  await page.getByLabel('Length of the IPv4 subnets').selectOption('/23');
  await press(page, 'Add the missing subnets');
  await press(page, 'Use "Device" as the name');
  await page.getByText('name: Camera 0').waitFor();
  checkEqual(await alarms(page), []);
  await submit(page, 'Import');
  checkEqual((await api('networks?vrf=Devices')).map(({cidr}) => cidr),
      ['10.72.0.0/23', '10.72.2.0/23']);
  await page.evaluate(() => (location.hash = '#/vrf/Devices/net/10.72.2.0/23'));
  for (const name of [/Camera 5\b/, /Camera 2\b/])
    await page.getByRole('row', {name}).getByRole('checkbox').click();
  await page.keyboard.press('Control+c');
  await page.getByText('Copied 2 rows').waitFor();
  await page.context().grantPermissions(['clipboard-read']);
  const copied = await page.evaluate(() => navigator.clipboard.readText());
  checkEqual(copied.split('\n').map((line) => line.split('\t').slice(0, 2)),
      [['10.72.2.12', 'Camera 2'], ['10.72.2.15', 'Camera 5']]);
}, {hash: '#/vrf/Devices'});

async function exportedLines() {
  const response = await fetch(`${way.api}/api/v1/export?format=csv`,
      {headers: way.token ? {Authorization: `Bearer ${way.token}`} : {}});
  return (await response.text()).split(/\r?\n/);
}

await flow('the preview offers to clear the emptied cells of an export', async (page) => {
  const {id} = await api('networks', {cidr: '10.73.0.0/24', description: 'Obsolete'});
  const [header, ...rows] = await exportedLines();
  await upload(page, 'plan.csv',
      `${header}\n${rows.find((row) => row.includes('Obsolete')).replace('Obsolete', '')}\n`);
  await page.getByLabel('If a record exists').selectOption('update');
  await press(page, 'Clear those values');
  await page.getByText('1 network will be updated').waitFor();
  check(await page.getByLabel('Blank cells clear').isChecked(), 'the option is not shown as set');
  await submit(page, 'Import');
  check(!(await api(`networks/${id}`)).description, 'the description remains');
});

await flow('clearing the emptied cell of a copied row also selects the update', async (page) => {
  await api('networks', {cidr: '10.73.2.0/24', metadata: {tenant: 'Shop'}});
  const [header, ...rows] = await exportedLines();
  const copy = rows.find((row) => row.includes('10.73.2.0')).replace('10.73.2.0', '10.73.1.0');
  await upload(page, 'copy.csv', `${header},metadata.tenant\n${copy},\n`);
  await press(page, 'Clear those values');
  await page.getByRole('button', {name: 'Clear those values'}).waitFor({state: 'hidden'});
  checkEqual(await page.getByLabel('If a record exists').inputValue(), 'update');
  await submit(page, 'Import');
  check(!(await api('networks/10.73.1.0/24')).metadata?.tenant, 'the tenant remains');
});

await api('networks', {cidr: '10.98.0.0/24'});
await flow('the undo of an imported zone asks first, and names the danger', async (page) => {
  const danger = dialog(page).getByText(/deletes the records.*dns.sync=keep/);
  const importZone = async () => {
    await upload(page, 'zone', '$ORIGIN a.test.\nwww A 10.98.0.5\n');
    await page.getByText('1 allocation will be created').waitFor();
    await submit(page, 'Import');
  };
  await importZone();
  await press(page.locator('.toast'), 'Undo');
  await danger.waitFor();
  checkEqual((await holder('10.98.0.5')).hostname, 'www.a.test');
  await submit(page, 'Undo');
  checkEqual(await holder('10.98.0.5'), null);

  await importZone();
  await visit(page, 'Activity');
  await press(pane(page).getByRole('row').filter({hasText: /Allocated.*www/}).first(), 'Undo');
  await danger.waitFor();
  await submit(page, 'Undo');
  checkEqual(await holder('10.98.0.5'), null);
});
