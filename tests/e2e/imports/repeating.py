"""Tests that imports and requests by name are safe to repeat."""
import concurrent.futures
import json
import time

from harness import check, check_equal, check_has, test
from harness.schema import complaint
from imports.samples import MAC
from imports.steps import UPDATE, Plan


@test()
def repeated_edits_of_an_export_apply(env):
    plan = Plan(env, description='alpha')
    exported = plan.export('csv')
    for word in ('beta', 'gamma', 'delta'):
        plan.load(exported.replace('alpha', word), *UPDATE, '--strict')
        check_has(plan.export(), word)
    plan.run('network', 'edit', 'net-1', '-d', 'direct')
    check_has(plan.load(exported.replace('alpha', 'omega'), *UPDATE), 'stays "direct"')


@test()
def repeated_imports_name_replaced_hosts(env):
    plan = Plan(env)
    plan.allocate(hostname='database', mac=MAC)
    plan.load(f'ip,hostname,owner,mac\n10.0.0.1,Database,ops,{MAC.upper()}\n', *UPDATE, '--strict')
    rows = 'ip,hostname,owner,mac,tags\n10.0.0.9,,,,new\n10.0.0.1,cam,dev,00:00:5e:00:53:02,\n'
    before = plan.export()
    for mode in ('update', 'skip'):
        check_has(plan.load(rows, '--on-conflict', mode, '--strict', code=1),
                  'row 3', 'Database', 'nothing was imported')
    refusal = plan.client.request('POST', '/import?on_conflict=skip&strict=true',
                                  {'ip': '10.9.0.1'})
    check_equal(refusal.json()['reason'], 'IMPORT_NOT_CLEAN', 'the reason')
    check_equal(complaint(plan.client.get('/openapi.json').json(),
                          {'$ref': '#/components/schemas/Problem'}, refusal.json()),
                '', 'differences from the OpenAPI document')
    check_equal(plan.export(), before, 'the address plan')
    check_equal(plan.client.get('/labels').json(), [], 'the labels')
    check_has(plan.load(rows.replace('00:00:5e:00:53:02', ''), *UPDATE), '"Database"', '"ops"')
    check_has(plan.load(rows, *UPDATE), MAC)


@test()
def retry_of_an_import_repeats_its_warning_of_a_corrected_address(env):
    plan = Plan(env)
    plan.load('ip,hostname\n10.0.0.5,web\n')

    def send():
        return plan.client.request('POST', '/import', {'ip': '10.0.0.6', 'hostname': 'web'},
                                   {'Idempotency-Key': 'one'}).body.decode()
    first = send()
    check_has(first, 'is already used by 10.0.0.5')
    for change in ('allocate 10.0.0.2 --hostname web', 'release 10.0.0.5',
                   'network add 10.0.1.0/24'):
        plan.run(*change.split())
        check_equal(send(), first, f'the retry after {change}')


@test()
def repeated_imports_warn_of_a_corrected_address(env):
    plan = Plan(env)
    plan.run('network', 'add', '10.0.1.0/24')
    plan.load('ip,hostname\n10.0.0.5,web\n')
    warning = 'is already used by 10.0.0.5'
    harmless = {'another network': ',10.0.1.5,web',
                'a new subnet': '10.0.0.128/25,,\n,10.0.0.130,web',
                'both addresses': ',10.0.0.5,web\n,10.0.0.6,web',
                'a renamed host': ',10.0.0.5,old\n,10.0.0.6,web'}
    for case, rows in harmless.items():
        output = plan.load(f'cidr,ip,hostname\n{rows}\n', *UPDATE, '--dry-run')
        check(warning not in output, f'{case}: {output}')
    corrected = 'ip,hostname\n10.0.0.6,WEB\n'
    check_has(plan.load(corrected, '--dry-run'), 'row 2', warning)
    check_has(plan.load(corrected, '--strict'), '1 created', warning,
              'the address that it has left')
    check(warning not in plan.load(corrected, *UPDATE), 'an unchanged row has the warning')
    plan.run('release', '10.0.0.5')
    check_equal([one['ip'] for one in plan.client.get('/allocations').json()], ['10.0.0.6'],
                'the hosts')


@test()
def a_doubled_host_is_recognized_by_its_name_or_mac_address(env):
    plan = Plan(env)
    for cidr in ('10.0.1.0/24', 'fd00::/64'):
        plan.run('network', 'add', cidr)
    plan.load(f'ip,name,mac\n10.0.0.5,Reception PC,{MAC}\n')
    cases = {'10.0.0.6,reception pc,': 'the name "reception pc" of', f'10.0.0.6,,{MAC}': 'the MAC',
             f'10.0.1.6,Reception PC,{MAC}': 'the name "Reception PC" and the MAC address of',
             f'10.0.2.6,Reception PC,{MAC}': 'the name', '10.0.1.6,Reception PC,': None,
             f'10.0.1.6,Other,{MAC}': None, f'fd00::6,Reception PC,{MAC}': None,
             f'10.0.1.6,Reception PC,{MAC}\n10.0.0.5,Reception PC,': None}
    for rows, words in cases.items():
        # The second table has a warning of its own.
        text = f'ip,name,mac\n{rows}\n\nip,hostname,Password\n10.0.1.99,x,secret\n'
        first = json.loads(plan.load(text, *UPDATE, '--create-subnets', '24', '--dry-run',
                                     '--output', 'json').split('\n')[0])['warnings'][0]
        can_move = first.get('earlier_host', {}).pop('can_move', False)
        check_equal(can_move, rows == '10.0.0.6,reception pc,', f'can_move of {rows}')
        check_equal(first.get('earlier_host'), words and {'ip': '10.0.0.5', 'vrf': 'default'}, rows)
        check(first['detail'].startswith(words or ''), first['detail'])
        # The row may be the outdated one, so the advice must not choose an address.
        check('release 10.' not in first['detail'], first['detail'])

    def send():
        row = {'ip': '10.0.1.6', 'name': 'Reception PC', 'mac': MAC}
        return plan.client.request('POST', '/import', row, {'Idempotency-Key': 'one'}).json()
    report = send()
    check_has(report['warnings'][0]['detail'], 'are already used by 10.0.0.5')
    check_equal(send(), report, 'the retry')
    plan.run('release', '10.0.0.5')
    check_equal(send(), report, 'the retry after the release')


@test()
def repeated_strict_imports_check_every_batch_first(env):
    plan = Plan(env)
    rows = 'vrf,cidr,ip,hostname\nlab,10.1.0.0/16,,\n' + ''.join(
        f'lab,,10.1.{number // 250}.{number % 250 + 1},h{number}\n' for number in range(10_100))
    before = plan.export()
    for last in ('lab,,10.9.0.1,stray\n', 'lab,,10.1.0.1,twice\n'):
        check_has(plan.load(rows + last, *UPDATE, '--strict', code=1), 'row 10103')
        check_equal(plan.export(), before, 'the address plan')
    check_has(plan.load(rows, '--strict'), '10102 created')
    check_has(plan.load(rows, '--strict'), '0 created')


@test()
def repeated_dhcp_imports_protect_hosts_routers_and_pools(env):
    plan = Plan(env)
    plan.load(f'{int(time.time()) + 3600} {MAC} 10.0.0.5 printer *\n')
    plan.load(f'10.0.0.5 dev eth0 lladdr {MAC} REACHABLE\n', *UPDATE)
    check(plan.host()['expires_at'], 'a neighbor table made the lease permanent')
    config = ('subnet 10.0.0.0 netmask 255.255.255.0 {\n option routers 10.0.0.1;\n'
              ' range 10.0.0.100 10.0.0.150;\n}\n'
              f'host printer {{ hardware ethernet {MAC}; fixed-address 10.0.0.5; }}\n')
    check_has(plan.load(config, '--on-conflict', 'skip'),
              '10.0.0.5 still expires', 'gateway 10.0.0.1')
    check_equal(plan.allocate().json()['ip'], '10.0.0.2', 'the next address')
    check_equal(plan.allocate(ip='10.0.0.1').status, 201, 'allocating the router')
    grown = config.replace('.100', '.90')
    check_has(plan.load(grown, *UPDATE, '--dry-run'), 'start: 10.0.0.100 → 10.0.0.90')
    plan.load(grown, *UPDATE, '--strict')
    check_equal(plan.host()['expires_at'], None, 'the expiry of the fixed host')
    check_has(plan.load(config, *UPDATE, '--dry-run', code=1),
              'refuse  reservation', 'reservation edit')


@test()
def repeated_imports_return_hosts_from_quarantine(env):
    plan = Plan(env, quarantine_seconds=3600)
    heading = 'ip,hostname,owner,mac\n'
    plan.load(f'{heading}10.0.0.1,a,,{MAC}\n10.0.0.2,b,ops,\n10.0.0.3,,ops,\n')
    for number in (1, 2, 3):
        plan.run('release', f'10.0.0.{number}')
    for row in ('1,a,,00:00:5e:00:53:02', '1,a,,', '2,b,dev,', '2,c,ops,', '3,,ops,'):
        check_has(plan.load(f'{heading}10.0.0.{row}\n', code=1), 'quarantine')
    check_has(plan.load(f'{heading}10.0.0.1,renamed,,{MAC}\n10.0.0.2,b,ops,\n'), '2 created')


@test()
def repeated_warnings_are_counted_and_reservations_announced(env):
    plan = Plan(env, gateway='10.0.0.1')
    check_has(plan.run('network', 'add', '10.0.0.0/28'), '10.0.0.1 of 10.0.0.0/24 is now reserved')
    check_has(plan.run('network', 'edit', 'net-1', '--gateway', '10.0.0.254'),
              '10.0.0.1 stays reserved')
    plan.load('type,range,tags\n' + ''.join(
        f'reservation,10.0.0.{tens}0-10.0.0.{tens}5,dhcp\n' for tens in range(2, 8)))
    exported = plan.export()
    revision = plan.client.get('/networks/net-1/reservations').json()[0]['revision']
    undone = plan.run('undo', str(revision))
    check_equal(undone.count(' a DHCP pool, and'), 1, 'the number of warnings')
    check_has(plan.load(exported, *UPDATE), '5 more such warnings')


@test()
def repeated_edits_of_a_range_apply_without_shrinking_it(env):
    plan = Plan(env)
    plan.run('reservation', 'add', 'net-1', '10.0.0.50-10.0.0.60', '-r', 'alpha')
    exported = plan.export('csv')
    plan.load(exported.replace('10.0.0.60', '10.0.0.65'), *UPDATE)
    edited = exported.replace('10.0.0.60', '10.0.0.62').replace('alpha', 'beta')
    check_has(plan.load(edited, *UPDATE), 'stays "10.0.0.65"', 'reservation edit')
    check_has(plan.export(), '10.0.0.65', 'beta')


@test()
def repeated_imports_warn_if_an_exported_permanent_host_expires(env):
    plan = Plan(env)
    plan.allocate(hostname='web', ttl=3600)
    row = json.dumps({'type': 'allocation', 'ip': '10.0.0.1', 'hostname': 'web',
                      'revision': 'alloc-9@5/1700000000000'})
    for mode in ('update', 'skip'):
        check_has(plan.load(row, '--on-conflict', mode, '--strict', code=1), 'still expires')


@test()
def repeated_replacements_are_all_named(env):
    plan = Plan(env)
    rows = 'ip,owner\n' + ''.join(f'10.0.0.{number},ops\n' for number in range(1, 121))
    plan.load(rows)
    rows = rows.replace('ops', 'dev')
    check_has(plan.load(rows, *UPDATE, '--strict', code=1), 'at least 100 problems')
    check_equal(plan.load(rows, *UPDATE).count('the owner "ops"'), 120, 'the number of warnings')


@test()
def repeated_allocations_reuse_one_address(env):
    plan = Plan(env, tags=['lab'])
    words = ('allocate', '--where', 'tag=lab', '-H', 'web', '--reuse', '-T', '600')
    with concurrent.futures.ThreadPoolExecutor(50) as pool:
        hosts = list(pool.map(lambda _: json.loads(plan.run(*words, '--output', 'json')),
                              range(50)))
    check_equal({host['id'] for host in hosts}, {'alloc-1'}, 'the allocations')
    check_equal(sum('reused' in host for host in hosts), 49, 'the number of reuses')
    again = {'hostname': 'WEB', 'reuse': True}
    end = plan.host()['expires_at']
    check_equal(plan.allocate(**again, ttl=5).json()['expires_at'], end, 'a shorter lease')
    check(plan.allocate(**again, ttl=9000).json()['expires_at'] > end, 'it was not extended')
    for other in ({'owner': 'dev'}, {'mac': MAC}, {'ip': '10.0.0.9'}, {'count': 2}):
        check_equal(plan.allocate(**again, **other).status, 409, f'the status for {other}')
    check_equal(plan.allocate(reuse=True).status, 400, 'the status without a name')
    plan.allocate(hostname='db')
    found = plan.allocate(hostname='db', reuse=True, ttl=5)
    check_equal((found.status, found.json()['expires_at']), (200, None), 'a permanent host')
    plan.allocate(hostname='web')
    check_equal(plan.allocate(**again).status, 409, 'the status for two matches')


@test()
def repeated_transactions_reuse_subnets(env):
    plan = Plan(env)
    body = {'operations': [
        {'op': 'network.carve', 'id': 'net-1', 'prefix_length': 26, 'description': 'app',
         'reuse': True},
        {'op': 'allocation.create', 'network_id': '$0.id', 'hostname': 'web', 'reuse': True},
        {'op': 'allocation.update', 'id': '$1.id', 'description': 'front'}]}
    for reused in (None, True):
        (subnet,), host, _ = plan.client.request('POST', '/transactions', body).json()
        check_equal([(one['id'], one.get('reused')) for one in (subnet, host)],
                    [('net-2', reused), ('alloc-1', reused)], 'the results')
    carve = ('network', 'carve', 'net-1', '-d', 'app', '--reuse')
    check_has(plan.run(*carve, '-p', '26'), 'reused', '10.0.0.0/26')
    check_has(plan.run(*carve, '-p', '27'), 'added')
    check_has(plan.run(*carve, '-p', '26', '-k', '2', code=1), 'no subnet was created')


@test()
def a_strict_import_checks_custom_fields(env):
    plan = Plan(env)
    plan.run('field', 'add', 'stage', '--for', 'allocation', '--choices', 'prod,test')
    rows, before = 'ip,stage\n10.0.0.1,prod\n10.0.0.2,production\n', plan.export()
    for options in (['--dry-run'], []):
        check_has(plan.load(rows, '--strict', *options, code=1), 'row 3', 'production')
    check_equal(plan.export(), before, 'the address plan')
    check_has(plan.load(rows), '2 created', 'is imported, although')
    plan.load(rows.replace('production', 'test'), *UPDATE, '--strict')
