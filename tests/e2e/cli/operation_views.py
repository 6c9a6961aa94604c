"""Tests what a terminal shows of a cluster, the history and suggested commands."""
import re

from harness import Environment, check, check_equal, test, wait_until
from harness.clusters import Cluster, Node
from harness.servers import start_server
from harness.terminal import terminal_output


def shown_on_terminal(env: Environment, *arguments: str) -> str:
    shown: str = terminal_output(env, arguments, 80, has_notes=True, NO_COLOR='1')
    check(all(len(line) <= 80 or re.match(r'  \S*ipam ', line) for line in shown.split('\n')),
          f'a line is too wide: {shown}')
    return shown


def await_verdict(env: Environment, node: Node, verdict: str) -> str:
    def status() -> str:
        shown = shown_on_terminal(env, 'cluster', 'status', '--server',
                                  f'http://127.0.0.1:{node.http_port}')
        if not shown.startswith(verdict + '\n'):
            raise ValueError(shown)
        return shown
    shown: str = wait_until(f'the verdict is "{verdict}"', status)
    check_equal(re.findall(r'^(\d) +\S+:\d+ ', shown, re.M), ['1', '2', '3'], 'the members')
    check(re.search(rf'node {node.id} \(\w+\), term \d+\n.*commit index \d+, applied index', shown),
          shown)
    return shown


@test()
def cluster_status_begins_with_its_verdict(env: Environment) -> None:
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    first, second = (node for node in cluster.nodes if node is not leader)
    await_verdict(env, first, 'Cluster 100 is healthy. One node can fail.')
    first.kill()
    shown = await_verdict(env, leader,
                          'Cluster 100 needs attention. One more failure pauses changes.')
    check(shown.split('\n')[1].startswith(f'Node {first.id}: '), shown)
    second.kill()
    await_verdict(env, leader, 'Cluster 100 needs attention. Changes are paused.')


@test()
def history_shows_changes_below_their_row_and_a_time_for_at(env: Environment) -> None:
    start_server(env)
    cidr = '2001:db8:1234:5678::/64'
    env.ipam('network', 'add', cidr, '-d', 'Old')
    env.ipam('network', 'edit', cidr, '-d', 'New', '--metadata', 'rack=7', '--message', 'CHG-1')
    row, *changes = shown_on_terminal(env, 'history', '--limit', '1').split('\n')[1:]
    check(cidr in row, row)
    check_equal(changes[:3], ['  network_updated  description: Old -> New', '  rack: (none) -> 7',
                              '  Message: CHG-1'], 'the changes')
    check('incomplete' not in ''.join(changes), changes)
    env.ipam('reservation', 'add', cidr, '2001:db8:1234:5678::10', '-r', 'Router')
    shown = shown_on_terminal(env, 'history')
    check('\n  reservation_created  reason: Router\n' in shown, f'no action: {shown}')
    check('incomplete' in env.ipam('history', '--limit', '1').stderr, 'a pipe lacks the note')
    check('New' in env.ipam('network', 'show', cidr, '--at', row.split()[1]).stdout, row)


@test()
def undo_hint_and_restore_fit_a_narrow_terminal(env: Environment) -> None:
    database = 'a-directory-whose-name-is-long-enough-to-fill-a-line'
    shown = terminal_output(env, ('vrf', 'add', 'blue', '--db', database), 80, has_notes=True,
                            has_keyboard=True)
    check(re.search(rf'run: \S*ipam undo \d+ --db {database}\n', shown), shown)
    env.ipam('token', 'create', 'deploy', '--role', 'editor', '--ttl', '30d', '--db', database)
    env.ipam('grant', 'add', 'servers', '--role', 'editor', '--db', database)
    env.ipam('backup', 'saved.db', '--db', database)
    shown = shown_on_terminal(env, 'restore', 'saved.db', '--data-dir', 'restored')
    check('deploy' in shown and 'servers' in shown, shown)
