"""The truth: which hosts run, which are recorded, and what is wrong. It knows nothing of ipam."""
import dataclasses
import heapq
import itertools
import random

from company.layout import NETWORKS, Network


@dataclasses.dataclass(eq=False)
class Host:
    network: Network
    ip: str
    mac: str
    answers_ping: bool = True
    # A 'server' stays and a 'job' is short-lived, and both should be recorded. The other roles are
    # 'gateway', 'scanner', a DHCP 'client' and a 'temporary' IPv6 address.
    role: str = 'server'
    allocation: str = ''
    uses_dhcp: bool = False  # A recorded host gets its address from a DHCP reservation.
    is_in_incident: bool = False  # Ordinary life leaves such a host alone.


class World:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.now = 0
        self.running = {}  # The hosts at each address that is in use.
        self.records = {}  # The host for which each address is allocated.
        self.departed = {}  # The last host that left each address, and when it did.
        self.reserved_leases = {}  # The host and the end of each lease outside the pools.
        self.unreachable_sites = set()
        self.agenda, self.order = [], itertools.count()
        for network in NETWORKS:
            self.plug_in(Host(network, network.address(1), self.new_mac(), role='gateway'))

    def new_mac(self):
        return '02:' + self.random.randbytes(5).hex(':')

    def plug_in(self, host):
        self.running.setdefault(host.ip, []).append(host)
        return host

    def unplug(self, host, hours_ago=0):
        self.running[host.ip].remove(host)
        if not self.running[host.ip]:
            del self.running[host.ip]
        self.departed[host.ip] = host, self.now - hours_ago

    def hosts(self, network, role):
        return [host for hosts in self.running.values() for host in hosts
                if host.network is network and host.role == role and not host.is_in_incident]

    def vacant(self, network):
        return [ip for ip in network.static_addresses
                if ip not in self.running and ip not in self.records]

    def after(self, hours, action, *arguments):
        heapq.heappush(self.agenda, (self.now + hours, next(self.order), action, arguments))

    def do_what_is_due(self):
        while self.agenda and self.agenda[0][0] <= self.now:
            _, _, action, arguments = heapq.heappop(self.agenda)
            action(*arguments)

    def problems(self):
        """Returns the network of each (kind, address) that an administrator wants to hear of."""
        found = {('dead', ip): host.network for ip, host in self.records.items()
                 if ip not in self.running}
        for ip, hosts in self.running.items():
            if len(hosts) > 1:
                network = hosts[0].network
                found['duplicate' if network.is_attached else 'routed duplicate', ip] = network
            elif ip not in self.records and hosts[0].role in ('server', 'job'):
                found['unrecorded', ip] = hosts[0].network
        return found

    def addresses_used_since(self, time):
        hosts = [*(hosts[0] for hosts in self.running.values()), *self.records.values(),
                 *(host for host, left in self.departed.values() if left >= time)]
        return {host.ip for host in hosts
                if host.role == 'client' or (host.network.is_scanned and host.role != 'temporary')}
