"""Follows the remedies that an import proposes and that need another command."""
import json
import shlex
from pathlib import Path
from typing import NamedTuple

from harness import ROOT, Environment, check, check_equal, check_has, test
from harness.mock_netbox import MockNetbox
from imports.mock_phpipam import Phpipam
from imports.remedies import NINE, follow_all
from imports.samples import A_RECORD, DECLARED, DNSMASQ, MAC, PFSENSE, SOA, SUBNET, UCI, dump
from imports.steps import UPDATE, Plan, preview_file


class Command(NamedTuple):
    """The output of the probe has either the symptom until the remedy, or the result after it."""
    words: str
    rows: str
    remedy: str
    probe: str
    symptom: str = ''
    result: str = ''
    network: str = ''  # the arguments for a network that exists before the import


NEXT = 'allocate 10.1.0.0/24 --dry-run', 'IP: 10.1.0.1\n'
NEXT_IPV6 = 'allocate fd00::/64 --dry-run', 'IP: fd00::1\n', '', 'fd00::/64'
NEXT_SUBNET = 'network carve fd00::/32 -p 48 --dry-run', 'fd00::/48', '', 'fd00::/32'
ALLOCATE, RESERVE = 'allocate 10.1.0.1', 'reservation add 10.1.0.0/24 10.1.0.1 10.1.0.2'
RESERVE_IPV6 = 'reservation add fd00::/64 fd00::1 fd00::9'
SET_GATEWAY = 'network edit 10.1.0.0/24 --gateway 10.1.0.1'
SERVED = 'export --format dnsmasq'
NTP = SUBNET + 'option ntp-servers 10.1.0.1;\n}\n'
SUFFIX = DNSMASQ + f'dhcp-host={MAC},a,[::1]\n'
DELEGATING = UCI + "config globals 'globals'\n option ula_prefix 'fd00::/48'\n"
DELEGATING_KEA = json.dumps({'Dhcp6': {'subnet6': [{
    'subnet': 'fd01::/64',
    'pd-pools': [{'prefix': 'fd00::', 'prefix-len': 48, 'delegated-len': 56}]}]}})
NAMED = DNSMASQ + 'bogus-nxdomain=10.1.0.1\n'
COMMANDS = [
    Command('allocate or reserve it', NAMED, ALLOCATE, *NEXT),
    Command('allocate or reserve it', NAMED, RESERVE, *NEXT),
    Command('allocate or reserve them', NTP.replace(';', '-10.1.0.2;'), RESERVE, *NEXT),
    Command('allocate its address', SUBNET + DECLARED.replace('10.0.0.9', 'a.test') + '}',
            ALLOCATE, *NEXT),
    Command('set the gateway', SUBNET + 'option routers a.test;\n}', SET_GATEWAY, *NEXT),
    Command('check the gateway', DNSMASQ + 'dhcp-option=3,0.0.0.0\n', SET_GATEWAY, *NEXT),
    Command('set the gateway', DNSMASQ.replace('10.1', '10.2') + 'dhcp-option=3,10.1.0.1\n',
            SET_GATEWAY, 'export', result='"gateway":"10.1.0.1"', network='10.1.0.0/24'),
    Command('release the address', DNSMASQ + f'dhcp-host={MAC},10.1.0.1,ignore\n',
            'release 10.1.0.1', SERVED, MAC),
    Command('Add the tag', DNSMASQ + f'dhcp-host={MAC},10.1.0.9\n',
            'network edit 10.1.0.0/24 --add-tag dhcp', SERVED, result=MAC, network='10.1.0.0/24'),
    Command('allocate or reserve the full', SUFFIX, 'allocate fd00::1', *NEXT_IPV6),
    Command('reserve the full addresses', PFSENSE + '<dhcpdv6><lan><enable/><range><from>::1</from>'
            '<to>::9</to></range></lan></dhcpdv6></pfsense>', RESERVE_IPV6, *NEXT_IPV6),
    Command('add a network or', DELEGATING, 'network add fd00::/48', *NEXT_SUBNET),
    Command('or a reservation', DELEGATING,
            'reservation add fd00::/32 fd00:: fd00::ffff:ffff:ffff:ffff:ffff', *NEXT_SUBNET),
    Command('add a network for them', DELEGATING_KEA, 'network add fd00::/48', *NEXT_SUBNET),
    Command('reserve this range', DELEGATING_KEA,
            'reservation add fd00::-fd00::ffff:ffff:ffff:ffff:ffff', *NEXT_SUBNET),
]


def follow_command(env: Environment, command: Command, database: str) -> None:
    def run(line: str, code: int | None = 0) -> str:
        done = env.ipam(*shlex.split(line), '--db', database, expect=code)
        return done.stdout + done.stderr

    def is_solved(output: str) -> bool:
        return command.result in output if command.result else command.symptom not in output

    if command.network:
        run(f'network add {command.network}')
    Path(env.path(f'{database}-rows')).write_text(command.rows)
    check_has(run(f'import {database}-rows'), command.words)
    before = run(command.probe, None)
    check(not is_solved(before), f'there is no problem: {before}')
    run(command.remedy)
    after = run(command.probe)
    check(is_solved(after), f'the problem remains: {after}')


@test()
def remedies_by_command_solve_the_problems(env: Environment) -> None:
    follow_all(env, follow_command, COMMANDS)


@test()
def remedies_by_download_bring_what_exports_lack(env: Environment) -> None:
    peers = Path(ROOT, 'tests/data/peers')
    for name, source, files, result in (
            ('netbox', MockNetbox, ('csv-view/5-prefixes.csv', 'csv-all/5-prefixes.csv',
                                    'csv-all/0-sites.csv'), '"kind":"vlan_group"'),
            ('phpipam', Phpipam, ('exports/subnets.xls',), 'Marked as full')):
        for file in files:
            check_has(preview_file(env, peers / name / file),
                      f'use `ipam import --from-{name} URL`')
        done = source(env).run('--db', name)
        check(f'--from-{name}' not in done.stdout + done.stderr, 'the advice remains')
        check_has(env.ipam('export', '--db', name).stdout, result)
    check_has(preview_file(env, peers / 'phpipam/exports-german/subnets.xls'), 'to English')
    check('to English' not in preview_file(env, peers / 'phpipam/exports/subnets.xls'),
          'it remains')


@test()
def remedies_by_copy_bring_an_included_file(env: Environment) -> None:
    Path(env.path('main')).write_text(SUBNET + '}\ninclude "more/hosts";\n')
    check_has(preview_file(env, 'main'), 'copy it next to the imported file')
    Path(env.path('more')).mkdir()
    host = DECLARED.replace('10.0.', '10.1.')
    Path(env.path('more/hosts')).write_text(host + 'include "more/hosts";\n')
    check_has(preview_file(env, 'main'), 'remove this include')
    Path(env.path('more/hosts')).write_text(host)
    env.ipam('import', 'main', '--strict')
    check_has(env.ipam('export').stdout, '"ip":"10.1.0.9"')


@test()
def an_included_file_in_another_encoding_stops_the_import(env: Environment) -> None:
    host = DECLARED.replace('10.0.', '10.1.')
    kea = '{"Dhcp4": {"subnet4": [{"subnet": "10.1.0.0/24", "reservations": <?include "more"?>}]}}'
    for name, main, included in (
            ('dhcpd', SUBNET + '}\ninclude "more";\n', '\n# Müller\n' + host),
            ('dnsmasq', DNSMASQ + 'conf-file=more\n', f'\n# Müller\ndhcp-host={MAC},10.1.0.9\n'),
            ('kea', kea, f'\n# Müller\n[{{"hw-address": "{MAC}", "ip-address": "10.1.0.9"}}]\n'),
            ('zone', SOA + '$INCLUDE more\n', '\n; Müller\nweb IN A 10.1.0.9\n')):
        Path(env.path('main')).write_text(main)
        Path(env.path('more')).write_text(included, 'windows-1252')
        env.ipam('network', 'add', '10.1.0.0/16', '--status', 'active', '--db', name)
        before = env.ipam('export', '--db', name).stdout
        refusal = env.ipam('import', 'main', '--db', name, expect=1).stderr
        check_has(refusal, 'more, row 2: this line is not UTF-8 text')
        check_has(refusal, 'the file has 1 error')
        check_equal(env.ipam('export', '--db', name).stdout, before, f'the data after {name}')
        env.ipam('import', 'main', '--encoding', 'windows-1252', '--db', name)
        check_has(env.ipam('export', '--db', name).stdout, '"ip":"10.1.0.9"')


@test()
def remedies_by_reservation_protect_an_aggregate(env: Environment) -> None:
    env.ipam('vrf', 'add', 'lab')
    env.ipam('network', 'add', '10.1.0.0/24', '--vrf', 'lab')
    follow_command(env, Command(
        'Reserve the space', dump(('ipam.aggregate', 1, {'prefix': '10.1.0.0/16'})),
        'reservation add 10.1.0.0/16 10.1.0.0 10.1.0.255',
        'network carve 10.1.0.0/16 -p 24 --dry-run', '10.1.0.0/24'), 'ipam-data')


@test()
def remedies_by_force_allocate_a_quarantined_address(env: Environment) -> None:
    plan = Plan(env, quarantine_seconds=3600)
    plan.allocate(hostname='old')
    plan.run('release', '10.0.0.1')
    rows = 'ip,hostname\n10.0.0.1,new\n'
    command = plan.load(rows, code=1).split('`')[1]
    env.ipam(*command.replace('NETWORK', '10.0.0.0/24').replace('ADDRESS', '10.0.0.1').split()[1:])
    check_has(plan.load(rows, *UPDATE, '--strict'), '1 updated')


@test()
def remedies_by_restore_read_a_backup(env: Environment) -> None:
    env.ipam('network', 'add', '10.1.0.0/24', '--db', 'former')
    env.ipam('backup', 'backup.db', '--db', 'former')
    check_has(env.ipam('import', 'backup.db', expect=1).stderr, 'use `ipam restore`')
    env.ipam('restore', 'backup.db')
    check_has(env.ipam('export').stdout, '10.1.0.0/24')


@test()
def remedies_by_conversion_read_a_raw_zone(env: Environment) -> None:
    Path(env.path('text')).write_text(SOA + A_RECORD + 'example.com. 60 IN NS a.example.com.\n')
    env.run('named-compilezone -F raw -o FILE example.com text'.split())
    env.run(preview_file(env, 'FILE').split('`')[1].replace('ZONE', 'example.com').split())
    env.ipam('import', 'zone.txt', '--create-subnets', '24', '--strict')
    check_has(env.ipam('export').stdout, NINE)


@test()
def remedies_by_standard_input_read_one_lease_file(env: Environment) -> None:
    leases = ('address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,'
              f'state\n10.0.0.9,{MAC},,3600,4000000000,1,0,0,a,0\n')
    Path(env.path('leases.csv')).write_text(leases)
    Path(env.path('leases.csv.2')).write_text('damaged\n')
    check_has(preview_file(env, 'leases.csv'), 'pass leases.csv on standard input')
    env.run(['sh', '-c', './ipam import - --create-subnets 24 < leases.csv'])
    check_has(env.ipam('export').stdout, NINE)
