#!/usr/bin/env python3
"""Checks that each source file compiles separately, as it must in a subproject and with
`scripts/build.sh --single`. A unity build can hide a missing include or declaration.
"""
import argparse
import concurrent.futures
import json
import os
import re
import subprocess
import sys
import tempfile

from test_style import ROOT

OUTPUTS = re.compile(r'^\S*ccache | -(?:o|MF|MQ) \S+| -MD')


def commands_in(build):
    """Returns the compile command of each source file. If a file is compiled more than once, the
    first command is used."""
    compiler = subprocess.check_output(os.path.join(ROOT, 'scripts/compiler.sh'), text=True)
    subprocess.run(['meson', 'setup', build, '-Dtests=true'], cwd=ROOT, check=True,
                   stdout=subprocess.DEVNULL, env={**os.environ, 'CXX': compiler.strip()})
    with open(os.path.join(build, 'compile_commands.json'), encoding='utf-8') as file:
        return {os.path.relpath(os.path.join(build, entry['file']), ROOT):
                OUTPUTS.sub('', entry['command']) for entry in reversed(json.load(file))}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('paths', nargs='*', default=['raft/', 'src/', 'tests/', 'tools/'],
                        help='check only the files whose paths begin with one of these')
    parser.add_argument('--share', default='1/1', metavar='K/N',
                        help='check only the Kth of N equal shares of the files')
    arguments = parser.parse_args()
    beginnings = tuple(arguments.paths)
    share, shares = map(int, arguments.share.split('/'))
    with tempfile.TemporaryDirectory() as build:
        commands = commands_in(build)
        paths = sorted(path for path in commands if path.startswith(beginnings))[share - 1::shares]

        def fails(path):
            return subprocess.run(f'{commands[path]} -fsyntax-only -fdiagnostics-color=never',
                                  shell=True, cwd=build).returncode != 0
        jobs = int(subprocess.check_output(os.path.join(ROOT, 'scripts/jobs.sh')))
        with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
            failed = [path for path, bad in zip(paths, pool.map(fails, paths)) if bad]
    print(f'{len(failed)} of {len(paths)} sources do not compile separately')
    if failed:
        print('again: tests/style/alone.py', *failed)
    return 1 if failed or not paths else 0


if __name__ == '__main__':
    sys.exit(main())
