"""Tests authentication through a proxy. nginx runs with examples/sign-in/nginx.conf, in which only
the addresses and the secret are changed and TLS is turned off. A stub replaces oauth2-proxy.
tests/web/single_sign_on.py tests the example with TLS and the real oauth2-proxy."""
from harness import Client, check, check_equal, test
from harness.documents import commands_in
from harness.guides import start_command, with_ipam_in_the_path
from harness.proxies import SECRET, start_guarded_cluster, start_nginx
from harness.servers import need_ports, wait_healthy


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
    wait_healthy(8080, start_command(env, serve))
    with open(env.path('proxy.secret'), encoding='ascii') as file:
        headers = {'X-Ipam-Proxy-Secret': file.read().strip(), 'X-Forwarded-User': 'dora'}
    roles = [Client(8080).request('GET', '/whoami', None,
                                  {**headers, 'X-Forwarded-Groups': groups}).json()['role']
             for groups in ('netops', 'other')]
    check_equal(roles, ['editor', 'viewer'], 'roles')
