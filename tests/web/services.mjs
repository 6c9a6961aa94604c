// The status of services on the System screen, and the mark in the top bar.
import {api, flow, way} from './browser.mjs';
import {checkAccessible, checkEqual, pane, visit} from './steps.mjs';

const report = (name, body) => api(`services/${name}`, {kind: 'dns', ...body}, 'PUT');
const mark = (page) => page.getByRole('banner').getByRole('link', {name: /^Sync (failing|silent)$/});
const cell = (page, service, name) => page.getByRole('table', {name: 'Services'})
    .getByRole('row', {name: service}).getByRole('cell', {name, exact: true}).waitFor();
const markup = '<img src=x> <a href="/">10.0.0.1</a>';

await flow('without services, the System screen has no table and no mark', async (page) => {
  await visit(page, 'System');
  await page.getByText('No service has reported yet').waitFor();
  checkEqual(await page.getByRole('table', {name: 'Services'}).count(), 0);
  checkEqual(await mark(page).count(), 0);
});

await report('dns-ns1', {state: 'failing', messages: [markup]});

await flow('a viewer sees a failure in the top bar, and its message as text', async (page) => {
  if (way.viewer && !way.user) {
    await page.getByLabel('Token').fill(way.viewer);
    await page.keyboard.press('Enter');
  }
  await mark(page).click();
  for (const text of ['Failing', 'Never']) await cell(page, 'dns-ns1', text);
  await cell(page, markup, markup);
  checkEqual(await pane(page).getByRole('table', {name: 'Services'}).locator('img, a').count(), 0);
  await checkAccessible(page, '#bar, #network');

  await report('dns-ns1', {state: 'ok'});
  await cell(page, 'dns-ns1', 'Up to date');
  await mark(page).waitFor({state: 'hidden'});

  await report('dns-ns1', {state: 'ok', interval_seconds: 1});
  await cell(page, 'dns-ns1', 'Silent');
  await mark(page).waitFor();
}, way.viewer && !way.user ? {storageState: {cookies: [], origins: []}} : {});

for (const {id} of await api('services')) await api(`services/${id}`, undefined, 'DELETE');
