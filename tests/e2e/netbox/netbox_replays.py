"""Replays the requests of NetBox clients that the tests cannot run, from connection to deletion.

The sequences follow the source code of each client:
- Proxmox VE: proxmox/pve-network, src/PVE/Network/SDN/Ipams/NetboxPlugin.pm
- netbox-operator: netbox-community/netbox-operator, pkg/netbox/api/
"""
import concurrent.futures
import urllib.parse

from harness import check, check_equal, test
from harness.netbox import ADDRESSES, PREFIXES, RANGES, SITES, TENANTS, Netbox, column
from netbox.steps import as_written, has, start

HASH_FIELD = 'netboxOperatorRestorationHash'


def find(box, path, **filters):
    """Returns the first page of results, because these clients read no further."""
    return box.get(f'{path}?{urllib.parse.urlencode(filters)}')['results']


def check_returned(found, sent):
    """Checks that every field that has a value in a request is unchanged in the response."""
    for field, value in sent.items():
        what = f'{field} of {found}'
        if field == 'tags':
            check_equal([{'name': it['name'], 'slug': it['slug']} for it in found[field]],
                        value or [], what)
        elif field == 'custom_fields':
            has(found[field], **value)
        elif value not in (None, '', []):
            check_equal(as_written(found[field]), value, what)


class Proxmox:
    """Sends the same requests as the NetBox plugin of Proxmox VE, which always uses the first
    search result."""

    def __init__(self, port):
        self.box = Netbox(port)
        self.box.headers = {'Authorization': 'token any',
                            'Content-Type': 'application/json; charset=UTF-8'}

    def first(self, path, query):
        results = self.box.get(f'{path}?{query}')['results']
        return f'{path}{results[0]["id"]}/' if results else None

    def prefix(self, cidr):
        return self.first(PREFIXES, 'q=' + cidr.split('/')[0])

    def address(self, ip):
        return self.first(ADDRESSES, 'q=' + ip)

    def range(self, first, last):
        return self.first(RANGES, f'start_address={first}&end_address={last}')

    def add_range(self, first, last):
        self.box.post(RANGES, {'start_address': first, 'end_address': last})

    def next_free(self, parent, name, mac=None):
        body = {'dns_name': name, 'description': mac and f'mac:{mac}'}
        return self.box.post(parent + 'available-ips/', body)['address'].split('/')[0]


@test()
def netbox_replays_proxmox(env):
    own, _ = start(env)
    pve = Proxmox(own.port)
    box, mac = pve.box, 'BC:24:11:00:00:01'
    box.get('/ipam/aggregates/')
    subnets = (('10.0.0.0/24', '10.0.0.', '24'), ('2001:db8::/64', '2001:db8::', '64'))
    for cidr, base, length in subnets:
        check_equal(pve.prefix(cidr), None, 'the prefix before it is created')
        box.post(PREFIXES, {'prefix': cidr})
        pve.add_range(base + '100', base + '102')
        # This address is older than the gateway, and a search for the gateway also finds it.
        box.post(ADDRESSES, {'address': f'{base}10/{length}', 'dns_name': 'a', 'description': None})
        box.post(ADDRESSES, {'address': f'{base}1/{length}', 'dns_name': None,
                             'description': 'gateway'})
        has(box.get(pve.address(base + '1')), description='gateway')
        check_equal(pve.next_free(pve.prefix(cidr), 'vm1'), base + '2', 'next in the subnet')
        pool = pve.range(base + '100', base + '102')
        check_equal([pve.next_free(pool, 'vm2', mac), pve.next_free(pool, 'vm3'),
                     pve.next_free(pool, 'vm4')], [base + n for n in ('100', '101', '102')],
                    'next in the DHCP range')
        box(409, 'POST', pool + 'available-ips/', {'dns_name': 'vm5', 'description': None})
    found = box.get(f'{ADDRESSES}?description__ic={mac.lower()}')['results']
    check_equal([(it['family']['value'], it['address']) for it in found],
                [(4, '10.0.0.100/24'), (6, '2001:db8::100/64')], 'the addresses of a MAC address')

    for cidr, base, length in subnets:
        change = {'address': f'{base}100/{length}', 'dns_name': 'new', 'description': f'mac:{mac}'}
        has(box(200, 'PATCH', pve.address(base + '100'), change), **change)
        # To resize a DHCP range, Proxmox VE replaces it while guests have addresses in it.
        box(204, 'DELETE', pve.range(base + '100', base + '102'))
        pve.add_range(base + '100', base + '109')
        check_equal(pve.next_free(pve.range(base + '100', base + '109'), 'vm5'), base + '103',
                    'next in the larger range')
        for host in ('10', '2', '100', '101', '102', '103'):
            box(204, 'DELETE', pve.address(base + host))
        check_equal(column(box.get(f'{ADDRESSES}?parent={cidr}')['results'], 'description'),
                    ['gateway'], 'the remaining addresses')
        prefix = pve.prefix(cidr)
        for path in (pve.address(base + '1'), pve.range(base + '100', base + '109'), prefix):
            box(204, 'DELETE', path)
    check_equal([box.all(path) for path in (ADDRESSES, RANGES, PREFIXES)], [[], [], []], 'the end')


@test()
def netbox_range_gives_concurrent_guests_different_addresses(env):
    own, box = start(env)
    box.post(PREFIXES, {'prefix': '10.0.0.0/24'})
    pve = Proxmox(own.port)
    pve.add_range('10.0.0.100', '10.0.0.131')
    pool = pve.range('10.0.0.100', '10.0.0.131')
    with concurrent.futures.ThreadPoolExecutor(16) as threads:
        taken = threads.map(lambda n: Proxmox(own.port).next_free(pool, f'vm{n}'), range(32))
        check_equal(sorted(taken), [f'10.0.0.{n}' for n in range(100, 132)], 'the addresses')


def reconcile(box, path, key, fields, digest):
    """Creates an object as netbox-operator does, finds it again by its restoration hash, and
    updates it. Returns its path."""
    by_hash = {f'cf_{HASH_FIELD}': digest}
    check_equal((find(box, path, **by_hash), find(box, path, **key)), ([], []), f'{key} at first')
    body = {**key, **fields, 'status': 'active', 'custom_fields': {HASH_FIELD: digest},
            'description': 'default/claim // managed by netbox-operator',
            'comments': 'Do not edit // managed by netbox-operator'}
    made = box.post(path, body)
    check_returned(made, body)
    for filters in (by_hash, key):
        check_equal(find(box, path, **filters), [made], f'{path} with {filters}')
    body.update(description='changed', custom_fields={HASH_FIELD: digest, 'team': 'web'})
    changed = box(200, 'PUT', f'{path}{made["id"]}/', body)
    check_returned(changed, {**body, 'id': made['id']})
    # The operator repairs an object only if last_updated differs from the time that it remembers.
    check(changed['last_updated'] != made['last_updated'], f'last_updated of {changed}')
    has(box(200, 'PUT', f'{path}{made["id"]}/', body), created=made['created'],
        last_updated=changed['last_updated'])
    # The Go client refuses an object that lacks one of these fields.
    for found, names in ((changed, {'url', 'display', 'family', 'created', 'last_updated'}),
                         (changed['tenant'], {'id', 'url', 'display', 'name', 'slug'})):
        check(names <= set(found), f'{names - set(found)} missing from {found}')
    return f'{path}{made["id"]}/'


@test()
def netbox_replays_netbox_operator(env):
    _, box = start(env)
    fields = '/extras/custom-fields/'
    check(HASH_FIELD in column(box.get(fields)['results'], 'name'), 'the check at startup')
    check_equal(box.get('/status/')['netbox-version'], '4.6.5', 'the version')
    # An administrator prepares a tenant, a site and the parent prefixes.
    box.post(TENANTS, {'name': 'Acme Ltd', 'slug': 'acme'})
    box.post(SITES, {'name': 'London', 'slug': 'london'})
    (tenant,), (site,) = find(box, TENANTS, name='Acme Ltd'), find(box, SITES, name='London')
    owners = {'tenant': tenant['id'], 'scope_type': 'dcim.site', 'scope_id': site['id']}
    box.post(PREFIXES, [{'prefix': f'10.{n}.0.0/16', 'status': 'container', **owners,
                         'custom_fields': {'poolName': f'Pool {n}'}} for n in (1, 2)])

    check('poolName' in column(box.get(fields)['results'], 'name'), 'the field of the selector')
    has(find(box, fields, name='poolName')[0]['type'], value='text')
    parent, = find(box, PREFIXES, tenant_id=tenant['id'], site_id=site['id'], family=4,
                   cf_poolName='Pool 2')
    check_equal(column(box.get(f'{PREFIXES}{parent["id"]}/available-prefixes/'), 'prefix'),
                ['10.2.0.0/16'], 'free prefixes')
    prefix = reconcile(box, PREFIXES, {'prefix': '10.2.0.0/28'}, owners, 'a1' * 20)

    has(box.get(prefix + 'available-ips/')[0], address='10.2.0.1/28', family=4)
    address = reconcile(box, ADDRESSES, {'address': '10.2.0.1/32'},
                        {'tenant': tenant['id'], 'tags': None}, 'b2' * 20)

    check_equal(column(box.get(prefix + 'available-ips/')[:3], 'address'),
                [f'10.2.0.{n}/28' for n in (2, 3, 4)], 'free addresses')
    block = reconcile(box, RANGES, {'start_address': '10.2.0.2/32', 'end_address': '10.2.0.4/32'},
                      {'tenant': tenant['id'], 'mark_populated': True}, 'c3' * 20)
    has(box.get(block), size=3)
    has(box.get(prefix + 'available-ips/')[0], address='10.2.0.5/28')

    for path in (block, address, prefix):
        box(204, 'DELETE', path)
        box(404, 'DELETE', path)
