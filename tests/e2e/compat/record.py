#!/usr/bin/env python3
"""Records the behavior of a release. Run `record.py BINARY COMMIT` once, with that commit's binary.

The script creates releases/COMMIT next to this file. run.py compares every later binary with it.
"""
import json
import os
import shutil
import sys
import tarfile
from typing import Any, Iterable

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

import harness  # noqa: E402
from compat import replay, script, stored  # noqa: E402
from compat.differences import PARTS  # noqa: E402
from compat.secured_recordings import FILES, record_created, record_people  # noqa: E402
from harness.browsers import Site  # noqa: E402
from harness.releases import RELEASES  # noqa: E402
from harness.stored_data import Alone  # noqa: E402


def write_lines(path: str, rows: Iterable[Any]) -> None:
    with open(path, 'w', encoding='utf-8') as file:
        for row in rows:
            file.write(json.dumps(row, ensure_ascii=False) + '\n')


def record_requests(env: Any, folder: str) -> None:
    server = Alone(env, 'empty').start('--auth', 'off').wait_healthy()
    client = server.client()
    conversation = replay.Conversation(client)
    rows = []
    for asked in script.REQUESTS:
        answer = conversation.answer(asked)
        rows.append({'asked': asked, 'answer': answer})
        print(answer['status'], asked[0])  # This shows whether the request did what was intended.
    write_lines(f'{folder}/requests.jsonl', rows)
    with open(f'{folder}/openapi.json', 'w', encoding='utf-8') as file:
        file.write(client.get('/openapi.json').body.decode() + '\n')
    with open(f'{folder}/metrics.txt', 'w', encoding='utf-8') as file:
        file.write('\n'.join(replay.metric_names(client.get('/metrics').body.decode())) + '\n')
    client.close()
    harness.check_equal(server.process.stop(), 0, 'exit code')


def record_commands(env: Any, folder: str) -> None:
    with open(f'{folder}/program.json', 'w', encoding='utf-8') as file:
        json.dump(replay.program_of(env), file, indent=1)
    write_lines(f'{folder}/commands.jsonl', (
        {'line': line, 'answer': replay.run_command(env, line)} for line in script.COMMANDS))


def record_data(env: Any, folder: str) -> None:
    secured = record_created(env)
    site = Site(env)
    credentials = {'alone': record_people(env, site, [Alone(env, 'alone')]),
                   'cluster': record_people(env, site, stored.form_cluster(env).nodes)}
    facts = {**stored.record(env, script.REQUESTS), 'people': credentials, 'created': secured}
    with open(env.path('facts.json'), 'w', encoding='utf-8') as file:
        json.dump(facts, file, ensure_ascii=False)
    with tarfile.open(f'{folder}/data.tar.gz', 'w:gz') as archive:
        for name in ('facts.json', 'backup.db', 'alone', 'node1', 'node2', 'node3', *FILES):
            archive.add(env.path(name), name, filter=of_nobody)


def of_nobody(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = ''
    return member


def main() -> int:
    if len(sys.argv) != 3:
        print((__doc__ or '').strip(), file=sys.stderr)
        return 2
    binary, folder = os.path.abspath(sys.argv[1]), os.path.join(RELEASES, sys.argv[2])
    if os.path.exists(folder):
        print(f'{folder} already exists; a release is recorded only once', file=sys.stderr)
        return 1
    os.makedirs(folder)
    try:
        for step in (record_requests, record_commands, record_data):
            env = harness.Environment('record', binary)
            try:
                step(env, folder)
            except BaseException:
                env.print_logs(print)
                raise
            finally:
                env.end_processes()
                env.remove()
    except BaseException:
        shutil.rmtree(folder)
        raise
    with open(f'{folder}/corrected.json', 'w', encoding='utf-8') as file:
        file.write(json.dumps({part: {} for part in PARTS}, indent=1) + '\n')
    print(f'recorded {sys.argv[2]} in {folder}')
    return 0


if __name__ == '__main__':
    sys.exit(main())
