"""The ordinary life of the company, in which nothing deserves a warning."""
from company.dhcp import create_pools, renew_reserved_leases
from company.layout import (BUILDS, DAILY, DAY, FINISHED, LAB, MIXED, MONTH, MONTHLY, NETWORKS,
                            OFFICE, OFFICE_6, SLOWING, WEB, WEB_6, WEEK, WEEKDAYS, is_working_day)
from company.wire import SCANNER_MAC
from company.world import Host

# These networks gain so many servers on a given day, until they are full.
GROWTH = {DAILY: lambda day: 1,
          WEEKDAYS: lambda day: int(is_working_day(day)),
          MONTHLY: lambda day: 8 * (day % 30 == 0),
          MIXED: lambda day: 8 * (day % 30 == 0) + (day % 9 == 0),
          SLOWING: lambda day: (16 if day <= 150 else 2) * (day % 30 == 0),
          FINISHED: lambda day: 15 * (day in (7, 8, 9)) + (day in (14, 22, 30))}
LEASE_HOURS = 2


def rounds(world, days):
    """Yields the times at which the company works and scans. A day has two, which are closer
    together than a router's memory lasts. Sometimes midnight lies between them."""
    for day in range(days):
        first = day * DAY + world.random.choice((10, 10, 10, 22))
        yield from (first, first + 3)


class Life:
    def __init__(self, world, team):
        self.world, self.team = world, team
        self.pools = create_pools(world)
        self.leased = []  # These hosts end before the next round, and let their leases expire.
        world.after(-1, self.found_company)
        world.after(2 * DAY, self.change_servers)
        world.after(world.random.randrange(8, 30) * DAY, self.lose_branch_router)

    def found_company(self):
        world = self.world
        self.team.enter_networks()
        for network in NETWORKS:
            if network.is_attached:
                scanner = Host(network, network.address(2), SCANNER_MAC, role='scanner')
                self.team.record(world.plug_in(scanner))
            for _ in range(network.servers):
                self.team.install(network)
        world.after(DAY - world.now % DAY, self.grow)

    def grow(self) -> None:
        world = self.world
        for network, count_on in GROWTH.items():
            for _ in range(min(count_on(world.now // DAY), len(world.vacant(network)))):
                self.team.install(network)
        world.after(DAY - world.now % DAY, self.grow)

    def change_servers(self) -> None:
        """Each week, two servers get new hardware and one gets a new address."""
        world, choose = self.world, self.world.random.choice
        for change, network in ((self.team.replace, choose((OFFICE, OFFICE_6))),
                                (self.team.replace, choose((WEB, BUILDS))),
                                (self.team.move, choose((OFFICE, WEB, WEB_6, BUILDS)))):
            change(choose(world.hosts(network, 'server')))
        world.after(WEEK + choose((-2, 2)), self.change_servers)

    def lose_branch_router(self):
        self.world.unreachable_sites.add('branch')
        self.world.after(WEEK, self.world.unreachable_sites.remove, 'branch')
        self.world.after(5 * MONTH, self.lose_branch_router)

    def pass_time(self, hours):
        world = self.world
        for host in self.leased:
            world.unplug(host, hours - LEASE_HOURS)
            del world.records[host.ip]
        self.leased.clear()
        # Jobs start both before and after others end, so some addresses are reused at once.
        for network in (*[BUILDS] * 4, world.random.choice((WEB, WEB_6, OFFICE, LAB))):
            world.after(-world.random.uniform(0, hours), self.start_job, network)
        world.do_what_is_due()
        for pool in self.pools:
            pool.pass_time(hours)
        renew_reserved_leases(world)
        self.change_temporary_addresses()

    def start_job(self, network):
        world = self.world
        if world.random.random() < 0.06:
            self.leased.append(self.team.install(network, 'job', ttl=LEASE_HOURS * 3600))
        else:
            host = self.team.install(network, 'job')
            world.after(world.random.choice((1, 3, 3, DAY, 2 * DAY)), self.team.retire, host)

    def change_temporary_addresses(self):
        world = self.world
        for host in world.hosts(OFFICE_6, 'temporary'):
            world.unplug(host)
        for client in world.hosts(OFFICE, 'client')[:3]:
            # The cleared bit keeps a random identifier from looking like one from a MAC address.
            ip = OFFICE_6.address(world.random.getrandbits(64) & ~(1 << 32))
            world.plug_in(Host(OFFICE_6, ip, client.mac, role='temporary'))
