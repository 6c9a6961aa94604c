"""Tests that data on which authentication was required stays secured without the option."""
import contextlib
import http.client
import json
import re
import shutil
from pathlib import Path

from harness import ROOT, check, check_equal, test, wait_until
from harness.clusters import Cluster, Node
from harness.servers import start_server

ADMIN = {'name': 'anonymous', 'role': 'admin'}


@contextlib.contextmanager
def serving(env, directory, *options):
    """Runs a standalone server, and ends it with a crash."""
    server, client = start_server(env, '--db', directory, *options)
    with contextlib.closing(client):
        yield client
    server.kill()


def restart(node, **variables):
    node.process.stop()
    node.variables = {**node.env.variables, **variables}
    node.start().wait_healthy()


def expect_secured(node):
    node.wait_healthy()
    node.post('/tokens', ADMIN, 401)
    node.get('/networks?consistency=stale', 401)
    check('10.1.0.0/16' in node.env.ipam('network', 'list', '--db', node.directory).stdout,
          f'local access to node {node.id}')


@test()
def secured_data_stays_secured_after_a_crash_and_a_restore(env):
    env.ipam('token', 'create', 'unused', '--role', 'admin', '--db', 'data')
    with serving(env, 'data') as client:
        client.get('/networks')
    with serving(env, 'data', '--auth', 'required'):
        env.ipam('network', 'add', '10.1.0.0/16', '--db', 'data')
    with serving(env, 'data') as client:
        client.post('/tokens', ADMIN, 401)
    with serving(env, 'data', '--auth', 'off') as client:
        client.get('/networks')
    env.ipam('backup', 'backup.db', '--db', 'data')
    advice = env.ipam('restore', 'backup.db', '--data-dir', 'new').stdout
    check('  ipam server --db new --auth required\n' in advice and '--tls-cert' in advice, advice)
    with serving(env, 'new') as client:
        client.post('/tokens', ADMIN, 401)
        env.ipam('token', 'create', 'rescue', '--role', 'admin', '--db', 'new')
        env.ipam('audit', 'verify', '--db', 'new')


@test()
def secured_data_reaches_each_node_at_its_next_start(env):
    cluster = Cluster(env).form().start()
    one, two, three = cluster.nodes
    two.post('/networks', {'cidr': '10.1.0.0/16'})
    three.process.stop()
    restart(one, IPAM_AUTH='required')
    env.ipam('network', 'add', '10.2.0.0/16', '--db', one.directory)
    two.post('/networks', {'cidr': '10.3.0.0/16'})
    expect_secured(three.start())
    restart(two)
    expect_secured(two)

    three.kill()
    shutil.rmtree(three.directory)
    three.form(cluster.members)
    expect_secured(three.start())

    for node in cluster.nodes:
        node.kill()
    config = Path(two.config)
    config.write_text(json.dumps({**json.loads(config.read_text()), 'peer_auth': 'off'}))
    advice = env.ipam('cluster', 'recover', '--config', two.config, '--yes').stdout
    check(advice.endswith(f'{two.config} --auth required\n'), advice)
    check('--peer-tls-cert' in advice and '--peer-auth' not in advice, advice)
    expect_secured(two.start())


@test()
def secured_data_is_withheld_from_early_clients_of_a_new_member(env):
    cluster = Cluster(env, 1).form()
    first, = cluster.nodes
    first.variables = {**env.variables, 'IPAM_AUTH': 'required'}
    cluster.start()
    env.ipam('network', 'add', '10.1.0.0/16', '--db', first.directory)
    for number, by_snapshot in ((2, False), (3, True)):
        if by_snapshot:
            secret = Path(first.directory, 'local.token').read_text().strip()
            with first.connected() as client:
                cut = client.request('POST', '/cluster/snapshot', None,
                                     {'Authorization': f'Bearer {secret}'})
            check_equal(cut.status, 200, 'status of the compaction')
        node = Node(env, number, cluster)
        node.form(cluster.members)
        wait_until('the new node serves its status', node.start().status)
        write, read, watch = (http.client.HTTPConnection(node.host, node.http_port, timeout=20)
                              for _ in range(3))
        watch.request('GET', '/api/v1/watch?consistency=stale')
        events = watch.getresponse()
        check_equal(events.status, 200, 'status of the watch')
        write.request('POST', '/api/v1/vrfs', json.dumps({'name': 'early'}),
                      {'Content-Type': 'application/json'})
        read.request('GET', '/api/v1/networks?consistency=stale', None,
                     {'X-Ipam-Min-Revision': '1'})
        env.ipam('cluster', 'add-node', str(number), node.address, '--config', first.config)
        check(write.getresponse().status in (401, 503), 'the early write was not refused')
        for response in (read.getresponse(), events):
            check(b'10.1.0.0' not in response.read(), 'an early client has received the network')
        expect_secured(node)
        for member in (first, node):
            check('--auth is' not in member.process.log(), f'node {member.id} warns of --auth')


@test()
def open_server_warns_of_new_tokens_and_grants(env):
    for mode in ('off', 'required'):
        with serving(env, mode, '--auth', mode):
            for command in (('token', 'create'), ('grant', 'add')):
                done = env.ipam(*command, 'team', '--role', 'viewer', '--db', mode)
                check_equal('Authentication is off' in done.stderr, mode == 'off',
                            f'the warning of {command} with --auth {mode}')


@test()
def secured_data_is_not_opened_by_shipped_files(env):
    root = Path(ROOT)
    for path in (root / 'Dockerfile', *root.glob('examples/**/*'), *root.glob('scripts/*')):
        if path.is_file():
            check(not re.search(rb'(IPAM_AUTH|--auth|"auth")\W+(value\W+)?off', path.read_bytes()),
                  f'{path} turns authentication off')
