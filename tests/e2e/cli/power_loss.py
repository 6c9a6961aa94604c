"""Tests that connected clients leave a machine without power, but wait for a slow server.

Relays in front of one server act as the nodes, so that a test can stop a request at any point.
"""
import concurrent.futures
import contextlib
import ctypes
import json
import pathlib
import socket
import threading
import time
from typing import Callable

from harness import Environment, Process, check, check_equal, test, wait_until
from harness.cni_runtime import Runtime
from harness.dns_servers import Bind, Sync
from harness.machines import BRIDGE, Machine, address, make_machines
from harness.probes import PROBE, read_request
from harness.sample_service import add_host, prepare_plan
from harness.servers import start_server

CIDR = '10.0.0.0/24'
FAILOVER_SECONDS_MAX = 10
# This limit also holds on a busy machine. The timeout of a request is 30 seconds.
BUSY_FAILOVER_SECONDS_MAX = 15
STALL_SECONDS = 20
UPLOAD_BYTES = 8 << 20
UPLOAD_HOSTS = 8192


def socket_on(machine: Machine) -> socket.socket:
    def create() -> socket.socket:
        with open(f'/proc/{machine.holder.popen.pid}/ns/net', 'rb') as namespace:
            check_equal(ctypes.CDLL(None).setns(namespace.fileno(), 0), 0, 'the result of setns')
        return socket.socket()
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        return thread.submit(create).result()


class Relay:
    """Refuses connections until start(). `holds` is 'request' or 'response', and names the part
    of each POST that waits for `released`. With 'start' or 'end', every response waits before its
    first or last bytes."""

    def __init__(self, machine: Machine, port: int, holds: str = '', own_port: int = 0,
                 host: str = '') -> None:
        self.port, self.holds = port, holds
        self.requests: list[bytes] = []
        self.reached, self.released = threading.Event(), threading.Event()
        self.listener = socket_on(machine)
        self.listener.bind((host or address(machine.node), own_port))
        machine.env.closers.append(self.listener.close)
        self.url = 'http://%s:%d' % self.listener.getsockname()

    def start(self) -> None:
        self.listener.listen()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                threading.Thread(target=self.forward, args=(client,), daemon=True).start()

    def forward(self, client: socket.socket) -> None:
        with contextlib.suppress(OSError), client, client.makefile('rb') as reader:
            holds = self.holds if reader.peek().startswith(b'POST') else ''
            if holds == 'request':
                self.hold()
            if not (request := read_request(reader)):
                return
            if not request.startswith(PROBE):
                self.requests.append(request)
            with socket.create_connection(('127.0.0.1', self.port)) as server:
                server.sendall(request)
                if self.holds in ('start', 'end') and not request.startswith(PROBE):
                    response = b''.join(iter(lambda: server.recv(65536), b''))
                    cut = 0 if self.holds == 'start' else -10
                    client.sendall(response[:cut])
                    self.hold()
                    client.sendall(response[cut:])
                while piece := server.recv(65536):
                    if holds == 'response':
                        self.hold()
                    client.sendall(piece)

    def hold(self) -> None:
        self.reached.set()
        self.released.wait()


class Sites:
    """Gives each client two nodes on a machine that will lose power, and one on another machine."""

    def __init__(self, env: Environment) -> None:
        self.env = env
        self.failing, self.surviving = make_machines(env, 2)
        self.server = start_server(env, '--auth', 'off')[1]
        self.neighbor = Relay(self.failing, self.server.port)
        self.survivor = Relay(self.surviving, self.server.port)
        self.relays: dict[str, Relay] = {}
        prepare_plan(env)

    def urls(self, name: str, holds: str = '') -> list[str]:
        relay = self.relays[name] = Relay(self.failing, self.server.port, holds)
        relay.start()
        return [relay.url, self.neighbor.url, self.survivor.url]

    def start(self, name: str, *words: str, holds: str = '') -> Process:
        return self.env.start(name,
                              ['./ipam', *words, '--server', ','.join(self.urls(name, holds))])

    def wait_until_held(self) -> None:
        for name, relay in self.relays.items():
            wait_until(f'the request of {name} arrives', relay.reached.is_set)

    def cut_power(self) -> None:
        self.survivor.start()
        self.failing.unplug()
        self.cut_at = time.monotonic()
        # As behind a router, no failure of ARP tells the client that the machine is gone.
        self.env.run(['ip', 'neigh', 'replace', address(1), 'lladdr', '02:00:00:00:00:01',
                      'dev', BRIDGE])

    def check_success(self, *clients: Process) -> None:
        for client in clients:
            check_equal(client.wait(), 0, f'the exit code of {client.name}')

    def seconds(self) -> float:
        return time.monotonic() - self.cut_at

    def count_hosts(self) -> int:
        return len(self.server.get('/allocations').json())


def check_failover(sites: Sites, what: str, condition: Callable[[], bool]) -> None:
    wait_until(what, condition, BUSY_FAILOVER_SECONDS_MAX - sites.seconds())
    message = f'{what} within {sites.seconds():.1f} s'
    sites.env.check_time(sites.seconds() < FAILOVER_SECONDS_MAX, message)
    sites.env.notes.append(message)


def start_upload(sites: Sites) -> Process:
    """Starts a transaction of 8 MiB. Its node does not read it yet."""
    sites.env.ipam('network', 'add', '10.1.0.0/16')
    operations = [{'op': 'allocation.create', 'cidr': '10.1.0.0/16', 'description': ''}
                  for _ in range(UPLOAD_HOSTS)]
    padding = UPLOAD_BYTES - len(json.dumps({'operations': operations}, separators=(',', ':')))
    for index, operation in enumerate(operations):
        operation['description'] = 'x' * ((padding + index) // UPLOAD_HOSTS)
    pathlib.Path(sites.env.path('large.json')).write_text(json.dumps(operations))
    return sites.start('upload', 'transaction', 'apply', 'large.json', holds='request')


def check_patience(client: Process, seconds: float) -> None:
    end = time.monotonic() + seconds
    wait_until('the stall is over', lambda: time.monotonic() > end or not client.alive(), 60)
    check(client.alive(), f'{client.name} has given up')


@test()
def power_loss_moves_idle_clients_to_another_node(env: Environment) -> None:
    sites, dns = Sites(env), Bind(env).start()
    sync = Sync(dns)
    sync.urls = ','.join(sites.urls('dns'))
    sync.start()
    sites.start('dhcp', 'dhcp', 'sync', 'dnsmasq', '--file', 'dhcp.hosts', '--reload', 'true')
    outputs = {
        'watch': sites.start('watch', 'watch', '--since', '0', '--output', 'json').log,
        'dhcp sync': pathlib.Path(env.path('dhcp.hosts')).read_text,
        'notify': sites.start('notify', 'notify', '--state', 'sent', '--since', 'start').log,
        'dns sync': lambda: dns.dig('-x', '10.0.0.1', '-x', '10.0.0.2', '-x', '10.0.0.3')}
    for number in (1, 2):  # The second host arrives when the streams are open.
        if number == 2:
            add_host(env, number)
        for name, output in outputs.items():
            wait_until(f'{name} has host {number}', lambda: f'host-{number}' in output())
    sites.cut_power()
    add_host(env, 3)
    for name, output in outputs.items():
        check_failover(sites, f'{name} resumes', lambda: 'host-3' in output())


@test()
def power_loss_before_the_response_executes_each_write_once(env: Environment) -> None:
    sites = Sites(env)
    env.ipam('network', 'add', f'{address(0)}/30')
    pathlib.Path(env.path('hosts.csv')).write_text('ip,hostname\n10.0.0.200,imported\n')
    clients = [sites.start(words[0], *words, holds='response') for words in (
        ('allocate', CIDR), ('import', 'hosts.csv'), ('scan', f'{address(0)}/30'))]
    sites.wait_until_held()
    runtime = Runtime(env, [], [CIDR], server=sites.urls('cni', 'response'))
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        pod = thread.submit(runtime.add, 'pod')
        sites.wait_until_held()
        sites.cut_power()
        check_failover(sites, 'all clients end',
                       lambda: pod.done() and not any(map(Process.alive, clients)))
    check_equal(len(pod.result()), 1, 'the addresses of the container')
    sites.check_success(*clients)
    check_equal(sites.count_hosts(), 4, 'the number of hosts')


@test()
def power_loss_does_not_repeat_a_write_without_a_key(env: Environment) -> None:
    sites = Sites(env)
    client = sites.start('token', 'token', 'create', 'robot', '--role', 'viewer', holds='response')
    sites.wait_until_held()
    sites.cut_power()
    check_failover(sites, 'the client ends', lambda: not client.alive())
    check_equal(client.wait(), 1, 'the exit code')
    check('may or may not have been made' in client.log(), client.log())
    check_equal(sites.survivor.requests, [], 'the requests at the other node')


def finish_upload_elsewhere(sites: Sites, client: Process) -> None:
    sites.cut_power()
    check_failover(sites, 'the upload moves', lambda: bool(sites.survivor.requests))
    sites.check_success(client)
    check_equal(sites.count_hosts(), UPLOAD_HOSTS + 1, 'the number of hosts')
    check_equal(sites.env.run(['ss', '-Htn', 'exclude', 'time-wait', 'dst', address(1)]).stdout, '',
                'the connections that could still deliver the request')


@test()
def power_loss_moves_an_upload_in_flight(env: Environment) -> None:
    sites = Sites(env)
    env.run(['tc', 'qdisc', 'add', 'dev', sites.failing.link, 'root', 'tbf', 'rate', '1mbit',
             'burst', '16k', 'latency', '200ms'])
    client = start_upload(sites)
    sites.relays['upload'].released.set()
    sites.wait_until_held()
    check_patience(client, 7)
    finish_upload_elsewhere(sites, client)


@test()
def power_loss_moves_an_upload_that_was_not_being_read(env: Environment) -> None:
    sites = Sites(env)
    client = start_upload(sites)
    sites.wait_until_held()
    check_patience(client, 14)  # The kernel's next window probe would be 13 seconds away.
    finish_upload_elsewhere(sites, client)


@test()
def power_loss_is_not_assumed_of_a_server_that_reads_or_responds_late(env: Environment) -> None:
    sites = Sites(env)
    clients = [start_upload(sites), sites.start('allocate', 'allocate', CIDR, holds='response')]
    sites.wait_until_held()
    sites.survivor.start()
    check_patience(clients[0], STALL_SECONDS)
    for relay in sites.relays.values():
        relay.released.set()
    sites.check_success(*clients)
    check_equal(sites.survivor.requests, [], 'the requests at the other node')
    check(len(sites.relays['upload'].requests[-1]) > UPLOAD_BYTES, 'the upload is complete')
    check_equal(sites.count_hosts(), UPLOAD_HOSTS + 2, 'the number of hosts')


@test()
def power_loss_moves_a_client_to_another_address_of_the_name(env: Environment) -> None:
    sites = Sites(env)
    with open(env.path('hosts'), 'a', encoding='ascii') as file:
        file.writelines(f'{address(node)} ipam.example.com\n' for node in (1, 2))
    sites.relays['allocate'] = Relay(sites.failing, sites.server.port, 'response', 8080)
    sites.relays['allocate'].start()
    sites.survivor = Relay(sites.surviving, sites.server.port, own_port=8080)
    client = env.start('allocate',
                       ['./ipam', 'allocate', CIDR, '--server', 'ipam.example.com:8080'])
    sites.wait_until_held()
    sites.cut_power()
    check_failover(sites, 'the client ends', lambda: not client.alive())
    sites.check_success(client)
    check_equal(sites.count_hosts(), 2, 'the number of hosts')


@test()
def power_loss_behind_one_address_ends_no_command(env: Environment) -> None:
    """Like a balancer that forwards packets, a route sends new connections to another machine."""
    sites = Sites(env)
    relays = [Relay(sites.failing, sites.server.port, holds) for holds in ('start', 'response')]
    clients = []
    for relay, words in zip(relays, (('list',), ('allocate', CIDR))):
        relay.start()
        sites.relays[words[0]] = relay
        clients.append(env.start(words[0], ['./ipam', *words, '--server', relay.url]))
    sites.wait_until_held()
    sites.cut_power()
    # The old connections keep their source address, so only they stay without an answer.
    env.run([*sites.surviving.inside(), 'ip', 'address', 'add', f'{address(1)}/32', 'dev', 'lo'])
    env.run([*sites.surviving.inside(), 'ip', 'route', 'add', 'blackhole', address(254)])
    for relay in relays:
        port = relay.listener.getsockname()[1]
        successor = Relay(sites.surviving, sites.server.port, own_port=port, host=address(1))
        successor.start()
    env.run(['ip', 'address', 'add', f'{address(253)}/32', 'dev', BRIDGE])
    env.run(['ip', 'route', 'add', address(1), 'via', address(2), 'src', address(253)])
    check_failover(sites, 'all clients end', lambda: not any(map(Process.alive, clients)))
    sites.check_success(*clients)
    check_equal(sites.count_hosts(), 2, 'the number of hosts')


@test(120)
def short_outage_ends_no_command(env: Environment) -> None:
    """No node is reachable for longer than the retry time and the idle timeout."""
    sites = Sites(env)

    def start(count: int, holds: str, *words: str) -> Process:
        name = f'{words[0]}-{count}'
        urls = ','.join(sites.urls(name, holds)[:count])
        if not holds:
            del sites.relays[name]
        return env.start(name, ['./ipam', *words, '--server', urls])
    commands = [start(count, *line) for count in (1, 3) for line in (
        ('end', 'export'), ('end', 'backup', f'{count}.db'), ('start', 'list'),
        ('response', 'allocate', CIDR))]
    sites.wait_until_held()
    watches = [start(count, '', 'watch', '--since', '0', '--output', 'json') for count in (1, 3)]
    wait_until('the watches begin', lambda: all('host-1' in watch.log() for watch in watches))
    route = [*sites.failing.inside(), 'ip', 'route']
    env.run([*route, 'add', 'blackhole', address(254)])
    check_patience(commands[0], 33)
    env.run([*route, 'del', 'blackhole', address(254)])
    for relay in sites.relays.values():
        relay.released.set()
    sites.check_success(*commands)
    check_equal(sites.count_hosts(), 3, 'the number of hosts')
    add_host(env, 9)
    wait_until('the watches resume', lambda: all('host-9' in watch.log() for watch in watches), 40)


@test()
def watch_with_one_url_outlasts_a_crash_and_a_restart_but_not_a_refusal(env: Environment) -> None:
    server, client = start_server(env)
    prepare_plan(env)
    watch = env.start('watch', ['./ipam', 'watch', '--since', '0', '--output', 'json',
                                '--server', f'127.0.0.1:{client.port}'])
    wait_until('the watch begins', lambda: 'host-1' in watch.log())
    server.kill()
    wait_until('the watch warns', lambda: 'keeps reconnecting' in watch.log())
    server = env.start('restarted', server.popen.args)
    wait_until('the server is back', lambda: client.request('GET', '/health').status == 200)
    add_host(env, 2)
    wait_until('the watch resumes', lambda: 'host-2' in watch.log())
    server.stop()
    server = env.start('restarted-cleanly', server.popen.args)
    wait_until('the server is back', lambda: client.request('GET', '/health').status == 200)
    add_host(env, 3)
    wait_until('the watch resumes after the restart', lambda: 'host-3' in watch.log())
    server.kill()
    env.start('secured', [*server.popen.args, '--auth', 'required'])
    check_equal(watch.wait(), 1, 'the exit code')
    check('resume with' in watch.log(), watch.log())
