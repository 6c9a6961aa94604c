"""Reads from slow-requests.md which requests may cost more on a larger address plan."""
import re
from typing import NamedTuple

from typical import Typical

HEADING = '# Requests that take longer on a larger address plan'


class Listed(NamedTuple):
    """One request that slow-requests.md lists.

    An entry such as `GET /networks?q` applies only to requests with that query parameter.
    """
    text: str
    route: str
    parameters: list[str]
    is_for_limited_callers: bool

    def covers(self, route: str, typical: Typical) -> bool:
        fields = re.findall(r'"(\w+)":', typical.body)
        pairs = typical.path.partition('?')[2].split('&')
        given = {*fields, *pairs, *(re.split('[=.]', pair)[0] for pair in pairs)}
        if not any(re.fullmatch(r'q=\$(ip|\w+_cidr)', pair) for pair in pairs) and 'q' in given:
            given.add('q=TEXT')  # The search is not for an address or a prefix.
        return route == self.route and given.issuperset(self.parameters)


def listed_requests(page: str) -> list[Listed]:
    """Returns the requests in the first column of the table in slow-requests.md. Each row must
    give a reason."""
    section = page.partition(HEADING + '\n')[2].partition('\n## ')[0]
    listed = []
    for requests, reason in re.findall(r'^\|(.*?)\|(.*)\|$', section, re.MULTILINE):
        for text, method, path, query in re.findall(r'`(([A-Z]+) ([^?`]+)\??([^`]*))`', requests):
            assert reason.strip(), f'slow-requests.md gives no reason for {text}'
            route = f'{method} {path if path.startswith("/api/") else "/api/v1" + path}'
            listed.append(Listed(text, route, query.split('&') if query else [],
                                 'by a limited caller' in requests))
    return listed
