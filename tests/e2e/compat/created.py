"""Records and checks a cluster that `cluster create` made, and an invitation that it wrote.

The recorded keys were made for this test and protect nothing else.
"""
import json
from typing import Any, Dict, List

from cluster.joining import https, wait_until_secured
from harness import Cluster, check, check_equal

from compat import stored
from compat.promises import for_each_release, unpacked

FILES = ('created1', 'created2.invitation')
# The ports are fixed, because the recorded files contain them.
RAFT_PORTS, API_PORTS = (19521, 19522), (19531, 19532)


def nodes_of(env: Any) -> List[Any]:
    nodes: List[Any] = Cluster(env, 2).nodes
    for node, raft_port, api_port in zip(nodes, RAFT_PORTS, API_PORTS):
        node.address, node.http_port = f'127.0.0.1:{raft_port}', api_port
        node.directory = env.path(f'created{node.id}')
        node.config = f'{node.directory}/cluster.json'
    return nodes


def record(env: Any) -> Dict[str, str]:
    """Leaves a killed first node that has invited a second one, and returns a token's secret."""
    first, second = nodes_of(env)
    env.ipam('cluster', 'create', first.address, '--data-dir', 'created1',
             '--api-addr', f'127.0.0.1:{first.http_port}')
    wait_until_secured(first.start())
    env.ipam('network', 'add', '10.0.0.0/24', '--cluster', '--db', 'created1')
    token = env.ipam('token', 'create', 'keeper', '--role', 'editor', '--output', 'json',
                     '--cluster', '--db', 'created1')
    env.ipam('cluster', 'invite', '2', second.address, '--db', 'created1',
             '--file', 'created2.invitation')
    first.kill()
    return {'secret': json.loads(token.stdout)['secret']}


@for_each_release(commands_min=6)
def released_created_cluster_stays_secured_and_honors_its_invitation(env: Any,
                                                                     release: str) -> None:
    facts = unpacked(env, release)
    stored.continue_after_the_recording(env, facts['time'])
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
