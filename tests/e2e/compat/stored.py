"""Records and checks the data directories that a release wrote, and the responses that it served
from them."""
import datetime
import json
import os
import shutil
from typing import Any, Dict, Iterator, List

from compat.differences import Difference, differences, text_differences, value_of
from compat.replay import PROBLEM_TEXTS, Conversation
from compat.script import ask
from harness import check, check_equal, wait_until
from harness.servers import listens
from harness.stored_data import (Alone, Answers, Made, answers_of, belong_to_the_day, cluster_of,
                                 paths_of_data)

KEYED = ask('POST /allocations', {'cidr': '10.8.0.0/20', 'hostname': 'once'},
            Idempotency_Key='order-4711')
BULK_ALLOCATIONS, BULK_SIZE = 300, 50


def time_before(span: datetime.timedelta) -> str:
    return (datetime.datetime.now(datetime.timezone.utc) - span).strftime('%Y-%m-%d %H:%M:%S')


# ---- answers ----
def without_padding(row: Dict[str, Any]) -> Dict[str, Any]:
    """Up to 1.9.0, an exported field had three constant members that made 1.3.0 skip its row."""
    padding = [('start', None), ('vlan', 'skip'), ('status', 'available')]
    return dict(item for item in row.items() if row['type'] != 'field' or item not in padding)


def answer_breaks(old: Answers, new: Answers, where: str) -> Iterator[Difference]:
    """Yields the differences between recorded and current responses. New fields are allowed, but
    every recorded field must be unchanged."""
    for path, (status, text) in old.items():
        place, (status_now, text_now) = f'{where}: GET {path}', new[path]
        if status != status_now:
            yield Difference(place, f'gives {status_now}, not {status}: {text_now[:300]}')
            continue
        if path.startswith('/export'):
            kind = 'csv' if 'format=csv' in path else 'ndjson'
            rows = list(map(without_padding, value_of(text, kind)))
            yield from differences(rows, value_of(text_now, kind), place)
            continue
        try:
            before = json.loads(text)
        except ValueError:
            yield from text_differences(text, text_now, place)
            continue
        now = json.loads(text_now)
        if status >= 400:  # The text of an error may change.
            before.update({name: now[name] for name in PROBLEM_TEXTS if name in now})
        yield from differences(before, now, place)


def state_of(node: Any) -> Dict[str, Any]:
    """Starts the node without its two peers, and returns its state once it has applied its log. The
    node has no quorum, so it cannot commit anything new."""
    def applied() -> Any:
        status = node.status()
        return status['applied_index'] == status['commit_index'] > 0 and status
    node.start()
    status = wait_until(f'node {node.id} has applied its log', applied)
    node.kill()
    return {name: status[name] for name in ('applied_index', 'digest', 'snapshot_index')}


def states_of(env: Any) -> Dict[str, Any]:
    """Returns the state of each killed node. If a node's log is not compacted, the result also has
    the state that the node rebuilds from its log after state.db is deleted."""
    states = {}
    for node in cluster_of(env).nodes:
        states[f'node {node.id}'] = state = state_of(node)
        if state['snapshot_index'] == 0:
            for name in os.listdir(node.directory):
                if name.startswith('state.db'):
                    os.remove(os.path.join(node.directory, name))
            states[f'node {node.id}, from its log'] = state_of(node)
    check(len(states) > 3, 'no log begins with the first entry')
    return states


# ---- recording ----
def fill(server: Any, requests: List[Any]) -> List[str]:
    """Creates several pages of every kind of object, and returns the paths that list them."""
    client, made = server.client(), Made()
    conversation = Conversation(client)
    for line, body, headers in [*requests, ask('POST /networks', {'cidr': '10.8.0.0/20'}), KEYED]:
        answer = conversation.request((line, body, headers))
        method, path = line.split(' ', 1)
        made.note(method, path, body, headers, answer)
    for begin in range(0, BULK_ALLOCATIONS, BULK_SIZE):
        client.post('/transactions', {'operations': [
            {'op': 'allocation.create', 'cidr': '10.8.0.0/20', 'hostname': f'host-{number}'}
            for number in range(begin, begin + BULK_SIZE)]}, expect=200)
    answer = client.get('/networks')
    revision, day = answer.headers['x-ipam-revision'], answer.headers['date']
    check(day, 'no date')
    document = client.get('/openapi.json').json()
    client.close()
    # Leave out the unfiltered audit log and history, because the election at each start adds
    # entries to them.
    paths = [path for path in paths_of_data(document, made)
             if not path.startswith(('/audit', '/history'))]
    return paths + ['/tokens', '/history?within=10.50.0.0/16', '/people/tokens?user=alice',
                    '/history?q=CHG&group=write', '/audit?action=audit_cut',
                    '/audit?action=grant_created', '/history?within=10.86.0.0/22',
                    '/addresses/10.86.0.5', '/addresses/10.86.1.2',
                    '/history?within=10.88.0.0/22&group=write', '/addresses/10.88.0.30',
                    '/networks/10.88.0.0/24/vacated',
                    '/audit?limit=1000&action=ip_allocated',
                    '/audit?limit=1000&action=network_created',
                    f'/allocations?at={revision}', f'/networks?at={int(revision) // 2}',
                    '/export?format=csv', '/export?format=json']


def form_cluster(env: Any) -> Any:
    cluster = cluster_of(env)
    # Use relative paths, so that cluster.json contains no path of this machine.
    for node in cluster.nodes:
        env.ipam('cluster', 'init' if node.id == 1 else 'join', '--node-id', str(node.id),
                 '--cluster-id', str(cluster.id), '--raft-addr', node.address,
                 '--data-dir', os.path.basename(node.directory),
                 '--initial-members', cluster.members)
    return cluster


def record(env: Any, requests: List[Any]) -> Dict[str, Any]:
    """Runs the release's binary to fill the data directories and create a backup in the folder
    of `env`. The cluster must be formed. Returns the recorded facts."""
    time = time_before(datetime.timedelta())
    belong_to_the_day(env, time)
    # The data remembers that the sign-ins of people.py required authentication.
    facts: Dict[str, Any] = {'time': time, 'variables': {'IPAM_AUTH': 'off'}}
    env.variables.update(facts['variables'])
    alone = Alone(env, 'alone').start().wait_healthy()
    paths = fill(alone, requests)
    token = env.ipam('token', 'create', 'keeper', '--role', 'viewer', '--db', 'alone',
                     '--output', 'json')
    facts['secret'] = json.loads(token.stdout)['secret']
    facts['alone'] = answers_of(alone, paths)
    backup = env.ipam('backup', 'backup.db', '--output', 'json', '--db', 'alone')
    facts['backup'] = json.loads(backup.stdout)
    check_equal(alone.process.stop(), 0, 'exit code')

    cluster = cluster_of(env)
    cluster.start()
    first, second, third = cluster.nodes
    paths = fill(second, requests)
    third.post('/cluster/snapshot', None, expect=200)  # This compacts the logs of only some nodes.
    first.post('/networks', {'cidr': '10.77.0.0/24', 'description': 'after the cut'})
    facts['cluster'] = answers_of(first, paths)
    for node in cluster.nodes:
        node.kill()
    directories = [node.directory for node in cluster.nodes]
    for directory in directories:
        shutil.copytree(directory, directory + '-kept')
    facts['states'] = states_of(env)
    for directory in directories:
        shutil.rmtree(directory)
        os.rename(directory + '-kept', directory)
    return facts


# ---- killing a server during startup ----
def signature(directory: str) -> List[Any]:
    """Returns a value that changes whenever a process changes a file in the directory."""
    found = []
    with os.scandir(directory) as entries:
        for entry in entries:
            status = entry.stat()
            found.append((entry.name, status.st_ino, status.st_size, status.st_mtime_ns))
    return sorted(found)


def kill_while_it_opens(server: Any, changes: int) -> bool:
    """Kills the server after this many file changes. Returns False if it became ready first."""
    before = signature(server.directory)
    server.start()
    while changes > 0 and not listens(server.http_port):
        try:
            now = signature(server.directory)
        except FileNotFoundError:  # The file was deleted after it was listed.
            continue
        if now != before:
            before, changes = now, changes - 1
    server.process.kill()
    return changes == 0
