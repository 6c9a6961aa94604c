"""What the company's staff do with ipam. Each allocation is checked against the truth."""
import dataclasses

from company.layout import NETWORKS, PARENTS
from company.world import Host
from harness import check_equal


class Team:
    def __init__(self, world, product, verdict):
        self.world, self.product, self.verdict = world, product, verdict

    def enter_networks(self):
        post = self.product.client.post
        for cidr in PARENTS:
            post('/networks', {'cidr': cidr, 'status': 'container'})
        for network in NETWORKS:
            created = post('/networks', {'cidr': network.cidr, 'description': network.name,
                                         'gateway': network.address(1)}).json()
            if network.pool:
                post(f'/networks/{created["id"]}/reservations',
                     {'start': network.address(network.pool[0]),
                      'end': network.address(network.pool[-1]), 'tags': ['dhcp']})

    def install(self, network, role='server', **fields):
        """Starts a recorded host. If ipam offers no good address, the team picks one itself."""
        world = self.world
        host = Host(network, '', world.new_mac(), world.random.random() < 0.8, role)
        if world.random.random() < 0.5:
            fields['mac'] = host.mac
            host.uses_dhcp = network.has_reserved_hosts
        if not self.allocate(host, fields):
            host.ip = world.vacant(network)[0]
            self.record(host, **fields)
        return world.plug_in(host)

    def allocate(self, host, fields):
        network = host.network
        response = self.product.client.request('POST', '/allocations',
                                               {'cidr': network.cidr, **fields})
        if response.status == 409:
            self.verdict.add('refused allocations',
                             f'{network.name} has room for {len(self.world.vacant(network))}')
            return False
        check_equal(response.status, 201, f'allocation in {network.name}: {response}')
        host.ip, host.allocation = response.json()['ip'], response.json()['id']
        self.world.records[host.ip] = host
        if host.ip in self.world.running:
            self.verdict.add('allocations of used addresses', host.ip)
            self.release(host)
            return False
        return True

    def record(self, host, **fields):
        fields.update(cidr=host.network.cidr, ip=host.ip, mac=host.mac)
        host.allocation = self.product.client.post('/allocations', fields).json()['id']
        self.world.records[host.ip] = host

    def release(self, host):
        self.product.client.post(f'/allocations/{host.allocation}/release', {}, expect=204)
        del self.world.records[host.ip]

    def replace(self, host: Host) -> None:
        successor = dataclasses.replace(host, mac=self.world.new_mac())
        self.product.env.ipam('allocation', 'edit', host.allocation, '--mac', successor.mac)
        self.world.unplug(host)
        self.world.records[host.ip] = self.world.plug_in(successor)

    def move(self, host: Host) -> None:
        """Gives the host the next free address of its network."""
        world, product = self.world, self.product
        product.env.ipam('move', host.ip, '--to', host.network.cidr)
        newest = max(product.get('/allocations'), key=lambda one: int(one['id'].split('-')[1]))
        moved = dataclasses.replace(host, ip=newest['ip'], allocation=newest['id'])
        if moved.ip in world.running:
            self.verdict.add('allocations of used addresses', moved.ip)
        world.unplug(host)
        del world.records[host.ip]
        world.records[moved.ip] = world.plug_in(moved)

    def retire(self, host):
        self.world.unplug(host)
        self.release(host)
