"""Starts `ipam demo`, and lists the commands whose output on its data is compared."""
import datetime
import json
import os
import pathlib
import re
import time

from harness import Client, Environment, wait_until
from harness.preloads import own_wall_clock

# Every process believes that the demo starts at this time.
START = datetime.datetime(2027, 1, 15, 12, tzinfo=datetime.timezone.utc)

# A line that begins with "!" must fail.
READING = """
tree
tree 10.10.0.0/16
network list
network list --where site=London --sort -utilization --columns cidr,vlan,utilization
network show 10.10.20.0/24
network show 10.10.0.0/16
network show 2001:db8::/32
network children 10.10.0.0/16
network free 10.10.0.0/16
network fullest --limit 5
map 10.10.20.0/24
map 10.10.0.0/16
stats
stats 10.10.20.0/24
totals
vrf list
vlan list
vlan show 20 --site London
vlan free
label list
site list
site show London
label show role servers
field list
field show warranty
list 10.10.20.0/24 --limit 12
list --limit 5
list 10.10.20.0/24 --all --limit 12
address show 10.10.20.11
address show 10.10.20.21
address show 10.10.20.150
address show 10.10.20.200
address show 10.10.20.21 --at 78
allocation show 10.10.20.3
allocation show alloc-61
reservation list 10.10.20.0/24
search printer-01
search 10.10.20.11
search nothing-has-this-name
observation list 10.10.20.0/24 --status conflict,unknown
address show 10.10.20.180
search laptop-17
history --limit 1
history --limit 8
history 10.10.20.21
history --action reservation_created,vlan_created --limit 4
audit --limit 8
audit verify
export --format hosts --network 10.30.99.0/24
backup saved.db --force
backup verify saved.db
whoami
token list
grant list
service list
dns status
dhcp status
!network show 192.0.2.0/24
""".strip().split('\n')

# The previous release lacks these commands or their data, so only the transcripts show them.
NEW_READING = ['nat list']

WRITING = """
network add 10.40.0.0/16 -d "Leeds campus" --site Leeds --status container
network add 10.40.1.0/24 -d Printers --gateway first
network carve 10.40.0.0/16 -p 24 --site Leeds --vlan 20 --gateway first
network edit 10.40.0.0/24 -d Office --threshold 80
network add 10.40.8.0/24 --dry-run
network split 10.40.1.0/24 -p 25 --dry-run
allocate 10.40.0.0/24 -H web-01 --mac 02:00:00:00:00:20 --message CHG-1234
allocate 10.40.0.0/24 -H laptop --ttl 1d
allocate 10.40.0.0/24 -k 4 -H cluster
allocate 10.40.0.0/24 --dry-run
!allocate 10.40.0.2
allocation edit 10.40.0.2 -d "Web server" --metadata rack=7
lease renew 10.40.0.3 --ttl 2d
move 10.40.0.2 --to 10.40.0.20
release 10.40.0.3
undo 78
watch --since 85 --count 4
reservation add 10.40.0.0/24 10.40.0.100 10.40.0.199 -r "DHCP pool"
reservation edit 10.40.0.0/24 "DHCP pool" --end 10.40.0.149
reservation delete 10.40.0.0/24 "DHCP pool"
adopt 10.10.20.150 -H camera
vlan add 120 --site Leeds --name servers
vlan edit 120 --site Leeds --name storage
vrf add guests -d "Guest networks"
tenant add Acme
site rename Leeds "Leeds East"
field add rack --for allocation --type text
transaction apply changes.json
!import hosts.csv --dry-run
import hosts.csv --create-subnets 24 --dry-run
import hosts.csv --create-subnets 24
network delete 10.40.1.0/24
history --action ip_allocated,network_deleted --actor system
grant add london-it --role editor --site London
grant add servers --role allocator --within 10.10.10.0/24
grant list
grant delete grant-2
service list
dns status
token create deploy --role viewer --group london-it --ttl 30d
token list
token list --all
token revoke deploy
""".strip().split('\n')

COPYING = """
network add 10.50.0.0/16 --like 10.10.0.0/16 --site York --dry-run
network carve 10.0.0.0/8 --like 10.10.0.0/16 --site York -d York
network carve 2001:db8::/32 --like 2001:db8:10::/48 --site York
reservation add 10.10.20.0/24 10.10.20.250 10.10.20.254 -r Routers
network carve 10.10.0.0/16 --like 10.10.20.0/24 --vlan 21 -d "Second floor"
network add 10.10.20.0/24 --like 10.10.20.0/24 --vrf guests
history 10.10.20.0/24 --vrf guests
!network carve 10.10.0.0/16 --like 10.10.20.0/24 -p 26
""".strip().split('\n')


def start_demo(env, binary='./ipam', **variables):
    """Returns the process and a client. The demo's data is in the directory `tmp`."""
    os.makedirs(env.path('tmp'), exist_ok=True)
    demo = env.start('demo', [binary, 'demo'],
                     env={**env.variables, 'TMPDIR': env.path('tmp'), **variables})
    port = wait_until('the demo prints its URL', lambda: re.search(
        r'IPAM_SERVER=http://127\.0\.0\.1:(\d+)\n', demo.log()))[1]
    return demo, Client(int(port))


def start_fixed_demo(env: Environment, binary: str = './ipam') -> str:
    """Starts the demo at START, selects it for all commands, and returns its URL."""
    offset = round(START.timestamp() - time.time()) + 1
    env.variables.update(own_wall_clock(env), FAKETIME=f'{offset:+d}')
    pathlib.Path(env.path('changes.json')).write_text(
        json.dumps([{'op': 'network.create', 'cidr': '10.40.9.0/24'}]), encoding='utf-8')
    pathlib.Path(env.path('hosts.csv')).write_text(
        'Name,Hostname,IP Address,Description\nTill,till-01,192.168.7.5,The till at the entrance\n'
        'Safe,safe-01,192.168.7.6,The safe\n', encoding='utf-8')
    pathlib.Path(env.path('demo.log')).unlink(missing_ok=True)
    client = start_demo(env, binary)[1]
    env.variables['IPAM_SERVER'] = url = f'http://127.0.0.1:{client.port}'
    return url


def report_services(url: str) -> None:
    client = Client(int(url.rpartition(':')[2]))
    client.expect(200, 'PUT', '/services/dns-ns1', {'kind': 'dns', 'state': 'ok'})
    client.expect(200, 'PUT', '/services/dhcp-kea', {
        'kind': 'dhcp', 'state': 'failing',
        'messages': ['Kea refused the configuration, because a subnet is defined twice']})
    client.close()


def masked(text: str) -> str:
    """Replaces what differs between two runs with a text of the same width."""
    def zeros(match: re.Match[str]) -> str:
        return match[1] + re.sub(r'\w', '0', match[2])
    for pattern in (r'([T ]12)(:\d\d(?::\d\d(?:\.\d{3})?)?)',
                    r'((?:127\.0\.0\.1|localhost):)(\d{5})', r'(Size:? +)(\d+)',
                    r'(\b)([0-9a-f]{64}|[0-9a-f]{16})\b', r'(\bipam_)([\w-]{20,})'):
        text = re.sub(pattern, zeros, text)
    return text
