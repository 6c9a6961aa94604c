"""Tests what limits a node's disk and memory use: the audit retention, and the way a snapshot is
loaded."""
import json
import os
import shutil
import threading
import time

from harness import Skip, check, check_equal, test, wait_until
from harness.clocks import HOUR, form_with_clocks, set_clock
from harness.clusters import Cluster, hand_over
from harness.data_directories import copy_of, set_back
from harness.load import same_on_all
from harness.preloads import build_preload
from harness.sample_data import allocate_with_retries
from harness.servers import start_server


def actions(node):
    return [entry['action'] for entry in node.get('/audit?limit=10000').json()]


def peak_bytes(node):
    with open(f'/proc/{node.process.popen.pid}/status', encoding='ascii') as file:
        return next(int(line.split()[1]) << 10 for line in file if line.startswith('VmHWM'))


def compact_log(env, node):
    env.ipam('cluster', 'snapshot', '--server', f'http://127.0.0.1:{node.http_port}')


@test()
def all_nodes_cut_the_audit_log_at_the_same_entry(env):
    env.variables['IPAM_AUDIT_RETENTION'] = '1'
    cluster = Cluster(env).form().start()
    cluster.wait_healthy()
    first, second, away = cluster.nodes
    network = first.post('/networks', {'cidr': '10.9.0.0/24'}).json()['id']
    same_on_all(cluster.nodes, '/audit')
    # One node returns from this copy after the others have deleted its last audit entry.
    away.process.stop()
    shutil.copytree(away.directory, copy_of(away))
    old = allocate_with_retries(first, network, hostname='old')
    allocate_with_retries(first, network, hostname='later')
    for node in first, second:
        node.process.stop()
    for node in cluster.nodes:
        set_clock(node, 72 * HOUR)
    cluster.start().wait_healthy()
    wait_until('the audit log is cut', lambda: 'audit_cut' in actions(first), 90)
    new = allocate_with_retries(first, network, hostname='new')
    for node in cluster.nodes:
        node.process.stop()
    set_back(away)
    cluster.start().wait_healthy()
    check('installing the snapshot' in away.process.log(), 'the outdated node got no snapshot')

    same_on_all(cluster.nodes, '/audit?limit=10000')
    check('network_created' not in actions(away), 'an old entry is still there')
    check_equal(len(away.get('/allocations').json()), 3, 'the allocations')
    for node in cluster.nodes:
        check(node.get('/audit/verify').json()['intact'], f'node {node.id} does not verify')
    refused = away.post(f'/revisions/{old["revision"]}/undo', {}, expect=410)
    check('--audit-retention' in refused.json()['detail'], refused)
    away.get(f'/allocations?at={old["revision"] - 1}', expect=410)
    away.post(f'/revisions/{new["revision"]}/undo', {}, expect=200)

    env.ipam('backup', 'cut.db', '--server', f'http://127.0.0.1:{away.http_port}')
    env.ipam('restore', 'cut.db', '--data-dir', 'ipam-data')
    start_server(env)
    verified = json.loads(env.ipam('audit', 'verify', '--output', 'json').stdout)
    check(verified['intact'], f'the restored data: {verified}')


@test()
def nothing_is_deleted_unless_the_settings_of_all_voters_allow_it(env):
    cluster, network = form_with_clocks(env)
    first, second, third = cluster.nodes
    old = allocate_with_retries(first, network)
    allocate_with_retries(first, network)
    for node in cluster.nodes:
        node.process.stop()

    def start(node, days):
        set_clock(node, 30 * 24 * HOUR)
        node.variables.update(IPAM_AUDIT_RETENTION=days, IPAM_HISTORY_RETENTION=days)
        node.start()

    def check_kept():
        hand_over(cluster, first)
        # The timer that ends this lease also starts deletions.
        path = f'/allocations/{allocate_with_retries(first, network, ttl=1)["id"]}'
        wait_until('a lease ends', lambda: first.get(path).json()['status'] == 'expired')
        check('audit_cut' not in actions(first), 'the audit log was cut')
        first.get(f'/allocations?at={old["revision"]}')
    start(first, '1')
    start(second, '1')
    check_kept()
    for days in '0', '31':
        start(third, days)
        third.wait_healthy()
        check_kept()
        third.process.stop()
    start(third, '29')
    wait_until('the audit log is cut', lambda: 'audit_cut' in actions(first))


@test(400)
def a_snapshot_needs_little_more_memory_than_a_start(env):
    # On a busy machine, these entries of 4.5 MB can stall the leader for over a second.
    env.variables['IPAM_ELECTION_TIMEOUT_MS'] = '5000'
    cluster = Cluster(env).form().start()
    cluster.wait_healthy()
    leader, away = cluster.leader(), cluster.follower()
    network = leader.post('/networks', {'cidr': '10.9.0.0/16'}).json()['id']
    for batch in range(28 if env.full else 18):
        operation = {'op': 'allocation.create', 'network_id': network,
                     'comments': f'{batch}' + 'x' * 15000}
        leader.post('/transactions', {'operations': [operation] * 300}, expect=200)
    away.get('/audit?limit=1')
    compact_log(env, away)
    away.process.stop()
    away.start().wait_healthy()
    usual = peak_bytes(away)

    away.process.stop()
    allocate_with_retries(leader, network, hostname='meanwhile')
    others = [node for node in cluster.nodes if node is not away]

    def is_compacted():
        for node in others:
            compact_log(env, node)
        return all(node.status()['snapshot_index'] == node.status()['last_log_index']
                   for node in others)
    wait_until('the other nodes have no entries left for it', is_compacted)
    away.start().wait_healthy(60)
    check('snapshot' in away.process.log(), 'the node got no snapshot')
    check_equal(len(away.get('/allocations?q=meanwhile').json()), 1, 'the later allocation')
    peak = peak_bytes(away)
    env.notes.append(f'{peak >> 20} MiB with a snapshot, {usual >> 20} MiB for a start')
    env.check_memory(peak <= 1.25 * usual, env.notes[-1])


def churn(client, network, thousands):
    """Allocates and releases `thousands` * 1000 addresses. Each address adds two audit entries."""
    operation = {'op': 'allocation.create', 'network_id': network, 'contiguous': False,
                 'count': 1000}
    client.post('/transactions', {'operations': [operation] * thousands}, expect=200)
    client.post(f'/networks/{network}/release', {}, expect=200)


@test(seconds_max=900)
def state_stops_growing_with_all_retentions_set(env):
    """The node is down for a third of the retention period after each round, because a jump of
    the clock would age nothing. --full runs for ten minutes."""
    env.variables.update(IPAM_AUDIT_RETENTION='1', IPAM_HISTORY_RETENTION='1',
                         IPAM_IDEMPOTENCY_KEYS='1000')
    node = Cluster(env, 1).form().nodes[0]
    set_clock(node, 0)
    node.start().wait_healthy()
    network = node.post('/networks', {'cidr': '10.9.0.0/16'}).json()['id']
    sizes = []
    end = time.monotonic() + (600 if env.full else 0)

    def latest(action):
        return node.get(f'/audit?limit=1&action={action}').json()
    while len(sizes) < 24 or time.monotonic() < end:
        with node.connected() as client:
            for key in range(150):
                made = client.request('POST', '/allocations', {'network_id': network},
                                      {'Idempotency-Key': f'{len(sizes)}-{key}'})
                check_equal(made.status, 201, 'an allocation with a key')
            churn(client, network, 1)
        before = latest('audit_cut')
        node.process.stop()
        sizes.append(os.path.getsize(os.path.join(node.directory, 'state.db')))
        set_clock(node, len(sizes) * 8 * HOUR)
        node.start().wait_healthy()
        if len(sizes) > 4:
            wait_until('the audit log is cut', lambda before=before: latest('audit_cut') != before)
    half = sizes[len(sizes) // 2]
    shown = (f'{len(sizes)} rounds; state.db has {half >> 10} KiB halfway and '
             f'{sizes[-1] >> 10} KiB at the end')
    check(sizes[-1] <= 1.25 * half, shown)
    env.notes.append(shown)
    env.ipam('backup', 'flat.db', '--server', f'http://127.0.0.1:{node.http_port}')
    env.ipam('backup', 'verify', 'flat.db')
    env.ipam('restore', 'flat.db', '--data-dir', 'ipam-data')
    check(start_server(env)[1].get('/audit/verify').json()['intact'], 'the restored data')


@test(seconds_max=900)
def writes_and_retries_go_on_during_a_verification(env):
    """--full verifies two million audit entries, and checks the time that a retry takes."""
    cluster = Cluster(env).form().start()
    cluster.wait_healthy()
    network = cluster.leader().post('/networks', {'cidr': '10.9.0.0/16'}).json()['id']
    with cluster.follower().connected() as client:
        for _ in range(100 if env.full else 3):
            churn(client, network, 10)
            for node in cluster.nodes:
                node.get('/audit?limit=1')  # This waits until state.db has the changes.
    leader = cluster.leader()
    found = {}

    def verify():
        url = f'http://127.0.0.1:{leader.http_port}'
        found.update(json.loads(env.ipam('audit', 'verify', '--server', url, '--output', 'json',
                                         seconds_max=600).stdout))
    verifying = threading.Thread(target=verify)
    started = time.monotonic()
    verifying.start()
    waits = []
    with leader.connected() as client:
        while verifying.is_alive():
            request = ('POST', '/allocations', {'network_id': network, 'ttl': 1},
                       {'Idempotency-Key': str(len(waits))})
            first = client.request(*request)
            check_equal(first.status, 201, 'a write during the verification')
            began = time.monotonic()
            check_equal(client.request(*request).body, first.body, 'its retry')
            waits.append(time.monotonic() - began)
    verifying.join()
    check(found.get('intact') and 'warning' not in found, found)
    # If the verification blocked state.db, at most one retry would be answered while it runs.
    check(len(waits) > 5, f'only {len(waits)} retries were answered during the verification')
    check(not env.full or max(waits) < 1, f'a retry took {max(waits):.1f} s')
    env.notes.append(f'{found["entries"]} entries in {time.monotonic() - started:.1f} s; the '
                     f'slowest of {len(waits)} retries took {max(waits) * 1000:.0f} ms')


def write_megabytes(node, count):
    network = node.post('/networks', {'cidr': '10.9.0.0/16'}).json()['id']
    operation = {'op': 'allocation.create', 'network_id': network, 'description': 'd' * 1000}
    for _ in range(count // 5):
        node.post('/transactions', {'operations': [operation] * 5000}, expect=200)
    node.get('/audit/verify')  # This commits state.db, so that the log could be compacted.


@test()
def large_writes_leave_the_log_unless_its_length_is_set(env):
    env.variables['IPAM_LOG_ENTRIES_KEPT'] = '10000'
    node = Cluster(env, size=1).form().start().leader()
    write_megabytes(node, 40)
    check_equal(node.status()['snapshot_index'], 0, 'the start of the log')
    node.process.stop()
    del env.variables['IPAM_LOG_ENTRIES_KEPT']
    node.start().wait_healthy()
    wait_until('the log is compacted', lambda: node.status()['snapshot_index'] > 0)


@test()
def a_new_leader_has_the_large_writes_that_a_follower_missed(env):
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    successor, behind = (node for node in cluster.nodes if node is not leader)
    behind.process.stop()
    write_megabytes(leader, 40)
    successor.get('/audit/verify')
    leader.process.kill()
    behind.start().wait_healthy()
    env.ipam('network', 'add', '10.10.0.0/24', '--server', f'http://127.0.0.1:{behind.http_port}')
    for node in successor, behind:
        check_equal(node.status()['snapshot_index'], 0, 'the start of the log')


@test()
def a_downloaded_backup_is_synced_as_it_grows(env):
    """The first sync of one download hangs, while a later download runs to its end."""
    server = start_server(env)[1]
    write_megabytes(server, 5)
    with open(env.path('trigger'), 'w', encoding='utf-8') as file:
        file.write('hang .part')
    command = ['./ipam', 'backup', '--server', f'http://127.0.0.1:{server.port}']
    held = env.start('held', [*command, 'held.db'], env={
        **env.variables, 'LD_PRELOAD': build_preload(env, 'io_error'),
        'IPAM_IO_ERROR': env.path('trigger')})
    draft = env.path('held.db.part')
    wait_until('2 MiB are written',
               lambda: os.path.exists(draft) and os.path.getsize(draft) >= 2 << 20)
    env.run([*command, 'later.db'])
    check(os.path.getsize(draft) < 4 << 20 < os.path.getsize(env.path('later.db')), 'the sizes')
    os.remove(env.path('trigger'))
    check_equal(held.wait(), 0, 'the exit code of the held download')


@test()
def returned_memory_is_not_filled_again_for_huge_pages(env):
    """The kernel would take minutes to fill it, so this checks that the kernel may not."""
    server, client = start_server(env)

    def may_get_huge_pages():
        with open(f'/proc/{server.popen.pid}/status', encoding='ascii') as file:
            return 'THP_enabled:\t1\n' in file.readlines()
    if 'tcmalloc' not in env.ipam('version', '--verbose').stdout or not may_get_huge_pages():
        raise Skip('the server has no huge pages')
    client.post('/networks', {'cidr': '10.0.0.0/8'})
    # The parsed form of this body is large, and it is freed after the refusal.
    client.post('/transactions', {'operations': [[[[[[0]]]]] * 30_000] * 20}, expect=400)
    wait_until('the server has returned memory and refuses huge pages',
               lambda: not may_get_huge_pages())
