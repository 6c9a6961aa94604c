// Tests that every way of leaving a changed form asks first.
import {api, check, flow, heading} from './browser.mjs';
import {answer, checkAccessible, checkEqual, dialog, discard, enter, pane, pick, press, submit}
  from './steps.mjs';

const vrf = 'unsaved';
await api('vrfs', {name: vrf});
const network = await api('networks', {vrf, cidr: '10.74.0.0/24'});
for (const hostname of ['one', 'two']) await api('allocations', {network_id: network.id, hostname});
const hash = `#/vrf/${vrf}/net/10.74.0.0/24`;
const sheet = (page) => page.locator('.sheet');
const valueOf = (scope, label) => scope.getByLabel(label, {exact: true}).inputValue();
const blocksUnload = (page) =>
  page.evaluate(() => !window.dispatchEvent(new Event('beforeunload', {cancelable: true})));

/** Tries each way out of a form, and checks that "Keep editing" keeps the entry and the URL. */
async function checkKept(page, scope, exits) {
  const address = () => page.evaluate(() => location.href);
  const before = await address();
  for (const leave of [() => scope.getByLabel('Description').press('Escape'),
    () => press(scope, 'Cancel'), () => press(scope, 'Close'), ...exits]) {
    await leave();
    await answer(page, 'Keep editing');
    checkEqual([await valueOf(scope, 'Description'), await address()], ['typed', before]);
  }
  check(await blocksUnload(page), 'the tab would close without a question');
}

await flow('the address panel asks before it discards an edit', async (page) => {
  const open = (name) => pane(page).getByRole('gridcell', {name, exact: true}).click();
  await open('one');
  await press(sheet(page), 'Edit');
  await enter(sheet(page), {Description: 'typed'});
  await checkKept(page, sheet(page), [() => open('two')]);
  await open('two');
  await answer(page, 'Discard');
  await heading(page, '10.74.0.2');
  check(!await blocksUnload(page), 'the discarded form is still guarded');
}, {hash});

await flow('a dialog asks before it discards entries, but only if there are any', async (page) => {
  await press(pane(page), 'Allocate');
  for (const Description of ['typed', '']) await enter(dialog(page), {Description});
  await submit(page, 'Cancel');
  await press(pane(page), 'Allocate');
  await enter(dialog(page), {Description: 'typed', Address: '.1'});
  await press(dialog(page), 'Allocate');
  const followLink = () => dialog(page).getByRole('link', {name: '10.74.0.1'}).click();
  await dialog(page).getByText('is in use').waitFor();
  for (const state of ['visible', 'detached', 'visible', 'detached']) {
    await page.keyboard.press('Escape');
    await page.locator('dialog.discard').waitFor({state});
  }
  await checkKept(page, dialog(page), [followLink]);
  await followLink();
  await page.getByRole('alertdialog').waitFor();
  await checkAccessible(page, 'dialog.discard');
  await answer(page, 'Discard');
  await dialog(page).waitFor({state: 'detached'});
  await heading(page, '10.74.0.1');
}, {hash});

await flow('pasted hosts may have short addresses, and are guarded in every step', async (page) => {
  await pick(pane(page), 'Paste hosts');
  await enter(dialog(page), {Hosts: 'printer .256'});
  await press(dialog(page), 'Preview');
  await dialog(page).getByText('".256" is not a valid IP address').waitFor();
  await enter(dialog(page), {Hosts: 'printer .240'});
  await press(dialog(page), 'Preview');
  await dialog(page).getByText('10.74.0.240').waitFor();
  await page.keyboard.press('Escape');
  await answer(page, 'Keep editing');
  await press(dialog(page), 'Back');
  await page.getByRole('dialog', {name: 'Paste hosts'}).waitFor();
  checkEqual(await valueOf(dialog(page), 'Hosts'), 'printer .240');
  await discard(page);
}, {hash});
