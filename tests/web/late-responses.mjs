// Tests what the web UI does while a response is outstanding, and when it arrives late.
import {api, check, flow, heading, until} from './browser.mjs';
import {dialog, pane, submit, visit} from './steps.mjs';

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
