#!/usr/bin/env python3
"""Checks that clang-format would change no C++ file.

The older files in files-without-lint.txt and files-without-format.txt are exempt. The script first
tests itself on a badly formatted line (a canary). With arguments, it checks only those files.
"""
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from test_style import ROOT, files_of_tree

# Versions of clang-format disagree in details, so the check names one.
TOOL = 'clang-format-22'
LISTS = ('files-without-lint.txt', 'files-without-format.txt')
CANARY = b'int  twice( int x ){return 2*x;}\n'


def badly_formatted(files: list[str]) -> list[str]:
    """One process checks all files, because its start takes longer than most files do."""
    if not files:
        return []
    done = subprocess.run([TOOL, '--dry-run', '--ferror-limit=1',
                           f'--style=file:{ROOT}/.clang-format', *files],
                          cwd=ROOT, capture_output=True, text=True, check=True)
    return re.findall(r'^(.+):\d+:\d+: warning: code should be', done.stderr, re.MULTILINE)


def finds_canary() -> bool:
    with tempfile.NamedTemporaryFile(suffix='.cpp', buffering=0) as file:
        file.write(CANARY)
        return badly_formatted(2 * [file.name]) == 2 * [file.name]


def main() -> int:
    if shutil.which(TOOL) is None:
        print(f'{TOOL} is missing; scripts/setup.sh ci installs it')
        return 1
    if not finds_canary():
        print(f'canary: {TOOL} accepted a badly formatted line')
        return 1
    older = {path for name in LISTS
             for path in pathlib.Path(ROOT, 'tests/style', name).read_text().splitlines()}
    files = [path for path in sys.argv[1:] or files_of_tree()
             if path.endswith(('.cpp', '.hpp')) and path not in older]
    wrong = badly_formatted(files)
    print(f'{len(wrong)} of {len(files)} C++ files are not formatted')
    if wrong:
        print(f'To format them, run: {TOOL} -i', *wrong)
    return 1 if wrong else 0


if __name__ == '__main__':
    sys.exit(main())
