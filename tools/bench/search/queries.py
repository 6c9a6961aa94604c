"""The queries of the search benchmark, for ipam and for PostgreSQL."""
from typing import NamedTuple
from urllib.parse import quote

from hosts import hosts
from postgres import TEXT_COLUMNS


class Query(NamedTuple):
    title: str
    path: str
    condition: str
    trigram_condition: str = ''  # It replaces a condition that pg_trgm cannot speed up.
    needs_field: bool = False


def anywhere(word: str, columns: tuple[str, ...] = TEXT_COLUMNS) -> str:
    return '(' + ' OR '.join(f"{name} ILIKE '%{word}%'" for name in columns) + ')'


def search(title: str, text: str) -> Query:
    return Query(f'Search for {title}', f'/api/v1/search?broad=true&limit=1000&q={quote(text)}',
                 ' AND '.join(anywhere(word) for word in text.split()))


def listed(text: str, route: str = 'allocations') -> str:
    return f'/api/v1/{route}?limit=1000&filter={quote(text)}'


def equal(key: str, value: str) -> Query:
    return Query(f'`{key}={value}`', listed(f'{key}={value}'),
                 f"lower({key}) = '{value.lower()}'", f"{key} ILIKE '{value}'")


def main_queries(count: int) -> list[Query]:
    last = next(hosts(count - 1, count))
    asset = last.description.split()[-1]
    return [search('a part of a hostname', last.hostname.split('.')[0][1:]),
            search('a word that no host has', 'printer'),
            Query('Filter with a word of one description', listed(asset), anywhere(asset)),
            equal('rack', 'r1234'), equal('owner', 'TEAM-77'),
            Query('`hostname~*0999*`', listed('hostname~*0999*'), "hostname ILIKE '%0999%'"),
            Query('`warranty<2027-01-02`, a custom field', listed('warranty<2027-01-02'),
                  "warranty < '2027-01-02'", needs_field=True)]


def further_queries() -> list[Query]:
    rack = equal('rack', 'r1234')
    return [search('two letters that no host has', 'xq'),
            search('three common words', 'staging proxy lon3'),
            search('a word of every tenth host', 'backup'),
            Query('`owner=""`', listed('owner=""'), "owner = ''"),
            rack._replace(title='`rack=r1234`, newest first', path=rack.path + '&sort=-id'),
            rack._replace(title='`rack=r1234`, by address', path=listed('rack=r1234', 'addresses')),
            Query("NetBox's `q`", '/api/ipam/ip-addresses/?limit=1000&q=A1234',
                  anywhere('A1234', ('hostname', 'description')))]
