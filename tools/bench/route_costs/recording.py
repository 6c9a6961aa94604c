"""Records in Chromium which requests the screens of the web UI send."""
import json
import os
import pathlib
import re
import shutil
import string
from typing import NamedTuple

from harness import ROOT, Environment
from harness.programs import link_npm_packages, need

# A line has a URL below #/vrf/NAME, and may add a step of record.mjs with its text. Each `$word`
# is a value of an example in installation.py.
VISITS = '''
/net
/net?vrfs=all
/networks
/networks?networks.sort=-used
/networks filter site=$site
/addresses
/addresses filter $hostname
/addresses filter $mac
/addresses filter owner=$owner
/addresses filter discovery=mismatch
/addresses filter discovery=unknown
/net/$top_cidr
/addresses/$top_cidr
/history/$top_cidr
/details/$top_cidr
/subnets/$parent_cidr
/plan/$parent_cidr
/net/$pool_cidr
/history/$pool_cidr
/details/$pool_cidr
/net/$cidr
/net/$cidr?sel=$ip
/reservations/$cidr
/history/$cidr
/details/$cidr
/sites
/sites/$site
/tenants
/tenants/$tenant
/labels/tag
/vlans
/activity
/activity/$hostname
/activity/$ip
/activity/site=$site
/activity/$top_cidr
/activity/$region_cidr?by=$person
/activity?by=$person
/activity?q=$absent
/system
/cluster
/tokens
/search?q=$owner
/tokens search $absent
/tokens search $hostname
/tokens search $ip
/tokens search $mac
/tokens search $cidr
/net?at=$time
/networks?at=$time
/addresses?at=$time
/net/$top_cidr?at=$time
/net/$pool_cidr?at=$time
/net/$cidr?at=$time&sel=$ip
/activity?at=$time
'''.strip().split('\n')


class Recorded(NamedTuple):
    visit: str
    method: str
    path: str
    body: str
    status: int


def unvisited(visits: list[str]) -> set[str]:
    """Returns the screens and the tabs of a network that the web UI has and the visits omit."""
    table, place = (pathlib.Path(ROOT, 'web', name).read_text(encoding='utf-8')
                    for name in ('shell/screens.js', 'core/place.js'))
    # The URL /net leads to both the overview and a network.
    screens = set(re.findall(r'(\w+): \{module:', table)) - {'overview', 'network'}
    tabs = re.findall(r'\w+', re.findall(r'isNetworkView = [^[]*\[(.*?)\]', place)[0])
    return {*screens, *tabs} - {re.findall(r'\w+', visit)[0] for visit in visits}


def install_recorder(env: Environment) -> None:
    shutil.copy(os.path.join(os.path.dirname(__file__), 'record.mjs'), env.directory)
    link_npm_packages(env.directory)


def record(env: Environment, port: int, token: str, example: dict[str, str],
           visits: list[str]) -> list[Recorded]:
    lines = (string.Template(f'/vrf/$vrf{visit}').substitute(example) for visit in visits)
    with open(env.path('visits.json'), 'w', encoding='utf-8') as file:
        json.dump({'executablePath': need('chromium-headless-shell'),
                   'url': f'http://127.0.0.1:{port}',
                   'token': token,
                   'visits': [dict(zip(('fragment', 'step', 'text'), line.split(' ', 2)))
                              for line in lines]}, file)
    output = json.loads(env.run([need('node'), 'record.mjs'], seconds_max=3600).stdout)
    return [Recorded(visit, *request) for visit, requests in zip(visits, output)
            for request in requests]
