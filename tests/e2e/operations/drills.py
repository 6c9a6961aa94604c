"""Runs the operating procedures of drill_commands.md under load."""
import json
import os
import shutil

from harness import check, check_equal, test, wait_until
from harness.clusters import Node, audited
from harness.documents import blocks_of, commands_of
from harness.drills import DRILLS, as_in_the_drills, drill_cluster, run_lines, wait_for_api
from harness.load import Load, same_on_all, verify_nothing_lost
from harness.retrying import RetryingLoad, verify_exactly_once
from harness.sample_data import make_networks
from harness.servers import need_ports


def field(outputs, begin, title):
    """What the command that begins so has printed behind `title`."""
    output = next(text for command, text in outputs.items() if command.startswith(begin))
    line = next(line for line in output.split('\n') if title in line)
    return line.split(title)[1].strip(' :,')


def meant_of(command, number):
    """A command that speaks of node 2, of another one."""
    for begin, end in (('node', '-data'), ('localhost:500', ' '), ('--port 808', ''),
                       ('--node-id ', ' '), ('add-node ', ' ')):
        command = command.replace(f'{begin}2{end}', f'{begin}{number}{end}')
    return command


def joined(env, cluster, number, before=()):
    """The node that the commands of "Add a node" add, after those that its drill has before."""
    node = as_in_the_drills(Node(env, number, cluster))
    commands = [*before, *commands_of('Add a node', DRILLS)]
    _, node.process = run_lines(env, [meant_of(command, number) for command in commands])
    node.wait_healthy()
    return node


def refused(nodes):
    """Each that comes back is told why, and finds no leader."""
    for node in nodes:
        node.start()
        wait_until(f'node {node.id} serves', node.status)
        wait_until(f'node {node.id} is refused',
                   lambda node=node: 'has cluster epoch' in node.process.log())
        check(node.status()['leader_id'] == 0, f'node {node.id} follows: {node.status()}')
        node.kill()


@test(240)
def backup_under_load_is_restored_on_an_empty_machine(env):
    cluster = drill_cluster(env, 3)
    first, second, third = cluster.nodes
    first.post('/cluster/transfer-leader', {'node_id': 1}, expect=204)
    ids = make_networks(first, [f'10.{number}.0.0/16' for number in range(10)])
    keyed = {'Idempotency-Key': 'drill-1', 'Content-Type': 'application/json'}
    body = {'network_id': ids[0], 'hostname': 'c99-1', 'ttl': 86400}
    with first.connected() as client:
        answer = client.request('POST', '/allocations', body, keyed)
    check_equal(answer.status, 201, repr(answer))
    load = Load(cluster.nodes, ids, clients=8, seed=env.seed).start()
    load.wait_for(500)
    backup, _ = run_lines(env, commands_of('Make a backup', DRILLS))
    acknowledged_during = load.count()
    load.wait_for(acknowledged_during + 200)
    load.stop()
    revision, digest = field(backup, 'ipam backup ipam.db', 'Revision'), field(
        backup, 'ipam backup ipam.db', 'Digest')
    check_equal(field(backup, 'ipam backup verify', 'Digest'), digest, 'digest when checked again')
    check(int(revision) < third.status()['applied_index'], 'nothing was written after the backup')
    wait_until('the nodes say one digest',
               lambda: len({node.status()['digest'] for node in cluster.nodes}) == 1)
    quiet = json.loads(env.ipam('backup', 'quiet.db', '--server', 'http://localhost:8083',
                                '--output', 'json').stdout)
    status = first.status()
    check_equal((quiet['revision'], quiet['digest']), (status['applied_index'], status['digest']),
                'a backup of one node, and what another one says')
    paths = [f'/networks?at={revision}', f'/allocations?at={revision}']
    before = [same_on_all(cluster.nodes, path) for path in paths]
    history = [entry for entry in first.get('/audit?limit=10000').json()
               if entry['revision'] <= int(revision)]
    for node in cluster.nodes:
        node.kill()
    for node in (first, second):
        shutil.move(node.directory, node.directory + '.lost')

    restored, first.process = run_lines(env, commands_of('Restore a cluster', DRILLS))
    first.wait_healthy()
    check_equal(field(restored, 'ipam restore', 'digest'), digest, 'digest of what was restored')
    check(f'as of revision {revision},' in next(iter(restored.values())), restored)
    check_equal([first.get(path).body for path in paths], before, 'the state as of the backup')
    check_equal([entry for entry in first.get('/audit?limit=10000').json()
                 if entry['revision'] <= int(revision)], history, 'the audit log')
    check(first.get('/audit/verify').json()['intact'], 'the restored state is not intact')
    with first.connected() as client:
        again = client.request('POST', '/allocations', body, keyed)
        check_equal((again.status, again.body, again.headers.get('idempotent-replayed')),
                    (201, answer.body, 'true'), 'the same key after the restoration')
        new = client.request('POST', '/allocations', {'network_id': ids[0], 'hostname': 'new'})
    taken = {item['id'] for item in json.loads(before[1])}
    check(new.status == 201 and new.json()['id'] not in taken, f'{new!r}')
    refused([third])
    second = joined(env, cluster, 2)
    wait_until('node 2 votes', lambda: audited(first, 'node_promoted', 'node-2'))
    same_on_all([first, second], '/allocations?all=true')
    env.notes.append(f'revision {revision}, {acknowledged_during} of {load.count()} acknowledged, '
                     f'{len(taken)} allocations, {os.path.getsize(env.path("ipam.db"))} bytes')


@test(300)
def cluster_of_five_recovers_from_the_loss_of_three(env):
    cluster = drill_cluster(env, 5)
    survivor, _, *lost = cluster.nodes
    ids = make_networks(survivor, [f'10.{number}.0.0/16' for number in range(10)])
    load = Load(cluster.nodes, ids, clients=8, wanted=600, seed=env.seed).start().join(60)
    same_on_all(cluster.nodes, '/audit?limit=1000')
    for node in cluster.nodes:
        node.kill()
    *recovering, emptying = commands_of('Lost quorum', DRILLS)
    check(emptying.startswith('rm -rf'), emptying)
    plans, survivor.process = run_lines(env, recovering)
    plan, done = plans.values()
    check('Nothing was changed' in plan and 'digest' in plan, plan)
    check('is now its only member' in done, done)
    survivor.wait_healthy()
    grown = [survivor]
    for number in (2, 6, 7, 8):
        grown.append(joined(env, cluster, number, [emptying]))
    for node in grown[1:]:
        wait_until(f'node {node.id} votes',
                   lambda node=node: audited(survivor, 'node_promoted', f'node-{node.id}'))
    refused(lost)
    check_equal(sorted(entry['node_id'] for entry in survivor.status()['members']),
                [1, 2, 6, 7, 8], 'members')
    after = Load(grown, ids, clients=8, wanted=300, seed=env.seed, name='after').start().join(60)
    verify_nothing_lost(grown, [load, after], ids)
    # Five again: any two may be missing.
    for node in grown[:2]:
        node.kill()
    rest = Load(grown[2:], ids, clients=4, wanted=100, seed=env.seed, name='rest').start().join(60)
    verify_nothing_lost(grown[2:], [load, after, rest], ids)


@test()
def dead_node_is_replaced(env):
    cluster = drill_cluster(env, 3)
    first, second, third = cluster.nodes
    ids = make_networks(first, ['10.0.0.0/16'])
    load = RetryingLoad(cluster.nodes, ids).start()
    load.wait_for_more(200)
    third.kill()
    load.nodes = [first, second]
    fourth = joined(env, cluster, 4, commands_of('Replace a dead node', DRILLS))
    load.nodes = nodes = [first, second, fourth]
    wait_until('node 4 votes', lambda: audited(first, 'node_promoted', 'node-4'))
    load.wait_for_more(200)
    load.stop()
    verify_exactly_once(nodes, [load])
    cut, _ = run_lines(env, commands_of('Copy a data directory', DRILLS))
    check(int(field(cut, 'ipam cluster snapshot', 'Durable index')) > 0, cut)
    check(first.status()['snapshot_index'] > 0, 'the log was not cut')
    after = RetryingLoad(nodes, ids, clients=4, name='after').start()
    after.wait_for_more(100)
    after.stop()
    verify_exactly_once(nodes, [load, after])


def votes(cluster_node, node_id):
    return any(entry['node_id'] == node_id and entry['voter']
               for entry in cluster_node.status()['members'])


@test(240)
def cluster_grows_to_five_and_shrinks_again(env):
    """Under load, from one node to five and back to another one."""
    cluster = drill_cluster(env, 1)
    first = cluster.nodes[0]
    ids = make_networks(first, [f'10.{number}.0.0/16' for number in range(10)])
    load = RetryingLoad([first], ids).start()
    load.wait_for_more(200)
    shrinking = commands_of('Remove a node', DRILLS)
    nodes = [first]
    for number in range(2, 6):
        nodes.append(joined(env, cluster, number))
        load.nodes = list(nodes)
        wait_until(f'node {number} votes', lambda: votes(nodes[0], number), 60)
        load.wait_for_more(100)
    check_equal(len(cluster.nodes[0].status()['members']), 5, 'members')
    # The leader first, then whoever comes: the last one is not among the founders.
    while len(nodes) > 1:
        leader_id = next(node.status()['leader_id'] for node in nodes)
        gone = next((node for node in nodes if node.id == leader_id), nodes[0])
        nodes.remove(gone)
        load.nodes = list(nodes)
        asked = nodes[0]
        for command in shrinking:
            command = command.replace('remove-node 2', f'remove-node {gone.id}').replace(
                '8081', str(asked.http_port))
            env.run(['bash', '-c', command])
        check_equal(gone.process.wait(), 0, f'exit code of node {gone.id}, which was removed')
        check('removed from the cluster' in gone.process.log(), gone.process.log()[-500:])
        load.wait_for_more(100)
    load.stop()
    verify_exactly_once(nodes, [load])
    check_equal([entry['node_id'] for entry in nodes[0].status()['members']], [nodes[0].id],
                'members')
    gap, when = load.longest_gap()
    env.notes.append(f'{load.count()} requests, none failed; longest gap {gap * 1000:.0f} ms; '
                     f'slowest {load.slowest_seconds * 1000:.0f} ms; retries {dict(load.retries)}')


@test()
def node_moves_to_another_address(env):
    cluster = drill_cluster(env, 3)
    first, second, third = cluster.nodes
    ids = make_networks(first, ['10.0.0.0/16'])
    load = RetryingLoad(cluster.nodes, ids).start()
    load.wait_for_more(200)
    _, third.process = run_lines(env, commands_of("Change a node's address", DRILLS))
    third.wait_healthy()
    third.address = 'localhost:5013'
    for node in cluster.nodes:
        wait_until(f'node {node.id} knows the address', lambda node=node: third.address in
                   [entry['addr'] for entry in node.status()['members']])
    check(audited(first, 'node_moved', 'node-3'), 'no node_moved in the audit')
    # It is as good as before: the cluster goes on with it and one other.
    load.wait_for_more(100)
    second.kill()
    load.wait_for_more(200)
    second.start().wait_healthy()
    # The address is in the log: node 3 finds its way though nobody's file names it.
    third.process.stop()
    first.process.stop()
    for node in (first, third):
        node.start()
    cluster.wait_healthy()
    load.stop()
    verify_exactly_once(cluster.nodes, [load])


@test()
def nodes_are_restarted_one_after_the_other(env):
    """From an older program, where IPAM_E2E_OLD_BINARY names one."""
    older = os.environ.get('IPAM_E2E_OLD_BINARY')
    if older:
        os.remove(env.path('ipam'))
        os.symlink(older, env.path('ipam'))
    cluster = drill_cluster(env, 3)
    ids = make_networks(cluster.nodes[0], ['10.0.0.0/16'])
    load = RetryingLoad(cluster.nodes, ids).start()
    load.wait_for_more(200)
    os.remove(env.path('ipam'))
    os.symlink(env.binary, env.path('ipam'))
    for node in sorted(cluster.nodes, key=lambda node: node is cluster.leader()):
        check_equal(node.process.stop(), 0, f'exit code of node {node.id}')
        node.start().wait_healthy()
        load.wait_for_more(100)
    load.stop()
    verify_exactly_once(cluster.nodes, [load])
    gap, _ = load.longest_gap()
    env.notes.append(f'{"from an older program; " if older else ""}longest gap {gap * 1000:.0f} ms; '
                     f'retries {dict(load.retries)}')


@test()
def standalone_server_is_restored_and_rescued_as_documented(env):
    need_ports(8080)
    cluster = drill_cluster(env, 2)
    make_networks(cluster.nodes[0], ['10.7.0.0/16'])
    run_lines(env, commands_of('Make a backup', DRILLS))
    piped, = blocks_of('Compress, encrypt or send a backup', DRILLS)
    env.run(['bash', '-ec', piped])  # This creates ipam-data, which the rescue needs.
    with open(env.path('ipam-data/raft.db'), 'wb') as file:
        file.write(b'damaged' * 1000)
    for section in ('Restore a standalone server', 'Rescue the data from state.db'):
        _, server = run_lines(env, commands_of(section, DRILLS))
        wait_for_api(8080)
        listed = env.ipam('network', 'list', '--server', 'http://localhost:8080').stdout
        check('10.7.0.0/16' in listed, f'{section}: {listed}')
        check_equal(server.stop(), 0, 'exit code on SIGTERM')
