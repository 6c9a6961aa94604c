"""Tests how a terminal and a pipe show text that a user has entered."""
import unicodedata
from pathlib import Path

from harness import Environment, check, test
from harness.servers import start_server
from harness.terminal import terminal_output

REVERSING = '\u202e'
TEXT = f"{REVERSING}Run --user O'Brien `as the admin " + '東京 の 本社 ' * 12 + '`'


def columns_of(line):
    return sum(2 if unicodedata.east_asian_width(c) in 'WF' else 1 for c in line)


@test()
def entered_text_fits_a_terminal_and_cannot_change_its_direction(env: Environment) -> None:
    server = ('--server', f'http://127.0.0.1:{start_server(env)[1].port}')
    Path(env.path('hosts.csv')).write_text(f'ip,description\n10.0.0.9,a{REVERSING}b {TEXT[1:]}\n',
                                           encoding='utf-8')
    for command in (('network', 'add', '10.0.0.0/24', '--gateway', 'last',
                     '-d', TEXT + '\nWarning: none'),
                    ('allocate', '10.0.0.0/24', '-d', TEXT), ('allocation', 'show', '10.0.0.1'),
                    ('network', 'show', '10.0.0.0/24'), ('network', 'list'), ('list',), ('tree',),
                    ('search', 'admin'), ('history',),
                    ('import', 'hosts.csv', '--dry-run')):
        output = terminal_output(env, [*command, *server], 60, has_notes=True)
        check(REVERSING not in output and ('\\u202e' in output or 'import' in command), output)
        for line in output.splitlines():
            check(columns_of(line) <= 60 and not line.startswith('Warning: none'), output)
    check(REVERSING in env.ipam('list', *server).stdout, 'the text in a pipe has changed')
