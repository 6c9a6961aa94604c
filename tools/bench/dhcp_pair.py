#!/usr/bin/env python3
"""Measures for how many seconds a Kea hot-standby pair answers no client after an allocation.

Each member has its own `ipam dhcp sync`. A real client requests a lease again and again, and waits
one second for each response. The result of a round is the time that it spent on requests without a
response, from the allocation until both members serve the host and are in their normal state. It
needs root, and it uses its own network and mount namespaces.
"""
import argparse
import ipaddress
import os
import sys
import time
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
import harness  # noqa: E402
from harness import dhcp_lab, jobs, kea_pair  # noqa: E402

PAUSE_SECONDS = 0.3  # The client waits this long between two requests.


def leases_in_another_subnet(env: Any, count: int) -> str:
    """Adds a subnet that no client uses, and returns a lease file that fills it with leases."""
    network = ipaddress.ip_network('10.80.0.0/14')
    env.ipam('network', 'add', str(network), '-t', 'dhcp')
    expiry = int(time.time()) + 7200
    return ('address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,'
            'state,user_context\n' + ''.join(
                f'{network[number]},02:80:{number.to_bytes(4, "big").hex(":")},,7200,{expiry},'
                f'{int(network[0])},0,0,,0,\n' for number in range(1, count + 1)))


def measure_outages(env: Any, options: argparse.Namespace) -> None:
    jobs.enter_namespaces()
    lab = dhcp_lab.Lab(env, 'kea-dhcp4')
    _, client = dhcp_lab.start_plan(env)
    pair = kea_pair.start_pair(lab, options.kea, options.heartbeat_ms,
                               leases_in_another_subnet(env, options.leases))
    if options.partner_down:
        pair.pop().process.kill()

    def wait_for_service() -> None:
        if options.partner_down:
            harness.wait_until('the primary serves without its partner',
                               lambda: pair[0].states()[0] == 'partner-down', 120)
        else:
            kea_pair.wait_for_normal_state(pair)
    wait_for_service()
    if not options.force:
        for member in pair:
            member.follow('--reload-interval', '0')
    for number in range(10, 10 + options.rounds):
        with kea_pair.requesting_leases(lab, PAUSE_SECONDS) as requests:
            client.close()  # The server closes a connection that was idle for a whole round.
            dhcp_lab.add_host(client, number)
            if options.force:
                for member in pair:
                    member.follow('--once', '--force')
            kea_pair.wait_for_plan(env, pair, 300)
            wait_for_service()
            harness.wait_until('the pair answers', lambda: len(requests) >= 10 and requests[-1][1])
        lost = [seconds for seconds, is_answered in requests if not is_answered]
        print(f'{sum(lost) + PAUSE_SECONDS * len(lost):.0f} s without a response '
              f'({len(lost)} of {len(requests)} requests)', flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--kea', type=int, choices=(2, 3), default=2,
                        help='2 for the installed Kea, or 3 for the one in .cache/kea3')
    parser.add_argument('--heartbeat-ms', type=int, default=10_000, help="Kea's heartbeat-delay")
    parser.add_argument('--force', action='store_true', help='reload both members together')
    parser.add_argument('--partner-down', action='store_true',
                        help='stop the standby server first; with Kea 2, this needs --force')
    parser.add_argument('--leases', type=int, default=0, help='leases that the pair already has')
    parser.add_argument('--rounds', type=int, default=3, help='the number of allocations')
    options = parser.parse_args()
    env = harness.Environment('pair', os.path.abspath(options.binary))
    try:
        measure_outages(env, options)
    except AssertionError:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    # Make the mounts private first. Otherwise, mounts in the new namespace would propagate to the
    # host.
    if 'IPAM_E2E_PRIVATE' not in os.environ:
        os.execvpe('unshare', ['unshare', '-n', '-m', sys.executable, *sys.argv],
                   {**os.environ, 'IPAM_E2E_PRIVATE': '1'})
    main()
