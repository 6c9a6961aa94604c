"""Generates an address plan in which every kind of object grows with the number of sites.

Each site adds 100 networks, 1,000 active allocations and 3,100 released ones. A filter for one
site, host or VLAN therefore has the same result in every plan. A few networks also grow with the
plan, because a request's cost can depend on the number of subnets, allocations, former hosts or
quarantined addresses in one network.
"""
import datetime
import ipaddress
from collections.abc import Iterator
from typing import Any

from harness import Client

Row = dict[str, Any]

NETWORKS_PER_SITE = 100
# The numbers of networks in each site. Together with the site's container, they add up to 100.
SUBNETS, LINKS, IPV6_SUBNETS = 74, 20, 5
VLANS = 20
HOSTS = 500  # The subnets of a site have this many hosts, and so has the network of the machines.
REPLACEMENTS = 3
POOL_HOSTS = 300  # A site adds this many hosts to each pool, and every sixth one is released.
SITES_PER_VRF = 10
YEAR_SECONDS = 365 * 86400

SITES = '10.0.0.0/9'         # It has one container for each site.
WORKSHOP = '10.128.0.0/9'    # The measured writes create their networks here.
BACKBONE = '172.16.0.0/12'   # The links of all sites are its direct subnets, in one VLAN.
POOL = '100.64.0.0/11'
RANGED_POOL = '100.96.0.0/11'  # All of its hosts are in one IP range.
MACHINES = '10.127.0.0/23'   # Its hosts are replaced whenever those of any site are.
SMALL_VRF = 'branch'         # It has the same few objects in every plan.


def address(cidr: str, offset: int) -> str:
    return str(ipaddress.ip_address(cidr.partition('/')[0]) + offset)


def container(site: int) -> str:
    return address(SITES, site << 13) + '/19'


def subnet(site: int, number: int) -> str:
    return address(container(site), number << 6) + '/26'


def link(site: int, number: int) -> str:
    return address(BACKBONE, (site * LINKS + number) << 4) + '/28'


def mac(site: int, number: int) -> str:
    return (2 << 40 | site << 16 | number).to_bytes(6, 'big').hex(':')


def site_name(site: int) -> str:
    return f'site-{site:04}'


def common_rows() -> Iterator[Row]:
    for cidr in (SITES, BACKBONE, '2001:db8::/32'):
        yield {'cidr': cidr, 'status': 'container'}
    yield {'cidr': WORKSHOP, 'status': 'container', 'metadata': {'site': 'workshop'}}
    for cidr in (POOL, RANGED_POOL):
        yield {'cidr': cidr, 'quarantine_seconds': YEAR_SECONDS}
    yield {'type': 'reservation', 'start': address(RANGED_POOL, 1),
           'end': address(RANGED_POOL, 1 << 20)}
    yield {'type': 'label', 'kind': 'vlan_group', 'name': 'campus'}
    yield {'cidr': MACHINES, 'metadata': {'site': 'cloud', 'tenant': 'cloud'}}


def small_vrf_rows() -> Iterator[Row]:
    yield {'vrf': SMALL_VRF, 'cidr': '192.0.2.0/24', 'tags': ['dhcp']}
    yield {'type': 'reservation', 'vrf': SMALL_VRF, 'start': '192.0.2.100', 'end': '192.0.2.199'}
    for number in range(1, 11):
        yield {'vrf': SMALL_VRF, 'ip': f'192.0.2.{number}', 'hostname': f'branch-{number}'}
    yield {'vrf': SMALL_VRF, 'cidr': container(0), 'status': 'container'}
    for number in range(4):
        yield {'vrf': SMALL_VRF, 'cidr': subnet(0, number),
               'metadata': {'site': 'branch', 'tenant': 'branch'}}
        yield {'vrf': SMALL_VRF, 'ip': address(subnet(0, number), 20), 'hostname': f'till-{number}',
               'owner': 'shop', 'metadata': {'mac': mac(0, 0xff00 + number)}}


def site_rows(site: int) -> Iterator[Row]:
    name = site_name(site)
    labels = {'site': name, 'tenant': f'tenant-{name}'}
    yield {'cidr': container(site), 'status': 'container', 'metadata': labels}
    for vid in range(1, VLANS + 1):
        yield {'type': 'vlan', 'group': name, 'vid': vid, 'name': f'vlan-{vid}-{name}'}
    for vid in range(3 * site + 100, 3 * site + 103):
        yield {'type': 'vlan', 'group': 'campus', 'vid': vid, 'name': f'campus-{vid}'}
    for number in range(SUBNETS):
        cidr, tag = subnet(site, number), f'tag-{number % 10}-{name}'
        yield {'cidr': cidr, 'description': f'Floor {number} of {name}', 'tags': ['office', tag],
               'metadata': {**labels, 'role': f'role-{number % 10}-{name}',
                            'vlan': str(number % VLANS + 1), 'room': f'{number}-{name}'}}
        if number % 10 == 0:
            yield {'type': 'reservation', 'start': address(cidr, 40), 'end': address(cidr, 49)}
    for number in range(LINKS):
        yield {'cidr': link(site, number), 'metadata': {'vlan': '4000'}}
    for number in range(IPV6_SUBNETS):
        yield {'cidr': f'2001:db8:{site + 1:x}:{number + 1}::/64', 'metadata': labels}
    if site % SITES_PER_VRF == 0:
        yield {'type': 'vrf', 'name': f'vrf-of-{name}'}


def host_rows(site: int, age: int) -> Iterator[Row]:
    """Yields the hosts of a site and the machines. Those of age 0 are the last generation."""
    name, prefix = site_name(site), f'former{age}' if age else 'host'
    for number in range(HOSTS):
        serial = 2 * HOSTS * age + number
        yield {'ip': address(subnet(site, number % SUBNETS), number // SUBNETS + 1),
               'hostname': f'{prefix}-{number}-{name}', 'owner': f'owner-{number % 50}-{name}',
               'tags': [f'tag-{number}-{name}'] if number < 10 else [],
               'metadata': {'mac': mac(site, serial), 'rack': f'{number % 50}-{name}'}}
        if age:
            yield {'ip': address(MACHINES, number + 1), 'hostname': f'vm-{site}-{serial}',
                   'owner': 'cloud', 'metadata': {'mac': mac(site, serial + HOSTS)}}


def pool_rows(site: int) -> Iterator[Row]:
    expiry = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=YEAR_SECONDS)
    for number in range(site * POOL_HOSTS, (site + 1) * POOL_HOSTS):
        tags = ['temporary'] if number % 6 == 0 else []
        yield {'ip': address(POOL, number + 1), 'hostname': f'pod-{number}', 'tags': tags,
               'expires_at': f'{expiry:%Y-%m-%dT%H:%M:%SZ}'}
        yield {'ip': address(RANGED_POOL, number + 1), 'tags': tags}


def observed_hosts(site: int) -> Iterator[Row]:
    """Yields the observed hosts of a site: one allocated and one unknown host per subnet."""
    for number in range(SUBNETS):
        yield {'ip': address(subnet(site, number), 1), 'mac': mac(site, number)}
        yield {'ip': address(subnet(site, number), 30)}
    for number in range(site * POOL_HOSTS, (site + 1) * POOL_HOSTS):
        if number % 6:
            yield {'ip': address(POOL, number + 1)}


def release(client: Client, **where: str) -> None:
    client.post('/bulk', {'op': 'allocation.release', 'where': {'vrf': 'default', **where}}, 200)


def fill(planner: Client, client: Client, sites: int) -> None:
    """Writes the plan to an empty server. The planner makes only the oldest changes."""
    planner.post('/import', list(common_rows()), 200)
    for site in range(sites):
        planner.post('/import', list(site_rows(site)), 200)
        if site == sites // 2:
            planner.post('/import', list(small_vrf_rows()), 200)
    for age in range(REPLACEMENTS, 0, -1):
        for site in range(sites):
            release(client, within=container(site))
            release(client, within=MACHINES)
            client.post('/import', list(host_rows(site, age)), 200)
    for site in range(sites):
        release(client, within=container(site))
        client.post('/import', [*host_rows(site, 0), *pool_rows(site)], 200)
        client.post('/observations', {'hosts': list(observed_hosts(site)), 'trust': True}, 200)
    for pool in (POOL, RANGED_POOL):
        for first in range(0, sites * POOL_HOSTS + 1, 1 << 15):
            release(client, within=address(pool, first) + '/17', tag='temporary')
