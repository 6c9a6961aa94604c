"""Tests host names, network addresses and the related messages in docs/run/troubleshooting.md. Each
machine has its own hosts file."""
import os
import re

from harness import Client, check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.documents import commands_of
from harness.drills import DRILLS, drill_nodes, run_lines
from harness.machines import address, ask, make_machines

CLUSTER = ['--cluster-id', '100', '--data-dir']


class Host:
    """One of the guide's machines. It has its own copies of some files in /etc."""

    def __init__(self, env, machine):
        self.env, self.machine, self.id = env, machine, machine.node
        self.name, self.process = f'm{self.id}', None
        self.directory = env.path(f'{self.name}-data')
        self.files = {'/etc/hosts': env.path(f'{self.name}.hosts')}

    def write(self, file, *lines):
        self.files[file] = self.env.path(f'{self.name}.{os.path.basename(file)}')
        # The file is rewritten in place, because a bind mount would not see a replaced file.
        with open(self.files[file], 'w', encoding='utf-8') as out:
            out.write(''.join(line + '\n' for line in lines))

    def knows(self, others, *own):
        self.write('/etc/hosts', '127.0.0.1 localhost', *own,
                   *(f'{address(other.id)} {other.name}' for other in others))

    def inside(self):
        mounts = ' && '.join(f'mount --bind {own} {file}' for file, own in self.files.items())
        return [*self.machine.inside(), 'unshare', '-m', 'sh', '-c', f'{mounts} && exec "$@"', 'sh']

    def form(self, members, raft_address=None):
        self.env.run([*self.inside(), './ipam', 'cluster', 'join', '--node-id', str(self.id),
                      '--raft-addr', raft_address or f'{self.name}:5001', '--initial-members',
                      members, *CLUSTER, self.directory])
        return self

    def start(self, **variables):
        self.process = self.env.start(
            self.name, [*self.inside(), './ipam', 'server', '--cluster', '--config',
                        f'{self.directory}/cluster.json'],
            env={**self.env.variables, **variables})
        return self

    def health(self):
        return ask(self.id, 'GET', '/health')

    def says(self, text, seconds_max=15):
        """Waits until the log and /health both contain the text."""
        wait_until(f'the log of {self.name} says {text!r}',
                   lambda: re.search(text, self.process.log()), seconds_max)
        wait_until(f'/health of {self.name} says {text!r}',
                   lambda: re.search(text, self.health().body.decode()), seconds_max)


def ask_port(host, port, path):
    client = Client(port, host)
    try:
        return client.request('GET', path)
    finally:
        client.close()


def make_hosts(env, count=3):
    hosts = [Host(env, machine) for machine in make_machines(env, count)]
    for host in hosts:
        host.knows(hosts)
    return hosts, ','.join(f'{host.id}:{host.name}:5001' for host in hosts)


def are_healthy(hosts, seconds_max=20):
    for host in hosts:
        wait_until(f'{host.name} is healthy', lambda host=host: host.health().status == 200,
                   seconds_max)


def gets_writes(host, others):
    """Checks that this host receives the writes of another node and accepts writes itself."""
    made = wait_until('a write through another node', lambda: (
        lambda answer: answer.status == 201 and answer.json())(
            ask(others[0].id, 'POST', '/networks', {'cidr': f'10.{os.urandom(1)[0]}.0.0/16'})))
    wait_until(f'{host.name} has it', lambda: ask(
        host.id, 'GET', f'/networks/{made["id"]}?consistency=stale').status == 200)
    wait_until(f'{host.name} takes a write', lambda: ask(
        host.id, 'POST', '/allocations', {'network_id': made['id']}).status == 201)


@test()
def a_name_may_be_of_loopback_on_its_own_machine(env):
    """A hostname may resolve to loopback on its own machine. Debian's installer writes "127.0.1.1
    HOSTNAME" to /etc/hosts."""
    hosts, members = make_hosts(env)
    for host in hosts:
        host.knows([other for other in hosts if other is not host], f'127.0.1.1 {host.name}')
        host.form(members).start()
    are_healthy(hosts)
    first, second, third = hosts
    # Make another node's name resolve to loopback. This mistake is reported as soon as that node is
    # down briefly.
    second.knows([first], '127.0.0.1 m2 m3')
    third.process.stop()
    second.says(r'node 3 is unreachable: .*m3 resolves to a loopback address, so check /etc/hosts')
    second.knows(hosts)
    third.start()
    are_healthy(hosts)
    gets_writes(third, [second])


@test()
def a_node_gets_another_address_while_it_runs(env):
    hosts, members = make_hosts(env)
    for host in hosts:
        host.form(members).start()
    are_healthy(hosts)
    third, link = hosts[2], 'ipam3p'
    inside = third.machine.inside()
    env.run([*inside, 'ip', 'addr', 'del', f'{address(3)}/24', 'dev', link])
    env.run([*inside, 'ip', 'addr', 'add', f'{address(33)}/24', 'dev', link])
    third.id = 33  # ask() finds the node by this id.
    for host in hosts:
        host.knows(hosts)
    gets_writes(third, hosts[:2])


@test()
def of_two_addresses_the_one_that_answers_is_used(env):
    """The first address of each name never responds."""
    hosts, members = make_hosts(env)
    for host in hosts:
        link = f'ipam{host.id}p'
        lines = []
        for other in hosts:
            if other is host:
                continue
            silent = f'10.77.0.{100 + other.id}'
            env.run([*host.machine.inside(), 'ip', 'neigh', 'replace', silent, 'lladdr',
                     '02:00:00:00:00:99', 'dev', link, 'nud', 'permanent'])
            lines.append(f'{silent} {other.name}')
        host.knows(hosts, *lines)
        host.form(members).start()
    are_healthy(hosts)


@test()
def a_silent_name_server_holds_nobody_up(env):
    hosts, _ = make_hosts(env, 1)
    host = hosts[0]
    host.write('/etc/resolv.conf', 'nameserver 10.77.0.53')
    env.run([*host.machine.inside(), 'ip', 'neigh', 'replace', '10.77.0.53', 'lladdr',
             '02:00:00:00:00:99', 'dev', 'ipam1p', 'nud', 'permanent'])
    host.form('1:a.example.net:5001,2:b.example.net:5001', 'a.example.net:5001').start()
    wait_until('it lives', lambda: ask(1, 'GET', '/health/live').status == 200, 5)
    host.says(r'node 2 is unreachable: .*no name server responds')


@test()
def an_old_address_is_named_on_both_sides(env):
    hosts, members = make_hosts(env)
    first, second, third = hosts
    second.knows([second, third], '10.77.0.99 m1')
    for host in hosts:
        host.form(members).start()
    are_healthy(hosts[2:])
    first.says('node 2 cannot connect to this node at m1:5001')
    second.says('node 1 connects to this node, but this node cannot connect to it: '
                'cannot connect to m1:5001: .*99')


@test()
def a_missing_founder_is_named_and_can_be_left_out(env):
    first, second, _ = drill_nodes(env, 3).nodes
    for node in (first, second):
        node.start()
    named = 'leader is elected once all initial members are running, and node 3 is unreachable'
    for node in (first, second):
        wait_until('the log names node 3 twice',
                   lambda node=node: node.process.log().count(named) > 1, 40)
        with node.connected() as client:
            health = client.request('GET', '/health')
            check(health.status == 503 and named in health.json()['detail'], repr(health))
            refused = client.request('POST', '/networks', {'cidr': '10.0.0.0/16'})
            check('node 3 is unreachable' in refused.json()['detail'], repr(refused))
        told = env.ipam('cluster', 'status', '--server',
                        f'http://localhost:{node.http_port}').stdout
        check('Warning: node 3 is unreachable' in told and 'Last log index: 0\n' in told, told)
    run_lines(env, commands_of('An initial member never starts', DRILLS))
    for node in (first, second):
        wait_until(f'node {node.id} serves', lambda node=node: ask_port(
            '127.0.0.1', node.http_port, '/health').status == 200)
    check_equal(len(first.status()['members']), 2, 'members')


@test()
def a_variable_that_does_not_count_any_more_is_named(env):
    cluster = Cluster(env, 1).form().start()
    node = cluster.nodes[0]
    for name, value in (('IPAM_RAFT_ADDR', 'new.example.com:5001'), ('IPAM_NODE_ID', '7'),
                        ('IPAM_CLUSTER_ID', '4711')):
        check_equal(node.process.stop(), 0, 'exit code')
        node.variables = {**env.variables, name: value}
        node.start().wait_healthy()
        said = f'{name} is {value}, but this variable applies only on the first start'
        check(said in node.process.log(), node.process.log())
        check(said in node.get('/health').json()['warning'], 'no warning')
        page = node.get('/metrics').body.decode()
        check('\nipam_warnings 1\n' in page, 'ipam_warnings is not 1')
