"""Tests the status that services report, with `ipam dhcp sync` as the service.

The synchronizer writes a file for dnsmasq, and its reload command only checks that a file exists.
"""
import json
import os
import pathlib
import signal
import time
from typing import Any, Dict, List

from harness import check, check_equal, metric, test, wait_until
from harness.clusters import Cluster
from harness.commands import ipam_json
from harness.proxies import start_guarded_cluster
from harness.releases import install, released_program
from harness.sample_service import SYNC, add_host, prepare_plan
from harness.servers import local_url, start_server

REPORT = {'kind': 'dns', 'state': 'ok'}
FAILURE_SECONDS_MAX = 10


def send(node: Any, token: str, method: str, path: str, body: Any = None) -> Any:
    with node.connected() as client:
        response = client.request(method, path, body, {'Authorization': f'Bearer {token}'})
    check(response.status < 300, f'{method} {path}: {response!r}')
    return response


def wait_for_states(nodes: List[Any], token: str, expected: Dict[str, str]) -> None:
    def states(node: Any) -> Dict[str, str]:
        return {one['name']: one['state'] for one in send(node, token, 'GET', '/services').json()}
    wait_until(f'every node lists {expected}',
               lambda: all(states(node) == expected for node in nodes))


def create_viewer(env: Any, node: Any) -> str:
    created = env.ipam('token', 'create', 'sync', '--role', 'viewer', '--db', node.directory,
                       '--output', 'json')
    return str(json.loads(created.stdout)['secret'])


@test()
def service_failure_and_silence_appear_on_every_node(env: Any) -> None:
    cluster, follower = start_guarded_cluster(env, 'netops=admin')
    nodes, admin = cluster.nodes, ('--db', follower.directory)
    token = create_viewer(env, follower)
    prepare_plan(env, *admin)
    viewer = ('--server', ','.join(local_url(node.http_port) for node in nodes), '--token', token)
    # The first process keeps the long default report interval, so during this test it reports again
    # only if its state changes.
    slow = env.start('slow', ['./ipam', *SYNC, '--name', 'slow', *viewer])
    wait_for_states(nodes, token, {'slow': 'ok'})
    env.ipam('service', 'list', '--check', *viewer)

    os.remove(env.path('reload-works'))
    began = time.monotonic()
    add_host(env, 2, *admin)
    wait_for_states(nodes, token, {'slow': 'failing'})
    seconds = time.monotonic() - began
    env.check_time(seconds < FAILURE_SECONDS_MAX, f'the failure appeared after {seconds:.1f} s')
    env.notes.append(f'the failure appeared on every node after {seconds:.1f} s')
    [entry] = send(follower, token, 'GET', '/services').json()
    check_equal((entry['kind'], entry['token']), ('dhcp', 'sync'), 'the kind and the token')
    check(entry['messages'] and entry['last_success_at'], entry)
    # Each node converts the time to its own clock, so the CLI must ask the same node.
    listed = env.ipam('service', 'list', '--check', '--server', local_url(follower.http_port),
                      '--token', token, expect=1)
    check(entry['last_success_at'] in listed.stdout and 'slow is failing' in listed.stderr, listed)
    labels = f'{{id="{entry["id"]}",name="slow",kind="dhcp"}}'
    page = send(follower, token, 'GET', '/metrics').body.decode()
    check(f'ipam_service_ok{labels} 0\n' in page, 'ipam_service_ok is not 0')
    check(f'ipam_service_last_success_timestamp_seconds{labels} 1' in page, 'no last success')
    check_equal(slow.stop(), 0, 'the exit code')
    env.ipam('service', 'forget', 'slow', *viewer, expect=1)
    env.ipam('service', 'forget', 'slow', *admin)
    wait_for_states(nodes, token, {})

    pathlib.Path(env.path('reload-works')).touch()
    fast = env.start('fast', ['./ipam', *SYNC, '--name', 'fast', '--expect-every', '1', *viewer])
    wait_for_states(nodes, token, {'fast': 'ok'})
    fast.kill()
    status = json.loads(env.ipam('cluster', 'status', '--output', 'json', *viewer).stdout)
    leader = cluster.node(status['leader_id'])
    check_equal(leader.process.stop(), 0, 'the exit code of the leader')
    others = [node for node in nodes if node is not leader]
    wait_for_states(others, token, {'fast': 'silent'})
    for node in others:
        node.kill()
    # Start each node without the others, so that it can know the service only from its own saved
    # file.
    for node in nodes:
        wait_for_states([node.start()], token, {'fast': 'silent'})
        node.kill()


@test()
def service_reports_need_no_log_entry_and_no_leader(env: Any) -> None:
    cluster, follower = start_guarded_cluster(env, 'netops=admin')
    token = create_viewer(env, follower)

    def records() -> Any:
        def read(*words: str) -> Any:
            return json.loads(env.ipam(*words, '--db', follower.directory, '--output',
                                       'json').stdout)
        return read('audit'), read('token', 'list'), read('cluster', 'status')['last_log_index']
    before = records()
    # Wait for the nodes' `services` files instead of listing the services, because a list request
    # would record the token's use.
    for state in ('ok', 'pending', 'failing'):
        send(follower, token, 'PUT', '/services/a', {**REPORT, 'state': state})
    wait_until('every node has saved the report', lambda: all(
        os.path.exists(os.path.join(node.directory, 'services')) for node in cluster.nodes))
    check_equal(records(), before, 'the audit log, the tokens and the length of the Raft log')

    for node in cluster.nodes:
        if node is not follower:
            node.kill()
    send(follower, token, 'PUT', '/services/b', REPORT)
    wait_for_states([follower], token, {'a': 'failing', 'b': 'ok'})


@test()
def service_single_run_reports_only_if_it_is_expected(env: Any) -> None:
    def listed() -> Any:
        return json.loads(env.ipam('service', 'list', '--output', 'json').stdout)
    prepare_plan(env)
    env.ipam(*SYNC, '--once')
    check_equal(listed(), [], 'the services after a run without --expect-every')
    for option in (('--name', 'a/b'), ('--expect-every', '0')):
        check(option[0] in env.ipam(*SYNC, '--once', *option, expect=2).stderr, option)
    env.ipam(*SYNC, '--once', '--expect-every', '20m')
    [first] = listed()
    check_equal((first['state'], first['interval_seconds']), ('ok', 1200), 'the first report')
    check(first['name'].startswith('dhcp-'), first)

    server, client = start_server(env)
    os.remove(env.path('reload-works'))
    add_host(env, 2)
    env.ipam(*SYNC, '--once', '--expect-every', '20m', expect=1)
    check_equal([(one['id'], one['state'], one['last_success_at']) for one in listed()],
                [(first['id'], 'failing', first['last_success_at'])], 'the second report')
    check_equal(metric(client, 'ipam_service_ok'), 0, 'the metric')

    check_equal(server.stop(), 0, 'the exit code of the server')
    check_equal(listed()[0]['state'], 'failing', 'the state that was saved at exit')
    pathlib.Path(env.path('ipam-data', 'services')).write_bytes(b'damaged')
    server, client = start_server(env)
    check_equal(client.get('/services').json(), [], 'the services of a damaged file')
    wait_until('the damage is logged', lambda: 'the file is damaged' in server.log())


@test()
def service_reports_avoid_a_node_that_hangs(env: Any) -> None:
    cluster = Cluster(env).form().start()
    hung, healthy = cluster.follower(), cluster.leader()
    prepare_plan(env, '--server', local_url(healthy.http_port))
    sync = env.start('sync', ['./ipam', *SYNC, '--name', 'a', '--expect-every', '1', '--server',
                              f'{local_url(hung.http_port)},{local_url(healthy.http_port)}'])

    def reported_at() -> List[str]:
        return [one['reported_at'] for one in healthy.get('/services').json()]
    wait_until('the first report arrives', reported_at)
    hung.process.popen.send_signal(signal.SIGSTOP)
    seen = set()

    def has_more_reports() -> bool:
        seen.update(reported_at())
        return len(seen) > 2  # The stopped node may have passed on one more report.
    wait_until('reports arrive at the other node', has_more_reports, 20)
    check('was not reported' not in sync.log(), sync.log())


@test()
def service_reports_reach_a_released_node(env: Any) -> None:
    install(env, released_program(env))
    cluster = Cluster(env).form().start()
    old = cluster.leader()
    upgraded = [node for node in cluster.nodes if node is not old]
    install(env, env.binary)
    for node in upgraded:
        node.process.stop()
        node.start().wait_healthy()

    def has_spread() -> bool:
        with upgraded[0].connected() as client:
            client.expect(200, 'PUT', '/services/a', REPORT)
        return bool(upgraded[1].get('/services').json())
    wait_until('the other upgraded node has the report', has_spread)
    old.post('/networks', {'cidr': '10.1.0.0/24'})
    check('malformed' not in old.process.log(), old.process.log())
    wait_until('the older node has the report',
               lambda: has_spread() and old.get('/services').json())


@test()
def dns_and_dhcp_have_their_own_status(env):
    _, client = start_server(env)
    client.request('PUT', '/services/ns1', {'kind': 'dns', 'state': 'ok'})
    client.request('PUT', '/services/kea', {'kind': 'dhcp', 'state': 'failing',
                                            'messages': ['reload failed']})
    check_equal([row['name'] for row in ipam_json(env, 'dns', 'status', '--check')], ['ns1'], 'DNS')
    check('reload failed' in env.ipam('dhcp', 'status', '--check', expect=1).stdout, 'DHCP')
