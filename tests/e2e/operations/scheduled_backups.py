"""Tests `ipam backup --keep`, and the log line and the metric of a backup."""
import fcntl
import os
import re
import time

from harness import check, check_equal, free_port, metric, test
from harness.commands import EXIT_FAILED, EXIT_NOT_REACHABLE, EXIT_USAGE, complains
from harness.documents import blocks
from harness.drills import drill_cluster
from harness.metrics import LAST_BACKUP
from harness.probes import without_probes
from harness.services import Unit


@test()
def backup_keeps_the_newest_files_and_deletes_nothing_else(env):
    env.ipam('network', 'add', '10.0.0.0/24')
    folder = env.path('backups')
    complains(env.ipam('backup', 'backups', '--keep', '2', expect=None), EXIT_USAGE, 'existing')
    os.mkdir(folder)
    for options in (['--keep', '0'], ['--keep', 'all'], ['--keep', '2', '--force']):
        complains(env.ipam('backup', 'backups', *options, expect=None), EXIT_USAGE, '--keep')
    foreign = {'ipam.db', 'ipam-2026-01-15.db', 'ipam-20260115T023000Z-1.db.gz',
               'ipam-20260115T023000Z-keep.db'}
    from_a_wrong_clock = 'ipam-20990101T000000Z-8.db'
    for name in (*foreign, from_a_wrong_clock, 'ipam-20260115T023000Z-9.db.part'):
        env.run(['touch', os.path.join(folder, name)])
    foreign.add('ipam-20260115T023000Z-2.db')
    os.symlink('ipam.db', os.path.join(folder, 'ipam-20260115T023000Z-2.db'))

    def numbers():
        names = set(os.listdir(folder))
        check_equal(foreign - names, set(), 'files that must not be deleted')
        return sorted(int(re.fullmatch(r'ipam-\d{8}T\d{6}Z-(\d+)\.db', name)[1])
                      for name in names - foreign)
    for expected in ([8, 9], [9, 10], [10, 11]):
        printed = env.ipam('backup', 'backups', '--keep', '2').stdout
        check_equal(numbers(), expected, 'the kept backups')
    env.ipam('backup', 'verify', re.search('^File: (.*)', printed, re.M)[1])

    env.ipam('backup', 'backups', '--keep', '1', '--server', f'http://127.0.0.1:{free_port()}',
             expect=EXIT_NOT_REACHABLE)
    descriptor = os.open(folder, os.O_RDONLY)
    fcntl.flock(descriptor, fcntl.LOCK_EX)
    complains(env.ipam('backup', 'backups', '--keep', '1', expect=None), EXIT_FAILED, 'another')
    os.close(descriptor)
    check_equal(numbers(), [10, 11], 'the backups after two failures')
    env.ipam('backup', 'backups', '--keep', '1')
    check_equal(numbers(), [12], 'the only backup')


@test()
def backup_rotation_spares_the_files_of_another_cluster(env):
    folder = env.path('backups')
    os.mkdir(folder)
    for database, cidr in ('good', '10.0.0.0/24'), ('emptied', '10.1.0.0/24'):
        env.ipam('network', 'add', cidr, '--db', database)

    def back_up(database):
        done = env.ipam('backup', 'backups', '--keep', '1', '--db', database)
        return sorted(name[-4] for name in os.listdir(folder)), 'another cluster' in done.stderr
    check_equal(back_up('good'), (['1'], False), 'the first backup')
    env.ipam('restore', os.path.join(folder, os.listdir(folder)[0]), '--data-dir', 'restored')
    check_equal(back_up('restored'), (['2'], False), 'a backup after a restore')
    for number in '34':
        check_equal(back_up('emptied'), (['2', number], True), 'a backup of other data')


@test()
def time_of_the_last_backup_follows_the_node_and_survives_a_restart(env):
    cluster = drill_cluster(env, 3)
    _, second, third = cluster.nodes
    script, = blocks('backup', 'Use cron instead')
    ports = (8082, without_probes(env, 8083), without_probes(env, 8081))
    servers = ','.join(f'http://localhost:{port}' for port in ports)
    script = f'export IPAM_SERVER={servers}\n{script}'

    def time_on(node):
        with node.connected() as client:
            return metric(client, LAST_BACKUP)
    check_equal(time_on(second), 0, 'the time before the first backup')
    began = int(time.time())
    env.run(['bash', '-ec', script])
    first_time = time_on(second)
    check(began <= first_time <= time.time(), f'the time of the backup is {first_time}')
    check_equal(time_on(third), 0, 'the time on a node that sent none')

    check_equal(second.process.stop(), 0, 'exit code')
    check(re.search(r'sent a backup of revision \d+ \(\d+ bytes\) to \S', second.process.log()),
          'the backup was not logged')
    env.run(['bash', '-ec', script])
    check(time_on(third) >= first_time, 'the next node did not send the backup')
    check_equal(len(os.listdir(env.path('backups'))), 2, 'backups')
    second.start().wait_healthy()
    check_equal(time_on(second), first_time, 'the time after a restart')


@test()
def backup_unit_reaches_its_start_limit_and_runs_in_the_next_night(env):
    """systemd marks a unit with Restart= as failed only when it refuses a start."""
    unit = Unit('ipam-backup')

    def minutes(key):
        number, suffix = re.fullmatch(r'(\d+)(min|h)', *unit.words(key)).groups()
        return int(number) * (60 if suffix == 'h' else 1)
    attempts, pause = int(*unit.words('StartLimitBurst')), minutes('RestartSec')
    check((attempts - 1) * pause >= 30, 'an outage below 30 minutes costs a backup')
    check(attempts * pause < 60, 'the unit does not fail within an hour')
    check(60 <= minutes('StartLimitIntervalSec') < 23 * 60,
          'the limit must cover all attempts, and end before the next night')
    check_equal(unit.words('ExecStartPost')[1:], ['reset-failed', '%n'],
                'the command that keeps successful starts from counting')
