#!/usr/bin/env python3
"""Measures the failover after the leader's machine loses power. Needs root.

The kernel closes the connections of a killed process, so its followers notice at once. Here, all
packets between the leader and its followers are dropped first, so they notice only its silence.
"""
import argparse
import contextlib
import statistics
import time

from wired_cluster import allocate, wired_cluster  # This also puts tests/e2e on the path.

from harness import wait_until
from torture.machines import TortureCluster


def pause_seconds(cluster: TortureCluster, timeout: float) -> float:
    """Returns the time between the acknowledged writes before and after a cut, at a follower."""
    leader = cluster.leader()
    with contextlib.closing(cluster.follower().client(seconds_max=timeout)) as client:
        wait_until('a write before the cut', lambda: allocate(client).status == 201)
        start = time.monotonic()
        cluster.wire.put('power', {pair: {'cut': True} for other in cluster.node_ids
                                   for pair in ((leader.id, other), (other, leader.id))})
        leader.kill()
        wait_until('a write after the cut', lambda: allocate(client).status == 201)
        seconds = time.monotonic() - start
    cluster.wire.clear()
    leader.start()
    cluster.wait_healthy()
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--tries', type=int, default=30, help='number of power cuts')
    parser.add_argument('--timeout', type=float, default=0.5,
                        help='seconds after which the client sends another request')
    options = parser.parse_args()
    if options.tries < 1 or options.timeout <= 0:
        parser.error('--tries and --timeout must be positive')
    with wired_cluster(options.binary) as cluster:
        pauses = sorted(pause_seconds(cluster, options.timeout) for _ in range(options.tries))
    print('Pauses in seconds:', *(f'{pause:.2f}' for pause in pauses))
    print(f'Median: {statistics.median(pauses):.2f} s ({pauses[0]:.2f}–{pauses[-1]:.2f})')


if __name__ == '__main__':
    main()
