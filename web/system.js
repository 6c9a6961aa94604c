// The System screen: cluster nodes, services, access tokens, grants, exports and backups.
import {Refusal, download, read, screenOf, write} from './api.js';
import {copy, fill, localTime, make} from './elements.js';
import {checkHealth} from './health.js';

const {ask} = await screenOf('dialogs');

const refreshMs = 3000;

// A live update can draw the screen again while a dialog is open. These parts are reused, so that
// the dialog's result still appears on the screen.
const tokenPart = make('div', {class: 'tokens'});
const grantPart = make('div');

/**
 * @param {string} name
 * @param {string[]} columns
 * @param {(Node | string | null)[][]} rows
 */
export const table = (name, columns, rows) => make('div', {class: 'scroll'}, make('table', {},
    make('caption', {}, name), make('thead', {}, make('tr', {}, ...columns.map(
        (column) => (column ? make('th', {scope: 'col'}, column) : make('td'))))),
    make('tbody', {}, ...rows.map((cells) =>
        make('tr', {}, ...cells.map((cell) => make('td', {}, cell)))))));

/** Who may not see a part is told so in its place. */
async function part(/** @type {() => Promise<Node>} */ make_) {
  try {
    return await make_();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return make('p', {class: 'quiet'}, error.message);
  }
}

/** Shows the secret of a new token until the user closes the dialog. */
export const showSecret = (/** @type {{name: string, secret: string}} */ {name, secret}) =>
  ask(`Secret for token ${name}`, 'Done', [{name: 'secret', label: 'Secret', value: secret}],
      async () => true, {text: make('span', {}, 'Copy the secret now. It will not be shown again. ',
          make('button', {class: 'do', onclick: () => copy(secret)}, 'Copy'))});

/**
 * @param {string} path the list that contains the token
 * @param {{id: string, name: string}} token
 * @param {() => Promise<void>} again shows that list again
 */
export const revokeButton = (path, {id, name}, again) =>
  make('button', {class: 'plain', onclick: async () => {
    const done = await ask(`Revoke ${name}`, 'Revoke', [], async (_, once) => {
      await write('DELETE', `${path}/${id}`, undefined, once);
      return true;
    }, {text: 'Clients that use this token will lose access immediately.'});
    if (done) await again();
  }}, 'Revoke');

/** Health, and where there is a cluster its members. */
async function nodes() {
  /** @type {any} */
  const health = await read('health').then(({data}) => data,
      (error) => ({status: 'unhealthy', warning: error.message}));
  const line = make('p', {}, make('span', {class: health.status === 'healthy' ? 'good' : 'problem'},
      health.status),
      health.version && ` · ipam ${health.version} · up ${health.uptime}`);
  if (!health.cluster_mode)
    return make('div', {}, line, health.warning && make('p', {class: 'problem'}, health.warning));
  const {data} = await read('cluster/status');
  const isLeader = data.leader_id === data.node_id; // it alone knows how far the others are
  const row = (/** @type {any} */ {node_id: id, addr, role, voter, lag, last_heard_ms: heard,
    connection_error: problem}) => [id === data.node_id ? `${id} (this node)` : String(id), addr,
    voter ? role : `${role} (catching up)`, problem ?? 'OK',
    ...(isLeader ? [lag?.toLocaleString('en') ?? '', heard === null ? '' : `${heard} ms ago`] :
        [])];
  const columns = ['node', 'address', 'role', 'connection',
    ...(isLeader ? ['entries behind', 'last contact'] : [])];
  return make('div', {}, line,
      ...(data.warnings ?? []).map((/** @type {string} */ text) =>
          make('p', {class: 'problem'}, text)),
      table('Nodes', columns, data.members.map(row)),
      !isLeader && make('p', {class: 'quiet'},
          data.leader_id ?
        `To see replication lag, open this page on the leader (node ${data.leader_id}).` :
        'Replication lag is not available because the cluster has no leader.'));
}

/** Any viewer can send a report, so nothing in it becomes a link. */
function services(/** @type {any[]} */ list) {
  if (list.length === 0) return make('div');
  /** @type {Record<string, string>} */
  const colors = {ok: 'good', pending: 'quiet'};
  return table('Services', ['name', 'state', 'VRF', 'token', 'last success', 'message'],
      list.map((one) => [one.name, make('span', {class: colors[one.state] ?? 'problem'}, one.state),
        one.vrf ?? one.vrf_id, one.token,
        one.last_success_at ? localTime(one.last_success_at) : 'never', one.messages[0]]));
}

/** Returns a function that names the VRFs of a token or a grant. A deleted VRF keeps its ID. */
async function readVrfNames() {
  const {data} = await read('vrfs');
  const names = new Map(data.map((/** @type {any} */ {id, name}) => [id, name]));
  return (/** @type {{vrfs: string[]}} */ {vrfs}) =>
    vrfs.map((id) => names.get(id) ?? id).join(', ') || 'all';
}

const namesIn = (/** @type {string} */ text) =>
  text.split(',').map((one) => one.trim()).filter(Boolean);

/**
 * @param {() => Promise<void>} again
 * @param {boolean} isOpen whether the server accepts requests without a token
 */
async function tokens(again, isOpen) {
  const [{data}, vrfsOf] = await Promise.all([read('tokens'), readVrfNames()]);
  const create = () => ask('New token', 'Create', [
    {name: 'name', label: 'Name', required: true},
    {name: 'role', label: 'Role', options: ['viewer', 'allocator', 'editor', 'admin', 'backup']},
    {name: 'vrfs', label: 'Limit to VRFs', hint: 'All VRFs, or names separated by commas'},
    {name: 'groups', label: 'Groups', hint: 'No groups, or names separated by commas'},
    {name: 'days', label: 'Days until expiry', type: 'number', hint: 'Never expires'},
  ], async ({name, role, vrfs, groups, days}) => (await write('POST', 'tokens', {name, role,
    ...(vrfs && {vrfs: namesIn(vrfs)}), ...(groups && {groups: namesIn(groups)}),
    ...(days && {ttl: Number(days) * 86_400})},
    {key: ''})).data);
  const add = make('button', {class: 'do', onclick: async () => {
    const made = await create();
    if (!made) return;
    await showSecret(made);
    await again();
  }}, 'New token');
  const revoke = (/** @type {any} */ token) => revokeButton('tokens', token, again);
  const day = (/** @type {string | null} */ time, /** @type {string} */ none) =>
    (time ? localTime(time) : none);
  return make('div', {}, table('Tokens',
      ['name', 'role', 'VRFs', 'groups', 'last used', 'expires', ''],
      data.map((/** @type {any} */ token) => [token.name, token.role, vrfsOf(token),
        token.groups?.join(', ') ?? '',
        day(token.last_used_at, 'never'), day(token.expires_at, 'never'), revoke(token)])),
  isOpen && make('p', {class: 'notice'}, 'Authentication is off, so tokens are not required and ' +
    'every client has full access. To require tokens, start the server with "--auth required".'),
  add);
}

const grantColumns = ['group', 'role', 'VRFs', 'scope'];

const scopeOf = (/** @type {any} */ grant) => ['within', 'site', 'tenant'].filter(
    (key) => grant[key]).map((key) => `${key} ${grant[key]}`).join(', ') || 'all networks';

/** @param {any} grant @param {(grant: any) => string} vrfsOf */
const grantCells = (grant, vrfsOf) => [grant.group, grant.role, vrfsOf(grant), scopeOf(grant)];

async function askForGrant() {
  const {labelField} = await screenOf('fields');
  return ask('New grant', 'Create', [
    {name: 'group', label: 'Group', required: true, hint: 'A name, or * for every person'},
    {name: 'role', label: 'Role', options: ['viewer', 'allocator', 'editor', 'admin']},
    {name: 'vrfs', label: 'Limit to VRFs', hint: 'Names separated by commas'},
    {name: 'within', label: 'Within CIDR'},
    {...labelField('site'), name: 'site'}, {...labelField('tenant'), name: 'tenant'},
  ], async ({vrfs, ...others}, once) => (await write('POST', 'grants', {
    ...Object.fromEntries(Object.entries(others).filter(([, value]) => value)),
    ...(vrfs && {vrfs: namesIn(vrfs)})}, once)).data,
  {text: 'A CIDR, a site or a tenant limits the networks that the group can change. Unless you ' +
    'name VRFs, such a grant covers the VRF default, and any other grant covers all VRFs.'});
}

/** All grants, for an admin. @param {() => Promise<void>} again */
async function allGrants(again) {
  const [{data}, vrfsOf] = await Promise.all([read('grants'), readVrfNames()]);
  const remove = (/** @type {any} */ grant) => async () => {
    const done = await ask(`Delete ${grant.id}`, 'Delete', [], async (_, once) => {
      await write('DELETE', `grants/${grant.id}`, undefined, once);
      return true;
    }, {text: `The group ${grant.group} will immediately lose its grant of the role ` +
      `${grant.role} (VRFs: ${vrfsOf(grant)}; scope: ${scopeOf(grant)}).`});
    if (done) await again();
  };
  return make('div', {}, table('Grants', [...grantColumns, ''],
      data.map((/** @type {any} */ grant) => [...grantCells(grant, vrfsOf),
        make('button', {class: 'plain', onclick: remove(grant)}, 'Delete')])),
  make('button', {class: 'do', onclick: async () => await askForGrant() && again()}, 'New grant'));
}

/** @param {{groups: string[], grants: any[], token?: any}} caller from `GET /whoami` */
async function ownAccess({groups, grants, token}) {
  const vrfsOf = await readVrfNames();
  return make('section', {'aria-label': 'Your access'}, make('h2', {}, 'Your access'),
      make('p', {}, `Your groups: ${groups.join(', ')}`),
      token && make('p', {}, `Your token has the role ${token.role} (VRFs: ${vrfsOf(token)}).`),
      grants.length === 0 ? make('p', {class: 'quiet'}, 'Your groups have no grants.') :
        table('Your grants', grantColumns, grants.map((grant) => grantCells(grant, vrfsOf))));
}

/**
 * @param {HTMLElement} element
 */
export async function show(element) {
  const {data: caller} = await read('whoami');
  const {user, role} = caller;
  const save = (/** @type {string} */ text, /** @type {string} */ path, /** @type {string} */ name,
      method = 'GET') =>
    make('button', {class: 'do', disabled: method === 'POST' && role !== 'admin',
      onclick: () => download(method, path, name)}, text);
  const status = make('div');
  const showTokens = async () =>
    fill(tokenPart, await part(() => tokens(showTokens, user === 'system')));
  const showGrants = async () => fill(grantPart, await part(() => allGrants(showGrants)));
  const showStatus = async () => fill(status,
      ...await Promise.all([part(nodes), part(async () => services((await checkHealth()).services))]));
  const [own] = await Promise.all([caller.groups?.length > 0 && part(() => ownAccess(caller)),
    showStatus(), showTokens(), role === 'admin' && showGrants()]);
  fill(element, make('div', {class: 'screen system'},
      make('div', {class: 'title'}, make('h1', {}, 'System')), status, own, tokenPart,
      role === 'admin' && grantPart,
      make('section', {class: 'files'}, make('h2', {}, 'Export and backup'),
          make('p', {class: 'quiet'},
              'A CSV or JSON export contains VRFs, networks, reservations and allocations, and ' +
            'can be imported again. A backup contains all data, including history. ' +
            'Use "ipam restore" to restore a backup.'),
          make('div', {class: 'buttons'}, save('Export CSV', 'export?format=csv', 'ipam.csv'),
              save('Export JSON', 'export?format=json', 'ipam.json'),
              save('Export hosts file', 'export?format=hosts', 'hosts'),
              save('Download backup', 'cluster/backup', 'ipam-backup.db', 'POST')),
          make('p', {class: 'quiet'},
              'These DHCP exports contain each network of the default VRF that has the ' +
            'tag "dhcp".'),
          make('div', {class: 'buttons'}, save('Export for Kea', 'export?format=kea', 'ipam.json'),
              save('Export for dnsmasq', 'export?format=dnsmasq', 'dnsmasq.hosts'),
              save('Export for dhcpd', 'export?format=dhcpd', 'ipam.conf')))));
  const timer = setInterval(() => {
    if (!status.isConnected) clearInterval(timer);
    else if (document.visibilityState === 'visible') void showStatus();
  }, refreshMs);
}
