"""A bridge with real DHCP servers and a real client, and the address plan that they serve.

The caller must be root in network and mount namespaces of its own, with an empty /run.
"""
import json
import os
import re
import socket

from harness import wait_until
from harness.programs import need_programs, need_root
from harness.sample_data import mac
from harness.servers import start_server

KEA_SOCKET = '/run/kea/kea4-ctrl-socket'
NETWORK, NETWORK6 = '10.77.0.0/24', '2001:db8:77::/64'


def need_lab_programs(env, *names):
    need_root()
    need_programs(env, *names, 'busybox')


def kea_command(name):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(20)
        connection.connect(KEA_SOCKET)
        connection.sendall(json.dumps({'command': name}).encode())
        return json.loads(connection.makefile('rb').read())


class Lab:
    """The bridge `lan` has the address 10.77.0.1/24. The DHCP server's file is `self.file`.
    For kea-dhcp6, the bridge also has the first address of NETWORK6."""

    def __init__(self, env, program):
        need_lab_programs(env, program)
        self.env, self.file = env, env.path('generated')
        self.family = 6 if program == 'kea-dhcp6' else 4
        # dnsmasq drops its root privileges, so other users need access to the directory.
        os.chmod(env.directory, 0o755)
        os.makedirs('/run/kea', 0o750)
        for name in ('PIDFILE', 'LOCKFILE', 'CONTROL_SOCKET'):
            env.variables[f'KEA_{name}_DIR'] = '/run/kea'
        for command in ('link add lan type bridge', 'link set lan address 02:00:00:00:ff:01 up',
                        'address add 10.77.0.1/24 dev lan', 'netns add client',
                        'link add port type veth peer name eth0 netns client',
                        'link set port master lan up', '-n client link set eth0 up'):
            env.run(['ip', *command.split()])
        self.write('bound.sh', '#!/bin/sh\n[ "$1" != bound ] || echo "$ip ${router:--}"\n')
        os.chmod(env.path('bound.sh'), 0o755)
        # Kea opens no socket on a bridge without a carrier.
        wait_until('the bridge has a carrier',
                   lambda: 'state UP' in env.run(['ip', 'link', 'show', 'lan']).stdout)
        if self.family == 6:
            env.run(['ip', 'address', 'add', NETWORK6.replace('::', '::1'), 'dev', 'lan', 'nodad'])
            self.wait_for_link_local('lan')
            self.wait_for_link_local('eth0', 'client')

    def wait_for_link_local(self, interface, namespace=''):
        command = ['ip', *(['-n', namespace] if namespace else []), '-6', 'address', 'show',
                   interface, 'scope', 'link', '-tentative']
        wait_until(f'{interface} has a link-local address', lambda: self.env.run(command).stdout)

    def lease6(self, mac, *options, namespace='client'):
        """Returns what ISC's client gets. Its DUID is derived from the MAC address."""
        env = self.env
        need_programs(env, 'dhclient')
        env.run(['ip', '-n', namespace, 'link', 'set', 'eth0', 'address', mac])
        for where in env.run(['ip', 'netns', 'list']).stdout.splitlines():
            env.run(['ip', '-n', where.split()[0], 'neighbor', 'flush', 'all'])
        env.run(['ip', 'neighbor', 'flush', 'all'])
        for name in 'client.leases', 'bound6':
            self.write(name, '')
        self.write('client.conf', 'option dhcp6.boot code 59 = text; also request dhcp6.boot;')
        self.write('bound6.sh', f'#!/bin/sh\ncd {env.directory}\n'
                   '[ "$reason" = PREINIT6 ] || { env > got; mv got bound6; }\n')
        os.chmod(env.path('bound6.sh'), 0o755)
        client = env.start('client', [
            'ip', 'netns', 'exec', namespace, 'dhclient', '-6', '-d', '-D', 'LL', '--no-pid',
            '-cf', env.path('client.conf'), '-sf', env.path('bound6.sh'),
            '-lf', env.path('client.leases'), *options, 'eth0'])
        found = wait_until('the client has a response', lambda: self.read('bound6'))
        client.kill()
        return dict(re.findall(r'^new_(\w+)=(.*)', found, re.M))

    def address6(self, mac, **options):
        return self.lease6(mac, **options)['ip6_address']

    def write(self, name, text):
        with open(self.env.path(name), 'w', encoding='utf-8') as file:
            file.write(text)

    def read(self, name):
        with open(self.env.path(name), encoding='utf-8') as file:
            return file.read()

    def lease(self, mac, attempts=5, options=()):
        """Returns the address and the router that a client with this MAC address gets, or ''."""
        self.env.run(['ip', '-n', 'client', 'link', 'set', 'eth0', 'address', mac])
        return self.env.run(['ip', 'netns', 'exec', 'client', 'busybox', 'udhcpc', '-i', 'eth0',
                             '-f', '-q', '-n', '-t', str(attempts), '-T', '1', *options,
                             '-s', self.env.path('bound.sh')], expect=None).stdout.strip()

    def address(self, mac, attempts=5):
        return self.lease(mac, attempts).partition(' ')[0]

    def configure_kea(self, interface='lan'):
        """Writes Kea's configuration. Like start_dnsmasq(), it returns the arguments for the
        matching sync command."""
        settings = json.dumps({'Dhcp4': {
            'interfaces-config': {'interfaces': [interface]},
            'control-socket': {'socket-type': 'unix', 'socket-name': KEA_SOCKET},
            'lease-database': {'type': 'memfile', 'persist': False}, 'subnet4': 'INCLUDE'}})
        self.write('kea.conf', settings.replace('"INCLUDE"', f'<?include "{self.file}"?>'))
        return ['dhcp', 'sync', 'kea', '--file', self.file, '--dhcp-config', 'kea.conf']

    def start_kea(self):
        kea = self.env.start('kea', ['kea-dhcp4', '-c', self.env.path('kea.conf')])
        wait_until('Kea has started', lambda: kea_command('status-get'))
        return kea

    def start_dnsmasq(self, pool, *options):
        dnsmasq = self.env.start('dnsmasq', [
            'dnsmasq', '-k', '-C', '/dev/null', '--port=0', '--interface=lan', '--no-ping',
            '--log-facility=-', '--pid-file=', f'--dhcp-leasefile={self.env.path("leases")}',
            f'--dhcp-range={pool},1h', f'--dhcp-hostsfile={self.file}', *options])
        wait_until('dnsmasq has started', lambda: f'read {self.file}' in dnsmasq.log())
        return ['dhcp', 'sync', 'dnsmasq', '--file', self.file,
                '--reload', f'kill -HUP {dnsmasq.popen.pid}']


def start_plan(env, *options):
    """Starts a server with a network whose pool has one free address, 10.77.0.101."""
    server, client = start_server(env, *options)
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    env.ipam('network', 'add', NETWORK, '--gateway', '10.77.0.1', '-t', 'dhcp')
    env.ipam('reservation', 'add', NETWORK, '10.77.0.100', '10.77.0.101', '-t', 'dhcp')
    env.ipam('allocate', '-c', NETWORK, '--ip', '10.77.0.100', '--force')
    return server, client


def add_host(client, number, **fields):
    return client.post('/allocations', {'cidr': NETWORK, 'ip': f'10.77.0.{number}',
                                        'mac': mac(number), **fields}).json()['id']


def duid(number):
    """Returns the DUID of the client that Lab.lease6() starts with mac(number)."""
    return '00:03:00:01:' + mac(number)
