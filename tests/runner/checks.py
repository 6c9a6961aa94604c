"""Defines a check, which is a command with the conditions under which it runs and passes."""
import dataclasses
import os
from typing import Iterable

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
LOGS = 'build-logs'
CORES = len(os.sched_getaffinity(0))


@dataclasses.dataclass(frozen=True)
class Check:
    name: str
    # Bash runs this command in the root of the repository.
    command: str
    # These checks must have passed first. Selecting this check also selects them.
    after: tuple['Check', ...] = ()
    # A check starts when this many cores are free, so one with 0 never waits for others.
    cores: int = 1
    # Background checks run one at a time, on the processor time that the others leave idle.
    in_background: bool = False
    # Nothing runs beside a check that measures.
    is_alone: bool = False
    # A suite prints a line for each of its tests, as `meson test` and tests/e2e/run.py do.
    is_suite: bool = False
    # A canary passes only if its command fails and prints a match for this regular expression.
    must_fail_with: str = ''
    # This limit only ends a command that hangs.
    seconds_max: float = 3600


def with_prerequisites(checks: Iterable[Check]) -> list[Check]:
    """Returns each check once, preceded by those that it needs."""
    return list(dict.fromkeys(one for check in checks
                              for one in (*with_prerequisites(check.after), check)))
