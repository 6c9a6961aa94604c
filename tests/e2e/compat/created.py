"""Checks a recorded cluster that `cluster create` made, and an invitation that it wrote.

The recorded keys were made for this test and protect nothing else.
"""
import json
from typing import Any

from compat.secured_recordings import nodes_of
from harness import check, check_equal
from harness.releases import for_each_release
from harness.secured_clusters import https, wait_until_secured
from harness.stored_data import continue_after_the_recording, unpacked


@for_each_release(commands_min=6)
def released_created_cluster_stays_secured_and_honors_its_invitation(env: Any,
                                                                     release: str) -> None:
    facts = unpacked(env, release)
    continue_after_the_recording(env, facts['time'])
    del env.variables['IPAM_AUTH']
    first, second = nodes = nodes_of(env)
    env.ipam('cluster', 'join', '--invitation', 'created2.invitation', '--data-dir', 'created2',
             '--api-addr', f'127.0.0.1:{second.http_port}')
    wait_until_secured(first.start(), second.start())
    token = ('--oauth2-bearer', facts['created']['secret'])
    for node in nodes:
        _, body = https(node, '/allocations', *token, '--json', '{"cidr": "10.0.0.0/24"}')
        check_equal(json.loads(body).get('ip'), f'10.0.0.{node.id}', f'the address in {body}')
        verified = env.ipam('audit', 'verify', '--cluster', '--db', node.directory,
                            '--output', 'json')
        check(json.loads(verified.stdout)['intact'], f'node {node.id} is not intact')
