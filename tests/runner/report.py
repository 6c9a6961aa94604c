"""Prints and counts the results, and ends a run with its summary."""
import contextlib
import sys
import time
from typing import Iterator

REPEATED_LINES_MAX = 120


def say(text: str) -> None:
    # One write keeps the text together while other threads print.
    erase_progress = '\x1b[K' if sys.stdout.isatty() else ''
    print(f'{erase_progress}{text}\n', end='', flush=True)


class Report:
    """The results of a run. If `allowed_skips` is not None, any other skip is a failure."""

    def __init__(self, allowed_skips: dict[str, str] | None) -> None:
        self.allowed_skips = allowed_skips
        self.results: dict[str, list[str]] = {'ok': [], 'skipped': [], 'FAILED': []}
        self.durations: list[tuple[str, float, float]] = []
        self.explanations: list[str] = []

    def result(self, name: str, outcome: str, seconds: float, note: str = '') -> None:
        if outcome == 'skipped' and self.allowed_skips is not None:
            if name in self.allowed_skips:
                note = f'{note}. {self.allowed_skips[name]}'
            else:
                outcome, note = 'FAILED', f'{note}. tests/runner/skips.py does not allow this skip.'
        note = f': {note}' if note else ''
        self.results[outcome].append(name + note)
        say(f'== {name} … {outcome} ({seconds:.0f} s){note}')

    def progress(self, text: str) -> None:
        if sys.stdout.isatty():
            print(f'\x1b[K{text}\r', end='', flush=True)

    def explain(self, lines: list[str]) -> None:
        """Prints the details of a failure. The summary repeats the first of them, because a CI
        system may keep only the end of the output."""
        lines = [f'   | {line}' for line in lines]
        self.explanations += lines
        say('\n'.join(lines))

    def duration(self, name: str, seconds: float, processor_seconds: float) -> None:
        self.durations.append((f'  {name}', seconds, processor_seconds))

    @contextlib.contextmanager
    def part(self, name: str) -> Iterator[None]:
        started, first = time.monotonic(), len(self.durations)
        yield
        self.durations.append((f'total of {name}', time.monotonic() - started,
                               sum(used for _, _, used in self.durations[first:])))

    def end(self, advice: str = '') -> int:
        """Prints the summary and returns the exit code."""
        if self.durations:
            say('elapsed s  processor s')
        for name, seconds, processor_seconds in self.durations:
            say(f'{seconds:9.0f}  {processor_seconds:11.0f}  {name}')
        for line in self.explanations[:REPEATED_LINES_MAX]:
            say(line)
        for outcome in ('skipped', 'FAILED'):
            for text in self.results[outcome]:
                say(f'{outcome}: {text}')
        if advice:
            say(advice)
        passed, skipped, failed = map(len, self.results.values())
        say(f'{passed} passed, {failed} failed' + (f', {skipped} skipped' if skipped else ''))
        return 1 if failed or not passed else 0
