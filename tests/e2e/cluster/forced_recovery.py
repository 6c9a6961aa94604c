"""Tests what `ipam cluster recover` checks first, and the backup of a stopped cluster node."""
import datetime
import json
import re
import shutil
import signal
from pathlib import Path

from cluster.outages import clone_of, expect_serving, production, stop_all, without_last_node
from cluster.peer_security import REQUIRED, make_ca, make_certificate, peer_tls, share_secret, use
from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.data_directories import remove_databases
from harness.documents import blocks
from harness.releases import install, released_program
from harness.sample_data import CIDR, allocate, hostnames


def recover(node, *options, expect=0, **variables):
    return node.env.ipam('cluster', 'recover', '--config', node.config, *options, expect=expect,
                         env={**node.env.variables, **variables})


def preview(node, **variables):
    return json.loads(recover(node, '--output', 'json', **variables).stdout)


def responders(node, **variables):
    return [one['node_id'] for one in preview(node, **variables)['dropped'] if one['responded']]


def edit_config(node, old, new):
    config = Path(node.config)
    config.write_text(config.read_text().replace(old, new))


@test()
def recovery_is_refused_beside_a_running_majority(env):
    cluster, _ = production(env)
    written = cluster.nodes[-1].post('/allocations', {'cidr': CIDR}).json()['allocated_at']
    others, last = without_last_node(cluster)
    times = map(datetime.datetime.fromisoformat, (written, preview(last)['last_write_at']))
    check_equal(*times, 'the time of the last write')
    shown = recover(last).stdout
    check(shown.count('  responded\n') == 2 and 'old nodes will stop' in shown, shown)
    check('start this node instead' in recover(last, '--yes', expect=1).stderr, 'no advice')
    # Another spelling is not another address.
    edit_config(last, last.address, f'127.0.0.1:{last.raft_port}')
    recover(last, '--yes', expect=1)
    edit_config(last, f'127.0.0.1:{last.raft_port}', last.address)
    expect_serving([last.start(), *others], 'later')

    # The kernel accepts connections for a frozen node, but that is no response.
    stop_all([last, others[1]])
    others[0].process.popen.send_signal(signal.SIGSTOP)
    shown = recover(last, '--yes').stdout
    check(f'{others[0].address}  did not respond' in shown, shown)
    others[0].kill()
    last.start().wait_healthy()
    dropped = others[1]
    check('node 3 has already been recovered' in recover(dropped).stdout, 'a second recovery')
    refusal = recover(dropped, '--yes', expect=1).stderr
    check('empty this' in refusal and 'start this node' not in refusal, refusal)
    remove_databases(dropped)
    last.post('/cluster/nodes', {'node_id': dropped.id, 'addr': dropped.address}, expect=204)
    expect_serving([dropped.start()], 'added')


@test()
def recovery_is_refused_if_a_start_would_restore_the_quorum(env):
    cluster, names = production(env)
    (lost, running), last = without_last_node(cluster)
    names |= allocate(running, 1, 'missed')
    lost.kill()
    check(preview(last)['needs_force'], 'the preview permits the recovery')
    check('start this node instead' in recover(last, '--yes', expect=1).stderr, 'no advice')
    last.start().wait_healthy()
    check_equal(hostnames(last), names, 'the hosts after the start')
    stop_all([last])
    check('is now its only member' in recover(last, '--yes', '--force').stdout, 'not forced')


@test()
def recovery_of_a_copy_needs_no_force_and_spares_the_original(env):
    cluster, _ = production(env)
    _, last = without_last_node(cluster)
    copy = clone_of(last)
    check(f'set data_dir to {copy.directory}' in recover(copy, '--yes', expect=1).stderr,
          'the absolute data_dir is not explained')
    edit_config(copy, last.directory, copy.directory)
    recover(copy, '--yes', expect=1)
    last.start().wait_healthy()
    check('Never start' in recover(copy, '--yes').stdout, 'the copy was not recognized')
    expect_serving(cluster.nodes, 'later')
    check(not any('running twice' in node.process.log() for node in cluster.nodes),
          'the command has claimed the ID of a node')


@test()
def recovery_needs_no_force_beside_emptied_nodes(env):
    cluster, _ = production(env)
    *emptied, last = cluster.nodes
    stop_all(cluster.nodes)
    for node in emptied:
        shutil.rmtree(node.directory)
        node.form(cluster.members)
        node.variables = env.variables
        node.start()
    wait_until('both respond', lambda: responders(last) == [1, 2])
    recover(last, '--yes')


@test()
def comparison_of_histories_lists_no_ended_lease_as_a_second_holder(env):
    cluster, _ = production(env)
    lease = cluster.nodes[-1].post('/allocations',
                                   {'cidr': CIDR, 'hostname': 'ended', 'ttl': 3600}).json()
    others, last = without_last_node(cluster)
    allocate(others[0], 1, 'lost')
    stop_all(others)
    recover(last, '--yes')
    last.start().wait_healthy()
    allocate(last, 1, 'newcomer')
    variables = {**env.variables, 'IPAM_SERVER': f'http://{last.host}:{last.http_port}',
                 'PATH': f'{env.directory}:{env.variables["PATH"]}'}
    env.ipam('release', lease['id'], env=variables)
    reused = last.post('/allocations', {'cidr': CIDR, 'hostname': 'next'}).json()
    check_equal(reused['ip'], lease['ip'], 'the reused address')

    env.ipam('backup', 'other-history.db', '--db', others[0].directory, '--stale')
    compare, = blocks('recovery', 'Compare the histories')
    listed = env.run(['bash', '-ec', 'exec 2>&1\n' + compare], env=variables).stdout
    conflicts = [line for line in listed.splitlines() if 'renumber' in line]
    check(len(conflicts) == 1 and 'newcomer' in conflicts[0], listed)


def check_responses_with_tls(env, program):
    for name in 'ca', 'other':
        make_ca(env, name)
        make_certificate(env, name, f'{name}-node')
    install(env, program)
    cluster = Cluster(env).form()
    share_secret(cluster)
    use(cluster, {**REQUIRED, **peer_tls(env, 'ca-node')})
    cluster.start().nodes[-1].post('/networks', {'cidr': CIDR})
    others, last = without_last_node(cluster)
    install(env, env.binary)
    for keys in ({}, peer_tls(env, 'ca-node'), peer_tls(env, 'other-node'),
                 peer_tls(env, 'other-node', 'other')):
        check_equal(responders(last, **keys), [1, 2], f'responses with {keys}')
        recover(last, '--yes', expect=1, **keys)
    expect_serving(others, 'later')

    stop_all(others[:1])
    env.start('web', ['python3', '-m', 'http.server', '-b', '127.0.0.1', str(others[0].raft_port)])
    wait_until('another program has the port', lambda: env.run(
        ['curl', f'http://127.0.0.1:{others[0].raft_port}'], expect=None).returncode == 0)
    check_equal(responders(last), [2], 'responses beside another program')


@test()
def recovery_takes_a_refusal_of_tls_for_a_response(env):
    check_responses_with_tls(env, env.binary)


@test()
def recovery_is_refused_beside_released_nodes_with_tls(env):
    check_responses_with_tls(env, released_program(env))


def contents(directory):
    """Whoever takes the lock removes the URL that a killed server has left in server.json."""
    return {path.name: path.read_bytes() for path in Path(directory).iterdir()
            if path.name != 'server.json'}


def restored_hosts(env, file):
    env.ipam('restore', file, '--data-dir', f'{file}.restored')
    listed = env.ipam('list', '--db', f'{file}.restored', '--output', 'json').stdout
    return {host['hostname'] for host in json.loads(listed)}


@test()
def stale_backup_has_the_whole_log_of_a_stopped_node(env):
    cluster, names = production(env)
    leader = cluster.leader()
    for node in cluster.nodes:
        if node is not leader:
            node.process.popen.send_signal(signal.SIGSTOP)
    leader.post('/allocations', {'cidr': CIDR, 'hostname': 'uncertain'}, expect=504)
    for node in cluster.nodes:
        node.kill()
    before = contents(leader.directory)

    warning = env.ipam('restore', f'{leader.directory}/state.db', '--data-dir', 'behind').stderr
    command = re.search(r'behind the raft.db.*`ipam (backup FILE [^`]*)`', warning)[1].split()
    for more in [], ['--cluster', '--force']:
        notes = env.ipam(*command, *more).stderr
        check(re.search('1 write .* may never have been acknowledged', notes), notes)
    check_equal(restored_hosts(env, 'FILE'), names | {'uncertain'}, 'the saved hosts')
    check(contents(leader.directory) == before, 'the directory has changed')

    # A repair moves only the databases.
    shutil.copytree(leader.directory, env.path('moved'), ignore=shutil.ignore_patterns('cluster*'))
    env.ipam('backup', 'moved.db', '--db', 'moved', '--stale')
    check_equal(restored_hosts(env, 'moved.db'), names | {'uncertain'}, 'the moved hosts')
    refusal = env.ipam('backup', 'nightly.db', '--db', leader.directory, expect=1).stderr
    check('--stale' in refusal and not Path(env.path('nightly.db')).exists(), refusal)


@test()
def stale_backup_doubts_no_committed_write_and_refuses_an_empty_node(env):
    cluster = Cluster(env).form()
    first = cluster.nodes[0]
    backup = ('backup', 'ipam.db', '--db', first.directory, '--stale')
    check('has no raft.db' in env.ipam(*backup, expect=1).stderr, 'a new node was saved')
    wait_until('the node runs', first.start().status)
    stop_all([first])
    check('never received' in env.ipam(*backup, expect=1).stderr, 'an empty node was saved')
    cluster.start()
    first.post('/networks', {'cidr': CIDR})
    names = allocate(first, 3)
    stop_all(cluster.nodes)
    check('acknowledged' not in env.ipam(*backup).stderr, 'a committed write is in doubt')
    check_equal(restored_hosts(env, 'ipam.db'), names, 'the saved hosts')


@test()
def recovery_is_refused_beside_a_recovered_member_of_five(env):
    cluster = Cluster(env, size=5).form().start()
    first, second = cluster.nodes[:2]
    stop_all(cluster.nodes)
    recover(first, '--yes')
    first.start().wait_healthy()
    check(preview(second)['needs_force'], 'the preview permits the recovery')
    refusal = recover(second, '--yes', expect=1).stderr
    check('already been recovered' in refusal and 'nothing was changed' in refusal, refusal)
    copy = clone_of(second)
    edit_config(copy, second.directory, copy.directory)
    edit_config(copy, second.address, '127.0.0.1:1')
    check('is now its only member' in recover(copy, '--yes').stdout, 'the drill is refused')
    check('is now its only member' in recover(second, '--yes', '--force').stdout, 'not forced')
