// The three choices of an empty address plan, on a server that no other part uses.
import {execSync} from 'node:child_process';
import {api, check, flow, heading} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, enter, press, submit, untilEqual} from './steps.mjs';

const title = 'Start your address plan';
const counts = () => Promise.all(['networks', 'allocations', 'vlans', 'labels', 'vrfs'].map(
    async (path) => (await api(path)).length));

await flow('an empty address plan offers a network, an import and sample data', async (page) => {
  await heading(page, title);
  await checkAccessible(page, 'body');
  for (const [button, label] of [['Add a network', 'CIDR or size'], ['Import a file', 'Rows']]) {
    await press(page, button);
    await dialog(page).getByLabel(label, {exact: true}).waitFor();
    await page.keyboard.press('Escape');
    await dialog(page).waitFor({state: 'detached'});
  }
}, {notLimited: 'The first run is on a server without tokens.'});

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

await flow('the main buttons lead to a block, a subnet with a gateway and a host', async (page) => {
  const pressMain = (hasText) => page.locator('main button.first', {hasText}).click();
  await pressMain('Add a network');
  const status = dialog(page).getByRole('combobox', {name: 'Status'});
  for (const [cidr, wanted] of [['10.0.0.0/16', 'container'], ['10.0.0.0/17', 'active'],
    ['fd00::/56', 'container'], ['fd00::/57', 'active']]) {
    await enter(dialog(page), {'CIDR or size': cidr});
    await untilEqual(() => status.inputValue(), wanted);
  }
  await submit(page, 'Create', {'CIDR or size': '10.0.0.0/8'});
  await pressMain('Add subnet');
  await dialog(page).getByText('This creates 1 subnet: 10.0.0.0/24').waitFor();
  await submit(page, 'Create', {VLAN: '10'});
  const [block, subnet] = await api('networks');
  checkEqual([block.status, subnet.status], ['container', 'active']);
  await pressMain('Allocate 10.0.0.2');
  await api(`networks/${block.id}`, {metadata: {'dhcp.dns': '10.9.0.53 10.9.1.53'}}, 'PATCH');
  await submit(page, 'Allocate', {Hostname: 'web-1'});
  await press(page.getByRole('region', {name: 'Network settings'}), 'Copy the settings');
  checkEqual((await page.evaluate(() => navigator.clipboard.readText())).split('\n'),
      ['Address: 10.0.0.2', 'Netmask: 255.255.255.0', 'Gateway: 10.0.0.1', 'VLAN: 10',
        'Name servers: 10.9.0.53, 10.9.1.53']);
  checkEqual((await api('allocations')).map(({hostname}) => hostname), ['web-1']);
  await api('transactions', {operations: [{op: 'network.release', id: subnet.id},
    ...[subnet, block].map(({id}) => ({op: 'network.delete', id}))]});
}, {permissions: ['clipboard-read']});

await api('vrfs', {name: 'lab'});
for (const [vrf, home] of [['lab', 'VRF lab'], ['default', 'All VRFs']]) {
  await flow(`the suggested command reaches this server and the VRF ${vrf}`, async (page) => {
    execSync(`./${await page.locator('.first-run code').textContent()}`);
    await heading(page, 'Overview');
    checkEqual((await api(`networks?vrf=${vrf}`)).map(({cidr, status}) => [cidr, status]),
        [['10.0.0.0/8', 'container']]);
  }, {hash: `#/vrf/${vrf}`, notLimited: 'The command writes.'});

  await flow(`the home page covers all networks: ${home}`, (page) =>
    untilEqual(() => page.locator('.subtitle').allTextContents(), [home]),
  {notLimited: 'The first run is on a server without tokens.'});
}
