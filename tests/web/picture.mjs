// Takes the pictures for the README and the guide. They show the sample data of `ipam demo`.
import {writeFileSync} from 'node:fs';
import {flow, heading, live, row, servers} from './browser.mjs';
import {withPalette} from './png.mjs';

const office = '10.10.20.0/24';

await flow('the picture', async (page) => {
  await heading(page, office);
  await row(page, '10.10.30.0/24').waitFor();
  await live(page);
  writeFileSync(servers.picture, withPalette(await page.screenshot()));
}, {hash: `#/vrf/default/net/${office}`, viewport: {width: 1366, height: 760},
  notLimited: 'It takes a picture.'});

await flow('the picture of the overview', async (page) => {
  for (const sign of ['.attention .item', '.sparkline', '.totals', '.entry'])
    await page.locator(sign).first().waitFor();
  await live(page);
  writeFileSync(servers.overviewPicture, withPalette(await page.screenshot()));
}, {hash: '#/vrf/default', viewport: {width: 1366, height: 760},
  notLimited: 'It takes a picture.'});
