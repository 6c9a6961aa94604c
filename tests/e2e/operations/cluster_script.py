"""scripts/3-node-cluster.sh, as a person uses it."""
import glob
import json
import os
import re
import signal
import socket

from harness import ROOT, Client, check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.documents import commands_of
from harness.guides import (PORTS, SCRIPT, curl, expected_status, prepare_cluster_script,
                            run_curl_commands)


def script(env, variables, *arguments, expect=0):
    return env.run([SCRIPT, *arguments], expect=expect, env=variables, seconds_max=120)


def networks(port):
    client = Client(port)
    try:
        return client.get('/networks').json()
    finally:
        client.close()


@test(300)
def cluster_script_detached(env):
    """Start, the guide's curl commands at each node, stop; the data stays."""
    variables = prepare_cluster_script(env)
    started = script(env, variables, '--detach')
    check('curl' in started.stdout and 'stop' in started.stdout, started.stdout)
    with open(env.path('calls'), encoding='ascii') as file:
        check_equal(file.read(), 'setup build\nbuild\n', 'the scripts that it calls')
    check('already running' in script(env, variables, '--detach').stdout.lower(),
          'a second start does not say that it runs')
    for port in (8081, 8082, 8083):
        run_curl_commands(env, port, first=port == 8081)
    for command in commands_of('Docker Compose'):
        if command.startswith('curl') and ':8080' not in command:
            status, body = curl(env, command)
            check_equal(status, expected_status(command), f'{command}\n{body}')
    check_equal(script(env, variables, 'status').stdout.count('healthy'), 3, 'healthy nodes')
    secrets = {open(env.path(f'data/node{number}/cluster.secret'), encoding='ascii').read()
               for number in (1, 2, 3)}
    check_equal(len(secrets), 1, 'secrets of the three nodes')
    with open(env.path('data/node2.pid'), encoding='utf-8') as file:
        with open(f'/proc/{file.read().split()[0]}/cmdline', encoding='utf-8') as command:
            check('--peer-auth\0required' in command.read(), 'node 2 does not require proof')

    env.ipam('cluster', 'transfer-leader', '--node-id', '3', '--server', 'http://127.0.0.1:8083')
    pid = open(env.path('data/node2.pid'), encoding='utf-8').read().split()[0]
    os.kill(int(pid), signal.SIGKILL)
    wait_until('status names the dead node', lambda: 'node 2: not running' in
               script(env, variables, 'status', expect=None).stdout)
    check('node 2 is not running' in script(env, variables, 'failover', expect=1).stderr,
          'failover does not name the missing node')
    started = script(env, variables, '--detach')  # starts what is missing
    check('Node 1 is the leader' in started.stdout, started.stdout)

    script(env, variables, 'stop')
    check('Not running' in script(env, variables, 'stop').stdout, 'a second stop')
    script(env, variables, '--detach')
    check_equal([network['cidr'] for network in networks(8083)], ['10.0.0.0/16'],
                'networks after a restart')
    script(env, variables, 'clean')
    check(not os.path.exists(env.path('data')), 'clean left data')


@test(300)
def cluster_script_in_the_foreground(env):
    variables = prepare_cluster_script(env)
    # Whoever runs the tests in the background has SIGINT ignored, and a shell inherits that.
    process = env.start('script', ['env', '--default-signal=INT', SCRIPT], env=variables,
                        start_new_session=True)
    wait_until('the cluster is up', lambda: 'Ctrl-C' in process.log() or not process.alive(), 120)
    check(process.alive(), process.log())
    for port in PORTS[:3]:
        check(f'  http://localhost:{port}/\n' in process.log(), f'no URL has the port {port}')
    output = script(env, variables, 'failover').stdout
    with open(os.path.join(ROOT, 'README.md'), encoding='utf-8') as file:
        shown = re.search(r'failover\n```\n```text\n(.*?)```', file.read(), re.DOTALL)[1]
    varying = re.compile(r'node \d|\d+ ms')
    check_equal(varying.sub('', output), varying.sub('', shown), "the README's output")
    check('killing node 1 ' in output, f'the first failover did not kill node 1: {output}')
    check_equal(len(set(re.findall(r'Leader \w+: +node ([123])', output))), 2, 'different leaders')
    check_equal(networks(8081), [], 'networks after the failover')
    os.killpg(process.popen.pid, signal.SIGINT)  # Ctrl-C reaches the whole group
    check_equal(process.wait(30), 0, f'exit code after Ctrl-C: {process.log()}')
    check_equal(process.log().count('has stopped'), 3, f'nodes stopped: {process.log()}')


@test(300)
def cluster_script_leaves_other_processes_alone(env):
    variables = prepare_cluster_script(env)
    with socket.socket() as other:
        other.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        other.bind(('127.0.0.1', 8082))
        other.listen()
        for arguments in (['--detach'], ['clean']):
            done = script(env, variables, *arguments, expect=1)
            check('8082' in done.stderr and str(os.getpid()) in done.stderr, done.stderr)
            check_equal(len(done.stderr.strip().split('\n')), 1, f'lines: {done.stderr}')
        check(not os.path.exists(env.path('data')), 'something was formed')
        # A pid file that has come to name another process.
        os.mkdir(env.path('data'))
        with open(env.path('data/node1.pid'), 'w', encoding='utf-8') as file:
            file.write(f'{os.getpid()} 1 {os.path.realpath(env.binary)}\n')
        script(env, variables, 'stop')  # would end this very process


@test(300)
def cluster_script_cleans_up_an_interrupted_failover(env):
    variables = prepare_cluster_script(env)
    script(env, variables, '--detach')
    process = env.start('failover', ['env', '--default-signal=INT', SCRIPT, 'failover'],
                        env=variables, start_new_session=True)
    wait_until('the leader is killed', lambda: glob.glob(env.path('data/failover-*')), 120)
    os.killpg(process.popen.pid, signal.SIGINT)
    check_equal(process.wait(60), 130, f'exit code after Ctrl-C: {process.log()}')
    wait_until('all nodes are healthy',
               lambda: script(env, variables, 'status', expect=None).returncode == 0)
    vrfs = env.ipam('vrf', 'list', '--server', 'http://127.0.0.1:8081').stdout
    check('failover' not in vrfs, f'the VRF was not removed: {vrfs}')


@test()
def cluster_script_counts_lost_and_duplicate_addresses(env):
    node = Cluster(env, 1).form().start().nodes[0]
    node.post('/networks', {'cidr': '10.0.0.0/24'})
    node.post('/allocations', {'cidr': '10.0.0.0/24', 'hostname': 'a'})
    with open(env.path('record'), 'w', encoding='ascii') as file:
        json.dump({'pause': 0, 'hosts': {'a': '10.0.0.1', 'b': '10.0.0.1', 'c': '10.0.0.2'}}, file)
    output = env.run([os.path.join(ROOT, 'scripts/failover.py'), 'verify', file.name, 'default',
                      f'http://127.0.0.1:{node.http_port}'], expect=1).stdout
    check(re.search(r'Lost addresses: +2\nDuplicate addresses: +1\n', output), output)
