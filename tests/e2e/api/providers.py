"""Tests sign-in with OpenID providers that behave differently, send invalid responses, hang or are
behind a proxy."""
import collections
import concurrent.futures
import http.client
import socket
import time

from harness import Broken, Client, check, check_equal, free_port, metric, test, wait_until
from harness.browsers import ALICE, NETWORK, Site, at, check_refused
from harness.openid import CLIENT_ID, CLIENT_SECRET, DISCOVERY, Key, person
from harness.programs import need
from harness.servers import make_certificates

REFUSED, FAILED = (401, 'UNAUTHENTICATED'), (502, 'PROVIDER_FAILED')
THREADS_MAX, WAITING_MAX = 8, 64
BURST, RATE_PER_SECOND = 200, 20
PROVIDER_SECONDS_MAX = 10 + 2  # The manual promises ten seconds, and the machine may be busy.
STOP_SECONDS_MAX = 3


def log_length(site):
    return metric(site.admin, 'ipam_raft_last_log_index')


def check_log_did_not_grow(site, before):
    """Checks that the Raft log has grown by at most two entries. The server may add those with a
    delay, to record the use of the admin's token."""
    growth = log_length(site) - before
    check(before > 0 and growth <= 2, f'the log has grown by {growth} entries from {before}')


def wait_for_line(site, *texts):
    wait_until(f'a line of the log has {texts}', lambda: any(
        all(text in line for text in texts) for line in site.server.log().splitlines()))


def send_endless_body(request):
    request.send_response(200)
    request.send_header('Content-Type', 'application/json')
    request.end_headers()
    while True:
        request.wfile.write(b' ' * 65536)


def malformed_responses(provider):
    """Returns pairs of a faulty endpoint handler and a text that the resulting error must
    contain."""
    moved = {'Location': f'{provider.issuer}/moved'}
    html = {'Content-Type': 'text/html'}
    return [(lambda request: request.respond(302, b'', moved), 'redirect'),
            (lambda request: request.respond(200, b'<html>Maintenance</html>', html), 'JSON'),
            (lambda request: request.respond(503, b'<html>Maintenance</html>', html), '503'),
            (send_endless_body, 'too large')]


@test()
def provider_with_a_wrong_id_token_creates_no_session(env):
    site = Site(env).start()
    provider, now = site.provider, int(time.time())
    before = log_length(site)
    wrong = [({'signing_key': Key(provider.directory)}, 'signature'),
             ({'header_changes': {'alg': 'none'}}, 'algorithm'),
             ({'header_changes': {'alg': 'HS256'}}, 'algorithm'),
             ({'header_changes': {'kid': 'unknown'}}, 'key'),
             ({'claim_changes': {'iss': provider.issuer + '/'}}, 'iss'),
             ({'claim_changes': {'aud': 'another-client'}}, 'aud'),
             ({'claim_changes': {'aud': [CLIENT_ID, 'another-client']}}, 'azp'),
             ({'claim_changes': {'nonce': 'another'}}, 'nonce'),
             ({'claim_changes': {'nonce': None}}, 'nonce'),
             ({'claim_changes': {'exp': now - 70}}, 'exp'),
             ({'claim_changes': {'exp': None}}, 'exp'),
             ({'claim_changes': {'iat': None}}, 'iat'),
             ({'claim_changes': {'sub': None}}, 'sub'),
             ({'only_in_userinfo': True, 'userinfo_changes': {'sub': 'another'}}, 'UserInfo')]
    for changes, cause in wrong:
        vars(provider).update(changes)
        check_refused(site.attempt(), *REFUSED, cause)
        provider.reset()
    check_equal(site.tokens_of('alice'), [], 'the sessions')
    check_log_did_not_grow(site, before)
    check_equal(metric(site.admin, 'ipam_sign_ins_total{result="refused"}'), len(wrong), 'refusals')
    provider.claim_changes = {'aud': [CLIENT_ID, 'another-client'], 'azp': CLIENT_ID,
                              'exp': int(time.time()) - 30}
    site.sign_in().get('/networks')
    site.check_no_secret_is_kept()


@test()
def provider_refusal_is_named_and_a_code_works_once(env):
    site = Site(env).start()
    used = site.begin()
    site.session_of(site.send('/sign-in', used))
    check_refused(site.send('/sign-in', used), *REFUSED, 'invalid_grant')
    stolen = {**site.begin(), 'code': site.begin()['code']}
    check_refused(site.send('/sign-in', stolen), *REFUSED, 'invalid_grant')
    check_equal(len(site.tokens_of('alice')), 1, 'the number of sessions')

    def write_secret(secret):
        with open(site.provider.secret_file, 'w', encoding='ascii') as file:
            file.write(secret)
    failures = 'ipam_client_secret_failures_total'
    check_equal(metric(site.admin, failures), 0, 'the failures of the secret')
    write_secret('')
    check_refused(site.attempt(), *FAILED, 'is empty')
    write_secret('outdated-secret')
    check_refused(site.attempt(), *REFUSED, 'invalid_client', '--oidc-secret-file')
    check_equal(metric(site.admin, failures), 2, 'the failures of the secret')
    wait_for_line(site, 'a sign-in from 127.0.0.1 failed', 'invalid_client')
    write_secret(CLIENT_SECRET)
    site.sign_in()

    # Some providers quote the request in their error.
    site.provider.replaced['/token'] = lambda request: request.respond(400, {
        'error': 'invalid_request', 'error_description': ' '.join(request.parameters.values())})
    check_refused(site.attempt(), *REFUSED, 'invalid_request')
    site.check_no_secret_is_kept()


@test()
def provider_with_a_malformed_response_creates_no_session(env):
    site = Site(env).start()
    provider, before = site.provider, log_length(site)
    for path in (DISCOVERY, '/keys', '/token', '/userinfo'):
        for respond, cause in malformed_responses(provider):
            provider.replaced, provider.only_in_userinfo = {path: respond}, True
            response = site.send('/sign-in/start') if path == DISCOVERY else site.attempt()
            check_refused(response, *FAILED, provider.issuer + path, cause)
    check_equal(provider.requests['/moved'], 0, 'the redirects that were followed')
    check_equal(site.tokens_of('alice'), [], 'the sessions')
    check_log_did_not_grow(site, before)
    provider.reset()
    site.sign_in()
    site.check_no_secret_is_kept()


@test()
def provider_that_is_untrusted_or_down_affects_only_sign_in(env):
    site = Site(env).start()
    provider = site.provider
    unencrypted = f'http://127.0.0.1:{provider.port}/token'
    for changes, cause in (({'issuer': provider.issuer + '/other'}, 'issuer'),
                           ({'token_endpoint': unencrypted}, 'https')):
        provider.discovery_changes = changes
        check_refused(site.send('/sign-in/start'), *FAILED, cause)
    provider.reset()
    alice = site.sign_in()
    site.start('--oidc-ca-file', make_certificates(env, 'foreign') + '/ca.pem')
    check_refused(site.send('/sign-in/start'), *FAILED, provider.issuer, 'certificate')

    pending = site.start().begin()
    provider.close()
    check_refused(site.send('/sign-in', pending), *FAILED, provider.issuer, 'refused')
    site.start()
    check_refused(site.send('/sign-in/start'), *FAILED, provider.issuer, 'refused')
    check_equal(at(site.port, alice).allocate(NETWORK).status, 201, 'a write of a session')
    check_equal(site.admin.get('/health').json().get('warnings', []), [], 'the warnings')


@test()
def provider_without_tls_and_an_unreadable_secret_get_advice(env):
    site = Site(env).start()
    check('cannot read' not in site.server.log(), site.server.log())
    site.provider.discovery_changes = {'token_endpoint': f'https://127.0.0.1:{site.port}/token'}
    response = site.attempt()
    check_refused(response, *FAILED, 'does not use TLS', 'sign-in requires HTTPS')
    check('http://' not in response.json()['detail'], repr(response))
    for option in ('--oidc-secret-file', '--oidc-ca-file'):
        site.start(option, 'missing')
        wait_until('the server warns', lambda: f'missing ({option})' in site.server.log())


@test()
def provider_rotates_its_key_without_a_restart(env):
    site = Site(env)
    provider = site.provider
    for algorithm in ('RS256', 'PS256', 'ES256'):
        site.start().sign_in()
        provider.key = Key(provider.directory, algorithm)
        began, fetched = time.monotonic(), provider.requests['/keys']
        site.sign_in().get('/networks')
        provider.header_changes = {'kid': 'unknown'}
        for _ in range(5):
            check_refused(site.attempt(), *REFUSED, 'key')
        provider.reset()
        check(provider.requests['/keys'] - fetched <= 1 + (time.monotonic() - began) // 10,
              f'the keys were fetched too often: {provider.requests}')
    check_equal(provider.requests[DISCOVERY], 3, 'the discoveries of three servers')
    site.start().sign_in()
    old_id, provider.key = provider.key.id, Key(provider.directory)
    provider.key.id = old_id
    site.sign_in().get('/networks')


@test()
def provider_may_send_claims_in_several_ways(env):
    site = Site(env)
    provider = site.provider

    def identity(claims):
        found = site.sign_in(claims).get('/whoami').json()
        return found['user'], sorted(found['groups'])
    provider.discovery_changes = {'token_endpoint_auth_methods_supported': ['client_secret_basic']}
    site.start()
    check_equal(identity(ALICE), ('alice', ['netops']), 'the claims of the ID token')
    check_equal(provider.requests['/userinfo'], 0, 'the requests for UserInfo')
    many = [f'department-of-something-{number}' for number in range(998)] + ['netops', 'staff']
    for provider.only_in_userinfo in (False, True):
        check_equal(identity(person('max', *many)), ('max', ['netops', 'staff']), '1,000 groups')
    unnamed = {'sub': 'u-1', 'groups': 'staff'}
    check_equal(identity(unnamed), ('u-1', ['staff']), 'a person without a name')
    mail = {**unnamed, 'email': 'una@example.com', 'email_verified': True}
    check_equal(identity(mail), ('una@example.com', ['staff']), 'a person with an email address')

    site.start('--oidc-groups-claim', 'roles,email', '--oidc-name-claim', 'upn')
    site.admin.post('/grants', {'group': 'una@example.com', 'role': 'editor'})
    claims = {**mail, 'upn': 'una', 'roles': ['netops']}
    check_equal(identity(claims), ('una', ['netops', 'una@example.com']), 'other claims')
    check_equal(identity({**claims, 'email_verified': False}), ('una', ['netops']), 'unverified')


@test()
def provider_without_a_granted_group_gets_advice(env):
    site = Site(env).start()
    response = site.attempt(person('sam', *(f'team-{number:02}' for number in range(30)), hue='x'))
    check_refused(response, 403, 'FORBIDDEN', 'preferred_username', 'hue', 'team-00', 'team-19')
    check('team-20' not in response.json()['detail'], f'more than 20 groups: {response!r}')
    overage = person('sam', groups=None, _claim_names={'groups': 'src1'},
                     _claim_sources={'src1': {'endpoint': f'{site.provider.issuer}/graph'}})
    check_refused(site.attempt(overage), 403, 'FORBIDDEN', '--oidc-groups-claim roles', 'assigned')
    check_equal((site.provider.requests['/graph'], site.tokens_of('sam')), (0, []), 'the effects')
    check_equal(metric(site.admin, 'ipam_sign_ins_total{result="forbidden"}'), 2, 'the metric')
    site.admin.post('/grants', {'group': '*', 'role': 'viewer'})
    site.sign_in(person('sam', groups=None)).get('/networks')
    response = site.attempt(overage)
    check(response.status == 200 and 'too many' in response.headers['warning'], repr(response))
    wait_for_line(site, 'failed', 'sam', 'team-00')
    wait_for_line(site, 'succeeded', 'sam', 'too many')


@test()
def provider_errors_in_redirects_are_logged_with_a_rate_limit(env):
    site = Site(env).start()
    browser, began = http.client.HTTPConnection('127.0.0.1', site.port, 30), time.monotonic()

    def return_with_error():
        browser.request('GET', '/?state=s&error=invalid_scope&error_description=no%0Agroups')
        browser.getresponse().read()
        return site.server.log()
    for _ in range(100):
        return_with_error()
    site.attempt(person('sam'))
    wait_for_line(site, 'failed', 'sam')
    wait_until('the log counts the rest', lambda: 'similar lines omitted' in return_with_error())
    browser.close()
    lines = site.server.log().count("'invalid_scope': 'no groups'")
    check(10 < lines <= 11 + time.monotonic() - began, f'{lines} lines were logged')


@test()
def provider_like_ad_fs_needs_no_user_info(env):
    site = Site(env).start()
    site.provider.replaced['/userinfo'] = lambda request: request.respond(401, b'', {
        'WWW-Authenticate': 'Bearer error="invalid_token", error_description="MSIS9921"'})
    claims = {'sub': 'u+1/=', 'upn': 'una@example.com'}
    check_equal(site.attempt({**claims, 'groups': 'netops'}).json()['user'], claims['upn'], 'name')
    check_refused(site.attempt(claims), *REFUSED, 'MSIS9921')
    site.provider.discovery_changes = {'access_token_issuer': site.provider.issuer + '/trust'}
    site.start().admin.post('/grants', {'group': '*', 'role': 'viewer'})
    site.sign_in(claims).get('/networks')


@test()
def provider_is_found_by_a_discovery_url(env):
    site = Site(env).start()
    provider, alice, queries = site.provider, site.sign_in(), []

    def discover(request):
        queries.append(request.parameters)
        provider.endpoints[DISCOVERY](request)
    provider.replaced = {DISCOVERY: discover, '/application' + DISCOVERY: discover}
    site.start('--oidc-issuer', f'{provider.issuer}{DISCOVERY}?appid=ipam').sign_in()
    check_equal(queries, [{'appid': 'ipam'}], 'the queries')
    at(site.port, alice).get('/networks')

    site.start('--oidc-issuer', f'{provider.issuer}/application{DISCOVERY}')
    provider.discovery_changes = {'issuer': 'https://other.test'}
    check_refused(site.send('/sign-in/start'), *FAILED, 'other.test')
    provider.discovery_changes = {}
    site.sign_in().get('/networks')
    provider.claim_changes = {'iss': provider.issuer + '/application'}
    check_refused(site.attempt(), *REFUSED, '(iss)')


@test()
def provider_is_reached_through_a_connect_proxy(env):
    site, port = Site(env), free_port()
    with open(env.path('tinyproxy.conf'), 'w', encoding='ascii') as file:
        file.write(f'Listen 127.0.0.1\nPort {port}\nTimeout 30\nLogLevel Connect\n'
                   f'ConnectPort {site.provider.port}\nBasicAuth ipam proxy-password\n')
    proxy = env.start('tinyproxy', [need('tinyproxy'), '-d', '-c', 'tinyproxy.conf'])
    wait_until('the proxy listens', lambda: socket.create_connection(('127.0.0.1', port))).close()
    env.variables['HTTPS_PROXY'] = f'http://ipam:proxy-password@127.0.0.1:{port}'
    site.start().sign_in().get('/networks')
    check_equal(proxy.log().count(f'CONNECT 127.0.0.1:{site.provider.port} '),
                sum(site.provider.requests.values()), f'the tunnels in {proxy.log()}')
    proxy.kill()
    check_refused(site.attempt(), *FAILED, 'proxy')
    env.variables['NO_PROXY'] = 'example.com,127.0.0.1'
    site.start().sign_in().get('/networks')
    site.provider.secrets.append('proxy-password')
    site.check_no_secret_is_kept()


def send_to_hanging_provider(site, pool, count):
    """Makes the token endpoint hang, starts `count` sign-ins, and returns their futures."""
    body = site.begin()
    site.provider.replaced['/token'] = site.provider.hang
    return [pool.submit(site.send, '/sign-in', body) for _ in range(count)]


@test()
def provider_that_hangs_delays_neither_allocations_nor_the_stop(env):
    site = Site(env).start()
    alice, provider = site.sign_in(), site.provider
    provider.requests.clear()
    with concurrent.futures.ThreadPoolExecutor(100) as pool:
        futures = send_to_hanging_provider(site, pool, 100)
        surplus = len(futures) - THREADS_MAX - WAITING_MAX
        wait_until('the queue is full', lambda: sum(one.done() for one in futures) >= surplus
                   and provider.requests['/token'] >= THREADS_MAX)
        for caller in (alice, site.admin) * 10:
            check_equal(caller.allocate(NETWORK).status, 201, 'an allocation')
        site.admin.get('/health')
        check_equal([one.result().reason() for one in futures if one.done()],
                    ['OVERLOADED'] * surplus, 'the responses so far')
        check_equal(provider.requests['/token'], THREADS_MAX, 'the calls of the provider')
        began = time.monotonic()
        check_equal(site.server.stop(), 0, 'the exit code')
        seconds = time.monotonic() - began
        env.check_time(seconds < STOP_SECONDS_MAX, f'the stop took {seconds:.1f} s')
    for one in futures:
        check(isinstance(one.exception(), Broken) or one.result().status in (502, 503), 'a result')


@test()
def provider_that_hangs_fails_even_queued_sign_ins_in_time(env):
    site = Site(env).start()
    with concurrent.futures.ThreadPoolExecutor(2 * THREADS_MAX) as pool:
        futures = send_to_hanging_provider(site, pool, 2 * THREADS_MAX)
        late = concurrent.futures.wait(futures, PROVIDER_SECONDS_MAX).not_done
    check_equal(len(late), 0, 'the number of late responses')
    for one in futures:
        check_refused(one.result(), *FAILED, site.provider.issuer)
    site.provider.reset()
    site.sign_in()


@test()
def provider_is_shielded_by_a_rate_limit_for_each_address(env):
    site = Site(env).start()
    alice, body, before = site.sign_in(), {**site.begin(), 'code': 'wrong'}, log_length(site)
    client = Client(site.port)
    client.connection = http.client.HTTPConnection('127.0.0.1', site.port, 30, ('127.0.0.2', 0))
    statuses, began = collections.Counter(), time.monotonic()
    for number in range(10 * BURST):
        request = ('/sign-in', body) if number % 20 == 0 else ('/sign-in/start',)
        response = client.request('POST', *request)
        if response.status == 429:
            break
        statuses[response.status] += 1
    allowed = BURST + RATE_PER_SECOND * (time.monotonic() - began + 1)
    check_refused(response, 429, 'TOO_MANY_REQUESTS')
    check('retry-after' in response.headers, 'Retry-After is missing')
    check(BURST <= number <= allowed and set(statuses) == {200, 401}, f'accepted: {statuses}')
    check_log_did_not_grow(site, before)
    check_equal(client.request('GET', '/networks', None, alice.credentials).status, 200, 'a read')
    site.sign_in()
    wait_until('the limit ends', lambda: client.request('POST', '/sign-in/start').status == 200)
