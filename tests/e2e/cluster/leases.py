"""Leases end when they should, whoever leads and whatever the nodes' wall clocks say."""
import email.utils
import random
import threading
import time

from harness import Broken, NotSent, check, test, wait_until
from harness.clusters import Cluster
from harness.preloads import own_wall_clock

SECONDS_LATE_MAX = 2.0   # after the TTL and after there is a leader
SECONDS_IDLE_MAX = 0.3   # between two writes of the tenant
POLL_SECONDS = 0.05
CLOCKS = ('-4m', '+0', '+5m')  # of the three nodes; minutes apart


class Lease:
    def __init__(self, allocation, sent, answered):
        self.id, self.ttl = allocation['id'], None
        self.sent, self.answered = sent, answered
        self.held_at = answered   # last seen so, by a read that began then
        self.ended_at = None      # first seen ended, by a read that was answered then


class Tenant:
    """Takes leases of a few seconds at any node, and looks when they end."""

    def __init__(self, cluster, network_id, seed):
        self.cluster, self.network_id = cluster, network_id
        self.choice = random.Random(seed)
        self.leases, self.failures = [], []
        self.outages = []  # from the death of a leader until another one was seen
        self.ending, self.watched = threading.Event(), threading.Event()
        self.lock = threading.Lock()
        self.threads = [threading.Thread(target=self._guarded, args=(work,), daemon=True)
                        for work in (self._take, self._take, self._watch)]
        for thread in self.threads:
            thread.start()

    def _guarded(self, work):
        try:
            work()
        except Exception as error:  # a thread's exception would be lost
            self.failures.append(repr(error))

    def _ask(self, method, path, body=None):
        """Asks any node; None where it does not answer."""
        with self.choice.choice(self.cluster.nodes).connected() as client:
            client.seconds_max = 3
            try:
                response = client.request(method, path, body)
            except (NotSent, Broken):
                return None
        return response if response.status in (200, 201) else None

    def _take(self):
        while not self.ending.is_set():
            ttl = self.choice.randrange(3, 7)
            sent = time.monotonic()
            response = self._ask('POST', '/allocations',
                                 {'network_id': self.network_id, 'ttl': ttl})
            if response:
                lease = Lease(response.json(), sent, time.monotonic())
                lease.ttl = ttl
                with self.lock:
                    self.leases.append(lease)
            self.ending.wait(0.1)

    def _watch(self):
        while not self.watched.is_set():
            asked = time.monotonic()
            with self.lock:
                known = list(self.leases)
            response = self._ask('GET', f'/allocations?network_id={self.network_id}')
            if response:
                held = {allocation['id'] for allocation in response.json()}
                for lease in known:
                    if lease.ended_at is None and lease.id in held:
                        lease.held_at = asked
                    elif lease.ended_at is None:
                        lease.ended_at = time.monotonic()
            time.sleep(POLL_SECONDS)

    def due(self):
        """How many of those that are still held should have ended, by the client's clock."""
        now = time.monotonic()
        return sum(lease.answered + lease.ttl < now for lease in self.held())

    def ended_since(self, moment):
        """How many that were taken before then were seen to end later."""
        return sum(lease.answered < moment < (lease.ended_at or 0) for lease in self.leases)

    def held(self):
        return [lease for lease in self.leases if lease.ended_at is None]

    def stop(self):
        """Takes no more leases, and watches until all have ended, or should have long ago."""
        self.ending.set()
        deadline = end_with_grace(time.monotonic() + 6, self.outages) + 3 * SECONDS_LATE_MAX
        while self.held() and not self.failures and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
        self.watched.set()
        for thread in self.threads:
            thread.join(10)
        check(not self.failures, f'tenants failed: {self.failures[:3]}')
        check(not self.held(), f'{len(self.held())} of {len(self.leases)} leases do not end')


def start_with_clocks(cluster, clocks):
    """Each node with a wall clock of its own; its monotonic clock runs as it does."""
    for node, offset in zip(cluster.nodes, clocks):
        node.variables = {**cluster.env.variables, **own_wall_clock(cluster.env),
                          'FAKETIME': offset}
        node.start()
    cluster.wait_healthy()


def wait_for_leader(cluster, tenant, killed_at):
    cluster.leader()
    wait_until('a write is taken again', lambda: tenant._ask(
        'POST', '/allocations', {'network_id': tenant.network_id, 'ttl': 1}))
    tenant.outages.append((killed_at, time.monotonic()))


def seconds_with_a_leader(begin, end, outages):
    """Between two moments, since the last outage that has ended there."""
    for killed_at, seen_at in outages:
        if killed_at <= end < seen_at:
            end = killed_at  # there may be a new leader, of which the client cannot know
        elif begin < seen_at <= end:
            begin = seen_at
    return max(0.0, end - begin)


def end_with_grace(due, outages):
    """An outage that leaves the log silent for four seconds extends leases by its own length."""
    for killed_at, seen_at in outages:
        silence = seen_at - killed_at + SECONDS_IDLE_MAX
        if silence > 4 and killed_at - SECONDS_IDLE_MAX < due:
            due = max(due, seen_at + silence)
    return due


def judge(tenant, env):
    """Client's clock alone: nothing that a node says about the time counts."""
    early = late = 0.0
    for lease in tenant.leases:
        # Its time begins no earlier than the request was sent; it was there when last seen.
        shortest = lease.ended_at - lease.sent - lease.ttl
        check(shortest >= 0, f'{lease.id} of {lease.ttl} s ended {-shortest:.2f} s early')
        early = min(early, lease.ended_at - lease.answered - lease.ttl)
        due = end_with_grace(lease.answered + lease.ttl,
                             [outage for outage in tenant.outages if lease.sent < outage[1]])
        late = max(late, seconds_with_a_leader(due, lease.held_at, tenant.outages))
    env.check_time(late <= SECONDS_LATE_MAX, f'a lease was held {late:.2f} s too long')
    env.notes.append(f'{len(tenant.leases)} leases, the latest {late:.2f} s late, the earliest '
                     f'{-early:.3f} s before its TTL after the answer')


def check_clocks_differ(cluster):
    dates = [email.utils.parsedate_to_datetime(node.get('/health').headers['date'])
             for node in cluster.nodes]
    apart = (max(dates) - min(dates)).total_seconds()
    check(abs(apart - 9 * 60) < 30, f'the clocks are not 9 minutes apart: {dates}')


@test(150)
def leases_end_in_time_whoever_leads_and_whatever_the_clocks_say(env):
    cluster = Cluster(env).form()
    start_with_clocks(cluster, CLOCKS)
    check_clocks_differ(cluster)
    network = cluster.nodes[0].post('/networks', {'cidr': '10.9.0.0/16'}).json()['id']
    tenant = Tenant(cluster, network, env.seed)
    for _ in range(12 if env.full else 4):
        wait_until('leases are held', lambda: len(tenant.held()) > 10)
        leader = cluster.leader()
        killed_at = time.monotonic()
        leader.kill()
        wait_for_leader(cluster, tenant, killed_at)
        wait_until('leases of the old leader end', lambda: tenant.ended_since(killed_at) > 10)
        leader.start().wait_healthy()
    killed_at = time.monotonic()
    for node in cluster.nodes:  # time passes while nobody runs, too
        node.kill()
    wait_until('leases are due', lambda: tenant.due() > 5)
    for node in cluster.nodes:
        node.start()
    cluster.wait_healthy()
    wait_for_leader(cluster, tenant, killed_at)
    tenant.stop()
    judge(tenant, env)
