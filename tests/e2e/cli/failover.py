"""The command line with several URLs in --server, while the node in use is killed."""
import concurrent.futures
import json
import socket

from harness import Cluster, check, check_equal, test, wait_until

CIDR = '10.0.0.0/24'


def url_of(node):
    return f'http://{node.host}:{node.http_port}'


def kill_before_the_response(listener, node):
    """Forwards one request, and kills the node when it has responded. Returns the status line."""
    client, _ = listener.accept()
    with client, client.makefile('rb') as reader, \
            socket.create_connection((node.host, node.http_port), 30) as server:
        head = b''.join(iter(reader.readline, b'\r\n')) + b'\r\n'
        length = int(head.split(b'Content-Length: ')[1].split()[0])
        server.sendall(head + reader.read(length))
        status = server.recv(12)
        node.kill()
    return status


@test()
def cli_fails_over_and_allocates_each_address_once(env):
    cluster = Cluster(env).form().start()
    allocated = {}

    def urls(first):
        return ','.join(url_of(node) for node in sorted(cluster.nodes, key=lambda n: n != first))

    def allocate(servers, hostname):
        done = env.ipam('allocate', '-c', CIDR, '-H', hostname, '--output', 'json',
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
        status = pool.submit(kill_before_the_response, listener, leader)
        allocate(f'127.0.0.1:{listener.getsockname()[1]},{urls(leader)}', 'unacknowledged')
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
