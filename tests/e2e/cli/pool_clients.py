"""Tests what the CLI says about the clients of a DHCP pool, about blocks and about gateways."""
import time

from harness import Environment, check, check_equal, check_has, test
from harness.commands import hints_in, ipam_json, ipam_line, observe


@test()
def the_clients_of_a_pool_appear_in_a_report_and_before_a_deletion(env: Environment) -> None:
    env.ipam('network', 'add', '10.8.0.0/16')
    env.ipam('network', 'add', '10.8.0.0/24')
    env.ipam('reservation', 'add', '10.8.0.100-10.8.0.119', '--tags', 'dhcp')
    observe(env, [f'{int(time.time()) + 3600} 02:00:00:00:00:{n:02x} 10.8.0.{n} pc-{n} *'
                  for n in range(100, 119)])
    for form in ('table', 'csv'):
        check_has(env.ipam('network', 'fullest', '--output', form).stdout, '19 of 20 DHCP')
    env.ipam('reservation', 'delete', 'net-2', 'res-1')
    env.ipam('undo', str(ipam_json(env, 'history', '--limit', '1')[0]['revision']))
    delete = ('network', 'delete', '10.8.0.0/24')
    kept = env.ipam(*delete, '--keep-allocations', '--dry-run').stderr
    check('clients were' not in kept, kept)
    for options in (['--dry-run'], []):
        check_has(env.ipam(*delete, *options).stderr, '19 clients were recently seen',
                  'leave a DHCP pool')


@test()
def a_gateway_at_either_end_of_a_network_gets_a_warning(env: Environment) -> None:
    check_has(env.ipam('network', 'add', '10.1.0.0/24', '--gateway', '10.1.0.0').stderr,
              'is the network address of 10.1.0.0/24')
    check_has(env.ipam('network', 'edit', '10.1.0.0/24', '--gateway', '10.1.0.255').stderr,
              'is the broadcast address')
    for cidr, gateway in (('10.2.0.0/31', '10.2.0.0'), ('2001:db8::/64', '2001:db8::')):
        printed = env.ipam('network', 'add', cidr, '--gateway', gateway).stderr
        check('cannot use' not in printed, printed)


def check_pools(env: Environment, used: int, size: int) -> None:
    supplies = ipam_json(env, 'stats', 'net-1')['capacity']['supplies']
    pools, = (one for one in supplies if one['kind'] == 'dhcp')
    check_equal((pools['used'], pools['size']), (used, size), 'the pools')


@test()
def a_peak_loses_what_has_left_the_pools(env: Environment) -> None:
    env.ipam('network', 'add', '10.8.0.0/24')
    env.ipam('reservation', 'add', '10.8.0.100-10.8.0.119', '--tags', 'dhcp')
    for last in range(115, 120):
        env.ipam('allocate', f'10.8.0.{last}', '--force')
    observe(env, [f'{int(time.time()) + 3600} 02:00:00:00:00:{n:02x} 10.8.0.{n} pc-{n} *'
                  for n in range(100, 106)])
    check_pools(env, 11, 20)
    env.ipam('reservation', 'edit', 'net-1', 'res-1', '--end', '10.8.0.114', '--force')
    check_pools(env, 6, 15)
    for used, size in ((11, 20), (6, 15)):
        env.ipam('undo', str(ipam_json(env, 'history', '--limit', '1')[0]['revision']))
        check_pools(env, used, size)
    check_has(env.ipam('reservation', 'delete', 'res-1', expect=2).stderr, 'needs NETWORK and')
    env.ipam('reservation', 'delete', 'net-1', 'res-1', '--force')
    env.ipam('undo', str(ipam_json(env, 'history', '--limit', '1')[0]['revision']))
    check_pools(env, 6, 15)
    env.ipam('reservation', 'delete', 'net-1', 'res-2', '--force')
    env.ipam('reservation', 'add', '10.8.0.200-10.8.0.205', '--tags', 'dhcp')
    check_pools(env, 0, 6)


@test()
def commands_for_a_block_point_to_its_subnets(env: Environment) -> None:
    for cidr in ('10.8.0.0/16', '10.8.1.0/24', '10.9.0.0/24'):
        env.ipam('network', 'add', cidr)
    env.ipam('allocate', '10.8.1.5')
    observe(env, [f'10.8.{n}.7 dev eth0 lladdr 02:00:00:00:00:1{n} REACHABLE' for n in (0, 1)])
    check_has(env.ipam('observation', 'list', '10.8.0.0/16').stderr, 'Add --subnets')
    check_has(env.ipam('move', '10.8.0.0/16', '--to', '10.9.0.0/24', '--yes', expect=1).stderr,
              '--where within=10.8.0.0/16')
    env.ipam('move', '--where', 'within=10.8.0.0/16', '--to', '10.9.0.0/24', '--yes')
    check_has(env.ipam('list', '10.9.0.0/24').stdout, '10.9.0.1')
    refusal = env.ipam('list', '--where', 'discovery=unknown', expect=1).stderr
    check_has(ipam_line(env, hints_in(refusal, 'observation list')[0].removeprefix('ipam ')).stdout,
              '10.8.1.7')


@test()
def a_second_network_and_an_unknown_dns_key_get_advice(env: Environment) -> None:
    check_has(env.ipam('network', 'add', '10.8.0.0/24', '--metadata', 'dns.domian=a.test').stderr,
              'the known keys are')
    check_has(env.ipam('network', 'add', '10.8.0.0/24', expect=1).stderr, 'another VRF (--vrf)')
    env.ipam('vrf', 'add', 'blue')
    env.ipam('network', 'add', '10.8.0.0/24', '--vrf', 'blue')


@test()
def where_knows_a_custom_field_by_its_label(env: Environment) -> None:
    env.ipam('field', 'add', 'sec', '--label', 'Zone', '--for', 'allocation')
    env.ipam('network', 'add', '10.8.0.0/24')
    for zone in ('lan', 'dmz'):
        env.ipam('allocate', '10.8.0.0/24', '--metadata', f'sec={zone}')
    check_equal([one['ip'] for one in ipam_json(env, 'list', '--where', 'Zone=dmz')], ['10.8.0.2'],
                'the hosts')
