// Every screen and export stays in the VRF and the time that are in view, or marks what does not.
import {readFileSync} from 'node:fs';
import {api, check, flow, heading, servers} from './browser.mjs';
import {answer, checkEqual, enter, exported, pane, press, submit, untilEqual} from './steps.mjs';

const [vrfs, cidr, site] = [['north', 'south'], '10.85.0.0/24', 'Twinned'];
// Each text names its owner, so a row with such a word is a row of that VRF, or of the later time.
const words = {north: 'polar', south: 'tropic', later: 'belated'};
const hosts = {};

for (const vrf of vrfs) {
  const word = `${words[vrf]}-x85`;
  await api('vrfs', {name: vrf});
  const {id} = await api('networks', {vrf, cidr, gateway: '10.85.0.254', description: word,
    tags: ['dhcp'], metadata: {site}});
  await api(`networks/${id}/reservations`, {start: '10.85.0.100', reason: word});
  const gone = await api('allocations', {network_id: id, ip: '10.85.0.9', hostname: `${word}-old`});
  await api(`allocations/${gone.id}/release`, {});
  hosts[vrf] = await api('allocations',
      {network_id: id, ip: '10.85.0.5', hostname: word, mac: '02:00:00:00:85:05'});
}
await api('labels', {kind: 'role', name: 'Without a VRF'});
const [{timestamp: earlier}] = await api('history?limit=1');
for (const vrf of vrfs) {
  const [{network_id: id}, word] = [hosts[vrf], `${words.later}-${words[vrf]}-x85`];
  await api('allocations', {network_id: id, ip: '10.85.0.6', hostname: word});
  await api(`networks/${id}/reservations`, {start: '10.85.0.101', reason: word});
}

/** The places of each screen. One with a text has no rows of a VRF, and shows that text instead. */
const places = {
  overview: [['']],
  networks: [['networks']],
  addresses: [['addresses']],
  network: [[`net/${cidr}?sel=10.85.0.5`], [`reservations/${cidr}`], [`history/${cidr}`]],
  sites: [['sites', site], [`sites/${site}`]],
  tenants: [['tenants', 'Tenants']],
  labels: [['labels/role', 'Without a VRF']],
  vlans: [['vlans', 'VLANs']],
  activity: [['activity'], [`activity/site=${site}`]],
  system: [['system', 'Export CSV']],
  cluster: [['cluster', 'Cluster']],
  search: [['search?q=x85']],
  tokens: [['tokens', 'Personal tokens']],
};

/** Runs in the page. It counts the requests in flight, apart from the change stream. */
function countRequests() {
  const send = window.fetch;
  window.inFlight = 0;
  window.fetch = async (address, request) => {
    if (String(address).includes('/watch')) return send(address, request);
    ++window.inFlight;
    const response = await send(address, request);
    await response.clone().blob().finally(() => setTimeout(() => --window.inFlight, 10));
    return response;
  };
}

/** Returns the rows that have a word, but not the mark that excuses it. */
const unmarked = (lines, word, mark) =>
  lines.filter((line) => line.includes(word) && !line.includes(mark));

async function checkPlace(page, vrf, at, [path, sign]) {
  const other = vrfs.find((one) => one !== vrf);
  await pane(page).locator('.page').evaluate((one) => one.remove());
  await page.evaluate((hash) => (location.hash = hash),
      `#/vrf/${vrf}/${path}${path.includes('?') ? '&' : '?'}at=${at}`);
  await pane(page).getByText(new RegExp(`${sign ?? words[vrf]}|for an earlier time`)).first()
      .waitFor();
  await page.waitForFunction(() => window.inFlight === 0);
  const rows = await page.locator('[role=row]:visible, tr, .item, aside:visible').allInnerTexts();
  const isCurrent = !at || /shows current data/.test(await page.locator('.past-note').innerText());
  checkEqual([path, ...unmarked(rows, words[other], other),
    ...rows.filter((row) => !isCurrent && row.includes(words.later))], [path]);

  const files = [];
  if (!path.includes('/') && await pane(page).getByRole('button', {name: 'Export', exact: true})
      .count() > 0)
    files.push(await exported(pane(page), 'CSV file'));
  const buttons = await pane(page).getByRole('button', {name: /^Export (?!for)/}).all();
  if (!at) buttons.push(...await pane(page).getByRole('button', {name: /^Export for \w+$/}).all());
  for (const button of buttons) {
    const [file] = await Promise.all([page.waitForEvent('download'), button.click()]);
    files.push(readFileSync(await file.path()));
  }
  for (const text of files.map(String)) {
    check(text.includes(words[vrf]) || (sign && path !== 'system'), `${path}: ${text}`);
    checkEqual([path, ...unmarked(text.split('\n'), words[other], other)], [path]);
    check(!at || path.startsWith('search') || !text.includes(words.later), `${path}: ${text}`);
  }
}

await flow('every screen and export stays in its VRF and its time', async (page) => {
  const source = readFileSync(`${servers.sources}/shell/screens.js`, 'utf8');
  checkEqual(Object.keys(places),
      [...source.matchAll(/^ {2}(\w+): {module/gm)].map(([, one]) => one));
  await heading(page, cidr);
  await page.evaluate(countRequests);
  for (const [vrf, at] of ['', earlier].flatMap((time) => vrfs.map((one) => [one, time])))
    for (const place of Object.values(places).flat()) await checkPlace(page, vrf, at, place);
}, {hash: `#/vrf/north/details/${cidr}`, notLimited: 'It needs two VRFs.'});

await flow('an earlier time closes forms, and accepts no write', async (page) => {
  const panel = page.getByRole('complementary');
  await press(panel, 'Edit');
  await enter(panel, {Description: 'from the past'});
  await page.evaluate((at) => (location.hash += `&at=${at}`), earlier);
  await answer(page, 'Discard');
  await panel.getByText('Allocated on').waitFor();
  checkEqual(await page.locator('form.edit').count(), 0);
  await page.getByRole('combobox', {name: 'Search'}).fill(words.later);
  await page.getByRole('option', {name: 'The search shows current data.'}).waitFor();
  const refusal = await page.evaluate(async (id) => {
    const {write} = await import(new URL('core/api.js', document.querySelector('script').src));
    return write('POST', `allocations/${id}/release`, {}, {key: ''}).catch(({message}) => message);
  }, hosts.north.id);
  check(String(refusal).includes('read-only'), 'the write was sent');
}, {hash: `#/vrf/north/net/${cidr}?sel=10.85.0.5`, notLimited: 'It sends no request of its own.'});

await flow('Activity names VRFs, keeps the changes without one, and marks undone writes',
    async (page) => {
  const row = (text) => pane(page).getByRole('row').filter({hasText: text});
  const release = row(/Released.*polar-x85-old/).last();
  await row('Without a VRF').waitFor();
  await press(release, 'Restore');
  await submit(page, 'Restore');
  await release.getByText('Undone').waitFor();
  await press(page.locator('.toast'), 'Undo');
  await release.getByRole('button', {name: 'Restore'}).waitFor();

  const menu = page.getByRole('combobox', {name: 'VRF'});
  await menu.press('ArrowDown');
  await menu.press('Home');
  await untilEqual(() => menu.inputValue(), '');
  check(page.url().endsWith('/north/activity'), page.url());
  await menu.press('Enter');
  await row(/Released.*tropic-x85-old/).getByText('VRF south').waitFor();
}, {hash: '#/vrf/north/activity'});
