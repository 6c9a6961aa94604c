"""Runs the commands of compatible_commands.md verbatim, and reads commands from documents."""
import itertools
import shlex

from harness import check, check_equal, test
from harness.documents import commands_of
from harness.guides import run_commands, run_curl_commands, start_command
from harness.servers import need_ports, wait_healthy


@test()
def guide_single_node(env):
    need_ports(8080, 5001)
    server, = run_commands(env, commands_of('One node'))
    wait_healthy(8080, server)
    run_curl_commands(env, 8080)
    done = env.ipam('cluster', 'status', '--config', 'ipam-cluster-data/cluster.json')
    check('leader' in done.stdout, f'cluster status does not name the leader: {done.stdout}')
    check_equal(server.stop(), 0, 'exit code on SIGTERM')


def split_single_machine():
    commands = commands_of('Three nodes on one machine')
    servers = [command for command in commands if ' server ' in command]
    forming = [command for command in commands if ' server ' not in command]
    check_equal((len(forming), len(servers)), (3, 3), 'commands of the section')
    return forming, servers


@test(240)
def guide_single_machine_in_any_order(env):
    need_ports(8081, 8082, 8083, 5001, 5002, 5003)
    forming, servers = split_single_machine()
    for order in itertools.permutations(range(3)):
        env.run(['rm', '-rf', 'node1-data', 'node2-data', 'node3-data'])
        run_commands(env, [forming[i] for i in order])
        started = {i: start_command(env, servers[i]) for i in order}
        for i, server in started.items():
            wait_healthy(8081 + i, server)
        if order == (0, 1, 2):
            for port in (8081, 8082, 8083):
                run_curl_commands(env, port, first=port == 8081)
            for command in commands_of('Diagnosis'):
                if command.startswith('./ipam'):
                    done = env.run(['bash', '-c', command])
                    check('leader' in done.stdout, f'{command} does not name the leader')
        for server in started.values():
            check_equal(server.stop(), 0, f'exit code of {server.name} on SIGTERM')
        env.processes.clear()


@test()
def guide_commands_may_be_given_twice(env):
    """What the guide forms keeps its data when a command is given again."""
    need_ports(8081, 5001)
    forming, _ = split_single_machine()
    run_commands(env, forming)
    before = open(env.path('node1-data/cluster.json'), encoding='utf-8').read()
    for command in forming:
        done = env.run(shlex.split(command), expect=None)
        check(done.returncode >= 0, f'{command} crashed')
    after = open(env.path('node1-data/cluster.json'), encoding='utf-8').read()
    check_equal(after, before, 'cluster.json after the second init')
