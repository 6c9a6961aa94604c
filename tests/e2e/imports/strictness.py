"""Tests when an import warns, and when --strict fails."""
import json

from harness import Environment, check, check_equal, check_has, test
from harness.servers import start_server
from imports.results import check_silent
from imports.samples import MAC, with_cells
from imports.steps import STRICT, UPDATE, Plan


@test()
def strict_imports_keep_unidentified_holders(env):
    plan = Plan(env, metadata={'tenant': 'Shop'})
    plan.allocate(name='Printer 2nd floor', description='laser')
    plan.allocate(description='Firewall VIP')
    plan.allocate(mac=MAC)
    for rows, former in (('ip,hostname\n10.0.0.1,Camera lobby\n', 'Printer 2nd floor'),
                         ('ip,hostname,description\n10.0.0.2,build,CI\n', 'Firewall VIP'),
                         ('ip,hostname\n10.0.0.2,build\n', 'Firewall VIP'),
                         ('ip,hostname\n10.0.0.3,build\n', MAC),
                         ('cidr,tenant\n10.0.0.0/24,Research\n', 'Shop')):
        check_has(plan.load(rows, *STRICT, code=1), former)
        check_has(plan.load(rows, '--on-conflict', 'skip'), former)
    for rows in ('ip,name,description\n10.0.0.1,Printer 2nd floor,inkjet\n',
                 'ip,rack\n10.0.0.2,7\n', f'ip,hostname,mac\n10.0.0.3,build,{MAC}\n'):
        check_silent(plan.load(rows, *STRICT))


@test()
def strict_imports_keep_omitted_protections(env):
    plan = Plan(env, gateway='10.0.0.1', quarantine_seconds=60)
    plan.run('reservation', 'add', 'net-1', '10.0.0.50-10.0.0.60', '--tags', 'dhcp')
    plan.run('network', 'edit', 'net-1', '--status', 'reserved')
    for column, former in (('gateway', '10.0.0.1'), ('quarantine_seconds', '60'),
                           ('status', 'reserved')):
        check_has(plan.load(f'cidr,{column}\n10.0.0.0/24,\n', *STRICT, '--clear-empty', code=1),
                  f'removes the {column} "{former}"')
    check_has(plan.load('type,range,tags\nreservation,10.0.0.50-10.0.0.60,wifi\n', *STRICT, code=1),
              '"dhcp"')
    check_has(plan.load('cidr,quarantine_seconds\n10.0.0.0/24,0\n', *STRICT), '"60"')
    check_silent(plan.load('cidr,status\n10.0.0.0/24,active\n', *STRICT))
    check_silent(plan.load(plan.export('csv').replace('10.0.0.1', ''), *STRICT, '--clear-empty'))


@test()
def strict_imports_overwrite_their_own_values(env):
    plan = Plan(env)
    heading = 'cidr,site,gateway\n'
    plan.load(heading + '10.1.0.0/24,Leeds,10.1.0.1\n')
    plan.run('network', 'edit', '10.1.0.0/24', '-d', 'direct')
    check_has(plan.load(heading + '10.1.0.0/24,York,\n', *STRICT, '--clear-empty'),
              '"Leeds"', '"10.1.0.1"')
    plan.allocate(hostname='spare')
    exported = plan.export('csv')
    check_silent(plan.load(exported.replace('spare', 'first'), *STRICT))
    check_has(plan.load(exported.replace('spare', 'second'), *STRICT), '"first"')
    check_has(plan.load(exported, *STRICT, code=1), 'stays "second"')
    plan.load(exported, '--on-conflict', 'skip', '--strict', code=1)


@test()
def strict_imports_with_a_token_name_their_own_losses(env: Environment) -> None:
    plan = Plan(env)
    plan.server.stop()
    token = env.ipam('token', 'create', 'planner', '--role', 'editor', '--output', 'json')
    env.variables['IPAM_TOKEN'] = json.loads(token.stdout)['secret']
    plan.server, plan.client = start_server(env, '--auth', 'required')
    heading = 'cidr,ip,name,tenant,gateway\n'
    subnets = [f'10.{number}.0' for number in range(1, 6)]
    plan.load(heading + ',10.0.0.6,Old printer,,\n'
              + ''.join(f'{one}.0/24,,,Shop,{one}.1\n' for one in subnets))
    rows = (heading + ',10.0.0.6,New camera,,\n'
            + ''.join(f'{one}.0/24,,,Research,\n' for one in subnets))
    check_has(plan.load(rows, '--on-conflict', 'skip'), 'Old printer', 'Shop')
    check_has(plan.load(rows, *STRICT, '--clear-empty'), 'Old printer', 'Shop',
              *(f'"{one}.1"' for one in subnets))


@test()
def strict_imports_may_omit_a_field_with_a_default(env: Environment) -> None:
    plan = Plan(env)
    plan.run('field', 'add', 'stage', '--for', 'network,allocation', '--choices', 'prod,test',
             '--required', '--default', 'test')
    for rows in ('cidr,description\n10.1.0.0/24,lab\n', 'ip,hostname,stage\n10.0.0.1,db,\n'):
        check_has(plan.load(rows, *STRICT, '--clear-empty'), '1 created', '"stage" is required')
    plan.load('cidr,stage\n10.2.0.0/24,other\n', *STRICT, code=1)
    plan.run('field', 'add', 'rack', '--for', 'network', '--required')
    plan.load('cidr,stage\n10.2.0.0/24,prod\n', *STRICT, code=1)


@test()
def strict_imports_ignore_untouched_cells(env):
    plan = Plan(env)
    plan.allocate(hostname='db', description='alpha')
    plan.allocate(hostname='runner', ttl=3600)
    exported = plan.export('csv')
    plan.run('lease', 'renew', '10.0.0.2', '--ttl', '2h')
    plan.client.request('PATCH', '/allocations/alloc-1', {'hostname': 'renamed'})
    check_silent(plan.load(exported, '--on-conflict', 'skip', '--strict'))
    edited = exported.replace('alpha', 'beta')
    check('renamed' not in plan.load(edited, *STRICT, '--dry-run'), 'the preview shows a kept cell')
    check_silent(plan.load(edited, *STRICT))
    check_equal((plan.host()['hostname'], plan.host()['description']), ('renamed', 'beta'),
                'the host')


@test()
def strict_imports_normalize_values_and_keep_valid_ones(env):
    plan = Plan(env)
    rows = 'ip,hostname,backup,status\n10.0.0.1,db,Yes,reserved\n'
    plan.load(rows)
    plan.run('field', 'add', 'backup', '--for', 'allocation', '--type', 'boolean')
    check_silent(plan.load(rows.replace('reserved', 'active'), *STRICT))
    invalid = 'ip,hostname,backup\n10.0.0.1,db,perhaps\n'
    plan.load(invalid, *STRICT, code=1)
    check_has(plan.load(invalid, *UPDATE), 'stays "true"')
    check_equal(plan.host()['metadata'], {'backup': 'true', 'status': 'active'}, 'the metadata')


@test()
def strict_imports_take_the_edited_one_of_two_cells(env):
    plan = Plan(env)
    plan.run('field', 'add', 'rack', '--for', 'allocation')
    plan.allocate(hostname='db', metadata={'rack': 'a'})
    for cells, expected in (({'metadata.rack': 'b'}, 'b'), ({'metadata': '{"rack":"c"}'}, 'c')):
        edited = with_cells(plan.export('csv'), cells)
        plan.client.request('PATCH', '/allocations/alloc-1', {'description': expected})
        check_silent(plan.load(edited, *STRICT))
        check_equal(plan.host()['metadata'], {'rack': expected}, 'the metadata')
    for cells in ({'revision': ''}, {'metadata': '{"rack":"e"}'}):
        edited = with_cells(plan.export('csv'), {'metadata.rack': 'd', **cells})
        plan.load(edited, *STRICT, code=1)
        check_has(plan.load(edited, *UPDATE), 'stays "c"')
    plan.run('field', 'delete', 'rack')
    check_has(plan.load(edited, *UPDATE), 'stays "c"')
    check_equal(plan.host()['metadata'], {'rack': 'c'}, 'the metadata')


@test()
def strict_imports_name_restored_definitions(env):
    plan = Plan(env)
    plan.run('field', 'add', 'stage', '--for', 'allocation', '--choices', 'prod,test')
    plan.run('field', 'add', 'rack', '--for', 'allocation')
    exported = plan.export()
    plan.run('field', 'edit', 'stage', '--choices', 'prod')
    plan.run('field', 'delete', 'rack')
    check_has(plan.load(exported, *STRICT), '"stage": choices', 'creates the field "rack"')
