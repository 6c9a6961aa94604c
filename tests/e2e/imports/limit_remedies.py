"""Follows the remedies for a file that is too large, or that the server does not read."""
import json
import random
from pathlib import Path
from typing import Callable, NamedTuple

from harness import Environment, check_equal, test
from imports.command_remedies import preview
from imports.reader_remedies import BOOK, CSV, DECLARED, ROUTEROS, ROWS, UCI, ZONE, with_parts
from imports.repeating import UPDATE, Plan, check_has
from imports.table_remedies import NINE, follow_all
from imports.workbook_files import xls, xlsx


class Limit(NamedTuple):
    """A file with `size` items is refused, and one with half as many is imported."""
    words: str
    size: int
    file: Callable[[int], str | bytes]
    result: str = '"cidr":"10.1.0.0/24"'


def comments(kibibytes: int) -> str:
    return ('#' * 1023 + '\n') * kibibytes


LIMITS = [
    Limit('export only a part', 1 << 16, lambda count: f'{ROUTEROS}\n{comments(count)}'),
    Limit('options: split the file', 1_200_000, lambda count: UCI + 'config host\n' * count),
    Limit('values: split the file', 2_000_002, lambda count: json.dumps(
        {'Dhcp4': {'subnet4': [{'subnet': '10.1.0.0/24'}], 'user-context': [0] * count}})),
    Limit('sheets: split it', 5000,
          lambda count: xlsx({'Hosts': ROWS, **{f's{i}': [] for i in range(count)}}), NINE),
    Limit('parts: split it', 20_000,
          lambda count: with_parts({str(i): '' for i in range(count)}), NINE),
]


def follow_limit(env: Environment, limit: Limit, database: str) -> None:
    def load(count: int, code: int) -> str:
        data = limit.file(count)
        Path(env.path(f'{database}-rows')).write_bytes(
            data.encode() if isinstance(data, str) else data)
        return str(env.ipam('import', f'{database}-rows', '--create-subnets', '24',
                            '--db', database, expect=code).stderr)

    check_has(load(limit.size, 1), limit.words)
    load(limit.size // 2, 0)
    check_has(env.ipam('export', '--db', database).stdout, limit.result)


@test()
def limit_remedies_halve_a_file(env: Environment) -> None:
    follow_all(env, follow_limit, LIMITS)


@test()
def limit_remedies_bring_included_files(env: Environment) -> None:
    for name, text in ('empty', ''), ('large', comments(1024)), ('hosts', DECLARED):
        Path(env.path(name)).write_text(text)
    for number, (name, count, words) in enumerate((
            ('empty', 20_000, 'files: import them separately'),
            ('large', 64, 'MiB together): if it has subnets or hosts, import it separately'))):
        database = '--db', f'plan-{number}'
        Path(env.path('main')).write_text('subnet 10.0.0.0 netmask 255.255.255.0 {}\n' +
                                          f'include "{name}";\n' * count + 'include "hosts";\n')
        check_has(preview(env, 'main'), words)
        env.ipam('import', 'hosts', '--strict', '--create-subnets', '24', *database)
        check_has(env.ipam('export', *database).stdout, NINE)
    plan, zone = Plan(env), ZONE + 'a IN A 10.0.0.5\n'
    check_has(plan.load(zone + '$INCLUDE rows\n', code=1), 'whether a file includes itself')
    check_has(plan.load(zone, '--strict'), '1 created')
    main = 'authoritative;\ninclude "hosts";\n'
    check_has(upload(plan, main.encode(), 400), 'run `ipam import FILE`')
    check_has(plan.load(main, '--strict'), '1 created')


def upload(plan: Plan, data: bytes, status: int, query: str = '') -> str:
    response = plan.client.request('POST', f'/import?format=auto&{query}', data,
                                   {'Content-Type': 'application/octet-stream'})
    check_equal(response.status, status, response.body[:500].decode())
    return str(response.body.decode())


@test()
def limit_remedies_split_an_upload_or_use_the_cli(env: Environment) -> None:
    plan = Plan(env)
    long_names = ''.join(f',{"n" * 60}{i}' for i in range(30))
    for second, (words, count, names, cells) in enumerate((
            ('rows: split the file, or use `ipam import`', 10_002, '', ''),
            ('additional row. Split the file', 10_000, '', ''),
            ('bytes: split the file, or use `ipam import`', 9000, long_names, ',x' * 30)), 1):
        rows = [f'10.{second}.{i // 250}.{i % 250 + 1}{cells}\n' for i in range(count)]
        complete, *halves = (f'ip{names}\n' + ''.join(part)
                             for part in (rows, rows[::2], rows[1::2]))
        check_has(upload(plan, complete.encode(), 413, 'create_subnets=16'), words)
        for half in halves:
            upload(plan, half.encode(), 200, 'create_subnets=16')
        if 'ipam import' in words:
            check_has(plan.load(complete, '--on-conflict', 'skip'), f'{count} skipped')
        check_equal(plan.export().count(f'"ip":"10.{second}.'), count, 'the hosts')


@test()
def limit_remedies_bring_a_refused_upload(env: Environment) -> None:
    plan, file = Plan(env), Path(env.path('file'))

    def check_host() -> None:
        check_has(plan.export(), NINE)
        plan.run('release', '10.0.0.9')

    # Random text keeps the compression ratio within its limit.
    notes = [[random.Random(i).randbytes(300).hex() + ' ' * 30_000] for i in range(600)]
    for data, words, alternatives in (
            (xls({'Hosts': ROWS}), 'with `ipam import`, or save it as .xlsx', [BOOK]),
            (xlsx({'Hosts': ROWS, 'Notes': notes}),
             'split the workbook, use `ipam import`, or save its sheets as CSV', [BOOK, CSV])):
        check_has(upload(plan, data, 400), words)
        file.write_bytes(data)
        plan.run('import', 'file', *UPDATE)
        check_host()
        for alternative in alternatives:
            upload(plan, alternative, 200)
            check_host()
    curl = ['curl', '-s', '--noproxy', '*',
            f'http://127.0.0.1:{plan.client.port}/api/v1/import?format=auto']
    for data in CSV, BOOK:
        file.write_bytes(data)
        check_has(env.run([*curl, '-d', '@file']).stdout, 'use --data-binary @FILE')
        env.run([*curl, '--data-binary', '@file'])
        check_host()


@test()
def limit_remedies_end_a_long_cycle_of_includes(env: Environment) -> None:
    plan, main = Plan(env), 'authoritative;\ninclude "part-0";\n'
    for i in range(16):
        Path(env.path(f'part-{i}')).write_text(f'include "part-{(i + 1) % 16}";\n')
    check_has(plan.load(main, code=1), 'includes itself')
    Path(env.path('part-15')).write_text(DECLARED)
    plan.load(main, '--strict')
    check_has(plan.export(), NINE)


@test()
def limit_remedies_bring_a_file_larger_than_a_request(env: Environment) -> None:
    plan = Plan(env)
    halves = [f'10.{i}.0.0/24\n{comments(4096)}' for i in (1, 2)]
    Path(env.path('file')).write_text(''.join(halves))
    url = f'http://127.0.0.1:{plan.client.port}/api/v1/import?format=auto'
    check_has(env.run(['curl', '-si', '--noproxy', '*', '--data-binary', '@file', url]).stdout,
              'HTTP/1.1 413')
    for half in halves:
        upload(plan, half.encode(), 200)
    check_has(plan.run('import', 'file', '--on-conflict', 'skip'), '2 skipped')
