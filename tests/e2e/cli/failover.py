"""Tests that the CLI retries a request if the response is lost or the node is killed."""
import concurrent.futures
import json
import socket
import socketserver
import threading

from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster, url_of
from harness.probes import PROBE, read_request, without_probes
from harness.releases import install, released_program
from harness.servers import start_server

CIDR = '10.0.0.0/24'


def kill_before_the_response(listener, node):
    """Forwards the first request that is not a probe, and kills the node when it has responded.
    Returns the status line."""
    while True:
        with listener.accept()[0] as client, client.makefile('rb') as reader:
            request = read_request(reader)
            if not request or request.startswith(PROBE):
                continue
            with socket.create_connection((node.host, node.http_port), 30) as server:
                server.sendall(request)
                status = server.recv(12)
                node.kill()
                return status


def start_lossy_proxy(env, port):
    """Starts a proxy that drops the first response to each write.

    Returns the proxy's URL, and a dictionary that maps each write to its dropped response.
    """
    dropped = {}

    class Handler(socketserver.StreamRequestHandler):
        def handle(self):
            request = read_request(self.rfile)
            with socket.create_connection(('127.0.0.1', port), 30) as server:
                server.sendall(request)
                response = b''.join(iter(lambda: server.recv(65536), b''))
            if request.startswith(b'GET ') or request in dropped:
                self.wfile.write(response)
            else:
                dropped[request] = response

    proxy = socketserver.TCPServer(('127.0.0.1', 0), Handler)
    threading.Thread(target=proxy.serve_forever, args=(0.02,), daemon=True).start()
    env.closers += [proxy.shutdown, proxy.server_close]
    return f'http://127.0.0.1:{proxy.server_address[1]}', dropped


def write_through_a_lossy_proxy(env, server):
    url, dropped = start_lossy_proxy(env, server.port)

    def write(line):
        count = len(dropped)
        done = env.ipam(*line.split(), '--server', url)
        check_equal(len(dropped), count + 1, f'the number of lost responses after {line}')
        return done.stdout

    write(f'network add {CIDR}')
    printed = json.loads(write(f'allocate -c {CIDR} -H web --output json'))
    check(list(dropped.values())[-1].startswith(b'HTTP/1.1 201'), 'the first attempt allocated')
    listed = server.get('/allocations').json()
    check_equal([row['id'] for row in listed], [printed['id']], 'the allocations')

    # Each of these commands would fail if the server applied it twice.
    with open(env.path('plan.txt'), 'w', encoding='ascii') as file:
        file.write('10.1.0.0/24\n')
    for line in ('import -f prefixes plan.txt', f'release {printed["ip"]}', 'vrf add blue',
                 'vrf delete blue', 'reservation add net-1 10.0.0.200', 'network delete net-2'):
        write(line)

    error = env.ipam('token', 'create', 'robot', '--role', 'viewer', '--server', url,
                     expect=1).stderr
    check('may or may not have been made' in error, f'a token is not requested twice: {error}')


@test()
def cli_with_one_url_writes_once_if_the_first_response_is_lost(env):
    write_through_a_lossy_proxy(env, start_server(env)[1])


@test()
def cli_retries_safely_with_a_released_server(env):
    install(env, released_program(env))
    _, server = start_server(env)
    install(env, env.binary)
    write_through_a_lossy_proxy(env, server)


@test()
def cli_fails_over_and_allocates_each_address_once(env):
    cluster = Cluster(env).form().start()
    allocated = {}

    def urls(first):
        return ','.join(url_of(node) for node in sorted(cluster.nodes, key=lambda n: n != first))

    def allocate(servers, hostname):
        done = env.ipam('allocate', '-n', 'net-1', '-H', hostname, '--output', 'json',
                        '--server', servers)
        allocated[hostname] = json.loads(done.stdout)['ip']

    leader = cluster.leader()
    env.ipam('network', 'add', CIDR, '--server', urls(leader))
    since = leader.get('/networks').headers['x-ipam-revision']
    watch = env.start('watch', ['./ipam', 'watch', '--since', since, '--output', 'json',
                                '--server', urls(leader)], env=env.variables)
    allocate(urls(leader), 'before')
    wait_until('the watch has begun', lambda: '"before"' in watch.log())

    # The leader applies a write and dies before the client has the response.
    with socket.create_server(('127.0.0.1', 0)) as listener, \
            concurrent.futures.ThreadPoolExecutor() as pool:
        listener.settimeout(30)
        spare = without_probes(env, next(n for n in cluster.nodes if n is not leader).http_port)
        status = pool.submit(kill_before_the_response, listener, leader)
        allocate(f'127.0.0.1:{listener.getsockname()[1]},127.0.0.1:{spare}', 'unacknowledged')
        check_equal(status.result(), b'HTTP/1.1 201', 'the response that was lost')
    allocate(urls(leader), 'between')
    wait_until('the watch has resumed', lambda: '"between"' in watch.log())
    leader.start().wait_healthy()

    # The next leader dies while several clients write to it.
    leader = cluster.leader()
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        writes = [pool.submit(allocate, urls(leader), f'during-{n}') for n in range(40)]
        writes[8].result()
        leader.kill()
        for write in writes:
            write.result()

    listed = json.loads(env.ipam('list', CIDR, '--output', 'json', '--server', urls(leader)).stdout)
    check_equal(sorted((row['hostname'], row['ip']) for row in listed), sorted(allocated.items()),
                'the allocations')

    def watched():
        events = [json.loads(line) for line in watch.log().split('\n')[:-1]]
        return sorted(change['allocation']['hostname'] for event in events
                      for change in event['changes'] if change['type'] == 'allocation_put')
    wait_until('the watch has every allocation', lambda: len(watched()) >= len(allocated))
    check_equal(watched(), sorted(allocated), 'the allocations in the watch')

    for node in cluster.nodes:
        node.kill()
    error = env.ipam('list', CIDR, '--server', urls(leader), expect=3).stderr
    check(all(url_of(node) in error for node in cluster.nodes), f'a node is not named: {error}')


@test()
def cli_waits_for_the_first_election_if_no_probe_succeeds(env):
    first, *others = Cluster(env).form().nodes
    first.start()
    wait_until('the node responds', lambda: not first.healthy())
    with socket.create_server(('127.0.0.1', 0)) as silent:
        silent.settimeout(30)
        command = env.start('command', [
            './ipam', 'network', 'add', CIDR, '--token', 'ipam_secret',
            '--server', f'127.0.0.1:{silent.getsockname()[1]},{url_of(first)}'])
        with silent.accept()[0] as client, client.makefile('rb') as reader:
            probe = reader.read()  # This returns when the command has chosen a node.
    check(probe.startswith(PROBE) and b'ipam_secret' not in probe, f'the probe is {probe}')
    for node in others:
        node.start()
    check_equal(command.wait(), 0, 'the exit code')
    check_equal([one['cidr'] for one in first.get('/networks').json()], [CIDR], 'the networks')
