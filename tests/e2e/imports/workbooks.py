"""Tests the import of .xlsx, .ods and .xls workbooks, and the export to .xlsx."""
import io
import json
import os
import pty
import random
import struct
import subprocess
import zipfile
from unittest import mock
from xml.etree import ElementTree

from harness import check, check_equal, test
from harness.commands import complains, ipam_json
from harness.servers import start_server
from harness.workbook_files import STRICT, TRANSITIONAL, compound_file, ods, record, xls, xlsx
from imports.results import without_stamps
from imports.steps import import_bytes

HEADER = ['IP Address', 'Hostname', 'Description', 'Rack']
OFFICE = [['10.40.1.5', 'web1', 'Intranet', 12], ['10.40.1.20', 'prn1', 'Büro & Lager', 7]]
LAB = [['10.40.2.7', 'db1', '', 3]]
PLAN = {'Office': [['10.40.1.0/24 - Office'], HEADER, *OFFICE],
        'Lab': [['10.40.2.0/24 - Lab'], HEADER, *LAB]}
EXPECTED = [('10.40.1.0/24', None, None, 'Office', None),
            ('10.40.1.0/24', '10.40.1.5', 'web1', 'Intranet', '12'),
            ('10.40.1.0/24', '10.40.1.20', 'prn1', 'Büro & Lager', '7'),
            ('10.40.2.0/24', None, None, 'Lab', None),
            ('10.40.2.0/24', '10.40.2.7', 'db1', None, '3')]


def summary(export):
    return [(row['cidr'], row.get('ip'), row.get('hostname'), row.get('description'),
             next(iter(row.get('metadata', {}).values()), None))
            for row in map(json.loads, export.splitlines())]


@test()
def workbook_variants_give_the_same_plan(env):
    upper = [name.upper() for name in HEADER]
    variants = {
        'a sheet for each subnet': PLAN,
        'one sheet, as phpIPAM exports it': {'Customers': [*PLAN['Office'], [], *PLAN['Lab']]},
        'titles, empty rows, upper case and other sheets': {
            'Notes': [['Ask the network team before you change this file']],
            'Office': [['Address plan'], [], ['10.40.1.0/24 - Office'], [], upper, OFFICE[0], [],
                       OFFICE[1]],
            'Lab': [[], ['10.40.2.0/24 - Lab'], upper, *LAB], 'Sheet3': []}}
    for name, sheets in variants.items():
        for kind, data in (('xlsx', xlsx(sheets)), ('strict', xlsx(sheets, STRICT)),
                           ('ods', ods(sheets)), ('xls', xls(sheets))):
            check_equal(summary(import_bytes(env, data)[1]), EXPECTED, f'{kind}: {name}')


@test()
def workbook_in_a_zip64_archive_is_read(env):
    with mock.patch('zipfile.ZIP64_LIMIT', 1):
        data = xlsx(PLAN)
    check_equal(summary(import_bytes(env, data)[1]), EXPECTED, 'the plan')


@test()
def workbook_errors_name_the_sheet_and_row(env):
    sheets = {**PLAN, 'Lab': [*PLAN['Lab'], [], ['10.40.2.300', 'db2']]}
    for build in (xlsx, ods, xls):
        errors = import_bytes(env, build(sheets), expect=1)[0].stderr
        check('Lab' in errors and ' 5' in errors and '10.40.2.300' in errors, errors)


@test()
def workbook_with_many_rows_is_imported_completely(env):
    hosts = [[f'10.1.{i // 250}.{i % 250 + 1}', f'host{i}'] for i in range(5000)]
    for build in (xlsx, xls):
        export = import_bytes(env, build({'Hosts': [['10.1.0.0/16'], HEADER[:2], *hosts]}))[1]
        check_equal([list(row[1:3]) for row in summary(export)[1:]], hosts, build.__name__)


@test()
def workbook_xls_is_never_read_partially(env):
    def refused(data, text):
        complains(import_bytes(env, data, expect=1)[0], 1, text)

    formula = record(0x06, struct.pack('<HHHdHIH', 2, 4, 0, 1.0, 0, 0, 0))
    refused(xls(PLAN, formula), 'cell E3 has a formula')
    refused(xls(PLAN)[:-600], 'the workbook cannot be read')
    refused(xls(PLAN, record(0xfd, struct.pack('<HHHI', 0, 0, 0, 999))), 'cannot be read')
    refused(compound_file('EncryptedPackage', bytes(5000)), 'password')
    generator = random.Random(1)
    for _ in range(20):
        data = bytearray(xls(PLAN))
        for _ in range(8):
            data[generator.randrange(1024, 1800)] = 0xff
        done = import_bytes(env, data, expect=None)[0]
        check(done.returncode in (0, 1), f'exit code {done.returncode} for {data.hex()}')


@test()
def workbook_uploads_have_smaller_limits(env):
    _, client = start_server(env)

    def upload(data, query=''):
        return client.request('POST', '/import' + query, data,
                              {'Content-Type': 'application/octet-stream'})

    check_equal(upload(ods(PLAN), '?dry_run=true').status, 200, 'ods')
    check_equal(upload(xlsx(PLAN)).status, 200, 'xlsx')
    check_equal(summary(client.request('GET', '/export').body.decode()), EXPECTED, 'the plan')
    check(b'the server does not read' in upload(xls(PLAN)).body, 'the server read an .xls file')
    # Random text keeps the compression ratio within its limit.
    notes = [[random.Random(i).randbytes(300).hex() + ' ' * 30_000] for i in range(600)]
    large = xlsx({**PLAN, 'Notes': notes})
    check(b'more than 16 MiB' in upload(large).body, 'the server read a large workbook')
    check_equal(summary(import_bytes(env, large)[1]), EXPECTED, 'the plan from the CLI')


@test()
def workbook_export_has_text_cells_and_imports_again(env):
    server, client = start_server(env)
    client.post('/vlans', {'vid': 7, 'name': '007'})
    client.post('/vrfs', {'name': 'blue'})
    client.post('/networks', {'cidr': '10.0.0.0/16', 'vrf': 'blue', 'description': '=1+1'})
    for text in ("'=1+1", ' 1E3 ', '<a> & _x000D_', 'two\nlines'):
        client.post('/allocations', {'network_id': 'net-1', 'comments': text, 'tags': ['a,b']})
    for _ in range(10):  # enough rows for several pieces of the response
        client.post('/allocations', {'network_id': 'net-1', 'count': 100, 'contiguous': False})
    response = client.request('GET', '/export?format=xlsx')
    check('ipam.xlsx' in response.headers['content-disposition'], str(response.headers))
    with zipfile.ZipFile(io.BytesIO(response.body)) as book:
        parts = {name: ElementTree.fromstring(book.read(name)) for name in book.namelist()}
    sheet, prefix = parts['xl/worksheets/sheet1.xml'], f'{{{TRANSITIONAL[0]}}}'
    check_equal({cell.get('t') for cell in sheet.iter(prefix + 'c')}, {'inlineStr'}, 'cell types')
    check('=1+1' in [text.text for text in sheet.iter(prefix + 't')], 'the text was changed')
    check_equal(next(sheet.iter(prefix + 'pane')).get('state'), 'frozen', 'the header')
    expected = without_stamps(client.request('GET', '/export').body.decode())
    client.post('/allocations', {'network_id': 'net-1'})
    past = client.request('GET', f'/export?format=xlsx&at={response.headers["x-ipam-revision"]}')
    server.stop()
    for data in (response.body, past.body):
        check_equal(import_bytes(env, data)[1], expected, 'the imported plan')


@test()
def workbook_export_is_not_written_to_a_terminal(env):
    env.ipam('network', 'add', '192.0.2.0/24')
    env.run(['sh', '-c', './ipam export --format xlsx > plan.xlsx'])
    with zipfile.ZipFile(env.path('plan.xlsx')) as book:
        check_equal(book.testzip(), None, 'the damaged part')
    primary, secondary = pty.openpty()
    done = subprocess.run(['./ipam', 'export', '--format', 'xlsx'], cwd=env.directory, text=True,
                          env=env.variables, stdout=secondary, stderr=subprocess.PIPE, timeout=60)
    os.close(primary)
    os.close(secondary)
    complains(done, 2, 'redirect the output')


def numbers_in(workbook):
    with zipfile.ZipFile(io.BytesIO(workbook)) as book:
        sheet = ElementTree.fromstring(book.read('xl/worksheets/sheet1.xml'))
    return [value.text for value in sheet.iter(f'{{{TRANSITIONAL[0]}}}v')]


@test()
def integer_fields_are_numbers_unless_a_spreadsheet_would_round_them(env):
    _, client = start_server(env)
    client.post('/custom-fields', {'key': 'cost', 'type': 'integer', 'kinds': ['network']})
    for third, cost in enumerate(('-5', '1200', '1234567890123456789')):
        client.post('/networks', {'cidr': f'10.0.{third}.0/24', 'description': '7',
                                  'metadata': {'cost': cost}})
    body = client.request('GET', '/export?format=xlsx').body
    check_equal(numbers_in(body), ['-5', '1200'], 'the number cells')
    with open(env.path('costs.xlsx'), 'wb') as file:
        file.write(body)
    report = ipam_json(env, 'import', 'costs.xlsx', '--on-conflict', 'update', '--dry-run')
    check_equal({row['outcome'] for row in report['rows']}, {'unchanged'}, report)


@test()
def a_table_becomes_a_workbook_that_imports_without_changes(env):
    _, client = start_server(env)
    env.ipam('network', 'add', '10.30.14.0/24', '-d', '=SUM(A1)', '--metadata', 'phone=+44 20 7946')
    table = ("\ufeffipam_type,cidr,vrf,description,phone,used,free\r\n"
             "network,10.30.14.0/24,default,'=SUM(A1),'+44 20 7946,0.4,253\r\n")
    path = '/export/xlsx?numbers=used&numbers=free&numbers=phone'
    body = client.request('POST', path, table.encode()).body
    check_equal(numbers_in(body), ['0.4', '253'], 'the number cells')
    with open(env.path('table.xlsx'), 'wb') as file:
        file.write(body)
    report = ipam_json(env, 'import', 'table.xlsx', '--on-conflict', 'update', '--dry-run')
    check_equal([row['outcome'] for row in report['rows']], ['unchanged'], report)
