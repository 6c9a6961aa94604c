// Signs in with Chromium through the servers that single_sign_on.py has started.
import assert from 'node:assert/strict';
import {end, flow, url} from './browser.mjs';

/** Opens `path` in a new browser profile, signs in, and checks that the browser returns there. */
const browse = (name, email, path, act) => flow(name, async (page) => {
  await page.getByLabel('Email').fill(email);
  await page.getByRole('button', {name: 'Log in'}).click();
  await page.waitForURL((now) => now.origin === url);
  assert.equal(page.url(), url + path);
  await act(page);
}, {hash: path.slice(1), waitUntil: 'commit', ignoreHTTPSErrors: true});

const get = (page, path, headers = {}) => page.evaluate(async (request) => {
  const response = await fetch(`/api/v1/${request.path}`, {headers: request.headers});
  return {status: response.status, body: await response.json()};
}, {path, headers});

await browse('a user with 30 groups returns to a network and is named in the audit log',
  'alice@example.com', '/?from=mail&to=a%26b#/vrf/default/net/10.13.0.0/24', async (page) => {
    await page.getByRole('banner').getByText('alice@example.com').waitFor();
    await page.locator('.health[data-live]').waitFor(); // The event stream passes nginx.
    await page.getByRole('button', {name: 'Allocate 10.13.0.1'}).click();
    await page.getByRole('dialog').getByRole('button', {name: 'Allocate 10.13.0.1'}).click();
    await page.getByRole('button', {name: 'Allocate anyway'}).click(); // There is no gateway.
    await page.getByRole('heading', {name: '10.13.0.1', exact: true}).waitFor();
    const {body} = await get(page, 'audit?action=ip_allocated');
    assert.deepEqual(body.map((entry) => entry.user), ['alice@example.com']);
  });

await browse('a user with 200 groups returns to a URL with several query parameters',
  'carol@example.com', '/api/v1/allocations?all=true&limit=5', async (page) => {
    await page.getByText('10.13.0.1').waitFor();
    const {body} = await get(page, 'whoami');
    assert.deepEqual([body.user, body.role], ['carol@example.com', 'editor']);
  });

await browse('a user without permissions is refused, whatever headers the browser sends',
  'bob@example.com', '/', async (page) => {
    await page.getByRole('heading', {name: 'Access denied'}).waitFor();
    const {status, body} = await get(page, 'networks',
      {'X-Forwarded-User': 'alice@example.com', 'X-Forwarded-Groups': 'netops'});
    assert.equal(status, 403);
    assert.match(body.detail, /bob@example\.com/);
  });

await end();
