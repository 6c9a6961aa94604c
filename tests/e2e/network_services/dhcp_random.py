"""Changes the address plan at random and restarts Kea, while clients renew their leases.

No address may have two clients, no client may lose an address that the plan still allows it, and a
round may report success only if Kea serves the plan. Each pass makes every kind of change once, in
random order. There is one pass, or ten with --full.
"""
import ipaddress
import json
import random

from harness import check, check_equal, test, wait_until
from harness.commands import complains
from harness.dhcp_lab import Lab
from harness.kea_pair import Kea, served_by, wait_for_normal_state
from harness.servers import start_server
from network_services.dhcp_relay import Client, Relay, Relay6
from network_services.dhcp_steps import gauges

CLIENTS_MAX = 50  # A burst must fit into Kea's packet queue, which has 64 entries.
# The clients are on two links. Resizing the first changes its subnet ID, unlike the second.
SIZES = {4: {'10.80.1.': ('10.80.1.0/24', '10.80.0.0/23'),
             '10.80.2.': ('10.80.2.0/24', '10.80.2.0/23')},
         6: {'2001:db8:80:1::': ('2001:db8:80:1::/64', '2001:db8:80::/63'),
             '2001:db8:80:2::': ('2001:db8:80:2::/64', '2001:db8:80:2::/63')}}
MERGED = {4: ('10.80.0.0/22', '23'), 6: ('2001:db8:80::/62', '63')}  # and the length of its halves
# Each link has two pools within these limits, one for each member of a load-balancing pair.
POOLS = ((100, 169), (180, 249))


def address_on(link, number):
    return f'{link}{number:x}' if ':' in link else f'{link}{number}'


def link_of(address):
    return address.rstrip('0123456789abcdef')


class Site:
    def __init__(self, env, version, mode, family):
        self.env, self.mode, self.random = env, mode, random.Random(env.seed)
        self.lab = Lab(env, f'kea-dhcp{family}')
        self.sizes, (self.merged, self.half_length) = SIZES[family], MERGED[family]
        _, self.api = start_server(env)
        env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{self.api.port}'
        self.networks = {link: self.random.choice(sizes) for link, sizes in self.sizes.items()}
        self.pools, self.clients, self.newcomers, self.leases = [], [], [], 0
        self.unused = self.random.sample(range(2, 100), 98)
        for link, network in self.networks.items():
            env.ipam('network', 'add', network, '-t', 'dhcp')
            for first, last in POOLS:
                env.ipam('reservation', 'add', network, address_on(link, first),
                         address_on(link, last), '-t', 'dhcp')
                self.pools.append((link, first, last))
            for _ in range(3):
                self.add_host(link)
        numbers = (1, 2) if mode else (1,)
        self.members = [Kea(self.lab, version, number, mode and 200,
                            {'sanity-checks': {'lease-checks': 'fix'}}, mode) for number in numbers]
        self.relay = (Relay6(env) if family == 6 else
                      Relay(env, [f'10.77.0.25{number}' for number in numbers]))
        for member in self.members:
            if mode == 'load-balancing':
                complains(member.sync_once('--force', expect=1), 1, 'Use the mode hot-standby')
            self.sync(member)
            member.start()
        self.settle()

    def new_client(self, link, reserved=''):
        return Client('02:' + self.random.randbytes(5).hex(':'), address_on(link, 1), reserved)

    def add_host(self, link):
        host = self.new_client(link, address_on(link, self.unused.pop()))
        self.newcomers.append(host)
        identifier = {'duid': '00:03:00:01:' + host.mac} if ':' in link else {'mac': host.mac}
        self.api.post('/allocations',
                      {'cidr': self.networks[link], 'ip': host.reserved, 'metadata': identifier})

    def replace_host(self):
        """Releases a host, which becomes a dynamic client if there is room, and adds another."""
        host = self.random.choice([one for one in self.clients if one.reserved])
        self.env.ipam('release', host.reserved)
        host.reserved = ''
        if len(self.clients) >= CLIENTS_MAX:
            self.clients.remove(host)
        self.add_host(link_of(host.link))

    def change_pool(self):
        index = self.random.randrange(len(self.pools))
        link, _, last = self.pools[index]
        first = POOLS[index % 2][0] + self.random.randrange(8)
        self.env.ipam('reservation', 'edit', self.networks[link], f'res-{index + 1}',
                      '--start', address_on(link, first))
        self.pools[index] = (link, first, last)

    def resize(self, link=None):
        link = link or self.random.choice(list(self.sizes))
        other, = set(self.sizes[link]) - {self.networks[link]}
        self.env.ipam('network', 'edit', self.networks[link], '--cidr', other)
        self.networks[link] = other

    def merge_and_split(self):
        for link, (small, _) in self.sizes.items():
            if self.networks[link] == small:
                self.resize(link)
        halves, self.networks = self.networks, dict.fromkeys(self.sizes, self.merged)
        self.env.ipam('network', 'merge', *halves.values())
        self.settle()
        self.env.ipam('network', 'split', self.merged, '-p', self.half_length)
        self.networks = halves

    def restart(self):
        """Kills a member, and changes the hosts and a pool while it is down."""
        stopped = self.random.choice(self.members)
        stopped.process.kill()
        self.replace_host()
        self.change_pool()
        check(not self.sync(stopped), 'a stopped Kea is in sync')
        self.renew()
        loads = stopped.start().loads()
        self.sync(stopped)
        check_equal(stopped.loads(), loads, 'loads of a member that started with the new file')

    def sync(self, member, *options):
        """Runs one round, and returns whether it reports that the member is in sync."""
        if self.mode == 'load-balancing':
            options += ('--base', 'base.json')
            self.lab.write('base.json', json.dumps([{'subnet': network, 'pools': [
                {'pool': f'{address_on(link, first)} - {address_on(link, last)}',
                 'client-class': f'HA_kea{number}'}
                for link in self.sizes if self.networks[link] == network
                for number, (first, last) in enumerate(POOLS, 1)]}
                for network in sorted(set(self.networks.values()))]))
        done = member.sync_once('--reload-interval', '0', '--metrics-file', 'metrics', *options,
                                expect=None)
        if done.returncode != 0:
            check(self.mode and '--force' not in options, done.stderr)
            complains(done, 1, 'stop both members')
            self.confirm_subnet_ids()
            return False
        if not gauges(self.lab)['in_sync']:
            return False
        check_equal(member.served(),
                    served_by(self.api.get(f'/export?format={member.format}').json()),
                    f'the subnets of {member.name}, which is reported to be in sync')
        if self.mode:
            check(member.states()[0] not in ('waiting', 'syncing', 'ready'),
                  f'{member.name} is reported to be in sync before it serves clients')
        return True

    def confirm_subnet_ids(self):
        self.renew()
        for member in self.members:
            member.process.stop()
        for member in self.members:
            self.sync(member, '--force')
            member.start()

    def may_have(self, client, address):
        if client.reserved:
            return address == client.reserved
        number = ipaddress.ip_address(address).packed[-1]
        return any(address.startswith(link) and first <= number <= last
                   for link, first, last in self.pools)

    def renew(self, seconds_max=0.2):
        """Returns whether every client was given an address that the plan allows it."""
        served = 0
        for client, address in self.relay.request(self.clients, seconds_max):
            if client.address and self.may_have(client, client.address):
                check_equal(address, client.address, f'the renewed address of {client}')
            client.address = address
            if address:
                # A merged subnet has the pools of both links. After a split, the client is on the
                # link of its address.
                client.link = address_on(link_of(address), 1)
                holders = [one for one in self.clients if one.address == address]
                check_equal(holders, [client], f'the clients of {address}')
                check(client.reserved in ('', address), f'{client} lacks its reserved address')
                served += self.may_have(client, address)
        self.leases += served
        return served == len(self.clients)

    def settle(self):
        def is_in_sync(member):
            if self.mode:
                wait_for_normal_state(self.members)
            result = self.sync(member)
            self.renew()
            return result
        if len(self.clients) < CLIENTS_MAX - 8:
            self.clients += [self.new_client(link) for link in self.sizes for _ in range(3)]
        for one in self.random.sample(self.members, len(self.members)):
            wait_until(f'{one.name} is in sync', lambda: is_in_sync(one), 60)
        # A Kea 2.2 pair ignores the renewal of an address that has left its pool, so the client
        # starts again when that lease ends.
        for client in self.clients:
            if client.address and not self.may_have(client, client.address):
                client.address = ''
        self.clients += self.newcomers
        self.newcomers = []
        wait_until('every client has its address', lambda: self.renew(1))


def run(env, version, mode=None, family=4):
    site = Site(env, version, mode, family)
    for _ in range(10 if env.full else 1):
        changes = [site.resize, site.merge_and_split, site.restart]
        for change in site.random.sample(changes, len(changes)):
            change()
            site.random.choice([site.replace_host, site.change_pool])()
            site.settle()
    env.notes.append(f'{site.leases} leases and renewals')


@test(180)
def dhcp_random_changes_with_kea2_standalone(env):
    run(env, 2)


@test(180)
def dhcp_random_changes_with_kea2_hot_standby(env):
    run(env, 2, 'hot-standby')


@test(180)
def dhcp_random_changes_with_kea2_load_balancing(env):
    run(env, 2, 'load-balancing')


@test(180)
def dhcp_random_changes_with_kea26_standalone(env):
    run(env, 2.6)


@test(180)
def dhcp_random_changes_with_kea26_hot_standby(env):
    run(env, 2.6, 'hot-standby')


@test(180)
def dhcp_random_changes_with_kea3_standalone(env):
    run(env, 3)


@test(180)
def dhcp_random_changes_with_kea3_hot_standby(env):
    run(env, 3, 'hot-standby')


@test(180)
def dhcp_random_changes_with_kea3_load_balancing(env):
    run(env, 3, 'load-balancing')


@test(180)
def dhcp_random_ipv6_changes_with_kea2_hot_standby(env):
    run(env, 2, 'hot-standby', 6)


@test(180)
def dhcp_random_ipv6_changes_with_kea2_load_balancing(env):
    run(env, 2, 'load-balancing', 6)


@test(180)
def dhcp_random_ipv6_changes_with_kea3_hot_standby(env):
    run(env, 3, 'hot-standby', 6)


@test(180)
def dhcp_random_ipv6_changes_with_kea3_load_balancing(env):
    run(env, 3, 'load-balancing', 6)
