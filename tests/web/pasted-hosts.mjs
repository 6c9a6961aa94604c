// Tests how Paste hosts reads its lines, and what it asks about them.
import {api, flow} from './browser.mjs';
import {checkAccessible, checkEqual, dialog, discard, enter, pane, pick, press, submit, untilEqual}
  from './steps.mjs';

const [vrf, cidr] = ['pasted', '10.58.0.0/24'];
const ip = (host) => `10.58.0.${host}`;
const options = {hash: `#/vrf/${vrf}/net/${cidr}`};
await api('vrfs', {name: vrf});
const {id} = await api('networks', {vrf, cidr, gateway: ip(1), quarantine_seconds: 3600});
const allocate = (host, hostname) => api('allocations', {network_id: id, ip: ip(host), hostname});
const release = async (host) => api(`allocations/${(await allocate(host)).id}/release`, {});
const namedLines = async (page) =>
  (await dialog(page).getByRole('alert').textContent()).match(/(?<=Line )\d+/g)?.map(Number);

async function paste(page, ...lines) {
  await pick(pane(page), 'Paste hosts');
  await enter(dialog(page), {Hosts: lines.join('\n')});
  await press(dialog(page), 'Preview');
}

await allocate(9, 'taken');
await flow('Paste hosts lists every mistyped or refused line at once', async (page) => {
  const typos = ['10.58.0.5O', '10.58.0.50.', '10.58.O.50', '10.58..50', '1x.58.0.50', '10.58.0',
    '10.58.0.50:80', '10.58.0.50-60', '10.58. 0.50', '.5O', '.50.', '2001:db8::g', '10.58.0.256',
    '00:00:5e:00:53', '00:00:5e:00:53:0g', '00-00-5e-00-53', 'aa-bb-cc-dd-ee-fg', '0000.5e00.530',
    '0000-5e00-53O1', '00005e00530', '00-00-5e-0053-01', '"open'];
  const lines = [ip(9), ...typos, '10.59.0.1'].map((cell, i) => `host-${i}, ${cell}`);
  await paste(page, ...lines, 'good');
  await untilEqual(() => namedLines(page), lines.map((_, i) => i + 1));
  await checkAccessible(page, 'dialog');
  await enter(dialog(page), {Hosts: `a,.20\nb,${ip(20)}\nc ${ip(21)} Shop\nd,10.59.0.0/28\n22,e`});
  await press(dialog(page), 'Preview');
  for (const text of [`Line 2: ${ip(20)} is already in line 1.`, `Line 3: ${ip(21)} is not in a`,
    'Line 4: 10.59.0.0/28 is not inside', 'Line 5: "22" is neither'])
    await dialog(page).getByRole('alert').getByText(text).waitFor();

  // This calls the reader directly, because each preview would take a second.
  const read = (text) => page.evaluate(async (request) => {
    const {readLines} = await import(new URL('addresses/paste-lines.js', document.scripts[0].src));
    const {lines: found, problems} = await readLines(...request);
    return [...found.map(({choice, name, description}) => [choice.ip, name, description].join('|')),
      ...problems.map(({line}) => line)];
  }, [text, cidr]);
  for (const [text, ...expected] of [
    [`a ${ip(79)}\nb ${ip(80)} Shop, first floor`, `${ip(79)}|a|`, `${ip(80)}|b|Shop, first floor`],
    ['Hostname,IP Address\nsw2,74\nsw3,\nsw4,dhcp', `${ip(74)}|sw2|`, '|sw3|', 4],
    ['Name,IP,MAC\na,.5,unknown\nb,-,n/a\nc,.6,00-11', `${ip(5)}|a|`, '|b|', 4],
    [`Host,Description\na,firmware 7.0.1.2\nb,at ${ip(8)}`, '|a|firmware 7.0.1.2', 3],
    ['Name,Address,Hostname,IP\nDesk,1 High St,a,.5', `${ip(5)}|a|Desk 1 High St`],
    ['Host name IP address\nsw2 74', `${ip(74)}|sw2|`],
    [`Gateway;Name;IP\n${ip(1)};a;.7`, `${ip(7)}|a|${ip(1)}`],
    ['#\tDescription\tName\n7\tHall\ta\n8\t\t', '|a|Hall'],
    ['# Rack 1\n1,a\n2,b', '|a|', '|b|'], ['5 a .5\n9 b .6', `${ip(5)}|a|`, `${ip(6)}|b|`],
    ['1\ta\t.5\n2\t\t.6', `${ip(5)}|a|`, `${ip(6)}||`],
    ['Rechnername;IP-Adresse;Beschreibung\na;.5;Flur', `${ip(5)}|a|Flur`],
    ['Location\tIP\nHall\t.5', `${ip(5)}||Hall`], ['Ort,Gerätename\nFlur,a', '|a|Flur'],
    ['srv1, server\npc1, desk', '|srv1|server', '|pc1|desk'], ['FQDN\na.test', '|a.test|'],
    ['dns, name server', '|dns|name server'], ['nas\tnotes', '|nas|notes'],
    ['Switch,IP,Location\nsw1,.5,Hall', `${ip(5)}|sw1|Hall`], ['IP,Router\n.5,r', `${ip(5)}|r|`],
    ['printer\nrouter', '|printer|', '|router|'], ['server, first floor', '|server|first floor'],
    ['Mac mini\nprinter', '|Mac|mini', '|printer|'],
    ['Second floor\t\nName\tIP\na\t.5', `${ip(5)}|a|`],
    ['Hall screen\t.5\nb .6', `${ip(5)}|Hall screen|`, 2], [`a, behind ${ip(1)}`, 1]])
    checkEqual(await read(text), expected);
  await discard(page);
}, options);

await flow('Paste hosts reads headers, quotation marks and names with digits', async (page) => {
  const names = ['de-dc1-a1-r2-01', 'dc01-ap01-0001', '10.1.2.3.example.com', 'sw1.2.3', 'cafe'];
  await paste(page, 'Rack,Hostname,IP address,Remark', 'R1,web,.50,"Shop; ""new"", 19"" rack"',
      ...names, ',pc,.70,behind-10.58.0.1', ',phone,.80,gateway is 10.58.0.1');
  await dialog(page).getByText('Line 1 was skipped as the header.').waitFor();
  await submit(page, 'Allocate');
  const made = await api(`allocations?network_id=${id}`);
  checkEqual(made.map((one) => `${one.ip} ${one.hostname} ${one.description}`.trim()).sort(), [
    `${ip(50)} web R1 Shop; "new", 19" rack`, ...names.map((name, i) => `${ip(51 + i)} ${name}`),
    `${ip(70)} pc behind-10.58.0.1`, `${ip(80)} phone gateway is 10.58.0.1`, `${ip(9)} taken`]);
}, options);

await release(100);
await flow('Continue anyway covers only the lines that it names', async (page) => {
  await paste(page, 'a .100', 'b .101', 'c .255', 'taken .102');
  await untilEqual(() => namedLines(page), [1, 3, 4]);
  await release(101);
  await press(dialog(page), 'Continue anyway');
  await untilEqual(() => namedLines(page), [1, 2, 3, 4]);
  await enter(dialog(page), {Hosts: 'a .100\nd .103'});
  await press(dialog(page), 'Preview');
  await press(dialog(page), 'Continue anyway');
  await page.getByRole('dialog', {name: /^Add 2 hosts/}).waitFor();
  await release(103);
  await press(dialog(page), 'Allocate');
  await dialog(page).getByRole('alert').getByText(/10\.58\.0\.103 is in quarantine/).waitFor();
  await discard(page);
}, options);
