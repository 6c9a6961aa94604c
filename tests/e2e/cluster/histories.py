"""Tests the messages and the recovery procedures (docs/run/recovery.md) for nodes that hold another
cluster's data or were rolled back to an old disk snapshot."""
import json
import os
import shutil
import signal

from cluster.health_checks import health
from cluster.outages import hosts, stop_all
from harness import check, check_equal, test, wait_until
from harness.clocks import HOUR, set_clock
from harness.clusters import Cluster, Node
from harness.data_directories import copy_of, set_back
from harness.documents import commands_of
from harness.drills import DRILLS, drill_cluster, run_lines


def allocate(node, network, names):
    for name in names:
        node.post('/allocations', {'network_id': network, 'hostname': name})


def alone(env, number):
    """Starts a separate one-node cluster that already has data. It has the same cluster ID as the
    cluster under test."""
    other = Cluster(env, 1)
    node = other.nodes[0] = Node(env, number, other)
    env.ipam('cluster', 'init', '--node-id', str(number), '--cluster-id', '100', '--raft-addr',
             node.address, '--data-dir', node.directory, '--single-node')
    node.start().wait_healthy()
    network = node.post('/networks', {'cidr': '10.9.0.0/24'}).json()['id']
    allocate(node, network, ['own'])
    return node, network


@test()
def server_with_data_of_its_own_is_refused_by_name(env):
    cluster = Cluster(env).form().start()
    network = cluster.leader().post('/networks', {'cidr': '10.0.0.0/24'}).json()['id']
    other, own_network = alone(env, 4)
    leader = cluster.leader()
    leader.post('/cluster/nodes', {'node_id': 4, 'addr': other.address}, expect=204)
    why = 'node 4 has data of another cluster, created 20'

    def explained():
        member = next(one for one in leader.status()['members'] if one['node_id'] == 4)
        return why in member.get('connection_error', '')
    wait_until('the status says why it does not come', explained)
    check(why in leader.process.log(), 'the log does not say why')
    wait_until('the server says it as well',
               lambda: 'has data of another cluster' in other.process.log())
    leader.delete('/cluster/nodes/4')
    allocate(other, own_network, ['own-later'])
    allocate(leader, network, ['web'])
    check_equal((set(hosts(other)), set(hosts(leader))), ({'own', 'own-later'}, {'web'}), 'hosts')


@test()
def node_set_back_to_when_it_was_alone_is_caught_up(env):
    roll_back_first_node(env, restarts_others=False)


@test()
def node_set_back_with_a_slow_clock_is_caught_up_after_the_others_restarted(env):
    """After the restart, neither the rolled-back node nor the others have seen the other side's log
    records. Only the client writes show which side is current."""
    roll_back_first_node(env, restarts_others=True)


def roll_back_first_node(env, restarts_others):
    cluster = Cluster(env, 1).form().start()
    first = cluster.nodes[0]
    network = first.post('/networks', {'cidr': '10.0.0.0/24'}).json()['id']
    allocate(first, network, ['old'])
    stop_all([first])
    shutil.copytree(first.directory, copy_of(first))
    first.start().wait_healthy()
    for number in 2, 3:
        node = Node(env, number, cluster)
        env.ipam('cluster', 'join', '--node-id', str(number), '--cluster-id', '100', '--raft-addr',
                 node.address, '--data-dir', node.directory, '--initial-members', cluster.members)
        node.start()
        first.post('/cluster/nodes', {'node_id': number, 'addr': node.address}, expect=204)
        wait_until(f'node {number} votes', lambda number=number: (number, True) in [
            (member['node_id'], member['voter']) for member in first.status()['members']])
        cluster.nodes.append(node)
    allocate(first, network, ['new-1', 'new-2'])
    first.kill()
    second, third = cluster.nodes[1:]
    if restarts_others:
        stop_all([second, third])
        for node in second, third:
            node.start()
        set_clock(first, -HOUR)
    wait_until('another node leads', lambda: second.status()['leader_id'] in (2, 3))
    set_back(first)
    # A node that meets the others before it has led is caught up and has nothing to move aside.
    for node in second, third:
        node.process.popen.send_signal(signal.SIGSTOP)
    first.start().wait_healthy()
    for node in second, third:
        node.process.popen.send_signal(signal.SIGCONT)
    wait_until('its data is set aside', lambda: 'diverged data aside' in first.process.log())
    check('this node was rolled back to an old disk snapshot' in first.process.log(), 'no reason')
    first.wait_healthy()
    allocate(first, network, ['after'])
    expected = {'old', 'new-1', 'new-2', 'after'}
    for node in first, second, third:
        check_equal(set(hosts(node)), expected, f'hosts on node {node.id}')
    wait_until('it votes again', lambda: all(member['voter'] for member in
                                             second.status()['members']))
    kept = os.path.join(first.directory, 'set-aside-1', 'state.db')
    env.ipam('restore', kept, '--data-dir', env.path('kept'))
    check('"old"' in env.ipam('export', '--db', env.path('kept')).stdout, 'nothing is kept')


@test(240)
def majority_that_was_set_back_waits_for_its_operator(env):
    cluster = drill_cluster(env, 3)
    first, second, third = cluster.nodes
    network = first.post('/networks', {'cidr': '10.0.0.0/24'}).json()['id']
    allocate(first, network, ['old'])
    stop_all(cluster.nodes)
    for node in cluster.nodes:
        shutil.copytree(node.directory, copy_of(node))
    for node in cluster.nodes:
        node.start()
    cluster.wait_healthy()
    allocate(second, network, ['new-1', 'new-2'])
    wait_until('node 3 has it', lambda: 'new-2' in hosts(third))
    stop_all(cluster.nodes)
    for node in first, second:
        set_back(node)
        node.start()
    first.wait_healthy()
    # This allocation gets the same address as new-1.
    allocate(first, network, ['other'])
    third.start()
    for node in cluster.nodes:
        wait_until(f'node {node.id} says why', lambda node=node: all(
            word in str(health(node).json()) for word in ('diverged', 'matching Raft logs')))
        with node.connected() as client:
            refused = client.request('POST', '/allocations', {'network_id': network})
        check_equal((refused.status, refused.reason()), (503, 'NOT_READY'), 'a write')
        metrics = node.get('/metrics').body.decode()
        check('\nipam_other_histories 0' not in metrics, 'the metrics do not say it')
    # The rolled-back nodes must still refuse to serve after a restart.
    third.process.stop()
    for node in first, second:
        node.process.stop()
        node.start()
    for node in first, second:
        wait_until(f'node {node.id} remembers it',
                   lambda node=node: 'diverged' in str(health(node).json()))
    third.start()
    # The operator decides to keep the data of node 3.
    backup, *comparing = commands_of('Choose a history', DRILLS)
    env.run(['bash', '-c', backup])
    stop_all(cluster.nodes)
    env.ipam('cluster', 'recover', '--config', third.config, '--yes')
    third.start().wait_healthy()
    check_equal(set(hosts(third)), {'old', 'new-1', 'new-2'}, 'hosts that were kept')
    first.start()
    wait_until('node 1 is refused',
               lambda: 'the other node has cluster epoch' in third.process.log())
    run_lines(env, comparing)
    with open(env.path('only-there.json'), encoding='utf-8') as file:
        check_equal([json.loads(line)['hostname'] for line in file], ['other'], 'only there')
