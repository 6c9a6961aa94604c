"""Tests clusters that mix nodes of a release with current nodes, as during a rolling upgrade.

The tests need the binary of each release, which build_release.sh puts in build-released/COMMIT/.
"""
import collections
import json
import os
import random
import shutil
from typing import Any, Dict, List

from cli.standalone import start_server
from cli.terminal import on_terminal
from cluster.cluster import make_networks
from harness import Cluster, Node, Skip, check, check_equal, same_on_all, test, wait_until
from harness.retrying import RetryingLoad
from torture import check as checker
from torture import final_checks
from torture.workload import Workload

from compat.promises import for_each_release

KEYED_CLIENTS, OTHER_CLIENTS = 6, 6
WRITES_UNDER_EACH_LEADER = 100  # This counts only writes with an idempotency key.


def released_program(env: Any, release: str) -> str:
    commit = os.path.basename(release)
    program = os.path.join(env.released, commit, 'ipam')
    if not os.access(program, os.X_OK):
        raise Skip(f'{program} is missing; run tests/e2e/compat/build_release.sh {commit}')
    return str(program)


def install(env: Any, program: str) -> None:
    """Makes all later starts use this binary, as a package upgrade would. Running nodes keep their
    binary."""
    link = env.path('ipam')
    os.symlink(program, link + '.new')
    os.replace(link + '.new', link)


class MixedCluster(Cluster):
    """A cluster of mixed versions with the interface that the torture test's clients need."""

    def __init__(self, env: Any) -> None:
        super().__init__(env)
        self.programs: Dict[int, str] = {}

    def present(self) -> List[Any]:
        return self.nodes

    def prove_secret(self) -> None:
        """Turns on peer authentication, to test its handshake between the two versions."""
        first, *others = (os.path.join(node.directory, 'cluster.secret') for node in self.nodes)
        for path in others:
            shutil.copy(first, path)
        self.env.variables['IPAM_PEER_AUTH'] = 'required'

    def start_node(self, node: Any, program: str) -> None:
        install(self.env, program)
        node.life = getattr(node, 'life', 0) + 1
        node.start()
        self.programs[node.id] = program

    def replace(self, node: Any, program: str) -> None:
        check_equal(node.process.stop(), 0, f'exit code of node {node.id}')
        check('ignored the status' not in node.process.log(),
              f'node {node.id} was sent a message that it cannot read')
        self.start_node(node, program)
        node.wait_healthy()

    def kinds(self) -> List[Any]:
        """Returns one node for each version that is running."""
        return list({self.programs[node.id]: node for node in self.nodes}.values())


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


def one_state(nodes: List[Any]) -> None:
    """Waits until all nodes have the same state. The digest covers all current data, and the audit
    log's hash chain covers the history."""
    def agreed() -> bool:
        seen = [node.status() for node in nodes]
        return len({(status['applied_index'], status['digest']) for status in seen}) == 1
    wait_until('all nodes have one state', agreed)


@for_each_release(300)
def rolling_update_loses_nothing(env: Any, release: str) -> None:
    """Upgrades the nodes in any order, with one downgrade and with leaders of both versions."""
    released, today = released_program(env, release), env.binary
    install(env, released)
    cluster = MixedCluster(env)
    cluster.form()
    cluster.prove_secret()
    for node in cluster.nodes:
        cluster.start_node(node, released)
    cluster.wait_healthy()
    clients = Clients(cluster, env.seed)
    order = random.Random(env.seed).sample(cluster.nodes, len(cluster.nodes))
    cluster.replace(order[0], today)
    clients.write_under_each_kind(cluster)
    cluster.replace(order[0], released)
    for node in order:
        cluster.replace(node, today)
        clients.write_under_each_kind(cluster)
    clients.stop()
    one_state(cluster.nodes)
    env.notes.append(clients.check_nothing_lost(cluster.nodes))


@for_each_release(300)
def mixed_versions_bootstrap_a_cluster(env: Any, release: str) -> None:
    """The first entry of a current leader is a configuration, which the release must accept."""
    released = released_program(env, release)
    cluster = MixedCluster(env)
    old = cluster.nodes[-1]

    def current_node_leads_first() -> bool:
        install(env, released)
        cluster.form()
        for node in cluster.nodes:
            cluster.start_node(node, released if node is old else env.binary)
        cluster.wait_healthy()
        if cluster.leader() is not old and old.status()['term'] == 1:
            return True
        for node in cluster.nodes:
            node.kill()
            shutil.rmtree(node.directory)
        return False
    wait_until('a current node wins the first election', current_node_leads_first, 200)
    old.post('/networks', {'cidr': '10.0.0.0/16'})
    cluster.replace(old, released)
    old.post('/cluster/transfer-leader', {'node_id': old.id}, expect=204)
    old.post('/allocations', {'cidr': '10.0.0.0/16'})
    cluster.replace(old, env.binary)
    one_state(cluster.nodes)
    check_equal(len(json.loads(same_on_all(cluster.nodes, '/allocations'))), 1, 'allocations')


def add_node(env: Any, members: str, newcomer: str) -> tuple[Any, Any]:
    """Adds a node with the binary `newcomer` to a cluster whose nodes run `members`."""
    install(env, members)
    cluster = Cluster(env).form().start()
    cluster.nodes[0].post('/networks', {'cidr': '10.0.0.0/16'})
    install(env, newcomer)
    node = Node(env, len(cluster.nodes) + 1, cluster)
    node.form(cluster.members)
    node.start()
    cluster.nodes[1].post('/cluster/nodes', {'node_id': node.id, 'addr': node.address}, expect=204)
    return cluster, node


@for_each_release()
def node_of_today_joins_a_released_cluster(env: Any, release: str) -> None:
    cluster, node = add_node(env, released_program(env, release), env.binary)
    nodes = [*cluster.nodes, node]
    wait_until('it votes', lambda: all(
        member['voter'] for member in node.status()['members'] if member['node_id'] == node.id)
        and len(node.status()['members']) == len(nodes))
    node.post('/allocations', {'cidr': '10.0.0.0/16'})
    one_state(nodes)
    [released] = json.loads(same_on_all(nodes[:-1], '/allocations'))
    [today] = nodes[-1].get('/allocations').json()
    check_equal({field: today[field] for field in released}, released, 'the allocation')


@test()
def terminal_shows_utilization_if_the_server_has_no_capacity(env: Any) -> None:
    install(env, released_program(env, '7a524b8'))
    start_server(env)
    install(env, env.binary)
    env.ipam('network', 'add', '10.0.0.0/28')
    env.ipam('allocate', '10.0.0.0/28', '-k', '7')
    check_equal(on_terminal(env, 'network', 'fullest')[1],
                ['net-1', '10.0.0.0/28', 'default', '50.0%', '7'], 'fullest')
    card = on_terminal(env, 'network', 'show', 'net-1')
    check(['Utilization', '50.0%'] in card, f'the card lacks the utilization: {card}')


@test()
def partial_scan_is_left_out_until_all_nodes_support_it(env: Any) -> None:
    cluster, node = add_node(env, released_program(env, '05a12ea'), env.binary)
    node.wait_healthy()
    node.post('/networks', {'cidr': 'fd00::/64'})
    for number, server in enumerate((cluster.nodes[0], node), 1):
        with open(env.path('leases'), 'w', encoding='ascii') as file:
            file.write(f'0 02:00:00:00:00:01 10.0.0.{number} * *\n0 1 fd00::1 * *\n')
        done = env.run([env.binary, 'observation', 'import', 'leases',
                        '--server', f'http://127.0.0.1:{server.http_port}'])
        check('1 of the hosts could not be recorded' in done.stderr, done.stderr)
        check_equal(node.get('/observations/summary').json()['total'], number, 'observations')


@for_each_release()
def released_node_is_refused_by_a_cluster_of_today(env: Any, release: str) -> None:
    """The node is refused because its release does not support the cluster's command version. It
    joins after it has been upgraded."""
    cluster, node = add_node(env, env.binary, released_program(env, release))
    refusal = f', and this cluster uses version {cluster.nodes[0].status()["command_version"]}'
    for one in cluster.nodes:
        wait_until(f'node {one.id} says why', lambda one=one: refusal in one.process.log())
    cluster.nodes[0].post('/allocations', {'cidr': '10.0.0.0/16'})
    node.kill()
    install(env, env.binary)
    node.start()
    one_state([*cluster.nodes, node])


@for_each_release()
def downgrade_by_restore_keeps_the_grace_period(env: Any, release: str) -> None:
    """The current binary restores a release's backup, and that release serves the result."""
    released = released_program(env, release)
    install(env, released)
    env.ipam('network', 'add', '10.0.0.0/24')
    env.ipam('allocate', '-c', '10.0.0.0/24', '-T', '600')
    env.ipam('backup', 'before.db')
    install(env, env.binary)
    restored = env.ipam('restore', 'before.db', '--data-dir', 'restored', '--output', 'json')
    install(env, released)
    _, client = start_server(env, '--db', 'restored')
    check_equal(client.get('/allocations/alloc-1').json()['expires_at'],
                json.loads(restored.stdout)['grace_ends_at'], 'the end of the lease')
    client.post('/allocations/alloc-1/renew', {'ttl': 600}, expect=200)
    check(client.get('/audit/verify').json()['intact'], 'the restored state is not intact')
