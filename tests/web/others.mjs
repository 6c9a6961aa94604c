// Tests how the web UI handles concurrent changes by other users.
import {api, check, flow, heading, live, newPage, row, servers, until, url} from './browser.mjs';
import {answer, dialog, openMore, press} from './steps.mjs';

const {id} = await api('networks',
    {cidr: '10.5.0.0/24', gateway: '10.5.0.254', description: 'Shared'});
const hash = '#/vrf/default/net/10.5.0.0/24';

await flow('two pages show each other what is done', async (page, noise) => {
  const other = await newPage({}, noise);
  await other.goto(`${url}/${hash}`);
  await Promise.all([live(page), live(other)]);
  const times = [];
  for (const [from, to, ip] of [[page, other, '10.5.0.1'], [other, page, '10.5.0.2'],
    [page, other, '10.5.0.3']]) {
    // A page pauses after each update to limit its request rate, so each trial reloads it.
    await to.reload();
    await live(to);
    await from.getByRole('button', {name: `Allocate ${ip}`}).click();
    const seen = to.locator(`.object[data-key="${ip}"]`).waitFor().then(() => Date.now());
    await press(dialog(from), 'Allocate');
    await from.getByRole('heading', {name: ip, exact: true}).waitFor();
    times.push(await seen - Date.parse((await api(`addresses/${ip}`)).allocation.allocated_at));
  }
  // Use the fastest of several trials, because the machine may have been busy during some of them.
  if (servers.isTimed) check(Math.min(...times) < 1000, `it took ${times} ms`);
  console.log(`   seen after ${times.join(', ')} ms`);
  await other.context().close();
}, {hash});

await flow('who edits what another has changed sees both', async (page) => {
  const sheet = page.getByRole('complementary');
  await sheet.getByRole('button', {name: 'Edit'}).click();
  await sheet.getByLabel('Hostname').fill('mine');
  const {allocation} = await api('addresses/10.5.0.1');
  await api(`allocations/${allocation.id}`, {hostname: 'theirs', owner: 'them'}, 'PATCH');
  await sheet.getByRole('button', {name: 'Save'}).click();
  await sheet.getByText('Someone else changed this record').waitFor();
  await sheet.getByText('theirs', {exact: false}).first().waitFor();
  await sheet.getByRole('button', {name: 'Use their value'}).waitFor(); // only for the hostname
  await sheet.getByRole('button', {name: 'Save'}).click();
  await sheet.getByRole('button', {name: 'Save'}).waitFor({state: 'detached'});
  const now = (await api('addresses/10.5.0.1')).allocation;
  check(now.hostname === 'mine' && now.owner === 'them', `it has ${JSON.stringify(now)}`);
}, {hash: `${hash}?sel=10.5.0.1`});

await flow('each attribute that the server knows can be edited and is shown', async (page) => {
  const {properties} = (await api('openapi.json')).paths['/allocations/{id}'].patch.requestBody
      .content['application/json'].schema;
  const attributes = Object.entries(properties).filter(([, schema]) => schema.title);
  check(attributes.length >= 2, 'the OpenAPI document has no attributes');
  const sheet = page.getByRole('complementary');
  await sheet.getByRole('button', {name: 'Edit'}).click();
  await openMore(sheet);
  await sheet.getByLabel('Hostname').fill('named'); // Otherwise the display name is the subtitle.
  const valueOf = (name) => (name === 'comments' ? 'two\nlines' : `value of ${name}`);
  // A title can be part of several labels, as "Name" is of "Hostname" and "Display name".
  for (const [name, {title}] of attributes)
    await sheet.getByLabel(title).and(sheet.locator(`[name="${name}"]`)).fill(valueOf(name));
  await sheet.getByRole('button', {name: 'Save'}).click();
  for (const [name] of attributes)
    await sheet.getByRole('definition').filter({hasText: valueOf(name)}).waitFor();
  const {allocation} = await api('addresses/10.5.0.2');
  for (const [name] of attributes)
    check(allocation[name] === valueOf(name), `${name} is ${JSON.stringify(allocation[name])}`);
}, {hash: `${hash}?sel=10.5.0.2`});

await flow('who has an address that is wanted is named, with a link', async (page) => {
  await heading(page, '10.5.0.0/24');
  await page.keyboard.press('a');
  await page.getByRole('textbox', {name: 'Address', exact: true}).fill('10.5.0.1');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').getByText('(mine, them)').waitFor();
  await page.getByRole('alert').getByRole('link', {name: '10.5.0.1', exact: true}).click();
  await answer(page, 'Discard');
  await heading(page, '10.5.0.1');
  await page.getByRole('complementary').getByText('mine').waitFor();
}, {hash});

await flow('a stream that is refused is asked for again, and the page says so', async (page) => {
  let refusal = {status: 410, json: {detail: 'too old'}};
  await page.route('**/watch*', (route) => (refusal ? route.fulfill(refusal) : route.continue()));
  await page.clock.install();
  await page.reload();
  await page.getByTitle('too old').waitFor();
  refusal = {status: 403, json: {detail: 'not for you'}};
  await page.clock.runFor(3000);
  await page.getByTitle('not for you').waitFor();
  refusal = null;
  await page.clock.runFor(10_000);
  await live(page);
  await api('networks', {cidr: '10.6.0.0/16'});
  await row(page, '10.6.0.0/16').waitFor();
}, {hash, isAlone: true});

await flow('a click is none the less one where the page is drawn anew meanwhile', async (page) => {
  await live(page);
  const button = page.getByRole('button', {name: /^Allocate/});
  const before = await button.textContent();
  await button.hover();
  await page.mouse.down();
  await api('allocations', {network_id: id});
  await until('it is another button', async () => await button.textContent() !== before);
  await page.mouse.up();
  await page.getByRole('dialog').waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('button', {name: 'Reserve', exact: true}).focus();
  const then = await button.textContent();
  await api('allocations', {network_id: id});
  await until('it is another button', async () => await button.textContent() !== then);
  await page.keyboard.press('Enter'); // The same button must still have the focus.
  await page.getByRole('dialog', {name: /^Reserve/}).waitFor();
}, {hash});

await flow('what could not be read is there once the server is', async (page) => {
  let isAway = true;
  await page.route('**/api/v1/**', (route) => (isAway ? route.abort() : route.continue()));
  await page.reload();
  await page.getByText('The server is not responding').waitFor();
  isAway = false;
  await heading(page, '10.5.0.0/24');
}, {hash, isAlone: true});

await flow('what changed while a page was hidden is there when it is back', async (page) => {
  await live(page);
  const show = (state) => page.evaluate((value) => {
    Object.defineProperty(document, 'visibilityState', {value, configurable: true});
    document.dispatchEvent(new Event('visibilitychange'));
  }, state);
  await show('hidden');
  await api('allocations', {network_id: id, ip: '10.5.0.77', hostname: 'meanwhile'});
  await show('visible');
  await page.getByRole('row', {name: 'meanwhile'}).waitFor();
}, {hash});
