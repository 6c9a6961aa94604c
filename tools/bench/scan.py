#!/usr/bin/env python3
"""Compares `ipam scan --rate 2000` with `nmap -sn -n` on a /24 and a /20 of test hosts.

The run fails if ipam misses a host that nmap finds, records a phantom host behind proxy ARP, or is
slower on a network without a proxy. It needs root and nmap (`apt-get install nmap`). It probes only
hosts in network namespaces that it creates. Use a release build.
"""
import argparse
import importlib
import ipaddress
import os
import random
import re
import shutil
import statistics
import sys
import time
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
harness, jobs, scan_lab, standalone = map(importlib.import_module, (
    'harness', 'harness.jobs', 'network_services.scan_lab', 'cli.standalone'))
HOSTS_BY_LENGTH = {24: 50, 20: 400}
# The bridge copies each request to every port, so hosts share interfaces to keep that cost low.
ADDRESSES_PER_INTERFACE = 8


def add_hosts(lab: Any, network: ipaddress.IPv4Network) -> set[str]:
    """Returns the addresses in use, including that of the scanning machine."""
    own, *candidates, _ = map(str, network.hosts())  # The last address is left for the proxy.
    hosts = random.Random(1).sample(candidates, HOSTS_BY_LENGTH[network.prefixlen])
    for at in range(0, len(hosts), ADDRESSES_PER_INTERFACE):
        group = hosts[at:at + ADDRESSES_PER_INTERFACE]
        lab.add_host(f'02:00:00:00:{at >> 8:02x}:{at & 255:02x}',
                     *(f'{ip}/{network.prefixlen}' for ip in group))
    return {own, *hosts}


def compare(env: Any, client: Any, cidr: str, real: set[str], rounds: int, has_proxy: bool) -> bool:
    """Prints one row, and returns whether ipam met its goals."""
    our_seconds, nmap_seconds, is_exact = [], [], True
    for _ in range(rounds):
        start = time.monotonic()
        report = env.run(['nmap', '-sn', '-n', '-oG', '-', cidr], seconds_max=600).stdout
        nmap_seconds.append(time.monotonic() - start)
        theirs = set(re.findall(r'^Host: (\S+) .*Status: Up', report, re.M))
        client.delete(f'/observations?within={cidr}', 200)
        start = time.monotonic()
        env.ipam('scan', cidr, '--rate', '2000')
        our_seconds.append(time.monotonic() - start)
        ours = {row['ip'] for row in client.get('/networks/net-1/observations?limit=1000').json()}
        client.close()  # The connection would time out while nmap runs.
        is_exact = is_exact and ours == real
    our_median, nmap_median = statistics.median(our_seconds), statistics.median(nmap_seconds)
    print(f'| {cidr}{" with proxy ARP" if has_proxy else ""} | {len(real)} '
          f'| {our_median:.2f} s | {len(ours & real)} | {len(ours - real)} '
          f'| {nmap_median:.2f} s | {len(theirs & real)} | {len(theirs - real)} |', flush=True)
    return is_exact and (has_proxy or our_median <= nmap_median)


def measure(env: Any, length: int, rounds: int) -> bool:
    jobs.enter_namespaces()
    network = ipaddress.IPv4Network(f'10.77.0.0/{length}')
    lab = scan_lab.Lab(env, f'{network[1]}/{length}')
    real = add_hosts(lab, network)
    _, client = standalone.start_server(env)
    router = str(network[-2])
    client.post('/networks', {'cidr': str(network), 'gateway': router})
    client.close()
    is_met = compare(env, client, str(network), real, rounds, has_proxy=False)
    lab.add_proxy(router, network)
    return compare(env, client, str(network), real | {router}, 1, has_proxy=True) and is_met


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--length', type=int, choices=HOSTS_BY_LENGTH,
                        help='measure only the network with this prefix length')
    parser.add_argument('--rounds', type=int, default=3, help='the number of timed scans')
    options = parser.parse_args()
    if not shutil.which('nmap'):
        parser.error('nmap is not installed; run `apt-get install nmap`')
    print('| Network | Hosts | ipam | Found | Phantoms | nmap | Found | Phantoms |')
    print('|---' * 8 + '|')
    is_met = True
    for length in [options.length] if options.length else list(HOSTS_BY_LENGTH):
        env = harness.Environment('scan', os.path.abspath(options.binary))
        try:
            is_met = measure(env, length, options.rounds) and is_met
        except AssertionError:
            env.print_logs(print)
            raise
        finally:
            env.end_processes()
            env.remove()
    return 0 if is_met else 1


if __name__ == '__main__':
    # Make the mounts private first. Otherwise, mounts in the new namespace would propagate to the
    # host.
    if 'IPAM_E2E_PRIVATE' not in os.environ:
        os.execvpe('unshare', ['unshare', '-n', '-m', sys.executable, *sys.argv],
                   {**os.environ, 'IPAM_E2E_PRIVATE': '1'})
    sys.exit(main())
