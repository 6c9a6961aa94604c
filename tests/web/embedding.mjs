// The server must send every file of the web UI.
import {readFileSync, readdirSync} from 'node:fs';
import {check, flow, servers} from './browser.mjs';

await flow('the embedded files equal their sources', async (page) => {
  const names = readdirSync(servers.sources, {recursive: true})
      .filter((name) => /\.(js|css)$/.test(name));
  check(names.includes('core/api.js'), 'the sources were not found');
  for (const name of names) {
    const source = readFileSync(`${servers.sources}/${name}`, 'utf8');
    const sent = await page.evaluate(async (file) =>
      (await fetch(new URL(file, document.scripts[0].src))).text(), name);
    check(sent === source,
        `${name} differs from its source, or is missing from src/page/meson.build`);
  }
});
