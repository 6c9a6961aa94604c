"""Tests that exports import again unchanged, also after LibreOffice has saved them."""
import shutil

from harness import Skip, check, check_equal, test
from harness.servers import start_server
from imports.results import without_stamps
from imports.samples import saved_by_libreoffice
from imports.steps import import_bytes

TEXTS = ["'=x", '=2*3', '- a', ' a ', 'none', '-', 'free', 'a\u00a0b', '_x0041_', 'db', '"a";b']
# LibreOffice converts these strings to numbers or dates when it opens a CSV file, unless the
# columns are opened as text.
NUMBERS = ['0042', '3/4', '2E5']
CSV_OPTIONS = '44,34,76'  # commas, double quotes and UTF-8


def exports_of(env, texts):
    """Returns the exports of an address plan that has each text in every kind of field."""
    server, client = start_server(env)
    client.post('/vrfs', {'name': 'blue', 'description': texts[0]})
    for number, text in enumerate(texts):
        shared = {'tags': [text], 'metadata': {'Location': text}}
        described = {**shared, 'description': text, 'comments': f'{text}\n  more\n'}
        network = client.post('/networks', {'cidr': f'10.0.{number}.0/24', 'vrf': 'blue',
                                            **described}).json()['id']
        client.post('/allocations', {'network_id': network, 'name': text, 'owner': text,
                                     **described})
        client.post(f'/networks/{network}/reservations',
                    {'start': f'10.0.{number}.8', 'end': f'10.0.{number}.9', 'reason': text,
                     **shared})
    client.post('/allocations', {'network_id': network, 'hostname': 'none'})
    files = {name: client.request('GET', f'/export?format={name}').body
             for name in ('json', 'csv', 'xlsx')}
    server.stop()
    return files


@test()
def exports_keep_texts_that_look_like_placeholders(env):
    files = exports_of(env, TEXTS + NUMBERS)
    for name, data in files.items():
        check_equal(import_bytes(env, data)[1], without_stamps(files['json'].decode()), name)


@test()
def an_imported_workbook_takes_back_no_later_write(env):
    env.ipam('network', 'add', '10.7.0.0/24')
    for name in ('renewed', 'replaced', 'moved'):
        env.ipam('allocate', '10.7.0.0/24', '-H', name, '--ttl', '1h')
    env.run(['sh', '-c', './ipam export --format xlsx > plan.xlsx'])
    env.ipam('lease', 'renew', '10.7.0.1', '--ttl', '1d')
    env.ipam('release', '10.7.0.2')
    env.ipam('allocate', '10.7.0.0/24', '-H', 'successor')
    env.ipam('move', '10.7.0.3', '--to', '10.7.0.9', '--yes')
    expected = env.ipam('export').stdout
    report = env.ipam('import', 'plan.xlsx', '--on-conflict', 'update').stdout
    check('0 created, 0 updated, 3 unchanged, 1 skipped' in report, report)
    check('10.7.0.1' not in report, report)
    check(report.count('warning:') == 1, report)  # The row of the moved host follows it.
    check_equal(env.ipam('export').stdout, expected, 'the address plan')


@test(180)
def exports_survive_libreoffice(env):
    if not shutil.which('soffice'):
        raise Skip('needs LibreOffice')
    files = exports_of(env, TEXTS + NUMBERS)
    as_text = '/'.join(f'{column}/2' for column in range(1, 30))
    for source, target, *options in (
            ('xlsx', 'xlsx'), ('xlsx', 'ods'),
            ('csv', f'csv:Text - txt - csv (StarCalc):{CSV_OPTIONS}',
             f'--infilter=CSV:{CSV_OPTIONS},1,{as_text}')):
        saved = saved_by_libreoffice(env, files[source], source, target, *options)
        check_equal(import_bytes(env, saved)[1], without_stamps(files['json'].decode()),
                    f'{source} as {target}')
