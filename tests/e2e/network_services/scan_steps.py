"""Runs scans, also behind a router, and reads what they have observed."""
import contextlib
import os
import pty
import secrets
import subprocess

from harness import wait_until
from harness.documents import read_document
from harness.files import write
from harness.programs import need
from harness.sample_data import hex_mac
from harness.servers import start_server
from network_services.scan_lab import Lab

NETWORK = '10.77.0.0/24'
ROUTER = '10.77.0.254'
FAR, FAR_IPV6 = '10.78.0.0/27', 'fd00:1::/64'
# Host 2 ignores ping, and the MAC address of host 4 consists of printable characters.
HOSTS = {2: hex_mac(2), 3: hex_mac(3), 4: '42:43:44:45:46:47'}


def scan(env, *arguments, expect=0):
    return env.ipam('scan', *arguments, '--rate', '2000', expect=expect)


def scan_on_terminal(env, *arguments):
    reader, writer = pty.openpty()
    output = b''
    with subprocess.Popen(['./ipam', 'scan', *arguments, '--rate', '2000'], cwd=env.directory,
                          env=env.variables, stdin=writer, stdout=writer, stderr=writer):
        os.close(writer)
        with contextlib.suppress(OSError):  # Linux reports the end of the output as EIO.
            while chunk := os.read(reader, 4096):
                output += chunk
    os.close(reader)
    return output


def observed(client, network='net-1', field='status'):
    rows = client.get(f'/networks/{network}/observations').json()
    return {row['ip']: row.get(field) or None for row in rows}


def next_free(client, network='net-1'):
    return client.post('/allocations', {'network_id': network}).json()['ip']


class RoutedLab(Lab):
    """Adds a router with an SNMP agent, the hosts behind it, and a server with their networks."""

    def __init__(self, env, version):
        super().__init__(env)
        self.add_namespace('router')
        self.add_host(hex_mac(254), f'{ROUTER}/24', 'fd00::fe/64', namespace='router')
        self.ip('address add fd00::1/64 dev lan', f'route add {FAR} via {ROUTER}',
                f'route add {FAR_IPV6} via fd00::fe')
        self.ip('link add far up type bridge', 'address add 10.78.0.1/27 dev far',
                'address add fd00:1::1/64 dev far', namespace='router')
        for family in ('ipv4', 'ipv6'):
            self.sysctl('conf/all/forwarding', 1, 'router', family)
        for n, address in HOSTS.items():
            self.add_namespace(f'h{n}')
            self.ip(f'link add far{n} type veth peer name eth0 address {address} netns h{n}',
                    f'link set far{n} master far up', namespace='router')
            self.ip('link set eth0 up', f'address add 10.78.0.{n}/27 dev eth0',
                    f'address add fd00:1::{n}/64 dev eth0', 'route add default via 10.78.0.1',
                    'route add ::/0 via fd00:1::1', namespace=f'h{n}')
        self.sysctl('icmp_echo_ignore_all', 1, 'h2')
        self.sysctl('icmp/echo_ignore_all', 1, 'h2', 'ipv6')
        self.start_agent(version)
        _, self.client = start_server(env)
        self.client.post('/networks', {'cidr': FAR, 'gateway': '10.78.0.1'})
        self.client.post('/networks', {'cidr': FAR_IPV6})

    def start_agent(self, version):
        env = self.env
        self.secret = secret = secrets.token_hex(12)
        env.variables.update(SNMPCONFPATH=env.directory, SNMP_PERSISTENT_DIR=env.path('snmp'))
        write(env, 'agent.conf', f'rocommunity {secret}\nrouser ipam priv\n'
                                 f'createUser ipam SHA-256 {secret} AES {secret}\n')
        example = read_document('examples/discovery/snmp.conf').replace('SECRET', secret)
        write(env, 'snmp.conf',
              example if version == '3' else f'defVersion 2c\ndefCommunity {secret}\n')
        agent = env.start('snmpd', ['ip', 'netns', 'exec', 'router', need('snmpd'), '-f', '-Lo',
                                    '-C', '-c', 'agent.conf', '-I', '-smux', 'udp:161,udp6:161'])
        wait_until('the agent runs', lambda: 'NET-SNMP version' in agent.log())


def replace_walker(env, script):
    """Puts a shell script in the place of snmpbulkwalk."""
    write(env, 'snmpbulkwalk', f'#!/bin/sh\n{script}\n')
    os.chmod(env.path('snmpbulkwalk'), 0o755)
    env.variables['PATH'] = f'{env.directory}:{env.variables["PATH"]}'
