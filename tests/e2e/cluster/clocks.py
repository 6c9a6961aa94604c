"""Tests that a wrong clock affects no data and is reported as the manual describes."""
import re

from harness import check, check_equal, test, wait_until
from harness.clocks import HOUR, form_with_clocks, seconds_off, set_clock
from harness.clusters import hand_over
from harness.metrics import scrape, value
from harness.sample_data import allocate_with_retries


def check_held(node, lease):
    held = {one['id'] for one in node.get('/allocations?limit=1000').json()}
    check(lease['id'] in held, f'{lease["id"]} has ended')


def reports_offset(text, subject, seconds):
    """Returns whether the text gives the offset. A measured offset includes a message's delay."""
    found = re.findall(rf'{subject} is ([\d.]+) s {"ahead of" if seconds > 0 else "behind"} ', text)
    return any(abs(float(offset) - abs(seconds)) < 1 for offset in found)


@test()
def a_clock_that_jumps_ends_no_lease_and_is_told(env):
    cluster, network = form_with_clocks(env)
    lease = allocate_with_retries(cluster.nodes[0], network, ttl=1800)
    leader = cluster.leader()
    other = cluster.follower()
    subjects = {leader: 'the clock of this machine', other: f'the clock of node {leader.id}'}
    for jumps, hours in enumerate((2, -24), 1):
        set_clock(leader, hours * HOUR)
        wait_until('both logs say so', lambda hours=hours: all(
            reports_offset(node.process.log(), subject, hours * HOUR)
            for node, subject in subjects.items()))
        sample = f'ipam_clock_offset_seconds{{member="{leader.id}"}}'
        for node in cluster.nodes:
            wait_until(f'{sample} on node {node.id}', lambda node=node, hours=hours: abs(
                value(scrape(node), sample) - hours * HOUR) < 1)
        wait_until('/health warns',
                   lambda: 'new records are dated' in str(leader.get('/health').json()))
        status = env.ipam('cluster', 'status', '--server', f'http://127.0.0.1:{other.http_port}')
        check(reports_offset(status.stdout, f'Node {leader.id}: its clock', hours * HOUR),
              f'cluster status does not say so: {status.stdout}')
        late = allocate_with_retries(other, network)
        check(abs(seconds_off(late)) < 5, f'a record is dated {seconds_off(late):.0f} s from now')
        check_held(other, lease)
        set_clock(leader, 0)
        # A node reports the next jump only after it has seen the clock correct.
        wait_until('both logs say that it is correct', lambda jumps=jumps: all(
            node.process.log().count(f'{subject} is correct again') == jumps
            for node, subject in subjects.items()))
    short = allocate_with_retries(other, network, ttl=1)
    wait_until('a lease of a second ends', lambda: short['id'] not in {
        one['id'] for one in other.get('/allocations?limit=1000').json()})


@test()
def clocks_of_a_minority_that_are_wrong_after_a_power_cut_end_no_lease(env):
    cluster, network = form_with_clocks(env, 5)
    lease = allocate_with_retries(cluster.nodes[0], network, ttl=1800)
    for node in cluster.nodes:
        node.kill()
    wrong = cluster.nodes[:2]
    for node in wrong:
        set_clock(node, HOUR)
    cluster.start()
    for node in wrong:
        hand_over(cluster, node)
        late = allocate_with_retries(node, network)
        check(abs(seconds_off(late)) < 5, f'a record is dated {seconds_off(late):.0f} s from now')
        check_held(node, lease)


@test()
def time_that_is_behind_is_moved_on_with_the_ends_of_leases(env):
    """All clocks start an hour behind, and are corrected while the cluster runs."""
    cluster, network = form_with_clocks(env, seconds=-HOUR)
    lease = allocate_with_retries(cluster.nodes[0], network, ttl=1800)
    check(abs(seconds_off(lease) + HOUR) < 5, 'it is not dated by the clocks')
    for node in cluster.nodes:
        set_clock(node, 0)
    wait_until('records have the right date',
               lambda: abs(seconds_off(allocate_with_retries(cluster.nodes[1], network))) < 5)
    check_held(cluster.nodes[2], lease)
    audit = cluster.nodes[2].get('/audit?action=clock_advanced').json()
    check_equal([entry['resource'] for entry in audit], ['cluster'], 'the audit log')


@test()
def wrong_time_server_deletes_nothing_and_leaves_no_wrong_date(env):
    env.variables['IPAM_AUDIT_RETENTION'] = '90'
    cluster, network = form_with_clocks(env)
    first = cluster.nodes[0]
    lease = allocate_with_retries(first, network, ttl=1800)
    for seconds in 500 * 24 * HOUR, 0:
        for node in cluster.nodes:
            set_clock(node, seconds)
        wait_until('the dates follow the clocks', lambda seconds=seconds: abs(
            seconds_off(allocate_with_retries(first, network, ttl=1)) - seconds) < 5)
        # The history is pruned at a start. The next lease gives the nodes time for that.
        for node in cluster.nodes:
            node.process.stop()
        cluster.start().wait_healthy()
        short = allocate_with_retries(first, network, ttl=1)
        check(abs(seconds_off(short) - seconds) < 5, 'a restart changed the date')
        wait_until('a short lease ends', lambda short=short: first.get(
            f'/allocations/{short["id"]}').json()['status'] == 'expired')
    for node in cluster.nodes:
        check_equal(len(node.get('/audit?action=network_created').json()), 1, 'the audit log')
        check_equal(node.get(f'/allocations?at={lease["revision"]}').json(), [lease], 'the history')
    ends = first.get(f'/allocations/{lease["id"]}').json()['expires_at']
    left = seconds_off({'allocated_at': ends})
    check(1700 < left <= 1800, f'the lease has {left:.0f} s left')
