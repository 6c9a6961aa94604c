"""Invitations, the certificates that nodes issue, and the safeguards for a node that joins."""
import json
import re
from pathlib import Path

from harness import check, check_equal, free_port, test, wait_until
from harness.clocks import set_clock
from harness.clusters import Cluster
from harness.commands import shell
from harness.secured_clusters import create_secured, https, wait_until_secured

DAY_SECONDS = 86400


def member_ids(env):
    status = env.ipam('cluster', 'status', '--db', 'node1', '--output', 'json').stdout
    return [member['node_id'] for member in json.loads(status)['members']]


@test()
def invited_nodes_outlive_their_certificates(env):
    def served(port):
        return re.search(r'-+BEGIN.*END CERTIFICATE-+', shell(
            env, f'openssl s_client -connect 127.0.0.1:{port}', None).stdout, re.S)[0]
    first, second = nodes = Cluster(env, 2).nodes
    for node in nodes:
        set_clock(node, 0)
    create_secured(first)
    shell(env, f'./ipam cluster invite 2 127.0.0.1:{second.raft_port} --db node1 | '
          './ipam cluster join --invitation - --data-dir node2')
    wait_until_secured(second.start())
    ports = [port for node in nodes for port in (node.http_port, node.raft_port)]
    for days in 50, 100:
        old = set(map(served, ports))
        for node in nodes:
            set_clock(node, days * DAY_SECONDS)
        wait_until('all ports have new certificates', lambda: old.isdisjoint(map(served, ports)))
    wait_until_secured(*nodes)
    second.kill()  # The first node must also accept and make new connections.
    wait_until_secured(second.start())
    env.ipam('network', 'add', '10.0.0.0/8', '--cluster', '--db', 'node1')
    check('certificate' not in https(first, '/health')[1], 'a certificate causes a warning')


@test()
def invitation_mistakes_change_nothing(env):
    first, second = Cluster(env, 2).nodes
    for wrong in ('0.0.0.0', 'https://localhost', 'localhost:0', 'localhost --name a:443',
                  'localhost:8080', 'localhost:8080 --from /dev/null'):
        shell(env, f'./ipam cluster create {wrong} --data-dir node2', 2)
    shell(env, './ipam cluster create localhost --data-dir node2 --from /dev/null', 1)
    create_secured(first)
    invite = f'./ipam cluster invite 2 {second.address}'
    shell(env, f'{invite} --db node1 --file missing/file', 1)
    shell(env, f'{invite} --db node1 --file node1', 2)
    shell(env, f'mkfifo pipe; {invite} --db node1 --file pipe', 2)
    refusal = shell(env, f'{invite} --server https://localhost:{first.http_port} --ca-cert '
                    'node1/ca.pem --token "$(cat node1/local.token)" --db elsewhere', 1).stderr
    check("member's data directory" in refusal, refusal)
    shell(env, f'./ipam cluster invite 1 {second.address} --db node1', 1)
    check_equal(member_ids(env), [1], 'members after refused invitations')

    done = shell(env, f'umask 022; {invite} --db node1 > one; {invite} --db node1 --file two')
    check('ca.key' in done.stderr and 'already a member' in done.stdout, repr(done))
    check_equal(shell(env, 'cmp one two; stat -c %a one two').stdout, '600\n600\n', 'modes')
    join = './ipam cluster join --data-dir node2 --invitation'
    check('incomplete' in shell(env, f'head -c 900 one | {join} -', 1).stderr, 'no reason')
    check('ipam_invitation' not in shell(env, f'{join} "$(cat one)"', 2).stderr, 'it is quoted')
    shell(env, f'{join} one --node-id 3', 2)
    shell(env, f'{join} one --api-addr {second.address}', 2)
    check(not Path(second.directory).exists(), 'a refused command has created the directory')
    shell(env, './ipam cluster join --data-dir node1 --invitation one', 1)
    shell(env, f'mkdir node2; echo mine > node2/ca.key; {join} one', 1)
    check_equal(shell(env, 'cat node2/*').stdout, 'mine\n', 'content of an occupied directory')
    removal = env.ipam('cluster', 'remove-node', '2', '--db', 'node1')
    check_equal(removal.stdout, 'Node 2 removed successfully\n', 'output')
    check('remain valid' in removal.stderr, removal.stderr)


@test()
def invited_node_stays_secured_with_the_printed_start_commands(env):
    node, = Cluster(env, 1).nodes
    create_secured(node)
    shell(env, f'./ipam cluster invite 1 {node.address} --db node1 --file saved; '
          './ipam backup ipam.db --cluster --db node1')
    exposed = Path(env.path('ipam.db')).read_bytes()
    for command in ('cluster recover --config node1/cluster.json --yes',
                    'restore ipam.db --invitation saved --data-dir "it\'s restored" '
                    f'--api-addr 127.0.0.1:{node.http_port}'):
        node.process.stop()
        advice = shell(env, f'./ipam {command}').stdout
        start = './' + re.search(r'^  (ipam server.*)', advice, re.M)[1]
        node.process = env.start('node1', ['bash', '-c', f'exec {start}'])
        wait_until_secured(node)
        settings = shell(env, f'{start} --explain-config').stdout
        check(re.search(r'peer-auth +required.*peer-tls-cert [^\n]*issued', settings, re.S),
              settings)
        exposed += (advice + settings + node.process.log()).encode()
    for secret in (Path(node.directory, 'ca.key').read_bytes().splitlines()[2], b'PRIVATE KEY',
                   Path(node.directory, 'cluster.secret').read_bytes().strip()):
        check(secret not in exposed, 'a key is in a log, an output or a backup')


@test()
def joining_node_with_other_access_settings_is_reported(env):
    cluster = Cluster(env, 2).form()
    first, second = cluster.nodes
    shell(env, 'openssl rand -hex 32 > one; cp one copy; openssl rand -hex 32 > other')
    shared = {**env.variables, 'IPAM_AUTH': 'required'}
    first.variables = {**shared, 'IPAM_PROXY_SECRET_FILE': 'one', 'IPAM_OIDC_CLIENT_ID': 'ipam',
                       'IPAM_PUBLIC_URL': 'http://localhost/', 'IPAM_OIDC_SECRET_FILE': 'one',
                       'IPAM_OIDC_ISSUER': f'https://localhost:{free_port()}'}
    first.start()
    for file in 'copy', 'other':
        second.variables = {**shared, 'IPAM_PROXY_SECRET_FILE': file}
        second.start().wait_healthy()
        health = wait_until('node 2 warns', lambda: re.search(
            r'--oidc-issuer[^)]*\) is set only there',
            second.client().request('GET', '/health').body.decode())).string
        check_equal('--proxy-secret-file' in health, file == 'other', health)
        second.process.stop()


@test()
def joining_needs_the_secret_once_a_directory_has_required_it(env):
    cluster = Cluster(env, 2)
    first, second = cluster.nodes
    for node in cluster.nodes:
        node.form(f'1:{first.address}')
    first.variables = {**env.variables, 'IPAM_PEER_AUTH': 'required'}
    first.start().wait_healthy()
    first.process.stop()
    env.ipam('cluster', 'recover', '--config', first.config, '--yes')
    first.variables = env.variables
    first.start().wait_healthy()
    second.start()
    wait_until('node 2 serves', lambda: ' serves ' in second.process.log())
    added = env.ipam('cluster', 'add-node', '2', second.address, '--db', 'node1')
    check_equal(added.stdout, 'Node 2 added successfully\n', 'output')
    check(re.search('not a voter yet.*cannot be reached.*secret', added.stderr), added.stderr)

    first.process.stop()
    Path(first.directory, 'cluster.secret').unlink()
    refusal = env.ipam('server', '--cluster', '--db', 'node1', expect=2).stderr
    check('--peer-auth off' in refusal, refusal)
    first.variables = {**env.variables, 'IPAM_PEER_AUTH': 'off'}
    first.start()
    cluster.wait_healthy()
    follower = next(node for node in cluster.nodes if node is not cluster.leader())
    added = env.ipam('cluster', 'add-node', '3', f'127.0.0.1:{free_port()}', '--output', 'json',
                     '--config', follower.config)
    check(re.search('not a voter yet.*refused', added.stderr), added.stderr)
