"""Tests the message that can be attached to a write: in the CLI, in a cluster, in backups, and with
tokens that are limited to VRFs."""
import contextlib
import csv
import hashlib
import io
import json
import sqlite3
import struct
from typing import Any, Dict

from api.team_clients import admin_and_red_team, messages, with_message, write_with_message
from harness import check, check_equal, check_has, test, wait_until
from harness.clusters import Cluster
from harness.commands import complains
from harness.load import same_on_all
from harness.servers import start_server

AWKWARD = '=1+1, "CHG-7" 100% <b>Größe</b>\nsecond line\u009b2J'


def documented_hash(entry: Dict[str, Any], milliseconds: int) -> str:
    data = bytes.fromhex(entry['previous_hash'])
    data += struct.pack('<QqQ', int(entry['id'].split('-')[1]), milliseconds, entry['revision'])
    for name in ('action', 'resource', 'details', 'user', 'message'):
        if name in entry:
            text = entry[name].encode()
            check(len(text) < 128, 'this function writes a length as one byte')
            data += bytes([len(text)]) + text
    return hashlib.sha256(data).hexdigest()


@test()
def message_stays_text_in_every_output_of_the_cli(env: Any) -> None:
    env.ipam('network', 'add', '10.0.0.0/24')
    check('Message' not in env.ipam('history').stdout, 'an empty column is shown')
    env.ipam('allocate', '-c', '10.0.0.0/24', '--message', AWKWARD)
    complains(env.ipam('release', '10.0.0.1', '--message', 'x' * 501, expect=None), 2, '500 bytes')
    complains(env.ipam('release', '10.0.0.1', '--message', '\x1b[2J', expect=None), 2, 'control')
    for command in 'history', 'audit':
        check_has(env.ipam(command).stdout, '=1+1, "CHG-7" 100% <b>Größe</b>?second line?2J')
        newest, oldest = json.loads(env.ipam(command, '--output', 'json').stdout)
        check_equal((newest['message'], 'message' in oldest), (AWKWARD, False), command)
    rows = csv.DictReader(io.StringIO(env.ipam('history', '--output', 'csv').stdout))
    check_equal([row['Message'] for row in rows], ["'" + AWKWARD, ''], 'the CSV')
    for text, count in ('GRÖSSE', 1), ('100%', 1), ('1_0', 0):
        found = json.loads(env.ipam('history', '--search', text, '--output', 'json').stdout)
        check_equal(len(found), count, f'the changes with {text}')


@test()
def message_is_an_option_of_every_command_that_writes(env: Any) -> None:
    with open(env.path('hosts.csv'), 'w', encoding='ascii') as file:
        file.write('ip\n' + ''.join(f'10.0.{1 + i // 200}.{1 + i % 200}\n' for i in range(10_001)))
    with open(env.path('change.json'), 'w', encoding='ascii') as file:
        json.dump({'operations': [{'op': 'vrf.create', 'name': 'red'}]}, file)
    client = start_server(env, '--auth', 'off')[1]
    commands = ['network add 10.0.0.0/16', 'allocate -c 10.0.0.0/16', 'release 10.0.0.1',
                'transaction apply change.json', 'vlan add 7', 'undo {}', 'import hosts.csv',
                'observation forget 10.0.0.0/16', 'token create ci --role viewer']
    for command in commands:
        before = client.get('/networks').headers['x-ipam-revision']
        env.ipam(*command.format(before).split(), '--message', command,
                 '--server', f'http://127.0.0.1:{client.port}')
        writes = client.get('/history?group=write').json()
        new = [item for item in writes if item['revision'] > int(before)]
        check_equal({item.get('message') for item in new}, {command}, 'the messages')
        check_equal(len(new) > 1, command.startswith('import'), f'{command} took several writes')
    for command in 'cni gc', 'scan', 'adopt', 'grant add':
        check_has(env.ipam(*command.split(), '--help').stdout, '--message')
    for command in 'list', 'backup', 'cluster add-node':
        check('--message' not in env.ipam(*command.split(), '--help').stdout, command)


@test()
def message_survives_a_retry_a_failover_and_a_restore(env: Any) -> None:
    cluster = Cluster(env).form().start()
    leader, follower = cluster.leader(), cluster.follower()
    request = ('POST', '/networks', {'cidr': '10.0.0.0/24'},
               with_message('CHG-1 ä', **{'Idempotency-Key': 'k'}))
    with follower.connected() as client:
        check_equal(client.request(*request).status, 201, 'the write')
        leader.kill()
        wait_until('the retry succeeds', lambda: client.request(*request).status == 201)
    leader.start().wait_healthy()
    found = json.loads(same_on_all(cluster.nodes, '/history?q=chg-1'))
    check_equal([item['message'] for item in found], ['CHG-1 ä'], 'the messages')

    env.ipam('backup', 'copy.db', '--server', f'http://127.0.0.1:{leader.http_port}')
    env.ipam('restore', 'copy.db', '--data-dir', 'ipam-data')
    restored = start_server(env)[1]
    check_equal(restored.get('/history?q=chg-1').json(), found, 'the restored history')
    check(restored.get('/audit/verify').json()['intact'], 'the restored data is not intact')

    entries = restored.get('/audit').json()
    with contextlib.closing(sqlite3.connect(env.path('copy.db'))) as copy:
        for number, milliseconds in copy.execute('SELECT id, timestamp FROM audit').fetchall():
            entry = entries[-number]
            check_equal(entry['hash'], documented_hash(entry, milliseconds), entry['id'])
        # Delete the message's row. Row checksums cannot detect a missing row, so the hash chain
        # must detect it.
        check_equal(copy.execute('DELETE FROM audit_messages').rowcount, 1, 'stored messages')
        copy.commit()
    complains(env.ipam('backup', 'verify', 'copy.db', expect=None), 1, 'does not match')


@test()
def limited_token_sees_a_message_only_if_the_write_lies_in_its_vrfs(env: Any) -> None:
    admin, red = admin_and_red_team(env)
    own = {'op': 'allocation.create', 'network_id': 'net-1', 'tags': ['new']}
    made = write_with_message(red, 'POST', '/transactions', {'operations': [own, own]}, 'open: own')
    write_with_message(red, 'POST', f'/revisions/{made.headers["x-ipam-revision"]}/undo', {},
                       'open: undo')
    for other in ({**own, 'network_id': 'net-2'}, {'op': 'vrf.create', 'name': 'green'}):
        write_with_message(admin, 'POST', '/transactions', {'operations': [own, other]},
                           'secret: both')
    write_with_message(admin, 'POST', '/networks/net-1/split', {'prefix_length': 25}, 'open: split')
    release = {'op': 'allocation.release', 'id': 'alloc-3'}
    move = {'op': 'network.update', 'id': 'net-3', 'vrf': 'blue'}
    write_with_message(admin, 'POST', '/transactions', {'operations': [release, move]},
                       'secret: move')

    seen = [None, 'open: own', 'open: undo', None, None, 'open: split', None]
    check_equal(messages(red), seen, 'the messages of red')
    check_equal(messages(red, 'q=open'), [text for text in seen if text], 'a search by red')
    check_equal(len(messages(admin, 'q=secret')), 3, 'a search by the admin')
    for order in 'newest', 'oldest':
        check_equal(red.get(f'/history?q=secret&order={order}').json(), [], 'a search for secrets')
        body = red.get(f'/history?objects=true&order={order}').body.decode()
        for hidden in 'secret', 'blue', admin.get('/vrfs/blue').json()['id']:
            check(hidden not in body, f'red sees {hidden} in {body}')
