"""Tests that a node reports damaged, missing and copied files, and that the damage does not
spread."""
import contextlib
import glob
import os
import re
import shutil
import sqlite3

from harness import check, check_equal, check_has, free_port, test, wait_until
from harness.clusters import Cluster, url_of
from harness.data_directories import compact_logs, flip_a_bit, remove_databases
from harness.disks import fill, filler, mount_small_disks
from harness.sample_data import CIDR, allocate, hostnames, make_history
from harness.servers import start_server


def filled_server(env, directory='data'):
    server, client = start_server(env, '--db', directory)
    client.post('/networks', {'cidr': CIDR})
    return server, client, allocate(client, 10)


def refusal(env, directory):
    """Starts a server that must exit with 1, and returns its error."""
    return env.ipam('server', '--db', directory, '--host', '127.0.0.1', '--port', str(free_port()),
                    expect=1, seconds_max=20).stderr


def rescue(env, error):
    """Runs the command that the error names, and returns the recovered hostnames."""
    command = re.search(r'`ipam (restore \S+/state\.db --data-dir) NEW_DIRECTORY`', error)
    check(command, f'the error names no command: {error}')
    env.ipam(*command.group(1).split(), 'rescued')
    server, client = start_server(env, '--db', 'rescued')
    names = hostnames(client)
    server.stop()
    shutil.rmtree(env.path('rescued'))
    return names


def health(node):
    with node.connected() as client:
        return client.request('GET', '/health').body.decode()


@test()
def damage_deleted_files_stop_the_server(env):
    for name in ('', 'raft.db', 'raft.db-wal', 'state.db', 'state.db-wal'):
        server, _, before = filled_server(env)
        (os.remove if name else shutil.rmtree)(env.path('data', name))
        check_equal(server.wait(), 1, f'exit code without {name or "the directory"}')
        check(f'{name}: was deleted' in server.log(), f'the log does not name {name}')
        if name.endswith('-wal'):
            server, client = start_server(env, '--db', 'data')
            check_equal(hostnames(client), before, f'hostnames after the loss of {name}')
            server.stop()
        shutil.rmtree(env.path('data'), ignore_errors=True)


@test()
def damage_start_without_part_of_the_log_is_refused(env):
    server, _, before = filled_server(env)
    server.stop()
    server, client = start_server(env, '--db', 'data')
    allocate(client, 5, 'late')
    server.kill()
    for lost, words in ((('*-wal',), 'the log lacks entries'),
                        (('*-wal', 'raft.last'), 'raft.db-wal and raft.last are missing'),
                        (('raft.*',), 'raft.db is missing')):
        shutil.copytree(env.path('data'), env.path('copy'), ignore=shutil.ignore_patterns(*lost))
        for _ in range(2):
            error = refusal(env, 'copy')
            check(words in error, f'without {lost}: {error}')
        check(before <= rescue(env, error), f'the rescue without {lost} lost allocations')
        shutil.rmtree(env.path('copy'))


@test()
def damage_copy_of_a_running_server_serves_or_is_rescued(env):
    _, client, before = filled_server(env)
    orders = (('state.db', 'state.db-wal', 'raft.db', 'raft.db-wal', 'raft.last'),
              ('raft.last', 'raft.db-wal', 'raft.db', 'state.db-wal', 'state.db'))
    for order, serves in zip(orders, (False, True)):
        os.mkdir(env.path('copy'))
        for name in order:
            shutil.copy(env.path('data', name), env.path('copy'))
            allocate(client, 1, 'meanwhile')
        if serves:
            server, copy = start_server(env, '--db', 'copy')
            found = hostnames(copy)
            server.stop()
        else:
            found = rescue(env, refusal(env, 'copy'))
        check(before <= found, f'a copy in the order {order} lacks {before - found}')
        shutil.rmtree(env.path('copy'))


@test()
def damage_cluster_node_reports_lost_entries_until_it_has_them(env):
    cluster = Cluster(env).form().start()
    node = cluster.follower()
    node.post('/networks', {'cidr': CIDR})
    before = allocate(node, 10)
    for each in cluster.nodes:
        each.kill()
    for path in glob.glob(os.path.join(node.directory, '*-wal')):
        os.remove(path)
    node.start()
    wait_until('/health names the missing entries', lambda: 'the log lacks' in health(node))
    check('the log lacks' in node.process.log(), 'the log does not name the missing entries')
    for other in cluster.nodes:
        if other is not node:
            other.start()
    cluster.wait_healthy()
    check_equal(hostnames(node), before, 'hostnames')
    check('the log lacks' not in health(node), 'the warning remains')


@test()
def damage_in_history_fails_one_request(env):
    server, client, _ = filled_server(env)
    old = make_history(client)
    server.stop()
    flip_a_bit(env.path('data', 'state.db'), b'retired')
    server, client = start_server(env, '--db', 'data')
    client.get(f'/addresses/{old["ip"]}', expect=500)
    check('state.db is damaged' in client.get('/health').json()['warning'], '/health is silent')
    allocate(client, 1, 'after')
    check_equal(server.stop(), 0, 'exit code')


@test()
def damage_in_an_undone_release_does_not_prevent_a_start(env):
    server, client, _ = filled_server(env)
    names = hostnames(client)
    released = client.post('/allocations/alloc-1/release', {}, 204)
    client.post(f'/revisions/{released.headers["x-ipam-revision"]}/undo', {}, 200)
    server.stop()
    with contextlib.closing(sqlite3.connect(env.path('data', 'state.db'))) as database, database:
        check_equal(database.execute('UPDATE allocation_ends SET ended_at=1').rowcount, 1, 'rows')
    _, client = start_server(env, '--db', 'data')
    check_equal(sorted(hostnames(client)), sorted(names), 'the hosts')


@test()
def damage_on_the_leader_does_not_reach_a_new_node(env):
    cluster = Cluster(env).form().start()
    damaged, _, empty = cluster.nodes
    damaged.post('/networks', {'cidr': CIDR})
    old = make_history(damaged)
    damaged.process.stop()
    flip_a_bit(os.path.join(damaged.directory, 'state.db'), b'retired')
    damaged.start().wait_healthy()
    if cluster.leader() is not damaged:
        env.ipam('cluster', 'transfer-leader', '--node-id', '1', '--server',
                 f'http://{damaged.host}:{damaged.http_port}')
    wait_until('the damaged node leads', lambda: cluster.leader() is damaged)
    compact_logs(cluster.nodes)
    empty.process.stop()
    remove_databases(empty)
    empty.start().wait_healthy()
    empty.get(f'/addresses/{old["ip"]}')
    check('state.db is damaged' in health(damaged), 'the damaged node does not report it')
    check('damaged' not in empty.process.log(), 'the intact node reports damage')
    check(cluster.leader() is not damaged, 'the damaged node still leads')

    # This is the repair that /health advises.
    wait_until('all nodes vote', lambda: all(
        member['voter'] for member in cluster.leader().status()['members']))
    damaged.process.stop()
    remove_databases(damaged)
    damaged.start().wait_healthy()
    damaged.get(f'/addresses/{old["ip"]}')


@test()
def damage_missing_space_for_a_snapshot_is_reported(env):
    cluster = Cluster(env)
    mount_small_disks(env, cluster)
    cluster.form().start()
    node, leader = cluster.follower(), cluster.leader()
    node.process.stop()
    leader.post('/networks', {'cidr': CIDR})
    compact_logs([other for other in cluster.nodes if other is not node])
    fill(node, 10)
    node.start()
    wait_until('/health names the disk', lambda: 'MiB for the snapshot' in health(node))
    check('MiB for the snapshot' in node.process.log(), 'the log does not name the disk')
    os.remove(filler(node))
    node.wait_healthy()
    check('snapshot' not in health(node), 'the warning remains')


@test()
def damage_full_disk_can_still_be_read_and_saved(env):
    cluster = Cluster(env)
    mount_small_disks(env, cluster)
    disk = cluster.nodes[0]
    data = ('--db', os.path.join(disk.directory, 'data'))
    server, client = start_server(env, *data)
    client.post('/networks', {'cidr': '10.48.0.0/16'})
    # The write-ahead log grows beyond 2 MiB, and state.db lacks the last hosts.
    for n in range(400):
        client.post('/allocations', {'cidr': '10.48.0.0/16', 'hostname': f'desk-{n}'})
    server.kill()
    fill(disk)

    def run(*words, expect=0, temporary=disk.directory):
        return env.ipam(*words, *data, env={**env.variables, 'TMPDIR': temporary}, expect=expect)
    for command in ('list', 'export'):
        check_equal(run(command).stdout.count('desk-'), 400, f'hosts in `ipam {command}`')
    check_has(run('allocate', '10.48.0.0/16', '--dry-run').stdout, '10.48.1.')
    for options in ((), ('--stale',)):
        check_has(run('backup', 'saved.db', *options, expect=1).stderr, 'Set TMPDIR')
        run('backup', 'saved.db', *options, temporary=env.path(''))
        restored = f'restored{len(options)}'
        env.ipam('restore', 'saved.db', '--data-dir', restored)
        check_equal(env.ipam('list', '--db', restored).stdout.count('desk-'), 400, 'saved hosts')
        os.remove(env.path('saved.db'))
    check_has(run('audit', temporary=env.path('')).stdout, 'desk-399')


@test()
def damage_full_disk_of_a_directory_without_a_server_can_be_read(env):
    cluster = Cluster(env)
    mount_small_disks(env, cluster)
    disk = cluster.nodes[0]
    data = ('--db', os.path.join(disk.directory, 'data'))
    env.ipam('network', 'add', CIDR, *data)
    fill(disk)
    listed = env.ipam('network', 'list', *data, env={**env.variables, 'TMPDIR': disk.directory})
    check_has(listed.stdout, CIDR)


@test(180)
def damage_low_disk_gets_the_space_of_the_compacted_log_back(env):
    cluster = Cluster(env)
    mount_small_disks(env, cluster)
    cluster.form().start()
    for node in cluster.nodes:
        fill(node, 45)
    cluster.leader().post('/networks', {'cidr': '10.48.0.0/16'})
    with open(env.path('hosts.csv'), 'w', encoding='utf-8') as file:
        file.write('ip,description\n')
        file.writelines(f'10.48.{n // 250}.{n % 250 + 1},{"x" * 1000}\n' for n in range(1500))
    server = ('--server', ','.join(map(url_of, cluster.nodes)))
    for _ in range(36):  # Together, their log entries are larger than the free space.
        env.ipam('import', 'hosts.csv', '--on-conflict', 'update', *server)
    wait_until('a backup succeeds',
               lambda: env.ipam('backup', 'saved.db', *server, expect=None).returncode == 0)
    cluster.wait_healthy()


@test()
def damage_directory_named_like_a_uri_is_a_path(env):
    os.mkdir(env.path('x'))
    server, _, before = filled_server(env, 'file:x')
    server.stop()
    check_equal(os.listdir(env.path('x')), [], 'files in the directory x')
    check_equal(hostnames(start_server(env, '--db', env.path('file:x'))[1]), before, 'hostnames')
