#!/usr/bin/env python3
"""Runs the end-to-end tests: `run.py [NAME...]`, all of them without a name.

Where it may, it first moves into a network namespace of its own, in which every port is free, so
that tests neither disturb nor are disturbed by anything else on the machine. Each test then runs in
a process of its own, in namespaces within that one (jobs.py).
"""
import argparse
import importlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import time
import traceback

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import harness  # noqa: E402
from harness import jobs, programs, selections  # noqa: E402


def import_tests() -> None:
    """Imports every module of the packages in this folder, which registers its tests."""
    for package in sorted(pathlib.Path(__file__).parent.glob('*/__init__.py')):
        for path in sorted(package.parent.glob('[!_]*.py')):
            importlib.import_module(f'{path.parent.name}.{path.stem}')
    importlib.import_module('reference')


def enter_private_network():
    """Runs this program again in a network and mount namespace of its own, if that can be had."""
    if 'IPAM_E2E_PRIVATE' in os.environ:
        if os.environ['IPAM_E2E_PRIVATE'] == '1':
            subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
        return
    for options in (['-n', '-m'], ['-r', '-n', '-m']):
        probe = ['unshare', *options, 'ip', 'link', 'set', 'lo', 'up']
        try:
            possible = subprocess.run(probe, capture_output=True).returncode == 0
        except OSError:  # no unshare, no ip
            possible = False
        if possible:
            os.environ['IPAM_E2E_PRIVATE'] = '1'
            os.execvp('unshare', ['unshare', *options, sys.executable, os.path.abspath(__file__),
                                  *sys.argv[1:]])
    os.environ['IPAM_E2E_PRIVATE'] = '0'


def run_one(test, binary, arguments):
    """'ok', 'FAILED' or 'skipped'; prints the line and, on failure, what helps."""
    env = harness.Environment(test.name, binary, arguments.full)
    env.built_binary, env.timed = arguments.binary, arguments.timed
    if arguments.seed is not None:
        env.seed = arguments.seed
    env.seconds, env.nodes = arguments.seconds, arguments.nodes
    env.released = os.path.abspath(arguments.released)
    started = time.monotonic()
    seconds_max = test.seconds_max * (10 if arguments.full else 1) + 2 * (arguments.seconds or 0)
    seconds_max *= arguments.slower

    def too_long(*_):
        raise AssertionError(f'took longer than {seconds_max} s')

    signal.signal(signal.SIGALRM, too_long)
    signal.alarm(seconds_max)
    failure, reason, outcome = None, '', 'ok'
    try:
        try:
            test.function(env)
        finally:
            env.check_sanitizers()
    except harness.Skip as skip:
        outcome, reason = 'skipped', f': {skip}'
    except Exception as error:
        outcome, failure = 'FAILED', traceback.format_exc()
        reason = f': {error!r:.300}'
    except KeyboardInterrupt:
        env.end_processes()
        if not arguments.keep:
            env.remove()
        raise
    finally:
        signal.alarm(0)
    if outcome == 'ok' and env.notes:
        reason = ': ' + '; '.join(env.notes)
    print(f'{outcome} {test.name} ({time.monotonic() - started:.1f} s){reason}', flush=True)
    if failure:
        print('  ' + failure.rstrip().replace('\n', '\n  '))
        env.print_logs(print)
    env.end_processes()
    if failure or arguments.keep:
        print(f'  kept: {env.directory}')
    if failure:
        options = ''.join(f' --{name} {value}' for name, value in
                          (('seconds', env.seconds), ('nodes', env.nodes)) if value is not None)
        options += ' --full' * env.full + ' --timed' * env.timed
        if arguments.binary != programs.BINARY:
            options += f' --binary {os.path.relpath(arguments.binary)} --slower {arguments.slower}'
        print(f'  again: tests/e2e/run.py --seed {env.seed}{options} {test.name}', flush=True)
    if not failure and not arguments.keep:
        env.remove()
    return outcome


def interrupted(*_):
    raise KeyboardInterrupt


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('names', nargs='*', metavar='NAME', help='a test name, or part of one')
    parser.add_argument('--selection', choices=sorted(selections.SELECTIONS),
                        help='run only these tests, as harness/selections.py defines them')
    parser.add_argument('--list', action='store_true', help='list the tests without running them')
    parser.add_argument('--full', action='store_true',
                        help="use the full sizes (7,500 networks, 20,000 allocations, ten kills)")
    parser.add_argument('--timed', action='store_true',
                        help='enforce the limits on time, which needs an idle machine')
    parser.add_argument('--slower', type=int, default=1, metavar='N',
                        help='for a binary with a sanitizer: wait N times as long, and ignore the '
                             'limits on memory')
    parser.add_argument('--jobs', type=int, default=1, metavar='N', help='run N tests at once')
    parser.add_argument('--times', action='store_true',
                        help='record the durations in times.txt, which sets the test order')
    parser.add_argument('--keep', action='store_true', help='keep the folders of passed tests too')
    parser.add_argument('--seed', type=int, help='seed of the random tests (default 1)')
    parser.add_argument('--seconds', type=int,
                        help='duration of the torture test (default 60, or 600 with --full) or of '
                             'the soak test (default 4200)')
    parser.add_argument('--nodes', type=int, help='number of nodes in the torture test (default 3)')
    parser.add_argument('--binary', default=programs.BINARY)
    parser.add_argument('--released', default=os.path.join(harness.ROOT, 'build-released'),
                        help='folder with COMMIT/ipam of the previous release, for mixed tests')
    arguments = parser.parse_args()
    arguments.binary = os.path.abspath(arguments.binary)

    harness.slower = arguments.slower
    import_tests()
    tests = harness.TESTS
    if arguments.selection:
        tests = selections.select(tests, arguments.selection)
    exact, chosen = {test.name for test in harness.TESTS}, set()
    for name in arguments.names or ['']:
        matches = {test for test in tests
                   if (name == test.name if name in exact else re.search(name, test.name))}
        if not matches:
            print(f'no test matches {name!r}; see run.py --list', file=sys.stderr)
            return 2
        chosen |= matches
    tests = [test for test in tests if test in chosen]
    if arguments.list:
        print('\n'.join(test.name for test in tests))
        return 0

    enter_private_network()
    binary = programs.copy_of_binary(arguments.binary)
    signal.signal(signal.SIGTERM, interrupted)
    if arguments.jobs > 1 and not harness.private_network():
        print('one at a time: there are no network namespaces to be had')
        arguments.jobs = 1
    run = jobs.Jobs(lambda test: run_one(test, binary, arguments), arguments.jobs)
    run.run_all(tests)
    if arguments.times:
        jobs.write_times(run.times, {test.name for test in harness.TESTS})
    passed, failed, skipped = (list(run.outcomes.values()).count(word)
                               for word in jobs.OUTCOMES)
    print(f'{passed} passed, {failed} failed' + (f', {skipped} skipped' if skipped else ''))
    return 1 if failed or not passed else 0


if __name__ == '__main__':
    sys.exit(main())
