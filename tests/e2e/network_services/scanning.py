"""`ipam scan` against hosts in network namespaces that the tests create."""
import contextlib
import datetime
import json
import os
import pty
import re
import shutil
import subprocess

from cli.standalone import complains, says, start_server
from harness import Cluster, check, check_equal, same_on_all, test
from network_services.scan_lab import OWN_MAC, PROXY_MAC, Lab
from operations.documents import read_document, with_ipam_in_the_path

NETWORK = '10.77.0.0/24'


def mac(number):
    return f'02:00:00:00:00:{number:02x}'


def scan(env, *arguments, expect=0):
    return env.ipam('scan', *arguments, '--rate', '2000', expect=expect)


def observed(client, network='net-1', field='status'):
    rows = client.get(f'/networks/{network}/observations').json()
    return {row['ip']: row.get(field) or None for row in rows}


def next_free(client, network='net-1'):
    return client.post('/allocations', {'network_id': network}).json()['ip']


@test()
def scan_finds_differences_and_protects_them_on_a_cluster(env):
    lab = Lab(env)
    lab.sysctl('icmp_echo_ignore_all', 1, 'hosts')
    for number, last in ((2, 2), (10, 10), (99, 11), (21, 20), (22, 20)):
        lab.add_host(mac(number), f'10.77.0.{last}/24')
    lab.add_namespace('other')
    lab.add_host(mac(50), '10.66.0.2/24', namespace='other')
    lab.ip('address add 10.66.0.1/24 dev lan')
    cluster = Cluster(env).form().start()
    leader, follower = cluster.leader(), cluster.follower()
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{follower.http_port}'
    leader.post('/networks', {'cidr': NETWORK, 'gateway': '10.77.0.1'})
    leader.post('/networks', {'cidr': '10.66.0.0/24'})
    for last in (10, 11, 12):
        leader.post('/allocations', {'cidr': NETWORK, 'ip': f'10.77.0.{last}', 'mac': mac(last)})
    audit = leader.get('/audit').body
    day = datetime.datetime.now(datetime.timezone.utc).date()

    scan(env, NETWORK)
    check_equal(observed(leader), {
        '10.77.0.1': 'reserved', '10.77.0.2': 'unknown', '10.77.0.10': 'ok',
        '10.77.0.11': 'mismatch', '10.77.0.12': 'unseen', '10.77.0.20': 'conflict'}, 'statuses')
    macs = observed(leader, field='mac')
    check_equal((macs['10.77.0.1'], macs['10.77.0.2']), (OWN_MAC, mac(2)), 'MAC addresses')
    same_on_all(cluster.nodes, '/networks/net-1/observations')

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
    lab.add_host(mac(2), '10.77.0.2/24')
    lab.add_proxy('10.77.0.254', NETWORK)
    lab.ip(f'route add local {far} dev lo', namespace='router')
    lab.ip(f'route add {far} via 10.77.0.254')
    _, client = start_server(env)
    client.post('/networks', {'cidr': NETWORK, 'gateway': '10.77.0.1'})
    client.post('/networks', {'cidr': far})

    complains(scan(env, NETWORK), 0, PROXY_MAC)
    check_equal(observed(client, field='mac'), {'10.77.0.1': OWN_MAC, '10.77.0.2': mac(2)}, 'hosts')
    check_equal(next_free(client), '10.77.0.3', 'next address')

    # A new namespace allows no ICMP datagram sockets, so these scans use raw sockets.
    complains(scan(env, far, expect=None), 1, '--trust')
    says(scan(env, far, '--trust', '--dry-run'), '62 would be recorded')
    check_equal(observed(client, 'net-2'), {}, 'hosts behind the firewall')
    scan(env, far, '--trust', '--interface', 'lan')
    check_equal(len(observed(client, 'net-2')), 62, 'trusted hosts')


@test()
def scan_without_privileges_uses_ping_or_explains_why_not(env):
    lab, network = Lab(env, '10.77.0.1/27'), '10.77.0.0/27'
    lab.add_host(mac(2), '10.77.0.2/27', '10.77.0.30/27')
    _, client = start_server(env)
    client.post('/networks', {'cidr': network})
    os.chmod(env.directory, 0o755)
    shutil.copy(env.binary, env.path('public-ipam'))

    def as_nobody(*capabilities):
        return env.run(['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups',
                        *capabilities, './public-ipam', 'scan', network,
                        '--server', f'http://127.0.0.1:{client.port}'], expect=None)
    refused = as_nobody()
    for advice in ('CAP_NET_RAW', 'net.ipv4.ping_group_range'):
        complains(refused, 1, advice)
    check_equal(observed(client), {}, 'hosts after a refused scan')

    lab.sysctl('ping_group_range', '65534 65534')
    complains(as_nobody(), 0, 'no MAC addresses')
    check_equal(observed(client, field='mac'),
                {'10.77.0.1': OWN_MAC, '10.77.0.2': None, '10.77.0.30': None}, 'hosts by ping')

    # The systemd service has these privileges.
    done = as_nobody('--inh-caps=+net_raw', '--ambient-caps=+net_raw')
    check_equal((done.returncode, done.stderr), (0, ''), 'result with CAP_NET_RAW')
    check_equal(observed(client, field='mac')['10.77.0.30'], mac(2), 'MAC address found by ARP')


@test()
def scan_refuses_what_it_cannot_probe(env):
    lab = Lab(env)
    lab.add_host(mac(2), '10.77.0.2/24')
    lab.ip('link add unplugged up type veth peer name far-end',
           'address add 10.55.0.1/24 dev unplugged')
    _, client = start_server(env)
    client.post('/vrfs', {'name': 'red'})
    client.post('/networks', {'cidr': NETWORK, 'vrf': 'red'})
    for cidr in ('10.55.0.0/24', '10.88.0.0/24'):
        client.post('/networks', {'cidr': cidr})
    for arguments, code, text in (
            ([], 2, 'CIDR'), (['2001:db8::/64'], 2, 'IPv6'), (['10.0.0.0/15'], 2, '/16'),
            (['224.0.0.0/24'], 2, 'multicast'), ([NETWORK, '--rate', '2001'], 2, '--rate'),
            ([NETWORK, '--vrf', 'red'], 2, '--interface'), ([NETWORK], 1, 'ipam network add'),
            (['10.88.0.0/24'], 1, 'cannot send a probe'), (['10.55.0.0/24'], 1, 'no carrier'),
            (['10.88.0.0/24', '--interface', 'missing'], 1, 'does not exist')):
        complains(env.ipam('scan', *arguments, expect=None), code, text)
    check_equal(env.run(['ip', '-n', 'hosts', '-4', 'neigh']).stdout, '', 'requests that were sent')
    scan(env, NETWORK, '--vrf', 'red', '--interface', 'lan')
    check_equal(list(observed(client)), ['10.77.0.1', '10.77.0.2'], 'hosts in the VRF')


@test()
def scan_shows_progress_on_a_terminal(env):
    Lab(env).add_host(mac(2), '10.77.0.2/24')
    start_server(env)
    env.ipam('network', 'add', NETWORK)
    reader, writer = pty.openpty()
    output = b''
    with subprocess.Popen(['./ipam', 'scan', NETWORK, '--rate', '2000'], cwd=env.directory,
                          env=env.variables, stdin=writer, stdout=writer, stderr=writer):
        os.close(writer)
        with contextlib.suppress(OSError):  # Linux reports the end of the output as EIO.
            while chunk := os.read(reader, 4096):
                output += chunk
    os.close(reader)
    check(b'pass 2 of 2, 253 of 253 addresses, 1 answered\r\x1b[KFound 2 hosts' in output, output)


@test()
def tutorial_records_an_existing_network(env):
    lab = Lab(env, '192.168.1.10/24')
    for last in (1, 20, 30):
        lab.add_host(mac(last), f'192.168.1.{last}/24')
    with_ipam_in_the_path(env)
    commands, expected = re.search(r'```shell\n(.*?)```.*?```text\n(.*?)```',
                                   read_document('docs/tutorial.md'), re.S).groups()
    says(env.run(['bash', '-e', '-c', commands]), expected)
    allocations = json.loads(env.ipam('list', '--output', 'json').stdout)
    check_equal({row['ip']: row['mac'] for row in allocations},
                {'192.168.1.10': OWN_MAC, '192.168.1.20': mac(20), '192.168.1.30': mac(30)},
                'allocations')
