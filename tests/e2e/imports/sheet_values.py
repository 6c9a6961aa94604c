"""Tests which site, tenant and VLAN the hosts and the subnets of a spreadsheet get."""
import json
from typing import Any

from harness import Environment, check, check_equal, check_has, test
from imports.results import without_stamps
from imports.steps import STRICT, UPDATE, Plan, import_bytes, upload

CUSTOMER = ('Subnet,Site,Tenant,VLAN,IP,Hostname\n203.0.113.0/29,fra,Initech,10,,\n'
            '203.0.113.0/29,fra,Initech,010,203.0.113.2,srv1\n'
            '203.0.113.0/29,fra,Globex,10,203.0.113.3,srv2\n')
COPIES = {'site': 'fra', 'tenant': 'Initech', 'vlan': '10'}


def metadata(plan: Plan, kind: str) -> dict[str, Any]:
    rows = map(json.loads, plan.export().splitlines())
    return {row.get('ip') or row.get('start') or row['cidr']: row.get('metadata', {})
            for row in rows if row['type'] == kind}


def check_repeatable(plan: Plan, rows: str, *options: str) -> None:
    before = plan.export()
    for more in ((), ('--clear-empty',)):
        check_has(plan.load(rows, *STRICT, *options, *more), '0 created, 0 updated')
    check_equal(plan.export(), before, 'the export after another import')


@test()
def a_host_from_a_spreadsheet_follows_its_network(env: Environment) -> None:
    plan = Plan(env)
    plan.load(CUSTOMER)
    check_equal(metadata(plan, 'allocation'),
                {'203.0.113.2': {}, '203.0.113.3': {'tenant': 'Globex'}}, 'the own values')
    check_repeatable(plan, CUSTOMER)
    upload(plan.client, 'format=csv', 'Start,End,Site\n203.0.113.5,203.0.113.6,fra\n')
    check_equal(metadata(plan, 'reservation'), {'203.0.113.5': {}}, 'the values of a range')
    plan.run('network', 'edit', '203.0.113.0/29', '--tenant', 'Hooli')
    check_has(plan.run('list', '--where', 'tenant=Hooli'), 'srv1')
    check_equal(plan.client.get('/allocations?q=tenant%3DInitech').json(), [], 'the old tenant')


@test()
def an_update_removes_the_copies_of_a_networks_values(env: Environment) -> None:
    plan = Plan(env, metadata=COPIES)
    for number in (5, 6):
        plan.allocate(ip=f'10.0.0.{number}', hostname=f'a{number}', metadata=COPIES)
    rows = 'IP,Hostname,Site,Tenant,VLAN\n10.0.0.5,a5,fra,Initech,10\n'
    check_has(plan.load(rows, '--on-conflict', 'skip', '--strict'), '1 skipped')
    check_has(plan.load(rows, *STRICT, '--dry-run'), 'metadata.tenant: Initech →')
    check_has(plan.load(rows, *STRICT), '1 updated')
    check_equal(metadata(plan, 'allocation'), {'10.0.0.5': {}, '10.0.0.6': COPIES}, 'the values')
    plan.run('allocation', 'edit', '--where', 'network=10.0.0.0/24 metadata.tenant=Initech',
             '--metadata', 'tenant', '--yes')
    check('tenant' not in metadata(plan, 'allocation')['10.0.0.6'], 'the upgrade step failed')


@test()
def exports_keep_a_value_that_equals_the_networks(env: Environment) -> None:
    plan = Plan(env, metadata=COPIES)
    plan.allocate(ip='10.0.0.5', metadata={**COPIES, 'ilo': '10.0.0.9'})
    for form in ('json', 'csv', 'xlsx'):
        exported = plan.client.get(f'/export?format={form}').body
        check_equal(import_bytes(env, exported)[1], without_stamps(plan.export()), form)
    plan.load('IP Address,Status,Role,Tenant,Assigned,NAT (Inside)\n'
              '10.0.0.6/24,Active,,Initech,False,10.0.0.10\n')
    check_equal(metadata(plan, 'allocation')['10.0.0.6']['tenant'], 'Initech', "NetBox's tenant")


@test()
def a_new_subnet_takes_what_all_its_hosts_have(env: Environment) -> None:
    plan = Plan(env)
    rows = ('Subnet,Site,Tenant,Role,VLAN,IP,iLO,Hostname\n'
            '10.1.0.0/24,fra,Acme,db,10,10.1.0.11,10.9.0.11,a\n'
            '10.1.0.0/24,fra,Acme,db,10,10.1.0.12,10.9.0.12,b\n'
            ',ams,Acme,db,20,10.2.0.11,,c\n'
            '10.3.0.0/24,fra,Acme,,30,10.3.0.11,,d\n10.3.0.0/24,ams,,,trunk,10.3.0.12,,e\n')
    options = ('--create-subnets', '24', '--column', 'IP=ip', '--column', 'iLO=ip')
    plan.load(rows, *options)
    plan.load('Lab 10.4.0.0/24\nIP,Hostname,Site,VID,VLAN Group\n10.4.0.5,f,ams,40,core\n')
    plan.load('IP,Hostname,Location\n10.5.0.5,g,Room 12\n', *options[:2])
    check_equal(metadata(plan, 'network'), {
        '10.0.0.0/24': {}, '10.1.0.0/24': {'site': 'fra', 'tenant': 'Acme', 'vlan': '10'},
        '10.2.0.0/24': {'site': 'ams', 'vlan': '20'}, '10.3.0.0/24': {},
        '10.4.0.0/24': {'site': 'ams', 'vlan': '40', 'vlan_group': 'core'}, '10.5.0.0/24': {},
        '10.9.0.0/24': {'site': 'fra'}}, 'the subnets')
    hosts = metadata(plan, 'allocation')
    check_equal([hosts['10.1.0.11'], hosts['10.2.0.11']],
                [{'role': 'db'}, {'role': 'db', 'tenant': 'Acme'}], 'the hosts')
    check_repeatable(plan, rows, *options)


@test()
def a_column_can_be_mapped_to_a_site_a_tenant_or_a_role(env: Environment) -> None:
    plan = Plan(env)
    report = plan.load('Subnet,VLAN,Site,DC,Client,Use\n10.1.0.0/24,,Hall 2,fra,Acme,lab\n'
                       ',20,,ams,,\n', '--column', 'DC=site', '--column', 'Client=tenant',
                       '--column', 'Use=role')
    check_has(report, 'Site=ignore', 'DC=metadata.site', 'VLAN 20 in ams')
    check_equal(metadata(plan, 'network')['10.1.0.0/24'],
                {'site': 'fra', 'tenant': 'Acme', 'role': 'lab'}, 'the values')


@test()
def a_move_drops_the_values_of_the_old_network(env: Environment) -> None:
    plan = Plan(env, metadata=COPIES)
    plan.run('network', 'add', '10.1.0.0/24', '--site', 'ams', '--vlan', '20')
    plan.allocate(ip='10.0.0.5', hostname='a', metadata=COPIES)
    plan.allocate(ip='10.0.0.6', hostname='b', metadata={'site': 'home'})
    plan.run('move', '10.0.0.5', '--to', '10.0.0.7')
    check_equal(metadata(plan, 'allocation')['10.0.0.7'], COPIES, 'within the network')
    plan.run('move', '10.0.0.0/24', '--to', '10.1.0.0/24', '--keep-offset', '--yes')
    check_equal(metadata(plan, 'allocation'),
                {'10.1.0.6': {'site': 'home'}, '10.1.0.7': {'tenant': 'Initech'}}, 'the values')


@test()
def a_mistyped_value_does_not_replace_a_valid_one(env: Environment) -> None:
    plan = Plan(env, metadata={'vlan': '10'})
    plan.allocate(ip='10.0.0.5', hostname='a', metadata={'mac': '02:00:00:00:00:05'})
    edited = plan.export('csv').replace('00:05', '00:O5').replace(',a,', ',b,')
    line = 1 + next(n for n, text in enumerate(edited.splitlines()) if 'O5' in text)
    check_has(plan.load(edited, *STRICT, code=1), f'row {line}: metadata.mac of 10.0.0.5 stays')
    check_has(plan.load(edited, *UPDATE), '1 updated', f'row {line}: metadata.mac')
    check_equal((plan.host()['hostname'], plan.host()['mac']), ('b', '02:00:00:00:00:05'), 'host')
    check_has(plan.load('Subnet,VLAN\n10.0.0.0/24,1O\n', *UPDATE), 'row 2: metadata.vlan')
    check_equal(metadata(plan, 'network')['10.0.0.0/24'], {'vlan': '10'}, 'the VLAN')
