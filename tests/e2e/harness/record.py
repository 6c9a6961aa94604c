"""Appends the routes and errors that the tests receive to the file that IPAM_TEST_RECORD names.

tests/api_coverage.py describes the lines, and checks the file after a complete run.
"""
import json
import os
import re

FILE = os.environ.get('IPAM_TEST_RECORD')
NUMBER = re.compile(r'\d+')

_written = set()


def _append(what):
    """Appends one line to the record, unless this process has already written it. A single write is
    used, because other processes append to the same file."""
    if what not in _written:
        _written.add(what)
        with open(FILE, 'a', encoding='utf-8') as file:
            file.write(f'served {what}\n')


def record_response(method, target, status, body):
    if status >= 400:
        record_error(status, body)
    elif FILE and status < 300:
        # Replace every number with 1, so that requests for thousands of IDs produce a single line.
        _append(f'{method} {NUMBER.sub("1", target.partition("?")[0].rstrip("/"))}')


def record_error(status, body):
    if not FILE:
        return
    try:
        _append(f'{status} {json.loads(body)["reason"]}')
    except (ValueError, KeyError, TypeError):
        # Errors from proxies and from the NetBox-compatible API have no `reason` field.
        pass
