"""Tests backups through pipes, the IDs that are skipped after a restore or a recovery, data rescue,
and the handling of node data directories."""
import json
import os
import shutil
import stat

from harness import check, check_equal, free_port, test, wait_until
from harness.clusters import Cluster, add_empty_node
from harness.commands import complains, ipam_json
from harness.servers import start_server

GAP = 10_000_000


def shell(env, line, expect=0):
    return env.run(['bash', '-o', 'pipefail', '-c', line], expect=expect)


def make_database(env):
    env.ipam('network', 'add', '10.0.0.0/24')
    env.ipam('allocate', '-c', '10.0.0.0/24', '-H', 'mail')


def contents(directory):
    found = {}
    for name in os.listdir(directory):
        with open(os.path.join(directory, name), 'rb') as file:
            found[name] = file.read()
    return found


def create_one_of_each(client, number):
    """Creates one object of each kind, and returns the numeric parts of their IDs."""
    network = client.post('/networks', {'cidr': f'10.{number}.0.0/24'}).json()
    made = [network, client.post('/vrfs', {'name': f'blue{number}'}).json(),
            client.post('/tokens', {'name': f'robot{number}', 'role': 'viewer'}).json(),
            client.post(f'/networks/{network["id"]}/reservations',
                        {'start': f'10.{number}.0.200', 'end': f'10.{number}.0.209'}).json(),
            client.post('/allocations', {'network_id': network['id']}).json()]
    return [int(item['id'].rpartition('-')[2]) for item in made]


def revision_of(client):
    return int(client.get('/networks').headers['x-ipam-revision'])


def check_lost(client, revision):
    for path in ('/watch?since=', '/networks?at=', '/allocations?at=', '/networks/net-1?at='):
        check_equal(client.get(f'{path}{revision}', 410).reason(), 'REVISION_COMPACTED', path)


@test()
def backup_export_and_verify_fail_without_a_database(env):
    make_database(env)
    env.ipam('backup', 'night.db')
    for command in (['backup', 'night.db', '--force'], ['backup', '-'], ['export'],
                    ['export', '--format', 'csv'], ['audit', 'verify']):
        done = env.ipam(*command, '--db', 'elsewhere', expect=None)
        complains(done, 1, 'there is no database in')
        check_equal(done.stdout, '', f'the output of {command}')
    check(not os.path.exists(env.path('elsewhere')), 'a directory was created')
    check_equal(ipam_json(env, 'backup', 'verify', 'night.db')['allocations'], 1, 'allocations')
    complains(env.ipam('backup', 'verify', 'none.db', expect=None), 1, 'no such file')
    complains(env.ipam('backup', 'verify', '-', expect=None), 1, 'standard input: is empty')


@test()
def backup_and_restore_work_through_pipes(env):
    make_database(env)
    os.mkdir(env.path('scratch'))
    env.variables['TMPDIR'] = env.path('scratch')
    made = json.loads(shell(env, './ipam backup - --output json | gzip > b.gz').stderr)
    for line in ('gunzip -c b.gz | ./ipam backup verify -',
                 './ipam backup verify <(gunzip -c b.gz)',
                 'gunzip -c b.gz | ./ipam restore - --data-dir one',
                 './ipam restore <(gunzip -c b.gz) --data-dir two'):
        read = json.loads(shell(env, line + ' --output json').stdout)
        check_equal((read['revision'], read['digest']), (made['revision'], made['digest']), line)
    check('mail' in env.ipam('export', '--db', 'one').stdout, 'the allocation was not restored')

    os.mkfifo(env.path('pipe'))
    os.symlink('/proc/self/fd/1', env.path('stdout'))
    os.symlink('/proc/self/fd/3', env.path('third'))
    for line in ('cat pipe > copy.db & ./ipam backup pipe && wait $!',
                 'cat pipe > copy.db & ./ipam backup pipe --force && wait $!',
                 './ipam backup stdout --force > copy.db', './ipam backup third 3> copy.db'):
        shell(env, line)
        check_equal(ipam_json(env, 'backup', 'verify', 'copy.db')['allocations'], 1, line)
    check(stat.S_ISFIFO(os.lstat(env.path('pipe')).st_mode), 'the pipe was replaced')
    check(os.path.islink(env.path('stdout')), 'the link to standard output was replaced')
    os.mkfifo(env.path('other.db.part'))
    complains(env.ipam('backup', 'other.db', expect=None), 1, 'is a pipe or a device')
    check(os.path.exists(env.path('other.db.part')), 'the pipe was removed')

    complains(shell(env, './ipam backup - | head -c 1 > first', None), 1, 'could not be written')
    for line, text in (('head -c 8192 copy.db | ./ipam restore -', 'standard input: is damaged'),
                       ('./ipam restore b.gz',
                        'b.gz: is not a SQLite database. If the backup is compressed')):
        complains(shell(env, line + ' --data-dir three', None), 1, text)
        check(not os.path.exists(env.path('three')), f'{line} left a directory')
    check_equal(os.listdir(env.path('scratch')), [], 'temporary files')


@test()
def restore_skips_the_ids_and_revisions_of_lost_writes(env):
    env.variables['IPAM_AUTH'] = 'off'  # The test creates tokens over HTTP.
    server, client = start_server(env)
    kept = create_one_of_each(client, 1)
    backup = ipam_json(env, 'backup', 'night.db')
    lost = create_one_of_each(client, 2)
    lost_revision = revision_of(client)
    server.kill()
    for gap in (GAP, 10 ** 12):
        restored = ipam_json(env, 'restore', 'night.db', '--data-dir', f'new{gap}',
                             '--gap', str(gap))
        check_equal((restored['revision'], restored['digest'], restored['gap']),
                    (backup['revision'], backup['digest'], gap), 'what restore reports')
        server, client = start_server(env, '--db', f'new{gap}')
        check(revision_of(client) > backup['revision'] + gap, 'the revision did not skip')
        check_equal(create_one_of_each(client, 3), [number + gap for number in lost], 'new ids')
        client.post(f'/allocations/alloc-{lost[-1]}/release', {'fence': lost[-1]}, expect=409)
        for revision in (backup['revision'] + 1, lost_revision, backup['revision'] + gap):
            check_lost(client, revision)
        client.get(f'/watch?since={3 * gap}', 410)
        check_equal(len(client.get(f'/allocations?at={backup["revision"]}').json()), 1, 'history')
        # A list in descending order must not visit every skipped id.
        expected = [f'alloc-{lost[-1] + gap}', f'alloc-{kept[-1]}']
        for path in ('/allocations?sort=-id', '/allocations?sort=-id&all=true'):
            check_equal([item['id'] for item in client.get(path).json()], expected, path)
        check_equal(len(client.get('/networks?sort=-id').json()), 2, 'networks')
        check_equal(len(client.get('/vrfs?sort=-id').json()), 3, 'VRFs')
        check(client.get('/audit/verify').json()['intact'], 'the restored state is not intact')
        server.stop()
    # The gap survives a restart and the next backup.
    env.ipam('backup', 'next.db', '--db', f'new{GAP}')
    env.ipam('restore', 'next.db', '--data-dir', 'again', '--gap', '0')
    _, client = start_server(env, '--db', 'again')
    check_lost(client, lost_revision)
    check_equal(create_one_of_each(client, 4), [number + GAP + 1 for number in lost], 'no new gap')


@test()
def a_later_restore_of_the_same_backup_skips_further(env):
    make_database(env)
    env.ipam('backup', 'night.db')
    gaps = [json.loads(env.run(['faketime', '-f', f'+{days}d', './ipam', 'restore', 'night.db',
                                '--data-dir', f'after{days}', '--output', 'json']).stdout)['gap']
            for days in (1, 3)]
    check_equal([round((gap - GAP) / 86400) for gap in gaps], [10, 30], 'IDs for each second')


@test()
def nodes_restored_from_one_backup_get_the_same_gap(env):
    make_database(env)
    backup = ipam_json(env, 'backup', 'night.db')
    cluster = Cluster(env, 2)
    epochs = {ipam_json(env, 'restore', 'night.db', '--data-dir', node.directory, '--node-id',
                        str(node.id), '--cluster-id', str(cluster.id), '--raft-addr',
                        node.address, '--gap', str(GAP))['epoch'] for node in cluster.nodes}
    check_equal(len(epochs), 2, 'epochs, which keep the two clusters apart')
    first, second = cluster.start().nodes
    joined = add_empty_node(env, cluster, first)
    for node, number in ((first, 2), (second, 2), (joined, 3)):
        made = node.post('/allocations', {'cidr': '10.0.0.0/24'}).json()
        check_equal(made['id'], f'alloc-{GAP + number}', f'the id on node {node.id}')
        check_lost(node, backup['revision'] + 1)


@test()
def forced_recovery_skips_the_ids_and_revisions_of_lost_writes(env):
    env.variables['IPAM_AUTH'] = 'off'  # The test creates tokens over HTTP.
    cluster = Cluster(env).form().start()
    survivor, leader = cluster.follower(), cluster.leader()
    create_one_of_each(survivor, 1)
    # The survivor's last entries are in its Raft log, but usually not yet in state.db.
    survivor.kill()
    lost = create_one_of_each(leader, 2)
    lost_revision = revision_of(leader)
    for node in cluster.nodes:
        node.kill()
    with open(os.path.join(survivor.directory, 'recovering'), 'w', encoding='ascii'):
        pass  # An interrupted recovery leaves this empty file.
    complains(env.ipam('server', '--cluster', '--config', survivor.config, '--host', '127.0.0.1',
                       '--port', str(survivor.http_port), expect=None), 1, 'was interrupted')
    done = ipam_json(env, 'cluster', 'recover', '--config', survivor.config, '--yes')
    gap = done['gap']
    check(GAP <= gap < GAP + 6000, f'the gap {gap} does not fit the age of the data')
    survivor.start().wait_healthy()
    check_equal(len(survivor.get('/allocations').json()), 1, 'allocations that were kept')
    joined = add_empty_node(env, cluster, survivor)
    check_equal(create_one_of_each(joined, 3), [number + gap for number in lost], 'new ids')
    for node in survivor, joined:
        check_lost(node, lost_revision)
        check(node.get('/audit/verify').json()['intact'], f'node {node.id} is not intact')
    wait_until('both have one digest', lambda: survivor.status()['digest'] ==
               joined.status()['digest'])


@test()
def restore_rescues_state_db_when_the_log_is_damaged(env):
    server, client = start_server(env)
    client.post('/networks', {'cidr': '10.0.0.0/24'})
    client.post('/allocations', {'cidr': '10.0.0.0/24', 'hostname': 'mail'})
    client.post('/cluster/snapshot', {}, expect=200)  # This commits state.db.
    complains(env.ipam('restore', 'ipam-data/state.db', '--data-dir', 'new', expect=None), 1,
              'is in use by the server')
    server.kill()
    shutil.copytree(env.path('ipam-data'), env.path('killed'))
    check(os.path.getsize(env.path('killed', 'state.db-wal')) > 0, 'there is no write-ahead log')
    start_server(env)[0].stop()
    for name in ('killed', 'ipam-data'):
        with open(env.path(name, 'raft.db'), 'r+b') as file:
            file.write(bytes(4096))
        before = contents(env.path(name))
        env.ipam('restore', f'{name}/state.db', '--data-dir', f'from-{name}')
        check('mail' in env.ipam('export', '--db', f'from-{name}').stdout, f'{name}: data is lost')
        check(contents(env.path(name)) == before, f'{name} was changed')


@test()
def cluster_directory_never_becomes_a_standalone_database(env):
    make_database(env)
    env.ipam('backup', 'night.db')
    # Use the same cluster ID and node ID as a standalone server.
    cluster = Cluster(env, cluster_id=1).form()
    first = cluster.nodes[0]

    def check_refused():
        before = set(os.listdir(first.directory)) | {'lock'}
        for command in (['network', 'add', '10.1.0.0/24'], ['list'], ['export'], ['backup', 'b.db'],
                        ['server', '--host', '127.0.0.1', '--port', str(free_port())]):
            complains(env.ipam(*command, '--db', first.directory, expect=None), 1,
                      'is the data directory of a cluster node')
        env.ipam('restore', 'night.db', '--data-dir', first.directory, expect=1)
        check_equal(set(os.listdir(first.directory)), before, 'the files of the node')

    check_refused()
    # The directory is still refused if the node's configuration is moved elsewhere, and after the
    # node has started without the other members.
    with open(first.config, encoding='utf-8') as file:
        config = json.load(file)
    os.remove(first.config)
    first.config = env.path('elsewhere.json')
    with open(first.config, 'w', encoding='utf-8') as file:
        json.dump(config, file)
    check_refused()
    os.remove(os.path.join(first.directory, 'cluster.secret'))
    first.start()
    wait_until('the node runs', first.status)
    first.process.stop()
    check_refused()
    cluster.start()
    first.post('/networks', {'cidr': '10.1.0.0/24'})
    first.process.stop()
    check_refused()
    # A standalone database that already exists beside a cluster.json still opens.
    shutil.copy(first.config, env.path('ipam-data', 'cluster.json'))
    check('mail' in env.ipam('export').stdout, 'the existing database does not open')
