"""Tests clients that disconnect while their request is in flight. With AddressSanitizer, this finds
coroutines that are leaked or that use memory of a closed connection."""
import json
import socket
import struct

from harness import Client, check, check_equal, test
from harness.servers import start_server

ALLOCATIONS = 2000
# The client leaves before the response, after its first byte, or in the middle of a long body.
BYTES_READ = (0, 1, 100_000)


def abandon(port, method, path, bytes_read, body='', headers=''):
    with socket.socket() as connection:
        connection.settimeout(120)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
        connection.connect(('127.0.0.1', port))
        connection.sendall(f'{method} {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n'
                           f'Content-Type: application/json\r\nContent-Length: {len(body)}\r\n'
                           f'{headers}\r\n{body}'.encode())
        while bytes_read > 0 and (received := connection.recv(bytes_read)):
            bytes_read -= len(received)


@test()
def clients_disconnect_in_the_middle_of_requests(env):
    server, client = start_server(env)
    client.post('/networks', {'cidr': '10.0.0.0/16'})
    for _ in range(ALLOCATIONS // 250):
        client.post('/allocations', {'network_id': 'net-1', 'count': 250, 'contiguous': False,
                                     'description': 'x' * 200})
    then = client.get('/audit?limit=1').json()[0]['revision']
    client.post('/networks', {'cidr': '10.1.0.0/24'})

    for path in ('v1/allocations', f'v1/allocations?at={then}', 'v1/allocations?all=true',
                 f'v1/allocations?network_id=10.0.0.0/16&at={then}', f'v1/networks?at={then}',
                 'v1/export?format=csv', f'v1/export?format=json&at={then}', 'v1/history',
                 'v1/audit', 'v1/search?q=xxx', 'v1/addresses/10.0.0.9', 'v1/stats',
                 'ipam/ip-addresses/?limit=0'):
        for bytes_read in BYTES_READ:
            abandon(client.port, 'GET', f'/api/{path}', bytes_read)
        check_equal(Client(client.port, root='/api').request('GET', f'/{path}').status, 200, path)

    # An abandoned write may be applied, and its retry must not apply it again.
    for number, (path, body) in enumerate((
            ('/allocations', {'network_id': '10.1.0.0/24'}),
            ('/bulk', {'op': 'network.update', 'ids': ['net-2'], 'set': {'description': 'lab'}}),
            (f'/revisions/{then}/undo', {'dry_run': True}),
            (f'/revisions/{then}/undo', {}))):
        for bytes_read in BYTES_READ:
            abandon(client.port, 'POST', f'/api/v1{path}', bytes_read, json.dumps(body),
                    f'Idempotency-Key: {number}\r\n')
        retry = client.request('POST', path, body, {'Idempotency-Key': str(number)})
        check(retry.status < 300, f'{path}: {retry!r}')
    check_equal(len(client.get('/allocations').json()), ALLOCATIONS - 250 + 1, 'the allocations')
    check_equal(server.stop(), 0, 'the exit code')
