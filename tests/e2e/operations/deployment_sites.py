"""Follows docs/run/recovery.md with nodes 1 and 2 at the main site, and node 3 at another."""
import json
import re

from harness import check, check_equal, test, wait_until
from harness.documents import blocks
from operations.deployed import NODES, Deployment


def ipam_on(cluster, node, command):
    return json.loads(cluster.on(node, f'ipam {command} --cluster --output json'))


def allocate(cluster, node, cidr, name):
    cluster.on(node, f'ipam allocate {cidr} --hostname {name} --cluster')
    host, = ipam_on(cluster, node, f'list --where hostname={name}')
    return host['ip'], name


def set_link(cluster, is_up):
    """Only the nodes lose each other. The workstation still reaches both sites."""
    for node in NODES:
        for other in (1, 2) if node == 3 else (3,):
            cluster.on(node, f'ip route {"del" if is_up else "add"} blackhole 10.77.0.{other}')
    if not is_up:
        wait_until('the main site has a leader', lambda: cluster.status(1)['leader_id'] in (1, 2))


@test(300)
def two_sites_account_for_every_allocation_after_a_recovery(env):
    cluster = Deployment(env).start()
    cluster.at_client('ipam network add 10.60.0.0/16', 'ipam network add 10.70.0.0/24')
    cluster.expect()
    set_link(cluster, is_up=False)
    cluster.on(1, 'ipam network carve 10.60.0.0/16 -p 24 --tenant Acme --cluster')
    acknowledged = [allocate(cluster, 1, cidr, name) for cidr, name in (
        ('10.0.0.0/16', 'database'), ('10.60.0.0/24', 'acme-1'), ('10.60.0.0/24', 'acme-2'),
        ('10.70.0.0/24', 'harmless'))]
    cluster.crash(1, 2)

    check('did not respond' in cluster.follow('recovery', 'Lost quorum', 3), 'the preview')
    cluster.wait_until_secured(3)
    cluster.on(3, 'ipam network carve 10.60.0.0/16 -p 24 --tenant Globex --cluster')
    acknowledged += [allocate(cluster, 3, '10.0.0.0/16', 'newcomer'),
                     allocate(cluster, 3, '10.60.0.0/24', 'globex-1')]

    # The main site boots and serves a client before the link returns.
    for node in 1, 2:
        cluster.on(node, 'systemctl start ipam-cluster@$N')
    cluster.wait_until_secured(1, 2)
    acknowledged.append(allocate(cluster, 2, '10.70.0.0/24', 'after-the-boot'))
    set_link(cluster, is_up=True)
    cluster.wait_for_health(1, 503, 'Reverse a mistaken recovery')
    cluster.wait_for_health(3, 200, 'Reverse a mistaken recovery')
    cluster.follow('recovery', 'Bring back the old nodes', 1, 2)
    cluster.follow('membership', 'Empty a node', 1, 2)
    cluster.add(1, 2, member=3)

    compare, = blocks('recovery', 'Compare the histories')
    listed = cluster.at_client('cp node2.db other-history.db', 'exec 2>&1\n' + compare)
    cluster.at_client(compare.splitlines()[-1].replace(' --dry-run', ''))
    holders = {host['ip']: host['hostname'] for host in ipam_on(cluster, 1, 'list')}
    doubled = [(ip, name, holders[ip]) for ip, name in acknowledged if holders[ip] != name]
    check_equal([name for _, name, _ in doubled], ['database', 'acme-1'], 'hosts that were left')
    for words in *doubled, ('10.60.0.0/24', 'Acme', 'Globex'), ('10.60.0.2', 'Globex'):
        check(any(all(re.search(rf'{word}\b', line) for word in words)
                  for line in listed.splitlines()), f'no line names {words}:\n{listed}')
    check_equal(tuple(cluster.voters()), NODES, 'voters')
    cluster.at_client('ipam allocate 10.0.0.0/16 --hostname finally')


@test(240)
def drill_on_a_copy_leaves_production_serving(env):
    cluster = Deployment(env).start()
    cluster.expect()
    may_stop, restart = blocks('upgrade', 'Rolling restart')
    save, unpack = blocks('recovery', 'Rehearse a recovery')
    wait_until('a node may stop', lambda: cluster.succeeds(3, may_stop))
    cluster.on(3, save)
    cluster.wait_until_secured(3)

    def on_spare_machine(*scripts):
        return cluster.on(4, *(f'N=3\n{script}' for script in scripts))
    output = on_spare_machine(unpack, *blocks('recovery', 'Lost quorum'))
    check('they do not reach it' in output, output)
    check_equal(tuple(cluster.voters(4)), (3,), 'voters of the copy')
    allocate(cluster, 4, '10.0.0.0/16', 'drill')
    allocate(cluster, 3, '10.0.0.0/16', 'production')
    cluster.expect(hosts=('web-server', 'production'))
    on_spare_machine(*blocks('membership', 'Empty a node'))

    # The check forbids a restart until the stopped node, which skips it, is back.
    cluster.crash(3)
    wait_until('the check fails', lambda: not cluster.succeeds(2, may_stop))
    cluster.on(3, restart)
    wait_until('the check passes again', lambda: cluster.succeeds(2, may_stop))
