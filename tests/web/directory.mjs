// Signs in with a password at the real directory that directory_sign_in.py has started.
import {api, end, flow, heading, live, servers, url, way} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, pick, press, submit} from './steps.mjs';

const [office, lab] = ['10.13.0.0/24', '10.14.0.0/24'];
const hash = `#/vrf/default/net/${office}`;
const passwordField = (page) => page.getByLabel('Password', {exact: true});
const checkAlert = (page, text) => page.getByRole('alert').getByText(text).waitFor();
const browse = (name, act, start = url) =>
  flow(name, act, {hash, start, storageState: {cookies: [], origins: []}});

async function signIn(page, user, password = servers.password) {
  await page.getByLabel('User name').fill(user);
  await passwordField(page).fill(password);
  await passwordField(page).press('Enter');
}

for (const cidr of [office, lab])
  await api('networks', {cidr, gateway: cidr.replace('0/24', '254')});
await api('grants', {group: servers.group, role: 'editor', within: office});

await browse('a member of a nested group writes, and creates a personal token', async (page) => {
  await signIn(page, 'alice');
  await heading(page, office);
  await live(page);
  await press(page, 'Allocate 10.13.0.1');
  await submit(page, 'Allocate');
  checkEqual((await api('audit?action=ip_allocated')).map(({user}) => user), ['alice']);

  await pick(page, 'My tokens', 'Account');
  await press(page, 'New token');
  await enter(dialog(page), {Name: 'laptop'});
  await press(dialog(page), 'Create');
  const secret = await page.getByLabel('Secret', {exact: true}).inputValue();
  const allocateAtOtherNode = async (cidr) => (await fetch(`${way.api}/api/v1/allocations`, {
    method: 'POST', body: JSON.stringify({cidr}),
    headers: {Authorization: `Bearer ${secret}`, 'Content-Type': 'application/json'}})).status;
  checkEqual([await allocateAtOtherNode(office), await allocateAtOtherNode(lab)], [201, 403]);
  await submit(page, 'Done');
  await pick(page, 'Sign out', 'Account');
  await passwordField(page).waitFor();
});

await browse('a failed sign-in shows its reason, and is never repeated', async (page) => {
  let posts = 0;
  page.on('request', (request) => request.method() === 'POST' && ++posts);
  await signIn(page, 'alice', 'wrong');
  await checkAlert(page, 'password is wrong');
  checkEqual(await passwordField(page).inputValue(), '');
  await checkAccessible(page, 'dialog');
  await signIn(page, 'bob');
  await checkAlert(page, 'none of their groups has a grant');
  await page.route('**/sign-in/password', (route) => route.abort(), {times: 1});
  await signIn(page, 'alice');
  await checkAlert(page, 'The server is not responding');
  checkEqual([posts, await page.context().cookies()], [3, []]);
});

await browse('an open form outlives a revoked session', async (page) => {
  await signIn(page, 'alice');
  await press(page, 'Allocate 10.13.0.3');
  await enter(dialog(page), {Hostname: 'typed'});
  await api('people/tokens?user=alice', undefined, 'DELETE');
  await page.locator('form.edit').evaluate((form) => form.requestSubmit());
  await signIn(page, 'alice');
  await page.getByText('Allocated 10.13.0.3').waitFor();
  checkEqual((await api('addresses/10.13.0.3')).allocation.hostname, 'typed');
});

await browse('another address links to the public URL, and asks for no password', async (page) => {
  checkEqual(await dialog(page).getByRole('link').getAttribute('href'), `${url}/${hash}`);
  checkEqual(await passwordField(page).count(), 0);
  await checkAccessible(page, 'dialog');
}, way.api);

await flow('the System screen marks what the directory no longer has', async (page) => {
  const mark = (path, fields) => page.route(path, async (route) => {
    const response = await route.fetch();
    const json = (await response.json()).map((one) => ({...one, ...fields(one)}));
    await route.fulfill({response, json});
  });
  await mark('**/v1/grants', () => ({unknown_group: true, directory_spelling: 'NetOps'}));
  await mark(/v1\/tokens\?/, ({kind}) => (kind ? {suspended: 'disabled'} :
    {creator_account: 'missing'}));
  await page.reload();
  for (const text of ['Unknown group: the directory has NetOps', 'Suspended: account disabled',
    'Creator has left: account missing']) await page.getByText(text).first().waitFor();
  await checkAccessible(page, 'main');
  await page.unrouteAll({behavior: 'ignoreErrors'});
}, {hash: '#/vrf/default/system', isAlone: true});

await end();
