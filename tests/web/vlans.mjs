// The next free VLAN of a site, and the renaming of that site.
import {api, flow, heading} from './browser.mjs';
import {markup, sheet} from './paris-plan.mjs';
import {checkAccessible, checkEqual, pane, press, submit, visit} from './steps.mjs';

await api('labels', {kind: 'site', name: 'Lyon', metadata: {vid_ranges: '100-199'}});
await api('vlans', {vid: 100, name: markup, metadata: {site: 'Lyon'}});
await flow('task: get the next free VLAN ID', async (page) => {
  await visit(page, 'VLANs');
  await page.getByRole('navigation', {name: 'VLAN groups'}).getByRole('link', {name: 'Lyon'}).click();
  await press(page, 'Add VLAN 101');
  await submit(page, 'Create', {Name: 'guests'});
  await heading(page, 'VLAN 101 in Lyon');
  await press(page, 'Add network');
  await submit(page, 'Create', {'CIDR or size': '10.102.0.0/24'});
  await sheet(page).getByText('10.102.0.0/24').waitFor();
  const [{vid, networks}] = await api('vlans?site=Lyon&name=guests');
  checkEqual([vid, networks[0].cidr], [101, '10.102.0.0/24']);
  await page.getByRole('grid', {name: 'VLANs'}).getByText(markup).waitFor();
  await checkAccessible(page, '#network, aside');
});

await flow('renaming a site changes its networks', async (page) => {
  await page.getByRole('link', {name: 'Lyon'}).click();
  await press(pane(page), 'Edit');
  await submit(page, 'Save', {Name: 'Lyon East', Description: markup});
  checkEqual((await api('networks/10.102.0.0/24')).metadata.site, 'Lyon East');
  await heading(page, 'Lyon East');
  await page.getByRole('region', {name: 'Details'}).getByText(markup).waitFor();
  await checkAccessible(page, '#network');
}, {hash: '#/vrf/default/labels'});
