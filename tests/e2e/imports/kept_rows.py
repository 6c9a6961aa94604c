"""Tests that an import loses no row in silence, and stores no password from other text."""
import json
from pathlib import Path

from harness import Environment, check, check_equal, check_has, test
from harness.commands import ipam_json
from imports.steps import hosts

# Each text is followed by what is stored.
TEXTS = {
    'rtsp://admin:hunter2@10.5.0.11:554/live': 'rtsp://admin:***@10.5.0.11:554/live',
    'http://root:hun@ter2/x@cam.example/ is new': 'http://root:***@cam.example/ is new',
    'old pw: hunter2, new PW = hunter2': 'old pw: ***, new PW = ***',
    'user admin (Password:hunter2)': 'user admin (Password:***)',
    'AdminPass="hunter2 hunter2" since May': 'AdminPass="***" since May',
    'http://cam.example/?user=a&pwd=hunter2&x=1': 'http://cam.example/?user=a&pwd=***&x=1',
    'user/pass: admin / hunter2': 'user/pass: admin / ***',
    'user / pw: admin/hunter2 at the door': 'user / pw: admin/*** at the door',
    'Password (root): hunter2': 'Password (root): ***',
    'pw: -> hunter2': 'pw: -> ***',
    **{text: text for text in (
        'Password: (see vault)', 'Password: [in KeePass]', 'Password: -> see vault',
        'Password: https://vault.example/x/12', 'https://cam.example:8443?mail=a@b.example',
        'password: see vault', 'pw: ask Facilities', 'Password policy: strong', 'password: none',
        'http://cam.example:8080/a@b', 'ssh://git@host.example:22', 'bypass: always', 'pw: ***')}}


def imported(env: Environment, text: str, *options: str) -> str:
    """Returns what the import prints."""
    Path(env.path('sheet.csv')).write_text(text, encoding='utf-8')
    done = env.ipam('import', 'sheet.csv', '--create-subnets', '24', *options)
    return ' '.join((done.stdout + done.stderr).split())


def quoted(text: str) -> str:
    return '"' + text.replace('"', '""') + '"'


@test()
def passwords_are_cut_out_of_cells_and_titles(env: Environment) -> None:
    sheet = 'Cameras 10.5.0.0/24 (password: hunter2)\nIP,Hostname,Notes\n' + ''.join(
        f'10.5.0.{10 + number},cam-{number},{quoted(text)}\n' for number, text in enumerate(TEXTS))
    printed = imported(env, sheet, '--strict')
    check_has(printed, 'a title has a password', 'the column "Notes" has a password')
    check_equal([one['description'] for one in hosts(env).values()], list(TEXTS.values()), 'notes')
    before = env.ipam('export').stdout
    check('hunter2' not in before + printed, before + printed)
    imported(env, sheet, '--strict', '--on-conflict', 'update')
    check_equal(env.ipam('export').stdout, before, 'the data after a second import')
    imported(env, 'Site,Notes\nLeeds,alarm password: hunter2\n')
    check('hunter2' not in env.ipam('export').stdout, 'the list of sites has stored a password')


@test()
def passwords_stay_in_exports_and_in_mapped_secret_columns(env: Environment) -> None:
    imported(env, 'IP,Hostname,Password\n10.5.0.1,a,pw=hunter2\n', '--column', 'Password=metadata')
    env.ipam('allocate', '10.5.0.2', '--description', 'pw=hunter2')
    Path(env.path('all.csv')).write_text(env.ipam('export', '--format', 'csv').stdout)
    env.ipam('import', 'all.csv', '--db', 'copy')
    check_equal(json.dumps(ipam_json(env, 'list', '--db', 'copy')).count('pw=hunter2'), 2, 'copies')


@test()
def some_headings_are_secret_only_with_such_values(env: Environment) -> None:
    settings = ('Wifi code', 'Pre-shared', 'Comm string', 'RW string', 'OTP seed', 'LAPS', 'WPA2',
                'BitLocker')
    columns = {**{heading: ('hunter2', 'Encrypted') for heading in settings},
               **{heading: ('admin / hunter2', 'jsmith') for heading in ('Login', 'Admin logon')},
               'Zugang': ('root/hunter2', 'https://portal.example/a'),
               'Old BitLocker': ('hunter2', 'TPM+PIN'), 'Guest WPA2': ('hunter2', 'WPA2-PSK'),
               'Last login': ('ops / hunter2', '01/02/2027')}
    for number, (heading, (secret, harmless)) in enumerate(columns.items()):
        imported(env, f'IP,Hostname,{heading}\n10.6.{number}.1,a,no\n10.6.{number}.2,b,{secret}\n')
        imported(env, f'IP,Hostname,{heading}\n10.6.{number}.3,c,{harmless}\n', '--strict')
        check_equal(list(hosts(env)[f'10.6.{number}.3']['metadata'].values()), [harmless], heading)
    check('hunter2' not in env.ipam('export').stdout, env.ipam('export').stdout)


@test()
def a_failed_formula_is_no_comment(env: Environment) -> None:
    printed = imported(env, 'Ticket,IP,Hostname\n#N/A,10.1.0.2,a\n#4711,10.1.0.3,b\n'
                       '#REF!,10.1.0.4,c\n# 10.1.0.9 is next,,\n', '--strict')
    check_equal({ip: one.get('metadata') for ip, one in hosts(env).items()},
                {'10.1.0.2': None, '10.1.0.4': None}, 'the hosts')
    check_has(printed, 'the row with 10.1.0.3 is not imported')
    check('10.1.0.9' not in printed, printed)
    imported(env, 'Hostname,IP,Owner\na,10.1.0.2,ops\n#N/A,10.1.0.4,#N/A\n',
             '--on-conflict', 'update')
    check_equal([one.get('owner') or '' for one in hosts(env).values()], ['ops', ''], 'the owners')


@test()
def a_named_host_with_a_free_status_is_reported(env: Environment) -> None:
    printed = imported(env, 'IP,Hostname,Status\n10.1.0.2,a,Spare\n10.1.0.4,b,Available\n'
                       '10.1.0.6,c,Expired\n10.1.0.8,,Available\n10.1.0.10,d,Active\n', '--strict')
    check_equal(list(hosts(env)), ['10.1.0.10'], 'the hosts')
    check_has(printed, *(f'10.1.0.{last} has a name' for last in (2, 4, 6)))
    check('10.1.0.8 has' not in printed, printed)


@test()
def a_range_of_networks_includes_all_of_the_last_one(env: Environment) -> None:
    env.ipam('network', 'add', '10.6.0.0/16')
    imported(env, 'Range,Description\n10.6.0.0/24 - 10.6.3.0/24,Lab\n'
             '10.6.8.1/22 - 10.6.9.0/22,Test\n')
    check_equal([one['end'] for one in ipam_json(env, 'reservation', 'list', 'net-1')],
                ['10.6.3.255', '10.6.9.0'], 'the last addresses')
