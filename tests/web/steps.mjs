// Steps that the tests of forms and dialogs share.
import {readFileSync} from 'node:fs';
import {check, servers, until} from './browser.mjs';

/** The button of the Allocate dialog also names the address. */
export const allocateName = /^Allocate( [\da-f.:]+)?$/;
export const press = (scope, name) =>
  scope.getByRole('button', {name: name === 'Allocate' ? allocateName : name, exact: true}).click();
export const dialog = (page) => page.getByRole('dialog');
export const pane = (page) => page.locator('#network');

/** Opens a menu in a part of the page, and clicks one of its items. */
export async function pick(scope, name, menu = 'More actions') {
  await scope.getByRole('button', {name: menu}).first().click();
  await (scope.page?.() ?? scope).getByRole('menuitem', {name, exact: true}).click();
}

/** Opens "More actions" in a part of the page, waits for an item, and closes the menu again. */
export async function offers(scope, name, {disabled = false, title = ''} = {}) {
  const page = scope.page?.() ?? scope;
  await scope.getByRole('button', {name: 'More actions', exact: true}).first().click();
  const item = page.getByRole('menuitem', {name, exact: true, disabled});
  await (title ? item.and(page.getByTitle(title)) : item).waitFor();
  await page.keyboard.press('Escape');
}

/** Waits until a button has been drawn, but is hidden because the user is a viewer. */
export async function concealed(page, name) {
  await page.getByRole('button', {name, disabled: true, includeHidden: true}).first()
      .waitFor({state: 'attached'});
  await untilEqual(() => page.getByRole('button', {name}).count(), 0);
}

/** Exports a table in a format, and returns the bytes of the file. */
export async function exported(table, format) {
  const [file] =
    await Promise.all([table.page().waitForEvent('download'), pick(table, format, 'Export')]);
  return readFileSync(await file.path());
}

/** Opens one of the pages in the bar. */
export const visit = (page, name) =>
  page.getByRole('navigation', {name: 'Pages'}).getByRole('link', {name, exact: true}).click();

/** Opens "More options" in a form. */
export async function openMore(scope) {
  await scope.locator('form.edit').waitFor();
  const closed = scope.locator('form.edit details:not([open]) summary');
  if (await closed.count() > 0) await closed.click();
}

/** Fills in fields by their exact labels, and opens "More options" if a field is there. */
export async function enter(scope, values) {
  for (const [label, value] of Object.entries(values)) {
    const field = scope.getByLabel(label, {exact: true});
    await field.waitFor({state: 'attached'});
    if (!await field.isVisible()) await openMore(scope);
    await field.fill(value);
  }
}

/**
 * Fills in the open dialog, and waits until its button has closed it. It waits for the preview
 * first, because a warning that the preview has not shown yet becomes a question.
 */
export async function submit(page, button, values = {}) {
  await enter(dialog(page), values);
  await dialog(page).locator('.outlook[aria-busy]').waitFor({state: 'detached'});
  await press(dialog(page), button);
  await dialog(page).waitFor({state: 'detached'});
}

// The button is "Import a file" while the VRF is empty.
export const openImport = (page) => pane(page).getByRole('button', {name: /^Import/}).click();

/** Opens the import preview of a file. */
export async function upload(page, name, content) {
  await openImport(page);
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'),
    press(dialog(page), 'Choose a file')]);
  await chooser.setFiles({name, mimeType: 'application/octet-stream',
    buffer: Buffer.from(content)});
}

export function checkEqual(found, expected) {
  const [a, b] = [found, expected].map((value) => JSON.stringify(value));
  check(a === b, `found ${a}, expected ${b}`);
}

/** Waits until `read` returns the expected value. The parts of a page load in any order. */
export async function untilEqual(read, expected) {
  let found;
  await until('', async () => JSON.stringify(found = await read()) === JSON.stringify(expected))
      .catch(() => checkEqual(found, expected));
}

/** Waits until the table in a part of the page has exactly the rows with these keys. */
export const listedIn = (scope, keys) => untilEqual(() =>
  scope.locator('.object').evaluateAll((rows) => rows.map((row) => row.dataset.key)), keys);

/** Returns the box of an element. Playwright returns null if a redraw has just replaced it. */
export async function boxOf(locator) {
  let box;
  await until(`${locator} is visible`, async () => (box = await locator.boundingBox()));
  return box;
}

/** Waits until an element shows its whole text. An element that a redraw has just replaced has no
 * width, and would always pass. */
export const checkNotTruncated = (locator) => until(`${locator} is not truncated`, () =>
  locator.evaluate((one) => one.isConnected && one.scrollWidth <= one.clientWidth));

/** Waits until a narrow window does not scroll sideways, and restores the usual size. */
export async function checkFitsPhone(page) {
  await page.setViewportSize({width: 320, height: 700});
  await untilEqual(() => page.evaluate(() => document.documentElement.scrollWidth), 320);
  await page.setViewportSize({width: 1440, height: 900});
}

/** Returns the violations that axe-core finds. A table has no column names until it has loaded, so
 * the check is repeated if it met such a table. */
export async function violationsIn(page, part, rules) {
  let violations;
  await until('the tables have their column names', async () => {
    ({violations} = await page.evaluate(`axe.run('${part}'${rules})`));
    return !violations.some(({nodes}) =>
      nodes.some(({html}) => /^<div class="row names"[^>]*><\/div>$/.test(html)));
  });
  return violations;
}

/** Runs axe-core on a part of the page, in the light and the dark theme. */
export async function checkAccessible(page, part) {
  if (!await page.evaluate('"axe" in window'))
    await page.evaluate(readFileSync(servers.axe, 'utf8'));
  for (const colorScheme of ['dark', 'light']) {
    await page.emulateMedia({colorScheme});
    const rules = colorScheme === 'dark' ? ', {runOnly: ["color-contrast"]}' : '';
    const violations = await violationsIn(page, part, rules);
    checkEqual(violations.map(({id, nodes}) => `${id}: ${nodes[0].html.slice(0, 200)}`), []);
  }
}

/** Answers the question whether to discard a changed form. */
export async function answer(page, button) {
  await press(page.getByRole('alertdialog'), button);
  await page.locator('dialog.discard').waitFor({state: 'detached'});
}

/** Cancels a dialog whose form was changed. */
export async function discard(page) {
  await press(dialog(page), 'Cancel');
  await answer(page, 'Discard');
  await dialog(page).waitFor({state: 'detached'});
}
