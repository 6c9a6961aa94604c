"""Tests that an emptied node returns to its cluster, however that cluster began, and that dropped
or damaged nodes do no harm until then."""
import contextlib
import os
import shutil
import sqlite3

from cluster.health_checks import expect_condition, expect_no_condition, health
from cluster.outages import stop_all
from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.data_directories import remove_databases
from harness.sample_data import CIDR, allocate, hostnames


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


@test()
def repair_is_demanded_of_nodes_that_a_recovery_has_dropped(env):
    cluster = Cluster(env).form().start()
    first, *dropped = cluster.nodes
    names = fill(first)
    stop_all(cluster.nodes)
    env.ipam('cluster', 'recover', '--config', first.config, '--yes')
    first.start().wait_healthy()
    for node in dropped:
        node.start()
    for node in dropped:
        expect_condition(node, 'no_leader', 503, 'has dropped this node')
    first.process.stop()
    for node in dropped:
        wait_until(f'node {node.id} misses the recovered node',
                   lambda node=node: 'epoch' not in node.status()['members'][0]['connection_error'])
    dropped[0].post('/allocations', {'cidr': CIDR}, expect=503)
    for node in dropped:
        expect_condition(node, 'no_leader', 503, 'has dropped this node')
    first.start().wait_healthy()
    for node in dropped:
        expect_condition(first, 'dropped_node_running', 200, f'node {node.id} at ')
    allocate(first, 1, 'after')
    os.mkdir(env.path('backups'))

    def back_up(node):
        done = env.ipam('backup', 'backups', '--keep', '1', '--server',
                        f'http://{node.host}:{node.http_port}')
        return sorted(name[-4] for name in os.listdir(env.path('backups'))), 'epoch' in done.stderr
    check_equal(back_up(first), (['1'], False), 'the backup of the recovered node')
    stop_all(dropped)
    expect_no_condition(first)

    # The operator reverses the recovery.
    first.process.stop()
    remove_databases(first)
    cluster.start()
    check_equal(hostnames(first), names, 'the hosts of the old cluster')
    for number in '23':
        check_equal(back_up(dropped[0]), (['1', number], True), 'a backup of the old cluster')


def edit(path, sql, values=()):
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        return database.execute(sql, values).fetchone()


@test()
def repair_of_a_node_with_a_missing_row_never_involves_the_others(env):
    cluster = Cluster(env).form().start()
    first, second, damaged = cluster.nodes
    names = fill(damaged)
    backup, state = env.path('ipam.db'), os.path.join(damaged.directory, 'state.db')
    env.ipam('backup', backup, '--server', f'http://{damaged.host}:{damaged.http_port}')
    names |= allocate(damaged, 1, 'fourth')
    damaged.process.stop()
    for path in backup, state:
        edit(path, "DELETE FROM allocations WHERE hostname = 'host-1'")
    missing = 'rows are missing from table allocations'
    check(missing in env.ipam('backup', 'verify', backup, expect=1).stderr, 'the verification')
    check_equal(damaged.start().process.wait(), 1, 'the exit code of the damaged node')
    check(missing in damaged.process.log(), 'the log does not name the table')

    # The older count hides the damage, so the node decides the next write differently.
    count = edit(backup, "SELECT * FROM row_counts WHERE name = 'allocations'")
    edit(state, 'REPLACE INTO row_counts VALUES(?, ?, ?)', count)
    damaged.start().wait_healthy()
    names |= allocate(first, 1, 'fifth')
    for prefix in 'running', 'restarted':
        expect_condition(damaged, 'logs_diverged', 503, 'This node differs from a majority')
        expect_condition(damaged, 'logs_diverged', 503, 'Keep a copy of its data directory')
        second.wait_healthy()
        names |= allocate(second, 1, prefix)
        damaged.process.stop()
        if prefix == 'restarted':
            remove_databases(damaged)
        damaged.start()
    damaged.wait_healthy(60)
    check_equal(hostnames(damaged), names, 'the hosts after the repair')
