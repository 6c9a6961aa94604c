"""Tests that a host's history follows it through moves and undos, and says what has expired."""
import json
import random
import re
import types

from api.team_clients import Team, admin_and_red_team
from harness import Client, check, check_equal, check_has, free_port, test, wait_until
from harness.clocks import HOUR, set_clock
from harness.commands import hints_in, ipam_json, ipam_line


def history_of_host(client, allocation, more=''):
    """Reads short pages, so that a host's allocations are spread over several."""
    items, cursor = [], ''
    while True:
        response = client.get(f'/history?resource={allocation}&host=true&limit=4{more}{cursor}')
        items += response.json()
        link = re.search(r'cursor=[\w-]+', response.headers.get('link', ''))
        if not link or not response.json():
            return items
        cursor = '&' + link[0]


def move(client, ids, network):
    return client.post('/bulk', {'op': 'allocation.move', 'ids': ids, 'network_id': network}, 200)


def change_at_random(rng, user, hosts, undoable):
    """Returns the response and the names of the hosts that the write was about."""
    name = rng.choice(sorted(hosts))
    action = rng.choice(('edit', 'move', 'move', 'release', 'undo', 'undo'))
    if action == 'undo' and undoable:
        revision, names = rng.choice(undoable[-4:])
        return user.request('POST', f'/revisions/{revision}/undo', {}), names
    active = {one['hostname']: one['id'] for one in user.get('/allocations').json()}
    if name not in active:
        return None, []
    if action == 'move':
        names = sorted({name, rng.choice(sorted(active))})
        return user.request('POST', '/bulk', {
            'op': 'allocation.move', 'ids': [active[one] for one in names],
            'network_id': rng.choice(('net-1', 'net-2', 'net-3'))}), names
    path = f'/allocations/{active[name]}'
    if action == 'release':
        return user.request('POST', path + '/release'), [name]
    return user.request('PATCH', path, {'description': str(rng.random())}), [name]


@test()
def a_host_keeps_its_history_through_moves_and_undos(env):
    rng = random.Random(env.seed)
    admin, _ = admin_and_red_team(env)
    admin.post('/networks', {'cidr': '10.2.0.0/24', 'threshold_percent': 1})
    users = {name: Team(admin.port, admin.post('/tokens', {'name': name, 'role': 'editor'})
                        .json()['secret']) for name in ('alice', 'bob')}
    hosts, expected, undoable = {}, {}, []
    for name in ('web', 'db.example.org', 'alloc-1', 'printer'):
        made = admin.post('/allocations', {'network_id': 'net-3', 'hostname': name}).json()
        hosts[name], expected[name] = made['id'], {made['revision']: 'root'}
    for _ in range(120):
        who = rng.choice(sorted(users))
        response, names = change_at_random(rng, users[who], hosts, undoable)
        if response is None or 'x-ipam-undo-revision' not in response.headers:
            continue
        revision = int(response.headers['x-ipam-undo-revision'])
        changed = {item['after']['hostname']
                   for item in admin.get(f'/history?revision={revision}&objects=true').json()
                   if item.get('kind') == 'allocation'}
        check(changed <= set(names), f'revision {revision} changed {changed}')
        undoable.append((revision, names))
        for name in changed:
            expected[name][revision] = who
    check(len(undoable) > 20, f'only {len(undoable)} writes succeeded')

    env.variables['IPAM_TOKEN'] = admin.secret
    server = ('--server', f'http://127.0.0.1:{admin.port}')
    for name, first in hosts.items():
        own = admin.get(f'/allocations?all=true&hostname={name}').json()
        ids = {one['id'] for one in own}
        items = history_of_host(admin, first)
        check_equal({one['revision']: one['user'] for one in items}, expected[name], name)
        check_equal({one['resource'] for one in items}, ids, f'the allocations of {name}')
        check_equal(history_of_host(admin, own[-1]['id']), items, 'from the newest allocation')
        check_equal([one['event_id'] for one in history_of_host(admin, first, '&order=oldest')],
                    [one['event_id'] for one in reversed(items)], 'oldest first')
        check_equal({(one['predecessor']['resource'], one['resource'])
                     for one in items if one['action'] == 'ip_allocated' and 'predecessor' in one},
                    {(one['resource'], one['successor']['resource'])
                     for one in items if 'successor' in one}, 'the links from both ends')
        check_equal(ipam_json(env, 'history', first, '--whole-host', '--limit', '1000', *server),
                    items, f'the whole host of {first}')
        if name != 'alloc-1' and sum(one['status'] == 'allocated' for one in own) < 2:
            check_equal(ipam_json(env, 'history', name, '--limit', '1000', *server), items, name)
    check_equal({one['resource'] for one in ipam_json(env, 'history', 'alloc-1', *server)},
                {'alloc-1'}, 'an ID wins over a hostname')


@test()
def a_name_imitates_no_move_and_an_ambiguous_hostname_is_refused(env):
    ipam_line(env, 'network add 10.0.0.0/24')
    for name in ('web', 'web', '"(moved to alloc-1)"', '"x/1 (moved to alloc-1)"'):
        ipam_line(env, f'allocate net-1 --hostname {name}')
    for ip in ('10.0.0.3', '10.0.0.4'):
        ipam_line(env, f'release {ip}')
    check(not any('successor' in one for one in ipam_json(env, 'history')), 'a name made a link')
    check_has(ipam_line(env, 'history web', expect=1).stderr, '10.0.0.1 (alloc-1), 10.0.0.2')
    for ip, resource in (('10.0.0.2', 'alloc-1'), ('10.0.0.1', 'alloc-2')):
        ipam_line(env, f'release {ip}')
        check_equal(ipam_json(env, 'history', 'WEB')[0]['resource'], resource, 'the host')


@test()
def the_history_of_a_host_shows_nothing_of_other_vrfs(env):
    admin, red = admin_and_red_team(env)
    admin.post('/allocations', {'network_id': 'net-1', 'hostname': 'web'})
    for allocation, network in (('alloc-1', 'net-2'), ('alloc-2', 'net-1')):
        revision = move(admin, [allocation], network).headers['x-ipam-undo-revision']
    items = history_of_host(red, 'alloc-3')
    check_equal([one['resource'] for one in items], ['alloc-3', 'alloc-1', 'alloc-1'], 'resources')
    check(not re.search(r'alloc-2|10\.1\.0\.', json.dumps(items)), items)
    check_equal(history_of_host(red, 'alloc-2'), [], 'the history of a hidden allocation')
    [write] = admin.get(f'/history?group=write&revision={revision}').json()
    check_equal((write['moves'], write['predecessor']),
                (1, {'resource': 'alloc-2', 'name': '10.1.0.1', 'cause': 'move'}), 'the move')


@test()
def a_filtered_history_says_that_older_changes_have_expired(env):
    for line in ('network add 10.1.0.0/24', 'allocate net-1', 'release 10.1.0.1'):
        ipam_line(env, line + ' --db old')
    node, client = types.SimpleNamespace(env=env, id='old'), Client(free_port())
    set_clock(node, 72 * HOUR)
    env.start('server', ['./ipam', 'server', '--host', '127.0.0.1', '--port', str(client.port),
                         '--db', 'old', '--history-retention', '1'], env=node.variables)
    wait_until('a write has moved the clock', lambda: client.request(
        'POST', '/vrfs', {'name': 'later'}).status == 201)
    wait_until('the history has expired',
               lambda: client.request('GET', '/allocations/alloc-1').status == 404, 90)
    server = f' --server http://127.0.0.1:{client.port}'
    warning = ipam_line(env, 'history 10.1.0.1' + server).stderr
    check_has(warning, 'has expired')
    check_has(ipam_line(env, hints_in(warning, 'history')[0][len('ipam '):]).stdout, 'ip_released')
    client.post('/networks', {'cidr': '10.2.0.0/24'})
    since = client.get('/networks/net-2').json()['created_at']
    for subject in ('', 'alloc-1', 'net-2', f'10.1.0.1 --since {since}'):
        check_equal(ipam_line(env, f'history {subject}{server}').stderr, '', f'about {subject}')
    shared = client.get('/history?vrf=default&shared=true&action=ip_released,vrf_created')
    check_equal(([one['action'] for one in shared.json()], shared.headers.get('warning')),
                (['ip_released'], None), 'the changes that are not of other VRFs')
