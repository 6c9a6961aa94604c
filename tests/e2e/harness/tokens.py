"""Creates tokens, sends requests with credentials, and records the credentials of a client."""
import http.client
import http.server
import json
import threading
from typing import Any

from harness import Client, Response, check, check_equal
from harness.servers import local_url

# These tests imitate an authenticating proxy by sending its headers. sign_in.py tests a real proxy.
AUTHENTICATION = {'IPAM_AUTH': 'required', 'IPAM_PROXY_SIGN_IN': 'true',
                  'IPAM_PROXY_ADDRESSES': '127.0.0.1'}
WATCH_CLOSE_SECONDS_MAX = 15 + 5  # The manual promises 15 seconds, and the machine may be busy.


class Caller(Client):
    """A client that sends its credentials with every request."""

    def __init__(self, port: int, credentials: dict[str, str]) -> None:
        super().__init__(port)
        self.credentials = credentials

    def request(self, method: str, path: str, body: Any = None, headers: Any = None) -> Any:
        return super().request(method, path, body, {**self.credentials, **(headers or {})})

    def allocate(self, cidr: str, **headers: str) -> Any:
        return self.request('POST', '/allocations', {'cidr': cidr}, headers)

    def watch(self) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection(self.host, self.port, WATCH_CLOSE_SECONDS_MAX)
        connection.request('GET', '/api/v1/watch', headers=self.credentials)
        stream = connection.getresponse()
        check_equal(stream.status, 200, 'the status of the watch')
        return stream


def bearer(port: int, secret: str) -> Caller:
    return Caller(port, {'Authorization': f'Bearer {secret}'})


def create_token(env: Any, *arguments: str) -> str:
    made = env.ipam('token', 'create', *arguments, '--output', 'json')
    return str(json.loads(made.stdout)['secret'])


def check_forbidden(response: Response, *texts: str) -> None:
    check_equal((response.status, response.reason()), (403, 'FORBIDDEN'), repr(response))
    for text in texts:
        check(text in response.json()['detail'], f'{text!r} is not in {response!r}')


def recorder(env):
    """Starts a server that accepts every login, and records the credentials that it receives."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            server.credentials.append(self.headers['Authorization'])
            body = json.dumps(server.body).encode()
            self.send_response(server.status)
            self.send_header('Location', server.location + self.path)
            self.send_header('Content-Length', str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        do_POST = do_GET

        def log_message(self, *_):
            pass
    server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
    server.credentials, server.status, server.body = [], 200, {'user': 'alice'}
    server.url, server.location = local_url(server.server_port), ''
    threading.Thread(target=server.serve_forever, daemon=True).start()
    env.closers.append(server.shutdown)
    return server
