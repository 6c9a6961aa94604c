"""Runs the pages that show commands with their output, and compares that output.

The shell blocks of a page run in one Bash process, as they do for a reader. A `text` block directly
after a shell block is the expected standard output on a terminal of 80 columns. In it, `...`
matches any text, and the amount of white space within a line does not matter. If a line begins with
`Warning:` or `Error:`, the block includes the standard error, and with `Error:` the last command
must fail.
"""
import json
import re

from harness import check, check_equal, test
from harness.documents import read_document
from harness.guides import STEP, follow, matches, start_command
from harness.servers import need_ports, wait_healthy
from harness.terminal import in_terminal


@test()
def tutorial_prints_what_it_shows(env):
    check(matches('a  b\n...\nd', 'a b\nc\nd\n'), 'a correct output is rejected')
    check(not matches('a\n...\nd', 'a\nc\ne\n'), 'a wrong line is accepted')
    check(not matches('a', 'a\nb\n'), 'an additional line is accepted')
    need_ports(8080, 8081, 8082, 8083, 5001, 5002, 5003)
    check_equal(follow(env, 'docs/start/tutorial.md'), 8, 'outputs that were compared')
    check_equal(follow(env, 'docs/start/first-cluster.md'), 7, 'outputs that were compared')


@test()
def readme_on_one_machine(env):
    need_ports(8080)
    section = read_document('README.md').partition('\n## A first allocation\n')[2]
    commands, expected = STEP.search(section).groups()
    output = env.run(['bash', '-ec', commands]).stdout
    check(matches(expected, output), f'the commands printed:\n{output}')
    server = start_command(env, re.search(r'`(\./ipam server.*?)`', section)[1])
    wait_healthy(8080, server)
    check('web-server' in env.ipam('list').stdout, 'the CLI does not follow the server')
    check_equal(server.stop(), 0, 'exit code on SIGTERM')


@test()
def dhcp_guide_describes_a_network(env):
    follow(env, 'docs/connect/dhcp.md')
    exported = env.ipam('export', '--format', 'kea').stdout
    for expected in ('10.77.0.150 - 10.77.0.199', '02:00:00:00:00:01', '10.0.1.53'):
        check(expected in exported, f'{expected} is not in {exported}')


@test()
def address_plan_examples_print_what_they_show(env):
    check_equal(follow(env, 'docs/reference/address-plan.md'), 1, 'outputs that were compared')


@test()
def address_lifecycle_examples_print_what_they_show(env):
    check_equal(follow(env, 'docs/reference/address-lifecycle.md'), 2, 'outputs that were compared')


@test()
def import_and_export_examples_print_what_they_show(env):
    check_equal(follow(env, 'docs/use/import-export.md'), 3, 'outputs that were compared')


PHPIPAM_EXPORTS = {
    'vlans.csv': 'Name,Number,Domain,Description\noffice,120,default,Office clients\n',
    'subnets.csv': """Section,Subnet,Description,VLAN,VLAN Domain,VRF,Master Subnet
HQ,Branches (folder),Branches,,,,/
HQ,10.20.1.0/24,Office,120,default,,Branches [folder]
HQ,10.20.2.0/24,Lab,NA,default,blue,Branches [folder]
""",
    'addresses.csv': """Section,IP Address,Hostname,VRF,Subnet,Tag,Gateway,Asset Number
HQ,10.20.1.1,gw1.example.com,default,10.20.1.0/24,,Yes,
HQ,10.20.1.2,,default,10.20.1.0/24,,No,
HQ,10.20.1.3,,default,10.20.1.0/24,,No,
HQ,10.20.1.4,old1.example.com,default,10.20.1.0/24,Offline,No,A-1002
HQ,10.20.2.5,lab1.example.com,blue,10.20.2.0/24,,No,
"""}
PHPIPAM_OUTPUT = """1 created, 0 skipped, 0 refused
...
3 created, 0 skipped, 0 refused
ignored: folder (count: 1)
...
5 created, 0 skipped, 0 refused
...
CIDR          VRF      section  folder
10.20.1.0/24  default  HQ       Branches
10.20.2.0/24  blue     HQ       Branches
IP         Hostname          metadata.tag
10.20.1.1  gw1.example.com
10.20.1.2
10.20.1.3
10.20.1.4  old1.example.com  Offline
10.20.2.5  lab1.example.com
"""


@test()
def phpipam_guide_imports_the_exports(env):
    for name, text in PHPIPAM_EXPORTS.items():
        with open(env.path(name), 'w', encoding='utf-8') as file:
            file.write(text)
    page = 'docs/use/phpipam.md'
    commands = ''.join(commands for commands, _ in STEP.findall(read_document(page)))
    check_equal(follow(env, page, f'```sh\n{commands}```\n```text\n{PHPIPAM_OUTPUT}```\n'), 1,
                'outputs that were compared')


@test()
def site_and_vlan_examples_build_on_each_other(env):
    check_equal(follow(env, 'docs/use/vlans.md'), 1, 'outputs that were compared')


@test()
def dual_stack_guide_handles_both_addresses(env):
    check_equal(follow(env, 'docs/use/dual-stack.md'), 1, 'outputs that were compared')


@test()
def renumbering_guide_moves_a_branch(env):
    check_equal(follow(env, 'docs/use/renumbering.md'), 1, 'outputs that were compared')


@test()
def nat_guide_lists_a_mapping(env):
    check_equal(follow(env, 'docs/use/nat.md'), 1, 'outputs that were compared')


@test()
def subnet_guide_assigns_and_takes_back(env):
    check_equal(follow(env, 'docs/use/subnets.md'), 3, 'outputs that were compared')
    env.ipam('transaction', 'apply', 'order.json')
    subnets = json.loads(
        env.ipam('network', 'list', '--where', 'status!=container', '--output', 'json').stdout)
    subnets = [one for one in subnets if not one['cidr'].startswith('10.')]  # These show --like.
    check_equal([one['cidr'] for one in subnets], ['198.51.100.8/31', '2001:db8::/64'],
                'the subnets after a repeated order')
    # The date in the guide is older than this database.
    shown = in_terminal(env, 200, 'address', 'show', '198.51.100.2',
                        '--at', subnets[0]['created_at'])
    check('Acme' in shown and 'order-1041' in shown, shown)
    shown = in_terminal(env, 200, 'history', '198.51.100.2')
    check('198.51.100.0/29' in shown, shown)


@test()
def custom_field_examples_build_on_each_other(env):
    follow(env, 'docs/use/custom-fields.md')
    check('db-01' in env.ipam('list', '--where', 'environment=prod').stdout, 'nothing was repaired')
