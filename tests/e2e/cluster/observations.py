"""Tests that observations are replicated, stored and written only when they change."""
import json

from harness import check_equal, metric, test
from harness.clusters import Cluster
from harness.load import same_on_all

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
