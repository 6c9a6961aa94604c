"""Tests the references, DNS names and conditional writes of NetBox objects, and writable VRFs."""
import itertools
import json

from harness import check_equal, test
from harness.netbox import ADDRESSES, PREFIXES, VRFS, Netbox, column
from harness.servers import start_server
from netbox.steps import has, start


def number_of(response):
    return int(response.json()['id'].split('-')[1])


def create_labels(own):
    names = {'London': 'site', 'Paris': 'site', 'Acme': 'tenant', 'Users': 'role'}
    return [number_of(own.post('/labels', {'kind': kind, 'name': name}))
            for name, kind in names.items()]


@test()
def netbox_prefixes_refer_to_labels_and_vlans(env):
    own, box = start(env)
    london, paris, acme, users = create_labels(own)
    vlan = number_of(own.post('/vlans', {'group': 'London', 'vid': 120, 'name': 'office'}))
    made = box.post(PREFIXES, {'prefix': '10.0.0.0/16', 'scope_type': 'dcim.site', 'vlan': vlan,
                               'scope_id': london, 'tenant': {'slug': 'acme'}, 'role': users})
    has(made, scope_type='dcim.site', scope_id=london, site=made['scope'],
        custom_fields={'site': 'London', 'tenant': 'Acme', 'role': 'Users', 'vlan': '120'})
    has(made['tenant'], id=acme, name='Acme', url=f'{box.url}/tenancy/tenants/{acme}/')
    has(made['vlan'], id=vlan, vid=120, name='office')
    one = PREFIXES + '1/'
    has(box(200, 'PUT', one, made), custom_fields=made['custom_fields'])
    has(box(200, 'PATCH', one, {'site': paris}), scope_id=paris, vlan=made['vlan'])
    has(box(200, 'PUT', one, {**box.get(one), 'scope_id': london}), scope_id=london,
        vlan=made['vlan'])

    # Terraform removes the custom fields that its configuration does not have.
    has(box(200, 'PATCH', one, {'tenant': acme, 'vlan': vlan,
                                'custom_fields': {'tenant': None, 'vlan': None}}),
        tenant=made['tenant'], vlan=made['vlan'])
    # The custom fields `tenant` and `vlan` set the real fields only if the request does not contain
    # the real fields.
    copies = {'custom_fields': {'tenant': 'Acme', 'vlan': '120'}}
    has(box(200, 'PATCH', one, {'tenant': None, 'vlan': None, **copies}), tenant=None, vlan=None)
    has(box(200, 'PATCH', one, copies), tenant=made['tenant'], vlan=made['vlan'])

    has(box.post(one + 'available-prefixes/', {'prefix_length': 24}), scope=None, tenant=None)
    has(box.post(one + 'available-prefixes/', {'prefix_length': 24, 'site': paris, 'vlan': vlan}),
        scope_id=paris, vlan=made['vlan'])
    address = box.post(one + 'available-ips/', {'tenant': acme})
    has(address, tenant=made['tenant'])
    has(box(200, 'PATCH', f'{ADDRESSES}{address["id"]}/', {'tenant': None}), custom_fields={})
    for field, value in (('scope_type', 'dcim.region'), ('tenant', london), ('vlan', 99)):
        box.refuses(field, 'PATCH', one, {field: value})
    has(box(200, 'PATCH', one, {'site': paris, 'custom_fields': {'site': 'Rome'}}), scope_id=paris)
    cleared = dict.fromkeys(('scope_type', 'scope_id', 'tenant', 'role', 'vlan'))
    has(box(200, 'PUT', one, {**box.get(one), **cleared}), custom_fields={}, **cleared)


@test()
def netbox_references_hide_other_teams(env):
    _, own = start_server(env, '--auth', 'required')
    env.ipam('vrf', 'add', 'blue')
    editor, team = (
        Netbox(own.port, json.loads(env.ipam('token', 'create', *options, '--role', 'editor',
                                             '--output', 'json').stdout)['secret'])
        for options in (['e'], ['team', '--vrf', 'blue']))
    secret = editor.post(PREFIXES, {'prefix': '10.0.0.0/24', 'custom_fields': {
        'tenant': 'Secret', 'vlan': '7', 'vlan_name': 'secret'}})
    body = {'prefix': '10.0.0.0/24', 'vrf': 2}
    for field in ('tenant', 'vlan'):
        team.refuses(field, 'POST', PREFIXES, {**body, field: secret[field]['id']})
    editor.post(PREFIXES, {**body, 'vlan': secret['vlan']['id']})
    has(team.get(PREFIXES + '2/')['vlan'], vid=7, name='')
    team(403, 'PATCH', VRFS + '2/', {'name': 'red'})


@test()
def netbox_dns_names_come_back_unchanged(env):
    own, box = start(env)
    box.post(PREFIXES, {'prefix': '10.0.0.0/24'})
    has(box.post(ADDRESSES, {'address': '10.0.0.5/24', 'dns_name': '*.a.example'}),
        dns_name='*.a.example')
    for name in ('web.example.', '*.b.example.', '', 'db.example.', 'db.example'):
        has(box(200, 'PATCH', ADDRESSES + '1/', {'dns_name': name}), dns_name=name,
            custom_fields={})
    box(200, 'PATCH', ADDRESSES + '1/', {'dns_name': 'web.example.'})
    has(own.get('/allocations/alloc-1').json(), hostname='web.example')
    box.refuses('dns_name', 'PATCH', ADDRESSES + '1/', {'dns_name': 'a.*.example'})


@test()
def netbox_vrfs_are_writable(env):
    _, box = start(env)
    made = box.post(VRFS, {'name': 'red', 'enforce_unique': True, 'rd': None, 'tags': []})
    one = f'{VRFS}{made["id"]}/'
    has(box(200, 'PUT', one, {**made, 'description': 'lab'}), name='red', description='lab')
    for field, value in (('name', 'blue'), ('name', 'vrf-9'), ('rd', '65000:1'),
                         ('enforce_unique', False), ('custom_fields', {'a': 'b'})):
        box.refuses(field, 'PATCH', one, {field: value})
    box.post(PREFIXES, {'prefix': '10.0.0.0/24', 'vrf': 2})
    box(409, 'DELETE', VRFS + '2/')
    box(204, 'DELETE', one)
    for path in (one, VRFS + '1/'):
        box(404, 'DELETE', path)
    box(204, 'DELETE', VRFS, box.post(VRFS, [{'name': 'a'}, {'name': 'b'}]))
    check_equal(column(box.all(VRFS)), ['blue'], 'the remaining VRFs')


@test()
def netbox_writes_are_conditional_and_repeatable(env):
    _, box = start(env)
    for status, method in ((201, 'POST'), (200, 'PATCH'), (204, 'DELETE')):
        check_equal(box(status, method, ADDRESSES, []) or [], [], f'{method} of an empty array')
    box.post(PREFIXES, {'prefix': '10.0.0.0/24', 'tags': ['a', 'b']})
    one = PREFIXES + '1/'
    condition = {'If-Match': box.client.request('GET', one).headers['etag']}
    changed = box(200, 'PATCH', one, {'add_tags': ['c'], 'remove_tags': [{'slug': 'a'}]}, condition)
    check_equal(column(changed['tags']), ['b', 'c'], 'the tags')
    for method in ('PATCH', 'DELETE'):
        box(412, method, one, {}, condition)
    check_equal(set(changed) - set(box.get(one + '?omit=tags,vrf')), {'tags', 'vrf'}, 'omitted')

    retry = (201, 'POST', one + 'available-ips/',
             {'tags': ['new'], 'custom_fields': {'tenant': 'Acme'}}, {'Idempotency-Key': 'k'})
    first = box(*retry)
    check_equal(box(*retry), first, 'the response to a retry')
    box(200, 'PATCH', one, {'status': 'reserved'})
    check_equal(box(*retry), first, 'the response to a retry after the prefix has changed')
    box(204, 'DELETE', f'/ipam/ip-addresses/{first["id"]}/')
    check_equal(box(*retry), first, 'the response to a retry after its labels have ended')
    for path in ('available-ips/', 'available-prefixes/'):
        check_equal(box.get(one + path), [], f'{path} of a reserved prefix')


@test()
def netbox_options_offer_choices_that_are_accepted(env):
    """Ansible looks up a status or a role with OPTIONS before it sends one."""
    _, box = start(env)
    box.post(PREFIXES, {'prefix': '10.0.0.0/24'})
    numbers = itertools.count(1)
    for path, with_choices, new_object in (
            (PREFIXES, ['status'], lambda n: {'prefix': f'10.{n}.0.0/24'}),
            (ADDRESSES, ['role', 'status'], lambda n: {'address': f'10.0.0.{n}/24'}),
            ('/ipam/ip-ranges/', ['status'], lambda n: {'start_address': f'10.0.0.{2 * n}/24',
                                                        'end_address': f'10.0.0.{2 * n + 1}/24'}),
            ('/ipam/vlans/', ['status'], lambda n: {'vid': n, 'name': f'vlan-{n}'}),
            ('/dcim/sites/', ['status'], lambda n: {'name': f'site-{n}'}),
            ('/tenancy/tenants/', [], None), ('/ipam/roles/', [], None),
            ('/ipam/vlan-groups/', [], None), ('/extras/tags/', [], None)):
        fields = box(200, 'OPTIONS', path)['actions']['POST']
        check_equal(sorted(name for name in fields if fields[name]['choices']), with_choices,
                    f'the fields of {path} that have choices')
        for name, field in fields.items():
            for choice in field['choices']:
                made = box.post(path, {**new_object(next(numbers)), name: choice['value']})
                check_equal(made[name], {'value': choice['value'], 'label': choice['display_name']},
                            f'the {name} of {path}')
