"""Tests that a list is empty, or has an empty column, only if that is true."""
import re
import shlex

from cli.command_table import specifications
from cli.steps import reports, start_with
from harness import Environment, check, check_equal, check_has, test
from harness.commands import hints_in, ipam_json, ipam_line, observe
from harness.files import write
from harness.terminal import on_terminal

PLAN = ('vrf add blue', 'vrf add empty',
        'field add zone --for network --inherited',
        'network add 10.1.0.0/24 --site London --tenant Acme --role Users --vlan 120 '
        '--gateway 10.1.0.254 --description Office --metadata zone=dmz',
        'network add 10.1.0.0/24 --vrf blue --site Leeds', 'network add 10.9.0.0/24',
        'network add 2001:db8::/64', 'vlan add 130 --description Office',
        'allocate 10.1.0.5 --vrf default -H four --owner ops --metadata rack=7',
        'allocate 10.1.0.6 --vrf blue -H other --metadata site=York,role=loopback',
        'allocate 2001:db8::5 -H six', 'reservation add net-1 10.1.0.200 --reason Spare')

# The arguments with which each command changes nothing.
WHERE_COMMANDS = {
    'list': '', 'network list': '', 'vlan list': '', 'reservation list': 'net-1', 'search': '',
    'totals': '', 'export': '--format csv', 'scan': '--vrf empty --dry-run',
    'network edit': '--add-tag x --dry-run', 'network delete': '--dry-run',
    'allocation edit': '--add-tag x --dry-run', 'release': '--dry-run',
    'move': '--to 10.9.0.0/24 --vrf default --dry-run', 'vlan edit': '--add-tag x --dry-run',
    'reservation edit': '--add-tag x --dry-run', 'reservation delete': '--dry-run'}
VALUES = {
    'allocated_at': '2020-01-01', 'capacity': 'ok', 'cidr': '10.1.0.0/24',
    'comments': 'none', 'contains': '10.1.0.5', 'description': 'Office', 'discovery': 'ok',
    'expires_at': '2020-01-01', 'family': '6', 'free': '254', 'gateway': '10.1.0.254', 'group': 'a',
    'holds': 'hosts', 'hostname': 'four', 'id': 'net-1', 'implicit': 'true', 'ip': '10.1.0.5',
    'kind': 'site', 'last_seen': '2020-01-01', 'like': 'a', 'mac': '02:00:00:00:00:05', 'name': 'a',
    'network': '10.1.0.0/24', 'network_id': 'net-1', 'networks': '1', 'observed_hostname': 'a',
    'observed_mac': '02:00:00:00:00:05', 'owner': 'ops', 'owner_prefix': 'op', 'reason': 'Spare',
    'role': 'Users', 'site': 'London', 'slug': 'a', 'status': 'reserved', 'strategy': 'first',
    'tag': 'a', 'tenant': 'Acme', 'type': 'network', 'use_count': '1', 'used': '0', 'vid': '120',
    'vlan': '120', 'vlan_group': 'a', 'vlan_id': 'vlan-1', 'vrf': 'default',
    'within': '10.1.0.0/16'}


def filter_keys(env: Environment) -> list[str]:
    text = ' '.join(env.ipam('help', 'filters').stdout.split())
    return text.partition('Fields: ')[2].partition(', metadata.KEY')[0].split(', ')


@test(seconds_max=400)
def every_filter_key_works_in_every_command_with_where(env: Environment) -> None:
    start_with(env, *PLAN)
    found = {one['words'] for one in specifications(env)['commands']
             if any(option['name'] == 'where' for option in one['options'])}
    check_equal(found - {'allocate', 'network carve'}, set(WHERE_COMMANDS), 'the commands')
    keys = filter_keys(env)
    check('family' in keys, keys)
    for command in [*WHERE_COMMANDS, 'list --subnets']:
        words = shlex.split(f"{command} {WHERE_COMMANDS.get(command, '')}")
        for key in keys:
            if (command, key) == ('scan', 'vrf'):  # A scan takes its VRF only from --vrf.
                continue
            plain, quoted = (env.ipam(*words, '--where', f'{key}={value}', expect=None)
                             for value in (VALUES[key], f'"{VALUES[key]}"'))
            what = f'{command} --where {key}: {plain.stderr}'
            check(not re.search('unknown query parameter|cannot be used here', plain.stderr), what)
            check_equal((plain.returncode, plain.stdout), (quoted.returncode, quoted.stdout), what)


@test()
def a_key_of_where_selects_exactly_in_any_route(env: Environment) -> None:
    start_with(env, *PLAN)
    for command in ('list', 'list --subnets', 'export --format hosts', 'release --dry-run'):
        shown = ipam_line(env, f'{command} --where family=6').stdout
        check('2001:db8::5' in shown and '10.1.0.5' not in shown, f'{command}: {shown}')
    both = ipam_line(env, 'export --format csv --where vrf=blue --where vrf=default').stdout
    check_has(both, 'four', 'other')
    for command in (['totals'], ['vlan', 'list'], ['network', 'list']):
        check_equal([len(ipam_json(env, *command, '--where', f'description={value}'))
                     for value in ('Office', 'office')], [1, 0], f'the letter case in {command}')


@test()
def an_empty_list_warns_of_a_key_that_no_object_has(env: Environment) -> None:
    start_with(env, *PLAN)
    for command in ('network list', 'list', 'list --all', 'totals', 'search', 'export',
                    'release --dry-run'):
        reports(env, f'{command} --where stie=London', "has the key 'stie'. Try 'site=London'.")
    reports(env, 'network list --where zoen=dmz', "Try 'zone=dmz'.")
    reports(env, 'network list --where overlaps=10.1.8.0/22', "no network has the key 'overlaps'")
    for term in ('metadata.rakc>3', 'metadata.rakc~*7', 'metadata.rakc!=""'):
        reports(env, f"list --where '{term}'", "no allocation has the key 'rakc'")
    for term in ('rack=8', 'zone=core', 'hostname=none metadata.rakc=""'):
        reports(env, f"list --where '{term}'", '')


@test()
def the_columns_of_hosts_have_the_values_that_filters_use(env: Environment) -> None:
    client = start_with(env, *PLAN)
    observe(env, ['10.1.0.5 dev eth0 lladdr 02:00:00:00:00:05 REACHABLE'], '--vrf', 'default')
    day = client.get('/addresses?hostname=four').json()[0]['observation']['last_seen']
    names = 'hostname,site,tenant,role,vlan,vrf,zone,network_cidr,network_gateway,last_seen'
    rows = [['four', 'London', 'Acme', 'Users', '120', 'default', 'dmz', '10.1.0.0/24',
             '10.1.0.254', day],
            ['other', 'York', '', 'loopback', '', 'blue', '', '10.1.0.0/24', '', ''],
            ['six', '', '', '', '', 'default', '', '2001:db8::/64', '', '']]
    for options in ([], ['--subnets'], ['--all']):
        command = ['list', *options, '--columns', names]
        lines = env.ipam(*command, '--output', 'csv').stdout.splitlines()[1:]
        check_equal(sorted(line.split(',') for line in lines), rows, f'CSV {options}')
        check_equal(sorted([value or '' for value in host.values()]
                           for host in ipam_json(env, *command)), rows, f'JSON {options}')
        shown = on_terminal(env, *command)
        check(all([cell for cell in row if cell] in shown for row in rows), shown)
    by_site = ipam_json(env, 'list', '--sort', '-site')
    check_equal([host['hostname'] for host in by_site], ['other', 'four', 'six'], 'the order')
    check_equal(sorted(by_site, key=lambda host: host['id']), ipam_json(env, 'list'), 'the members')
    check_equal(ipam_json(env, 'list', '-H', 'four', '--columns', 'metadata.site'),
                [{'metadata.site': None}], "the host's own value")

    revision = str(by_site[-1]['revision'])
    ipam_line(env, 'network edit net-1 --site Paris')
    check_equal(ipam_json(env, 'list', '-H', 'four', '--at', revision, '--columns', 'site'),
                [{'site': 'London'}], 'an earlier site')
    reports(env, f'list --at {revision} --columns last_seen', 'has no history', expect=2)


@test()
def the_audit_log_refers_an_address_to_the_history(env: Environment) -> None:
    client = start_with(env, 'network add 10.1.0.0/24', 'allocate 10.1.0.5')
    for subject in ('10.1.0.0/24', '10.1.0.5'):
        refused = env.ipam('audit', '--resource', subject, expect=1)
        hint = hints_in(refused.stderr, 'history')[0]
        check_has(env.ipam(*shlex.split(hint)[1:]).stdout, 'ip_allocated')
        check_has(client.get(f'/audit?resource={subject}', 400).json()['detail'], '/history')


@test()
def the_lower_end_of_a_link_is_an_address(env: Environment) -> None:
    start_with(env)
    for lower, upper, length in (('10.2.0.0', '10.2.0.1', 31), ('fd00::', 'fd00::1', 127)):
        end = f'{lower}/{length}'
        for line in (f'network add {end}', f'allocate --ip {end} -H r1', f'allocate {upper} -H r2',
                     f'allocation edit {end} --description lower'):
            ipam_line(env, line)
        check_has(env.ipam('address', 'show', end).stdout, 'r1', 'lower')
        check_has(env.ipam('history', end).stdout, 'network_created')
        env.ipam('release', end)
        check_equal([host['ip'] for host in ipam_json(env, 'list', end)], [upper], 'the other end')


@test()
def the_tokens_of_a_user_include_an_ordinary_one_of_that_name(env: Environment) -> None:
    start_with(env, 'token create leaver --role editor')
    reports(env, 'token list --user leaver', 'the ordinary token token-1')
    reports(env, 'token list --user alice', '')


@test()
def an_import_without_its_vrf_is_advised_to_name_it(env: Environment) -> None:
    start_with(env, 'vrf add acme', 'network add 10.1.0.0/24 --gateway 10.1.0.1')
    plan = write(env, 'acme.csv', 'cidr,gateway\n10.1.0.0/24,10.1.0.254\n')
    check_has(env.ipam('import', plan, expect=1).stderr, 'give their --vrf')
    env.ipam('import', plan, '--vrf', 'acme')
    check_equal([one['gateway'] for one in ipam_json(env, 'network', 'list')],
                ['10.1.0.1', '10.1.0.254'], 'the gateways')
