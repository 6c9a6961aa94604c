#!/usr/bin/env python3
"""Compares the time of a write in ipam and in etcd across three distant sites. Needs root.

Each site is a network namespace with one node of each system. Both leaders move to each site in
turn. The run fails if ipam's median at any node is more than 1.05 times that of etcd.
"""
import argparse
import base64
import os
import shutil
import statistics
import sys
import time
import uuid

from wired_cluster import allocate, wired_cluster  # This also puts tests/e2e on the path.

from harness import Client, check_equal, wait_until
from harness.machines import address
from torture.machines import TortureCluster, raft_ip

SITES = (1, 2, 3)
ROUND_TRIPS_MS = {(1, 2): 30, (1, 3): 60, (2, 3): 80}
RATIO_MAX = 1.05
WRITES_PER_ROUND = 5
ETCD_CLIENT_PORT, ETCD_PEER_PORT = 2379, 2380


class Ipam:
    def __init__(self, cluster: TortureCluster) -> None:
        self.clients = {node.id: node.client() for node in cluster.nodes}

    def leader_seen_at(self, site: int) -> int:
        return self.clients[site].get('/cluster/status').json()['leader_id']

    def transfer(self, leader: int, site: int) -> None:
        self.clients[leader].post('/cluster/transfer-leader', {'node_id': site}, expect=204)

    def write(self, site: int) -> None:
        response = allocate(self.clients[site])
        check_equal(response.status, 201, repr(response))


class Etcd:
    def __init__(self, cluster: TortureCluster, binary: str) -> None:
        peers = {site: f'http://{raft_ip(site)}:{ETCD_PEER_PORT}' for site in SITES}
        members = ','.join(f'etcd{site}={url}' for site, url in peers.items())
        for site, peer in peers.items():
            name, url = f'etcd{site}', f'http://{address(site)}:{ETCD_CLIENT_PORT}'
            cluster.env.start(name, [
                *cluster.node(site).machine.inside(), binary, '--name', name, '--data-dir', name,
                '--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer,
                '--listen-client-urls', url, '--advertise-client-urls', url,
                '--initial-cluster', members])
        self.clients = {site: Client(ETCD_CLIENT_PORT, address(site), root='/v3') for site in SITES}
        self.ids = wait_until('etcd has started', lambda: {
            site: self.status(site)['header']['member_id'] for site in SITES})

    def status(self, site: int) -> dict:
        return self.clients[site].request('POST', '/maintenance/status', {}).json()

    def leader_seen_at(self, site: int) -> int:
        leader = self.status(site).get('leader')
        return next((other for other in SITES if self.ids[other] == leader), 0)

    def transfer(self, leader: int, site: int) -> None:
        self.clients[leader].post('/maintenance/transfer-leadership', {'targetID': self.ids[site]},
                                  expect=200)

    def write(self, site: int) -> None:
        key, value = (base64.b64encode(data).decode() for data in (uuid.uuid4().bytes, b'v' * 100))
        self.clients[site].post('/kv/put', {'key': key, 'value': value}, expect=200)


def move_leader(system: Ipam | Etcd, site: int) -> None:
    leader = wait_until('a leader', lambda: system.leader_seen_at(site))
    if leader != site:
        system.transfer(leader, site)
    wait_until(f'site {site} leads',
               lambda: all(system.leader_seen_at(other) == site for other in SITES))
    for other in SITES:
        system.write(other)  # This warms up the connections to the new leader.


def medians_ms(systems: list[Ipam | Etcd], leader: int, site: int, rounds: int) -> list[float]:
    times: dict[Ipam | Etcd, list[float]] = {system: [] for system in systems}
    for system in systems * rounds:
        for _ in range(WRITES_PER_ROUND):
            start = time.monotonic()
            system.write(site)
            times[system].append((time.monotonic() - start) * 1000)
        check_equal(system.leader_seen_at(site), leader, 'the leader after a round')
    return [statistics.median(each) for each in times.values()]


def compare(cluster: TortureCluster, etcd: str, rounds: int) -> float:
    """Prints the table, and returns the highest multiple of etcd's time."""
    systems: list[Ipam | Etcd] = [Ipam(cluster), Etcd(cluster, etcd)]
    cluster.wire.put('distance', {direction: {'delay_ms': round_trip / 2}
                                  for pair, round_trip in ROUND_TRIPS_MS.items()
                                  for direction in (pair, pair[::-1])})
    print('| Leader |', *(f'Write at site {site} |' for site in SITES))
    print('|---|---|---|---|')
    highest = 0.0
    for leader in SITES:
        for system in systems:
            move_leader(system, leader)
        row = [medians_ms(systems, leader, site, rounds) for site in SITES]
        cells = (f'{ours:.1f} / {theirs:.1f} = {ours / theirs:.2f} |' for ours, theirs in row)
        print(f'| Site {leader} |', *cells, flush=True)
        highest = max(highest, *(ours / theirs for ours, theirs in row))
    return highest


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--etcd', default='etcd', help='the etcd binary')
    parser.add_argument('--rounds', type=int, default=5,
                        help=f'alternating rounds of {WRITES_PER_ROUND} writes for each cell')
    options = parser.parse_args()
    if options.rounds < 1:
        parser.error('--rounds must be at least 1')
    etcd = shutil.which(options.etcd)
    if etcd is None:
        sys.exit(f'{options.etcd} is missing: install etcd-server, or name the binary with --etcd')
    with wired_cluster(options.binary) as cluster:
        highest = compare(cluster, os.path.abspath(etcd), options.rounds)
    print(f'\nA cell has the medians of ipam and etcd in ms. The highest ratio is {highest:.3f}, '
          f'which {"meets" if highest <= RATIO_MAX else "misses"} the goal of {RATIO_MAX}.')
    return 0 if highest <= RATIO_MAX else 1


if __name__ == '__main__':
    sys.exit(main())
