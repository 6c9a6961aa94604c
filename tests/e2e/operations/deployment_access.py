"""Follows the guides for tokens, teams and sign-in on the cluster of the deployment guide."""
import re
from pathlib import Path

from harness import ROOT, check, check_equal, openldap, test, wait_until
from harness.documents import blocks, secret_in
from harness.machines import address
from harness.openid import Provider, person
from harness.programs import need
from operations.deployed import NODES, Deployment

WORKSTATION = address(254)
ORIGIN = {'Origin': 'https://ipam.example.com'}


def expect_on_all(cluster, headers, status):
    for node in NODES:
        wait_until(f'node {node} returns {status}', lambda: cluster.request(
            node, 'GET', '/networks', None, headers).status == status)


def start_load_balancer(cluster):
    """Runs the HAProxy example as ipam.example.com, with the changes that its comments list."""
    env = cluster.env
    text = Path(ROOT, 'examples/haproxy/haproxy.cfg').read_text().replace('/etc/haproxy/', '')
    to_nodes, to_clients = re.findall(r'^#   (ssl .*)', text, re.M)
    text = text.replace('init-addr none', f'init-addr none {to_nodes}')
    text = text.replace('bind :8080', f'bind {WORKSTATION}:443 {to_clients}')
    text = re.sub(r'node(\d)\.example\.com', lambda name: address(name[1]), text)
    Path(env.path('haproxy.cfg')).write_text(text.replace('maxconn 8192', 'maxconn 100'))
    cluster.issue_company_certificate()
    install, = blocks('deployment', '6. Add a load balancer')
    cluster.at_client(install.replace('/etc/haproxy/', ''),
                      f'echo {WORKSTATION} ipam.example.com >> hosts')
    env.start('haproxy', [need('haproxy'), '-f', 'haproxy.cfg'])
    wait_until('a write through HAProxy is refused', lambda: 'UNAUTHENTICATED' in env.run(
        ['curl', '--cacert', 'ca.pem', '--json', '{"cidr":"192.0.2.0/24"}',
         'https://ipam.example.com/api/v1/networks'], expect=None).stdout)


@test(240)
def deployed_cluster_signs_people_in_behind_a_load_balancer(env):
    def sign_in(node=1):
        start = cluster.request(2, 'POST', '/sign-in/start', None, ORIGIN).json()
        code = provider.code_for(start['url'], person('alice', 'netops'))
        return cluster.request(node, 'POST', '/sign-in',
                               {'code': code, 'verifier': start['verifier']}, ORIGIN)
    cluster = Deployment(env).start()
    provider = Provider(env.path('provider'), host=WORKSTATION)
    env.closers.append(provider.close)
    grant = blocks('sign-in', 'Turn on sign-in')[0].partition('ipam server')[0]
    cluster.at_client(grant, 'echo expired > client.secret')
    settings, = blocks('sign-in', 'With the packaged cluster')
    for node in NODES:
        cluster.on(node, settings.replace('https://login.example.com', provider.issuer),
                   *blocks('deployment', 'Change a setting'))
        cluster.set(node, oidc_ca_file=str(provider.ca_file), proxy_addresses=WORKSTATION)
    cluster.rolling_restart()
    check_equal(cluster.request(3, 'GET', '/networks').json().get('sign_in'), True, 'invitation')
    refused = sign_in()
    check(refused.status >= 400 and b'secret' in refused.body, repr(refused))
    cluster.at_client(f'cp {provider.secret_file} client.secret')
    cluster.follow('sign-in', 'Replace the client secret', *NODES)
    session = {**ORIGIN, 'Cookie': sign_in().headers['set-cookie'].partition(';')[0]}
    expect_on_all(cluster, session, 200)

    start_load_balancer(cluster)
    token = cluster.request(3, 'POST', '/whoami/tokens', {'name': 'laptop'}, session).json()
    login, = blocks('sign-in', 'Personal tokens')
    whoami = f'unset IPAM_SERVER IPAM_TOKEN; echo {token["secret"]} | {login}ipam whoami'
    check('alice' in cluster.at_client(whoami), 'the personal token does not act as alice')
    check('laptop' in cluster.at_client(*blocks('sign-in', 'When someone leaves')),
          'the personal token is not listed')
    expect_on_all(cluster, session, 401)
    expect_on_all(cluster, {'Authorization': f'Bearer {token["secret"]}'}, 401)

    session['Cookie'] = sign_in().headers['set-cookie'].partition(';')[0]
    cluster.crash(1)
    cluster.on(2, 'ipam cluster remove-node 1')
    cluster.add(4, member=2)
    cluster.expect((2, 3, 4))
    check_equal(cluster.request(4, 'GET', '/networks', None, session).status, 200,
                'an earlier session on the node that replaced the first one')
    check_equal(sign_in(4).status, 200, 'a sign-in on that node')
    health = cluster.request(4, 'GET', '/health').body
    check(b'different settings' not in health, health)


@test(240)
def deployed_cluster_passes_directory_sign_in_on_to_an_invited_node(env):
    cluster = Deployment(env).start()
    directory = openldap.OpenLdap(env, host=WORKSTATION)
    script, = blocks('directory', 'With the packaged cluster')
    for example, real in (('ldaps://dc1.ad.example.com', directory.url), ('dc=ad,', ''),
                          ('svc-ipam@ad.example.com', openldap.SERVICE)):
        script = script.replace(example, real)
    for node in NODES:
        check(openldap.NETOPS in cluster.on(node, script), 'the check lists no group')
        cluster.on(node, 'echo expired | ipam config set ldap_password_file=/dev/stdin')
    cluster.rolling_restart()
    cluster.follow('directory', 'Replace the service password', *NODES)
    cluster.at_client(f'ipam grant add {openldap.NETOPS} --role editor', 'rm ldap.password')
    cluster.add(4)
    response = cluster.request(4, 'POST', '/sign-in/password',
                               {'user': 'alice', 'password': openldap.PASSWORD}, ORIGIN)
    check_equal(response.status, 200, repr(response))
    expect_on_all(cluster, {'Cookie': response.headers['set-cookie'].partition(';')[0]}, 200)
    health = cluster.request(4, 'GET', '/health').body
    check(b'different settings' not in health, health)


@test(240)
def deployed_cluster_admits_teams_and_the_users_of_a_proxy(env):
    cluster = Deployment(env).start()
    cluster.at_client('ipam vrf add blue', blocks('security', 'The first token')[-1])
    output = cluster.at_client(*blocks('security', 'Give a team access'))
    deploy = f'IPAM_TOKEN={secret_in(output.partition(secret_in(output))[2])} ipam'
    cluster.at_client(f'{deploy} allocate 10.1.17.0/24')
    refusal = cluster.at_client(f'! {deploy} allocate 10.2.0.0/16 2>&1')
    check('allocator' in refusal, refusal)
    grant = re.search(r'(grant-\d+).*servers', cluster.at_client('ipam grant list'))[1]
    cluster.at_client(f'ipam grant delete {grant}', f'! {deploy} allocate 10.1.17.0/24')

    prepare, _, options = blocks('proxy-sign-in', 'Configure ipam')[0].partition('ipam server')
    cluster.at_client(prepare)
    groups = re.search(r'--proxy-groups (\S+)', options)[1]
    for node in NODES:
        cluster.set(node, proxy_groups=groups.strip('"'),
                    proxy_secret_file=env.path('proxy.secret'))
    cluster.rolling_restart()
    user = {'X-Forwarded-User': 'dora', 'X-Forwarded-Groups': 'netops'}
    expect_on_all(cluster, user, 401)
    user['X-Ipam-Proxy-Secret'] = Path(env.path('proxy.secret')).read_text().strip()
    expect_on_all(cluster, user, 200)
    check_equal(cluster.request(1, 'POST', '/networks', {'cidr': '10.3.0.0/16'}, user).status, 201,
                'a write by an editor')
    cluster.at_client('ipam token revoke editors')
    check_equal(cluster.request(2, 'POST', '/networks', {'cidr': '10.4.0.0/16'}, user).status, 403,
                'a write after the revocation')
