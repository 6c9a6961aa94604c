"""Tests custom fields in imports and exports, with the recorded definitions of both sources."""
import json
import pathlib
import re
import shlex

from harness import check, check_equal, check_has, test
from harness.mock_netbox import (ADDRESS_LIST, DEFINITIONS, PREFIX_LIST, NetboxWithFields,
                                 defined_fields, recorded_fields)
from harness.netbox import define_fields
from harness.servers import start_server
from imports.mock_phpipam import Phpipam
from imports.results import counts_of, exported, only_row


def run_suggested_commands(env, text):
    for command in re.findall(r'`ipam (field edit .*?)`', text):
        env.ipam(*shlex.split(command))


def check_second_run(env, source, *options):
    before = exported(env, *options), defined_fields(env, *options)
    for more in [], ['--custom-fields'], ['--custom-fields', '--dry-run']:
        report = source.report(*options, *more)
        check_equal((report['created'], report['updated'], report['only_in_ipam'],
                     [row for row in report.get('rows', []) if row['outcome'] != 'unchanged']),
                    (0, 0, [], []), f'a second run with {more}')
        check(not re.search('--custom-fields|--required', str(report['warnings'])), str(report))
    check_equal((exported(env, *options), defined_fields(env, *options)), before, 'the data')


@test()
def moved_fields_arrive_from_netbox(env):
    for version in '4.6.8', '3.7.8':
        source, db = NetboxWithFields(env, version), ('--db', version)
        source.page_size = 2
        source.lists[ADDRESS_LIST][6]['status'] = {'value': 'planned', 'label': 'Planned'}
        count = f'custom fields: 17 of {len(source.fields)}'
        check_has(source.run(*db, '--dry-run').stdout, 'field mtu', f'{count} would arrive')
        text = source.run(*db).stdout
        check_has(text, f'{count} arrived', '"cost" (decimal)', '"country"', 'several values',
                  '"owner", "mac", "site", "vlan", because ipam reserves')
        fields = defined_fields(env, *db)
        check_equal({one['key']: one['type'] for one in fields if one['type'] != 'text'},
                    {'status': 'choice', 'mtu': 'integer', 'monitored': 'boolean', 'review': 'date',
                     'environment': 'choice', 'stage': 'choice'}, 'the types')
        only_row(fields, key='status', kinds=['allocation'], column=True,
                 choices=['active', 'reserved', 'deprecated', 'dhcp', 'slaac', 'planned'])
        only_row(fields, key='environment', choices=['prod', 'test', 'dev'],
                 kinds=['network', 'allocation', 'reservation', 'vlan'])
        only_row(fields, key='ticket', label='Change ticket', description='Such as CHG0001234')
        only_row(fields, key='stage', kinds=['reservation'], default='prod', required=False)
        rows = exported(env, *db)
        check(all('stage' not in row.get('metadata', {}) for row in rows), 'a default was added')
        check_equal(only_row(rows, cidr='10.200.1.0/24')['metadata'], {
            **{key: value for key, value in source.values.items() if isinstance(value, str)},
            'notes': source.values['notes'].replace('\r', '')[:256], 'site': 'Leeds',
            'tenant': 'IT', 'cost': '12.5', 'mtu': '9000', 'monitored': 'false',
            'gateway': '10.200.1.1/24', 'dns_servers': '10.200.1.2/24;10.200.1.3/24',
            'options': '{"ntp":["10.200.1.2"],"name":"x","weight":0.5}',
            'zones': '["pci","dmz, outer"]'}, 'the values')
        run_suggested_commands(env, text)
        only_row(defined_fields(env, *db), key='stage', required=True)
        check_second_run(env, source, *db)


@test()
def moved_fields_stay_apart_from_built_in_ones(env):
    source = NetboxWithFields(env)
    selected = {'value': 'prod', 'label': 'Production'}  # as in NetBox 4.7
    source.lists[PREFIX_LIST][108] = {
        'id': 108, 'prefix': '10.200.1.0/24', 'status': 'active', 'custom_fields': {
            'type': 'Container', 'status': 'reserved', 'vlan': 7, 'environment': selected,
            'zones': [selected, selected], 'options': selected, 'cost': 0.00001}}
    source.copy(ADDRESS_LIST, 6, 90, address='10.200.1.5/24', status='active',
                custom_fields={'owner': 'Operations', 'status': 'active', 'role': 'vip'})
    source.copy(DEFINITIONS, 4, 90, name='status', type={'value': 'text'})
    source.lists['dcim/sites'][1]['latitude'] = 53.8
    check_has(source.run().stdout, '"status" becomes "custom_status"')
    rows = exported(env)
    only_row(rows, cidr='10.200.1.0/24', status=None, metadata={
        'type': 'Container', 'custom_status': 'reserved', 'custom_vlan': '7', 'environment': 'prod',
        'zones': 'prod;prod', 'options': '{"value":"prod","label":"Production"}',
        'cost': '0.00001'})
    only_row(rows, ip='10.200.1.5', owner=None, metadata={
        'owner': 'Operations', 'custom_status': 'active', 'custom_role': 'vip',
        'prefix_length': '24', 'status': 'active'})
    only_row(rows, key='custom_status', kinds=['network', 'allocation'])
    only_row([row.get('metadata', {}) for row in rows], latitude='53.8')


@test()
def moved_fields_need_the_option_once_there_are_networks(env):
    source = NetboxWithFields(env)
    env.ipam('network', 'add', '172.31.0.0/24', '--metadata', 'environment=lab')
    check_has(source.run().stdout, 'with --custom-fields', 'custom fields: 0 of 23')
    check_equal(defined_fields(env), [], 'the fields')
    check('"active"' not in env.ipam('export').stdout, 'the status active was stored')
    env.ipam('field', 'add', 'mtu', '--for', 'network')
    check_has(source.run('--custom-fields').stdout, 'custom fields: 16 of 23',
              '"environment" does not fit 1 of the objects; `ipam search invalid=environment`')
    source.choices[0] = {'id': 'a, "b"'}
    source.copy(DEFINITIONS, 4, 90, name='added', label='<b>\x1b' + 'ü' * 99, default='x')
    del source.lists[DEFINITIONS][source.fields['review']['id']]
    check_has(source.run().stdout, '"mtu", "environment", "stage", "added" are not imported')
    only_row(source.report('--custom-fields', '--dry-run')['rows'], object='field environment',
             outcome='update')
    source.run('--custom-fields')
    fields = defined_fields(env)
    only_row(fields, key='environment', choices=['prod', 'test', 'dev', 'a, "b"'])
    only_row(fields, key='added', label='<b> ' + 'ü' * 62, default='')
    only_row(fields, key='mtu', type='text')
    only_row(fields, key='review')
    env.ipam('import', '--custom-fields', 'plan.csv', expect=2)


@test()
def moved_fields_that_cannot_be_defined_keep_their_values(env):
    source = NetboxWithFields(env)
    source.page_size = 100

    def check_import(db, *phrases):
        check_has(source.run('--db', db).stdout, *phrases)
        rows = exported(env, '--db', db)
        check(all(row.get('key') != 'environment' for row in rows), 'the field was defined')
        only_row([only_row(rows, cidr='10.200.1.0/24')['metadata']], environment='prod')
        only_row(rows, key='status')

    for source.forbidden in 'custom-fields', 'choices':
        check_import(source.forbidden, f'{source.forbidden}/ returned status 403')
    source.forbidden = None
    source.choices += [{'id': f'choice {number}'} for number in range(1000)]
    for number in range(100, 120):
        source.copy(DEFINITIONS, 4, number, name=f'more{number}')
    check_import('limits', '256', '"more119", because a kind of object can have at most 24')


@test()
def moved_fields_arrive_from_phpipam(env):
    source, replies = Phpipam(env), recorded_fields('phpipam-1.8.2')
    source.definitions = {path.rstrip('/'): reply for path, reply in replies.items()}
    values = replies['subnets/8/'][1]['data']
    columns = replies['subnets/custom_fields/'][1]['data']
    source.copy('subnets', 20, id=60, subnet='10.60.0.0', **{key: values[key] for key in columns})
    source.copy('subnets', 20, id=61, subnet='10.61.0.0', custom_Review='0000-00-00')
    for name in 'custom_Environment', "custom_It's $HOME":
        replies['vlan/custom_fields/'][1]['data'][name] = {
            'name': name, 'type': r"enum('a\\b','(c)')", 'Null': 'NO'}
    text = source.run().stdout
    check_has(text, 'custom fields: 13 of 14 arrived', '"zones" (set)', 'subnets, row 61: ')
    fields = defined_fields(env)
    check_equal({one['key']: one['type'] for one in fields if one['kinds'] == ['network']},
                {**dict.fromkeys(('cost centre', 'notes', 'scanned', 'zones', 'circuit'), 'text'),
                 'mtu': 'integer', 'monitored': 'boolean', 'review': 'date',
                 'environment': 'choice'}, 'the types')
    only_row(fields, key='environment', label='Environment', description='Stage & use',
             choices=['prod', 'test, staging', "owner's lab", 'büro'], default='prod')
    only_row(fields, key='environment', choices=['a\\b', '(c)'])
    only_row(fields, key='status', choices=['In use', 'In repair'])
    only_row(fields, key='routed', kinds=['vlan'], default='true', required=False)
    only_row(fields, key='tag', kinds=['allocation'], column=True,
             choices=['Offline', 'Used', 'Reserved', 'DHCP', 'Planned'])
    metadata = [row.get('metadata', {}) for row in exported(env)]
    only_row(metadata, **{'cost centre': '00471'}, mtu='9000', monitored='false',
             review='2027-01-31', scanned='2026-12-01 10:00:00', environment='test, staging')
    only_row(metadata, review='0000-00-00', environment=None)
    run_suggested_commands(env, text)
    check_equal([one['key'] for one in defined_fields(env) if one['required']],
                ['environment', 'routed', 'environment', "it's $home"], 'the required fields')
    check_second_run(env, source)
    # This is how version 1.4.7 says that there are none.
    source.definitions['vlan/custom_fields'] = 200, *replies['vrf/custom_fields/'][1:]
    source.definitions['subnets/custom_fields'] = replies['sections/custom_fields/']
    report = source.report('--db', 'other')
    check_equal((counts_of(report)['custom fields'],
                 str(report['warnings']).count('without their definitions')), ((1, 2), 1), report)


def upload(own, query, text):
    return own.request('POST', f'/import?{query}', text.encode(), {'Content-Type': 'text/plain'})


@test()
def moved_fields_survive_a_json_export(env):
    _, own = start_server(env)
    own.post('/networks', {'cidr': '10.0.0.0/24', 'metadata': {'stage': 'old'}})
    header, network = env.ipam('export', '--format', 'csv').stdout.splitlines()
    table = f'{header},metadata.stage,metadata.large\n{network},old,\n'
    define_fields(own,
                  {'key': 'stage', 'choices': ['=1+1', 'a; "b"', 'none', 'prefix'], 'column': True,
                   'label': '<i>{}</i>', 'description': '-', 'default': 'none', 'required': True})
    at, before = str(defined_fields(env)[0]['revision']), exported(env)
    largest = {'type': 'field', 'key': 'large', 'kinds': ['vlan'],
               'choices': [f'{number:0256}' for number in range(256)]}
    check_equal(upload(own, '', json.dumps(largest, separators=(',', ':'))).json()['created'], 1,
                'the largest definition')
    check_equal(exported(env, '--at', at), before, 'an export of the past')
    check_equal(env.ipam('export', '--format', 'csv').stdout, table, 'the CSV export')
    check_equal(exported(env, '--network', '10.0.0.0/24'), before[1:], 'a partial export')
    for wrong in {'kinds': 'vlan'}, {'field_type': 'list'}, {'required': 1}, {'key': 'vlan'}:
        row = json.dumps({**largest, 'choices': ['a'], **wrong})
        check_equal(upload(own, '', row).status, 400, str(wrong))
    pathlib.Path(env.path('all.json')).write_bytes(own.get('/export').body)
    check_has(env.ipam('import', '--db', 'copy', 'all.json').stdout, '3 created', '"old"')
    check_has(env.ipam('import', '--db', 'copy', 'all.json', expect=1).stderr, '1 row cannot')
    for read in defined_fields, exported:
        check_equal([{**one, 'revision': 0} for one in read(env, '--db', 'copy')],
                    [{**one, 'revision': 0} for one in read(env)], 'the copy')


@test()
def moved_fields_are_found_by_their_labels_in_tables(env):
    _, own = start_server(env)
    own.post('/networks', {'cidr': '10.0.0.0/24'})
    define_fields(own, {'key': 'warranty', 'type': 'date', 'label': 'Expires'},
                  {'key': 'CostCenter'},
                  {'key': 'monitored', 'type': 'boolean', 'label': 'Überwacht'},
                  {'key': 'alias', 'label': 'Hostname'}, {'key': 'bmc', 'label': 'IP Address'},
                  {'key': 'uplink', 'label': 'Port', 'kinds': ['network']})
    header = 'IP Address,Hostname,Expires,costcenter,überwacht,Port\n'
    values = {'warranty': '2020-01-31', 'CostCenter': '007', 'monitored': 'true', 'port': '1'}
    file = pathlib.Path(env.path('hosts.csv'))
    file.write_bytes(f'{header}10.0.0.5,a,2020-01-31,007,Yes,1\n'.encode())
    check_has(env.ipam('import', 'hosts.csv').stdout, 'Expires=metadata.warranty')
    report = upload(own, 'format=csv', f'{header}10.0.0.6,b,2020-01-31,007,1,1\n'
                                       '10.0.0.7,c,soon,,,\n').json()
    check_equal([one['position'] for one in report['warnings']], [3], 'the warnings')
    rows = exported(env)
    for hostname, metadata in ('a', values), ('b', values), ('c', {'warranty': 'soon'}):
        only_row(rows, hostname=hostname, metadata=metadata, expires_at=None)
    file.write_bytes(f'{header}10.0.0.5,a,,007,No,1\n'.encode())
    env.ipam('import', 'hosts.csv', '--on-conflict', 'update', '--clear-empty',
             '--column', 'überwacht=ignore')
    del values['warranty']
    only_row(exported(env), hostname='a', metadata=values)
