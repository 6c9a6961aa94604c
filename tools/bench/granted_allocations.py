#!/usr/bin/env python3
"""Compares the allocation rate of an editor with that of a caller who depends on grants.

A standalone server has 10,000 grants, which are spread evenly over --groups groups. The caller is a
viewer in 20 of those groups, and only the newest grant lets it allocate. It needs wrk. Use a
release build.
"""
import argparse
import os
import statistics
import sys

from observed_allocations import SHARE_MIN, allocations_per_second

# Importing observed_allocations above has added tests/e2e to the module search path.
from api.grants import bearer, create_token
from cli.standalone import start_server
from harness import Environment

GRANTS = 10_000
CALLER_GROUPS = 20


def prepare(env: Environment, groups: int) -> tuple[int, dict[str, str]]:
    """Returns the server's port, and the secret of each of the two callers."""
    port = start_server(env, '--auth', 'required')[1].port
    admin = bearer(port, create_token(env, 'root', '--role', 'admin'))
    admin.post('/networks', {'cidr': '10.0.0.0/8'})
    for number in range(1, GRANTS):
        admin.post('/grants', {'group': f'team-{number % groups}', 'role': 'allocator',
                               'within': f'100.{64 + number // 256}.{number % 256}.0/24'})
    names = [f'team-{number}' for number in range(CALLER_GROUPS)]
    admin.post('/grants', {'group': max(names), 'role': 'allocator', 'within': '10.0.0.0/8'})
    member = admin.post('/tokens', {'name': 'member', 'role': 'viewer', 'groups': names}).json()
    return port, {'editor': create_token(env, 'editor', '--role', 'editor'),
                  'member': member['secret']}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--groups', type=int, default=1000, help='groups that have grants')
    parser.add_argument('--rounds', type=int, default=15)
    parser.add_argument('--seconds', type=int, default=1, help='length of a round')
    options = parser.parse_args()
    if options.groups < CALLER_GROUPS:
        parser.error(f'--groups must be at least {CALLER_GROUPS}')
    env = Environment('granted-bench', os.path.abspath(options.binary))
    try:
        port, secrets = prepare(env, options.groups)
        rates: dict[str, list[float]] = {name: [] for name in secrets}
        for number in range(options.rounds):
            for name in sorted(secrets, reverse=number % 2 == 1):
                rates[name].append(allocations_per_second(
                    env, port, options.seconds, '-H', f'Authorization: Bearer {secrets[name]}'))
    finally:
        env.end_processes()
        env.remove()
    print('| Caller | Median allocations per second | Range |\n|---|---|---|')
    for name, found in rates.items():
        print(f'| {name} | {statistics.median(found):,.0f} '
              f'| {min(found):,.0f} to {max(found):,.0f} |')
    share = statistics.median(
        member / editor for member, editor in zip(rates['member'], rates['editor']))
    print(f"\nIn the median round, the member reaches {share:.0%} of the editor's rate.")
    return 0 if share >= SHARE_MIN else 1


if __name__ == '__main__':
    sys.exit(main())
