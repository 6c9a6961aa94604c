"""Maps an outside address to an inside one, and prints whether that changed anything."""
import sys

import pynetbox

addresses = pynetbox.api(sys.argv[1], token='any').ipam.ip_addresses
inside, outside = (addresses.get(address=one) for one in ('10.0.0.5', '203.0.113.5'))
print('changed' if outside.update({'nat_inside': inside.id}) else 'unchanged')
print(addresses.get(outside.id).nat_inside.address,
      *(one.address for one in addresses.get(inside.id).nat_outside))
