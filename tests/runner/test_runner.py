#!/usr/bin/env python3
"""Tests that the runner counts every result and lets nothing pass that did not run."""
import contextlib
import io
import pathlib
import subprocess
import sys
import tempfile
import unittest

import plan
from checks import CORES, ROOT, Check, with_prerequisites
from report import Report
from schedule import has_room, run_checks

ONE_FAILURE = (1, '0 passed, 1 failed')
EVERY_CHECK = with_prerequisites(check for part in plan.PARTS.values() for check in part)


def run(*checks, allowed=None, files=()):
    """Returns the exit code and the last line."""
    output, report = io.StringIO(), Report(allowed)
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), \
            contextlib.redirect_stdout(output):
        for name, text in files:
            pathlib.Path(name).write_text(text)
        run_checks(with_prerequisites(checks), report, {})
        return report.end(), output.getvalue().splitlines()[-1]


def suite(*lines, code=0):
    return Check('suite', ''.join(f'echo "{line}"; ' for line in lines) + f'exit {code}',
                 is_suite=True)


class Runner(unittest.TestCase):
    def test_a_skip_is_counted_and_must_be_listed_in_a_strict_run(self):
        skipping = suite('ok a (1.0 s)', 'skipped b (0.0 s): no tool')
        counted = (0, '1 passed, 0 failed, 1 skipped')
        self.assertEqual(run(skipping), counted)
        self.assertEqual(run(skipping, allowed={'suite b': 'A reason.'}), counted)
        self.assertEqual(run(skipping, allowed={'suite c': 'A reason.'}), (1, '1 passed, 1 failed'))

    def test_a_run_that_only_skips_fails(self):
        self.assertEqual(run(suite('skipped b (0.0 s): no tool')),
                         (1, '0 passed, 0 failed, 1 skipped'))

    def test_a_missing_program_fails_even_as_a_canary(self):
        for options in ({}, {'is_suite': True}, {'must_fail_with': 'data race'}):
            self.assertEqual(run(Check('a', './missing', **options)), ONE_FAILURE)

    def test_a_canary_must_fail_with_its_message(self):
        self.assertEqual(run(Check('a', 'echo race', must_fail_with='race')), ONE_FAILURE)
        self.assertEqual(run(Check('a', 'echo race; false', must_fail_with='race')),
                         (0, '1 passed, 0 failed'))

    def test_a_suite_fails_if_it_is_empty_or_crashes(self):
        self.assertEqual(run(suite()), ONE_FAILURE)
        self.assertEqual(run(suite('ok a (1.0 s)', code=1)), (1, '1 passed, 1 failed'))

    def test_each_result_of_meson_is_counted_once(self):
        project = "project('p')\n" + ''.join(
            f"test('exit {code}', find_program('sh'), args: ['-c', 'exit {code}'], suite: 's')\n"
            for code in (0, 1, 77))
        tests = plan.unit_tests('unit', 'build', Check('build', 'meson setup build'))
        self.assertEqual(run(tests, files=[('meson.build', project)]),
                         (1, '2 passed, 1 failed, 1 skipped'))

    def test_a_check_fails_with_its_prerequisite(self):
        self.assertEqual(run(Check('a', 'true', (Check('build', 'false'),))),
                         (1, '0 passed, 2 failed'))

    def test_a_hanging_check_is_stopped(self):
        for in_background in (False, True):
            self.assertEqual(run(Check('a', 'tail -f /dev/null', seconds_max=0.1,
                                       in_background=in_background)), ONE_FAILURE)

    def test_a_background_check_is_not_stopped_while_other_checks_run(self):
        starved = Check('a', 'until [ -e began ]; do :; done', in_background=True, seconds_max=0)
        busy = Check('b', 'touch began; until [ -e ended ]; do :; done', cores=0, seconds_max=600)
        self.assertEqual(run(busy, Check('c', 'touch ended', (starved,))),
                         (0, '3 passed, 0 failed'))

    def test_only_background_checks_share_busy_cores_and_none_joins_a_measurement(self):
        wide, alone = Check('a', '', cores=CORES), Check('b', '', is_alone=True)
        background = Check('c', '', in_background=True)
        self.assertTrue(has_room(background, [wide]) and has_room(wide, [background]))
        for pair in ((Check('d', ''), wide), (alone, background), (background, alone)):
            self.assertFalse(has_room(pair[0], [pair[1]]))

    def test_an_empty_selection_fails(self):
        done = subprocess.run([sys.executable, f'{ROOT}/tests/runner', '--only', 'no such check'],
                              capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1]), ONE_FAILURE)

    def test_the_short_run_names_unit_tests_with_their_programs(self):
        for name, programs in plan.MAIN_UNIT_TESTS.items():
            for path in map(pathlib.Path(ROOT).joinpath, programs.split()):
                for part in f"test('{name}',", f"executable('{path.name}',":
                    self.assertIn(part, path.with_name('meson.build').read_text())

    def test_the_plan_has_unique_names(self):
        self.assertEqual(len({check.name for check in EVERY_CHECK}), len(EVERY_CHECK))


if __name__ == '__main__':
    unittest.main()
