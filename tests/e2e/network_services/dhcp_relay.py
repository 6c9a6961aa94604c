"""DHCP clients behind a relay agent on the bridge of a Lab, which can all send at once."""
import dataclasses
import ipaddress
import itertools
import select
import socket
import struct

DISCOVER, OFFER, REQUEST, ACK, NAK = 1, 2, 3, 5, 6
RELAY = '10.77.0.1'
SOLICIT, ADVERTISE, REQUEST6, REBIND, RELAY_FORWARD = 1, 2, 3, 6, 12
CLIENT_ID, SERVER_ID, IA_NA, IA_ADDRESS, RELAYED = 1, 2, 3, 5, 9


@dataclasses.dataclass
class Client:
    mac: str
    link: str  # An address that selects the client's subnet (RFC 3011).
    reserved: str = ''
    address: str = ''


def options_in(packet):
    options, at = {}, 240
    while packet[at] != 255:
        options[packet[at]] = packet[at + 2:at + 2 + packet[at + 1]]
        at += 2 + packet[at + 1]
    return options


class Relay:
    def __init__(self, env, servers):
        self.servers, self.ids = servers, itertools.count(1)
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        env.closers.append(self.socket.close)
        self.socket.bind((RELAY, 67))

    def _send(self, xid, client, kind, options=()):
        packet = struct.pack('!4BI4x4s8x4s16s192xI', 1, 1, 6, 1, xid,
                             socket.inet_aton(client.address or '0.0.0.0'), socket.inet_aton(RELAY),
                             bytes.fromhex(client.mac.replace(':', '')), 0x63825363)
        for code, value in ((53, bytes([kind])), (118, socket.inet_aton(client.link)), *options):
            packet += bytes([code, len(value)]) + value
        for server in self.servers:
            self.socket.sendto(packet + b'\xff', (server, 67))

    def request(self, clients, seconds_max):
        """Lets each client renew its lease or request a new one. Yields each client that gets a
        response, with the leased address, which is '' for a DHCPNAK."""
        waiting = dict(zip(self.ids, clients))
        for xid, client in waiting.items():
            self._send(xid, client, REQUEST if client.address else DISCOVER)
        while waiting and select.select([self.socket], [], [], seconds_max)[0]:
            packet = self.socket.recv(2048)
            xid, options = int.from_bytes(packet[4:8], 'big'), options_in(packet)
            if xid not in waiting:
                continue
            if options[53][0] == OFFER:
                self._send(xid, waiting[xid], REQUEST, ((50, packet[16:20]), (54, options[54])))
            else:
                is_leased = options[53][0] == ACK
                yield waiting.pop(xid), socket.inet_ntoa(packet[16:20]) if is_leased else ''


def option6(code, value):
    return struct.pack('!2H', code, len(value)) + value


def options6_in(data, code):
    values = []
    while data:
        found, size = struct.unpack_from('!2H', data)
        values += [data[4:4 + size]] * (found == code)
        data = data[4 + size:]
    return values


class Relay6:
    """Does the same for DHCPv6. A client renews with REBIND, which needs no server's ID."""

    def __init__(self, env):
        self.ids = itertools.count(1)
        self.socket = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
        env.closers.append(self.socket.close)
        self.socket.bind(('::', 547))
        self.socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_LOOP, 0)

    def _send(self, xid, client, kind, address, more=b''):
        wanted = option6(IA_ADDRESS, ipaddress.ip_address(address).packed + bytes(8)) \
            if address else b''
        message = (bytes([kind]) + xid.to_bytes(3, 'big') + more
                   + option6(CLIENT_ID, bytes.fromhex('00030001' + client.mac.replace(':', '')))
                   + option6(IA_NA, struct.pack('!3I', 1, 0, 0) + wanted))
        addresses = (ipaddress.ip_address(one).packed for one in (client.link, 'fe80::1'))
        self.socket.sendto(
            bytes([RELAY_FORWARD, 0]) + b''.join(addresses) + option6(RELAYED, message),
            ('ff02::1:2', 547, 0, socket.if_nametoindex('lan')))

    def request(self, clients, seconds_max):
        waiting = dict(zip(self.ids, clients))
        for xid, client in waiting.items():
            self._send(xid, client, REBIND if client.address else SOLICIT, client.address)
        while waiting and select.select([self.socket], [], [], seconds_max)[0]:
            message, = options6_in(self.socket.recv(2048)[34:], RELAYED)
            xid, options = int.from_bytes(message[1:4], 'big'), message[4:]
            if xid not in waiting:
                continue
            # An address with the lifetime 0 is withdrawn.
            address = next((str(ipaddress.ip_address(one[:16]))
                            for group in options6_in(options, IA_NA)
                            for one in options6_in(group[12:], IA_ADDRESS) if any(one[20:24])), '')
            if message[0] == ADVERTISE and address:
                self._send(xid, waiting[xid], REQUEST6, address,
                           option6(SERVER_ID, *options6_in(options, SERVER_ID)))
            else:
                yield waiting.pop(xid), address
