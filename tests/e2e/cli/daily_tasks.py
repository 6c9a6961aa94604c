"""Tests everyday tasks that span several networks, with the CLI against a real server."""
import json

from cli.standalone import complains, start_server
from cli.terminal import in_pipe, on_terminal
from harness import check, check_equal, test

PLAN = """Site,VLAN,VLAN Name,Subnet,Description
York,,,10.30.0.0/16,York
York,10,MGMT,10.30.10.0/24,Switches
York,140,VOICE,10.30.14.0/24,Phones
"""


def write(env, name, text):
    with open(env.path(name), 'w', encoding='utf-8') as file:
        file.write(text)
    return name


def start_with_plan(env):
    _, client = start_server(env)
    env.ipam('import', write(env, 'plan.csv', PLAN))
    env.ipam('allocate', '10.30.14.0/24', '--ip', '10.30.14.77', '-H', 'desk', '--owner', 'sales')
    env.ipam('allocate', '10.30.14.0/24', '--ip', '10.30.14.9', '-H', 'lobby')
    return client


def as_json(env, *arguments):
    return json.loads(env.ipam(*arguments, '--output', 'json').stdout)


def addresses(env, *options):
    return [row['ip'] for row in as_json(env, 'list', '--subnets', *options)]


@test()
def previews_name_their_objects_and_hosts_move_in_one_write(env):
    start_with_plan(env)
    preview = in_pipe(env, 'release', '--where', 'owner=sales', '--dry-run')
    check(['alloc-1', '10.30.14.77', 'desk'] in preview, preview)
    preview = in_pipe(env, 'network', 'edit', '--where', 'vlan=10', '--add-tag', 'a', '--dry-run')
    check(['10.30.10.0/24', 'Switches'] == preview[-1][1:], preview)

    move = ('move', '10.30.14.0/24', '--to', '10.30.10.0/24', '--keep-offset')
    preview = in_pipe(env, *move, '--dry-run')
    check(['alloc-1', '10.30.14.77', '10.30.10.77', 'desk'] in preview, preview)
    check('--yes' in env.ipam(*move, expect=2).stderr, 'a whole network moved without a question')
    revision = as_json(env, *move, '--yes')['revision']
    check_equal(addresses(env), ['10.30.10.9', '10.30.10.77'], 'after the move')
    env.ipam('undo', str(revision))
    env.ipam('move', '10.30.14.77', '--to', '10.30.10.0/24')
    env.ipam('move', '10.30.14.9', '--to', '10.30.10.200')
    check_equal(addresses(env), ['10.30.10.1', '10.30.10.200'], 'after two single moves')
    check('not allocated' in env.ipam('move', '10.30.14.9', '--to', 'net-2', expect=1).stderr,
          'the move of a free address')


@test()
def hosts_leave_their_vrf_only_on_request(env):
    client = start_with_plan(env)
    client.post('/vrfs', {'name': 'blue'}, 201)
    network = client.post('/networks', {'cidr': '10.40.0.0/24', 'vrf': 'blue'}, 201).json()['id']
    host = client.post('/allocations', {'network_id': network, 'owner': 'lab'}, 201).json()['id']
    for hosts in (['10.40.0.0/24'], [host], ['--where', 'owner=lab']):
        for destination in ('10.30.10.0/24', '10.30.10.5'):
            move = ('move', *hosts, '--to', destination, '--dry-run')
            check('--to-vrf' in env.ipam(*move, expect=1).stderr, f'the advice of {move}')
            env.ipam(*move, '--to-vrf', 'default')
    mixed = env.ipam('move', host, '10.30.14.9', '--to', '10.30.10.0/24', expect=1).stderr
    check('several VRFs' in mixed, mixed)
    env.ipam('move', host, '--to', '10.40.0.9')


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
    env.ipam('release', '--where', 'discovery=unseen', '--yes')
    check_equal(addresses(env), ['10.30.10.1', '10.30.14.9'], 'after the release')


@test()
def searches_find_vlans_mentions_and_the_other_addresses_of_a_host(env):
    start_with_plan(env)
    found = env.ipam('search', 'VLAN', '140').stdout
    check('10.30.14.0/24' in found and 'VOICE' in found and '10.30.10.0' not in found, found)
    env.ipam('allocation', 'edit', '10.30.14.9', '--metadata', 'nat=198.51.100.7')
    check('lobby' in env.ipam('search', '198.51.100.7').stdout, 'the mention')
    check('lobby' not in env.ipam('search', '198.51.100.7', '--exact').stdout, 'with --exact')
    check_equal(as_json(env, 'search', '198.51.100.7')['results'], [], 'JSON without --broad')
    check_equal(len(as_json(env, 'search', '198.51.100.7', '--broad')['results']), 1, 'with it')

    env.ipam('network', 'add', '2001:db8::/64')
    env.ipam('allocate', '2001:db8::/64', '-H', 'desk')
    shown = env.ipam('address', 'show', '10.30.14.77').stdout
    check('Other addresses of this host: 2001:db8::1 (alloc-3)\n' in shown, shown)
    done = env.ipam('allocate', '10.30.14.0/24', '-H', 'front desk')
    check('no DNS record' in done.stderr, done.stderr)


@test()
def vlans_are_added_in_ranges_and_can_skip_vlan_1(env):
    start_with_plan(env)
    made = as_json(env, 'vlan', 'add', '3100-3102,3110', '--site', 'York', '--name', 'c-{vid}')
    check_equal([vlan['name'] for vlan in made], ['c-3100', 'c-3101', 'c-3102', 'c-3110'], 'names')
    env.ipam('vlan', 'add', '3098-3100', '--site', 'York', expect=1)
    check_equal(as_json(env, 'vlan', 'list', '--vid', '3098'), [], 'after a conflict')
    env.ipam('vlan', 'add', '5-2', expect=2)

    env.ipam('label', 'add', 'vlan_group', 'narrow', '--vid-ranges', '1,50-59')
    for options, vid in ((['--site', 'York'], 2), (['--site', 'New'], 2), ([], 2),
                         (['--group', 'narrow'], 50), (['--range', '1-9'], 3)):
        check_equal(as_json(env, 'vlan', 'add', '--skip-vlan-1', *options)['vid'], vid, options)
    check_equal(as_json(env, 'vlan', 'add', '--site', 'York')['vid'], 1, 'without the option')
    env.ipam('vlan', 'edit', '140', '--tags', 'a,b')
    env.ipam('vlan', 'edit', '140', '--add-tag', 'c', '--remove-tag', 'a')
    check_equal(as_json(env, 'vlan', 'show', '140')['tags'], ['b', 'c'], 'the tags')


@test()
def sites_are_imported_merged_and_summarized(env):
    start_with_plan(env)
    sheet = write(env, 'sites.csv',
                  'Site,Address,Contact\nYork,1 Gate St,Front desk\nHull,2 Quay,\n')
    preview = env.ipam('import', sheet, '--dry-run').stdout
    check('metadata.address: 1 Gate St' in preview, preview)
    env.ipam('import', sheet)
    env.ipam('import', write(env, 'hosts.csv', 'Site,Address\nYork,10.30.10.5\nHull,10.30.10.6\n'))
    check_equal(len(addresses(env, '10.30.10.0/24')), 2, 'hosts with the same header')

    added = env.ipam('network', 'add', '10.31.0.0/24', '--site', 'york', '--vlan', '140')
    check('only in case' in added.stderr, added.stderr)
    refused = env.ipam('label', 'rename', 'site', 'york', 'York', expect=1)
    check('ipam label merge' in refused.stderr, refused.stderr)
    check('Networks: 1' in env.ipam('label', 'merge', 'site', 'york', 'York', '--dry-run').stdout,
          'the preview of the merge')
    env.ipam('label', 'merge', 'site', 'york', 'York')
    site = as_json(env, 'site', 'show', 'YORK')
    check_equal((site['metadata']['contact'], len(site['networks']), site['totals']['ipv4_total']),
                ('Front desk', 4, 3 * 254), 'the site')
    shown = in_pipe(env, 'site', 'show', 'York')
    check(['140', 'VOICE', 'active', '2'] in shown, shown)
    check_equal(in_pipe(env, 'totals')[1], ['York', '4', '2', '762', '4', '758', '0.5%', '0', '0'],
                'the totals')


@test()
def full_links_can_be_omitted_and_ipv6_is_counted_in_64s(env):
    start_with_plan(env)
    env.ipam('network', 'add', '10.30.0.0/30')
    env.ipam('allocate', '10.30.0.0/30')
    check_equal([row['cidr'] for row in as_json(env, 'network', 'fullest', '--host-networks')],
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
def dns_and_dhcp_have_their_own_status(env):
    _, client = start_server(env)
    client.request('PUT', '/services/ns1', {'kind': 'dns', 'state': 'ok'})
    client.request('PUT', '/services/kea', {'kind': 'dhcp', 'state': 'failing',
                                            'messages': ['reload failed']})
    check_equal([row['name'] for row in as_json(env, 'dns', 'status', '--check')], ['ns1'], 'DNS')
    check('reload failed' in env.ipam('dhcp', 'status', '--check', expect=1).stdout, 'DHCP')


@test()
def a_table_becomes_a_workbook_that_imports_without_changes(env):
    _, client = start_server(env)
    env.ipam('network', 'add', '10.30.14.0/24', '-d', '=SUM(A1)', '--metadata', 'phone=+44 20 7946')
    table = ("\ufeffipam_type,cidr,vrf,description,phone,used,free\r\n"
             "network,10.30.14.0/24,default,'=SUM(A1),'+44 20 7946,0.4,253\r\n")
    with open(env.path('table.xlsx'), 'wb') as file:
        file.write(client.request('POST', '/export/xlsx', table.encode()).body)
    report = as_json(env, 'import', 'table.xlsx', '--on-conflict', 'update', '--dry-run')
    check_equal([row['outcome'] for row in report['rows']], ['unchanged'], report)


@test()
def hosts_get_the_next_addresses_of_a_reservation(env):
    start_server(env)
    env.ipam('network', 'add', '10.1.0.0/24')
    env.ipam('reservation', 'add', 'net-1', '10.1.0.50', '10.1.0.51', '--reason', 'Printers')
    allocate = ('allocate', '10.1.0.0/24', '--reservation')
    check_equal([as_json(env, *allocate, name)['ip'] for name in ('printers', 'res-1')],
                ['10.1.0.50', '10.1.0.51'], 'the addresses')
    for name, error in (('printers', 'no available IP'), ('phones', 'reservation not found')):
        check(error in env.ipam(*allocate, name, expect=1).stderr, name)


@test()
def removing_a_missing_metadata_key_warns(env):
    _, client = start_server(env)
    env.ipam('network', 'add', '10.1.0.0/24', '--site', 'Leeds', '--vlan', '7')
    env.ipam('allocate', 'net-1')
    reservation = client.post('/networks/net-1/reservations', {'start': '10.1.0.8'}).json()
    for command in ('network edit net-1', 'allocation edit alloc-1', 'label edit site Leeds',
                    'vlan edit vlan-1', f'reservation edit net-1 {reservation["id"]}'):
        done = env.ipam(*command.split(), '--metadata', 'servers=a,b')
        check("no metadata key 'b'" in done.stderr, f'{command}: {done.stderr}')
        check_equal(env.ipam(*command.split(), '--metadata', 'servers').stderr, '', command)


@test()
def vlan_edit_changes_all_vlans_that_match(env):
    start_server(env)
    for site in ('York', 'Leeds'):
        env.ipam('vlan', 'add', '10-12', '--site', site)
    edit = ('vlan', 'edit', '--role', 'voice', '--add-tag', 'new', '--where', 'site=York vid>10')
    complains(env.ipam(*edit, expect=None), 2, 'pass --yes to update 2')
    complains(env.ipam(*edit, '--site', 'Leeds', expect=None), 2, '--new-site')
    check_equal(as_json(env, *edit, '--dry-run')['count'], 2, 'the preview')
    check_equal(as_json(env, *edit, '--where', 'vid=99', '--yes')['count'], 0, 'no match')
    check_equal(as_json(env, 'vlan', 'list', '--tag', 'new'), [], 'the VLANs before the change')
    env.ipam(*edit, '--yes')
    changed = as_json(env, 'vlan', 'list', '--tag', 'new', '--role', 'voice')
    check_equal([one['id'] for one in changed], ['vlan-2', 'vlan-3'], 'the changed VLANs')


@test()
def allocate_names_a_subnet_that_lacks_the_site_of_its_container(env):
    start_server(env)
    env.ipam('network', 'add', '10.1.0.0/16', '--site', 'London', '--status', 'container')
    env.ipam('network', 'add', '10.1.1.0/24', '--site', 'Paris')
    env.ipam('network', 'add', '10.1.2.0/24')
    complains(env.ipam('allocate', '--where', 'site=London', expect=None), 1,
              '10.1.2.0/24 does not match, because it has no site of its own')
    env.ipam('network', 'edit', '10.1.2.0/24', '--site', 'London')
    env.ipam('allocate', '--where', 'site=London')
