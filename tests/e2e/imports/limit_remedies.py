"""Follows the remedies for a file that is too large, or that the server does not read."""
import io
import json
import random
import re
import zipfile
from pathlib import Path
from typing import Callable, NamedTuple

from harness import Environment, check_equal, check_has, test
from harness.workbook_files import xls, xlsx
from imports.remedies import NINE, follow_all
from imports.samples import (BOOK, CSV, DECLARED, MAC, PFSENSE, ROUTEROS, ROWS, STYLED, UCI, ZONE,
                             dump, with_parts, with_xml)
from imports.steps import UPDATE, Plan, preview_file


class Limit(NamedTuple):
    """A file with `size` items is refused, and one with half as many is imported."""
    words: str
    size: int
    file: Callable[[int], str | bytes]
    result: str = '"cidr":"10.1.0.0/24"'


def enlarged(before: str, text: str, book: bytes = BOOK) -> bytes:
    """Inserts XML into a workbook. A random part keeps the compression ratio within its limit."""
    file = io.BytesIO(with_xml(f'(?={re.escape(before)})', text, book))
    with zipfile.ZipFile(file, 'a') as parts:
        parts.writestr('image', random.Random(1).randbytes(len(text) // 100))
    return file.getvalue()


def with_values(count: int) -> str:
    return dump(('ipam.prefix', 1, {'prefix': '10.1.0.0/24'}), ('core.job', 1, {'data': 'X'})
                ).replace('"X"', f'[{"0," * count}0]')


def with_image(mebibytes: int) -> bytes:
    file = io.BytesIO(BOOK)
    with zipfile.ZipFile(file, 'a') as parts:
        parts.writestr('image', bytes(mebibytes << 20))
    return file.getvalue()


def ended_leases(count: int) -> str:
    return ('address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,'
            f'state,user_context\n10.0.0.9,{MAC},,3600,4000000000,1,0,0,a,0,\n' +
            ''.join(f'10.2.{i // 250}.{i % 250 + 1},{MAC},,0,1,1,0,0,b,2,{"x" * 60_000}\n'
                    for i in range(count)))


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
    Limit('elements: export only a part', 2_000_000,
          lambda count: f'{PFSENSE}{"<vlans/>" * count}</pfsense>'),
    Limit('it unpacks to more than 4 MiB: split the workbook', 5 << 20,
          lambda count: with_xml('(?=</sheetData>)', ' ' * count), NINE),
    Limit('its cells take more than 4 MiB: split the workbook', 100,
          lambda count: xlsx({'Hosts': ROWS, 'Notes': [['x' * 60_000, 1]] * count}), NINE),
]
# These files need hundreds of megabytes, so only --full tries them.
LARGE_LIMITS = [
    Limit('16000000 values: split the file', 16_000_000, with_values),
    Limit('its file has more than 256 MiB: split the workbook', 256, with_image, NINE),
    Limit('different strings: split it', 10_000_000,
          lambda count: enlarged('</sst>', '<si/>' * count), NINE),
    Limit('its strings take more than 192 MiB: split the workbook', 3400,
          lambda count: enlarged('</sst>', f'<si><t>{"x" * 60_000}</t></si>' * count), NINE),
    Limit('split the file by subnet', 4500, ended_leases, NINE),
    Limit('MiB of memory: split the file', 500_000, lambda count: (
        f'{ROUTEROS}\n/ip dns static\n' + 'add address=10.1.0.9 name=a\n' * count)),
    Limit('too many subnets: split the file', 30_000, lambda count: json.dumps([{
        'name': 'a', 'tags': {f'k{i}': 'v' for i in range(30)}, 'addressSpace': {
            'addressPrefixes': [f'10.{i >> 8}.{i & 255}.0/24' for i in range(count)]}}])),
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


def follow_lack_of_memory(env: Environment) -> None:
    plan, file = Plan(env), Path(env.path('file'))
    command = ['prlimit', f'--data={256 << 20}', './ipam', 'import', 'file',
               '--server', f'http://127.0.0.1:{plan.client.port}']
    file.write_text(with_values(12_000_000))
    check_has(env.run(command, expect=1).stderr, 'memory to read the document: split the file')
    file.write_text(with_values(1_000_000))
    env.run(command)
    check_has(plan.export(), '"cidr":"10.1.0.0/24"')


@test(seconds_max=600)
def limit_remedies_halve_a_file(env: Environment) -> None:
    follow_all(env, follow_limit, LIMITS)
    for number, limit in enumerate(LARGE_LIMITS if env.full else []):
        follow_limit(env, limit, f'large-{number}')
        Path(env.path(f'large-{number}-rows')).unlink()
    if env.full:
        follow_lack_of_memory(env)


@test()
def limit_remedies_save_a_workbook_in_another_format(env: Environment) -> None:
    plan, file = Plan(env), Path(env.path('file'))
    # The limit on the size of files keeps the CLI from passing a workbook to its child process.
    command = ['sh', '-c', 'trap "" XFSZ; ulimit -f 1; exec ./ipam import file --server '
               f'http://127.0.0.1:{plan.client.port}']
    merges = '<mergeCells>' + '<mergeCell ref="D1:E1"/>' * 1_000_001 + '</mergeCells>'
    for words, data, saved in (
            (['cannot start the process', 'workbook as .xlsx'], xls({'Hosts': ROWS}), BOOK),
            (['ranges: save it as CSV'], enlarged('</worksheet>', merges), CSV),
            (['styles: save its sheets as CSV'],
             enlarged('</cellXfs>', '<xf/>' * 500_000, STYLED), CSV)):
        file.write_bytes(data)
        check_has(env.run(command, expect=1).stderr, *words)
        file.write_bytes(saved)
        env.run(command)
        check_has(plan.export(), NINE)
        plan.run('release', '10.0.0.9')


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
        check_has(preview_file(env, 'main'), words)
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
