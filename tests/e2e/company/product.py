"""Runs the real server, scans and imports at the company's time, and reads their warnings."""
import datetime
import os
import pathlib
import re
import socket
import time

from company import routers
from company.layout import NETWORKS, PARENTS, ROUTERS, unix_time
from company.wire import Wire
from harness import check_equal
from harness.preloads import build_preload
from harness.servers import start_server

# The branch has a scan of its own, so that the loss of its router affects no other site.
SCANS = (('campus', 'datacenter'), ('branch',))


class Product:
    def __init__(self, env, world):
        self.env, self.world = env, world
        self.wire = Wire(env, world)
        self.server = self.client = None
        routers.install_walker(env)
        library = build_preload(env, 'simulated_time', os.path.dirname(__file__))
        env.variables['LD_PRELOAD'] = library

    def restart(self, has_due_leases):
        """A running server would take the new time for a wrong clock, and expire nothing."""
        if self.server:
            self.client.close()
            if self.world.random.random() < 0.1:
                self.server.kill()
            else:
                check_equal(self.server.stop(), 0, 'exit code of the server')
        self.env.variables['COMPANY_SHIFT'] = str(unix_time(self.world.now) - int(time.time()))
        if has_due_leases:
            # Leases get a grace period after a server's downtime, unless its mark is gone.
            pathlib.Path(self.env.path('ipam-data', 'used-by-server')).unlink()
            self.env.ipam('network', 'edit', PARENTS[0], '-d', f'Hour {self.world.now}')
        self.server, self.client = start_server(self.env)

    def scan(self):
        routers.write_caches(self.env, self.world)
        for sites in SCANS:
            command = ['./ipam', 'scan', '--rate', '2000',
                       *(one.cidr for one in NETWORKS if one.site in sites and one.is_scanned),
                       *(f'--router={ROUTERS[site]}' for site in sites)]
            ours, theirs = socket.socketpair()
            with theirs:
                scanner = self.env.start(
                    'scan', command, pass_fds=[theirs.fileno()],
                    env={**self.env.variables, 'COMPANY_WIRE': str(theirs.fileno())})
            with ours:
                self.wire.serve(ours)
            check_equal(scanner.wait(), 1 if self.world.unreachable_sites & set(sites) else 0,
                        f'exit code of the scan of {sites} in hour {self.world.now}')

    def import_leases(self, text):
        pathlib.Path(self.env.path('leases.csv')).write_text(text, encoding='ascii')
        self.env.ipam('observation', 'import', 'leases.csv', '--partial')

    def get(self, path):
        return self.client.get(path).json()

    def events(self):
        """Yields the action, count and named addresses of each event of this round."""
        since = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(unix_time(self.world.now - 1)))
        for entry in self.get('/audit?action=unknown_hosts_found&action=conflict_found'
                              f'&since={since}&limit=10000'):
            count, named = re.fullmatch(r'Found (\d+) .*: (.*?)(?: and \d+ more)?',
                                        entry['details']).groups()
            yield entry['action'], int(count), named.split(', ')

    def statuses(self):
        """Returns each (status, address) that asks for attention now."""
        listed = self.get('/observations?status=unknown,conflict,mismatch,stale&limit=10000')
        silent = self.get('/allocations?filter=discovery%3Dsilent')
        return ({(one['status'], one['ip']) for one in listed}
                | {('silent', one['ip']) for one in silent})

    def capacity(self, cidr):
        return self.get(f'/networks/{cidr.replace("/", "%2F")}/stats')['capacity']

    def running_out(self):
        """Returns the state of each network that the filter selects."""
        return {network['cidr']: self.capacity(network['cidr'])['state']
                for network in self.get('/networks?filter=capacity%3Dlow')}

    def low_pool_events(self) -> list[str]:
        """Returns the network of each event since the first day."""
        return [re.findall(r'\S+/\d+', entry['details'])[0]
                for entry in self.get('/audit?action=pool_low&limit=10000')]

    def forecast(self, network):
        date = self.capacity(network.cidr)['supplies'][0]['exhaustion_date']
        return date and datetime.date.fromisoformat(date)
