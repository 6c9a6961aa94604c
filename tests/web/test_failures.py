#!/usr/bin/env python3
"""Tests what a failed browser test leaves behind. The arguments are passed to check.py."""
import json
import re
import shlex
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from check import ROOT, parts_to_repeat

CHECK = shlex.join(['python3', f'{ROOT}/tests/web/check.py', '--no-lint', *sys.argv[1:]])


class Failures(unittest.TestCase):
    def run_command(self, command, exit_code):
        """Returns the output, and the values of its lines `kept` and `again`."""
        done = subprocess.run(command, shell=True, capture_output=True, text=True, timeout=300)
        printed = dict(re.findall(r'^  (kept|again): (.*)', done.stdout, re.MULTILINE))
        if 'kept' in printed:
            self.addCleanup(shutil.rmtree, printed['kept'])
        self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
        return done.stdout, printed

    def test_a_failed_flow_leaves_evidence_and_a_command_that_repeats_it(self):
        _, printed = self.run_command(f'{CHECK} canary --flow "the canary"', 1)
        kept = Path(printed['kept'])
        self.assertEqual(kept.parent, Path(ROOT, 'build-logs'))
        self.assertEqual((kept / 'failure-1-page-1.png').read_bytes()[:4], b'\x89PNG')
        self.assertTrue((kept / 'web-node1.log').read_text())
        failure = json.loads((kept / 'failure-1.json').read_text())
        self.assertEqual((failure['part'], failure['console']), ('canary', ['console: last words']))
        output, _ = self.run_command(printed['again'], 1)
        self.assertRegex(output, 'FAILED the canary fails .*: this failure is deliberate')

    def test_a_selected_flow_passes_and_leaves_nothing(self):
        output, printed = self.run_command(f'{CHECK} canary --flow passes', 0)
        self.assertIn('ok the canary passes', output)
        self.assertEqual(printed, {})

    def test_a_selection_that_matches_nothing_fails(self):
        output, _ = self.run_command(f'{CHECK} canary --flow absent', 1)
        self.assertIn('No flow has "absent" in its name', output)

    def test_the_command_includes_the_earlier_parts_on_the_same_server(self):
        parts = {'a': 'proxy', 'b': 'none', 'c': 'token', 'd': 'token', 'e': 'alone'}
        self.assertEqual(parts_to_repeat(parts, {'c', 'e'}), ['a', 'c', 'e'])


if __name__ == '__main__':
    unittest.main(argv=sys.argv[:1])
