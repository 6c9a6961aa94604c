"""Gives the same random exports, edits and imports to the previous release and to this binary."""
import collections
import csv
import io
import itertools
import json
import random
from typing import Any, Callable, Iterator, NamedTuple, Optional

from harness import Client, Environment, check, free_port, test, wait_until
from harness.releases import released_program

SEQUENCES = 15
IMPORTS = 6
FIELDS = ('rack --for allocation',
          'stage --for network,allocation --choices prod,test --required --default test')
HOST_CELLS = {'hostname': ('db', 'web'), 'name': ('Old printer', 'New camera'),
              'description': ('alpha', 'beta'), 'owner': ('ops', 'dev'),
              'metadata.rack': ('a', 'b'), 'metadata.stage': ('prod', 'test', 'invalid')}
NETWORK_CELLS = {'description': ('office', 'lab'), 'gateway': ('{}.253', '{}.254'),
                 'quarantine_seconds': ('0', '3600'), 'metadata.tenant': ('Shop', 'Research'),
                 'metadata.stage': ('prod', 'test')}
Rows = list[dict[str, str]]


class Message(NamedTuple):
    position: int
    reason: str
    detail: str


class Result(NamedTuple):
    step: str
    is_strict: bool
    exit_code: int
    messages: list[Message]
    plan: Rows


# The intended differences from the previous release: the side that has the extra message, its
# reason, and a part of its text. Empty this table when you record a release.
INTENDED: dict[str, list[tuple[str, str, str]]] = {}


class Installation:
    """A server and the CLI of the same binary."""

    def __init__(self, env: Environment, program: str, has_tokens: bool, has_fields: bool) -> None:
        self.env, self.program, self.client = env, program, Client(free_port())
        name = f'server-{len(env.processes)}'
        self.tokens = [json.loads(env.run([program, 'token', 'create', user, '--role', 'admin',
                                           '--db', name, '--output', 'json']).stdout)['secret']
                       if has_tokens else '' for user in ('first', 'second')]
        self.token = self.tokens[0]
        env.start(name, [program, 'server', '--host', '127.0.0.1', '--port', str(self.client.port),
                         '--db', name, '--auth', 'required' if has_tokens else 'off'])
        wait_until('the server is healthy', lambda: self.send('GET', '/health').status == 200)
        for field in FIELDS if has_fields else ():
            self.run('field', 'add', *field.split(), expect=0)

    def send(self, method: str, path: str, body: Optional[bytes] = None) -> Any:
        return self.client.request(method, path, body,
                                   {'Authorization': f'Bearer {self.token}'} if self.token else {})

    def run(self, *words: str, expect: Optional[int] = None) -> int:
        return int(self.env.run(
            [self.program, *words, '--server', f'http://127.0.0.1:{self.client.port}',
             *(('--token', self.token) if self.token else ())], expect=expect).returncode)

    def export(self, subnet: str) -> Rows:
        text = self.send('GET', '/export?format=csv').body.decode()
        return [row for row in csv.DictReader(io.StringIO(text)) if row['cidr'] == f'{subnet}.0/24']

    def load(self, subnet: str, rows: Rows, mode: str, is_strict: bool, clears: bool) -> Result:
        text = io.StringIO()
        writer = csv.DictWriter(text, list(dict.fromkeys(itertools.chain(*rows))))
        writer.writeheader()
        writer.writerows(rows)
        with open(self.env.path('rows.csv'), 'w', encoding='utf-8') as file:
            file.write(text.getvalue())
        # The CLI prints no reasons if it fails, so they come from dry runs.
        messages = []
        for strict in {False, is_strict}:
            query = f'on_conflict={mode}&strict={strict}&clear_empty={clears}'.lower()
            report = self.send('POST', f'/import?format=csv&dry_run=true&{query}',
                               text.getvalue().encode()).json()
            messages += [Message(one['position'], one.get('reason', report.get('reason', '')),
                                 one['detail'])
                         for name in ('warnings', 'refused', 'errors')
                         for one in report.get(name, ())]
        options = ['--on-conflict', mode] + ['--strict'] * is_strict + ['--clear-empty'] * clears
        code = self.run('import', 'rows.csv', *options)
        plan = [{name: cell for name, cell in row.items()
                 if cell and name != 'revision' and not name.startswith('metadata.')}
                for row in self.export(subnet)]
        return Result(f'{" ".join(options)} of\n{text.getvalue()}', is_strict, code, messages, plan)


def edited(rows: Rows, subnet: str, dice: random.Random) -> Rows:
    rows = [dict(row) for row in rows]
    for _ in range(dice.randint(1, 3)):
        row = dice.choice(rows)
        name, values = dice.choice(list((HOST_CELLS if row.get('ip') else NETWORK_CELLS).items()))
        value = dice.choice((*values, '')).format(subnet)
        if dice.random() < 0.5 and name.startswith('metadata.') and 'metadata' in row:
            row['metadata'] = json.dumps({**json.loads(row['metadata'] or '{}'),
                                          name.partition('.')[2]: value})
        else:
            row[name] = value
    return rows


def sequence(site: Installation, subnet: str, seed: str) -> Iterator[Result]:
    """Imports a handwritten sheet, and then edited or earlier versions of it and of exports."""
    dice = random.Random(seed)

    def some_of(cells: dict[str, tuple[str, ...]]) -> dict[str, str]:
        return {name: dice.choice(values[:2]).format(subnet) for name, values in cells.items()
                if dice.random() < 0.7}
    sheet = [{'cidr': f'{subnet}.0/24', **some_of(NETWORK_CELLS)},
             *({'ip': f'{subnet}.{host}', **some_of(HOST_CELLS)} for host in (1, 5))]
    site.token = site.tokens[0]
    yield site.load(subnet, sheet, 'fail', dice.random() < 0.2, False)
    original = sheet
    for _ in range(IMPORTS):
        site.token = site.tokens[dice.random() < 0.15]
        is_new = dice.random() < 0.4
        if is_new:
            original = dice.choice([sheet] + 2 * [site.export(subnet) or sheet])
        if dice.random() < 0.15:
            site.run(*dice.choice((('allocation', 'edit', f'{subnet}.1', '-d', 'direct'),
                                   ('network', 'edit', f'{subnet}.0/24', '-d', 'direct'),
                                   ('release', f'{subnet}.5'))))
        rows = edited(original, subnet, dice) if is_new or dice.random() < 0.6 else original
        if dice.random() < 0.15 and 'revision' in rows[0]:
            rows = [{**row, 'revision': ''} for row in rows]
        mode = dice.choices(('update', 'skip', 'fail'), (16, 3, 1))[0]
        yield site.load(subnet, rows, mode, dice.random() < 0.5,
                        mode == 'update' and dice.random() < 0.5)


def unintended(old: Result, new: Result, note_intended: Callable[[str], None]) -> Iterator[str]:
    may_fail_alone = set()
    for side, own, other in (('old', old, new), ('new', new, old)):
        shared = {message[:2] for message in other.messages}
        for message in sorted(one for one in set(own.messages) if one[:2] not in shared):
            causes = [cause for cause, marks in INTENDED.items() for mark in marks
                      if mark[:2] == (side, message.reason) and mark[2] in message.detail]
            if not causes:
                yield f'only the {side} binary reports {message}'
                continue
            note_intended(causes[0])
            if message.reason and own.is_strict:
                may_fail_alone.add(side)
    if old.exit_code == new.exit_code:
        if old.plan != new.plan:
            yield f'the address plan is {new.plan}, not {old.plan}'
    elif {(1, 0): 'old', (0, 1): 'new'}.get((old.exit_code, new.exit_code)) not in may_fail_alone:
        yield f'the exit code is {new.exit_code}, not {old.exit_code}'


@test(seconds_max=600)
def import_sequences_match_the_previous_release(env: Environment) -> None:
    previous = released_program(env)
    intended: list[str] = []
    faults, codes = [], []
    for has_tokens, has_fields in itertools.product((False, True), repeat=2):
        sites = [Installation(env, program, has_tokens, has_fields)
                 for program in (previous, env.binary)]
        for number in range(SEQUENCES):
            name = f'--seed {env.seed}, sequence {number}, {has_tokens=}, {has_fields=}'
            for old, new in zip(*(sequence(site, f'10.0.{number}', name) for site in sites)):
                codes.append(new.exit_code)
                if found := list(unintended(old, new, intended.append)):
                    faults.append(f'{name}: import {new.step}' + '\n'.join(found))
                if old.plan != new.plan:
                    break
    check(not faults, f'{len(faults)} of {len(codes)} imports differ:\n\n' + '\n\n'.join(faults))
    check(0 < codes.count(1) < codes.count(0), f'the exit codes are not varied: {codes}')
    env.notes.append(f'{len(codes)} imports; intended: {dict(collections.Counter(intended))}')
