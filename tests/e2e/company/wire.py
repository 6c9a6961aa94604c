"""The scanner's network interface: a TAP device on which the hosts of the model answer probes."""
import fcntl
import os
import pathlib
import socket
import struct

from company.layout import LAB, NETWORKS, OFFICE, OFFICE_6
from harness import Skip, check_equal
from harness.programs import need, need_root

SCANNER_MAC = '02:00:00:00:00:02'
TUNSETIFF, IFF_TAP, IFF_NO_PI = 0x400454ca, 0x0002, 0x1000
ARP, IPV4, IPV6 = b'\x08\x06', b'\x08\x00', b'\x86\xdd'
ECHO_REQUEST, ECHO_REQUEST_6, ECHO_REPLY_6, SOLICITATION, ADVERTISEMENT = 8, 128, 129, 135, 136


def mac_bytes(mac):
    return bytes.fromhex(mac.replace(':', ''))


def icmp(kind, body, pseudo_header=b''):
    summed = pseudo_header + bytes((kind, 0)) + body + bytes(len(body) % 2)
    return struct.pack('!BxH', kind, -int.from_bytes(summed, 'big') % 0xffff) + body


def icmpv6(host, destination, kind, body):
    addresses = socket.inet_pton(socket.AF_INET6, host.ip) + destination
    size, protocol = 4 + len(body), socket.IPPROTO_ICMPV6
    return (struct.pack('!IHBB', 6 << 28, size, protocol, 255) + addresses
            + icmp(kind, body, addresses + struct.pack('!II', size, protocol)))


class Wire:
    def __init__(self, env, world):
        need_root()
        self.world, ip = world, need('ip')
        check_equal(env.run([ip, '-4', 'route']).stdout, '', 'routes in the namespace')
        try:
            self.tap = open('/dev/net/tun', 'r+b', buffering=0)
        except OSError as error:
            raise Skip(f'it needs /dev/net/tun: {error}') from None
        env.closers.append(self.tap.close)
        fcntl.ioctl(self.tap, TUNSETIFF, struct.pack('16sH22x', b'lan', IFF_TAP | IFF_NO_PI))
        os.set_blocking(self.tap.fileno(), False)
        for name, value in (('ipv4/ping_group_range', '0 0'), ('ipv6/conf/lan/accept_dad', '0')):
            pathlib.Path('/proc/sys/net', name).write_text(value, encoding='ascii')
        commands = [f'link set lan address {SCANNER_MAC} up']
        commands += [f'address add {network.address(2)}/{network.prefix.prefixlen} dev lan'
                     for network in NETWORKS if network.is_attached]
        for gateway in (OFFICE.address(1), OFFICE_6.address(1)):
            commands += [f'neighbor add {gateway} lladdr {world.running[gateway][0].mac} dev lan',
                         f'route add default via {gateway}']
        for command in commands:
            env.run([ip, *command.split()])

    def serve(self, scanner):
        """Answers whenever simulated_time.c asks on this socket, until the scanner has ended."""
        protocols = {ARP: self.answer_arp, IPV4: self.answer_ipv4, IPV6: self.answer_ipv6}
        while scanner.recv(1):
            while frame := self.tap.read(2048):
                sender, protocol = frame[6:12], frame[12:14]
                for host, packet in protocols[protocol](frame[14:]):
                    self.tap.write(sender + mac_bytes(host.mac) + protocol + packet)
            scanner.send(b'.')

    def hosts_at(self, ip):
        return [host for host in self.world.running.get(ip, ()) if host.role != 'scanner'
                and host.network.site not in self.world.unreachable_sites]

    def answer_arp(self, packet):
        sender, target = packet[8:18], packet[24:28]
        ip = socket.inet_ntoa(target)
        proxies = self.hosts_at(LAB.address(1)) if ip in LAB.static_addresses else []
        for host in self.hosts_at(ip) + proxies:
            yield host, packet[:6] + b'\0\2' + mac_bytes(host.mac) + target + sender

    def answer_ipv4(self, packet):
        if (packet[9], packet[20]) != (socket.IPPROTO_ICMP, ECHO_REQUEST):
            return
        sender, target = packet[12:16], packet[16:20]
        for host in self.hosts_at(socket.inet_ntoa(target)):
            if host.answers_ping:
                yield host, packet[:12] + target + sender + icmp(0, packet[24:])

    def answer_ipv6(self, packet):
        sender, kind = packet[8:24], packet[40] if packet[6] == socket.IPPROTO_ICMPV6 else None
        if kind == SOLICITATION:
            target = packet[48:64]
            for host in self.hosts_at(socket.inet_ntop(socket.AF_INET6, target)):
                # The flags are Solicited and Override, and the option is the target's MAC address.
                body = b'\x60\0\0\0' + target + b'\2\1' + mac_bytes(host.mac)
                yield host, icmpv6(host, sender, ADVERTISEMENT, body)
        elif kind == ECHO_REQUEST_6:
            ips = [socket.inet_ntop(socket.AF_INET6, packet[24:40])]
            if ips == ['ff02::1']:
                ips = [ip for ip, at in self.world.running.items() if at[0].network is OFFICE_6]
            for host in (host for ip in ips for host in self.hosts_at(ip) if host.answers_ping):
                yield host, icmpv6(host, sender, ECHO_REPLY_6, packet[44:])
