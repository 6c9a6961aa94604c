"""Tests what an import reports about a file, and the options that change how the file is read."""
import json
import urllib.parse

from harness import check, check_equal, test
from harness.files import write
from harness.servers import start_server
from imports.steps import upload

TABLE = 'Subnet,Zweck\n10.1.0.0/24,Office\n'


@test()
def import_command_reports_and_corrects_columns(env):
    write(env, 'plan.csv', TABLE)
    refused = env.ipam('import', 'plan.csv', '--column', 'Zwek=description', expect=1).stderr
    check('no column "Zwek". Its columns are "Subnet", "Zweck"' in refused, refused)
    env.ipam('import', 'plan.csv', '--column', 'Zweck', expect=2)
    env.ipam('vrf', 'add', 'lab')
    options = ['plan.csv', '--column', 'Zweck=description', '--column', 'Subnet=cidr',
               '--vrf', 'lab']
    report = json.loads(env.ipam('import', *options, '--dry-run', '--output', 'json').stdout)
    check_equal((report['format'], report['rows']),
                ('csv', [{'position': 2, 'object': 'network 10.1.0.0/24 in lab', 'noun': 'network',
                          'outcome': 'create', 'values': {'description': 'Office'}}]),
                'the dry run')
    check_equal(env.ipam('import', *options).stdout,
                '1 created, 0 skipped, 0 refused\nformat: csv\n'
                'columns: Subnet=cidr, Zweck=description\n', 'the report')
    check('"description":"Office"' in env.ipam('export', '--vrf', 'lab').stdout, 'the description')


@test()
def import_route_reports_columns_and_uses_the_default_vrf(env):
    _, client = start_server(env)
    client.post('/vrfs', {'name': 'lab'}, 201)
    check_equal(upload(client, 'format=auto&vrf=lap', TABLE, 404)['reason'], 'VRF_NOT_FOUND',
                'a typo')
    wrong = upload(client, 'format=auto&column=Zwek%3Ddescription', TABLE, 400)
    check_equal((wrong['format'], len(wrong['columns'])), ('csv', 2), 'what an error reports')
    report = upload(client, 'format=auto&vrf=vrf-2&column=Zweck%3Ddescription', TABLE)
    check_equal(report['columns'], [{'header': 'Subnet', 'field': 'cidr'},
                                    {'header': 'Zweck', 'field': 'description'}], 'the columns')
    upload(client, 'format=auto&vrf=lab', 'cidr,vrf\n10.2.0.0/24,blue\n')
    networks = client.get('/networks?vrf=lab').json()
    check_equal([(one['cidr'], one['description']) for one in networks],
                [('10.1.0.0/24', 'Office')], 'the networks of the VRF')


@test()
def import_dry_run_lists_every_row_in_file_order(env):
    _, client = start_server(env)
    upload(client, 'format=csv', 'cidr,description\n10.1.0.0/24,Old\n10.2.0.0/24,Same\n')
    table = ('cidr,ip,description\n,10.1.0.5,\n,10.9.0.5,\n10.1.0.0/24,,New\n10.2.0.0/24,,Same\n'
             '10.8.0.0/24,10.8.0.5,\n')
    for mode, existing in (('skip', ['skip', 'skip']), ('update', ['update', 'unchanged'])):
        rows = upload(client, f'format=csv&dry_run=true&on_conflict={mode}', table)['rows']
        check_equal([(row['position'], row['outcome']) for row in rows],
                    list(enumerate(['create', 'error', *existing, 'error'], 2)), mode)
        check_equal((rows[1]['object'], rows[1]['reason'], rows[2]['fields']),
                    ('allocation 10.9.0.5', 'NETWORK_NOT_FOUND', {'description': ['Old', 'New']}),
                    'the details')


@test()
def search_ignores_case_and_accepts_pasted_addresses(env):
    _, client = start_server(env)
    upload(client, 'format=csv', 'cidr,description\n10.1.0.0/24,Серверная\n'
                                 '10.2.0.0/24,BÜRO Straße\n2001:db8::/64,ΔΡΟΜΟΣ Łódź\n')
    pasted = [' 10.1.0.5 ', '10.1.0.5/24', '10.1.0.5:443', 'https://10.1.0.5:8443/login',
              '"10.1.0.5",', '\u200e10.1.0.5\n', '10.1.0.0 255.255.255.0', '10.001.000.005']
    for cidr, texts in (('10.1.0.0/24', ['серверная', *pasted]),
                        ('10.2.0.0/24', ['büro', 'STRASSE']),
                        ('2001:db8::/64', ['δρομος', 'ŁÓDŹ', '[2001:DB8::1]:22',
                                           '2001:db8::1%eth0'])):
        for text in texts:
            results = client.get('/search?q=' + urllib.parse.quote(text)).json()['results']
            check_equal([one['network']['cidr'] for one in results], [cidr], repr(text))


@test()
def host_with_several_macs_is_listed_and_exported_by_the_first(env):
    _, client = start_server(env)
    wired, wireless = '02:00:00:00:07:01', '02:00:00:00:07:02'
    report = upload(client, 'format=dnsmasq', 'dhcp-range=10.7.0.0,static,255.255.255.0\n'
                                              f'dhcp-host={wired},{wireless},notebook,10.7.0.11\n')
    check('DHCP exports use only the first' in json.dumps(report['warnings']), f'{report}')
    found = client.get(f'/allocations?mac={wired}').json()
    check_equal([(one['ip'], one['metadata']) for one in found],
                [('10.7.0.11', {'mac': wired, 'more_macs': wireless})], 'the filter')
    check_equal(len(client.get(f'/search?q={wireless}').json()['results']), 1, 'the search')
    for server in ('kea', 'dnsmasq', 'dhcpd'):
        text = client.get(f'/export?format={server}').body.decode()
        check(wired in text and wireless not in text, f'{server}: {text}')
