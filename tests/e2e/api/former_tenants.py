"""Tests that the history of an address shows who had the networks around it."""
import ipaddress
import random
from typing import Any

from api.team_clients import admin_and_red_team, all_pages
from harness import check, check_equal, test
from harness.servers import start_server
from harness.terminal import on_terminal


def assign(client: Any, cidr: str, tenant: str, vrf: str = 'default') -> Any:
    return client.post('/networks', {'cidr': cidr, 'description': f'{tenant}-uplink', 'vrf': vrf,
                                     'metadata': {'tenant': tenant}})


def reassign(client: Any, vrf: str = 'default') -> str:
    """Passes 10.9.0.9 from Acme to Globex, and returns a revision at which Acme had it."""
    first = assign(client, '10.9.0.8/29', 'Acme', vrf)
    assign(client, '10.9.0.16/29', 'Neighbor', vrf)
    check_equal(client.request('DELETE', f'/networks/{first.json()["id"]}').status, 204, 'deletion')
    assign(client, '10.9.0.8/30', 'Globex', vrf)
    return str(first.headers['x-ipam-revision'])


@test()
def former_tenants_respect_filters_and_permissions(env: Any) -> None:
    admin, red = admin_and_red_team(env)
    reassign(admin, 'red')
    assign(admin, '10.9.0.0/24', 'Secret', 'blue')

    def tenants(client: Any, query: str) -> list[str]:
        items = client.get(f'/history?enclosing=true&objects=true&{query}').json()
        return [item['network']['metadata']['tenant'] for item in items]

    for place in 'ip=10.9.0.9', 'within=10.9.0.8/31':
        check_equal(admin.get(f'/history?{place}').json(), [], 'without the parameter')
        check_equal(tenants(admin, place), ['Secret', 'Globex', 'Acme', 'Acme'], place)
        for query, expected in (('', ['Globex', 'Acme', 'Acme']), ('&tenant=Secret', []),
                                ('&order=oldest', ['Acme', 'Acme', 'Globex']),
                                ('&group=write&tenant=Acme', ['Acme', 'Acme']),
                                ('&action=network_deleted', ['Acme'])):
            check_equal(tenants(red, place + query), expected, place + query)
        check_equal(tenants(admin, f'{place}&vrf=blue'), ['Secret'], 'one VRF')
    for query in 'enclosing=true', 'ip=10.9.0.9&enclosing=perhaps':
        check_equal(admin.get(f'/history?{query}', 400).reason(), 'INVALID_PARAMETER', query)


@test()
def former_tenants_match_the_unfiltered_history(env: Any) -> None:
    client = start_server(env)[1]
    dice = random.Random(env.seed)
    for pool in map(ipaddress.ip_network, ('10.0.0.0/22', '2001:db8::/118')):
        client.post('/import', [{'cidr': str(one)} for one in (pool, *pool.subnets(7))], 200)
        for step in range(100):
            ip = str(pool[dice.randrange(16)])
            network = client.get(f'/addresses/{ip}').json()['network'] or {'id': 'net-1'}
            path = f'/networks/{network["id"]}'
            cidr = str(ipaddress.ip_network((ip, pool.max_prefixlen - dice.randrange(6)), False))
            latest = client.get('/history?limit=1').json()[0]['revision']
            write = dice.choice((
                ('POST', '/networks', {'cidr': cidr}), ('DELETE', path),
                ('PATCH', path, {'cidr': cidr}), ('PATCH', path, {'description': str(step)}),
                ('POST', f'{path}/split', {'prefix_length': pool.max_prefixlen - 2}),
                ('POST', '/allocations', {'network_id': network['id'], 'ip': ip}),
                ('POST', f'/revisions/{latest}/undo', {})))
            check(client.request(*write).status < 500, f'{write} with --seed {env.seed}')
        history = all_pages(client, '/history?objects=true&limit=1000')
        for address in (pool[offset] for offset in range(16)):
            own = {item['event_id'] for item in all_pages(client, f'/history?ip={address}')}
            expected = [item['event_id'] for item in history if item['event_id'] in own or (
                item['action'].startswith('network_') and any(
                    one and address in ipaddress.ip_network(one['cidr'])
                    for one in (item['before'], item['after'])))]
            for limit in 2, 100:
                found = all_pages(client, f'/history?ip={address}&enclosing=true&limit={limit}')
                check_equal([item['event_id'] for item in found], expected,
                            f'{address} in pages of {limit} with --seed {env.seed}')


@test()
def former_tenants_are_shown_on_terminals_only(env: Any) -> None:
    revision = reassign(start_server(env)[1])
    shown = on_terminal(env, 'address', 'show', '10.9.0.9', '--at', revision)
    for line in ['Tenant', 'Acme'], ['Network', 'Acme-uplink']:
        check(line in [words[:1] + words[-1:] for words in shown], f'{line} is not in {shown}')
    lines = on_terminal(env, 'history', '10.9.0.9')[1:]
    check_equal([' '.join(row[3:5] + changes) for row, changes in zip(lines[::2], lines[1::2])],
                ['network_created 10.9.0.8/30 description: Globex-uplink; tenant: Globex',
                 'network_deleted 10.9.0.8/29 had description: Acme-uplink; tenant: Acme',
                 'network_created 10.9.0.8/29 description: Acme-uplink; tenant: Acme'], 'history')
    check_equal(env.ipam('history', '10.9.0.9').stdout.strip(), 'No changes found', 'in a pipe')
    check('Acme' not in env.ipam('address', 'show', '10.9.0.9', '--at', revision).stdout, 'a pipe')
