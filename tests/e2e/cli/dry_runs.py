"""Tests that --dry-run changes nothing, both in a database directory and through a server."""
from cli.command_table import SETUP, WRITES
from harness import check_equal, check_has, test
from harness.commands import complains
from harness.servers import start_server


def check_dry_runs(env, *target):
    before = env.ipam('history', '--output', 'json', *target).stdout
    for command in WRITES:
        check_has(env.ipam(*command.split(), '--dry-run', *target).stdout, 'Nothing was changed')
    refused = env.ipam('network', 'delete', 'net-1', '--dry-run', *target, expect=None)
    complains(refused, 1, 'allocation')
    check_equal(env.ipam('history', '--output', 'json', *target).stdout, before, 'the history')


@test()
def cli_dry_runs_change_nothing(env):
    for command in SETUP:
        env.ipam(*command.split())
    check_dry_runs(env)
    _, client = start_server(env)
    check_dry_runs(env, '--server', f'http://127.0.0.1:{client.port}')
