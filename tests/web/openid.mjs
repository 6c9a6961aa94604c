// Signs in at the real OpenID providers that openid_sign_in.py has started.
import {api, check, end, flow, heading, live, row, servers, signInBy, until, url, way}
  from './browser.mjs';
import {checkAccessible, checkEqual, dialog, discard, enter, pick, press, submit} from './steps.mjs';

const {markup, otherOrigin} = servers;
const [office, lab] = ['10.13.0.0/24', '10.14.0.0/24'];
const linkTo = (cidr, query = '') => `#/vrf/default/net/${cidr}${query}`;
const company = 'Sign in with your company account';
const signInDialog = (page) => page.getByRole('dialog', {name: 'Sign in'});
const checkAlert = (page, text) => page.getByRole('alert').getByText(text).waitFor();
const checkUser = (page, name) => page.getByRole('banner').getByText(name, {exact: true}).waitFor();
const responseTo = (page, path) => page.waitForResponse(`${url}/api/v1/${path}`);
const stored = (page) => page.evaluate(() => Object.keys({...sessionStorage, ...localStorage}));
const sessionsOf = async (user) =>
  (await api(`people/tokens?user=${user}`)).filter(({kind}) => kind === 'session');

/** Runs a flow in a new browser profile, which starts at a deep link. */
const browse = (name, act, hash = linkTo(office)) =>
  flow(name, act, {hash, ignoreHTTPSErrors: true, storageState: {cookies: [], origins: []}});

/** Fills in the provider's form. */
async function logIn(page, user) {
  if (way === servers.ways.lemonldap) {
    await page.locator('[name=user]').fill(user);
    await page.locator('[name=password]').fill(servers.password);
    await page.locator('[name=password]').press('Enter');
  } else {
    await page.getByLabel('Email').fill(`${user}@example.com`);
    await press(page, 'Log in');
  }
}

async function signIn(page, user) {
  await press(page, company);
  await logIn(page, user);
}

async function checkNoMarkup(page) {
  checkEqual(await page.locator('img').count(), 0);
  check(await page.title() !== 'evil', 'a string became markup');
}

for (const provider of ['lemonldap', 'oidc-provider']) {
  console.log(`${provider}:`);
  await signInBy(provider);
  for (const cidr of [office, lab])
    await api('networks', {cidr, gateway: cidr.replace('0/24', '254')});
  await api('grants', {group: 'netops', role: 'editor'});

  await flow('another address links to the public URL', async (page) => {
    checkEqual(await dialog(page).getByRole('link').getAttribute('href'), `${url}/${linkTo(lab)}`);
    checkEqual(await page.getByRole('button', {name: company}).count(), 0);
  }, {hash: linkTo(lab), start: way.api, storageState: {cookies: [], origins: []}});

  await browse('two tabs sign in at once, and each returns to its link', async (first) => {
    const second = await first.context().newPage();
    await second.goto(`${url}/${linkTo(lab, '?sel=10.14.0.7')}`);
    const tabs = [first, second];
    const links = tabs.map((tab) => tab.url());
    const nodeOf = async (response) => (await response).headers()['x-node'];
    const starts = [];
    for (const tab of tabs) {
      starts.push(nodeOf(responseTo(tab, 'sign-in/start')));
      await press(tab, company);
      await tab.waitForURL(`${way.issuer}/**`);
    }
    const ends = [];
    for (const tab of tabs) {
      ends.push(nodeOf(responseTo(tab, 'sign-in')));
      await logIn(tab, 'alice');
      await checkUser(tab, 'alice');
    }
    checkEqual(await Promise.all([...starts, ...ends]), ['node1', 'node2', 'node3', 'node1']);
    await heading(first, office);
    await heading(second, '10.14.0.7');
    checkEqual(tabs.map((tab) => tab.url()), links);
    for (const tab of tabs) checkEqual(await stored(tab), []);
    const [{name, httpOnly, secure, sameSite}] = await first.context().cookies(url);
    checkEqual([name, httpOnly, secure, sameSite], ['__Host-ipam-session', true, true, 'Lax']);

    await live(first);
    await press(first, 'Allocate 10.13.0.1');
    await submit(first, 'Allocate');
    checkEqual((await api('audit?action=ip_allocated')).map(({user}) => user), ['alice']);
  });

  await browse('a person without a grant sees the reason and can sign in again', async (page) => {
    await signIn(page, 'bob');
    await checkAlert(page, /grant/);
    await page.getByRole('button', {name: company}).waitFor();
    checkEqual([page.url(), await page.context().cookies(url)], [`${url}/${linkTo(office)}`, []]);
  });
}

await browse('a refused person can use another account', async (page) => {
  await signIn(page, 'bob');
  await press(page, 'Use another account');
  await logIn(page, 'alice');
  await checkUser(page, 'alice');
});

await browse('a person who has only the grant for everybody sees why', async (page) => {
  const {id} = await api('grants', {group: '*', role: 'viewer'});
  await signIn(page, 'bob');
  await page.getByRole('status').getByText('none of their groups has a grant').waitFor();
  await checkUser(page, 'bob');
  await press(page, 'Use another account');
  await page.getByLabel('Email').waitFor();
  await api(`grants/${id}`, undefined, 'DELETE');
});

await browse('nothing starts without a click, and a foreign response is ignored', async (page) => {
  const posts = [];
  page.on('request', (request) => request.method() === 'POST' && posts.push(request.url()));
  await page.goto(`${url}/?code=stolen&state=guessed`);
  await checkAlert(page, 'does not belong to a sign-in');
  checkEqual([page.url(), posts], [`${url}/`, []]);
  await checkAccessible(page, 'dialog');

  await press(page, company);
  await page.getByLabel('Email').waitFor();
  await page.goto(`${url}/?code=stolen&state=guessed&error=Call+this+number`);
  await checkAlert(page, 'does not belong to a sign-in');
  checkEqual(posts, [`${url}/api/v1/sign-in/start`]);
});

await browse("the provider's error and a lost response allow another sign-in", async (page) => {
  await press(page, company);
  await press(page, 'Deny');
  await checkAlert(page, 'access_denied: <img src=x>');
  await checkNoMarkup(page);
  await page.route('**/api/v1/sign-in', (route) => route.abort(), {times: 1});
  await press(page, company);
  await logIn(page, 'alice');
  await checkAlert(page, 'The server is not responding');
  await press(page, company); // The provider still knows alice.
  await heading(page, office);
  checkEqual(page.url(), `${url}/${linkTo(office)}`);
});

await browse('a pasted token works, signing in deletes it, and Sign out revokes', async (page) => {
  const {id, secret} = await api('tokens', {name: 'pasted', role: 'viewer'});
  await page.getByLabel('Stay signed in').check();
  await submit(page, 'Sign in with a token', {Token: secret});
  await checkUser(page, 'pasted');
  await page.getByLabel('Account').click();
  await page.getByRole('menuitem', {name: 'Sign out'}).waitFor();
  checkEqual([await stored(page), await page.getByText('My tokens').isVisible()],
      [['ipam-token'], false]);
  await api(`tokens/${id}`, undefined, 'DELETE');
  await page.reload();
  await signIn(page, 'alice');
  await checkUser(page, 'alice');
  checkEqual(await stored(page), []);

  const before = await sessionsOf('alice');
  await pick(page, 'Sign out', 'Account');
  await signInDialog(page).waitFor();
  checkEqual(await page.context().cookies(url), []);
  checkEqual((await sessionsOf('alice')).length, before.length - 1);
  await press(page, 'Use another account');
  await page.getByLabel('Email').waitFor();
});

await browse('a page of another origin cannot use the cookie', async (page) => {
  const other = await page.context().newPage();
  await other.goto(otherOrigin);
  // Browsers send these requests without a preflight, so only the server can refuse them.
  const post = async (target) => {
    const answered = other.waitForResponse(target);
    await other.evaluate((address) => fetch(address, {method: 'POST', mode: 'no-cors',
      credentials: 'include', body: '{"cidr": "10.66.0.0/24"}'}).catch(() => {}), target);
    return (await answered).status();
  };
  // The balancer returns 418 without the cookie, so each 403 below is about a request with it.
  checkEqual(await post(`${url}/api/v1/networks`), 418);
  await signIn(page, 'alice');
  await checkUser(page, 'alice');
  const {id} = await api('networks', {cidr: '10.15.0.0/24'});
  const [{revision}] = await api(`audit?resource=${id}`);
  const undo = `${url}/api/v1/revisions/${revision}/undo`;
  for (const target of [undo, `${url}/api/v1/networks`, `${url}/api/v1/sign-out`])
    checkEqual([target, await post(target)], [target, 403]);
  // This origin is in --cors-origins, but CORS never allows credentials.
  for (const [method, path] of [['GET', 'whoami'], ['DELETE', `networks/${id}`]])
    checkEqual(await other.evaluate(([verb, target]) => fetch(target, {method: verb,
      credentials: 'include'}).then(({status}) => status, () => 'blocked'),
    [method, `${url}/api/v1/${path}`]), 'blocked');
  const cidrs = async () => (await api('networks')).map(({cidr}) => cidr);
  checkEqual(await cidrs(), [office, lab, '10.15.0.0/24']);

  // The same request succeeds from the web UI's own origin.
  check(await page.evaluate(async (target) => (await fetch(target, {method: 'POST'})).ok, undo),
      'the web UI cannot undo the change');
  checkEqual(await cidrs(), [office, lab]);
});

await browse('an admin sees a session in the list of tokens, and revokes it', async (page) => {
  const grant = await api('grants', {group: 'netops', role: 'admin'});
  await signIn(page, 'alice');
  const session = page.getByRole('row', {name: 'alice (session)'}).first();
  await session.getByRole('cell', {name: 'alice', exact: true}).waitFor();
  const [oldest] = await sessionsOf('alice');
  await press(session, 'Revoke');
  await submit(page, 'Revoke');
  check((await sessionsOf('alice')).every(({id}) => id !== oldest.id), 'the session remains');
  await api(`grants/${grant.id}`, undefined, 'DELETE');
}, '#/vrf/default/system/tokens');

await browse('a person creates and revokes personal tokens', async (page) => {
  await signIn(page, 'alice');
  await pick(page, 'My tokens', 'Account');
  await page.getByText('You have no personal tokens.').waitFor();
  const create = async (values, isReadOnly) => {
    await press(page, 'New token');
    await dialog(page).getByLabel('Read-only').setChecked(isReadOnly);
    await enter(dialog(page), values);
    await press(dialog(page), 'Create');
    const secret = await page.getByLabel('Secret', {exact: true}).inputValue();
    await submit(page, 'Done');
    await page.getByRole('cell', {name: values.Name, exact: true}).waitFor();
    return secret;
  };
  const allocate = async (secret) => (await fetch(`${way.api}/api/v1/allocations`, {method: 'POST',
    headers: {Authorization: `Bearer ${secret}`, 'Content-Type': 'application/json'},
    body: JSON.stringify({cidr: lab})})).status;
  const laptop = await create({Name: 'laptop'}, false);
  const report = await create({Name: 'report', 'Days until expiry': '2'}, true);
  checkEqual([await allocate(laptop), await allocate(report)], [201, 403]);
  const days = (await api('people/tokens?user=alice')).filter(({kind}) => kind === 'personal').map(
      (token) => Math.round((Date.parse(token.expires_at) - Date.now()) / 86_400_000));
  checkEqual(days, [30, 2]);
  check(!(await page.content()).includes(laptop), 'the secret is still on the screen');
  await checkAccessible(page, 'body');

  await press(page, 'New token');
  await enter(dialog(page), {Name: 'forever', 'Days until expiry': '31'});
  await press(dialog(page), 'Create');
  await checkAlert(page, /\w/);
  await checkAccessible(page, 'dialog');
  await discard(page);

  await press(page.getByRole('row', {name: 'laptop'}), 'Revoke');
  await submit(page, 'Revoke');
  await page.getByRole('cell', {name: 'laptop'}).waitFor({state: 'detached'});
  await until('the token is refused', async () => await allocate(laptop) === 401);
  for (const width of [360, 920]) {
    await page.setViewportSize({width, height: 700});
    const {x, width: size} = await page.getByLabel('Account').boundingBox();
    check(x + size <= width, `the top bar is wider than ${width} pixels`);
  }
});

// The server treats a revoked session like an expired one, and a browser drops an expired cookie.
for (const [name, ip, isDialog, endSession] of [
  ['a dialog outlives a revoked session', '10.13.0.2', true,
    () => api('people/tokens?user=alice', undefined, 'DELETE')],
  ['a dialog of the address panel outlives an expired cookie', '10.13.0.9', false,
    (page) => page.context().clearCookies({name: '__Host-ipam-session'})]])
  await browse(`${name}, because sign-in opens in a new tab`, async (page) => {
    await signIn(page, 'alice');
    await press(page, `Allocate ${isDialog ? ip : 'this address'}`);
    const form = page.locator('form.edit');
    const hostname = isDialog ? 'typed-in-dialog' : 'typed-in-panel';
    await enter(form, {Hostname: hostname});
    await endSession(page);
    // A poll may already have opened the sign-in page, which covers the button.
    await form.evaluate((element) => element.requestSubmit());
    await signInDialog(page).getByText('Sign-in opens in a new tab').waitFor();
    checkEqual((await api(`addresses/${ip}`)).allocation, null);
    checkEqual(await form.getByLabel('Hostname', {exact: true}).inputValue(), hostname);

    const opened = page.context().waitForEvent('page');
    await press(signInDialog(page), company);
    const tab = await opened; // The provider still knows alice.
    await tab.getByText('Your form is still open in the other tab').waitFor();
    checkEqual(await tab.evaluate(() => window.opener), null);
    await heading(tab, office);
    await page.getByText(`Allocated ${ip}`).waitFor();
    checkEqual((await api(`addresses/${ip}`)).allocation.hostname, hostname);
  }, linkTo(office, isDialog ? '' : `?sel=${ip}`));

await browse('another person who signs in learns that the form was closed', async (page) => {
  await signIn(page, 'alice');
  await press(page, 'Reserve');
  await enter(dialog(page), {'First address': '.99'});
  await page.context().clearCookies();
  await page.locator('form.edit').evaluate((element) => element.requestSubmit());
  const opened = page.context().waitForEvent('page');
  await press(signInDialog(page), company);
  const tab = await opened;
  await logIn(tab, 'mallory');
  await tab.getByText('The form in the other tab was closed').waitFor();
});

await browse("a person's name stays text", async (page) => {
  await signIn(page, 'mallory');
  await checkUser(page, markup);
  await row(page, office).waitFor();
  await pick(page, 'My tokens', 'Account');
  await page.getByText(`act as ${markup}`).waitFor();
  await checkNoMarkup(page);
});

await browse('the groups in a refusal stay text', async (page) => {
  await signIn(page, 'eve');
  await checkAlert(page, '<img src=x');
  await checkNoMarkup(page);
});

await browse('a person whose last grant was deleted can still sign out', async (page) => {
  await signIn(page, 'alice');
  await heading(page, office);
  const [{id}] = await api('grants');
  await api(`grants/${id}`, undefined, 'DELETE');
  await page.reload();
  await heading(page, 'Access denied');
  await pick(page, 'Sign out', 'Account');
  await signInDialog(page).waitFor();
  checkEqual(await page.context().cookies(url), []);
});

await end();
