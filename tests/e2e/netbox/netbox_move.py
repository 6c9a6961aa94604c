"""Tests that stored IDs, saved filters and unchanged requests work after a move from NetBox."""
from typing import Any

from harness import check, check_equal, check_has, test
from harness.mock_netbox import NetboxWithFields, defined_fields
from harness.netbox import (ADDRESSES, GROUPS, PREFIXES, RANGES, ROLES, SITES, TAGS, TENANTS, VLANS,
                            Netbox, column)
from harness.servers import start_server
from harness.stored_data import resume_recording
from netbox.steps import Installation, has, prefix, start

LABELS = SITES, TENANTS, ROLES, GROUPS, TAGS


def label(path: str, number: int, **fields: Any) -> dict[str, Any]:
    name = f'{path.split("/")[2]}-{number}'
    return {'id': number, 'url': f'/api{path}{number}/', 'name': name, 'slug': name, **fields}


def vlan_with_labels(number: int) -> dict[str, Any]:
    return {'id': number, 'vid': number, 'name': 'lab', 'site': label(SITES, number),
            'tenant': label(TENANTS, number), 'role': label(ROLES, number),
            'group': label(GROUPS, number), 'tags': [label(TAGS, number)]}


def check_references(vlan: dict[str, Any], number: int) -> None:
    nested = [vlan['site'], vlan['tenant'], vlan['role'], vlan['group'], *vlan['tags']]
    for path, one in zip(LABELS, nested, strict=True):
        has(one, id=number, name=label(path, number)['name'])
        check(one['url'].endswith(f'{path}{number}/'), str(one))


def last_revision(site: Installation) -> str:
    return str(max(one['revision'] for one in site.own.get('/audit').json()))


@test()
def netbox_labels_of_all_kinds_share_their_ids(env: Any) -> None:
    site = Installation(env)
    records = [vlan_with_labels(1), *(label(path, n) for n in (3, 1, 2) for path in LABELS),
               label(SITES, 4, tenant=label(TENANTS, 1))]
    check('warning' not in site.load(records), 'the import warned')
    site.restart()
    box = site.box
    check_references(box.get(VLANS + '1/'), 1)
    check_references(box.post(VLANS, {'vid': 2, 'name': 'b', 'site': 2, 'tenant': {'id': 2},
                                      'role': '2', 'group': 2, 'tags': [2]}), 2)
    for name in 'site_id', 'tenant_id', 'role_id', 'group_id', 'tag_id':
        for query, vids in ('=1', [1]), ('__n=1', [2]), ('__lt=2', [1]), ('=3', []):
            check_equal(column(box.all(f'{VLANS}?{name}{query}'), 'vid'), vids, name + query)
    has(box.post(GROUPS + '2/available-vlans/', {'name': 'c'})['group'], id=2)
    has(box.post(PREFIXES, {'prefix': '10.0.0.0/24', 'scope_id': 2}), scope_id=2)
    has(box.get(TENANTS + '1/'), site_count=1)
    for path in LABELS:
        has(box(200, 'PATCH', path + '1/', {'name': path.split('/')[2]}), id=1)
        check_equal(column(box.all(path + '?id=1'), 'name'), [path.split('/')[2]], path)
        box(404, 'GET', path + '1000000/')
        box(204, 'DELETE', path + '3/')
        deletion = last_revision(site)
        check(box.post(path, {'name': 'later'})['id'] > 1_000_000, 'an ID of NetBox was reused')
        box(404, 'GET', path + '3/')
        site.own.post(f'/revisions/{deletion}/undo', {}, 200)
        has(box.get(path + '3/'), name=label(path, 3)['name'])
    before = [site.ids(path) for path in LABELS]
    site.run('backup', 'moved.backup')
    site.server.stop()
    env.ipam('restore', 'moved.backup', '--db', 'restored')
    site.box = Netbox(start_server(env, '--db', 'restored')[1].port)
    check_equal([site.ids(path) for path in LABELS], before, 'the IDs after a restore')


@test()
def netbox_labels_are_listed_by_the_ids_that_they_show(env: Any) -> None:
    site = Installation(env)
    box = site.box
    box.post(SITES, {'name': 'first'})
    box.post(TAGS, [{'name': 'a'}, {'name': 'b'}])
    site.upload([label(TAGS, number) for number in range(200, 400)])
    output = site.load([label(SITES, 7, name='first'), *(label(TAGS, n) for n in range(1, 200))])
    check_has(output, 'ID 2 names another object, tag a', 'ID 3 names another object, tag b',
              'site first already has the ID 1')
    wanted = [*range(1, 400), *column(box.all(TAGS + '?name=tags-2&name=tags-3'), 'id')]
    for deleted in 150, 2, 399:
        for query in 'limit=70', 'limit=70&start=0':
            check_equal(column(box.all(f'{TAGS}?{query}'), 'id'), wanted, query)
        box(204, 'DELETE', f'{TAGS}{deleted}/')
        wanted.remove(deleted)
    deletion = last_revision(site)
    site.upload([label(TAGS, 399, name='renamed', slug='renamed')])
    check_has(site.own.request('POST', f'/revisions/{deletion}/undo').body.decode(), 'a new ID')
    has(box.get(TAGS + '399/'), name='renamed')


@test()
def netbox_nested_labels_keep_their_ids_and_gain_their_values(env: Any) -> None:
    site = Installation(env)
    site.load([vlan_with_labels(5)])
    site.load([label(path, 5, description='complete') for path in LABELS])
    check_references(site.box.get(VLANS + '5/'), 5)
    site.box(204, 'DELETE', VLANS + '5/')
    for path in LABELS:
        has(site.box.get(path + '5/'), description='complete')
    check_has(site.load([prefix(1, tenant={'name': 'Acme'})]), 'those of NetBox: tenant Acme')


@test()
def netbox_report_names_the_ids_of_combined_records(env: Any) -> None:
    hosts = [{'id': number, 'address': f'10.1.0.{number // 2}/16', 'role': 'vrrp',
              'status': 'reserved' if number == 241 else 'active'} for number in range(2, 242)]
    check_has(Installation(env).load([prefix(1), prefix(1, id=2, rir={'name': 'RIPE'}), *hosts]),
              'as prefixes: 10.1.0.0/16', 'as active and not as "reserved"',
              *(f'ID {number} is not kept' for number in range(2, 242, 2)))


@test()
def netbox_texts_are_read_back_as_they_were(env: Any) -> None:
    site = Installation(env)
    texts = {'description': 'Lab', 'comments': 'Ask first'}
    records = {VLANS: {'id': 1, 'vid': 5, 'name': 'lab', **texts},
               RANGES: {'id': 1, 'start_address': '10.1.1.1/16', 'end_address': '10.1.1.9/16',
                        **texts},
               ADDRESSES: {'id': 1, 'address': '10.1.0.1/16', 'dns_name': 'a.example.com.'}}
    site.load([prefix(1), *records.values()])
    for path, record in records.items():
        has(site.box.get(path + '1/'), custom_fields={}, **record)


@test()
def netbox_fields_keep_their_filters_and_lists(env: Any) -> None:
    source = NetboxWithFields(env)
    source.fields['ticket']['filter_logic'] = {'value': 'exact'}
    source.lists['ipam/prefixes'].update({
        number: prefix(number, custom_fields=values) for number, values in enumerate((
            {'notes': 'www,Büro', 'ticket': 'CHG1', 'zones': ['dmz', 'pci'], 'cost': 12.5},
            {'notes': 'mail', 'zones': ['pci-old', 'a, b'], 'cost': 10}, {'cost': -0.5}), 221)})
    _, own = start_server(env)
    check_has(source.run().stdout, 'matches only the complete value of')
    box = Netbox(own.port)
    for query, ids in {
            'notes=B%C3%9CR': [221], 'notes__n=WW': [222, 223], 'notes__n=null': [221, 222],
            'notes=null&cf_notes=ai': [222, 223], 'notes__ie=www': [], 'ticket=CHG': [],
            'zones=pci': [221], 'zones=a,%20b&cf_zones=dmz': [221, 222], 'zones=null': [223],
            'zones__n=pci': [222, 223], 'cost__gt=10': [221], 'cost__gte=10': [221, 222],
            'cost__lt=12.5': [222, 223], 'cost__lte=-0.5': [223]}.items():
        found = box.all(f'{PREFIXES}?id=221&id=222&id=223&cf_{query}')
        check_equal(column(found, 'id'), ids, query)
    path = PREFIXES + '222/'
    read = box.get(path)
    check_equal(box(200, 'PUT', path, read), read, 'an unchanged prefix')
    for zones in ['pci'], ['[x', 'y;z'], [str(number) for number in range(80)], []:
        has(box(200, 'PATCH', path, {'custom_fields': {'zones': zones}})['custom_fields'],
            zones=zones or None)
    for wrong in {'zones': [['a']]}, {'zones': ['x' * 257]}, {'zones': {}}, {'notes': ['a']}:
        box.refuses('custom_fields', 'PATCH', path, {'custom_fields': wrong})
    box.post(ADDRESSES, {'address': '10.221.0.1', 'custom_fields': {'mac': '02:00:00:00:0a:0b'}})
    check_equal(len(box.all(ADDRESSES + '?cf_mac=02:00:00:00:0A:0B')), 1, 'hosts with the MAC')
    has(box.all('/extras/custom-fields/?name=zones')[0]['type'], value='multiselect')
    with open(env.path('all.json'), 'wb') as file:
        file.write(own.get('/export').body)
    env.ipam('import', '--db', 'copy', 'all.json')
    copied = {one['key']: (one['loose'], one['multiple']) for one in defined_fields(env, '--db',
                                                                                    'copy')}
    has(copied, notes=(True, False), zones=(False, True), ticket=(False, False))


@test()
def netbox_read_only_fields_are_ignored(env: Any) -> None:
    _, box = start(env, '--netbox-strict')
    for path, body, names in (
            (PREFIXES, {'prefix': '10.0.0.0/24'}, 'family children _depth scope'),
            (ADDRESSES, {'address': '10.0.0.9/24'}, 'family nat_outside assigned_object'),
            (RANGES, {'start_address': '10.0.0.20', 'end_address': '10.0.0.29'}, 'family size'),
            (PREFIXES + '1/available-ips/', {}, 'nat_outside'),
            (VLANS, {'vid': 1, 'name': 'a'}, 'l2vpn_termination prefix_count'),
            (GROUPS, {'name': 'a'}, 'scope utilization total_vlan_ids vlan_count')):
        ignored = dict.fromkeys(f'id url display display_url created {names}'.split(), -1)
        box.post(path, {**body, **ignored})
    box.refuses('scope', 'PATCH', PREFIXES + '1/', {'scope': {'slug': 'mistyped'}})
    for name in 'nat_inside', 'assigned_object_id':
        box.refuses(name, 'PATCH', ADDRESSES + '1/', {name: 1})


@test()
def netbox_prefix_id_finds_the_addresses_of_a_prefix(env: Any) -> None:
    _, box = start(env, '--netbox-strict')
    places = [(start_of, vrf) for vrf in (None, 2) for start_of in ('10.0.0', '10.1.0')]
    box.post(PREFIXES, [{'prefix': f'{text}.0/24', 'vrf': vrf} for text, vrf in places])
    box.post(ADDRESSES, [{'address': f'{text}.9/24', 'vrf': vrf} for text, vrf in places])
    box.post(PREFIXES, {'prefix': '10.0.0.0/8'})
    for query, ids in {'1&address=10.0.0.9': [1], '2&address=10.0.0.9': [], '5': [1, 2],
                       '1&prefix_id=4': [1, 4], '5&parent=10.1.0.0/16&start=0': [2]}.items():
        check_equal(column(box.all(f'{ADDRESSES}?prefix_id={query}'), 'id'), ids, query)
    box(400, 'GET', ADDRESSES + '?prefix_id=99')


@test()
def released_move_from_netbox_keeps_what_it_serves(env: Any) -> None:
    """Release 1.4.0 has imported the same objects."""
    facts = resume_recording(env, '7a524b8', 'netbox')
    source = NetboxWithFields(env)
    source.lists['ipam/prefixes'][50] = {'id': 50, 'prefix': '100.64.0.0/16', 'status': 'container'}
    source.copy('ipam/aggregates', 1, 50, prefix='100.65.0.0/16')
    site = Installation(env)
    source.run('--custom-fields')
    check_equal({path: site.ids(path) for path in facts['ids']}, facts['ids'], 'the IDs')
    check_equal(site.box.get(PREFIXES + '108/')['custom_fields'], facts['custom_fields'], 'values')
