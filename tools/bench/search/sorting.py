#!/usr/bin/env python3
"""Times the first 20 hosts by name in the CLI and in PostgreSQL, and the delay of other requests.

The README in the folder above describes the method.
"""
import argparse
import contextlib
import glob
import os
import statistics
import subprocess
import time

from run import Table, environment  # This also puts tests/e2e on the path.

import hosts
from harness import check_equal
from postgres import Postgres
from searched_server import SearchedServer

ROWS = 20


def timed_sort(server: SearchedServer, is_probed: bool) -> tuple[list[str], float, list[float]]:
    """Returns the first names, the seconds of the command, and those of each other request."""
    probes = []
    start = time.perf_counter()
    with subprocess.Popen(
            [server.env.path('ipam'), 'list', '--sort', 'hostname', '--limit', str(ROWS),
             '--server', f'http://127.0.0.1:{server.port}'], stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL, text=True) as command:
        while is_probed and command.poll() is None:
            sent = time.perf_counter()
            server.client.get('/networks/net-1')
            probes.append(time.perf_counter() - sent)
        words = command.communicate()[0].split()
    seconds = time.perf_counter() - start
    return [word for word in words if word.endswith('.example.com')], seconds, probes


def measure(options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
    binaries = {'ipam': options.binary, 'baseline': options.baseline}
    servers = {name: SearchedServer(stack.enter_context(environment(binary)), options.hosts, None)
               for name, binary in binaries.items() if binary}
    postgres = stack.enter_context(contextlib.closing(Postgres(options.postgres)))
    postgres.insert(hosts.hosts(0, options.hosts))
    postgres.rows('VACUUM (FREEZE, ANALYZE) hosts')
    os.sync()
    table = Table('Median of the rounds (ms)')
    for _ in range(options.rounds):
        start = time.perf_counter()
        rows = postgres.rows(f'SELECT * FROM hosts ORDER BY hostname LIMIT {ROWS}')
        table.add('The first hosts by name', 'PostgreSQL', (time.perf_counter() - start) * 1000)
        for name, server in servers.items():
            found, seconds, _probes = timed_sort(server, False)
            check_equal(found, [row.split('|')[1] for row in rows], f'the hosts of {name}')
            table.add('The first hosts by name', name, seconds * 1000)
            probes = timed_sort(server, True)[2]
            table.add('Another request, median', name, statistics.median(probes) * 1000)
            table.add('Another request, longest', name, max(probes) * 1000)
    table.show('ipam', 'baseline')


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--baseline', metavar='FILE', help='an earlier binary to compare with')
    parser.add_argument('--hosts', type=int, default=300_000)
    parser.add_argument('--rounds', type=int, default=5)
    parser.add_argument('--postgres', metavar='DIR', help='the directory of initdb and psql',
                        default=max(glob.glob('/usr/lib/postgresql/*/bin'), default=None))
    with contextlib.ExitStack() as stack:
        measure(parser.parse_args(), stack)


if __name__ == '__main__':
    main()
