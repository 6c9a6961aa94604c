// A key acts only on the focused object, through a visible and enabled action, and a redraw keeps
// the focus.
import {api, flow, heading, live, row} from './browser.mjs';
import {checkEqual, dialog, pane, press, submit} from './steps.mjs';

const vrf = 'focus';
const [block, lan, spare] = ['10.83.0.0/16', '10.83.1.0/24', '10.83.4.0/22'];
const at = (place) => ({hash: `#/vrf/${vrf}/${place}`});

await api('vrfs', {name: vrf});
for (const cidr of [block, spare]) await api('networks', {vrf, cidr});
const {id} = await api('networks', {vrf, cidr: lan, gateway: '10.83.1.254'});
for (const hostname of ['first', 'second']) await api('allocations', {network_id: id, hostname});
for (const start of ['10.83.1.100', '10.83.1.110', '10.83.1.120'])
  await api(`networks/${id}/reservations`, {start, end: start});

const focused = (locator) => locator.and(locator.page().locator(':focus')).waitFor();
const grid = (page) => page.getByRole('grid', {name: 'Addresses'});

/** Checks that the page handles none of these keys, which needs no wait for an effect. */
async function checkIgnored(page, ...keys) {
  const handled = await page.evaluateHandle(() => {
    const seen = [];
    window.addEventListener('keydown', (event) => event.defaultPrevented && seen.push(event.key));
    return seen;
  });
  for (const key of keys) await page.keyboard.press(key);
  checkEqual(await handled.jsonValue(), []);
}

async function checkOpens(page, key, name) {
  await page.keyboard.press(key);
  await page.getByRole('dialog', {name}).waitFor();
  await page.keyboard.press('Escape');
  await page.locator('dialog').waitFor({state: 'detached'});
}

async function moveTo(page, table, text) {
  await table.getByRole('row', {name: text}).waitFor();
  await table.press('Home');
  while (!(await table.locator('.active').textContent()).includes(text))
    await page.keyboard.press('ArrowDown');
}

await flow('Delete and e act on the host under the cursor, not on its network', async (page) => {
  await moveTo(page, grid(page), 'second');
  await page.keyboard.press('Delete');
  await page.getByRole('dialog', {name: /^Release 1 /}).getByText('second').waitFor();
  await submit(page, 'Cancel');
  await pane(page).locator('.bulk').waitFor({state: 'hidden'});
  await checkOpens(page, 'e', /^Edit \d+\./);
  await pane(page).locator('.bulk').waitFor({state: 'hidden'});
  await moveTo(page, grid(page), '97 free');
  await checkIgnored(page, 'Delete', 'e');
  await page.locator('canvas').focus();
  await checkIgnored(page, 'Delete', 'e');
  await pane(page).getByRole('link', {name: 'Details'}).focus();
  await checkOpens(page, 'Delete', `Delete ${lan}`);
}, at(`net/${lan}`));

await flow("with a host's panel open, a key acts on the row under the cursor", async (page) => {
  await heading(page, '10.83.1.1');
  await moveTo(page, grid(page), 'second');
  await checkOpens(page, 'Delete', /^Release 1 /);
  await pane(page).locator('.bulk').waitFor({state: 'hidden'});
  await moveTo(page, grid(page), 'first');
  await checkOpens(page, 'Delete', 'Release 10.83.1.1');
}, at(`net/${lan}?sel=10.83.1.1`));

await flow('no key acts on a network while the cursor is on something else', async (page) => {
  await page.getByRole('row', {name: '10.83.1.110'}).getByRole('button', {name: 'Edit'}).focus();
  await checkIgnored(page, 'Delete', 'e');
  await moveTo(page, page.getByRole('treegrid'), spare);
  await checkIgnored(page, 'Delete', 'e', 'a', 'c', 'r');
  await moveTo(page, page.getByRole('treegrid'), lan);
  await checkOpens(page, 'e', `Edit ${lan}`);
}, at(`reservations/${lan}`));

await flow('Ctrl+Z and the other keys do nothing in the view of an earlier time', async (page) => {
  await press(page, 'Allocate 10.83.1.3');
  await submit(page, 'Allocate');
  await heading(page, '10.83.1.3');
  await page.evaluate(() => (location.hash += '&at=2999-01-01T00:00'));
  await page.getByText('You are viewing read-only data').waitFor();
  await page.locator('.toast .undo').waitFor({state: 'attached'});
  await checkIgnored(page, 'Control+z', 'Delete', 'e', 'a', 'c', 'r', 'n');
  await page.getByRole('link', {name: 'Return to current data'}).click();
  await page.locator('.toast .undo').waitFor();
  await page.keyboard.press('Control+z');
  await page.getByText('The change was undone.').waitFor();
}, at(`net/${lan}`));

await flow('the planner keeps the focus from one description to the next', async (page) => {
  const note = (cidr) => page.getByLabel(`Description of ${cidr}`);
  await press(page, `Split ${spare}`);
  await note('10.83.4.0/23').click();
  await page.keyboard.type('Clients');
  await note('10.83.6.0/23').click();
  await page.keyboard.type('Servers');
  await page.keyboard.press('Enter');
  await focused(note('10.83.6.0/23'));
  await page.keyboard.type(' east');
  await page.keyboard.press('Tab');
  await focused(page.getByRole('button', {name: 'Split 10.83.6.0/23'}));
  await press(page, 'Apply …');
  for (const text of ['10.83.4.0/23: Clients', '10.83.6.0/23: Servers east'])
    await dialog(page).getByText(text).waitFor();
}, at(`plan/${spare}`));

await flow('the focus follows a new network, a search result and a tab', async (page) => {
  await press(pane(page), 'Add a network');
  await submit(page, 'Create', {'CIDR or size': '10.83.9.0/24'});
  await focused(page.getByRole('heading', {name: '10.83.9.0/24'}));
  await page.keyboard.press('/');
  await page.keyboard.type(lan);
  await page.keyboard.press('Enter');
  await focused(page.getByRole('heading', {name: lan}));
  for (const name of ['Reservations', 'Planner', 'Addresses']) {
    const tab = pane(page).getByRole('link', {name, exact: true});
    await tab.press('Enter');
    await focused(tab.and(page.locator('[aria-current]')));
  }
}, at('networks'));

await flow('a redraw keeps the focus in its row, and never gives it to another', async (page) => {
  const button = (ip) => page.getByRole('row', {name: ip}).getByRole('button', {name: 'Delete'});
  await live(page);
  await button('10.83.1.110').focus();
  await api(`networks/${id}/reservations`, {start: '10.83.1.90', end: '10.83.1.90'});
  await button('10.83.1.90').waitFor();
  await focused(button('10.83.1.110'));
  await page.keyboard.press('Enter');
  await dialog(page).waitFor();
  await api(`networks/${id}/reservations`, {start: '10.83.1.80', end: '10.83.1.80'});
  await page.getByText('10.83.1.80').waitFor();
  await submit(page, 'Cancel');
  await focused(button('10.83.1.110'));
  await page.keyboard.press('Enter');
  await submit(page, 'Delete');
  await button('10.83.1.110').waitFor({state: 'detached'});
  await focused(page.locator('.part'));
  await checkIgnored(page, 'Delete');
}, at(`reservations/${lan}`));

await flow('the tree keeps the focus when it moves beside a network', async (page) => {
  await row(page, lan).click();
  await heading(page, lan);
  await focused(page.getByRole('treegrid'));
}, at('networks'));
