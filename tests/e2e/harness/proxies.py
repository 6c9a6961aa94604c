"""Runs nginx and HAProxy with the configurations in examples/, also for sign-in at a proxy."""
import http.server
import json
import os
import socket
import struct
import threading
from http.cookies import SimpleCookie

from harness import ROOT, Client, check, free_port, wait_until
from harness.clusters import Cluster
from harness.programs import need

SECRET = 'known-to-nginx-and-to-all-nodes-of-this-test'
GROUPS = {'alice': 'staff, netops', 'carol': 'netops', 'bob': 'staff,sales'}


def adapted(env, source, replacements):
    with open(os.path.join(ROOT, 'examples', source), encoding='utf-8') as file:
        text = file.read()
    for old, new in replacements:
        check(old in text, f'{old!r} is not in examples/{source}')
        text = text.replace(old, new)
    path = env.path(os.path.basename(source))
    with open(path, 'w', encoding='utf-8') as file:
        file.write(text)
    return path


def private_nginx_folders(env):
    """Returns the replacement that keeps nginx away from the machine's own temporary folders.

    As root, nginx gives these folders to its `user`. Only root exists in a user namespace.
    """
    paths = ''.join(f'    {kind}_temp_path {env.path("nginx-" + kind)};\n'
                    for kind in ('client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'))
    return '\nhttp {\n', '\nuser root;\nhttp {\n' + paths


class Names:
    """A name server such as Docker's, until the test's process ends. Its answers may be kept for
    ten minutes, so that who goes by that is late."""

    def __init__(self):
        self.table = {}
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind(('127.0.0.1', 0))
        self.address = f'127.0.0.1:{self.socket.getsockname()[1]}'
        threading.Thread(target=self._serve, daemon=True).start()

    def know(self, nodes):
        """From now on these alone: each by its own name, and all of them as `nodes`."""
        self.table = {'nodes': [node.host for node in nodes],
                      **{f'node{node.id}{domain}': [node.host] for node in nodes
                         for domain in ('', '.example.com')}}

    def _serve(self):
        while True:
            query, sender = self.socket.recvfrom(4096)
            self.socket.sendto(self._answer(query), sender)

    def _answer(self, query):  # RFC 1035 §4.1
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode())
            at += 1 + query[at]
        found = self.table.get('.'.join(labels).lower())
        is_ipv4 = query[at + 1:at + 3] == b'\0\1'
        records = [b'\xc0\x0c' + struct.pack('>HHIH', 1, 1, 600, 4) + socket.inet_aton(address)
                   for address in found or [] if is_ipv4]
        flags = 0x8180 if found else 0x8183
        return (query[:2] + struct.pack('>HHHHH', flags, 1, len(records), 0, 0) +
                query[12:at + 5] + b''.join(records))


def start_haproxy(env, cluster, names):
    """(process, port)"""
    program = need('haproxy')
    port = free_port()
    path = adapted(env, 'haproxy/haproxy.cfg', [
        ('bind :8080', f'bind 127.0.0.1:{port}'),
        ('parse-resolv-conf', f'nameserver test {names.address}'),
        ('.example.com:8080', f'.example.com:{cluster.nodes[0].http_port}')])
    env.run([program, '-c', '-f', path])
    return env.start('haproxy', [program, '-db', '-f', path]), port


class Authenticator(http.server.BaseHTTPRequestHandler):
    """A stub for oauth2-proxy. The cookie of a signed-in browser is simply the user's name."""

    def do_GET(self):
        cookie = SimpleCookie(self.headers.get('Cookie', '')).get('signed_in')
        self.send_response(202 if cookie else 401)
        if cookie:
            self.send_header('X-Auth-Request-Email', cookie.value)
            self.send_header('X-Auth-Request-Groups', GROUPS[cookie.value])
        self.send_header('Content-Length', '0')
        self.end_headers()

    def log_message(self, *_):
        pass


def start_nginx(env, port_behind, below='/'):
    """Starts nginx and returns its port. `below` is the path under which it serves ipam."""
    program = need('nginx')
    server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Authenticator)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    port = free_port()
    path = adapted(env, 'sign-in/nginx.conf', [
        private_nginx_folders(env),
        ('listen 443 ssl;', f'listen 127.0.0.1:{port};'),
        ('ssl_certificate', '# ssl_certificate'),
        ('location / {', f'location {below} {{'),
        ('127.0.0.1:8080;', f'127.0.0.1:{port_behind}{"" if below == "/" else "/"};'),
        ('127.0.0.1:4180', f'127.0.0.1:{server.server_port}'),
        (' SECRET;', f' {SECRET};')])
    # nginx runs as a single process, because a worker process would keep running after the test
    # kills the master.
    nginx = env.start(f'nginx-{port}', [program, '-c', path, '-p', env.directory, '-e', 'stderr',
                                        '-g', 'daemon off; master_process off; '
                                        f'pid {env.path(f"{port}.pid")};'])

    def answers():
        check(nginx.alive(), f'it ended with {nginx.popen.returncode}: {nginx.log()}')
        return Client(port).request('GET', '/health').status
    wait_until('nginx answers', answers)
    return port


def start_guarded_cluster(env, groups):
    """Starts three nodes that require authentication, and returns them and one follower. Tests
    write through the follower to check that it forwards the user's name to the leader."""
    secret_file = env.path('proxy.secret')
    with open(secret_file, 'w', encoding='ascii') as file:
        file.write(SECRET + '\n')
    cluster = Cluster(env).form()
    for node in cluster.nodes:
        node.variables = {**env.variables, 'IPAM_AUTH': 'required', 'IPAM_PROXY_GROUPS': groups,
                          'IPAM_PROXY_SECRET_FILE': secret_file}
    cluster.start()
    leader = json.loads(env.ipam('cluster', 'status', '--config', cluster.nodes[0].config,
                                 '--output', 'json').stdout)['leader_id']
    return cluster, next(node for node in cluster.nodes if node.id != leader)
