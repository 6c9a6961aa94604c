#!/usr/bin/env python3
"""Runs the simulator's commands in the README, and each command that the simulator then suggests.

All of them must work when they are pasted into a shell, and print an amount that a person can read.
"""
import pathlib
import re
import subprocess
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
TRACE = ROOT / 'build/trace.txt'
LINES_MAX = 100
VIOLATION = re.compile(r'^VIOLATION of \w+', re.M)


class Commands(unittest.TestCase):
    def paste(self, command: str, exit_code: int) -> str:
        done = subprocess.run(command, shell=True, cwd=ROOT, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, exit_code, f'{command}\n{done.stdout[-2000:]}')
        self.assertLessEqual(done.stdout.count('\n'), LINES_MAX, command)
        return done.stdout

    def follow_suggestions(self, command: str) -> list[str]:
        """Each suggested command must find the same violation, and save its trace."""
        output = self.paste(command, 1)
        self.assertRegex(output, VIOLATION)
        suggestions: list[str] = re.findall(r'^replay[^:\n]*: (.*)$', output, re.M)
        for suggestion in suggestions:
            TRACE.unlink(missing_ok=True)
            self.assertEqual(VIOLATION.findall(self.paste(suggestion, 1)),
                             VIOLATION.findall(output))
            self.assertGreater(TRACE.read_text().count('\n'), 10, suggestion)
        return suggestions

    def test_the_commands_of_the_readme(self) -> None:
        sound, planted = re.findall(r'^build/tools/simulate .*$', (ROOT / 'README.md').read_text(),
                                    re.M)
        self.assertIn('violations=0', self.paste(sound, 0))
        self.assertTrue(self.follow_suggestions(planted))


if __name__ == '__main__':
    unittest.main()
