"""Tests that an import stores a secret column only by choice, and masks it in its report."""
import json
from pathlib import Path

from harness import ROOT, Environment, check, check_equal, check_has, test
from harness.mock_netbox import TOKEN, NetboxWithFields, defined_fields
from harness.workbook_files import Pair, ods, xlsx
from imports.mock_phpipam import CODE, Phpipam, success
from imports.results import options_for
from imports.steps import UPDATE, Plan, import_bytes, preview, upload

FORMS = [('--output', form) for form in ('table', 'json', 'csv')]
KEEP = '--column', 'Password=metadata'
LATE = ''.join(f'10.7.{n // 200}.{n % 200 + 1},h{n},\n' for n in range(310))
FILES = {
    'SNMP Community': 'Hostname,IP Address,SNMP Community\nsw,10.0.0.2,hunter2\n',
    'root pw': 'Hostname;Where;root pw\nsw;10.0.0.3;hunter2\n',
    'MOT DE PASSE': 'Adresse IP\tMOT DE PASSE\n10.0.0.4\thunter2\n',
    'Admin pass': f'IP,Hostname,Admin pass\n{LATE}10.0.0.5,last,hunter2\n',
    'iLO': 'IP,Hostname,Password,,Rack\n,,Linux,iLO,\n10.0.0.6,a,,hunter2,R1\n',
    'column 3': 'IP,Password,\n10.0.0.10,,hunter2\n',
    'SNMP': f'IP,Hostname,SNMP\n{LATE}10.0.0.11,late,hunter2\n',
    'User/Pass': '| IP | User/Pass |\n|---|---|\n| 10.0.0.7 | hunter2 |\n',
    'Door PIN': 'Site,Door PIN\nLeeds,hunter2\n',
    'Root password': 'header-network,address*,netmask*,EA-Root password\n'
                     'network,10.8.0.0,255.255.255.0,hunter2\n',
    'apiKey': '{"ip":"10.0.0.8","apiKey":"hunter2"}\n',
    'AdminPW': json.dumps({'count': 1, 'results': [
        {'address': '10.0.0.9/24', 'custom_fields': {'AdminPW': 'hunter2'}}]}),
    'db-password': json.dumps({'Vpcs': [{'VpcId': 'a', 'CidrBlock': '10.26.0.0/21', 'Tags': [
        {'Key': 'db-password', 'Value': 'hunter2'}]}]})}


@test()
def a_secret_column_is_left_out_until_it_is_mapped(env: Environment) -> None:
    plan = Plan(env)
    common = '--create-subnets', '24', *UPDATE
    for heading, rows in FILES.items():
        stored = plan.export().count('hunter2')
        for form in FORMS:
            output = plan.load(rows, *common, '--strict', *form, code=1)
            check('hunter2' not in output and f'{heading}=metadata' in output, output)
        report = upload(plan.client, 'format=auto&on_conflict=update&create_subnets=24', rows)
        check_equal([(one['column'], one['remedy']['values']) for one in report['warnings']
                     if one.get('reason') == 'SECRET_COLUMN'],
                    [(heading, [f'{heading}=metadata'])], 'the warning')
        upload(plan.client, 'format=auto&on_conflict=update&strict=true', rows, 409)
        options = options_for(plan.load(rows, *common), 'is left out')
        output = plan.load(rows, *common, '--strict', '--column', f'{heading}=ignore')
        check('left out' not in output, output)
        check_equal(plan.export().count('hunter2'), stored, f'the secrets after {heading}')
        for dry_run in (('--dry-run',), ()):
            output = plan.load(rows, *common, '--strict', *options, *dry_run)
            check('hunter2' not in output and 'left out' not in output, output)
        plan.load(rows, *common, '--clear-empty')
        check_equal(plan.export().count('hunter2'), stored + 1, f'the stored {heading}')


@test()
def a_secret_column_gets_no_field_from_its_values_or_its_lower_heading(env: Environment) -> None:
    plan = Plan(env)
    for rows in ('Box,Where,WEP key\nap,10.0.0.2,aabbccddee77\n',
                 'IP,Hostname,Password,\n,,Notes,User\n10.0.0.3,a,hunter2,hunter2\n'):
        check_has(plan.load(rows, '--create-subnets', '24'), 'is left out')
    export = plan.export()
    check_has(export, '10.0.0.2', '10.0.0.3')
    check('hunter2' not in export and 'aa:bb' not in export and 'aabb' not in export, export)


@test()
def workbooks_lose_only_their_secret_columns(env: Environment) -> None:
    harmless = ['Turkey', 'Token Ring', 'Key contact', 'Pass/Fail', 'BGP Community']
    secret = ['Pwd.', 'root-pw', 'Community string', 'WLAN-Kennwort', 'Пароль', 'SSH\nkey']
    rows = [['Subnet', *harmless, *secret],
            ['10.1.0.0/24', *['kept'] * len(harmless), *['hunter2'] * len(secret)]]
    for book in (xlsx, ods):
        done, export = import_bytes(env, book({'Networks': rows}))
        check_equal((export.count('kept'), export.count('hunter2')), (len(harmless), 0), export)
        check_equal(done.stdout.count('is left out'), len(secret), done.stdout)


@test()
def a_secret_heading_covers_its_merged_columns_and_the_sheets_that_continue_it(
        env: Environment) -> None:
    first = [['IP', 'Hostname', 'Password', 'Rack'], ['10.0.0.2', 'kept1', 'hunter2', 'kept']]
    books: list[dict[str, list[list[str]]]] = [
        {'Hosts': [['', Pair('Passwords'), '', ''], ['IP', 'root', 'Router', 'Rack'],
                   ['10.0.0.2', 'hunter1', 'hunter2', 'kept']]},
        {'Hosts': [['IP', Pair('Password'), '', ''], ['10.0.0.2', 'hunter1', 'hunter2', 'kept']]},
        {'Hosts': [['Password policy'], ['IP', 'Rack'], ['10.0.0.2', 'kept']]},
        {'A': first, 'VLANs': [['VLAN', 'Name'], ['7', 'lab']],
         'B': [['10.0.0.3', 'kept2', 'hunter3', 'kept'], ['10.0.0.13', 'kept6']],
         'C': [['', '10.0.0.4', 'kept3', 'hunter4'], ['', '10.0.0.14', 'kept7']],
         'D': [['IP', 'Hostname', 'Room'], ['10.0.0.5', 'kept4', 'kept']],
         'E': [['10.0.0.6', 'kept5', 'kept'], ['10.0.0.16', 'kept8']]},
        {'A': first, 'B': [['', 'spare', 'hunter3'], ['10.0.0.3', 'kept2', 'hunter4'],
                           ['10.0.0.13', 'kept3', 'hunter5']]},
        {'Sites': [['', Pair('Passwords'), '', ''], ['Site', 'Alarm', 'Safe', 'City'],
                   ['Leeds', 'hunter1', 'hunter2', 'kept']]}]
    for number, sheets in enumerate(books):
        for book in (xlsx, ods):
            Path(env.path('book')).write_bytes(book(sheets))
            database = '--db', f'{book.__name__}{number}'
            options = 'import', 'book', '--create-subnets', '24', *database
            output = env.ipam(*options, '--dry-run').stdout + env.ipam(*options).stdout
            export = env.ipam('export', '--format', 'json', *database).stdout
            check('hunter' not in output + export, f'{sheets}: {output} {export}')
            check_equal(export.count('kept'), str(sheets).count('kept'), export)

    plan = Plan(env)
    Path(env.path('book')).write_bytes(xlsx(books[3]))
    check('hunter' not in json.dumps(preview(plan.client, xlsx(books[3]))), 'the preview')
    plan.run('import', 'book', *KEEP)
    check_equal(plan.export().count('"password":"hunter'), 3, 'one mapping for all sheets')


@test()
def a_secret_column_of_an_export_is_stored_only_if_its_key_is_in_use(env: Environment) -> None:
    plan = Plan(env)
    plan.run('vlan', 'add', '7', '--metadata', 'wifi key=a')
    plan.run('label', 'add', 'site', 'Leeds', '--metadata', 'PIN=a')
    plan.allocate(metadata={'psk': 'a'})
    header = 'cidr,ipam_type,Password,psk,wifi key,PIN,Rack\n'
    row = '10.{}.0.0/24,network,hunter2,kept,kept,kept,kept\n'
    check_has(plan.load(header + row.format(1)), '"Password" is left out', 'Password=metadata')
    report = upload(plan.client, 'format=csv', header + row.format(2))
    check_equal([one['column'] for one in report['warnings']], ['Password'], 'the warnings')
    check_equal((plan.export().count('kept'), plan.export().count('hunter2')), (8, 0), 'values')


@test()
def custom_fields_and_own_exports_keep_their_secrets(env: Environment) -> None:
    plan = Plan(env)
    plan.run('field', 'add', 'root_pw', '--for', 'allocation')
    plan.load('IP,Root PW,metadata.psk\n10.0.0.2,hunter1,hunter2\n', '--strict')
    for export in (plan.export('json'), plan.export('csv')):
        check_has(import_bytes(env, export.encode())[1], 'hunter1', 'hunter2')
    header, *rows = plan.export('csv').splitlines()
    added = '\n'.join([f'{header},Password', *(f'{row},hunter3' for row in rows)])
    check('hunter3' not in import_bytes(env, added.encode())[1], 'an added column is stored')


@test()
def secret_fields_of_netbox_and_phpipam_are_left_out_with_their_definitions(
        env: Environment) -> None:
    netbox = NetboxWithFields(env)
    text_field = next(one for one in netbox.fields.values() if one['type']['value'] == 'text')
    netbox.copy('extras/custom-fields', text_field['id'], 99, name='admin_password',
                object_types=['ipam.prefix'], default='hunter2')
    netbox.values['admin_password'] = 'hunter2'
    phpipam = Phpipam(env)
    phpipam.lists['subnets'][0]['custom_admin_password'] = 'hunter2'
    phpipam.definitions['subnets/custom_fields'] = success({'custom_admin_password': {
        'name': 'custom_admin_password', 'type': 'varchar(32)', 'Default': 'hunter2'}})
    for name, source, secret in (('netbox', netbox, TOKEN), ('phpipam', phpipam, CODE)):
        env.variables.update(IPAM_DB_PATH=env.path(name), IPAM_SOURCE_SECRET=secret)

        def run(*options: str, expect: int | None = None) -> str:
            done = source.run('--custom-fields', *options, expect=expect)
            check('hunter2' not in done.stdout + done.stderr, f'{name} prints the secret')
            return str(done.stdout + done.stderr)

        check_has(run('--strict', expect=1), '"admin_password" is left out')
        check_has(run('--column', 'rack=ignore', expect=1), 'no secret field "rack"')
        check_has(run('--column', 'admin_password=hostname', expect=1), 'metadata.KEY or ignore')
        for options in (('--dry-run',), (), ()):
            output = run(*options)
        check('admin_password' not in json.dumps(defined_fields(env)), 'the field is defined')
        check('hunter2' not in env.ipam('export').stdout, 'the value is stored')
        check('is left out, because it may' not in run('--column', 'admin_password=ignore'), name)
        run(*options_for(output, '"admin_password" is left out'))
        check('"admin_password" is left out' not in run(), 'a defined field is still reported')
        env.ipam('field', 'delete', 'admin_password')
        check('metadata.admin_password' not in run(), 'the source is said to lack the value')
        check_has(env.ipam('export').stdout, 'hunter2')


@test()
def a_secret_column_is_masked_in_every_field(env: Environment) -> None:
    plan = Plan(env)
    plan.run('network', 'add', '10.81.0.0/24')
    table = json.loads(Path(ROOT, 'tests/data/secret-columns.json').read_bytes())
    for case in table['cases']:
        Path(env.path('secrets.csv')).write_text('\n'.join(case['rows']))
        for field in case['fields']:
            options = [('--dry-run', '--on-conflict', 'skip', *form) for form in FORMS]
            for given in (*options, ('--dry-run',), ('--dry-run', '--strict')):
                done = env.ipam('import', 'secrets.csv', '--column', f'Password={field}', *given,
                                '--server', f'http://127.0.0.1:{plan.client.port}', expect=None)
                output = done.stdout + done.stderr
                check_has(output, 'Error: ' if done.returncode else 'Password')
                check(not any(secret in output.lower() for secret in table['secrets']),
                      f'{field} {given}: {output}')


@test()
def other_warnings_and_errors_do_not_displace_the_announcement(env: Environment) -> None:
    plan = Plan(env)
    check_has(plan.load('IP,PW\n10.5.0.1,hunter2\n', '--dry-run', code=1), 'PW=metadata')
    noisy = ''.join(f'10.0.0.{n},a,\n10.0.0.{n},b,\n' for n in range(1, 120))
    output = plan.load(f'IP,Hostname,PW\n{noisy}10.0.0.200,c,hunter2\n', '--on-conflict', 'skip')
    check_has(output, 'more than 100 warnings', 'PW=metadata')


@test()
def old_and_new_secrets_stay_out_of_changes_warnings_and_errors(env: Environment) -> None:
    plan = Plan(env)
    plan.run('field', 'add', 'pin', '--for', 'allocation', '--type', 'integer')
    plan.load('IP,Hostname,Password\n10.0.0.2,sw,hunter1\n', *KEEP)
    rows = 'IP,Hostname,Password,PIN\n10.0.0.2,sw,hunter2,\n10.0.0.3,ap,,"hunter""3"\n'
    for mode in ('update', 'skip'):
        for form in FORMS:
            for strict in ((), ('--strict',)):
                output = plan.load(rows, '--dry-run', '--on-conflict', mode, *form, *strict,
                                   *KEEP, code=len(strict))
                check('hunter' not in output, output)
                check_has(output, 'must be a whole number, not •••')
    check_has(plan.load(rows, '--dry-run', *UPDATE, *KEEP), 'metadata.password: ••• → •••')

    report = preview(plan.client, rows, 'on_conflict=update&column=Password=metadata')
    check_equal(report['rows'][0]['fields'], {'metadata.password': ['hunter1', 'hunter2']}, 'API')
    check_equal([(one['secret_keys'], one.get('suggest_ignore'))
                 for one in report['tables'][0]['columns'] if one.get('secret')],
                [(['metadata.password'], None), (['metadata.pin'], None)], 'the secret columns')
    warning, = (one for one in report['warnings'] if 'hunter' in one['detail'])
    check('hunter' not in warning['masked_detail'] + json.dumps(report['tables']), f'{report}')
