"""Runs a standalone server on a machine whose uptime the test sets."""
import os
import subprocess
import time

from harness import Client, Skip, check, check_equal, free_port, wait_until
from harness.clocks import seconds_off
from harness.preloads import own_wall_clock

GUARD_SECONDS = 600


def with_uptime(seconds):
    """Returns the words that run a command on a machine that has been up for this long."""
    offset = seconds - int(time.clock_gettime(time.CLOCK_BOOTTIME))
    unshare = ['unshare', '--map-root-user', '--time', f'--boottime={offset}']
    if subprocess.run([*unshare, 'true'], capture_output=True, check=False).returncode != 0:
        raise Skip('time namespaces are not available')
    return unshare


class Machine:
    """A standalone server with a wall clock and an uptime that the test chooses."""

    def __init__(self, env):
        self.env, self.port, self.process, self.client = env, free_port(), None, None
        env.variables.update({
            **own_wall_clock(env), 'FAKETIME_TIMESTAMP_FILE': env.path('clock'),
            'FAKETIME_NO_CACHE': '1'})

    def set_clock(self, seconds):
        with open(self.env.path('clock.new'), 'w', encoding='ascii') as file:
            file.write(f'{seconds:+d}\n')
        os.replace(self.env.path('clock.new'), self.env.path('clock'))

    def boot(self, uptime, clock):
        if self.process:
            self.process.kill()
        self.set_clock(clock)
        unshare = with_uptime(uptime)
        self.process = self.env.start('server', [
            *unshare, './ipam', 'server', '--host', '127.0.0.1', '--port', str(self.port)])
        self.client = Client(self.port)
        wait_until('the server is healthy',
                   lambda: self.client.request('GET', '/health').status == 200)

    def lease(self, ttl):
        return self.client.post('/allocations', {'cidr': '10.0.0.0/24', 'ttl': ttl}).json()

    def current(self, lease):
        return self.client.get(f'/allocations/{lease["id"]}').json()

    def wait_for_end(self, lease):
        wait_until(f'{lease["id"]} expires', lambda: self.current(lease)['status'] == 'expired')

    def check_left(self, lease, seconds):
        """Checks that the lease is active and expires in about `seconds` of real time."""
        now = self.current(lease)
        check_equal(now['status'], 'allocated', f'status of {lease["id"]}')
        left = seconds_off({'allocated_at': now['expires_at']})
        check(seconds - 90 < left <= seconds + 2, f'{lease["id"]} has {left:.0f} s left')
