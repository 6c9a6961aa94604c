// The overview, the list, its export, the CLI in each format, the filter and the metrics must
// report the same figures for every network of `ipam demo` and of seeded plans. Each of them is
// compared with the export, and the export with an independent count.
import {execFileSync} from 'node:child_process';
import {api, check, flow, way} from './browser.mjs';
import {addSeededPlans} from './seeded-plans.mjs';
import {checkEqual, exported, listedIn, pane, press, untilEqual, visit} from './steps.mjs';

const states = ['ok', 'unknown', 'low', 'full']; // in the order of the metric's values
const unitDays = {day: 1, month: 30.4, year: 365};
const isLow = (one) => ['low', 'full'].includes(one.capacity_state);
const isSmall = (one) => Number(one.capacity_size) < 100_000; // Larger counts are abbreviated.
const countsOf = (one) => `${one.capacity_used} of ${one.capacity_size}`;
const reservedOf = (one) => Number(/(\d+) reserved$/.exec(one.used)?.[1] ?? 0);
const ipam = (...words) => String(execFileSync('./ipam', [...words, '--server', way.api]));

const firstSeed = Number(process.env.IPAM_TEST_SEED ?? 1) % 1_000_000;
const replay = `IPAM_TEST_SEED=${firstSeed} tests/web/check.py agreement`;
const counted = await addSeededPlans([0, 1, 2, 3].map((i) => firstSeed + i));

function parseCsv(text) {
  const [names, ...rows] = String(text).trim().split('\r\n')
      .map((line) => line.replace(/"[^"]*"/g, (cell) => cell.slice(1, -1).replaceAll(',', ''))
          .split(','));
  return rows.map((row) => Object.fromEntries(names.map((name, i) => [name, row[i]])));
}

const readExport = async (page) => parseCsv(await exported(pane(page), 'CSV file'))
    .map((one) => ({...one, id: one.object.split('@')[0]}));

/** Splits a table at the positions that are blank in every line, unless a title spans them. */
function parseTable(text) {
  const lines = text.trimEnd().split('\n').map((line) => [...line]);
  const isBlank = (i) => lines.every((line) => (line[i] ?? ' ') === ' ');
  const titles = [...lines[0].join('').matchAll(/\S+( \S+)*/g)];
  const starts = titles.map(({index}) => {
    while (index > 0 && !(isBlank(index - 1) && isBlank(index - 2))) index--;
    return index;
  });
  return lines.slice(1).map((line) => Object.fromEntries(titles.map(([title], i) =>
    [title, line.slice(starts[i], starts[i + 1]).join('').trim().replaceAll(',', '')])));
}

/** Requires equal values under equal titles, and returns the rows of the terminal. */
function checkFormats(key, ...words) {
  const shown = parseTable(ipam(...words, '--output', 'wide'));
  for (const rows of [parseTable(ipam(...words)), parseCsv(ipam(...words, '--output', 'csv'))]) {
    checkEqual(rows.map((row) => row[key]).sort(), shown.map((row) => row[key]).sort());
    for (const row of rows) {
      const other = shown.find((one) => one[key] === row[key]);
      // A terminal leaves out the usual VRF and status, and abbreviates the counts of IPv6.
      for (const title of Object.keys(row).filter((one) => one in other))
        if (!/^(default|active)$/.test(row[title]) && !/^2\^|\/64s$/.test(other[title]))
          checkEqual([row[key], title, row[title]], [row[key], title, other[title]]);
    }
  }
  return shown;
}

function checkPipes(networks, ranked) {
  checkFormats('Network', 'stats');
  checkFormats('ID', 'network', 'list');
  const fullest = ['network', 'fullest', '--limit', '250'];
  checkFormats('CIDR', ...fullest);
  checkEqual(parseTable(ipam(...fullest)).map((row) => row.ID), ranked);
  const figures = 'id,usage,capacity,utilization';
  checkFormats('ID', ...fullest, '--columns', `${figures},supply,state,year,available`);
  for (const row of checkFormats('ID', 'network', 'list', '--columns', figures))
    checkEqual(row.Usage.replace(/ \((low|full)\)/, '').replace('2^64', '2⁶⁴'),
        networks.find(({id}) => id === row.ID).used.replace(/ address(es)?$/, ''));
}

/** Reads the rows of the overview or the list. */
const readRows = (rows) => rows.evaluateAll((all) => all.map((row) => {
  const forecast = row.querySelector('[title*="full around"]');
  return {cidr: row.querySelector('a').textContent,
    usage: row.querySelector('.usage').textContent.replace(/ address(es)?$/, ''),
    percent: parseFloat(row.querySelector('.use i').style.width),
    warns: row.querySelector('.usage.warn') !== null, date: forecast?.title.slice(-10) ?? '',
    left: forecast?.textContent};
}));

async function checkFree(page) {
  await page.goto(`${page.url()}&networks.columns=cidr,used,free`);
  await pane(page).getByRole('columnheader', {name: 'Free'}).waitFor();
  const networks = await readExport(page);
  const shown = await pane(page).locator('.object .number').allTextContents();
  checkEqual(shown.map((text) => text.replace(/,| (address(es)?|\/64s?)$/g, ''))
      .filter((_, i) => isSmall(networks[i])), networks.filter(isSmall).map(({free}) => free));
}

function checkRow({cidr, usage, percent, warns, date, left}, one) {
  checkEqual([cidr, warns, date],
      [one.cidr, isLow(one), one.capacity_state === 'full' ? '' : one.full_in]);
  checkEqual(usage.endsWith(' DHCP'), one.capacity_supply === 'dhcp');
  checkEqual(usage.replaceAll(',', ''), one.used.replace(/ address(es)?$/, ''));
  const isWhollyReserved =
    one.capacity_used === one.capacity_size && one.capacity_state !== 'full';
  const size = Number(one.capacity_size) + (isWhollyReserved ? reservedOf(one) : 0);
  check(Math.abs(percent - 100 * one.capacity_used / size) < 0.01, `${cidr}: the bar`);
  if (isSmall(one)) checkEqual(/^\d+ of \d+/.exec(usage.replaceAll(',', ''))[0], countsOf(one));
  if (!date) return;
  const [, count, unit] = /(\d+) (day|month|year)/.exec(left);
  check(Math.abs((Date.parse(date) - Date.now()) / 86_400_000 / unitDays[unit] - count) < 1.1,
      `${cidr} is full in ${left}, but on ${date}`);
}

function checkCli(networks, list, ranked) {
  const wide = (...words) => ipam(...words, '--output', 'wide');
  const [tree, all] = [wide('tree'), wide('network', 'list')];
  const fullest = wide('network', 'fullest', '--limit', '250');
  const others = [...new Set(networks.map(({site}) => site))].filter(Boolean)
      .map((site) => wide('site', 'show', site)).concat(networks
          .filter((one) => one.capacity_supply === 'subnets')
          .map(({id}) => wide('network', 'children', id)));
  for (const [i, one] of networks.entries()) {
    const lineIn = (text) => text.split('\n').find((line) => ` ${line}`.includes(` ${one.cidr} `));
    const has = (text, part) => check(`${text} `.replaceAll(',', '').replaceAll('\n', ' ')
        .includes(` ${part} `), `${one.cidr} lacks "${part}": ${text}`);
    const figure = list[i].usage.replaceAll(',', '').replace('2⁶⁴', '2^64');
    const lines = [tree, all, ...others.filter(lineIn)].map(lineIn);
    const dated = [wide('network', 'show', one.id)];
    if (one.capacity_state === 'ok') check(!/is (low|full|unknown)/.test(dated[0]), dated[0]);
    else has(dated[0], `is ${one.capacity_state}`);
    has(dated[0], figure.replace(' DHCP', ''));
    if (ranked.includes(one.id)) for (const texts of [lines, dated]) texts.push(lineIn(fullest));
    const marked = figure.replace(/( \d+ reserved)?$/, ` (${one.capacity_state})$1`);
    for (const line of lines) has(line, isLow(one) ? marked : figure);
    if (list[i].date) for (const text of dated) has(text, one.full_in);
  }
}

/** Only the ranked networks have a series, and it leaves out named ranges. */
async function checkMetrics(networks, ranked) {
  const text = await (await fetch(`${way.api}/metrics`)).text();
  const valueOf = (series) => new RegExp(`^ipam_${series} (.+)$`, 'm').exec(text)?.[1];
  checkEqual(Number(valueOf('networks_running_out')), networks.filter(isLow).length);
  for (const one of networks) {
    const [state, ratio] = ['state', 'used_ratio'].map((name) => valueOf(
        `network_capacity_${name}\\{network="${one.id}",.*supply="${one.capacity_supply}"\\}`));
    checkEqual([one.cidr, states[state ?? 0]], [one.cidr, one.capacity_state]);
    const {capacity} = await api(`networks/${one.id}/stats`);
    const supply = capacity.supplies.find(({kind}) => kind === one.capacity_supply);
    // A seeded parent can be ranked for its pool, while it shows a supply that cannot warn.
    const isRanked = ranked.includes(one.id) && !counted.has(one.cidr) && supply.used > 0;
    if (ratio || isLow(one) || isRanked)
      check(Math.abs(ratio - supply.used / supply.size) < 1e-6, `${one.cidr}: ${ratio}`);
  }
}

await flow('all views agree on the capacity of every network', async (page) => {
  const card = page.getByRole('table', {name: 'Capacity'}).locator('tbody tr');
  await card.first().waitFor();
  const overview = await readRows(card);
  await visit(page, 'Networks');
  await press(page, 'Network'); // A sorted list is flat, so it shows every network.
  await untilEqual(() => pane(page).locator('.object').count(), (await api('networks')).length);
  const [list, networks] = [await readRows(pane(page).locator('.object')), await readExport(page)];
  check(networks.some(isLow) && networks.some((one) => one.full_in), 'nothing runs out');
  checkEqual(networks.length, list.length);
  for (const [cidr, figure] of counted) {
    const one = networks.find((network) => network.cidr === cidr);
    const vacant = reservedOf(one) ? `, ${reservedOf(one)} reserved` : '';
    const shown = `${one.capacity_supply} ${countsOf(one)}${vacant}`;
    check(shown === figure, `${cidr} shows ${shown}, not ${figure}. Replay with ${replay}`);
  }
  for (const [i, one] of networks.entries()) checkRow(list[i], one);
  for (const row of overview) checkEqual(row, list.find(({cidr}) => cidr === row.cidr));
  checkEqual(overview.filter(({warns}) => warns).length,
      Math.min(overview.length, networks.filter(isLow).length));
  const ranked = (await api('stats/fullest?limit=250')).map((one) => one.network_id);
  await checkMetrics(networks, ranked);
  for (const state of states) {
    await page.getByLabel('Filter networks').fill(`capacity=${state}`);
    await listedIn(pane(page), networks.filter((one) =>
      (state === 'low' ? isLow(one) : one.capacity_state === state)).map(({id}) => id));
  }
  await page.getByLabel('Filter networks').fill('');
  await untilEqual(() => pane(page).locator('.object').count(), networks.length);
  await press(page, 'Full in');
  await untilEqual(async () => (await readRows(pane(page).locator('.object'))).map((row) =>
    row.warns), networks.map(isLow).sort().reverse());
  await checkFree(page);
  await visit(page, 'Sites');
  const lowAt = (site) => String(networks.filter((one) => isLow(one) && one.site === site).length);
  for (const {site} of networks.filter((one) => isLow(one) && one.site))
    await untilEqual(() => page.getByRole('row', {name: site}).locator('.warn').first().innerText(),
        lowAt(site));
  for (const site of parseCsv(await exported(pane(page), 'CSV file')))
    checkEqual([site.name, site.running_out], [site.name, lowAt(site.name)]);
  checkCli(networks, list, ranked);
  checkPipes(networks, ranked);
}, {viewport: {width: 1440, height: 3600},
  notLimited: 'It compares all VRFs, and reads the metrics.'});
