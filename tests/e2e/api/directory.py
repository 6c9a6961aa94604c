"""Tests sign-in with a password at OpenLDAP. active_directory.py does the same at Samba."""
import glob
import select
import signal
import socket
import ssl
import time
from concurrent.futures import ThreadPoolExecutor, as_completed
from pathlib import Path

from api.password_site import FAILED, LAB, LAB_ENTRY, PasswordSite, configure, groups_of, look_up
from harness import Client, check, check_equal, check_has, free_port, metric, test, wait_until
from harness.browsers import NETWORK, ORIGIN, Site, at, check_refused, personal_token
from harness.clusters import Cluster
from harness.commands import complains
from harness.openldap import (BASE, LOCKOUT_THRESHOLD, NETOPS, PASSWORD, SERVICE_PASSWORD, OpenLdap,
                              group, user)
from harness.programs import need_root
from harness.schema import complaint
from harness.servers import start_server

FAILURES_MAX = 10


@test()
def directory_sign_in_gives_the_grants_of_nested_groups(env):
    directory = OpenLdap(
        env, LAB_ENTRY, group('netops', 'uid=bob', parent=LAB), user('zoë', 'uid: alias'),
        group('ping', 'uid=alice', 'cn=pong'), group('pong', 'cn=ping'),
        f'dn: cn=unix,{BASE}\nobjectClass: posixGroup\ncn: unix\ngidNumber: 5\nmemberUid: alice\n',
        f'dn: cn=unique,{BASE}\nobjectClass: groupOfUniqueNames\ncn: unique\n'
        f'uniqueMember: cn=unix,{BASE}\n')
    site = PasswordSite(env, directory.settings)
    check_equal(groups_of(env, 'alice'), {f'cn={name},{BASE}' for name in (
        'routers', 'netops', 'ping', 'pong', 'unix', 'unique')}, 'the groups')
    invitation = Client(site.port).get('/whoami', 401).json()
    check_equal((invitation['password_sign_in_url'], invitation.get('sign_in')),
                (f'{ORIGIN}/', None), 'the invitation to sign in')
    document = site.admin.get('/openapi.json').json()
    for schema, body in (('Problem', invitation), ('Session', site.attempt('alice').json())):
        check_equal(complaint(document, {'$ref': schema}, body), '', schema)
    alice = site.sign_in(' ALICE ')
    check_equal(alice.allocate(NETWORK).status, 201, 'an allocation')
    check_equal(site.admin.get('/audit?action=ip_allocated').json()[0]['user'], 'alice', 'the user')
    check_refused(site.attempt('bob'), 403, 'FORBIDDEN', f'cn=netops,{LAB}')
    for name in ('ZOË', 'alias'):
        check_refused(site.attempt(name), 403, 'FORBIDDEN', 'zoë', 'groups are: none')

    # OpenLDAP does not update the group, so the renamed person is no longer a member.
    token = personal_token(alice)
    site.admin.post('/grants', {'group': '*', 'role': 'viewer'})
    directory.client('ldapmodrdn', '-r', f'uid=alice,{BASE}', 'uid=renamed')
    check_equal(len(site.sign_in('renamed').get('/whoami/tokens').json()), 1, 'her tokens')
    check_refused(token.allocate(NETWORK), 403, 'FORBIDDEN')
    site.restart('--ldap-url', f'ldaps://127.0.0.1:{free_port()}', '--ldap-base', BASE.upper())
    at(site.port, token).get('/networks')


@test()
def directory_sign_in_refuses_everybody_alike_and_keeps_no_password(env):
    directory = OpenLdap(
        env, LAB_ENTRY, user('bob', parent=LAB), user('reset', 'pwdReset: TRUE'),
        *(user(f'twin{number}', 'uid: thrice') for number in range(3)),
        user('disabled', 'pwdAccountLockedTime: 000001010000Z'), config='allow bind_anon_dn')
    site = PasswordSite(env, directory.settings)
    binds = directory.binds_of('svc-ipam')
    for name, password in (('alice', ''), ('alice', '\0'), ('alice', 'x' * 1025), ('', PASSWORD)):
        check_refused(site.attempt(name, password), 400, 'INVALID_FIELD')
    check_refused(site.attempt('alice', origin='http://ipam.example.com'), 403, 'FORBIDDEN', ORIGIN)
    check_equal(directory.binds_of('svc-ipam'), binds, 'the binds for invalid requests')
    # The directory would have accepted the empty password.
    directory.client('ldapwhoami', dn=f'uid=alice,{BASE}', password='')

    site.check_refused('alice', 'the password is wrong', 'mistyped-secret')
    for name in ('ali*', 'x)(uid=alice', PASSWORD):
        site.check_refused(name, 'no user below')
    site.check_refused('bob', f'uid=bob,{LAB}')
    for name in ('thrice', 'twin0'):
        site.check_refused(name, 'share a name')
    site.check_refused('disabled', 'locked or disabled')
    site.check_refused('reset', 'must be changed')
    site.sign_in('alice')
    check_equal(site.server.stop(), 0, 'the exit code')
    for path in (site.server.log_path, *glob.glob(env.path('ipam-data/*.db*'))):
        for secret in (PASSWORD, SERVICE_PASSWORD, 'mistyped-secret'):
            check(secret.encode() not in Path(path).read_bytes(), f'{path} contains {secret}')


@test()
def directory_sign_in_refuses_a_temporary_password_without_reading_the_entry(env):
    directory = OpenLdap(env, user('reset', 'pwdReset: TRUE'),
                         config='access to attrs=pwdReset by * none\naccess to * by * read')
    site = PasswordSite(env, directory.settings, '*')
    look_up(env, 'reset', expect=0)
    site.check_refused('reset', 'must be changed')
    site.sign_in('bob')


@test()
def directory_sign_in_sends_a_wrong_service_password_once(env):
    directory = OpenLdap(env, config='access to * by self write by * read')
    site = PasswordSite(env, directory.settings)
    site.sign_in('alice')
    file = Path(env.path('ldap.password'))
    file.write_text('the next password')
    binds = directory.binds_of('svc-ipam')
    with ThreadPoolExecutor(8) as threads:
        for response in threads.map(site.attempt, ['alice'] * 8):
            check_refused(response, *FAILED, 'service account')
    check_equal(directory.binds_of('svc-ipam'), binds + 1, 'the binds')
    service = directory.settings['IPAM_LDAP_BIND_DN']
    directory.client('ldappasswd', '-s', file.read_text(), dn=service, password=SERVICE_PASSWORD)
    check_refused(site.attempt('alice'), *FAILED, 'Save its file again')
    file.touch()
    site.sign_in('alice')


@test()
def directory_sign_in_tries_the_next_address_of_a_name(env):
    need_root()
    Path(env.path('hosts')).write_text('127.0.0.1 directory.test\n127.0.0.2 directory.test\n')
    env.run(['mount', '--bind', env.path('hosts'), '/etc/hosts'])
    env.variables['RESOLV_MULTI'] = 'on'
    env.run(['openssl', 'req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', '/CN=directory',
             '-addext', 'subjectAltName=DNS:directory.test', '-keyout', 'ldap.key',
             '-out', 'ldap-ca.pem'])
    directory = OpenLdap(env, host='127.0.0.2')
    configure(env, directory.settings)
    with socket.create_server(('127.0.0.1', directory.port)) as frozen:
        look_up(env, 'alice', '--ldap-url', f'ldaps://directory.test:{directory.port}', expect=0)
        check(select.select([frozen], [], [], 0)[0], 'the first address was not tried')


def site_with_two_servers(env):
    first, second = OpenLdap(env), OpenLdap(env, name='second')
    settings = {**first.settings, 'IPAM_LDAP_URL': f'{first.url},{second.url}'}
    return PasswordSite(env, settings), first, second


@test()
def directory_sign_in_sends_a_password_once(env):
    site, first, second = site_with_two_servers(env)
    for count in range(1, LOCKOUT_THRESHOLD + 1):
        site.check_refused('bob', 'the password is wrong', 'wrong')
        check_equal(first.binds_of('bob') + second.binds_of('bob'), count, 'the binds')
    site.check_refused('bob', 'locked')

    def relay_until_the_password(listener):
        with listener.accept()[0] as near, socket.create_connection(
                ('127.0.0.1', first.plain_port), 30) as far:
            while True:
                source = select.select([near, far], [], [], 30)[0][0]
                data = source.recv(1 << 16)
                if not data or PASSWORD.encode() in data:
                    return data
                (far if source is near else near).sendall(data)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(env.path('ldap-ca.pem'), env.path('ldap.key'))
    with tls.wrap_socket(socket.create_server(('127.0.0.1', 0)), server_side=True) as listener, \
            ThreadPoolExecutor() as threads:
        listener.settimeout(60)
        first_round = threads.submit(relay_until_the_password, listener)
        site.restart('--ldap-url', f'ldaps://127.0.0.1:{listener.getsockname()[1]},{second.url}')
        first_round.exception()
        relay = threads.submit(relay_until_the_password, listener)
        check_refused(site.attempt('alice'), *FAILED, 'cannot check the password')
        check(relay.result(), 'a connection ended before the password')
    check_equal(second.binds_of('alice'), 0, 'the binds after a lost response')
    site.sign_in('alice')


@test()
def directory_sign_in_limits_the_failures_of_an_address(env):
    directory = OpenLdap(env)
    site = PasswordSite(env, directory.settings)
    for _ in range(FAILURES_MAX + 1):
        site.sign_in('alice')
    # The count starts again each minute, which may happen once during these requests.
    statuses = [site.attempt('bob', 'wrong').status for _ in range(2 * FAILURES_MAX + 1)]
    check(statuses.index(429) >= FAILURES_MAX, statuses)
    check_equal(directory.binds_of('bob'), statuses.count(401), 'the binds')
    site.sign_in('alice', source='192.0.2.2')

    directory.process.popen.send_signal(signal.SIGSTOP)
    with ThreadPoolExecutor(FAILURES_MAX + 1) as threads:
        responses = as_completed([threads.submit(site.attempt, 'alice', source='192.0.2.3')
                                  for _ in range(FAILURES_MAX + 1)])
        check_refused(next(responses).result(), 429, 'TOO_MANY_ATTEMPTS')
        check_equal(site.server.stop(), 0, 'the exit code with sign-ins in flight')
        check_equal({one.result().status for one in responses}, {503}, 'their statuses')


@test()
def directory_sign_in_survives_a_paused_server(env):
    site, first, second = site_with_two_servers(env)
    first.process.popen.send_signal(signal.SIGSTOP)
    alice = site.sign_in('alice')
    first.process.popen.send_signal(signal.SIGCONT)
    site.sign_in('alice')
    check_equal(second.binds_of('alice'), 2, 'the binds at the server that last worked')
    for directory in (first, second):
        directory.process.popen.send_signal(signal.SIGSTOP)
    began = time.monotonic()
    with ThreadPoolExecutor() as threads:
        attempt = threads.submit(site.attempt, 'alice')
        for _ in range(10):
            check_equal(alice.allocate(NETWORK).status, 201, 'an allocation')
        check(not attempt.done(), 'the allocations waited for the sign-in')
        check_refused(attempt.result(), *FAILED, first.url, second.url)
    seconds = time.monotonic() - began
    env.notes.append(f'502 after {seconds:.1f} s')
    env.check_time(seconds < 10, 'the response took ten seconds')


@test()
def directory_sign_in_fails_with_incomplete_groups_or_a_wrong_service_password(env):
    directory = OpenLdap(
        env, *(group(f'wide{number}', 'uid=bob') for number in range(600)), user('deep'),
        user('deeper'), group('level0', 'uid=deeper'), group('level1', 'cn=level0', 'uid=deep'),
        *(group(f'level{number + 1}', f'cn=level{number}') for number in range(1, 32)))
    site = PasswordSite(env, directory.settings, f'cn=level32,{BASE}')
    check_refused(site.attempt('bob'), *FAILED, 'cannot read the groups', 'size limit')
    check_refused(site.attempt('deeper'), *FAILED, '32 levels')
    binds = directory.binds_of('svc-ipam')
    file = Path(env.path('ldap.password'))
    for count, (content, cause) in enumerate(
            ((b'expired', 'service account'), (b'expired', 'avoid a lockout'), (b'\n', 'is empty'),
             (SERVICE_PASSWORD.encode('utf-16'), 'UTF-16')), 1):
        if content != file.read_bytes():
            file.write_bytes(content)
        check_refused(site.attempt('deep'), *FAILED, cause, '--ldap-password-file')
        check_equal(metric(site.admin, 'ipam_client_secret_failures_total'), count, 'the failures')
    check_equal(directory.binds_of('svc-ipam'), binds + 1, 'the binds with a refused password')
    file.write_bytes(f'{SERVICE_PASSWORD}\r\n'.encode('utf-8-sig'))
    site.sign_in('deep')
    check(any(site.attempt('bob').status == 429 for _ in range(2 * FAILURES_MAX + 1)),
          'passwords whose sign-in ends with 502 have no limit')


@test()
def directory_sign_in_check_names_the_step_that_failed(env):
    complains(look_up(env, 'alice'), 2, 'needs --ldap-url')
    directory = OpenLdap(env, user('reset', 'pwdReset: TRUE'), config=(
        f'access to dn.base="" by * none\naccess to dn.base=uid=bob,{BASE} attrs=entryUUID '
        'by * none\naccess to * by * read'))
    configure(env, directory.settings)
    for text in (directory.url, f'uid=alice,{BASE}', 'a11ce', NETOPS):
        check_has(look_up(env, 'alice', expect=0).stdout, text)
    env.run(['openssl', 'req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', '/CN=other',
             '-keyout', 'other.key', '-out', 'other.pem'])
    for option, value, code, text in (
            ('--ldap-url', f'{directory.url}/, ldaps://127.0.0.1:{free_port()}', 1, 'refused'),
            ('--ldap-url', f'ldaps://127.0.0.1:{directory.plain_port}', 1, 'must serve LDAPS'),
            ('--ldap-url', f'ldaps://localhost:{directory.port}', 1, 'is valid only for'),
            ('--ldap-ca-file', 'other.pem', 1, 'its CA with --ldap-ca-file'),
            ('--ldap-ca-file', 'missing', 1, 'Check --ldap-ca-file'),
            ('--ldap-password-file', 'missing', 1, 'cannot read'),
            ('--ldap-bind-dn', 'svc-ipam', 1, 'not a distinguished name'),
            ('--ldap-bind-dn', f'uid=nobody,{BASE}', 1, 'Check --ldap-bind-dn'),
            ('--ldap-base', 'dc=other', 1, 'Check that --ldap-base exists'),
            ('--ldap-base', 'example.com', 2, 'distinguished name'),
            ('--ldap-url', directory.plain_url, 2, 'ldaps://'),
            ('--ldap-url', f'{directory.url}/{BASE}', 2, '--ldap-base'),
            ('--ldap-url', 'ldaps://127.0.0.1:3269', 2, 'global catalog'),
            ('--auth', 'off', 2, '--auth required'),
            ('--public-url', 'http://ipam.example.com/', 2, 'HTTPS'),
            ('--oidc-issuer', 'https://login.example.com', 2, 'cannot be combined')):
        complains(look_up(env, 'alice', option, value), code, text)
    for name, text in (('nobody', 'no user below'), ('reset', 'must be changed'),
                       ('bob', 'entryUUID')):
        complains(look_up(env, name), 1, text)
    for option in ('public-url', 'ldap-url', 'ldap-base', 'ldap-bind-dn', 'ldap-password-file'):
        variables = {**env.variables, 'IPAM_' + option.upper().replace('-', '_'): ''}
        complains(env.ipam('server', expect=None, env=variables), 2, f'needs --{option}')
    check_has(env.ipam('server', '--explain-config', '--ldap-url',
                       'LDAPS://dc1 ldaps://[::1]/').stdout,
              'ldaps://dc1:636,ldaps://[::1]:636')
    check_equal(directory.binds_of('alice'), 0, 'the binds as the user')
    check(not Path(env.path('ipam-data')).exists(), 'the check created a data directory')


@test()
def directory_sign_in_settings_are_compared_between_nodes(env):
    a, b, c = (f'ldaps://localhost:{free_port()}' for _ in range(3))
    configure(env, {**OpenLdap(env).settings, 'IPAM_LDAP_URL': f'{a},{b}'})
    cluster = Cluster(env, 2).form()
    first, second = cluster.nodes
    for settings, differs in (
            ({'IPAM_LDAP_BASE': LAB}, True), ({'IPAM_LDAP_URL': c}, True),
            ({'IPAM_LDAP_URL': f'{b.upper()},{a}', 'IPAM_LDAP_BASE': BASE.upper(),
              'IPAM_LDAP_BIND_DN': env.variables['IPAM_LDAP_BIND_DN'].upper()}, False)):
        # The warning about the lifetime shows that the comparison has happened.
        second.variables = {**env.variables, **settings, 'IPAM_SESSION_LIFETIME': '1h'}
        cluster.start()
        wait_until('node 1 warns', lambda: b'different settings' in first.get('/health').body)
        check_equal(b'the LDAP configuration' in first.get('/health').body, differs, settings)
        for node in cluster.nodes:
            node.process.kill()


@test()
def directory_sign_in_check_mentions_referrals(env):
    referral = (f'dn: {LAB}\nobjectClass: referral\nobjectClass: extensibleObject\n'
                'ou: lab\nref: ldaps://other.test/\n')
    configure(env, OpenLdap(env, referral).settings)
    check_has(look_up(env, 'alice', expect=0).stdout, 'referrals')
    complains(look_up(env, 'nobody'), 1, 'referrals')


@test()
def directory_sign_in_points_out_a_misspelled_grant(env):
    site = PasswordSite(env, OpenLdap(env).settings, NETOPS.upper())
    check_refused(site.attempt('alice'), 403, 'FORBIDDEN', 'another spelling')
    check(b'spelling' not in site.attempt('bob').body, 'a hint for bob')


@test()
def directory_sign_in_limit_points_out_an_untrusted_proxy(env):
    site = PasswordSite(env, OpenLdap(env).settings)
    for proxy, is_untrusted in (('127.0.0.1', False), ('127.0.0.2', True)):
        site.restart(proxy=proxy)
        responses = (site.attempt('nobody') for _ in range(2 * FAILURES_MAX + 1))
        refusal = next(one for one in responses if one.status == 429)
        check_equal(b'--proxy-addresses' in refusal.body, is_untrusted, repr(refusal))


@test()
def directory_sign_in_and_openid_connect_refuse_the_routes_of_each_other(env):
    variables = dict(env.variables)
    site = Site(env).start()
    check_refused(site.send('/sign-in/password', {'user': 'a', 'password': 'b'}), 404,
                  'SIGN_IN_OFF', 'no passwords')
    site.server.stop()
    env.variables = variables
    configure(env, OpenLdap(env).settings)
    _, client = start_server(env)
    for path, body in (('/sign-in/start', None), ('/sign-in', {'code': 'a', 'verifier': 'b' * 43})):
        check_refused(client.request('POST', path, body), 404, 'SIGN_IN_OFF', 'password')
