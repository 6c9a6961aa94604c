// All tabs of a browser belong to one person. They drop their data when that person changes or
// signs out, and never send a refused credential again.
import {api, check, flow, heading, live, servers, signInBy, url, way} from './browser.mjs';
import {checkEqual, enter, pick, press, submit} from './steps.mjs';

await signInBy('token');
const cidr = '10.85.0.0/24';
const secretHost = 'board-room';
const hash = `#/vrf/default/net/${cidr}`;
const signedOut = {hash, storageState: {cookies: [], origins: []}};
const {id} = await api('networks', {cidr, gateway: '10.85.0.254'});
await api('allocations', {network_id: id, hostname: secretHost});
await api('vrfs', {name: 'guests'});
const guest = await api('tokens', {name: 'guest', role: 'editor', vrfs: ['guests']});

const signInPage = (page) => page.getByRole('dialog', {name: 'Sign in'});
const checkUser = (page, name) => page.getByRole('banner').getByText(name, {exact: true}).waitFor();
const hostCount = async () => (await api(`allocations?network_id=${id}`)).length;
const checkDropped = async (page) =>
  check(!(await page.content()).includes(secretHost), 'the page still has the data');

async function signIn(page, secret, isKept = false) {
  await signInPage(page).getByLabel('Stay signed in').setChecked(isKept);
  await enter(signInPage(page), {Token: secret});
  await press(signInPage(page), 'Sign in');
}

async function openTab(page) {
  const tab = await page.context().newPage();
  await tab.goto(`${url}/${hash}`);
  return tab;
}

async function startForm(page) {
  await page.getByRole('row', {name: secretHost}).waitFor();
  await press(page, 'Allocate');
  await enter(page.getByRole('dialog'), {Hostname: 'typed'});
}
const sendForm = (page) => page.locator('form.edit').evaluate((form) => form.requestSubmit());

for (const isKept of [true, false])
  await flow(`Sign out empties every tab, with a token of ${isKept ? 'all tabs' : 'each tab'}`,
      async (page) => {
        await signIn(page, way.token, isKept);
        await heading(page, cidr);
        const tab = await openTab(page);
        if (!isKept) await signIn(tab, way.token);
        await startForm(tab);
        await pick(page, 'Sign out', 'Account');
        for (const one of [page, tab]) {
          await signInPage(one).waitFor();
          await checkDropped(one);
          checkEqual(await one.evaluate(() => sessionStorage.length + localStorage.length), 0);
        }
      }, signedOut);

await flow('a sign-in of another person empties the tabs of the first', async (page) => {
  await signIn(page, way.token);
  await startForm(page);
  const tab = await openTab(page);
  await signIn(tab, guest.secret, true);
  await checkUser(page, 'guest');
  await checkDropped(page);
}, signedOut);

await flow('the sign-in page hides the data, and the next person gets neither it nor the form',
    async (page) => {
      const first = await api('tokens', {name: 'leaving', role: 'admin'});
      await signIn(page, first.secret);
      await startForm(page);
      await api(`tokens/${first.id}`, undefined, 'DELETE');
      await signInPage(page).getByText('Your token is no longer valid.').waitFor();
      await sendForm(page);
      for (let i = 0; i < 3; ++i) await page.keyboard.press('Escape');
      await signInPage(page).waitFor();
      checkEqual(await page.getByText(secretHost).filter({visible: true}).count(), 0);
      const next = await api('tokens', {name: 'arriving', role: 'editor'});
      await signIn(page, next.secret);
      await checkUser(page, 'arriving');
      checkEqual([await page.locator('form.edit').count(), await hostCount()], [0, 1]);
    }, signedOut);

await flow('a refused token is not sent again, and its owner continues in every tab',
    async (page) => {
      const first = await api('tokens', {name: 'rotated', role: 'editor'});
      await page.clock.install();
      await signIn(page, first.secret, true);
      await live(page);
      await startForm(page);
      await api(`tokens/${first.id}`, undefined, 'DELETE');
      await signInPage(page).waitFor();
      const sent = [];
      page.context().on('request', (request) => sent.push(request.headers().authorization));
      await page.clock.runFor(120_000);
      const tab = await openTab(page);
      await signIn(tab, (await api('tokens', {name: 'rotated', role: 'editor'})).secret, true);
      await signInPage(page).waitFor({state: 'detached'});
      await submit(page, 'Allocate');
      check(!sent.includes(`Bearer ${first.secret}`), 'the refused token was sent');
      checkEqual((await api('addresses/10.85.0.2')).allocation.hostname, 'typed');
    }, signedOut);

await flow('a token that is refused with 429 leads to the sign-in page too', async (page) => {
  await live(page);
  await page.route('**/api/v1/**', (route) => (route.request().headers().authorization ?
    route.fulfill({status: 429, json: {reason: 'TOO_MANY_ATTEMPTS'}}) : route.continue()));
  await page.reload();
  await signInPage(page).getByText('Your token is no longer valid.').waitFor();
  checkEqual(await page.evaluate(() => localStorage.getItem('ipam-token')), null);
}, {hash, isAlone: true});

await flow('revoking a token leaves the focus on the screen', async (page) => {
  await press(page.getByRole('row', {name: 'arriving'}), 'Revoke');
  await submit(page, 'Revoke');
  await page.getByRole('cell', {name: 'arriving'}).waitFor({state: 'detached'});
  await page.locator('.system :focus').getByRole('table', {name: 'Tokens'}).waitFor();
}, {hash: '#/vrf/default/system/tokens'});

if (servers.ways.proxy) {
  await signInBy('proxy');
  await flow('a tab does not write after the proxy has signed in another person', async (page) => {
    await checkUser(page, 'alice');
    await startForm(page);
    const before = await hostCount();
    const [cookie] = await page.context().cookies();
    await page.context().addCookies([{...cookie, value: 'bob'}]);
    await page.evaluate(() => document.querySelector('form.edit')?.requestSubmit());
    await heading(page, 'Access denied');
    await checkDropped(page);
    checkEqual(await hostCount(), before);
  }, {hash, isAlone: true, notLimited: 'It changes the user at the proxy.'});
}
