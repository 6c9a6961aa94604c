"""Tests the custom fields that hosts and subnets inherit, and the warnings about the others."""
import pathlib
import shlex
from urllib.parse import urlencode

from api.field_steps import HOST, define, patch, refused, undo, values_in, with_network
from harness import Client, Environment, check, check_equal, check_has, test
from harness.commands import complains, ipam_line
from harness.servers import start_server
from harness.terminal import on_terminal

PROD = {'stage': 'prod'}


def hosts(client, text, **more):
    query = urlencode({'filter': text, **more})
    return [one['hostname'] for one in client.get(f'/allocations?{query}').json()]


@test()
def inherited_fields_reach_every_new_subnet(env):
    client = with_network(env, metadata={'stage': 'PROD'})
    client.post('/networks', {'cidr': '10.9.0.0/16', 'metadata': {'stage': 'live'}})
    define(client, inherited=True, default='test')
    netbox = Client(client.port, root='/api/ipam')
    ipam_line(env, 'network add 10.0.1.0/24')
    ipam_line(env, 'network carve 10.0.0.0/16 -p 24')
    ipam_line(env, 'network carve --where within=10.0.0.0/16 -p 20')
    client.post('/transactions', {'operations': [{'op': 'network.create', 'cidr': '10.0.2.0/24'}]},
                200)
    netbox.post('/prefixes/', {'prefix': '10.0.3.0/24'})
    netbox.post('/prefixes/1/available-prefixes/', {'prefix_length': 24})
    pathlib.Path(env.directory, 'new.csv').write_text('cidr\n10.0.9.0/24\n')
    for _ in range(2):
        ipam_line(env, 'import new.csv --strict --on-conflict update')
    subnets = client.get('/networks?within=10.0.0.0/16').json()[1:]
    check_equal([one['metadata'] for one in subnets], [PROD] * 7, 'the subnets')
    for cidr, given, stored in (('10.0.10.0/24', {'stage': 'test'}, 'test'),
                                ('10.0.11.0/24', {'stage': ''}, None),
                                ('10.1.0.0/24', {}, 'test'), ('10.9.0.0/24', {}, 'live')):
        created = client.post('/networks', {'cidr': cidr, 'metadata': given})
        check_equal(values_in(created).get('stage'), stored, cidr)

    row = ipam_line(env, 'export --format csv --where within=10.0.11.0/24').stdout
    pathlib.Path(env.directory, 'copied.csv').write_text(row.replace('10.0.11.', '10.0.12.'))
    ipam_line(env, 'import copied.csv')
    check_equal(values_in(client.get('/networks/10.0.12.0/24')), PROD, 'a copied row')

    pathlib.Path(env.directory,
                 'plan.json').write_text(ipam_line(env, 'export --format json').stdout)
    ipam_line(env, 'import plan.json --db copy')
    copy = start_server(env, '--db', 'copy')[1]
    field = copy.get('/custom-fields/field-1').json()
    check_equal((field['inherited'], field['column']), (True, False), 'the stored flags')
    check_equal(values_in(copy.get('/networks/10.0.11.0/24')), {}, 'an exported subnet')


@test()
def inherited_fields_select_hosts(env):
    client = with_network(env, metadata={**PROD, 'level': '3'})
    client.post('/networks', {'cidr': '10.1.0.0/24'})
    define(client, inherited=True, default='test', required=True)
    define(client, key='level', kinds=['network'], type='integer', choices=[], inherited=True)
    for line in ('--where stage=prod -H db', 'net-1 -H web', 'net-2 -H lab',
                 '10.0.0.0/16 -H own --metadata stage=test'):
        check_equal(ipam_line(env, f'allocate {line}').stderr, '', line)
    kept = client.post('/networks/net-1/reservations', {'start': '10.0.0.200'})
    check_equal(values_in(kept), {}, 'the values of the reservation')
    check_equal(len(client.get('/networks/net-1/reservations?metadata.stage=prod').json()), 1,
                'the reservations')
    patch(client, '/allocations/alloc-2', metadata={'stage': ''})
    expected = {'stage=PROD': ['db', 'web'], 'stage!=prod': ['lab', 'own'], 'stage=""': [],
                'stage~pr*': ['db', 'web'], 'stage<test': ['db', 'web'], 'level!=03': ['lab'],
                'level>2': ['db', 'web', 'own'], 'level=""': ['lab'], 'invalid=stage': []}
    check_equal({text: hosts(client, text) for text in expected}, expected, 'the hosts')
    netbox = Client(client.port, root='/api/ipam')
    check_equal(netbox.get('/ip-addresses/?cf_stage=prod').json()['count'], 0, 'hosts in NetBox')

    edit = patch(client, '/networks/net-1', metadata={'stage': 'test', 'level': None})
    check_equal(hosts(client, 'stage=prod'), [], 'the hosts after the edit')
    before = edit.json()['revision'] - 1
    check_equal({text: hosts(client, text, at=before) for text in expected}, expected, 'the past')
    undo(client, edit)
    ipam_line(env, 'release --where stage=test --yes')
    check_equal(hosts(client, 'family=4'), ['db', 'web'], 'the remaining hosts')
    check('db' not in ipam_line(env, 'export --format hosts --where level!=3').stdout,
          'db is exported')
    complains(ipam_line(env, 'allocate net-1 --metadata level=top'), 0, 'should be a whole number')


@test()
def inherited_fields_satisfy_a_requirement(env):
    client = with_network(env, metadata=PROD)
    client.post('/networks', {'cidr': '10.1.0.0/24'})
    for line in ('net-1 -H fine', 'net-1 -H odd --metadata stage=live', 'net-2 -H bare'):
        ipam_line(env, f'allocate {line}')

    def check_misfits(*names):
        check_equal(hosts(client, 'invalid=stage'), list(names), 'the misfits')
        check_equal(client.get('/custom-fields/field-1/invalid').json()['counts']['allocation'],
                    len(names), 'their count')
    define(client, required=True)
    check_misfits('fine', 'odd', 'bare')
    edit = patch(client, '/custom-fields/field-1', inherited=True)
    check_misfits('odd', 'bare')
    client.post('/allocations', {**HOST, 'hostname': 'new'})
    refused(client, 'POST', '/allocations', {'network_id': 'net-2'})
    refused(client, 'POST', '/networks', {'cidr': '10.1.0.128/25'})
    patch(client, '/networks/net-2', metadata=PROD)
    check_misfits('odd')
    undo(client, edit)
    check_misfits('fine', 'odd', 'bare', 'new')


@test()
def fields_that_are_not_inherited_warn(env):
    with_network(env, metadata={**PROD, 'zone': 'dmz'})
    ipam_line(env, 'field add stage --for network,allocation --default test')
    ipam_line(env, 'field add zone --for network')
    for line in ('allocate --where stage=prod -H db', 'network add 10.0.1.0/24'):
        complains(ipam_line(env, line), 0,
                  'default stage=test, although 10.0.0.0/16 has stage=prod')
    for line in ('list --where zone=dmz', 'list --where metadata.zone>3',
                 'export --format hosts --where zone!=dmz', 'release --where zone=dmz --yes'):
        complains(ipam_line(env, line), 0, 'zone is a field of networks')
    for line in ('allocate net-1 --metadata stage=test', 'allocate net-2', 'search zone=dmz',
                 'network list --where zone=dmz', 'allocate net-2 --metadata zone=lab',
                 'list --where zone=lab'):
        check_equal(ipam_line(env, line).stderr, '', line)
    ipam_line(env, 'field edit zone --inherited')
    check_has(ipam_line(env, 'list --where zone=dmz').stdout, 'db')
    check_has(ipam_line(env, 'field list').stdout, 'Inherited')
    for line, cause in (('zone --for allocation', 'must share an inherited field'),
                        ('rack --for allocation --inherited', 'must include network'),
                        ('site --for network --inherited', 'built in')):
        complains(ipam_line(env, f'field add {line}', expect=None), 1, cause)
    ipam_line(env, 'field edit zone --not-inherited')
    check_has(ipam_line(env, 'list --where zone=dmz').stdout, 'No allocations')


@test()
def inherited_values_appear_on_a_terminal(env: Environment) -> None:
    start_server(env)
    for line in ('field add zone --for network --inherited --column',
                 'network add 10.0.0.0/24 --metadata zone=lab', 'allocate net-1',
                 'allocate net-1 --metadata zone=office', 'reservation add net-1 10.0.0.9'):
        ipam_line(env, line)
    for scope in [], ['net-1'], ['--subnets']:
        check_equal(on_terminal(env, 'list', *scope, '--columns=ip,zone', '--sort=zone')[1:],
                    [['10.0.0.1', 'lab'], ['10.0.0.2', 'office']], f'the list of {scope}')
    check_equal(on_terminal(env, 'reservation', 'list', 'net-1')[1][-2], 'lab', 'the reservation')
    shown = on_terminal(env, 'allocation', 'show', '10.0.0.1')
    check(['lab', '(inherited)'] in [line[1:] for line in shown], str(shown))
    check('lab' in ipam_line(env, 'list --columns=ip,zone').stdout, 'the column in a pipe')
    check('lab' not in ipam_line(env, 'list --output json').stdout, 'JSON has only own values')


@test()
def inherited_field_edits_name_the_subnets_that_differ(env: Environment) -> None:
    _, client = start_server(env)
    ipam_line(env, 'vrf add blue')
    for cidr in '10.0.0.0/16', '10.0.0.0/20', '10.0.1.0/24':
        ipam_line(env, f'network add {cidr} --vrf blue')
    ipam_line(env, 'network add 10.0.2.0/24')
    ipam_line(env, 'field add zone --for network --inherited')
    for pair, value in (('zone=lab', 'lab'), ('zone=Büro $2', 'Büro $2'),
                        ("zone=King's Cross", "King's Cross"),
                        ('"zone=19"", a\\b"', '19", a\\b'), ('zone', None)):
        warning = env.ipam('network', 'edit', 'net-1', '--metadata', pair).stderr
        check('2 subnets differ' in warning and '10.0.1.0/24 (' in warning, warning)
        check_equal(ipam_line(env, 'network edit net-1 -d other').stderr, '', 'an unrelated edit')
        followed = env.ipam(*shlex.split(warning.split('`')[1])[1:], '--yes')
        check('differ' not in followed.stderr, followed.stderr)
        check_equal([one.get('metadata', {}).get('zone') for one in client.get('/networks').json()],
                    [value, value, value, None], 'the values')


@test()
def inherited_fields_give_a_repeated_import_the_same_result(env: Environment) -> None:
    _, client = start_server(env)
    ipam_line(env, 'field add zone --for network --inherited')
    ipam_line(env, 'network add 10.0.0.0/16 --metadata zone=lab')
    for text, option, value in (('cidr,zone\n10.0.1.0/24,', '--clear-empty', None),
                                ('cidr,zone\n10.0.2.0/24,', '', 'lab'),
                                ('cidr,description\n10.0.3.0/24,', '--clear-empty', 'lab')):
        pathlib.Path(env.path('subnets.csv')).write_text(text, encoding='utf-8')
        for run in 1, 2:
            ipam_line(env, f'import subnets.csv --on-conflict update --strict {option}')
            check_equal(client.get('/networks').json()[-1].get('metadata', {}).get('zone'), value,
                        f'run {run} of {text!r} {option}')
