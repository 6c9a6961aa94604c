"""Tests the routes, filters and rules of the NetBox API (docs/reference/netbox-api.md)."""
import collections
import concurrent.futures
import ipaddress
import json
import random
import threading

from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.netbox import ADDRESSES, NETBOX, PREFIXES, TAGS, VRFS, Netbox, column
from harness.servers import start_server
from netbox.steps import has, start


def prefixes_keep_their_rules(own, box):
    made = box.post(PREFIXES, {'prefix': '10.0.0.0/24', 'tenant': None, 'role': ''})
    check_equal(made, {
        'id': 1, 'url': box.url + '/ipam/prefixes/1/', 'display': '10.0.0.0/24',
        'family': {'value': 4, 'label': 'IPv4'}, 'prefix': '10.0.0.0/24', 'vrf': None,
        'scope_type': None, 'scope_id': None, 'scope': None, 'tenant': None, 'vlan': None,
        'site': None,
        'status': {'value': 'active', 'label': 'Active'}, 'role': None, 'is_pool': False,
        'mark_utilized': False, 'description': '', 'comments': '', 'tags': [], 'custom_fields': {},
        'created': own.get('/networks/net-1').json()['created_at'], 'last_updated': made['created'],
        'children': 0, '_depth': 0}, 'a prefix')
    check_equal(box.get(PREFIXES + '1'), made, 'without the slash')
    check_equal(box(200, 'PUT', PREFIXES + '1/', made), made, 'sent back as it came')
    for number, vrf in enumerate((2, {'id': 2}, {'name': 'blue'})):
        has(box.post(PREFIXES, {'prefix': f'10.{number}.0.0/24', 'vrf': vrf})['vrf'],
            id=2, name='blue', rd=None, url=box.url + '/ipam/vrfs/2/')
    has(box(200, 'PATCH', PREFIXES + '2/', {'is_pool': True, 'mark_utilized': True, 'comments': 'c',
                                            'custom_fields': {'n': 1.5, 'b': True}}),
        is_pool=True, mark_utilized=True, custom_fields={'n': '1.5', 'b': 'true'})
    has(own.get('/networks/net-2').json(), pool=True, comments='c', vrf='blue')
    has(box(200, 'PATCH', PREFIXES + '2/', {'custom_fields': {'n': None}, 'prefix': '10.0.0.0/23'}),
        custom_fields={'b': 'true'}, prefix='10.0.0.0/23')
    has(box(200, 'PATCH', PREFIXES + '3/', {'vrf': None}), vrf=None)
    box.refuses('prefix', 'POST', PREFIXES, {'prefix': '10.9.0.5/24'}, '10.9.0.0/24')
    box.refuses('prefix', 'POST', PREFIXES, {'prefix': '10.0.0.0/24'}, 'exists')
    box.refuses('prefix', 'PUT', PREFIXES + '1/', {}, 'required')
    for field, value in (('tenant', 1), ('vlan', {'vid': 7}), ('role', 2), ('scope_id', 3),
                         ('descripton', 'x'), ('status', 'dhcp'), ('vrf', 9), ('vrf', {'rd': '1'}),
                         ('tags', [4]), ('custom_fields', {'a': [1]}), ('is_pool', 'yes')):
        box.refuses(field, 'POST', PREFIXES, {'prefix': '10.9.0.0/24', field: value})
    errors = box(400, 'POST', PREFIXES, [{'prefix': '10.9.0.0/24'}, {'prefix': '10.0.0.0/24'}])
    check_equal([list(one) for one in errors], [[], ['prefix']], 'the errors of an array')
    check_equal(box.all(PREFIXES + '?prefix=10.9.0.0/24'), [], 'what was refused')
    changed = box(200, 'PATCH', PREFIXES, [{'id': n, 'description': f'd{n}'} for n in (3, 4)])
    check_equal(column(changed, 'description'), ['d3', 'd4'], 'changed together')
    box(204, 'DELETE', PREFIXES, [{'id': 3}, {'id': 4}])
    box(400, 'DELETE', PREFIXES)
    check_equal(column(box.all(PREFIXES), 'id'), [1, 2], 'prefixes')


def addresses_keep_their_rules(own, box):
    made = box.post(ADDRESSES, {'address': '10.0.0.5/24', 'dns_name': 'Web-1.Example.com'})
    check_equal(made, {
        'id': 1, 'url': box.url + '/ipam/ip-addresses/1/', 'display': '10.0.0.5/24',
        'family': {'value': 4, 'label': 'IPv4'}, 'address': '10.0.0.5/24', 'vrf': None,
        'tenant': None, 'status': {'value': 'active', 'label': 'Active'}, 'role': None,
        'assigned_object_type': None, 'assigned_object_id': None, 'assigned_object': None,
        'nat_inside': None, 'nat_outside': [], 'dns_name': 'web-1.example.com', 'description': '',
        'comments': '', 'tags': [], 'custom_fields': {}, 'last_updated': made['created'],
        'created': own.get('/allocations/alloc-1').json()['allocated_at']}, 'an address')
    one = ADDRESSES + '1/'
    has(box(200, 'PUT', one, {'address': '10.0.0.5/32', 'status': 'dhcp', 'role': 'vip'}),
        address='10.0.0.5/32', status={'value': 'dhcp', 'label': 'DHCP'}, custom_fields={},
        role={'value': 'vip', 'label': 'VIP'})
    restored = box(200, 'PUT', one, made)
    check(restored['last_updated'] != made['last_updated'], f'last_updated of {restored}')
    check_equal({**restored, 'last_updated': made['last_updated']}, made, 'as it was')
    box(200, 'PATCH', one, {'custom_fields': {'role': 'database'}})
    has(box(200, 'PATCH', one, {'role': ''}), role=None, custom_fields={'role': 'database'})
    for field, value in (('address', '10.0.0.6/24'), ('vrf', 2), ('nat_inside', 99),
                         ('role', 'vip'), ('assigned_object_id', 4), ('dns_name', 'a b')):
        box.refuses(field, 'PATCH', one, {field: value})
    for address, words in (('10.0.0.5/24', 'in use'), ('192.0.2.1/24', 'no prefix'), ('x', '"x"')):
        box.refuses('address', 'POST', ADDRESSES, {'address': address}, words)
    own.post('/allocations', {'network_id': 'net-1', 'count': 4})
    own.expect(200, 'PATCH', '/networks/net-1', {'quarantine_seconds': 600})
    box(204, 'DELETE', one)
    for method in ('GET', 'PATCH', 'DELETE'):
        box(404, method, one)
        # ID 2 is an allocation of a block of addresses.
        box(404, method, ADDRESSES + '2/')
    has(own.get('/allocations/alloc-1').json(), status='released')
    check_equal(box.all(ADDRESSES), [], 'addresses')
    box.refuses('address', 'POST', ADDRESSES, {'address': '10.0.0.5/24'}, 'in quarantine')
    own.post('/networks/net-1/reservations', {'start': '10.0.0.250', 'end': '10.0.0.254',
                                              'reason': 'DHCP'})
    two = box.post(ADDRESSES, [{'address': '10.0.0.250/24'}, {'address': '10.0.0.255/24'}])
    two = box(200, 'PATCH', ADDRESSES, [{'id': it['id'], 'comments': 'c'} for it in two])
    check_equal(column(two, 'comments'), ['c', 'c'], 'changed together')
    box(204, 'DELETE', ADDRESSES, two)


def what_is_free_is_handed_out(box):
    ips, blocks = PREFIXES + '1/available-ips/', PREFIXES + '1/available-prefixes/'
    check_equal(box.get(ips + '?limit=2'),
                [{'family': 4, 'address': f'10.0.0.{n}/24', 'vrf': None} for n in (6, 7)], 'free')
    check_equal((len(box.get(ips)), len(box.get(ips + '?limit=0'))), (50, 244), 'limits')
    check_equal(list(box(409, 'POST', ips, [{}] * 245)), ['detail'], 'one too many')
    for _ in range(2):
        has(box(201, 'POST', ips, {}, {'Idempotency-Key': 'k'}), address='10.0.0.6/24')
    check_equal(column(box.post(ips, [{'address': '1.1.1.1/8'}, {'prefix_length': 32}])),
                ['10.0.0.7/24', '10.0.0.8/32'], 'an array')
    box.refuses('prefix_length', 'POST', ips, {'prefix_length': 16})
    for body in ([{}] * 1001, [1], b'{'):
        box(400, 'POST', ips, body)
    check({'family': 4, 'prefix': '10.0.0.64/26', 'vrf': None} in box.get(blocks), 'free blocks')
    box.refuses('prefix_length', 'POST', blocks, {}, 'required')
    box(409, 'POST', blocks, [{'prefix_length': 26}] * 3)
    box(409, 'POST', blocks, {'prefix_length': 20})
    first, second = box.post(blocks, [{'prefix_length': 26, 'status': 'container'},
                                      {'prefix_length': 28, 'custom_fields': {'a': 'b'}}])
    has(first, prefix='10.0.0.64/26', status={'value': 'container', 'label': 'Container'}, _depth=1)
    has(second, prefix='10.0.0.16/28', custom_fields={'a': 'b'})
    box(409, 'POST', f'{PREFIXES}{first["id"]}/available-ips/', {})
    held = box.post(ADDRESSES, {'address': '10.0.0.70/26'})
    box(204, 'DELETE', f'{PREFIXES}{first["id"]}/')
    has(box.get(f'{ADDRESSES}{held["id"]}/'), address='10.0.0.70/26')
    box(409, 'DELETE', PREFIXES + '1/')


@test()
def netbox_objects_and_their_rules(env):
    own, box = start(env, '--auth', 'off')
    has(box.get('/'), status=box.url + '/status/')
    prefixes_keep_their_rules(own, box)
    addresses_keep_their_rules(own, box)
    what_is_free_is_handed_out(box)
    has(box.get(VRFS + '2/'), name='blue', prefix_count=1)
    for path in (VRFS + '1/', TAGS + '1/', '/dcim/devices/', '/ipam/ip-ranges/9/available-ips/'):
        check_equal(list(box(404, 'GET', path)), ['detail'], path)
    tag, = box(200, 'PATCH', PREFIXES + '1/', {'tags': [{'name': 'Web Tier'}]})['tags']
    has(tag, name='Web Tier', slug='web-tier', color='9e9e9e')
    has(box.get(f'{TAGS}{tag["id"]}/'), **tag, tagged_items=1)
    for named in (tag['id'], {'id': tag['id']}, {'slug': 'web-tier'}, tag):
        has(box.post(PREFIXES + '1/available-ips/', {'tags': [named]}), tags=[tag])
    proxy = {'X-Forwarded-Proto': 'https', 'X-Forwarded-Host': 'a.example',
             'X-Forwarded-Prefix': '/ipam/'}
    link = 'https://a.example/ipam/api/ipam/prefixes/?limit=1&offset='
    has(box(200, 'GET', PREFIXES + '?offset=1&limit=1', None, proxy),
        next=link + '2', previous=link + '0')
    check(b'method="PUT",route="/api/ipam/prefixes/{id}"' in own.get('/metrics').body, 'metrics')


FILTERS = {
    PREFIXES: {
        '': [2, 1, 3, 5, 4], 'prefix=10.0.0.0/24': [1, 4], 'within=10.0.0.0/16': [1, 3, 4],
        'prefix=10.0.1.0/24&prefix=10.0.0.0/16': [2, 3], 'within_include=10.0.0.0/16': [2, 1, 3, 4],
        'within=10.0.0.0/8&within=10.0.0.0/16&vrf_id=null': [2, 1, 3], 'contains=10.0.1.9': [2, 3],
        'contains=10.0.0.0/16&contains=2001:db8::1': [2, 5], 'family=6': [5], 'vrf_id=2': [4],
        'mask_length=16&mask_length=64': [2, 5], 'status=container&status=reserved': [2, 3],
        'tag=a': [1, 3], 'tag=a&tag=b-c': [3], 'q=OFFICE': [1], 'q=10.0.1.9': [2, 3],
        'description=office': [1], 'id=4&id=3': [3, 4], 'id=99': [], 'start=3': [3, 4, 5]},
    ADDRESSES: {
        '': [2, 1, 4, 3], 'address=10.0.0.9': [2, 3], 'address=10.0.0.9/24': [2],
        'address=10.0.0.9/32&address=10.0.1.1': [1, 3], 'parent=10.0.0.0/16': [2, 1, 3],
        'parent=10.0.0.0/29': [], 'parent=10.0.1.0/24&parent=::/0': [1, 4], 'vrf_id=2': [3],
        'vrf_id=null': [2, 1, 4], 'dns_name=DB&dns_name=x': [1], 'status=active': [2, 1, 3],
        'status=slaac': [4], 'role=vip': [3], 'tag=d': [2], 'q=spare': [2], 'q=10.0.1.': [1],
        'description=spare': [2], 'family=6': [4], 'mask_length=32': [3], 'id=3&id=1': [1, 3]},
    VRFS: {'': [2], 'name=blue&name=x': [2], 'name=default': [], 'q=LU': [2], 'q=x': [],
           'id=3': []}}


@test()
def netbox_filters(env):
    _, box = start(env)
    box.post(PREFIXES, [{'prefix': '10.0.0.0/24', 'tags': ['a'], 'description': 'office'},
                        {'prefix': '10.0.0.0/16', 'status': 'container'},
                        {'prefix': '10.0.1.0/24', 'tags': ['a', 'B c'], 'status': 'reserved'},
                        {'prefix': '10.0.0.0/24', 'vrf': 2}, {'prefix': '2001:db8::/64'}])
    box.post(ADDRESSES, [{'address': '10.0.1.1/24', 'dns_name': 'db'},
                         {'address': '10.0.0.9/24', 'tags': ['d'], 'description': 'spare'},
                         {'address': '10.0.0.9/32', 'vrf': 2, 'role': 'vip'},
                         {'address': '2001:db8::1/64', 'status': 'slaac'}])
    for path, queries in FILTERS.items():
        for query, ids in queries.items():
            check_equal(column(box.all(f'{path}?limit=2&{query}'), 'id'), ids, f'{path}?{query}')
    for query, names in (('', ['B c', 'a', 'd']), ('slug=b-c&slug=d', ['B c', 'd']), ('id=9', []),
                         ('name=a', ['a']), ('name=New', ['New']), ('slug=new', ['new'])):
        check_equal(sorted(column(box.all(f'{TAGS}?{query}'))), names, f'tags of {query}')
    for query in ('region=x', 'prefix=', 'q=', 'prefix=x', 'family=5', 'status=dhcp', 'vrf_id=blue',
                  'limit=-1', 'start=1&offset=1', 'limit=1&limit=2'):
        detail = box(400, 'GET', f'{PREFIXES}?{query}')['detail']
        check(query.split('=')[0] in detail, f'{query}: {detail}')
    check_equal(box.all(PREFIXES + '?id=2&fields=id,children'), [{'id': 2, 'children': 2}],
                'fields')
    check_equal(list(box.all(ADDRESSES + '?brief=1')[0]),
                ['id', 'url', 'display', 'family', 'address', 'description'], 'brief')


@test()
def netbox_lists_of_many_steps_have_everything_once(env):
    _, box = start(env)
    choice = random.Random(env.seed)
    first = ipaddress.ip_address('255.255.0.0')  # The range extends to the last IPv4 address.
    networks = {ipaddress.ip_network((first + choice.randrange(1 << 16), choice.randint(22, 32)),
                                     strict=False) for _ in range(900)}
    networks.add(ipaddress.ip_network('0.0.0.0/0'))
    hosts = [first + n for n in (*choice.sample(range(0xffff), 900), 0xffff)]
    for vrf in (2, None):
        box.post(PREFIXES, [{'prefix': str(one), 'vrf': vrf} for one in networks])
        last = box.post(ADDRESSES, [{'address': f'{one}/16', 'vrf': vrf} for one in hosts])[-1]
    check_equal(column(box.all(PREFIXES + '?limit=0')),
                [str(one) for one in sorted(networks)] * 2, 'prefixes')
    for query, wanted in (('limit=700', sorted(hosts)), ('limit=700&start=0', hosts)):
        check_equal(column(box.all(f'{ADDRESSES}?{query}')), [f'{one}/16' for one in wanted] * 2,
                    query)
    check_equal([len(box.get(ADDRESSES + query)['results']) for query in ('', '?limit=5000')],
                [50, 1000], 'sizes of pages')
    for at in range(1, 151, 50):
        box(200, 'PATCH', ADDRESSES, [{'id': at + n, 'comments': 'c' * 16000} for n in range(50)])
    for path in (ADDRESSES + '?limit=0&vrf_id=2', ADDRESSES + '?limit=0&vrf_id=2&start=0'):
        check_equal(len(box.get(path)['results']), len(hosts), 'a page of large objects')
        check_equal(sorted(column(box.all(path), 'id')), list(range(1, len(hosts) + 1)), path)
    tag, = box(200, 'PATCH', f'{ADDRESSES}{last["id"]}/', {'tags': ['far']})['tags']
    has(box(200, 'PATCH', PREFIXES + '1/', {'tags': [tag['id']]}), tags=[tag])


@test()
def netbox_tokens_and_their_vrfs(env):
    _, own = start_server(env, '--auth', 'required')
    for name in ('blue', 'red'):
        env.ipam('vrf', 'add', name)

    def holder_of(*options):
        made = env.ipam('token', 'create', *options, '--output', 'json')
        return Netbox(own.port, json.loads(made.stdout)['secret'])
    editor, viewer = holder_of('e', '--role', 'editor'), holder_of('v', '--role', 'viewer')
    team = holder_of('team-blue', '--role', 'editor', '--vrf', 'blue')
    for stranger in (Netbox(own.port, None), Netbox(own.port, 'wrong')):
        stranger.get('/')
        check_equal(list(stranger(403, 'GET', '/status/')), ['detail'], 'a refusal')
    viewer(403, 'POST', PREFIXES, {'prefix': '10.0.0.0/24'})
    viewer(200, 'GET', PREFIXES, None,
           {'Authorization': viewer.headers['Authorization'].replace('Token', 'Bearer')})
    team.post(PREFIXES, {'prefix': '10.0.0.0/24', 'vrf': 2})
    check('team-blue' in env.ipam('audit').stdout, 'the audit log names the token')
    tag = editor.post(TAGS, {'name': 'Secret', 'slug': 'secret'})['id']
    asked = [('GET', path + query, None) for path in (PREFIXES, ADDRESSES, VRFS, TAGS)
             for query in ('', '?start=0', '?id=3', '3/')]
    asked += [('GET', TAGS + rest, None) for rest in ('?slug=secret', f'{tag}/')]
    asked += [(method, f'{PREFIXES}3/available-{what}/', {'prefix_length': 30})
              for method in ('GET', 'POST') for what in ('ips', 'prefixes')]
    asked += [(method, path + '3/', {}) for method in ('PATCH', 'DELETE')
              for path in (PREFIXES, ADDRESSES)]
    for vrf in (None, 3, {'name': 'red'}):
        asked += [('POST', ADDRESSES, {'address': '10.0.0.1/8', 'vrf': vrf}),
                  ('POST', PREFIXES, {'prefix': '10.0.0.0/8', 'vrf': vrf}),
                  ('PATCH', PREFIXES + '1/', {'vrf': vrf})]
    asked.append(('PATCH', PREFIXES + '1/', {'tags': [tag]}))
    before = [team.client.request(*one, team.headers).body for one in asked]
    for vrf in (None, 3):
        made = editor.post(PREFIXES, {'prefix': '10.0.0.0/8', 'vrf': vrf, 'tags': ['Secret']})
        editor.post(f'{PREFIXES}{made["id"]}/available-ips/', [{'tags': [tag]}] * 2)
    for one, answer in zip(asked, before):
        check_equal(team.client.request(*one, team.headers).body, answer, f'{one} beside others')
    check_equal(column(team.all(VRFS)), ['blue'], 'the VRFs of the team')


@test()
def netbox_hands_out_no_address_twice_while_the_leader_dies(env):
    clients, rounds = 200, 3
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    box = Netbox(cluster.follower().http_port)
    # The prefix is too small for all requests, so some of them must fail.
    box.post(PREFIXES, {'prefix': '10.0.0.0/22'})
    together, answers = threading.Barrier(clients), {}

    def ask(number):
        together.wait()
        for name in (f'c{number}-{n}' for n in range(rounds)):
            body = [{'dns_name': name}] * 3 if number % 2 else {'dns_name': name}
            tries = []

            def answered():
                client = cluster.nodes[(number + len(tries)) % 3].client(root='/api')
                tries.append(client)
                answer = client.request('POST', PREFIXES + '1/available-ips/', body,
                                        {'Idempotency-Key': name})
                client.close()
                return answer.status not in (503, 504) and answer
            answers[name] = (wait_until(f'an answer for {name}', answered, 60), body, len(tries))
            if len(answers) >= clients // 4:
                leader.process.popen.kill()

    with concurrent.futures.ThreadPoolExecutor(clients) as pool:
        list(pool.map(ask, range(clients)))
    leader.kill()
    leader.start().wait_healthy()
    told = []
    for name, (answer, body, _) in answers.items():
        check(answer.status in (201, 409), f'{name}: {answer!r}')
        if answer.status == 201:
            made = answer.json() if isinstance(body, list) else [answer.json()]
            check_equal(len(made), 3 if isinstance(body, list) else 1, f'addresses of {name}')
            told += [(one['address'], name) for one in made]
    check(len(dict(told)) == len(told) >= 1020, f'{len(dict(told))} addresses of {len(told)}')
    for node in cluster.nodes:
        held = Netbox(node.http_port).all(ADDRESSES + '?limit=0')
        check_equal(sorted((one['address'], one['dns_name']) for one in held), sorted(told),
                    f'what node {node.id} has')
    statuses = collections.Counter(answer.status for answer, _, _ in answers.values())
    again = sum(tries > 1 for _, _, tries in answers.values())
    env.notes.append(f'{len(told)} addresses, {dict(statuses)}, {again} requests sent again')


@test()
def netbox_demo_data_is_read_as_it_was(env):
    of = collections.defaultdict(dict)
    with open(NETBOX, encoding='utf-8') as file:
        for record in json.load(file):
            of[record['model']][record['pk']] = record['fields']
    _, box = start(env)
    env.ipam('import', '--format', 'netbox', NETBOX)
    vrf_ids = {number: box.all(f'{VRFS}?name={vrf["name"]}')[0]['id']
               for number, vrf in of['ipam.vrf'].items()}
    aggregates = [ipaddress.ip_network(one['prefix']) for one in of['ipam.aggregate'].values()]

    def read(path, key, fields, *same):
        found, = box.all(f'{path}?{key}={fields[key]}&vrf_id={vrf_ids.get(fields["vrf"], "null")}')
        has(found, **{name: fields[name] for name in (key, 'description', 'comments', *same)})
        has(found['status'], value=fields['status'])
        return found
    for fields in of['ipam.prefix'].values():
        custom = {key: of[model].get(fields[key], {'name': f'#{fields[key]}'})['name']
                  for key, model in (('tenant', 'tenancy.tenant'), ('role', 'ipam.role'),
                                     ('site', 'dcim.site')) if fields[key]}
        if vlan := of['ipam.vlan'].get(fields['vlan']):
            custom.update(vlan=str(vlan['vid']), vlan_name=vlan['name'])
        # ipam imports aggregates as prefixes, so each enclosing aggregate adds one to the depth.
        around = sum(not fields['vrf'] and ipaddress.ip_network(fields['prefix']).subnet_of(one)
                     for one in aggregates)
        found = read(PREFIXES, 'prefix', fields, 'is_pool', 'mark_utilized')
        has(found, custom_fields=custom, children=fields['_children'],
            _depth=fields['_depth'] + around)
        for key in ('tenant', 'role', 'site'):
            check_equal(found[key] and found[key]['name'], custom.get(key), f'{key} of {found}')
        check_equal(found['vlan'] and (found['vlan']['vid'], found['vlan']['name']),
                    vlan and (vlan['vid'], vlan['name']), f'VLAN of {found}')
    for fields in of['ipam.ipaddress'].values():
        has(read(ADDRESSES, 'address', fields, 'dns_name', 'tenant', 'nat_inside'),
            role=fields['role'] or None, custom_fields=fields['custom_field_data'])
    env.notes.append(f'{len(of["ipam.prefix"])} prefixes, {len(of["ipam.ipaddress"])} addresses')
