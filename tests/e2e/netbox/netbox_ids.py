"""Tests that a NetBox ID names the same object or none (docs/reference/netbox-ids.md)."""
import json
import os
import random

from harness import ROOT, check, check_equal, test
from harness.netbox import ADDRESSES, AGGREGATES, PREFIXES, VRFS, column
from netbox.steps import Installation, has, prefix

RECORDED = os.path.join(ROOT, 'tests', 'data', 'peers', 'netbox')
KEPT = {'ipam.prefix': (PREFIXES, 'prefix'), 'ipam.ipaddress': (ADDRESSES, 'address'),
        'ipam.iprange': ('/ipam/ip-ranges/', 'start_address'), 'ipam.vrf': (VRFS, 'name'),
        'ipam.vlan': ('/ipam/vlans/', 'name')}
LABELS = {'dcim.site': '/dcim/sites/', 'tenancy.tenant': '/tenancy/tenants/',
          'ipam.role': '/ipam/roles/', 'ipam.vlangroup': '/ipam/vlan-groups/',
          'extras.tag': '/extras/tags/'}


def check_recorded_ids(env, *names, keeps_labels=True):
    renumbered = {'ipam.aggregate': AGGREGATES, **({} if keeps_labels else LABELS)}
    site = Installation(env)
    output = ''.join(site.run('import', os.path.join(RECORDED, name)) for name in names)
    check('its NetBox ID 1 names nothing' in output and 'another object' not in output, output)
    check('other VRFs' not in output, output)
    site.restart()
    box = site.box
    with open(os.path.join(RECORDED, 'dumpdata.json'), encoding='utf-8') as file:
        records = json.load(file)
    check({*KEPT, *LABELS, *renumbered} <= {one['model'] for one in records}, 'a model is missing')
    for record in records:
        model, number = record['model'], record['pk']
        if model in renumbered or (model, number) == ('ipam.vrf', 1):
            box(404, 'GET', f'{renumbered.get(model, VRFS)}{number}/')
        elif model in LABELS:
            has(box.get(f'{LABELS[model]}{number}/'), slug=record['fields']['slug'])
        elif model in KEPT:
            path, field = KEPT[model]
            has(box.get(f'{path}{number}/'), **{field: record['fields'][field]})
    box.refuses('vrf', 'POST', PREFIXES, {'prefix': '10.99.0.0/24', 'vrf': 1})
    check_equal(box.all(PREFIXES + '?vrf_id=1'), [], 'the prefixes of VRF 1')


@test()
def netbox_ids_of_rest_responses_are_kept(env):
    check_recorded_ids(env, 'rest.json', 'rest-more-lists.json')


@test()
def netbox_ids_of_a_fixture_are_kept(env):
    check_recorded_ids(env, 'dumpdata.json')


@test()
def netbox_ids_of_csv_exports_are_kept(env):
    check_recorded_ids(env, *(f'csv-all/{name}.csv' for name in (
        '1-vrfs', '3-vlans', '5-prefixes', '4-aggregates', '6-ip-ranges', '7-ip-addresses')),
        keeps_labels=False)


@test()
def netbox_ids_that_a_file_lacks_name_nothing(env):
    site = Installation(env)
    site.run('import', os.path.join(RECORDED, 'csv-all', '4-aggregates.csv'))
    site.run('import', os.path.join(RECORDED, 'csv-view', '5-prefixes.csv'),
             '--on-conflict', 'skip')
    for path in PREFIXES, VRFS, '/ipam/vlans/', '/tenancy/tenants/':
        check_equal(min(column(site.box.all(path), 'id')) // 1_000_000, 1, f'the IDs of {path}')


@test()
def netbox_ids_survive_further_imports(env):
    site = Installation(env)
    box = site.box
    first = [prefix(7), prefix(3), {'id': 9, 'address': '10.3.0.1/16'}]
    site.upload(first, '&dry_run=true')
    check_equal(site.upload(first)['warnings'], [], 'the warnings of the first import')
    for method in 'GET', 'DELETE':
        box(404, method, ADDRESSES + '5/')
    has(box.post(PREFIXES, {'prefix': '192.0.2.0/24', 'vrf': 1}), id=8, vrf=None)
    check_equal(len(box.all(PREFIXES + '?vrf_id=1')), 3, 'the prefixes of the global table')
    output = site.load([*first, prefix(8), prefix(5), prefix(9)], '--on-conflict', 'update')
    check('its NetBox ID 8 names another object, 192.0.2.0/24' in output, output)
    check('its NetBox ID 5 names nothing' in output, output)
    check_equal(site.ids(PREFIXES), {
        '10.3.0.0/16': 3, '10.7.0.0/16': 7, '192.0.2.0/24': 8, '10.9.0.0/16': 9,
        '10.5.0.0/16': 1_000_000, '10.8.0.0/16': 1_000_001}, 'the IDs after the second import')
    # A row that creates nothing still retires its ID.
    site.upload([prefix(3), {'id': 10, 'address': '10.3.0.1/16'}], '&on_conflict=skip')
    site.restart()
    has(site.box.post(ADDRESSES, {'address': '10.3.0.2/16'}), id=11)


@test()
def netbox_ids_of_aggregates_name_no_prefix(env):
    site = Installation(env)
    output = site.load([prefix(1, status='container'), prefix(2, status='container'),
                        {'id': 1, 'prefix': '192.0.2.0/24', 'rir': {'name': 'RIPE'}}])
    check('192.0.2.0/24 has the ID 1000000 here, and its NetBox ID 1 names nothing' in output,
          output)
    check('other VRFs' not in output, output)
    has(site.box(200, 'PATCH', PREFIXES + '1/', {'description': 'x'}), prefix='10.1.0.0/16')
    site.restart()
    site.box(404, 'GET', AGGREGATES + '1/')
    check_equal(site.ids(AGGREGATES), {'10.2.0.0/16': 2, '192.0.2.0/24': 1_000_000}, 'aggregates')
    has(site.box.get(PREFIXES + '2/'), prefix='10.2.0.0/16')


@test()
def netbox_aggregates_that_another_vrf_uses_are_reported(env):
    site = Installation(env)
    for number, imports in enumerate([[[0], [1]], [[1], [0]]], start=2):
        records = [prefix(number, rir={'name': 'RIPE'}),
                   {'id': number, 'prefix': f'10.{number}.1.0/24', 'vrf': {'name': 'red'}}]
        outputs = [site.load([records[i] for i in chosen], '--on-conflict', 'skip')
                   for chosen in imports]
        check(f'the aggregate 10.{number}.0.0/16 contains 10.{number}.1.0/24 of the VRF red'
              in outputs[-1], outputs)


@test()
def netbox_space_that_another_vrf_uses_is_reserved(env):
    site = Installation(env)
    records = [prefix(2, rir={'name': 'RIPE'}), prefix(3, status='container'), prefix(4),
               {'id': 5, 'prefix': '10.2.1.0/24'},
               {'id': 7, 'start_address': '10.3.0.0/16', 'end_address': '10.3.0.9/16'}]
    for number, (text, vrf) in enumerate((
            ('10.2.0.0/23', 'red'), ('10.2.0.0/25', 'blue'), ('10.3.0.0/16', 'red'),
            ('10.3.0.0/24', 'red'), ('10.4.0.0/24', 'red')), 10):
        records.append({'id': number, 'prefix': text, 'vrf': {'name': vrf}})
    for mode in 'fail', 'update':
        output = site.load(records, '--on-conflict', mode)
        check('(reservations: 2)' in output and 'does not count' not in output, output)
    check_equal([(one['id'] == 7, one['start_address'], one['end_address'])
                 for one in site.box.all('/ipam/ip-ranges/')],
                [(False, '10.2.0.0/16', '10.2.0.255/16'), (True, '10.3.0.0/16', '10.3.0.9/16'),
                 (False, '10.3.0.10/16', '10.3.0.255/16')], 'the ranges')
    output = site.run('network', 'carve', '10.2.0.0/16', '-p', '24')
    check('10.2.2.0/24' in output, output)


@test()
def netbox_ids_are_kept_across_batches(env):
    site = Installation(env)
    numbers = random.Random(1).sample(range(1, 5_000_000), 10_100)
    wanted = {f'10.4.{i // 250}.{i % 250 + 1}/16': number for i, number in enumerate(numbers)}
    site.load([*({'id': number, 'address': text} for text, number in wanted.items()), prefix(4)])
    check(site.ids(ADDRESSES) == wanted, 'an address has another ID than in the file')
