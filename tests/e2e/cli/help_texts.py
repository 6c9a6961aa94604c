"""Tests the overview, the lists of commands and the layout of every command's help."""
import re
import shlex

from cli.command_table import specifications
from harness import check, check_equal, test
from harness.terminal import terminal_output

HIDDEN = {'dns status', 'dhcp status', 'network children'}


def listed_in(text):
    return set(re.findall(r'^  (\w+(?: [\w-]+)?)  ', text, re.MULTILINE))


def check_width(text, width):
    """Only a single word, such as a quoted argument in an example, may exceed the width."""
    for line in text.splitlines():
        if len(line) > width:
            check(re.fullmatch(r" *(\S+|'[^']*')( \\)?", line), f'wider than {width}: {line}')


@test()
def overview_is_short_and_leads_to_every_command(env):
    commands = {command['words'] for command in specifications(env)['commands']}
    overview = env.ipam('--help').stdout
    check(len(overview.splitlines()) <= 45, f'the overview is too long:\n{overview}')
    check_width(overview, 80)
    named = listed_in(overview)
    for topic in re.findall(r'^  \w+: +(.*)', overview, re.MULTILINE):
        named.update(topic.split(', '))
    reached = named.union(*(listed_in(env.ipam(*words.split(), '--help').stdout)
                            for words in named))
    check_equal(commands - reached, HIDDEN, 'commands that the overview does not lead to')
    everything = env.ipam('help', '--all').stdout
    check_width(everything, 80)
    listed, _, aliases = everything.partition('Aliases:')
    check_equal(listed_in(listed), commands, 'commands of help --all')
    check('site list' in listed_in(aliases), aliases)
    check_equal(listed_in(aliases) & commands, set(), 'aliases with the name of a command')


@test()
def help_of_every_command_is_complete_and_wrapped(env):
    every = specifications(env)
    for command in every['commands']:
        words = command['words']
        check(len(command['headline']) <= 53, f'shorten the first sentence of {words}')
        text = env.ipam(*words.split(), '--help').stdout
        check_width(text, 100)
        unwrapped = ' '.join(text.split())
        parts = [command['summary'], f'Usage: ipam {words}']
        parts += [part['help'] for part in command['positionals'] + command['options']]
        parts += [f'--{option["name"]} ' for option in command['options'] + every['global_options']]
        for part in parts:
            check(part in unwrapped, f'the help of {words} lacks {part!r}')
        examples = text.partition('\nExamples:\n')[2].partition('\n\n')[0].replace('\\\n', '')
        check(examples, f'{words} has no example')
        check_equal([shlex.split(line) for line in examples.splitlines()],
                    [shlex.split(line) for line in command['examples']], f'examples of {words}')


@test()
def common_options_are_described_only_in_their_topic(env):
    own, topic = (' '.join(env.ipam('help', words).stdout.split()) for words in ('list', 'options'))
    check("'ipam help options'" in own, own)
    for option in specifications(env)['global_options']:
        check(option['help'] in topic and option['help'] not in own, option['name'])


@test()
def help_of_cluster_begins_with_the_recommended_commands(env):
    text = env.ipam('cluster', '--help').stdout
    check_equal(re.findall(r'^  cluster (\S+)', text, re.M)[:2], ['create', 'invite'], 'commands')
    check('Examples:\n  ipam cluster create' in text, text)


@test()
def help_of_server_begins_with_the_common_options(env):
    text = terminal_output(env, ['server', '--help'], 80)
    check(len(text.splitlines()) <= 80, text)
    common = text.partition('Options:\n')[2].partition('\n\n')[0]
    check_equal(re.findall(r'^  .{4}--(\S+)', common, re.M),
                ['port', 'host', 'db', 'cluster', 'config', 'auth'], 'the first options')
    server, = (one for one in specifications(env)['commands'] if one['words'] == 'server')
    for option in server['options']:
        check(f'--{option["name"]}' in re.split(r'[\s/]', text), f'the help lacks {option["name"]}')


@test()
def help_wraps_to_the_terminal(env):
    for words in ('', 'network', 'site add', 'allocate', 'server', 'cluster init', 'help --all'):
        for width in (50, 80):
            text = terminal_output(env, [*words.split(), '--help'], width)
            check('Usage:' in text, text)
            check_width(text, width)
