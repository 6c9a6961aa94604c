"""Tests that a mistyped exclusion stops every bulk change, and that a right one does not."""
import re
import shlex
from pathlib import Path

from harness import check, check_equal, check_has, test
from harness.commands import ipam_line
from harness.servers import start_server

ROOT = Path(__file__).parents[3]
EDIT = '--description changed'
CHANGES = {
    'network': (f'network edit {EDIT}', 'network delete'),
    'allocation': (f'allocation edit {EDIT}', 'release', 'move --to 10.1.0.0/24'),
    'reservation': ('reservation edit --reason changed', 'reservation delete'),
    'vlan': (f'vlan edit {EDIT}',)}
# Each term has a valid form, but a value that no object has.
MISTAKES = """site!=Londn tenant!=Acem role!=Srvers vlan_group!=Londn tag!=kep tag!=keep,old
    description!=mian comments!=x name!=x owner!=alcie owner_prefix!=alci reason!=spaer slug!=x
    metadata.evn!=prod metadata.env!=prd id!=alloc-99 network_id!=net-99 vlan_id!=vlan-99
    vrf!=Default ip!=10.9.0.1 cidr!=10.9.0.0/24 within!=10.9.0.0/16 contains!=10.9.0.1
    network!=10.9.0.0/24 family!=5 vlan!=21 vid!=21 status!=actve strategy!=frist kind!=x
    implicit!=ys gateway!=10.9.0.1 used!=77 free!=7 holds!=hots capacity!=lwo hostname!=db1
    hostname!~bd-* observed_hostname!=db1 mac!=02:00:00:00:00:09 observed_mac!=02:00:00:00:00:09
    allocated_at!=2001-01-01 expires_at!=2001-01-01 last_seen!=2001-01-01 discovery!=silnet
    group!=Londn networks!=9 use_count!=9 type!=hots""".split()


def start_with_objects(env):
    _, client = start_server(env)
    client.post('/vrfs', {'name': 'lab'})
    client.post('/vlans', {'group': 'London', 'vid': 20, 'name': 'Data'})
    client.post('/networks', {'cidr': '10.0.0.0/24', 'description': 'main', 'metadata': {
        'site': 'London', 'tenant': 'Acme', 'role': 'Servers'}})
    client.post('/networks', {'cidr': '10.1.0.0/24'})
    client.post('/allocations', {'cidr': '10.0.0.0/24', 'hostname': 'db-1', 'owner': 'alice',
                                 'tags': ['audited-2026', 'old'], 'metadata': {'env': 'prod'}})
    client.post('/allocations', {'cidr': '10.0.0.0/24', 'hostname': 'web-1'})
    client.post('/networks/net-1/reservations',
                {'start': '10.0.0.50', 'end': '10.0.0.59', 'reason': 'spare'})
    return client


@test()
def a_mistyped_exclusion_stops_every_bulk_change(env):
    client = start_with_objects(env)
    fields = (ROOT / 'docs/reference/filters.md').read_text().split('## Fields')[1].split('##')[0]
    keys = {key for row in re.findall(r'^\| (`.*?) \|', fields, re.M)
            for key in re.findall(r'`(\w+)`', row)}
    check_equal(keys - {term.split('!')[0] for term in MISTAKES}, set(), 'keys without a mistake')
    before = client.get('/export').body
    for kind, commands in CHANGES.items():
        for command in commands:
            for term in MISTAKES:
                done = env.ipam(*command.split(), '--where', term, '--yes', expect=None)
                check(done.returncode != 0, f'{command} --where {term}: {done.stdout}')
        check_equal(client.get('/export').body, before, f'the export after changes of {kind}')
    refusal = env.ipam('release', '--where', 'vrf!=Lab', '--yes', expect=1).stderr
    check_has(refusal, "Try 'vrf!=lab'")
    ipam_line(env, re.search(r'`ipam (label add .*?)`', refusal)[1])
    ipam_line(env, 'release --where tag!=keep --yes')
    check_equal(client.get('/allocations?status=allocated').json(), [], 'the hosts')


@test()
def an_exclusion_that_cannot_be_a_mistake_is_accepted(env):
    client = start_with_objects(env)
    ipam_line(env, 'label add site Paris')
    for term in ('site!=Paris', 'vrf!=lab', 'network!=10.1.0.0/24', 'vlan!=20', 'family!=6',
                 'discovery!=silent', 'description!=changed', 'hostname=web-1 owner!=alice'):
        env.ipam('allocation', 'edit', *EDIT.split(), '--where', term, '--yes')
    ipam_line(env, 'allocation edit --where tag!=audited-2027 --add-tag audited-2027 --yes')
    check(all('audited-2027' in one['tags'] for one in client.get('/allocations').json()), 'tags')
    ipam_line(env, 'vlan edit --where tag!=checked --add-tag checked --yes')
    check_equal(client.get('/vlans').json()[0]['tags'], ['checked'], 'the tags of the VLAN')
    ipam_line(env, 'release --where "hostname=nobody owner!=alcie" --yes')


@test()
def the_exclusions_of_the_manual_are_accepted(env):
    start_with_objects(env)
    ipam_line(env, 'label add tag keep')
    text = ' '.join(page.read_text() for page in ROOT.glob('docs/**/*.md'))
    terms = set(re.findall(r"""[`' =]((?:metadata\.\w+|site|tag)!=(?:\w+|""))""", text))
    check(len(terms) >= 4, terms)
    for term in terms:
        ipam_line(env, f'allocation edit {EDIT} --where {shlex.quote(term)} --yes')
