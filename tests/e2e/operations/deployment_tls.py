"""Follows docs/run/tls.md and the upkeep in docs/run/own-ca.md."""
import shlex
from pathlib import Path

from harness import check, check_equal, test, wait_until
from harness.documents import blocks
from harness.preloads import preload_of_faketime
from operations.deployed import NODES, OWN_CA, Deployment, OwnCaDeployment

RESTART = 'systemctl restart ipam-cluster@$N'
# This replaces the files that the server itself reads, as an admin does without LoadCredential=.
RELOAD = 'cp node$N-keys/node.* $MACHINE_ROOT/credentials/; systemctl reload ipam-cluster@$N'
DROP_INS = '/etc/systemd/system/ipam-cluster@.service.d'
DROP_IN = f'{DROP_INS}/tls.conf'
SECONDS_UNTIL_EXPIRY = 8


def renew(cluster):
    cluster.at_client(*blocks(OWN_CA, 'Issue the certificates'))
    cluster.follow(OWN_CA, 'Renew certificates', *NODES)


def expect_renewed(cluster):
    for node in NODES:
        wait_until(f'node {node} has no warning',
                   lambda: 'warning' not in cluster.request(node, 'GET', '/health').json())
        served = cluster.at_client(f'openssl s_client -connect node{node}.example.com:8080')
        check(cluster.at_client(f'cat node{node}-keys/node.pem') in served,
              f'node {node} uses its old certificate')
    cluster.expect()


def let_certificates_expire(cluster):
    """Loads certificates that are about to expire, so the nodes keep their connections."""
    issue, = blocks(OWN_CA, 'Issue the certificates')
    backdated = f'LD_PRELOAD={preload_of_faketime()} FAKETIME=-{825 * 86400 - SECONDS_UNTIL_EXPIRY}'
    for node in NODES:
        cluster.on(node, f'NODES=$N {backdated} bash -ec {shlex.quote(issue)}; {RELOAD}')
    for node in NODES:
        cluster.wait_for_health(node, 200, 'expired at')


@test(240)
def deployed_cluster_gets_a_new_ca_and_new_certificates(env):
    def distribute_ca():
        for node in NODES:
            cluster.on(node, 'install -m 644 ca.pem /etc/ipam/')
        cluster.rolling_restart()
    cluster = OwnCaDeployment(env).start()
    cluster.at_client(*blocks(OWN_CA, 'Change the CA'))
    distribute_ca()
    renew(cluster)
    cluster.rolling_restart()
    cluster.at_client('cp new-ca.pem ca.pem')
    distribute_ca()
    expect_renewed(cluster)


@test(240)
def deployed_cluster_recovers_from_expired_certificates(env):
    cluster = OwnCaDeployment(env).start()
    let_certificates_expire(cluster)
    renew(cluster)
    for node in NODES:
        cluster.on(node, RELOAD)
    expect_renewed(cluster)

    first, second, leader = cluster.leader_last()
    let_certificates_expire(cluster)
    renew(cluster)
    cluster.on(first, RESTART)
    cluster.wait_for_health(first, 503)
    cluster.on(second, RESTART)
    cluster.wait_until_secured(first, second)
    cluster.on(leader, RESTART)
    expect_renewed(cluster)


@test(240)
def deployed_open_cluster_turns_on_tokens_and_tls(env):
    def restart_with(node, change):
        cluster.on(node, f'{change}; {RESTART}')
        cluster.wait_for_health(node)
    cluster = OwnCaDeployment(env)
    cluster.without_tokens, cluster.without_tls = set(NODES), set(NODES)
    cluster.configure(*NODES)
    for node in NODES:
        cluster.on(node, f'mv {DROP_IN} tls-$N.conf; '
                   'sed -i s/IPAM_AUTH=required/IPAM_PEER_AUTH=off/ /etc/ipam/node-$N.env')
    cluster.follow(OWN_CA, '3. Start the nodes', *NODES)
    cluster.wait_for_health(1)
    check_equal(cluster.anonymous_write(1), 201, 'an anonymous write to the open cluster')

    for node in NODES:
        cluster.without_tokens.remove(node)
        restart_with(node, 'echo IPAM_AUTH=required >> /etc/ipam/node-$N.env')
    for node in NODES:
        cluster.without_tls.remove(node)
        restart_with(node, f'grep -v PEER_TLS tls-$N.conf > {DROP_IN}')
    cluster.connect()
    for node in NODES:
        restart_with(node, 'sed -i s/PEER_AUTH=off/PEER_AUTH=required/ /etc/ipam/node-$N.env')
    for node in NODES:
        cluster.on(node, f'systemctl stop ipam-cluster@$N; cp tls-$N.conf {DROP_IN}')
    cluster.follow(OWN_CA, '3. Start the nodes', *NODES)
    cluster.expect()


@test(240)
def deployed_cluster_gets_a_company_certificate_and_new_keys(env):
    cluster = Deployment(env).start()
    cluster.issue_company_certificate()
    cluster.on(2, *blocks('tls', "Use your company's certificate"), RESTART)
    cluster.expect()
    cluster.at_client('ipam list --ca-cert company.pem --server https://node2.example.com:8080')
    warning = cluster.on(2, 'ipam cluster invite 3 node3.example.com 2>&1 > node3.invitation')
    check('lacks this node' in warning and 'company.key' not in warning, warning)

    cluster.at_client('ipam backup ipam.db; cp ca.pem old-ca.pem')
    cluster.follow('membership', 'Empty a node', *NODES)
    cluster.follow('restore', 'Restore with new keys', 1)
    cluster.invite_others()
    cluster.expect()
    cluster.at_client('! curl --cacert old-ca.pem https://node1.example.com:8080/api/v1/health')


@test(480)
def deployed_cluster_changes_a_setting_and_its_keys_without_an_outage(env):
    def wait_for_allocation():
        count = client.log().count('allocated\n')
        wait_until('the client allocates', lambda: client.log().count('allocated\n') > count)
    cluster = Deployment(env).start()
    cluster.on(1, 'ipam cluster invite 4 node4.example.com > old.invitation')
    generate, *ca_steps, secret_step = blocks('tls', 'Change the keys')
    cluster.at_client(generate, 'cp ca.pem old-ca.pem; cp new-keys/both.pem ca.pem')
    client = env.start('client', ['bash', '-ec', cluster.exports + (
        'until test -e done; do ipam allocate 10.0.0.0/16; echo allocated; sleep 0.2; done')])
    setting, = blocks('deployment', 'Change a setting')
    for step in (setting + setting.replace('730', '900'), *ca_steps):
        for node in NODES:
            cluster.on(node, step)
        cluster.rolling_restart()
        wait_for_allocation()
    for node in cluster.leader_last():
        cluster.on(node, secret_step)
        wait_for_allocation()
    cluster.wait_until_secured(*NODES)
    Path(env.path('done')).touch()
    check_equal(client.wait(), 0, client.log())
    for node in NODES:
        cluster.on(node, 'for f in ca.pem ca.key cluster.secret; do '
                   'cmp new-keys/$f /var/lib/ipam-node$N/$f; done',
                   '! curl --cacert old-ca.pem https://localhost:8080/api/v1/health')

    cluster.on(4, 'ipam cluster join --invitation old.invitation; systemctl start ipam-cluster@4')
    wait_until('the old keys are refused', lambda: 'certificate' in str(cluster.status(1)))
    check_equal(tuple(cluster.voters()), NODES, 'voters')
    cluster.follow('membership', 'Empty a node', 4)
    cluster.add(4)
