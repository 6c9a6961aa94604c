"""Supplies the values of the `$word` placeholders in the typical requests, for one server."""
import itertools
import json
import re
from collections.abc import Callable
from typing import Any

import plan
from harness import Client
from harness.browsers import Site
from harness.openid import person


def existing_objects(admin: Client, sites: int, home: int) -> dict[str, str]:
    """Returns the objects of the site `home`, and those that all sites share."""
    def first(path: str) -> str:
        return str(admin.get(path).json()[0]['id'])

    site, subnet = plan.site_name(home), plan.subnet(home, 0)
    values = {name: first(f'/networks?cidr={cidr}') for name, cidr in (
        ('container', plan.container(home)), ('subnet', subnet), ('backbone', plan.BACKBONE),
        ('pool', plan.POOL), ('ranged_pool', plan.RANGED_POOL))}
    values |= {name: first(f'/labels?kind={kind}&name={label}') for name, kind, label in (
        ('site_label', 'site', site), ('tenant_label', 'tenant', f'tenant-{site}'),
        ('role_label', 'role', f'role-3-{site}'), ('office_label', 'tag', 'office'),
        ('campus', 'vlan_group', 'campus'))}
    networks = sites * plan.NETWORKS_PER_SITE
    link = admin.get(f'/networks?limit=1&cidr={plan.link(sites - 2, 0)}').json()[0]['id']
    return values | {
        'site': site, 'container_cidr': plan.container(home), 'subnet_cidr': subnet,
        'ip': plan.address(subnet, 1), 'reserved_ip': plan.address(subnet, 45),
        'mac': plan.mac(home, 0), 'pool_ip': plan.address(plan.POOL, home * plan.POOL_HOSTS + 2),
        'last_link_ip': plan.address(plan.link(sites - 1, 0), 0),
        'late_network': link.removeprefix('net-'),
        'last_prefix_offset': str(networks - 50), 'last_address_offset': str(10 * networks - 50),
        'allocation': first(f'/allocations?ip={plan.address(subnet, 1)}'),
        'spare_host': first(f'/allocations?ip={plan.address(plan.subnet(0, 0), 1)}'),
        'reservation': first(f'/networks/{values["subnet"]}/reservations'),
        'range': first(f'/networks/{values["ranged_pool"]}/reservations'),
        'vlan': first(f'/vlans?group={site}&vid=3'), 'backbone_vlan': first('/vlans?vid=4000'),
        'vrf': str(admin.get(f'/vrfs/{plan.SMALL_VRF}').json()['id']),
        'token': first('/tokens'), 'grant': first('/grants')}


class Subjects:
    """The placeholder values for one request. A placeholder that begins with `new_` creates an
    object when it is first used."""

    def __init__(self, site: Site, existing: dict[str, str], number: int, revision: int) -> None:
        self.site = site
        cidr = plan.address(plan.WORKSHOP, number % (1 << 17) << 6) + '/26'
        self.values = existing | {
            'name': f'name-{number}', 'other_name': f'other-{number}', 'cidr': cidr,
            'first_ip': plan.address(cidr, 10), 'last_ip': plan.address(cidr, 19),
            'previous_revision': str(revision - 1),
            'late_network_cursor': f'{revision - 1}.{existing["late_network"]}'}
        self.session: Any = None

    def fill(self, template: str) -> str:
        def value(found: re.Match[str]) -> str:
            text = self.value(found[2])
            return text if found[1] == '$' else text.rpartition('-')[2]
        return re.sub(r'([$#])([a-z_]+)', value, template)

    def value(self, word: str) -> str:
        if word not in self.values:
            made = self.create(*CREATED[word]) if word in CREATED else OTHERS[word](self)
            self.values[word] = made
        return self.values[word]

    def post(self, path: str, body: str) -> Any:
        response = self.site.admin.request('POST', self.fill(path), self.fill(body).encode())
        assert response.status < 300, f'POST {path} {body}: {response!r}'
        return response

    def create(self, path: str, body: str) -> str:
        return str(self.post(path, body).json()['id'])

    def after(self, needed: str, template: str) -> str:
        self.value(needed)
        return self.fill(template)

    def visitor(self) -> Any:
        """Returns the session of a new person, who is signed in on the first call."""
        self.session = self.session or self.site.sign_in(person(self.value('name'), 'team'))
        return self.session


def new_label(kind: str) -> tuple[str, str]:
    return '/labels', f'{{"kind": "{kind}", "name": "$other_name"}}'


def new_used_tag(subjects: Subjects) -> str:
    label = subjects.create('/labels', '{"kind": "tag", "name": "used-$name"}')
    subjects.post('/allocations', '{"network_id": "$new_network", "tags": ["used-$name"]}')
    return label


def new_halves(subjects: Subjects) -> str:
    halves = subjects.post('/networks/$new_network/split', '{"prefix_length": 27}').json()
    return json.dumps([half['id'] for half in halves])


def new_observed_cidr(subjects: Subjects) -> str:
    subjects.post('/observations', '{"hosts": [{"ip": "$new_host_ip"}], "trust": true}')
    return subjects.value('cidr')


def new_person(subjects: Subjects) -> str:
    subjects.visitor()
    return subjects.value('name')


def new_service(subjects: Subjects) -> str:
    report = {'kind': 'dhcp', 'state': 'ok'}
    return str(subjects.site.admin.expect(200, 'PUT', '/services/dhcp', report).json()['id'])


def new_field_key(subjects: Subjects) -> str:
    """Deletes the fields of earlier requests, because their number is limited."""
    for field in subjects.site.admin.get('/custom-fields').json():
        subjects.site.admin.delete(f'/custom-fields/{field["id"]}')
    return subjects.value('name')


def first_custom_field(subjects: Subjects) -> str:
    client = Client(subjects.site.port, root='')
    response = client.request('GET', '/api/extras/custom-fields/', None,
                              subjects.site.admin.credentials)
    client.close()
    return str(response.json()['results'][0]['id'])


VIDS = itertools.count()
# Each of these placeholders is the ID of the object that its POST request creates.
CREATED = {
    'new_network': ('/networks', '{"cidr": "$cidr"}'),
    'new_allocation': ('/allocations', '{"network_id": "$pool", "ttl": 3600}'),
    'new_host': ('/allocations', '{"network_id": "$new_network", "ip": "$first_ip"}'),
    'new_reservation': ('/networks/$new_network/reservations',
                        '{"start": "$first_ip", "end": "$last_ip"}'),
    'new_vrf': ('/vrfs', '{"name": "$other_name"}'),
    'new_vlan': ('/vlans', '{"vid": $vid, "name": "$other_name"}'),
    'new_field': ('/custom-fields', '{"key": "$new_field_key", "kinds": ["network"]}'),
    'new_token': ('/tokens', '{"name": "$name", "role": "viewer"}'),
    'new_grant': ('/grants', '{"group": "$name", "role": "viewer"}'),
    **{f'new_{kind}': new_label(kind) for kind in ('site', 'tenant', 'role', 'tag', 'vlan_group')},
}
OTHERS: dict[str, Callable[[Subjects], str]] = {
    'custom_field': first_custom_field,
    'vid': lambda _: str(next(VIDS) % 3999 + 1),
    'sign_in': lambda new: json.dumps(new.site.begin(person(new.value('other_name'), 'team'))),
    'new_field_key': new_field_key,
    'defined_key': lambda new: new.after('new_field', '$name'),
    'new_halves': new_halves,
    'new_host_ip': lambda new: new.after('new_network', '$first_ip'),
    'new_link': lambda new: new.post('/networks/$backbone/subnets',
                                     '{"prefix_length": 28}').json()[0]['id'],
    'new_network_with_host': lambda new: new.after('new_host', '$new_network'),
    'new_observed_cidr': new_observed_cidr,
    'new_person': new_person,
    'new_personal_token': lambda new: new.visitor().post('/whoami/tokens',
                                                         {'name': 'laptop'}).json()['id'],
    'new_revision': lambda new: new.post('/allocations', '{"network_id": "$new_network"}').headers[
        'x-ipam-revision'],
    'new_service': new_service,
    'new_used_tag': new_used_tag,
}
