"""Tests that BIND accepts the exported zone files."""
import os
import shutil

from harness import Skip, check, check_equal, test
from harness.documents import commands_in
from harness.guides import with_ipam_in_the_path


def load(env, zone, path):
    """Checks a zone file with the default strictness of named, which rejects the entire zone for
    one invalid name."""
    done = env.run(['named-checkzone', '-k', 'fail', zone, path], expect=None)
    with open(env.path(path), encoding='utf-8') as file:
        text = file.read()
    check_equal(done.returncode, 0, f'{zone}: {done.stdout}\n{text}')
    return text


@test()
def zone_files_load_in_bind(env):
    if not shutil.which('named-checkzone'):
        raise Skip('named-checkzone is not installed')
    env.ipam('network', 'add', '192.0.2.0/24')
    env.ipam('network', 'add', '2001:db8::/64')
    for name in ('web.example.com', 'short', 'db_1.example.com', 'web-.example.com', 'a..b',
                 'mail.example.org', '10.1.2.3', '-'):
        env.ipam('allocate', '-c', '192.0.2.0/24', '-H', name)
    env.ipam('allocate', '-c', '2001:db8::/64', '-H', 'six')
    zones = ('example.com', '2.0.192.in-addr.arpa', '0/26.2.0.192.in-addr.arpa',
             '0-63.2.0.192.in-addr.arpa', '8.b.d.0.1.0.0.2.ip6.arpa', '_tcp.example.com')
    for more in ([], ['--name-server', 'ns.example.net'], ['--domain', 'example.com'],
                 ['--domain', 'example.com', '--name-server', 'ns.example.net']):
        for zone in zones:
            done = env.ipam('export', '--format', 'zone', '--zone', zone, *more)
            with open(env.path('zone'), 'w', encoding='utf-8') as file:
                file.write(done.stdout)
            load(env, zone, 'zone')
            check('--name-server' in more or 'no name server was specified' in done.stderr,
                  f'{zone}: {done.stderr}')
    # This zone has its own name server.
    env.ipam('allocate', '-c', '192.0.2.0/24', '-H', 'ns')
    done = env.ipam('export', '--format', 'zone', '--zone', 'example.com')
    with open(env.path('zone'), 'w', encoding='utf-8') as file:
        file.write(done.stdout)
    check('@ IN NS ns.example.com.' in load(env, 'example.com', 'zone'), 'another name server')


@test()
def zone_files_as_documented(env):
    """Runs the examples in the CLI's help."""
    if not shutil.which('named-checkzone'):
        raise Skip('named-checkzone is not installed')
    with_ipam_in_the_path(env)
    env.ipam('network', 'add', '192.0.2.0/24')
    env.ipam('allocate', '-c', '192.0.2.0/24', '-H', 'web')
    commands = [command for command in commands_in('docs/reference/cli.md', 'ipam export')
                if '--format zone' in command]
    check_equal(len(commands), 2, f'commands with zones: {commands}')
    for command in commands:
        env.run(['bash', '-c', command])
        zone = command.split('--zone ')[1].split()[0]
        check('web' in load(env, zone, os.path.basename(command.split('> ')[1])), command)
