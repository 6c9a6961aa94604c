// The web UI decides the same with and without a proxy that replaces all errors and warnings.
import {api, flow, until, way} from './browser.mjs';
import {checkEqual, dialog, enter, pane, press, submit, visit} from './steps.mjs';

const {secret: expired} = await api('tokens', {name: 'short-lived', role: 'editor', ttl: 1});

for (const [index, start] of [way.api, way.url].entries()) {
  const isReplaced = start === way.url;
  const how = isReplaced ? 'with replaced texts' : 'with the real texts';
  const ip = (last) => `10.191.${index}.${last}`;
  const cidr = `${ip(0)}/24`;
  const at = (place, more) => ({start, hash: `#/vrf/default/${place}`, ...more});
  const mac = '02:00:00:00:91:01';
  const {id} = await api('networks', {cidr});
  await api('allocations', {cidr, hostname: 'printer', mac});
  await api(`networks/${id}/reservations`, {start: ip(100), end: ip(110)});

  await flow(`a refusal names the holder or offers an override, ${how}`, async (page) => {
    const alert = dialog(page).getByRole('alert');
    await pane(page).getByRole('button', {name: /^Allocate/}).click();
    await enter(dialog(page), {Address: ip(1), Hostname: 'pc'});
    await press(dialog(page), 'Allocate');
    await alert.getByText('(printer)').waitFor();
    checkEqual((await alert.textContent()).includes('Lorem ipsum'), isReplaced);
    checkEqual(await alert.getByRole('button').count(), 0);
    await enter(dialog(page), {Address: ip(100)});
    await press(dialog(page), 'Allocate');
    await submit(page, 'Allocate anyway');
    checkEqual((await api(`addresses/${ip(100)}`)).allocation.hostname, 'pc');
  }, at(`net/${cidr}`));

  await flow(`an accepted objection is not repeated as a warning, ${how}`, async (page) => {
    const checkNoWarning = async (name) => checkEqual(/Lorem|already used|only in case/.exec(
        await page.locator('.toast p', {hasText: name}).textContent()), null);
    await pane(page).getByRole('button', {name: /^Allocate/}).click();
    await enter(dialog(page), {Address: ip(7), 'MAC address': mac});
    await press(dialog(page), 'Allocate');
    await submit(page, 'Allocate anyway');
    await checkNoWarning(ip(7));

    await api('labels', {kind: 'site', name: `Ely${index}`});
    await visit(page, 'Sites');
    await press(page, 'Add a site');
    await enter(dialog(page), {Name: `ELY${index}`});
    await press(dialog(page), 'Create');
    await submit(page, 'Create anyway');
    await checkNoWarning(`ELY${index}`);
  }, at(`net/${cidr}`));

  await api(`networks/${id}`, {description: 'first', tags: ['early']}, 'PATCH');
  await api(`networks/${id}`, {description: 'second'}, 'PATCH');
  await flow(`a refused undo shows the later change, ${how}`, async (page) => {
    await press(page.getByRole('row', {name: 'early'}), 'Undo');
    await dialog(page).getByText(`${cidr} was changed again (description).`).waitFor();
    await dialog(page).getByText(/^Last change: admin/).waitFor();
    await submit(page, 'OK');
  }, at(`history/${cidr}`));

  await flow(`an expired token and a wrong one get different advice, ${how}`, async (page) => {
    await until('the token has expired', async () => (await fetch(`${way.api}/api/v1/whoami`,
        {headers: {Authorization: `Bearer ${expired}`}})).status === 401);
    for (const [secret, text] of [[expired, 'has expired'], ['ipam_wrong', 'is not valid']]) {
      await enter(dialog(page), {Token: secret});
      await press(dialog(page), 'Sign in');
      await page.getByRole('alert').getByText(`This token ${text}.`).waitFor();
    }
  }, at(`net/${cidr}`, {storageState: {cookies: [], origins: []}}));
}
