"""Tests the site, tenant, role and VLAN of objects, including their copies in custom fields and
their usage counts."""
from harness import check_equal, test
from harness.netbox import ADDRESSES, GROUPS, PREFIXES, RANGES, ROLES, SITES, TENANTS, VLANS, column
from netbox.steps import as_written, has, start

FIELDS_OF = {PREFIXES: ('site', 'tenant', 'role', 'vlan'), ADDRESSES: ('tenant',),
             RANGES: ('tenant', 'role')}


def create_references(box, name, vid):
    """Returns the IDs of a new site, tenant, role and VLAN."""
    ids = {field: box.post(path, {'name': name, 'slug': name})['id']
           for field, path in (('site', SITES), ('tenant', TENANTS), ('role', ROLES))}
    return {**ids, 'vlan': box.post(VLANS, {'name': name, 'vid': vid})['id']}


def create_users(box, ids):
    """Yields the path of each kind of object, its required fields and its references."""
    for path, key in ((PREFIXES, {'prefix': '10.0.0.0/24'}),
                      (ADDRESSES, {'address': '10.0.0.5/24'}),
                      (RANGES, {'start_address': '10.0.0.8/24', 'end_address': '10.0.0.9/24'})):
        references = {field: ids[field] for field in FIELDS_OF[path]}
        made = box.post(path, {**key, **references, 'custom_fields': {'rack': 'r1'}})
        yield f'{path}{made["id"]}/', key, references


@test()
def netbox_fields_win_over_their_copies_in_custom_fields(env):
    _, box = start(env)
    old, new = create_references(box, 'old', 10), create_references(box, 'new', 20)
    for path, key, references in create_users(box, old):
        copies = box.get(path)['custom_fields']
        has(copies, tenant='old', rack='r1')
        for method in ('PUT', 'PATCH'):
            for field in references:
                for value in (new[field], None):
                    box(200, 'PATCH', path, references)
                    wanted = {**references, field: value}
                    found = box(200, method, path, {**key, **wanted, 'custom_fields': copies})
                    check_equal({name: as_written(found[name]) for name in wanted}, wanted,
                                f'{method} {path} with {field}={value}')
        found = box(200, 'PATCH', path, {**dict.fromkeys(references), 'custom_fields': copies})
        has(found, **dict.fromkeys(references), custom_fields={'rack': 'r1'})


@test()
def netbox_strict_mode_shows_only_real_custom_fields(env):
    _, box = start(env, '--netbox-strict')
    for path, _, references in create_users(box, create_references(box, 'own', 10)):
        found = box.get(path)
        has(found, custom_fields={'rack': 'r1'})
        check_equal({field: as_written(found[field]) for field in references}, references, path)
        check_equal(box(200, 'PUT', path, found), found, f'{path} sent back unchanged')
        box.refuses('custom_fields', 'PATCH', path, {'custom_fields': {'tenant': 'x'}}, 'reserved')
    check_equal(column(box.all('/extras/custom-fields/'), 'name'),
                ['netboxOperatorRestorationHash', 'rack'], 'the custom fields')


@test()
def netbox_finds_a_vlan_by_its_attributes(env):
    _, box = start(env, '--netbox-strict')
    ids = create_references(box, 'web', 10)
    group = box.post(GROUPS, {'name': 'edge', 'slug': 'edge'})['id']
    grouped, local = (box.post(VLANS, {'name': 'db', 'vid': 10, **place})['id']
                      for place in ({'group': group}, {'site': ids['site']}))
    path = f'{PREFIXES}{box.post(PREFIXES, {"prefix": "10.0.0.0/24"})["id"]}/'
    for vlan, number in (({'vid': 10, 'name': 'web'}, ids['vlan']),
                         ({'vid': '10', 'group': {'slug': 'edge'}}, grouped),
                         ({'name': 'db', 'site': ids['site']}, local)):
        has(box(200, 'PATCH', path, {'vlan': vlan})['vlan'], id=number)
    box.refuses('vlan', 'PATCH', path, {'vlan': {'vid': 10, 'name': 'db'}}, 'several')
    for vlan in {'vid': 11, 'name': 'web'}, {'vid': 'x', 'name': 'web'}, {'color': 'red'}:
        box.refuses('vlan', 'PATCH', path, {'vlan': vlan}, 'no VLAN')


@test()
def netbox_counts_agree_with_the_lists(env):
    own, box = start(env)
    ids = create_references(box, 'own', 10)
    list(create_users(box, ids))
    box(200, 'PATCH', f'{SITES}{ids["site"]}/', {'tenant': ids['tenant']})
    group = box.post(GROUPS, {'name': 'edge', 'slug': 'edge', 'vid_ranges': [[40, 47]]})['id']
    box.post(VLANS, {'name': 'named', 'vid': 40, 'group': group, 'tenant': ids['tenant'],
                     'role': ids['role']})
    # These networks imply VLANs. The VID 99 is outside the range of its group.
    for vid, place in ((41, {'vlan_group': 'edge'}), (42, {'vlan_group': 'edge'}),
                       (99, {'vlan_group': 'edge'}), (50, {'site': 'own'})):
        own.post('/networks', {'cidr': f'10.{vid}.0.0/24', 'vlan': vid, 'metadata': place})

    has(box.get(f'{GROUPS}{group}/'), vlan_count=4, utilization='37.50')
    check_equal(column(box.get(f'{GROUPS}{group}/available-vlans/'), 'vid'), [43, 44, 45, 46, 47],
                'the free VIDs')
    for path in f'{SITES}{ids["site"]}/', f'{TENANTS}{ids["tenant"]}/':
        has(box.get(path), circuit_count=0, device_count=0, rack_count=0, virtualmachine_count=0)
    lists = {'vlan_count': VLANS, 'prefix_count': PREFIXES, 'ipaddress_count': ADDRESSES,
             'site_count': SITES}
    for path, field, number, counts in (
            (GROUPS, 'group', group, {'vlan_count': 4}),
            (SITES, 'site', ids['site'], {'vlan_count': 1, 'prefix_count': 2}),
            (ROLES, 'role', ids['role'], {'vlan_count': 1, 'prefix_count': 1}),
            (TENANTS, 'tenant', ids['tenant'], dict.fromkeys(lists, 1))):
        has(box.get(f'{path}{number}/'), **counts)
        box(200, 'PUT', f'{path}{number}/', box.get(f'{path}{number}/'))
        check_equal({name: len(box.all(f'{lists[name]}?{field}_id={number}')) for name in counts},
                    counts, f'the lists of a {field}')
