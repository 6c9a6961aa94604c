#!/usr/bin/env python3
"""Counts the instructions that each thread of a standalone server executes for one operation.

It needs valgrind. The README in this folder describes the method.
"""
import argparse
import collections
import http.client
import json
import os
import pathlib
import random
import re
import shutil
import signal
import sys
import uuid
from collections.abc import Callable

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent.parent / 'tests' / 'e2e'))
from harness import Client, Environment, check_equal, free_port, wait_until  # noqa: E402
from harness.random_hosts import NETWORKS, network_prefix, random_host  # noqa: E402

RECORD = HERE / 'instructions.json'
RISE_MAX = 0.05
FALL_MAX = 0.15  # A record that is far too high would hide the next regression.
FIELDS_RISE_MAX = 0.10
ROUNDS = 2
CONNECTIONS = 64
REQUESTS = 16 * CONNECTIONS
RELEASES = 4 * CONNECTIONS
ROWS = 10_000
PREFIXES = 4_000
SECONDS_MAX = 300
# Callgrind slows the server down, so with the real clock, its time slices and timers would make the
# counts depend on the machine. The instructions for reading the slow clock are not counted.
SLOW_CLOCK = ['LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1', 'FAKETIME=+0 x0.1']
# Callgrind only numbers the threads, so a function that a thread has run identifies it.
THREAD_FUNCTIONS = {'raft.db': 'raft::StorageThread::run', 'state.db': 'state::ThreadQueue::run'}
THREADS = ['io', *THREAD_FUNCTIONS, 'other']

Counts = collections.Counter[str]
Request = tuple[str, str, bytes | None, dict[str, str]]


class Server:
    """A standalone server that runs under callgrind."""

    def __init__(self, env: Environment, database: str, profiles: str | None) -> None:
        self.env, self.profiles, self.port = env, profiles, free_port()
        self.process = env.start(database, [
            'env', *SLOW_CLOCK, 'valgrind', '--tool=callgrind', '--separate-threads=yes',
            '--toggle-collect=clock_gettime', '--collect-atstart=yes',
            f'--callgrind-out-file=profile{self.port}', f'--vgdb-prefix={env.path("vgdb")}',
            './ipam', 'server', '--address', f'127.0.0.1:{self.port}', '--db', database])
        self.client = Client(self.port, seconds_max=SECONDS_MAX)
        self.connections = [http.client.HTTPConnection('127.0.0.1', self.port, timeout=SECONDS_MAX)
                            for _ in range(CONNECTIONS)]
        wait_until('ipam is healthy', self.is_healthy, SECONDS_MAX)

    def is_healthy(self) -> bool:
        check_equal(self.process.popen.poll(), None, 'the exit code of the server')
        return bool(self.client.request('GET', '/health').status == 200)

    def take_counts(self, name: str) -> Counts:
        """Returns the instructions since the last call, including those that store the writes."""
        self.client.get('/audit?limit=1')
        self.env.run(['vgdb', f'--vgdb-prefix={self.env.path("vgdb")}',
                      f'--pid={self.process.popen.pid}', 'dump'], seconds_max=SECONDS_MAX)
        counts = Counts()
        for path in pathlib.Path(self.env.directory).glob(f'profile{self.port}.*-*'):
            text, number = path.read_text(), path.name.rpartition('-')[2]
            named = [thread for thread, function in THREAD_FUNCTIONS.items() if function in text]
            thread = 'io' if int(number) == 1 else [*named, 'other'][0]
            counts[thread] += int(re.findall(r'^totals: (\d+)', text, re.MULTILINE)[0])
            if self.profiles:
                shutil.copy(path, f'{self.profiles}/{name}-{number}-{thread}')
            path.unlink()
        if not counts:
            raise RuntimeError('callgrind wrote no profile')
        return counts

    def least_counts(self, name: str, work: Callable[[int], None]) -> Counts:
        """Timers add instructions to a slow round, so the round with the fewest counts."""
        rounds = []
        for number in range(1 + ROUNDS):
            work(number)
            rounds.append(self.take_counts(name))
        return min(rounds[1:], key=lambda counts: counts.total())

    def send(self, requests: list[Request], status: int) -> None:
        """Pauses the server while a batch arrives, so that timing does not change the batches."""
        for first in range(0, len(requests), CONNECTIONS):
            self.process.popen.send_signal(signal.SIGSTOP)
            for connection, request in zip(self.connections, requests[first:]):
                connection.request(*request)
            self.process.popen.send_signal(signal.SIGCONT)
            for connection in self.connections:
                response = connection.getresponse()
                check_equal(response.status, status, repr(response.read()))


def per_operation(counts: Counts, operations: int) -> Counts:
    return Counts({thread: round(count / operations) for thread, count in counts.items()})


def keyed_post(path: str, body: bytes | None, keys: random.Random) -> Request:
    return ('POST', f'/api/v1{path}', body,
            {'Content-Type': 'application/json',
             'Idempotency-Key': str(uuid.UUID(int=keys.getrandbits(128)))})


def allocations(body: bytes, keys: random.Random) -> list[Request]:
    return [keyed_post('/allocations', body, keys) for _ in range(REQUESTS)]


def count_requests(env: Environment, profiles: str | None,
                   is_searched: bool = False) -> dict[str, Counts]:
    server = Server(env, 'requests', profiles)
    server.client.post('/networks', {'cidr': '10.0.0.0/8'})
    keys = random.Random(1)

    def allocate(number: int) -> None:
        server.send(allocations(b'{"network_id":"net-1","hostname":"bench"}', keys), 201)
        if is_searched and number == 0:  # The first round is not counted.
            server.client.get('/search?q=nowhere')

    def look_up(_: int) -> None:
        server.send([('GET', f'/api/v1/addresses/10.0.{n >> 8}.{n & 255}', None, {})
                     for n in range(1, REQUESTS + 1)], 200)

    found = {name: per_operation(server.least_counts(name, work), REQUESTS)
             for name, work in (('allocation', allocate), ('lookup', look_up))}
    server.process.kill()
    return found


def count_values(env: Environment, profiles: str | None, name: str) -> Counts:
    """Counts an allocation with two values of each type. For 'fields', the keys are defined."""
    server = Server(env, name, profiles)
    server.client.post('/networks', {'cidr': '10.0.0.0/8'})
    samples = {'text': 'Rack 7', 'integer': '42', 'boolean': 'true', 'date': '2027-03-31',
               'choice': 'test'}
    values = {f'{kind}_{number}': samples[kind] for kind in samples for number in (1, 2)}
    for key in values if name == 'fields' else ():
        server.client.post('/custom-fields', {
            'key': key, 'kinds': ['allocation'], 'type': key[:-2], 'required': True,
            'choices': ['prod', 'staging', 'test'] if key.startswith('choice') else []})
    body = json.dumps({'network_id': 'net-1', 'hostname': 'bench', 'metadata': values}).encode()
    keys = random.Random(1)
    counts = server.least_counts(
        name, lambda _: server.send(allocations(body, keys), 201))
    server.process.kill()
    return per_operation(counts, REQUESTS)


def count_turnover(env: Environment, profiles: str | None) -> Counts:
    """Counts the load of `bench sustained`, with one commit of state.db in each round."""
    generator = random.Random(1)
    networks = [f'{network_prefix(n)}.0/24' for n in range(NETWORKS)]
    hosts = [f'{network_prefix(n % NETWORKS)}.{1 + n // NETWORKS},'
             + ','.join(random_host(generator).values()) for n in range(ROWS)]
    for lines in (['cidr', *networks], ['ip,hostname,mac,owner', *hosts]):
        pathlib.Path(env.path('turnover.csv')).write_text('\n'.join(lines) + '\n')
        env.ipam('import', 'turnover.csv', '--db', 'turnover', seconds_max=SECONDS_MAX)
    server = Server(env, 'turnover', profiles)
    active = generator.sample(range(1, ROWS + 1), ROWS)

    def replace_hosts(_: int) -> None:
        server.send([keyed_post(f'/allocations/alloc-{active.pop()}/release', None, generator)
                     for _ in range(RELEASES)], 204)
        bodies = [{'network_id': f'net-{generator.randint(1, NETWORKS)}', **random_host(generator)}
                  for _ in range(RELEASES)]
        server.send([keyed_post('/allocations', json.dumps(body).encode(), generator)
                     for body in bodies], 201)
        server.client.expect(200, 'POST', '/cluster/snapshot')

    counts = server.least_counts('turnover', replace_hosts)
    server.process.kill()
    return per_operation(counts, 2 * RELEASES)


def count_import(env: Environment, profiles: str | None) -> Counts:
    server = Server(env, 'import', profiles)

    def import_prefixes(number: int) -> None:
        pathlib.Path(env.path('prefixes.txt')).write_text(
            ''.join(f'{20 + number}.{n >> 8}.{n & 255}.0/24\n' for n in range(PREFIXES)))
        env.ipam('import', 'prefixes.txt', '--server', f'http://127.0.0.1:{server.port}',
                 seconds_max=SECONDS_MAX)

    counts = server.least_counts('import', import_prefixes)
    server.process.kill()
    return per_operation(counts, PREFIXES)


def count_load(env: Environment, profiles: str | None) -> Counts:
    """Subtracts a start with few hosts from a start with many."""
    env.ipam('network', 'add', '10.0.0.0/8', '--db', 'load')
    starts = []
    for numbers in (range(1, 1 + ROWS), range(1 + ROWS, 1 + 4 * ROWS)):
        pathlib.Path(env.path('hosts.csv')).write_text(
            'ip,hostname,mac,owner,description\n' + ''.join(
                f'10.0.{n >> 8}.{n & 255},host-{n}.berlin.example.com,'
                f'02:00:00:00:{n & 255:02x}:{n >> 8:02x},team-{n % 50},Server in rack {n}\n'
                for n in numbers))
        env.ipam('import', 'hosts.csv', '--db', 'load', seconds_max=SECONDS_MAX)
        server = Server(env, 'load', profiles)
        counts = server.take_counts('load')
        # The threads of the databases reuse the numbers of the threads that loaded the rows.
        starts.append(Counts(io=counts['io'], other=counts.total() - counts['io']))
        server.process.stop(SECONDS_MAX)
    return per_operation(starts[1] - starts[0], 3 * ROWS)


def count(binary: str, profiles: str | None) -> dict[str, Counts]:
    env = Environment('instructions', os.path.abspath(binary))
    try:
        return {**count_requests(env, profiles), 'imported row': count_import(env, profiles),
                'loaded row': count_load(env, profiles),
                'random write': count_turnover(env, profiles),
                **{f'ten {name}': count_values(env, profiles, name) for name in ('keys', 'fields')}}
    except Exception:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()


def totals(counts: dict[str, Counts]) -> dict[str, int]:
    return {name: threads.total() for name, threads in counts.items()}


def deviations(found: dict[str, int], recorded: dict[str, int]) -> list[str]:
    """Returns a message for each count that is too far from its recorded value."""
    messages = []
    for name, before in recorded.items():
        change = f'from {before:,} to {found[name]:,} instructions'
        if found[name] > before * (1 + RISE_MAX):
            messages.append(f'The count of "{name}" rose {change}. '
                            'Find the cause with --profiles, or accept the rise with --record.')
        elif found[name] < before * (1 - FALL_MAX):
            messages.append(f'The count of "{name}" fell {change}. Save it with --record.')
    return messages


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary, with its symbols')
    parser.add_argument('--profiles', metavar='DIR', help="keep callgrind's files here")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument('--check', action='store_true',
                      help=f'fail if a total is more than {RISE_MAX:.0%}% above {RECORD.name} '
                           f'or more than {FALL_MAX:.0%}% below it')
    mode.add_argument('--record', action='store_true', help=f'write the totals to {RECORD.name}')
    options = parser.parse_args()
    if not shutil.which(os.path.abspath(options.binary)):
        parser.error(f'{options.binary} is not a program; build ipam with scripts/build.sh')
    if not shutil.which('valgrind'):
        parser.error('valgrind is missing; run scripts/setup.sh ci')
    if options.profiles:
        os.makedirs(options.profiles, exist_ok=True)
    counts = count(options.binary, options.profiles)
    print(f'{"":14}', *(f'{thread:>9}' for thread in (*THREADS, 'total')))
    for name, threads in counts.items():
        print(f'{name:14}', *(f'{threads[thread]:9,}' for thread in THREADS),
              f'{threads.total():9,}')
    if options.record:
        RECORD.write_text(json.dumps(totals(counts), indent=2) + '\n')
    problems = deviations(totals(counts), json.loads(RECORD.read_text())) if options.check else []
    share = counts['ten fields'].total() / counts['ten keys'].total() - 1
    if options.check and share > FIELDS_RISE_MAX:
        problems.append(f'Ten custom fields add {share:.0%} to an allocation. '
                        'Find the cause with --profiles.')
    for problem in problems:
        print(problem, file=sys.stderr)
    return 1 if problems else 0


if __name__ == '__main__':
    sys.exit(main())
