#!/usr/bin/env python3
"""Measures the peak memory and the time of CLI commands that print long lists.

The first binary runs a standalone server on loopback, and every binary sends requests to it. The
run fails if the binaries print different output. Use release builds. It requires GNU time.
"""
import argparse
import hashlib
import ipaddress
import os
import shlex
import socket
import statistics
import subprocess
import sys
import tempfile
import time

ALLOCATION_COMMANDS = ['list', 'list --output csv', 'list --output json',
                       'list --sort=-hostname --output csv', 'list | head -1',
                       'list --output csv | head -1']
NETWORK_COMMANDS = ['tree', 'tree --output csv', 'network list', 'stats', 'history --limit 50000']
IMPORT_ROWS = 100_000
START_SECONDS_MAX = 60


def import_rows(binary: str, env: dict[str, str], header: str, rows: list[str]) -> None:
    for at in range(0, len(rows), IMPORT_ROWS):
        text = '\n'.join([header, *rows[at:at + IMPORT_ROWS]]) + '\n'
        subprocess.run([binary, 'import', '-'], input=text.encode(), env=env, check=True,
                       stdout=subprocess.DEVNULL)


def fill(binary: str, env: dict[str, str], allocations: int, networks: int) -> None:
    hosts, subnets = ipaddress.ip_address('10.0.0.1'), ipaddress.ip_address('100.64.0.0')
    import_rows(binary, env, 'cidr,description',
                ['10.0.0.0/8,Hosts', '100.64.0.0/10,Links'] +
                [f'{subnets + 16 * i}/28,Link {i}' for i in range(networks)])
    import_rows(binary, env, 'ip,hostname,description',
                [f'{hosts + i},host{i},Server {i}' for i in range(allocations)])


def wait_until_ready(binary: str, env: dict[str, str]) -> None:
    deadline = time.monotonic() + START_SECONDS_MAX
    while subprocess.run([binary, 'vrf', 'list'], env=env, capture_output=True).returncode != 0:
        if time.monotonic() > deadline:
            sys.exit('the server did not start')
        time.sleep(0.1)


def measure(binary: str, env: dict[str, str], command: str) -> tuple[float, float, str]:
    """Returns the seconds, the peak resident memory in MB and a digest of the output."""
    with tempfile.NamedTemporaryFile() as memory, tempfile.TemporaryFile() as output:
        start = time.monotonic()
        # Measure with GNU time, because a direct child of this script would inherit the script's
        # own peak memory.
        subprocess.run(f'env time -f %M -o {memory.name} {shlex.quote(binary)} {command}',
                       shell=True, env=env, stdout=output, check=True)
        seconds = time.monotonic() - start
        output.seek(0)
        digest = hashlib.sha256()
        while piece := output.read(1 << 20):
            digest.update(piece)
        return seconds, int(memory.read().split()[-1]) * 1024 / 1e6, digest.hexdigest()


def compare(binaries: list[str], env: dict[str, str], commands: list[str], rounds: int) -> bool:
    print('| Command | ' + ' | '.join(binaries) + ' | Output |')
    print('|---' * (len(binaries) + 2) + '|')
    are_equal = True
    for command in commands:
        runs = [[measure(binary, env, command) for binary in binaries] for _ in range(rounds)]
        cells = [f'{max(run[1] for run in column):.0f} MB, '
                 f'{statistics.median(run[0] for run in column):.2f} s' for column in zip(*runs)]
        is_equal = len({run[2] for row in runs for run in row}) == 1
        are_equal = are_equal and is_equal
        name = command.replace('|', '\\|')
        print(f'| `{name}` | {" | ".join(cells)} | {"equal" if is_equal else "differs"} |',
              flush=True)
    return are_equal


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binaries', nargs='+', help='the ipam binaries to compare')
    parser.add_argument('--allocations', type=int, default=100_000, help='number of allocations')
    parser.add_argument('--networks', type=int, default=100_000, help='number of networks')
    parser.add_argument('--rounds', type=int, default=3, help='the median time is reported')
    options = parser.parse_args()
    binaries = [os.path.abspath(binary) for binary in options.binaries]
    with socket.create_server(('127.0.0.1', 0)) as probe:
        port = probe.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        env = {'PATH': os.environ['PATH'], 'IPAM_DB_PATH': os.path.join(folder, 'data')}
        server = subprocess.Popen([binaries[0], 'server', '--address', f'127.0.0.1:{port}'],
                                  env=env, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        try:
            env = {'PATH': env['PATH'], 'IPAM_SERVER': f'http://127.0.0.1:{port}'}
            wait_until_ready(binaries[0], env)
            fill(binaries[0], env, options.allocations, options.networks)
            commands = ALLOCATION_COMMANDS + (NETWORK_COMMANDS if options.networks else [])
            return 0 if compare(binaries, env, commands, options.rounds) else 1
        finally:
            server.terminate()
            server.wait()


if __name__ == '__main__':
    sys.exit(main())
