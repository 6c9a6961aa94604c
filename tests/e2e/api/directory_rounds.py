"""Tests that access follows OpenLDAP and Samba after a sign-in. SIGHUP starts each round."""
import signal
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from api.password_site import FAILED, LAB, LAB_ENTRY, PasswordSite, configure, look_up, rounds_of
from harness import (Environment, active_directory, check, check_equal, check_has, samba, test,
                     wait_until)
from harness.active_directory import USERS, change, start_domain
from harness.browsers import NETWORK, Site, at, check_refused, personal_token
from harness.clusters import Cluster
from harness.commands import complains
from harness.openldap import BASE, LOCKOUT_THRESHOLD, NETOPS, PASSWORD, OpenLdap, group, user
from harness.schema import complaint
from harness.stored_data import cluster_of, resume_recording
from harness.tokens import Caller, bearer, create_token

ALICE = f'uid=alice,{BASE}'
DISABLE = change(ALICE, 'pwdAccountLockedTime', '000001010000Z')
ENABLE = f'dn: {ALICE}\nchangetype: modify\ndelete: pwdAccountLockedTime\n'


def deletion(*dns):
    return ''.join(f'dn: {dn}\nchangetype: delete\n\n' for dn in dns)


def writes(site, *callers):
    return [at(site.port, caller).allocate(NETWORK).status for caller in callers]


def warning_of(site):
    return site.admin.get('/health').json().get('warning', '')


def check_warning(site, condition, text):
    check(text in warning_of(site), f'{text!r} is not in {warning_of(site)!r}')
    check(f'condition="{condition}"}} 1'.encode() in site.admin.get('/metrics').body, condition)


class ClusterSite(PasswordSite):
    """A running cluster, whose leader is `server`. Requests go to a follower."""

    def __init__(self, env, cluster, editors=NETOPS, password=PASSWORD):
        self.env, self.cluster, self.password = env, cluster, password
        self.token = create_token(env, 'root', '--role', 'admin',
                                  '--db', cluster.nodes[0].directory)
        self.find_leader()
        self.admin.post('/networks', {'cidr': NETWORK})
        wait_until('the cluster supports grants', lambda: self.admin.request(
            'POST', '/grants', {'group': editors, 'role': 'editor'}).status == 201)

    def find_leader(self):
        running = {node.id: node for node in self.cluster.nodes if node.process.alive()}
        asked = bearer(running[min(running)].http_port, self.token)
        self.server = wait_until('a running node leads', lambda: running.pop(
            asked.request('GET', '/cluster/status').json().get('leader_id'), None)).process
        self.port = running[min(running)].http_port
        self.admin = bearer(self.port, self.token)


def expect_on_all(cluster, caller, status):
    clients = [at(node.http_port, caller) for node in cluster.nodes if node.process.alive()]
    wait_until(f'all nodes return {status}', lambda: all(
        client.allocate(NETWORK).status == status for client in clients))


def follow_one_account(site, directory, disable, enable, expire, extend, rename, delete):
    wait_until('the first round has ended', lambda: rounds_of(site.server))
    session = site.sign_in('alice')
    token = personal_token(session)
    for ldif, status in ((disable, 401), (enable, 201), (expire, 401), (extend, 201),
                         (rename, 201)):
        directory.modify(ldif)
        site.run_round()
        for caller in (session, token):
            expect_on_all(site.cluster, caller, status)
    check_equal(token.get('/whoami').json()['user'], 'renamed', 'the name')
    directory.modify(delete)
    site.server.kill()
    expect_on_all(site.cluster, token, 401)
    site.find_leader()
    entries = site.admin.get('/audit?action=person_suspended').json()
    check_equal([one['details'].split('account is ')[1].split()[0] for one in entries],
                ['missing', 'expired', 'disabled'], 'the audit log')
    check(site.admin.get('/audit/verify').json()['intact'], 'the data is damaged')


@test()
def directory_round_follows_an_account_across_a_failover(env):
    directory, renamed = OpenLdap(env), f'uid=renamed,{BASE}'
    configure(env, directory.settings)
    follow_one_account(
        ClusterSite(env, Cluster(env).form().start()), directory, DISABLE, ENABLE,
        change(ALICE, 'pwdEndTime', '20200101000000Z'),
        change(ALICE, 'pwdEndTime', '22000101000000Z'),
        f'dn: {ALICE}\nchangetype: modrdn\nnewrdn: uid=renamed\ndeleteoldrdn: 1\n\n'
        + change(f'cn=routers,{BASE}', 'member', renamed), deletion(renamed))


@test(900)
def directory_round_at_samba_follows_an_account_across_a_failover(env):
    controller, alice = start_domain(env), active_directory.ALICE
    controller.modify(change(samba.BASE, 'lockoutThreshold', 1))
    configure(env, active_directory.SETTINGS)
    site = ClusterSite(env, Cluster(env).form().start(), 'Domain Users', samba.PASSWORD)
    for name in ('NetOps', 'AD\\netops', f'CN=netops,{USERS}', 'netops', 'Administrators'):
        site.admin.post('/grants', {'group': name, 'role': 'viewer'})
    bob = site.sign_in('bob')
    check_equal([site.attempt('bob', one).status for one in ('wrong', None)], [401, 401], 'lockout')
    follow_one_account(
        site, controller, *(change(alice, 'userAccountControl', flags) for flags in (514, 512)),
        *(change(alice, 'accountExpires', end) for end in (130000000000000000, 0)),
        change(alice, 'sAMAccountName', 'renamed'), deletion(alice))
    expect_on_all(site.cluster, bob, 201)
    check_equal([one.get('directory_spelling') for one in site.admin.get('/grants').json()
                 if one.get('unknown_group')], ['netops'] * 3, 'the spellings')


@test()
def directory_round_suspends_a_person_but_not_their_automation(env):
    directory = OpenLdap(env, user('carol'), group('staff', 'uid=bob', 'uid=carol'))
    site = PasswordSite(env, directory.settings, f'cn=staff,{BASE}')
    site.admin.post('/grants', {'group': NETOPS, 'role': 'admin'})
    site.admin.post('/grants', {'group': '*', 'role': 'viewer'})
    alice, bob, carol = (personal_token(site.sign_in(name)) for name in ('alice', 'bob', 'carol'))
    robot = bearer(0, alice.post('/tokens', {'name': 'ci', 'role': 'editor'}).json()['secret'])
    env.ipam('backup', 'before.db')
    for _ in range(LOCKOUT_THRESHOLD):
        site.attempt('bob', 'wrong')
    site.check_refused('bob', 'locked')
    site.run_round()
    check_equal(site.server.log().count(' and 0 writes'), 2, 'the rounds without a difference')

    watch = alice.watch()
    directory.modify(DISABLE + change(f'cn=staff,{BASE}', 'member', f'uid=bob,{BASE}'))
    site.run_round()
    check_equal(writes(site, alice, bob, carol, robot), [401, 201, 403, 201], 'the writes')
    check_refused(alice.request('GET', '/networks'), 401, 'UNAUTHENTICATED', 'suspended')
    check(b'access is suspended' in watch.read(), 'the watch ended for another reason')
    document = site.admin.get('/openapi.json').json()
    for token in site.admin.get('/tokens?all=true').json():
        check_equal(complaint(document, {'$ref': 'Token'}, token), '', 'the schema')
    site.server.stop()
    check_has(env.ipam('token', 'list').stdout, 'creator alice has left: account disabled')
    check_has(env.ipam('token', 'list', '--user', 'alice').stdout, 'suspended: account disabled')

    env.ipam('restore', 'before.db', '--db', 'restored')
    site.restart('--db', 'restored')
    check_equal(writes(site, alice, bob, carol), [401, 201, 403], 'the writes after a restore')
    directory.modify(ENABLE)
    site.sign_in('alice')
    check_equal(writes(site, alice), [201], 'the write after a sign-in')
    site.run_round()
    check('creator_account' not in site.admin.get('/tokens/ci').json(), 'the mark has stayed')


@test()
def directory_round_sign_in_and_check_agree_on_an_expired_unix_account(env: Environment) -> None:
    directory = OpenLdap(env, user('carol'))
    directory.modify(change(f'uid=carol,{BASE}', 'objectClass',
                            'inetOrgPerson\nobjectClass: shadowAccount'))
    site = PasswordSite(env, directory.settings, '*')
    token, today = personal_token(site.sign_in('carol')), int(time.time()) // 86400
    for day, status in ((today, 401), (today + 2, 201), (1, 401), (-1, 201)):
        directory.modify(change(f'uid=carol,{BASE}', 'shadowExpire', day))
        site.run_round()
        if status == 401:
            site.check_refused('carol', 'the account has expired')
            complains(look_up(env, 'carol'), 1, 'the account has expired')
        check_equal(writes(site, token), [status], f'the write with shadowExpire {day}')
    site.sign_in('carol')


@test()
def directory_round_names_changed_groups_in_the_audit_log(env: Environment) -> None:
    directory, staff = OpenLdap(env, group('staff', 'uid=bob')), f'cn=staff,{BASE}'
    site = PasswordSite(env, directory.settings, staff)
    site.admin.post('/grants', {'group': NETOPS, 'role': 'admin'})
    site.sign_in('bob')
    directory.modify(change(staff, 'member', ALICE) + change(NETOPS, 'member', f'uid=bob,{BASE}'))
    site.run_round()
    entry, = site.admin.get('/audit?action=person_updated').json()
    check(entry['details'].endswith(f"Added groups: '{NETOPS}'. Removed groups: '{staff}'"), entry)


@test()
def directory_round_spares_everybody_after_a_wrong_base_or_an_error(env):
    names, team = [f'person{number}' for number in range(5)], f'cn=team,{LAB}'
    directory = OpenLdap(env, LAB_ENTRY, *(user(name, parent=LAB) for name in names),
                         group('team', *(f'uid={name},ou=lab' for name in names), parent=LAB))
    site = PasswordSite(env, {**directory.settings, 'IPAM_LDAP_BASE': LAB}, team)
    tokens = [personal_token(site.sign_in(name)) for name in names]
    for base, condition, text in (
            ('dc=other', 'sign_in_failing', 'Check that --ldap-base exists'),
            (f'uid=svc-ipam,{BASE}', 'directory_incomplete', 'shows no accounts'),
            (ALICE, 'directory_incomplete', 'too many accounts'),
            (BASE.replace(',', ', '), None, '')):
        site.server.stop()
        site.restart('--ldap-base', base)
        check_equal(writes(site, *tokens), [201] * 5, f'the writes with {base}')
        check(names[0] not in warning_of(site), '/health names a person')
        if condition:
            check_warning(site, condition, text)
    check_equal(warning_of(site), '', 'the warning with a wider base')
    check_equal(len(site.sign_in(names[0]).get('/whoami/tokens').json()), 1, 'the own tokens')

    directory.modify(deletion(team))
    site.run_round()
    check_warning(site, 'directory_incomplete', 'groups of too many people')
    directory.process.kill()
    check_refused(site.attempt(names[0]), *FAILED)
    check_warning(site, 'sign_in_failing', 'cannot connect')
    site.run_round()
    check_equal(writes(site, *tokens), [201] * 5, 'the writes without a directory')


@test()
def directory_round_goes_on_after_unreadable_entries(env):
    carol = f'uid=carol,{BASE}'
    directory = OpenLdap(env, user('carol'), config=(
        'sizelimit 3\naccess to filter=(sn=hidden) attrs=uid by * none\naccess to * by * read'))
    site = PasswordSite(env, directory.settings, '*')
    site.sign_in('carol')
    directory.modify(change(carol, 'sn', 'hidden'))
    alice, bob = site.sign_in('alice'), site.sign_in('bob')
    directory.modify(DISABLE + '\n'.join(group(name, 'uid=bob') for name in 'abcd'))
    site.run_round()
    check_equal(writes(site, alice, bob), [401, 201], 'the writes')
    check_warning(site, 'directory_incomplete', 'cannot be read')
    directory.modify(deletion(f'cn=a,{BASE}', carol))
    site.run_round()
    check_equal(warning_of(site), '', 'the warning')


@test()
def directory_round_marks_a_grant_for_a_group_that_nobody_has(env):
    comma = f'cn=a\\2Cb,{BASE}'
    directory = OpenLdap(
        env, f'dn: {comma}\nobjectClass: groupOfNames\ncn: a,b\nmember: uid=bob,{BASE}\n',
        f'dn: cn=empty,{BASE}\nobjectClass: posixGroup\ncn: empty\ngidNumber: 5\n')
    site = PasswordSite(env, directory.settings, comma)
    create_token(env, 'ci', '--role', 'viewer', '--group', 'robots')
    for name in ('robots', '*', f'cn=routers,{BASE}', f'cn=empty,{BASE}'):
        check_equal(env.ipam('grant', 'add', name, '--role', 'viewer').stderr, '', name)
    spellings = {NETOPS.upper(): NETOPS, 'netops': NETOPS, f'cn=a\\,b,{BASE}': comma,
                 f'cn=later,{BASE}': None}
    for name, spelling in spellings.items():
        warning = env.ipam('grant', 'add', name, '--role', 'editor').stderr
        check((spelling or 'Check its spelling') in warning, f'{name}: {warning}')
    check('another spelling' in site.attempt('alice').headers['warning'], 'no hint')
    alice = site.sign_in('alice')

    def check_marks():
        site.run_round()
        check_equal({one['group']: one.get('directory_spelling')
                     for one in site.admin.get('/grants').json() if one.get('unknown_group')},
                    spellings, 'the marks')
    check_marks()
    directory.modify(group('later', 'uid=bob'))
    del spellings[f'cn=later,{BASE}']
    check_marks()
    check_equal(writes(site, alice), [403], 'a write by a misspelled grant')
    site.server.stop()
    check_has(env.ipam('grant', 'list').stdout, f'unknown group: the directory has {NETOPS}')


@test()
def unusable_provider_raises_a_warning(env):
    site = Site(env).start()
    site.sign_in()
    check_equal(warning_of(site), '', 'the warning')
    site.provider.close()
    site.server.popen.send_signal(signal.SIGHUP)
    wait_until('the server warns', lambda: warning_of(site))
    check_equal(site.send('/sign-in/start').status, 200, 'a start from the cached document')
    check_warning(site, 'sign_in_failing', 'OpenID Connect')


@test(240)
def directory_round_takes_over_the_tokens_of_a_release(env):
    """In release 1.4.0, alice and carol made personal tokens, and alice made the token `ci`."""
    facts = resume_recording(env, '7a524b8', 'directory')
    directory = OpenLdap(env, user('carol', 'entryUUID: 00000000-0000-4000-8000-0000000ca201'))
    directory.modify(DISABLE)
    configure(env, directory.settings)
    cluster = cluster_of(env).start()
    expect_on_all(cluster, Caller(0, facts['alice']), 401)
    env.variables['IPAM_LDAP_BASE'] = BASE.replace(',', ', ')
    for node in cluster.nodes:
        check_equal(node.process.stop(), 0, f'exit code of node {node.id}')
        node.start()
        cluster.wait_healthy()
    expect_on_all(cluster, Caller(0, facts['carol']), 201)
    admin = bearer(cluster.nodes[0].http_port, facts['root'])
    check_equal(admin.get('/tokens/ci').json()['creator_account'], 'disabled', 'the creator')


def measure_round(env, site, directory, names, move_all):
    """Times sign-ins and writes before and during a round that changes everybody's groups.
    Returns the seconds by which the slowest request has grown."""
    def sample():
        began = time.monotonic()
        alice = site.sign_in('alice')
        signed_in = time.monotonic()
        check_equal(writes(site, alice), [201], 'a write')
        return signed_in - began, time.monotonic() - signed_in

    def signs_in(number):
        return site.attempt(names[number], source=f'192.0.2.{10 + number % 200}').status
    check_equal(set(map(signs_in, range(len(names)))), {200}, 'the sign-ins')
    directory.modify(move_all)
    before = [sample() for _ in range(10)]
    with ThreadPoolExecutor() as threads:
        running, during = threads.submit(site.run_round), []
        while not during or (not running.done() and len(during) < 150):
            during.append(sample())
        running.result()
    for label, samples in (('before', before), ('during', during)):
        env.notes += [f'{kind} {label}: median {statistics.median(times) * 1000:.0f} ms, longest '
                      f'{max(times) * 1000:.0f} ms of {len(times)}'
                      for kind, times in zip(('sign-ins', 'writes'), zip(*samples))]
    env.notes.append(site.server.log().rpartition('over the directory ')[2].splitlines()[0])
    check_equal({one['user'] for one in site.admin.get('/people/tokens').json()
                 if not one['groups']}, set(), 'the people whom the round missed')
    return max(map(max, during)) - max(map(max, before))


@test(600)
def directory_round_for_many_people_delays_no_request(env):
    names = [f'person{number}' for number in range(1000 if env.full else 60)]
    directory = OpenLdap(env, *map(user, names))
    configure(env, {**directory.settings, 'IPAM_PROXY_ADDRESSES': '127.0.0.1'})
    site = ClusterSite(env, Cluster(env).form().start())
    site.admin.post('/grants', {'group': '*', 'role': 'viewer'})
    members = '\nmember: '.join(f'uid={name},{BASE}' for name in ('alice', *names))
    delay = measure_round(env, site, directory, names, change(NETOPS, 'member', members))
    env.check_time(delay < 1, 'the round delayed a request')


@test(1800)
def directory_round_at_samba_for_many_people_delays_no_request(env):
    names = [f'person{number}' for number in range(1000)]
    controller = start_domain(env)
    for first in range(0, len(names), 100):
        controller.modify(''.join(map(active_directory.user, names[first:first + 100])))
    configure(env, {**active_directory.SETTINGS, 'IPAM_PROXY_ADDRESSES': '127.0.0.1'})
    site = ClusterSite(env, Cluster(env).form().start(), 'netops', samba.PASSWORD)
    site.admin.post('/grants', {'group': '*', 'role': 'viewer'})
    delay = measure_round(env, site, controller, names,
                          change(f'CN=netops,{USERS}', 'member', f'CN=Domain Users,{USERS}'))
    check(delay < 5, f'the round delayed a request by {delay:.1f} s')
