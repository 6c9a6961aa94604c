"""Tests aliases and the ownership of names with real DNS servers."""
import base64

from harness import check, check_equal, test
from network_services.cni_runtime import Runtime
from network_services.dns_servers import (FORWARD, REVERSE, Bind, Knot, PowerDns, Sync,
                                          check_records, records_of)
from network_services.dns_sync import FOLLOW_SECONDS_MAX, Plan, forward, numbered

DHCID = base64.b64encode(b'\0\1\1' + bytes(range(32))).decode()


def alias(name, host):
    return f'{name}.{FORWARD}', 'CNAME', f'{host}.{FORWARD}'


def exercise_names(env, server, **options):
    """Covers the updates and prerequisites that aliases, DHCID records and PTR values need."""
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


@test()
def dns_keeps_other_networks_and_pods_out_of_a_name(env):
    dns = Bind(env, {FORWARD: 'legacy NSAP-PTR host.example.net.\n'}).start()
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
    expected = foreign | forward(records_of({'10.8.0.1': 'www', '10.88.0.1': 'www.team'}))
    check_records(dns.records(), expected, 'zone')
    for network in ('10.8.0.0/24', '10.9.0.0/24'):
        plan.run('network', 'edit', network, '--metadata', 'dns.shared=on')
    sync.once()
    check_records(dns.records(), expected | forward(plan.records()), 'zone with a shared name')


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
