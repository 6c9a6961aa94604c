"""Starts checks in their listed order, as soon as their prerequisites and the cores allow."""
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait

from checks import CORES, Check
from execution import Execution
from report import Report, say


def has_room(check: Check, running: list[Check]) -> bool:
    if any(one.is_alone for one in (check, *running)):
        return not running
    if check.in_background:
        return not any(one.in_background for one in running)
    return check.cores + sum(one.cores for one in running if not one.in_background) <= CORES


def start_limits(running: list[Execution]) -> None:
    """Other checks can take all processor time from a background check, which is no hang."""
    for execution in [one for one in running if not one.check.in_background] or running:
        execution.start_limit()


def run_checks(checks: list[Check], report: Report, finished: dict[str, bool]) -> None:
    """Runs the checks that are not yet in `finished`, and records there whether each passed.

    Each check must be listed after its prerequisites.
    """
    waiting = [check for check in checks if check.name not in finished]
    running: dict[Future[bool], Execution] = {}

    def start_if_possible(check: Check) -> bool:
        if any(one.name not in finished for one in check.after):
            return False
        if failed := [one.name for one in check.after if not finished[one.name]]:
            report.result(check.name, 'FAILED', 0, f'it did not run, because "{failed[0]}" failed')
            finished[check.name] = False
        elif has_room(check, [one.check for one in running.values()]):
            say(f'== {check.name} …')
            execution = Execution(check, report)
            running[threads.submit(execution.finish)] = execution
        else:
            return False
        return True

    with ThreadPoolExecutor(len(checks)) as threads:
        try:
            while waiting or running:
                waiting = [check for check in waiting if not start_if_possible(check)]
                start_limits(list(running.values()))
                for done in wait(running, return_when=FIRST_COMPLETED).done:
                    finished[running.pop(done).check.name] = done.result()
        finally:
            for execution in running.values():
                execution.stop()
