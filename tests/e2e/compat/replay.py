"""Replays requests and command lines, and records the output that clients may rely on."""
import getpass
import json
import re
from typing import Any, Dict, Iterator, List

from compat.differences import (Difference, differences, text_differences, value_of,
                                without_varying)
from compat.script import Request

Answer = Dict[str, Any]

HEADERS = ('content-type', 'location', 'link', 'allow', 'retry-after', 'idempotent-replayed',
           'www-authenticate', 'content-disposition')
# These values are revisions, which a newer version may count differently.
HEADERS_THAT_VARY = ('etag', 'x-ipam-revision')
CURSOR = re.compile(r'cursor=[^&>]+')
# These fields describe the process and not its data.
PROCESS = re.compile(r'"(version|uptime)":"[^"]*"')
KINDS = {'application/json': 'json', 'application/problem+json': 'json', 'text/csv': 'csv',
         'application/x-ndjson': 'ndjson'}
# The text of an error may change, but its type, codes and reason may not.
PROBLEM_TEXTS = ('title', 'detail', 'error')


def read(text: str, kind: str) -> Answer:
    """Returns {kind: parsed value}. Text that is meant for people remains a string."""
    text = PROCESS.sub(r'"\1":"VARIES"', without_varying(text))
    return {kind: value_of(text, kind)} if kind != 'text' else {'text': text}


class Conversation:
    """Sends a sequence of requests to one server."""

    def __init__(self, client: Any) -> None:
        self.client = client
        self.latest = {'<etag>': '', '<revision>': ''}

    def filled_in(self, text: str) -> str:
        for name, value in self.latest.items():
            text = text.replace(name, value)
        return text

    def request(self, asked: Request) -> Any:
        """Sends the request and returns the harness's Response object."""
        line, body, headers = asked
        method, path = self.filled_in(line).split(' ', 1)
        sent = body.encode() if isinstance(body, str) else body
        root = self.client.root
        self.client.root = '' if path.startswith('/api/') else root
        try:
            response = self.client.request(method, path, sent, {
                name: self.filled_in(value) for name, value in headers.items()})
        finally:
            self.client.root = root
        self.latest['<etag>'] = response.headers.get('etag', self.latest['<etag>'])
        self.latest['<revision>'] = response.headers.get('x-ipam-revision',
                                                         self.latest['<revision>'])
        return response

    def answer(self, asked: Request) -> Answer:
        response = self.request(asked)
        headers = {name: CURSOR.sub('cursor=VARIES', response.headers[name])
                   for name in HEADERS if name in response.headers}
        headers.update({name: 'VARIES' for name in HEADERS_THAT_VARY if name in response.headers})
        answer = {'status': response.status, 'headers': headers}
        if response.body:
            kind = KINDS.get(headers.get('content-type', '').split(';')[0], 'text')
            answer.update(read(response.body.decode(), kind))
        if response.status >= 400 and 'json' in answer:
            answer['json'].update({name: 'for people' for name in PROBLEM_TEXTS
                                   if name in answer['json']})
        return answer


def run_command(env: Any, line: str) -> Answer:
    """Runs a command line, and returns its exit code and its standard output. Error messages are
    left out, because scripts must not rely on them."""
    done = env.run(['bash', '-c', line], expect=None)
    words = line.split()
    kind = next((word for word in ('json', 'csv') if word in words), 'text')
    answer: Answer = {'exit_code': done.returncode}
    if done.stdout:
        # The audit log contains the name of the local user, which differs between machines.
        account = re.compile(rf'\b{re.escape(getpass.getuser())}\b')
        answer.update(read(account.sub('ACCOUNT', done.stdout), kind))
    return answer


def answer_differences(old: Answer, new: Answer, place: str) -> Iterator[Difference]:
    if 'text' in old and 'text' in new:
        yield from text_differences(old['text'], new['text'], place)
        old = {name: value for name, value in old.items() if name != 'text'}
    yield from differences(old, new, place)


def metric_names(text: str) -> List[str]:
    """Returns the name and the label names of each series, which is what dashboards rely on."""
    series = re.findall(r'^(\w+)(?:\{(.*)\})? \S+$', text, re.M)
    return sorted({' '.join([name, *re.findall(r'(\w+)="', labels)]) for name, labels in series})


def program_of(env: Any) -> Dict[str, Any]:
    """Returns the commands, options and settings that the binary itself describes, by name."""
    commands = json.loads(env.ipam('man', '--output', 'json').stdout)
    settings = json.loads(env.ipam('server', '--explain-config', '--output', 'json').stdout)

    def options(rows: List[Dict[str, Any]]) -> Dict[str, Any]:
        return {row['name']: {'short_name': row['short_name'],
                              'takes_value': bool(row['value_name'])} for row in rows}
    return {
        'commands': {row['words']: {'options': options(row['options']),
                                    'needs': sum(not part['optional']
                                                 for part in row['positionals'])}
                     for row in commands['commands']},
        'global_options': options(commands['global_options']),
        'settings': {row['option']: {name: row.get(name) for name in
                                     ('variable', 'file_key', 'default', 'minimum', 'maximum')}
                     for row in settings['settings']}}
