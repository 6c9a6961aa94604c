// Tests failures: the leader dies between a click and the response, or a script fails to load.
import {api, check, flow, heading, spawnNode, way} from './browser.mjs';
import {dialog, press} from './steps.mjs';

const {nodes} = way;
const restarted = [];
const restart = (node) => restarted.push(spawnNode(node));
const leader = async () => nodes[(await api('cluster/status')).leader_id];
await api('networks', {cidr: '10.12.0.0/24', gateway: '10.12.0.254'});

const allocate = async (page, ip, name, beforeSending = () => {}) => {
  await page.getByRole('button', {name: `Allocate ${ip}`}).click();
  await page.getByLabel('Hostname').fill(name);
  beforeSending();
  return press(dialog(page), 'Allocate');
};
const checkOnce = async (name) => {
  const found = await api(`allocations?hostname=${name}&all=true`);
  check(found.length === 1, `there are ${found.length}`);
};

await flow('another node leads between click and answer: one allocation', async (page) => {
  const {pid, ...node} = await leader();
  // The stopped node receives the request but never responds.
  await allocate(page, '10.12.0.1', 'other-node', () => process.kill(pid, 'SIGSTOP'));
  process.kill(pid, 'SIGKILL');
  await heading(page, '10.12.0.1');
  await checkOnce('other-node');
  restart(node);
}, {hash: '#/vrf/default/net/10.12.0.0/24'});

const first = await leader();
await flow('the node of the page dies between click and answer: one allocation, and it is said',
    async (page) => {
  await heading(page, '10.12.0.0/24');
  await allocate(page, '10.12.0.2', 'same-node', () => process.kill(first.pid, 'SIGSTOP'));
  process.kill(first.pid, 'SIGKILL');
  await page.getByRole('alert').getByText('No response yet').waitFor();
  restart(first);
  await heading(page, '10.12.0.2');
  await page.getByText('The request succeeded after a retry').waitFor();
  await checkOnce('same-node');
}, {hash: '#/vrf/default/net/10.12.0.0/24', start: first.url});

await flow('the code of a screen that did not come is asked for again', async (page) => {
  await page.route('**/sheet.js', (route) => route.abort());
  const lost = page.waitForEvent('requestfailed', (request) => request.url().endsWith('sheet.js'));
  await page.reload();
  await lost;
  await allocate(page, '10.12.0.3', 'second-try');
  await heading(page, '10.12.0.3');
}, {hash: '#/vrf/default/net/10.12.0.0/24', isAlone: true});

for (const files of ['**/ui/**', '**/place.js'])
  await flow(`a sentence replaces the page if ${files} is missing`, async (page, noise) => {
    const sentence = page.getByText('The web UI has not loaded');
    await heading(page, '10.12.0.0/24');
    check(await sentence.count() === 0, 'the loaded page has the sentence');
    await page.route(files, (route) => route.fulfill({status: 404}));
    await page.reload();
    await sentence.waitFor();
    await page.unroute(files);
    await page.reload();
    await heading(page, '10.12.0.0/24');
    noise.length = 0;
  }, {hash: '#/vrf/default/net/10.12.0.0/24', isAlone: true,
    notLimited: 'The files of the web UI need no sign-in.'});

for (const node of restarted) node.kill('SIGKILL');
