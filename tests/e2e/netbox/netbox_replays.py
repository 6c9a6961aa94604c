"""Replays the requests of NetBox clients that the tests cannot run, from connection to deletion.

The sequences follow the source code of each client:
- Terraform: e-breuninger/terraform-provider-netbox, netbox/resource_netbox_*.go
- Proxmox VE: proxmox/pve-network, src/PVE/Network/SDN/Ipams/NetboxPlugin.pm
- netbox-operator: netbox-community/netbox-operator, pkg/netbox/api/
"""
import concurrent.futures
import urllib.parse

from harness import check, check_equal, test
from netbox.netbox import ADDRESSES, PREFIXES, TAGS, VRFS, Netbox, column, has, start

SITES, TENANTS, ROLES = '/dcim/sites/', '/tenancy/tenants/', '/ipam/roles/'
GROUPS, VLANS, RANGES = '/ipam/vlan-groups/', '/ipam/vlans/', '/ipam/ip-ranges/'
HASH_FIELD = 'netboxOperatorRestorationHash'


def find(box, path, **filters):
    """Returns the first page of results, because these clients read no further."""
    return box.get(f'{path}?{urllib.parse.urlencode(filters)}')['results']


def as_written(value):
    """Converts a field of a response to the form in which a request sets it."""
    if isinstance(value, dict) and ('value' in value or 'id' in value):
        return value.get('value', value.get('id'))
    return value


def check_returned(found, sent):
    """Checks that every field that has a value in a request is unchanged in the response."""
    for field, value in sent.items():
        what = f'{field} of {found}'
        if field == 'tags':
            check_equal([{'name': it['name'], 'slug': it['slug']} for it in found[field]],
                        value or [], what)
        elif field == 'custom_fields':
            has(found[field], **value)
        elif value == ' ':
            check_equal(found[field], '', what)
        elif value not in (None, '', []):
            check_equal(as_written(found[field]), value, what)


class Terraform:
    """Applies resources as the provider does, and reads each one back after every write."""

    def __init__(self, box):
        self.box, self.state = box, {}

    def create(self, path, **fields):
        number = self.box.post(path, fields)['id']
        self.track(path, number, fields)
        return number

    def update(self, method, path, number, **changes):
        fields = {**self.state.get((path, number), {}), **changes}
        self.box(200, method, f'{path}{number}/', fields)
        self.track(path, number, fields)

    def track(self, path, number, fields):
        self.state[path, number] = fields
        check_returned(self.box.get(f'{path}{number}/'), fields)

    def data_source(self, path, **filters):
        page = self.box.get(f'{path}?{urllib.parse.urlencode({**filters, "limit": 2})}')
        check_equal(page['count'], 1, f'matches of {filters} in {path}')
        return page['results'][0]['id']

    def refresh(self):
        for (path, number), fields in self.state.items():
            check_returned(self.box.get(f'{path}{number}/'), fields)

    def destroy(self):
        for path, number in reversed(self.state):
            self.box(204, 'DELETE', f'{path}{number}/')
            self.box(404, 'GET', f'{path}{number}/')
            self.box(404, 'DELETE', f'{path}{number}/')


@test()
def netbox_replays_a_terraform_configuration_with_sites_and_vlans(env):
    _, box = start(env)
    check_equal(box.get('/status/')['netbox-version'], '4.6.5', 'the version')
    plan = Terraform(box)
    tag = plan.create(TAGS, name='Web Tier', slug='web', color='ff0000', description='Public',
                      weight=1000, object_types=[])
    check_equal(plan.data_source(TAGS, name='Web Tier'), tag, 'the tag')
    tags = [{'name': 'Web Tier', 'slug': 'web'}]
    tenant = plan.create(TENANTS, name='Acme Ltd', slug='acme', description='Customer', tags=tags)
    vrf = plan.create(VRFS, name='red', description=' ', enforce_unique=True, tags=[],
                      import_targets=[], export_targets=[])
    site = plan.create(SITES, name='London 1', slug='lon1', status='planned', facility='LD8',
                       description='Slough', tenant=tenant, asns=[], tags=tags)
    role = plan.create(ROLES, name='Servers', slug='servers', weight=0, tags=[])
    plan.update('PUT', ROLES, role)
    scope = {'scope_type': 'dcim.site', 'scope_id': site}
    group = plan.create(GROUPS, name='Fabric', slug='fabric', vid_ranges=[[100, 199]], tags=[],
                        **scope)
    owners = {'tenant': tenant, 'role': role, 'tags': tags}
    vlan = plan.create(VLANS, name='web', vid=100, status='active', group=group, **owners)
    site_vlan = plan.create(VLANS, name='voice', vid=20, status='reserved', site=site, tags=[])
    global_vlan = plan.create(VLANS, name='transit', vid=30, status='active', tags=[])
    free = box.post(f'{GROUPS}{group}/available-vlans/', {'name': 'db', **owners})
    plan.track(VLANS, free['id'], {'name': 'db', 'vid': 101, 'group': group, **owners})

    common = {'vrf': vrf, 'is_pool': False, 'mark_utilized': False, **owners}
    parent = plan.create(PREFIXES, prefix='10.0.0.0/16', status='container', **common, **scope)
    made = box.post(f'{PREFIXES}{parent}/available-prefixes/', {'prefix_length': 24})
    prefix = made['id']
    plan.update('PUT', PREFIXES, prefix, prefix=made['prefix'], status='active', vlan=vlan,
                **common, **scope)
    plan.create(PREFIXES, prefix='10.1.0.0/24', status='active', vlan=site_vlan, tags=[])
    plan.create(PREFIXES, prefix='10.2.0.0/24', status='active', vlan=global_vlan, tags=[], **scope)
    pool = plan.create(RANGES, start_address='10.1.0.100/24', end_address='10.1.0.199/24',
                       status='active', description='DHCP', tags=[])
    plan.update('PUT', RANGES, pool, tenant=tenant, role=role)
    made, = box.post(f'{PREFIXES}{prefix}/available-ips/', [{'vrf': {'name': None}}])
    plan.update('PUT', ADDRESSES, made['id'], address=made['address'], status='active', vrf=vrf,
                tenant=tenant, dns_name='web.example.com.', role='', nat_inside=None, tags=tags)

    for path, wanted, filters in (
            (SITES, site, {'name': 'London 1'}), (SITES, site, {'slug': 'lon1'}),
            (TENANTS, tenant, {'slug': 'acme'}), (ROLES, role, {'name': 'Servers'}),
            (VLANS, vlan, {'vid': 100, 'group_id': group, 'role_id': role, 'tenant_id': tenant}),
            (PREFIXES, prefix, {'site_id': site, 'vlan_vid': 100}),
            (PREFIXES, prefix, {'vlan_id': vlan, 'tenant_id': tenant, 'role_id': role})):
        check_equal(plan.data_source(path, **filters), wanted, f'{path} with {filters}')
    plan.refresh()

    # Objects keep their IDs and references when the things that they refer to are renamed.
    plan.update('PATCH', SITES, site, name='London One', facility=' ', description=' ')
    plan.update('PATCH', TENANTS, tenant, name='Acme plc')
    plan.update('PUT', GROUPS, group, name='Fabric A')
    plan.update('PUT', VLANS, vlan, name='frontend')
    plan.update('PATCH', VRFS, vrf, description='Production')
    plan.refresh()
    plan.destroy()


@test()
def netbox_takes_the_requests_of_terraform(env):
    _, box = start(env)
    check_equal(box.get('/status/')['netbox-version'], '4.6.5', 'the version')
    box.post(PREFIXES, {'prefix': '10.0.0.0/16', 'status': 'container', 'vrf': 2, 'tags': []})
    parent, = box.all(PREFIXES + '?prefix=10.0.0.0%2F16&limit=2')
    tag, = box.all(TAGS + '?name=Terraform&limit=2')
    common = {'tenant': None, 'vrf': 2, 'tags': [{'name': tag['name'], 'slug': tag['slug']}]}

    made = box.post(f'{PREFIXES}{parent["id"]}/available-prefixes/', {'prefix_length': 26})
    prefix = f'{PREFIXES}{made["id"]}/'
    box(200, 'PUT', prefix, {**common, 'prefix': made['prefix'], 'description': ' ',
                             'status': 'active', 'is_pool': False, 'mark_utilized': False})
    tag, = box.all(TAGS + '?name=Terraform&limit=2&brief=1')  # Its first use gave it an ID.
    tag.pop('description')
    has(box.get(prefix), prefix='10.0.0.0/26', description='', tags=[tag])

    made, = box.post(prefix + 'available-ips/', [{'vrf': {'name': None}}])
    address = f'{ADDRESSES}{made["id"]}/'
    box(200, 'PUT', address, {**common, 'address': made['address'], 'assigned_object_type': '',
                              'role': '', 'nat_inside': None, 'status': 'reserved',
                              'dns_name': 'web', 'description': 'd'})
    has(box.get(address), address='10.0.0.1/26', dns_name='web', description='d', tags=[tag],
        status={'value': 'reserved', 'label': 'Reserved'}, vrf=parent['vrf'])
    check_equal(box.all(ADDRESSES + '?address=10.0.0.1%2F26'), [box.get(address)], 'data source')
    for path in (address, prefix):
        box(204, 'DELETE', path)
        box(404, 'GET', path)
        box(404, 'DELETE', path)


class Proxmox:
    """Sends the requests of the NetBox plugin of Proxmox VE, which trusts the first result."""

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
    """Creates an object as netbox-operator does, then restores and updates it. Returns its path."""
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
