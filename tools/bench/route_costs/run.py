#!/usr/bin/env python3
"""Checks that requests stay cheap in a large installation with a long history.

The part `screens` records the requests of the web UI in Chromium, and fails if one takes more than
100 ms of processor time. The part `routes` sends a typical request to every route of both APIs. It
fails if one takes more than three times as long as on a tenth of the data without being listed, or
blocks the io thread for more than 250 ms. The part `customers` allows 100 ms for the former tenants
of an address. tools/bench/README.md describes the method. Use a release build.
"""
import argparse
import math
import os
import re
import shutil
import sys
from collections.abc import Iterator
from typing import NamedTuple

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
sys.path += [os.path.join(ROOT, folder) for folder in ('tests/e2e', 'tests')]
from api_coverage import row_of  # noqa: E402
from customers import check_customers  # noqa: E402
from harness import Environment  # noqa: E402
from harness.netbox import netbox_routes  # noqa: E402
from harness.tokens import Caller  # noqa: E402
from installation import DATA, Installation, environment  # noqa: E402
from limits_page import Listed, listed_requests  # noqa: E402
from measured_server import MeasuredServer, UnexpectedResponse, provide_plan  # noqa: E402
from recording import install_recorder  # noqa: E402
from screens import SCREEN_SECONDS_MAX, check_screens  # noqa: E402
from typical import Typical, parse, typical_requests  # noqa: E402

NETWORKS = 30_000  # On a plan with more networks, the bound of a screen grows in proportion.
RATIO_MAX = 3
TURN_SECONDS_MAX = 0.25
# Other activity on the machine can only add processor time, so the smallest of several samples is
# used. A request that exceeds its limit is sampled more often before it counts as a failure.
SAMPLES_MIN, SAMPLES_MAX = 2, 12
# Sampling stops early after this much processor time, because the noise is small in comparison.
SAMPLED_SECONDS_MAX = 0.5


class Result(NamedTuple):
    small_seconds: float
    large_seconds: float
    # The factor by which the response is larger on the large plan. It is 1 for most requests.
    size_ratio: float
    turn_seconds: float

    def ratio(self) -> float:
        return self.large_seconds / self.small_seconds

    def grows(self) -> bool:
        return self.ratio() > RATIO_MAX * self.size_ratio

    def verdict(self, is_listed: bool, turn_seconds_max: float = TURN_SECONDS_MAX) -> str:
        """Returns a word that classifies the result. The word is in capitals if the result is a
        failure."""
        if self.turn_seconds > turn_seconds_max:
            return 'BLOCKS'
        if self.grows():
            return 'listed' if is_listed else 'GROWS'
        return 'larger' if self.ratio() > RATIO_MAX else 'ok'


def declared_routes(server: MeasuredServer) -> set[str]:
    client = Caller(server.site.port, server.admin.credentials)
    client.root = ''
    # The Allow header names HEAD and OPTIONS for every path, so they do not identify a route.
    netbox = [f'{method} {path}' for method, path in netbox_routes(client)
              if method not in ('HEAD', 'OPTIONS')]
    return {*server.admin.get('').json()['routes'], 'GET /api/', *netbox}


def route_of(typical: Typical, routes: set[str]) -> str:
    request = f'{typical.method} {typical.path.partition("?")[0]}'
    route = request if typical.method == 'OPTIONS' else row_of(request, routes)
    assert route, f'no route has the path of {typical}'
    return str(route)


def without_request(routes: set[str], listed: list[Listed]) -> list[str]:
    requests = [(route_of(typical, routes), typical) for typical in typical_requests()]
    return [*sorted(routes - {route for route, _ in requests}),
            *(f'{entry.text}, which is listed as an exception' for entry in listed
              if not any(entry.covers(*request) for request in requests))]


def compare(small: MeasuredServer, large: MeasuredServer, typical: Typical, caller: str,
            is_listed: bool) -> Result:
    # Measure how long the first request blocks the io thread, because that request may have to
    # build an index.
    turn = large.measure(typical, caller, large.meter.longest_turn).seconds
    result, spent = Result(math.inf, math.inf, 1, turn), 0.0
    for count in range(1, SAMPLES_MAX + 1):
        low, high = (each.measure(typical, caller, each.meter.cost) for each in (small, large))
        # In a virtual machine, the kernel sometimes accounts no time at all for a short request.
        if low.seconds == 0 or high.seconds == 0:
            continue
        size_ratio = high.response_bytes / max(low.response_bytes, 1)
        result = Result(min(result.small_seconds, low.seconds),
                        min(result.large_seconds, high.seconds),
                        size_ratio if size_ratio > 1.5 else 1, turn)
        spent += high.seconds
        is_settled = not result.grows() or spent > SAMPLED_SECONDS_MAX
        if is_listed or (count >= SAMPLES_MIN and is_settled):
            break
    assert result.small_seconds < math.inf, f'no processor time was measured for {typical}'
    return result


def check_requests(small: MeasuredServer, large: MeasuredServer, listed: list[Listed],
                   only: str) -> Iterator[str]:
    """Prints a line for each request and caller, and yields the failures."""
    routes = declared_routes(small)
    for missing in without_request(routes, listed):
        yield f'NO REQUEST: typical.py has none for {missing}'
    print('small ms  large ms  ratio  turn ms  verdict  caller   request')
    for typical in typical_requests():
        route = route_of(typical, routes)
        entries = [entry for entry in listed if entry.covers(route, typical)]
        for caller in typical.callers() if re.search(only, str(typical)) else ():
            is_listed = any(caller != 'admin' or not one.is_for_limited_callers for one in entries)
            try:
                result = compare(small, large, typical, caller, is_listed)
            except UnexpectedResponse as error:
                yield f'UNEXPECTED RESPONSE to {caller}: {typical}: {error}'
                continue
            verdict = result.verdict(is_listed)
            line = (f'{result.small_seconds * 1e3:8.2f} {result.large_seconds * 1e3:9.2f} '
                    f'{result.ratio():6.1f} {result.turn_seconds * 1e3:8.1f}  {verdict:8} '
                    f'{caller:8} {typical}')
            print(line, flush=True)
            if verdict.isupper():
                yield line


def check_canaries(small: MeasuredServer, large: MeasuredServer) -> Iterator[str]:
    """Verifies that each of the three checks detects a known fault. Otherwise, passing them would
    prove nothing."""
    if 'GET /api/v1/new' not in without_request({*declared_routes(small), 'GET /api/v1/new'}, []):
        yield 'CANARY: a route without a request was not noticed'
    scan = parse('GET /allocations?filter=allocated_at<2000-01-01 => nothing')
    result = compare(small, large, scan, 'admin', False)
    if not result.grows():
        yield f'CANARY: a search through all allocations did not grow: {result}'
    # A transaction is applied in one turn of the io thread, and parsing and rendering it take at
    # most a few more turns.
    operations = ','.join(['{"op": "allocation.create", "network_id": "$pool"}'] * 10_000)
    block = parse(f'POST /transactions {{"dry_run": true, "operations": [{operations}]}}')
    result = compare(small, large, block, 'admin', False)
    if result.verdict(False, result.large_seconds / 5) != 'BLOCKS':
        yield f'CANARY: the turn of a large transaction was not noticed: {result}'


def check_routes(env: Environment, options: argparse.Namespace) -> Iterator[str]:
    with environment(options.binary) as small_env:
        provide_plan(small_env, options.networks // 1000, options.plans)
        small = MeasuredServer(small_env, options.networks // 1000)
        large = MeasuredServer(env, options.networks // 100)
        yield from check_requests(small, large, listed_requests(), options.only)
        yield from check_canaries(small, large)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    parser.add_argument('--networks', type=int, default=NETWORKS,
                        choices=(10_000, NETWORKS, 100_000),
                        help='networks in the large plan, which has ten allocations per network')
    parser.add_argument('--part', choices=('screens', 'routes', 'customers'),
                        help='run only this part')
    parser.add_argument('--only', default='', metavar='PATTERN',
                        help='select the visits and typical requests by this regular expression')
    parser.add_argument('--plans', metavar='DIR',
                        help='keep the generated plans in this folder, and reuse them')
    parser.add_argument('--data', metavar='DIR',
                        help="measure the screens on a copy of this stopped server's data")
    options = parser.parse_args()
    if not os.access(options.binary, os.X_OK):
        parser.error(f'{options.binary} is not a program')
    if options.data and options.part != 'screens':
        parser.error('--data needs --part screens')
    return options


def check_sites(options: argparse.Namespace) -> list[str]:
    """Runs the parts that share the plan of sites."""
    seconds_max = SCREEN_SECONDS_MAX * max(1, options.networks / NETWORKS)
    failures: list[str] = []
    with environment(options.binary) as env:
        if options.data:
            shutil.copytree(options.data, env.path(DATA))
        else:
            provide_plan(env, options.networks // 100, options.plans)
        if options.part != 'routes':
            install_recorder(env)
            server = Installation(env)
            failures += check_screens(server, options.only, seconds_max)
            server.stop()
        if options.part != 'screens':
            failures += check_routes(env, options)
    return failures


def main() -> int:
    options = parse_options()
    failures = [] if options.part == 'customers' else check_sites(options)
    if options.part == 'customers' or not (options.part or options.only):
        with environment(options.binary) as env:
            failures += check_customers(env)
    print(f'\n{len(failures)} failures', *failures, sep='\n')
    return 1 if failures else 0


if __name__ == '__main__':
    sys.exit(main())
