"""Tests isolation between two teams on one node. Two hundred clients of team red send the most
expensive requests that its token allows, while team blue allocates, lists, imports and watches."""
import collections
import contextlib
import http.client
import itertools
import json
import multiprocessing
import os
import queue
import re
import select
import statistics
import threading
import time

from api.team_clients import Team
from harness import ROOT, check, check_equal, test, wait_until
from harness.servers import start_server

CLIENTS = 200
BODY_BYTES_MAX = 8 << 20
SLOWER_MAX = 3
HEAD_START_SECONDS = 2  # Red has the node to itself for this long.
# Blue pauses this long between requests, so that they are spread over all of red's work.
PAUSE_SECONDS = 0.01


def two_teams(env, *options):
    """Returns the server and a client for each team. Red has net-1, and blue has net-2."""
    root = json.loads(env.ipam('token', 'create', 'root', '--role', 'admin', '--output',
                               'json').stdout)
    server, nobody = start_server(env, '--auth', 'required', *options)
    admin = Team(nobody.port, root['secret'])
    teams = []
    for name in ('red', 'blue'):
        admin.post('/vrfs', {'name': name})
        admin.post('/networks', {'cidr': '10.0.0.0/8', 'vrf': name})
        made = admin.post('/tokens', {'name': name, 'role': 'editor', 'vrfs': [name]})
        teams.append(Team(nobody.port, made.json()['secret']))
    return server, *teams


def transaction(network, count, **fields):
    operation = {'op': 'allocation.create', 'network_id': network, **fields}
    return json.dumps({'operations': [operation] * count}).encode()


def habits(red):
    """Returns the largest transaction, and the workloads of red's clients by name. Each workload is
    a function that sends a request and returns its status."""
    largest = transaction('net-1', 10_000, description='d' * 750)
    rows = ('ip,vrf\n' + ''.join(f'10.200.{i // 250}.{i % 250},red\n'
                                 for i in range(10_000))).encode()
    unfinished = b' ' * (BODY_BYTES_MAX - 1)
    wordy = red.post('/networks', {'cidr': '11.0.0.0/8', 'vrf': 'red'}).json()['id']
    for _ in range(3):
        red.post('/transactions', transaction(wordy, 400, comments='c' * 16_000), 200)
    revisions = itertools.cycle([
        red.post('/networks/net-1/subnets', {'prefix_length': 30, 'count': 1000})
        .headers['x-ipam-revision'] for _ in range(12)])
    keys = itertools.count()

    def reads(path):
        def read(client):
            with client.stream(path.format(next(revisions))) as answer:
                while answer.read(1 << 20):
                    pass
                return answer.status
        return read

    def posts(path, body, kind='application/json'):
        return lambda client: client.request('POST', path, body, {
            'Content-Type': kind, 'Idempotency-Key': f'{os.getpid()}-{next(keys)}'}).status

    def stalls(client):
        with client.send('POST', '/transactions', unfinished, BODY_BYTES_MAX) as connection:
            return connection.recv(12)[9:].decode()

    def never_reads(client):
        with client.send('GET', f'/allocations?network_id={wordy}&limit=10000'):
            threading.Event().wait()

    return largest, {
        'allocations': posts('/allocations', {'network_id': 'net-1', 'ttl': 1}),
        'scattered': posts('/allocations',
                           {'network_id': 'net-1', 'count': 1000, 'contiguous': False}),
        'transactions': posts('/transactions', largest),
        'imports': posts('/import?format=csv&on_conflict=update', rows, 'text/csv'),
        'pages': reads('/allocations?network_id=net-1&limit=10000'),
        'wordy pages': reads(f'/allocations?network_id={wordy}&limit=10000&all=true'),
        'searches': reads('/search?q=nowhere'),
        'exports': reads('/export?format=json'),
        'the past': reads('/networks?at={}&limit=10000'),
        'watches': reads('/watch'),
        'unfinished bodies': stalls,
        'unread pages': never_reads}


def crowd(red, kinds, pipe):
    """Runs red's clients until a message arrives on `pipe`, and then sends back the count of each
    response status. This function runs in a separate process."""
    # Lower the priority, because real clients would not compete with the server for the CPU.
    os.nice(19)
    told = collections.Counter()
    ready = threading.Barrier(CLIENTS + 1)

    def repeat(habit):
        client = Team(red.port, red.secret)
        ready.wait()
        while True:
            try:
                told[str(habit(client))] += 1
            except (OSError, http.client.HTTPException):
                told['cut'] += 1
    for habit in itertools.islice(itertools.cycle(kinds), CLIENTS):
        threading.Thread(target=repeat, args=(habit,), daemon=True).start()
    ready.wait()
    pipe.send('begun')
    pipe.recv()
    pipe.send(dict(told))


class Blue:
    def __init__(self, team):
        self.team = team
        self.numbers = itertools.count()
        self.events = queue.Queue()
        team.post('/transactions', transaction('net-2', 100), 200)
        threading.Thread(target=self.watch, args=(team.stream('/watch'),), daemon=True).start()

    def watch(self, stream):
        with contextlib.suppress(OSError, http.client.HTTPException):
            for line in stream:
                if line.startswith(b'data: '):
                    self.events.put(line)

    def allocate(self):
        made = self.team.post('/allocations', {'network_id': 'net-2'}).json()['id']
        check(f'"{made}"'.encode() in self.events.get(timeout=30), f'the event of {made}')

    def list(self):
        self.team.get('/allocations?network_id=net-2&limit=100')

    def import_(self):
        number = next(self.numbers)
        rows = ''.join(f'10.{100 + number // 250}.{number % 250}.{i},blue,{"d" * 900}\n'
                       for i in range(40))
        answer = self.team.request('POST', '/import?format=csv',
                                   f'ip,vrf,description\n{rows}'.encode(),
                                   {'Content-Type': 'text/csv'})
        check_equal(answer.status, 200, f'an import of blue: {answer}')
        self.events.get(timeout=30)

    def work(self, seconds):
        """Returns the median time of each kind of request, and the longest time of all."""
        taken = {self.allocate: [], self.list: [], self.import_: []}
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for step, times in taken.items():
                threading.Event().wait(PAUSE_SECONDS)
                times.append(seconds_of(step))
        with self.team.stream('/watch') as another:
            check_equal(another.status, 200, 'one more watch of blue')
        self.team.get('/networks?at=7')
        return [statistics.median(times) for times in taken.values()], max(map(max, taken.values()))


def seconds_of(step):
    began = time.monotonic()
    step()
    return time.monotonic() - began


def stated(pattern):
    with open(os.path.join(ROOT, 'src/limits.md'), encoding='utf-8') as file:
        return int(re.search(pattern, ' '.join(file.read().split()))[1].replace(',', ''))


@test(seconds_max=900, alone=True)
def one_team_leaves_the_other_its_share(env):
    """Runs all of red's workloads together. --full also runs each one separately, and for
    longer."""
    server, red, team = two_teams(env)
    largest, kinds = habits(red)
    entry = max(seconds_of(lambda: red.post('/transactions', largest, 200)) for _ in range(3))
    # The time limit is twice the time of the largest log entry. It uses the documented time, or the
    # measured time if this machine is slower.
    longest_max = 2 * max(entry, stated(r'largest entry .*? takes (\d+) ms') / 1000)
    blue = Blue(team)
    quiet, _ = blue.work(2)
    env.notes.append(f'largest entry {entry * 1000:.0f} ms; quiet '
                     + '/'.join(f'{median * 1000:.1f}' for median in quiet) + ' ms')
    runs = {name: [habit] for name, habit in kinds.items()} if env.full else {}
    missed = []
    for name, chosen in {**runs, 'all': list(kinds.values())}.items():
        pipe, its_end = multiprocessing.Pipe()
        process = multiprocessing.get_context('fork').Process(target=crowd,
                                                              args=(red, chosen, its_end))
        process.start()
        env.closers.append(process.kill)
        pipe.recv()
        threading.Event().wait(HEAD_START_SECONDS)
        medians, longest = blue.work(env.seconds or 5)
        pipe.send('end')
        told = pipe.recv()
        process.kill()
        red.close()
        wait_until('what red has sent is done', lambda: red.request(
            'POST', '/allocations', {'network_id': 'net-1'}).status == 201)
        slower = max(now / before for now, before in zip(medians, quiet))
        env.notes.append(f'{name}: {slower:.1f} times, {longest * 1000:.0f} ms, red got {told}')
        check(not {'400', '500'} & set(told), env.notes[-1])
        if slower > SLOWER_MAX or longest > longest_max:
            missed.append(name)
    with open(f'/proc/{server.popen.pid}/status', encoding='ascii') as file:
        most = int(re.search(r'VmHWM:\s*(\d+)', file.read())[1]) >> 10
    env.notes.append(f'{most} MiB at most')
    env.check_time(not missed, '; '.join([f'blue suffered from {missed}', *env.notes]))
    env.check_memory(most < stated(r'stays under ([\d,]+) MiB'), '\n'.join(env.notes))


@test()
def what_one_team_holds_is_not_missed_by_the_other(env):
    _, red, blue = two_teams(env, '--connections-per-address-max', '40', '--request-bytes-max',
                             str(4 * BODY_BYTES_MAX))
    watches = [red.stream('/watch') for _ in range(256)]
    check_equal({watch.status for watch in watches}, {200}, "red's watches")
    check_equal(red.stream('/watch').status, 503, 'one more of red')
    check_equal(blue.stream('/watch').status, 200, 'one of blue, from the same address')
    for watch in watches:
        watch.close()
    wait_until('watches that were closed count no longer',
               lambda: red.stream('/watch').status == 200, 10)

    # Send unfinished request bodies to exceed the memory quota. Each client may hold 16 MiB, and
    # red may hold its first body in addition. The server reads the bodies in parallel, so it does
    # not always refuse the last ones.
    held = {red: [], Team(red.port, 'wrong'): []}
    for team in [*held] * 12:
        held[team].append(team.send('POST', '/transactions', b' ' * (4 << 20), BODY_BYTES_MAX))
    for connections, kept_max in zip(held.values(), (5, 4)):
        def answered():
            return select.select(connections, [], [], 0)[0]
        wait_until('what is beyond the share is refused',
                   lambda: len(connections) - len(answered()) <= kept_max, 10)
        check_equal({connection.recv(12)[9:] for connection in answered()}, {b'503'}, 'refusals')
    # This transaction is as large as those of red.
    blue.post('/transactions', transaction('net-2', 260, comments='c' * 16_000), 200)
