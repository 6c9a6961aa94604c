"""Tests the further address columns of a table, and that no address of a table gets lost."""
import json
import random
import re
from pathlib import Path

from harness import Environment, check, check_equal, check_has, test
from harness.commands import ipam_json
from harness.releases import released_program
from imports.results import options_for
from imports.steps import STRICT, UPDATE, Plan, hosts, load, upload

SUBNETS = ('--create-subnets', '24,64')
MAC = '02:00:00:00:00:01'
ADDRESS = r'\d+(?:\.\d+){3}'


@test()
def a_column_of_other_devices_is_reserved(env: Environment) -> None:
    plan = Plan(env, gateway='10.0.0.1')
    plan.allocate(ip='10.0.0.4')
    for heading, second in (('Primary DNS', '10.0.0.3'), ('Backup target', '10.0.0.2')):
        report = plan.load(f'IP,{heading}\n10.0.0.10,10.0.0.2\n10.0.0.11,{second}\n', code=1)
        check_equal(options_for(report, 'has free addresses'), ['--column', f'{heading}=reserve'],
                    'the proposal')
    rows = ('IP,Hostname,DNS,NTP\n10.0.0.10,a,"10.0.0.2, 8.8.8.8",10.0.0.2\n'
            '10.0.0.11,b,10.0.0.10 10.0.0.4,10.0.0.1\n10.1.0.5,c,10.1.0.2,10.0.0.20-29\n')
    options = ('--column', 'DNS=reserve', '--column', 'NTP=reserve', *SUBNETS)
    check_has(plan.load(rows, *options, '--strict'), 'DNS=reserve', '10.0.0.20-29 in the column')
    records = map(json.loads, plan.export().splitlines())
    check_equal([(one['start'], one['reason']) for one in records
                 if one['type'] == 'reservation'], [('10.0.0.2', 'DNS'), ('10.1.0.2', 'DNS')],
                'the reservations')
    check_has(plan.load(rows, *options, *STRICT), '0 created, 0 updated')
    subnets = 'Subnet,Syslog\n10.2.0.0/24,10.2.0.1\n'
    plan.load(subnets, *options_for(plan.load(subnets, code=1), 'has free addresses'))
    check_has(plan.run('allocate', '10.2.0.0/24'), 'IP: 10.2.0.2\n')


@test()
def versions_and_public_resolvers_get_no_warning(env: Environment) -> None:
    printed = load(env, 'IP,Hostname,Firmware,DNS\n10.0.0.5,a,2.10.1.4,8.8.8.8\n', *SUBNETS)
    check('warning:' not in printed, printed)


@test()
def only_the_main_address_gets_the_mac_address(env: Environment) -> None:
    def macs(network: str) -> list[str]:
        return [ip for ip, one in hosts(env).items()
                if ip.startswith(network) and 'mac' in (one.get('metadata') or {})]

    rows = (f'iLO,IP,IPv6,MAC\n10.1.1.5,10.1.0.5,2001:db8::5,{MAC}\n'
            '10.1.1.6,"10.1.0.6, 10.1.0.7",,02:00:00:00:00:02\n10.1.1.8,,,02:00:00:00:00:03\n')
    check_has(load(env, rows, '--column', 'iLO=ip', *SUBNETS), 'ignored: MAC address')
    check_equal(sorted(macs('10.1.') + macs('2001')),
                ['10.1.0.5', '10.1.0.6', '10.1.0.7', '2001:db8::5'], 'the hosts with MAC addresses')
    env.ipam('allocation', 'edit', '10.1.1.5', '--mac', MAC)
    check_has(load(env, rows, '--column', 'iLO=ip', *STRICT, '--clear-empty'), ' 0 updated')
    rows = f'DNS front,DNS back,MAC\n10.2.0.5,10.2.1.5,{MAC}\n'
    check_has(load(env, rows, '--column', 'DNS front=ip', '--column', 'DNS back=ip', *SUBNETS),
              "all get their row's MAC address")
    check_equal(len(macs('10.2.')), 2, 'the hosts with MAC addresses')
    both = ('--column', 'iLO IP=ip', '--column', 'Server IP=ip', *SUBNETS)
    load(env, f'Server IP,iLO IP,MAC\n10.3.0.5,10.3.1.5,{MAC}\n', *both)
    check_equal(macs('10.3.'), ['10.3.0.5'], 'the hosts with MAC addresses')
    check_has(load(env, f'iLO IP,Server IP,MAC\n10.4.1.5,10.4.0.5,{MAC}\n', *both), 'all get')
    check('10.4.0.5' in macs('10.4.'), 'the server has lost its MAC address')


@test()
def only_headings_of_names_are_proposed_as_names(env: Environment) -> None:
    rows = 'Template,Vendor name,Rack,{}IP\nt-1,Dell,A,{}10.1.0.5\nt-2,HP,B,{}10.1.0.6\n'
    check('=name' not in load(env, rows.format('', '', ''), *SUBNETS, '--dry-run'), 'a proposal')
    check_has(load(env, rows.format('VM Name,', 'a,', 'b,'), *SUBNETS), "'VM Name=name'")


def random_table(dice: random.Random, block: str) -> tuple[str, list[str], set[str]]:
    """Returns a table, its mappings, and the addresses that the import must account for."""
    extras = dice.sample(['Ticket', 'Hostname', 'Status', 'MAC', 'Notes', 'Gateway', 'iLO', 'DNS'],
                         dice.randint(1, 6))
    headings = dice.sample(['IP', *extras], len(extras) + 1)
    mappings = [f'{heading}={field}' for heading, field in (('iLO', 'ip'), ('DNS', 'reserve'))
                if heading in headings and dice.random() < 0.7]
    rows, addresses = [headings], set()
    for number in dice.sample(range(10, 250, 3), dice.randint(1, 12)):
        cells = {'IP': dice.choice(['{}', '{}/24', '{} (old)']).format(f'{block}.{number}'),
                 'Ticket': dice.choice(['', '#N/A', '#REF!', '#4711', 'T-1']),
                 'Hostname': dice.choice(['', f'pc-{number}', f'PC {number}']),
                 'Status': dice.choice(['', 'Active', 'Spare', 'Available', 'Expired', 'Planned']),
                 'MAC': dice.choice(['', '#N/A', f'02:00:00:00:00:{number:02x}']),
                 'Notes': dice.choice(['', 'pw: abc', 'Rack 4']),
                 'Gateway': dice.choice(['', f'{block}.1', f'VIP {block}.1']),
                 'iLO': dice.choice(['', '-', f'{block}.{number + 1}']),
                 'DNS': dice.choice(['', f'{block}.2', f'{block}.2 {block}.3'])}
        row = {heading: cells[heading] for heading in headings}
        rows.append(list(row.values()))
        is_named = bool(row.get('Hostname')) or row.get('MAC', '').startswith('02')
        is_free = row.get('Status') in ('Spare', 'Available', 'Expired')
        counted = ['IP'] if is_named or not is_free else []
        if counted and 'iLO=ip' in mappings:
            counted.append('iLO')
        if not is_free and rows[-1][0] != '#4711':
            # A warning about an unmapped column of lists gives only one example.
            counted += ['iLO', 'Gateway', *(['DNS'] if 'DNS=reserve' in mappings else [])]
        addresses |= {address for heading in counted
                      for address in re.findall(ADDRESS, row.get(heading, ''))}
    separator = dice.choice(',;\t')
    return ''.join(separator.join(row) + '\n' for row in rows), mappings, addresses


@test()
def no_address_of_a_random_table_stays_free_in_silence(env: Environment) -> None:
    dice, plan, imported = random.Random(env.seed), Plan(env), 0
    for number in range(150):
        block = f'10.7.{number}'
        table, mappings, addresses = random_table(dice, block)
        query = '&'.join(['format=csv&create_subnets=24', *(f'column={one}' for one in mappings)])
        response = plan.client.request('POST', f'/import?{query}', table.encode(),
                                       {'Content-Type': 'text/csv'})
        report = response.json()
        if response.status != 200:
            check(f'"{block}.' not in plan.export(), f'a refused table was stored: {table}')
            check(all(one.get('reason') == 'COLUMN_UNMAPPED' or not one['position']
                      for one in report['errors']), f'{report["errors"]} for\n{table}')
            continue
        imported += 1
        before = plan.export()
        protected = {one.get(name) for one in map(json.loads, before.splitlines())
                     for name in ('ip', 'start', 'gateway')}
        named = set(re.findall(ADDRESS, json.dumps(report['warnings'])))
        check_equal(addresses - protected - named, set(), f'lost with {mappings} in\n{table}')
        upload(plan.client, query + '&on_conflict=update', table)
        check_equal(plan.export(), before, f'the second import of\n{table}')
    check(imported > 75, f'only {imported} tables were imported')


@test()
def files_that_the_last_release_has_read_still_pass_a_strict_import(env: Environment) -> None:
    files = ('VLAN,Name\n10,Office\n', 'Subnet,vlan\n10.6.0.0/16,Office\n10.7.0.0/24,native\n',
             'Range,Description\n10.6.0.0/24 - 10.6.3.0/24,Lab\n',
             'IP,Description\n10.6.5.0/24 - 10.6.7.0/24,Pods\n',
             'Stream,IP,Notes,MAC\nrtsp://a:hunter2@cam/,10.7.0.5,pw: hunter2,02:00\n'
             '#N/A,10.7.0.6,Gate,\n')
    for rows in files:
        Path(env.path('old.csv')).write_text(rows, encoding='utf-8')
        env.run([released_program(env), 'import', 'old.csv'])
    for rows in files:
        load(env, rows, '--strict', '--on-conflict', 'skip')
        load(env, rows, *STRICT)
        check_has(load(env, rows, *UPDATE), '0 created, 0 updated')
    check('hunter2' not in env.ipam('export').stdout, 'a password remains')
    check_equal([ipam_json(env, 'address', 'show', ip)['status']
                 for ip in ('10.6.3.255', '10.6.7.255', '10.7.0.6')],
                ['reserved', 'reserved', 'allocated'], 'the addresses')
    check_equal(ipam_json(env, 'network', 'show', '10.6.0.0/16')['metadata']['vlan'], '10', 'VLAN')
