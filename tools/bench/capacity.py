#!/usr/bin/env python3
"""Compares the processor time of the overview's ranking and of allocations with release 1.4.0.

Of the 5,000 subnets, 336 have a large DHCP pool without observations, and 28 are nearly full.
Build both binaries in the same way.
"""
import argparse
import statistics
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / 'tests' / 'e2e'))
from harness import Client, Environment, free_port, wait_until  # noqa: E402

SUBNETS, POOLS, NEARLY_FULL = 5000, 336, 28
READS = 10
# The highest acceptable ratio of the new time to the old one. The second one allows for noise.
RATIOS_MAX = {'Ranking': 2.0, '1,000 allocations': 1.05}


class Server:
    def __init__(self, env: Environment, binary: Path, query: str) -> None:
        port = free_port()
        self.process = env.start(f'ipam{port}', [
            str(binary.resolve()), 'server', '--address', f'127.0.0.1:{port}', '--db', f'db{port}'])
        self.client = Client(port, seconds_max=300)
        self.ranking = f'/stats/fullest?vrf=default&limit=20&{query}'
        wait_until('ipam is healthy', lambda: self.client.request('GET', '/health').status == 200)

    def write(self, operations: list[dict[str, object]]) -> None:
        for first in range(0, len(operations), 500):
            self.client.post('/transactions', {'operations': operations[first:first + 500]}, 200)

    def fill(self) -> None:
        blocks = [f'10.{number >> 8}.{number & 255}' for number in range(SUBNETS)]
        self.write([{'op': 'network.create', 'cidr': f'{block}.0/24'} for block in blocks])
        self.write([{'op': 'reservation.create', 'network_id': f'net-{number}', 'tags': ['dhcp'],
                     'start': f'{block}.10', 'end': f'{block}.254'}
                    for number, block in enumerate(blocks[:POOLS], 1)])
        self.write([{'op': 'allocation.create', 'network_id': f'net-{number}', 'contiguous': False,
                     'count': 240 if number > SUBNETS - NEARLY_FULL else 2}
                    for number in range(POOLS + 1, SUBNETS + 1)])

    def processor_ms(self) -> float:
        threads = Path(f'/proc/{self.process.popen.pid}/task').glob('*/schedstat')
        return sum(int(thread.read_text().split()[0]) for thread in threads) / 1e6

    def measure(self) -> tuple[float, float]:
        """Returns the times in the order of RATIOS_MAX. A snapshot waits for the stored writes."""
        self.client.request('POST', '/cluster/snapshot')
        began = self.processor_ms()
        self.write([{'op': 'allocation.create', 'network_id': f'net-{number}'}
                    for number in range(1000, 2000)])
        self.client.request('POST', '/cluster/snapshot')
        written = self.processor_ms()
        for _ in range(READS):
            self.client.get(self.ranking)
        return (self.processor_ms() - written) / READS, written - began


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', type=Path, help='the ipam binary')
    parser.add_argument('released', type=Path, help='the binary of release 1.4.0')
    parser.add_argument('--rounds', type=int, default=31, help='at most 200')
    options = parser.parse_args()
    env = Environment('capacity-bench', str(options.binary.resolve()))
    try:
        old = Server(env, options.released, 'host_networks=true')
        new = Server(env, options.binary, 'order=capacity')
        new.fill()
        old.fill()
        rounds = [(old.measure(), new.measure()) for _ in range(options.rounds)]
        headers = new.client.get(new.ranking).headers
    finally:
        env.end_processes()
        env.remove()
    counts = int(headers['x-ipam-running-out']), int(headers['x-ipam-unknown-capacity'])
    print(f'{counts[0]} networks are running out, and {counts[1]} are unknown.\n')
    print('| Median processor time | 1.4.0 | This binary | Ratio |\n|---|---|---|---|')
    passed = counts == (NEARLY_FULL, POOLS)
    for row, (name, ratio_max) in enumerate(RATIOS_MAX.items()):
        before, after = (statistics.median(one[side][row] for one in rounds) for side in (0, 1))
        print(f'| {name} | {before:.1f} ms | {after:.1f} ms | {after / before:.2f} |')
        passed = passed and after <= ratio_max * before
    return 0 if passed else 1


if __name__ == '__main__':
    sys.exit(main())
