"""Pastes the commands that the CLI suggests into a shell that is logged in to another cluster."""
import contextlib
import json
import os
import pty
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

from cli.steps import add_networks
from harness import Environment, check, check_equal, check_has, test
from harness.commands import EXIT_FAILED, EXIT_USAGE, complains, hints_in, log_in
from harness.demo import start_demo
from harness.documents import secret_in
from harness.servers import TlsServer, make_certificates, start_server
from harness.terminal import terminal_output

VRF = "--vrf 'my lab'"
FILES = {
    'hosts.csv': 'ip,hostname\n10.1.0.7,trial\n',
    'outside.arp': '? (10.8.0.1) at 02:00:00:00:00:08 on eth0\n',
    'seen.arp': ''.join(f'? (10.1.0.{host}) at 02:00:00:00:00:0{mac} on eth0\n'
                        for host, mac in ((40, 1), (100, 1), (50, 2)))}
# The VRF default has the same network and host, so a hint without its VRF goes wrong.
SETUP = ("vrf add 'my lab'", 'network add 10.1.0.0/24', 'allocate 10.1.0.50',
         'network add 10.1.0.0/16', f'network add 10.1.0.0/16 {VRF}',
         f'network add 10.1.0.0/24 -t dhcp {VRF}', 'field add zone --for network --inherited',
         f'reservation add 10.1.0.100-10.1.0.199 -t dhcp {VRF}',
         f'reservation add 10.1.0.50-10.1.0.50 {VRF}', f'observation import seen.arp {VRF}',
         'label add vlan_group campus', 'vlan add 30 --name voice --group campus')


class Hint(NamedTuple):
    line: str  # This command prints the hint.
    words: str  # The hint starts with this pattern.
    query: str  # This command shows the effect.
    result: str  # The query prints this only after the hint was pasted.
    placeholder: tuple[str, str] = ('', '')


HINTS = (
    Hint(f'allocate 10.1.0.0/24 {VRF}', 'network edit|release', f'list {VRF}', '[]'),
    Hint(f'import hosts.csv {VRF}', 'undo', f'list {VRF}', '[]'),
    Hint(f'adopt 10.1.0.9 {VRF}', 'allocate', f'list {VRF}', '10.1.0.9'),
    Hint('undo </dev/null', 'undo', f'list {VRF}', '[]'),
    Hint(f'adopt 10.1.0.50 {VRF}', 'allocate', f'list {VRF}', '10.1.0.50'),
    Hint(f'adopt 10.1.0.50 {VRF}', 'allocation edit', f'list {VRF}', 'renamed',
         (' edit ', ' edit --hostname renamed ')),
    Hint(f'lease renew 10.1.0.50 --ttl 1d {VRF}', 'allocation edit',
         f'allocation show 10.1.0.50 {VRF}', '"expires_at":"'),
    Hint("network edit 10.1.0.0/16 --from-vrf 'my lab' --metadata 'zone=a b'", 'network edit',
         f'network show 10.1.0.0/24 {VRF}', '"zone":"a b"'),
    Hint("network edit 10.1.0.0/24 --from-vrf 'my lab' --vlan 30 --dry-run", 'network edit',
         f'network show 10.1.0.0/24 {VRF}', 'campus'),
    Hint(f'network add 10.2.0.0/24 --vlan 30 {VRF}', 'network edit',
         f'network show 10.2.0.0/24 {VRF}', 'campus'),
    *(Hint(f'{line} {VRF}', 'network add', f'network list {VRF}', cidr, ('CIDR', cidr))
      for line, cidr in (('allocate 10.6.0.1', '10.6.0.0/24'), ('adopt 10.7.0.1', '10.7.0.0/24'),
                         ('observation import outside.arp', '10.8.0.0/24'),
                         ('scan 127.0.0.0/30 --interface lo', '127.0.0.0/30'))),
    Hint("token create team --role viewer --group 'net ops'", 'grant add', 'grant list', 'net ops',
         ('ROLE', 'viewer')))


class Mistake(NamedTuple):
    line: str  # This is the mistake.
    query: str  # This command shows the state that the person wanted.
    wanted: str  # The query's JSON matches this pattern in that state.
    before: str = ''  # This command prepares the mistake.
    # This is what the person does without a suggestion. If it is empty, a suggestion is required.
    unaided: str = ''
    cidr: str = ''  # The person puts this in place of CIDR.


CACHE = '10.10.10.13 -H cache-01.lon.example.com'
MISTAKES_IN_DEMO = (
    Mistake('network add 10.10.51.0/24 --vlan 10', 'vlan show 10 --site London',
            r'10\.10\.51\.0/24', unaided='network edit 10.10.51.0/24 --site London'),
    Mistake('allocate 10.10.55.7 -H new', 'address show 10.10.55.7',
            r'"status":"allocated","network":\{[^{]*"10\.10\.55\.0/24"', cidr='10.10.55.0/24'),
    Mistake('allocate 10.30.0.0/16 -H lost', 'list 10.30.10.0/24', '"lost"',
            unaided='allocate 10.30.10.0/24 -H lost'),
    Mistake(f'allocate {CACHE}', 'list 10.10.10.0/24 -H cache-01.lon.example.com', '"mac":"\\w',
            before='release 10.10.10.13'),
    Mistake('allocate 10.20.20.239 -H nas', 'list -H nas', r'"10\.20\.20\.239"'),
    Mistake('rm 10.30.99.200', 'list -H old', r'^\[\]', before='allocate 10.30.99.200 -H old',
            unaided='release 10.30.99.200'),
    Mistake('alocate 10.30.99.201 -H typo', 'list -H typo', '"typo"'),
    Mistake('release 10.30.99.201 --force', 'list -H typo', r'^\[\]',
            unaided='release 10.30.99.201'),
    Mistake('release 10.30.30.0/24', 'list 10.30.30.0/24', r'^\[\]'),
    Mistake('network delete 10.30.99.0/24', 'network list --contains 10.30.99.1',
            r'^(?!.*10\.30\.99\.0/24)'),
    Mistake('site rename Frankfurt London', 'site list', '(?=.*"London")(?=.*"Mainz")',
            unaided='site rename Frankfurt Mainz'),
    Mistake('site rename london London', 'site list', '^(?!.*"name":"london")',
            before='network add 10.10.52.0/24 --site london'))


def shell(env: Environment, line: str) -> str:
    return env.run(['sh', '-c', f'PATH=$PWD:$PATH; {line}']).stdout


def type_in(env: Environment, line: str, expect: int | None = None) -> str:
    """Runs the line on a terminal, and confirms if it asks."""
    ours, theirs = pty.openpty()
    os.write(ours, b'y\n')
    output = b''
    with subprocess.Popen(['sh', '-c', f'PATH=$PWD:$PATH; {line}'], cwd=env.directory,
                          env=env.variables, stdin=theirs, stdout=theirs, stderr=theirs) as process:
        os.close(theirs)
        with contextlib.suppress(OSError):  # Linux reports the end of the output as EIO.
            while chunk := os.read(ours, 4096):
                output += chunk
    os.close(ours)
    check(expect in (None, process.returncode), f'{line} gave {process.returncode}: {output!r}')
    return output.decode().replace('\r', '')


def production(env: Environment) -> str:
    """Starts a server, logs in to it, and returns its URL."""
    _, client = start_server(env, '--db', 'production', '--auth', 'required')
    url = f'http://127.0.0.1:{client.port}'
    log_in(env, secret_in(shell(env, 'ipam token create me --role admin --db production')), url)
    return url


@test()
def hints_change_the_database_and_vrf_that_printed_them(env: Environment) -> None:
    production(env)
    ipam = 'ipam --db "Bob\'s trial"'
    for name, text in FILES.items():
        Path(env.path(name)).write_text(text)
    for line in SETUP:
        shell(env, f'{ipam} {line} && ipam {line}')
    others = f'ipam audit -o json && {ipam} history --vrf default -o json'
    untouched = shell(env, others)
    for hint in HINTS:
        commands = hints_in(type_in(env, f'{ipam} {hint.line}'), hint.words)

        def has_result() -> bool:
            text = shell(env, f'{ipam} {hint.query} -o json').strip()
            return text == '[]' if hint.result == '[]' else hint.result in text
        check(not has_result(), f'{hint} has its result too early')
        for command in commands:
            type_in(env, command.replace(*hint.placeholder), expect=0)
        check(has_result(), f'{commands} had no effect')
        check_equal(shell(env, others), untouched, f'other data after {commands}')


def suggestions_in(text: str, mistake: Mistake) -> list[list[str]]:
    """Returns the lines that follow each suggestion, except those that offer an undo of a write
    that has succeeded."""
    text = re.sub(r'\s+', ' ', text)
    line = f'ipam {mistake.line}'
    has_failed = 'Error: ' in text
    ways = []
    for command in re.findall(r'`(ipam [^`]*)`', text):
        if has_failed or not command.startswith('ipam undo'):
            # After a preparation, the person repeats the command that was refused.
            is_preparation = has_failed and re.match('ipam network (add|release)', command)
            ways.append([command.replace('CIDR', mistake.cidr), *[line] * bool(is_preparation)])
    if guess := re.search(r"unknown \w+ '(.*?)'.*did you mean '(.*?)'", text):
        ways.append([line.replace(guess[1], guess[2], 1)])
    options = re.findall(r'(?:use|add) (--force|--keep-allocations)', text)
    return ways + [[f'{line} {option}'] for option in options]


@test()
def hints_on_the_demo_lead_to_the_wanted_state(env: Environment) -> None:
    demo, client = start_demo(env)
    env.ipam('backup', 'demo.db', '--server', f'http://127.0.0.1:{client.port}')
    client.close()
    demo.popen.terminate()
    demo.wait()
    env.ipam('restore', 'demo.db', '--data-dir', 'trial')
    env.variables['IPAM_DB_PATH'] = 'trial'
    for mistake in MISTAKES_IN_DEMO:
        def is_wanted() -> bool:
            return bool(re.search(mistake.wanted, shell(env, f'ipam {mistake.query} -o json')))
        if mistake.before:
            type_in(env, f'ipam {mistake.before}', expect=0)
        text = type_in(env, f'ipam {mistake.line}')
        check(not is_wanted(), f'{mistake.line} is no mistake')
        ways = suggestions_in(text, mistake)
        check(ways or mistake.unaided, f'no suggestion in {text}')
        shell(env, 'rm -rf start; cp -a trial start')
        for lines in ways or [[f'ipam {mistake.unaided}']]:
            shell(env, 'rm -rf trial; cp -a start trial')
            type_in(env, lines[0], expect=0)
            for line in lines[1:]:
                type_in(env, line)
            check(is_wanted(), f'{lines} did not give the wanted state after: {text}')


@test()
def hints_find_a_released_host_and_fit_the_token(env: Environment) -> None:
    url = production(env)
    for line in ('vrf add lab', 'network add 10.0.0.0/24', 'allocate 10.0.0.7 -H db.example.com',
                 'release 10.0.0.7'):
        shell(env, f'ipam {line}')
    hint, = hints_in(type_in(env, 'ipam history db.example', expect=EXIT_FAILED), 'list')
    check('10.0.0.7' in shell(env, hint), hint)

    def add_network(token: str, options: str, expect: int) -> str:
        line = f'ipam network add 10.1.0.0/24 --server {url} --token {token} {options}'
        return type_in(env, line, expect)
    limited = secret_in(shell(env, 'ipam token create lab --role editor --vrf lab'))
    check('--vrf' in add_network(limited, '', EXIT_FAILED), 'the option is not named')
    add_network(limited, '--vrf lab', 0)
    allocator = secret_in(shell(env, 'ipam token create ci --role allocator'))
    refusal = add_network(allocator, '', EXIT_FAILED)
    check('no group' in refusal and 'grant' not in refusal, refusal)


@test()
def hints_about_a_quarantine_fit_a_replaced_or_moved_host(env: Environment) -> None:
    env.variables['IPAM_DB_PATH'] = 'trial'
    for line in ('network add 10.0.0.0/24 --quarantine 1d', 'allocate 10.0.0.7 -H db',
                 'release 10.0.0.7'):
        env.ipam(*line.split())
    again = 'allocate 10.0.0.7 -H db'.split()
    replacement = [*again, '--mac', '02:00:00:00:00:07']
    check_has(env.ipam(*replacement, expect=EXIT_FAILED).stderr, 'ipam undo', 'use --force')
    env.ipam(*'allocate 10.0.0.8 -H db'.split())
    error = env.ipam(*again, expect=EXIT_FAILED).stderr
    check('undo' not in error, f'an undo would give the host two addresses: {error}')
    check_has(env.ipam(*replacement, '--force').stdout, '10.0.0.7')


@test()
def hints_of_a_move_name_only_its_own_options(env: Environment) -> None:
    env.variables['IPAM_DB_PATH'] = 'trial'
    for line in ('network add 10.0.0.0/16 --status container', 'network add 10.0.0.0/24',
                 'allocate 10.0.0.7'):
        env.ipam(*line.split())
    move = 'move 10.0.0.7 --to 10.0.9.7'.split()
    error = env.ipam(*move, expect=EXIT_FAILED).stderr
    check_equal(re.findall(r'--[a-z-]+', error), ['--force'], error)
    check_has(env.ipam(*move, '--force').stdout, '10.0.9.7')


@test()
def hints_add_no_network_that_another_vrf_has(env: Environment) -> None:
    env.variables['IPAM_DB_PATH'] = 'trial'
    for line in ('vrf add lab', 'network add 10.3.0.0/24 --vrf lab',
                 'network add 10.4.0.0/24 --vrf lab', 'network add 10.4.0.0/16 --status container'):
        shell(env, f'ipam {line}')
    for command, subnet in (('allocate', '10.3.0'), ('adopt', '10.3.0'), ('allocate', '10.4.0')):
        error = env.ipam(command, f'{subnet}.9', '--vrf', 'default', expect=EXIT_FAILED).stderr
        check(f'the VRF lab has {subnet}.0/24' in error and 'network add' not in error, error)


@test()
def hints_name_only_what_the_caller_may_do(env: Environment) -> None:
    url = production(env)
    for line in ('vrf add lab', 'network add 10.4.0.0/16 --status container',
                 'network add 10.5.0.0/24 --status deprecated', 'network add 10.6.0.0/24',
                 'reservation add 10.6.0.5-10.6.0.9'):
        shell(env, f'ipam {line}')
    Path(env.path('hosts.csv')).write_text('ip,hostname\n10.9.0.7,trial\n')
    editor, allocator, limited = (
        secret_in(shell(env, f'ipam token create {options}'))
        for options in ('ed --role editor', 'ci --role allocator', 'lab --role editor --vrf lab'))

    def refusal(token: str, line: str) -> str:
        return env.ipam(*line.split(), '--server', url, '--token', token, expect=EXIT_FAILED).stderr
    for line, advice, able, unable in (
            ('allocate 10.9.0.1', 'network add', editor, allocator),
            ('allocate 10.9.0.1', 'network add', editor, limited),
            ('allocate 10.9.0.1 --vrf lab', 'network add', limited, allocator),
            ('allocate 10.4.0.1', 'network add', editor, allocator),
            ('allocate --ip 10.5.0.7', 'anyway, use --force', editor, allocator),
            ('allocate --cidr 10.6.0.0/24 --ip 10.6.0.7', '--force', editor, allocator),
            ('import hosts.csv', '--create-subnets', editor, allocator)):
        check_has(refusal(able, line), advice)
        error = refusal(unable, line)
        check(advice not in error, f'{line}: {error}')


@test()
def hints_turn_a_range_into_a_block(env: Environment) -> None:
    env.ipam('network', 'add', '10.0.0.0/24')
    check_has(env.ipam('allocate', '10.0.0.130-135', expect=EXIT_FAILED).stderr,
              'is a range', '10.0.0.130 --count 6')
    check_has(env.ipam('allocate', '10.0.0.130', '--count', '6').stdout, '10.0.0.135')


@test()
def hints_repeat_every_kind_of_target_but_no_token(env: Environment) -> None:
    url = production(env)
    other = TlsServer(env, make_certificates(env, 'keys'))
    secret = secret_in(env.ipam('token', 'create', 'me', '--role', 'admin', '--db',
                                other.data).stdout)
    for line in ('grant add netops --role admin', 'network add 10.0.0.0/24'):
        text = type_in(env, f'ipam {line}', expect=0)
        check(f'using your login at {url.removeprefix("http://")}\n' in text, text)
    undo_in_production, = hints_in(text, 'undo')
    check('login' not in type_in(env, 'ipam network list'), 'a read has a note')
    check_equal(env.ipam('vrf', 'add', 'blue').stderr, '', 'notes in a pipe')
    untouched = shell(env, 'ipam audit')
    for ipam in ('IPAM_DB_PATH=trial ipam', 'XDG_CONFIG_HOME=/dev/null ipam',
                 f'ipam --cluster --db {other.data}',
                 f'ipam --server {other.url} --ca-cert keys/ca.pem --token {secret}',
                 f'IPAM_SERVER={other.url} IPAM_CA_CERT=keys/ca.pem IPAM_TOKEN={secret} ipam'):
        text = type_in(env, f'{ipam} network add 10.5.0.0/24', expect=0)
        check(secret not in text, text)
        type_in(env, hints_in(text, 'undo')[0], expect=0)
        check_equal(json.loads(shell(env, f'{ipam} network list -o json')), [], ipam)
    check_equal(shell(env, 'ipam audit'), untouched, 'production')
    text = type_in(env, 'XDG_CONFIG_HOME=$PWD/root SUDO_UID=1000 USER=root ipam vrf add red')
    check(hints_in(text, 'undo')[0].startswith('sudo ipam undo'), text)
    log_in(env, secret, other.url, '--ca-cert', 'keys/ca.pem')
    type_in(env, undo_in_production, expect=0)
    check_has(env.ipam('network', 'list', '--db', 'production').stdout, 'No networks found')


@test()
def hints_omit_the_server_only_if_the_usual_login_chose_it(env: Environment) -> None:
    env.variables['HOME'] = env.directory
    del env.variables['XDG_CONFIG_HOME']
    _, client = start_server(env, '--db', 'production')
    url = f'http://127.0.0.1:{client.port}'
    log_in(env, '', f'{url},http://localhost:{client.port}')
    other_login = 'XDG_CONFIG_HOME=$PWD/other ipam'
    shell(env, f'{other_login} login {url}')
    check_has(type_in(env, 'ipam vrf add blue'),
              f'Note: using your login at 127.0.0.1:{client.port} and 1 other node\n')
    for ipam, has_server in (('ipam', False), ('XDG_CONFIG_HOME=$HOME/.config ipam', False),
                             (f'ipam --server {url}', True), (f'IPAM_SERVER={url} ipam', True),
                             (other_login, True)):
        hint, = hints_in(type_in(env, f'{ipam} network add 10.0.0.0/24', expect=0), 'undo')
        check_equal('--server' in hint, has_server, f'{ipam}: {hint}')
        type_in(env, hint, expect=0)
        check_equal(client.get('/networks').json(), [], f'networks after {hint}')


@test()
def hints_name_the_right_option_or_a_search(env: Environment) -> None:
    shell(env, 'export IPAM_DB_PATH=trial; ipam network add 10.0.0.0/24 && '
               'ipam allocate net-1 -H web.example.com -d "Bob\'s" --mac 00:11:22:33:44:55')
    for line, meant in (('list --json', '--output json'), ('list --format json', '--output'),
                        ('history --user bob', '--actor')):
        complains(env.ipam(*line.split(), expect=None), EXIT_USAGE, f"did you mean '{meant}'?")
    for command in ('history', 'address show', 'release'):
        for name in ('web', 'web.example.com', "Bob's", '0011.2233.4455'):
            if (command, name) == ('history', 'web.example.com'):
                continue  # It takes a hostname.
            done = env.ipam(*command.split(), name, '--db', 'trial', expect=EXIT_FAILED)
            check('10.0.0.1' in shell(env, hints_in(done.stderr, 'list')[0]), done.stderr)
    error = env.ipam('release', '10.0.0.1-2', '--db', 'trial', expect=EXIT_FAILED).stderr
    check('ipam list' not in error, f'a search finds no range: {error}')
    complains(env.ipam('release', '`ipam list`', '--db', 'trial', expect=None), EXIT_FAILED,
              "address '`ipam list`'; to find the address of a host, run "
              "`ipam list --all --query '`ipam list`' --db trial`")


@test()
def hints_of_the_api_name_the_route_for_an_address(env: Environment) -> None:
    _, client = start_server(env)
    for method, path, status, route in (
            ('GET', '/allocations/10.0.0.1', 404, b'/addresses/10.0.0.1'),
            ('POST', '/allocations/2001:db8::1/release', 404, b'/addresses/2001:db8::1'),
            ('DELETE', '/allocations/alloc-1', 405, b'/release'),
            ('DELETE', '/addresses/10.0.0.1', 405, b'/release')):
        response = client.request(method, path)
        check(response.status == status and route in response.body, response.body)


@test()
def wide_output_is_the_view_of_a_terminal(env: Environment) -> None:
    add_networks(env)
    env.ipam('network', 'add', '10.99.0.0/24')
    env.ipam('allocate', '10.99.0.0/24')
    for line in ('network list', 'list', 'network show net-1', 'network fullest', 'stats',
                 'address show 10.0.10.1', 'history 10.0.10.1'):
        words = line.split()
        wide = env.ipam('-o', 'wide', *words)
        shown = terminal_output(env, words, 1000, has_notes=True)
        check_equal(wide.stdout + wide.stderr, shown.replace('./ipam', 'ipam'),
                    line)
        check(wide.stdout != env.ipam(*words).stdout, f'{line} has only one view')
