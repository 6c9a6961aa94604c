"""Tests the DHCP settings of the address plan and the base file, with real servers and a client."""
import json

from harness import Environment, check, check_equal, check_has, test, wait_until
from harness.commands import observe
from harness.dhcp_lab import NETWORK, Lab, add_host, start_plan
from harness.kea_pair import Kea
from harness.sample_data import mac
from harness.servers import start_server
from network_services.dhcp_steps import kea_subnets

SETTINGS = ('dhcp.dns=10.0.0.53 10.0.1.53,dhcp.domain=lab.test,dhcp.ntp=10.0.0.123,dhcp.lease=900,'
            r'dhcp.next-server=10.0.0.69,dhcp.boot-file=boot\x64.efi')
INHERITED = '10.0.0.53 10.0.1.53,lab.test,10.0.0.123,900,10.0.0.69'
PRINT_SETTINGS = ('#!/bin/sh\n[ "$1" != bound ] || '
                  'printf %s "$dns,$domain,$ntpsrv,$lease,$siaddr,$boot_file"\n')


def start_migration(env, entry):
    """Imports a Kea configuration with one subnet, and also uses that configuration as the
    synchronizer's base file. Returns the lab and the sync command."""
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_server(env)
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    entries = [{'id': 7, 'subnet': NETWORK, **entry}]
    lab.write('base.json', json.dumps(entries))
    lab.write('former.conf', json.dumps({'Dhcp4': {'subnet4': entries}}))
    env.ipam('import', 'former.conf')
    return lab, [*lab.configure_kea(), '--base', 'base.json', '--once']


@test()
def dhcp_settings_of_an_untagged_parent_reach_a_client(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    env.ipam('network', 'add', '10.0.0.0/8', '--metadata', SETTINGS)
    add_host(client, 11, metadata={'dhcp.boot-file': r'a/b\own.efi', 'dhcp.lese': '1'})
    sync = lab.configure_kea()
    check('dhcp.lese of 10.77.0.11' in env.ipam(*sync, '--once').stderr, 'no warning of a typo')
    lab.start_kea()
    lab.write('bound.sh', PRINT_SETTINGS)
    check_equal(lab.lease(mac(99)), rf'{INHERITED},boot\x64.efi', 'a dynamic client')
    check_equal(lab.lease(mac(11)), rf'{INHERITED},a/b\own.efi', 'a host with its own boot file')

    follower = env.start('sync', ['./ipam', *sync])
    wait_until('the first round has ended', lambda: lab.file in follower.log())
    env.ipam('network', 'edit', '10.0.0.0/8', '--metadata', 'dhcp.lease=1200')
    wait_until('Kea has the new lease time', lambda: kea_subnets()[0]['valid-lifetime'] == 1200)


@test()
def dhcp_settings_reach_a_client_of_kea3(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    kea = Kea(lab, 3, global_settings={
        'valid-lifetime': 4321, 'option-data': [{'name': 'domain-name', 'data': 'global.test'}]})
    kea.start()
    lab.write('bound.sh', PRINT_SETTINGS)
    env.ipam('network', 'add', '10.0.0.0/8', '--metadata', SETTINGS)
    add_host(client, 11, metadata={'dhcp.boot-file': r'a/b\own.efi'})
    check_has(kea.sync_once().stdout, 'without a reload')
    check_equal(lab.lease(mac(99)), rf'{INHERITED},boot\x64.efi', 'a dynamic client')
    check_equal(lab.lease(mac(11)), rf'{INHERITED},a/b\own.efi', 'a host with its own boot file')

    # Kea's global settings apply again, also after a resize.
    env.ipam('network', 'edit', NETWORK, '--metadata',
             ','.join(f'{setting.split("=")[0]}=none' for setting in SETTINGS.split(',')))
    for number, prefix in ((12, NETWORK), (13, '10.77.0.0/23')):
        env.ipam('network', 'edit', NETWORK, '--cidr', prefix)
        add_host(client, number, cidr=prefix)
        check_has(kea.sync_once().stdout, 'without a reload')
        check_equal(lab.lease(mac(number)), ',global.test,,4321,,', f'the settings in {prefix}')


@test()
def dhcp_base_entry_keeps_its_restrictions_in_kea3(env):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    kea = Kea(lab, 3).start()
    lab.write('base.json', json.dumps([{
        'subnet': NETWORK, 'pools': [{'pool': '10.77.0.100/31', 'client-class': 'KNOWN'}],
        'reservations': [{'hw-address': mac(1), 'client-classes': ['printers']},
                         {'hw-address': mac(12), 'client-classes': ['DROP']}]}]))
    add_host(client, 12)
    check_has(kea.sync_once('--base', 'base.json').stdout, 'without a reload')
    check_equal(lab.lease(mac(99), 1), '', 'an unknown client, for which the pool is closed')
    check_equal(lab.lease(mac(12), 1), '', 'the blocked host')
    check_equal(lab.address(mac(1)), '10.77.0.101', 'a known host without an address')


@test()
def dhcp_settings_can_keep_a_host_out_of_kea(env):
    lab = Lab(env, 'kea-dhcp4')
    start_plan(env)
    env.ipam('allocation', 'edit', '10.77.0.100', '--mac', mac(1), '--metadata', 'dhcp.sync=No')
    env.ipam(*lab.configure_kea(), '--once')
    lab.start_kea()
    check_equal(lab.address(mac(1)), '10.77.0.101', 'the host with dhcp.sync=off')
    check_equal(lab.lease(mac(2), 2), '', 'a lease when only its allocated address is left')


@test()
def dhcp_base_entry_revives_no_host_and_keeps_its_restriction_after_a_resize(env):
    lab, sync = start_migration(env, {
        'pools': [{'pool': '10.77.0.100 - 10.77.0.199', 'client-class': 'KNOWN'}],
        'reservations': [{'hw-address': mac(1), 'ip-address': '10.77.0.11'},
                         {'hw-address': mac(3), 'ip-address': '10.77.0.13',
                          'client-classes': ['DROP']}]})
    env.ipam('release', '10.77.0.11')
    env.ipam('release', '10.77.0.13')
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.11', '--mac', mac(2))
    env.ipam(*sync)
    lab.start_kea()
    env.ipam('network', 'edit', NETWORK, '--cidr', '10.77.0.0/23')
    warnings = env.ipam(*sync).stderr
    check(f'{NETWORK} of base.json is used for the planned subnet' in warnings, warnings)
    check_equal([(one['id'], one['subnet']) for one in kea_subnets()], [(7, '10.77.0.0/23')],
                'the subnets')
    check_equal(lab.address(mac(2)), '10.77.0.11', 'the present owner')
    check_equal(lab.lease(mac(1), 1), '', 'the released host, for which the pool is closed')
    check_equal(lab.lease(mac(3), 1), '', 'the blocked host')

    env.ipam('network', 'add', '10.78.0.0/24', '-t', 'dhcp')
    env.ipam('network', 'edit', '10.77.0.0/23', '--remove-tag', 'dhcp')
    warnings = env.ipam(*sync).stderr
    check(f'{NETWORK} of base.json is not in the address plan' in warnings, warnings)


@test()
def dhcp_settings_can_keep_a_host_out_of_dnsmasq(env):
    lab = Lab(env, 'dnsmasq')
    start_plan(env)
    env.ipam('allocation', 'edit', '10.77.0.100', '--mac', mac(1), '--metadata', 'dhcp.sync=off')
    lab.write(lab.file, env.ipam('export', '--format', 'dnsmasq').stdout)
    lab.start_dnsmasq('10.77.0.100,10.77.0.101')
    check_equal(lab.address(mac(1)), '10.77.0.101', 'the host with dhcp.sync=off')
    check_equal(lab.lease(mac(2), 2), '', 'a lease when only its allocated address is left')


@test()
def dhcp_dnsmasq_leaves_a_name_with_the_older_host(env):
    lab = Lab(env, 'dnsmasq')
    _, client = start_plan(env)
    add_host(client, 12, hostname='web.one.test')
    add_host(client, 11, hostname='web.two.test')
    lab.write(lab.file, env.ipam('export', '--format', 'dnsmasq').stdout)
    sync = lab.start_dnsmasq('10.77.0.100,10.77.0.101')
    check('the name of 10.77.0.11' in env.ipam(*sync, '--once').stderr, 'no warning of the name')
    for number in (12, 11):
        check_equal(lab.address(mac(number)), f'10.77.0.{number}', 'the address')
    wait_until('both leases are stored', lambda: len(lab.read('leases').splitlines()) == 2)
    check_equal(sorted(line.split()[2:4] for line in lab.read('leases').splitlines()),
                [['10.77.0.11', '*'], ['10.77.0.12', 'web']], 'the names of the leases')


@test()
def dhcp_adoption_names_the_lease_that_a_host_would_lose(env):
    start_server(env)
    env.ipam('network', 'add', '10.7.0.0/23', '-t', 'dhcp')
    for child in ('10.7.0.0/24', '10.7.1.0/24'):
        env.ipam('network', 'add', child)
    env.ipam('reservation', 'add', '10.7.0.0/24', '10.7.0.100', '10.7.0.199', '-t', 'dhcp')
    env.ipam('reservation', 'add', '10.7.1.0/24', '10.7.1.100', '10.7.1.199', '-t', 'dhcp')
    seen = {'0.40': 1, '0.100': 1, '0.41': 2, '1.100': 2, '0.42': 3, '0.101': 4}
    observe(env, [f'? (10.7.{ip}) at {mac(number)} on eth0' for ip, number in seen.items()])
    warnings = env.ipam('adopt', '10.7.0.0/24', '--all', '--dry-run').stderr.splitlines()
    check(len(warnings) == 2 and '10.7.0.100' in warnings[0] and '10.7.1.100' in warnings[1],
          f'the warnings: {warnings}')
    check_equal(env.ipam('adopt', '10.7.0.101').stderr, '', 'adopting the lease itself')
    check_equal(env.ipam('adopt', '10.7.0.41', '--metadata', 'dhcp.sync=off').stderr, '',
                'adopting without a reservation')
    check('10.7.0.100' in env.ipam('adopt', '10.7.0.40').stderr, 'no warning for one address')
    exported = env.ipam('export', '--format', 'dhcpd').stdout
    check(mac(1) in exported and mac(2) not in exported, exported)


@test()
def dhcp_hosts_keep_their_own_options_in_kea(env: Environment) -> None:
    own = {'option-data': [{'name': 'routers', 'data': '10.77.0.2'}]}
    lab, sync = start_migration(env, {
        'option-data': [{'name': 'routers', 'data': '10.77.0.1'}],
        'pools': [{'pool': '10.77.0.100/32'}],
        'reservations': [{'hw-address': mac(11), 'ip-address': '10.77.0.11', **own},
                         {'hw-address': mac(12), **own}]})
    check('left out' not in env.ipam(*sync).stderr, 'a setting was left out')
    lab.start_kea()
    check_has(env.ipam(*sync).stdout, 'up to date')
    check_equal(lab.lease(mac(11)), '10.77.0.11 10.77.0.2', 'a host with a fixed address')
    check_equal(lab.lease(mac(12)), '10.77.0.100 10.77.0.2', 'a host without one')
    env.ipam('allocation', 'edit', '10.77.0.11', '--mac', mac(13))
    check(f'{mac(11)} with option-data' in env.ipam(*sync).stderr, 'no warning of the replacement')
    lab.write('base.json', lab.read('base.json').replace(mac(11), mac(13)))
    env.ipam(*sync, '--force')
    check_equal(lab.lease(mac(13)), '10.77.0.11 10.77.0.2', 'the replacement')


@test()
def dhcp_hosts_keep_their_own_options_in_dnsmasq(env: Environment) -> None:
    lab = Lab(env, 'dnsmasq')
    _, client = start_plan(env)
    lab.write('former.conf', f'dhcp-host={mac(11)},set:camera,cam,10.77.0.11,45m\n'
                             f'dhcp-host={mac(12)},id:till,10.77.0.12\n'
                             f'dhcp-host={mac(13)},10.77.0.13,ignore\n'
                             'dhcp-host=laptop,10.77.0.14\n')
    env.ipam('import', 'former.conf', '--strict')
    add_host(client, 15, metadata={'dnsmasq': f'10.77.0.11,{mac(16)},set:a #b,name'})
    lab.write(lab.file, env.ipam('export', '--format', 'dnsmasq').stdout)
    check(f'\n{mac(15)},10.77.0.15\n' in lab.read(lab.file), 'unknown values were exported')
    sync = lab.start_dnsmasq('10.77.0.100,10.77.0.101', '--dhcp-option=tag:camera,3',
                             f'--dhcp-mac=set:camera,{mac(11)}')
    check('left out id:till' in env.ipam(*sync, '--once').stderr, 'no warning of the identifier')
    lab.write('bound.sh', '#!/bin/sh\n[ "$1" != bound ] || echo "$ip ${router:--} $lease"\n')
    check_equal(lab.lease(mac(11)), '10.77.0.11 - 2700', 'the camera')
    check_equal(lab.lease(mac(12)), '10.77.0.12 10.77.0.1 3600', 'an ordinary host')
    check_equal(lab.lease(mac(13), 1), '', 'the ignored host')
    add_host(client, 17)
    check_has(env.ipam(*sync, '--once').stdout, 'reloaded')
    check_equal(lab.lease(mac(11)), '10.77.0.11 - 2700', 'the camera after a reload')
