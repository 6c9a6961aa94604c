// Dialogs and forms. Each form performs one API write exactly once, even after a double click or a
// lost response, and shows any error inside the form.
import {Refusal, newKey, read, setToken, tryToken, write} from './api.js';
import {counted, fill, hostName, linked, make, say} from './elements.js';

/**
 * @typedef {{name: string, label: string, value?: string, hint?: string, type?: string,
 *   required?: boolean, options?: string[], checked?: boolean, of?: (object: any) => string}} Field
 *   `of`: what the field has of an object that is edited
 * @typedef {{key: string, etag?: string | null, again: () => void}} Once goes to `write`
 * @typedef {{data: any, etag: string | null}} Version
 */

/** @param {Field} field */
function control(field) {
  if (field.options)
    return make('select', {name: field.name}, ...field.options.map(
        (option) => make('option', {value: option, selected: option === field.value}, option)));
  if (field.type === 'lines')
    return make('textarea', {name: field.name, rows: field.of ? 2 : 8, required: field.required,
      placeholder: field.hint, spellcheck: 'false'}, field.value ?? '');
  return make('input', {name: field.name, type: field.type ?? 'text', value: field.value,
    required: field.required, checked: field.checked, placeholder: field.hint,
    autocomplete: 'off', spellcheck: 'false'});
}

/** Whose the allocation is that a refusal names. @param {Refusal} refusal */
async function holderIn({status, message}) {
  const id = status === 409 && /alloc-\d+/.exec(message)?.[0];
  if (!id) return '';
  const {data} = await read(`allocations/${id}`).catch(() => ({data: {}})); // it may be secret
  const names = [hostName(data), data.description, data.owner].filter(Boolean);
  return names.length > 0 && ` (${names.join(', ')})`;
}

/**
 * @template Result
 * @param {{button: string, fields: Field[], version?: Version, current?: () => Promise<Version>,
 *   act: (values: Record<string, string>, once: Once) => Promise<Result>,
 *   done: (result: Result | null) => void}} options `version` is what is edited, `current` reads it
 *   again, and `act` gets the values that are others than its own alone; `done` gets null where
 *   nothing is to be done
 */
export function form({button, fields, version, current, act, done}) {
  let key = newKey();
  const problem = make('div', {class: 'problem', role: 'alert'});
  const submit = make('button', {class: 'do first'}, button);
  const makeControls = () => fields.map((field) => control(version && field.of ?
    {...field, value: field.of(version.data)} : field));
  const controls = makeControls();
  let untouched = makeControls(); // as the version has it

  /** Both versions, where somebody else was faster. */
  const showTheirs = async () => {
    Object.assign(/** @type {Version} */ (version), await current?.());
    untouched = makeControls();
    const theirs = fields.flatMap((field, i) => {
      const text = untouched[i].value;
      return text === controls[i].value ? [] :
        [make('dt', {}, field.label), make('dd', {}, text || '(empty)',
          make('button', {type: 'button', class: 'plain',
            onclick: () => (controls[i].value = text)}, 'Use their value'))];
    });
    fill(problem, 'Someone else changed this record while you were editing it. ',
        `Click ${button} again to overwrite their changes:`,
        make('dl', {}, ...theirs));
  };

  const onSubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    const same = !version ? [] : controls.filter((one, i) => one.value === untouched[i].value);
    if (version && same.length === controls.length) return done(null);
    submit.disabled = true;
    fill(problem);
    const values = Object.fromEntries([...new FormData(element)].filter(
        ([name]) => !same.some((one) => one.name === name)).map(
        ([name, value]) => [name, String(value).trim()]));
    let times = 1;
    const again = () => {
      ++times;
      fill(problem, 'No response yet. Retrying; the change will not be applied twice.');
    };
    try {
      const result = await act(values, {key, etag: version?.etag, again});
      if (!element.isConnected)
        say('The change was applied because it was sent before you canceled.');
      else if (times > 1) say('The request succeeded after a retry. It was applied only once.');
      done(result);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const isKnown = error.status >= 400 && error.status < 500;
      if (isKnown) key = newKey(); // what is sent next is something else
      if (error.status === 412 && current) await showTheirs();
      else fill(problem, linked(error.message), await holderIn(error), !isKnown && times > 1 &&
        ` The change may or may not have been applied. Click ${button} to retry safely.`);
    } finally {
      submit.disabled = false;
    }
    return undefined;
  };
  const element = make('form', {class: 'edit', onsubmit: onSubmit},
      ...fields.map((field, i) => make('label', {class: field.type === 'checkbox' ? 'check' : ''},
          make('span', {}, field.label), controls[i])),
      problem,
      make('div', {class: 'buttons'},
          make('button', {type: 'button', class: 'do', onclick: () => done(null)}, 'Cancel'),
          submit));
  return element;
}

/**
 * Resolves with what `act` gives, or with null where the dialog was closed.
 * @template Result
 * @param {string} title
 * @param {string} button
 * @param {Field[]} fields
 * @param {(values: Record<string, string>, once: Once) => Promise<Result>} act
 * @param {{text?: Node | string, version?: Version, current?: () => Promise<Version>}} [options]
 *   `text` stands above the fields
 * @returns {Promise<Result | null>}
 */
export function ask(title, button, fields, act, {text, ...options} = {}) {
  /** @type {Result | null} */
  let result = null;
  const dialog = make('dialog', {'aria-label': title}, make('h2', {}, title),
      text && make('div', {class: 'text'}, text),
      form({button, fields, act, ...options, done: (given) => {
        result = given;
        dialog.close();
      }}));
  const close = () => dialog.close();
  window.addEventListener('hashchange', close); // a link in it was followed
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((done) => {
    dialog.addEventListener('close', () => {
      window.removeEventListener('hashchange', close);
      dialog.remove();
      done(result);
    });
  });
}

/**
 * What is empty is left out of a body.
 * @param {Record<string, any>} values
 */
const given = (values) =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== '' &&
      value !== undefined));

/** @param {string} text */
const tagsOf = (text) => text.split(/[\s,]+/).filter(Boolean);

/** "site=Berlin", a line each. @param {any} object */
const metadataOf = (object) =>
  Object.entries(object.metadata ?? {}).map(([name, value]) => `${name}=${value}`).join('\n');

/**
 * What makes the metadata of an object that of a text: null for what is gone.
 * @param {string} text
 * @param {any} object
 */
function metadataPatch(text, object) {
  const before = object.metadata ?? {};
  /** @type {Record<string, string | null>} */
  const patch = Object.fromEntries(Object.keys(before).map((name) => [name, null]));
  for (const line of text.split('\n').filter((one) => one.trim())) {
    const [, name, value] = /^\s*([^=]+?)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    if (!name)
      throw new Refusal(0, '', `The metadata line "${line}" is not valid. Write it as key=value.`);
    patch[name] = value;
  }
  return Object.fromEntries(Object.entries(patch).filter(([name, value]) =>
    value !== before[name]));
}

/** @param {number} seconds */
export function duration(seconds) {
  const units = /** @type {[number, string][]} */ ([[86400, 'd'], [3600, 'h'], [60, 'min']]);
  const [size, name] = units.find(([one]) => seconds % one === 0) ?? [1, 's'];
  return `${seconds / size} ${name}`;
}

/** "90 min", "8 h", "7 d" or seconds; undefined where it is none. */
function secondsOf(/** @type {string} */ text) {
  const match = /^(\d+)\s*(s|sec|m|min|h|d|w)?$/i.exec(text);
  if (!match) return text === '' ? undefined : Number.NaN;
  const units = {s: 1, m: 60, h: 3600, d: 86400, w: 604800};
  return Number(match[1]) * units[/** @type {keyof units} */ ((match[2] ?? 's')[0].toLowerCase())];
}

/** @param {string} text */
function timeOf(text) {
  const seconds = secondsOf(text);
  if (Number.isNaN(seconds))
    throw new Refusal(0, '', `"${text}" is not a duration. Use a form such as 90 min, 8 h or 7 d.`);
  return seconds;
}

/**
 * Texts of forms as the API wants them.
 * @type {Record<string, (text: string, object: any) => any>}
 */
const patches = {
  tags: tagsOf, metadata: metadataPatch,
  gateway: (text) => text || null,
  quarantine_seconds: (text) => timeOf(text) || null,
  threshold_percent: (text) => (text ? Number(text) : null),
};

/**
 * @param {Record<string, string>} values
 * @param {any} object that gets them
 */
export const patchOf = (values, object) => Object.fromEntries(Object.entries(values).map(
    ([name, text]) => [name, patches[name] ? patches[name](text, object) : text]));

/**
 * What is no name for DNS is a name for people.
 * @param {string} text
 */
const hostOf = (text) =>
  (/^[A-Za-z0-9._-]*$/.test(text) ? {hostname: text} : {hostname: '', name: text});

/**
 * The attributes of an allocation (src/ipam/model/attributes.hpp), for the forms and the address
 * panel. `name` is not listed, because it shares a control with the hostname.
 * @type {Field[]}
 */
export const attributes = [
  {name: 'owner', label: 'Owner'},
  {name: 'comments', label: 'Comments', type: 'lines'},
].map((field) => ({...field, of: (/** @type {any} */ one) => one[field.name] ?? ''}));

/** @type {Field[]} */
const newFields = [
  {name: 'hostname', label: 'Name', hint: 'web-01.example.com'},
  attributes[0],
  {name: 'ttl', label: 'Lease duration', hint: 'Never expires, or 8 h, 7 d'},
  {name: 'tags', label: 'Tags', hint: 'web, production'},
  {name: 'description', label: 'Description'},
  ...attributes.slice(1),
];

/** @type {(networkId: string, values: Record<string, string>, once: Once) => Promise<any>} */
async function makeAllocation(networkId, {hostname, tags, ttl, ...others}, once) {
  const body = given({...others, ...hostOf(hostname), network_id: networkId, ttl: timeOf(ttl),
    tags: tagsOf(tags)});
  return (await write('POST', 'allocations', body, once)).data;
}

/**
 * @param {{id: string, cidr: string}} network
 * @param {string} ip empty: the next free one
 * @param {string} next the next free one, as far as it is known
 */
export const allocate = (network, ip, next) =>
  ask(`Allocate an address in ${network.cidr}`, 'Allocate', [newFields[0],
    {name: 'ip', label: 'Address', value: ip, hint: `Next free address${next ? `: ${next}` : ''}`},
    ...newFields.slice(1)], (values, once) => makeAllocation(network.id, values, once));

/**
 * A form for an address that nobody has.
 * @param {string} networkId
 * @param {string} ip
 * @param {(result: any) => void} done
 */
export const newAllocationForm = (networkId, ip, done) =>
  form({button: 'Allocate this address', fields: newFields, done,
    act: (values, once) => makeAllocation(networkId, {...values, ip}, once)});

/** @param {{id: string, cidr: string}} network */
export const carve = (network) =>
  ask(`Create subnets in ${network.cidr}`, 'Create', [
    {name: 'prefix_length', label: 'Prefix length', required: true, type: 'number', hint: '26'},
    {name: 'count', label: 'Number of subnets', type: 'number', value: '1'},
    {name: 'description', label: 'Description'},
    {name: 'tags', label: 'Tags'},
  ], async (values, once) => {
    const body = given({...values, prefix_length: Number(values.prefix_length),
      count: Number(values.count || 1), tags: tagsOf(values.tags)});
    return (await write('POST', `networks/${network.id}/subnets`, body, once)).data;
  });

/**
 * @param {{id: string, cidr: string}} network
 * @param {string} start
 */
export const reserve = (network, start) =>
  ask(`Reserve addresses in ${network.cidr}`, 'Reserve', [
    {name: 'start', label: 'First address', value: start, required: true},
    {name: 'end', label: 'Last address', hint: 'Leave empty for one address'},
    {name: 'reason', label: 'Reason', hint: 'DHCP pool'},
  ], async (values, once) =>
    (await write('POST', `networks/${network.id}/reservations`, given(values), once)).data);

/**
 * @param {string} vrf
 * @param {string} cidr
 */
export const makeNetwork = (vrf, cidr) =>
  ask('New network', 'Create', [
    {name: 'cidr', label: 'CIDR', value: cidr, required: true, hint: '10.0.0.0/16'},
    {name: 'description', label: 'Description'},
    {name: 'gateway', label: 'Gateway'},
    {name: 'tags', label: 'Tags'},
  ], async (values, once) => {
    const body = given({...values, vrf, tags: tagsOf(values.tags)});
    return (await write('POST', 'networks', body, once)).data;
  });

/** @param {Version} version of a network */
export const editNetwork = (version) =>
  ask(`Edit ${version.data.cidr}`, 'Save', [
    {name: 'description', label: 'Description', of: (network) => network.description},
    {name: 'tags', label: 'Tags', of: (network) => network.tags.join(' ')},
    {name: 'gateway', label: 'Gateway', of: (network) => network.gateway ?? ''},
    {name: 'status', label: 'Status', options: ['active', 'container', 'reserved', 'deprecated'],
      of: (network) => network.status},
    {name: 'strategy', label: 'Allocation order',
      options: ['first', 'last', 'random', 'sparse', 'sticky'],
      of: (network) => network.strategy ?? 'first'},
    {name: 'quarantine_seconds', label: 'Quarantine after release', hint: 'None, or 1 h, 7 d',
      of: (network) => (network.quarantine_seconds ? duration(network.quarantine_seconds) : '')},
    {name: 'threshold_percent', label: 'Warn at utilization (%)', type: 'number',
      of: (network) => String(network.threshold_percent ?? '')},
    {name: 'comments', label: 'Comments', type: 'lines', of: (network) => network.comments ?? ''},
    {name: 'metadata', label: 'Metadata', type: 'lines', hint: 'site=Berlin', of: metadataOf},
  ], async (values, once) => (await write('PATCH', `networks/${version.data.id}`,
      patchOf(values, version.data), once)).data,
  {version, current: () => read(`networks/${version.data.id}`)});

/** @param {any} network */
export const deleteNetwork = (network) =>
  ask(`Delete ${network.cidr}`, 'Delete', network.parent_id ?
    [{name: 'keep', label: 'Move its addresses to the parent network', type: 'checkbox'}] : [],
  async ({keep}, once) => {
    const query = keep ? '?allocations=to_parent' : '';
    await write('DELETE', `networks/${network.id}${query}`, undefined, once);
    return true;
  }, {text: `Delete ${network.description || network.cidr} and its reservations? ` +
    (network.children_count > 0 ?
      `Its ${counted(network.children_count, 'subnet')} will be kept.` : '')});

/** The fields of an allocation that can be changed. @type {Field[]} */
const allocationFields = [
  {name: 'hostname', label: 'Name', of: hostName},
  {name: 'description', label: 'Description', of: (one) => one.description},
  ...attributes,
  {name: 'tags', label: 'Tags', of: (one) => one.tags.join(' ')},
  {name: 'metadata', label: 'Metadata', type: 'lines', hint: 'rack=12', of: metadataOf},
];

/**
 * A form that stands where the allocation stood.
 * @param {Version} version
 * @param {(result: any) => void} done
 */
export const allocationForm = (version, done) =>
  form({button: 'Save', fields: allocationFields, version, done,
    current: () => read(`allocations/${version.data.id}`),
    act: async ({hostname, ...values}, once) => {
      const isNamed = !version.data.hostname && version.data.name;
      const host = hostname !== undefined &&
        {...(isNamed ? {name: null} : {}), ...hostOf(hostname)};
      return (await write('PATCH', `allocations/${version.data.id}`,
          {...patchOf(values, version.data), ...host}, once)).data;
    }});

/** @param {any} allocation */
export function release(allocation) {
  const {id, ip, end_ip: end, description, owner} = allocation;
  const holder = hostName(allocation) || description || owner;
  return ask(`Release ${ip}`, 'Release', [], async (_, once) => {
    await write('POST', `allocations/${id}/release`, undefined, once);
    return true;
  }, {text: `Release ${end ? `${ip} – ${end}` : 'this address'}` +
    `${holder ? ` from ${holder}` : ''}?`});
}

/** @param {any} allocation */
export const renew = (allocation) =>
  ask(`Renew ${allocation.ip}`, 'Renew', [
    {name: 'ttl', label: 'New lease duration', required: true, value: '1 d', hint: '8 h, 7 d'},
  ], async ({ttl}, once) =>
    (await write('POST', `allocations/${allocation.id}/renew`, {ttl: timeOf(ttl)}, once)).data);

/** Somebody has to say who they are. */
export const signIn = () =>
  ask('Sign in', 'Sign in', [
    {name: 'token', label: 'Token', type: 'password', required: true},
    {name: 'keep', label: 'Stay signed in on this browser', type: 'checkbox'},
  ], async ({token, keep}) => {
    setToken(token, keep === 'on');
    await tryToken();
    return true;
  }, {text: 'Enter an access token. An administrator can create one with "ipam token create".'});
