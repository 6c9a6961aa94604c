// The menus of an import's columns, and what its preview says before anything is stored.
import {readFileSync} from 'node:fs';
import {api, check, flow, sampleOf, servers as options} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, discard, press, submit, untilEqual,
  upload} from './steps.mjs';

const shown = (page, text) => dialog(page).getByText(text).waitFor();
const menu = (page, header) => page.getByRole('combobox', {name: header, exact: true});
const settled = (page) => page.locator('.import .result:not([aria-busy]) > *').first().waitFor();
const notesOf = (page, header) =>
  page.locator('.column', {has: menu(page, header)}).locator('.column-notes > *').allTextContents();
const hostsIn = (vrf) => api(`allocations?vrf=${vrf}`);

/** Returns the field in each menu, by heading. */
const fieldsOf = async (page) => Object.fromEntries(await page.locator('.column select')
    .evaluateAll((all) => all.map((one) => [one.ariaLabel, one.value])));

async function choose(page, header, field) {
  await menu(page, header).selectOption(field);
  await settled(page);
}

async function open(page, name, content) {
  await upload(page, name, content);
  await settled(page);
}

async function inNewVrf(name) {
  await api('vrfs', {name});
  await api('networks', {vrf: name, cidr: '10.81.0.0/16'});
  return {hash: `#/vrf/${name}/networks`, isAlone: true};
}

async function checkHidden(page, secrets) {
  const markup = await dialog(page).innerHTML();
  checkEqual(secrets.filter((secret) => markup.includes(secret)), []);
}

const servers = 'Hostname,LAN IP,iLO IP\nweb,10.81.0.5,10.81.1.5\ndb,10.81.0.6,10.81.1.6\n';

await flow('task: import both address columns of a list of servers', async (page) => {
  await open(page, 'servers.csv', servers);
  checkEqual(await notesOf(page, 'LAN IP'), ['Guessed']);
  await press(page, 'Allocate to the hosts');
  await shown(page, '4 allocations will be created');
  checkEqual([await notesOf(page, 'LAN IP'), await notesOf(page, 'iLO IP')], [['Guessed'], []]);
  await checkAccessible(page, 'dialog');
  await submit(page, 'Import');
  checkEqual((await hostsIn('servers')).map(({ip, hostname}) => `${ip} ${hostname}`).sort(),
      ['10.81.0.5 web', '10.81.0.6 db', '10.81.1.5 web', '10.81.1.6 db']);
}, await inNewVrf('servers'));

/** Returns the texts of the dialog's buttons that have the color of the main action. */
const highlighted = (page) => dialog(page).locator('button.first:enabled').evaluateAll((all) =>
  all.filter((one) => getComputedStyle(one).color === 'rgb(255, 255, 255)')
      .map((one) => one.textContent));

await flow('task: import hosts with their masks, gateway and DNS server', async (page) => {
  await open(page, 'pcs.csv', 'IP,Mask,Hostname,GW,DNS\n' +
    '10.81.0.5,255.255.0.0,a,,10.81.0.2\n10.82.0.5,255.255.254.0,b,10.82.0.1,\n' +
    '10.82.0.6,255.255.254.0,c,10.82.0.1,\n10.82.0.7,255.255.254.0,d,10.82.0.1,\n');
  checkEqual(await highlighted(page), ['Reserve for other devices']);
  await press(page, 'Reserve for other devices');
  await page.getByRole('group', {name: 'Addresses in DNS'}).waitFor({state: 'detached'});
  await shown(page, 'the subnets that the rows name');
  checkEqual(await highlighted(page), ['Add the missing subnets']);
  checkEqual(await menu(page, 'GW').locator(':checked').textContent(), 'gateway, if missing');
  await press(page, 'Add the missing subnets');
  await shown(page, 'are added as their rows name them');
  await settled(page);
  checkEqual(await highlighted(page), ['Import']);
  await submit(page, 'Import');
  checkEqual((await api('addresses/10.81.0.2?vrf=pcs')).status, 'reserved');

  await open(page, 'pcs.csv', 'IP,Hostname,Owner\n10.81.0.5,a,Sales\n');
  await press(page, 'Update the existing records');
  await shown(page, '1 allocation will be updated');
  await submit(page, 'Import');
  checkEqual((await api('addresses/10.81.0.5?vrf=pcs')).allocation.owner, 'Sales');
}, await inNewVrf('pcs'));

// Each table has columns whose fields depend on the other columns.
const dependentTables = [servers,
  'Box,Bits,Burned in,Description,Notes\n10.81.2.5,255.255.255.0,02:00:00:00:00:01,Till,Old\n',
  'Block,Edge,Site,Building\n10.81.3.0/24,10.81.3.1,Leeds,North\n'];

await flow('a choice in any menu changes no other column', async (page) => {
  for (const table of dependentTables) {
    await open(page, 'table.csv', table);
    const before = await fieldsOf(page);
    checkEqual(Object.keys(before), table.split('\n')[0].split(','));
    const fields = new Set(['ip', 'cidr', 'ignore',
      ...Object.values(before).filter((one) => !/^metadata\.(?!site)/.test(one))]);
    for (const [i, header] of Object.keys(before).entries())
      for (const field of sampleOf([...fields], i).filter((one) => one !== before[header])) {
        await choose(page, header, field);
        const after = await fieldsOf(page);
        const leaving = ['ip', 'ignore'].includes(field) ? undefined :
          Object.keys(before).find((other) => before[other] === field);
        const expected = {...before, [header]: field, ...leaving && {[leaving]: after[leaving]}};
        checkEqual([header, field, after], [header, field, expected]);
        check(after[leaving] !== field, `${leaving} and ${header} are both ${field}`);
        await discard(page);
        await open(page, 'table.csv', table);
      }
    await submit(page, 'Cancel');
  }
}, await inNewVrf('menus'));

await flow('a field with one value moves to the column that was chosen last', async (page) => {
  await open(page, 'hosts.csv', 'IP,Alias,Label\n10.81.0.5,first,second\n');
  await choose(page, 'Alias', 'hostname');
  await choose(page, 'Label', 'hostname');
  checkEqual(await notesOf(page, 'Alias'), ['Was hostname']);
  await submit(page, 'Import');
  checkEqual((await hostsIn('moved')).map(({hostname}) => hostname), ['second']);
}, await inNewVrf('moved'));

const switches = 'IP,Hostname,root pw,SNMP Community\n10.81.0.5,sw-1,hunter2,c0mmunity\n';

await flow('a secret column is stored only by choice', async (page) => {
  await open(page, 'switches.csv', switches);
  checkEqual(await notesOf(page, 'root pw'), ['Secret, not stored']);
  await choose(page, 'SNMP Community', 'metadata.snmp community');
  checkEqual(await notesOf(page, 'SNMP Community'), ['Stored, and visible to all readers']);
  await shown(page, 'snmp community: •••');
  await checkHidden(page, ['hunter2', 'c0mmunity']);
  await checkAccessible(page, 'dialog');
  await submit(page, 'Import');
  checkEqual((await hostsIn('secrets'))[0].metadata, {'snmp community': 'c0mmunity'});

  await open(page, 'switches.csv', switches.replace('c0mmunity', 'changed-0ne'));
  await choose(page, 'SNMP Community', 'metadata.snmp community');
  for (const mode of ['skip', 'update']) {
    await choose(page, 'If a record exists', mode);
    await shown(page, 'snmp community: ••• → •••');
    await checkHidden(page, ['c0mmunity', 'changed-0ne']);
  }
  for (const field of ['mac', 'metadata.site']) {
    await choose(page, 'root pw', field);
    await checkHidden(page, ['hunter2']);
  }
}, await inNewVrf('secrets'));

await flow('a secret column is masked in every field', async (page) => {
  const {secrets, cases} = JSON.parse(readFileSync(options.secretColumns, 'utf8'));
  for (const {rows, fields} of cases) {
    await page.reload();
    await open(page, 'secrets.csv', rows.join('\n'));
    for (const field of fields) {
      await choose(page, 'Password', field);
      const markup = (await dialog(page).innerHTML()).toLowerCase();
      checkEqual([rows[0], field, secrets.filter((secret) => markup.includes(secret))],
          [rows[0], field, []]);
    }
    await discard(page);
  }
}, await inNewVrf('every-field'));

await flow('a secret column with the heading metadata.KEY starts as stored', async (page) => {
  await open(page, 'switches.csv', 'ip,metadata.password\n10.81.0.5,hunter2\n');
  checkEqual(await notesOf(page, 'metadata.password'), ['Stored, and visible to all readers']);
  await checkHidden(page, ['hunter2']);
  await choose(page, 'metadata.password', 'ignore');
  await shown(page, 'Secret, not stored');
  await submit(page, 'Import');
  checkEqual((await hostsIn('keyed')).map(({metadata}) => metadata ?? {}), [{}]);
}, await inNewVrf('keyed'));

await flow('the new sites, tenants and VLANs are named before and afterwards', async (page) => {
  await open(page, 'plan.csv', ['Subnet,Site,Tenant,VLAN', ...Array.from({length: 12},
      (_, i) => `10.81.${i}.0/24,Shop ${i + 1},Bakery,${i === 0 ? 50 : ''}`)].join('\n'));
  const texts = [/12 new sites: (Shop \d+, ){9}Shop \d+ and 2 more\./, /1 new tenant: Bakery\./,
    /1 new VLAN: VLAN 50 in Shop 1\./];
  for (const text of texts) await shown(page, text);
  await submit(page, 'Import');
  for (const text of texts) await page.locator('.toast').getByText(text).waitFor();
}, await inNewVrf('shops'));

const mostlyFree = ['IP,Hostname,Status', ...Array.from({length: 250}, (_, i) =>
  `10.81.0.${i + 1},${i % 50 === 0 ? `pc-${i},Used` : `${i === 180 ? 'nas' : ''},Available`}`)];

await flow('a named host comes first among hundreds of unused rows', async (page) => {
  await open(page, 'all.csv', mostlyFree.join('\n'));
  await press(page, '245 rows will be skipped, 1 of them unlike the rest');
  await untilEqual(() => page.locator('.unused-groups td:nth-child(2)').allTextContents(),
      ['1 row', '244 similar rows']);
  await checkAccessible(page, 'dialog');
  await press(page.getByRole('row', {name: 'nas'}), 'Row 182');
  await page.getByLabel('Include row 182').and(page.locator(':focus')).waitFor();
}, await inNewVrf('free'));

await flow('the offers of all tables are shown, and every warning is counted', async (page) => {
  await open(page, 'lab.md', '| IP | Device |\n|---|---|\n| 10.81.0.1 | Till |\n' +
    '| 10.81.0.2 | Scale |\n\n| Where | Purpose |\n|---|---|\n' +
    '| 10.81.8.0/24 | Guests |\n| 10.81.9.0/24 | Staff |\n');
  const offers = () => page.getByRole('button', {name: 'as the name'}).allTextContents();
  checkEqual(await offers(), ['Use "Device" as the name', 'Use "Purpose" as the name']);
  await shown(page, 'Example: "Till" for 10.81.0.1');
  await press(page, '1 warning');
  await page.getByRole('list', {name: 'Warnings'}).getByText('was read as cidr').waitFor();
}, await inNewVrf('offers'));

await flow('a secret field of NetBox offers a menu that stores it', async (page) => {
  const address = {address: '10.81.0.6/16', vrf: {name: 'psks'}, custom_fields: {psk: 'hunter2'}};
  await open(page, 'netbox.json', JSON.stringify({count: 1, results: [address]}));
  await choose(page, 'psk', 'metadata.psk');
  await shown(page, 'Stored, and visible to all readers');
  await checkHidden(page, ['hunter2']);
  await submit(page, 'Import');
  checkEqual((await hostsIn('psks'))[0].metadata.psk, 'hunter2');
}, await inNewVrf('psks'));

await flow('one click keeps rooms from becoming sites', async (page) => {
  await open(page, 'printers.csv', 'IP,Hostname,Location\n10.81.0.5,prn-1,Room 912\n');
  await shown(page, '1 new site:');
  await press(page, 'Store "Location" without making sites');
  await dialog(page).getByText('1 new site:').waitFor({state: 'detached'});
  await submit(page, 'Import');
  checkEqual((await hostsIn('rooms')).map(({metadata}) => metadata), [{location: 'Room 912'}]);
}, await inNewVrf('rooms'));

await flow('one click puts the hosts of a container into subnets', async (page) => {
  await api('networks', {vrf: 'blocks', cidr: '10.83.0.0/16', status: 'container'});
  await open(page, 'hosts.csv', 'IP,Hostname\n10.83.4.5,one\n');
  await shown(page, 'go directly into the container 10.83.0.0/16');
  await press(page, 'Put them into /24 subnets');
  await shown(page, '1 network and 1 allocation will be created');
  checkEqual(await dialog(page).getByText('go directly into').count(), 0);
}, await inNewVrf('blocks'));

await flow('the result names the secret columns that were left out', async (page) => {
  await open(page, 'hosts.csv', 'IP,Hostname,AdminPW\n10.81.0.5,one,abc\n');
  await submit(page, 'Import');
  await page.locator('.toast').getByText('"AdminPW" was left out').waitFor();
  const address = {address: '10.81.0.6/16', vrf: {name: 'kept'}, custom_fields: {psk: 'hunter2'}};
  await open(page, 'netbox.json', JSON.stringify({count: 1, results: [address]}));
  await shown(page, 'Secret, not stored');
  await checkHidden(page, ['hunter2']);
  await submit(page, 'Import');
  checkEqual((await hostsIn('kept')).map(({metadata}) => metadata?.adminpw ?? metadata?.psk),
      [undefined, undefined]);
}, await inNewVrf('kept'));

await flow('a repeated address is not compared with existing values', async (page) => {
  await open(page, 'hosts.csv', 'IP,Hostname\n10.81.0.5,one\n10.81.0.5,two\n10.81.0.5,three\n');
  await shown(page, '2 rows will be skipped as repeated in the file');
  await dialog(page).getByText('with a different hostname').first().waitFor();
  checkEqual(await dialog(page).getByText(/values differ|belongs to another/).count(), 0);
}, await inNewVrf('repeats'));

await flow('only real errors are red when subnets are missing', async (page) => {
  await open(page, 'hosts.csv', 'IP,Hostname\n10.82.0.5,one\n10.82.0.6,two\n');
  for (const mode of ['skip', 'stop']) {
    await choose(page, 'If a record exists', mode);
    await shown(page, 'No subnet exists yet for 2 rows.');
    checkEqual(await dialog(page).locator('.bad, .error, [data-state=refused]').count(), 0);
  }
  await discard(page);
  await open(page, 'hosts.csv', 'IP,Hostname\n10.82.0.5,one\n10.81.255.250-10.82.0.3,wide\n');
  checkEqual(await page.locator('.row-result .outcome').allTextContents(),
      ['Needs subnet', 'Error']);
}, await inNewVrf('lacking'));
