// Signs in with Chromium through the servers that single_sign_on.py has started.
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {chromium} from 'playwright-core';

const settings = JSON.parse(readFileSync('settings.json', 'utf8'));
const {url} = settings;
const browser = await chromium.launch({executablePath: settings.chromium, args: ['--no-sandbox',
  '--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1']});

/** Opens `path` in a new browser profile, signs in, and checks that the browser returns there. */
async function flow(name, email, path, act) {
  const context = await browser.newContext({ignoreHTTPSErrors: true,
    viewport: {width: 1440, height: 900}});
  const page = await context.newPage();
  await page.goto(url + path, {waitUntil: 'commit'});
  await page.getByLabel('Email').fill(email);
  await page.getByRole('button', {name: 'Log in'}).click();
  await page.waitForURL((now) => now.origin === url);
  assert.equal(page.url(), url + path);
  await act(page);
  await context.close();
  console.log(`ok ${name}`);
}

const get = (page, path, headers = {}) => page.evaluate(async (request) => {
  const response = await fetch(`/api/v1/${request.path}`, {headers: request.headers});
  return {status: response.status, body: await response.json()};
}, {path, headers});

try {
  await flow('a user with 30 groups returns to a network and is named in the audit log',
    'alice@example.com', '/?from=mail&to=a%26b#/vrf/default/net/10.13.0.0/24', async (page) => {
      await page.getByRole('banner').getByText('alice@example.com').waitFor();
      await page.locator('.health[data-live]').waitFor(); // The event stream passes nginx.
      await page.getByRole('button', {name: 'Allocate 10.13.0.1'}).click();
      await page.getByRole('dialog').getByRole('button', {name: 'Allocate 10.13.0.1'}).click();
      await page.getByRole('heading', {name: '10.13.0.1', exact: true}).waitFor();
      const {body} = await get(page, 'audit?action=ip_allocated');
      assert.deepEqual(body.map((entry) => entry.user), ['alice@example.com']);
    });

  await flow('a user with 200 groups returns to a URL with several query parameters',
    'carol@example.com', '/api/v1/allocations?all=true&limit=5', async (page) => {
      await page.getByText('10.13.0.1').waitFor();
      const {body} = await get(page, 'whoami');
      assert.deepEqual([body.user, body.role], ['carol@example.com', 'editor']);
    });

  await flow('a user without permissions is refused, whatever headers the browser sends',
    'bob@example.com', '/', async (page) => {
      await page.getByRole('heading', {name: 'Access denied'}).waitFor();
      const {status, body} = await get(page, 'networks',
        {'X-Forwarded-User': 'alice@example.com', 'X-Forwarded-Groups': 'netops'});
      assert.equal(status, 403);
      assert.match(body.detail, /bob@example\.com/);
    });
} finally {
  await browser.close();
}
