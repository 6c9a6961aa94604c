// Visits screens of the web UI in Chromium, and prints the API requests of each visit as JSON.
// recording.py writes visits.json.
import {readFileSync} from 'node:fs';
import {chromium} from 'playwright-core';

const quietMs = 300; // This is longer than any pause of the web UI after a keystroke.
const {executablePath, url, token, visits} = JSON.parse(readFileSync('visits.json', 'utf8'));
const browser = await chromium.launch({executablePath, args: ['--no-sandbox', '--disable-gpu']});
const page = await browser.newPage({viewport: {width: 1440, height: 900}, reducedMotion: 'reduce',
  storageState: {origins: [{origin: url, localStorage: [{name: 'ipam-token', value: token}]}]}});
page.setDefaultTimeout(120_000);

const inFlight = new Set();
const requests = [];
let events = 0;
page.on('pageerror', (error) => {
  throw error;
});
page.on('request', (request) => {
  if (!request.url().includes('/api/v1/watch')) inFlight.add(request);
});
for (const end of ['requestfinished', 'requestfailed'])
  page.on(end, (request) => (events += inFlight.delete(request)));
page.on('response', (response) => {
  const request = response.request();
  const [, path] = request.url().split('/api/v1');
  if (path && inFlight.has(request))
    requests.push([request.method(), path, request.postData() ?? '', response.status()]);
});

/** The timer runs in the page, so that the page's own timers fire first on a busy machine. */
async function settle() {
  for (let before = -1; before !== events || inFlight.size > 0;) {
    before = events;
    await page.evaluate((ms) => new Promise((done) => setTimeout(done, ms)), quietMs);
  }
}

const steps = {
  search: (text) => page.getByRole('combobox', {name: 'Search'}).fill(text),
  filter: (text) => page.getByLabel(/^Filter /).filter({visible: true}).last().fill(text),
};

const recorded = [];
for (const {fragment, step, text} of visits) {
  await page.goto(`${url}/#${fragment}`);
  await settle();
  if (step) {
    await steps[step](text);
    await settle();
    await page.keyboard.press('Escape');
  }
  recorded.push(requests.splice(0));
}
await browser.close();
console.log(JSON.stringify(recorded));
