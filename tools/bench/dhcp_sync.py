#!/usr/bin/env python3
"""Measures the time from an allocation until a real DHCP client is served its address.

Each allocation follows the previous lease immediately, so it has to wait for the pause between two
reloads. The client repeats its request every second. The run fails if a reservation takes more than
ten seconds. It needs root, and it uses its own network and mount namespaces. Use a release build.
"""
import argparse
import importlib
import json
import os
import statistics
import sys
import time
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
harness, jobs, dhcp_lab, standalone = map(importlib.import_module, (
    'harness', 'harness.jobs', 'network_services.dhcp_lab', 'cli.standalone'))
HOSTS_PER_SUBNET = 200
SECONDS_MAX = 10


def plan_with(hosts: int) -> str:
    rows: list[dict[str, object]] = [{'type': 'network', 'cidr': '10.77.0.0/24', 'tags': ['dhcp']}]
    for number in range(hosts):
        subnet, host = divmod(number, HOSTS_PER_SUBNET)
        prefix = f'10.{100 + subnet // 256}.{subnet % 256}'
        if host == 0:
            rows.append({'type': 'network', 'cidr': f'{prefix}.0/24', 'tags': ['dhcp']})
        rows.append({'type': 'allocation', 'ip': f'{prefix}.{host + 2}', 'hostname': f'h{number}',
                     'metadata': {'mac': f'0201{number:08x}'}})
    return ''.join(json.dumps(row) + '\n' for row in rows)


def measure(env: Any, server: str, hosts: int, rounds: int) -> list[float]:
    jobs.enter_namespaces()
    lab = dhcp_lab.Lab(env, 'kea-dhcp4' if server == 'kea' else server)
    _, client = standalone.start_server(env)
    lab.write('plan.json', plan_with(hosts))
    env.ipam('import', 'plan.json', seconds_max=600)
    lab.write(lab.file, env.ipam('export', '--format', server).stdout)
    if server == 'kea':
        sync = lab.configure_kea()
        lab.start_kea()
    else:
        sync = lab.start_dnsmasq('10.77.0.0,static')
    follower = env.start('sync', ['./ipam', *sync])
    harness.wait_until('the first round has ended', lambda: f'({hosts} host' in follower.log())
    seconds = []
    for number in range(10, 10 + rounds):
        mac, ip = f'02:00:00:00:00:{number:02x}', f'10.77.0.{number}'
        start = time.monotonic()
        client.post('/allocations', {'cidr': '10.77.0.0/24', 'ip': ip, 'mac': mac})
        harness.check_equal(lab.address(mac, 60), ip, 'the leased address')
        seconds.append(time.monotonic() - start)
    return seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--hosts', type=int, default=10_000, help='the number of existing hosts')
    parser.add_argument('--rounds', type=int, default=10, help='the number of new reservations')
    options = parser.parse_args()
    print('| Server | Hosts | Fastest | Median | Slowest |\n|---|---|---|---|---|')
    slowest = 0.0
    for server in ('kea', 'dnsmasq'):
        env = harness.Environment('dhcp', os.path.abspath(options.binary))
        try:
            seconds = measure(env, server, options.hosts, options.rounds)
        except AssertionError:
            env.print_logs(print)
            raise
        finally:
            env.end_processes()
            env.remove()
        print(f'| {server} | {options.hosts:,} | {min(seconds):.1f} s | '
              f'{statistics.median(seconds):.1f} s | {max(seconds):.1f} s |', flush=True)
        slowest = max(slowest, *seconds)
    return 0 if slowest <= SECONDS_MAX else 1


if __name__ == '__main__':
    # Make the mounts private first. Otherwise, mounts in the new namespace would propagate to the
    # host.
    if 'IPAM_E2E_PRIVATE' not in os.environ:
        os.execvpe('unshare', ['unshare', '-n', '-m', sys.executable, *sys.argv],
                   {**os.environ, 'IPAM_E2E_PRIVATE': '1'})
    sys.exit(main())
