#!/usr/bin/env python3
"""Checks that the server and the web UI agree on the metadata keys that ipam maintains.

The server refuses a custom field for such a key, so the web UI must not offer one. The API does not
publish the list, and each side therefore has its own copy.
"""
import pathlib
import re
import sys

from test_style import ROOT

CATALOG = pathlib.Path(ROOT, 'src/ipam/model/catalog')
SERVER = CATALOG / 'field_values.cpp'
WEB_UI = pathlib.Path(ROOT, 'web/system/field-forms.js')


def only_match(pattern: str, path: pathlib.Path) -> str:
    found: list[str] = re.findall(pattern, path.read_text(), re.S)
    if len(found) != 1:
        sys.exit(f'{path} has {len(found)} matches of {pattern}; adapt {__file__}')
    return found[0]


def keys_of_server() -> set[str]:
    """A key that ends with a dot stands for all keys that begin with it."""
    body = only_match(r'\nbool is_maintained_key\(.*?\{(.*?)\n\}', SERVER)
    constants = {only_match(rf'\b{name} = "(.*?)"', CATALOG / 'vlan.hpp')
                 for name in re.findall(r'\b\w+_key\b', body)}
    return constants | set(re.findall(r'"(.*?)"', body))


def keys_of_web_ui() -> set[str]:
    keys = re.findall(r"'(.*?)'", only_match(r'const maintainedKeys = \[(.*?)\]', WEB_UI))
    prefixes = only_match(r'/\^\(([\w|]+)\)\\\./\.test\(key\)', WEB_UI).split('|')
    return {*keys, *(f'{prefix}.' for prefix in prefixes)}


def main() -> int:
    server, web_ui = keys_of_server(), keys_of_web_ui()
    for key in sorted(server ^ web_ui):
        print(f'{(WEB_UI if key in server else SERVER).relative_to(ROOT)} lacks the key "{key}"')
    print(f'{len(server ^ web_ui)} differences in {len(server | web_ui)} maintained keys')
    return 0 if server == web_ui else 1


if __name__ == '__main__':
    sys.exit(main())
