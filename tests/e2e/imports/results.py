"""Reads what an import has reported and what it has stored."""
import json
import re
import shlex

from harness import Environment, check, check_equal
from harness.commands import ipam_json

OPTIONS = re.compile(r"(?: --column (?:'[^']*'|\\')+)+| --create-subnets [\d,]*\d")


def check_no_database(env):
    check('there is no database' in env.ipam('export', expect=1).stderr, 'something was written')


def exported(env, *options):
    return [json.loads(line) for line in env.ipam('export', *options).stdout.splitlines()]


def only_row(rows, **fields):
    found = [row for row in rows if all(row.get(key) == fields[key] for key in fields)]
    check_equal(len(found), 1, f'the rows with {fields}')
    return found[0]


def counts_of(report):
    return {one['kind']: (one['arrived'], one['count']) for one in report['source']}


def check_silent(output):
    check('warning' not in output, f'there is a warning in {output!r}')


def printed_options(output: str) -> list[list[str]]:
    return [shlex.split(options) for options in dict.fromkeys(OPTIONS.findall(output))]


def options_for(output: str, words: str) -> list[str]:
    line, = (line for line in output.splitlines() if words in line)
    options, = printed_options(line)
    return options


def without_stamps(export):
    """Removes the revisions of a CSV or JSON export, which differ between databases."""
    return re.sub(r'(,"revision":")?(vlan|net|res|alloc)-\d+@\d+/[\d+]+"?', '', export)


def next_subnet(env: Environment, pool: str, length: int, vrf: str = 'default') -> str:
    return str(ipam_json(env, 'network', 'carve', pool, '-p', str(length), '--vrf', vrf,
                         '--dry-run')[0]['cidr'])


def read_inventory(env, *options):
    """Returns {group: hosts} and {host: variables}. Any warning of Ansible fails the test."""
    with open(env.path('inventory.ini'), 'w', encoding='utf-8') as file:
        file.write(env.ipam('export', '--format', 'ansible', *options).stdout)
    done = env.run(['ansible-inventory', '-i', 'inventory.ini', '--list'])
    check_equal(done.stderr, '', 'warnings')
    inventory = json.loads(done.stdout)
    return ({name: sorted(group['hosts']) for name, group in inventory.items() if 'hosts' in group},
            inventory['_meta']['hostvars'])
