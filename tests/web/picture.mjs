// Takes the picture of the web UI for the README. It shows the sample data of `ipam demo`.
import {writeFileSync} from 'node:fs';
import {flow, heading, live, row, servers} from './browser.mjs';
import {withPalette} from './png.mjs';

const office = '10.10.20.0/24';

await flow('the picture', async (page) => {
  await heading(page, office);
  await row(page, '10.10.30.0/24').waitFor();
  await live(page);
  writeFileSync(servers.picture, withPalette(await page.screenshot()));
}, {hash: `#/vrf/default/net/${office}`, viewport: {width: 1366, height: 760}});
