"""Allocates from many clients at once, and checks that no acknowledged write is lost."""
import collections
import json
import random
import threading
import time

from harness import Broken, NotSent, check, check_equal, wait_until


def ip_number(text):
    """(family, number); raises ValueError where the text is no address."""
    import ipaddress
    address = ipaddress.ip_address(text)
    return address.version, int(address)


class Load:
    """Concurrent clients that allocate, spread over nodes, and remember what they were told.

    A client keeps to its node until that fails, then turns to the next one. Every request has a
    hostname of its own and is never sent twice, unless it was certainly not appended.
    """

    def __init__(self, nodes, network_ids, clients=16, wanted=None, seed=0, block_percent=10,
                 name='c'):
        self.nodes, self.network_ids, self.wanted = list(nodes), list(network_ids), wanted
        self.acknowledged = []     # the allocations, as they were answered
        self.sent = set()          # hostnames
        self.unknown = set()       # hostnames of requests without a known outcome
        self.refused = collections.Counter()  # (status, reason) that left nothing behind
        self.unexpected = []       # answers that must not be
        self.block_percent = block_percent
        self.balancer_statuses = ()  # with these a proxy says that it lost the request
        self.name = name  # hostnames begin with it; two loads on one cluster need two
        self.lock = threading.Lock()
        self.ending = threading.Event()
        self.threads = [threading.Thread(target=self._client, args=(number, seed), daemon=True)
                        for number in range(clients)]

    def start(self):
        for thread in self.threads:
            thread.start()
        return self

    def count(self):
        return len(self.acknowledged)

    def wait_for(self, count, seconds_max=120):
        wait_until(f'{count} acknowledged allocations',
                   lambda: self.unexpected or self.count() >= count or not self._running(),
                   seconds_max)
        check(not self.unexpected, f'unexpected answers: {self.unexpected[:3]}')
        check(self.count() >= count, f'all clients ended at {self.count()} of {count} allocations')

    def stop(self, seconds_max=60):
        self.ending.set()
        return self.join(seconds_max)

    def join(self, seconds_max=300):
        deadline = time.monotonic() + seconds_max
        for thread in self.threads:
            thread.join(max(0.1, deadline - time.monotonic()))
            check(not thread.is_alive(), f'a client did not end; acknowledged: {self.count()}')
        check(not self.unexpected, f'unexpected answers: {self.unexpected[:3]}')
        return self

    def _running(self):
        return any(thread.is_alive() for thread in self.threads)

    def _client(self, number, seed):
        choice = random.Random(seed * 1000 + number)
        at = number
        client = self.nodes[at % len(self.nodes)].client(seconds_max=20)
        sequence = 0
        body = None
        try:
            while not self.ending.is_set():
                if self.wanted is not None and self.count() >= self.wanted:
                    return
                if body is None:
                    sequence += 1
                    body = {'network_id': choice.choice(self.network_ids),
                            'hostname': f'{self.name}{number}-{sequence}'}
                    if choice.randrange(100) < self.block_percent:
                        body['count'] = choice.randrange(2, 6)
                    with self.lock:
                        self.sent.add(body['hostname'])
                again = self._allocate(client, body)
                if again:
                    client.close()
                    at += 1
                    client = self.nodes[at % len(self.nodes)].client(seconds_max=20)
                    self.ending.wait(0.02)
                if again != 'same':
                    body = None
        except Exception as error:  # a thread's exception would be lost
            self.unexpected.append(repr(error))
        finally:
            client.close()

    def _allocate(self, client, body):
        """None: go on. 'same': send it again elsewhere. 'next': elsewhere, with another one."""
        try:
            response = client.request('POST', '/allocations', body)
        except NotSent:
            return 'same'
        except Broken:
            with self.lock:
                self.unknown.add(body['hostname'])
            return 'next'
        with self.lock:
            if response.status == 201:
                self.acknowledged.append(response.json())
                return None
            if response.status == 504 or response.status in self.balancer_statuses:
                self.unknown.add(body['hostname'])
                return 'next'
            self.refused[(response.status, response.reason())] += 1
            if response.status == 503:
                return 'same'
            if response.status != 409:
                self.unexpected.append(f'{body} gave {response!r}')
        return None


def same_on_all(nodes, path, seconds_max=30):
    """The body of GET path, once all nodes give it byte for byte."""
    def answers():
        return [node.get(path).body for node in nodes]

    def equal():
        found = answers()
        return found if len(set(found)) == 1 else None
    try:
        return wait_until(f'equal answers to GET {path}', equal, seconds_max)[0]
    except AssertionError as error:
        found = answers()
        place = next((i for i, bytes_at in enumerate(zip(*found)) if len(set(bytes_at)) > 1), 0)
        parts = [body[max(0, place - 80):place + 80] for body in found]
        raise AssertionError(f'{error}; lengths {[len(body) for body in found]}, '
                             f'from byte {place}: {parts}') from None


def verify_nothing_lost(nodes, loads, network_ids, stats_sample=50):
    """What was acknowledged is there on every node, no address is handed out twice, and the nodes
    give equal bytes. Returns the number of allocations."""
    listing = json.loads(same_on_all(nodes, '/allocations?all=true'))
    same_on_all(nodes, '/networks')
    same_on_all(nodes, '/audit?limit=1000')
    by_id = {allocation['id']: allocation for allocation in listing}
    check_equal(len(by_id), len(listing), 'allocation ids are unique')

    sent, unknown, acknowledged = set(), set(), 0
    for load in loads:
        sent |= load.sent
        unknown |= load.unknown
        acknowledged += load.count()
        for allocation in load.acknowledged:
            there = by_id.get(allocation['id'])
            check(there is not None, f'an acknowledged allocation is lost: {allocation}')
            check_equal(there, allocation, f'allocation {allocation["id"]}')

    names = collections.Counter(allocation['hostname'] for allocation in listing)
    for name, count in names.items():
        check(count == 1, f'one request made {count} allocations: {name}')
        check(name in sent, f'an allocation that nobody asked for: {name}')
    check(len(listing) <= acknowledged + len(unknown),
          f'{len(listing)} allocations of {acknowledged} acknowledged and {len(unknown)} unknown')

    used = collections.defaultdict(list)
    for allocation in listing:
        first = ip_number(allocation['ip'])
        last = ip_number(allocation['end_ip'] or allocation['ip'])
        used[allocation['network_id']].append((first, last))
    everywhere = sorted(entry for ranges in used.values() for entry in ranges)
    for (_, last), (first, _) in zip(everywhere, everywhere[1:]):
        check(last < first, f'an address is handed out twice, near {first}')

    step = max(1, len(network_ids) // stats_sample)
    for network_id in network_ids[::step]:
        stats = json.loads(same_on_all(nodes, f'/networks/{network_id}/stats'))
        count = sum(last[1] - first[1] + 1 for first, last in used[network_id])
        check_equal(int(stats['allocated_ips']), count, f'allocated_ips of {network_id}')
    return len(listing)
