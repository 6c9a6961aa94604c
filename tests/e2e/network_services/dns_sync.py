"""Tests `ipam dns sync` against real DNS servers. dns_faults.py adds random faults on a cluster."""
import os
import shutil
import signal
import time

from harness import check, check_equal, test, wait_until
from harness.dns_servers import (FORWARD, REVERSE, Bind, Knot, PowerDns, Sync, check_records,
                                 records_of)
from network_services.dns_plan import FOLLOW_SECONDS_MAX, Plan, forward, numbered


@test()
def dns_first_pass_adds_the_records_of_the_plan(env):
    classless = '128/25.100.51.198.in-addr.arpa'
    dns = Bind(env, dict.fromkeys([FORWARD, REVERSE, '8.b.d.0.1.0.0.2.ip6.arpa', classless], ''))
    dns.start()
    plan = Plan(env, '10.8.0.0/24', '2001:db8:8::/64', '198.51.100.0/24')
    plan.name({'10.8.0.10': 'git', '10.8.0.11': 'git', '2001:db8:8::10': 'git'})
    plan.run('network', 'add', '10.9.0.0/16', '--metadata', f'dns.domain=oslo.{FORWARD}')
    plan.run('network', 'add', '10.9.1.0/24', '--metadata', 'dns.sync=off')
    for network, ip, hostname, *options in (
            ('10.8.0.0/24', '10.8.0.12', 'Wiki.EXAMPLE.com.'),
            ('10.8.0.0/24', '10.8.0.13', 'partner.example.org'),
            ('10.8.0.0/24', '10.8.0.14', 'not_valid'),
            ('10.8.0.0/24', '10.8.0.15', 'secret', '--metadata', 'dns.sync=off'),
            ('10.8.0.0/24', '10.8.0.32', 'pool', '--count', '8'),
            ('10.9.0.0/16', '10.9.0.1', 'router'),
            ('10.9.1.0/24', '10.9.1.1', 'excluded'),
            ('10.9.1.0/24', '10.9.1.2', 'included', '--metadata', 'dns.sync=on'),
            ('198.51.100.0/24', '198.51.100.5', 'low'),
            ('198.51.100.0/24', '198.51.100.130', 'high')):
        plan.run('allocate', network, '--ip', ip, '--hostname', hostname, *options)
    plan.run('allocate', '10.8.0.0/24')
    expected = plan.records() | records_of({
        '10.8.0.12': 'wiki', '10.8.0.32': 'pool', '10.9.0.1': 'router.oslo',
        '10.9.1.2': 'included.oslo'})
    expected |= forward(records_of({'198.51.100.5': 'low', '198.51.100.130': 'high'}))
    expected |= {(f'130.{classless}', 'PTR', f'high.{FORWARD}'),
                 (f'13.0.8.{REVERSE}', 'PTR', 'partner.example.org')}

    sync, untouched = Sync(dns, plan.port), dns.serials()
    preview, _ = sync.run('--dry-run')
    check_records(preview['add'], expected, 'additions of a dry run')
    check('not_valid' in str(preview['skip']), f'the invalid name is not reported: {preview}')
    check_equal(dns.serials(), untouched, 'serial numbers after a dry run')

    check_records(sync.once()['add'], expected, 'reported additions')
    check_records(dns.records(), expected, 'zones after the first pass')
    ttls = dns.transfer()
    check_equal({ttls[record] for record in expected}, {300}, 'default TTL')
    revision = plan.client.get('/vrfs').headers['x-ipam-revision']
    check_equal(sorted((name, value.split()[1]) for name, _, value in set(ttls) - expected),
                sorted((f'_ipam-vrf-1.{zone}', f'revision={revision}') for zone in dns.zones),
                'bookmarks')

    settled, report = dns.serials(), sync.once()
    check_equal((report['add'], report['delete'], dns.serials()), (set(), set(), settled),
                'effects of a second pass')


@test()
def dns_loses_both_records_of_a_released_dual_stack_host(env):
    dns = Bind(env, dict.fromkeys([FORWARD, REVERSE, '8.b.d.0.1.0.0.2.ip6.arpa'], '')).start()
    plan = Plan(env)
    for cidr in '10.8.0.0/24', '2001:db8:8::/64':
        plan.run('network', 'add', cidr, '--metadata', 'vlan=8')
    plan.run('allocate', '10.8.0.77', '--hostname', 'web', '--dual-stack')
    Sync(dns, plan.port).start()
    dns.wait_for(records_of({'10.8.0.77': 'web', '2001:db8:8::77': 'web'}), 'both records',
                 FOLLOW_SECONDS_MAX)
    plan.run('release', '10.8.0.77', '--whole-host')
    dns.wait_for(set(), 'no record', FOLLOW_SECONDS_MAX)


@test()
def dns_follows_every_kind_of_change_in_signed_zones(env):
    dns = Bind(env, zone_options='dnssec-policy default;').start()
    plan = Plan(env, '10.8.0.0/24')
    process = Sync(dns, plan.port).start('--ttl', '45')

    def served(what):
        dns.wait_for(plan.records(), what, FOLLOW_SECONDS_MAX)
    plan.name({'10.8.0.1': 'api', '10.8.0.2': 'api'})
    served('two addresses with one name')
    check_equal(dns.transfer()[f'api.{FORWARD}', 'A', '10.8.0.1'], 45, 'TTL')
    check('A 13 3 45 ' in dns.dig('+dnssec', f'api.{FORWARD}'), 'the new records are not signed')
    plan.release('10.8.0.1')
    served('the release of one of the two addresses')
    plan.name({'10.8.0.2': 'gateway'})
    served('a rename')

    lease = plan.client.post('/allocations', {'network_id': 'net-1', 'ip': '10.8.0.3',
                                              'hostname': 'visitor', 'ttl': 3600}).json()
    dns.wait_for(plan.records() | records_of({'10.8.0.3': 'visitor'}), 'a lease',
                 FOLLOW_SECONDS_MAX)
    plan.client.post(f'/allocations/{lease["id"]}/renew', {'ttl': 1}, expect=200)
    served('the expiry of the lease')

    plan.run('network', 'edit', 'net-1', '--metadata', f'dns.domain=oslo.{FORWARD}')
    plan.hosts = {'10.8.0.2': 'gateway.oslo'}
    served('a new domain for the network')
    plan.run('allocation', 'edit', '10.8.0.2', '--hostname', '')
    plan.hosts = {}
    served('the removal of the hostname')
    check_equal(process.stop(), 0, 'exit code on SIGTERM')


@test()
def dns_rename_is_one_update_and_other_edits_send_none(env):
    dns = Bind(env).start()
    plan = Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'before'})
    sync = Sync(dns, plan.port)
    sync.once()
    serials = dns.serials()
    plan.run('allocation', 'edit', '10.8.0.1', '--description', 'Rack 4')
    sync.once()
    sync.start()
    plan.run('allocation', 'edit', '10.8.0.1', '--description', 'Rack 5')
    plan.name({'10.8.0.1': 'after'})
    dns.wait_for(plan.records(), 'the rename')
    check_equal(dns.serials(), {zone: serial + 1 for zone, serial in serials.items()},
                'serial numbers')


@test()
def dns_leaves_foreign_records_alone_and_adopts_identical_ones(env):
    dns = Bind(env, {
        FORWARD: '@ NS dns\ndns A 10.8.0.53\nshop A 10.8.0.250\nstore CNAME shop\n'
                 'smtp TXT "mail relay"\nnas A 10.8.0.4\nbranch NS ns.example.org.\n'
                 'cdn A 203.0.113.1\n',
        REVERSE: f'3.0.8 PTR old-smtp.{FORWARD}.\n'}).start()
    foreign = dns.records()
    plan = Plan(env, '10.8.0.0/24')
    blocked = {'10.8.0.1': 'shop', '10.8.0.2': 'store', '10.8.0.5': f'pc.branch.{FORWARD}'}
    plan.name({**blocked, '10.8.0.3': 'smtp', '10.8.0.4': 'nas', '10.8.0.53': 'dns'})
    plan.hosts['10.8.0.5'] = blocked['10.8.0.5'] = 'pc.branch'
    conflicts = forward(records_of(blocked)) | {(f'3.0.8.{REVERSE}', 'PTR', f'smtp.{FORWARD}')}

    sync = Sync(dns, plan.port)
    check_records(sync.run('--dry-run')[0]['unknown'],
                  {(f'shop.{FORWARD}', 'A', '10.8.0.250'),
                   (f'3.0.8.{REVERSE}', 'PTR', f'old-smtp.{FORWARD}')}, 'unknown records')
    check_records(sync.once()['conflict'], conflicts, 'conflicts')
    check_records(dns.records(), foreign | plan.records() - conflicts, 'zones')
    check_equal(dns.transfer()[f'nas.{FORWARD}', 'A', '10.8.0.4'], 3600, 'TTL after adoption')

    sync.start()
    plan.name({'10.8.0.6': 'shared'})
    dns.wait_for(foreign | plan.records() - conflicts, 'the process is following')
    # The synchronizer has not seen these records, so only the prerequisites of its DNS updates can
    # protect them.
    dns.update(f'add shared.{FORWARD} 300 A 203.0.113.2', f'add taken.{FORWARD} 60 A 203.0.113.3')
    foreign |= forward(records_of({'203.0.113.2': 'shared', '203.0.113.3': 'taken'}))
    plan.name({'10.8.0.7': 'taken', '10.8.0.8': 'fresh'})
    conflicts.add((f'taken.{FORWARD}', 'A', '10.8.0.7'))
    dns.wait_for(foreign | plan.records() - conflicts, 'a name that was taken in the meantime')

    plan.run('network', 'release', '10.8.0.0/24', '--yes')
    foreign.remove((f'nas.{FORWARD}', 'A', '10.8.0.4'))
    dns.wait_for(foreign, 'only foreign records and the address of the name server remain')
    dns.update(f'add fresh.{FORWARD} 300 A 10.8.0.8')
    sync.once()
    check_records(dns.records(), foreign | {(f'fresh.{FORWARD}', 'A', '10.8.0.8')},
                  'zones after an administrator has added a former record again')


@test()
def dns_catches_up_after_a_dns_outage_and_repairs_damage(env):
    dns = Bind(env, {FORWARD: 'busy A 203.0.113.1\n', REVERSE: ''})
    plan = Plan(env, '10.8.0.0/24')
    plan.name({'10.8.0.1': 'kept', '10.8.0.2': 'renamed', '10.8.0.3': 'released'})
    sync = Sync(dns, plan.port)
    process = sync.start('--interval', '1', '--metrics-file', sync.metrics_file)

    def wait_for_gauge(name, value):
        wait_until(f'{name} is {value}', lambda: sync.gauge(name) == value, 40)
    wait_for_gauge('in_sync', 0)
    dns.start()
    wait_for_gauge('in_sync', 1)

    dns.process.kill()
    plan.name({'10.8.0.2': 'temporary'})
    plan.name({'10.8.0.2': 'final', '10.8.0.4': 'busy'})
    plan.release('10.8.0.3')
    wait_for_gauge('in_sync', 0)
    sync.run('--once', expect=1)
    restarted = time.time()
    dns.start()
    dns.wait_for(plan.records() ^ {(f'busy.{FORWARD}', 'A', '10.8.0.4'),
                                   (f'busy.{FORWARD}', 'A', '203.0.113.1')}, 'the missed changes')
    wait_for_gauge('in_sync', 1)
    check_equal((sync.gauge('records'), sync.gauge('conflicts')), (2, 1), 'records and conflicts')
    check(restarted - 1 <= sync.gauge('last_success_timestamp_seconds') <= time.time() + 1,
          'the time of the last success is wrong')
    check_equal(os.stat(sync.metrics_file).st_mode & 0o004, 0o004,
                'permission of an exporter to read the metrics')

    dns.update(f'delete kept.{FORWARD} A', f'delete busy.{FORWARD} A')
    dns.wait_for(plan.records(), 'the deleted record returns and the conflict ends')
    wait_for_gauge('conflicts', 0)
    check(process.alive(), 'the process has exited')


@test()
def dns_needs_only_the_bookmark_after_restarts_and_a_zone_restore(env):
    dns = Bind(env).start()
    plan = Plan(env, '10.8.0.0/24', '10.9.0.0/24')
    plan.name({'10.8.0.1': 'kept', '10.8.0.2': 'first-owner', '10.9.0.1': 'closed-site'})
    sync = Sync(dns, plan.port)
    sync.once()
    dns.process.stop()
    shutil.copytree(dns.directory, env.path('zone-backup'))
    dns.start()

    plan.release('10.8.0.2')
    plan.name({'10.8.0.2': 'second-owner'})
    plan.release('10.9.0.1')
    plan.run('network', 'delete', '10.9.0.0/24')
    plan.process.stop()
    serials = dns.serials()
    sync.run('--once', expect=3)
    process = sync.start('--metrics-file', sync.metrics_file)
    wait_until('the process reports the outage', lambda: sync.gauge('in_sync') == 0)
    check_equal(dns.serials(), serials, 'serial numbers while ipam is down')
    plan.start()
    dns.wait_for(plan.records(), 'the changes that happened while no process was running')

    # Pause the synchronizer, so that it writes no metrics into the directory now.
    process.popen.send_signal(signal.SIGSTOP)
    dns.process.stop()
    shutil.rmtree(dns.directory)
    os.rename(env.path('zone-backup'), dns.directory)
    dns.start()
    check((f'closed-site.{FORWARD}', 'A', '10.9.0.1') in dns.records(), 'nothing was restored')
    process.popen.send_signal(signal.SIGCONT)
    plan.name({'10.8.0.3': 'after-restore'})
    dns.wait_for(plan.records(), 'the restored zones')


@test()
def dns_second_process_cannot_undo_the_work_of_the_first(env):
    dns = Bind(env).start()
    plan = Plan(env, '10.8.0.0/16')
    sync = Sync(dns, plan.port)
    paused, active = sync.start(name='paused'), sync.start(name='active')
    for generation in range(12):
        plan.name(numbered(f'g{generation}-', 8))
    dns.wait_for(plan.records(), 'both processes are running')

    paused.popen.send_signal(signal.SIGSTOP)
    recreated = (f'g11-0.{FORWARD}', 'A', '10.8.0.1')
    plan.release('10.8.0.1')
    dns.wait_for(plan.records(), 'one process is paused')
    active.kill()
    # The paused process still believes that it owns this record.
    dns.update(f'add {recreated[0]} 300 A {recreated[2]}')
    paused.popen.send_signal(signal.SIGCONT)
    plan.name({'10.8.1.1': 'takeover'})
    dns.wait_for(plan.records() | {recreated}, 'the paused process takes over')
    check(paused.alive(), 'the process has exited')


@test()
def dns_refuses_another_database_or_domain_until_a_reset(env):
    dns = Bind(env).start()
    plan = Plan(env, '10.8.0.0/16')
    plan.name(numbered('host', 3))
    plan.run('backup', 'backup.db')
    lost = {'10.8.5.5': 'after-backup'}
    plan.name(lost)
    sync = Sync(dns, plan.port)
    sync.once()
    sync.check_refusal('--reset', '--domain', f'other.{FORWARD}')

    other = Plan(env, '10.8.0.0/16', directory='other')
    Sync(dns, other.port).check_refusal('--reset')
    # Write until the other database also has the revision that the zone's bookmark names, but with
    # different hosts.
    for generation in range(6):
        other.name(numbered(f'other{generation}-', 3))
    Sync(dns, other.port).check_refusal('--reset')

    env.ipam('restore', 'backup.db', '--data-dir', 'restored')
    restored = Plan(env, directory='restored')
    sync = Sync(dns, restored.port)
    sync.check_refusal('--reset')
    env.ipam(*sync.arguments('--reset'), expect=2)
    sync.once('--reset')
    check_records(dns.records(), plan.records(), 'zones after the reset')
    check_records(sync.run('--dry-run')[0]['unknown'], records_of(lost), 'unknown records')
    restored.run('network', 'release', '10.8.0.0/16', '--yes')
    sync.once()
    check_records(dns.records(), records_of(lost), 'zones after the adopted hosts are released')


@test()
def dns_holds_back_mass_deletions_except_those_of_leases(env):
    dns = Bind(env).start()
    plan = Plan(env, '10.8.0.0/16', '10.9.0.0/24')
    sync = Sync(dns, plan.port)
    # This many hosts need several DNS update messages.
    doomed = numbered('host', 450)
    plan.name(doomed)
    sync.once()
    check_records(dns.records(), plan.records(), 'zones after the first pass')
    plan.run('network', 'release', '10.8.0.0/16', '--yes')
    plan.hosts = {}
    plan.name({'10.9.0.1': 'waiting'})
    sync.check_refusal('--max-deletions')
    check_records(sync.run('--dry-run', expect=1)[0]['delete'], records_of(doomed), 'the preview')
    sync.once('--max-deletions', '100')
    check_records(dns.records(), plan.records(), 'zones after the confirmation')

    for number in range(25):
        plan.client.post('/allocations', {'network_id': 'net-1', 'hostname': f'guest{number}',
                                          'ttl': 3600})
    check_equal(len(sync.once()['add']), 50, 'records of the leases')
    plan.run('network', 'release', '10.8.0.0/16', '--yes')
    sync.once()
    check_records(dns.records(), plan.records(), 'zones after the leases are released')


@test()
def dns_name_that_the_server_refuses_does_not_block_the_others(env):
    dns = Bind(env, policy=f'deny ipam name host5.{FORWARD} A;').start()
    plan = Plan(env, '10.8.0.0/16')
    plan.name(numbered('host', 12))
    refused = {(f'host5.{FORWARD}', 'A', '10.8.0.6')}
    check_records(Sync(dns, plan.port).once()['conflict'], refused, 'conflicts')
    check_records(dns.records(), plan.records() - refused, 'zones')


@test()
def dns_deletion_that_the_server_refuses_does_not_block_the_others(env):
    dns = Bind(env, {FORWARD: 'mail A 10.8.0.5\n', REVERSE: ''},
               policy=f'deny ipam name mail.{FORWARD} ANY;').start()
    plan = Plan(env, '10.8.0.0/16')
    plan.name({'10.8.0.5': 'mail', '10.8.0.6': 'old'})
    sync = Sync(dns, plan.port)
    sync.once()
    plan.release('10.8.0.5')
    plan.name({'10.8.0.6': 'web'})
    refused = {(f'mail.{FORWARD}', 'A', '10.8.0.5')}
    check_records(sync.once()['conflict'], refused, 'conflicts')
    check_records(dns.records(), plan.records() | refused, 'zones')
    check_records(sync.run('--dry-run')[0]['unknown'], refused, 'records without an owner')


def exercise(env, server, wrong_secret_error):
    """Covers the behavior in which the DNS servers differ."""
    dns = server(env, {FORWARD: 'shop A 203.0.113.1\nstore CNAME shop\n',
                       REVERSE: f'1.0.8 PTR HOST0.{FORWARD}.\n'}).start()
    foreign = forward(dns.records())
    plan = Plan(env, '10.8.0.0/16')
    blocked = {'10.8.9.1': 'shop', '10.8.9.2': 'store'}
    conflicts = forward(records_of(blocked))
    plan.name({**numbered('host', 250), **blocked})
    sync = Sync(dns, plan.port)
    sync.key_file = dns.write('wrong.key', f'hmac-sha256:ipam:{"A" * 43}=\n')
    sync.check_refusal(wrong_secret_error)
    sync.key_file = dns.write('unusable.key', 'not a key\n')
    env.ipam(*sync.arguments('--once'), expect=2)

    sync.key_file = dns.write('one-line.key', f'hmac-sha256:ipam:{dns.secret}\n')
    check_records(sync.once()['conflict'], conflicts, 'conflicts')
    check_records(dns.records(), foreign | plan.records() - conflicts, 'zones')
    sync.start()
    plan.name({'10.8.0.2': 'host2', '10.8.9.3': 'new'})
    dns.wait_for(foreign | plan.records() - conflicts, 'a rename and an addition')
    # The synchronizer has adopted this host's PTR record, which has a different letter case.
    plan.release('10.8.0.1')
    plan.release('10.8.0.3')
    dns.wait_for(foreign | plan.records() - conflicts, 'two releases')


@test()
def dns_works_with_bind(env):
    exercise(env, Bind, 'BADSIG')


@test()
def dns_works_with_knot(env):
    exercise(env, Knot, 'BADSIG')


@test()
def dns_works_with_powerdns(env):
    exercise(env, PowerDns, 'NOTAUTH')
