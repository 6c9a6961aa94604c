"""Tests what fills a DHCP pool, and how `ipam notify` reports its shortage."""
import json
import pathlib
from typing import Any

from harness import check, check_equal, test
from harness.servers import start_server

END = 4_000_000_000


def start_with_pool(env: Any) -> Any:
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.1.0.0/24', 'quarantine_seconds': 3600})
    env.ipam('reservation', 'add', '10.1.0.100-10.1.0.199', '--tags', 'dhcp')
    return client


def lease(client: Any, count: int) -> Any:
    """All leases have one MAC address, as those behind a wireless bridge do."""
    return client.post('/observations', {'hosts': [
        {'ip': f'10.1.0.{100 + host}', 'mac': '02:00:00:00:00:01', 'evidence': 'lease'}
        for host in range(count)]}, 200)


def used(client: Any) -> int:
    supplies = client.get('/networks/net-1/stats').json()['capacity']['supplies']
    return next(one['used'] for one in supplies if one['kind'] == 'dhcp')


def notified(env: Any) -> list[dict[str, Any]]:
    lines = env.ipam('notify', '--state', 'state', '--once', '--since', 'start',
                     '--action', 'pool_low', '--within', '10.1.0.0/16').stdout.splitlines()
    return [json.loads(line)['data'] for line in lines]


@test()
def pool_counts_every_address_that_cannot_be_offered(env: Any) -> None:
    client = start_with_pool(env)
    declined = [
        ('address,hwaddr,valid_lifetime,expire,state\n10.1.0.150,,60,1,1\n', f'IP,,60,{END},1\n'),
        ('', 'lease IP { ends never; binding state abandoned; next binding state free; }\n'),
        ('IPAddress,AddressState,ClientId,HostName,LeaseExpiryTime\n',
         'IP,Declined,02-00-00-00-00-09,BAD_ADDRESS,\n')]
    for count, (header, row) in enumerate(declined, 1):
        rows = [row.replace('IP', f'10.1.0.{100 + host}') for host in range(count)]
        pathlib.Path(env.path('leases')).write_text(header + ''.join(rows), encoding='ascii')
        env.ipam('observation', 'import', 'leases', '--partial')
        check_equal(used(client), count, row)
    check_equal({one.get('mac') or one.get('hostname') or None
                 for one in client.get('/observations').json()}, {None}, 'the declining clients')
    for ip in ('10.1.0.110', '10.1.0.199'):
        client.post('/allocations', {'cidr': '10.1.0.0/24', 'ip': ip, 'force': True})
        env.ipam('release', ip)
    lease(client, 80)
    check_equal(used(client), 81, 'leases and two quarantined addresses, of which one is leased')


@test()
def notify_reports_a_low_pool_once_for_each_episode(env: Any) -> None:
    client = start_with_pool(env)
    lease(client, 89)
    check_equal(notified(env), [], 'events below the threshold')
    check('x-ipam-undo-revision' not in map(str.lower, lease(client, 90).headers),
          'a report offers an undo')
    lease(client, 95)
    env.ipam('reservation', 'edit', '10.1.0.0/24', 'res-1', '--end', '10.1.0.200')
    events = notified(env)
    check_equal([(one['details'], one['undoable']) for one in events],
                [('The DHCP pools of 10.1.0.0/24 are running out: 90 of 100 addresses are in use',
                  False)], 'events')
    refusal = client.request('POST', f'/revisions/{events[0]["revision"]}/undo', {})
    check(400 <= refusal.status < 500, refusal)

    env.ipam('reservation', 'edit', '10.1.0.0/24', 'res-1', '--end', '10.1.0.250')
    for edit in (('network', 'edit', '10.1.0.0/24', '--threshold', '50'),
                 ('reservation', 'edit', '10.1.0.0/24', 'res-1', '--end', '10.1.0.199')):
        env.ipam(*edit)
        events = notified(env)
        check_equal(len(events), 1, f'events of {edit}')
        client.post(f'/revisions/{events[0]["revision"]}/undo', {}, 200)
        check_equal(client.get('/networks?filter=capacity%3Dlow').json(), [], 'after the undo')

    env.ipam('network', 'edit', '10.1.0.0/24', '--metadata', 'capacity.warn=off')
    lease(client, 150)
    check_equal(notified(env), [], 'events of a silenced network')
