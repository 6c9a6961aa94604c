"""Replays the requests of the Terraform provider e-breuninger/netbox. The provider is not run.

The sequences follow netbox/resource_netbox_*.go and netbox/data_source_netbox_*.go in the
repository e-breuninger/terraform-provider-netbox.
"""
import datetime
import urllib.parse

from harness import check_equal, test
from harness.netbox import (ADDRESSES, GROUPS, PREFIXES, RANGES, ROLES, SITES, TAGS, TENANTS, VLANS,
                            VRFS, column)
from netbox.steps import as_written, has, start

# The fields that the provider reads even if the configuration does not set them. If one of them has
# a value, `terraform plan` proposes to remove it.
OPTIONAL_FIELDS = {
    TAGS: ('description',),
    TENANTS: ('description', 'group', 'tags'),
    VRFS: ('description', 'rd', 'tenant', 'tags'),
    SITES: ('description', 'facility', 'tenant', 'region', 'group', 'tags', 'custom_fields'),
    ROLES: ('description',),
    GROUPS: ('description', 'scope_type', 'scope_id', 'tags'),
    VLANS: ('description', 'site', 'group', 'tenant', 'role', 'tags', 'custom_fields'),
    PREFIXES: ('description', 'is_pool', 'mark_utilized', 'vrf', 'tenant', 'vlan', 'role',
               'scope_type', 'scope_id', 'tags', 'custom_fields'),
    ADDRESSES: ('description', 'dns_name', 'role', 'vrf', 'tenant', 'nat_inside', 'tags',
                'custom_fields'),
    RANGES: ('description', 'vrf', 'tenant', 'role', 'tags', 'custom_fields'),
}


def as_attribute(field, value):
    """Converts a field of a request or a response to a Terraform attribute. Returns None if the
    field is unset."""
    if not value or value == ' ':  # The provider clears a string by sending a space.
        return None
    if field == 'tags':
        return sorted(column(value, 'name'))
    return value if field == 'custom_fields' else as_written(value)


class Terraform:
    """Applies resources as the provider does, and reads each one back after every write."""

    def __init__(self, box):
        self.box, self.configuration = box, {}

    def create(self, path, **fields):
        number = self.box.post(path, fields)['id']
        self.track(path, number, fields)
        return number

    def update(self, method, path, number, **changes):
        fields = {**self.configuration.get((path, number), {}), **changes}
        self.box(200, method, f'{path}{number}/', fields)
        self.track(path, number, fields)

    def track(self, path, number, fields):
        self.configuration[path, number] = fields
        check_equal(self.changes_of(path, number), {}, f'{path}{number}/ after an apply')

    def changes_of(self, path, number):
        found, wanted = self.box.get(f'{path}{number}/'), self.configuration[path, number]
        pairs = {field: (as_attribute(field, found[field]), as_attribute(field, wanted.get(field)))
                 for field in (*OPTIONAL_FIELDS[path], *wanted)}
        return {field: pair for field, pair in pairs.items() if pair[0] != pair[1]}

    def plan(self):
        """Returns the changes that a plan would propose, as the old and new value of each field."""
        changes = {resource: self.changes_of(*resource) for resource in self.configuration}
        return {resource: fields for resource, fields in changes.items() if fields}

    def data_source(self, path, **filters):
        page = self.box.get(f'{path}?{urllib.parse.urlencode({**filters, "limit": 2})}')
        check_equal(page['count'], 1, f'matches of {filters} in {path}')
        return page['results'][0]['id']

    def destroy(self):
        for path, number in reversed(self.configuration):
            self.box(204, 'DELETE', f'{path}{number}/')
            self.box(404, 'GET', f'{path}{number}/')
            self.box(404, 'DELETE', f'{path}{number}/')


@test()
def netbox_replays_a_terraform_configuration_with_sites_and_vlans(env):
    _, box = start(env, '--netbox-strict')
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
                custom_fields={'change': 'CH-7'}, **common, **scope)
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
    check_equal(plan.plan(), {}, 'the second plan')

    # Objects keep their IDs and references when the things that they refer to are renamed.
    plan.update('PATCH', SITES, site, name='London One', facility=' ', description=' ')
    plan.update('PATCH', TENANTS, tenant, name='Acme plc')
    plan.update('PUT', GROUPS, group, name='Fabric A')
    plan.update('PUT', VLANS, vlan, name='frontend')
    plan.update('PATCH', VRFS, vrf, description='Production')
    check_equal(plan.plan(), {}, 'the plan after the renames')

    box(200, 'PATCH', f'{PREFIXES}{prefix}/', {'description': 'edited'})
    check_equal(plan.plan(), {(PREFIXES, prefix): {'description': ('edited', None)}},
                'the plan after an edit outside Terraform')
    plan.update('PUT', PREFIXES, prefix, description=' ', tenant=None, vlan=None, role=None,
                scope_type=None, scope_id=None)
    plan.update('PUT', ADDRESSES, made['id'], tenant=None)
    plan.update('PUT', RANGES, pool, tenant=None, role=None)
    check_equal(plan.plan(), {}, 'the plan after the references were removed')
    plan.destroy()


@test()
def netbox_replays_the_terraform_data_sources_that_return_lists(env):
    env.variables['IPAM_NETBOX_STRICT'] = 'true'
    own, box = start(env)
    box.post(TENANTS, {'name': 'Created', 'slug': 'created'})
    own.post('/networks', {'cidr': '10.0.0.0/24', 'metadata': {'tenant': 'Implied'}})
    tenants = box.all(TENANTS)
    check_equal(column(tenants, 'prefix_count'), [0, 1], 'the prefixes of the tenants')
    # The data source netbox_tenants formats both timestamps without checking for null.
    for time in column(tenants, 'created') + column(tenants, 'last_updated'):
        age = datetime.datetime.now(datetime.timezone.utc) - datetime.datetime.fromisoformat(time)
        check_equal(abs(age).days, 0, f'the age of {time} in days')

    first, _ = box.post(TAGS, [{'name': name, 'slug': name} for name in ('edge', 'core')])
    box.post(GROUPS, [{'name': 'East', 'slug': 'east', 'vid_ranges': [[10, 19]]},
                      {'name': 'West', 'slug': 'west', 'vid_ranges': [[20, 29]]}])
    box.post(VLANS, [{'name': f'v{vid}', 'vid': vid} for vid in (5, 6, 7)])
    for path, query, names in (
            (TAGS, 'slug=misspelled', []), (TAGS, 'name=misspelled', []),
            (TAGS, f'id__gt={first["id"]}', ['core']), (TAGS, 'slug__nisw=co', ['edge']),
            (VLANS, 'vid__lt=6', ['v5']), (VLANS, 'vid__gt=5&vid__n=7', ['v6']),
            (GROUPS, 'name__nic=EAS', ['West']), (GROUPS, 'min_vid__lt=20', ['East']),
            (GROUPS, 'max_vid__gte=20', ['West'])):
        check_equal(column(box.all(f'{path}?{query}'), 'name'), names, f'{path}?{query}')


@test()
def netbox_takes_the_requests_of_terraform(env):
    """Without --netbox-strict, a tag can be used without a Terraform resource that creates it."""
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
    # The tag got an ID when it was first used.
    tag, = box.all(TAGS + '?name=Terraform&limit=2&brief=1')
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


@test()
def netbox_lets_terraform_set_the_vrf_of_a_range_afterwards(env):
    own, box = start(env, '--netbox-strict')
    plan = Terraform(box)
    red, green = (plan.create(VRFS, name=name) for name in ('red', 'green'))
    pool = {'start_address': '10.0.0.1/24', 'end_address': '10.0.0.9/24', 'status': 'active'}
    plan.create(PREFIXES, prefix='10.0.0.0/24', vrf=red)
    box.refuses('start_address', 'POST', RANGES, {**pool, 'vrf': None})
    plan.update('PUT', RANGES, box.post(RANGES, pool)['id'], vrf=red, **pool)

    prefix = plan.create(PREFIXES, prefix='10.0.0.0/24', vrf=green)
    box.refuses('vrf', 'POST', RANGES, pool, 'several VRFs')
    plan.create(PREFIXES, prefix='10.0.0.0/8', status='container')
    number = box.post(RANGES, pool)['id']
    one = f'{RANGES}{number}/'
    box.refuses('start_address', 'PATCH', one, {'vrf': red}, 'overlaps')
    box.refuses('start_address', 'PATCH', one, {'vrf': 2}, 'no prefix')
    revision = box.client.expect(200, 'PATCH', one, {'vrf': green}).headers['x-ipam-revision']
    own.post(f'/revisions/{revision}/undo', {}, 200)
    has(box.get(one), vrf=None)
    check_equal(column(own.get(f'/networks/net-{prefix}/reservations?at={revision}').json(), 'id'),
                [f'res-{number}'], 'the history of the move')
    plan.update('PUT', RANGES, number, vrf=green, **pool)
    has(box.get(f'{PREFIXES}{prefix}/available-ips/')[0], address='10.0.0.10/24')
    check_equal(plan.plan(), {}, 'the second plan')
    plan.destroy()
