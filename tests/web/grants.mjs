// Grants: the buttons follow the user's role in each network, and an admin manages the grants.
import {api, flow, heading, live, row, servers, signInBy, until} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, concealed, offers, pane, pick, press,
  submit, visit} from './steps.mjs';

await signInBy('token');
const markup = '<img src=x>';
const site = '<b>Leeds';
const [covered, foreign] = ['10.57.1.0/24', '10.58.0.0/24'];
await api('networks', {cidr: '10.57.0.0/16', metadata: {site}});
await api('networks', {cidr: covered, gateway: '10.57.1.254'});
await api('allocations', {network_id: (await api('networks', {cidr: foreign})).id});

const hashOf = (cidr) => `#/vrf/default/net/${cidr}`;
const signedOut = {storageState: {cookies: [], origins: []}};
const sheet = (page) => page.getByRole('complementary');
const goTo = (page, hash) => page.evaluate((wanted) => (location.hash = wanted), hash);
const enabled = (scope, name) =>
  scope.getByRole('button', {name, exact: true, disabled: false}).waitFor();
const lacks = (scope, name, role) => scope.getByRole('button', {name, exact: true, disabled: true})
    .and(scope.getByTitle(`This requires the role ${role}`)).waitFor();
const menuLacks = (scope, name, role) =>
  offers(scope, name, {disabled: true, title: `This requires the role ${role}`});
const cellsOf = async (page, table, name) => {
  const found = page.getByRole('table', {name: table, exact: true}).getByRole('row', {name});
  await found.waitFor();
  return found.getByRole('cell').allTextContents();
};

async function signInWith(page, token) {
  await submit(page, 'Sign in', {Token: (await api('tokens', token)).secret});
  await live(page);
}

await flow('an admin adds and deletes grants, and puts a token into groups', async (page) => {
  await press(page, 'Add a grant');
  await enter(dialog(page), {Group: markup, 'Within CIDR': '10.57.0.0/20', Site: site});
  await press(dialog(page), 'Create');
  await dialog(page).getByRole('alert').getByText(/viewer/).waitFor(); // It cannot have a scope.
  await checkAccessible(page, 'dialog');
  await dialog(page).getByLabel('Role').selectOption('allocator');
  await submit(page, 'Create');
  checkEqual(await cellsOf(page, 'Grants', markup),
      [markup, 'allocator', `Within 10.57.0.0/20, Site ${site}`, 'default', '']);

  await press(page, 'New token');
  // Another admin's grant appears and disappears behind the dialog.
  await live(page);
  const other = await api('grants', {group: 'others', role: 'viewer'});
  await page.locator('td:text-is("others")').waitFor();
  await api(`grants/${other.id}`, undefined, 'DELETE');
  await page.locator('td:text-is("others")').waitFor({state: 'detached'});
  await enter(dialog(page), {Name: 'deploy', Groups: `${markup}, ops`});
  await dialog(page).getByLabel('Role').selectOption('allocator');
  await dialog(page).getByText('allocator in every network of all VRFs. To limit it').waitFor();
  await press(dialog(page), 'Create');
  await heading(page, 'Secret for token deploy');
  await submit(page, 'Done');
  checkEqual((await cellsOf(page, 'Tokens', 'deploy')).slice(0, 4),
      ['deploy', 'allocator', 'All', `${markup}, ops`]);
  checkEqual(await pane(page).locator('table img, table b').count(), 0);
  await checkAccessible(page, '#network');

  await pick(page.getByRole('table', {name: 'Grants'}).getByRole('row', {name: markup}), 'Delete');
  await dialog(page).getByText(`The group ${markup} will`).waitFor();
  await submit(page, 'Delete');
  await page.getByRole('cell', {name: markup, exact: true}).waitFor({state: 'detached'});
  checkEqual(await api('grants'), []);
}, {hash: '#/vrf/default/system'});

await flow('an allocator can use the buttons only in covered networks', async (page) => {
  await api('grants', {group: markup, role: 'allocator', within: '10.57.0.0/20'});
  await signInWith(page, {name: 'servers', role: 'viewer', groups: [markup]});
  await lacks(page, 'Allocate 10.58.0.2', 'allocator');
  await menuLacks(page, 'Paste hosts', 'allocator');
  await lacks(page, 'Add a network', 'editor');
  await page.keyboard.press('a');
  await page.locator('.toast').getByText('This requires the role allocator').waitFor();
  await page.getByRole('button', {name: 'Add a network'}).click({force: true});
  await page.locator('.toast').getByText('This requires the role editor').waitFor();
  await goTo(page, `${hashOf(foreign)}?sel=10.58.0.1`);
  await menuLacks(sheet(page), 'Release', 'allocator');
  await page.keyboard.press('Delete');
  await checkAccessible(page, '#network, aside');
  checkEqual(await dialog(page).count(), 0);

  await goTo(page, `${hashOf(covered)}?sel=10.57.1.254`);
  await lacks(sheet(page), 'Allocate this address', 'editor');
  await press(sheet(page), 'Close');
  for (const name of ['Reserve', 'Edit']) await lacks(page, name, 'editor');
  for (const name of ['Add subnet', 'Delete']) await menuLacks(page, name, 'editor');
  await press(page, 'Allocate 10.57.1.1');
  await submit(page, 'Allocate');
  await offers(sheet(page), 'Release');

  // The panel follows the network of its address, which need not be the network behind it.
  await goTo(page, `${hashOf('10.57.0.0/16')}?sel=10.57.1.1`);
  await heading(page, '10.57.0.0/16');
  await menuLacks(page, 'Allocate address', 'allocator');
  await offers(sheet(page), 'Release');

  await page.getByRole('button', {name: /^Account/}).click();
  await page.getByRole('menu').getByText('Role allocator in 10.57.0.0/20').waitFor();
  await page.keyboard.press('Escape');
  await visit(page, 'System');
  await page.getByText(`Your groups: ${markup}`).waitFor();
  checkEqual(await cellsOf(page, 'Your grants', markup),
      [markup, 'allocator', 'Within 10.57.0.0/20', 'default']);
  checkEqual(await page.getByRole('button', {name: 'Add a grant'}).count(), 0);
  await checkAccessible(page, '#network');
}, {hash: hashOf(foreign), ...signedOut});

await flow('an allocator cannot change the allocations that need an editor', async (page) => {
  const {id} = await api('networks', {cidr: '10.57.2.0/24', gateway: '10.57.2.1'});
  for (const [last, count] of [[1, 1], [9, 1], [19, 2], [255, 1]])
    await api('allocations', {network_id: id, ip: `10.57.2.${last}`, count, force: true});
  await api(`networks/${id}/reservations`, {start: '10.57.2.20', end: '10.57.2.29'});
  await signInWith(page, {name: 'desk', role: 'allocator'});
  const open = async (last) => {
    await goTo(page, `${hashOf('10.57.2.0/24')}?sel=10.57.2.${last}`);
    await heading(page, `10.57.2.${last}`);
  };
  for (const last of [1, 19, 255]) {
    await open(last);
    await sheet(page).getByText('Only an editor can change').waitFor();
    for (const key of ['e', 'Delete']) await page.keyboard.press(key);
    await lacks(sheet(page), 'Edit', 'editor');
    await menuLacks(sheet(page), 'Release', 'editor');
    checkEqual(await page.locator('form.edit').count(), 0);
  }
  await open(9);
  await enabled(sheet(page), 'Edit');
  await press(sheet(page), 'Close');
  await page.getByLabel('Select 10.57.2.9', {exact: true}).click();
  await page.getByLabel('Select 10.57.2.1', {exact: true}).click();
  for (const verb of ['Edit', 'Move', 'Release']) await lacks(page, `${verb} selected`, 'editor');
  await page.getByLabel('Select 10.57.2.1', {exact: true}).click();
  await press(page, 'Release selected');
  await submit(page, 'Release');
}, {hash: hashOf(foreign), ...signedOut});

const block = await api('networks', {cidr: '10.158.0.0/16', metadata: {site: 'Ripon'}});
const theirs = await api('vlans', {vid: 58, metadata: {site: 'Ripon'}});
await flow('the buttons of an editor with a scope follow a grant that comes and goes',
    async (page) => {
  await signInWith(page, {name: 'leeds', role: 'viewer', groups: ['leeds']});
  await concealed(page, 'Add a network');
  const {id} = await api('grants', {group: 'leeds', role: 'editor', site});
  for (const name of ['Add a network', 'Reserve', 'Edit']) await enabled(page, name);
  await offers(page, 'Add subnet');
  await row(page, foreign).click();
  await heading(page, foreign);
  await lacks(page, 'Reserve', 'editor');
  const reason = `editor. Your role here is viewer. You have the required role for the site ${
    site}`;
  await goTo(page, hashOf(block.cidr));
  await pane(page).locator('.row.gap').first().click();
  await page.getByRole('status').getByText(reason).waitFor();
  await goTo(page, hashOf('10.158.9.0/24'));
  await lacks(page, 'Create network', reason);
  await goTo(page, hashOf('10.57.9.0/24'));
  await enabled(page, 'Create network');
  await page.getByRole('combobox', {name: 'Search'}).fill('10.158.0.77');
  await page.getByRole('option', {name: /10\.158\.0\.77.*free address/}).waitFor();
  checkEqual(await page.getByRole('option', {name: 'Allocate this'}).count(), 0);
  await page.keyboard.press('Escape');
  await goTo(page, '#/vrf/default/sites/Ripon');
  await lacks(pane(page), 'Add a network', reason);
  await goTo(page, `#/vrf/default/sites/${encodeURIComponent(site)}`);
  await enabled(pane(page), 'Add a network');
  await goTo(page, `#/vrf/default/vlans/${theirs.id}`);
  await lacks(sheet(page), 'Add network', reason);
  await lacks(page, 'Add a VLAN', 'editor for all VRFs, without a scope. A new VID');
  await goTo(page, hashOf(covered));
  await enabled(page, 'Reserve');
  await api(`grants/${id}`, undefined, 'DELETE');
  for (const name of ['Add a network', 'Reserve']) await concealed(page, name);
}, {hash: hashOf(covered), ...signedOut});

await flow("a site's team cannot reshape its outermost network or restore another site's",
    async (page) => {
  await api('grants', {group: 'outer', role: 'editor', site});
  const {id} = await api('networks', {cidr: '10.158.7.0/24'});
  await api(`networks/${id}`, undefined, 'DELETE');
  await signInWith(page, {name: 'outer', role: 'viewer', groups: ['outer']});
  for (const name of ['Resize', 'Split', 'Delete'])
    await offers(pane(page), name, {disabled: true, title: 'Your permission comes from the site'});
  await goTo(page, hashOf(covered));
  await heading(page, covered);
  await offers(pane(page), 'Split');
  await visit(page, 'Activity');
  await page.getByRole('row', {name: /Deleted.*10\.158\.7\.0/})
      .getByRole('button', {name: 'Restore', disabled: true}).waitFor();
}, {hash: hashOf('10.57.0.0/16'), ...signedOut});

await flow('the form asks about a grant that reaches nobody', async (page) => {
  await press(page, 'Add a grant');
  await enter(dialog(page), {Group: 'Outer'});
  await press(dialog(page), 'Create');
  await dialog(page).getByRole('alert').getByText('but one has outer').waitFor();
  checkEqual((await api('grants')).filter(({group}) => group === 'Outer'), []);
  await submit(page, 'Create anyway');
}, {hash: '#/vrf/default/system'});

await api(`networks/${block.id}`, undefined, 'DELETE');
await api(`vlans/${theirs.id}`, undefined, 'DELETE');

await flow('a token keeps its own role in its VRF if a grant lets it read more', async (page) => {
  await api('vrfs', {name: 'lab'});
  await api('networks', {cidr: '10.59.0.0/24', vrf: 'lab'});
  await api('grants', {group: 'readers', role: 'viewer'});
  await signInWith(page, {name: 'lab', role: 'editor', vrfs: ['lab'], groups: ['readers']});
  await lacks(page, 'Reserve', 'editor');
  await lacks(page, 'Add a network',
      'editor. Your role here is viewer. You have the required role for');
  await page.getByRole('combobox', {name: 'VRF'}).selectOption('lab');
  await page.waitForURL(/vrf\/lab/);
  await visit(page, 'Networks');
  await row(page, '10.59.0.0/24').click();
  await enabled(page, 'Reserve');
}, {hash: hashOf(foreign), ...signedOut});

if (servers.ways.proxy) {
  await signInBy('proxy');
  await flow('a person without a token has the grants of their groups', async (page) => {
    const {id} = await api('grants', {group: 'sales', role: 'allocator', site});
    const [cookie] = await page.context().cookies();
    await page.context().addCookies([{...cookie, value: 'bob'}]);
    await until('the node has the grant',
        async () => (await page.request.get(new URL('api/v1/whoami', page.url()).href)).ok());
    await page.reload();
    await lacks(page, 'Reserve', 'editor');
    await offers(page, 'Paste hosts');
    await visit(page, 'System');
    await page.getByText(/^Your groups: .*sales/).waitFor();
    checkEqual(await cellsOf(page, 'Your grants', 'sales'),
        ['sales', 'allocator', `Site ${site}`, 'default']);

    await goTo(page, `${hashOf(covered)}?sel=10.57.1.9`);
    await heading(page, '10.57.1.9');
    await live(page);
    // The proxy's groups cannot change, so this changes the server's response instead.
    await page.route(/v1\/whoami/, async (route) => {
      const json = await (await route.fetch()).json();
      await route.fulfill({json: {...json, groups: ['ops'], role: 'editor', permission: 'editor'}});
    });
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
    await enabled(pane(page), 'Reserve');
    await page.unrouteAll({behavior: 'wait'});
    await api(`grants/${id}`, undefined, 'DELETE');
    await heading(page, 'Access denied');
    await sheet(page).waitFor({state: 'hidden'});
  }, {hash: hashOf(covered), isAlone: true});
}

for (const {id} of await api('grants')) await api(`grants/${id}`, undefined, 'DELETE');
