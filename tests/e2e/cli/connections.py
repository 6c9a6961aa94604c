"""Tests that a command keeps one connection, and what it does if that connection ends."""
import contextlib
import re
import select
import shlex
import socket
import socketserver
import struct
import threading

from harness import Client, check, check_equal, check_has, free_port, test, wait_until
from harness.clusters import Cluster
from harness.demo import start_demo
from harness.programs import need
from harness.proxies import private_nginx_folders
from harness.servers import start_server
from harness.terminal import terminal_output

ROUND_TRIPS_MAX = 9
TREE_ROUND_TRIPS_MAX = 10
DAILY_COMMANDS = """
allocate 10.10.20.0/24 -H web-77
allocate 10.10.20.77 -H web-78
allocation edit 10.10.20.77 -d Web
allocation show 10.10.20.77
address show 10.10.20.77
release 10.10.20.77
network add 10.10.77.0/24 -d Lab
network edit 10.10.20.0/24 -d Office
network show 10.10.20.0/24
network show 10.10.0.0/16
site show London
""".strip().split('\n')


def read_request(client):
    """Returns the bytes of the next request, or None after the client has closed the connection."""
    data = b''
    while True:
        head, end, body = data.partition(b'\r\n\r\n')
        length = re.search(rb'\r\nContent-Length: (\d+)', head)
        if end and len(body) >= (int(length[1]) if length else 0):
            return data
        if not (piece := client.recv(65536)):
            return None
        data += piece


def read_to_end(upstream):
    return b''.join(iter(lambda: upstream.recv(65536), b''))


class CountingRelay(socketserver.ThreadingTCPServer):
    """Records the requests of each connection, and gives the connections to `ports` in turn.

    `fault(request)` returns None, or what happens to the request:
      'reset'   The connection is reset, and the server gets nothing.
      'lost'    The server performs the request, but the connection ends without its response.
      'closed'  The response is held until the server closes the idle connection.
      'crossed' As before, but the end of the connection crosses the client's next request.
    """
    daemon_threads = True

    def __init__(self, env, *ports):
        super().__init__(('127.0.0.1', 0), None)
        self.url = f'http://127.0.0.1:{self.server_address[1]}'
        self.ports = ports
        self.reset()
        threading.Thread(target=self.serve_forever, daemon=True).start()
        env.closers.append(self.shutdown)

    def reset(self, fault=lambda request: None):
        self.connections, self.fault = [], fault

    def requests(self, start=''):
        return [one for requests in self.connections for one in requests if one.startswith(start)]

    def round_trips(self):
        """A connection takes two round trips, for TCP and TLS."""
        return 2 * len(self.connections) + len(self.requests())

    def finish_request(self, request, client_address):
        port = self.ports[len(self.connections) % len(self.ports)]
        self.connections.append(requests := [])
        with contextlib.suppress(ConnectionError), \
                socket.create_connection(('127.0.0.1', port)) as upstream:
            while self.relay(request, upstream, requests):
                pass

    def relay(self, client, upstream, requests):
        """Passes on one request or one piece of a response. Returns False at the end."""
        if upstream in select.select([client, upstream], [], [])[0]:
            client.sendall(piece := upstream.recv(65536))
            return bool(piece)
        if not (request := read_request(client)):
            return False
        requests.append(request.decode())
        fault = self.fault(requests[-1])
        if fault == 'reset':
            client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
            client.close()
            return False
        upstream.sendall(request)
        if fault == 'lost':
            upstream.recv(65536)
        if fault == 'closed':  # The response and the end of the connection share a packet.
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
        if fault in ('closed', 'crossed'):
            client.sendall(read_to_end(upstream))
        if fault == 'crossed' and (request := read_request(client)):
            requests.append(request.decode())
        return not fault


def once(fault, start):
    """Returns a fault for the first request that begins with `start`."""
    faults = [fault]
    return lambda request: faults.pop() if faults and request.startswith(start) else None


def on_screen(env, url, command):
    return terminal_output(env, [*shlex.split(command), '--server', url], 120, has_notes=True,
                           has_keyboard=True)


def add_parents(client, count):
    for number in range(count):
        client.post('/networks', {'cidr': f'10.{100 + number}.0.0/16'})
        client.post('/networks', {'cidr': f'10.{100 + number}.{number}.0/24'})


@test()
def daily_commands_take_few_round_trips(env):
    _, client = start_demo(env)
    relay = CountingRelay(env, client.port)
    counts = {}

    def count(command):
        relay.reset()
        output = on_screen(env, relay.url, command)
        counts[command] = relay.round_trips()
        env.notes.append(f'{command}: {len(relay.connections)}/{len(relay.requests())}')
        return output
    for command in DAILY_COMMANDS:
        count(command)
    add_parents(client, 90 - sum(one['children_count'] > 0
                                 for one in client.get('/networks').json()))
    check_equal(count('tree').count('largest free block'), 90, 'parents with a free block')
    check(counts.pop('tree') <= TREE_ROUND_TRIPS_MAX and max(counts.values()) <= ROUND_TRIPS_MAX,
          f'too many connections/requests: {env.notes}')


@test()
def allocate_and_network_add_read_each_network_once(env):
    _, client = start_demo(env)
    relay = CountingRelay(env, client.port)
    for command, requests_max, facts in (
            ('allocate 10.10.20.0/24 -H web-77', 4, ('10.10.20.1\n', '20 (office)')),
            ('allocate 10.10.20.77 -H web-78', 4, ('10.10.20.1\n', '20 (office)')),
            ('network add 10.10.77.0/24 -d Lab', 2, ('10.10.0.0/16', 'network of London')),
            ('network show 10.10.20.0/24', 5, ('10.10.0.0/16', 'Environment'))):
        relay.reset()
        check_has(on_screen(env, relay.url, command), *facts)
        lines = [request.splitlines()[0] for request in relay.requests()]
        check(len(lines) <= requests_max, f'{command}: {lines}')


def start_with_network(env, *options):
    _, client = start_server(env, *options)
    client.post('/networks', {'cidr': '10.0.0.0/24', 'tags': ['dhcp']})
    return Client(client.port)


def fresh_list(client, path):
    client.close()  # The server may have closed it.
    return client.get(path).json()


def run_service(env, url):
    env.ipam('dhcp', 'sync', 'dnsmasq', '--file', 'hosts', '--reload', 'true', '--once',
             '--expect-every', '60', '--name', 'dhcp1', '--server', url)


def forget_service(env, client, relay, expect=0):
    """The command reads the services, and then sends a write without a key."""
    run_service(env, f'http://127.0.0.1:{client.port}')
    done = env.ipam('service', 'forget', 'dhcp1', '--server', relay.url, expect=expect)
    check_equal([[one.split()[0] for one in requests] for requests in relay.connections],
                [['GET'], ['DELETE']], 'the requests of each connection')
    check_equal(fresh_list(client, '/services'), [], 'services')
    return done


def survives_idle_timeouts(env, client, port):
    """Whatever listens on `port` closes each connection soon after its first response."""
    relay = CountingRelay(env, port)
    for fault in ('closed', 'crossed'):
        relay.reset(lambda request, fault=fault: fault)
        check(fault in on_screen(env, relay.url, f'allocate 10.0.0.0/24 -H {fault}'), 'the card')
        check_equal(len(fresh_list(client, f'/allocations?hostname={fault}')), 1, 'allocations')
        writes = relay.requests('POST')
        check_equal((len(writes), len(set(writes))), (1 if fault == 'closed' else 2, 1),
                    f'attempts and different writes if the connection is {fault}')
        relay.reset(relay.fault)
        forget_service(env, client, relay)


@test()
def command_continues_after_the_server_closes_its_connection(env):
    client = start_with_network(env, '--idle-timeout-ms', '200')
    survives_idle_timeouts(env, client, client.port)


def behind_proxy(env, name, settings, command):
    client, port = start_with_network(env, '--auth', 'off'), free_port()
    with open(env.path('proxy.conf'), 'w', encoding='utf-8') as file:
        file.write(settings.replace('FRONT', f'127.0.0.1:{port}')
                   .replace('BACK', f'127.0.0.1:{client.port}'))
    env.start(name, [need(name), *command, env.path('proxy.conf')])
    wait_until(f'{name} responds', lambda: Client(port).request('GET', '/health').status == 200)
    survives_idle_timeouts(env, client, port)


@test()
def command_continues_after_haproxy_closes_its_connection(env):
    behind_proxy(env, 'haproxy', '\n'.join([
        'listen ipam', 'mode http', 'bind FRONT', 'server one BACK', 'timeout connect 30s',
        'timeout client 30s', 'timeout server 30s', 'timeout http-keep-alive 100ms', '']),
        ['-db', '-f'])


@test()
def command_continues_after_nginx_closes_its_connection(env):
    server = 'server { listen FRONT; location / { proxy_pass http://BACK; } }'
    behind_proxy(
        env, 'nginx',
        f'daemon off; pid {env.path("nginx.pid")}; events {{}}{private_nginx_folders(env)[1]}'
        f'access_log off; keepalive_timeout 100ms; {server} }}',
        ['-p', env.directory, '-e', 'stderr', '-c'])


@test()
def write_on_a_dying_connection_is_applied_once(env):
    client = start_with_network(env)
    relay = CountingRelay(env, client.port)
    for fault in ('reset', 'lost'):
        relay.reset(once(fault, 'POST'))
        env.ipam('allocate', '10.0.0.0/24', '-H', fault, '--server', relay.url)
        first, second = relay.connections
        check(len(first) > 1 and first[-1] == second[0], f'the retry differs: {relay.connections}')
        check_equal(len(fresh_list(client, f'/allocations?hostname={fault}')), 1, 'allocations')

        expected = env.ipam('network', 'children', '10.0.0.0/24').stdout
        relay.reset(once(fault, 'GET /api/v1/networks/net-1'))
        check_equal(env.ipam('network', 'children', '10.0.0.0/24', '--server', relay.url).stdout,
                    expected, 'the result of a repeated read')
        check_equal(len(relay.connections), 2, 'connections of the read')


@test()
def write_without_a_key_gets_a_new_connection_and_no_retry(env):
    client = start_with_network(env)
    relay = CountingRelay(env, client.port)
    forget_service(env, client, relay)
    relay.reset(once('lost', 'DELETE'))
    done = forget_service(env, client, relay, expect=1)
    check('may or may not have been made' in done.stderr and 'Raft' not in done.stderr, done.stderr)


@test()
def committed_write_stays_in_doubt_if_the_server_is_gone(env):
    client = start_with_network(env)
    relay = CountingRelay(env, client.port)

    def lose_and_stop(request):
        if not request.startswith('POST'):
            return None
        relay.shutdown()
        relay.socket.close()
        return 'lost'
    relay.reset(lose_and_stop)
    done = env.ipam('allocate', '10.0.0.0/24', '--server', relay.url, expect=1)
    check('may or may not have been made' in done.stderr, done.stderr)
    check_equal((len(relay.connections), len(fresh_list(client, '/allocations'))), (1, 1),
                'connections and allocations')


@test()
def retry_after_a_503_lets_a_tcp_balancer_choose_again(env):
    class Unready(socketserver.BaseRequestHandler):
        def handle(self):
            while read_request(self.request):
                self.request.sendall(b'HTTP/1.1 503 Unavailable\r\nContent-Length: 0\r\n\r\n')
    unready = socketserver.ThreadingTCPServer(('127.0.0.1', 0), Unready)
    unready.daemon_threads = True
    threading.Thread(target=unready.serve_forever, daemon=True).start()
    env.closers.append(unready.shutdown)
    relay = CountingRelay(env, unready.server_address[1], start_with_network(env).port)
    env.ipam('allocate', '10.0.0.0/24', '--server', relay.url)
    check_equal([len(requests) for requests in relay.connections], [1, 2], 'requests')


@test()
def service_opens_a_connection_for_each_request(env):
    relay = CountingRelay(env, start_with_network(env).port)
    run_service(env, relay.url)
    check(len(relay.connections) > 1, 'the service has sent only one request')
    check(all('Connection: close' in request for request in relay.requests()), relay.connections)


def add_varied_plan(client):
    add_parents(client, 3)
    client.post('/vrfs', {'name': 'lab'})
    for cidr in ('10.0.0.0/8', '172.16.0.0/23', '172.16.0.0/24', '172.16.1.0/24', '2001:db8::/32',
                 '2001:db8:1::/48', '2001:db8:1:5::/64'):
        client.post('/networks', {'cidr': cidr})
        client.post('/networks', {'cidr': cidr, 'vrf': 'lab'})
    client.post('/allocations', {'cidr': '10.100.0.0/16', 'ip': '10.100.200.7'})
    for number in range(20):  # They leave more free blocks than the tree requests.
        client.post('/networks', {'cidr': f'2001:db8:{number + 2}::1:0/112'})


@test()
def networks_list_their_free_blocks(env):
    _, client = start_server(env)
    add_varied_plan(client)
    check(not any('free_blocks' in one for one in client.get('/networks?stats=true').json()),
          'free blocks are listed without the parameter')
    for limit in (2, 1000):
        for network in client.get(f'/networks?free_blocks={limit}').json():
            blocks = client.get(f'/networks/{network["id"]}/free?limit={limit}').json()
            check_equal(network.get('free_blocks'),
                        [block['cidr'] for block in blocks] if network['children_count'] else None,
                        f'free blocks of {network["cidr"]}')
    for query in ('0', '1001', 'true', '5&at=1', '5&sort=-id', '5&parent=none'):
        check_equal(client.get(f'/networks?free_blocks={query}', expect=400).reason(),
                    'INVALID_PARAMETER', f'reason for {query}')


@test()
def tree_needs_no_request_for_single_networks(env):
    _, client = start_server(env)
    add_varied_plan(client)
    relay = CountingRelay(env, client.port)
    tree = env.ipam('tree', '--server', relay.url).stdout
    check('or more smaller free blocks' in tree, 'no network has over 1000 free blocks')
    check(not relay.requests('GET /api/v1/networks/'), relay.connections)


@test()
def result_of_a_write_does_not_wait_for_its_details(env):
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.50.0.0/24', 'vlan': 50, 'metadata': {'rack': '7'}})
    relay = CountingRelay(env, client.port)
    relay.reset(lambda request: 'reset' if request.startswith('GET') and relay.requests('POST')
                else None)
    check('10.50.0.1' in on_screen(env, relay.url, 'allocate 10.50.0.0/24 -H web'), 'no address')
    requests = relay.requests()
    reads = requests[requests.index(relay.requests('POST')[0]) + 1:]
    check_equal(len({one.split()[1] for one in reads}), 1, 'reads that were tried after the write')
    check(len(reads) <= 12, f'the read was sent {len(reads)} times')


@test()
def url_may_end_with_the_root_of_the_api(env):
    url = f'http://127.0.0.1:{start_with_network(env).port}'
    for path in ('/api/v1', '/api/v1/'):
        check_has(env.ipam('network', 'list', '--server', url + path).stdout, '10.0.0.0/24')
    check_has(env.ipam('login', url + '/api/v1').stdout, f'Logged in to {url} as')


@test()
def url_with_the_raft_port_gets_advice(env):
    node = Cluster(env, size=1).form().start().leader()
    done = env.ipam('network', 'list', '--server', f'http://{node.address}', expect=1)
    check_has(done.stderr, 'closed without a response', 'does --server have the Raft port')
