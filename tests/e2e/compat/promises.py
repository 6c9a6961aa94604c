"""Tests that clients of the previous release work, and that the data of every release opens intact.

releases/COMMIT holds the responses of that release (see record.py). Its corrected.json lists the
intentional differences as {"location": "reason"}. The "allowed" section lists requests that the
release rejected and the current binary accepts.
"""
import json
import os
from typing import Any, Dict, Iterator, List

from compat import replay, stored
from compat.api_document import document_breaks
from compat.differences import DATA_PARTS, PARTS, Difference, differences, judge
from compat.secured_recordings import start_all
from harness import check, check_equal, test
from harness.clusters import one_state
from harness.files import read_json
from harness.releases import (COMMAND_VERSIONS, PREVIOUS, RELEASED_COMMANDS, RELEASES,
                              for_each_release, wait_for_the_new_version)
from harness.stored_data import (Alone, Answers, answers_of, cluster_of,
                                 continue_after_the_recording, unpacked)

PREVIOUS_RELEASE = os.path.join(RELEASES, PREVIOUS)
KILLED_STARTS = 6
BREAKS_SHOWN = 40
# These requests get their recorded response if they follow the upgrade notes.
UPGRADED: Dict[str, str] = {}
# The data of releases up to this command version was read with the default order `used`.
LAST_VERSION_RANKED_BY_USE = 11


def read_lines(path: str) -> List[Any]:
    with open(path, encoding='utf-8') as file:
        return [json.loads(line) for line in file]


def check_promises(release: str, part: str, found: Iterator[Difference],
                   unchecked: tuple[str, ...] = ()) -> None:
    """The test did not look at the locations that begin with a string in `unchecked`."""
    corrections: Dict[str, Dict[str, str]] = read_json(f'{release}/corrected.json')
    check_equal(sorted(corrections), sorted(PARTS if release == PREVIOUS_RELEASE else DATA_PARTS),
                'parts of corrected.json')
    broken = judge(found, {place: reason for place, reason in corrections[part].items()
                           if not place.startswith(unchecked)})
    shown = '\n'.join(broken[:BREAKS_SHOWN] + ['…'] * (len(broken) > BREAKS_SHOWN))
    name = os.path.basename(release)
    check(not broken, f'{len(broken)} promises of {name} are broken. Where '
                      'a mistake was corrected, corrected.json takes the place and the reason, in '
                      f'"{part}":\n{shown}')


# ---- clients that were written for the previous release ----
def request_breaks(server: Any, release: str) -> Iterator[Difference]:
    client = server.client()
    conversation = replay.Conversation(client)
    allowed = read_json(f'{release}/corrected.json')['allowed']
    for number, row in enumerate(read_lines(f'{release}/requests.jsonl'), 1):
        place = f'{row["asked"][0]} (line {number})'
        if place in allowed:
            line, body, headers = row['asked']
            trial = conversation.request((line, {**body, 'dry_run': True}, headers))
            if trial.status != 200:
                yield Difference(place, f'is in "allowed", and refused: {trial!r}')
            # The release rejected this request. Send another failing request instead, so that later
            # responses still match the recording.
            conversation.request(('DELETE /networks/net-999999', None, {}))
            continue
        asked = (UPGRADED.get(row['asked'][0], row['asked'][0]), *row['asked'][1:])
        yield from replay.answer_differences(row['answer'], conversation.answer(asked), place)
    yield from document_breaks(read_json(f'{release}/openapi.json'),
                               client.get('/openapi.json').json())
    series = replay.metric_names(client.get('/metrics').body.decode())
    with open(server.env.binary, 'rb') as binary:
        if b'TCMALLOC_RELEASE_RATE' not in binary.read():  # Only tcmalloc supplies this metric.
            series.append('ipam_memory_used_bytes')
    with open(f'{release}/metrics.txt', encoding='utf-8') as file:
        for line in file.read().splitlines():
            if not any(set(line.split()) <= set(name.split()) for name in series):
                yield Difference(f'GET /metrics {line}', 'is gone')
    client.close()


@test()
def released_requests_are_answered_as_they_were(env: Any) -> None:
    server = Alone(env, 'empty').start('--auth', 'off').wait_healthy()
    check_promises(PREVIOUS_RELEASE, 'requests', request_breaks(server, PREVIOUS_RELEASE))
    check_equal(server.process.stop(), 0, 'exit code')


def command_breaks(env: Any, release: str) -> Iterator[Difference]:
    yield from differences(read_json(f'{release}/program.json'), replay.program_of(env), 'ipam')
    for number, row in enumerate(read_lines(f'{release}/commands.jsonl'), 1):
        yield from replay.answer_differences(row['answer'], replay.run_command(env, row['line']),
                                             f'{row["line"]} (line {number})')


@test(300)
def released_commands_do_what_they_did(env: Any) -> None:
    check_promises(PREVIOUS_RELEASE, 'commands', command_breaks(env, PREVIOUS_RELEASE))


# ---- data that any release stored ----
def alone_breaks(env: Any, release: str, facts: Any) -> Iterator[Difference]:
    server = Alone(env, 'alone')
    killed = [stored.kill_while_it_opens(server, changes) for changes in range(1, KILLED_STARTS)]
    check(any(killed), 'no start was killed before it served')
    for start in ('first start', 'restart'):
        server.start().wait_healthy()
        yield from server_breaks(server, release, facts['alone'], f'a server alone, {start}')
        check_equal(server.process.stop(), 0, 'exit code')
    server.start('--auth', 'required').wait_healthy()
    client = server.client()
    for secret, status in ((facts['secret'], 200), (facts['secret'] + 'x', 401)):
        answer = client.request('GET', '/vrfs', None, {'Authorization': f'Bearer {secret}'})
        check_equal(answer.status, status, f'a stored token: {answer!r}')
    client.close()


def server_breaks(server: Any, release: str, answers: Answers, where: str) -> Iterator[Difference]:
    paths = list(answers)
    if COMMAND_VERSIONS[os.path.basename(release)] <= LAST_VERSION_RANKED_BY_USE:
        paths = [path + '?order=used' * (path == '/stats/fullest') for path in paths]
    now = answers_of(server, paths)
    yield from stored.answer_breaks(answers, dict(zip(answers, now.values())), where)
    client = server.client()
    check(client.get('/audit/verify').json()['intact'], f'{where}: not intact')
    again = replay.Conversation(client).request(stored.KEYED)
    if again.headers.get('idempotent-replayed') != 'true':
        yield Difference(f'{where}: Idempotency-Key', f'is forgotten: {again!r}')
    client.close()


def backup_breaks(env: Any, facts: Any) -> Iterator[Difference]:
    env.ipam('backup', 'verify', 'backup.db')
    done = env.ipam('restore', 'backup.db', '--data-dir', 'restored', '--output', 'json')
    restored = json.loads(done.stdout)
    for name in ('revision', 'digest'):
        yield from differences(facts['backup'][name], restored[name], f'restored backup.{name}')


@for_each_release()
def released_data_of_a_server_opens_whole(env: Any, release: str) -> None:
    """The data must also open after earlier starts were killed while they opened it."""
    facts = unpacked(env, release)
    check_promises(release, 'server', alone_breaks(env, release, facts))
    check_promises(release, 'backup', backup_breaks(env, facts))


def cluster_breaks(env: Any, release: str, facts: Any) -> Iterator[Difference]:
    continue_after_the_recording(env, facts['time'])
    cluster = cluster_of(env)
    for node in cluster.nodes:
        stored.kill_while_it_opens(node, node.id)
    cluster.start()
    for node in cluster.nodes:
        yield from server_breaks(node, release, facts['cluster'], f'node {node.id}')
    for node in cluster.nodes:
        node.post('/networks', {'cidr': f'10.99.{node.id}.0/24'})
    one_state(cluster.nodes)


@for_each_release()
def released_data_of_a_cluster_opens_whole(env: Any, release: str) -> None:
    facts = unpacked(env, release)
    check_promises(release, 'cluster', cluster_breaks(env, release, facts))


@for_each_release()
def released_data_of_two_nodes_opens_whole_and_accepts_writes(env: Any, release: str) -> None:
    """An absent member must not hold the cluster at its old command version. The releases take
    turns in which member is absent, because the recorded logs are compacted on only some nodes."""
    facts = unpacked(env, release)
    continue_after_the_recording(env, facts['time'])
    nodes = cluster_of(env).nodes
    absent = nodes.pop(COMMAND_VERSIONS[os.path.basename(release)] % len(nodes))
    start_all(nodes)
    found = (one for node in nodes
             for one in server_breaks(node, release, facts['cluster'], f'node {node.id}'))
    check_promises(release, 'cluster', found, unchecked=(f'node {absent.id}:',))
    for node in nodes:
        node.post('/custom-fields', {'key': f'floor{node.id}', 'kinds': ['network']})
        node.post('/networks', {'cidr': f'10.99.{node.id}.0/24', 'like': '10.77.0.0/24'})
        check_equal(node.status()['command_version'], RELEASED_COMMANDS, 'the command version')
    absent.start().wait_healthy()
    wait_for_the_new_version([*nodes, absent])
    one_state([*nodes, absent])


@for_each_release()
def released_log_leads_to_the_same_state(env: Any, release: str) -> None:
    """Replaying an old log must give every command the same result as in the release. A node must
    therefore reach its recorded digest even if only its log is left."""
    facts = unpacked(env, release)
    check_promises(release, 'log', differences(facts['states'], stored.states_of(env), ''))
