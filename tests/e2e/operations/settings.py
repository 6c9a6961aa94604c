"""Tests `ipam config`, `ipam cluster keygen`, and the defaults and advice of a prepared node."""
import json
import os
from pathlib import Path

from harness import Skip, check, check_equal, test
from operations.deployed import Deployment

LDAP = ('public_url=https://ipam.example.com/ ldap_url=ldaps://localhost ldap_base=dc=example '
        'ldap_bind_dn=cn=ipam')
SERVICE_USER = 61234


def prepare(env):
    env.ipam('cluster', 'create', 'localhost', '--data-dir', 'node')
    env.ipam('cluster', 'keygen', 'keys')
    return Path(env.path('node'))


def config(env, line, expect=0):
    done = env.ipam('config', *line.split(), '--db', 'node', expect=expect)
    return done.stdout + done.stderr


def contents(directory):
    return {file.name: file.read_text() for file in directory.iterdir()}


def settings_in(directory):
    return json.loads((directory / 'cluster.json').read_text())


@test()
def config_replaces_and_removes_settings(env):
    node = prepare(env)
    before = contents(node)
    for days in ('730', '900'):
        output = config(env, f'set history_retention={days}')
        check(all(step in output for step in ('other nodes', 'restart', 'invitation')), output)
        check_equal(settings_in(node)['history_retention'], days, 'the retention')
    check('invitation' not in config(env, 'set api_addr=127.0.0.1:9000'), 'api_addr is shared')
    values = {'web': 'off', 'audit_retention': '9', 'heartbeat_ms': '50', 'tls_names': 'a,b'}
    writers = [env.start(key, ['./ipam', 'config', 'set', f'{key}={value}', '--db', 'node'])
               for key, value in values.items()]
    check_equal({writer.wait() for writer in writers}, {0}, 'exit codes')
    check(values.items() <= settings_in(node).items(), 'a simultaneous change was lost')
    config(env, 'unset history_retention api_addr ' + ' '.join(values))
    check_equal(contents(node), before, 'the files')


@test()
def config_changes_nothing_if_the_node_could_not_start(env):
    node = prepare(env)
    before = contents(node)
    for line, code, error in (
            ('set web=off history_retention=long', 2, 'history_retention must'),
            ('set history_retension=1', 2, 'did you mean history_retention'),
            ('set log_level=debug', 2, 'IPAM_LOG_LEVEL'), ('set node_id=2', 2, 'is fixed'),
            ('set web', 2, 'web=VALUE'), ('set web=on web=off', 2, 'twice'),
            ('set web=on --server http://localhost:1', 2, 'local to a node'),
            ('set raft_addr=localhost:8080', 2, 'different ports'),
            ('set api_addr=nowhere', 1, 'node/cluster.json: api_addr'),
            ('set heartbeat_ms=900', 1, 'half the election timeout'),
            (f'set {LDAP}', 1, 'needs --ldap-password-file'),
            (f'set {LDAP} ldap_password_file=/dev/null', 1, 'is empty'),
            ('set tls_client_ca=missing', 1, 'cannot read missing'),
            ('set tls_client_ca=keys/ca.key', 1, 'keys/ca.key'),
            ('set tls_cert=keys/ca.pem tls_key=node/ca.key', 1, 'keys/ca.pem'),
            ('set peer_tls_ca=keys/ca.pem', 1, 'matches no certificate in keys/ca.pem'),
            ('set peer_tls_ca_key=keys/ca.key', 1, 'keys/ca.key matches no certificate'),
            ('set cluster_secret_file=keys/ca.key', 1, 'one line'),
            ('unset peer_tls_ca', 1, 'needs --peer-tls-ca')):
        output = config(env, line, code)
        check(error in output, f'{line}: {output}')
        check_equal(contents(node), before, f'the files after {line}')
    check('not empty' in env.ipam('cluster', 'keygen', 'node', expect=1).stderr, 'no refusal')
    check_equal(contents(node), before, 'the files after keygen')


@test()
def config_installs_private_copies_for_the_owner_of_the_node(env):
    node = prepare(env)
    ca = contents(node)['ca.pem']
    if env.run(['chown', '-R', str(SERVICE_USER), node], expect=None).returncode != 0:
        raise Skip('needs root to give files to another user')
    for password, others in (('first', f'{LDAP} ldap_ca_file=keys/ca.pem'), ('second', '')):
        Path(env.path(password)).write_text(password)
        output = config(env, f'set ldap_password_file={password} {others}')
        check_equal('without a restart' in output, password == 'second', output)
        copy = node / settings_in(node)['ldap_password_file']
        check_equal((copy.read_text(), copy.stat().st_mode & 0o777), (password, 0o600), 'the copy')
    check_equal({file.stat().st_uid for file in node.iterdir()}, {SERVICE_USER}, 'the owners')
    check_equal(contents(node)['ca.pem'], ca, "the cluster's CA")


@test()
def config_considers_the_environment_of_the_service(env):
    cluster = Deployment(env)
    cluster.on(1, 'ipam cluster create node1.example.com')
    drop_ins = cluster.root(1) / 'run/systemd/system/ipam-cluster@.service.d'
    drop_ins.mkdir()
    (drop_ins / 'local.conf').write_text(
        f'[Service]\nEnvironmentFile=-{env.directory}/%i.env\n'
        'Environment="IPAM_PROXY_ADDRESSES=192.0.2.1, 192.0.2.2" \\\n IPAM_WEB=on\n')
    Path(env.path('1.env')).write_text('#IPAM_AUDIT_RETENTION=1\nIPAM_HISTORY_RETENTION="30"\n')
    output = cluster.on(1, 'IPAM_AUDIT_RETENTION=2 ipam config set web=off history_retention=730 '
                        'audit_retention=730 proxy_sign_in=true 2>&1')
    check_equal([line.split()[1] for line in output.splitlines() if line.startswith('Warning')],
                ['IPAM_WEB', 'IPAM_HISTORY_RETENTION'], output)
    check('systemctl restart ipam-cluster@1' in output, output)
    output = cluster.on(1, 'ipam cluster create localhost --node-id 2',
                        '! ipam config unset web 2>&1')
    check('choose one with --db' in output, output)


@test()
def created_and_invited_nodes_serve_both_address_families(env):
    if not os.path.exists('/proc/net/if_inet6'):
        raise Skip('needs IPv6')
    cluster = Deployment(env)
    cluster.follow('deployment', '1. Create the first node', 1)
    cluster.add(2)
    for node in (1, 2):
        cluster.wait_until_secured(node)
        cluster.on(node, 'curl --cacert ca.pem https://[::1]:8080/api/v1/health')
    output = cluster.on(1, 'echo 1 > /proc/sys/net/ipv6/conf/lo/disable_ipv6',
                        'ipam cluster status --cluster --db /var/lib/ipam-node1 2>&1')
    check('had no effect' not in output, output)


@test()
def invited_node_without_peers_gets_fitting_advice(env):
    cluster = Deployment(env)
    cluster.follow('deployment', '1. Create the first node', 1)
    cluster.on(1, 'ipam cluster invite 2 node2.example.com > invitation')
    cluster.crash(1)
    join = 'ipam cluster join --invitation invitation'
    cluster.on(2, f'{join}; systemctl start ipam-cluster@2')
    cluster.wait_for_health(2, 503, 'reach its Raft port')
    check('first empty it' in cluster.on(2, f'! {join} 2>&1'), 'no advice to empty the node')
