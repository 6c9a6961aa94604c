"""Tests a client that polls GET /history?order=oldest across a restore, and while history retention
and audit retention delete old entries."""
import contextlib
import glob
import os
import re
import sqlite3
from typing import Any, Dict, List

from api.team_clients import Team, admin_and_red_team, messages, write_with_message
from harness import ROOT, check, check_equal, test, wait_until
from harness.clocks import HOUR, set_clock
from harness.clusters import Cluster
from harness.servers import start_server


def follow(client: Any, query: str = '') -> List[Dict[str, Any]]:
    items: List[Dict[str, Any]] = client.get(f'/history?order=oldest&{query}').json()
    return items


def actions(items: List[Dict[str, Any]]) -> List[str]:
    return [item['action'] for item in items]


@test()
def history_cursor_continues_with_gap_end_after_a_restore(env: Any) -> None:
    admin, red = admin_and_red_team(env)
    env.ipam('backup', 'early.db', '--server', f'http://127.0.0.1:{admin.port}',
             '--token', admin.secret)
    for _ in range(5):
        admin.post('/allocations', {'network_id': 'net-1'})
    before = follow(admin)
    env.end_processes()
    os.rename(env.path('ipam-data'), env.path('lost-data'))
    env.ipam('restore', 'early.db', '--data-dir', 'ipam-data')
    port = start_server(env, '--auth', 'required')[1].port
    admin, red = Team(port, admin.secret), Team(port, red.secret)
    admin.post('/allocations', {'network_id': 'net-1'})

    after = follow(admin)
    kept = before[:-5]
    check_equal(after[:len(kept)], kept, 'the events of the backup')
    check_equal(actions(after[len(kept):]), ['gap_begin', 'gap_end', 'ip_allocated'], 'later ones')
    ids = [item['event_id'] for item in before + after[len(kept):]]
    check_equal(len(set(ids)), len(ids), 'distinct event IDs')
    for item in before[-5:] + [after[len(kept)]]:
        for cursor in item['cursor'], item['event_id']:
            later = follow(red, f'cursor={cursor}')
            check_equal(actions(later), ['gap_end', 'ip_allocated'], cursor)
    for query in 'action=vrf_deleted', 'site=London', 'vrf=red&within=9.0.0.0/8', 'q=x&actor=y':
        check_equal(actions(follow(red, query)), ['gap_end'], query)
    check_equal(actions(red.get('/history?limit=2').json()), ['ip_allocated', 'gap_end'], 'newest')


@test()
def history_cursor_is_refused_when_a_retention_has_passed_it(env: Any) -> None:
    env.variables.update(IPAM_AUDIT_RETENTION='4', IPAM_HISTORY_RETENTION='1')
    node = Cluster(env, 1).form().nodes[0]
    set_clock(node, 0)
    node.start().wait_healthy()
    with node.connected() as client:
        write_with_message(client, 'POST', '/networks', {'cidr': '10.0.0.0/24'}, 'old')
        write_with_message(client, 'POST', '/allocations', {'network_id': 'net-1'}, 'old')
    created, allocated = follow(node, 'q=old')
    path = f'/history?order=oldest&cursor={created["cursor"]}'

    def restart_after(hours: int) -> None:
        node.process.stop()
        set_clock(node, hours * HOUR)
        node.start().wait_healthy()

    restart_after(48)
    with node.connected() as client:
        write_with_message(client, 'POST', '/allocations', {'network_id': 'net-1'}, 'new')
    refused = wait_until('the history expires', lambda: node.get(path + '&vrf=default', 410)
                         if follow(node, 'q=old&objects=true')[1]['after'] is None else None, 90)
    check_equal(refused.reason(), 'HISTORY_EXPIRED', 'a filter that needs the versions')
    check_equal(node.get(path).json()[0]['event_id'], allocated['event_id'], 'without a filter')
    rest = follow(node, f'vrf=default&cursor={refused.json()["detail"].split()[-1]}')
    check_equal([item['message'] for item in rest], ['new'], 'the events after the advice')

    restart_after(120)
    wait_until('the audit log is cut', lambda: follow(node, 'action=audit_cut'), 90)
    check_equal(node.get(path, 410).reason(), 'EVENTS_LOST', 'a cursor before the cut')
    check_equal([text for text in messages(node) if text], ['new'], 'the remaining messages')
    check(node.get('/audit/verify').json()['intact'], 'the data is not intact')

    def stored_messages() -> List[str]:
        env.ipam('backup', 'cut.db', '--server', f'http://127.0.0.1:{node.http_port}')
        with contextlib.closing(sqlite3.connect(env.path('cut.db'))) as copy:
            rows = copy.execute('SELECT message FROM audit_messages WHERE last_entry < '
                                '(SELECT cut_id FROM audit_meta)').fetchall()
        os.remove(env.path('cut.db'))
        return rows
    wait_until('the messages before the cut are deleted', lambda: not stored_messages())


@test()
def history_search_pages_through_many_messages(env: Any) -> None:
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.0.0.0/16'})
    many = {'network_id': 'net-1', 'contiguous': False, 'count': 300}
    write_with_message(client, 'POST', '/allocations', many, 'wanted')
    # Write more than the 2,000 messages that one query of state.db compares.
    for number in range(2010):
        write_with_message(client, 'POST', '/allocations', {'network_id': 'net-1'},
                           f'other {number}')
    found: List[str] = []
    path = '/history?q=wanted&limit=70'
    while path:
        page = client.get(path)
        found += [item['resource'] for item in page.json()]
        path = page.headers.get('link', '').partition('/api/v1')[2].partition('>')[0]
    check_equal(found, [f'alloc-{number}' for number in range(300, 0, -1)], 'the entries')
    [item] = client.get('/history?q=wanted&group=write').json()
    check_equal((item['count'], item['message']), (300, 'wanted'), 'the write')


@test()
def history_filter_knows_every_action_that_the_source_audits(env: Any) -> None:
    found = set()
    for path in glob.glob(os.path.join(ROOT, 'src', '**', '*.[ch]pp'), recursive=True):
        with open(path, encoding='utf-8') as file:
            calls = re.findall(r'(?:\baudit\(|record_event\(\{|_action =)([^,;]*)', file.read())
        found.update(re.findall(r'"([a-z]+_[a-z_]+)"', ' '.join(calls)))
    check({'ip_expired', 'node_added', 'gap_end'} <= found, f'the search found only {found}')
    start_server(env)[1].get('/history?action=' + ','.join(sorted(found)))
