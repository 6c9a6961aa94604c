"""Tests that a node that is off, frozen or cut off hardly delays a new client."""
import json
import signal
import time

from harness import check, check_equal, test, wait_until
from harness.cni_runtime import Runtime
from harness.machines import BRIDGE, address, ask, leader_seen_by, start_guide_cluster
from harness.releases import install, released_program
from harness.sample_service import SYNC, prepare_plan

CIDR = '10.0.0.0/24'
URLS = [f'http://{address(node)}:8080' for node in (1, 2, 3)]
DELAY_SECONDS_MAX = 0.5
# This limit also holds on a busy machine. A request to the first node would cost over 3 seconds.
BUSY_DELAY_SECONDS_MAX = 2


def check_delay(env, what, client):
    """Compares the time that client(urls) takes with and without the first node's URL."""
    def seconds(urls):
        began = time.monotonic()
        client(urls)
        return time.monotonic() - began
    rounds = [(seconds(URLS[1:]), seconds(URLS)) for _ in range(3)]
    usual, delayed = map(min, zip(*rounds))
    message = f'{what} {delayed - usual:+.2f} s'
    check(delayed - usual < BUSY_DELAY_SECONDS_MAX, message)
    env.check_time(delayed - usual < DELAY_SECONDS_MAX, message)
    env.notes.append(message)


def check_clients(env, fault):
    wait_until('the other nodes have a leader', lambda: all(
        leader_seen_by(node) in (2, 3) and ask(node, 'GET', '/health').status == 200
        for node in (2, 3)))

    def addresses():
        return sorted(one['ip'] for one in ask(2, 'GET', '/allocations').json())
    expected = addresses()

    def cli(urls):
        done = env.ipam('allocate', CIDR, '--output', 'json', '--server', ','.join(urls))
        expected.append(json.loads(done.stdout)['ip'])

    def plugin(urls):
        added, = Runtime(env, [], [CIDR], server=urls).add(f'pod{len(expected)}')
        expected.append(added.partition('/')[0])

    def service(urls):
        # The file `hosts` is the test's /etc/hosts.
        sync = ['dhcp.hosts' if word == 'hosts' else word for word in SYNC]
        env.ipam(*sync, '--once', '--server', ','.join(urls))
    for client in (cli, plugin, service):
        check_delay(env, f'{fault}: {client.__name__}', client)
    check_equal(addresses(), sorted(expected), 'the allocated addresses')


def fail_the_first_node(env, machines, servers):
    prepare_plan(env, '--server', URLS[0])
    for peer in (2, 3):
        env.run([*machines[0].inside(), 'ip', 'route', 'add', 'blackhole', address(peer)])
    wait_until('the node is not ready', lambda: ask(1, 'GET', '/health').status == 503)
    check_clients(env, 'cut off')

    servers[0].popen.send_signal(signal.SIGSTOP)
    check_clients(env, 'frozen')

    # As behind a router, no failure of ARP tells the client that the machine is gone.
    machines[0].unplug()
    env.run(['ip', 'neigh', 'replace', address(1), 'lladdr', '02:00:00:00:00:01', 'dev', BRIDGE])
    check_clients(env, 'off')

    servers[2].kill()
    wait_until('no node is ready', lambda: ask(2, 'GET', '/health').status == 503)
    check_delay(env, 'stale read',
                lambda urls: env.ipam('list', '--stale', '--server', ','.join(urls)))


@test(300)
def unavailable_node_hardly_delays_new_clients(env):
    fail_the_first_node(env, *start_guide_cluster(env))


@test(300)
def unavailable_node_is_skipped_in_a_released_cluster(env):
    install(env, released_program(env))
    machines, servers = start_guide_cluster(env)
    install(env, env.binary)
    fail_the_first_node(env, machines, servers)
