#!/usr/bin/env python3
"""Measures the web UI's response times with a million networks and ten million allocations.

It takes about ten minutes and 4 GB of memory. `sizes.py 100` uses a hundredth of the data.
"""
import json
import os
import shutil
import subprocess
import sys

import check
import harness
from cli.standalone import start_server
from harness.programs import copy_of_binary, install_from_npm, need
from performance import scale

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
    part = int(sys.argv[1]) if len(sys.argv) > 1 else 1
    wide = WIDE_NETWORKS // part
    env = harness.Environment('sizes', copy_of_binary())
    try:
        install_from_npm(env.directory, check.PACKAGES)
        _, client = start_server(env)
        with open(env.path('prefixes'), 'w', encoding='ascii') as file:
            file.write(f'10.0.0.0/8\n{WIDE}\n13.0.0.0/8\n')
            file.writelines(blocks(12, wide, 26))
            file.writelines(blocks(13, NETWORKS // part - wide, 28))
        env.ipam('import', '--format', 'prefixes', 'prefixes', seconds_max=600)
        client.close()  # The server has closed this idle connection.
        network = client.get('/networks?cidr=10.0.0.0/8').json()[0]['id']
        scale.fill(client.port, network, RECORDS // part)
        for name in ('browser', 'flows', 'sizes'):
            shutil.copy(os.path.join(check.ROOT, f'tests/web/{name}.mjs'), env.directory)
        with open(env.path('servers.json'), 'w', encoding='utf-8') as file:
            url = f'http://127.0.0.1:{client.port}'
            json.dump({'ways': {'none': {'url': url, 'api': url}}, 'parts': {'sizes': 'none'},
                       'chromium': need('chromium-headless-shell'),
                       'sizes': {'records': RECORDS // part, 'wide': WIDE, 'networks': wide}}, file)
        sys.exit(subprocess.run(['node', 'flows.mjs'], cwd=env.directory).returncode)
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    main()
