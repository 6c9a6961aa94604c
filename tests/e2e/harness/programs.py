"""Provides the programs and privileges that tests need."""
import atexit
import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Iterable

from harness import ROOT, Skip, check, private_network

BINARY = os.path.join(ROOT, 'build/src/server/ipam')
INSTALL_SECONDS_MAX = 600


def copy_of_binary(binary: str = BINARY) -> str:
    """Returns a copy that lasts until this process exits, so that a build cannot replace the
    binary during a test."""
    if not os.access(binary, os.X_OK):
        sys.exit(f'{binary} is missing; build it with scripts/build.sh')
    folder = tempfile.mkdtemp(prefix='ipam-binary-')
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    os.chmod(folder, 0o755)
    return shutil.copy(binary, os.path.join(folder, 'ipam'))


def need(program: str) -> str:
    """Returns the path of a program, or skips the test."""
    path = shutil.which(program, path=os.environ.get('PATH', '') + ':/usr/sbin:/sbin')
    if not path:
        raise Skip(f'{program} is not installed')
    return path


def need_root() -> None:
    """Skips the test unless it runs as root in private namespaces. An ordinary user also has the
    user ID 0 in the namespace that run.py creates, but no other user exists there."""
    with open('/proc/self/uid_map', encoding='ascii') as file:
        users = sum(int(line.split()[2]) for line in file)
    if not private_network() or os.geteuid() != 0 or users == 1:
        raise Skip('it needs root and private namespaces')


def install(command: list[str]) -> None:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=INSTALL_SECONDS_MAX)
    check(done.returncode == 0, f'{" ".join(command)} failed: {done.stderr[-2000:]}')


def link_npm_packages(folder: str) -> None:
    """Makes the packages of tests/npm available as node_modules in this folder.

    Each version of the lock file is installed once, in its own folder, so that `npm ci` never
    deletes packages that a running test uses.
    """
    files = {name: Path(ROOT, 'tests/npm', name).read_bytes()
             for name in ('package.json', 'package-lock.json')}
    cache = Path(ROOT, '.cache/npm', hashlib.sha256(b''.join(files.values())).hexdigest()[:12])
    cache.mkdir(parents=True, exist_ok=True)
    marker = cache / 'node_modules/.complete'  # An interrupted installation lacks this file.
    with open(cache / 'lock', 'wb') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not marker.exists():
            for name, content in files.items():
                (cache / name).write_bytes(content)
            install([need('npm'), 'ci', '--no-audit', '--no-fund', '--ignore-scripts',
                     '--prefix', str(cache.resolve())])
            marker.touch()
    Path(folder, 'node_modules').symlink_to(marker.parent)


def install_from_conda_forge(folder: str, packages: Iterable[str]) -> None:
    """The option -q is left out, because it would hide the errors too."""
    install([need('micromamba'), 'create', '-y', '-p', folder, '--override-channels',
             '-c', 'conda-forge', *packages])


def meson_setup(env, *arguments, **options):
    """Configures a build with the compiler that scripts/build.sh would use."""
    compiler = env.run([os.path.join(ROOT, 'scripts/compiler.sh')]).stdout.strip()
    return env.run(['meson', 'setup', *arguments], env={**env.variables, 'CXX': compiler},
                   seconds_max=300, **options)


def need_programs(env, *programs):
    env.variables['PATH'] += ':/usr/sbin:/sbin'
    for program in programs:
        if not shutil.which(program, path=env.variables['PATH']):
            raise Skip(f'{program} is not installed; run scripts/setup.sh ci')
