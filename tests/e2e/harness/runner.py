"""Tests that the test runner isolates parallel tests and reports every failure.

As the main module, this file runs the tests below, two at a time, in the current directory.
"""
import json
import os
import signal
import socket
import sys

from harness import ROOT, Skip, Test, check, check_equal, jobs, private_network, test, wait_until
from harness.programs import need

EXPECTED = {'one': 'ok', 'other': 'ok', 'wrong': 'FAILED', 'broken': 'FAILED', 'killed': 'FAILED',
            'impossible': 'skipped', 'last': 'ok'}


def meet(name, other):
    """Uses the same port and folder as the other test, and waits until both are doing so."""
    with socket.socket() as listener:
        listener.bind(('0.0.0.0', 8080))
        os.mkdir('/run/one-for-each')
        os.mkdir(name)
        wait_until(f'{other} runs', lambda: os.path.exists(other))


def run_one(one):
    if one.name in ('one', 'other'):
        meet(one.name, {'one': 'other', 'other': 'one'}[one.name])
    elif one.name == 'broken':
        raise ValueError('this text is printed')
    elif one.name == 'killed':
        os.kill(os.getpid(), signal.SIGKILL)
    elif one.name == 'last':
        check_equal(set(run.outcomes), set(EXPECTED) - {'last'}, 'tests that have ended')
    return EXPECTED[one.name]


@test()
def runner_keeps_tests_apart_and_passes_over_none(env):
    if not private_network():
        raise Skip('needs namespaces of its own')
    done = env.run([sys.executable, '-m', __name__],
                   env={**env.variables, 'IPAM_E2E_PRIVATE': '1',
                        'PYTHONPATH': os.path.join(ROOT, 'tests/e2e')})
    printed, _, outcomes = done.stdout.rstrip().rpartition('\n')
    check_equal(json.loads(outcomes), EXPECTED, f'outcomes after {printed}')
    check_equal(printed.count('ValueError: this text is printed'), 1, f'its text in {printed}')


@test()
def runner_finds_the_sanitizer_report_of_an_ignored_process(env):
    with open(env.path('bugs.c'), 'w', encoding='ascii') as file:
        file.write('int main(int count, char **words) {\n'
                   '  char *one = __builtin_malloc(1);\n'
                   '  return count == 1 ? one[1] : count + __INT_MAX__;\n}\n')
    env.run([need('clang-22'), '-fsanitize=address,undefined', '-fno-sanitize-recover=all',
             '-o', 'bugs', 'bugs.c'])
    for command, words in ('./bugs', 'heap-buffer-overflow'), ('./bugs 1', 'integer overflow'):
        env.run(['sh', '-c', f'{command} 2>/dev/null | cat'])
        failure = ''
        try:
            env.check_sanitizers()
        except AssertionError as error:
            failure = str(error)
        check(words in failure, f'{command} gave {failure!r}')
        for report in env.reports.folder.iterdir():
            report.unlink()


if __name__ == '__main__':
    run = jobs.Jobs(run_one, 2)
    run.run_all([Test(name, None, 0, name == 'last') for name in EXPECTED])
    print(json.dumps(run.outcomes))
