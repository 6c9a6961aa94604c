#!/usr/bin/env python3
"""Tests plant.py as the build calls it, and that the production code contains no mutants."""
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
TREE = HERE.parent.parent
SOURCE = 'int main() {\n  int votes = 1;\n  return votes;\n}\n'
MUTANT = 'mutant miscounts\nin vote.cpp\n'


class Planting(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        self.copy = self.root / 'copy.cpp'
        (self.root / 'vote.cpp').write_text(SOURCE)

    def call(self, *command):
        return subprocess.run(command, cwd=self.root, capture_output=True, text=True)

    def plant(self, mutants):
        (self.root / 'core.txt').write_text(mutants)
        return self.call(HERE / 'plant.py', '--root', '.', '--lists', 'core.txt',
                         '--sources', 'vote.cpp', '--outputs', 'table.cpp', self.copy)

    def test_mutants_share_a_line_of_the_copy(self):
        self.plant(MUTANT + 'replace 1\nput (ACTIVE ? 2 : 1)\nmutant other\nin vote.cpp\n'
                   'after 1\nput + ACTIVE\nbefore 1\nput ACTIVE +\n').check_returncode()
        self.assertIn('votes = bool(::mutants::active == 2) '
                      '+ (bool(::mutants::active == 1) ? 2 : 1) '
                      '+ bool(::mutants::active == 2) ;', ' '.join(self.copy.read_text().split()))
        self.assertRegex((self.root / 'table.cpp').read_text(),
                         r'"miscounts", Level::core},\s+{"other"')
        self.assertEqual((self.root / 'vote.cpp').read_text(), SOURCE)

    def test_a_mistake_fails_and_names_its_mutant(self):
        for lines, message in (
                ('replace ballots\nput x', 'vote.cpp contains `ballots` 0 times'),
                ('after votes\nput x', 'vote.cpp contains `votes` 2 times'),
                ('replace = 1\nput x\nreplace 1;\nput y', 'overlaps'),
                ('in vote.hpp\nafter 1\nput x', 'vote.hpp is not among the sources'),
                ('after 1', '`put` is missing'),
                ('put x', '`put` is not expected'),
                (MUTANT, 'is defined twice')):
            with self.subTest(lines):
                result = self.plant(MUTANT + lines)
                self.assertEqual(result.returncode, 1)
                self.assertRegex(result.stderr, r'^error: core.txt:\d: mutant miscounts')
                self.assertIn(message, result.stderr)
                self.assertFalse(self.copy.exists())

    def test_the_compiler_names_the_original_line(self):
        self.plant(MUTANT + 'after 1;\nput if (ACTIVE)\nput ++votes;\n'
                   'after return votes\nput + undeclared').check_returncode()
        compiler = self.call(TREE / 'scripts/compiler.sh').stdout.split()
        result = self.call(*compiler, '-std=c++23', '-fsyntax-only', f'-I{TREE}', self.copy)
        self.assertRegex(result.stderr, r'vote.cpp:3:.*undeclared')

    def test_only_a_changed_copy_is_written(self):
        self.plant('').check_returncode()
        os.utime(self.copy, (0, 0))
        self.plant('').check_returncode()
        self.assertEqual(self.copy.stat().st_mtime, 0)
        self.plant(MUTANT + 'after 1\nput + ACTIVE').check_returncode()
        self.assertNotEqual(self.copy.stat().st_mtime, 0)

    def test_the_production_code_contains_no_mutant(self):
        sources = [*TREE.glob('raft/**/*.?pp'), *TREE.glob('src/**/*.?pp')]
        self.assertTrue(sources)
        self.assertEqual([path for path in sources if b'mutant' in path.read_bytes().lower()], [])


if __name__ == '__main__':
    unittest.main()
