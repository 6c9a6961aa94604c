"""Tests that observations are replicated, stored and written only when they change."""
import json

from harness import check_equal, metric, test
from harness.clusters import Cluster, add_empty_node, one_state, url_of
from harness.load import same_on_all
from harness.servers import start_server

# This exceeds the 10,000 hosts that fit in one command.
LARGE_REPORT_HOSTS = 10_050


@test()
def observations_are_replicated_and_survive_a_restart(env):
    cluster = Cluster(env).form().start()
    follower = cluster.follower()
    network = follower.post('/networks', {'cidr': '10.0.0.0/24'}).json()['id']
    follower.post('/networks', {'cidr': '10.1.0.0/16'})
    # Report only odd addresses, so that each node can later allocate an even address between them.
    hosts = [{'ip': f'10.0.0.{n}', 'mac': f'02:00:00:00:00:{n:02}'} for n in (1, 3, 5, 7)]
    many = [{'ip': f'10.1.{n // 256}.{n % 256}'} for n in range(1, LARGE_REPORT_HOSTS + 1)]
    report = follower.post('/observations', {'hosts': hosts + many}, 200).json()
    check_equal(report['recorded'], len(hosts + many), 'recorded hosts')

    def revision():
        return follower.get('/vrfs/default').headers['x-ipam-revision']

    def days():
        return {row['last_seen']
                for row in follower.get(f'/networks/{network}/observations').json()}
    day, before = days().pop(), revision()
    again = [{**host, 'seen_at': f'{day}T00:00:00Z'} for host in hosts]
    for node in cluster.nodes:
        with node.connected() as client:
            response = client.request('POST', '/observations', {'hosts': again},
                                      {'Idempotency-Key': f'scan-{node.id}'})
        check_equal(response.json()['unchanged'], len(hosts), 'unchanged hosts')
    check_equal(revision(), before, 'the revision after unchanged reports')

    allocated = [node.post('/allocations', {'network_id': network}).json()['ip']
                 for node in cluster.nodes]
    check_equal(allocated, ['10.0.0.2', '10.0.0.4', '10.0.0.6'], 'the allocated addresses')

    listed = same_on_all(cluster.nodes, f'/networks/{network}/observations')
    for node in cluster.nodes:
        node.post('/cluster/snapshot', None, 200)
    for node in cluster.nodes:
        node.kill()
    cluster.start()
    check_equal(same_on_all(cluster.nodes, f'/networks/{network}/observations'), listed,
                'the observations after a restart')
    summary = json.loads(same_on_all(cluster.nodes, '/observations/summary'))
    check_equal(summary['unknown'], len(hosts + many), 'unknown hosts after a restart')
    check_equal(follower.post('/allocations', {'network_id': network}).json()['ip'], '10.0.0.8',
                'the next free address after a restart')
    follower.delete('/observations?within=10.1.0.0/16', 200)
    with follower.connected() as client:
        check_equal(metric(client, 'ipam_unknown_hosts'), len(hosts), 'the gauge')


@test()
def vacated_addresses_survive_a_restart_a_snapshot_and_a_restore(env):
    cluster = Cluster(env, size=1).form().start()
    [node] = cluster.nodes
    for cidr in ('10.0.0.0/24', '10.1.0.0/24'):
        node.post('/networks', {'cidr': cidr, 'gateway': 'first'})
    node.post('/allocations', {'network_id': 'net-1'})
    node.post('/bulk', {'op': 'allocation.move', 'ids': ['alloc-1'], 'network_id': 'net-2'}, 200)
    node.post('/networks/net-1/reservations',
              {'start': '10.0.0.3', 'end': '10.0.0.9', 'tags': ['dhcp']})
    node.post('/transactions', {'operations': [
        {'op': 'reservation.delete', 'id': 'res-1'},
        {'op': 'network.update', 'id': 'net-1', 'gateway': 'last'}]}, 200)

    def check_skipped(server, when):
        causes = [one['cause'] for one in server.get('/networks/net-1/vacated').json()]
        check_equal(causes, ['gateway', 'move', 'pool'], f'the ranges after {when}')
        trial = server.post('/allocations', {'network_id': 'net-1', 'dry_run': True}, 200).json()
        check_equal(trial['ip'], '10.0.0.10', f'the next address after {when}')
    node.post('/cluster/snapshot', None, 200)
    node.kill()
    cluster.start()
    check_skipped(node, 'a restart')
    joined = add_empty_node(env, cluster, node)
    one_state([node, joined])
    check_skipped(joined, 'a snapshot')
    env.ipam('backup', 'saved.db', '--server', url_of(node))
    env.ipam('restore', 'saved.db', '--db', 'restored')
    check_skipped(start_server(env, '--db', 'restored')[1], 'a restore')
