// Tests using the web UI with the mouse, with no more clicks than the manual promises.
import {readFileSync} from 'node:fs';
import {api, check, flow, heading, row, until} from './browser.mjs';
import {boxOf, checkEqual, dialog, pick, press, visit} from './steps.mjs';

await api('networks', {cidr: '10.2.0.0/16', description: 'Berlin', metadata: {site: 'BER-1'}});
for (let i = 0; i < 5; ++i)
  await api('networks', {cidr: `10.2.${i}.0/24`, description: `Floor ${i}`});
const [floor] = await api('networks?cidr=10.2.1.0/24');
await api(`networks/${floor.id}`, {gateway: '10.2.1.254'}, 'PATCH');
const allocated = async (ip) => (await api(`addresses/${ip}`)).allocation;

await flow('two clicks for the next free address', async (page) => {
  await page.getByRole('button', {name: 'Allocate 10.2.1.1'}).click();
  await press(dialog(page), 'Allocate');
  await heading(page, '10.2.1.1');
  check(await allocated('10.2.1.1'), 'it was not allocated');
}, {hash: '#/vrf/default/net/10.2.1.0/24'});

await flow('three clicks for a certain one, on the map', async (page) => {
  await page.locator('.row-labels').getByText('.224').waitFor();
  const canvas = page.locator('canvas');
  const {width, height} = await boxOf(canvas);
  await canvas.click({position: {x: width * 17.5 / 32, y: height * 2.5 / 8}});
  await page.getByRole('button', {name: 'Allocate this address'}).click();
  await press(dialog(page), 'Allocate');
  await page.getByRole('complementary').getByText('allocated', {exact: true}).waitFor();
  check(await allocated('10.2.1.81'), 'it was not allocated');
}, {hash: '#/vrf/default/net/10.2.1.0/24'});

await flow('a gap unfolds into its addresses', async (page) => {
  await page.getByRole('row', {name: '10.2.1.2–80'}).click();
  await page.getByRole('row', {name: '10.2.1.7 free'}).click();
  await heading(page, '10.2.1.7');
}, {hash: '#/vrf/default/net/10.2.1.0/24'});

await flow('the map of a /16 opens down to one address, and leads out again', async (page) => {
  const canvas = page.locator('canvas');
  await page.getByText('10.2.192.0', {exact: true}).waitFor();
  const {width, height} = await boxOf(canvas);
  await canvas.click({position: {x: width - 4, y: height - 6}}); // the last cell is a /24
  await page.getByRole('button', {name: '10.2.255.0/24'}).waitFor();
  await page.getByRole('row', {name: '10.2.255.0–254'}).waitFor(); // the table follows
  await page.getByRole('button', {name: '10.2.0.0/16'}).click();
  await page.getByRole('button', {name: '10.2.255.0/24'}).waitFor({state: 'detached'});
  await page.getByText('10.2.192.0', {exact: true}).waitFor();
  await canvas.click({position: {x: 4, y: 6}}); // the first cell is in a subnet
  await heading(page, '10.2.0.0/24');
}, {hash: '#/vrf/default/addresses/10.2.0.0/16'});

await flow('free space between networks becomes one', async (page) => {
  await page.getByRole('button', {name: 'Columns'}).click();
  await page.getByLabel('Show free space').check();
  // This gap has no parent.
  await row(page, '10.3.0.0 – 10.255.255.255 Free, largest block 10.128.0.0/9').waitFor();
  await page.keyboard.press('Escape');
  await row(page, '10.2.5.0 – 10.2.255.255').getByText('Free, largest block 10.2.128.0/17').click();
  await page.getByRole('button', {name: 'Create', exact: true}).click();
  await heading(page, '10.2.128.0/17');
}, {hash: '#/vrf/default/networks'});

await flow('reserve, and what is reserved', async (page) => {
  await page.getByRole('button', {name: 'Reserve', exact: true}).click();
  await page.getByLabel('First address').fill('10.2.1.200');
  await page.getByLabel('Last address').fill('10.2.1.210');
  await page.getByLabel('Reason').fill('DHCP pool');
  await page.getByRole('dialog').getByRole('button', {name: 'Reserve'}).click();
  await page.getByRole('link', {name: 'Reservations'}).click();
  const reserved = page.getByRole('row', {name: '10.2.1.200 – 10.2.1.210 DHCP pool'});
  await reserved.getByRole('button', {name: 'Edit'}).click();
  await page.getByLabel('Reason').fill('Phones');
  await page.getByRole('button', {name: 'Save'}).click();
  await page.getByRole('row', {name: '10.2.1.200 – 10.2.1.210 Phones'}).waitFor();
  check((await api(`networks/${floor.id}/reservations`)).length === 1, 'it was not reserved');
}, {hash: '#/vrf/default/net/10.2.1.0/24'});

await flow('who changed what, of everything and of one network', async (page) => {
  await visit(page, 'Activity');
  await page.getByRole('row', {name: 'Allocated 10.2.1.81'}).waitFor();
  await page.getByLabel('About').fill('10.2.2.0/24');
  await page.getByRole('button', {name: 'Show', exact: true}).click();
  await page.getByRole('row', {name: 'Allocated 10.2.1.81'}).waitFor({state: 'detached'});
  await page.getByRole('link', {name: '10.2.2.0/24'}).first().click();
  await heading(page, '10.2.2.0/24');
  await page.getByRole('link', {name: 'History'}).click();
  await page.getByRole('row', {name: 'Created network'}).waitFor();
});

await flow('the plan as it was, where nothing can be changed', async (page) => {
  const time = new Date(Date.parse(floor.created_at) + 60_000);
  const local = new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString();
  await pick(page, 'View an earlier time', 'Account');
  await page.getByLabel('As of').fill(local.slice(0, 16));
  await page.getByRole('button', {name: 'View', exact: true}).click();
  await page.getByText('You are viewing read-only data from').waitFor();
  await heading(page, '10.2.1.0/24');
  check(await page.getByRole('button', {name: 'Edit'}).count() === 0, 'the past can be changed');
  await page.getByRole('link', {name: 'Return to current data'}).click();
  await page.getByRole('button', {name: 'Edit'}).waitFor();
}, {hash: '#/vrf/default/net/10.2.1.0/24'});

await flow('a pasted list is imported after it was said what it does', async (page) => {
  await page.getByRole('button', {name: 'Import'}).click();
  await page.getByLabel('Rows').fill('10.3.0.0/16\n10.3.1.0/24\n10.2.0.0/16');
  await page.getByRole('button', {name: 'Preview'}).click();
  await page.getByText('2 networks will be created').waitFor();
  await page.getByText('1 network will stay unchanged').waitFor();
  check((await api('networks?within=10.3.0.0/16')).length === 0,
      'it was imported before it was asked for');
  await page.getByRole('dialog').getByRole('button', {name: 'Import'}).click();
  await page.getByRole('dialog').waitFor({state: 'detached'});
  await visit(page, 'Networks');
  await row(page, '10.3.0.0/16').waitFor();
});

await flow('a dropped file is imported', async (page) => {
  await row(page, '10.3.0.0/16').waitFor();
  const files = await page.evaluateHandle(() => {
    const data = new DataTransfer();
    const text = 'Hosts;\nIP Address;Host name\n10.3.1.9;dropped\n';
    const wide = Uint16Array.from(`\ufeff${text}`, (letter) => letter.charCodeAt(0));
    data.items.add(new File([wide], 'hosts.csv'));
    return data;
  });
  await page.dispatchEvent('body', 'drop', {dataTransfer: files});
  await page.getByRole('dialog').getByRole('button', {name: 'Import'}).click();
  await until('the address is there', async () =>
      (await allocated('10.3.1.9'))?.hostname === 'dropped');
}, {hash: '#/vrf/default/networks'});

await flow('nodes, tokens, copies', async (page) => {
  await visit(page, 'System');
  await page.getByRole('link', {name: 'Show the nodes'}).waitFor();
  await page.getByRole('button', {name: 'New token'}).click();
  await page.getByLabel('Name').fill('ci');
  await page.keyboard.press('Enter');
  await heading(page, 'Secret for token ci');
  check((await page.getByRole('textbox', {name: 'Secret'}).inputValue()).startsWith('ipam_'),
      'there is no secret');
  checkEqual(await page.getByRole('dialog').locator('code').first().textContent(),
      `ipam login ${new URL('.', page.url()).href.slice(0, -1)}`);
  await page.getByRole('button', {name: 'Done'}).click();
  await page.getByRole('row', {name: /^ci /}).getByRole('button', {name: 'Revoke'}).click();
  await page.getByRole('dialog').getByRole('button', {name: 'Revoke'}).click();
  await page.getByRole('cell', {name: 'ci', exact: true}).waitFor({state: 'detached'});
  check((await api('tokens')).every(({name}) => name !== 'ci'), 'it is still valid');
  for (const [button, start] of [['Export CSV', 'type,'],
    ['Download backup', 'SQLite format 3']]) {
    const [file] = await Promise.all([page.waitForEvent('download'),
      page.getByRole('button', {name: button}).click()]);
    const found = readFileSync(await file.path(), 'latin1').slice(0, start.length);
    check(found === start, `${button} begins with ${found}`);
  }
});

await flow('a link shows a colleague the same', async (page) => {
  await heading(page, '10.2.1.81');
  check((await page.title()).startsWith('10.2.1.0/24'), 'it is another network');
}, {hash: '#/vrf/default/net/10.2.1.0/24?sel=10.2.1.81'});
