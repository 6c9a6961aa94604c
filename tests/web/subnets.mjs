// Creating, planning, resizing and moving subnets. This part needs the data of allocations.mjs.
import {api, flow, heading} from './browser.mjs';
import {at} from './paris-plan.mjs';
import {checkEqual, dialog, openMore, pane, pick, press, submit} from './steps.mjs';

await flow('task: carve four /26s', async (page) => {
  await press(pane(page), 'Add subnet');
  await dialog(page).getByLabel('VLAN', {exact: true}).focus();
  await page.locator('datalist option[value="20"]').waitFor({state: 'attached'});
  await submit(page, 'Create', {'CIDR or size': '/26', 'Number of subnets': '4', Role: 'lab'});
  checkEqual((await api('networks?role=lab&site=Paris')).map(({gateway}) => gateway),
      [1, 65, 129, 193].map((last) => `10.100.0.${last}`));
}, at('10.100.0.0/16'));

await api('networks', {cidr: '10.101.0.0/22'});
await flow('task: plan "2 x /24, 50 hosts"', async (page) => {
  await page.getByLabel('Subnets needed').fill('2 x /24, 50 hosts');
  await page.keyboard.press('Enter');
  await press(page, 'Apply …');
  await submit(page, 'Apply');
  checkEqual((await api('networks/10.101.0.0/22/children')).map(({cidr}) => cidr),
      ['10.101.0.0/24', '10.101.1.0/24', '10.101.2.0/26']);
}, {hash: '#/vrf/default/plan/10.101.0.0/22'});

await api('networks', {cidr: '10.102.0.0/20'});
await flow('the planner reads counts of hosts and names, and leaves room for a gateway',
    async (page) => {
      await page.getByLabel('Subnets needed')
          .fill('1,000 hosts, Staff /24, 2 x 50 hosts, 62 hosts');
      await page.keyboard.press('Enter');
      await press(page, 'Apply …');
      await submit(page, 'Apply');
      const made = await api('networks/10.102.0.0/20/children');
      checkEqual(made.map(({cidr}) => cidr.split('/')[1]), ['22', '24', '25', '26', '26']);
      checkEqual(made[1].description, 'Staff');
    }, {hash: '#/vrf/default/plan/10.102.0.0/20'});

await flow('task: create a VRF, and resize and move a network', async (page) => {
  await pick(pane(page), 'New VRF');
  await submit(page, 'Create', {Name: 's-lab'});
  await heading(page, 'Start your address plan');
  await page.evaluate((hash) => (location.hash = hash), at('10.101.2.0/26').hash);
  await heading(page, '10.101.2.0/26');
  await press(pane(page), 'Edit');
  await submit(page, 'Save', {CIDR: '10.101.2.0/25', Comments: 'Grown'});
  await heading(page, '10.101.2.0/25');
  await press(pane(page), 'Edit');
  await openMore(dialog(page));
  await dialog(page).getByLabel('VRF').selectOption('s-lab');
  await submit(page, 'Save');
  await page.waitForURL(/s-lab\/net\/10\.101\.2\.0\/25/);
  checkEqual((await api('networks?vrf=s-lab')).map(({cidr, comments}) => [cidr, comments]),
      [['10.101.2.0/25', 'Grown']]);
});
