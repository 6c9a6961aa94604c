"""Tests that a rolling upgrade keeps the history of its clients linearizable."""
import collections
import random
from typing import Any, List

from harness import check, check_equal, test
from harness.clusters import one_state
from harness.releases import (RELEASED_COMMANDS, MixedCluster, install, released_program,
                              wait_for_the_new_version)
from harness.retrying import RetryingLoad
from harness.sample_data import make_networks
from torture import check as checker, final_checks
from torture.workload import Workload

KEYED_CLIENTS, OTHER_CLIENTS = 6, 6
WRITES_UNDER_EACH_LEADER = 100  # This counts only writes with an idempotency key.


class Clients:
    """The clients that write during the test. One group retries with idempotency keys. The other
    group records all its operations for the history checker."""

    def __init__(self, cluster: MixedCluster, seed: int) -> None:
        prefixes = [f'172.16.{number * 16}.0/20' for number in range(16)]
        networks = make_networks(cluster.nodes[0], prefixes)
        self.keyed = RetryingLoad(cluster.nodes, networks, KEYED_CLIENTS).start()
        self.others = Workload(cluster, OTHER_CLIENTS, seed).start()

    def write_under_each_kind(self, cluster: MixedCluster) -> None:
        """Makes a node of each running version the leader in turn, and waits for writes under
        each."""
        for node in cluster.kinds():
            if cluster.leader() is not node:
                node.post('/cluster/transfer-leader', {'node_id': node.id}, expect=204)
            self.keyed.wait_for_more(WRITES_UNDER_EACH_LEADER)

    def stop(self) -> None:
        self.keyed.stop()
        self.others.stop()
        check(not self.others.failures(), self.others.failures())

    def check_nothing_lost(self, nodes: List[Any]) -> str:
        """Checks that no acknowledged write was lost. It also stops the nodes and checks their
        files."""
        report = checker.check_history(self.others.operations())
        check(not report.violations, checker.text_of(report.violations))
        listing = final_checks.check_equal_nodes(nodes)
        mine = [one for one in listing if one['hostname'] not in self.keyed.acknowledged]
        final_checks.check_acknowledged(self.others.operations(), mine)
        by_name = collections.Counter(one['hostname'] for one in listing)
        there = {one['hostname']: one for one in listing}
        for name, allocation in self.keyed.acknowledged.items():
            # Compare only the fields of the original response, because the current version returns
            # more fields.
            now = {field: there.get(name, {}).get(field) for field in allocation}
            check_equal((by_name[name], now), (1, allocation), f'allocation of {name}')
        for node in nodes:
            check(node.get('/audit/verify').json()['intact'], f'node {node.id} is not intact')
        for node in nodes:
            check_equal(node.process.stop(), 0, f'exit code of node {node.id}')
        final_checks.check_files(nodes, self.others.operations(), listing)
        return f'{self.keyed.count()} writes with a key, {report.line()}'


@test(300)
def rolling_update_loses_nothing(env: Any) -> None:
    """Upgrades the nodes in any order, with leaders of both versions. Before the last node is
    upgraded, the other two go back to the previous release once."""
    released, today = released_program(env), env.binary
    install(env, released)
    cluster = MixedCluster(env)
    cluster.form()
    cluster.prove_secret()
    for node in cluster.nodes:
        cluster.start_node(node, released)
    cluster.wait_healthy()
    clients = Clients(cluster, env.seed)
    order = random.Random(env.seed).sample(cluster.nodes, len(cluster.nodes))
    for program in today, released, today:
        for node in order[:-1]:
            cluster.replace(node, program)
            clients.write_under_each_kind(cluster)
            check_equal(node.status()['command_version'], RELEASED_COMMANDS, 'the version')
    cluster.replace(order[-1], today)
    wait_for_the_new_version(cluster.nodes)
    clients.write_under_each_kind(cluster)
    clients.stop()
    one_state(cluster.nodes)
    env.notes.append(clients.check_nothing_lost(cluster.nodes))
