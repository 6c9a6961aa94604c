#!/usr/bin/env python3
"""Times rounds of `ipam dhcp sync` in both families, and requests among a million former clients.

Each figure is a median. The part `imports` also runs with an older binary.
"""
import argparse
import ipaddress
import json
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / 'tests' / 'e2e'))
import harness  # noqa: E402
from harness.servers import local_url, start_server  # noqa: E402

HOSTS, LEASES, HANDOVERS, FORMER_CLIENTS = 50_000, 20_000, 100, 1_000_000
NETWORKS = {4: ipaddress.ip_network('10.0.0.0/16'), 6: ipaddress.ip_network('2001:db8::/64')}


def mac(number: int) -> str:
    return '02:' + number.to_bytes(5, 'big').hex(':')


def report(name: str, act: Callable[[int], object], runs: int = 9,
           prepare: Callable[[int], object] = lambda _: None) -> None:
    times = []
    for run in range(runs):
        prepare(run)
        start = time.perf_counter()
        act(run)
        times.append(1000 * (time.perf_counter() - start))
    print(f'{name:<50}{statistics.median(times):>10.1f} ms', flush=True)


def serve(env: Any) -> tuple[Any, Any]:
    server, client = start_server(env)
    env.variables['IPAM_SERVER'] = local_url(client.port)
    return server, client


def time_rounds(env: Any, client: Any, family: int) -> None:
    network = NETWORKS[family]

    def host(number: int) -> dict[str, Any]:
        identifier = {'duid': '00:03:00:01:' + mac(number)} if family == 6 else {'mac': mac(number)}
        return {'ip': str(network[number]), 'hostname': f'host-{number}', 'metadata': identifier}

    env.ipam('network', 'add', str(network), '-t', 'dhcp')
    pathlib.Path(env.path('rows.json')).write_text(
        ''.join(json.dumps(host(number)) + '\n' for number in range(1, HOSTS + 1)))
    env.ipam('import', 'rows.json')
    file = env.path(f'subnets{family}.json')
    pathlib.Path(env.path('kea.conf')).write_text(
        f'{{"Dhcp{family}": {{"subnet{family}": <?include "{file}"?>}}}}')
    sync = ('dhcp', 'sync', 'kea6' if family == 6 else 'kea', '--file', file,
            '--dhcp-config', 'kea.conf', '--reload', 'true', '--once')
    env.ipam(*sync)
    report(f'IPv{family} round without a change', lambda _: env.ipam(*sync))
    report(f"IPv{family} round with a new host and Kea's check", lambda _: env.ipam(*sync), 3,
           lambda run: client.post('/allocations', {'cidr': str(network), **host(HOSTS + 1 + run)}))


def measure_rounds(env: Any) -> None:
    _, client = serve(env)
    for family in NETWORKS:
        time_rounds(env, client, family)


def write_leases(env: Any, client_of: Callable[[int], int]) -> None:
    expiry = int(time.time()) + 7200
    pathlib.Path(env.path('leases.csv')).write_text(
        'address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,'
        'state,user_context\n' + ''.join(
            f'{NETWORKS[4][number]},{mac(client_of(number))},,7200,{expiry},1,0,0,'
            f'laptop-{client_of(number)},0,\n' for number in range(1, LEASES + 1)))


def add_pool(env: Any) -> None:
    env.ipam('network', 'add', str(NETWORKS[4]))
    env.ipam('reservation', 'add', f'{NETWORKS[4][1]}-{NETWORKS[4][LEASES]}', '-t', 'dhcp')
    write_leases(env, lambda number: number)
    env.ipam('observation', 'import', 'leases.csv')


def report_memory(env: Any, server: Any) -> Any:
    server.stop()
    server, client = serve(env)
    print(f'{"Memory after a start":<50}{harness.resident_bytes(server) / 2**20:>10.1f} MiB')
    return server, client


def measure_imports(env: Any) -> None:
    server, _ = serve(env)
    add_pool(env)
    report(f'Import of {LEASES:,} leases with {HANDOVERS} new clients',
           lambda _: env.ipam('observation', 'import', 'leases.csv'), 21,
           lambda run: write_leases(
               env, lambda number: number + LEASES * (run + 1) * (number <= HANDOVERS)))
    report_memory(env, server)


def measure_clients(env: Any) -> None:
    server, _ = serve(env)
    add_pool(env)
    for run in range(1, FORMER_CLIENTS // LEASES + 1):
        write_leases(env, (LEASES * run).__add__)
        env.ipam('observation', 'import', 'leases.csv')
    server, client = report_memory(env, server)
    report('An address with 51 clients',
           lambda run: client.get(f'/addresses/{NETWORKS[4][1 + 97 * run]}'), 99)

    def search(text: str) -> None:
        report(f'A search for {text}', lambda _: client.get(f'/observations/clients?q={text}'))

    for text in 'laptop-777777', mac(5), 'nobody':
        search(text)
    print(f'{"Memory after these reads":<50}{harness.resident_bytes(server) / 2**20:>10.1f} MiB')


def main() -> None:
    parts = {'rounds': measure_rounds, 'imports': measure_imports, 'clients': measure_clients}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary')
    parser.add_argument('parts', nargs='*', help=f'any of {", ".join(parts)}; the default is all')
    options = parser.parse_args()
    for name in options.parts or parts:
        env = harness.Environment(name, os.path.abspath(options.binary))
        try:
            parts[name](env)
        finally:
            env.end_processes()
            env.remove()


if __name__ == '__main__':
    main()
