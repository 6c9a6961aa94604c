#!/usr/bin/env python3
"""Runs the linters on all files except the older ones in files-without-lint.txt.

Unless files are named, the script also checks that each linter finds a deliberate mistake (its
canary). Each finding is printed on one line.
"""
import argparse
import concurrent.futures
import contextlib
import io
import os
import shutil
import subprocess
import sys
import tempfile
import time

import clang_tidy
from test_style import ROOT, files_of_tree

LISTED = 'tests/style/files-without-lint.txt'
BUILD = os.path.join(ROOT, 'build-lint')
JOBS_MAX = 2
CONFIGURATION = ('.clang-tidy', '.flake8', 'mypy.ini')


# ---- to add a language, recognize its files here and add its programs to linters() ----
def language_of(root, path):
    """Finds the language from the file name, or from the first line of a script without a
    suffix."""
    for ending, language in (('.py', 'python'), ('.sh', 'shell'), ('.cpp', 'c++'), ('.hpp', 'c++')):
        if path.endswith(ending):
            return language
    if '.' not in os.path.basename(path) and not path.startswith('tests/fuzz/corpus/'):
        with open(os.path.join(root, path), 'rb') as file:
            first = file.readline(100)
        if first.startswith(b'#!'):
            return 'python' if b'python' in first else 'shell' if b'sh' in first else None
    return None


def plain(root, command, files):
    """Runs a linter that takes file names and prints one line for each finding. Returns those
    lines."""
    done = subprocess.run([*command, *files], cwd=root, capture_output=True, text=True)
    if done.returncode == 0:
        return []
    found = (done.stdout + done.stderr).splitlines()
    return found or [f'{command[0]} ended with {done.returncode}']


def linters(root, files, flags_of_cpp):
    """Returns (program name, function that returns its findings) for each linter that is needed."""
    by_language = {}
    for path in files:
        by_language.setdefault(language_of(root, path), []).append(path)
    python = by_language.get('python', [])
    typed = [path for path in python if not path.startswith('tests/')]
    if by_language.get('shell'):
        yield 'shellcheck', lambda: plain(
            root, ['shellcheck', '--format=gcc', '--external-sources'], by_language['shell'])
    if python:
        yield 'flake8', lambda: plain(root, ['flake8'], python)
    if typed:
        yield 'mypy', lambda: plain(root, ['mypy', '--no-error-summary'], typed)
    if by_language.get('c++'):
        folder, flags = flags_of_cpp()
        for group, own in clang_tidy.groups_of(by_language['c++'], flags):
            yield clang_tidy.TOOL, lambda group=group, own=own: clang_tidy.findings(
                root, folder, group, own, by_language['c++'])


def findings(root, files, flags_of_cpp):
    """Returns {program: findings} without duplicates, because several sources may include a
    header."""
    found = {}
    with concurrent.futures.ThreadPoolExecutor(JOBS_MAX) as pool:
        running = []
        for program, run in linters(root, files, flags_of_cpp):
            if shutil.which(program) is None:
                found[program] = {f'{program} is missing; scripts/setup.sh ci installs it': None}
            else:
                running.append((program, pool.submit(run)))
        for program, result in running:
            found.setdefault(program, {}).update(dict.fromkeys(result.result()))
    return {program: list(lines) for program, lines in found.items()}


# ---- canaries (deliberate mistakes): a path, its content, and the expected finding, if any ----
MOVED_TWICE = '(Text text) { keep(std::move(text)); keep(std::move(text)); }\n'
# This file predates the linters, so its findings are ignored.
OLD = 'src/old.hpp'
CANARIES = [
    ('a.sh', '#!/bin/sh\ncd "$1" || exit\nrm $2\n', 'SC2086'),
    ('run', '#!/usr/bin/env bash\nlocal x=1\necho "$x"\n', 'SC2168'),
    ('tests/a.py', 'def untyped(x):\n    return y\n', 'F821'),
    ('tests/good.py', 'def untyped(x):\n    return x\n', None),
    ('tools/some-tool.py', 'def half(x: int) -> str:\n    return x / 2\n', 'return-value'),
    ('tools/other/some-tool.py', 'def untyped(x):\n    return x\n', 'no-untyped-def'),
    (OLD, '#pragma once\n#include <utility>\nstruct Text { Text(Text&&); char* bytes; };\n'
     'void keep(Text);\ninline void old' + MOVED_TWICE, None),
    ('src/new.hpp', '#pragma once\n#include "old.hpp"\ninline void header' + MOVED_TWICE,
     'use-after-move'),
    ('src/throws.hpp', '#pragma once\n#include <expected>\n'
     'inline int read(std::expected<int, int> one) { return one.value(); }\n', 'unsafe-functions'),
    # These two files cannot be compiled as one translation unit, because both define `own`.
    ('src/good.cpp', '#include "new.hpp"\nnamespace { int own = 1; }\nint two() { return own; }\n',
     None),
    ('src/twice.cpp', '#include "new.hpp"\nnamespace { char own = 1; }\nvoid source' + MOVED_TWICE,
     'use-after-move'),
]


def broken_canaries():
    with tempfile.TemporaryDirectory() as root:
        root = os.path.realpath(root)
        for name in CONFIGURATION:
            shutil.copy(os.path.join(ROOT, name), root)
        for path, text, _ in CANARIES:
            os.makedirs(os.path.dirname(os.path.join(root, path)), exist_ok=True)
            with open(os.path.join(root, path), 'w', encoding='utf-8') as file:
                file.write(text)
        # The canaries force a split on purpose, so the note about it is not shown.
        with contextlib.redirect_stdout(io.StringIO()):
            found = findings(root, [path for path, _, _ in CANARIES if path != OLD],
                             lambda: (root, {'src/good.cpp': ('-std=c++23',)}))
    lines = [line for of_program in found.values() for line in of_program]
    for path, _, expected in CANARIES:
        own = [line for line in lines if line.startswith(f'{path}:')]
        if not own if expected is None else any(expected in line for line in own):
            continue
        yield f'canary {path}: expected {expected}, found {own or lines}'


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('files', nargs='*', help='check only these files, even if they are older')
    parser.add_argument('--scripts', dest='languages', action='store_const',
                        const=('python', 'shell'), default=('python', 'shell', 'c++'),
                        help='check only Python and shell scripts, which is quick')
    parser.add_argument('--c++', dest='languages', action='store_const', const=('c++',),
                        help='check only C++')
    return parser.parse_args()


def main():
    started = time.monotonic()
    arguments = parse_arguments()
    named = [os.path.relpath(path, ROOT) for path in arguments.files]
    with open(os.path.join(ROOT, LISTED), encoding='utf-8') as file:
        listed = set(file.read().split('\n'))
    files = named or [path for path in files_of_tree()
                      if path not in listed and language_of(ROOT, path) in arguments.languages]
    found = findings(ROOT, files, lambda: (BUILD, clang_tidy.compile_flags(ROOT, BUILD)))
    broken = [] if named else list(broken_canaries())
    for line in broken:
        print(line)
    for program, lines in found.items():
        print(*lines, sep='\n', end='\n' if lines else '')
    with_findings = sorted({line.split(':')[0] for lines in found.values() for line in lines}
                           & set(files))
    if with_findings:
        print('again: tests/style/lint.py', *with_findings)
    count = sum(len(lines) for lines in found.values())
    if not named:
        print(f'{len(CANARIES)} canaries, {len(broken)} broken')
    print(f'{count} findings in {len(files)} files ({time.monotonic() - started:.1f} s)')
    return 1 if broken or count else 0


if __name__ == '__main__':
    sys.exit(main())
