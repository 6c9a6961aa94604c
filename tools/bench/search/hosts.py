"""Generates the hosts that the search benchmark loads into ipam and PostgreSQL.

Only the number in the hostname follows the order of creation. All other values are scattered, so
that neighboring hosts have little in common.
"""
import datetime
import ipaddress
import random
from collections.abc import Iterator
from typing import NamedTuple

from harness import Client

HOSTS_PER_SUBNET = 200
SUBNETS_PER_SITE = 5
ROWS_PER_IMPORT = 5000
ROLES = ('web', 'db', 'cache', 'mail', 'proxy', 'build', 'backup', 'storage', 'queue', 'monitor')
STAGES = ('Production', 'Staging', 'Development', 'Test')
CITIES = ('fra', 'ams', 'lon', 'nyc', 'sin')
DAYS = [str(datetime.date(2027, 1, 1) + datetime.timedelta(days)) for days in range(5 * 365)]


class Host(NamedTuple):
    ip: str
    hostname: str
    description: str
    owner: str
    mac: str
    rack: str
    warranty: str


def address(subnet: int, offset: int) -> str:
    return str(ipaddress.IPv4Address((10 << 24) + (subnet << 8) + offset))


def hosts(first: int, end: int) -> Iterator[Host]:
    """Yields the hosts with these numbers. A number always gives the same host."""
    for subnet in range(first // HOSTS_PER_SUBNET, (end - 1) // HOSTS_PER_SUBNET + 1):
        dice = random.Random(subnet)
        for offset in range(HOSTS_PER_SUBNET):
            number, role = subnet * HOSTS_PER_SUBNET + offset, dice.choice(ROLES)
            host = Host(
                address(subnet, offset + 1),
                f'{role}-{number:08}.{dice.choice(CITIES)}{dice.randint(1, 4)}.example.com',
                f'{dice.choice(STAGES)} {role} server, asset A{dice.randrange(10**8):08}',
                f'team-{dice.randrange(1000)}',
                '52:54:' + (number * 0x9e3779b1 % 2**32).to_bytes(4, 'big').hex(':'),
                f'r{dice.randrange(5000)}', dice.choice(DAYS))
            if first <= number < end:
                yield host


def fill(client: Client, count: int) -> None:
    """Imports the hosts and their subnets into an empty server."""
    for first in range(0, count, ROWS_PER_IMPORT):
        end = min(first + ROWS_PER_IMPORT, count)
        subnets = [{'cidr': address(subnet, 0) + '/24',
                    'metadata': {'site': f'campus-{subnet // SUBNETS_PER_SITE}'}}
                   for subnet in range(first // HOSTS_PER_SUBNET, end // HOSTS_PER_SUBNET)]
        rows = [{'ip': host.ip, 'hostname': host.hostname, 'description': host.description,
                 'owner': host.owner,
                 'metadata': {'mac': host.mac, 'rack': host.rack, 'warranty': host.warranty}}
                for host in hosts(first, end)]
        client.post('/import', [*subnets, *rows], 200)
