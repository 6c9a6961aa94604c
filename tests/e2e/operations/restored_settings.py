"""Tests that a backup carries the retention and the identity of its cluster's CA."""
import json
import shutil
from pathlib import Path

from harness import check, check_equal, test, wait_until
from harness.clocks import HOUR, set_clock
from harness.clusters import Cluster
from harness.commands import complains
from harness.servers import start_server

CIDR = '10.9.0.0/24'
DAY = 24 * HOUR


def on(node, *words, expect=0):
    return node.env.ipam(*words, '--cluster', '--db', node.directory, expect=expect)


def configure(node, *settings):
    node.env.ipam('config', 'set', *settings, '--db', node.directory)


def start(node):
    node.start()
    wait_until('the node serves', lambda: on(node, 'network', 'list', expect=None).returncode == 0)


def discard(node):
    node.process.stop()
    shutil.rmtree(node.directory)


def invite(member, node, file):
    on(member, 'cluster', 'invite', str(node.id), node.address, '--file', file)


def has_old_history(ipam):
    # The timer that ends this lease also starts deletions.
    ipam('allocate', CIDR, '--hostname', 'timer', '--ttl', '1')
    wait_until('a lease ends', lambda: 'timer' not in ipam('list').stdout)
    return 'former-host' in ipam('history', '10.9.0.200').stdout


def make_history(ipam):
    ipam('network', 'add', CIDR)
    ipam('allocate', CIDR, '--ip', '10.9.0.200', '--hostname', 'former-host')
    ipam('release', '10.9.0.200')


def retention_in(env, directory):
    settings = json.loads(Path(env.path(directory), 'cluster.json').read_text())
    return settings.get('history_retention'), settings.get('audit_retention')


@test()
def history_survives_a_restore_with_outdated_invitations(env):
    first, second = Cluster(env, 2).nodes
    set_clock(first, -600 * DAY)
    env.run(['./ipam', 'cluster', 'create', first.address, '--data-dir', first.directory],
            env=first.variables)
    configure(first, 'audit_retention=30')
    start(first)
    for node in first, second:
        invite(first, node, f'{node.id}.invitation')
    make_history(lambda *words: on(first, *words))
    configure(first, 'history_retention=730', 'audit_retention=800')
    first.process.stop()
    start(first)
    on(first, 'backup', 'first.db')
    discard(first)

    set_clock(first, 0)
    done = env.ipam('restore', 'first.db', '--invitation', '1.invitation', '--data-dir', 'node1')
    check('history for 730 days' in done.stderr and 'Warning' not in done.stderr, done.stderr)
    start(first)
    check(has_old_history(lambda *words: on(first, *words)), 'the restored node lost history')
    invite(first, second, 'unused.invitation')
    env.ipam('cluster', 'join', '--invitation', '2.invitation', '--data-dir', second.directory)
    start(second)
    wait_until('the outdated node leads',
               lambda: on(first, 'cluster', 'transfer-leader', '--node-id', '2',
                          expect=None).returncode == 0)
    check(has_old_history(lambda *words: on(second, *words)), 'the outdated node lost history')

    on(second, 'backup', 'second.db')
    for node in first, second:
        node.process.stop()
    for name, source in ('created', 'second.db'), ('rescued', 'node2/state.db'):
        done = env.ipam('cluster', 'create', 'localhost', '--from', source, '--data-dir', name)
        check('log for 800 days' in done.stderr and 'Warning' not in done.stderr, done.stderr)
        check_equal(retention_in(env, name), ('730', None), f'the retention after {source}')


@test()
def history_survives_a_standalone_restore_until_a_retention_is_set(env):
    clock, today = Cluster(env, 1).nodes[0], env.variables
    set_clock(clock, -600 * DAY)
    env.variables = clock.variables
    make_history(env.ipam)
    env.ipam('backup', 'unknown.db')
    start_server(env, '--history-retention', '730')[0].stop()
    env.variables = today
    env.ipam('backup', 'stopped.db')
    env.ipam('restore', 'stopped.db', '--data-dir', 'unstarted')
    env.ipam('backup', 'known.db', '--db', 'unstarted')
    for backup, note in ('known.db', 'for 730 days'), ('unknown.db', 'until you set one'):
        shutil.rmtree(env.path('ipam-data'))
        check(note in env.ipam('restore', backup).stderr, f'the restore does not say {note!r}')
        server, _ = start_server(env)
        check(has_old_history(env.ipam), f'the history of {backup} was deleted')
        server.stop()
    start_server(env, '--history-retention', '400')
    wait_until('the history is deleted', lambda: not has_old_history(env.ipam))

    known = Path(env.path('known.db')).read_bytes()
    for damaged in known[:-1], known.replace(b'-1,730,', b'-1,130,'):
        Path(env.path('damaged.db')).write_bytes(damaged)
        complains(env.ipam('backup', 'verify', 'damaged.db', expect=None), 1, 'wrong checksum')


@test()
def restore_says_whether_the_invitation_or_the_backup_has_the_newer_ca(env):
    node = Cluster(env, 1).nodes[0]
    set_clock(node, -DAY)
    env.run(['./ipam', 'cluster', 'create', node.address, '--data-dir', node.directory],
            env=node.variables)
    set_clock(node, 0)
    env.ipam('cluster', 'keygen', 'keys')
    env.run(['sh', '-c', 'cat node1/ca.pem keys/ca.pem > both.pem'])
    for age, setting in ('old', 'peer_tls_ca=both.pem'), ('new', 'peer_tls_ca_key=keys/ca.key'):
        configure(node, setting, 'audit_retention=30')
        start(node)
        invite(node, node, f'{age}.invitation')
        on(node, 'backup', f'{age}.db')
        node.process.stop()

    def restore(backup, invitation):
        return env.ipam('restore', f'{backup}.db', '--invitation', f'{invitation}.invitation',
                        '--data-dir', f'{backup}-{invitation}').stderr
    check("backup's CA is newer" in restore('new', 'old'), 'an outdated invitation passed')
    check("invitation's CA is newer" in restore('old', 'new'), 'a newer invitation passed')
    check_equal(restore('new', 'new'), '', 'the warnings for a matching invitation')
    make_history(env.ipam)
    env.ipam('backup', 'local.db')
    check('until you set one' in restore('local', 'new'), 'the unknown retention is not reported')
    check_equal(retention_in(env, 'local-new'), ('0', '0'), 'the retention')
