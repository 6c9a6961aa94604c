// Takes the README's picture of a cluster with one node down.
import {writeFileSync} from 'node:fs';
import {api, flow, heading, servers} from './browser.mjs';
import {withPalette} from './png.mjs';
import {backUp, elect, kill, killAll, start} from './relayed-nodes.mjs';

[1, 2, 3].forEach(start);
await elect(3);
await elect(2);
const {id} = await api('networks', {cidr: '10.0.0.0/16'});

async function allocate(count) {
  for (let i = 0; i < count; ++i) await api('allocations', {network_id: id});
}

await flow('the picture', async (page) => {
  await heading(page, 'One node can fail');
  await allocate(200);
  await backUp(1);
  await kill(3);
  await allocate(60);
  await page.getByText(/^6\d entries behind$/).waitFor();
  await page.locator('.node').getByText('seconds ago').waitFor();
  writeFileSync(servers.clusterPicture, withPalette(await page.screenshot()));
}, {hash: '#/vrf/default/cluster', viewport: {width: 1366, height: 710},
  notLimited: 'It takes a picture.'});
await killAll();
