"""Follows each remedy that an import proposes for a row of an existing object."""
import datetime
import json
import re

from harness import Environment, check, check_equal, check_has, test
from imports.results import check_silent
from imports.samples import POOL_ROW, with_cells
from imports.steps import STRICT, UPDATE, Plan, leasable


def from_elsewhere(exported: str) -> str:
    """Returns the export with the revisions of another database."""
    return re.sub(r'@\d+/\d+', '@9999/1', exported)


@test()
def row_remedies_apply_lost_edits(env: Environment) -> None:
    plan = Plan(env)
    plan.allocate(hostname='db', description='alpha')

    def check_remedy(exported: str, wanted: str) -> None:
        cells = {'description': wanted}
        check_has(plan.load(with_cells(exported, cells), *STRICT, code=1),
                  'export again, and repeat your edit')
        check_silent(plan.load(with_cells(plan.export('csv'), cells), *STRICT))
        check_equal(plan.host()['description'], wanted, 'the description')
    exported = plan.export('csv')
    plan.load(exported.replace('alpha', 'beta'), *STRICT)
    check_remedy(exported, 'alpha')
    plan.run('allocation', 'edit', '10.0.0.1', '-d', 'direct')
    check_remedy(exported, 'gamma')


@test()
def row_remedies_restore_a_released_host(env: Environment) -> None:
    plan = Plan(env)
    plan.allocate(hostname='db')
    plan.allocate(hostname='web')
    exported = plan.export('csv')
    plan.run('release', '10.0.0.1')
    check_equal(re.findall(r'(\S+) already exists', plan.load(exported, code=1)),
                ['10.0.0.0/24', '10.0.0.2'], 'the existing objects')
    check_has(plan.load(exported, *UPDATE), "skipped: clear the row's revision")
    check_silent(plan.load(plan.export('csv'), *STRICT))
    check_silent(plan.load(with_cells(exported, {'revision': ''}), *STRICT))
    check_has(plan.export(), '"db"')


@test()
def row_remedies_apply_edited_json(env: Environment) -> None:
    plan = Plan(env)
    plan.run('field', 'add', 'rack', '--for', 'allocation')
    plan.allocate(hostname='db', metadata={'rack': 'a'})
    exported = from_elsewhere(plan.export('csv'))
    for ip, outcome in (('10.0.0.1', 'give both the same value'), ('10.0.0.2', 'column applies')):
        rows = with_cells(exported, {'ip': ip, 'metadata': json.dumps({'rack': ip})})
        report = plan.load(rows, *UPDATE)
        check_has(report, outcome, 'To apply the JSON')
        check_silent(plan.load(rows, *report.split('`')[1].split()))
        check_has(plan.export(), f'"rack":"{ip}"')
    check_silent(plan.load(with_cells(exported, {'metadata': '{"rack":"c"}', 'metadata.rack': 'c'}),
                           *STRICT))
    check_equal(plan.host()['metadata'], {'rack': 'c'}, 'the metadata')


@test()
def row_remedies_clear_emptied_cells(env: Environment) -> None:
    plan = Plan(env, description='office')
    plan.run('field', 'add', 'rack', '--for', 'allocation')
    plan.allocate(hostname='db', description='alpha', tags=['old'], metadata={'rack': 'a'})
    exported = plan.export('csv')
    plan.client.request('PATCH', '/allocations/alloc-1', {'owner': 'later'})
    rows = with_cells(exported, {'description': '', 'tags': '', 'metadata.rack': ''})
    for other in ((exported, *UPDATE), (rows, '--on-conflict', 'skip'),
                  (exported, *UPDATE, '--column', 'description=ignore')):
        check('emptied' not in plan.load(*other), f'there is advice for {other}')
    check_has(plan.load(with_cells(rows, {'ip': '10.0.0.9'}), *UPDATE, '--dry-run'), '1 emptied')
    rows = rows.replace('office', '')
    report = plan.client.post('/import?format=csv&on_conflict=update', rows.encode(), 200).json()
    check_equal([(one['parameter'], one['value'], one['count']) for one in report['advice']],
                [('clear_empty', 'true', 4)], 'the advice')
    check_has(plan.load(rows, *STRICT), 'advice: 4 emptied cells', 'add --clear-empty')
    check_equal(plan.host()['description'], 'alpha', 'the description')
    check_silent(plan.load(rows, *STRICT, '--clear-empty'))
    check_equal([plan.host().get(name) or None
                 for name in ('description', 'tags', 'metadata', 'owner')],
                [None, None, None, 'later'], 'the host')
    check_silent(plan.load(rows, *STRICT, '--clear-empty'))
    check('advice' not in plan.load(rows, *UPDATE), 'the advice remains')


@test()
def row_remedies_change_reservations(env: Environment) -> None:
    plan = Plan(env, tags=['dhcp'])
    plan.load(POOL_ROW)
    pool = plan.client.get('/networks/net-1/reservations').json()[0]['id']
    smaller = plan.export('csv').replace('.109', '.105')
    check_has(plan.load(smaller, *STRICT, code=1),
              'change its range, use `ipam reservation edit --server ')
    plan.run('reservation', 'edit', 'net-1', pool, '--reason', 'guests')
    check_has(plan.load(smaller, *STRICT, code=1),
              'to shrink it, use `ipam reservation edit --server ')
    plan.run('reservation', 'edit', 'net-1', pool, '--end', '10.0.0.105')
    check_silent(plan.load(smaller, *STRICT))
    check_has(plan.load('ip,hostname\n10.0.0.101,laptop\n'), 'or release them')
    plan.run('release', '10.0.0.101')
    plan.run('reservation', 'add', 'net-1', '10.0.0.200-10.0.0.209')
    check_has(plan.load(POOL_ROW.replace('.10', '.20'), *UPDATE), 'remove its tag dhcp')
    other = plan.client.get('/networks/net-1/reservations').json()[1]['id']
    plan.run('reservation', 'edit', 'net-1', other, '--remove-tag', 'dhcp')
    check_equal(leasable(plan), list(range(100, 106)), 'the pools')


@test()
def row_remedies_make_direct_changes(env: Environment) -> None:
    plan = Plan(env, gateway='10.0.0.254')
    plan.allocate(hostname='db')
    rows = from_elsewhere(plan.export('csv')).replace('.254', '.253')
    check_has(plan.load(rows, *UPDATE), 'make that change directly')
    plan.run('network', 'edit', 'net-1', '--gateway', '10.0.0.253')
    check_silent(plan.load(rows, *STRICT))
    end = {'expires_at': f'{datetime.date.today().year + 2}-01-01T00:00:00Z'}
    check_has(plan.load(with_cells(rows, end), *UPDATE), 'edit the allocation')
    plan.client.expect(200, 'PATCH', '/allocations/alloc-1', end)
    check_silent(plan.load(with_cells(rows, end), *STRICT))


@test()
def row_remedies_move_a_host_and_add_its_network(env: Environment) -> None:
    plan = Plan(env)
    plan.allocate(hostname='db')
    rows = with_cells(plan.export('csv'), {'ip': '10.1.0.9', 'cidr': '10.1.0.0/24'})
    check_has(plan.load(rows, *UPDATE, code=1), 'Create the network first, or add a row for it')
    check_has(plan.load(rows + 'network,,,10.1.0.0/24\n', *UPDATE, '--dry-run'), '0 refused')
    plan.run('network', 'add', '10.1.0.0/24')
    check_has(plan.load(rows, *UPDATE), 'remove the copy and use `ipam move --server ')
    plan.run('release', '10.1.0.9')
    plan.run('move', '10.0.0.1', '--to', '10.1.0.9')
    check_equal([(one['ip'], one['hostname']) for one in plan.client.get('/allocations').json()],
                [('10.1.0.9', 'db')], 'the hosts')
