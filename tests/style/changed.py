#!/usr/bin/env python3
"""Runs the checks of this folder for a change, with the slow ones limited to the changed files.

CI checks every file, so it also finds what a changed header breaks elsewhere.
"""
import argparse
import concurrent.futures
import pathlib
import subprocess
import sys
import time

from test_style import ROOT, files_of_tree

HERE = pathlib.Path(__file__).resolve().parent


def changed_files(revision: str) -> list[str]:
    """Returns the existing files that differ from the revision, including the untracked ones."""
    commands = (['git', 'diff', '--name-only', revision, '--'],
                ['git', 'ls-files', '--others', '--exclude-standard'])
    names = {name for command in commands
             for name in subprocess.check_output(command, cwd=ROOT, text=True).splitlines()}
    return [path for path in files_of_tree() if path in names]


def commands_for(changed: list[str]) -> list[list[str]]:
    """Returns the scripts with their arguments, the slowest first."""
    older = set((HERE / 'files-without-lint.txt').read_text().splitlines())
    limited = {'lint.py': [path for path in changed if path not in older],
               'alone.py': [path for path in changed if path.endswith('.cpp')
                            and not path.startswith('tests/fuzz/')],
               'test_format.py': changed}
    return [*([script, *files] for script, files in limited.items() if files),
            *([path.name] for path in sorted(HERE.glob('test_*.py')) if path.name not in limited)]


def passes(command: list[str]) -> bool:
    done = subprocess.run([sys.executable, HERE / command[0], *command[1:]], cwd=ROOT, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    print(f'FAILED {command[0]}\n{done.stdout}' if done.returncode else f'ok {command[0]}',
          flush=True)
    return done.returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('revision', nargs='?', default='HEAD',
                        help='the commit before the change (default: HEAD)')
    revision, started = parser.parse_args().revision, time.monotonic()
    try:
        changed = changed_files(revision)
    except subprocess.CalledProcessError:
        parser.error(f'Git cannot list the changes since {revision}')
    with concurrent.futures.ThreadPoolExecutor(3) as threads:
        results = list(threads.map(passes, commands_for(changed)))
    print(f'{len(changed)} changed files in {time.monotonic() - started:.0f} s: '
          f'{results.count(True)} passed, {results.count(False)} failed')
    return 0 if all(results) else 1


if __name__ == '__main__':
    sys.exit(main())
