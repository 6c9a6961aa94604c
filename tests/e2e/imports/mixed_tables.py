"""Follows the advice for tables that mix hosts, ranges and text in one column."""
import re

from harness import Environment, test
from imports.repeating import Plan, check_has
from imports.table_remedies import MARKDOWN, NINE, Remedy, follow, follow_all

BLOCK = '10.0.0.8-10.0.0.16,Phones\n'
PHONE = '10.0.0.9,Lobby\n'
TYPED = (r'(?s)Notes(.*Phones)', r'Notes,Type\1,reservation')
SETTINGS = MARKDOWN + '\n| Item | Value |\n|---|---|\n| Relay | 10.0.0.9 |\n'
REMEDIES = [
    Remedy('If 10.0.0.8-10.0.0.16 is a range for several hosts', f'IP,Notes\n{BLOCK}{PHONE}',
           '"reason":"Phones"', TYPED),
    Remedy('a name to 1 range', f'Range,Use\n{BLOCK}', '"reason":"Phones"'),
    Remedy('one range (FIRST-LAST)', 'IP,Notes\n10.0.0.9+,Guests\n', '"10.0.0.40"',
           (r'\+', '-10.0.0.40')),
    Remedy('Write one address', 'Range,Notes\n10.0.0.7 / .9,Relay\n', '"start":"10.0.0.9"',
           (' / ', ',Relay\n10.0.0')),
    Remedy('move other text to another column', f'IP,Notes\n{PHONE}on order,Relay\n', NINE,
           ('on order,', ',on order: ')),
    Remedy('separate the columns with commas', '10.0.0.9 - relay\n', '"hostname":"relay"',
           ('(.*) - ', r'ip,hostname\n\1,')),
    Remedy('map "Value" to ip', SETTINGS + '| Uplink | none |\n| Pool | 10.0.0.20-10.0.0.29 |\n',
           NINE, options='--column Value=ip'),
    Remedy('map "NTP" to cidr', MARKDOWN + '\n| Box | NTP |\n|---|---|\n| b | 10.4.0.0/24 |\n',
           '"cidr":"10.4.0.0/24"', options='--column NTP=cidr'),
    Remedy('map the column to another field', SETTINGS, '"hostname":"a"',
           options='--column Value=ignore'),
]


@test()
def remedies_for_mixed_tables_solve_their_problems(env: Environment) -> None:
    follow_all(env, follow, REMEDIES)


@test()
def api_has_remedies_for_mixed_tables_with_a_range_after_its_host(env: Environment) -> None:
    plan = Plan(env)

    def preview(rows: str, query: str = '') -> str:
        return plan.client.request('POST', f'/import?format=csv&dry_run=true{query}', rows.encode(),
                                   {'Content-Type': 'application/octet-stream'}).body.decode()

    objects = ('allocation 10.0.0.9', 'reservation 10.0.0.8-10.0.0.16')
    rows = f'IP,Notes\n{PHONE}{BLOCK}'
    check_has(preview(rows), 'If 10.0.0.8-10.0.0.16 is a range for several hosts')
    check_has(preview(re.sub(*TYPED, rows)), *objects)
    rows = f'Range,Notes\n{PHONE}10.0.0.8-10.0.0.16,DHCP\n'
    check_has(preview(rows), 'map their column to ip')
    check_has(preview(rows, '&column=Range%3Dip'), *objects)
