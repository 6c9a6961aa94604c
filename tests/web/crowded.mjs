// Tests a server that others fill as fast as they can. This part must be the last one on its
// server, because it leaves more objects than one search request examines.
import {api, check, flow, heading, live, watchTasks} from './browser.mjs';
import {untilEqual} from './steps.mjs';

const cidr = '172.16.0.0/12';
const hash = `#/vrf/default/net/${cidr}`;
const {id} = await api('networks', {cidr});
const operations = Array.from({length: 100}, () => ({op: 'allocation.create', network_id: id}));

await flow('however much others write, the page asks four times a second at most', async (page) => {
  await live(page);
  await heading(page, cidr);
  await page.locator('#network .row.gap').first().waitFor();
  const longestTask = await watchTasks(page);
  let asked = 0;
  page.on('request', () => ++asked);
  const begin = Date.now();
  // A reload sends its requests in a burst, so the average needs several reloads.
  while (Date.now() < begin + 8000) await api('transactions', {operations});
  const perSecond = (1000 * asked) / (Date.now() - begin);
  check(perSecond > 0.5 && perSecond < 5,
      `${perSecond.toFixed(1)} a second`); // The last requests come slightly early.
  console.log(`   ${perSecond.toFixed(1)} requests a second, the longest task`,
      await longestTask(), 'ms');
}, {hash});

while (Number((await api(`networks/${id}/stats`)).allocated_ips) <= 100_000)
  await Promise.all(Array.from({length: 20}, () => api('transactions', {operations})));
const {ip} = await api('allocations', {network_id: id, hostname: 'newest'});
const former = await api('allocations', {network_id: id, hostname: 'former'});
await api('transactions', {operations: [{op: 'allocation.release', id: former.id}]});

await flow('the search box finds the last of many hosts, and a former one', async (page) => {
  const box = page.getByRole('combobox', {name: 'Search'});
  const options = page.locator('#found [role=option]');
  await box.fill('ewest');
  await untilEqual(() => options.allTextContents(), [`${ip}newest`]);
  await box.fill('former');
  await options.getByText('former · released').waitFor();
}, {hash});

await flow('the search box aborts obsolete requests and reads no networks', async (page) => {
  const box = page.getByRole('combobox', {name: 'Search'});
  let readsNetwork = false;
  page.on('request', (request) => (readsNetwork ||= request.url().endsWith(`networks/${id}`)));
  const obsolete = /search\?q=obsolete/;
  await page.route(obsolete, () => {}); // It never gets a response.
  await Promise.all([page.waitForRequest(obsolete), box.fill('obsolete')]);
  await Promise.all([page.waitForEvent('requestfailed', (request) => obsolete.test(request.url())),
    box.fill('newest')]);
  await untilEqual(() => page.locator('#found [role=option]').allTextContents(), [`${ip}newest`]);
  check(!readsNetwork, 'the page read the network of a result');
}, {hash: '#/vrf/default/vlans'});

// A search examines only a limited amount of the networks' text.
for (let batch = 0; !(await api('search?q=absent')).next_cursor; ++batch) {
  await api('transactions', {operations: Array.from({length: 50}, (_, i) =>
    ({op: 'network.create', cidr: `fd77:${batch}:${i}::/64`, comments: 'x'.repeat(16_000)}))});
}

await flow('the search reads pasted text if it cannot examine every object', async (page) => {
  const box = page.getByRole('combobox', {name: 'Search'});
  const options = page.locator('#found [role=option]');
  const line = `Deny tcp inside:${ip}/4431`;
  await box.fill(line);
  await untilEqual(() => options.allTextContents(),
      [`${ip}newest`, `Show all resultsfor ${line}`]);
  await box.fill('https://newest/status');
  await untilEqual(() => options.allTextContents(),
      [`${ip}newest`, 'Show all resultsfor https://newest/status']);
  await box.fill('https://ewest/status'); // Only an exact match is found at once.
  await options.getByText('for ewest', {exact: true}).click();
  await page.getByRole('row', {name: ip}).waitFor();
}, {hash});
