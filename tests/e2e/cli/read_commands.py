"""Tests that read-only commands work without a quorum and do not upgrade a data directory."""
import concurrent.futures
import json
import os
import sqlite3
import tarfile

from cli.command_table import READS, fill, line_of
from harness import check, check_equal, test
from harness.clusters import Cluster
from harness.commands import EXIT_FAILED, EXIT_USAGE, complains
from harness.releases import for_each_release, install, released_program
from harness.servers import start_server

# The commands that are not reads, because they change something or contact no server. A command
# that contains one of WRITING_WORDS is not a read either.
OTHERS = {'server', 'cluster init', 'cluster join', 'cluster recover', 'restore', 'allocate',
          'undo', 'adopt', 'scan', 'cni gc', 'backup verify', 'cluster add-node',
          'cluster set-address', 'cluster remove-node', 'cluster transfer-leader',
          'cluster snapshot', 'cluster invite', 'completion', 'man', 'version', 'help', 'demo',
          'notify', 'cluster keygen', 'config set', 'config unset', 'login', 'logout'}
WRITING_WORDS = {'add', 'edit', 'delete', 'carve', 'split', 'merge', 'rename', 'release', 'renew',
                 'import', 'forget', 'apply', 'create', 'revoke', 'sync', 'move'}
# These commands respond without a leader even if --stale is missing.
NEED_NO_LEADER = ('cluster status', 'watch', 'service list', 'dns status', 'dhcp status')


@test()
def every_command_is_a_read_or_refuses_stale(env):
    commands = json.loads(env.ipam('man', '--output', 'json').stdout)['commands']
    check_equal(set(READS) - {command['words'] for command in commands}, set(), 'unknown reads')
    for command in commands:
        words = command['words']
        takes_stale = any(option['name'] == 'stale' for option in command['options'])
        check_equal(takes_stale, words in READS, f'whether {words} takes --stale')
        check(takes_stale or words in OTHERS or words.split()[-1] in WRITING_WORDS,
              f'add {words} to READS or OTHERS')
        if not takes_stale:
            complains(env.ipam(*words.split(), '--stale', expect=None), EXIT_USAGE, '--stale')
    check(not os.path.exists(env.path('ipam-data')), 'a refused command created a database')


@test()
def every_read_works_with_stale_and_advises_it_without_a_quorum(env):
    cluster = Cluster(env).form().start()
    survivor = cluster.follower()
    server = ['--server', f'http://127.0.0.1:{survivor.http_port}']
    fill(env, '--db', survivor.directory)
    survivor.get('/tokens')  # This waits until the node has applied every write.
    everyone = ','.join(f'http://127.0.0.1:{node.http_port}' for node in cluster.nodes)
    for node in cluster.nodes:
        if node is not survivor:
            node.kill()

    def fail(line):
        done = env.ipam(*line, expect=EXIT_FAILED)
        check('no leader' in done.stderr and 'consistency' not in done.stderr, done.stderr)
        return done.stderr
    reads = [line_of(command) + server for command in READS if command not in NEED_NO_LEADER]
    reads += [['watch', *server], ['list', '--server', everyone]]
    with concurrent.futures.ThreadPoolExecutor(len(reads) + 1) as pool:
        release = pool.submit(fail, ['release', '10.77.1.1', *server])
        for line, error in zip(reads, pool.map(fail, reads)):
            check_equal(error.count('add --stale'), 1, f'advice of {line}: {error}')
        check('--stale' not in release.result(), 'a write advises an option that it refuses')

    for command, (_, expected) in READS.items():
        printed = env.ipam(*line_of(command), '--stale', *server).stdout
        check(expected in printed, f'{command} did not print {expected}: {printed}')
    check('mail' in env.ipam('list', '--stale', '--server', everyone).stdout, 'with several URLs')


def format_of(path):
    database = sqlite3.connect(path)
    try:
        return database.execute('PRAGMA user_version').fetchone()[0]
    finally:
        database.close()


def read_everything(env):
    """Runs every read and a dry run on the stopped database in ipam-data."""
    for command in READS.keys() - NEED_NO_LEADER:
        # The command may fail if an old release's data lacks the object. That is acceptable,
        # because the command has still opened the database.
        done = env.ipam(*line_of(command), expect=None)
        check(done.returncode == 0 or READS[command][0] and command != 'backup', done.stderr)
    with open(env.path('vlans.csv'), 'w', encoding='ascii') as file:
        file.write('type,vid,name\nvlan,3999,spare\n')
    # A real import would upgrade the data.
    env.ipam('import', 'vlans.csv', '--dry-run')
    env.ipam('token', 'list', '--stale')


@for_each_release()
def reads_keep_the_format_of_a_directory(env, release):
    with tarfile.open(f'{release}/data.tar.gz') as archive:
        archive.extractall(env.directory)
    os.rename(env.path('alone'), env.path('ipam-data'))
    state = env.path('ipam-data/state.db')
    before = format_of(state)
    read_everything(env)
    check_equal(format_of(state), before, 'format of the directory')
    check_equal(format_of(env.path('saved.db')), before, 'format of the backup')
    env.ipam('token', 'create', 'nightly', '--role', 'backup')
    check(format_of(state) >= 11, 'a write did not upgrade the directory')


@test()
def release_opens_its_directory_and_its_restored_backup_after_reads(env):
    old = released_program(env)
    install(env, old)
    env.ipam('network', 'add', '10.77.1.0/24')
    env.ipam('allocate', '-c', '10.77.1.0/24', '-H', 'mail', '--ttl', '3600')
    install(env, env.binary)
    read_everything(env)
    env.ipam('restore', 'saved.db', '--data-dir', 'restored')
    env.ipam('list', '--db', 'restored')
    install(env, old)
    env.ipam('backup', 'verify', 'saved.db')
    for directory in ('ipam-data', 'restored'):
        server, client = start_server(env, '--db', directory)
        made = client.post('/allocations', {'cidr': '10.77.1.0/24'}).json()
        check_equal(made['ip'], '10.77.1.2', f'the next address in {directory}')
        check(client.get('/audit/verify').json()['intact'], f'{directory} is damaged')
        check_equal(server.stop(), 0, 'exit code')
