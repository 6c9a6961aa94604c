#!/usr/bin/env python3
"""Checks the sources against the current fmt, Asio and other libraries of conda-forge.

Debian has older versions, so the ordinary build misses what newer ones reject. The CI workflow
is checked here too, with actionlint.

The sources are only parsed and type-checked. The versions are pinned, so that the check fails only
after a change. Raise them before a release.
"""
import glob
import hashlib
import os
import re
import subprocess
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from harness.programs import install_from_conda_forge  # noqa: E402

BUILD = os.path.join(ROOT, 'build-current')
PACKAGES = ('gxx=16.2.0', 'fmt=12.2.0', 'asio=1.36.0', 'libboost-headers=1.91.0',
            'libsqlite=3.54.1', 'openssl=4.0.1', 'libabseil=20260526.0', 'actionlint=1.7.12')
PREFIX = os.path.join(BUILD, hashlib.sha256(repr(PACKAGES).encode()).hexdigest()[:12])
FLAGS = ['-std=c++23', '-fsyntax-only', '-Wall', '-Wextra', '-Werror', '-Wno-subobject-linkage',
         '-DIPAM_VERSION="0"', '-DFMT_HEADER_ONLY', '-DASIO_STANDALONE', '-DASIO_NO_DEPRECATED',
         '-I.', '-Isrc', '-isystem', f'{PREFIX}/include',
         # This path has the headers of the C libraries that parse imported files.
         '-idirafter', '/usr/include']
# The build compiles these files only with older versions of fmt, and with glibc 2.35 to 2.37.
LEFT_OUT = ('src/precompiled/fmt_library.cpp', 'src/app/old_glibc.cpp')
# This snippet must fail to compile, which proves that a current fmt is in use. fmt 12 declares
# fmt::join only in <fmt/ranges.h>.
CANARY = '#include <fmt/format.h>\nint list[] = {1};\nauto joined = fmt::join(list, ",");\n'


def run(*command):
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)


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
    if not os.path.exists(f'{PREFIX}/bin/actionlint'):
        install_from_conda_forge(PREFIX, PACKAGES)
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
