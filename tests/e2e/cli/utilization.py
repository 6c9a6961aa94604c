"""Tests how commands report full networks and free space."""
from cli.steps import start_with_plan
from harness import check, check_equal, check_has, test
from harness.commands import complains, ipam_json
from harness.preloads import own_wall_clock
from harness.servers import start_server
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


@test()
def a_sold_out_container_is_listed_and_raises_the_alert(env):
    server, _ = start_server(env)
    sites = {'192.0.2.0/26': 'Sold', '10.1.0.0/22': 'Divided', '10.2.0.0/24': 'New'}
    for cidr, site in sites.items():
        env.ipam('network', 'add', cidr, '--status', 'container', '--site', site)
    env.ipam('network', 'carve', '10.1.0.0/22', '-p', '24', '--count', '4')
    clock = own_wall_clock(env)
    for day, count in enumerate((4, 3, 1), 1):
        server.stop()
        env.variables.update(clock, FAKETIME=f'+{day}d')
        server, client = start_server(env)
        env.ipam('network', 'carve', '192.0.2.0/26', '-p', '29', '--count', str(count))
    env.ipam('network', 'split', '10.1.0.0/24', '-p', '25')

    for line in ('network list --where capacity=low', 'network fullest'):
        check_equal([one['cidr'] for one in ipam_json(env, *line.split())], ['192.0.2.0/26'], line)
    states = [line for line in client.get('/metrics').body.decode().splitlines()
              if line.startswith('ipam_network_capacity_state{')]
    check_equal(states, ['ipam_network_capacity_state{network="net-1",cidr="192.0.2.0/26",'
                         'vrf="default",supply="subnets"} 3'], 'the series of the alert')
    complains(env.ipam('network', 'carve', '10.1.0.0/22', '-p', '24', expect=1), 1,
              'set a threshold with `ipam network edit NETWORK --threshold PERCENT')
    refusal = env.ipam('network', 'carve', '192.0.2.0/26', '-p', '29', expect=1).stderr
    check('alert' not in refusal, refusal)
    check_equal(env.ipam('totals', '--columns', 'site,unassigned', '-o', 'csv').stdout.split(),
                ['Site,Unassigned', 'Divided,0', 'New,256', 'Sold,0'], 'the totals')
    check_has(env.ipam('site', 'show', 'New', '-o', 'wide').stdout, '256 IPv4 addresses')


@test()
def piped_tables_name_a_network_without_a_description(env):
    start_server(env)
    env.ipam('network', 'add', '10.0.0.0/24', '--site', 'York', '--metadata', 'name=Office')
    env.ipam('allocate', '10.0.0.0/24')
    for line in ('network list', 'network list --columns description', 'network fullest',
                 'site show York', 'search 10.0.0.0/24 --columns description'):
        for view in (on_terminal, in_pipe):
            check(any('Office' in row for row in view(env, *line.split())), f'{line} lacks it')
    check('Office' not in env.ipam('network', 'list', '--columns', 'cidr,description', '-o',
                                   'csv').stdout, 'an import of this CSV would store the name')


@test()
def import_ignores_the_figures_in_exports_of_the_web_ui(env):
    _, client = start_server(env)
    for text in ('cidr,used,free,ipam_type,capacity_shown\n'
                 '10.0.1.0/24,52.4,121,network,57 of 60 DHCP addresses\n',
                 'cidr,used,free,ipam_type\n10.0.2.0/24,57 of 60 DHCP addresses,3,network\n',
                 'name,networks,ipv4_unassigned,running_out,ipam_type,ipam_kind\n'
                 'York,2,256,1,label,site\n'):
        with open(env.path('export.csv'), 'w', encoding='utf-8') as file:
            file.write(text)
        env.ipam('import', 'export.csv', '--strict')
    stored = client.get('/networks').json() + client.get('/labels?kind=site').json()
    check_equal([one.get('metadata', {}) for one in stored], [{}, {}, {}], 'the metadata')
