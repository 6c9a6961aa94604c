"""Tests which changes `ipam dhcp sync` refuses until someone confirms them."""
import json
import pathlib
from collections.abc import Sequence

from harness import Environment, check, check_equal, check_has, test, wait_until
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, start_plan
from harness.sample_data import mac
from harness.servers import start_server

HOSTS_SYNC = ('dhcp', 'sync', 'dnsmasq', '--file', 'hosts', '--reload', 'true', '--once')


@test()
def dhcp_guard_stops_tags_that_replace_subnets_and_passes_edits(env):
    lab = Lab(env, 'kea-dhcp4')
    start_plan(env)
    env.ipam('network', 'add', '10.78.0.0/16', '--status', 'container')
    for number in range(4):
        env.ipam('network', 'add', f'10.78.{number}.0/24', '--gateway', f'10.78.{number}.1',
                 '-t', 'dhcp,annex')
    sync = [*lab.configure_kea(), '--reload', 'true', '--once']
    env.ipam(*sync)

    def refused(text, *options):
        before = lab.read(lab.file)
        complains(env.ipam(*sync, *options, expect=None), 1, text)
        check_equal(lab.read(lab.file), before, f'the file after "{text}"')

    env.ipam('network', 'edit', '10.78.0.0/16', '--add-tag', 'dhcp')
    refused('10.78.0.0/16 would replace 10.78.0.0/24')
    env.ipam('network', 'edit', '10.78.0.0/16', '--remove-tag', 'dhcp')
    env.ipam('network', 'edit', NETWORK, '--add-tag', 'office')
    refused('4 of 5 subnets', '--tag', 'office')

    for change in (('reservation', 'edit', NETWORK, 'res-1', '--end', '10.77.0.120'),
                   ('network', 'edit', NETWORK, '--cidr', '10.77.0.0/23'),
                   ('network', 'merge', '10.78.0.0/24', '10.78.1.0/24'),
                   ('network', 'split', '10.78.0.0/23', '-p', '24'),
                   ('network', 'edit', '10.78.2.0/24', '--gateway', ''),
                   ('network', 'delete', '10.78.3.0/24')):
        env.ipam(*change)
        check_has(env.ipam(*sync).stdout, 'reloaded')

    env.ipam('network', 'edit', '10.78.0.0/16', '--add-tag', 'dhcp', '--gateway', '10.78.9.1')
    env.ipam(*sync, '--force')
    env.ipam('network', 'edit', '10.78.0.0/16', '--remove-tag', 'dhcp')
    refused('which has no router, would replace 10.78.0.0/16')


@test()
def dhcp_guard_passes_ended_leases_but_not_those_made_permanent(env):
    _, client = start_plan(env)
    add_host(client, 2)

    # These hosts are permanent when the synchronizer writes them. They then become leases and
    # expire, which must not trigger the guard against mass removal.
    hosts = [add_host(client, number) for number in range(10, 70)]
    env.ipam(*HOSTS_SYNC)
    for host in hosts:
        client.expect(200, 'PATCH', f'/allocations/{host}', {'ttl': 1})
    wait_until('the leases have ended', lambda: len(client.get('/allocations').json()) == 2)
    check_has(env.ipam(*HOSTS_SYNC).stdout, '(1 host)')

    # These hosts are leases when the synchronizer writes them. They then become permanent, so
    # releasing them must trigger the guard.
    hosts = [add_host(client, number, ttl=3600) for number in range(10, 26)]
    env.ipam(*HOSTS_SYNC)
    env.ipam('network', 'add', '10.78.0.0/24', '-t', 'annex')
    complains(env.ipam(*HOSTS_SYNC, '--tag', 'annex', expect=None), 1, 'remove 17 of 17 hosts')
    for host in hosts:
        client.expect(200, 'PATCH', f'/allocations/{host}', {'expires_at': None})
        client.post(f'/allocations/{host}/release', None, 204)
    complains(env.ipam(*HOSTS_SYNC, expect=None), 1, 'remove 16 of 17 hosts')


@test()
def dhcp_guard_stops_at_another_database_with_the_same_ids(env):
    def check_stop(first, *others):
        env.ipam(*HOSTS_SYNC, '--db', first, '--force')
        for other in others:
            complains(env.ipam(*HOSTS_SYNC, '--db', other, expect=None), 1, 'another --server')
        check_has(env.ipam(*HOSTS_SYNC, '--db', first).stdout, 'up to date')

    for name in ('production', 'staging'):
        env.ipam('network', 'add', NETWORK, '-t', 'dhcp', '--db', name)
        env.ipam('allocate', NETWORK, '-H', name, '--mac', mac(1), '--db', name)
    check_stop('production', 'staging')

    # Two restores with the same gap have the same revisions and the same newest allocation. A
    # slightly longer gap ends between the newest event of the first and the revision of its file.
    env.ipam('backup', 'backup.db', '--db', 'production')
    gaps = {'first': 1000} | {f'second-{gap}': gap for gap in range(1000, 1008)}
    for name, gap in gaps.items():
        env.ipam('restore', 'backup.db', '--data-dir', name, '--gap', str(gap))
        env.ipam('allocation', 'edit', '10.77.0.1', '-H', name, '--db', name)
    check_stop(*gaps)


@test()
def dhcp_guard_passes_a_restore_that_lost_nothing(env):
    env.ipam('network', 'add', NETWORK, '-t', 'dhcp')
    env.ipam('allocate', NETWORK, '--mac', mac(1))
    token = json.loads(env.ipam('token', 'create', 'dhcp', '--role', 'viewer', '--vrf', 'default',
                                '--output', 'json').stdout)['secret']
    server, client = start_server(env)
    sync = [*HOSTS_SYNC, '--server', f'http://127.0.0.1:{client.port}', '--token', token]
    env.ipam(*sync)
    client.close()
    server.stop()
    env.ipam('backup', 'backup.db')
    env.ipam('restore', 'backup.db', '--data-dir', 'restored')
    start_server(env, '--db', 'restored', port=client.port)
    check_has(env.ipam(*sync).stdout, 'up to date')


@test()
def dhcp_guard_accepts_the_state_file_of_an_older_version(env):
    _, client = start_plan(env)
    host = add_host(client, 11)
    env.ipam(*HOSTS_SYNC)
    file = pathlib.Path(env.path('hosts.state'))
    state = json.loads(file.read_text()[1:])
    state['newest_allocation'] = f'{host} '
    del state['cursor']
    file.write_text(f'# {json.dumps(state)}\n')
    add_host(client, 12)
    check_has(env.ipam(*HOSTS_SYNC).stdout, '(2 hosts)')


def check_stop_after_restore(env, *options):
    server, client = start_plan(env)
    add_host(client, 11)
    env.ipam('backup', 'backup.db')
    for number in (12, 13, 14):
        add_host(client, number)
    env.ipam(*HOSTS_SYNC)
    client.close()
    server.stop()
    del env.variables['IPAM_SERVER']
    env.ipam('restore', 'backup.db', '--data-dir', 'restored', *options)
    _, client = start_server(env, '--db', 'restored')
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    complains(env.ipam(*HOSTS_SYNC, expect=None), 1, 'after a restore')
    # The restore skipped no revisions, so these writes reuse the revision that the hosts file
    # records.
    for number in range(20, 25):
        add_host(client, number)
    complains(env.ipam(*HOSTS_SYNC, expect=None), 1, 'after a restore')
    with open(env.path('hosts'), encoding='ascii') as file:
        check(mac(12) in file.read(), 'the file has lost a host')
    check_has(env.ipam(*HOSTS_SYNC, '--dry-run').stdout,
              f'! host {mac(12)} (10.77.0.12) is removed')
    pathlib.Path(env.path('dnsmasq.conf')).write_text(f'dhcp-hostsfile={env.path("hosts")}\n')
    env.ipam('import', 'dnsmasq.conf', '--on-conflict', 'skip')
    check_has(env.ipam(*HOSTS_SYNC, '--force').stdout, '(9 hosts)')
    add_host(client, 15)
    check_has(env.ipam(*HOSTS_SYNC).stdout, '(10 hosts)')


@test()
def dhcp_guard_stops_after_a_restore(env):
    check_stop_after_restore(env)


@test()
def dhcp_guard_stops_after_a_restore_without_a_gap(env):
    check_stop_after_restore(env, '--gap', '0')


@test()
def dhcp_guard_stops_a_running_process_after_a_restore(env):
    lab = Lab(env, 'kea-dhcp4')
    server, client = start_plan(env)
    add_host(client, 11)
    env.ipam('backup', 'backup.db')
    add_host(client, 12)
    sync = lab.configure_kea()
    env.ipam(*sync, '--once')
    lab.start_kea()
    follower = env.start('sync', ['./ipam', *sync])
    wait_until('the first round has ended', lambda: '(2 hosts)' in follower.log())
    client.close()
    server.stop()
    del env.variables['IPAM_SERVER']
    env.ipam('restore', 'backup.db', '--data-dir', 'restored')
    env.start('server', [*server.popen.args, '--db', 'restored'])
    wait_until('the guard stops the process', lambda: 'after a restore' in follower.log())
    check_equal(lab.address(mac(12)), '10.77.0.12', 'the host that the backup lacks')


def check_pool_guard(env: Environment, sync: Sequence[str]) -> None:
    _, client = start_plan(env)
    env.ipam('reservation', 'add', NETWORK, '10.77.0.102', '10.77.0.105', '-t', 'dhcp')
    env.ipam('reservation', 'add', NETWORK, '10.77.0.50', '10.77.0.50', '-t', 'dhcp')
    env.ipam(*sync)
    add_host(client, 50, force=True)
    check_has(env.ipam(*sync).stdout, 'reloaded')

    # The adjacent pool still has an address.
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.102', '--count', '4', '--force')
    complains(env.ipam(*sync, expect=None), 1, 'the pool 10.77.0.102-10.77.0.105 would lose')
    env.ipam('release', '10.77.0.102')
    check_has(env.ipam(*sync).stdout, 'up to date')

    for change in (('allocate', NETWORK, '--ip', '10.77.0.102', '--force'),
                   ('reservation', 'edit', NETWORK, 'res-2', '--end', '10.77.0.102'),
                   ('reservation', 'delete', NETWORK, 'res-2')):
        env.ipam(*change)
        env.ipam(*sync)

    env.ipam('allocate', NETWORK, '--ip', '10.77.0.101', '--force')
    complains(env.ipam(*sync, expect=None), 1, '--once --force')
    env.ipam(*sync, '--force')
    add_host(client, 11)
    check_has(env.ipam(*sync).stdout, '(2 hosts)')


@test()
def dhcp_guard_keeps_a_pool_of_dnsmasq(env: Environment) -> None:
    check_pool_guard(env, HOSTS_SYNC)


@test()
def dhcp_guard_keeps_a_pool_of_kea(env: Environment) -> None:
    check_pool_guard(env, [*Lab(env, 'kea-dhcp4').configure_kea(), '--reload', 'true', '--once'])


@test()
def dhcp_guard_keeps_a_running_pool_without_a_file(env: Environment) -> None:
    lab = Lab(env, 'kea-dhcp4')
    start_plan(env)
    sync = [*lab.configure_kea(), '--once']
    env.ipam(*sync)
    lab.start_kea()
    pathlib.Path(lab.file).unlink()
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.101', '--force')
    complains(env.ipam(*sync, expect=None), 1, 'hosts without MAC addresses')
    check_equal(lab.address(mac(99)), '10.77.0.101', 'the lease of a new client')
