// What messages, titles and panels say after a colleague's change, in one of several VRFs.
import {api, flow, heading, live} from './browser.mjs';
import {boxOf, checkEqual, dialog, enter, press, submit} from './steps.mjs';

const [vrf, cidr] = ['colleagues', '10.3.0.0/24'];
await api('vrfs', {name: vrf});
const network = await api('networks', {vrf, cidr, gateway: 'first'});
const add = (hostname, ip) => api('allocations', {network_id: network.id, hostname, ip});
const at = (host) => ({hash: `#/vrf/${vrf}/net/${cidr}${host ? `?sel=${host.ip}` : ''}`});
const panel = (page) => page.getByRole('complementary');
const toast = (page) => page.locator('.toast');
const tick = (page, name) => page.getByRole('checkbox', {name: `Select ${name}`, exact: true});

async function describe(page, description) {
  await press(panel(page), 'Edit');
  await enter(panel(page), {Description: description});
  await press(panel(page), 'Save');
  await toast(page).getByRole('button', {name: 'Undo'}).waitFor();
}

await flow('a double click on Undo does not redo the change', async (page) => {
  const click = async (name, clickCount) => {
    const {x, y, width, height} = await boxOf(toast(page).getByRole('button', {name}));
    await page.mouse.move(x + width / 2, y + height / 2);
    await page.mouse.down({clickCount});
    await page.mouse.up({clickCount});
  };
  await describe(page, 'mine');
  const clicks = await toast(page).evaluateHandle((element) => {
    const seen = [];
    element.addEventListener('click', ({target}) => seen.push(target.textContent), true);
    return seen;
  });
  await click('Undo', 1);
  await click('Redo', 2);
  checkEqual(await clicks.jsonValue(), ['Undo']);
  await click('Redo', 1);
  await toast(page).getByText('The change was applied again.').waitFor();
}, at(await add('undone')));

const contested = await add('contested');
await flow('a refused Ctrl+Z names the address and its VRF', async (page) => {
  await describe(page, 'mine');
  await api(`allocations/${contested.id}`, {description: 'theirs'}, 'PATCH');
  await page.keyboard.press('Control+z');
  await toast(page).getByText(
      `The undo changed nothing. ${contested.ip} was changed again (description).`).waitFor();
  await toast(page).getByText(`VRF ${vrf}`).waitFor();
}, at(contested));

const spare = await api('networks', {vrf, cidr: '10.3.1.0/24'});
await flow('Delete selected stops for a new or an edited reservation', async (page) => {
  const path = `networks/${spare.id}/reservations`;
  const refused = async (text) => {
    await press(dialog(page), 'Delete');
    await dialog(page).getByRole('alert').getByText(text).waitFor();
    checkEqual((await api(path)).length, 1);
  };
  await tick(page, spare.cidr).check();
  await press(page, 'Delete selected');
  await heading(page, 'Delete 1 network');
  const {id} = await api(path, {start: '10.3.1.10', end: '10.3.1.20'});
  await refused('10.3.1.10-10.3.1.20 was added');
  await dialog(page).getByText('1 reservation will be deleted too.').waitFor();
  await api(`${path}/${id}`, {reason: 'theirs'}, 'PATCH');
  await refused('10.3.1.10-10.3.1.20 was edited');
  await submit(page, 'Delete');
  checkEqual(await api(`networks?vrf=${vrf}&cidr=${spare.cidr}`), []);
}, {hash: `#/vrf/${vrf}/networks`});

const destination = await api('networks', {vrf, cidr: '10.3.2.0/24', gateway: 'first'});
for (const [verb, button, values, title] of [['Release', 'Release', {}, 'Release 1 address'],
  ['Edit', 'Save', {Description: 'mine'}, 'Edit 1 address'],
  ['Move', 'Move', {'Destination network': destination.cidr}, 'Move 1 host']]) {
  const hosts = [await add(`${verb}-1`), await add(`${verb}-2`)];
  await flow(`the title of ${verb} selected counts only the hosts that are left`, async (page) => {
    for (const {ip} of hosts) await tick(page, ip).check();
    await press(page, `${verb} selected`);
    await enter(dialog(page), values);
    await dialog(page).getByText(verb === 'Move' ? '→ 10.3.2.3' : hosts[1].hostname).waitFor();
    await api(`allocations/${hosts[0].id}/release`, {});
    await press(dialog(page), button);
    await heading(page, title);
    await page.getByRole('dialog', {name: title}).waitFor();
    await submit(page, button);
  }, at());
}

const replaced = await add('former');
await flow('the history below an open form follows the address', async (page) => {
  await press(panel(page), 'Edit');
  await enter(panel(page), {Description: 'typed'});
  await live(page);
  await api(`allocations/${replaced.id}/release`, {});
  await add('successor', replaced.ip);
  await panel(page).getByRole('region', {name: 'Previous holders'}).getByText('former').waitFor();
  checkEqual(await panel(page).getByLabel('Description').inputValue(), 'typed');
}, {...at(replaced), isAlone: true});

await flow('the result of an import names its VRF', async (page) => {
  await press(page, 'Import');
  await enter(dialog(page), {Rows: 'IP,Hostname\n10.3.0.200,imported'});
  await press(dialog(page), 'Preview');
  await heading(page, 'Import preview');
  await submit(page, 'Import');
  await toast(page).getByText(`went to VRF ${vrf}.`).waitFor();
}, {hash: `#/vrf/${vrf}`});

await flow('Delete acts on the selection after a click on Select all', async (page) => {
  await tick(page, contested.ip).waitFor();
  await page.getByRole('checkbox', {name: 'Select all'}).click();
  await page.getByText(/^\d+ selected$/).waitFor();
  await page.keyboard.press('Delete');
  await page.getByRole('dialog', {name: /^Release \d+ addresses$/}).waitFor();
}, at());
