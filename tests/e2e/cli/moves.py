"""Tests that moves and transactions preview their changes and avoid the addresses they vacate."""
import json

from cli.steps import addresses, reports, start_with, start_with_plan
from harness import check, check_equal, test
from harness.commands import ipam_json, ipam_line, result_of
from harness.files import write
from harness.terminal import in_pipe


@test()
def previews_name_their_objects_and_hosts_move_in_one_write(env):
    start_with_plan(env)
    preview = in_pipe(env, 'release', '--where', 'owner=sales', '--dry-run')
    check(['alloc-1', '10.30.14.77', 'desk'] in preview, preview)
    preview = in_pipe(env, 'network', 'edit', '--where', 'vlan=10', '--add-tag', 'a', '--dry-run')
    check(['10.30.10.0/24', 'Switches'] == preview[-1][1:], preview)

    move = ('move', '10.30.14.0/24', '--to', '10.30.10.0/24', '--keep-offset')
    preview = in_pipe(env, *move, '--dry-run')
    check(['alloc-1', '10.30.14.77', '10.30.10.77', 'desk'] in preview, preview)
    check('--yes' in env.ipam(*move, expect=2).stderr, 'a whole network moved without a question')
    revision = ipam_json(env, *move, '--yes')['revision']
    check_equal(addresses(env), ['10.30.10.9', '10.30.10.77'], 'after the move')
    env.ipam('undo', str(revision))
    env.ipam('move', '10.30.14.77', '--to', '10.30.10.0/24')
    env.ipam('move', '10.30.14.9', '--to', '10.30.10.200')
    check_equal(addresses(env), ['10.30.10.1', '10.30.10.200'], 'after two single moves')
    check('not allocated' in env.ipam('move', '10.30.14.9', '--to', 'net-2', expect=1).stderr,
          'the move of a free address')


@test()
def the_csv_of_a_move_pairs_the_old_and_new_addresses(env):
    start_with(env, 'network add 10.0.1.0/24', 'network add 10.0.2.0/24',
               'allocate 10.0.1.77 -H desk', 'allocate 10.0.1.9 -H lobby')
    move = 'move net-1 --to net-2 --yes --output csv'
    preview = ipam_line(env, f'{move} --dry-run').stdout
    moved = ipam_line(env, move).stdout
    for text, revision in ((preview, ''), (moved, result_of(env, 'history')[0]['revision'])):
        check_equal(text.splitlines(),
                    ['Count,Revision,Old IP,New IP,Name', f'2,{revision},10.0.1.9,10.0.2.1,lobby',
                     f'2,{revision},10.0.1.77,10.0.2.2,desk'], 'the CSV')
    check_equal(ipam_line(env, move).stdout.splitlines()[1:], ['0,,,,'], 'a move of no host')


@test()
def a_transaction_prints_its_addresses(env):
    name = write(env, 'order.json', json.dumps([
        {'op': 'vrf.create', 'name': 'lab'},
        {'op': 'network.create', 'cidr': '10.0.0.0/24', 'description': 'Office'},
        {'op': 'allocation.create', 'network_id': '$1.id', 'hostname': 'web', 'count': 2,
         'contiguous': False},
        {'op': 'reservation.create', 'network_id': '$1.id', 'start': '10.0.0.9', 'reason': 'VIP'}]))
    rows = [['1', 'net-1', '10.0.0.0/24', 'Office'], ['2', 'alloc-1', '10.0.0.1', 'web'],
            ['2', 'alloc-2', '10.0.0.2', 'web'], ['3', 'res-1', '10.0.0.9', 'VIP']]
    preview = ipam_line(env, f'transaction apply {name} --dry-run --output csv').stdout
    check_equal(preview.splitlines(), ['Operations,Applied,Operation,ID,Address,Name',
                                       *(','.join(['4', '0', *row]) for row in rows)], 'the CSV')
    check_equal(in_pipe(env, 'transaction', 'apply', name)[-4:], rows, 'the table')


def transact(env, *operations):
    """Previews a transaction, and returns its last result and its warnings."""
    name = write(env, 'operations.json', json.dumps({'operations': operations}))
    done = ipam_line(env, f'transaction apply {name} --dry-run --output json')
    return json.loads(done.stdout)[-1], done.stderr


@test()
def a_move_avoids_the_addresses_that_it_vacates(env):
    start_with(env, 'network add 10.0.1.0/29', 'network add 10.0.2.0/24',
               *(f'allocate net-{n} -t web --owner team' for n in (1, 1, 2)))
    move = 'move --where tag=web --to net-1 --dry-run'
    for strategy in ('first', 'last', 'random', 'sparse', 'sticky'):
        ipam_line(env, f'network edit net-1 --strategy {strategy}')
        new = {host['new_ip'] for host in result_of(env, move)['objects']}
        check_equal(len(new - {'10.0.1.1', '10.0.1.2'}), 3, f'{strategy}: {new}')
    ipam_line(env, 'allocate net-1 -k 2')
    reports(env, move, 'not used again', 1)


@test()
def a_transaction_takes_vacated_addresses_last(env):
    start_with(env, 'network add 10.0.0.0/28', 'allocate net-1 -H old',
               'reservation add net-1 10.0.0.13-10.0.0.14', 'allocate net-1 --reservation res-1')
    releases = [{'op': 'allocation.release', 'id': f'alloc-{n}'} for n in (1, 2)]
    for fields, ip, warns in (({}, '10.0.0.2', False), ({'ip': '10.0.0.1'}, '10.0.0.1', False),
                              ({'reservation_id': 'res-1'}, '10.0.0.14', False),
                              ({'count': 12}, '10.0.0.1', True)):
        host, warning = transact(
            env, *releases, {'op': 'allocation.create', 'network_id': 'net-1', **fields})
        check_equal((host['ip'], 'no other room' in warning), (ip, warns), str(fields))
    carve = {'op': 'network.carve', 'id': 'net-1', 'prefix_length': 30}
    subnets, _ = transact(env, *releases, carve, carve)
    check_equal(subnets[0]['cidr'], '10.0.0.8/30', 'the second subnet')
