"""Plants the incidents that ipam must report, and ends each of them later.

An incident begins just before a scan, so ipam hears of its hosts before the next allocation.
"""
import functools

from company.layout import BRANCH, BUILDS, DAY, LAB, OFFICE, OFFICE_6, WEB, WEB_6, WEEK, WIFI
from company.world import Host

# Every incident happens once in each period.
PERIOD_DAYS = 45


class Incidents:
    def __init__(self, world, team, days):
        self.world, self.team = world, team
        brief = [*((self.unrecorded_host, network)
                   for network in (OFFICE, OFFICE_6, LAB, BUILDS, WEB_6, BRANCH)),
                 (self.duplicate, OFFICE, 'server'), (self.duplicate, OFFICE_6, 'server'),
                 (self.duplicate, OFFICE, 'client'), *[(self.duplicate, WIFI, 'client')] * 3,
                 (self.released_but_running, True), (self.released_but_running, False)]
        long = [(self.dead_server, network) for network in (OFFICE, WEB, WEB_6, BRANCH)]
        self.planned = [(0, self.load_balancer)]
        for start in range(0, days, PERIOD_DAYS):
            for incidents, last_day in ((brief, 32), (long, 4)):
                self.planned += [((start + world.random.uniform(2, last_day)) * DAY,
                                  functools.partial(*incident)) for incident in incidents]
        self.planned.sort(key=lambda entry: entry[0])

    def plant(self):
        while self.planned and self.planned[0][0] <= self.world.now:
            self.planned.pop(0)[1]()

    def choose(self, network, role):
        host = self.world.random.choice(self.world.hosts(network, role))
        host.is_in_incident = True
        return host

    def load_balancer(self):
        """Nobody ever records its addresses."""
        mac = self.world.new_mac()
        for ip in self.world.vacant(WEB)[:20]:
            self.world.plug_in(Host(WEB, ip, mac, is_in_incident=True))

    def unrecorded_host(self, network):
        """Somebody takes one of the next addresses. The host is later recorded or removed."""
        world = self.world
        host = world.plug_in(Host(network, world.random.choice(world.vacant(network)[:3]),
                                  world.new_mac(), world.random.random() < 0.5,
                                  is_in_incident=True))
        if world.random.random() < 0.5:
            world.after(10 * DAY, world.unplug, host)
        else:
            world.after(10 * DAY, self.team.record, host)
            world.after(3 * WEEK, self.team.retire, host)

    def duplicate(self, network, role):
        world, owner = self.world, self.choose(network, role)
        intruder = world.plug_in(Host(network, owner.ip, world.new_mac(), is_in_incident=True))
        hours = (3 if network.is_attached else 5) * DAY
        world.after(hours, world.unplug, intruder)
        world.after(hours, setattr, owner, 'is_in_incident', False)

    def released_but_running(self, answers_ping):
        host = self.choose(WEB, 'server')
        host.answers_ping = answers_ping
        self.team.release(host)
        self.world.after(WEEK, self.world.unplug, host)
        self.world.after(WEEK, self.team.install, WEB)

    def dead_server(self, network):
        """The server is later repaired or replaced."""
        world, host = self.world, self.choose(network, 'server')
        world.unplug(host)
        if network is BRANCH or world.random.random() < 0.5:
            hours = 37 * DAY + (WEEK if network is BRANCH else 0)
            world.after(hours, world.plug_in, host)
            world.after(hours + 2 * WEEK, setattr, host, 'is_in_incident', False)
        else:
            world.after(37 * DAY, self.team.release, host)
            world.after(37 * DAY, self.team.install, network)
