// The search box finds MAC addresses, and addresses in any VRF or notation.
import {api, check, flow, heading, url} from './browser.mjs';
import {addresses, home, listed, search, users, vrf} from './three-sites.mjs';

await flow('task: find a MAC in four notations', async (page) => {
  const [{ip, hostname}] = await api('allocations?mac=027a2b3c4d05');
  for (const text of ['02:7a:2b:3c:4d:05', '02-7A-2B-3C-4D-05', '027a.2b3c.4d05', '027A2B3C4D05',
    '3c4d05', '3C-4D-05', '2b3c.4d05']) {
    const options = await search(page, text);
    await options.getByText(`${hostname} · mac: 02:7a:2b:3c:4d:05`).waitFor();
    await (await search(page, '')).first().waitFor({state: 'hidden'});
  }
  await page.getByLabel('Filter addresses').fill('4d05');
  await listed(addresses(page), [ip]);
}, {hash: users});

await flow('task: find an address in another VRF', async (page) => {
  const {allocation} = await api('addresses/10.10.10.5?vrf=t-other');
  const options = await search(page, '10.10.10.5');
  await options.nth(0).filter({hasText: 'Allocate this free'}).getByText(`VRF ${vrf}`).waitFor();
  await options.filter({hasText: allocation.hostname}).getByText('VRF t-other').click();
  await page.getByRole('complementary').getByText(allocation.hostname).waitFor();
  check(page.url().includes('#/vrf/t-other/net/10.10.10.0/24'), page.url());
}, {hash: `${home}/networks`, notLimited: 'It needs two VRFs.'});

await flow('an address with a prefix length opens the address', async (page) => {
  await search(page, '10.10.20.5/24');
  await page.keyboard.press('Enter');
  await page.getByRole('complementary').getByText('desk-005').waitFor();
}, {hash: `${home}/networks`});

await flow('Enter works while the code of the search is still loading', async (page) => {
  // The browser finishes imports of one module in a random order, so one attempt proves little.
  for (let attempt = 0; attempt < 5; ++attempt) {
    let release;
    const released = new Promise((done) => (release = done));
    await page.route('**/search.js', (route) => released.then(() => route.continue()), {times: 1});
    await page.goto('about:blank');
    await page.goto(`${url}/${home}/networks`);
    await search(page, '10.10.20.5');
    await page.keyboard.press('Enter');
    release();
    await heading(page, '10.10.20.5');
  }
}, {isAlone: true});

await flow('a search shows all its results in a table', async (page) => {
  await (await search(page, 'desk-0')).getByText('Show all results').click();
  await page.getByText('40 results').waitFor();
  await page.getByLabel('Filter results').fill('port=Gi1/0/3');
  await page.getByRole('row', {name: `desk-041 ${vrf} allocation hostname: desk-041`}).click();
  await heading(page, '10.10.20.41');
}, {hash: `${home}/networks`});
