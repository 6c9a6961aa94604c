"""The command line of scripts/test.sh."""
import argparse
import os
import re
import signal
import sys

import plan
from checks import ROOT, with_prerequisites
from report import Report
from schedule import run_checks
from skips import ALLOWED_SKIPS

MORE_TESTS = 'These were the main tests. To run all unit tests, use ./scripts/test.sh --unit'


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog='scripts/test.sh', allow_abbrev=False,
        description='Builds ipam and runs the tests of Raft and of the engine, the simulations and '
                    'the main end-to-end tests. Missing packages are installed first.')
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument('--unit', action='store_true', help='run all unit tests')
    mode.add_argument('--ci', action='store_true', help='run the checks for every submission')
    mode.add_argument('--all', nargs='*', metavar='PART', choices=list(plan.PARTS),
                      help=f'run everything, or only these parts: {", ".join(plan.PARTS)}')
    parser.add_argument('--only', metavar='PATTERN', default='',
                        help='run only the checks whose names match this regular expression')
    parser.add_argument('--list', action='store_true', help='list the checks and run nothing')
    arguments = parser.parse_args()
    try:
        re.compile(arguments.only)
    except re.error as error:
        parser.error(f'--only needs a regular expression: {error}')
    return arguments


def main() -> int:
    arguments = parse_arguments()
    os.chdir(ROOT)
    is_strict = arguments.ci or arguments.all is not None
    parts = {'unit': plan.ALL_UNIT_TESTS} if arguments.unit else {'short': plan.SHORT}
    if is_strict:
        names = ['ci'] if arguments.ci else arguments.all or plan.PARTS
        parts = {name: plan.PARTS[name] for name in names}
        os.environ['IPAM_WERROR'] = '1'
    parts = {name: [check for check in checks if re.search(arguments.only, check.name)]
             for name, checks in parts.items()}
    report = Report(ALLOWED_SKIPS if is_strict else None)
    if not any(parts.values()):
        report.result('selection', 'FAILED', 0,
                      f'no check matches {arguments.only!r}; --list shows the names')
        return report.end()
    if arguments.list:
        print(*(f'{name}: {check.name}' for name in parts for check in parts[name]), sep='\n')
        return 0

    signal.signal(signal.SIGTERM, signal.default_int_handler)
    finished: dict[str, bool] = {}
    try:
        for name, checks in parts.items():
            if checks:
                with report.part(name):
                    run_checks(with_prerequisites(checks), report, finished)
    except KeyboardInterrupt:
        report.result('run', 'FAILED', 0, 'it was interrupted')
    return report.end(MORE_TESTS if 'short' in parts else '')


if __name__ == '__main__':
    sys.exit(main())
