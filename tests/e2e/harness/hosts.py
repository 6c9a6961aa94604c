"""Short requests for the tests of moves, dual-stack hosts and NAT."""
from typing import Any

from harness.servers import start_server


def serve(env: Any, *options: str) -> Any:
    """Starts a server that the test's commands use too, and returns its client."""
    client = start_server(env, *options)[1]
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    return client


def revision_of(response: Any) -> int:
    return int(response.headers['x-ipam-undo-revision'])


def undo(client: Any, revision: int, expect: int = 200) -> Any:
    return client.post(f'/revisions/{revision}/undo', {}, expect)


def addresses_of(client: Any, hostname: str) -> list[str]:
    return sorted(one['ip'] for one in client.get(f'/allocations?hostname={hostname}').json())


def vacated_in(client: Any, network: str) -> list[str]:
    """Returns strings such as '10.0.0.5-10.0.0.6 move'."""
    return ['-'.join(dict.fromkeys((one['start'], one['end']))) + ' ' + one['cause']
            for one in client.get(f'/networks/{network}/vacated').json()]
