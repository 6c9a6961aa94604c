#!/usr/bin/env python3
"""Runs a mixed load on an instrumented binary, for scripts/build.sh --optimized.

The compiler optimizes the code that this load uses most. The load therefore resembles what a busy
cluster does: writes with and without idempotency keys, random releases in many networks, reads of
both APIs, imports and a restart. All servers listen only on loopback.
"""
import argparse
import concurrent.futures
import os
import random
import sys
import uuid
from collections.abc import Callable

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from harness import Client, Environment, check_equal  # noqa: E402
from harness.clusters import Cluster, Node  # noqa: E402
from harness.random_hosts import NETWORKS, network_prefix, random_host  # noqa: E402

CONNECTIONS = 32
WRITES = 16_000
REPLACEMENTS = 12_000
READS = 12_000
TRANSACTIONS = 100
PREFIXES = 60_000
HOSTS = 10_000
IMPORT_SECONDS_MAX = 600


def in_parallel(nodes: list[Node], count: int, send: Callable[[Client, int], None]) -> None:
    """Calls `send` for each number below `count`, on connections spread over the nodes."""
    def run(connection: int) -> None:
        with nodes[connection % len(nodes)].connected() as client:
            for number in range(connection, count, CONNECTIONS):
                send(client, number)
    with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(run, range(CONNECTIONS)))


def random_key() -> dict[str, str]:
    return {'Idempotency-Key': str(uuid.uuid4())}


def write(client: Client, number: int) -> None:
    body: dict[str, object] = {'network_id': 'net-2' if number % 8 == 7 else 'net-1'}
    if number % 3 == 0:
        body.update(hostname=f'host-{number}.example.com', tags=['web'], metadata={'rack': 'r1'})
    headers = random_key() if number % 4 else {}
    response = client.request('POST', '/allocations', body, headers)
    check_equal(response.status, 201, f'an allocation: {response!r}')
    path = f'/allocations/{response.json()["id"]}'
    if number % 10 == 0:
        client.expect(200, 'PATCH', path, {'description': 'edited'})
    elif number % 10 == 5:
        client.expect(204, 'POST', f'{path}/release')


def replace_hosts(leader: Node) -> None:
    """Sends the load of `bench sustained`."""
    generator = random.Random(1)
    networks = [leader.post('/networks', {'cidr': f'{network_prefix(number)}.0/24'}).json()['id']
                for number in range(NETWORKS)]
    active: list[list[str]] = [[] for _ in range(CONNECTIONS)]

    def replace(client: Client, number: int) -> None:
        own = active[number % CONNECTIONS]
        if number >= REPLACEMENTS // 4:
            path = f'/allocations/{own.pop(generator.randrange(len(own)))}/release'
            response = client.request('POST', path, None, random_key())
            check_equal(response.status, 204, f'a release: {response!r}')
        body = {'network_id': generator.choice(networks), **random_host(generator)}
        response = client.request('POST', '/allocations', body, random_key())
        check_equal(response.status, 201, f'an allocation: {response!r}')
        own.append(response.json()['id'])

    in_parallel([leader], REPLACEMENTS, replace)


def read(client: Client, number: int) -> None:
    lookups = [f'/addresses/10.0.{number % 40}.{number % 250 + 1}', '/networks/net-1',
               f'/allocations/alloc-{number + 1}',
               f'/allocations/alloc-{number + 1}?consistency=stale']
    lists = ['/networks?limit=100', '/allocations?network_id=net-1&limit=100', '/history?limit=50',
             '/networks?site=Site-3&limit=50', f'/search?q=host-{number}', '/stats']
    if number % 20 > 1:
        client.get(lookups[number % len(lookups)])
    else:
        client.get(lists[number // 10 % len(lists)])


def read_as_netbox(node: Node) -> None:
    client = node.client(root='/api')
    for page in range(40):
        for kind in ('prefixes', 'ip-addresses'):
            client.get(f'/ipam/{kind}/?limit=50&offset={page * 50}')
    client.close()


def import_files(env: Environment, node: Node) -> None:
    files = {
        'prefixes.txt': [f'{20 + number // 65536}.{number // 256 % 256}.{number % 256}.0/24'
                         for number in range(PREFIXES)],
        'subnets.csv': ['Subnet,Site,VLAN,Description',
                        *(f'172.16.{number}.0/24,Site-{number % 10},{number + 2},Floor {number}'
                          for number in range(200))],
        'hosts.csv': ['IP address,Hostname,Description',
                      *(f'172.16.{number % 200}.{number // 200 + 2},pc-{number},Desk {number}'
                        for number in range(HOSTS))]}
    for name, lines in files.items():
        with open(env.path(name), 'w', encoding='ascii') as file:
            file.write('\n'.join(lines) + '\n')
        env.ipam('import', name, '--server', f'http://127.0.0.1:{node.http_port}',
                 seconds_max=IMPORT_SECONDS_MAX)


def stop(cluster: Cluster) -> None:
    """Stops all nodes cleanly, because a process writes its profile only on a normal exit."""
    for node in cluster.nodes:
        check_equal(node.process.stop(), 0, f'the exit code of node {node.id}')


def train(env: Environment) -> None:
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    for cidr in ('10.0.0.0/8', '2001:db8::/64'):
        leader.post('/networks', {'cidr': cidr})
    in_parallel([leader] * 3 + [cluster.follower()], WRITES, write)
    with leader.connected() as client:
        for number in range(WRITES, WRITES + 2000):
            write(client, number)
        operations = [{'op': 'allocation.create', 'network_id': 'net-1'}] * 1000
        for _ in range(TRANSACTIONS):
            client.post('/transactions', {'operations': operations}, expect=200)
    replace_hosts(leader)
    import_files(env, leader)
    in_parallel(cluster.nodes, READS, read)
    read_as_netbox(leader)
    stop(cluster)
    stop(cluster.start())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the instrumented ipam binary')
    binary = os.path.abspath(parser.parse_args().binary)
    if not os.access(binary, os.X_OK):
        parser.error(f'{binary} is not a program')
    env = Environment('training', binary)
    try:
        train(env)
    except Exception:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    main()
