"""Tests that a host stays one host through moves, undos and imports."""
import csv
import io
import random

from api.team_clients import admin_and_red_team
from harness import check, check_equal, check_has, test
from harness.commands import hints_in, ipam_json, ipam_line
from harness.demo import start_demo
from harness.hosts import addresses_of, revision_of, serve, undo, vacated_in
from harness.servers import start_server


def with_two_networks(env):
    client = serve(env)
    for number in 1, 2:
        client.post('/networks', {'cidr': f'10.{number}.0.0/24', 'gateway': f'10.{number}.0.1'})
    return client


def import_csv(client, text, query, expect=200):
    response = client.request('POST', '/import?format=csv&' + query, text.encode(),
                              {'Content-Type': 'text/csv'})
    check_equal(response.status, expect, response.body.decode())
    return response.json()


def edited(export, **cells):
    rows = list(csv.DictReader(io.StringIO(export)))
    for row in rows:
        if row['hostname']:
            row.update(cells)
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]))
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue()


@test()
def a_moved_host_keeps_its_identity_and_its_date_through_a_restart(env):
    process, client = start_server(env)
    client.post('/networks', {'cidr': '10.1.0.0/24'})
    first = client.post('/allocations', {'network_id': 'net-1', 'hostname': 'web'}).json()
    check('host_id' not in first and 'updated_at' not in first, first)
    move = {'op': 'allocation.move', 'where': {'hostname': 'web'}, 'network_id': 'net-1'}
    client.post('/bulk', move, 200)
    undo(client, revision_of(client.post('/bulk', move, 200)))
    process.stop()
    client = start_server(env)[1]
    [host] = client.get('/allocations').json()
    check_equal((host['id'], host['host_id'], host['first_allocated_at']),
                ('alloc-4', first['id'], first['allocated_at']), 'the restored host')
    released = revision_of(client.post(f'/allocations/{host["id"]}/release', {}, 204))
    undo(client, released)
    client.post('/bulk', move, 200)
    check_has(undo(client, released, 409).body.decode(), 'web has moved to 10.1.0.')


@test()
def a_forecast_survives_a_split_an_undone_deletion_and_a_restart(env):
    client = start_demo(env)[1]
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{client.port}'
    cidr = '10.20.40.0/25'

    def forecast():
        [network] = client.get(f'/networks?cidr={cidr}').json()
        usage = client.get(f'/networks/{network["id"]}/usage').json()
        return network['id'], usage['growth_per_day']

    network, before = forecast()
    check(before, 'the demo has no forecast')
    client.expect(200, 'PATCH', f'/networks/{network}', {'cidr': '10.20.40.0/24'})
    ipam_line(env, f'network split {network} --prefix-length 25')
    network, after = forecast()
    check_equal(after, before, 'the forecast after the split')
    undo(client, revision_of(client.delete(f'/networks/{network}?allocations=to_parent')))
    check_equal(forecast()[1], before, 'the forecast after the undone deletion')
    ipam_line(env, 'backup demo.backup')
    del env.variables['IPAM_SERVER']
    ipam_line(env, 'restore demo.backup')
    client = start_server(env)[1]
    check_equal(forecast()[1], before, 'the forecast after a start')


@test()
def the_undo_of_an_earlier_write_names_only_a_readable_new_address(env):
    admin, red = admin_and_red_team(env)
    red.post('/allocations', {'network_id': 'net-1', 'hostname': 'web'})
    edit = revision_of(red.expect(200, 'PATCH', '/allocations/alloc-1', {'description': 'a'}))
    released = revision_of(red.post('/allocations/alloc-1/release', {}, 204))
    undo(red, released)
    admin.post('/bulk', {'op': 'allocation.move', 'ids': ['alloc-2'], 'network_id': 'net-2'}, 200)
    for revision in edit, released:
        check_has(undo(admin, revision, 409).body.decode(),
                  'web has moved to 10.1.0.1; undo that move')
        check('10.1.0' not in undo(red, revision, 409).body.decode(), 'another VRF is named')
    check_equal(addresses_of(admin, 'web'), ['10.1.0.1'], 'the addresses of the host')


@test()
def an_undone_move_vacates_the_address_that_the_hosts_leave(env):
    client = with_two_networks(env)
    for number in 5, 6, 9:
        client.post('/allocations', {'network_id': 'net-1', 'ip': f'10.1.0.{number}'})
    line = 'move 10.1.0.0/24 --to 10.2.0.0/24 --keep-offset --yes'
    back = undo(client, ipam_json(env, *line.split())['revision'])
    check_equal(vacated_in(client, 'net-1'), [], 'the marks under the restored hosts')
    check_equal(vacated_in(client, 'net-2'), ['10.2.0.5-10.2.0.6 move', '10.2.0.9 move'], 'marks')
    undo(client, revision_of(undo(client, revision_of(back))))
    [command] = hints_in(ipam_line(env, line, expect=1).stderr, 'observation forget')
    ipam_line(env, command.removeprefix('ipam '))
    check_equal(ipam_json(env, *line.split())['count'], 3, 'the hosts that move again')


@test()
def the_refusal_of_a_repeated_move_names_the_quarantine_too(env):
    client = with_two_networks(env)
    ipam_line(env, 'network edit net-2 --quarantine 1d')
    client.post('/allocations', {'network_id': 'net-1'})
    line = 'move 10.1.0.0/24 --to 10.2.0.0/24 --keep-offset --yes'
    back = undo(client, ipam_json(env, *line.split())['revision'])
    check_has(ipam_line(env, line, expect=1).stderr, 'wait for the end of a quarantine')
    undo(client, revision_of(back))


@test()
def an_exported_row_follows_its_moved_host(env):
    client = with_two_networks(env)
    client.post('/allocations', {'network_id': 'net-1', 'hostname': 'web', 'owner': 'ann'})
    export = client.get('/export?format=csv').body.decode()
    ipam_line(env, 'move 10.1.0.2 --to 10.2.0.9')
    ipam_line(env, 'allocation edit 10.2.0.9 --owner bob')
    changed = edited(export, description='shop')
    check_equal(import_csv(client, export, 'on_conflict=update')['warnings'], [], 'no edit')
    check_equal(import_csv(client, changed, 'on_conflict=skip')['created'], 0, 'skip')
    import_csv(client, changed, 'on_conflict=fail', 409)
    preview = import_csv(client, changed, 'on_conflict=update&dry_run=true')
    check_equal([one['fields'] for one in preview['changes'] if one['action'] != 'keep'],
                [{'description': ['', 'shop']}], 'the preview')
    report = import_csv(client, changed, 'on_conflict=update')
    check_has(report['warnings'][0]['detail'], 'the row stands for 10.2.0.9')
    check_equal([(one['ip'], one['description'], one['owner'])
                 for one in client.get('/allocations').json()],
                [('10.2.0.9', 'shop', 'bob')], 'the hosts')


@test()
def a_corrected_row_moves_its_host_and_no_namesake(env):
    client = with_two_networks(env)
    client.post('/vrfs', {'name': 'lab'})
    client.post('/networks', {'cidr': '10.1.0.0/24', 'vrf': 'lab'})
    for network, ip, name, more in (
            ('net-1', 5, 'web', {'description': 'kept'}), ('net-1', 6, 'db', {}),
            ('net-1', 7, 'printer', {'metadata': {'site': 'Leeds'}}),
            ('net-1', 8, 'camera', {'mac': '02:00:00:00:00:01'}), ('net-3', 9, 'router', {})):
        client.post('/allocations',
                    {'network_id': network, 'ip': f'10.1.0.{ip}', 'hostname': name, **more})
    with open(env.path('hosts.csv'), 'w', encoding='utf-8') as file:
        file.write('ip,hostname,owner,site,mac\n10.2.0.15,WEB,ann,,\n10.1.0.6,db,,,\n'
                   '10.1.0.17,printer,,York,\n10.1.0.18,camera,,,02:00:00:00:00:02\n'
                   '10.1.0.19,router,,,\n')
    line = 'import hosts.csv --on-conflict update'
    plain = ipam_json(env, *line.split(), '--dry-run', '--strict')
    check_equal([one['earlier_host']['ip'] for one in plain['warnings']
                 if '--move-hosts' in one['detail']], ['10.1.0.5'], 'the advice')
    check_equal(plain['created'], 4, 'the rows without the option')
    moved = ipam_json(env, *line.split(), '--move-hosts')
    check_equal((moved['created'], moved['updated']), (3, 1), 'the rows with the option')
    host = client.get('/addresses/10.2.0.15').json()['allocation']
    check_equal((host['host_id'], host['description'], host['owner']), ('alloc-1', 'kept', 'ann'),
                'the moved host')
    check_equal(vacated_in(client, 'net-1'), ['10.1.0.5 move'], 'the old address')
    for name in 'printer', 'camera', 'router':
        check_equal(len(addresses_of(client, name)), 2, name)
    undo(client, host['revision'])
    check_equal(addresses_of(client, 'web'), ['10.1.0.5'], 'after the undo')

    client.post('/networks/net-1/reservations', {'start': '10.1.0.30', 'end': '10.1.0.39'})
    refused = import_csv(client, 'ip,hostname\n10.1.0.30,db\n', 'move_hosts=true', 409)
    check_equal(refused['reason'], 'ADDRESS_RESERVED', 'a move into a reservation')


@test()
def old_exports_and_repeated_undos_never_double_a_host(env):
    rng = random.Random(env.seed)
    client = with_two_networks(env)
    firsts = {name: client.post('/allocations', {'network_id': 'net-1', 'hostname': name})
              .json()['id'] for name in ('web', 'db', 'mail')}
    exports, revisions = [], []
    for step in range(150):
        active = client.get('/allocations').json()
        check_equal(sorted(one.get('host_id', one['id']) for one in active),
                    sorted(firsts[name] for name in {one['hostname'] for one in active}),
                    f'the hosts before step {step}')
        action = rng.choice(('move', 'release', 'undo', 'undo', 'export', 'import'))
        response = None
        if action == 'undo' and revisions:
            response = client.request('POST', f'/revisions/{rng.choice(revisions[-6:])}/undo', {})
        elif action == 'import' and exports:
            text = edited(rng.choice(exports), description=f'step {step}')
            import_csv(client, text, 'on_conflict=' + rng.choice(('skip', 'update')))
        elif action == 'export' and active:
            exports.append(client.get('/export?format=csv').body.decode())
        elif action in ('move', 'release') and active:
            target = {'network_id': rng.choice(('net-1', 'net-2'))} if action == 'move' else {}
            response = client.post('/bulk', {'op': 'allocation.' + action, **target,
                                             'ids': [rng.choice(active)['id']]}, 200)
        if response is not None and response.status == 200:
            revisions.append(revision_of(response))
    for name, first in firsts.items():
        items = client.get(f'/history?resource={first}&host=true&limit=1000').json()
        check_equal({one.get('host_id', one['resource']) for one in items}, {first}, name)
        check_equal({one['resource'] for one in items},
                    {one['id'] for one in
                     client.get(f'/allocations?all=true&hostname={name}').json()}, name)
