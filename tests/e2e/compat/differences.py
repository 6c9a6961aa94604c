"""Compares a recorded response with the current one. Only additions are allowed."""
import csv
import io
import json
import re
from typing import Any, Dict, Iterable, Iterator, List, NamedTuple

TEXT_MAX = 160  # the longest value that a message shows


class Difference(NamedTuple):
    place: str  # Corrections refer to this, as in "GET /networks (7): [0].cidr".
    what: str

    def __str__(self) -> str:
        return f'{self.place} {self.what}'


def short(value: Any) -> str:
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= TEXT_MAX else text[:TEXT_MAX - 1] + '…'


def differences(old: Any, new: Any, place: str = '') -> Iterator[Difference]:
    """An object may gain fields. A list must keep its elements, and a value must not change."""
    if isinstance(old, dict) and isinstance(new, dict):
        for name, value in old.items():
            if name in new:
                yield from differences(value, new[name], f'{place}.{name}')
            else:
                yield Difference(f'{place}.{name}', 'is gone')
    elif isinstance(old, list) and isinstance(new, list):
        if len(old) != len(new):
            yield Difference(place, f'has {len(new)} elements, not {len(old)}: {short(new)}')
            return
        for index, (one, other) in enumerate(zip(old, new)):
            yield from differences(one, other, f'{place}[{index}]')
    elif type(old) is not type(new) or old != new:
        yield Difference(place, f'is {short(new)}, not {short(old)}')


# ---- texts ----
def value_of(text: str, kind: str) -> Any:
    """Returns the data that a program would parse from JSON, NDJSON or CSV text."""
    if kind == 'json':
        return json.loads(text)
    if kind == 'ndjson':
        return [json.loads(line) for line in text.splitlines()]
    return list(csv.DictReader(io.StringIO(text)))


def has_words_of(line: str, words: List[str]) -> bool:
    """Checks that the line has all words in order. New columns may come between them."""
    rest = iter(line.split())
    return all(word in rest for word in words)


def text_differences(old: str, new: str, place: str) -> Iterator[Difference]:
    """Each old line must remain, in order and with all its words. New lines may come between
    them."""
    lines = iter(new.splitlines())
    for line in old.splitlines():
        words = line.split()
        if words and not any(has_words_of(other, words) for other in lines):
            yield Difference(place, f'lacks the line {short(line)}: {short(new)}')
            return


# ---- what differs from one run to the next ----
VARYING = (
    (re.compile(r'\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z'), 'TIME'),
    (re.compile(r'\b\d{4}-\d\d-\d\d \d\d:\d\d(?::\d\d)?'), 'TIME'),
    (re.compile(r'\b\d{4}-\d\d-\d\d\b'), 'DATE'),
    (re.compile(r'\bipam_\w{20,}'), 'SECRET'),
    (re.compile(r'\b[0-9a-f]{64}\b'), 'HASH'),
    (re.compile(r'\b[0-9a-f]{16}\b'), 'DIGEST'),
    (re.compile(r'(\bSOA \S+ \S+ )\d+'), r'\1SERIAL'),
    (re.compile(r'\bSize: \d+'), 'Size: N'),
    # A newer version may add entries to the audit log or to the Raft log.
    (re.compile(r'\baudit-\d+'), 'audit-N'),
    (re.compile(r'(?i)(\brevision:? +)\d+'), r'\1N'),
)


def without_varying(text: str) -> str:
    for pattern, name in VARYING:
        text = pattern.sub(name, text)
    return text


# ---- what was corrected on purpose ----
def judge(found: Iterable[Difference], corrected: Dict[str, str]) -> List[str]:
    """Returns the broken promises and the corrections that are no longer needed.

    `corrected` has the reason for each place that differs on purpose. One that no longer differs
    would hide the next break there, so it has to go.
    """
    unused = dict(corrected)
    broken = []
    for difference in found:
        unused.pop(difference.place, None)
        if difference.place not in corrected:
            broken.append(str(difference))
    return broken + [f'{place} is in corrected.json, and differs no more: take it out'
                     for place in unused]
