"""Tests the advice, the errors and the progress that a newcomer's import shows."""
import json
import os
import pty
import subprocess

from harness import check, check_equal, check_has, test
from harness.terminal import terminal_output
from imports.steps import UPDATE, Plan

DEVICES = 'Device,IP\n' + ''.join(f'Camera {i},10.1.{i % 2}.{i}\n' for i in range(1, 91))


def cidrs(plan):
    return sorted(network['cidr'] for network in plan.client.get('/networks').json())


def preview(plan, rows, *options):
    return json.loads(plan.load(rows, '--dry-run', '--output', 'json', *options))


@test()
def advice_leads_from_a_list_of_devices_to_named_hosts(env):
    plan = Plan(env)
    rows = DEVICES + 'Known subnet,10.0.0.9\nCore switch,fd00::1\n'
    for options in ([], ['--dry-run'], ['--strict', *UPDATE]):
        output = plan.load(rows, *options, code=1)
        check_equal(output.count('network not found'), 1, output)
        check_has(output, 'in rows 3-91, 93', '91 rows need a subnet', '--create-subnets 24,64',
                  'a name to 92 hosts', 'Device=name')
    check_has(plan.load(rows, '--create-subnets', '23', code=1), '--create-subnets 23,64')
    check_equal(cidrs(plan), ['10.0.0.0/24'], 'the networks')

    output = plan.load(rows, '--create-subnets', '23,64', '--strict')
    check_has(output, '94 created', 'repeat the import with --on-conflict update --column')
    check_equal(plan.host()['metadata'], {'device': 'Camera 1'}, 'the metadata')
    output = plan.load(rows, '--create-subnets', '24', '--column', 'Device=name', *UPDATE)
    check('advice' not in output and 'warning' not in output, output)
    check_equal(plan.host()['name'], 'Camera 1', 'the name')
    check_equal(cidrs(plan), ['10.0.0.0/24', '10.1.0.0/23', 'fd00::/64'], 'the networks')
    check('advice' not in plan.load(rows, *UPDATE), 'advice about hosts that have names')


@test()
def complete_sheets_get_no_advice(env):
    plan = Plan(env)
    for heading in ('Device name', 'Server', 'Computer'):
        report = preview(plan, f'{heading},IP\nsw1,10.0.0.1\n')
        check_equal(([one['value'] for one in report['advice']], report['warnings']),
                    ([f'{heading}=name'], []), 'the advice and the warnings')
    for rows in ('Rack,Unit,IP\nA3,1,10.0.0.1\nA3,2,10.0.0.2\n',
                 'Device,Hostname,IP\nPC,,10.0.0.1\nPC,pc2,10.0.0.2\n',
                 'metadata.device,ip\nsw1,10.0.0.1\n', 'Subnet,IP\n,10.5.0.1\n10.5.0.0/25,\n'):
        check('advice' not in preview(plan, rows), rows)


@test()
def created_subnets_respect_the_vrf_and_the_network_of_a_row(env):
    plan = Plan(env)
    plan.load('{"type":"allocation","ip":"10.0.0.1","vrf":"lab"}\n'
              '{"type":"allocation","ip":"10.7.0.1","cidr":"10.7.0.0/28"}\n'
              '{"type":"reservation","start":"10.8.0.5","end":"10.8.0.9"}\n',
              '--create-subnets', '25')
    check_equal(cidrs(plan), ['10.0.0.0/24', '10.0.0.0/25', '10.7.0.0/28', '10.8.0.0/25'], 'CIDRs')
    for lengths in ('0', '129', '24,25', 'yes'):
        plan.load(DEVICES, '--create-subnets', lengths, code=2)
        response = plan.client.request('POST', f'/import?create_subnets={lengths}', {})
        check_equal(response.json()['reason'], 'INVALID_PARAMETER', lengths)


@test()
def no_subnet_is_created_that_would_stay_empty(env):
    plan = Plan(env)
    plan.allocate()
    host = next(line for line in plan.export().splitlines() if '"allocation"' in line)
    plan.run('release', '10.0.0.1')
    plan.run('network', 'delete', 'net-1')
    rows = host + '\n{"type":"reservation","start":"10.8.0.10","end":"10.8.1.200"}\n'
    check_has(plan.load(rows, '--create-subnets', '24', *UPDATE, code=1), '--create-subnets 23')
    check_equal(cidrs(plan), [], 'the networks')


@test()
def preview_creates_a_repeated_address_once(env):
    plan = Plan(env)
    rows = 'ip,hostname\n10.0.0.1,a\n10.0.0.1,a\n10.0.0.1,b\n'
    for mode, later in (('skip', ['skip', 'skip']), ('update', ['unchanged', 'update'])):
        report = preview(plan, rows, '--on-conflict', mode)
        check_equal([row['outcome'] for row in report['rows']], ['create', *later], mode)
        served = plan.client.request('POST', f'/import?format=csv&dry_run=true&on_conflict={mode}',
                                     rows.encode(), {'Content-Type': 'text/csv'}).json()
        check_equal([row.get('repeated') for row in served['rows']], [None, True, True], mode)


@test()
def name_of_a_subnet_stands_in_for_its_description(env):
    with open(env.path('plan.csv'), 'w', encoding='ascii') as file:
        file.write('VLAN,Name,Subnet,Site\n10,Scanners,10.1.0.0/28,Leeds\n')
    env.ipam('import', 'plan.csv')
    env.ipam('allocate', 'net-1', '-k', '14')
    for line in ('network list', 'network show net-1', 'network fullest', 'tree', 'search Scan',
                 'site show Leeds'):
        check_has(terminal_output(env, line.split(), 160), 'Scanners')
    check('Scanners' not in env.ipam('tree').stdout, 'a pipe gets the stored value')


@test()
def long_import_shows_progress_only_on_a_terminal(env):
    with open(env.path('hosts.csv'), 'w', encoding='ascii') as file:
        file.write('ip\n' + ''.join(f'10.1.{i // 200}.{1 + i % 200}\n' for i in range(2000)))
    words = ['import', 'hosts.csv', '--create-subnets', '24', *UPDATE]
    check('Importing' not in env.ipam(*words).stderr, 'progress in a pipe')
    reader, writer = pty.openpty()
    subprocess.run(['./ipam', *words], cwd=env.directory, env=env.variables, check=True,
                   stdin=subprocess.DEVNULL, stdout=writer, stderr=writer)
    os.close(writer)
    output = ''
    while 'refused' not in output:
        output += os.read(reader, 4096).decode()
    os.close(reader)
    check_has(output, 'Reading: 2000 rows\r', 'Importing: 0 of 2000 rows (0%)\r', ' \r0 created')


@test()
def errors_of_a_split_say_how_to_divide_a_pool(env):
    plan = Plan(env, quarantine_seconds=3600)
    split = ('network', 'split', 'net-1', '-p', '25')
    plan.run('reservation', 'add', 'net-1', '10.0.0.100-10.0.0.200', '--tags', 'dhcp')
    check_has(plan.run(*split, code=1), 'shrink the reservation')
    plan.run('reservation', 'edit', 'net-1', 'res-1', '--end', '10.0.0.127')
    plan.run(*split)
    plan.run('reservation', 'add', '10.0.0.128-10.0.0.200', '--tags', 'dhcp')
