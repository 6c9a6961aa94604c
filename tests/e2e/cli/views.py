"""Compares what a terminal shows on the demo with the files in the folder `transcripts`.

After you have changed a view, rewrite the files and read their diff:

    IPAM_TEST_REWRITE=1 tests/e2e/run.py transcript_
"""
import contextlib
import datetime
import difflib
import json
import os
import pathlib
import pwd
import re
import shlex
import time

from cli.demo import start_demo
from cli.read_commands import READS
from cli.terminal import terminal_output
from cluster.preloads import own_wall_clock
from harness import Client, Cluster, Environment, Skip, check, check_equal, test

FOLDER = pathlib.Path(__file__).with_name('transcripts')
# Every process believes that the demo starts at this time.
START = datetime.datetime(2027, 1, 15, 12, tzinfo=datetime.timezone.utc)
COLOR = re.compile(r'\x1b\[[\d;]*m')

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
address show 10.10.20.21 --at 73
allocation show 10.10.20.3
allocation show alloc-61
reservation list 10.10.20.0/24
search printer-01
search 10.10.20.11
search nothing-has-this-name
observation list 10.10.20.0/24 --status conflict,unknown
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
undo 73
watch --since 80 --count 4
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


def faults_of(line: str, width: int) -> list[str]:
    is_command = re.search(r'(^  |run: )\S*ipam ', line)
    return [name for name, is_found in {
        'is too wide': len(line) > width and not is_command,
        'contains JSON': re.search(r'[{\[]"|":|\bnull\b', line),
        'has an empty field': re.search(r'(^|  |: )-($|  )|^\s*\w+:$', line),
        'ends with a space': line.endswith(' ')}.items() if is_found]


def transcript_of(env: Environment, lines: list[str], width: int) -> str:
    transcript = ''
    for line in lines:
        arguments = shlex.split(line.lstrip('!'))
        shown = terminal_output(env, arguments, width, has_notes=True, has_keyboard=True,
                                expect=int(line[0] == '!'), TERM='xterm', NO_COLOR='1')
        check('\x1b' not in shown, f'{line} ignores NO_COLOR: {shown!r}')
        transcript += f'$ ipam {line.lstrip("!")}\n{masked(shown)}\n'
    return transcript


def check_transcript(name: str, transcript: str, width: int) -> None:
    path = FOLDER / f'{name}-{width}.txt'
    if os.environ.get('IPAM_TEST_REWRITE'):
        path.write_text(transcript, encoding='utf-8')
    faults = [f'{fault}: {line}' for part in transcript.split('$ ipam ')
              if not part.startswith('export')
              for line in part.split('\n')[1:] for fault in faults_of(line, width)]
    check(not faults, '\n'.join(faults))
    difference = ''.join(difflib.unified_diff(
        path.read_text(encoding='utf-8').splitlines(True), transcript.splitlines(True), str(path)))
    check(not difference, f'a view has changed. {__doc__}\n{difference}')


def check_views(env: Environment, width: int) -> None:
    if pwd.getpwuid(os.geteuid()).pw_name != 'root':
        raise Skip("the demo's history names the user who starts it, and the files expect root")
    url = start_fixed_demo(env)
    reading = transcript_of(env, READING, width)
    report_services(url)
    writing = transcript_of(env, WRITING + COPYING, width)
    node = Cluster(env, size=1).form().start().leader()
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{node.http_port}'
    version = env.ipam('--version').stdout.split()[1]
    reading += transcript_of(env, ['cluster status'], width).replace(version, 'X.Y.Z')
    missing = [words for words in READS
               if not re.search(rf'^\$ ipam {words}\b', reading + writing, re.M)]
    check_equal(missing, [], 'reading commands that are missing')
    with contextlib.ExitStack() as checks:  # One failure must not keep the other file outdated.
        checks.callback(check_transcript, 'reading', reading, width)
        checks.callback(check_transcript, 'writing', writing, width)


@test()
def transcript_at_80_columns(env: Environment) -> None:
    check_views(env, 80)


@test()
def transcript_at_120_columns(env: Environment) -> None:
    check_views(env, 120)


@test()
def transcript_has_the_same_text_with_colors(env: Environment) -> None:
    start_fixed_demo(env)
    for line in 'address show 10.10.20.11', 'tree 10.10.0.0/16', 'network list', 'audit --limit 3':
        colored, plain = (terminal_output(env, line.split(), 80, TERM='xterm', NO_COLOR=setting)
                          for setting in (None, '1'))
        check(COLOR.search(colored), f'{line} has no colors')
        check_equal(COLOR.sub('', colored), plain, line)
