"""Walks the command table and checks that all commands read each kind of argument alike."""
import json
import re

from harness import check, check_equal, test
from harness.commands import EXIT_FAILED, EXIT_USAGE, complains
from harness.servers import start_server

METADATA = 'KEY=VALUE,...'
DURATIONS = ('SECONDS', 'MS', 'DAYS')
# The placeholder selects the parser. These rules keep an argument from avoiding the tests below.
PLACEHOLDERS_BY_NAME = {
    'network(-id)?': {'NETWORK'}, 'within|cidr': {'CIDR'}, 'ip|range-(start|end)': {'IP'},
    '(to-|from-)?vrf': {'VRF', 'A,B'}, 'metadata': {METADATA}, 'where': {'FILTER'}, 'at': {'WHEN'},
    'since': {'TIME', 'START', 'REVISION'}, 'until|expires': {'TIME'},
    '.*(ttl|interval|lifetime|retention|timeout|-ms|-age|-every)|grace|quarantine': set(DURATIONS)}
# The arguments of each command, where {} stands for the argument that is tested.
NETWORK_CALLS = {
    **dict.fromkeys(('network show', 'network children', 'network free', 'network release', 'map',
                     'tree', 'reservation list', 'observation list', 'observation forget'), ['{}']),
    **dict.fromkeys(('allocate', 'list'), ['{}', '-n {}', '-c {}']),
    **dict.fromkeys(('export', 'grant list', 'whoami'), ['--network {}']),
    **dict.fromkeys(('release', 'allocation show'), ['10.0.0.1 -n {}', 'alloc-2 -n {}']),
    'stats': ['{}', '-n {}'], 'network edit': ['{} -d x'], 'network carve': ['{} -p 28'],
    'network add': ['10.9.0.0/24 --like {}'],
    'network split': ['{} -p 25'], 'network merge': ['{} 10.0.1.0/24'],
    'network delete': ['{} --keep-allocations'], 'allocation edit': ['10.0.0.1 -d x -n {}'],
    'lease renew': ['10.0.0.1 -T 1d -n {}'], 'reservation add': ['{} 10.0.0.50'],
    'reservation edit': ['{} printers -r x'], 'reservation delete': ['{} printers'],
    'move': ['{} --to net-3'], 'adopt': ['{} --all'], 'scan': ['{} --interface missing0']}
ALLOCATION_CALLS = {'release': ['{}'], 'allocation show': ['{}'], 'allocation edit': ['{} -d x'],
                    'lease renew': ['{} -T 1d'], 'move': ['{} --to net-3']}
# 10.0.1.7 is allocated, a host was seen at 10.0.1.77, and {} stands for the prefix length.
ADDRESS_CALLS = {
    **dict.fromkeys(('release', 'allocation show', 'address show', 'history'), ['10.0.1.7{}']),
    'allocation edit': ['10.0.1.7{} -d x', '10.0.1.7{} -d x -n net-3'],
    'lease renew': ['10.0.1.7{} -T 1d'], 'adopt': ['10.0.1.77{}'],
    'move': ['10.0.1.7{} --to net-2', 'alloc-2 --to 10.0.1.9{}'],
    'allocate': ['10.0.1.9{}', '--ip 10.0.1.9{}', 'net-3 --ip 10.0.1.9{}',
                 '-c 10.0.1.0/24 --range-start 10.0.1.9{0} --range-end 10.0.1.20{0}',
                 'net-3 --exclude 10.0.1.1{}'],
    'reservation add': ['10.0.1.9{}', 'net-3 10.0.1.9{}', '10.0.1.9{0} 10.0.1.20{0}',
                        '10.0.1.9{0}-10.0.1.20{0}'],
    'reservation edit': ['net-2 printers --start 10.0.0.21{0} --end 10.0.0.22{0}'],
    'network add': ['10.9.0.0/24 --gateway 10.9.0.1{}'],
    'network edit': ['net-3 --gateway 10.0.1.1{}'], 'observation forget': ['10.0.1.78{}']}
METADATA_CALLS = {
    'network add': '10.9.0.0/24', 'network edit': 'net-2', 'network carve': 'net-2 -p 28',
    'vlan add': '8', 'vlan edit': 'vlan-1', 'label add': 'site York',
    'label edit': 'site Leeds', 'allocate': 'net-2', 'allocation edit': 'alloc-2',
    'reservation add': 'net-2 10.0.0.50', 'reservation edit': 'net-2 printers',
    'adopt': '10.0.0.77'}


def command_table(env):
    commands = json.loads(env.ipam('man', '--output', 'json').stdout)['commands']
    return {command['words']: command for command in commands}


def check_covered(table, placeholder, calls):
    for words, command in table.items():
        names = [part['name'] for part in command['positionals']]
        names += [option['value_name'] for option in command['options']]
        check(placeholder not in names or words in calls, f'add {words} to the {placeholder} calls')


def start_with_two_vrfs(env):
    """10.0.0.0/24 and 10.0.0.1 are net-1 and alloc-1 in `default`, and net-2 and alloc-2 in lab."""
    _, client = start_server(env)
    for line in ('vrf add lab', 'vrf add empty', 'network add 10.0.0.0/24',
                 'network add 10.0.0.0/24 --vrf lab --site Leeds --vlan 7',
                 'network add 10.0.1.0/24 --vrf lab', 'network add 10.0.0.0/16 --vrf lab',
                 'allocate net-1', 'allocate net-2 -T 1d',
                 'reservation add net-2 10.0.0.20 10.0.0.29 -r Printers'):
        env.ipam(*line.split())
    return client


def result_of(env, line):
    return json.loads(env.ipam(*line.split(), '--output=json').stdout)


def check_notations(env, placeholder, calls, name, object_id):
    start_with_two_vrfs(env)
    table = command_table(env)
    check_covered(table, placeholder, calls)
    for words, templates in calls.items():
        options = [option['name'] for option in table[words]['options']]
        ending = '--dry-run ' * ('dry-run' in options)
        ending += '--from-vrf' if 'from-vrf' in options else '--vrf'
        for template in templates:
            def run(value, vrf, code):
                line = f'{words} {template.format(value)} {ending} {vrf}'
                done = env.ipam(*line.split(), expect=code)
                text = (done.stdout + done.stderr).replace(name, object_id)
                return re.sub(r' +', ' ', re.sub(r'\d{4}-\d\d-\d\dT[\d:.]+Z', 'TIME', text))
            # The scan finds its network and then stops, because the interface does not exist.
            code = EXIT_FAILED if words == 'scan' else 0
            by_name = run(name, 'lab', code)
            check(code == 0 or 'missing0' in by_name, by_name)
            check('had no effect' not in by_name, by_name)
            check_equal(run(object_id, 'vrf-2', code), by_name, f'{words} {template}')
            if words == 'network add':  # Its --vrf is that of the copy, and not that of the model.
                continue
            error = run(object_id, 'empty', EXIT_FAILED)
            check('is in the VRF lab, not in empty' in error, f'{words} {template}: {error}')


@test()
def every_argument_has_the_placeholder_of_its_kind(env):
    for words, command in command_table(env).items():
        for option in command['options']:
            for pattern, placeholders in PLACEHOLDERS_BY_NAME.items():
                if re.fullmatch(pattern, option['name']):
                    check(option['value_name'] in placeholders, f'{words}: {option}')
        for part in command['positionals']:
            if part['name'] in ('ID', 'CIDR'):
                check(words.startswith('cluster ') or words == 'network add', f'{words}: {part}')


@test()
def every_command_takes_a_network_by_cidr_or_id(env):
    check_notations(env, 'NETWORK', NETWORK_CALLS, '10.0.0.0/24', 'net-2')


@test()
def every_command_takes_an_allocation_by_address_or_id(env):
    check_notations(env, 'ALLOCATION', ALLOCATION_CALLS, '10.0.0.1', 'alloc-2')


@test()
def every_command_takes_an_address_with_the_length_of_its_network(env):
    start_with_two_vrfs(env)
    table = command_table(env)
    for placeholder in ('IP', 'ALLOCATION'):
        check_covered(table, placeholder, ADDRESS_CALLS)
    with open(env.path('arp'), 'w') as file:
        file.write('10.0.1.77 dev eth0 lladdr 00:11:22:33:44:55 REACHABLE\n')
    env.ipam('observation', 'import', 'arp', '--vrf', 'lab')
    env.ipam('allocate', '10.0.1.7', '-T', '1d')
    for words, templates in ADDRESS_CALLS.items():
        has_dry_run = any(option['name'] == 'dry-run' for option in table[words]['options'])
        for template in templates:
            def run(length, code):
                line = f'{words} {template.format(length)}' + ' --dry-run' * has_dry_run
                done = env.ipam(*line.split(), expect=code)
                return re.sub(r'\d{4}-\d\d-\d\dT[\d:.]+Z', 'TIME', done.stdout + done.stderr)
            check_equal(run('/24', 0), run('', 0), f'{words} {template}')
            error = run('/25', EXIT_FAILED)
            check(re.search(r'address [\d.]+ in the network [\d.]+/25, but .*/24', error), error)


@test()
def an_address_with_a_length_is_refused_if_it_may_mean_a_network(env):
    start_with_two_vrfs(env)
    env.ipam('allocate', '10.0.1.7')
    for line in ('allocate {} --count 2', 'allocate --ip {} --count 2', 'allocate -n {}',
                 'adopt {} --all', 'move {} --to net-2 --keep-offset', 'list {}',
                 'move net-2 --to {} --keep-offset', 'list --where ip={}', 'list --where within={}',
                 'network list --contains {}', 'network delete {}', 'reservation add {} 10.0.1.50'):
        done = env.ipam(*line.format('10.0.1.7/24').split(), expect=EXIT_FAILED)
        check('10.0.1.7 ' in done.stderr and '10.0.1.0/24' in done.stderr, f'{line}: {done.stderr}')
    check_equal(result_of(env, 'allocate 10.0.1.0/24')['ip'], '10.0.1.1', 'without host bits')
    env.ipam('network', 'add', '10.0.1.0/25')
    for line, error in (('address show 10.0.1.7/24', 'several VRFs'),
                        ('allocate 10.9.0.7/24', 'no network contains the address 10.9.0.7')):
        complains(env.ipam(*line.split(), expect=None), EXIT_FAILED, error)
    env.ipam('release', '10.0.1.7/24', '--vrf', 'lab')


@test()
def every_command_takes_metadata_with_commas(env):
    start_with_two_vrfs(env)
    check_covered(command_table(env), METADATA, METADATA_CALLS)
    with open(env.path('arp'), 'w') as file:
        file.write('10.0.0.77 dev eth0 lladdr 00:11:22:33:44:55 REACHABLE\n')
    env.ipam('observation', 'import', 'arp')
    pairs = r'path=c:\, "dn=cn=a, dc=""b""" ,size="19"'
    expected = {'path': 'c:\\', 'dn': 'cn=a, dc="b"', 'size': '"19"'}
    for words, rest in METADATA_CALLS.items():
        line = f'{words} {rest} --dry-run --output=json --metadata'.split()
        result = json.loads(env.ipam(*line, pairs).stdout)
        stored = (result[0] if isinstance(result, list) else result)['metadata']
        check_equal({key: stored.get(key) for key in expected}, expected, words)
        for wrong in ('"a=b,c', '"a=b"c', '=b' if words.endswith('edit') else 'a'):
            complains(env.ipam(*line, wrong, expect=None), EXIT_USAGE, '--metadata must be')


@test()
def every_duration_has_the_same_parser(env):
    for words, command in command_table(env).items():
        required = ['x' for part in command['positionals'] if not part['optional']]
        if words == 'cluster create':
            required += ['--from', 'x']  # --grace applies only to a backup.
        for option in command['options']:
            if option['value_name'] in DURATIONS:
                done = env.ipam(*words.split(), *required, '--' + option['name'], '2x', expect=None)
                complains(done, EXIT_USAGE, 'or a duration such as')


@test()
def a_date_includes_its_whole_day_in_every_command(env):
    start_with_two_vrfs(env)
    table = command_table(env)
    check_covered(table, 'TIME', {'audit', 'history', 'token create'})
    check_covered(table, 'START', {'notify', 'reservation add'})  # The latter takes an address.
    entry = result_of(env, 'history alloc-2')[0]
    day = entry['timestamp'][:10]
    for line in ('audit --since', 'audit --until', 'history --since', 'history --until',
                 'list --at', 'notify --state state --once --since'):
        check('alloc-2' in env.ipam(*line.split(), day).stdout, line)
    for line in ('audit --since 2999-01-01', 'history --since 2999-01-01',
                 'audit --until 2000-01-01', 'history --until 2000-01-01'):
        check_equal(result_of(env, line), [], line)
    token = result_of(env, 'token create ci --role viewer --expires 2099-01-31')
    check_equal(token['expires_at'], '2099-02-01T00:00:00Z', 'the expiry')


@test()
def a_time_needs_neither_seconds_nor_a_zone(env):
    start_with_two_vrfs(env)
    for number, (typed, time) in enumerate((
            ('2099-01-05 19:14', '19:14:00'), ('2099-01-05T19:14', '19:14:00'),
            ('2099-01-05 19:14 UTC', '19:14:00'), ('2099-01-05 19:14:30', '19:14:30'),
            ('2099-01-05 19:14:30.250', '19:14:30.250'), ('2099-01-05 19:14+02:00', '17:14:00'))):
        done = env.ipam('token', 'create', f'ci{number}', '--role', 'viewer', '--expires', typed,
                        '--output=json', env={**env.variables, 'TZ': 'JST-9'})
        check_equal(json.loads(done.stdout)['expires_at'], f'2099-01-05T{time}Z', typed)
    time = result_of(env, 'history alloc-2')[0]['timestamp']
    check('alloc-2' in env.ipam('list', '--at', time.replace('T', ' ').rstrip('Z')).stdout, time)
    for wrong in ('2099-01-05 25:14', '2099-01-05 19', '2099-01-05 19:14 CET'):
        complains(env.ipam('list', '--at', wrong, expect=None), EXIT_FAILED, wrong)


@test()
def a_prefix_length_may_have_its_slash(env):
    env.ipam('network', 'add', '10.0.0.0/24', '--status', 'container', '--tags', 'links')
    for words in ('network carve net-1 --dry-run', 'network carve --where tag=links --dry-run',
                  'network split 10.0.0.0/24 --dry-run', 'network free 10.0.0.0/24'):
        for length in ('/29', '-p /29', '--prefix-length=/29'):
            check_equal(result_of(env, f'{words} {length}')[0]['cidr'], '10.0.0.0/29', words)
    for line, error in (('network carve net-1 /29 -p 30', 'given twice'),
                        ('network carve net-1 /129', '1 to 128'),
                        ('network show net-1 /29', "unexpected argument '/29'")):
        complains(env.ipam(*line.split(), expect=None), EXIT_USAGE, error)


@test()
def allocate_finds_the_network_of_an_address(env):
    start_with_two_vrfs(env)
    for rest, network in (('10.0.1.9', 'net-3'), ('10.0.7.9', 'net-4'),
                          ('10.0.0.9 --vrf lab', 'net-2'), ('10.0.0.9 --vrf default', 'net-1')):
        check_equal(result_of(env, f'allocate --ip {rest}')['network_id'], network, rest)
    for rest, error in (('--ip 10.0.0.8', 'several VRFs (default, lab)'),
                        ('--ip 10.9.0.1', 'no network contains'), ('-n 10.0.1.8', 'use --ip')):
        complains(env.ipam('allocate', *rest.split(), expect=None), EXIT_FAILED, error)


@test()
def release_takes_several_allocations_and_lists_take_the_same_filters(env):
    start_with_two_vrfs(env)

    def ids(line):
        return [row['id'] for row in result_of(env, line)]
    env.ipam('vlan', 'add', '8')
    for line, expected in (('list --vrf lab', 'alloc-2'), ('list --subnets --vrf lab', 'alloc-2'),
                           ('list --site Leeds', 'alloc-2'), ('network list --site Leeds', 'net-2'),
                           ('vlan list --where vid=7', 'vlan-1')):
        check_equal(ids(line), [expected], line)
    env.ipam('allocate', 'net-3', '-k', '2')
    for line, error in (('list --vrf lba', 'VRF not found'), ('release 10.0.0.1', '--vrf'),
                        ('release alloc-1 -n net-2', 'not in net-2'),
                        ('release alloc-1 10.0.1.99', 'nothing was released'),
                        ('release alloc-1 10.0.1.2', 'inside the block')):
        complains(env.ipam(*line.split(), expect=None), EXIT_FAILED, error)
    env.ipam('release', '10.0.1.1', '--vrf', '', expect=EXIT_USAGE)
    env.ipam('release', 'alloc-1', 'alloc-2', '--dry-run')
    env.ipam('release', '--where', 'vrf=lab', '--vrf', 'default', '--yes')
    check_equal(ids('list'), ['alloc-1', 'alloc-2', 'alloc-3'], 'before the release')
    report = result_of(env, 'release 10.0.0.1 alloc-2 alloc-3 --vrf lab')
    check_equal(ids('list'), ['alloc-1'], 'after the release')
    env.ipam('undo', str(report['revision']))
    check_equal(len(ids('list')), 3, 'allocations after the undo')


@test()
def an_address_or_a_range_needs_no_network(env):
    start_with_two_vrfs(env)
    host = result_of(env, 'allocate 10.0.1.50 -H db1')
    check_equal((host['network_id'], host['ip']), ('net-3', '10.0.1.50'), 'the allocation')
    for network in ('', 'net-3', '10.0.1.0/24'):
        for bounds in ('10.0.1.7-10.0.1.9', '10.0.1.7 10.0.1.9', '10.0.1.7'):
            row = result_of(env, f'reservation add {network} {bounds} --dry-run')
            check_equal((row['network_id'], row['start'], row['end']),
                        ('net-3', '10.0.1.7', re.split('[- ]', bounds)[-1]), f'{network} {bounds}')
    check_equal(result_of(env, 'reservation add 10.0.1.100-200')['end'], '10.0.1.200', 'the end')
    check_equal(result_of(env, 'allocate net-3 --exclude 10.0.1.1-9')['ip'], '10.0.1.10', 'the IP')
    complains(env.ipam('reservation', 'add', '10.0.1.30-20', expect=None), EXIT_FAILED,
              'not a valid address range')
    for line in ('allocate 10.0.0.8', 'reservation add 10.0.0.8-10.0.0.9'):
        complains(env.ipam(*line.split(), expect=None), EXIT_FAILED, 'several VRFs')


@test()
def a_vlan_is_found_by_name_and_an_ambiguous_vid_warns(env):
    start_with_two_vrfs(env)
    vlan = result_of(env, 'vlan add 100 --name users')['id']

    def warnings_of(*words):
        lines = env.ipam(*words).stderr.splitlines()
        return [line for line in lines if not line.endswith('shares that VLAN.')]

    for line in ('network edit net-2', 'network add 10.9.0.0/24 --site York',
                 'network carve net-4 -p 24 --site York'):
        warning = env.ipam(*line.split(), '--vlan', '100', '--dry-run').stderr
        check(f'--vlan {vlan}`' in warning, f'{line}: {warning}')
        check_equal(warnings_of(*line.split(), '--vlan', 'Users'), [], line)
    check_equal(warnings_of('network', 'edit', 'net-1', '--vlan', '100'), [], 'the same group')
    check_equal(result_of(env, 'vlan show users')['network_count'], 4, 'networks in the VLAN')
    env.ipam(*'vlan add 200 --name users --site York'.split())
    check_equal(result_of(env, 'vlan show users --site York')['vid'], 200, 'the VLAN in York')
    for name, error in (('users', 'several VLANs'), ('user', 'VLAN not found')):
        complains(env.ipam('vlan', 'delete', name, expect=None), EXIT_FAILED, error)


@test()
def a_wrong_guess_gets_the_next_step(env):
    start_with_two_vrfs(env)
    for line, code, advice in (
            ('network edit net-2 --metadata dns=10.0.0.53,10.0.0.54', EXIT_USAGE, 'double quotes'),
            ('list --site !Leeds', 0, "Try 'site!=Leeds'"),
            ('network list --where tenant=Acme', 0, "there is no tenant 'Acme'"),
            ('export --site Leds', 0, "there is no site 'Leds'"),
            ('reservation add 10.0.1.7 --name x', EXIT_USAGE, "'--reason'"),
            ('reservation add 10.0.1.7 -d x', EXIT_USAGE, "'--reason'"),
            ('rename web1 web01', EXIT_USAGE, 'address edit IP --hostname'),
            ('address edit web1 -H web01', EXIT_FAILED, "--query 'web1'"),
            ('move web1 --to net-3', EXIT_FAILED, "--query 'web1'"),
            ('allocate --lease 2h', EXIT_USAGE, "'--ttl'"),
            ('allocate 10.0.1.7 --ip 10.0.1.8', EXIT_USAGE, 'not both'),
            ('undo 17 --yes', EXIT_USAGE, 'does not ask for confirmation'),
            ('history --since today', EXIT_FAILED, 'YYYY-MM-DD'),
            ('audit --until today', EXIT_FAILED, 'YYYY-MM-DD')):
        error = env.ipam(*line.split(), expect=code).stderr
        check(advice in error, f'{line}: {error}')
    check_equal(env.ipam('list', '--site', 'Leeds', '-H', 'none').stderr, '', 'an existing site')
    exported = env.ipam('export', '--site', 'Leeds').stdout
    check('10.0.0.0/24' in exported and '10.0.1.0/24' not in exported, exported)


@test()
def empty_vrf_causes_a_warning_unless_it_is_refused(env):
    warning = 'Warning: --vrf is empty'
    with open(env.path('plan.txt'), 'w', encoding='ascii') as file:
        file.write('10.0.0.0/24\n')
    done = env.ipam('import', 'plan.txt', '--vrf', '')
    check(warning in done.stderr, done.stderr)
    for line in 'export', 'network list', 'allocate 10.0.0.0/24':
        check(warning in env.ipam(*line.split(), '--vrf', '', expect=None).stderr, line)
        check(warning not in env.ipam(*line.split(), '--vrf', 'default').stderr, line)
    check(warning not in env.ipam('list', '--vrf', '', expect=EXIT_USAGE).stderr, 'list')


@test()
def gateway_is_an_address_or_a_position_in_every_command(env):
    for line, expected in (
            ('add 10.0.0.0/24 --gateway first', ['10.0.0.1']),
            ('edit net-1 --gateway last', ['10.0.0.254']),
            ('edit net-1 --cidr 10.0.0.0/23 --gateway last', ['10.0.1.254']),
            ('add 2001:db8::/64 --gateway 2001:db8::9', ['10.0.1.254', '2001:db8::9']),
            ('edit --where status=active --gateway first --yes', ['10.0.0.1', '2001:db8::1'])):
        env.ipam('network', *line.split())
        networks = json.loads(env.ipam('network', 'list', '-o', 'json').stdout)
        check_equal([network['gateway'] for network in networks], expected, line)
    error = env.ipam('network', 'edit', 'net-1', '--gateway', 'middle', expect=1).stderr
    check('first or last' in error, error)
