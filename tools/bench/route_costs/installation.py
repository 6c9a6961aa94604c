"""Runs a server on a data directory, and finds in it the objects that people would look at.

The data needs a second VRF. Both VRFs need three IPv4 subnets with a parent, a site and a tenant,
whose hosts have names, owners and MAC addresses.
"""
import contextlib
import ipaddress
import os
import pathlib
import uuid
from collections.abc import Iterator
from typing import Any

from harness import Client, Environment, Response, check, free_port, wait_until
from harness.tokens import Caller, bearer
from meter import Meter

# The timeout is generous, because the machine may be busy and only processor time is measured.
SECONDS_MAX = 600
DATA = 'ipam-data'
EXAMPLES = 3

Example = dict[str, str]


@contextlib.contextmanager
def environment(binary: str) -> Iterator[Environment]:
    env = Environment('bench', os.path.abspath(binary))
    try:
        yield env
    except AssertionError:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()


def wait_for_state_db(admin: Client) -> None:
    """Waits until state.db has stored all writes and finished any migration, by sending a read that
    is queued behind them."""
    wait_until('a read of state.db', lambda: admin.request('GET', '/audit?limit=1').status == 200,
               SECONDS_MAX)


class Installation:
    def __init__(self, env: Environment) -> None:
        self.env, self.port = env, free_port()
        self.server = env.start('server', ['./ipam', 'server', '--db', DATA, '--auth', 'required',
                                           '--address', f'127.0.0.1:{self.port}'])
        wait_until('the server is healthy', self.is_healthy, SECONDS_MAX)
        self.admin = self.caller(pathlib.Path(env.path(DATA, 'local.token')).read_text().strip())
        self.meter = Meter(self.server.popen.pid, self.port)
        wait_for_state_db(self.admin)

    def is_healthy(self) -> bool:
        check(self.server.alive(), self.server.log())
        return bool(Client(self.port).request('GET', '/health').status == 200)

    def stop(self) -> None:
        check(self.server.stop(SECONDS_MAX) == 0, self.server.log())

    def caller(self, token: str) -> Caller:
        client = bearer(self.port, token)
        client.seconds_max = SECONDS_MAX
        return client

    def new_token(self, name: str, role: str, **limits: list[str]) -> str:
        fields: dict[str, object] = {'name': name, 'role': role, **limits}
        return str(self.admin.post('/tokens', fields).json()['secret'])

    def read(self, path: str) -> Any:
        return self.admin.get(path).json()

    def largest_vrfs(self) -> list[str]:
        vrfs = sorted(self.read('/vrfs'), key=lambda vrf: -int(vrf['network_count']))
        return [vrf['name'] for vrf in vrfs[:2]]

    def examples(self, vrf: str) -> list[Example]:
        """Returns hosts from evenly spaced subnets, each with its own earlier time."""
        networks = [one for one in self.read(f'/networks?vrf={vrf}&within=0.0.0.0/0&stats=true')
                    if one['status'] == 'active' and int(one['stats']['allocated_ips']) > 0
                    and {'site', 'tenant'} <= one.get('metadata', {}).keys()]
        check(len(networks) >= EXAMPLES, f'the VRF {vrf} has too few subnets with a site and hosts')
        pool = max(networks, key=lambda one: int(one['stats']['allocated_ips']))
        newest = int(self.read('/allocations?sort=-id&limit=1')[0]['id'].removeprefix('alloc-'))
        founder = self.read('/history?action=network_created&order=oldest&limit=1')[0]['user']
        return [{'vrf': vrf, 'person': founder, 'absent': f'absent-{number}',
                 'pool_cidr': pool['cidr'],
                 **self.surroundings(networks[len(networks) * number // (EXAMPLES + 1)]),
                 **self.moment_of(f'alloc-{newest * (number + 5) // (EXAMPLES + 7)}')}
                for number in range(1, EXAMPLES + 1)]

    def surroundings(self, network: Any) -> Example:
        host = self.read(f'/allocations?network_id={network["id"]}&limit=1')[0]
        outer = sorted(self.read(f'/networks?vrf={network["vrf"]}&contains={host["ip"]}'),
                       key=lambda one: ipaddress.ip_network(one['cidr']).prefixlen)
        return {'network': network['id'], 'cidr': network['cidr'], 'top_cidr': outer[0]['cidr'],
                'parent': outer[-2]['id'], 'parent_cidr': outer[-2]['cidr'],
                'region_cidr': str(ipaddress.ip_network(f'{host["ip"]}/16', strict=False)),
                'allocation': host['id'], 'mac': host['metadata']['mac'],
                **{key: host[key] for key in ('ip', 'hostname', 'owner')},
                **{key: network['metadata'][key] for key in ('site', 'tenant')}}

    def moment_of(self, allocation: str) -> Example:
        entry = self.read(f'/history?resource={allocation}')[-1]
        return {'time': entry['timestamp'], 'revision': str(entry['revision'])}

    def write(self, example: Example) -> None:
        """Changes the example's network and host, so that a cache must cope with changes."""
        operations = [{'op': f'{kind}.update', 'id': example[kind], 'comments': uuid.uuid4().hex}
                      for kind in ('network', 'allocation')]
        self.admin.post('/transactions', {'operations': operations}, 200)
        wait_for_state_db(self.admin)

    def measure(self, caller: Caller, path: str, method: str = 'GET',
                body: str = '') -> tuple[float, Response]:
        """Returns the server's processor seconds for one request, and the response."""
        before = self.meter.seconds_when_idle()
        response = caller.request(method, path, body.encode() or None)
        return self.meter.seconds_when_idle() - before, response
