"""Tests what clients rely on after a move from NetBox: masks, populated ranges and filters."""
import json

from harness import check_equal, test
from harness.netbox import ADDRESSES, PREFIXES, RANGES, TENANTS, VLANS, VRFS, Netbox, column
from harness.servers import start_server
from netbox.steps import RECORDING, has, start

POOL = {'start_address': '10.0.0.100/24', 'end_address': '10.0.0.109/24'}


@test()
def netbox_masks_survive_changes_of_prefixes(env):
    _, box = start(env)
    box.post(PREFIXES, [{'prefix': '10.0.0.0/24'}, {'prefix': '10.0.0.0/16'}])
    box.post(RANGES, POOL)
    box.post(ADDRESSES, [{'address': '10.0.0.20/24'}, {'address': '10.0.0.21'}])
    for path in (PREFIXES, RANGES):
        box.post(path + '1/available-ips/', {})
    for request, length in (((204, 'DELETE', PREFIXES + '1/'), 16),
                            ((201, 'POST', PREFIXES, {'prefix': '10.0.0.0/25'}), 25)):
        box(*request)
        check_equal(column(box.all(ADDRESSES)),
                    ['10.0.0.1/24', '10.0.0.20/24', f'10.0.0.21/{length}', '10.0.0.100/24'],
                    f'the addresses in a /{length}')
        has(box.get(RANGES + '1/'), custom_fields={}, **POOL)
    for fields in ({'prefix_length': 'long'}, {f'key{number}': 'x' for number in range(32)}):
        has(box.post(PREFIXES + '3/available-ips/', {'custom_fields': fields}),
            custom_fields=fields)


def check_imported_masks_and_ranges(env, *files):
    _, own = start_server(env, '--netbox-strict')
    for name in files:
        env.ipam('import', str(RECORDING.parent / name))
    box = Netbox(own.port)
    box.post(PREFIXES, {'prefix': '10.20.1.8/29'})
    check_equal(column(box.all(ADDRESSES + '?address=10.20.1.10')), ['10.20.1.10/24'], 'the mask')
    pool, rigs = box.all(RANGES)
    has(pool, mark_populated=True, mark_utilized=True, custom_fields={})
    box.refuses('address', 'POST', ADDRESSES, {'address': '10.20.1.177/24'}, 'populated')
    box(409, 'POST', f'{RANGES}{pool["id"]}/available-ips/', {})
    box.post(PREFIXES, {'prefix': '192.168.0.48/28', 'vrf': {'name': 'blue'}})
    has(box.get(f'{RANGES}{rigs["id"]}/'), start_address='192.168.0.50/24', mark_populated=False)
    check_equal(column(box.all(RANGES + '?vrf=65000:10'), 'id'), [rigs['id']], 'the ranges of blue')


@test()
def netbox_masks_and_populated_ranges_arrive_from_json(env):
    check_imported_masks_and_ranges(env, 'rest.json')


@test()
def netbox_masks_and_populated_ranges_arrive_from_csv(env):
    check_imported_masks_and_ranges(env, *(f'csv-all/{name}.csv' for name in (
        '1-vrfs', '4-aggregates', '5-prefixes', '6-ip-ranges', '7-ip-addresses')))


@test()
def netbox_filters_find_imported_vrfs_and_refuse_unknown_names(env):
    own, box = start(env, '--netbox-strict')
    owners = {'tenant': {'name': 'Acme Ltd', 'slug': 'acme'},
              'tags': [{'name': 'Web Tier', 'slug': 'web'}]}
    vrf = {'name': 'red', 'rd': '65000:10', 'description': 'Lab', **owners}
    own.post('/import?format=netbox', [vrf, {'prefix': '10.0.0.0/24', 'vrf': vrf, **owners}], 200)
    tenant, = box.all(TENANTS)
    has(tenant, vrf_count=1)
    has(box.post(ADDRESSES, {'address': '10.0.0.1/24', 'vrf': {'rd': '65000:10'}})['vrf'],
        name='red')
    has(box.all(VRFS + '?name=red')[0], ipaddress_count=1)
    for query, names in (('rd=65000:10', ['red']), ('rd=65000:1', []), ('tag=web', ['red']),
                         (f'tenant_id={tenant["id"]}', ['red']), ('tenant__n=acme', ['blue'])):
        check_equal(column(box.all(f'{VRFS}?{query}')), names, query)
    for query, count in (('vrf=65000:10', 1), ('vrf__n=65000:10', 0), ('vrf=null&vrf=red', 1),
                         ('site=null', 1), ('format=json&exclude=config_context', 1)):
        check_equal(len(box.all(f'{PREFIXES}?{query}')), count, query)
    for name in ('vrf', 'present_in_vrf', 'site', 'tenant__n', 'role', 'tag', 'format'):
        check_equal(list(box(400, 'GET', f'{PREFIXES}?{name}=unknown')), ['detail'], name)
    box(400, 'GET', VLANS + '?group=unknown')
    box.post(PREFIXES + '?format=json', {'prefix': '10.1.0.0/24'})


@test()
def netbox_strict_filters_refuse_unknown_ids(env):
    _, own = start_server(env, '--netbox-strict')
    env.ipam('import', str(RECORDING.parent / 'rest.json'))
    box = Netbox(own.port)
    tenant = box.all(TENANTS)[0]['id']
    for query in ('tenant_id=3', 'site_id__n=99', 'role_id=3', 'tag_id=99', 'site_id=1000000',
                  'vrf_id=1', 'vrf_id=2&vrf_id=99', 'present_in_vrf_id=99', 'vlan_id=99'):
        box(400, 'GET', f'{PREFIXES}?{query}')
    box(400, 'GET', VLANS + '?group_id=3')
    for query in ('tenant_id=null', f'tenant_id={tenant}', 'vrf_id=null', 'vrf_id=2',
                  'vrf_id__lt=99', 'vlan_id=1', 'id=99'):
        box.get(f'{PREFIXES}?{query}')


@test()
def netbox_filters_and_ranges_hide_other_vrfs(env):
    _, own = start_server(env, '--netbox-strict', '--auth', 'required')
    env.ipam('vrf', 'add', 'blue')
    editor, team = (
        Netbox(own.port, json.loads(env.ipam('token', 'create', *options, '--role', 'editor',
                                             '--output', 'json').stdout)['secret'])
        for options in (['e'], ['team', '--vrf', 'blue']))
    editor.post(VRFS, {'name': 'red', 'description': 'rd 65000:1'})
    editor.post(TENANTS, {'name': 'secret', 'slug': 'secret'})
    editor.post(PREFIXES, [{'prefix': '10.0.0.0/24', 'vrf': vrf} for vrf in (None, 2, 3)])
    for name in ('red', '65000:1', 'unknown'):
        team(400, 'GET', f'{PREFIXES}?vrf={name}')
    for name in ('secret', 'unknown'):
        check_equal(team.all(f'{PREFIXES}?tenant={name}'), [], name)
    for number in (3, 99):
        team(400, 'GET', f'{PREFIXES}?vrf_id={number}')
    for number in (1, 99):
        check_equal(team.all(f'{PREFIXES}?tenant_id={number}'), [], f'the tenant {number}')
    editor.post(VLANS, {'vid': 7, 'name': 'secret'})
    team.refuses('vlan', 'POST', PREFIXES, {'prefix': '10.1.0.0/24', 'vrf': 2, 'vlan': {'vid': 7}})
    has(team.post(RANGES, POOL)['vrf'], name='blue')
    for vrf in (None, 3):
        team(400, 'PATCH', RANGES + '1/', {'vrf': vrf})
