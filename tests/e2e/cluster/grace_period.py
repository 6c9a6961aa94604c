"""Tests the grace period in which no lease or quarantine ends after a restore or a recovery, and
the one that leases get after an outage."""
import datetime
import os
import pathlib
import time

from cluster.uptime import GUARD_SECONDS, Machine, with_uptime
from harness import check, check_equal, check_has, test, wait_until
from harness.clocks import HOUR
from harness.clusters import Cluster, add_empty_node
from harness.commands import complains, ipam_json
from harness.servers import start_server

DAY = 24 * HOUR
NETWORK = {'cidr': '10.0.0.0/24', 'quarantine_seconds': 600}


def seconds_until(text):
    return datetime.datetime.fromisoformat(text.replace('Z', '+00:00')).timestamp() - time.time()


def fill(client):
    """Returns a short lease, a long lease, a permanent allocation and a quarantined address."""
    client.post('/networks', NETWORK)
    made = [client.post('/allocations', {'cidr': NETWORK['cidr'], **fields}).json()
            for fields in ({'ttl': 600}, {'ttl': 30 * DAY}, {}, {})]
    client.post(f'/allocations/{made[-1]["id"]}/release', {}, expect=204)
    return made


def check_extended(client, made, report, seconds):
    short, long, permanent, released = made
    end = report['grace_ends_at']
    check(seconds - 90 < seconds_until(end) <= seconds + 2, f'the grace period ends at {end}')
    check_equal((report['extended_leases'], report['extended_quarantines']), (1, 1), 'the counts')
    found = client.get(f'/allocations/{short["id"]}').json()
    check_equal((found['status'], found['expires_at']), ('allocated', end), 'the short lease')
    for allocation in long, permanent:
        check_equal(client.get(f'/allocations/{allocation["id"]}').json(), allocation, 'the others')
    refused = client.post('/allocations', {'cidr': NETWORK['cidr'], 'ip': released['ip']}, 409)
    check(end in refused.json()['detail'], f'the quarantine was not extended: {refused!r}')
    check(client.get('/audit/verify').json()['intact'], 'the state is not intact')


def restore_old_backup(env, *options):
    """Restores a backup that is two days old into the directory of the returned machine."""
    machine = Machine(env)
    machine.boot(uptime=10 * HOUR, clock=-2 * DAY)
    made = fill(machine.client)
    env.ipam('backup', 'old.db')
    machine.process.kill()
    os.rename(env.path('ipam-data'), env.path('lost-data'))
    machine.set_clock(0)
    return machine, made, ipam_json(env, 'restore', 'old.db', *options)


@test()
def restore_keeps_leases_and_quarantines_until_the_grace_period_ends(env):
    machine, made, report = restore_old_backup(env)
    short = made[0]
    # Boot once with a low uptime, at which the server still distrusts the clock, and once with a
    # high uptime.
    for uptime in 1, 10 * HOUR:
        machine.boot(uptime=uptime, clock=0)
        machine.wait_for_end(machine.lease(1))
        check_extended(machine.client, made, report, DAY)
    yesterday = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(time.time() - DAY))
    check_equal(machine.client.get(f'/allocations?at={yesterday}').json()[0], short, 'the history')
    [entry] = machine.client.get('/audit?action=grace_period&limit=1').json()
    machine.client.post(f'/revisions/{entry["revision"]}/undo', {}, expect=409)
    machine.boot(uptime=10 * HOUR, clock=DAY + 60)
    # The server was down for the rest of the period, so the lease gets another day.
    wait_until('the lease is extended',
               lambda: machine.current(short)['expires_at'] != report['grace_ends_at'])
    left = seconds_until(machine.current(short)['expires_at']) - (DAY + 60)
    check(DAY - 90 < left <= DAY + 5, f'the lease has {left:.0f} s left')
    [entry] = machine.client.get('/audit?action=grace_period&limit=1').json()
    machine.client.post(f'/revisions/{entry["revision"]}/undo', {}, expect=409)
    machine.client.post('/allocations', {'cidr': NETWORK['cidr'], 'ip': made[-1]['ip']})


@test()
def lease_ends_with_the_grace_period_of_a_restore(env):
    machine, made, report = restore_old_backup(env, '--grace', '3')
    machine.boot(uptime=10 * HOUR, clock=0)
    machine.wait_for_end(made[0])
    check_equal(machine.current(made[0])['expires_at'], report['grace_ends_at'], 'its end')


def run_without_server(env, *words, expect=0):
    command = env.start('command', [*with_uptime(10 * HOUR), './ipam', *words])
    check_equal(command.popen.wait(60), expect, f'the exit code of {words}')


def stored_files(env):
    return {path.name: path.read_bytes() for path in pathlib.Path(env.path('ipam-data')).iterdir()}


@test()
def reads_of_a_stopped_server_change_nothing_and_keep_the_grace_period(env):
    machine = Machine(env)
    machine.boot(uptime=10 * HOUR, clock=0)
    short = fill(machine.client)[0]
    machine.process.kill()
    machine.set_clock(HOUR)
    run_without_server(env, 'backup', 'crashed.db')
    report = ipam_json(env, 'restore', 'crashed.db', '--data-dir', 'restored')
    check_equal((report['extended_leases'], report['extended_quarantines']), (1, 1), 'the backup')
    before = stored_files(env)
    for words in (('audit', 'verify'), ('backup', 'again.db'), ('export',), ('list',), ('stats',),
                  ('network', 'add', '10.1.0.0/24', '--dry-run')):
        run_without_server(env, *words)
        changed = {name for name, _ in stored_files(env).items() ^ before.items()}
        check_equal(changed, set(), f'the files that {words} changed')
    machine.boot(uptime=10 * HOUR, clock=HOUR)
    machine.wait_for_end(machine.lease(1))
    left = seconds_until(machine.current(short)['expires_at']) - HOUR
    check(left > HOUR - 90, f'the lease has {left:.0f} s left')


@test()
def invalid_writes_to_a_stopped_server_change_nothing_and_keep_the_grace_period(env):
    machine = Machine(env)
    machine.boot(uptime=10 * HOUR, clock=0)
    short = fill(machine.client)[0]
    machine.process.stop()
    machine.set_clock(HOUR)
    before = stored_files(env)
    for words in (('network', 'add', '10.1.0.5/24'), ('vrf', 'add', 1000 * 'x'),
                  ('allocate', '-n', 'net-1', '--mac', 'nonsense')):
        run_without_server(env, *words, expect=1)
        changed = {name for name, _ in stored_files(env).items() ^ before.items()}
        check_equal(changed, set(), f'the files that {words} changed')
    machine.boot(uptime=10 * HOUR, clock=HOUR)
    machine.wait_for_end(machine.lease(1))
    check_equal(machine.current(short)['status'], 'allocated', 'the lease')


@test()
def reads_expire_leases_without_a_grace_period_once_a_command_has_written(env):
    machine = Machine(env)
    machine.boot(uptime=10 * HOUR, clock=0)
    short = fill(machine.client)[0]
    machine.process.stop()
    run_without_server(env, 'network', 'add', '10.1.0.0/24')
    machine.set_clock(HOUR)
    before = stored_files(env)
    run_without_server(env, 'audit', 'verify')
    run_without_server(env, 'backup', 'ipam.db')
    check(stored_files(env) == before, 'a verification or a backup changed the directory')
    run_without_server(env, 'list')
    machine.boot(uptime=10 * HOUR, clock=HOUR)
    check_equal(machine.current(short)['status'], 'expired', 'the lease')


@test()
def only_the_first_write_after_a_server_grants_the_grace_period(env):
    machine = Machine(env)
    machine.boot(uptime=10 * HOUR, clock=0)
    short = fill(machine.client)[0]
    machine.process.stop()
    machine.set_clock(HOUR)
    take = ('allocate', 'net-1', '--ip', short['ip'], '--force')
    run_without_server(env, *take, expect=1)
    machine.set_clock(3 * HOUR)
    run_without_server(env, *take)


@test()
def grace_period_survives_a_wrong_clock_at_boot_and_allows_renewal(env):
    machine, made, report = restore_old_backup(env, '--grace', '2h', '--gap', '0')
    for clock in 3 * DAY, -3 * DAY:
        machine.boot(uptime=GUARD_SECONDS // 10, clock=clock)
        machine.wait_for_end(machine.lease(1))
        machine.set_clock(0)
        wait_until('the server follows the clock',
                   lambda: abs(seconds_until(machine.lease(HOUR)['allocated_at'])) < 60)
        check_extended(machine.client, made, report, 2 * HOUR)
    machine.client.post(f'/allocations/{made[0]["id"]}/renew', {'ttl': HOUR}, expect=200)
    machine.check_left(made[0], HOUR)


@test()
def restore_reports_the_grace_period_and_can_omit_it(env):
    machine, made, report = restore_old_backup(env, '--grace', '0')
    check_equal((report['grace_ends_at'], report['extended_leases']), (None, 0), 'the report')
    machine.boot(uptime=10 * HOUR, clock=0)
    machine.wait_for_end(made[0])
    check_has(env.ipam('restore', 'old.db', '--data-dir', 'a', '--grace', '0').stdout,
              'Overdue leases expire')
    check_has(env.ipam('restore', 'old.db', '--data-dir', 'b').stdout, 'Extended leases: 1.')
    for value in 'soon', '366d':
        complains(env.ipam('restore', 'old.db', '--data-dir', 'c', '--grace', value, expect=None),
                  2, '--grace')


@test()
def restore_extends_more_leases_and_quarantines_than_one_revision_holds(env):
    count = 10_050
    _, client = start_server(env)
    client.seconds_max = 60
    for cidr in '10.0.0.0/16', '10.1.0.0/16':
        network = client.post('/networks', {**NETWORK, 'cidr': cidr}).json()
        for _ in range(15):
            client.post('/allocations', {'cidr': cidr, 'count': count // 15, 'contiguous': False,
                                         'ttl': 600})
    while client.post(f'/networks/{network["id"]}/release', {}, expect=200).json()['remaining']:
        pass
    env.ipam('backup', 'large.db')
    report = ipam_json(env, 'restore', 'large.db', '--data-dir', 'restored')
    check_equal((report['extended_leases'], report['extended_quarantines']), (count, count),
                'the counts')


@test()
def forced_recovery_keeps_leases_and_quarantines_on_every_node(env):
    cluster = Cluster(env).form().start()
    survivor = cluster.follower()
    made = fill(survivor)
    for node in cluster.nodes:
        node.kill()
    recover = ('cluster', 'recover', '--config', survivor.config)
    check_has(env.ipam(*recover).stdout,
              f'no existing lease or quarantine would end in the {DAY} seconds')
    report = ipam_json(env, *recover, '--yes')
    survivor.start().wait_healthy()
    joined = add_empty_node(env, cluster, survivor)
    for node in survivor, joined:
        check_extended(node, made, report, DAY)
    wait_until('both nodes have one digest',
               lambda: survivor.status()['digest'] == joined.status()['digest'])
    joined.kill()
    # Recover with --gap 0, and check that the node still accepts writes. The first run extends one
    # lease, and the second run extends none.
    for grace, extended in ('2d', 1), ('1h', 0):
        survivor.kill()
        report = ipam_json(env, *recover, '--yes', '--gap', '0', '--grace', grace)
        check_equal(report['extended_leases'], extended, f'--grace {grace}')
        survivor.start().wait_healthy()
        survivor.post('/allocations', {'cidr': NETWORK['cidr']})
        lease = survivor.get(f'/allocations/{made[0]["id"]}').json()
        check(seconds_until(lease['expires_at']) > DAY + HOUR, f'the lease is now {lease}')
