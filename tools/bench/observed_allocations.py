#!/usr/bin/env python3
"""Compares the rate of POST /allocations on a standalone server with and without observations.

This is the worst case for the allocator: a host was observed on every second address of the
network, so each allocation fills a gap of its own. It needs wrk. Use a release build.
"""
import argparse
import os
import re
import statistics
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from harness import Client, Environment, free_port, wait_until  # noqa: E402

HOSTS_PER_REPORT = 20_000
SHARE_MIN = 0.9


def start_server(env: Environment, observations: int) -> int:
    port = free_port()
    env.start(f'ipam{port}',
              ['./ipam', 'server', '--address', f'127.0.0.1:{port}', '--db', f'db{port}'])
    client = Client(port)
    wait_until('ipam is healthy', lambda: client.request('GET', '/health').status == 200)
    client.post('/networks', {'cidr': '10.0.0.0/8'})
    for first in range(0, observations, HOSTS_PER_REPORT):
        numbers = range(2 * first + 1, 2 * min(first + HOSTS_PER_REPORT, observations), 2)
        hosts = [{'ip': f'10.{n >> 16}.{n >> 8 & 255}.{n & 255}'} for n in numbers]
        report = client.post('/observations', {'hosts': hosts, 'trust': True}, 200).json()
        assert report['recorded'] == len(hosts), report
    client.post('/allocations', {'network_id': 'net-1'})  # This builds the index.
    client.close()
    return port


def allocations_per_second(env: Environment, port: int, seconds: int, *options: str) -> float:
    output = env.run(['wrk', '-t1', '-c64', f'-d{seconds}s', *options, '-s',
                      os.path.join(ROOT, 'tests', 'e2e', 'performance', 'allocate.lua'),
                      f'http://127.0.0.1:{port}', '--', 'net-1']).stdout
    rate = re.search(r'Requests/sec:\s+([\d.]+)', output)
    assert rate and 'other than 201: 0' in output, output
    return float(rate[1])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--observations', type=int, default=1_000_000)
    parser.add_argument('--rounds', type=int, default=15)
    parser.add_argument('--seconds', type=int, default=1, help='length of a round')
    options = parser.parse_args()
    env = Environment('observed-bench', os.path.abspath(options.binary))
    try:
        ports = {count: start_server(env, count) for count in (0, options.observations)}
        rates: dict[int, list[float]] = {count: [] for count in ports}
        for number in range(options.rounds):
            for count in sorted(ports, reverse=number % 2 == 1):
                rates[count].append(allocations_per_second(env, ports[count], options.seconds))
    finally:
        env.end_processes()
        env.remove()
    print('| Observations | Median allocations per second | Range |\n|---|---|---|')
    for count, found in rates.items():
        print(f'| {count:,} | {statistics.median(found):,.0f} '
              f'| {min(found):,.0f} to {max(found):,.0f} |')
    share = statistics.median(rates[options.observations]) / statistics.median(rates[0])
    print(f'\nThe server keeps {share:.0%} of its rate.')
    return 0 if share >= SHARE_MIN else 1


if __name__ == '__main__':
    sys.exit(main())
