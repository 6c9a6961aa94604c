"""with_pynetbox.py URL TOKEN runs typical pynetbox calls on a server that has only the VRF blue."""
import sys
import unittest

import pynetbox

expect = unittest.TestCase()
netbox = pynetbox.api(sys.argv[1], token=sys.argv[2])
prefixes, addresses = netbox.ipam.prefixes, netbox.ipam.ip_addresses
expect.assertEqual(netbox.version, '4.6')
expect.assertEqual(netbox.status()['netbox-version'], '4.6.5')

vrf = netbox.ipam.vrfs.get(name='blue')
parent = prefixes.create(prefix='10.0.0.0/16', vrf=vrf.id, status='container')
prefix = parent.available_prefixes.create({'prefix_length': 21, 'tags': [{'name': 'web'}]})
expect.assertEqual(parent.available_prefixes.list()[0].prefix, '10.0.8.0/21')
expect.assertEqual(prefixes.get(tag='web', vrf_id=vrf.id).id, prefix.id)
expect.assertEqual(prefix.available_ips.list()[0].address, '10.0.0.1/21')

address = prefix.available_ips.create()
address.dns_name = 'web-1'
address.status = 'reserved'
address.tags = [netbox.extras.tags.get(name='web')]
address.custom_fields['rack'] = 'a1'
expect.assertTrue(address.save())
again = addresses.get(dns_name='web-1')
expect.assertEqual((again.status.value, again.tags[0].name, again.custom_fields, again.vrf.name),
                   ('reserved', 'web', {'rack': 'a1'}, 'blue'))

for _ in range(2):
    prefix.available_ips.create([{}] * 600)
with expect.assertRaises(pynetbox.AllocationError):
    prefix.available_ips.create([{}] * 900)
expect.assertEqual(len({one.address for one in addresses.all()}), 1201)
with expect.assertRaisesRegex(pynetbox.RequestError, 'device'):
    list(addresses.filter(device='router'))

expect.assertTrue(address.delete())
expect.assertIsNone(addresses.get(address.id))
expect.assertTrue(addresses.filter(parent='10.0.1.0/24').delete())
expect.assertEqual(addresses.count(parent='10.0.0.0/16'), 1200 - 256)

# If one custom field has changed, pynetbox's save() sends all of them. That includes the custom
# fields in which ipam repeats the tenant and the VLAN.
prefix.update({'tenant': netbox.tenancy.tenants.create(name='Acme', slug='acme').id,
               'vlan': netbox.ipam.vlans.create(name='web', vid=10).id})
prefix = prefixes.get(prefix.id)
expect.assertEqual((prefix.tenant.name, prefix.vlan.vid), ('Acme', 10))
prefix.tenant = prefix.vlan = None
prefix.custom_fields['rack'] = 'b2'
expect.assertTrue(prefix.save())
prefix = prefixes.get(prefix.id)
expect.assertEqual((prefix.tenant, prefix.vlan, prefix.custom_fields), (None, None, {'rack': 'b2'}))
print('pynetbox', pynetbox.__version__)
