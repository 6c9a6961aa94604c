"""Tests nodes that rejoin late or run twice, and removing a member right after a node has
failed."""
import json
import os
import re
import shutil

from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster, Node
from harness.sample_data import make_networks


def health(node):
    """Returns the status and the JSON body of GET /health."""
    with node.connected() as client:
        answer = client.request('GET', '/health')
        return answer.status, answer.json()


def clone(env, cluster, original):
    """Creates a node from a copy of a stopped node's data directory. The clone listens on its own
    port."""
    twin = Node(env, original.id, cluster)
    twin.directory = env.path('clone')
    twin.config = os.path.join(twin.directory, 'cluster.json')
    shutil.copytree(original.directory, twin.directory)
    with open(twin.config, encoding='utf-8') as file:
        text = file.read().replace(original.directory, twin.directory)
    text = text.replace(str(original.raft_port), str(twin.raft_port))
    with open(twin.config, 'w', encoding='utf-8') as file:
        file.write(text)
    return twin


@test()
def node_that_is_there_twice_is_named_and_does_no_harm(env):
    cluster = Cluster(env).form().start()
    original = cluster.follower()
    others = [node for node in cluster.nodes if node is not original]
    network = make_networks(others[0], ['10.0.0.0/16'])[0]
    original.process.stop()
    twin = clone(env, cluster, original)
    original.start().wait_healthy()
    twin.process = env.start('clone', ['./ipam', 'server', '--cluster', '--config', twin.config,
                                       '--port', str(twin.http_port)])
    words = f'node {original.id} is running twice'

    def is_named():
        status, body = health(twin)
        return status == 503 and words in body['detail'] and all(
            words in health(node)[1].get('warning', '') for node in others)
    wait_until('the clone and the other nodes say so', is_named)
    check(words in twin.process.log(), 'the log of the clone does not say so')
    with others[0].connected() as client:
        page = client.request('GET', '/metrics').body.decode()
    counted = re.search(r'^ipam_raft_connections_refused_total{reason="twin"} (\d+)$', page, re.M)
    check(counted and int(counted[1]) > 0, 'no metric counts it')
    for node in cluster.nodes:
        node.post('/allocations', {'network_id': network, 'hostname': 'web'})
        check_equal(health(node)[0], 200, f'/health of node {node.id}')
    with twin.connected() as client:
        answer = client.request('POST', '/allocations', {'network_id': network})
        check(answer.status in (503, 504), f'the clone takes a write: {answer!r}')
    # The original node restarts at once, while its clone is still running.
    original.process.kill()
    original.start().wait_healthy()
    twin.process.kill()
    wait_until('nothing is said any more',
               lambda: not any('warning' in health(node)[1] for node in cluster.nodes))


@test()
def removal_right_after_a_death_is_refused_by_name(env):
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    dead, living = [node for node in cluster.nodes if node is not leader]
    network = make_networks(leader, ['10.0.0.0/16'])[0]
    for asked in leader, living:
        dead.kill()
        with asked.connected() as client:
            answer = client.request('DELETE', f'/cluster/nodes/{living.id}')
        check_equal((answer.status, answer.reason()), (409, 'WOULD_LOSE_QUORUM'), repr(answer))
        check(f'node {dead.id} does not answer' in answer.json()['detail'], repr(answer))
        leader.post('/allocations', {'network_id': network, 'hostname': 'web'})
        dead.start().wait_healthy()
    dead.kill()
    leader.delete(f'/cluster/nodes/{dead.id}')


@test()
def node_killed_while_it_installs_a_snapshot_catches_up_at_once(env):
    cluster = Cluster(env).form().start()
    leader, late = cluster.leader(), cluster.follower()
    network = make_networks(leader, ['10.0.0.0/12'])[0]
    late.kill()
    new = [{'op': 'allocation.create', 'network_id': network, 'hostname': f'host-{number}'}
           for number in range(2000)]
    for _ in range(15):
        leader.post('/transactions', {'operations': new}, expect=200)

    def silence_ms():
        members = leader.get('/cluster/status').json()['members']
        return next(one['last_heard_ms'] for one in members if one['node_id'] == late.id)
    # The leader keeps log entries for the stopped node until it considers that node gone.
    wait_until('the leader takes it for gone', lambda: silence_ms() > 1500)
    for node in cluster.nodes:
        if node is not late:
            node.post('/cluster/snapshot', None, expect=200)
    before = len(late.process.log())
    late.start()
    wait_until('it installs a snapshot', lambda: 'installing' in late.process.log()[before:])
    late.kill()
    late.start()
    seen = []

    def is_ready():
        status, body = health(late)
        seen.append(json.dumps(body))
        return status == 200
    wait_until('it is ready', is_ready, 20)
    check(any('this node is catching up' in text for text in seen), f'/health said {set(seen)}')
    late.get(f'/networks/{network}')
    late.post('/allocations', {'network_id': network, 'hostname': 'web'})
