"""Sends filter_table.json through the API and the CLI. The browser tests read the same table."""
import csv
import fnmatch
import itertools
import json
import re
from pathlib import Path
from urllib.parse import urlencode

from api.team_clients import admin_and_red_team
from harness import check, check_equal, test
from harness.servers import start_server

TABLE = json.loads(Path(__file__).with_name('filter_table.json').read_text(encoding='utf-8'))
TITLES = {'networks': 'cidr', 'addresses': 'ip', 'vlans': 'vid'}
TYPES = {'networks': 'network', 'addresses': 'allocation', 'vlans': 'vlan'}
COMMANDS = {'networks': ('network', 'list'), 'addresses': ('list',), 'vlans': ('vlan', 'list')}
EXCLUDING_NOTHING = ('lease!=2020-01-01',)


def start_with_table(env):
    _, client = start_server(env)
    for path, body in TABLE['setup']:
        response = client.request('POST', path, body)
        check(response.status in (200, 201), response)
    return client


def read(client, path, status=200, **query):
    response = client.request('GET', f'/{path}?{urlencode(query)}')
    check(response.status == status, f'{path} {query}: {response}')
    return response


def preview(client, kind, text):
    return client.request('POST', '/bulk', {'op': f'{TYPES[kind]}.update', 'add_tags': ['x'],
                                            'where': {'filter': text}, 'dry_run': True})


@test()
def a_filter_finds_the_same_objects_in_lists_exports_bulk_changes_and_the_cli(env):
    client = start_with_table(env)
    for kind, text, expected in TABLE['rows']:
        listed = read(client, kind, filter=text).json()
        printed = env.ipam(*COMMANDS[kind], '--where', text, '--output', 'json').stdout
        found = {'list': listed, 'CLI': json.loads(printed)}
        if kind != 'vlans':
            name = TYPES[kind]
            results = read(client, 'search', filter=f'type={name} {text}').json()['results']
            found['search'] = [one[name] for one in results]
            rows = map(json.loads, read(client, 'export', filter=text).body.splitlines())
            found['export'] = [row for row in rows if row['type'] == name]
            change = preview(client, kind, text + '""' if text.endswith('=') else text).json()
            if text in EXCLUDING_NOTHING:
                check('nothing was changed' in change['detail'], f'bulk: {text}: {change}')
            else:
                check_equal(set(change.get('ids', [change.get('detail')])),
                            {one['id'] for one in listed}, f'bulk: {text}')
        for entrance, objects in found.items():
            check_equal(sorted(str(one[TITLES[kind]]) for one in objects), sorted(expected.split()),
                        f'{entrance} of {kind}: {text}')


@test()
def an_invalid_filter_is_refused_with_its_cause(env):
    client = start_with_table(env)
    for kind, text, cause in TABLE['refusals']:
        messages = [read(client, kind, 400, filter=text).json()['detail'],
                    env.ipam(*COMMANDS[kind], '--where', text, expect=1).stderr]
        if kind != 'vlans':  # A bulk change selects VLANs only by ID.
            messages.append(preview(client, kind, text).json()['detail'])
        for message in messages:
            check(cause in message, f'{text}: {message}')
    for text in ('site!=', ' ', '""'):
        check_equal(preview(client, 'addresses', text).status, 400, f'an unset variable in {text}')
    read(client, 'networks', 400, filter='a ' * 33)
    read(client, 'networks', 400, filter='used>1', at=1)
    read(client, 'networks', 400, filter='site!=London', parent='none')
    message = read(client, 'export', 400, filter='tag!=dhcp', format='dnsmasq').json()['detail']
    check('complete subnets' in message, message)
    message = env.ipam('allocate', '--where', 'site!=London', expect=1).stderr
    check('cannot choose a network' in message, message)
    message = env.ipam('search', 'used>lots').stderr
    check('must be a number' in message, message)


@test()
def a_filter_applies_to_labels_observed_hosts_and_ended_allocations(env):
    client = start_with_table(env)

    def values(path, field, text, **query):
        return [one[field] for one in read(client, path, filter=text, **query).json()]

    check_equal(values('labels', 'name', 'kind=tag networks>1'), ['prod'], 'labels by count')
    check_equal(values('labels', 'name', 'baker'), ['London'], 'labels by word')
    client.post('/observations', {'hosts': [{'ip': '10.1.0.5', 'hostname': 'stray'}]}, expect=200)
    for text in ('discovery=unknown', 'stray', 'site=london hostname='):
        check_equal(values('observations', 'ip', text), ['10.1.0.5'], text)

    revision = values('allocations', 'revision', 'family=6')[0]
    moment = values('allocations', 'allocated_at', 'id=alloc-1')[0]
    for operator, count in (('=', 1), ('<=', 1), ('>=', 1), ('!=', 0), ('<', 0), ('>', 0)):
        for value in (moment, moment[:10]):
            text = f'desk allocated_at{operator}{value}'
            check_equal(len(values('allocations', 'ip', text)), count, text)
    env.ipam('release', '--where', 'site!=London vlan=120', '--yes')
    check_equal(values('allocations', 'ip', 'status!=allocated'), ['10.1.0.3'], 'released')
    check_equal(values('allocations', 'ip', 'leeds', at=revision), ['10.1.0.3'], 'in the past')
    check('10.2.0.254' in env.ipam('allocate', '--where', 'site="New York"').stdout, 'selector')


@test()
def a_search_takes_a_filter_and_finds_a_site_by_its_postal_address(env):
    client = start_with_table(env)
    results = read(client, 'search', q='used>40', broad='true').json()['results']
    check_equal([one['network']['cidr'] for one in results], ['192.0.2.0/30'], 'a comparison')
    check('Site London' in env.ipam('search', 'baker', 'street').stdout, 'the site is missing')
    check('sites' not in read(client, 'search', q='baker').json(), 'an exact search changed')


def warning_of(response):
    texts = re.findall(r'"(?:\\.|[^"\\])*"', response.headers.get('warning', ''))
    return ' '.join(json.loads(text) for text in texts)


@test()
def a_mistaken_filter_gets_a_warning_with_its_correction(env):
    client = start_with_table(env)
    for kind, text, advice in TABLE['warnings']:
        messages = [warning_of(read(client, kind, filter=text)),
                    warning_of(read(client, 'export', filter=text)),
                    warning_of(read(client, 'search', filter=text)),
                    env.ipam(*COMMANDS[kind], '--where', text, '--output', 'json').stderr]
        if kind != 'vlans':
            bulk = preview(client, kind, text)  # It refuses an exclusion that matches nothing.
            messages.append(warning_of(bulk) if bulk.status == 200 else bulk.json()['detail'])
        check(all(advice in one if advice else not one for one in messages), f'{text}: {messages}')
    check('hostname~sw-*' in env.ipam('search', 'sw-*').stderr, 'a search with a wildcard')
    check('excludes nothing' in warning_of(preview(client, 'addresses', 'vlan=120 hostname!~p*')),
          'the excluded host is outside the selection')
    check('hostname!~' in env.ipam('help', 'filters').stdout, 'the help lacks patterns')

    client.post('/allocations', {'cidr': '2001:db8::/64', 'count': 900, 'contiguous': False})
    streamed = read(client, 'allocations', filter='site!=Londn')
    check('content-length' not in streamed.headers and len(streamed.json()) == 905, streamed)
    check('site!=London' in warning_of(streamed), streamed.headers)


@test()
def an_exact_filter_that_finds_nothing_is_explained_and_not_widened(env):
    start_with_table(env)
    for text, better in (('tag=prod desk', 'tag="prod" desk'), ('owner=sales', 'owner="sales"'),
                         ('site=london', 'site=London'), ('vlan=120 desk', 'vlan="120" desk')):
        for command in (('list',), ('release', '--yes')):
            result = env.ipam(*command, '--where', text)
            check(f"Try '{better}'" in result.stderr and 'desk' not in result.stdout, result)
        check('desk' in env.ipam('list', '--where', better).stdout, better)
    for text in ('tag=prod rack=9', '10.1.0.0/16 rack=9'):
        better = env.ipam('network', 'list', '--where', text).stderr.split("'")[-2]
        check('10.1.0.0/29' in env.ipam('network', 'list', '--where', better).stdout, better)


@test()
def a_search_finds_both_spellings_of_an_accent(env):
    _, client = start_server(env)
    spellings = ['Z\u00fcrich', 'Zu\u0308rich']
    for number, word in enumerate(spellings):
        cidr = f'10.0.{number}.0/24'
        env.ipam('network', 'add', cidr, '--description', word, '--message', f'For {word}',
                 '--server', f'http://127.0.0.1:{client.port}')
        client.post('/allocations', {'cidr': cidr, 'description': word})
    # The third search uses the text index.
    for word, path in itertools.product(
            spellings * 2, ('/search?q', '/allocations?filter', '/networks?q', '/history?q')):
        name, _, key = path.partition('?')
        found = json.dumps(client.get(f'{name}?{urlencode({key: word.upper()})}').json())
        check(all(json.dumps(one)[1:-1] in found for one in spellings), f'{path}: {found}')


@test()
def a_corrected_filter_selects_what_was_meant(env):
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.0.0.0/24', 'metadata': {'site': 'Zürich'}})
    client.post('/allocations', {'cidr': '10.0.0.0/24', 'hostname': 'desk', 'tags': ['old'],
                                 'owner': 'CORP\\bob', 'metadata': {'room': 'Büro'}})
    for text in ('room=büro', 'owner=corp\\bob', 'site=Zurich', 'tag!=spare,old'):
        warning = env.ipam('list', '--where', text).stderr
        check('Try' in warning, warning)
        listed = env.ipam('list', '--where', warning.split("'")[-2]).stdout
        check_equal('desk' in listed, '!=' not in text, warning)
    warning = env.ipam('list', '--where', 'site=Zürch').stderr
    env.ipam('allocate', '--where', warning.split("'")[-2])


@test()
def a_filter_warning_reveals_nothing_about_other_vrfs(env):
    admin, red = admin_and_red_team(env)
    admin.post('/networks', {'cidr': '10.9.0.0/24', 'metadata': {'site': 'London'}})
    admin.post('/allocations',
               {'cidr': '10.9.0.0/24', 'hostname': 'desk', 'metadata': {'tag': 'Used'}})

    def warning(key, value):
        return warning_of(read(red, 'addresses', filter=f'{key}!={value}')).replace(value, 'X')

    for key, hidden in (('site', 'London'), ('site', 'Londn'), ('hostname', 'desk'),
                        ('tag', 'Used')):
        check('excludes nothing' in warning(key, hidden), hidden)
        check_equal(warning(key, hidden), warning(key, 'absent'), hidden)


@test()
def filter_patterns_agree_with_fnmatch(env):
    _, client = start_server(env)
    texts = ['', 'a', 'aa', 'aü', 'üa', 'aüa', 'aaüü', 'a' * 200 + 'ü']
    for i, text in enumerate(texts):
        client.post('/networks', {'cidr': f'10.{i}.0.0/24', 'description': text.upper()})
    patterns = [''.join(one) for size in (1, 2, 3, 4)
                for one in itertools.product('aü*?', repeat=size)]
    for pattern in patterns + ['*a' * 100 + '?', '*a' * 100 + 'b', '?' * 201, '?' * 255]:
        found = read(client, 'networks', filter=f'description~{pattern}').json()
        check_equal([one['description'].lower() for one in found],
                    [one for one in texts if fnmatch.fnmatchcase(one, pattern)], pattern)
    read(client, 'networks', 400, filter='description~' + '?' * 256)


@test()
def a_csv_list_protects_only_formulas(env):
    _, client = start_server(env)
    formulas = ['=1+1', '+1+1', '-A1', '@SUM(A1)', "-cmd|' /C calc'!A0", '+SUM (A1,B1)', '\uff1d1']
    texts = ['-48V rack', '-48V rack 2', '- spare', '-5', '+44 20 7946 0000', '@netops', "'=1"]
    client.post('/networks', {'cidr': '10.0.0.0/24'})
    for text in formulas + texts:
        client.post('/allocations', {'cidr': '10.0.0.0/24', 'description': text})
    rows = csv.DictReader(env.ipam('list', '--output', 'csv').stdout.splitlines())
    check_equal([row['Description'] for row in rows], ["'" + one for one in formulas] + texts,
                'the descriptions')
