"""Tests the backtrace of a packaged server, as docs/run/troubleshooting.md describes it."""
import pathlib
import re

from harness import check, free_port, test
from harness.documents import commands_in
from harness.programs import need
from harness.servers import wait_healthy
from operations.package_files import made


@test(600)
def crash_of_a_packaged_server_yields_a_backtrace(env):
    package, tree, port = made(env, 'packages'), env.path('tree'), free_port()
    env.run(['dpkg-deb', '-x', package, tree])
    server = env.start('packaged', [f'{tree}/usr/bin/ipam', 'server', '--host', '127.0.0.1',
                                    '--port', str(port), '--db', env.path('data')])
    wait_healthy(port, server)
    # gdb saves the dump, because a setting of the whole machine decides where the kernel would.
    pid = str(server.popen.pid)
    env.run([need('gdb'), '-batch', '-p', pid, '-ex', f'shell kill -SEGV {pid}', '-ex', 'continue',
             '-ex', 'generate-core-file core', '-ex', 'kill'], seconds_max=120)
    server.kill()

    [command] = [line for line in commands_in('docs/run/troubleshooting.md', 'A server crashes')
                 if line.startswith('gdb ')]
    command = command.replace(' /usr/bin/', f' -iex "set debug-file-directory {tree}/usr/lib/debug"'
                                            f' {tree}/usr/bin/')

    def backtrace():
        env.run(['bash', '-c', command], seconds_max=120)
        return pathlib.Path(env.path('backtrace.txt')).read_text()

    check(' in main (' not in backtrace(), 'the packaged binary is not stripped')
    env.run(['dpkg-deb', '-x', package.replace('/ipam_', '/ipam-dbgsym_'), tree])
    text = backtrace()
    check('SIGSEGV' in text and ' in main (' in text, text)
    if 'build-optimized' in env.built_binary:
        check(re.search(r' at \S*src/server/\w+\.cpp:\d+', text), text)
