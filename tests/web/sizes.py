#!/usr/bin/env python3
"""Measures the web UI's response times with a million networks and ten million allocations.

It takes about ten minutes and 4 GB of memory. `sizes.py 100` uses a hundredth of the data.
"""
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), '..', 'e2e'))
from browser_run import BrowserRun, argument_parser  # noqa: E402
from harness.large_networks import fill  # noqa: E402
from harness.servers import start_server  # noqa: E402

RECORDS = 10_000_000
NETWORKS = 1_000_000
# WIDE is a network with WIDE_NETWORKS direct /26 subnets. The remaining networks are /28 subnets of
# 13.0.0.0/8.
WIDE, WIDE_NETWORKS = '12.0.0.0/8', 100_000


def blocks(first_octet, count, length):
    """Yields `count` consecutive CIDRs of one prefix length, from the start of a /8."""
    for i in range(count):
        value = (first_octet << 24) + (i << (32 - length))
        yield f'{value >> 24}.{value >> 16 & 255}.{value >> 8 & 255}.{value & 255}/{length}\n'


def main():
    parser = argument_parser(__doc__)
    parser.add_argument('divisor', nargs='?', type=int, default=1,
                        help='divide the amount of data by this number')
    arguments = parser.parse_args()
    part = arguments.divisor
    wide = WIDE_NETWORKS // part
    with BrowserRun('sizes', arguments) as run:
        run.install()
        env = run.env
        _, client = start_server(env)
        with open(env.path('prefixes'), 'w', encoding='ascii') as file:
            file.write(f'10.0.0.0/8\n{WIDE}\n13.0.0.0/8\n')
            file.writelines(blocks(12, wide, 26))
            file.writelines(blocks(13, NETWORKS // part - wide, 28))
        env.ipam('import', '--format', 'prefixes', 'prefixes', seconds_max=600)
        client.close()  # The server has closed this idle connection.
        network = client.get('/networks?cidr=10.0.0.0/8').json()[0]['id']
        fill(client.port, network, RECORDS // part)
        url = f'http://127.0.0.1:{client.port}'
        run.browse('flows.mjs', {
            'ways': {'none': {'url': url, 'api': url}}, 'parts': {'sizes': 'none'},
            'sizes': {'records': RECORDS // part, 'wide': WIDE, 'networks': wide}})


if __name__ == '__main__':
    main()
