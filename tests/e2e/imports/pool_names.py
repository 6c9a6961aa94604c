"""Tests that imported names do not take a DHCP pool away from its clients."""
from harness import Environment, check, check_equal, check_has, test
from imports.samples import MAC, POOL, POOL_ROW
from imports.steps import UPDATE, Plan, leasable

DHCID = 'AAIBY2/AuCccgoJbsaxcQc9TUapptP69lOjxfNuVAA2kjEA='
ZONE = f'''$ORIGIN a.test.
@ SOA ns1 hostmaster 1 2 3 4 5
@ A 10.0.0.2
ns1 A 10.0.0.2
$GENERATE 100-110 client-$ A 10.0.0.$
laptop A 10.0.0.101
LAPTOP.a.test. DHCID {DHCID}
'''
REVERSE_ZONE = f'''$ORIGIN 0.0.10.in-addr.arpa.
$GENERATE 100-104 $ PTR client-$.a.test.
105 DHCID {DHCID}
    PTR phone.a.test.
'''
SKIPPED = '$GENERATE or DHCID name in a DHCP pool'
SHARED = f'DHCP pool {POOL} cannot lease'


def hostnames(plan: Plan) -> dict[int, str]:
    return {int(host['ip'].split('.')[3]): host['hostname']
            for host in plan.client.get('/allocations').json()}


def last_revision(plan: Plan) -> str:
    return plan.client.get('/networks').headers['x-ipam-revision']


@test()
def pool_names_of_zones_are_skipped(env: Environment) -> None:
    plan = Plan(env)
    plan.load(POOL_ROW)
    plan.load(f'ip,hostname,mac\n10.0.0.102,camera,{MAC}\n')
    zone = ZONE + 'printer A 10.0.0.103\n'
    for options in (['--dry-run'], []):
        check_has(plan.load(zone, '--strict', *options), f'{SKIPPED} (count: 9)', SHARED,
                  '(10.0.0.103)')
    check(SHARED not in plan.load(zone, '--strict', *UPDATE), 'a repeated import warns')
    check_has(plan.load(REVERSE_ZONE, '--strict'), f'{SKIPPED} (count: 6)')
    check_equal(hostnames(plan), {2: 'ns1.a.test', 102: 'camera', 103: 'printer.a.test',
                                  110: 'client-110.a.test'}, 'the hosts')


@test()
def pool_names_warn_if_the_pool_comes_second(env: Environment) -> None:
    plan = Plan(env, quarantine_seconds=3600, tags=['dhcp'])
    check(SHARED not in plan.load(ZONE), 'there is a warning without a pool')
    revision = last_revision(plan)
    check_has(plan.load(POOL_ROW.replace('109', '107'), '--strict'), '(10.0.0.100 and 7 more)')
    check_has(plan.load(POOL_ROW, '--strict', *UPDATE), SHARED, '(10.0.0.108 and 1 more)')
    plan.load(ZONE, '--strict', *UPDATE)
    check_equal(len(hostnames(plan)), 12, 'the number of hosts')
    plan.run('undo', revision, '--force')
    check_equal(leasable(plan), list(range(100, 110)), 'the pool')
    check_equal(plan.allocate(ip='10.0.0.110').status, 409, 'the status outside the pool')


@test()
def pool_names_alone_skip_the_quarantine(env: Environment) -> None:
    plan = Plan(env, quarantine_seconds=3600, tags=['dhcp'])
    plan.load(POOL_ROW)
    plan.load('ip,hostname\n10.0.0.100,returning\n')
    plan.run('release', '10.0.0.100')
    plan.load(f'ip,hostname,mac\n10.0.0.100,returning,\n10.0.0.101,fixed,{MAC}\n'
              '10.0.0.102,edited,\n10.0.0.104,client,\n10.0.0.105,Front desk,\n')
    revision = last_revision(plan)
    plan.run('allocation', 'edit', '10.0.0.102', '-d', 'in use')
    plan.run('undo', last_revision(plan))
    plan.run('undo', revision)
    check_equal(plan.allocate(ip='10.0.0.103', name='Manual (imported)', force=True).status, 201,
                'the status')
    plan.run('undo', last_revision(plan))
    check_equal(leasable(plan), list(range(104, 110)), 'the pool')


@test()
def pool_names_leave_with_their_pool(env: Environment) -> None:
    plan = Plan(env, quarantine_seconds=3600, tags=['dhcp'])
    rows = (f'type,ip,hostname,range,tags\nallocation,10.0.0.100,client,,\n'
            f'reservation,,,{POOL},dhcp\n')
    for _ in range(2):
        check_has(plan.load(rows, '--strict'), SHARED)
        plan.run('undo', last_revision(plan))
        check_equal(plan.allocate(ip='10.0.0.100').status, 409, 'the status in the former pool')
    plan.load(POOL_ROW)
    check_equal(leasable(plan), list(range(100, 110)), 'the pool')
