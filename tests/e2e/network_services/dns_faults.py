"""Tests that `ipam dns sync` follows a cluster while nodes, BIND and the process itself are killed.

The seed determines the order of the faults and the random choices of the writer. It does not
determine the timing, so a replay has the same faults but can have another history.
"""
import collections
import random
import threading

from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.dns_servers import FORWARD, REVERSE, Bind, Sync, records_of
from harness.sample_data import make_networks

HOSTS_MAX = 80
NAMES = 50  # With so few names, hosts often share a name or take over the name of another host.


class Writer:
    """Allocates, renames and releases hosts at random, through any node that responds."""

    def __init__(self, cluster, network, seed):
        self.clients = [node.client(seconds_max=10) for node in cluster.nodes]
        self.network, self.random = network, random.Random(seed)
        self.ids, self.unexpected = [], []
        self.acknowledged = collections.Counter(allocate=0, rename=0, release=0)
        self.ending = threading.Event()
        self.thread = threading.Thread(target=self._run, daemon=True)
        self.thread.start()

    def wait_for_more(self, count):
        goal = self.acknowledged.total() + count
        wait_until(f'{count} more writes',
                   lambda: self.unexpected or self.acknowledged.total() >= goal)
        check(not self.unexpected, f'unexpected responses: {self.unexpected[:3]}')

    def stop(self):
        self.ending.set()
        self.thread.join()

    def _run(self):
        while not self.ending.wait(0.01):  # This limits the rate to 100 writes per second.
            try:
                self._write(self.random.choice(self.clients))
            except OSError:
                # The outcome of this write does not matter, because the final check reads the
                # address plan from the cluster.
                pass

    def _write(self, client):
        body = {'hostname': f'host{self.random.randrange(NAMES)}'}
        index = self.random.randrange(HOSTS_MAX)
        if index >= len(self.ids):
            kind = 'allocate'
            response = client.request('POST', '/allocations', {'network_id': self.network, **body})
            if response.status == 201:
                self.ids.append(response.json()['id'])
        elif self.random.randrange(2):
            kind = 'rename'
            response = client.request('PATCH', f'/allocations/{self.ids[index]}', body)
        else:
            kind = 'release'
            response = client.request('POST', f'/allocations/{self.ids.pop(index)}/release')
        if response.status < 300:
            self.acknowledged[kind] += 1
        elif response.status not in (503, 504):
            self.unexpected.append(f'{kind}: {response!r}')


@test(240)
def dns_equals_the_plan_after_random_kills(env):
    dns = Bind(env, {FORWARD: 'manual A 10.8.255.1\nhost1 TXT "note"\n',
                     REVERSE: f'1.255.8 PTR manual.{FORWARD}.\n'}).start()
    foreign = dns.records()
    cluster = Cluster(env).form().start()
    [network] = make_networks(cluster.leader(), ['10.8.0.0/17'])
    sync = Sync(dns, *(node.http_port for node in cluster.nodes))
    # Raise the deletion limit, because an outage can make more than half of these few records
    # outdated.
    options = ('--max-deletions', '100')
    process = sync.start(*options)
    writer = Writer(cluster, network, env.seed)
    env.closers.append(writer.stop)

    choice = random.Random(f'faults {env.seed}')
    faults = [{'leader'}, {'dns'}, {'sync'}, {'sync'}, {'leader', 'dns'}, {'leader', 'dns', 'sync'}]
    faults *= 10 if env.full else 1
    choice.shuffle(faults)
    for victims in faults:
        # A fault is useful only if it interrupts a process that is sending updates.
        serials = dns.serials()
        wait_until('the zones are being updated', lambda: dns.serials() != serials, 45)
        writer.wait_for_more(choice.randrange(1, 30))
        check(process.alive(), 'the sync process has exited')
        leader = cluster.leader()
        running = {'leader': leader.process, 'dns': dns.process, 'sync': process}
        for victim in choice.sample(sorted(victims), len(victims)):
            running[victim].kill()
        writer.wait_for_more(choice.randrange(1, 30))
        if 'sync' in victims:
            process = sync.start(*options)
        if 'dns' in victims:
            dns.start()
        if 'leader' in victims:
            leader.start().wait_healthy()
    writer.stop()
    check(min(writer.acknowledged.values()) > 0, f'too few writes: {writer.acknowledged}')

    # This write is committed after every earlier write whose outcome was unknown.
    leader = cluster.leader()
    leader.post('/allocations', {'network_id': network, 'hostname': 'last'})
    hosts = {row['ip']: row['hostname'] for row in leader.get('/allocations').json()}
    dns.wait_for(foreign | records_of(hosts), 'the zones equal the plan')
    check_equal(process.stop(), 0, 'exit code on SIGTERM')
    env.notes.append(f'{writer.acknowledged.total()} writes, {len(faults)} faults')


@test()
def dns_follows_whichever_node_is_down(env):
    dns = Bind(env).start()
    cluster = Cluster(env).form().start()
    [network] = make_networks(cluster.leader(), ['10.8.0.0/24'])
    process = Sync(dns, *(node.http_port for node in cluster.nodes)).start()
    hosts = {}

    def allocate_and_resolve(name):
        node = wait_until('a running node leads', lambda: next(
            (node for node in cluster.nodes
             if node.process.alive() and node.status()['leader_id'] == node.id), None))
        node.wait_healthy()
        hosts[node.post('/allocations', {'network_id': network, 'hostname': name})
              .json()['ip']] = name
        dns.wait_for(records_of(hosts), name)
    allocate_and_resolve('all-nodes')
    for node in cluster.nodes:
        node.kill()
        allocate_and_resolve(f'without-node{node.id}')
        node.start().wait_healthy()
    check(process.alive(), 'the sync process has exited')
