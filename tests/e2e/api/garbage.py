"""A port scan's worth of garbage at both ports, while others are served as if there were none.

The victims are a few keep-alive clients in a closed loop, in this process; the attackers one process
beside the servers (attackers.py) that opens so many connections a second and no more. All of them
share the machine's processors: the attackers' own work is kept small by that rate (700 a second, some
twentieth of a processor), and is not subtracted. Throughput is taken in windows with and without
attackers by turns, each pair gives a ratio, and the median of the ratios counts. Where the median is
too low more pairs are taken, so that one burst of other work does not fail the test; all pairs count.
Where others take a good part of the processors all the while, each event of an attacker makes a victim
wait for them too: then this says little about the server, and less is asked for.
"""
import json
import os
import selectors
import socket
import statistics
import subprocess
import sys
import time

from api.attackers import ADDRESSES, FLOOD_SECONDS_MAX, FORMS, SECOND_REQUEST, statuses_of
from api.sockets import raw
from harness import ROOT, check, check_equal, metric, test, wait_until
from harness.clusters import Cluster
from harness.servers import start_server

THROUGHPUT_PART_MIN = 0.8
# Where others have more than this part of the processors during the windows.
OTHERS_PART_MAX = 0.2
THROUGHPUT_PART_MIN_BESIDE_OTHERS = 0.4
# Of the resident memory, beyond what it was before the attack. Some 2,300 connections with
# some 30 KiB each, and the ring of the change stream (32 MiB), which fills meanwhile.
MEMORY_BYTES_MAX = 192 << 20
VICTIMS = 4
WINDOW_SECONDS = 3
IDLE_MS, REQUEST_MS, WRITE_MS = 12000, 8000, 8000
LISTED = 10_000


class Victim:
    """Allocates, reads and releases, one request after the other, on one connection."""

    def __init__(self, port, network):
        self.socket = socket.create_connection(('127.0.0.1', port), timeout=30)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.network, self.allocation = network, None
        self.step, self.input = 0, b''
        self.answered = 0

    def send(self):
        method, path, body = [
            ('POST', '/allocations', json.dumps({'network_id': self.network}).encode()),
            ('GET', f'/allocations/{self.allocation}', b''),
            ('GET', f'/networks/{self.network}', b''),
            ('POST', f'/allocations/{self.allocation}/release', b''),
        ][self.step]
        self.socket.sendall(f'{method} /api/v1{path} HTTP/1.1\r\nHost: [::1]\r\nContent-Length: '
                            f'{len(body)}\r\n\r\n'.encode() + body)

    def receive(self):
        part = self.socket.recv(65536)
        check(part, 'the server has closed the connection of a victim')
        self.input += part
        head, separator, body = self.input.partition(b'\r\n\r\n')
        length = head.partition(b'Content-Length: ')[2].partition(b'\r\n')[0]
        if not separator or len(body) < int(length or 0):
            return
        expected = (b'201', b'200', b'200', b'204')[self.step]
        check_equal(head.split(b' ')[1], expected, f'status of a victim: {self.input[:300]!r}')
        if self.step == 0:
            self.allocation = json.loads(body)['id']
        self.step = (self.step + 1) % 4
        self.input = b''
        self.answered += 1
        self.send()


class Victims:
    def __init__(self, port, network):
        self.victims = [Victim(port, network) for _ in range(VICTIMS)]
        self.poll = selectors.EpollSelector()
        for victim in self.victims:
            self.poll.register(victim.socket, selectors.EVENT_READ, victim)
            victim.send()

    def per_second(self, seconds):
        """Goes on for so long."""
        began, before = time.monotonic(), sum(victim.answered for victim in self.victims)
        while time.monotonic() < began + seconds:
            for key, _ in self.poll.select(1):
                key.data.receive()
        answered = sum(victim.answered for victim in self.victims) - before
        return answered / (time.monotonic() - began)

    def close(self):
        for victim in self.victims:
            victim.socket.close()


class Attackers:
    def __init__(self, env, **options):
        script = os.path.join(ROOT, 'tests', 'e2e', 'api', 'attackers.py')
        self.popen = subprocess.Popen([sys.executable, script, json.dumps(options)], text=True,
                                      stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        env.closers.append(self.close)

    def close(self):
        self.popen.kill()  # its servers may have gone, and then it would try for ever
        self.popen.wait()
        self.popen.stdin.close()
        self.popen.stdout.close()

    def say(self, command):
        self.popen.stdin.write(command + '\n')
        self.popen.stdin.flush()
        line = self.popen.stdout.readline()
        check(line, f'the attackers have ended at {command!r}')
        return json.loads(line)


class Processors:
    """What others than these processes use of them."""

    def __init__(self, pids):
        self.pids = pids
        self.before = self.read()

    def read(self):
        with open('/proc/stat', encoding='ascii') as file:
            fields = [int(field) for field in file.readline().split()[1:9]]
        idle = fields[3] + fields[4]
        ours = 0
        for pid in self.pids:
            with open(f'/proc/{pid}/stat', encoding='ascii') as file:
                after_name = file.read().rpartition(')')[2].split()
            ours += int(after_name[11]) + int(after_name[12])
        return sum(fields), sum(fields) - idle - ours

    def part_of_others(self):
        whole, others = (after - before for after, before in zip(self.read(), self.before))
        return max(0.0, others / max(whole, 1))


def peak_bytes(process):
    with open(f'/proc/{process.popen.pid}/status', encoding='ascii') as file:
        line = next(line for line in file if line.startswith('VmHWM'))
    return int(line.split()[1]) * 1024


def make_list(client):
    """A list that fills the buffers between the server and a slow reader many times over."""
    network = client.post('/networks', {'cidr': '10.0.0.0/16'}).json()['id']
    allocate = {'op': 'allocation.create', 'network_id': network, 'description': 'x' * 200}
    for _ in range(LISTED // 1000):
        client.expect(200, 'POST', '/transactions', {'operations': [allocate] * 1000})
    return f'/allocations?network_id={network}'


def flood_of(counts):
    return sum(count for kind, count in counts.items() if kind in (
        'bytes', 'tls', 'half', 'closed', 'form', 'raft bytes', 'raft tls', 'raft half'))


def is_large_enough(env, flood):
    return flood > (10_000 if env.full else 5000)


def under_attack(env, victims, attackers):
    """[(requests a second without attackers, with them)], the median of what is left, and what was
    asked for."""
    pairs = []
    processors = Processors([os.getpid(), attackers.popen.pid,
                             *(process.popen.pid for process in env.processes)])

    def wanted():
        return (THROUGHPUT_PART_MIN if processors.part_of_others() <= OTHERS_PART_MAX
                else THROUGHPUT_PART_MIN_BESIDE_OTHERS)

    def median():
        return statistics.median(attacked / quiet for quiet, attacked in pairs)

    def needs_more_pairs():
        """A slow server, such as a sanitized one, takes fewer connections in each pair."""
        return env.timed and median() < wanted() or not is_large_enough(env, flood)

    # Only --timed enforces the throughput, so other runs end when the flood is large enough.
    pairs_min, flood = 12 if env.full else 3 if env.timed else 1, 0
    victims.per_second(1)
    while len(pairs) < pairs_min or needs_more_pairs() and len(pairs) < 3 * max(pairs_min, 3):
        quiet = victims.per_second(WINDOW_SECONDS)
        attackers.say('on')
        victims.per_second(2)  # each slow reader is sent what fits into the buffers between
        pairs.append((quiet, victims.per_second(2 * WINDOW_SECONDS)))
        flood = flood_of(attackers.say('off')['counts'])
        victims.per_second(1)  # and the server sees that they are gone
    return pairs, median(), wanted()


@test(seconds_max=180, alone=True)
def garbage_at_both_ports(env):
    cluster = Cluster(env).form()
    for node in cluster.nodes:
        # Who leads is not what is measured, and the machine may have more to do.
        node.variables = {**env.variables, 'IPAM_ELECTION_TIMEOUT_MS': '3000',
                          'IPAM_IDLE_TIMEOUT_MS': str(IDLE_MS),
                          'IPAM_REQUEST_TIMEOUT_MS': str(REQUEST_MS),
                          'IPAM_WRITE_TIMEOUT_MS': str(WRITE_MS)}
    cluster.start()
    node = cluster.leader()
    with node.connected() as client:
        listed = make_list(client)
        network = client.post('/networks', {'cidr': '10.1.0.0/16'}).json()['id']
        networks = client.get('/networks').body
    victims = Victims(node.http_port, network)
    attackers = Attackers(env, http=node.http_port, raft=node.raft_port, rate=700, idle=1000,
                          slow_senders=1000, slow_readers=100, list=listed, seed=env.seed)
    victims.per_second(1)
    before = peak_bytes(node.process)
    pairs, part, wanted = under_attack(env, victims, attackers)
    attackers.say('on')
    victims.per_second(1)
    attackers.say('silent')
    counted, began = 0, time.monotonic()
    with node.connected() as client:
        check(metric(client, 'ipam_http_connections') > 1000, 'the attackers are not connected')
        # The victims go on, and nothing of the attackers outlives its timeout.
        while (counted := metric(client, 'ipam_http_connections')) > VICTIMS + 1:
            check(time.monotonic() - began < IDLE_MS / 1000 + FLOOD_SECONDS_MAX,
                  f'{counted} connections are open still')
            victims.per_second(0.5)
        emptied = time.monotonic() - began
        check_equal(metric(client, 'ipam_http_buffered_bytes'), 0, 'memory of their requests')
        closed = metric(client, 'ipam_http_connections_closed_total')
        check(closed > 1000, f'{closed} connections were closed because of a limit')
        check_equal(client.get('/networks').body, networks, 'networks')
    summary = attackers.say('off')
    victims.close()
    grown = peak_bytes(node.process) - before
    counts = summary['counts']
    flood = flood_of(counts)
    env.notes.append(
        f'{part:.0%} of the throughput, {wanted:.0%} asked for ({statistics.median(pair[0] for pair in pairs):.0f} '
        f'requests/s, {len(pairs)} pairs) beside {flood} connections of garbage; '
        f'{grown >> 20} MiB more at the peak; all closed after {emptied:.1f} s')
    check_equal(summary['failures'], [], f'what the server did wrong ({counts})')
    check(is_large_enough(env, flood), f'only {flood} connections of garbage')
    check(counts.get('forms judged', 0) > 0.5 * counts['form'], f'judged: {counts}')
    env.check_memory(grown < MEMORY_BYTES_MAX, f'the server took {grown >> 20} MiB more')
    env.check_time(part >= wanted, f'victims had {part:.0%} of their throughput, {wanted:.0%} was '
                                   f'asked for: {pairs}')
    cluster.wait_healthy()


@test()
def smuggled_requests_are_not_answered(env):
    server, client = start_server(env)
    for form, (request, status) in FORMS.items():
        answer = raw(client.port, request + SECOND_REQUEST)
        check_equal(statuses_of(answer), [status], f'{form}: {answer!r}')
        check(b'smuggled' not in answer, f'{form}: {answer!r}')
    # What is right is read by one reader as by another, the second request included.
    good = [b'GET /api/v1/health HTTP/1.1\r\nHost: [::1]\r\n\r\n',
            b'POST /api/v1/x HTTP/1.1\r\nHost: [::1]\r\nTransfer-Encoding: chunked\r\n\r\n'
            b'2;a=b\r\n{}\r\n0\r\nX: y\r\n\r\n',
            b'POST /api/v1/x HTTP/1.1\r\nHost: [::1]\r\nContent-Length: 2\r\n\r\n{}']
    for request in good:
        answer = raw(client.port, request + SECOND_REQUEST + b'end of requests\r\n\r\n')
        check_equal(len(statuses_of(answer)), 3, f'answers to {request!r} and two others')
        check(b'smuggled-request' in answer, f'the second one after {request!r}: {answer!r}')
    check(server.alive(), 'the server has ended')


@test()
def limits_of_connections(env):
    server, client = start_server(env, '--connections-max', '20', '--connections-per-address-max',
                                  '8', '--requests-per-second', '5')
    client.close()
    held = []
    for number in range(30):
        held.append(socket.create_connection(('127.0.0.1', client.port), timeout=10,
                                             source_address=(ADDRESSES[number % 5], 0)))
    # The oldest had to go; a newcomer is served; who comes too often from one address is not.
    check_equal(client.request('GET', '/health').status, 200, 'a newcomer')
    check_equal(held[0].recv(1), b'', 'what the longest idle one reads')
    wait_until('one address has 8', lambda: socket_is_closed(client.port, ADDRESSES[7], 9))
    answers = [client.request('GET', '/networks') for _ in range(120)]
    limited = [answer for answer in answers if answer.status == 429]
    check(limited and limited[0].reason() == 'TOO_MANY_REQUESTS', f'{answers[-1]!r}')
    check_equal(limited[0].headers['retry-after'], '1', 'Retry-After')
    check_equal(client.request('GET', '/health').status, 200, 'health is not limited')
    wait_until('the next second', lambda: client.request('GET', '/networks').status == 200)
    for connection in held:
        connection.close()
    check(server.alive(), 'the server has ended')


def socket_is_closed(port, address, count):
    """Of so many connections from one address the server closes the last at once."""
    connections = [socket.create_connection(('127.0.0.1', port), timeout=10,
                                            source_address=(address, 0)) for _ in range(count)]
    try:
        return connections[-1].recv(1) == b''
    finally:
        for connection in connections:
            connection.close()
