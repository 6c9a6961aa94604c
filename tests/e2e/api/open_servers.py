"""Tests whom a server serves if it requires no tokens."""
import itertools
import json

from harness import check, check_equal, check_has, free_port, test, wait_until
from harness.machines import BRIDGE, address, make_machines
from harness.programs import need
from harness.proxies import private_nginx_folders

OWN, OWN_V6 = address(254), 'fd77::fe'
NGINX = '''events {}
http {
    server {
        listen 80;
        location /api/ {
            proxy_pass http://%s;
            proxy_set_header Host $host;
            proxy_set_header X-Real-IP $remote_addr;
        }
    }
}
'''
NAMES = ['--public-url', 'https://ipam.example.com/', '--cors-origins', 'http://Portal.example:81']

# What a request that is not local may do.
NOTHING, DATA, ALL = 'nothing', 'data', 'data, tokens and grants'
# The options of `cluster init` if it is a node, those of the server, and what strangers may do.
SETTINGS = {
    'default': (None, [], NOTHING),
    'on loopback': (None, ['--host', '127.0.0.1'], NOTHING),
    'auth off': (None, ['--auth', 'off'], ALL),
    'told to listen': (None, ['--host', '0.0.0.0'], DATA),
    'told to listen on both families': (None, ['--host', '::'], DATA),
    'node on loopback': (['--raft-addr', 'localhost:5001'], [], NOTHING),
    'node with an API address': (['--raft-addr', 'localhost:5001', '--api-addr', '0.0.0.0:8081'],
                                 [], DATA),
    'production node': (['--raft-addr', f'{OWN}:5001'], [], DATA),
}
# The machine, the address that it connects to, a header, and whether the request is local. A server
# on "::" sees the IPv4 clients at IPv4-mapped addresses.
CLIENTS = [
    ('own', '127.0.0.1', None, True),
    ('own', '127.0.0.1', 'Host: LOCALHOST.:8080', True),
    ('own', '127.0.0.1', 'Host: [::1]:8080', True),
    ('own', '127.0.0.1', 'Host: 192.0.2.1', True),
    ('own', '127.0.0.1', 'Host: ipam.example.com', True),
    ('own', '127.0.0.1', 'Host: portal.example:8080', True),
    ('own', '127.0.0.1', 'Host: other.example:8080', False),
    ('own', '127.0.0.1', 'Host: 127.0.0.1.other.example', False),
    ('own', '127.0.0.1', 'Host: localhost.other.example', False),
    ('own', '127.0.0.1', 'Forwarded: for=192.0.2.1', False),
    ('own', '127.0.0.1', 'x-forwarded-for: 127.0.0.1', False),
    ('own', '127.0.0.1', 'X-Real-IP: 192.0.2.1', False),
    ('own', OWN, None, True),
    ('own', '[::1]', None, True),
    ('own', f'[{OWN_V6}]', None, True),
    ('other', OWN, None, False),
    ('other', OWN, 'Host: localhost', False),
    ('other', f'[{OWN_V6}]', 'Host: localhost', False),
    ('nginx', 'node2.example.com', None, False),
]
PUBLIC = ['/api/v1/health', '/api/v1/health/live', '/api/']


def listens_for(options, host):
    if '127.0.0.1' in options:
        return host == '127.0.0.1'
    return '::' in options or not host.startswith('[')


def start_nginx(env, machine, port):
    with open(env.path('nginx.conf'), 'w', encoding='utf-8') as file:
        file.write((NGINX % f'{OWN}:{port}').replace(*private_nginx_folders(env)))
    env.start('nginx', [*machine.inside(), need('nginx'), '-c', env.path('nginx.conf'), '-e',
                        'stderr', '-g', f'daemon off; master_process off; pid {env.path("pid")};'])
    wait_until('nginx listens', lambda: env.run(
        ['curl', '-s', f'http://{address(2)}/'], expect=None).returncode == 0)


@test(180)
def server_without_tokens_serves_only_whom_it_should(env):
    other, proxy = make_machines(env, 2)
    env.run(['ip', 'addr', 'add', f'{OWN_V6}/64', 'dev', BRIDGE, 'nodad'])
    env.run([*other.inside(), 'ip', 'addr', 'add', 'fd77::1/64', 'dev', 'ipam1p', 'nodad'])
    port, numbers = free_port(), itertools.count()
    start_nginx(env, proxy, port)

    def send(client, path, body=None):
        machine, host, header, _ = client
        done = env.run([*(other.inside() if machine == 'other' else []), 'curl', '-sg', '-w',
                        '%{http_code}', *(['-H', header] if header else []),
                        *(['--json', json.dumps(body)] if body else []),
                        f'http://{host}:{80 if machine == "nginx" else port}{path}'])
        if done.stdout.endswith('403'):
            check_has(done.stdout, '--auth required')
            check_has(done.stdout, '--auth off')
        return int(done.stdout[-3:])

    for name, (node, options, for_strangers) in SETTINGS.items():
        directory = env.path(f'data-{next(numbers)}')
        if node:
            env.ipam('cluster', 'init', '--single-node', '--data-dir', directory, *node)
        server = env.start(f'server-{next(numbers)}', [
            './ipam', 'server', '--db', directory, '--port', str(port), *NAMES, *options,
            *(['--cluster'] if node else [])])
        wait_until(f'{name}: the server is healthy', lambda: env.run(
            ['curl', '-fs', f'http://127.0.0.1:{port}/api/v1/health'], expect=None).returncode == 0)
        for client in (one for one in CLIENTS if listens_for(options, one[1])):
            allowed, number = ALL if client[3] else for_strangers, next(numbers)
            read, write = (403, 403) if allowed == NOTHING else (200, 201)
            lasting = 201 if allowed == ALL else 403
            check_equal([send(client, '/api/v1/networks'), send(client, '/api/ipam/prefixes/'),
                         send(client, '/api/v1/vrfs', {'name': f'v{number}'}),
                         send(client, '/api/v1/tokens', {'name': f't{number}', 'role': 'admin'}),
                         send(client, '/api/v1/grants', {'group': f'g{number}', 'role': 'admin'}),
                         *(send(client, path) for path in PUBLIC)],
                        [read, read, write, lasting, lasting, *(200 for _ in PUBLIC)],
                        f'{name}: {client}')
        check_equal(server.stop(), 0, 'exit code')
        check_equal('this server is open' in server.log(), for_strangers != NOTHING,
                    f'{name}: the warning at startup')


@test()
def refused_client_is_served_after_following_the_advice(env):
    [other] = make_machines(env, 1)
    port = free_port()

    def start(*options):
        server = env.start(f'server{len(options)}', ['./ipam', 'server', '--port', str(port),
                                                     *options])
        wait_until('the server serves', lambda: ' serves http' in server.log())
        return server

    def networks(*options, expect):
        return env.run([*other.inside(), './ipam', 'network', 'list', '--server',
                        f'http://{OWN}:{port}', *options], expect=expect)

    server = start()
    check_has(networks(expect=1).stderr, f'came from {address(1)}')
    token = json.loads(env.ipam('token', 'create', 'remote', '--role', 'viewer', '--output',
                                'json').stdout)['secret']
    check('--auth required' in networks('--token', token, expect=1).stderr, 'the token counts')
    server.stop()
    start('--auth', 'required')
    check_has(networks('--token', token, expect=0).stdout, 'No networks found')
