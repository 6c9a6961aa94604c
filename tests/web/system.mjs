// A server without tokens refuses to create one here, and refuses requests that are not local.
import {api, flow} from './browser.mjs';
import {checkEqual, dialog, enter, press} from './steps.mjs';

await flow('a new token is refused with the command that creates it', async (page) => {
  await page.getByText('Authentication is off').waitFor();
  await page.locator('#bar').getByText('No sign-in').waitFor();
  await press(page, 'New token');
  await enter(dialog(page), {Name: 'monitoring'});
  await press(dialog(page), 'Create');
  await dialog(page).getByText(/needs the file local.token.*ipam token create .* --db \//).waitFor();
  checkEqual(await api('tokens'), []);
}, {hash: '#/vrf/default/system'});

await flow('a request that is not local shows why it was refused', async (page, noise) => {
  await page.setExtraHTTPHeaders({'X-Forwarded-For': '192.0.2.1'});
  await page.reload();
  await page.getByRole('alert').getByText(/came through a proxy.*--auth required.*--auth off/)
      .waitFor();
  await page.close();
  noise.length = 0; // The browser logs each 403.
}, {isAlone: true, notLimited: 'Only a server without tokens refuses this.'});

await flow('an editor on another machine is not promised full access', async (page) => {
  const badge = page.locator('#bar').getByText('No sign-in');
  checkEqual(/full access/.test(await badge.getAttribute('title')), true);
  // The test's server listens only on loopback, so it has no such callers.
  await page.route('**/api/v1/whoami', async (route) =>
    route.fulfill({json: {...await (await route.fetch()).json(), role: 'editor'}}));
  await page.reload();
  checkEqual(/full access/.test(await badge.getAttribute('title')), false);
}, {isAlone: true, notLimited: 'Only a server without tokens has this badge.'});
