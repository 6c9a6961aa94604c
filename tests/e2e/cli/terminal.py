"""Tests what the CLI prints on a terminal and in a pipe, and how it parses networks and times."""
import datetime
import json
import shlex

from cli.steps import add_networks
from harness import Environment, check, check_equal, check_has, test
from harness.servers import start_server
from harness.terminal import in_pipe, on_terminal, terminal_output


@test()
def terminal_shows_more_and_a_pipe_keeps_its_layout(env):
    add_networks(env)
    check_equal(on_terminal(env, 'network', 'list'),
                [['CIDR', 'Usage', 'Site', 'VLAN', 'ID'],
                 ['10.0.9.0/24', '0', 'of', '254', 'net-2'],
                 ['10.0.10.0/28', '4', 'of', '4,', '10', 'reserved', 'London', '120', 'net-1']],
                'networks')
    piped = in_pipe(env, 'network', 'list')
    check_equal(piped[0], ['ID', 'CIDR', 'Description', 'Tags', 'Created'], 'columns')
    check_equal([row[0] for row in piped[1:]], ['net-1', 'net-2'], 'order')
    check_equal(on_terminal(env, 'stats', '10.0.10.0/28')[1][-1], '100.0%', 'stats')
    check_equal([row[-1] for row in in_pipe(env, 'stats', '10.0.10.0/28')[1:]],
                ['100.0%'], 'piped stats')
    shown = on_terminal(env, 'network', 'show', '10.0.10.0/28')
    for line in (['Site', 'London'], ['VLAN', '120'], 'Static 4 of 4, 10 reserved'.split()):
        check(line in shown, f'{line} is not in {shown}')
    check(['rack', '7'] in on_terminal(env, 'allocation', 'show', 'alloc-1'), 'metadata')
    for view in (on_terminal, in_pipe):
        check('1970' not in str(view(env, 'vrf', 'list')), 'the default VRF has a date')
    check_equal(env.ipam('network', 'fullest').stdout, 'No networks are running out\n', 'fullest')
    env.ipam('release', '10.0.10.1')
    ended = json.loads(env.ipam('allocation', 'show', 'alloc-1', '--output=json').stdout)
    check_equal(on_terminal(env, 'address', 'show', '10.0.10.1')[-2:],
                [['ID', 'Hostname', 'From', 'Until'],
                 ['alloc-1', 'web', *(part for time in (ended['allocated_at'], ended['released_at'])
                                      for part in (time[:10], time[11:16], 'UTC'))]],
                'holders')


@test()
def terminal_names_vacant_reserved_addresses(env):
    start_server(env)
    for lan, (count, first) in enumerate(((0, 2), (20, 2), (40, 55), (53, 55))):
        env.ipam('network', 'add', f'10.0.{lan}.0/24', '--gateway', 'first')
        if count:
            env.ipam('allocate', f'10.0.{lan}.0/24', '--count', str(count))
        env.ipam('reservation', 'add', f'10.0.{lan}.{first}-10.0.{lan}.254')

    def lines(*arguments):
        return [' '.join(words) for words in on_terminal(env, *arguments)]
    figures = ['53 of 53 (full), 200 reserved', '40 of 53, 200 reserved',
               '20 of 20, 233 reserved', 'all 253 reserved']
    check_equal(lines('network', 'list', '--sort', '-usage', '--columns', 'usage')[1:], figures,
                'the sorted list')
    for figure in figures:
        check(figure in str(lines('tree')), f'the tree lacks {figure}')
    check('Static 40 of 53, 200 reserved' in lines('network', 'show', 'net-3'), 'the card')
    for lan in (1, 3):
        refused = env.ipam('allocate', f'10.0.{lan}.0/24', expect=1)
        check('add --reservation' in refused.stderr, refused.stderr)
        env.ipam('allocate', f'10.0.{lan}.0/24', '--reservation', f'res-{lan + 1}')


@test()
def terminal_cuts_no_text_for_the_count_of_reserved_addresses(env):
    start_server(env)
    description = 'Office LAN, second floor, east'
    for lan, first in ((1, 55), (2, 22)):
        env.ipam('network', 'add', f'10.0.{lan}.0/24', '--gateway', 'first', '-d', description)
        env.ipam('allocate', f'10.0.{lan}.0/24', '--count', '20')
        env.ipam('reservation', 'add', f'10.0.{lan}.{first}-10.0.{lan}.254')
    for command in (['network', 'list'], ['tree']):
        check_has(terminal_output(env, command, 120), '20 of 53, 200 reserved', description)
        # The second LAN has nothing left to allocate, which only the suffix explains.
        check_has(terminal_output(env, command, 65), '20 of 20 (full), 233 reserved')
    env.ipam('reservation', 'delete', '10.0.2.0/24', 'res-2')
    for command in (['network', 'list'], ['tree']):
        check_equal(terminal_output(env, command, 65).count(description), 2, f'texts in {command}')


@test()
def terminal_shows_the_capacity_of_each_supply(env):
    _, client = start_server(env)
    for cidr, count in (('10.0.1.0/24', 4), ('10.0.2.0/28', 13), ('10.0.3.0/30', 2),
                        ('2001:db8::/64', 1)):
        env.ipam('network', 'add', cidr)
        env.ipam('allocate', cidr, '-k', str(count))
    env.ipam('reservation', 'add', '10.0.1.0/24', '10.0.1.100', '10.0.1.109', '-t', 'dhcp')

    def lines(*arguments):
        return [' '.join(words) for words in on_terminal(env, 'network', *arguments)]
    check_equal(lines('fullest'),
                ['CIDR Usage Full by', '10.0.2.0/28 13 of 14 (low)',
                 '10.0.1.0/24 4 of 244 DHCP unknown', '2001:db8::/64 1 of 2^64'],
                'before the leases')
    check('observation import' in lines('show', 'net-1')[1], 'there is no hint')
    env.ipam('allocate', '--ip', '10.0.1.100', '--count', '3', '--force')
    check('3+ of 10 DHCP' in lines('list')[1], 'the hosts in the pool are not counted')
    client.post('/observations', {'hosts': [{'ip': f'10.0.1.{host}', 'evidence': 'lease'}
                                            for host in range(100, 110)]}, 200)
    check_equal(lines('fullest')[1], '10.0.1.0/24 10 of 10 DHCP (full) now', 'the full pool')
    check_equal(lines('list', '--sort', '-usage', '--columns', 'capacity')[1:],
                ['10 of 10 DHCP (full)', '13 of 14 (low)', '2 of 2', '1 of 2^64'], 'the order')
    check('network list' in env.ipam('stats', '-o', 'wide').stderr, 'stats has no note')
    check_equal(env.ipam('stats').stderr, '', 'the notes of piped stats')
    shown = lines('show', 'net-1')
    check('The network is full' in shown[1], shown)
    check_equal(shown[-3:-1], ['DHCP 10 of 10 addresses', 'Static 4 of 244 addresses'], 'show')
    check_equal(lines('fullest', '--sort', 'available', '--columns', 'id,vrf')[1], 'net-2 default',
                'columns of the piped table')
    check_equal([row[0] for row in in_pipe(env, 'network', 'fullest')[1:]],
                ['net-1', 'net-2', 'net-4'], 'the order in a pipe')
    check_equal(in_pipe(env, 'network', 'fullest')[1],
                'net-1 10.0.1.0/24 default 5.5% 240 now 10 of 10 DHCP (full)'.split(),
                'the piped row')


@test()
def terminal_explains_and_ranks_networks_with_named_ranges(env):
    start_server(env)
    for cidr in ('10.0.1.0/24', '10.0.2.0/24', '2001:db8::/32'):
        env.ipam('network', 'add', cidr)
    env.ipam('network', 'add', '10.0.3.1/32', '--gateway', 'first')
    env.ipam('allocate', 'net-1', '-k', '151')
    env.ipam('reservation', 'add', 'net-1', '10.0.1.1', '10.0.1.200')
    env.ipam('allocate', 'net-2', '-k', '100')
    check_equal([row[1] for row in on_terminal(env, 'network', 'fullest')[1:]], ['151', '100'],
                'the order')
    check_equal(on_terminal(env, 'network', 'list')[3], ['10.0.3.1/32', 'net-4'], 'a gateway only')
    check(['10.0.3.1/32'] in on_terminal(env, 'tree'), 'the tree has a figure for a gateway')
    check_equal(len(terminal_output(env, ['stats'], 80).splitlines()), 5, 'lines of the statistics')

    check('reserved' not in env.ipam('allocate', 'net-1', '-k', '60', expect=1).stderr, 'advice')
    env.ipam('reservation', 'add', 'net-2', '10.0.2.101', '10.0.2.254')
    env.ipam('reservation', 'add', 'net-2', '10.0.2.1', '10.0.2.100')
    hint = env.ipam('allocate', '10.0.2.0/24', expect=1).stderr.split('`')[1].split()
    check('res-2' in env.ipam(*hint[1:]).stdout, hint)
    check('10.0.2.101' in env.ipam('allocate', '10.0.2.0/24', '--reservation', 'res-2').stdout,
          'the advice has failed')


@test()
def terminal_commands_take_cidrs_columns_durations_and_dates(env):
    add_networks(env)
    check_equal(in_pipe(env, 'network', 'list', '--sort', 'cidr', '--limit', '1', '--columns',
                        'id,total_ips'), [['ID', 'total_ips'], ['net-2', '254']], 'limit')
    check_equal(json.loads(env.ipam('network', 'list', '--sort', '-utilization', '--columns',
                                    'site', '--output=json').stdout),
                [{'site': 'London'}, {'site': None}], 'JSON')
    check_equal(in_pipe(env, 'network', 'list', '--sort', '-tags,-id')[1][0], 'net-2', 'order')
    check("'stie'" in env.ipam('network', 'list', '--columns', 'stie').stderr, 'no note')
    today = datetime.datetime.now(datetime.timezone.utc).date().isoformat()
    for network in (['10.0.10.0/28'], ['-c', '10.0.10.0/28'], ['net-1', '--at', today]):
        check_equal(in_pipe(env, 'list', *network, '--columns', 'ip,rack'),
                    [['IP', 'rack'], ['10.0.10.1', '7']], f'list {network}')
    env.ipam('vrf', 'add', 'blue')
    env.ipam('network', 'add', '10.0.9.0/24', '--vrf', 'blue')
    check('--vrf' in env.ipam('allocate', '10.0.9.0/24', expect=1).stderr, 'no advice')
    lease = json.loads(env.ipam('allocate', '10.0.9.0/24', '--vrf', 'blue', '--ttl', '2h',
                                '--output=json').stdout)
    check_equal(lease['network_id'], 'net-3', 'network')
    start, end = (datetime.datetime.fromisoformat(lease[name][:19])
                  for name in ('allocated_at', 'expires_at'))
    check_equal(end - start, datetime.timedelta(hours=2), 'lease')
    env.ipam('release', '10.0.9.1', '--vrf', 'default', expect=1)
    env.ipam('network', 'edit', '10.0.9.0/24', '--from-vrf', 'blue', '-d', 'Lab')
    check(['Description:', 'Lab'] in in_pipe(env, 'network', 'show', '10.0.9.0/24', '--vrf',
                                             'blue'), 'edit')
    response = env.ipam('network', 'delete', '10.0.9.0/24', '--vrf', 'default')
    check('deleted' in response.stdout, response.stdout)


@test()
def terminal_shows_names_instead_of_ids(env):
    add_networks(env)
    env.ipam('vrf', 'add', 'blue')
    env.ipam('network', 'add', '10.0.0.0/16', '--comments', 'first\nsecond')
    for line in ('list', 'list --subnets', 'allocation show alloc-1',
                 'allocation edit alloc-1 -d new', 'reservation edit net-1 res-1 -r new'):
        shown = str(on_terminal(env, *line.split()))
        check('10.0.10.0/28' in shown and 'net-1' not in shown, f'{line} printed {shown}')
    check('net-1' in in_pipe(env, 'list')[1], 'a pipe has lost the ID')
    check_equal(on_terminal(env, 'list', '--columns', 'network_id')[1], ['net-1'], 'the field')
    shown = on_terminal(env, 'network', 'show', 'net-1')
    shown += on_terminal(env, 'network', 'show', 'net-3')
    for line in (['Mask', '255.255.255.240'], ['Parent', '10.0.0.0/16'],
                 ['Comments', 'first'], ['second']):
        check(line in shown, f'{line} is not in {shown}')
    env.ipam('network', 'add', '10.0.9.0/24', '--vrf', 'blue')
    check(['VRF', 'blue'] in on_terminal(env, 'allocate', 'net-4'), 'VRF')
    env.ipam('token', 'create', 'robot', '--role', 'viewer', '--vrf', 'blue')
    for line in ('token list', 'token list --all'):
        check('blue' in on_terminal(env, *line.split())[1], f'{line} does not name the VRF')


@test()
def terminal_names_many_networks(env):
    _, client = start_server(env)
    cidrs = [f'10.1.{number}.0/24' for number in range(60)]
    client.post('/transactions', {'operations': [
        {'op': op, 'cidr': cidr} for cidr in cidrs
        for op in ('network.create', 'allocation.create')]}, expect=200)
    check_equal(on_terminal(env, 'list', '--columns', 'network', '--sort', '-network')[1:],
                [[cidr] for cidr in reversed(cidrs)], 'networks')


@test()
def terminal_notes_a_first_address_without_a_gateway(env: Environment) -> None:
    def allocate(line: str) -> str:
        return terminal_output(env, ['allocate', *line.split()], 120, has_notes=True)
    start_server(env)
    for cidr, options, second in (('10.0.1.0/24', '', '10.0.1.2'),
                                  ('10.0.2.0/29', '--dry-run', '10.0.2.2'),
                                  ('2001:db8::/64', '-k 1 --scattered', '2001:db8::2')):
        env.ipam('network', 'add', cidr)
        text = allocate(f'{cidr} {options}')
        check(f'{cidr} has no gateway' in text, text)
        for command in text.split('  ./ipam ')[1:]:
            env.ipam(*command.split())
        text = allocate(cidr)
        check(second in text and 'gateway' not in text, text)
    for network, line in (('10.0.3.0/30', 'net-4'),
                          ('10.0.4.0/24 --pool', 'net-5 -k 2 --scattered'),
                          ('10.0.5.0/24 --gateway 10.0.5.254', 'net-6'),
                          ('10.0.6.0/24', '10.0.6.1')):
        env.ipam('network', 'add', *network.split())
        check('gateway' not in allocate(line), f'{network} got a note')
    env.ipam('network', 'add', '10.0.7.0/24')
    check_equal(env.ipam('allocate', '10.0.7.0/24').stderr, '', 'a pipe')


@test()
def terminal_tree_has_one_line_of_free_space_for_each_parent(env):
    for cidr in ('10.0.0.0/16', '10.0.9.0/24', '10.0.9.0/25', '10.0.9.128/25', '10.0.200.0/24'):
        env.ipam('network', 'add', cidr)
    lines = env.ipam('tree', '-o', 'wide').stdout.splitlines()
    check_equal([line for line in lines if 'free block:' in line],
                ['└─ largest free block: 10.0.64.0/18'], 'the free space')
    check_equal(lines.index(''), 6, 'the number of rows')
    check('10.0.8.0/24' in env.ipam('tree').stdout, 'a pipe has lost its free blocks')


@test()
def network_add_mentions_the_site_of_its_parent(env):
    env.ipam('network', 'add', '10.0.0.0/16', '--site', 'New York')
    note = env.ipam('network', 'add', '10.0.1.0/24', '--dry-run').stderr
    check("add --site 'New York'" in note, note)
    note = env.ipam('network', 'add', '10.0.1.0/24').stderr
    env.ipam(*shlex.split(note.split('`')[1])[1:])
    check('10.0.1.0/24' in env.ipam('network', 'list', '--site', 'New York').stdout, note)
    for line in ('10.0.2.0/24 --site Leeds', '10.1.0.0/24', '10.0.3.0/24 -o json'):
        check_equal(env.ipam('network', 'add', *line.split()).stderr, '', line)
