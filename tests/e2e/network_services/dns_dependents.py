"""Tests what `ipam dns sync` reports about an existing zone and its hand-made records."""
import re

from harness import Environment, check, check_equal, test, wait_until
from harness.dns_servers import FORWARD, Bind, Sync, check_records
from network_services.dns_plan import Plan

OTHER = 'example.org'
HAND_MADE = '''
post A 10.8.0.1
files A 10.8.0.2
web A 10.8.0.3
@ MX 10 POST
smtp A 10.8.0.1
_ldap._tcp SRV 0 0 389 files
intranet A 10.8.0.3
wiki CNAME web
@ HTTPS 1 post alpn=h2
old CNAME gone
cloud CNAME host.example.net.
key TXT "a"
selector CNAME key
nomail MX 0 .
'''


def start_site(env: Environment) -> tuple[Bind, Plan, Sync]:
    dns = Bind(env, {OTHER: f'mail CNAME post.{FORWARD}.\n', FORWARD: HAND_MADE}).start()
    plan = Plan(env, '10.8.0.0/24', '10.9.0.0/24')
    plan.run('network', 'add', '10.0.0.0/8', '--metadata', f'dns.domain={FORWARD}')
    plan.name({'10.8.0.1': 'post', '10.8.0.2': 'files', '10.8.0.3': 'web'})
    return dns, plan, Sync(dns, plan.port)


@test()
def dns_reports_records_that_lose_their_target(env: Environment) -> None:
    dns, plan, sync = start_site(env)
    first = sync.once()
    check_records(first['conflict'], set(), 'conflicts of the adoption')
    check_records(first['unknown'], {(f'old.{FORWARD}', 'CNAME', f'gone.{FORWARD}'),
                                     (f'smtp.{FORWARD}', 'A', '10.8.0.1'),
                                     (f'intranet.{FORWARD}', 'A', '10.8.0.3')}, 'old faults')

    def check_broken(*records: tuple[str, str, str]) -> None:
        for mode in ('--dry-run', '--once'):
            check_records(sync.run(mode)[0]['conflict'], set(records), f'conflicts with {mode}')
    post = f'post.{FORWARD}'
    plan.name({'10.8.0.1': 'post2'})
    check_broken((FORWARD, 'MX', post), (FORWARD, 'HTTPS', post), (f'mail.{OTHER}', 'CNAME', post))
    plan.release('10.8.0.2')
    check_broken((f'_ldap._tcp.{FORWARD}', 'SRV', f'files.{FORWARD}'))
    check_equal(dns.dig(f'files.{FORWARD}'), '', 'the address of the released host')
    plan.run('move', '10.8.0.3', '--to', '10.9.0.3')
    check_broken((f'intranet.{FORWARD}', 'A', '10.8.0.3'))
    plan.run('allocation', 'edit', '10.9.0.3', '-H', 'web2', '--metadata', 'dns.aliases=web')
    check_broken()
    check((FORWARD, 'MX', post) in sync.once()['unknown'], 'a later run omits the broken record')


@test()
def dns_is_pending_until_dependent_records_are_corrected(env: Environment) -> None:
    dns, plan, sync = start_site(env)
    process = sync.start('--expect-every', '1', '--interval', '1')

    def reported(state: str, conflicts: int) -> None:
        wait_until(f'the service is {state} with {conflicts} conflicts', lambda: any(
            (one['state'], one['counts']['conflicts']) == (state, conflicts)
            for one in plan.client.get('/services').json()))
    reported('ok', 0)
    dns.update(f'add late.{OTHER} 60 CNAME web.{FORWARD}.', zone=OTHER)
    plan.release('10.8.0.3')
    reported('pending', 3)
    dns.update(f'delete late.{OTHER} CNAME', zone=OTHER)
    reported('pending', 2)
    dns.update(f'delete intranet.{FORWARD} A')
    reported('pending', 1)
    dns.update(f'delete wiki.{FORWARD} CNAME', f'add wiki.{FORWARD} 60 CNAME files.{FORWARD}.')
    reported('ok', 0)
    check_equal(process.log().count(f'wiki.{FORWARD}'), 1, 'reports of one record')


@test()
def dns_lists_names_that_will_not_follow_their_host(env: Environment) -> None:
    dns = Bind(env, {FORWARD: 'printer A 10.8.0.1\nprinter AAAA fd00::1\nintranet A 10.8.0.2\n'
                              'kept A 10.8.0.3\nleased A 10.8.0.4\nfree A 10.8.0.5\n'}).start()
    plan = Plan(env, '10.8.0.0/24', 'fd00::/64')
    for options in ((), ('-H', 'web'), ('--metadata', 'dns.sync=keep'), ('--ttl', '3600'), ()):
        plan.run('allocate', '10.8.0.0/24', *options)
    plan.run('release', '10.8.0.5')
    plan.run('allocate', 'fd00::/64', '--ip', 'fd00::1')
    sync = Sync(dns, plan.port)

    def listed(output: str) -> list[str]:
        return sorted(re.findall(r'unknown +(\w+).* will not follow', output))
    preview = env.ipam(*sync.arguments('--dry-run')).stdout
    check_equal(listed(preview), ['intranet', 'printer', 'printer'], 'names in the dry run')
    check_equal(preview.count('intranet'), 1, 'rows of one record')
    process = sync.start('--expect-every', '1', '--interval', '1')
    wait_until('the service lists the names', lambda: listed(process.log()))
    dns.update(f'add late.{FORWARD} 60 A 10.8.0.2')
    wait_until('the zone is compared again', lambda: 'late' in listed(process.log()))
    check_equal(listed(process.log()), ['intranet', 'late', 'printer', 'printer'], 'logged names')
    wait_until('the service is ok', lambda: [('ok', [])] == [
        (one['state'], one['messages']) for one in plan.client.get('/services').json()])

    plan.run('allocation', 'edit', '10.8.0.1', '-H', 'printer')
    wait_until('the record is adopted', lambda: re.search('adopt +printer', process.log()))
    plan.run('move', '10.8.0.1', '--to', '10.8.0.60')
    wait_until('the name follows',
               lambda: (f'printer.{FORWARD}', 'A', '10.8.0.60') in dns.records())


@test()
def dns_advises_no_alias_for_a_further_name(env: Environment) -> None:
    dns = Bind(env, {FORWARD: '@ A 10.8.0.1\nlists A 10.8.0.1\nlists MX 10 web\n'}).start()
    plan = Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'web'})
    preview = env.ipam(*Sync(dns, plan.port).arguments('--dry-run')).stdout
    check_equal(sorted(re.findall(r'unknown +(\S+).* Change the record after a move', preview)),
                sorted([FORWARD, f'lists.{FORWARD}']), 'the names to change after a move')
    check_equal(re.findall('.*alias.*', preview), [], 'advice about aliases')


@test()
def dns_accepts_generic_names_of_released_pool_addresses(env: Environment) -> None:
    dns = Bind(env, {FORWARD: '$GENERATE 1-2 dhcp-$ A 10.8.0.$\n'}).start()
    plan = Plan(env, '10.8.0.0/24')
    plan.run('network', 'edit', '10.8.0.0/24', '--quarantine', '1d')
    plan.run('reservation', 'add', '10.8.0.0/24', '10.8.0.1', '10.8.0.1', '-t', 'dhcp')
    plan.run('reservation', 'add', '10.8.0.0/24', '10.8.0.2', '10.8.0.2')
    plan.name({'10.8.0.1': 'kiosk', '10.8.0.2': 'switch'})
    sync = Sync(dns, plan.port)
    sync.once()
    plan.release('10.8.0.1')
    plan.release('10.8.0.2')
    check_records(sync.once()['conflict'], {(f'dhcp-2.{FORWARD}', 'A', '10.8.0.2')}, 'conflicts')


@test()
def dns_explains_a_journal_that_cannot_be_written(env: Environment) -> None:
    dns = Bind(env, {FORWARD: ''}, zone_options=f'journal "{env.path("journals/zone")}";').start()
    plan = Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'web'})
    sync = Sync(dns, plan.port)
    sync.check_refusal('journal')
    env.run(['mkdir', 'journals'])
    check_equal(len(sync.once()['add']), 1, 'additions once the journal can be written')
