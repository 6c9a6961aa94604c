// The three choices of an empty address plan, on a server that no other part uses.
import {execSync} from 'node:child_process';
import {api, check, flow, heading} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, press} from './steps.mjs';

const title = 'Start your address plan';
const counts = () => Promise.all(['networks', 'allocations', 'vlans', 'labels', 'vrfs'].map(
    async (path) => (await api(path)).length));

await flow('an empty address plan offers a network, an import and sample data', async (page) => {
  await heading(page, title);
  await checkAccessible(page, 'body');
  for (const [button, label] of [['Add a network', 'CIDR'], ['Import a file', 'Rows']]) {
    await press(page, button);
    await dialog(page).getByLabel(label, {exact: true}).waitFor();
    await page.keyboard.press('Escape');
    await dialog(page).waitFor({state: 'detached'});
  }
});

await flow('one Undo removes the sample data, which can then be loaded again', async (page) => {
  const before = await counts();
  for (let i = 0; i < 2; ++i) {
    await page.getByRole('button', {name: 'Load sample data'}).click();
    await heading(page, 'Overview');
    check((await api('networks')).length > 10, 'there is no sample');
    await press(page.locator('.toast'), 'Undo');
    await heading(page, title);
    checkEqual(await counts(), before);
  }
});

await api('vrfs', {name: 'lab'});
for (const vrf of ['default', 'lab'])
  await flow(`the suggested command reaches this server and the VRF ${vrf}`, async (page) => {
    execSync(`./${await page.locator('.first-run code').textContent()}`);
    await heading(page, 'Overview');
    checkEqual((await api(`networks?vrf=${vrf}`)).map(({cidr}) => cidr), ['10.0.0.0/8']);
  }, {hash: `#/vrf/${vrf}`});
