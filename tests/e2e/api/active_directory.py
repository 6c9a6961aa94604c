"""Tests sign-in with a password at a Samba domain controller."""
import re
from pathlib import Path

from api.password_site import PasswordSite, groups_of, look_up
from harness import Client, check, check_equal, check_has, free_port, test, wait_until
from harness.active_directory import ALICE, SETTINGS, STAFF, USERS, change, group, start_domain
from harness.browsers import NETWORK, check_refused, personal_token
from harness.commands import complains
from harness.documents import commands_in
from harness.guides import with_ipam_in_the_path
from harness.samba import ADDRESS, BASE, CA_CERT, DOMAIN, HOST, PASSWORD


@test(900)
def directory_sign_in_at_samba_finds_people_and_all_their_groups(env):
    controller = start_domain(env)
    with_ipam_in_the_path(env)
    *steps, serve = commands_in('docs/run/directory.md', 'Turn on sign-in')
    port = free_port()
    server = env.start('guide', ['bash', '-ec', '\n'.join([*steps, f'exec {serve}'])], env={
        **env.variables, 'IPAM_HOST': '127.0.0.1', 'IPAM_PORT': str(port), 'IPAM_DB_PATH': 'guide'})
    wait_until("the guide's server is healthy",
               lambda: Client(port).request('GET', '/health').status == 200)
    Client(port).post('/sign-in/password', {'user': 'alice', 'password': PASSWORD}, 200)
    server.stop()

    site = PasswordSite(env, SETTINGS, 'netops', PASSWORD)
    for name in ('alice', f'alice@{DOMAIN}'.upper(), 'AD\\Alice'):
        alice = site.sign_in(name)
        check_equal(alice.get('/whoami').json()['user'], 'alice', f'the name of {name}')
    check_equal(alice.allocate(NETWORK).status, 201, 'an allocation')
    groups = {'routers', 'netops', 'Domain Users', 'Users'}
    for base in (BASE, STAFF):
        check_equal(groups_of(env, 'alice', '--ldap-base', base), groups, f'groups with {base}')
    guid = re.search(r'objectGUID: (\S+)', controller.tool('user', 'show', 'alice'))[1]
    check_has(look_up(env, 'alice').stdout, guid)
    for option, value, text in (('--ldap-url', f'ldaps://{ADDRESS}', f'valid only for {HOST}'),
                                ('--ldap-url', f'ldaps://{HOST}:389', 'must serve LDAPS'),
                                ('--ldap-base', 'DC=other', f'domain is {BASE}'),
                                ('--ldap-bind-dn', 'svc-ipam', 'NAME@DOMAIN')):
        complains(look_up(env, 'alice', option, value), 1, text)

    personal_token(alice)
    many = {f'team{number}' for number in range(520)}  # ipam needs two searches for these.
    controller.modify(group('namesake', f'CN=bob,{STAFF}', f'CN=netops,{STAFF}')
                      + change(ALICE, 'sAMAccountName', 'renamed')
                      + ''.join(group(name, ALICE) for name in many))
    check_refused(site.attempt('bob'), 403, 'FORBIDDEN', 'namesake')
    check_equal(len(site.sign_in('renamed').get('/whoami/tokens').json()), 1, 'her tokens')
    check_equal(groups_of(env, 'renamed'), groups | many, 'many groups')
    sid = re.search(r'objectSid: (\S+)', controller.tool('group', 'show', 'netops'))[1]
    controller.tool('dsacl', 'set', f'--objectdn=CN=netops,{USERS}', '--sddl=(D;;RP;;;AU)')
    check_refused(site.attempt('renamed'), 502, 'PROVIDER_FAILED', f'1 of them, including {sid}.')


@test(900)
def directory_sign_in_at_samba_logs_why_an_account_is_refused(env):
    controller = start_domain(env, 'disabled', 'expired', 'new', 'protected')
    controller.modify(change(f'CN=disabled,{STAFF}', 'userAccountControl', 514)
                      + change(f'CN=expired,{STAFF}', 'accountExpires', 130000000000000000)
                      + change(f'CN=new,{STAFF}', 'pwdLastSet', 0)
                      + change(f'CN=Protected Users,{USERS}', 'member', f'CN=protected,{STAFF}')
                      + change(BASE, 'lockoutThreshold', 3))
    site = PasswordSite(env, SETTINGS, 'Domain Users', PASSWORD)
    for name, cause in (('disabled', 'the account is disabled'), ('expired', 'has expired'),
                        ('new', 'must be changed'), ('protected', 'Protected Users'),
                        ('ali*', 'no user'), ('netops', 'no user'), ('DC1$', 'no user'),
                        ('AD\\', 'is empty')):
        site.check_refused(name, cause)
    site.check_refused('disabled', 'the password is wrong', 'wrong')
    complains(look_up(env, 'disabled'), 1, 'the account is disabled')

    site.restart()
    # The implicit principal name exists only in the domain itself.
    controller.modify(change(f'CN=bob,{STAFF}', 'userPrincipalName', 'robert@example.org'))
    site.sign_in(f'Bob@{DOMAIN.upper()}')
    site.check_refused('bob@example.org', 'no user')
    check_refused(site.attempt('bob', ''), 400, 'INVALID_FIELD')
    for count in (1, 2, 3):
        site.check_refused('bob', 'was refused', f'wrong{count}')
        entry = controller.ldap('ldapsearch', '-b', f'CN=bob,{STAFF}', 'badPwdCount')
        check(f'badPwdCount: {count}\n' in entry, entry)
    site.check_refused('bob', 'because the account is locked')

    Path(env.path('ldap.password')).write_text('mistyped')
    for _ in range(4):
        check_refused(site.attempt('alice'), 502, 'PROVIDER_FAILED', 'avoid a lockout')
    Path(env.path('ldap.password')).write_text(PASSWORD)
    site.sign_in('alice')


@test(900)
def directory_sign_in_at_samba_accepts_its_automatic_certificate(env):
    controller = start_domain(env)
    controller.stop()
    env.run(['sed', '-i', '/^\\s*tls /d', '/etc/samba/smb.conf'])
    Path(CA_CERT).unlink()
    Path(CA_CERT).symlink_to('/var/lib/samba/private/tls/ca.pem')
    controller.start()
    PasswordSite(env, {**SETTINGS, 'IPAM_LDAP_CA_FILE': CA_CERT}, 'netops',
                 PASSWORD).sign_in('alice')
