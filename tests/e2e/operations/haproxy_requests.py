"""Tests that the HAProxy example lets a running node finish its requests, even after that node has
failed its health checks, and that it does not wait for a machine without power."""
import contextlib
import http.client
import json
import signal
import socket

from harness import Client, check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.machines import address, make_machines
from harness.proxies import Names, start_haproxy

# This is half of the example's `timeout server`, which would end a request otherwise.
WAIT_SECONDS_MAX = 30
# These columns of `ss` count the bytes that are unread, and those that are not acknowledged.
UNREAD, UNACKNOWLEDGED = 1, 2


def balance(env, cluster):
    names = Names()
    names.know(cluster.nodes)
    balancer, port = start_haproxy(env, cluster, names)
    wait_until('HAProxy reaches the node',
               lambda: Client(port).request('GET', '/networks').status == 200)
    return balancer, port


@test()
def haproxy_lets_a_stopping_node_finish_its_requests(env):
    env.variables['IPAM_AUTH'] = 'off'  # Otherwise, a node on loopback refuses a proxy.
    cluster = Cluster(env, 1).form().start()
    balancer, port = balance(env, cluster)
    body = b'{"cidr":"10.0.0.0/24"}'
    with socket.create_connection(('127.0.0.1', port), timeout=20) as upload:
        upload.sendall(b'POST /api/v1/networks HTTP/1.1\r\nHost: localhost\r\n'
                       b'Content-Type: application/json\r\nExpect: 100-continue\r\n'
                       b'Content-Length: %d\r\n\r\n' % len(body))
        check_equal(upload.recv(4096), b'HTTP/1.1 100 Continue\r\n\r\n', 'the interim response')
        cluster.nodes[0].process.popen.terminate()
        wait_until('HAProxy marks the node down', lambda: 'ipam/node1 is DOWN' in balancer.log())
        upload.sendall(body)
        response = http.client.HTTPResponse(upload)
        response.begin()
        check_equal(response.status, 503, 'the status')
        check_equal(json.load(response)['reason'], 'SHUTTING_DOWN', 'the reason')
    check_equal(cluster.nodes[0].process.popen.wait(20), 0, 'the exit code of the node')


@test()
def haproxy_ends_the_requests_at_a_machine_without_power(env):
    machine, = make_machines(env, 1)
    cluster = Cluster(env, 1).form()
    node, = cluster.nodes
    node.host = address(1)
    node.process = env.start('server', [*machine.inside(), './ipam', 'server', '--db', 'data',
                                        '--host', node.host, '--port', str(node.http_port)])
    _, port = balance(env, cluster)
    before, after = (http.client.HTTPConnection('127.0.0.1', port, timeout=WAIT_SECONDS_MAX)
                     for _ in range(2))
    for connection in before, after:  # HAProxy reuses a connection only for later requests.
        connection.request('GET', '/api/v1/networks')
        connection.getresponse().read()

    def queued_bytes(prefix, column):
        sockets = env.run([*prefix, 'ss', '-Htn', 'src', f'{address(0)}/24']).stdout
        return max(int(line.split()[column]) for line in sockets.splitlines())

    # The machine acknowledges the first request, which is larger than a health check.
    node.process.popen.send_signal(signal.SIGSTOP)
    before.request('POST', '/api/v1/networks', ' ' * 500)
    wait_until('the first request is acknowledged',
               lambda: queued_bytes(machine.inside(), UNREAD) > 500
               and queued_bytes([], UNACKNOWLEDGED) == 0)
    machine.unplug()
    after.request('POST', '/api/v1/networks', '{}')
    for connection in before, after:
        # HAProxy passes the failure of a reused connection on by closing the client's.
        with contextlib.suppress(http.client.RemoteDisconnected):
            check(connection.getresponse().status in (502, 503), 'HAProxy returned no error')
    node.kill()
