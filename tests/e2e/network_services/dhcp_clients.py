"""Tests the history of DHCP clients, and what ipam tells about an unknown device."""
import datetime
import json
import os
from pathlib import Path

from harness import check, check_equal, check_has, test
from harness.clocks import HOUR, set_clock
from harness.clusters import Cluster, add_empty_node, one_state, url_of
from harness.commands import complains, ipam_json, observe
from harness.dhcp_lab import NETWORK, NETWORK6, Lab, duid
from harness.kea_pair import Kea
from harness.sample_data import mac
from harness.servers import local_url, start_server
from harness.tokens import bearer, create_token

DAY = 24 * HOUR


def start_node(env):
    """Returns a cluster of one node, whose clock a test can set."""
    env.variables['IPAM_LOG_ENTRIES_KEPT'] = '100'
    cluster = Cluster(env, 1).form()
    node, = cluster.nodes
    set_clock(node, 0)
    cluster.start()
    env.variables['IPAM_SERVER'] = url_of(node)
    return cluster, node


def time_of(text):
    return datetime.datetime.fromisoformat(text.replace('Z', '+00:00'))


def check_successive_clients(env, family):
    lab = Lab(env, f'kea-dhcp{family}')
    cluster, node = start_node(env)
    network, address = (NETWORK6, '2001:db8:77::100') if family == 6 else (NETWORK, '10.77.0.100')
    env.ipam('network', 'add', network, '-t', 'dhcp')
    env.ipam('reservation', 'add', f'{address}-{address}', '-t', 'dhcp')
    kea = Kea(lab, 2)
    kea.sync_once()
    imports = []
    for number in 1, 2, 3:
        # Kea starts without leases, as if the previous one had expired.
        lab.write(kea.leases, '')
        kea.start()
        check_equal((lab.address6 if family == 6 else lab.address)(mac(number)), address, 'lease')
        kea.process.stop()
        before = datetime.datetime.now(datetime.UTC)
        env.ipam('observation', 'import', kea.leases)
        imports.append((before, datetime.datetime.now(datetime.UTC)))
    applied = node.status()['applied_index']
    env.ipam('observation', 'import', kea.leases)
    check_equal(node.status()['applied_index'], applied, 'the log after an unchanged import')

    path = f'/addresses/{address}'
    clients = node.get(path).json()['clients']
    key, identifier = ('duid', duid) if family == 6 else ('mac', mac)
    check_equal([one[key] for one in clients], [identifier(3), identifier(2), identifier(1)], key)
    for one, (before, after) in zip(reversed(clients), imports, strict=True):
        check(before - datetime.timedelta(milliseconds=1) <= time_of(one['from']) <= after, one)
    check_equal([one['until'] for one in clients], [None, *(one['from'] for one in clients[:2])],
                'the ends')
    then = ipam_json(env, 'address', 'show', address, '--at', imports[0][1].isoformat())
    check_equal(then['clients'], clients[1:], 'the client at that time, and the next one')
    check_has(then['clients_note'], 'may have come earlier')
    shown = env.ipam('address', 'show', address)
    check_equal(shown.stdout.count('\nClient: '), 3, 'the lines for clients')
    check_has(shown.stderr, 'between two imports is missing')
    check_has(env.ipam('search', identifier(1)).stdout, 'client', address, 'left by')
    check('clients' not in ipam_json(env, 'search', identifier(1)), 'JSON has clients')
    check_equal(len(ipam_json(env, 'search', identifier(1), '--broad')['clients']), 1, 'clients')
    return cluster, node, path, clients


@test()
def dhcp_clients_of_ipv4_outlast_a_snapshot_and_a_restore(env):
    cluster, node, path, clients = check_successive_clients(env, 4)
    with node.connected() as client:
        for number in range(400):
            client.post('/networks', {'cidr': f'10.{100 + number // 200}.{number % 200}.0/24'})
    joined = add_empty_node(env, cluster, node)
    one_state([node, joined])
    check_has(joined.process.log(), 'snapshot')
    check_equal(joined.get(path).json()['clients'], clients, 'the clients of a new node')
    env.ipam('backup', 'backup.db')
    env.ipam('restore', 'backup.db', '--data-dir', 'ipam-data')
    _, restored = start_server(env)
    check_equal(restored.get(path).json()['clients'], clients, 'the restored clients')


@test()
def dhcp_clients_of_ipv6_are_known_by_their_duid(env):
    _, node, path, clients = check_successive_clients(env, 6)
    node.process.stop()
    node.start().wait_healthy()
    check_equal(node.get(path).json()['clients'], clients, 'the clients after a restart')
    adopted = env.ipam('adopt', path.removeprefix('/addresses/'))
    check('without a MAC' not in adopted.stderr, adopted.stderr)
    check_equal(node.get(path).json()['allocation']['metadata']['duid'], duid(3), 'the DUID')
    env.ipam('observation', 'import', 'kea1/leases')
    check_equal(node.get(path).json()['clients'], clients, 'the clients after the adoption')


@test()
def dhcp_clients_are_private_and_forgotten(env):
    _, node = start_node(env)
    env.ipam('vrf', 'add', 'lab')
    env.ipam('network', 'add', '10.0.0.0/16', '--metadata', 'dhcp.history=off')
    env.ipam('network', 'add', '10.0.1.0/24')
    env.ipam('network', 'add', '10.0.2.0/24', '--metadata', 'dhcp.history=on')
    addresses = '10.0.1.5', '10.0.2.5', '10.0.2.6'

    def lease(number, evidence='lease'):
        node.post('/observations', {'hosts': [
            {'ip': ip, 'mac': mac(number), 'hostname': f'Laptop-{number}', 'evidence': evidence}
            for ip in addresses]}, 200)

    def found(text, client=node):
        return sorted(one['ip'] for one in client.get(
            f'/observations/clients?q={text}').json()['clients'])

    lease(1)
    lease(2)
    lease(3, 'cache')
    check_equal([found('laptop-1'), found('TOP-2'), found('laptop-3'), found('lap_op')],
                [list(addresses[1:]), list(addresses), [], []], 'the found clients')
    env.ipam('observation', 'forget', addresses[2])
    check_equal(found('laptop-1'), [addresses[1]], 'the clients after forgetting an address')

    for days, expected in (2, 2), (89, 2), (93, 0), (94, 0):
        set_clock(node, days * DAY)
        env.ipam('network', 'edit', '10.0.1.0/24', '-d', f'day {days}')
        clients = node.get(f'/addresses/{addresses[1]}').json()['clients']
        check_equal([one['until'] is not None for one in clients], [True] * expected, days)

    lease(4)
    lease(5)
    del env.variables['IPAM_SERVER']
    secrets = {vrf: create_token(env, vrf, '--role', 'viewer', '--vrf', vrf, '--db', node.directory)
               for vrf in ('default', 'lab')}
    node.process.stop()
    node.variables['IPAM_AUTH'] = 'required'
    node.start().wait_healthy()
    check_equal([found('laptop-4', bearer(node.http_port, one)) for one in secrets.values()],
                [list(addresses[1:]), []], 'the clients for the tokens of both VRFs')


@test()
def unknown_devices_have_a_vendor_and_a_host_with_their_mac(env):
    os.mkdir(env.path('ieee'))
    for name, rows in {
            'oui': ['MA-L,001122,"Short, Inc.",Street', 'MA-L,70B3D5,IEEE Registration Authority,',
                    'damaged'],
            'mam': ['MA-M,0011223,Middle,'], 'oui36': ['MA-S,001122334,Long,']}.items():
        Path(env.path('ieee', f'{name}.csv')).write_text('\r\n'.join(
            ['Registry,Assignment,Organization Name,Organization Address', *rows, '']))
    server, client = start_server(env, '--mac-vendors', 'ieee')
    check_has(server.log(), 'oui.csv cannot be read: line 4')
    env.variables['IPAM_SERVER'] = local_url(client.port)
    for network in NETWORK, NETWORK6:
        env.ipam('network', 'add', network)
    macs = ('00:11:22:ff:00:01', '00:11:22:3f:00:01', '00:11:22:33:40:01', '70:b3:d5:00:00:01',
            mac(1))
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.9', '-H', 'web', '--mac', macs[0])
    observe(env, [f'2001:db8:77::{number} dev eth0 lladdr {one} REACHABLE'
                  for number, one in enumerate(macs, 1)])
    seen = ipam_json(env, 'observation', 'list', NETWORK6)
    check_equal([(one['vendor'], one['mac_is_local']) for one in seen],
                [('Short, Inc.', False), ('Middle', False), ('Long', False), (None, False),
                 (None, True)], 'the vendors')
    check_equal(seen[0]['status'], 'unknown', 'the status of the SLAAC address')
    check_has(env.ipam('observation', 'list', NETWORK6).stdout, 'private (random or virtual)')
    check_has(env.ipam('address', 'show', '2001:db8:77::1').stdout,
              'Vendor: Short, Inc.', 'Same MAC as: 10.77.0.9 (web)')
    complains(env.ipam('allocate', NETWORK6, '--metadata', 'duid=0:1'), 0, 'must be a DUID')
    complains(env.ipam('allocate', NETWORK6, '--metadata', f'DUID={duid(1)}'), 0, 'lower case')

    server.stop()
    start_server(env, '--mac-vendors', 'missing', port=client.port)
    check('vendor' not in json.dumps(ipam_json(env, 'observation', 'list', NETWORK6)), 'a vendor')
    check('Vendor' not in env.ipam('observation', 'list', NETWORK6).stdout, 'the column is shown')
