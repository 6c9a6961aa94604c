// Reads the lines of Paste hosts. Each value is recognized by its form, so the columns can be in
// any order. A value that resembles an address is never taken for a name or a description.
import {parseAddress} from '../core/addresses.js';
import {screenOf} from '../core/api.js';

const {fullAddress} = await screenOf('forms/fields');

const macForm = /^(([0-9a-f]{2}[:-]){5}[0-9a-f]{2}|([0-9a-f]{4}[.-]){2}[0-9a-f]{4}|[0-9a-f]{12})$/i;
const nameHeading = /^((host|dns|device)[ _-]?name|host|name|fqdn)$/i;
const otherHeading = /^((ip(v[46])?|mac)([ _-]?addr(ess)?)?|address|description|comments?)$/i;
const quotedCell = /(?<=^|[\s;,])"(?:[^"]|"")*"(?=$|[\s;,])/g;

/**
 * @typedef {{line: number, ip?: string, mac?: string, name: string, description: string}} Line
 * @typedef {{line: number, text: string}} Problem
 */

/** Splits a line at its tabs, semicolons, commas or else spaces, except inside quotation marks. */
function cellsOf(/** @type {string} */ line) {
  const masked = line.replace(quotedCell, (cell) => '_'.repeat(cell.length));
  const separator = ['\t', ';', ','].find((one) => masked.includes(one));
  let start = 0;
  const cells = masked.split(separator ?? /\s/).map(({length}) => {
    const cell = line.slice(start, start + length).trim();
    start += length + 1;
    return /^".*"$/.test(cell) ? cell.slice(1, -1).replaceAll('""', '"').trim() : cell;
  });
  const isCut = masked.split(separator ?? /\s/).some((cell) => /^\s*"[^"]*$/.test(cell));
  return {cells: separator ? cells : cells.filter(Boolean), hasColumns: Boolean(separator), isCut};
}

/** Recognizes 192.168.1.5O, 192.168.1.50., .5O and 2001:db8::g, but not 10.1.2.3.example.com. */
function resemblesIp(/** @type {string} */ cell) {
  if (!/\d/.test(cell) || /\.[a-z]{2,}\.?$/i.test(cell.replace(/^([^.]*\.){3}[^.]*$/, '')))
    return false;
  const parts = cell.split('.').filter(Boolean);
  const numberCount = parts.filter((part) => /^\d+$/.test(part)).length;
  return /^\W?([\dOIl]+\.+){2}[\dOIl]\S*$/i.test(cell) || /^(\.+[\dOIl]\w{0,3})+\.?$/i.test(cell) ||
    (parts.length === 4 && numberCount === 3 &&
      parts.every((part) => /^(.|(?=.*\d)\S{1,4})$/.test(part))) ||
    /^\[?[\w.]{0,5}(:[\w.]*){2,}\S*$/.test(cell);
}

/** Recognizes a MAC address with a wrong, missing or extra digit, but not de-dc1-a1-r2-01. */
function resemblesMac(/** @type {string} */ cell) {
  const groups = cell.split(/[:.\s-]/);
  const digits = groups.join('').replace(/o/gi, '0');
  const wrongCount = digits.replace(/[0-9a-f]/gi, '').length;
  const mistakeCount = wrongCount + Number(digits.length !== 12);
  const isLikely = /^\d|:/.test(cell);
  if (Math.abs(digits.length - 12) > 2) return false;
  if (groups.length >= 5) return mistakeCount <= (isLikely ? 2 : 1);
  const hasForm = groups.length === 1 ? /[a-z]/i.test(cell) :
    groups.length === 3 && groups.every(({length}) => Math.abs(length - 4) <= 1);
  return hasForm && mistakeCount <= 1 && (isLikely || cell.includes('.') || wrongCount === 0);
}

/** @param {string} cell @param {string} cidr */
const kindOf = (cell, cidr) =>
  (macForm.test(cell) ? 'mac' : parseAddress(fullAddress(cell, cidr)) ? 'ip' : 'text');

/** @param {ReturnType<typeof cellsOf>} first @param {string} cidr */
const isHeader = ({cells, hasColumns}, cidr) =>
  cells.every((cell) => kindOf(cell, cidr) === 'text' && !resemblesIp(cell)) &&
  cells.slice(0, hasColumns ? undefined : 1).some(
      (cell) => nameHeading.test(cell) || otherHeading.test(cell));

/**
 * Returns the values of a line and its errors. The text in the column of names, or else the first
 * text, is the name. Any further texts become the description.
 * @param {string[]} cells
 * @param {number} nameColumn or -1
 * @param {string} cidr of the network
 */
function readCells(cells, nameColumn, cidr) {
  const [ips, macs, texts] = ['ip', 'mac', 'text'].map(
      (kind) => cells.filter((cell) => cell && kindOf(cell, cidr) === kind));
  // A description can mention an address, but not in place of the host's own.
  const isTypo = (/** @type {string} */ cell) => resemblesIp(cell) || resemblesMac(cell) ||
    (ips.length === 0 && /^(\d+\s*\.\s*){3}\d/.test(cell) && /\s/.test(cell));
  const errors = [
    ...texts.filter(isTypo).map((cell) => `"${cell}" is not a valid IP address or MAC address.`),
    ...Object.entries({IP: ips, MAC: macs}).filter(([, found]) => found.length > 1).map(
        ([kind]) => `There are two ${kind} addresses. Use one line for each.`)];
  const named = cells[nameColumn];
  const [name = ''] = named === '' ? [] : texts.splice(Math.max(0, texts.indexOf(named)), 1);
  return {errors, ip: ips[0], mac: macs[0], name, description: texts.join(' ')};
}

/**
 * Returns the valid lines, the problems of the others, and the number of the header line or 0.
 * @param {string} text
 * @param {string} cidr of the network
 */
export function readLines(text, cidr) {
  const rows = text.split('\n').map((line, i) => ({line: i + 1, ...cellsOf(line)}))
      .filter(({cells}) => cells.find(Boolean)?.startsWith('#') === false);
  const header = rows.length > 0 && isHeader(rows[0], cidr) ? rows.shift() : undefined;
  const nameColumn =
    header?.hasColumns ? header.cells.findIndex((cell) => nameHeading.test(cell)) : -1;
  /** @type {Line[]} */
  const lines = [];
  /** @type {Problem[]} */
  const problems = [];
  for (const {line, cells, hasColumns, isCut} of rows) {
    const {errors, ...values} = readCells(cells, hasColumns ? nameColumn : -1, cidr);
    if (isCut) errors.push('A quotation mark is not closed. Put each host on one line.');
    problems.push(...errors.map((error) => ({line, text: error})));
    if (errors.length === 0) lines.push({line, ...values});
  }
  return {lines, problems, headerLine: header?.line ?? 0};
}
