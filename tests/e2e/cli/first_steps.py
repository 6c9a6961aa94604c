"""Follows the first pages in a terminal of 80 columns, and pastes the commands that are suggested.

`ipam` is not in the PATH. To read what a new user sees, set IPAM_TEST_TRANSCRIPT to the name of a
file, to which each test appends its transcript.
"""
import contextlib
import os
import re
import select
import shlex
import signal
from pathlib import Path

from harness import Environment, check, check_equal, test, wait_until
from harness.documents import commands_of, read_document
from harness.guides import STEP, prepare_cluster_script
from harness.servers import need_ports, wait_healthy
from harness.terminal import open_terminal

WIDTH = 80
LINES_MAX = 24
COMMAND = r'(?:\S*/)?(?:ipam|curl|export|3-node-cluster\.sh) '
SUGGESTION = re.compile(rf"`({COMMAND}[^`]*)`|[Ss]ee\s'({COMMAND}[^']*)'"
                        rf'|(?:^  |: )({COMMAND}(?:.*\\\n)*.*)', re.M)


def suggestions(output: str) -> list[str]:
    """Returns the suggested commands that have no placeholder."""
    commands = [''.join(groups) for groups in SUGGESTION.findall(output)]
    return [one for one in commands if not re.search(r' (?!POST)[A-Z_]{2,}( |$)', one)]


class Terminal:
    """One Bash process, which keeps its variables and its directory between commands."""

    def __init__(self, env: Environment) -> None:
        self.screen, device = open_terminal(WIDTH)
        script, self.keyboard = os.pipe()
        path = ':'.join(folder for folder in env.variables['PATH'].split(':')
                        if not Path(folder, 'ipam').exists())
        variables = {**env.variables, 'PATH': path, 'NO_COLOR': '1', 'SUDO_UID': ''}
        self.shell = env.start(f'terminal{len(env.processes)}', ['bash', f'/dev/fd/{script}'],
                               env=variables, pass_fds=(script, device), start_new_session=True)
        os.write(self.keyboard, f'exec <&{device} >&{device} 2>&{device}\n'.encode())
        os.close(script)
        os.close(device)
        self.transcript = ''
        self.undos: list[str] = []
        env.closers.append(self.close)

    def close(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.shell.popen.pid, signal.SIGKILL)
        os.close(self.keyboard)
        os.close(self.screen)
        if file := os.environ.get('IPAM_TEST_TRANSCRIPT'):
            with open(file, 'a', encoding='utf-8') as out:
                out.write(self.transcript)

    def start(self, command: str, until: str) -> str:
        """Types a command, and returns its output as soon as that contains `until`."""
        os.write(self.keyboard, f'{command}\nprintf "\\036%d\\037" $?\n'.encode())
        received = bytearray()

        def has_arrived() -> bool:
            while select.select([self.screen], [], [], 0)[0]:
                received.extend(os.read(self.screen, 4096))
            return until.encode() in received or b'\037' in received
        wait_until(f'{command} prints {until!r}', has_arrived, 120)
        output = received.decode().replace('\r', '')
        self.transcript += f'\n$ {command}\n' + output.partition('\036')[0]
        check(until in output, f'{command} has ended:\n{output}')
        return output

    def type(self, command: str, expect: int = 0, is_list: bool = False) -> str:
        output, _, code = self.start(command, '\037').partition('\036')
        check_equal(code, f'{expect}\037', f'exit code of {command}, which printed:\n{output}')
        lines = output.splitlines()
        check(is_list or len(lines) <= LINES_MAX, f'{command} is long:\n{output}')
        # The terminal may wrap a sentence or a command, but not the row of a table.
        for line in lines:
            check(len(line) <= WIDTH or '  ' not in line.strip(), f'{command} is wide:\n{output}')
        return output

    def follow(self, command: str, expect: int = 0, is_list: bool = False) -> str:
        """Also pastes the suggestions. An undo is only previewed until undo_all() is called."""
        output = self.type(command, expect, is_list)
        for suggested in sorted(suggestions(output), key=lambda one: ' undo ' not in one):
            if ' undo ' in suggested:
                self.undos.append(suggested)
                suggested += ' --dry-run'
            self.type(suggested, is_list=is_list or '--help' in suggested)
        return output

    def undo_all(self) -> None:
        check(self.undos, 'no undo was suggested')
        while self.undos:
            self.type(self.undos.pop())


def commands_in(text: str) -> list[str]:
    """Returns the commands in the shell blocks. A quoted argument may span several lines."""
    return [command for block, _ in STEP.findall(text)
            for command in re.findall(r"(?:'[^']*'|\\\n|.)+", block)]


def serve(env: Environment, command: str) -> Terminal:
    terminal = Terminal(env)
    terminal.start(command, '\n')
    return terminal


@test(300)
def first_steps_with_the_cluster_of_the_readme(env: Environment) -> None:
    env.variables = {**prepare_cluster_script(env), 'IPAM_CLUSTER_DATA': 'data'}
    terminal = Terminal(env)
    script = commands_in(read_document('README.md'))[0]
    terminal.follow(f'{script} --detach')
    for part in ('$ ./ipam cluster status\n', '"ip":"10.0.0.2"', 'Deleted the data'):
        check(part in terminal.transcript, f'{part!r} is not in {terminal.transcript}')
    check(not Path(env.path('ipam-data')).exists(), 'a command has missed the cluster')
    terminal.type('cd scripts')
    for command in suggestions(terminal.type('./3-node-cluster.sh --detach')):
        if not command.endswith('failover'):
            terminal.type(command)


@test()
def first_steps_with_the_database_of_the_readme(env: Environment) -> None:
    need_ports(8080)
    terminal = Terminal(env)
    section = read_document('README.md').partition('\n## A first allocation\n')[2]
    for command in commands_in(section.partition('\n## ')[0]):
        terminal.follow(command)
    for mistake, code in (('netwrk', 2), ('allocate --name', 2), ('server --prot 1', 2),
                          ('release web-server', 1)):
        check(suggestions(terminal.follow(f'./ipam {mistake}', code)), f'{mistake} has no hint')
    check('hostname: web-server' in ' '.join(terminal.type('./ipam history').split()),
          'the history cuts its changes')
    start, = suggestions(terminal.type('./ipam watch', 1))
    check_equal(start, './ipam server --db ipam-data', 'the command that starts a server')
    wait_healthy(8080, serve(env, start).shell)
    terminal.undo_all()
    check('No networks' in terminal.type('./ipam network list'), 'the undo has missed a change')
    terminal.follow('./ipam network add 10.0.0.0/24')
    check('--gateway' in terminal.type('./ipam allocate 10.0.0.0/24'), 'no gateway is suggested')
    # The server words this hint.
    check(suggestions(terminal.follow('./ipam lease renew 10.0.0.1 --ttl 1d')), 'no hint')


@test()
def first_steps_with_the_demo(env: Environment) -> None:
    env.variables['TMPDIR'] = env.directory
    commands = suggestions(Terminal(env).start('./ipam demo', 'Ctrl-C'))
    check_equal(len(commands), 4, 'suggested commands')
    terminal = Terminal(env)
    for command in commands:
        terminal.follow(command, is_list=True)
    for words in ('list --limit 9', 'list --subnets --limit 9', 'network list', 'vlan list',
                  'site list', 'vrf list', 'field list', 'stats', 'history --limit 5',
                  'audit --limit 5', 'search printer'):
        terminal.follow(f'./ipam {words}', is_list=True)


@test()
def first_steps_with_the_tutorial(env: Environment) -> None:
    need_ports(8080)
    page = read_document('docs/start/tutorial.md')
    terminal = Terminal(env)
    for command in re.findall('`(export PATH=.*?)`', page) + commands_in(page):
        terminal.follow(command)
    check(len(terminal.undos) >= 6, terminal.transcript)


@test()
def first_steps_with_a_single_node(env: Environment) -> None:
    need_ports(8080, 5001)
    terminal = Terminal(env)
    init, start = commands_of('One node')
    output = terminal.type(init)
    check(len(output.splitlines()) <= 10, output)
    check_equal(suggestions(output), [start], 'suggested commands')
    wait_healthy(8080, serve(env, start).shell)
    terminal.follow('./ipam cluster status')


@test()
def first_steps_with_three_nodes_on_one_machine(env: Environment) -> None:
    need_ports(8081, 8082, 8083, 5001, 5002, 5003)
    terminal = Terminal(env)
    commands = commands_of('Three nodes on one machine')
    servers = {}
    for prepare, start in zip(commands[:3], commands[3:]):
        *words, _, port = shlex.split(start)
        check_equal(suggestions(terminal.type(prepare)), [shlex.join(words)], 'suggested commands')
        servers[int(port)] = serve(env, start)
    for number, server in servers.items():
        wait_healthy(number, server.shell)
    terminal.follow('./ipam cluster status --config node1-data/cluster.json')


@test()
def first_steps_repeat_sudo_and_a_path_with_spaces(env: Environment) -> None:
    terminal = Terminal(env)
    terminal.type('mv ipam "my ipam"; sudo() { SUDO_UID=1000 USER=root "$@"; }')
    for words, hint in (('vrf add blue --db data', 'undo'),
                        ('cluster init --raft-addr localhost:5001 --single-node', 'server')):
        output = terminal.type(f'sudo "./my ipam" {words}')
        check(f" sudo './my ipam' {hint} " in output, output)
