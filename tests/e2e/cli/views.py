"""Compares what a terminal shows on the demo with the files in the folder `transcripts`.

After you have changed a view, rewrite the files and read their diff:

    IPAM_TEST_REWRITE=1 tests/e2e/run.py transcript_
"""
import contextlib
import difflib
import os
import pathlib
import pwd
import re
import shlex

from cli.command_table import READS
from harness import Environment, Skip, check, check_equal, test
from harness.clusters import Cluster
from harness.demo import (COPYING, NEW_READING, READING, WRITING, masked, report_services,
                          start_fixed_demo)
from harness.terminal import terminal_output

FOLDER = pathlib.Path(__file__).with_name('transcripts')
COLOR = re.compile(r'\x1b\[[\d;]*m')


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
    reading = transcript_of(env, READING + NEW_READING, width)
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
