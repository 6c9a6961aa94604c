"""Allocates, edits and releases an address with pynetbox, using a token with the allocator role.

The arguments are the URL, the token, a prefix that the token's grant covers, and a prefix that the
grant does not cover.
"""
import sys

import pynetbox

url, token, covered, foreign = sys.argv[1:]
ipam = pynetbox.api(url, token=token).ipam

address = ipam.prefixes.get(prefix=covered).available_ips.create({'dns_name': 'web'})
assert address.update({'description': 'front end'})
assert ipam.ip_addresses.get(address.id).description == 'front end'
assert address.delete()
assert ipam.ip_addresses.get(address.id) is None

for refused in (ipam.prefixes.get(prefix=foreign).available_ips.create,
                ipam.prefixes.get(prefix=covered).delete):
    try:
        refused()
    except pynetbox.RequestError as error:
        assert error.req.status_code == 403, error
    else:
        sys.exit(f'{refused} was allowed')
