"""Tests that a node stops serving when a member proves that the cluster has moved on, and that
nobody else can stop it. No binary has a later command version, so a mock sends that handshake."""
import contextlib
import hmac
import pathlib
import shutil
import socket
import struct
from typing import Any

from cluster.health_checks import expect_condition
from cluster.outages import (SECRET, clone_of, expect_serving, hosts, production, stop_all,
                             without_last_node)
from cluster.peer_security import refusals, secret_file, share_secret
from harness import Environment, check, check_equal, test, wait_until
from harness.clusters import Node
from harness.data_directories import remove_databases
from harness.sample_data import CIDR, allocate, hostnames

# These offsets follow raft/transport/handshake.hpp.
NODE_ID_AT, SUPPORTED_AT, ADDRESS_AT, PROOF_AND_NONCE_BYTES = 28, 44, 48, 33


def expect_suspended(nodes: list[Node], words: str, names: Any) -> None:
    for node in nodes:
        expect_condition(node, 'no_leader', 503, words)
        detail = node.post('/allocations', {'cidr': CIDR}, expect=503).json()['detail']
        check(words in detail, f'a write to node {node.id} returned "{detail}"')
        check_equal(set(hosts(node, 'stale')), set(names), f'the hosts on node {node.id}')


@test()
def left_behind_by_a_recovery_although_there_is_a_leader(env: Environment) -> None:
    cluster, names = production(env)
    old, recovered = without_last_node(cluster)
    env.ipam('cluster', 'recover', '--config', recovered.config, '--yes', '--force')
    names |= allocate(old[0], 1, 'old-site')
    check_equal(hostnames(old[1]), names, 'the hosts before the sites meet')
    recovered.start()
    expect_suspended(old, 'has dropped this node', names)
    expect_serving([recovered], 'recovered')
    urls = [f'http://{node.host}:{node.http_port}' for node in cluster.nodes]
    env.ipam('allocate', '-c', CIDR, '--hostname', 'newcomer', '--server', ','.join(urls))
    check('newcomer' in hosts(recovered), 'the CLI did not use the recovered node')
    env.ipam('backup', 'old.db', '--stale', '--server', urls[0])

    # The operator reverses the recovery.
    stop_all(cluster.nodes)
    remove_databases(recovered)
    cluster.start()
    check_equal(hostnames(recovered), names, 'the hosts of the old cluster')


@test()
def left_behind_neither_by_a_recovered_copy_nor_by_a_restore(env: Environment) -> None:
    cluster, _ = production(env)
    others, last = without_last_node(cluster)
    copy = clone_of(last)
    config = pathlib.Path(copy.config)
    settings = config.read_text('utf-8').replace(last.directory, copy.directory)
    config.write_text(settings.replace(last.address, copy.address), 'utf-8')
    env.ipam('cluster', 'recover', '--config', copy.config, '--yes')
    copy.start().wait_healthy()
    for node in others:  # A recovered node dials only the members that it is given.
        copy.post('/cluster/nodes', {'node_id': node.id, 'addr': node.address}, expect=204)
    wait_until('the copy has dialed production repeatedly',
               lambda: all(refusals(node, 'other_cluster') >= 4 for node in others))
    expect_serving(others, 'beside-copy')

    env.ipam('backup', 'ipam.db', '--server', f'http://{copy.host}:{copy.http_port}')
    stop_all([copy])
    shutil.rmtree(last.directory)
    env.ipam('restore', 'ipam.db', '--data-dir', last.directory, '--node-id', str(last.id),
             '--cluster-id', str(cluster.id), '--raft-addr', last.address)
    share_secret(cluster)
    last.start().wait_healthy()
    wait_until('production has dialed the restored node repeatedly',
               lambda: refusals(last, 'other_cluster') >= 4)
    expect_serving(others, 'beside-restore')


@test()
def left_behind_not_by_a_recovered_node_that_never_joined(env: Environment) -> None:
    cluster, names = production(env)
    restored, _, recovered = cluster.nodes
    env.ipam('backup', 'ipam.db', '--server', f'http://{restored.host}:{restored.http_port}')
    stop_all(cluster.nodes)
    shutil.rmtree(restored.directory)
    env.ipam('restore', 'ipam.db', '--data-dir', restored.directory, '--node-id', str(restored.id),
             '--cluster-id', str(cluster.id), '--raft-addr', restored.address)
    shutil.copy(secret_file(recovered), secret_file(restored))
    env.ipam('cluster', 'recover', '--config', recovered.config, '--yes')
    for node in restored, recovered:
        node.start().wait_healthy()
    restored.post('/cluster/nodes', {'node_id': recovered.id, 'addr': recovered.address},
                  expect=204)
    wait_until('the recovered node was dialed repeatedly',
               lambda: refusals(recovered, 'other_cluster') >= 4)
    names |= allocate(restored, 1, 'restored')

    stop_all([recovered])
    remove_databases(recovered)
    recovered.start().wait_healthy()
    check_equal(hostnames(recovered), names, 'the hosts on the emptied node')


def send_frame(connection: socket.socket, payload: bytes) -> None:
    crc = 0xffffffff
    for byte in payload:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    connection.sendall(struct.pack('<II', len(payload), crc ^ 0xffffffff) + payload)


def receive_frame(connection: socket.socket) -> bytes:
    def exactly(size: int) -> bytes:
        data = b''
        while len(data) < size:
            if not (piece := connection.recv(size - len(data))):
                raise ConnectionError('the node has closed the connection')
            data += piece
        return data
    return exactly(struct.unpack('<II', exactly(8))[0])


def with_versions(handshake: bytes, node_id: int, supported: int, active: int) -> bytes:
    changed = bytearray(handshake)
    active_at = ADDRESS_AT + 1 + handshake[ADDRESS_AT] + PROOF_AND_NONCE_BYTES
    struct.pack_into('<Q', changed, NODE_ID_AT, node_id)
    struct.pack_into('<I', changed, SUPPORTED_AT, supported)
    struct.pack_into('<I', changed, active_at, active)
    return bytes(changed)


def proof_of_acceptor(secret: str, dialer: bytes, acceptor: bytes) -> bytes:
    text = b''
    for part in b'raftwire acceptor', dialer, acceptor:
        high, low = divmod(len(part), 128)
        text += bytes([low | 128, high] if high else [low]) + part
    return hmac.digest(secret.encode(), text, 'sha256')


def respond_as(member: Node, supported: int, active: int, secret: str = SECRET) -> bytes:
    """Completes two handshakes with both other nodes at the member's address, and returns one."""
    callers: list[int] = []
    with socket.create_server((member.host, member.raft_port)) as listener:
        listener.settimeout(60)
        while min(callers.count(1), callers.count(2)) < 2:
            with listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
                received = receive_frame(connection)
                callers.append(received[NODE_ID_AT])
                own = with_versions(received, member.id, supported, active)
                send_frame(connection, own)
                receive_frame(connection)
                send_frame(connection, proof_of_acceptor(secret, received, own))
    return own


@test()
def left_behind_only_by_a_version_that_a_member_has_activated(env: Environment) -> None:
    cluster, _ = production(env)
    old, member = without_last_node(cluster)
    version = old[0].status()['command_version']
    respond_as(member, version + 1, version)
    expect_serving(old, 'rolling-upgrade')
    handshake = respond_as(member, version + 1, version + 1, 'another secret')
    expect_serving(old, 'wrong-secret')

    # An upgraded copy dials production, and so does an old binary that sends no proof.
    for node in old:
        for other in version + 1, version - 1:
            with socket.create_connection((node.host, node.raft_port), 60) as connection:
                send_frame(connection, with_versions(handshake, member.id, other, other))
                receive_frame(connection)
    wait_until('both were refused for their versions',
               lambda: all(refusals(node, 'old_program') == 2 for node in old))
    expect_serving(old, 'upgraded-copy')

    names = hostnames(old[0])
    respond_as(member, version + 1, version + 1)
    expect_suspended(old, 'has activated a newer command version', names)
    stop_all(old)
    cluster.start()
    check_equal(hostnames(old[0]), names, 'the hosts once all nodes have the same version')
