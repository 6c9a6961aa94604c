"""Replays e-breuninger/netbox 5.7.0 for examples/terraform and for the first plan after a move.

The provider is not run. The requests and attributes follow its netbox/resource_netbox_*.go. The
models of fbreckle/go-netbox (June 2025) show which unset members are sent as null.
"""
import json
import re
import urllib.parse
from pathlib import Path
from typing import Any, Optional

from harness import ROOT, Environment, check, check_equal, test
from harness.mock_netbox import NetboxWithFields
from harness.netbox import ADDRESSES, PREFIXES, Netbox, column
from harness.servers import start_server
from netbox.steps import has, start

Object = dict[str, Any]

# The members of a response that the provider stores in its state.
READ = {
    'ipam/prefixes': 'prefix description is_pool mark_utilized status vrf tenant vlan role '
                     'scope_type scope_id tags custom_fields',
    'ipam/ip-addresses': 'address description status role dns_name vrf tenant nat_inside '
                         'assigned_object_id tags custom_fields',
    'ipam/ip-ranges': 'start_address end_address status description mark_populated mark_utilized '
                      'size vrf tenant role tags custom_fields',
    'ipam/vlans': 'name vid description status group site tenant role tags custom_fields',
    'ipam/vlan-groups': 'name slug description vid_ranges scope_type scope_id tags',
    'ipam/vrfs': 'name description enforce_unique rd tenant',
    'ipam/aggregates': 'prefix description tenant rir tags',
    'ipam/roles': 'name slug weight description',
    'dcim/sites': 'name slug status description comments facility latitude longitude time_zone '
                  'physical_address shipping_address asns region group tenant tags custom_fields',
    'tenancy/tenants': 'name slug description group',
    'extras/tags': 'name slug color description',
}
# What the first plan would change in the recorded NetBox. See docs/use/netbox.md.
CHANGED_BY_THE_MOVE = {
    # Aggregates and the VRF 1 get new IDs.
    **{f'ipam/aggregates/{number}': 'id' for number in (1, 2, 3)},
    'ipam/vrfs/1': 'id', 'ipam/prefixes/14': 'vrf', 'ipam/ip-ranges/2': 'vrf',
    'ipam/ip-addresses/19': 'vrf', 'ipam/ip-addresses/20': 'vrf',
    # Fields that hold JSON or an object become text.
    'ipam/prefixes/2': 'custom_fields',
    # ipam has no interfaces, locations, regions, site groups or tenant groups.
    **{f'ipam/ip-addresses/{number}': 'assigned_object_id custom_fields'
       for number in (1, 8, 9, 12, 13, 22)},
    'ipam/prefixes/3': 'custom_fields scope_type',
    'ipam/prefixes/11': 'custom_fields scope_id scope_type',
    'ipam/vlan-groups/2': 'scope_id scope_type',
    'dcim/sites/1': 'custom_fields group region', 'dcim/sites/2': 'custom_fields region',
    'tenancy/tenants/1': 'group',
}


def state_of(kind: str, response: Object) -> Object:
    """Returns the attributes that are set."""
    def attribute(name: str, value: Any) -> Any:
        if name == 'tags':
            return sorted(column(value, 'name'))
        if name == 'custom_fields':
            return {key: one for key, one in value.items() if one is not None}
        return value.get('id', value.get('value')) if isinstance(value, dict) else value
    return {name: value for name in READ[kind.strip('/')].split()
            if (value := attribute(name, response[name]))}


class Example:
    """The resources of main.tf, with the defaults of its variables."""

    def __init__(self, box: Netbox) -> None:
        text = Path(ROOT, 'examples/terraform/main.tf').read_text(encoding='utf-8')
        parent, self.subnets, self.hosts = map(json.loads, re.findall(r'default += (.*)', text))
        blocks = re.findall(r'^(?:resource|data) "(\w+)" "(\w+)"(.*?)^}', text, re.M | re.S)
        check_equal({f'{kind}.{name}': ' '.join(re.findall(r'(\w+) +=', body))
                     for kind, name, body in blocks}, {
            'netbox_prefix.parent': 'prefix',
            'netbox_available_prefix.subnet': 'for_each parent_prefix_id vrf_id site_id tenant_id '
                                              'prefix_length description status ignore_changes',
            'netbox_available_ip_address.gateway': 'for_each prefix_id vrf_id description status '
                                                   'ignore_changes',
            'netbox_available_ip_address.host': 'for_each prefix_id vrf_id dns_name status '
                                                'depends_on ignore_changes',
        }, 'the arguments that are replayed')
        check('depends_on = [netbox_available_ip_address.gateway]' in text, 'hosts must wait')
        self.box = box
        self.wanted: dict[tuple[str, int], Object] = {}
        check_equal(box.get('/status/')['netbox-version'], '4.6.5', 'a supported version')
        self.parent, = box.all(f'{PREFIXES}?limit=2&prefix={urllib.parse.quote_plus(parent)}')
        self.vrf: Optional[int] = state_of(PREFIXES, self.parent).get('vrf')

    def update(self, path: str, number: int, **fields: Any) -> None:
        body = {'status': 'active', 'tags': [], 'tenant': None, 'vrf': self.vrf, **fields}
        self.box(200, 'PUT', f'{path}{number}/', body)
        self.wanted[path, number] = {name: value for name, value in body.items() if value}

    def apply(self) -> None:
        ids = {}
        parent = state_of(PREFIXES, self.parent)
        owners = {name: parent.get(name) for name in ('scope_id', 'scope_type', 'tenant')}
        for name, length in self.subnets.items():
            made = self.box.post(f'{PREFIXES}{self.parent["id"]}/available-prefixes/',
                                 {'prefix_length': length})
            ids[name] = made['id']
            self.update(PREFIXES, made['id'], prefix=made['prefix'], description=name, role=None,
                        is_pool=False, mark_utilized=False, vlan=None, **owners)
        vrf = {'id': self.vrf, 'name': None} if self.vrf else {'name': None}
        addresses = [(subnet, {'description': 'Gateway'}) for subnet in self.subnets]
        addresses += [(subnet, {'dns_name': name}) for name, subnet in self.hosts.items()]
        for subnet, texts in addresses:
            made, = self.box.post(f'{PREFIXES}{ids[subnet]}/available-ips/', [{'vrf': vrf}])
            self.update(ADDRESSES, made['id'], address=made['address'], role='',
                        assigned_object_id=None, assigned_object_type='', nat_inside=None,
                        nat_outside=None, **texts)

    def changed_attributes(self) -> set[str]:
        return {name for (path, number), wanted in self.wanted.items()
                for name in differing(wanted, state_of(path, self.box.get(f'{path}{number}/')))}

    def destroy(self) -> None:
        for path, number in reversed(self.wanted):
            self.box(204, 'DELETE', f'{path}{number}/')


def differing(old: Object, new: Object) -> list[str]:
    return sorted(name for name in {*old, *new} if old.get(name) != new.get(name))


@test()
def terraform_example_is_applied_and_destroyed(env: Environment) -> None:
    own, box = start(env, '--netbox-strict')
    for vrf, metadata in ('default', {}), ('blue', {'site': 'London', 'tenant': 'Shop'}):
        parent = own.post('/networks', {'cidr': '10.20.0.0/16', 'status': 'container', 'vrf': vrf,
                                        'metadata': metadata}).json()
        example = Example(box)
        example.apply()
        check_equal({one['address']: one['dns_name'] or one['description']
                     for one in box.all(ADDRESSES)},
                    {'10.20.0.1/24': 'Gateway', '10.20.0.2/24': 'app-01', '10.20.0.3/24': 'app-02',
                     '10.20.1.1/26': 'Gateway', '10.20.1.2/26': 'sql-01'},
                    'the addresses')
        check_equal(example.changed_attributes(), set(), 'the second plan')
        env.ipam('allocation', 'edit', '10.20.0.1', '--mac', '02:00:00:00:00:01')
        env.ipam('network', 'edit', '10.20.0.0/24', '--metadata', 'dns.domain=example.com')
        check_equal(example.changed_attributes(), {'custom_fields'}, 'what main.tf must ignore')
        example.destroy()
        own.delete(f'/networks/{parent["id"]}')
        check_equal(box.all(PREFIXES) + box.all(ADDRESSES), [], 'the remaining objects')


@test()
def terraform_resources_that_a_required_field_breaks_are_named(env: Environment) -> None:
    _, box = start(env, '--netbox-strict')
    has(box.post(PREFIXES, {'prefix': '10.0.0.0/16'}), id=1)
    pool = {'start_address': '10.0.9.1/16', 'end_address': '10.0.9.9/16'}
    subnet = {'prefix_length': 24, 'custom_fields': {'cost': '7'}}
    for key, kind, resources, path, body in (
            ('hostname', 'allocation', ['netbox_available_ip_address'],
             f'{PREFIXES}1/available-ips/', [{'vrf': {'name': None}}]),
            ('team', 'reservation', ['netbox_ip_range'], '/ipam/ip-ranges/', pool),
            ('cost', 'network', [], f'{PREFIXES}1/available-prefixes/', subnet),
            ('site', 'network', ['netbox_available_prefix'],
             f'{PREFIXES}1/available-prefixes/', subnet)):
        warnings = env.ipam('field', 'add', key, '--for', kind, '--required').stderr
        check_equal(re.findall(r'netbox_\w+', warnings), resources, warnings)
        box(400 if resources else 201, 'POST', path, body)


@test()
def terraform_reads_the_same_state_after_a_move(env: Environment) -> None:
    _, own = start_server(env, '--netbox-strict')
    box, source = Netbox(own.port), NetboxWithFields(env)
    del source.lists['ipam/prefixes'][108]  # It refers to the site of another installation.
    source.run()
    changed = {}
    for kind in READ:
        check(source.lists[kind], f'the recording has no {kind}')
        for number, recorded in source.lists[kind].items():
            response = box.client.request('GET', f'/{kind}/{number}/')
            if response.status == 404:
                changed[f'{kind}/{number}'] = 'id'
            elif names := differing(state_of(kind, recorded), state_of(kind, response.json())):
                changed[f'{kind}/{number}'] = ' '.join(names)
    check_equal(changed, CHANGED_BY_THE_MOVE, 'the first plan')
