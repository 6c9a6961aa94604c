"""Tests how `ipam dhcp sync` updates running Kea servers, either with commands or by reloading one
server at a time."""
import datetime
import json
import os
import re
import socket

from harness import ROOT, check, check_equal, check_has, test, wait_until
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, start_plan
from harness.kea_pair import (Kea, exchange, requesting_leases, start_pair, wait_for_normal_state,
                              wait_for_plan)
from harness.sample_data import mac
from network_services.dhcp_steps import add_subnet

HEARTBEAT_MS = 500


def edit(client, allocation, **fields):
    client.expect(200, 'PATCH', f'/allocations/{allocation}', fields)


@test()
def dhcp_kea3_pair_answers_every_request_during_changes(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    pair = start_pair(lab, 3, HEARTBEAT_MS)
    followers = [member.follow() for member in pair]
    with requesting_leases(lab) as requests:
        hosts = {number: add_host(client, number) for number in range(10, 60)}
        wait_for_plan(env, pair)
        for number in range(10, 30):
            edit(client, hosts[number], hostname=f'host{number}')
        env.ipam('reservation', 'edit', NETWORK, 'res-1', '--end', '10.77.0.150')
        wait_for_plan(env, pair)
        # Each pair of neighboring hosts swaps its MAC addresses.
        for number in range(30, 50):
            edit(client, hosts[number], mac=mac(number ^ 1))
        add_subnet(env, '10.78.0')
        env.ipam('network', 'edit', NETWORK, '--metadata', 'dhcp.dns=10.0.0.53 10.0.1.53,'
                 'dhcp.domain=example.com,dhcp.lease=600,dhcp.next-server=10.0.0.69')
        edit(client, hosts[10], metadata={'mac': mac(10), 'dhcp.boot-file': 'pxelinux.0'})
        wait_for_plan(env, pair)
        for number in range(50, 60):
            client.post(f'/allocations/{hosts[number]}/release', None, 204)
        env.ipam('network', 'edit', '10.78.0.0/24', '--cidr', '10.78.0.0/23')
        wait_for_plan(env, pair)
        wait_until('the client has sent enough requests', lambda: len(requests) >= 10)
    check_equal([one for one in requests if not one[1]], [], 'requests without a response')
    env.notes.append(f'{len(requests)} requests')
    check_equal([len(member.loads()) for member in pair], [1, 1], 'loads of the configuration')
    check_equal(lab.address(mac(30)), '10.77.0.31', 'a host that has moved')
    for member, follower in zip(pair, followers):
        check('needs a reload' not in follower.log(), follower.log())
        follower.stop()
        before = member.served()
        member.process.stop()
        check_equal(member.start().served(), before, f'{member.name} after a restart')


def kill_after(env, kea, count):
    """Relays `count` commands from the synchronizer to Kea, and then kills the synchronizer.
    Returns the names of the commands."""
    names = []
    with socket.socket(socket.AF_UNIX) as relay:
        relay.bind(env.path(f'relay{count}'))
        relay.listen()
        relay.settimeout(30)
        sync = kea.follow('--once', '--socket', relay.getsockname())
        while len(names) < count:
            with relay.accept()[0] as connection:
                request = connection.recv(1 << 16)
                response = exchange(kea.socket, request)
                names.append(json.loads(request)['command'])
                if len(names) == count:
                    sync.kill()
                else:
                    connection.sendall(response)
    return names


@test()
def dhcp_kea3_recovers_from_a_crash_after_any_command(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    add_subnet(env, '10.78.0')
    renamed, released = add_host(client, 11), add_host(client, 12)
    kea = Kea(lab, 3).start()
    before = lab.read(kea.file)
    edit(client, renamed, hostname='web')
    client.post(f'/allocations/{released}/release', None, 204)
    add_host(client, 13)
    env.ipam('network', 'edit', '10.78.0.0/24', '--remove-tag', 'dhcp')
    add_subnet(env, '10.79.0')
    after = env.ipam('export', '--format', 'kea').stdout
    commands = ['version-get', 'status-get', 'config-get', 'list-commands', 'subnet4-del',
                'subnet4-add', 'reservation-del', 'reservation-update', 'reservation-add',
                'subnet4-update', 'status-get']
    for count in range(4, len(commands) + 1):
        loads = kea.loads()
        check_equal(kill_after(env, kea, count), commands[:count], 'commands')
        kea.sync_once()
        check_equal(kea.loads(), loads, 'loads of the configuration')
        check(kea.serves(after), f'Kea differs from the file after {commands[count - 1]}')
        lab.write(kea.file, before)
        kea.command('config-reload')


@test()
def dhcp_kea_is_compared_with_the_file_in_every_round(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    add_host(client, 11)
    env.ipam('network', 'add', '2001:db8::/64', '-t', 'dhcp')
    for version, repair in ((2, 'and reloaded'), (3, 'without a reload')):
        kea = Kea(lab, version, version)
        add_host(client, 20 + version)
        complains(kea.sync_once(), 0, 'Kea is not listening')
        check_has(kea.start().sync_once().stdout, 'is up to date')
        check_equal(len(kea.loads()), 1, 'loads of a Kea that started with the new file')
        kea.forget_hosts()
        complains(kea.sync_once('--reload', 'true'), 0, 'even after a reload')
        check_has(kea.sync_once().stdout, repair)
        wait_for_plan(env, [kea], 0)
        check_equal(kea.sync_once().stderr, '', 'warnings beside a tagged IPv6 network')


@test()
def dhcp_kea_3_starts_after_the_advice_about_its_socket(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    kea = Kea(lab, 3)
    unix = json.dumps({'socket-type': 'unix', 'socket-name': 'socket'})
    http = json.dumps({'socket-type': 'http', 'socket-address': '127.0.0.1', 'socket-port': 8004})
    lab.write(kea.configuration, lab.read(kea.configuration).replace(unix, http))
    add_host(client, 11)
    complains(kea.sync_once(), 0, 'type "unix", so it cannot be reloaded. Add one to the list '
                                  '"control-sockets"')
    lab.write(kea.configuration, lab.read(kea.configuration).replace(http, f'{http}, {unix}'))
    kea.start()
    add_host(client, 12)
    kea.sync_once()
    wait_for_plan(env, [kea], 0)


@test()
def dhcp_kea_is_reloaded_when_a_lost_link_returns(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    sync = lab.configure_kea()
    env.ipam(*sync, '--once')
    kea = lab.start_kea()
    env.run(['ip', 'link', 'set', 'lan', 'down'])
    add_host(client, 11)
    complains(env.ipam(*sync, '--once'), 0, 'could not open all of its interfaces')
    env.start('sync', ['./ipam', *sync])

    def states():
        return [one['state'] for one in client.get('/services').json()]
    wait_until('the outage is reported', lambda: states() == ['failing'])
    check_equal(kea.log().count('DHCP4_CONFIG_COMPLETE'), 2, 'loads while the link is down')
    env.run(['ip', 'link', 'set', 'lan', 'up'])
    wait_until('the outage has ended', lambda: states() == ['ok'])
    check_equal(lab.address(mac(11)), '10.77.0.11', 'the new host')


@test()
def dhcp_kea_keeps_a_subnet_id_until_it_can_correct_its_leases(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    add_host(client, 11)
    kea = Kea(lab, 2).start()
    check_equal(lab.address(mac(11)), '10.77.0.11', 'the first lease')
    env.ipam('network', 'edit', NETWORK, '--cidr', '10.76.0.0/15')
    setting = '"sanity-checks": {"lease-checks": "fix"}'
    complains(kea.sync_once(expect=1), 1, setting)
    lab.write(kea.configuration,
              lab.read(kea.configuration).replace('"subnet4"', f'{setting}, "subnet4"'))
    check_has(kea.sync_once().stdout, 'reloaded')
    check_equal(lab.address(mac(11)), '10.77.0.11', 'the lease after the resize')


def check_last_reloads_were_in_turn(pair):
    first, second = (datetime.datetime.fromisoformat(member.loads()[-1]) for member in pair)
    check(second - first > datetime.timedelta(milliseconds=2 * HEARTBEAT_MS),
          f'the primary reloaded at {first}, and its partner at {second}')


@test()
def dhcp_kea2_pair_takes_turns_after_a_forced_reload(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    pair = start_pair(lab, 2, 2 * HEARTBEAT_MS)
    add_host(client, 11)
    for sync in [member.follow('--once', '--force') for member in pair]:
        check_equal(sync.wait(), 0, 'exit code of a forced reload')
    add_host(client, 12)
    for member in pair:
        member.follow('--reload-interval', '10')
    wait_for_plan(env, pair, 60)
    check_equal([len(member.loads()) for member in pair], [3, 3], 'loads of the configuration')
    check_last_reloads_were_in_turn(pair)


@test()
def dhcp_kea2_pair_reloads_rarely_and_in_turn(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    primary, standby = pair = start_pair(lab, 2, HEARTBEAT_MS)
    followers = [member.follow() for member in pair]
    add_host(client, 11)
    wait_for_plan(env, pair)
    check_last_reloads_were_in_turn(pair)
    wait_for_normal_state(pair)
    with requesting_leases(lab) as requests:
        for number in (21, 22, 23):
            add_host(client, number)
        wait_until('both files have the later hosts',
                   lambda: all(mac(23) in lab.read(member.file) for member in pair))
        wait_until('the client has sent enough requests', lambda: len(requests) >= 5)
    check_equal([one for one in requests if not one[1]], [], 'requests without a response')
    check_equal([len(member.loads()) for member in pair], [2, 2], 'loads during the interval')
    check_equal(lab.address(mac(11)), '10.77.0.11', 'the first host')
    for follower in followers:
        check_equal(follower.log().count('libdhcp_host_cmds'), 1, 'recommendations of Kea 3')
        follower.stop()

    # The minimum interval between reloads also applies to a newly started synchronizer.
    add_host(client, 12)
    result = json.loads(primary.sync_once('--output', 'json', '--metrics-file', 'once',
                                          '--expect-every', '60').stdout)
    check_has(env.ipam('service', 'list').stdout, 'the reload is pending')
    check_equal((result['result'], result['reason']),
                ('pending', 'reloads are at least 300 seconds apart (--reload-interval)'), 'result')
    check('ipam_dhcp_in_sync 0' in lab.read('once'), 'a pending reload counts as in sync')
    check_has(standby.sync_once('--reload-interval', '1').stdout, 'reloaded')
    wait_for_normal_state(pair)

    standby.process.kill()
    wait_until('the primary misses its partner', lambda: primary.states()[1] == 'unavailable')
    complains(primary.sync_once('--reload-interval', '0'), 0, 'its partner is unavailable')
    check_equal(len(primary.loads()), 2, 'loads of the primary while its partner is down')
    check_has(primary.sync_once('--force').stdout, 'reloaded')
    wait_for_plan(env, [primary], 0)


@test()
def dhcp_kea_is_found_through_its_configuration(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    env.ipam('network', 'add', '10.78.0.0/24', '-t', 'annex')
    kea = Kea(lab, 3)
    # The first file is included indirectly, through outer.json. The second file is included inside
    # a shared network.
    annex = env.path('annex.json')
    lab.write(annex, '[]')
    lab.write('outer.json', f'<?include "{kea.file}"?>, "shared-networks": '
              f'[{{"name": "annex", "subnet4": <?include "{annex}"?>}}]')
    lab.write(kea.configuration,
              lab.read(kea.configuration).replace(kea.file, env.path('outer.json')))
    kea.start()
    add_host(client, 11)
    complains(kea.sync_once('--socket', env.path('wrong'), expect=1), 1, f'but on {kea.socket}')
    check_has(kea.sync_once().stdout, 'without a reload')

    def annex_command():
        return [annex if word == kea.file else word
                for word in kea.sync_command('--once', '--tag', 'annex')]
    complains(env.run(annex_command(), env=kea.variables), 0, 'belongs to a shared network')
    add_host(client, 12)
    add_host(client, 13, cidr='10.78.0.0/24', ip='10.78.0.13')
    for sync in (kea.follow('--once'), env.start('annex', annex_command(), env=kea.variables)):
        check_equal(sync.wait(), 0, 'exit code of one of two simultaneous runs')
        check('without a reload' in sync.log(), sync.log())
    shared = kea.command('config-get')['arguments']['Dhcp4']['shared-networks'][0]['subnet4']
    check_equal([len(one['reservations']) for one in shared], [1], 'hosts in the shared network')
    wait_for_plan(env, [kea], 0)


@test()
def dhcp_kea_example_ignores_client_identifiers(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    add_host(client, 11)
    with open(os.path.join(ROOT, 'examples/dns-dhcp/kea-dhcp4.conf'), encoding='utf-8') as file:
        setting = re.search(r'^ *("match-client-id": \w+)', file.read(), re.MULTILINE)
    Kea(lab, 2, global_settings=json.loads(f'{{{setting[1]}}}' if setting else '{}')).start()
    for identifier in ('ff0001', 'ff0002'):
        check_equal(lab.lease(mac(11), options=('-C', '-x', f'0x3d:{identifier}')),
                    '10.77.0.11 10.77.0.1', f'the lease of the client {identifier}')
