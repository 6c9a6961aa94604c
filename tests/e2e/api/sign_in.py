"""Tests authentication through a proxy. nginx runs with examples/sign-in/nginx.conf, in which only
the addresses and the secret are changed and TLS is turned off. A stub replaces oauth2-proxy.
tests/web/single_sign_on.py tests the example with TLS and the real oauth2-proxy."""
import http.server
import json
import threading
from http.cookies import SimpleCookie

from harness import Client, Cluster, check, check_equal, free_port, test, wait_until
from harness.programs import need
from operations.balancers import adapted, private_nginx_folders
from operations.documents import commands_in, with_ipam_in_the_path
from operations.guide import need_ports, start_server, wait_healthy

SECRET = 'known-to-nginx-and-to-all-nodes-of-this-test'
GROUPS = {'alice': 'staff, netops', 'carol': 'netops', 'bob': 'staff,sales'}


class Authenticator(http.server.BaseHTTPRequestHandler):
    """A stub for oauth2-proxy. The cookie of a signed-in browser is simply the user's name."""

    def do_GET(self):
        cookie = SimpleCookie(self.headers.get('Cookie', '')).get('signed_in')
        self.send_response(202 if cookie else 401)
        if cookie:
            self.send_header('X-Auth-Request-Email', cookie.value)
            self.send_header('X-Auth-Request-Groups', GROUPS[cookie.value])
        self.send_header('Content-Length', '0')
        self.end_headers()

    def log_message(self, *_):
        pass


def start_nginx(env, port_behind, below='/'):
    """Starts nginx and returns its port. `below` is the path under which it serves ipam."""
    program = need('nginx')
    server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Authenticator)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    port = free_port()
    path = adapted(env, 'sign-in/nginx.conf', [
        private_nginx_folders(env),
        ('listen 443 ssl;', f'listen 127.0.0.1:{port};'),
        ('ssl_certificate', '# ssl_certificate'),
        ('location / {', f'location {below} {{'),
        ('127.0.0.1:8080;', f'127.0.0.1:{port_behind}{"" if below == "/" else "/"};'),
        ('127.0.0.1:4180', f'127.0.0.1:{server.server_port}'),
        (' SECRET;', f' {SECRET};')])
    # nginx runs as a single process, because a worker process would keep running after the test
    # kills the master.
    nginx = env.start(f'nginx-{port}', [program, '-c', path, '-p', env.directory, '-e', 'stderr',
                                        '-g', 'daemon off; master_process off; '
                                        f'pid {env.path(f"{port}.pid")};'])

    def answers():
        check(nginx.alive(), f'it ended with {nginx.popen.returncode}: {nginx.log()}')
        return Client(port).request('GET', '/health').status
    wait_until('nginx answers', answers)
    return port


def start_guarded_cluster(env, groups):
    """Starts three nodes that require authentication, and returns them and one follower. Tests
    write through the follower to check that it forwards the user's name to the leader."""
    secret_file = env.path('proxy.secret')
    with open(secret_file, 'w', encoding='ascii') as file:
        file.write(SECRET + '\n')
    cluster = Cluster(env).form()
    for node in cluster.nodes:
        node.variables = {**env.variables, 'IPAM_AUTH': 'required', 'IPAM_PROXY_GROUPS': groups,
                          'IPAM_PROXY_SECRET_FILE': secret_file}
    cluster.start()
    leader = json.loads(env.ipam('cluster', 'status', '--config', cluster.nodes[0].config,
                                 '--output', 'json').stdout)['leader_id']
    return cluster, next(node for node in cluster.nodes if node.id != leader)


@test()
def people_sign_in_at_a_proxy(env):
    cluster, follower = start_guarded_cluster(env, 'netops=editors,admins=gone')
    env.ipam('token', 'create', 'editors', '--role', 'editor', '--db', follower.directory)
    port = start_nginx(env, follower.http_port)

    def ask(person, method, path, body=None, **headers):
        headers = {name.replace('_', '-'): value for name, value in headers.items()}
        return Client(port).request(method, path, body,
                                    {'Cookie': f'signed_in={person}', **headers})

    check_equal(Client(port).request('GET', '/networks').status, 302, 'who has not signed in')
    own = f'http://127.0.0.1:{port}'
    check_equal(ask('alice', 'GET', '/whoami').json(),
                {'user': 'alice', 'role': 'editor', 'vrfs': [], 'groups': ['netops', 'staff'],
                 'grants': []}, 'who alice is')
    check_equal(ask('alice', 'POST', '/networks', {'cidr': '10.0.0.0/24'}, Origin=own).status, 201,
                'a network made on the page')
    made = ask('alice', 'POST', '/allocations', {'cidr': '10.0.0.0/24', 'hostname': 'web'},
               Origin=own, Idempotency_Key='k')
    check_equal((made.status, made.json()['ip']), (201, '10.0.0.1'), 'an address for alice')
    users = [entry['user'] for entry in ask('alice', 'GET', '/audit?action=ip_allocated').json()]
    check_equal(users, ['alice'], 'whom the audit log names')

    # Idempotency keys are separate for each user, so only alice's request is replayed.
    again = {'cidr': '10.0.0.0/24', 'hostname': 'web'}
    check_equal(ask('alice', 'POST', '/allocations', again, Idempotency_Key='k').json()['ip'],
                '10.0.0.1', 'the same request again')
    check_equal(ask('carol', 'POST', '/allocations', again, Idempotency_Key='k').json()['ip'],
                '10.0.0.2', 'the same of somebody else, which is a request of her own')

    # These requests must be refused: a user without a mapped group, the same user with forged proxy
    # headers, an editor on an admin route, and a cross-origin request.
    for refused, told in (
            (ask('bob', 'GET', '/networks'), ('bob', 'staff,sales', '--proxy-groups')),
            (ask('bob', 'GET', '/networks', X_Forwarded_User='alice',
                 X_Forwarded_Groups='netops'), ('bob',)),
            (ask('alice', 'GET', '/tokens'), ('alice has the role editor',)),
            (ask('alice', 'DELETE', '/networks/net-1', Origin='https://elsewhere.example'),
             ('elsewhere.example', 'alice'))):
        check_equal((refused.status, refused.reason()), (403, 'FORBIDDEN'), f'{refused!r}')
        for text in told:
            check(text in refused.json()['detail'], f'{text!r} is not in {refused!r}')

    # The proxy's headers have no effect in a request that bypasses the proxy.
    for more in ({}, {'X-Ipam-Proxy-Secret': SECRET[:-1]}):
        headers = {'X-Forwarded-User': 'alice', 'X-Forwarded-Groups': 'netops', **more}
        for node in cluster.nodes:
            answer = node.client().request('POST', '/allocations', again, headers)
            check_equal(answer.status, 401, f'{answer!r}')
            check('not come from a trusted proxy' in answer.json()['detail'], f'{answer!r}')

    env.ipam('token', 'revoke', 'editors', '--db', follower.directory)
    refused = ask('alice', 'GET', '/networks')
    check(refused.status == 403 and 'editors' in refused.json()['detail'], f'{refused!r}')


@test()
def sign_in_as_documented(env):
    with_ipam_in_the_path(env)
    need_ports(8080)
    *before, serve = commands_in('docs/run/proxy-sign-in.md', 'Configure ipam')
    for command in before:
        env.run(['bash', '-c', command])
    wait_healthy(8080, start_server(env, serve))
    with open(env.path('proxy.secret'), encoding='ascii') as file:
        headers = {'X-Ipam-Proxy-Secret': file.read().strip(), 'X-Forwarded-User': 'dora'}
    roles = [Client(8080).request('GET', '/whoami', None,
                                  {**headers, 'X-Forwarded-Groups': groups}).json()['role']
             for groups in ('netops', 'other')]
    check_equal(roles, ['editor', 'viewer'], 'roles')
