"""Tests `ipam import --from-netbox` against a server that replays responses of NetBox 4.6.8."""
import json
import pathlib
import ssl

from harness import check, check_equal, free_port, test
from harness.mock_netbox import ADDRESS_LIST, PREFIX_LIST, TOKEN, MockNetbox, recorded
from harness.servers import make_certificates
from imports.results import check_no_database, exported, only_row

COUNTS = {'VRFs': 2, 'sites': 4, 'tenants': 2, 'roles': 2, 'tags': 3, 'VLAN groups': 2, 'VLANs': 6,
          'aggregates': 3, 'prefixes': 17, 'IP ranges': 2, 'IP addresses': 22, 'MAC addresses': 1}


def plain(value):
    """Returns a value of NetBox as a string of ipam."""
    if isinstance(value, list):
        return ';'.join(map(plain, value))
    if isinstance(value, dict) and ('id' in value or 'label' in value):
        return next(value[key] for key in ('name', 'value', 'display') if key in value)
    return value if isinstance(value, str) else json.dumps(value, separators=(',', ':'))


def expected_values(path, record):
    """Returns the fields that identify the record's row, and all values that the row must have."""
    computed = ('id', 'url', 'display', 'display_url', 'family', 'children', '_depth', 'size',
                'utilization', 'total_vlan_ids', 'tagged_items', 'scope_id', 'assigned_object_id',
                'assigned_object_type', 'custom_fields', 'created', 'last_updated', 'nat_inside')
    defaults = {'status': 'active', 'weight': '1000', 'color': '9e9e9e', 'vid_ranges': '1;4094'}
    values = {key: plain(value) for key, value in record.items()
              if value and key not in computed and not key.endswith('_count')
              and plain(value) != defaults.get(key)}
    values.update({key: plain(value) for key, value in record.get('custom_fields', {}).items()
                   if value is not None})
    if 'scope' in values:
        values[values.pop('scope_type').removeprefix('dcim.')] = values.pop('scope')
    if 'vlan' in values:
        values.update(vlan=str(record['vlan']['vid']), vlan_name=values['vlan'])
    if 'vid_ranges' in values:
        values['vid_ranges'] = ','.join(f'{first}-{last}' for first, last in record['vid_ranges'])
    if holder := record.get('assigned_object'):
        values['interface' if 'name' in holder else 'fhrpgroup'] = values.pop('assigned_object')
        values.update({key: plain(holder[key]) for key in ('device', 'virtual_machine')
                       if key in holder})
    for old, new in (('address', 'ip'), ('start_address', 'start'), ('end_address', 'end')):
        if old in values:
            values[new], values['prefix_length'] = values.pop(old).split('/')
    renamed = {'prefix': 'cidr', 'is_pool': 'pool',
               'dns_name': 'name' if '*' in values.get('dns_name', '') else 'hostname'}
    values = {renamed.get(key, key): value for key, value in values.items()}
    if path == 'ipam/ip-ranges':
        values['reason'] = values.pop('description')
    if path == 'ipam/vrfs':
        values = {'name': values['name'], 'description': values['description'] + ''.join(
            f'; {key} {values[key]}' for key in ('rd', 'tenant') if key in values)}
    key = next(key for key in ('cidr', 'ip', 'start', 'name') if key in values)
    return {'ip': None, 'vrf': values.get('vrf'), key: values[key]}, values


def check_every_field(netbox, rows):
    for path, records in netbox.lists.items():
        if path in ('dcim/locations', 'dcim/mac-addresses'):
            continue
        for record in records.values():
            identity, values = expected_values(path, record)
            if values == {'name': 'Clients', 'slug': 'clients'}:
                continue  # Its networks imply this label, so an export needs no row for it.
            row = only_row(rows, **identity)
            held = {**row, **row.get('metadata', {})}
            check_equal({key: plain(held.get(key)) for key in values}, values, record['url'])
            if inside := record.get('nat_inside'):
                host = only_row(rows, ip=inside['address'].split('/')[0])
                check_equal(host['metadata']['nat.netbox'], row['ip'], 'the NAT entry')


@test()
def from_netbox_keeps_every_field(env):
    netbox, elsewhere = MockNetbox(env), MockNetbox(env)
    netbox.next_url = elsewhere.url
    preview = netbox.run('--dry-run').stdout
    check('prefixes: 17 of 17 would arrive\n' in preview, preview)
    check_no_database(env)
    report = netbox.report()
    check_equal(report['source'], [{'kind': kind, 'count': count, 'arrived': count}
                                   for kind, count in COUNTS.items()], 'the counts')
    check_equal({one['kind'] for one in report['ignored']},
                {'created', 'last_updated', 'ipam.vrf.enforce_unique', 'ipam.vrf.import_targets'},
                'the fields that were not kept')
    rows = exported(env)
    check_every_field(netbox, rows)
    check_equal(only_row(rows, cidr='10.20.2.0/24', ip=None)['metadata']['site'], 'Zürich',
                'the site of a location')
    check_equal({row['ip']: row['metadata']['mac'] for row in rows
                 if 'mac' in row.get('metadata', {})},
                dict.fromkeys(('10.20.2.10', '2001:db8:20:2::10'), '00:00:5e:00:53:10'), 'the MACs')
    network, revision = only_row(rows, cidr='10.30.1.0/24')['revision'].split('/')[0].split('@')
    check_equal(network, 'net-12', 'the ID of prefix 12')
    check_equal(elsewhere.request_count, 0, 'the requests to the host in `next`')
    env.ipam('undo', revision)
    check_equal(exported(env), [], 'the plan after an undo')


@test()
def from_netbox_again_updates_and_lists_what_it_keeps(env):
    netbox = MockNetbox(env)
    env.ipam('vrf', 'add', 'moved', '--db', 'other')
    for options in ([], ['--db', 'other', '--vrf', 'vrf-2']):
        netbox.run(*options)
        report = netbox.report(*options)
        check_equal((report['created'], report['updated'], report['only_in_ipam']), (0, 0, []),
                    f'a second run with {options}')
    before = exported(env)
    netbox.lists[ADDRESS_LIST][7]['description'] = 'in use'
    netbox.copy(ADDRESS_LIST, 6, 23, address='10.20.1.16/24')
    del netbox.lists[ADDRESS_LIST][21]
    netbox.lists[ADDRESS_LIST][2]['dns_name'] = ''
    netbox.lists[PREFIX_LIST][5]['status'] = {'value': 'active', 'label': 'Active'}
    netbox.lists['ipam/ip-ranges'][1]['mark_populated'] = False
    netbox.lists['ipam/ip-ranges'][2]['end_address'] = '192.168.0.55/24'
    text = netbox.run(expect=1).stdout
    check('IP ranges, row 2: ' in text and 'IP ranges: 1 of 2 arrived' in text, text)
    check_equal({line.removeprefix('only in ipam: ') for line in text.splitlines()
                 if line.startswith('only in ipam: ')},
                {'allocation 192.168.0.5 in Gäste', 'reservation 192.168.0.50-192.168.0.59 in blue',
                 'hostname "printer1.example.com" of allocation 10.20.1.10',
                 'status "reserved" of network 10.20.4.0/24',
                 'metadata.mark_populated "true" of reservation 10.20.1.100-10.20.1.199'},
                'the differences')
    after = exported(env)
    check_equal([(row.get('ip'), row.get('description')) for row in after if row not in before],
                [('10.20.1.15', 'in use'), ('10.20.1.16', None)], 'the changed rows')
    check_equal(len(after), len(before) + 1, 'the number of rows')


@test()
def from_netbox_survives_an_edit_between_pages(env):
    for knows_start in (True, False):
        netbox = MockNetbox(env)
        netbox.knows_start = knows_start
        if not knows_start:
            del netbox.lists['dcim/mac-addresses']

        def edit():
            del netbox.lists[ADDRESS_LIST][2]
            netbox.copy(ADDRESS_LIST, 6, 23, address='10.20.1.2/24')
        netbox.before_later_page[ADDRESS_LIST] = edit
        text = netbox.run('--db', f'data-{knows_start}').stdout
        check('IP addresses: 23 of 23 arrived' in text, text)
        check_equal('needs NetBox 4.2' in text, not knows_start, 'the warning about MAC addresses')
        check_every_field(netbox, exported(env, '--db', f'data-{knows_start}'))


@test()
def from_netbox_imports_nothing_after_a_failure(env):
    netbox, elsewhere = MockNetbox(env), MockNetbox(env)

    def check_failure(cause):
        error = netbox.run(expect=1).stderr
        check('nothing was imported' in error and cause in error, f'{cause}: {error}')

    page = {'count': None, 'next': netbox.url, 'results': []}
    for reply, cause in (
            (recorded('user without the view permission'), 'ip-addresses/ returned status 403'),
            (recorded('unknown list'), 'check the URL'),
            ((200, '<html>Sign in</html>', {}), 'not a NetBox list'),
            ((200, {**page, 'results': [7]}, {}), 'not a NetBox list'),
            ((200, '{"count":', {'Content-Length': 500}), 'ip-addresses/ failed'),
            ((200, '', {'Content-Length': (256 << 20) + 1}), 'too large'),
            ((200, page, {}), 'fewer objects'),
            ((200, {**page, 'count': 3, 'next': None}, {}), 'fewer objects'),
            ((200, {**page, 'results': [netbox.lists[ADDRESS_LIST][1]]}, {}), 'not ordered by ID'),
            ((500, {'detail': f'bad {TOKEN}'}, {}), 'status 500: "bad ***"'),
            ((302, '', {'Location': elsewhere.url}), 'Redirects are not followed')):
        netbox.before_later_page[ADDRESS_LIST] = lambda: reply
        check_failure(cause)
    check_equal(elsewhere.request_count, 0, 'the requests after a redirect')
    netbox.copy(ADDRESS_LIST, 6, 90, address='10.20.1/24')
    check_failure('IP addresses, row 90: ')
    for secret, cause in (('', 'IPAM_SOURCE_SECRET'), ('wrong', 'Invalid v2 token'),
                          ('two\nlines', 'one line')):
        env.variables['IPAM_SOURCE_SECRET'] = secret
        check_failure(cause)
    env.variables['IPAM_SOURCE_SECRET'] = TOKEN
    netbox.url = f'http://127.0.0.1:{free_port()}'
    check_failure('cannot reach')
    check_no_database(env)
    elsewhere.lists = dict.fromkeys(elsewhere.lists, {})
    check_equal({one['count'] for one in elsewhere.report()['source']}, {0}, 'an empty NetBox')


@test()
def from_netbox_refuses_contradicting_duplicates(env):
    netbox = MockNetbox(env)
    netbox.copy(ADDRESS_LIST, 2, 40, dns_name='other.example.com')
    netbox.copy('ipam/vlans', 5, 41, name='other')
    netbox.run('--on-conflict', 'fail', expect=1)
    check_no_database(env)
    for _ in range(2):
        report = netbox.report(expect=1)
        check_equal({(one['source'], one['position']) for one in report['refused']},
                    {('IP addresses', 40), ('VLANs', 41)}, 'the refused objects')
        check_equal(({one['kind']: one['arrived'] for one in report['source']}, report['updated']),
                    (COUNTS, 0), 'the counts')


@test()
def from_netbox_accepts_the_token_as_netbox_shows_it(env):
    netbox = MockNetbox(env)
    for scheme in 'Bearer', 'Token':
        env.variables['IPAM_SOURCE_SECRET'] = f'{scheme} {TOKEN} '
        check('prefixes: 17 of 17' in netbox.run().stdout, 'the prefixes did not arrive')
    netbox.before_later_page[ADDRESS_LIST] = lambda: (500, {'detail': f'bad {TOKEN}'}, {})
    netbox.run(expect=1)


@test()
def from_netbox_keeps_tenants_of_one_name_apart(env):
    netbox = MockNetbox(env)
    netbox.copy('tenancy/tenants', 1, 9, slug='second')
    tenant = netbox.lists['tenancy/tenants'][9]
    netbox.copy(PREFIX_LIST, 9, 30, prefix='10.99.0.0/24', tenant=tenant)
    name = f'{tenant["name"]} (9)'
    check(f'becomes "{name}"' in netbox.run().stdout, 'the warning is missing')
    rows = exported(env)
    check_equal(only_row(rows, cidr='10.99.0.0/24')['metadata']['tenant'], name, 'the tenant')
    only_row(rows, kind='tenant', name=name, slug='second')
    only_row(rows, kind='tenant', name=tenant['name'])


@test()
def from_netbox_keeps_untidy_text_and_reports_changed_statuses(env):
    netbox = MockNetbox(env)
    long = 'x' * 2000
    netbox.copy(ADDRESS_LIST, 6, 30, address='10.20.1.30/24', description='a\x0bb', comments='c',
                custom_fields={'notes': long}, status='planned')
    for number, status in enumerate(('active', 'deprecated', 'deprecated', 'active'), 80):
        netbox.copy(ADDRESS_LIST, 6, number, address=f'10.20.1.{number // 2}/24', status=status)
    netbox.copy('ipam/vrfs', 1, 30, name='wordy', rd='65000:30', comments=long)
    netbox.lists['ipam/ip-ranges'][1]['tags'] = [{'name': 'DHCP', 'slug': 'dhcp'}]
    for path, word in (PREFIX_LIST, 'own'), ('ipam/aggregates', 'registry'):
        netbox.lists[path][30] = {'id': 30, 'prefix': '100.64.0.0/24', 'description': word,
                                  'comments': word, 'tags': [word]}
    netbox.lists['ipam/aggregates'][30]['rir'] = 'RIPE'
    text = netbox.run().stdout
    for warning in ('"planned" count as active', 'as active and not as "deprecated"',
                    '"wordy" is imported, but has no room'):
        check(warning in text, text)
    rows = exported(env)
    only_row(rows, ip='10.20.1.30', description='a b', comments=f'c\n\nnotes: {long}')
    for ip in '10.20.1.40', '10.20.1.41':
        check_equal(only_row(rows, ip=ip)['metadata']['status'], 'active', f'the status of {ip}')
    check('; rd 65000:30' in only_row(rows, name='wordy')['description'], 'the RD is missing')
    only_row(rows, start='10.20.1.100', tags=['DHCP', 'dhcp'])
    only_row(rows, cidr='100.64.0.0/24', description='own', tags=['own', 'registry'],
             comments='own\n\naggregate: registry\n\naggregate comments: registry')


@test()
def from_netbox_checks_tls_and_its_options(env):
    certificates = make_certificates(env, 'certs')
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(f'{certificates}/server.pem', f'{certificates}/server.key')
    netbox = MockNetbox(env, tls)
    url = netbox.url
    error = netbox.run(expect=1).stderr
    check('--source-ca-file' in error, error)
    netbox.run('--source-secret-file', TOKEN, expect=1)
    for options in (['plan.csv'], ['--from-phpipam', url], ['--format', 'csv'], ['--clear-empty'],
                    ['--source-user', 'admin']):
        netbox.run(*options, expect=2)
    for netbox.url in (url.removeprefix('https://'), url.replace('//', f'//admin:{TOKEN}@')):
        netbox.run(expect=2)
    check_equal(netbox.request_count, 0, 'the requests so far')
    netbox.url = url + '/api/'
    env.variables['IPAM_SOURCE_SECRET'] = 'The file takes precedence.'
    pathlib.Path(env.path('token')).write_bytes(f'\ufeff{TOKEN}\r\n'.encode())
    netbox.run('--source-ca-file', f'{certificates}/ca.pem', '--source-secret-file', 'token')


@test()
def from_netbox_moves_70000_addresses_with_progress(env):
    netbox = MockNetbox(env)
    netbox.page_size = 1000
    netbox.copy(PREFIX_LIST, 9, 18, prefix='10.64.0.0/15')
    ips = [f'10.{64 + (i >> 16)}.{i >> 8 & 255}.{i & 255}' for i in range(70_000)]
    for number, ip in enumerate(ips, 100):
        netbox.copy(ADDRESS_LIST, 6, number, address=f'{ip}/15')
    done = netbox.run()
    check('IP addresses: 70022 of 70022 arrived' in done.stdout, done.stdout)
    check_equal((done.stderr.count('objects downloaded'), done.stderr.count('rows processed')),
                (14, 7), 'the lines of progress')
    rows = exported(env, '--network', '10.64.0.0/15')
    check([row['ip'] for row in rows if 'ip' in row] == ips, 'the addresses differ')
