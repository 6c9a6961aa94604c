"""Runs the commands of the API tour, the API reference and the pages on security,
configuration and installation verbatim. Pages that show their output are in tutorial.py.
The operating guides are in deployment.py."""
import json
import re

from harness import Client, check, check_equal, test
from harness.documents import api_pages, commands_in, read_document
from harness.drills import drill_cluster
from harness.guides import curl, start_command, with_ipam_in_the_path
from harness.servers import need_ports, wait_healthy

# What a server alone, with what prepare() has made, cannot do: there is no cluster.
NO_CLUSTER = ('/cluster/nodes', '/cluster/transfer-leader')
# These examples need a person who has signed in. api/sessions.py sends such requests.
NO_PERSON = ('/sign-in', '/sign-out', '/whoami/tokens', '/people/tokens')


def answered(env, command, seconds_max=20):
    """The status that a curl command gets."""
    if '/watch' in command:  # it never ends
        command = command.replace('curl ', 'curl -m 2 -D head -o body ', 1)
        env.run(['bash', '-c', command], expect=28, seconds_max=seconds_max)
        with open(env.path('head'), encoding='ascii') as file:
            return int(file.readline().split()[1])
    return curl(env, command.replace('curl ', 'curl -o body ', 1))[0]


@test()
def readme_tour(env):
    drill_cluster(env, 3)
    commands = commands_in('docs/connect/api-tour.md')
    shown = re.search('whose `ip` is `(.*?)`', read_document('docs/connect/api-tour.md'))[1]
    for command in commands:
        status = answered(env, command)
        check(200 <= status < 300, f'{status} for {command}')
        if command == commands[1]:
            with open(env.path('body'), encoding='utf-8') as file:
                check_equal(json.load(file)['ip'], shown, 'the first address')
    env.notes.append(f'{len(commands)} commands')


@test()
def security_document(env):
    with_ipam_in_the_path(env)
    need_ports(8080)
    first, *rest = commands_in('docs/run/security.md', 'The first token')
    env.run(['ipam', 'vrf', 'add', 'blue'])
    env.run(['bash', '-c', first])
    server = start_command(env, 'ipam server --auth required')
    client = Client(8080)
    wait_healthy(8080, server)
    check_equal(client.request('GET', '/networks').status, 401, 'a request without a token')
    for command in rest:
        env.run(['bash', '-c', command])
    check('ci' not in env.run(['ipam', 'token', 'list']).stdout, 'the token is not revoked')
    check_equal(server.stop(), 0, 'exit code on SIGTERM')
    env.run(['ipam', 'cluster', 'init', '--data-dir', 'node1-data', '--single-node'])
    server = start_command(env, 'ipam server --cluster --config node1-data/cluster.json '
                                '--auth required')
    wait_healthy(8080, server)
    env.run(['bash', '-c', f'{first} --cluster --db node1-data'])


@test()
def configuration_document(env):
    with_ipam_in_the_path(env)
    need_ports(8080, 9000)
    for port, command in (
            (8080, 'ipam server --host 127.0.0.1 --log-format json'),
            (9000, 'env IPAM_PORT=9000 IPAM_AUTH=required IPAM_DB_PATH=data ipam server')):
        server = start_command(env, command)
        wait_healthy(port, server)
        check_equal(server.stop(), 0, f'exit code on SIGTERM: {command}')
    env.ipam('cluster', 'init', '--data-dir', 'node1-data', '--single-node')
    shown = env.ipam('server', '--cluster', '--config', 'node1-data/cluster.json',
                     '--explain-config', '--output', 'json').stdout
    check('log-level' in shown, shown)


# Which test runs the commands of docs/start/installation.md that cannot be run here.
ELSEWHERE = {
    'scripts/setup.sh': 'scripts/test.sh, to begin with',
    'scripts/build.sh': 'scripts/test.sh, to begin with',
    'scripts/package.sh': 'debian_package',
    'meson ': 'meson_installs_what_the_package_has',
    'ipam network add 10.0.0.0/16': 'machine_server, as the service would be started',
    'dpkg -i': 'scripts/check-image.sh',
    'systemctl enable': 'none: systemd_units_are_valid_and_confined reads the unit',
    'docker build': 'scripts/check-image.sh',
    'docker run': 'scripts/check-image.sh',
}


@test()
def installation_document(env):
    with_ipam_in_the_path(env)
    for command in commands_in('docs/start/installation.md'):
        check(command.startswith(tuple(ELSEWHERE)), f'no test runs {command}')
    env.run(['bash', '-ec', 'source <(ipam completion bash); complete -p ipam'])
    check('.TH' in env.ipam('man', 'network', 'add').stdout, 'there is no man page')


def prepare(env):
    """What the examples of docs/reference/api.md speak of."""
    client = Client(8080)
    client.post('/vrfs', {'name': 'red'})
    for cidr in ('192.168.1.0/24', '10.0.0.0/25', '10.0.0.128/25', '192.168.2.0/24'):
        client.post('/networks', {'cidr': cidr})
    client.post('/allocations', {'network_id': 'net-1'})
    client.post('/networks/net-1/reservations', {'start': '192.168.1.200'})
    client.post('/vlans', {'vid': 120})
    client.post('/labels', {'kind': 'role', 'name': 'servers'})
    client.post('/tokens', {'name': 'ci', 'role': 'viewer'})
    client.post('/grants', {'group': 'staff', 'role': 'viewer'})
    client.post('/labels', {'kind': 'role', 'name': 'hosts'})
    client.post('/custom-fields', {'key': 'environment', 'kinds': ['network']})
    client.expect(200, 'PUT', '/services/dns-ns1', {'kind': 'dns', 'state': 'ok'})
    client.close()


@test(240)
def api_examples(env):
    """Each on a server of its own, so that none depends on another."""
    need_ports(8080)
    commands = [command for page in ['docs/reference/api.md', *api_pages()]
                if '```sh' in read_document(page) for command in commands_in(page)]
    refused = []
    for number, command in enumerate(commands):
        server = env.start('server', ['./ipam', 'server', '--db', f'data{number}',
                                      '--host', '127.0.0.1', '--auth', 'off'])
        wait_healthy(8080, server)
        prepare(env)
        status = answered(env, command)
        if any(path in command for path in NO_CLUSTER) or '/cluster/status' in command:
            check(status < 500, f'{status} for {command}')
        elif any(path in command for path in NO_PERSON):
            check(status in (200, 403, 404), f'{status} for {command}')
        elif not 200 <= status < 300:
            with open(env.path('body'), encoding='utf-8') as file:
                refused.append(f'{status} for {command}\n{file.read()}')
        server.kill()
        env.processes.remove(server)
    check(not refused, '\n'.join(refused))
    env.notes.append(f'{len(commands)} requests')
