"""What people do, as requests to ipam and as statements for the tables of tables.py.

Each `$word` is a value of an example in route_costs/installation.py.
"""
from typing import NamedTuple

COLLEAGUE = 'colleague'


class Task(NamedTuple):
    """The first request and the first statement must find the same number of rows."""
    title: str
    requests: list[str]
    statements: list[str]


VRF = "(SELECT id FROM vrfs WHERE name = '$vrf')"
NAMESAKES = "FROM allocations WHERE lower(hostname) = '{}' AND until IS NULL ORDER BY id DESC"
CHANGES = f'SELECT * FROM audit WHERE vrf_id = {VRF} AND {{}} ORDER BY id DESC LIMIT 50'

TASKS = [
    Task('Search for an absent name',
         ['/allocations?hostname=$absent&all=true&sort=-id&limit=4',
          '/search?q=$absent&broad=true&limit=12', '/labels?like=$absent'],
         [f'SELECT * {NAMESAKES.format("$absent")} LIMIT 4',
          """SELECT * FROM allocations WHERE is_active AND until IS NULL
             AND (hostname || ' ' || details) ILIKE '%$absent%' LIMIT 12""",
          "SELECT * FROM networks WHERE details ILIKE '%$absent%' LIMIT 12"]),
    Task('Open the activity of a hostname',
         ['/allocations?hostname=$hostname&all=true&sort=-id&limit=6',
          '/history?resource=$allocation&limit=50&group=write'],
         [f'SELECT * {NAMESAKES.format("$hostname")} LIMIT 6',
          "SELECT * FROM audit WHERE resource = '$allocation' ORDER BY id DESC LIMIT 50"]),
    Task('Open the overview',
         ['/stats/fullest?vrf=$vrf&$order&limit=$ranked', '/observations/summary?vrf=$vrf',
          '/history?vrf=$vrf&limit=7&group=write'],
         [f"""SELECT cidr, used FROM networks JOIN (SELECT network_id AS id, count(*) AS used
                FROM allocations WHERE is_active AND until IS NULL GROUP BY 1) counts USING (id)
              WHERE vrf_id = {VRF} ORDER BY used / 2 ^ (32 - masklen(cidr)) DESC LIMIT $ranked""",
          f"""SELECT a.ip IS NULL, a.mac <> o.mac, count(*) FROM observations o
              LEFT JOIN allocations a ON (a.vrf_id, a.ip) = (o.vrf_id, o.ip) AND is_active
                AND until IS NULL WHERE o.vrf_id = {VRF} GROUP BY 1, 2""",
          f'SELECT * FROM audit WHERE vrf_id = {VRF} ORDER BY id DESC LIMIT 7']),
    Task('Find who deleted a subnet of a /8',
         ['/history?within=10.0.0.0/8&vrf=$vrf&action=network_deleted&limit=50'],
         [CHANGES.format("place <<= '10.0.0.0/8' AND action = 'network_deleted'")]),
    Task("List one person's changes in a /16",
         [f'/history?within=$region_cidr&vrf=$vrf&actor={COLLEAGUE}&limit=50&group=write'],
         [CHANGES.format(f"place <<= '$region_cidr' AND actor = '{COLLEAGUE}'")]),
    Task('Export a site as it was earlier',
         ['/export?format=csv&site=$site&at=$revision'],
         ["""SELECT a.*, cidr FROM networks n JOIN allocations a ON a.network_id = n.id
             WHERE site = '$site' AND is_active AND revision <= $revision
               AND (until IS NULL OR until > $revision) ORDER BY ip""",
          "SELECT * FROM networks WHERE site = '$site'"]),
]
