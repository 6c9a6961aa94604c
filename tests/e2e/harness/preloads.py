"""Libraries that tests preload into a process to change its clock or its disk."""
import glob
import os
import shutil

from harness import Skip

FAKETIME = '/usr/lib/*/faketime/libfaketimeMT.so.1'


def build_preload(env, name, folder=os.path.dirname(__file__)):
    """Compiles NAME.c of the folder for LD_PRELOAD, and returns the path of the library."""
    library = env.path(f'{name}.so')
    if os.path.exists(library):
        return library
    source = os.path.join(os.path.abspath(folder), f'{name}.c')
    compiler = next((name for name in ('cc', 'gcc', 'clang') if shutil.which(name)), None)
    if compiler is None:
        raise Skip('no C compiler')
    env.run([compiler, '-shared', '-fPIC', '-o', library, source, '-ldl'])
    return library


def preload_of_faketime():
    found = glob.glob(FAKETIME)
    if not found:
        raise Skip(f'{FAKETIME} is not there (Debian: faketime)')
    return found[0]


def own_wall_clock(env):
    """Returns the variables with which libfaketime changes only the wall clock of a process."""
    return {'LD_PRELOAD': f'{build_preload(env, "real_timers")}:{preload_of_faketime()}',
            'FAKETIME_DONT_FAKE_MONOTONIC': '1'}
