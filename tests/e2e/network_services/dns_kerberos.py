"""Tests `ipam dns sync` with a keytab, mostly against a Samba domain controller."""
import glob
import os
import re
import time

from harness import ROOT, Skip, check, check_equal, private_network, test, wait_until
from harness.dns_servers import REVERSE, Bind, Sync, check_records
from harness.files import write_private_file
from harness.kerberos_zones import KEYTAB, SECONDS_MAX, expected, prepare, served
from harness.preloads import own_wall_clock
from harness.samba import ADDRESS, BASE, DOMAIN, HOST, REALM, DomainController
from harness.services import Machine
from network_services.dns_plan import Plan, numbered
from network_services.dns_relay import Relay, echo, split_signature

KEY_SECONDS = 180
NOTAUTH, REFUSED, BADKEY = 9, 5, 17


def node_of(name):
    return f'DC={name},DC={DOMAIN},CN=MicrosoftDNS,DC=DomainDnsZones,{BASE}'


class Domain:
    """A prepared controller behind a relay, and an ipam server."""

    def __init__(self, controller):
        self.env, self.controller = controller.env, controller
        prepare(controller)
        self.relay, self.plan = Relay(self.env, ADDRESS), Plan(self.env, '10.8.0.0/16')

    def command(self, *options, host=HOST, keytab=KEYTAB):
        return ['./ipam', 'dns', 'sync', DOMAIN, REVERSE, '--key-file', keytab, '--dns-server',
                f'{host}:{self.relay.port}', '--server', f'http://127.0.0.1:{self.plan.port}',
                *options]

    def once(self):
        return self.env.run(self.command('--once'), seconds_max=1500).stdout

    def check_failure(self, remedy, mode='--once', variables=(), **options):
        done = self.env.run(self.command(mode, **options), 1, SECONDS_MAX,
                            env={**self.env.variables, **dict(variables)})
        check(remedy in done.stderr, f'{remedy!r} is missing from: {done.stderr}')

    def wait_until_served(self, what):
        wait_until(what, lambda: served(self.controller) == expected(self.plan.hosts), SECONDS_MAX)

    def wait_for_state(self, state):
        wait_until(f'the service is {state}', lambda: state in [
            one['state'] for one in self.plan.client.get('/services').json()], SECONDS_MAX)

    def dns_tool(self, action, *words):
        return self.controller.tool('dns', action, HOST, DOMAIN, *words, '-U', 'administrator')

    def protect(self, name):
        """Denies everybody the right to change the name."""
        self.controller.tool('dsacl', 'set', '--objectdn', node_of(name), '--sddl',
                             '(D;;WPSD;;;WD)')


@test(seconds_max=600)
def kerberos_guide_adds_renames_and_deletes_every_type(env):
    machine, controller = Machine(env, starts_bind=False), DomainController(env)
    machine.start('ipam')
    guide = re.sub(r'For a cluster.*?\n```\n', '', prepare(controller), flags=re.S)
    check_equal(machine.follow(guide), 2, 'outputs that were compared')

    def change(commands, name):
        env.run(['bash', '-e', '-c', commands])
        records = expected({'10.20.0.10': name}) | {
            (f'{name}.{DOMAIN}', 'AAAA', '2001:db8::10'),
            (f'www.{DOMAIN}', 'CNAME', f'{name}.{DOMAIN}')} if name else set()
        wait_until(commands, lambda: served(controller) == records, SECONDS_MAX)
    change('''ipam allocate 10.30.0.0/24 --hostname laptop
              ipam network add 2001:db8::/64
              ipam allocate 2001:db8::/64 --ip 2001:db8::10 --hostname web
              ipam allocation edit 10.20.0.10 --metadata dns.aliases=www''', 'web')
    for name in ('shop', 'web'):
        change(f'ipam allocation edit 10.20.0.10 --hostname {name}\n'
               f'ipam allocation edit 2001:db8::10 --hostname {name}', name)
    change('ipam release 10.20.0.10; ipam release 2001:db8::10', None)
    service = machine.services['ipam-dns-sync']
    check('Error' not in service.log(), service.log())
    check_equal(service.stop(), 0, 'exit code on SIGTERM')


@test(seconds_max=1800)
def kerberos_publishes_2000_hosts_once(env):
    domain = Domain(DomainController(env))
    domain.plan.name(numbered('host', 2000))
    began = time.monotonic()
    domain.once()
    env.notes.append(f'{len(domain.relay.updates)} updates in {time.monotonic() - began:.0f} s')
    check_records(served(domain.controller), expected(domain.plan.hosts), 'zones')
    check_equal(len(domain.relay.updates), 82, 'updates')
    check(domain.relay.negotiations <= 1 + (time.monotonic() - began) // KEY_SECONDS,
          f'{domain.relay.negotiations} keys were negotiated')
    domain.once()
    check_equal(len(domain.relay.updates), 82, 'updates after the second run')


@test(seconds_max=600)
def kerberos_survives_a_restart_of_the_controller(env):
    domain = Domain(DomainController(env))
    domain.plan.name({'10.8.0.1': 'first'})
    process = env.start('sync', domain.command())
    domain.wait_for_state('ok')
    domain.controller.stop()
    domain.controller.start()
    domain.plan.name({'10.8.0.1': 'second'})
    domain.wait_until_served('a change after the restart')
    check('Error' not in process.log(), process.log())
    check_equal(domain.relay.negotiations, 2, 'negotiations')

    domain.controller.stop()
    domain.plan.name({'10.8.0.1': 'first'})
    domain.wait_for_state('failing')
    domain.controller.start()
    domain.wait_until_served('a change during the outage')
    domain.wait_for_state('ok')


@test(seconds_max=600)
def kerberos_replaces_a_key_that_bind_keeps_through_a_restart(env):
    domain = Domain(DomainController(env))
    domain.plan.name({'10.8.0.1': 'before'})
    process = env.start('sync', domain.command())
    domain.wait_for_state('ok')
    domain.controller.restart_named()
    domain.plan.name({'10.8.0.1': 'after'})
    domain.wait_until_served('a change after the restart')
    check(not re.search('Error|conflict', process.log()), process.log())
    check_equal(domain.relay.negotiations, 2, 'negotiations')


@test(seconds_max=600)
def kerberos_reports_a_name_below_a_wildcard_and_publishes_the_others(env):
    domain = Domain(DomainController(env))
    domain.dns_tool('add', '*.apps', 'A', '192.0.2.1')
    process = env.start('sync', domain.command())
    domain.wait_for_state('ok')
    domain.plan.name({'10.8.0.1': 'app', '10.8.0.2': f'db.apps.{DOMAIN}', '10.8.0.3': 'web'})
    domain.wait_for_state('pending')
    domain.plan.name({'10.8.0.4': 'later'})
    records = expected({**domain.plan.hosts, '10.8.0.2': 'db.apps'})
    records.remove((f'db.apps.{DOMAIN}', 'A', '10.8.0.2'))
    records.add((f'*.apps.{DOMAIN}', 'A', '192.0.2.1'))
    wait_until('the other records', lambda: served(domain.controller) == records, SECONDS_MAX)
    process.stop()
    for report in (process.log(), domain.once()):
        check(re.search(r'conflict +db\.apps.*wildcard', report) and 'Error' not in report, report)


@test(seconds_max=600)
def kerberos_replaces_its_ticket_before_it_expires(env):
    domain, lifetime = Domain(DomainController(env)), 130  # Samba refuses very short tickets.
    env.variables['KRB5_CONFIG'] = write_private_file(
        env.path('short.conf'), f'[libdefaults]\nticket_lifetime = {lifetime}s\n')
    env.variables['KRB5CCNAME'] = env.path('tickets')
    process = env.start('sync', domain.command('--interval', '5'))
    domain.wait_for_state('ok')
    # Each key is used for three quarters of the lifetime, so the first ticket has expired then.
    wait_until('two renewals', lambda: domain.relay.negotiations >= 3, 2 * lifetime)
    domain.plan.name({'10.8.0.1': 'late'})
    domain.wait_until_served('a change after the expiry')
    check('Error' not in process.log(), process.log())
    check(not os.path.exists(env.path('tickets')), 'the tickets were written to a file')


@test(seconds_max=600)
def kerberos_trusts_a_copied_signature_only_with_the_bookmark(env):
    domain = Domain(DomainController(env))
    relay, plan = domain.relay, domain.plan
    forms = (lambda request, response: response,
             lambda request, response: echo(request, response[3] & 15),
             lambda request, response: split_signature(response)[0] + split_signature(request)[1])
    left = set()
    for number, relay.rewrite in enumerate(forms):
        plan.name({'10.8.0.1': f'locked{number}', '10.8.0.2': 'old'})
        domain.once()
        domain.protect(f'locked{number}')
        left.add((f'locked{number}.{DOMAIN}', 'A', '10.8.0.1'))
        plan.name({'10.8.0.1': 'other', '10.8.0.2': 'new'})
        report = domain.once()
        check(re.search(rf'conflict +locked{number}.*could not be deleted', report), report)
        check_records(served(domain.controller), expected(plan.hosts) | left, 'zones')

    relay.intercept = echo
    plan.name({'10.8.0.2': 'dropped'})
    env.start('sync', domain.command())
    domain.wait_for_state('failing')
    check(b'does not serve' in plan.client.get('/services').body, 'the cause is not reported')
    relay.intercept = lambda request: None
    wait_until('the dropped update is repeated',
               lambda: served(domain.controller) == expected(plan.hosts) | left, SECONDS_MAX)


@test(seconds_max=600)
def kerberos_handles_damaged_and_lost_responses(env):
    domain = Domain(DomainController(env))
    relay, plan = domain.relay, domain.plan
    damages = (lambda _, response: response[:-7] + bytes([response[-7] ^ 1]) + response[-6:],
               lambda _, response: response[:11] + b'\0' + split_signature(response)[0][12:])
    for number, relay.rewrite in enumerate(damages):
        plan.name({'10.8.0.1': f'damaged{number}'})
        domain.check_failure('without a valid TSIG signature')

    relay.updates.clear()
    relay.rewrite = lambda _, response: response if len(relay.updates) > 1 else None
    plan.name({'10.8.0.1': 'lost'})
    domain.once()
    check_records(served(domain.controller), expected(plan.hosts), 'zones after a lost response')

    relay.updates.clear()
    relay.intercept = lambda request: echo(request, NOTAUTH)[:-4] + bytes([0, BADKEY, 0, 0])
    plan.name({'10.8.0.1': 'last'})
    domain.check_failure('BADKEY')
    check_equal(len(relay.updates), 4, 'attempts for two zones')

    relay.intercept = lambda request: None
    process = env.start('sync', domain.command())
    domain.wait_until_served('a change with a new key')
    lost_key, began = relay.negotiations, time.monotonic()
    wait_until('the key is no longer new', lambda: time.monotonic() > began + 5)
    relay.intercept = lambda request: relay.negotiations == lost_key and echo(request, REFUSED)
    plan.name({'10.8.0.1': 'final'})
    domain.wait_until_served('a change after the server has refused a key without BADKEY')
    check('Error' not in process.log(), process.log())


@test(seconds_max=600)
def kerberos_refresh_leaves_static_records_static(env):
    domain = Domain(DomainController(env))
    static = (('Fixed', 'A', '10.8.0.1'), ('locked', 'A', '10.8.0.2'),
              ('www', 'CNAME', f'fixed.{DOMAIN}'), ('shop', 'CNAME', f'FIXED.{DOMAIN}'))
    for record in static:
        domain.dns_tool('add', *record)
    domain.protect('locked')
    domain.plan.name({'10.8.0.1': 'fixed', '10.8.0.2': 'locked', '10.8.0.3': 'scavenged'})
    domain.plan.run('allocation', 'edit', '10.8.0.1', '--metadata', 'dns.aliases=www shop')

    def stored():
        """The attribute includes the TTL and the timestamp, which is 0 for a static record."""
        return [domain.controller.ldap('ldapsearch', '-LLL', '-b', node_of(name), 'dnsRecord')
                for name, _, _ in static]
    domain.controller.tool('dns', 'zoneoptions', HOST, DOMAIN, '--aging=1', '-U', 'administrator')
    before = stored()
    domain.once()
    complete = served(domain.controller)
    domain.dns_tool('delete', 'scavenged', 'A', '10.8.0.3')
    bookmark = domain.controller.dig('+short', f'_ipam-vrf-1.{DOMAIN}', 'TXT').strip()
    domain.dns_tool('update', '_ipam-vrf-1', 'TXT', bookmark, re.sub(
        r'time=(\d+)', lambda found: f'time={int(found[1]) - 86_400_000}', bookmark))
    accepted = []

    def record_accepted(request, response):
        if response[3] & 15 == 0:
            accepted.append(request)
        return response
    domain.relay.rewrite = record_accepted
    report = domain.once()
    check_equal([name for name, _, _ in static if name.lower().encode() in b''.join(accepted)],
                ['Fixed', 'www', 'shop'], 'refreshed names')
    check('fixed' not in report and 'locked' not in report, report)
    check_equal(stored(), before, 'static records in the directory')
    check_records(served(domain.controller), complete, 'zones after the refresh')


@test(seconds_max=600)
def kerberos_errors_give_their_remedy(env):
    domain = Domain(DomainController(env))
    controller = domain.controller
    env.run(['bash', '-c', f'cat {KEYTAB} | "$@"', '-',
             *domain.command('--dry-run', host=f'{HOST.upper()}.', keytab='/dev/stdin')])
    clock = own_wall_clock(env)
    for offset in ('+10m', '-10m', '+2d', '-2d'):
        domain.check_failure('Synchronize the clocks', '--dry-run', {**clock, 'FAKETIME': offset})
    domain.check_failure('full hostname of one domain controller', host=DOMAIN)
    domain.check_failure('full hostname of one domain controller', host='dc1')
    closed = write_private_file(env.path('closed.conf'),
                                f'[realms]\n{REALM} = {{\nkdc = {HOST}:89\n}}\n')
    domain.check_failure('port 88', variables={'KRB5_CONFIG': closed})

    env.run(['sed', '-i', '/dns zone transfer/d', '/etc/samba/smb.conf'])
    controller.named.kill()
    controller.start_named()
    domain.check_failure('dns zone transfer clients allow')
    controller.tool('user', 'disable', 'svc-ipam-dns')
    domain.check_failure('neither disabled nor locked')
    controller.tool('user', 'enable', 'svc-ipam-dns')
    controller.tool('user', 'setpassword', 'svc-ipam-dns', '--random-password')
    domain.check_failure('Export a new keytab', '--dry-run')

    env.variables['KRB5_TRACE'] = '/dev/stderr'
    process = env.start('sync', domain.command())
    wait_until('seven attempts', lambda: process.log().count(f'zone {DOMAIN}:') >= 7, SECONDS_MAX)
    check_equal(process.log().count('/Preauthentication failed'), 2, 'uses of the outdated key')


@test(seconds_max=600)
def kerberos_explains_that_the_internal_dns_of_samba_is_unsupported(env):
    domain = Domain(DomainController(env, with_bind=False))
    domain.check_failure("Samba's internal DNS server is not supported")
    check_equal(domain.relay.updates, [], 'updates')


@test()
def dns_needs_the_kerberos_library_only_for_a_keytab(env):
    if not private_network():
        raise Skip('needs namespaces of its own')
    dns, plan = Bind(env).start(), Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'web'})
    libraries = set(map(os.path.realpath, glob.glob('/usr/lib/*/libgssapi_krb5.so.2')))
    for library in libraries:
        env.run(['mount', '--bind', '/dev/null', library])
    sync = Sync(dns, plan.port)
    sync.once()
    keytab = os.path.join(ROOT, 'tests/fuzz/corpus/dns_sync/keytab')
    for host, remedy in (('localhost', 'Install the package libgssapi-krb5-2'),
                         ('127.0.0.1', 'such as dc1.ad.example.com'),
                         ('[::1]:53', 'such as dc1.ad.example.com')):
        done = env.ipam('dns', 'sync', DOMAIN, '--dns-server', host, '--key-file', keytab,
                        '--server', sync.urls, expect=2)
        check(remedy in done.stderr, done.stderr)
    env.run(['umount', *libraries])  # dig needs the library.
    check_records(dns.records(), plan.records(), 'zones')
