"""Stops and clones the nodes of a cluster, and checks what the others still serve."""
import shutil
from typing import Any

from cluster.peer_security import REQUIRED, secret_file, share_secret, use
from harness import Environment, check_equal, wait_until
from harness.clusters import Cluster, Node
from harness.sample_data import CIDR, allocate

SECRET = 's' * 40


def hosts(node, consistency='linearizable'):
    found = node.get(f'/allocations?limit=1000&consistency={consistency}').json()
    return {allocation['hostname']: allocation['ip'] for allocation in found}


def stop_all(nodes):
    for node in nodes:
        check_equal(node.process.stop(), 0, f'exit code of node {node.id}')


def production(env: Environment) -> tuple[Cluster, Any]:
    cluster = Cluster(env).form()
    with open(secret_file(cluster.nodes[0]), 'w', encoding='ascii') as file:
        file.write(SECRET)
    share_secret(cluster)
    use(cluster, REQUIRED)
    last = cluster.start().nodes[-1]
    last.post('/networks', {'cidr': CIDR})
    return cluster, allocate(last, 3)


def without_last_node(cluster: Cluster) -> tuple[list[Node], Node]:
    *others, last = cluster.nodes
    stop_all([last])
    wait_until('the others have a leader', lambda: cluster.leader() is not last)
    return others, last


def clone_of(node: Node) -> Node:
    copy = Node(node.env, node.id, node.cluster)
    copy.directory, copy.config = node.env.path('copy'), node.env.path('copy', 'cluster.json')
    shutil.copytree(node.directory, copy.directory)
    return copy


def expect_serving(nodes: list[Node], prefix: str) -> None:
    for node in nodes:
        node.wait_healthy()
        allocate(node, 1, f'{prefix}{node.id}')
