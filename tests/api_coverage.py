#!/usr/bin/env python3
"""Checks that the tests have received a success from every route, and every error of the API.

If IPAM_TEST_RECORD names a file, the tests append lines such as these to it:

    declared GET /api/v1/vrfs/{id}     a row of the native or the NetBox-compatible route table
    declared 404 VRF_NOT_FOUND         a row of the table of errors
    served GET /api/v1/vrfs/blue       a request that succeeded, with its path or its pattern
    served 404 VRF_NOT_FOUND           an error that was returned

`api_coverage.py RECORD` lists what is declared and was not served. The result is meaningful only
after all unit tests and all end-to-end tests have run.
"""
import re
import sys

# The errors that no request can cause. Each value explains why the server's error table lists the
# error anyway.
NEVER_SERVED = {
    '411 LENGTH_REQUIRED': 'It is documented, but a request without a length has an empty body.',
}


def row_of(served, declared):
    """Returns the declared row that a served request or error belongs to, or None."""
    if served in declared:
        return served
    # A literal segment takes precedence over a placeholder, as in the routers.
    for row in sorted(declared, key=lambda row: row.count('{')):
        if re.fullmatch('[^/]+'.join(map(re.escape, re.split(r'\{\w+\}', row))), served):
            return row
    return None


def violations(lines, never_served):
    found = {'declared': set(), 'served': set()}
    for line in lines:
        kind, what = line.split(' ', 1)
        found[kind].add(what)
    declared = found['declared']
    if not declared:
        return ['the record lacks the tables of routes and errors, which test_api_model writes']
    served = {row_of(what, declared) for what in found['served']}
    missing = sorted(declared - served - set(never_served), key=lambda row: row.split()[::-1])
    return [*(f'no test received the error {row}' if row[0].isdigit()
              else f'no test received a success from {row}' for row in missing),
            *(f'remove {row} from NEVER_SERVED, because it was served or does not exist'
              for row in never_served if row in served or row not in declared)]


def check_canaries():
    """Tests the checker itself. Removing a line from a complete record must cause a violation, even
    if a similar line is added."""
    tables = ['declared GET /a/{id}', 'declared GET /a/all', 'declared 409 FULL']
    served = ['served GET /a/1', 'served GET /a/all', 'served 409 FULL']
    similar = ['served GET /a', 'served GET /a/1/b', 'served POST /a/1', 'served 400 FULL']
    assert not violations(tables + served, {})
    assert violations(served, {})
    for lost, row in zip(served, tables):
        [message] = violations(tables + [line for line in served if line != lost] + similar, {})
        assert message.endswith(row.removeprefix('declared ')), message
    assert not violations(tables + served[:2], {'409 FULL': ''})
    assert violations(tables + served, {'409 FULL': ''})
    assert violations(tables + served, {'409 GONE': ''})


def main():
    if len(sys.argv) != 2 or sys.argv[1].startswith('-'):
        print(__doc__.strip(), file=sys.stderr)
        return 2
    check_canaries()
    with open(sys.argv[1], encoding='utf-8') as file:
        lines = set(file.read().splitlines())
    found = violations(lines, NEVER_SERVED)
    count = sum(line.startswith('declared ') for line in lines)
    print(*found, f'{count} routes and errors, {len(found)} violations', sep='\n')
    return 1 if found else 0


if __name__ == '__main__':
    sys.exit(main())
