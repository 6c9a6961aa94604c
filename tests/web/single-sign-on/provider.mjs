// An OpenID provider for single_sign_on.py and openid_sign_in.py. It signs in any of its users
// without a password.
import {randomUUID} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {createServer} from 'node:https';
import Provider from 'oidc-provider';

const settings = JSON.parse(readFileSync('settings.json', 'utf8'));
const {url, issuer, clientSecret, redirectUri = `${url}/oauth2/callback`} = settings;

// As with many real providers, subjects and most group names are UUIDs, which compress badly.
const user = (name, groupCount, lastGroup) => ({sub: randomUUID(), email: `${name}@example.com`,
  groups: [...Array.from({length: groupCount - 1}, () => randomUUID()), lastGroup]});
const users = settings.users ??
  [user('alice', 30, 'netops'), user('carol', 200, 'netops'), user('bob', 2, 'sales')];

const provider = new Provider(issuer, {
  clients: [{client_id: 'ipam', client_secret: clientSecret, redirect_uris: [redirectUri]}],
  claims: {profile: ['preferred_username'], email: ['email'], groups: ['groups']},
  // False also puts the email address and the groups into the ID token.
  conformIdTokenClaims: settings.isUserInfoOnly ?? false,
  cookies: {keys: [randomUUID()]},
  // The built-in login form loads a font from the internet.
  features: {devInteractions: {enabled: false}},
  findAccount: (_, sub) => ({accountId: sub, claims: () => users.find((one) => one.sub === sub)}),
});

/** Shows the login form, and signs in the user whose email address the form submits. */
async function logIn(request, response) {
  const query = new URL(request.url, issuer).searchParams;
  if (query.has('deny')) {
    await provider.interactionFinished(request, response,
      {error: 'access_denied', error_description: '<img src=x>'});
    return;
  }
  const email = query.get('email');
  const accountId = users.find((one) => one.email === email)?.sub;
  if (!accountId) {
    response.setHeader('Content-Type', 'text/html');
    response.end('<form><label>Email <input name="email"></label><button>Log in</button>' +
      '<button name="deny">Deny</button></form>');
    return;
  }
  const {params} = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({accountId, clientId: params.client_id});
  grant.addOIDCScope(params.scope);
  await provider.interactionFinished(request, response,
    {login: {accountId}, consent: {grantId: await grant.save()}});
}

const serve = provider.callback();
createServer({key: readFileSync('web.key'), cert: readFileSync('web.pem')}, (request, response) =>
  (request.url.startsWith('/interaction/') ? logIn : serve)(request, response))
  .listen(Number(new URL(issuer).port), '127.0.0.1');
