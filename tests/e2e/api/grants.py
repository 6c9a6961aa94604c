"""Tests grants with real servers and clients. tests/unit/grants checks each of their rules."""
import http.client
import json
import os
import time
from typing import Any

from harness import check, check_equal, check_has, test, wait_until
from harness.clusters import Cluster
from harness.cni_runtime import Runtime
from harness.commands import EXIT_FAILED, complains
from harness.documents import commands_in
from harness.guides import with_ipam_in_the_path
from harness.netbox_clients import CLIENTS, SYSTEM_PYTHON, need_pynetbox
from harness.servers import start_server
from harness.tokens import (AUTHENTICATION, WATCH_CLOSE_SECONDS_MAX, Caller, bearer,
                            check_forbidden, create_token)

LONDON, SERVERS, PARIS = '10.1.0.0/16', '10.1.17.0/24', '10.2.0.0/16'


def person(port: int, name: str, groups: str) -> Caller:
    return Caller(port, {'X-Forwarded-User': name, 'X-Forwarded-Groups': groups})


def start_example(env: Any) -> tuple[Any, int, dict[str, str]]:
    """Runs the example of the security guide. Returns the server, its port and the secrets."""
    with_ipam_in_the_path(env)
    env.variables.update(AUTHENTICATION)
    server, client = start_server(env)
    secrets = {'root': create_token(env, 'root', '--role', 'admin')}
    for command in commands_in('docs/run/security.md', 'Give a team access'):
        output = env.run(['bash', '-c', command]).stdout
        if command.startswith('ipam token create'):
            [secrets[command.split()[3]]] = [
                word for word in output.split() if word.startswith('ipam_')]
    check('--network' in command and 'london-it' in output and 'servers' in output,
          f'the example does not end with the grants of a network: {output}')
    return server, client.port, secrets


def check_server_team(caller: Caller) -> None:
    check_equal(caller.allocate(SERVERS).status, 201, 'an allocation in the delegated range')
    check_forbidden(caller.allocate(PARIS), PARIS, 'allocator', 'servers')
    check_forbidden(caller.allocate(LONDON), LONDON)
    check_forbidden(caller.request('POST', '/networks', {'cidr': '10.1.18.0/24'}), 'editor')


@test()
def grants_work_for_tokens_as_documented(env: Any) -> None:
    _, port, secrets = start_example(env)
    deploy, london = ({'env': {**env.variables, 'IPAM_TOKEN': secrets[name]}}
                      for name in ('deploy', 'london'))
    check_has(env.ipam('allocate', SERVERS, **deploy).stdout, '10.1.17.1')
    complains(env.ipam('allocate', PARIS, expect=None, **deploy), EXIT_FAILED, 'allocator')
    for text in ('deploy', 'servers', 'allocator', '10.1.16.0/20'):
        check_has(env.ipam('whoami', '--network', SERVERS, **deploy).stdout, text)
    check_server_team(bearer(port, secrets['deploy']))

    env.ipam('network', 'add', '10.1.18.0/24', **london)
    complains(env.ipam('network', 'add', '10.2.18.0/24', '--site', 'London', expect=None, **london),
              EXIT_FAILED, 'london-it')
    complains(env.ipam('grant', 'list', expect=None, **london), EXIT_FAILED, 'admin')

    grant = bearer(port, secrets['root']).get('/grants/grant-3').json()
    check_equal((grant['group'], grant['within']), ('servers', '10.1.16.0/20'), 'the third grant')
    env.ipam('grant', 'delete', grant['id'])
    check_forbidden(bearer(port, secrets['deploy']).allocate(SERVERS))


@test()
def grants_example_works_with_filters_and_vlans(env: Any) -> None:
    _, port, secrets = start_example(env)
    deploy, london = ({'env': {**env.variables, 'IPAM_TOKEN': secrets[name]}}
                      for name in ('deploy', 'london'))
    check_has(env.ipam('allocate', '--where', 'site=London', **deploy).stdout, '10.1.17.1')
    subnet = ('network', 'add', '10.1.18.0/24', '--vlan', '100')
    complains(env.ipam(*subnet, expect=None, **london), EXIT_FAILED, 'Set its site to London')
    check_equal(env.ipam(*subnet, '--site', 'London', **london).stderr,
                'Warning: VLAN 100 in London already has the network 10.1.17.0/24, and '
                '10.1.18.0/24 shares that VLAN.\n', 'the warnings')
    for name in ('srvers', 'servers'):
        env.ipam('network', 'edit', SERVERS, '--metadata', f'vlan_name={name}', **london)
    vlans = bearer(port, secrets['root']).get('/vlans').json()
    check_equal([(one['group'], one['vid'], one['name']) for one in vlans],
                [('London', 100, 'servers')], 'the VLANs')
    warning = env.ipam('network', 'add', '10.1.19.0/24', '--vlan', '100').stderr
    check('VLAN 100 of the site London' in warning, f'the admin is not warned: {warning}')


@test()
def grants_that_a_new_token_would_not_use_cause_a_warning(env: Any) -> None:
    start_example(env)
    for name, role, group, warning in (('a', 'editor', 'servers', 'role editor in all networks'),
                                       ('b', 'viewer', 'Servers', 'Servers has no grants'),
                                       ('c', 'viewer', 'servers', '')):
        made = env.ipam('token', 'create', name, '--role', role, '--group', group,
                        '--output', 'json')
        check(json.loads(made.stdout)['secret'], 'the token has no secret')
        check(warning in made.stderr and made.stderr.count('Warning') == bool(warning),
              f'the warnings for {role} in {group}: {made.stderr}')


@test()
def grants_work_for_proxy_users_and_add_up(env: Any) -> None:
    _, port, secrets = start_example(env)
    admin = bearer(port, secrets['root'])
    check_server_team(person(port, 'sam', 'servers'))
    reader = person(port, 'rita', 'sales')
    check_equal(len(reader.get('/networks').json()), 3, 'the networks that everybody reads')
    check_forbidden(reader.allocate(SERVERS))

    admin.post('/grants', {'group': 'paris-it', 'role': 'editor', 'site': 'Paris'})
    both = person(port, 'bo', 'servers, paris-it')
    check_equal([both.get(f'/whoami?network={cidr}').json()['permission']
                 for cidr in (LONDON, SERVERS, PARIS)], ['viewer', 'allocator', 'editor'],
                'the permissions of a person in two groups')
    check_equal([both.allocate(cidr).status for cidr in (LONDON, SERVERS, PARIS)], [403, 201, 201],
                'the allocations of a person in two groups')
    both.post('/networks', {'cidr': '10.2.18.0/24'})
    check_forbidden(both.request('POST', '/networks', {'cidr': '10.1.18.0/24'}))
    check_equal(sorted(entry['user'] for entry in admin.get('/audit?action=ip_allocated').json()),
                ['bo', 'bo', 'sam'], 'the users in the audit log')

    admin.delete('/grants/grant-1')
    check_forbidden(reader.request('GET', '/networks'), 'sales')


@test()
def grants_survive_a_restart_and_a_restore(env: Any) -> None:
    server, port, secrets = start_example(env)
    grants = bearer(port, secrets['root']).get('/grants').json()
    check_equal(len(grants), 3, 'the number of grants')
    env.ipam('backup', 'saved.db')
    env.ipam('restore', 'saved.db', '--data-dir', 'restored')
    for directory in ('ipam-data', 'restored'):
        server.kill()
        server, client = start_server(env, '--db', directory)
        admin = bearer(client.port, secrets['root'])
        check_equal(admin.get('/grants').json(), grants, f'the grants in {directory}')
        check_server_team(bearer(client.port, secrets['deploy']))
        check_server_team(person(client.port, 'sam', 'servers'))
        added = admin.post('/grants', {'group': 'new', 'role': 'viewer'}).json()
        check(added['id'] not in {grant['id'] for grant in grants}, f'an ID was reused: {added}')
        check(admin.get('/audit/verify').json()['intact'], f'{directory} is damaged')


@test()
def grant_stays_deleted_across_a_failover(env: Any) -> None:
    env.variables.update(AUTHENTICATION)
    cluster = Cluster(env).form().start()
    root = create_token(env, 'root', '--role', 'admin', '--db', cluster.nodes[0].directory)
    status = bearer(cluster.nodes[0].http_port, root).get('/cluster/status').json()
    leader = cluster.node(status['leader_id'])
    admin = bearer(leader.http_port, root)
    for cidr in (SERVERS, PARIS):
        admin.post('/networks', {'cidr': cidr})
        grant = admin.post('/grants', {'group': 'team', 'role': 'allocator', 'within': cidr}).json()
    token = admin.post('/tokens', {'name': 'ci', 'role': 'viewer', 'groups': ['team']}).json()

    def callers(node: Any) -> list[Caller]:
        return [bearer(node.http_port, token['secret']), person(node.http_port, 'sam', 'team')]
    key = {'Idempotency-Key': 'before'}
    earlier = [caller.allocate(PARIS, **key).json()['ip'] for caller in callers(leader)]
    admin.delete(f'/grants/{grant["id"]}')
    leader.kill()

    def check_node(node: Any) -> None:
        for caller, address in zip(callers(node), earlier):
            wait_until('the remaining grant works', lambda: caller.allocate(SERVERS).status == 201)
            check_forbidden(caller.allocate(PARIS), PARIS)
            check_equal(caller.allocate(PARIS, **key).json().get('ip'), address, 'the retry')
    for node in cluster.nodes:
        if node is not leader:
            check_node(node)
    check_node(leader.start())


def next_event(stream: http.client.HTTPResponse, text: str) -> bool:
    """Reads up to the event that contains the text. Returns false if the stream ends first."""
    return any(line.startswith(b'data: ') and text.encode() in line for line in stream)


@test()
def watch_closes_when_grants_change_the_readable_vrfs(env: Any) -> None:
    env.variables.update(AUTHENTICATION)
    port = start_server(env)[1].port
    admin = bearer(port, create_token(env, 'root', '--role', 'admin'))

    def grant(group: str, vrf: str, role: str = 'viewer') -> str:
        made = admin.post('/grants', {'group': group, 'role': role, 'vrfs': [vrf]})
        return str(made.json()['id'])
    for vrf in ('red', 'blue'):
        admin.post('/vrfs', {'name': vrf})
    for group in ('loses', 'gains', 'keeps'):
        grant(group, 'red')
    withdrawn = [grant('loses', 'blue'), grant('keeps', 'red', 'editor')]
    token = create_token(env, 'ci', '--role', 'viewer', '--vrf', 'red', '--group', 'loses')
    closing = [caller.watch() for caller in (
        bearer(port, token), person(port, 'lou', 'loses'), person(port, 'gil', 'gains'))]
    staying = person(port, 'kim', 'keeps').watch()
    admin.post('/networks', {'cidr': LONDON, 'vrf': 'red'})
    check(all(next_event(stream, LONDON) for stream in [*closing, staying]), 'an event is missing')

    for grant_id in withdrawn:
        admin.delete(f'/grants/{grant_id}')
    grant('gains', 'blue')
    deadline = time.monotonic() + WATCH_CLOSE_SECONDS_MAX
    for stream in closing:
        while stream.readline():
            check(time.monotonic() < deadline, 'a watch is still open')
    admin.post('/networks', {'cidr': PARIS, 'vrf': 'red'})
    check(next_event(staying, PARIS), 'a watch was closed although its VRFs are unchanged')


@test()
def grants_let_pynetbox_allocate_and_release(env: Any) -> None:
    need_pynetbox(env)
    _, port, secrets = start_example(env)
    env.run([SYSTEM_PYTHON, os.path.join(CLIENTS, 'allocator_with_pynetbox.py'),
             f'http://127.0.0.1:{port}', secrets['deploy'], SERVERS, PARIS])
    audit = bearer(port, secrets['root']).get('/audit?actor=deploy').json()
    check_equal(sorted(entry['action'] for entry in audit),
                ['allocation_updated', 'ip_allocated', 'ip_released'], 'the changes of the script')


@test()
def grants_let_the_cni_plugin_allocate_and_release(env: Any) -> None:
    _, port, secrets = start_example(env)
    admin = bearer(port, secrets['root'])
    secrets['cni'] = create_token(env, 'cni', '--role', 'allocator')

    def runtime(token: str, cidr: str) -> Runtime:
        with open(env.path(token), 'w', encoding='ascii') as file:
            file.write(secrets[token])
        return Runtime(env, [port], [cidr], token_file=env.path(token), ttl=600)
    for token, cidr in (('deploy', SERVERS), ('cni', PARIS)):
        [address] = runtime(token, cidr).add('pod')
        check_equal([one['ip'] for one in admin.get('/allocations').json()],
                    [address.partition('/')[0]], f'the allocations of {token}')
        runtime(token, cidr).call('DEL', 'pod')
        check_equal(admin.get('/allocations').json(), [], 'the allocations after DEL')
    refusal = runtime('deploy', PARIS).call('ADD', 'pod', code=7)
    check('allocator' in json.dumps(refusal), f'the missing role is not named: {refusal}')
