"""Tests that a standalone server follows its machine's clock, and that no lease expires because of
a wrong clock at boot."""
import datetime
import time

from cluster.uptime import GUARD_SECONDS, Machine
from harness import check, check_equal, test, wait_until
from harness.clocks import HOUR, seconds_off


def with_network(env, clock=0):
    machine = Machine(env)
    machine.boot(uptime=10 * HOUR, clock=clock)
    machine.client.post('/networks', {'cidr': '10.0.0.0/24'})
    return machine


@test()
def lease_granted_soon_after_a_boot_has_the_current_date_and_lasts(env):
    machine = with_network(env, clock=-2 * HOUR)
    overdue = machine.current(machine.lease(60))
    machine.boot(uptime=GUARD_SECONDS - 3, clock=0)
    lease = machine.lease(HOUR)
    check(abs(seconds_off(lease)) < 5, f'it is dated {seconds_off(lease):.0f} s from now')
    # The boot guard is the period after a boot in which the server distrusts the clock. When it
    # ends, the downtime counts as an outage, and the overdue lease gets as much time again.
    wait_until('the lease is extended', lambda: machine.current(overdue) != overdue)
    left = seconds_off({'allocated_at': machine.current(overdue)['expires_at']})
    check(abs(left - 2 * HOUR) < 90, f'the overdue lease has {left:.0f} s left')
    machine.check_left(lease, HOUR)


@test()
def clock_that_is_wrong_at_boot_and_corrected_keeps_every_remaining_time(env):
    machine = with_network(env)
    old = machine.lease(HOUR)
    for wrong in 2 * HOUR, -2 * HOUR:
        machine.boot(uptime=30, clock=wrong)
        new = machine.lease(HOUR)
        check(abs(seconds_off(new) - wrong) < 5, 'it is not dated by the clock of the machine')
        machine.wait_for_end(machine.lease(1))
        machine.check_left(old, HOUR)
        machine.set_clock(0)
        check(abs(seconds_off(machine.lease(HOUR))) < 5, 'the date does not follow the correction')
        machine.check_left(old, HOUR)
        machine.check_left(new, HOUR)


@test()
def history_is_found_by_time_after_the_clock_was_set_back(env):
    machine = with_network(env)
    lease = machine.lease(HOUR)
    # After a clock correction, replicated time is slightly behind the wall clock. That lag must not
    # shorten the first lease.
    granted = time.time()
    wait_until('the clock has moved on', lambda: time.time() > granted + 0.3)
    machine.set_clock(24 * HOUR)
    for _ in range(20):
        machine.lease(HOUR)
    machine.set_clock(0)
    last = machine.lease(HOUR)
    machine.check_left(lease, HOUR)
    later = datetime.datetime.fromisoformat(last['allocated_at'].replace('Z', '+00:00'))
    wait_until('the clock has moved on', lambda: time.time() > later.timestamp() + 0.1)
    machine.lease(HOUR)
    for allocation, count in (lease, 1), (last, 22):
        then = machine.client.get(f'/allocations?at={allocation["allocated_at"]}').json()
        check_equal(len(then), count, f'allocations at {allocation["allocated_at"]}')
