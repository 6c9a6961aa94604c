"""Runs tests in parallel, each in its own process.

Each test has its own network and mount namespaces inside those of run.py, so tests can use the same
ports, links and mounts. A test's output is printed in one piece when the test ends.
"""
import ctypes
import os
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from typing import IO, Callable

from harness import Test, private_network

# The exit code of a test's process is an index into this tuple.
OUTCOMES = ('ok', 'FAILED', 'skipped')
# The processor time of a test is printed if it reaches this value.
COSTLY_SECONDS = 5
CLONE_NEWNS, CLONE_NEWNET = 0x00020000, 0x40000000
TIMES = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'times.txt')
TIMES_HEAD = '# The seconds and the name of each test. run.py --times writes this file.\n'

Run = Callable[[Test], str]


class Job:
    """The process of one test."""

    def __init__(self, test: Test, run: Run) -> None:
        self.test, self.began = test, time.monotonic()
        self.output: IO[bytes] = tempfile.TemporaryFile()
        sys.stdout.flush()
        self.pid = os.fork()
        if self.pid == 0:
            self._child(run)

    def _child(self, run: Run) -> None:
        """Runs the test in the child process and exits. This function never returns."""
        code = OUTCOMES.index('FAILED')
        try:
            os.setsid()  # Ctrl-C goes to run.py, which then stops this process.
            os.dup2(self.output.fileno(), 1)
            os.dup2(self.output.fileno(), 2)
            if private_network():
                enter_namespaces()
            code = OUTCOMES.index(run(self.test))
        except KeyboardInterrupt:
            pass
        except BaseException:
            traceback.print_exc()
        finally:
            sys.stdout.flush()
            os._exit(code)

    def print_output(self) -> None:
        self.output.seek(0)
        sys.stdout.write(self.output.read().decode(errors='replace'))
        sys.stdout.flush()
        self.output.close()


def enter_namespaces() -> None:
    """Moves the test into new network and mount namespaces with an empty /run. The test therefore
    cannot find a server of the machine or of another test."""
    libc = ctypes.CDLL(None, use_errno=True)  # Python has os.unshare() from 3.12 on
    if libc.unshare(CLONE_NEWNS | CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), 'unshare')
    subprocess.run(['mount', '--make-rprivate', '/'], check=True)
    os.environ['IPAM_E2E_PRIVATE'] = '1'
    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
    subprocess.run(['mount', '-t', 'tmpfs', '-o', 'mode=755', 'tmpfs', '/run'], check=True)


class Jobs:
    """Runs all tests, `count` at a time, and then runs those that need the whole machine."""

    def __init__(self, run: Run, count: int) -> None:
        self.run, self.count = run, count
        # Maps each process ID to its running job.
        self.running: dict[int, Job] = {}
        # Maps each test name to its outcome.
        self.outcomes: dict[str, str] = {}
        self.times: dict[str, float] = {}  # the durations of the tests that passed, by name

    def run_all(self, tests: list[Test]) -> None:
        known = read_times()
        # Start the longest tests first. A test without a recorded time is assumed to be average.
        average = sum(known.values()) / max(len(known), 1)
        tests = sorted(tests, key=lambda test: -known.get(test.name, average))
        try:
            self._run_some([test for test in tests if not test.alone], self.count)
            self._run_some([test for test in tests if test.alone], 1)
        except KeyboardInterrupt:
            self._end()
            raise

    def _run_some(self, tests: list[Test], count: int) -> None:
        todo = list(tests)
        while todo or self.running:
            while todo and len(self.running) < count:
                job = Job(todo.pop(0), self.run)
                self.running[job.pid] = job
            self._wait()

    def _wait(self) -> None:
        """Waits until one test has ended."""
        pid, status, usage = os.wait4(-1, 0)
        job = self.running.pop(pid)
        job.print_output()
        code = os.waitstatus_to_exitcode(status)
        seconds = time.monotonic() - job.began
        if not 0 <= code < len(OUTCOMES):
            print(f'FAILED {job.test.name} ({seconds:.1f} s): its process ended with {code}',
                  flush=True)
            code = OUTCOMES.index('FAILED')
        if (used := usage.ru_utime + usage.ru_stime) >= COSTLY_SECONDS:
            print(f'  {used:.0f} s of processor time in {job.test.name}', flush=True)
        self.outcomes[job.test.name] = OUTCOMES[code]
        if self.outcomes[job.test.name] == 'ok':
            self.times[job.test.name] = seconds

    def _end(self) -> None:
        """Stops the running tests. Each test stops its own processes and removes its folder."""
        for pid in self.running:
            os.kill(pid, signal.SIGTERM)
        while self.running:
            self._wait()


# ---- the recorded durations of the tests ----
def read_times() -> dict[str, float]:
    times = {}
    if os.path.exists(TIMES):
        with open(TIMES, encoding='ascii') as file:
            for line in file:
                if not line.startswith('#'):
                    seconds, name = line.split()
                    times[name] = float(seconds)
    return times


def write_times(times: dict[str, float], names: set[str]) -> None:
    """Saves the times of this run, and keeps the known times of the other tests in `names`."""
    known = {name: seconds for name, seconds in read_times().items() if name in names}
    rows = sorted({**known, **times}.items(), key=lambda row: -row[1])
    with open(TIMES, 'w', encoding='ascii') as file:
        file.write(TIMES_HEAD)
        file.writelines(f'{seconds:.1f} {name}\n' for name, seconds in rows)
