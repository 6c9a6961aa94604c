"""Pastes the procedures of docs/run into the secured cluster of the deployment guide.

Those for access, disks, TLS and upgrades are in deployment_*.py.
"""
import os
from pathlib import Path

from harness import ROOT, Client, check, check_equal, free_port, test, wait_until
from harness.cni_runtime import Host
from harness.disks import HANGS_MS
from harness.dns_servers import Bind
from harness.documents import blocks, secret_in
from harness.guides import start_command
from harness.machines import address
from harness.preloads import build_preload
from harness.programs import need
from harness.services import Unit
from operations.deployed import NODES, OWN_CA, Deployment, OwnCaDeployment


@test(240)
def deployment_guide_secures_a_cluster_and_restores_it(env):
    cluster = Deployment(env).start()
    cluster.expect()
    create_token, schedule = blocks('backup', 'Schedule backups')
    secret = secret_in(cluster.at_client(create_token))
    cluster.crash(2)  # This is the first node in the list of servers.
    cluster.on(4, schedule.replace('ipam_SECRET', secret),
               'mv /var/lib/ipam-backup/ipam-*-1.db ipam.db')
    cluster.at_client('ipam allocate 10.0.0.0/16 --hostname after-the-backup')

    cluster.follow('membership', 'Empty a node', *NODES)
    cluster.follow('restore', 'Restore a cluster', 1)
    cluster.add(2, 3)
    cluster.expect()


@test(240)
def deployed_cluster_is_monitored_and_backed_up(env):
    cluster = Deployment(env).start()
    secret = secret_in(cluster.at_client('ipam token create scraper --role viewer'))
    cluster.at_client(f'cp {ROOT}/examples/monitoring/*.yml .; cp ca.pem ipam-ca.pem; '
                      f'echo {secret} > ipam.token')
    job, = blocks('monitoring', 'Prometheus metrics', 'yaml')
    config = Path(env.path('prometheus.yml'))
    config.write_text(config.read_text().replace('15s', '2s') + job.replace('/etc/prometheus/', ''))
    env.start('prometheus', [need('prometheus'), f'--config.file={config}',
                             '--storage.tsdb.path=series', '--web.listen-address=127.0.0.1:9090'])
    for page, section, expected in (('monitoring', 'Health checks', '"status":"healthy"'),
                                    ('monitoring', 'Cluster status', 'leader'),
                                    ('monitoring', 'Prometheus metrics', '\nipam_ready 1'),
                                    ('backup', 'Make a backup', 'Digest'),
                                    ('backup', 'Use cron instead', 'backups/ipam-'),
                                    ('backup', 'Compress, encrypt or send a backup', 'digest')):
        output = cluster.at_client(*blocks(page, section))
        check(expected in output, f'{section}: {output}')
    cluster.at_client(*blocks('monitoring', 'Services'))
    for page, section, expected in (('troubleshooting', 'Check a node', 'leader'),
                                    ('recovery', 'Full or failing disks', '"status":"healthy"')):
        output = cluster.follow(page, section, 2)
        check(expected in output, f'{section}: {output}')
    prometheus = Client(9090)
    wait_until('Prometheus has scraped all nodes', lambda: len(
        prometheus.request('GET', '/query?query=ipam_ready').json()['data']['result']) == 3)
    check(b'IpamBackupMissing' in prometheus.get('/rules').body, 'the alerts are not loaded')


@test(240)
def deployed_cluster_replaces_lost_tokens_and_its_secret(env):
    cluster = OwnCaDeployment(env).start()
    cluster.at_client('ipam token revoke root')
    rescue, = blocks('security', 'If you lose all tokens')
    secret = secret_in(cluster.on(2, cluster.exports + rescue))
    cluster.exports += f'export IPAM_TOKEN={secret}\n'
    check('rescue' in cluster.at_client('ipam token list'), 'the new token is not listed')

    cluster.at_client('openssl rand -hex 32 > cluster.secret')
    for change in ('echo IPAM_PEER_AUTH=off >> /etc/ipam/node-$N.env',
                   'install -m 600 cluster.secret /etc/ipam/',
                   'sed -i s/PEER_AUTH=off/PEER_AUTH=required/ /etc/ipam/node-$N.env'):
        for node in NODES:
            cluster.on(node, change, blocks('upgrade', 'Rolling restart')[-1])
    cluster.expect()


@test(240)
def deployed_nodes_are_moved_repaired_and_replaced(env):
    cluster = Deployment(env).start()
    move, register = blocks('membership', "Change a node's address")
    cluster.on(3, move)
    cluster.on(1, register)
    cluster.expect()
    check_equal(cluster.voters()[3], 'node3.example.com:5013', 'address of node 3')

    cluster.crash(2)
    cluster.on(2, 'echo damaged > /var/lib/ipam-node2/state.db')
    cluster.on(2, f'printf "%s\\n" LD_PRELOAD={build_preload(env, "slow_sync")} '
               'IPAM_SLOW_SYNC=$PWD/hung >> /etc/ipam/node-2.env')
    cluster.follow('recovery', 'Repair a cluster node', 2)
    cluster.expect()

    # The disk of node 2 hangs, responds again, and is then replaced with an empty one.
    cluster.on(1, 'ipam cluster transfer-leader --node-id 1 --cluster --db /var/lib/ipam-node1',
               f'echo {HANGS_MS} raft.db > hung',
               'ipam network add 10.9.0.0/16 --cluster --db /var/lib/ipam-node1')
    wait_until('node 2 reports its disk',
               lambda: b'raft.db has waited' in cluster.request(2, 'GET', '/health').body)
    cluster.on(2, 'rm hung')
    cluster.wait_until_secured(2)
    cluster.crash(2)
    cluster.on(2, 'rm -r /var/lib/private/ipam-node2/*')
    cluster.add(2)
    cluster.expect()

    cluster.on(1, 'ipam cluster transfer-leader --node-id 1 --cluster --db /var/lib/ipam-node1')
    cluster.crash(3)
    cluster.follow('membership', 'Remove a node', 1)
    cluster.add(4)
    cluster.expect((1, 2, 4))


@test(240)
def deployed_cluster_recovers_from_a_lost_quorum(env):
    cluster = Deployment(env).start()
    cluster.expect()
    inspect, recover = blocks('recovery', 'Lost quorum')
    check('Nothing was changed' in cluster.on(1, inspect), 'the first block is no dry run')
    cluster.at_client('ipam allocate 10.0.0.0/16 --hostname missed-by-node-1')
    compare, = blocks('recovery', 'Compare the histories')
    cluster.follow('recovery', 'Choose a history', 2)
    cluster.crash(2, 3)

    advice = cluster.on(1, recover)
    check(advice.endswith('\n\nStart it with:\n  systemctl enable --now ipam-cluster@1\n'), advice)
    cluster.expect((1,))
    cluster.follow('membership', 'Empty a node', 2, 3)
    cluster.add(2, 3)
    cluster.expect()
    check('missed-by-node-1' in cluster.at_client(compare), 'the preview lacks the lost host')
    cluster.at_client(compare.splitlines()[-1].replace(' --dry-run', ''))
    cluster.expect(hosts=('web-server', 'missed-by-node-1'))

    # Only the state.db of one node is left.
    cluster.follow('membership', 'Empty a node', *NODES)
    restore, = blocks('restore', 'Restore a cluster')
    cluster.on(1, restore.replace('ipam.db', '/var/lib/private/ipam-node1.old-*/state.db'))
    cluster.expect((1,), ('web-server', 'missed-by-node-1'))


@test(240)
def deployed_node_on_localhost_gets_peers_and_is_rolled_back(env):
    cluster = OwnCaDeployment(env)
    cluster.configure(*NODES)
    cluster.on(1, "sed -i 's/node1.example.com/localhost/; s/,.*//' /etc/ipam/node-1.env")
    cluster.follow(OWN_CA, '3. Start the nodes', 1)
    cluster.wait_until_secured(1)
    start, add = blocks(OWN_CA, 'Add a node')
    cluster.on(1, 'ipam network add 10.9.0.0/16 --cluster --db /var/lib/ipam-node1',
               'systemctl stop ipam-cluster@1; cp -a /var/lib/private/ipam-node1 snapshot',
               blocks('upgrade', 'Rolling restart')[-1])
    cluster.on(2, start)
    warning = cluster.on(1, 'exec 2>&1\n' + add.replace('4', '2'))
    check('localhost:5001, which other machines cannot reach' in warning, warning)
    wait_until('the warning is logged', lambda: "this node's address localhost:5001"
               in (cluster.root(1) / 'journal').read_text())
    cluster.on(1, 'sed -i s/localhost:5001/node1.example.com:5001/ /etc/ipam/node-1.env')
    for block in blocks('membership', "Change a node's address"):
        cluster.on(1, block.replace('node3.example.com:5013', 'node1.example.com:5001')
                   .replace('set-address 3', 'set-address 1'))
        cluster.wait_until_secured(1)
    wait_until('node 2 votes', lambda: 2 in cluster.voters())
    cluster.add(3)
    cluster.connect()
    cluster.at_client('ipam network delete 10.9.0.0/16')

    cluster.crash(1)
    cluster.on(1, 'cp /var/lib/ipam-node1/cluster.json snapshot/; '
               'rm -r /var/lib/private/ipam-node1; mv snapshot /var/lib/private/ipam-node1',
               'systemctl start ipam-cluster@1')
    diverged = '/var/lib/ipam-node1/set-aside-1/state.db'
    wait_until('node 1 has moved its data', (cluster.root(1) / diverged[1:]).exists)
    cluster.expect()
    save, = blocks('recovery', 'Choose a history')
    compare, = blocks('recovery', 'Compare the histories')
    cluster.on(1, save.replace('--cluster', f'--db {os.path.dirname(diverged)}'))
    preview = cluster.at_client(compare)
    check('10.9.0.0/16' in preview, preview)


@test(240)
def deployed_cluster_gets_lost_writes_back_by_the_checklist(env):
    cluster = Deployment(env).start()
    dns = Bind(env).start()
    dns_sync = (f'ipam dns sync example.com --dns-server 127.0.0.1:{dns.port} '
                f'--key-file {dns.key_file} --once')
    dhcp_sync = 'ipam dhcp sync dnsmasq --file dhcp.hosts --reload true --once'
    machines, printer = f'{address(0)}/29', 'ipam allocate 10.8.0.0/24 --mac 02:00:00:00:00:01'
    cluster.at_client(f'ipam network add {machines}; ipam network add 10.8.0.0/24 --tags dhcp',
                      'ipam allocate 10.0.0.0/16 --ttl 600; umask 077; echo $IPAM_TOKEN > token',
                      'ipam backup ipam.db; ipam token revoke provisioning', printer)
    worker = Host(env, 8080, ['10.0.0.0/16'], server=['https://node1.example.com:8080'],
                  token_file=env.path('token'), ca_cert=env.path('ca.pem'))
    pod = worker.start('pod')
    cluster.at_client(dns_sync, dhcp_sync)
    cluster.follow('membership', 'Empty a node', *NODES)
    check('provisioning' in cluster.follow('restore', 'Restore a cluster', 1),
          'the restore does not list the token that is back')
    cluster.add(2, 3)

    cluster.at_client('ipam token revoke provisioning', f'! {dhcp_sync}', f'! {dns_sync}',
                      'grep 02:00:00:00:00:01 dhcp.hosts', printer,
                      f'ipam scan {machines}', f'ipam adopt {address(4)}')
    check_equal(worker.gc(), {pod: 'reclaimed'}, 'actions of ipam cni gc')
    cluster.at_client(f'{dns_sync} --reset', dns_sync, f'{dhcp_sync} --force',
                      f'{dhcp_sync} --name retired --expect-every 60',
                      'ipam service forget retired',
                      'curl --fail --cacert ca.pem --oauth2-bearer $IPAM_TOKEN --json '
                      '\'{"ttl":600}\' '
                      'https://node2.example.com:8080/api/v1/allocations/alloc-2/renew')


@test(240)
def packaged_server_is_restored_rescued_and_becomes_a_cluster(env):
    cluster = Deployment(env)
    cluster.issue_company_certificate()
    cluster.on(1, 'printf "%s\\n" IPAM_AUTH=required IPAM_TLS_CERT=$PWD/company.pem '
               'IPAM_TLS_KEY=$PWD/company.key > /etc/ipam/ipam.env',
               'systemctl enable --now ipam', 'sed -i /IPAM_AUTH/d /etc/ipam/ipam.env',
               'export IPAM_DB_PATH=/var/lib/ipam; ipam network add 10.7.0.0/16; '
               'ipam allocate 10.7.0.0/16 --hostname old; ipam backup ipam.db; '
               'ipam allocate 10.7.0.0/16 --hostname after-the-backup')
    cluster.follow('restore', 'Restore a standalone server', 1)
    cluster.on(1, 'systemctl stop ipam; rm ipam.db; echo damaged > /var/lib/ipam/raft.db')
    cluster.follow('recovery', 'Rescue the data from state.db', 1)
    cluster.wait_until_secured(1)

    cluster.follow('standalone-to-cluster', 'Stop and back up the server', 1)
    cluster.follow('restore', 'Restore with new keys', 1)
    cluster.invite_others()
    cluster.connect()
    cluster.expect(hosts=('old', 'web-server'))


@test()
def deployed_cluster_starts_without_a_missing_member(env):
    cluster = OwnCaDeployment(env)
    cluster.configure(1, 2)
    cluster.follow(OWN_CA, '3. Start the nodes', 1, 2)
    wait_until('node 1 is not ready', lambda: cluster.https_status(1, '/health') == '503')
    status = cluster.follow('troubleshooting', 'Check a node', 1)
    check('Last log index: 0\n' in status, status)
    cluster.follow('membership', 'Empty a node', 1, 2)
    cluster.follow(OWN_CA, 'An initial member never starts', 1, 2)
    cluster.wait_until_secured(1, 2)
    check_equal(list(cluster.voters()), [1, 2], 'voters')


@test()
def cluster_without_systemd_stays_secured_after_a_restart(env):
    cluster = Deployment(env)
    env.ipam('cluster', 'create', 'node1.example.com', '--data-dir', 'ipam-cluster-data')
    cluster.at_client('cp ipam-cluster-data/ca.pem .')
    serve, = blocks('without-systemd', 'Start the node')
    for _ in range(2):
        server = start_command(env, serve, cluster.prefix(1))
        cluster.wait_until_secured(1)
        cluster.follow('without-systemd', 'Stop the node', 1)
        check_equal(server.wait(), 0, 'exit code on SIGTERM')
    check('serves https://[::]:8080 ' in server.log(), server.log())


@test(240)
def deployed_cluster_with_its_own_ca_is_restored(env):
    cluster = OwnCaDeployment(env).start()
    cluster.at_client('ipam backup ipam.db',
                      'NODES=4\n' + blocks(OWN_CA, 'Issue the certificates')[0])
    cluster.follow('membership', 'Empty a node', *NODES)
    cluster.follow(OWN_CA, 'Restore a cluster', 1)
    cluster.configure(4)
    cluster.add(2, 4)
    cluster.expect((1, 2, 4))


@test()
def systemd_unit_does_not_restart_with_a_wrong_node_file(env):
    unit = Unit('ipam-cluster@1')
    check_equal(unit.words('ExecStartPre'), [], 'commands that RestartPreventExitStatus= ignores')
    check_equal(unit.words('AssertPathExists'),
                ['|/etc/ipam/node-1.env', '|/var/lib/ipam-node1/cluster.json'], 'required files')
    command = [word.replace('/usr/bin/ipam', './ipam').replace('/var/lib', env.directory)
               for word in unit.words('ExecStart')]
    peer = f'127.0.0.1:{free_port()}'
    valid = {'IPAM_CLUSTER_ID': '100', 'IPAM_RAFT_ADDR': peer, 'IPAM_HOST': '127.0.0.1',
             'IPAM_INITIAL_MEMBERS': f'1:{peer}'}
    for name, value in (('IPAM_CLUSTER_ID', ''), ('IPAM_RAFT_ADDR', '127.0.0.1'),
                        ('IPAM_INITIAL_MEMBERS', peer), ('IPAM_PORT', 'http')):
        done = env.run(command, expect=None,
                       env={**env.variables, **valid, name: value})
        check(str(done.returncode) in unit.words('RestartPreventExitStatus'),
              f'{name}={value} gives exit code {done.returncode}: {done.stderr}')
        check_equal(os.path.exists(env.path('ipam-node1/cluster.json')), name == 'IPAM_PORT',
                    f'whether the node is configured after {name}={value}')
