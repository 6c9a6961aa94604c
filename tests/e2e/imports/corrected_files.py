"""Tests what an import does with a mistyped row, and with a file that was corrected."""
import json
from typing import Any

from harness import Environment, check, check_equal, check_has, test
from harness.commands import hints_in, ipam_json, ipam_line
from imports.steps import STRICT, UPDATE, hosts, load


def networks(env: Environment) -> dict[str, Any]:
    return {one['cidr']: one for one in ipam_json(env, 'network', 'list')}


TWO_HOSTS = 'IP,Hostname,MAC\n10.1.0.5,db-prod,02:00:00:00:00:05\n10.1.0.15,printer,\n'


@test()
def a_row_does_not_take_the_hostname_of_a_neighbor(env: Environment) -> None:
    load(env, TWO_HOSTS + '10.2.0.5,elsewhere,\n', '--create-subnets', '24')
    env.ipam('allocate', '10.1.0.30', '--hostname', 'laptop', '--ttl', '3600')
    printed = load(env, 'IP,Hostname\n10.1.0.5,Printer\n', *UPDATE, code=1)
    check_has(printed, 'stays with the host "db-prod"', 'belongs to 10.1.0.15')
    check_equal(hosts(env)['10.1.0.5']['hostname'], 'db-prod', 'the hostname')
    for rows in ('10.1.0.5,printer,\n10.1.0.15,db-prod,', '10.1.0.5,printer,0200.0000.0005',
                 '10.1.0.5,laptop,', '10.1.0.5,elsewhere,'):
        check_has(load(env, f'IP,Hostname,MAC\n{rows}\n', *UPDATE, '--dry-run'), '0 refused')
    ipam_line(env, hints_in(printed, 'allocation edit')[0].removeprefix('ipam '))
    check_equal(hosts(env)['10.1.0.5']['hostname'].lower(), 'printer', 'the new hostname')


def many_hosts(count: int) -> str:
    return ''.join(f'10.9.{n // 250}.{2 + n % 250},pc-{n}\n' for n in range(count))


@test()
def batches_can_exchange_two_hostnames(env: Environment) -> None:
    load(env, TWO_HOSTS, '--create-subnets', '24')
    load(env, f'IP,Hostname\n10.1.0.5,printer\n{many_hosts(10_000)}10.1.0.15,db-prod\n', *UPDATE,
         '--create-subnets', '24')
    check_equal(ipam_json(env, 'allocation', 'show', '10.1.0.5')['hostname'], 'printer', 'the name')


@test()
def a_dry_run_in_batches_reports_what_the_import_does(env: Environment) -> None:
    load(env, 'IP,Hostname\n10.9.0.2,pc-0\n10.9.39.2,old\n', '--create-subnets', '24')
    rows = f'Subnet,Name\n10.9.8.0/22,Floors\n\nIP,Hostname\n{many_hosts(10_050)}'
    options = (*UPDATE, '--create-subnets', '24', '--output', 'json')
    tried, done = (json.loads(load(env, rows, *options, *more)) for more in (['--dry-run'], []))
    for name in ('created', 'updated', 'unchanged', 'skipped', 'warnings'):
        check_equal(tried[name], done[name], name)
    check_equal(len(tried['rows']), done['created'] + 2, 'the rows of the dry run')


@test()
def values_that_an_implied_subnet_does_not_get_come_with_a_command(env: Environment) -> None:
    titled = 'VLAN {} {} (10.1.0.0/24)\nIP,Hostname\n10.1.0.5,a\n'
    masked = 'IP,Mask,VLAN\n10.2.0.5,{0},{1}\n10.2.0.6,{0},{1}\n'
    options = (*STRICT, '--create-subnets', '24')
    for first, corrected in ((titled.format(10, 'Ofice'), titled.format(20, "Bob's office")),
                             (masked.format('/24', 30), masked.format('/23', 30)),
                             (masked.format('/23', 30), masked.format('/23', 40))):
        check('not applied' not in load(env, first, *options) + load(env, first, *options), first)
        hint, = hints_in(load(env, corrected, *options), 'network edit')
        ipam_line(env, hint.removeprefix('ipam '))
        check('not applied' not in load(env, corrected, *options), corrected)
    check_equal({cidr: one['metadata']['vlan'] for cidr, one in networks(env).items()},
                {'10.1.0.0/24': '20', '10.2.0.0/23': '40'}, 'the VLANs')
    check_has(json.dumps(networks(env)['10.1.0.0/24']), "Bob's office")
    mistyped = load(env, 'IP,Mask\n10.1.0.7,16\n10.1.0.8,24\n', *options)
    check('not applied' not in mistyped, mistyped)


@test()
def a_strict_import_refuses_new_invalid_values(env: Environment) -> None:
    env.ipam('network', 'add', '10.1.0.0/24')
    for rows, key in (('IP,MAC\n10.1.0.5,02:00:00:00:00\n', 'mac'),
                      ('Subnet,VLAN\n10.2.0.0/24,5000\n', 'vlan')):
        for mode in ('fail', 'skip', 'update'):
            check_has(load(env, rows, '--strict', '--on-conflict', mode, code=1), f'metadata.{key}')
        load(env, rows)
        load(env, rows, *STRICT)
    load(env, env.ipam('export', '--format', 'csv').stdout, '--strict', '--db', 'copy')


@test()
def a_vlan_can_be_given_by_its_name(env: Environment) -> None:
    load(env, 'VLAN,Name,Site\n10,Office,Leeds\n20,Office,York\n30,Voice,York\n40,Guests,\n')
    rows = ('Subnet,Site,vlan\n10.0.1.0/24,Leeds,office\n10.0.2.0/24,York,Office\n'
            '10.0.3.0/24,,Voice\n10.0.4.0/24,York,Guests\n10.0.5.0/24,,Office\n'
            '10.0.6.0/24,Leeds,Voice\n\nIP,VLAN\n10.0.7.5/24,Guests\n')
    check_has(load(env, rows, '--create-subnets', '24'), 'vlan=Office cannot', 'vlan=Voice cannot')
    check_equal([one['metadata']['vlan'] for one in networks(env).values()],
                ['10', '20', '30', '40', 'Office', 'Voice', '40'], 'the VLANs')
    check_equal(len(ipam_json(env, 'vlan', 'list')), 4, 'the number of VLANs')
    check_has(load(env, rows, *STRICT), '0 created, 0 updated')


@test()
def dates_and_virtual_routers_do_not_stop_a_file(env: Environment) -> None:
    cells = ('VIP 10.9.{}.254', '10.9.{0}.1, 10.9.{0}.2, VIP: 10.9.{0}.254',
             '10.9.{0}.254 (HSRP); 10.9.{0}.2', '10.9.{0}.2 / 10.9.{0}.254 vip',
             '10.9.{0}.2, 10.9.{0}.3, 10.9.{0}.254 (VIP)')
    load(env, 'Subnet,Gateway\n' + ''.join(f'10.9.{n}.0/24,"{cell.format(n)}"\n'
                                           for n, cell in enumerate(cells)))
    check_equal([one['gateway'] for one in networks(env).values()],
                [f'10.9.{n}.254' for n in range(len(cells))], 'the gateways')
    env.ipam('allocate', '10.9.1.9', '--metadata', 'gateway=VIP 10.9.1.254')
    for mode in ('skip', 'update'):
        check_has(load(env, 'IP,Gateway\n10.9.1.9,VIP 10.9.1.254\n', '--strict', '--on-conflict',
                       mode), '0 refused')
    check_equal(hosts(env)['10.9.1.9']['metadata']['gateway'], 'VIP 10.9.1.254', 'the gateway')
    env.ipam('release', '10.9.1.9')
    load(env, 'ip,expires_at\n10.9.0.5,2099-01-31\n10.9.0.6,2001-01-31\n')
    warranties = 'IP,Expires\n10.9.0.7,1/31/2099\n'
    check_has(load(env, warranties + '10.9.0.8,1/31/2001\n'), 'map the column to expires_at')
    load(env, warranties, *UPDATE, '--column', 'Expires=expires_at')
    check_equal({ip: (one.get('expires_at') or '')[:10] for ip, one in hosts(env).items()},
                {'10.9.0.5': '2099-02-01', '10.9.0.7': '2099-02-01', '10.9.0.8': ''}, 'the ends')
