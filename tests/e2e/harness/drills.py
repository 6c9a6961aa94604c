"""Prepares a cluster for the documented recovery procedures, and runs their commands."""
import os

from harness import ROOT, Client, Skip, port_is_free, private_network, wait_until
from harness.clusters import Cluster
from harness.guides import start_command

DRILLS = os.path.join(ROOT, 'tests/e2e/operations/drill_commands.md')


def as_in_the_drills(node):
    """Node N has its API on port 808N, its Raft port is 500N, its directory nodeN-data."""
    node.http_port, node.raft_port = 8080 + node.id, 5000 + node.id
    node.directory = node.env.path(f'node{node.id}-data')
    node.config = os.path.join(node.directory, 'cluster.json')
    node.address = f'localhost:{node.raft_port}'
    return node


def drill_nodes(env, size):
    """Formed, but not started yet."""
    cluster = Cluster(env, size)
    for node in cluster.nodes:
        as_in_the_drills(node)
    ports = [port for number in range(1, 10) for port in (8080 + number, 5000 + number)]
    if not private_network() and not all(port_is_free(port) for port in ports):
        raise Skip('the ports of the drills are taken')
    cluster.members = ','.join(f'{node.id}:{node.address}' for node in cluster.nodes)
    env.variables['PATH'] = env.directory + ':' + env.variables['PATH']
    return cluster.form()


def drill_cluster(env, size):
    return drill_nodes(env, size).start()


def wait_for_api(port):
    def healthy():
        client = Client(port)
        try:
            return client.request('GET', '/health').status == 200
        finally:
            client.close()
    wait_until(f'port {port} serves', healthy)


def run_lines(env, commands):
    """Runs them in turn: (what each has printed, the server that was started)."""
    outputs, server = {}, None
    for command in commands:
        if ' server ' in command:
            server = start_command(env, command)
            continue
        port = command.partition('--server http://localhost:')[2][:4]
        if port:  # a person would wait, too
            wait_for_api(int(port))
        outputs[command] = env.run(['bash', '-c', command]).stdout
    return outputs, server
