"""Tests `ipam scan` against hosts in network namespaces that the tests create."""
import contextlib
import datetime
import json
import os
import shutil
import socket
import time

from harness import check, check_equal, check_has, test
from harness.clusters import Cluster
from harness.commands import complains
from harness.dns_servers import REVERSE, Bind
from harness.load import same_on_all
from harness.sample_data import hex_mac
from harness.servers import start_server
from network_services.scan_lab import OWN_MAC, PROXY_MAC, Lab
from network_services.scan_steps import NETWORK, next_free, observed, scan, scan_on_terminal


@test()
def scan_finds_differences_and_protects_them_on_a_cluster(env):
    lab = Lab(env)
    lab.sysctl('icmp_echo_ignore_all', 1, 'hosts')
    for number, last in ((2, 2), (10, 10), (99, 11), (21, 20), (22, 20)):
        lab.add_host(hex_mac(number), f'10.77.0.{last}/24')
    lab.add_namespace('other')
    lab.add_host(hex_mac(50), '10.66.0.2/24', namespace='other')
    lab.ip('address add 10.66.0.1/24 dev lan')
    cluster = Cluster(env).form().start()
    leader, follower = cluster.leader(), cluster.follower()
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{follower.http_port}'
    leader.post('/networks', {'cidr': NETWORK, 'gateway': '10.77.0.1'})
    leader.post('/networks', {'cidr': '10.66.0.0/24'})
    for last in (10, 11, 12):
        leader.post('/allocations',
                    {'cidr': NETWORK, 'ip': f'10.77.0.{last}', 'mac': hex_mac(last)})
    day = datetime.datetime.now(datetime.timezone.utc).date()

    scan(env, NETWORK)
    check_equal(observed(leader), {
        '10.77.0.1': 'reserved', '10.77.0.2': 'unknown', '10.77.0.10': 'ok',
        '10.77.0.11': 'mismatch', '10.77.0.12': 'unseen', '10.77.0.20': 'conflict'}, 'statuses')
    macs = observed(leader, field='mac')
    check_equal((macs['10.77.0.1'], macs['10.77.0.2']), (OWN_MAC, hex_mac(2)), 'MAC addresses')
    same_on_all(cluster.nodes, '/networks/net-1/observations')
    check_equal([(entry['action'], entry['details'].split(': ')[1])
                 for entry in leader.get('/audit?resource=net-1&limit=2').json()],
                [('conflict_found', '10.77.0.20'), ('unknown_hosts_found', '10.77.0.2')], 'entries')

    audit = leader.get('/audit').body
    revision = leader.get('/networks').headers['x-ipam-revision']
    again = json.loads(scan(env, NETWORK, '--output', 'json').stdout)
    if day == datetime.datetime.now(datetime.timezone.utc).date():
        check_equal(again['recorded'], 0, 'hosts that an unchanged scan records')
        check_equal(leader.get('/networks').headers['x-ipam-revision'], revision, 'revision')
    check_equal(leader.get('/audit').body, audit, 'audit log')
    check_equal(env.run(['ip', '-n', 'other', '-4', 'neigh']).stdout, '',
                'requests that reached a network that was not named')
    leader.kill()
    done = env.ipam('allocate', '--cidr', NETWORK, '--output', 'json', '--server', ','.join(
        f'http://127.0.0.1:{node.http_port}' for node in cluster.nodes))
    check_equal(json.loads(done.stdout)['ip'], '10.77.0.3', 'next address after a failover')


@test()
def scan_distrusts_proxy_arp_and_firewalls(env):
    lab, far = Lab(env), '10.79.0.0/26'
    lab.add_host(hex_mac(2), '10.77.0.2/24')
    lab.add_proxy('10.77.0.254', NETWORK)
    lab.ip(f'route add local {far} dev lo', namespace='router')
    lab.ip(f'route add {far} via 10.77.0.254')
    _, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK, 'gateway': '10.77.0.1'})
    client.post('/networks', {'cidr': far})

    complains(scan(env, NETWORK), 0, PROXY_MAC)
    check_equal(observed(client, field='mac'), {'10.77.0.1': OWN_MAC, '10.77.0.2': hex_mac(2)},
                'hosts')
    check_equal(next_free(client), '10.77.0.3', 'next address')

    # A new namespace allows no ICMP datagram sockets, so these scans use raw sockets.
    complains(scan(env, far, expect=None), 1, '--trust')
    check_has(scan(env, far, '--trust', '--dry-run').stdout, '62 would be recorded')
    check_equal(observed(client, 'net-2'), {}, 'hosts behind the firewall')
    scan(env, far, '--trust', '--interface', 'lan')
    check_equal(len(observed(client, 'net-2')), 62, 'trusted hosts')


@test()
def scan_without_privileges_uses_ping_or_explains_why_not(env):
    lab, network = Lab(env, '10.77.0.1/27'), '10.77.0.0/27'
    lab.add_host(hex_mac(2), '10.77.0.2/27', '10.77.0.30/27', 'fd00::3/64')
    lab.ip('address add fd00::1/64 dev lan')
    _, client = start_server(env)
    client.post('/networks', {'cidr': network})
    os.chmod(env.directory, 0o755)
    shutil.copy(env.binary, env.path('public-ipam'))

    def as_nobody(*capabilities, target=(network,)):
        return env.run(['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups',
                        *capabilities, './public-ipam', 'scan', *target,
                        '--server', f'http://127.0.0.1:{client.port}'], expect=None)
    refused = as_nobody()
    for advice in ('sudo -E', 'CAP_NET_RAW', 'net.ipv4.ping_group_range'):
        complains(refused, 1, advice)
    check_equal(observed(client), {}, 'hosts after a refused scan')

    lab.sysctl('ping_group_range', '65534 65534')
    complains(as_nobody(), 0, 'no MAC addresses')
    check_equal(observed(client, field='mac'),
                {'10.77.0.1': OWN_MAC, '10.77.0.2': None, '10.77.0.30': None}, 'hosts by ping')

    client.post('/networks', {'cidr': 'fd00::/64'})
    complains(as_nobody(target=['fd00::/64']), 0, 'no MAC addresses')
    check_equal(list(observed(client, 'net-2')), ['fd00::1', 'fd00::3'], 'IPv6 hosts by ping')

    lab.ip('link add bare up type veth peer name bare-end', 'link set bare-end up')
    complains(as_nobody(target=(network, '--interface', 'bare')), 1, 'no IPv4 address')

    # The systemd service has these privileges.
    done = as_nobody('--inh-caps=+net_raw', '--ambient-caps=+net_raw')
    check_equal((done.returncode, done.stderr), (0, ''), 'result with CAP_NET_RAW')
    check_equal(observed(client, field='mac')['10.77.0.30'], hex_mac(2), 'MAC address found by ARP')


@test()
def scan_refuses_what_it_cannot_probe(env):
    lab = Lab(env)
    lab.add_host(hex_mac(2), '10.77.0.2/24')
    lab.ip('link add unplugged up type veth peer name far-end',
           'address add 10.55.0.1/24 dev unplugged')
    _, client = start_server(env)
    client.post('/vrfs', {'name': 'red'})
    client.post('/networks', {'cidr': NETWORK, 'vrf': 'red'})
    for cidr in ('10.55.0.0/24', '10.88.0.0/24'):
        client.post('/networks', {'cidr': cidr})
    for arguments, code, text in (
            ([], 2, 'NETWORK'), (['ff02::/64'], 2, 'multicast'), (['10.0.0.0/15'], 2, '/16'),
            (['fe80::/64'], 2, 'link-local'), ([NETWORK, '--router=-v1'], 2, '--router'),
            (['224.0.0.0/24'], 2, 'multicast'), ([NETWORK, '--rate', '2001'], 2, '--rate'),
            ([NETWORK, '--dns-server', '127.0.0.1'], 2, 'requires --resolve'),
            ([NETWORK, '--resolve', '--dns-server', 'ns1'], 2, 'IP address'),
            ([NETWORK, '--vrf', 'red', '--interface', 'lan', '--resolve'], 2, '--dns-server'),
            ([NETWORK, '--vrf', 'red'], 2, '--interface'), ([NETWORK], 1, 'in the VRF red'),
            (['10.99.0.0/24'], 1, 'ipam network add'),
            (['10.88.0.0/24'], 1, 'cannot send a probe'), (['10.55.0.0/24'], 1, 'no carrier'),
            (['10.88.0.0/24', '--interface', 'missing'], 1, 'does not exist')):
        complains(env.ipam('scan', *arguments, expect=None), code, text)
    check_equal(env.run(['ip', '-n', 'hosts', '-4', 'neigh']).stdout, '', 'requests that were sent')
    scan(env, NETWORK, '--vrf', 'red', '--interface', 'lan')
    check_equal(list(observed(client)), ['10.77.0.1', '10.77.0.2'], 'hosts in the VRF')


@test()
def scan_uses_arp_on_an_interface_without_an_address(env):
    lab, network = Lab(env), '10.88.0.0/28'
    lab.add_host(hex_mac(5), '10.88.0.5/28')
    _, client = start_server(env)
    client.post('/networks', {'cidr': network})
    # The interface first has an address in another network, and then none at all.
    for command, options in (('link set lan up', ['--interface', 'lan']),
                             ('address flush dev lan', ['--interface', 'lan']),
                             (f'route add {network} dev lan', [])):
        lab.ip(command)
        scan(env, network, *options)
        check_equal(observed(client, field='mac'), {'10.88.0.5': hex_mac(5)}, f'after {command}')
        env.ipam('observation', 'forget', network)
    complains(scan(env, network, '--interface', 'port1', expect=None), 1, 'port of a bridge')


@test()
def scan_reports_conflicts_on_a_gateway_in_a_pool_and_on_its_own_address(env):
    lab = Lab(env)
    lab.add_namespace('twin')
    lab.add_host(hex_mac(1), lab.own, namespace='twin')
    for number, last in ((2, 100), (3, 100), (4, 101), (5, 254), (6, 254)):
        lab.add_host(hex_mac(number), f'10.77.0.{last}/24')
    _, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK, 'gateway': '10.77.0.254'})
    env.ipam('reservation', 'add', NETWORK, '10.77.0.100', '10.77.0.199', '-t', 'dhcp')
    scan(env, NETWORK)
    check_equal(observed(client), {'10.77.0.1': 'conflict', '10.77.0.100': 'conflict',
                                   '10.77.0.101': 'reserved', '10.77.0.254': 'conflict'},
                'statuses')
    check_equal(client.get('/observations/summary').json()['conflict'], 3, 'conflicts')


@test()
def scan_records_reachable_networks_and_names_the_others(env):
    lab, others = Lab(env), ('10.81.0.0/28', '10.82.0.0/28', '10.83.0.0/28')
    lab.add_host(hex_mac(2), '10.77.0.2/24')
    lab.ip(f'route add blackhole {others[0]}', f'route add {others[2]} via 10.77.0.2')
    _, client = start_server(env)
    for cidr in (NETWORK, *others):
        client.post('/networks', {'cidr': cidr})
    done = scan(env, NETWORK, *others, '--expect-every', '900', expect=None)
    for text in (f'14 addresses of {others[0]}: the route is a blackhole',
                 f'14 addresses of {others[1]}', f'no address of {others[2]} answered ping'):
        complains(done, 1, text)
    check_equal(list(observed(client)), ['10.77.0.1', '10.77.0.2'], 'hosts')
    check_has(env.ipam('service', 'list').stdout, 'failing')


@test()
def scan_resolves_names_and_survives_a_dead_name_server(env):
    # Lab() ensures that the loopback interface belongs to a private network namespace.
    lab, network = Lab(env), '10.77.0.0/28'
    lab.add_host(hex_mac(2), *(f'10.77.0.{last}/24' for last in (2, 3, 4, 5)))
    bind = Bind(env, {REVERSE: '2.0.77 PTR Printer.example.com.\n2.0.77 PTR zebra.example.com.\n'
                               '3.0.77 CNAME 3.0-15.0.77\n3.0-15.0.77 PTR nas.example.com.\n'
                               '4.0.77 PTR two\\032words.example.com.\n'},
                zone_options='check-names ignore;').start()
    _, client = start_server(env)
    client.post('/networks', {'cidr': network})
    names = {'10.77.0.1': None, '10.77.0.2': 'printer.example.com', '10.77.0.3': 'nas.example.com',
             '10.77.0.4': None, '10.77.0.5': None}
    live = ('--resolve', '--dns-server', f'127.0.0.1:{bind.port}')
    day = datetime.datetime.now(datetime.timezone.utc).date()
    check_has(scan(env, network, *live).stdout, 'Name lookups: 2 found, 3 without a name, 0 failed')
    check_equal(observed(client, field='hostname'), names, 'names')
    again = json.loads(scan(env, network, *live, '--output', 'json').stdout)
    check_equal(again['names'], {'found': 2, 'unnamed': 3, 'failed': 0}, 'counts in JSON')
    if day == datetime.datetime.now(datetime.timezone.utc).date():
        check_equal(again['recorded'], 0, 'hosts that unchanged names record')

    with open(env.path('resolv.conf'), 'w', encoding='ascii') as file:
        file.write('# Nothing listens on the first address.\n'
                   'nameserver 127.0.0.54\nnameserver 127.0.0.55\n')

    def with_system_servers(options):
        return env.run(['unshare', '--mount', 'sh', '-c',
                        'mount --bind resolv.conf /etc/resolv.conf && '
                        f'exec ./ipam scan {network} {options}'])
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as silent:
        silent.bind(('127.0.0.55', 53))
        with_system_servers('')
        done = with_system_servers('--resolve')
        queries = 0
        with contextlib.suppress(BlockingIOError):
            while silent.recv(512):
                queries += 1
    check_equal(queries, 5, 'queries of one scan without and one scan with --resolve')
    check_has(done.stdout, '0 found, 0 without a name, 5 failed')
    complains(done, 0, '127.0.0.55:53: it did not respond')
    check_equal(observed(client, field='hostname'), names, 'names after failed lookups')


@test()
def scan_finds_the_hosts_of_an_attached_ipv6_network(env):
    lab, network = Lab(env, 'fd00::1/64'), 'fd00::/64'
    addresses = ('10', '20', '20', 'abcd', '9d3a:71c2:5be0:44f1', '9d3a:1:2:3', '200:5eff:fe00:1')
    for number, last in enumerate(addresses, 1):
        lab.add_namespace(f'h{number}')
        lab.add_host(hex_mac(number), f'fd00::{last}/64', namespace=f'h{number}')
    lab.sysctl('icmp/echo_ignore_all', 1, 'h1', 'ipv6')
    _, client = start_server(env)
    client.post('/networks', {'cidr': network, 'gateway': 'fd00::1'})
    for last in (*range(2, 101), '9d3a:1:2:3'):
        client.post('/allocations', {'cidr': network, 'ip': f'fd00::{last}'})
    start = time.monotonic()
    check_has(env.ipam('scan', network).stdout, 'temporary IPv6 address (1)')
    seconds = time.monotonic() - start
    env.notes.append(f'100 allocations in {seconds:.1f} s')
    env.check_time(seconds < 10, f'the scan took {seconds:.1f} s')
    check_equal({ip: status for ip, status in observed(client).items() if status != 'unseen'}, {
        'fd00::1': 'reserved', 'fd00::10': 'ok', 'fd00::20': 'conflict', 'fd00::abcd': 'unknown',
        'fd00::9d3a:1:2:3': 'ok', 'fd00::200:5eff:fe00:1': 'unknown'}, 'statuses')
    check_equal(observed(client, field='mac')['fd00::abcd'], hex_mac(4), 'MAC address')

    lab.sysctl('ping_group_range', '0 0')
    audit = client.get('/audit').body
    lab.add_host(hex_mac(9), 'fd00::6c1f:20aa:93d7:1e05/64')
    check_has(scan(env, network).stdout, 'temporary IPv6 address (2)')
    check_equal(client.get('/audit').body, audit, 'audit log after a new temporary address')
    lab.add_host(hex_mac(10), lab.own)
    scan(env, network)
    check_equal(observed(client)['fd00::1'], 'conflict', 'status of the own address')

    env.ipam('observation', 'forget', network)
    lab.ip(f'address delete {lab.own} dev lan')
    complains(scan(env, network, expect=None), 1, 'cannot send a probe')
    scan(env, network, '--interface', 'lan')
    check_equal(observed(client, field='mac')['fd00::10'], hex_mac(1), 'MAC address on a trunk')


@test()
def scan_needs_some_but_not_too_many_ipv6_candidates(env):
    Lab(env)
    _, client = start_server(env)
    client.post('/networks', {'cidr': 'fd00::/32'})
    complains(scan(env, 'fd00::/32'), 0, '--router')
    client.post('/networks', {'cidr': 'fd00::/64', 'gateway': 'fd00::1'})
    client.post('/observations', {'hosts': [{'ip': f'fd00::1:{n:x}'} for n in range(65536)]},
                expect=200)
    complains(scan(env, 'fd00::/32', expect=None), 1, 'more than 65536')


@test()
def scan_shows_progress_on_a_terminal(env):
    Lab(env).add_host(hex_mac(2), '10.77.0.2/24')
    start_server(env)
    env.ipam('network', 'add', NETWORK)
    output = scan_on_terminal(env, NETWORK)
    check(b'pass 2 of 2, 254 of 254 addresses, 1 answered\r\x1b[KFound 2 hosts' in output, output)


@test()
def scan_and_adopt_record_an_existing_network(env):
    lab = Lab(env, '192.168.1.10/24')
    for last in (1, 20, 30):
        lab.add_host(hex_mac(last), f'192.168.1.{last}/24')
    env.ipam('network', 'add', '192.168.1.0/24', '--gateway', '192.168.1.1')
    check_has(env.ipam('scan', '192.168.1.0/24').stdout,
              'Found 4 hosts: 4 recorded, 0 unchanged, 0 outside the address plan')
    env.ipam('adopt', '192.168.1.0/24', '--all')
    allocations = json.loads(env.ipam('list', '--output', 'json').stdout)
    check_equal({row['ip']: row['mac'] for row in allocations},
                {'192.168.1.10': OWN_MAC, '192.168.1.20': hex_mac(20), '192.168.1.30': hex_mac(30)},
                'allocations')
