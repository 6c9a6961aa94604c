"""Tests that the addresses which a file names beside its hosts are not given to other hosts."""
import json
from pathlib import Path
from typing import Any

from harness import Environment, check, check_equal, check_has, test
from harness.commands import ipam_json
from harness.schema import complaint
from harness.servers import start_server
from imports.results import options_for
from imports.steps import STRICT, Plan, upload

SERVERS = ('IP,Hostname,iLO,Gateway\n10.0.0.10,app-1,10.0.0.2,10.0.0.1\n'
           '10.0.0.11,app-2,10.0.0.3,10.0.0.1\n')
QUESTION = 'has free addresses'


def gateway(plan: Plan, cidr: str = '10.0.0.0/24') -> Any:
    return next(one.get('gateway') for one in plan.client.get('/networks').json()
                if one['cidr'] == cidr)


@test()
def a_column_with_free_addresses_stops_an_import_until_it_is_mapped(env: Environment) -> None:
    plan = Plan(env)
    before = plan.export()
    for options in ((), ('--dry-run',), ('--on-conflict', 'skip'), ('--on-conflict', 'update')):
        report = plan.load(SERVERS, *options, code=1)
        check_has(report, f'"iLO" {QUESTION}, such as 10.0.0.2', 'nothing was imported')
        check(report.count('the column "') == 1 and '--omit' not in report, report)
    refusal = upload(plan.client, 'format=csv', SERVERS, 400)
    check_equal([(one['reason'], one['column'], one['position']) for one in refusal['errors']],
                [('COLUMN_UNMAPPED', 'iLO', 2)], 'the errors')
    check('advice' not in refusal and not refusal['warnings'], str(refusal))
    check_equal(complaint(plan.client.get('/openapi.json').json(),
                          {'$ref': '#/components/schemas/Problem'}, refusal), '', 'the schema')
    check_equal(plan.export(), before, 'the address plan')
    for field in ('gateway', 'metadata', 'ignore'):
        mapped = ('--column', 'Gateway=gateway', '--column', f'iLO={field}')
        plan.load(SERVERS, *mapped, '--dry-run')
    options = tuple(options_for(report, QUESTION))
    check_has(plan.load(SERVERS, *options, '--dry-run'), 'network.gateway: 10.0.0.1')
    plan.load(SERVERS, *options, '--strict')
    check_equal(gateway(plan), '10.0.0.1', 'the gateway')
    check_has(plan.load(SERVERS, *options, *STRICT), '0 created, 0 updated')
    check_has(plan.run('allocate', '10.0.0.0/24'), 'IP: 10.0.0.4\n')


@test()
def only_single_free_addresses_in_a_subnet_stop_an_import(env: Environment) -> None:
    plan = Plan(env, gateway='10.0.0.1')
    plan.run('network', 'add', '172.16.0.0/12', '--status', 'container')
    plan.allocate(ip='10.0.0.2')
    plan.run('reservation', 'add', '10.0.0.3-10.0.0.4')

    def stops(cell: str, *options: str, heading: str = 'Peer') -> bool:
        Path(env.path('rows')).write_text(
            f'IP,Hostname,{heading}\n10.0.0.10,a,"{cell}"\n10.0.0.11,b,\n10.1.0.5,c,\n')
        done = env.ipam('import', 'rows', '--dry-run', '--on-conflict', 'skip', *options,
                        '--server', f'http://127.0.0.1:{plan.client.port}', expect=None)
        return QUESTION in done.stderr

    for cell in ('10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.11', '10.0.0.255', '172.16.0.9',
                 '192.0.2.1', '10.1.0.9', 'via 10.0.0.9', '10.0.0.8, 10.0.0.9', '10.0.0.8-10.0.0.9',
                 '10.0.0.128/25'):
        check(not stops(cell), f'{cell} stops the import')
    for heading in ('Notes', 'metadata.peer', 'Next free', 'Password'):
        check(not stops('10.0.0.9', heading=heading), f'{heading} stops the import')
    check(stops('10.0.0.9') and stops('10.0.0.9/24'), 'a free address passes')
    check(stops('10.1.0.9', '--create-subnets', '24'), 'a free address in a new subnet passes')
    check(stops('10.0.0.9', heading='Gateway'), 'a second gateway passes')
    check_has(plan.load('IP,Gateway\n10.0.0.77,10.0.0.9\n', code=1), "'Gateway=gateway'")


@test()
def several_columns_can_name_routers(env: Environment) -> None:
    plan = Plan(env)
    rows = 'Subnet,Gateway,VIP\n10.1.0.0/24,10.1.0.1,10.1.0.2\n'
    report = plan.load(rows, code=1)
    check(f'"VIP" {QUESTION}' in report and 'to ip' not in report, report)
    both = ('--column', 'Gateway=gateway', '--column', 'VIP=gateway')
    plan.load(rows, *both)
    plan.load('IP,Hostname,Gateway,VIP\n10.0.0.9,a,10.0.0.1,10.0.0.2\n', *both)
    for start in ('10.0.0', '10.1.0'):
        check_equal(gateway(plan, f'{start}.0/24'), f'{start}.1', 'the gateway')
        check_has(plan.run('allocate', f'{start}.0/24'), f'IP: {start}.3\n')


@test()
def the_gateway_of_hosts_survives_an_update_and_goes_with_an_undo(env: Environment) -> None:
    plan = Plan(env)
    rows = ('Subnet,IP,Hostname,Gateway\n10.1.0.0/24,,,\n'
            ',10.1.0.5,a,10.1.0.1\n,10.0.0.5,b,10.0.0.1\n')
    response = plan.client.request('POST', '/import?format=csv&strict=true', rows.encode())
    check_equal([gateway(plan), gateway(plan, '10.1.0.0/24')], ['10.0.0.1', '10.1.0.1'], 'gateways')
    check_has(plan.load(rows, *STRICT, '--clear-empty'), '0 created, 0 updated')
    plan.run('undo', response.headers['x-ipam-revision'])
    check_equal(gateway(plan), None, 'the gateway after the undo')


@test()
def the_gateway_of_hosts_is_set_even_if_the_router_is_a_host(env: Environment) -> None:
    plan = Plan(env)
    plan.run('network', 'add', '10.1.0.0/24')
    plan.run('allocate', '10.1.0.1')
    rows = 'IP,Hostname,Gateway\n10.0.0.1,router,\n10.0.0.5,a,10.0.0.1\n10.1.0.5,b,10.1.0.1\n'
    plan.load(rows, '--strict')
    check_equal([gateway(plan), gateway(plan, '10.1.0.0/24')], ['10.0.0.1', '10.1.0.1'], 'gateways')
    check_has(plan.load(rows, *STRICT), '0 created, 0 updated')


@test()
def an_allocator_cannot_protect_a_router_or_a_server(env: Environment) -> None:
    env.ipam('network', 'add', '10.0.0.0/24')
    token = ipam_json(env, 'token', 'create', 'team', '--role', 'allocator')['secret']
    _, client = start_server(env, '--auth', 'required')

    def send(text: str) -> Any:
        return client.request('POST', '/import?format=auto', text.encode(),
                              {'Authorization': f'Bearer {token}'}).json()

    check_equal(send('IP,Hostname,Gateway\n10.0.0.5,a,10.0.0.1\n')['errors'][0]['column'],
                'Gateway', 'the column')
    report = send('option domain-name-servers 10.0.0.2;\nhost a { fixed-address 10.0.0.5; }\n')
    check_equal((report['created'], [one.get('reason') for one in report['warnings']]),
                (1, ['ADDRESS_UNPROTECTED']), 'the result')


@test()
def a_server_is_reserved_in_a_network_that_only_ipam_has(env: Environment) -> None:
    plan = Plan(env)
    plan.run('network', 'add', '172.16.0.0/12', '--status', 'container')
    configuration = ('subnet 192.168.1.0 netmask 255.255.255.0 {\n'
                     '  option domain-name-servers 10.0.0.1, 172.16.0.53, 192.0.2.53; }\n')
    check_has(plan.load(configuration, '--strict'), '2 created')
    check_has(plan.load(configuration, *STRICT), '0 created, 0 updated')
    check_has(plan.run('allocate', '10.0.0.0/24'), 'IP: 10.0.0.2\n')


@test()
def a_strict_import_needs_every_included_file(env: Environment) -> None:
    plan = Plan(env)
    for text in ('subnet 10.1.0.0 netmask 255.255.255.0 {}\ninclude "missing";\n',
                 'dhcp-range=10.1.0.9,10.1.0.99,255.255.255.0\nconf-file=missing\n',
                 '{"Dhcp4": {"subnet4": [{"subnet": "10.1.0.0/24"} <?include "missing"?> ]}}\n',
                 '$ORIGIN example.com.\na IN A 10.0.0.5\n$INCLUDE missing\n'):
        check_has(plan.load(text, '--strict', code=1), '"missing"', 'nothing was imported')
        check_has(plan.load(text, '--dry-run'), 'warning: ', '"missing"')
        refusal = upload(plan.client, 'format=auto&strict=true', text, 409)
        check_equal(refusal['errors'][0]['reason'], 'ADDRESS_UNPROTECTED', 'the reason')


@test()
def a_line_with_nul_bytes_does_not_stop_a_lease_file(env: Environment) -> None:
    plan = Plan(env)
    leases = [f'10.0.0.{n},02:00:00:00:00:{n},,3600,4102444800,1,0,0,pc-{n},0,\n'
              for n in (10, 11, 12)]
    Path(env.path('leases')).write_text(
        'address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,'
        'state,user_context\n' + leases[0] + '\0' * 90 + leases[1] + leases[2])
    check_has(plan.run('observation', 'import', 'leases'), 'It was skipped')
    seen = json.dumps(plan.client.get('/observations').json())
    check('pc-10' in seen and 'pc-12' in seen, seen)
