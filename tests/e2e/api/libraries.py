"""Tests the HTTP behavior and conventions that libraries, browsers and shells expect."""
import collections
import gzip
import http.client
import json
import random
import socket

from api.sockets import Watcher
from harness import Client, check, check_equal, schema, test, wait_until
from harness.clusters import Cluster
from harness.servers import start_server

NETWORK = b'{"cidr":"10.0.0.0/24"}'


def says(answer, status, words):
    check(answer.status == status and words.encode() in answer.body, f'{words}: {answer!r}')


def events(port, query, headers=None):
    connection = http.client.HTTPConnection('127.0.0.1', port, timeout=30)
    connection.request('GET', '/api/v1/watch' + query, headers=headers or {})
    answer = connection.getresponse()
    check_equal(answer.status, 200, f'GET /watch{query}')
    return (json.loads(line[6:]) for line in answer if line.startswith(b'data: '))


@test()
def libraries_are_understood_or_told_why_not(env):
    _, client = start_server(env)
    made = client.post('/networks', '\ufeff{"cidr":"10.0.0.0/24","description":"Büro"}'.encode())
    for word, has_stats in (('True', True), ('1', True), ('FALSE', False), ('0', False)):
        check_equal('stats' in client.get(f'/networks?stats={word}').json()[0], has_stats, word)
    for path in ('//api/v1/networks/net-1', '/api/v1//networks/net-1', '/api/v1/networks/net-1/'):
        check_equal(Client(client.port, root='').get(path).body, made.body, path)
    for encoding, words in (('utf-8', b'"net-1"'), ('latin-1', b'percent-encode')):
        with socket.create_connection(('127.0.0.1', client.port)) as raw:
            raw.sendall('GET /api/v1/search?q=Büro HTTP/1.1\r\nHost: localhost\r\n'
                        'Connection: close\r\n\r\n'.encode(encoding))
            check(words in raw.makefile('rb').read(), f'a query in {encoding}')
    for form in ('W/"{}"', '"{}-gzip"'):
        tag = {'If-Match': form.format(client.get('/networks/net-1').json()['revision'])}
        check_equal([client.request('PATCH', '/networks/net-1', {'comments': form}, tag).status
                     for _ in range(2)], [200, 412], f'{tag} twice')
    for body, words in ((NETWORK.decode().encode('utf-16'), 'UTF-16'), (b'{"a":"\xfc"}', 'UTF-8'),
                        (NETWORK.decode().encode('utf-16-le'), 'UTF-16'),
                        (b"'{cidr:10.0.0.0/24}'", 'cmd.exe'), (b'{cidr:10.0.0.0/24}', 'quotes')):
        says(client.request('POST', '/networks', body), 400, words)
    for path, body, headers in (('/networks', b'x', {'Content-Encoding': 'br'}),
                                ('/import', gzip.compress(NETWORK), {})):
        answer = client.request('POST', path, body, headers)
        says(answer, 415, 'uncompressed')
        check_equal(answer.headers['accept-encoding'], 'identity', 'what is taken')
    says(client.request('POST', '/vrfs', {'name': 'a'}, {'Content-Encoding': 'UTF-8'}), 201, '"a"')
    for kind, body in (('csv', b'cidr,description10.1.0.0/24,a'), ('prefixes', b'# a10.1.0.0/24'),
                       ('prefixes', b'10.1.0.0/2410.2.0.0/24')):
        says(client.request('POST', f'/import?format={kind}', body), 400, '--data-binary')
    says(client.request('POST', '/import?format=prefixes', b'10.1.0.0/24'), 200, '"created":1')


def pages(client, path):
    while path:
        answer = client.get(path)
        yield answer
        path = answer.headers.get('link', '').partition('>')[0].removeprefix('</api/v1')


def filters_may_be_repeated(client):
    def numbers(path):
        return [int(one['id'].split('-')[1]) for page in pages(client, path) for one in page.json()]
    for path, name, one, other in (
            ('networks', 'vrf', 'blue', 'vrf-3'), ('networks', 'family', '4', '6'),
            ('networks', 'cidr', '10.0.0.0/16', '2001:db8::/64'), ('networks', 'q', 'db8', '/16'),
            ('networks', 'within', '10.0.0.0/24', '10.0.0.0/8'),
            ('networks', 'contains', '10.0.9.1', '10.0.0.1'),
            ('networks', 'status', 'reserved', 'active'), ('allocations', 'hostname', 'h1', 'H2'),
            ('allocations', 'network_id', 'net-2', 'net-4'), ('allocations', 'owner', 'o1', 'o4'),
            ('allocations', 'ip', '10.0.0.1', '2001:db8::1'), ('allocations', 'q', 'h1', 'o2'),
            ('allocations', 'status', 'released', 'allocated'),
            ('allocations', 'within', '10.0.0.0/24', '::/0'), ('audit', 'actor', 'x', 'system'),
            ('audit', 'resource', 'net-1', 'alloc-2'),
            ('audit', 'action', 'vrf_created', 'ip_released')):
        first, second, both = (numbers(f'/{path}?limit=700&{name}={value}')
                               for value in (one, other, f'{one}&{name}={other}'))
        check(both != first and sorted(both) == sorted({*first, *second}), f'{path} by {name}')
    for path in ('networks', 'allocations'):
        check_equal(numbers(f'/{path}?tag=all&tag=t2'), [2], f'{path} with both tags')
    says(client.request('GET', '/networks?limit=1&limit=2'), 400, 'twice')


def lists_are_counted(client):
    for path in ('/vrfs?', '/networks?family=4&', '/networks?parent=none&', '/networks?at=6&',
                 '/networks/net-1/children?', '/allocations?', '/allocations?all=true&sort=-id&',
                 '/allocations?network_id=net-1&', '/allocations?q=none&'):
        whole = client.get(path + 'count=true')
        total = len(whole.json())
        check_equal(whole.headers['x-total-count'], str(total), f'count of {path}')
        for page in pages(client, f'{path}count=true&limit={total // 3 + 1}'):
            check_equal(page.headers['x-total-count'], str(total), f'count of a page of {path}')
            client.post('/allocations', {'network_id': 'net-1'})
    large = client.get('/allocations?count=true&limit=1200')  # streamed
    check_equal(int(large.headers['x-total-count']), len(client.get('/allocations').json()), 'all')
    check('x-total-count' not in client.get('/vrfs?count=false').headers, 'counted unasked')
    client.get('/allocations?network_id=net-9&count=true', 404)


@test()
def libraries_find_their_conventions(env):
    _, client = start_server(env, '--auth', 'off')
    made = [client.post('/vrfs', {'name': name}) for name in ('blue', 'red')]
    for number, (cidr, vrf) in enumerate((('10.0.0.0/16', None), ('10.0.0.0/24', None),
                                          ('10.0.0.0/24', 'blue'), ('2001:db8::/64', 'red')), 1):
        tags = ['all', f't{number}']
        made += [client.post('/networks', {'cidr': cidr, 'vrf': vrf, 'tags': tags}),
                 client.post('/allocations', {'network_id': f'net-{number}', 'tags': tags,
                                              'hostname': f'h{number}', 'owner': f'o{number}'})]
    made.append(client.post('/networks/net-1/reservations', {'start': '10.0.200.1'}))
    for answer in made:
        check_equal(f'"{answer.json()["revision"]}"', answer.headers['etag'], 'revision')
    for _ in range(2):
        client.post('/allocations', {'network_id': 'net-1', 'count': 600, 'contiguous': False,
                                     'description': 'd' * 200})
    client.post('/allocations/alloc-3/release', None, 204)
    client.expect(200, 'PATCH', '/networks/net-3', {'status': 'reserved'})
    filters_may_be_repeated(client)
    lists_are_counted(client)
    for name, status, words in (
            ('10.0.0.0%2F16', 200, '"id":"net-1"'), ('2001:db8::/64', 200, '"id":"net-4"'),
            ('10.0.0.0%2F24', 400, '2 VRFs'), ('10.0.0.0%2F24?vrf=blue', 200, '"id":"net-3"'),
            (f'10.0.0.0%2F24?at={made[4].json()["revision"]}', 200, '"id":"net-2"'),
            ('10.0.0.0%2F25', 404, 'NETWORK_NOT_FOUND'), ('10.0.0.1%2F24', 400, 'host bits'),
            ('10.0.0.0%2F16/stats', 200, '"network_id":"net-1"')):
        says(client.request('GET', '/networks/' + name), status, words)
    for number, (sent, prefix) in enumerate((('/ipam/', '/ipam'), ('//a.example', ''), ('/>', ''))):
        proxy = {'X-Forwarded-Prefix': sent}
        links = (client.request('POST', '/vrfs', {'name': f'v{number}'}, proxy).headers['location'],
                 client.request('GET', '/vrfs?limit=1', None, proxy).headers['link'][1:],
                 client.request('GET', '/openapi.json', None, proxy).json()['servers'][0]['url'])
        check(all(link.startswith(prefix + '/api/v1') for link in links), f'{sent}: {links}')
    document = client.get('/openapi.json').json()
    operations = [one for path in document['paths'].values() for one in path.values()]
    check_equal({tuple(one['tags']) for one in operations},
                {(tag['name'],) for tag in document['tags']}, 'tags')
    check(not any('example' in it for one in operations for it in one['parameters']), 'examples')


@test()
def libraries_of_a_team_count_and_find_only_its_own(env):
    _, client = start_server(env, '--auth', 'required')
    env.ipam('vrf', 'add', 'blue')
    for cidr, vrf in (('10.0.0.0/24', 'default'), ('10.0.0.0/24', 'blue'), ('::/64', 'default')):
        env.ipam('network', 'add', cidr, '--vrf', vrf)
    token = env.ipam('token', 'create', 't', '--role', 'viewer', '--vrf', 'blue', '--output=json')
    team = {'Authorization': 'Bearer ' + json.loads(token.stdout)['secret']}
    says(client.request('GET', '/networks/10.0.0.0/24', None, team), 200, '"net-2"')
    for path in ('/vrfs?count=1', '/networks?count=1'):
        check_equal(client.request('GET', path, None, team).headers['x-total-count'], '1', path)
    for path in ('/networks/::/64', '/networks/::/64?vrf=default', '/networks?vrf=blue&vrf=default',
                 '/allocations?network_id=net-2&network_id=net-1&count=1'):
        says(client.request('GET', path, None, team), 404, 'not found')


def change_the_tree(client, choice, networks):
    length = choice.randint(20, 24)
    cidr = f'10.0.{choice.randrange(16) >> (24 - length) << (24 - length)}.0/{length}'
    one = '/networks/' + choice.choice([*networks, 'net-1'])
    vrf = choice.choice(('default', 'vrf-2'))
    client.request(*choice.choice((
        ('POST', '/networks', {'cidr': cidr}), ('POST', '/networks', {'cidr': cidr, 'vrf': vrf}),
        ('POST', '/networks', {'cidr': cidr, 'dry_run': True}), ('DELETE', one), ('DELETE', one),
        ('PATCH', one, {'cidr': cidr}), ('PATCH', one, {'vrf': vrf}),
        ('PATCH', one, {'description': cidr}), ('PATCH', '/vrfs/vrf-2', {'name': str(length)}),
        ('POST', one + '/split', {'prefix_length': 22}))))


@test()
def libraries_that_cache_networks_have_nothing_old(env):
    server, client = start_server(env)
    client.post('/vrfs', {'name': 'blue'})
    choice, statuses = random.Random(env.seed), collections.Counter()
    # Maps each (network, ETag) pair to the response bodies that were received with it.
    seen = collections.defaultdict(set)
    networks = []
    for step in range(300):
        change_the_tree(client, choice, networks)
        if step == 150:
            server.stop()
            server, client = start_server(env)
        networks = [one['id'] for one in client.get('/networks').json()]
        for one in networks:
            now = client.get(f'/networks/{one}')
            tag = now.headers['etag']
            for _ in range(2):
                seen[one, tag].add(now.body)
                answer = client.request('GET', f'/networks/{one}', None, {'If-None-Match': tag})
                statuses[answer.status] += 1
                if answer.status == 304:
                    break
                tag = answer.headers['etag']
            check_equal((answer.status, seen[one, tag]), (304, {now.body}), f'{one} as {tag}')
    check(statuses[304] > statuses[200] > 0, f'{statuses}')
    made = client.post('/networks', {'cidr': '10.9.0.0/16'})
    path = '/networks/' + made.json()['id']
    for cidr, status in (('10.8.0.0/24', 304), ('10.9.0.0/24', 200)):
        client.post('/networks', {'cidr': cidr})
        answer = client.request('GET', path, None, {'If-None-Match': made.headers['etag']})
        check_equal(answer.status, status, f'after {cidr} was made')
    says(client.request('DELETE', path, None, {'If-Match': answer.headers['etag']}), 204, '')


@test()
def libraries_in_pages_of_named_origins_are_let_in(env):
    named, other = 'https://portal.example', 'https://portal.example.org'
    for auth, statuses in (('required', (401, 401)), ('off', (403, 201))):
        server, client = start_server(env, '--auth', auth, '--cors-origins', named + ':443/')
        for origin, status in zip((other, named), statuses):
            asked = client.request('OPTIONS', '/networks', None,
                                   {'Origin': origin, 'Access-Control-Request-Method': 'POST'})
            sent = client.request('POST', '/networks', NETWORK, {'Origin': origin})
            check_equal((asked.status, sent.status), (204, status), f'{origin}, --auth {auth}')
            for headers in (asked.headers, sent.headers):
                check_equal((headers.get('access-control-allow-origin'), headers['vary']),
                            (named if origin == named else None, 'Origin'), origin)
                check('access-control-allow-credentials' not in headers, 'cookies are allowed')
        check('Authorization' in asked.headers['access-control-allow-headers'], asked.headers)
        server.stop()
    for wrong in ('*', 'portal.example', 'https://*.example', 'https://a.example/path'):
        env.ipam('server', '--cors-origins', wrong, expect=2)


@test()
def libraries_watch_on_after_a_restart(env):
    server, client = start_server(env)
    stream, touched = events(client.port, ''), events(client.port, '?view=touched')
    client.post('/vrfs', {'name': 'blue'})
    client.post('/networks', {'cidr': '10.0.0.0/24', 'gateway': '10.0.0.1', 'pool': True,
                              'strategy': 'last', 'comments': 'c', 'metadata': {'a': 'b'},
                              'quarantine_seconds': 1, 'threshold_percent': 1})
    client.post('/networks/net-1/reservations', {'start': '10.0.0.9'})
    last = client.post('/allocations', {'network_id': 'net-1', 'count': 9}).json()['revision']
    document = client.get('/openapi.json').json()
    for shape, source in [('Event', stream)] * 4 + [('TouchedEvent', touched)]:
        check_equal(schema.complaint(document, {'$ref': shape}, next(source)), '', shape)
    # This failed write creates a revision that has no event.
    client.post('/networks', NETWORK, 409)
    server.stop()
    server, client = start_server(env)
    made = client.post('/vrfs', {'name': 'red'}).json()
    for query, headers in (('?since=1', {'Last-Event-ID': last}), (f'?last_event_id={last}', {}),
                           (f'?since=1&lastEventId={last}', {}),
                           (f'?since={last}&lastEventId=', {})):
        check_equal(next(events(client.port, query, headers))['revision'], made['revision'], query)
    client.get(f'/watch?since={last - 1}', 410)


@test()
def libraries_watch_on_at_a_leader_that_was_restarted(env):
    cluster = Cluster(env).form().start()
    for number in range(4):
        node = cluster.leader()
        watcher = Watcher(node)

        def sees(name):
            revision = node.post('/vrfs', {'name': f'{name}-{number}'}).json()['revision']
            wait_until('the event has come', lambda: revision in watcher.revisions())
        sees('before')
        node.post('/vrfs', {'name': 'default'}, 409)
        (node.kill if number == 0 else node.process.stop)()
        watcher.wait_end()
        node.start()
        cluster.wait_healthy()
        watcher.go_on(node)
        sees('after')
        check('leader_elected' in str(watcher.seen), f'no election in {watcher.seen}')
