"""Files of other tools, imported into a cluster by the command line."""
import collections
import difflib
import gzip
import ipaddress
import json
import os
import random
import shutil
import time

from harness import REAL_DATA, ROOT, check, check_equal, p50_p99, resident_bytes, test, wait_until
from harness.clusters import Cluster
from harness.netbox import NETBOX
from harness.servers import start_server
from imports.results import without_stamps

TABLE = os.path.join(REAL_DATA, 'bgp-prefixes.txt.gz')
PREFIXES = 5000          # in CI
PROBES = {True: 2000, False: 100}  # by --full


def routing_table(env):
    """The prefixes of a full routing table, or some of them; generated ones where it is not here."""
    if not os.path.exists(TABLE):
        env.notes.append('generated prefixes')
        return [f'10.{a}.{b}.0/24' for a in range(PREFIXES // 250) for b in range(250)]
    with gzip.open(TABLE, 'rt', encoding='ascii') as file:
        prefixes = file.read().split()
    return prefixes if env.full else random.Random(1).sample(prefixes, PREFIXES)


def latencies(client, paths):
    """Milliseconds of the requests: p50/p99."""
    times = []
    for path in paths:
        began = time.monotonic()
        response = client.request('GET', path)
        times.append((time.monotonic() - began) * 1000)
        check_equal(response.status, 200, f'GET {path}')
    return p50_p99(times)


@test(120)
def routing_table_is_imported(env):
    """`ipam import --format prefixes` into three nodes, and what it then answers."""
    prefixes = routing_table(env)
    with open(env.path('prefixes.txt'), 'w', encoding='ascii') as file:
        file.write('\n'.join(prefixes) + '\n')
    cluster = Cluster(env).form().start()
    cluster.wait_healthy()
    follower = cluster.follower()
    server = f'http://127.0.0.1:{follower.http_port}'
    began = time.monotonic()
    env.run(['./ipam', 'import', '--server', server, '--format', 'prefixes',
             env.path('prefixes.txt')], seconds_max=900)
    seconds = time.monotonic() - began
    revision = follower.status()['applied_index']
    for node in cluster.nodes:
        wait_until(f'node {node.id} has applied all',
                   lambda: node.status()['applied_index'] >= revision, 120)
    memory = [resident_bytes(node.process) >> 20 for node in cluster.nodes]

    choice = random.Random(env.seed)
    some = choice.sample(prefixes, min(PROBES[env.full], len(prefixes)))
    addresses, within, free = [], [], []
    with follower.connected() as client:
        for cidr in some:
            prefix = ipaddress.ip_network(cidr)
            address = prefix[choice.randrange(prefix.num_addresses)]
            addresses.append(f'/addresses/{address}')
            within.append(f'/networks?within={cidr}')
            found = client.get(f'/networks?cidr={cidr}').json()
            check_equal([network['cidr'] for network in found], [str(prefix)], f'networks of {cidr}')
            length = min(prefix.prefixlen + 2, prefix.max_prefixlen)
            if length > prefix.prefixlen:
                free.append(f'/networks/{found[0]["id"]}/free?prefix_length={length}&limit=10')
            # The longest match is the one that the address says, or lies in it.
            network = client.get(addresses[-1]).json()['network']
            check(ipaddress.ip_network(network['cidr']).subnet_of(prefix),
                  f'{address} is said to be of {network}, not of {cidr}')
        times = {'within': latencies(client, within), 'addresses': latencies(client, addresses),
                 'free': latencies(client, free)}
    # Again: all of them are there.
    again = env.run(['./ipam', 'import', '--server', server, '--format', 'prefixes',
                     '--on-conflict', 'skip', '--output', 'json', env.path('prefixes.txt')],
                    seconds_max=900)
    env.notes.append(f'{len(prefixes)} prefixes in {seconds:.1f} s; MiB of memory of the nodes: '
                     f'{memory}; p50/p99 in ms: {times}; again: {again.stdout.strip()[:200]}')


def write_hosts(path, rows):
    """A CSV of so many rows: networks of 249 hosts, each behind its hosts."""
    with open(path, 'w', encoding='ascii') as file:
        file.write('cidr,ip,hostname,description\n')
        for number in range(rows // 250):
            start = f'10.{number >> 8}.{number & 255}'
            file.writelines(f',{start}.{i},h{number}-{i},Rack {i}\n' for i in range(1, 250))
            file.write(f'{start}.0/24,,,Room {number}\n')


@test()
def address_of_netbox_keeps_its_own_mask(env):
    addresses = ['10.0.0.1/24', '10.0.0.2/32', '10.0.0.3/16']
    _, client = start_server(env)
    client.post('/import?format=netbox',
                [{'prefix': '10.0.0.0/24'}, *({'address': one} for one in addresses)], 200)
    check_equal([one.get('metadata') for one in client.get('/allocations').json()],
                [{'prefix_length': length} for length in ('24', '32', '16')], 'what is kept')


@test()
def repeated_import_goes_on_where_it_stopped(env):
    write_hosts(env.path('hosts.csv'), 12_000)
    env.ipam('network', 'add', '10.0.0.0/8')
    env.ipam('allocate', '-c', '10.0.0.0/8', '--ip', '10.0.30.7', '--hostname', 'in-the-way')
    for _ in range(2):
        stopped = env.ipam('import', 'hosts.csv', expect=1).stderr
        check('10.0.30.7 already exists' in stopped and '6000' in stopped, stopped)
    env.ipam('release', '10.0.30.7')
    check_equal(env.ipam('import', 'hosts.csv').stdout.splitlines()[0],
                '6000 created, 6000 skipped, 0 refused', 'the import that goes on')


@test(seconds_max=1800)
def larger_files_take_no_more_memory(env):
    """--full: a million rows and ten million, each into three nodes."""
    memory = []
    for rows in (1_000_000, 10_000_000) if env.full else (50_000, 150_000):
        write_hosts(env.path('hosts.csv'), rows)
        cluster = Cluster(env, 3 if env.full else 1).form().start()
        began = time.monotonic()
        command = env.start(f'import{rows}', ['./ipam', 'import', 'hosts.csv', '--server',
                                              f'http://127.0.0.1:{cluster.leader().http_port}'])
        memory.append(0)

        def has_ended():
            with open(f'/proc/{command.popen.pid}/status', encoding='ascii') as file:
                memory[-1] = max([memory[-1], *(int(line.split()[1]) >> 10 for line in file
                                                if line.startswith('VmHWM'))])
            return not command.alive()
        wait_until('the end of the import', has_ended, 1500)
        check(f'{rows} created' in command.log(), command.log()[-500:])
        env.notes.append(f'{rows} rows: {time.monotonic() - began:.1f} s, {memory[-1]} MiB; a node '
                         f'{resident_bytes(cluster.nodes[0].process) >> 20} MiB')
        for node in cluster.nodes:
            node.kill()
            shutil.rmtree(node.directory)
    check(f'100000 of {rows} rows processed' in command.log(), command.log()[-500:])
    env.check_memory(memory[1] < 1.25 * memory[0], f'MiB of the two imports: {memory}')


@test(60)
def netbox_import_accounts_for_every_object(env):
    """Each VRF, prefix, address, range, tag and tenant of the file, one by one."""
    with open(NETBOX, encoding='utf-8') as file:
        records = json.load(file)
    of = collections.defaultdict(dict)  # model -> number -> fields
    for record in records:
        of[record['model']][record['pk']] = record['fields']
    server, client = start_server(env)
    report = json.loads(env.ipam('import', '--format', 'netbox', '--output', 'json',
                                 NETBOX).stdout)
    check_equal((report['refused'], report['skipped']), ([], 0), 'what was refused and skipped')
    made = ('ipam.vrf', 'ipam.aggregate', 'ipam.prefix', 'ipam.iprange', 'ipam.ipaddress',
            'ipam.vlan', 'ipam.role', 'tenancy.tenant', 'extras.tag')
    rows = [json.loads(line) for line in env.ipam('export').stdout.splitlines()]
    plain_roles = len(of['ipam.role']) - sum(row.get('kind') == 'role' for row in rows)
    # Other VRFs use these parts of the aggregates.
    used = [('default', f'172.{second}.0.0', f'172.{second}.255.255') for second in range(16, 21)]
    used.append(('default', '192.168.4.0', '192.168.15.255'))
    check_equal(report['created'] + plain_roles, sum(len(of[model]) for model in made) + len(used),
                'objects made')

    def name(model, number):
        return of.get(model, {}).get(number, {'name': f'#{number}'})['name']

    def vrf_of(fields):
        return name('ipam.vrf', fields['vrf']) if fields.get('vrf') else 'default'

    def metadata_of(fields, status):
        wanted = {key: name(model, fields[key]) for key, model in
                  (('tenant', 'tenancy.tenant'), ('role', 'ipam.role'), ('site', 'dcim.site'),
                   ('rir', 'ipam.rir')) if fields.get(key)}
        if fields.get('vlan'):
            vlan = of['ipam.vlan'][fields['vlan']]
            wanted.update(vlan=str(vlan['vid']), vlan_name=vlan['name'])
        if status and fields['status'] != 'active':
            wanted['status'] = fields['status']
        if address := fields.get('address') or fields.get('start_address'):
            wanted['prefix_length'] = address.partition('/')[2]
        return wanted

    vrfs = {vrf['name']: vrf for vrf in client.get('/vrfs').json()}
    for fields in of['ipam.vrf'].values():
        description = vrfs.pop(fields['name'])['description']
        check(fields['description'] in description, f'{fields} became {description}')
        check(not fields['rd'] or f'rd {fields["rd"]}' in description, f'{fields}: {description}')
    check_equal(list(vrfs), ['default'], 'other VRFs')

    listed = client.get('/networks').json()
    networks = {(network['vrf'], network['cidr']): network for network in listed}
    vrf_of_network = {network['id']: network['vrf'] for network in listed}
    for model in ('ipam.aggregate', 'ipam.prefix'):
        for fields in of[model].values():
            found = networks.pop((vrf_of(fields), fields['prefix']))
            wanted = {'status': fields.get('status', 'container'), 'tags': fields.get('tags', []),
                      'description': fields['description'], 'metadata': metadata_of(fields, False)}
            found.setdefault('metadata', {})
            check_equal({key: found[key] for key in wanted}, wanted, f'{fields["prefix"]}')
    check_equal(list(networks), [], 'other networks')

    held = {(vrf_of_network[one['network_id']], one['ip'], one['end_ip']): one
            for one in client.get('/allocations').json()}
    for fields in of['ipam.ipaddress'].values():
        ip = str(ipaddress.ip_interface(fields['address']).ip)
        found = held.pop((vrf_of(fields), ip, None))
        wanted = {'hostname': fields.get('dns_name', ''), 'tags': fields.get('tags', []),
                  'description': fields['description'], 'metadata': metadata_of(fields, True)}
        found.setdefault('metadata', {})
        check_equal({key: found[key] for key in wanted}, wanted, ip)
    check_equal(list(held), [], 'other allocations')

    kept = {(network['vrf'], one['start'], one['end']): one for network in listed
            for one in client.get(f'/networks/{network["id"]}/reservations').json()}
    for fields in of['ipam.iprange'].values():
        ends = [str(ipaddress.ip_interface(fields[key]).ip)
                for key in ('start_address', 'end_address')]
        found = kept.pop((vrf_of(fields), *ends))
        wanted = {'tags': fields.get('tags', []), 'reason': fields['description'],
                  'metadata': metadata_of(fields, True)}
        found.setdefault('metadata', {})
        check_equal({key: found[key] for key in wanted}, wanted, f'{ends}')
    check_equal(sorted(kept), used, 'other reservations')

    # Once more: what is there stays, or takes what the file says, which is the same.
    for on_conflict, count in (('skip', 'skipped'), ('update', 'unchanged')):
        again = json.loads(env.ipam('import', '--format', 'netbox', '--output', 'json',
                                    '--on-conflict', on_conflict, NETBOX).stdout)
        check_equal((again['refused'], again[count]), ([], report['created']), on_conflict)

    # The report counts everything else in the file.
    ignored = {one['kind']: one['count'] for one in report['ignored']}
    for model, numbered in of.items():
        if model not in made:
            check_equal(ignored.pop(model), len(numbered), f'{model} in the report')
    for kind, count in ignored.items():
        model, _, field = kind.rpartition('.')
        check_equal(count, sum(bool(fields[field]) for fields in of[model].values()), kind)
    env.notes.append(f'{report["created"]} objects made, one by one; not kept: '
                     f'{report["ignored"]}')
    server.stop()


def imported(env, text, *options, expect=0):
    """Imports the text and returns the report."""
    with open(env.path('rows'), 'w', encoding='utf-8', newline='') as file:
        file.write(text)
    return json.loads(env.ipam('import', '--output', 'json', *options, env.path('rows'),
                               expect=expect).stdout)


@test(60)
def netbox_vlans_survive_export_and_import(env):
    env.ipam('import', NETBOX)
    files = {name: env.ipam('export', '--format', name).stdout for name in ('json', 'csv')}
    rows = [json.loads(line) for line in without_stamps(files['json']).splitlines()]
    vlans = {(row.get('group', ''), row['vid']): row for row in rows if row['type'] == 'vlan'}
    check_equal(len(vlans), 63, 'VLANs')
    check_equal(vlans['#2', '100'],
                {'type': 'vlan', 'name': 'Data', 'vid': '100', 'group': '#2', 'metadata': {
                    'role': 'Access - Data', 'site': '#2', 'tenant': 'Dunder-Mifflin, Inc.'}},
                'the first VLAN')
    links = [row['metadata'] for row in rows if 'vlan' in row.get('metadata', {})]
    check_equal(len(links), 39, 'networks with a VLAN')
    for link in links:
        check_equal(vlans[link.get('vlan_group', link['site']), link['vlan']]['name'],
                    link['vlan_name'], f'the VLAN of {link}')
    for name, text in files.items():
        other = ['--db', env.path(f'of-{name}')]
        imported(env, text, *other)
        check_equal(without_stamps(env.ipam('export', *other, '--format', name).stdout),
                    without_stamps(text), name)


@test(60)
def vlan_rows_follow_conflict_modes_and_token_limits(env):
    sheet = 'VLAN,Name,Subnet\n10,Spare,\n10,Again,\n11,,10.0.0.0/24\n'
    report = imported(env, sheet)
    check_equal((report['created'], report['ignored']),
                (2, [{'kind': 'duplicate of VLAN 10', 'count': 1}]), 'the sheet')
    check_equal(imported(env, sheet.replace('10.0.0.', '10.0.1.'))['created'], 1, 'another sheet')
    rows = ('{"type":"vlan","vid":10,"name":"Voice"}\n'
            '{"type":"label","kind":"site","name":"Oslo","slug":"osl"}\n'
            '{"cidr":"10.1.0.0/24","metadata":{"site":"Oslo","vlan":"10","vlan_group":""}}\n')
    changes = imported(env, rows, '--dry-run', '--on-conflict', 'update')['changes']
    check_equal([(one['object'], one['fields']) for one in changes if one['action'] == 'update'],
                [('VLAN 10', {'name': ['Spare', 'Voice']})], 'the dry run')
    done = env.ipam('import', env.path('rows'), expect=1)
    check('VLAN 10 already exists' in done.stderr, done.stderr)
    report = imported(env, rows, '--on-conflict', 'update')
    check_equal((report['created'], report['updated']), (2, 1), 'the update')
    check_equal(imported(env, rows, '--on-conflict', 'skip')['skipped'], 3, 'skipped rows')
    check('"vlan_group":""' in env.ipam('export').stdout, 'the empty group is kept')

    secret = json.loads(env.ipam('token', 'create', 'team', '--role', 'editor', '--vrf', 'default',
                                 '--output', 'json').stdout)['secret']
    server, client = start_server(env, '--auth', 'required')
    team = ['--server', f'http://127.0.0.1:{client.port}', '--token', secret]
    report = imported(env, rows.replace('10.1.', '10.2.'), *team, expect=1)
    check_equal((report['created'], [row['reason'] for row in report['refused']]),
                (1, ['FORBIDDEN'] * 2), 'the import of a limited token')
    types = {json.loads(line)['type'] for line in env.ipam('export', *team).stdout.splitlines()}
    check_equal(types, {'network'}, 'the export of a limited token')
    server.stop()


@test(60)
def export_at_a_revision_equals_the_export_of_that_time(env):
    server, client = start_server(env)
    env.ipam('import', NETBOX)
    hosts = ''.join(f'10.112.{n // 200}.{n % 200 + 1},h{n}\n' for n in reversed(range(1500)))
    imported(env, 'ip,hostname\n' + hosts)
    client.post('/allocations/alloc-1/release', {}, expect=204)
    revision = client.get('/networks').headers['x-ipam-revision']
    variants = [[], ['--format', 'csv'], ['--format', 'hosts'], ['--vrf', 'Alpha'],
                ['--within', '192.168.1.0/24'], ['--network', '192.168.0.0/22']]
    then = [env.ipam('export', *options).stdout for options in variants]
    check_equal(env.ipam('export', '--at', revision).stdout, then[0], 'the current revision')
    rows = [json.loads(line) for line in then[0].splitlines()]
    edited = [{**row, 'reason' if row['type'] == 'reservation' else 'description': 'later'}
              for row in rows] + [{'type': 'vlan', 'vid': 9}, {'cidr': '10.112.0.0/25'}]
    imported(env, '\n'.join(map(json.dumps, edited)), '--on-conflict', 'update')
    client.post('/allocations/alloc-2/release', {}, expect=204)
    for options, text in zip(variants, then):
        done = env.ipam('export', '--at', revision, *options)
        check_equal((done.stdout, done.stderr), (text, ''), f'the export with {options}')
    client.get('/export?at=999999', expect=400)
    server.stop()


@test(60)
def export_is_imported_again(env):
    """What one server exports another imports, by CSV and by JSON, and exports the same."""
    server, client = start_server(env)
    for path, body in (('/vrfs', {'name': 'blue', 'description': 'a, "b"'}),
                       ('/networks', {'cidr': '10.0.0.0/8', 'tags': ['a;b', ' c ']}),
                       ('/networks', {'cidr': '10.0.0.0/8', 'vrf': 'blue', 'description': 'x\ny'}),
                       ('/networks', {'cidr': '2001:db8::/64'}),
                       ('/allocations', {'network_id': 'net-1', 'count': 1000, 'contiguous': False,
                                         'owner': 'o', 'metadata': {'rack': '7'}}),
                       ('/allocations', {'network_id': 'net-1', 'count': 1000, 'contiguous': False}),
                       ('/allocations', {'network_id': 'net-3', 'count': 9, 'hostname': 'six'}),
                       ('/networks/net-1/reservations',
                        {'start': '10.9.0.1', 'end': '10.9.0.99', 'reason': 'DHCP; "pool"',
                         'tags': ['a;b'], 'metadata': {'rack': '7'}}),
                       ('/networks/net-2/reservations', {'start': '10.9.0.1'})):
        check_equal(client.post(path, body).status, 201, f'POST {path} {body}')
    files = {name: env.ipam('export', '--format', name, *more).stdout
             for name, *more in (['csv'], ['json'], ['hosts'], ['zone', '--zone', 'example.com'])}
    check_equal(files['json'].count('\n'), 2007, 'lines of the JSON')
    check('six IN AAAA 2001:db8::1' in files['zone'], files['zone'][-200:])
    server.stop()
    for name in ('csv', 'json'):
        with open(env.path(f'file.{name}'), 'w', encoding='utf-8', newline='') as file:
            file.write(files[name])
        other = ['--db', env.path(f'of-{name}')]  # no server there: the embedded database
        env.ipam('import', *other, '--format', name, env.path(f'file.{name}'))
        for again in ('csv', 'json', 'hosts'):
            check_equal(without_stamps(env.ipam('export', *other, '--format', again).stdout),
                        without_stamps(files[again]),
                        f'the {again} of what was imported from {name}')


EXPORTS = os.path.join(ROOT, 'tests/e2e/exports')
EXPECTED = 'expected.jsonl'


def what_comes_of(env, name):
    """The files of one folder, in the order of their names, into a fresh database: what the reports
    say was left out of each, then all that there is."""
    database = ['--db', env.path(name)]
    lines = []
    for file in sorted(set(os.listdir(os.path.join(EXPORTS, name))) - {EXPECTED}):
        done = env.ipam('import', *database, '--output', 'json', os.path.join(EXPORTS, name, file))
        ignored = {one['kind']: one['count'] for one in json.loads(done.stdout)['ignored']}
        lines.append(json.dumps({'file': file, 'ignored': ignored}, ensure_ascii=False))
    return lines + without_stamps(env.ipam('export', *database).stdout).splitlines()


@test()
def exports_of_other_tools_come_in_whole(env):
    """Each value of each file is in the field where people look for it, or named as left out."""
    for name in sorted(os.listdir(EXPORTS)):
        with open(os.path.join(EXPORTS, name, EXPECTED), encoding='utf-8') as file:
            expected = file.read().splitlines()
        difference = difflib.unified_diff(expected, what_comes_of(env, name), 'expected', 'found',
                                          lineterm='', n=0)
        check_equal('\n'.join(difference), '', f'what comes of exports/{name}')
