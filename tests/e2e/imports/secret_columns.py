"""Tests that a preview masks secret columns, and that an import never stores them unannounced."""
import json
from pathlib import Path

from harness import ROOT, Environment, check, check_equal, check_has, test
from imports.results import options_for
from imports.steps import UPDATE, Plan, preview

FORMS = [('--output', form) for form in ('table', 'json', 'csv')]


@test()
def a_masked_column_is_announced_with_the_option_that_leaves_it_out(env: Environment) -> None:
    plan = Plan(env)
    late = ''.join(f'10.7.{n // 200}.{n % 200 + 1},h{n},\n' for n in range(310))
    for heading, rows in (
            ('SNMP Community', 'Hostname,IP Address,{}\nsw,10.0.0.2,hunter2\n'),
            ('root pw', 'Hostname,Where,{}\nsw,10.0.0.3,hunter2\n'),
            ('metadata.psk', 'ip,{}\n10.0.0.4,hunter2\n'),
            ('Admin pass', 'IP,Hostname,{}\n' + late + '10.0.0.5,last,hunter2\n'),
            ('iLO', 'IP,Hostname,Password,\n,,{},Rack\n10.0.0.6,a,hunter2,R1\n'),
            ('Door PIN', 'Site,{}\nLeeds,hunter2\n'),
            ('Root password',
             'header-network,address*,netmask*,EA-{}\nnetwork,10.8.0.0,255.255.255.0,hunter2\n')):
        rows = rows.format(heading)
        for form in FORMS:
            output = plan.load(rows, '--create-subnets', '24', '--dry-run', '--strict', *form)
            check('hunter2' not in output and f'{heading}=ignore' in output, output)
        output = plan.load(rows, '--create-subnets', '24', '--dry-run')
        output = plan.load(rows, '--create-subnets', '24', *options_for(output, 'holds secrets'))
        check('holds secrets' not in output and 'hunter2' not in plan.export(), output)
    output = plan.load('IP,SNMP Community\n10.0.0.9,hunter2\n', '--strict')
    check_has(output, '"SNMP Community" is stored as metadata',
              "import again with --column 'SNMP Community=ignore'")
    check('To leave it out' not in output, output)
    check_has(plan.export(), '"snmp community":"hunter2"')


@test()
def a_secret_column_is_masked_in_every_field(env: Environment) -> None:
    plan = Plan(env)
    plan.run('network', 'add', '10.81.0.0/24')
    table = json.loads(Path(ROOT, 'tests/data/secret-columns.json').read_bytes())
    for case in table['cases']:
        Path(env.path('secrets.csv')).write_text('\n'.join(case['rows']))
        for field in case['fields']:
            options = [('--dry-run', '--on-conflict', 'skip', *form) for form in FORMS]
            for given in (*options, ('--dry-run',), ('--dry-run', '--strict')):
                done = env.ipam('import', 'secrets.csv', '--column', f'Password={field}', *given,
                                '--server', f'http://127.0.0.1:{plan.client.port}', expect=None)
                output = done.stdout + done.stderr
                check_has(output, 'Password')
                check(not any(secret in output.lower() for secret in table['secrets']),
                      f'{field} {given}: {output}')


@test()
def other_warnings_and_errors_do_not_displace_the_announcement(env: Environment) -> None:
    plan = Plan(env)
    check_has(plan.load('IP,PW\n10.5.0.1,hunter2\n', '--dry-run', code=1), 'PW=ignore')
    noisy = ''.join(f'10.0.0.{n},a,\n10.0.0.{n},b,\n' for n in range(1, 120))
    output = plan.load(f'IP,Hostname,PW\n{noisy}10.0.0.200,c,hunter2\n', '--on-conflict', 'skip')
    check_has(output, 'more than 100 warnings', 'PW=ignore')


@test()
def old_and_new_secrets_stay_out_of_changes_warnings_and_errors(env: Environment) -> None:
    plan = Plan(env)
    plan.run('field', 'add', 'pin', '--for', 'allocation', '--type', 'integer')
    plan.load('IP,Hostname,Password\n10.0.0.2,sw,hunter1\n')
    rows = 'IP,Hostname,Password,PIN\n10.0.0.2,sw,hunter2,\n10.0.0.3,ap,,"hunter""3"\n'
    for mode in ('update', 'skip'):
        for form in FORMS:
            for strict in ((), ('--strict',)):
                output = plan.load(rows, '--dry-run', '--on-conflict', mode, *form, *strict,
                                   code=len(strict))
                check('hunter' not in output, output)
                check_has(output, 'must be a whole number, not •••')
    check_has(plan.load(rows, '--dry-run', *UPDATE), 'metadata.password: ••• → •••')

    report = preview(plan.client, rows, 'on_conflict=update')
    check_equal(report['rows'][0]['fields'], {'metadata.password': ['hunter1', 'hunter2']}, 'API')
    check_equal([(one['secret_keys'], one.get('suggest_ignore'))
                 for one in report['tables'][0]['columns'] if one.get('secret')],
                [(['metadata.password'], True), (['metadata.pin'], None)], 'the secret columns')
    warning, = (one for one in report['warnings'] if 'hunter' in one['detail'])
    check('hunter' not in warning['masked_detail'] + json.dumps(report['tables']), f'{report}')
