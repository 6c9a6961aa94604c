"""Reads from the pages in this folder which requests may cost more on a larger address plan."""
import pathlib
import re
from typing import NamedTuple

from typical import Typical

PAGES = ('slow-requests.md', 'growing-requests.md')


class Listed(NamedTuple):
    """One request that a page lists.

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


def listed_requests() -> list[Listed]:
    """Returns the requests in the first column of the tables. Each row must give a reason."""
    pages = ''.join(pathlib.Path(__file__).with_name(name).read_text('utf-8') for name in PAGES)
    listed = []
    for requests, reason in re.findall(r'^\|(.*?)\|(.*)\|$', pages, re.MULTILINE):
        for text, method, path, query in re.findall(r'`(([A-Z]+) ([^?`]+)\??([^`]*))`', requests):
            assert reason.strip(), f'no reason is given for {text}'
            route = f'{method} {path if path.startswith("/api/") else "/api/v1" + path}'
            listed.append(Listed(text, route, query.split('&') if query else [],
                                 'by a limited caller' in requests))
    return listed
