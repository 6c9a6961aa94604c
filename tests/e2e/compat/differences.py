"""Compares a recorded response with the current one. Only additions are allowed."""
import csv
import io
import json
import re
from typing import Any, Dict, Iterable, Iterator, List, NamedTuple

# The maximum length of a value that is quoted in a message.
TEXT_MAX = 160
# The sections of corrected.json. Only the previous release has those about programs.
DATA_PARTS = ('server', 'backup', 'cluster', 'log')
PARTS = ('allowed', 'requests', 'commands', *DATA_PARTS)


class Difference(NamedTuple):
    # The location of the difference, such as "GET /networks (7): [0].cidr". corrected.json uses it
    # as a key.
    place: str
    what: str

    def __str__(self) -> str:
        return f'{self.place} {self.what}'


def short(value: Any) -> str:
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= TEXT_MAX else text[:TEXT_MAX - 1] + '…'


def differences(old: Any, new: Any, place: str = '') -> Iterator[Difference]:
    """Yields the incompatible differences between two JSON values. An object may gain fields, but a
    list must keep its elements and a value must not change."""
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
    """Yields the incompatible differences between two texts. Each old line must remain, in order
    and with all its words. New lines may come between the old ones."""
    lines = iter(new.splitlines())
    for line in old.splitlines():
        words = line.split()
        if words and not any(has_words_of(other, words) for other in lines):
            yield Difference(place, f'lacks the line {short(line)}: {short(new)}')
            return


# ---- values that differ from one run to the next ----
VARYING = (
    (re.compile(r'\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z'), 'TIME'),
    (re.compile(r'\b\d{4}-\d\d-\d\d \d\d:\d\d(?::\d\d)?'), 'TIME'),
    (re.compile(r'\b\d{4}-\d\d-\d\d\b'), 'DATE'),
    (re.compile(r'\bipam_\w{20,}'), 'SECRET'),
    (re.compile(r'\b[0-9a-f]{64}\b'), 'HASH'),
    (re.compile(r'\b[0-9a-f]{16}\b'), 'DIGEST'),
    (re.compile(r'(\bSOA \S+ \S+ )\d+'), r'\1SERIAL'),
    (re.compile(r'(?<=\d)@\d+/\d+(?:\+\d+)?'), '@STAMP'),
    (re.compile(r'\bSize: \d+'), 'Size: N'),
    # The default gap of a restore grows with the age of the backup.
    (re.compile(r'\bskip ahead by 1\d{7}\b'), 'skip ahead by GAP'),
    # A newer version may add entries to the audit log or to the Raft log.
    (re.compile(r'\baudit-\d+'), 'audit-N'),
    (re.compile(r'(?i)(\brevision:? +)\d+'), r'\1N'),
)


def without_varying(text: str) -> str:
    for pattern, name in VARYING:
        text = pattern.sub(name, text)
    return text


# ---- intentional differences ----
def judge(found: Iterable[Difference], corrected: Dict[str, str]) -> List[str]:
    """Returns a message for each unexpected difference and for each unused entry of `corrected`.

    `corrected` maps the location of each intentional difference to its reason. An unused entry must
    be removed, because it would hide a future incompatibility at that location.
    """
    unused = dict(corrected)
    broken = []
    for difference in found:
        unused.pop(difference.place, None)
        if difference.place not in corrected:
            broken.append(str(difference))
    return broken + [f'{place} is in corrected.json, and differs no more: take it out'
                     for place in unused]
