"""Tests that an option which an import proposes for one column changes no other column."""
import json
import pathlib
from typing import Any, Iterator

from harness import Environment, check, check_equal, check_has, test
from harness.workbook_files import xlsx
from imports.remedies import REMEDIES
from imports.results import options_for, printed_options
from imports.samples import CORPUS, TESTS, content_of
from imports.steps import Plan, upload

SUBNETS = ('--create-subnets', '24,64')
PAIRS = (('LAN IP', 'iLO IP'), ('Mgmt IP', 'Backup IP'), ('Primary', 'Secondary'), ('IP', 'iDRAC'),
         ('eth0', 'eth1'), ('Internal IP', 'External IP'), ('Management IP', 'IPMI'))


def servers(first: str, second: str, site: int = 1) -> list[list[str]]:
    return [['Hostname', first, second, 'Burned in', 'root pw'],
            *([f'web{site}{n}', f'10.{site}.0.{n}', f'10.{site}.9.{n}',
               f'00:00:5e:00:53:{site}{n}', 'hunter2'] for n in (1, 2, 3))]


def as_csv(rows: list[list[str]]) -> str:
    return ''.join(','.join(row) + '\n' for row in rows)


def tables() -> Iterator[tuple[str, bytes]]:
    for path in sorted(TESTS.rglob('*')):
        if path.suffix in ('.csv', '.xls', '.xlsx', '.ods') or path.parent == CORPUS:
            yield str(path.relative_to(TESTS)), content_of(path)
    for text in (*dict.fromkeys(remedy.rows for remedy in REMEDIES),
                 *(as_csv(servers(*pair)) for pair in PAIRS),
                 'a,10.1.0.5,/25,10.2.0.5,rack one\nb,10.1.0.6,/25,10.2.0.6,rack two\n',
                 'Hostname,Where,Resolver\na,10.1.0.5,10.9.0.53\nb,10.1.0.6,10.9.0.53\n',
                 'Hostname,Where,Peer\na,10.1.0.5,via 10.9.0.1\nb,10.1.0.6,10.9.0.2\n',
                 'Hostname,iLO,IP,Subnet\na,10.9.0.5,10.1.0.5,10.1.0.0/24\n'):
        yield text, text.encode()
    yield 'two sheets', xlsx({'A': servers('LAN IP', 'iLO'), 'B': servers('Inside', 'iLO', 2)})


def run(plan: Plan, *options: str) -> Any:
    return plan.env.ipam('import', 'table', '--dry-run', '--on-conflict', 'skip', *options,
                         '--server', f'http://127.0.0.1:{plan.client.port}', expect=None)


def outcome(plan: Plan, *options: str) -> tuple[set[str], set[tuple[str, str]]]:
    """Returns the objects with addresses that a dry run would create, and its columns."""
    report = json.loads(run(plan, *options, '--output', 'json').stdout or '{}')
    return ({row['object'] for row in report.get('rows', []) if row['outcome'] == 'create' and
             row['object'].startswith(('network', 'allocation', 'reservation'))},
            {(column['header'], column['field']) for column in report.get('columns', [])})


def follow_options(plan: Plan, name: str, given: tuple[str, ...], kind: str) -> int:
    """Applies each printed group of options of this kind, and returns the number of options."""
    done = run(plan, *given)
    output = done.stdout + done.stderr
    groups = [group for group in printed_options(output) if group[0] == kind]
    if not groups or 'columns: ' not in output:
        return 0
    objects, columns = outcome(plan, *given)
    for group in groups:
        later_objects, later_columns = outcome(plan, *given, *group)
        check_equal(objects - later_objects, set(), f'what {group} loses of {name}')
        chosen = dict(value.rsplit('=', 1) for value in group[1::2] if '=' in value)
        # A field with one value leaves its former column.
        moved = {(header, field) for header, field in columns - later_columns
                 if header not in chosen and (field == 'ip' or field not in chosen.values())}
        check_equal(moved, set(), f'the other columns that {group} changes in {name}')
    return sum(len(group) // 2 for group in groups)


@test()
def no_printed_option_loses_an_address_of_any_fixture(env: Environment) -> None:
    plan = Plan(env)
    subnet_count = column_count = 0
    for name, content in tables():
        pathlib.Path(env.path('table')).write_bytes(content)
        subnet_count += follow_options(plan, name, (), '--create-subnets')
        column_count += follow_options(plan, name, SUBNETS, '--column')
    print(f'applied {column_count} --column and {subnet_count} --create-subnets options')
    check(subnet_count >= len(PAIRS) and column_count >= 2 * len(PAIRS), 'too few options')


@test()
def the_options_for_a_second_address_column_allocate_both(env: Environment) -> None:
    plan = Plan(env)
    for site, (first, second) in enumerate(PAIRS, 1):
        rows = as_csv(servers(first, second, site))
        options = options_for(plan.load(rows, *SUBNETS, '--dry-run'), 'stored only as text')
        output = plan.load(rows, *SUBNETS, '--strict', '--column', 'root pw=ignore', *options)
        check('only as text' not in output, second)
        check_has(plan.export(), f'"ip":"10.{site}.0.1"', f'"ip":"10.{site}.9.1"')
    report = upload(plan.client, 'format=csv&dry_run=true&create_subnets=24',
                    as_csv(servers('Inside', 'iLO', 9)))
    check_equal([one['header'] for one in report['columns'] if one.get('guessed')],
                ['Inside', 'Burned in'], 'the guesses')
    warning, = (one for one in report['warnings'] if one.get('column') == 'iLO')
    check_equal(warning['remedy']['values'], ['Inside=ip', 'Burned in=mac', 'iLO=ip'], 'the remedy')


@test()
def correcting_a_guess_keeps_the_guessed_mask(env: Environment) -> None:
    plan = Plan(env)
    rows = 'Base,Size,Description\n10.1.0.0,/25,Lab\n10.2.0.0,/26,Office\n'
    options = options_for(plan.load(rows, '--dry-run'), 'column "Base" was read')
    check_equal(options[1::2], ['Base=cidr', 'Size=mask'], 'the mappings')
    plan.load(rows, *options)
    check_has(plan.export(), '"cidr":"10.1.0.0/25"', '"cidr":"10.2.0.0/26"')


@test()
def no_option_is_proposed_for_a_heading_with_two_meanings(env: Environment) -> None:
    plan = Plan(env)
    book = {'A': servers('Inside', 'iLO'), 'B': servers('IP', 'Inside', 2)}
    pathlib.Path(env.path('table')).write_bytes(xlsx(book))
    output = run(plan, *SUBNETS).stdout
    check('=ip\'' not in output and 'Different columns are called "Inside"' in output, output)
    book['B'] = servers('Outside', 'Backup', 2)
    pathlib.Path(env.path('table')).write_bytes(xlsx(book))
    objects, _ = outcome(plan, *SUBNETS, *options_for(run(plan, *SUBNETS).stdout, '"iLO"'))
    check({'allocation 10.1.0.1', 'allocation 10.1.9.1', 'allocation 10.2.0.1'} <= objects, objects)
