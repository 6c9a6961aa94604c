// Tests that a form acts only on what the user could read: its questions, its overrides, its
// entries while it is sent, and the values that it proposes.
import {api, check, flow, until} from './browser.mjs';
import {boxOf, checkAccessible, checkEqual, dialog, discard, enter, pane, pick, press, submit}
  from './steps.mjs';

const [vrf, cidr] = ['questions', '10.57.0.0/24'];
const ip = (host) => `10.57.0.${host}`;
const at = (host) =>
  ({hash: `#/vrf/${vrf}/net/${cidr}${host ? `?sel=${ip(host)}` : ''}`, isAlone: true});
const holder = async (host) => (await api(`addresses/${ip(host)}?vrf=${vrf}`)).allocation;
const sheet = (page) => page.locator('.sheet');
const alert = (scope, text) => scope.getByRole('alert').getByText(text).waitFor();
const valueOf = (scope, label) => scope.getByLabel(label, {exact: true}).inputValue();

await api('vrfs', {name: vrf});
const {id} = await api('networks', {vrf, cidr, gateway: ip(1), quarantine_seconds: 3600});
const allocate = (host, fields) => api('allocations', {network_id: id, ip: ip(host), ...fields});
const reserve = (host, reason) =>
  api(`networks/${id}/reservations`, {start: ip(host), end: ip(host), reason});

async function openAllocate(page, values) {
  await pane(page).locator('.page-head .first').click();
  await enter(dialog(page), values);
}

/** Runs in the page. It counts the forms that are submitted. */
function countSubmits() {
  const counter = {count: 0};
  document.addEventListener('submit', () => ++counter.count, true);
  return counter;
}

/**
 * Stops the page's clock, so that no time passes between the two halves of a gesture. Install the
 * clock before any form opens, because a timer that has started earlier would still fire.
 */
const freeze = (page) => page.clock.pauseAt(Date.now() + 60_000);

async function clickAt(page, button, clickCount) {
  const {x, y, width, height} = await boxOf(button);
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down({clickCount});
  await page.mouse.up({clickCount});
}

const saveButton = (page) => sheet(page).getByRole('button', {name: 'Save'});
const gestures = {
  'a double click': (page, half) => clickAt(page, saveButton(page), half),
  'two quick clicks': (page) => clickAt(page, saveButton(page), 1),
  'a double Enter': (page) => page.keyboard.press('Enter'),
  'a held Enter': async (page, half) => {
    if (half === 2) await page.clock.runFor(5000);
    await page.keyboard.down('Enter');
  },
};

for (const [index, [name, gesture]] of Object.entries(gestures).entries()) {
  const host = 10 + index;
  const edited = await allocate(host);
  await flow(`the conflict notice is not skipped by ${name}`, async (page) => {
    await page.clock.install();
    await press(sheet(page), 'Edit');
    await enter(sheet(page), {Description: 'mine'});
    await api(`allocations/${edited.id}`, {description: 'theirs'}, 'PATCH');
    await freeze(page);
    const submits = await page.evaluateHandle(countSubmits);
    await gesture(page, 1);
    await alert(sheet(page), 'Someone else changed');
    await gesture(page, 2);
    await page.keyboard.up('Enter');
    checkEqual(await submits.evaluate(({count}) => count), 1);
    await page.clock.resume();
    await press(sheet(page), 'Save');
    await until('the edit is saved', async () => (await holder(host)).description === 'mine');
  }, at(host));
}

await flow('a double Enter does not submit the dialog that it opens', async (page) => {
  await page.clock.install();
  await openAllocate(page, {});
  await submit(page, 'Cancel');
  await freeze(page);
  const submits = await page.evaluateHandle(countSubmits);
  await pane(page).locator('.page-head .first').press('Enter');
  await dialog(page).waitFor();
  await page.keyboard.press('Enter');
  checkEqual(await submits.evaluate(({count}) => count), 0);
}, at());

const spare = await reserve(20, 'Spare');
await flow('an override does not cover an obstacle that appears after its question',
    async (page) => {
  await openAllocate(page, {Address: ip(20)});
  await press(dialog(page), 'Allocate');
  await alert(dialog(page), 'is reserved');
  await api(`networks/${id}/reservations/${spare.id}`, undefined, 'DELETE');
  await api(`allocations/${(await allocate(20)).id}/release`, {});
  await press(dialog(page), 'Allocate anyway');
  await alert(dialog(page), /quarantine.* \d{4}-\d\d-\d\d \d\d:/);
  checkEqual(await holder(20), null);
  await submit(page, 'Allocate anyway');
  check(await holder(20), 'the address was not allocated');
}, at());

const mac = '02:00:00:00:57:01';
const random = await api('networks',
    {vrf, cidr: '10.57.16.0/20', gateway: '10.57.16.1', strategy: 'random'});
await api('allocations', {network_id: random.id, mac});
await flow('a warning about a random address is a question only once', async (page) => {
  await openAllocate(page, {'MAC address': mac});
  await press(dialog(page), 'Allocate');
  await submit(page, 'Allocate anyway');
  checkEqual((await api(`allocations?network_id=${random.id}`)).length, 2);
}, {hash: `#/vrf/${vrf}/net/${random.cidr}`});

const target = await api('networks', {vrf, cidr: '10.57.1.0/24'});
for (const host of [30, 31, 32]) await allocate(host, {hostname: `mover-${host}`});
for (const address of ['10.57.1.30', '10.57.1.32'])
  await api(`networks/${target.id}/reservations`, {start: address, end: address});
await flow('the question of a move names every protected address', async (page) => {
  for (const host of [30, 31, 32])
    await pane(page).getByRole('row', {name: `mover-${host}`}).getByRole('checkbox').check();
  await press(page, 'Move selected');
  await enter(dialog(page), {'Destination network': target.cidr});
  await dialog(page).getByLabel('Keep the host part').check();
  await press(dialog(page), 'Move');
  await alert(dialog(page), /10\.57\.1\.30 is reserved[^]*10\.57\.1\.32 is reserved/);
  await submit(page, 'Move anyway');
  checkEqual((await api(`allocations?network_id=${target.id}`)).length, 3);
}, at());

await flow('a form is locked while it retries, and Cancel stops the retries', async (page) => {
  await page.clock.install();
  await page.route('**/api/v1/allocations', (route) => route.abort());
  await openAllocate(page, {Address: ip(40), Description: 'typed'});
  await page.keyboard.press('Enter');
  await alert(dialog(page), 'Retrying');
  await page.keyboard.type(' too late');
  checkEqual(await valueOf(dialog(page), 'Description'), 'typed');
  await submit(page, 'Cancel');
  await page.getByText('the change may have been made').waitFor();
  const calls = await page.evaluateHandle(() => {
    const [send, methods] = [window.fetch, []];
    window.fetch = (address, request) => methods.push(request?.method) && send(address, request);
    return methods;
  });
  await page.clock.runFor(10_000);
  check(!(await calls.jsonValue()).includes('POST'), 'the write was sent again');
}, at());

await flow('Cancel during the dry run prevents the write', async (page) => {
  await openAllocate(page, {Address: ip(41)});
  const gate = await page.evaluateHandle(() => {
    const [send, state] = [window.fetch, {posts: 0}];
    const opened = new Promise((done) => (state.open = done));
    window.fetch = async (address, request) => {
      if (request?.method !== 'POST' || ++state.posts > 1) return send(address, request);
      await opened;
      return {ok: true, headers: new window.Headers(), text: async () => ''};
    };
    return state;
  });
  await press(dialog(page), 'Allocate');
  await until('the dry run is sent', () => gate.evaluate(({posts}) => posts === 1));
  await submit(page, 'Cancel');
  await gate.evaluate(({open}) => open());
  checkEqual(await gate.evaluate(({posts}) => posts), 1);
}, at());

const former = await allocate(50,
    {hostname: 'old-db', mac, metadata: {'dns.aliases': 'sql', tenant: 'Acme'}});
await api(`allocations/${former.id}/release`, {});
await flow('Allocate this address starts empty, and shows all values that it offers',
    async (page) => {
  const filled = () => dialog(page).locator('input:visible').evaluateAll(
      (all) => all.map(({value}) => value).filter(Boolean));
  await press(sheet(page), 'Allocate this address');
  await press(dialog(page), 'Use the values of old-db');
  checkEqual(await filled(), ['old-db', ip(50), mac, 'Acme', 'dns.aliases', 'sql']);
  await discard(page);
  await press(sheet(page), 'Allocate this address');
  await checkAccessible(page, 'dialog');
  await press(dialog(page), 'Allocate');
  await submit(page, 'Allocate anyway');
  const made = await holder(50);
  checkEqual([made.hostname, made.mac, ...Object.keys(made.metadata ?? {})].filter(Boolean), []);
}, at(50));

await allocate(55, {tags: ['Old'], owner: 'ops', metadata: {tenant: 'Acme'}});
await allocate(56);
await flow('Edit selected clears fields, ignores the case of tags, and counts its changes',
    async (page) => {
  for (const said of ['Saved 1 address. 1 address needed no change.', 'Nothing was changed']) {
    for (const host of [55, 56]) await page.getByLabel(`Select ${ip(host)}`).check();
    await press(page, 'Edit selected');
    await enter(dialog(page), {'Remove tags': 'old', Role: ''});
    for (const name of ['Owner', 'Tenant']) await dialog(page).getByLabel(`Clear ${name}`).check();
    await submit(page, 'Save');
    await page.locator('.toast').getByText(said).waitFor();
  }
  const {tags, owner, metadata} = await holder(55);
  checkEqual([tags, owner || '', metadata ?? {}], [[], '', {}]);
}, {hash: `#/vrf/${vrf}/net/${cidr}?addresses.filter=ip%3D${ip(55)}-56`});

await allocate(60, {ttl: 3600});
await flow('a lease cannot end in the past, and a duration needs its unit', async (page) => {
  await press(sheet(page), 'Edit');
  await enter(sheet(page), {'Lease ends': '2020-01-02T03:04'});
  await press(sheet(page), 'Save');
  await alert(sheet(page), '2020-01-02 03:04 is in the past');
  await enter(sheet(page), {'Lease ends': '2030-01-02T03:04'});
  await press(sheet(page), 'Save');
  await page.getByText(`Saved ${ip(60)}`).waitFor();
  await pick(sheet(page), 'Renew');
  await enter(dialog(page), {'New lease duration': '8'});
  await press(dialog(page), 'Renew');
  await alert(dialog(page), 'needs a unit, as in 8 min, 8 h or 8 d');
  check((await holder(60)).expires_at.startsWith('2030-01-0'), 'the lease has changed');
}, at(60));

await allocate(70, {hostname: 'printer'});
await api('observations', {vrf, trust: true,
  hosts: [{ip: ip(71), mac: '02:00:00:00:57:71', hostname: 'printer'}]});
await flow('Adopt asks about a hostname that the network already has', async (page) => {
  await press(page, 'Adopt this host');
  await dialog(page).getByText(`The hostname printer is in use in ${cidr} at ${ip(70)}.`).waitFor();
  checkEqual(await holder(71), null);
  await submit(page, 'Adopt anyway');
  await page.getByText(`Adopted ${ip(71)}`).waitFor();
}, at(71));
