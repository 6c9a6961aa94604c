"""Tests the columns for the site, tenant, VLAN and MAC address that only a workbook export has."""
import io
import re
import zipfile
from pathlib import Path

from harness import Environment, check_equal, check_has, test
from imports.samples import SHEET, edited_workbook
from imports.steps import UPDATE, Plan

APPENDED = ['metadata.site', 'metadata.tenant', 'metadata.vlan', 'metadata.mac']
MAC = '02:00:00:00:00:01'
NETWORK_ROW, HOST_ROW = 2, 3


def exported(plan: Plan) -> tuple[bytes, list[list[str]]]:
    """Returns a workbook and the filled cells of its rows."""
    data = plan.client.get('/export?format=xlsx').body
    with zipfile.ZipFile(io.BytesIO(data)) as book:
        rows = book.read(SHEET).decode().split('<row ')[1:]
    return data, [re.findall('<t>(.*?)</t>', row) for row in rows]


def import_edits(plan: Plan, edits: dict[tuple[int, str], str], *options: str) -> list[object]:
    """Edits a new export, imports it, and returns the metadata of the network and of the host."""
    data, rows = exported(plan)
    Path(plan.env.path('plan.xlsx')).write_bytes(edited_workbook(data, rows[0], edits))
    plan.run('import', 'plan.xlsx', *UPDATE, '--strict', *options)
    return [one.get('metadata', {})
            for one in (plan.client.get('/networks/net-1').json(), plan.host())]


@test()
def workbook_columns_show_own_values_and_apply_edits(env: Environment) -> None:
    site, tenant, vlan, mac = APPENDED
    network = {'site': '007', 'tenant': 'Shop', 'vlan': '10'}
    plan = Plan(env, metadata=network)
    plan.allocate(hostname='till', mac=MAC)
    plan.run('field', 'add', 'rack', '--for', 'allocation')
    header, first, second = exported(plan)[1]
    check_equal(header, plan.export('csv').splitlines()[0].split(',') + APPENDED, 'the header')
    check_equal((first[-3:], second[-1], 'Shop' in second), (['007', 'Shop', '10'], MAC, False),
                'the cells')
    check_equal(import_edits(plan, {}, '--clear-empty'), [network, {'mac': MAC}], 'no edit')
    edits = {(NETWORK_ROW, site): 'Leeds', (NETWORK_ROW, vlan): '20', (HOST_ROW, tenant): 'Cafe',
             (HOST_ROW, mac): '0200.0000.00AB'}
    check_equal(import_edits(plan, edits), [{**network, 'site': 'Leeds', 'vlan': '20'},
                                            {'tenant': 'Cafe', 'mac': '02:00:00:00:00:ab'}], 'edit')
    check_equal(import_edits(plan, {(HOST_ROW, 'metadata'): f'{{"mac":"{MAC}"}}'})[1],
                {'tenant': 'Cafe', 'mac': MAC}, 'an edit of the JSON')
    check_equal(import_edits(plan, {(NETWORK_ROW, vlan): '', (HOST_ROW, mac): ''}, '--clear-empty'),
                [{'site': 'Leeds', 'tenant': 'Shop'}, {'tenant': 'Cafe'}], 'emptied cells')


@test()
def workbook_columns_give_a_copied_row_its_own_mac(env: Environment) -> None:
    plan = Plan(env)
    plan.allocate(hostname='till', mac=MAC)
    for number, mac, options in (2, '02:00:00:00:00:02', []), (3, '', ['--clear-empty']):
        edits = {(HOST_ROW, 'ip'): f'10.0.0.{number}', (HOST_ROW, 'hostname'): f'till-{number}',
                 (HOST_ROW, 'metadata.mac'): mac}
        check_equal(import_edits(plan, edits, *options)[1], {'mac': MAC}, 'the original')
        check_equal(plan.client.get(f'/allocations/alloc-{number}').json().get('mac') or '', mac,
                    'the copy')


@test()
def workbook_columns_report_the_emptied_mac_of_a_copied_row(env: Environment) -> None:
    plan = Plan(env)
    plan.allocate(hostname='till', mac=MAC)
    data, rows = exported(plan)
    Path(env.path('plan.xlsx')).write_bytes(edited_workbook(data, rows[0], {
        (HOST_ROW, 'ip'): '10.0.0.2', (HOST_ROW, 'hostname'): 'b', (HOST_ROW, 'metadata.mac'): ''}))
    for options in ['--dry-run'], []:
        check_has(plan.run('import', 'plan.xlsx', *UPDATE, '--strict', *options),
                  '1 emptied cell is ignored', 'add --clear-empty')
    plan.run('import', 'plan.xlsx', *UPDATE, '--clear-empty')
    check_equal([one.get('mac') or '' for one in plan.client.get('/allocations').json()],
                [MAC, ''], 'the MAC addresses')


@test()
def workbook_columns_report_the_emptied_tenant_of_a_copied_row(env: Environment) -> None:
    plan = Plan(env, metadata={'tenant': 'Shop', 'site': 'Leeds'})
    data, rows = exported(plan)
    copy = {(NETWORK_ROW, 'cidr'): '10.1.0.0/24', (NETWORK_ROW, 'metadata.tenant'): ''}
    for edits in {**copy, (NETWORK_ROW, 'revision'): ''}, copy:
        Path(env.path('plan.xlsx')).write_bytes(edited_workbook(data, rows[0], edits))
        for mode in 'fail', 'skip', 'update':
            check_has(plan.run('import', 'plan.xlsx', '--on-conflict', mode, '--dry-run'),
                      '1 emptied cell is ignored',
                      'add --clear-empty' + ' --on-conflict update' * (mode != 'update'))
    plan.run('import', 'plan.xlsx', '--clear-empty', *UPDATE)
    check_equal(plan.client.get('/networks/net-2').json()['metadata'], {'site': 'Leeds'},
                'the copy')
