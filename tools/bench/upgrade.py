#!/usr/bin/env python3
"""Upgrades three nodes one after another under writes, and measures the pause of the migration.

It fails if the upgrade causes an election, or if a node lacks an acknowledged write.
"""
import argparse
import concurrent.futures
import contextlib
import json
import os
import pathlib
import shutil
import sys
import time
from typing import Any

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path += [os.path.join(HERE, folder) for folder in ('../../tests/e2e', 'route_costs', 'search')]
from harness import Environment, check_equal, wait_until  # noqa: E402
from harness.clusters import Cluster, Node, is_voter, member  # noqa: E402
from harness.retrying import RetryingLoad  # noqa: E402
from harness.tokens import bearer  # noqa: E402
from installation import DATA, SECONDS_MAX, environment, wait_for_state_db  # noqa: E402
from measured_server import generate  # noqa: E402

CLIENTS = 4
PAUSE_SECONDS = 0.02  # Each client waits this long before a write.
POLL_SECONDS = 0.2  # Frequent checks would take processor time from the nodes.
WRITES_BETWEEN_STEPS = 300


class TokenNode(Node):
    token = ''

    def client(self, seconds_max: float = SECONDS_MAX) -> Any:
        client = bearer(self.http_port, self.token)
        client.seconds_max = seconds_max
        return client

    def healthy(self) -> bool:
        time.sleep(POLL_SECONDS)
        return bool(super().healthy())

    def start_healthy(self) -> None:
        self.start().wait_healthy(SECONDS_MAX)

    def stop(self) -> None:
        check_equal(self.process.stop(SECONDS_MAX), 0, f'the exit code of node {self.id}')

    def use_new_token(self) -> None:
        made = self.env.ipam('token', 'create', f'upgrade-{time.time_ns()}', '--role', 'admin',
                             '--db', self.directory, '--output', 'json')
        TokenNode.token = json.loads(made.stdout)['secret']


class PacedLoad(RetryingLoad):
    def _allocate(self, *arguments: Any) -> Any:
        time.sleep(PAUSE_SECONDS)
        return super()._allocate(*arguments)


def form(env: Environment, nodes: list[TokenNode]) -> None:
    """Restores the data as the first node, which sends snapshots to the others, and stops all."""
    first = nodes[0]
    env.ipam('restore', env.path(DATA, 'state.db'), '--gap', '0', '--raft-addr', first.address,
             '--data-dir', 'node1', seconds_max=3 * SECONDS_MAX)
    first.start_healthy()
    first.use_new_token()
    for node in nodes[1:]:
        env.ipam('cluster', 'join', '--node-id', str(node.id), '--raft-addr', node.address,
                 '--data-dir', f'node{node.id}', '--initial-members', f'1:{first.address}')
        node.start()
        first.post('/cluster/nodes', {'node_id': node.id, 'addr': node.address}, 204)
        node.wait_healthy(SECONDS_MAX)
        wait_until('the node votes', lambda: is_voter(member(first, node.id)), SECONDS_MAX)
    for node in reversed(nodes):
        node.stop()


def provide_nodes(env: Environment, nodes: list[TokenNode], options: argparse.Namespace) -> None:
    if options.nodes and options.nodes.exists():
        shutil.copytree(options.nodes, env.directory, dirs_exist_ok=True)
        return
    if options.data:
        shutil.copytree(options.data, env.path(DATA))
    else:
        generate(env, options.hosts // 1000)
    form(env, nodes)
    for node in nodes if options.nodes else ():
        shutil.copytree(node.directory, options.nodes / f'node{node.id}')


def longest_history_read(node: TokenNode, old_version: int) -> float:
    """Reads the audit log until a read that follows the migration has returned."""
    longest, is_upgraded = 0.0, False
    while not is_upgraded:
        time.sleep(POLL_SECONDS)
        is_upgraded = node.status()['command_version'] > old_version
        start = time.monotonic()
        with contextlib.closing(node.client()) as client:
            wait_for_state_db(client)
        longest = max(longest, time.monotonic() - start)
    return longest


def upgrade(cluster: Cluster, load: PacedLoad) -> None:
    leader = cluster.leader()
    before = leader.status()
    followers = [node for node in cluster.nodes if node is not leader]
    for node in followers:
        load.wait_for_more(WRITES_BETWEEN_STEPS)
        node.stop()
        start = time.monotonic()
        node.start_healthy()
        print(f'Node {node.id} started in {time.monotonic() - start:.1f} s.', flush=True)
    leader.stop()
    load.wait_for_more(WRITES_BETWEEN_STEPS)
    start = time.monotonic()
    pool = concurrent.futures.ThreadPoolExecutor()
    reads = [pool.submit(longest_history_read, node, before['command_version'])
             for node in followers]
    leader.start_healthy()
    reads.append(pool.submit(longest_history_read, leader, before['command_version']))
    print('Longest read of the history on each node:',
          ', '.join(f'{read.result(SECONDS_MAX):.1f} s' for read in reads))
    load.wait_for_more(WRITES_BETWEEN_STEPS)
    load.stop()
    print(f'Longest time without a write: {load.longest_gap(until=start)[0]:.2f} s before the last '
          f'node started, and {load.longest_gap(since=start)[0]:.2f} s afterwards.')
    print(f'{load.count() / (max(load.times) - min(load.times)):.0f} writes/s, of which the '
          f'slowest took {load.slowest_seconds:.2f} s. Retries: {dict(load.retries)}')
    check_equal({node.status()['term'] for node in cluster.nodes}, {before['term'] + 1},
                'the term after one transfer of leadership')


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('old', help='the binary of the previous release')
    parser.add_argument('new', help='a binary with a higher command version')
    source = parser.add_mutually_exclusive_group()
    source.add_argument('--hosts', type=int, default=300_000, choices=(3000, 30_000, 300_000),
                        help='active hosts of the generated address plan (default: 300000)')
    source.add_argument('--data', metavar='DIR',
                        help="use a copy of this stopped server's data instead")
    parser.add_argument('--nodes', metavar='DIR', type=pathlib.Path,
                        help='keep the three old nodes in this folder, and reuse them')
    options = parser.parse_args()
    with environment(options.old) as env:
        cluster = Cluster(env)
        nodes = cluster.nodes = [TokenNode(env, node.id, cluster) for node in cluster.nodes]
        provide_nodes(env, nodes, options)
        for node in [node.start() for node in nodes]:
            node.wait_healthy(SECONDS_MAX)
        nodes[0].use_new_token()
        network = nodes[0].post('/networks', {'cidr': '198.18.0.0/15'}).json()['id']
        os.remove(env.path('ipam'))
        os.symlink(os.path.abspath(options.new), env.path('ipam'))
        load = PacedLoad(nodes, [network], CLIENTS).start()
        upgrade(cluster, load)
        acknowledged = sorted((one['id'], one['ip']) for one in load.acknowledged.values())
        for node in nodes:
            stored = node.get(f'/allocations?network_id={network}&all=true').json()
            check_equal(sorted((one['id'], one['ip']) for one in stored), acknowledged,
                        f'the allocations of node {node.id}')
        print(f'There was no election, and every node has all {len(acknowledged):,} writes.')


if __name__ == '__main__':
    main()
