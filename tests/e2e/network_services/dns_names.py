"""Tests aliases and the ownership of names with real DNS servers."""
import base64
from pathlib import Path

from harness import check, check_equal, test, wait_until
from harness.cni_runtime import Runtime
from harness.dns_servers import (FORWARD, REVERSE, Bind, BindSecondary, Knot, PowerDns, Sync,
                                 check_records, records_of)
from harness.stored_data import resume_recording
from network_services.dns_plan import FOLLOW_SECONDS_MAX, Plan, forward, numbered

DHCID = base64.b64encode(b'\0\1\1' + bytes(range(32))).decode()


def alias(name, host):
    return f'{name}.{FORWARD}', 'CNAME', f'{host}.{FORWARD}'


def exercise_names(env, server, **options):
    """Tests the DNS updates and prerequisites that are needed for aliases, DHCID records and PTR
    values."""
    dns = server(env, {
        FORWARD: f'mail TXT "relay"\nlaptop A 10.8.0.4\nlaptop DHCID {DHCID}\n',
        REVERSE: f'1.0.8 PTR WEB.{FORWARD}.\n1.0.8 PTR second.{FORWARD}.\n'
                 f'4.0.8 PTR laptop.{FORWARD}.\n4.0.8 DHCID {DHCID}\n'}, **options).start()
    foreign = dns.records() - records_of({'10.8.0.1': 'web'})
    plan = Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'web', '10.8.0.2': 'app', '10.8.0.3': 'old', '10.8.0.4': 'laptop'})
    plan.run('allocation', 'edit', '10.8.0.2', '--metadata', f'dns.aliases=www mail {FORWARD} old')
    sync = Sync(dns, plan.port)
    report = sync.once()
    check_records(report['conflict'], {alias('mail', 'app'), alias('old', 'app'),
                                       (FORWARD, 'CNAME', f'app.{FORWARD}')}, 'conflicts')
    check_records(report['adopt'], {(f'1.0.8.{REVERSE}', 'PTR', f'web.{FORWARD}')}, 'adoptions')
    process = sync.start()

    def served(what, *aliases):
        dns.wait_for(foreign | plan.records() | set(aliases), what, FOLLOW_SECONDS_MAX)
    served('the first pass', alias('www', 'app'))
    plan.name({'10.8.0.2': 'shop'})
    served('the alias follows a rename', alias('www', 'shop'))
    plan.release('10.8.0.3')
    served('an alias replaces a host', alias('www', 'shop'), alias('old', 'shop'))
    plan.name({'10.8.0.5': 'www'})
    plan.release('10.8.0.2')
    served('a host replaces an alias')
    plan.release('10.8.0.4')
    plan.release('10.8.0.1')
    served('the records of the DHCP server stay, and the adopted PTR value goes')
    check_equal(process.stop(), 0, 'exit code on SIGTERM')


@test()
def dns_aliases_work_with_bind(env):
    exercise_names(env, Bind, zone_options='dnssec-policy default;')


@test()
def dns_aliases_work_with_knot(env):
    exercise_names(env, Knot)


@test()
def dns_aliases_work_with_powerdns(env):
    exercise_names(env, PowerDns)


def for_each_server(function):
    """Registers the tests NAME_with_bind, NAME_with_knot and NAME_with_powerdns.

    NAME must be short, because it is part of the path of the servers' control sockets.
    """
    for server in (Bind, Knot, PowerDns):
        def run(env, server=server):
            function(env, server)
        run.__name__ = f'{function.__name__}_with_{server.__name__.lower()}'
        test()(run)


@for_each_server
def dns_protects_names(env, server):
    """Neither an older host in another network nor a pod can add its address to a server's DNS
    name."""
    # The zone has an NSAP-PTR record, which the ldns library cannot parse. It is written in the
    # generic form of RFC 3597.
    dns = server(env, {FORWARD: 'legacy TYPE23 \\# 6 04686f737400\n', REVERSE: ''}).start()
    foreign = dns.records()
    plan = Plan(env, '10.8.0.0/24', '10.9.0.0/24', '10.88.0.0/24')
    plan.name({'10.9.0.1': 'lab'})
    plan.name({'10.8.0.1': 'www'})
    sync = Sync(dns, plan.port)
    sync.once()
    runtime = Runtime(env, [plan.port], [{'cidr': '10.88.0.0/24'}])
    for container, namespace in (('first', 'K8S_POD_NAMESPACE=team;'), ('second', '')):
        runtime.add(container, variables={'CNI_ARGS': f'{namespace}K8S_POD_NAME=www'})
    plan.name({'10.9.0.1': 'www'})
    report = sync.once()
    check_records(report['conflict'], forward(records_of({'10.9.0.1': 'www'})), 'conflicts')
    check_records(report['skip'], forward(records_of({'10.88.0.2': 'www'})), 'skipped names')
    # The PTR record of the conflicting host is in a record set of its own, so it is added.
    expected = foreign | plan.records() | records_of({'10.88.0.1': 'www.team'})
    expected -= report['conflict']
    check_records(dns.records(), expected, 'zone')
    for network in ('10.8.0.0/24', '10.9.0.0/24'):
        plan.run('network', 'edit', network, '--metadata', 'dns.shared=on')
    sync.once()
    check_records(dns.records(), expected | plan.records(), 'zone with a shared name')


@for_each_server
def dns_upgrades_zones(env, server):
    """Zones that version 1.1.0 wrote stay usable without --reset, although the naming rules have
    changed. The recorded plan has `www` in two networks, `hidden` with dns.sync=false, `app` with
    the alias `shop`, and the pod `db` in the namespace `team`."""
    facts = resume_recording(env, 'e8b47cd', 'dns')
    plan = Plan(env)
    del env.variables['LD_PRELOAD']  # BIND and dig do not run with libfaketime.
    dns = server(env, facts['zones']).start()
    plan.hosts.update(facts['hosts'])
    sync = Sync(dns, plan.port)
    former = plan.records() | records_of({'10.88.0.1': 'db'})
    check_records(dns.records(), former, 'zones of the release')

    plan.release('10.8.0.4')
    del plan.hosts['10.8.0.2']
    expected = plan.records() | records_of({'10.88.0.1': 'db.team'}) | {alias('shop', 'app')}
    preview, _ = sync.run('--dry-run')
    check_records(preview['shared'], forward(records_of({'10.8.0.1': 'www', '10.9.0.1': 'www'})),
                  'names that span networks')
    check_records(preview['delete'], former - expected, 'deletions of a dry run')
    sync.once()
    check_records(dns.records(), expected, 'zones after the upgrade')
    settled = dns.serials()
    sync.once()
    check_equal(dns.serials(), settled, 'serial numbers after a second pass')


@test()
def dns_undo_of_an_import_deletes_adopted_records_unless_they_are_kept(env):
    hosts = {'10.8.0.1': 'www', '10.9.0.1': 'mail'}
    dns = Bind(env, {FORWARD: 'www A 10.8.0.1\nmail A 10.9.0.1\n'}).start()
    plan = Plan(env, '10.8.0.0/24', '10.9.0.0/24')
    plan.name(hosts)
    revision = plan.client.get('/vrfs').headers['x-ipam-revision']
    sync = Sync(dns, plan.port)
    check_records(sync.run('--dry-run')[0]['adopt'], forward(records_of(hosts)), 'a dry run')
    sync.once()
    plan.run('network', 'edit', '10.9.0.0/24', '--metadata', 'dns.sync=keep')
    plan.run('undo', revision)
    sync.once()
    check_records(dns.records(), forward(records_of({'10.9.0.1': 'mail'})), 'zone after the undo')


@test()
def dns_keeps_its_records_after_the_advice_for_undoing_a_zone_import(env):
    dns = Bind(env, {FORWARD: 'www A 10.8.0.1\nmail A 10.8.0.2\n'}).start()
    before = dns.records()
    plan = Plan(env, '10.8.0.0/24')
    Path(env.path('zone')).write_text(dns.dig('-k', dns.key_file, FORWARD, 'AXFR', style=()))
    plan.run('import', 'zone')
    revision = plan.client.get('/vrfs').headers['x-ipam-revision']
    sync = Sync(dns, plan.port)
    check_records(sync.once()['adopt'], before, 'adoptions')
    refusal = plan.client.post(f'/revisions/{revision}/undo', {}, expect=409).json()
    sync.once()
    check_records(dns.records(), before, 'zone after the refusal')
    check('dns.sync=keep' in refusal['detail'], refusal)
    plan.run('network', 'edit', '10.8.0.0/24', '--metadata', 'dns.sync=keep')
    plan.run('undo', revision, '--force')
    sync.once()
    check_records(dns.records(), before, 'zone after the undo')


@test()
def dns_spares_names_that_powerdns_computes(env):
    lua = 'LUA A "pickrandom({\'192.0.2.7\'})"'
    dns = PowerDns(env, {FORWARD: f'www ALIAS balancer.example.net.\nshop {lua}\n',
                         REVERSE: ''}).start()
    del dns.zones[REVERSE]
    foreign = dns.records()
    plan = Plan(env, '10.8.0.0/24', 'fd00::/64')
    rivals = {'10.8.0.1': 'www', 'fd00::1': 'www', '10.8.0.2': 'shop'}
    plan.name({**rivals, '10.8.0.3': 'other'})
    sync = Sync(dns, plan.port)
    check_records(sync.once()['conflict'], forward(records_of(rivals)), 'conflicts')
    expected = foreign | forward(records_of({'10.8.0.3': 'other'}))
    check_records(dns.records(), expected, 'zone')

    # The process has transferred the zone before it gets another such record.
    sync.start()
    plan.name({'10.8.0.4': 'first'})
    dns.wait_for(expected | forward(records_of({'10.8.0.4': 'first'})), 'a change is followed')
    env.run(['pdnsutil', f'--config-dir={dns.directory}', 'add-record', FORWARD, 'late', 'ALIAS',
             'balancer.example.net'])
    expected = dns.records() | forward(records_of({'10.8.0.6': 'last'}))
    plan.name({'10.8.0.5': 'late', '10.8.0.6': 'last'})
    dns.wait_for(expected, 'only the unused name is added')


@test()
def dns_publishes_no_more_addresses_of_a_name_than_bind_accepts(env):
    knot = Knot(env).start()
    plan = Plan(env, '10.8.0.0/24')
    plan.name({**{f'10.8.0.{host}': 'dhcp' for host in range(100, 201)}, '10.8.0.1': 'web'})
    report = Sync(knot, plan.port).once()
    check_records(report['conflict'], forward(records_of({'10.8.0.200': 'dhcp'})), 'conflicts')
    secondary = BindSecondary(knot).start()
    check_equal(len(secondary.dig(f'dhcp.{FORWARD}').split()), 100, 'addresses at the secondary')


@test()
def dns_reports_an_outage_of_its_server_and_the_recovery(env):
    dns = Bind(env).start()
    plan = Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'web'})
    sync = Sync(dns, plan.port)
    sync.run('--dry-run', '--expect-every', '60')
    check_equal(plan.client.get('/services').json(), [], 'services after a dry run')
    sync.start('--expect-every', '1')

    def reported(state, records):
        def find():
            return [one for one in plan.client.get('/services').json()
                    if (one['state'], one['counts']['records']) == (state, records)]
        wait_until(f'the service is {state} with {records} records', find)
        return plan.client.get('/services').json()[0]
    check_equal(reported('ok', 2)['target'], f'{FORWARD} {REVERSE}', 'target')
    dns.process.stop()
    plan.name({'10.8.0.2': 'app'})
    failure = reported('failing', 2)
    check(failure['last_success_at'] and str(dns.port) in failure['messages'][0], failure)
    dns.start()
    check_equal(reported('ok', 4)['messages'], [], 'messages after the recovery')
    plan.run('allocation', 'edit', '10.8.0.2', '--metadata', 'dns.aliases=web')
    check(f'CNAME app.{FORWARD} is held back' in reported('pending', 4)['messages'][0], 'conflict')


@test()
def dns_judges_ended_hosts_by_their_last_state(env):
    dns = Bind(env, {FORWARD: ''}).start()
    plan = Plan(env, '10.8.0.0/24')
    sync = Sync(dns, plan.port)
    hosts = numbered('guest', 22)
    ids = [plan.client.post('/allocations', {'network_id': 'net-1', 'ip': ip, 'hostname': name,
                                             'ttl': 3600}).json()['id']
           for ip, name in hosts.items()]
    sync.once()
    for one in ids:
        response = plan.client.request('PATCH', f'/allocations/{one}', {'expires_at': None})
        check_equal(response.json().get('expires_at', 'missing'), None, 'end of the former lease')
    plan.run('allocation', 'edit', '10.8.0.1', '--metadata', 'dns.sync=keep')
    plan.run('network', 'release', '10.8.0.0/24', '--yes')
    sync.check_refusal('21 of the 22', '--name', 'office', '--expect-every', '60')
    [service] = plan.client.get('/services').json()
    check_equal((service['name'], service['state']), ('office', 'failing'), 'reported status')
    sync.once('--max-deletions', '100')
    check_records(dns.records(), forward(records_of({'10.8.0.1': 'guest0'})), 'the kept record')


@test()
def dns_explains_a_wrong_list_of_zones(env):
    single = '128.2.0.192.in-addr.arpa'
    dns = Bind(env, dict.fromkeys([FORWARD, REVERSE, single], '')).start()
    plan = Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'web'})
    sync = Sync(dns, plan.port)
    _, text = sync.run('--once')
    for part in (f'Compared {FORWARD} (records: 0)', 'Added 1,', 'only the PTR record of 192.0.2'):
        check(part in text, f'a successful pass does not say "{part}": {text}')
    dns.zones = {REVERSE: ''}
    _, text = sync.run('--once', expect=1)
    check('add --domain' in text, f'a pass without the forward zone gives wrong advice: {text}')
