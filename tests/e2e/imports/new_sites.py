"""Tests which sites an import creates, and that its report names them, its tenants and VLANs."""
import json
import re
from pathlib import Path
from typing import Any, Optional

from harness import Client, Environment, check, check_equal, test
from harness.commands import ipam_json
from harness.servers import start_server

ROOMS = 'IP Address,Hostname,Location\n10.1.0.20,prn-1,Room 12\n'


def import_text(env: Environment, text: str, *options: str, expect: int = 0) -> Any:
    Path(env.path('rows.txt')).write_text(text)
    return env.ipam('import', 'rows.txt', *options, expect=expect)


def upload(client: Client, text: str, query: str = '',
           headers: Optional[dict[str, str]] = None) -> Any:
    response = client.request('POST', f'/import?format=auto&{query}', text.encode(), headers)
    check_equal(response.status, 200, f'the import: {response!r}')
    return response.json()


def new_names(report: Any) -> dict[str, list[str]]:
    for one in report.get('new', {}).values():
        check_equal(len(one['names']), min(one['count'], 10), f'the number of names in {one}')
    return {kind: one['names'] for kind, one in report.get('new', {}).items() if one['count']}


def previewed_and_new(client: Client, text: str, query: str = '',
                      headers: Optional[dict[str, str]] = None) -> dict[str, list[str]]:
    """Imports the text, and returns the new names, which the dry run must have announced."""
    preview = upload(client, text, f'{query}&dry_run=true', headers)
    report = upload(client, text, query, headers)
    check_equal(preview.get('new'), report.get('new'), 'the preview')
    return new_names(report)


def own_sites(env: Environment) -> dict[str, Optional[str]]:
    return {host['ip']: host.get('metadata', {}).get('site') for host in ipam_json(env, 'list')}


def site_names(env: Environment) -> list[str]:
    return sorted(site['name'] for site in ipam_json(env, 'site', 'list'))


@test()
def location_of_a_host_does_not_replace_the_site_of_its_network(env: Environment) -> None:
    env.ipam('network', 'add', '10.1.0.0/24', '--site', 'Leeds')
    preview = import_text(env, ROOMS, '--dry-run').stdout
    check('metadata.location: Room 12' in preview and 'site' not in preview, preview)
    import_text(env, ROOMS)
    import_text(env, ROOMS.replace('12', '13'), '--on-conflict', 'update')
    import_text(env, '{"ip":"10.1.0.21","Location":"Hall"}\n')
    import_text(env, 'Start,End,Location\n10.1.0.100,10.1.0.110,Cellar\n')
    import_text(env, json.dumps({'Dhcp4': {'subnet4': [{'subnet': '10.1.0.0/24', 'reservations': [
        {'hw-address': '02:00:00:00:00:01', 'ip-address': '10.1.0.22',
         'user-context': {'location': 'Attic'}}]}]}}), '--on-conflict', 'skip')
    hosts = ipam_json(env, 'list', '--where', 'site=Leeds')
    check_equal([host['metadata']['location'] for host in hosts], ['Room 13', 'Hall', 'Attic'],
                'the locations of the hosts in Leeds')
    check_equal(site_names(env), ['Leeds'], 'the sites')


@test()
def location_is_the_site_of_a_host_whose_network_has_none(env: Environment) -> None:
    _, client = start_server(env)
    env.ipam('network', 'add', '10.0.0.0/8', '--site', 'Leeds')
    env.ipam('network', 'add', '10.4.0.0/24')
    env.ipam('network', 'add', '10.5.0.0/24', '--site', 'Bath')
    sheet = ('Subnet,IP Address,Hostname,Location\n'
             ',10.1.0.5,a,Room 1\n10.1.0.0/24,,,York\n'
             ',10.2.0.5,b,Room 2\n10.2.0.0/24,,,\n'
             ',10.3.0.5,c,Room 3\n'
             ',10.4.0.5,d,Room 4\n10.4.0.0/24,,,Hull\n'
             ',10.5.0.5,e,Room 5\n10.5.0.0/24,,,\n')
    check_equal(new_names(upload(client, sheet, 'on_conflict=skip&dry_run=true')),
                {'sites': ['York', 'Room 2', 'Room 4']}, 'with a skipped row of a network')
    check_equal(
        new_names(upload(client, sheet.replace('\n', ',\n').replace(',\n', ',Site\n', 1),
                         'on_conflict=update&clear_empty=true&dry_run=true')),
        {'sites': ['York', 'Hull', 'Room 2', 'Room 5']}, 'with a cleared site')
    upload(client, sheet, 'on_conflict=update')
    check_equal({ip: site for ip, site in own_sites(env).items() if site}, {'10.2.0.5': 'Room 2'},
                'the hosts with their own site')
    upload(client, 'IP Address,Location\n10.6.0.5,Room 6\n', 'create_subnets=24')
    host = ipam_json(env, 'list', '--where', 'location="Room 6"')[0]
    network = client.get(f'/networks/{host["network_id"]}').json()
    check(('site' in host['metadata']) != ('site' in network.get('metadata', {})),
          f'either {host} or {network} needs a site')


@test()
def stated_and_stored_sites_of_hosts_stay(env: Environment) -> None:
    env.ipam('network', 'add', '10.1.0.0/24')
    import_text(env, ROOMS)
    env.ipam('network', 'edit', '10.1.0.0/24', '--site', 'Leeds')
    report = import_text(env, ROOMS, '--on-conflict', 'update').stdout
    check('0 updated, 1 unchanged' in report, report)
    import_text(env, 'IP Address,Hostname,Site,Location\n10.1.0.1,a,York,York\n10.1.0.2,b,,Hall\n'
                     '10.1.0.3,c,,Hall\n10.1.0.3,c,York,\n10.1.0.4,d,York,\n10.1.0.4,d,,Hall\n')
    import_text(env, 'IP Address,metadata.site,Location\n10.1.0.5,Hull,Hall\n')
    import_text(env, 'IP Address,Location\n10.1.0.6,Bath\n', '--column', 'Location=metadata.site')
    check_equal(own_sites(env),
                {'10.1.0.20': 'Room 12', '10.1.0.1': 'York', '10.1.0.2': None, '10.1.0.3': 'York',
                 '10.1.0.4': 'York', '10.1.0.5': 'Hull', '10.1.0.6': 'Bath'}, 'the sites of hosts')


@test()
def a_host_whose_site_is_its_location_follows_that_column(env: Environment) -> None:
    env.ipam('network', 'add', '10.1.0.0/24')
    import_text(env, ROOMS)
    env.ipam('network', 'edit', '10.1.0.0/24', '--site', 'Leeds')
    import_text(env, ROOMS.replace('Room 12', 'Annex'), '--on-conflict', 'update')
    check_equal(own_sites(env), {'10.1.0.20': 'Annex'}, 'the site of the host')


@test()
def columns_of_a_finished_import_can_be_chosen_again(env: Environment) -> None:
    env.ipam('network', 'add', '10.1.0.0/24', '--quarantine', '1d')
    env.ipam('network', 'add', '10.9.0.0/24', '--status', 'container')
    sheet = 'Hostname,LAN IP,iLO IP,Password\nweb,10.1.0.5,10.9.0.105,hunter2\n'
    check('undo' not in import_text(env, sheet, '--dry-run').stderr, 'a dry run stores nothing')
    result = import_text(env, sheet)
    env.ipam(*result.stderr.split('`')[1].split()[1:])
    options = re.findall(r"--column '([^']+=ip)'", result.stdout + result.stderr)
    import_text(env, sheet, *(f'--column={one}' for one in dict.fromkeys(options)))
    hosts = env.ipam('list', '--output', 'json').stdout
    check('"ip":"10.9.0.105"' in hosts and 'hunter2' not in hosts, hosts)


@test()
def import_names_its_new_sites_tenants_and_vlans(env: Environment) -> None:
    env.ipam('network', 'add', '10.9.0.0/24', '--site', 'Leeds', '--vlan', '50')
    sheet = ('Subnet,IP Address,Site,Tenant,VLAN\n10.1.0.0/24,,Leeds,,50\n10.2.0.0/24,,York,,50\n'
             '10.3.0.0/24,,,,60\n,10.1.0.5,,Acme,\n')
    lines = '1 new site: York\n1 new tenant: Acme\n2 new VLANs: VLAN 50 in York, VLAN 60\n'
    as_csv = import_text(env, sheet, '--dry-run', '--output', 'csv')
    check(lines in as_csv.stderr and 'York' not in as_csv.stdout, f'{as_csv}')
    for options in (('--dry-run',), ()):
        report = import_text(env, sheet, *options).stdout
        check(f'created, 0 skipped, 0 refused\n{lines}' in report, report)
    again = import_text(env, sheet, '--on-conflict', 'update', '--output', 'json').stdout
    check('new' not in json.loads(again), again)


@test()
def only_records_that_an_import_creates_are_new(env: Environment) -> None:
    _, client = start_server(env)
    table = 'Subnet,Site,VLAN\n10.1.0.0/24,{},50\n10.2.0.0/24,{},50\n'
    upload(client, table.format('Leeds', 'York'))
    check_equal(previewed_and_new(client, table.format('Hull', 'Bath'), 'on_conflict=skip'), {},
                'after skipped rows')
    check_equal(previewed_and_new(client, 'IP Address,Site\n10.7.0.1,Hull\n', 'on_conflict=skip'),
                {}, 'after a refused row')
    check_equal(previewed_and_new(client, table.format('York', 'Leeds'), 'on_conflict=update'), {},
                'after two networks have swapped their sites')
    check_equal(previewed_and_new(client, 'Subnet,Site\n10.1.0.0/24,Hull\n', 'on_conflict=update'),
                {'sites': ['Hull'], 'vlans': ['VLAN 50 in Hull']}, 'after a change of the site')
    rows: list[dict[str, Any]] = [
        {'type': 'label', 'kind': 'site', 'name': 'Leeds', 'description': 'was implicit'},
        {'type': 'label', 'kind': 'site', 'name': 'Bath', 'metadata': {'tenant': 'Acme'}},
        {'type': 'label', 'kind': 'role', 'name': 'Office'},
        {'type': 'vlan', 'vid': 50, 'group': 'Leeds', 'name': 'was implicit'},
        {'type': 'vlan', 'vid': 70, 'name': 'guest'}]
    check_equal(previewed_and_new(client, '\n'.join(map(json.dumps, rows))),
                {'sites': ['Bath'], 'tenants': ['Acme'], 'vlans': ['VLAN 70']}, 'after own rows')


@test()
def retried_import_names_the_same_new_sites(env: Environment) -> None:
    server, client = start_server(env)
    table = 'Subnet,Site\n' + ''.join(f'10.{n}.0.0/24,Site {n}\n' for n in range(12))
    first = upload(client, table, headers={'Idempotency-Key': 'once'})
    check_equal(first['new']['sites'], {'count': 12, 'names': [f'Site {n}' for n in range(10)]},
                'the new sites')
    env.ipam('network', 'delete', '10.0.0.0/24')
    server.stop()
    _, client = start_server(env)
    check_equal(upload(client, table, headers={'Idempotency-Key': 'once'}), first, 'the retry')


@test()
def new_sites_of_a_limited_token_reveal_no_other_vrf(env: Environment) -> None:
    for vrf in ('blue', 'red'):
        env.ipam('vrf', 'add', vrf)
    env.ipam('network', 'add', '10.9.0.0/24', '--vrf', 'red', '--site', 'Hidden', '--vlan', '50')
    env.ipam('network', 'add', '10.8.0.0/24', '--vrf', 'blue', '--site', 'Leeds', '--vlan', '50')
    token = ipam_json(env, 'token', 'create', 'team', '--role', 'editor', '--vrf', 'blue')['secret']
    _, client = start_server(env, '--auth', 'required')
    headers = {'Authorization': f'Bearer {token}'}
    table = ('VRF,Subnet,IP Address,Site,VLAN,Description,Location\n'
             'blue,10.1.0.0/24,,Hidden,50,,\nblue,10.2.0.0/24,,Unused,50,,\n'
             'blue,10.3.0.0/24,,Leeds,50,,\nblue,10.8.0.0/24,,Leeds,50,edited,\n'
             'red,10.9.0.0/24,,Hidden,50,,\nred,,10.9.0.5,,,,Room 1\n')
    check_equal(previewed_and_new(client, table, 'on_conflict=update', headers),
                {'sites': ['Hidden', 'Unused'],
                 'vlans': ['VLAN 50 in Hidden', 'VLAN 50 in Unused']},
                'the names that the token could not see')
    table = 'VRF,Subnet,Site\nblue,10.4.0.0/24,Hidden\n'
    check_equal(previewed_and_new(client, table, '', headers), {}, 'a name that it has used before')


@test()
def batches_of_an_import_share_networks_and_sum_their_sites(env: Environment) -> None:
    hosts = ''.join(f',10.1.{n // 250}.{n % 250 + 1},,Room {n},Team {n // 900}\n'
                    for n in range(10_500))
    table = f'Subnet,IP Address,Site,Location,Tenant\n{hosts}10.1.0.0/16,,Leeds,,\n'
    report = import_text(env, table, '--strict').stdout
    teams = ', '.join(f'Team {n}' for n in range(10))
    check(f'0 refused\n1 new site: Leeds\n12 new tenants: {teams} and 2 more\n' in report, report)
    check_equal(site_names(env), ['Leeds'], 'the sites')
