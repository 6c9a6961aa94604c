// The forms that add a network and allocate an address, on a small laptop and on a phone.
import {api, check, flow, heading, until} from './browser.mjs';
import {boxOf, checkEqual, dialog, discard, enter, pane, press, submit} from './steps.mjs';

/** Waits until a text of the dialog can be seen without scrolling. */
const inView = (page, text) => until(`"${text}" is in view`, () =>
  dialog(page).getByText(text).evaluate((element) => {
    const {x, y, width, height} = element.getClientRects()[0] ?? {};
    return width && element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  }));

for (const [vrf, width, height] of [['laptop', 1280, 650], ['phone', 375, 667]]) {
  const at = (place) => ({hash: `#/vrf/${vrf}/${place}`, viewport: {width, height}});
  const gatewayOf = async (cidr) =>
    (await api(`networks?vrf=${vrf}&cidr=${cidr}`))[0].gateway ?? null;
  await api('vrfs', {name: vrf});
  await api('networks', {vrf, cidr: '10.76.0.0/16'});

  await flow(`"Add subnet" takes a CIDR inside its network, on a ${vrf}`, async (page) => {
    await press(pane(page), 'Add subnet');
    await inView(page, 'This creates 1 subnet');
    await enter(dialog(page), {'CIDR or size': '10.77.50.0/24'});
    await press(dialog(page), 'Create');
    await inView(page, 'is not inside');
    await submit(page, 'Create', {'CIDR or size': '10.76.50.0/24', Gateway: 'Last'});
    await heading(page, '10.76.50.0/24');
    checkEqual(await gatewayOf('10.76.50.0/24'), '10.76.50.254');
  }, at('net/10.76.0.0/16'));

  for (const [cidr, gateway] of [['10.76.0.0/24', '10.76.0.1'], ['10.76.16.0/20', null]])
    await flow(`"Add a network" takes the size of ${cidr}, on a ${vrf}`, async (page) => {
      await pane(page).locator('.page-head .first').click();
      await enter(dialog(page), {'CIDR or size': cidr.slice(-3), 'Parent network': '10.76.0.0/16'});
      await inView(page, `This creates 1 subnet: ${cidr}`);
      await submit(page, 'Create');
      checkEqual(await gatewayOf(cidr), gateway);
    }, at('networks'));

  await flow(`the form proposes no host as a gateway, on a ${vrf}`, async (page) => {
    await api('allocations', {vrf, cidr: '10.76.0.0/16', ip: '10.76.60.1', hostname: 'db-01'});
    await press(pane(page), 'Add subnet');
    await inView(page, 'This creates 1 subnet');
    await enter(dialog(page), {'CIDR or size': '10.76.60.0/24'});
    await press(dialog(page), 'Create');
    await inView(page, 'takes over 1 host');
    await submit(page, 'Create anyway');
    checkEqual(await gatewayOf('10.76.60.0/24'), null);
  }, at('net/10.76.0.0/16'));

  await flow(`the form proposes no gateway around a subnet, on a ${vrf}`, async (page) => {
    await api('networks', {vrf, cidr: '10.76.70.0/24'});
    await press(pane(page), 'Add subnet');
    await inView(page, 'This creates 1 subnet');
    await submit(page, 'Create', {'CIDR or size': '10.76.70.0/23'});
    checkEqual(await gatewayOf('10.76.70.0/23'), null);
  }, at('net/10.76.0.0/16'));

  await flow(`the form names a gateway that is in the way, on a ${vrf}`, async (page) => {
    const divide = async () => {
      await page.keyboard.press('c');
      await enter(dialog(page), {'CIDR or size': '/25', 'Number of subnets': '2'});
    };
    await heading(page, '10.76.0.0/24');
    await divide();
    await inView(page, 'clear its gateway');
    await discard(page);
    await page.keyboard.press('e');
    await submit(page, 'Save', {Gateway: ''});
    await divide();
    await inView(page, '1 address is vacated');
    await press(dialog(page), 'Create');
    await press(dialog(page), 'End the vacated state');
    await press(page.getByRole('dialog', {name: 'End the vacated state'}), 'End now');
    await inView(page, 'This creates 2 subnets');
  }, at('net/10.76.0.0/24'));

  const {id} = await api('networks', {vrf, cidr: '10.78.0.0/24'});
  await flow(`each way to the router's address stops the form, on a ${vrf}`, async (page) => {
    await press(page, 'Allocate this address');
    for (const Address of ['', '10.78.0.0/28', '.1']) {
      await enter(dialog(page), {Address});
      await page.keyboard.press('Enter');
      await inView(page, 'Allocate anyway');
      await inView(page, 'This subnet has no gateway');
    }
    await discard(page);
    checkEqual(await api(`allocations?network_id=${id}`), []);
    await press(page, 'Allocate this address');
    await press(dialog(page), 'Allocate');
    await press(dialog(page), 'Record 10.78.0.1 as the gateway');
    await submit(page, 'Allocate 10.78.0.2');
    await heading(page, '10.78.0.2');
    await page.keyboard.press('Escape'); // On a phone, the panel covers the network's buttons.
    await page.getByRole('complementary').waitFor({state: 'hidden'});
    await page.keyboard.press('a');
    await enter(dialog(page), {Address: '.1'});
    await page.keyboard.press('Enter');
    await inView(page, '10.78.0.1 is the gateway');
  }, at('net/10.78.0.0/24?sel=10.78.0.1'));

  await flow(`a success message covers no button of a selection, on a ${vrf}`, async (page) => {
    await pane(page).locator('.page-head .first').click();
    await submit(page, 'Allocate');
    await page.locator('.toast .undo').waitFor();
    await page.getByRole('complementary').waitFor();
    await page.keyboard.press('Escape');
    await pane(page).getByLabel('Select all').click();
    const bulk = pane(page).locator('.bulk');
    const [toast, bar] = [await boxOf(page.locator('.toast')), await boxOf(bulk)];
    check(toast.height > 0 && toast.y + toast.height < bar.y, `the message is at ${toast.y}`);
  }, at('net/10.78.0.0/24'));
}
