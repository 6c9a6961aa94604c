"""Follows the remedies of an import that need a server, a token or the source of a download."""
import json
import re
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener

from harness import ROOT, Environment, check, check_equal, check_has, netbox, test
from harness.commands import ipam_json
from harness.mock_netbox import MockNetbox, NetboxWithFields
from harness.sample_data import mac
from harness.servers import start_server
from imports.mock_phpipam import Phpipam
from imports.results import exported, next_subnet, only_row
from imports.samples import DNSMASQ
from imports.steps import UPDATE, Plan, import_cloud, preview_file

PEERS = Path(ROOT, 'tests/data/peers')


@test()
def remedies_by_download_bring_the_tags_that_a_dump_lacks(env: Environment) -> None:
    check_has(env.ipam('import', str(PEERS / 'netbox/dumpdata.json')).stdout,
              'or use `ipam import --from-netbox URL`')
    check(not only_row(exported(env), ip='10.20.2.10').get('tags'), 'the dump has tags')
    MockNetbox(env).run()
    check('PCI scope' in only_row(exported(env), ip='10.20.2.10')['tags'], 'the tag is missing')


@test()
def remedies_by_download_bring_text_with_an_equals_sign(env: Environment) -> None:
    env.ipam('import', str(PEERS / 'phpipam/exports/subnets.xls'))
    done = env.ipam('import', str(PEERS / 'phpipam/exports-other/ipaddr-equals-sign.xls'), *UPDATE)
    check_has(done.stdout, 'to keep that text, use `ipam import --from-phpipam URL`')
    addresses = [row['ip'] for row in exported(env) if 'Syntax error' in str(row)]
    source = Phpipam(env)
    neighbor = only_row(source.lists['addresses'], ip='10.20.1.11')['id']
    for number, address in enumerate(addresses, 900):
        source.copy('addresses', neighbor, id=number, ip=address, description='=> uplink')
    source.run()
    only_row(exported(env), ip=addresses[0], description='=> uplink')
    check('Syntax error' not in env.ipam('export').stdout, 'the wrong text remains')


@test()
def remedies_by_search_find_the_values_of_fields(env: Environment) -> None:
    source = NetboxWithFields(env)
    source.fields['ticket']['filter_logic'] = {'value': 'loose'}
    box = netbox.Netbox(start_server(env)[1].port)
    env.ipam('network', 'add', '172.31.0.0/24', '--metadata', 'environment=lab,ticket=CHG777')
    env.ipam('field', 'add', 'ticket', '--for', 'network,allocation,reservation,vlan')
    check_has(source.run().stdout, '"ticket"', 'To find a part, use cf_NAME__ic')
    for name, cidrs in ('cf_ticket', []), ('cf_ticket__ic', ['172.31.0.0/24']):
        check_equal(netbox.column(box.all(f'{netbox.PREFIXES}?{name}=777'), 'prefix'), cidrs, name)
    query, = re.findall('`ipam search (invalid=environment)`', source.run('--custom-fields').stdout)
    found, = re.findall(r'[\d.]+/\d+', env.ipam('search', query).stdout)
    env.ipam('network', 'edit', found, '--vrf', 'default', '--metadata', 'environment=test')
    check(query not in source.run('--custom-fields').stdout, 'the warning remains')


@test()
def remedies_by_token_bring_vlans_and_netbox_ids(env: Environment) -> None:
    _, client = start_server(env, '--auth', 'required')
    limited, complete = (ipam_json(env, 'token', 'create', *words, '--role', 'editor')['secret']
                         for words in (('team', '--vrf', 'default'), ('all',)))

    def load(token: str, option: str, code: int | None) -> str:
        done = env.ipam('import', 'rows', option, '--token', token,
                        '--server', f'http://127.0.0.1:{client.port}', expect=code)
        return done.stdout + done.stderr

    for words, rows, path, result in (
            ('a token for all VRFs', 'type,vid,name\nvlan,7,tills\n', 'vlans', 'tills'),
            ('Keeping them requires the role editor for the whole address plan',
             '[{"id":77,"url":"/api/ipam/prefixes/77/","prefix":"10.1.0.0/24"}]',
             'prefixes/77', '10.1.0.0/24')):
        Path(env.path('rows')).write_text(rows)
        check_has(load(limited, '--dry-run', None), words)
        check(words not in load(complete, '--strict', 0), 'the problem remains')
        request = Request(f'http://127.0.0.1:{client.port}/api/ipam/{path}/',
                          headers={'Authorization': f'Token {complete}'})
        with build_opener(ProxyHandler({})).open(request) as response:
            check_has(response.read().decode(), result)


@test()
def remedies_by_reservation_protect_a_network_inside_a_vpc(env: Environment) -> None:
    network = '10.26.2.0/24', '--vrf', 'default'
    env.ipam('network', 'add', *network)
    check_has(import_cloud(env, 'aws'), 'reserve them if those networks serve others')
    env.ipam('allocate', *network, '--dry-run')
    env.ipam('reservation', 'add', *network, '10.26.2.0', '10.26.2.255')
    check_has(env.ipam('allocate', *network, expect=1).stderr, 'no available')


@test()
def remedies_by_notation_settle_ambiguous_values(env: Environment) -> None:
    plan = Plan(env)
    for kind, unclear, words, clear in (('date', '03/04/2030', 'as YYYY-MM-DD', '2030-04-03'),
                                        ('integer', '9.000', 'without separators', '9000')):
        plan.run('field', 'add', f'my_{kind}', '--type', kind, '--for', 'allocation')
        rows = f'ip,my_{kind}\n10.0.0.9,'
        check_has(plan.load(rows + unclear, *UPDATE), f'write such values {words}')
        check(words not in plan.load(rows + clear, *UPDATE, '--strict'), 'the warning remains')
        check_has(plan.export(), f'"my_{kind}":"{clear}"')


@test()
def remedies_by_secret_and_url_complete_a_download(env: Environment) -> None:
    for kind, missing, wrong in ((MockNetbox, 'Give an API token', 'Check the token'),
                                 (Phpipam, 'needs an application code', "the application's code")):
        source, database = kind(env), ('--db', kind.__name__)
        Path(env.path('secret')).write_text(env.variables.pop('IPAM_SOURCE_SECRET'))
        Path(env.path('wrong')).write_text('mistyped')
        check_has(source.run(*database, expect=None).stderr, missing, '--source-secret-file')
        options = *database, '--source-secret-file'
        check_has(source.run(*options, 'wrong', expect=1).stderr, wrong)
        url = source.url
        source.url = url.replace('//', '//user:mistyped@')
        check_has(source.run(*database, expect=2).stderr, 'credentials: use --source-secret-file')
        if kind is MockNetbox:
            source.url = url + '/other'
            check_has(source.run(*options, 'secret', expect=1).stderr, 'check the URL')
        source.url = url
        source.run(*options, 'secret')
        only_row(exported(env, *database), type='network', cidr='10.20.1.0/24')


@test()
def remedies_by_copy_bring_an_included_directory(env: Environment) -> None:
    Path(env.path('main')).write_text(DNSMASQ + 'conf-dir=more\n')
    check_has(preview_file(env, 'main'), 'the directory does not exist; copy it next to')
    Path(env.path('more')).mkdir()
    Path(env.path('more/hosts')).write_text(f'dhcp-host={mac(1)},10.1.0.9\n')
    env.ipam('import', 'main', '--strict')
    only_row(exported(env), ip='10.1.0.9')


@test()
def remedies_by_export_bring_the_leases_of_windows(env: Environment) -> None:
    plan, file = Plan(env), Path(env.path('leases.xml'))
    export = '<DHCPServer><IPv4><Scopes><Scope>{}</Scope></Scopes></IPv4></DHCPServer>'
    file.write_text(export.format(''))
    check_has(plan.run('observation', 'import', file.name, code=None),
              'run Export-DhcpServer with -Leases')
    file.write_text(export.format('<Leases><Lease><IPAddress>10.0.0.9</IPAddress><AddressState>'
                                  f'Active</AddressState><ClientId>{mac(1)}</ClientId>'
                                  '</Lease></Leases>'))
    check('-Leases' not in plan.run('observation', 'import', file.name), 'the warning remains')
    check_has(plan.run('address', 'show', '10.0.0.9'), mac(1))


@test()
def remedies_by_new_id_find_a_site_after_earlier_labels(env: Environment) -> None:
    box = netbox.Netbox(start_server(env)[1].port)
    sites = netbox.PREFIXES.replace('ipam/prefixes', 'dcim/sites')
    env.ipam('network', 'add', '10.0.0.0/24', '--metadata', 'site=Depot')
    Path(env.path('rows')).write_text(json.dumps([{
        'id': 7, 'url': '/api/ipam/prefixes/7/', 'prefix': '10.1.0.0/24',
        'site': {'name': 'Shop', 'slug': 'shop'}}]))
    check_has(env.ipam('import', 'rows').stdout, 'labels existed before this import',
              'update the clients that use these IDs')
    for number, cidr in (1, '10.0.0.0/24'), (only_row(box.all(sites), name='Shop')['id'],
                                             '10.1.0.0/24'):
        found = box.all(f'{netbox.PREFIXES}?site_id={number}')
        check_equal(netbox.column(found, 'prefix'), [cidr], f'the prefixes of site {number}')


@test()
def remedies_by_second_import_reserve_a_moved_range(env: Environment) -> None:
    words = '10.26.0.0/21 in the VRF a remains free in the VRF default: to reserve it, import the'
    check_has(import_cloud(env, 'aws'), words)
    env.ipam('network', 'add', '10.26.0.0/16', '--status', 'container', '--vrf', 'default')
    check(words not in import_cloud(env, 'aws', *UPDATE), 'the warning remains')
    check_equal(next_subnet(env, '10.26.0.0/16', 24), '10.26.16.0/24', 'the next subnet')


@test()
def remedies_by_conflict_mode_import_an_existing_host(env: Environment) -> None:
    plan, rows = Plan(env), 'ip,hostname\n10.0.0.1,new\n'
    plan.allocate(hostname='old')
    check_has(plan.load(rows, code=1), 'use --on-conflict skip or update')
    for mode, hostname in ('skip', 'old'), ('update', 'new'):
        plan.load(rows, '--on-conflict', mode)
        check_equal(plan.host()['hostname'], hostname, f'the hostname after {mode}')


@test()
def remedies_by_remaining_id_find_a_repeated_object(env: Environment) -> None:
    plan = Plan(env)
    box = netbox.Netbox(plan.client.port)

    def records(path: str, *numbers: int, **fields: str) -> str:
        return json.dumps([{'id': i, 'url': f'/api/{path}/{i}/', **fields} for i in numbers])

    check_has(plan.load(records('ipam/prefixes', 7, 8, prefix='10.1.0.0/24')),
              'ID 7 is not kept: update the clients')
    check_equal(box.get(netbox.PREFIXES + '8/')['prefix'], '10.1.0.0/24', 'the prefix')
    first, second = (records('dcim/sites', i, name='Quay', slug='quay') for i in (5, 6))
    plan.load(first, '--format', 'netbox')
    number, = re.findall(r'already has the ID (\d+) here: update the clients',
                         plan.load(second, '--format', 'netbox'))
    check_equal(box.get(f'/dcim/sites/{number}/')['name'], 'Quay', 'the site')
