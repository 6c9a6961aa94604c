// The web UI on a cluster that loses one node, then its quorum, and then recovers.
import {api, check, flow, heading, live, until, way} from './browser.mjs';
import {checkAccessible, checkEqual, visit} from './steps.mjs';

const cidr = '10.73.0.0/24';
const {id} = await api('networks', {cidr});
await api('allocations', {network_id: id, ip: '10.73.0.5', hostname: 'core-router'});
const others = Object.values(way.nodes).filter((node) => node.url !== way.url);
const health = (page, name) => page.getByRole('banner').getByRole('link', {name, exact: true});
const signal = (name, nodes) => nodes.forEach(({pid}) => process.kill(pid, name));

await flow("without a quorum, the page shows the node's data and no write", async (page) => {
  await health(page, '3 of 3 nodes').waitFor();
  const allocate = page.getByRole('button', {name: 'Allocate 10.73.0.1'});
  try {
    signal('SIGSTOP', others);
    await health(page, 'Read-only').waitFor();
    await page.reload();
    await page.getByRole('row', {name: 'core-router'}).click();
    await heading(page, '10.73.0.5');
    const banner = page.getByRole('status').filter({hasText: 'Changes are paused'});
    await banner.getByText('This data is less than a minute old.').waitFor();
    await health(page, 'Read-only').waitFor();
    check(await allocate.isDisabled(), 'the button is enabled');
    check(/^Changes (need|are paused)/.test(await allocate.getAttribute('title')), 'no reason');
    await page.keyboard.press('a');
    await checkAccessible(page, 'body');
    checkEqual(await page.getByRole('dialog').count(), 0);

    await page.getByRole('combobox', {name: 'Search'}).fill('core-router');
    await page.getByRole('option', {name: '10.73.0.5'}).waitFor();
    for (const [name, text] of [['Activity', 'core-router'], ['Networks', '10.73.0.0/24']]) {
      await visit(page, name);
      await heading(page, name);
      await page.getByRole('main').getByText(text).first().waitFor();
    }
    await visit(page, 'System');
    await page.getByText('A backup needs a quorum').waitFor();
    check(await page.getByRole('button', {name: 'Download backup'}).isDisabled(), 'it is enabled');
    // The quorum can also be lost between the last health check and the click.
    const sent = page.waitForRequest(/cluster\/backup/);
    await page.evaluate(async () => {
      const {download} = await import(new URL('core/api.js', document.scripts[0].src));
      download('POST', 'cluster/backup', 'backup.db').catch(() => {});
    });
    checkEqual(new URL((await sent).url()).search, '');
    checkEqual((await (await sent).response()).status(), 503);
    await health(page, 'Read-only').click();
    await until('no frozen node is called up',
        async () => await page.locator('.node').getByText('Up', {exact: true}).count() === 1);
    for (let i = 0; i < 4; ++i) await page.goBack();
  } finally {
    signal('SIGCONT', others);
  }
  await health(page, '3 of 3 nodes').waitFor();
  await until('the button is enabled', () => allocate.isEnabled());
  checkEqual(await page.getByText('Changes are paused').count(), 0);
  await live(page);
  await api('allocations', {network_id: id, ip: '10.73.0.6', hostname: 'afterwards'});
  await page.getByRole('row', {name: 'afterwards'}).waitFor();
}, {hash: `#/vrf/default/net/${cidr}`, isAlone: true});

await flow('the health names the nodes that are down', async (page) => {
  await health(page, '3 of 3 nodes').waitFor();
  signal('SIGKILL', others.slice(0, 1));
  await health(page, '2 of 3 nodes').waitFor();
  signal('SIGKILL', others.slice(1));
  await page.getByText('Changes are paused: two of three nodes do not respond.').waitFor();
  await page.reload();
  await page.getByRole('row', {name: 'core-router'}).waitFor();
  await page.getByRole('button', {name: 'Allocate 10.73.0.1', disabled: true})
      .and(page.getByTitle('Changes need two of the three nodes.')).waitFor();
  signal('SIGKILL', Object.values(way.nodes).filter((node) => node.url === way.url));
  await health(page, 'Offline').waitFor();
}, {hash: `#/vrf/default/net/${cidr}`, isAlone: true, notLimited: 'It kills nodes.'});
