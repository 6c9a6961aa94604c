"""Tests that a node that cannot serve requests reports the cause and the next step in /health, in
its status and in its log."""
import re
import shutil
import signal

from cluster.health_checks import health
from cluster.outages import stop_all
from harness import check, check_equal, free_port, test, wait_until
from harness.clusters import Cluster


def check_explained(env, node, *parts):
    def is_said():
        response = health(node)
        return response.status == 503 and all(part in response.json()['detail'] for part in parts)
    wait_until(f'/health of node {node.id} says {parts}', is_said)
    status = env.ipam('cluster', 'status', '--server', f'http://127.0.0.1:{node.http_port}').stdout
    check(all(part in status for part in parts), f'cluster status does not say {parts}: {status}')
    wait_until(f'the log says {parts}', lambda: all(part in node.process.log() for part in parts))


@test()
def majority_with_emptied_directories_is_explained(env):
    cluster = Cluster(env).form().start()
    cluster.leader().post('/networks', {'cidr': '10.0.0.0/24'})
    first, second, third = cluster.nodes
    third.get('/networks')
    stop_all(cluster.nodes)
    for node in first, second:
        shutil.rmtree(node.directory)
        node.form(cluster.members)
    for node in cluster.nodes:
        node.start()
    check_explained(env, third, 'node 1 and node 2 is new or was emptied', 'ipam cluster recover')
    check_explained(env, first, 'lacks log entries', 'ipam cluster status')


@test()
def changed_addresses_of_all_nodes_are_explained(env):
    cluster = Cluster(env).form().start()
    cluster.leader().post('/networks', {'cidr': '10.0.0.0/24'})
    stop_all(cluster.nodes)
    moved = {node.address: f'localhost:{free_port()}' for node in cluster.nodes}
    for node in cluster.nodes:
        with open(node.config, encoding='utf-8') as file:
            text = file.read()
        with open(node.config, 'w', encoding='utf-8') as file:
            file.write(re.sub(r'localhost:\d+', lambda old: moved.get(old[0], old[0]), text))
        node.start()
    first = cluster.nodes[0]
    check_explained(env, first, f'changed to {moved[first.address]}', 'troubleshooting.md')
    stop_all(cluster.nodes)
    env.ipam('cluster', 'recover', '--config', first.config, '--yes')
    first.start().wait_healthy()
    check_equal([member['addr'] for member in first.status()['members']],
                [moved[first.address]], 'the addresses after the recovery')


@test()
def node_beyond_the_limit_is_refused_with_the_limit(env):
    node = Cluster(env, 1).form().start().nodes[0]
    for number in range(2, 32):
        node.post('/cluster/nodes', {'node_id': number, 'addr': f'127.0.0.1:{free_port()}'},
                  expect=204)
    with node.connected() as client:
        refused = client.request('POST', '/cluster/nodes',
                                 {'node_id': 32, 'addr': f'127.0.0.1:{free_port()}'})
    check_equal(refused.status, 409, 'status')
    check('at most 31 nodes' in refused.json()['detail'], f'no limit in {refused!r}')


@test()
def follower_reports_the_view_of_the_leader(env):
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    follower, frozen = (node for node in cluster.nodes if node is not leader)

    def wait_for_status(pattern):
        wait_until(f'the status matches {pattern}', lambda: re.search(pattern, env.ipam(
            'cluster', 'status', '--config', follower.config).stdout, re.DOTALL))

    def check_stop(expect, *options):
        return env.ipam('cluster', 'status', '--check', '--config', follower.config, *options,
                        expect=expect).stderr

    wait_for_status(r'(yes +up +[\d.]+ +0 .*){3}One node can fail')
    wait_until('the check passes', lambda: check_stop(None) == '')
    check_equal([one['lag'] for one in follower.status()['members']], [None] * 3, 'released lag')
    frozen.process.popen.send_signal(signal.SIGSTOP)
    wait_for_status(f'One more failure pauses changes.\nNode {frozen.id}: .*restart')
    check('no voter can fail now' in check_stop(1), 'the check gives no reason')
    metrics = follower.get('/metrics').body.decode()
    for line in ('failures_tolerated 0', 'view_from_leader 1', 'accepts_changes 1',
                 f'member_state{{member="{frozen.id}",state="up"}} 0',
                 f'member_state{{member="{leader.id}",state="up"}} 1'):
        check(f'\nipam_cluster_{line}\n' in metrics, f'the metrics lack {line}')
    frozen.kill()
    leader.kill()
    wait_for_status('(yes +down.*){2}Changes are paused.\nThis node has no fresh view')
    check_stop(1, '--output', 'json')
