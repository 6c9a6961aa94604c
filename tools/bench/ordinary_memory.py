#!/usr/bin/env python3
"""Measures the memory of three nodes that hold many hosts and get writes at a modest rate."""
import argparse
import os
import pathlib
import random
import re
import sys
import time
import uuid

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path += [os.path.join(HERE, folder) for folder in ('../../tests/e2e', 'route_costs')]
from harness import Client, Response, check_equal  # noqa: E402
from harness.clusters import Cluster, one_state  # noqa: E402
from installation import environment  # noqa: E402

NETWORKS = 2200
HOSTS = 100_000
OPERATIONS_PER_TRANSACTION = 1000
WRITES_PER_SECOND = 50


def numbered_host(number: int, network: int) -> dict[str, str]:
    """Returns a host like those of hosts.hpp."""
    mac = (number * 0x9e3779b1 % 2**32).to_bytes(4, 'big').hex(':')
    return {'network_id': f'net-{network + 1}', 'mac': f'52:54:{mac}',
            'hostname': f'web-{number:08}.fra{1 + number % 4}.example.com',
            'owner': f'team-web-{number % 200:03}',
            'description': f'Production web server, asset {number:08}'}


def fill(client: Client) -> None:
    operations = [
        *({'op': 'network.create', 'cidr': f'10.{n >> 8}.{n & 255}.0/24'} for n in range(NETWORKS)),
        *({'op': 'allocation.create', **numbered_host(n, n % NETWORKS)} for n in range(HOSTS))]
    for first in range(0, len(operations), OPERATIONS_PER_TRANSACTION):
        client.post('/transactions',
                    {'operations': operations[first:first + OPERATIONS_PER_TRANSACTION]}, 200)


def write(client: Client, path: str, body: dict[str, str], status: int) -> Response:
    response: Response = client.request('POST', path, body, {'Idempotency-Key': str(uuid.uuid4())})
    check_equal(response.status, status, repr(response))
    return response


def replace_hosts(client: Client, seconds: int) -> None:
    dice, start = random.Random(1), time.monotonic()
    ids = [f'alloc-{number + 1}' for number in range(HOSTS)]
    for turn in range(seconds * WRITES_PER_SECOND // 2):
        time.sleep(max(0, start + 2 * turn / WRITES_PER_SECOND - time.monotonic()))
        place = dice.randrange(HOSTS)
        write(client, f'/allocations/{ids[place]}/release', {}, 204)
        host = numbered_host(HOSTS + turn, dice.randrange(NETWORKS))
        ids[place] = write(client, '/allocations', host, 201).json()['id']


def print_memory(title: str, cluster: Cluster, field: str) -> None:
    one_state(cluster.nodes)
    statuses = ''.join(pathlib.Path(f'/proc/{node.process.popen.pid}/status').read_text()
                       for node in cluster.nodes)
    kibibytes = max(map(int, re.findall(rf'{field}:\s*(\d+)', statuses)))
    print(f'{title}: {kibibytes / 1024:.0f} MiB', flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--seconds', type=int, default=1200, help='duration of the writes')
    options = parser.parse_args()
    with environment(options.binary) as env:
        cluster = Cluster(env).form().start()
        with cluster.leader().connected() as client:
            fill(client)
        print_memory('Peak while the hosts are created', cluster, 'VmHWM')
        for node in cluster.nodes:
            check_equal(node.process.stop(), 0, f'the exit code of node {node.id}')
        cluster.start()
        print_memory('After a restart', cluster, 'VmRSS')
        with cluster.leader().connected() as client:
            replace_hosts(client, options.seconds)
        print_memory('Peak under the writes', cluster, 'VmHWM')


if __name__ == '__main__':
    main()
