// The screen on which a person manages their personal tokens for the CLI and for scripts.
import {read, screenOf, write} from '../core/api.js';
import {fill, localTime, make} from '../core/elements.js';
import {card, pageHeader} from '../core/widgets.js';

const [{ask}, {revokeButton, showSecret}, {table}] =
  await Promise.all([screenOf('forms/dialogs'), screenOf('access/access'), screenOf('core/cards')]);

const path = 'whoami/tokens';
// A live update can draw the screen again while a dialog is open, so this element is reused.
const list = make('div', {class: 'personal-tokens'});

// Opens the dialog that creates a personal token. The request has no idempotency key, because a
// replayed response could not contain the secret.
const askForToken = () => ask('New personal token', 'Create', [
  {name: 'name', label: 'Name', required: true},
  {name: 'days', member: 'ttl', label: 'Days until expiry', type: 'number',
    hint: 'Leave it empty for the longest time allowed.'},
  {name: 'isReadOnly', label: 'Read-only', type: 'checkbox'},
], async ({name, days, isReadOnly}) => (await write('POST', path, {name,
  read_only: isReadOnly === 'on', ...(days && {ttl: Number(days) * 86_400})}, {key: ''})).data);

async function create() {
  const made = await askForToken();
  if (!made) return;
  await showSecret(made);
  await showList();
}

/** @returns {Promise<void>} */
async function showList() {
  /** @type {{data: Api.Token[]}} */
  const {data} = await read(path);
  const row = (/** @type {Api.Token} */ token) => [token.name,
    token.read_only ? 'read-only' : 'all your permissions',
    token.last_used_at ? localTime(token.last_used_at) : 'never',
    token.expires_at ? localTime(token.expires_at) : 'never', revokeButton(path, token, showList)];
  fill(list, card('Your tokens', [], data.length === 0 ?
    make('p', {class: 'quiet'}, 'You have no personal tokens.') :
    table('Your tokens', ['Name', 'Access', 'Last used', 'Expires', ''], data.map(row))));
}

/** @param {HTMLElement} element */
export async function show(element) {
  /** @type {{data: Api.Caller}} */
  const {data: {user, credential}} = await read('whoami');
  const header = pageHeader({title: 'Personal tokens',
    primary: credential === 'session' && {text: 'New token', opens: 'dialog', act: create}});
  if (!credential)
    return fill(element, header, make('p', {}, 'Personal tokens are available only to people who ' +
      'have signed in with a company account.'));
  await showList();
  return fill(element, header, make('div', {class: 'stack'},
      make('p', {}, `A personal token lets the CLI or a script act as ${user}, with the groups ` +
        'of your latest sign-in. It remains valid after you sign out.',
      credential !== 'session' && ' To create one, sign in with your company account.'), list));
}
