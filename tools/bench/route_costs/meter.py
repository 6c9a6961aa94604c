"""Measures the processor time of a server from outside, through Linux's clocks and /proc."""
import concurrent.futures
import glob
import time
from collections.abc import Callable

from harness import Client


class Meter:
    """Measures one server, which must have no other clients."""

    def __init__(self, pid: int, port: int) -> None:
        self.pid = pid
        self.probe = Client(port, seconds_max=600)

    def io_seconds(self) -> float:
        """Returns the processor time of the io thread, which is the main thread."""
        with open(f'/proc/{self.pid}/task/{self.pid}/schedstat', encoding='ascii') as file:
            return int(file.read().split()[0]) / 1e9

    def is_busy(self) -> bool:
        for path in glob.glob(f'/proc/{self.pid}/task/*/stat'):
            try:
                with open(path, encoding='ascii') as file:
                    if file.read().rpartition(') ')[2][0] in 'RD':
                        return True
            except (FileNotFoundError, ProcessLookupError):
                continue  # The thread has ended.
        return False

    def seconds_when_idle(self) -> float:
        """Returns the processor time of all threads, including those that have ended.

        The kernel updates the time of a running thread only at each tick, so the result is exact
        only when all threads sleep.
        """
        pause = 0.0001
        while self.is_busy():
            time.sleep(pause)
            pause = min(1.2 * pause, 0.1)
        return time.clock_gettime(~self.pid << 3 | 2)  # See clock_getcpuclockid(3).

    def cost(self, work: Callable[[], object]) -> float:
        before = self.seconds_when_idle()
        work()
        return self.seconds_when_idle() - before

    def longest_turn(self, work: Callable[[], object]) -> float:
        """Returns the most processor time that the io thread used between two health checks.

        The health checks follow each other without a pause, so this is the time for which `work`
        keeps another client waiting.
        """
        longest, last = 0.0, self.io_seconds()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            running = pool.submit(work)
            while True:
                was_done = running.done()
                self.probe.get('/health/live')
                now = self.io_seconds()
                longest, last = max(longest, now - last), now
                if was_done:
                    running.result()
                    return longest
