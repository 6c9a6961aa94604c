// Tests that an import does what its preview has shown, with the choices that the user has made.
import {api, check, flow} from './browser.mjs';
import {answer, checkEqual, dialog, press, submit, upload} from './steps.mjs';

const vrf = 'confirmed-imports';
const options = {hash: `#/vrf/${vrf}/networks`};
await api('vrfs', {name: vrf});
const {id} = await api('networks', {vrf, cidr: '10.56.0.0/24'});
const holder = async (host) => (await api(`addresses/10.56.0.${host}?vrf=${vrf}`)).allocation;
const settled = (page) => page.locator('.import .result:not([aria-busy]) > *').first().waitFor();

async function choose(page, name, value) {
  await page.getByRole('combobox', {name, exact: true}).selectOption(value);
  await settled(page);
}

await flow('an import shows its preview again if a host was allocated meanwhile', async (page) => {
  await upload(page, 'hosts.csv', 'ip,hostname\n10.56.0.5,mine\n');
  await choose(page, 'If a record exists', 'update');
  await page.getByText('1 allocation will be created').waitFor();
  await api('allocations', {network_id: id, ip: '10.56.0.5', hostname: 'theirs'});
  await press(dialog(page), 'Import');
  await dialog(page).getByRole('alert').getByText('has changed since the preview').waitFor();
  await page.getByText('1 allocation will be updated').waitFor();
  checkEqual((await holder(5)).hostname, 'theirs');
  await submit(page, 'Import');
  await page.locator('.toast').getByText(/Row 2: .*replaces the hostname "theirs"/).waitFor();
}, options);

await flow('the preview and the result warn of a corrected address', async (page) => {
  await upload(page, 'hosts.csv', 'ip,hostname\n10.56.0.6,mine\n');
  await dialog(page).getByText('is already used by 10.56.0.5').waitFor();
  const link = {name: 'Open 10.56.0.5'};
  checkEqual(await dialog(page).getByRole('link', link).getAttribute('target'), '_blank');
  await submit(page, 'Import');
  await page.locator('.toast').getByText('is already used by 10.56.0.5').waitFor();
  await page.locator('.toast').getByRole('link', link).click();
  await page.waitForURL(/sel=10\.56\.0\.5/);
}, options);

await flow('an import asks about each column with free addresses', async (page) => {
  await upload(page, 'hosts.csv', 'IP,Hostname,iLO,VIP,DNS,Gateway\n' +
    '10.56.0.20,app,10.56.0.21,10.56.0.22,10.56.0.23,10.56.0.1\n');
  const question = (header) => page.getByRole('group', {name: `Addresses in ${header}`});
  for (const [header, choice] of [['iLO', 'Allocate to the hosts'], ['DNS', 'Store as text'],
    ['VIP', 'Treat as gateways'], ['Gateway', 'Treat as gateways']]) {
    await question(header).waitFor();
    check(await dialog(page).getByRole('button', {name: 'Import', exact: true}).isDisabled(),
        `the import is possible before ${header} is mapped`);
    await press(question(header), choice);
    await question(header).waitFor({state: 'detached'});
  }
  await submit(page, 'Import');
  checkEqual((await holder(21)).hostname, 'app');
  const statuses = await Promise.all([1, 22, 23].map(
      async (host) => (await api(`addresses/10.56.0.${host}?vrf=${vrf}`)).status === 'free'));
  checkEqual(statuses, [false, false, true]);
}, options);

await flow('the choices of columns survive another encoding or format, and Back asks',
    async (page) => {
  await upload(page, 'hosts.csv',
      Buffer.from('IP,Hostname,Private,Gr\xf8\xe6e\n10.56.0.7,pc,one,two\n', 'latin1'));
  await choose(page, 'Encoding', 'windows-1252');
  for (const header of ['Private', 'Grøæe']) await choose(page, header, 'ignore');
  await choose(page, 'Encoding', 'windows-1250');
  for (const format of ['hosts', 'csv']) await choose(page, 'Format', format);
  await page.getByRole('combobox', {name: 'Grřće'}).waitFor();
  await press(dialog(page), 'Back');
  await answer(page, 'Keep editing');
  await submit(page, 'Import');
  const stored = JSON.stringify(await holder(7));
  check(stored.includes('"pc"') && !/"one"|"two"/.test(stored), stored);
}, options);
