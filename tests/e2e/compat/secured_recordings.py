"""Records the data of secured clusters: one from `cluster create`, and one with signed-in users."""
import datetime
import json
from typing import Any, Dict, List

from compat import stored
from harness import wait_until
from harness.browsers import personal_token
from harness.clusters import Cluster
from harness.secured_clusters import wait_until_secured
from harness.stored_data import answers_to, belong_to_the_day

FILES = ('created1', 'created2.invitation')
# The ports are fixed, because the recorded files contain them.
RAFT_PORTS, API_PORTS = (19521, 19522), (19531, 19532)
PATHS = ['/whoami', '/tokens', '/audit?action=audit_cut', '/audit?action=signed_in']
CUT_SECONDS_MAX = 90


def nodes_of(env: Any) -> List[Any]:
    nodes: List[Any] = Cluster(env, 2).nodes
    for node, raft_port, api_port in zip(nodes, RAFT_PORTS, API_PORTS):
        node.address, node.http_port = f'127.0.0.1:{raft_port}', api_port
        node.directory = env.path(f'created{node.id}')
        node.config = f'{node.directory}/cluster.json'
    return nodes


def record_created(env: Any) -> Dict[str, str]:
    """Leaves a killed first node that has invited a second one, and returns a token's secret."""
    first, second = nodes_of(env)
    env.ipam('cluster', 'create', first.address, '--data-dir', 'created1',
             '--api-addr', f'127.0.0.1:{first.http_port}')
    wait_until_secured(first.start())
    env.ipam('network', 'add', '10.0.0.0/24', '--cluster', '--db', 'created1')
    token = env.ipam('token', 'create', 'keeper', '--role', 'editor', '--output', 'json',
                     '--cluster', '--db', 'created1')
    env.ipam('cluster', 'invite', '2', second.address, '--db', 'created1',
             '--file', 'created2.invitation')
    first.kill()
    return {'secret': json.loads(token.stdout)['secret']}


def start_all(servers: List[Any]) -> None:
    for server in servers:
        server.start()
    for server in servers:
        server.wait_healthy()


def record_people(env: Any, site: Any, servers: List[Any]) -> List[Dict[str, Any]]:
    """Adds a grant three days ago. Today, it signs a person in and waits until the audit entry of
    the grant is cut. Returns each credential with its responses, and leaves the servers stopped."""
    variables = dict(env.variables)

    def end_day() -> None:
        for server in servers:
            server.process.kill()
        env.variables.clear()
        env.variables.update(variables)

    belong_to_the_day(env, stored.time_before(datetime.timedelta(days=3)))
    start_all(servers)
    servers[0].client().post('/grants', {'group': 'netops', 'role': 'editor'})
    end_day()

    env.variables.update(site.settings, IPAM_AUDIT_RETENTION='1')
    start_all(servers)
    site.port = servers[0].http_port
    # A cluster corrects its time after the start, and the cut may include an early sign-in.
    early = site.sign_in()
    wait_until('the audit log is cut', lambda: early.get('/audit?action=audit_cut').json(),
               CUT_SECONDS_MAX)
    early.post('/sign-out', None, 204)
    session = site.sign_in()
    callers = [early, session, personal_token(session, read_only=True)]
    facts = [{'credentials': caller.credentials, 'answers': answers_to(caller, PATHS)}
             for caller in callers]
    end_day()
    return facts
