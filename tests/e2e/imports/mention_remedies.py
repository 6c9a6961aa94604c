"""Follows the remedy for addresses that a file only mentions."""
import json
import re
from pathlib import Path
from typing import NamedTuple

from harness import Environment, check, check_equal, check_has, test
from imports.remedies import follow_all
from imports.samples import table
from imports.steps import UPDATE, Plan

MARK = 'which no row allocates or reserves'


class Mention(NamedTuple):
    words: str  # all addresses and ranges that the report must name
    text: str
    options: str = ''


LAB = 'Subnet,Description\n10.1.0.0/24,'
SUBNETS = table('Subnet,Name', '10.1.0.0/24,a', '10.2.0.0/24,b')
MENTIONS = [
    Mention('10.1.0.1', LAB + 'HSRP VIP 10.1.0.1 and DNS 192.0.2.1\n'),
    Mention('10.1.0.100-10.1.0.199', LAB + 'Tills (10.1.0.100-.199)\n'),
    Mention('10.1.0.1-10.1.0.4 10.1.0.6-10.1.0.9',
            LAB + '10.1.0.1 through 10.1.0.9\n\nIP,Name\n10.1.0.5,a\n'),
    Mention('10.1.0.128-10.1.0.159', LAB + 'VPN 10.1.0.128/27\n'),
    Mention('10.1.0.3-10.1.0.9', LAB + 'Caixas de 10.1.0.3 a 10.1.0.9\n'),
    Mention('10.9.0.1', 'Subnet,Name\n10.9.0.1/32,Loopback\n'),
    Mention('fd00::1', 'Subnet,Description\nfd00::/64,Lab (router fd00::1)\n'),
    Mention('10.1.0.1', 'Subnet,VRF,Description\n10.1.0.0/24,lab,VIP 10.1.0.1\n'),
    Mention('10.1.0.7', 'Name,IP,Notes\na,10.1.0.5,(iLO 10.1.0.7)\n', '--create-subnets 24'),
    Mention('10.1.9.7', 'Name,IP,Notes\na,10.1.0.5,iLO 10.1.9.7\n', '--create-subnets 16'),
    Mention('10.1.1.7', 'Name,IP,Notes\na,10.1.0.5/23,iLO 10.1.1.7\n', '--create-subnets 24'),
    Mention('10.1.0.2', 'Subnet,Name,Port on core (10.1.0.2)\n10.1.0.0/24,a,7\n'),
]


def added_rows(report: str) -> list[str]:
    """Returns the table that the warning describes, as lines of CSV."""
    (*columns, vrf, vrf_column), = re.findall(
        MARK + r': .* columns "(.*?)", "(.*?)" and "(.*?)"'
        r'(?:, and with "(.*)" in a column "(.*)")?', report)
    rows = [[*columns, vrf_column],
            *([one.split('-')[0], one.split('-')[-1], 'in use', vrf]
              for one in re.findall(r'(\S+) \(row \d+\)', report))]
    return [','.join(filter(None, row)) for row in rows]


def follow_mention(env: Environment, mention: Mention, database: str) -> None:
    def load(text: str, *options: str) -> str:
        Path(env.path(f'{database}-rows')).write_text(text)
        return str(env.ipam('import', f'{database}-rows', '--strict', '--db', database,
                            *mention.options.split(), *options).stdout)

    rows = added_rows(load(mention.text, '--dry-run'))
    report = load('\n'.join([mention.text, *rows]))
    check(MARK not in report, f'the problem remains: {report}')
    stored = map(json.loads, env.ipam('export', '--db', database).stdout.splitlines())
    check_equal(['-'.join(dict.fromkeys((row['start'], row['end']))) for row in stored
                 if row['type'] == 'reservation' and not row.get('tags')],
                mention.words.split(), 'the reservations')


@test()
def mention_remedies_reserve_addresses_from_any_text(env: Environment) -> None:
    follow_all(env, follow_mention, MENTIONS)


@test()
def mention_remedies_continue_in_the_next_preview(env: Environment) -> None:
    plan = Plan(env)
    text = 'Subnet,Description\n' + ''.join(f'10.1.{i}.0/24,VIP 10.1.{i}.1\n'
                                            for i in range(120))
    report = plan.load(text, '--dry-run')
    check_has(report, 'reserve the listed ones and preview the import again')
    text += '\n'.join(['', *added_rows(report), ''])
    text += '\n'.join(added_rows(plan.load(text, '--dry-run'))[1:])
    check('warning' not in plan.load(text), 'a warning remains')
    check_equal(plan.export().count('"reason":"in use"'), 120, 'the reservations')


@test()
def mention_remedies_spare_exports_and_unused_addresses(env: Environment) -> None:
    plan = Plan(env, description='VIP 10.0.0.1', metadata={'password': 'x'})
    for text in (plan.export('csv'), plan.export(), LAB + 'All of 10.1.0.1-10.1.0.254 in v1.2\n',
                 LAB + 'Scanned every .1 second\n',
                 'Subnet,Name,First usable,Last usable\n10.1.0.0/24,a,10.1.0.1,10.1.0.254\n',
                 'Name,IP,Gateway,Notes\na,10.1.0.5,10.1.0.1,via 10.1.0.1\n'):
        report = plan.load(text, '--dry-run', '--create-subnets', '24', *UPDATE)
        check('warning' not in report, report)
    report = plan.load(SUBNETS + 'Printers use .50 to .60.\n', '--dry-run')
    check(MARK not in report, report)
    upload = plan.client.post('/import?format=csv&strict=true&create_subnets=16',
                              b'ip,description\n10.1.0.5,iLO 10.1.9.7\n', 200).json()
    check_has(upload['warnings'][0]['detail'], f'10.1.9.7 (row 2), {MARK}')
