"""Tests networks that start like an existing one (`like` and `--like`)."""
import concurrent.futures
import ipaddress
import itertools
import json
import threading

from harness import check, check_equal, test
from harness.clusters import Cluster
from harness.commands import EXIT_USAGE, result_of
from harness.demo import start_demo
from harness.dhcp_lab import Lab
from harness.load import same_on_all
from harness.sample_data import mac
from harness.servers import start_server
from harness.terminal import terminal_output

SETTINGS = ('status', 'tags', 'strategy', 'quarantine_seconds', 'threshold_percent', 'pool')
COPIES, ALLOCATORS = 20, 6


def use_demo(env):
    client = start_demo(env)[1]
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    return client


def networks_in(client, block):
    found = client.get(f'/networks?vrf=default&within={block}').json()
    return sorted(found, key=lambda one: ipaddress.ip_network(one['cidr']))


def layout_of(client, block):
    """Returns what a copy shares with its model. Addresses are offsets from the block's start."""
    def offset(address):
        return address and int(ipaddress.ip_address(address)) - int(ipaddress.ip_network(block)[0])
    layout = []
    for network in networks_in(client, block):
        start, length = network['cidr'].split('/')
        metadata = network.get('metadata', {})
        layout.append({
            'place': (offset(start), length), 'gateway': offset(network.get('gateway')),
            'description': network['cidr'] != block and network['description'],
            **{name: network.get(name) for name in SETTINGS},
            **{key: metadata.get(key) for key in ('vlan', 'role', 'environment')},
            'reservations': [
                (offset(one['start']), offset(one['end']), one['reason'], one['tags'])
                for one in client.get(f'/networks/{network["id"]}/reservations').json()]})
    return layout


@test()
def copy_of_london_serves_dhcp_and_can_be_undone(env):
    lab = Lab(env, 'kea-dhcp4')
    env.run('ip address flush dev lan'.split())
    env.run('ip address add 10.40.20.1/24 dev lan'.split())
    client = use_demo(env)
    env.ipam('network', 'edit', '10.10.20.0/24', '--add-tag', 'dhcp')

    def plan():
        return [client.get('/networks').json(), client.get('/vlans').json(),
                layout_of(client, '10.0.0.0/8')]
    before, revisions = plan(), []
    for block, model in (('10.40.0.0/16', '10.10.0.0/16'),
                         ('2001:db8:40::/48', '2001:db8:10::/48')):
        copy = result_of(env, f'network add {block} --like {model} --site Leeds')
        revisions.append(copy['revision'])
        check_equal(len(layout_of(client, block)), 5, f'networks in {block}')
        check_equal(layout_of(client, block), layout_of(client, model), f'the tree of {block}')
        check_equal({one['metadata']['site'] for one in networks_in(client, block)}, {'Leeds'},
                    'sites')
        check_equal(client.get(f'/allocations?within={block}').json(), [], 'hosts')
    check_equal([(one['vid'], one['name'], sorted(network['cidr'] for network in one['networks']))
                 for one in client.get('/vlans?group=Leeds').json()],
                [(vid, name, [f'10.40.{vid}.0/24', f'2001:db8:40:{vid}::/64']) for vid, name in
                 ((10, 'servers'), (20, 'office'), (30, 'voice'), (99, 'management'))], 'VLANs')

    env.ipam(*lab.configure_kea(), '--once')
    lab.start_kea()
    check_equal(lab.lease(mac(1)), '10.40.20.180 10.40.20.1', 'the lease and its router')

    for revision in reversed(revisions):
        env.ipam('undo', str(revision))
    check_equal(plan(), before, 'the networks, reservations and VLANs after the undo')
    for ip in ('10.40.20.179', '10.40.20.180', '10.40.30.239'):
        check_equal(client.get(f'/addresses/{ip}').json()['status'], 'free', ip)


@test()
def copy_commands_send_only_the_given_options(env):
    client = use_demo(env)
    env.ipam('network', 'edit', '10.10.20.0/24', '--tags', 'dhcp', '--threshold', '80')
    [floor] = result_of(env, 'network carve 10.10.0.0/16 --like 10.10.20.0/24 --vlan 21 '
                             '--description "Second floor"')
    [model], [copy] = layout_of(client, '10.10.20.0/24'), layout_of(client, floor['cidr'])
    check_equal(copy, {**model, 'vlan': '21'}, 'the second floor')
    bare = result_of(env, "network add 10.10.50.0/24 --like 10.10.20.0/24 --tags '' --gateway '' "
                          "--quarantine 0 --threshold 0 --vlan 0")
    check_equal([name for name in ('tags', 'gateway', 'quarantine_seconds', 'threshold_percent')
                 if bare.get(name)], [], 'settings that were not cleared')
    check('--like' in env.ipam('network', 'carve', '10.0.0.0/8', expect=EXIT_USAGE).stderr, 'usage')

    order = 'network carve 10.0.0.0/8 --like 10.10.0.0/16 --site Leeds --description Leeds'
    piped = env.ipam(*order.split()).stdout.splitlines()
    check_equal(piped[0], 'Networks added successfully', 'the piped message')
    check_equal([line.split()[1] for line in piped[1:]], ['CIDR', '10.0.0.0/16'], 'the piped list')
    reused = terminal_output(env, [*order.split(), '--reuse'], 80)
    check(reused.startswith('Existing networks reused') and '10.0.0.0/16' in reused, reused)
    env.ipam(*'network add 10.40.0.0/16 --like 10.10.0.0/16 --site Leeds --dry-run'.split())
    check_equal(networks_in(client, '10.40.0.0/16'), [], 'networks after a dry run')


@test()
def copy_preview_shows_tags_and_metadata(env):
    start_server(env)
    for line in ('network add 10.10.20.0/24 --site London --tags dhcp,london --metadata '
                 'dhcp.dns=10.10.1.53,dhcp.ntp=10.10.1.123,role=office,vpc=vpc-1',
                 'reservation add 10.10.20.0/24 10.10.20.10 10.10.20.99 --tags dhcp,phones '
                 '--metadata dhcp.lease=600'):
        env.ipam(*line.split())
    order = 'network add 10.40.20.0/24 --like 10.10.20.0/24 --site Leeds --dry-run'
    check_equal(terminal_output(env, order.split(), 60).splitlines()[1:],
                ['10.40.20.0/24  site Leeds',
                 '├─ tags: dhcp, london; dhcp.dns: 10.10.1.53',
                 '├─ dhcp.ntp: 10.10.1.123; role: office',
                 '└─ DHCP pool 10.40.20.10-10.40.20.99',
                 '   └─ tags: phones; dhcp.lease: 600'], 'the preview')


@test()
def copy_without_a_site_is_advised_to_start_again(env):
    client = use_demo(env)
    env.ipam('network', 'add', '10.40.0.0/15', '--site', 'Rome')
    order = 'network add 10.40.0.0/16 --like 10.10.0.0/16'.split()
    note = env.ipam(*order).stderr
    check('undo the copy and repeat it with --site Rome' in note, note)
    env.ipam('undo', str(networks_in(client, '10.40.0.0/16')[0]['revision']))
    env.ipam(*order, '--site', 'Rome')
    check_equal(len(client.get('/vlans?group=Rome').json()), 4, 'VLANs')


@test()
def concurrent_copies_never_overlap_or_leak_a_reserved_address(env):
    cluster = Cluster(env).form().start()
    first = cluster.leader()
    parent = first.post('/networks', {'cidr': '10.0.0.0/16', 'status': 'container'}).json()['id']
    # Each copy has three addresses for hosts, so the clients are always waiting for the next one.
    model = first.post('/networks', {'cidr': '192.168.0.0/28', 'gateway': 'first', 'tags': ['lan'],
                                     'vrf': first.post('/vrfs', {'name': 'models'}).json()['id']})
    for start, end, tags in (2, 5, []), (9, 14, ['dhcp']):
        first.post(f'/networks/{model.json()["id"]}/reservations',
                   {'start': f'192.168.0.{start}', 'end': f'192.168.0.{end}', 'tags': tags})
    start, copied = threading.Barrier(COPIES + ALLOCATORS), threading.Event()

    def copy(node):
        start.wait()
        return node.post(f'/networks/{parent}/subnets', {'like': '192.168.0.0/28'}).json()[0]

    def allocate(node):
        addresses = []
        with node.connected() as client:
            for attempt in itertools.count():
                is_last = copied.is_set()
                response = client.request('POST', '/allocations',
                                          {'where': {'vrf': 'default', 'tag': 'lan'}})
                if attempt == 0:
                    start.wait()
                if response.status == 201:
                    addresses.append(ipaddress.ip_address(response.json()['ip']))
                    continue
                check(response.reason() in ('NETWORK_NOT_FOUND', 'NETWORK_FULL'), response)
                if is_last:
                    return addresses
    nodes = itertools.cycle(cluster.nodes)
    with concurrent.futures.ThreadPoolExecutor(COPIES + ALLOCATORS) as pool:
        clients = [pool.submit(allocate, next(nodes)) for _ in range(ALLOCATORS)]
        try:
            copies = list(pool.map(copy, itertools.islice(nodes, COPIES)))
        finally:
            copied.set()
    blocks = sorted(ipaddress.ip_network(one['cidr']) for one in copies)
    check_equal(blocks, list(ipaddress.ip_network('10.0.0.0/16').subnets(12))[:COPIES], 'copies')
    check_equal(sorted(ip for client in clients for ip in client.result()),
                [block[offset] for block in blocks for offset in (6, 7, 8)], 'allocated addresses')
    check_equal(len(json.loads(same_on_all(cluster.nodes, '/allocations'))), 3 * COPIES, 'hosts')
