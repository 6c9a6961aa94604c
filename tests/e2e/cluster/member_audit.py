"""Tests that the audit log says who changed the membership, and when."""
import concurrent.futures
import datetime
import json
import time
from typing import Any

from harness import Environment, check, check_equal, free_port, test, wait_until
from harness.clusters import Cluster, Node, audited, member
from harness.data_directories import empty_data_directory
from harness.disks import HANGS_MS, slow_down, speed_up, start_with_slow_syncs
from harness.releases import wait_for_the_new_version

REQUESTED = 'node_change_requested'


def seconds_of(entry: Any) -> float:
    return datetime.datetime.fromisoformat(entry['timestamp'].replace('Z', '+00:00')).timestamp()


@test(120)
def member_audit_has_the_user_and_the_time(env: Environment) -> None:
    env.variables['IPAM_AUTH'] = 'required'
    cluster = Cluster(env).form().start()
    first = cluster.nodes[0]
    local = ['--cluster', '--db', first.directory, '--output', 'json']
    token = json.loads(env.ipam('token', 'create', 'alice', '--role', 'admin', *local).stdout)

    def read(path: str) -> Any:
        with first.connected() as client:
            headers = {'Authorization': f'Bearer {token["secret"]}'}
            return client.request('GET', path, headers=headers).json()

    follower = cluster.node(read('/cluster/status')['leader_id'] % 3 + 1)
    options = ['--server', f'http://127.0.0.1:{follower.http_port}', '--token', token['secret']]

    def after_silence() -> float:
        """Returns a moment that is later than all entries so far, and earlier than the next."""
        last = seconds_of(read('/audit')[0])
        wait_until('the latest entry is old', lambda: time.time() > last + 3)
        return last + 1

    def expect_since(moment: float, *wanted: tuple[str, str]) -> None:
        def found() -> list[tuple[str, str]]:
            return [(entry['action'], entry['user']) for entry in reversed(read('/audit'))
                    if entry['resource'] == 'node-4' and seconds_of(entry) > moment]
        wait_until(f'the log has {wanted}', lambda: len(found()) >= len(wanted))
        check_equal(found(), list(wanted), 'the entries')

    fourth, request = Node(env, 4, cluster), (REQUESTED, 'alice')
    fourth.form(cluster.members)
    moment = after_silence()
    env.ipam('cluster', 'add-node', '4', first.address, *options, expect=1)
    expect_since(moment, request)
    env.ipam('cluster', 'add-node', '4', f'localhost:{free_port()}', *options)
    env.ipam('cluster', 'set-address', '4', fourth.address, *options)
    expect_since(moment, request, request, ('node_added', 'system'), request,
                 ('node_moved', 'system'))

    moment = after_silence()
    fourth.start().wait_healthy()
    expect_since(moment, ('node_promoted', 'system'))

    fourth.kill()
    empty_data_directory(fourth)
    moment = after_silence()
    fourth.start().wait_healthy()
    returned = ('node_demoted', 'system'), ('node_promoted', 'system')
    expect_since(moment, *returned)
    env.ipam('cluster', 'remove-node', '4', *options)
    expect_since(moment, *returned, request, ('node_removed', 'system'))


@test()
def member_audit_blocks_no_change_while_writes_cannot_commit(env: Environment) -> None:
    cluster = start_with_slow_syncs(env)
    leader = cluster.leader()
    wait_for_the_new_version([leader])
    leader.post('/networks', {'cidr': '10.1.0.0/24'})
    followers = [node for node in cluster.nodes if node is not leader]
    for node in followers:
        slow_down(node, 'raft.db', HANGS_MS)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        added = pool.submit(leader.post, '/cluster/nodes',
                            {'node_id': 4, 'addr': f'localhost:{free_port()}'}, 204)
        wait_until('the leader uses the new configuration', lambda: member(leader, 4))
        check(not added.done(), 'the change was committed although the disks hang')
        for node in followers:
            speed_up(node)
        added.result()
    for action in REQUESTED, 'node_added':
        check(audited(leader, action, 'node-4'), f'{action} is missing')
