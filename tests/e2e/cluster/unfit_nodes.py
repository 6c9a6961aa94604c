"""Tests how a node treats its clients while it is cut off, damaged or installing a snapshot."""
import json
import os
import urllib.request

from cluster.health_checks import expect_condition
from cluster.outages import stop_all
from harness import check, check_equal, metric, test, wait_until
from harness.clusters import Cluster, url_of
from harness.data_directories import compact_logs, flip_a_bit
from harness.disks import HANGS_MS, slow_down, speed_up, start_with_slow_syncs
from harness.metrics import LAST_BACKUP
from harness.probes import without_probes
from harness.sample_data import CIDR, make_history
from harness.tokens import AUTHENTICATION


@test()
def unfit_node_ends_all_watches_except_stale_ones(env):
    node, *others = Cluster(env).form().start().nodes
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def watch(query):
        return opener.open(f'{url_of(node)}/api/v1/watch?{query}', timeout=30)
    views = ['view=all', 'view=touched']
    current = [watch(view) for view in views]
    stale = [watch(f'{view}&consistency=stale') for view in views]
    stop_all(others)
    for stream in current:
        check(b'NOT_READY' in stream.read(), 'the watch ended without a reason')
    resumed = f'since={node.status()["applied_index"]}'
    node.get(f'/watch?{resumed}', expect=503)
    stale.append(watch(f'{resumed}&consistency=stale'))

    others[0].start()
    node.wait_healthy()
    again = watch(resumed)
    node.post('/networks', {'cidr': CIDR})
    for stream in [again, *stale]:
        check(any(b'net-1' in line for line in stream), 'a watch has missed the network')


@test()
def unfit_node_finds_its_damage_and_leaves_the_backup_to_another(env):
    damaged, sound, _ = Cluster(env).form().start().nodes
    damaged.post('/networks', {'cidr': CIDR})
    make_history(damaged)
    damaged.process.stop()
    flip_a_bit(os.path.join(damaged.directory, 'state.db'), b'retired')
    damaged.start().wait_healthy()
    spare = without_probes(env, sound.http_port)
    env.ipam('backup', 'ipam.db', '--server', f'{url_of(damaged)},127.0.0.1:{spare}')
    expect_condition(damaged, 'state_damaged', 200, 'state.db is damaged')
    damaged.post('/cluster/backup', None, expect=503)
    with damaged.connected() as client:
        check_equal(metric(client, LAST_BACKUP), 0, 'the last backup of the damaged node')


@test()
def unfit_node_keeps_tokens_and_grants_while_it_installs_a_snapshot(env):
    cluster = start_with_slow_syncs(env)
    leader, node = cluster.leader(), cluster.follower()
    secret = json.loads(env.ipam('token', 'create', 'monitor', '--role', 'admin', '--db',
                                 leader.directory, '--output', 'json').stdout)['secret']
    leader.post('/vrfs', {'name': 'lab'})
    leader.post('/networks', {'cidr': '10.0.0.0/16', 'metadata': {'site': 'Oslo'}})
    for group, *scope in (['site', '--site', 'Oslo'], ['lab', '--vrf', 'lab']):
        env.ipam('grant', 'add', group, '--role', 'editor', *scope, '--db', leader.directory)
    node.get('/grants')
    node.process.stop()
    operation = {'op': 'allocation.create', 'network_id': 'net-1', 'description': 'd' * 900}
    for _ in range(5):  # Only a snapshot of more than 4 MiB replaces the state in memory early.
        leader.post('/transactions', {'operations': [operation] * 1000}, expect=200)
    compact_logs([other for other in cluster.nodes if other is not node])
    slow_down(node, 'incoming.db', HANGS_MS)
    node.variables = {**node.variables, **AUTHENTICATION}
    node.start()

    def get(path, headers):
        with node.connected() as client:
            return client.request('GET', path, headers=headers)

    def is_told_of_the_snapshot(headers):
        return b'replacing its data' in get('/networks?consistency=stale', headers).body

    def person(group):
        return {'X-Forwarded-User': 'operator', 'X-Forwarded-Groups': group}
    token = {'Authorization': f'Bearer {secret}'}
    wait_until('the state is dropped', lambda: is_told_of_the_snapshot(token))
    check_equal(get('/cluster/status', token).status, 200, 'the status with a token')
    for group in 'site', 'lab':
        check(is_told_of_the_snapshot(person(group)), f'the grant of {group} is not recognized')
    check_equal(get('/networks', person('other')).status, 503, 'a group whose grant may be new')
    speed_up(node)
    node.wait_healthy()
    check_equal(get('/networks', person('other')).status, 403, 'a group without a grant')
