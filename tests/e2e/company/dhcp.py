"""The DHCP pools, their changing clients, and the lease files in Kea's format."""
import itertools

from company.layout import (BRANCH, CLASSROOM, DAY, GUESTS, OFFICE, WIFI, WIFI_6, is_working_day,
                            unix_time)
from company.world import Host, World

RESERVED_LEASE_HOURS = DAY
HEADERS = {
    4: 'address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state',
    6: 'address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,'
       'fqdn_fwd,fqdn_rev,hostname,hwaddr,state'}
ROWS = {4: '{ip},{mac},,{seconds},{end},1,0,0,{name},0',
        6: '{ip},00:03:00:01:{mac},{seconds},{end},1,{seconds},0,1,128,0,0,{name},{mac},0'}


class Pool:
    """`demand` returns the number of leases that are wanted now. `turnover` is the share of the
    clients that leave between two rounds. Each new client has a new random MAC address."""

    def __init__(self, world, network, lease_hours, turnover, demand):
        self.world, self.network = world, network
        self.lease_hours, self.turnover, self.demand = lease_hours, turnover, demand
        self.leases = {}  # The client of each address, and the end of its lease.
        self.addresses = map(network.address, itertools.cycle(network.pool))

    def pass_time(self, hours):
        world = self.world
        for ip, (client, _) in self.leases.items():
            if client not in world.running.get(ip, ()):
                continue
            hours_ago = 0
            if world.random.random() < self.turnover and not client.is_in_incident:
                hours_ago = world.random.randrange(hours)
                world.unplug(client, hours_ago)
            self.leases[ip] = client, world.now - hours_ago + self.lease_hours
        self.leases = {ip: lease for ip, lease in self.leases.items() if lease[1] > world.now}
        for _ in range(min(self.demand(), len(self.network.pool)) - len(self.leases)):
            ip = next(ip for ip in self.addresses if ip not in self.leases)
            client = Host(self.network, ip, world.new_mac(), world.random.random() < 0.5, 'client')
            self.leases[ip] = world.plug_in(client), world.now + self.lease_hours


def renew_reserved_leases(world: World) -> None:
    """A lease outlasts its host, and the next host gets none until it has ended."""
    leases = {ip: lease for ip, lease in world.reserved_leases.items() if lease[1] > world.now}
    for ip, host in world.records.items():
        is_free = ip not in leases or leases[ip][0] is host
        if host.uses_dhcp and is_free and host in world.running.get(ip, ()):
            leases[ip] = host, world.now + RESERVED_LEASE_HOURS
    world.reserved_leases = leases


def create_pools(world):
    def between(low, high):
        return lambda: world.random.randint(low, high)

    def guests():
        """A conference exhausts the pool for five days of each quarter."""
        return 30 if 20 <= world.now // DAY % 90 < 25 else world.random.randint(3, 10)

    return [Pool(world, OFFICE, 2, 0.5, between(12, 18)),
            Pool(world, WIFI, 1, 0.95, between(34, 40)),
            Pool(world, WIFI_6, 1, 0.9, between(4, 8)),
            Pool(world, GUESTS, 1, 0.9, guests),
            Pool(world, CLASSROOM, 1, 1, lambda: 10 if is_working_day(world.now // DAY) else 1),
            Pool(world, BRANCH, 8, 0.2, between(6, 12))]


def lease_file(world, pools, version):
    groups = [(world.reserved_leases, RESERVED_LEASE_HOURS),
              *((pool.leases, pool.lease_hours) for pool in pools)]
    rows = [ROWS[version].format(ip=ip, mac=client.mac, seconds=hours * 3600, end=unix_time(end),
                                 name='client-' + client.mac.replace(':', ''))
            for leases, hours in groups for ip, (client, end) in leases.items()
            if client.network.prefix.version == version
            and client.network.site not in world.unreachable_sites]
    return '\n'.join([HEADERS[version], *rows, ''])
