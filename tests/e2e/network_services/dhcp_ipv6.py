"""Tests DHCPv6 with Kea, and with ISC's client and relay."""
import json
import re
from pathlib import Path

from harness import ROOT, check, check_equal, check_has, test, wait_until
from harness.commands import complains
from harness.dhcp_lab import NETWORK6, Lab, duid, need_lab_programs
from harness.documents import read_document
from harness.guides import with_ipam_in_the_path
from harness.kea_pair import Kea, exchange
from harness.sample_data import mac
from harness.servers import local_url, start_server

CONFIGURATION, SOCKET = '/etc/kea/kea-dhcp6.conf', '/run/kea/kea6-ctrl-socket'
REMOTE = '2001:db8:78::/64'


def ip(host):
    return f'2001:db8:77::{host}'


def start_lab(env):
    lab = Lab(env, 'kea-dhcp6')
    server, client = start_server(env)
    env.variables['IPAM_SERVER'] = local_url(client.port)
    return lab, server


def start_packaged_kea(env, lab, subnet):
    """Starts the installed Kea with Debian's paths, and returns its configuration."""
    env.run(['mount', '-t', 'tmpfs', 'tmpfs', '/etc/kea'])
    env.closers.append(lambda: env.run(['umount', '--lazy', '/etc/kea']))
    with_ipam_in_the_path(env)
    env.variables['KEA_DHCP_DATA_DIR'] = env.directory
    text = json.dumps({'Dhcp6': {
        'interfaces-config': {'interfaces': ['lan']},
        'control-socket': {'socket-type': 'unix', 'socket-name': SOCKET},
        'server-id': {'type': 'LL', 'persist': False},
        'lease-database': {'type': 'memfile', 'name': env.path('leases6.csv')},
        'option-data': [{'name': 'dns-servers', 'data': '2001:db8::53'}],
        'subnet6': [{'id': 7, 'subnet': NETWORK6, 'interface': 'lan', **subnet}]}})
    lab.write(CONFIGURATION, text)
    env.start('kea', ['kea-dhcp6', '-c', CONFIGURATION])
    wait_until('Kea has started', lambda: exchange(SOCKET, b'{"command": "status-get"}'))
    return text


def blocks_in(document, heading):
    section = read_document(document).partition(heading + '\n')[2].partition('\n#')[0]
    return re.findall(r'```\w+\n(.*?)```', section, re.S)


def start_relay(env, lab):
    need_lab_programs(env, 'dhcrelay')
    for command in ('netns add remote', 'link add far type veth peer name eth0 netns remote',
                    'address add 2001:db8:78::1/64 dev far nodad', 'link set far up',
                    '-n remote link set eth0 up',
                    '-n kea1 route add 2001:db8:77::/64 dev lan'):
        env.run(['ip', *command.split()])
    lab.wait_for_link_local('far')
    lab.wait_for_link_local('eth0', 'remote')
    env.start('relay', ['dhcrelay', '-6', '-d', '--no-pid', '-l', 'far', '-u', 'ff02::1:2%lan'])


def check_service(env, version):
    lab, _ = start_lab(env)
    env.ipam('network', 'add', '2001:db8::/32', '--metadata',
             'dhcp.dns=2001:db8::53,dhcp.lease=600,dhcp.option.59=tftp://[2001:db8::5]/a,b')
    env.ipam('network', 'add', NETWORK6, '-t', 'dhcp', '--gateway', ip(1), '--quarantine', '1d')
    env.ipam('network', 'add', REMOTE, '-t', 'dhcp')
    env.ipam('reservation', 'add', f'{ip(1)}-{ip(5)}', '-t', 'dhcp')
    for host in 2, 3, 4:
        env.ipam('allocate', NETWORK6, '--ip', ip(host), '--force')
    env.ipam('release', ip(3))
    env.ipam('network', 'edit', NETWORK6, '--quarantine', '0')
    env.ipam('move', ip(4), '--to', ip(44))
    env.ipam('allocate', NETWORK6, '--ip', ip(10), '--metadata', f'duid={duid(10).upper()}')
    env.ipam('allocate', REMOTE, '--ip', '2001:db8:78::12', '--metadata', f'duid={duid(12)}')
    kea = Kea(lab, version, global_settings={'renew-timer': 1000, 'rebind-timer': 2000})
    kea.sync_once()
    kea.start()
    got = lab.lease6(mac(10))
    check_equal([got[name] for name in ('ip6_address', 'dhcp6_name_servers', 'dhcp6_boot',
                                        'max_life', 'renew')],
                [ip(10), '2001:db8::53', 'tftp://[2001:db8::5]/a,b', '600', '187'], 'the host')
    check_equal(lab.address6(mac(20)), ip(5), 'the only address of the pool that is not in use')

    env.ipam('allocate', NETWORK6, '--ip', ip(11), '--mac', mac(11))
    done = kea.sync_once('--reload-interval', '0', '--metrics-file', 'metrics')
    check_has(done.stdout, 'without a reload' if version == 3 else 'and reloaded')
    check_has(lab.read('metrics'), 'ipam_dhcp6_in_sync 1', 'ipam_dhcp6_hosts 3')
    check_equal(lab.address6(mac(11)), ip(11), 'the host with a MAC address')
    check_has(kea.sync_once().stdout, 'is up to date')

    start_relay(env, lab)
    check_equal(lab.address6(mac(12), namespace='remote'), '2001:db8:78::12', 'the relayed host')
    check_equal(lab.lease6(mac(13), '-S', namespace='remote')['dhcp6_name_servers'],
                '2001:db8::53', 'the option of a subnet without a pool')

    for number in range(30, 45):
        env.ipam('allocate', REMOTE, '--metadata', f'duid={duid(number)}', '-t', 'batch')
    kea.sync_once('--reload-interval', '0')
    env.ipam('release', '--where', 'tag=batch', '--yes')
    complains(kea.sync_once(expect=1), 1, '15 of 18')


@test()
def dhcp_kea2_serves_ipv6(env):
    check_service(env, 2)


@test()
def dhcp_kea3_serves_ipv6(env):
    check_service(env, 3)


@test()
def dhcp_takeover_of_ipv6_keeps_all_addresses(env):
    lab, _ = start_lab(env)
    several = {'duid': duid(12), 'ip-addresses': [ip(12), ip(13)]}
    text = start_packaged_kea(env, lab, {
        'valid-lifetime': 4000, 'pools': [{'pool': '2001:db8:77:0:1::/80'}],
        'pd-pools': [{'prefix': '2001:db8:8::', 'prefix-len': 48, 'delegated-len': 56}],
        'reservations': [{'duid': duid(10), 'ip-addresses': [ip(10)], 'hostname': 'camera'},
                         {'hw-address': mac(11), 'ip-addresses': [ip('0011')]}, several]})
    clients = {number: lab.address6(mac(number)) for number in (10, 11, 20)}
    check_has(env.ipam('import', CONFIGURATION).stdout,
              'add a network for them and reserve this range')
    head, _, subnets = text.removesuffix('}}').partition('"subnet6": ')
    lab.write(CONFIGURATION, head + '"subnet6": <?include "/etc/kea/ipam6.json"?>}}')
    lab.write('/etc/kea/ipam6.json', subnets)
    copy, dry_run = blocks_in('docs/connect/takeover.md', '#### DHCPv6')[0].splitlines()
    env.run(['sh', '-ec', copy])
    stopped = [line for line in env.run(['sh', '-ec', dry_run]).stdout.splitlines()
               if line.startswith('!')]
    check(len(stopped) == 1 and ip(13) in stopped[0], f'the differences are {stopped}')
    once = ['sh', '-ec', dry_run.replace('--dry-run', '--once')]
    env.run(once, expect=1)

    env.ipam('release', ip(13))
    for name in 'ipam6', 'base6':
        lab.write(f'/etc/kea/{name}.json', subnets.replace(f', "{ip(13)}"', ''))
    env.run(once)
    check_has(lab.read('/etc/kea/ipam6.json'), '"pd-pools"', '"id": 7')
    check_equal({number: lab.address6(mac(number)) for number in clients}, clients, 'the addresses')
    check_has(env.run(once).stdout, 'is up to date')


@test()
def dhcp_guide_serves_ipv6(env):
    lab, _ = start_lab(env)
    text = start_packaged_kea(env, lab, {})
    plan, include, sync, delegation = (
        block.replace('2001:db8:1::', ip(''))
        for block in blocks_in('docs/connect/dhcp.md', '## Serve IPv6'))
    env.run(['sh', '-ec', plan])
    lab.write(CONFIGURATION, text.partition('"subnet6"')[0] + include + '}}')
    lab.write('/etc/kea/ipam6.json', '[]')
    env.run(['sh', '-ec', sync.strip() + ' --once'])
    check_equal(lab.address6(mac(10)), ip(10), 'the address of the camera')

    env.run(['sh', '-ec', delegation])
    carve = ('network', 'carve', '2001:db8:8::/48', '-p', '56')
    env.ipam(*carve, expect=1)
    env.ipam('reservation', 'delete', '--where', 'within=2001:db8:8::/48', '--yes')
    env.ipam(*carve)


@test()
def dhcp_script_gives_a_host_several_ipv6_addresses(env):
    lab, server = start_lab(env)
    need_lab_programs(env, 'jq', 'socat')
    script = Path(ROOT, 'examples/dns-dhcp/kea6-hosts.sh')
    text = start_packaged_kea(env, lab, {'reservations': []})
    lab.write(CONFIGURATION, text.replace(
        '"reservations": []', re.search(r'"reservations": <.*>', script.read_text())[0]))
    env.ipam('network', 'add', NETWORK6)
    for host in 11, 21:
        env.ipam('allocate', NETWORK6, '--ip', ip(host), '--mac', mac(11))
    env.ipam('allocate', NETWORK6, '-H', 'static')
    env.run([script, NETWORK6])
    before = lab.read('/etc/kea/hosts6.json')
    check_equal([host['ip-addresses'] for host in json.loads(before)], [[ip(11), ip(21)]], 'hosts')
    check_equal(lab.address6(mac(11)), ip(11), 'the first address')

    server.kill()
    check(env.run([script, NETWORK6], expect=None).returncode != 0, 'the outage is ignored')
    check_equal(lab.read('/etc/kea/hosts6.json'), before, 'the hosts while ipam is down')
