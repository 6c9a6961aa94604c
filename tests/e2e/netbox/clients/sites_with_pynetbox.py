"""sites_with_pynetbox.py URL ensures that a site and its VLANs exist, and prints its changes."""
import sys
import unittest

import pynetbox

expect = unittest.TestCase()
netbox = pynetbox.api(sys.argv[1], token='any', threading=True)
ipam = netbox.ipam


def ensure(endpoint, key, **fields):
    """Creates or updates an object. pynetbox saves only if a field differs from the response."""
    found = endpoint.get(**key)
    if found is None:
        print('created', endpoint.name)
        return endpoint.create(**key, **fields)
    if found.update(fields):
        print('updated', endpoint.name)
    return found


tag = ensure(netbox.extras.tags, {'slug': 'prod'}, name='Production', color='ff0000')
tenant = ensure(netbox.tenancy.tenants, {'slug': 'acme'}, name='Acme Ltd', description='Customer')
site = ensure(netbox.dcim.sites, {'slug': 'lon1'}, name='London', status='active', facility='LD8',
              tenant=tenant.id)
role = ensure(ipam.roles, {'slug': 'servers'}, name='Servers', weight=500)
scope = {'scope_type': 'dcim.site', 'scope_id': site.id}
group = ensure(ipam.vlan_groups, {'slug': 'fabric'}, name='Fabric', **scope)
owners = {'tenant': tenant.id, 'tags': [tag.id]}
vlan = ensure(ipam.vlans, {'vid': 1}, name='web', group=group.id, role=role.id, status='active',
              **owners)
ensure(ipam.prefixes, {'prefix': '10.0.0.0/24'}, vlan=vlan.id, role=role.id, **scope, **owners)
ensure(ipam.ip_addresses, {'address': '10.0.0.5/24'}, dns_name='web.example.com.', **owners)

if ipam.vlans.get(name='db', group_id=group.id) is None:
    expect.assertEqual(group.available_vlans.list()[0].vid, 2)
    taken = group.available_vlans.create({'name': 'db', 'tenant': tenant.id})
    print('created VLAN', taken.vid)
expect.assertEqual([one.vid for one in ipam.vlans.filter(group='fabric', tenant='acme')], [1, 2])
prefix = ipam.prefixes.get(site='lon1', tenant='acme', role='servers', vlan_vid=1, tag='prod')
expect.assertEqual((prefix.scope.name, prefix.tenant.name, prefix.role.name, prefix.vlan.name),
                   ('London', 'Acme Ltd', 'Servers', 'web'))
