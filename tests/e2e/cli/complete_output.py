"""Walks the command table to test that no option is ignored and no list is cut short silently."""
import json
import re

from cli.command_table import READS, SETUP, WRITES, fill, line_of
from harness import check, check_equal, test
from harness.servers import start_server

# `cluster status` needs a cluster, and the output of `watch` and `backup` is tested with them.
STANDALONE_READS = sorted(READS.keys() - {'cluster status', 'watch', 'backup'})
# The arguments with which each command that has --limit lists at least two rows.
LIMITED = {
    'audit': '', 'history': '', 'label list': '', 'list': '', 'network free': '10.77.0.0/16',
    'network fullest': '', 'network list': '', 'observation list': '10.77.1.0/24',
    'search': 'mail', 'vlan list': '',
}


def options_by_command(env):
    commands = json.loads(env.ipam('man', '--output', 'json').stdout)['commands']
    return {command['words']: command['options'] for command in commands}


def outcome(env, *line):
    done = env.ipam(*line, expect=None)
    return done.returncode, re.sub(r'\d{4}-\d\d-\d\dT[\d:.]+Z', 'TIME', done.stdout), done.stderr


def silent_options(env, line, options):
    """Returns the command lines in which a nonsensical value changes nothing that a user sees."""
    plain = outcome(env, *line)
    check(plain[0] == 0 and 'no effect' not in plain[2], f'{line} gave {plain}')
    # A message shows only in the history, and an empty list has nothing to arrange.
    names = {option['name'] for option in options if option['value_name']} - {'message'}
    if plain[1].startswith('No '):
        names -= {'sort', 'columns'}
    lines = [[*line, f'--{name}', 'nonsense'] for name in sorted(names)]
    return [' '.join(one) for one in lines if outcome(env, *one) == plain]


@test()
def options_of_reads_are_used_refused_or_reported(env):
    start_server(env)
    fill(env)
    options = options_by_command(env)
    silent = []
    for command in STANDALONE_READS:
        line = line_of(command)
        silent += silent_options(env, line, options[command])
        formats = {outcome(env, *line, '--output', name) for name in ('table', 'json', 'csv')}
        # A table with one column looks like CSV.
        if len(formats) < (2 if command == 'network free' else 3):
            silent.append(f'{command} --output')
    check_equal(silent, [], 'ignored options')
    check_equal(outcome(env, 'export', '--output', 'csv'),
                outcome(env, 'export', '--format', 'csv'), 'export --output csv')


@test()
def options_of_writes_are_used_refused_or_reported(env):
    start_server(env)
    for line in SETUP:
        env.ipam(*line.split())
    silent = []
    for command, options in options_by_command(env).items():
        if line := next((one for one in WRITES if one.startswith(command + ' ')), None):
            silent += silent_options(env, [*line.split(), '--dry-run', '--output=json'], options)
    check_equal(silent, [], 'ignored options')


@test()
def options_of_all_commands_are_reported_if_unused(env):
    server, client = start_server(env, '--token', 'secret')
    check('--token has no effect' in server.log(), server.log())
    for line, option in ((f'list --server http://127.0.0.1:{client.port} --db other', '--db'),
                         ('list --ca-cert ca.pem', '--ca-cert'),
                         ('cluster init --db other', '--db'),
                         ('completion bash --output json', '--output'),
                         ('export --format hosts --output csv', '--output'),
                         ('backup saved.db --output csv', '--output'),
                         ('backup verify saved.db --token secret', '--token')):
        check_equal(re.findall(r'Warning: (--\S+)', env.ipam(*line.split()).stderr), [option], line)


@test()
def every_limit_reports_that_it_left_out_rows(env):
    start_server(env)
    fill(env)
    env.ipam('network', 'add', '10.77.8.0/24', '--metadata', 'site=Nice,vlan=121')
    env.ipam('allocate', '10.77.8.0/24', '--count', '120', '--scattered')
    env.ipam('allocate', '10.77.1.0/24', '-H', 'mail-2')
    check_equal({command for command, options in options_by_command(env).items()
                 if any(option['name'] == 'limit' for option in options)}, set(LIMITED), 'commands')

    def has_note(line):
        done = env.ipam(*line.split())
        return 'more' in done.stderr or 'further results' in done.stdout
    for command, arguments in LIMITED.items():
        for style in ('', '--output json', '--output csv', '--sort id'):
            line = f'{command} {arguments} {style}'
            check(has_note(f'{line} --limit 1'), f'{line} is cut short silently')
            check(not has_note(f'{line} --limit 250'), f'{line} is complete, but has a note')
    for line in ('history', 'audit', 'network free 10.77.0.0/16 -p 28', 'search 10.77.8.0/24'):
        check(has_note(f'{line} --output csv'), f'the default limit of {line} is silent')
    for line in ('list --limit 122', 'list --limit 122 --sort ip', 'audit --limit 1000000000'):
        check(not has_note(line), f'{line} is complete, but has a note')
