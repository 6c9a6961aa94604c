"""Tests that a filter spares assigned subnets, and that tenants do not overlap silently."""
import json
import pathlib
import re
from typing import Any

from api.field_steps import patch, undo
from api.tenant_orders import LEEDS, OVERLAP, network, order, quiet, warned
from harness import Client, Environment, check, check_equal, test
from harness.commands import ipam_line
from harness.servers import start_server


@test()
def tenants_get_subnets_from_the_outermost_match(env: Environment) -> None:
    client = start_server(env)[1]
    for cidr in ('10.0.0.0/24', '10.0.1.0/28'):
        client.post('/networks', network(cidr, 'Provider', status='container'))
    for tenant in ('A', ''):
        quiet(order(client, tenant, 25))
    patch(client, '/networks/10.0.0.0/25', status='container')
    client.post('/networks', network('10.0.0.0/26', status='container'))
    for tenant, cidr in (('A', '10.0.1.0/29'), ('C', '10.0.1.8/29')):
        check_equal(quiet(order(client, tenant, 29)).json()[0]['cidr'], cidr, 'the subnet')
    detail = order(client, 'D', 29, 409).json()['detail']
    check('assigned subnets such as 10.0.0.0/25' in detail, detail)
    warned(order(client, 'A', 29), 'the nested network 10.0.0.0/25')
    ipam_line(env, 'network carve 10.0.0.128/25 -p 29')
    warned(order(client, 'D', 29), 'the nested network 10.0.0.128/25')
    client.post('/networks', network('10.0.2.0/24', status='container'))
    check_equal(quiet(order(client, 'A', 29)).json()[0]['cidr'], '10.0.2.0/29', 'the subnet')


@test()
def tenants_overlap_with_a_warning_in_every_write(env: Environment) -> None:
    client = start_server(env)[1]
    outer, inner = network('10.0.0.0/23', 'A'), network('10.0.1.0/26', 'B')
    first = quiet(client.post('/networks', inner))
    quiet(undo(client, warned(client.post('/networks', outer))))
    undo(client, first)
    path = '/networks/' + client.post('/networks', outer).json()['id']
    undo(client, warned(order(client, 'B', 26), '10.0.0.0/26 of tenant B'))
    undo(client, quiet(order(client, 'A', 26)))
    create = {'op': 'network.create', **inner}
    undo(client, warned(client.post('/transactions', {'operations': [create]}, 200)))
    repair = {'op': 'network.update', 'id': outer['cidr'], 'status': 'container'}
    undo(client, quiet(client.post('/transactions', {'operations': [create, repair]}, 200)))
    client.post('/vrfs', {'name': 'blue'})
    subnet = '/networks/' + quiet(client.post('/networks', {**inner, 'vrf': 'blue'})).json()['id']
    warned(Client(client.port, root='/api/ipam').post(
        '/prefixes/', {'prefix': '10.0.0.0/26', 'tenant': {'name': 'B'}}), 'of tenant B lies')
    quiet(client.expect(204, 'DELETE', '/networks/10.0.0.0/26'))
    warned(patch(client, subnet, vrf='default'))

    changes: tuple[tuple[str, Any, Any], ...] = (
        ('cidr', '10.0.0.0/24', outer['cidr']), ('status', 'container', 'active'),
        ('metadata', {'tenant': 'B'}, {'tenant': 'A'}))
    for name, apart, overlapping in changes:
        warned(undo(client, quiet(patch(client, path, **{name: apart}))))
        patch(client, path, **{name: apart})
        warned(patch(client, path, **{name: overlapping}))
    # An overlap that already exists is not reported again.
    for name, value in (('description', 'reseller'), ('cidr', '10.0.0.0/22'), ('vrf', 'blue')):
        quiet(undo(client, quiet(patch(client, path, **{name: value}))))
    between = quiet(client.post('/networks', network('10.0.1.0/24', status='container')))
    warned(undo(client, between))
    quiet(client.post('/networks', network('10.0.1.0/24')))
    warned(undo(client, quiet(client.expect(204, 'DELETE', subnet))))


@test()
def tenants_that_overlap_in_an_import_get_one_summary(env: Environment) -> None:
    pathlib.Path(env.directory, 'plan.csv').write_text(
        'cidr,tenant\n10.0.1.64/26,C\n10.0.0.0/23,A\n10.0.1.0/26,B\n10.0.0.0/26,A\n')
    for option, count in (('--dry-run', 1), ('', 1), ('--on-conflict update', 0)):
        result = ipam_line(env, f'import plan.csv --strict {option}')
        text = result.stdout + result.stderr
        check_equal([text.count('lies inside'), text.count(f'{OVERLAP} (the first of 2 ')],
                    [count, count], text)


@test()
def tenants_get_no_address_from_another_tenants_network(env: Environment) -> None:
    client = start_server(env)[1]
    for cidr, tenant in (('10.0.0.0/24', 'A'), ('10.0.0.0/26', ''), ('10.0.1.0/24', 'B')):
        client.post('/networks', network(cidr, tenant))

    def host(tenant: str) -> dict[str, Any]:
        return {'where': LEEDS, 'metadata': {'tenant': tenant}, 'hostname': 'web', 'reuse': True}
    first = quiet(client.post('/allocations', host('A'))).json()
    second = quiet(client.post('/allocations', host('B'))).json()
    check_equal((first['network_id'], second['network_id']), ('net-1', 'net-3'), 'the networks')
    check_equal(client.post('/allocations', host('B'), 200).json()['id'], second['id'], 'reused')
    detail = client.post('/allocations', host('C'), 409).json()['detail']
    check('other tenants than C were left out' in detail, detail)
    operations = [{'op': 'allocation.create', 'where': LEEDS, 'metadata': {'tenant': tenant}}
                  for tenant in 'BAB']
    client.post('/transactions', {'operations': operations}, 200)
    check_equal([one['network_id'] for one in client.get('/allocations').json()[2:]],
                ['net-3', 'net-1', 'net-3'], 'the networks of a transaction')
    client.post('/networks', network('10.0.2.0/24'))
    check_equal(client.post('/allocations', host('C')).json()['network_id'], 'net-4', 'shared')


def use_network(client: Client, use: str, cidr: str, address: str) -> None:
    if use == 'host':
        client.post('/allocations', {'cidr': cidr, 'ip': address})
    elif use == 'pool':
        client.post(f'/networks/{cidr}/reservations',
                    {'start': address, 'end': address, 'tags': ['dhcp']})
    else:
        patch(client, f'/networks/{cidr}', **{use: address if use == 'gateway' else 20})


@test()
def tenants_cannot_intrude_on_a_network_that_is_in_use(env: Environment) -> None:
    client = start_server(env)[1]
    for number, use in enumerate(('gateway', 'vlan', 'pool', 'host')):
        block = f'10.{number}.0'
        lan, own = f'{block}.16/28', f'{block}.0/28'
        client.post('/networks', network(lan, 'B'))
        client.post('/networks', network(own, 'A'))
        use_network(client, use, lan, f'{block}.18')
        carve = {'prefix_length': 30, 'metadata': {'tenant': 'A'}}
        writes: list[tuple[str, str, str, dict[str, Any]]] = [
            ('create', 'POST', '/networks', network(f'{block}.0/24', 'A')),
            ('create', 'POST', '/networks', network(f'{block}.16/29', 'A')),
            ('update', 'PATCH', f'/networks/{own}', {'cidr': f'{block}.0/27'}),
            ('carve', 'POST', f'/networks/{lan}/subnets', carve)]
        before = client.get('/networks').json()
        for verb, method, path, body in writes:
            target = {} if verb == 'create' else {'id': own if verb == 'update' else lan}
            both = {'operations': [{'op': f'network.{verb}', **target, **body}]}
            key = {'Idempotency-Key': f'{use}-{len(str(both))}-{body.get("cidr")}'}
            for response in (client.request(method, path, body),
                             client.request(method, path, {**body, 'dry_run': True}),
                             client.request('POST', '/transactions', both, key),
                             client.request('POST', '/transactions', both, key)):
                check(response.status == 409 and 'of tenant B' in response.json()['detail'],
                      f'{use}, {verb}: {response}')
        check_equal(client.get('/networks').json(), before, 'the networks')
        undo(client, warned(Client(client.port, root='/api/ipam').post(
            '/prefixes/', {'prefix': f'{block}.0/24', 'tenant': {'name': 'A'}}), 'of tenant B'))
        undo(client, client.post('/networks', network(f'{block}.24/29', 'B')))
        # The error advises a container.
        quiet(patch(client, f'/networks/{own}', cidr=f'{block}.0/27', status='container'))
        warned(patch(client, f'/networks/{block}.0/27', status='active'), 'of tenant B')


@test()
def a_nested_tenant_cannot_grow_over_hosts_but_can_split_and_merge(env: Environment) -> None:
    client = start_server(env)[1]
    for number, use in enumerate(('host', 'pool')):
        lan, own = f'10.{number}.0.0/16', f'10.{number}.0.0/24'
        client.post('/networks', network(lan, 'B'))
        client.post('/networks', network(own, 'A'))
        use_network(client, use, own, f'10.{number}.0.5')
        use_network(client, use, lan, f'10.{number}.2.5')
        refusal = client.request('PATCH', f'/networks/{own}', {'cidr': f'10.{number}.0.0/22'})
        check(refusal.status == 409 and 'of tenant B' in refusal.json()['detail'], repr(refusal))
        undo(client, quiet(patch(client, f'/networks/{own}', cidr=f'10.{number}.0.0/23')))
        halves = f'10.{number}.0.0/25 10.{number}.0.128/25'
        ipam_line(env, f'network split {own} -p 25')
        ipam_line(env, f'network merge {halves}')
    # A split does not hide a new network. A merge inside another tenant's network only warns.
    client.post('/transactions', {'operations': [
        {'op': 'network.create', **network('10.0.8.0/24', 'A')},
        {'op': 'network.split', 'id': '$0.id', 'prefix_length': 25}]}, 409)
    other = client.post('/networks', network('10.0.1.0/24')).json()['id']
    warned(client.post('/networks/merge', {'ids': [client.get('/networks/10.0.0.0/24').json()['id'],
                                                   other]}), '10.0.0.0/23 of tenant A lies inside')


@test()
def hosts_lose_their_site_or_tenant_only_with_a_warning(env: Environment) -> None:
    client = start_server(env)[1]
    ipam_line(env, 'network add 10.0.0.0/16')
    for number in (1, 2, 3):
        ipam_line(env, f'network add 10.0.{number}.0/24 --site Leeds --tenant A')
        ipam_line(env, f'allocate 10.0.{number}.9 -H inherits')
        ipam_line(env, f'allocate 10.0.{number}.10 -H owns --metadata site=York,tenant=C')
    ipam_line(env, 'network add 10.0.3.0/29')
    ipam_line(env, 'network add 10.1.0.0/24 --site York --tenant A')
    ipam_line(env, 'network add 10.2.0.0/24 --site Leeds --tenant B')
    both = ('site Leeds', 'tenant A')
    for command, labels in (('move 10.0.1.0/24 --to 10.0.0.0/16 --yes', both),
                            ('move 10.0.1.0/24 --to 10.1.0.0/24 --yes', ()),
                            ('move 10.0.1.0/24 --to 10.2.0.0/24 --yes', ('tenant A',)),
                            ('network add 10.0.1.0/26 --site Leeds', ()),
                            ("network add 10.0.1.0/26 --tenant ''", ('tenant A',)),
                            ('network add 10.0.1.0/26 --site Leeds --tenant A', ()),
                            ('network add 10.0.1.128/26', ()),
                            ('network delete 10.0.2.0/24 --keep-allocations', both),
                            ('network edit 10.0.3.0/29 --cidr 10.0.3.0/28', both)):
        for option in ('--dry-run', ''):
            printed = ' '.join(ipam_line(env, f'{command} {option}').stderr.split())
            check_equal(tuple(re.findall('These hosts lose the (.*?),', printed)), labels, printed)
            check('(owns)' not in printed and printed.count('(inherits)') == len(labels), printed)
        ipam_line(env, f'undo {client.get("/history?limit=1").json()[0]["revision"]}')
    create = {'op': 'network.create', 'cidr': '10.0.1.0/26', 'metadata': {'tenant': ''}}
    repair = {'op': 'network.update', 'id': '$0.id', 'metadata': {'tenant': 'A'}}
    # The last warning would be that of a lost tenant.
    warned(client.post('/transactions', {'operations': [create, repair]}, 200), 'takes over 2')


@test()
def networks_of_different_statuses_are_not_merged(env: Environment) -> None:
    client = start_server(env)[1]
    client.post('/networks', network('10.0.0.0/25'))
    client.post('/networks', network('10.0.0.128/25', status='reserved'))
    for ids in (['net-1', 'net-2'], ['net-2', 'net-1']):
        merge = {'operations': [{'op': 'network.merge', 'ids': ids}]}
        for path, body in (('/networks/merge', {'ids': ids}), ('/transactions', merge)):
            detail = client.post(path, body, 409).json()['detail']
            check('Give all networks one status' in detail, detail)
    patch(client, '/networks/net-1', status='reserved')
    check_equal(client.post('/networks/merge', {'ids': ids}).json()['status'], 'reserved', 'status')


@test()
def tenants_keep_their_hosts_in_a_merge(env: Environment) -> None:
    client = start_server(env)[1]
    client.post('/networks', network('10.0.0.0/25', 'A'))
    client.post('/networks', network('10.0.0.128/25', 'B'))
    client.post('/allocations', {'network_id': 'net-2'})
    detail = client.post('/networks/merge', {'ids': ['net-1', 'net-2']}, 409).json()['detail']
    check('has hosts of tenant B' in detail, detail)
    merged = client.post('/networks/merge', {'ids': ['net-2', 'net-1']}).json()
    check_equal(merged['metadata']['tenant'], 'B', 'the tenant')


@test()
def tenants_are_warned_if_only_the_size_prevents_reuse(env: Environment) -> None:
    client = start_server(env)[1]
    for cidr in ('10.0.0.0/16', '2001:db8::/48'):
        client.post('/networks', network(cidr, status='container', description='web'))
    same: dict[str, Any] = {'description': 'web', 'reuse': True}
    quiet(order(client, 'A', 24, **same))
    patch(client, '/networks/10.0.0.0/24', cidr='10.0.0.0/23')
    undo(client, warned(order(client, 'A', 24, **same), '10.0.0.0/23 has this description'))
    quiet(order(client, 'A', 23, 200, **same))
    quiet(order(client, 'A', 64, **same))
    quiet(order(client, 'B', 24, **same))


@test()
def tenants_are_warned_if_a_returned_subnet_is_reused(env: Environment) -> None:
    client = start_server(env)[1]
    client.post('/networks', network('10.0.0.0/16', status='container'))
    same: dict[str, Any] = {'description': 'order-1', 'reuse': True}
    quiet(order(client, 'A', 24, **same))
    patch(client, '/networks/10.0.0.0/24', status='deprecated')
    warning = '10.0.0.0/24 was reused, but it is deprecated'
    warned(order(client, 'A', 24, 200, **same), warning)
    carve = {'op': 'network.carve', 'where': LEEDS, 'prefix_length': 24, **same}
    warned(client.post('/transactions', {'operations': [carve]}, 200), warning)
    quiet(order(client, 'A', 24, description='order-2', reuse=True))
    patch(client, '/networks/10.0.0.0/24', status='active')
    quiet(order(client, 'A', 24, 200, **same))


@test()
def tenants_learn_that_a_subnet_cannot_fill_its_parent(env: Environment) -> None:
    client = start_server(env)[1]
    client.post('/networks', network('10.0.0.0/24', status='container'))
    for length, count in ((23, 1), (24, 1), (25, 3)):
        detail = order(client, 'A', length, 409, count=count).json()['detail']
        check_equal('smaller than its parent' in detail, length <= 24, detail)
    quiet(order(client, 'A', 25))
    client.post('/networks', network('10.0.2.0/23', status='container'))
    quiet(order(client, 'A', 24))


@test()
def tenants_with_a_grant_get_the_outermost_match_that_they_may_use(env: Environment) -> None:
    client = start_server(env, '--auth', 'required')[1]
    ipam_line(env, 'vrf add hidden')
    for options in ('10.0.0.0/8 --tenant Secret --vrf hidden', '10.0.0.0/16 --status container',
                    '10.0.4.0/24 --tenant A'):
        ipam_line(env, f'network add {options} --site Leeds')
    ipam_line(env, 'network add 10.0.0.0/24 --tenant Other --vrf hidden')
    ipam_line(env, 'grant add resellers --role editor --within 10.0.4.0/24')
    secret = json.loads(ipam_line(env,
                                  'token create shop --role viewer --vrf default --group resellers '
                                  '--output json').stdout)['secret']

    def order_with_grant(tenant: str, length: int, status: int) -> Any:
        body = {'where': LEEDS, 'prefix_length': length, 'metadata': {'tenant': tenant}}
        response = client.request('POST', '/networks/subnets', body,
                                  {'Authorization': f'Bearer {secret}'})
        check_equal(response.status, status, repr(response))
        return response
    check_equal(quiet(order_with_grant('A', 25, 201)).json()[0]['cidr'], '10.0.4.0/25', 'subnet')
    warned(order_with_grant('B', 25, 201),
           '10.0.4.128/25 of tenant B lies inside 10.0.4.0/24 of tenant A. ')
    detail = order_with_grant('C', 29, 409).json()['detail']
    check('assigned subnets such as 10.0.4.0/25' in detail, detail)
