#!/usr/bin/env python3
"""Compares the time of a CNI ADD call in ipam-cni and in host-local. Use a release build.

ipam runs as a cluster of three nodes on loopback. The plugin's first server is either the leader or
a follower. Calls to the two plugins alternate, and each measurement includes the start of the
process. The network of host-local is always empty, because host-local reads every address file for
each ADD. The run fails if the median of ipam-cni is more than twice that of host-local.
"""
import argparse
import json
import os
import statistics
import subprocess
import sys
import time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from harness import Cluster, Environment, Node  # noqa: E402
from network_services.cni_runtime import REFERENCE_PLUGINS, Runtime  # noqa: E402

NETWORK = '10.88.0.0/16'
RATIO_MAX = 2.0
BATCH = 1000


def add_milliseconds(runtime: Runtime, container: str) -> float:
    """Returns the duration of one ADD call, and releases the address afterwards."""
    text, variables = json.dumps(runtime.config).encode(), runtime.variables('ADD', container)
    start = time.monotonic()
    subprocess.run([runtime.program], input=text, env=variables, check=True, stdout=subprocess.PIPE)
    seconds = time.monotonic() - start
    runtime.call('DEL', container)
    return seconds * 1000


def fill(node: Node, count: int) -> None:
    for first in range(0, count, BATCH):
        node.post('/transactions', {'operations': [
            {'op': 'allocation.create', 'network_id': 'net-1', 'hostname': f'pod-{number}',
             'owner': f'cni/worker-{number % 500}/pods/{number:064x}/eth0'}
            for number in range(first, min(first + BATCH, count))]}, expect=200)


def compare(env: Environment, cluster: Cluster, allocated: int, calls: int) -> bool:
    local = Runtime(env, [], [])
    local.program = f'{REFERENCE_PLUGINS}/host-local'
    local.config['ipam'] = {'type': 'host-local', 'subnet': NETWORK, 'dataDir': env.path('local')}
    runtimes = {'host-local': local,
                'ipam-cni at the leader': Runtime(env, [cluster.leader().http_port], [NETWORK]),
                'ipam-cni at a follower': Runtime(env, [cluster.follower().http_port], [NETWORK])}
    times: dict[str, list[float]] = {name: [] for name in runtimes}
    for number in range(calls):
        for name, runtime in runtimes.items():
            times[name].append(add_milliseconds(runtime, f'{number:064d}'))
    ratios = {name: statistics.median(each) / statistics.median(times['host-local'])
              for name, each in times.items()}
    for name, each in times.items():
        print(f'| {name} | {0 if name == "host-local" else allocated:,} '
              f'| {statistics.median(each):.1f} | {statistics.quantiles(each, n=100)[98]:.1f} '
              f'| {ratios[name]:.2f} |', flush=True)
    return max(ratios.values()) <= RATIO_MAX


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--calls', type=int, default=300, help='ADDs for each row')
    parser.add_argument('--allocated', type=int, default=60_000, help='size of the second part')
    options = parser.parse_args()
    if not os.path.exists(f'{REFERENCE_PLUGINS}/host-local'):
        sys.exit('host-local is missing: install containernetworking-plugins')
    env = Environment('cni-bench', os.path.abspath(options.binary))
    try:
        cluster = Cluster(env).form().start()
        cluster.leader().post('/networks', {'cidr': NETWORK, 'gateway': '10.88.0.1'})
        print('| Plugin | Allocated addresses | Median, ms | p99, ms | Multiple of host-local |\n'
              '|---|---|---|---|---|')
        results = [compare(env, cluster, 0, options.calls)]
        fill(cluster.leader(), options.allocated)
        results.append(compare(env, cluster, options.allocated, options.calls))
    finally:
        env.end_processes()
        env.remove()
    print('\nAll targets are met.' if all(results) else '\nA target is missed.')
    return 0 if all(results) else 1


if __name__ == '__main__':
    sys.exit(main())
