// Tests user identity and roles on servers that require authentication.
import {api, check, flow, heading, live, row, servers, signInBy, way} from './browser.mjs';
import {checkEqual, dialog, concealed, pick, press, visit} from './steps.mjs';

const hash = '#/vrf/default/net/10.13.0.0/24';
await signInBy('token');
const {token, viewer} = way;
await api('networks', {cidr: '10.13.0.0/24', gateway: '10.13.0.254'});

await flow('task: sign in as a viewer', async (page) => {
  await heading(page, 'Sign in to ipam');
  await page.getByLabel('Token').fill('ipam_wrong');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('This token is not valid.').waitFor();
  await page.getByLabel('Token').fill(viewer);
  await page.keyboard.press('Enter');
  await concealed(page, 'Add a network');
  await row(page, '10.13.0.0/24').click();
  for (const name of [/^Allocate/, 'Edit', 'Reserve']) await concealed(page, name);
  await press(page, 'More actions');
  await page.getByRole('menuitem', {name: 'Copy CIDR'}).waitFor();
  checkEqual(await page.getByRole('menuitem', {name: 'Delete'}).count(), 0);
  await page.keyboard.press('Escape');
  await page.keyboard.press('a');
  await page.getByRole('link', {name: 'History'}).click();
  await concealed(page, 'Undo');
  check(await page.getByRole('dialog').count() === 0, 'a shortcut has opened a form');
  checkEqual(await api('allocations?network_id=10.13.0.0/24'), []);
  await page.getByRole('banner').getByText('viewer', {exact: true}).waitFor();
  await live(page); // The change stream must send the token too.
  await pick(page, 'Sign out', 'Account');
  await heading(page, 'Sign in to ipam');
  await page.getByLabel('Token').fill(token);
  await page.keyboard.press('Enter');
  await row(page, '10.13.0.0/24').waitFor();
  await visit(page, 'System');
  await page.getByRole('cell', {name: 'viewer'}).first().waitFor();
}, {hash: '#/vrf/default/networks', storageState: {cookies: [], origins: []}});

await flow('a token of one VRF begins there, and sees its changes as they come', async (page) => {
  await api('vrfs', {name: 'team'});
  await api('networks', {cidr: '10.14.0.0/24', vrf: 'team'});
  const {secret} = await api('tokens', {name: 'team', role: 'viewer', vrfs: ['team']});
  await page.getByLabel('Token').fill(secret);
  await page.keyboard.press('Enter');
  await page.waitForURL('**/vrf/team');
  await visit(page, 'Networks');
  await row(page, '10.14.0.0/24').waitFor();
  await live(page);
  await api('networks', {cidr: '10.14.1.0/24', vrf: 'team'});
  await row(page, '10.14.1.0/24').waitFor();
}, {storageState: {cookies: [], origins: []}});

if (servers.ways.proxy) {
  await signInBy('proxy');
  await flow('whom a proxy has signed in needs no token, and is named', async (page) => {
    await page.getByRole('banner').getByText('alice').waitFor();
    await page.getByRole('button', {name: 'Allocate 10.13.0.1'}).click();
    await press(dialog(page), 'Allocate');
    await heading(page, '10.13.0.1');
    const {allocation} = await api('addresses/10.13.0.1');
    const [{user}] = await api(`audit?action=ip_allocated&resource=${allocation.id}`);
    check(user === 'alice', `the audit log names ${user}`);
  }, {hash});

  await flow('who has no rights is told so, and it stays', async (page) => {
    await page.getByRole('banner').getByText('alice').waitFor();
    const [cookie] = await page.context().cookies();
    await page.context().addCookies([{...cookie, value: 'bob'}]);
    await page.reload();
    await heading(page, 'Access denied');
    await page.locator('#network').getByText(/none of their groups .* has permissions/).waitFor();
    await page.getByRole('button', {name: 'Reload'}).waitFor();
  }, {hash, isAlone: true, notLimited: 'It changes the user at the proxy.'});

  await flow('whom the proxy has forgotten is told so, and what to do', async (page, noise) => {
    const allocate = page.getByRole('button', {name: 'Allocate 10.13.0.2'});
    await allocate.click(); // This loads the code of the form.
    await page.getByRole('button', {name: 'Cancel'}).click();
    const cookies = await page.context().cookies();
    await page.context().clearCookies();
    await visit(page, 'Activity');
    await page.getByText('This screen could not be loaded. Reload the page').waitFor();
    await allocate.click();
    await press(dialog(page), 'Allocate');
    await page.getByRole('alert').getByText('Reload the page to sign in').waitFor();
    noise.length = 0; // Ignore the request to the proxy's sign-in page.
    await page.context().addCookies(cookies);
    await page.reload();
    await page.getByRole('heading', {name: 'Activity'}).waitFor();
  }, {hash, isAlone: true, notLimited: 'It signs out at the proxy.'});
}
