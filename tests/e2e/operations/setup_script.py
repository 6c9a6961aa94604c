"""Tests scripts/setup.sh on a plain Debian 12 with g++ 12, whose package managers are mocks."""
import os
import pathlib
import re
import shutil
import stat

from harness import ROOT, check, check_equal, check_has, test
from harness.documents import read_document
from harness.programs import need, need_root

TOOLS = ('awk', 'bash', 'cat', 'chmod', 'comm', 'dirname', 'env', 'find', 'grep', 'id', 'mkdir',
         'mktemp', 'rm', 'sed', 'sh', 'sort', 'tail', 'uname')
MOCKS = {
    'c++': 'echo 12',
    'dpkg-query': 'exit 1',
    'apt-get': 'echo "$@" >>apt-get.calls',
    # Like the real one, it needs certificates, follows the umask, and is silent with -q.
    'micromamba': '''
        if [ -e offline ] || ! grep -qw ca-certificates apt-get.calls; then
          case " $* " in *" -q "*) ;; *) echo 'critical libmamba Download error' >&2 ;; esac
          exit 1
        fi
        mkdir -p /opt/gcc-16/bin /opt/gcc-16/lib/gcc/machine/16
        cd /opt/gcc-16
        : >lib/gcc/machine/16/specs
        printf '#!/bin/sh\\necho 16.2.0\\n' >"bin/$(uname -m)-conda-linux-gnu-g++"
        chmod +x bin/*''',
}
MOUNTED = ('etc', 'opt', 'usr/local/bin')


class PlainDebian:
    """The folders that the script changes are replaced by folders of the test."""

    def __init__(self, env):
        need_root()
        self.env, self.root = env, pathlib.Path(env.directory)
        for folder in (*MOUNTED, 'tools'):
            (self.root / folder).mkdir(parents=True)
        (self.root / 'etc/os-release').write_text('ID=debian\nVERSION_ID=12\n')
        for tool in TOOLS:
            (self.root / 'tools' / tool).symlink_to(os.path.realpath(need(tool)))
        for name, script in MOCKS.items():
            (self.root / 'tools' / name).write_text(f'#!/bin/sh\n{script}\n')
            (self.root / 'tools' / name).chmod(0o755)
        # The clone may be in one of the mounted folders.
        shutil.copytree(os.path.join(ROOT, 'scripts'), self.root / 'scripts')
        self.compiler = self.root / 'opt/gcc-16'

    def run(self, command, expect=0):
        mounts = ''.join(f'mount --bind {folder} /{folder}; ' for folder in MOUNTED)
        path = f'{self.root}/tools:/usr/local/bin'
        return self.env.run(['unshare', '--mount', 'sh', '-ec',
                             f'{mounts} exec env -i PATH={path} sh -c "$0"', command],
                            expect=expect)

    def private_files(self):
        """Returns the files of the compiler that other users cannot read or run as root can."""
        modes = {path: path.stat().st_mode for path in (self.compiler, *self.compiler.rglob('*'))}
        return [str(path) for path, mode in modes.items()
                if not mode & stat.S_IROTH or (mode & stat.S_IXUSR and not mode & stat.S_IXOTH)]


@test()
def setup_of_the_dockerfile_installs_certificates_before_the_compiler(env):
    system = PlainDebian(env)
    system.run(re.search(r'^RUN (scripts/setup\.sh \w*)', read_document('Dockerfile'), re.M)[1])
    check_equal(system.run('$(scripts/compiler.sh) -dumpversion').stdout, '16.2.0\n', 'compiler')


@test()
def setup_installs_nothing_if_it_cannot_get_the_compiler(env):
    system = PlainDebian(env)
    os.remove(env.path('tools/micromamba'))
    check_has(system.run('scripts/setup.sh', expect=1).stderr, 'put micromamba in the PATH')
    check(not os.path.exists(env.path('apt-get.calls')), 'packages were installed in vain')


@test()
def setup_shows_why_the_download_of_the_compiler_failed(env):
    system = PlainDebian(env)
    pathlib.Path(env.path('offline')).touch()
    errors = system.run('scripts/setup.sh', expect=1).stderr
    check_has(errors, 'Download error')
    check_has(errors, 'g++ 16 was not installed')


@test()
def setup_leaves_a_compiler_that_every_user_can_run(env):
    system = PlainDebian(env)
    system.run('umask 077 && scripts/setup.sh')
    check_equal(system.private_files(), [], 'private files after a setup with umask 077')
    system.run('chmod -R go= /opt/gcc-16 && scripts/setup.sh')
    check_equal(system.private_files(), [], 'private files after a second setup')
    shutil.rmtree(system.compiler)
    system.run('scripts/setup.sh && g++-16 -dumpversion')
