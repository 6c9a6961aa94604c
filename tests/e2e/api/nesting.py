"""Tests that networks which contradict each other nest only on request."""
import itertools
import pathlib
from typing import Any

from api.field_steps import patch, undo
from api.tenant_orders import quiet, warned
from harness import Client, Environment, check, check_equal, check_has, test
from harness.clusters import Cluster
from harness.commands import ipam_line
from harness.releases import install, released_program, wait_for_the_new_version
from harness.servers import start_server

TRAITS = ('', 'gateway', 'vlan', 'pool', 'host', 'tenant', 'tenant host')
STATED = ('', 'gateway', 'vlan', 'tenant')


def values_of(traits: str, side: int) -> dict[str, Any]:
    """Returns the fields of a network. The two sides of a pair get different values."""
    values: dict[str, Any] = {'gateway': 'last' if side else 'first', 'vlan': 10 + side,
                              'tenant': {'tenant': 'AB'[side]}}
    return {name.replace('tenant', 'metadata'): value for name, value in values.items()
            if name in traits}


def add(client: Client, cidr: str, traits: str, side: int, address: str) -> None:
    client.post('/networks', {'cidr': cidr, **values_of(traits, side)})
    if 'host' in traits:
        client.post('/allocations', {'cidr': cidr, 'ip': address})
    if 'pool' in traits:
        client.post(f'/networks/{cidr}/reservations',
                    {'start': address, 'end': address, 'tags': ['dhcp']})


def is_lan(traits: str) -> bool:
    return traits in ('gateway', 'vlan', 'pool')


def contradict(outer: str, inner: str) -> bool:
    return ('tenant' in outer and 'tenant' in inner
            or is_lan(outer) and inner in ('gateway', 'vlan'))


def plan_of(client: Client) -> list[Any]:
    return [(one['cidr'], one.get('gateway'), one.get('metadata'))
            for one in client.get('/networks?limit=1000').json()]


def check_write(client: Client, write: tuple[str, str, dict[str, Any], dict[str, Any]],
                is_refused: bool, is_warned: bool, what: str) -> None:
    """A request, its dry run and a transaction agree, `force` works, and undo takes it back."""
    method, path, body, operation = write
    before = plan_of(client)
    for more in ({}, {'force': True}):
        for request in ((method, path, {**body, **more, 'dry_run': True}),
                        (method, path, {**body, **more}),
                        ('POST', '/transactions', {'operations': [{**operation, **body, **more}]})):
            response = client.request(*request)
            if is_refused and not more:
                check_equal((response.status, response.reason(), response.json().get('can_force')),
                            (409, 'NETWORK_IN_THE_WAY', True), f'{what}: {response}')
                continue
            check(response.status < 300, f'{what}: {response}')
            check_equal('NESTED_NETWORK' in response.warning_reasons, is_warned,
                        f'{what}: the warning in {response.headers}')
            if 'dry_run' not in request[2]:
                undo(client, response)
    check_equal(plan_of(client), before, f'{what}: the address plan')


@test(300)
def nesting_is_refused_only_if_it_contradicts_a_network_in_use(env: Environment) -> None:
    client = start_server(env)[1]
    blocks = (f'10.{number}.0' for number in itertools.count())
    for other, own in itertools.product(TRAITS, TRAITS):
        in_use, what = other not in ('', 'tenant'), f'"{own}" and the existing "{other}"'
        block = next(blocks)
        add(client, f'{block}.128/25', other, 1, f'{block}.200')
        if own in STATED:
            outer = {'cidr': f'{block}.0/24', **values_of(own, 0)}
            check_write(client, ('POST', '/networks', outer, {'op': 'network.create'}),
                        in_use and contradict(own, other), is_lan(own), f'around, {what}')
            is_refused = in_use and contradict(other, own)
            inner = values_of(own, 0)
            check_write(client, ('POST', '/networks', {'cidr': f'{block}.192/28', **inner},
                                 {'op': 'network.create'}), is_refused, in_use, f'inside, {what}')
            check_write(client, ('POST', f'/networks/{block}.128/25/subnets',
                                 {'prefix_length': 28, **inner},
                                 {'op': 'network.carve', 'id': f'{block}.128/25'}),
                        is_refused, is_lan(other), f'carved, {what}')
        add(client, f'{block}.0/25', own, 0, f'{block}.20')
        check_write(client, ('PATCH', f'/networks/{block}.0/25', {'cidr': f'{block}.0/24'},
                             {'op': 'network.update', 'id': f'{block}.0/25'}),
                    in_use and contradict(own, other), is_lan(own) or 'host' in own,
                    f'grown, {what}')


@test()
def nesting_refusals_give_advice_that_works(env: Environment) -> None:
    start_server(env)
    ipam_line(env, 'network add 10.1.30.0/24 --gateway first --vlan 30')
    typo = 'network add 10.1.30.64/26 --gateway first --vlan 40'
    check_has(' '.join(env.ipam(*typo.split(), expect=1).stderr.split()),
              '10.1.30.64/26 (gateway 10.1.30.65, VLAN 40) would lie inside 10.1.30.0/24 (gateway '
              '10.1.30.1, VLAN 30)', 'give 10.1.30.0/24 the status container', 'use --force')
    ipam_line(env, 'network edit 10.1.30.0/24 --status container')
    ipam_line(env, f'{typo} --dry-run')
    ipam_line(env, 'network edit 10.1.30.0/24 --status active')
    for address in ('10.1.30.70', '10.1.30.127'):
        ipam_line(env, f'allocate {address}')
    refusal = ' '.join(env.ipam(*typo.split(), expect=1).stderr.split())
    check('take over 2 hosts' in refusal and 'container' not in refusal, refusal)
    check_has(' '.join(ipam_line(env, f'{typo} --force').stderr.split()),
              'takes over 2 hosts', 'The host 10.1.30.127 has its broadcast address.')
    for third in (34, 35):
        ipam_line(env, f'network add 10.1.{third}.0/24 --gateway first')
    growth = 'network edit 10.1.34.0/24 --cidr 10.1.34.0/23'
    merge = 'network merge 10.1.34.0/24 net-4'
    check_has(' '.join(env.ipam(*growth.split(), expect=1).stderr.split()), merge,
              'also set the status container')
    ipam_line(env, f'{merge} --dry-run')
    ipam_line(env, f'{growth} --status container --dry-run')
    refusal = env.ipam(*growth.replace('34.0/23', '32.0/22').split(), expect=1).stderr
    check('merge' not in refusal, refusal)
    ipam_line(env, f'{growth} --force')


@test()
def a_container_separates_tenants_in_any_order(env: Environment) -> None:
    client = start_server(env)[1]
    for number, order in enumerate(itertools.permutations(range(3))):
        networks = [{'cidr': f'10.{number}.0.0/16', 'metadata': {'tenant': 'A'}},
                    {'cidr': f'10.{number}.0.0/20', 'status': 'container'},
                    {'cidr': f'10.{number}.1.0/24', 'metadata': {'tenant': 'B'}, 'gateway': 'last'}]
        client.post('/networks', networks[order[0]])
        client.post('/networks', networks[order[1]], 409 if order[:2] == (2, 0) else 201)
        client.post('/networks', networks[order[2]])


@test()
def subnets_inherit_the_labels_of_the_hosts_that_they_take_over(env: Environment) -> None:
    client = start_server(env)[1]
    labels = {'site': 'Leeds', 'tenant': 'A'}
    client.post('/networks', {'cidr': '10.0.0.0/16', 'metadata': labels, 'quarantine_seconds': 60})
    for number in range(8):
        client.post('/allocations', {'network_id': 'net-1', 'ip': f'10.0.{number}.9'})

    def added(number: int, **more: Any) -> Any:
        return client.post('/networks', {'cidr': f'10.0.{number}.0/24', **more}).json()
    check_equal(added(0)['metadata'], labels, 'the inherited values')
    check_equal(added(1, metadata={'site': 'York', 'tenant': ''})['metadata'], {'site': 'York'},
                'the stated values')
    empty = added(9)
    check_equal((empty.get('metadata'), empty['quarantine_seconds']), (None, 60), 'without hosts')
    check_equal(added(10, quarantine_seconds=0).get('quarantine_seconds'), None, 'a stated period')
    prefix = Client(client.port, root='/api/ipam').post('/prefixes/', {'prefix': '10.0.2.0/24'})
    check_equal(prefix.json()['tenant'], None, 'the tenant of a NetBox client')
    check_equal(added(3, vlan=20)['metadata'], {**labels, 'vlan': '20'}, 'with a VLAN')
    check_equal([one['group'] for one in client.get('/vlans').json()], ['Leeds'], 'its group')

    for number, text, options, expected in (
            (4, 'Subnet,Description\n10.0.4.0/24,DMZ\n', '', labels),
            (5, 'Subnet,Site\n10.0.5.0/24,\n', '--clear-empty', {'tenant': 'A'})):
        pathlib.Path(env.path('subnet.csv')).write_text(text)
        for _ in range(2):
            ipam_line(env, f'import subnet.csv --on-conflict update {options}')
            check_equal(client.get(f'/networks/10.0.{number}.0/24').json()['metadata'], expected,
                        text)
    pathlib.Path(env.path('all.csv')).write_text(ipam_line(env, 'export --format csv').stdout)
    ipam_line(env, 'import all.csv --db copy')
    check_equal(*([line.split(',', 1)[1] for line in ipam_line(
        env, f'network list --columns id,cidr,site,tenant --sort cidr -o csv {target}'
    ).stdout.splitlines()] for target in ('--db copy', '')), 'the networks after a round trip')


@test()
def imports_warn_of_a_row_that_covers_a_lan(env: Environment) -> None:
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.0.1.0/24', 'gateway': 'first'})
    pathlib.Path(env.path('plan.csv')).write_text(
        'Subnet,Gateway\n10.0.0.0/16,\n10.0.0.0/23,10.0.0.1\n')
    done = env.ipam('import', 'plan.csv', '--strict', expect=None)
    check(done.returncode != 0, done.stdout)
    done = ipam_line(env, 'import plan.csv')
    text = ' '.join((done.stdout + done.stderr).split())
    check_has(text, '10.0.0.0/23 covers the LAN 10.0.1.0/24')
    check_equal(text.count('covers the LAN'), 1, text)


@test()
def a_copy_is_judged_only_by_its_outermost_network(env: Environment) -> None:
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.0.0.0/24', 'gateway': 'first'})
    client.post('/networks', {'cidr': '10.0.0.128/25', 'gateway': 'first', 'force': True})
    quiet(client.post('/networks', {'cidr': '10.1.0.0/24', 'like': 'net-1'}))
    client.post('/networks', {'cidr': '10.2.0.0/16', 'gateway': 'last'})
    copy = {'cidr': '10.2.0.0/24', 'like': 'net-1'}
    client.post('/networks', copy, 409)
    undo(client, warned(client.post('/networks', {**copy, 'force': True}), 'inside the LAN'))
    carved = {'like': 'net-1'}
    client.post('/networks/10.2.0.0/16/subnets', carved, 409)
    client.post('/networks/10.2.0.0/16/subnets', {**carved, 'force': True})
    # The supernet now has a subnet and no hosts, so it is no longer in use.
    quiet(client.post('/networks', {'cidr': '10.2.9.0/24', 'gateway': 'first'}))
    quiet(patch(client, '/networks/10.2.9.0/24', cidr='10.2.8.0/23'))


@test()
def released_nodes_do_not_stop_a_new_node_from_judging_subnets(env: Environment) -> None:
    install(env, released_program(env))
    cluster = Cluster(env).form().start()
    install(env, env.binary)
    new, *others = cluster.nodes

    def upgrade(node: Any) -> None:
        node.process.stop()
        node.start()
        cluster.wait_healthy()

    def check_rules(block: str) -> None:
        new.post('/networks', {'cidr': f'{block}.0/24', 'quarantine_seconds': 60, 'gateway': 'last',
                               'metadata': {'tenant': 'A'}})
        new.post('/networks', {'cidr': f'{block}.0/26', 'metadata': {'tenant': 'B'}}, expect=409)
        check_equal(new.post('/networks', {'cidr': f'{block}.0/26'}).json()['quarantine_seconds'],
                    60, 'the inherited period')
        Client(new.http_port, root='/api/ipam').post('/prefixes/', {'prefix': f'{block}.64/26'})

    upgrade(new)
    check_rules('10.0.0')
    new.post('/networks', {'cidr': '10.2.0.0/24', 'force': True}, expect=503)
    for node in others:
        upgrade(node)
    wait_for_the_new_version(cluster.nodes)
    check_rules('10.1.0')
    new.post('/networks', {'cidr': '10.2.0.0/24', 'force': True})
