"""Imports and synchronizes ordinary configurations, whose clients must get the same answers."""
import json

from harness import Environment, check, check_equal, check_has, test, wait_until
from harness.dhcp_lab import NETWORK, Lab
from harness.kea_pair import Kea
from harness.sample_data import mac
from harness.servers import start_server
from network_services.dhcp_steps import kea_subnets, option

PRINT_ANSWER = '#!/bin/sh\n[ "$1" != bound ] || echo "$ip $router,$dns,$hostname,$boot_file"\n'
PHONES = {'name': 'phones', 'test': f'pkt4.mac == 0x{mac(25).replace(":", "")}'}


def start_lab(env: Environment, program: str) -> Lab:
    lab = Lab(env, program)
    lab.write('bound.sh', PRINT_ANSWER)
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{start_server(env)[1].port}'
    return lab


def host(number: int, more: dict | None = None) -> dict:
    return {'hw-address': mac(number), 'ip-address': f'10.77.0.{number}', **(more or {})}


def host_by_client_id(number: int) -> dict:
    return {'client-id': f'01:{mac(number)}', 'ip-address': f'10.77.0.{number}'}


@test()
def dhcp_ordinary_kea_gives_the_same_answers(env: Environment) -> None:
    lab = start_lab(env, 'kea-dhcp4')
    entries = [{'subnet': '10.78.0.0/24'}, {
        'subnet': NETWORK, 'boot-file-name': 'all.efi',
        'pools': [{'pool': '10.77.0.50 - 10.77.0.99', **option('domain-name-servers', '10.9.0.1')}],
        'reservations': [
            host(21, {'hostname': '3dprinter.lab.', 'user-context': {'rack': 7}}),
            host(22, {'boot-file-name': 'http://boot/?m=${mac}', **option('host-name', 'Lab')}),
            host_by_client_id(23), host_by_client_id(24), host(25, {'boot-file-name': 'all.efi'}),
            host(26, {'hw-address': '11:22:33:44:55:6A', 'hostname': '', 'option-data': []}),
            host(60)]}]
    for name in 'base.json', lab.file:
        lab.write(name, json.dumps(entries))
    sync = [*lab.configure_kea(), '--base', 'base.json', '--once']
    outer = {**option('routers', '10.77.0.1'), 'client-classes': [
        {**PHONES, **option('routers', '10.77.0.2'), 'boot-file-name': 'phone.bin'}]}
    lab.write('kea.conf',
              lab.read('kea.conf').replace('"subnet4"', json.dumps(outer)[1:-1] + ', "subnet4"'))
    lab.start_kea()
    before = {number: lab.lease(mac(number)) for number in (21, 22, 23, 24, 25, 60, 7)}
    check(all(before.values()) and '10.9.0.1' in before[60] and ' 10.77.0.2,' in before[25], before)
    env.ipam('import', 'kea.conf')
    check('Add "id": 2 to the entry' in env.ipam(*sync).stderr, 'no advice about the ID')
    check_equal({number: lab.lease(mac(number)) for number in before}, before, 'the answers')
    check_equal({one['subnet']: one['id'] for one in kea_subnets()},
                {'10.78.0.0/24': 1, NETWORK: 2}, 'the IDs')
    check_has(env.ipam(*sync).stdout, 'up to date')

    lab.write('base.json', json.dumps([{**one, 'id': n} for n, one in enumerate(entries, 1)]))
    env.ipam('release', '10.77.0.23')
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.23')
    check('has no ID' not in env.ipam(*sync).stderr, 'the advice did not help')
    check_equal([lab.address(mac(23)), lab.address(mac(24))], ['10.77.0.50', '10.77.0.24'],
                'the clients after one identifier has lost its allocation')


@test()
def dhcp_ordinary_kea3_keeps_the_options_of_classes(env: Environment) -> None:
    lab = start_lab(env, 'kea-dhcp4')
    outer = {'client-classes': [PHONES], 'option-data': [
        {'code': code, 'data': f'10.77.0.{number}', **classes} for code in (3, 6)
        for number, classes in ((2, {'client-classes': ['phones']}), (1, {}))]}
    entries = [{'id': 1, 'subnet': NETWORK, 'reservations': [host(25), host_by_client_id(23)]}]
    lab.write('base.json', json.dumps(entries))
    lab.write('former.conf', json.dumps({'Dhcp4': {**outer, 'subnet4': entries}}))
    env.ipam('import', 'former.conf')
    kea = Kea(lab, 3, global_settings=outer)
    lab.write(kea.file, json.dumps(entries))
    kea.start().sync_once('--base', 'base.json')
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.30', '--mac', mac(30))
    check_has(kea.sync_once('--base', 'base.json').stdout, 'without a reload')
    check_equal([lab.lease(mac(number)) for number in (23, 25)],
                ['10.77.0.23 10.77.0.1,10.77.0.1,,', '10.77.0.25 10.77.0.2,10.77.0.2,,'], 'answers')


@test()
def dhcp_ordinary_dnsmasq_needs_no_netmask_and_keeps_its_own_host(env: Environment) -> None:
    lab = start_lab(env, 'dnsmasq')
    own = f'dhcp-host={mac(1)},{mac(2)},set:laptop,10.77.0.100'
    lab.write(lab.file, f'{mac(11)},10.77.0.11,3dprinter\n')
    lab.write('dnsmasq.conf',
              f'dhcp-hostsfile={lab.file}\n{own}\ndhcp-range=10.77.0.100,10.77.0.101,1h\n')
    sync = lab.start_dnsmasq('10.77.0.100,10.77.0.101', f'--{own}',
                             '--dhcp-option=tag:laptop,6,10.9.0.1')
    env.ipam('import', 'dnsmasq.conf', '--create-subnets', '24')
    env.ipam('allocation', 'edit', '10.77.0.100', '--metadata', 'dhcp.sync=off')
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.200', '--mac', mac(13))
    env.ipam(*sync, '--once')
    wait_until('the last line is served', lambda: lab.address(mac(13)) == '10.77.0.200')
    check_equal([lab.lease(mac(number)) for number in (11, 2)],
                ['10.77.0.11 10.77.0.1,,3dprinter,', '10.77.0.100 10.77.0.1,10.9.0.1,,'], 'answers')


@test()
def dhcp_ordinary_dhcpd_keeps_the_hosts_inside_a_range(env: Environment) -> None:
    lab = start_lab(env, 'dhcpd')
    lab.write('leases', '')
    lab.write(lab.file, f'host 3c {{ hardware ethernet {mac(1)}; fixed-address 10.77.0.150; }}\n')
    lab.write('dhcpd.conf', f'''use-host-decl-names on;
        subnet 10.77.0.0 netmask 255.255.255.0 {{ range 10.77.0.100 10.77.0.199; }}
        host own {{ hardware ethernet {mac(2)}; fixed-address 10.77.0.151; filename "a.efi"; }}
        include "{lab.file}";''')
    env.ipam('import', 'dhcpd.conf')
    env.ipam('allocation', 'edit', '10.77.0.151', '--metadata', 'dhcp.sync=off')
    done = env.ipam('dhcp', 'sync', 'dhcpd', '--file', lab.file, '--dhcp-config', 'dhcpd.conf',
                    '--reload', 'true', '--once')
    check('10.77.0.150: it is in use inside a pool' in done.stderr, done.stderr)
    check('although its host is exported' in done.stderr, done.stderr)
    env.start('dhcpd', ['dhcpd', '-d', '--no-pid', '-cf', 'dhcpd.conf', '-lf', 'leases', 'lan'])
    check_equal([lab.lease(mac(number), 10) for number in (1, 2)],
                ['10.77.0.150 ,,3c,', '10.77.0.151 ,,own,a.efi'], 'the answers')


@test()
def dhcp_ordinary_dhcpd_keeps_the_names_that_a_subnet_sends(env: Environment) -> None:
    lab = start_lab(env, 'dhcpd')
    lab.write('leases', '')
    lab.write(lab.file, f'host node1 {{ hardware ethernet {mac(1)}; fixed-address 10.77.0.11; }}')
    lab.write('dhcpd.conf', f'''use-host-decl-names off; include "{lab.file}";
        subnet 10.77.0.0 netmask 255.255.255.0 {{ use-host-decl-names on; }}''')
    lab.write('example.zone', '$ORIGIN example.test.\nmail 60 IN A 10.77.0.11\n')
    sync = ('dhcp', 'sync', 'dhcpd', '--file', lab.file, '--dhcp-config', 'dhcpd.conf',
            '--reload', 'true', '--once')

    def check_name(when: str) -> None:
        dhcpd = env.start('dhcpd', 'dhcpd -d --no-pid -cf dhcpd.conf -lf leases lan'.split())
        check_equal(lab.lease(mac(1), 10), '10.77.0.11 ,,node1,', f'the answer {when}')
        dhcpd.stop()
    check_name('before the takeover')
    env.ipam('import', 'dhcpd.conf')
    env.ipam('import', 'example.zone', '--on-conflict', 'update')
    refused = env.ipam(*sync, expect=1).stderr
    check('replaces hostname node1 with mail.example.test' in refused, refused)
    env.ipam('import', 'dhcpd.conf', '--on-conflict', 'update')
    env.ipam(*sync)
    check_name('after the takeover')
