"""Tests defined custom fields in the NetBox-compatible API."""
import json
import pathlib

from harness import ROOT, check, check_equal, test
from harness.netbox import ADDRESSES, PREFIXES, VRFS, column, define_fields
from harness.netbox_clients import need_ansible, run_playbook
from netbox.steps import has, start

TABLE = json.loads(pathlib.Path(ROOT, 'tests/data/field-values.json').read_bytes())
FIELDS = '/extras/custom-fields/'
OBJECTS = {PREFIXES: {'prefix': '10.0.0.0/24'}, ADDRESSES: {'address': '10.0.0.9/24'},
           '/ipam/ip-ranges/': {'start_address': '10.0.0.20/24', 'end_address': '10.0.0.29/24'},
           '/ipam/vlans/': {'vid': 10, 'name': 'ten'}}


@test()
def netbox_filters_fields_by_object_type_and_objects_by_a_list_of_ids(env):
    own, box = start(env)
    define_fields(own, {'key': 'claim', 'kinds': ['allocation']},
                  {'key': 'zone', 'kinds': ['network']})
    for kind, names in ('ipam.ipaddress', ['claim']), ('ipam.prefix', ['zone']), ('dcim.site', []):
        found = box.all(f'{FIELDS}?name=claim&name=zone&object_type={kind}&brief=1')
        check_equal([one['name'] for one in found], names, kind)
    ids = [box.post(PREFIXES, {'prefix': f'10.0.{number}.0/24'})['id'] for number in range(3)]
    found = box.all(f'{PREFIXES}?id__in={ids[0]}%2C{ids[2]}')
    check_equal([one['id'] for one in found], [ids[0], ids[2]], 'the prefixes')
    for query in 'id__in=', 'id__in=1,x', 'description__in=a,b':
        box(400, 'GET', f'{PREFIXES}?{query}')


@test()
def netbox_fields_have_their_types(env):
    own, box = start(env)
    old = {'rack_unit': '007', 'monitored': 'maybe', 'other': '1'}
    paths = [f'{path}{box.post(path, {**body, "custom_fields": old})["id"]}/'
             for path, body in OBJECTS.items()]
    define_fields(own, *TABLE['fields'])
    has(box.get(VRFS + '2/'), custom_fields={})
    for path in paths:
        shown = {'note': None, 'warranty': None, 'environment': None, **old}
        has(box(200, 'PUT', path, box.get(path)), custom_fields=shown)
        for one in TABLE['values']:
            key, stored = one['key'], one['stored']
            if stored is None:
                box.refuses('__all__', 'PATCH', path, {'custom_fields': {key: one['given']}}, key)
                continue
            typed = json.loads(stored) if key in ('rack_unit', 'monitored') else stored
            for given, expected in (one['given'], typed), (None, None), (typed, typed):
                value = box(200, 'PATCH', path, {'custom_fields': {key: given}})['custom_fields']
                check_equal(repr(value[key]), repr(expected), f'{key}={given!r} in {path}')
    for path in OBJECTS:
        for query, count in (('monitored=False', 1), ('monitored=0', 1), ('monitored=1', 0),
                             ('warranty__lte=1969-12-31', 1), ('warranty__lt=1969-12-31', 0),
                             ('warranty__gt=1969-02-01', 1), ('rack_unit__lt=-1', 1),
                             ('rack_unit__gte=-1', 0), ('rack_unit__ngte=-1', 1)):
            check_equal(len(box.all(f'{path}?cf_{query}')), count, f'{query} in {path}')
        box(400, 'GET', path + '?cf_warranty__lt=7')
    full = box.post(PREFIXES, {'prefix': '10.1.0.0/24',
                               'custom_fields': {f'key{n}': 'x' for n in range(32)}})
    check_equal(box(200, 'PUT', f'{PREFIXES}{full["id"]}/', full), full, '32 values and the nulls')


@test()
def netbox_fields_are_listed_with_their_ids(env):
    own, box = start(env)
    first = (201, 'POST', PREFIXES,
             {**OBJECTS[PREFIXES], 'custom_fields': {'mtu': 9000, 'other': 'x'}},
             {'Idempotency-Key': 'first'})
    made = box(*first)
    before = {one['name']: one for one in box.all(FIELDS)}
    define_fields(own, {'key': 'mtu', 'type': 'integer', 'default': '1500', 'label': '<b>MTU</b>',
                        'required': True, 'kinds': ['network', 'vlan']},
                  {'key': 'unused', 'choices': ['a'], 'kinds': ['vlan']},
                  {'key': 'status', 'choices': ['active', 'reserved'], 'kinds': ['allocation']},
                  {'key': 'hostname', 'required': True, 'kinds': ['allocation']})
    after = {one['name']: one for one in box.all(FIELDS)}
    has(after.pop('unused'), type={'value': 'select', 'label': 'Selection'}, default=None)
    check_equal(box.get(f'{FIELDS}{before.pop("mtu")["id"]}/'), after['mtu'], 'the field by its ID')
    has(after.pop('mtu'), object_types=['ipam.prefix', 'ipam.vlan'], data_type='integer',
        default=1500, required=True, label='<b>MTU</b>')
    check_equal(list(after.items()), list(before.items()), 'the undefined keys')
    box(405, 'POST', FIELDS, {'name': 'new'})
    has(box.post(ADDRESSES, {**OBJECTS[ADDRESSES], 'status': 'reserved', 'dns_name': 'a'}),
        status={'value': 'reserved', 'label': 'Reserved'}, custom_fields={})
    second = (201, 'POST', PREFIXES, {'prefix': '10.1.0.0/24'}, {'Idempotency-Key': 'second'})
    has(box(*second), custom_fields={'mtu': 1500})
    check_equal(box(*first), made, 'a retry after the definition')
    env.ipam('field', 'edit', 'mtu', '--type', 'text')
    has(box(*second), custom_fields={'mtu': 1500})


@test()
def netbox_fields_are_required_of_every_new_object(env):
    own, box = start(env)
    define_fields(own, {'key': 'stage', 'choices': ['prod'], 'required': True})
    group = box.post('/ipam/vlan-groups/', {'name': 'core', 'slug': 'core'})['id']
    for path, body in {**OBJECTS, PREFIXES + '1/available-ips/': {},
                       PREFIXES + '1/available-prefixes/': {'prefix_length': 28},
                       '/ipam/ip-ranges/1/available-ips/': {},
                       f'/ipam/vlan-groups/{group}/available-vlans/': {'name': 'next'}}.items():
        box.refuses('__all__', 'POST', path, body, 'stage')
        complete = {**body, 'custom_fields': {'stage': 'PROD'}}
        if 'available' in path:
            errors = box(400, 'POST', path, [complete, body])
            check(not errors[0] and '__all__' in errors[1], f'{path}: {errors}')
        has(box.post(path, complete), custom_fields={'stage': 'prod'})
    box.refuses('__all__', 'PATCH', PREFIXES + '1/', {'custom_fields': {'stage': None}}, 'stage')


@test()
def netbox_fields_add_statuses_and_defaults(env):
    own, box = start(env)
    define_fields(own, {'key': 'units', 'type': 'integer', 'default': '1'},
                  {'key': 'status', 'choices': ['active', 'reserved', 'planned'],
                   'default': 'reserved', 'required': True, 'kinds': ['allocation', 'reservation']})
    for path, body in OBJECTS.items():
        has(box.post(path, {**body, 'status': 'active', 'custom_fields': {'units': None}}),
            status={'value': 'active', 'label': 'Active'}, custom_fields={'units': None})
    for status in 'planned', 'reserved', 'active':
        shown = box(200, 'PATCH', ADDRESSES + '1/', {'status': status})
        check_equal((shown['status']['value'], shown['custom_fields']), (status, {'units': None}),
                    'the status')
        check_equal([box.all(f'{ADDRESSES}?{name}={status}') for name in ('status', 'status__n')],
                    [[shown], []], 'the filters')
    box.refuses('status', 'PATCH', ADDRESSES + '1/', {'status': 'other'}, 'planned')
    box(400, 'GET', ADDRESSES + '?status=other')


@test(600)
def netbox_fields_let_ansible_repeat_an_integer_and_a_boolean(env):
    need_ansible(env)
    own, box = start(env)
    define_fields(own, *TABLE['fields'])
    check_equal([run_playbook(env, 'fields.yml', own.port) for _ in range(2)], [2, 0],
                'the tasks that changed something in each run')
    check_equal([(one['rack_unit'], one['monitored'])
                 for one in column(box.all(PREFIXES) + box.all(ADDRESSES), 'custom_fields')],
                [(42, True), (0, False)], 'the values')
