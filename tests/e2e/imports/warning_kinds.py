"""Tests that imports and their undo decide by facts, whatever the names in their messages say."""
import json

from harness import Environment, check, check_equal, check_has, test
from imports.steps import UPDATE, Plan


@test()
def warning_kinds_are_reported_and_survive_a_retry(env: Environment) -> None:
    plan = Plan(env, gateway='10.0.0.254')
    plan.allocate(hostname='gone')
    outdated = plan.export().splitlines()[-1]
    plan.allocate(hostname='db')
    plan.run('release', '10.0.0.1')
    rows = ('{"cidr":"10.0.0.0/24","gateway":"10.0.0.253"}\n'
            f'{outdated}\n{{"ip":"10.0.0.2","hostname":"web"}}\n')
    refusal = plan.load(rows, code=1)
    check('row 3' in refusal and 'row 2' not in refusal, refusal)
    printed = plan.load(rows, *UPDATE, '--dry-run', '--output', 'json')
    reports = [json.loads(printed.splitlines()[0])]  # The warning about the gateway follows.
    reports += [plan.client.request('POST', '/import?format=json&on_conflict=update', rows.encode(),
                                    {'Idempotency-Key': 'once'}).json() for _ in range(2)]
    for report in reports:
        check_equal([(one.get('kind'), one.get('reason')) for one in report['warnings']],
                    [('lost_value', None), ('outdated_row', None),
                     ('lost_value', 'HOLDER_REPLACED')], 'the warnings')


@test()
def a_name_cannot_change_how_an_import_is_undone(env: Environment) -> None:
    plan = Plan(env, quarantine_seconds=3600)
    plan.load('type,range,tags\nreservation,10.0.0.1-10.0.0.9,dhcp\n')
    plain, imitation = {'hostname': 'pc'}, {'hostname': '', 'name': 'pc (back from quarantine)'}

    def load(ip: str, *rows: dict[str, str]) -> None:
        plan.load(''.join(json.dumps({'ip': ip, **row}) + '\n' for row in rows), *UPDATE,
                  '--clear-empty')

    def state_after_undo(ip: str, *rows: dict[str, str]) -> str:
        load(ip, *rows)
        check_equal(plan.client.get('/allocations').json()[0]['hostname'], rows[-1]['hostname'],
                    'the hostname')
        plan.run('undo', plan.client.get('/vrfs').headers['x-ipam-revision'])
        return str(plan.run('address', 'show', ip))

    check('quarantined' not in state_after_undo('10.0.0.1', imitation), 'a quarantine remains')
    # Different descriptions keep two rows from being combined.
    renaming = [{**plain, 'description': 'a'}, {**imitation, 'description': 'b'}]
    for ip, rows in ('10.0.0.2', [plain]), ('10.0.0.3', renaming):
        load(ip, plain)
        plan.run('release', ip)
        check_has(state_after_undo(ip, *rows), 'quarantined')
