"""Follows the advice for tables that mix hosts, ranges and text in one column."""
from harness import Environment, test
from imports.remedies import MARKDOWN, NINE, Remedy, follow, follow_all

BLOCK = '10.0.0.8-10.0.0.16,Phones\n'
PHONE = '10.0.0.9,Lobby\n'
TYPED = (r'(?s)Notes(.*Phones)', r'Notes,Type\1,reservation')
SETTINGS = MARKDOWN + '\n| Item | Value |\n|---|---|\n| Relay | 10.0.0.9 |\n'
REMEDIES = [
    *(Remedy('If 10.0.0.8-10.0.0.16 is a range for several hosts', f'IP,Notes\n{rows}',
             '"reason":"Phones"', TYPED) for rows in (BLOCK + PHONE, PHONE + BLOCK)),
    Remedy('map their column to ip', f'Range,Notes\n{PHONE}10.0.0.8-10.0.0.16,DHCP\n', NINE,
           options='--column Range=ip'),
    Remedy('a name to 1 range', f'Range,Use\n{BLOCK}', '"reason":"Phones"'),
    Remedy('To set the names', f'IP,Use,Type\n{PHONE}{BLOCK[:-1]},reservation\n',
           '"reason":"Phones"'),
    Remedy('a name to 1 host', 'Hostname,IP,Use\na,10.0.0.5,Mail\n,10.0.0.9,Front desk\n',
           '"name":"Front desk"'),
    Remedy('move addresses to a column "IP"', 'Subnet\n10.1.0.0/24\n10.0.0.9\n', NINE,
           (r'\n(.*)\n', r',IP\n\1,\n,')),
    Remedy('their names to a column "Name"', 'Subnet\n10.1.0.0/24\n10.0.0.9 Front desk\n',
           '"name":"Front desk"', (r'\n(.*)\n(\S+) ', r',IP,Name\n\1,,\n,\2,')),
    Remedy('other text to a column "Notes"', 'Subnet,Use\n10.1.0.0/24,Lab\nfrom the ISP,WAN\n',
           '"cidr":"10.1.0.0/24"', (r'(?s)Use(.*)(from the ISP),WAN', r'Use,Notes\1,WAN,\2')),
    Remedy('one range (FIRST-LAST)', 'IP,Notes\n10.0.0.9+,Guests\n', '"10.0.0.40"',
           (r'\+', '-10.0.0.40')),
    Remedy('Write one address', 'Range,Notes\n10.0.0.7 / .9,Relay\n', '"start":"10.0.0.9"',
           (' / ', ',Relay\n10.0.0')),
    Remedy('move other text to another column', f'IP,Notes\n{PHONE}on order,Relay\n', NINE,
           ('on order,', ',on order: ')),
    Remedy('one range (FIRST-LAST)', 'IP,Notes\nDHCP (10.0.0.9+),Guests\n', '"10.0.0.40"',
           (r'DHCP \(.*,', '10.0.0.9-10.0.0.40,DHCP for ')),
    Remedy('Keep only one address in this cell', 'Subnet,Gateway,Details\n10.1.0.0/24,.1,a\n'
           '10.2.0.0/24,edge (.1),\n', '"gateway":"10.2.0.1"', (r'edge \(.1\),', '.1,edge')),
    Remedy('names in a new column "Reason"', 'Range,Site\n10.0.0.8-10.0.0.16,Quay\n',
           '"reason":"Phones"', ('\n(.*)\n', r',Reason\n\1,Phones\n')),
    Remedy('To set the names', 'IP,Device / interface\n10.0.0.9,edge e0\n', '"name":"edge e0"'),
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
