// The search, with its suggestions below the search box and its table of all results. A search
// covers every VRF, and the matches in the current one come first.
import {formatAddress, formatPrefix, parseAddress, parsePrefix} from '../core/addresses.js';
import {Refusal, canWrite, isPast, permissionIn, positionOf, rankOf, read, screenOf}
  from '../core/api.js';
import {customField, fieldLabel} from '../core/custom-fields.js';
import {fill, hostName, localTime, make, networkName, reservationName, vacatedText}
  from '../core/elements.js';
import {focusPage} from '../core/focus.js';
import {go, hasSeveralVrfs, listedVrf, place} from '../core/place.js';
import {Table, tagsColumn} from '../table/table.js';
import {pageHeader} from '../core/widgets.js';

const pauseMs = 120; // the delay after the last keystroke before the request is sent
const suggestionsMax = 12;
const resultsMax = 1000;
const termsMax = 4; // the most search terms that are taken from a pasted text
const sitesMax = 4;
const tracesMax = 4;
const furtherExactMax = 3; // the exact matches in other VRFs that follow a full list

/**
 * @typedef {import('./screens.js').Actions} Actions
 * @typedef {Omit<import('../table/table.js').Stored, 'network'>} Found
 * @typedef {Found & {type: string, isMention: boolean, network?: string, text: string,
 *   title: string, match: string, isExact?: boolean, observation?: Api.ObservedAddress}} Result
 *   `isMention` is true if the object only mentions the address that was searched for. An observed
 *   host has no `id`.
 * @typedef {{text: string, more: string, vrf?: string, open: () => void}} Suggestion
 */

const typeOrder = ['allocation', 'observation', 'reservation', 'network', 'vlan'];

/** Extracts the address from forms such as `10.0.0.5/24`, as routers show it, and
 * `10.0.0.5:443`. */
function addressIn(/** @type {string} */ typed) {
  const text = typed.replace(/^(?:\[(.+)\](?::\d+)?|((?:\d+\.){3}\d+):\d+)$/, '$1$2');
  const address = parseAddress(text.split('/')[0]);
  const isAddress = !text.includes('/') || (parsePrefix(text) ?? address)?.value !== address?.value;
  return address && isAddress ? formatAddress(address) : '';
}

const macPattern = /^(?:[\da-f]{2}(?:[:-][\da-f]{2}){5}|[\da-f]{4}(?:\.[\da-f]{4}){2})$/i;

const macDigits = (/** @type {string} */ text) => text.toLowerCase().replace(/[:.-]/g, '');

/** Returns whether the text matches four or more digits of the MAC address, in any notation. */
const isInMac = (/** @type {string} */ text, /** @type {string} */ mac) =>
  /^[\da-f]{4,12}$/.test(macDigits(text)) && (!text.includes('.') || /\w{4}/.test(text)) &&
  macDigits(mac).includes(macDigits(text));

/**
 * Extracts IP addresses, MAC addresses and the host names in URLs from a text such as a log line.
 * A fully qualified name also yields a filter for the hosts that are recorded by its first label.
 */
function termsIn(/** @type {string} */ text) {
  const hosts = [...text.matchAll(/\w:\/\/(?:[^\s/@]*@)?([\w.-]+)/g)].map(([, host]) => host);
  // An IPv4 address may follow an interface name, as in "inside:10.0.0.5/443".
  const words = text.split(/[^\w:.-]+/).map((word) =>
    /\b(?:\d{1,3}\.){3}\d{1,3}\b/.exec(word)?.[0] ?? word.replace(/(\w)[.:]$/, '$1'));
  const labels = [text, ...hosts].filter((name) => !macPattern.test(name)).flatMap(
      (name) => /^([\w-]+)\.(?:[\w-]+\.)*[a-z][\w-]+\.?$/i.exec(name)?.[1] ?? []);
  const terms = [...hosts, ...words.filter((word) => parseAddress(word) || macPattern.test(word)),
    ...labels.map((label) => `hostname=${label}`)];
  return [...new Set(terms)].filter((term) => term !== text).slice(0, termsMax);
}

/** Names the first field that contains the text, such as "mac: 00:1a:2b:3c:4d:05". */
function matchOf(/** @type {Found & {type: string}} */ object, /** @type {string} */ text) {
  const words = text.toLowerCase().replaceAll('"', '').split(/\s+/)
      .map((word) => word.replace(/^[^=]+=/, ''));
  const names =
    /** @type {const} */ (['hostname', 'name', 'description', 'reason', 'owner', 'comments']);
  const fields = [...names.map((name) => [name, object[name] ?? '']),
    ...(object.tags ?? []).map((tag) => ['tag', tag]),
    ...Object.entries(object.metadata ?? {}).map(([key, value]) => {
      const field = customField(object.type, key);
      return [field ? fieldLabel(field) : key, value];
    })];
  return fields.find(([name, value]) => words.some((word) =>
    value.toLowerCase().includes(word) ||
      (name === 'mac' && isInMac(word, value))))?.join(': ') ?? '';
}

/**
 * Whether only the former holder of an address was seen.
 * @param {{status: string, released_on?: string | null}} observation
 */
const isFormer = ({status, released_on: released}) =>
  status === 'unseen' || (status === 'reserved' && Boolean(released));

/** @param {Api.ObservedAddress} observation @returns {Result} */
function observedResult(observation) {
  const {ip, vrf, network, hostname, status} = observation;
  return {id: '', type: 'observation', isMention: false, observation, ip, vrf, network, tags: [],
    text: ip, title: hostname ?? '',
    match: `seen by discovery · ${isFormer(observation) ? 'former holder' : status}`};
}

/**
 * Returns the results of the server's search. Each object gets the common members of the type
 * Result.
 * @param {string} text
 * @param {number} max
 * @param {{goesOn?: () => boolean, filter?: string, vrf?: string, signal?: AbortSignal}} options
 *   `goesOn` says whether to continue if the server has examined only a part.
 */
async function findAll(text, max, {goesOn, filter, vrf, signal}) {
  const address = addressIn(text);
  /** @type {Api.SearchResult[]} */
  const results = [];
  /** @type {Api.SearchResult[]} */
  const exact = [];
  /** @type {Api.Label[]} */
  const sites = [];
  /** @type {Result[]} */
  const observed = [];
  let cursor, warning, hasMore;
  do {
    /** @type {import('../core/api.js').Answer<Api.SearchResults>} */
    const {data, warnings} = await read('search',
        {q: address || text, broad: 'true', filter, vrf, limit: max - results.length, cursor},
        signal);
    results.push(...data.results);
    exact.push(...data.exact ?? []);
    sites.push(...data.sites ?? []);
    if (!isPast()) observed.push(...(data.observations ?? []).map(observedResult));
    hasMore = !isPast() && data.more_observations;
    warning ??= warnings[0];
    cursor = data.next_cursor ?? undefined;
  } while (cursor && results.length < max && goesOn?.());
  const exactIds = new Set(exact.map(({allocation}) => allocation?.id));
  const others = results.filter(({allocation}) => !exactIds.has(allocation?.id));
  /** @type {Result[]} */
  const objects = [...exact, ...others].map((result) => {
    /** @type {Found & {type: string, isMention: boolean}} */
    const one = {...result[result.type], type: result.type, isMention: result.mention === true};
    return {...one, vrf: one.vrf ?? result.vrf, network: result.network_cidr,
      isExact: exactIds.has(one.id),
      text: one.cidr ?? one.ip ?? (one.vid ? `VLAN ${one.vid}` : `${one.start} – ${one.end}`),
      title: one.cidr ? networkName(one) : one.start ? reservationName(one) :
        hostName(one) || one.description || '',
      match: matchOf(one, one.isMention ? address : text)};
  });
  objects.push(...observed);
  const rank = (/** @type {Result} */ one) =>
    (one.isMention ? typeOrder.length : typeOrder.indexOf(one.type));
  if (address || termsIn(text).some((term) => parseAddress(term)))
    objects.sort((a, b) => rank(a) - rank(b));
  return {objects, sites, warning, isComplete: !cursor && !hasMore};
}

/**
 * Like findAll(). For a text such as `10.20`, the addresses that begin with it come first.
 * @type {typeof findAll}
 */
async function findByPrefix(text, max, options) {
  const found = await findAll(text, max, options);
  if (!/^\d+(\.\d+){1,2}$/.test(text)) return found;
  const begins = (/** @type {Result} */ one) => one.text.startsWith(`${text}.`);
  const {objects} = found.isComplete ? found : await findAll(`${text}.`, max, options);
  return {...found,
    objects: [...objects.filter(begins), ...found.objects.filter((one) => !begins(one))]
        .slice(0, Math.max(max, found.objects.length))};
}

/** Whether a result belongs to the VRF in view. A VLAN belongs to every VRF. */
const isHere = (/** @type {{vrf?: string}} */ {vrf}) => !vrf || [vrf, ''].includes(listedVrf());

const keyOf = (/** @type {Result} */ one) =>
  one.id || `${one.ip} ${one.vrf}${one.type === 'client' ? ` ${one.match}` : ''}`;

/**
 * Like findByPrefix(). The matches in the current VRF come first, even if the other VRFs alone have
 * more than `max`.
 * @type {typeof findAll}
 */
async function findRanked(text, max, options) {
  const found = await findByPrefix(text, max, options);
  const vrf = hasSeveralVrfs() && !found.isComplete && listedVrf();
  const own = vrf ? (await findByPrefix(text, max, {...options, vrf})).objects : [];
  const objects = [...new Map([...own, ...found.objects].map((one) => [keyOf(one), one])).values()];
  const rank = (/** @type {Result} */ one) => 2 * Number(one.isMention) + Number(!isHere(one));
  return {...found, objects: objects.sort((a, b) => rank(a) - rank(b)).filter(
      ({isExact}, i) => isExact || i < Math.max(max, found.objects.length))};
}

/** Whether the text can be a MAC address, a DUID or a part of a hostname. */
const mayNameClient = (/** @type {string} */ text) =>
  !isPast() && /^\w[\w.:-]{0,382}$/.test(text) && !addressIn(text);

/**
 * Like findRanked(), but it adds the DHCP clients. That reads them all, so it is no part of the
 * suggestions. A present client is left out if its observation is a result.
 * @param {string} text
 * @param {() => boolean} goesOn
 */
async function findWithClients(text, goesOn) {
  const [found, response] = await Promise.all([findRanked(text, resultsMax, {goesOn}),
    mayNameClient(text) ? read('observations/clients', {q: text, limit: resultsMax}) : null]);
  /** @type {Api.FoundClients} */
  const {clients, clients_note: note, more_clients: hasMore} = response?.data ?? {clients: []};
  const observed = new Set(found.objects.filter((one) => one.observation).map(keyOf));
  const minute = (/** @type {string} */ time) => localTime(time).slice(0, 16);
  /** @type {Result[]} */
  const stays = clients.filter(({ip, vrf, until}) => until || !observed.has(`${ip} ${vrf}`))
      .map(({ip, vrf, hostname, mac, duid, from, until}) => ({id: '', type: 'client',
        isMention: false, ip, vrf, tags: [], text: ip, title: hostname ?? '',
        match: `${mac ?? duid} from ${minute(from)}, ${
          until ? `left by ${minute(until)}` : 'seen today'}`}));
  return {...found, objects: [...found.objects, ...stays], note,
    isComplete: found.isComplete && !hasMore};
}

/** Whether the result is a host at the address that was searched for. */
const isHolder = (/** @type {Result} */ one) =>
  (one.observation ? !isFormer(one.observation) : one.type === 'allocation' && !one.isMention);

/** @param {Result} one @param {Actions} actions */
function open(one, actions) {
  if (one.type === 'vlan') go({view: 'vlans', cidr: one.id});
  else if (one.cidr) actions.choose(one.cidr, one.vrf);
  else void actions.openAddress(one.ip ?? one.start ?? '', one.vrf);
}

/**
 * Reads a list. The list is empty if the server rejects the query as invalid.
 * @param {string} path
 * @param {import('../core/api.js').Query} query
 * @param {AbortSignal} signal
 */
const readList = (path, query, signal) => read(path, query, signal).catch((error) => {
  if (error instanceof Refusal && error.status === 400) return {data: []};
  throw error;
});

/**
 * Suggests the former addresses of a hostname or MAC address, which the server's search omits.
 * @param {string} text
 * @param {AbortSignal} signal
 * @returns {Promise<Suggestion[]>}
 */
async function traces(text, signal) {
  const digits = macDigits(text).replaceAll(' ', '');
  const isMac = /^[\da-f]{12}$/.test(digits) && !parseAddress(text);
  const isName = /^[\w.-]+$/.test(text);
  if (isPast() || (!isMac && !isName)) return [];
  const formerWith = (/** @type {object} */ query) =>
    Promise.all([hasSeveralVrfs() && listedVrf(), ''].map(async (vrf) => (vrf === false ? [] :
      (await readList('allocations', {...query, vrf, all: 'true', sort: '-id', limit: tracesMax},
        signal)).data)));
  // Only the last query cannot use an index.
  const queries = [isMac && {mac: digits}, isName && {hostname: text},
    isName && !macPattern.test(text) && {filter: `hostname~${text}*`}];
  /** @type {Api.Allocation[][]} */
  let lists = [];
  for (const query of queries)
    if (query && lists.flat().length === 0) lists = await formerWith(query);
  const former =
    [...new Map(lists.flat().map((one) => [one.id, one])).values()].slice(0, tracesMax);
  const vrfs = await Promise.all(former.map(({network_id: id}) => (hasSeveralVrfs() ?
    read(`networks/${id}`, {}, signal).then(({data}) => data.vrf, () => undefined) : undefined)));
  return former.map((one, i) => ({text: one.ip, vrf: vrfs[i],
    open: () => go({view: 'find', cidr: one.id}),
    more: [hostName(one), one.status, one.released_at && localTime(one.released_at).slice(0, 10)]
        .filter(Boolean).join(' · ')}));
}

/**
 * Returns the sites and tenants that have this name.
 * @param {string} text
 * @param {AbortSignal} signal
 */
async function labelsNamed(text, signal) {
  if (isPast() || parseAddress(text.split('/')[0])) return [];
  /** @type {{data: Api.Label[]}} */
  const {data} = await readList('labels', {like: text}, signal);
  return data.filter(({kind}) => kind === 'site' || kind === 'tenant');
}

/** @param {Api.Label} label @returns {Suggestion} */
const labelPage = ({kind, name}) =>
  ({text: name, more: kind, open: () => go({view: `${kind}s`, cidr: name})});

export class Search {
  /**
   * @param {HTMLInputElement} input
   * @param {HTMLElement} list
   * @param {Actions} actions
   */
  constructor(input, list, actions) {
    this.input = input;
    this.list = list;
    this.actions = actions;
    /** @type {Suggestion[]} */
    this.found = [];
    this.active = 0;
    /** What `question()` returned when the suggestions were found, unless they are outdated. */
    this.answered = '';
    this.requests = new AbortController();
    input.addEventListener('blur', () => this.close());
  }

  question() {
    return JSON.stringify([this.input.value.trim(), listedVrf(), place().vrf, place().at]);
  }

  /** Aborts the requests for the previous text, and returns the signal for the new ones. */
  restart() {
    this.answered = '';
    this.requests.abort();
    this.requests = new AbortController();
    return this.requests.signal;
  }

  wait() {
    const signal = this.restart();
    setTimeout(() => signal.aborted || void this.find(signal), pauseMs);
  }

  /** @param {AbortSignal} signal */
  async find(signal) {
    const [text, question] = [this.input.value.trim(), this.question()];
    if (!text) return this.close();
    const suggest = (/** @type {string} */ term) => this.suggest(term, signal).catch((error) => {
      if (!signal.aborted) throw error;
      return /** @type {Suggestion[][]} */ ([[], []]);
    });
    const [found, rest] = await suggest(text);
    if (found.length === 0 && !signal.aborted) {
      const best = await Promise.all(termsIn(text).map(async (term) =>
        (await suggest(term)).flat().slice(0, 1)));
      found.push(...new Map(best.flat().map((one) => [`${one.text} ${one.vrf}`, one])).values());
    }
    if (signal.aborted) return undefined;
    [this.answered, this.found, this.active] = [question, [...found, ...rest], 0];
    return this.draw();
  }

  /**
   * Returns the matches, and the suggestion that leads to all results if there may be more.
   * @param {string} text
   * @param {AbortSignal} signal
   * @returns {Promise<[Suggestion[], Suggestion[]]>}
   */
  async suggest(text, signal) {
    // For an address, request more results than are shown. The server searches one VRF after
    // another, and a later VRF may have the allocation.
    const [{objects, sites, warning, isComplete}, named] = await Promise.all([
      findRanked(text, addressIn(text) ? resultsMax : suggestionsMax, {signal}),
      labelsNamed(text, signal)]);
    if (text === this.input.value.trim()) this.warning = warning;
    const direct = await this.direct(text, objects, signal);
    const listed = [...objects.slice(0, suggestionsMax),
      ...objects.slice(suggestionsMax).filter(({isExact}) => isExact).slice(0, furtherExactMax)];
    /** @type {Suggestion[]} */
    const found = listed.map((one) => ({text: one.text, vrf: one.vrf,
      open: () => open(one, this.actions),
      more: [one.title || (one.type === 'allocation' ? 'allocated' : one.id && one.type),
        one.type === 'vlan' && one.group,
        ![one.title, one.group].some((shown) => one.match.endsWith(`: ${shown}`)) && one.match]
          .filter(Boolean).join(' · ')}));
    // The address itself precedes the hosts of other VRFs, if a network of this VRF contains it.
    const own = objects.filter((one) => isHere(one) && !one.isMention);
    const holders = addressIn(text) ? (own.length > 0 ? own : objects).filter(isHolder) :
      own.filter(({isExact}) => isExact);
    found.splice(holders.length, 0, ...named.map(labelPage), ...direct);
    found.push(...sites.filter(({id}) => !named.some((one) => one.id === id)).slice(0, sitesMax)
        .map(labelPage));
    if (isComplete && found.length === objects.length && objects.every((one) => one.observation))
      found.push(...await traces(text, signal));
    const showAll = () => go({view: 'search', cidr: '', q: text});
    if (isComplete && objects.length <= 1)
      return [found, objects[0]?.observation && mayNameClient(text) ?
        [{text: 'Search former DHCP clients', more: '', open: showAll}] : []];
    return [found, [{text: 'Show all results', open: showAll,
      more: isComplete ? String(objects.length) :
        objects.length < suggestionsMax ? `for ${text}` : `more than ${objects.length}`}]];
  }

  /**
   * Returns a suggestion for the typed address or CIDR itself, if the current VRF has no such
   * host or network.
   * @param {string} text
   * @param {Result[]} objects
   * @param {AbortSignal} signal
   * @returns {Promise<Suggestion[]>}
   */
  async direct(text, objects, signal) {
    const vrf = this.actions.vrf();
    const ip = addressIn(text);
    if (ip) {
      if (!isPast() && objects.some((one) => isHolder(one) && one.vrf === vrf)) return [];
      const {data: {status, observation, vacated, network}} =
        await read(`addresses/${ip}`, {vrf}, signal);
      const canAllocate = status === 'free' && canWrite('allocator') &&
        rankOf(await permissionIn(network)) >= rankOf('allocator');
      // The search omits observations if it ends early.
      const isSeen = observation && !isPast() && !isFormer(observation);
      const more = status === 'vacated' ? vacatedText(vacated) :
        isSeen ? observedResult(observation).match :
        canAllocate ? 'Allocate this free address' :
        status === 'unmanaged' ? 'not in any network' : `${status} address`;
      return [{text: ip, more, vrf, open: () => this.actions.openAddress(ip)}];
    }
    const prefix = parsePrefix(text);
    if (!prefix) return [];
    const cidr = formatPrefix(prefix);
    const {data: [network]} = await read('networks', {vrf, cidr}, signal);
    const at = objects.findIndex(({id}) => id === network?.id);
    if (at >= 0) objects.unshift(...objects.splice(at, 1));
    else if (network)
      return [{text: cidr, vrf, more: networkName(network),
        open: () => this.actions.choose(cidr)}];
    return network || !canWrite('editor', await positionOf(vrf, cidr)) ? [] :
      [{text: cidr, vrf, more: 'Create this network', open: () => this.actions.makeNetwork(cidr)}];
  }

  draw() {
    if (document.activeElement !== this.input) return;
    const namesVrfs = this.found.some(({vrf}) => vrf && vrf !== listedVrf());
    const option = (/** @type {Suggestion} */ one, /** @type {number} */ i) => make('div', {
      role: 'option', id: `found-${i}`, 'aria-selected': String(i === this.active),
      onmousedown: () => this.open(i)}, make('span', {class: one.vrf && 'mono'}, one.text),
    make('span', {class: 'quiet'}, one.more),
      namesVrfs && one.vrf && make('span', {class: 'tag'}, `VRF ${one.vrf}`));
    fill(this.list, ...this.found.map(option), this.found.length === 0 &&
      make('div', {class: 'quiet', role: 'option', id: 'found-0',
        onmousedown: () => this.open(0)}, this.warning ?? (mayNameClient(this.input.value.trim()) ?
        'No results. Press Enter to search former DHCP clients.' : 'No results')),
    isPast() && make('div', {class: 'quiet', role: 'option', 'aria-disabled': 'true'},
        'The search shows current data.'));
    this.list.hidden = false;
    this.input.setAttribute('aria-expanded', 'true');
    this.input.setAttribute('aria-activedescendant', `found-${this.active}`);
  }

  close() {
    this.restart();
    this.list.hidden = true;
    this.input.setAttribute('aria-expanded', 'false');
    this.input.removeAttribute('aria-activedescendant');
  }

  /** @param {number} at */
  open(at) {
    const q = this.input.value.trim();
    const one = this.found[at] ??
      (mayNameClient(q) && {open: () => go({view: 'search', cidr: '', q})});
    if (!one) return;
    this.input.value = '';
    this.close();
    focusPage();
    one.open();
  }

  /** @param {string} key an arrow, Enter or Escape */
  async onKey(key) {
    if (key === 'Escape') return focusPage();
    if (this.answered !== this.question()) await this.find(this.restart());
    if (this.answered !== this.question()) return;
    if (key === 'Enter') {
      this.open(this.active);
    } else {
      const step = key === 'ArrowDown' ? 1 : -1;
      this.active = Math.max(0, Math.min(this.active + step, this.found.length - 1));
      this.draw();
    }
  }
}

/** @type {Table | undefined} */
let table;
let wanted = '';
/** @type {ReturnType<typeof findWithClients>} */
let finding;

/** Only networks with results are followed, because repeating a search can take many requests. */
export const shows = (/** @type {Set<string>} */ ids) =>
  Boolean(table?.found?.all?.some((one) => ids.has(one.network_id ?? one.id)));

/**
 * @param {HTMLElement} element
 * @param {import('./screens.js').Context} context
 */
export async function show(element, {place: {q: text}, actions}) {
  /** @param {string} key @param {string} label @param {keyof Result} member */
  const column = (key, label, member = /** @type {keyof Result} */ (key)) =>
    ({key, label, value: (/** @type {Result} */ one) => one[member]});
  table ??= new Table({name: 'results', label: 'Search results', noun: 'result',
    columns: [{...column('object', 'Result', 'text'), isMono: true},
      {...column('name', 'Name', 'title'), grows: true, phone: 'below'},
      column('vrf', 'VRF'), column('type', 'Type'),
      {...column('match', 'Matching field'), grows: true},
      {...column('network', 'Network'), isMono: true}, column('owner', 'Owner'), tagsColumn,
      {...column('description', 'Description'), isOptional: true}],
    objects: async (filter, hints) => {
      const {objects, warning} = await (!filter ? finding :
        findRanked(wanted, resultsMax, {goesOn: () => filter === table?.state.filter, filter}));
      if (warning) hints?.push(warning);
      return objects;
    },
    keyOf,
    adopt: async (hosts) => (await screenOf('addresses/observations')).adopt(null,
        hosts.map((one) => one.observation)),
    open: (one) => open(one, actions), changed: actions.changed});
  if (text !== wanted || !table.element.isConnected) {
    table.clear();
    fill(element, pageHeader({title: `Results for ${text}`}),
        make('p', {class: 'quiet searched', role: 'status'}, 'Searching …'), table.element);
  }
  wanted = text;
  const status = /** @type {Element} */ (element.querySelector('.searched'));
  const {options} = table;
  finding = findWithClients(text, () => status.isConnected).then((found) => {
    // On a phone, the VRF column takes space from the name, so it is shown only if it is needed.
    const isMixed = found.objects.some(({vrf}) => vrf && vrf !== actions.vrf());
    options.columns = options.columns.map((one) =>
      (one.key === 'vrf' ? {...one, phone: isMixed ? 'end' : undefined} : one));
    return found;
  });
  const [{objects: shown, isComplete, note}] = await Promise.all([finding, table.refresh()]);
  fill(status, isComplete ? 'The search covers all VRFs.' :
    `Only the first ${shown.length.toLocaleString('en')} are shown. Search for more words.`,
  note && ` ${note}`);
}
