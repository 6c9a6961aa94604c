// Applies the table of filters that the tests of the API and the CLI also use.
import {readFileSync} from 'node:fs';
import {api, check, flow, heading, servers, until} from './browser.mjs';
import {checkAccessible, checkEqual, exported, listedIn, pane, pick, press, submit}
  from './steps.mjs';

const {setup, rows, refusals, warnings} = JSON.parse(readFileSync(servers.filters, 'utf8'));
for (const [path, body] of setup) await api(path.slice(1), body);

/** Sets a filter in the URL, which avoids the delay of typing, and returns what the table shows. */
async function apply(page, list, filter) {
  await page.evaluate((hash) => (location.hash = hash),
      `#/vrf/default/${list}?${new URLSearchParams({vrfs: 'all', [`${list}.filter`]: filter})}`);
  let shown;
  await until(`${filter} is applied`, async () => (shown = await page.evaluate((wanted) => {
    const table = document.querySelector('#network .table');
    return table.querySelector('input').value === wanted && !table.querySelector('[aria-busy]') &&
      {titles: [...table.querySelectorAll('.object .first')].map((cell) => cell.textContent).sort(),
        refusal: table.querySelector('.refused')?.textContent ?? ''};
  }, filter)));
  return shown;
}

for (const list of new Set([...rows, ...refusals].map(([name]) => name)))
  await flow(`each filter of ${list} shows its objects or its refusal`, async (page) => {
    await pane(page).locator('.object').first().waitFor();
    for (const [, filter, titles] of rows.filter(([name]) => name === list))
      checkEqual({filter, ...await apply(page, list, filter)},
          {filter, titles: titles.split(' ').filter(Boolean).sort(), refusal: ''});
    for (const [, filter, cause] of refusals.filter(([name]) => name === list)) {
      const {titles, refusal} = await apply(page, list, filter);
      check(titles.length === 0 && refusal.includes(cause), `${filter}: ${titles} ${refusal}`);
    }
    for (const [, filter, advice] of warnings.filter(([name]) => name === list)) {
      await apply(page, list, filter);
      const hints = await pane(page).locator('.filter-hints').textContent();
      check(advice ? hints.includes(advice) : !hints, `${filter}: ${hints}`);
    }
  }, {hash: `#/vrf/default/${list}?vrfs=all`,
    notLimited: 'The expected rows include another VRF and an unused VLAN.'});

await flow('the filter box suggests fields and values', async (page) => {
  await pane(page).locator('.object').first().waitFor();
  const box = page.getByLabel('Filter addresses');
  for (const [typed, offered] of [['owner=s', 'owner=Sales'], ['hostn', 'hostname='],
    ['gro', 'metadata.group='], ['desk site!=n', 'desk site!="New York"'], ['tag=', 'tag=prod'],
    ['discovery=mi', 'discovery=mismatch']]) {
    await box.fill(typed);
    await until(`${offered} is suggested`, async () => offered ===
      await box.evaluate(({list}) => String([...list.options].map(({value}) => value))));
  }
}, {hash: '#/vrf/default/addresses'});

await api('networks/net-3/reservations', {start: '10.2.0.200', end: '10.2.0.209', reason: 'Tills'});
const till = await api('allocations', {network_id: 'net-3', ip: '10.2.0.201', force: true});
await flow('the panel of an allocated address names its reservation', (page) =>
  page.locator('.sheet').getByText('Tills, 10.2.0.200 – 10.2.0.209').waitFor(),
{hash: '#/vrf/default/net/10.2.0.0/24?sel=10.2.0.201'});
await api('bulk', {op: 'allocation.release', ids: [till.id]});

await flow('the export and a bulk change take only what the filter lists', async (page) => {
  const others = ['10.1.0.3', '10.2.0.120', '2001:db8::5'];
  await pane(page).getByText('is not a field').waitFor();
  await checkAccessible(page, 'main');
  await pick(pane(page), 'CSV file', 'Export');
  await page.getByText('Nothing was exported.').waitFor();
  await page.getByLabel('Filter addresses').fill('site!=London');
  await listedIn(pane(page), others);
  const lines = String(await exported(pane(page), 'CSV file')).trim().split('\r\n');
  checkEqual(lines.slice(1).map((line) => line.split(',')[0]), others);
  await page.getByLabel('Select all').click();
  await press(page, 'Release selected');
  await submit(page, 'Release');
  checkEqual((await api('addresses')).map(({ip}) => ip), ['10.1.0.2', '192.0.2.1']);
}, {hash: '#/vrf/default/addresses?addresses.filter=stie!%3DLondon'});

await flow('the search explains an invalid filter and finds a postal address', async (page) => {
  const search = page.getByRole('combobox', {name: 'Search'});
  await search.fill('used>lots');
  await page.getByRole('option', {name: 'must be a number'}).waitFor();
  await search.fill('Baker Street');
  await page.getByRole('option', {name: 'London site'}).click();
  await heading(page, 'London');
});
