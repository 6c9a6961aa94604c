"""Tests that timed waits use the monotonic clock, so that they end although the wall clock is set
back. The libstdc++ of conda-forge does that only with a macro, which meson.build defines."""
import json
import os
import pathlib
import shutil

from harness import ROOT, Skip, check, check_equal, test, wait_until
from harness.preloads import build_preload
from harness.programs import meson_setup, need
from harness.servers import TlsServer, make_certificates

MACRO = '-D_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1'
# These libraries have only constants and replacements for functions of glibc.
WITHOUT_THREADS = ('src/app/libcommit.a', 'src/app/libold_glibc.a')
PROJECT = '''project('waiter', 'cpp')
executable('waiter', 'waiter.cpp', dependencies: dependency('ipam-raft'))
'''
WAITER = '''#include <condition_variable>
int main() {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable().wait_for(lock, std::chrono::seconds(1));
}
'''


@test()
def certificate_is_renewed_although_the_clock_is_set_back(env):
    used, renewed = make_certificates(env, 'used'), make_certificates(env, 'renewed')
    env.variables['LD_PRELOAD'] = build_preload(env, 'clock_set_back')
    server = TlsServer(env, used)
    shutil.copytree(renewed, used, dirs_exist_ok=True)
    wait_until('the new certificate is used', lambda: 'new connections get' in server.process.log())
    server.get('/health')
    check_equal(server.process.stop(), 0, 'exit code')


@test()
def timed_waits_of_the_binary_use_the_monotonic_clock(env):
    """Asio calls pthread_cond_timedwait on the monotonic clock, so that import is no fault."""
    imported = env.run([need('nm'), '--dynamic', '--undefined-only', env.binary]).stdout
    check('pthread_cond_clockwait' in imported, 'condition variables wait on the wall clock')
    build = os.path.realpath(env.built_binary).removesuffix('/src/server/ipam')
    commands = pathlib.Path(build, 'compile_commands.json')
    if not commands.exists():
        raise Skip('the binary is not in its build directory')
    # The linker keeps one copy of each inline function, so one file without the macro can suffice.
    units = [unit for unit in json.loads(commands.read_bytes())
             if unit['output'].startswith(('src/', 'raft/'))
             and not unit['output'].startswith(WITHOUT_THREADS)]
    check(units, f'{commands} has no file of the binary')
    check_equal([unit['file'] for unit in units if MACRO not in unit['command']], [],
                'files that are compiled without the macro')


@test(120)
def programs_on_the_raft_library_wait_on_the_monotonic_clock(env):
    """Only the program's own file is compiled."""
    project = pathlib.Path(env.path('waiter'))
    library = project / 'subprojects/ipam'
    library.mkdir(parents=True)
    for name in ('meson.build', 'meson_options.txt', 'raft', 'src'):
        (library / name).symlink_to(os.path.join(ROOT, name))
    (project / 'subprojects/ipam.wrap').write_text(
        '[wrap-file]\n[provide]\ndependency_names = ipam-raft\n')
    (project / 'meson.build').write_text(PROJECT)
    (project / 'waiter.cpp').write_text(WAITER)
    meson_setup(env, 'waiter/build', 'waiter')
    compiled = 'waiter.p/waiter.cpp.o'
    env.run(['ninja', '-C', 'waiter/build', compiled])
    imported = env.run([need('nm'), '--undefined-only', f'waiter/build/{compiled}']).stdout
    check('pthread_cond_clockwait' in imported and 'pthread_cond_timedwait' not in imported,
          f'the program waits on the wall clock:\n{imported}')
