"""Follows docs/run/upgrade.md with Debian packages, which dpkg installs below each machine's root.

The old package has the previous binary, but the current units and maintainer scripts.
"""
from harness import check, check_equal, test, wait_until
from harness.documents import blocks, secret_in
from harness.releases import RELEASED_COMMANDS, install, released_program
from operations.deployed import NODES, OWN_CA, OwnCaDeployment
from operations.package_files import made

BACKUP_MACHINE = 4


def installation(env, name, binary):
    """Packages the binary, and returns the command that installs it."""
    install(env, binary)
    return ('PATH=$PATH:/usr/sbin:/sbin dpkg --root="${MACHINE_ROOT:?}" --log=dpkg.log '
            "--force-depends,script-chrootless,unsafe-io --path-exclude='/usr/share/*' "
            f'--force-confold -i {made(env, name)}')


def restore_for_downgrade(cluster, node, page, section, old):
    restore, _, start = blocks(page, section)[0].rpartition('&&')
    cluster.on(node, restore, old, start)


def expect_running(cluster, binary, *nodes):
    version = cluster.env.run([binary, '--version']).stdout.split()[1]
    for node in nodes:
        metrics = cluster.at_client(
            blocks('monitoring', 'Prometheus metrics')[0].replace('node1', f'node{node}'))
        check(f'version="{version}"' in metrics, f'node {node} does not run {version}')


def upgrade_cluster(cluster, released, old, new):
    create_token, schedule = blocks('backup', 'Schedule backups')
    secret = secret_in(cluster.at_client(create_token))
    cluster.on(BACKUP_MACHINE, schedule.replace('ipam_SECRET', secret),
               *(cluster.exports + block for block in blocks('backup', 'Make a backup')))
    for node in cluster.machines:
        cluster.on(node, new)
    expect_running(cluster, released, *NODES)

    follower = cluster.leader_last()[0]
    _, restart = blocks('upgrade', 'Rolling restart')
    cluster.on(follower, restart, old, restart, new)
    expect_running(cluster, released, follower)

    cluster.rolling_restart()
    expect_running(cluster, cluster.env.binary, *NODES)
    wait_until('the new version is active',
               lambda: cluster.status(1)['command_version'] > RELEASED_COMMANDS)
    cluster.at_client('ipam allocate 10.0.0.0/16 --hostname upgraded')
    wait_until('all nodes have the same digest', lambda: len(
        {(status['applied_index'], status['digest']) for status in map(cluster.status, NODES)}
    ) == 1)
    for node in NODES:
        cluster.at_client(f'ipam audit verify --server https://node{node}.example.com:8080')
    cluster.on(BACKUP_MACHINE, 'systemctl restart ipam-backup')
    cluster.on(follower, old, 'if systemctl restart ipam-cluster@$N; then exit 1; fi', new, restart)
    cluster.expect(hosts=('web-server', 'upgraded'))


def upgrade_and_downgrade_standalone_server(cluster, released, old, new):
    cluster.on(1, 'printf "%s\\n" IPAM_AUTH=required IPAM_TLS_CERT=/etc/ipam/node.pem '
               'IPAM_TLS_KEY=/etc/ipam/node.key >> /etc/ipam/ipam.env',
               'ipam restore ipam.db --data-dir /var/lib/ipam; rm ipam.db; systemctl start ipam',
               'ipam backup ipam.db --db /var/lib/ipam', new,
               'systemctl restart ipam')
    cluster.wait_until_secured(1)
    expect_running(cluster, cluster.env.binary, 1)
    restore_for_downgrade(cluster, 1, 'restore', 'Restore a standalone server', old)
    cluster.wait_until_secured(1)
    expect_running(cluster, released, 1)
    check_equal(cluster.at_client('ipam list').count('web-server'), 1, 'restored hosts')


@test(600)
def deployed_packages_are_upgraded_and_downgraded(env):
    released = released_program(env)
    old, new = installation(env, 'old', released), installation(env, 'new', env.binary)
    cluster = OwnCaDeployment(env)
    for node in cluster.machines:
        cluster.on(node, f'rm /etc/ipam/ipam.env; mkdir /var/lib/dpkg; {old}')
    cluster.start()
    upgrade_cluster(cluster, released, old, new)

    cluster.follow('membership', 'Empty a node', *NODES)
    restore_for_downgrade(cluster, 1, OWN_CA, 'Restore a cluster', old)
    for node in 2, 3:
        cluster.on(node, old)
        cluster.add(node)
    cluster.expect()
    expect_running(cluster, released, *NODES)

    cluster.crash(*NODES)
    upgrade_and_downgrade_standalone_server(cluster, released, old, new)
