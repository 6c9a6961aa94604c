#!/usr/bin/env python3
"""Checks the sources against the current g++, fmt and Asio of conda-forge.

Debian 12 has older versions, so the ordinary build misses what newer ones reject. The CI workflow
is checked here too, with actionlint.

The sources are only parsed and type-checked. The check is skipped, and says so, if micromamba is
missing or cannot install the packages.
"""
import glob
import os
import re
import shutil
import subprocess
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BUILD = os.path.join(ROOT, 'build-current')
PREFIX = os.path.join(BUILD, 'environment')
PACKAGES = ('gxx', 'fmt>=12', 'asio', 'libboost-headers', 'libsqlite', 'openssl', 'actionlint')
FLAGS = ['-std=c++20', '-fsyntax-only', '-Wall', '-Wextra', '-Werror', '-Wno-subobject-linkage',
         '-DIPAM_VERSION="0"', '-DFMT_HEADER_ONLY', '-DASIO_STANDALONE', '-DASIO_NO_DEPRECATED',
         '-I.', '-Isrc', '-isystem', f'{PREFIX}/include',
         # This path has the headers of the C libraries that parse imported files.
         '-idirafter', '/usr/include']
# This file is compiled only with fmt 9.
LEFT_OUT = ('src/precompiled/fmt_library.cpp',)
# This snippet must fail to compile, which proves that a current fmt is in use. fmt 12 declares
# fmt::join only in <fmt/ranges.h>.
CANARY = '#include <fmt/format.h>\nint list[] = {1};\nauto joined = fmt::join(list, ",");\n'


def run(*command):
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


def install():
    """Installs the toolchain if it is missing. Returns the reason for skipping the check, or an
    empty string on success."""
    if os.path.exists(f'{PREFIX}/bin/actionlint'):
        return ''
    if shutil.which('micromamba') is None:
        return 'micromamba is not installed'
    done = run('micromamba', 'create', '-y', '-q', '-p', PREFIX, '-c', 'conda-forge', *PACKAGES)
    return f'micromamba failed: {done.stderr.strip()[-200:]}' if done.returncode != 0 else ''


def errors_of(name, text):
    path = os.path.join(BUILD, f'{name}.cpp')
    with open(path, 'w', encoding='utf-8') as file:
        file.write(text)
    done = run(f'{PREFIX}/bin/g++', *FLAGS, path)
    if done.returncode == 0:
        return []
    return [line for line in done.stderr.splitlines() if 'error' in line] or [done.stderr]


def version_of(header, macro):
    with open(f'{PREFIX}/include/{header}', encoding='utf-8') as file:
        return re.search(rf'#define {macro} (\d+)', file.read())[1]


def main():
    os.chdir(ROOT)
    os.makedirs(BUILD, exist_ok=True)
    if reason := install():
        print(f'skipped: {reason}')
        return 0
    errors = [] if errors_of('canary', CANARY) else ['the canary compiles, so fmt is too old']
    for folder in sorted(glob.glob('src/*/') + glob.glob('raft/*/')):
        sources = sorted(set(glob.glob(f'{folder}**/*.cpp', recursive=True)) - set(LEFT_OUT))
        errors += errors_of(folder.strip('/').replace('/', '-'),
                            ''.join(f'#include "{source}"\n' for source in sources))
    workflows = run(f'{PREFIX}/bin/actionlint', *glob.glob('.github/workflows/*.yml'))
    if workflows.returncode != 0:
        errors.append(workflows.stdout + workflows.stderr)
    for line in errors:
        print(line)
    print(f'g++ {run(f"{PREFIX}/bin/g++", "-dumpfullversion").stdout.strip()}, '
          f'fmt {version_of("fmt/base.h", "FMT_VERSION")}, '
          f'Asio {version_of("asio/version.hpp", "ASIO_VERSION")}: {len(errors)} errors')
    return 1 if errors else 0


if __name__ == '__main__':
    sys.exit(main())
