// The sign-in page with tokens: a wrong token and an expired one.
import {api, flow, heading, until, way} from './browser.mjs';
import {boxOf, checkAccessible, checkEqual, enter, press} from './steps.mjs';

const cidr = '10.72.0.0/24';
const options = {hash: `#/vrf/default/net/${cidr}`, storageState: {cookies: [], origins: []}};
await api('networks', {cidr, gateway: cidr.replace('0/24', '254')});

const signInPage = (page) => page.getByRole('dialog', {name: 'Sign in'});
const checkUser = (page, name) => page.getByRole('banner').getByText(name, {exact: true}).waitFor();
async function signIn(page, secret) {
  await enter(signInPage(page), {Token: secret});
  await press(signInPage(page), 'Sign in');
}

if (way.token && !way.user) {
  await flow('the sign-in page fills the window, and explains a wrong token', async (page) => {
    await heading(page, 'Sign in to ipam');
    checkEqual(await boxOf(signInPage(page)), {x: 0, y: 0, ...page.viewportSize()});
    for (const secret of ['ipam_wrong', 'not a tökén']) {
      await signIn(page, secret);
      await page.getByRole('alert').getByText('This token is not valid.').waitFor();
      checkEqual(await page.evaluate(() => Object.keys(sessionStorage)), []);
    }
    await checkAccessible(page, 'dialog');
    await signIn(page, ` ${way.token} `);
    await heading(page, cidr);
  }, options);

  await flow('a refusal that arrives after the sign-in does not ask again', async (page) => {
    await heading(page, 'Sign in to ipam');
    let release;
    const released = new Promise((done) => (release = done));
    await page.route('**/networks?*contains=*', (route) => released.then(() => route.continue()));
    await page.reload();
    await signIn(page, way.token);
    await checkUser(page, 'admin');
    release();
    await heading(page, cidr);
    checkEqual(await signInPage(page).count(), 0);
  }, options);

  await flow('after a token has expired, the same user continues with the form', async (page) => {
    const {secret: first} = await api('tokens', {name: 'early-shift', role: 'editor'});
    const {secret: brief} = await api('tokens', {name: 'brief', role: 'editor', ttl: 1});
    await signIn(page, first);
    await checkUser(page, 'early-shift');
    await press(page, 'Allocate 10.72.0.1');
    const form = page.locator('form.edit');
    await enter(form, {Description: 'Typed before'});
    await until('the token has expired', async () => (await fetch(`${way.api}/api/v1/whoami`,
        {headers: {Authorization: `Bearer ${brief}`}})).status === 401);
    // A token that expires during the steps above would make the test depend on their speed.
    await page.evaluate((secret) => sessionStorage.setItem('ipam-token', secret), brief);
    await form.evaluate((element) => element.requestSubmit());
    await signInPage(page).getByText('Your token has expired. Your form keeps').waitFor();
    await signIn(page, brief);
    await signInPage(page).getByRole('alert').getByText('This token has expired.').waitFor();
    await signIn(page, first);
    await heading(page, '10.72.0.1');
    const {allocation} = await api('addresses/10.72.0.1');
    const [{user}] = await api(`audit?resource=${allocation.id}`);
    checkEqual([user, allocation.description], ['early-shift', 'Typed before']);
  }, options);
}
