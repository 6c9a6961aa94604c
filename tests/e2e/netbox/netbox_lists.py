"""Tests the filters and pages of NetBox's lists, and its ranges, aggregates and custom fields."""
import concurrent.futures

from harness import check, check_equal, test
from harness.netbox import ADDRESSES, AGGREGATES, FIELDS, PREFIXES, RANGES, VRFS, Netbox, column
from netbox.steps import has, start


@test()
def netbox_filters_by_labels_custom_fields_and_lookups(env):
    _, box = start(env)
    first, _, _ = box.post(PREFIXES, [
        {'prefix': '10.0.0.0/24', 'description': 'Web Tier', 'tags': ['a'],
         'custom_fields': {'site': 'New York', 'tenant': 'Acme', 'role': 'Prod', 'vlan': 120,
                           'stage': 'Production', 'managed': True}},
        {'prefix': '10.0.1.0/25', 'is_pool': True,
         'custom_fields': {'site': 'Oslo', 'vlan': 120, 'stage': 'NonProduction'}},
        {'prefix': '110.0.0.0/16', 'comments': 'web'}])
    box.post(ADDRESSES, [
        {'address': '10.0.0.5/24', 'custom_fields': {'gateway': '10.0.0.9', 'tenant': 'Acme'}},
        {'address': '10.0.0.9/24', 'description': 'mac:BC:24:11:00:00:01', 'dns_name': 'db.lan.'},
        {'address': '110.0.0.9/16', 'dns_name': '*.apps.lan'}])
    site, tenant, role, vlan = (first[name]['id'] for name in ('scope', 'tenant', 'role', 'vlan'))
    for path, queries in {
            PREFIXES: {
                'site=new-york': [1], 'site=oslo&site=new-york': [1, 2], 'site=nowhere': [],
                f'site_id={site}': [1], f'site_id={tenant}': [], 'site_id=null': [3],
                f'scope_type=dcim.site&scope_id={site}': [1], 'site__n=oslo': [1, 3],
                'tenant=acme': [1], f'tenant_id={tenant}': [1], 'role=prod': [1],
                f'role_id={role}': [1], f'vlan_id={vlan}': [1], 'vlan_vid=120': [1, 2],
                'vlan_id=null': [3], 'cf_stage=Production': [1], 'cf_stage__ic=prod': [1, 2],
                'cf_managed=True': [1], 'cf_other=x': [], 'description__isw=web': [1],
                'description__nic=TIER': [2, 3], 'description__empty=true': [2, 3],
                'mask_length__gte=24&mask_length__lt=25': [1], 'id__n=2': [1, 3],
                'is_pool=true': [2], 'tag__n=a': [2, 3], 'q=web': [1], 'status__n=active': []},
            ADDRESSES: {
                'q=10.0.0.9': [2], 'q=10.0.0.9/24': [2], 'q=0.0.9': [], 'q=APPS': [3],
                'description__ic=bc:24:11:00:00:01': [2], 'dns_name=db.lan': [2],
                'dns_name=db.lan.': [2], 'dns_name=*.apps.lan': [3], 'dns_name__iew=.LAN': [3],
                'cf_gateway=10.0.0.9': [1], 'tenant=acme': [1], 'tenant_id=null': [2, 3]},
            VRFS: {'name__ie=BLUE': [2], 'name__ic=red': []}}.items():
        for query, ids in queries.items():
            check_equal(column(box.all(f'{path}?limit=1&{query}'), 'id'), ids, f'{path}?{query}')
    for query in ('description__regex=x', 'prefix__n=10.0.0.0/24', 'status__ic=a', 'region=x',
                  'cf_a=', 'limit__gt=1', 'is_pool=maybe', 'site_id=x', 'q__ic=x'):
        detail = box(400, 'GET', f'{PREFIXES}?{query}')['detail']
        check(query.split('=')[0] in detail, f'{query}: {detail}')


@test()
def netbox_pages_by_offset_follow_writes(env):
    _, box = start(env)
    made = []
    for prefix, vrf in (('10.0.0.0/24', None), ('2001:db8::/64', None), ('10.0.0.0/24', 2)):
        network = box.post(PREFIXES, {'prefix': prefix, 'vrf': vrf})['id']
        made += column(box.post(f'{PREFIXES}{network}/available-ips/', [{}] * 150), 'id')

    def check_pages(query, ids):
        for offset in (300, 0, 127, 128, 129, 255, 256, len(ids) - 3, len(ids), 9999):
            page = box.get(f'{ADDRESSES}?{query}&limit=3&offset={offset}')
            check_equal((page['count'], column(page['results'], 'id'), bool(page['next'])),
                        (len(ids), ids[offset:offset + 3], offset + 3 < len(ids)),
                        f'{query} at {offset}')
    check_pages('brief=1', made)
    check_pages('family=4', made[:150] + made[300:])
    check_pages('parent=10.0.0.0/25&parent=::/0', made[:127] + made[150:427])
    box(204, 'DELETE', f'{ADDRESSES}{made.pop(5)}/')
    check_pages('brief=1', made)


@test()
def netbox_ip_ranges_are_reservations(env):
    own, box = start(env)
    box.post(PREFIXES, {'prefix': '10.0.0.0/24'})
    ends = {'start_address': '10.0.0.100/24', 'end_address': '10.0.0.199/24'}
    sent = {**ends, 'description': 'DHCP', 'comments': 'c', 'mark_utilized': True,
            'custom_fields': {'a': 'b'}}
    made = box.post(RANGES, {**sent, 'status': 'reserved'})
    has(made, **sent, size=100, status={'value': 'reserved', 'label': 'Reserved'})
    check_equal(box(200, 'PUT', RANGES + '1/', made), made, 'sent back as it came')
    has(own.get('/networks/net-1/reservations/res-1').json(), reason='DHCP')
    for query, ids in (('start_address=10.0.0.100&end_address=10.0.0.199', [1]), ('start=0', [1]),
                       ('start_address=10.0.0.101', []), ('contains=10.0.0.150', [1]),
                       ('parent=10.0.0.0/25', []), ('cf_a=b&status=reserved&id=1', [1])):
        check_equal(column(box.all(f'{RANGES}?{query}'), 'id'), ids, query)
    box.refuses('start_address', 'POST', RANGES, ends, 'res-1')
    box.refuses('end_address', 'POST', RANGES, {**ends, 'end_address': '10.0.1.1/24'})
    box.refuses('end_address', 'PATCH', RANGES + '1/', {'end_address': '10.0.1.200/24'})
    box.refuses('start_address', 'PATCH', RANGES + '1/', {'start_address': '10.0.0.200/24'})

    free = RANGES + '1/available-ips/'
    own.expect(200, 'PATCH', '/networks/net-1', {'quarantine_seconds': 600,
                                                 'gateway': '10.0.0.101'})
    taken = box.post(free, {'dns_name': 'vm'})
    has(taken, address='10.0.0.100/24', dns_name='vm')
    box(204, 'DELETE', f'{ADDRESSES}{taken["id"]}/')
    check_equal(column(box.get(free + '?limit=1'), 'address'), ['10.0.0.102/24'], 'available')
    box(409, 'POST', free, [{}] * 99)
    for _ in range(2):
        check_equal(column(box(201, 'POST', free, [{}] * 2, {'Idempotency-Key': 'k'})),
                    ['10.0.0.102/24', '10.0.0.103/24'], 'an array and its retry')
    with concurrent.futures.ThreadPoolExecutor(48) as pool:
        pairs = list(pool.map(lambda _: Netbox(own.port).post(free, [{}] * 2), range(48)))
    check_equal(sorted(one['address'] for pair in pairs for one in pair),
                [f'10.0.0.{n}/24' for n in range(104, 200)], 'concurrent requests')
    box(409, 'POST', free, {})
    box(204, 'DELETE', RANGES + '1/')
    for method, path in (('GET', free), ('POST', free), ('DELETE', RANGES + '1/')):
        box(404, method, path)


@test()
def netbox_aggregates_and_custom_fields(env):
    _, box = start(env)
    box.post(PREFIXES, [{'prefix': '10.0.0.0/8', 'status': 'container'},
                        {'prefix': '10.0.0.0/16', 'status': 'container'},
                        {'prefix': '10.0.0.0/8', 'status': 'container', 'vrf': 2},
                        {'prefix': '192.0.2.0/24', 'custom_fields': {'rack': 1}}])
    check_equal(box.all(AGGREGATES), [box.get(AGGREGATES + '1/')], 'aggregates')
    has(box.get(AGGREGATES + '1/')['rir'], name='Unknown', slug='unknown')
    box(404, 'GET', AGGREGATES + '2/')
    box(405, 'POST', AGGREGATES, {'prefix': '172.16.0.0/12'})
    box.post(PREFIXES + '4/available-ips/', {'custom_fields': {'serial': 'x'}})
    fields = box.all(FIELDS)
    check_equal((fields[0]['name'], sorted(column(fields[1:], 'name'))),
                ('netboxOperatorRestorationHash', ['rack', 'serial']), 'custom fields')
    check_equal(box.get(f'{FIELDS}{fields[1]["id"]}/'), fields[1], 'one custom field')
    check(all(0 < one['id'] < 2 ** 31 for one in fields), 'ids fit 32 bits')
    check_equal(column(box.all(FIELDS + '?name=unused')), ['unused'], 'a lookup by name')


@test()
def netbox_filters_prefixes_by_their_nesting(env):
    _, box = start(env)
    box.post(PREFIXES, [{'prefix': f'10.0.0.0/{length}', 'status': 'container'}
                        for length in (8, 16, 24)])
    for query, lengths in (('depth=0', [8]), ('depth__gte=1', [16, 24]), ('children=1', [16]),
                           ('children__gt=0&depth__lt=1', [8])):
        check_equal([it['prefix'] for it in box.all(f'{PREFIXES}?{query}')],
                    [f'10.0.0.0/{length}' for length in lengths], query)
