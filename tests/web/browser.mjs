// Provides one Chromium browser for all test flows. A flow fails if the page writes to the console
// or sends a request to another host.
import {AsyncLocalStorage} from 'node:async_hooks';
import {spawn} from 'node:child_process';
import {closeSync, openSync, readFileSync, writeFileSync} from 'node:fs';
import {chromium} from 'playwright-core';

/** The configuration from browser_run.py: `ways` describes each way to sign in, and the other
 * fields are the options of this run. */
export const servers = JSON.parse(readFileSync('servers.json', 'utf8'));
/**
 * The current way of signing in. `url` is the web UI at a follower, and `api` is that node's API.
 * `nodes` has the pids, `token` is an admin's token, and `user` is set if a proxy signs users in.
 * `issuer` is set if people sign in at an OpenID provider.
 */
export let way = servers.ways.none ?? Object.values(servers.ways)[0];
export let {url} = way;
const browser = await chromium.launch({executablePath: servers.chromium,
  args: ['--no-sandbox', ...servers.chromiumArguments ?? []]});
const answerMsMax = 20_000; // the machine may be busy
const tokenName = 'ipam-token';
const failures = [];
let part;
let flowCount = 0;
/** Holds the run of a flow for the code that the flow calls. `secret` is a limited user's token. */
const runs = new AsyncLocalStorage();

/** Whether the calling flow is being repeated by a user who is limited to one VRF. A flow that asks
 * is always repeated. */
export function isLimited() {
  const run = runs.getStore();
  run.dependsOnUser = true;
  return Boolean(run.secret);
}

// A flow can also write without the browser.
const plainFetch = fetch;
globalThis.fetch = (address, request) => {
  const run = runs.getStore();
  if (run && (request?.method ?? 'GET') !== 'GET') run.hasWritten = true;
  return plainFetch(address, request);
};

/** Prints a failure, and saves its details and a screenshot of each open page. */
async function recordFailure(name, error, noise = []) {
  const places = error.stack?.match(/[\w-]+\.mjs:\d+/g)?.filter((one) => !/^browser/.test(one));
  const text = `FAILED ${name} (${places?.join(', ')}): ${error.message}`;
  failures.push(text.split('\n', 3).join(' '));
  console.log(text);
  const stem = `failure-${failures.length}`;
  const pages = browser.contexts().flatMap((context) => context.pages())
      .filter((page) => page.url() !== 'about:blank');
  writeFileSync(`${stem}.json`, JSON.stringify({part, flow: name, error: error.stack?.split('\n'),
    pages: pages.map((page) => page.url()), console: noise}, null, 2));
  await Promise.all(pages.map((page, i) => page.screenshot({path: `${stem}-page-${i + 1}.png`})
      .catch(({message}) => console.log(`The screenshot of ${page.url()} failed: ${message}`))));
}

// This catches errors between flows, and rejected promises that no flow awaits.
process.once('uncaughtException', async (error) => {
  console.log(error);
  await recordFailure('with an uncaught error', error);
  for (const failure of failures) console.log(failure);
  process.exit(1);
});

export function beginPart(name) {
  part = name;
  console.log(`${name}:`);
}

/** Starts one of `way.nodes`, and appends its output to its log. */
export function spawnNode({command: [program, ...options], variables, log}) {
  const output = openSync(log, 'a');
  const child = spawn(program, options, {stdio: ['ignore', output, output], env: variables});
  closeSync(output);
  return child;
}

/** Returns every third case, beginning at `first`, or with --full all of them. */
export const sampleOf = (cases, first = 0) =>
  cases.filter((_, i) => servers.isFull || i % 3 === first % 3);

export function check(condition, text) {
  if (!condition) throw new Error(text);
}

/** Sends a request directly to the API, as in `api('networks')` or `api('networks', {cidr})`. */
export async function api(path, body, method = body ? 'POST' : 'GET') {
  const answer = await fetch(`${way.api}/api/v1/${path}`, {method,
    body: body && JSON.stringify(body), headers: {...(body && {'Content-Type': 'application/json'}),
      ...(way.token && {Authorization: `Bearer ${way.token}`})}});
  const text = await answer.text();
  const data = text ? JSON.parse(text) : null;
  check(answer.ok, `${method} ${path}: ${data?.detail}`);
  return data;
}

/** Waits until the condition holds, because other clients see a change only after a short delay. */
export async function until(text, condition, msMax = answerMsMax) {
  for (const end = Date.now() + msMax; !await condition();) {
    check(Date.now() < end, `not within ${msMax} ms: ${text}`);
    await new Promise((done) => setTimeout(done, 20));
  }
}

/** Starts watching for long tasks. Returns a function that gives the duration of the page's longest
 * task since then in ms, or 0 if no task took 50 ms. */
export async function watchTasks(page) {
  const tasks = await page.evaluateHandle(() => {
    const seen = [];
    new PerformanceObserver((list) => seen.push(...list.getEntries())).observe({type: 'longtask'});
    return seen;
  });
  return () => tasks.evaluate((seen) => Math.max(0, ...seen.map((one) => Math.round(one.duration))));
}

/** Returns the browser storage of a user who is signed in. */
const storageState = (start) => ({
  cookies: way.user ? [{name: 'signed_in', value: way.user, domain: new URL(start).hostname,
    path: '/', expires: -1, httpOnly: true, secure: false, sameSite: 'Lax'}] : [],
  origins: way.token && !way.user ? [{origin: new URL(start).origin,
    localStorage: [{name: tokenName, value: runs.getStore()?.secret || way.token}]}] : []});

/** Runs in the page. It delays a quarter of the responses, which exposes races. */
function delayResponses(msMax) {
  const {fetch: send, setTimeout: later} = window;
  window.fetch = async (...request) => {
    const response = await send(...request);
    if (Math.random() < 0.25) await new Promise((done) => later(done, Math.random() * msMax));
    return response;
  };
}

export async function newPage(options, noise, start = url) {
  const context = await browser.newContext({viewport: {width: 1440, height: 900},
    storageState: storageState(start), ...options});
  if (servers.delayMs) await context.addInitScript(delayResponses, servers.delayMs);
  if (runs.getStore()?.refusals) record(context, runs.getStore());
  const page = await context.newPage();
  // Ignore the browser's own console line about a refused request, and the output of the provider's
  // pages.
  const isProviders = (address) => way.issuer && address.startsWith(way.issuer);
  page.on('console', (message) => message.text().startsWith('Failed to load resource') ||
    isProviders(message.location().url) || noise.push(`console: ${message.text()}`));
  page.on('pageerror', (error) => noise.push(`error: ${error.message}`));
  page.on('request', (request) => {
    const asked = request.url();
    if (!/^(data|blob|about):/.test(asked) && !asked.startsWith(start) && !isProviders(asked))
      noise.push(`asked for ${asked}`);
  });
  page.setDefaultTimeout(answerMsMax);
  return page;
}

// Most flows reuse one page, because opening a new page takes longer than many of the flows do.
// Each user has one, under the secret of the limited token or else the empty string.
const sharedPages = new Map();

/** Chooses how later flows sign in. If the named way is unavailable, they use a token. */
export async function signInBy(name) {
  way = servers.ways[name] ?? servers.ways.token;
  console.log(`  ${way.issuer ? 'with OpenID Connect' : way.user ? 'signed in by a proxy' :
    way.token ? 'with a token' : 'on an open server'}`);
  ({url} = way);
  for (const {page} of sharedPages.values()) await page.context().close();
  sharedPages.clear();
}

/** Returns the route of a request and the names of its parameters, without any values. */
function kindOfRead(address) {
  const {pathname, searchParams} = new URL(address);
  const route = pathname.replace(/^.*\/api\/v1/, '').replace(/[^/]*[\d:][^/]*/g, '*');
  return `${route}?${[...new Set(searchParams.keys())].sort()}`;
}

/** Records what the pages of a browser context do. Returns a function that ends the recording. */
function record(context, run) {
  const onRequest = (request) => {
    run.hasWritten ||= request.method() !== 'GET';
    if (request.url().includes('/api/v1/')) run.reads.add(kindOfRead(request.url()));
  };
  const onResponse = (response) => {
    const path = response.url().replace(/^.*\/api\/v1|\?.*/g, '');
    if (response.status() >= 400 && response.status() < 500)
      run.refusals.add(`${response.status()} for ${path}`);
  };
  context.on('request', onRequest).on('response', onResponse);
  return () => context.off('request', onRequest).off('response', onResponse);
}

/** Runs a flow once, as the user of `run`, and returns whether it passed. */
async function attempt(name, act, run, {hash = '', start = url, isAlone = false, waitUntil,
  ...options}) {
  const begin = Date.now();
  const isShared = !isAlone && start === url && Object.keys(options).length === 0;
  const noise = isShared && sharedPages.get(run.secret)?.noise || [];
  const page = isShared && sharedPages.get(run.secret)?.page ||
    await runs.run({secret: run.secret}, newPage, options, noise, start);
  if (isShared) sharedPages.set(run.secret, {page, noise});
  noise.length = 0;
  const endRecording = record(page.context(), run);
  let isGood = true;
  try {
    await page.goto(`${start}/${hash}`, {waitUntil});
    await runs.run(run, act, page, noise);
    run.lastUrl = page.url();
    for (const refusal of run.refusals)
      if (run.allowedRefusals?.has(refusal) === false) noise.push(refusal);
    check(noise.length === 0, noise.join('; '));
    console.log(`ok ${name} (${((Date.now() - begin) / 1000).toFixed(1)} s)`);
  } catch (error) {
    isGood = false;
    await recordFailure(name, error, [...noise, ...run.refusals]);
  }
  endRecording();
  if (isShared && isGood) {
    await page.evaluate((kept) => Object.keys(localStorage).forEach((name) =>
      name === kept || localStorage.removeItem(name)), tokenName);
    await page.goto('about:blank');
  } else {
    if (isShared) sharedPages.delete(run.secret);
    await page.context().close();
  }
  return isGood;
}

/** The promise of a token for each server and VRF. */
const limitedTokens = new Map();
/** The kinds of reads of the flows that a limited user has repeated. */
const repeatedReads = new Set();

/**
 * Repeats a flow as a user who is limited to the flow's VRF. The server may refuse only what it
 * also refused in the first run, such as the invalid filter that a flow is about.
 */
async function repeatLimited(name, act, first, options) {
  if (!way.token)
    return recordFailure(name, new Error('The flow only reads, so a limited user must run it ' +
      'too. Put its part on a server with tokens, or give the reason in `notLimited`.'));
  if (!servers.isFull && !first.dependsOnUser && first.reads.isSubsetOf(repeatedReads)) return;
  for (const read of first.reads) repeatedReads.add(read);
  const vrf = /#\/vrf\/([^/? ]+)/.exec(`${options.hash ?? ''} ${first.lastUrl}`)?.[1] ?? 'default';
  const key = `${way.api} ${vrf}`;
  if (!limitedTokens.has(key))
    limitedTokens.set(key, api('tokens', {name: `only-${vrf}`, role: 'editor', vrfs: [vrf]}));
  const {secret} = await limitedTokens.get(key);
  // The proxy admits no tokens, so the limited user goes directly to the node behind it.
  const usual = way;
  if (way.user) ({url} = way = servers.ways.token);
  await attempt(`${name}, limited to one VRF`, act,
      {secret, reads: new Set(), refusals: new Set(), allowedRefusals: first.refusals}, options);
  ({url} = way = usual);
}

/**
 * Runs a flow. If it only reads and does not choose its own user with `storageState`, a user who is
 * limited to one VRF then repeats it, unless such a user has already sent all its kinds of reads.
 * @param {string} name
 * @param {(page: import('playwright-core').Page, noise: string[]) => Promise<void>} act
 * @param {{hash?: string, start?: string, isAlone?: boolean, waitUntil?: string,
 *   allowsRefusals?: boolean, notLimited?: string}} options `hash` is the URL fragment at which the
 *   flow starts, and `waitUntil` is passed to that navigation. With `isAlone`, the flow gets its
 *   own page. `notLimited` says why a limited user cannot repeat the flow. All other options are
 *   passed to the browser context.
 */
export async function flow(name, act, {allowsRefusals = true, notLimited, ...options} = {}) {
  if (!name.includes(servers.flow ?? '')) return;
  ++flowCount;
  const run = {secret: '', reads: new Set(), refusals: new Set(),
    allowedRefusals: allowsRefusals ? null : new Set()};
  const isGood = await attempt(name, act, run, options);
  if (isGood && servers.repeatsLimited && !run.hasWritten && !options.storageState && !notLimited)
    await repeatLimited(name, act, run, options);
}

/** Repeats the failures, because the test runner shows only the end of the output. */
export async function end() {
  await browser.close();
  if (servers.flow && flowCount === 0)
    failures.push(`No flow has "${servers.flow}" in its name. Run without --flow to see them all.`);
  for (const failure of failures) console.log(failure);
  process.exitCode = failures.length > 0 ? 1 : 0;
}

export const heading = (page, name) => page.getByRole('heading', {name, exact: true}).waitFor();
export const row = (page, name) => page.getByRole('treegrid').getByRole('row', {name}).first();

/** Waits until the change stream is open. */
export const live = (page) => page.locator('.health[data-live]').waitFor();
