"""Follows the DHCP guide's recipe for DHCPv6 host reservations, with Kea and a real client."""
import json
import re

from harness import check, check_equal, check_has, test, wait_until
from harness.dhcp_lab import Lab, need_lab_programs
from harness.documents import read_document
from harness.guides import with_ipam_in_the_path
from harness.kea_pair import exchange
from harness.sample_data import mac
from harness.servers import start_server

CONFIGURATION, SOCKET = '/etc/kea/kea-dhcp6.conf', '/run/kea/kea6-ctrl-socket'
SETTINGS = {'Dhcp6': {
    'interfaces-config': {'interfaces': ['lan']},
    'control-socket': {'socket-type': 'unix', 'socket-name': SOCKET},
    'server-id': {'type': 'LL', 'persist': False},
    'lease-database': {'type': 'memfile', 'persist': False},
    'subnet6': [{'id': 1, 'subnet': '2001:db8:1::/64', 'interface': 'lan', 'reservations': [],
                 'pools': [{'pool': '2001:db8:1::1000/128'}],
                 'pd-pools': [{'prefix': '2001:db8:8::', 'prefix-len': 48, 'delegated-len': 56}]}]}}


def address_of(lab, number):
    """Returns the address of a client whose DUID is derived from its MAC address."""
    env = lab.env
    env.run(['ip', '-n', 'client', 'link', 'set', 'eth0', 'address', mac(number)])
    env.run(['ip', 'neighbor', 'flush', 'dev', 'lan'])
    lab.write('client.leases', '')
    client = env.start('client', [
        'ip', 'netns', 'exec', 'client', 'dhclient', '-6', '-d', '-D', 'LL', '--no-pid',
        '-cf', '/dev/null', '-sf', '/bin/true', '-lf', env.path('client.leases'), 'eth0'])
    found = wait_until('the client has a lease',
                       lambda: re.search(r'iaaddr (\S+) ', lab.read('client.leases')))
    client.kill()
    return found[1]


@test()
def dhcp_guide_reserves_ipv6_addresses(env):
    lab = Lab(env, 'kea-dhcp6')
    need_lab_programs(env, 'dhclient', 'jq', 'socat')
    env.run(['mount', '-t', 'tmpfs', 'tmpfs', '/etc/kea'])
    env.closers.append(lambda: env.run(['umount', '--lazy', '/etc/kea']))
    for command in ('ip -6 address show lan', 'ip -n client -6 address show eth0'):
        wait_until(f'`{command}` has a link-local address',
                   lambda: env.run([*command.split(), '-tentative']).stdout)
    server, client = start_server(env)
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    with_ipam_in_the_path(env)
    section = read_document('docs/connect/dhcp.md').partition('## Reserve DHCPv6 addresses')[2]
    hosts, include, script, delegation = re.findall(r'```\w+\n(.*?)```', section, re.S)
    lab.write(CONFIGURATION, json.dumps(SETTINGS))
    env.start('kea', ['kea-dhcp6', '-c', CONFIGURATION])
    wait_until('Kea has started', lambda: exchange(SOCKET, b'{"command": "status-get"}'))

    env.run(['sh', '-ec', hosts])
    env.ipam('allocate', '2001:db8:1::/64', '--ip', '2001:db8:1::21', '--mac', mac(11))
    env.ipam('allocate', '2001:db8:1::/64', '-H', 'static')
    lab.write(CONFIGURATION, json.dumps(SETTINGS).replace('"reservations": []', include))
    env.run(['sh', '-c', script])
    check_equal([address_of(lab, 10), address_of(lab, 11)], ['2001:db8:1::10', '2001:db8:1::11'],
                'the addresses by DUID and by MAC address')
    env.ipam('release', '2001:db8:1::10')
    env.run(['sh', '-c', script])
    check_equal(address_of(lab, 10), '2001:db8:1::1000', 'the address of the released host')

    check_has(env.ipam('import', CONFIGURATION, '--on-conflict', 'skip').stdout,
              'add a network for them and reserve this range')
    env.run(['sh', '-ec', delegation])
    carve = ('network', 'carve', '2001:db8:8::/48', '-p', '56')
    env.ipam(*carve, expect=1)
    env.ipam('reservation', 'delete', '--where', 'within=2001:db8:8::/48', '--yes')
    env.ipam(*carve)

    before = lab.read('/etc/kea/hosts6.json')
    server.kill()
    check(env.run(['sh', '-c', script], expect=None).returncode != 0, 'the outage is ignored')
    check_equal(lab.read('/etc/kea/hosts6.json'), before, 'the hosts while ipam is down')
