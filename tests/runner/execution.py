"""Runs the command of one check, keeps its log and reports its results."""
import contextlib
import os
import re
import signal
import subprocess
import threading
import time

from checks import LOGS, Check
from report import Report

TAIL_LINES = 40
VARIABLES = {
    # The exit code differs from all of ipam's own, so no test takes it for an expected failure.
    'ASAN_OPTIONS': 'detect_stack_use_after_return=1:strict_string_checks=1:exitcode=66',
    'UBSAN_OPTIONS': 'halt_on_error=1:print_stacktrace=1:exitcode=66',
    'TSAN_OPTIONS': 'halt_on_error=1:second_deadlock_stack=1:exitcode=66',
    'PYTHONUNBUFFERED': '1',
}
END_TO_END_RESULT = re.compile(
    r'(?P<outcome>ok|FAILED|skipped) (?P<name>\S+) \((?P<seconds>[\d.]+) s\)(?:: )?(?P<note>.*)')
MESON_RESULT = re.compile(
    r' *\d+/\d+ (?:\S+ [/-] )?(?P<name>.+?) +(?P<outcome>[A-Z]+) +(?P<seconds>[\d.]+)s *'
    r'(?P<note>.*)')
OUTCOMES = {'ok': 'ok', 'OK': 'ok', 'skipped': 'skipped', 'SKIP': 'skipped'}


class Execution:
    """The running command of a check. Any thread may call stop()."""

    def __init__(self, check: Check, report: Report) -> None:
        self.check, self.report = check, report
        self.outcomes: dict[str, str] = {}
        self.failures: list[list[str]] = []
        self.is_in_failure = self.was_stopped = False
        self.started = time.monotonic()
        self.limit = threading.Timer(check.seconds_max, self.stop)
        os.makedirs(LOGS, exist_ok=True)
        self.log_path = os.path.join(LOGS, re.sub(r'[^\w.-]+', '_', check.name) + '.log')
        priority = ['nice', '-n', '19'] if check.in_background else []
        # A pipe would stay open for as long as any process that the command has left behind.
        with open(self.log_path, 'wb') as log:
            self.process = subprocess.Popen(
                [*priority, 'bash', '-o', 'pipefail', '-c', check.command],
                stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT,
                env={**VARIABLES, **os.environ}, process_group=0)

    def start_limit(self) -> None:
        if self.limit.ident is None:
            self.limit.start()

    def stop(self) -> None:
        self.was_stopped = True
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGTERM)

    def finish(self) -> bool:
        """Waits for the command, and returns whether nothing in it failed."""
        try:
            lines, processor_seconds = self._follow_log()
        finally:
            self.limit.cancel()
        name, seconds = self.check.name, time.monotonic() - self.started
        self.report.duration(name, seconds, processor_seconds)
        problem = self._problem('\n'.join(lines))
        if problem:
            self.report.result(name, 'FAILED', seconds, problem)
            self.failures.append(lines[-TAIL_LINES:])
        elif not self.check.is_suite:
            self.report.result(name, 'ok', seconds)
        if self.failures:
            self.report.explain([*(line for failure in self.failures for line in failure),
                                 f'log: {self.log_path}', f'again: {self.check.command}'])
        return not self.failures

    def _follow_log(self) -> tuple[list[str], float]:
        """Returns the command's lines and processor seconds once it has ended."""
        lines, rest = [], b''
        with open(self.log_path, 'rb') as log:
            while True:
                has_ended, status, usage = os.wait4(self.process.pid, os.WNOHANG)
                *complete, rest = (rest + log.read()).split(b'\n')
                for line in complete + ([rest] if has_ended and rest else []):
                    lines.append(line.decode(errors='replace'))
                    self._read_line(lines[-1])
                if has_ended:
                    self.process.returncode = os.waitstatus_to_exitcode(status)
                    return lines, usage.ru_utime + usage.ru_stime
                time.sleep(0.1)

    def _read_line(self, line: str) -> None:
        if not self.check.is_suite:
            if progress := re.match(r'\[\d+/\d+\]', line):
                self.report.progress(f'{self.check.name} {progress[0]}')
            return
        found = END_TO_END_RESULT.fullmatch(line) or MESON_RESULT.fullmatch(line)
        outcome = OUTCOMES.get(found['outcome'], 'FAILED') if found else ''
        # Meson repeats its failures at the end.
        if found and self.outcomes.get(found['name']) != outcome:
            self.outcomes[found['name']] = outcome
            self.report.result(f'{self.check.name} {found["name"]}', outcome,
                               float(found['seconds']), found['note'])
            self.is_in_failure = outcome == 'FAILED'
            if self.is_in_failure:
                self.failures.append([])
        if self.is_in_failure:
            self.failures[-1].append(line)

    def _problem(self, output: str) -> str:
        """Returns what is wrong with the command, apart from the failed tests that it reported."""
        code, expected = self.process.returncode, self.check.must_fail_with
        if self.was_stopped:
            return 'it was stopped before it had finished'
        if expected:
            was_found = code != 0 and re.search(expected, output, re.DOTALL)
            return '' if was_found else f'it did not fail with {expected!r}'
        if code != 0 and not self.failures:
            return f'it exited with code {code}'
        return 'it ran no test' if self.check.is_suite and not self.outcomes else ''
