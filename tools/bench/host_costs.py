#!/usr/bin/env python3
"""Counts the instructions of moves, of dual-stack allocations, and of requests among NAT entries.

It uses the method of instructions.py. The part `moves` also runs with an older binary.
"""
import argparse
import ipaddress
import itertools
import json
import os
import pathlib
import random
from collections.abc import Iterable

from instructions import CONNECTIONS, SECONDS_MAX, Environment, Request, Server, keyed_post

REQUESTS = 4 * CONNECTIONS
MOVED_HOSTS = 5_000
NAT_ENTRIES = 100_000
IPV4, IPV6, OUTSIDE = '10.0.0.0/12', '2001:db8::/64', '100.64.0.0/12'


def address_in(cidr: str, number: int) -> str:
    return str(ipaddress.ip_address(cidr.partition('/')[0]) + number)


def serve(env: Environment, name: str, networks: Iterable[dict[str, object]],
          hosts: Iterable[dict[str, object]]) -> Server:
    for rows in networks, hosts:
        lines = ''.join(json.dumps(row) + '\n' for row in rows)
        pathlib.Path(env.path('rows.json')).write_text(lines)
        env.ipam('import', 'rows.json', '--db', name, seconds_max=SECONDS_MAX)
    return Server(env, name, None)


def report(name: str, instructions: int, operations: int) -> None:
    print(f'{name:<60}{round(instructions / operations):>10,}', flush=True)


def count_allocations(server: Server, name: str, network: str, **fields: object) -> None:
    keys = random.Random(name)

    def allocate(_: int) -> None:
        bodies = [dict(fields, network_id=network, hostname=f'new-{keys.getrandbits(40)}')
                  for _ in range(REQUESTS)]
        server.send([keyed_post('/allocations', json.dumps(one).encode(), keys) for one in bodies],
                    201)

    report(name, server.least_counts(name, allocate).total(), REQUESTS)


def count_moves(env: Environment) -> None:
    blocks = [f'10.{number}.0.0/16' for number in range(1, 8)]
    server = serve(env, 'moves', ({'cidr': cidr} for cidr in blocks),
                   ({'ip': address_in(blocks[0], number), 'hostname': f'host-{number}'}
                    for number in range(1, MOVED_HOSTS + 1)))
    steps = itertools.pairwise(f'net-{number}' for number in itertools.count(1))
    for keeps_offset in False, True:
        def move(_: int, keeps_offset: bool = keeps_offset) -> None:
            source, target = next(steps)
            server.client.post('/bulk', {'op': 'allocation.move', 'where': {'network_id': source},
                                         'network_id': target, 'keep_offset': keeps_offset}, 200)

        report(f'moved host, keep_offset {keeps_offset}',
               server.least_counts('moves', move).total(), MOVED_HOSTS)
    server.process.kill()


def count_twins(env: Environment) -> None:
    for hosts in 2, 300_000:
        server = serve(env, f'twins-{hosts}',
                       ({'cidr': cidr, 'metadata': {'vlan': '20'}} for cidr in (IPV4, IPV6)),
                       ({'ip': address_in(cidr, number), 'hostname': f'host-{number}'}
                        for cidr in (IPV4, IPV6) for number in range(1, hosts // 2 + 1)))
        count_allocations(server, f'dual-stack allocation among {hosts:,} hosts', 'net-1',
                          dual_stack=True)
        for family, network in ('IPv4', 'net-1'), ('IPv6', 'net-2'):
            count_allocations(server, f'{family} allocation among {hosts:,} hosts', network)
        server.process.kill()


def count_nat(env: Environment) -> None:
    lookups: list[Request] = [('GET', f'/api/v1/addresses/{address_in(OUTSIDE, NAT_ENTRIES + n)}',
                               None, {}) for n in range(1000, 1000 + REQUESTS)]
    for key, case in ('note', 'without NAT'), ('nat', f'behind {NAT_ENTRIES:,} NAT entries'):
        server = serve(env, key, ({'cidr': cidr} for cidr in (IPV4, OUTSIDE)),
                       ({'ip': address_in(IPV4, number),
                         'metadata': {key: address_in(OUTSIDE, number)}}
                        for number in range(1, NAT_ENTRIES + 1)))
        count_allocations(server, f'allocation {case}', 'net-2')

        def look_up(_: int, server: Server = server) -> None:
            server.send(lookups, 200)

        report(f'lookup {case}', server.least_counts('lookup', look_up).total(), REQUESTS)
        server.process.kill()


def main() -> None:
    parts = {'moves': count_moves, 'twins': count_twins, 'nat': count_nat}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary, with its symbols')
    parser.add_argument('--part', choices=parts, help='run only this part')
    options = parser.parse_args()
    env = Environment('host-costs', os.path.abspath(options.binary))
    try:
        for name, count in parts.items():
            if options.part in (None, name):
                count(env)
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    main()
