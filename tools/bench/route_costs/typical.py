"""The typical requests: at least one for each route, and those that the web UI and the CLI send.

A line has a method, a path and an optional JSON body. Paths are below /api/v1 unless they begin
with /api. `$word` is a value of subjects.py, and `#word` is the number in that ID, which is how the
NetBox API names the object. A line is sent as an admin and as a member of a team, unless it begins
with `admin:` (the team must be refused) or with `guest:` or `visitor:` (only that caller sends it).
A line ends with `=> STATUS` if the typical response is an error, and with `=> nothing` if it is an
empty list. With `=> team`, that applies only to the team.
"""
import re
from typing import NamedTuple

SERVER = '''
GET /
GET /health
GET /health/live
GET /health/ready
admin: GET /metrics
GET /openapi.json
GET /sample-plan
admin: GET /cluster/status => 404
GET /services => nothing
GET /whoami
GET /whoami?network=$subnet
GET /watch?since=$previous_revision
GET /watch?view=touched&since=$previous_revision
admin: GET /tokens
admin: GET /tokens/$token
admin: GET /people/tokens?user=member
admin: GET /grants
admin: GET /grants?network=$subnet
admin: GET /grants/$grant
visitor: GET /whoami/tokens => nothing
'''

NETWORKS = '''
GET /vrfs?limit=2&count=true
GET /vrfs
GET /vrfs/default
GET /networks
GET /networks?limit=100
GET /networks?limit=100&sort=-id
GET /networks?limit=100&cursor=$late_network_cursor
GET /networks?limit=100&vrf=default&stats=true
GET /networks?limit=1&count=true
GET /networks?limit=1&count=true&vrf=default
GET /networks?limit=100&parent=none
GET /networks?limit=100&vrf=default&within=$container_cidr&stats=true&count=true
GET /networks?cidr=$subnet_cidr
GET /networks?contains=$ip
GET /networks?site=$site&stats=true&count=true&limit=100
GET /networks?tenant=tenant-$site
GET /networks?role=role-3-$site
GET /networks?tag=tag-3-$site
GET /networks?tag=office&limit=100
GET /networks?vlan_id=$vlan
GET /networks?vlan=3&site=$site
GET /networks?metadata.room=3-$site
GET /networks?status=deprecated => nothing
GET /networks?q=$site&limit=100
GET /networks?limit=100&at=$previous_revision
GET /networks/$subnet
GET /networks/$subnet?at=$previous_revision
GET /networks/$backbone
GET /networks/$backbone/children?limit=100&stats=true&free=true&count=true
GET /networks/$backbone/children?limit=10&from=$last_link_ip
GET /networks/$backbone/free?limit=3
GET /networks/$backbone/free?limit=3&prefix_length=24
GET /networks/$backbone/map?cells=256
GET /networks/$backbone/stats
GET /networks/$backbone/usage
GET /networks/$container/children?limit=100&stats=true
GET /networks/$subnet/map?cells=64
GET /networks/$subnet/stats
GET /networks/$subnet/reservations
GET /networks/$subnet/reservations/$reservation
GET /networks/$pool/free?limit=3
GET /networks/$pool/map?cells=256
GET /networks/$pool/stats
GET /networks/$pool/usage
GET /networks/$ranged_pool/stats
GET /stats
GET /stats/fullest?limit=10&vrf=default&host_networks=true
GET /stats/fullest?limit=10&vrf=default&order=used
GET /stats/totals?by=site
GET /stats/totals?by=role&site=$site
GET /fields?type=network&limit=5
GET /fields?type=allocation&limit=5
GET /fields?type=network&key=site&prefix=$site
guest: GET /vrfs
guest: GET /networks?limit=100&count=true
guest: GET /stats
guest: GET /stats/fullest?limit=10
guest: GET /stats/totals?by=site
guest: GET /fields?type=allocation
'''

ALLOCATIONS = '''
admin: GET /allocations?limit=100
admin: GET /allocations?limit=1&sort=-id
admin: GET /allocations?limit=1&count=true
admin: GET /allocations?limit=100&all=true
admin: GET /allocations?limit=100&status=released
GET /allocations?network_id=$subnet
GET /allocations?network_id=$subnet&all=true
GET /allocations?network_id=$subnet&at=$previous_revision
GET /allocations?network_id=$pool&limit=100&count=true
GET /allocations?network_id=$pool&limit=100&sort=-id
GET /allocations?network_id=$pool&limit=100&sort=ip&from=$pool_ip
GET /allocations?network_id=$pool&limit=100&all=true
GET /allocations?network_id=$subnet&mac=$mac&limit=2
admin: GET /allocations?ip=$ip
admin: GET /allocations?ip=$ip&all=true
admin: GET /allocations?within=$subnet_cidr
admin: GET /allocations?hostname=host-0-$site
admin: GET /allocations?hostname=host-0-$site&all=true&sort=-id&limit=1
admin: GET /allocations?owner=owner-3-$site
admin: GET /allocations?mac=$mac
admin: GET /allocations?tag=tag-3-$site
admin: GET /allocations?site=$site&limit=100
admin: GET /allocations?vlan_id=$vlan
admin: GET /allocations?metadata.rack=3-$site
admin: GET /allocations?q=host-0-$site
admin: GET /allocations?q=former1-0-$site&all=true
admin: GET /allocations?q=host-0-$site&at=$previous_revision
GET /allocations/$allocation
GET /allocations/$allocation?at=$previous_revision
GET /addresses?limit=100&vrf=default
GET /addresses?limit=100&vrf=default&from=$pool_ip
GET /addresses?limit=100&vrf=default&count=true
GET /addresses?limit=100&within=$container_cidr&count=true
GET /addresses?limit=100&site=$site
GET /addresses?limit=100&vlan_id=$vlan
GET /addresses?limit=100&hostname=host-0-$site
GET /addresses?limit=100&mac=$mac
GET /addresses?limit=100&tag=tag-3-$site
GET /addresses?limit=100&discovery=silent => nothing
GET /addresses/$ip
GET /addresses/$pool_ip
GET /nat?limit=100 => nothing

GET /search?q=$ip
GET /search?q=$ip&broad=true
GET /search?q=$subnet_cidr
GET /search?mac=$mac
GET /search?owner=owner-3-$site
GET /search?q=Floor+3+of+site-0000
GET /search?hostname=host-0-$site
GET /search?site=$site&limit=20
GET /export?format=csv
GET /export?format=json&within=$container_cidr
GET /export?format=xlsx&network_id=$subnet
GET /export?format=csv&site=$site
GET /export?format=csv&tag=tag-3-$site
GET /export?format=hosts&within=$container_cidr
GET /export?format=zone&zone=example.com&within=$container_cidr
GET /export?format=kea&tag=tag-3-$site
POST /export/xlsx cidr,description
guest: GET /addresses?limit=100&vrf=branch
guest: GET /search?q=branch-1
guest: GET /export?format=csv
guest: GET /export?format=kea&vrf=branch
'''

CATALOG = '''
GET /vlans?limit=100&status=active&implicit=false
GET /vlans?limit=1&count=true&implicit=false
GET /vlans?group=$site&limit=100
GET /vlans?group=$site&vid=3
GET /vlans?name=vlan-3-$site
GET /vlans/$vlan
GET /vlans/$backbone_vlan
GET /import/headings?heading=Hostname&heading=IP-Adresse
GET /placement?site=$site&tenant=tenant-$site
GET /placement?site=$site&vlan=3
admin: GET /vlan-groups
admin: GET /vlan-groups?group=$site
GET /custom-fields?key=$defined_key
GET /custom-fields/$new_field
GET /custom-fields/$new_field/invalid
GET /labels?limit=100
GET /labels?kind=site&limit=10
GET /labels?kind=tag&limit=10&count=true
GET /labels?kind=site&name=$site
GET /labels?kind=site&like=$site
GET /labels/$site_label
GET /labels/$office_label
guest: GET /vlans?limit=100 => nothing
guest: GET /labels?limit=100
'''

OBSERVATIONS_AND_HISTORY = '''
GET /observations?limit=100&vrf=default
GET /observations?limit=100&vrf=default&count=true
GET /observations?limit=100&status=unknown
GET /observations?limit=100&status=conflict => nothing
GET /observations?limit=100&within=$container_cidr&count=true
GET /observations/summary?vrf=default
GET /networks/$subnet/observations
GET /networks/$subnet/vacated => nothing
GET /networks/$subnet/dhcp-options => nothing
GET /observations/clients?q=nobody => nothing
GET /networks/$pool/observations?limit=100&from=$pool_ip
admin: GET /audit?limit=50
admin: GET /audit?limit=50&resource=$subnet
admin: GET /audit?limit=50&actor=nobody => nothing
admin: GET /audit?limit=50&action=vrf_deleted => nothing
admin: GET /audit?limit=50&until=2020-01-01T00:00:00Z => nothing
admin: GET /audit/verify
GET /history?limit=50
GET /history?limit=10&group=write
GET /history?limit=50&order=oldest&objects=true
GET /history?limit=50&revision=$previous_revision
GET /history?limit=50&resource=$subnet
GET /history?limit=50&resource=$allocation
GET /history?limit=50&ip=$ip
GET /history?limit=50&within=$subnet_cidr
GET /history?limit=50&within=$subnet_cidr&group=write
GET /history?limit=50&site=$site
GET /history?limit=50&tenant=tenant-$site&action=network_created
GET /history?limit=50&actor=nobody => nothing
GET /history?limit=50&action=vrf_deleted => nothing
GET /history?limit=50&q=CHG-1 => nothing
guest: GET /history?limit=50
guest: GET /history?limit=50&vrf=branch
guest: GET /history?limit=50&action=ip_allocated
'''

NETBOX_READS = '''
GET /api/
GET /api/status/
GET /api/ipam/prefixes/
GET /api/ipam/prefixes/?offset=$last_prefix_offset
GET /api/ipam/prefixes/?prefix=$subnet_cidr
GET /api/ipam/prefixes/?within=$container_cidr
GET /api/ipam/prefixes/?contains=$ip
GET /api/ipam/prefixes/?site=$site
GET /api/ipam/prefixes/?tag=tag-3-$site
GET /api/ipam/prefixes/?vlan_id=#vlan
GET /api/ipam/prefixes/?q=$site
GET /api/ipam/prefixes/#subnet/
GET /api/ipam/prefixes/#backbone/
GET /api/ipam/prefixes/#backbone/available-prefixes/
GET /api/ipam/prefixes/#pool/available-ips/
GET /api/ipam/ip-addresses/
GET /api/ipam/ip-addresses/?offset=$last_address_offset
GET /api/ipam/ip-addresses/?address=$ip
GET /api/ipam/ip-addresses/?parent=$subnet_cidr
GET /api/ipam/ip-addresses/?dns_name=host-0-$site
GET /api/ipam/ip-addresses/?tag=tag-3-$site
GET /api/ipam/ip-addresses/?q=host-0-$site
GET /api/ipam/ip-addresses/#allocation/
GET /api/ipam/ip-ranges/
GET /api/ipam/ip-ranges/?contains=$reserved_ip
GET /api/ipam/ip-ranges/#reservation/
GET /api/ipam/ip-ranges/#range/
GET /api/ipam/ip-ranges/#range/available-ips/
GET /api/ipam/aggregates/
GET /api/ipam/aggregates/#backbone/
GET /api/ipam/vrfs/?limit=1 => team nothing
GET /api/ipam/vrfs/?name=branch => team nothing
GET /api/ipam/vrfs/#vrf/ => team 404
GET /api/extras/custom-fields/
GET /api/extras/custom-fields/$custom_field/
GET /api/ipam/vlans/
GET /api/ipam/vlans/?vid=3&group=$site
GET /api/ipam/vlans/?name=vlan-3-$site
GET /api/ipam/vlans/#vlan/
GET /api/ipam/vlan-groups/?limit=1 => team nothing
GET /api/ipam/vlan-groups/#campus/ => team 404
admin: GET /api/ipam/vlan-groups/#campus/available-vlans/
GET /api/dcim/sites/?limit=10
GET /api/dcim/sites/?slug=$site
GET /api/dcim/sites/#site_label/
GET /api/tenancy/tenants/?name=tenant-$site
GET /api/tenancy/tenants/#tenant_label/
GET /api/ipam/roles/
GET /api/ipam/roles/#role_label/
GET /api/extras/tags/
GET /api/extras/tags/?slug=tag-3-$site
GET /api/extras/tags/#office_label/
guest: GET /api/ipam/prefixes/
guest: GET /api/ipam/ip-addresses/
guest: GET /api/ipam/ip-ranges/
'''

WRITES = '''
POST /allocations {"network_id": "$new_network", "hostname": "$name"}
POST /allocations {"network_id": "$pool"}
POST /allocations {"network_id": "$pool", "strategy": "random"}
POST /allocations {"network_id": "$pool", "strategy": "sticky", "owner": "$name"}
POST /allocations {"network_id": "$pool", "hostname": "$name", "unique_hostname": true}
POST /allocations {"network_id": "$pool", "count": 4, "contiguous": true, "align": 4}
POST /allocations {"network_id": "$pool", "ttl": 3600, "dry_run": true}
POST /allocations {"where": {"site": "$site"}}
POST /allocations {"where": {"description": "Floor 3 of $site"}}
POST /allocations {"where": {"tag": "office"}}
PATCH /allocations/$new_allocation {"hostname": "$name", "tags": ["$name"]}
POST /allocations/$new_allocation/renew {"ttl": 7200}
POST /allocations/$new_allocation/release {}
POST /networks {"cidr": "$cidr", "tags": ["office"]}
POST /networks/$backbone/subnets {"prefix_length": 28}
POST /networks/$backbone/subnets {"prefix_length": 28, "vlan": "$backbone_vlan"}
POST /networks/subnets {"prefix_length": 29, "where": {"site": "$site", "status": "container"}}
PATCH /networks/$subnet {"description": "$name"}
PATCH /networks/$backbone {"description": "$name"}
PATCH /networks/$pool {"description": "$name"}
POST /networks/$new_network/split {"prefix_length": 28}
POST /networks/merge {"ids": $new_halves}
POST /networks/$new_network_with_host/release {}
DELETE /networks/$new_network
DELETE /networks/$new_link
POST /networks/$new_network/reservations {"start": "$first_ip", "end": "$last_ip"}
PATCH /networks/$new_network/reservations/$new_reservation {"reason": "$name"}
PATCH /networks/$ranged_pool/reservations/$range {"reason": "$name"}
DELETE /networks/$new_network/reservations/$new_reservation
POST /transactions {"operations": [{"op": "network.create", "cidr": "$cidr"},
    {"op": "allocation.create", "cidr": "$cidr"}]}
POST /bulk {"op": "allocation.update", "where": {"within": "$subnet_cidr"},
    "set": {"description": "$name"}}
POST /bulk {"op": "allocation.update", "where": {"tag": "tag-3-$site"},
    "set": {"description": "$name"}}
POST /bulk {"op": "network.update", "where": {"vlan_id": "$vlan"}, "set": {"comments": "$name"}}
POST /bulk {"op": "allocation.move", "ids": ["$new_allocation"], "network_id": "$new_network"}
POST /import [{"cidr": "$cidr"}, {"ip": "$first_ip", "hostname": "$name"}]
POST /import?dry_run=true&on_conflict=update [{"cidr": "$subnet_cidr", "description": "$name"}]
POST /revisions/$new_revision/undo {}
POST /revisions/$new_revision/undo {"dry_run": true}
POST /observations {"hosts": [{"ip": "$new_host_ip"}], "trust": true}
DELETE /observations?within=$new_observed_cidr
admin: POST /vrfs {"name": "$name"}
admin: PATCH /vrfs/$new_vrf {"name": "$name"}
admin: DELETE /vrfs/$new_vrf
admin: POST /vlans {"group": "campus", "name": "$name"}
admin: PATCH /vlans/$vlan {"description": "$name"}
admin: PATCH /vlans/$new_vlan {"name": "$name"}
admin: DELETE /vlans/$new_vlan
admin: POST /labels {"kind": "site", "name": "$name"}
admin: PATCH /labels/$new_site {"name": "$name"}
admin: PATCH /labels/$new_used_tag {"name": "$name"}
admin: POST /labels/$new_used_tag/merge {"into": "$new_tag"}
admin: DELETE /labels/$new_site
admin: DELETE /labels/$new_tag
admin: POST /custom-fields {"key": "$new_field_key", "kinds": ["allocation"], "type": "date"}
admin: PATCH /custom-fields/$new_field {"type": "date"}
admin: DELETE /custom-fields/$new_field
admin: POST /tokens {"name": "$name", "role": "viewer"}
admin: DELETE /tokens/$new_token
admin: POST /grants {"group": "$name", "role": "editor", "site": "$site"}
admin: DELETE /grants/$new_grant
admin: DELETE /people/tokens?user=$new_person
visitor: POST /sign-in/start
visitor: POST /sign-in $sign_in
visitor: POST /sign-in/password {"user": "$name", "password": "$name"} => 404
visitor: POST /whoami/tokens {"name": "$name"}
visitor: DELETE /whoami/tokens/$new_personal_token
visitor: POST /sign-out
PUT /services/dns {"kind": "dns", "state": "ok"}
admin: DELETE /services/$new_service
admin: POST /cluster/snapshot
admin: POST /cluster/backup
admin: POST /cluster/transfer-leader {} => 404
admin: POST /cluster/nodes {"node_id": 2, "addr": "127.0.0.1:1"} => 404
admin: PATCH /cluster/nodes/2 {"addr": "127.0.0.1:1"} => 404
admin: DELETE /cluster/nodes/2 => 404
POST /api/ipam/prefixes/#pool/available-ips/ {}
POST /api/ipam/prefixes/#backbone/available-prefixes/ {"prefix_length": 28}
POST /api/ipam/ip-ranges/#range/available-ips/ {}
admin: POST /api/ipam/vlan-groups/#campus/available-vlans/ {"name": "$name"}
'''

NAMED = '"name": "$name", "slug": "$name"'
RANGE = '"start_address": "$new_host_ip/26", "end_address": "$last_ip/26"'
# The NetBox models, which all have the same write routes. A row has the caller prefix, the path,
# the placeholder that creates an object, and the fields of a complete object.
NETBOX_MODELS = (
    ('', 'ipam/prefixes', 'new_network', '"prefix": "$cidr"'),
    ('', 'ipam/ip-addresses', 'new_host', '"address": "$new_host_ip/26"'),
    ('', 'ipam/ip-ranges', 'new_reservation', RANGE),
    ('admin: ', 'ipam/vrfs', 'new_vrf', '"name": "$name"'),
    ('admin: ', 'ipam/vlans', 'new_vlan', '"name": "$name", "vid": $vid'),
    ('admin: ', 'ipam/vlan-groups', 'new_vlan_group', NAMED),
    ('admin: ', 'ipam/roles', 'new_role', NAMED),
    ('admin: ', 'dcim/sites', 'new_site', NAMED),
    ('admin: ', 'tenancy/tenants', 'new_tenant', NAMED),
    ('admin: ', 'extras/tags', 'new_tag', NAMED),
)


def netbox_writes() -> str:
    lines = []
    for who, model, new, fields in NETBOX_MODELS:
        path = f'/api/{model}/'
        lines += [f'{who}POST {path} {{{fields}}}',
                  f'{who}PUT {path}#{new}/ {{{fields}, "description": "$name"}}',
                  f'{who}PATCH {path}#{new}/ {{"description": "$name"}}',
                  f'{who}DELETE {path}#{new}/',
                  f'{who}PATCH {path} [{{"id": #{new}, "description": "$name"}}]',
                  f'{who}DELETE {path} [{{"id": #{new}}}]']
        if model != 'ipam/vrfs':
            lines.append(f'OPTIONS {path}')
        if '"name"' in fields and model != 'ipam/vrfs':
            lines.append(f'{who}PUT {path} [{{"id": #{new}, {fields}}}]')
    return '\n'.join(lines)


class Typical(NamedTuple):
    who: str
    method: str
    path: str
    body: str
    expected: str  # This is the text after `=>`.

    def __str__(self) -> str:
        return f'{self.method} {self.path} {self.body}'.strip()

    def callers(self) -> dict[str, str]:
        """Returns a map from each caller who sends this request to the expected response."""
        if self.who in ('guest', 'visitor'):
            return {self.who: self.expected}
        if self.expected.startswith('team '):
            return {'admin': '', 'team': self.expected.removeprefix('team ')}
        return {'admin': self.expected, 'team': '403' if self.who else self.expected}


def parse(line: str) -> Typical:
    found = re.fullmatch(r'(?:(\w+): )?([A-Z]+) (\S+) ?(.*?)(?: ?=> (.+))?', line)
    assert found, line
    path = found[3] if found[3].startswith('/api/') else '/api/v1' + found[3].rstrip('/')
    return Typical(found[1] or '', found[2], path, found[4], found[5] or '')


def typical_requests() -> list[Typical]:
    """Returns the typical requests, with the reads first. The writes add the same few objects to
    both plans."""
    text = '\n'.join([SERVER, NETWORKS, ALLOCATIONS, CATALOG, OBSERVATIONS_AND_HISTORY,
                      NETBOX_READS, WRITES, netbox_writes()])
    return [parse(line) for line in re.sub(r'\n +', ' ', text).split('\n') if line]
