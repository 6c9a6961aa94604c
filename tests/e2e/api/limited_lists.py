"""Tests what a token that is limited to a VRF gets from the list of all allocations."""
from typing import Any

from api.team_clients import admin_and_red_team
from harness import Environment, check, check_equal, check_has, test


def hostnames(client: Any, query: str) -> list[str]:
    """Reads all pages, and checks that each has the total of the complete list."""
    names: list[str] = []
    totals = []
    path = f'/allocations?count=true&limit=1&{query}'
    while path:
        page = client.get(path)
        names += [host['hostname'] for host in page.json()]
        totals.append(page.headers.get('x-total-count'))
        link = page.headers.get('link') or ''
        path = link.partition('/api/v1')[2].partition('>')[0]
    check_equal({total for total in totals if total}, {str(len(names))}, f'the total of {query}')
    return sorted(names)


def allocate(admin: Any, network: str, hostname: str, **metadata: str) -> Any:
    return admin.post('/allocations', {'network_id': network, 'hostname': hostname, 'owner': 'ops',
                                       'tags': ['x'], 'metadata': metadata}).json()


@test()
def a_limited_token_lists_only_the_allocations_of_its_present_networks(env: Environment) -> None:
    admin, red = admin_and_red_team(env)
    for cidr, vrf in (('10.2.0.0/24', 'red'), ('10.3.0.0/24', 'blue'), ('10.4.0.0/24', 'red')):
        admin.post('/networks', {'cidr': cidr, 'vrf': vrf})
    names = {'net-1': 'own', 'net-2': 'foreign', 'net-3': 'leaves', 'net-4': 'arrives',
             'net-5': 'deleted'}
    ended = [allocate(admin, network, f'old-{name}') for network, name in names.items()]
    hosts = [allocate(admin, network, name) for network, name in names.items()]
    before = hosts[-1]['revision']
    for host in [*ended, hosts[-1]]:
        admin.post(f"/allocations/{host['id']}/release", {}, expect=204)
    admin.delete('/networks/net-5')
    admin.expect(200, 'PATCH', '/networks/net-3', {'vrf': 'blue'})
    admin.expect(200, 'PATCH', '/networks/net-4', {'vrf': 'red'})

    active, released = ['arrives', 'own'], ['old-arrives', 'old-own']
    for time, expected in (('', active), ('all=true', active + released),
                           ('status=released', released), (f'at={before}', ['old-own', 'own']),
                           (f'at={before}&all=true', ['old-own', 'own'])):
        for more in ('', 'sort=-id', 'owner=ops', 'tag=x', 'within=10.0.0.0/8', 'q=ops',
                     'filter=site!%3DYork', 'filter=network_id!%3Dnet-99', 'filter=ops'):
            query = f'{time}&{more}'.strip('&')
            check_equal(hostnames(red, query), sorted(expected), query)
            check(len(hostnames(admin, query)) > len(expected), f'the admin sees more of {query}')
        for hidden in ('hostname=foreign', 'hostname=old-leaves', 'hostname=deleted', 'ip=10.1.0.1',
                       'ip=10.2.0.2', 'within=10.4.0.0/24', 'vrf=blue'):
            check_equal(hostnames(red, f'{time}&{hidden}'.strip('&')), [], f'{time} {hidden}')
        for network in ('net-2', 'net-3', 'net-5'):
            red.get(f'/allocations?network_id={network}&{time}', 404)
    check_equal(hostnames(red, 'hostname=old-own&all=true'), ['old-own'], 'a released host')


@test()
def the_warnings_of_a_limited_token_reveal_nothing_of_other_vrfs(env: Environment) -> None:
    admin, red = admin_and_red_team(env)
    allocate(admin, 'net-1', 'own', rack='1')
    queries = [f'/allocations?{term}{time}' for time in ('', '&all=true', '&at=6')
               for term in ('metadata.vault=b', 'site=Secrt', 'site=Secret', 'filter=hostname~hid',
                            'filter=hostname!%3Dhidden', 'metadata.rack=a1')]

    def warnings() -> list[Any]:
        return [red.get(query).headers.get('warning') for query in queries]

    before = warnings()
    check_has(before[0], "no allocation has the key 'vault'")
    allocate(admin, 'net-2', 'hidden', vault='a', site='Secret', rack='A1')
    check_equal(warnings(), before, 'the warnings')
    check_equal(admin.get(queries[0]).headers.get('warning'), None, 'the warning of the admin')


@test()
def the_history_of_a_limited_token_names_its_hosts(env: Environment) -> None:
    admin, red = admin_and_red_team(env)
    allocate(admin, 'net-1', 'printer')
    allocate(admin, 'net-2', 'foreign')
    details = {item['action']: item.get('details') for item in red.get('/history').json()}
    check_equal(details, {'ip_allocated': 'Allocated 10.0.0.1 in 10.0.0.0/24 for printer',
                          'network_created': None}, 'the details')
