// The overview, the list, its export, the CLI, the filter and the metrics must report the same
// capacity for every network of `ipam demo`. Each of them is compared with the export.
import {execFileSync} from 'node:child_process';
import {api, check, flow, way} from './browser.mjs';
import {checkEqual, exported, listedIn, pane, untilEqual, visit} from './steps.mjs';

const states = ['ok', 'unknown', 'low', 'full']; // in the order of the metric's values
const unitDays = {day: 1, month: 30.4, year: 365};
const isLow = (one) => ['low', 'full'].includes(one.capacity_state);
const isSmall = (one) => Number(one.capacity_size) < 100_000; // Larger counts are abbreviated.
const countsOf = (one) => `${one.capacity_used} of ${one.capacity_size}`;
const ipam = (...words) => String(execFileSync('./ipam', [...words, '--server', way.api]));

async function readExport(page) {
  const [names, ...rows] = String(await exported(pane(page), 'CSV file')).trim().split('\r\n')
      .map((line) => line.replace(/"[^"]*"/g, '').split(','));
  return rows.map((row) => Object.fromEntries(names.map((name, i) => [name, row[i]])))
      .map((one) => ({...one, id: one.object.split('@')[0]}));
}

/** Reads the rows of the overview or the list. */
const readRows = (rows) => rows.evaluateAll((all) => all.map((row) => {
  const forecast = row.querySelector('[title*="full around"]');
  return {cidr: row.querySelector('a').textContent, usage: row.querySelector('.usage').textContent,
    percent: parseFloat(row.querySelector('.use i').style.width),
    warns: row.querySelector('.usage.warn') !== null, date: forecast?.title.slice(-10) ?? '',
    left: forecast?.textContent};
}));

function checkRow({cidr, usage, percent, warns, date, left}, one) {
  checkEqual([cidr, warns, date], [one.cidr, isLow(one), one.full_in]);
  check(Math.abs(percent - 100 * one.capacity_used / one.capacity_size) < 0.01, `${cidr}: the bar`);
  if (isSmall(one)) checkEqual(/^\d+ of \d+/.exec(usage.replaceAll(',', ''))[0], countsOf(one));
  if (!date) return;
  const [, count, unit] = /(\d+) (day|month|year)/.exec(left);
  check(Math.abs((Date.parse(date) - Date.now()) / 86_400_000 / unitDays[unit] - count) < 1.1,
      `${cidr} is full in ${left}, but on ${date}`);
}

function checkCli(networks, ranked) {
  const lines = ipam('network', 'fullest', '--limit', '100', '--output', 'wide').split('\n');
  for (const one of networks) {
    const texts = [ipam('network', 'show', one.id, '--output', 'wide')];
    if (ranked.includes(one.id)) texts.push(lines.find((line) => line.startsWith(`${one.cidr} `)));
    for (const text of texts)
      for (const part of [one.capacity_state, one.full_in, isSmall(one) ? countsOf(one) : ''])
        check(new RegExp(`\\b${part}\\b`).test(text), `${one.cidr} lacks "${part}": ${text}`);
  }
}

/** Only the ranked networks have a series. */
async function checkMetrics(networks, ranked) {
  const text = await (await fetch(`${way.api}/metrics`)).text();
  const valueOf = (series) => new RegExp(`^ipam_${series} (.+)$`, 'm').exec(text)?.[1];
  checkEqual(Number(valueOf('networks_running_out')), networks.filter(isLow).length);
  for (const one of networks) {
    const [state, ratio] = ['state', 'used_ratio'].map((name) => valueOf(
        `network_capacity_${name}\\{network="${one.id}",.*supply="${one.capacity_supply}"\\}`));
    checkEqual([one.cidr, states[state ?? 0]], [one.cidr, one.capacity_state]);
    if (ratio || ranked.includes(one.id))
      check(Math.abs(ratio - one.capacity_used / one.capacity_size) < 1e-6, `${one.cidr}: ${ratio}`);
  }
}

await flow('all views agree on the capacity of every network', async (page) => {
  const card = page.getByRole('table', {name: 'Capacity'}).locator('tbody tr');
  await card.first().waitFor();
  const overview = await readRows(card);
  await visit(page, 'Networks');
  await untilEqual(() => pane(page).locator('.object').count(), (await api('networks')).length);
  const [list, networks] = [await readRows(pane(page).locator('.object')), await readExport(page)];
  check(networks.some(isLow) && networks.some((one) => one.full_in), 'nothing runs out');
  checkEqual(networks.length, list.length);
  for (const [i, one] of networks.entries()) checkRow(list[i], one);
  for (const row of overview) checkEqual(row, list.find(({cidr}) => cidr === row.cidr));
  checkEqual(overview.filter(({warns}) => warns).length, networks.filter(isLow).length);
  const ranked = (await api('stats/fullest?order=capacity&limit=100')).map((one) => one.network_id);
  await checkMetrics(networks, ranked);
  for (const state of states) {
    await page.getByLabel('Filter networks').fill(`capacity=${state}`);
    await listedIn(pane(page), networks.filter((one) =>
      (state === 'low' ? isLow(one) : one.capacity_state === state)).map(({id}) => id));
  }
  await visit(page, 'Sites');
  for (const {site} of networks.filter(isLow))
    await untilEqual(() => page.getByRole('row', {name: site}).locator('.warn').first().innerText(),
        String(networks.filter((one) => isLow(one) && one.site === site).length));
  checkCli(networks, ranked);
}, {viewport: {width: 1440, height: 1600}});
