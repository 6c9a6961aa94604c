#!/usr/bin/env python3
"""Checks that clang-format would change no C++ file.

The older files in files-without-lint.txt and files-without-format.txt are exempt. The script first
tests itself on a badly formatted line (a canary).
"""
import pathlib
import shutil
import subprocess
import sys

from test_style import ROOT, files_of_tree

# Versions of clang-format disagree in details, so the check names one.
TOOL = 'clang-format-22'
LISTS = ('files-without-lint.txt', 'files-without-format.txt')
CANARY = b'int  twice( int x ){return 2*x;}\n'


def is_formatted(text: bytes) -> bool:
    done = subprocess.run([TOOL, '--assume-filename=file.cpp'], cwd=ROOT, input=text,
                          stdout=subprocess.PIPE, check=True)
    return done.stdout == text


def main() -> int:
    if shutil.which(TOOL) is None:
        print(f'{TOOL} is missing; scripts/setup.sh ci installs it')
        return 1
    if is_formatted(CANARY):
        print(f'canary: {TOOL} accepted a badly formatted line')
        return 1
    older = {path for name in LISTS
             for path in pathlib.Path(ROOT, 'tests/style', name).read_text().splitlines()}
    files = [path for path in files_of_tree()
             if path.endswith(('.cpp', '.hpp')) and path not in older]
    wrong = [path for path in files if not is_formatted(pathlib.Path(ROOT, path).read_bytes())]
    print(f'{len(wrong)} of {len(files)} C++ files are not formatted')
    if wrong:
        print(f'To format them, run: {TOOL} -i', *wrong)
    return 1 if wrong else 0


if __name__ == '__main__':
    sys.exit(main())
