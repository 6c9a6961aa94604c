"""Follows the advice in the message of an import, and checks that it solves the problem."""
import re
import shlex
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, NamedTuple, Sequence

from harness import Environment, check, check_has

END = r'\Z'
HOST = 'Hostname,IP\na,10.0.0.5\n'
ROUTED = 'Hostname,IP,Gateway\na,10.0.0.5,via 10.0.0.1\nb,10.0.0.6,via 10.0.0.1\n'
OTHER = 'Hostname,IP,Other\na,10.0.0.5,10.0.0.9\n'
MARKDOWN = '| Hostname | IP |\n|---|---|\n| a | 10.0.0.5 |\n'
NINE = '"ip":"10.0.0.9"'


class Remedy(NamedTuple):
    """An edit of the file or an option. Without either, the options come from the advice."""
    words: str
    rows: str
    result: str  # a part of the JSON export afterward
    edit: tuple[str, str] = ('', '')  # a regular expression and its replacement
    options: str = ''
    first_options: str = ''  # the options of the import that has the problem


REMEDIES = [
    Remedy('To set the names', 'Kind,switch_name,IP\nsw,a,10.0.0.5\nsw,b,10.0.0.6\n', 'name":"b"'),
    Remedy('To set the names', 'No.,Device/Host,IP\n1,a,10.0.0.5\n2,b,10.0.0.6\n', 'name":"b"'),
    Remedy('To set the names', 'Device,Interface,IP\n' + ''.join(
        f'R{i // 3},Gi{i},10.0.0.{i + 1}\n' for i in range(6)), 'name":"R1"'),
    Remedy('a name to 1 network', 'Subnet,Purpose\n10.1.0.0/24,Lab\n', '"description":"Lab"'),
    Remedy('a name to 1 network', 'VLAN,VLAN Name,Subnet\n7,Lab,10.1.0.0/24\n', 'name":"Lab"'),
    Remedy('To set the names', 'Subnet,Use\n10.1.0.0/24,Lab\n\nIP,Use\n10.1.0.5,a\n',
           '"name":"Lab"'),
    Remedy('names in a new column "Description"', 'Site,Subnet\nQuay,10.1.0.0/24\n',
           '"description":"Lab"', ('\n(.*)\n', r',Description\n\1,Lab\n')),
    Remedy('names in a new column "Name"', 'Interface,IP\nGi0,10.0.0.9\n', '"hostname":"a"',
           ('\n(.*)\n', r',Name\n\1,a\n')),
    Remedy('To create the subnets', 'Hostname,IP\na,10.1.0.5\n', '"cidr":"10.1.0.0/24"'),
    Remedy('add a row for it to the file', 'ip,cidr\n10.1.0.5,10.1.0.0/24\n', '"ip":"10.1.0.5"',
           (END, ',10.1.0.0/24\n')),
    Remedy('map its column to gateway', ROUTED, '"gateway":"10.0.0.1"',
           options='--column Gateway=gateway'),
    Remedy('correct it or the prefix length', 'Hostname,IP,Gateway\na,10.0.0.5,10.9.0.5\n',
           '"gateway":"10.0.0.1"', ('10.9.0.5', '10.0.0.1'), '--column Gateway=gateway'),
    Remedy('map it to ip', OTHER, NINE, options='--column Other=ip'),
    Remedy('map the column to ip', OTHER.replace('10.0.0.9', '10.1.0.9'), '"ip":"10.1.0.9"',
           options='--column Other=ip --create-subnets 24'),
    Remedy('map its two columns to start and end', 'From,To,Description\n10.0.0.1,10.0.0.99,VPN\n',
           '"end":"10.0.0.99"', options='--column From=start --column To=end'),
    Remedy('to gateway for routers', OTHER, '"gateway":"10.0.0.9"',
           options='--column Other=gateway'),
    Remedy('or to metadata', OTHER, '"other":"10.0.0.9"', options='--column Other=metadata'),
    Remedy('give each address a row of its own', 'Subnet,IP,NTP\n10.1.0.0/24,,10.0.0.9\n', NINE,
           (END, ',10.0.0.9,\n')),
    Remedy('give each one a row of its own', OTHER.replace('10.0.0.9', 'see 10.0.0.9'), NINE,
           (END, 'b,10.0.0.9,\n')),
    Remedy('give each one a row of its own', 'Subnet,Backup\n10.1.0.0/24,10.2.0.0/24\n',
           '"cidr":"10.2.0.0/24"', (',10.2', ',\n10.2')),
    Remedy('map the column to another field', 'Hostname,Where\na,10.0.0.9\n', '"start":"10.0.0.9"',
           options='--column Where=range'),
    Remedy('remove their rows', HOST + ',10.0.0.9\n', '"hostname":"a"', (',10.0.0.9\n', '')),
    Remedy('remove their rows', 'Hostname,IP,In Use\na,10.0.0.5,yes\nb,10.0.0.9,no\n',
           '"hostname":"a"', ('b,.*\n', '')),
    Remedy('enter a hostname', HOST + 'b,10.0.0.6\nc,10.0.0.7\nd,10.0.0.8\n,10.0.0.9\n', NINE,
           ('\n,', '\ne,')),
    Remedy('check the column mapping', 'Hostname,IP,Other\na,10.0.0.5,\nb,,10.0.0.9\n', NINE,
           options='--column Other=ip'),
    Remedy('add a row for it', 'The printer has 10.0.0.9\n' + HOST, NINE, (END, 'b,10.0.0.9\n')),
    Remedy('add them to a table', MARKDOWN + '\nThe printer has 10.0.0.9.\n', NINE,
           ('\nThe.*', '| b | 10.0.0.9 |')),
    Remedy('map its columns to fields', MARKDOWN + '\n| Box | NTP |\n|---|---|\n| b | 10.0.0.9 |\n',
           NINE, options='--column NTP=ip'),
    Remedy('write both addresses in full', 'Subnet,DHCP range\n10.2.0.0/16,.10-.20\n',
           '"end":"10.2.1.20"', (r'\.10-', '10.2.1.10-10.2.1')),
    Remedy('write the complete address', 'Subnet,IP\n10.0.0.0/24,.1.9\n', NINE,
           (r'\.1\.9', '10.0.0.9')),
    Remedy('the range 10.0.0.50-10.0.0.99', MARKDOWN + '\nDHCP range: 10.0.0.50-10.0.0.99\n',
           '"end":"10.0.0.99"', ('\nDHCP range:(.*)', r'| DHCP |\1 |')),
    Remedy('must be in quotes', 'ip,description\n10.0.0.9,a,b\n', '"a,b"', ('a,b', '"a,b"')),
    Remedy('rename the column to cidr', 'ip\n10.1.0.0/24\n', '"cidr":"10.1.0.0/24"',
           ('ip', 'cidr')),
    Remedy('correct one of the two rows', HOST + 'b,10.0.0.5\n', NINE, ('b,.*', 'b,10.0.0.9')),
    Remedy('put them into separate VRFs', 'cidr,vlan,vrf\n10.1.0.0/24,1,\n10.1.0.0/24,2,\n',
           '"vrf":"lab"', (',2,', ',2,lab')),
    Remedy('split the row', 'ip,' * 16 + 'ip\n' + ','.join(f'10.0.0.{i}' for i in range(1, 18)),
           '"ip":"10.0.0.17"', (',10.0.0.9', '\n10.0.0.9')),
    Remedy('begin the file with a line such as $ORIGIN', '$TTL 60\na IN A 10.0.0.9\n',
           '"a.example.com"', (r'\A', '$ORIGIN example.com.\n')),
    Remedy('specify its encoding', 'ip,description\n10.0.0.9,B\xfcro\n', 'B\xfcro',
           options='--encoding windows-1252'),
]


def follow(env: Environment, remedy: Remedy, database: str) -> None:
    def load(rows: str, *options: str, code: int | None) -> str:
        with open(env.path(f'{database}-rows'), 'w', encoding='latin-1') as file:
            file.write(rows)
        done = env.ipam('import', f'{database}-rows', *options, '--db', database, expect=code)
        return done.stdout + done.stderr

    env.ipam('network', 'add', '10.0.0.0/24', '--db', database)
    report = load(remedy.rows, '--dry-run', *remedy.first_options.split(), code=None)
    check_has(report, remedy.words)
    rows = re.sub(*remedy.edit, remedy.rows)
    options = remedy.options
    if rows == remedy.rows and not options:
        options = ' '.join(re.findall(r'^advice: .* add (--.*?)(?:, or your.*)?$', report, re.M))
    for vrf in re.findall(r'--vrf (\S+)', options):
        env.ipam('vrf', 'add', vrf, '--db', database)
    report = load(rows, '--strict', *shlex.split(options), code=0)
    check(remedy.words not in report, f'the problem remains: {report}')
    check_has(env.ipam('export', '--format', 'json', '--db', database).stdout, remedy.result)


def follow_all(env: Environment, follow_one: Callable[..., None], remedies: Sequence[Any]) -> None:
    with ThreadPoolExecutor(4) as pool:
        runs = [pool.submit(follow_one, env, one, f'plan-{i}') for i, one in enumerate(remedies)]
    failures = [f'plan-{i}, {remedies[i].words}: {run.exception()!r}'
                for i, run in enumerate(runs) if run.exception()]
    check(not failures, '\n'.join(failures))
