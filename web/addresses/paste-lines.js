// Reads the lines of Paste hosts. One separator applies to all lines. A value is recognized by its
// heading or else by its form, so the columns can be in any order. A value that resembles an
// address is never taken for a name or a description.
import {contains, formatAddress, parseAddress, parsePrefix} from '../core/addresses.js';
import {Refusal, read, screenOf} from '../core/api.js';

const {addressChoice, fullAddress} = await screenOf('forms/fields');

const macForm = /^(([0-9a-f]{2}[:-]){5}[0-9a-f]{2}|([0-9a-f]{4}[.-]){2}[0-9a-f]{4}|[0-9a-f]{12})$/i;
const numberHeading = /^(#|no\.?|nr\.?|row)$/i;
/** The columns, by the fields of the import. The first field of a column is preferred. */
const columnFields = {name: ['hostname', 'name'], ip: ['ip'], mac: ['mac'],
  description: ['description', 'comments']};
// A heading that the import does not know can be that of the names, unless it is one of these.
const placeHeading = /^(location|site|building|floor|room|rack|port|tenant|standort|raum|etage)/i;
// Other headings, such as "Server" or "DNS", can also be values in a list without a header.
const clearHeading = /name$|^(fqdn|description)$/i;
const headerLinesMax = 8; // A header may follow this many titles.
const headingsMax = 60;
const headingLengthMax = 40;
const separators = {'\t': 'tabs', ';': 'semicolons', ',': 'commas', ' ': 'spaces'};
const rowNumber = /^\d+[.)]?$/;
const quotedCell = /(?<=^|[\s;,])"(?:[^"]|"")*"(?=$|[\s;,])/g;

/**
 * @typedef {{line: number, choice: Record<string, string>, mac?: string, name: string,
 *   description: string}} Line `choice` has the request fields that choose the address.
 * @typedef {{line: number, text: string}} Problem
 * @typedef {keyof typeof separators} Separator
 * @typedef {keyof typeof columnFields | 'number' | 'other' | undefined} Column
 * @typedef {Map<string, string>} Headings the field that the import gives each heading
 */

const masked = (/** @type {string} */ line) =>
  line.replace(quotedCell, (cell) => '_'.repeat(cell.length));

/**
 * Splits a line, except inside quotation marks.
 * @param {string} line @param {Separator} separator
 */
function cellsOf(line, separator) {
  const parts = masked(line).split(separator === ' ' ? /\s/ : separator);
  let start = 0;
  const cells = parts.map(({length}) => {
    const cell = line.slice(start, start + length).trim();
    start += length + 1;
    return /^".*"$/.test(cell) ? cell.slice(1, -1).replaceAll('""', '"').trim() : cell;
  });
  return {cells: separator === ' ' ? cells.filter(Boolean) : cells,
    isCut: parts.some((cell) => /^\s*"[^"]*$/.test(cell))};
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

/** @param {string} line @param {Separator} separator */
const headingsIn = (line, separator) => cellsOf(separator === ' ' ?
  line.replace(/\b(ip\w*|mac) (?=addr)|\b(host|dns|device) (?=name)/gi, '$1$2') : line,
separator).cells;

/** Asks the import what the possible headings mean. @param {string[]} lines */
async function readHeadings(lines) {
  const cells = lines.slice(0, headerLinesMax).flatMap((line) => Object.keys(separators).flatMap(
      (one) => headingsIn(line, /** @type {Separator} */ (one))));
  const heading = [...new Set(cells)].filter((cell) => cell && cell.length <= headingLengthMax &&
    !/[\t;,]|\d\d|\d[.:]/.test(cell)).slice(0, headingsMax);
  /** @type {Api.HeadingField[]} */
  const found = heading.length > 0 ? (await read('import/headings', {heading})).data : [];
  return new Map(found.map((one) => [one.heading, one.field]));
}

/**
 * Returns what each column holds, or null if the line is no header.
 * @param {string} line @param {Separator} separator @param {string} cidr @param {Headings} known
 * @returns {Column[] | null}
 */
function columnsOf(line, separator, cidr, known) {
  const cells = headingsIn(line, separator);
  const fields = cells.map((cell) => known.get(cell) ?? '');
  // "Address" can be a street address, so it yields to "IP".
  const rankOf = (/** @type {number} */ i) => Number(/^address$/i.test(cells[i]));
  /** @type {Column[]} */
  const columns = cells.map((cell, i) =>
    (numberHeading.test(cell) ? 'number' : fields[i] ? 'other' : undefined));
  for (const [column, wanted] of Object.entries(columnFields)) {
    const [best] = wanted.flatMap((field) => [...fields.keys()].filter((i) => fields[i] === field)
        .sort((a, b) => rankOf(a) - rankOf(b)));
    if (best !== undefined) columns[best] = /** @type {Column} */ (column);
  }
  const named = columns.filter((one) => one !== 'number');
  const isClear = columns.some((one, i) => one === 'ip' || one === 'mac' ||
    (one && one !== 'other' && (clearHeading.test(cells[i]) || /^host$/i.test(line.trim()))));
  const count = named.filter((one) => one && one !== 'other').length;
  // Words that spaces separate can also be a name, such as "Mac mini".
  const isHeader = separator === ' ' ? isClear && named[0] && count >= Math.min(named.length, 2) :
    isClear || (count > 1 && named[0]);
  const spare = cells.findIndex((cell, i) => cell && !placeHeading.test(cell) &&
    (!columns[i] || /^router$/i.test(cell)));
  if (!columns.includes('name') && spare >= 0) columns[spare] = 'name';
  return isHeader && cells.every((cell) => kindOf(cell, cidr) === 'text' && !resemblesIp(cell)) ?
    columns : null;
}

/**
 * Returns the separator of the header, or else the one that gives the most addresses a cell of
 * their own. Spaces win only with addresses that precede any other separator.
 * @param {string[]} lines @param {string} cidr @param {Headings} known
 * @returns {Separator}
 */
function separatorOf(lines, cidr, known) {
  const used = /** @type {Separator[]} */ (['\t', ';', ',']).filter(
      (one) => lines.some((line) => masked(line).includes(one)));
  const ofHeader =
    used.find((one) => lines[0].includes(one) && columnsOf(lines[0], one, cidr, known));
  const scoreOf = (/** @type {Separator} */ one) => lines.filter((line) =>
    cellsOf(one === ' ' ? line.slice(0, masked(line).search(/[;,]|(?<=\S)\t|$/)) : line, one)
        .cells.some((cell) => kindOf(cell, cidr) !== 'text')).length;
  return ofHeader ?? [...used, /** @type {Separator} */ (' ')]
      .map((one) => ({one, score: scoreOf(one)})).sort((a, b) => b.score - a.score)[0].one;
}

/**
 * Returns the number of lines above a header of several columns, if each has only one value.
 * @param {string[]} lines @param {string} cidr @param {Headings} known
 */
function countTitles(lines, cidr, known) {
  const at = lines.findIndex((line) => /[^\t;,][\t;,]+[^\s;,]/.test(masked(line)));
  if (at < 1 || at === lines.length - 1) return 0;
  if (lines.slice(0, at).some((line) => addressIn(line, cidr))) return 0;
  const header = columnsOf(lines[at], separatorOf(lines.slice(at), cidr, known), cidr, known);
  return (header?.filter(Boolean).length ?? 0) > 1 ? at : 0;
}

/**
 * Whether the first cells count the rows. Numbers that start elsewhere than at 1 could be the ends
 * of addresses, unless each row has an address, or names, unless there are other texts.
 * @param {string[][]} rows @param {string} cidr
 */
const hasRowNumbers = (rows, cidr) => rows.every(([first]) => rowNumber.test(first)) &&
  rows.some(({length}) => length > 1) &&
  (rows.every(([first], i) => parseInt(first, 10) === i + 1) ||
    (rows.every((cells) => cells.some((cell) => kindOf(cell, cidr) === 'ip')) &&
      rows.some(([, ...rest]) => rest.some((cell) => cell && kindOf(cell, cidr) === 'text'))));

/** Returns the first word of a cell that is an address, or a mistyped one with four parts. */
const addressIn = (/** @type {string} */ cell, /** @type {string} */ cidr) =>
  cell.split(/[\s,;|()=]+/).map((word) => word.replace(/(?<=\d)[.:]$/, '')).find((word) =>
    kindOf(word, cidr) === 'ip' || (/^\d+(\.\w+){3}$/.test(word) && resemblesIp(word))) ??
  /(?<![\d.])\d+(\.\d+){3}(?!\.?\w)/.exec(cell)?.[0];

/** @param {string} address @param {string} cidr */
function isInside(address, cidr) {
  const [network, host] = [parsePrefix(cidr), parseAddress(fullAddress(address, cidr))];
  return Boolean(network && host && contains(network, {...host, length: network.length}));
}

/** Recognizes "-" for no address, and "unknown" or "n/a" for no MAC address. */
const isPlaceholder = (/** @type {string} */ cell, /** @type {Column} */ column) =>
  (column === 'ip' && !/\w/.test(cell)) ||
  (column === 'mac' && !/\d/.test(cell) && !macForm.test(cell) && !resemblesMac(cell));

/**
 * Returns the values of a line and its errors. The text in the column of names is the name, or
 * without a header the first text. Any further texts become the description.
 * @param {string[]} cells
 * @param {Column[]} columns from the header
 * @param {Separator} separator
 * @param {string} cidr of the network
 */
function readCells(cells, columns, separator, cidr) {
  // Spaces cannot mark an empty cell, so they keep a value in its column only by chance.
  const isAligned = separator !== ' ' && cells.length > 1;
  const values = cells.map((cell, i) => {
    const column = columns[i];
    const text = column === 'ip' && /^\d+(\.\d+){0,2}$/.test(cell) &&
      kindOf(`.${cell}`, cidr) === 'ip' ? `.${cell}` : cell;
    const form = kindOf(text, cidr);
    const hasOwnColumn = isAligned && form !== 'text' && columns.includes(form) && column !== form;
    return {text, column: isAligned ? column : undefined, kind: hasOwnColumn ? 'text' : form};
  }).filter(({text, column}, i) => text && !isPlaceholder(text, column) &&
    !(columns[i] === 'number' && rowNumber.test(text)));
  const [ips, macs, texts] =
    ['ip', 'mac', 'text'].map((kind) => values.filter((one) => one.kind === kind));
  const typos = texts.filter(({text, column}) => column === 'ip' || column === 'mac' ||
    (kindOf(text, cidr) === 'text' && (resemblesIp(text) || resemblesMac(text) ||
      (ips.length === 0 && /^(?=.*\s)(\d+\s*\.\s*){3}\d/.test(text) && !addressIn(text, cidr)))));
  const errors = [...typos.map(({text, column}) => `"${text}" is not a valid ${
    column === 'ip' || column === 'mac' ? column.toUpperCase() : 'IP address or MAC'} address.`),
    ...Object.entries({IP: ips, MAC: macs}).filter(([, found]) => found.length > 1).map(
        ([kind]) => `There are two ${kind} addresses. Use one line for each.`)];
  const at = isAligned && columns.some((one) => one && one !== 'number') ?
    texts.findIndex(({column}) => column === 'name') :
    texts.findIndex(({column}) => column !== 'description');
  const name = texts[at]?.text ?? '';
  // A description can mention an address, but not in place of the host's own. Under its heading,
  // it can have a number outside the network, such as a firmware version.
  const mentioned = texts.map(({text}) => addressIn(text, cidr)).find(
      (found, i) => found && (texts[i].column !== 'description' || isInside(found, cidr)));
  if (errors.length === 0 && ips.length === 0 && mentioned)
    errors.push(`${mentioned} is not in ${columns.includes('ip') ? 'the column of addresses' :
      'a column of its own'}. The columns of this list are separated by ${separators[separator]}.`);
  else if (ips.length === 0 && /^\d+$/.test(name) && texts[at].column !== 'name')
    errors.push(`"${name}" is neither a name nor an address. Write an address as .${name}.`);
  return {errors, ip: ips[0]?.text, mac: macs[0]?.text, name,
    description: texts.filter((_, i) => i !== at).map(({text}) => text).join(' ')};
}

/**
 * Returns the valid lines, the problems of the others, and sentences about what was skipped.
 * @param {string} text
 * @param {string} cidr of the network
 */
export async function readLines(text, cidr) {
  // A comment begins with #, but so does the heading of row numbers.
  const given = text.split('\n').map((one, i) => ({line: i + 1, text: one})).filter(
      (one) => /[^\s,;]/.test(one.text) && !/^[\s,;]*#(?![\t,;].*\w)/.test(one.text));
  const known = await readHeadings(given.map((one) => one.text));
  const titles = given.splice(0, countTitles(given.map((one) => one.text), cidr, known));
  const separator = separatorOf(given.map((one) => one.text), cidr, known);
  const header = given.length > 0 ? columnsOf(given[0].text, separator, cidr, known) : null;
  const skipped = header ? [`Line ${given.shift()?.line} was skipped as the header.`] : [];
  skipped.unshift(...titles.map(({line}) => `Line ${line} was skipped as a title.`));
  const rows = given.map((one) => ({line: one.line, ...cellsOf(one.text, separator)}))
      .filter(({cells}) => cells[0] !== '#');
  const columns = header ?? [];
  if (!columns[0] && hasRowNumbers(rows.map(({cells}) => cells), cidr)) columns[0] = 'number';
  if (columns.includes('number')) skipped.push('The row numbers were skipped.');
  /** @type {Line[]} */
  const lines = [];
  /** @type {Problem[]} */
  const problems = [];
  /** The first line of each address. @type {Map<string, number>} */
  const listed = new Map();
  for (const {line, cells, isCut} of rows) {
    const {errors, ip, ...values} = readCells(cells, columns, separator, cidr);
    if (isCut) errors.push('A quotation mark is not closed. Put each host on one line.');
    /** @type {Line['choice']} */
    let choice = {};
    try {
      if (ip) choice = addressChoice(ip, cidr);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      errors.push(error.message);
    }
    const parsed = parseAddress(choice.ip ?? '');
    const address = parsed && formatAddress(parsed);
    if (address && listed.has(address))
      errors.push(`${address} is already in line ${listed.get(address)}.`);
    else if (address) listed.set(address, line);
    problems.push(...errors.map((error) => ({line, text: error})));
    const isEmpty = !ip && !Object.values(values).some(Boolean);
    if (errors.length === 0 && !isEmpty) lines.push({line, choice, ...values});
  }
  return {lines, problems, skipped};
}
