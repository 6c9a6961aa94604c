// The preview of a table shows every row, and the user decides which ones are imported.
import {readFileSync} from 'node:fs';
import {api, check, flow, servers, watchTasks} from './browser.mjs';
import {answer, checkAccessible, checkEqual, dialog, press, submit, untilEqual,
  upload} from './steps.mjs';

const box = (page, position) => page.getByLabel(`Include row ${position}`, {exact: true});
const shown = (page, text) => dialog(page).getByText(text).waitFor();
const tab = (page, name) => page.getByRole('tab', {name});
const focused = (locator) => locator.and(locator.page().locator(':focus')).waitFor();
const importButton = (page) => dialog(page).getByRole('button', {name: 'Import', exact: true});
const hostsIn = async (vrf) => (await api(`allocations?vrf=${vrf}`)).map(({hostname}) => hostname);

/** Waits until the table lists these rows, each as its position and its result. */
const listed = (page, rows) => untilEqual(() => page.locator('tr:has(> .row-result)').evaluateAll(
    (all) => all.map((row) =>
      `${row.cells[0].textContent} ${row.querySelector('.outcome').textContent}`)), rows);

const hostList = (length) => ['IP,Hostname', ...Array.from({length},
    (_, i) => `10.80.${1 + (i >> 8)}.${i % 256},row-${i + 2}`)].join('\n');

async function inNewVrf(name) {
  await api('vrfs', {name});
  await api('networks', {vrf: name, cidr: '10.80.0.0/16'});
  return {hash: `#/vrf/${name}/networks`, isAlone: true};
}

await flow('task: leave out a bad row and a sheet of a workbook', async (page) => {
  await upload(page, 'hosts.xlsx', readFileSync('hosts.xlsx'));
  await listed(page, ['2 Read', '3 Error', '4 Skip']);
  check(await importButton(page).isDisabled(), 'a file with an error can be imported');
  check(!(await dialog(page).innerHTML()).includes('hunter2'), 'a password is shown');
  await checkAccessible(page, 'dialog');
  await tab(page, 'Hosts').press('End');
  await focused(tab(page, 'Notes not recognized'));
  await press(page, '1 row cannot be imported');
  await listed(page, ['3 Error']);
  await press(page, 'Leave out the rows with errors');
  await listed(page, ['2 Create', '3 Left out', '4 Skip']);
  await page.getByRole('button', {name: 'rows will be skipped'}).click();
  await page.getByRole('tabpanel', {name: 'Skipped rows'})
      .getByText('#10.80.0.7 | spare').waitFor();
  await page.getByRole('button', {name: 'rows will be skipped'}).click();
  await tab(page, 'Old, 2019').click();
  await page.getByLabel('Include all listed rows').uncheck();
  await tab(page, 'Old, 2019 left out').waitFor();
  await checkAccessible(page, 'dialog');
  await page.setViewportSize({width: 320, height: 700});
  await untilEqual(() => dialog(page).evaluate((one) => one.scrollWidth - one.clientWidth), 0);
  await page.keyboard.press('Escape');
  await answer(page, 'Keep editing');
  await submit(page, 'Import');
  checkEqual(await hostsIn('workbook'), ['web']);
}, await inNewVrf('workbook'));

await flow('task: map a table that was not recognized, and import only that one', async (page) => {
  await upload(page, 'lab.md', '| IP | Hostname |\n|---|---|\n| 10.80.0.9 | other |\n\n' +
    '| hostname | mgmt-ip4 | ipmi-ip4 |\n|---|---|---|\n| db | 10.80.0.6 | 10.99.1.6 |\n');
  await tab(page, 'Table 2 not recognized').click();
  const menu = page.getByLabel('mgmt-ip4');
  await menu.focus();
  for (const [field, text] of [['ip', '2 allocations'], ['auto', '1 allocation'],
    ['ip', '2 allocations']]) {
    await menu.selectOption(field);
    await shown(page, `${text} will be created`);
    await focused(menu);
  }
  await press(page, 'Leave out the other tables');
  await submit(page, 'Import');
  checkEqual(await hostsIn('lab'), ['db']);
}, await inNewVrf('lab'));

await flow('rows are chosen in ranges, also after all were left out', async (page) => {
  await upload(page, 'hosts.csv', hostList(6));
  await page.getByLabel('Include all listed rows').uncheck();
  await page.getByRole('button', {name: 'Include all rows'}).waitFor();
  await box(page, 6).click();
  await box(page, 3).click({modifiers: ['Shift']});
  await box(page, 4).click();
  await submit(page, 'Import');
  checkEqual(await hostsIn('ranges'), ['row-3', 'row-5', 'row-6']);
}, await inNewVrf('ranges'));

await flow('an unused row does not show the result of the table beside it', async (page) => {
  await upload(page, 'racks.csv', 'IP,Hostname,,IP,Hostname\n10.80.1.1,a,,10.80.2.1,x\n' +
    '10.80.1.2,b,,,planned\n10.80.1.3,c,,10.80.2.3,z\n');
  await tab(page, 'Table 2').click();
  await listed(page, ['2 Create', '3 Skip', '4 Create']);
  await shown(page, 'also apply to the table beside this one');
}, await inNewVrf('racks'));

await flow('the keyboard reaches each of 10,000 rows, and one page is drawn', async (page) => {
  page.setDefaultTimeout(60_000); // A debug build needs many seconds for this dry run.
  const longestTask = await watchTasks(page);
  await upload(page, 'hosts.csv', hostList(10_000));
  await page.getByLabel('Hostname', {exact: true}).press('Tab');
  await focused(box(page, 2));
  for (const [key, position] of [['PageDown', 102], ['ArrowUp', 101], ['End', 10_001]]) {
    await page.keyboard.press(key);
    await focused(box(page, position));
  }
  await page.keyboard.press('Space');
  await shown(page, '9,999 allocations will be created');
  await focused(box(page, 10_001));
  checkEqual(await page.locator('.row-result').count(), 100);
  await page.getByLabel('Page', {exact: true}).selectOption('Rows 5002–5101');
  await press(page, 'Next page');
  await box(page, 5102).waitFor();
  await press(page, '1 row left out');
  await listed(page, ['10001 Left out']);
  const taskMs = await longestTask();
  console.log(`  the longest task took ${taskMs} ms`);
  check(!servers.isTimed || taskMs < 500, 'the preview blocks the page');
}, await inNewVrf('long'));
