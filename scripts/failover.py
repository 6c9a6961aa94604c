#!/usr/bin/env python3
"""The client of `3-node-cluster.sh failover`, which restarts the leader between these two steps.

  failover.py allocate RECORD VRF CIDR PID URL...   allocates, and kills the process PID halfway
  failover.py verify RECORD VRF URL                 compares the record with the data at URL

RECORD is a file for the acknowledged allocations. It is created just before the kill.
"""
import concurrent.futures
import http.client
import itertools
import json
import os
import pathlib
import signal
import sys
import time
import urllib.error
import urllib.request
from typing import Any

ALLOCATIONS = 1000
CLIENTS = 4
RESPONSE_SECONDS_MAX = 10
RETRY_SECONDS_MAX = 30
RETRY_PAUSE_SECONDS = 0.005
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def send(urls: list[str], path: str, body: Any = None, key: str = '') -> Any:
    """Tries the nodes in turn. The idempotency key makes it safe to repeat a write."""
    headers = {'Content-Type': 'application/json', 'Idempotency-Key': key} if body else {}
    data = json.dumps(body).encode() if body else None
    deadline = time.monotonic() + RETRY_SECONDS_MAX
    for url in itertools.cycle(urls):
        request = urllib.request.Request(f'{url}/api/v1/{path}', data, headers)
        try:
            with OPENER.open(request, timeout=RESPONSE_SECONDS_MAX) as response:
                return json.load(response)
        except (OSError, http.client.HTTPException) as error:
            is_refused = isinstance(error, urllib.error.HTTPError) and error.code not in (503, 504)
            if is_refused or time.monotonic() > deadline:
                sys.exit(f'The request to {request.full_url} failed: {error}')
        time.sleep(RETRY_PAUSE_SECONDS)


def allocate(record: pathlib.Path, vrf: str, cidr: str, pid: str, *urls: str) -> None:
    send(list(urls), 'vrfs', {'name': vrf}, vrf)
    network = send(list(urls), 'networks', {'cidr': cidr, 'vrf': vrf}, f'{vrf}-network')
    times = []

    def allocate_one(number: int) -> tuple[str, str]:
        if number == ALLOCATIONS // 2:
            record.touch()
            os.kill(int(pid), signal.SIGKILL)
        first, host = number % len(urls), f'host-{number}'
        allocation = send([*urls[first:], *urls[:first]], 'allocations',
                          {'network_id': network['id'], 'hostname': host}, f'{vrf}-{host}')
        times.append(time.monotonic())
        return host, allocation['ip']

    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as clients:
        hosts = dict(clients.map(allocate_one, range(ALLOCATIONS)))
    times.sort()
    pause = max(later - earlier for earlier, later in zip(times, times[1:]))
    record.write_text(json.dumps({'hosts': hosts, 'pause': pause}), encoding='ascii')


def verify(record: pathlib.Path, vrf: str, url: str) -> None:
    measured = json.loads(record.read_text(encoding='ascii'))
    stored = [(one['hostname'], one['ip']) for one in send([url], f'allocations?vrf={vrf}')]
    lost = set(measured['hosts'].items()) - set(stored)
    # A duplicate is an address that went to a second host, or a second address for one request.
    addresses = [address for _, address in (*stored, *lost)]
    duplicates = len(addresses) - len(set(addresses)) + len(stored) - len(dict(stored))
    print(f'Longest pause:        {measured["pause"] * 1000:.0f} ms\n'
          f'Allocated addresses:  {len(measured["hosts"])}\n'
          f'Lost addresses:       {len(lost)}\n'
          f'Duplicate addresses:  {duplicates}')
    sys.exit(1 if lost or duplicates else 0)


def main() -> None:
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # The calling script cleans up.
    if len(sys.argv) < 5:
        sys.exit(__doc__)
    if sys.argv[1] == 'allocate':
        allocate(pathlib.Path(sys.argv[2]), *sys.argv[3:])
    else:
        verify(pathlib.Path(sys.argv[2]), *sys.argv[3:])


if __name__ == '__main__':
    main()
