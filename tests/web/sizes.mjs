// Measures the delays that users notice in the web UI, on the very large address plan that sizes.py
// has created.
import {api, check, flow, heading, live, row, servers, url, watchTasks} from './browser.mjs';

const {records, wide, networks} = servers.sizes;
const results = [];

/** Records a measurement and its limit. A failure is reported only after all measurements are
 * done. */
function note(what, value, unit, most) {
  results.push({what, value, unit, most});
  console.log(`   ${what}: ${Number(value.toFixed(1))} ${unit}, at most ${most}`);
}

const median = (numbers) => numbers.toSorted((a, b) => a - b)[numbers.length >> 1];

/** Returns the node's response time and the response size for a request, as medians of 20
 * requests. */
async function ask(path) {
  const times = [];
  let bytes = 0;
  for (let i = 0; i < 20; ++i) {
    const begin = performance.now();
    const answer = await fetch(`${url}/api/v1/${path}`);
    bytes = (await answer.arrayBuffer()).byteLength;
    check(answer.ok, path);
    times.push(performance.now() - begin);
  }
  return {ms: median(times), bytes};
}

/** How many requests the page sends to the API while `act` runs. */
async function requestsDuring(page, act) {
  let requests = 0;
  const count = (request) => (requests += request.url().includes('/api/') ? 1 : 0);
  page.on('request', count);
  await act();
  page.off('request', count);
  return requests;
}

/** Milliseconds in the page from an event until a row or a heading with this text is painted. */
async function shown(page, text, event, act) {
  const wait = await page.evaluateHandle(([wanted, name]) => ({painted: new Promise((done) => {
    let begin = 0;
    window.addEventListener(name, ({timeStamp}) => (begin = timeStamp), {once: true, capture: true});
    const observer = new MutationObserver(() => {
      if (!begin || ![...document.querySelectorAll('h2, [role=row]')].some((one) =>
        one.textContent.includes(wanted))) return;
      observer.disconnect();
      window.requestAnimationFrame(() => setTimeout(() => done(performance.now() - begin)));
    });
    observer.observe(document.body, {subtree: true, childList: true, characterData: true});
  })}), [text, event]);
  await act();
  return wait.evaluate((one) => one.painted);
}

const elements = (page) => page.evaluate(() => document.querySelectorAll('*').length);

const first = await ask('networks?vrf=default&parent=none&stats=true&limit=200');
note('first rows, at the node', first.ms, 'ms', 300);
const [{id: full}] = await api('networks?cidr=10.0.0.0/8');
const map = await ask(`networks/${full}/map?cells=1024`);
note(`map of a /8 with ${records} allocations`, map.ms, 'ms', 50);
note('its answer', map.bytes / 1000, 'kB', 12);

await flow('a large plan', async (page) => {
  await heading(page, '10.0.0.0/8');
  const parent = row(page, wide);
  await parent.click();
  await heading(page, wide);
  await page.getByRole('grid', {name: 'Subnets'}).getByRole('row').nth(1).waitFor();
  await page.waitForFunction(() => !document.querySelector('[aria-busy]'));
  let unfolded = 0;
  const requests = await requestsDuring(page, async () => {
    unfolded = await shown(page, `${wide.split('/')[0]}/26`, 'keydown', () =>
      page.keyboard.press('ArrowRight'));
  });
  note(`unfold a network with ${networks} below it`, unfolded, 'ms', 150);
  note('requests for it', requests, '', 1);
  const jumps = [];
  for (let i = 0; i < 6; ++i) { // Each jump starts from another network.
    const ip = `10.77.88.${i + 10}`;
    jumps.push(await shown(page, ip, 'hashchange', () => page.evaluate((sel) =>
      (location.hash = `#/vrf/default/net/10.0.0.0/8?sel=${sel}`), ip)));
    await heading(page, '10.0.0.0/8'); // The network is drawn after the address panel.
    await page.evaluate((cidr) => (location.hash = `#/vrf/default/net/${cidr}`), wide);
    await heading(page, wide);
  }
  note('the first jump to an address', jumps[0], 'ms', 150);
  note('jump to an address', median(jumps.slice(1)), 'ms', 150);
  note('elements of the page', await elements(page), '', 3000);
}, {hash: '#/vrf/default/net/10.0.0.0/8'});

await flow('filters and sorting', async (page) => {
  await row(page, wide).waitFor();
  const timed = async (what, most, act, text) => {
    const begin = performance.now();
    await act();
    await page.locator('[data-table=networks]').getByText(text).first().waitFor();
    note(what, performance.now() - begin, 'ms', most);
  };
  const filter = (text) => () => page.getByLabel('Filter networks').fill(text);
  await timed('filter the networks by a word', 2000, filter('12.0.1.'), /^4 of/);
  await timed('filter them by site', 1000, filter('site=London'), /^0 of/);
  await filter('')();
  await row(page, wide).waitFor();
  await timed('sort them by usage', 3000,
      () => page.getByRole('treegrid').getByRole('button', {name: 'Usage'}).click(),
      /^Only the first 10,000 and the \d+ fullest/);
  note('elements of the sorted table', await elements(page), '', 3000);
}, {hash: '#/vrf/default/networks'});

await flow('5,000 screens', async (page) => {
  await row(page, wide).click();
  await heading(page, wide);
  await page.keyboard.press('ArrowRight');
  await row(page, `${wide.split('/')[0]}/26`).waitFor();
  const session = await page.context().newCDPSession(page);
  for (let i = 0; i < 5000; ++i) await page.keyboard.press('PageDown');
  await session.send('HeapProfiler.collectGarbage');
  const {usedSize} = await session.send('Runtime.getHeapUsage');
  note('memory of the tab after 5,000 screens', usedSize / 1e6, 'MB', 100);
  note('elements of the page then', await elements(page), '', 3000);
}, {hash: '#/vrf/default/net/10.0.0.0/8'});

await flow('ten thousand allocations a second', async (page) => {
  await heading(page, '10.0.0.0/8');
  await live(page);
  const {id} = await api('networks', {cidr: '172.16.0.0/12'});
  const operations = Array.from({length: 500}, () => ({op: 'allocation.create', network_id: id}));
  await page.evaluate(() => (location.hash = '#/vrf/default/net/172.16.0.0/12'));
  await heading(page, '172.16.0.0/12');
  const longestTask = await watchTasks(page);
  const seconds = 10;
  let sent = 0;
  const requests = await requestsDuring(page, async () => {
    const begin = Date.now();
    while (Date.now() < begin + 1000 * seconds) {
      await api('transactions', {operations});
      sent += operations.length;
      const ahead = sent / 10 - (Date.now() - begin);
      if (ahead > 0) await new Promise((done) => setTimeout(done, ahead));
    }
  });
  console.log(`   ${sent / seconds} allocations a second`);
  note('requests of the page', requests / seconds, 'a second', 4);
  note('its longest task', await longestTask(), 'ms', 50);
}, {hash: '#/vrf/default/net/10.0.0.0/8'});

await flow('all sizes are kept', async () => {
  const above = results.filter(({value, most}) => value > most);
  check(above.length === 0, above.map(({what, value, unit, most}) =>
    `${what}: ${value.toFixed(1)} ${unit}, at most ${most}`).join('; '));
});
