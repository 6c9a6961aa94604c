// Users who are limited to VRFs get the same answers as everybody else, and no useless buttons.
import {api, flow, heading, url} from './browser.mjs';
import {checkEqual, dialog, enter, pane, press, submit, untilEqual} from './steps.mjs';

const vrf = 'campus';
const home = `#/vrf/${vrf}`;
const [own, foreign] = ['10.88.1.0/24', '10.88.2.0/24'];
await api('vrfs', {name: vrf});
await api('vrfs', {name: 'secret'});
const {id} = await api('networks', {vrf, cidr: own, vlan: 881, metadata: {site: 'Hull'}});
await api('networks', {vrf, cidr: foreign, metadata: {site: 'York'}});
await api('vlans', {vid: 885, name: 'spare', metadata: {site: 'Hull'}});
await api(`networks/${id}/reservations`, {start: '10.88.1.50', end: '10.88.1.59'});
const allocate = (cidr, hostname) => api('allocations', {vrf, cidr, hostname});
const mine = await allocate(own, 'hull-1.example.com');
const theirs = await allocate(foreign, 'york-1');
const gone = await allocate(own, 'hull-gone');
await api(`allocations/${gone.id}/release`, {});
const earlier = new Date().toISOString();

const changes = (page) => page.getByRole('table', {name: 'Changes'}).getByRole('row');
const open = (page, path) => page.goto(`${url}/${home}/${path}`);

await flow('every screen loads', async (page) => {
  for (const [path, sign] of [['', '.totals :text("Allocations")'], ['networks', '#network .object'],
    ['addresses', `[data-key="${mine.ip}"]`], [`reservations/${own}`, '.reservations td'],
    [`net/${own}?sel=${mine.ip}`, 'aside :text("allocated it")'], [`plan/${own}`, '.planner td'],
    [`history/${own}`, '.entry'], [`details/${own}`, ':text("Netmask")'],
    ['sites', '.object:has-text("Hull")'], ['sites/Hull', '.entry'], ['vlans', '#network .object'],
    ['tenants', '.count:has-text("tenant")'], ['activity', '.entry'],
    ['search?q=hull-1', '[data-table=results] .object'],
    ['system', '.system .card'], ['cluster', '.cluster .card'],
    [`addresses?at=${earlier}`, '.count:has-text("2 allocations")'],
    [`?at=${earlier}`, '.totals a:has-text("2 Allocations")']]) {
    await open(page, path);
    await page.locator(sign).first().waitFor();
  }
}, {hash: home});

await flow('a host is found by its name, even after its release', async (page) => {
  await enter(pane(page), {About: 'hull-1.example.com'});
  await press(page, 'Show');
  await untilEqual(() => changes(page).count(), 1);
  await changes(page).getByText(/^Allocated 10\.88\.1\.1.* for hull-1/).waitFor();
  await page.getByRole('combobox', {name: 'Search'}).fill('hull-gone');
  await page.getByRole('option', {name: 'hull-gone · released'}).waitFor();
}, {hash: `${home}/activity`});

const grant = await api('grants', {group: 'hull', role: 'editor', site: 'Hull', vrfs: [vrf]});
const {secret} = await api('tokens', {name: 'hull', role: 'viewer', vrfs: [vrf], groups: ['hull']});
const asTeam = (hash, allowsRefusals = false) => ({hash, allowsRefusals, storageState:
  {cookies: [], origins: [{origin: url, localStorage: [{name: 'ipam-token', value: secret}]}]}});

await flow('a link into an unreadable VRF says so, and leads to a readable one', async (page) => {
  await heading(page, 'VRF secret is not available');
  await page.goto(`${url}/#/vrf/default/net/10.0.0.0/8`);
  await heading(page, 'VRF default is not available');
  await page.getByRole('link', {name: `Open VRF ${vrf}`}).click();
  await heading(page, 'Overview');
}, asTeam('#/vrf/secret/net/10.0.0.0/8', true));

await flow("a team's network joins the unused VLAN of its site", async (page) => {
  await press(pane(page), 'Edit');
  await enter(dialog(page), {VLAN: '885 in Hull'});
  await dialog(page).getByText('Leaves VLAN 881').waitFor();
  await submit(page, 'Save');
  checkEqual((await api('vlans?vid=885')).map((one) => [one.name, one.network_count]),
      [['spare', 1]]);
}, asTeam(`${home}/net/${own}`));

await flow('lists and Activity offer changes only for the own site', async (page) => {
  const button = (scope, name, disabled) =>
    scope.getByRole('button', {name, exact: true, disabled}).waitFor();
  for (const [path, name, allowed, refused] of [['addresses', 'Release', mine.ip, theirs.ip],
    ['networks', 'Delete', own, foreign]]) {
    await open(page, path);
    for (const key of [allowed, refused])
      await page.getByLabel(`Select ${key}`, {exact: true}).click();
    for (const verb of ['Edit', name]) await button(page, `${verb} selected`, true);
    await page.getByLabel(`Select ${refused}`, {exact: true}).click();
    await button(page, 'Edit selected', false);
  }
  await open(page, 'activity');
  await button(changes(page).filter({hasText: 'york-1'}), 'Undo', true);
  await press(changes(page).filter({hasText: 'hull-1'}), 'Undo');
  await submit(page, 'Undo');
}, asTeam(''));

await api(`grants/${grant.id}`, undefined, 'DELETE');
