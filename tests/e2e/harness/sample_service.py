"""Prepares a `dhcp sync` that needs no DHCP server, for tests that need any running service."""
import pathlib
from typing import Any

SYNC = ('dhcp', 'sync', 'dnsmasq', '--file', 'hosts', '--reload', 'test -e reload-works')


def add_host(env: Any, number: int, *target: str) -> None:
    env.ipam('allocate', '-c', '10.0.0.0/24', '-H', f'host-{number}', '--mac',
             f'02:00:00:00:00:{number:02}', *target)


def prepare_plan(env: Any, *target: str) -> None:
    pathlib.Path(env.path('reload-works')).touch()
    env.ipam('network', 'add', '10.0.0.0/24', '--tags', 'dhcp', *target)
    add_host(env, 1, *target)
