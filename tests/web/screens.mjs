// Checks each screen in the light and the dark theme: user text is never interpreted as HTML, axe
// finds no accessibility problem, nothing is wider than a phone, and the files stay within their
// size limits.
import {readFileSync} from 'node:fs';
import {api, check, flow, isLimited, newPage, servers, until, url} from './browser.mjs';
import {checkFitsPhone, violationsIn} from './steps.mjs';

const filesMax = 30;
const bytesMax = 120_000;
const elementsMax = 3000;
const script = readFileSync(servers.axe, 'utf8');
const evil = '<img src=x onerror=document.title="evil">';
const long = `${'a'.repeat(60)}.`.repeat(4) + 'example.de'; // 254 are too many, and 253 fit
const arabic = 'مكتب برلين';

const {id} = await api('networks', {cidr: '10.9.0.0/16', description: evil, tags: ['<b>'],
  metadata: {[evil]: evil}});
await api('networks', {cidr: '10.9.9.0/24', description: arabic});
await api('networks', {cidr: '2001:db8::/32', description: long});
await api('networks', {cidr: '2001:db8:ffff:ffff:ffff:ffff:ffff:ff00/120', description: evil});
await api('allocations', {network_id: id, ip: '10.9.0.1', description: evil, owner: evil,
  metadata: {'<i>': evil}});
await api('allocations', {network_id: id, ip: '10.9.0.2', hostname: long.slice(-253),
  description: arabic});
await api(`networks/${id}/reservations`, {start: '10.9.0.5', end: '10.9.0.9', reason: evil});
const grant = await api('grants', {group: evil, role: 'viewer'});

const inNetwork = '/10.9.0.0/16';
const sheet = (ip) => `aside h2:text-is("${ip}")`;
// Each screen has its URL fragment, and a selector for an element that shows it has loaded.
const screens = {
  start: ['', '.overview .entry'],
  network: [`net${inNetwork}`, '[data-table=subnets] .object'],
  addresses: [`addresses${inNetwork}`, '[data-table=addresses] .object'],
  results: ['search?q=onerror', '[data-table=results] .object'],
  address: [`net${inNetwork}?sel=10.9.0.1`, sheet('10.9.0.1')],
  'free address': [`net${inNetwork}?sel=10.9.0.3`, sheet('10.9.0.3')],
  'long name': [`net${inNetwork}?sel=10.9.0.2`, sheet('10.9.0.2')],
  reservations: [`reservations${inNetwork}`, '.reservations td'],
  planner: [`plan${inNetwork}`, '.planner td'],
  history: [`history${inNetwork}`, '.history .entry'],
  past: [`net${inNetwork}?at=2999-01-01T00:00`, '.past [data-table=subnets] .object'],
  activity: ['activity', '.activity .entry'],
  system: ['system', '.system:has(.files) td:has-text("onerror")'],
  IPv6: ['net/2001:db8:ffff:ffff:ffff:ffff:ffff:ff00/120',
    'h1:text-is("2001:db8:ffff:ffff:ffff:ffff:ffff:ff00/120")'],
};

async function runAxe(page, name, part = 'body') {
  for (const colorScheme of ['light', 'dark']) {
    await page.emulateMedia({colorScheme});
    const rules = colorScheme === 'dark' ? ', {runOnly: ["color-contrast"]}' : '';
    const violations = await violationsIn(page, part, rules);
    const found = violations.map(({id: rule, nodes}) => `${rule}: ${nodes[0].html.slice(0, 200)}`);
    check(found.length === 0, `${name}, ${colorScheme}: ${found.join('\n  ')}`);
  }
}

async function look(page, name, [path, sign]) {
  await page.goto(`${url}/#/vrf/default/${path}`);
  await page.locator(sign).first().waitFor();
  await until(`${name} shows the text as it is`, () => page.getByText(evil).count());
  check(!(await page.title()).includes('evil'), `${name}: a text became markup`);
  // The top bar and the network list are the same on all screens, so axe checks them on only two.
  if (!isLimited() || servers.isFull)
    await runAxe(page, name, name === 'start' || name === 'network' ? 'body' : '#network, aside');
  await checkFitsPhone(page).catch(({message}) => check(false, `width of ${name}: ${message}`));
}

const lookAt = (names, options) =>
  flow(`texts are texts, and axe finds nothing: ${names.join(', ')}`, async (page) => {
    // The security policy would forbid running this string from within the page.
    await page.evaluate(script);
    for (const name of names) await look(page, name, screens[name]);
  }, {isAlone: true, ...options});

// These checks change nothing, so the screens are divided between pages that run in parallel.
const withGrant = ['start', 'system'];
const others = Object.keys(screens).filter((name) => !withGrant.includes(name));
await Promise.all([lookAt(withGrant, {notLimited: 'The text on these screens is in a grant.'}),
  ...[0, 1].map((part) => lookAt(others.filter((_, i) => i % 2 === part)))]);
await api(`grants/${grant.id}`, undefined, 'DELETE');

await flow('axe finds nothing in the menu, the selection and the suggestions', async (page) => {
  await page.getByLabel('Select 10.9.0.1').click();
  await page.evaluate(script);
  await page.locator('#network').getByLabel('Columns').first().click();
  await page.getByLabel('<i>').waitFor();
  await page.getByRole('combobox', {name: 'Search'}).fill('onerror');
  await page.getByRole('option', {name: 'Show all results'}).waitFor();
  await runAxe(page, 'table', 'header, #network');
}, {hash: `#/vrf/default/addresses${inNetwork}`, isAlone: true});

await flow('axe finds nothing in the dialogs', async (page) => {
  await page.locator('#network h1').waitFor();
  await page.evaluate(script);
  for (const key of ['a', 'c', 'e', 'r', 'n', 'Delete', '?']) {
    await page.keyboard.press(key);
    await page.getByRole('dialog').waitFor();
    await runAxe(page, key, 'dialog');
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({state: 'detached'});
  }
}, {hash: '#/vrf/default/net/10.9.0.0/16', isAlone: true});

await flow('the first load is small', async (_, noise) => {
  const answers = [];
  const page = await newPage({}, noise); // a page with an empty cache
  page.on('response', (answer) => answers.push(answer));
  // This disables the loading of further scripts in idle time.
  await page.addInitScript(() => (window.requestIdleCallback = () => 0));
  await page.goto(`${url}/#/vrf/default/net/10.9.0.0/16`);
  await page.locator('#network .row.object').first().waitFor();
  const files = answers.filter((answer) => !/\/api\/v1\//.test(answer.url()) &&
      !answer.url().startsWith('data:'));
  const sizes = await Promise.all(files.map(async (file) =>
      (await file.request().sizes()).responseBodySize));
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  check(files.length <= filesMax && bytes <= bytesMax && bytes > 0,
      `${files.length} files, ${bytes} bytes`);
  await page.context().close();
});

await flow('an address opens without a further file', async (_, noise) => {
  const page = await newPage({}, noise);
  await page.goto(`${url}/#/vrf/default/addresses/10.9.0.0/16`);
  await page.locator('aside').waitFor({state: 'attached'});
  const asked = [];
  page.on('request', (request) => asked.push(request.url()));
  await page.locator('[data-key="10.9.0.1"]').click();
  await page.locator(sheet('10.9.0.1')).waitFor();
  check(asked.length > 0 && asked.every((one) => one.includes('/api/v1/')), asked.join(' '));
  await page.context().close();
});

await flow('many networks and addresses are few elements, and can be printed', async (page) => {
  await api('networks', {cidr: '10.10.0.0/16', description: 'Many'});
  const operations = Array.from({length: 2500}, (_, i) =>
    ({op: 'network.create', cidr: `10.10.${i >> 4}.${(i & 15) * 16}/28`}));
  await api('transactions', {operations});
  await api('networks', {cidr: '10.11.0.0/16'});
  await api('allocations', {cidr: '10.11.0.0/16', count: 1000, contiguous: false});
  const rows = page.getByRole('treegrid').getByRole('row');
  await page.reload(); // The first level opens when the page loads.
  const many = rows.filter({hasText: '10.10.0.0/16'});
  if (await many.getAttribute('aria-expanded') !== 'true') await many.locator('.fold').click();
  const grid = page.getByRole('treegrid');
  await grid.focus();
  // The table drops rows that are more than 2,000 rows off the screen.
  await until('all were seen', async () => {
    await page.keyboard.press('End');
    return await page.locator('.row', {hasText: '10.10.156.48/28'}).count() > 0;
  });
  check(Number(await grid.getAttribute('aria-rowcount')) < 2100, 'rows are kept that nobody sees');
  check(await rows.count() < 100, 'rows that nobody sees are elements');
  await page.goto(`${url}/#/vrf/default/net/10.11.0.0/16`);
  const list = page.getByRole('grid', {name: 'Addresses'});
  await until('all were loaded', async () => {
    await list.press('End');
    return await list.getByText('10.11.3.232', {exact: true}).count() > 0;
  });
  const count = await page.locator('*').count();
  check(count <= elementsMax, `${count} elements`);
  await page.emulateMedia({media: 'print'});
  check(!await grid.isVisible() && await list.isVisible(),
      'what is printed is not the table');
}, {hash: '#/vrf/default/networks', isAlone: true});
