"""Follows the guides for a team that has only tokens, and for a cluster without invitations."""
from harness import Client, Environment, check, check_equal, test
from harness.commands import hints_in
from harness.documents import blocks, commands_in, secret_in
from harness.guides import start_command, with_ipam_in_the_path
from harness.servers import need_ports, wait_healthy


@test()
def each_person_gets_a_token(env: Environment) -> None:
    with_ipam_in_the_path(env)
    need_ports(8080)
    env.ipam('token', 'create', 'root', '--role', 'admin')
    wait_healthy(8080, start_command(env, 'ipam server --auth required'))
    outputs = [env.run(['bash', '-c', command]).stdout
               for command in commands_in('docs/run/security.md', 'Give each person a token')]
    alice, old_bob = [secret_in(text) for text in outputs]
    env.ipam('token', 'revoke', 'bob')
    bob = secret_in(env.ipam('token', 'create', 'bob', '--role', 'editor').stdout)
    env.ipam('token', 'revoke', 'alice')

    def add_network(secret: str, expect: int) -> str:
        done = env.ipam('network', 'add', '10.0.0.0/24', '--server', 'http://127.0.0.1:8080',
                        '--token', secret, expect=expect)
        return str(done.stderr)
    for secret in (alice, old_bob):
        check('token' in add_network(secret, 1), 'a revoked token is refused for another reason')
    add_network(bob, 0)
    check('bob' in env.ipam('history').stdout, 'the history does not name the person')

    check("did you mean 'token create'?" in env.ipam('user', 'add', 'carol', expect=2).stderr,
          '`user add` does not suggest a token')
    error = env.ipam('token', 'revoke', '--user', 'carol', expect=1).stderr
    check('nobody' in error and 'ordinary' not in error, error)
    error = env.ipam('token', 'revoke', '--user', 'bob', expect=1).stderr
    check('bob' in env.ipam('token', 'list').stdout, '--user has revoked an ordinary token')
    command, = hints_in(error, 'token revoke')
    env.run(['bash', '-c', command])
    check('bob' not in env.ipam('token', 'list').stdout, f'{command} has not revoked the token')


@test()
def cluster_forms_without_invitations(env: Environment) -> None:
    with_ipam_in_the_path(env)
    need_ports(8081, 8082, 8083, 5001, 5002, 5003)
    prepare, serve = blocks('without-systemd', 'Form a cluster without invitations')
    env.run(['bash', '-ec', prepare])
    servers = {node: start_command(env, serve, ['env', f'N={node}']) for node in (1, 2, 3)}
    for node, server in servers.items():
        wait_healthy(8080 + node, server)
    env.ipam('network', 'add', '10.0.0.0/24', '--server', 'http://127.0.0.1:8081')
    check_equal([network['cidr'] for network in Client(8083).get('/networks').json()],
                ['10.0.0.0/24'], 'the networks on node 3')
