"""Tests that the API says where a change lies, how much it changed, and whether it is undone."""
from api.team_clients import admin_and_red_team, all_pages
from harness import check_equal, test
from harness.servers import start_server


def revision_of(response):
    return int(response.headers['x-ipam-undo-revision'])


def undo(client, revision):
    return revision_of(client.post(f'/revisions/{revision}/undo', {}, 200))


@test()
def the_history_of_a_vrf_keeps_the_changes_that_have_no_vrf(env):
    admin, red = admin_and_red_team(env)
    start = admin.get('/history?limit=1').json()[0]['revision']
    admin.post('/vrfs', {'name': 'other'})
    for vrf in ('red', 'other'):
        network = admin.post('/networks', {'cidr': '10.7.0.0/24', 'vrf': vrf}).json()['id']
        admin.post('/labels', {'kind': 'site', 'name': f'after-{vrf}'})
        undo(admin, revision_of(admin.request('DELETE', f'/networks/{network}')))

    def changes(client, query):
        return [(one['action'], one.get('vrf')) for one in all_pages(client, f'/history?{query}')
                if one['revision'] > start]

    own = [(f'network_{verb}', 'red') for verb in ('created', 'deleted', 'created')]
    label = ('label_created', None)
    for limit in (1, 2, 100):
        check_equal(changes(admin, f'vrf=red&shared=true&limit={limit}'),
                    [label, ('write_undone', None), *own[:2], label, own[2]], f'limit {limit}')
    check_equal(changes(admin, 'vrf=red'), own, 'without shared')
    check_equal(changes(red, 'vrf=red&shared=true'), own, 'for the team')
    for query in ('shared=true', 'vrf=red&shared=true&order=oldest'):
        check_equal(admin.request('GET', f'/history?{query}').status, 400, query)


@test()
def a_write_is_undone_until_its_undo_is_undone(env):
    admin, red = admin_and_red_team(env)
    writes = [revision_of(red.post('/allocations', {'network_id': 'net-1'}))]
    for expected in ([0], [1], [0, 2]):
        writes.append(undo(red, writes[-1]))
        for client in (admin, red):
            undone = [one['revision'] for one in all_pages(client, '/history?group=write&limit=2')
                      if one.get('undone')]
            check_equal(sorted(undone), [writes[i] for i in expected], 'the undone writes')


@test()
def an_undo_that_would_change_nothing_is_refused(env):
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.1.0.0/24', 'metadata': {'site': 'Leeds'}})
    edit = revision_of(client.request('PATCH', '/labels/label-1', {'slug': 'leeds'}))
    undo(client, edit)
    label = client.get('/labels/label-1').json()
    for body in ({'dry_run': True}, {}):
        refusal = client.post(f'/revisions/{edit}/undo', body, 409).json()
        check_equal(refusal['reason'], 'UNDO_CONFLICT', 'the reason')
    check_equal(client.get('/labels/label-1').json(), label, 'the label')


@test()
def a_bulk_change_counts_the_objects_that_it_changed(env):
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.1.0.0/20'})
    client.post('/allocations', {'network_id': 'net-1', 'tags': ['a']})
    for _ in range(2):
        client.post('/allocations', {'network_id': 'net-1', 'count': 600, 'contiguous': False})
    client.post('/networks/net-1/reservations', {'start': '10.1.15.1'})
    client.post('/vlans', {'vid': 7})

    def counts(body, key):
        report = client.request('POST', '/bulk', body, {'Idempotency-Key': key}).json()
        return report['count'], report.get('changed')

    hosts = {'where': {'network_id': 'net-1'}}
    tagging = {'op': 'allocation.update', 'add_tags': ['a'], **hosts}
    check_equal(counts({**tagging, 'dry_run': True}, 'dry'), (1201, None), 'the dry run')
    for key, changed in (('first', 1200), ('first', 1200), ('second', 0)):
        check_equal(counts(tagging, key), (1201, changed), key)
    for kind, name in (('network', 'net-1'), ('reservation', 'res-1'), ('vlan', 'vlan-1')):
        for changed in (1, 0):
            body = {'op': f'{kind}.update', 'ids': [name], 'add_tags': ['a']}
            check_equal(counts(body, f'{kind}{changed}'), (1, changed), kind)
    for count in (1201, 0):
        check_equal(counts({'op': 'allocation.release', **hosts}, f'r{count}'), (count, count),
                    'the release')
