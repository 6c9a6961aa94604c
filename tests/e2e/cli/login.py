"""Tests `ipam login`. The order of targets is tested in tests/unit/cli/login_test.cpp."""
import json
import os
import pty
import re
import shlex
import shutil
import subprocess
import tempfile
import termios
from pathlib import Path

from cli.command_table import specifications
from harness import ROOT, Environment, check, check_equal, check_has, free_port, test, wait_until
from harness.cni_runtime import Runtime
from harness.commands import EXIT_FAILED, EXIT_NOT_REACHABLE, EXIT_USAGE, complains, log_in
from harness.documents import secret_in
from harness.programs import need_root
from harness.servers import TlsServer, make_certificates, start_server
from harness.services import Unit
from harness.stored_data import resume_recording
from harness.tokens import recorder

FILE = '.config/ipam/login'
# The commands that ignore the login, with their arguments, in an order in which all succeed.
IGNORING = {
    'cluster create': '127.0.0.1:{port} --api-addr 127.0.0.1:{other} --data-dir ipam-cluster-data',
    'server': '--cluster',
    'cluster invite': '2 127.0.0.1:{port} > invitation',
    'cluster join': '--invitation invitation --data-dir joined',
    'config set': 'history_retention=730',
    'config unset': 'history_retention',
    'cluster recover': '--config ipam-cluster-data/cluster.json --yes',
    'cluster init': '--node-id 1 --cluster-id 7 --raft-addr 127.0.0.1:{port} --single-node '
                    '--data-dir initialized',
    'cluster keygen': 'keys',
    'backup verify': 'saved.db',
    'restore': 'saved.db --data-dir restored',
    'cni gc': 'worker-1.conf --cache-dir cache --dry-run',
    'demo': '--port {port}',
    'completion': 'bash', 'man': '', 'version': '', 'help': ''}
# These replace the examples that name other machines or the system's files.
LOCAL_ARGUMENTS = {'scan': '127.0.0.1/32', 'dhcp sync': 'dnsmasq --file hosts --reload true',
                   'dns sync': 'example.com --dns-server 127.0.0.1:{port} --key-file missing'}


def damage_login(env):
    """Makes every command fail at the moment when it chooses the login as its target."""
    log_in(env, 'saved', recorder(env).url)
    Path(env.path(FILE)).write_text('{"urls":')


def check_that_a_running_command_keeps_its_login(env, server):
    def is_listed():
        return 'running-sync' in env.ipam('service', 'list', '--db', server.data).stdout
    sync = env.start('sync', ['./ipam', 'dhcp', 'sync', *LOCAL_ARGUMENTS['dhcp sync'].split(),
                              '--name', 'running-sync', '--expect-every', '1'])
    wait_until('the command reports its status', is_listed)
    os.rename(env.path(FILE), env.path('moved'))
    for _ in range(2):  # One report may already be in flight.
        env.ipam('service', 'forget', 'running-sync', '--db', server.data)
        wait_until('the command reports without the file', is_listed)
    sync.stop()
    os.rename(env.path('moved'), env.path(FILE))


@test()
def login_checks_and_saves_the_urls_the_ca_and_the_token(env):
    server = TlsServer(env, make_certificates(env, 'keys'), '--auth', 'required')
    token, backup = (secret_in(env.ipam('token', 'create', role, '--role', role, '--db',
                                        server.data).stdout) for role in ('editor', 'backup'))
    file, ca = Path(env.path(FILE)), ('--ca-cert', 'keys/ca.pem')
    down = f'https://127.0.0.1:{free_port()}'
    env.ipam('network', 'add', '10.9.0.0/24', '--db', 'ipam-data')
    check_has(log_in(env, backup, server.url, *ca).stdout, 'as backup')
    complains(log_in(env, f' {token}\r', f'{down},{server.url}', *ca), 0, down)
    check_equal((file.stat().st_mode & 0o777, file.parent.stat().st_mode & 0o777), (0o600, 0o700),
                'modes')
    saved = file.read_text()
    for arguments, code, text in (
            ((token, server.url.replace('127.0.0.1', 'localhost')), EXIT_NOT_REACHABLE,
             '--ca-cert'),
            ((token, down, *ca), EXIT_NOT_REACHABLE, 'not saved'),
            ((token, server.url, '--ca-cert', 'missing.pem'), EXIT_FAILED, 'missing.pem'),
            ((token, f'{server.url},{server.url}/typo', *ca), EXIT_FAILED, '/typo'),
            ((token + '0', server.url, *ca), EXIT_FAILED, 'mistyped'),
            (('', server.url.replace('127.0.0.1', 'localhost'), *ca), EXIT_FAILED, 'Enter it'),
            (('two words', server.url, *ca), EXIT_USAGE, 'not valid in a token'),
            (('x' * 5000, server.url, *ca), EXIT_USAGE, 'too long'),
            ((token, ','), EXIT_USAGE, 'no URL')):
        done = log_in(env, *arguments, expect=None)
        complains(done, code, text)
        check(token not in done.stdout + done.stderr, 'the token was printed')
        check_equal(file.read_text(), saved, 'the login after a failure')
    check_has(log_in(env, '', f'{server.url},{down}', *ca).stdout, 'as editor')

    os.remove(server.ca)
    complains(env.ipam('network', 'add', '10.1.0.0/24', '--tags', 'dhcp'), 0,
              'not the database in ./ipam-data')
    check_has(env.ipam('network', 'list', '--server', server.url).stdout, '10.1.0.0/24')
    check_has(env.ipam('whoami').stdout, f'Target: {server.url},{down} (from the login in {file})')
    check_that_a_running_command_keeps_its_login(env, server)
    complains(env.ipam('list', '--token', 'other', expect=None), EXIT_FAILED, 'overridden')
    env.ipam('token', 'revoke', 'editor', '--db', server.data)
    complains(env.ipam('list', expect=None), EXIT_FAILED, 'run `ipam login` again')
    server.process.stop()
    complains(env.ipam('allocate', '10.9.0.0/24', expect=None), EXIT_NOT_REACHABLE, 'ipam logout')
    file.chmod(0o640)
    complains(env.ipam('allocate', '10.9.0.0/24', expect=None), EXIT_FAILED, 'other users')
    check_has(env.ipam('logout').stdout, 'Removed')
    check(not file.parent.exists(), 'the logout has left files')
    check_has(env.ipam('logout').stdout, 'No login')
    check_has(env.ipam('list', '10.9.0.0/24').stdout, 'No allocations found')


@test()
def login_remembers_a_client_certificate_below_the_home_directory(env):
    server = TlsServer(env, make_certificates(env, 'keys'), '--tls-client-ca', 'keys/ca.pem')
    env.variables.update(HOME=env.path('home'), XDG_CONFIG_HOME='relative')
    log_in(env, '', server.url, '--ca-cert', server.ca, '--client-cert', 'keys/client.pem',
           '--client-key', 'keys/client.key')
    log_in(env, '')
    check_has(env.run([env.binary, 'whoami'], cwd=env.path('home')).stdout, env.path('home', FILE))
    del env.variables['HOME']
    complains(log_in(env, '', server.url, expect=None), EXIT_FAILED, 'XDG_CONFIG_HOME')


def user_of(env: Environment, *options: str) -> str:
    return str(json.loads(env.ipam('whoami', '--output', 'json', *options).stdout)['user'])


@test()
def login_is_renewed_as_advised_with_the_saved_ca(env: Environment) -> None:
    server = TlsServer(env, make_certificates(env, 'keys'), '--auth', 'required')
    end, urls = '2100-01-01T00:00:00', f'{server.url},https://localhost:{server.port}'

    def token(name: str) -> str:
        return str(secret_in(env.ipam('token', 'create', name, '--role', 'viewer', '--expires',
                                      end + 'Z', '--db', server.data).stdout))
    complains(log_in(env, '', expect=None), EXIT_USAGE, 'ipam login URL')
    check_has(log_in(env, token('first'), urls, '--ca-cert', server.ca).stdout, f'expires at {end}')
    check_has(env.ipam('whoami').stdout, f'Expires: {end}')
    os.rename(server.ca, env.path('moved.pem'))
    for old, new, options in (('first', 'second', ()),
                              ('second', 'third', ('--server', server.url))):
        env.ipam('token', 'revoke', old, '--db', server.data)
        error = env.ipam('list', *options, expect=EXIT_FAILED).stderr
        advice = shlex.split(re.findall('`ipam login(.*?)`', error)[-1])
        complains(log_in(env, token(new), *advice), 0, f'Logging in to {urls}')
        check_equal(user_of(env, *options), new, 'the user after the renewal')
        check_equal(user_of(env) == new, not options, 'whether this cluster is the default')
        log_in(env, 'other', recorder(env).url)
    check_equal(user_of(env, '--server', server.url), 'third', 'the user of the earlier login')
    complains(log_in(env, '', '--renew', recorder(env).url, expect=None), EXIT_FAILED, 'no login')
    log_in(env, '', '--server', server.url)
    check_equal(user_of(env), 'third', 'the default user after a login without --renew')
    complains(log_in(env, token('fourth'), server.url), 0, f'replaces your login to {urls}')
    check_equal(user_of(env), 'fourth', 'the user after a renewal with a URL')

    # The saved CA is now outdated, and the system trusts the server instead.
    make_certificates(env, 'outdated')
    file = Path(env.path(FILE))
    file.write_text(file.read_text().splitlines(True)[0]
                    + Path(env.path('outdated/ca.pem')).read_text())
    env.variables['SSL_CERT_FILE'] = env.path('moved.pem')
    log_in(env, '', expect=EXIT_NOT_REACHABLE)
    complains(log_in(env, '', server.url), 0, 'no longer used')
    check_equal(user_of(env), 'fourth', "the user with the system's CAs")


@test()
def login_is_kept_for_each_cluster(env: Environment) -> None:
    servers = a, b, c = [recorder(env) for _ in range(3)]

    def tokens() -> str:
        """Returns the token that each server gets with --server, and then the default token."""
        for server in servers:
            user_of(env, '--server', server.url)
        sent = [server.credentials[-1] for server in servers]
        for server in servers:
            server.credentials.clear()
        user_of(env)
        sent += set(a.credentials + b.credentials + c.credentials)
        return ' '.join(str(one).removeprefix('Bearer ') for one in sent)
    for server, token in zip(servers, 'abc'):
        log_in(env, token, server.url)
    check_equal(tokens(), 'a b c c', 'the tokens')
    user_of(env, '--server', f'{a.url},{b.url}')
    check_equal(set(a.credentials + b.credentials), {None}, 'the tokens for mixed clusters')
    log_in(env, '', a.url)
    check_equal(tokens(), 'a b c a', 'the tokens after a switch')
    env.run(['env', f'IPAM_SERVER={b.url}', 'IPAM_TOKEN=new', './ipam', 'login'])
    check_equal(tokens(), 'a new c new', 'the tokens after a renewal through variables')
    check_has(env.ipam('logout', b.url).stdout, f'default to {a.url}')
    check_has(env.ipam('logout', '--server', b.url).stdout, 'No login')
    env.ipam('logout', '', expect=EXIT_USAGE)
    check_equal(tokens(), 'a None c a', 'the tokens after a logout')
    log_in(env, '', f'{a.url},{b.url}')
    check_equal(tokens(), 'None None c None', 'the tokens after a URL was added')
    env.ipam('logout')
    check(not Path(env.path(FILE)).parent.exists(), 'the logout has left files')


@test()
def login_file_of_a_release_is_used_and_kept(env: Environment) -> None:
    """Release 1.5.0 has saved the token `old`."""
    recorded_url = resume_recording(env, 'ea5902b', 'login')['url']
    file, first, second = Path(env.path(FILE)), recorder(env), recorder(env)
    file.write_text(file.read_text().replace(recorded_url, first.url))
    user_of(env)
    log_in(env, 'new', second.url)
    user_of(env, '--server', first.url)
    user_of(env)
    check_equal(first.credentials + second.credentials, ['Bearer old'] * 2 + ['Bearer new'] * 2,
                'credentials')


@test()
def login_under_sudo_belongs_to_the_caller(env: Environment) -> None:
    need_root()
    first, second, caller = recorder(env), recorder(env), 64001
    with tempfile.TemporaryDirectory(dir='/tmp') as home:
        os.chown(home, caller, caller)
        env.variables.update(XDG_CONFIG_HOME=f'{home}/.config', SUDO_UID=str(caller))
        for arguments in ((first.url,), (), (second.url,)):
            log_in(env, 'saved', *arguments)
        check_equal([(path.stat().st_uid, path.stat().st_gid) for path in Path(home).rglob('*')],
                    [(caller, caller)] * 4, 'the owners of two directories and two files')
        env.ipam('logout', second.url)
        user_of(env)
        check_equal(first.credentials, ['Bearer saved'] * 3, 'credentials')
        env.variables['SUDO_UID'] = str(caller + 1)
        complains(env.ipam('whoami', expect=None), EXIT_FAILED, 'another user')


@test()
def login_of_another_user_is_an_error(env):
    need_root()
    log_in(env, 'saved', recorder(env).url)
    env.ipam('vrf', 'add', 'local', '--db', 'ipam-data')
    whoami = ['setpriv', '--bounding-set=-all', '--inh-caps=-all', './ipam', 'whoami']
    for path, text in ((FILE, 'another user'), ('.config/ipam', 'Permission denied')):
        shutil.chown(env.path(path), 'nobody')
        complains(env.run(whoami, expect=None), EXIT_FAILED, text)
    shutil.chown(env.path('.config'), 'nobody')  # Nothing shows that there is a login.
    check_has(env.run(whoami).stdout, 'from the default directory')


@test()
def login_hides_the_token_and_restores_the_terminal(env):
    server = recorder(env)
    for keys, code in ((b'typed\x03', EXIT_FAILED), (b'typed\r', 0)):
        keyboard, terminal = pty.openpty()
        before, screen = termios.tcgetattr(terminal), b''
        with subprocess.Popen(['./ipam', 'login', server.url], cwd=env.directory, env=env.variables,
                              stdin=terminal, stdout=terminal, stderr=terminal) as process:
            while b': ' not in screen:
                screen += os.read(keyboard, 4096)
            os.write(keyboard, keys)
        while not re.search(b'Error|Logged in', screen):
            screen += os.read(keyboard, 4096)
        check(process.returncode == code and b'typed' not in screen, screen)
        check_equal(termios.tcgetattr(terminal), before, 'settings of the terminal')
        os.close(keyboard)
        os.close(terminal)
    check_equal(server.credentials, ['Bearer typed'], 'credentials')


@test()
def login_token_reaches_no_other_url(env):
    saved, other = recorder(env), recorder(env)
    log_in(env, 'saved', saved.url)
    address = other.url.removeprefix('http://')
    saved.location = other.url
    saved.body = {'node_id': 1, 'leader_id': 2, 'leader_addr': address,
                  'members': [{'node_id': 2, 'addr': address, 'api_addr': address, 'voter': True}]}
    for saved.status in (200, 301, 302, 307, 308):
        for line in ('cluster status', 'cluster transfer-leader', 'export', f'login {saved.url}'):
            saved.credentials.clear()
            env.ipam(*line.split(), expect=None if saved.status == 200 else EXIT_FAILED)
            check_equal(set(saved.credentials), {'Bearer saved'}, f'credentials of {line}')
    check_equal(other.credentials, [], 'requests at a member or after a redirect')

    saved.status = 200
    for line in (f'./ipam whoami --server {other.url}', f'IPAM_SERVER={other.url} ./ipam whoami',
                 f'echo own > key; ./ipam import --from-netbox {other.url} '
                 '--source-secret-file key',
                 f'./ipam login {other.url}'):
        other.credentials.clear()
        env.run(['sh', '-c', line], expect=None)
        check(other.credentials and 'saved' not in str(other.credentials),
              f'{line} sent {other.credentials}')


@test()
def login_applies_to_every_other_command_unless_it_names_the_local_node(env):
    # These keep a faulty binary away from a service of this machine.
    for directory in ('ipam-data', 'ipam-cluster-data'):
        env.ipam('vrf', 'add', 'local', '--db', directory)
    damage_login(env)
    for command in specifications(env)['commands']:
        words = command['words']
        if words in (*IGNORING, 'login', 'logout'):
            continue
        example = re.sub(r' (--server|--config|>) \S+', '', command['examples'][0])
        arguments = LOCAL_ARGUMENTS.get(words) or example.partition(f'ipam {words}')[2]
        line = shlex.split(f'{words} {arguments}'.replace('{port}', str(free_port())))
        complains(env.ipam(*line, expect=None), EXIT_FAILED, 'cannot use the login')
        complains(env.ipam(*line, '--cluster', expect=None), EXIT_NOT_REACHABLE, 'no cluster node')
        if any(option['name'] == 'config' for option in command['options']):
            complains(env.ipam(*line, '--config', 'no.json', expect=None), EXIT_FAILED, 'no.json')


@test()
def login_is_ignored_by_servers_and_commands_for_local_files(env):
    saved, client = recorder(env), start_server(env)[1]
    client.post('/networks', {'cidr': '10.88.0.0/24'})
    env.ipam('backup', 'saved.db')
    runtime = Runtime(env, [client.port], ['10.88.0.0/24'])
    runtime.save()
    runtime.cache(env.path('cache/results'), 'pod')
    log_in(env, 'saved', saved.url)
    saved.credentials.clear()
    for words, arguments in IGNORING.items():
        line = ['sh', '-c', f'exec ./ipam {words} ' + arguments.format(port=free_port(),
                                                                       other=free_port())]
        if words == 'server':
            node = env.start('node', line)
            wait_until('the node leads', lambda: ' leads in term ' in node.log())
        elif words == 'demo':
            demo = env.start('demo', line)
            wait_until('the demo runs', lambda: 'IPAM_SERVER' in demo.log())
            demo.stop()
        else:
            if words == 'cluster recover':
                node.stop()
            env.run(line)
        check_equal(saved.credentials, [], f'requests of {words}')

    saved.status = 401
    plugin = Runtime(env, [saved.server_port], ['10.88.0.0/24'])
    env.run(['sh', '-c', f'! {plugin.program} < {plugin.save()}'],
            env=plugin.variables('ADD', 'pod'))
    check_equal(set(saved.credentials), {None}, 'credentials of the CNI plugin at a saved URL')


@test()
def login_is_hidden_from_the_packaged_services_and_timers(env):
    saved = recorder(env)
    log_in(env, 'saved', saved.url)

    def credentials(*assignments):
        saved.credentials.clear()
        env.run(['env', f'HOME={env.directory}', f'IPAM_SERVER={saved.url}', *assignments,
                 './ipam', 'whoami', '--output', 'json'])
        return saved.credentials
    check_equal(credentials(), ['Bearer saved'], 'credentials outside a unit')
    for file in Path(ROOT, 'examples/systemd').glob('ipam*'):
        check('\nUnit=' not in file.read_text(), f'{file.name} starts a service of another name')
        unit = Unit(file.stem)
        if '/usr/bin/ipam server' not in ' '.join(unit.words('ExecStart')):
            check_equal(credentials(*unit.words('Environment')), [None], file.name)


@test()
def login_of_the_developer_is_out_of_reach(env):
    for variables in (env.variables, None):
        check_has(env.run(['printenv', 'XDG_CONFIG_HOME'], env=variables).stdout, env.directory)
