"""Tests that an emptied node returns to its cluster, however that cluster began."""
import shutil

from cluster.conditions import expect_condition
from cluster.histories import health, stop_all
from harness import Cluster, check, check_equal, test, wait_until
from operations.damage import CIDR, allocate, hostnames, remove_databases


def fill(node):
    node.post('/networks', {'cidr': CIDR})
    return allocate(node, 3)


def start_alone(node):
    """Starts the node as the only initial member, in a new directory."""
    shutil.rmtree(node.directory, ignore_errors=True)
    node.form(f'{node.id}:{node.address}')
    return node.start()


def grow(cluster):
    first, *others = cluster.nodes
    first.wait_healthy()
    for node in others:
        shutil.rmtree(node.directory, ignore_errors=True)
        node.form(f'{first.id}:{first.address}')
        node.start()
        first.post('/cluster/nodes', {'node_id': node.id, 'addr': node.address}, expect=204)
        node.wait_healthy()


def grown_cluster(env):
    cluster = Cluster(env)
    first = start_alone(cluster.nodes[0])
    grow(cluster)
    return cluster, fill(first)


def repair_every_node(cluster, names):
    """Follows docs/run/recovery.md, and goes to the next node as soon as /health returns 200."""
    for node in cluster.nodes:
        node.process.stop()
        remove_databases(node)
        node.start().wait_healthy(60)
        check_equal([member['voter'] for member in node.status()['members']], [True] * 3,
                    f'the voters when node {node.id} is healthy')
        check_equal(hostnames(node), names, f'the hosts on node {node.id}')
    allocate(cluster.nodes[0], 1, 'after')


@test()
def repair_works_in_a_bootstrapped_cluster(env):
    cluster = Cluster(env).form().start()
    repair_every_node(cluster, fill(cluster.leader()))


@test()
def repair_works_in_a_grown_cluster(env):
    repair_every_node(*grown_cluster(env))


@test()
def repair_works_in_a_restored_cluster(env):
    env.ipam('network', 'add', CIDR)
    env.ipam('backup', 'ipam.db')
    cluster = Cluster(env)
    first = cluster.nodes[0]
    env.ipam('restore', 'ipam.db', '--data-dir', first.directory, '--cluster-id', str(cluster.id),
             '--raft-addr', first.address)
    first.start()
    grow(cluster)
    repair_every_node(cluster, allocate(first, 3))


@test()
def repair_works_in_a_recovered_cluster(env):
    cluster = Cluster(env).form().start()
    first = cluster.nodes[0]
    names = fill(first)
    stop_all(cluster.nodes)
    env.ipam('cluster', 'recover', '--config', first.config, '--yes')
    first.start()
    grow(cluster)
    repair_every_node(cluster, names)


@test()
def repair_of_a_first_node_with_a_new_disk_is_automatic(env):
    cluster, names = grown_cluster(env)
    first = cluster.nodes[0]
    first.process.stop()
    start_alone(first)
    wait_until('the node has all members', lambda: len(first.status()['members']) == 3)
    first.wait_healthy()
    check_equal(hostnames(first), names, 'the hosts')


@test()
def repair_is_demanded_of_a_first_node_that_has_served_a_second_cluster(env):
    cluster, names = grown_cluster(env)
    first, *others = cluster.nodes
    stop_all(cluster.nodes)
    start_alone(first).wait_healthy()
    first.post('/networks', {'cidr': CIDR})
    others[0].start()
    expect_condition(first, 'logs_diverged', 503, 'bootstrapped a second cluster')
    first.post('/allocations', {'cidr': CIDR}, expect=503)
    first.get('/networks', expect=503)
    env.ipam('backup', 'second.db', '--stale', '--server', f'http://{first.host}:{first.http_port}')

    stop_all([first, others[0]])
    remove_databases(first)
    for _ in range(2):  # It must wait even if nobody calls it, and also after a restart.
        first.start()
        detail = wait_until('the node responds', lambda: health(first)).json().get('detail', '')
        check('not a member yet' in detail, f'/health says "{detail}"')
        first.process.stop()
    cluster.start()
    check_equal(hostnames(first), names, 'the hosts')
