"""A TCP relay in front of a test's DNS server, which can imitate Windows and damage responses."""
import contextlib
import socket
import socketserver
import struct
import threading

from harness import free_port

TKEY, UPDATE = 249, 5


def skip_name(message, at):
    while 0 < message[at] < 0xc0:
        at += 1 + message[at]
    return at + (2 if message[at] else 1)


def split_signature(message):
    """Returns the part of a message before its last record, and that record."""
    at = skip_name(message, 12) + 4
    for _ in range(sum(struct.unpack_from('>3H', message, 6)) - 1):
        at = skip_name(message, at) + 10
        at += int.from_bytes(message[at - 2:at])
    return message[:at], message[at:]


def echo(request, rcode=0):
    """Returns the request, including its signature, as a response."""
    return request[:2] + bytes([request[2] | 0x80, rcode]) + request[4:]


def messages(connection):
    with contextlib.suppress(OSError), connection.makefile('rb') as file:
        while size := int.from_bytes(file.read(2)):
            yield file.read(size)


def send(connection, message):
    with contextlib.suppress(OSError):
        connection.sendall(len(message).to_bytes(2) + message)


def is_update(message):
    return message[2] >> 3 & 15 == UPDATE


class Relay:
    """`rewrite(request, response)` returns the response to an update, or None to disconnect. If
    `intercept(request)` returns a response, the update does not reach the server."""

    def __init__(self, env, address):
        self.address, self.port = address, free_port()
        self.rewrite = lambda request, response: response
        self.intercept = lambda request: None
        self.updates, self.negotiations = [], 0
        server = socketserver.ThreadingTCPServer((address, self.port), self._serve)
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        env.closers += [server.shutdown, server.server_close]

    def _serve(self, client, *_):
        with contextlib.suppress(OSError), socket.create_connection((self.address, 53)) as server:
            threading.Thread(target=self._respond, args=(server, client), daemon=True).start()
            for request in messages(client):
                self.negotiations += request[skip_name(request, 12) + 1] == TKEY
                if is_update(request):
                    self.updates.append(request)
                    if response := self.intercept(request):
                        send(client, response)
                        continue
                send(server, request)
            server.shutdown(socket.SHUT_RDWR)

    def _respond(self, server, client):
        for response in messages(server):
            if is_update(response) and not (response := self.rewrite(self.updates[-1], response)):
                break
            send(client, response)
        with contextlib.suppress(OSError):
            client.shutdown(socket.SHUT_RDWR)
