// The screen on which a person manages their personal tokens for the CLI and for scripts.
import {read, screenOf, write} from './api.js';
import {fill, localTime, make} from './elements.js';

const [{ask}, {revokeButton, showSecret, table}] =
  await Promise.all([screenOf('dialogs'), screenOf('system')]);

const path = 'whoami/tokens';
// A live update can draw the screen again while a dialog is open, so this element is reused.
const list = make('div', {class: 'screen personal-tokens'});

// The request has no idempotency key, because a repeated response cannot contain the secret.
const askForToken = () => ask('New personal token', 'Create', [
  {name: 'name', label: 'Name', required: true},
  {name: 'days', label: 'Days until expiry', type: 'number', hint: 'The longest time allowed'},
  {name: 'isReadOnly', label: 'Read-only', type: 'checkbox'},
], async ({name, days, isReadOnly}) => (await write('POST', path, {name,
  read_only: isReadOnly === 'on', ...(days && {ttl: Number(days) * 86_400})}, {key: ''})).data);

/** @returns {Promise<void>} */
async function showList() {
  const {data: {user, credential}} = await read('whoami');
  if (!credential)
    return fill(list, make('p', {}, 'Personal tokens are available only to people who have ' +
      'signed in with a company account.'));
  const {data} = await read(path);
  const row = (/** @type {any} */ token) => [token.name,
    token.read_only ? 'read-only' : 'all your permissions',
    token.last_used_at ? localTime(token.last_used_at) : 'never', localTime(token.expires_at),
    revokeButton(path, token, showList)];
  const create = async () => {
    const made = await askForToken();
    if (!made) return;
    await showSecret(made);
    await showList();
  };
  return fill(list,
      make('p', {}, `A personal token lets the CLI or a script act as ${user}, with the groups ` +
        'of your latest sign-in. It remains valid after you sign out.'),
      data.length === 0 ? make('p', {class: 'quiet'}, 'You have no personal tokens.') :
        table('Your tokens', ['name', 'access', 'last used', 'expires', ''], data.map(row)),
      credential === 'session' ?
        make('div', {}, make('button', {class: 'do', onclick: create}, 'New token')) :
        make('p', {class: 'quiet'}, 'To create a token, sign in with your company account.'));
}

/** @param {Element} element */
export async function show(element) {
  await showList();
  fill(element, make('div', {class: 'screen'},
      make('div', {class: 'title'}, make('h1', {}, 'Personal tokens')), list));
}
