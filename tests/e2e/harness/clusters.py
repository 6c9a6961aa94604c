"""Starts clusters on loopback, and reads or changes the roles of their nodes."""
import contextlib
import os
from typing import Any, List

from harness import START_SECONDS_MAX, Client, check, free_port, wait_until


class Node:
    def __init__(self, env, node_id, cluster):
        self.env, self.id, self.cluster = env, node_id, cluster
        self.host, self.http_port, self.raft_port = '127.0.0.1', free_port(), free_port()
        self.directory = env.path(f'node{node_id}')
        self.config = os.path.join(self.directory, 'cluster.json')
        self.address = f'localhost:{self.raft_port}'
        self.variables = env.variables  # what its process gets
        self.process = None

    def form(self, members):
        command = 'init' if self.id == 1 else 'join'
        self.env.ipam('cluster', command, '--node-id', str(self.id), '--cluster-id',
                      str(self.cluster.id), '--raft-addr', self.address,
                      '--data-dir', self.directory, '--initial-members', members)

    def start(self):
        self.process = self.env.start(
            f'node{self.id}', ['./ipam', 'server', '--cluster', '--config', self.config,
                               '--host', self.host, '--port', str(self.http_port)],
            env=self.variables)
        return self

    def kill(self):
        self.process.kill()

    def client(self, **options):
        return Client(self.http_port, self.host, **options)

    @contextlib.contextmanager
    def connected(self):
        client = self.client()
        try:
            yield client
        finally:
            client.close()

    def get(self, path, expect=200):
        with self.connected() as client:
            return client.get(path, expect)

    def post(self, path, body, expect=201):
        with self.connected() as client:
            return client.post(path, body, expect)

    def delete(self, path, expect=204):
        with self.connected() as client:
            return client.delete(path, expect)

    def status(self):
        return self.get('/cluster/status').json()

    def healthy(self):
        check(self.process.alive(),
              f'node {self.id} has ended by itself with {self.process.popen.returncode}')
        with self.connected() as client:
            return client.request('GET', '/health').status == 200

    def wait_healthy(self, seconds_max=START_SECONDS_MAX):
        wait_until(f'node {self.id} is healthy', self.healthy, seconds_max)


class Cluster:
    def __init__(self, env, size=3, cluster_id=100):
        self.env, self.id = env, cluster_id
        self.nodes = [Node(env, node_id, self) for node_id in range(1, size + 1)]
        self.members = ','.join(f'{node.id}:{node.address}' for node in self.nodes)

    def form(self):
        for node in self.nodes:
            node.form(self.members)
        return self

    def start(self):
        for node in self.nodes:
            node.start()
        self.wait_healthy()
        return self

    def wait_healthy(self):
        for node in self.nodes:
            node.wait_healthy()

    def node(self, node_id):
        return next(node for node in self.nodes if node.id == node_id)

    def leader(self):
        """The node that leads, once those that run agree on it."""
        def agreed():
            seen = {node.status()['leader_id'] for node in self.nodes if node.process.alive()}
            return next(iter(seen)) if len(seen) == 1 else 0
        return self.node(wait_until('all nodes name one leader', agreed))

    def follower(self):
        leader = self.leader()
        return next(node for node in self.nodes if node is not leader and node.process.alive())


def url_of(node):
    return f'http://{node.host}:{node.http_port}'


def hand_over(cluster, node):
    """Makes the node the leader."""
    def leads():
        leader = cluster.leader()
        if leader is node:
            return True
        with leader.connected() as client:
            client.request('POST', '/cluster/transfer-leader', {'node_id': node.id})
        return False
    wait_until(f'node {node.id} leads', leads)


def member(node, node_id):
    """What `node` says of a member, or None."""
    return next((entry for entry in node.status()['members'] if entry['node_id'] == node_id), None)


def is_voter(entry):
    return entry['voter']


def audited(node, action, resource):
    return any(entry['action'] == action and entry['resource'] == resource
               for entry in node.get('/audit?limit=10000').json())


def add_empty_node(env, cluster, member):
    node = Node(env, 9, cluster)
    env.ipam('cluster', 'join', '--node-id', '9', '--cluster-id', str(cluster.id), '--raft-addr',
             node.address, '--data-dir', node.directory, '--initial-members',
             f'{member.id}:{member.address}')
    node.start()
    member.post('/cluster/nodes', {'node_id': 9, 'addr': node.address}, expect=204)
    node.wait_healthy()
    return node


def one_state(nodes: List[Any]) -> None:
    """Waits until all nodes have the same state. The digest covers all current data, and the audit
    log's hash chain covers the history."""
    def agreed() -> bool:
        seen = [node.status() for node in nodes]
        return len({(status['applied_index'], status['digest']) for status in seen}) == 1
    wait_until('all nodes have one state', agreed)
