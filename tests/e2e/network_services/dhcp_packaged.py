"""Tests `ipam dhcp sync` with the users, file modes and default settings of Kea's packages."""
import os
import shutil

from harness import check, check_equal, check_has, test, wait_until
from harness.commands import complains
from harness.dhcp_lab import Lab, add_host, start_plan
from harness.kea_pair import REJECTION_LIMIT, Kea, wait_for_normal_state, wait_for_plan
from harness.sample_data import mac
from network_services.dhcp_relay import Client, Relay
from network_services.dhcp_steps import add_subnet


def reported_state(kea, client):
    kea.sync_once('--expect-every', '60', '--name', 'kea')
    service, = client.get('/services').json()
    return service['state']


@test()
def dhcp_kea_file_is_checked_as_the_user_who_reads_it(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    kea = Kea(lab, 2).start()
    folder = os.path.dirname(kea.file)
    shutil.chown(folder, 'nobody', 'nogroup')
    # Like Debian's AppArmor profile, this wrapper makes root obey file modes.
    program = shutil.which('kea-dhcp4', path=kea.variables['PATH'])
    lab.write('kea-dhcp4', f'#!/bin/sh\n[ "$(id -u)" = 0 ] || exec {program} "$@"\n'
              f'exec setpriv --inh-caps -all --bounding-set -all {program} "$@"\n')
    os.chmod(env.path('kea-dhcp4'), 0o755)
    kea.variables['PATH'] = f'{env.directory}:{kea.variables["PATH"]}'
    add_host(client, 11)
    check_has(kea.sync_once().stdout, 'reloaded')
    check_equal(lab.address(mac(11)), '10.77.0.11', 'the new host')

    # If root owns the directory, the control socket shows who must be able to read the file.
    shutil.chown(folder, 'root')
    shutil.chown(kea.socket, 'nobody')
    os.chmod(kea.file, 0o600)
    add_host(client, 12)
    complains(kea.sync_once(expect=1), 1, 'as the user nobody')
    os.chmod(kea.file, 0o644)
    check_has(kea.sync_once().stdout, 'reloaded')


@test()
def dhcp_kea_that_cannot_serve_its_hosts_is_failing(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    hosts = iter(range(11, 99))
    for number, version in enumerate((2, 2.6, 3), 1):
        kea = Kea(lab, version, number)
        good = lab.read(kea.configuration)
        for setting, old, new in (
                ('interfaces-config', '["lan"]', '[]'),
                ('reservations-in-subnet', '"subnet4"', '"{}": false, "subnet4"'),
                ('host-reservation-identifiers', '"subnet4"', '"{}": ["duid"], "subnet4"')):
            lab.write(kea.configuration, good.replace(old, new.format(setting)))
            kea.start()
            add_host(client, next(hosts))
            complains(kea.sync_once(), 0, setting)
            wait_for_plan(env, [kea], 0)
            check_equal(reported_state(kea, client), 'failing', f'Kea {version} with {setting}')
            kea.process.stop()
        lab.write(kea.configuration, good)
        check_equal(reported_state(kea.start(), client), 'ok', f'the corrected Kea {version}')


@test()
def dhcp_kea26_pair_gets_a_subnet_only_if_it_survives_rejected_leases(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    primary, standby = pair = [Kea(lab, 2.6, number, 200) for number in (1, 2)]
    good = {member: lab.read(member.configuration) for member in pair}
    relay = Relay(env, ['10.77.0.251', '10.77.0.252'])
    for member in pair:
        lab.write(member.configuration, good[member].replace(f'"{REJECTION_LIMIT}": 0,', ''))
        member.start()

    def reload(member):
        wait_until(f'{member.name} has reloaded',
                   lambda: 'reloaded' in member.sync_once('--reload-interval', '0').stdout, 60)
        wait_for_normal_state(pair)
    complains(primary.sync_once(), 0, REJECTION_LIMIT)
    add_host(client, 11)
    reload(primary)
    add_subnet(env, '10.80.1')
    for member in pair:
        complains(member.sync_once(expect=1), 1, 'the subnet 10.80.1.0/24')
        check('10.80.1.0' not in lab.read(member.file), 'the refused subnet is in the file')
        lab.write(member.configuration, good[member])
    reload(primary)
    waiting = [Client(mac(number), '10.80.1.1', '') for number in range(20, 35)]

    def are_all_rejected():
        list(relay.request(waiting, 0.5))
        lines = [line for line in primary.process.log().splitlines() if 'HA_LEASE_UPDATE_' in line]
        return all(any(one.mac in line for line in lines) for one in waiting)
    wait_until('the standby has rejected a lease of every client', are_all_rejected)
    reload(standby)
    wait_until('every client gets an address', lambda: len(waiting) == sum(
        bool(address) for _, address in relay.request(waiting, 1)))
