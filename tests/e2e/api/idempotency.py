"""Tests the limit on idempotency keys, and a stored result that cannot be read."""
import contextlib
import sqlite3
import struct

from harness import Client, check, check_equal, free_port, metric, test, wait_until
from harness.clusters import Cluster
from harness.servers import start_server

REQUEST = {'network_id': 'net-1', 'hostname': 'web'}


def allocate(client, key):
    return client.request('POST', '/allocations', REQUEST, {'Idempotency-Key': key})


def row_checksum(table, values):
    """Computes a row checksum as src/state/tables/row_checksum.hpp does, for values of fewer than
    128 bytes."""
    data = bytes([len(table)]) + table.encode()
    for value in values:
        if isinstance(value, int):
            data += struct.pack('<bq', 1, value)
        elif isinstance(value, str):
            data += bytes([2, len(value)]) + value.encode()
        else:
            data += bytes([3, len(value)]) + value
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


@test()
def every_node_evicts_keys_by_the_limit_of_the_receiving_node(env):
    cluster = Cluster(env).form()
    limited = cluster.nodes[0]
    limited.variables = {**env.variables, 'IPAM_IDEMPOTENCY_KEYS': '1000'}
    cluster.start().wait_healthy()
    limited.post('/networks', {'cidr': '10.0.0.0/16'})
    client = limited.client()
    first = [allocate(client, f'key-{number}').body for number in range(1005)]
    for node in cluster.nodes:
        again = allocate(node.client(), 'key-5')
        check_equal((again.body, again.headers.get('idempotent-replayed')), (first[5], 'true'),
                    f'the retry at node {node.id}')
        check_equal([metric(node.client(), f'ipam_idempotency_{name}')
                     for name in ('keys', 'keys_evicted_total')], [1000, 5], 'the metrics')
        check(metric(node.client(), 'ipam_idempotency_oldest_key_age_seconds') > 0, 'no age')
        wait_until('the eviction is logged', lambda node=node: 'are evicted' in node.process.log())
        check_equal(node.process.log().count('are evicted'), 1, 'the number of warnings')
    check(allocate(client, 'key-4').body != first[4], 'an evicted key was replayed')


@test()
def a_retry_whose_stored_result_is_unreadable_is_not_executed(env):
    port = free_port()

    def start():
        return start_server(env, '--db', 'data', port=port)[0]

    server = start()
    Client(port).post('/networks', {'cidr': '10.0.0.0/24'})
    check_equal(allocate(Client(port), 'key').status, 201, 'the first request')
    server.stop()
    # At startup, the server verifies the checksum of the row but does not decode the stored result.
    with contextlib.closing(sqlite3.connect(env.path('data', 'state.db'))) as database:
        last_revision, records, _ = database.execute('SELECT * FROM outcomes').fetchone()
        garbage = records[:-8] + b'\xff' * 8  # The result is the last field of the record.
        database.execute('UPDATE outcomes SET records=?, crc=?',
                         (garbage, row_checksum('outcomes', [last_revision, garbage])))
        database.commit()
    server = start()
    again = allocate(Client(port), 'key')
    check_equal((again.status, again.reason()), (504, 'OUTCOME_UNKNOWN'), 'the retry')
    check('was not executed again' in again.json()['detail'], f'the retry got {again!r}')
    check_equal(len(Client(port).get('/allocations').json()), 1, 'the number of allocations')
    wait_until('the damage is logged', lambda: 'table outcomes' in server.log())
