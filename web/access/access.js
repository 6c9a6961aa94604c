// Grants and tokens: their cards on the System screen, and the forms that add and remove them.
import {commandLine, read, screenOf, serverWord, write} from '../core/api.js';
import {copy, localTime, make, perform} from '../core/elements.js';
import {linkTo} from '../core/place.js';
import {actionButton, card, menuButton, pairs, siteLink, tenantLink} from '../core/widgets.js';

const [{ask, reviewedWrite}, {halves, labelField, readOptional}, {ago, quiet, table},
  {questions}] = await Promise.all([screenOf('forms/dialogs'), screenOf('forms/fields'),
  screenOf('core/cards'), screenOf('forms/unsaved')]);

/** @typedef {(holder: {vrfs: string[]}) => string} VrfNames */

/** @type {Record<string, string>} */
const roleHints = {viewer: 'Can read.', allocator: 'Can allocate and release addresses.',
  editor: 'Can also change networks.', admin: 'Can do everything, everywhere.',
  backup: 'Can download backups.'};

// The table of tokens is built again at every poll, so its size is limited.
const tokenRowsMax = 2000;

const namesIn = (/** @type {string} */ text) =>
  text.split(',').map((one) => one.trim()).filter(Boolean);
const vrfsText = (/** @type {string[]} */ names) => (names.length === 0 ? 'all VRFs' :
  `the VRF${names.length > 1 ? 's' : ''} ${names.join(', ')}`);
// The commas of an LDAP distinguished name are part of the name.
const groupsIn = (/** @type {string} */ text) => (/^cn=/i.test(text) ? [text] : namesIn(text));
const roleTag = (/** @type {string} */ role) => make('span', {class: 'tag'}, role);
const note = (/** @type {string} */ text) => make('span', {class: 'quiet small desktop'}, text);

/**
 * Returns a function that names a grant's or a token's VRFs. A deleted VRF is shown by its ID.
 * @param {Api.Vrf[]} all
 * @returns {VrfNames}
 */
export const vrfNames = (all) => ({vrfs}) =>
  vrfs.map((id) => all.find((vrf) => vrf.id === id)?.name ?? id).join(', ') || 'All';

export const groupOf = (/** @type {Api.Grant} */ {group}) => (group === '*' ? 'Everyone' : group);

/**
 * Returns an element that describes a grant's scope. The CIDR links to a list of the networks
 * inside it, because the CIDR itself need not be a network.
 * @param {Api.Grant} grant
 * @param {VrfNames} vrfsOf
 */
export function scopeOf({within, site, tenant, vrfs}, vrfsOf) {
  const href = within && linkTo({view: 'networks', cidr: '', 'networks.filter': within,
    vrf: vrfs.length > 0 ? vrfsOf({vrfs: vrfs.slice(0, 1)}) : 'default'});
  const parts = [within && [quiet('Within '), make('a', {class: 'mono', href}, within)],
    site && [quiet('Site '), siteLink(site)], tenant && [quiet('Tenant '), tenantLink(tenant)],
  ].flatMap((part) => (part ? [', ', ...part] : [])).slice(1);
  return make('span', {class: 'text'}, ...(parts.length > 0 ? parts : ['All networks']));
}

/** @param {string} name @param {string | false | undefined} warning */
const withWarning = (name, warning) => (warning ?
  make('span', {class: 'text'}, name, make('div', {class: 'warn small'}, warning)) : name);

/** @param {Api.Grant} grant */
const groupWarning = ({unknown_group: isUnknown, directory_spelling: spelling}) =>
  isUnknown && `Unknown group${spelling ? `: the directory has ${spelling}` : ''}`;

/** @type {[string, string][]} */
const grantColumns = [['Group', 'name'], ['Role', 'key'], ['Scope', ''], ['VRFs', 'desktop']];

/** @param {Api.Grant} grant @param {VrfNames} vrfsOf */
const grantCells = (grant, vrfsOf) => [withWarning(groupOf(grant), groupWarning(grant)),
  roleTag(grant.role), scopeOf(grant, vrfsOf), vrfsOf(grant)];

/** @param {import('../forms/dialogs.js').Values} values */
function grantPreview({group, role, vrfs, within, site, tenant}) {
  const scope = [within && `within ${within}`, site && `of the site ${site}`,
    tenant && `of the tenant ${tenant}`].filter(Boolean).join(' and ');
  if (scope && (role === 'viewer' || role === 'admin'))
    return make('p', {class: 'warn'},
        'A site, a tenant or a CIDR can limit only the roles allocator and editor.');
  const where = vrfsText(namesIn(vrfs || (scope && 'default')));
  return group ? make('p', {},
    `${group === '*' ? 'Every person' : `The group ${group}`} will have ` +
    `the role ${role} in ${scope && `the networks ${scope} in `}${where}.`,
  scope && ' They can also read the other networks there.',
  group === '*' && ' API tokens get nothing from this grant.') : null;
}

/**
 * Opens the dialog that adds a grant.
 * @param {Record<string, string>} preset initial values by field name
 */
export function addGrant(preset = {}) {
  const suggest = async () => {
    const [grants, tokens] = await Promise.all([readOptional('grants'), readOptional('tokens')]);
    return [...new Set([...grants.map((/** @type {Api.Grant} */ {group}) => group),
      ...tokens.flatMap((/** @type {Api.Token} */ {groups}) => groups)])].sort().map((one) =>
        [one]);
  };
  const isScoped = Object.keys(preset).length > 0;
  /** @type {import('../forms/dialogs.js').Field[]} */
  const fields = [...halves(
      {name: 'group', label: 'Group', required: true, suggest, hint: 'Use * for every person.'},
      {name: 'role', label: 'Role', hint: ({role}) => roleHints[role] ?? '',
        options: isScoped ? ['allocator', 'editor'] : ['viewer', 'allocator', 'editor', 'admin']},
      // A grant creates no site or tenant, so these fields have no outcome.
      {...labelField('site'), name: 'site', outcome: undefined},
      {...labelField('tenant'), name: 'tenant', outcome: undefined}),
  {name: 'within', label: 'Within CIDR', isMono: true, hint: 'Example: 10.1.16.0/20'},
  {name: 'vrfs', label: 'Limit to VRFs', hint: 'Separate names with commas.', isMore: true}];
  return ask('New grant', 'Create', fields.map((field) => ({...field, value: preset[field.name]})),
      async ({vrfs, ...others}, once) => (await reviewedWrite('POST', 'grants', {
        ...Object.fromEntries(Object.entries(others).filter(([, value]) => value)),
        ...(vrfs && {vrfs: namesIn(vrfs)})}, once)).data,
      {said: (grant) => `Granted the role ${grant.role} to ${groupOf(grant)}.`,
        preview: grantPreview, vrf: '',
        subtitle: 'A site, a tenant or a CIDR limits what the group can change.'});
}

/** @param {Api.Grant} grant @param {VrfNames} vrfsOf */
const deleteGrant = (grant, vrfsOf) => ask('Delete this grant', 'Delete', [],
    (_, once) => write('DELETE', `grants/${grant.id}`, undefined, once),
    {isDanger: true, said: () => 'Deleted the grant.', text: make('div', {class: 'service-details'},
        make('p', {}, `The group ${grant.group} will immediately lose these permissions.`),
        pairs([['Role', grant.role], ['Scope', scopeOf(grant, vrfsOf)],
          ['VRFs', vrfsOf(grant)]]))});

/** @param {VrfNames} vrfsOf @param {() => Promise<void>} again */
export async function grantsCard(vrfsOf, again) {
  /** @type {Api.Grant[]} */
  const grants = (await read('grants')).data;
  const element = card('Grants', [note('Each gives one role to one group'),
    actionButton({text: 'Add a grant', needs: 'admin', act: async () => await addGrant() &&
      again()},
        'do first push')],
  grants.length === 0 ? make('p', {class: 'quiet'}, 'There are no grants yet. Add one to let a ' +
    'team manage a site, a tenant or a block of networks.') :
    table('Grants', [...grantColumns, ['', 'last']], grants.map((grant) => [
      ...grantCells(grant, vrfsOf), menuButton([{text: 'Delete', needs: 'admin', isDanger: true,
        act: async () => await deleteGrant(grant, vrfsOf) && again()}], 'More actions',
          'plain')])));
  element.dataset.version = grants.map(({id}) => id).join();
  return element;
}

/** @param {Api.Caller} caller @param {VrfNames} vrfsOf */
export function ownAccessCard({user, role, vrfs, groups, grants, token}, vrfsOf) {
  return card('Your access', [make('span', {class: 'quiet small cut'}, user)],
      make('p', {}, groups.length > 0 && `Your groups: ${groups.join(', ')}. `,
          token ? `Your token has the role ${token.role} (VRFs: ${vrfsOf(token)}).` :
            grants.length === 0 && `You have the role ${role} (VRFs: ${vrfsOf({vrfs})}).`,
          groups.length > 0 && grants.length === 0 && ' Your groups have no grants.'),
      grants.length > 0 &&
        table('Your grants', grantColumns, grants.map((grant) => grantCells(grant, vrfsOf))));
}

/** Shows the secret of a new token. Until it is copied, only Done closes it without a question. */
export function showSecret(/** @type {{name: string, secret: string}} */ {name, secret}) {
  let isCopied = false;
  const copySecret = () => {
    copy(secret, 'the secret');
    isCopied = true;
  };
  const text = make('div', {class: 'stack'},
      make('div', {class: 'line'}, 'Copy the secret now. It will not be shown again.',
          actionButton({text: 'Copy', icon: 'copy', act: copySecret}, 'do push')),
      make('p', {}, 'To use it in the CLI, run ',
          make('code', {}, `ipam login ${serverWord()}`), ' and paste it.',
          location.protocol === 'https:' && make('span', {}, ' For a private CA, add ',
              make('code', {}, '--ca-cert FILE'), '.')));
  const closed = ask(`Secret for token ${name}`, 'Done',
      [{name: 'secret', label: 'Secret', value: secret, isMono: true, type: 'lines'}],
      async () => true, {hasCancel: false, text, holdsInput: () => !isCopied});
  questions.set(text.closest('dialog') ?? text, {title: 'Close without copying the secret?',
    text: 'It will not be shown again.', keep: 'Keep it open', discard: 'Close anyway'});
  return closed;
}

/**
 * @param {string} path the API path of the list that contains the token
 * @param {{id: string, name: string}} token
 * @param {() => Promise<void>} again reloads that list
 */
export const revokeButton = (path, {id, name}, again) =>
  make('button', {class: 'plain', 'data-id': id, onclick: () => perform(null, async () => {
    const done = await ask(`Revoke ${name}`, 'Revoke', [],
        (_, once) => write('DELETE', `${path}/${id}`, undefined, once), {isDanger: true,
          writes: true, text: 'Clients that use this token will lose access immediately.'});
    if (done) await again();
  })}, 'Revoke');

/** @param {import('../forms/dialogs.js').Values} values */
function tokenPreview({role, vrfs, groups}) {
  if (role !== 'allocator' && role !== 'editor') return null;
  return make('p', {class: groups && 'warn'},
      `The token will have the role ${role} in every network of ${vrfsText(namesIn(vrfs))}.`,
      groups && ' To limit it to the grants of its groups, choose the role viewer.');
}

// Opens the dialog that creates a token. The request has no idempotency key, because a replayed
// response could not contain the secret.
const askForToken = () => ask('New token', 'Create', [...halves(
    {name: 'name', label: 'Name', required: true},
    {name: 'role', label: 'Role', options: Object.keys(roleHints),
      hint: ({role}) => roleHints[role] ?? ''},
    {name: 'vrfs', label: 'Limit to VRFs', hint: 'Separate names with commas.'},
    {name: 'groups', label: 'Groups', hint: 'Their grants add to the role.'}),
{name: 'days', member: 'ttl', label: 'Days until expiry', type: 'number',
  hint: 'By default, it never expires.'},
], async ({name, role, vrfs, groups, days}) => (await write('POST', 'tokens', {name, role,
  ...(vrfs && {vrfs: namesIn(vrfs)}), ...(groups && {groups: groupsIn(groups)}),
  ...(days && {ttl: Number(days) * 86_400})}, {key: ''})).data,
{writes: true, preview: tokenPreview});

/** @param {Api.Token} token */
const accountWarning = ({suspended, creator_account: creator}) => (suspended ?
  `Suspended: account ${suspended}` : creator && `Creator has left: account ${creator}`);

/** @param {Api.Token} token */
function tokenTitle({kind, name, user}) {
  if (!kind) return name;
  return kind === 'session' ? `${user} (session)` : `${user} (personal token ${name})`;
}

/**
 * @param {VrfNames} vrfsOf
 * @param {() => Promise<void>} again
 * @param {boolean} isOpen whether the server accepts requests without a token
 */
export async function tokensCard(vrfsOf, again, isOpen) {
  /** @type {Api.Token[]} */
  const all = (await read('tokens', {all: 'true'})).data;
  const tokens = [...all].sort((a, b) => (a.user ?? '').localeCompare(b.user ?? ''))
      .slice(0, tokenRowsMax);
  const create = async () => {
    const made = await askForToken();
    if (!made) return;
    await showSecret(made);
    await again();
  };
  return card('Tokens', [note('Of programs and people, with sessions'),
    actionButton({text: 'New token', needs: 'admin', act: create}, 'do push')],
  isOpen && make('div', {class: 'notice warn'}, 'Authentication is off, so this server ' +
    'ignores tokens. To require them, start it with ',
  make('code', {}, '--auth required'), '.'),
  tokens.length === 0 ? !isOpen && make('p', {class: 'quiet'}, 'There are no tokens yet.') :
    table('Tokens', ['Name', ['Role', 'key'], ['VRFs', 'desktop'], ['Groups', 'desktop'],
      ['Created by', 'desktop'], ['Last used', 'desktop key'], ['Expires', 'key'], ['', 'last'],
    ], tokens.map((token) => [
      withWarning(tokenTitle(token), accountWarning(token)),
      ...(token.kind ? [quiet(token.read_only ? 'Read-only' : 'By grants'), ''] :
        [roleTag(token.role), vrfsOf(token)]),
      token.groups?.join(', '), token.created_by ?? quiet('Unknown'),
      token.last_used_at ? ago(token.last_used_at) :
        quiet(token.kind === 'session' ? '' : 'Never'),
      token.expires_at ? make('span', {title: localTime(token.expires_at)},
          localTime(token.expires_at).slice(0, 10)) : quiet('Never'),
      revokeButton('tokens', {id: token.id, name: tokenTitle(token)}, again)])),
  all.length > tokens.length && make('p', {}, `To see all ${all.length} rows, run `,
      make('code', {}, commandLine('token list --all')), '.'));
}
