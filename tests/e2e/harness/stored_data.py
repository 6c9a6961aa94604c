"""Opens the data directories that releases wrote, and reads back what a server has stored.

Processes that read a release's data run with the date of the recording. Otherwise, leases,
idempotency keys and history would have expired.
"""
import datetime
import re
import tarfile
from typing import Any, Dict, List

from harness import Client, check, free_port, wait_until
from harness.clusters import Cluster
from harness.files import read_json
from harness.preloads import own_wall_clock
from harness.releases import RELEASES

# Maps each path to the status and the body of its response.
Answers = Dict[str, List[Any]]
# The ports are fixed, because the recorded Raft logs contain the nodes' addresses.
RAFT_PORTS = (19511, 19512, 19513)
# Of the node that answers or of the moment, not of the data. Each node keeps its own list of
# services, with times by its own clock, and a kill can lose the latest reports.
OF_THE_NODE = re.compile(
    r'^/(?:health(?:/\w+)?|cluster/.*|metrics|watch|tokens|services|openapi\.json)?$')


def belong_to_the_day(env: Any, time: str) -> None:
    """Makes the clock of every process that the test starts later begin at `time`, in UTC."""
    env.variables.update({**own_wall_clock(env), 'FAKETIME': f'@{time}', 'TZ': 'UTC'})


def unpacked(env: Any, release: str, name: str = 'data') -> Any:
    """Unpacks the data directories into the test's folder, and returns their recorded facts."""
    with tarfile.open(f'{release}/{name}.tar.gz') as archive:
        archive.extractall(env.directory)
    facts = read_json(env.path('facts.json'))
    belong_to_the_day(env, facts['time'])
    env.variables.update(facts.get('variables', {}))
    return facts


def continue_after_the_recording(env: Any, time: str) -> None:
    """Gives all later processes one clock, which is past the recording that began at `time`.

    A cluster whose clocks were behind its last entry would set its dates back, and its deadlines.
    """
    began = datetime.datetime.fromisoformat(f'{time}+00:00')
    offset = began + datetime.timedelta(minutes=5) - datetime.datetime.now(datetime.timezone.utc)
    env.variables['FAKETIME'] = f'{round(offset.total_seconds()):+d}'


def resume_recording(env: Any, commit: str, name: str) -> Any:
    """Unpacks one of a release's further archives, sets the clock, and returns the facts."""
    facts = unpacked(env, f'{RELEASES}/{commit}', name)
    continue_after_the_recording(env, facts['time'])
    return facts


class Alone:
    """Runs `ipam server` on its own data directory, with the interface of the harness's nodes."""

    def __init__(self, env: Any, directory: str) -> None:
        self.env, self.directory = env, env.path(directory)
        self.http_port = free_port()
        self.process: Any = None

    def start(self, *options: str) -> 'Alone':
        self.process = self.env.start('alone', [
            './ipam', 'server', '--db', self.directory, '--host', '127.0.0.1', '--port',
            str(self.http_port), *options])
        return self

    def client(self) -> Any:
        return Client(self.http_port)

    def wait_healthy(self) -> 'Alone':
        def healthy() -> bool:
            check(self.process.alive(), 'the server has ended by itself')
            client = self.client()
            try:
                return client.request('GET', '/health').status == 200
            finally:
                client.close()
        wait_until('the server is healthy', healthy)
        return self


def cluster_of(env: Any) -> Any:
    cluster = Cluster(env)
    for node, port in zip(cluster.nodes, RAFT_PORTS):
        node.address = f'127.0.0.1:{port}'
    cluster.members = ','.join(f'{node.id}:{node.address}' for node in cluster.nodes)
    return cluster


def answers_to(client: Any, paths: List[str]) -> Answers:
    try:
        answers = {}
        for path in paths:
            response = client.request('GET', path)
            answers[path] = [response.status, response.body.decode()]
        return answers
    finally:
        client.close()


def answers_of(server: Any, paths: List[str]) -> Answers:
    return answers_to(server.client(), paths)


def paths_of_data(document, made):
    """Every GET of data, with each id that was ever made in the place of {id}."""
    paths = []
    for path, methods in sorted(document['paths'].items()):
        if 'get' not in methods or OF_THE_NODE.match(path):
            continue
        names = re.findall(r'\{(\w+)\}', path)
        known = made.ids.get(path.split('/')[1], [])
        if not names:
            paths.append(path)
        elif len(names) == 1:
            paths += [path.replace('{' + names[0] + '}', one) for one in known]
        else:
            paths += made.reservations
        queries = {parameter['name'] for parameter in methods['get'].get('parameters', ())
                   if parameter['in'] == 'query'}
        if not names and 'all' in queries:
            paths.append(path + '?all=true')
        if not names and 'limit' in queries:
            paths.append(path + '?limit=1000')
    return paths


def essence(answer):
    return answer.status, answer.body, answer.headers.get('location'), answer.headers.get('etag')


class Made:
    """The ids of what requests made, and the keys with their answers."""

    def __init__(self):
        self.ids = {'addresses': ['10.1.0.1', '10.0.0.5', '2001:db8::1']}
        self.reservations = []  # their paths, below those of their networks
        self.replies = []  # (method, path, body, headers, essence of the answer)

    def note(self, method, path, body, headers, answer):
        if answer.status == 201 and '/reservations' in path:
            self.reservations.append(answer.headers['location'].removeprefix('/api/v1'))
        elif answer.status == 201:
            made = answer.json()
            for one in made if isinstance(made, list) else [made]:
                if isinstance(one, dict) and 'id' in one:
                    self.ids.setdefault(path.split('/')[1].split('?')[0], []).append(one['id'])
        # A dry run writes nothing, its key neither: asked again, it is tried anew.
        is_dry = 'dry_run' in path or (isinstance(body, dict) and body.get('dry_run'))
        if 'Idempotency-Key' in headers and answer.status < 500 and not is_dry:
            self.replies.append((method, path, body, headers, essence(answer)))
