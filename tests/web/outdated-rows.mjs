// Selections, panels and deletions whose hosts another client changes.
import {api, flow, heading, live} from './browser.mjs';
import {checkEqual, dialog, enter, pane, pick, press, submit, untilEqual} from './steps.mjs';

const vrf = 'outdated';
await api('vrfs', {name: vrf});
const panel = (page) => page.getByRole('complementary');
const alert = (page) => dialog(page).getByRole('alert');
const tick = (page, ip) => page.getByRole('checkbox', {name: `Select ${ip}`, exact: true});
const release = ({id}) => api(`allocations/${id}/release`, {});

let networkCount = 0;
/** Creates a network with the hosts .5 and .6. */
async function newNetwork(more) {
  const start = `10.1.${++networkCount}`;
  const network = await api('networks', {vrf, cidr: `${start}.0/24`, gateway: 'first', ...more});
  const add = (host, hostname) => api('allocations',
      {network_id: network.id, ip: `${start}.${host}`, hostname, ttl: 3600, force: true});
  return {...network, add, first: await add(5, `first-${networkCount}`),
    second: await add(6, `second-${networkCount}`), hash: `#/vrf/${vrf}/net/${network.cidr}`,
    names: async () =>
      (await api(`allocations?network_id=${network.id}`)).map((one) => one.hostname)};
}

const passed = await newNetwork();
await flow('a tick does not pass to the next holder of its address', async (page) => {
  await live(page);
  for (const {ip} of [passed.first, passed.second]) await tick(page, ip).check();
  await api('transactions', {operations: [{op: 'allocation.release', id: passed.first.id},
    {op: 'allocation.create', network_id: passed.id, ip: passed.first.ip, hostname: 'next',
      force: true}]});
  await page.getByText('1 selected').waitFor();
  await press(page, 'Release selected');
  await submit(page, 'Release');
  checkEqual(await passed.names(), ['next']);
}, {hash: passed.hash});

const stale = await newNetwork();
await flow('a dialog shows the current state of rows that are out of date', async (page) => {
  await page.route('**/watch*', (route) => route.abort());
  await page.reload();
  for (const {ip} of [stale.first, stale.second]) await tick(page, ip).check();
  await api(`allocations/${stale.first.id}`, {hostname: 'renamed'}, 'PATCH');
  await release(stale.second);
  await stale.add(6, 'next');
  await press(page, 'Release selected');
  await heading(page, 'Release 1 address');
  await dialog(page).getByRole('row', {name: `${stale.first.ip} renamed`}).waitFor();
  await dialog(page).getByText(`(${stale.second.hostname}) is left out`).waitFor();
  await api(`allocations/${stale.first.id}/renew`, {ttl: 7200}); // A renewal is no edit.
  await submit(page, 'Release');
  checkEqual(await stale.names(), ['next']);
}, {hash: stale.hash, isAlone: true});

const filtered = await newNetwork({metadata: {site: 'Oslo'}});
await flow('a release is refused if its hosts no longer match the filter', async (page) => {
  await tick(page, filtered.first.ip).check();
  await press(page, 'Release selected');
  await dialog(page).waitFor();
  await api(`networks/${filtered.id}`, {metadata: {site: 'Bergen'}}, 'PATCH');
  await press(dialog(page), 'Release');
  await alert(page).getByText('no longer matches the filter').waitFor();
  await dialog(page).getByRole('button', {name: 'Release', disabled: true}).waitFor();
  checkEqual((await filtered.names()).length, 2);
}, {hash: `${filtered.hash}?addresses.filter=site%3DOslo`});

const moved = await newNetwork();
const destination = await api('networks', {vrf, cidr: '10.2.0.0/24', gateway: 'first'});
await flow('a move goes on without a host that has ended', async (page) => {
  for (const {ip} of [moved.first, moved.second]) await tick(page, ip).check();
  await press(page, 'Move selected');
  await enter(dialog(page), {'Destination network': destination.cidr});
  await dialog(page).getByText('→ 10.2.0.3').waitFor();
  await release(moved.first);
  await press(dialog(page), 'Move');
  await dialog(page).getByText(`(${moved.first.hostname}) is left out`).first().waitFor();
  checkEqual(await moved.names(), [moved.second.hostname]);
  await submit(page, 'Move');
  await page.getByText('Moved 1 host to 10.2.0.0/24.').waitFor();
}, {hash: moved.hash});

const searched = await newNetwork();
await flow('search results follow changes of their hosts', async (page) => {
  await pane(page).getByText(searched.first.hostname, {exact: true}).waitFor();
  await live(page);
  await api(`allocations/${searched.first.id}`, {hostname: 'found-again'}, 'PATCH');
  await pane(page).getByText('found-again', {exact: true}).waitFor();
}, {hash: `#/vrf/${vrf}/search?q=${searched.first.ip}`});

const edited = await newNetwork();
await flow('the panel shows a release while its form is open', async (page) => {
  await press(panel(page), 'Edit');
  await enter(panel(page), {Description: 'typed'});
  await live(page);
  await release(edited.first);
  await panel(page).getByText('has ended').waitFor();
  await untilEqual(() => panel(page).locator('.status').textContent(), 'free');
  checkEqual(await panel(page).getByLabel('Description').inputValue(), 'typed');
}, {hash: `${edited.hash}?sel=${edited.first.ip}`, isAlone: true});

await flow('a release in the panel closes its form', async (page) => {
  await press(panel(page), 'Edit');
  await panel(page).getByLabel('Description').waitFor();
  await pick(panel(page), 'Release');
  await submit(page, 'Release');
  await panel(page).getByRole('button', {name: 'Allocate this address'}).waitFor();
}, {hash: `${edited.hash}?sel=${edited.second.ip}`});

const deleted = await newNetwork();
await flow('a deletion is refused if an unlisted host appears, even in flight', async (page) => {
  const confirm = () => press(dialog(page), 'Delete and release its addresses');
  await pick(pane(page), 'Delete');
  await dialog(page).getByRole('row', {name: deleted.first.hostname}).waitFor();
  await release(deleted.first);
  await deleted.add(7, 'replacement');
  await confirm();
  await alert(page).getByText('(replacement) was allocated').waitFor();
  await page.route('**/transactions', async (route) => {
    await deleted.add(8, 'late');
    await route.continue();
  }, {times: 1});
  await confirm();
  await alert(page).getByText('(late) was allocated').waitFor();
  checkEqual(await deleted.names(), [deleted.second.hostname, 'replacement', 'late']);
  await api(`allocations/${deleted.second.id}/renew`, {ttl: 7200});
  await submit(page, 'Delete and release its addresses');
  checkEqual(await api(`networks?vrf=${vrf}&cidr=${deleted.cidr}`), []);
}, {hash: deleted.hash, isAlone: true});

await api('networks', {vrf, cidr: '10.2.0.0/16'});
await flow('the planner warns that a part of a split has no gateway', async (page) => {
  await press(page, `Split ${destination.cidr}`);
  await press(page, 'Apply …');
  await dialog(page).getByText('Only 10.2.0.0/25 will have a gateway.').waitFor();
}, {hash: `#/vrf/${vrf}/plan/10.2.0.0/16`});
