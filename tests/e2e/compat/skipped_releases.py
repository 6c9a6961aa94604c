"""Tests the current binary on the data of releases before the previous one, while nothing may be
upgraded: beside a node of that release, and in commands that only read."""
import contextlib
import os
import socket
import sqlite3
import struct
import threading

from harness import check, check_equal, check_has, wait_until
from harness.releases import COMMAND_VERSIONS, RELEASED_COMMANDS, for_each_release
from harness.stored_data import cluster_of, continue_after_the_recording, unpacked

PROTOCOLS = {1: 2, 2: 3, 3: 4, 4: 5, 5: 6}  # by command version; the later ones have protocol 7
PREFIX = struct.Struct('<QHHQQQQI')  # See raft/transport/handshake.hpp.
PROOF_AND_NONCE_BYTES = 33


def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


class OldPeer:
    """Imitates the handshake of a node of an old release, and notes which active command version
    the caller claims. A node of 1.6.0 or later stops serving if it lacks that version."""

    def __init__(self, node, version):
        host, port = node.address.split(':')
        self.id, self.version, self.claimed = node.id, version, set()
        self.listener = socket.create_server((host, int(port)))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            connection, _ = self.listener.accept()
            with contextlib.suppress(OSError, struct.error), connection:
                stream = connection.makefile('rb')
                size, _ = struct.unpack('<II', stream.read(8))
                answer = self.answer(stream.read(size))
                connection.sendall(struct.pack('<II', len(answer), crc32c(answer)) + answer)
                stream.read()

    def answer(self, hello):
        magic, _, _, cluster, epoch, _, _, _ = PREFIX.unpack_from(hello)
        rest = hello[PREFIX.size:]
        self.claimed.add(struct.unpack_from('<I', rest, 1 + rest[0] + PROOF_AND_NONCE_BYTES)[0])
        protocol = PROTOCOLS.get(self.version, 7)
        return PREFIX.pack(magic, 1, protocol, cluster, epoch, self.id, 1, self.version) + rest


def stored_state(directory):
    """Returns the format of state.db, and the last entry that it has."""
    with contextlib.closing(sqlite3.connect(os.path.join(directory, 'state.db'))) as database:
        return (database.execute('PRAGMA user_version').fetchone()[0],
                database.execute('SELECT max(id) FROM audit').fetchone()[0])


@for_each_release(commands_max=RELEASED_COMMANDS - 1)
def released_cluster_refuses_a_rolling_upgrade_that_skips_a_release(env, release):
    version = COMMAND_VERSIONS[os.path.basename(release)]
    facts = unpacked(env, release)
    continue_after_the_recording(env, facts['time'])
    upgraded, *others = cluster_of(env).nodes
    recorded = facts['states']['node 1']
    peers = [OldPeer(node, version) for node in others]
    upgraded.start()
    remedies = ('Reinstall the old release here and upgrade one release at a time, or stop all '
                'nodes and upgrade them together')
    wait_until('the log names both remedies', lambda: remedies in upgraded.process.log())
    wait_until('the health check names both remedies',
               lambda: remedies in upgraded.get('/health', expect=503).json()['detail'])
    check_has(upgraded.get('/health', expect=503).json()['detail'], 'runs a release before 2.1.0')
    wait_until('both peers were called', lambda: all(peer.claimed for peer in peers))
    for peer in peers:
        check(max(peer.claimed) <= version, f'the node claims the active version {peer.claimed}')
    wait_until('the node has applied its own log and nothing else',
               lambda: {name: upgraded.status()[name] for name in recorded} == recorded)
    check_equal(upgraded.process.stop(), 0, 'exit code')
    check_equal(stored_state(upgraded.directory)[0], stored_state(env.path('alone'))[0],
                'the format of state.db')


@for_each_release(commands_max=RELEASED_COMMANDS - 1)
def released_directory_is_not_changed_by_a_command_that_reads(env, release):
    """Without the recording's clock, leases are due, and an expiry would upgrade the data."""
    unpacked(env, release)
    del env.variables['FAKETIME']
    directory = env.path('alone')
    with contextlib.suppress(FileNotFoundError):
        os.remove(os.path.join(directory, 'used-by-server'))
    before = stored_state(directory)
    check_has(env.ipam('list', '--db', directory).stdout, 'host-0')
    env.ipam('network', 'add', '10.99.0.0/24', '--dry-run', '--db', directory)
    check_equal(stored_state(directory), before, 'the format and the last audit entry')
    env.ipam('network', 'add', '10.99.0.0/24', '--db', directory)
    check(stored_state(directory) > before, 'the write was not stored')
