"""Tests that an import leaves no server free, and takes nothing from a host or a LAN unasked."""
import json
from pathlib import Path
from typing import Any

from harness import Environment, check, check_equal, check_has, test
from harness.commands import ipam_json
from harness.servers import start_server
from imports.steps import STRICT, UPDATE, upload

SKIP = ('--on-conflict', 'skip')
DHCPD = '''subnet 10.1.0.0 netmask 255.255.255.0 {
  option routers 10.1.0.1; range 10.1.0.100 10.1.0.200; option broadcast-address 10.1.0.255;
  option domain-name-servers 10.1.0.2, 10.1.0.4, 10.1.0.100, 192.0.2.53; next-server 10.1.0.3;
  host ns { fixed-address 10.1.0.4; }
}'''
KEA = json.dumps({'Dhcp4': {'subnet4': [{
    'subnet': '10.1.0.0/24', 'pools': [{'pool': '10.1.0.100 - 10.1.0.200'}],
    'option-data': [{'name': 'routers', 'data': '10.1.0.1'},
                    {'code': 6, 'csv-format': False, 'data': '0A010002'}],
    'reservations': [{'ip-address': '10.1.0.4', 'next-server': '10.1.0.3'}]}]}})
CONFIGURATIONS = {
    'dhcpd': DHCPD,
    'kea': KEA,
    'dnsmasq': 'dhcp-range=10.1.0.100,10.1.0.200,255.255.255.0\nlisten-address=10.1.0.1,10.1.0.2\n'
               'dhcp-boot=pxelinux.0,boot,10.1.0.3\ndhcp-host=02:00:00:00:00:04,10.1.0.4\n',
    'windows': 'dhcp server 10.1.0.2 add scope 10.1.0.0 255.255.255.0 "Lab" ""\n'
               'dhcp server scope 10.1.0.0 add iprange 10.1.0.1 10.1.0.200\n'
               'dhcp server scope 10.1.0.0 add excluderange 10.1.0.1 10.1.0.99\n'
               'dhcp server scope 10.1.0.0 add reservedip 10.1.0.4 020000000004 "ns" ""\n'
               'dhcp server set optionvalue 3 IPADDRESS "10.1.0.1"\n'
               'dhcp server set optionvalue 6 IPADDRESS "10.1.0.3"\n',
    'mikrotik': '/ip address\nadd address=10.1.0.1/24 interface=lan network=10.1.0.0\n'
                '/ip dhcp-server network\nadd address=10.1.0.0/24 dns-server=10.1.0.2,10.1.0.4 '
                'next-server=10.1.0.3\n/ip dhcp-server lease\nadd address=10.1.0.4\n',
    'openwrt': "config interface 'lan'\n option proto 'static'\n option ipaddr '10.1.0.1/24'\n"
               "config dhcp\n option interface 'lan'\n list dhcp_option '6,10.1.0.2,10.1.0.3'\n"
               "config host\n option ip '10.1.0.4'\n",
    'pfsense': '<pfsense><interfaces><lan><ipaddr>10.1.0.1</ipaddr><subnet>24</subnet></lan>'
               '</interfaces><dhcpd><lan><enable/><dnsserver>10.1.0.2</dnsserver>'
               '<nextserver>10.1.0.3</nextserver><staticmap><ipaddr>10.1.0.4</ipaddr></staticmap>'
               '</lan></dhcpd></pfsense>'}
WITHOUT_NETMASK = ('listen-address=127.0.0.1,10.1.0.1\ndhcp-range=10.1.0.100,10.1.0.120,12h\n'
                   'dhcp-option=option:dns-server,10.1.0.2,10.1.0.130,10.1.1.2,192.0.2.53\n')
PRINTER = 'IP,Hostname,MAC\n10.1.0.5,printer,02:00:00:00:00:99\n'
HALF = 'Subnet,Description\n10.2.0.0/25,Plant\n'


def load(env: Environment, text: str, *options: str, expect: int = 0) -> str:
    Path(env.path('rows')).write_text(text)
    done = env.ipam('import', 'rows', *options, expect=expect)
    return str(done.stdout + done.stderr)


def exported(env: Environment, kind: str, *options: str) -> list[Any]:
    rows = map(json.loads, env.ipam('export', '--format', 'json', *options).stdout.splitlines())
    return [row for row in rows if row['type'] == kind]


def reserved_servers(env: Environment, *options: str) -> list[str]:
    return [row['start'] for row in exported(env, 'reservation', *options)
            if row.get('reason') == 'server in the DHCP configuration']


@test()
def servers_of_a_dhcp_configuration_are_reserved_once(env: Environment) -> None:
    for name, text in CONFIGURATIONS.items():
        database = ('--db', name)
        report = load(env, text, '--strict', *database)
        check('warning' not in report, f'{name}: {report}')
        check_equal(reserved_servers(env, *database), ['10.1.0.2', '10.1.0.3'], name)
        before = exported(env, 'reservation', *database)
        load(env, text, *STRICT, *database)
        load(env, text, *SKIP, *database)
        check_equal(exported(env, 'reservation', *database), before, f'{name} again')
        check_equal(ipam_json(env, 'allocate', '10.1.0.0/24', *database)['ip'], '10.1.0.5', name)


@test()
def servers_beside_a_pool_without_a_netmask_are_reserved_in_its_subnet(env: Environment) -> None:
    servers = ['10.1.0.1', '10.1.0.2', '10.1.0.130', '10.1.1.2']
    for length, count in ((25, 2), (24, 3), (23, 4)):
        created, existing = ('--db', f'created-{length}'), ('--db', f'existing-{length}')
        load(env, WITHOUT_NETMASK, '--create-subnets', str(length), '--strict', *created)
        env.ipam('network', 'add', f'10.1.0.0/{length}', *existing)
        load(env, WITHOUT_NETMASK, '--strict', *existing)
        for database in (created, existing):
            check_equal(reserved_servers(env, *database), servers[:count], database[1])
            check_equal(len(exported(env, 'network', *database)), 1, 'the number of networks')


@test()
def server_that_is_already_protected_needs_no_reservation(env: Environment) -> None:
    env.ipam('network', 'add', '10.1.0.0/23', '--gateway', '10.1.0.1')
    env.ipam('reservation', 'add', '10.1.0.130-10.1.0.139')
    env.ipam('allocate', '10.1.0.2', '--hostname', 'ns')
    env.ipam('allocate', '10.1.1.2', '--ttl', '1h')
    load(env, WITHOUT_NETMASK, '--strict')
    check_equal(reserved_servers(env), ['10.1.1.2'], 'only the lease can end')


def add_database_server(env: Environment, *options: str) -> None:
    env.ipam('network', 'add', '10.1.0.0/24', *options[:2])
    env.ipam('allocate', '10.1.0.5', '--hostname', 'db-01', '--mac', '02:00:00:00:00:05', *options)


@test()
def row_of_another_host_is_refused_until_the_address_is_released(env: Environment) -> None:
    add_database_server(env)
    for text in (PRINTER, 'dhcp-host=02:00:00:00:00:99,10.1.0.5,printer\n',
                 'Section,IP,Hostname,MAC\nA,10.1.0.5,printer,02:00:00:00:00:99\n',
                 '{"ip":"10.1.0.5","hostname":"printer","metadata":{"mac":"02:00:00:00:00:99"}}'):
        for preview in (('--dry-run',), ()):
            report = load(env, text, *UPDATE, *preview, expect=1)
            check_has(report, 'stays with the host "db-01"')
            check_has(report, 'release the address first')
    check_equal(ipam_json(env, 'list')[0]['hostname'], 'db-01', 'the host')
    env.ipam('release', '10.1.0.5')
    load(env, PRINTER, *STRICT)
    check_equal(ipam_json(env, 'list')[0]['hostname'], 'printer', 'the host')


@test()
def row_that_may_be_the_same_host_updates_it(env: Environment) -> None:
    other = '02:00:00:00:00:99'
    cases = [
        (PRINTER.replace(other, '02-00-00-00-00-05'), (), 'printer'),
        (PRINTER.replace('printer', 'DB-01.example.com'), (), other),
        (PRINTER.replace(other, ''), ('--clear-empty',), 'printer'),
        (PRINTER.replace('printer', ''), ('--clear-empty',), other),
        (f'Section,IP Address,Hostname,MAC,Subnet\nA,10.1.0.5,printer,{other},10.1.0.0/24\n', (),
         'printer'),
        (f'Address,Tenant,Role,DNS name,MAC,ID\n10.1.0.5/24,,,printer,{other},7\n', (), 'printer'),
        (f'4102444800 {other} 10.1.0.5 printer *\n', (), 'db-01')]
    for number, (text, options, result) in enumerate(cases):
        database = ('--db', f'plan-{number}')
        add_database_server(env, *database)
        load(env, text, *UPDATE, *options, *database)
        check_has(json.dumps(exported(env, 'allocation', *database)).lower(), result)
    add_database_server(env, '--db', 'lease', '--ttl', '1h')
    load(env, PRINTER, *UPDATE, '--db', 'lease')
    add_database_server(env)
    edited = env.ipam('export', '--format', 'csv').stdout.replace('db-01', 'printer')
    load(env, edited.replace('02:00:00:00:00:05', other), *STRICT)
    check_equal(ipam_json(env, 'list')[0]['hostname'], 'printer', 'the edited export')


@test()
def row_that_divides_a_lan_stops_a_strict_import(env: Environment) -> None:
    for number, mark in enumerate((('--gateway', 'first'), ('--vlan', '20'), ())):
        database = ('--db', f'plan-{number}')
        env.ipam('network', 'add', '10.2.0.0/24', *mark, *database)
        if not mark:
            env.ipam('reservation', 'add', '10.2.0.50-10.2.0.99', '--tags', 'dhcp', *database)
        check_has(load(env, HALF, '--strict', *database, expect=1), 'divides the LAN 10.2.0.0/24')
        check_equal(len(exported(env, 'network', *database)), 1, 'the number of networks')
        report = load(env, HALF + '10.2.0.0/28,Inner\n', *database)
        check_equal(report.count('divides the LAN'), 1, report)
        check('warning' not in load(env, HALF, *STRICT, *database), 'the repeated import warns')
    env.ipam('network', 'add', '10.2.0.0/24', '--vlan', '20')
    env.ipam('vrf', 'add', 'plant')
    load(env, HALF, '--strict', '--vrf', 'plant')
    env.ipam('network', 'edit', '10.2.0.0/24', '--status', 'container')
    load(env, HALF, '--strict')


@test()
def hierarchy_of_a_file_or_of_netbox_divides_no_lan(env: Environment) -> None:
    load(env, 'Subnet,VLAN\n10.2.0.0/24,20\n10.2.0.0/25,\n', '--strict', '--db', 'source')
    load(env, 'Subnet,VLAN\n10.2.0.0/24,20\n')
    subnet = exported(env, 'network', '--db', 'source')[1]
    check('divides' not in load(env, json.dumps(subnet), '--strict'), 'the export warns')
    prefix = '{"count":1,"next":null,"results":[{"id":9,"prefix":"10.2.0.128/25"}]}'
    check('divides' not in load(env, prefix, '--strict'), 'the prefix of NetBox warns')


@test()
def netbox_list_with_missing_pages_needs_the_mode_skip(env: Environment) -> None:
    page = '{"count":2,"next":"?offset=1","results":[{"id":1,"prefix":"10.3.0.0/24"}]}'
    counts = 'only 1 of the 2 objects'
    _, client = start_server(env, '--db', env.path('server'))
    for mode in ('fail', 'update'):
        report = load(env, page, '--on-conflict', mode, expect=1)
        check_has(report, counts)
        check_has(report, '--on-conflict skip')
        check_has(json.dumps(upload(client, f'format=auto&on_conflict={mode}', page, 400)), counts)
    check_has(load(env, page, *SKIP), counts)
    check_equal(len(exported(env, 'network')), 1, 'the number of networks')
    check_equal(upload(client, 'format=auto&on_conflict=skip', page)['created'], 1, 'the upload')
