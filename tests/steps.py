"""Runs the steps of run_all.py. Each step is a command whose output goes to a log. This module
prints the result of each step, advice after a failure, and a final summary of the durations."""
import concurrent.futures
import contextlib
import os
import re
import shlex
import subprocess
import sys
import threading
import time
from typing import Callable, Iterator, NamedTuple

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
LOGS = os.path.join(ROOT, 'build-logs')
JOBS = os.cpu_count() or 1
STEP_SECONDS_MAX = 2700
TAIL_LINES = 40

SANITIZER_OPTIONS = {
    'ASAN_OPTIONS': 'detect_stack_use_after_return=1:strict_string_checks=1',
    'UBSAN_OPTIONS': 'halt_on_error=1:print_stacktrace=1',
    'TSAN_OPTIONS': 'halt_on_error=1:second_deadlock_stack=1',
}
# Enables huge pages for the background runs of clang and clang-tidy. This makes clang about a
# seventh faster.
HUGE_PAGES = {'GLIBC_TUNABLES': 'glibc.malloc.hugetlb=1'}


def say(line: str) -> None:
    # One write keeps the line whole while other threads print.
    print(f'{line}\n', end='', flush=True)


def shell(command: list[str]) -> str:
    return ' '.join(shlex.quote(word) for word in command)


class Ended(NamedTuple):
    ok: bool
    seconds: float
    output: str


class Step(NamedTuple):
    name: str
    command: list[str]
    # A function that returns the failure message for the finished command, or an empty string if it
    # succeeded.
    complaint: Callable[[Ended], str] = lambda ended: '' if ended.ok else 'it failed'


def execute(name: str, command: list[str], env: dict[str, str] | None = None) -> Ended:
    """Runs the command and returns its result. The output is also written to a file in
    build-logs/."""
    os.makedirs(LOGS, exist_ok=True)
    path = os.path.join(LOGS, re.sub(r'[^\w.-]+', '_', name) + '.log')
    started = time.monotonic()
    with open(path, 'wb') as log:
        try:
            code = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, stdout=log,
                                  stderr=subprocess.STDOUT, timeout=STEP_SECONDS_MAX,
                                  env={**os.environ, **SANITIZER_OPTIONS, **(env or {})}).returncode
        except subprocess.TimeoutExpired:
            log.write(f'\nstopped after {STEP_SECONDS_MAX} s\n'.encode())
            code = -1
    with open(path, encoding='utf-8', errors='replace') as written:
        return Ended(code == 0, time.monotonic() - started, written.read())


# The prefix for background commands. Their low priority lets them use only the CPU time that the
# tests leave idle.
IN_BACKGROUND = ['nice', '-n', '19']


class Run:
    """Records which steps have passed and failed, and how long each part took."""

    def __init__(self, only: str | None) -> None:
        self.only = re.compile(only) if only else None
        self.passed = 0
        self.failed: list[str] = []
        self.parts: list[tuple[str, float]] = []
        self._explanations: list[str] = []
        self._lock = threading.Lock()

    def wants(self, name: str) -> bool:
        return self.only is None or self.only.search(name) is not None

    @contextlib.contextmanager
    def part(self, name: str) -> Iterator[None]:
        started = time.monotonic()
        yield
        self.parts.append((name, time.monotonic() - started))

    def explain(self, line: str) -> None:
        """Prints a line about a failure. The first such lines are repeated in the summary, because
        only the end of a long output may be kept."""
        say(line)
        self._explanations.append(line)

    def record(self, name: str, ok: bool, seconds: float, log: str = '', replay: str = '') -> None:
        with self._lock:
            say(f'== {name} … {"ok" if ok else "FAILED"} ({seconds:.0f} s)')
            if ok:
                self.passed += 1
                return
            self.failed.append(name)
            for line in log.rstrip().split('\n')[-TAIL_LINES:]:
                self.explain(f'   | {line}')
            if replay:
                self.explain(f'   again: {replay}')

    def step(self, step: Step, in_background: bool = False) -> None:
        ended = execute(step.name, [*(IN_BACKGROUND if in_background else []), *step.command],
                        HUGE_PAGES if in_background else None)
        if ended.ok and ended.output.startswith('skipped: '):
            say(f'== {step.name} … {ended.output.strip()} ({ended.seconds:.0f} s)')
            return
        complaint = step.complaint(ended)
        self.record(step.name, not complaint, ended.seconds, f'{ended.output}\n{complaint}',
                    shell(step.command))

    def side_by_side(self, steps: list[Step], jobs: int = JOBS,
                     in_background: bool = False) -> None:
        """Runs independent steps that each use one core."""
        with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
            list(pool.map(lambda step: self.step(step, in_background),
                          [step for step in steps if self.wants(step.name)]))

    def build(self, name: str, command: list[str], in_background: bool = False) -> bool:
        """Runs a build. On a terminal, ninja's progress is shown, because the build takes
        minutes."""
        say(f'== {name} …')
        if in_background:
            ended = execute(name, [*IN_BACKGROUND, *command], HUGE_PAGES)
        elif sys.stdout.isatty():
            started = time.monotonic()
            ok = subprocess.run(command, cwd=ROOT).returncode == 0
            ended = Ended(ok, time.monotonic() - started, '(see above)')
        else:
            ended = execute(name, command)
        self.record(name, ended.ok, ended.seconds, ended.output, shell(command))
        return ended.ok

    def end(self, started: float) -> int:
        """Prints the summary and returns the exit code."""
        say('seconds  part')
        for name, seconds in self.parts:
            say(f'{seconds:7.0f}  {name}')
        say(f'{time.monotonic() - started:7.0f}  all; logs in {os.path.relpath(LOGS, ROOT)}')
        if self.failed:
            say('\n'.join(self._explanations[:2 * TAIL_LINES]))
            say('failed: ' + ', '.join(self.failed))
        say(f'{self.passed} passed, {len(self.failed)} failed')
        return 1 if self.failed or not self.passed else 0
