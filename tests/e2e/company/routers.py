"""The ARP and neighbor caches of the routers.

A script takes the place of snmpbulkwalk, because a kernel's cache cannot follow the company's time.
network_services/scan_routers.py tests the real program with a real agent.
"""
import functools
import ipaddress
import pathlib

from company.layout import ROUTERS

CACHE_HOURS = 4
COLUMN = '1.3.6.1.2.1.4.35.1.4'
WALKER = f'''#!/bin/sh
shift $(($# - 2))
[ -e "router-$1" ] || {{ echo "Timeout: No Response from $1" >&2; exit 1; }}
[ "$2" != {COLUMN} ] || exec cat "router-$1"
'''


def install_walker(env):
    walker = pathlib.Path(env.path('snmpbulkwalk'))
    walker.write_text(WALKER, encoding='ascii')
    walker.chmod(0o755)
    env.variables['PATH'] = f'{env.directory}:{env.variables["PATH"]}'


@functools.cache
def entry(ip, mac):
    packed = ipaddress.ip_address(ip).packed
    index = '.'.join(map(str, (1 if len(packed) == 4 else 2, len(packed), *packed)))
    return f'.{COLUMN}.1.{index} "{mac.upper().replace(":", " ")} "\n'


def write_caches(env, world):
    """A cache has the host that spoke last at each address."""
    cached = {ip: host for ip, (host, left) in world.departed.items()
              if world.now - left < CACHE_HOURS}
    cached.update((ip, hosts[world.now % len(hosts)]) for ip, hosts in world.running.items())
    for site, router in ROUTERS.items():
        path = pathlib.Path(env.path(f'router-{router}'))
        path.unlink(missing_ok=True)
        if site not in world.unreachable_sites:
            path.write_text(''.join(entry(ip, host.mac) for ip, host in cached.items()
                                    if host.network.site == site), encoding='ascii')
