// The Cluster screen at a follower, node 1, while nodes are killed, frozen, cut off and restarted.
import {api, check, flow, heading, servers, until, url} from './browser.mjs';
import {backUp, cutOff, elect, kill, killAll, reconnect, signal, start} from './relayed-nodes.mjs';
import {checkAccessible} from './steps.mjs';

const updateMsMax = 5000;
const [safe, atRisk, paused] =
  ['One node can fail', 'One more failure pauses changes', 'Changes are paused'];
const card = (page, id) => page.getByRole('region', {name: `Node ${id}`, exact: true});
const badge = (page, name) => page.getByRole('banner').getByRole('link', {name, exact: true});

async function saveScreenshots(page, name) {
  for (const [width, height] of [[390, 844], [1366, 760]])
    for (const colorScheme of ['dark', 'light']) {
      await page.setViewportSize({width, height});
      await page.emulateMedia({colorScheme});
      await page.screenshot({path: `${servers.screenshots}/${name}-${width}-${colorScheme}.png`});
    }
}

/** Causes an event, and waits for the headline and for the states of the three nodes. */
async function after(page, name, act, headline, states) {
  const begin = Date.now();
  await act();
  const wanted = new RegExp(`^${headline},${states}$`);
  await until(`${name}: ${wanted}`, async () =>
    wanted.test((await page.locator('.verdict h2, .node .state').allTextContents()).join()));
  const ms = Date.now() - begin;
  console.log(`   ${name}: ${ms} ms`);
  check(ms <= updateMsMax || !servers.isTimed, `${name} was shown after ${ms} ms`);
  if (servers.screenshots) await saveScreenshots(page, name);
}

[1, 2, 3].forEach(start);
await elect(2);

await flow('the screen follows each failure and recovery', async (page) => {
  const recovers = (name, act) => after(page, name, act, safe, 'Up,Up,Up');
  await badge(page, '3 of 3 nodes').click();
  await heading(page, safe);
  await elect(2);
  await card(page, 2).getByText('Leader', {exact: true}).waitFor();
  await card(page, 3).getByText('Up to date').waitFor();
  await page.getByText('None reported').waitFor();
  await backUp(3);
  await page.getByRole('region', {name: 'Last backup'}).locator('time').waitFor();

  await after(page, 'frozen', () => signal(3, 'SIGSTOP'), atRisk, 'Up,Up,(Silent|Down)');
  await badge(page, '2 of 3 nodes').waitFor();
  await api('networks', {cidr: '10.74.0.0/24'});
  await card(page, 3).getByText(/^\d+ entr(y|ies) behind$/).waitFor();
  await checkAccessible(page, 'body');
  await recovers('thawed', () => signal(3, 'SIGCONT'));
  await elect(2);
  await after(page, 'cut-off', () => cutOff(3), atRisk, 'Up,Up,(Silent|Down)');
  await recovers('reconnected', reconnect);

  await elect(2);
  await after(page, 'leader-killed', () => kill(2), atRisk, 'Up,Down,Up');
  await card(page, 2).getByText('Start or restart the node').waitFor();
  await card(page, 2).getByText('Progress unknown').waitFor();
  await page.getByText(`leads in term ${(await api('cluster/status')).term}: `).waitFor();
  await elect(3);
  await recovers('restarted', () => start(2));
  await after(page, 'leader-frozen', () => signal(3, 'SIGSTOP'), atRisk, 'Up,Up,(Silent|Down)');
  await recovers('leader-thawed', () => signal(3, 'SIGCONT'));

  await elect(2);
  await after(page, 'self-cut-off', () => cutOff(1), paused, 'Up(,(Silent|Down)){2}');
  await page.getByText('Node 1 has no fresh view from a leader').waitFor();
  await page.getByText('No leader: node 2 ').waitFor();
  await recovers('self-reconnected', reconnect);
  const isOld = ['Node 1 is not responding', 'No response,Was up,Was up'];
  await after(page, 'self-frozen', () => signal(1, 'SIGSTOP'), ...isOld);
  await recovers('self-thawed', () => signal(1, 'SIGCONT'));
  await after(page, 'self-killed', () => kill(1), ...isOld);
  await page.getByText('open the web UI of another node').waitFor();
  await recovers('self-restarted', () => start(1));

  await after(page, 'quorum-lost', () => Promise.all([2, 3].map(kill)), paused, 'Up,Down,Down');
  await page.goto(`${url}/#/vrf/default/cluster`);
  await page.reload();
  await heading(page, paused);
  await page.getByText('was elected leader').first().waitFor();
  await page.setViewportSize({width: 320, height: 700});
  check(await page.evaluate(() => [...document.querySelectorAll('.page, .node')].every((one) =>
    one.scrollWidth <= one.clientWidth)), 'the screen is wider than a phone');
}, {isAlone: true});
await killAll();
