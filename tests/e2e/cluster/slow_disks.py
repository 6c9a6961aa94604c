"""Tests slow and hanging disks. Leadership must move only if that helps, and elections must still
finish."""
import concurrent.futures
import glob
import os
import time

from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.disks import HANGS_MS, slow_down, speed_up, start_with_slow_syncs


def add_network(node, cidr):
    """Retries until the network exists, because a write on slow disks can time out."""
    def exists():
        with node.connected() as client:
            return client.request('POST', '/networks', {'cidr': cidr}).status in (201, 409)
    wait_until(f'{cidr} is added', exists, 60)


@test(90)
def leader_with_a_hung_state_database_transfers_leadership(env):
    cluster = start_with_slow_syncs(env)
    stalled, sound = cluster.leader(), cluster.follower()
    slow_down(stalled, 'state.db', HANGS_MS)
    add_network(sound, '10.1.0.0/24')
    wait_until('another node leads', lambda: cluster.leader() is not stalled, 30)
    add_network(sound, '10.2.0.0/24')
    check('cannot save its state' in stalled.process.log(), 'the log does not give the reason')
    speed_up(stalled)
    check_equal(len(stalled.get('/networks').json()), 2, 'networks on the old leader')


@test(alone=True)
def leader_beside_busy_programs_keeps_leading(env):
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    leader.post('/networks', {'cidr': '10.48.0.0/14'})
    term, core = leader.status()['term'], {max(os.sched_getaffinity(0))}
    for thread in glob.glob(f'/proc/{leader.process.popen.pid}/task/*'):
        os.sched_setaffinity(int(os.path.basename(thread)), core)
    for number in range(10):
        os.sched_setaffinity(
            env.start(f'busy{number}', ['sh', '-c', 'while :; do :; done']).popen.pid, core)
    end = time.monotonic() + 15

    def write(_):
        with leader.connected() as client:
            while time.monotonic() < end:
                client.request('POST', '/allocations', {'network_id': 'net-1'})
    with concurrent.futures.ThreadPoolExecutor(24) as threads:
        list(threads.map(write, range(24)))
    check_equal(leader.status()['term'], term, 'the term')


@test(150)
def cluster_on_slow_disks_keeps_its_leader_and_elects_another(env):
    cluster = start_with_slow_syncs(env)
    leader, follower = cluster.leader(), cluster.follower()
    term = leader.status()['term']
    for node in cluster.nodes:
        slow_down(node, '/', 1300)
    add_network(follower, '10.1.0.0/24')
    add_network(follower, '10.2.0.0/24')
    check_equal(leader.status()['term'], term, 'the term after two slow writes')

    for node in cluster.nodes:
        slow_down(node, '/', 2000)
    leader.kill()
    add_network(follower, '10.3.0.0/24')
    for node in cluster.nodes:
        speed_up(node)


@test(90)
def requests_that_wait_for_a_hung_state_database_get_an_error(env):
    cluster = start_with_slow_syncs(env)
    stalled = cluster.follower()
    keyed = ('POST', '/networks', {'cidr': '10.1.0.0/24'}, {'Idempotency-Key': 'first'})
    with stalled.connected() as client:
        check_equal(client.request(*keyed).status, 201, 'the first attempt')
    slow_down(stalled, 'state.db', HANGS_MS)
    add_network(cluster.leader(), '10.2.0.0/24')

    def is_reported():
        with stalled.connected() as client:
            return client.request('GET', '/health').status == 503
    wait_until('the node reports its disk', is_reported, 40)
    with stalled.connected() as client:
        client.seconds_max = 30
        # The node cannot read the stored response to the first attempt, so it reports an unknown
        # outcome.
        check_equal(client.request(*keyed).status, 504, 'the retry')
        error = client.get('/audit', expect=503).json()
        check('state.db' in error['detail'], f'the error is {error}')
    speed_up(stalled)

    def is_replayed():
        with stalled.connected() as client:
            return client.request(*keyed).status == 201
    wait_until('the retry gets the first response', is_replayed, 30)
