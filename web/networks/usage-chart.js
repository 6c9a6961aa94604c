// The chart of a network's weekly usage and its forecast. Horizontal positions are percentages, so
// the chart follows the width of the window without being drawn again.
import {read, screenOf} from '../core/api.js';
import {fill, make, makeSvg} from '../core/elements.js';
import {card, exportButton} from '../core/widgets.js';
import {dayMs, hasChart, monthDays, shownSupplies, supplyText, unitOf} from './capacity.js';

const {unlessRefused} = await screenOf('core/cards');

const height = 180;
const plot = {top: 10, bottom: 156}; // The names of the months are below the plot.
const pastDaysMin = 91; // Even the axis of a new network names three months.
const forecastDaysMax = 183;

/** The server's days are UTC days. @param {Intl.DateTimeFormatOptions} parts */
const dateText = (/** @type {string | number} */ date, parts) =>
  new Date(date).toLocaleDateString('en', {...parts, timeZone: 'UTC'});

/** Returns the chart's title. @param {string} cidr @param {Api.Usage} usage */
function summaryOf(cidr, {supply, size, weeks, growth_per_day: growth, exhaustion_date: date}) {
  if (weeks.at(-1)?.used === size)
    return supply === 'subnets' ? 'Subnets fill the network.' : 'All static addresses are in use.';
  if (!growth || !date) return 'Too little steady growth for a forecast.';
  const unit = unitOf(cidr, supply);
  const isSlow = growth * monthDays < unit.size;
  const count = Math.max(1, Math.round((growth * (isSlow ? 365 : monthDays)) / unit.size));
  return `${unit.amount(count * unit.size, 'more')} each ` +
    `${isSlow ? 'year' : 'month'}. ` +
    `Full around ${dateText(date, {month: 'long', year: 'numeric'})}.`;
}

/** Computes the positions of the weeks and of the end of the forecast. @param {Api.Usage} usage */
function layoutOf({size, weeks, exhaustion_date: date}) {
  const today = Date.parse(weeks[weeks.length - 1].date);
  const full = date ? Date.parse(date) : today;
  const begin = Math.min(Date.parse(weeks[0].date), today - pastDaysMin * dayMs);
  const end = Math.min(full, today + forecastDaysMax * dayMs);
  const xOf = (/** @type {number} */ time) => (100 * (time - begin)) / (end - begin);
  const yOf = (/** @type {Api.Count | bigint} */ count) =>
    plot.bottom - ((plot.bottom - plot.top) * Number(count)) / Number(size);
  const points = weeks.map((week) => ({x: xOf(Date.parse(week.date)), y: yOf(week.used)}));
  const now = points[points.length - 1];
  const reached = end === full ? 1 : (end - today) / (full - today);
  return {begin, end, xOf, yOf, points, now,
    forecastY: date ? now.y + (plot.top - now.y) * reached : null};
}

/** @typedef {ReturnType<typeof layoutOf>} Layout */

/** @param {string} cidr @param {Api.Usage} usage @param {Layout} layout */
function countAxis(cidr, {supply, size}, {yOf}) {
  const {format} = unitOf(cidr, supply);
  return [...new Set([0n, BigInt(size) / 2n, BigInt(size)])].flatMap((count) => [
    makeSvg('line', {class: 'rule', x2: '100%', y1: yOf(count), y2: yOf(count)}),
    makeSvg('text', {x: -8, y: yOf(count) + 4, 'text-anchor': 'end'}, format(count))]);
}

/** January is named by its year. A phone shows only the quarters of a long axis. */
function monthAxis(/** @type {Layout} */ {begin, end, xOf}) {
  const first = new Date(begin);
  const isLong = end - begin > 7 * monthDays * dayMs;
  const labels = [];
  for (let month = first.getUTCMonth() + 1; ; ++month) {
    const time = Date.UTC(first.getUTCFullYear(), month);
    if (time > end) return labels;
    const x = `${xOf(time)}%`;
    const shownOn = isLong && month % 3 ? 'desktop' : '';
    labels.push(
        makeSvg('line', {class: 'rule', x1: x, x2: x, y1: plot.bottom, y2: plot.bottom + 4}),
        makeSvg('text', {x, y: height - 6, 'text-anchor': 'middle', class: shownOn},
            dateText(time, month % 12 ? {month: 'short'} : {year: 'numeric'})));
  }
}

/** @param {Layout} layout */
function curves({points, now, forecastY}) {
  const steps = points.map(({x, y}, i) => (i ? `H${x}V${y}` : `M${x} ${y}`)).join('');
  return makeSvg('g', {},
      makeSvg('svg', {viewBox: `0 0 100 ${height}`, preserveAspectRatio: 'none'},
          makeSvg('path', {class: 'area', d: `${steps}V${plot.bottom}H${points[0].x}Z`}),
          makeSvg('path', {class: 'steps', d: steps})),
      forecastY !== null && makeSvg('line',
          {class: 'forecast', x1: `${now.x}%`, y1: now.y, x2: '100%', y2: forecastY}));
}

/**
 * Lets the pointer and the arrow keys choose a week. Otherwise the last one is chosen.
 * @param {SVGElement} chart
 * @param {Layout} layout
 * @param {(week: number) => void} show
 */
function followInput(chart, {points}, show) {
  let chosen = -1;
  const choose = (/** @type {number} */ wanted) => {
    const week = Math.max(0, Math.min(wanted, points.length - 1));
    if (week !== chosen) show(chosen = week);
  };
  const point = (/** @type {PointerEvent} */ {clientX}) => {
    const {left, width} = chart.getBoundingClientRect();
    const distances = points.map(({x}) => Math.abs(left + (x * width) / 100 - clientX));
    choose(distances.indexOf(Math.min(...distances)));
  };
  chart.addEventListener('pointerdown', point);
  chart.addEventListener('pointermove', point);
  for (const name of ['mouseleave', 'blur']) chart.addEventListener(name, () => choose(Infinity));
  chart.addEventListener('keydown', (event) => {
    const step = {ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity}[event.key];
    if (!step || event.altKey || event.metaKey) return;
    event.preventDefault();
    choose(chosen + step);
  });
  choose(Infinity);
}

/** @param {string} cidr @param {Api.Usage} usage @param {Api.Supply[]} shown */
function chartCard(cidr, usage, shown) {
  const {supply: kind, size, weeks} = usage;
  // Named ranges have no history, so the chart can cover less than the network's header does.
  const omitsRanges = shown.some((one) => one.kind === kind && one.size !== size);
  if (omitsRanges && weeks.every(({used}) => used === 0)) return null;
  const subject = omitsRanges ? 'Outside reservations ' : 'Static addresses ';
  const [title, layout] = [summaryOf(cidr, usage), layoutOf(usage)];
  const cursor = makeSvg('g', {class: 'cursor'});
  const value = make('p', {class: 'small quiet', role: 'status'});
  const chart = makeSvg('svg', {class: 'chart', role: 'img', tabindex: 0, 'aria-label': title},
      ...countAxis(cidr, usage, layout), ...monthAxis(layout), curves(layout), cursor);
  followInput(chart, layout, (week) => {
    const [{x, y}, {date, used}] = [layout.points[week], weeks[week]];
    fill(cursor, makeSvg('line', {x1: `${x}%`, x2: `${x}%`, y1: plot.top, y2: plot.bottom}),
        makeSvg('circle', {cx: `${x}%`, cy: y, r: 4}));
    fill(value, kind === 'subnets' ? 'In subnets ' : subject,
        week === weeks.length - 1 ? 'today: ' : `on ${date}: `,
        make('b', {}, supplyText(cidr, {kind, used, size})),
        shown.some((one) => one.kind === kind && one.vacated) && ', without the vacated ones');
  });
  const {count, name} = unitOf(cidr, kind);
  const save = async (/** @type {string} */ format) => (await screenOf('table/table-tools'))
      .saveRows(`usage.${format}`, ['network', 'supply', 'date', 'used', 'size', 'unit'],
          weeks.map(({date, used}) =>
            [cidr, kind, date, count(used), count(size), name].map(String)), '', ['used', 'size']);
  return card(title, [exportButton(save, 'plain push')], value, chart);
}

/** The data that each element shows. @type {WeakMap<Element, string>} */
const drawn = new WeakMap();

/** @param {Element} element @param {Api.Network} network */
export async function showUsage(element, {id, cidr, stats}) {
  /** @type {Api.Usage | undefined} */
  const usage = stats && (await unlessRefused(read(`networks/${id}/usage`)))?.data;
  const shown = shownSupplies(stats?.capacity);
  const key = JSON.stringify([cidr, usage, shown.map(({size, vacated}) => [size, vacated])]);
  if (drawn.get(element) === key) return;
  drawn.set(element, key);
  const chart = () => /** @type {SVGElement | null} */ (element.querySelector('.chart'));
  const hadFocus = chart() === document.activeElement;
  fill(element, usage && hasChart({kind: usage.supply, size: usage.size}, usage.weeks) &&
    chartCard(cidr, usage, shown));
  if (hadFocus) chart()?.focus({preventScroll: true});
}
