// Tests what the web UI does while a response is outstanding, and when it arrives late.
import {api, check, flow, heading, until} from './browser.mjs';
import {checkEqual, dialog, enter, pane, press, submit, visit} from './steps.mjs';

const cidr = '10.193.0.0/24';
await api('networks', {cidr, gateway: cidr.replace('0/24', '254')});
const host = await api('allocations', {cidr});
const options = {hash: `#/vrf/default/net/${cidr}`, isAlone: true};

/** Runs in the page. It holds the responses to the matching URLs, and counts requests in flight. */
function holdResponses(pattern) {
  const send = window.fetch;
  const gate = {held: 0, inFlight: 0};
  const opened = new Promise((done) => (gate.open = done));
  window.fetch = async (address, request) => {
    if (String(address).includes('/watch')) return send(address, request);
    ++gate.inFlight;
    const response = await send(address, request);
    const text = await response.text();
    if (request?.method === 'GET' && pattern.test(address)) {
      ++gate.held;
      await opened;
    }
    --gate.inFlight;
    return Object.assign(response, {text: async () => text});
  };
  return gate;
}

const starts = {
  'an allocation': [/\/networks/, async (page, hold) => {
    await pane(page).getByRole('button', {name: /^Allocate/}).first().click();
    await dialog(page).getByRole('button', {name: /^Allocate 10/}).waitFor();
    await hold();
    await submit(page, 'Allocate');
  }],
  'a click on the map': [/\/addresses\//, async (page, hold) => {
    await hold();
    await page.locator('canvas').click();
  }],
  'a link to an ID': [/\/allocations\//, async (page, hold) => {
    await hold();
    await page.evaluate((id) => (window.location.hash = `#/find/${id}`), host.id);
  }],
};

for (const [name, [pattern, start]] of Object.entries(starts)) {
  await flow(`the user stays on the next screen after ${name}`, async (page) => {
    await page.locator('.row-labels').getByText('.224').waitFor();
    let gate;
    await start(page, async () => (gate = await page.evaluateHandle(holdResponses, pattern)));
    await until('a response is held', () => gate.evaluate(({held}) => held > 0));
    await visit(page, 'Sites');
    await gate.evaluate(({open}) => open());
    await until('all responses have arrived', () => gate.evaluate(({inFlight}) => inFlight === 0));
    const hash = await page.evaluate(() => window.location.hash);
    check(hash.endsWith('/sites'), hash);
  }, options);
}

await flow('an action that the user has left opens no dialog, and a download locks its button',
    async (page) => {
  await heading(page, cidr);
  const gate = await page.evaluateHandle(holdResponses, /\/networks\/net-\d+$/);
  await press(pane(page), 'Edit');
  await visit(page, 'System');
  const button = page.getByRole('button', {name: 'Export CSV'});
  await button.waitFor();
  await gate.evaluate(({open}) => open());
  await until('all responses have arrived', () => gate.evaluate(({inFlight}) => inFlight === 0));
  const download = await page.evaluateHandle(() => {
    const [send, state] = [window.fetch, {count: 0}];
    window.fetch = (address, request) => (!String(address).includes('/export') ?
      send(address, request) : ++state.count && Promise.resolve(new window.Response(
        new window.ReadableStream({start: (stream) => (state.stream = stream)}))));
    return state;
  });
  await button.dblclick();
  await press(page, 'Add a field');
  await submit(page, 'Cancel');
  checkEqual(await download.evaluate(({count, stream}) => stream.error() ?? count), 1);
  await page.getByText('The download of ipam.csv was interrupted').waitFor();
}, {...options, notLimited: 'It needs the role admin.'});

await flow('an edit after an unconfirmed save learns that the save succeeded', async (page) => {
  const panel = page.getByRole('complementary');
  await press(panel, 'Edit');
  await enter(panel, {Description: 'first'});
  await page.route(`**/allocations/${host.id}`, async (route) => {
    if (!route.request().headers()['idempotency-key']) return route.continue();
    await route.fetch();
    return route.abort();
  });
  await press(panel, 'Save');
  await panel.getByText('Retrying').waitFor();
  await page.clock.setFixedTime(Date.now() + 120_000);
  await panel.getByText('may or may not have been applied').waitFor();
  await page.unrouteAll({behavior: 'wait'});
  await enter(panel, {Description: 'second'});
  await press(panel, 'Save');
  await panel.getByText('The first attempt was saved').waitFor();
  await press(panel, 'Save');
  await panel.getByRole('definition').getByText('second').waitFor();
}, {...options, hash: `${options.hash}?sel=${host.ip}`});

await flow('the map has an accessible name while it loads', async (page) => {
  await page.route('**/map?*', () => {});
  await page.reload();
  await heading(page, cidr);
  check(await page.locator('canvas').getAttribute('aria-label'), 'it has none');
}, options);

const service = await api('services/late-dns', {kind: 'dns', state: 'ok', vrf: 'default'}, 'PUT');

await flow('the address panel shows synchronizers that are read after it', async (page) => {
  const panel = page.getByRole('complementary');
  await page.route('**/api/v1/services', async (route) => {
    await panel.getByText('Show all changes').waitFor();
    await route.continue();
  });
  await page.reload();
  await panel.getByText('No record without a hostname').waitFor();
}, {...options, hash: `${options.hash}?sel=${host.ip}`});

await api(`services/${service.id}`, undefined, 'DELETE');
