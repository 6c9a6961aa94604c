"""Follows the remedies that an import proposes for a file, and checks that each problem is gone."""
import json

from harness import Environment, check, check_equal, check_has, test
from imports.remedies import REMEDIES, follow, follow_all
from imports.steps import Plan


@test()
def remedies_for_a_file_solve_its_problems(env: Environment) -> None:
    follow_all(env, follow, REMEDIES)


def gateways(plan: Plan) -> dict[str, str | None]:
    return {one['cidr']: one.get('gateway') for one in plan.client.get('/networks').json()}


@test()
def listed_hosts_bring_their_gateway(env: Environment) -> None:
    plan = Plan(env, gateway='10.0.0.254')
    rows = ('Hostname,IP,Mask,Default Gateway\nrouter,10.1.0.1,/25,N/A\na,10.1.0.9,/25,.1\n'
            'b,10.2.0.9,,"10.2.0.1, 10.2.0.2"\nc,10.0.0.9,,10.0.0.1\nd,fd00::9,,fd00::1\n')
    subnets = ('--create-subnets', '24,64', '--strict')
    check_has(plan.load(rows, *subnets, code=1), 'has free addresses, such as 10.0.0.1')
    check_has(plan.load(rows, *subnets, '--omit', '5'), '10.2.0.2 is only reserved')
    mapped = ('--column', 'Default Gateway=gateway', '--on-conflict', 'update', '--strict')
    check_has(plan.load(rows, *mapped), '2 created', 'set the gateway of 10.0.0.0/24')
    check_has(plan.load(rows, *mapped), '0 created')
    check_equal(gateways(plan), {'10.0.0.0/24': '10.0.0.254', '10.1.0.0/25': '10.1.0.1',
                                 '10.2.0.0/24': '10.2.0.1', 'fd00::/64': 'fd00::1'}, 'the gateways')
    check_has(plan.run('allocate', '10.0.0.0/24'), 'IP: 10.0.0.2\n')
    check_has(plan.run('allocate', '10.2.0.0/24'), 'IP: 10.2.0.3\n')
    plan.run('network', 'edit', '10.0.0.0/24', '--gateway', '10.0.0.1')
    check('warning' not in plan.load(rows, *mapped), 'a warning about a recorded gateway')


@test()
def listed_hosts_are_dropped_only_at_real_boundaries(env: Environment) -> None:
    plan = Plan(env)

    def dropped(title: str, kinds: dict[int, str]) -> list[int]:
        addresses = {i: f'10.2.{i // 256}.{i % 256}' for i in kinds}
        rows = ''.join(f'box-{i},{addresses[i]},{kind}\n' for i, kind in kinds.items())
        report = json.loads(plan.load(f'{title}Device,IP,Type\n{rows}', '--create-subnets', '16',
                                      '--dry-run', '--output', 'json'))
        kept = {row['object'] for row in report['rows']}
        return [i for i in kinds if f'allocation {addresses[i]}' not in kept]

    check_equal(dropped('', dict.fromkeys(range(13), 'Network')), [0], 'switches')
    check_equal(dropped('', {3: 'PC', 4: 'Network', 5: 'PC', 6: 'PC'}), [], 'one switch')
    check_equal(dropped('', {7: 'Broadcast', 20: 'PC'}), [], 'a video encoder')
    check_equal(dropped('', {4: 'Network', 5: 'PC', 6: 'PC', 7: 'Broadcast'}), [4, 7], 'a /30')
    check_equal(dropped('10.2.0.64/26\n', dict.fromkeys(range(64, 70), 'Network')), [64], 'a /26')
    check_equal(dropped('10.2.0.0/23\n', dict.fromkeys(range(253, 259), 'Network')), [], 'a /23')


@test()
def listed_hosts_get_subnets_in_free_parts_of_a_container(env: Environment) -> None:
    plan = Plan(env)
    plan.load('cidr,status\n172.16.0.0/12,container\n172.16.3.128/25,\n')
    plan.load('ip,range\n172.16.1.5,\n172.16.2.5,\n,172.16.4.20-172.16.4.30\n')
    before = set(gateways(plan))
    rows = 'ip\n172.16.1.5\n' + ''.join(f'172.16.{i}.9\n' for i in range(2, 7)) + '172.16.5.255\n'
    check_has(plan.load(rows, '--create-subnets', '24', '--on-conflict', 'update', '--strict'),
              '7 created', '172.16.2.0/24 overlaps other objects')
    check_equal(set(gateways(plan)) - before, {'172.16.6.0/24'}, 'the new subnets')


@test()
def subnets_for_listed_hosts_keep_the_quarantine_of_a_container(env: Environment) -> None:
    plan = Plan(env)
    plan.load('cidr,ip,status,quarantine_seconds\n172.16.0.0/12,,container,3600\n,172.16.1.5,,\n',
              '--create-subnets', '24', '--strict')
    plan.load('ip\n172.16.2.5\n', '--create-subnets', '24', '--strict')
    for subnet in ('172.16.1', '172.16.2'):
        plan.run('release', f'{subnet}.5')
        check_has(plan.run('address', 'show', f'{subnet}.5'), f'{subnet}.0/24', 'quarantined')


@test()
def headings_may_have_line_breaks(env: Environment) -> None:
    plan = Plan(env)
    plan.run('field', 'add', 'rack_unit', '--for', 'allocation')
    plan.load('IP,"Serial \r\n number","Old\nnotes","Used\tby","Rack\nunit"\n10.0.0.5,X1,a,ops,7\n',
              '--column', 'Old notes=ignore', '--column', 'Used by=owner', '--strict')
    check_equal((plan.host()['metadata'], plan.host()['owner']),
                ({'serial number': 'X1', 'rack_unit': '7'}, 'ops'), 'the host')
