"""Runs docs/run/deployment.md, and the restore of its cluster, on three network namespaces."""
import json
import os
import re

from harness import ROOT, check, check_equal, free_port, test, wait_until
from operations.drills import BACKUP, UPGRADE, restarted
from operations.guide import blocks_of, start_server
from operations.guide_hosts import make_machines
from operations.services import Unit

GUIDE = os.path.join(ROOT, 'docs/run/deployment.md')
UNIT = os.path.join(ROOT, 'examples/systemd/ipam-cluster@.service')


def on(machine):
    """Returns the prefix that runs a command on this machine, with $N set to the ID of its node."""
    return [*machine.inside(), 'env', f'N={machine.node}']


def shell(env, script, prefix=()):
    return env.run([*prefix, 'bash', '-ec', script]).stdout


def https_status(env, node, path):
    return env.run(['curl', '--silent', '--output', 'body', '--write-out', '%{http_code}',
                    '--cacert', 'ca.pem', f'https://node{node}.example.com:8080/api/v1{path}'],
                   expect=None).stdout


def wait_until_secured(env, machines):
    for node in (machine.node for machine in machines):
        wait_until(f'node {node} is healthy', lambda: https_status(env, node, '/health') == '200')
        check_equal(https_status(env, node, '/networks'), '401', f'node {node} without a token')


def prepare(env):
    machines = make_machines(env)
    env.variables['PATH'] = env.directory + ':' + env.variables['PATH']
    certificates, = blocks_of('1. Create the certificates and the cluster secret', GUIDE)
    shell(env, certificates)
    return machines


def check_raft_ports_use_tls(env, machines):
    for node in (machine.node for machine in machines):
        shell(env, f'openssl s_client -connect node{node}.example.com:500{node} -CAfile ca.pem '
                   '-cert node1-keys/node.pem -key node1-keys/node.key -verify_return_error')


def run_backup_unit(env, secret):
    """Runs the unit's command with the guide's settings, without the unit's sandbox."""
    settings, = blocks_of('5. Schedule backups', GUIDE, 'ini')
    settings = settings.replace('ipam_SECRET', secret).replace('/etc/ipam/', '')
    command = ' '.join(Unit('ipam-backup').words('ExecStart'))
    shell(env, 'mkdir ipam-backup; ' + command.replace('/usr/bin/', '').replace('/var/lib/', ''),
          ['env', *settings.split()])


@test(240)
def deployment_guide_secures_a_cluster_and_restores_it(env):
    machines = prepare(env)
    first, *others = machines
    _, join, serve = blocks_of('Without systemd', GUIDE)
    for machine in machines:
        shell(env, join, on(machine))
    servers = [start_server(env, serve, on(machine)) for machine in machines]
    wait_until_secured(env, machines)
    check_raft_ports_use_tls(env, machines)

    create_token, = blocks_of('3. Create the first token', GUIDE)
    secret = re.search(r'\bipam_\w{20,}', shell(env, create_token, on(first)))[0]
    client = ''.join(blocks_of('4. Connect a client', GUIDE)).replace('ipam_SECRET', secret)
    check('"hostname":"web-server"' in shell(env, client), 'node 3 lacks the allocation')
    variables = '; '.join(client.split('\n')[:2])

    restart, _, wait = blocks_of('Rolling restart', UPGRADE)
    servers[0] = restarted(env, servers[0], restart, on(first))
    shell(env, wait)
    wait_until_secured(env, machines)
    check_raft_ports_use_tls(env, machines)

    create_backup_token, _ = blocks_of('5. Schedule backups', GUIDE)
    secret = re.search(r'\bipam_\w{20,}', shell(env, f'{variables}; {create_backup_token}'))[0]
    check_equal(servers.pop(1).stop(), 0, 'exit code of the first node in the list of servers')
    run_backup_unit(env, secret)
    shell(env, 'mv ipam-backup/ipam-*-1.db ipam.db')

    for server in servers:
        check_equal(server.stop(), 0, f'exit code of {server.name} on SIGTERM')
    move_away, restore, join_empty, add = blocks_of('Restore a secured cluster', BACKUP)
    for machine in machines:
        shell(env, move_away, on(machine))
    shell(env, restore, on(first))
    for machine in others:
        shell(env, join_empty, on(machine))
    for machine in machines:
        start_server(env, serve, on(machine))
    wait_until_secured(env, [first])
    shell(env, add, on(first))
    wait_until_secured(env, machines)

    def voters():
        status = json.loads(shell(env, f'{variables}; ipam cluster status --output json'))
        return [member['node_id'] for member in status['members'] if member['voter']]
    wait_until('all three nodes vote', lambda: voters() == [1, 2, 3])
    check('web-server' in shell(env, f'{variables}; ipam list'), 'node 2 lacks the allocation')


def start_like_systemd(env, machine, other_drop_in=''):
    """Runs the unit's commands with the guide's settings and credentials, below the test's folder.
    This does not apply the unit's sandbox."""
    node = machine.node
    root = env.path(f'machine{node}-root')

    def adapted(text):
        text = re.sub(r'/(?:etc|var/lib)/', lambda path: root + path[0], text)
        text = text.replace('%i', str(node)).replace('%d', f'{root}/credentials')
        return text.replace('/usr/bin/ipam', 'ipam').replace('node1-keys', f'node{node}-keys')

    install, _ = blocks_of('With systemd', GUIDE)
    settings, drop_in = blocks_of('With systemd', GUIDE, 'ini')
    shell(env, adapted(install))
    settings = settings.replace('=node1.example.com:5001', f'=node{node}.example.com:500{node}')
    prefix = [*machine.inside(), 'env', *settings.split()]
    with open(UNIT, encoding='utf-8') as file:
        unit = adapted(file.read() + drop_in + other_drop_in).replace('\\\n', ' ')

    def values(key):
        return re.findall(rf'^{key}=(.*)', unit, re.M)
    for name, source in (credential.split(':') for credential in values('LoadCredential')):
        env.run(['install', '-D', '-m', '400', source, f'{root}/credentials/{name}'])
    prefix += ' '.join(values('Environment')).split()
    env.run(['mkdir', '-p', f'{root}/var/lib/ipam-node{node}'])
    start_server(env, values('ExecStart')[0], prefix)


@test()
def deployment_guide_settings_fit_the_systemd_unit(env):
    machines = prepare(env)
    for machine in machines:
        start_like_systemd(env, machine)
    wait_until_secured(env, machines)
    check_raft_ports_use_tls(env, machines)


@test()
def deployment_guide_offers_sign_in_with_systemd(env):
    machines = prepare(env)
    drop_in, = blocks_of('7. Let people sign in (optional)', GUIDE, 'ini')
    for machine in machines:
        shell(env, f'echo secret > node{machine.node}-keys/client.secret')
        start_like_systemd(env, machine, drop_in)
    wait_until_secured(env, machines)
    with open(env.path('body'), encoding='utf-8') as file:
        check_equal(json.load(file).get('sign_in'), True, 'the invitation in the last 401')


@test()
def systemd_unit_does_not_restart_with_a_wrong_node_file(env):
    unit = Unit('ipam-cluster@1')
    check_equal(unit.words('ExecStartPre'), [], 'commands that RestartPreventExitStatus= ignores')
    check_equal(unit.words('AssertPathExists'), unit.words('EnvironmentFile'), 'required files')
    command = [word.replace('/usr/bin/ipam', './ipam').replace('/var/lib', env.directory)
               for word in unit.words('ExecStart')]
    address = f'127.0.0.1:{free_port()}'
    valid = {'IPAM_CLUSTER_ID': '100', 'IPAM_RAFT_ADDR': address, 'IPAM_HOST': '127.0.0.1',
             'IPAM_INITIAL_MEMBERS': f'1:{address}'}
    for name, value in (('IPAM_CLUSTER_ID', ''), ('IPAM_RAFT_ADDR', '127.0.0.1'),
                        ('IPAM_INITIAL_MEMBERS', address), ('IPAM_PORT', 'http')):
        done = env.run(command, expect=None,
                       env={**env.variables, **valid, name: value})
        check(str(done.returncode) in unit.words('RestartPreventExitStatus'),
              f'{name}={value} gives exit code {done.returncode}: {done.stderr}')
        check_equal(os.path.exists(env.path('ipam-node1/cluster.json')), name == 'IPAM_PORT',
                    f'whether the node is configured after {name}={value}')
