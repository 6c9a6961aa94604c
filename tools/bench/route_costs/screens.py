"""Repeats the recorded requests of the web UI, and bounds the processor time of each."""
import collections
import re
import statistics
from collections.abc import Iterator
from urllib.parse import parse_qsl, unquote, urlencode

from harness.tokens import Caller
from installation import Example, Installation
from recording import VISITS, Recorded, record, unvisited

SCREEN_SECONDS_MAX = 0.1
# A screen may send a request for each of its rows. Only the first few of them are repeated.
ALIKE_MAX = 2
# These parameters come from an earlier response, and would not fit another example.
DERIVED = {'cursor', 'from', 'first', 'revision'}


def varied(path: str, recorded: Example, wanted: Example) -> str:
    """Replaces the values of one example with those of another."""
    route, _, query = path.partition('?')
    pairs = parse_qsl(query)
    if DERIVED & dict(pairs).keys():
        return path
    others = {recorded[word]: wanted[word] for word in recorded if word != 'revision'}

    def replaced(text: str, separator: str) -> str:
        return separator.join(others.get(part, part) for part in text.split(separator))
    query = urlencode([(name, replaced(value, '=')) for name, value in pairs])
    return f'{replaced(route, "/")}?{query}'.removesuffix('?')


def distinct(requests: list[Recorded]) -> Iterator[Recorded]:
    seen = set()
    alike: collections.Counter[tuple[str, str]] = collections.Counter()
    for request in requests:
        kind = request.visit, re.sub(r'\d+', '', request.path)
        if (request.path, request.body) not in seen and alike[kind] < ALIKE_MAX:
            seen.add((request.path, request.body))
            alike[kind] += 1
            yield request


def judge(server: Installation, caller: Caller, request: Recorded, examples: list[Example],
          seconds_max: float) -> tuple[float, str]:
    """Returns the median processor time and a verdict, which is in capitals for a failure.

    The browser's own example comes last, and is needed only if the other two disagree.
    """
    samples = []
    for example in reversed(examples):
        server.write(example)
        seconds, response = server.measure(caller, varied(request.path, examples[0], example),
                                           request.method, request.body)
        if response.status == 403 or response.reason() == 'VRF_NOT_FOUND':
            return seconds, 'refused'
        if response.status != request.status or response.status == 401 or response.status >= 500:
            return seconds, f'HTTP {response.status}'
        samples.append(seconds)
        if len(samples) > 1 and not min(samples) <= seconds_max < max(samples):
            break
    median = statistics.median(samples)
    return median, 'SLOW' if median > seconds_max else 'ok'


def check_screens(server: Installation, only: str, seconds_max: float) -> Iterator[str]:
    """Prints a line for each request and caller, and yields the failures."""
    for view in sorted(unvisited(VISITS)):
        yield f'NO VISIT: recording.py has none for the screen {view}'
    if not {'vlans', 'history'} <= unvisited([]):
        yield 'CANARY: a screen without a visit was not noticed'
    visits = [visit for visit in VISITS if re.search(only, visit)]
    main_vrf, other_vrf = server.largest_vrfs()
    tokens = {'admin': server.new_token('screens-admin', 'admin'),
              'team': server.new_token('screens-team', 'editor', vrfs=[main_vrf]),
              'guest': server.new_token('screens-guest', 'viewer', vrfs=[other_vrf])}
    print('      ms  verdict  caller  request (visit)')
    # The team repeats the requests of the admin, which saves a third tour in the browser.
    for vrf, names in ((main_vrf, ['admin', 'team']), (other_vrf, ['guest'])):
        examples = server.examples(vrf)
        requests = record(server.env, server.port, tokens[names[0]], examples[0], visits)
        for visit in sorted({*visits} - {request.visit for request in requests}):
            yield f'NO REQUEST: the browser of the {names[0]} sent none at {visit}'
        for name in names:
            caller = server.caller(tokens[name])
            for request in distinct(requests):
                seconds, verdict = judge(server, caller, request, examples, seconds_max)
                line = (f'{seconds * 1e3:8.1f}  {verdict:8} {name:7} {request.method} '
                        f'{unquote(request.path)} ({request.visit})')
                print(line, flush=True)
                if verdict.isupper():
                    yield line
