"""Tests that a preview shows the rows that gave no object, and that rows can be left out."""
import io
import json
import pathlib
import shlex
import urllib.parse
import zipfile

from harness import check, check_equal, test
from harness.servers import start_server
from harness.workbook_files import archive, ods, xls, xlsx
from imports.steps import preview, upload

HOSTS = 'IP,Hostname,Status,Password\n10.1.0.10,web,Active,\n'
BOOK = {'Hosts': [['IP', 'Hostname'], ['10.1.0.5', 'a'], [], ['10.1.0.300', 'b']],
        'Old, 2020': [['IP', 'Hostname'], ['10.2.0.5', 'c'], ['10.2.0.400', 'd']],
        '10': [['Who', 'Phone'], ['Desk', '555']]}


def run(env, content, *options, expect=0):
    pathlib.Path(env.path('file')).write_bytes(
        content.encode() if isinstance(content, str) else content)
    done = env.ipam('import', 'file', '--create-subnets', '24', *options, expect=expect)
    return done.stderr if expect else done.stdout


def objects_in(report):
    return sorted(row['object'].split()[1] for row in report['rows'])


@test()
def preview_lists_unused_rows(env):
    free = ''.join(f'10.1.0.{n},,free,\n' for n in range(11, 31))
    for content, expected in (
            (HOSTS + free + '10.1.0.77,lost,Available,hunter2\n',
             'unused: 21 rows gave no object\n  row 23: 10.1.0.77 | lost | Available\n'
             '  rows 3-22: 10.1.0.11 | free … 10.1.0.30 | free\n'),
            ('Port,IP,Hostname\nup,10.1.0.5,a\n#2,10.1.0.7,lost\n',
             'row 3: #2 | 10.1.0.7 | lost\n'),
            ('## Lab 10.1.0.0/24\n| 10.1.0.# | Name |\n|---|---|\n| 77 | lost |\n', ' rows 2-4\n'),
            ('IP,Name,,IP,Name\n10.1.0.5,a,,10.2.0.5,b\n10.1.0.6,c,,10.2.0.6,free\n',
             '1 row gave no object\n  row 3: 10.2.0.6 | free\n')):
        output = run(env, content, '--dry-run', '--strict')
        check(expected in output, output)
    title = 'Subnet:,10.1.0.0\nMask:,255.255.255.0\nGateway:,10.1.0.1\nVLAN:,7\n'
    for clean in (HOSTS, title + HOSTS):
        for form in ('table', 'json'):
            output = run(env, clean, '--dry-run', '--output', form)
            check('unused' not in output, output)
    many = HOSTS + ''.join(f'# {"a" * (n % 40)} {"b" * (n // 40)}.\n' for n in range(1200))
    check('  and 200 more\n' in run(env, many, '--dry-run'), 'the limit')


@test()
def free_addresses_do_not_bury_a_named_host(env):
    def row(n):
        return (f'10.1.0.{n},h{n},Active,' if n % 3 == 0 else
                '10.1.0.100,nas,Available,' if n == 100 else f'10.1.0.{n},,Available,')

    content = HOSTS + ''.join(row(n) + '\n' for n in range(11, 200))
    output = run(env, content, '--dry-run')
    check(output.endswith('126 rows gave no object\n  row 92: 10.1.0.100 | nas | Available\n'
                          '  rows 3, 5-6, 8-9, 11-12, 14-15 and others (125 rows): '
                          '10.1.0.11 | Available … 10.1.0.199 | Available\n'), output)
    named, free = preview(start_server(env)[1], content)['unused_groups']
    check_equal((named['ranges'], sum(last - first + 1 for first, last in free['ranges'])),
                ([[92, 92]], 125), 'the groups')


@test()
def a_real_import_counts_its_unused_rows(env):
    content = 'Port,IP,Hostname\nup,10.1.0.5,a\n#2,10.1.0.7,lost\n'
    advice = run(env, content).split('unused: 1 row gave no object. ')[1].splitlines()[0]
    output = run(env, content, *advice.split(' with ')[1].split())
    check('row 3: #2 | 10.1.0.7 | lost' in output, output)
    report = json.loads(run(env, content, '--on-conflict', 'skip', '--output', 'json'))
    check_equal(report['unused_count'], 1, 'the count')
    hosts = ''.join(f'10.2.{n // 200}.{n % 200 + 1},h\n' + '#\n' * (n % 1000 == 0)
                    for n in range(35_000))
    check('unused: 35 rows' in run(env, 'IP,Name\n' + hosts), 'the count in a large file')


@test()
def omitting_rows_is_the_last_advice(env):
    _, client = start_server(env)
    env.ipam('network', 'add', '10.1.0.0/24')
    for content, other_advice in ((HOSTS + '10.2.0.5,b\n', '--create-subnets 24'),
                                  ('IP,Hostname\n10.1.0.300,a\n', 'row 2'),
                                  ('Subnet\n10.1.0.0/24\n10.3.0.0/24\n', '--on-conflict skip')):
        pathlib.Path(env.path('file')).write_text(content)
        output = env.ipam('import', 'file', '--dry-run', expect=1).stderr
        check(other_advice in output and '--omit' not in output, output)
    advice = preview(client, HOSTS + '10.2.0.5,b\n')['advice']
    check_equal([one['parameter'] for one in advice], ['create_subnets'], 'the advice of the API')


@test()
def previews_hide_secrets_also_when_they_fail(env):
    _, client = start_server(env)
    unknown = '| box | a | b | {} |\n|---|---|---|---|\n| web | 10.1.0.5 | 10.2.0.5 | hunter2 |\n'
    output = run(env, unknown.format('Wachtwoord'), '--dry-run', expect=1)
    check('row 3: 10.1.0.5 | 10.2.0.5\n' in output and 'hunter2' not in output, output)
    for content in (unknown.format('Password'), HOSTS + '10.1.0.300,b,,hunter2\n#x,c,,hunter2\n',
                    HOSTS + '10.1.0.3,"b,,hunter2\n10.1.0.4,c,,hunter2\n',
                    *map(unknown.format, ('PW', 'PIN', 'Kennwort', 'Mot de passe')),
                    'Password:,hunter2\n' + HOSTS, HOSTS + '\nWho,SNMP community\n,hunter2\n',
                    xlsx({'Logins': [['Who', 'Password'], ['root', 'hunter2']]})):
        report = preview(client, content)
        check(report['tables'] and 'hunter2' not in json.dumps(report), f'{report}')
    table, = preview(client, unknown.format('Note'))['tables']
    check_equal((table['recognized'], [one['header'] for one in table['columns']]),
                (False, ['box', 'a', 'b', 'Note']), 'an unrecognized table')


@test()
def the_advice_for_bad_rows_omits_them(env):
    twice = 'IP,Hostname\n10.1.0.5,a\n10.1.0.5,b\n10.2.0.5,c\n10.3.0.5,"d\n'
    for content in (xlsx(BOOK), ods(BOOK), xls(BOOK), twice):
        advice = run(env, content, expect=1).split('the other rows, add ')[1].splitlines()[0]
        report = json.loads(run(env, content, '--dry-run', '--strict', '--output', 'json',
                                *shlex.split(advice)))
        check_equal((objects_in(report), report['row_counts']['omitted']),
                    (['10.1.0.0/24', '10.1.0.5', '10.2.0.0/24', '10.2.0.5'], 2), advice)
    _, client = start_server(env)
    query = 'format=csv&create_subnets=24'
    advice, = upload(client, query, HOSTS + '10.1.0.300,b\n', 400)['advice']
    report = upload(client, f'{query}&{advice["parameter"]}={advice["value"]}',
                    HOSTS + '10.1.0.300,b\n')
    check_equal((report['created'], report['ignored']), (2, [{'kind': 'omitted row', 'count': 1}]),
                'the import')


@test()
def omitted_rows_give_nothing_but_still_explain_the_others(env):
    _, client = start_server(env)
    pool = '10.1.0.50-10.1.0.60'
    for content, omit, expected in (
            (xlsx(BOOK), ['Hosts:1,3-', 'Old, 2020', '10:'], ['10.1.0.5']),
            ('Lab 10.1.0.0/25\nIP,Name\n.5,a\n', ['1-2'], ['10.1.0.5']),
            ('Lab 10.1.0.0/24\nGateway: 10.1.0.1\nIP,Name\n.5,a\n', ['2'], ['10.1.0.5']),
            (f'Range,Reason\n{pool},old\n{pool},new\n', ['2'], [pool]),
            ('IP,Name\n' + '10.1.0.300,x\n' * 150 + '10.1.0.5,a\n', ['2-151,7'], ['10.1.0.5']),
            ('| IP | Name |\n|--|--|\n| 10.1.0.5 | a |\n| 10.2.0.5 | b |\n\nSee 10.1.0.9.\n',
             ['4,6'], ['10.1.0.5'])):
        report = preview(client, content, urllib.parse.urlencode(
            {'omit': omit, 'create_subnets': 24, 'strict': 'true'}, True))
        check('rows' in report and 'gateway' not in json.dumps(report['rows']), f'{report}')
        check_equal((objects_in(report), report['warnings']), (['10.1.0.0/24', *expected], []),
                    f'omit {omit}')


@test()
def an_omitted_row_keeps_its_merged_cell_and_loses_its_formula(env):
    book = xlsx({'Hosts': [['IP', 'Rack'], ['10.1.0.5', 'R7'], ['10.1.0.6', ''], [42, '']]})
    with zipfile.ZipFile(io.BytesIO(book)) as zipped:
        content = archive({name: zipped.read(name).replace(b'<v>42</v>', b'<f>A3</f>').replace(
            b'</sheetData>', b'</sheetData><mergeCells><mergeCell ref="B2:B3"/></mergeCells>')
            for name in zipped.namelist()})
    check('Hosts:4' in run(env, content, expect=1), 'the advice')
    output = run(env, content, '--dry-run', '--omit', '2,4')
    check('metadata.rack: R7' in output and '10.1.0.5' not in output, output)


@test()
def a_wrong_selection_imports_nothing(env):
    quoted = HOSTS + '10.1.0.3,"b\n10.1.0.4,c\n'
    for content, omit, code, expected in (
            (xlsx(BOOK), 'Host:2', 1, 'no sheet "Host" to omit. Its sheets are "Hosts", "Old'),
            (xlsx(BOOK), '10', 1, 'several sheets: write SHEET:ROWS'),
            (HOSTS, 'Hosts', 1, 'not a workbook'), (HOSTS, '3', 1, 'last row of the file is 2'),
            (HOSTS, '1-', 1, 'omitted row (2)'), (quoted, '3', 1, 'or omit 3-4'),
            (HOSTS + '10.1.0.3,b,,"x\ny"\n10.1.0.4,c\n', '4', 1, 'continues this row'),
            ('{"cidr":"10.1.0.0/24"}\n', '1', 1, 'only from a table'),
            (HOSTS, '2,' * 1000 + '2', 2, 'more than 1000'),
            *((HOSTS, bad, 2, 'must name rows') for bad in ('0', '3-2', '2,', ':', '9' * 30))):
        output = run(env, content, '--omit', omit, expect=code)
        check(expected in output, output)
    check('2 created' in run(env, quoted, '--omit', '3-4'), 'the advice for a stray quote')


@test()
def a_file_in_batches_has_unused_and_omitted_rows(env):
    hosts = ''.join(f'10.1.{n // 200}.{n % 200 + 1},h{n}\n' for n in range(10_050))
    content = f'IP,Hostname\n{hosts}10.9.0.300,bad\n#10.9.0.1,late\n'
    output = run(env, content, '--omit', '2,10052', '--dry-run')
    check('row 10053: #10.9.0.1 | late' in output, output)
    output = run(env, content, '--omit', '2,10052')
    check('10100 created' in output and 'omitted row (count: 2)' in output, output)
