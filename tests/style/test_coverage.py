#!/usr/bin/env python3
"""Checks that every route and error of the API has a test, as listed in coverage.txt.

Every route and error must be in the list. Each listed test must exist and mention the route or the
error reason. `--write` adds missing entries with the tests that it finds, and keeps valid entries.
An entry for a route or error that was removed stays and fails, because clients may depend on it.
"""
import collections
import os
import re
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
LIST = 'tests/style/coverage.txt'
TESTS_MAX = 3  # that --write names for each
# Where tests are looked for, the plainest first.
TEST_FOLDERS = ('tests/unit/api', 'tests/unit/http', 'tests/unit/server', 'tests/unit/cli',
                'tests/e2e/api', 'tests/e2e/cli', 'tests/e2e/cluster', 'tests/e2e/netbox',
                'tests/e2e/operations')


def read(path):
    with open(os.path.join(ROOT, path), encoding='utf-8') as file:
        return file.read()


def routes_served():
    text = read('src/api/route.cpp')
    table = text[text.index('constexpr Route routes[]'):]
    table = table[:table.index('\n};')]
    rows = re.findall(r'\{\s*(?:http::)?(?:Method|M)::(\w+),\s*"/?([^"]*)"', table)
    names = {'delete_': 'DELETE'}
    return [f'{names.get(method, method.upper())} {pattern}' for method, pattern in rows]


def reasons():
    return re.findall(r'ProblemRow\{P::\w+,\s*(\d+),\s*"(\w+)"', read('src/api/core/problems.cpp'))


# ---- the tests ----
def tests_of_cpp(path, text):
    """(name, text) of each TEST_CASE; helpers before the first one belong to none."""
    starts = list(re.finditer(r'^TEST_CASE\("((?:[^"\\]|\\.)*)"', text, re.M))
    for here, after in zip(starts, starts[1:] + [None]):
        yield here.group(1), text[here.start():after.start() if after else len(text)]


def tests_of_python(path, text):
    """(name, text) of each e2e test, with the functions of its module that it calls."""
    starts = list(re.finditer(r'^(@test\(.*\)\n)?(?:def|class) (\w+)', text, re.M))
    bodies = {here.group(2): text[here.start():after.start() if after else len(text)]
              for here, after in zip(starts, starts[1:] + [None])}
    for here in starts:
        if not here.group(1):
            continue
        used, todo = [], [here.group(2)]
        while todo:
            name = todo.pop()
            if name in used:
                continue
            used.append(name)
            todo += [other for other in bodies if re.search(rf'\b{other}\b', bodies[name])]
        yield here.group(2), ''.join(bodies[name] for name in used)


def all_tests():
    """(file, name) -> text."""
    found = collections.OrderedDict()
    for folder in TEST_FOLDERS:
        for name in sorted(os.listdir(os.path.join(ROOT, folder))):
            path = f'{folder}/{name}'
            split = {'.cpp': tests_of_cpp, '.py': tests_of_python}.get(os.path.splitext(name)[1])
            if split:
                for test, text in split(path, read(path)):
                    found[path, test] = text
    return found


def mentions_route(text, route):
    """The method by one of its names, then the path, with anything for {id} and the like."""
    method, pattern = route.split(' ', 1)
    words = {'GET': 'get|GET|same_on_all', 'POST': 'post|POST', 'PATCH': 'patch|PATCH',
             'DELETE': 'del|delete|delete_|DELETE'}[method]
    begin = rf'\b(?:{words})\b(?:\([\w.]+,)?'
    path = re.sub(r'\\\{\w+\\\}', lambda _: r'[^"\'/?\s]+', re.escape(pattern.strip('/')))
    if not path:  # of the index
        return re.search(begin + r'\(?["\' ](?:/api/v1)?/?["\' ]', text) is not None
    between = r'[^\w]{1,8}(?:f["\'])?(?:/?api/v1)?/?'
    return re.search(begin + between + path + r'(?=["\'?\s])', text) is not None


def mentions_reason(text, reason):
    return re.search(rf'\b{reason}\b', text) is not None


# ---- the list ----
def all_wanted():
    """what -> (kind, its name in a test's text); in the order of the list."""
    wanted = collections.OrderedDict()
    for route in routes_served():
        method, pattern = route.split(' ', 1)
        wanted[f'{method} /{pattern}'] = ('route', route)
    for status, reason in reasons():
        wanted[f'{status} {reason}'] = ('error', reason)
    return wanted


def speaks(kind, name, text):
    return mentions_route(text, name) if kind == 'route' else mentions_reason(text, name)


def parse(text):
    """what -> [(file, test)]: a line for each route or error, and below it one for each test."""
    listed, tests = collections.OrderedDict(), []
    for line in text.splitlines():
        if line.startswith('  '):
            tests.append(tuple(line.strip().split(': ', 1)))
        elif line in listed:
            raise ValueError(f'{line} is listed twice')
        else:
            tests = listed[line] = []
    return listed


def problems_of(listed, wanted, tests):
    for what in listed:
        if what not in wanted:
            yield f'{what}: the program has no such route or error'
    for what, (kind, name) in wanted.items():
        if not listed.get(what):
            yield f'{what}: has no test'
        for test in listed.get(what, []):
            if test not in tests:
                yield f'{what}: there is no test {": ".join(test)}'
            elif not speaks(kind, name, tests[test]):
                yield f'{what}: "{test[1]}" does not speak of it'


def choose(kind, name, tests):
    found = [test for test, text in tests.items() if speaks(kind, name, text)]
    # The test that is about it speaks of it most, for its length; and one of each folder comes
    # before a second one of any, for they show different things.
    word = re.escape(name.split(' ')[-1]).replace(r'\{id\}', r'[^"\'/?\s]+')
    found.sort(key=lambda test: -len(re.findall(word, tests[test])) / (len(tests[test]) + 500))
    first = {}
    for test in found:
        first.setdefault(os.path.dirname(test[0]), test)
    chosen = list(first.values()) + [test for test in found if test not in first.values()]
    return chosen[:TESTS_MAX]


def completed(listed, wanted, tests):
    """The text of the list with what is missing."""
    lines = []
    for what in [*wanted, *(what for what in listed if what not in wanted)]:
        shown = listed.get(what, [])
        if what in wanted:
            shown = [test for test in shown if test in tests and speaks(*wanted[what], tests[test])]
            shown = shown or choose(*wanted[what], tests)
        lines += [what, *(f'  {file}: {test}' for file, test in shown)]
    return '\n'.join(lines) + '\n'


def self_test():
    """The rules find what they are for."""
    good = 'TEST_CASE("a") {\n  get("networks/net-1/stats"); "NETWORK_FULL"\n}\n'
    tests = dict(tests_of_cpp('x', good + 'TEST_CASE("b") {}\n'))
    assert list(tests) == ['a', 'b'] and 'stats' not in tests['b']
    assert mentions_route(tests['a'], 'GET networks/{id}/stats')
    assert not mentions_route(tests['a'], 'GET networks/{id}')
    assert not mentions_route(tests['a'], 'POST networks/{id}/stats')
    assert mentions_reason(tests['a'], 'NETWORK_FULL') and not mentions_reason(tests['a'], 'FULL')
    called = dict(tests_of_python('x', 'def h():\n  "/vrfs"\n\n@test(3)\ndef t(env):\n  h()\n'))
    assert list(called) == ['t'] and '/vrfs' in called['t']
    wanted = {'GET /a': ('route', 'GET a'), '409 B': ('error', 'B')}
    shown = {('f', 't: 1'): 'get("/a")', ('f', 'u'): '"B"'}
    good = 'GET /a\n  f: t: 1\n409 B\n  f: u\n'
    assert not list(problems_of(parse(good), wanted, shown))
    assert completed({}, wanted, shown) == completed(parse(good), wanted, shown) == good
    for broken in ('409 B\n  f: u\n', 'GET /a\n409 B\n  f: u\n', good.replace('t: 1', 'v'),
                   good.replace('t: 1', 'u'), good + 'GET /c\n  f: u\n'):
        assert list(problems_of(parse(broken), wanted, shown)), broken
    assert completed(parse(good + 'GET /c\n  f: u\n'), wanted, shown).endswith('GET /c\n  f: u\n')


def main():
    self_test()
    wanted, tests = all_wanted(), all_tests()
    if not routes_served() or not reasons():
        print('coverage: cannot find the tables of routes and errors in the source')
        return 1
    if '--write' in sys.argv[1:]:
        text = completed(parse(read(LIST)), wanted, tests)
        with open(os.path.join(ROOT, LIST), 'w', encoding='utf-8') as file:
            file.write(text)
    found = list(problems_of(parse(read(LIST)), wanted, tests))
    for problem in found:
        print(f'{LIST}: {problem}')
    print(f'{len(wanted)} routes and errors, {len(tests)} tests, {len(found)} violations')
    if found:
        print('tests/style/test_coverage.py --write adds what is missing')
    return 1 if found else 0


if __name__ == '__main__':
    sys.exit(main())
