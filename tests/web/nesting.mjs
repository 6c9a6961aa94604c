// The questions about networks that would nest with a LAN.
import {api, flow} from './browser.mjs';
import {checkEqual, dialog, discard, enter, pane, pick, press, submit} from './steps.mjs';

const vrf = 'nesting';
await api('vrfs', {name: vrf});
const lan = await api('networks', {vrf, cidr: '10.1.30.0/24', gateway: 'first', vlan: 930,
  metadata: {site: 'Nesting'}});
await api('allocations', {network_id: lan.id, ip: '10.1.30.65'});
const atLan = {hash: `#/vrf/${vrf}/net/${lan.cidr}`};
const alert = (page) => dialog(page).getByRole('alert');
const subnets = () => api(`networks/${lan.id}/children`);

await flow('a subnet that takes hosts from a LAN needs a confirmation', async (page) => {
  await pick(pane(page), 'Add subnet');
  await enter(dialog(page), {'CIDR or size': '10.1.30.64/26', Gateway: '', Site: ''});
  await press(dialog(page), 'Create');
  await alert(page).getByText('inside the LAN 10.1.30.0/24, and takes over 1 host').waitFor();
  checkEqual(await subnets(), []);
  await submit(page, 'Create anyway');
  const [subnet] = await subnets();
  checkEqual([subnet.cidr, subnet.metadata?.site], ['10.1.30.64/26', undefined]);
  await api(`networks/${subnet.id}?allocations=to_parent`, null, 'DELETE');
}, atLan);

await flow('a subnet with another VLAN is forced only after its question', async (page) => {
  const forced = [];
  page.on('request', (request) => request.postData()?.includes('"force"') && forced.push(request));
  await pick(pane(page), 'Add subnet');
  await enter(dialog(page), {'CIDR or size': '10.1.30.64/26', Gateway: '', VLAN: '940'});
  await press(dialog(page), 'Create');
  await alert(page).getByText('(VLAN 940) would lie inside 10.1.30.0/24 (VLAN 930)').waitFor();
  checkEqual([forced.length, await subnets()], [0, []]);
  await submit(page, 'Create anyway');
  checkEqual((await subnets()).map(({metadata}) => metadata.vlan), ['940']);
}, {...atLan, isAlone: true});

await api('networks', {vrf, cidr: '10.1.31.0/24', gateway: 'first'});
await flow('a LAN that would grow over its neighbor asks first', async (page) => {
  await press(pane(page), 'Edit');
  await enter(dialog(page), {CIDR: '10.1.30.0/23'});
  await press(dialog(page), 'Save');
  await alert(page).getByText('would cover 10.1.31.0/24 (gateway 10.1.31.1)').waitFor();
  await discard(page);
  checkEqual((await api(`networks/${lan.id}`)).cidr, lan.cidr);
}, atLan);
