"""Tests that a confirmation changes nothing that someone else changed while it was open."""
import glob
import os
import subprocess

from cli.command_table import specifications
from harness import ROOT, check, check_equal, check_has, test
from harness.servers import start_server
from harness.terminal import open_terminal, read_terminal, terminal_output

QUESTION = b'[y/N] '

# For each command that asks: its arguments, the path of its target, and that target's name.
CONFIRMATIONS = {
    'release': ('--where tag=old', '/allocations/alloc-1', '10.0.1.1 (job)'),
    'allocation edit': ('--where tag=old -d mine', '/allocations/alloc-1', '10.0.1.1 (job)'),
    'move': ('10.0.1.0/24 --to 10.0.2.0/24', '/allocations/alloc-1', '10.0.1.1 (job)'),
    'network edit': ('--where tag=old -d mine', '/networks/net-3', '10.0.3.0/24'),
    'network delete': ('--where tag=old', '/networks/net-3', '10.0.3.0/24'),
    'reservation edit': ('--where tag=old -r mine', '/networks/net-1/reservations/res-1',
                         '10.0.1.200'),
    'reservation delete': ('--where tag=old', '/networks/net-1/reservations/res-1', '10.0.1.200'),
    'vlan edit': ('--where tag=old -d mine', '/vlans/vlan-1', 'VLAN 7'),
}
EXEMPT = {
    'network release': 'It asks about all hosts of the network, and lists none.',
    'undo': 'The server refuses an undo that conflicts with a later change.',
    'cluster recover': 'It never asks. Without --yes, it only reports.',
}
# Each of these files asks one question, for the commands above.
ASKING_FILES = ['history_commands.cpp', 'lease_commands.cpp', 'where_option.cpp']


def confirm_after(env, arguments, meanwhile):
    """Answers yes after calling `meanwhile`, and returns the exit code and the later output."""
    reader, writer = open_terminal(200)
    with subprocess.Popen(['./ipam', *arguments], cwd=env.directory,
                          env={**env.variables, 'TERM': 'dumb'}, stdin=writer, stdout=writer,
                          stderr=writer) as process:
        os.close(writer)
        shown = b''
        try:
            while not shown.endswith(QUESTION):
                shown += os.read(reader, 4096)
        except OSError:
            check(False, f'{arguments} did not ask: {shown!r}')
        try:
            meanwhile()
        finally:
            os.write(reader, b'y\n')
        output = read_terminal(reader)
    return process.returncode, ' '.join(output.split())


def start_with_targets(env, *options):
    server, client = start_server(env, *options)
    client.post('/networks', {'cidr': '10.0.1.0/24'})
    client.post('/networks', {'cidr': '10.0.2.0/24'})
    client.post('/networks', {'cidr': '10.0.3.0/24', 'tags': ['old']})
    client.post('/allocations', {'network_id': 'net-1', 'hostname': 'job', 'tags': ['old'],
                                 'ttl': 3600})
    client.post('/networks/net-1/reservations', {'start': '10.0.1.200', 'tags': ['old']})
    client.post('/vlans', {'vid': 7, 'tags': ['old']})
    return server, client


@test()
def every_confirmation_keeps_a_change_that_it_did_not_show(env):
    asking = {command['words'] for command in specifications(env)['commands']
              if any(option['name'] == 'yes' for option in command['options'])}
    check_equal(sorted(asking | {'undo'}), sorted([*CONFIRMATIONS, *EXEMPT]), 'commands that ask')
    questions = []
    for path in glob.glob(os.path.join(ROOT, 'src/**/*.cpp'), recursive=True):
        with open(path, encoding='utf-8') as file:
            questions += [os.path.basename(path)] * file.read().count('confirm(context')
    check_equal(sorted(questions), ASKING_FILES, 'files that ask')

    for words, (arguments, path, name) in CONFIRMATIONS.items():
        server, client = start_with_targets(env, '--db', env.path(words))
        line = [*words.split(), *arguments.split(), '--server', f'http://127.0.0.1:{client.port}']
        theirs = {}

        def edit(client=client, path=path, theirs=theirs):
            client.expect(200, 'PATCH', path, {'tags': ['old', 'theirs']})
            theirs.update(client.get(path).json())
        code, output = confirm_after(env, line, edit)
        check_equal(code, 1, f'exit code of {words} after {output}')
        check_has(output, f'{name} was edited')
        check_equal(client.get(path).json(), theirs, f'the target of {words}')
        code, output = confirm_after(env, line, lambda: None)
        check_equal(code, 0, f'exit code of a new confirmation of {words} after {output}')
        server.stop()


@test()
def a_confirmation_releases_only_the_hosts_that_it_listed(env):
    _, client = start_with_targets(env)
    release = ['release', '--where', 'tag=old']

    def add_job():
        client.post('/allocations', {'network_id': 'net-1', 'tags': ['old']})

    def replace_job():
        add_job()
        client.post('/allocations/alloc-1/release', {}, expect=204)

    def renew_and_add_job():
        client.post('/allocations/alloc-2/renew', {'ttl': 7200}, expect=200)
        add_job()

    def hosts():
        return [host['id'] for host in client.get('/allocations').json()]

    code, output = confirm_after(env, release, replace_job)
    check_has(output, '10.0.1.1 (job) is no longer allocated')
    check_equal((code, hosts()), (1, ['alloc-2']), 'after a replacement')
    code, output = confirm_after(env, release, renew_and_add_job)
    check_equal((code, hosts()), (0, ['alloc-3']), f'after a renewal and {output}')


@test()
def a_confirmed_move_gives_only_the_addresses_that_it_listed(env):
    _, client = start_with_targets(env)
    move = ['move', '10.0.1.0/24', '--to', '10.0.2.0/24']
    code, output = confirm_after(
        env, move, lambda: client.post('/allocations', {'network_id': 'net-2'}))
    check_has(output, 'nothing was moved')
    check_equal((code, client.get('/allocations/alloc-1').json()['status']), (1, 'allocated'),
                'after the destination has changed')
    check_equal(confirm_after(env, move, lambda: None)[0], 0, 'exit code of a new confirmation')


@test()
def a_preview_names_the_vrf_of_each_host(env):
    _, client = start_with_targets(env)
    client.post('/vrfs', {'name': 'blue'})
    twin = client.post('/networks', {'cidr': '10.0.1.0/24', 'vrf': 'blue'}).json()['id']
    client.post('/allocations', {'network_id': twin, 'hostname': 'job', 'tags': ['old']})
    shown = terminal_output(env, ['release', '--where', 'tag=old', '--dry-run'], 120)
    check_equal(['blue' in line for line in shown.splitlines() if '10.0.1.1' in line],
                [False, True], f'the hosts in blue of {shown}')


@test()
def a_bulk_edit_says_how_many_objects_needed_no_change(env):
    start_with_targets(env)

    def edit(selection):
        arguments = ['network', 'edit', '--where', selection, '-d', 'Office', '--yes']
        return terminal_output(env, arguments, 120, has_notes=True)

    check('no change' not in edit('tag=old'), 'a note although the network has changed')
    check_has(edit('within=10.0.0.0/16'), 'Note: 1 network needed no change.')
    check_has(edit('within=10.0.0.0/16'), 'Note: 3 networks needed no change.')
