"""Tests the definitions of custom fields, and their rules on every path that writes a value."""
import http.client
import json
import pathlib

from api.field_steps import HOST, KINDS, define, patch, refused, undo, values_in, with_network
from harness import ROOT, Client, check, check_equal, check_has, test
from harness.cni_runtime import Runtime
from harness.commands import complains, ipam_line
from harness.servers import start_server
from harness.terminal import terminal_output

CREATIONS = (('/networks', {'cidr': '10.1.0.0/24'}), ('/allocations', HOST), ('/vlans', {}),
             ('/networks/net-1/reservations', {'start': '10.0.0.200'}),
             ('/networks/net-1/subnets', {'prefix_length': 24, 'count': 2}),
             ('/allocations', {**HOST, 'count': 2, 'contiguous': False}))


@test()
def field_values_agree_on_every_interface(env):
    table = json.loads(pathlib.Path(ROOT, 'tests/data/field-values.json').read_text('utf-8'))
    client = with_network(env)
    netbox = Client(client.port, root='/api/ipam')
    client.post('/allocations', HOST)
    for field in table['fields']:
        client.post('/custom-fields', {**field, 'kinds': KINDS})
    path = '/allocations/alloc-1'
    ways = {
        'native API': lambda given: client.request('PATCH', path, {'metadata': given}).status,
        'NetBox API': lambda given: netbox.request(
            'PATCH', '/ip-addresses/1/', {'custom_fields': given}).status,
        'transaction': lambda given: client.request('POST', '/transactions', {'operations': [
            {'op': 'allocation.update', 'id': 'alloc-1', 'metadata': given}]}).status,
        'bulk change': lambda given: client.request('POST', '/bulk', {
            'op': 'allocation.update', 'where': HOST, 'set': {'metadata': given}}).status,
        'CLI': lambda given: [200, 400][env.ipam(
            'allocation', 'edit', 'alloc-1', '--metadata', '='.join(*given.items()),
            expect=None).returncode]}
    for row in table['values']:
        for name, write in ways.items():
            patch(client, path, metadata=None)
            status = write({row['key']: row['given']})
            check_equal((status, values_in(client.get(path)).get(row['key'])),
                        (200 if row['stored'] else 400, row['stored']), f'{row} by the {name}')


@test()
def field_rules_apply_to_new_objects(env):
    client = with_network(env)
    define(client, required=True)
    for path, body in CREATIONS:
        for more in ({}, {'dry_run': True}, {'metadata': {'stage': ' '}}):
            refused(client, 'POST', path, {**body, **more})
        problem = refused(client, 'POST', path, {**body, 'metadata': {'stage': 'live'}})
        check('"stage" must be "prod" or "test", not "live"' in problem['detail'], problem)
        preview = client.post(path, {**body, 'metadata': {'stage': 'TEST'}, 'dry_run': True}, 200)
        check_equal(values_in(preview), {'stage': 'test'}, path)
    create = {'op': 'allocation.create', **HOST}
    operations = [{**create, 'metadata': {'stage': 'prod'}}, create]
    check_equal(refused(client, 'POST', '/transactions', {'operations': operations})['operation'],
                1, 'the failed operation')
    first = client.request('POST', '/allocations', HOST, {'Idempotency-Key': 'one'})
    patch(client, '/custom-fields/field-1', default='PROD')
    retry = client.request('POST', '/allocations', HOST, {'Idempotency-Key': 'one'})
    check_equal((retry.status, retry.body), (400, first.body), 'the retry')
    for path, body in CREATIONS:
        check_equal(values_in(client.post(path, body)), {'stage': 'prod'}, path)
    full = {f'key{number}': 'x' for number in range(32)}
    for given in (full, {'stage': ''}):
        refused(client, 'POST', '/allocations', {**HOST, 'metadata': given})
    patch(client, '/custom-fields/field-1', required=False)
    for given, stored in ((full, full), ({'stage': ''}, {})):
        check_equal(values_in(client.post('/allocations', {**HOST, 'metadata': given})), stored,
                    'the values without a default')
    define(client, key='tier', required=True, default='test')
    del full['key0']
    check_equal(values_in(client.post('/allocations', {**HOST, 'metadata': full})),
                {**full, 'tier': 'test'}, 'the values with room for one default')
    problem = refused(client, 'POST', '/allocations', {**HOST, 'metadata': {'tier': 1}}, 'metadata')
    check('"tier"' in problem['detail'], problem)


@test()
def field_rules_leave_old_objects_usable(env):
    client = with_network(env, gateway='10.0.9.1', metadata={'site': 'Leeds', 'stage': 'live'})
    for name, values in (('a', {}), ('b', {'stage': 'Prod'}), ('', {'stage': 'live'})):
        client.post('/allocations', {**HOST, 'hostname': name, 'ttl': 600, 'metadata': values})
    subnet = {'prefix_length': 24, 'description': 'lab', 'reuse': True}
    client.post('/networks/net-1/subnets', subnet)
    define(client, required=True)
    patch(client, '/allocations/alloc-1', description='edited', metadata=None)
    kept = patch(client, '/allocations/alloc-2', metadata={'stage': 'Prod', 'rack': '7'})
    check_equal(values_in(kept)['stage'], 'Prod', 'the unchanged value')
    for values in (None, {'stage': None}, {'stage': ''}, {'stage': 'other'}):
        refused(client, 'PATCH', '/allocations/alloc-3', {'metadata': values})
    undo(client, patch(client, '/allocations/alloc-3', metadata={'stage': 'test'}))
    client.post('/allocations', {**HOST, 'hostname': 'a', 'reuse': True}, 200)
    client.post('/networks/net-1/subnets', subnet, 200)
    client.post('/allocations/alloc-1/renew', {'ttl': 900}, 200)
    for other in ({'hostname': 'new'}, {'count': 2}, {'description': ''}, {'owner': 'ops'}):
        refused(client, 'POST', '/transactions', {'operations': [
            {'op': 'allocation.release', 'id': 'alloc-1'},
            {'op': 'allocation.create', **HOST, 'hostname': 'a', 'description': 'edited',
             **other}]})
    undo(client, client.request('POST', '/allocations/alloc-1/release'))
    client.post('/bulk', {'op': 'allocation.move', 'where': HOST, 'network_id': 'net-2'}, 200)
    check_equal([one.get('metadata', {}).get('stage') for one in client.get('/allocations').json()],
                [None, 'Prod', 'live'], 'the values of the moved hosts')
    for line in ('network split net-2 --prefix-length 25', 'network merge net-3 net-4',
                 'label rename site Leeds York',
                 'network add 10.0.9.0/24 --metadata stage=prod,vlan=7'):
        ipam_line(env, line)
    check_has(ipam_line(env, 'reservation list 10.0.9.0/24').stdout, '10.0.9.1')
    client.post('/observations', {'hosts': [{'ip': '10.0.9.7', 'mac': '02:00:00:00:00:07'},
                                            {'ip': '10.0.9.8'}]}, 200)
    refused(client, 'POST', '/allocations', {'cidr': '10.0.9.0/24', 'ip': '10.0.9.7'})
    Client(client.port, root='/api/ipam').post('/ip-addresses/', {'address': '10.0.9.8/24'}, 400)
    complains(ipam_line(env, 'adopt 10.0.9.7 --metadata stage=live', expect=None), 1, 'not "live"')
    complains(ipam_line(env, 'allocate 10.0.9.8 -H srv', expect=None), 1, 'is required')
    adopted = ipam_line(env, 'adopt 10.0.9.0/24 --all')
    check_has(adopted.stdout, 'Adopted 2 hosts')
    check_equal(adopted.stderr, '', 'the warnings of a stated adoption')
    Runtime(env, [client.port], ['10.0.9.0/24']).add('pod')
    check_equal(client.get('/custom-fields/field-1/invalid').json()['counts'],
                {'network': 2, 'allocation': 5, 'reservation': 0, 'vlan': 0}, 'the counts')


@test()
def field_rules_can_require_built_in_fields(env):
    client = with_network(env, metadata={'site': 'Leeds'})
    client.post('/networks', {'cidr': '10.2.0.0/24'})
    define(client, key='site', choices=[], required=True)
    client.post('/networks/net-1/subnets', {'prefix_length': 24})
    refused(client, 'POST', '/allocations', {'network_id': 'net-2'}, 'metadata.site')
    refused(client, 'PATCH', '/networks/net-1', {'metadata': None}, 'metadata.site')
    body = dict(HOST)
    for key, value in (('hostname', 'web'), ('owner', 'ops'), ('description', 'Shop'),
                       ('mac', '02:00:00:00:00:01')):
        define(client, key=key, kinds=['allocation'], choices=[], required=True)
        name = 'metadata.mac' if key == 'mac' else key
        refused(client, 'POST', '/allocations', body, name)
        body[key] = value
        host = client.post('/allocations', body).json()
        refused(client, 'PATCH', f'/allocations/{host["id"]}', {key: None}, name)
    client.post('/allocations', {**body, 'mac': None, 'count': 4})
    client.post('/allocations', {**body, 'owner': None, 'metadata': {'owner': 'ops'}})
    check_equal(define(client, key='name').headers['x-ipam-warning-reason'], '0=BUILT_IN_NAME',
                'the warning')
    define(client, key='description', kinds=['reservation'], choices=[], required=True)
    refused(client, 'POST', '/networks/net-1/reservations', {'start': '10.0.5.5'}, 'reason')


@test()
def field_rules_only_warn_in_imports(env):
    client = with_network(env)
    define(client, required=True, default='test')
    pathlib.Path(env.path('hosts.csv')).write_text(
        'ip,metadata.stage\n10.0.0.1,PROD\n10.0.0.2,live\n10.0.0.3,\n')
    done = ipam_line(env, 'import hosts.csv')
    for text in ('not "live"', 'is required'):
        check(text in done.stdout + done.stderr, done)
    hosts = client.get('/allocations').json()
    check_equal([one.get('metadata') for one in hosts],
                [{'stage': 'prod'}, {'stage': 'live'}, None], 'the values')
    ipam_line(env, 'import hosts.csv --on-conflict update')
    check_equal(client.get('/allocations').json(), hosts, 'the hosts after a second import')


@test()
def field_definitions_are_checked(env):
    client = with_network(env)
    invalid = {'key': ['', 'a=b', ' a', 'x' * 65, 'vlan', 'prefix_length', 'dhcp.dns', 'pod',
                       'field-1', 'metadata.a'],
               'kinds': [None, [], ['vrf'], ['network', 'host'], 'network'], 'type': ['float'],
               'choices': [['a', 'A'], [''], ['a\n'], ['x' * 257], list(map(str, range(257))), [1]],
               'label': ['a\nb'], 'required': ['yes']}
    cases = [({name: value}, name) for name, values in invalid.items() for value in values]
    for members, name in (*cases, ({'type': 'choice'}, 'choices'), ({'key': 'mac'}, 'kinds'),
                          ({'type': 'date', 'choices': ['a']}, 'choices'),
                          ({'type': 'date', 'default': 'today'}, 'default'),
                          ({'key': 'site', 'default': 'Leeds'}, 'default')):
        refused(client, 'POST', '/custom-fields', {'key': 'a', 'kinds': KINDS, **members}, name)
    define(client, kinds=['vlan'], default='test')
    define(client, kinds=['network'])
    refused(client, 'PATCH', '/custom-fields/field-1', {'choices': ['prod']}, 'default')
    check_equal(patch(client, '/custom-fields/field-1', type='text').json()['choices'], [],
                'the choices of a text field')
    complains(ipam_line(env, 'field delete stage', expect=None), 1, 'field-1 (vlan) or field-2')
    for number in range(23):
        define(client, key=f'key{number}', kinds=['vlan'])
    for method, path, body, reason in (
            ('PATCH', '/field-2', {'kinds': KINDS}, 'CUSTOM_FIELD_EXISTS'),
            ('POST', '', {'key': 'more', 'kinds': KINDS}, 'TOO_MANY_CUSTOM_FIELDS'),
            ('DELETE', '/field-99', None, 'CUSTOM_FIELD_NOT_FOUND'),
            ('GET', '/stage/invalid', None, 'CUSTOM_FIELD_NOT_FOUND'),
            ('GET', '?for=vrf', None, 'INVALID_PARAMETER')):
        check_equal(client.request(method, '/custom-fields' + path, body).reason(), reason, path)


@test()
def field_definitions_have_history_undo_and_backups(env):
    client = with_network(env, metadata={'stage': 'live'})
    first = define(client, label='<Stage>')
    edit = patch(client, first.headers['location'].removeprefix('/api/v1'), required=True)
    patch(client, '/custom-fields/field-1', column=True)
    undo(client, edit)
    now = client.get('/custom-fields/field-1').json()
    check_equal((now['required'], now['column']), (False, True), 'the flags after the undo')
    check_has(ipam_line(env, 'history').stdout, 'field stage')
    deletion = client.delete('/custom-fields/field-1')
    rival = define(client)
    undo(client, deletion, 409)
    undo(client, rival)
    undo(client, deletion)
    ipam_line(env, 'backup saved.db')
    ipam_line(env, 'restore saved.db --data-dir restored')
    server, _ = start_server(env, '--db', 'restored')
    server.stop()
    _, restored = start_server(env, '--db', 'restored')
    for path in ('/custom-fields', '/networks'):
        check_equal(restored.get(path).json(), client.get(path).json(), path)
    check_equal(restored.get(f'/custom-fields?at={first.json()["revision"]}').json(),
                [first.json()], 'the first definition')
    refused(restored, 'POST', '/allocations', {**HOST, 'metadata': {'stage': 'live'}})
    check(define(restored, key='new').json()['id'] != define(client, key='lost').json()['id'],
          'the restored database used an id again')
    check(restored.get('/audit/verify').json()['intact'], 'the restored state is not intact')


@test()
def field_definitions_are_read_only_for_limited_tokens(env):
    client = start_server(env, '--auth', 'required')[1]
    for line in ('network add 10.0.0.0/24', 'vrf add blue', 'vlan add 8', 'vlan add 9',
                 'network add 10.0.0.0/24 --vrf blue --metadata vlan=8'):
        ipam_line(env, line)
    token = json.loads(ipam_line(env,
                                 'token create team --role editor --vrf blue --output json').stdout)
    headers = {'Authorization': 'Bearer ' + token['secret']}
    streams = {}
    for query, text in (('', b'custom_field_put'), ('?view=touched', b'"plan":true')):
        connection = http.client.HTTPConnection('127.0.0.1', client.port, timeout=60)
        env.closers.append(connection.close)
        connection.request('GET', '/api/v1/watch' + query, headers=headers)
        streams[text] = connection.getresponse()
    ipam_line(env, 'field add stage --for network,allocation,vlan --required')
    for text, stream in streams.items():
        check(any(text in line for line in stream), f'the watch ended without {text}')

    def send(method, path, body=None):
        return client.request(method, path, body, headers)
    check_equal(send('GET', '/custom-fields').json(),
                [send('GET', '/custom-fields/field-1').json()], 'the fields')
    check_equal(send('GET', '/custom-fields/field-1/invalid').json()['counts'],
                {'network': 1, 'allocation': 0, 'vlan': 1}, 'the counts in the own VRF')
    deletion = {'operations': [{'op': 'custom_field.delete', 'id': 'field-1'}]}
    check_equal([send(*one).status for one in (
        ('DELETE', '/custom-fields/field-1'), ('POST', '/transactions', deletion),
        ('POST', '/allocations', HOST), ('POST', '/allocations', {'network_id': 'net-2'}))],
        [403, 403, 404, 400], 'the statuses')


@test()
def field_definitions_count_what_one_bulk_change_repairs(env):
    client = with_network(env)
    for value in ('live', 'prod', 'Prod'):
        client.post('/allocations', {**HOST, 'count': 700, 'contiguous': False,
                                     'metadata': {'stage': value}})
    for option in ('--dry-run', ''):
        done = ipam_line(env, f'field add stage --for network,allocation --choices prod --required '
                              f'{option}')
        for text in ('1 network and 1400 allocations', 'invalid=stage', 'scripts'):
            check(text in done.stderr, done.stderr)
    check_has(ipam_line(env, 'field show stage').stdout, 'do not fit: 1401')
    for noun in ('allocation', 'network'):
        ipam_line(env, f'{noun} edit --where invalid=stage --metadata stage=prod --yes')
    check('Warning' not in ipam_line(env, 'field edit stage --label Stage').stderr,
          'a warning remains')


@test()
def field_columns_appear_only_on_a_terminal(env):
    ipam_line(env, 'network add 10.0.0.0/24 --metadata risk=low')
    for line in ('allocate net-1', 'vlan add 7', 'reservation add net-1 10.0.0.9'):
        ipam_line(env, line + ' --metadata risk=high')
    ipam_line(env, 'allocate net-1 --metadata risk=low')
    lists = ('list', 'network list', 'vlan list', 'reservation list net-1')
    before = [ipam_line(env, line).stdout for line in lists]
    added = ipam_line(env,
                      f"field add risk --for {','.join(KINDS)} --choices 'low, \"so, so\",high' "
                      "--label 'Risk level' --column --output json")
    check_equal(json.loads(added.stdout)['choices'], ['low', 'so, so', 'high'], 'the choices')
    check_equal([ipam_line(env, line).stdout for line in lists], before, 'the lists in a pipe')
    for line in (*lists, 'allocation show alloc-1', 'network show net-1', 'address show 10.0.0.1'):
        check('Risk level' in terminal_output(env, line.split(), 160), line)
    check_equal(ipam_line(env, 'list --sort risk --columns risk').stdout.split(),
                ['risk', 'low', 'high'], 'the order of the choices')
    ipam_line(env, 'field edit risk --no-column --required')
    check('Risk level' not in terminal_output(env, ['list'], 160), 'the column remains')
    complains(ipam_line(env, 'allocate net-1', expect=None), 1, '--metadata risk=VALUE')
    for line in ('field add a', 'field edit risk', 'field edit risk --required --optional'):
        ipam_line(env, line, expect=2)
    ipam_line(env, 'field delete risk')
    ipam_line(env, 'allocate net-1')


@test()
def field_definitions_warn_of_a_similar_key(env):
    client = with_network(env, metadata={'cost center': '4100', 'rack': '7'})
    client.post('/vlans', {'metadata': {'Contact': 'ops'}})
    check_equal(ipam_line(env, 'field add rack --for network').stderr, '', 'the same key')
    for line, key in (('cost_center --for network --dry-run', 'cost center'),
                      ('contact --for vlan', 'Contact'), ('Rack --for allocation', 'rack')):
        complains(ipam_line(env, f'field add {line}'), 0, f"The similar key '{key}' is in use")
