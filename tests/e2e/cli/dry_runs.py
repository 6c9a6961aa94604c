"""Tests that --dry-run changes nothing, both in a database directory and through a server."""
from cli.standalone import complains, says, start_server
from harness import check_equal, test

SETUP = ('network add 10.0.1.0/24', 'network add 10.0.2.0/24', 'network add 10.0.3.0/24',
         'allocate -n net-1 -T 3600', 'reservation add net-1 10.0.1.90')
WRITES = (
    'network add 10.0.4.0/24', 'network edit net-1 -d new', 'network edit net-1 --add-tag new',
    'network carve net-2 -p 26', 'network split net-2 -p 25', 'network merge net-2 net-3',
    'network release net-1', 'network release net-1 --yes', 'network delete 10.0.2.0/24',
    'allocate -n net-1', 'allocate -n net-1 -k 2 --scattered', 'allocation edit alloc-1 -H new',
    'allocation edit alloc-1 --add-tag new', 'lease renew alloc-1 -T 60', 'release 10.0.1.1',
    'reservation add net-1 10.0.1.50', 'reservation edit net-1 res-1 -r new',
    'reservation edit net-1 res-1 --add-tag new', 'reservation delete net-1 res-1',
)


def check_dry_runs(env, *target):
    before = env.ipam('history', '--output', 'json', *target).stdout
    for command in WRITES:
        says(env.ipam(*command.split(), '--dry-run', *target), 'Nothing was changed')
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
