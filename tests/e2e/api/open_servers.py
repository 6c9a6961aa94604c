"""Tests whom a server serves if it requires no tokens."""
import contextlib
import http.client
import itertools
import json
import re
import shlex
import shutil

from harness import check, check_equal, check_has, free_port, test, wait_until
from harness.machines import BRIDGE, address, ask, make_machines, start_guide_nodes
from harness.programs import need
from harness.proxies import private_nginx_folders
from harness.servers import local_url, start_server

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
NOTHING, DATA, ALL = 'nothing', 'what an editor may', 'everything'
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
    ('own', '127.0.0.1', 'Host: 0.0.0.0:8080', True),
    ('own', '127.0.0.1', 'Host: [::]:8080', True),
    ('own', '127.0.0.1', 'Host: 192.0.2.1', False),
    ('own', '127.0.0.1', f'Host: {OWN}', False),
    ('own', '127.0.0.1', f'Host: [{OWN_V6}]:8080', False),
    ('own', '127.0.0.1', 'Host: ipam.example.com', True),
    ('own', '127.0.0.1', 'Host: portal.example:8080', True),
    ('own', '127.0.0.1', 'Host: other.example:8080', False),
    ('own', '127.0.0.1', 'Host: 127.0.0.1.other.example', False),
    ('own', '127.0.0.1', 'Host: localhost.other.example', False),
    ('own', '127.0.0.1', 'Forwarded: for=192.0.2.1', False),
    ('own', '127.0.0.1', 'x-forwarded-for: 127.0.0.1', False),
    ('own', '127.0.0.1', 'X-Real-IP: 192.0.2.1', False),
    ('own', '127.0.0.1', 'via: 1.1 proxy', False),
    ('own', '127.0.0.1', 'X-FORWARDED-Proto: http', False),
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


def start_nginx(env, prefix, configuration):
    with open(env.path('nginx.conf'), 'w', encoding='utf-8') as file:
        file.write(configuration.replace(*private_nginx_folders(env)))
    env.start('nginx', [*prefix, need('nginx'), '-c', env.path('nginx.conf'), '-e', 'stderr', '-g',
                        f'daemon off; master_process off; pid {env.path("pid")};'])


@test(180)
def server_without_tokens_serves_only_whom_it_should(env):
    other, proxy = make_machines(env, 2)
    env.run(['ip', 'addr', 'add', f'{OWN_V6}/64', 'dev', BRIDGE, 'nodad'])
    env.run([*other.inside(), 'ip', 'addr', 'add', 'fd77::1/64', 'dev', 'ipam1p', 'nodad'])
    port, numbers = free_port(), itertools.count()
    start_nginx(env, proxy.inside(), NGINX % f'{OWN}:{port}')
    wait_until('nginx listens', lambda: env.run(
        ['curl', '-s', f'http://{address(2)}/'], expect=None).returncode == 0)

    def send(client, *requests):
        """One curl sends each path with its body, if any. Returns the status codes."""
        machine, host, header, _ = client
        options = [['--next', '-sg', '-w', '\x1f%{http_code}\x1e',
                    *(['-H', header] if header else []),
                    *(['--json', json.dumps(body)] if body else []),
                    f'http://{host}:{80 if machine == "nginx" else port}{path}']
                   for path, body in requests]
        done = env.run([*(other.inside() if machine == 'other' else []), 'curl',
                        *list(itertools.chain(*options))[1:]])
        answers = [answer.split('\x1f') for answer in done.stdout.split('\x1e')[:-1]]
        for text, status in answers:
            check(status != '403' or re.search('--auth required|local.token', text), text)
        return [int(status) for _, status in answers]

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
            lasting = 201 if for_strangers == ALL else 403
            check_equal(send(client, ('/api/v1/tokens', None), ('/api/v1/networks', None),
                             ('/api/ipam/prefixes/', None),
                             ('/api/v1/vrfs', {'name': f'v{number}'}),
                             ('/api/v1/tokens', {'name': f't{number}', 'role': 'admin'}),
                             ('/api/v1/grants', {'group': f'g{number}', 'role': 'admin'}),
                             *((path, None) for path in PUBLIC)),
                        [200 if allowed == ALL else 403, read, read, write, lasting, lasting,
                         *(200 for _ in PUBLIC)], f'{name}: {client}')
        check_equal(server.stop(), 0, 'exit code')
        check_equal('this server is open' in server.log(), for_strangers != NOTHING,
                    f'{name}: the warning at startup')


def advised_command(refusal):
    return ['./ipam', *shlex.split(re.search('`(?:./)?ipam (.*?)`', refusal)[1])]


@test(60)
def refused_client_is_served_after_following_the_advice(env):
    [other] = make_machines(env, 1)
    port, numbers = free_port(), itertools.count()

    def start(*options):
        server = env.start(f'server{next(numbers)}', ['./ipam', 'server', '--port', str(port),
                                                      *options])
        wait_until('the server serves', lambda: ' serves http' in server.log())
        return server

    def remotely(*words, expect):
        return env.run([*other.inside(), './ipam', *words, '--server', f'http://{OWN}:{port}'],
                       expect=expect)

    for data, options, words in (([], [], ['network', 'list']),
                                 (['--db', 'open'], ['--host', '0.0.0.0'], ['backup', 'b.db'])):
        server = start(*data, *options)
        refusal = ' '.join(remotely(*words, expect=1).stderr.split())
        check_has(refusal, f'came from {address(1)}')
        env.ipam(*words, '--server', f'http://localhost:{port}')
        server.stop()
        server = start(*data, *options, '--auth', 'required')
        made = env.run([*advised_command(refusal), *data, '--output', 'json'])
        remotely(*(word.replace('b.db', 'c.db') for word in words), '--token',
                 json.loads(made.stdout)['secret'], expect=0)
        server.stop()


LOCAL_NGINX = '''events {}
http {
    server { listen 81; location / { proxy_pass http://127.0.0.1:%(port)d; } }
    server { listen 82; location / {
        proxy_pass http://127.0.0.1:%(port)d; proxy_http_version 1.1;
        proxy_set_header Host $host; } }
    server { listen 83; location / {
        proxy_pass http://127.0.0.1:%(port)d; proxy_http_version 1.1;
        proxy_set_header X-Forwarded-Host $host; } }
}
'''
LOCAL_HAPROXY = '''defaults
    timeout connect 5s
    timeout client 5s
    timeout server 5s
listen web
    mode http
    bind :84
    server ipam 127.0.0.1:%(port)d
listen bytes
    mode tcp
    bind :85
    server ipam 127.0.0.1:%(port)d
'''


@test()
def proxy_on_the_servers_machine_makes_no_client_local(env):
    [other] = make_machines(env, 1)
    port = free_port()
    env.start('server', ['./ipam', 'server', '--port', str(port)])
    start_nginx(env, [], LOCAL_NGINX % {'port': port})
    with open(env.path('haproxy.cfg'), 'w', encoding='utf-8') as file:
        file.write(LOCAL_HAPROXY % {'port': port})
    env.start('haproxy', [need('haproxy'), '-db', '-f', env.path('haproxy.cfg')])

    def status_of(url):
        return env.run([*other.inside(), 'curl', '-s', '-o', '/dev/null', '-w', '%{http_code}',
                        url], expect=None).stdout

    for proxy in (f'http://{OWN}:{number}/api/v1' for number in range(81, 86)):
        wait_until(f'{proxy} is healthy', lambda url=proxy: status_of(f'{url}/health') == '200')
        check_equal(status_of(f'{proxy}/tokens'), '403', proxy)


PLAIN_NGINX = '''events {}
http {
    server { listen 80; location / { proxy_pass http://127.0.0.1:%d; proxy_http_version 1.1; } }
}
'''


@test()
def only_the_local_token_changes_tokens_and_grants(env):
    [other] = make_machines(env, 1)
    server, client = start_server(env, '--db', 'our data')
    start_nginx(env, [], PLAIN_NGINX % client.port)

    def through_proxy(*words, expect):
        return env.run([*other.inside(), './ipam', *words, '--server', f'http://{OWN}'],
                       expect=expect)
    wait_until('nginx forwards', lambda: through_proxy('stats', expect=None).returncode == 0)
    refusal = through_proxy('token', 'create', 'visitor', '--role', 'admin', expect=1).stderr
    secret = json.loads(env.run([*advised_command(refusal), '--output', 'json']).stdout)['secret']
    refusal = through_proxy('grant', 'add', 'staff', '--role', 'viewer', expect=1).stderr
    env.run([*advised_command(refusal.replace('ROLE', 'viewer')), '--token', secret])

    for method, path, body in (('POST', '/tokens', {'name': 'visitor', 'role': 'admin'}),
                               ('POST', '/grants', {'group': '*', 'role': 'admin'}),
                               ('DELETE', '/tokens/root', None),
                               ('DELETE', '/grants/grant-1', None),
                               ('DELETE', '/people/tokens?user=ann', None)):
        for headers in ({}, {'Authorization': f'Bearer {secret}'}):
            problem = client.request(method, path, body, headers).json()
            check_equal((problem['status'], problem['cause']), (403, 'LOCAL_TOKEN_NEEDED'), path)

    with open(env.path('our data/local.token'), encoding='ascii') as file:
        env.ipam('grant', 'delete', 'grant-1', '--server', local_url(client.port), '--token',
                 file.read().strip())
    env.ipam('vrf', 'add', 'blue', '--db', 'our data')
    users = {entry['action']: entry['user'] for entry in client.get('/audit').json()}
    check_equal([users[action] for action in ('token_created', 'grant_deleted', 'vrf_created')],
                ['cli', 'cli', 'system'], 'the users in the audit log')
    server.stop()
    env.ipam('token', 'revoke', 'root', '--db', 'our data')


# The objects that the examples of the routes refer to.
OBJECTS = [('/vrfs', {'name': 'empty'}), ('/networks', {'cidr': '192.168.1.0/24'}),
           ('/allocations', {'network_id': 'net-1', 'ttl': 600}),
           ('/networks/net-1/reservations', {'start': '192.168.1.90'}), ('/vlans', {'vid': 7}),
           ('/labels', {'kind': 'site', 'name': 'London'}),
           ('/custom-fields', {'key': 'rack', 'kinds': ['vlan']})]
IDS = {'networks': 'net-1', 'allocations': 'alloc-1', 'reservations': 'res-1', 'vrfs': 'vrf-2',
       'vlans': 'vlan-1', 'labels': 'label-1', 'custom-fields': 'field-1', 'tokens': 'tok-1',
       'grants': 'grant-1', 'nodes': '4', 'addresses': '192.168.1.1', 'revisions': '1'}


def answers_to_every_route(headers):
    """Sends the example of each route to node 1, deletions last. Returns the status and reason."""
    def send(method, path, body):
        with contextlib.closing(http.client.HTTPConnection(address(1), 8080, timeout=30)) as link:
            link.request(method, f'/api/v1{path}', body and json.dumps(body),
                         {'Content-Type': 'application/json', **headers})
            response = link.getresponse()  # A watch has no end, so only an error is read.
            if path == '/openapi.json':
                document.update(json.load(response))
            return response.status, response.status >= 400 and json.load(response)['reason']

    document, answers = {}, {}
    send('GET', '/openapi.json', None)
    for path, body in OBJECTS:
        check_equal(send('POST', path, body), (201, False), path)
    routes = [(method.upper(), pattern, operation) for pattern, methods in document['paths'].items()
              for method, operation in methods.items()]
    for method, pattern, operation in sorted(routes, key=lambda route: route[0] == 'DELETE'):
        path = re.sub(r'([\w-]+)/\{\w+\}', lambda it: f'{it[1]}/{IDS.get(it[1], "x")}', pattern)
        content = operation.get('requestBody', {}).get('content', {})
        body = content.get('application/json', {}).get('example')
        answers[f'{method} {pattern}'] = send(method, path, body)
    return answers


@test(120)
def other_machines_are_editors_of_the_guides_cluster(env):
    machines, advice = make_machines(env), []
    secret = {'IPAM_CLUSTER_SECRET': 'a-secret-that-only-these-three-nodes-know'}

    def answers_with(**variables):
        env.variables.update(variables)
        servers = start_guide_nodes(env, machines)
        if not variables:
            check_equal(ask(1, 'GET', '/whoami').json()['role'], 'editor', 'the role')
            advice.extend(advised_command(ask(1, 'GET', '/tokens').json()['detail']))
        check_equal('turn on peer authentication' in ask(1, 'GET', '/tokens').json()['detail'],
                    not variables, 'the advice to authenticate peers')
        options = ['--db', 'node1-data', '--output', 'json']
        env.run([*machines[0].inside(), *advice, *options])
        made = env.run([*machines[0].inside(), './ipam', 'token', 'create', 'editor', '--role',
                        'editor', '--cluster', *options])
        token = {'Authorization': 'Bearer ' + json.loads(made.stdout)['secret']}
        answers = answers_to_every_route(token if 'IPAM_AUTH' in variables else {})
        for node, server in enumerate(servers, 1):
            server.stop()
            shutil.rmtree(env.path(f'node{node}-data'))
        return answers

    stranger = answers_with()
    with_peer_auth = answers_with(IPAM_PEER_AUTH='required', **secret)
    editor = answers_with(IPAM_AUTH='required')
    check(len(editor) > 80 and editor['POST /cluster/backup'] == (403, 'FORBIDDEN'), repr(editor))
    check_equal(stranger.items() ^ editor.items(), set(), 'answers that differ')
    check_equal(with_peer_auth.items() - editor.items(),
                {('POST /cluster/nodes', (204, False)),
                 ('DELETE /cluster/nodes/{id}', (204, False))},
                'answers that differ with peer authentication')
