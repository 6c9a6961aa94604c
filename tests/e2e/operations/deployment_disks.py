"""Follows docs/run/planning.md. A tmpfs stands in for each data disk."""
import json
import re
from pathlib import Path

from harness import Environment, check, check_equal, test
from harness.documents import blocks
from harness.programs import need_root
from harness.services import Unit
from operations import systemctl
from operations.deployed import NODES, Deployment

NOBODY = 65534


def mount_disk(cluster: Deployment, node: int, path: str) -> Path:
    disk = cluster.root(node) / path.lstrip('/')
    disk.mkdir(exist_ok=True)
    cluster.env.run(['mount', '-t', 'tmpfs', 'disk', str(disk)])
    cluster.env.closers.append(lambda: cluster.env.run(['umount', '-l', str(disk)], expect=None))
    (disk / 'lost+found').mkdir()
    return disk


def recommended_path(node: int) -> str:
    block, = blocks('planning', 'Mount a data disk')
    return str(re.findall(r'^data=(.*)', block, re.M)[0]).replace('$N', str(node))


@test(240)
def cluster_on_data_disks_survives_the_loss_of_its_main_site(env: Environment) -> None:
    cluster = Deployment(env)
    disks = [mount_disk(cluster, 1, recommended_path(1)),
             mount_disk(cluster, 2, '/var/lib/private') / 'ipam-node2',
             mount_disk(cluster, 3, recommended_path(3))]
    cluster.start().expect()
    cluster.crash(1, 2)
    cluster.follow('recovery', 'Lost quorum', 3)
    cluster.wait_until_secured(3)
    cluster.follow('membership', 'Empty a node', 1, 2)
    check_equal([path.name for path in disks[0].iterdir()], ['lost+found'], 'the emptied disk')
    cluster.add(1, 2, member=3)
    cluster.at_client('ipam allocate 10.0.0.0/16 --hostname later')
    cluster.expect(NODES, ('web-server', 'later'))
    for disk in disks:
        check((disk / 'state.db').exists(), f'the data is not in {disk}')


@test()
def standalone_server_is_restored_on_its_data_disk(env: Environment) -> None:
    need_root()
    cluster = Deployment(env)
    cluster.without_tokens.add(1)
    cluster.issue_company_certificate()
    disk = mount_disk(cluster, 1, '/var/lib/private/ipam')
    cluster.on(1, 'ipam network add 10.7.0.0/16 --db source; ipam backup ipam.db --db source',
               'ipam restore ipam.db --data-dir /var/lib/ipam/; systemctl start ipam',
               f'chown -R {NOBODY} /var/lib/private/ipam')
    for page, section in (('restore', 'Restore a standalone server'),
                          ('recovery', 'Rescue the data from state.db')):
        cluster.follow(page, section, 1)
        # systemd changes no owner if the directory already belongs to the service.
        check_equal((disk / 'state.db').stat().st_uid, NOBODY, f'{section}: owner of state.db')
        check('10.7.0.0/16' in cluster.on(1, 'ipam network list'), f'{section} lost the network')


@test()
def node_on_a_misplaced_disk_gets_advice_that_works(env: Environment) -> None:
    cluster = Deployment(env)
    (cluster.root(1) / 'var/lib/ipam-node1').symlink_to(mount_disk(cluster, 1, '/data'))
    mounted = mount_disk(cluster, 2, '/var/lib/ipam-node2')
    create, start = blocks('deployment', '1. Create the first node')[0].splitlines()
    join = 'ipam cluster join --invitation invitation'
    for node, prepare in (1, create), (2, join):
        advice = cluster.on(node, prepare)
        check(f'needs the data in {recommended_path(node)}.' in advice, advice)
        cluster.on(node, '! systemctl start ipam-cluster@$N',
                   f'cp -a /var/lib/ipam-node$N/. {recommended_path(node)}')
        if node == 2:
            env.run(['umount', str(mounted)])
        cluster.on(node, 'rm -d /var/lib/ipam-node$N', *re.findall(r'ln -s .*', advice),
                   start.replace('@1', '@$N'))
        cluster.wait_until_secured(node)
        if node == 1:
            cluster.on(1, 'ipam cluster invite 2 node2.example.com > invitation')


@test()
def units_wait_for_their_data_disks(env: Environment) -> None:
    units = [Unit(file.stem) for file in systemctl.UNITS.glob('*.service')]
    private = [unit for unit in units if unit.words('DynamicUser') and unit.words('StateDirectory')]
    check(private, 'no unit has a private directory')
    for unit in private:
        check_equal(unit.words('RequiresMountsFor'),
                    [f'/var/lib/private/{name}' for name in unit.words('StateDirectory')],
                    f'mounts of {unit.name}')


@test()
def explained_settings_include_those_of_the_service(env: Environment) -> None:
    cluster = Deployment(env)
    # The binary reads the installed units, which must name this machine's settings files.
    for unit in (cluster.root(1) / 'run/systemd/system').iterdir():
        unit.write_text(systemctl.below(cluster.root(1), unit.read_text()))
    cluster.on(1, 'ipam cluster create node1.example.com',
               *blocks('deployment', 'Change a setting'),
               'cp -a /var/lib/ipam-node1 copy; mkdir /var/lib/ipam',
               'echo IPAM_HISTORY_RETENTION=30 > /etc/ipam/node-1.env',
               'echo IPAM_HISTORY_RETENTION=40 > /etc/ipam/ipam.env')
    for command, days in (
            ('ipam server --cluster --config /var/lib/ipam-node1/cluster.json', '30'),
            ('cd /var/lib/ipam-node1; ipam server --cluster --config cluster.json', '30'),
            ('ipam server --cluster --db /var/lib/ipam-node1', '30'),
            ('IPAM_HISTORY_RETENTION=5 ipam server --cluster --db /var/lib/ipam-node1', '5'),
            ('ipam server --cluster --db copy', '730'),
            ('ipam server --db /var/lib/ipam', '40')):
        rows = json.loads(cluster.on(1, f'{command} --explain-config --output json'))['settings']
        check_equal([row['value'] for row in rows if row['setting'] == 'history-retention'],
                    [days], command)
