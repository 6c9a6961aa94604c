"""Runs `ipam notify` and a local receiver of its webhooks."""
import base64
import collections
import contextlib
import hashlib
import hmac
import http.server
import json
import os
import re
import socket
import ssl
import threading
import time

from harness import check, wait_until
from harness.files import read, replace_file
from harness.servers import start_server

Post = collections.namedtuple('Post', 'path headers body time port')


def new_secret():
    return 'whsec_' + base64.b64encode(os.urandom(32)).decode()


def write_script(env, name, text):
    os.chmod(replace_file(env, name, f'#!/bin/sh\n{text}\n'), 0o755)
    return env.path(name)


def signature(secret, post):
    content = f'{post.headers["webhook-id"]}.{post.headers["webhook-timestamp"]}.'.encode()
    digest = hmac.digest(base64.b64decode(secret[6:]), content + post.body, hashlib.sha256)
    return 'v1,' + base64.b64encode(digest).decode()


class Receiver:
    """A webhook receiver that records each POST. The `respond` attribute is a function that returns
    (status, headers, body) or writes its own response."""

    def __init__(self, env, certificates=None, port=0):
        self.posts, self.connections = [], set()
        self.respond = lambda handler: (204, {}, b'')
        self.closing = threading.Event()
        receiver = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = 'HTTP/1.1'
            disable_nagle_algorithm = True

            def do_POST(self):
                receiver.connections.add(self.connection)
                self.body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
                respond = receiver.respond
                receiver.posts.append(Post(self.path, self.headers, self.body, time.monotonic(),
                                           self.client_address[1]))
                response = respond(self)
                if response is None:
                    self.close_connection = True
                    return
                status, headers, body = response
                self.send_response(status)
                for name, value in {'Content-Length': len(body), **headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

            do_GET = do_POST  # This lets a test use the receiver as a proxy in front of ipam.

            def log_message(self, *_):
                pass

        server = self.server = http.server.ThreadingHTTPServer(('127.0.0.1', port), Handler)
        server.handle_error = lambda *_: None  # The process closes connections on purpose.
        if certificates:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(f'{certificates}/server.pem', f'{certificates}/server.key')
            server.socket = context.wrap_socket(server.socket, server_side=True)
        self.port = server.server_port
        self.url = f'http{"s" if certificates else ""}://127.0.0.1:{self.port}'
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        env.closers += [self.closing.set, server.shutdown, server.server_close]

    def stop(self):
        """Closes the port and all connections, as the end of a process does."""
        self.server.shutdown()
        self.server.server_close()
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def reply(self, status, body=b'', headers=None):
        self.respond = lambda handler: (status, headers or {}, body)

    def wait_for(self, count):
        wait_until(f'the receiver has {count} requests', lambda: len(self.posts) >= count)
        return self.posts[count - 1]

    def events(self):
        return [json.loads(post.body) for post in self.posts]

    def ids(self):
        return [post.headers['webhook-id'] for post in self.posts]


def history(client, query=''):
    """Returns all history items, oldest first. It fetches them newest first, so that it does not
    use the same query as `ipam notify`."""
    items, path = [], f'/history?limit=1000{query}'
    while path:
        response = client.get(path)
        items += response.json()
        link = re.match(r'</api/v1(.*?)>', response.headers.get('link', ''))
        path = link and link[1]
    return items[::-1]


def ids_in(items):
    return [item['event_id'] for item in items]


def once(env, *options, state='state', expect=0, **keywords):
    return env.ipam('notify', '--state', state, '--once', *options, expect=expect, **keywords)


def printed(done):
    """Returns the history items in the standard output of a run."""
    return [json.loads(line)['data'] for line in done.stdout.split('\n')[:-1]]


def follow(env, *options, state='state', **keywords):
    """Starts `ipam notify`, and waits until it has saved its starting position in the state
    file."""
    process = env.start(f'notify-{os.path.basename(state)}',
                        ['./ipam', 'notify', '--state', state, *options], **keywords)
    wait_until('the state file exists', lambda: os.path.exists(env.path(state))
               or check(process.alive(), f'the process has ended: {process.log()}'))
    return process


def start_with_network(env, *options):
    """Starts a server with the network 10.1.0.0/24. It also creates a state file, so that `ipam
    notify` delivers only later changes."""
    server, client = start_server(env, *options)
    client.post('/networks', {'cidr': '10.1.0.0/24'})
    once(env)
    return server, client


def allocate(client, count=1, network='net-1'):
    """Causes `count` events, and returns their IDs."""
    client.post('/transactions', {'operations': [
        {'op': 'allocation.create', 'network_id': network}] * count}, 200)
    return ids_in(history(client, '&action=ip_allocated'))[-count:]


def import_hosts(env, count, *options):
    """Imports hosts into 10.128.0.0/9, which must exist."""
    replace_file(env, 'hosts.csv', 'ip,hostname\n' + ''.join(
        f'10.{128 + i // 62500}.{i // 250 % 250}.{i % 250 + 1},host{i}\n' for i in range(count)))
    env.ipam('import', 'hosts.csv', *options, seconds_max=300)


def gauges(env, name='metrics.prom'):
    return {line.split()[0]: int(line.split()[1]) for line in read(env, name).splitlines()
            if not line.startswith('#')}
