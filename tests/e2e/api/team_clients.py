"""Sends requests as an admin or as a team, and reads the messages of their changes."""
import http.client
import json
import socket
import urllib.parse
from typing import Any, Dict, List, Optional, Tuple

from harness import Client, check
from harness.servers import start_server


class Team(Client):
    def __init__(self, port, secret):
        super().__init__(port, seconds_max=120)
        self.secret = secret

    def request(self, method, path, body=None, headers=None):
        return super().request(method, path, body,
                               {'Authorization': f'Bearer {self.secret}', **(headers or {})})

    def send(self, method, path, body=b'', length=None):
        """Sends the request on a new connection and returns the socket. `length` overrides the
        Content-Length header."""
        connection = socket.create_connection((self.host, self.port), self.seconds_max)
        connection.sendall(
            f'{method} /api/v1{path} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {self.secret}\r\n'
            f'Content-Length: {length or len(body)}\r\n\r\n'.encode())
        connection.sendall(body)
        return connection

    def stream(self, path):
        answer = http.client.HTTPResponse(self.send('GET', path))
        answer.begin()
        return answer


def with_message(text: str, **headers: str) -> Dict[str, str]:
    return {'X-Ipam-Message': urllib.parse.quote(text), **headers}


def write_with_message(client: Any, method: str, path: str, body: Any, message: str) -> Any:
    response = client.request(method, path, body, with_message(message))
    check(response.status < 300, f'{method} {path}: {response!r}')
    return response


def messages(client: Any, query: str = '') -> List[Optional[str]]:
    """Returns the message of each write, oldest first."""
    items = client.get(f'/history?group=write&{query}').json()
    return [item.get('message') for item in reversed(items)]


def all_pages(client: Any, path: str) -> List[Any]:
    items = []
    while path:
        page = client.get(path)
        items += page.json()
        path = page.headers.get('link', '').partition('/api/v1')[2].partition('>')[0]
    return items


def admin_and_red_team(env: Any) -> Tuple[Any, Any]:
    """Returns clients for an admin and for the team of the VRF red. The networks net-1 and net-2
    are in the VRFs red and blue."""
    root = env.ipam('token', 'create', 'root', '--role', 'admin', '--output', 'json').stdout
    port = start_server(env, '--auth', 'required')[1].port
    admin = Team(port, json.loads(root)['secret'])
    for number, name in enumerate(('red', 'blue')):
        admin.post('/vrfs', {'name': name})
        admin.post('/networks', {'cidr': f'10.{number}.0.0/24', 'vrf': name})
    token = admin.post('/tokens', {'name': 'red', 'role': 'editor', 'vrfs': ['red']}).json()
    return admin, Team(port, token['secret'])
