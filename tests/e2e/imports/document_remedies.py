"""Follows the preview's advice for documents until objects have names and addresses are safe."""
import json
import re
import shlex
from typing import Any

from harness import Environment, check, check_equal, test
from imports.samples import table


class Document:
    def __init__(self, env: Environment, text: str) -> None:
        self.env = env
        self.text = text
        self.options: list[str] = []
        env.ipam('network', 'add', '10.0.0.0/24')

    def load(self, option: str = '--dry-run', code: int | None = None) -> str:
        with open(self.env.path('plan.md'), 'w', encoding='utf-8') as file:
            file.write(self.text)
        done = self.env.ipam('import', 'plan.md', option, *self.options, expect=code)
        return done.stdout + done.stderr

    def remedies(self, pattern: str) -> list[Any]:
        report = self.load()
        found = re.findall(pattern, report, re.M)
        check(found, f'{pattern} is not in {report}')
        return sorted(set(found))

    def add_advised_options(self) -> None:
        self.options += shlex.split(' '.join(self.remedies('^advice: .* add (--column .*)$')))

    def imported(self, kind: str, field: str) -> list[Any]:
        report = self.load('--strict', 0)
        check('advice' not in report and 'only as text' not in report, report)
        rows = map(json.loads, self.env.ipam('export', '--format', 'json').stdout.splitlines())
        return [row[field] for row in rows if row['type'] == kind and row.get(field)]


@test()
def document_names_subnets_by_a_shared_purpose(env: Environment) -> None:
    document = Document(env, table(
        'Subnet,Parent interface,Purpose', '10.1.0.0/24,eth0,Tills', '10.2.0.0/24,eth1,Tills',
    ) + table('Subnet,Department,Label', '10.3.0.0/24,Art,Attic', '10.4.0.0/24,Art,Cellar'))
    document.add_advised_options()
    check_equal(document.imported('network', 'description'),
                ['Tills', 'Tills', 'Attic', 'Cellar'], 'the names')


@test()
def document_names_subnets_by_their_vlan_cells(env: Environment) -> None:
    document = Document(env, table('VLAN,Subnet', '7 (Tills),10.1.0.0/24', 'Lab (8),10.2.0.0/24'))
    document.add_advised_options()
    check_equal(document.imported('network', 'description'), ['Tills', 'Lab'], 'the names')
    check('Tills' in env.ipam('vlan', 'list').stdout, 'the VLAN has lost its name')


@test()
def document_names_devices_beside_their_dns_records(env: Environment) -> None:
    document = Document(env, table('Device,IP', 'till,10.0.0.1', 'nas,10.0.0.2', 'cam,10.0.0.3') +
                        table('Hostname,IP', 'files.example.com,10.0.0.2'))
    document.add_advised_options()
    for old, new in document.remedies('replace the name "(.*)" with "(.*)"'):
        document.text = document.text.replace(old, new)
    check_equal(document.imported('allocation', 'hostname'),
                ['till', 'files.example.com', 'cam'], 'the names')


@test()
def document_reserves_the_addresses_in_rows_of_subnets(env: Environment) -> None:
    document = Document(env, table('Name,Subnet,East,Tills', 'a,10.1.0.0/24,10.1.0.2 (eth0),.8-.9'))
    for old, new, field in document.remedies(r'column "(.*?)".* it to "(.*)" and map it to (\w+)'):
        document.text = document.text.replace(old, new)
        document.options += ['--column', f'{new}={field}']
    check_equal(document.imported('reservation', 'end'), ['10.1.0.2', '10.1.0.9'], 'the ranges')
    check('"dhcp"' not in env.ipam('export', '--format', 'json').stdout, 'a range became a pool')


@test()
def document_keeps_the_address_of_a_subnet_with_host_bits(env: Environment) -> None:
    document = Document(env, table('Name,Subnet', 'a,10.1.0.7/24'))
    (cidr, address, column), = document.remedies(r'network (\S+)\. If (\S+) is in use.* "(.*)"')
    document.text = table(f'Name,Subnet,{column}', f'a,{cidr},{address}')
    check_equal(document.imported('reservation', 'start'), ['10.1.0.7'], 'the reservations')


@test()
def document_gets_hosts_from_unknown_tables_and_text(env: Environment) -> None:
    document = Document(env, table('Name,Subnet', 'a,10.1.0.0/24') + 'The till has 10.1.0.9.\n\n' +
                        table('Box,Lo1,BGP ID', 'edge,10.1.0.1/32,10.1.0.1'))
    mapping, = document.remedies(r'If it lists hosts, map "(.*?)" to (\w+)')
    document.options += ['--column', '='.join(mapping)]
    document.add_advised_options()
    columns, = document.remedies(r'a table with the columns (\w+) and (\w+)')
    document.text += table(','.join(columns), 'till,10.1.0.9')
    check_equal(document.imported('allocation', 'hostname'), ['edge', 'till'], 'the hosts')


@test()
def document_names_devices_that_repeat_across_tables(env: Environment) -> None:
    document = Document(env, ''.join(
        table('Link,Device,IP', f'up{i},hub,10.{i}.0.1', f'down{i},spoke,10.{i}.0.2')
        for i in range(3)))
    document.options += ['--create-subnets', '24']
    document.add_advised_options()
    check_equal(document.imported('allocation', 'hostname'), ['hub', 'spoke'] * 3, 'the names')


@test()
def document_names_hosts_beside_a_table_of_settings(env: Environment) -> None:
    document = Document(env, table('Item,Value', 'relay,10.0.0.1') +
                        table('Host / VM,IP', 'relay,10.0.0.1', 'nas,10.0.0.2', 'cam,10.0.0.3'))
    document.options += ['--column', 'Value=ip', '--column', 'Item=name']
    document.add_advised_options()
    check_equal(document.imported('allocation', 'hostname'), ['relay', 'nas', 'cam'], 'the names')


@test()
def document_names_subnets_by_a_column_that_gets_the_advised_heading(env: Environment) -> None:
    kinds = ['Inside', 'Outside'] * 3
    document = Document(env, table(
        'Subnet,Side', *(f'10.1.{i}.0/24,{kind}' for i, kind in enumerate(kinds))))
    heading, = document.remedies('a new column "(.*)", or give that heading')
    document.text = document.text.replace('Side', heading)
    check_equal(document.imported('network', 'description'), kinds, 'the names')


@test()
def document_keeps_the_recorded_reason_of_a_named_range(env: Environment) -> None:
    document = Document(env, table('Range,Notes', '10.0.0.8-10.0.0.16,Tills'))
    document.load('--strict', 0)
    document.text = table('Range,Use', '10.0.0.8-10.0.0.16,Phones')
    document.options += ['--column', 'Use=name', '--on-conflict', 'update']
    check_equal(document.imported('reservation', 'reason'), ['Tills'], 'the reason')


@test()
def document_advice_spares_a_heading_that_has_subnets_elsewhere(env: Environment) -> None:
    document = Document(env, table('Name,Network,Gateway', 'a,10.1.0.0/24,10.1.0.1') +
                        table('Network,Address,Device', 'Office,10.0.0.9,Printer'))
    document.add_advised_options()
    check_equal(document.imported('network', 'gateway'), ['10.1.0.1'], 'the gateways')


@test()
def document_names_a_device_beside_a_table_with_names(env: Environment) -> None:
    document = Document(env, table('Device,IP', 'till,10.0.0.1') + table('Name,IP', 'nas,10.0.0.2'))
    document.add_advised_options()
    check_equal(document.imported('allocation', 'hostname'), ['till', 'nas'], 'the names')


@test()
def document_names_the_subnets_of_a_matrix(env: Environment) -> None:
    document = Document(env, table('VLAN,Quay,Mill', '7 Tills,10.1.0.0/24,10.2.0.0/24'))
    columns, = document.remedies('each one a row in a table with the columns "(.*)" and "(.*)"')
    document.text = table(','.join(columns), '10.2.0.0/24,Mill')
    document.text += table('VLAN,Subnet', '7 Tills,10.1.0.0/24')
    document.add_advised_options()
    document.load('--on-conflict=fail', 0)  # A strict import accepts only a stored invalid VLAN.
    document.options += ['--on-conflict', 'update']
    check_equal(document.imported('network', 'description'), ['7 Tills'], 'the names')
    check('Mill' in env.ipam('network', 'list').stdout, 'a name is not displayed')


@test()
def document_keeps_its_passwords_out_of_the_plan(env: Environment) -> None:
    document = Document(env, table('Name,IP,Password,Rack', 'till,10.0.0.1,invented,4'))
    mapping, = document.remedies(r'column "(.*)" is left out.* secrets: .* map it to (\w+)')
    document.options += ['--column', '='.join(mapping)]
    check('secrets' not in document.load(), 'the warning remains')
    check_equal(document.imported('allocation', 'metadata'), [{'rack': '4'}], 'the metadata')


@test()
def document_advice_prefers_a_column_of_the_nameless_table(env: Environment) -> None:
    document = Document(env, table('Name,Subnet,Rack', 'a,10.1.0.0/24,r1', 'b,10.2.0.0/24,r2') +
                        table('Segment,Subnet,Rack', 'Tills,10.3.0.0/24,r3'))
    document.add_advised_options()
    check_equal(document.imported('network', 'description'), ['Tills'], 'the descriptions')
