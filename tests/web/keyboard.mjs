// Tests using the web UI with only the keyboard. Each key is pressed after the previous key has had
// its effect.
import {api, check, flow, heading, row} from './browser.mjs';

async function openDialog(page, key) {
  await page.keyboard.press(key);
  await page.getByRole('dialog').waitFor();
}

await flow('an empty plan says how to begin, and begins with a network', async (page) => {
  await heading(page, 'Start your address plan');
  await openDialog(page, 'n');
  await page.keyboard.type('10.0.0.0/24');
  await page.keyboard.press('Enter');
  await heading(page, '10.0.0.0/24');
  check((await api('networks'))[0].cidr === '10.0.0.0/24', 'the network was not made');
});

await flow('a and Enter allocate the next free address', async (page) => {
  await heading(page, '10.0.0.0/24');
  await openDialog(page, 'a');
  await page.keyboard.press('Enter');
  await page.getByRole('button', {name: 'Allocate anyway'}).press('Enter'); // There is no gateway.
  await heading(page, '10.0.0.1');
  check((await api('allocations'))[0].ip === '10.0.0.1', 'it was not allocated');
}, {hash: '#/vrf/default/net/10.0.0.0/24'});

await flow('find, edit in place, release', async (page) => {
  await page.getByRole('treegrid').waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('10.0.0.1');
  await page.getByRole('option', {name: 'allocated'}).first().waitFor();
  await page.keyboard.press('Enter');
  await heading(page, '10.0.0.1');
  await page.keyboard.press('e');
  const sheet = page.getByRole('complementary');
  await sheet.getByLabel('Hostname').waitFor();
  await page.keyboard.type('db-01');
  const sent = page.waitForRequest((request) =>
    request.method() === 'PATCH' && !request.postDataJSON().dry_run);
  await page.keyboard.press('Enter');
  const fields = Object.keys((await sent).postDataJSON());
  // Unchanged fields are not sent.
  check(String(fields) === 'hostname,unique_hostname', `it sent ${fields}`);
  await sheet.getByText('db-01').waitFor();
  check((await api('allocations'))[0].hostname === 'db-01', 'it has not the name');
  await page.keyboard.press('Delete');
  await heading(page, 'Release 10.0.0.1');
  await page.getByText('No quarantine follows.').waitFor();
  await page.keyboard.press('Tab'); // from Cancel
  await page.keyboard.press('Enter');
  await sheet.getByText('free', {exact: true}).waitFor();
  check((await api('allocations')).length === 0, 'it was not released');
}, {hash: '#/vrf/default/networks'});

await flow('a allocates the free address whose panel is open', async (page) => {
  await heading(page, '10.0.0.77');
  await openDialog(page, 'a');
  const address = await page.getByRole('dialog').getByLabel('Address', {exact: true}).inputValue();
  check(address === '10.0.0.77', `the form proposes ${address}`);
}, {hash: '#/vrf/default/net/10.0.0.0/24?sel=10.0.0.77'});

await flow('c 26 Enter carves the next free /26, and the map says it', async (page) => {
  await heading(page, '10.0.0.0/24');
  await openDialog(page, 'c');
  await page.keyboard.type('26');
  await page.keyboard.press('Enter');
  await heading(page, '10.0.0.0/26');
  await row(page, '10.0.0.0/26').waitFor();
  check((await api('networks')).length === 2, 'no network was carved');
  await page.getByRole('treegrid').focus();
  await page.keyboard.press('ArrowLeft'); // to the parent network
  await page.keyboard.press('Enter');
  await heading(page, '10.0.0.0/24');
  await page.getByRole('row', {name: '10.0.0.64–255 Free, largest block 10.0.0.128/25'}).waitFor();
  await page.locator('.legend').getByText('In subnets').waitFor();
  await page.locator('canvas').press('Home');
  await page.getByRole('status').getByText('10.0.0.0: in a subnet').waitFor();
}, {hash: '#/vrf/default/net/10.0.0.0/24'});

await flow('the plan folds and unfolds with the arrows', async (page) => {
  await row(page, '10.0.0.0/24').waitFor();
  const grid = page.getByRole('treegrid');
  await grid.focus();
  await page.keyboard.press('ArrowRight');
  await row(page, '10.0.0.0/26').waitFor();
  await page.keyboard.press('ArrowRight');
  check(await grid.locator('.active').getAttribute('aria-level') === '2',
      'the arrow has not gone in');
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('ArrowLeft');
  await row(page, '10.0.0.0/26').waitFor({state: 'detached'});
}, {hash: '#/vrf/default/networks'});

await flow('y copies what is shown', async (page) => {
  await heading(page, '10.0.0.0/24');
  await page.keyboard.press('y');
  await page.getByText('Copied 10.0.0.0/24').waitFor();
  await page.keyboard.press('/');
  await page.keyboard.press('Control+v');
  const text = await page.getByRole('combobox', {name: 'Search'}).inputValue();
  check(text === '10.0.0.0/24', `it copied "${text}"`);
}, {hash: '#/vrf/default/net/10.0.0.0/24'});

await flow('single letters can be switched off; Ctrl K stays', async (page) => {
  await page.getByRole('treegrid').waitFor();
  await page.keyboard.press('?');
  await page.getByLabel('Enable single-key shortcuts').press('Space');
  await page.keyboard.press('Enter');
  await page.locator('dialog').waitFor({state: 'detached'});
  await page.keyboard.press('n');
  await page.keyboard.press('Control+k');
  check(await page.locator('dialog').count() === 0, 'a letter has had an effect');
  check(await page.getByRole('combobox', {name: 'Search'}).evaluate((box) =>
      box === document.activeElement),
      'Ctrl K does not search');
}, {hash: '#/vrf/default/networks'});

await flow('a letter counts as soon as a dialog is closed', async (page) => {
  await page.getByRole('treegrid').waitFor();
  await page.keyboard.press('n');
  await page.getByRole('dialog').waitFor();
  await page.evaluate(() => { // before the next frame
    const dialog = document.querySelector('dialog');
    const input = dialog.querySelector('input');
    dialog.close();
    input.dispatchEvent(new KeyboardEvent('keydown', {key: '?', bubbles: true}));
  });
  await page.getByRole('dialog', {name: 'Keyboard shortcuts'}).waitFor();
}, {hash: '#/vrf/default/networks'});

await flow('what is refused is said in the words of the API, and can be mended', async (page) => {
  await page.getByRole('treegrid').waitFor();
  await openDialog(page, 'n');
  await page.keyboard.type('10.1.0.5/24');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('in the network 10.1.0.0/24').waitFor();
  await page.getByLabel('CIDR').fill('10.1.0.0/24');
  await page.keyboard.press('Enter');
  await heading(page, '10.1.0.0/24');
}, {hash: '#/vrf/default/networks'});
