"""Tests that every path of a write gives the same warning about a probable mistake."""
import http.client
import itertools
import json
from collections import namedtuple

from harness import check, check_equal, test
from harness.clusters import Cluster
from harness.servers import start_server

MAC, SEEN_MAC = '02:00:00:00:00:01', '02:00:00:00:00:02'
POOL = {'start': '10.0.0.40', 'end': '10.0.0.59'}
NETBOX_POOL = {'start_address': '10.0.0.40/24', 'end_address': '10.0.0.59/24',
               'tags': [{'name': 'dhcp'}]}
Reply = namedtuple('Reply', 'status reasons texts revision')
# `alone` is the request without a transaction. `operations` are those of the transaction.
Write = namedtuple('Write', 'alone operations bulk netbox cli', defaults=(None,) * 5)


def set_up(client):
    client.post('/vlans', {'vid': 60, 'name': 'voice', 'metadata': {'site': 'Leeds'}})
    for cidr, more in (('10.0.0.0/24', {'gateway': '10.0.0.1', 'tags': ['dhcp'], 'vlan': 60,
                                        'metadata': {'site': 'Leeds'}}),
                       ('10.0.1.0/24', {}), ('10.0.2.0/24', {}), ('10.0.3.0/24', {})):
        client.post('/networks', {'cidr': cidr, **more})
    for fields in ({'ip': '10.0.0.10', 'mac': MAC, 'hostname': 'printer'},
                   {'ip': '10.0.0.50', 'hostname': 'nas'},
                   {'ip': '10.0.1.10', 'mac': MAC, 'network_id': 'net-2'},
                   {'ip': '10.0.1.11', 'mac': SEEN_MAC, 'network_id': 'net-2'},
                   {'ip': '10.0.0.70'}):
        client.post('/allocations', {'network_id': 'net-1', **fields})
    for fields in ({'start': '10.0.0.100', 'end': '10.0.0.199', 'tags': ['dhcp']},
                   {'start': '10.0.0.70', 'end': '10.0.0.79'}):
        client.post('/networks/net-1/reservations', fields)
    client.post('/observations', {'trust': True, 'hosts': [
        {'ip': ip, 'mac': SEEN_MAC} for ip in ('10.0.0.20', '10.0.0.150')]}, 200)


def send(client, method, path, body=None, headers=None):
    """Unlike Client, this returns all of the repeated headers."""
    connection = http.client.HTTPConnection(client.host, client.port)
    connection.request(method, path if path.startswith('/api/') else '/api/v1' + path,
                       json.dumps(body) if body else None,
                       {'Content-Type': 'application/json', **(headers or {})})
    response = connection.getresponse()
    content = response.read()
    connection.close()
    check(response.status < 300, f'{method} {path} {body}: {content!r}')
    warnings = response.headers.get_all('Warning', [])
    reasons = [one.split('=') for one in response.headers.get_all('X-Ipam-Warning-Reason', [])]
    return Reply(response.status, [reason for _, reason in reasons],
                 [json.loads(warnings[int(index)][6:]) for index, _ in reasons],
                 response.headers['X-Ipam-Undo-Revision'])


def allocate(**fields):
    body = {'network_id': 'net-1', **fields}
    return Write(('POST', '/allocations', body), [{'op': 'allocation.create', **body}])


def edit(kind, path, **fields):
    target = path.rsplit('/', 1)[1]
    return Write(('PATCH', path, fields), [{'op': f'{kind}.update', 'id': target, **fields}],
                 None if 'cidr' in fields else
                 {'op': f'{kind}.update', 'ids': [target], 'set': fields})


def edit_host(number, **fields):
    return edit('allocation', f'/allocations/alloc-{number}', **fields)


def edit_network(number, **fields):
    return edit('network', f'/networks/net-{number}', **fields)


def edit_range(number, **fields):
    return edit('reservation', f'/networks/net-1/reservations/res-{number}', **fields)


def reserve(**fields):
    return Write(('POST', '/networks/net-1/reservations', fields),
                 [{'op': 'reservation.create', 'network_id': 'net-1', **fields}])


def move(number, ip, **fields):
    return Write(bulk={'op': 'allocation.move', 'ids': [f'alloc-{number}'], 'network_id': 'net-1',
                       'ip': ip, **fields})


def together(*writes):
    return Write(operations=[one for write in writes for one in write.operations])


def operation(op, target, **fields):
    return Write(operations=[{'op': op, 'id': target, **fields}])


def netbox(method, path, **fields):
    return Write(netbox=(method, f'/api/ipam/{path}/', fields))


WARNINGS = {
    ('GATEWAY_ADDRESS', '10.0.0.1 is the gateway of 10.0.0.0/24.'): [
        allocate(ip='10.0.0.1'), allocate(ip='10.0.0.1', count=2), move(2, '10.0.0.1'),
        netbox('POST', 'ip-addresses', address='10.0.0.1/24'),
        Write(cli='allocate 10.0.0.1'), Write(cli='move 10.0.0.50 --to 10.0.0.1')],
    ('DUPLICATE_MAC', 'is already used by 10.0.0.10 (printer).'): [
        allocate(mac=MAC), allocate(metadata={'mac': '0200.0000.0001'}), edit_host(2, mac=MAC),
        move(3, '10.0.0.30'),
        together(edit_host(2, description='NAS'), operation('allocation.update', '$0.id', mac=MAC)),
        netbox('POST', 'ip-addresses', address='10.0.0.30/24', custom_fields={'mac': MAC}),
        Write(cli=f'allocate 10.0.0.30 --mac {MAC}')],
    ('MAC_IN_POOL', 'also has 10.0.0.150 in a DHCP pool'): [
        allocate(ip='10.0.0.20', mac=SEEN_MAC), move(4, '10.0.0.20'),
        netbox('POST', 'ip-addresses', address='10.0.0.20/24', custom_fields={'mac': SEEN_MAC}),
        Write(cli='adopt 10.0.0.20'), Write(cli='adopt 10.0.0.0/24 --all')],
    ('HOST_IN_POOL', 'pool 10.0.0.40-10.0.0.59 covers a host without a MAC address: 10.0.0.50'): [
        reserve(**POOL, tags=['dhcp']), edit_range(1, **POOL, force=True),
        netbox('POST', 'ip-ranges', **NETBOX_POOL),
        Write(cli='reservation add 10.0.0.40-10.0.0.59 --tags dhcp')],
    ('HOST_IN_POOL', 'pool 10.0.0.70-10.0.0.79 (Guests) covers'): [
        edit_range(2, tags=['dhcp'], reason='Guests')],
    ('HOST_IN_POOL', 'pool 10.0.0.100-10.0.0.199 covers'): [
        allocate(ip='10.0.0.120', force=True), allocate(ip='10.0.0.98', count=4, force=True),
        move(2, '10.0.0.120', force=True), netbox('POST', 'ip-addresses', address='10.0.0.120/24'),
        Write(cli='allocate 10.0.0.120 --force')],
    ('GATEWAY_ADDRESS', 'is the address of the host 10.0.1.10'): [
        edit_network(2, gateway='10.0.1.10'), Write(cli='network edit net-2 --gateway 10.0.1.10'),
        Write(cli='network add 10.0.1.8/29 --gateway 10.0.1.10')],
    ('NESTED_NETWORK', '10.0.0.0/23 makes 10.0.1.0/24 its subnet, although it has hosts.'): [
        edit_network(1, cidr='10.0.0.0/23'), netbox('PATCH', 'prefixes/1', prefix='10.0.0.0/23'),
        Write(cli='network edit net-1 --cidr 10.0.0.0/23')],
    ('LEAVES_VLAN', '10.0.0.0/24 leaves VLAN 60 in Leeds (voice) for a new VLAN 60 in York'): [
        edit_network(1, metadata={'site': 'York'}), Write(cli='network edit net-1 --site York')],
    ('LEAVES_VLAN', 'and has no VLAN afterwards'): [edit_network(1, metadata=None)],
}

HARMLESS = [
    allocate(), allocate(mac='02:00:00:00:00:09'), allocate(network_id='net-3', mac=MAC),
    allocate(hostname='printer', mac=MAC, reuse=True), allocate(reservation_id='res-1'),
    allocate(ip='10.0.0.71', force=True), allocate(ip='10.0.0.150', mac=SEEN_MAC, force=True),
    allocate(ip='10.0.0.21', mac=SEEN_MAC),
    allocate(ip='10.0.0.20', mac=SEEN_MAC, metadata={'dhcp.sync': 'off'}),
    together(edit_network(1, metadata={'dhcp.sync': 'off'}),
             allocate(ip='10.0.0.20', mac=SEEN_MAC)),
    move(1, '10.0.0.30'), together(edit_host(2, mac=MAC), edit_host(1, mac=None)),
    together(allocate(ip='10.0.0.1'), operation('allocation.release', '$0.id')),
    reserve(**POOL), reserve(start='10.0.0.5', end='10.0.0.15', tags=['dhcp']),
    together(reserve(**POOL, tags=['dhcp']), edit_host(2, mac='02:00:00:00:00:09')),
    edit_network(3, cidr='10.0.2.0/23'), edit_network(1, vlan=61)._replace(bulk=None),
    edit_network(1, vlan=None)._replace(bulk=None),
    edit_network(1, vlan='vlan-1', metadata={'site': 'York'}),
    together(edit_network(1, metadata={'site': 'York'}),
             edit_network(1, metadata={'site': 'Leeds'})),
]

# These follow the writes that create the conditions, and leave the conditions as they are.
MISTAKES = together(allocate(ip='10.0.0.1'), allocate(ip='10.0.0.30', mac=MAC),
                    allocate(ip='10.0.0.20', mac=SEEN_MAC), reserve(**POOL, tags=['dhcp']),
                    edit_network(1, cidr='10.0.0.0/23', metadata={'site': 'York'}))
UNRELATED = [
    edit_host(6, metadata={'role': 'vip'}), edit_host(7, mac=MAC), edit_host(8, description='VIP'),
    operation('allocation.renew', 'alloc-7', ttl=60), move(7, '10.0.0.31'),
    allocate(ip='10.0.0.40', mac='02:00:00:00:00:09', force=True),
    edit_range(3, reason='Clients'), edit_range(3, end='10.0.0.60'),
    together(operation('reservation.delete', 'res-3'), reserve(**POOL, tags=['dhcp'])),
    edit_network(1, metadata={'tenant': 'Acme'}),
]


def requests_of(write):
    """Returns the requests of the native API that make the write."""
    requests = (write.alone, write.bulk and ('POST', '/bulk', write.bulk),
                write.operations and ('POST', '/transactions', {'operations': write.operations}))
    return [request for request in requests if request]


def dry_run(client, request):
    method, path, body = request
    return send(client, method, path, {**body, 'dry_run': True})


def on_new_servers(env):
    """Yields a client of a new server for each write, because an undo does not restore ids."""
    for number in itertools.count():
        server, client = start_server(env, '--db', f'plan-{number}')
        set_up(client)
        yield client
        server.stop()


@test(seconds_max=600)
def write_warnings_are_the_same_through_every_path(env):
    servers = on_new_servers(env)
    for (reason, text), writes in WARNINGS.items():
        for write in writes:
            replies = []
            for request in requests_of(write):
                client, key = next(servers), {'Idempotency-Key': 'first'}
                replies += [dry_run(client, request), send(client, *request, key)]
                check_equal(send(client, *request, key).reasons, [], f'the replay of {request}')
            if write.netbox:
                replies.append(send(next(servers), *write.netbox))
            for reply in replies:
                is_move = (write.bulk or {}).get('op') == 'allocation.move'
                check_equal(reply.reasons, ['VACATES_ADDRESS'] * is_move + [reason],
                            f'the reasons of {write}')
                check(text in reply.texts[-1], f'{write}: {reply.texts}')
            if write.cli:
                url = f'http://127.0.0.1:{next(servers).port}'
                printed = env.ipam(*write.cli.split(), '--server', url).stderr
                check_equal(' '.join(printed.split()).count(text), 1, f'{write.cli}: {printed}')


@test()
def write_warnings_concern_only_what_the_write_creates(env):
    _, client = start_server(env)
    set_up(client)

    def check_silent(writes):
        for request in (one for write in writes for one in requests_of(write)):
            is_move = request[2].get('op') == 'allocation.move'
            check_equal(dry_run(client, request).reasons, ['VACATES_ADDRESS'] * is_move,
                        f'the warnings of {request}')
    check_silent(HARMLESS)
    made = send(client, *requests_of(MISTAKES)[0])
    check_equal(sorted(made.reasons), sorted({reason for reason, _ in WARNINGS}), 'the reasons')
    check_silent(UNRELATED)
    released = send(client, 'POST', '/bulk',
                    {'op': 'allocation.release', 'ids': ['alloc-2', 'alloc-6', 'alloc-7']})
    check_equal(send(client, 'POST', f'/revisions/{released.revision}/undo').reasons, [], 'undo')
    rows = [{'cidr': '10.9.0.0/24', 'gateway': '10.9.0.1'}, {'ip': '10.9.0.1'}]
    check_equal(send(client, 'POST', '/import?format=json&strict=true', rows).reasons, [], 'import')


@test()
def write_warnings_are_counted_on_a_follower(env):
    cluster = Cluster(env).form().start()
    set_up(cluster.leader().client())
    follower = cluster.follower().client()
    follower.get('/networks')
    hosts = together(*[allocate(ip=f'10.0.2.{n}', network_id='net-3', mac=MAC)
                       for n in range(1, 201)])
    named = ', '.join(f'10.0.2.{n}' for n in range(3, 13))
    check_equal(send(follower, *requests_of(hosts)[0]).texts,
                [f'The MAC address {MAC} of 10.0.2.2 is already used by 10.0.2.1. '
                 f'Similar warnings apply to {named} and 188 more.'], 'the warnings')


@test()
def write_warnings_give_advice_that_works_in_the_cli(env):
    _, client = start_server(env)
    set_up(client)

    def printed(command):
        done = env.ipam(*command.split(), '--server', f'http://127.0.0.1:{client.port}')
        return ' '.join(done.stderr.split())
    for command, advice in (
            ('network edit net-1 --site York', '--vlan vlan-1'),
            (f'allocate 10.0.0.20 --mac {SEEN_MAC}', '--metadata dhcp.sync=off')):
        check(advice in printed(f'{command} --dry-run'), f'{command} lacks {advice}')
        check('Warning' not in printed(f'{command} {advice}'), f'{advice} did not help')
    printed(f'allocate 10.0.0.11 --mac {MAC} --hostname twin')
    moved = printed('move 10.0.0.10 --to 10.0.0.30')
    check('The DHCP reservation of 10.0.0.30 may pass to 10.0.0.11 (twin), which has the same '
          'MAC address. Release one of them or change its MAC address.' in moved, moved)


@test()
def write_warnings_name_nothing_of_other_vrfs(env):
    server, client = start_server(env)
    set_up(client)
    client.post('/vrfs', {'name': 'blue'})
    client.post('/networks', {'cidr': '10.0.0.0/24', 'vrf': 'blue', 'vlan': 60,
                              'metadata': {'site': 'Hull'}})
    token = json.loads(env.ipam('token', 'create', 'team', '--role', 'editor', '--vrf', 'blue',
                                '--output', 'json').stdout)['secret']
    server.stop()
    _, client = start_server(env, '--auth', 'required')

    def texts_of(write):
        method, path, body = write.alone
        return send(client, method, path, {**body, 'dry_run': True},
                    {'Authorization': f'Bearer {token}'}).texts
    for write in (allocate(network_id='net-5', mac=MAC),
                  allocate(network_id='net-5', ip='10.0.0.20', mac=SEEN_MAC)):
        check_equal(texts_of(write), [], str(write))
    for site in ('Leeds', 'Nowhere'):
        check_equal(texts_of(edit_network(5, metadata={'site': site})),
                    [f'10.0.0.0/24 leaves VLAN 60 in Hull for VLAN 60 in {site}.'], site)
