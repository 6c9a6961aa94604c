"""Tests clusters that mix the previous release with current nodes, as during a rolling upgrade.

The tests need the binary of that release, which build_release.sh puts in build-released/COMMIT/.
"""
import json
import shutil
from typing import Any

from harness import check, check_equal, test, wait_until
from harness.clusters import one_state, url_of
from harness.load import same_on_all
from harness.releases import MixedCluster, add_node, install, released_program
from harness.servers import start_server


@test(300)
def mixed_versions_bootstrap_a_cluster(env: Any) -> None:
    """The first entry of a current leader is a configuration, which the release must accept."""
    released = released_program(env)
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


@test(300)
def mixed_versions_elect_leaders_of_both_releases_after_cold_starts(env: Any) -> None:
    """The third node is down, and the status must say that the upgrade waits for it too."""
    released = released_program(env)
    install(env, released)
    cluster = MixedCluster(env).form().start()
    new, old, dead = cluster.nodes
    dead.kill()
    cluster.programs = {new.id: env.binary, old.id: released}
    cluster.nodes = [new, old]
    winners = set()

    def both_have_won() -> bool:
        for node in cluster.nodes:
            node.kill()
        for node in sorted(cluster.nodes, key=lambda one: one.id in winners):
            cluster.start_node(node, cluster.programs[node.id])
        cluster.wait_healthy()
        winners.add(cluster.leader().id)
        old.post('/vrfs', {'name': f'term-{old.status()["term"]}'})
        return len(winners) == 2
    wait_until('nodes of both releases have won an election', both_have_won, 200)
    check(new.status()['term'] > 100, 'no term has taken a random step')
    cluster.replace(old, env.binary)
    wait_until('the status names the dead node', lambda: f'waits for node {dead.id},' in env.ipam(
        'cluster', 'status', '--server', url_of(new), expect=None).stdout)


@test()
def node_of_today_joins_a_released_cluster(env: Any) -> None:
    cluster, node = add_node(env, released_program(env), env.binary)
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
def released_node_is_refused_by_a_cluster_of_today(env: Any) -> None:
    """The node is refused because its release does not support the cluster's command version. It
    joins after it has been upgraded."""
    cluster, node = add_node(env, env.binary, released_program(env))
    refusal = f', and this cluster uses version {cluster.nodes[0].status()["command_version"]}'
    for one in cluster.nodes:
        wait_until(f'node {one.id} says why', lambda one=one: refusal in one.process.log())
    cluster.nodes[0].post('/allocations', {'cidr': '10.0.0.0/16'})
    node.kill()
    install(env, env.binary)
    node.start()
    one_state([*cluster.nodes, node])


@test()
def downgrade_by_restore_keeps_the_grace_period(env: Any) -> None:
    """The current binary restores a release's backup, and that release serves the result."""
    released = released_program(env)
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
