#!/usr/bin/env python3
"""Compares searches and filters with PostgreSQL, and measures what the text index costs.

The README in the folder above describes the method.
"""
import argparse
import contextlib
import functools
import glob
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable, Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent))
import instructions  # noqa: E402 (It adds tests/e2e to the module search path.)
import hosts  # noqa: E402
from harness import Environment, check_equal  # noqa: E402
from postgres import Postgres  # noqa: E402
from queries import Query, further_queries, main_queries  # noqa: E402
from searched_server import SearchedServer  # noqa: E402

PARTS = ('first', 'queries', 'postgres', 'latency', 'instructions')
INSERTED_HOSTS = 50_000
LATENCY_SECONDS = 4

Servers = dict[str, SearchedServer]


class Table:
    """Collects samples by row and column, and prints their medians."""

    def __init__(self, title: str, uses_processor_time: bool = False) -> None:
        self.title, self.uses_processor_time = title, uses_processor_time
        self.samples: dict[str, dict[str, list[float]]] = {}

    def add(self, row: str, column: str, sample: float) -> None:
        self.samples.setdefault(row, {}).setdefault(column, []).append(sample)

    def measure(self, row: str, column: str, pid: int, count: Callable[[], int]) -> None:
        """Adds the milliseconds of a query. All systems must find the same number of hosts."""
        # See clock_getcpuclockid(3) for the clock of another process.
        clock = ~pid << 3 | 2 if self.uses_processor_time else time.CLOCK_MONOTONIC
        start = time.clock_gettime(clock)
        found = count()
        seconds = time.clock_gettime(clock) - start
        self.add(row, 'Hosts', found)
        self.add(row, column, seconds * 1000)
        check_equal(found, self.samples[row]['Hosts'][0], f'the hosts of {column} for {row}')

    def show(self, dividend: str, divisor: str) -> None:
        rows = {row: {column: statistics.median(samples) for column, samples in cells.items()}
                for row, cells in self.samples.items()}
        for cells in rows.values():
            if cells.get(dividend) and cells.get(divisor):
                cells[f'{dividend} / {divisor}'] = cells[dividend] / cells[divisor]
        columns = list(dict.fromkeys(column for cells in rows.values() for column in cells))
        print(f'\n| {self.title} | {" | ".join(columns)} |\n|---|{"---|" * len(columns)}')
        for row, cells in rows.items():
            print(f'| {row} |', *(f'{shown(cells.get(one))} |' for one in columns), flush=True)


def shown(number: float | None) -> str:
    return '–' if number is None else f'{number:,.0f}' if number >= 100 else f'{number:.3g}'


@contextlib.contextmanager
def environment(binary: str) -> Iterator[Environment]:
    env = Environment('search-bench', os.path.abspath(binary))
    try:
        yield env
    finally:
        env.end_processes()
        env.remove()


def time_ipam(table: Table, servers: Servers, query: Query, restarts: bool = False) -> None:
    for name, server in servers.items():
        if server.can_run(query):
            if restarts:
                server.restart()
            table.measure(query.title, name, server.pid, functools.partial(server.count, query))


def compare_queries(options: argparse.Namespace, servers: Servers,
                    postgres: Postgres | None) -> None:
    table = Table('Query, with all pages (ms)', options.processor_time)
    queries = main_queries(options.hosts) + further_queries()

    def time_postgres(query: Query, column: str, condition: str) -> None:
        if postgres:
            rows = functools.partial(postgres.rows, f'SELECT * FROM hosts WHERE {condition}')
            table.measure(query.title, column, postgres.pid, lambda: len(rows()))

    if postgres:
        plain = postgres.insert(hosts.hosts(0, options.hosts)) / options.hosts
        postgres.rows('VACUUM (FREEZE, ANALYZE) hosts')
    for query in queries:
        servers['ipam'].count(query)  # The part `first` measures the building of the index.
    for number in range(options.rounds):
        for query in queries:
            # The NetBox API remembers the count of a list, so each round changes the query.
            path = query.path + '+' * (number + 1) * query.path.startswith('/api/ipam')
            time_ipam(table, servers, query._replace(path=path))
            time_postgres(query, 'PostgreSQL', query.condition)
    if postgres:
        postgres.add_trigram_index()
    for query in queries * options.rounds:
        time_postgres(query, 'With pg_trgm', query.trigram_condition or query.condition)
    table.show('PostgreSQL', 'ipam')
    if postgres:
        print(f'\nThe pg_trgm index takes {postgres.megabytes("trigrams"):,.0f} MB, and the table '
              f'{postgres.megabytes("hosts"):,.0f} MB.')
        indexed = postgres.insert(hosts.hosts(options.hosts, options.hosts + INSERTED_HOSTS))
        print(f'COPY takes {indexed / INSERTED_HOSTS * 1e6:.1f} µs for each host with the index, '
              f'and {plain * 1e6:.1f} µs without it.')


def count_instructions(costs: Table, name: str, binary: str) -> None:
    for row, is_searched in (('never searched', False), ('searched', True)):
        with environment(binary) as env:
            counts = instructions.count_requests(env, None, is_searched)
            costs.add(f'Instructions for an allocation, {row}', name, counts['allocation'].total())


def measure(options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
    binaries = {'ipam': options.binary}
    if options.baseline:
        binaries['baseline'] = options.baseline
    servers = {name: SearchedServer(stack.enter_context(environment(binary)), options.hosts,
                                    options.plans and f'{options.plans}/{name}-{options.hosts}')
               for name, binary in binaries.items()}
    costs = Table('Cost')
    for name, server in servers.items():
        costs.add('Memory after a start (MB)', name, server.megabytes())
    if 'first' not in options.skip:
        table = Table('First query after a start (ms)', options.processor_time)
        for query in main_queries(options.hosts):
            time_ipam(table, servers, query, restarts=True)
        table.show('ipam', 'baseline')
    if 'queries' not in options.skip:
        compare_queries(options, servers, None if 'postgres' in options.skip else
                        stack.enter_context(contextlib.closing(Postgres(options.postgres))))
        for name, server in servers.items():
            costs.add('Memory after the queries (MB)', name, server.megabytes())
    if 'latency' not in options.skip:
        queries = [query for query in main_queries(options.hosts) if not query.needs_field]
        for name, server in list(servers.items()) * options.rounds:
            latencies = server.allocation_seconds(queries, LATENCY_SECONDS)
            costs.add('p99 of allocations during searches (ms)', name,
                      statistics.quantiles(latencies, n=100)[-1] * 1000)
    if 'instructions' not in options.skip:
        for name, binary in binaries.items():
            count_instructions(costs, name, binary)
    costs.show('ipam', 'baseline')


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--baseline', metavar='FILE', help='an earlier binary to compare with')
    parser.add_argument('--hosts', type=int, default=1_000_000)
    parser.add_argument('--rounds', type=int, default=5)
    parser.add_argument('--skip', nargs='+', choices=PARTS, default=[], help='parts to leave out')
    parser.add_argument('--plans', metavar='DIR', help='keep the generated data for later runs')
    parser.add_argument('--postgres', metavar='DIR', help='the directory of initdb and psql',
                        default=max(glob.glob('/usr/lib/postgresql/*/bin'), default=None))
    parser.add_argument('--processor-time', action='store_true',
                        help="time queries by the servers' processor time, for a busy machine")
    options = parser.parse_args()
    if options.hosts <= 0 or options.hosts % hosts.HOSTS_PER_SUBNET:
        parser.error(f'--hosts must be a positive multiple of {hosts.HOSTS_PER_SUBNET}')
    if not options.postgres and 'postgres' not in options.skip:
        parser.error('PostgreSQL was not found; give --postgres DIR or --skip postgres')
    with contextlib.ExitStack() as stack:
        measure(options, stack)


if __name__ == '__main__':
    main()
