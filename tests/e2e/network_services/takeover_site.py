"""A company's network before ipam, with real servers and clients (data/takeover).

The test's own namespace is the machine 10.77.0.2, which runs BIND and the DHCP server. Every other
host has a network namespace on the bridge `lan` or `branch`. A router joins them and relays DHCP.
"""
import itertools
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import ROOT, Environment, check, check_equal, wait_until
from harness.sample_data import mac
from harness.services import Machine

PRIMARY, SECONDARY = '10.77.0.2', '10.77.0.3'
ZONES = ('example.com', '10.in-addr.arpa')
SUBNETS = {'lan': '10.77.0', 'branch': '10.78.0'}
# The unit, the configuration and the lease file of each DHCP server.
DHCP_SERVERS = {
    'Kea': ('kea-dhcp4-server', '/etc/kea/kea-dhcp4.conf', '/var/lib/kea/kea-leases4.csv'),
    'dnsmasq': ('dnsmasq', '/etc/dnsmasq.conf', '/var/lib/misc/dnsmasq.leases'),
    'dhcpd': ('isc-dhcp-server', '/etc/dhcp/dhcpd.conf', '/var/lib/dhcp/dhcpd.leases')}
# The bridge of each DHCP client, and the number in its MAC address.
CLIENTS = {'printer': ('lan', 20), 'laptop': ('lan', 21), 'camera': ('lan', 22),
           'kiosk': ('lan', 23), 'phone': ('branch', 24), 'desk': ('lan', 30),
           'till': ('branch', 31)}
SCRIPTS = {
    # udhcpc passes the address and all options of a lease in the environment.
    '/usr/bin/on-lease': '[ "$1" = bound ] || exit 0\nenv\n'
                         'printf "address flush eth0\\naddress add $ip/24 dev eth0\\n" | ip -b -',
    # This starts dhcpd again whenever it is killed, but not after an error.
    '/usr/bin/run-dhcpd': "trap 'kill $!; wait; exit' TERM\ntouch /var/lib/dhcp/dhcpd.leases\n"
                          'while :; do dhcpd -4 -d --no-pid lan & echo $! > /run/dhcpd.pid\n'
                          'wait $!; [ $? != 1 ] || exit 1; done',
    '/usr/bin/systemctl': 'case "$*" in "reload dnsmasq") kill -HUP "$(cat /run/dnsmasq.pid)";;\n'
                          '"restart isc-dhcp-server") kill "$(cat /run/dhcpd.pid)";;\n'
                          '*) exit 1;; esac'}
DHCP_CLIENT = ('env -i PATH=/usr/sbin:/usr/bin busybox udhcpc -f -n -t 20 -T 1 -O mtu -O tftp '
               '-s /usr/bin/on-lease')
UNIT_COMMANDS = {'dnsmasq': '/usr/sbin/dnsmasq -k --log-facility=- -x /run/dnsmasq.pid',
                 'isc-dhcp-server': '/usr/bin/run-dhcpd'}

Lease = dict[str, str]
Record = tuple[str, str, str]  # The name, the type and the value.


def on(host: str, command: str) -> list[str]:
    return ['nsenter', f'--net=/run/netns/{host}', *command.split()]


class Site:
    """`leases` and `records` hold what the clients expect. A planned change must update them."""

    def __init__(self, env: Environment, server: str) -> None:
        self.env, self.server = env, server
        self.unit, self.configuration, self.lease_file = DHCP_SERVERS[server]
        self.machine = Machine(env, 'kea-dhcp4', 'dnsmasq', 'dhcpd', 'busybox', 'nsupdate',
                               starts_bind=False)
        self.visitors = itertools.count(100)
        self._install_files()
        self._connect_hosts()
        env.start('relay', on('router', 'dnsmasq -k -C /dev/null --port=0 --pid-file= '
                                        f'--log-facility=- --dhcp-relay=10.78.0.1,{PRIMARY}'))
        self.machine.start(self.unit)
        self.machine.start('ipam')
        primary = env.start('primary', 'named -4 -g -n 1 -u bind'.split())
        wait_until('BIND is running', lambda: ' running\n' in primary.log())
        self.leases = {name: self.lease(name) for name in CLIENTS}
        self.records = self.transfer(PRIMARY)
        self.register('desk')
        env.start('secondary', on('ns2', 'named -4 -g -n 1 -u bind -c /etc/bind/secondary.conf'))
        for name, option, value in (('camera', 'ntpsrv', '10.77.0.11'), ('till', 'mtu', '1400'),
                                    ('phone', 'tftp', 'files.example.com')):
            check_equal(self.leases[name].get(option), value, f'{option} of {name}')
        self.check_service('the start')

    def _install_files(self) -> None:
        data = Path(ROOT, 'tests/e2e/data/takeover')
        for file in filter(Path.is_file, data.rglob('*')):
            shutil.copyfile(file, '/etc' / file.relative_to(data))
        for path, script in SCRIPTS.items():
            Path(path).write_text(f'#!/bin/sh\n{script}\n')
            os.chmod(path, 0o755)
        for unit, command in UNIT_COMMANDS.items():
            Path(f'/usr/lib/systemd/system/{unit}.service').write_text(
                f'[Service]\nExecStart={command}\n')
        Path('/etc/bind/dhcp.key').write_text(self.env.run(['tsig-keygen', 'dhcp']).stdout)
        self.env.run(['rndc-confgen', '-a', '-u', 'bind'])

    def _connect_hosts(self) -> None:
        for bridge, number in (('lan', 2), ('branch', 4)):
            self.ip(f'link add {bridge} address {mac(number)} up type bridge')
        for name, number in (('router', 1), ('ns2', 3), ('mail', 10), ('files', 11), ('web', 12)):
            self.plug_in(name, 'lan', number)
            self.ip(f'-n {name} address add 10.77.0.{number}/24 dev eth0')
        self.ip(f'address add {PRIMARY}/24 dev lan', 'route add 10.78.0.0/24 via 10.77.0.1',
                'link add uplink up master branch type veth peer name eth1 netns router',
                '-n router address add 10.78.0.1/24 dev eth1', '-n router link set eth1 up')
        for name, (bridge, number) in CLIENTS.items():
            self.plug_in(name, bridge, number)
        for bridge in SUBNETS:
            self.plug_in(f'new-{bridge}', bridge, next(self.visitors))
        wait_until('the bridge has a carrier',
                   lambda: 'state UP' in self.env.run(['ip', 'link', 'show', 'lan']).stdout)

    def ip(self, *commands: str) -> None:
        for command in commands:
            self.env.run(['ip', *command.split()])

    def plug_in(self, host: str, bridge: str, number: int) -> None:
        self.ip(f'netns add {host}', f'link add to-{host} up master {bridge} type veth '
                f'peer name eth0 address {mac(number)} netns {host}', f'-n {host} link set eth0 up')

    def lease(self, host: str) -> Lease:
        """Returns the address and the options, except the echo of the client's identifier."""
        lines = self.env.run(on(host, f'{DHCP_CLIENT} -q')).stdout.splitlines()
        return dict(line.split('=', 1) for line in lines
                    if not line.startswith(('PATH=', 'PWD=', 'opt61=')))

    def nsupdate(self, *changes: str) -> None:
        """Changes the forward zone with the key that the company had before ipam."""
        script = '\n'.join((f'server {PRIMARY}', 'zone example.com', 'ttl 300', *changes, 'send\n'))
        Path(self.env.path('update')).write_text(script)
        self.env.run(['nsupdate', '-k', '/etc/bind/dhcp.key', 'update'])

    def register(self, host: str) -> None:
        """Publishes a client's name as a DHCP server does."""
        records = {(f'{host}.example.com.', 'A', self.leases[host]['ip']),
                   (f'{host}.example.com.', 'DHCID', 'AAAB' + 'A' * 43 + '=')}
        self.nsupdate(*('add ' + ' '.join(record) for record in records))
        self.records |= records

    def transfer(self, server: str) -> set[Record]:
        """Returns all records except the SOA and ipam's bookmark. The request for the primary
        comes from the secondary, so it also proves that transfers are still allowed."""
        command = f'dig @{server} +noall +answer ' + ' '.join(f'{zone} AXFR' for zone in ZONES)
        done = self.env.run(on('ns2', command) if server == PRIMARY else command.split(),
                            expect=None)
        rows = (line.split(None, 4) for line in done.stdout.splitlines()
                if line and not line.startswith((';', '_ipam')))
        return {(name, kind, value) for name, _, _, kind, value in rows if kind != 'SOA'}

    def check_service(self, step: str) -> None:
        """Checks every known client, a new client in each subnet, and both DNS servers."""
        newcomers = {f'new-{bridge}': subnet for bridge, subnet in SUBNETS.items()}
        for host in newcomers:
            self.ip(f'-n {host} link set eth0 address {mac(next(self.visitors))}')
        hosts = [*newcomers, *self.leases]
        with ThreadPoolExecutor(len(hosts)) as threads:
            leases = dict(zip(hosts, threads.map(self.lease, hosts)))
        for host, expected in self.leases.items():
            check_equal(leases[host], expected, f'lease of {host} after {step}')
        for host, subnet in newcomers.items():
            check(leases[host]['ip'].startswith(subnet), f'{host} after {step}: {leases[host]}')
        check_equal(len({lease['ip'] for lease in leases.values()}), len(hosts),
                    f'distinct addresses after {step}')
        for server in (PRIMARY, SECONDARY):
            def has_records() -> bool:
                if difference := self.transfer(server) ^ self.records:
                    raise ValueError(sorted(difference))
                return True
            wait_until(f'{server} has the expected records after {step}', has_records)
