"""Tests the cards and lists of hosts, addresses and reservations that people get."""
import json
import re
import shlex

from harness import Environment, check, check_equal, check_has, test
from harness.preloads import own_wall_clock
from harness.sample_data import hex_mac
from harness.servers import start_server
from harness.terminal import terminal_output


def run(env: Environment, *commands: str) -> None:
    for command in commands:
        env.ipam(*shlex.split(command))


def view(env: Environment, command: str) -> list[str]:
    """Returns the lines of the view for people, with single spaces between their words."""
    text = env.ipam(*shlex.split(command), '-o', 'wide').stdout
    return [' '.join(line.split()) for line in text.splitlines()]


@test()
def host_card_has_the_settings_of_the_host(env: Environment) -> None:
    start_server(env)
    run(env, 'vlan add 20 --name office --site London',
        'network add 10.0.0.0/24 -d Office --gateway 10.0.0.1 --site London --vlan 20')
    settings = ('Network 10.0.0.0/24 Office', 'Mask 255.255.255.0', 'Gateway 10.0.0.1',
                'Site London', 'VLAN 20 (office)')
    entered = ('Description Laser', 'Name Printer', 'Owner helpdesk', f'MAC {hex_mac(2)}',
               'Tags a, b', 'Comments Leased', 'rack 7')
    shown = view(env, 'allocate net-1 -H printer -d Laser --name Printer --owner helpdesk -t a,b '
                      f'--mac {hex_mac(2)} --comments Leased --metadata rack=7 --ttl 1h')
    check_equal(shown[:2], ['IP allocated successfully', '10.0.0.2 printer allocated (alloc-1)'],
                'the heading')
    check(shown[2].startswith('The lease expires at 2'), str(shown))
    check_has(shown, *settings, *entered)
    check_equal(str(shown).count(hex_mac(2)), 1, 'mentions of the MAC address')
    for command in ('address show 10.0.0.2', 'allocate net-1 --dry-run', 'allocate net-1 -k 2',
                    'allocate net-1 -k 2 --scattered', 'lease renew alloc-1 --ttl 2h'):
        check_has(view(env, command), *settings)
    check_has(view(env, 'address show 10.0.0.4'), 'IP range 10.0.0.3 - 10.0.0.4')
    host = json.loads(env.ipam('allocation', 'show', 'alloc-1', '-o', 'json').stdout)
    check_has(view(env, 'allocation show alloc-1'), f"Fence {host['fence']}")
    run(env, 'network release net-1 --yes', 'network delete net-1')
    check_has(view(env, 'allocation show alloc-1'), '10.0.0.2 printer released (alloc-1)',
              *entered)
    check_has(view(env, f"address show 10.0.0.2 --at {host['revision']}"), *settings, *entered)


@test()
def address_card_begins_with_what_needs_attention(env: Environment) -> None:
    server, _ = start_server(env)
    run(env, 'network add 10.0.0.0/24 --quarantine 30d',
        *(f'allocate 10.0.0.{number} --mac {hex_mac(number)}' for number in (2, 3, 4, 5)),
        'release 10.0.0.5')
    server.stop()
    env.variables.update(own_wall_clock(env), FAKETIME='+2d')
    _, client = start_server(env)
    client.post('/observations', {'hosts': [
        {'ip': f'10.0.0.{number}', 'mac': hex_mac(device)}
        for number, device in ((2, 2), (2, 32), (3, 33), (9, 9))]}, expect=200)
    for number, alert in ((2, f'Conflict: {hex_mac(32)} also used'), (3, 'Mismatch: '),
                          (4, 'The host is silent.'), (5, 'The quarantine ends at 2'),
                          (9, 'An unknown host used')):
        shown = view(env, f'address show 10.0.0.{number}')
        check(shown[1].startswith(alert), str(shown))
        if number < 5:
            check_equal(view(env, f'allocation show 10.0.0.{number}')[:2], shown[:2], 'the start')
    check_equal(shown[0], '10.0.0.9 unknown host', 'the heading')
    run(env, shown[-1].removeprefix('ipam '))
    check_equal(view(env, 'address show 10.0.0.9')[:2], ['10.0.0.9 allocated (alloc-5)', ''],
                'the adopted host')


@test()
def the_advice_to_adopt_a_host_names_its_vrf(env: Environment) -> None:
    _, client = start_server(env)
    run(env, 'vrf add blue', 'network add 10.0.0.0/24', 'network add 10.0.0.0/24 --vrf blue')
    for vrf, device in (('default', 1), ('blue', 2)):
        hosts = [{'ip': '10.0.0.9', 'mac': hex_mac(device)}]
        client.post('/observations', {'vrf': vrf, 'hosts': hosts}, expect=200)
    run(env, view(env, 'address show 10.0.0.9 --vrf blue')[-1].removeprefix('ipam '))
    check_has(view(env, 'allocation show alloc-1'), 'VRF blue', f'MAC {hex_mac(2)}')


@test()
def long_addresses_displace_neither_names_nor_states(env: Environment) -> None:
    start = '2001:db8:abcd:1234:5678:9abc:def0:1000'
    run(env, 'network add 2001:db8:abcd:1234::/64 --site Frankfurt --vlan 20 -d Databases',
        f'allocate {start} -k 4 -H database', f'reservation add net-1 {start} {start[:-1]}f -r vip',
        'network edit net-1 --status deprecated')
    for command, word in (('list', 'database'), ('reservation list net-1', 'vip'),
                          ('network list', 'deprecated')):
        lines = terminal_output(env, command.split(), 80).splitlines()
        check(word in lines[1] and max(map(len, lines)) <= 80, str(lines))


@test()
def active_hosts_are_listed_in_address_order(env: Environment) -> None:
    start_server(env)
    run(env, 'network add 2001:db8::/64', 'network add 10.0.1.0/24', 'network add 10.0.0.0/24',
        'allocate net-1', 'allocate 10.0.1.10 -t a', 'allocate 10.0.1.9 --metadata vrf=mine',
        'allocate 10.0.0.7 -k 3 -t a', 'allocate 10.0.0.1', 'release 10.0.0.1')
    check_equal([line.split()[0] for line in view(env, 'list')],
                ['IP', '10.0.0.7', '10.0.1.9', '10.0.1.10', '2001:db8::1'], 'the order')
    check_has(view(env, 'list --columns ip,vrf,metadata.vrf'), '10.0.1.9 default mine')
    for options in ('', '--all', '--at 8', '-t a', '--within 10.0.0.8/29', '--vrf default',
                    '--where status=released', '--where status!=allocated', '--where ip=10.0.0.8',
                    '--where network_id=net-2', '--where ip=10.0.0.8-10.0.1.9'):
        piped = env.ipam('list', '--columns', 'id', *options.split()).stdout
        check_equal(sorted(view(env, f'list --columns id {options}')), sorted(piped.splitlines()),
                    f'the rows of {options!r}')


@test()
def lists_of_ipv6_hosts_fit_80_columns(env: Environment) -> None:
    start_server(env)
    start = '2001:db8:aaaa:bbbb:cccc:dddd:eeee:'
    run(env, 'network add 2001:db8:aaaa:bbbb::/64', f'allocate {start}1000 -k 2 -H {"w" * 60}',
        f'reservation add {start}2000-{start}2fff -r printers')
    for command in 'list', 'list --all', 'list --subnets', 'reservation list net-1':
        lines = terminal_output(env, command.split(), 80).splitlines()
        check(max(map(len, lines)) <= 80 and re.match(start + '[12]000 ', lines[1]), str(lines))
        check(lines[-1].startswith('No room for End'), str(lines))


@test()
def search_ranks_the_beginning_of_an_address_first(env: Environment) -> None:
    start_server(env)
    run(env, 'network add 10.10.20.0/24', 'network add 10.20.0.0/24', 'allocate net-1',
        'allocate net-2')
    check_equal([line.split()[0] for line in view(env, 'search 10.20')[1:]],
                ['10.20.0.0/24', '10.20.0.1', '10.10.20.0/24', '10.10.20.1'], 'the ranking')
    check_equal(env.ipam('search', '10.20', '--columns', 'id').stdout.split()[1:],
                ['net-1', 'net-2', 'alloc-1', 'alloc-2'], 'the order in a pipe')


@test()
def help_example_of_a_dhcp_pool_makes_a_pool(env: Environment) -> None:
    start_server(env)
    run(env, 'network add 192.168.1.0/24 --tags dhcp')
    examples = env.ipam('reservation', 'add', '--help').stdout.partition('Examples')[2]
    example = next(line for line in examples.splitlines() if 'DHCP' in line)
    check_has(view(env, example.strip().removeprefix('ipam ')), 'Reservation added successfully',
              '192.168.1.200 - 192.168.1.220 DHCP pool reserved (res-1)')
    exported = env.ipam('export', '--format', 'kea').stdout
    check('192.168.1.200' in exported and '192.168.1.220' in exported, exported)
