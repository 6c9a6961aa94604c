"""Runs one server on a generated plan, and measures single requests on it."""
import http.client
import itertools
import os
import shutil
from collections.abc import Callable
from typing import NamedTuple

import plan
from harness import Environment
from harness.browsers import Site
from harness.openid import person
from installation import DATA, EXAMPLES, SECONDS_MAX, Installation, wait_for_state_db
from meter import Meter
from subjects import Subjects, existing_objects
from typical import Typical


class Sample(NamedTuple):
    seconds: float
    response_bytes: int


def generate(env: Environment, sites: int) -> None:
    server = Installation(env)
    planner, automation = (server.caller(server.new_token(name, 'admin'))
                           for name in ('planner', 'automation'))
    plan.fill(planner, automation, sites)
    server.stop()


def provide_plan(env: Environment, sites: int, plans: str | None) -> None:
    """Puts the address plan into the data directory.

    If `plans` is set, it names a folder in which generated plans are cached.
    """
    kept = plans and os.path.join(plans, f'{sites}-sites')
    if kept and os.path.exists(kept):
        shutil.copytree(kept, env.path(DATA))
        return
    generate(env, sites)
    if kept:
        shutil.copytree(env.path(DATA), kept)


class MeasuredServer:
    """A standalone server with a mock identity provider, and the callers who have signed in."""

    def __init__(self, env: Environment, sites: int) -> None:
        self.site = Site(env).start()
        self.admin = self.site.admin
        self.admin.seconds_max = SECONDS_MAX
        self.admin.close()
        # These sites are in the middle, so that a scan from either end cannot find them early.
        homes = range(sites // 2, sites // 2 + EXAMPLES)
        for scope in (*({'site': plan.site_name(home)} for home in homes), {'site': 'workshop'},
                      {'within': plan.BACKBONE}, {'within': '100.64.0.0/10'}):
            self.admin.post('/grants', {'group': 'team', 'role': 'editor', **scope})
        self.admin.post('/grants', {'group': 'guests', 'role': 'viewer', 'vrfs': [plan.SMALL_VRF]})
        self.credentials = {'admin': self.admin.credentials,
                            'team': self.site.sign_in(person('member', 'team')).credentials,
                            'guest': self.site.sign_in(person('guest', 'guests')).credentials}
        self.existing = [existing_objects(self.admin, sites, home) for home in homes]
        self.meter = Meter(self.site.server.popen.pid, self.site.port)
        self.numbers = itertools.count(1)

    def write_as_colleague(self, number: int) -> int:
        """Changes a network and an allocation, so that the measured request does not benefit from
        caches that only an idle server would have."""
        operations = [{'op': f'{kind}.update', 'id': self.existing[0][word],
                       'comments': str(number)}
                      for kind, word in (('network', 'ranged_pool'), ('allocation', 'spare_host'))]
        response = self.admin.post('/transactions', {'operations': operations}, 200)
        return int(response.headers['x-ipam-revision'])

    def measure(self, typical: Typical, caller: str,
                meter: Callable[[Callable[[], object]], float]) -> Sample:
        """Creates the objects that the request needs, and then measures the request with one of the
        meter's methods."""
        number = next(self.numbers)
        subjects = Subjects(self.site, self.existing[number % EXAMPLES], number,
                            self.write_as_colleague(number))
        path, body = subjects.fill(typical.path), subjects.fill(typical.body).encode()
        headers = {'Content-Type': 'application/json' if body[:1] in b'[{' else 'text/csv',
                   **(self.credentials.get(caller) or subjects.visitor().credentials)}
        connection = http.client.HTTPConnection('127.0.0.1', self.site.port, timeout=SECONDS_MAX)
        connection.request('GET', '/api/v1/health/live')
        connection.getresponse().read()
        wait_for_state_db(self.admin)
        status, content = 0, b''

        def send() -> None:
            nonlocal status, content
            connection.request(typical.method, path, body or None, headers)
            response = connection.getresponse()
            status, content = response.status, content_of(response)
            if typical.method != 'GET':
                wait_for_state_db(self.admin)

        seconds = meter(send)
        connection.close()
        is_empty = content == b'[]' or b'"results":[]' in content[:100]
        outcome = str(status) if status >= 300 else 'nothing' if is_empty else ''
        if outcome != typical.callers()[caller]:
            raise UnexpectedResponse(f'{status} {content[:300]!r}')
        return Sample(seconds, len(content))


class UnexpectedResponse(Exception):
    """Raised if a typical request failed or found nothing, because its cost would then say little
    about its route."""


def content_of(response: http.client.HTTPResponse) -> bytes:
    """Returns the body, or the first event of a change stream."""
    if response.headers.get_content_type() != 'text/event-stream':
        return response.read()
    return next(line for line in response if line.startswith(b'data:'))
