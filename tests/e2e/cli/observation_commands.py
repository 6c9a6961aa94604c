"""Tests `ipam observation` and `ipam adopt` against a real server."""
import datetime
import json
import time

from cli.steps import MAC, addresses, reports, start_with, start_with_plan
from harness import check, check_equal, test
from harness.commands import ipam_line, observe, result_of
from harness.files import write
from harness.preloads import own_wall_clock
from harness.sample_data import hex_mac
from harness.servers import start_server
from harness.terminal import in_pipe, on_terminal, terminal_output

NETWORK = '10.7.0.0/24'


def arp(*numbers):
    return [f'host{n} (10.7.{n >> 8}.{n & 255}) at {hex_mac(n)} on eth0' for n in numbers]


def statuses(env, *options, network=NETWORK):
    rows = json.loads(env.ipam('observation', 'list', network, '--output', 'json', *options).stdout)
    return {int(row['ip'].rsplit('.', 1)[1]): row['status'] for row in rows}


@test()
def observed_hosts_are_imported_listed_and_forgotten(env):
    start_server(env)
    env.ipam('vrf', 'add', 'lab')
    env.ipam('network', 'add', NETWORK)
    env.ipam('network', 'add', NETWORK, '--vrf', 'lab')
    check('2 would be recorded' in observe(env, arp(1, 2), '--dry-run').stdout, 'the dry run')
    check_equal(statuses(env), {}, 'after the dry run')
    check_equal(json.loads(observe(env, arp(1, 2, 300), '--output', 'json').stdout),
                {'recorded': 2, 'unchanged': 0, 'outside': 1, 'suspect': []}, 'the counts')
    check('0 recorded, 2 unchanged' in observe(env, arp(1, 2)).stdout, 'the second import')
    observe(env, arp(9), '--vrf', 'lab')
    check_equal(statuses(env), {1: 'unknown', 2: 'unknown'}, 'the default VRF')
    check_equal(statuses(env, '--vrf', 'lab'), {9: 'unknown'}, 'the other VRF')
    check_equal(statuses(env, '--status', 'ok,stale'), {}, 'the filter')
    env.ipam('observation', 'list', NETWORK, '--status', 'new', expect=2)
    check('not recognized' in observe(env, ['some words'], expect=1).stderr, 'an unknown format')
    check_equal(env.ipam('observation', 'forget', '10.7.0.1').stdout, 'Forgot 1 observation\n',
                'forgetting one address')
    check_equal(statuses(env), {2: 'unknown'}, 'after forgetting one address')
    env.ipam('observation', 'forget', NETWORK)
    check_equal((statuses(env), statuses(env, '--vrf', 'lab')), ({}, {9: 'unknown'}), 'the rest')


@test()
def false_responses_are_recorded_only_with_trust(env):
    start_server(env)
    env.ipam('network', 'add', NETWORK)
    proxy = [f'10.7.0.{n} dev eth0 lladdr {hex_mac(254)} STALE' for n in range(10, 40)]
    check(hex_mac(254) in observe(env, proxy + arp(2)).stderr, 'the warning names the proxy')
    hosts = [f'<host><status state="up" reason="echo-reply"/><address addr="10.7.0.{n}"/></host>'
             for n in range(1, 255)]
    scan = ['<nmaprun>', *hosts, '</nmaprun>']
    check('--trust' in observe(env, scan, expect=1).stderr, 'the error names --trust')
    check_equal(statuses(env), {2: 'unknown'}, 'without --trust')
    observe(env, scan, '--trust')
    check_equal(len(statuses(env)), 254, 'with --trust')


@test()
def neighbor_entries_count_with_their_age_and_static_ones_do_not(env):
    start_server(env)
    env.ipam('network', 'add', NETWORK)
    done = observe(env,
                   [f'10.7.0.1 dev eth0 lladdr {hex_mac(1)} used 5/7948800/7948770probes 1 STALE',
                    f'10.7.0.2 dev eth0 lladdr {hex_mac(2)} used 5/7948800/9 probes 0 STALE',
                    f'10.7.0.3 dev eth0 lladdr {hex_mac(3)} PERMANENT'])
    check('static neighbor entry (1)' in done.stdout, done.stdout)
    check_equal([json.loads(env.ipam('allocate', NETWORK, '--output', 'json').stdout)['ip']
                 for _ in range(2)], ['10.7.0.1', '10.7.0.3'], 'addresses that are still free')


@test()
def both_imports_read_the_files_of_keas_lease_cleanup(env):
    _, client = start_server(env)
    env.ipam('network', 'add', NETWORK)
    header = ('address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,'
              'state,user_context')

    def write(suffix, *leases, is_upgraded=False):
        lines = [header + ',pool_id' * is_upgraded] + [
            f'10.7.0.{last},{hex_mac(last)},,{seconds},{int(time.time()) + seconds},1,0,0,{name},0,'
            + ',0' * is_upgraded for last, name, seconds in leases]
        with open(env.path('leases.csv' + suffix), 'w', encoding='ascii') as file:
            file.write('\n'.join(lines))

    def check_imports(expected, named):
        for command in (['observation', 'import'], ['import']):
            check(named in env.ipam(*command, 'leases.csv').stderr, f'the note of {command}')
        for path in ('/networks/net-1/observations', '/allocations'):
            check_equal(sorted(row['hostname'] for row in client.get(path).json()), expected, path)
        for row in client.get('/allocations').json():
            env.ipam('release', row['ip'])
            env.ipam('observation', 'forget', row['ip'])  # The release has kept the lease.

    write('.2', (1, 'kept', 7200), (2, 'released', 7200), (3, 'old', 7200), (4, 'older', 7200))
    write('.1', (3, 'renamed', 7200), (4, 'old', 7200))
    write('', (2, 'released', 0), (4, 'twice', 7200), is_upgraded=True)
    check_imports(['kept', 'renamed', 'twice'], 'leases.csv.2 (from line 1), leases.csv.1 (from')
    warning = env.ipam('observation', 'import', 'leases.csv.2', '--dry-run').stderr
    check('lacks the latest changes' in warning, warning)
    write('.completed', (5, 'cleaned', 7200))
    check_imports(['cleaned', 'twice'], 'leases.csv.completed')
    with open(env.path('leases.csv.completed'), 'w', encoding='ascii') as file:
        file.write('something else\n')
    error = env.ipam('import', 'leases.csv', expect=1).stderr
    check('leases.csv.completed does not have the same columns' in error, error)


@test()
def adoption_forces_an_allocation_only_in_a_dhcp_pool(env):
    _, client = start_server(env)
    env.ipam('network', 'add', NETWORK)
    env.ipam('reservation', 'add', NETWORK, '10.7.0.50', '10.7.0.59', '-t', 'dhcp')
    env.ipam('reservation', 'add', NETWORK, '10.7.0.60')
    observe(env, arp(2, 50, 60))
    env.ipam('adopt', '10.7.0.2', '--dry-run')
    env.ipam('adopt', '10.7.0.2', '-H', 'printer')
    env.ipam('adopt', '10.7.0.50')
    for ip, text in (('10.7.0.60', 'ipam allocate'), ('10.7.0.3', 'has not been seen'),
                     ('10.7.0.2', 'already allocated'), ('10.8.0.1', 'no network')):
        error = env.ipam('adopt', ip, expect=1).stderr
        check(text in error, error)
    env.ipam('adopt', NETWORK, expect=2)
    check_equal(sorted((one['ip'], one['hostname'], one['mac'])
                       for one in client.get('/allocations').json()),
                [('10.7.0.2', 'printer', hex_mac(2)), ('10.7.0.50', 'host50', hex_mac(50))],
                'the hosts')


@test()
def adopting_all_hosts_skips_conflicts_and_refused_addresses(env):
    _, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK, 'quarantine_seconds': 3600}, 201)
    env.ipam('allocate', NETWORK, '--ip', '10.7.0.3')
    env.ipam('release', '10.7.0.3')
    observe(env, arp(1, 2, 3, 4, 5) + [f'? (10.7.0.5) at {hex_mac(99)}'])
    dry_run = env.ipam('adopt', NETWORK, '--all', '--dry-run', expect=1).stdout
    check('Would adopt 3 hosts' in dry_run, dry_run)
    check_equal(client.get('/allocations').json(), [], 'after the dry run')
    errors = env.ipam('adopt', NETWORK, '--all', expect=1).stderr
    check('10.7.0.3 was not adopted' in errors and '10.7.0.5 was skipped' in errors, errors)
    check_equal(statuses(env), {1: 'ok', 2: 'ok', 3: 'unknown', 4: 'ok', 5: 'conflict'}, 'statuses')
    check_equal(len({one['revision'] for one in client.get('/allocations').json()}), 1, 'revisions')


@test()
def adopting_all_hosts_covers_several_pages_and_transactions(env):
    start_server(env)
    env.ipam('network', 'add', '10.7.0.0/20')
    observe(env, arp(*range(1, 2102)))
    adopted = json.loads(env.ipam('adopt', '10.7.0.0/20', '--all', '--output', 'json').stdout)
    check_equal([one['mac'] for one in adopted], [hex_mac(n) for n in range(1, 2102)], 'the hosts')
    check_equal(env.ipam('adopt', '10.7.0.0/20', '--all').stdout, 'Adopted 0 hosts\n', 'the rest')


@test()
def everyday_commands_show_observed_hosts(env):
    start_server(env)
    env.ipam('network', 'add', NETWORK)
    env.ipam('reservation', 'add', NETWORK, '10.7.0.100', '10.7.0.199', '-t', 'dhcp')
    before = env.ipam('stats')
    observe(env, arp(20, 21))
    observe(env, [f'{int(time.time()) + 3600} {hex_mac(120)} 10.7.0.120 tablet *'])
    for number, name in (20, 'host20'), (120, 'tablet'):
        ip = f'10.7.0.{number}'
        for text in name, hex_mac(number):
            check(text in env.ipam('address', 'show', ip).stdout, f'{ip} lacks {text}')
            check_equal([row[:3] for row in in_pipe(env, 'search', text)[1:]],
                        [['observation', ip, name]], f'the search for {text}')
    check_equal(in_pipe(env, 'address', 'show', '10.7.0.20')[1], ['Status:', 'unknown', 'host'],
                'in a pipe')
    check_equal(on_terminal(env, 'address', 'show', '10.7.0.20')[0],
                ['10.7.0.20', 'unknown', 'host'], 'on a terminal')
    check('--limit' in env.ipam('search', 'host', '--limit', '1').stderr, 'the omitted host')
    check_equal([len(in_pipe(env, 'search', 'tablet', '--output', 'csv', *more))
                 for more in ([], ['--broad'])], [1, 2], 'the lines of CSV')
    check_equal(before.stderr, '', 'the note without observations')
    for command in ['stats'], ['stats', NETWORK]:
        after = env.ipam(*command)
        check_equal(after.stdout, before.stdout, 'the piped table')
        check('skips 2 of the available' in after.stderr, after.stderr)
        check_equal([row[-1] for row in on_terminal(env, *command)[:2]], ['Observed', '2'],
                    'the last column on a terminal')


@test()
def released_hosts_are_shown_as_released_and_not_adopted(env):
    _, client = start_server(env)
    env.ipam('network', 'add', NETWORK)
    env.ipam('allocate', NETWORK, '--ip', '10.7.0.5', '--mac', hex_mac(5))
    env.ipam('release', '10.7.0.5')
    client.post('/observations', {'hosts': [{'ip': f'10.7.0.{n}', 'mac': hex_mac(n),
                                             'evidence': 'cache'} for n in (5, 6)]}, expect=200)
    for command in (('observation', 'list', NETWORK), ('address', 'show', '10.7.0.5'),
                    ('search', hex_mac(5))):
        for text in terminal_output(env, command, 160), env.ipam(*command).stdout:
            check('released on 2' in text and 'reserved' not in text, text)
    check('10.7.0.5,released on 2' in env.ipam('observation', 'list', NETWORK, '-o', 'csv').stdout,
          'the row of CSV')
    check_equal(in_pipe(env, 'address', 'show', '10.7.0.5')[1], ['Status:', 'not', 'allocated'],
                'the piped status')
    env.ipam('adopt', NETWORK, '--all')
    check_equal(statuses(env), {5: 'reserved', 6: 'ok'}, 'after the adoption')


@test()
def a_new_mac_address_warns_of_the_old_lease(env):
    start_server(env)
    env.ipam('network', 'add', NETWORK)
    env.ipam('allocate', NETWORK, '--ip', '10.7.0.5', '--mac', hex_mac(5))
    observe(env, [f'{int(time.time()) + 3600} {hex_mac(5)} 10.7.0.5 laptop *'], '--partial')
    warning = env.ipam('allocation', 'edit', '10.7.0.5', '--mac', hex_mac(6)).stderr
    check(f'may still be leased to {hex_mac(5)}' in warning, warning)
    observe(env, [f'{int(time.time()) + 3600} {hex_mac(6)} 10.7.0.5 laptop *'], '--partial')
    check_equal(statuses(env), {5: 'ok'}, 'after the new device got the lease')


@test()
def only_an_intact_lease_file_frees_a_released_address(env):
    server, _ = start_server(env)
    env.ipam('network', 'add', NETWORK)
    for number in (5, 6):
        env.ipam('allocate', NETWORK, '--ip', f'10.7.0.{number}', '--mac', hex_mac(number))
    env.ipam('release', '10.7.0.5')
    ended, running = (f'0 {hex_mac(number)} 10.7.0.{number} * *' for number in (5, 6))
    observe(env, [running, ended], '--partial')
    server.stop()
    env.variables.update(own_wall_clock(env), FAKETIME='+2d')
    start_server(env)
    observe(env, [running, ended[:12]])
    check_equal(statuses(env), {5: 'reserved', 6: 'ok'}, 'after a truncated file')
    observe(env, [running])
    check_equal(statuses(env), {6: 'ok'}, 'after an intact file')


@test()
def another_device_at_an_unknown_address_is_announced(env):
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.0.0.0/24'})
    now = datetime.datetime.now(datetime.UTC)
    for days_ago, device, evidence, events in ((9, 1, 'reply', 1), (8, 1, 'reply', 1),
                                               (6, 2, 'cache', 2), (4, 1, 'reply', 2),
                                               (2, 3, None, 2)):
        host = {'ip': '10.0.0.9', 'mac': f'02:00:00:00:00:0{device}', 'evidence': evidence,
                'seen_at': f'{now - datetime.timedelta(days_ago):%Y-%m-%dT%H:%M:%SZ}'}
        client.post('/observations', {'hosts': [host]}, expect=200)
        check_equal(len(client.get('/audit?action=unknown_hosts_found').json()), events,
                    f'events after {host}')


@test()
def an_observed_device_is_drawn_avoided_and_named(env):
    client = start_with(env, 'network add 10.1.0.0/28', 'network add 10.2.0.0/16 --site York')
    hosts = [{'ip': '10.1.0.5', 'mac': MAC, 'hostname': 'camera.example'}, {'ip': '10.2.0.1'}]
    client.post('/observations', {'hosts': hosts}, 200)
    for network, row in (('net-1', ' -....?.........-'), ('net-2', ' ?··')):
        drawn = ipam_line(env, f'map {network}').stdout
        check(row in drawn, drawn)
    free = [block['cidr'] for block in result_of(env, 'network free net-1 -p 30')]
    check_equal(free, ['10.1.0.0/30', '10.1.0.8/30', '10.1.0.12/30'], 'the free blocks')
    for parent in ('net-2', 'net-2 --strategy best', '--where site=York'):
        subnet = result_of(env, f'network carve {parent} -p 24 --gateway first --dry-run')[0]
        check_equal(subnet['gateway'], '10.2.1.1', parent)
    reports(env, 'network carve net-1 -p 29 --count 2', 'recently seen', 1)
    ipam_line(env, 'allocate 10.1.0.9 -H other')
    rows = write(env, 'hosts.csv', 'ip,mac\n10.1.0.5,02:11:11:11:11:11\n')
    for line, text in (('allocate 10.1.0.5 --mac 02:11:11:11:11:11', MAC), (f'import {rows}', MAC),
                       ('allocate 10.1.0.4 -k 3', MAC), ('move 10.1.0.9 --to 10.1.0.5', MAC),
                       ('allocate 10.2.0.1 -H new', 'recently seen'), ('adopt 10.1.0.5', ''),
                       (f'allocate 10.1.0.5 --mac {MAC}', ''), ('allocate 10.1.0.5 -H camera', '')):
        reports(env, line + ' --dry-run', text)
    reports(env, 'allocate 10.1.0.5 -H new', MAC)
    ipam_line(env, 'reservation add net-2 10.2.5.1-10.2.5.9 -t dhcp')
    reports(env, 'allocate net-2 --reservation res-1', 'may have leased')


@test()
def a_parent_lists_its_subnets_and_silent_hosts_are_released_everywhere(env):
    client = start_with_plan(env)
    env.ipam('allocate', '10.30.10.0/24', '-H', 'unscanned')
    client.post('/observations', {'hosts': [{'ip': '10.30.14.9'}, {'ip': '10.30.14.200'}]}, 200)
    for command in (['list'], ['observation', 'list']):
        check('--subnets' in env.ipam(*command, '10.30.0.0/16').stderr, f'the advice of {command}')
    check_equal(addresses(env, '10.30.0.0/16'), ['10.30.10.1', '10.30.14.9', '10.30.14.77'], 'all')
    found = in_pipe(env, 'observation', 'list', '10.30.0.0/16', '--subnets')
    check_equal([row[:2] for row in found[1:]],
                [['10.30.14.9', 'ok'], ['10.30.14.77', 'unseen'], ['10.30.14.200', 'unknown']],
                'the findings')
    unseen = env.ipam('observation', 'list', '--all', '--status', 'unseen').stdout
    check('desk' in unseen, unseen)
    mistyped = env.ipam('release', '--where', 'discovery=unsen', '--yes', expect=1).stderr
    check('unseen' in mistyped, f'the refusal lists the statuses: {mistyped}')
    env.ipam('release', '--where', 'discovery=unseen', '--yes')
    check_equal(addresses(env), ['10.30.10.1', '10.30.14.9'], 'after the release')
