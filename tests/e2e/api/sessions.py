"""Tests the sessions and personal tokens of people who have signed in at the mock provider."""
import json
import time

from harness import Client, check, check_equal, check_has, metric, test, wait_until
from harness.browsers import (ALICE, BOB, COOKIE, NETWORK, ORIGIN, Site, at, check_cookie_cleared,
                              check_refused, cookie_of, personal_token)
from harness.commands import EXIT_FAILED, complains
from harness.documents import commands_in
from harness.guides import with_ipam_in_the_path
from harness.openid import person
from harness.schema import complaint
from harness.servers import start_server
from harness.tokens import Caller, bearer, check_forbidden

TOKENS_OF_A_KIND_MAX = 20


def check_ended(caller):
    response = caller.request('GET', '/networks')
    check_refused(response, 401, 'UNAUTHENTICATED')
    check_refused(caller.allocate(NETWORK), 401, 'UNAUTHENTICATED')
    if 'Cookie' in caller.credentials:
        check_cookie_cleared(response)


@test()
def session_begins_and_ends_as_the_api_document_says(env):
    site = Site(env).start()
    document = site.admin.get('/openapi.json').json()

    def documented(caller, method, path, body=None, pattern=None):
        response = caller.request(method, path, body)
        check(response.status < 300, f'{method} {path}: {response!r}')
        operation = document['paths'][pattern or path.partition('?')[0]][method.lower()]
        described = operation['responses'][str(response.status)]
        if response.body:
            schema = described['content']['application/json']['schema']
            check_equal(complaint(document, schema, response.json()), '', f'{method} {path}')
        return response
    visitor = Client(site.port)
    invitation = visitor.get('/whoami', 401).json()
    check_equal(invitation.get('sign_in'), True, 'the invitation to sign in')
    check_equal(complaint(document, {'$ref': 'Problem'}, invitation), '', 'the 401')
    documented(visitor, 'POST', '/sign-in/start')
    response = documented(visitor, 'POST', '/sign-in', site.begin())
    cookie = cookie_of(response)
    check_equal([cookie[name] for name in ('httponly', 'secure', 'samesite', 'path', 'domain')],
                [True, True, 'Lax', '/', ''], 'the attributes of the cookie')

    alice = site.session_of(response)
    identity = documented(alice, 'GET', '/whoami')
    check_equal([identity.json()[name] for name in ('user', 'credential', 'groups')],
                ['alice', 'session', ['netops']], 'the identity')
    check_equal(alice.get('/networks').headers.get('cache-control'), 'no-store', 'the caching')
    check_equal(alice.allocate(NETWORK).status, 201, 'an allocation')
    check_forbidden(alice.request('GET', '/people/tokens?user=alice'), 'admin')
    secret = documented(alice, 'POST', '/whoami/tokens', {'name': 'laptop'}).json()['secret']
    site.provider.secrets.append(secret)
    check_equal(len(documented(alice, 'GET', '/whoami/tokens').json()), 1, 'her personal tokens')
    listed = documented(site.admin, 'GET', '/people/tokens?user=alice').json()
    check_equal(sorted(token['kind'] for token in listed), ['personal', 'session'], 'her tokens')
    check_equal([token['name'] for token in site.admin.get('/tokens').json()], ['root'], 'tokens')
    documented(alice, 'DELETE', '/whoami/tokens/laptop', pattern='/whoami/tokens/{id}')
    check_ended(bearer(site.port, secret))
    check_cookie_cleared(documented(alice, 'POST', '/sign-out'))
    check_ended(alice)
    site.sign_in()
    documented(site.admin, 'DELETE', '/people/tokens?user=alice')

    entries = site.admin.get('/audit?actor=alice').json()
    check('ip_allocated' in [entry['action'] for entry in entries], f'the audit log: {entries}')
    check(any(entry['action'] == 'signed_in' and ALICE['sub'] in json.dumps(entry)
              for entry in entries), f'no entry has her subject: {entries}')
    check_equal(metric(site.admin, 'ipam_sign_ins_total{result="ok"}'), 2, 'the metric')
    site.check_no_secret_is_kept()


@test()
def session_routes_explain_that_sign_in_is_off(env):
    _, client = start_server(env, '--auth', 'required')
    check('sign_in' not in client.get('/whoami', 401).json(), 'the 401 invites to sign in')
    for path, body in (('/sign-in/start', None), ('/sign-in', {'code': 'a', 'verifier': 'b' * 43})):
        check_refused(client.request('POST', path, body), 404, 'SIGN_IN_OFF', '--oidc-issuer')


@test()
def session_survives_the_leader_and_ends_on_every_node(env):
    site = Site(env).start_cluster()
    leader = site.leader()
    first, second = (node.http_port for node in site.cluster.nodes if node is not leader)
    site.use(first)
    alice = site.session_of(site.send('/sign-in', site.begin(), second))
    other_browser, token, bob = site.sign_in(), personal_token(alice), site.sign_in(BOB)
    interrupted = site.begin(port=leader.http_port)
    leader.kill()
    wait_until('the session writes again', lambda: alice.allocate(NETWORK).status == 201)
    late = site.session_of(site.send('/sign-in', interrupted))
    leader.start().wait_healthy()
    ports = [first, second, leader.http_port]
    for port in ports:
        for caller in (alice, token, late):
            check_equal(at(port, caller).allocate(NETWORK).status, 201, f'a write at {port}')

    alice.post('/sign-out', None, 204)
    for port in reversed(ports):
        check_ended(at(port, alice))
        at(port, other_browser).get('/networks')
        at(port, token).get('/networks')
    target = ('--user', 'alice', '--db', leader.directory)
    check_has(env.ipam('token', 'list', *target).stdout, 'laptop')
    env.ipam('token', 'revoke', *target)
    for port in ports:
        for caller in (other_browser, token, late):
            check_ended(at(port, caller))
        at(port, bob).get('/networks')
    complains(env.ipam('token', 'revoke', *target, expect=None), EXIT_FAILED, 'alice')


@test()
def session_survives_a_restart_but_not_a_restore(env):
    site = Site(env).start()
    alice, gone = site.sign_in(), site.sign_in(BOB)
    token, reader = personal_token(alice), personal_token(alice, 'reader', read_only=True)
    gone.post('/sign-out', None, 204)
    env.ipam('backup', 'saved.db')
    shown = env.ipam('restore', 'saved.db', '--data-dir', 'restored')
    for text in ('Sessions ended: 1', 'laptop', 'alice', 'read-only', 'root', 'staff'):
        check_has(shown.stdout, text)
    for directory, valid, ended in (('ipam-data', [alice, token], [gone]),
                                    ('restored', [token], [alice, gone])):
        port = site.start('--db', directory).port
        for caller in valid:
            check_equal(at(port, caller).allocate(NETWORK).status, 201, f'a write in {directory}')
        at(port, reader).get('/networks')
        check_forbidden(at(port, reader).allocate(NETWORK))
        for caller in ended:
            check_ended(at(port, caller))
        check_equal(len(site.sign_in().get('/whoami/tokens').json()), 2, 'her personal tokens')
        check_equal(site.admin.get('/tokens/root').json()['created_by'], 'cli', 'the creator')
        check(site.admin.get('/audit/verify').json()['intact'], f'{directory} is damaged')

    report = json.loads(env.ipam('restore', 'saved.db', '--data-dir', 'strict', '--output', 'json',
                                 '--revoke-personal-tokens', '--gap', '0', '--grace', '0').stdout)
    check_equal([report['ended_sessions'], report['revoked_personal_tokens'], len(report['grants']),
                 [one['name'] for one in report['tokens']]], [1, 2, 2, ['root']], 'the report')
    port = site.start('--db', 'strict').port
    for caller in (alice, token, reader):
        check_ended(at(port, caller))
    [entry] = site.admin.get('/history?action=token_revoked').json()
    check('2 personal tokens' in entry['details'], f'the history: {entry}')
    check(site.admin.get('/audit/verify').json()['intact'], 'the restored data is damaged')


@test()
def token_commands_keep_ldap_names_and_explain_a_revoked_token(env):
    start_server(env, '--auth', 'required')
    made = json.loads(env.ipam('token', 'create', 'ci', '--role', 'viewer', '--output', 'json',
                               '--group', 'CN=ops,DC=example', '--group', 'a,b').stdout)
    check_equal(made['groups'], ['CN=ops,DC=example', 'a', 'b'], 'the groups')
    env.ipam('token', 'revoke', 'ci')
    complains(env.ipam('whoami', '--token', made['secret'], expect=None), EXIT_FAILED, 'revoked')


@test()
def session_cookie_changes_nothing_from_another_origin(env):
    portal = 'https://portal.example.com'
    site = Site(env).start('--cors-origins', portal)
    alice, pending = site.sign_in(), site.begin()
    alice.root = ''
    writes = [('/api/v1/networks', {'cidr': '10.1.0.0/24'}),
              ('/api/ipam/prefixes/', {'prefix': '10.2.0.0/24'}),
              ('/api/v1/whoami/tokens', {'name': 'laptop'}), ('/api/v1/sign-in/start', None),
              ('/api/v1/sign-in', pending), ('/api/v1/sign-out', None)]
    for origin in ('https://elsewhere.example', portal, 'null', ORIGIN + ':8443',
                   ORIGIN + '.elsewhere.example', ORIGIN.replace('https', 'http'),
                   f'http://127.0.0.1:{site.port}'):
        for path, body in writes:
            response = alice.request('POST', path, body, {'Origin': origin})
            check_equal(response.status, 403, f'{path} from {origin}: {response!r}')
            check('access-control-allow-credentials' not in response.headers, 'CORS allows cookies')
    check_equal(len(site.admin.get('/networks').json()), 1, 'the number of networks')
    for path, body in writes:
        response = alice.request('POST', path, body)
        check(response.status < 300, f'{path} from the public origin: {response!r}')


@test()
def session_cookie_comes_last_and_is_never_a_wrong_token(env):
    site = Site(env).start('--proxy-sign-in', '--proxy-addresses', '127.0.0.1')
    alice = site.sign_in()
    proxy = {'X-Forwarded-User': 'pat', 'X-Forwarded-Groups': 'staff'}
    names = [alice.request('GET', '/whoami', None, headers).json()['user']
             for headers in ({}, site.admin.credentials, {**site.admin.credentials, **proxy})]
    check_equal(names, ['alice', 'root', 'pat'], 'the callers')
    for number in range(25):
        check_ended(Caller(site.port, {'Cookie': f'{COOKIE}=ipam_{number:064}'}))
    check_refused(bearer(site.port, 'wrong').request('GET', '/networks'), 401, 'UNAUTHENTICATED')


@test()
def session_on_loopback_needs_no_https_and_expires(env):
    site = Site(env, 'http://localhost:8080/').start('--session-lifetime', '2')
    began = time.monotonic()
    cookie = cookie_of(site.attempt(), 'ipam-session')
    check_equal((cookie['httponly'], cookie['secure']), (True, ''), 'the attributes of the cookie')
    alice = Caller(site.port, {'Cookie': f'ipam-session={cookie.value}'})
    wait_until('the session expires', lambda: alice.request('GET', '/networks').status != 200)
    check(time.monotonic() - began >= 1, 'the session ended early')
    check_equal(cookie_of(alice.get('/networks', 401), 'ipam-session').value, '', 'the cookie')


@test()
def personal_token_follows_the_groups_of_the_latest_sign_in(env):
    site = Site(env).start()
    session = site.sign_in(person('alice', 'netops', 'staff'))
    callers = (session, personal_token(session))
    check_equal([caller.allocate(NETWORK).status for caller in callers], [201, 201], 'the writes')
    site.sign_in(person('alice', 'staff'))
    for caller in callers:
        caller.get('/networks')
        check_forbidden(caller.allocate(NETWORK))
    check_refused(site.attempt(person('alice', 'sales')), 403, 'FORBIDDEN', 'sales')
    for caller in callers:
        check_forbidden(caller.request('GET', '/networks'))
    site.sign_in(person('alice', 'netops'))
    check_equal([caller.allocate(NETWORK).status for caller in callers], [201, 201], 'the writes')


@test()
def personal_tokens_and_sessions_are_limited(env):
    site = Site(env).start()
    oldest, kept, *_ = [site.sign_in() for _ in range(TOKENS_OF_A_KIND_MAX + 1)]
    check_ended(oldest)
    token = personal_token(kept)
    for caller in (token, site.admin):
        check_forbidden(caller.request('POST', '/whoami/tokens', {'name': 'copy'}))
        check_forbidden(caller.request('POST', '/sign-out'))
    response = kept.request('POST', '/whoami/tokens', {'name': 'long', 'ttl_hours': 31 * 24})
    check_equal(response.status, 400, f'a token for 31 days: {response!r}')
    for number in range(1, TOKENS_OF_A_KIND_MAX):
        personal_token(kept, f'script-{number}')
    response = kept.request('POST', '/whoami/tokens', {'name': 'surplus'})
    check(400 <= response.status < 500 and '20' in response.json()['detail'], repr(response))
    site.start('--personal-token-lifetime', '0')
    check_forbidden(site.sign_in(BOB).request('POST', '/whoami/tokens', {'name': 'laptop'}))


@test()
def sessions_of_two_subjects_with_one_name_share_nothing(env):
    site = Site(env).start()
    first, second = (site.sign_in(person('alex', 'netops', sub=subject)) for subject in 'AB')
    token = personal_token(first)
    [listed] = first.get('/whoami/tokens').json()
    check_equal(second.get('/whoami/tokens').json(), [], 'the tokens of the namesake')
    for name in (listed['id'], 'laptop'):
        second.delete(f'/whoami/tokens/{name}', 404)
    personal_token(second)
    site.sign_in(person('alex', 'netops', 'staff', sub='B'))
    check_equal(token.get('/whoami').json()['groups'], ['netops'], 'the groups of the first')

    renamed = site.sign_in(person('alexandra', 'netops', sub='A'))
    check_equal([one['id'] for one in renamed.get('/whoami/tokens').json()], [listed['id']],
                'the tokens after a change of the name')
    addresses = [caller.allocate(NETWORK, **{'Idempotency-Key': 'same'}).json()['ip']
                 for caller in (first, second, renamed, token)]
    check_equal(addresses, ['10.0.0.1', '10.0.0.2', '10.0.0.1', '10.0.0.1'], 'the addresses')


@test()
def session_is_refused_to_a_reserved_name(env):
    site = Site(env).start()
    for name in ('system', 'cli', 'root'):
        check_refused(site.attempt(person(name, 'netops')), 403, 'FORBIDDEN', name)
        check_equal(site.tokens_of(name), [], f'the tokens of {name}')


@test()
def session_commands_of_the_manual_work(env):
    with_ipam_in_the_path(env)
    site = Site(env)
    grant, serve = commands_in('docs/run/sign-in.md', 'Turn on sign-in')
    env.run(['bash', '-c', grant])
    options = serve.replace('\\\n', '').replace('https://login.example.com', site.provider.issuer)
    options = options.replace('client.secret', site.provider.secret_file).split()[2:]
    # This variable replaces the system's CA certificates with that of the mock provider.
    env.variables['SSL_CERT_FILE'] = site.provider.ca_file
    site.port = start_server(env, *options)[1].port
    alice = site.sign_in()
    alice.get('/tokens')
    secret = alice.post('/whoami/tokens', {'name': 'laptop'}).json()['secret']
    script = '\n'.join(commands_in('docs/run/sign-in.md', 'Personal tokens'))
    script = script.replace(ORIGIN, f'http://127.0.0.1:{site.port}')
    check_has(env.run(['bash', '-ec', f'echo {secret} | {script}']).stdout, 'alice')
    listing, revocation = commands_in('docs/run/sign-in.md', 'When someone leaves')
    check_has(env.run(['bash', '-c', listing]).stdout, 'laptop')
    env.run(['bash', '-c', revocation])
    check_ended(alice)
    check_ended(bearer(site.port, secret))
