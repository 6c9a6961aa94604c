"""Tests orders that automation repeats for years, and the former owners that it leaves behind."""
import contextlib
import sqlite3

from api.field_steps import patch, undo
from api.tenant_orders import network, order, quiet, warned
from harness import check, check_equal, test
from harness.commands import ipam_line
from harness.servers import start_server


@test()
def orders_spare_lans_and_say_so(env):
    client = start_server(env)[1]
    client.post('/networks', network('10.0.0.0/24', gateway='10.0.0.1'))
    detail = order(client, 'A', 26, 409).json()['detail']
    check('only LANs match the filter, such as 10.0.0.0/24' in detail, detail)
    client.post('/networks', network('10.0.1.0/24'))
    client.post('/networks', network('10.0.2.0/25', status='container'))
    for cidr in '10.0.2.0/26', '10.0.2.64/26':
        check_equal(quiet(order(client, 'A', 26)).json()[0]['cidr'], cidr, 'the subnet')
    undo(client, warned(order(client, 'A', 26), '10.0.1.0/24 was chosen, which may be a LAN'))
    patch(client, '/networks/10.0.1.0/24', status='container')
    quiet(order(client, 'A', 26))
    warned(client.post('/networks/net-1/subnets', {'prefix_length': 26}), 'inside the LAN')


@test()
def orders_spare_a_network_with_hosts_and_subnets(env):
    client = start_server(env)[1]
    client.post('/networks', network('10.1.0.0/23'))
    client.post('/allocations', {'cidr': '10.1.0.0/23'})
    order(client, 'A', 26, 409)
    client.post('/networks/net-1/subnets', {'prefix_length': 26})
    order(client, 'A', 26, 409)
    client.post('/networks', network('10.64.0.0/16', status='container'))
    check_equal(quiet(order(client, 'A', 26)).json()[0]['cidr'], '10.64.0.0/26', 'the subnet')
    patch(client, '/networks/10.1.0.0/23', status='container')
    check_equal(quiet(order(client, 'A', 26)).json()[0]['cidr'], '10.1.0.128/26', 'the subnet')


@test()
def orders_warn_of_a_renamed_tenant(env):
    client = start_server(env)[1]
    client.post('/networks', network('10.0.0.0/24', status='container'))
    same = {'description': 'order-1', 'reuse': True}
    quiet(order(client, 'Globex', 30, **same))
    ipam_line(env, 'tenant edit Globex --name Initech')
    undo(client, warned(order(client, 'Globex', 30, **same), '10.0.0.0/30 has this description'))
    quiet(order(client, 'Initech', 30, 200, **same))


def come_and_go(client, network_id, rounds):
    for number in rounds:
        client.post('/transactions', {'operations': [
            {'op': 'allocation.create', 'network_id': network_id, 'owner': f'pod-{number}-{i}'}
            for i in range(1000)]}, 200)
        client.post(f'/networks/{network_id}/release', {}, 200)


@test(240)
def former_owners_are_limited_and_block_no_change_of_networks(env):
    server, client = start_server(env)

    def stored_owners():
        nonlocal server, client
        server.stop()
        with contextlib.closing(sqlite3.connect(env.path('ipam-data', 'state.db'))) as database:
            owners = {owner for owner, in database.execute('SELECT owner FROM last_held')}
        server, client = start_server(env)
        return owners

    def sticky(cidr, owner):
        body = {'cidr': cidr, 'owner': owner, 'strategy': 'sticky', 'dry_run': True}
        return client.post('/allocations', body, 200).json()['ip']

    ids = [client.post('/networks', {'cidr': f'10.0.{i}.0/22'}).json()['id'] for i in (0, 4)]
    client.post('/allocations', {'network_id': ids[0], 'ip': '10.0.3.250', 'owner': 'database'})
    come_and_go(client, ids[0], range(12))
    owners = stored_owners()
    check_equal((len(owners), 'pod-1-999' in owners), (10_000, False), 'the remembered owners')
    check_equal(sticky('10.0.0.0/22', 'database'), '10.0.3.250', 'the oldest owner')
    undo(client, patch(client, f'/networks/{ids[0]}', cidr='10.0.0.0/23'))
    check(stored_owners() == owners, 'undoing a resize has changed the owners')

    come_and_go(client, ids[1], range(12, 22))
    undo(client, warned(client.post('/networks/merge', {'ids': ids}), '"2 of 20000 former'))
    check_equal(len(stored_owners()), 19_998, 'the owners after the merge and its undo')
    ids = [one['id'] for one in client.get('/networks').json()]
    whole = client.post('/networks/merge', {'ids': ids}).json()['id']
    warned(client.post(f'/networks/{whole}/split', {'prefix_length': 24}), '"6 of 19998')
    check_equal(sticky('10.0.4.0/24', 'pod-21-76'), '10.0.4.77', 'a recent owner')
    check_equal(sticky('10.0.3.0/24', 'database'), '10.0.3.250', 'the oldest owner')
    env.ipam('audit', 'verify')
