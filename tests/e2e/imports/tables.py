"""Tests how the rows of tables become subnets and hosts, and which warnings they get."""
import json

from harness import check, check_equal, test
from harness.servers import start_server
from harness.workbook_files import xlsx
from imports.steps import import_bytes


def imported_table(env, data):
    """Imports into a new database. Returns the warnings, and the objects keyed by address or
    CIDR."""
    done, export = import_bytes(env, data.encode() if isinstance(data, str) else data)
    objects = {}
    for row in map(json.loads, export.splitlines()):
        place = row.get('ip') or row.get('start') or row.get('cidr')
        if place:
            objects[f'{row["vrf"]} {place}' if 'vrf' in row else place] = row
    return [line for line in done.stdout.splitlines() if line.startswith('warning')], objects


def check_warnings(warnings, *expected):
    check_equal(len(warnings), len(expected), f'the number of {warnings}')
    for text in expected:
        check(any(text in warning for warning in warnings), f'{text} is not in {warnings}')


@test()
def name_beside_a_subnet_is_listed_and_is_no_description(env):
    with open(env.path('plan.csv'), 'w', encoding='ascii') as file:
        file.write('VLAN,Name,Subnet\n30,Cameras,172.20.4.0/23\n')
    env.ipam('import', 'plan.csv')
    check('Cameras' in env.ipam('network', 'list').stdout, 'the name is not listed')
    [network] = json.loads(env.ipam('network', 'list', '--output', 'json').stdout)
    check_equal(network['description'], '', 'the description')


@test()
def range_that_fits_its_mask_is_a_subnet(env):
    for columns, place in (('IP Range', '172.20.4.1 - 172.20.5.254'),
                           ('IP Address', '172.20.4.0-172.20.5.255'),
                           ('Start IP,End IP', '172.20.4.1,172.20.5.254'),
                           ('First usable,Last usable', '172.20.4.1,172.20.5.254'),
                           ('First IP', '172.20.4.1')):
        warnings, objects = imported_table(env, f'{columns},Mask,Name\n{place},255.255.254.0,Lab\n')
        check_equal((warnings, list(objects)), ([], ['172.20.4.0/23']), columns)
        check_equal(objects['172.20.4.0/23']['metadata']['name'], 'Lab', 'the name')
    warnings, objects = imported_table(env, 'IP,Mask,Host\n172.20.1.0,/25,\n172.20.1.1,/25,gw\n')
    check_equal((warnings, list(objects)), ([], ['172.20.1.0/25', '172.20.1.1']), 'among hosts')
    _, objects = imported_table(env, 'Range,Mask\n172.20.0.0-172.20.255.255,/16\n'
                                     '172.20.1.1-172.20.1.126,/25\n172.20.2.1-172.20.2.200,/24\n')
    check_equal({place: row['type'] for place, row in objects.items()},
                {'172.20.0.0/16': 'network', '172.20.1.0/25': 'network',
                 '172.20.2.1': 'reservation'}, 'a parent, a subnet and a pool')


@test()
def only_addresses_that_remain_free_get_a_warning(env):
    warnings, _ = imported_table(env, 'Subnet,First host,Last host,Hosts,Broadcast,DNS\n'
                                      '172.20.1.0/26,172.20.1.1,172.20.1.62,172.20.1.1-62,'
                                      '172.20.1.63,9.9.9.9\n')
    check_warnings(warnings)
    warnings, _ = imported_table(env, 'Net addr,Mask\n172.20.1.0,/26\n172.20.1.64,/26\n')
    check_warnings(warnings, 'read as cidr')
    warnings, _ = imported_table(env, '172.20.1.0/24,,,\nIP,Host,DNS,BMC\n'
                                      '172.20.1.5,ns,172.20.1.5,iLO 172.20.1.105\n'
                                      '172.20.1.9,db,172.20.1.5,iLO 172.20.1.109\n'
                                      ',old,,172.20.1.110\n')
    check_warnings(warnings, '"BMC" names 172.20.1.105', '"BMC" names 172.20.1.109',
                   'not imported names 172.20.1.110', 'check the column mapping')


@test()
def in_use_column_decides_about_a_row_without_a_name(env):
    warnings, objects = imported_table(
        env, '172.20.1.0/24,,,\nIP,Used?,Host,Last scan\n172.20.1.4,yes,,ok\n'
             '172.20.1.8,no,[n/a],timeout\n172.20.1.12,0,,3 days ago\n172.20.1.16,no,cam,ok\n')
    check_equal(list(objects), ['172.20.1.0/24', '172.20.1.4', '172.20.1.16'], 'the objects')
    check_warnings(warnings, 'marked as not in use')


@test()
def phpipam_dump_keeps_every_subnet_and_host(env):
    header = ['ip address', 'ip state', 'description', 'hostname', 'mac', 'owner', 'device', 'port',
              'note']
    sheet = [['172.20.0.0/14 - Was 10.9.0.0/16, VLAN 3'], header, ['No hosts'], [],
             ['172.20.0.1/32 - Loopback'], header, ['172.20.0.1'], [],
             ['172.20.1.0/24 - Lab (vlan: 7 - lab)'], header,
             *([f'172.20.1.{number}'] for number in range(3, 8)), ['172.20.1.8', '', 'Network'], [],
             ['2001:db8::/48 - '], header, ['No hosts']]
    warnings, objects = imported_table(env, xlsx({'North': sheet}))
    check_warnings(warnings, 'phpIPAM lacks VRFs')
    check_equal({place: (row.get('description'), row['metadata']) for place, row in objects.items()
                 if row['type'] == 'network'},
                {'172.20.0.0/14': ('Was 10.9.0.0/16, VLAN 3', {'section': 'North'}),
                 '172.20.0.1/32': ('Loopback', {'section': 'North'}),
                 '172.20.1.0/24': ('Lab', {'section': 'North', 'vlan': '7', 'vlan_name': 'lab'}),
                 '2001:db8::/48': (None, {'section': 'North'})}, 'the subnets')
    check_equal(len(objects), 4 + 7, 'the subnets and hosts')
    warnings, _ = imported_table(env, xlsx({'North': sheet[:3], 'South': sheet[:3]}))
    check_warnings(warnings, 'phpIPAM lacks VRFs',
                   'South, row 1: network 172.20.0.0/14 is also in row 1 of "North"')


@test()
def infoblox_views_stay_apart_and_dns_records_are_reported(env):
    networks = ('header-network,address,netmask,network_view\n'
                'network,172.20.1.0,24,default\nnetwork,172.20.1.0,24,lab\n')
    hosts = ('header-hostrecord,fqdn,addresses,network_view,comment\n'
             'hostrecord,a.example,172.20.1.5,default,live\n'
             'hostrecord,a.example,172.20.1.5,lab,copy\n'
             'header-hostaddress,parent,address,network_view\n')
    records = 'header-arecord,fqdn,address\narecord,a.example,172.20.1.5\narecord,b,172.20.1.6\n'
    warnings, objects = imported_table(
        env, networks + hosts + 'hostaddress,a.example,172.20.1.5,lab\n' + records)
    check_equal([objects[place]['description'] for place in ('172.20.1.5', 'lab 172.20.1.5')],
                ['live', 'copy'], 'the hosts')
    check_warnings(warnings, '"arecord" names 172.20.1.6')
    done, _ = import_bytes(env, f'{networks}{hosts}hostaddress,a.example,172.20.1.5,\n'.encode(), 1)
    check('several network views' in done.stderr, done.stderr)
    warnings, _ = imported_table(env, networks + 'network,172.20.2.0,24,\n' * 2)
    check_warnings(warnings, 'some rows name none', '172.20.2.0/24 occurs again')


@test()
def repeated_rows_are_one_object(env):
    warnings, objects = imported_table(
        env, 'Subnet,IP,Host,Gateway,Uplink\n172.20.1.0/24,,,,core1\n'
             '172.20.1.0/24,,,172.20.1.1,core2\n,172.20.1.5,db,,\n,172.20.1.5,db,,\n')
    check_equal(list(objects), ['172.20.1.0/24', '172.20.1.5'], 'the objects')
    network = objects['172.20.1.0/24']
    check_equal((network['gateway'], network['metadata']),
                ('172.20.1.1', {'uplink': 'core1, core2'}), 'the network')
    check_warnings(warnings, 'row 3: network 172.20.1.0/24 is also in row 2')


@test()
def conflict_in_a_file_names_both_rows(env):
    table = 'Subnet,IP,Host\n,172.20.1.5,db\n172.20.1.0/24,,\n,172.20.1.5,web\n'
    text = 'address 172.20.1.5 is also in row 2, with a different hostname'
    done, _ = import_bytes(env, table.encode(), 1)
    check(f'row 4: {text}' in done.stderr, done.stderr)
    _, client = start_server(env)
    problem = client.post('/import?format=csv', table.encode(), 409).json()
    check_equal((problem['reason'], problem['position']), ('ADDRESS_IN_USE', 4), 'the error')
    check(text in problem['detail'], problem['detail'])
    report = client.post('/import?format=csv&on_conflict=skip', table.encode(), 200).json()
    check_equal((report['created'], report['skipped']), (2, 1), 'the counts')
    check_warnings([warning['detail'] for warning in report['warnings']], text)


@test()
def ranges_of_scopes_and_networks_are_reserved_around_exclusions(env):
    for table, expected in (
            ('Subnet,Exclusion start,Exclusion end,DHCP start,DHCP end\n@0/24,@20,@29,@10,@99',
             '10-19 dhcp, 20-29, 30-99 dhcp'),
            ('Subnet,DHCP,Exclusion 1 from,Exclusion 1 to,Exclusion 2 from,Exclusion 2 to\n'
             '@0/24,.10-.99,@10,,90,99', '10-10, 11-89 dhcp, 90-99'),
            ('Subnet,DHCP,Exclusions\n@0/24,.10-.99,"@5-@19, @99"', '5-19, 20-98 dhcp, 99-99'),
            ('Name,SubnetMask,StartRange,EndRange\nLab,255.255.255.0,@1,@254', '1-254 dhcp'),
            ('Scope name,Mask,Start IP,End IP\nLab,255.255.255.0,@10,@99', '10-99 dhcp'),
            ('Network,Start address,End address\n@0/24,@10,@99', '10-99'),
            ('Network\n@0/24\n\nStart IP,End IP\n@10,@99', '10-99'),
            ('Network,Start,End,Use\n@0/24,@10,@99,DHCP', '10-99 dhcp'),
            ('Network,Start,End\n@0/24,@1,@254', ''),
            ('ID,Prefix,Start address,End address,Tenant,Role,Tags\n1,@0/24,,,,,\n'
             '2,,@10/24,@99/24,,,DHCP', '10-99 DHCP dhcp')):
        warnings, objects = imported_table(env, table.replace('@', '10.0.0.') + '\n')
        check_warnings(warnings, *(['labels get new IDs'] if table.startswith('ID,') else []))
        del objects['10.0.0.0/24']
        found = {' '.join([f'{row["start"]}-{row["end"]}', *row.get('tags', [])])
                 .replace('10.0.0.', '') for row in objects.values()}
        check_equal(found, set(expected.split(', ')) - {''}, table)


@test()
def names_of_dhcp_clients_are_hostnames(env):
    for columns, cells in (('Client Name', 'pc1'), ('ReservationName', 'pc1'),
                           ('Client Name,Name', 'Acme,pc1'), ('Client Name,Host', 'Acme,pc1')):
        _, objects = imported_table(env, f'Lab 10.0.0.0/24,\nIP,{columns}\n10.0.0.5,{cells}\n')
        check_equal(objects['10.0.0.5'].get('hostname'), 'pc1', columns)


@test()
def own_status_in_a_netbox_table_is_reported(env):
    warnings, _ = imported_table(env, 'Prefix,Status,Tenant,Role\n10.0.0.0/24,Planned,,\n')
    check_warnings(warnings, '"Planned" count as active')
