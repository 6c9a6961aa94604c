"""Starts standalone servers, with or without TLS, and waits until they are healthy."""
import http.client
import os
import signal
import socket
import ssl

from harness import ROOT, Client, Skip, check, check_equal, free_port, port_is_free, wait_until


def start_server(env, *options, port=None):
    """`ipam server` on the default data directory of the folder."""
    port = port or free_port()
    server = env.start('server', ['./ipam', 'server', '--host', '127.0.0.1', '--port', str(port),
                                  *options])
    client = Client(port)

    def healthy():
        check(server.alive(), f'the server has ended with {server.popen.returncode}')
        return client.request('GET', '/health').status == 200
    wait_until('the server is healthy', healthy)
    return server, client


def need_ports(*ports):
    taken = [port for port in ports if not port_is_free(port)]
    if taken:
        raise Skip(f'port {taken[0]} is taken, and there is no network namespace to be had')


def wait_healthy(port, server, host='127.0.0.1'):
    def healthy():
        check(server.alive(), f'{server.name} has ended with {server.popen.returncode}')
        client = Client(port, host=host)
        try:
            return client.request('GET', '/health').status == 200
        finally:
            client.close()
    wait_until(f'{host}:{port} is healthy', healthy)


def local_url(port):
    return f'http://127.0.0.1:{port}'


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(('127.0.0.1', port)) == 0


def make_certificates(env, name, *hosts):
    """The folder, by the script that the documentation names."""
    env.run([os.path.join(ROOT, 'scripts', 'dev-certs.sh'), env.path(name), *hosts])
    return env.path(name)


class TlsServer:
    def __init__(self, env, certificates, *options):
        self.env, self.port, self.data = env, free_port(), env.path('data')
        self.ca = os.path.join(certificates, 'ca.pem')
        self.url = f'https://127.0.0.1:{self.port}'
        self.process = env.start('server', [
            './ipam', 'server', '--host', '127.0.0.1', '--port', str(self.port), '--db', self.data,
            '--tls-cert', os.path.join(certificates, 'server.pem'),
            '--tls-key', os.path.join(certificates, 'server.key'), *options])
        wait_until('the server serves', lambda: ' serves ' in self.process.log())
        wait_until('it leads itself', lambda: ' leads in term ' in self.process.log())

    def connection(self, ca=None):
        context = ssl.create_default_context(cafile=ca or self.ca)
        return http.client.HTTPSConnection('127.0.0.1', self.port, timeout=30, context=context)

    def get(self, path, connection=None, expect=200):
        own = connection or self.connection()
        own.request('GET', '/api/v1' + path)
        answer = own.getresponse()
        body = answer.read()
        if connection is None:
            own.close()
        check_equal(answer.status, expect, f'GET {path}: {body[:300]!r}')
        return body

    def hang_up(self, expected):
        """SIGHUP, and until the log has so many lines about it."""
        self.process.popen.send_signal(signal.SIGHUP)
        wait_until('SIGHUP was seen',
                   lambda: self.process.log().count('SIGHUP: ') == expected)
