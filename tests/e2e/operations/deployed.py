"""The secured cluster of the deployment guide, into which tests paste the manual's blocks.

Each machine has its own network namespace, /etc, /run and /var/lib. All share one working
directory, so no test needs to copy a file. After each block, every running server must refuse an
anonymous write over TLS, unless the test has yet to turn on its tokens or TLS.
"""
import contextlib
import http.client
import json
import os
import re
import shlex
import shutil
import signal
import ssl
from pathlib import Path

from harness import Response, check, check_equal, wait_until
from harness.documents import blocks, secret_in
from harness.machines import make_machines
from operations import systemctl

NODES = (1, 2, 3)
OWN_CA = 'own-ca'
# The binary finds the unit, its directory and the running server at their real paths.
ENTER_MACHINE = ('mount -n --rbind "$MACHINE_ROOT/var/lib" /var/lib; '
                 'mount -n --bind "$MACHINE_ROOT/run" /run; exec "$@"')
X509_V_FLAG_NO_CHECK_TIME = 0x200000  # Nodes with expired certificates are checked too.


class Deployment:
    """Four machines with the package installed, and a workstation."""

    def __init__(self, env):
        self.env, self.exports = env, ''
        self.without_tokens, self.without_tls = set(), set()
        self.machines = {machine.node: machine for machine in make_machines(env, 4)}
        os.symlink(os.path.abspath(systemctl.__file__), env.path('systemctl'))
        env.variables['PATH'] = env.directory + ':' + env.variables['PATH']
        for node in self.machines:
            for folder in ('etc/ipam', 'var/lib/private', 'credentials', 'run/systemd/system'):
                (self.root(node) / folder).mkdir(parents=True)
            (self.root(node) / 'etc/ipam/ipam.env').touch()
            for unit in ('ipam.service', 'ipam-cluster@.service'):
                shutil.copy(systemctl.UNITS / unit, self.root(node) / 'run/systemd/system')
        env.closers.append(lambda: self.crash(*self.machines))

    def root(self, node):
        return Path(self.env.path(f'machine{node}-root'))

    def prefix(self, node):
        return [*self.machines[node].inside(), 'env', f'N={node}',
                f'MACHINE_ROOT={self.root(node)}', f'XDG_CONFIG_HOME={self.root(node)}/config',
                f'PATH={self.root(node)}/usr/bin:{self.env.variables["PATH"]}',
                'unshare', '--mount', 'sh', '-ec', ENTER_MACHINE, '-']

    def step(self, command):
        output = self.env.run(command).stdout
        if 'cluster create' in command[-1]:
            shutil.copy(self.root(1) / 'var/lib/ipam-node1/ca.pem', self.env.path('ca.pem'))
        for node in self.machines.keys() - self.without_tokens:
            with contextlib.suppress(ConnectionRefusedError):
                check_equal(self.anonymous_write(node), 401, f'node {node} after {command[-1]}')
        return output

    def request(self, node, method, path, body=None, headers=None):
        host = f'node{node}.example.com:8080'
        context = ssl.create_default_context(cafile=self.env.path('ca.pem'))
        context.verify_flags |= X509_V_FLAG_NO_CHECK_TIME
        connection = (http.client.HTTPConnection(host, timeout=30) if node in self.without_tls
                      else http.client.HTTPSConnection(host, timeout=30, context=context))
        with contextlib.closing(connection):
            connection.request(method, f'/api/v1{path}', body and json.dumps(body),
                               {'Content-Type': 'application/json', **(headers or {})})
            response = connection.getresponse()
            return Response(response.status, response.headers, response.read())

    def anonymous_write(self, node):
        return self.request(node, 'POST', '/networks', {'cidr': '192.0.2.0/24'}).status

    def wait_for_health(self, node, status=200, text=''):
        def reported():
            health = self.request(node, 'GET', '/health')
            return health.status == status and text in health.body.decode()
        wait_until(f'/health of node {node} returns {status} {text}', reported)

    def on(self, node, *scripts):
        return ''.join(self.step([*self.prefix(node), 'bash', '-ec',
                                  systemctl.below(self.root(node), script)])
                       for script in scripts)

    def succeeds(self, node, script):
        return self.env.run([*self.prefix(node), 'bash', '-ec', script],
                            expect=None).returncode == 0

    def at_client(self, *scripts):
        return ''.join(self.step(['bash', '-ec', self.exports + script]) for script in scripts)

    def follow(self, page, section, *nodes):
        return ''.join(self.on(node, *blocks(page, section)) for node in nodes)

    def crash(self, *nodes):
        for node in nodes:
            for file in self.root(node).glob('*.pid'):
                systemctl.stop(self.root(node), file.stem, signal.SIGKILL)

    def set(self, node, **settings):
        pairs = (f'{key}={value}' for key, value in settings.items())
        self.on(node, f'ipam config set {shlex.join(pairs)}')

    def start(self):
        self.follow('deployment', '1. Create the first node', 1)
        self.invite_others()
        self.connect()
        return self

    def invite_others(self):
        invite, join = blocks('deployment', '3. Invite the other nodes')
        self.on(1, invite + 'cp node3.invitation saved.invitation')
        for node in NODES[1:]:
            self.on(node, join)
        self.wait_until_secured(*NODES)

    def issue_company_certificate(self):
        self.at_client('openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes '
                       '-subj /CN=company -addext "subjectAltName=DNS:*.example.com" '
                       '-keyout company.key -out company.pem; cat company.pem >> ca.pem')

    def peer_keys(self, node):
        return f'-cert {self.root(node)}/var/lib/ipam-node{node}/issued.pem'

    def connect(self):
        """Creates the first token, a network and the host web-server."""
        secret = secret_in(self.follow('deployment', '2. Create the first token', 1))
        login, write, tokens = blocks('deployment', '5. Connect a client')
        self.exports = ''
        self.at_client(f'echo {secret} | {login}', tokens)
        check(re.search(r'10\.0\.0\.\d+ .*web-server', self.at_client(write)),
              'node 3 does not list the allocation')
        # Later steps also use curl, other machines, new nodes and a changing ca.pem.
        self.exports = (f'export IPAM_SERVER={re.search("https://[^ ]+", login)[0].strip()} '
                        f'IPAM_CA_CERT=$PWD/ca.pem IPAM_TOKEN={secret}\n')

    def add(self, *nodes, member=1):
        invite, join = blocks('membership', 'Add a node')
        for node in nodes:
            self.on(member, invite.replace('4', str(node)))
            self.on(node, join)
            wait_until(f'node {node} votes', lambda: node in self.voters(member))

    def status(self, node):
        return json.loads(self.on(node, 'ipam cluster status --output json'))

    def voters(self, node=1):
        return {member['node_id']: member['addr'] for member in self.status(node)['members']
                if member['voter']}

    def leader_last(self):
        leader = wait_until('a node leads', lambda: self.status(1)['leader_id'])
        return sorted(NODES, key=lambda node: node == leader)

    def rolling_restart(self):
        may_stop, restart = blocks('upgrade', 'Rolling restart')
        for node in self.leader_last():
            wait_until(f'node {node} may stop', lambda: self.succeeds(node, may_stop))
            self.on(node, restart)

    def https_status(self, node, path):
        return self.env.run(['curl', '--silent', '--output', 'body', '--write-out', '%{http_code}',
                             '--cacert', 'ca.pem',
                             f'https://node{node}.example.com:8080/api/v1{path}'],
                            expect=None).stdout

    def wait_until_secured(self, *nodes):
        for node in nodes:
            wait_until(f'node {node} is healthy',
                       lambda: self.https_status(node, '/health') == '200')
            check_equal(self.anonymous_write(node), 401, f'an anonymous write on node {node}')
            check_equal(self.https_status(node, '/networks'), '401', f'node {node} without a token')

    def expect(self, nodes=NODES, hosts=('web-server',)):
        """Checks that exactly these nodes vote, and that each is secured and has these hosts."""
        self.wait_until_secured(*nodes)
        voters = self.voters(nodes[0])
        check_equal(tuple(voters), nodes, 'voters')
        for node, address in voters.items():
            # With TLS 1.2, a client learns during the handshake that it is refused.
            peer = f'openssl s_client -connect {address} -CAfile ca.pem -verify_return_error'
            self.at_client(f'{peer} -tls1_2 {self.peer_keys(node)} && ! {peer} -tls1_2 && '
                           f'! curl --fail http://node{node}.example.com:8080/api/v1/health')
            listed = self.at_client(
                f'ipam list --output json --server https://node{node}.example.com:8080')
            check_equal(tuple(host['hostname'] for host in json.loads(listed)), hosts,
                        f'hosts on node {node}')


class OwnCaDeployment(Deployment):
    """The cluster of docs/run/own-ca.md, whose keys the workstation has created."""

    def __init__(self, env):
        super().__init__(env)
        self.at_client(*blocks(OWN_CA, '1. Create the keys'),
                       *blocks(OWN_CA, 'Issue the certificates'))

    def on(self, node, *scripts):
        return super().on(node, *(script.replace('/var/lib/ipam-node$N/ca.pem', '/etc/ipam/ca.pem')
                                  for script in scripts))

    def configure(self, *nodes):
        _, install = blocks(OWN_CA, '2. Configure the nodes')
        for node in nodes:
            self.on(node, install)

    def start(self):
        self.configure(*NODES)
        self.follow(OWN_CA, '3. Start the nodes', *NODES)
        self.wait_until_secured(*NODES)
        self.connect()
        return self

    def add(self, *nodes):
        start, add = blocks(OWN_CA, 'Add a node')
        for node in nodes:
            self.on(node, start)
            self.on(1, add.replace('4', str(node)))
            wait_until(f'node {node} votes', lambda: node in self.voters())

    def peer_keys(self, node):
        return '-cert node1-keys/node.pem -key node1-keys/node.key'
