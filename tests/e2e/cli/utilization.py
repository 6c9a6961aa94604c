"""Tests how commands report full networks and free space."""
from cli.steps import start_with_plan
from harness import check, check_equal, test
from harness.commands import ipam_json
from harness.terminal import in_pipe, on_terminal


@test()
def full_links_can_be_omitted_and_ipv6_is_counted_in_64s(env):
    start_with_plan(env)
    env.ipam('network', 'add', '10.30.0.0/30')
    env.ipam('allocate', '10.30.0.0/30')
    check_equal([row['cidr'] for row in ipam_json(env, 'network', 'fullest', '--host-networks')],
                ['10.30.14.0/24'], 'the networks for hosts')
    env.ipam('network', 'add', '2001:db8::/48')
    env.ipam('network', 'carve', '2001:db8::/48', '-p', '56')
    check_equal(in_pipe(env, 'network', 'free', '2001:db8::/48')[1], ['2001:db8:0:100::/56'],
                'in a pipe')
    check_equal(on_terminal(env, 'network', 'free', '2001:db8::/48')[1],
                ['2001:db8:0:100::/56', '256'], 'the first free block')
    check_equal(in_pipe(env, 'stats', '2001:db8::/48', '--in-64s')[1][1:8],
                ['65536', '/64s', '0', '65280', '/64s', '256', '/64s'], 'the statistics')
    check(any(row[-2:] == ['(32768', '/64s)'] for row in on_terminal(env, 'tree')), 'tree')
