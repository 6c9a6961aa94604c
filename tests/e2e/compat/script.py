"""Defines the requests to an empty server and the command lines that are recorded for a release.

Each recording keeps its own copy, so a change to this file affects only future recordings. In a
path or header, <etag> and <revision> stand for the values in the latest response that had them.
A path is relative to /api/v1 unless it begins with /api/.
"""
from typing import Any, Dict, List, Tuple

JsonBody = Dict[str, Any]
Headers = Dict[str, str]

# Each request is (method and path, body, headers). A string body is sent with the content type in
# the headers.
Request = Tuple[str, Any, Headers]


def ask(line: str, body: Any = None, **headers: str) -> Request:
    return line, body, {name.replace('_', '-'): value for name, value in headers.items()}


CSV = 'text/csv'
PLAIN = 'text/plain'
HOST = 'localhost'

REQUESTS: List[Request] = [
    ask('GET /health'), ask('GET /health/live'), ask('GET /health/ready'),
    ask('GET /networks'), ask('GET /allocations'), ask('GET /stats'),

    # VRFs
    ask('POST /vrfs', {'name': 'blue', 'description': 'a customer'}),
    ask('POST /vrfs', {'name': 'blue'}), ask('POST /vrfs', {}),
    ask('POST /vrfs', {'name': 'red'}, Idempotency_Key='vrf-red'),
    ask('POST /vrfs', {'name': 'red'}, Idempotency_Key='vrf-red'),
    ask('POST /vrfs', {'name': 'green'}, Idempotency_Key='vrf-red'),
    ask('PATCH /vrfs/red', {'name': 'crimson', 'description': 'renamed'}),
    ask('DELETE /vrfs/default'), ask('GET /vrfs/blue'), ask('GET /vrfs/vrf-99'),
    ask('GET /vrfs?limit=2'), ask('GET /vrfs'),

    # Networks
    ask('POST /networks', {'cidr': '10.0.0.0/16', 'description': 'Production', 'tags': ['core']}),
    ask('POST /networks', {'cidr': '10.0.0.0/16'}), ask('POST /networks', {'cidr': '10.0.0.5/16'}),
    ask('POST /networks', {'cidr': 'office'}), ask('POST /networks', {}),
    ask('POST /networks', {'cidr': '10.9.0.0/16', 'vrf': 'nowhere'}),
    ask('POST /networks', {'cidr': '10.0.0.0/16', 'vrf': 'blue', 'gateway': '10.0.0.1',
                           'strategy': 'last', 'quarantine_seconds': 3600, 'threshold_percent': 80,
                           'metadata': {'site': 'north', 'room': '7'}}),
    ask('POST /networks', {'cidr': '2001:db8::/48', 'description': 'six', 'tags': ['v6']}),
    ask('POST /networks', {'cidr': '192.0.2.0/29'}),
    ask('POST /networks', {'cidr': '198.51.100.0/24', 'status': 'reserved'}),
    ask('POST /networks', {'cidr': '172.16.0.0/24', 'dry_run': True}),
    ask('POST /networks', {'cidr': '172.16.0.0/24'}),
    ask('POST /networks', {'cidr': '172.16.1.0/24'}),
    ask('PATCH /networks/net-1', {'description': 'Main site', 'tags': ['core', 'main'],
                                  'metadata': {'asn': '64500'}}),
    ask('GET /networks/net-1'),
    ask('PATCH /networks/net-1', {'threshold_percent': 90}, If_Match='<etag>'),
    ask('PATCH /networks/net-1', {'threshold_percent': 95}, If_Match='"1"'),
    ask('POST /networks/net-1/subnets', {'prefix_length': 24, 'count': 2, 'tags': ['carved']}),
    ask('POST /networks/net-1/subnets', {'prefix_length': 15}),
    ask('GET /networks/net-1/children'), ask('GET /networks/net-1/free?prefix_length=20&limit=3'),
    ask('POST /networks/net-6/split', {'prefix_length': 26}),
    ask('POST /networks/merge', {'ids': ['net-10', 'net-11']}),
    ask('POST /networks/merge', {'ids': ['net-1', 'net-3']}),
    ask('PATCH /networks/net-7', {'cidr': '172.16.0.0/23'}),
    ask('PATCH /networks/net-7', {'cidr': '172.16.1.0/24'}),
    ask('GET /networks?within=10.0.0.0/8&vrf=default'), ask('GET /networks?contains=10.0.0.7'),
    ask('GET /networks?family=6'), ask('GET /networks?tag=core'), ask('GET /networks?q=site'),
    ask('GET /networks?status=reserved'), ask('GET /networks?cidr=10.0.0.0/16'),
    ask('GET /networks?sort=-id&limit=3'), ask('GET /networks?cursor=nonsense'),
    ask('GET /networks/net-99'), ask('DELETE /networks/net-99'),

    # Reservations
    ask('POST /networks/net-1/reservations',
        {'start': '10.0.2.0', 'end': '10.0.2.9', 'reason': 'printers', 'tags': ['print'],
         'metadata': {'by': 'office'}}),
    ask('POST /networks/net-1/reservations', {'start': '10.0.2.9'}),
    ask('POST /networks/net-1/reservations', {'start': '10.0.3.1', 'dry_run': True}),
    ask('POST /networks/net-1/reservations', {'start': '10.0.3.1'}),
    ask('POST /networks/net-1/reservations', {'start': '10.0.3.2'}),
    ask('PATCH /networks/net-1/reservations/res-2', {'reason': 'door'}),
    ask('GET /networks/net-1/reservations/res-1'), ask('GET /networks/net-1/reservations/res-9'),
    ask('DELETE /networks/net-1/reservations/res-3'), ask('GET /networks/net-1/reservations'),

    # Allocations
    ask('POST /allocations', {'network_id': 'net-1', 'hostname': 'web-server'}),
    ask('POST /allocations', {'cidr': '10.0.0.0/16', 'count': 5, 'description': 'pool',
                              'tags': ['lb']}),
    ask('POST /allocations', {'cidr': '10.0.0.0/16', 'count': 3, 'contiguous': False}),
    ask('POST /allocations', {'network_id': 'net-1', 'ttl': 86400, 'owner': 'ci',
                              'metadata': {'job': '7'}}),
    ask('POST /allocations', {'network_id': 'net-1', 'ttl_hours': 240, 'hostname': 'lab'}),
    ask('POST /allocations', {'cidr': '10.0.0.0/16', 'vrf': 'blue', 'hostname': 'blue-1'}),
    ask('POST /allocations', {'network_id': 'net-1', 'ip': '10.0.2.5'}),
    ask('POST /allocations', {'network_id': 'net-1', 'ip': '10.0.2.5', 'force': True}),
    ask('POST /allocations', {'network_id': 'net-1', 'ip': '10.0.2.5', 'force': True}),
    ask('POST /allocations', {'network_id': 'net-1', 'range_start': '10.0.8.0',
                              'range_end': '10.0.8.99', 'exclude': ['10.0.8.0-10.0.8.9'],
                              'align': 4, 'count': 4}),
    ask('POST /allocations', {'network_id': 'net-1', 'strategy': 'last', 'hostname': 'end'}),
    ask('POST /allocations', {'network_id': 'net-1', 'hostname': 'web-server',
                              'unique_hostname': True}),
    ask('POST /allocations', {'cidr': '192.0.2.0/29', 'count': 7}),
    ask('POST /allocations', {'cidr': '192.0.2.0/29', 'count': 0}),
    ask('POST /allocations', {'cidr': '198.51.100.0/24'}),
    ask('POST /allocations', {'cidr': '2001:db8::/48', 'hostname': 'six.example.com'}),
    ask('POST /allocations', {'network_id': 'net-99'}), ask('POST /allocations', {}),
    ask('POST /allocations', {'network_id': 'net-1', 'hostnam': 'typo'}),
    ask('POST /allocations', {'network_id': 'net-1', 'ttl': 0}),
    ask('POST /allocations', {'network_id': 'net-1', 'dry_run': True}),
    ask('POST /allocations', {'network_id': 'net-1', 'hostname': 'once'}, Idempotency_Key='one'),
    ask('POST /allocations', {'network_id': 'net-1', 'hostname': 'once'}, Idempotency_Key='one'),
    ask('PATCH /allocations/alloc-1', {'description': 'front', 'owner': 'web', 'tags': ['www']}),
    ask('PATCH /allocations/alloc-99', {'description': 'nobody'}),
    ask('POST /allocations/alloc-6/renew', {'ttl_hours': 48}),
    ask('POST /allocations/alloc-6/renew', {'ttl': 60, 'fence': 1}),
    ask('POST /allocations/alloc-2/release'), ask('POST /allocations/alloc-2/release'),
    ask('POST /allocations/alloc-8/release'),
    ask('POST /allocations', {'cidr': '10.0.0.0/16', 'vrf': 'blue', 'ip': '10.0.255.254'}),
    ask('GET /allocations/alloc-1'), ask('GET /allocations/alloc-1', If_None_Match='<etag>'),
    ask('GET /allocations/alloc-99'), ask('GET /allocations'),
    ask('GET /allocations?all=true'), ask('GET /allocations?limit=2'),
    ask('GET /allocations?network_id=net-1&sort=ip'), ask('GET /allocations?hostname=WEB-server'),
    ask('GET /allocations?owner=ci'), ask('GET /allocations?tag=lb&all=true'),
    ask('GET /allocations?status=released'), ask('GET /allocations?within=10.0.2.0/24'),
    ask('GET /allocations?ip=10.0.2.5'), ask('GET /allocations?nonsense=1'),
    ask('GET /allocations?limit=0'),

    # These requests are refused while networks have allocations.
    ask('DELETE /networks/net-1'), ask('DELETE /vrfs/blue'), ask('DELETE /vrfs/crimson'),
    ask('POST /networks', {'cidr': '10.0.2.0/24'}),
    ask('PATCH /networks/net-1', {'cidr': '10.0.0.0/24'}),
    ask('DELETE /networks/net-4'),

    # Several writes at once, and files
    ask('POST /transactions', {'operations': [
        {'op': 'vrf.create', 'name': 'lab'},
        {'op': 'network.create', 'cidr': '10.1.0.0/24', 'vrf': 'lab'},
        {'op': 'allocation.create', 'network_id': '$1.id', 'hostname': 'gateway'},
        {'op': 'allocation.update', 'id': '$2.id', 'description': 'first'},
        {'op': 'reservation.create', 'network_id': '$1.id', 'start': '10.1.0.99'}]}),
    ask('POST /transactions', {'operations': [{'op': 'network.create', 'cidr': '10.2.0.0/24'},
                                              {'op': 'network.delete', 'id': 'net-77'}]}),
    ask('POST /transactions', {'operations': [{'op': 'network.delet', 'id': 'net-1'}]}),
    ask('POST /transactions', {'operations': []}),
    ask('POST /import?format=csv',
        'type,cidr,ip,hostname\nnetwork,203.0.113.0/24,,\nallocation,,203.0.113.9,printer\n',
        Content_Type=CSV),
    ask('POST /import?format=prefixes', '203.0.113.0/24\n100.64.0.0/10\n', Content_Type=PLAIN),
    ask('POST /import?format=prefixes&dry_run=true', '100.64.1.0/24\n', Content_Type=PLAIN),
    ask('POST /import?format=prefixes', '300.64.1.0/24\n', Content_Type=PLAIN),
    ask('POST /import?format=nonsense', 'x\n', Content_Type=PLAIN),
    ask('GET /export?format=csv'), ask('GET /export?format=json'), ask('GET /export?format=hosts'),
    ask('GET /export?format=zone&zone=example.com&name_server=ns.example.com'),

    # These queries cover the whole address plan.
    ask('GET /addresses/10.0.2.5'), ask('GET /addresses/10.0.0.1?vrf=blue'),
    ask('GET /addresses/10.99.0.1'), ask('GET /addresses/nonsense'),
    ask('GET /search?q=web'), ask('GET /search?q=10.0.2.5'), ask('GET /search'),
    ask('GET /networks/net-1/stats'), ask('GET /networks/net-2/stats'), ask('GET /stats'),
    ask('GET /networks/net-1?at=<revision>'), ask('GET /allocations?at=<revision>'),
    ask('GET /networks?at=99999999'), ask('GET /networks?consistency=stale'),
    ask('GET /networks?consistency=nonsense'), ask('GET /networks', X_Ipam_Min_Revision='1'),
    ask('GET /networks', X_Ipam_Min_Revision='x'),

    # Tokens and the audit log
    ask('POST /tokens', {'name': 'robot', 'role': 'editor', 'ttl_hours': 48}),
    ask('POST /tokens', {'name': 'robot', 'role': 'viewer'}),
    ask('POST /tokens', {'name': 'reader', 'role': 'viewer', 'vrfs': ['blue']}),
    ask('POST /tokens', {'name': 'gone', 'role': 'admin'}), ask('DELETE /tokens/gone'),
    ask('POST /tokens', {'name': 'god', 'role': 'god'}), ask('DELETE /tokens/token-99'),
    ask('GET /tokens'), ask('GET /tokens/robot'), ask('GET /tokens/token-99'),
    ask('GET /audit?limit=5&action=ip_allocated'), ask('GET /audit?resource=net-1'),
    ask('GET /audit?limit=0'), ask('GET /audit/verify'),

    # These requests were added in bb3df2f.
    ask('GET /whoami'),
    ask('POST /networks', {'cidr': '10.40.0.0/22', 'comments': 'Rack 7', 'pool': True}),
    ask('POST /allocations', {'cidr': '10.40.0.0/22', 'ip': '10.40.1.9', 'name': 'Front door',
                              'comments': 'Do not unplug'}),
    ask('POST /networks', {'cidr': '10.40.1.0/24'}),
    ask('POST /vrfs', {'name': 'moved'}),
    ask('GET /networks?parent=none&stats=true&count=true&limit=3'),
    ask('GET /networks?parent=none&from=10.40.0.0&vrf=default'),
    ask('GET /networks/net-1/children?free=true&stats=true'),
    ask('GET /allocations?count=true&limit=1'), ask('GET /vrfs?count=true'),
    ask('GET /allocations?network_id=net-1&sort=ip&from=10.0.8.0'),
    ask('GET /networks/net-1/map?cells=16'),
    ask('GET /networks/net-1/map?first=10.0.2.0&last=10.0.2.15'),
    ask('PATCH /networks/net-3', {'vrf': 'moved', 'comments': 'Moved with its hosts'}),
    ask('POST /networks/net-3/release'), ask('POST /networks/net-99/release'),
    ask('DELETE /networks/net-8?allocations=to_parent'),
    ask('POST /import?format=auto', 'Subnet;Mask;Name\n10.41.0.0;255.255.255.0;Lab\n',
        Content_Type=CSV),
    ask('POST /import?format=hosts', '10.41.0.5 lab-5.example.com lab-5\n', Content_Type=PLAIN),
    ask('POST /import?format=dnsmasq', 'dhcp-host=00:11:22:33:44:55,10.41.0.6,lab-6\n',
        Content_Type=PLAIN),
    ask('POST /import?format=dhcpd',
        'subnet 10.42.0.0 netmask 255.255.255.0 { range 10.42.0.100 10.42.0.199; }\n',
        Content_Type=PLAIN),
    ask('POST /import?format=kea', '{"Dhcp4": {"subnet4": [{"subnet": "10.43.0.0/24"}]}}',
        Content_Type='application/json'),
    ask('POST /import?format=csv&on_conflict=update&clear_empty=true&encoding=windows-1252',
        'cidr,description\n10.41.0.0/24,\n', Content_Type=CSV),
    ask('GET /export?format=csv&raw=true'),
    ask('GET /export?format=zone&zone=0.41.10.in-addr.arpa&name_server=ns.example.com'
        '&domain=example.com'),

    # Labels and VLANs were added in e8b47cd.
    ask('POST /labels', {'kind': 'site', 'name': 'London', 'description': 'Main office'}),
    ask('POST /labels', {'kind': 'site', 'name': 'London'}),
    ask('POST /labels', {'kind': 'vlan_group', 'name': 'campus',
                         'metadata': {'vid_ranges': '100-199'}}),
    ask('POST /labels', {'kind': 'tenant', 'name': 'Acme'}),
    ask('GET /labels?kind=site'), ask('GET /labels?implicit=true&limit=3'),
    ask('PATCH /labels/label-1', {'description': 'No longer implicit'}),
    ask('GET /labels/label-1'), ask('DELETE /labels/label-1'), ask('GET /labels/label-999'),
    ask('POST /vlans', {'vid': 120, 'name': 'servers', 'metadata': {'site': 'London'}}),
    ask('POST /vlans', {'vid': 120, 'metadata': {'site': 'London'}}),
    ask('POST /vlans', {'group': 'campus', 'name': 'guests', 'tags': ['wifi']}),
    ask('POST /vlans', {'group': 'campus', 'name': 'spare'}), ask('POST /vlans', {'vid': 4095}),
    ask('PATCH /vlans/vlan-2', {'description': 'Visitors', 'status': 'reserved'}),
    ask('DELETE /vlans/vlan-3'),
    ask('POST /networks', {'cidr': '10.50.0.0/16', 'status': 'container',
                           'metadata': {'site': 'London', 'tenant': 'Acme'}}),
    ask('POST /networks/subnets', {'where': {'site': 'London'}, 'prefix_length': 24,
                                   'vlan': 'vlan-1', 'gateway': 'first',
                                   'metadata': {'role': 'servers'}}),
    ask('GET /vlans'), ask('GET /vlans/vlan-1'), ask('GET /vlans?group=campus'),
    ask('GET /vlan-groups'), ask('DELETE /vlans/vlan-1'),

    # Filters, MAC addresses, networks by CIDR and bulk changes
    ask('POST /allocations', {'where': {'site': 'London', 'role': 'servers'}, 'hostname': 'db-1',
                              'mac': '00:1C:C4:78:EC:46', 'owner': 'team/db'}),
    ask('POST /allocations', {'where': {'site': 'Paris'}}),
    ask('POST /allocations', {'network_id': '10.50.0.0/24', 'mac': 'nonsense'}),
    ask('POST /networks/10.50.0.0/24/reservations',
        {'start': '10.50.0.100', 'end': '10.50.0.199', 'tags': ['dhcp']}),
    ask('PATCH /networks/10.50.0.0/24', {'tags': ['dhcp']}),
    ask('GET /networks/10.50.0.0/24/stats'), ask('GET /networks/10.0.0.0/16'),
    ask('GET /networks/10.0.0.0/16?vrf=blue'), ask('GET /networks?site=London&vlan=120'),
    ask('GET /allocations?mac=00-1c-c4-78-ec-46'), ask('GET /allocations?owner_prefix=team/'),
    ask('GET /allocations?metadata.job=7'), ask('GET /search?q=db&tenant=Acme'),
    ask('GET /fields?type=network'), ask('GET /stats/fullest?limit=3'),
    ask('POST /bulk', {'op': 'allocation.update', 'where': {'site': 'London'},
                       'add_tags': ['audited'], 'dry_run': True}),
    ask('POST /bulk', {'op': 'allocation.update', 'where': {'site': 'London'},
                       'add_tags': ['audited'], 'expected_count': 2}),
    ask('POST /bulk', {'op': 'allocation.update', 'where': {'site': 'London'},
                       'add_tags': ['audited']}),
    ask('POST /bulk', {'op': 'network.delete', 'where': {}}),
    ask('POST /transactions', {'operations': [
        {'op': 'vlan.create', 'name': 'voice', 'vid': 130, 'group': 'London'},
        {'op': 'network.carve', 'id': '10.50.0.0/16', 'prefix_length': 24, 'vlan': '$0.id'},
        {'op': 'label.create', 'kind': 'role', 'name': 'phones'}]}),

    # History and undo
    ask('PATCH /networks/10.50.1.0/24', {'description': 'A mistake'}),
    ask('POST /revisions/<revision>/undo', {'dry_run': True}),
    ask('PATCH /networks/10.50.1.0/24', {'description': 'Another mistake'}),
    ask('POST /revisions/<revision>/undo', {}),
    ask('DELETE /networks/10.50.1.0/24'), ask('POST /revisions/<revision>/undo', {}),
    ask('POST /revisions/99999999/undo', {}),
    ask('GET /history?within=10.50.1.0/24'), ask('GET /history?ip=10.50.0.2'),

    # Observations
    ask('POST /observations', {'hosts': [
        {'ip': '10.50.0.2', 'mac': '00:1c:c4:78:ec:47'}, {'ip': '10.50.0.3', 'hostname': 'guest'},
        {'ip': '10.50.0.9'}, {'ip': '10.99.0.1'}]}),
    ask('POST /observations', {'hosts': [{'ip': 'nonsense'}]}),
    ask('POST /allocations', {'cidr': '10.50.0.0/24', 'hostname': 'after-the-guest'}),
    ask('DELETE /observations?within=10.50.0.9'),
    ask('GET /networks/10.50.0.0/24/observations'), ask('GET /observations/summary'),
    ask('GET /addresses/10.50.0.3'),

    # More file formats
    ask('POST /import?format=markdown',
        '| cidr | description |\n|---|---|\n| 10.51.0.0/24 | Wiki |\n', Content_Type=PLAIN),
    ask('POST /import?format=mikrotik&vrf=blue',
        '/ip address\nadd address=10.52.0.1/24 interface=bridge network=10.52.0.0\n',
        Content_Type=PLAIN),
    ask('POST /import?format=aws', '{"Vpcs": [{"VpcId": "vpc-1", "CidrBlock": "10.53.0.0/16"}]}',
        Content_Type='application/json'),
    ask('GET /export?format=csv&site=London'), ask('GET /export?format=kea'),
    ask('GET /export?format=dnsmasq'), ask('GET /export?format=dhcpd'),

    # The NetBox API. Its responses contain URLs, which are made from the Host header.
    ask('POST /api/dcim/sites/', {'name': 'Paris', 'slug': 'paris'}, Host=HOST),
    ask('POST /api/ipam/vlans/', {'vid': 300, 'name': 'storage'}, Host=HOST),
    ask('POST /api/ipam/ip-addresses/', {'address': '10.50.0.20/24', 'dns_name': 'nas'}, Host=HOST),
    ask('GET /api/ipam/prefixes/?site=london', Host=HOST),
    ask('GET /api/ipam/ip-ranges/?parent=10.50.0.0/24', Host=HOST),
    ask('GET /api/ipam/vlan-groups/?name=campus', Host=HOST),
    ask('GET /api/tenancy/tenants/?brief=true', Host=HOST),

    # Grants, people and messages were added in ade729a.
    ask('POST /grants', {'group': 'london-it', 'role': 'editor', 'site': 'London'},
        X_Ipam_Message='CHG-1'),
    ask('POST /grants', {'group': 'london-it', 'role': 'editor', 'site': 'London'}),
    ask('POST /grants', {'group': 'gone', 'role': 'admin'}),
    ask('POST /grants', {'group': '*', 'role': 'viewer', 'vrfs': ['blue']}),
    ask('POST /grants', {'group': 'servers', 'role': 'allocator', 'within': '10.50.0.0/20',
                         'tenant': 'Acme'}),
    ask('POST /grants', {'group': 'lost', 'role': 'editor', 'site': 'Nowhere'}),
    ask('DELETE /grants/grant-3'), ask('GET /grants/grant-3'), ask('GET /grants/grant-1'),
    ask('GET /grants'), ask('GET /grants?network=10.50.0.0/24'),
    ask('POST /tokens', {'name': 'member', 'role': 'viewer', 'groups': ['london-it']}),
    ask('POST /tokens', {'name': 'pods', 'role': 'allocator'}),
    ask('POST /tokens', {'name': 'archive', 'role': 'backup'}),
    ask('GET /whoami?network=10.50.0.0/24'), ask('GET /whoami/tokens'),
    ask('GET /people/tokens?user=nobody'), ask('DELETE /people/tokens?user=nobody'),
    ask('POST /sign-in/start'),
    ask('POST /networks', {'cidr': '10.50.8.0/24', 'quarantine_seconds': 86400,
                           'metadata': {'site': 'london'}},
        X_Ipam_Message='CHG-2%3A%20Gr%C3%B6%C3%9Fe'),
    ask('POST /allocations', {'cidr': '10.50.8.0/24', 'hostname': 'mistake'}),
    ask('POST /revisions/<revision>/undo', {}, X_Ipam_Message='CHG-3'),
    ask('GET /history?q=CHG&group=write'),
    ask('GET /history?within=10.50.8.0/24&action=network_created&objects=true'),

    # Overrides, moves, more dry runs and more lists
    ask('POST /allocations', {'cidr': '10.50.8.0/24', 'ip': '10.50.8.1'}),
    ask('POST /allocations', {'cidr': '10.50.8.0/24', 'ip': '10.50.8.1',
                              'override': ['quarantine']}),
    ask('POST /bulk', {'op': 'allocation.move', 'where': {'hostname': 'nas'},
                       'network_id': '10.50.8.0/24', 'keep_offset': True}),
    ask('PATCH /networks/net-1/reservations/res-2', {'end': '10.0.3.4'}),
    ask('POST /vrfs', {'name': 'trial', 'dry_run': True}),
    ask('POST /allocations/alloc-1/release', {'dry_run': True}),
    ask('DELETE /networks/net-5?dry_run=true'),
    ask('GET /labels?like=LONDON'), ask('POST /labels/label-1/merge', {'into': 'label-3'}),
    ask('GET /vlans?at=<revision>'), ask('GET /addresses?within=10.50.0.0/16'),
    ask('GET /observations?within=10.50.0.0/16'), ask('GET /search?q=unplug&broad=true'),
    ask('GET /stats/totals?by=site'), ask('GET /stats/fullest?host_networks=true&limit=3'),
    ask('GET /export?format=ansible&site=London'),
    ask('GET /services'), ask('DELETE /services/unknown'),
    ask('PUT /services/dns-1', {'kind': 'dns', 'state': 'ok'}),

    # The filter language and the list of all tokens were added in 05a12ea.
    ask('GET /networks?filter=site%3Dlondon+used%3C80'), ask('GET /networks?filter=used%3Emany'),
    ask('GET /allocations?filter=10.50.0.0/16+hostname!%3Dnas'),
    ask('GET /addresses?filter=within%3D10.50.8.0/24'), ask('GET /vlans?filter=storage'),
    ask('GET /labels?filter=name%3Dparis'), ask('GET /search?filter=hostname%3Dnas'),
    ask('GET /networks/net-1/reservations?filter=reason!%3D'),
    ask('GET /observations?filter=family%3D4'), ask('GET /stats/totals?filter=site%3DLondon'),
    ask('GET /export?format=hosts&filter=nas'), ask('GET /tokens?all=true'),
    ask('POST /bulk', {'op': 'allocation.release', 'where': {'filter': 'hostname=nas'},
                       'dry_run': True}),

    # Custom fields were added in 7a524b8.
    ask('POST /custom-fields', {'key': 'environment', 'kinds': ['network', 'allocation'],
                                'choices': ['prod', 'test'], 'column': True}),
    ask('POST /custom-fields', {'key': 'environment', 'kinds': ['network']}),
    ask('POST /custom-fields', {'key': 'warranty', 'kinds': ['allocation'], 'type': 'date'}),
    ask('POST /custom-fields', {'key': 'mtu', 'kinds': ['vlan'], 'type': 'integer',
                                'required': True, 'default': '1500'}),
    ask('POST /custom-fields', {'key': 'dns.sync', 'kinds': ['network']}),
    ask('POST /transactions', {'operations': [
        {'op': 'custom_field.create', 'key': 'gone', 'kinds': ['reservation'], 'type': 'boolean'},
        {'op': 'custom_field.update', 'id': '$0.id', 'default': 'yes'}]}),
    ask('PATCH /custom-fields/field-2', {'label': 'Warranty', 'description': 'Its last day'}),
    ask('DELETE /custom-fields/field-4'), ask('GET /custom-fields/field-4'),
    ask('GET /custom-fields?for=allocation'), ask('GET /custom-fields/field-3/invalid'),
    ask('POST /vlans', {'vid': 400, 'name': 'backup'}),
    ask('POST /vlans', {'vid': 401, 'metadata': {'mtu': ''}}),
    ask('POST /networks', {'cidr': '10.60.0.0/16', 'metadata': {'environment': 'staging'}}),
    ask('POST /networks', {'cidr': '10.60.0.0/16', 'metadata': {'environment': 'PROD'}}),
    ask('GET /vlans?filter=invalid%3Dmtu'), ask('GET /api/ipam/vlans/?vid=400', Host=HOST),

    # Repeatable requests, patterns, ranges, strict imports and partial scans
    *2 * [ask('POST /networks/10.60.0.0/16/subnets',
              {'prefix_length': 24, 'description': 'Printers', 'reuse': True})],
    *2 * [ask('POST /allocations', {'cidr': '10.60.0.0/24', 'hostname': 'printer-1', 'reuse': True,
                                    'metadata': {'warranty': '2030-01-31'}})],
    ask('GET /allocations?filter=warranty%3C2031-01-01'),
    ask('GET /allocations?filter=hostname~printer-*'),
    ask('GET /addresses?filter=ip%3D10.60.0.1-9'),
    ask('POST /import?format=hosts&strict=true', '10.60.0.5 printer-5\n', Content_Type=PLAIN),
    ask('POST /import?format=hosts&strict=true&on_conflict=skip', '10.60.0.5 another\n',
        Content_Type=PLAIN),
    ask('POST /observations', {'hosts': [
        {'ip': '10.60.0.7', 'mac': '00:1c:c4:78:ec:48', 'partial': True}]}),
    ask('GET /networks/10.60.0.0/24/observations'), ask('GET /networks/10.60.0.0/24/free'),
    ask('GET /export?format=json&within=10.60.0.0/16'),
    ask('POST /sign-in/password', {'user': 'nobody', 'password': 'wrong'}),

    # Inherited fields were added in ea5902b.
    ask('POST /custom-fields', {'key': 'zone', 'kinds': ['network'], 'inherited': True}),
    ask('POST /custom-fields', {'key': 'shelf', 'kinds': ['vlan'], 'inherited': True}),
    ask('POST /custom-fields', {'key': 'contacts', 'kinds': ['network'], 'loose': True}),
    ask('POST /custom-fields', {'key': 'uplinks', 'kinds': ['network'], 'multiple': True}),
    ask('POST /networks', {'cidr': '10.70.0.0/16',
                           'metadata': {'zone': 'dmz', 'contacts': 'Network team'}}),
    ask('POST /networks/10.70.0.0/16/subnets', {'prefix_length': 27}),
    ask('POST /allocations', {'cidr': '10.70.0.0/27', 'hostname': 'relay', 'count': 19}),
    ask('GET /allocations?filter=zone%3Ddmz'), ask('GET /export?format=csv&within=10.70.0.0/16'),
    ask('GET /api/ipam/prefixes/?cf_contacts=TEAM', Host=HOST),

    # Evidence, released hosts, adoption, and subnets that an import creates
    ask('POST /import?format=hosts&create_subnets=24', '10.71.0.5 camera-5\n', Content_Type=PLAIN),
    ask('POST /allocations', {'cidr': '10.71.0.0/24', 'hostname': 'retired',
                              'metadata': {'mac': '02:00:00:00:71:01'}}),
    ask('POST /bulk', {'op': 'allocation.release', 'where': {'filter': 'hostname=retired'}}),
    ask('POST /observations', {'began_at_revision': 1, 'split': True, 'hosts': [
        {'ip': '10.71.0.1', 'mac': '02:00:00:00:71:01', 'evidence': 'cache'},
        {'ip': '10.71.0.8', 'mac': '02:00:00:00:71:08', 'evidence': 'reply', 'hostname': 'door'}]}),
    ask('GET /networks/10.71.0.0/24/observations'), ask('GET /networks/10.71.0.0/24/stats'),
    ask('GET /search?q=door'),
    ask('POST /allocations', {'cidr': '10.71.0.0/24', 'ip': '10.71.0.8', 'adopt': True,
                              'metadata': {'mac': '02:00:00:00:71:08'}}),

    # Capacity
    ask('POST /networks/10.70.0.0/27/reservations',
        {'start': '10.70.0.21', 'end': '10.70.0.30', 'tags': ['dhcp']}),
    ask('GET /networks/10.70.0.0/27/stats'),
    ask('POST /observations', {'hosts': [
        {'ip': '10.70.0.21', 'mac': '02:00:00:00:70:21', 'evidence': 'lease'}]}),
    ask('GET /networks/10.70.0.0/27/stats'), ask('GET /networks/10.70.0.0/27/usage'),
    ask('GET /networks?filter=capacity%3Dlow'), ask('GET /stats/fullest?limit=3'),

    # Assigned subnets and their history were added in d62fba5.
    ask('POST /networks', {'cidr': '10.80.0.0/16', 'tags': ['customers']}),
    ask('POST /networks/10.80.0.0/16/subnets',
        {'prefix_length': 24, 'metadata': {'tenant': 'Acme'}}),
    ask('POST /networks', {'cidr': '10.80.0.128/25', 'metadata': {'tenant': 'Globex'}}),
    ask('DELETE /networks/10.80.0.128/25'), ask('GET /history?ip=10.80.0.130&enclosing=true'),

    # Gateways in lists of hosts, tables of ranges, several MAC addresses, and damaged sources
    ask('POST /import?format=csv&create_subnets=24',
        'IP Address,Hostname,Gateway\n10.81.0.5,till-5,10.81.0.1\n', Content_Type=CSV),
    ask('POST /import?format=csv', 'Start IP,End IP\n10.81.0.20,10.81.0.29\n', Content_Type=CSV),
    ask('POST /allocations', {'cidr': '10.81.0.0/24', 'hostname': 'bonded', 'metadata': {
        'mac': '02:00:00:00:81:01', 'more_macs': '02:00:00:00:81:02'}}),
    ask('POST /observations', {'damaged': True, 'hosts': [
        {'ip': '10.81.0.2', 'mac': '02:00:00:00:81:02', 'evidence': 'reply'},
        {'ip': '10.81.0.9', 'mac': '02:00:00:00:81:09', 'hostname': 'kiosk'}]}),
    ask('GET /networks/10.81.0.0/24/observations'), ask('GET /search?q=kiosk'),
    ask('GET /export?format=json&within=10.81.0.0/24'),

    # Omitted rows, previews of tables, positions of gateways and `shown` were added in b43e95d.
    *(ask(f'POST /import?format=csv&create_subnets=24&omit=3&{options}',
          'Port,IP,Hostname\n1,10.82.0.5,till-5\n3,10.82.0.999,bad\n#2,10.82.0.7,spare\n',
          Content_Type=CSV) for options in ('dry_run=true&tables=true', 'on_conflict=skip')),
    ask('POST /networks', {'cidr': '10.83.0.0/24', 'gateway': 'first'}),
    ask('PATCH /networks/10.83.0.0/24', {'gateway': 'last'}),
    ask('GET /stats/fullest?order=shown&limit=3'),

    # Copies of networks and GET /placement were added in bea6765.
    ask('GET /placement?site=Leeds&vlan=50'),
    ask('POST /networks', {'cidr': '10.84.0.0/22', 'status': 'container',
                           'metadata': {'site': 'York'}}),
    ask('POST /networks', {'cidr': '10.84.0.0/24', 'gateway': 'last',
                           'metadata': {'site': 'York', 'vlan': '50'}}),
    ask('POST /networks/10.84.0.0/24/reservations',
        {'start': '10.84.0.100', 'end': '10.84.0.199', 'tags': ['dhcp']}),
    *(ask('POST /networks', {'cidr': '10.84.4.0/22', 'like': '10.84.0.0/22', 'dry_run': is_dry,
                             'metadata': {'site': 'Leeds'}}) for is_dry in (True, False)),
    ask('POST /networks/10.84.4.0/22/subnets', {'like': '10.84.0.0/24', 'prefix_length': 23}),
    ask('GET /search?q=10.84.'),

    # Copies that keep overrides and move reservations at the end were added in c1c1083.
    ask('POST /networks', {'cidr': '10.85.0.0/22', 'status': 'container',
                           'metadata': {'dhcp.dns': '192.0.2.53', 'site': 'Hull'}}),
    ask('POST /networks', {'cidr': '10.85.0.0/24', 'gateway': 'last', 'tags': ['dhcp'],
                           'metadata': {'dhcp.dns': '198.51.100.53', 'site': 'Hull'}}),
    ask('POST /networks/10.85.0.0/24/reservations', {'start': '10.85.0.250', 'end': '10.85.0.253'}),
    ask('POST /networks', {'cidr': '10.85.4.0/22', 'like': '10.85.0.0/22',
                           'metadata': {'dhcp.dns': '203.0.113.53', 'site': 'Ely'}}),
    ask('POST /networks', {'cidr': '10.85.2.0/23', 'like': '10.85.0.0/24'}),
    ask('GET /networks/10.85.2.0/23/reservations'), ask('GET /networks/10.85.2.0/23/stats'),
    ask('GET /networks?within=10.85.0.0/16&free_blocks=2'),

    # Probable mistakes, and a secret in place of a token's name
    ask('POST /allocations', {'cidr': '10.85.0.0/24', 'ip': '10.85.0.254', 'force': True}),
    ask('POST /transactions', {'operations': 2 * [
        {'op': 'allocation.create', 'cidr': '10.85.0.0/24', 'mac': '02:00:00:00:85:01'}]}),
    ask('POST /allocations', {'cidr': '10.85.0.0/24', 'ip': '10.85.0.100'}),
    ask('POST /networks/10.85.0.0/24/reservations',
        {'start': '10.85.0.100', 'end': '10.85.0.199', 'tags': ['dhcp']}),
    ask('DELETE /tokens/ipam_' + 64 * 'a'),

    # The quarantine of former pools, and its inheritance, were added in 154d812.
    ask('POST /networks', {'cidr': '10.86.0.0/22', 'status': 'container',
                           'quarantine_seconds': 7200, 'metadata': {'dhcp.lease': '259200'}}),
    ask('POST /networks/10.86.0.0/22/subnets', {'prefix_length': 28, 'gateway': 'first'}),
    ask('POST /networks', {'cidr': '10.86.1.0/24', 'gateway': 'first'}),
    ask('POST /transactions', {'operations': [
        {'op': 'reservation.create', 'network_id': '10.86.0.0/28', 'start': '10.86.0.2',
         'end': '10.86.0.14', 'tags': ['dhcp']},
        {'op': 'reservation.create', 'network_id': '10.86.1.0/24', 'start': '10.86.1.100',
         'end': '10.86.1.199', 'tags': ['dhcp']},
        {'op': 'reservation.delete', 'id': '$1.id', 'force': True}]}),
    ask('POST /bulk', {'op': 'reservation.delete', 'where': {'within': '10.86.0.0/28'}}),
    ask('POST /allocations', {'cidr': '10.86.0.0/28'}),
    ask('POST /allocations', {'cidr': '10.86.0.0/28', 'ip': '10.86.0.5'}),
    ask('GET /addresses/10.86.0.5'), ask('GET /addresses/10.86.1.100'),
    ask('GET /networks/10.86.0.0/28/stats'),

    # Leases on request, previews, a moved host, and refused guesses
    ask('POST /transactions', {'operations': [
        {'op': 'allocation.create', 'cidr': '10.86.1.0/24', 'hostname': 'mover'},
        {'op': 'allocation.renew', 'id': '$0.id', 'ttl': 3600},
        {'op': 'allocation.create', 'cidr': '10.86.1.0/24', 'hostname': 'visitor'},
        {'op': 'allocation.update', 'id': '$2.id', 'ttl': 864000}]}),
    ask('PATCH /allocations/alloc-1', {'expires_at': '2020-01-01T00:00:00Z'}),
    ask('POST /transactions', {'operations': [
        {'op': 'network.update', 'id': 'net-1', 'description': 'late', 'if_revision': 1}]}),
    ask('POST /bulk', {'op': 'allocation.release', 'where': {'hostname': 'web-server'},
                       'previewed': {'alloc-1': '2020-01-01T00:00:00Z'}}),
    ask('POST /networks', {'cidr': '10.86.2.0/24'}),
    ask('POST /bulk', {'op': 'allocation.move', 'where': {'hostname': 'mover'},
                       'network_id': '10.86.2.0/24'}),
    ask('GET /addresses/10.86.1.2'), ask('GET /history?within=10.86.0.0/22'),
    ask('POST /bulk', {'op': 'allocation.release', 'where': {'filter': 'site!=Nowhere'}}),
    ask('POST /allocations', {'where': {'within': '10.0.0.0/16'}}),
    ask('POST /networks/subnets', {'where': {'within': '10.86.1.0/24'}, 'prefix_length': 26}),
    ask('GET /audit?resource=10.86.1.2'), ask('GET /vlans?description=Visitors'),
    ask('GET /stats/fullest?order=used&limit=3'),
    ask('POST /vrfs', {'name': 'leak', 'description': 'ipam_' + 64 * 'a'}),

    # Secret columns, doubled hostnames, servers of DHCP files, and zones
    ask('POST /import?format=csv', 'IP,Hostname,Password\n10.86.2.20,switch,hunter2\n',
        Content_Type=CSV),
    ask('POST /import?format=hosts', '10.86.2.21 switch\n', Content_Type=PLAIN),
    ask('POST /import?format=dhcpd',
        'subnet 10.87.0.0 netmask 255.255.255.0 { range 10.87.0.100 10.87.0.199;\n'
        'option domain-name-servers 10.87.0.53; }\n', Content_Type=PLAIN),
    ask('GET /addresses/10.87.0.53'),
    ask('POST /import?format=zone', '$ORIGIN example.com.\nwiki IN A 10.86.2.30\n',
        Content_Type=PLAIN),
    ask('POST /revisions/<revision>/undo', {}),

    # Vacated addresses, the history of a host, and `expand` were added in b0dce0f.
    ask('POST /networks', {'cidr': '10.88.0.0/22', 'status': 'container',
                           'quarantine_seconds': 7200}),
    ask('POST /networks', {'cidr': '10.88.0.0/24', 'gateway': 'first', 'quarantine_seconds': 0,
                           'metadata': {'site': 'Hull', 'tenant': 'Acme'}}),
    ask('POST /networks', {'cidr': '10.88.1.0/24', 'metadata': {'tenant': 'Globex'}}),
    ask('POST /allocations?expand=network', {'cidr': '10.88.0.0/24', 'hostname': 'nomad'}),
    ask('PATCH /networks/10.88.0.0/24', {'gateway': 'last'}),
    ask('POST /transactions', {'operations': [
        {'op': 'reservation.create', 'network_id': '10.88.0.0/24', 'start': '10.88.0.100',
         'end': '10.88.0.199', 'tags': ['dhcp']},
        {'op': 'reservation.update', 'id': '$0.id', 'end': '10.88.0.149'}]}),
    ask('POST /bulk', {'op': 'allocation.move', 'where': {'hostname': 'nomad'},
                       'network_id': '10.88.1.0/24'}),
    ask('DELETE /observations?within=10.88.0.190-10.88.0.199&vacated=true'),
    ask('GET /networks/10.88.0.0/24/vacated'), ask('GET /networks/10.88.0.0/24/stats'),
    ask('GET /addresses/10.88.0.1'), ask('GET /allocations?hostname=nomad&expand=network'),
    ask('POST /allocations', {'cidr': '10.88.0.0/24', 'hostname': 'next'}),
    ask('POST /revisions/<revision>/undo', {}),
    ask('GET /history?within=10.88.0.0/22&group=write'),
    ask('GET /history?resource=alloc-1&host=true'),
    ask('GET /history?vrf=blue&shared=true&limit=3'), ask('GET /search?q=nomad'),
    ask('GET /stats/totals?by=site&filter=within%3D10.88.0.0/22'),

    # Tenants, unchanged objects, exclusions, and the evidence of a released lease
    ask('POST /allocations', {'where': {'within': '10.88.0.0/22', 'vrf': 'default'},
                              'metadata': {'tenant': 'Globex'}}),
    ask('POST /networks', {'cidr': '10.88.0.224/28', 'metadata': {'tenant': 'Globex'}}),
    ask('POST /bulk', {'op': 'allocation.update', 'where': {'within': '10.88.1.0/24'},
                       'set': {'hostname': 'nomad'}}),
    ask('POST /bulk', {'op': 'allocation.release',
                       'where': {'filter': 'within=10.88.1.0/24 hostname!=nobody'}}),
    ask('POST /allocations', {'cidr': '10.88.0.0/24', 'ip': '10.88.0.30', 'hostname': 'leaser'}),
    ask('POST /observations', {'hosts': [
        {'ip': '10.88.0.30', 'mac': '02:00:00:00:88:30', 'evidence': 'lease'}]}),
    ask('POST /bulk', {'op': 'allocation.release', 'where': {'hostname': 'leaser'}}),
    ask('GET /addresses/10.88.0.30'),

    # Columns with gateways and with free addresses
    ask('POST /import?format=csv', 'IP,Hostname,iLO\n10.88.1.20,blade,10.88.1.21\n',
        Content_Type=CSV),
    ask('POST /import?format=csv',
        'IP,Hostname,Tenant,Gateway,P/W\n10.88.1.20,blade,Globex,10.88.1.254,hunter2\n',
        Content_Type=CSV),
    ask('GET /networks/10.88.1.0/24'),

    # The server itself
    ask('GET /nothing'), ask('PUT /networks', {}),
    ask('POST /networks', '{"cidr": ', Content_Type='application/json'),
    ask('POST /networks', 'cidr=10.0.0.0/8', Content_Type='application/x-www-form-urlencoded'),
    ask('GET /cluster/status'),
    ask('POST /cluster/nodes', {'node_id': 4, 'addr': 'localhost:5004'}),
    ask('DELETE /cluster/nodes/4'), ask('POST /cluster/transfer-leader', {}),
    ask('PATCH /cluster/nodes/4', {'addr': 'localhost:5005'}), ask('POST /cluster/snapshot'),
]

# These commands run in this order in an empty folder, without a server. They come from the guide,
# the README and the reference, and include the most common mistakes.
COMMANDS: List[str] = [
    './ipam --version', './ipam list', './ipam network list',
    './ipam network add 192.168.1.0/24 -d "Office network"',
    './ipam network add 192.168.1.0/24', './ipam network add 192.168.1.5/24',
    './ipam network add 10.0.0.0/16 -t core,main --metadata site=north --output json',
    './ipam allocate -c 192.168.1.0/24 --hostname web-server',
    './ipam allocate -c 192.168.1.0/24 -k 5 -d "Load balancer pool"',
    './ipam allocate -n net-2 -T 3600 --output json', './ipam allocate -n net-99',
    './ipam allocate -c 192.168.1.0/24 -k 0', './ipam allocate', './ipam list',
    './ipam list --output csv', './ipam list --output json', './ipam stats',
    './ipam stats --output csv', './ipam network list', './ipam network list --output csv',
    './ipam network show net-1', './ipam address show 192.168.1.1', './ipam search web',
    './ipam release 192.168.1.1', './ipam release 192.168.1.200', './ipam list --all',
    './ipam reservation add net-2 10.0.1.0 10.0.1.9 -r printers', './ipam reservation list net-2',
    './ipam vrf add blue', './ipam vrf list', './ipam token create robot --role editor',
    './ipam token list', './ipam audit --limit 3', './ipam audit --output csv --limit 3',
    './ipam audit verify', './ipam export --format csv', './ipam export --format hosts',
    'printf "10.3.0.0/16\\n" > prefixes.txt; ./ipam import prefixes.txt -f prefixes',
    './ipam import missing.txt -f csv', './ipam network delete net-1',
    './ipam network delete 10.3.0.0/16',
    './ipam network add 10.5.0.0/16 --comments "Rack 7" --pool',
    './ipam allocate -c 10.5.0.0/16 --name "Front door" --comments "Do not unplug" --output json',
    './ipam network add 10.5.0.0/24', './ipam tree', './ipam tree --depth 1 --output json',
    './ipam map 10.5.0.0/24', './ipam network delete 10.5.0.0/24 --keep-allocations',
    './ipam network edit 10.5.0.0/16 --vrf blue --no-pool', './ipam network release net-1 --yes',
    'printf "10.0.7.7 door\\n" > hosts; ./ipam import hosts', './ipam export --format csv --raw',
    './ipam backup first.db', './ipam backup verify first.db',
    './ipam restore first.db --data-dir restored', './ipam restore first.db --data-dir restored',
    './ipam network', './ipam nonsense', './ipam list --nonsense',
    './ipam cluster init --node-id 1 --cluster-id 100 --raft-addr localhost:5001 --single-node',
    './ipam cluster init --node-id 1 --cluster-id 100 --raft-addr localhost:5001 --single-node',
    './ipam cluster join --node-id 2 --cluster-id 100 --raft-addr localhost:5002 '
    '--data-dir node2-data --initial-members "1:localhost:5001,2:localhost:5002"',
    './ipam cluster join --node-id 2', './ipam cluster status --config node2-data/cluster.json',
    './ipam server --port nonsense', './ipam server --config nowhere.json',
    './ipam server --cluster --config nowhere/cluster.json',
]

# These commands use a second database, to keep the revisions reproducible. Each local command
# leaves its database's clock a few milliseconds behind. Once the lag reaches a second, an extra log
# entry corrects it and shifts all later revisions.
COMMANDS += [f'./ipam {words} --db second' for words in (
    'label add site London -d "Main office"', 'label edit site London --slug lon',
    'vlan add 120 --site London --name servers',
    'vlan add --site London --range 200-299 --name guests --output json',
    'vlan edit 200 --site London --name visitors', 'vlan free --group London',
    'network add 10.6.0.0/24 --site London --vlan 120 -t dhcp', 'vlan show 120 --site London',
    'vlan delete 120 --site London', 'vlan delete 200 --site London',
    'label rename site London Leeds', 'vlan list', 'label list site',
    'label show site Leeds --output json', 'label delete site Leeds',
    'allocate --where site=Leeds -H db-1 --mac 00:1c:c4:78:ec:46 -t staging',
    'list 10.6.0.0/24 --sort hostname --columns ip,hostname,mac', 'search --where site=Leeds',
    'network fullest --limit 2', 'release --where tag=staging --dry-run',
    'allocation edit 10.6.0.1 -d mistake', 'history 10.6.0.1 --output json', 'undo --dry-run',
    'observation import <(echo "10.6.0.7 dev eth0 lladdr 00:1c:c4:78:ec:47 REACHABLE")',
    'observation list 10.6.0.0/24', 'adopt 10.6.0.7 -H printer', 'observation forget 10.6.0.0/24',
    'export --format dnsmasq')]
COMMANDS.append('./ipam backup - --db second | ./ipam restore - --data-dir piped --gap 1000')

# These commands were added in ade729a.
COMMANDS += [f'./ipam {words} --db third' for words in (
    'network add 10.7.0.0/24 --site London --message CHG-1', 'network add 10.7.1.0/24 --dry-run',
    'network add 10.7.1.0/24 --site london', 'label merge site london London',
    'grant add london-it --role editor --site London',
    'grant add servers --role allocator --within 10.7.1.0/24 --output json',
    'grant list --network 10.7.0.0/24', 'grant delete grant-2', 'grant delete grant-2',
    'token create member --role viewer --group london-it', 'token list --user nobody',
    'token revoke --user nobody', 'allocate -c 10.7.0.0/24 -H web',
    'move 10.7.0.1 --to 10.7.1.50 --yes --message CHG-2', 'history --search CHG --output csv',
    'vlan add 300-302 --site London', 'site show London', 'totals --output csv',
    'export --format ansible')]

# These commands were added in 05a12ea.
COMMANDS += [f'./ipam {words} --db fourth' for words in (
    'network add 10.8.0.0/24 --site London --gateway 10.8.0.1', 'network add 10.8.0.0/25',
    'reservation list 10.8.0.0/25', 'allocate 10.8.0.0/25 -H web --metadata \'"rack=7,8"\'',
    'network list --where "site!=Leeds used<80"', 'list --where "web family=4" --output json',
    'release --where "hostname!=db" --dry-run', 'token list --all', 'export --output csv')]

# These commands were added in 7a524b8.
COMMANDS += [f'./ipam {words} --db fifth' for words in (
    'field add environment --for network,allocation --choices prod,test --required',
    'network add 10.9.0.0/16', 'field edit environment --default test --column',
    'network add 10.9.0.0/16', 'field list', 'field show environment --output json',
    *2 * ['network carve 10.9.0.0/16 --prefix-length 24 -d Printers --reuse'],
    *2 * ['allocate 10.9.0.0/24 -H printer-1 -T 3600 --reuse'],
    'allocation edit 10.9.0.1 --permanent', 'list --where "hostname~printer-* environment=test"',
    'import <(echo "10.9.0.1 another") -f hosts --strict --on-conflict skip',
    'observation import <(echo "10.9.0.7 dev eth0 lladdr 00:1c:c4:78:ec:48 STALE") --partial',
    'map 10.9.0.0/24', 'field delete environment')]
# The output has a random cluster ID, so the created files are compared instead.
COMMANDS += 2 * ['./ipam cluster create localhost:5001 --name ipam.example.com --data-dir created '
                 '> /dev/null && ls created']

# These commands were added in ea5902b.
COMMANDS += [f'./ipam {words} --db sixth' for words in (
    'field add zone --for network --inherited', 'network add 10.10.0.0/16 --metadata zone=dmz',
    'network carve 10.10.0.0/16 --prefix-length 27', 'allocate 10.10.0.0/27 -H relay -k 29',
    'list --where zone=dmz', 'network list --where capacity=low', 'network fullest --output json',
    'import <(echo "10.11.0.5 camera-5") -f hosts --create-subnets 24', 'export --output csv',
    'field edit zone --not-inherited', 'list --where zone=dmz', 'vlan add 30 --name cameras',
    'vlan edit --where vid=30 -d Doors --dry-run', 'vlan edit --where vid=30 -d Doors --yes')]
COMMANDS += [f'./ipam config {words} --config created/cluster.json > /dev/null' for words in (
    'set audit_retention=400', 'set audit_retention=never', 'unset audit_retention')]

# These commands were added in d62fba5.
COMMANDS += [f'./ipam {words} --db seventh' for words in (
    'network add 10.12.0.0/23 --site London',
    *(f'network carve --where site=London -p 24 --tenant {name}' for name in ('Acme', 'Globex')),
    'network carve --where site=London -p 26 --tenant Initech',
    'network add 10.12.0.128/25 --tenant Globex', 'network list -o json', 'vrf list -o wide',
    'import <(printf "IP,Hostname,Gateway\\n10.13.0.5,till,10.13.0.1\\n") --create-subnets 24',
    'network show 10.13.0.0/24 -o json', 'search London -o csv')]

# These commands were added in b43e95d.
COMMANDS += [f'./ipam {words} --db eighth' for words in (
    'network add 10.14.0.0/24 --gateway first', 'network edit 10.14.0.0/24 --gateway last',
    'import <(printf "IP,Hostname\\n10.14.0.5,till\\n10.14.0.999,bad\\n") --omit 3',
    'list', 'network list', 'network fullest', 'tree', 'address show 10.14.0.5')]

# These commands were added in bea6765.
COMMANDS += [f'./ipam {words} --db ninth' for words in (
    'network add 10.15.0.0/22 --status container', 'network add 10.15.0.0/24 --gateway first',
    'network add 10.15.1.0/24 --like 10.15.0.0/24 --dry-run',
    'network carve 10.15.0.0/22 --like 10.15.0.0/24', 'network list -o json')]

# These commands were added in c1c1083.
COMMANDS += [f'./ipam {words} --db tenth' for words in (
    'network add 10.16.0.0/24', 'reservation add 10.16.0.0/24 10.16.0.100-200',
    'allocate 10.16.0.0/24 --exclude 10.16.0.1-9', 'allocate --ip 10.16.0.77/24',
    'address show 10.16.0.77/24', 'network show 10.16.0.0/24 -o json', 'release 10.16.0.77/24')]

# These commands were added in 154d812.
COMMANDS += [f'./ipam {words} --db eleventh' for words in (
    'network add 10.17.0.0/24 --site Hull', 'reservation add 10.17.0.0/24 10.17.0.100-200 -t dhcp',
    'reservation edit net-1 res-1 --end 10.17.0.150', 'address show 10.17.0.160 -o json',
    'reservation delete net-1 res-1 --force', 'allocate 10.17.0.0/24 -H web',
    'allocation edit 10.17.0.1 --ttl 864000', 'list --columns ip,site,vrf,network_cidr',
    'import <(printf "\\$ORIGIN example.com.\\nwiki IN A 10.17.0.30\\n") -f zone',
    'undo --dry-run', 'undo --dry-run --force', 'audit --resource 10.17.0.1')]

# These commands were added in b0dce0f.
COMMANDS += [f'./ipam {words} --db twelfth' for words in (
    'network add 10.18.0.0/22 --status container --quarantine 2h --site Hull',
    'network add 10.18.0.0/24 --gateway first --quarantine 0', 'network carve 10.18.0.0/22 /29',
    'allocate 10.18.0.0/24 -H web', 'network edit 10.18.0.0/24 --gateway last',
    'move --where hostname=web --to 10.18.1.0/29 --yes -o csv', 'address show 10.18.0.1',
    'observation forget --vacated 10.18.0.1-10.18.0.2', 'history web -o csv',
    'history alloc-1 --whole-host --until "2999-01-01 10:30" -o csv',
    'totals --columns name,unassigned',
    'observation import <(echo 10.18.0.9 dev eth0 lladdr 02:00:00:00:18:09 REACHABLE) --complete',
    'transaction apply <(echo \'{"operations": [{"op": "allocation.create", '
    '"cidr": "10.18.0.0/24"}]}\')')]
