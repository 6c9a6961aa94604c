"""Follows the guide that removes a stored secret or personal data."""
import json
from pathlib import Path

from harness import Environment, check, check_equal, check_has, test, wait_until
from harness.documents import blocks
from harness.guides import with_ipam_in_the_path
from harness.preloads import own_wall_clock
from harness.servers import start_server

PAGE = 'stored-secrets'
VALUES = 'hunter2', 'hunter3', 'alice', 'alices-laptop'
FORMER_OWNER = 'carol'
HOSTS = ('IP,Hostname,Owner,Password\n10.1.0.5,db,alice,hunter2\n'
         '10.1.0.6,alices-laptop,,hunter3\n10.1.0.7,web,bob,\n'
         f'10.1.0.8,old,{FORMER_OWNER},\n' +
         ''.join(f'10.1.{1 + n // 250}.{1 + n % 250},,,hunter2-{n}\n' for n in range(750)))


@test()
def the_guide_removes_a_stored_secret_and_personal_data(env: Environment) -> None:
    with_ipam_in_the_path(env)

    def shell(commands: str) -> str:
        return str(env.run(['bash', '-ec', commands]).stdout)

    def check_clean(place: str, text: str) -> None:
        check(not any(value in text for value in VALUES), f'{place} has a value: {text[:2000]}')

    server, _ = start_server(env)
    env.ipam('network', 'add', '10.1.0.0/22')
    Path(env.path('hosts.csv')).write_text(HOSTS)
    env.ipam('import', 'hosts.csv', '--column', 'Password=metadata', '--message', 'for alice')
    env.ipam('release', '10.1.0.6')
    env.ipam('release', '10.1.0.8')
    env.ipam('token', 'create', 'monitor', '--role', 'viewer')
    removal, = blocks(PAGE, '1. Remove the current values')
    restart, views = blocks(PAGE, '2. Let the copies expire')
    check_has(shell(removal), 'hunter2', 'alice')
    check_clean('the export', env.ipam('export').stdout)
    check_has(shell(views), *VALUES)
    env.ipam('backup', 'old.db')

    server.stop()
    usual_variables = dict(env.variables)
    env.variables.update(own_wall_clock(env), FAKETIME='+26h')
    server, _ = start_server(env, *restart.split()[2:])
    env.variables = usual_variables
    wait_until('the copies have expired',
               lambda: not any(value in shell(views) for value in VALUES), 90)

    env.ipam('restore', 'old.db', '--data-dir', 'restored')
    check_has(env.ipam('list', '--all', '--output', 'json', '--db', 'restored').stdout, 'hunter3')

    def bytes_of(*names: str) -> str:
        paths = [Path(env.path(name)) for name in names]
        files = [one for path in paths for one in (path.iterdir() if path.is_dir() else [path])]
        return ''.join(file.read_text('latin-1') for file in files)

    restoration, migration = blocks(PAGE, '3. Erase the files')
    shell(restoration)
    check('hunter2' in bytes_of('last.db'), 'the unused pages of the backup have no password')
    check_clean('the restored data', bytes_of('new-data', 'clean.db'))
    env.ipam('restore', 'clean.db', '--data-dir', 'final')
    for command in ('list', 'token list'):
        listed = f'ipam {command} --output json'
        check_equal([one['id'] for one in json.loads(shell(f'{listed} --db final'))],
                    [one['id'] for one in json.loads(shell(listed))], f'the IDs of {command}')

    check(FORMER_OWNER in bytes_of('clean.db'), 'the guide says that former owners stay')
    shell(migration)
    check_has(env.ipam('list', '--db', 'empty-data').stdout, 'db', 'web')
    check(FORMER_OWNER not in bytes_of('empty-data'), 'the new database has the former owner')
