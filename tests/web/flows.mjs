// Runs the parts that check.py has chosen, each on its server. Every part is a file. parts.json
// lists them in order, because later parts use the data of earlier ones.
import {beginPart, end, servers, signInBy} from './browser.mjs';

for (const [part, way] of Object.entries(servers.parts)) {
  beginPart(part);
  await signInBy(way);
  await import(`./${part}.mjs`);
}
await end();
