"""The sites and networks of the company. Times in this package are hours since its first day."""
import dataclasses
import functools
import ipaddress
import time

DAY, WEEK, MONTH = 24, 7 * 24, 30 * 24
FIRST_DAY_SECONDS = 1_930_348_800  # This is the start of 4 March 2031 in UTC.
ROUTERS = {'campus': '10.1.0.1', 'datacenter': '10.2.0.1', 'branch': '10.3.0.1'}


def unix_time(hours):
    return FIRST_DAY_SECONDS + int(hours * 3600)


def is_working_day(day: int) -> bool:
    return time.gmtime(unix_time(day * DAY)).tm_wday < 5


@dataclasses.dataclass(eq=False)
class Network:
    """The first address is the gateway. In an attached network, the second is the scanner's."""
    name: str
    site: str
    cidr: str
    servers: int = 0  # The number of recorded hosts on the first day.
    pool: range = range(0)
    is_scanned: bool = True
    is_attached: bool = False
    has_reserved_hosts: bool = False  # Its hosts with recorded MAC addresses use DHCP.

    @functools.cached_property
    def prefix(self):
        return ipaddress.ip_network(self.cidr)

    def address(self, offset):
        return str(self.prefix[offset])

    @functools.cached_property
    def static_addresses(self):
        """An IPv6 network lists only its first few."""
        return [self.address(offset) for offset in range(2, min(self.prefix.num_addresses, 256) - 1)
                if offset not in self.pool]


NETWORKS = (
    OFFICE := Network('Office', 'campus', '10.1.0.0/26', 8, range(36, 63), is_attached=True,
                      has_reserved_hosts=True),
    OFFICE_6 := Network('Office IPv6', 'campus', '2001:db8:1::/64', 4, is_attached=True),
    # The router of this network answers every ARP request.
    LAB := Network('Lab', 'campus', '10.1.1.0/27', 4, is_attached=True),
    WIFI := Network('Wi-Fi', 'campus', '10.1.2.0/26', 0, range(3, 63)),
    WIFI_6 := Network('Wi-Fi IPv6', 'campus', '2001:db8:1:2::/64', 0, range(0x1000, 0x10000),
                      is_scanned=False),
    GUESTS := Network('Guests', 'campus', '10.1.3.0/26', 2, range(30, 50), is_scanned=False),
    CLASSROOM := Network('Classroom', 'campus', '10.1.4.0/28', 0, range(5, 15), is_scanned=False),
    WEEKDAYS := Network('Desks', 'campus', '10.1.5.0/26', 25, is_scanned=False),
    FINISHED := Network('Cameras', 'campus', '10.1.6.0/26', 3, is_scanned=False),
    BUILDS := Network('Builds', 'datacenter', '10.2.0.0/25', 3, has_reserved_hosts=True),
    MONTHLY := Network('Databases', 'datacenter', '10.2.1.0/25', 10),
    DAILY := Network('Customers', 'datacenter', '10.2.2.0/25', 84, is_scanned=False),
    WEB := Network('Web', 'datacenter', '10.2.3.0/26', 8),
    WEB_6 := Network('Web IPv6', 'datacenter', '2001:db8:2:3::/64', 6),
    Network('Storage', 'datacenter', '10.2.4.0/27', 28, is_scanned=False),
    Network('Consoles', 'datacenter', '10.2.5.0/27', 23, is_scanned=False),
    MIXED := Network('Applications', 'datacenter', '10.2.6.0/25', 10, is_scanned=False),
    SLOWING := Network('Analytics', 'datacenter', '10.2.7.0/25', 10, is_scanned=False),
    BRANCH := Network('Branch', 'branch', '10.3.0.0/26', 6, range(40, 60)),
    *(LINKS := [Network(f'Link to {site}', site, f'10.0.0.{4 * number}/30', 1)
                for number, site in enumerate(ROUTERS)]),
)
PARENTS = ('10.0.0.0/8', '10.1.0.0/16', '10.2.0.0/16', '10.3.0.0/16', '2001:db8::/32')
