// Names objects by their addresses or names where the API gives their IDs. The results are only
// displayed, so an unknown wording does no harm.
import {Refusal, read} from './api.js';
import {hostName} from './elements.js';

const namedMax = 12; // Each name needs a request, so the further objects of a message get a noun.

/** @type {Record<string, string>} */
const nouns = {alloc: 'an allocation', res: 'a reservation', net: 'a network', vrf: 'a VRF',
  vlan: 'a VLAN', label: 'a label'};
const idPattern = `(?:${Object.keys(nouns).join('|')})-\\d+`;

export const isId = (/** @type {string} */ text) => new RegExp(`^${idPattern}$`).test(text);
export const nounOfId = (/** @type {string} */ id) => nouns[id.split('-')[0]];

/**
 * Returns the address or the name of an object, even of a deleted one, or else an empty string.
 * @param {string} id
 * @returns {Promise<string>}
 */
export async function nameOfId(id) {
  try {
    /** @type {Api.Vrf[]} */
    const vrfs = id.startsWith('vrf-') ? (await read('vrfs')).data : [];
    const vrf = vrfs.find((one) => one.id === id);
    if (vrf) return `VRF ${vrf.name}`;
    // The history of a network includes its hosts.
    const action = id.startsWith('net-') ? ['created', 'updated', 'resized', 'moved', 'split',
      'merged', 'deleted'].map((verb) => `network_${verb}`).join() : '';
    const [entry] = (await read('history', {resource: id, action, limit: 1})).data;
    if (entry?.name) return entry.name;
    const list = action ? 'networks' : id.startsWith('alloc-') && 'allocations';
    const [one] = list ? (await read(list, {filter: `id=${id}`})).data : [];
    return one?.cidr ?? one?.ip ?? '';
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return '';
  }
}

/**
 * Names an allocation by its host, for a message that already has its address. The result is empty
 * if the user cannot read that allocation.
 * @param {string} id
 */
async function hostOfId(id) {
  try {
    const {data} = await read(`allocations/${id}`);
    const name = hostName(data) || data.description || data.owner;
    return name ? `the host ${name}` : 'a host without a name';
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return '';
  }
}

/** Phrases whose sentence names the object in another way too. @type {[RegExp, string][]} */
const phrases = [
  [/\bnet-\d+ \(([\da-f.:]+\/\d+)\)/g, '$1'],
  [/\bvrf-\d+ \((VRF [^)]+)\)/g, '$1'],
  [/\balloc-\d+ \(([\da-f]*[.:][\da-f.:-]+)\)/g, '$1'],
  [/(\/\d+) \(net-\d+\)/g, '$1'],
  [/: alloc-\d+ holds it|, after the end of alloc-\d+| by res-\d+/g, ''],
  [/: alloc-\d+ uses it for/, ' at'],
  [/\b(alloc-\d+) of network \S+ holds/, '$1 holds'],
  [/\bwas allocated again as (?=alloc-)/g, 'was allocated again to '],
  [/\bres-\d+, which reserves/, 'the reservation'],
  [/(already exists[^:;]*?) as [a-z]+-\d+/, '$1'],
  [/(?<=^(?:allocation|network|reservation)) not found(?: in net-\d+)?: [a-z]+-\d+$/,
    ' not found. Someone else may have deleted it.']];

// The web UI has its own controls for this command. A quoted VRF name can contain a backtick.
const vacatedAdvice = new RegExp(
    '(?:(?:\\. When|; if) no \\w+ uses \\w+ any more, run|, unless you end that with) ' +
    "`ipam observation forget --vacated (?:'[^']*'|\\\\.|[^`'\\\\])*`", 'g');

// Quotation marks hold people's own words, and so can parentheses.
const idsInText = new RegExp(`"[^"]*"|(?<=^|[ (])${idPattern}(?=[ ,:;)]|\\.(?: |$)|$)`, 'g');

/** @param {string} message @param {(word: string) => boolean} isTyped */
async function withNames(message, isTyped) {
  const text = phrases.reduce((rest, [from, to]) => rest.replace(from, to),
      message.replace(vacatedAdvice, ''));
  const ids = [...new Set(text.match(idsInText))].filter((word) => isId(word) && !isTyped(word));
  const names = await Promise.all(ids.slice(0, namedMax).map(nameOfId));
  const addresses = new Set(text.split(/[^\da-f.:]+|[.:](?= |$)/));
  const hosts = await Promise.all(names.map((name, i) => ids[i].startsWith('alloc-') &&
    name && addresses.has(name.split('-')[0]) && !text.includes(`(${ids[i]})`) &&
    hostOfId(ids[i])));
  return ids.reduce((rest, id, i) => {
    // An ID in parentheses that does not repeat a name is itself the name of a host.
    const isRepeated = names[i] && text.includes(names[i]);
    const shorter = isRepeated ? rest.replaceAll(` (${id})`, '') : rest;
    return shorter.replace(idsInText, (word, at, all) =>
      (word !== id || all[at - 1] === '(' || all.slice(0, at).endsWith('hostname ') ? word :
        hosts[i] || names[i] || nounOfId(id)));
  }, text);
}

/**
 * Rewrites the messages of a response. A word that the user has typed stays, even if it looks like
 * an ID.
 * @param {import('./api.js').Answer | Refusal} result
 * @param {string} path @param {unknown} body of the request
 */
export async function nameObjects(result, path, body) {
  const typed = [new URLSearchParams(path.split('?')[1]).getAll('filter'),
    typeof body === 'string' ? body.replace(
        /"(\w*ids?|like|into|vlan)":("[^"]*"|\[[^\]]*\])|"[a-z]+-\d+":/g, '') : ''].join(' ');
  const isTyped = (/** @type {string} */ word) => new RegExp(`\\b${word}\\b`).test(typed);
  /** @type {(holder: any, key: string | number) => Promise<void>} */
  const rewrite = async (holder, key) => {
    if (typeof holder[key] === 'string') holder[key] = await withNames(holder[key], isTyped);
  };
  /** @type {object[][]} */
  const [conflicts = [], ...lists] = result instanceof Refusal ? [result.problem.conflict_details] :
    [[], result.warnings, result.data?.warnings ?? []];
  await Promise.all([result instanceof Refusal && rewrite(result, 'message'),
    ...conflicts.slice(0, namedMax).map((one) => rewrite(one, 'summary')),
    ...lists.flatMap((list) => list.slice(0, namedMax).map((_, i) => rewrite(list, i)))]);
}

/**
 * Returns the IDs of the allocations that a host has had through moves and undos.
 * @param {string} id of one of them
 */
export async function allocationsOfHost(id) {
  /** @type {Api.HistoryItem[]} */
  const items = (await read('history', {resource: id, host: 'true', limit: 1000,
    action: 'ip_allocated,ip_released,ip_expired'})).data;
  const all = [...new Set(items.map(({resource}) => resource))];
  return {all, active: all.filter((one) =>
    items.find(({resource}) => resource === one)?.action === 'ip_allocated')};
}

/**
 * Reads the allocation that the host has now, or returns null unless it has exactly one.
 * @param {string} id of an allocation that may have ended
 * @returns {Promise<import('./api.js').Answer<Api.Allocation> | null>}
 */
export async function followHost(id) {
  const {active} = await allocationsOfHost(id);
  return active.length === 1 ? read(`allocations/${active[0]}`) : null;
}
