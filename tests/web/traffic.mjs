// How much live updates of long lists read. These flows count bytes and control the page's clock, so
// they do not depend on the speed of the machine.
import {api, check, flow, live, until, way} from './browser.mjs';
import {checkEqual} from './steps.mjs';

const cidr = '10.1.0.0/16';
const ipOf = (i) => `10.1.${(i + 1) >> 8}.${(i + 1) & 255}`;
const {id: networkId} = await api('networks', {cidr});
for (const begin of [0, 3500, 7000]) {
  const ips = Array.from({length: 3500}, (_, i) => ipOf(begin + i));
  const response = await fetch(`${way.api}/api/v1/import?format=csv`, {method: 'POST',
    headers: {'Content-Type': 'text/csv', 'Authorization': `Bearer ${way.token}`},
    body: `ip,hostname,owner\n${ips.map((ip, i) => `${ip},host-${begin + i},ops\n`).join('')}`});
  check(response.ok, await response.text());
  await api('observations', {trust: true, hosts: ips.map((ip) => ({ip}))});
}

const table = (page) => page.getByRole('grid', {name: 'Addresses'});
const host = (page, name) => table(page).getByText(name, {exact: true});
const idOf = async (ip) => (await api(`allocations?ip=${ip}`))[0].id;
const edit = async (ip, body) => api(`allocations/${await idOf(ip)}`, body, 'PATCH');

/** Runs in the page. It counts the bytes of the responses, and the requests in flight. */
function countTraffic() {
  const {fetch: send} = window;
  window.traffic = {bytes: 0, open: 0};
  window.fetch = async (url, options) => {
    if (/\/watch\b/.test(url)) return send(url, options);
    ++window.traffic.open;
    try {
      const response = await send(url, options);
      const {byteLength} = await response.clone().arrayBuffer();
      window.traffic.bytes += byteLength;
      return response;
    } finally {
      --window.traffic.open;
    }
  };
}

const settled = (page) => until('the page has read everything', () =>
  page.evaluate(() => window.traffic.open === 0 && !document.querySelector('[aria-busy]')));
const bytesOf = (page) => page.evaluate(() => window.traffic.bytes);

/** Opens the list of all addresses. The page's time then passes only when the flow says so. */
async function open(page, query) {
  await page.addInitScript(countTraffic);
  await page.clock.install();
  await page.goto(`${way.url}/#/vrf/default/addresses?${query}`);
  await page.reload();
  await table(page).getByText(/^host-/).first().waitFor();
  await live(page);
  await settled(page);
  await page.clock.pauseAt(await page.evaluate(() => Date.now() + 5000));
}

/** The steps are short, because the page goes offline if a health check seems to take seconds. */
async function pass(page, seconds) {
  for (let i = 0; i < seconds; ++i) {
    await page.clock.runFor(1000);
    await settled(page);
  }
}

for (const [order, query] of [['address', ''], ['hostname', 'addresses.sort=name']])
  await flow(`a list by ${order} reads at most 100 kB for one write a second`, async (page) => {
    await open(page, query);
    const [before, seconds] = [await bytesOf(page), 30];
    for (let i = 1; i <= seconds; ++i) {
      await edit(ipOf(0), {hostname: `a-${order}-${i}`});
      // The clock stands still, so the first change must not wait for any pause.
      if (i === 1) await host(page, `a-${order}-1`).waitFor();
      await pass(page, 1);
    }
    const rate = (await bytesOf(page) - before) / seconds;
    check(rate <= 100_000, `the page has read ${Math.round(rate)} bytes a second`);
    await pass(page, 25);
    await host(page, `a-${order}-${seconds}`).waitFor();
    await pass(page, 90);
    await edit(ipOf(0), {hostname: `a-${order}-late`});
    await host(page, `a-${order}-late`).waitFor();
  }, {isAlone: true});

await flow('a kept list gains and loses the allocations that have changed', async (page) => {
  await open(page, 'addresses.sort=name&addresses.filter=owner%3Dops');
  const before = await bytesOf(page);
  await api('transactions', {operations: [
    {op: 'allocation.release', id: await idOf(ipOf(1))},
    {op: 'allocation.create', network_id: networkId, ip: ipOf(1), hostname: 'b-new', owner: 'ops'},
    {op: 'allocation.update', id: await idOf(ipOf(2)), owner: 'others'},
    {op: 'allocation.update', id: await idOf(ipOf(10_400)), hostname: 'b-beyond-the-limit'}]});
  await host(page, 'b-new').waitFor();
  checkEqual((await table(page).getByText(/^(b|host)-/).allTextContents()).slice(0, 3),
      ['b-beyond-the-limit', 'b-new', 'host-3']);
  check(await bytesOf(page) - before < 500_000, 'the complete list was read again');

  // The first of these changes is not on the history's first page.
  await edit(ipOf(3), {hostname: 'b-first'});
  await api('transactions', {operations:
    Array.from({length: 150}, () => ({op: 'allocation.create', network_id: networkId}))});
  await until('the list is read again', async () => {
    await pass(page, 5);
    return host(page, 'b-first').isVisible();
  });
}, {isAlone: true});

await flow('rows that are loaded later have their observations', async (page) => {
  await api(`allocations/${await idOf(ipOf(500))}/release`, {});
  await api('observations', {trust: true, hosts: [{ip: ipOf(500), mac: '02:00:00:00:00:01'}]});
  await page.reload();
  await table(page).getByText(/^host-/).first().waitFor();
  await until('the unallocated host is shown', async () => {
    await table(page).press('PageDown');
    return table(page).getByText(ipOf(500), {exact: true}).isVisible();
  });
}, {hash: '#/vrf/default/addresses'});
