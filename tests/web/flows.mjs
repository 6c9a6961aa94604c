// What people do on the page, in a real browser, checked through the API: a part a file, in this
// order, as the later ones find what the earlier ones made.
import {end, servers, signInBy} from './browser.mjs';

// How people are signed in where check.py is not told: all ways are tried in the time of one.
const ways = {keyboard: 'none', mouse: 'token', planner: 'proxy', others: 'proxy', screens: 'none',
  people: 'token', losses: 'none', 'tasks-screens': 'alone', 'tasks-import': 'migration',
  'tasks-tables': 'alone', discovery: 'token', services: 'token', grants: 'token'};

for (const part of servers.parts?.split(',') ?? Object.keys(ways)) {
  console.log(`${part}:`);
  // The tasks need servers of their own, whose data they know.
  const way = ways[part] ?? (part === 'picture' ? 'demo' : 'none');
  await signInBy((!part.startsWith('tasks-') && servers.sign_in) || way);
  await import(`./${part}.mjs`);
}
await end();
