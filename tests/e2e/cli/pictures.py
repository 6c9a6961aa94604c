"""Tests `ipam tree` and `ipam map` with and without a server, in several kinds of terminal."""
import json
import re

from harness import check, check_equal, test
from harness.servers import start_server
from harness.terminal import in_terminal

TREE = '''\
10.0.0.0/22         ▒▒▒▒▒▒▒▒▒▒··········  50%  Office
├─ 10.0.0.0/24      █···················  <1%  Printers
├─ 10.0.1.0/24      free
├─ 10.0.2.0/24      ▒▒▒▒▒▒▒▒▒▒··········  50%
│  ├─ 10.0.2.0/25   ····················   0%
│  └─ 10.0.2.128/25 free
└─ 10.0.3.0/24      free
'''


def make_plan(env):
    for cidr, description in (('10.0.0.0/22', 'Office'), ('10.0.0.0/24', 'Printers'),
                              ('10.0.2.0/24', ''), ('10.0.2.0/25', '')):
        env.ipam('network', 'add', cidr, '-d', description)
    env.ipam('allocate', '-c', '10.0.0.0/24', '-k', '2')


@test()
def tree_of_the_plan(env):
    make_plan(env)
    alone = env.ipam('tree').stdout
    rows = [re.sub(' +', ' ', line) for line in alone.split('\n')]
    for line in TREE.splitlines():
        check(re.sub(' +', ' ', line) in rows, f'{line!r} is not in\n{alone}')
    check_equal(env.ipam('tree', '10.0.2.0/24').stdout.count('/25'), 2, 'rows of a part')
    check('10.0.0.0/24' not in env.ipam('tree', '--depth', '1').stdout, 'a second level')
    start_server(env)
    check_equal(env.ipam('tree').stdout, alone, 'the tree, by a server')
    networks = json.loads(env.ipam('tree', '--depth', '2', '--output', 'json').stdout)
    check_equal([network['cidr'] for network in networks],
                ['10.0.0.0/22', '10.0.0.0/24', '10.0.2.0/24'], 'networks of two levels')

    # Colors and the width limit apply only on a terminal.
    wide = in_terminal(env, 200, 'tree')
    check('\x1b[' in wide, f'no colours: {wide!r}')
    plain = env.ipam('tree', '-o', 'wide').stdout
    check('█········· 2 of 254     Printers' in plain, plain)
    check_equal(re.sub('\x1b[^m]*m', '', wide), plain, 'the tree without its colours')
    for variables in ({'NO_COLOR': '1'}, {'TERM': 'dumb'}, {'TERM': None}):
        check_equal(in_terminal(env, 200, 'tree', **variables), plain, f'the tree with {variables}')
    env.ipam('network', 'add', '10.9.0.0/16', '-d', 'long ' * 40)
    narrow = in_terminal(env, 60, 'tree', NO_COLOR='1').split('\n')
    line = next(line for line in narrow if line.startswith('10.9'))
    check(len(line) <= 60 and line.endswith('…'), f'{len(line)} characters: {line}')


@test()
def map_of_a_network(env):
    make_plan(env)
    alone = env.ipam('map', '10.0.0.0/24').stdout
    check('10.0.0.0   -aa....' in alone and 'a allocated (2)' in alone, alone)
    check('dddd' in env.ipam('map', '10.0.0.0/22').stdout, 'no child in the map of the office')
    start_server(env)
    check_equal(env.ipam('map', '10.0.0.0/24').stdout, alone, 'the map, by a server')
    for cidr, cell in (('11.0.0.0/8', '/18'), ('2001:db8::/32', '/42'), ('fd00::/64', '/74')):
        env.ipam('network', 'add', cidr)
        env.ipam('allocate', '-c', cidr)
        drawn = env.ipam('map', cidr).stdout.split('\n')
        check_equal(drawn[0], f'{cidr}: each character is a {cell}', 'the heading')
        check(re.search('^[^ ]+ +░·{63}$', drawn[1]), f'one address in {drawn[1]!r}')
    check('\x1b[32m' in in_terminal(env, 80, 'map', '10.0.0.0/24'), 'no colours')
    cells = json.loads(env.ipam('map', '10.0.0.0/24', '--output', 'json').stdout)
    check_equal(len(cells['states']), 256, 'states of a /24')
    missing = env.ipam('map', '10.77.0.0/16', expect=1)
    check('network not found: 10.77.0.0/16' in missing.stderr, missing.stderr)
