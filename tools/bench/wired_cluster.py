"""A cluster of three nodes for the benchmarks that delay or drop the packets between them."""
import contextlib
import os
import sys
import uuid
from collections.abc import Iterator

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from harness import Client, Environment, Response, Skip  # noqa: E402
from harness.jobs import enter_namespaces  # noqa: E402
from torture.machines import TortureCluster  # noqa: E402


@contextlib.contextmanager
def wired_cluster(binary: str) -> Iterator[TortureCluster]:
    """Moves this process into its own namespaces, and runs a cluster with one network there."""
    try:
        enter_namespaces()
    except PermissionError:
        sys.exit('This benchmark creates network namespaces, so run it as root.')
    env = Environment('wired-bench', os.path.abspath(binary))
    try:
        cluster = TortureCluster(env, size=3, spares=0).form().start()
        cluster.leader().post('/networks', {'cidr': '10.88.0.0/16'})
        yield cluster
    except Skip as reason:
        sys.exit(f'This benchmark cannot run here: {reason}')
    except AssertionError:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()


def allocate(client: Client) -> Response:
    return client.request('POST', '/allocations', {'network_id': 'net-1'},
                          {'Idempotency-Key': str(uuid.uuid4())})
