"""Tests that an import reports each cause once, and in time to act on it."""
import json
import re
import shlex

from harness import Environment, check, check_equal, check_has, test
from imports.steps import UPDATE, Plan

SUBNETS = ('--create-subnets', '24')
DIRECTLY = 'go directly into'


def options_after(report: str, words: str) -> list[str]:
    line, = (line for line in report.splitlines() if words in line)
    return shlex.split(line[line.index(' --'):])


@test()
def a_failed_attempt_shows_the_warnings_about_columns(env: Environment) -> None:
    plan = Plan(env)
    rows = 'Hostname,IP Address,iLO IP\nsrv-01,10.1.0.10,10.9.0.10\n'
    for options in (['--dry-run'], []):
        report = plan.load(rows, *options, code=1)
        check_has(report, '--create-subnets 24')
        check_equal(report.count('stored only as text'), 1, report)
    plan.load(rows, *SUBNETS, *options_after(report, 'stored only as text'))
    check_has(plan.export(), '"ip":"10.1.0.10"', '"ip":"10.9.0.10"')


@test()
def sites_from_a_location_come_with_the_option_that_prevents_them(env: Environment) -> None:
    plan = Plan(env)
    rows = 'Name,IP,Location\nprn-1,10.7.5.13,Front desk\nprn-2,10.7.5.14,Room 12\n'
    report = json.loads(plan.load(rows, *SUBNETS, '--dry-run', '--output', 'json'))
    check_equal(report['new']['sites']['prevented_by'], 'Location=metadata.location', 'the mapping')
    options = options_after(plan.load(rows, *SUBNETS, '--dry-run'), 'without making sites')
    stored = plan.load(rows, *SUBNETS, '--strict')
    check_equal(options_after(stored, 'without making sites'), options, 'the options')
    plan.run('undo', *re.findall(r'ipam undo (\d+)', stored))
    check('site' not in plan.load(rows, *SUBNETS, *options), 'the advice remains')
    check_has(plan.export(), '"location":"Room 12"')
    check('Room 12' not in plan.run('site', 'list'), 'the room is a site')
    check_has(plan.load('Subnet,Name,Location\n10.8.0.0/24,a,Hall\n', '--dry-run'), 'making sites')
    for other in ('Name,IP,Site,Location\na,10.0.0.5,York,Hall\n',
                  'Name,IP,Site,Location\na,10.0.0.5,York,York\n'):
        check('making sites' not in plan.load(other, '--dry-run'), other)


@test()
def each_cause_gets_one_warning(env: Environment) -> None:
    plan = Plan(env)
    servers = 'Hostname,IP Address,iLO IP\n' + ''.join(
        f'srv-{n},10.1.0.{8 + 2 * n},10.1.0.{9 + 2 * n}\n' for n in range(110))
    elsewhere = re.sub(r'10\.1(\.0\.\d+\n)', r'10.9\1', servers)
    refusal = plan.load(servers, *SUBNETS, '--dry-run', code=1)
    check(refusal.count('10.1.0.') == 1 and 'warning: ' not in refusal, refusal)
    for rows, words in ((elsewhere, '"iLO IP", such as 10.9.0.9'),
                        ('a,10.0.0.5,rack one\nb,10.0.0.6,rack two\n', '"column 3" as descr')):
        report = plan.load(rows, *SUBNETS, '--dry-run')
        check_equal(report.count('warning: '), 1, report)
        check_has(report, words)


@test()
def a_proposed_name_column_comes_with_an_example(env: Environment) -> None:
    plan = Plan(env)
    for rows, words in (('Device,IP\nTill,10.0.0.5\nScale,10.0.0.6\n', '"Till" for 10.0.0.5'),
                        ('Subnet,Purpose\n10.1.0.0/24,Lab\n', '"Lab" for 10.1.0.0/24')):
        check_has(plan.load(rows, '--dry-run'), f'To set the names, such as {words}, add')


@test()
def mappings_that_repeat_the_guesses_change_no_result(env: Environment) -> None:
    plan = Plan(env)
    for rows in ('VLAN,Office\n10,10.1.0.0/24\n11,10.1.1.0/24\n,\n'
                 'VLAN,Warehouse\n20,10.2.0.0/24\n21,10.2.1.0/24\n',
                 'Office,Floor\n10.1.0.0/24,a\n10.1.1.0/24,b\n,\nDepot,Floor\n10.2.0.0/24,c\n',
                 'Floor,Office\na,10.1.0.0/24\n,10.1.1.0/24\n,\nHostname,Where\nd,10.1.0.5\n',
                 'Hostname,Where\na,10.0.0.5\nb,10.0.0.6\n,\nVLAN,Depot\n20,10.2.0.0/24\n',
                 'Base,Size\n10.1.0.0,/25\n10.2.0.0,/26\n',
                 'a,10.0.0.5,rack one\nb,10.0.0.6,rack two\n'):
        before = json.loads(plan.load(rows, '--dry-run', '--output', 'json'))
        guesses = [warning['detail'] for warning in before['warnings']]
        options = [f'--column={header}={field}' for header, field
                   in re.findall(r'"([^"]+)" (?:was read )?as (\w+)', ' '.join(guesses))]
        check(bool(options), f'nothing was guessed in {rows}')
        after = json.loads(plan.load(rows, '--dry-run', '--output', 'json', *options))
        check_equal(after['rows'], before['rows'], f'the result of {options} for {rows}')


@test()
def hosts_in_a_block_get_one_warning_that_stops_no_strict_import(env: Environment) -> None:
    plan = Plan(env)
    plan.run('network', 'add', '172.16.0.0/12')
    plan.run('network', 'add', '10.128.0.0/9', '--status', 'container')
    rows = 'IP,Hostname\n172.16.1.5,a\n172.17.2.5,b\n10.0.0.5,c\n'
    check(DIRECTLY not in plan.load(rows, '--dry-run'), 'a warning without the option')
    report = plan.load(rows, *SUBNETS, '--strict')
    check_has(report, '3 created', f'{DIRECTLY} 172.16.0.0/12, because')
    check_equal(report.count('warning: '), 1, report)
    check(DIRECTLY not in plan.load(rows, *SUBNETS, *UPDATE), 'a warning about existing hosts')

    rows = 'IP,Hostname\n10.129.1.5,d\n10.129.2.5,e\n'
    options = options_after(plan.load(rows, '--dry-run'), DIRECTLY)
    report = plan.load(rows, '--dry-run', *options)
    check('4 would be created' in report and DIRECTLY not in report, report)
    report = plan.load(rows, '--strict')
    check_has(report, '2 created', f'{DIRECTLY} the container 10.128.0.0/9\n')
    check_equal(report.count('warning: '), 1, report)


@test()
def a_preview_does_not_speak_of_a_finished_import(env: Environment) -> None:
    plan = Plan(env)
    plan.run('reservation', 'add', '10.0.0.100-10.0.0.200', '--tags', 'dhcp')
    rows = 'Hostname,IP\na,10.0.0.120\n,10.0.0.9\n'
    report = plan.load(rows, '--dry-run')
    check_has(report, 'are imported as allocations', 'remove them from the file')
    check(not re.search('undo|(was|were) imported', report), report)
    check('warning' not in plan.load('Hostname,IP\nb,10.0.0.9\n', '--dry-run'), 'a warning remains')
    check_has(plan.load(rows), 'undo the import')
