#!/usr/bin/env python3
"""Checks that the functions and tests in the tables of Raft's rules (raft/design.md) exist.

Each name is the text of a link to the file that must define it. The script first tests itself on
known mistakes (canaries), and then prints one line for each name that is missing.
"""
import pathlib
import re
import sys
from typing import Callable, Iterator

from test_style import ROOT

DOCUMENT = pathlib.Path(ROOT, 'raft/design.md')
SECTION = '\n## From the paper to the code\n'
LINK = re.compile(r'\[`?([^]`]+)`?\]\(([^)]+)\)')


def defines_function(path: pathlib.Path, name: str) -> bool:
    """The type of one parameter selects an overload, as in `RaftCore::handle(Heartbeat)`."""
    function, _, overload = name.removesuffix(')').partition('(')
    parameter = rf'[^)]*\b{re.escape(overload)}\b' if overload else ''
    definition = rf'^(?:\w[^(\n]* )?{re.escape(function)}\({parameter}'
    return re.search(definition, path.read_text(), re.M) is not None


def defines_test(path: pathlib.Path, name: str) -> bool:
    """A scenario is named like its file. A test case may add its sources in parentheses."""
    if path.suffix == '.txt':
        return path.name == name
    case = rf'^TEST_CASE\w*\((?:\w+, )?"{re.escape(name)}(?: \([^"]*\))?"'
    return re.search(case, path.read_text(), re.M) is not None


def missing_in(cell: str, kind: str, defines: Callable[[pathlib.Path, str], bool]) -> Iterator[str]:
    if not LINK.search(cell) or LINK.sub('', cell).strip(' ,;'):
        yield f'the cell "{cell}" must consist of links to {kind}s'
    for name, target in LINK.findall(cell):
        path = DOCUMENT.parent / target
        if not path.is_file() or not defines(path, name):
            yield f'{target} has no {kind} "{name}"'


def mistakes_of(row: str) -> list[str]:
    _, functions, tests = row.strip('| ').split(' | ')
    return [*missing_in(functions, 'function', defines_function),
            *missing_in(tests, 'test', defines_test)]


FUNCTION = '[`RaftCore::handle(RequestVote)`](../raft/core/election.cpp)'
TEST = '[a restarted node remembers its vote](../tests/unit/raft_core/core_test.cpp)'
CANARIES = [
    (FUNCTION, TEST, 0),
    (FUNCTION.replace('RequestVote', 'Heartbeat'), TEST, 1),
    ('[`has_quorum`](../raft/core/election.cpp)', TEST, 1),  # The file only calls it.
    (FUNCTION, TEST.replace(' its vote', ''), 1),
    ('`RaftCore::step`', TEST, 1),
]


def main() -> int:
    broken = [f'canary {function} {test}' for function, test, expected in CANARIES
              if len(mistakes_of(f'| A rule | {function} | {test} |')) != expected]
    section = DOCUMENT.read_text().partition(SECTION)[2].partition('\n## ')[0]
    rows = [line for line in section.splitlines()
            if line.startswith('| ') and not line.endswith('| Function | Test |')]
    found = [f'raft/design.md: {mistake}' for row in rows for mistake in mistakes_of(row)]
    for line in broken + found:
        print(line)
    print(f'{len(CANARIES)} canaries, {len(broken)} broken; '
          f'{len(found)} missing names in {len(rows)} rules')
    return 1 if broken or found or not rows else 0


if __name__ == '__main__':
    sys.exit(main())
