"""Tests that commands name the sites, tenants and VLANs that they create or leave."""
import json
import pathlib
import re
import shlex

from harness import Environment, check, check_equal, test
from harness.servers import start_server
from harness.terminal import terminal_output

SETUP = ('network add 10.1.0.0/16 --site Leeds --status container',
         'vlan add 50 --name guest', 'vlan add 60 --name voice --site Leeds',
         'network add 10.1.1.0/24 --site Leeds --vlan 60 -t lan',
         'network add 10.1.2.0/24 --site Leeds --vlan 60 -t lan',
         'allocate net-2', 'reservation add net-2 10.1.1.90')
# Each write runs after those before it.
WRITES = {
    'network add 10.2.0.0/24 --site A --tenant A --vlan 7':
        'the site A, the tenant A and VLAN 7 in A',
    'network add 10.3.0.0/24 --site A --tenant A --vlan 7': None,
    'network edit 10.3.0.0/24 --metadata vlan_name=seven': None,
    'network add 10.4.0.0/24 --metadata vlan=8,vlan_name=eight': 'VLAN 8 without a group',
    'network carve net-1 -p 24 -k 2 --vlan 9': 'VLAN 9 in Leeds',
    'network edit 10.2.0.0/24 --site B': 'the site B and VLAN 7 in B',
    'network edit 10.2.0.0/24 --tenant B --add-tag x': 'the tenant B',
    'network edit 10.2.0.0/24 -d text': None,
    'network edit --where tag=lan --site C --yes': 'the site C and VLAN 60 in C',
    'network edit --where site=nowhere --site D --yes': None,
    'allocate net-2 --metadata site=D,vlan=11': 'the site D',
    'allocation edit alloc-1 --metadata tenant=E': 'the tenant E',
    'allocation edit --where network_id=net-2 --metadata tenant=F --yes': 'the tenant F',
    'reservation add net-2 10.1.1.91 --metadata site=G': 'the site G',
    'reservation edit net-2 res-1 --metadata site=H': 'the site H',
    'vlan add 12 --site I': 'the site I',
    'vlan add 13-14 --site J': 'the site J',
    'vlan edit guest --tenant K': 'the tenant K',
    'label add site L --metadata tenant=L': None,
    'transaction apply changes.json': 'the site M and VLAN 15 in M',
    'adopt 10.1.1.77 --metadata site=N': 'the site N',
}


def notes_of(env: Environment, line: str) -> list[str]:
    output = terminal_output(env, shlex.split(line), 120, has_notes=True)
    return re.findall(r'Note: this (.*)\.$', output, re.M)


def set_up(env: Environment) -> None:
    for line in SETUP:
        env.ipam(*line.split())


def check_writes(env: Environment) -> None:
    set_up(env)
    folder = pathlib.Path(env.directory)
    (folder / 'changes.json').write_text(json.dumps(
        [{'op': 'network.create', 'cidr': '10.5.0.0/24', 'vlan': 15, 'metadata': {'site': 'M'}}]))
    (folder / 'seen.arp').write_text('10.1.1.77 dev eth0 lladdr 00:1c:c4:78:ec:46 REACHABLE\n')
    env.ipam('observation', 'import', 'seen.arp')
    for line, names in WRITES.items():
        check('Note: this' not in env.ipam(*line.split(), '--dry-run').stderr, f'piped {line}')
        check_equal(notes_of(env, line + ' --dry-run'), [f'would create {names}'] if names else [],
                    f'the dry run of {line}')
        check_equal(notes_of(env, line), [f'also created {names}'] if names else [], line)


@test()
def json_and_csv_on_a_terminal_have_no_note_of_new_records(env: Environment) -> None:
    start_server(env)
    set_up(env)

    def shown(line: str) -> str:
        return terminal_output(env, line.split(), 120, has_notes=True)

    subnets = json.loads(shown('network carve net-1 -p 24 --vlan 30 -o json'))
    check_equal([subnet['cidr'] for subnet in subnets], ['10.1.0.0/24'], 'the new subnets')
    for line in ('network carve net-1 -p 24 --tenant A', 'allocate net-2 --metadata site=B',
                 'network edit --where tag=lan --tenant C --yes'):
        output = shown(line + ' -o csv')
        check_equal(len(output.splitlines()), 2, f'the lines of {output!r}')


@test()
def new_records_are_named_through_a_server(env: Environment) -> None:
    start_server(env)
    check_writes(env)


@test()
def new_records_are_named_in_a_local_database(env: Environment) -> None:
    check_writes(env)


@test()
def new_records_warn_of_a_vlan_that_is_left_or_missed(env: Environment) -> None:
    start_server(env)
    set_up(env)

    def warning_of(line: str) -> str:
        return str(env.ipam(*line.split()).stderr)

    def follow(warning: str) -> None:
        env.ipam(*shlex.split(warning.split('`')[1])[1:])

    def network_count(name: str) -> int:
        shown = env.ipam('vlan', 'show', name, '--output', 'json').stdout
        return int(json.loads(shown)['network_count'])
    check_equal(warning_of('network edit --where tag=lan --site York --dry-run'),
                'Warning: 2 networks leave VLAN 60 in Leeds (voice) for a new VLAN 60 in York.\n',
                'a bulk preview')
    check('--vlan vlan-2' in warning_of('network edit net-2 --site York --dry-run'), 'advice')
    check_equal(warning_of('network edit net-2 --site York --vlan vlan-2'), '', 'a kept VLAN')
    left = warning_of('network edit net-3 --site York')
    check('10.1.2.0/24 leaves VLAN 60 in Leeds (voice) for a new VLAN 60 in York.' in left, left)
    check_equal(network_count('voice'), 1, 'the networks that stayed')
    env.ipam('network', 'edit', 'net-3', '--vlan', left.split()[-1].rstrip('.'))
    check_equal(network_count('voice'), 2, 'the networks after the advice')
    missed = warning_of('network carve net-1 -p 24 --metadata vlan=50')
    check('unnamed VLAN 50 in Leeds, not in the existing VLAN 50 without a group (guest)' in missed,
          missed)
    follow(missed)
    check_equal(network_count('guest'), 1, 'the networks of the missed VLAN')
    check_equal(warning_of('network add 10.9.0.0/24 --site Hull --vlan 60'), '', 'another site')
    for option in ('--dry-run', ''):
        check('(guest)' in warning_of(f'network add 10.8.0.0/24 --site Hull --vlan 50 {option}'),
              'the site lacks the VLAN')
    for option in ('--dry-run', ''):
        check_equal(warning_of(f'network add 10.8.1.0/24 --site Hull --vlan 50 {option}'),
                    'Warning: VLAN 50 in Hull already has the network 10.8.0.0/24, and 10.8.1.0/24 '
                    'shares that VLAN.\n', 'the site has the VLAN')
